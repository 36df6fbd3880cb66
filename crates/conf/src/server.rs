//! Everything that the input says about how one server is started.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::{DigestSource, Place, Setting};

/// One server, or all replicas of one workload.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServerConfig {
    /// Its `server_name`, or else the name of its service, workload or file.
    pub label: SmolStr,
    /// Where its description begins.
    pub place: Place,
    pub form: Form,
    /// The file with the flags applied.
    pub settings: Setting,
    /// Whether the text may be an excerpt.
    pub is_fragment: bool,
    /// Whether its command line is known, so that no further flag can supply a setting.
    pub has_command_line: bool,
    pub holes: Vec<Hole>,
    pub flaws: Vec<Flaw>,
    pub container: Option<Container>,
    /// There is none for an excerpt, or if a value other than `server_name` is unknown.
    #[serde(skip)]
    pub digest: Option<DigestSource>,
    /// Only in a redacted copy: the pseudonyms of the digests that the original had.
    #[serde(default)]
    pub redacted_digests: Vec<SmolStr>,
}

impl ServerConfig {
    /// Whether a setting that it lacks is absent from the server's file.
    pub fn is_whole(&self) -> bool {
        !self.is_fragment
            && self
                .holes
                .iter()
                .all(|hole| matches!(hole.kind, HoleKind::Variable | HoleKind::Placeholder))
            && !self.flaws.iter().any(|flaw| matches!(flaw.kind, FlawKind::Syntax { .. }))
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Form {
    #[default]
    File,
    /// A part of a longer text.
    Pasted,
    CommandLine,
    Compose,
    Kubernetes,
    HelmValues,
}

/// Something that the configuration refers to and the input lacks. It has no name, which could be a password.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hole {
    pub kind: HoleKind,
    pub place: Place,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum HoleKind {
    Variable,
    /// A value that the sender blanked, or that a template fills in.
    Placeholder,
    Include,
    /// The file that a command line names.
    File,
    /// The result of `patch` in Helm values.
    Patch,
    /// What is beyond a limit of the reader.
    Limit,
}

/// Something that only the text shows, and the settings do not. Checks decide what it means.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Flaw {
    pub kind: FlawKind,
    /// The [`Setting::key`] that it is about, or that of the enclosing block.
    pub key: SmolStr,
    pub place: Place,
}

/// All texts in it are our own words or declared keys, and never from the input.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FlawKind {
    /// Also a cycle of includes, and an encoding that the server cannot read.
    Syntax {
        column: u32,
        problem: SmolStr,
    },
    /// The server takes it for a part of the first key. The settings are read without it.
    ByteOrderMark,
    /// The server cannot read this encoding. The settings are those of the decoded text.
    Utf16,
    UnknownKey {
        nearest: Option<SmolStr>,
    },
    UnknownFlag {
        nearest: Option<SmolStr>,
    },
    /// A flag that the server refuses beside the same setting in the file.
    FlagConflict,
    WrongType {
        expected: SmolStr,
    },
    /// A later key replaces an earlier one. `lost` are the keys that only the earlier value has.
    Replaced {
        earlier: Place,
        lost: Vec<SmolStr>,
    },
    /// Two aliases of one key have different values.
    Aliases {
        other: Place,
    },
    /// A suffix such as `8mbi` makes the server drop the value.
    DroppedValue,
    UnexpandedVariable,
    /// `${NAME}` without quotes, in a file that shows no other sign of being a template.
    BracedVariable,
    /// A duration such as `2m` without quotes, which is read as so many seconds.
    SizeAsDuration {
        seconds: i64,
    },
    /// A declared setting is also used as a variable.
    UsedAsVariable,
    /// An unquoted value such as `4e2abc`, which only some releases read as a string.
    NumberLikeString,
    /// The chart ignores this value; `instead` is the key that it reads.
    IgnoredByChart {
        instead: SmolStr,
    },
}

/// The container in which a server runs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Container {
    /// The name of its service or workload, and the other host names that lead to it.
    pub hosts: Vec<SmolStr>,
    /// The release in the tag of its image: `2.14.6`, or only `2.14`.
    pub release: Option<SmolStr>,
    pub replicas: Option<u32>,
    pub mounts: Vec<Mount>,
    /// In bytes.
    pub memory_limit: Option<Setting>,
    pub go_memory_limit: Option<MemoryLimit>,
    /// `terminationGracePeriodSeconds` or its default, in nanoseconds.
    pub grace_period: Option<Setting>,
    /// Whether `preStop` starts lame duck mode.
    pub stops_in_lame_duck_mode: bool,
}

/// `GOMEMLIMIT`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MemoryLimit {
    Bytes(i64, Place),
    /// Go refuses it, as it does `2Gi` and `2GB`.
    Malformed(Place),
    Unknown,
}

/// A volume that can hold data. Mounts of configuration and secrets are left out.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mount {
    pub path: SmolStr,
    pub place: Place,
    /// Whether its data outlives the container and the pod.
    pub is_persistent: bool,
    /// Is equal for all mounts of one volume. There is none if each replica gets its own.
    pub shared_volume: Option<u32>,
    pub claim_bytes: Option<i64>,
}
