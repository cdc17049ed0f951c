//! The `wire` suite: checks value encoding, decoding, conversion and type unification.
//!
//! Each case file covers one operation, in the format that the README in the case directory describes. Values are
//! compared with the record element by element. Sets must have the same order, and numbers the same value and precision.

mod input;
mod matching;

use std::{panic, path::Path};

use anyhow::{Context, anyhow, bail};
use ashlar_value::{Type, Value, convert, json, msgpack};
use serde_json::Value as Json;

use crate::exception::{Exception, Exceptions};
use crate::report::{Mismatch, Report, Verdict};

/// Runs one case. Returns an error if the case itself is malformed.
type Check = fn(&Json) -> anyhow::Result<Verdict>;

const FILES: [(&str, Check); 5] = [
    ("encode", encode),
    ("decode", decode),
    ("json_decode", json_decode),
    ("convert", check_conversion),
    ("unify", check_unification),
];

/// Runs every case under `cases`.
pub(crate) fn run(cases: &Path, report: &mut Report) -> anyhow::Result<()> {
    for (file, run_case) in FILES {
        let path = cases.join(file).with_extension("jsonl");
        let text =
            std::fs::read_to_string(&path).with_context(|| format!("failed to read {}", path.display()))?;
        for line in text.lines().filter(|line| !line.trim().is_empty()) {
            let case: Json =
                serde_json::from_str(line).with_context(|| format!("invalid case in {}", path.display()))?;
            let id = format!("{file}/{}", text_of(&case, "id")?);
            if !report.is_selected(&id) {
                continue;
            }
            let outcome = panic::catch_unwind(|| run_case(&case))
                .unwrap_or_else(|_| Ok(Err(Mismatch::new("a result", "a panic"))))
                .with_context(|| format!("case {id}"))?;
            report.case(file, &id, outcome);
        }
    }
    Ok(())
}

fn text_of<'c>(case: &'c Json, field: &str) -> anyhow::Result<&'c str> {
    case.get(field)
        .and_then(Json::as_str)
        .ok_or_else(|| anyhow!("missing string field {field:?}"))
}

fn type_of(case: &Json, field: &str) -> anyhow::Result<Type> {
    let json = case
        .get(field)
        .ok_or_else(|| anyhow!("missing type field {field:?}"))?;
    json::type_from_json(json).map_err(|error| anyhow!("invalid type in {field:?}: {error}"))
}

fn value_of(case: &Json, ty: &Type) -> anyhow::Result<Value> {
    input::value(
        case.get("value")
            .ok_or_else(|| anyhow!("missing field `value`"))?,
        ty,
    )
}

fn encode(case: &Json) -> anyhow::Result<Verdict> {
    let ty = type_of(case, "type")?;
    let value_type = if case.get("value_type").is_some() {
        type_of(case, "value_type")?
    } else {
        ty.clone()
    };
    let value = value_of(case, &value_type)?;
    let want = match case.get("msgpack_hex") {
        None | Some(Json::Null) => None,
        Some(hex) => Some(input::bytes(hex)?),
    };
    let got = msgpack::encode(&value, &ty).ok();
    if got != want {
        return Ok(Err(Mismatch::new(
            format!("{:02x?}", want),
            format!("{:02x?} for {value:?}", got),
        )));
    }
    let want = case.get("json").and_then(Json::as_str);
    let got = json::encode(&value, &ty)
        .ok()
        .map(|bytes| String::from_utf8_lossy(&bytes).into_owned());
    if got.as_deref() != want {
        return Ok(Err(Mismatch::new(format!("{want:?}"), format!("{got:?}"))));
    }
    Ok(Ok(Exceptions::new()))
}

fn decode(case: &Json) -> anyhow::Result<Verdict> {
    let ty = type_of(case, "type")?;
    let bytes = input::bytes(
        case.get("msgpack_hex")
            .ok_or_else(|| anyhow!("missing field `msgpack_hex`"))?,
    )?;
    let got = msgpack::decode(&bytes, &ty).map_err(|error| error.to_string());
    compare_result(case, &ty, got)
}

fn json_decode(case: &Json) -> anyhow::Result<Verdict> {
    let ty = type_of(case, "type")?;
    let text = if let Some(text) = case.get("json").and_then(Json::as_str) {
        text.as_bytes().to_vec()
    } else if let Some(hex) = case.get("json_hex") {
        input::bytes(hex)?
    } else if let Some(parts) = case.get("json_rep") {
        input::repeated(parts, |text| Ok(text.as_bytes().to_vec()))?
    } else {
        bail!("missing field `json`, `json_hex` or `json_rep`");
    };
    let got = json::decode(&text, &ty).map_err(|error| error.to_string());
    compare_result(case, &ty, got)
}

