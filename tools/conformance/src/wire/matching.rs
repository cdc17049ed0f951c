//! Compares a value with a recorded tagged value.

use std::cmp::Ordering;

use anyhow::{Context, anyhow, bail};
use ashlar_value::{Bound, Data, Number, Refinement, Type, Value, json};
use serde_json::Value as Json;

use super::input::{items, number, pair, refinement};

/// Whether `got` matches the record `want`. `ty` is the type constraint at this position.
pub(super) fn matches(want: &Json, ty: &Type, got: &Value) -> anyhow::Result<bool> {
    let object = want
        .as_object()
        .ok_or_else(|| anyhow!("{want} is not a tagged value"))?;
    let (tag, content) = object
        .iter()
        .find(|(tag, _)| *tag != "prec")
        .ok_or_else(|| anyhow!("{want} has no tag"))?;
    Ok(match (tag.as_str(), got.data()) {
        ("any", _) => got.ty() == *ty,
        ("null", Data::Null(value_type)) => value_type == ty,
        ("unknown", Data::Unknown(value_type, actual)) => {
            value_type == ty
                && same_refinement(
                    &refinement(content)?,
                    &actual.as_deref().cloned().unwrap_or_default(),
                )
        }
        ("bool", Data::Bool(flag)) => content.as_bool() == Some(*flag),
        ("str", Data::String(text)) => content.as_str() == Some(&**text),
        ("str_rep", Data::String(text)) => {
            let (part, count) = pair(content)?;
            let count = usize::try_from(count.as_u64().context("expected a count")?)?;
            part.as_str().context("expected a string")?.repeat(count) == **text
        }
        ("num", Data::Number(got)) => {
            let want = number(
                content.as_str().context("expected a number as a string")?,
                object.get("prec").and_then(Json::as_u64),
            )?;
            want.compare(got) == Ordering::Equal
                && (want.precision() == got.precision() || got.is_infinite())
                && want.is_negative_zero() == got.is_negative_zero()
        }
        ("list", Data::List(element, got)) | ("set", Data::Set(element, got)) => {
            let want = items(content)?;
            element_type_matches(ty, element, want.is_empty())
                && all_match(want.iter().map(|want| (want, element_of(ty, element))), got)?
        }
        ("tuple", Data::Tuple(got)) => match ty {
            Type::Tuple(types) => {
                types.len() == got.len() && all_match(items(content)?.iter().zip(types.iter()), got)?
            }
            _ => false,
        },
        ("map", Data::Map(element, got)) => {
            let want = content.as_object().context("expected a map")?;
            let mut same = want.len() == got.len() && element_type_matches(ty, element, want.is_empty());
            for (key, want) in want {
                same = same
                    && got
                        .get(key.as_str())
                        .map_or(Ok(false), |got| matches(want, element_of(ty, element), got))?;
            }
            same
        }
        ("object", Data::Object(got)) => {
            let Type::Object(attrs) = ty else { return Ok(false) };
            let want = content.as_object().context("expected an object")?;
            let mut same = want.len() == got.len() && attrs.attrs().len() == got.len();
            for (name, want) in want {
                same = same
                    && match (attrs.get(name), got.get(name.as_str())) {
                        (Some(attr), Some(got)) => matches(want, &attr.ty, got)?,
                        _ => false,
                    };
            }
            same
        }
        ("typed", _) => {
            let (value_type, inner) = pair(content)?;
            // In Ashlar, the type of a value never has optional attributes. go-cty fails to remove some of them.
            let value_type = json::type_from_json(value_type)
                .map_err(|error| anyhow!("{value_type}: {error}"))?
                .without_optional();
            value_type == got.ty() && matches(inner, &value_type, got)?
        }
        (
            "null" | "unknown" | "bool" | "str" | "num" | "list" | "set" | "tuple" | "map" | "object"
            | "str_rep",
            _,
        ) => false,
        _ => bail!("unknown result tag {tag:?}"),
    })
}

/// If the element type is dynamic, the record states the type of each element.
fn element_of<'t>(ty: &'t Type, element: &'t Type) -> &'t Type {
    ty.element().unwrap_or(element)
}

/// Checks the element type. In a non-empty collection, the elements determine its dynamic parts.
fn element_type_matches(ty: &Type, element: &Type, empty: bool) -> bool {
    ty.element()
        .is_some_and(|want| want == element || (want.has_dynamic() && !empty))
}

fn all_match<'t>(
    want: impl ExactSizeIterator<Item = (&'t Json, &'t Type)>,
    got: &[Value],
) -> anyhow::Result<bool> {
    if want.len() != got.len() {
        return Ok(false);
    }
    for ((want, ty), got) in want.zip(got) {
        if !matches(want, ty, got)? {
            return Ok(false);
        }
    }
    Ok(true)
}

fn same_refinement(want: &Refinement, got: &Refinement) -> bool {
    let same_number = |a: &Number, b: &Number| a.compare(b) == Ordering::Equal;
    let same_bound = |a: &Option<Bound>, b: &Option<Bound>| match (a, b) {
        (Some(a), Some(b)) => same_number(&a.value, &b.value) && a.inclusive == b.inclusive,
        (None, None) => true,
        _ => false,
    };
    let length = |length: Option<u64>| length.unwrap_or(0);
    want.not_null == got.not_null
        && want.prefix.as_deref().unwrap_or_default() == got.prefix.as_deref().unwrap_or_default()
        && same_bound(&want.min, &got.min)
        && same_bound(&want.max, &got.max)
        && length(want.length_min) == length(got.length_min)
        && want.length_max == got.length_max
}
