//! Compares the result of an expression with its record.

use serde_json::{Value as Json, json};

use super::shape;
use crate::exception::{Exception, Exceptions};

/// Returns the exceptions that the result needs in order to match, or `None` if it differs.
pub(super) fn compare(recorded: &Json, got: &Json) -> Option<Exceptions> {
    if recorded.get("crash").is_some() {
        return Some([Exception::NoReferenceResult].into());
    }
    let expected = normalise(recorded);
    let mut used = Exceptions::new();
    if expected["more_errors"] != recorded["more_errors"] {
        used.insert(Exception::FilelessRange);
    }
    let fields = expected.as_object()?;
    for (name, wanted) in fields {
        let found = got.get(if name == "props" { "value" } else { name })?;
        let equal = match name.as_str() {
            "error" | "more_errors" => same_errors(wanted, found, &mut used),
            "props" => {
                used.insert(Exception::GeneratedValue);
                regex::Regex::new(wanted["matches"].as_str()?)
                    .ok()?
                    .is_match(found.as_str()?)
            }
            _ if same(wanted, found, false) => true,
            _ => {
                used.insert(Exception::RoundedNumber);
                fields.contains_key("unknown_paths") && same(wanted, found, true)
            }
        };
        if !equal {
            return None;
        }
    }
    (fields.len() == got.as_object()?.len()).then_some(used)
}

/// Removes the parts of a record that are not compared.
fn normalise(recorded: &Json) -> Json {
    let mut out = recorded.as_object().cloned().unwrap_or_default();
    out.remove("warnings");
    if let Some(sensitive) = out.get("sensitive").map(shape::prune) {
        if sensitive == Json::Bool(false) {
            out.remove("sensitive");
        } else {
            out.insert("sensitive".into(), sensitive);
        }
    }
    if let Some(Json::Array(more)) = out.get_mut("more_errors") {
        // After an invalid reference, Terraform adds an error without a file name, which is of no use to a user.
        more.retain(|error| error.get("in") != Some(&json!("")));
        if more.is_empty() {
            out.remove("more_errors");
        }
    }
    Json::Object(out)
}

fn same(expected: &Json, got: &Json, rounded: bool) -> bool {
    match (expected, got) {
        (Json::Object(a), Json::Object(b)) => {
            a.len() == b.len()
                && a.iter()
                    .all(|(name, item)| b.get(name).is_some_and(|other| same(item, other, rounded)))
        }
        (Json::Array(a), Json::Array(b)) => {
            a.len() == b.len() && a.iter().zip(b).all(|(a, b)| same(a, b, rounded))
        }
        (Json::Number(a), Json::Number(b)) => {
            decimal(&a.to_string()) == decimal(&b.to_string())
                || (rounded && a.as_f64().is_some() && a.as_f64() == b.as_f64())
        }
        (a, b) => a == b,
    }
}

/// Compares an error, or a list of errors.
fn same_errors(expected: &Json, got: &Json, used: &mut Exceptions) -> bool {
    if let (Json::Array(a), Json::Array(b)) = (expected, got) {
        return a.len() == b.len() && a.iter().zip(b).all(|(a, b)| same_errors(a, b, used));
    }
    let detail = got["detail"].as_str().unwrap_or_default();
    let required = expected["detail_contains"].as_array().into_iter().flatten();
    // The records omit a range that starts before the expression.
    let unrecorded = expected["span"].is_null() && got["span"][0].as_i64().is_some_and(|start| start < 0);
    used.extend(unrecorded.then_some(Exception::UnrecordedRange));
    (unrecorded || expected["span"] == got["span"])
        && ["summary", "in"].iter().all(|part| expected[part] == got[part])
        && required
            .filter_map(Json::as_str)
            .all(|line| detail.contains(line))
}

