//! The JWT of a user: `header.claims.signature`, each part in URL-safe base64 without padding.
//!
//! Only the claims are read. Recordings do not hold the signature, and the server has already
//! checked it.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde::Deserialize;
use serde::de::DeserializeOwned;

use super::tolerant::{block, field};

/// Longest JWT that is read, in bytes. By default servers accept connect options of 4 KiB.
const LONGEST: usize = 64 << 10;

/// The claims of a user.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
pub struct UserClaims {
    /// Public key of the user.
    pub sub: Option<String>,
    /// Name its issuer gave it.
    pub name: Option<String>,
    /// Public key that signed: the account's, or one of its signing keys.
    pub iss: Option<String>,
    /// Seconds since 1970 at which it expires; missing or 0 is never.
    pub exp: Option<i64>,
    /// What is special about NATS.
    #[serde(deserialize_with = "block")]
    pub nats: Option<UserRights>,
}

/// How a user may log in.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
pub struct UserRights {
    /// Whether the JWT alone is enough.
    #[serde(deserialize_with = "field")]
    pub bearer_token: Option<bool>,
    /// Most subscriptions of a connection; -1 for no limit.
    #[serde(deserialize_with = "field")]
    pub subs: Option<i64>,
}

impl UserClaims {
    /// Whether the JWT alone is enough to log in.
    pub fn is_bearer(&self) -> bool {
        self.nats.as_ref().and_then(|nats| nats.bearer_token) == Some(true)
    }

    /// Reads the claims of a JWT. `None` if it is not a JWT, its claims cannot be read, or the
    /// server hid it, as it does for bearer tokens.
    pub fn of(jwt: &str) -> Option<Self> {
        Self::read(jwt)
    }

    /// When a JWT was issued, in seconds since 1970.
    #[doc(hidden)]
    pub fn issued_at(jwt: &str) -> Option<i64> {
        Self::read::<serde_json::Value>(jwt)?.get("iat")?.as_i64()
    }

    fn read<T: DeserializeOwned>(jwt: &str) -> Option<T> {
        let mut parts = Some(jwt).filter(|jwt| jwt.len() <= LONGEST)?.split('.');
        let (_header, claims, _signature) = (parts.next()?, parts.next()?, parts.next()?);
        let claims = URL_SAFE_NO_PAD.decode(claims).ok()?;
        // A list would be read as fields in order, which claims never are.
        let claims = Some(claims).filter(|claims| claims.first() == Some(&b'{'))?;
        serde_json::from_slice(&claims).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn jwt(claims: &str) -> String {
        format!("h.{}.[REDACTED]", URL_SAFE_NO_PAD.encode(claims))
    }

    #[test]
    fn claims_are_read_without_a_signature() {
        let claims = UserClaims::of(&jwt(
            r#"{"sub":"UX","name":"orders","iss":"AX","exp":1795313540,"nats":{"type":"user"}}"#,
        ));
        let claims = claims.unwrap_or_default();
        assert_eq!((claims.sub.as_deref(), claims.exp), (Some("UX"), Some(1_795_313_540)));
        assert_eq!((claims.name.as_deref(), claims.iss.as_deref()), (Some("orders"), Some("AX")));
    }

    #[test]
    fn every_field_may_be_missing_or_null() {
        assert_eq!(UserClaims::of(&jwt("{}")), Some(UserClaims::default()));
        let nulls = r#"{"sub":null,"name":null,"iss":null,"exp":null}"#;
        assert_eq!(UserClaims::of(&jwt(nulls)), Some(UserClaims::default()));
    }

    #[test]
    fn an_invalid_jwt_has_no_claims() {
        let long = jwt(&format!(r#"{{"name":"{}"}}"#, "x".repeat(LONGEST)));
        for bad in ["", "[REDACTED]", "a.b", "a.!.c", &jwt("[]"), &jwt(r#"{"exp":"soon"}"#), &long]
        {
            assert_eq!(UserClaims::of(bad), None, "{}", &bad[..bad.len().min(40)]);
        }
    }
}
