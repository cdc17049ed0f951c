//! Decodes the `config` of the `http` backend.

use ashlar_port::{HttpBackend, ProviderDiag, SecretString};

use super::arguments::Arguments;

/// Arguments that are accepted and ignored. They affect only writing, locking or the delay between retries.
const IGNORED: [&str; 7] = [
    "lock_address",
    "lock_method",
    "retry_wait_max",
    "retry_wait_min",
    "unlock_address",
    "unlock_method",
    "update_method",
];

pub(super) fn decode(mut arguments: Arguments<'_>) -> Result<HttpBackend, ProviderDiag> {
    arguments.ignore(&IGNORED);
    arguments.unsupported(
        &["skip_cert_verification"],
        "Set client_ca_certificate_pem to the server's CA certificate instead",
    )?;
    arguments.unsupported(
        &["client_certificate_pem", "client_private_key_pem"],
        "Authenticate with username and password instead",
    )?;

    let headers = arguments.map("headers")?.into_iter();
    let backend = HttpBackend {
        address: arguments.secret("address")?,
        username: arguments.string("username")?,
        password: arguments.secret("password")?,
        headers: headers.map(|(name, value)| (name, SecretString(value))).collect(),
        ca_certificates: arguments.string("client_ca_certificate_pem")?,
        retries: arguments.count("retry_max")?,
    };
    arguments.finish().map(|()| backend)
}
