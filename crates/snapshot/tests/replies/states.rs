//! Every field of every wire struct that is not frozen, in three states: missing, `null`, set.
//!
//! The fields are not listed here: a special deserializer records which fields each struct asks
//! for. The structs are compared with the sources, so the list cannot miss one.

use std::collections::BTreeSet;
use std::fmt::{self, Debug};
use std::fs;
use std::path::Path;

use nats_hindsight_snapshot::wire::*;
use serde::de::{self, Visitor};
use serde::{Deserialize, Deserializer};

/// One struct and its fields.
struct Shape {
    name: &'static str,
    fields: &'static [&'static str],
    read: fn(&str) -> Result<String, String>,
}

macro_rules! shapes {
    ($($wire:ty),* $(,)?) => {
        vec![$(shape::<$wire>(stringify!($wire))),*]
    };
}

/// The modules of the frozen structs.
const FROZEN: [&str; 9] = [
    "account_statz",
    "accountz",
    "expvarz",
    "gatewayz",
    "healthz",
    "ipqueuesz",
    "jsz",
    "raftz",
    "subsz",
];

/// The structs in use. [`the_list_has_every_struct_of_the_sources`] compares them with the sources.
fn shapes() -> Vec<Shape> {
    shapes![
        Accountz<'static>,
        ApiError<'static>,
        BareReply<'static>,
        ClientEvent<'static>,
        Cluster<'static>,
        Connection<'static>,
        Connz<'static>,
        Envelope<'static>,
        EventClient<'static>,
        JetStreamBlock<'static>,
        Leaf<'static>,
        Leafz<'static>,
        Peer<'static>,
        Routez<'static>,
        ServerIdentity<'static>,
        ServiceEndpoint<'static>,
        ServiceReply<'static>,
        Statsz<'static>,
        UserClaims,
        UserInfo<'static>,
        UserRights,
        Varz<'static>,
    ]
}

fn shape<T: Deserialize<'static> + Debug>(wire: &str) -> Shape {
    let Err(asked) = T::deserialize(Listener) else { panic!("{wire} has no fields") };
    let Asked::For(name, fields) = asked else {
        panic!("{wire} is not a struct with fields: {asked}")
    };
    Shape { name, fields, read: read::<T> }
}

/// Reads a text and formats the result. The text is leaked, because a struct may borrow from it.
fn read<T: Deserialize<'static> + Debug>(text: &str) -> Result<String, String> {
    let text: &'static str = Box::leak(text.to_owned().into_boxed_str());
    serde_json::from_str::<T>(text).map(|read| format!("{read:?}")).map_err(|e| e.to_string())
}

/// Records which fields a struct asks for, and returns no values.
struct Listener;

/// The recorded fields. They have to be returned as an error.
#[derive(Debug)]
enum Asked {
    For(&'static str, &'static [&'static str]),
    Else(String),
}

impl fmt::Display for Asked {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::For(name, fields) => write!(f, "{name} asks for {fields:?}"),
            Self::Else(what) => f.write_str(what),
        }
    }
}

impl std::error::Error for Asked {}

impl de::Error for Asked {
    fn custom<T: fmt::Display>(what: T) -> Self {
        Self::Else(what.to_string())
    }
}

impl<'de> Deserializer<'de> for Listener {
    type Error = Asked;

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Asked> {
        Err(Asked::Else("a value of any type".to_owned()))
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        fields: &'static [&'static str],
        _: V,
    ) -> Result<V::Value, Asked> {
        Err(Asked::For(name, fields))
    }

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf option
        unit unit_struct newtype_struct seq tuple tuple_struct map enum identifier ignored_any
    }
}

/// Values of every type. One of them fits each field.
const SAMPLES: [&str; 15] = [
    r#""text""#,
    "7",
    "-7",
    "1.5",
    "true",
    "[]",
    r#"["text"]"#,
    r#"["$SRV.PING.x"]"#,
    "[{}]",
    "{}",
    r#"{"name":"text"}"#,
    r#"{"name":{}}"#,
    r#"{"name":[{}]}"#,
    r#"{"name":7}"#,
    r#"[{"name":"text"}]"#,
];

#[test]
fn every_field_may_be_missing_null_or_set() {
    let mut fields = 0;
    let mut wrong = Vec::new();
    for shape in shapes() {
        let missing = (shape.read)("{}").unwrap_or_else(|e| panic!("{}: {e}", shape.name));
        for field in shape.fields {
            fields += 1;
            let with = |value: &str| (shape.read)(&format!(r#"{{"{field}":{value}}}"#));
            if with("null").as_ref() != Ok(&missing) {
                wrong.push(format!("{}.{field}: null is not missing", shape.name));
            }
            let set = SAMPLES.iter().filter_map(|value| with(value).ok());
            if set.filter(|read| *read != missing).count() == 0 {
                wrong.push(format!("{}.{field}: no sample sets it", shape.name));
            }
        }
    }
    assert!(fields > 80, "only {fields} fields were found");
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn the_list_has_every_struct_of_the_sources() {
    let structs_in_sources =
        structs_in_sources(&Path::new(env!("CARGO_MANIFEST_DIR")).join("src/wire"));
    let listed: BTreeSet<String> = shapes().iter().map(|shape| shape.name.to_owned()).collect();
    assert_eq!(listed, structs_in_sources, "the list above differs from the sources");
}

/// Names of the structs in the sources that derive `Deserialize` and have fields.
fn structs_in_sources(folder: &Path) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if FROZEN.iter().any(|module| path.file_stem().unwrap() == *module) {
            continue;
        }
        let text = fs::read_to_string(&path).unwrap();
        let text = text.split("#[cfg(test)]").next().unwrap_or_default();
        let derived = text.split("#[derive(").skip(1).filter(|rest| {
            let attributes = rest.split("struct ").next().unwrap_or_default();
            let derives = attributes.split(")]").next().unwrap_or_default();
            let other = ["transparent", "enum "].iter().any(|word| attributes.contains(word));
            derives.contains("Deserialize") && !other
        });
        names.extend(derived.filter_map(|rest| {
            let (_, behind) = rest.split_once("struct ")?;
            Some(behind.split(|c: char| !c.is_alphanumeric()).next()?.to_owned())
        }));
    }
    names
}
