//! For each kind of item, code that compiles only while the item can be used as it was released.
//!
//! Each use is a function named `f` on one line. The macro `open!` is defined in
//! `tests/released/fields.rs`.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_tests::released::{list, text};
use serde_json::Value;

use super::crates::{Crates, Item, tagged};
use super::syntax::{Generics, Syntax, angled};

/// Traits that the compiler implements and that no program is expected to rely on.
const INCIDENTAL: [&str; 6] =
    ["Freeze", "RefUnwindSafe", "StructuralPartialEq", "Unpin", "UnsafeUnpin", "UnwindSafe"];

/// The uses of an item and of its members. Empty if only its name can be checked.
pub(super) fn of(crates: &Crates<'_>, item: Item<'_>, path: &str) -> Vec<String> {
    let syntax = Syntax::new(crates, item);
    match item.inner() {
        ("function", _) => call(syntax, path, &Value::Null).into_iter().collect(),
        ("constant" | "static", _) => constant(syntax, path, &Value::Null).into_iter().collect(),
        ("type_alias", inner) => alias(syntax, path, inner).into_iter().collect(),
        ("struct" | "enum", inner) => {
            let impls: Vec<Item<'_>> = item.others(&inner["impls"]).collect();
            let members = impls.iter().flat_map(|block| members(crates, *block, path));
            let shape = shape(syntax, path, &impls).into_iter();
            shape.chain(traits(crates, &impls)).chain(members).collect()
        }
        ("trait", inner) => {
            let impls: Vec<Item<'_>> = item.others(&inner["implementations"]).collect();
            // A blanket implementation leaves no type for which a program could write its own.
            let is_blanket = impls.iter().any(|one| tagged(&one.inner().1["for"]).0 == "generic");
            let own =
                [true, false].map(|all| implementation(syntax, path, all).filter(|_| !is_blanket));
            own.into_iter().flatten().chain(traits(crates, &impls)).collect()
        }
        _ => Vec::new(),
    }
}

fn function(generics: &Generics, signature: &str, body: &str) -> String {
    format!("fn f{}{signature}{} {{ {body} }}", generics.parameters(), generics.where_clause())
}

/// Declares the lifetime `'i` if the text uses it in place of an elided one.
fn naming_elided(generics: Generics, text: &str) -> Generics {
    if text.contains("'i") { generics.with_lifetime("'i") } else { generics }
}

/// The methods and constants of an inherent `impl`.
fn members(crates: &Crates<'_>, block: Item<'_>, path: &str) -> Vec<String> {
    let (_, inner) = block.inner();
    if !inner["trait"].is_null() {
        return Vec::new();
    }
    let this = Syntax { elided: "'i", ..Syntax::new(crates, block) }.ty(&inner["for"]);
    let Some(this) = this else { return Vec::new() };
    let member = |member: Item<'_>| {
        let syntax = Syntax { this: &this, ..Syntax::new(crates, member) };
        let owner = if this == path { this.clone() } else { format!("<{this}>") };
        let path = format!("{owner}::{}", member.name());
        let exact = match member.inner().0 {
            "function" => call(syntax, &path, &inner["generics"]),
            _ => constant(syntax, &path, &inner["generics"]),
        };
        exact.or_else(|| {
            let generics = naming_elided(syntax.generics(&[&inner["generics"]])?, &this);
            Some(function(&generics, "()", &format!("let _ = {path};")))
        })
    };
    block.others(&inner["items"]).filter_map(member).collect()
}

/// A function with the released signature that passes its arguments on.
fn call(syntax: Syntax<'_>, path: &str, outer: &Value) -> Option<String> {
    let (_, inner) = syntax.item.inner();
    let mut generics = naming_elided(syntax.generics(&[outer, &inner["generics"]])?, syntax.this);
    let inputs = list(&inner["sig"]["inputs"]);
    // Outside of an `impl`, a result does not borrow from `self` without being told to.
    let borrows_self = inputs.first().is_some_and(|first| {
        let reference = &first[1]["borrowed_ref"];
        first[0] == "self" && reference.is_object() && reference["lifetime"].is_null()
    });
    let from_self = if borrows_self { Syntax { elided: "'z", ..syntax } } else { syntax };
    let output = from_self.output(&inner["sig"]["output"])?;
    // rustdoc expands private aliases, and drops the lifetimes of function pointers in them.
    if output.contains("fn(&") {
        return None;
    }
    let is_named = output.contains("'z");
    let (mut names, mut parameters) = (Vec::new(), Vec::new());
    for (name, input) in ('a'..='z').filter(|name| *name != 'f').zip(inputs) {
        let syntax = if names.is_empty() && is_named { from_self } else { syntax };
        parameters.push(format!("{name}: {}", syntax.ty(&input[1])?));
        names.push(name.to_string());
    }
    if is_named {
        generics = generics.with_lifetime("'z");
    }
    let mut types = syntax.generics(&[&inner["generics"]])?.names;
    types.retain(|name| !name.starts_with('\''));
    let turbofish = if types.is_empty() { String::new() } else { format!("::{}", angled(&types)) };
    let (prefix, suffix) = match &inner["header"] {
        header if header["is_async"] == true => ("async ", ".await"),
        header if header["is_const"] == true => ("const ", ""),
        _ => ("", ""),
    };
    let signature = format!("({}){output}", parameters.join(", "));
    let body = format!("{path}{turbofish}({}){suffix}", names.join(", "));
    Some(prefix.to_owned() + &function(&generics, &signature, &body))
}

