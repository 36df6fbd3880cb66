//! The parts of a check: data and pure functions.

use std::any::Any;
use std::fmt;
use std::panic::RefUnwindSafe;

use nats_hindsight_model::View;
use nats_hindsight_model::logs::Scene;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_snapshot::{Endpoint, Endpoints};

use crate::configured::ConfigRule;
use crate::internal::{Profile, Role, Trouble};
use crate::platform::PlatformRule;
use crate::quoted::ErrorRule;
use crate::report::Severity;
use crate::verdict::{Hearing, Judging};

// Public under this path before 0.1.0.
#[doc(hidden)]
pub use crate::renamed::check::*;
#[doc(hidden)]
pub use crate::settings::Threshold;

/// A check, as it declares itself.
pub struct Check {
    /// Code, such as `SERVER_002`; never reused.
    pub code: &'static str,
    /// Slug, such as `server-version-mismatch`. Users may write it in place of the code.
    pub slug: &'static str,
    /// What it reports, lower case, no full stop.
    pub title: &'static str,
    /// Default severity.
    pub severity: Severity,
    /// Consistency, Health, …
    pub category: &'static str,
    /// Kinds of its subjects, separated by commas: `cluster`, `server`, `service`. [`Check::kinds`]
    /// has them one by one.
    pub subject: &'static str,
    /// Groups of endpoints. It cannot say `ok` without at least one endpoint of each group.
    pub required: &'static [&'static [Endpoint]],
    /// Endpoints that add to its findings.
    pub enriching: &'static [Endpoint],
    /// Thresholds with their defaults.
    pub thresholds: &'static [&'static Threshold],
    /// Whether it judges each epoch by itself or follows the sequence.
    pub scan: Scan,
    /// Its page, in Markdown.
    pub page: &'static str,
}

impl fmt::Debug for Check {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Check").field("code", &self.code).finish_non_exhaustive()
    }
}

impl Check {
    /// Whether the check may see replies of an endpoint.
    pub fn declares(&self, endpoint: &Endpoint) -> bool {
        self.endpoints().contains(endpoint)
    }

    /// The endpoints whose replies the check may see.
    pub fn endpoints(&self) -> Endpoints {
        self.required.iter().copied().chain([self.enriching]).flatten().collect()
    }

    /// Whether it reads the settings of servers.
    #[doc(hidden)]
    pub fn reads_settings(&self) -> bool {
        matches!(&self.scan, Scan::Follow(follow) if follow.settings)
    }

    /// What a file declared, if the check comes from one.
    #[doc(hidden)]
    pub fn definition(&self) -> Option<&'static dyn Any> {
        match &self.scan {
            Scan::Follow(follow) => follow.definition.map(|definition| definition as &dyn Any),
            Scan::Epoch(_) => None,
        }
    }

    /// What its findings mean.
    #[doc(hidden)]
    pub const fn profile(&self) -> &Profile {
        match &self.scan {
            Scan::Follow(follow) => &follow.profile,
            Scan::Epoch(_) => &Profile::PLAIN,
        }
    }

    /// Whether a file declared it.
    pub fn is_declared(&self) -> bool {
        self.definition().is_some()
    }

    /// The columns of rows that it reads.
    pub fn columns(&self) -> &'static [&'static Declared] {
        match &self.scan {
            Scan::Follow(follow) => follow.columns,
            Scan::Epoch(_) => &[],
        }
    }

    /// Whether its findings are the entries of a ledger.
    pub fn keeps_ledger(&self) -> bool {
        matches!(&self.scan, Scan::Follow(follow) if follow.ledger)
    }

    /// Checks that already report what this one finds about the same subject.
    pub fn told_by(&self) -> &'static [&'static str] {
        match &self.scan {
            Scan::Follow(follow) => follow.told_by,
            Scan::Epoch(_) => &[],
        }
    }

    /// How it judges server logs, if it does.
    #[doc(hidden)]
    pub fn log_rule(&self) -> Option<LogRule> {
        match &self.scan {
            Scan::Follow(follow) => follow.logs,
            Scan::Epoch(_) => None,
        }
    }

    /// Whether it has nothing to judge in an epoch.
    pub fn reads_only_logs(&self) -> bool {
        self.required.is_empty() && self.log_rule().is_some()
    }

    /// How it judges Kubernetes workloads, if that is what it does.
    #[doc(hidden)]
    pub fn platform_rule(&self) -> Option<PlatformRule> {
        match &self.scan {
            Scan::Follow(follow) => follow.platform,
            Scan::Epoch(_) => None,
        }
    }

    /// How it judges the errors that texts quote, if that is what it does.
    #[doc(hidden)]
    pub fn error_rule(&self) -> Option<ErrorRule> {
        match &self.scan {
            Scan::Follow(follow) => follow.errors,
            Scan::Epoch(_) => None,
        }
    }

    /// How it judges the configuration of servers, if it does.
    #[doc(hidden)]
    pub fn config_rule(&self) -> Option<ConfigRule> {
        match &self.scan {
            Scan::Follow(follow) => follow.configuration,
            Scan::Epoch(_) => None,
        }
    }

    /// Whether it judges epochs, and not only logs, quoted errors or Kubernetes objects.
    pub fn reads_epochs(&self) -> bool {
        let is_of_files = self.required.is_empty() && self.config_rule().is_some();
        !is_of_files
            && !self.reads_only_logs()
            && self.platform_rule().is_none()
            && self.error_rule().is_none()
    }

    /// The kinds of its subjects, each with the endpoints it requires.
    pub fn kinds(&self) -> Vec<Kind> {
        match &self.scan {
            Scan::Follow(follow) if !follow.kinds.is_empty() => follow.kinds.to_vec(),
            _ => {
                let kinds = self.subject.split(", ");
                kinds.map(|subject| Kind { subject, required: self.required }).collect()
            }
        }
    }
}

