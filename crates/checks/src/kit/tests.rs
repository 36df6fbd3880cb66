//! The clients of servers and accounts, as a check gets them.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::path::Path;

use nats_hindsight_model::decode::{DecodeCache, load};
use nats_hindsight_model::intake::{self, Source};
use nats_hindsight_model::rows::Column;
use nats_hindsight_model::rows::Layout;
use nats_hindsight_model::rows::tables::account::detail;
use nats_hindsight_model::rows::tables::connection::open;
use nats_hindsight_model::rows::tables::{AccountDetail, Server};
use nats_hindsight_model::{JoinCache, View};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::Limits;

use super::rows::Observed;
use super::{Entity, ON_CLIENTS, Seen};
use crate::verdict::Reason;

/// The number of clients of each subject in the first epoch of a fixture, or why it is not known.
fn clients<T: Entity>(
    fixture: &str,
    name: fn(&Seen<'_, T>) -> String,
) -> BTreeMap<String, Result<usize, Reason>> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../fixtures").join(fixture);
    let go_on = |_, _| ControlFlow::Continue(());
    let intake = intake::open(&[Source::Path(path)], &Limits::default(), &go_on).unwrap();
    let columns = [open::KIND, open::NAME, open::ACCOUNT].map(Column::declared);
    let layout = Layout::new(columns.into_iter().chain([detail::NAME.declared()]));
    let (epoch, _) =
        load(&intake.epochs[0], &|_| true, &DecodeCache::default().with_layout(layout));
    let endpoints = ON_CLIENTS.enriching.iter().chain([&Endpoint::ACCOUNTZ_DETAIL]).collect();
    let joins = JoinCache::default();
    let Observed { entries, clients } = Observed::of(&View::new(&epoch, endpoints, &joins), true);
    let count = |seen: Seen<'_, T>| {
        let all = seen.with_clients(clients.as_deref()).clients();
        (name(&seen), all.map(|all| all.len()).map_err(|hidden| hidden.reason))
    };
    entries.iter().map(count).collect()
}

#[test]
fn the_clients_of_a_server_do_not_include_the_collector() {
    let all = clients::<Server>("account-faults", |server| server.name().to_string());
    assert_eq!([all["a1"], all["a2"], all["a3"]], [Ok(4), Ok(2), Ok(2)]);
}

#[test]
fn the_clients_of_an_account_are_those_on_all_servers() {
    let all = clients::<AccountDetail>("account-faults", |account| account.shown_name().into());
    assert_eq!([all["SHOP"], all["BILLING"], all["APP"]], [Ok(6), Ok(1), Ok(0)]);
}

#[test]
fn lists_of_services_alone_do_not_show_the_clients_of_an_account() {
    let all = clients::<AccountDetail>("healthy", |account| account.shown_name().into());
    assert_eq!(all["APP"], Err(Reason::ConnectionsSelected));
}
