//! Verifies that a delivery comes from a sender who knows the webhook's secret.

use ashlar_api::GitProvider;
use base64::{Engine, engine::general_purpose::STANDARD};
use hmac::{Hmac, KeyInit, Mac};
use http::HeaderMap;
use sha2::Sha256;

use super::delivery::{header, payload};

/// Checks a delivery's signature or token in constant time. `body` is the raw body. An empty secret matches nothing.
pub fn verify(provider: GitProvider, headers: &HeaderMap, body: &[u8], secret: &[u8]) -> bool {
    let has_signature = |name: &str, prefix: &str, message: &[u8]| {
        let signature = header(headers, name).and_then(|value| hex::decode(value.strip_prefix(prefix)?).ok());
        match (signature, sign(secret, &[message])) {
            (Some(signature), Some(mac)) => mac.verify_slice(&signature).is_ok(),
            _ => false,
        }
    };

    match provider {
        GitProvider::GitHub => has_signature("x-hub-signature-256", "sha256=", body),
        GitProvider::Bitbucket => has_signature("x-hub-signature", "sha256=", body),
        // Gitea signs the JSON before it encodes it as a form.
        GitProvider::Gitea => ["x-gitea-signature", "x-forgejo-signature"]
            .into_iter()
            .find(|name| headers.contains_key(*name))
            .is_some_and(|name| has_signature(name, "", &payload(body))),
        GitProvider::GitLab => {
            has_gitlab_token(headers, secret).unwrap_or(false)
                || has_standard_signature(headers, body, secret).unwrap_or(false)
        }
    }
}

/// Starts the HMAC-SHA256 of the concatenated parts. Returns `None` for an empty key.
fn sign(key: &[u8], parts: &[&[u8]]) -> Option<Hmac<Sha256>> {
    if key.is_empty() {
        return None;
    }
    let mut mac = Hmac::<Sha256>::new_from_slice(key).ok()?;
    for part in parts {
        mac.update(part);
    }
    Some(mac)
}

/// Whether GitLab's token header equals the secret. Compares MACs instead of the values, so that the time reveals
/// neither a common prefix nor the secret's length.
fn has_gitlab_token(headers: &HeaderMap, secret: &[u8]) -> Option<bool> {
    let token = headers.get("x-gitlab-token")?.as_bytes();
    let expected = sign(secret, &[secret])?.finalize().into_bytes();
    Some(sign(secret, &[token])?.verify_slice(&expected).is_ok())
}

/// Checks the signatures of the Standard Webhooks specification. A header has several while a key is rotated.
fn has_standard_signature(headers: &HeaderMap, body: &[u8], secret: &[u8]) -> Option<bool> {
    let key = match secret.strip_prefix(b"whsec_") {
        Some(encoded) => STANDARD.decode(encoded).ok()?,
        None => secret.to_vec(),
    };
    let prefix = format!(
        "{}.{}.",
        header(headers, "webhook-id")?,
        header(headers, "webhook-timestamp")?
    );
    let mac = sign(&key, &[prefix.as_bytes(), body])?;

    let is_valid = header(headers, "webhook-signature")?
        .split(' ')
        .filter_map(|entry| STANDARD.decode(entry.strip_prefix("v1,")?).ok())
        .any(|signature| mac.clone().verify_slice(&signature).is_ok());
    Some(is_valid)
}

#[cfg(test)]
mod tests {
    use GitProvider::{Bitbucket, GitHub, GitLab, Gitea};

    use super::{super::delivery::headers, *};

    // The signatures were computed with Python's `hmac` module.
    const BODY: &[u8] = br#"{"ref":"refs/heads/main"}"#;
    const SIGNATURE: &str = "232a5e067b6a5aa567ed5a1d21a0dffaf6ef0eeecb6bd9bcf43b3d5ef3fc4f43";
    const EMPTY_KEY_SIGNATURE: &str = "70f408f0cf4971860f1ae76a84a59fed54c23b666a5c1069573bd17b46168283";

    #[test]
    fn a_signature_covers_the_body_and_the_secret() {
        for (provider, name, prefix) in [
            (GitHub, "x-hub-signature-256", "sha256="),
            (Bitbucket, "x-hub-signature", "sha256="),
            (Gitea, "x-gitea-signature", ""),
            (Gitea, "x-forgejo-signature", ""),
        ] {
            let check = |signature: &str, body: &[u8], secret: &[u8]| {
                let value = format!("{prefix}{signature}");
                verify(provider, &headers(&[(name, value.as_str())]), body, secret)
            };
            assert!(check(SIGNATURE, BODY, b"s3cret"), "{name}");
            assert!(!check(SIGNATURE, b"{}", b"s3cret"), "{name}");
            assert!(!check(SIGNATURE, BODY, b"other"), "{name}");
            assert!(!check(&SIGNATURE[..32], BODY, b"s3cret"), "{name}");
            assert!(!check("", BODY, b"s3cret"), "{name}");
            assert!(!check(EMPTY_KEY_SIGNATURE, BODY, b""), "{name}");
            assert!(!verify(provider, &HeaderMap::new(), BODY, b"s3cret"), "{name}");
        }
    }

    #[test]
    fn gitea_signs_the_payload_of_a_form() {
        let form = b"payload=%7B%22ref%22%3A%22refs%2Fheads%2Fmain%22%7D";
        assert!(verify(
            Gitea,
            &headers(&[("x-gitea-signature", SIGNATURE)]),
            form,
            b"s3cret"
        ));
    }

    #[test]
    fn a_gitlab_token_must_equal_the_secret() {
        for (token, secret, expected) in [
            ("s3cret", "s3cret", true),
            ("s3cre", "s3cret", false),
            ("", "", false),
        ] {
            let headers = headers(&[("x-gitlab-token", token)]);
            assert_eq!(
                verify(GitLab, &headers, BODY, secret.as_bytes()),
                expected,
                "{token}"
            );
        }
    }

    #[test]
    fn a_standard_signature_covers_the_id_and_the_time() {
        let check = |id: &str, time: &str, signature: &str, secret: &str| {
            let pairs = [
                ("webhook-id", id),
                ("webhook-timestamp", time),
                ("webhook-signature", signature),
            ];
            verify(GitLab, &headers(&pairs), BODY, secret.as_bytes())
        };
        let secret = "whsec_c2lnbmluZyBrZXk=";
        let signature = "v1,AAAA v1,OOIEcEr0PzP3F4fE2qy1GU4tDzGutgcAFSWS7SJfrHU=";
        assert!(check("id-1", "1700000000", signature, secret));
        assert!(check("id-1", "1700000000", signature, "signing key"));
        assert!(!check("id-2", "1700000000", signature, secret));
        assert!(!check("id-1", "1700000001", signature, secret));
        let with_empty_key = "v1,NUDX0U4ebujDxywuVgMGE/AVl4Rrcd3TnZzGqhj1tR0=";
        assert!(!check("id-1", "1700000000", with_empty_key, "whsec_"));
    }
}
