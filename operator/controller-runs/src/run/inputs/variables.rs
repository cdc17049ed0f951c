//! Parses variable values according to the root module's declarations.
//!
//! A value from a Secret is marked sensitive whatever its declaration says, and errors never quote it.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_config::{Files, Input, InputValue, Module, Origin, parse_values_file};
use ashlar_controller_model::{
    settings::{
        inputs::RunInputs,
        variables::{Precedence, RawValue, RawValues, Syntax, decode_output},
    },
    sources::bundle::Bundle,
};
use ashlar_diag::{Diag, Diags, Sources};
use ashlar_plan::Plan;
use ashlar_runner::{load_module, with_evaluation_limits};
use ashlar_value::{Data, Dialect, Marks, Value, convert::convert, json};

pub type ParsedValues = BTreeMap<Arc<str>, Input>;

/// Parses the values from the spec and from the variable files of the source.
pub fn parse(
    configuration: &Files,
    dialect: Dialect,
    values: &RawValues,
    tfvars: Files,
) -> Result<ParsedValues, Diags> {
    let (parsed, diags) = parse_valid(configuration, dialect, values, tfvars);
    if diags.has_errors() {
        Err(diags)
    } else {
        Ok(parsed)
    }
}

/// Parses the values of the plan's ephemeral variables. A plan stores only their names, in `given_again`.
pub(in crate::run) fn ephemeral(
    plan: &Plan,
    values: &RawValues,
    tfvars: Files,
) -> Result<ParsedValues, Diags> {
    if plan.given_again.is_empty() {
        return Ok(BTreeMap::new());
    }
    let mut parsed = parse(&plan.config, plan.options.dialect, values, tfvars)?;
    parsed.retain(|name, _| plan.given_again.contains(name));
    Ok(parsed)
}

/// The values that `spec.variableFiles` gives the plan's ephemeral variables, as text to hash.
pub(in crate::run) fn listed_ephemeral(plan: &Plan, bundle: &Bundle) -> BTreeMap<Arc<str>, String> {
    if bundle.variable_files.is_empty() {
        return BTreeMap::new();
    }

    let values = ephemeral(plan, &RawValues::new(), bundle.listed_tfvars()).unwrap_or_default();
    let texts = values.into_iter().filter_map(|(name, input)| match input.value {
        InputValue::Value(value, _) => Some((name, ashlar_eval::source_text(&value))),
        InputValue::Text(_) => None,
    });
    texts.collect()
}

/// Like [`ephemeral`], but tolerates inputs that no longer exist: a missing or invalid value becomes unknown. A destroy
/// can then still succeed, provided that no provider needs the value.
pub(in crate::run) fn remaining_ephemeral(plan: &Plan, values: &RawValues, tfvars: Files) -> ParsedValues {
    let (mut parsed, _) = parse_valid(&plan.config, plan.options.dialect, values, tfvars);
    plan.given_again
        .iter()
        .map(|name| (name.clone(), parsed.remove(name).unwrap_or_else(unknown)))
        .collect()
}

/// The current values of an earlier plan's variables, as far as the spec still provides them. A destroy prefers these
/// to the planned values, because a token, for example, may have been rotated since that plan.
pub(in crate::run) fn available(plan: &Plan, inputs: &RunInputs, tfvars: Files) -> ParsedValues {
    let parse = |tfvars| parse_valid(&plan.config, plan.options.dialect, &inputs.variables, tfvars);
    let (spec_values, _) = parse(Files::new());
    let (mut parsed, _) = parse(tfvars);

    // Keep a value only if the spec itself sets it. If the spec's value is unavailable, one of lower precedence, such as
    // that of a variable file, must not take its place.
    parsed.retain(|name, input| {
        // The variable's type may have changed since the earlier plan.
        let fits = match (&input.value, plan.variables.get(name)) {
            (InputValue::Value(value, _), Some(stored)) => convert(value, &stored.ty()).is_ok(),
            (_, stored) => stored.is_some(),
        };
        fits && spec_values.contains_key(name) && !inputs.may_lack_variable(name)
    });
    parsed
}

/// The placeholder for a value that is unavailable.
pub(in crate::run) fn unknown() -> Input {
    Input {
        value: InputValue::Value(Value::dynamic(), None),
        origin: Origin::Shared,
    }
}

/// Whether [`remaining_ephemeral`] found no value.
pub(in crate::run) fn is_unavailable(input: &Input) -> bool {
    matches!(&input.value, InputValue::Value(value, _) if !value.is_wholly_known())
}

/// Returns the valid values, and an error for each invalid one. Errors in the configuration itself are ignored, because
/// the caller reports them when it loads the configuration.
fn parse_valid(
    configuration: &Files,
    dialect: Dialect,
    values: &RawValues,
    tfvars: Files,
) -> (ParsedValues, Diags) {
    let no_values = ParsedValues::new();
    let mut sources = Sources::new();
    let (tree, _, _) = load_module(configuration, dialect, &no_values, &mut (), &mut sources);

    // A later value replaces an earlier one.
    let files = raw_files(tfvars);
    let mut ordered: Vec<_> = values
        .iter()
        .chain(files.iter().map(|file| (&file.location, file)))
        .collect();
    ordered.sort_by_key(|(_, raw)| raw.precedence);

    let mut parsed = BTreeMap::new();
    let mut diags = Diags::new();
    with_evaluation_limits(|| {
        for (name, raw) in ordered {
            match parse_one(name, raw, tree.root()) {
                Ok(values) => {
                    parsed.extend(values.into_iter().map(|(name, value)| (name, input(value, raw))))
                }
                Err(problem) => diags.push(Diag::error(
                    "Invalid value for input variable",
                    format!("The value in {} {problem}.", raw.location),
                )),
            }
        }
    });
    (parsed, diags)
}

