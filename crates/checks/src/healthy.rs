//! What a report may say is good, and the checks that have to agree.

/// A part of the system. Its first check must have passed, and the others must not object.
pub struct Topic {
    pub name: &'static str,
    pub statement: &'static str,
    pub checks: &'static [&'static str],
    /// With fewer servers, the statement says nothing.
    pub least_servers: u64,
}

/// The checks which show that all servers responded.
pub const RESPONDED: &[&str] = &["HINT_001"];

/// The checks which show that they passed the health check.
pub const HEALTH_CHECK: &[&str] = &["SERVER_001", "SERVER_014", "SERVER_015"];

pub const TOPICS: &[Topic] = &[
    Topic {
        name: "Routes",
        statement: "Every server has routes to all of its peers.",
        checks: &["CLUSTER_005"],
        least_servers: 2,
    },
    Topic {
        name: "Gateways",
        statement: "All gateways are connected.",
        checks: &["CLUSTER_007"],
        least_servers: 0,
    },
    Topic {
        name: "Meta group",
        statement: "The meta group has a leader, and all of its peers are online.",
        checks: &["META_001", "META_002", "META_006"],
        least_servers: 0,
    },
    Topic {
        name: "Replicas",
        statement: "All replicas are online, and none lags behind its leader.",
        checks: &[
            "HINT_005",
            "HINT_017",
            "JETSTREAM_001",
            "JETSTREAM_008",
            "CONSUMER_001",
            "CONSUMER_002",
            "CONSUMER_003",
        ],
        least_servers: 0,
    },
    Topic {
        name: "Storage",
        statement: "JetStream storage is within its limits on every server.",
        checks: &["JETSTREAM_016", "JETSTREAM_007", "JETSTREAM_012", "SERVER_005", "SERVER_019"],
        least_servers: 0,
    },
    Topic {
        name: "Consumers",
        statement: "No consumer is blocked by outstanding acks.",
        checks: &["HINT_012", "OPT_SYS_003"],
        least_servers: 0,
    },
    Topic {
        name: "Clients",
        statement: "The servers report no new slow consumers.",
        checks: &["SERVER_004", "CONN_002"],
        least_servers: 0,
    },
    Topic {
        name: "Services",
        statement: "Every service that the input shows has a running instance.",
        checks: &["SERVICE_002"],
        least_servers: 0,
    },
];
