//! Makes connections: addresses, logins, contexts, and the link that requests use.

mod address;
mod context;
mod credentials;
mod error;
mod field;
mod given;
mod https;
mod in_flight;
mod inbox;
mod link;
mod login;
mod options;
mod reference;
mod spec;
mod tls;
mod trust;

pub(crate) use address::percent_decode;
pub use address::{Address, AddressError};
pub use context::{ContextError, load as load_context, selected as selected_context};
pub use error::ConnectError;
pub use field::Field;
pub use given::{ConnectionOptions, OptionsError};
pub(crate) use https::{http_agent, https_agent};
pub(crate) use inbox::{Arrival, ReplyStream};
pub(crate) use link::{Link, SendError};
pub use login::Login;
pub(crate) use reference::read as read_text;
pub use spec::{ConnectionSpec, Role, Tls};
