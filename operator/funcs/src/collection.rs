//! Functions that inspect a collection or select one value, such as `length`, `contains` and `coalesce`.

use std::cmp::Ordering;

use ashlar_value::{Bound, Data, Number, Refinement, Type, Value, convert, ops, unify};
use unicode_segmentation::UnicodeSegmentation;

use crate::{
    Args, Builtin, Code, FuncError, Ty, TypeRule,
    builtin::{PURE, Param, any, number, param},
};

const BOOLS: Ty = Ty::List(&Ty::Bool);
const ANY_LIST: Ty = Ty::List(&Ty::Any);

/// The variadic parameter of `coalesce` and `coalescelist`.
const CANDIDATES: Param = any("vals").unknown().dynamic().null();

pub(crate) const TABLE: &[Builtin] = &[
    Builtin {
        name: "alltrue",
        doc: "Returns true if every element of a list is true. Null elements count as false.",
        params: &[param("list", BOOLS)],
        result: TypeRule::Is(Ty::Bool),
        examples: &[
            r#"alltrue(["true", true])"#,
            "!alltrue([true, false])",
            "alltrue([])",
        ],
        code: Code::Run(all_true),
        ..PURE
    },
    Builtin {
        name: "anytrue",
        doc: "Returns true if at least one element of a list is true. Null elements are ignored.",
        params: &[param("list", BOOLS)],
        result: TypeRule::Is(Ty::Bool),
        examples: &[r#"anytrue([false, "true"])"#, "!anytrue([])"],
        code: Code::Run(any_true),
        ..PURE
    },
    Builtin {
        name: "coalesce",
        doc: "Returns the first argument that is not null or an empty string, converted to the \
            arguments' common type.",
        variadic: Some(CANDIDATES),
        result: TypeRule::By(coalesce_type),
        examples: &[
            r#"coalesce("a", "b") == "a""#,
            r#"coalesce("", null, "b") == "b""#,
            r#"coalesce(null, 1, "a") == "1""#,
        ],
        code: Code::Run(coalesce),
        ..PURE
    },
    Builtin {
        name: "coalescelist",
        doc: "Returns the first argument that is not null or an empty list.",
        variadic: Some(CANDIDATES),
        result: TypeRule::By(coalesce_list_type),
        examples: &[r#"coalescelist([], ["c", "d"]) == ["c", "d"]"#],
        code: Code::Run(coalesce_list),
        ..PURE
    },
    Builtin {
        name: "contains",
        doc: "Returns true if a list, tuple or set contains the given value.",
        params: &[any("list"), any("value")],
        result: TypeRule::Is(Ty::Bool),
        examples: &[
            r#"contains(["a", "b"], "a")"#,
            r#"!contains(["a", "b"], "d")"#,
            r#"!contains([1], "1")"#,
        ],
        code: Code::Run(contains),
        ..PURE
    },
    Builtin {
        name: "element",
        doc: "Returns the list element at an index. An index outside the list wraps around.",
        params: &[any("list").marked(), number("index")],
        result: TypeRule::By(element_type),
        not_null: false,
        examples: &[
            r#"element(["a", "b", "c"], 4) == "b""#,
            r#"element(["a", "b", "c"], -1) == "c""#,
        ],
        code: Code::Run(element),
        ..PURE
    },
    Builtin {
        name: "index",
        doc: "Returns the index of the first element that equals the given value.",
        params: &[any("list"), any("value")],
        result: TypeRule::Is(Ty::Number),
        examples: &[r#"index(["a", "b", "c"], "b") == 1"#],
        code: Code::Run(index),
        ..PURE
    },
    Builtin {
        name: "length",
        doc: "Returns the number of elements in a collection, attributes in an object or characters in a string.",
        params: &[any("value").dynamic().unknown().marked()],
        result: TypeRule::Is(Ty::Number),
        examples: &[
            r#"length(["a", "b"]) == 2"#,
            r#"length({ a = "b" }) == 1"#,
            r#"length("👾🕹️") == 2"#,
        ],
        code: Code::Run(length),
        ..PURE
    },
    Builtin {
        name: "matchkeys",
        doc: "Returns the elements of `values` whose corresponding element of `keys` appears in `searchset`.",
        params: &[
            param("values", ANY_LIST),
            param("keys", ANY_LIST),
            param("searchset", ANY_LIST),
        ],
        result: TypeRule::By(|args| key_type(args).map(|_| args.get(0).ty())),
        examples: &[r#"matchkeys(["i-1", "i-2"], ["west", "east"], ["east"]) == tolist(["i-2"])"#],
        code: Code::Run(match_keys),
        ..PURE
    },
    Builtin {
        name: "one",
        doc: "Returns the only element of a list, set or tuple, or null if it is empty.",
        params: &[any("list")],
        result: TypeRule::By(one_type),
        not_null: false,
        examples: &["one([]) == null", r#"one(["hello"]) == "hello""#],
        code: Code::Run(one),
        ..PURE
    },
];

fn all_true(args: &Args<'_>) -> Result<Value, FuncError> {
    for item in args.get(0).as_items().unwrap_or_default() {
        if !item.is_known() {
            return Ok(Value::unknown(Type::Bool));
        }
        if item.as_bool() != Some(true) {
            return Ok(Value::bool(false));
        }
    }
    Ok(Value::bool(true))
}

fn any_true(args: &Args<'_>) -> Result<Value, FuncError> {
    let items = args.get(0).as_items().unwrap_or_default();
    if items.iter().any(|item| item.as_bool() == Some(true)) {
        return Ok(Value::bool(true));
    }
    Ok(if items.iter().all(Value::is_known) {
        Value::bool(false)
    } else {
        Value::unknown(Type::Bool)
    })
}

fn coalesce_type(args: &Args<'_>) -> Result<Type, FuncError> {
    let types: Vec<Type> = args.rest(0).iter().map(Value::ty).collect();
    if types.is_empty() {
        return Ok(Type::Dynamic);
    }
    unify(&types).ok_or_else(|| FuncError::call("the arguments cannot be converted to a common type"))
}

fn coalesce(args: &Args<'_>) -> Result<Value, FuncError> {
    let ty = coalesce_type(args)?;
    for value in args.rest(0) {
        // The conversion can fail even though the types unify. As in Terraform, the value then counts as null.
        let Ok(value) = convert(value, &ty) else { continue };
        if !value.is_known() {
            return Ok(Value::unknown(ty));
        }
        let empty = value
            .as_str()
            .is_some_and(|text| text.is_empty() && ty == Type::String);
        if !value.is_null() && !empty {
            return Ok(value);
        }
    }
    Err(FuncError::call("every argument is null or an empty string"))
}

/// The common type of the arguments. It is dynamic if their types differ or any argument is unknown.
fn coalesce_list_type(args: &Args<'_>) -> Result<Type, FuncError> {
    check_sequences(args)?;
    let values = args.rest(0);
    let common = values
        .first()
        .filter(|_| values.iter().all(Value::is_known))
        .map(Value::ty);
    Ok(common
        .filter(|ty| values.iter().all(|value| value.ty() == *ty))
        .unwrap_or(Type::Dynamic))
}

/// Checks that the arguments before the first unknown one are lists or tuples.
fn check_sequences(args: &Args<'_>) -> Result<(), FuncError> {
    if args.len() == 0 {
        return Err(FuncError::call("at least one argument is required"));
    }
    for value in args.rest(0).iter().take_while(|value| value.is_known()) {
        if !matches!(
            value.data(),
            Data::List(..) | Data::Tuple(_) | Data::Null(Type::List(_) | Type::Tuple(_))
        ) {
            return Err(FuncError::call("the arguments must be lists or tuples"));
        }
    }
    Ok(())
}

fn coalesce_list(args: &Args<'_>) -> Result<Value, FuncError> {
    check_sequences(args)?;
    match args
        .rest(0)
        .iter()
        .find(|value| !value.is_known() || has_items(value))
    {
        Some(value) if value.is_known() => Ok(value.clone()),
        Some(_) => Ok(Value::dynamic()),
        None => Err(FuncError::call("every argument is null or empty")),
    }
}

fn has_items(value: &Value) -> bool {
    value.as_items().is_some_and(|items| !items.is_empty())
}

fn contains(args: &Args<'_>) -> Result<Value, FuncError> {
    let (list, needle) = (args.get(0), args.get(1));
    let Some(items) = list.as_items() else {
        return Err(FuncError::call("a list, tuple or set is required"));
    };
    if let Some(needle) = needle.as_str()
        && let Some(positions) = list.string_positions()
    {
        return Ok(Value::bool(positions.contains_key(needle)));
    }
    let mut has_unknown = false;
    for item in items {
        match ops::equal(needle, item).as_bool() {
            Some(true) => return Ok(Value::bool(true)),
            Some(false) => {}
            None => has_unknown = true,
        }
    }
    Ok(if has_unknown {
        Value::unknown(Type::Bool)
    } else {
        Value::bool(false)
    })
}

fn element_type(args: &Args<'_>) -> Result<Type, FuncError> {
    let types = match args.get(0).ty() {
        Type::List(element) => return Ok(Type::clone(&element)),
        Type::Tuple(types) => types,
        other => {
            return Err(FuncError::call(format!(
                "a list or tuple is required, not {}",
                other.friendly_name()
            )));
        }
    };
    if !args.get(1).is_known() {
        return Ok(Type::Dynamic);
    }
    Ok(types[wrap_index(args.int(1)?, types.len())?].clone())
}

fn element(args: &Args<'_>) -> Result<Value, FuncError> {
    let list = args.get(0);
    match list.data() {
        Data::List(_, items) | Data::Tuple(items) => {
            let index = wrap_index(args.int(1)?, items.len())?;
            Ok(items[index].clone().with_marks(list.marks()))
        }
        _ => Err(FuncError::call(format!(
            "a list or tuple is required, not {}",
            list.ty().friendly_name()
        ))),
    }
}

fn wrap_index(index: i64, length: usize) -> Result<usize, FuncError> {
    if length == 0 {
        return Err(FuncError::call("the list must not be empty"));
    }
    Ok(index.rem_euclid(length as i64) as usize)
}

fn index(args: &Args<'_>) -> Result<Value, FuncError> {
    let (list, needle) = (args.get(0), args.get(1));
    let (Data::List(_, items) | Data::Tuple(items)) = list.data() else {
        return Err(FuncError::call("a list or tuple is required"));
    };
    if items.is_empty() {
        return Err(FuncError::call("the list must not be empty"));
    }
    let missing = || FuncError::call("the list does not contain the value");
    if let Some(needle) = needle.as_str()
        && let Some(positions) = list.string_positions()
    {
        return Ok(Value::number(*positions.get(needle).ok_or_else(missing)? as u64));
    }
    for (index, item) in items.iter().enumerate() {
        match ops::equal(item, needle).as_bool() {
            Some(true) => return Ok(Value::number(index as u64)),
            Some(false) => {}
            None => return Ok(Value::unknown(Type::Number)),
        }
    }
    Err(missing())
}

fn length(args: &Args<'_>) -> Result<Value, FuncError> {
    let value = args.get(0);
    match value.data() {
        Data::Unknown(Type::Dynamic, _) => Ok(Value::unknown(Type::Number).with_marks(value.marks())),
        Data::String(_) | Data::Unknown(Type::String, _) => {
            Ok(string_length(value).with_marks(value.marks()))
        }
        Data::Bool(_) | Data::Number(_) | Data::Unknown(Type::Bool | Type::Number, _) => Err(
            FuncError::call("a string, collection, tuple or object is required"),
        ),
        _ => Ok(ops::length(value)),
    }
}

fn string_length(value: &Value) -> Value {
    let count = |text: &str| Number::from(text.graphemes(true).count() as u64);
    match value.as_str() {
        Some(text) => Value::number(count(text)),
        None => {
            let prefix = value
                .refinement()
                .and_then(|refinement| refinement.prefix.as_deref())
                .unwrap_or_default();
            let min = Some(Bound {
                value: count(prefix),
                inclusive: true,
            });
            ops::unknown_refined(
                Type::Number,
                Refinement {
                    min,
                    ..Refinement::not_null()
                },
            )
        }
    }
}

fn key_type(args: &Args<'_>) -> Result<Type, FuncError> {
    unify(&[args.get(1).ty(), args.get(2).ty()])
        .ok_or_else(|| FuncError::call("keys and searchset must have the same element type"))
}

fn match_keys(args: &Args<'_>) -> Result<Value, FuncError> {
    let ty = key_type(args)?;
    let (keys, search) = (convert(args.get(1), &ty)?, convert(args.get(2), &ty)?);
    let values = args.get(0);
    let (Data::List(element, items), Some(keys_items), Some(search)) =
        (values.data(), keys.as_items(), search.as_items())
    else {
        return Err(FuncError::call("all arguments must be lists"));
    };
    if items.len() != keys_items.len() {
        return Err(FuncError::call("values and keys must have the same length"));
    }
    if search.is_empty() {
        return Ok(Value::list(element.clone(), Vec::new()));
    }
    if !values.is_wholly_known() || !keys.is_wholly_known() {
        return Ok(Value::unknown(values.ty()));
    }
    let mut matched = Vec::new();
    for (item, key) in items.iter().zip(keys_items) {
        for needle in search {
            match ops::equal(key, needle).as_bool() {
                Some(true) => {
                    matched.push(item.clone());
                    break;
                }
                Some(false) => {}
                // As in Terraform, an unknown comparison discards the earlier matches.
                None => return Ok(Value::list(element.clone(), Vec::new())),
            }
        }
    }
    Ok(Value::list(element.clone(), matched))
}

fn one_type(args: &Args<'_>) -> Result<Type, FuncError> {
    match args.get(0).ty() {
        Type::List(element) | Type::Set(element) => Ok(Type::clone(&element)),
        Type::Tuple(types) if types.is_empty() => Ok(Type::Dynamic),
        Type::Tuple(types) if types.len() == 1 => Ok(types[0].clone()),
        _ => Err(one_argument_error()),
    }
}

fn one_argument_error() -> FuncError {
    FuncError::argument(0, "a list, set or tuple with at most one element is required")
}

fn one(args: &Args<'_>) -> Result<Value, FuncError> {
    let list = args.get(0);
    let ty = one_type(args)?;
    let Some(length) = ops::length(list).as_number().and_then(Number::to_i64) else {
        return Ok(Value::unknown(ty));
    };
    match (length.cmp(&1), list.as_items().and_then(<[Value]>::first)) {
        (Ordering::Less, _) => Ok(Value::null(ty)),
        (Ordering::Equal, Some(only)) => Ok(only.clone()),
        _ => Err(one_argument_error()),
    }
}
