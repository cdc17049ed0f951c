//! RSA decryption with unencrypted PEM keys in PKCS #1, PKCS #8 or OpenSSH format.
//!
//! Errors never contain keys or plaintext.

use std::convert::Infallible;

use ::rsa::{
    BoxedUint, PrivateKey, hazmat::rsa_decrypt_and_check, pkcs1::DecodeRsaPrivateKey,
    pkcs8::DecodePrivateKey, rand_core::TryCryptoRng, traits::PublicKeyParts,
};

use crate::families::encoding::decode_base64;

/// Parses a PEM-encoded private key.
pub(crate) fn private_key(text: &str) -> Result<PrivateKey, String> {
    let (label, body) = parse_pem(text).ok_or("the private key is not in PEM format")?;
    if body.contains("ENCRYPTED") {
        return Err("the private key is encrypted with a passphrase, which is not supported".to_owned());
    }

    let body: String = body.split_whitespace().collect();
    let der = decode_base64(&body).map_err(|_| "the private key is not valid PEM")?;
    let key = match label {
        "RSA PRIVATE KEY" => PrivateKey::from_pkcs1_der(&der).ok(),
        "PRIVATE KEY" => PrivateKey::from_pkcs8_der(&der).ok(),
        "OPENSSH PRIVATE KEY" => parse_openssh(&der),
        _ => return Err("the PEM block must be an RSA key in PKCS #1, PKCS #8 or OpenSSH format".to_owned()),
    };
    key.ok_or_else(|| "the private key is not a valid RSA key".to_owned())
}

/// Decrypts a PKCS #1 v1.5 ciphertext.
///
/// The RSA library can remove the padding itself, but returns pseudorandom bytes if it is invalid (implicit rejection).
/// A configuration would then use those bytes, for example as a password. Terraform reports an error instead, so the
/// padding is checked here.
pub(crate) fn decrypt(key: &PrivateKey, ciphertext: &[u8]) -> Result<Vec<u8>, &'static str> {
    decrypt_block(key, ciphertext)
        .and_then(|block| unpad(&block).map(<[u8]>::to_vec))
        .ok_or("the ciphertext cannot be decrypted with this key")
}

/// Returns the padded message, which is as long as the modulus.
fn decrypt_block(key: &PrivateKey, ciphertext: &[u8]) -> Option<Vec<u8>> {
    let number = BoxedUint::from_be_slice(ciphertext, key.n_bits_precision()).ok()?;
    let no_blinding = None::<&mut dyn TryCryptoRng<Error = Infallible>>;
    let bytes = rsa_decrypt_and_check(key, no_blinding, &number)
        .ok()?
        .to_be_bytes();

    let start = bytes.len().checked_sub(key.size())?;
    Some(bytes[start..].to_vec())
}

/// RFC 8017, section 7.2.2: the bytes 0 and 2, at least eight nonzero bytes, a zero, then the message.
fn unpad(block: &[u8]) -> Option<&[u8]> {
    let mut parts = block.strip_prefix(&[0, 2])?.splitn(2, |byte| *byte == 0);
    let padding = parts.next()?;
    let message = parts.next()?;
    (padding.len() >= 8).then_some(message)
}

/// Returns the label and body of the first PEM block.
fn parse_pem(text: &str) -> Option<(&str, &str)> {
    let (_, text) = text.split_once("-----BEGIN ")?;
    let (label, text) = text.split_once("-----")?;
    let (body, _) = text.split_once(&format!("-----END {label}-----"))?;
    Some((label, body))
}

/// Extracts the RSA key from an unencrypted OpenSSH key file.
fn parse_openssh(bytes: &[u8]) -> Option<PrivateKey> {
    let mut file = FieldReader(bytes.strip_prefix(b"openssh-key-v1\0")?);
    let cipher = file.next()?;
    let key_derivation = file.next()?;
    if cipher != b"none" || key_derivation != b"none" {
        return None;
    }

    // Skip the key derivation options, the number of keys and the public key.
    file.next()?;
    file.skip(4)?;
    file.next()?;

    // The private section starts with two check numbers.
    let mut key = FieldReader(file.next()?);
    key.skip(8)?;
    if key.next()? != b"ssh-rsa" {
        return None;
    }

    let [n, e, d, _inverse, p, q] = std::array::from_fn(|_| key.next());
    let number = |bytes: Option<&[u8]>| bytes.map(BoxedUint::from_be_slice_vartime);
    PrivateKey::from_components(number(n)?, number(e)?, number(d)?, vec![number(p)?, number(q)?]).ok()
}

/// A reader of length-prefixed fields.
struct FieldReader<'a>(&'a [u8]);

impl<'a> FieldReader<'a> {
    fn skip(&mut self, count: usize) -> Option<()> {
        self.0 = self.0.get(count..)?;
        Some(())
    }

    fn next(&mut self) -> Option<&'a [u8]> {
        let (length, rest) = self.0.split_first_chunk::<4>()?;
        let length = usize::try_from(u32::from_be_bytes(*length)).ok()?;
        let (field, rest) = rest.split_at_checked(length)?;
        self.0 = rest;
        Some(field)
    }
}
