//! RSA private keys, for JWTs and SSH. SSH always uses them with SHA-2 signatures (RFC 8332).

use std::sync::Arc;

use base64::{
    Engine,
    engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD},
};
use rsa::{
    PrivateKey,
    pkcs1::DecodeRsaPrivateKey,
    pkcs1v15::SigningKey,
    pkcs8::DecodePrivateKey,
    signature::{SignatureEncoding, Signer},
};
use russh::{
    client,
    keys::{
        Algorithm, HashAlg, PrivateKeyWithHashAlg, PublicKey,
        ssh_key::private::{KeypairData, RsaKeypair},
    },
};
use serde_json::{Value, json};

use crate::error::{FetchError, Result};

/// The signature algorithms to offer to a server that is expected to have this host key.
pub fn host_key_algorithms(key: &PublicKey) -> Vec<Algorithm> {
    match key.algorithm() {
        Algorithm::Rsa { .. } => [HashAlg::Sha512, HashAlg::Sha256]
            .map(|hash| Algorithm::Rsa { hash: Some(hash) })
            .into(),
        other => vec![other],
    }
}

/// Parses an RSA private key in PKCS #1, PKCS #8 or OpenSSH format. Returns `None` for any other kind of key.
pub fn read(pem: &str) -> Result<Option<PrivateKey>> {
    // The parser's error is discarded, because it could quote the key.
    let malformed = || FetchError::invalid("The private key (identity) is not a valid unencrypted RSA key.");
    let body = |label: &str| {
        let (_, rest) = pem.split_once(&format!("-----BEGIN {label}-----"))?;
        let (body, _) = rest.split_once("-----END")?;
        STANDARD.decode(body.split_whitespace().collect::<String>()).ok()
    };

    if pem.contains("-----BEGIN RSA PRIVATE KEY-----") {
        let der = body("RSA PRIVATE KEY").ok_or_else(malformed)?;
        return PrivateKey::from_pkcs1_der(&der)
            .map(Some)
            .map_err(|_| malformed());
    }

    if let Some(der) = body("PRIVATE KEY") {
        return Ok(PrivateKey::from_pkcs8_der(&der).ok());
    }

    let Ok(key) = russh::keys::PrivateKey::from_openssh(pem) else {
        return Ok(None);
    };
    let KeypairData::Rsa(pair) = key.key_data() else {
        return Ok(None);
    };
    PrivateKey::try_from(pair).map(Some).map_err(|_| malformed())
}

/// Creates an RS256 JWT. Returns `None` if `pem` is not a valid RSA key.
pub(crate) fn sign_jwt(pem: &str, key_id: Option<&str>, claims: &Value) -> Option<String> {
    let mut header = json!({"alg": "RS256", "typ": "JWT"});
    if let Some(id) = key_id {
        header["kid"] = id.into();
    }
    let message = [&header, claims]
        .map(|part| URL_SAFE_NO_PAD.encode(part.to_string()))
        .join(".");

    let key = SigningKey::<rsa::sha2::Sha256>::new(read(pem).ok()??);
    let signature = key.try_sign(message.as_bytes()).ok()?.to_vec();
    Some(format!("{message}.{}", URL_SAFE_NO_PAD.encode(signature)))
}

/// Authenticates with an RSA key, and returns whether the server accepted it.
pub async fn log_in<H: client::Handler>(
    session: &mut client::Handle<H>,
    user: &str,
    key: PrivateKey,
) -> Result<bool, russh::Error> {
    let key = russh::keys::PrivateKey::from(RsaKeypair::try_from(key)?);
    let key = PrivateKeyWithHashAlg::new(Arc::new(key), Some(HashAlg::Sha256));
    Ok(session.authenticate_publickey(user, key).await?.success())
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use rsa::traits::PublicKeyParts;

    use super::*;

    /// Generates a key with `ssh-keygen`.
    fn generate_key(options: &[&str]) -> String {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("key");
        let status = Command::new("ssh-keygen")
            .args(["-q", "-t", "rsa", "-b", "2048", "-N", "", "-f"])
            .arg(&path)
            .args(options)
            .status();
        assert!(status.unwrap().success());
        std::fs::read_to_string(path).unwrap()
    }

    #[test]
    fn keys_in_all_formats_are_read() {
        for options in [&[][..], &["-m", "PEM"], &["-m", "PKCS8"]] {
            let key = read(&generate_key(options)).unwrap().unwrap();
            assert_eq!(key.size(), 256, "{options:?}");
            assert!(RsaKeypair::try_from(key).is_ok(), "{options:?}");
        }
    }

    #[test]
    fn other_key_types_are_skipped_and_errors_omit_the_key() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("key");
        let status = Command::new("ssh-keygen")
            .args(["-q", "-t", "ed25519", "-N", "", "-f"])
            .arg(&path)
            .status();
        assert!(status.unwrap().success());
        assert!(read(&std::fs::read_to_string(path).unwrap()).unwrap().is_none());
        assert!(read("no key").unwrap().is_none());
        let corrupt_package = "-----BEGIN RSA PRIVATE KEY-----\nczNjcmV0\n-----END RSA PRIVATE KEY-----";
        let error = read(corrupt_package).unwrap_err();
        assert!(!error.text.contains("czNjcmV0"), "{error}");
    }
}
