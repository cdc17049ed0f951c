//! Custom conditions: `validation`, `precondition`, `postcondition`, `assert`.
//!
//! The condition and the error message are evaluated separately, because each can be invalid or unknown. The two
//! outcomes together determine the diagnostics.

use std::sync::LazyLock;

use ashlar_diag::{Diag, DiagKind, Diags, Span};
use ashlar_syntax::{Block, Expr};
use ashlar_value::{Dialect, Mark, Type, Value, convert, schema};

use crate::body::{content::match_static_body, shape::Shape};
use crate::expr::{
    check_references,
    describe::{ErrorCause, describe_references},
    evaluate, evaluate_tolerantly,
};
use crate::reference::find::traversals;
use crate::scope::Scope;

/// The arguments of a custom condition block.
pub const CONDITION_SHAPE: Shape = Shape {
    required: &["condition", "error_message"],
    optional: &[],
    blocks: &[],
};

/// A custom condition and its error message.
#[derive(Clone, Debug)]
pub struct CheckRule {
    /// The expression that must be true.
    pub condition: Expr,
    /// The message to report if the condition is false.
    pub error_message: Expr,
    /// The block's header.
    pub declared: Span,
}

impl CheckRule {
    /// Reads a block of `condition` and `error_message`; `None` if one of them is missing.
    pub fn read(block: &Block) -> (Option<Self>, Diags) {
        static SCHEMA: LazyLock<schema::Block> = LazyLock::new(|| CONDITION_SHAPE.schema());

        let mut diags = Diags::new();
        let arguments = match_static_body(&block.body, &SCHEMA, block.open, &mut diags).attributes;
        let condition = arguments.get("condition").map(|argument| &argument.expr);
        let message = arguments.get("error_message").map(|argument| &argument.expr);

        if let Some(constant) = condition.filter(|expr| traversals(expr).is_empty()) {
            let detail = "The condition contains no references, so its result never changes. Refer to the \
                value that it should check.";
            diags.push(
                Diag::error(format!("Invalid {} expression", block.kind.name), detail).at(constant.span),
            );
        }

        let rule = condition.zip(message).map(|(condition, message)| Self {
            condition: condition.clone(),
            error_message: message.clone(),
            declared: block.header(),
        });
        (rule, diags)
    }

    /// Validates an `assert` block before values are known: its references, and that its message is a string.
    pub fn validate_for_check(&self, scope: &dyn Scope) -> Diags {
        let mut diags = check_references(&self.condition, scope);
        let message = Message::evaluate(&self.error_message, scope, &mut diags);
        diags.extend(message.error);
        diags
    }

    /// Validates a resource's precondition or postcondition. Its result matters only during planning.
    pub fn validate_for_resource(&self, scope: &dyn Scope) -> Diags {
        let validate = |expr| match scope.dialect() {
            Dialect::Terraform => evaluate_tolerantly(expr, &[expr], scope).1,
            Dialect::OpenTofu => evaluate(expr, scope).1,
        };
        [&self.condition, &self.error_message]
            .into_iter()
            .flat_map(validate)
            .collect()
    }

    /// Validates an output's precondition, including its result if that is already known.
    pub fn validate_for_output(&self, scope: &dyn Scope) -> Diags {
        if scope.dialect() == Dialect::OpenTofu {
            return self.validate_for_resource(scope);
        }

        let parts = [&self.condition, &self.error_message];
        let (condition, mut diags) = evaluate_tolerantly(&self.condition, &parts, scope);
        let (_, message_diags) = evaluate_tolerantly(&self.error_message, &parts, scope);
        diags.extend(message_diags);
        if diags.has_errors() {
            return diags;
        }

        // The diagnostics of the message were collected above, so this second evaluation discards them.
        let message = Message::evaluate(&self.error_message, scope, &mut Diags::new());
        let error = match is_violated(&condition) {
            _ if message.has_wrong_type => message.error,
            Ok(false) => None,
            Ok(true) => {
                let text = message.text.unwrap_or_else(|| UNAVAILABLE.to_owned());
                let error = Diag::error(DiagKind::OutputPreconditionFailed, text);
                let values = describe_references(&self.condition, scope, ErrorCause::Content);
                Some(error.at(self.condition.span).with_values(values))
            }
            Err(reason) => {
                let detail = format!("The condition must be true or false: {reason}.");
                Some(Diag::error("Invalid condition result", detail).at(self.condition.span))
            }
        };
        diags.extend(error);
        diags
    }

    /// The summary of the error for a value that fails a variable's validation.
    pub const INVALID_VALUE: &str = DiagKind::VariableValidationFailed.summary();

    /// Checks a variable's value against this rule. A failed condition is reported at `span`.
    pub fn validate_variable(&self, scope: &dyn Scope, span: Span) -> Diags {
        self.validate(scope, span, UnknownMessage::Reject)
    }

