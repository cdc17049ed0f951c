//! Functions on maps and objects: keys, values, lookup, building and merging.

use std::collections::BTreeMap;

use ashlar_value::{Data, Dialect, Marks, Type, Value, convert, ops};

use crate::{
    Args, Builtin, Code, FuncError, Ty, TypeRule,
    args::is_dynamic,
    builtin::{PURE, any, param, text},
    support::shape::{self, Shape},
};

const STRING_LISTS: Ty = Ty::Map(&Ty::List(&Ty::String));

pub(crate) const TABLE: &[Builtin] = &[
    Builtin {
        name: "keys",
        doc: "Returns the keys of a map or the attribute names of an object, sorted in byte order.",
        params: &[any("inputMap").allow_unknown().allow_marked()],
        result: TypeRule::By(keys_type),
        examples: &[r#"keys({ memory = 16, cpu = 4 }) == ["cpu", "memory"]"#],
        code: Code::Run(keys),
        ..PURE
    },
    Builtin {
        name: "lookup",
        doc: "Returns the value for a key in a map or object, or the default if the key does not exist.",
        params: &[
            any("inputMap").allow_unknown().allow_marked(),
            text("key").allow_unknown().allow_marked(),
        ],
        variadic: Some(
            any("default")
                .allow_unknown()
                .allow_dynamic()
                .allow_null()
                .allow_marked(),
        ),
        result: TypeRule::Is(Ty::Any),
        not_null: false,
        examples: &[
            r#"lookup({ prod = 5 }, "prod", 1) == 5"#,
            r#"lookup({ prod = 5 }, "test", 1) == 1"#,
        ],
        code: Code::Run(lookup),
        ..PURE
    },
    Builtin {
        name: "merge",
        doc: "Merges maps or objects. Later arguments override earlier ones, and null arguments are ignored.",
        variadic: Some(any("maps").allow_dynamic().allow_null().allow_marked()),
        result: TypeRule::By(merge_type),
        examples: &[r#"merge({ cpu = 1, disk = "ssd" }, null, { cpu = 8 }) == { cpu = 8, disk = "ssd" }"#],
        code: Code::Run(merge),
        ..PURE
    },
    Builtin {
        name: "transpose",
        only: Some(Dialect::Terraform),
        doc: "Inverts a one-to-many map: each listed string becomes a key for the keys that listed it.",
        params: &[param("values", STRING_LISTS)],
        result: TypeRule::Is(STRING_LISTS),
        examples: &[r#"transpose({ ops = ["kim"], dev = ["kim", "raj"] })["kim"] == tolist(["dev", "ops"])"#],
        code: Code::Run(transpose),
        ..PURE
    },
    Builtin {
        name: "transpose",
        doc: "Inverts a one-to-many map: each listed string becomes a key for the keys that listed it. A \
              null element is reported as an invalid argument.",
        only: Some(Dialect::OpenTofu),
        params: &[param("values", STRING_LISTS)],
        result: TypeRule::Is(STRING_LISTS),
        examples: &[r#"transpose({ ops = ["kim"], dev = ["kim", "raj"] })["kim"] == tolist(["dev", "ops"])"#],
        code: Code::Run(|args| transpose(args).map_err(|error| error.at(0))),
        ..PURE
    },
    Builtin {
        name: "values",
        doc: "Returns the values of a map or object, ordered by key.",
        params: &[any("mapping").allow_marked()],
        result: TypeRule::By(values_type),
        examples: &["values({ memory = 16, cpu = 4 }) == [4, 16]"],
        code: Code::Run(values),
        ..PURE
    },
    Builtin {
        name: "zipmap",
        doc: "Pairs keys with values by position. The result is a map if `values` is a list, and an object \
              if it is a tuple.",
        params: &[
            param("keys", Ty::List(&Ty::String)).allow_marked(),
            any("values").allow_marked(),
        ],
        result: TypeRule::By(|args| Ok(zipmap(args)?.ty())),
        examples: &[r#"zipmap(["ssh", "dns"], [22, 53]) == { dns = 53, ssh = 22 }"#],
        code: Code::Run(zipmap),
        ..PURE
    },
];

fn keys_type(args: &Args<'_>) -> Result<Type, FuncError> {
    match args.get(0).ty() {
        Type::Map(_) => Ok(Type::list(Type::String)),
        Type::Object(object) => Ok(Type::tuple(object.attrs().iter().map(|_| Type::String))),
        _ => Err(FuncError::argument(0, "a map or object is required")),
    }
}

fn keys(args: &Args<'_>) -> Result<Value, FuncError> {
    let input = args.get(0);
    let result = match input.data() {
        Data::Map(_, entries) => {
            Value::list(Type::String, entries.keys().map(Value::shared_string).collect())
        }
        Data::Object(attrs) => Value::tuple(attrs.keys().map(Value::shared_string).collect()),
        Data::Unknown(Type::Object(object), _) => {
            let names = object.attrs().iter().map(|attr| Value::string(&attr.name));
            Value::tuple(names.collect())
        }
        _ => Value::unknown(keys_type(args)?),
    };
    Ok(result.with_marks(input.marks()))
}

fn lookup(args: &Args<'_>) -> Result<Value, FuncError> {
    let collection = args.get(0);
    let key = args.get(1);
    let shape = Shape::of(collection);

    let default = match (args.rest(2), shape) {
        ([_, _, ..], _) => Err(FuncError::call("two or three arguments are required")),
        ([default], Shape::Map(element)) => convert(default, element)
            .map(Some)
            .map_err(|_| FuncError::argument(2, "the default must be convertible to the map's element type")),
        (rest, Shape::Map(_) | Shape::Object) => Ok(rest.first().cloned()),
        _ => Err(FuncError::argument(0, "a map or object is required")),
    }?;

    let selected = match (collection.data(), key.as_str(), shape) {
        (Data::Map(_, entries) | Data::Object(entries), Some(key), _) => {
            entries.get(key).cloned().or(default)
        }
        (Data::Unknown(Type::Object(object), _), Some(key), _) => object
            .get(key)
            .map(|attr| attr.ty.clone())
            .or_else(|| default.as_ref().map(Value::ty))
            .map(Value::unknown),
        (_, _, Shape::Map(element)) => Some(Value::unknown(element.clone())),
        _ => Some(Value::dynamic()),
    };

    let Some(value) = selected else {
        let key = args.quote(1, args.text(1)?);
        return Err(match shape {
            Shape::Object => FuncError::argument(
                0,
                format!("{key} is not among the attributes; add it or pass a default"),
            ),
            _ => FuncError::call(format!("the map has no key {key}; add the key or pass a default")),
        });
    };
    Ok(value.with_marks(collection.marks().union(key.marks())))
}

fn not_mergeable(value: &Value) -> FuncError {
    FuncError::call(format!(
        "expected a map or object, found {}",
        value.ty().friendly_name()
    ))
}

/// Checks that the arguments of `merge` are maps or objects, but stops at the first one that has no known type, such as
/// a plain `null`. Returns the unchecked arguments, starting with that one.
fn unchecked_merge_arguments(values: &[Value]) -> Result<&[Value], FuncError> {
    let mappings = values
        .iter()
        .take_while(|value| Shape::of(value).is_mapping())
        .count();
    match &values[mappings..] {
        [other, ..] if !is_dynamic(other) => Err(not_mergeable(other)),
        rest => Ok(rest),
    }
}

fn merge_type(args: &Args<'_>) -> Result<Type, FuncError> {
    let values = args.rest(0);
    if !unchecked_merge_arguments(values)?.is_empty() {
        return Ok(Type::Dynamic);
    }

    // The types are compared one at a time. Many arguments can share one large object, so a list of all their types
    // could use far more memory than the values do.
    let mut types = values.iter().map(Value::ty);
    if let Some(first) = types.next()
        && types.all(|ty| ty == first)
    {
        return Ok(first);
    }

    let mut attributes = BTreeMap::new();
    for value in values.iter().filter(|value| !value.is_null()) {
        match (value.data(), &value.ty()) {
            (Data::Map(element, entries), _) => {
                attributes.extend(entries.keys().map(|key| (key.clone(), element.clone())))
            }
            (_, Type::Object(object)) => {
                let attrs = object.attrs().iter();
                attributes.extend(attrs.map(|attr| (attr.name.clone(), attr.ty.clone())));
            }
            _ => return Ok(Type::Dynamic),
        }
    }
    Ok(Type::object(attributes))
}

fn merge(args: &Args<'_>) -> Result<Value, FuncError> {
    let values = args.rest(0);
    unchecked_merge_arguments(values)?;

    let mut merged = BTreeMap::new();
    for value in values {
        match value.data() {
            Data::Map(_, entries) | Data::Object(entries) if merged.is_empty() => {
                merged = BTreeMap::clone(entries)
            }
            Data::Bool(_) | Data::Number(_) | Data::String(_) => return Err(not_mergeable(value)),
            // After an untyped null, Terraform accepts any collection whose keys are all strings.
            _ => {
                for (key, item) in ops::elements(value) {
                    merged.insert(key.as_str().ok_or_else(|| not_mergeable(value))?.clone(), item);
                }
            }
        }
    }

    let mut shapes = values.iter().map(Shape::of);
    let result = match shapes.next() {
        Some(first @ Shape::Map(element)) if shapes.all(|shape| shape == first) => {
            Value::map_of(element.clone(), merged)
        }
        _ => Value::object_of(merged),
    };

    let sources = values
        .iter()
        .filter(|value| matches!(value.data(), Data::Map(..) | Data::Object(_) | Data::Set(..)));
    Ok(result.with_marks(sources.map(Value::marks).fold(Marks::NONE, Marks::union)))
}

fn transpose(args: &Args<'_>) -> Result<Value, FuncError> {
    let map = args.get(0);
    let entries = match map.as_entries() {
        Some(entries) if map.is_wholly_known() => entries,
        _ => return Ok(Value::unknown(STRING_LISTS.to_type())),
    };

    let mut pairs = Vec::new();
    for (key, list) in entries {
        let error = |problem| FuncError::call(format!("the list for key {} {problem}", args.quote(0, key)));
        for item in list.as_items().ok_or_else(|| error("is null"))? {
            pairs.push((item.as_str().ok_or_else(|| error("contains null"))?, key));
        }
    }

    pairs.sort_unstable();
    let groups = pairs.chunk_by(|a, b| a.0 == b.0).map(|group| {
        let keys = group.iter().map(|(_, key)| Value::shared_string(key));
        (group[0].0.clone(), Value::list(Type::String, keys.collect()))
    });
    Ok(Value::map_of(Type::list(Type::String), groups.collect()))
}

fn values_type(args: &Args<'_>) -> Result<Type, FuncError> {
    match args.get(0).ty() {
        Type::Map(element) => Ok(Type::list(Type::clone(&element))),
        Type::Object(object) => Ok(Type::tuple(object.attrs().iter().map(|attr| attr.ty.clone()))),
        _ => Err(FuncError::call("a map or object is required")),
    }
}

fn values(args: &Args<'_>) -> Result<Value, FuncError> {
    let input = args.get(0);
    let result = match input.data() {
        Data::Map(element, entries) => Value::list(element.clone(), entries.values().cloned().collect()),
        Data::Object(attrs) => Value::tuple(attrs.values().cloned().collect()),
        _ => Value::unknown(values_type(args)?),
    };
    Ok(result.with_marks(input.marks()))
}

fn zipmap(args: &Args<'_>) -> Result<Value, FuncError> {
    let element = match Shape::of(args.get(1)) {
        Shape::List(element) => Some(element.clone()),
        Shape::Tuple => None,
        _ => return Err(FuncError::call("expected the values as a list or tuple")),
    };

    let keys = if args.get(0).is_wholly_known() {
        args.get(0).as_items()
    } else {
        None
    };
    let (Some(keys), Some(values)) = (keys, shape::items(args.get(1))) else {
        return Ok(Value::unknown(element.map_or(Type::Dynamic, Type::map)).with_marks(args.shallow_marks()));
    };

    if keys.len() != values.len() {
        return Err(FuncError::call(format!(
            "keys and values must have the same length, but have lengths {} and {}",
            keys.len(),
            values.len()
        )));
    }
    if let Some(index) = keys.iter().position(Value::is_null) {
        return Err(FuncError::call(format!("the key at index {index} is null")));
    }

    let entries = keys
        .iter()
        .filter_map(Value::as_str)
        .cloned()
        .zip(values.iter().cloned())
        .collect();
    let result = match element {
        Some(element) => Value::map_of(element, entries),
        None => Value::object_of(entries),
    };
    Ok(result.with_marks(args.shallow_marks().union(args.get(0).marks_deep())))
}
