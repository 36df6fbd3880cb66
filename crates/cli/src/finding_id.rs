//! Finds the one finding that the start of an id stands for.

use std::collections::BTreeSet;

use crate::error::CliError;

/// Most ids that an error suggests.
const SUGGESTED: usize = 5;

/// The only id among these that starts with `start`.
pub(crate) fn resolve<'a>(
    start: &str,
    ids: impl IntoIterator<Item = &'a str>,
) -> Result<&'a str, CliError> {
    let ids: BTreeSet<&str> = ids.into_iter().filter(|id| id.starts_with(start)).collect();
    let ids: Vec<&str> = ids.into_iter().collect();
    let text = match ids[..] {
        // Most likely a variable of a script that is not set.
        [] | [_] if start.is_empty() => {
            "the id of the finding is empty; `hindsight analyze` lists the ids".to_owned()
        }
        [only] => return Ok(only),
        [] => format!(
            "no finding has an id that starts with `{start}`; `hindsight analyze` lists the ids"
        ),
        _ => format!(
            "{} findings have an id that starts with `{start}`; give more of it, such as {}",
            ids.len(),
            ids[..ids.len().min(SUGGESTED)].join(" or ")
        ),
    };
    Err(CliError::Usage(text))
}