fn constant(syntax: Syntax<'_>, path: &str, outer: &Value) -> Option<String> {
    let syntax = Syntax { elided: "'static", ..syntax };
    let (kind, inner) = syntax.item.inner();
    let generics = naming_elided(syntax.generics(&[outer])?, syntax.this);
    let array = &inner["type"]["array"];
    // `ALL` grows with its enum, so its length is not part of the promise.
    if syntax.item.name() == "ALL" && array.is_object() {
        let signature = format!("() -> [{}; {path}.len()]", syntax.ty(&array["type"])?);
        return Some(function(&generics, &signature, path));
    }
    let (ty, borrow) = (syntax.ty(&inner["type"])?, if kind == "static" { "&" } else { "" });
    let lifetime = if kind == "static" { "&'static " } else { "" };
    Some(function(&generics, &format!("() -> {lifetime}{ty}"), &format!("{borrow}{path}")))
}

fn alias(syntax: Syntax<'_>, path: &str, inner: &Value) -> Option<String> {
    let generics = syntax.generics(&[&inner["generics"]])?;
    let (names, ty) = (angled(&generics.names), syntax.ty(&inner["type"])?);
    Some(function(&generics, &format!("(x: Box<{path}{names}>) -> Box<{ty}>"), "x"))
}

fn trait_name(block: Item<'_>) -> Option<String> {
    block.key_of(&block.inner().1["trait"]["id"])?.1.pop()
}

/// A struct, or the variants of an enum, as a program names them after `use … as S`.
fn parts(item: Item<'_>) -> Vec<(String, Item<'_>)> {
    match item.inner() {
        ("enum", inner) => {
            item.others(&inner["variants"]).map(|one| (format!("S::{}", one.name()), one)).collect()
        }
        ("struct", _) => vec![("S".to_owned(), item)],
        _ => Vec::new(),
    }
}

/// Whether a struct documents none of its fields, so that no program is meant to write a literal of it.
pub(super) fn is_opaque(item: Item<'_>) -> bool {
    let plain = &item.inner().1["kind"]["plain"];
    plain["has_stripped_fields"] == true && list(&plain["fields"]).is_empty()
}

/// Patterns without `..`, which stop compiling when a field is added, as a literal does.
pub(super) fn all_fields(crates: &Crates<'_>, item: Item<'_>, path: &str) -> Option<String> {
    let syntax = Syntax::new(crates, item);
    let mut patterns = Vec::new();
    for (name, part) in parts(item) {
        if let (fields, true) = fields(syntax, part) {
            let names = fields.iter().filter_map(|field| field.split(':').next());
            let fields: Vec<String> = names.map(|name| format!("{name}: _")).collect();
            patterns.push(format!("{name} {{{}}}", fields.join(", ")));
        }
    }
    if patterns.is_empty() {
        return None;
    }
    let generics = syntax.generics(&[&item.inner().1["generics"]])?;
    let body = format!("use {path} as S; matches!(x, {});", patterns.join(" | "));
    Some(function(&generics, &format!("(x: &{path}{})", angled(&generics.names)), &body))
}

/// The variants and fields of a type.
fn shape(syntax: Syntax<'_>, path: &str, impls: &[Item<'_>]) -> Option<String> {
    let (item, (kind, inner)) = (syntax.item, syntax.item.inner());
    let generics = syntax.generics(&[&inner["generics"]])?;
    let this = format!("{path}{}", angled(&generics.names));
    let syntax = Syntax { this: &this, ..syntax };
    let implements = |name: &str| impls.iter().any(|one| trait_name(*one).as_deref() == Some(name));
    let (mut written, mut can_be_built) = (Vec::new(), true);
    for (name, part) in parts(item) {
        let (fields, is_whole) = fields(syntax, part);
        can_be_built &= is_whole;
        if kind == "enum" || is_whole || !fields.is_empty() {
            written.push(format!("{name} {{{}}}", fields.join(", ")));
        }
    }
    if written.is_empty() {
        return None;
    }
    let mut body = format!("use {path} as S; open!(x, {});", written.join(", "));
    let has_types = generics.names.iter().any(|name| !name.starts_with('\''));
    if kind == "struct" && can_be_built && implements("Default") && !has_types {
        body.push_str(" S { ..Default::default() };");
    }
    Some(function(&generics, &format!("(x: &{this})"), &body))
}

