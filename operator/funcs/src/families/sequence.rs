//! Functions that transform lists and tuples, such as `concat`, `slice` and `flatten`.

use std::collections::HashSet;

use ashlar_value::{Data, Marks, Number, Type, Value, ops};

use crate::{
    Args, Builtin, Code, FuncError, Ty, TypeRule,
    args::is_dynamic,
    builtin::{PURE, any, number, param},
    support::shape::{self, Shape},
};

const ANY_LIST: Ty = Ty::List(&Ty::Any);
const STRINGS: Ty = Ty::List(&Ty::String);

pub(crate) const TABLE: &[Builtin] = &[
    Builtin {
        name: "chunklist",
        doc: "Splits a list into lists of the given size. The last one can be shorter.",
        params: &[
            param("list", ANY_LIST).allow_marked(),
            number("size").allow_marked(),
        ],
        result: TypeRule::By(|args| Ok(Type::list(args.get(0).ty()))),
        examples: &[
            "chunklist([22, 53, 80, 443], 3)[1] == tolist([443])",
            "length(chunklist([22, 53, 80], 0)) == 1",
        ],
        code: Code::Run(chunk_list),
        ..PURE
    },
    Builtin {
        name: "compact",
        doc: "Removes null and empty strings from a list.",
        params: &[param("list", STRINGS)],
        result: TypeRule::Is(STRINGS),
        examples: &[r#"compact([null, "--quiet", ""]) == tolist(["--quiet"])"#],
        code: Code::Run(compact),
        ..PURE
    },
    Builtin {
        name: "concat",
        doc: "Concatenates lists or tuples.",
        variadic: Some(any("seqs").allow_marked()),
        result: TypeRule::By(|args| Ok(concat(args)?.ty())),
        examples: &[r#"concat(["sleep"], [], [30]) == ["sleep", 30]"#],
        code: Code::Run(concat),
        ..PURE
    },
    Builtin {
        name: "distinct",
        doc: "Removes duplicates from a list, keeping the first occurrence.",
        params: &[param("list", ANY_LIST)],
        result: TypeRule::By(|args| Ok(args.get(0).ty())),
        examples: &["distinct([443, 80, 443]) == tolist([443, 80])"],
        code: Code::Run(distinct),
        ..PURE
    },
    Builtin {
        name: "flatten",
        doc: "Recursively replaces nested lists, sets and tuples with their elements.",
        params: &[any("list").allow_marked()],
        result: TypeRule::Is(Ty::Any),
        examples: &["flatten([22, [80, [443, 8443]]]) == [22, 80, 443, 8443]"],
        code: Code::Run(flatten),
        ..PURE
    },
    Builtin {
        name: "reverse",
        doc: "Reverses the order of elements.",
        params: &[any("list").allow_marked()],
        result: TypeRule::By(reverse_type),
        examples: &[r#"reverse(["build", "test", "ship"]) == ["ship", "test", "build"]"#],
        code: Code::Run(reverse),
        ..PURE
    },
    Builtin {
        name: "slice",
        doc: "Returns the elements from a start index up to, but not including, an end index.",
        params: &[
            any("list").allow_marked(),
            number("start_index"),
            number("end_index"),
        ],
        result: TypeRule::By(|args| Ok(slice(args)?.ty())),
        examples: &["slice([22, 53, 80, 443, 8443], 2, 4) == [80, 443]"],
        code: Code::Run(slice),
        ..PURE
    },
];

fn chunk_list(args: &Args<'_>) -> Result<Value, FuncError> {
    let list = args.get(0);
    let marks = args.shallow_marks();
    let size = usize::try_from(args.int(1)?).map_err(|_| FuncError::call("the size must not be negative"))?;
    let Data::List(element, items) = list.data() else {
        return Err(FuncError::argument(0, "a list is required"));
    };

    let size = if size == 0 { items.len().max(1) } else { size };
    let chunks = items
        .chunks(size)
        .map(|chunk| Value::list(element.clone(), chunk.to_vec()))
        .collect();
    Ok(Value::list(list.ty(), chunks).with_marks(marks))
}

fn compact(args: &Args<'_>) -> Result<Value, FuncError> {
    let list = args.get(0);
    if !list.is_wholly_known() {
        return Ok(Value::unknown(STRINGS.to_type()));
    }

    let items = list.as_items().unwrap_or_default().iter();
    let non_empty = items
        .filter(|item| item.as_str().is_some_and(|text| !text.is_empty()))
        .cloned()
        .collect();
    Ok(Value::list(Type::String, non_empty))
}

fn concat(args: &Args<'_>) -> Result<Value, FuncError> {
    let values = args.rest(0);
    if values.is_empty() {
        return Err(FuncError::call(
            "the call has no arguments; pass one or more lists",
        ));
    }

    // Lists with a common type give a list. Any other sequences give a tuple.
    let only_lists = values
        .iter()
        .all(|value| matches!(Shape::of(value), Shape::List(_)));
    let list_type = if only_lists {
        shape::common_type(values)
    } else {
        None
    };
    if let Some(ty) = &list_type
        && !values.iter().all(Value::is_known)
    {
        return Ok(Value::unknown(ty.clone()));
    }

    let mut length = 0_usize;
    for (index, value) in values.iter().enumerate() {
        if !Shape::of(value).is_sequence() {
            let message = format!("expected a list or tuple, found {}", value.ty().friendly_name());
            return Err(FuncError::argument(index, message));
        }
        length = length.saturating_add(match value.data() {
            Data::Unknown(Type::Tuple(types), _) => types.len(),
            Data::Unknown(..) => return Ok(Value::dynamic()),
            _ => value.as_items().map_or(0, <[_]>::len),
        });
    }

    // Every argument can be the same large list, so the result can need far more memory than the arguments do. Its size
    // is therefore charged to the memory limit before it is allocated.
    args.reserve(length.saturating_mul(size_of::<Value>()))?;
    let mut joined = Vec::with_capacity(length);
    for (index, value) in values.iter().enumerate() {
        let converted = list_type.as_ref().map(|ty| args.convert(index, ty)).transpose()?;
        let items = shape::items(converted.as_ref().unwrap_or(value));
        joined.extend_from_slice(&items.unwrap_or_default());
    }

    let result = match list_type.as_ref().and_then(Type::element) {
        Some(element) => Value::list(element.clone(), joined),
        None => Value::tuple(joined),
    };
    Ok(result.with_marks(args.shallow_marks()))
}

fn distinct(args: &Args<'_>) -> Result<Value, FuncError> {
    let list = args.get(0);
    let (element, items) = match list.data() {
        Data::List(element, items) if list.is_wholly_known() => (element, items),
        _ => return Ok(Value::unknown(list.ty())),
    };

    let mut unique: Vec<Value> = Vec::new();
    let mut seen_strings = HashSet::new();
    for item in items.iter() {
        let is_new = match item.as_str() {
            Some(text) => seen_strings.insert(text),
            None => {
                args.check_time(std::time::Duration::ZERO)?;
                !unique
                    .iter()
                    .any(|earlier| ops::equal(earlier, item).as_bool() == Some(true))
            }
        };
        if is_new {
            unique.push(item.clone());
        }
    }
    Ok(Value::list(element.clone(), unique))
}

fn flatten(args: &Args<'_>) -> Result<Value, FuncError> {
    let root = args.get(0);
    let mut stack = match root.as_entries() {
        // A map or object is normally an error. Terraform skips that check if the argument contains unknown values, and
        // then flattens the values of its entries.
        Some(entries) if !root.is_wholly_known() => entries.values().rev().collect(),
        _ if root.as_items().is_some() => vec![root],
        _ => return Err(FuncError::call("expected a list, set or tuple")),
    };

    let mut leaves = Vec::new();
    let mut marks = root.marks();
    while let Some(node) = stack.pop() {
        match node.as_items() {
            Some(children) if !shape::is_opaque(node) => {
                marks = marks.union(node.marks());
                stack.extend(children.iter().rev());
            }
            _ => leaves.push(node.clone()),
        }
    }

    // If a leaf could still turn out to be a sequence, even the length of the result is unknown. An *opaque* leaf is a
    // list, set or tuple that is unknown or has an unknown length.
    if !root.is_wholly_known() {
        let expandable = leaves.iter().filter(|leaf| {
            shape::is_opaque(leaf) || (is_dynamic(leaf) && !leaf.is_known() && leaf.marks().is_empty())
        });
        if let Some(leaf_marks) = expandable.map(Value::marks).reduce(Marks::union) {
            return Ok(Value::dynamic().with_marks(marks.union(leaf_marks)));
        }
    }
    Ok(Value::tuple(leaves).with_marks(marks))
}

fn reverse_type(args: &Args<'_>) -> Result<Type, FuncError> {
    match args.get(0).ty() {
        Type::Tuple(types) => Ok(Type::tuple(types.iter().rev().cloned())),
        Type::List(element) | Type::Set(element) => Ok(Type::list(Type::clone(&element))),
        other => Err(FuncError::argument(
            0,
            format!("a list or tuple is required, not {}", other.friendly_name()),
        )),
    }
}

fn reverse(args: &Args<'_>) -> Result<Value, FuncError> {
    let list = args.get(0);
    let reversed = |items: &[Value]| items.iter().rev().cloned().collect();
    let result = match list.data() {
        Data::Tuple(items) => Value::tuple(reversed(items)),
        Data::List(element, items) | Data::Set(element, items) => {
            Value::list(element.clone(), reversed(items))
        }
        _ => Value::unknown(reverse_type(args)?),
    };
    Ok(result.with_marks(list.marks()))
}

fn slice(args: &Args<'_>) -> Result<Value, FuncError> {
    let list = args.get(0);
    let element = match Shape::of(list) {
        Shape::List(element) => Ok(Some(element.clone())),
        Shape::Tuple => Ok(None),
        Shape::Set(_) => Err("sets are unordered and cannot be sliced; convert the set with tolist first"),
        _ => Err("a list or tuple is required"),
    }
    .map_err(|message| FuncError::argument(0, message))?;

    let limit = ops::length(list)
        .as_number()
        .and_then(Number::to_i64)
        .unwrap_or(i64::MAX);
    let bound = |index, name| {
        let problem = match args.int_if_known(index).map_err(|error| error.at(index))? {
            Some(..0) => "must not be negative",
            Some(position) if position > limit => "is past the last element",
            position => return Ok(position.map(|position| position as usize)),
        };
        Err(FuncError::argument(index, format!("the {name} index {problem}")))
    };

    let start = bound(1, "start")?;
    let end = bound(2, "end")?;
    let range = start.zip(end);
    if range.is_some_and(|(start, end)| end < start) {
        return Err(FuncError::argument(1, "the slice ends before it starts"));
    }

    let result = match (range, shape::items(list)) {
        (Some((start, end)), Some(items)) => {
            let selected = items[start..end].to_vec();
            match element {
                Some(element) => Value::list(element, selected),
                None => Value::tuple(selected),
            }
        }
        _ => Value::unknown(element.map_or(Type::Dynamic, Type::list)),
    };
    Ok(result.with_marks(list.marks()))
}
