//! Credentials, and the rules for which server receives them. No secret appears in `Debug` output or in an error.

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