/// The public fields of a struct or variant, and whether a program can write all of its fields.
fn fields(syntax: Syntax<'_>, part: Item<'_>) -> (Vec<String>, bool) {
    let (kind, inner) = tagged(&part.inner().1["kind"]);
    let ids = list(if kind == "tuple" { inner } else { &inner["fields"] });
    let field = |id: &Value| {
        let field = part.other(id)?;
        let ty = syntax.ty(field.inner().1).unwrap_or_else(|| "_".to_owned());
        Some(format!("{}: {ty}", field.name()))
    };
    let fields: Vec<String> = ids.iter().filter_map(field).collect();
    let is_whole = fields.len() == ids.len()
        && inner["has_stripped_fields"] != true
        && !list(&part.json["attrs"]).iter().any(|attribute| text(attribute) == "non_exhaustive");
    (fields, is_whole)
}

/// The traits that these blocks implement, in one function for each type and set of generics.
fn traits(crates: &Crates<'_>, impls: &[Item<'_>]) -> Vec<String> {
    let mut groups: BTreeMap<[String; 3], BTreeSet<String>> = BTreeMap::new();
    for block in impls {
        if let Some((head, bound)) = implemented(crates, *block) {
            groups.entry(head).or_default().insert(bound);
        }
    }
    let write = |([parameters, ty, clause], bounds): ([String; 3], BTreeSet<String>)| {
        let bounds = Vec::from_iter(bounds).join(" + ");
        let signature = if ty.starts_with('[') || ty == "str" || parameters.contains("?Sized") {
            format!("(x: Box<{ty}>) -> Box<impl ?Sized + {bounds}>")
        } else {
            format!("(x: {ty}) -> impl {bounds}")
        };
        format!("fn f{parameters}{signature}{clause} {{ x }}")
    };
    groups.into_iter().map(write).collect()
}

/// The parameters, type and `where` clause of a trait implementation, and its trait.
fn implemented(crates: &Crates<'_>, block: Item<'_>) -> Option<([String; 3], String)> {
    let (_, inner) = block.inner();
    let is_incidental = INCIDENTAL.contains(&trait_name(block)?.as_str());
    if is_incidental || !inner["blanket_impl"].is_null() || inner["is_negative"] == true {
        return None;
    }
    let syntax = Syntax { elided: "'i", ..Syntax::new(crates, block) };
    let ty = syntax.ty(&inner["for"])?;
    let syntax = Syntax { this: &ty, ..syntax };
    let bound = syntax.path(&inner["trait"])?;
    let mut generics = inner["generics"].clone();
    // For `Send` and `Sync`, rustdoc leaves out the bounds that the type itself declares.
    if inner["is_synthetic"] == true {
        let of = block.other(&inner["for"]["resolved_path"]["id"])?;
        generics["params"] = of.inner().1["generics"]["params"].clone();
    }
    let generics = naming_elided(syntax.generics(&[&generics])?, &format!("{ty}{bound}"));
    Some(([generics.parameters(), ty.clone(), generics.where_clause()], bound))
}

/// A program's own implementation of a trait: with all its items, or with the required ones only.
fn implementation(syntax: Syntax<'_>, path: &str, all: bool) -> Option<String> {
    let (_, inner) = syntax.item.inner();
    let mut generics = syntax.generics(&[&inner["generics"]])?;
    let name = format!("{path}{}", angled(&generics.names));
    generics.declared.push(format!("Other: {name}"));
    let supertraits = syntax.bounds(&inner["bounds"])?;
    if !supertraits.is_empty() {
        generics.predicates.push(format!("Self: {supertraits}"));
    }
    let mut items = Vec::new();
    for item in syntax.item.others(&inner["items"]) {
        let (is_provided, written) = trait_item(syntax, item)?;
        if all || !is_provided {
            items.push(written);
        }
    }
    let (parameters, clause) = (generics.parameters(), generics.where_clause());
    let block = format!("impl{parameters} {name} for S<Other>{clause} {{ {} }}", items.join(" "));
    Some(format!("fn f() {{ struct S<T>(T); {block} }}"))
}

/// Whether a trait provides an item, and an implementation of it.
fn trait_item(syntax: Syntax<'_>, item: Item<'_>) -> Option<(bool, String)> {
    let name = item.name();
    Some(match item.inner() {
        ("assoc_type", inner) => {
            (!inner["type"].is_null(), format!("type {name} = Other::{name};"))
        }
        ("assoc_const", inner) => {
            let written = format!("const {name}: {} = loop {{}};", syntax.ty(&inner["type"])?);
            (!inner["value"].is_null(), written)
        }
        (_, inner) => {
            let generics = syntax.generics(&[&inner["generics"]])?;
            let input = |input: &Value| {
                let name = if input[0] == "self" { "self" } else { "_" };
                Some(format!("{name}: {}", syntax.ty(&input[1])?))
            };
            let inputs: Vec<_> =
                list(&inner["sig"]["inputs"]).iter().map(input).collect::<Option<_>>()?;
            let signature =
                format!("({}){}", inputs.join(", "), syntax.output(&inner["sig"]["output"])?);
            let written = function(&generics, &signature, "loop {}");
            (inner["has_body"] == true, written.replacen("fn f", &format!("fn {name}"), 1))
        }
    })
}
