//! Collects and converts the values of the root module's variables, once per run.
//!
//! Diagnostics never include a sensitive or ephemeral value.

pub(crate) mod apply;

use std::{collections::BTreeMap, sync::Arc};

use ashlar_diag::{Diag, DiagKind, Diags, Sources, Span};
use ashlar_eval::{Shape, Variable, VariableInput, evaluate_constant, only_arguments};
use ashlar_syntax::{Body, parse_file};
use ashlar_value::{Dialect, Value};

use crate::model::Module;

/// The number of undeclared names in variable files that get their own warning. One more warning counts the rest.
const MAX_UNDECLARED_WARNINGS: usize = 2;

/// A value for a variable.
#[derive(Clone, Debug)]
pub struct Input {
    /// The value.
    pub value: InputValue,
    /// The origin, which determines how an undeclared name is reported.
    pub origin: Origin,
}

impl Input {
    /// Parses a textual value according to the variable's type. The result is not converted yet.
    pub(crate) fn parse(&self, variable: &Variable, sources: &mut Sources) -> (VariableInput, Diags) {
        let ((value, diags), span) = match &self.value {
            InputValue::Value(value, span) => ((value.clone(), Diags::new()), *span),
            InputValue::Text(text) => (variable.parse_text(text, sources), None),
        };
        (VariableInput { value, place: span }, diags)
    }
}

/// An input value before conversion.
#[derive(Clone)]
pub enum InputValue {
    /// Text that is a literal string or an expression, depending on the variable's type.
    Text(Arc<str>),
    /// A value, with its source range if it comes from a file.
    Value(Value, Option<Span>),
}

/// Omits the value, because the variable may be sensitive.
impl std::fmt::Debug for InputValue {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            InputValue::Text(_) => "Text(…)",
            InputValue::Value(..) => "Value(…)",
        })
    }
}

/// Where a value comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Origin {
    /// A variable file. An undeclared name is a warning.
    File(Arc<str>),
    /// Settings that many configurations share, such as environment variables. An undeclared name is ignored.
    Shared,
    /// A value for this configuration only. An undeclared name is an error.
    Direct,
}

/// How to treat a variable that has neither a value nor a default.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MissingValuePolicy {
    /// Report an error.
    Refused,
    /// Use an unknown value, for commands that only inspect the configuration.
    Unknown,
}

/// Parses a variable file (`*.tfvars` or `*.tfvars.json`).
pub fn parse_values_file(
    name: impl Into<Arc<str>>,
    text: impl Into<Arc<str>>,
    sources: &mut Sources,
) -> (BTreeMap<Arc<str>, Input>, Diags) {
    let name = name.into();
    let file = sources.add(name.clone(), text);
    let (body, mut diags) = parse_file(sources, file);

    let (arguments, errors) = match misplaced_declaration(&body) {
        Some(error) => (Vec::new(), error.into()),
        None => only_arguments(body),
    };
    diags.extend(errors);

    let is_well_formed = !diags.has_errors();
    let inputs = arguments.into_iter().map(|argument| {
        let (value, errors) = evaluate_constant(&argument.expr);
        // After a syntax error, evaluation errors are likely to be its consequences, so they are dropped.
        if is_well_formed {
            diags.extend(errors);
        }
        let input = Input {
            value: InputValue::Value(value, Some(argument.expr.span)),
            origin: Origin::File(name.clone()),
        };
        (argument.name.name, input)
    });
    (inputs.collect(), diags)
}

/// The error for the first `variable` block in a variable file.
fn misplaced_declaration(body: &Body) -> Option<Diag> {
    const DECLARATIONS: Shape = Shape {
        required: &[],
        optional: &[],
        blocks: &[("variable", &["name"])],
    };

    let candidates = Body {
        blocks: body.blocks.clone(),
        unread: body.unread.clone(),
        ..Body::default()
    };
    let blocks = DECLARATIONS.split(candidates, None, &mut Diags::new()).blocks;

    let detail = "A .tfvars file can only assign values, in the form NAME = VALUE. Move variable blocks to a .tf file.";
    let keyword = blocks.first()?.kind.span;
    Some(Diag::error("Variable declaration in .tfvars file", detail).at(keyword))
}