/// Formats a number without an exponent, and zero without a sign. The records preserve neither.
fn decimal(text: &str) -> String {
    let (sign, digits) = text.strip_prefix('-').map_or(("", text), |digits| ("-", digits));
    let (mantissa, exponent) = digits.split_once(['e', 'E']).unwrap_or((digits, "0"));
    let exponent: i64 = exponent.parse().unwrap_or(0);
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let mut digits = format!("{whole}{fraction}");
    let mut point = i64::try_from(whole.len()).unwrap_or(0) + exponent;
    while point < 1 {
        digits.insert(0, '0');
        point += 1;
    }
    let point = usize::try_from(point).unwrap_or(0);
    while digits.len() < point {
        digits.push('0');
    }
    let (whole, fraction) = digits.split_at(point);
    let (whole, fraction) = (whole.trim_start_matches('0'), fraction.trim_end_matches('0'));
    match (whole, fraction) {
        ("", "") => "0".to_owned(),
        (whole, "") => format!("{sign}{whole}"),
        (whole, fraction) => format!("{sign}{}.{fraction}", if whole.is_empty() { "0" } else { whole }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_compared_without_exponent() {
        for (given, expected) in [
            ("1e-2", "0.01"),
            ("1.50E+3", "1500"),
            ("-0", "0"),
            ("-2.5e-27", "-0.0000000000000000000000000025"),
            ("12", "12"),
        ] {
            assert_eq!(decimal(given), expected);
        }
    }

    #[track_caller]
    fn check(recorded: Json, got: Json, used: &[Exception], near_misses: &[Json]) {
        assert_eq!(Vec::from_iter(compare(&recorded, &got).unwrap()), used);
        for wrong in near_misses {
            assert_eq!(compare(&recorded, wrong), None, "{wrong}");
        }
    }

    #[test]
    fn a_pattern_replaces_only_the_value() {
        check(
            json!({"props": {"matches": "^a+$"}}),
            json!({"value": "aa"}),
            &[Exception::GeneratedValue],
            &[json!({"value": "ab"}), json!({"value": "a", "sensitive": true})],
        );
    }

    #[test]
    fn only_partly_unknown_values_are_rounded() {
        let partial = |number: u64| json!({"value": [number], "unknown_paths": []});
        let large = 1_u64 << 53;
        check(
            partial(large),
            partial(large + 1),
            &[Exception::RoundedNumber],
            &[partial(large + 2)],
        );
        assert_eq!(
            compare(&json!({"value": large}), &json!({"value": large + 1})),
            None
        );
    }

    #[test]
    fn only_errors_without_a_file_are_dropped() {
        let with = |file| json!({"error": {"summary": "a"}, "more_errors": [{"summary": "b", "in": file}]});
        let got = json!({"error": {"summary": "a", "detail": "any"}});
        assert_eq!(compare(&with("locals.tf"), &got), None);
        check(
            with(""),
            got,
            &[Exception::FilelessRange],
            &[
                with("locals.tf"),
                json!({"error": {"summary": "a", "span": [0, 1]}}),
            ],
        );
    }

    #[test]
    fn an_unrecorded_range_must_start_before_the_expression() {
        let at = |start: i64| json!({"error": {"span": [start, 1]}});
        check(
            json!({"error": {}}),
            at(-1),
            &[Exception::UnrecordedRange],
            &[at(0)],
        );
        check(at(0), at(0), &[], &[at(-1)]);
    }

    #[test]
    fn only_unmarked_parts_and_warnings_are_pruned() {
        let recorded = json!({"sensitive": {"a": true, "b": [false]}, "warnings": []});
        check(
            recorded,
            json!({"sensitive": {"a": true}}),
            &[],
            &[json!({}), json!({"sensitive": true})],
        );
    }

    #[test]
    fn attribute_names_in_a_value_do_not_trigger_exceptions() {
        assert_eq!(
            compare(&json!({"crash": true}), &json!({})),
            Some([Exception::NoReferenceResult].into())
        );
        for name in ["summary", "props", "crash"] {
            let value = |number| json!({"value": {name: "a", "b": number}});
            check(value(1), value(1), &[], &[value(2)]);
        }
    }
}
