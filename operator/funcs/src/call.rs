//! The steps common to every function call.
//!
//! [`call`] checks the argument count, converts the arguments, handles null, unknown and marked values, and charges
//! the result to the run's memory budget. An implementation opts out of a step only through the flags of a
//! [`crate::Param`].
//!
//! A value is *unknown* if only the apply determines it, and *dynamic* if not even its type is known. A *mark* flags it
//! as sensitive, ephemeral or deprecated. By default, an unknown argument makes the result unknown without running the
//! implementation, and the marks of the arguments move to the result.
//!
//! Behavior reference: go-cty `Function.Call` and HCL's function call expression.

use ashlar_value::{Data, Marks, Value, convert::convert_described, describe, ops};

use crate::{Args, Builtin, Code, FuncError, FuncErrorKind, FunctionContext, Ty, TypeRule, args::is_dynamic};

/// An error message describes this many arguments, and also the invalid one if that comes later.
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
    check_argument_count(builtin, args.len()).map_err(|error| vec![error])?;
    let values = convert_arguments(builtin, args, inherited)?;
    call_converted(builtin, values, context, inherited).map_err(|error| {
        let error = drop_invalid_index(error, builtin, args.len());
        vec![with_arguments(error, builtin, args, inherited)]
    })
}

fn check_argument_count(builtin: &Builtin, count: usize) -> Result<(), FuncError> {
    let required = builtin.params.len();
    let (fault, arg, advice) = match builtin.params.get(count..) {
        Some([]) => return Ok(()),
        Some(missing) => {
            let names: Vec<&str> = missing.iter().map(|param| param.name).collect();
            let advice = format!("add a value for {}", names.join(" and "));
            (FuncErrorKind::TooFew, None, advice)
        }
        None if builtin.variadic.is_some() => return Ok(()),
        None => {
            let advice = match count - required {
                1 => "remove the extra argument".to_owned(),
                extra => format!("remove the {extra} extra arguments"),
            };
            (FuncErrorKind::TooMany, Some(required), advice)
        }
    };

    let message = format!("the signature is {}; {advice}", signature(builtin));
    Err(FuncError { fault, arg, message })
}

/// Formats the function's name and parameters, such as `format(format, args...)`.
fn signature(builtin: &Builtin) -> String {
    let positional = builtin.params.iter().map(|param| param.name.to_owned());
    let variadic = builtin.variadic.map(|param| format!("{}...", param.name));
    let names: Vec<String> = positional.chain(variadic).collect();
    format!("{}({})", builtin.name, names.join(", "))
}

