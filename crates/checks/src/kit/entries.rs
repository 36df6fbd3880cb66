//! Everybody of whom there should be a row in an epoch.

use std::cell::LazyCell;
use std::sync::{Arc, OnceLock};

use nats_hindsight_model::View;
use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::rows::tables::JetStream;
use nats_hindsight_model::rows::{Cell, Column, Declared, KeptRow, Row, Table, Value};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::{CaptureLine, Status};
use smol_str::SmolStr;

use super::attendance::Attendance;
use super::clients::ClientLists;
use super::hidden::Hidden;
use super::history::{self, History};
use super::identity::{Identity, Incarnation};
use super::neighbours::ClusterSummaries;
use super::outcome::Judged;
use crate::report::Subject;
use crate::verdict::{Citation, Fact, Judging, Reason, Subjects};

/// A table whose rows are about subjects.
pub(crate) trait Entity: Table + Sized + 'static {
    /// What is known of a subject besides its row.
    type Context: Send + Sync;
    /// Whether the subjects are the servers themselves. Otherwise a silent server stands for what it may
    /// have.
    const OF_SERVERS: bool = false;
    /// Whether somebody may delete a subject, which ends what was wrong with it.
    const CAN_BE_DELETED: bool = false;

    /// Whether a check forgets what it knew of a subject that was recreated. Checks on streams do not:
    /// some of them report just that.
    const FORGOTTEN_IF_RECREATED: bool = true;

    /// Whether subjects are so few that all are remembered until they end, also those without a finding.
    const NEVER_FORGOTTEN: bool = false;

    /// What tells the subject from another one of the same name.
    fn identity(_: &Seen<'_, Self>) -> Option<Identity> {
        None
    }

    /// Everybody of whom there should be a row, in order.
    fn entries(view: &View<'_>, attendance: &Attendance) -> Vec<Entry<Self>>;

    /// A row with less in it, for checks that can do with it.
    fn second_best(_: &Self::Context) -> Option<&ToldRow> {
        None
    }

    /// Passes on the names that the report shows in place of ids.
    fn report_names(_: &Seen<'_, Self>, _: &mut Judging<'_>) {}

    /// The servers whose silence may hide subjects that nobody else tells of.
    fn entries_of_silent(_: &View<'_>) -> Vec<Entry<Self>> {
        Vec::new()
    }

    /// The servers that did not tell their rows, for a table that names them in the verdicts on the subjects
    /// that they hide, and gives them no verdict of their own.
    fn untold(_: &View<'_>) -> Option<Hidden> {
        None
    }

    /// What every check says of a remembered subject that has no row any more.
    fn judge_lost(_: &Subject, _: &Entries<Self>) -> Option<Judged> {
        None
    }
}

/// One subject in one epoch.
pub(crate) struct Entry<T: Entity> {
    pub(super) subject: Arc<Subject>,
    pub(super) row: Result<ToldRow, Hidden>,
    pub(super) context: T::Context,
}

impl<T: Entity> Entry<T>
where
    T::Context: Default,
{
    /// A server that may have subjects of which nobody else tells.
    pub(super) fn of_silent((server, reason): (Subject, Reason)) -> Self {
        Self { subject: Arc::new(server), row: Err(reason.into()), context: T::Context::default() }
    }
}

/// A row, and the server that tells it.
#[derive(Clone, Debug)]
pub(crate) struct ToldRow {
    pub(super) row: KeptRow,
    /// Name of the server.
    pub(super) server: SmolStr,
    /// Whether it came without an envelope.
    pub(super) bare: bool,
}

