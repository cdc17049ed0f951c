//! Signs requests to Azure Storage with an account key.

use std::collections::BTreeMap;

use base64::{Engine, engine::general_purpose::STANDARD};
use hmac::{Hmac, KeyInit, Mac};
use http::{HeaderMap, HeaderName, Method};
use sha2::Sha256;
use url::Url;

use crate::error::{FetchError, Result};

/// The headers that are always signed, in this order.
const STANDARD_HEADERS: [&str; 11] = [
    "content-encoding",
    "content-language",
    "content-length",
    "content-md5",
    "content-type",
    "date",
    "if-modified-since",
    "if-match",
    "if-none-match",
    "if-unmodified-since",
    "range",
];

pub(super) struct SharedKey {
    account: String,
    key: Box<Hmac<Sha256>>,
}

impl SharedKey {
    pub(super) fn new(account: &str, key: &str) -> Result<Self> {
        let key = STANDARD
            .decode(key)
            .ok()
            .and_then(|key| Hmac::new_from_slice(&key).ok());
        let invalid =
            || FetchError::invalid("The access key of the azurerm backend must be encoded in base64.");
        Ok(Self {
            account: account.to_owned(),
            key: Box::new(key.ok_or_else(invalid)?),
        })
    }

    /// The value of the `Authorization` header.
    pub(super) fn authorization(&self, method: &Method, url: &Url, headers: &HeaderMap) -> String {
        let text = self.string_to_sign(method, url, headers);
        let signature = self.key.clone().chain_update(text).finalize().into_bytes();
        format!("SharedKey {}:{}", self.account, STANDARD.encode(signature))
    }

    fn string_to_sign(&self, method: &Method, url: &Url, headers: &HeaderMap) -> String {
        let value = |name: &str| match headers.get(name) {
            // The service signs a length of zero as an empty value.
            Some(value) if name != "content-length" || value != "0" => {
                String::from_utf8_lossy(value.as_bytes()).into_owned()
            }
            _ => String::new(),
        };

        let mut lines = vec![method.to_string()];
        lines.extend(STANDARD_HEADERS.map(value));

        let mut names: Vec<&str> = headers
            .keys()
            .map(HeaderName::as_str)
            .filter(|name| name.starts_with("x-ms-"))
            .collect();
        // The service sorts an underscore before the digits, unlike ASCII. Sorting it as `/` gives that order.
        names.sort_by_key(|name| name.replace('_', "/"));
        lines.extend(names.into_iter().map(|name| format!("{name}:{}", value(name))));

        lines.push(format!("/{}{}", self.account, url.path()));
        let query: BTreeMap<_, _> = url.query_pairs().collect();
        lines.extend(query.iter().map(|(name, value)| format!("{name}:{value}")));
        lines.join("\n")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_signature_covers_the_condition_metadata_and_resource() {
        let mut headers = HeaderMap::new();
        for (name, value) in [
            ("x-ms-meta-a1", "1"),
            ("x-ms-meta-a_", "0"),
            ("content-length", "0"),
            ("if-match", "e"),
        ] {
            headers.insert(name, value.parse().unwrap());
        }
        let url = Url::parse("https://blob.test/c/a%20b?comp=snapshot").unwrap();
        assert_eq!(
            SharedKey::new("acct", "a2V5")
                .unwrap()
                .string_to_sign(&Method::PUT, &url, &headers),
            "PUT\n\n\n\n\n\n\n\ne\n\n\n\nx-ms-meta-a_:0\nx-ms-meta-a1:1\n/acct/c/a%20b\ncomp:snapshot"
        );
    }
}