fn check_conversion(case: &Json) -> anyhow::Result<Verdict> {
    let (from, to) = (type_of(case, "from_type")?, type_of(case, "to_type")?);
    let value = value_of(case, &from)?;
    // The recorded flag refers to the actual type of the value, which can be more specific than `from_type`.
    let safe = convert::is_safe(&value.ty(), &to);
    if Some(safe) != case.get("safe").and_then(Json::as_bool) {
        return Ok(Err(Mismatch::new(
            format!("safe: {:?}", case.get("safe")),
            format!("safe: {safe}"),
        )));
    }
    let got = convert::convert(&value, &to).map_err(|error| error.to_string());
    compare_result(case, &to, got)
}

fn check_unification(case: &Json) -> anyhow::Result<Verdict> {
    let types = case
        .get("types")
        .and_then(Json::as_array)
        .ok_or_else(|| anyhow!("missing field `types`"))?;
    let types = types
        .iter()
        .map(json::type_from_json)
        .collect::<Result<Vec<_>, _>>();
    let types = types.map_err(|error| anyhow!("invalid type in `types`: {error}"))?;
    for (field, got) in [
        ("safe", convert::unify_safe(&types)),
        ("unsafe", convert::unify(&types)),
    ] {
        let want = match case.get(field) {
            None | Some(Json::Null) => None,
            Some(_) => Some(type_of(case, field)?),
        };
        if got != want {
            return Ok(Err(Mismatch::new(
                format!("{field}: {want:?}"),
                format!("{field}: {got:?}"),
            )));
        }
    }
    Ok(Ok(Exceptions::new()))
}

/// Compares with the first of `spec`, `result` and `error` that the case has. With `or_error`, an error also passes.
fn compare_result(case: &Json, ty: &Type, got: Result<Value, String>) -> anyhow::Result<Verdict> {
    let want = ["spec", "result", "error"]
        .into_iter()
        .find_map(|field| case.get(field));
    let want = want.ok_or_else(|| anyhow!("missing field `spec`, `result` or `error`"))?;
    let wants_error = want.get("error").is_some();
    let passes = match &got {
        Err(_) => wants_error || case.get("or_error").and_then(Json::as_bool) == Some(true),
        Ok(value) => !wants_error && matching::matches(want, &ty.without_optional(), value)?,
    };
    if passes {
        let used = [
            case.get("spec").map(|_| Exception::ProtocolSpecification),
            want.get("any").map(|_| Exception::NoReferenceResult),
            (got.is_err() && !wants_error).then_some(Exception::PermittedRejection),
        ];
        return Ok(Ok(used.into_iter().flatten().collect()));
    }
    let got = match got {
        Ok(value) => format!("{value:?} of type {}", value.ty()),
        Err(error) => format!("error: {error}"),
    };
    Ok(Err(Mismatch::new(want.to_string(), got)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    /// Decodes the JSON text and returns the exceptions that it needs to match the case.
    fn check(case: &Json, ty: Json, text: &str) -> Option<Vec<Exception>> {
        let mut case = case.clone();
        (case["type"], case["json"]) = (ty, text.into());
        json_decode(&case).unwrap().ok().map(Vec::from_iter)
    }

    #[test]
    fn a_permitted_rejection_does_not_permit_a_wrong_value() {
        let case = json!({"result": {"bool": true}, "or_error": true});
        assert_eq!(
            check(&case, json!("bool"), "{"),
            Some(vec![Exception::PermittedRejection])
        );
        assert_eq!(check(&case, json!("bool"), "false"), None);
        assert_eq!(
            check(&json!({"result": {"bool": true}}), json!("bool"), "{"),
            None
        );
    }

    #[test]
    fn the_specification_replaces_the_recorded_result() {
        let case = json!({"result": {"bool": true}, "spec": {"bool": false}});
        assert_eq!(
            check(&case, json!("bool"), "false"),
            Some(vec![Exception::ProtocolSpecification])
        );
        assert_eq!(check(&case, json!("bool"), "true"), None);
    }

    #[test]
    fn an_unrecorded_result_must_have_the_requested_type() {
        let case = json!({"result": {"any": true}});
        assert_eq!(
            check(&case, json!("bool"), "true"),
            Some(vec![Exception::NoReferenceResult])
        );
        assert!(
            compare_result(&case, &Type::Bool, Ok(Value::unknown(Type::String)))
                .unwrap()
                .is_err()
        );
    }

    #[test]
    fn optional_markers_are_ignored_but_attribute_types_are_not() {
        let case = json!({"result": {"typed": [["object", {"a": "bool"}, ["a"]], {"null": true}]}});
        assert!(check(&case, json!(["object", {"a": "bool"}]), "null").is_some());
        assert!(check(&case, json!(["object", {"a": "string"}]), "null").is_none());
    }

    #[test]
    fn precision_is_ignored_only_for_infinity() {
        for (digits, accepted) in [("inf", true), ("1", false)] {
            let got = input::value(&json!({"num": digits}), &Type::Number).unwrap();
            assert_eq!(
                matching::matches(&json!({"num": digits, "prec": 53}), &Type::Number, &got).unwrap(),
                accepted
            );
        }
    }
}
