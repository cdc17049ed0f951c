//! Functions on maps and objects: keys, values, lookup, building and merging.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_value::{Data, Dialect, Marks, Type, Value, convert};

use crate::{
    Args, Builtin, Code, FuncError, Ty, TypeRule,
    args::is_dynamic,
    builtin::{PURE, any, param, text},
};

const STRING_LISTS: Ty = Ty::Map(&Ty::List(&Ty::String));

pub(crate) const TABLE: &[Builtin] = &[
    Builtin {
        name: "keys",
        doc: "Returns the keys of a map or the attribute names of an object, sorted in byte order.",
        params: &[any("inputMap").unknown().marked()],
        result: TypeRule::By(keys_type),
        examples: &["keys({ a = 1, c = 2, d = 3 }) == [\"a\", \"c\", \"d\"]"],
        code: Code::Run(keys),
        ..PURE
    },
    Builtin {
        name: "lookup",
        doc: "Returns the value for a key in a map or object, or the default if the key does not exist.",
        params: &[any("inputMap").unknown().marked(), text("key").unknown().marked()],
        variadic: Some(any("default").unknown().dynamic().null().marked()),
        result: TypeRule::By(lookup_type),
        not_null: false,
        examples: &[
            r#"lookup({ a = "ay" }, "a", "what?") == "ay""#,
            r#"lookup({ a = "ay" }, "c", "what?") == "what?""#,
        ],
        code: Code::Run(lookup),
        ..PURE
    },
    Builtin {
        name: "merge",
        doc: "Merges maps or objects. Later arguments override earlier ones, and null arguments are ignored.",
        variadic: Some(any("maps").dynamic().null().marked()),
        result: TypeRule::By(merge_type),
        examples: &[
            r#"merge({ a = "b" }, { a = [2], c = "z" }) == { a = [2], c = "z" }"#,
            "merge() == {}",
        ],
        code: Code::Run(merge),
        ..PURE
    },
    Builtin {
        name: "transpose",
        only: Some(Dialect::Terraform),
        doc: "Swaps the keys and values of a map of lists of strings.",
        params: &[param("values", STRING_LISTS)],
        result: TypeRule::Is(STRING_LISTS),
        examples: &[r#"transpose({ a = ["1", "2"], b = ["2"] })["2"] == tolist(["a", "b"])"#],
        code: Code::Run(transpose),
        ..PURE
    },
    Builtin {
        name: "transpose",
        doc: "Swaps the keys and values of a map of lists of strings. A null element is reported as an \
            invalid argument.",
        only: Some(Dialect::OpenTofu),
        params: &[param("values", STRING_LISTS)],
        result: TypeRule::Is(STRING_LISTS),
        examples: &[r#"transpose({ a = ["1", "2"], b = ["2"] })["2"] == tolist(["a", "b"])"#],
        code: Code::Run(|args| transpose(args).map_err(|error| error.at(0))),
        ..PURE
    },
    Builtin {
        name: "values",
        doc: "Returns the values of a map or object, ordered by key.",
        params: &[any("mapping").marked()],
        result: TypeRule::By(values_type),
        examples: &["values({ a = 3, c = 2, d = 1 }) == [3, 2, 1]"],
        code: Code::Run(values),
        ..PURE
    },
    Builtin {
        name: "zipmap",
        doc: "Builds a map or object from a list of keys and a corresponding list of values.",
        params: &[
            param("keys", Ty::List(&Ty::String)).marked(),
            any("values").marked(),
        ],
        result: TypeRule::By(zipmap_type),
        examples: &[r#"zipmap(["a", "b"], [1, 2]) == { a = 1, b = 2 }"#],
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
        Data::Unknown(Type::Object(object), _) => Value::tuple(
            object
                .attrs()
                .iter()
                .map(|attr| Value::string(&attr.name))
                .collect(),
        ),
        _ => Value::unknown(keys_type(args)?),
    };
    Ok(result.with_marks(input.marks()))
}

fn lookup_type(args: &Args<'_>) -> Result<Type, FuncError> {
    if args.len() > 3 {
        return Err(FuncError::call("two or three arguments are required"));
    }
    let (input, key) = (args.get(0), args.get(1));
    let default = args.rest(2).first();
    match input.ty() {
        Type::Object(object) => {
            let Some(key) = key.as_str() else {
                return Ok(Type::Dynamic);
            };
            match (object.get(key), default) {
                (Some(attr), _) => Ok(attr.ty.clone()),
                (None, Some(default)) => Ok(default.ty()),
                (None, None) => {
                    let message = format!("the object has no attribute {}", args.quote(1, key));
                    Err(FuncError::argument(0, message))
                }
            }
        }
        Type::Map(element) => {
            if default.is_some_and(|default| convert(default, &element).is_err()) {
                return Err(FuncError::argument(
                    2,
                    "the default must be convertible to the map's element type",
                ));
            }
            Ok(Type::clone(&element))
        }
        _ => Err(FuncError::argument(0, "a map or object is required")),
    }
}

fn lookup(args: &Args<'_>) -> Result<Value, FuncError> {
    let (input, key) = (args.get(0), args.get(1));
    let marks = input.marks().union(key.marks());
    // Avoid computing the type of a large object to find one attribute. A map with a default takes the slow path, which
    // checks the default's type.
    let value = match (input.data(), key.as_str()) {
        (Data::Object(attrs), Some(key)) => attrs.get(key),
        (Data::Map(_, entries), Some(key)) if args.len() == 2 => entries.get(key),
        _ => None,
    };
    if let Some(value) = value.filter(|_| args.len() <= 3) {
        return Ok(value.clone().with_marks(marks));
    }
    let ty = lookup_type(args)?;
    let (Some(entries), Some(key)) = (input.as_entries(), key.as_str()) else {
        return Ok(Value::unknown(ty).with_marks(marks));
    };
    match (entries.get(key), args.rest(2).first()) {
        (Some(value), _) => Ok(value.clone().with_marks(marks)),
        (None, Some(default)) => Ok(convert(default, &ty)?.with_marks(marks)),
        (None, None) => Err(FuncError::call(format!(
            "the map has no key {}; add the key or pass a default",
            args.quote(1, key)
        ))),
    }
}

/// The arguments' type if it is the same for all, otherwise an object with all their keys. It is dynamic if the keys
/// are unknown.
fn merge_type(args: &Args<'_>) -> Result<Type, FuncError> {
    let mut attrs: BTreeMap<Arc<str>, Type> = BTreeMap::new();
    let mut keys_known = true;
    let mut common: Option<Type> = None;
    let mut all_same = true;
    for value in args.rest(0) {
        if is_dynamic(value) {
            return Ok(Type::Dynamic);
        }
        let ty = value.ty();
        match (&ty, value.data()) {
            (Type::Object(_) | Type::Map(_), Data::Null(_)) => {}
            (Type::Object(object), _) => {
                attrs.extend(
                    object
                        .attrs()
                        .iter()
                        .map(|attr| (attr.name.clone(), attr.ty.clone())),
                );
            }
            (Type::Map(element), Data::Map(_, entries)) => {
                attrs.extend(entries.keys().map(|key| (key.clone(), Type::clone(element))));
            }
            (Type::Map(_), _) => keys_known = false,
            _ => return Err(not_mergeable(&ty)),
        }
        match &common {
            None => common = Some(ty),
            Some(common) => all_same &= *common == ty,
        }
    }
    Ok(match common {
        None => Type::object::<Arc<str>>([]),
        Some(common) if all_same => common,
        Some(_) if !keys_known => Type::Dynamic,
        Some(_) => Type::object(attrs),
    })
}

fn merge(args: &Args<'_>) -> Result<Value, FuncError> {
    let mut merged: BTreeMap<Arc<str>, Value> = BTreeMap::new();
    let mut marks = Marks::NONE;
    let mut element: Option<&Type> = None;
    let (mut same_map_type, mut saw_untyped_null) = (true, false);
    for value in args.rest(0) {
        saw_untyped_null |= is_dynamic(value);
        match value.data() {
            Data::Map(ty, _) => same_map_type &= *element.get_or_insert(ty) == ty,
            Data::Null(Type::Map(ty)) => same_map_type &= *element.get_or_insert(ty) == &**ty,
            Data::Object(_) | Data::Null(Type::Object(_) | Type::Dynamic) => same_map_type = false,
            // Terraform skips type checks after an untyped null, and then uses each string in a set as its own key.
            Data::Set(_, members)
                if saw_untyped_null && members.iter().all(|member| member.as_str().is_some()) =>
            {
                same_map_type = false;
                marks = marks.union(value.marks());
                let keyed = members
                    .iter()
                    .filter_map(|member| Some((member.as_str()?.clone(), member.clone())));
                merged.extend(keyed);
            }
            // Null and empty sequences add no entries.
            Data::Null(_) | Data::Tuple(_) | Data::List(..) | Data::Set(..)
                if saw_untyped_null && value.as_items().is_none_or(<[Value]>::is_empty) =>
            {
                same_map_type = false;
            }
            _ => return Err(not_mergeable(&value.ty())),
        }
        if let Some(entries) = value.as_entries() {
            marks = marks.union(value.marks());
            merged.extend(entries.iter().map(|(key, value)| (key.clone(), value.clone())));
        }
    }
    Ok(match element.filter(|_| same_map_type) {
        Some(element) => Value::map_of(element.clone(), merged),
        None => Value::object_of(merged),
    }
    .with_marks(marks))
}

fn not_mergeable(ty: &Type) -> FuncError {
    FuncError::call(format!(
        "the arguments must be maps or objects, not {}",
        ty.friendly_name()
    ))
}

fn transpose(args: &Args<'_>) -> Result<Value, FuncError> {
    let input = args.get(0);
    if !input.is_wholly_known() {
        return Ok(Value::unknown(STRING_LISTS.to_type()));
    }
    let mut swapped: BTreeMap<Arc<str>, Vec<Value>> = BTreeMap::new();
    // The keys are visited in order, so each new list is sorted.
    for (key, list) in input.as_entries().into_iter().flatten() {
        let Some(items) = list.as_items() else {
            return Err(FuncError::call(format!(
                "the list for key {} is null",
                args.quote(0, key)
            )));
        };
        for item in items {
            let text = item.as_str().ok_or_else(|| {
                FuncError::call(format!("the list for key {} contains null", args.quote(0, key)))
            })?;
            let key = Value::from(Data::String(key.clone()));
            swapped.entry(text.clone()).or_default().push(key);
        }
    }
    let lists = swapped
        .into_iter()
        .map(|(key, items)| (key, Value::list(Type::String, items)))
        .collect();
    Ok(Value::map_of(Type::list(Type::String), lists))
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

fn zipmap_type(args: &Args<'_>) -> Result<Type, FuncError> {
    let (keys, values) = (args.get(0), args.get(1));
    match values.ty() {
        Type::List(element) => Ok(Type::map(Type::clone(&element))),
        Type::Tuple(types) => {
            let Some(items) = keys.as_items().filter(|_| keys.is_wholly_known()) else {
                return Ok(Type::Dynamic);
            };
            check_same_length(items.len(), types.len())?;
            let mut attrs = Vec::with_capacity(items.len());
            for (index, (key, ty)) in items.iter().zip(types.iter()).enumerate() {
                attrs.push((key_text(index, key)?.clone(), ty.clone()));
            }
            Ok(Type::object(attrs))
        }
        _ => Err(FuncError::call("the values must be a list or tuple")),
    }
}

fn zipmap(args: &Args<'_>) -> Result<Value, FuncError> {
    let (keys, values) = (args.get(0), args.get(1));
    let mut marks = args.shallow_marks();
    let value_items = match values.data() {
        Data::List(_, items) | Data::Tuple(items) => items,
        _ => return Err(FuncError::call("the values must be a list or tuple")),
    };
    let Some(key_items) = keys.as_items().filter(|_| keys.is_wholly_known()) else {
        return Ok(Value::unknown(zipmap_type(args)?).with_marks(marks));
    };
    check_same_length(key_items.len(), value_items.len())?;
    let mut zipped = BTreeMap::new();
    for (index, (key, value)) in key_items.iter().zip(value_items.iter()).enumerate() {
        marks = marks.union(key.marks());
        zipped.insert(key_text(index, key)?.clone(), value.clone());
    }
    Ok(match values.data() {
        Data::List(element, _) => Value::map_of(element.clone(), zipped),
        _ => Value::object_of(zipped),
    }
    .with_marks(marks))
}

fn check_same_length(keys: usize, values: usize) -> Result<(), FuncError> {
    if keys == values {
        return Ok(());
    }
    Err(FuncError::call(format!(
        "keys and values must have the same length, but have lengths {keys} and {values}"
    )))
}

fn key_text(index: usize, key: &Value) -> Result<&Arc<str>, FuncError> {
    key.as_str()
        .ok_or_else(|| FuncError::call(format!("the key at index {index} is null")))
}
