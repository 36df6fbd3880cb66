//! Names from before 0.1.0, kept as deprecated aliases. Each module here is re-exported by the
//! public module of the same name.

#![expect(missing_docs, reason = "the deprecation note of each alias names what it stands for")]

pub(crate) mod check {
    #[deprecated(since = "0.1.0", note = "use `check::SequenceCheck`")]
    pub type Followed = crate::check::SequenceCheck;

    #[deprecated(since = "0.1.0", note = "use `settings::CheckSettings`")]
    pub type Limits<'a> = crate::settings::CheckSettings<'a>;

    #[deprecated(since = "0.1.0", note = "use `settings::Setting`")]
    pub type Setting = crate::settings::Setting;
}

pub(crate) mod verdict {
    #[deprecated(since = "0.1.0", note = "use `verdict::FindingDraft`")]
    pub type Face = crate::verdict::FindingDraft;

    #[deprecated(since = "0.1.0", note = "use `verdict::EpochContext`")]
    pub type Step = crate::verdict::EpochContext;
}
