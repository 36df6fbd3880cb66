//! What a check sees of an epoch: the tables that it declared, and the joins of these tables.

use std::any::{Any, TypeId};
use std::collections::BTreeMap;
use std::ops::{Deref, Range};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use nats_hindsight_snapshot::{Endpoint, Endpoints};

use crate::census::Census;
use crate::clusters::TrackedCensus;
use crate::epoch::{Epoch, Tables};
use crate::parts::in_parts;
use crate::roster::Roster;
use crate::streams::{StreamJoins, Streams};

/// Joins of one epoch, computed for one check and reused by every check that declares the same
/// endpoints.
#[derive(Default)]
pub struct JoinCache {
    joins: Mutex<BTreeMap<(TypeId, Endpoints), Arc<Join>>>,
    streams: StreamJoins,
    /// How many threads may make one join.
    threads: usize,
}

/// A join of any type. The first thread that asks makes it, and others wait.
type Join = OnceLock<Arc<dyn Any + Send + Sync>>;

impl JoinCache {
    /// No join yet. Up to so many threads make a large one.
    pub fn with_threads(threads: usize) -> Self {
        Self { threads, ..Self::default() }
    }

    /// The join of a type over the tables of some endpoints, computed on first use.
    fn join<T: Any + Send + Sync>(&self, endpoints: Endpoints, make: impl Fn() -> T) -> Arc<T> {
        let join = self.any((TypeId::of::<T>(), endpoints), &|| Arc::new(make()));
        join.downcast().unwrap_or_else(|_| unreachable!("the type is part of the key"))
    }

    fn any(
        &self,
        key: (TypeId, Endpoints),
        make: &dyn Fn() -> Arc<dyn Any + Send + Sync>,
    ) -> Arc<dyn Any + Send + Sync> {
        let mut all = self.joins.lock().unwrap_or_else(PoisonError::into_inner);
        let join = Arc::clone(all.entry(key).or_default());
        // A join may stand on others.
        drop(all);
        Arc::clone(join.get_or_init(make))
    }
}

/// An epoch as one check sees it. It has the methods of [`Tables`].
#[derive(Clone, Copy)]
pub struct View<'a> {
    tables: Tables<'a>,
    joins: &'a JoinCache,
}

impl<'a> Deref for View<'a> {
    type Target = Tables<'a>;

    fn deref(&self) -> &Tables<'a> {
        &self.tables
    }
}

impl<'a> View<'a> {
    /// The part of an epoch that `declares` admits. `joins` has to be of the same epoch.
    pub fn new(epoch: &'a Epoch, declares: Endpoints, joins: &'a JoinCache) -> Self {
        Self { tables: Tables::new(epoch, declares), joins }
    }

    /// The same, with the settings of servers or without.
    #[must_use]
    pub fn with_settings(self, settings: bool) -> Self {
        Self { tables: self.tables.with_settings(settings), ..self }
    }

    /// The part of it that is of some endpoints. Checks that differ in others share its joins.
    #[must_use]
    pub fn only(&self, endpoints: &[Endpoint]) -> Self {
        Self { tables: self.tables.only(Endpoints::of(endpoints)), ..*self }
    }

    /// The servers.
    pub fn census(&self) -> Arc<TrackedCensus> {
        // A census reads no replies of services.
        let key = self.visible().without(Endpoints::of(Endpoint::VERBS));
        self.joins.join(key, || TrackedCensus::new(Census::of(self)))
    }

    /// The services.
    pub fn roster(&self) -> Arc<Roster> {
        self.joins.join(self.visible().and(Roster::ENDPOINTS), || Roster::of(self))
    }

    /// The streams with their replicas; none without JSZ. A check should declare VARZ as well,
    /// which has the names of servers over HTTP, and ROUTEZ, which has the ids of silent servers.
    pub fn streams(&self) -> Arc<Streams> {
        let joins = self.joins;
        Arc::clone(&*self.shared(|| joins.streams.get(self, &self.census(), joins.threads)))
    }

    /// The same as `make(0..count)`, for a join in which no item depends on another. The engine may divide it.
    pub fn in_parts<T: Send>(
        &self,
        count: usize,
        make: &(dyn Fn(Range<usize>) -> Vec<T> + Sync),
    ) -> Vec<T> {
        in_parts(count, self.joins.threads, make)
    }

    /// A join that a check defines, computed once for all checks that declare the same endpoints.
    pub fn shared<T: Any + Send + Sync>(&self, make: impl Fn() -> T) -> Arc<T> {
        self.joins.join(self.visible(), make)
    }
}
