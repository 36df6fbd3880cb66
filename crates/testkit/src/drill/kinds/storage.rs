//! Faults of disks and of JetStream storage.

use std::fs;
use std::time::Duration;

use super::{Kind, Needs, on_server, on_stream};
use crate::drill::clients::Role;
use crate::drill::stage::{Stage, confirm};
use crate::drill::truth::Fault;
use crate::drill::workload::{UPLOADS, subject};
use crate::error::{Result, io_at};

pub(super) const KINDS: &[Kind] = &[
    Kind::incident("disk-full", &[disk_full]).needs(Needs::Volumes),
    Kind::incident("store-exhausted", &[store_exhausted]),
    Kind::incident("volume-lost", &[volume_lost]),
    Kind::incident("power-loss", &[power_loss]),
];

fn disk_full(stage: &mut Stage) -> Result<Fault> {
    let server = &stage.plan.server;
    stage.system.fill_volume(server)?;
    stage.wait_logged(server, "no space left")?;
    Ok(Fault::new(format!("another file fills the disk of {server}"))
        .cause(&["file_store_full"], &on_server(server)))
}

fn store_exhausted(stage: &mut Stage) -> Result<Fault> {
    let role = Role::requester(&subject(UPLOADS), 900_000, Duration::from_millis(120));
    let import = stage.launch("bulk-import", role)?;
    import.wait_successes(200)?;
    import.wait_failures(10)?;
    let server = &stage.plan.server;
    Ok(Fault::new(format!("an import into {UPLOADS} uses up max_file_store of {server}"))
        .cause(&["file_store_full", "file_store_low", "storage_growth"], &on_server(server))
        .cause(&["message_surge", "storage_growth"], &on_stream(UPLOADS)))
}

fn volume_lost(stage: &mut Stage) -> Result<Fault> {
    let server = &stage.plan.server;
    stage.system.restart_without_files(server)?;
    Ok(Fault::new(format!("{server} restarts with an empty volume"))
        .cause(&["restart", "streams_lost", "messages_lost"], &on_server(server)))
}

/// What a server has not synced is gone after a power loss, although it was acknowledged.
fn power_loss(stage: &mut Stage) -> Result<Fault> {
    let stream = stage.plan.streams[1];
    let info = format!("STREAM.INFO.{stream}");
    let before = stage.call(&info)?;
    let server = before["cluster"]["leader"].as_str().unwrap_or_default();
    stage.system.kill(server)?;
    let path = stage.path(server, &format!("store/jetstream/APP/streams/{stream}/msgs/1.blk"))?;
    let block = fs::read(&path).map_err(io_at("cannot read", &path))?;
    fs::write(&path, &block[..block.len() / 7]).map_err(io_at("cannot write", &path))?;
    stage.system.start(server)?;
    confirm("the stream has lost messages", || {
        Ok(stage.call(&info)?["state"]["messages"].as_u64() < before["state"]["messages"].as_u64())
    })?;
    Ok(Fault::new(format!("{server} loses power, and the unsynced end of {stream}"))
        .cause(&["restart", "server_down", "store_damaged"], &on_server(server))
        .cause(&["store_damaged"], &on_stream(stream)))
}