impl ToldRow {
    /// The row, as one of its table.
    pub(crate) fn read<U: Table>(&self) -> Result<Row<'_, U>, Hidden> {
        self.row.row().ok_or_else(|| Reason::FieldUnseen.into())
    }

    /// Whether its reply came without an envelope.
    pub(crate) fn is_bare(&self) -> bool {
        self.bare
    }

    /// The name of the server.
    pub(crate) fn server(&self) -> &SmolStr {
        &self.server
    }

    /// Cites the values that a row of this reply has in some columns.
    pub(crate) fn facts<U: Table>(
        &self,
        row: &Row<'_, U>,
        columns: &[&'static Declared],
    ) -> Vec<Fact> {
        cite(row, (self, row.endpoint()), columns).into_iter().map(|(_, fact)| fact).collect()
    }

    /// The reply, to cite something else in it.
    pub(crate) fn citation(&self, endpoint: Endpoint) -> Citation<'_> {
        Citation::data(endpoint, &self.server, self.bare)
    }
}

/// All subjects of a table in one epoch. Checks that see the same endpoints share them.
pub(crate) struct Entries<T: Entity> {
    pub(super) all: Vec<Entry<T>>,
    pub(super) summaries: ClusterSummaries,
    /// Of each entry, once a check has asked for it.
    pub(super) incarnations: Vec<OnceLock<Incarnation>>,
    /// The equal subject of an earlier epoch, once a check has compared the two.
    pub(super) earlier: Vec<OnceLock<Arc<Subject>>>,
    /// Their subjects.
    pub(super) subjects: Subjects,
    /// The servers that may have further subjects and did not tell their rows, and why.
    pub(super) silent: Vec<(Arc<Subject>, Reason)>,
    /// Whether a server that may have further subjects did not tell its rows.
    pub(super) incomplete: bool,
    /// What [`Entity::untold`] says.
    pub(super) untold: Option<Hidden>,
    /// Who answered.
    pub(crate) attendance: Arc<Attendance>,
}

impl<T: Entity> Entries<T> {
    pub(crate) fn of(view: &View<'_>) -> Self {
        let attendance = view.shared(|| Attendance::of(view));
        let mut all = T::entries(view, &attendance);
        all.extend(T::entries_of_silent(view));
        all.order_by(|a, b| a.subject.cmp(&b.subject));
        // Twenty edge sites may give their servers the same names. The first one stands for all.
        all.dedup_by(|later, first| later.subject == first.subject);
        let hides_others = |entry: &mut Entry<T>| {
            !T::OF_SERVERS && entry.row.is_err() && matches!(*entry.subject, Subject::Server { .. })
        };
        let silent = all.extract_if(.., hides_others);
        let silent: Vec<_> =
            silent.filter_map(|entry| Some((entry.subject, entry.row.err()?.reason))).collect();
        let is_told = ![Endpoint::JSZ, Endpoint::RAFTZ].contains(&T::KIND.endpoint())
            || are_streams_told(view);
        let subjects = all.iter().map(|entry| Arc::clone(&entry.subject)).collect();
        let incomplete = !is_told || !silent.is_empty();
        let summaries = ClusterSummaries::default();
        let (incarnations, untold) = (vec![OnceLock::new(); all.len()], T::untold(view));
        let earlier = vec![OnceLock::new(); all.len()];
        Self {
            all,
            summaries,
            incarnations,
            earlier,
            subjects,
            silent,
            incomplete,
            untold,
            attendance,
        }
    }

    /// Streams or consumers for a check that also declares other endpoints. With only those of the checks on streams,
    /// they are joined once for all.
    pub(crate) fn of_streams(view: &View<'_>) -> Arc<Self> {
        let view = view.only(&[&[Endpoint::JSZ], super::stream::ENRICHING].concat());
        view.shared(|| Self::of(&view))
    }

    /// Whether every server that may have a subject told its rows.
    pub(crate) const fn is_complete(&self) -> bool {
        !self.incomplete
    }

    /// The servers that did not report their rows, if there are any.
    pub(crate) fn missing_servers(&self) -> Option<Hidden> {
        Hidden::of_servers(self.silent.iter().map(|(server, why)| (Subject::clone(server), *why)))
    }