/// Values of the root module's variables.
#[derive(Debug, Default)]
pub struct ResolvedVariables {
    /// The final value of every variable, after applying defaults, conversion and marks.
    pub values: BTreeMap<Arc<str>, Value>,
    /// The supplied values before conversion, except those of ephemeral variables.
    pub given: BTreeMap<Arc<str>, Value>,
    /// The source ranges of the values that come from files.
    pub places: BTreeMap<Arc<str>, Span>,
    /// The errors for invalid values, such as one of the wrong type, by variable. Objects that depend on such a
    /// variable cannot be planned.
    pub refused: BTreeMap<Arc<str>, Diags>,
}

/// Resolves all root variables. The values must not be used if the returned diagnostics have errors. The errors for
/// invalid values are returned separately, in `ResolvedVariables::refused`.
///
/// `validation` blocks run later, during planning, because they can refer to other objects.
pub fn resolve_variables(
    module: &Module,
    inputs: &BTreeMap<Arc<str>, Input>,
    on_missing: MissingValuePolicy,
    sources: &mut Sources,
) -> (ResolvedVariables, Diags) {
    let mut diags = check_undeclared(module, inputs);
    let mut resolved = ResolvedVariables::default();

    // Report errors in declaration order.
    let mut declared: Vec<_> = module.variables.iter().collect();
    declared.sort_by_key(|(_, variable)| variable.declared);
    for (name, variable) in declared {
        let input = inputs.get(name).map(|input| {
            let (input, errors) = input.parse(variable, sources);
            diags.extend(errors);
            input
        });
        if !variable.ephemeral
            && let Some(input) = &input
        {
            let value = variable.marked(input.value.clone());
            resolved.given.insert(name.clone(), value);
        }

        if let (Dialect::Terraform, Some(message), Some(span)) =
            (module.dialect, &variable.deprecated, variable.deprecated_span)
            && input.as_ref().is_some_and(|input| !input.value.is_null())
        {
            diags.push(Diag::warning("Deprecated variable got a value", message.clone()).at(span));
        }

        if input.is_none() && variable.default.is_none() {
            if on_missing == MissingValuePolicy::Refused {
                let detail =
                    format!("Variable {name:?} is required. Provide a value for it, or add a default.");
                diags.push(Diag::error(DiagKind::MissingVariable, detail).at(variable.declared));
            }
            let unknown = Value::unknown(variable.ty.without_optional());
            resolved.values.insert(name.clone(), variable.marked(unknown));
            continue;
        }

        let (value, errors) = variable.value(input.as_ref());
        if errors.has_errors() {
            resolved.refused.insert(name.clone(), errors);
        } else {
            diags.extend(errors);
        }
        resolved.values.insert(name.clone(), variable.marked(value));
        if let Some(span) = input.and_then(|input| input.place) {
            resolved.places.insert(name.clone(), span);
        }
    }
    (resolved, diags)
}

/// Reports the inputs for which the module declares no variable. All errors are reported, but the warnings after the
/// first `MAX_UNDECLARED_WARNINGS` are only counted.
fn check_undeclared(module: &Module, inputs: &BTreeMap<Arc<str>, Input>) -> Diags {
    let undeclared = inputs
        .iter()
        .filter(|(name, _)| !module.variables.contains_key(*name));
    let mut diags: Vec<Diag> = undeclared
        .filter_map(|(name, input)| input.origin.check_undeclared(name))
        .collect();

    let total = diags.len();
    let mut warnings = 0;
    diags.retain(|diag| {
        if diag.is_error() {
            return true;
        }
        warnings += 1;
        warnings <= MAX_UNDECLARED_WARNINGS
    });

    let omitted = total - diags.len();
    if omitted > 0 {
        let detail = format!("Additional values for undeclared variables: {omitted}.");
        diags.push(Diag::warning("Values for undeclared variables", detail));
    }
    diags.into_iter().collect()
}

impl Origin {
    /// The diagnostic for a value from this origin whose variable is not declared.
    fn check_undeclared(&self, name: &str) -> Option<Diag> {
        const SUMMARY: &str = "Value for undeclared variable";
        let problem = format!(
            "No variable block in the root module is named {name:?}. Declare it, or remove the value"
        );
        match self {
            Self::Shared => None,
            Self::Direct => Some(Diag::error(SUMMARY, format!("{problem}."))),
            Self::File(file) => Some(Diag::warning(SUMMARY, format!("{problem} from {file}."))),
        }
    }
}

#[cfg(test)]
mod tests;
