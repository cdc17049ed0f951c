//! OpenTofu's `assume…` functions, which state a fact about a value, such as its length.
//!
//! While the value is unknown, the fact is attached to it as a *refinement*, which other expressions can use. Once the
//! value is known, the function fails if the fact is false.
//!
//! Behavior reference: the documentation and tests of OpenTofu 1.13, but no recorded results of running it.

use ashlar_value::{Data, Dialect, Mark, Refinement, Value, ops};

use crate::{
    Args, Builtin, Code, FuncError, Param, Ty, TypeRule,
    builtin::{PURE, number, param, text},
};

const ASSUMPTION: Builtin = Builtin {
    only: Some(Dialect::OpenTofu),
    result: TypeRule::By(|args| Ok(args.get(0).ty())),
    not_null: false,
    ..PURE
};
const LIST: Param = subject("value", Ty::List(&Ty::Any));
const MAP: Param = subject("value", Ty::Map(&Ty::Any));
const SET: Param = subject("value", Ty::Set(&Ty::Any));
const MIN: Param = number("min_length");
const MAX: Param = number("max_length");

/// The parameter that an assumption is about.
const fn subject(name: &'static str, ty: Ty) -> Param {
    param(name, ty).allow_null().allow_unknown().allow_dynamic()
}

pub(crate) const TABLE: &[Builtin] = &[
    Builtin {
        name: "assumeequal",
        doc: "Returns `expected_value`, even while `actual_value` is unknown, and fails once they are known \
              to differ. Only `expected_value` determines the result's type and sensitivity.",
        params: &[
            subject("actual_value", Ty::Any).allow_marked(),
            subject("expected_value", Ty::Any).allow_marked(),
        ],
        examples: &[
            r#"assumeequal("8080", 8080) == 8080"#,
            "!can(assumeequal(80, 443))",
        ],
        code: Code::Run(assume_equal),
        ..ASSUMPTION
    },
    Builtin {
        name: "assumelistlength",
        doc: "Fails if the list's length is outside the inclusive bounds. While the list is unknown, \
              comparisons of its length can use them.",
        params: &[LIST, MIN, MAX],
        examples: &["length(assumelistlength([80, 443], 1, 2)) == 2"],
        code: Code::Run(|args| assume_length(args, Some(1), Some(2))),
        ..ASSUMPTION
    },
    Builtin {
        name: "assumelistlengthmax",
        doc: "Like `assumelistlength`, with only an upper bound.",
        params: &[LIST, MAX],
        examples: &["length(assumelistlengthmax([80, 443], 5)) == 2"],
        code: Code::Run(|args| assume_length(args, None, Some(1))),
        ..ASSUMPTION
    },
    Builtin {
        name: "assumelistlengthmin",
        doc: "Like `assumelistlength`, with only a lower bound.",
        params: &[LIST, MIN],
        examples: &["length(assumelistlengthmin([80, 443], 1)) == 2"],
        code: Code::Run(|args| assume_length(args, Some(1), None)),
        ..ASSUMPTION
    },
    Builtin {
        name: "assumemaplength",
        doc: "Fails if the map's length is outside the inclusive bounds. While the map is unknown, \
              comparisons of its length can use them.",
        params: &[MAP, MIN, MAX],
        examples: &["length(assumemaplength({ a = 1, b = 2 }, 1, 2)) == 2"],
        code: Code::Run(|args| assume_length(args, Some(1), Some(2))),
        ..ASSUMPTION
    },
    Builtin {
        name: "assumemaplengthmax",
        doc: "Like `assumemaplength`, with only an upper bound.",
        params: &[MAP, MAX],
        examples: &["length(assumemaplengthmax({ a = 1, b = 2 }, 5)) == 2"],
        code: Code::Run(|args| assume_length(args, None, Some(1))),
        ..ASSUMPTION
    },
    Builtin {
        name: "assumemaplengthmin",
        doc: "Like `assumemaplength`, with only a lower bound.",
        params: &[MAP, MIN],
        examples: &["length(assumemaplengthmin({ a = 1, b = 2 }, 1)) == 2"],
        code: Code::Run(|args| assume_length(args, Some(1), None)),
        ..ASSUMPTION
    },
    Builtin {
        name: "assumenotnull",
        doc: "Fails if the value is null. While it is unknown, comparisons with null have known results, \
              provided that its type is known.",
        params: &[subject("value", Ty::Any)],
        examples: &["assumenotnull(3) == 3", "!can(assumenotnull(tostring(null)))"],
        not_null: true,
        code: Code::Run(assume_not_null),
        ..ASSUMPTION
    },
    Builtin {
        name: "assumesetlength",
        doc: "Fails if the set's length is outside the inclusive bounds. While the set is unknown, \
              comparisons of its length can use them.",
        params: &[SET, MIN, MAX],
        examples: &["length(assumesetlength([80, 80, 443], 1, 2)) == 2"],
        code: Code::Run(|args| assume_length(args, Some(1), Some(2))),
        ..ASSUMPTION
    },
    Builtin {
        name: "assumesetlengthmax",
        doc: "Like `assumesetlength`, with only an upper bound.",
        params: &[SET, MAX],
        examples: &["length(assumesetlengthmax([80, 80, 443], 5)) == 2"],
        code: Code::Run(|args| assume_length(args, None, Some(1))),
        ..ASSUMPTION
    },
    Builtin {
        name: "assumesetlengthmin",
        doc: "Like `assumesetlength`, with only a lower bound.",
        params: &[SET, MIN],
        examples: &["length(assumesetlengthmin([80, 80, 443], 1)) == 2"],
        code: Code::Run(|args| assume_length(args, Some(1), None)),
        ..ASSUMPTION
    },
    Builtin {
        name: "assumestringprefix",
        doc: "Fails unless the string is null or starts with `prefix`. While it is unknown, `startswith` \
              and comparisons can use the prefix.",
        params: &[subject("value", Ty::String), text("prefix")],
        examples: &[r#"assumestringprefix("db-7", "db-") == "db-7""#],
        code: Code::Run(assume_prefix),
        ..ASSUMPTION
    },
];

fn assume_equal(args: &Args<'_>) -> Result<Value, FuncError> {
    let expected = args.get(1);
    // The conversion's error is replaced, because its message could quote the keys of a sensitive expected value.
    let converted = args.convert(0, &expected.ty());
    let (actual, marks) = converted
        .map_err(|_| violation("it cannot be converted to the type of expected_value"))?
        .unmark_deep();
    let (unmarked_expected, _) = expected.clone().unmark_deep();
    if ops::equal(&actual, &unmarked_expected).as_bool() == Some(false) {
        return Err(violation("the two values differ"));
    }

    let marks = marks.without(Mark::Sensitive).without(Mark::Ephemeral);
    Ok(expected.clone().with_marks(marks))
}

/// Rejects null. An unknown value is returned unchanged. The caller then refines it as not null, because the function's
/// table entry sets [`Builtin::not_null`].
fn assume_not_null(args: &Args<'_>) -> Result<Value, FuncError> {
    match args.get(0) {
        value if value.is_null() => Err(violation("the value is null")),
        value => Ok(value.clone()),
    }
}

fn assume_prefix(args: &Args<'_>) -> Result<Value, FuncError> {
    let value = args.get(0);
    let prefix = args.text(1)?;

    let refinement = Refinement {
        prefix: Some(ops::safe_prefix(prefix).into()),
        ..Refinement::default()
    };
    match ops::refine(value.clone(), &refinement) {
        Ok(refined) if refined.as_str().is_none_or(|text| text.starts_with(prefix)) => Ok(refined),
        _ => Err(violation("the string does not start with the prefix")),
    }
}

/// Assumes bounds on the length of a collection. `min_index` and `max_index` are the positions of the arguments that
/// hold the bounds.
fn assume_length(
    args: &Args<'_>,
    min_index: Option<usize>,
    max_index: Option<usize>,
) -> Result<Value, FuncError> {
    let bound = |index: usize| -> Result<u64, FuncError> {
        let length = args.int(index).map_err(|error| error.at(index))?;
        u64::try_from(length).map_err(|_| FuncError::argument(index, "a length cannot be negative"))
    };

    let refinement = Refinement {
        length_min: min_index.map(bound).transpose()?,
        length_max: max_index.map(bound).transpose()?,
        ..Refinement::default()
    };
    let min = refinement.length_min.unwrap_or(0);
    let max = refinement.length_max.unwrap_or(u64::MAX);
    if min > max {
        return Err(FuncError::argument(1, "min_length cannot exceed max_length"));
    }

    let value = args.get(0);
    let (shortest, longest) = match value.data() {
        // Unknown members can turn out to be duplicates.
        Data::Set(_, items) if !value.is_wholly_known() => (1, items.len()),
        Data::List(_, items) | Data::Set(_, items) => (items.len(), items.len()),
        Data::Map(_, entries) => (entries.len(), entries.len()),
        _ => (0, usize::MAX),
    };
    let can_fit = min <= longest as u64 && max >= shortest as u64;
    match ops::refine(value.clone(), &refinement) {
        Ok(refined) if can_fit => Ok(refined),
        _ => Err(violation("the length is out of bounds")),
    }
}

fn violation(reason: &str) -> FuncError {
    FuncError::argument(0, format!("{reason}; correct the value or the assumption"))
}
