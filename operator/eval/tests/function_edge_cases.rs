//! Checks irregular results of the built-in functions, and which of several errors a call reports.

use ashlar_diag::Sources;
use ashlar_eval::{MapScope, evaluate};
use ashlar_syntax::parse_expression;
use ashlar_value::Value;

/// Returns the value and the error details. In this scope, `uuid()` is an unknown string.
fn run(text: &str) -> (Value, String) {
    let mut sources = Sources::new();
    let file = sources.add("test", text);
    let (value, diags) = evaluate(&parse_expression(&sources, file).0, &MapScope::empty());
    (value, diags.iter().map(|diag| &*diag.detail).collect())
}

#[test]
fn irregular_results_are_preserved() {
    for text in [
        r#"merge(null, toset(["k"]), []) == { k = "k" }"#,
        r#"length(matchkeys([1, 2], ["x", "y"], ["x", uuid()])) == 0"#,
        r#"flatten({ k = [7, uuid()] })[0] == 7"#,
        r#"formatlist("%s%s", [uuid(), "b"], [1, 2])[1] == "b1""#,
        r#"format("%-04s|%-04d|%-04.0f|%4.0d|%6t", "x", 7, 7, 0, true) == "x000|7   |0007||true""#,
        r#"format("%.3g %.3g %g", 100, 999.5, 1000000) == "100 1e+03 1e+06""#,
        r#"length(format("%70000d", 1)) == 70000"#,
        r#"substr("subnet", -3, 0) == "net""#,
        r#"cidrhost("fd00::/120", 18446744073709551617) == "fd00:0:0:1::1""#,
        r#"timeadd("9999-12-31T23:00:00Z", "1h") == "10000-01-01T00:00:00Z""#,
        r#"timeadd("0000-01-01T00:00:00Z", "-1ns") == "-0001-12-31T23:59:59Z""#,
        r#"yamldecode("{k: 1, <<: {k: 2}}").k == 2"#,
    ] {
        assert_eq!(run(text), (Value::bool(true), String::new()), "{text}");
    }
}

#[test]
fn errors_have_a_fixed_precedence() {
    for (text, expected) in [
        (r#"lookup(tomap({ k = 1 }), "k", [])"#, "must be convertible"),
        ("zipmap([null], [])", "lengths 1 and 0"),
        ("slice([1], 2, -1)", "start index is past"),
        (r#"format("%z %", null)"#, "the value is null"),
        (r#"cidrhost("x", 0.5)"#, "whole number"),
        (r#"cidrsubnets("0.0.0.0/8", 1, 0)"#, "no address space"),
        (r#"regex("(é[z-a", "")"#, "at character 3: a character range"),
        (r#"yamldecode("~: .nan")"#, "column 4: NaN"),
    ] {
        let (_, errors) = run(text);
        assert!(errors.contains(expected), "{text}: {errors}");
    }
}
