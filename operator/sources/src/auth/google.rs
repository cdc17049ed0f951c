//! The request with which a Google service account obtains an access token. The caller sends it.

use serde_json::{Value, json};

use super::rsa_key::sign_jwt;
use crate::error::{FetchError, Result};

/// The form fields for the token endpoint `url`.
pub(crate) fn token_form(key: &Value, scope: &str, url: &str) -> Result<[(&'static str, String); 2]> {
    let grant_type = "urn:ietf:params:oauth:grant-type:jwt-bearer".to_owned();
    let assertion = assertion(key, scope, "aud", url)?;
    Ok([("grant_type", grant_type), ("assertion", assertion)])
}

/// Signs a JWT for the service account whose JSON key file is `key`. Besides the usual claims, the JWT sets `claim`
/// (`aud` or `sub`) to `value`. The issue time is backdated, in case Google's clock is behind the local one.
pub(crate) fn assertion(key: &Value, scope: &str, claim: &str, value: &str) -> Result<String> {
    let issued = jiff::Timestamp::now().as_second() - 10;
    let mut claims =
        json!({"iss": required(key, "client_email")?, "scope": scope, "iat": issued, "exp": issued + 3600});
    claims[claim] = value.into();

    let pem = required(key, "private_key")?;
    sign_jwt(pem, optional(key, "private_key_id"), &claims).ok_or_else(|| {
        FetchError::invalid(
            "The private_key of the Google credentials must be an unencrypted RSA key in PEM format.",
        )
    })
}

/// A field of a credentials document, unless it is missing or empty.
pub(crate) fn optional<'a>(document: &'a Value, name: &str) -> Option<&'a str> {
    document[name].as_str().filter(|text| !text.is_empty())
}

pub(crate) fn required<'a>(document: &'a Value, name: &str) -> Result<&'a str> {
    optional(document, name).ok_or_else(|| {
        FetchError::invalid(format!(
            "The Google credentials lack the field {name}. Use the file that gcloud creates."
        ))
    })
}
