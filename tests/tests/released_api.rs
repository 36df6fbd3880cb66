//! Programs written against the Rust API of each release. The test is that they compile.
//!
//! An error here means that a public item was removed, renamed or changed, or that a type gained a field.
//! Restore it: the files in `tests/released` are never edited. `cargo xtask release` adds the line for a new release.

#![allow(warnings, unused, deprecated, unused_qualifications, elided_lifetimes_in_paths)]
#![allow(clippy::all, clippy::pedantic, clippy::restriction)]

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{Debug, Display};
use std::hash::Hash;
use std::sync::Arc;

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

include!("../released/fields.rs");

#[test]
fn the_program_of_every_release_is_compiled() {
    let source = include_str!("released_api.rs");
    for file in ["api.rs", "literals.rs"] {
        for path in nats_hindsight_tests::released::stored(file).unwrap() {
            let release = path.parent().and_then(|folder| folder.file_name()).unwrap().display();
            assert!(
                source.contains(&format!("/{release}/{file}\");")),
                "{release}/{file} is not included"
            );
        }
    }
}

macro_rules! release {
    ($module:ident, $file:literal) => {
        mod $module {
            use super::*;
            include!($file);
        }
    };
}
release!(before_0_1_0, "../released/before-0.1.0/api.rs");
release!(v0_1_0, "../released/0.1.0/api.rs");
release!(v0_2_0, "../released/0.2.0/api.rs");
release!(literals_0_2_0, "../released/0.2.0/literals.rs");