    /// How many subjects there are.
    pub(super) fn len(&self) -> usize {
        self.all.len()
    }

    /// All subjects, in order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = Seen<'_, T>> {
        self.iter_after(&history::NONE)
    }

    /// All subjects, in order, with what earlier epochs told.
    pub(crate) fn iter_after<'a>(
        &'a self,
        history: &'a History,
    ) -> impl Iterator<Item = Seen<'a, T>> {
        (0..self.all.len()).map(move |at| Seen {
            entries: self,
            history,
            at,
            or_statsz: false,
            clients: None,
        })
    }
}

/// Whether the replies have all streams of the servers that answered.
fn are_streams_told(view: &View<'_>) -> bool {
    let streams = view.streams();
    let is_cut = |capture: &CaptureLine| {
        capture.endpoint == Endpoint::JSZ
            && matches!(capture.status, Status::Partial | Status::TooLarge)
    };
    view.rows::<JetStream>().next().is_some()
        && (streams.beyond, streams.not_joined) == (0, 0)
        && !view.captures().any(is_cut)
}

/// A subject as a check sees it.
pub(crate) struct Seen<'a, T: Entity> {
    pub(super) entries: &'a Entries<T>,
    history: &'a History,
    pub(super) at: usize,
    /// Whether the second best row will do.
    pub(super) or_statsz: bool,
    /// The clients of all servers, if the check asks for them.
    pub(super) clients: Option<&'a ClientLists>,
}

