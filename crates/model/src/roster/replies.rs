//! Puts the replies of service instances together.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use foldhash::fast::RandomState;
use nats_hindsight_snapshot::Endpoint;

use super::{Instance, Roster};
use crate::by_id::first_bytes;
use crate::epoch::{ServedEndpoint, ServiceRecord, Tables};

/// A reply, behind the number by which replies are sorted first.
type Reply<'a> = (u64, &'a ServiceRecord);

impl Roster {
    /// Adds the instances that answered, service by service.
    pub(super) fn add_replies(&mut self, tables: &Tables<'_>) {
        let mut services: HashMap<(&str, &str), Vec<Reply<'_>>, RandomState> = HashMap::default();
        for record in tables.services() {
            let account = record.account.as_deref().unwrap_or_default();
            let replies = services.entry((account, &record.reply.name)).or_default();
            replies.push((first_bytes(&record.id), record));
        }
        let nothing = Instance::default();
        let services: BTreeMap<_, _> = services.into_iter().collect();
        for ((account, name), mut replies) in services {
            let same = |a: &Reply<'_>, b: &Reply<'_>| a.0 == b.0 && a.1.id == b.1.id;
            // The sort is stable, so replies of one instance stay in their order.
            replies.sort_by_key(|(first, _)| *first);
            for alike in replies.chunk_by_mut(|(a, _), (b, _)| a == b) {
                if alike.windows(2).any(|two| !same(&two[0], &two[1])) {
                    alike.sort_by(|(_, one), (_, other)| one.id.cmp(&other.id));
                }
            }
            let instances = replies.chunk_by(same).map(|replies| {
                let mut instance = nothing.clone();
                for (_, reply) in replies {
                    instance.add_reply(reply);
                }
                (replies[0].1.id.clone(), instance)
            });
            let all = &mut self.service_mut(account, name).instances.0;
            all.reserve_exact(replies.chunk_by(|(a, _), (b, _)| a == b).count());
            all.extend(instances);
        }
    }
}

impl Instance {
    fn add_reply(&mut self, record: &ServiceRecord) {
        let reply = &record.reply;
        self.answered = true;
        if self.version.is_none() || record.endpoint == Endpoint::SRV_INFO {
            self.version = reply.version.clone().or(self.version.take());
            self.version_endpoint = Some(record.endpoint.clone());
        }
        if let Some(metadata) = reply.metadata.as_ref().filter(|all| !all.is_empty())
            && !Arc::ptr_eq(metadata, &self.metadata)
        {
            self.metadata = Arc::clone(metadata);
        }
        if record.endpoint == Endpoint::SRV_INFO {
            self.announces.clone_from(&reply.endpoints);
            self.announced_metadata.clone_from(&reply.metadata);
        }
        if record.endpoint == Endpoint::SRV_STATS {
            self.started = reply.started;
            self.served = reply.endpoints.as_ref().map(|endpoints| {
                let count = |number: fn(&ServedEndpoint) -> Option<u64>| -> u64 {
                    endpoints.iter().filter_map(number).fold(0, u64::saturating_add)
                };
                (count(|e| e.requests), count(|e| e.errors))
            });
        }
    }
}
