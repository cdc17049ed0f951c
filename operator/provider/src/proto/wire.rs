//! Converts values, paths and diagnostics between protocol messages and the engine's types.
//!
//! Responses are untrusted, and the value decoders limit their size. Errors never include the content of a value.

use ashlar_diag::Severity;
use ashlar_port::{CallFailure, Deferred, ProviderDiag};
use ashlar_value::{
    Path, PathStep, Type, Value,
    json::{self, WireError},
    msgpack,
    schema::ProviderSchema,
};
use sha2::{Digest, Sha256};

use super::tfplugin::{
    AttributePath, Deferred as WireDeferred, Diagnostic, DynamicValue, ResourceIdentityData, Timestamp,
    attribute_path::step::Selector, deferred::Reason, diagnostic,
};

/// Encodes a value as MessagePack, using the schema's type. The result is always `Some`, to match the optional fields of
/// the request messages.
pub(crate) fn encode(value: &Value, ty: &Type) -> Result<Option<DynamicValue>, WireError> {
    let msgpack = msgpack::encode(value, ty)?;
    Ok(Some(DynamicValue {
        msgpack,
        json: Vec::new(),
    }))
}

/// Decodes a value. A missing value is null, as in Terraform.
pub(crate) fn decode(raw: Option<DynamicValue>, ty: &Type) -> Result<Value, WireError> {
    match raw {
        Some(raw) if !raw.msgpack.is_empty() => msgpack::decode(&raw.msgpack, ty),
        Some(raw) if !raw.json.is_empty() => json::decode(&raw.json, ty),
        _ => Ok(Value::null(ty.clone())),
    }
}

/// Encodes a resource identity. A null identity is omitted.
pub(crate) fn encode_identity(
    identity: Option<&Value>,
    ty: Option<&Type>,
) -> Result<Option<ResourceIdentityData>, WireError> {
    match (identity, ty) {
        (Some(identity), Some(ty)) if !identity.is_null() => Ok(Some(ResourceIdentityData {
            identity_data: encode(identity, ty)?,
        })),
        (Some(identity), None) if !identity.is_null() => Err(no_identity()),
        _ => Ok(None),
    }
}

pub(crate) fn decode_identity(
    raw: Option<ResourceIdentityData>,
    ty: Option<&Type>,
) -> Result<Option<Value>, WireError> {
    match (raw.and_then(|raw| raw.identity_data), ty) {
        (None, _) => Ok(None),
        (raw @ Some(_), Some(ty)) => decode(raw, ty).map(Some),
        (Some(_), None) => Err(no_identity()),
    }
}

fn no_identity() -> WireError {
    WireError {
        path: Path::root(),
        message: "the resource type has no identity schema".to_owned(),
    }
}

/// Converts an attribute path. Steps without a selector are skipped, as in Terraform.
pub(crate) fn path(raw: AttributePath) -> Path {
    raw.steps
        .into_iter()
        .filter_map(|step| {
            Some(match step.selector? {
                Selector::AttributeName(name) => PathStep::Attr(name.into()),
                Selector::ElementKeyString(key) => PathStep::Index(Value::string(key)),
                Selector::ElementKeyInt(index) => PathStep::from(index),
            })
        })
        .collect()
}

/// Converts a timestamp to Unix milliseconds. Negative components count as zero.
pub(crate) fn unix_ms(raw: Timestamp) -> u64 {
    let part = |part: i64| u64::try_from(part).unwrap_or_default();
    let seconds = part(raw.seconds).saturating_mul(1000);
    seconds.saturating_add(part(i64::from(raw.nanos)) / 1_000_000)
}

/// Maximum number of diagnostics retained from one response.
const MAX_DIAGNOSTICS: usize = 1000;
pub(crate) const MAX_SUMMARY_BYTES: usize = 4 << 10;
pub(crate) const MAX_DETAIL_BYTES: usize = 64 << 10;
const MAX_PATH_DEPTH: usize = 100;

/// Converts diagnostics in order. An invalid severity counts as an error.
///
/// The diagnostics after the first `MAX_DIAGNOSTICS` are replaced by one notice. The notice is an error if any omitted
/// diagnostic is an error.
pub(crate) fn diags(mut raw: Vec<Diagnostic>) -> Vec<ProviderDiag> {
    let rest = raw.split_off(raw.len().min(MAX_DIAGNOSTICS));
    let mut diags: Vec<ProviderDiag> = raw.into_iter().map(convert_diagnostic).collect();
    if !rest.is_empty() {
        diags.push(ProviderDiag {
            fault: Some(CallFailure::NotHeard),
            // `Error` sorts before `Warning`.
            severity: rest.iter().map(severity).min().unwrap_or(Severity::Error),
            summary: "Too many provider diagnostics".to_owned(),
            detail: format!(
                "The provider returned {} more diagnostics, which are omitted.",
                rest.len()
            ),
            path: None,
        });
    }
    diags
}

