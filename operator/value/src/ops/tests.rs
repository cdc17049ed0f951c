//! One table per operator. The expected values are those of go-cty 1.18.1.

use super::*;
use crate::{Bound, Marks, Number, Refinement, Type, Value, json};

fn number(text: &str) -> Value {
    Value::number(Number::parse(text).unwrap())
}

fn bound(text: &str, inclusive: bool) -> Option<Bound> {
    Some(Bound {
        value: Number::parse(text).unwrap(),
        inclusive,
    })
}

fn between(min: &str, max: &str) -> Value {
    let refinement = Refinement {
        min: bound(min, true),
        max: bound(max, true),
        ..Refinement::not_null()
    };
    unknown_refined(Type::Number, refinement)
}

fn check(actual: Result<Value, OpError>, expected: Option<&str>) {
    assert_eq!(actual.ok().map(|value| format!("{value:?}")).as_deref(), expected);
}

const UNKNOWN_BOOL: Option<&str> = Some(
    "unknown(bool, Refinement { not_null: true, prefix: None, min: None, max: None, length_min: None, length_max: None })",
);

#[test]
fn equality_requires_equal_types_except_for_null() {
    let check = |a: Value, b: Value, expected| check(Ok(equal(&a, &b)), expected);
    check(Value::number(1), Value::string("1"), Some("false"));
    check(
        Value::tuple(vec![]),
        Value::list(Type::String, vec![]),
        Some("false"),
    );
    check(Value::null(Type::String), Value::null(Type::Bool), Some("true"));
    check(
        number("0.1"),
        Value::number(Number::from_f64(0.1).unwrap()),
        Some("true"),
    );
    check(number("-0"), number("0"), Some("true"));
}

#[test]
fn equality_of_unknowns_uses_types_and_refinements() {
    let check = |a: Value, b: Value, expected| check(Ok(equal(&a, &b)), expected);
    let prefixed = Refinement {
        prefix: Some("vpc-".into()),
        ..Refinement::not_null()
    };
    let vpc = unknown_refined(Type::String, prefixed);
    check(vpc.clone(), Value::string("vpc-1"), UNKNOWN_BOOL);
    check(vpc.clone(), Value::string("i-1"), Some("false"));
    check(vpc.clone(), Value::null(Type::Dynamic), Some("false"));
    check(vpc, Value::number(1), Some("false"));
    check(
        Value::unknown(Type::String),
        Value::null(Type::Dynamic),
        UNKNOWN_BOOL,
    );
    check(Value::dynamic(), Value::number(1), UNKNOWN_BOOL);
    check(between("1", "3"), Value::number(4), Some("false"));
    let pair = |b: Value| Value::tuple(vec![Value::number(1), b]);
    check(
        pair(Value::unknown(Type::Bool)),
        pair(Value::bool(true)),
        UNKNOWN_BOOL,
    );
    check(pair(Value::dynamic()), Value::tuple(vec![]), Some("false"));
}

#[test]
fn comparing_with_null_takes_only_outer_marks() {
    let inner = Value::tuple(vec![Value::bool(true).with_marks(Marks::SENSITIVE)]);
    assert!(equal(&inner, &Value::null(Type::Dynamic)).marks().is_empty());
    assert_eq!(equal(&inner, &inner).marks(), Marks::SENSITIVE);
    let outer = inner.with_marks(Marks::EPHEMERAL);
    assert_eq!(
        equal(&outer, &Value::null(Type::Dynamic)).marks(),
        Marks::EPHEMERAL
    );
}

#[test]
fn logic_is_decided_by_one_side_where_possible() {
    let unknown = Value::unknown(Type::Bool);
    check(and(&unknown, &Value::bool(false)), Some("false"));
    check(and(&unknown, &Value::bool(true)), UNKNOWN_BOOL);
    check(or(&Value::dynamic(), &Value::bool(true)), Some("true"));
    check(not(&Value::bool(true)), Some("false"));
    check(and(&Value::null(Type::Bool), &Value::bool(false)), None);
    check(not(&Value::string("true")), None);
    let secret = Value::bool(false).with_marks(Marks::SENSITIVE);
    assert_eq!(and(&secret, &unknown).unwrap().marks(), Marks::SENSITIVE);
}

#[test]
fn arithmetic_on_unknowns_keeps_bounds() {
    assert_eq!(
        add(&between("1", "3"), &Value::number(2)).unwrap(),
        between("3", "5")
    );
    assert_eq!(
        multiply(&between("1", "3"), &Value::number(-2)).unwrap(),
        between("-6", "-2")
    );
    assert_eq!(
        divide(&between("1", "3"), &Value::number(2)).unwrap(),
        refine_not_null(Value::unknown(Type::Number))
    );
    check(divide(&Value::number(1), &Value::number(0)), Some("+Inf"));
    check(divide(&Value::number(0), &Value::number(0)), None);
    check(add(&Value::null(Type::Number), &Value::number(1)), None);
    check(less(&between("1", "3"), &Value::number(4)), Some("true"));
    check(less(&between("1", "3"), &Value::number(0)), Some("false"));
    check(less(&between("1", "3"), &Value::number(2)), UNKNOWN_BOOL);
}

