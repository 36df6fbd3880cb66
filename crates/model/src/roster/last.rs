//! What is remembered of an instance.

use smol_str::SmolStr;

use super::Instance;

/// An instance in the last epoch that shows it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LastInstance {
    /// Version of the application.
    pub version: Option<SmolStr>,
    /// Id of the server that held its connection.
    pub server: Option<SmolStr>,
    /// Id of the connection on that server.
    pub cid: Option<u64>,
    /// Name of the connection.
    pub connection: Option<SmolStr>,
    /// Milliseconds since it connected: a lower bound of its age.
    pub age_ms: Option<i64>,
}

impl LastInstance {
    /// Updates the fields that an epoch has. The others keep their value.
    pub(crate) fn update(&mut self, now: &Instance) {
        if now.version.is_some() {
            self.version.clone_from(&now.version);
        }
        let Some(connection) = &now.connection else { return };
        self.server = Some(connection.server.clone());
        self.cid = Some(connection.cid);
        self.connection = connection.name.clone().or(self.connection.take());
        self.age_ms = connection.uptime_ms.or(self.age_ms);
    }
}