fn severity(raw: &Diagnostic) -> Severity {
    match raw.severity() {
        diagnostic::Severity::Warning => Severity::Warning,
        diagnostic::Severity::Error | diagnostic::Severity::Invalid => Severity::Error,
    }
}

fn convert_diagnostic(raw: Diagnostic) -> ProviderDiag {
    ProviderDiag {
        fault: None,
        severity: severity(&raw),
        summary: truncate(raw.summary, MAX_SUMMARY_BYTES),
        detail: truncate(raw.detail, MAX_DETAIL_BYTES),
        path: raw.attribute.map(|mut raw| {
            raw.steps.truncate(MAX_PATH_DEPTH);
            path(raw)
        }),
    }
}

/// Truncates a text to `limit` bytes, and appends a marker if it was longer.
pub(crate) fn truncate(mut text: String, limit: usize) -> String {
    if text.len() > limit {
        text.truncate(text.floor_char_boundary(limit));
        text.shrink_to_fit();
        text.push_str("… (truncated)");
    }
    text
}

pub(crate) fn deferred(raw: Option<WireDeferred>) -> Option<Deferred> {
    Some(match raw?.reason() {
        Reason::Unknown => Deferred::Unknown,
        Reason::ResourceConfigUnknown => Deferred::ResourceConfigUnknown,
        Reason::ProviderConfigUnknown => Deferred::ProviderConfigUnknown,
        Reason::AbsentPrereq => Deferred::AbsentPrereq,
    })
}

/// Hashes byte strings with length prefixes, so that their boundaries are unambiguous.
pub(crate) fn hash_parts<'a>(parts: impl IntoIterator<Item = &'a [u8]>) -> [u8; 32] {
    let mut hash = Sha256::new();
    for part in parts {
        hash.update(u64::try_from(part.len()).unwrap_or(u64::MAX).to_be_bytes());
        hash.update(part);
    }
    hash.finalize().into()
}

/// Returns the digest of the encoded provider configuration, which may contain unknown values.
pub(crate) fn encoded_config_digest(schema: &ProviderSchema, config: &Value) -> Option<[u8; 32]> {
    let encoded = encode(config, &schema.provider.block.ty()).ok()??;
    Some(hash_parts([encoded.msgpack.as_slice(), encoded.json.as_slice()]))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::proto::tfplugin::attribute_path::Step;

    #[test]
    fn converts_paths_and_severities() {
        let step = |selector| Step {
            selector: Some(selector),
        };
        let attribute = AttributePath {
            steps: vec![
                step(Selector::AttributeName("tags".into())),
                step(Selector::ElementKeyString("a".into())),
                Step { selector: None },
                step(Selector::ElementKeyInt(3)),
            ],
        };
        let raw = |severity| Diagnostic {
            severity,
            summary: "s".into(),
            detail: "d".into(),
            attribute: Some(attribute.clone()),
        };
        let got = diags(vec![raw(2), raw(1), raw(0), raw(77)]);
        let severities: Vec<_> = got.iter().map(|diag| diag.severity).collect();
        assert_eq!(
            severities,
            [
                Severity::Warning,
                Severity::Error,
                Severity::Error,
                Severity::Error
            ]
        );
        assert_eq!(got[0].path.as_ref().unwrap().to_string(), r#".tags["a"][3]"#);
    }

    #[test]
    fn diagnostics_are_limited_in_number_and_length() {
        let raw = |count: usize, last: diagnostic::Severity| {
            let of = |severity: diagnostic::Severity| Diagnostic {
                severity: severity.into(),
                ..Diagnostic::default()
            };
            let mut all = vec![of(diagnostic::Severity::Warning); count - 1];
            all[0].detail = "ä".repeat(MAX_DETAIL_BYTES);
            all.push(of(last));
            diags(all)
        };
        let all = raw(MAX_DIAGNOSTICS, diagnostic::Severity::Error);
        assert_eq!(all.len(), MAX_DIAGNOSTICS);
        assert_eq!(
            all[0].detail.chars().count(),
            MAX_DETAIL_BYTES / 2 + "… (truncated)".chars().count()
        );
        for (last, expected) in [
            (diagnostic::Severity::Warning, Severity::Warning),
            (diagnostic::Severity::Error, Severity::Error),
        ] {
            let some = raw(MAX_DIAGNOSTICS + 2, last);
            assert_eq!(some.len(), MAX_DIAGNOSTICS + 1);
            assert_eq!(some[MAX_DIAGNOSTICS].severity, expected);
            assert!(some[MAX_DIAGNOSTICS].detail.contains("2 more diagnostics"));
        }
    }

    #[test]
    fn missing_value_decodes_as_null() {
        for raw in [None, Some(DynamicValue::default())] {
            assert_eq!(decode(raw, &Type::String).unwrap(), Value::null(Type::String));
        }
        assert_eq!(decode_identity(None, None).unwrap(), None);
        let raw = ResourceIdentityData {
            identity_data: Some(DynamicValue::default()),
        };
        assert!(decode_identity(Some(raw), None).is_err());
    }
}
