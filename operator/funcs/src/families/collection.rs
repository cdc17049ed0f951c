//! Functions that inspect a collection or select one value, such as `length`, `contains` and `coalesce`.

use ashlar_value::{Bound, Data, Number, Refinement, Type, Value, convert, ops};
use unicode_segmentation::UnicodeSegmentation;

use crate::{
    Args, Builtin, Code, FuncError, Ty, TypeRule,
    builtin::{PURE, Param, any, number, param},
    support::shape::{self, Shape},
};

const BOOLS: Ty = Ty::List(&Ty::Bool);
const ANY_LIST: Ty = Ty::List(&Ty::Any);

/// The variadic parameter of `coalesce` and `coalescelist`.
const CANDIDATES: Param = any("vals").allow_unknown().allow_dynamic().allow_null();

pub(crate) const TABLE: &[Builtin] = &[
    Builtin {
        name: "alltrue",
        doc: "Returns true if every element of a list is true. Null elements count as false.",
        params: &[param("list", BOOLS)],
        result: TypeRule::Is(Ty::Bool),
        examples: &[
            r#"alltrue([2 > 1, "true"])"#,
            "!alltrue([2 > 1, null])",
            "alltrue([for port in [] : port > 0])",
        ],
        code: Code::Run(all_true),
        ..PURE
    },
    Builtin {
        name: "anytrue",
        doc: "Returns true if at least one element of a list is true. Null elements are ignored.",
        params: &[param("list", BOOLS)],
        result: TypeRule::Is(Ty::Bool),
        examples: &[
            "anytrue([for port in [22, 443] : port < 100])",
            "!anytrue([null, 1 > 2])",
        ],
        code: Code::Run(any_true),
        ..PURE
    },
    Builtin {
        name: "coalesce",
        doc: "Picks the earliest argument other than null and `\"\"`, converted to the arguments' common \
              type.",
        variadic: Some(CANDIDATES),
        result: TypeRule::Is(Ty::Any),
        examples: &[
            r#"coalesce("", null, "gp3", "io2") == "gp3""#,
            r#"coalesce(null, 8080, "auto") == "8080""#,
        ],
        code: Code::Run(coalesce),
        ..PURE
    },
    Builtin {
        name: "coalescelist",
        doc: "Picks the earliest list or tuple that has elements, skipping nulls.",
        variadic: Some(CANDIDATES),
        result: TypeRule::By(coalesce_list_type),
        examples: &[r#"coalescelist([], ["default"], ["spare"]) == ["default"]"#],
        code: Code::Run(coalesce_list),
        ..PURE
    },
    Builtin {
        name: "contains",
        doc: "Tests for an element equal to `value`, without converting types. Works on lists, tuples and \
              sets.",
        params: &[any("list"), any("value").allow_null()],
        result: TypeRule::Is(Ty::Bool),
        examples: &[
            r#"contains(["tcp", "udp"], "udp")"#,
            r#"!contains(["tcp", "udp"], "icmp")"#,
            r#"!contains([443], "443")"#,
        ],
        code: Code::Run(contains),
        ..PURE
    },
    Builtin {
        name: "element",
        doc: "Returns the list element at an index. An index outside the list wraps around.",
        params: &[any("list").allow_marked(), number("index")],
        result: TypeRule::By(|args| Ok(element(args)?.ty())),
        not_null: false,
        examples: &[
            r#"element(["blue", "green"], 6) == "blue""#,
            r#"element(["blue", "green"], -1) == "green""#,
        ],
        code: Code::Run(element),
        ..PURE
    },
    Builtin {
        name: "index",
        doc: "Returns the index of the first element that equals the given value.",
        params: &[any("list"), any("value")],
        result: TypeRule::Is(Ty::Number),
        examples: &[r#"index(["low", "medium", "high"], "high") == 2"#],
        code: Code::Run(index),
        ..PURE
    },
    Builtin {
        name: "length",
        doc: "Counts a collection's elements, an object's attributes or a string's characters.",
        params: &[any("value").allow_dynamic().allow_unknown().allow_marked()],
        result: TypeRule::Is(Ty::Number),
        examples: &[
            "length([22, 80, 443]) == 3",
            "length({ cpu = 4 }) == 1",
            r#"length("Oslo 🇳🇴") == 6"#,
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
        result: TypeRule::By(|args| Ok(match_keys(args)?.ty())),
        examples: &[r#"matchkeys([53, 80, 123], ["udp", "tcp", "udp"], ["udp"]) == tolist([53, 123])"#],
        code: Code::Run(match_keys),
        ..PURE
    },
    Builtin {
        name: "one",
        doc: "Unwraps a list, set or tuple that holds a single element. No elements yield null, and \
              several are an error.",
        params: &[any("list")],
        result: TypeRule::By(|args| Ok(one(args)?.ty())),
        not_null: false,
        examples: &["one([5432]) == 5432", r#"one(compact([""])) == null"#],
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

fn coalesce(args: &Args<'_>) -> Result<Value, FuncError> {
    let ty = shape::common_type(args.rest(0))
        .ok_or_else(|| FuncError::call("the arguments cannot be converted to a common type"))?;

    for value in args.rest(0) {
        let Ok(value) = convert(value, &ty) else { continue };
        match value.data() {
            Data::Null(_) => {}
            Data::String(text) if text.is_empty() && ty == Type::String => {}
            Data::Unknown(..) => return Ok(Value::unknown(ty)),
            _ => return Ok(value),
        }
    }
    Err(FuncError::call("every argument is null or an empty string"))
}

/// The common type of the arguments. It is dynamic if their types differ or any argument is unknown.
fn coalesce_list_type(args: &Args<'_>) -> Result<Type, FuncError> {
    check_sequences(args)?;

    let values = args.rest(0);
    if !values.iter().all(Value::is_known) {
        return Ok(Type::Dynamic);
    }
    match values.first().map(Value::ty) {
        Some(ty) if values.iter().all(|value| value.ty() == ty) => Ok(ty),
        _ => Ok(Type::Dynamic),
    }
}

/// Checks that the arguments before the first unknown one are lists or tuples.
fn check_sequences(args: &Args<'_>) -> Result<(), FuncError> {
    if args.len() == 0 {
        return Err(FuncError::call(
            "the call has no arguments; pass one or more lists",
        ));
    }

    for value in args.rest(0).iter().take_while(|value| value.is_known()) {
        if !matches!(
            value.data(),
            Data::List(..) | Data::Tuple(_) | Data::Null(Type::List(_) | Type::Tuple(_))
        ) {
            return Err(FuncError::call("expected a list or tuple for every argument"));
        }
    }
    Ok(())
}

fn coalesce_list(args: &Args<'_>) -> Result<Value, FuncError> {
    check_sequences(args)?;
    let mut candidates = args.rest(0).iter();
    match candidates.find(|value| !value.is_known() || has_items(value)) {
        Some(value) if value.is_known() => Ok(value.clone()),
        Some(_) => Ok(Value::dynamic()),
        None => Err(FuncError::call("every argument is null or empty")),
    }
}

fn has_items(value: &Value) -> bool {
    value.as_items().is_some_and(|items| !items.is_empty())
}

/// An element that equals the value being searched for, or may turn out to equal it.
#[derive(PartialEq)]
enum Match {
    /// The element at this index is equal to the value.
    At(usize),
    /// The comparison depends on an unknown value.
    Undecided,
}

/// Compares `needle` with each element, and yields a [`Match`] for those that are or may be equal, in order. The matches
/// after the first certain one may be omitted.
fn search(collection: &Value, needle: &Value) -> impl Iterator<Item = Match> {
    // A large collection of strings has an index, which makes the scan unnecessary.
    let (indexed, unindexed) = if let Some(text) = needle.as_str()
        && let Some(positions) = collection.string_positions()
    {
        (positions.get(text).copied(), &[][..])
    } else {
        (None, collection.as_items().unwrap_or_default())
    };

    let scanned = unindexed.iter().enumerate().filter_map(|(position, item)| {
        match ops::equal(needle, item).as_bool() {
            Some(equal) => equal.then_some(Match::At(position)),
            None => Some(Match::Undecided),
        }
    });
    indexed.map(Match::At).into_iter().chain(scanned)
}

fn contains(args: &Args<'_>) -> Result<Value, FuncError> {
    if args.get(0).as_items().is_none() {
        return Err(FuncError::call("a list, tuple or set is required"));
    }

    let mut matches = search(args.get(0), args.get(1));
    Ok(match matches.next() {
        None => Value::bool(false),
        Some(Match::Undecided) if matches.all(|later| later == Match::Undecided) => {
            Value::unknown(Type::Bool)
        }
        Some(_) => Value::bool(true),
    })
}

fn element(args: &Args<'_>) -> Result<Value, FuncError> {
    let list = args.get(0);
    let items = if args.get(1).is_known() {
        shape::items(list)
    } else {
        None
    };

    match (Shape::of(list), items) {
        (Shape::List(_) | Shape::Tuple, Some(items)) => {
            let Some(position) = args.int(1)?.checked_rem_euclid(items.len() as i64) else {
                return Err(FuncError::call("the list must not be empty"));
            };
            Ok(items[position as usize].clone().with_marks(list.marks()))
        }
        (Shape::List(element), None) => Ok(Value::unknown(element.clone())),
        (Shape::Tuple, None) => Ok(Value::dynamic()),
        _ => Err(FuncError::call(format!(
            "a list or tuple is required, not {}",
            list.ty().friendly_name()
        ))),
    }
}

fn index(args: &Args<'_>) -> Result<Value, FuncError> {
    let list = args.get(0);
    if !Shape::of(list).is_sequence() {
        return Err(FuncError::call("a list or tuple is required"));
    }

    match search(list, args.get(1)).next() {
        Some(Match::At(position)) => Ok(Value::number(position)),
        Some(Match::Undecided) => Ok(Value::unknown(Type::Number)),
        None if has_items(list) => Err(FuncError::call("the list does not contain the value")),
        None => Err(FuncError::call("the list must not be empty")),
    }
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
    if let Some(text) = value.as_str() {
        return Value::number(count(text));
    }

    let prefix = value.refinement().and_then(|known| known.prefix.as_deref());
    let min = Some(Bound {
        value: count(prefix.unwrap_or_default()),
        inclusive: true,
    });
    let refinement = Refinement {
        min,
        ..Refinement::not_null()
    };
    ops::unknown_refined(Type::Number, refinement)
}

fn match_keys(args: &Args<'_>) -> Result<Value, FuncError> {
    let key_type = shape::common_type(args.rest(1)).ok_or_else(|| {
        FuncError::call("searchset cannot be compared with keys; convert both to lists of one type")
    })?;

    let list = args.get(0);
    let Data::List(element, values) = list.data() else {
        return Ok(Value::unknown(list.ty()));
    };
    if !args.rest(1).iter().all(Value::is_known) {
        return Ok(Value::unknown(list.ty()));
    }

    let keys = convert(args.get(1), &key_type)?;
    let wanted = convert(args.get(2), &key_type)?;
    let keys = keys
        .as_items()
        .filter(|keys| keys.len() == values.len())
        .ok_or_else(|| FuncError::call("values and keys must have the same length"))?;

    if has_items(&wanted) && !values.iter().chain(keys).all(Value::is_wholly_known) {
        return Ok(Value::unknown(list.ty()));
    }

    let mut selected = Vec::new();
    for (key, value) in keys.iter().zip(values.iter()) {
        match search(&wanted, key).next() {
            Some(Match::At(_)) => selected.push(value.clone()),
            // As in Terraform, one undecided search makes the result empty rather than unknown.
            Some(Match::Undecided) => return Ok(Value::list(element.clone(), Vec::new())),
            None => {}
        }
    }
    Ok(Value::list(element.clone(), selected))
}

fn one(args: &Args<'_>) -> Result<Value, FuncError> {
    match (shape::items(args.get(0)).as_deref(), Shape::of(args.get(0))) {
        (Some([only]), _) => Ok(only.clone()),
        (Some([]), Shape::List(element) | Shape::Set(element)) => Ok(Value::null(element.clone())),
        (Some([]), _) => Ok(Value::null(Type::Dynamic)),
        (None, Shape::List(element) | Shape::Set(element)) => Ok(Value::unknown(element.clone())),
        _ => Err(FuncError::argument(
            0,
            "a list, set or tuple with at most one element is required",
        )),
    }
}
