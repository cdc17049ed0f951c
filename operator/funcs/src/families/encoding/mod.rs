//! Functions that encode and decode base64, gzip, URLs, JSON, CSV and character encodings.
//!
//! `gzip` is the compressor of `base64gzip`, `csv` is the parser of `csvdecode`, and `charset` has the encodings of
//! `textencodebase64` and `textdecodebase64`.

mod charset;
mod csv;
mod gzip;

use std::{io::Read, sync::Arc};

use ashlar_value::{Dialect, Refinement, Type, Value, describe, json, ops};
use base64::{
    Engine, alphabet,
    engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig},
};

use crate::{
    Args, Builtin, Code, FuncError, TypeRule,
    args::ELEMENT_BYTES,
    builtin::{PURE, RETURNS_STRING, any, text},
    support::explain,
};

use self::charset::Charset;

/// Standard base64. As in Go, decoding requires padding and ignores nonzero trailing bits.
const BASE64: GeneralPurpose = GeneralPurpose::new(
    &alphabet::STANDARD,
    GeneralPurposeConfig::new()
        .with_decode_allow_trailing_bits(true)
        .with_decode_padding_mode(DecodePaddingMode::RequireCanonical),
);

pub(crate) const TABLE: &[Builtin] = &[
    Builtin {
        name: "base64decode",
        doc: "Decodes a base64 string. The result must be valid UTF-8.",
        params: &[text("str").allow_unknown().allow_marked()],
        examples: &[r#"base64decode("cG9ydD04MA==") == "port=80""#],
        code: Code::Run(base64_decode),
        ..RETURNS_STRING
    },
    Builtin {
        name: "base64encode",
        doc: "Encodes the UTF-8 bytes of a string as base64.",
        params: &[text("str")],
        examples: &[r#"base64encode("port=80") == "cG9ydD04MA==""#],
        code: Code::Run(|args| Ok(Value::string(base64(args.text(0)?.as_bytes())))),
        ..RETURNS_STRING
    },
    Builtin {
        name: "base64gunzip",
        doc: "Decodes a base64 string and decompresses it with gzip. The result must be valid UTF-8.",
        only: Some(Dialect::OpenTofu),
        params: &[text("str").allow_unknown().allow_marked()],
        examples: &[
            r#"base64gunzip(base64gzip("port=80")) == "port=80""#,
            r#"!can(base64gunzip(base64encode("port=80")))"#,
        ],
        code: Code::Run(base64_gunzip),
        ..RETURNS_STRING
    },
    Builtin {
        name: "base64gzip",
        doc: "Produces base64 text that holds a gzip stream of the string's UTF-8 bytes. In both dialects, \
              the result equals that of Terraform 1.15. OpenTofu 1.13 compresses differently.",
        params: &[text("str")],
        examples: &[r#"base64gzip("a") == "H4sIAAAAAAAA/0oEAAAA//8BAAD//0O+t+gBAAAA""#],
        code: Code::Run(|args| Ok(Value::string(base64(&gzip::compress(args.text(0)?.as_bytes()))))),
        ..RETURNS_STRING
    },
    Builtin {
        name: "csvdecode",
        doc: "Parses CSV into a list with one object per record. The first record provides the attribute names.",
        params: &[text("str")],
        result: TypeRule::By(|_| Ok(Type::Dynamic)),
        examples: &[r#"csvdecode("service,port\nssh,22\ndns,53\n")[1].port == "53""#],
        code: Code::Run(csv_decode),
        ..PURE
    },
    Builtin {
        name: "jsondecode",
        doc: "Parses a JSON string into a value.",
        params: &[text("str")],
        result: TypeRule::By(json_type),
        not_null: false,
        examples: &[r#"jsondecode("{\"ports\": [80, null]}") == { ports = [80, null] }"#],
        code: Code::Run(json_decode),
        ..PURE
    },
    Builtin {
        name: "jsonencode",
        doc: "Serializes a value as compact JSON with sorted keys.",
        params: &[any("val").allow_unknown().allow_dynamic().allow_null()],
        examples: &[r#"jsonencode({ b = "<", a = [1, null] }) == "{\"a\":[1,null],\"b\":\"\\u003c\"}""#],
        code: Code::Run(json_encode),
        ..RETURNS_STRING
    },
    Builtin {
        name: "textdecodebase64",
        doc: "Reads base64 data as text in the character set with the IANA name `encoding`.",
        params: &[text("source"), text("encoding")],
        examples: &[r#"textdecodebase64("S/Zsbg==", "latin1") == "Köln""#],
        code: Code::Run(text_decode),
        ..RETURNS_STRING
    },
    Builtin {
        name: "textencodebase64",
        doc: "Writes text as base64 data in the character set with the IANA name `encoding`.",
        params: &[text("string"), text("encoding")],
        examples: &[r#"textencodebase64("Köln", "latin1") == "S/Zsbg==""#],
        code: Code::Run(text_encode),
        ..RETURNS_STRING
    },
    Builtin {
        name: "urldecode",
        doc: "Decodes a percent-encoded URL query component.",
        only: Some(Dialect::OpenTofu),
        params: &[text("str")],
        examples: &[
            r#"urldecode("a+b%2F%C3%BC~") == "a b/ü~""#,
            r#"!can(urldecode("100%"))"#,
        ],
        code: Code::Run(url_decode),
        ..RETURNS_STRING
    },
    Builtin {
        name: "urlencode",
        doc: "Percent-encodes a string for use in a URL query.",
        params: &[text("str")],
        examples: &[r#"urlencode("a b/ü~") == "a+b%2F%C3%BC~""#],
        code: Code::Run(|args| Ok(Value::string(url_encode(args.text(0)?)))),
        ..RETURNS_STRING
    },
];

pub(crate) fn base64(bytes: &[u8]) -> String {
    BASE64.encode(bytes)
}

/// Decodes base64, ignoring line breaks.
pub(crate) fn decode_base64(text: &str) -> Result<Vec<u8>, base64::DecodeError> {
    if text.contains(['\r', '\n']) {
        return BASE64.decode(text.replace(['\r', '\n'], ""));
    }
    BASE64.decode(text)
}

/// Decodes the first argument.
pub(crate) fn base64_argument(args: &Args<'_>) -> Result<Vec<u8>, FuncError> {
    decode_base64_text(args, args.text(0)?)
}

/// Decodes `text`, and reports invalid base64 as an error of the function call.
fn decode_base64_text(args: &Args<'_>, text: &str) -> Result<Vec<u8>, FuncError> {
    decode_base64(text).map_err(|_| args.malformed("base64", explain::invalid_base64(text)))
}

fn decode_utf8(args: &Args<'_>, bytes: Vec<u8>) -> Result<String, FuncError> {
    String::from_utf8(bytes)
        .map_err(|error| args.malformed("UTF-8 in the decoded data", explain::invalid_utf8(&error)))
}

fn base64_decode(args: &Args<'_>) -> Result<Value, FuncError> {
    args.with_text(Type::String, |text| {
        let bytes = decode_base64_text(args, text)?;
        decode_utf8(args, bytes).map(Value::string)
    })
}

fn base64_gunzip(args: &Args<'_>) -> Result<Value, FuncError> {
    args.with_text(Type::String, |text| {
        let compressed = decode_base64_text(args, text)?;
        let decompressed = gunzip(args, &compressed)?;
        decode_utf8(args, decompressed).map(Value::string)
    })
}

fn gunzip(args: &Args<'_>, bytes: &[u8]) -> Result<Vec<u8>, FuncError> {
    let mut reader = flate2::read::MultiGzDecoder::new(bytes);
    let mut decompressed = Vec::new();
    let mut chunk = vec![0; 1 << 16];
    loop {
        let count = reader
            .read(&mut chunk)
            .map_err(|_| FuncError::call("the decoded data is truncated or not in gzip format"))?;
        if count == 0 {
            return Ok(decompressed);
        }
        args.reserve(count)?;
        decompressed.extend_from_slice(&chunk[..count]);
    }
}

fn csv_decode(args: &Args<'_>) -> Result<Value, FuncError> {
    let malformed = |error: csv::CsvError| args.malformed("CSV", error);
    let mut records = csv::Records::new(args.text(0)?);
    let names = records.next().transpose().map_err(malformed)?;
    let names = names
        .ok_or_else(|| FuncError::call("the CSV text has no records; start it with a row of column names"))?;

    let mut seen = std::collections::HashSet::new();
    if let Some(duplicate) = names.iter().find(|name| !seen.insert(name.as_str())) {
        return Err(FuncError::call(format!(
            "the header contains the column {} more than once",
            args.quote(0, duplicate)
        )));
    }

    // The rows share the names of their attributes.
    let shared_names: Vec<Arc<str>> = names
        .iter()
        .map(|name| Value::string(name).as_str().cloned().unwrap_or_default())
        .collect();
    let mut rows = Vec::new();
    while let Some(record) = records.next() {
        let fields = record.map_err(malformed)?;
        if fields.len() != names.len() {
            let message = format!(
                "line {}: expected {} fields as in the header, found {}",
                records.record_line(),
                names.len(),
                fields.len()
            );
            return Err(args.malformed("CSV", message));
        }

        let field_bytes: usize = fields.iter().map(|field| ELEMENT_BYTES + field.len()).sum();
        args.reserve(ELEMENT_BYTES + field_bytes)?;
        let fields = fields.iter().map(Value::string);
        rows.push(Value::object_of(
            shared_names.iter().cloned().zip(fields).collect(),
        ));
    }

    let element = Type::object(names.iter().map(|name| (name.as_str(), Type::String)));
    Ok(Value::list(element, rows))
}

fn json_decode(args: &Args<'_>) -> Result<Value, FuncError> {
    let text = args.text(0)?;
    // Every value except the first follows one of these characters.
    let max_values = text.bytes().filter(|byte| b",:[{".contains(byte)).count() + 1;
    args.reserve(
        text.len()
            .saturating_add(max_values.saturating_mul(ELEMENT_BYTES)),
    )?;
    let objects = text.bytes().filter(|byte| *byte == b'{').count();
    args.reserve(objects.saturating_mul(Value::MAP_OVERHEAD))?;

    json::decode_implied_located(text.as_bytes()).map_err(|(error, offset)| {
        args.malformed("JSON", explain::at_character(text, offset, &error.message))
    })
}

/// Infers the decoded type from the known prefix of an unknown string.
fn json_type(args: &Args<'_>) -> Result<Type, FuncError> {
    let prefix = ops::range(args.get(0)).prefix.unwrap_or_default();
    match prefix.trim_start().chars().next() {
        None | Some('[' | 'n' | '{') => Ok(Type::Dynamic),
        // Terraform assumes that a dot starts a number.
        Some('-' | '.' | '0'..='9') => Ok(Type::Number),
        Some('f' | 't') => Ok(Type::Bool),
        Some('"') => Ok(Type::String),
        Some(other) => Err(FuncError::argument(
            0,
            format!(
                "the text will not be valid JSON, because its known prefix begins with {}; correct the prefix",
                args.redact(0, describe::character(other))
            ),
        )),
    }
}

fn json_encode(args: &Args<'_>) -> Result<Value, FuncError> {
    let value = args.get(0);
    let ty = value.ty();
    if value.is_wholly_known() {
        let bytes = json::encode(value, &ty).map_err(|error| FuncError::call(error.message))?;
        return Ok(Value::string(String::from_utf8_lossy(&bytes)));
    }

    // The type of an unknown value determines the first character of its encoding, unless it can be null.
    let opener = match ty {
        Type::Dynamic | Type::Bool | Type::Number => None,
        Type::String => Some("\""),
        Type::List(_) | Type::Set(_) | Type::Tuple(_) => Some("["),
        Type::Map(_) | Type::Object(_) => Some("{"),
    };
    let prefix = if value.is_not_null() {
        opener.map(Arc::from)
    } else {
        None
    };
    let refinement = Refinement {
        prefix,
        ..Refinement::not_null()
    };
    Ok(ops::unknown_refined(Type::String, refinement))
}

fn charset(args: &Args<'_>) -> Result<Charset, FuncError> {
    let name = args.text(1)?;
    Charset::find(name).ok_or_else(|| {
        let name = args.quote(1, name);
        FuncError::argument(1, format!("{name} is not the IANA name of a supported encoding"))
    })
}

fn text_encode(args: &Args<'_>) -> Result<Value, FuncError> {
    let charset = charset(args)?;
    let text = args.text(0)?;

    let bytes = charset.encode(text).ok_or_else(|| {
        let offset = text.find(|c: char| charset.encode(c.encode_utf8(&mut [0; 4])).is_none());
        let reason = explain::at_character(text, offset.unwrap_or(0), "unsupported character");
        args.malformed("input for this encoding", reason).at(0)
    })?;
    Ok(Value::string(base64(&bytes)))
}

fn text_decode(args: &Args<'_>) -> Result<Value, FuncError> {
    let charset = charset(args)?;
    let bytes = base64_argument(args).map_err(|error| error.at(0))?;
    match charset
        .decode(&bytes)
        .filter(|text| !text.contains(char::REPLACEMENT_CHARACTER))
    {
        Some(text) => Ok(Value::string(text)),
        None => Err(FuncError::argument(
            0,
            "the decoded bytes are not valid in this encoding",
        )),
    }
}

fn url_decode(args: &Args<'_>) -> Result<Value, FuncError> {
    let text = args.text(0)?;
    let mut bytes = Vec::with_capacity(text.len());
    let mut rest = text.bytes();
    while let Some(byte) = rest.next() {
        bytes.push(match byte {
            b'+' => b' ',
            b'%' => {
                let mut digit = || char::from(rest.next()?).to_digit(16);
                let code = digit().zip(digit()).map(|(high, low)| (high << 4 | low) as u8);
                code.ok_or_else(|| {
                    let quoted = args.quote(0, text);
                    FuncError::call(format!(
                        "{quoted} contains a % that is not followed by two hexadecimal digits"
                    ))
                })?
            }
            byte => byte,
        });
    }
    decode_utf8(args, bytes).map(Value::string)
}

fn url_encode(text: &str) -> String {
    const HEX: &[u8; 16] = b"0123456789ABCDEF";
    let mut out = String::with_capacity(text.len());
    for byte in text.bytes() {
        match byte {
            b'A'..=b'Z' | b'a'..=b'z' | b'0'..=b'9' | b'-' | b'_' | b'.' | b'~' => out.push(byte.into()),
            b' ' => out.push('+'),
            _ => {
                out.push('%');
                out.push(HEX[usize::from(byte >> 4)].into());
                out.push(HEX[usize::from(byte & 15)].into());
            }
        }
    }
    out
}
