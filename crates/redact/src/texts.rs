//! Values that have a structure of their own: messages, versions, users, JWTs and metadata.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use nats_hindsight_model::rows::Holds;
use nats_hindsight_snapshot::wire::{
    ANONYMOUS_USER, UserClaims, is_anonymous_user, may_be_anonymous_user,
};
use serde_json::json;

use crate::names::{LETTERS, is_number, words_of};
use crate::redactor::Redactor;
use crate::words::{is_fixed, is_quantity};

const HIDDEN: &str = "[REDACTED]";

/// Most digits of a number in a message or a version. A longer one may identify somebody.
pub(crate) const DIGITS: usize = 7;

/// The keys of metadata that servers and rules read.
const OWN_KEYS: [&str; 2] = ["io.nats.monitor.", "_nats."];

/// Whether a term of a message is a quantity that identifies nobody: a short one, or a round limit such as 67108864.
pub(crate) fn is_count(term: &str) -> bool {
    let is_round = |number: u64| number.is_multiple_of(1 << 20) || number.is_multiple_of(1_000_000);
    is_quantity(term, DIGITS) || (is_number(term) && term.parse().is_ok_and(is_round))
}

impl Redactor {
    /// Fixed words and quantities stay, unless they are quoted as a name. All else is taken for a name or an address.
    pub(crate) fn message(&self, text: &str) -> String {
        let parts: Vec<&str> = text.split(' ').collect();
        let part = |(at, part): (usize, &&str)| {
            let inner = part.trim_start_matches(['"', '\'', '`', '(', '{', '\\']);
            let before = &part[..part.len() - inner.len()];
            let core = inner.trim_end_matches(['"', '\'', '`', ')', '}', '\\', ',', ':', ';', '.']);
            let after = &inner[core.len()..];
            // Servers write `'ACCOUNT > STREAM'`.
            let is_in_path = parts.get(at + 1) == Some(&">")
                || at.checked_sub(1).is_some_and(|at| parts[at] == ">");
            let is_quoted = before.contains(['"', '\'']) && after.contains(['"', '\'']);
            let core = if is_in_path || is_quoted {
                self.text(Holds::Address, core).into()
            } else {
                self.term(core)
            };
            [before, &core, after].concat()
        };
        parts.iter().enumerate().map(part).collect::<Vec<_>>().join(" ")
    }

    fn term(&self, term: &str) -> String {
        if is_fixed(term) || is_count(term) {
            return term.to_owned();
        }
        // As in `status=9/KILL`, and in `10.0.0.1:4222->10.0.0.2:6222`.
        let is_joint = |sign: &&str| *sign != "/" || term.split('/').next().is_some_and(is_number);
        let mut signs = ["=", "->", "/"].into_iter().filter(is_joint);
        match signs.find_map(|sign| Some((sign, term.split_once(sign)?))) {
            Some((sign, (left, right))) if term.len() < 256 => {
                [&self.term(left), sign, &self.term(right)].concat()
            }
            _ => self.text(Holds::Address, term).into(),
        }
    }

    /// The numbers stay, and so do words such as `beta`. A suffix may name a company or a branch.
    pub(crate) fn version(&self, text: &str) -> String {
        let word = |(word, sign): (&str, &str)| {
            let stem = word.trim_end_matches(|c: char| c.is_ascii_digit());
            let stays = is_fixed(stem) && word.len() - stem.len() <= DIGITS;
            (if stays { word.to_owned() } else { self.word(word, false) }) + sign
        };
        words_of(text).map(word).collect()
    }

    /// Rules tell the user that a server makes up for anonymous clients by the form of its name.
    pub(crate) fn user(&self, text: &str) -> String {
        let mut hidden = [ANONYMOUS_USER, "[REDACTED "].into_iter();
        if let Some((start, rest)) = hidden.find_map(|it| Some((it, text.strip_prefix(it)?))) {
            return start.to_owned() + &self.token(rest);
        }
        match text.strip_prefix("nats-").filter(|_| may_be_anonymous_user(text.as_bytes())) {
            Some(random) => {
                let letters = self.key.spell(text, LETTERS, 8);
                let letters = if is_anonymous_user(text.as_bytes()) {
                    letters.to_ascii_uppercase()
                } else {
                    letters
                };
                "nats-".to_owned() + &self.noted(letters, random)
            }
            None if text == HIDDEN => text.to_owned(),
            None => self.name(text),
        }
    }

    /// A JWT without a signature that has only the claims that rules read. It is filled up to its length, which is read too.
    pub(crate) fn jwt(&self, text: &str) -> String {
        let unsigned = UserClaims::of(text).map(|UserClaims { sub, name, iss, exp, nats }| {
            let [sub, name, iss] = [sub, name, iss].map(|it| it.map(|it| self.name(&it)));
            let nats = nats.map(|it| json!({"bearer_token": it.bearer_token, "subs": it.subs}));
            let claims = json!({"sub": sub, "name": name, "iss": iss, "exp": exp, "nats": nats});
            format!("e30.{}.", URL_SAFE_NO_PAD.encode(claims.to_string()))
        });
        let mut jwt = unsigned.unwrap_or_default() + HIDDEN;
        jwt.extend(std::iter::repeat_n('_', text.len().saturating_sub(jwt.len())));
        jwt
    }

    /// An entry of metadata. Its value may be a version, or the name or the address of a pod.
    pub(crate) fn label(&self, key: &str, value: &str) -> (String, String) {
        let own = OWN_KEYS.iter().find_map(|prefix| Some((prefix, key.strip_prefix(prefix)?)));
        let key = match own {
            Some((_, rest)) if words_of(rest).all(|(word, _)| is_fixed(word)) => key.to_owned(),
            Some((prefix, rest)) => format!("{prefix}{}", self.name(rest)),
            None => self.name(key),
        };
        let holds = if semver::Version::parse(value.trim_start_matches('v')).is_ok() {
            Holds::Version
        } else {
            Holds::Address
        };
        let is_setting = own.is_some() && (is_fixed(value) || is_quantity(value, usize::MAX));
        (key, if is_setting { value.to_owned() } else { self.text(holds, value).into() })
    }
}
