//! Input variables, and the conversion of their values.
//!
//! Behavior reference: Terraform `terraform/eval_variable.go`.

pub(crate) mod declaration;

use std::{collections::BTreeMap, sync::Arc};

use ashlar_diag::{Diag, Diags, Sources, Span};
use ashlar_syntax::{Body, Expr, parse_expression};
use ashlar_value::{Mark, Marks, Type, Value, convert};

use crate::body::{content::match_static_body, schemas::arguments_schema};
use crate::condition::CheckRule;
use crate::expr::evaluate_constant;
use crate::types::defaults::Defaults;

/// A declared input variable.
#[derive(Clone, Debug)]
pub struct Variable {
    /// The variable name.
    pub name: Arc<str>,
    /// The type constraint, including optional attributes. It defaults to `any`.
    pub ty: Type,
    /// Defaults of optional attributes.
    pub defaults: Option<Defaults>,
    /// How to parse a value that is supplied as text.
    pub parse: ParseMode,
    /// The default value, converted to the variable's type. `None` makes the variable required.
    pub default: Option<Value>,
    /// The `description` argument.
    pub description: Option<String>,
    /// Whether the value is hidden in output.
    pub sensitive: bool,
    /// Whether the value is excluded from plans and state.
    pub ephemeral: bool,
    /// Whether the value can be null.
    pub nullable: bool,
    /// Whether `const = true` is set, so that the value must be known while modules are loaded.
    pub constant: bool,
    /// Whether `const = false` is set explicitly. OpenTofu allows any variable without that setting to be used while
    /// modules are loaded.
    pub never_constant: bool,
    /// The warning for callers that set this deprecated variable.
    pub deprecated: Option<String>,
    /// The range of the `deprecated` argument.
    pub deprecated_span: Option<Span>,
    /// The `validation` blocks.
    pub validations: Vec<CheckRule>,
    /// The block's header.
    pub declared: Span,
}

/// How to parse a value from a command-line argument or an environment variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ParseMode {
    /// The text is used as a string.
    Literal,
    /// The text is an expression without references and calls.
    Expression,
}

/// A value that is supplied for a variable.
#[derive(Clone)]
pub struct VariableInput {
    /// The value before conversion.
    pub value: Value,
    /// The source range of the value, if it comes from a variable file or a module call.
    pub place: Option<Span>,
}

/// Omits the value, because the variable may be sensitive.
impl std::fmt::Debug for VariableInput {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("VariableInput")
            .field("place", &self.place)
            .finish_non_exhaustive()
    }
}

/// Returns the arguments of a module call by variable name. `open` is the opening brace of the block.
pub fn module_call_arguments<'b, 'v>(
    body: &'b Body,
    open: Span,
    variables: impl IntoIterator<Item = &'v Variable>,
) -> (BTreeMap<Arc<str>, &'b Expr>, Diags) {
    let parameter = |variable: &Variable| (variable.name.clone(), Type::Dynamic, variable.default.is_none());
    let schema = arguments_schema(variables.into_iter().map(parameter));

    let mut diags = Diags::new();
    let attributes = match_static_body(body, &schema, open, &mut diags).attributes;
    let arguments = attributes
        .into_iter()
        .map(|(name, attribute)| (name, &attribute.expr));
    (arguments.collect(), diags)
}

impl Variable {
    /// Applies the defaults of optional attributes, and converts a value to the variable's type. If the variable is
    /// sensitive or ephemeral, the error message reveals no part of the value.
    fn convert_input(&self, value: &Value) -> Result<Value, String> {
        let redaction = if self.sensitive {
            Marks::SENSITIVE
        } else if self.ephemeral {
            Marks::EPHEMERAL
        } else {
            Marks::NONE
        };

        let completed = self.defaults.as_ref().map(|defaults| defaults.apply(value));
        convert::convert_described(completed.as_ref().unwrap_or(value), &self.ty, redaction)
            .map_err(|error| error.message)
    }

    /// Returns the converted value or the default, without the marks that the declaration adds. The result is unknown
    /// if there is no usable value.
    pub fn value(&self, input: Option<&VariableInput>) -> (Value, Diags) {
        match self.usable_value(input) {
            Ok(value) => {
                let diags = self.ephemeral_error(&value, input).into_iter().collect();
                (value, diags)
            }
            Err(error) => (Value::unknown(self.ty.without_optional()), error.into()),
        }
    }

    fn usable_value(&self, input: Option<&VariableInput>) -> Result<Value, Diag> {
        let name = &*self.name;
        let Some(given) = input.map(|input| &input.value).or(self.default.as_ref()) else {
            let detail = format!("The variable {name:?} has no default value and must be set.");
            return Err(Diag::error("Required variable not set", detail).at(self.declared));
        };

        let value = self.convert_input(given).map_err(|reason| {
            let detail = format!("The value does not match the type of variable {name:?}: {reason}.");
            // A source snippet would disclose a sensitive value.
            let span = if self.sensitive {
                self.declared
            } else {
                self.input_span(input)
            };
            Diag::error("Invalid value for input variable", detail).at(span)
        })?;
        if self.nullable || !value.is_null() {
            return Ok(value);
        }

        // A variable that is not nullable replaces null with its default.
        self.default.clone().ok_or_else(|| {
            let detail = format!(
                "The variable {name:?} is not nullable and has no default value. Set it to a non-null value."
            );
            Diag::error("Required variable not set", detail).at(self.input_span(input))
        })
    }

    /// Rejects an ephemeral value for a variable that is not ephemeral.
    fn ephemeral_error(&self, value: &Value, input: Option<&VariableInput>) -> Option<Diag> {
        if self.ephemeral || !value.marks_deep().contains(Mark::Ephemeral) {
            return None;
        }
        let detail = format!(
            "The variable {:?} received an ephemeral value. Set ephemeral = true in its \
             declaration to allow this.",
            &*self.name
        );
        Some(Diag::error("Ephemeral value not allowed", detail).at(self.input_span(input)))
    }

    /// Where to report an error in the value.
    fn input_span(&self, input: Option<&VariableInput>) -> Span {
        input.and_then(|input| input.place).unwrap_or(self.declared)
    }

    /// Adds the sensitive and ephemeral marks that the declaration requires.
    #[must_use]
    pub fn marked(&self, value: Value) -> Value {
        let mut marks = Marks::NONE;
        if self.sensitive {
            marks = marks.union(Marks::SENSITIVE);
        }
        if self.ephemeral {
            marks = marks.union(Marks::EPHEMERAL);
        }
        value.with_marks(marks)
    }

    /// Parses a value from a command-line argument or an environment variable.
    pub fn parse_text(&self, text: &str, sources: &mut Sources) -> (Value, Diags) {
        if self.parse == ParseMode::Literal {
            return (Value::string(text), Diags::new());
        }

        let name = &self.name;
        let file = sources.add(format!("<value for var.{name}>"), text);
        let (expr, syntax) = parse_expression(sources, file);
        let (value, evaluation) = if syntax.has_errors() {
            (Value::dynamic(), Diags::new())
        } else {
            evaluate_constant(&expr)
        };

        // The detail, the source snippet and the referenced values can each disclose a secret.
        let redact = |diag: Diag| {
            if !self.sensitive && !self.ephemeral {
                return diag;
            }
            let detail = format!("The value for var.{name} is invalid. It is sensitive, so it is not shown.");
            Diag {
                severity: diag.severity,
                ..Diag::error(diag.summary, detail).at(self.declared)
            }
        };
        (value, syntax.into_iter().chain(evaluation).map(redact).collect())
    }
}

#[cfg(test)]
mod tests;
