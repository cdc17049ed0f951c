//! Conversion tests that supplement the recorded cases.

use crate::{Marks, ObjectAttr, ObjectType, Type, Value, convert, unify};

fn check(value: Value, to: Type, expected: Result<Value, &str>) {
    match (convert(&value, &to), expected) {
        (Ok(actual), Ok(expected)) => assert_eq!(actual, expected),
        (Err(error), Err(path)) => assert_eq!(error.path.to_string(), path, "{}", error.message),
        (actual, expected) => panic!("converting {value:?} to {to} gave {actual:?}, not {expected:?}"),
    }
}

#[test]
fn null_loses_its_marks_in_an_object_but_keeps_them_in_a_tuple() {
    let secret = || Value::null(Type::String).with_marks(Marks::SENSITIVE);
    let attr = |name: &str, optional| ObjectAttr {
        name: name.into(),
        ty: Type::String,
        optional,
    };
    let target = Type::Object(ObjectType::new([attr("a", false), attr("b", true)]).into());
    let converted = convert(&Value::object([("a", secret())]), &target).unwrap();
    assert_eq!(converted.marks_deep(), Marks::NONE);
    let list = Type::List(Type::String.into());
    let items = Value::tuple(vec![secret(), Value::number(1)]);
    assert_eq!(convert(&items, &list).unwrap().marks_deep(), Marks::SENSITIVE);
}

#[test]
fn conversion_preserves_marks() {
    let secret = Value::string("1").with_marks(Marks::SENSITIVE);
    check(
        Value::tuple(vec![secret, Value::number(2)]).with_marks(Marks::EPHEMERAL),
        Type::list(Type::Number),
        Ok(Value::list(
            Type::Number,
            vec![Value::number(1).with_marks(Marks::SENSITIVE), Value::number(2)],
        )
        .with_marks(Marks::EPHEMERAL)),
    );
}

#[test]
fn errors_have_the_path() {
    let value = Value::object([("a", Value::tuple(vec![Value::string("1"), Value::string("x")]))]);
    check(
        value.clone(),
        Type::object([("a", Type::list(Type::Number))]),
        Err(".a[1]"),
    );
    check(value, Type::map(Type::list(Type::Number)), Err("[\"a\"][1]"));
}

#[test]
fn result_types_have_no_optional_attributes() {
    let optional = |ty| ObjectAttr {
        name: "o".into(),
        ty,
        optional: true,
    };
    let inner = Type::Object(ObjectType::new([optional(Type::Bool)]).into());
    let to = Type::Object(ObjectType::new([optional(inner)]).into());
    let expected_inner = Type::object([("o", Type::Bool)]);
    check(
        Value::object::<&str>([]),
        to.clone(),
        Ok(Value::object([("o", Value::null(expected_inner.clone()))])),
    );
    check(
        Value::null(Type::Dynamic),
        to,
        Ok(Value::null(Type::object([("o", expected_inner)]))),
    );
}

#[test]
fn many_types_unify_in_reasonable_time() {
    let types: Vec<Type> = (0..20_000)
        .map(|index| {
            if index % 2 == 0 {
                Type::Number
            } else {
                Type::String
            }
        })
        .collect();
    assert_eq!(unify(&types), Some(Type::String));
}
