//! How a stream of each role can be made smaller, and what that loses.

use nats_hindsight_model::assets::StreamRole;

/// The step that removes messages from a stream. It advises `max_age` only where old messages are
/// history: elsewhere that would delete live keys, objects, schedules or unprocessed work.
pub(crate) const fn how_to_shrink(role: StreamRole) -> &'static str {
    match role {
        StreamRole::Mqtt => {
            "clear the sessions and retained messages of retired devices through an MQTT client, which discards what is kept for them. The server manages this stream, so do not edit or purge it"
        }
        StreamRole::Bucket => {
            "purge the keys that are no longer needed, which deletes their values and history, and then compact the bucket"
        }
        StreamRole::ObjectStore => {
            "delete the objects that are no longer needed, which cannot be undone. Removing single messages would corrupt objects"
        }
        StreamRole::Schedules => {
            "purge only subjects whose messages are no longer needed. Removing the message of a schedule cancels that schedule"
        }
        StreamRole::Counters => {
            "purge only the subjects of counters that are no longer needed, which resets them to zero"
        }
        StreamRole::WorkQueue | StreamRole::Interest => {
            "let its consumers work off the backlog. Messages that are purged or expire are never processed"
        }
        StreamRole::Mirror => {
            "if old messages are not needed, set or lower max_age. That deletes them at once, also those that the origin no longer has"
        }
        StreamRole::Plain => {
            "if old messages are not needed, set or lower max_age. That deletes them at once, whether or not they were consumed"
        }
    }
}
