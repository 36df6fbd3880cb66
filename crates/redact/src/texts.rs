//! Values that have a structure of their own: versions, users, JWTs and metadata.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use nats_hindsight_model::rows::Holds;
use nats_hindsight_snapshot::wire::{
    ANONYMOUS_USER, UserClaims, is_anonymous_user, may_be_anonymous_user,
};
use serde_json::json;

use crate::names::{LETTERS, words_of};
use crate::numbers::DIGITS;
use crate::redactor::Redactor;
use crate::words::{is_fixed, is_quantity};

pub(crate) const HIDDEN: &str = "[REDACTED]";

/// The keys of metadata that servers and rules read.
const OWN_KEYS: [&str; 2] = ["io.nats.monitor.", "_nats."];

impl Redactor {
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
            let iat = UserClaims::issued_at(text);
            let claims =
                json!({"sub": sub, "name": name, "iss": iss, "iat": iat, "exp": exp, "nats": nats});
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
