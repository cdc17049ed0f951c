//! Reads cookies, and stores encrypted values in them. A value is split into parts, which are the cookies `NAME.0`, `NAME.1` and so on.

use axum::http::{HeaderMap, HeaderValue, header::COOKIE};
use base64::{Engine, prelude::BASE64_URL_SAFE_NO_PAD as BASE64};
use chacha20poly1305::{
    KeyInit, XChaCha20Poly1305, XNonce,
    aead::{Aead, Payload},
};
use serde::{Serialize, de::DeserializeOwned};
use sha2::{Digest, Sha256};
use subtle::ConstantTimeEq;

/// A browser stores at most 4 KiB in a cookie, including its name.
const PART_BYTES: usize = 3800;
const MAX_PARTS: usize = 4;
const NONCE_BYTES: usize = 24;

pub(super) fn random_token() -> String {
    BASE64.encode(rand::random::<[u8; 32]>())
}

/// Compares two secrets in constant time.
pub(super) fn is_same_token(one: &str, other: &str) -> bool {
    one.as_bytes().ct_eq(other.as_bytes()).into()
}

/// The name and value of each cookie in a request.
pub(super) fn all(headers: &HeaderMap) -> impl Iterator<Item = (&str, &str)> {
    let lines = headers.get_all(COOKIE).iter().map(|line| line.as_bytes());
    // Another application on the same host can set a cookie that is not UTF-8. Each is decoded separately, so that only
    // that cookie is skipped.
    let pairs = lines.flat_map(|line| line.split(|byte| *byte == b';'));
    pairs.filter_map(|pair| str::from_utf8(pair).ok()?.trim().split_once('='))
}

pub(crate) fn find<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    all(headers).find_map(|(own, value)| (own == name).then_some(value))
}

/// Builds a `Set-Cookie` value. With the prefix `__Host-`, a browser accepts the cookie only from this host, and only over a
/// secure connection.
fn header(name: &str, value: &str, max_age: i64) -> Option<HeaderValue> {
    format!("__Host-{name}={value}; Path=/; Secure; HttpOnly; SameSite=Lax; Max-Age={max_age}")
        .try_into()
        .ok()
}

/// Returns the `Set-Cookie` headers that remove all parts of a value.
pub(super) fn remove(name: &str) -> Vec<HeaderValue> {
    (0..MAX_PARTS)
        .filter_map(|part| header(&format!("{name}.{part}"), "", 0))
        .collect()
}

/// Encrypts values into cookies, and decrypts them. A value is bound to its name, so it is invalid in another cookie.
pub(super) struct Jar {
    cipher: XChaCha20Poly1305,
}

impl Jar {
    /// Derives the key from `secret` and `settings`, so cookies that were written with other settings cannot be read.
    pub(super) fn new(secret: &[u8], settings: &str) -> Self {
        let key = Sha256::new_with_prefix(Sha256::digest(settings))
            .chain_update(secret)
            .finalize();
        Self {
            cipher: XChaCha20Poly1305::new(&key),
        }
    }

    /// Returns the `Set-Cookie` headers, or `None` if the value is too large.
    pub(super) fn write(&self, name: &str, value: &impl Serialize, max_age: i64) -> Option<Vec<HeaderValue>> {
        let nonce = rand::random::<[u8; NONCE_BYTES]>();
        let payload = Payload {
            msg: &serde_json::to_vec(value).ok()?,
            aad: name.as_bytes(),
        };
        let encrypted = self.cipher.encrypt(&nonce.into(), payload).ok()?;
        let text = BASE64.encode([&nonce[..], &encrypted].concat());
        let parts = text.as_bytes().chunks(PART_BYTES);
        if parts.len() > MAX_PARTS {
            return None;
        }

        // Start with a removal for every part, and overwrite those in use. The rest remove the parts of an earlier, longer value.
        let mut headers = remove(name);
        for (index, (slot, part)) in headers.iter_mut().zip(parts).enumerate() {
            *slot = header(&format!("{name}.{index}"), str::from_utf8(part).ok()?, max_age)?;
        }
        Some(headers)
    }

    pub(super) fn read<T: DeserializeOwned>(&self, headers: &HeaderMap, name: &str) -> Option<T> {
        let parts = (0..MAX_PARTS).map_while(|part| find(headers, &format!("__Host-{name}.{part}")));
        let bytes = BASE64.decode(parts.collect::<String>()).ok()?;
        let (nonce, encrypted) = bytes.split_first_chunk::<NONCE_BYTES>()?;

        let payload = Payload {
            msg: encrypted,
            aad: name.as_bytes(),
        };
        let json = self.cipher.decrypt(&XNonce::from(*nonce), payload).ok()?;
        serde_json::from_slice(&json).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(cookies: &[HeaderValue], edit: impl Fn(&str) -> String) -> HeaderMap {
        let pairs = cookies
            .iter()
            .map(|cookie| cookie.to_str().unwrap().split(';').next().unwrap());
        HeaderMap::from_iter([(COOKIE, edit(&Vec::from_iter(pairs).join("; ")).parse().unwrap())])
    }

    // Guards: console cookies
    #[test]
    fn a_value_is_split_and_bound_to_its_key_and_name() {
        let (jar, value) = (Jar::new(b"key", "settings"), "token".repeat(1500));
        let cookies = jar.write("session", &value, 60).unwrap();
        assert!(cookies.iter().all(|cookie| cookie.len() < 4096));
        let headers = request(&cookies, str::to_owned);
        assert_eq!(jar.read(&headers, "session"), Some(value));
        for other in [Jar::new(b"other", "settings"), Jar::new(b"key", "other")] {
            assert_eq!(other.read::<String>(&headers, "session"), None);
        }
        let renamed = request(&cookies, |text| text.replace("session", "login"));
        assert_eq!(jar.read::<String>(&renamed, "login"), None);
        assert_eq!(jar.write("session", &"token".repeat(3000), 60), None);
    }
}
