//! Functions on sets, and the product of sets or lists.

use ashlar_value::{Data, Refinement, Type, Value, convert, ops, unify};

use crate::{
    Args, Builtin, Code, FuncError, Ty, TypeRule,
    args::ELEMENT_BYTES,
    builtin::{PURE, Param, any, param},
    support::shape::{self, Shape},
};

pub(crate) const TABLE: &[Builtin] = &[
    Builtin {
        name: "setintersection",
        doc: "Keeps only the elements that every argument contains.",
        params: &[set("first_set")],
        variadic: Some(set("other_sets")),
        result: TypeRule::By(set_type),
        examples: &["setintersection([22, 80, 443], [443, 8443]) == toset([443])"],
        code: Code::Run(intersection),
        ..PURE
    },
    Builtin {
        name: "setproduct",
        doc: "Returns the Cartesian product of lists or sets, with each combination as a tuple.",
        variadic: Some(any("sets").allow_unknown().allow_marked()),
        result: TypeRule::Is(Ty::Any),
        examples: &[
            r#"setproduct(["tcp", "udp"], [53, 853])[1] == ["tcp", 853]"#,
            r#"length(setproduct(["tcp"], [])) == 0"#,
        ],
        code: Code::Run(product),
        ..PURE
    },
    Builtin {
        name: "setsubtract",
        doc: "Removes the members of `b` from `a`.",
        params: &[set("a"), set("b")],
        result: TypeRule::By(set_type),
        examples: &["setsubtract([22, 80, 443], [22, 23]) == toset([80, 443])"],
        code: Code::Run(subtraction),
        ..PURE
    },
    Builtin {
        name: "setunion",
        doc: "Collects the elements of every argument into one set.",
        params: &[set("first_set")],
        variadic: Some(set("other_sets")),
        result: TypeRule::By(set_type),
        examples: &["setunion([22, 443], [80, 443]) == toset([22, 80, 443])"],
        code: Code::Run(union),
        ..PURE
    },
];

const fn set(name: &'static str) -> Param {
    param(name, Ty::Set(&Ty::Any)).allow_dynamic()
}

/// The result type of a set operation, which is dynamic unless every argument is a set.
fn set_type(args: &Args<'_>) -> Result<Type, FuncError> {
    // `toset([])` fits any element type.
    let is_neutral = |set: &Value| matches!(set.data(), Data::Set(Type::Dynamic, items) if items.is_empty());
    let elements: Option<Vec<Type>> = args
        .rest(0)
        .iter()
        .filter(|set| !is_neutral(set))
        .map(|set| match Shape::of(set) {
            Shape::Set(element) => Some(element.clone()),
            _ => None,
        })
        .collect();

    match elements.as_deref() {
        None => Ok(Type::Dynamic),
        Some([]) => Ok(Type::set(Type::Dynamic)),
        Some(types) => unify(types).map(Type::set).ok_or_else(|| {
            FuncError::call("no single type can hold the members of all these sets; convert them first")
        }),
    }
}

/// Converts the arguments to one set type, and builds a set of the members that `select` returns for these operands.
/// The result is unknown if an operand does not satisfy `is_ready`.
fn combine(
    args: &Args<'_>,
    is_ready: fn(&Value) -> bool,
    select: impl FnOnce(&[Value]) -> Vec<Value>,
) -> Result<Value, FuncError> {
    let ty = set_type(args)?;
    let mut common: Option<Type> = None;
    let mut operands = Vec::with_capacity(args.len());
    for index in 0..args.len() {
        let operand = args.convert(index, &ty)?;
        let element = match Shape::of(&operand) {
            Shape::Set(element) if is_ready(&operand) => element,
            _ => return Ok(Value::unknown(ty)),
        };
        if *common.get_or_insert_with(|| element.clone()) != *element {
            return Err(FuncError::call(
                "the common element type of the sets is not known yet",
            ));
        }
        operands.push(operand);
    }
    Ok(Value::set(common.unwrap_or(Type::Dynamic), select(&operands)))
}

fn members(sets: &[Value]) -> impl Iterator<Item = &Value> {
    sets.iter().filter_map(Value::as_items).flatten()
}

fn union(args: &Args<'_>) -> Result<Value, FuncError> {
    combine(args, Value::is_known, |sets| members(sets).cloned().collect())
}

fn intersection(args: &Args<'_>) -> Result<Value, FuncError> {
    filter_first(args, |member, others| {
        others.iter().all(|set| contains(set, member))
    })
}

fn subtraction(args: &Args<'_>) -> Result<Value, FuncError> {
    filter_first(args, |member, others| {
        !others.iter().any(|set| contains(set, member))
    })
}

fn contains(set: &Value, member: &Value) -> bool {
    ops::has_element(set, member).is_ok_and(|found| found.as_bool() == Some(true))
}

/// Selects members of the first set. `keep` receives each member and the other sets.
fn filter_first(args: &Args<'_>, keep: impl Fn(&Value, &[Value]) -> bool) -> Result<Value, FuncError> {
    combine(args, Value::is_wholly_known, |sets| {
        let (first, others) = sets.split_at(1);
        members(first)
            .filter(|member| keep(member, others))
            .cloned()
            .collect()
    })
}

