//! The configuration file of one server, written from the plan.
//!
//! Everything is relative and on 127.0.0.1, because replies contain the folders and addresses of
//! servers, and recordings of those replies are published.

use std::fmt::Write;

use crate::plan::{Account, Hub, ServerPlan, SystemPlan, User};
use crate::ports::free_port;

/// The ports of one server, fixed for the life of the system.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Ports {
    pub(crate) client: u16,
    pub(crate) monitor: u16,
    pub(crate) route: u16,
    pub(crate) gateway: u16,
    pub(crate) leaf: u16,
    /// The ports of its proxies, if other servers reach it through them.
    pub(crate) advertised: Option<LinkPorts>,
}

/// The ports that other servers connect to.
#[derive(Debug, Clone, Copy)]
pub(crate) struct LinkPorts {
    pub(crate) route: u16,
    pub(crate) gateway: u16,
    pub(crate) leaf: u16,
}

impl Ports {
    pub(crate) fn free() -> crate::error::Result<Ports> {
        Ok(Ports {
            client: free_port()?,
            monitor: free_port()?,
            route: free_port()?,
            gateway: free_port()?,
            leaf: free_port()?,
            advertised: None,
        })
    }

    fn dialed(self) -> LinkPorts {
        let Ports { route, gateway, leaf, .. } = self;
        self.advertised.unwrap_or(LinkPorts { route, gateway, leaf })
    }
}

/// The whole system, which the configuration of one server refers to.
pub(crate) struct Neighbours<'a> {
    pub(crate) plan: &'a SystemPlan,
    pub(crate) ports: &'a [Ports],
    /// The lines for operator mode, in which accounts are not in the file.
    pub(crate) operator: Option<&'a str>,
}

/// The file for one server of the plan.
pub(crate) fn render(all: &Neighbours<'_>, index: usize) -> String {
    let server = &all.plan.servers[index];
    let ports = all.ports[index];
    let mut text = String::new();
    if !server.unnamed {
        line(&mut text, &format!("server_name: {}", quoted(&server.name)));
    }
    line(&mut text, &format!("listen: \"127.0.0.1:{}\"", ports.client));
    line(&mut text, &format!("http: \"127.0.0.1:{}\"", ports.monitor));
    // The shortest duration that servers accept, so that tests see a whole lame duck phase.
    line(&mut text, "lame_duck_duration: \"30s\"");
    line(&mut text, "lame_duck_grace_period: \"1s\"");
    if all.plan.jetstream {
        jetstream_block(&mut text, server);
    }
    if let Some(cluster) = &server.cluster {
        route_block(&mut text, all, index, cluster);
        gateway_block(&mut text, all, ports, cluster);
        line(&mut text, &format!("leafnodes {{ {} }}", listen(ports.leaf, ports.dialed().leaf)));
    }
    if let Some(hub) = &server.hub {
        leaf_block(&mut text, all, hub);
    }
    match all.operator {
        Some(lines) => line(&mut text, lines),
        None => account_blocks(&mut text, all.plan),
    }
    line(&mut text, &all.plan.extra);
    line(&mut text, &server.settings);
    text
}

/// A server must advertise its proxy, or its peers would discover the direct port and use that.
fn listen(port: u16, dialed: u16) -> String {
    let listen = format!("listen: \"127.0.0.1:{port}\"");
    if dialed == port { listen } else { format!("{listen}, advertise: \"127.0.0.1:{dialed}\"") }
}

fn jetstream_block(text: &mut String, server: &ServerPlan) {
    let domain = match &server.domain {
        Some(domain) => format!("domain: {}, ", quoted(domain)),
        None => String::new(),
    };
    line(text, &format!("server_tags: [{}]", quoted(&server.name)));
    line(
        text,
        &format!("jetstream {{ {domain}store_dir: \"store\", max_mem: 64MB, max_file: 256MB }}"),
    );
}

fn route_block(text: &mut String, all: &Neighbours<'_>, index: usize, cluster: &str) {
    let own = &all.plan.servers[index];
    let joined = |other: &ServerPlan| {
        other.cluster.as_deref() == Some(cluster) && !other.apart && !own.apart
    };
    // Charts list all servers, the server itself included. For the first meta leader as many have to vote.
    let lists_itself = all.plan.servers.iter().any(|server| server.late);
    let routes: Vec<String> = (0..all.plan.servers.len())
        .filter(|&other| (other != index || lists_itself) && joined(&all.plan.servers[other]))
        .map(|other| format!("\"nats-route://127.0.0.1:{}\"", all.ports[other].dialed().route))
        .collect();
    line(text, "cluster {");
    line(text, &format!("  name: {}", quoted(cluster)));
    line(text, &format!("  {}", listen(all.ports[index].route, all.ports[index].dialed().route)));
    line(text, &format!("  routes: [{}]", routes.join(", ")));
    line(text, "}");
}

