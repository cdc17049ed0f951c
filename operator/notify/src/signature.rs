//! The symmetric signatures of Standard Webhooks.

use base64::{
    Engine,
    engine::general_purpose::{STANDARD, STANDARD_NO_PAD},
};
use hmac::{Hmac, KeyInit, Mac};
use sha2::Sha256;

pub(crate) struct SigningKey(Hmac<Sha256>);

impl SigningKey {
    /// A key with the prefix `whsec_` is base64, and any other is used as it is. Returns `None` if it is empty or malformed.
    pub(crate) fn parse(secret: &[u8]) -> Option<Self> {
        // A key from a file usually ends with a line feed.
        let secret = secret.trim_ascii();
        let key = match secret.strip_prefix(b"whsec_") {
            Some(encoded) => STANDARD
                .decode(encoded)
                .or_else(|_| STANDARD_NO_PAD.decode(encoded))
                .ok()?,
            None => secret.to_vec(),
        };
        if key.is_empty() {
            return None;
        }
        Hmac::<Sha256>::new_from_slice(&key).ok().map(Self)
    }

    /// The value of the `webhook-signature` header.
    pub(crate) fn sign(&self, id: &str, timestamp: i64, body: &[u8]) -> String {
        let mut mac = self.0.clone();
        mac.update(format!("{id}.{timestamp}.").as_bytes());
        mac.update(body);
        format!("v1,{}", STANDARD.encode(mac.finalize().into_bytes()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sign(secret: &str) -> Option<String> {
        let key = SigningKey::parse(secret.as_bytes())?;
        Some(key.sign(
            "msg_p5jXN8AQM9LWM0D4loKWxJek",
            1614265330,
            br#"{"test": 2432232314}"#,
        ))
    }

    #[test]
    fn the_signature_matches_the_published_test_vector() {
        assert_eq!(
            sign("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw\n").unwrap(),
            "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE="
        );
    }

    #[test]
    fn only_a_key_with_the_prefix_is_decoded() {
        assert_eq!(sign("whsec_YWJjZA==").unwrap(), sign("abcd").unwrap());
        assert_eq!(sign("whsec_YWJjZA").unwrap(), sign("abcd").unwrap());
        for invalid in ["", "\n", "whsec_", "whsec_!"] {
            assert_eq!(sign(invalid), None);
        }
    }
}
