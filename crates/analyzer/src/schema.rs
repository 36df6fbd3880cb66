//! JSON Schemas of what `analyze`, `inspect` and `checks` print as JSON, made from the printed types.
//!
//! Later versions only add fields. So a schema requires every field of today, and allows unknown fields
//! and unknown kinds of subjects.

use schemars::JsonSchema;
use schemars::generate::SchemaSettings;
use serde_json::Value;

use crate::listing::CheckRow;
use crate::report::Report;
use crate::survey::Survey;

/// Every schema, with the name of its file.
pub fn all() -> Vec<(&'static str, Value)> {
    vec![
        ("checks.schema.json", of::<Vec<CheckRow>>("what `hindsight checks --format json` prints")),
        ("inspect.schema.json", of::<Survey>("what `hindsight inspect --format json` prints")),
        ("report.schema.json", of::<Report>("what `hindsight analyze --format json` prints")),
    ]
}

/// The schema of a printed type. The command line uses it for the outputs that it defines.
#[doc(hidden)]
pub fn of<T: JsonSchema>(about: &str) -> Value {
    // For output, a field that may be null is required as well, because it is always written.
    let generator = SchemaSettings::draft2020_12().for_serialize().into_generator();
    let mut schema = generator.into_root_schema_for::<T>();
    schema.insert(
        "$comment".to_owned(),
        format!("This is {about}. Fields are only added: ignore those you do not know.").into(),
    );
    schema.to_value()
}