/// Judges the logs that share a clock. It is a pure function, like the rest of a check.
#[doc(hidden)]
pub type LogRule = fn(&Scene, &mut Hearing<'_>);

/// How a check reads a recording.
#[derive(Clone, Copy)]
pub enum Scan {
    /// Each epoch by itself.
    Epoch(fn(&View<'_>, &mut Judging<'_>)),
    /// Along the sequence.
    Follow(SequenceCheck),
}

impl Scan {
    /// Along the sequence, by a [`Follow`] check.
    pub const fn follow<T: Follow>() -> Self {
        Self::Follow(SequenceCheck {
            observe: |view| Box::new(T::observe(view)),
            start: || Box::new(T::State::default()),
            judge: judge::<T>,
            kinds: T::KINDS,
            settings: T::SETTINGS,
            ledger: T::LEDGER,
            told_by: T::TOLD_BY,
            columns: T::COLUMNS,
            definition: None,
            logs: None,
            platform: None,
            errors: None,
            configuration: None,
            profile: Profile::PLAIN,
        })
    }

    /// The same for a [`Follow`] check that also judges server logs.
    #[doc(hidden)]
    #[must_use]
    pub const fn and_logs(self, rule: LogRule) -> Self {
        let Self::Follow(follow) = self else { panic!("only a `Follow` check can judge logs") };
        Self::Follow(SequenceCheck { logs: Some(rule), ..follow })
    }

    /// Declares the class of its findings, by which the table of causes links them.
    #[doc(hidden)]
    #[must_use]
    pub const fn finds(mut self, trouble: Trouble) -> Self {
        self.profile().trouble = trouble;
        self
    }

    /// Declares other classes for some kinds of its findings.
    #[doc(hidden)]
    #[must_use]
    pub const fn or_by_kind(mut self, kinds: &'static [(&'static str, Trouble)]) -> Self {
        self.profile().kinds = kinds;
        self
    }

    /// Declares a role other than [`Role::Fault`].
    #[doc(hidden)]
    #[must_use]
    pub const fn role(mut self, role: Role) -> Self {
        self.profile().role = role;
        self
    }

    /// Declares that it reports consumers without a client.
    #[doc(hidden)]
    #[must_use]
    pub const fn misses_clients(mut self) -> Self {
        self.profile().misses_clients = true;
        self
    }

    /// Declares the field that a finding highlights in the table row of its subject.
    #[doc(hidden)]
    #[must_use]
    pub const fn marks(mut self, field: &'static str) -> Self {
        self.profile().marks.field = Some(field);
        self
    }

    /// Declares that a finding highlights the connections that it cites, and perhaps one of their fields.
    #[doc(hidden)]
    #[must_use]
    pub const fn marks_connections(mut self, field: Option<&'static str>) -> Self {
        self.profile().marks.connections = true;
        self.profile().marks.connection_field = field;
        self
    }

    const fn profile(&mut self) -> &mut Profile {
        let Self::Follow(follow) = self else { panic!("only a `Follow` check has a profile") };
        &mut follow.profile
    }

    /// For a check that judges nothing but server logs.
    #[doc(hidden)]
    pub const fn only_logs(rule: LogRule) -> Self {
        Self::follow::<NoEpochs>().and_logs(rule)
    }

    /// For a check that judges the errors that texts quote.
    #[doc(hidden)]
    pub const fn only_errors(rule: ErrorRule) -> Self {
        let Self::Follow(follow) = Self::follow::<NoEpochs>() else { unreachable!() };
        Self::Follow(SequenceCheck { errors: Some(rule), ..follow })
    }

    /// The same check also judges the configuration of servers.
    #[doc(hidden)]
    #[must_use]
    pub const fn and_configuration(self, rule: ConfigRule) -> Self {
        let Self::Follow(follow) = self else { panic!("only a `Follow` check can judge files") };
        Self::Follow(SequenceCheck { configuration: Some(rule), ..follow })
    }

    /// A check that judges no epochs. It may read these columns of the last one.
    #[doc(hidden)]
    pub const fn only_configuration(
        rule: ConfigRule,
        columns: &'static [&'static Declared],
    ) -> Self {
        let Self::Follow(follow) = Self::follow::<NoEpochs>() else { unreachable!() };
        Self::Follow(SequenceCheck { columns, ..follow }).and_configuration(rule)
    }

    /// For a check that judges Kubernetes workloads.
    #[doc(hidden)]
    pub const fn only_platform(rule: PlatformRule) -> Self {
        let Self::Follow(follow) = Self::follow::<NoEpochs>() else { unreachable!() };
        Self::Follow(SequenceCheck { platform: Some(rule), ..follow })
    }
}

