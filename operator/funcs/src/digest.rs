//! Digests, password hashes, UUIDs and decryption.

use ashlar_value::Value;
use md5::Digest;

use crate::{
    Args, Builtin, Code, FuncError, Purity, Ty,
    builtin::{Param, RETURNS_STRING, number, text},
    encoding::{base64, base64_argument},
    rsa,
};

const DEFAULT_COST: i64 = 10;

pub(crate) const TABLE: &[Builtin] = &[
    Builtin {
        name: "base64sha256",
        doc: "Returns the SHA-256 digest of a string, base64-encoded.",
        params: STR,
        examples: &[r#"base64sha256("hello") == "LPJNul+wow4m6DsqxbninhsWHlwfp0JecwQzYpOLmCQ=""#],
        code: Code::Run(|args| Ok(Value::string(base64(&sha256(args.text(0)?.as_bytes()))))),
        ..RETURNS_STRING
    },
    Builtin {
        name: "base64sha512",
        doc: "Returns the SHA-512 digest of a string, base64-encoded.",
        params: STR,
        examples: &[r#"length(base64sha512("hello")) == 88"#],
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
        examples: &[r#"md5("hello world") == "5eb63bbbe01eeed093cb22bb8f5acdc3""#],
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
        examples: &[r#"sha1("hello") == "aaf4c61ddcc5e8a2dabede0f3b482cd9aea9434d""#],
        code: Code::Run(|args| Ok(Value::string(hex::encode(sha1(args.text(0)?.as_bytes()))))),
        ..RETURNS_STRING
    },
    Builtin {
        name: "sha256",
        doc: "Returns the SHA-256 digest of a string, in hexadecimal.",
        params: STR,
        examples: &[
            r#"sha256("hello") == "2cf24dba5fb0a30e26e83b2ac5b9e29e1b161e5c1fa7425e73043362938b9824""#,
        ],
        code: Code::Run(|args| Ok(Value::string(hex::encode(sha256(args.text(0)?.as_bytes()))))),
        ..RETURNS_STRING
    },
    Builtin {
        name: "sha512",
        doc: "Returns the SHA-512 digest of a string, in hexadecimal.",
        params: STR,
        examples: &[r#"substr(sha512(""), 0, 8) == "cf83e135""#],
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
        examples: &[r#"uuidv5("dns", "www.terraform.io") == "a5008fae-b28c-5ba5-96cd-82b4c53552d6""#],
        code: Code::Run(uuid_v5),
        ..RETURNS_STRING
    },
];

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

/// As in Terraform, a cost below 4 selects the default.
fn bcrypt_hash(args: &Args<'_>) -> Result<Value, FuncError> {
    let Some(salt) = args.context().random() else {
        return Ok(Value::unknown(Ty::String.to_type()));
    };
    let cost = if args.len() > 1 {
        args.int(1)?
    } else {
        DEFAULT_COST
    };
    if args.len() > 2 {
        return Err(FuncError::call("one or two arguments are required"));
    }
    let cost = if cost < 4 { DEFAULT_COST } else { cost };
    let cost = u32::try_from(cost).ok().filter(|cost| *cost <= 31);
    let cost = cost.ok_or_else(|| FuncError::call("the cost must not be greater than 31"))?;
    let text = args.text(0)?;
    if text.len() > 72 {
        return Err(FuncError::call("the string must not be longer than 72 bytes"));
    }
    // Hashing cannot be interrupted. Each of its rounds takes about 60 microseconds.
    args.check_time(std::time::Duration::from_micros(60 << cost))?;
    let hash = bcrypt::hash_with_salt(text, cost, salt)
        .map_err(|_| FuncError::call("the string cannot be hashed"))?;
    Ok(Value::string(hash.format_for_version(bcrypt::Version::TwoA)))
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
