//! The keys and signatures were generated with GnuPG.

use super::*;

const LIST: &[u8] = include_bytes!("../../tests/keys/SHA256SUMS");

macro_rules! keys {
    ($($name:literal),*) => {
        &[$(include_str!(concat!("../../tests/keys/", $name, ".asc")).to_owned()),*]
    };
}

macro_rules! signature {
    ($name:literal) => {
        include_bytes!(concat!("../../tests/keys/", $name, ".sig"))
    };
}

#[test]
fn a_signature_by_a_listed_key_is_accepted() {
    let check = |signature: &[u8], keys: &[String], want: &str| {
        assert_eq!(check(LIST, signature, keys).as_deref(), Ok(want));
    };
    check(signature!("plain"), keys!("plain"), "7A78A1C97D0B0B28");
    check(
        signature!("plain.armoured"),
        keys!("other", "plain"),
        "7A78A1C97D0B0B28",
    );
    check(signature!("other"), keys!("plain", "other"), "7C2288E450E26DAF");
    // A subkey's signature reports the ID of the primary key.
    check(signature!("sub"), keys!("sub"), "11498B020482CCC7");
    // The key was valid when it signed.
    check(signature!("expired"), keys!("expired"), "9D23951DC9CA611F");
}

#[test]
fn other_signatures_are_rejected() {
    let error_of = |list: &[u8], signature: &[u8], keys: &[String]| check(list, signature, keys).unwrap_err();
    assert_eq!(
        error_of(LIST, signature!("other"), keys!("plain")),
        SignatureError::Unknown
    );
    assert_eq!(error_of(LIST, signature!("other"), &[]), SignatureError::Unknown);
    let changed = [LIST, b"\n"].concat();
    for (signature, keys) in [
        (&signature!("plain")[..], keys!("plain")),
        (&signature!("sub")[..], keys!("sub")),
    ] {
        let error = error_of(&changed, signature, keys);
        assert!(matches!(error, SignatureError::Wrong { .. }), "{error}");
    }
    let revoked = error_of(LIST, signature!("revoked"), keys!("revoked"));
    assert!(matches!(revoked, SignatureError::Revoked(_)), "{revoked}");
    for signature in [
        &b""[..],
        b"not a signature",
        b"-----BEGIN PGP SIGNATURE-----\n\nx",
    ] {
        let error = error_of(LIST, signature, keys!("plain"));
        assert!(matches!(error, SignatureError::Malformed(_)), "{error}");
    }
    let error = error_of(LIST, signature!("plain"), &["no key".to_owned()]);
    assert!(matches!(error, SignatureError::Key(_)), "{error}");
}
