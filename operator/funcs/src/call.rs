//! The steps common to every function call.
//!
//! [`call`] checks the argument count, converts the arguments, handles null, unknown and marked values, and charges the
//! result to the run's memory budget. An implementation opts out of a step only through the flags of a [`crate::Param`].
//!
//! Behavior reference: go-cty `Function.Call` and HCL's function call expression.

use ashlar_value::{Data, Marks, Value, convert::convert_described, describe, ops};

use crate::{Args, Builtin, Code, FuncError, FuncErrorKind, FunctionContext, Ty, TypeRule, args::is_dynamic};

const MAX_LISTED_ARGUMENTS: usize = 6;
/// These functions take documents or credentials as their string arguments, which messages never repeat.
const OPAQUE_INPUT: &[&str] = &[
    "base64decode",
    "base64gunzip",
    "bcrypt",
    "csvdecode",
    "jsondecode",
    "rsadecrypt",
    "textdecodebase64",
    "textencodebase64",
    "yamldecode",
];

/// Calls a function. A failure has one error for each argument that cannot be converted, or otherwise a single error.
pub fn call(
    builtin: &Builtin,
    args: &[Value],
    context: &dyn FunctionContext,
) -> Result<Value, Vec<FuncError>> {
    call_redacted(builtin, args, context, Marks::NONE)
}

/// Like [`call`], but error messages treat every argument as if it also had the marks `inherited`. Use it where
/// arguments can derive from a value whose marks were removed. The result is not affected.
pub fn call_redacted(
    builtin: &Builtin,
    args: &[Value],
    context: &dyn FunctionContext,
    inherited: Marks,
) -> Result<Value, Vec<FuncError>> {
    check_arity(builtin, args.len()).map_err(|error| vec![error])?;
    let values = convert_arguments(builtin, args, inherited)?;
    call_converted(builtin, values, context, inherited).map_err(|error| {
        let error = normalize_error(builtin, error, args.len());
        vec![with_arguments(error, builtin, args, inherited)]
    })
}

fn check_arity(builtin: &Builtin, count: usize) -> Result<(), FuncError> {
    let expected = builtin.params.len();
    if let Some(missing) = builtin.params.get(count) {
        let qualifier = if builtin.variadic.is_some() {
            "at least "
        } else {
            ""
        };
        return Err(FuncError {
            fault: FuncErrorKind::TooFew,
            arg: None,
            message: format!(
                "{} takes {qualifier}{expected} argument(s); {:?} is missing",
                builtin.name, missing.name
            ),
        });
    }
    if builtin.variadic.is_none() && count > expected {
        return Err(FuncError {
            fault: FuncErrorKind::TooMany,
            arg: Some(expected),
            message: format!("{} takes only {expected} argument(s)", builtin.name),
        });
    }
    Ok(())
}

fn convert_arguments(
    builtin: &Builtin,
    args: &[Value],
    inherited: Marks,
) -> Result<Vec<Value>, Vec<FuncError>> {
    let mut values = Vec::with_capacity(args.len());
    let mut errors = Vec::new();
    for (index, arg) in args.iter().enumerate() {
        match builtin.param(index).map(|param| param.ty) {
            None | Some(Ty::Any) => values.push(arg.clone()),
            Some(ty) => match convert_described(arg, &ty.to_type(), inherited) {
                Ok(value) => values.push(value),
                Err(error) => errors.push(FuncError::argument(index, error.message)),
            },
        }
    }
    if errors.is_empty() {
        Ok(values)
    } else {
        Err(errors)
    }
}

fn call_converted(
    builtin: &Builtin,
    mut values: Vec<Value>,
    context: &dyn FunctionContext,
    inherited: Marks,
) -> Result<Value, FuncError> {
    let params = || builtin.params.iter().chain(builtin.variadic.iter().cycle());
    let redactions: Vec<Marks> = values
        .iter()
        .map(|value| value.marks_deep().union(inherited))
        .collect();
    let lifted = values
        .iter_mut()
        .zip(params())
        .filter(|(value, param)| !param.marked && !value.marks_deep().is_empty())
        .map(|(value, _)| {
            let (unmarked, marks) = value.clone().unmark_deep();
            *value = unmarked;
            marks
        })
        .fold(Marks::NONE, Marks::union);
    if let Some(outcome) = values
        .iter()
        .enumerate()
        .find_map(|(index, value)| forced_outcome(builtin, index, value))
    {
        return Ok(outcome?.with_marks(lifted));
    }

    let args = Args::new(&values, &redactions, context);
    let ready = values
        .iter()
        .zip(params())
        .all(|(value, param)| param.unknown || value.is_known());
    let result = match (ready, builtin.code, builtin.result) {
        (true, Code::Run(run), _) => run(&args).and_then(|result| args.charge(&result).map(|()| result)),
        (true, Code::Form, _) => Err(FuncError::call(format!(
            "{} cannot be used as a plain function",
            builtin.name
        ))),
        (false, _, TypeRule::Is(ty)) => Ok(Value::unknown(ty.to_type())),
        (false, _, TypeRule::By(rule)) => rule(&args).map(Value::unknown),
    }?;
    let result = if builtin.not_null {
        ops::refine_not_null(result)
    } else {
        result
    };
    Ok(result.with_marks(lifted))
}

/// The outcome of the call, if this argument alone determines it.
fn forced_outcome(builtin: &Builtin, index: usize, value: &Value) -> Option<Result<Value, FuncError>> {
    let param = builtin.param(index)?;
    Some(match (value.data(), param.ty) {
        (Data::Null(_), _) if !param.null => {
            Err(FuncError::argument(index, "this parameter does not accept null"))
        }
        _ if is_dynamic(value) && !param.dynamic => Ok(Value::dynamic()),
        // A set of unknown length converts to a list without a change of its element type.
        (Data::Unknown(ty, _), Ty::List(element))
            if *element != Ty::Any && ty.element() != Some(&element.to_type()) =>
        {
            // For this error, Terraform numbers variadic arguments separately.
            let reported = index.checked_sub(builtin.params.len()).unwrap_or(index);
            Err(FuncError::argument(
                reported,
                format!("a list of {} is required", element.to_type().friendly_name()),
            ))
        }
        _ => return None,
    })
}

/// Removes an argument index that is out of range. If no parameter has that index either, the error becomes a call
/// error.
fn normalize_error(builtin: &Builtin, error: FuncError, count: usize) -> FuncError {
    match error.arg {
        Some(index) if builtin.param(index).is_none() => FuncError {
            fault: FuncErrorKind::Call,
            arg: None,
            ..error
        },
        Some(index) if index >= count => FuncError { arg: None, ..error },
        _ => error,
    }
}

/// Appends the arguments that the message does not already quote.
fn with_arguments(mut error: FuncError, builtin: &Builtin, args: &[Value], inherited: Marks) -> FuncError {
    let listed: Vec<String> = args
        .iter()
        .enumerate()
        .filter(|(index, _)| *index < MAX_LISTED_ARGUMENTS || error.arg == Some(*index))
        .filter_map(|(index, arg)| {
            let description = describe::value(arg, inherited);
            if arg.as_str().is_some()
                && (OPAQUE_INPUT.contains(&builtin.name) || error.message.contains(&description))
            {
                return None;
            }
            Some(match builtin.params.get(index) {
                Some(param) => format!("{} is {description}", param.name),
                None => format!("argument {} is {description}", index + 1),
            })
        })
        .collect();
    if error.fault != FuncErrorKind::Memory && !listed.is_empty() {
        error.message = format!("{} ({})", error.message, listed.join(", "));
    }
    error
}