impl<'a, T: Entity> Seen<'a, T> {
    fn entry(&self) -> &'a Entry<T> {
        &self.entries.all[self.at]
    }

    /// The subject at another place among the entries.
    pub(super) fn moved_to(&self, at: usize) -> Self {
        Self { at, ..*self }
    }

    /// The same subject, for a check that can do with the row of STATSZ or not.
    pub(super) fn or_statsz(&self, or_statsz: bool) -> Self {
        Self { or_statsz, ..*self }
    }

    /// The same subject, for a check that reads clients or not.
    pub(super) fn with_clients(&self, clients: Option<&'a ClientLists>) -> Self {
        Self { clients, ..*self }
    }

    /// The subject.
    pub(crate) fn subject(&self) -> &'a Arc<Subject> {
        &self.entry().subject
    }

    /// What is known besides the row.
    pub(crate) fn context(&self) -> &'a T::Context {
        &self.entry().context
    }

    /// Who answered in this epoch.
    pub(crate) fn attendance(&self) -> &'a Attendance {
        &self.entries.attendance
    }

    /// The name of a member, also where a server only knows its id.
    pub(crate) fn name_of(&self, told: &SmolStr) -> SmolStr {
        self.history.name_of(told)
    }

    /// Whether a server may be missing for a while: it started a moment ago, or it left in lame duck mode,
    /// as it should.
    pub(crate) fn is_excused(&self, server: &str, at: &Judging<'_>) -> bool {
        self.attendance().is_young(server, at) || self.history.is_away(server)
    }

    /// The row that speaks for the subject.
    pub(crate) fn row(&self) -> Result<Row<'a, T>, Hidden> {
        match &self.entry().row {
            Ok(told) => told.read(),
            Err(_) => self.best().map_err(Hidden::clone)?.0.read(),
        }
    }

    /// The row that speaks for the subject, and the endpoint that told it.
    fn best(&self) -> Result<(&'a ToldRow, Endpoint), &'a Hidden> {
        let Entry { row, context, .. } = self.entry();
        let second = || T::second_best(context).filter(|_| self.or_statsz);
        match row {
            Ok(told) => Ok((told, T::KIND.endpoint())),
            Err(hidden) => second().map(|told| (told, Endpoint::STATSZ)).ok_or(hidden),
        }
    }

    /// That row, and the server that tells it.
    pub(super) fn told(&self) -> Result<&'a ToldRow, Hidden> {
        self.entry().row.as_ref().map_err(Hidden::clone)
    }

    /// The version of the server whose row speaks for the subject.
    pub(crate) fn version(&self) -> Option<&'a SmolStr> {
        self.attendance().version(&self.best().ok()?.0.server)
    }

    /// The value in a column.
    pub(crate) fn get<V: Value>(&self, column: Column<T, V>) -> Result<V, Hidden> {
        Ok(self.row()?.get(column)?)
    }

    /// The value in a column whose zero servers omit. It fails if the server is too old to report the field.
    pub(crate) fn reported<V: Value>(&self, column: Column<T, V>) -> Result<V, Hidden> {
        let (row, declared) = (self.row()?, column.declared());
        if *row.cell(declared) == Cell::Absent && self.predates(declared) {
            return Err(Reason::FieldUnseen.into());
        }
        Ok(row.get(column)?)
    }

    /// Whether the server that speaks for the subject is too old to report a column.
    pub(crate) fn predates(&self, column: &Declared) -> bool {
        column.since().is_some() && !column.is_reported_by(self.version().map(SmolStr::as_str))
    }

    /// Another subject of the same epoch.
    pub(crate) fn other(&self, subject: &Subject) -> Option<Seen<'a, T>> {
        let all = &self.entries.all;
        let at = all.binary_search_by(|entry| (*entry.subject).cmp(subject)).ok()?;
        Some(Seen { at, or_statsz: false, ..*self })
    }

    /// Whether all servers that may have further subjects told their rows.
    pub(crate) fn all_told(&self) -> bool {
        !self.entries.incomplete
    }

    /// The neighbours for which the test is true of their subjects. They stand together.
    pub(crate) fn beside(
        &self,
        is_near: impl Fn(&Subject) -> bool,
    ) -> impl Iterator<Item = Seen<'a, T>> {
        let Self { entries, history, at, or_statsz, clients } = *self;
        let (before, rest) = entries.all.split_at(at);
        let from = before.partition_point(|it| !is_near(&it.subject));
        let to = at + rest.partition_point(|it| is_near(&it.subject));
        (from..to).filter(move |other| *other != at).map(move |at| Seen {
            entries,
            history,
            at,
            or_statsz,
            clients,
        })
    }

    /// Cites the values that the row has in some columns.
    pub(super) fn cite(&self, columns: &[&'static Declared]) -> Vec<(&'static Declared, Fact)> {
        let (Ok(row), Ok((told, endpoint))) = (self.row(), self.best()) else { return Vec::new() };
        cite(&row, (told, endpoint), columns)
    }

    /// Cites a row below the one that speaks for the subject.
    pub(crate) fn facts<U: Table>(
        &self,
        row: &Row<'_, U>,
        columns: &[&'static Declared],
    ) -> Vec<Fact> {
        let Ok(told) = self.best() else { return Vec::new() };
        cite(row, told, columns).into_iter().map(|(_, fact)| fact).collect()
    }
}

/// Cites the values that a row has in some columns.
pub(super) fn cite<T: Table>(
    row: &Row<'_, T>,
    (told, endpoint): (&ToldRow, Endpoint),
    columns: &[&'static Declared],
) -> Vec<(&'static Declared, Fact)> {
    let citation = Citation::data(endpoint, &told.server, told.bare);
    let values = columns.iter().map(|column| (*column, row.cell(column)));
    let values =
        values.filter(|(_, cell)| !matches!(cell, Cell::Absent | Cell::Other | Cell::Block));
    let own = LazyCell::new(|| row.path());
    let fact = |(column, cell): (&'static Declared, &Cell)| {
        let is_own = column.table == T::KIND;
        let path = if is_own { [&own, column.path].concat() } else { row.path_of(column) };
        (column, citation.fact(column.path, cell.to_json(), path))
    };
    values.map(fact).collect()
}
