//! Reads Kubernetes objects as `kubectl` and support bundles write them.
//!
//! | module | does |
//! |---|---|
//! | `fields` | lists the only fields that are decoded, and skips all others |
//! | `objects`, `convert` | the objects that are kept, and how they are made of these fields |
//! | `documents` | reads JSON and YAML item by item, within limits |
//! | `sections` | tells the logs in `kubectl cluster-info dump` from its objects |
//! | `pasted` | finds objects among other text |

mod convert;
mod documents;
mod fields;
mod objects;
mod pasted;
mod sections;

pub use documents::{Failure, MAX_OBJECTS, Reading, may_hold_objects, read};
pub use objects::{
    Condition, Container, Controller, Event, EventKind, Kind, Meta, Node, Objects, Pod, Run,
};
pub use pasted::in_text;
pub use sections::{Section, each_log, has_logs};
