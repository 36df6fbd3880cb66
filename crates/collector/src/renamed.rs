//! Names from before 0.1.0, kept as deprecated aliases. Each module here is re-exported by the
//! public module of the same name.

#![expect(missing_docs, reason = "the deprecation note of each alias names what it stands for")]

use crate::{Profile, Selection};

pub(crate) mod root {
    #[deprecated(since = "0.1.0", note = "use `PlannedRequests`")]
    pub type Planned = crate::PlannedRequests;

    #[deprecated(since = "0.1.0", note = "use `ExpectationsError`")]
    pub type RecallError = crate::ExpectationsError;

    #[deprecated(since = "0.1.0", note = "use `Timing`")]
    pub type Waits = crate::Timing;

    #[deprecated(since = "0.1.0", note = "use `Recipients`")]
    pub type Whom = crate::Recipients;

    #[deprecated(since = "0.1.0", note = "implement `Watch` without any method")]
    #[derive(Clone, Copy, Debug, Default)]
    pub struct Unwatched;

    #[expect(deprecated, reason = "it belongs to the deprecated type")]
    impl crate::Watch for Unwatched {}
}

#[doc(hidden)]
impl Selection {
    #[deprecated(since = "0.1.0", note = "use `for_profile`")]
    pub fn of(profile: Profile) -> Self {
        Self::for_profile(profile)
    }
}
