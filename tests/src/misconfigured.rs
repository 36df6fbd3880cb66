//! The configurations of `misconfigured.toml`, with and without their mistakes.

use serde::Deserialize;

/// One entry of the table.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Example {
    /// The check that reports the mistake.
    pub code: String,
    /// The kind of its finding.
    pub kind: String,
    /// What a real server prints before it exits.
    pub error: Option<String>,
    /// Further arguments of the server.
    pub flags: String,
    /// The value of `GOMEMLIMIT`.
    pub gomemlimit: Option<String>,
    prefix: String,
    text: String,
    volume: Option<String>,
    release: Option<String>,
    values: Option<String>,
}

#[derive(Deserialize)]
struct Table {
    mistake: Vec<Example>,
}

/// All examples with their mistakes. `port` is for those that need a fixed one.
pub fn mistakes(port: u16) -> Vec<Example> {
    examples(0, port)
}

/// All examples with their near misses.
pub fn near_misses(port: u16) -> Vec<Example> {
    examples(1, port)
}

fn examples(choice: usize, port: u16) -> Vec<Example> {
    let parts = include_str!("misconfigured.toml").split(['«', '»']);
    let text: String = parts.map(|part| part.split('|').nth(choice).unwrap_or(part)).collect();
    let table: Table = toml::from_str(&text.replace("PORT", &port.to_string()))
        .unwrap_or_else(|error| panic!("misconfigured.toml: {error}"));
    table.mistake
}

impl Example {
    /// The names and contents of its files.
    pub fn files(&self) -> Vec<(&'static str, String)> {
        if let Some(values) = &self.values {
            return vec![("values.yaml", values.clone())];
        }
        let Self { prefix, text, flags, gomemlimit, volume, release, .. } = self;
        let mut files = vec![(
            "nats.conf",
            format!("{prefix}listen: \"127.0.0.1:-1\"\nmax_control_line: 4096\n{text}\n"),
        )];
        if !flags.is_empty() || gomemlimit.is_some() || volume.is_some() || release.is_some() {
            let release = release.as_deref().unwrap_or("2.14");
            let gomemlimit = gomemlimit.as_deref().unwrap_or("1GiB");
            let volume = volume.as_deref().unwrap_or("streams:/data");
            let compose = format!(
                "services:
  broker:
    image: nats:{release}
    command: -c /etc/nats.conf {flags}
    mem_limit: 2g
    environment:
      GOMEMLIMIT: {gomemlimit}
    volumes:
      - ./nats.conf:/etc/nats.conf
      - {volume}
"
            );
            files.push(("compose.yaml", compose));
        }
        files
    }
}
