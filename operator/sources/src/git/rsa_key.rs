//! RSA keys in SSH, which are always used with SHA-2 signatures (RFC 8332).

use std::sync::Arc;

use base64::{Engine, engine::general_purpose::STANDARD};
use rsa::{PrivateKey, pkcs1::DecodeRsaPrivateKey, pkcs8::DecodePrivateKey};
use russh::{
    client,
    keys::{
        Algorithm, HashAlg, PrivateKeyWithHashAlg, PublicKey,
        ssh_key::private::{KeypairData, RsaKeypair},
    },
};

use crate::fault::Fault;

/// The signature algorithms to offer to a server that is expected to have this host key.
pub fn host_key_algorithms(key: &PublicKey) -> Vec<Algorithm> {
    match key.algorithm() {
        Algorithm::Rsa { .. } => {
            Vec::from([HashAlg::Sha512, HashAlg::Sha256].map(|hash| Algorithm::Rsa { hash: Some(hash) }))
        }
        other => vec![other],
    }
}

/// The RSA key in a PEM text; none if it is another kind of key.
pub fn read(pem: &str) -> Result<Option<PrivateKey>, Fault> {
    // Never with what the parser says: that may be of the key.
    let malformed = || Fault::asked("The private key (identity) is not a valid unencrypted RSA key.");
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

/// Logs a user in with such a key.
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

    /// A key made by OpenSSH, in one of its forms.
    fn made(form: &[&str]) -> String {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("key");
        let made = Command::new("ssh-keygen")
            .args(["-q", "-t", "rsa", "-b", "2048", "-N", "", "-f"])
            .arg(&path)
            .args(form)
            .status();
        assert!(made.unwrap().success());
        std::fs::read_to_string(path).unwrap()
    }

    #[test]
    fn keys_in_all_formats_are_read() {
        for form in [&[][..], &["-m", "PEM"], &["-m", "PKCS8"]] {
            let key = read(&made(form)).unwrap().unwrap();
            assert_eq!(key.size(), 256, "{form:?}");
            assert!(RsaKeypair::try_from(key).is_ok(), "{form:?}");
        }
    }

    #[test]
    fn other_keys_are_none_and_broken_ones_are_not_told() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("key");
        let status = Command::new("ssh-keygen")
            .args(["-q", "-t", "ed25519", "-N", "", "-f"])
            .arg(&path)
            .status();
        assert!(status.unwrap().success());
        assert!(read(&std::fs::read_to_string(path).unwrap()).unwrap().is_none());
        assert!(read("no key").unwrap().is_none());
        let broken = "-----BEGIN RSA PRIVATE KEY-----\nczNjcmV0\n-----END RSA PRIVATE KEY-----";
        let fault = read(broken).unwrap_err();
        assert!(!fault.text.contains("czNjcmV0"), "{fault}");
    }
}
