//! Writes rustdoc's types, bounds and generics as Rust source.
//!
//! Every function returns `None` if the source would need a name that a program cannot write.

use nats_hindsight_tests::released::{list, text};
use serde_json::Value;

use super::crates::{Crates, Item, tagged};

/// Items of the standard library and of dependencies that are in scope in the generated program.
const IN_SCOPE: &str = "Option Result String Vec Box Clone Copy Default Eq PartialEq Ord PartialOrd \
    From Into AsRef Iterator IntoIterator Fn FnMut FnOnce Send Sync Sized Debug Display Hash Arc Cow \
    BTreeMap BTreeSet SmolStr Timestamp Serialize Deserialize JsonSchema";

/// The context in which a type is written.
#[derive(Clone, Copy)]
pub(super) struct Syntax<'a> {
    pub(super) crates: &'a Crates<'a>,
    pub(super) item: Item<'a>,
    /// What `Self` stands for.
    pub(super) this: &'a str,
    /// What an elided lifetime stands for.
    pub(super) elided: &'a str,
}

/// The parts of a list of generic parameters.
#[derive(Default)]
pub(super) struct Generics {
    /// The parameters with their bounds.
    pub(super) declared: Vec<String>,
    /// Their names alone.
    pub(super) names: Vec<String>,
    pub(super) predicates: Vec<String>,
}

impl Generics {
    pub(super) fn with_lifetime(mut self, name: &str) -> Self {
        self.declared.push(name.to_owned());
        self
    }

    /// `<…>`, with the lifetimes first.
    pub(super) fn parameters(&self) -> String {
        let mut declared = self.declared.clone();
        declared.sort_by_key(|parameter| !parameter.starts_with('\''));
        angled(&declared)
    }

    pub(super) fn where_clause(&self) -> String {
        if self.predicates.is_empty() {
            return String::new();
        }
        format!(" where {}", self.predicates.join(", "))
    }
}

pub(super) fn angled(parts: &[String]) -> String {
    if parts.is_empty() { String::new() } else { format!("<{}>", parts.join(", ")) }
}

fn each(values: &Value, write: impl Fn(&Value) -> Option<String>) -> Option<Vec<String>> {
    list(values).iter().map(write).collect()
}

impl<'a> Syntax<'a> {
    pub(super) fn new(crates: &'a Crates<'a>, item: Item<'a>) -> Self {
        Self { crates, item, this: "Self", elided: "'_" }
    }

    pub(super) fn ty(self, ty: &Value) -> Option<String> {
        let (kind, inner) = tagged(ty);
        Some(match kind {
            "resolved_path" => self.path(inner)?,
            "generic" if inner == "Self" => self.this.to_owned(),
            "primitive" if inner == "never" => "!".to_owned(),
            "generic" | "primitive" => text(inner).to_owned(),
            "tuple" => match each(inner, |ty| self.ty(ty))?.as_slice() {
                [only] => format!("({only},)"),
                all => format!("({})", all.join(", ")),
            },
            "slice" => format!("[{}]", self.ty(inner)?),
            "array" => {
                let length: usize = text(&inner["len"]).parse().ok()?;
                format!("[{}; {length}]", self.ty(&inner["type"])?)
            }
            "borrowed_ref" => self.reference(inner)?,
            "impl_trait" => format!("impl {}", self.bounds(inner)?),
            "dyn_trait" => {
                let mut parts = each(&inner["traits"], |bound| self.trait_bound(bound))?;
                parts.extend(inner["lifetime"].as_str().map(|name| self.lifetime(name)));
                format!("dyn {}", parts.join(" + "))
            }
            "function_pointer" => {
                let own = Self { elided: "'_", ..self };
                let inputs = each(&inner["sig"]["inputs"], |input| own.ty(&input[1]))?;
                let output = own.output(&inner["sig"]["output"])?;
                format!("{}fn({}){output}", binder(inner), inputs.join(", "))
            }
            "qualified_path" => {
                let (of, name) = (self.ty(&inner["self_type"])?, text(&inner["name"]));
                match text(&inner["trait"]["path"]) {
                    "" => format!("{of}::{name}"),
                    _ => format!("<{of} as {}>::{name}", self.path(&inner["trait"])?),
                }
            }
            _ => return None,
        })
    }

    /// ` -> T`, or nothing.
    pub(super) fn output(self, ty: &Value) -> Option<String> {
        Some(if ty.is_null() { String::new() } else { format!(" -> {}", self.ty(ty)?) })
    }

    fn reference(self, reference: &Value) -> Option<String> {
        let lifetime = match self.lifetime(reference["lifetime"].as_str().unwrap_or("'_")) {
            elided if elided == "'_" => String::new(),
            named => named + " ",
        };
        let mutable = if reference["is_mutable"] == true { "mut " } else { "" };
        let target = self.ty(&reference["type"])?;
        Some(match tagged(&reference["type"]).0 {
            "dyn_trait" | "impl_trait" => format!("&{lifetime}{mutable}({target})"),
            _ => format!("&{lifetime}{mutable}{target}"),
        })
    }

    fn lifetime(self, name: &str) -> String {
        if name == "'_" { self.elided } else { name }.to_owned()
    }

