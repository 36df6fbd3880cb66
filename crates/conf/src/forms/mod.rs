//! Finds the servers that the texts of an input describe.
//!
//! ```text
//! text ─► sections ─┬► configuration ──────────────────► files ────┐
//!                   ├► command, compose, kubernetes ───► launches ─┼► servers
//!                   └► chart ──────────────────────────────────────┘
//! ```

mod chart;
mod chart_keys;
mod command;
mod compose;
mod files;
mod kubernetes;
mod labels;
mod launch;
mod lines;
mod outline;
mod paths;
mod pod;
mod repair;
mod sections;
mod servers;
mod yaml;

use std::collections::BTreeMap;

use crate::{Form, ServerConfig};
use files::{File, Files};
use sections::{DocumentKind, Section};
use servers::Servers;

pub use paths::ENTRY_SEPARATOR;
pub use sections::{may_hold_configuration, without_configuration};

/// Most bytes of one text.
pub const MAX_TEXT_BYTES: usize = 4 << 20;

/// Most bytes of all texts that are searched, and again of all that is parsed for their servers.
pub const MAX_TOTAL_BYTES: usize = 64 << 20;

/// Most servers of one input.
pub const MAX_SERVERS: usize = 1_000;

/// A text file of the input.
#[derive(Clone, Copy, Debug)]
pub struct Input<'a> {
    pub name: &'a str,
    /// Whether it is searched. Other files are loaded only if something refers to them.
    pub is_candidate: bool,
}

/// The decoded text of a file, without its byte order mark.
pub struct Content {
    pub text: String,
    pub encoding: Encoding,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Encoding {
    Plain,
    ByteOrderMark,
    Utf16,
}

/// What a file turned out to be. If several apply, the last one counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// Values of a chart before 1.0, or of another chart for NATS.
    OtherChart,
    /// YAML about NATS that is damaged near this line, or else exceeds a limit.
    UnreadableYaml(Option<usize>),
    CommandLine,
    Pasted,
    Included,
    File,
    Compose,
    Kubernetes,
    HelmValues,
    BeyondLimit,
}

#[derive(Debug, Default, PartialEq, Eq)]
pub struct Reading {
    /// In the order of their places.
    pub servers: Vec<ServerConfig>,
    /// By the name of the input. Those without configuration are left out.
    pub roles: BTreeMap<String, Role>,
}

/// A template is not expected to be YAML, and Kubernetes objects have a reader that reports their damage.
fn is_unreadable_yaml(name: &str, text: &str) -> bool {
    paths::has_extension(name, &["yaml", "yml"])
        && ["nats", "jetstream"].iter().any(|word| text.contains(word))
        && !["{{", "apiVersion"].iter().any(|word| text.contains(word))
        && yaml::parse(text, &sections::place(name, 0)).is_none()
}

/// Reads the configuration in some files. `load` is only asked for the names in `inputs`.
pub fn read(inputs: &[Input<'_>], load: &dyn Fn(&str) -> Option<Content>) -> Reading {
    let mut names: Vec<&str> =
        inputs.iter().filter(|it| it.is_candidate).map(|it| it.name).collect();
    if names.is_empty() {
        return Reading::default();
    }
    names.sort_unstable();
    names.dedup();
    let mut files = Files::new(inputs, load);
    let (mut launches, mut objects, mut values) = (Vec::new(), Vec::new(), Vec::new());
    let (mut searched, mut excerpts) = (0, Vec::new());
    for name in names {
        let Some(content) = load(name).filter(|it| may_hold_configuration(&it.text)) else {
            continue;
        };
        searched += content.text.len();
        if searched > MAX_TOTAL_BYTES {
            files.note(name, Role::BeyondLimit);
            continue;
        }
        let sections = sections::split(name, &content.text);
        if sections.is_empty() && is_unreadable_yaml(name, &content.text) {
            files.note(name, Role::UnreadableYaml(yaml::damaged_line(&content.text)));
        }
        for section in sections {
            if let Section::Document { lines, is_elided: true, .. } = &section {
                excerpts.push(sections::place(name, lines.start)..sections::place(name, lines.end));
            }
            match section {
                Section::Whole => files.add_candidate(File::whole(name, &content)),
                Section::Pasted(part) if part.is_recognised => {
                    files.add_candidate(files.pasted(name, &part));
                }
                Section::Pasted(part) => files.add(files.pasted(name, &part)),
                Section::Command(launch) => launches.push(*launch),
                Section::Document { kind, root, .. } => match kind {
                    DocumentKind::Compose => launches.extend(compose::launches(&root, &mut files)),
                    DocumentKind::Kubernetes => objects.extend(kubernetes::objects(&root)),
                    DocumentKind::Values => values.extend(chart_keys::values_in(&root).cloned()),
                    DocumentKind::OtherChart => files.note(name, Role::OtherChart),
                },
            }
        }
    }
    launches.extend(kubernetes::launches(&objects, &mut files));
    // A workload says more about a file than a command line that names it too.
    launches.sort_by_key(|launch| launch.form == Form::CommandLine);
    let mut servers = Servers::new(&files);
    servers.add_launches(&launches);
    for root in &values {
        servers.add_values(root);
    }
    servers.add_remaining_files();
    Reading { servers: servers.finish(&excerpts), roles: files.into_roles() }
}