/// Converts variable files to unparsed values, whose precedence is their order.
fn raw_files(tfvars: Files) -> Vec<RawValue> {
    tfvars
        .into_iter()
        .enumerate()
        .map(|(index, (name, text))| RawValue {
            text: text.to_string(),
            syntax: if name.ends_with(".json") {
                Syntax::JsonObject
            } else {
                Syntax::Tfvars
            },
            sensitive: false,
            is_from_secret: false,
            location: name.to_string(),
            precedence: Precedence::File(index),
            is_selected: false,
        })
        .collect()
}

/// Turns a parsed value into an input for the engine, with the sensitivity and the origin of `raw`.
fn input(mut value: Value, raw: &RawValue) -> Input {
    if raw.sensitive {
        value = value.with_marks(Marks::SENSITIVE);
    }
    let origin = match raw.precedence {
        _ if raw.is_selected => Origin::File(format!("The {}", raw.location).into()),
        Precedence::Environment | Precedence::VariablesFrom(_) => Origin::Shared,
        Precedence::File(_) => Origin::File(raw.location.as_str().into()),
        Precedence::Variables => Origin::Direct,
    };
    Input {
        value: InputValue::Value(value, None),
        origin,
    }
}

/// What is wrong with a value, as the end of the sentence "The value in LOCATION ...". The variants hold only summaries
/// and positions, which never quote the value.
#[derive(Debug, thiserror::Error)]
enum Problem {
    #[error(
        "is not a constant HCL expression ({0}). Write a list as [\"a\", \"b\"] and a map as {{ a = 1 }}"
    )]
    Expression(String),
    #[error("contains more than one expression")]
    SeveralExpressions,
    #[error("is not valid tfvars syntax at line {line}: {summary}")]
    Tfvars { line: String, summary: String },
    #[error("is not valid JSON{0}")]
    Json(String),
    #[error("must be a JSON object with one property per variable")]
    NotAnObject,
    #[error("is not valid UTF-8. Store binary data as base64 text")]
    Binary,
}

type Values = BTreeMap<Arc<str>, Value>;

/// Parses the value of the variable `name`, or a file with the values of several variables.
fn parse_one(name: &str, raw: &RawValue, module: &Module) -> Result<Values, Problem> {
    let text = raw.text.as_str();
    let mut sources = Sources::new();
    let not_expression = |diag: Diag| Problem::Expression(diag.summary.into_owned());

    let value = match (raw.syntax, module.variables.get(name)) {
        (Syntax::Text, Some(variable)) => {
            first_error(variable.parse_text(text, &mut sources)).map_err(not_expression)?
        }
        (Syntax::Text, None) => Value::string(text),
        (Syntax::Binary, Some(_)) => return Err(Problem::Binary),
        (Syntax::Binary, None) => return Ok(Values::new()),
        (Syntax::Expression, _) => {
            // Parse the expression as a tfvars file with one assignment. The text must not add further assignments.
            let mut values =
                parse_tfvars(&format!("value = (\n{text}\n)\n"), &mut sources).map_err(not_expression)?;
            match values.remove("value") {
                Some(value) if values.is_empty() => value,
                _ => return Err(Problem::SeveralExpressions),
            }
        }
        (Syntax::Json, _) => parse_json(text)?,
        (Syntax::Typed | Syntax::Unknown, _) => {
            decode_output(raw.syntax, text).ok_or(Problem::Json(String::new()))?
        }
        (Syntax::Tfvars, _) => {
            return parse_tfvars(text, &mut sources).map_err(|diag| {
                let position = diag.subject.and_then(|span| sources.resolve(span));
                Problem::Tfvars {
                    line: position.map_or(1, |position| position.start.line).to_string(),
                    summary: diag.summary.into_owned(),
                }
            });
        }
        (Syntax::JsonObject, _) => {
            return match parse_json(text)?.data() {
                Data::Object(members) => Ok(members
                    .iter()
                    .map(|(name, value)| (Arc::from(&**name), value.clone()))
                    .collect()),
                _ => Err(Problem::NotAnObject),
            };
        }
    };
    Ok([(name.into(), value)].into())
}

fn parse_json(text: &str) -> Result<Value, Problem> {
    json::decode_implied(text.as_bytes()).map_err(|_| {
        Problem::Json(match serde_json::from_str::<serde::de::IgnoredAny>(text) {
            _ if text.starts_with('\u{feff}') => ", because it starts with a byte order mark".to_owned(),
            Err(error) => format!(" at line {}, column {}", error.line(), error.column()),
            Ok(_) => String::new(),
        })
    })
}

fn parse_tfvars(text: &str, sources: &mut Sources) -> Result<Values, Diag> {
    let inputs = first_error(parse_values_file("values.tfvars".to_owned(), text, sources))?;
    let values = inputs.into_iter().filter_map(|(name, input)| match input.value {
        InputValue::Value(value, _) => Some((name, value)),
        InputValue::Text(_) => None,
    });
    Ok(values.collect())
}

fn first_error<T>((value, diags): (T, Diags)) -> Result<T, Diag> {
    match diags.into_iter().find(Diag::is_error) {
        Some(error) => Err(error),
        None => Ok(value),
    }
}

#[cfg(test)]
mod tests;
