//! Messages of servers and errors of clients. Fixed words and quantities stay, unless they stand where a name does. All
//! else is taken for a name or an address.

use nats_hindsight_model::rows::Holds;

use crate::names::is_number;
use crate::numbers::{announces_name, is_count, is_measure, is_small_or_code};
use crate::redactor::Redactor;
use crate::texts::HIDDEN;
use crate::words::is_fixed;

impl Redactor {
    pub(crate) fn message(&self, text: &str) -> String {
        let mut out = String::new();
        self.append_message(text, &mut out);
        out
    }

    /// Continues a message, whose words so far may say what a number is.
    pub(crate) fn append_message(&self, text: &str, out: &mut String) {
        Writer { redactor: self, out, stays: is_count }.message(text);
    }

    /// Clients do not quote the names in their errors, so fewer numbers stay.
    pub(crate) fn error(&self, text: &str) -> String {
        let mut out = String::new();
        Writer { redactor: self, out: &mut out, stays: is_small_or_code }.message(text);
        out
    }
}

struct Writer<'a> {
    redactor: &'a Redactor,
    out: &'a mut String,
    /// Whether a number stays if nothing says what it is.
    stays: fn(&str) -> bool,
}

impl Writer<'_> {
    fn message(&mut self, text: &str) {
        let (mut rest, mut follows_arrow) = (text, false);
        for part in text.split_inclusive(' ') {
            let inner = part.trim_start_matches(['"', '\'', '`', '(', '{', '\\']);
            let opening = &part[..part.len() - inner.len()];
            let core =
                inner.trim_end_matches(['"', '\'', '`', ')', '}', '\\', ',', ':', ';', '.', ' ']);
            let closing = &inner[core.len()..];
            let after = &rest[opening.len() + core.len()..];
            rest = &rest[part.len()..];
            // Servers write `'ACCOUNT > STREAM'`.
            let is_in_path = follows_arrow || rest == ">" || rest.starts_with("> ");
            let is_quoted = opening.contains(['"', '\'']) && closing.contains(['"', '\'']);
            self.out.push_str(opening);
            if is_in_path || is_quoted {
                self.name(core);
            } else {
                self.term(core, after);
            }
            self.out.push_str(closing);
            follows_arrow = part == "> ";
        }
    }

    fn term(&mut self, term: &str, after: &str) {
        let is_count = || (self.stays)(term) && !announces_name(self.out);
        if is_fixed(term) || is_count() || is_measure(self.out, term, after) {
            return self.out.push_str(term);
        }
        // As in `status=9/KILL`, and in `10.0.0.1:4222->10.0.0.2:6222`.
        let is_joint = |sign: &&str| *sign != "/" || term.split('/').next().is_some_and(is_number);
        let mut signs = ["=", "->", "/"].into_iter().filter(is_joint);
        match signs.find_map(|sign| Some((sign, term.split_once(sign)?))) {
            Some((sign, (left, right))) if term.len() < 256 => {
                self.term(left, sign);
                self.out.push_str(sign);
                self.term(right, after);
            }
            _ => self.name(term),
        }
    }

    /// The mark of a hidden secret stays. The login of a URL is dropped, with or without that mark.
    fn name(&mut self, name: &str) {
        if !name.contains(HIDDEN) {
            return self.out.push_str(&self.redactor.text(Holds::Address, name));
        }
        let without_login = name.replace(&format!("://{HIDDEN}@"), "://");
        for (at, part) in without_login.split(HIDDEN).enumerate() {
            self.out.push_str(if at > 0 { HIDDEN } else { "" });
            self.out.push_str(&self.redactor.text(Holds::Address, part));
        }
    }
}