#[test]
fn refinements_collapse_to_the_only_value_left() {
    let exact = |ty: Type, length| {
        let refinement = Refinement {
            length_min: Some(length),
            length_max: Some(length),
            ..Refinement::not_null()
        };
        Ok(unknown_refined(ty, refinement))
    };
    check(
        exact(Type::list(Type::Bool), 2),
        Some("list[unknown(bool), unknown(bool)]"),
    );
    check(exact(Type::map(Type::Bool), 0), Some("map{}"));
    check(exact(Type::set(Type::Bool), 1), Some("set[unknown(bool)]"));
    assert!(!exact(Type::list(Type::Bool), 1 << 40).unwrap().is_known());
    check(Ok(between("2", "2")), Some("2"));
    let contradiction = Refinement {
        max: bound("0", true),
        ..Refinement::default()
    };
    check(refine(between("1", "2"), &contradiction), None);
    check(refine(Value::number(5), &contradiction), Some("5"));
}

#[test]
fn indexing_handles_marks_unknowns_and_invalid_keys() {
    let secret = Value::string("a").with_marks(Marks::SENSITIVE);
    let object = Value::object([("a", Value::number(1))]);
    let map = Value::map(Type::Number, [("a", Value::number(1))]);
    assert!(index(&object, &secret).unwrap().marks().is_empty());
    assert_eq!(index(&map, &secret).unwrap().marks(), Marks::SENSITIVE);
    let list = Value::list(Type::Bool, vec![Value::bool(true)]);
    check(index(&list, &Value::number(1)), None);
    check(index(&list, &number("0.5")), None);
    check(index(&list, &Value::unknown(Type::Number)), Some("unknown(bool)"));
    check(index(&Value::dynamic(), &Value::number(0)), Some("unknown(any)"));
    check(index(&Value::set(Type::Bool, vec![]), &Value::bool(true)), None);
    check(Ok(has_index(&list, &Value::number(-1))), Some("false"));
    check(
        Ok(has_index(&Value::unknown(list.ty()), &Value::number(0))),
        UNKNOWN_BOOL,
    );
    check(
        has_element(
            &Value::set(Type::Bool, vec![Value::bool(true)]),
            &Value::bool(true),
        ),
        Some("true"),
    );
    check(get_attr(&object, "b"), None);
}

#[test]
fn a_set_with_unknown_members_has_an_unknown_length() {
    let set = Value::set(Type::Number, vec![Value::number(1), Value::unknown(Type::Number)]);
    assert_eq!(length(&set), between("1", "2"));
    check(
        Ok(length(&Value::set(
            Type::Number,
            vec![Value::unknown(Type::Number)],
        ))),
        Some("1"),
    );
}

/// Checks the `Debug` output of the set built from a JSON array.
fn check_set(members: &str, expected: &str) {
    let members = json::decode_implied(members.as_bytes()).unwrap();
    let set = set_of(members.as_items().unwrap().to_vec()).unwrap();
    assert_eq!(format!("{set:?}"), expected);
}

#[test]
fn set_order_matches_cty() {
    check_set("[10, 2, 2.0, -1]", "set[-1, 2, 10]");
    check_set("[0, -0, 0]", "set[-0, 0]");
    check_set(r#"["b", "a", "B", "a"]"#, r#"set["B", "a", "b"]"#);
    check_set(r#"[{"a":2}, {"a":10}, {"a":2}]"#, r#"set[{"a": 10}, {"a": 2}]"#);
    check_set("[true, null, false]", "set[false, true, null(bool)]");
    // Ordering uses ten digits, but duplicate detection uses all of them.
    check_set(
        "[[12345678901], [12345678902], [12345678901]]",
        "set[[12345678901], [12345678902]]",
    );
}

#[test]
fn large_sets_are_not_quadratic() {
    let members = (0..100_000)
        .map(|index| Value::tuple(vec![Value::number(index % 50_000)]))
        .collect();
    let set = set_of(members).unwrap();
    assert_eq!(set.as_items().unwrap().len(), 50_000);
    assert_eq!(equal(&set, &set), Value::bool(true));
}

#[test]
fn safe_prefix_removes_the_unstable_suffix() {
    let check = |text: &str, expected: &str| assert_eq!(safe_prefix(text), expected, "{text:?}");
    check("vpc-", "vpc-");
    check("vpc-1", "vpc-");
    check("e", "");
    check("日本", "日");
    check("a\nb-", "a");
    check("a-\nbc", "a-\nb");
    check("語\u{1161}", "");
}

#[test]
fn refining_retains_the_stricter_bound() {
    let above = |(limit, inclusive)| Refinement {
        min: bound(limit, inclusive),
        ..Refinement::default()
    };
    for (first, second, expected) in [
        (("4", true), ("6", true), ("6", true)),
        (("4", true), ("4", false), ("4", false)),
        (("4", true), ("-inf", false), ("4", true)),
    ] {
        for (first, second) in [(first, second), (second, first)] {
            let value = refine(unknown_refined(Type::Number, above(first)), &above(second));
            assert_eq!(range(&value.unwrap()), above(expected));
        }
    }
}

#[test]
fn an_unknown_member_leaves_absence_undecided() {
    let set = Value::set(Type::Number, vec![number("4"), Value::unknown(Type::Number)]);
    for (member, expected) in [
        (number("4"), Some("true")),
        (number("6"), UNKNOWN_BOOL),
        (Value::dynamic(), UNKNOWN_BOOL),
        (Value::unknown(Type::String), Some("false")),
        (Value::null(Type::Dynamic), Some("false")),
    ] {
        check(has_element(&set, &member), expected);
    }
}

#[test]
fn nested_strings_sort_in_quoted_form() {
    check_set(
        r#"[["k"], ["k "], ["\t"], ["\n"], ["K"]]"#,
        r#"set[["K"], ["\n"], ["\t"], ["k "], ["k"]]"#,
    );
}
