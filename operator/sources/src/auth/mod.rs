//! Credentials, and the rules for which server receives them. No secret appears in `Debug` output or in an error.

mod credentials;
mod github_app;
mod keyring;
pub mod rsa_key;

pub use self::{credentials::Credentials, github_app::GitHubApp, keyring::Keyring};
pub(crate) use self::{
    credentials::{DOCKER_HUB, registry_host},
    github_app::Installation,
    keyring::CredentialScope,
};