fn product(args: &Args<'_>) -> Result<Value, FuncError> {
    let factors = args.rest(0);
    if factors.len() < 2 {
        return Err(FuncError::call("a product needs two or more collections"));
    }

    let types: Vec<Type> = factors
        .iter()
        .enumerate()
        .map(|(index, factor)| component_type(factor).map_err(|message| FuncError::argument(index, message)))
        .collect::<Result<_, _>>()?;

    // A *factor* is one argument, and its *axis* is the list of its converted elements. The axes end at the first
    // factor of unknown length.
    let axes: Vec<Vec<Value>> = factors
        .iter()
        .take_while(|factor| !shape::is_opaque(factor))
        .filter_map(Value::as_items)
        .zip(&types)
        .map(|(items, ty)| items.iter().map(|item| convert(item, ty)).collect())
        .collect::<Result<_, _>>()?;
    let is_known = axes.len() == factors.len();

    let row = Type::tuple(types);
    let unordered = factors
        .iter()
        .any(|factor| matches!(Shape::of(factor), Shape::Set(_)));
    let result = if is_known {
        let rows = combinations(args, &axes)?;
        if unordered {
            Value::set(row, rows)
        } else {
            Value::list(row, rows)
        }
    } else {
        let ty = if unordered {
            Type::set(row)
        } else {
            Type::list(row)
        };
        unknown_product(ty, factors)
    };
    Ok(result.with_marks(args.shallow_marks()))
}

/// The type that the elements of one argument of `setproduct` have in the resulting tuples.
fn component_type(factor: &Value) -> Result<Type, &'static str> {
    match (Shape::of(factor), shape::items(factor)) {
        (Shape::List(element) | Shape::Set(element), _) => Ok(element.clone()),
        (_, Some(items)) => {
            shape::common_type(items.iter()).ok_or("the elements cannot be converted to a common type")
        }
        (_, None) => Err("expected a list, set or tuple"),
    }
}

/// Builds a tuple for each combination. Read in mixed radix, a row's number gives its position on each axis.
///
/// For example, axes of the lengths 2 and 3 yield six rows. Row 5 is `1 * 3 + 2`, so it has element 1 of the first axis
/// and element 2 of the second.
fn combinations(args: &Args<'_>, axes: &[Vec<Value>]) -> Result<Vec<Value>, FuncError> {
    let rows = axes.iter().map(Vec::len).fold(1, usize::saturating_mul);
    let bytes = rows.saturating_mul(ELEMENT_BYTES * (axes.len() + 1));
    if isize::try_from(bytes).is_err() {
        return Err(FuncError::call("the product would have too many elements"));
    }
    args.reserve(bytes)?;

    let combination = |row: usize| {
        let mut stride = rows;
        let components = axes.iter().map(|axis| {
            stride /= axis.len();
            axis[row / stride % axis.len()].clone()
        });
        Value::tuple(components.collect())
    };
    Ok((0..rows).map(combination).collect())
}

/// Returns the unknown result of `setproduct`. As in Terraform, it has bounds on its length only if the product is
/// known to be small.
fn unknown_product(ty: Type, factors: &[Value]) -> Value {
    const MAX_FACTOR_LENGTH: u64 = 1024;
    const MAX_PRODUCT_LENGTH: u64 = 2048;

    let length_max = factors.iter().try_fold(1, |rows: u64, factor| {
        let bound = match factor.ty() {
            Type::Tuple(types) => types.len() as u64,
            _ => ops::range(factor).length_max?,
        };
        let is_small = bound <= MAX_FACTOR_LENGTH && rows * bound <= MAX_PRODUCT_LENGTH;
        is_small.then(|| rows * bound)
    });
    let Some(rows) = length_max else {
        return Value::unknown(ty);
    };

    let refinement = Refinement {
        length_min: Some(rows.min(1)),
        length_max,
        ..Refinement::not_null()
    };
    ops::unknown_refined(ty, refinement)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::EmptyContext;
    use ashlar_value::Marks;

    #[test]
    fn result_type_ignores_only_known_empty_untyped_sets() {
        let empty = |element| Value::set(element, Vec::new());
        let unknown = |element| Value::unknown(Type::set(element));
        for (sets, expected) in [
            ([empty(Type::Number), Value::dynamic()], Type::Dynamic),
            (
                [empty(Type::Dynamic), empty(Type::Dynamic)],
                Type::set(Type::Dynamic),
            ),
            (
                [empty(Type::Dynamic), unknown(Type::Number)],
                Type::set(Type::Number),
            ),
            (
                [empty(Type::String), unknown(Type::Number)],
                Type::set(Type::String),
            ),
            (
                [unknown(Type::Dynamic), empty(Type::list(Type::Bool))],
                Type::set(Type::Dynamic),
            ),
        ] {
            let args = Args::new(&sets, &[Marks::NONE; 2], &EmptyContext);
            assert_eq!(set_type(&args), Ok(expected));
        }
    }

    #[test]
    fn sets_need_a_common_element_type() {
        for (items, message) in [
            (
                [Value::bool(true), Value::number(1)],
                "no single type can hold the members of all these sets; convert them first",
            ),
            (
                [Value::null(Type::Dynamic), Value::tuple(vec![Value::bool(true)])],
                "the common element type of the sets is not known yet",
            ),
        ] {
            let sets = items.map(|item| Value::set(item.ty(), vec![item]));
            let args = Args::new(&sets, &[Marks::NONE; 2], &EmptyContext);
            assert_eq!(union(&args), Err(FuncError::call(message)));
            assert_eq!(intersection(&args), Err(FuncError::call(message)));
        }
    }
}
