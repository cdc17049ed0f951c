//! Credentials, and the rules for which server receives them. No secret appears in `Debug` output or in an error.
//!
//! | Module | Contents |
//! |---|---|
//! | `credentials` | The credentials for one server, and their format in a Secret |
//! | `keyring` | Selects the credentials for a URL, and for each redirect |
//! | `github_app`, `token_exchange` | A GitHub App's key, and its exchange for an installation token |
//! | `google` | The token request of a Google service account |
//! | `rsa_key` | RSA keys, for JWTs and SSH |

mod credentials;
mod github_app;
pub(crate) mod google;
mod keyring;
pub mod rsa_key;
mod token_exchange;

pub use self::{
    credentials::Credentials,
    github_app::GitHubApp,
    keyring::Keyring,
    token_exchange::{ExchangeProgress, TokenExchange},
};
pub(crate) use self::{
    credentials::{DOCKER_HUB, registry_host},
    keyring::CredentialScope,
};
