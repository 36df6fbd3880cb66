//! The ways in which two ends disagree, and their findings.

use nats_hindsight_model::conf::Setting;
use nats_hindsight_verdict::configured::{ConfigFinding, shown};

use super::ends::Ends;
use crate::configured::effects::{affected, processes};
use crate::configured::links::text;
use crate::configured::listeners::Listener;
use crate::internal::{Relation, Trouble};
use crate::report::{Severity, Subject};
use crate::verdict::{Claim, Phrase, Verb};

/// `own` is a setting of the server that dials, and `other` one of the server that listens.
#[derive(Clone, Copy)]
pub(super) enum Mismatch<'a> {
    Port,
    Name { own: &'a Setting, other: &'a Setting },
    Tls { own: Option<&'a Setting>, other: Option<&'a Setting> },
    Login { other: &'a Setting },
    NoLogin { other: &'a Setting },
}

impl Mismatch<'_> {
    pub(super) const fn kind(self, ends: &Ends<'_>) -> &'static str {
        let [route, gateway, leaf] = match self {
            Self::Port => ["route_port", "gateway_port", "leaf_port"],
            Self::Name { .. } => ["cluster_name", "gateway_name", "leaf_cluster_name"],
            Self::Tls { .. } => ["route_tls", "gateway_tls", "leaf_tls"],
            Self::Login { .. } | Self::NoLogin { .. } => {
                ["route_login", "gateway_login", "leaf_login"]
            }
        };
        match ends.link.dialed.kind {
            Listener::Route => route,
            Listener::Gateway => gateway,
            _ => leaf,
        }
    }

    /// Whether either end may be the wrong one.
    pub(super) const fn is_mutual(self) -> bool {
        !matches!(self, Self::Port | Self::NoLogin { .. })
    }

    pub(super) fn finding(self, ends: &Ends<'_>, blames_listener: bool) -> ConfigFinding {
        let dialed = ends.link.dialed;
        let port = dialed.wanted().setting(ends.to.config, "port");
        let mut lines = match self {
            Self::Port => [dialed.setting, port.unwrap_or(dialed.setting)],
            Self::Name { own, other } => [own, other],
            Self::Tls { own, other } => {
                [own.unwrap_or(dialed.block), other.or(port).unwrap_or(dialed.setting)]
            }
            Self::Login { other } | Self::NoLogin { other } => [dialed.setting, other],
        };
        let mut servers = [ends.from, ends.to];
        if blames_listener {
            lines.reverse();
            servers.reverse();
        }
        let [blamed, peer] = servers;
        let claim = self.claim(ends, lines, peer.subject.short_name())
            .related(Relation::Implicated, [peer.subject.clone()])
            .related(Relation::Affects, reached(ends, self))
            .concluded("the host and port of the URL match only this one of the configurations in the input");
        let mut finding = blamed
            .finding(self.kind(ends), Severity::Warning, claim)
            .detail("peer", peer.subject.short_name())
            .cite(lines[0])
            .cite(lines[1]);
        finding.evidence.dedup();
        finding
    }

    fn claim(self, ends: &Ends<'_>, [own, other]: [&Setting; 2], peer: &str) -> Claim {
        let kind = ends.link.dialed.kind;
        let noun = match kind {
            Listener::Route => "route",
            Listener::Gateway => "gateway",
            _ => "leafnode remote",
        };
        let step = |before: &str, between: &str| {
            Phrase::from(before)
                .name(&own.place.to_string())
                .text(between)
                .name(&other.place.to_string())
        };
        let have = |before: &str, after: &str, step: Phrase| {
            Claim::new(Verb::HAVE, Phrase::from(before).name(peer).text(after), step)
        };
        match self {
            Self::Port => wrong_port(ends, noun, peer),
            Self::Name { .. } => wrong_name(kind, own, other, peer),
            Self::Tls { .. } if own.name == "tls" => have(
                &format!("TLS on a {noun}, while "),
                " has none",
                step("TLS is configured at ", "; add a tls block for the other end at "),
            ),
            Self::Tls { .. } => have(
                &format!("no TLS on a {noun}, while "),
                " requires it",
                step("add a tls block at ", ", to match the one at "),
            ),
            Self::Login { .. } => {
                let part = if [own, other].iter().any(|it| it.name == "password") {
                    "password"
                } else {
                    "user"
                };
                have(
                    &format!("a {noun} {part} that does not match that of "),
                    "",
                    step("make the credentials at ", " match those at "),
                )
            }
            Self::NoLogin { .. } => have(
                &format!("a {noun} without the credentials that "),
                " requires",
                step("give the URL at ", " the user and password from "),
            ),
        }
    }
}

fn wrong_name(kind: Listener, own: &Setting, other: &Setting, peer: &str) -> Claim {
    let (what, relation, rest) = match kind {
        Listener::Route => ("a different cluster name than ", " match", ", and restart the server"),
        Listener::Gateway => {
            ("the wrong gateway name for ", " match", " or correct the URL, and restart the server")
        }
        _ => ("the same cluster name as hub ", " differ from", ", and restart the leaf node"),
    };
    let step = Phrase::from("make the name at ")
        .name(&own.place.to_string())
        .text(relation)
        .text(" the one at ")
        .name(&other.place.to_string())
        .text(rest);
    let mut detail = Phrase::default().name(&shown(&own.value));
    if own.value != other.value {
        detail = detail.text(" instead of ").name(&shown(&other.value));
    }
    Claim::new(Verb::HAVE, Phrase::from(what).name(peer), step).detail(detail)
}

fn wrong_port(ends: &Ends<'_>, noun: &str, peer: &str) -> Claim {
    let dialed = ends.link.dialed;
    let (wanted, place) = (dialed.wanted().name(), dialed.setting.place.to_string());
    let actual = ends.link.listener.map_or("unused", Listener::name);
    let what = Phrase::from(format!(
        "a {noun} to the {actual} port {} of ",
        dialed.port().unwrap_or_default()
    ))
    .name(peer);
    let step = Phrase::from("change the port at ").name(&place);
    match dialed.wanted().port(ends.to.config) {
        Some(port) => Claim::new(Verb::HAVE, what, step.text(&format!(" to {port}")))
            .detail(format!("the {wanted} port is {port}")),
        None => Claim::new(
            Verb::HAVE,
            what,
            step.text(&format!(" to the {wanted} port of "))
                .name(peer)
                .text(", whose configuration shows none"),
        ),
    }
}

/// The subjects under which both ends report that the link fails.
fn reached(ends: &Ends<'_>, mismatch: Mismatch<'_>) -> Vec<Subject> {
    let dialed = ends.link.dialed;
    match dialed.kind {
        Listener::Route => [ends.from, ends.to]
            .into_iter()
            .flat_map(|it| affected(it, Trouble::RouteSetting))
            .collect(),
        Listener::Gateway => {
            let written =
                dialed.block.get("name").and_then(Setting::text).map(smol_str::SmolStr::as_str);
            let mut all = Vec::new();
            for (server, remote) in
                [(ends.from, written), (ends.to, text(ends.from.config, "gateway.name"))]
            {
                for process in processes(server) {
                    if let Subject::Server { cluster, .. } = &process {
                        // A rejected connection is logged before it has a name.
                        let remotes = remote.into_iter().chain(["(unknown)"]);
                        all.extend(remotes.map(|remote| Subject::Gateway {
                            cluster: cluster.clone(),
                            remote: remote.into(),
                        }));
                    }
                    all.push(process);
                }
            }
            all
        }
        _ if matches!(mismatch, Mismatch::Name { .. }) => {
            [affected(ends.from, Trouble::LeafSetting), processes(ends.to)].concat()
        }
        // What else the hub logs may be about another leaf node.
        _ => affected(ends.from, Trouble::LeafSetting),
    }
}
