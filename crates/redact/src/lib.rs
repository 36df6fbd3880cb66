//! Copies of recordings, logs and Kubernetes objects in which names are replaced by keyed pseudonyms.
//!
//! [`copy`] writes such a copy and returns a [`Map`], which puts the real names back. A [`Redactor`] does the same for the
//! lines of a collector. Only what the model declares is written, and each text is replaced by what it holds.
//!
//! | module | does |
//! |---|---|
//! | `key`, `redactor` | derive pseudonyms, and remember them |
//! | `names`, `addresses`, `texts` | replace one value, and keep what rules read of it |
//! | `messages`, `numbers`, `sentences` | tell the names in a text from its fixed words and counts |
//! | `words` | lists the fixed words, which are never replaced in a message |
//! | `fields`, `bodies` | turn the declared columns into an allow-list, and apply it to a reply |
//! | `lines`, `epochs`, `logs`, `objects`, `configurations` | write each kind of input |
//! | `naming`, `excerpt` | let `hindsight cut` write logs and objects with their real names |
//! | `verify` | searches the result for the originals |
//! | `copy`, `map` | put these together, and translate back |

mod addresses;
mod bodies;
mod configurations;
mod copy;
mod epochs;
#[doc(hidden)]
pub mod excerpt;
mod fields;
mod key;
mod lines;
mod logs;
mod map;
mod messages;
mod names;
mod naming;
mod numbers;
mod objects;
mod redactor;
mod sentences;
#[cfg(test)]
mod tests;
mod texts;
mod verify;
mod words;

pub use copy::{Copied, CopyError, Summary, copy};
#[doc(hidden)]
pub use copy::{Leak, copy_or_leak};
pub use fields::allowed;
pub use key::Key;
pub use map::{Map, MapError, Restorer};
pub use redactor::Redactor;