fn gateway_block(text: &mut String, all: &Neighbours<'_>, ports: Ports, cluster: &str) {
    let clusters = all.plan.clusters();
    if clusters.len() < 2 {
        return;
    }
    line(text, "gateway {");
    line(text, &format!("  name: {}", quoted(cluster)));
    line(text, &format!("  {}", listen(ports.gateway, ports.dialed().gateway)));
    line(text, "  gateways: [");
    for name in clusters {
        let urls: Vec<String> = members(all, name)
            .map(|other| format!("\"nats://127.0.0.1:{}\"", all.ports[other].dialed().gateway))
            .collect();
        line(text, &format!("    {{ name: {}, urls: [{}] }}", quoted(name), urls.join(", ")));
    }
    line(text, "  ]\n}");
}

fn leaf_block(text: &mut String, all: &Neighbours<'_>, hub: &Hub) {
    line(text, "leafnodes {\n  remotes: [");
    for account in &hub.accounts {
        let urls: Vec<String> = members(all, &hub.cluster)
            .map(|other| leaf_url(all.plan, account, all.ports[other].dialed().leaf))
            .collect();
        let account = quoted(account);
        line(text, &format!("    {{ account: {account}, urls: [{}] }}", urls.join(", ")));
    }
    line(text, "  ]\n}");
}

fn leaf_url(plan: &SystemPlan, account: &str, port: u16) -> String {
    let user = plan.accounts.iter().find(|known| known.name == account);
    match user.and_then(|known| known.users.first()) {
        Some(user) => format!("\"nats-leaf://{}:{}@127.0.0.1:{port}\"", user.name, user.password),
        None => format!("\"nats-leaf://127.0.0.1:{port}\""),
    }
}

fn members<'a>(all: &'a Neighbours<'_>, cluster: &'a str) -> impl Iterator<Item = usize> + 'a {
    (0..all.plan.servers.len()).filter(move |&other| {
        let server = &all.plan.servers[other];
        server.cluster.as_deref() == Some(cluster) && !server.apart
    })
}

fn account_blocks(text: &mut String, plan: &SystemPlan) {
    if plan.system_account {
        line(text, "system_account: SYS");
    }
    if plan.accounts.is_empty() {
        return;
    }
    line(text, "accounts {");
    for Account { name, users, extra, .. } in &plan.accounts {
        line(text, &format!("  {} {{\n    users: [", key(name)));
        for user in users {
            line(text, &format!("      {}", user_block(user)));
        }
        line(text, "    ]");
        // First, so that the account's own lines can override it.
        if plan.jetstream && name != "SYS" {
            line(text, "    jetstream: enabled");
        }
        line(text, &format!("    {extra}\n  }}"));
    }
    line(text, "}");
}

fn user_block(user: &User) -> String {
    let deny = |subjects: &[String]| {
        subjects.iter().map(|subject| quoted(subject)).collect::<Vec<_>>().join(", ")
    };
    let mut permissions = String::new();
    if !user.deny_publish.is_empty() {
        let _ = write!(permissions, "publish: {{ deny: [{}] }} ", deny(&user.deny_publish));
    }
    if !user.deny_subscribe.is_empty() {
        let _ = write!(permissions, "subscribe: {{ deny: [{}] }} ", deny(&user.deny_subscribe));
    }
    let (name, password) = (quoted(&user.name), quoted(&user.password));
    if permissions.is_empty() {
        return format!("{{ user: {name}, password: {password} }}");
    }
    format!("{{ user: {name}, password: {password}, permissions: {{ {permissions}}} }}")
}

fn line(text: &mut String, content: &str) {
    text.push_str(content);
    text.push('\n');
}

/// A key of the configuration language. Keys have no escapes: the text between the quotes is taken
/// literally.
fn key(text: &str) -> String {
    format!("\"{text}\"")
}

fn quoted(text: &str) -> String {
    let mut out = String::from("\"");
    for letter in text.chars() {
        match letter {
            '\\' | '"' => out.extend(['\\', letter]),
            letter if letter.is_ascii_control() => {
                let _ = write!(out, "\\x{:02x}", u32::from(letter));
            }
            letter => out.push(letter),
        }
    }
    out.push('"');
    out
}
