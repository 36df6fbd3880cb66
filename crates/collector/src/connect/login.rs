//! How a connection logs in.

use std::fmt;
use std::path::PathBuf;

use super::field::DebugPath;
use crate::secret::Secret;

/// How a connection authenticates.
#[derive(Clone)]
pub enum Login {
    /// User and password.
    Password {
        /// The name of the user.
        user: String,
        /// Its password.
        password: Secret,
    },
    /// An authentication token.
    Token(Secret),
    /// A credentials file with a JWT and a seed.
    Creds(PathBuf),
    /// A file with the seed of an nkey.
    Nkey(PathBuf),
    /// JWT and seed as texts, with or without the lines of a credentials file around them. With an
    /// empty seed the JWT is a bearer token, and with an empty JWT the seed is that of an nkey.
    Jwt {
        /// The JWT of the user.
        jwt: Secret,
        /// The seed that signs the nonce of the server.
        seed: Secret,
    },
}

impl fmt::Debug for Login {
    /// A user can be a token, and a path can be a key in the wrong place.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Password { .. } => f.debug_struct("Password").finish_non_exhaustive(),
            Self::Token(token) => f.debug_tuple("Token").field(token).finish(),
            Self::Creds(path) => f.debug_tuple("Creds").field(&DebugPath(path)).finish(),
            Self::Nkey(path) => f.debug_tuple("Nkey").field(&DebugPath(path)).finish(),
            Self::Jwt { .. } => f.debug_struct("Jwt").finish_non_exhaustive(),
        }
    }
}
