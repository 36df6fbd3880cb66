//! Suggests a known name for a misspelt one.

/// The Jaro-Winkler similarity above which a name is worth suggesting.
const SIMILAR: f64 = 0.75;

/// The item whose name is most similar to `wanted`, in any case, if one is similar enough. Of
/// several that are equally similar, the first one counts.
pub fn nearest<'a, T>(
    wanted: &str,
    names: impl DoubleEndedIterator<Item = (T, &'a str)>,
) -> Option<T> {
    let wanted = wanted.to_ascii_lowercase();
    names
        .rev()
        .map(|(item, name)| (item, strsim::jaro_winkler(&name.to_ascii_lowercase(), &wanted)))
        .max_by(|a, b| a.1.total_cmp(&b.1))
        .filter(|(_, similarity)| *similarity > SIMILAR)
        .map(|(item, _)| item)
}

/// The message for an unknown name. Suggests a similar one, or lists all.
pub fn unknown(what: &str, name: &str, known: &[&str]) -> String {
    let near = known
        .iter()
        .map(|known| (strsim::jaro_winkler(known, name), known))
        .max_by(|a, b| a.0.total_cmp(&b.0))
        .filter(|(near, _)| *near > SIMILAR);
    match near {
        Some((_, known)) => format!("`{name}` is not a {what}; did you mean `{known}`?"),
        None if known.is_empty() => format!("`{name}` is not a {what}; there are none"),
        None => format!("`{name}` is not a {what}; choose from {}", known.join(", ")),
    }
}