/// Clears [`FuncError::arg`] unless it is below `count`, the number of arguments. An implementation can name an argument
/// that was not passed.
fn drop_invalid_index(mut error: FuncError, builtin: &Builtin, count: usize) -> FuncError {
    let dropped = error.arg.take_if(|index| *index >= count);
    // A variadic function still has a parameter that the error can name. For any other function, the error becomes one
    // about the whole call.
    if dropped.is_some() && builtin.variadic.is_none() {
        error.fault = FuncErrorKind::Call;
    }
    error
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

/// Handles the marked, null and unknown arguments as the flags of their parameters require, and runs the implementation
/// if it can.
fn call_converted(
    builtin: &Builtin,
    mut values: Vec<Value>,
    context: &dyn FunctionContext,
    inherited: Marks,
) -> Result<Value, FuncError> {
    let params = || builtin.params.iter().chain(builtin.variadic.iter().cycle());
    // Error messages need the original marks, to decide whether they can quote an argument.
    let redactions: Vec<Marks> = values
        .iter()
        .map(|value| value.marks_deep().union(inherited))
        .collect();

    // Unless a parameter accepts marks, they move from its argument to the result.
    let mut lifted = Marks::NONE;
    for (value, param) in values.iter_mut().zip(params()) {
        if !param.marked && !value.marks_deep().is_empty() {
            let (unmarked, marks) = value.clone().unmark_deep();
            *value = unmarked;
            lifted = lifted.union(marks);
        }
    }

    for (index, value) in values.iter().enumerate() {
        if let Some(outcome) = forced_outcome(builtin, index, value) {
            return Ok(outcome?.with_marks(lifted));
        }
    }

    let args = Args::new(&values, &redactions, context);
    let is_ready = values
        .iter()
        .zip(params())
        .all(|(value, param)| param.unknown || value.is_known());
    let result = if is_ready {
        run(builtin, &args)?
    } else {
        unknown_result(builtin, &args)?
    };

    let result = if builtin.not_null {
        ops::refine_not_null(result)
    } else {
        result
    };
    Ok(result.with_marks(lifted))
}

/// Runs the implementation, and charges its result to the memory budget.
fn run(builtin: &Builtin, args: &Args<'_>) -> Result<Value, FuncError> {
    let Code::Run(implementation) = builtin.code else {
        let message = format!("{} cannot be used as a plain function", builtin.name);
        return Err(FuncError::call(message));
    };

    let result = implementation(args)?;
    args.charge(&result)?;
    Ok(result)
}

/// The result of a call whose implementation cannot run, because an argument is unknown.
fn unknown_result(builtin: &Builtin, args: &Args<'_>) -> Result<Value, FuncError> {
    match builtin.result {
        TypeRule::Is(ty) => Ok(Value::unknown(ty.to_type())),
        TypeRule::By(rule) => rule(args).map(Value::unknown),
    }
}

/// Returns the outcome of the call if this argument alone determines it. For example, a null fails the call unless its
/// parameter accepts null. Returns `None` if the call can continue.
fn forced_outcome(builtin: &Builtin, index: usize, value: &Value) -> Option<Result<Value, FuncError>> {
    let param = builtin.param(index)?;
    Some(match (value.data(), param.ty) {
        (Data::Null(_), _) if !param.null => {
            Err(FuncError::argument(index, "this parameter does not accept null"))
        }
        // A plain `null` has no type, so the next arm would make the result unknown. A function that returns a bool,
        // such as `contains`, does not need the type.
        (Data::Null(_), _) if matches!(builtin.result, TypeRule::Is(Ty::Bool)) => return None,
        _ if is_dynamic(value) && !param.dynamic => Ok(Value::dynamic()),
        // Converting a set of unknown length to a list leaves its element type unchanged, so a wrong element type shows
        // only here.
        (Data::Unknown(ty, _), Ty::List(element))
            if *element != Ty::Any && ty.element() != Some(&element.to_type()) =>
        {
            // For this error, Terraform counts a variadic argument from the first variadic one, not from the start of
            // the call.
            let reported = index.checked_sub(builtin.params.len()).unwrap_or(index);
            Err(FuncError::argument(
                reported,
                format!("a list of {} is required", element.to_type().friendly_name()),
            ))
        }
        _ => return None,
    })
}

/// Appends a description of the arguments to the error's message. It omits the strings that the message already quotes,
/// and all strings for the functions in [`OPAQUE_INPUT`].
fn with_arguments(mut error: FuncError, builtin: &Builtin, args: &[Value], inherited: Marks) -> FuncError {
    let is_opaque = OPAQUE_INPUT.contains(&builtin.name);
    let mut listed = Vec::new();
    for (index, arg) in args.iter().enumerate() {
        if index >= MAX_LISTED_ARGUMENTS && error.arg != Some(index) {
            continue;
        }
        let description = describe::value(arg, inherited);
        if arg.as_str().is_some() && (is_opaque || error.message.contains(&description)) {
            continue;
        }

        listed.push(match builtin.params.get(index) {
            Some(param) => format!("{} is {description}", param.name),
            None => format!("argument {} is {description}", index + 1),
        });
    }

    if error.fault != FuncErrorKind::Memory && !listed.is_empty() {
        error.message = format!("{} ({})", error.message, listed.join(", "));
    }
    error
}

#[cfg(test)]
mod tests {
    use ashlar_value::Type;

    use super::*;
    use crate::{
        EmptyContext,
        builtin::{PURE, number, text},
    };

    const NULLARY: Builtin = Builtin {
        name: "f",
        code: Code::Run(|_| Ok(Value::bool(true))),
        ..PURE
    };
    const FIXED: Builtin = Builtin {
        params: &[number("a"), number("b")],
        ..NULLARY
    };
    const VARIADIC: Builtin = Builtin {
        variadic: Some(number("rest")),
        ..FIXED
    };

    fn error(fault: FuncErrorKind, arg: Option<usize>, message: &str) -> FuncError {
        let message = message.to_owned();
        FuncError { fault, arg, message }
    }

    /// Passes arguments that fail conversion, so the count must be checked first.
    fn count_errors(builtin: &Builtin, count: usize) -> Vec<FuncError> {
        call(builtin, &vec![Value::string("secret"); count], &EmptyContext).unwrap_err()
    }

    /// Calls a function of one positional parameter with `count` arguments.
    fn run_errors(code: Code, variadic: bool, count: usize) -> Vec<FuncError> {
        const UNARY: Builtin = Builtin {
            // Messages do not list this function's string arguments.
            name: "jsondecode",
            params: &[text("a")],
            ..PURE
        };
        let builtin = Builtin {
            variadic: variadic.then_some(text("rest")),
            code,
            ..UNARY
        };
        call(&builtin, &vec![Value::string("x"); count], &EmptyContext).unwrap_err()
    }

    #[test]
    fn acceptable_counts_run_the_function() {
        for (builtin, count) in [(NULLARY, 0), (FIXED, 2), (VARIADIC, 2), (VARIADIC, 5)] {
            let result = call(&builtin, &vec![Value::number(1); count], &EmptyContext);
            assert_eq!(result, Ok(Value::bool(true)), "{count} arguments");
        }
    }

    #[test]
    fn too_few_arguments_name_the_missing_parameters() {
        for (builtin, count, message) in [
            (FIXED, 0, "the signature is f(a, b); add a value for a and b"),
            (FIXED, 1, "the signature is f(a, b); add a value for b"),
            (
                VARIADIC,
                1,
                "the signature is f(a, b, rest...); add a value for b",
            ),
        ] {
            let expected = error(FuncErrorKind::TooFew, None, message);
            assert_eq!(count_errors(&builtin, count), [expected]);
        }
    }

    #[test]
    fn too_many_arguments_are_reported_at_the_first_extra_one() {
        for (builtin, count, index, message) in [
            (NULLARY, 1, 0, "the signature is f(); remove the extra argument"),
            (FIXED, 3, 2, "the signature is f(a, b); remove the extra argument"),
            (
                FIXED,
                5,
                2,
                "the signature is f(a, b); remove the 3 extra arguments",
            ),
        ] {
            let expected = error(FuncErrorKind::TooMany, Some(index), message);
            assert_eq!(count_errors(&builtin, count), [expected]);
        }
    }

    #[test]
    fn index_of_an_omitted_argument_is_dropped() {
        let code = Code::Run(|args| Err(FuncError::argument(args.len(), "invalid")));
        for (variadic, count, fault) in [
            (false, 1, FuncErrorKind::Call),
            (true, 1, FuncErrorKind::Argument),
            (true, 3, FuncErrorKind::Argument),
        ] {
            assert_eq!(run_errors(code, variadic, count), [error(fault, None, "invalid")]);
        }
    }

    #[test]
    fn index_from_a_type_rule_is_also_checked() {
        let builtin = Builtin {
            result: TypeRule::By(|_| Err(FuncError::argument(7, "invalid"))),
            ..FIXED
        };
        let args = [Value::unknown(Type::Number), Value::number(1)];
        let expected = FuncError::call("invalid (a is (known after apply), b is 1)");
        assert_eq!(call(&builtin, &args, &EmptyContext), Err(vec![expected]));
    }

    #[test]
    fn other_errors_are_unchanged() {
        let last_argument = Code::Run(|args| Err(FuncError::argument(args.len() - 1, "invalid")));
        let memory = Code::Run(|_| Err(FuncError::memory()));
        for (variadic, count) in [(false, 1), (true, 3)] {
            let expected = FuncError::argument(count - 1, "invalid");
            assert_eq!(run_errors(last_argument, variadic, count), [expected]);
            assert_eq!(run_errors(memory, variadic, count), [FuncError::memory()]);
        }
    }
}