struct NoEpochs;

impl Follow for NoEpochs {
    type Facts = ();
    type State = ();

    fn observe(_: &View<'_>) {}

    fn judge((): &mut (), (): &(), _: &mut Judging<'_>) {}
}

/// One kind of subject of a check.
#[derive(Clone, Copy, Debug)]
pub struct Kind {
    /// `cluster`, `server`, `service`.
    pub subject: &'static str,
    /// Groups of endpoints. Without one endpoint of each group no such subject can be `ok`.
    pub required: &'static [&'static [Endpoint]],
}

/// A check that follows the sequence. Both halves are pure functions.
pub trait Follow {
    /// What it takes from one epoch. Keep it small.
    type Facts: Send + 'static;
    /// What it carries from epoch to epoch of one track. Keep it small and bounded.
    type State: Default + Send + 'static;
    /// The kinds of subjects, if the check judges several. The check declares as `required` what
    /// all of them require.
    const KINDS: &'static [Kind] = &[];
    /// Whether it reads the settings of servers ([`Tables::settings`](nats_hindsight_model::Tables::settings)). They are most of VARZ, so
    /// they are kept only for checks that say so.
    const SETTINGS: bool = false;
    /// Whether its findings are the entries of a ledger: all times in which two versions ran side by
    /// side. Outputs show them as one table instead of one by one.
    const LEDGER: bool = false;
    /// Checks that already report what this one finds about the same subject at the same time. Their
    /// finding stands for both in an overview.
    const TOLD_BY: &'static [&'static str] = &[];
    /// The columns of rows that it reads. Only these are read from replies.
    const COLUMNS: &'static [&'static Declared] = &[];
    /// Takes the facts from one epoch. Runs in parallel.
    fn observe(view: &View<'_>) -> Self::Facts;
    /// Judges the next epoch of a track. Runs in order.
    fn judge(state: &mut Self::State, facts: &Self::Facts, out: &mut Judging<'_>);
}

/// Facts or state of a check, with their type erased.
pub type Opaque = Box<dyn Any + Send>;

/// The halves of a [`Follow`] check with their types erased.
#[derive(Clone, Copy)]
pub struct SequenceCheck {
    #[doc(hidden)]
    pub observe: fn(&View<'_>) -> Opaque,
    #[doc(hidden)]
    pub start: fn() -> Opaque,
    #[doc(hidden)]
    pub judge: fn(&mut dyn Any, &dyn Any, &mut Judging<'_>),
    #[doc(hidden)]
    pub kinds: &'static [Kind],
    #[doc(hidden)]
    pub settings: bool,
    #[doc(hidden)]
    pub ledger: bool,
    #[doc(hidden)]
    pub told_by: &'static [&'static str],
    #[doc(hidden)]
    pub columns: &'static [&'static Declared],
    /// The conditions of a declared check. All declared checks on one table share their functions.
    #[doc(hidden)]
    pub definition: Option<&'static (dyn Any + Sync + Send + RefUnwindSafe)>,
    #[doc(hidden)]
    pub logs: Option<LogRule>,
    #[doc(hidden)]
    pub platform: Option<PlatformRule>,
    #[doc(hidden)]
    pub errors: Option<ErrorRule>,
    #[doc(hidden)]
    pub configuration: Option<ConfigRule>,
    #[doc(hidden)]
    pub profile: Profile,
}

fn judge<T: Follow>(state: &mut dyn Any, facts: &dyn Any, out: &mut Judging<'_>) {
    // The engine always passes facts and state of the same check.
    if let (Some(state), Some(facts)) =
        (state.downcast_mut::<T::State>(), facts.downcast_ref::<T::Facts>())
    {
        T::judge(state, facts, out);
    }
}
