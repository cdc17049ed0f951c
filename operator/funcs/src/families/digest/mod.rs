//! Digests, password hashes, UUIDs and decryption.

mod rsa;

use ashlar_value::Value;
use md5::Digest;

use crate::{
    Args, Builtin, Code, FuncError, Purity, Ty,
    builtin::{Param, RETURNS_STRING, number, text},
    families::encoding::{base64, base64_argument},
};

pub(crate) const TABLE: &[Builtin] = &[
    Builtin {
        name: "base64sha256",
        doc: "Returns the SHA-256 digest of a string, base64-encoded.",
        params: STR,
        examples: &[r#"base64sha256("ashlar") == "PTDjnxk4FnhKiCHwbhCao1AvzvHyb2HYHcYcrPh/K0I=""#],
        code: Code::Run(|args| Ok(Value::string(base64(&sha256(args.text(0)?.as_bytes()))))),
        ..RETURNS_STRING
    },
    Builtin {
        name: "base64sha512",
        doc: "Returns the SHA-512 digest of a string, base64-encoded.",
        params: STR,
        examples: &[r#"length(base64sha512("ashlar")) == 88"#],
        code: Code::Run(|args| Ok(Value::string(base64(&sha512(args.text(0)?.as_bytes()))))),
        ..RETURNS_STRING
    },
    Builtin {
        name: "bcrypt",
        doc: "Returns the bcrypt hash of a string with a random salt. The result is unknown until apply.",
        params: STR,
        variadic: Some(number("cost")),
        purity: Purity::Impure,
        examples: &[r#"bcrypt("secret", 4) != null"#],
        code: Code::Run(bcrypt_hash),
        ..RETURNS_STRING
    },
    Builtin {
        name: "md5",
        doc: "Returns the MD5 digest of a string, in hexadecimal.",
        params: STR,
        examples: &[r#"md5("ashlar") == "781861c086291cb06af205862a11de38""#],
        code: Code::Run(|args| Ok(Value::string(hex::encode(md5(args.text(0)?.as_bytes()))))),
        ..RETURNS_STRING
    },
    Builtin {
        name: "rsadecrypt",
        doc: "Decrypts a base64-encoded RSA ciphertext (PKCS #1 v1.5) with a private key.",
        params: &[text("ciphertext"), text("privatekey")],
        examples: &[r#"!can(rsadecrypt("", ""))"#],
        code: Code::Run(rsa_decrypt),
        ..RETURNS_STRING
    },
    Builtin {
        name: "sha1",
        doc: "Returns the SHA-1 digest of a string, in hexadecimal.",
        params: STR,
        examples: &[r#"sha1("ashlar") == "930a4bac51a847d2d93616e04cb147c4265788b3""#],
        code: Code::Run(|args| Ok(Value::string(hex::encode(sha1(args.text(0)?.as_bytes()))))),
        ..RETURNS_STRING
    },
    Builtin {
        name: "sha256",
        doc: "Returns the SHA-256 digest of a string, in hexadecimal.",
        params: STR,
        examples: &[
            r#"sha256("ashlar") == "3d30e39f193816784a8821f06e109aa3502fcef1f26f61d81dc61cacf87f2b42""#,
        ],
        code: Code::Run(|args| Ok(Value::string(hex::encode(sha256(args.text(0)?.as_bytes()))))),
        ..RETURNS_STRING
    },
    Builtin {
        name: "sha512",
        doc: "Returns the SHA-512 digest of a string, in hexadecimal.",
        params: STR,
        examples: &[r#"substr(sha512("ashlar"), 0, 8) == "d70aab5c""#],
        code: Code::Run(|args| Ok(Value::string(hex::encode(sha512(args.text(0)?.as_bytes()))))),
        ..RETURNS_STRING
    },
    Builtin {
        name: "uuid",
        doc: "Generates a random UUID on each call. The result is unknown until apply.",
        purity: Purity::Impure,
        examples: &["uuid() != null"],
        code: Code::Run(|args| {
            Ok(match args.context().random() {
                Some(bytes) => Value::string(uuid::Uuid::from_bytes(bytes).to_string()),
                None => Value::unknown(Ty::String.to_type()),
            })
        }),
        ..RETURNS_STRING
    },
    Builtin {
        name: "uuidv5",
        doc: "Returns the version 5 UUID of a name. The namespace is `dns`, `url`, `oid`, `x500` or a UUID.",
        params: &[text("namespace"), text("name")],
        examples: &[
            r#"uuidv5("url", "https://example.org/billing") == "523cf817-b9c6-5838-a7fa-e0439fd65305""#,
        ],
        code: Code::Run(uuid_v5),
        ..RETURNS_STRING
    },
];

const BCRYPT_DEFAULT_COST: u32 = 10;
/// The estimated duration of one round. A hash with the cost `n` takes `2^n` rounds.
const BCRYPT_ROUND_MICROSECONDS: u64 = 60;

const STR: &[Param] = &[text("str")];

pub(crate) fn md5(bytes: &[u8]) -> Vec<u8> {
    md5::Md5::digest(bytes).to_vec()
}

pub(crate) fn sha1(bytes: &[u8]) -> Vec<u8> {
    sha1::Sha1::digest(bytes).to_vec()
}

pub(crate) fn sha256(bytes: &[u8]) -> Vec<u8> {
    sha2::Sha256::digest(bytes).to_vec()
}

pub(crate) fn sha512(bytes: &[u8]) -> Vec<u8> {
    sha2::Sha512::digest(bytes).to_vec()
}

fn bcrypt_hash(args: &Args<'_>) -> Result<Value, FuncError> {
    let Some(salt) = args.context().random() else {
        return Ok(Value::unknown(Ty::String.to_type()));
    };

    let password = args.text(0)?;
    let requested_cost = if args.len() > 1 { Some(args.int(1)?) } else { None };
    if args.len() > 2 {
        return Err(FuncError::call("one or two arguments are required"));
    }
    let cost = match requested_cost {
        Some(32..) => return Err(FuncError::call("the cost must not be greater than 31")),
        Some(cost @ 4..) => cost as u32,
        // A cost below bcrypt's minimum of 4 selects the default, like an absent one.
        _ => BCRYPT_DEFAULT_COST,
    };
    if password.len() > 72 {
        return Err(FuncError::call("the string must not be longer than 72 bytes"));
    }

    // Hashing cannot be interrupted, so its estimated duration must fit in the remaining time.
    args.check_time(std::time::Duration::from_micros(
        BCRYPT_ROUND_MICROSECONDS << cost,
    ))?;
    bcrypt::hash_with_salt(password, cost, salt)
        .map(|hash| Value::string(hash.format_for_version(bcrypt::Version::TwoA)))
        .map_err(|_| FuncError::call("the string cannot be hashed"))
}

fn rsa_decrypt(args: &Args<'_>) -> Result<Value, FuncError> {
    let ciphertext = base64_argument(args).map_err(|error| error.at(0))?;
    let key = rsa::private_key(args.text(1)?).map_err(|reason| FuncError::argument(1, reason))?;
    let plaintext = rsa::decrypt(&key, &ciphertext).map_err(FuncError::call)?;
    Ok(Value::string(String::from_utf8_lossy(&plaintext)))
}

fn uuid_v5(args: &Args<'_>) -> Result<Value, FuncError> {
    use uuid::Uuid;

    let namespace = match args.text(0)? {
        "dns" => Uuid::NAMESPACE_DNS,
        "url" => Uuid::NAMESPACE_URL,
        "oid" => Uuid::NAMESPACE_OID,
        "x500" => Uuid::NAMESPACE_X500,
        other => Uuid::parse_str(other).map_err(|_| {
            let message = "the namespace must be \"dns\", \"url\", \"oid\", \"x500\" or a UUID, not";
            FuncError::call(format!("{message} {}", args.quote(0, other)))
        })?,
    };

    Ok(Value::string(
        Uuid::new_v5(&namespace, args.text(1)?.as_bytes()).to_string(),
    ))
}
