//! Names from before 0.1.0, kept as deprecated aliases. Each module here is re-exported by the
//! public module of the same name.

#![expect(missing_docs, reason = "the deprecation note of each alias names what it stands for")]

pub(crate) mod root {
    pub mod render {
        // The other outputs are in `nats-hindsight-render`, which depends on this crate.
        pub use crate::plain;
    }
}

pub(crate) mod engine {
    use crate::report::{self, Subject};

    #[deprecated(since = "0.1.0", note = "use `report::fingerprint`")]
    pub fn fingerprint(code: &str, subject: &Subject) -> String {
        report::fingerprint(code, subject)
    }
}
