//! Reads Kubernetes objects as `kubectl` and support bundles write them.
//!
//! | module | does |
//! |---|---|
//! | `fields` | lists the only fields that are decoded, and skips all others |
//! | `objects`, `convert` | the objects that are kept, and how they are made of these fields |
//! | `documents` | reads JSON and YAML item by item, within limits |
//! | `sections` | tells the logs in `kubectl cluster-info dump` from its objects |
//! | `pasted` | finds objects among other text |
//! | `printed` | reads the tables and descriptions that `kubectl` prints for people |

mod convert;
mod documents;
mod fields;
mod objects;
mod pasted;
mod printed;
mod sections;

pub use documents::{Failure, MAX_OBJECTS, Reading, may_hold_objects, read};
pub use fields::message_with;
pub use objects::{
    Condition, Container, Controller, Event, EventKind, Form, Kind, Meta, Node, Objects, Pod,
    Printed, Run,
};
pub use pasted::in_text;
pub use printed::{UNNAMED, printed_in};
pub use sections::{Section, each_log, has_logs};
