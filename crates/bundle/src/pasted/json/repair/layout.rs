//! Uses indentation where brackets are missing: to tell the next document from a member of one that was cut off, and
//! to find the container in which the text continues behind an elision.

use super::Parser;
use crate::pasted::json::scalar;
use crate::pasted::json::token::{Placed, Token};

impl Parser<'_> {
    /// Whether a bracket opens another document: it is too far left to be a member, or it was glued to the cut and
    /// a field follows with which only replies begin.
    pub(super) fn begins_document(&self, next: Placed<'_>) -> bool {
        if !matches!(next.token, Token::Open(_)) || self.tokens.rest().starts_with(['.', '…']) {
            return false;
        }
        let root = self.outer.first().unwrap_or(&self.top);
        // Without a field at the start of a line, the document is compact. Without indentation, nothing is too far left.
        let is_laid_out = self.field_indent.is_none_or(|fields| fields > root.indent);
        if is_laid_out && next.indent.is_some_and(|indent| indent <= root.indent) {
            return true;
        }
        let mut ahead = self.tokens.clone();
        let first = ahead.next();
        match first.token {
            _ if self.top.key.as_deref() == Some("data") => false,
            Token::Key("\"server_id\"") => true,
            Token::Key("\"server\"") => ahead.next().token == Token::Open(b'{'),
            Token::Key("\"type\"") => {
                matches!(ahead.next().token, Token::Text(kind) if kind.starts_with("\"io.nats."))
            }
            Token::Key("\"status\"") if first.indent.is_none() => {
                self.top.key.as_deref().is_none_or(|key| !key.contains("health"))
            }
            Token::Key(_) => {
                is_laid_out
                    && self.indent > 0
                    && first.indent.is_some_and(|indent| indent <= self.indent)
                    && next.indent.is_none()
                    && self.field_indent == first.indent
                    && !self.is_headless
            }
            _ => false,
        }
    }

    /// Finds the container in which the text continues behind a gap. `false` if the token is passed over, because
    /// it lies in a container whose beginning was left out.
    pub(super) fn realign(&mut self, next: Placed<'_>) -> bool {
        let (is_close, in_list) = match next.token {
            Token::Comma => return false,
            Token::Close(bracket) => (true, Some(bracket == b']')),
            Token::Key(_) => (false, Some(false)),
            Token::Open(_) | Token::Text(_) => (false, Some(true)),
            _ => (false, None),
        };
        let root = self.outer.first().unwrap_or(&self.top).indent;
        let is_indented = self.field_indent.is_some_and(|fields| fields > root)
            || (self.is_headless && self.indent > 0);
        let is_json =
            in_list.is_some() || matches!(next.token, Token::Word(word) if scalar(word).is_some());
        // A closing bracket belongs to the members, although it stands to the left of them.
        let indent = next
            .indent
            .filter(|_| is_indented && is_json)
            .map(|indent| indent + usize::from(is_close));
        if let Some(indent) = indent {
            while indent <= self.top.indent && self.close() {
                self.top.mark_gap();
            }
            let step = self
                .field_indent
                .filter(|_| !self.is_headless)
                .map(|fields| fields.saturating_sub(root));
            let members = self.top.member_indent.or(step.map(|step| self.top.indent + step));
            let is_misfit = !self.outer.is_empty()
                && in_list.is_some_and(|in_list| in_list != self.top.is_list());
            // The text goes on in another container, and nothing shows how many of those around it are others too.
            while is_misfit && !self.outer.is_empty() {
                self.top.drop_behind_gap();
                self.close();
                self.top.mark_gap();
            }
            if is_misfit || members.is_some_and(|members| indent > members) {
                self.pass_orphan(next);
                return false;
            }
        }
        self.after_gap = false;
        true
    }

    fn pass_orphan(&mut self, next: Placed<'_>) {
        self.tokens.skip_line();
        match self.result.orphans.last_mut() {
            Some((_, range)) if range.end == self.result.length => range.end = self.tokens.at,
            _ => self.result.orphans.push((next.line, next.start..self.tokens.at)),
        }
        self.result.length = self.tokens.at;
    }
}