    /// Like [`Self::validate_variable`], but accepts an unknown error message. Use it before planning.
    pub fn validate_early(&self, scope: &dyn Scope, span: Span) -> Diags {
        self.validate(scope, span, UnknownMessage::Accept)
    }

    fn validate(&self, scope: &dyn Scope, span: Span, unknown_message: UnknownMessage) -> Diags {
        let (condition, mut diags) = evaluate(&self.condition, scope);
        let message = Message::evaluate(&self.error_message, scope, &mut diags);

        match (is_violated(&condition), message.text) {
            (Ok(true), Some(text)) => {
                // Each module instance stores a copy of the message, so the text counts against the run's memory
                // budget. The result of `grant` is ignored, because the run itself reports an exceeded budget.
                scope.caps().grant(text.len());
                let values = describe_references(&self.condition, scope, ErrorCause::Content);
                diags.extend(message.error);
                diags.push(
                    Diag::error(Self::INVALID_VALUE, text)
                        .at(span)
                        .with_values(values),
                );
            }
            (Ok(true), None) if unknown_message == UnknownMessage::Reject => {
                let detail = "The error message depends on values that are unknown until apply. Remove \
                    them from the message.";
                diags.push(Diag::error(INVALID_MESSAGE, detail).at(self.error_message.span));
            }
            (Ok(_), _) => {}
            (Err(reason), _) => {
                let detail = format!("The validation condition must be true or false: {reason}.");
                diags.push(Diag::error("Invalid variable validation result", detail).at(self.condition.span));
            }
        }
        diags
    }
}

/// How to treat a failed condition whose error message is unknown.
#[derive(Clone, Copy, PartialEq)]
enum UnknownMessage {
    Accept,
    Reject,
}

/// Returns whether a condition is known to be false, or the reason that it is not a bool.
fn is_violated(condition: &Value) -> Result<bool, String> {
    match convert(condition, &Type::Bool) {
        _ if condition.is_null() => Err("the result is null".to_owned()),
        Err(error) if condition.is_known() => Err(error.message),
        result => Ok(result.is_ok_and(|value| value.as_bool() == Some(false))),
    }
}

const INVALID_MESSAGE: &str = "Invalid error message";

// Both fallback messages are Terraform's, verbatim: they are stored as check results, which must match.
const REDACTED: &str = "The error message included a sensitive value, so it will not be displayed.";
const UNAVAILABLE: &str = "Failed to evaluate condition error message.";

/// A mark that prevents an error message from being displayed, and the words for the error that explains this.
struct HidingMark {
    mark: Mark,
    name: &'static str,
    /// The function that removes the mark.
    function: &'static str,
}

const HIDING_MARKS: [HidingMark; 2] = [
    HidingMark {
        mark: Mark::Sensitive,
        name: "sensitive",
        function: "nonsensitive",
    },
    HidingMark {
        mark: Mark::Ephemeral,
        name: "ephemeral",
        function: "ephemeralasnull",
    },
];

/// An evaluated `error_message` argument.
struct Message {
    /// The text to display, which can be a fallback. `None` if the message is unknown.
    text: Option<String>,
    /// Explains why the configured message cannot be displayed.
    error: Option<Diag>,
    /// Whether the message cannot be converted to a string.
    has_wrong_type: bool,
}

impl Message {
    fn evaluate(expr: &Expr, scope: &dyn Scope, diags: &mut Diags) -> Self {
        let (value, own_diags) = evaluate(expr, scope);
        let is_failed_or_null = own_diags.has_errors() || value.is_null();
        diags.extend(own_diags);

        let marks = value.marks_deep();
        let hidden_by = HIDING_MARKS
            .into_iter()
            .find(|hiding| marks.contains(hiding.mark));
        let string = convert(&value, &Type::String);

        let (text, error) = match (&string, hidden_by) {
            _ if is_failed_or_null => (None, None),
            (Ok(string), None) => (string.as_str().map(|text| text.trim()), None),
            (Ok(_), Some(HidingMark { name, function, .. })) => {
                let detail = format!(
                    "The error message is hidden because it contains {name} values. Remove them, or use \
                     {function} if that is safe."
                );
                let summary = format!("Error message refers to {name} values");
                (Some(REDACTED), Some(Diag::error(summary, detail)))
            }
            (Err(error), _) => {
                let detail = format!("The message must be a string: {error}.");
                (None, Some(Diag::error(INVALID_MESSAGE, detail)))
            }
        };

        let text = text.filter(|text| !text.is_empty()).unwrap_or(UNAVAILABLE);
        Self {
            text: (is_failed_or_null || value.is_known()).then(|| text.to_owned()),
            error: error.map(|error| error.at(expr.span)),
            has_wrong_type: !is_failed_or_null && string.is_err(),
        }
    }
}