    /// A type or trait with its arguments.
    pub(super) fn path(self, path: &Value) -> Option<String> {
        let key = self.item.key_of(&path["id"])?;
        let name = match self.crates.item(&key) {
            Some(_) => self.crates.paths.get(&key)?.first()?.clone(),
            None => foreign(&key.1)?,
        };
        Some(name + &self.arguments(&path["args"])?)
    }

    fn arguments(self, arguments: &Value) -> Option<String> {
        match tagged(arguments) {
            ("angle_bracketed", inner) => {
                let mut parts = each(&inner["args"], |argument| match tagged(argument) {
                    ("lifetime", name) => Some(self.lifetime(text(name))),
                    ("type", ty) => self.ty(ty),
                    (_, constant) => constant["expr"].as_str().map(str::to_owned),
                })?;
                parts.extend(each(&inner["constraints"], |constraint| {
                    let name = text(&constraint["name"]);
                    Some(match tagged(&constraint["binding"]) {
                        ("equality", term) => format!("{name} = {}", self.ty(&term["type"])?),
                        (_, bounds) => format!("{name}: {}", self.bounds(bounds)?),
                    })
                })?);
                Some(angled(&parts))
            }
            ("parenthesized", inner) => {
                let own = Self { elided: "'_", ..self };
                let inputs = each(&inner["inputs"], |ty| own.ty(ty))?;
                Some(format!("({}){}", inputs.join(", "), own.output(&inner["output"])?))
            }
            _ => Some(String::new()),
        }
    }

    pub(super) fn bounds(self, bounds: &Value) -> Option<String> {
        let bounds = each(bounds, |bound| match tagged(bound) {
            ("trait_bound", bound) => self.trait_bound(bound),
            ("outlives", name) => Some(self.lifetime(text(name))),
            (_, captured) => {
                let names = each(captured, |name| Some(self.lifetime(text(tagged(name).1))))?;
                Some(format!("use<{}>", names.join(", ")))
            }
        })?;
        Some(bounds.join(" + "))
    }

    fn trait_bound(self, bound: &Value) -> Option<String> {
        let maybe = if bound["modifier"] == "maybe" { "?" } else { "" };
        Some(format!("{}{maybe}{}", binder(bound), self.path(&bound["trait"])?))
    }

    /// Joins lists of generics, such as those of an `impl` and of a method in it.
    pub(super) fn generics(self, lists: &[&Value]) -> Option<Generics> {
        let mut all = Generics::default();
        for parameter in lists.iter().flat_map(|generics| list(&generics["params"])) {
            let name = text(&parameter["name"]);
            let (prefix, bounds) = match tagged(&parameter["kind"]) {
                // An `impl Trait` argument, or a lifetime without a name.
                (_, inner) if inner["is_synthetic"] == true || name == "'_" => continue,
                ("type", inner) => ("", self.bounds(&inner["bounds"])?),
                ("const", inner) => ("const ", self.ty(&inner["type"])?),
                (_, inner) => ("", lifetimes(&inner["outlives"])),
            };
            let colon = if bounds.is_empty() { "" } else { ": " };
            all.declared.push(format!("{prefix}{name}{colon}{bounds}"));
            all.names.push(name.to_owned());
        }
        for predicate in lists.iter().flat_map(|generics| list(&generics["where_predicates"])) {
            all.predicates.push(match tagged(predicate) {
                ("bound_predicate", inner) => {
                    let (ty, bounds) = (self.ty(&inner["type"])?, self.bounds(&inner["bounds"])?);
                    format!("{}{ty}: {bounds}", binder(inner))
                }
                (_, inner) => {
                    format!("{}: {}", text(&inner["lifetime"]), lifetimes(&inner["outlives"]))
                }
            });
        }
        Some(all)
    }
}

/// `for<'a> `, or nothing.
fn binder(of: &Value) -> String {
    let names = list(&of["generic_params"]).iter().map(|one| text(&one["name"]).to_owned());
    let names: Vec<String> = names.collect();
    if names.is_empty() { String::new() } else { format!("for{} ", angled(&names)) }
}

fn lifetimes(names: &Value) -> String {
    list(names).iter().map(text).collect::<Vec<_>>().join(" + ")
}

/// The public path of an item from another project. rustdoc only gives the path of its definition,
/// which usually leads through private modules.
fn foreign(path: &[String]) -> Option<String> {
    let path: Vec<&str> = path.iter().map(String::as_str).collect();
    let (name, modules) = path.split_last()?;
    let module = match modules {
        ["std", "io", ..] => "std::io".to_owned(),
        ["core", "fmt"] if *name == "Result" => "std::fmt".to_owned(),
        ["serde_json", "raw"] => "serde_json::value".to_owned(),
        ["serde_json", ..] => "serde_json".to_owned(),
        _ if IN_SCOPE.split(' ').any(|known| known == *name) => return Some((*name).to_owned()),
        ["std" | "core" | "alloc", "sync", inner @ ("atomic" | "mpsc"), ..] => {
            format!("std::sync::{inner}")
        }
        ["std" | "core" | "alloc", module, ..] => format!("std::{module}"),
        ["serde" | "serde_core", module, ..] => format!("serde::{module}"),
        ["jiff", "civil", ..] => "jiff::civil".to_owned(),
        [known @ ("jiff" | "smol_str" | "schemars" | "toml"), ..] => (*known).to_owned(),
        ["rayon_core", ..] => "rayon".to_owned(),
        _ => return None,
    };
    Some(format!("{module}::{name}"))
}
