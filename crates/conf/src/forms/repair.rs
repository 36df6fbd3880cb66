//! Takes out of a text what its sender or a template put there, and the server never saw. Lines keep their numbers.

use super::lines::{self, TEMPLATES, Token};
use super::paths;

/// A variable that nothing defines, so that the parser reads an unknown value.
const UNKNOWN: &str = " $__placeholder__ ";

#[derive(Default)]
pub(super) struct Repaired {
    pub(super) text: String,
    /// Whether entries are left out.
    pub(super) is_elided: bool,
    /// The lines with placeholders, counted from 0.
    pub(super) placeholders: Vec<u32>,
    /// Those of them with an unquoted `${NAME}`, unless the text is known to be a template.
    pub(super) braced: Vec<u32>,
}

/// Undoes what mail programs and word processors do to quotes and spaces.
pub(super) fn plain_characters(text: &str) -> String {
    text.replace(['“', '”', '„'], "\"")
        .replace(['‘', '’'], "'")
        .replace('\u{a0}', " ")
        .replace(['\u{200b}', '\u{feff}'], "")
}

/// For a line that is a statement of a template: whether it opens (1) or closes (-1) a conditional part.
pub(super) fn directive(line: &str) -> Option<isize> {
    let line = line.trim();
    let inner = ["{{", "{%", "<%", "%{", "{#"].iter().find_map(|open| line.strip_prefix(open))?;
    let words = inner.split(|c: char| !c.is_ascii_alphabetic());
    let change = words.map(|word| match word {
        "if" | "for" | "range" | "with" | "unless" | "each" => 1,
        "end" | "endif" | "endfor" => -1,
        _ => 0,
    });
    Some(if inner.contains("else") { 0 } else { change.sum() })
}

pub(super) fn repair(name: &str, text: &str) -> Repaired {
    // In quotes, `${X}` is a common mistake. Without them no server loads it, so something must fill it in.
    let is_named =
        paths::has_extension(name, &["tpl", "tmpl", "template", "tftpl", "j2", "erb", "in"])
            || paths::file_name(name).contains("template");
    let is_known =
        is_named || text.contains("envsubst") || text.lines().any(|it| directive(it).is_some());
    let is_template = is_named
        || text
            .lines()
            .filter(|it| it.contains("${"))
            .flat_map(lines::tokens)
            .any(|it| it.text.contains("${") && it.text == it.unquoted());
    let (mut repaired, mut conditions) = (Repaired::default(), 0_usize);
    for (line, number) in text.split_inclusive('\n').zip(0..) {
        let directive = directive(line);
        conditions = conditions.saturating_add_signed(directive.unwrap_or(0));
        if directive.is_some() || conditions > 0 || (lines::is_elision(line) && !line.contains('}'))
        {
            repaired.is_elided = true;
            repaired.text.push('\n');
            continue;
        }
        let mut copied = 0;
        for token in lines::tokens(line) {
            let is_dots =
                token.text.len() > 2 && token.text.chars().all(|c| matches!(c, '.' | '…'));
            if !is_dots && !is_placeholder(token, is_template) {
                continue;
            }
            repaired.text.push_str(&line[copied..token.start]);
            copied = token.start + token.text.len();
            repaired.is_elided |= is_dots;
            if !is_dots || line[..token.start].trim_end().ends_with([':', '=', '[']) {
                repaired.text.push_str(UNKNOWN);
                repaired.placeholders.push(number);
                if !is_known && token.text.contains("${") && token.text == token.unquoted() {
                    repaired.braced.push(number);
                }
            }
        }
        repaired.text.push_str(&line[copied..]);
    }
    repaired
}

fn is_placeholder(token: Token<'_>, is_template: bool) -> bool {
    let text = token.text;
    let is_expression = TEMPLATES.iter().any(|(open, close)| {
        let inner = text.split_once(open).map(|(_, inner)| inner);
        (is_template || *open != "${")
            && inner.is_some_and(|it| it.contains(close) && !is_of_server(it))
    });
    is_expression || (text.starts_with('<') && text.contains('>'))
}

/// Subject mappings and permissions have their own functions in double braces, such as `{{wildcard(1)}}`.
fn is_of_server(expression: &str) -> bool {
    let (name, rest) = lines::first_word(expression);
    !matches!(name, "" | "lookup") && rest.trim_start().starts_with('(')
}
