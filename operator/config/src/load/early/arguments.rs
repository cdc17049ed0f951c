//! Evaluates the arguments that must be known during loading.
//!
//! These are the `source` and `version` of a module call, the values that the call passes to constant variables, a
//! provider's `for_each`, and OpenTofu's `backend` arguments. No resource has a value yet, so they can depend only on
//! constant variables and locals: see the parent module. OpenTofu's messages call such an expression *static*.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_addr::Constraints;
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Reference, Scope, Subject, Variable, VariableInput, evaluate, evaluate_as, references};
use ashlar_syntax::Expr;
use ashlar_value::{Data, Dialect, Mark, Type, Value, convert};

use super::{EarlyScope, referenced_locals};
use crate::blocks::terraform::parse_constraints;
use crate::rules::for_each::check_for_each_value;
use crate::source::{ModuleSource, SourceError};

const MAX_SOURCE_BYTES: usize = 4096;

/// An expression whose references are being checked by [`EarlyScope::check_static_references`].
struct Frame<'e> {
    /// The local value that the expression defines, or `None` for the outermost expression.
    local: Option<Arc<str>>,
    remaining: std::vec::IntoIter<Reference<'e>>,
    has_error: bool,
}

impl<'e> Frame<'e> {
    fn new(local: Option<Arc<str>>, expr: &'e Expr, diags: &mut Diags) -> Self {
        let (references, errors) = references(expr);
        let has_error = errors.has_errors();
        diags.extend(errors);
        Self {
            local,
            remaining: references.into_iter(),
            has_error,
        }
    }
}

impl EarlyScope<'_> {
    /// Evaluates a provider's `for_each`, and returns `each.value` by instance key. The map is `None` if the value is
    /// invalid or unknown. Planning does not evaluate the expression again, so an unknown value stays unknown.
    pub(crate) fn for_each(&self, expr: &Expr) -> (Option<BTreeMap<Arc<str>, Value>>, Diags) {
        let mut diags = self.check_static_references(expr);
        if diags.has_errors() {
            return (None, diags);
        }

        // The error is ignored, because a local that fails evaluates to an unknown value.
        let _ = self.prepare_locals(&referenced_locals(expr));
        let (value, errors) = evaluate(expr, self);
        let failed = errors.has_errors();
        diags.extend(errors);
        if !failed {
            diags.extend(check_for_each_value(&value, expr, self.dialect()));
        }
        if diags.has_errors() {
            return (None, diags);
        }

        let instances = match value.data() {
            Data::Map(..) | Data::Object(_) => value.as_entries().cloned(),
            Data::Set(_, items) if value.is_wholly_known() => {
                let keyed = items
                    .iter()
                    .filter_map(|item| Some((item.as_str()?.clone(), item.clone())));
                Some(keyed.collect())
            }
            _ => None,
        };
        (instances, diags)
    }

    /// Evaluates an expression of variables and locals. The diagnostics include those of the locals.
    pub(crate) fn static_value(&self, expr: &Expr) -> (Value, Diags) {
        let diags = self.check_static_references(expr);
        if diags.has_errors() {
            return (Value::dynamic(), diags);
        }

        if self.prepare_locals(&referenced_locals(expr)).is_err() {
            return (Value::dynamic(), self.locals.lock().errors.clone());
        }
        evaluate(expr, self)
    }

    /// Reports references that cannot be resolved during loading, with OpenTofu's summaries.
    ///
    /// The check follows local values depth first. If `expr` uses `local.a`, and `local.a` uses a resource, it reports
    /// two errors: one at the reference to the resource, and one at `expr` that names `local.a`.
    pub(crate) fn check_static_references(&self, expr: &Expr) -> Diags {
        let mut diags = Diags::new();
        let mut seen = BTreeSet::new();

        // Recursion would overflow the stack on a long chain of locals.
        let mut stack = vec![Frame::new(None, expr, &mut diags)];
        while let Some(frame) = stack.last_mut() {
            let Some(reference) = frame.remaining.next() else {
                // An error in a local is also an error of the expression that uses it.
                if let Some(finished) = stack.pop()
                    && finished.has_error
                    && let Some(name) = finished.local
                    && let Some(parent) = stack.last_mut()
                {
                    let detail = format!(
                        "This expression depends on local.{name}, which cannot \
                         be evaluated while the configuration is loading."
                    );
                    diags.push(Diag::error("Unable to compute static value", detail).at(expr.span));
                    parent.has_error = true;
                }
                continue;
            };

            if let Some(error) = self.check_static_subject(&reference.subject) {
                diags.push(error.at(reference.span));
                frame.has_error = true;
            } else if let Subject::Local(name) = &reference.subject
                && let Some(local) = self.module.locals.get(name)
                && seen.insert(name.clone())
            {
                stack.push(Frame::new(Some(name.clone()), &local.expr, &mut diags));
            }
        }
        diags
    }

    /// Returns the error for an object that is unavailable during loading.
    fn check_static_subject(&self, subject: &Subject) -> Option<Diag> {
        let error = match subject {
            Subject::Local(name) if !self.module.locals.contains_key(name) => Diag::error(
                "Undefined local",
                format!("Local value {name:?} is not declared in this module."),
            ),
            Subject::Var(name) => match self.module.variables.get(name) {
                Some(variable) if variable.never_constant => Diag::error(
                    "Unable to use variable in static context",
                    format!(
                        "Variable {name:?} sets const = false, so it cannot be used while the \
                         configuration is loading."
                    ),
                ),
                Some(_) => return None,
                None => Diag::error(
                    "Undefined variable",
                    format!("Variable {name:?} is not declared in this module."),
                ),
            },
            Subject::Local(_) | Subject::Path(_) | Subject::Terraform(_) => return None,
            Subject::Module { .. } => Diag::error(
                "Module output not supported in static context",
                "Module outputs are not available while the configuration is loading. Use a variable \
                 or a literal.",
            ),
            _ => Diag::error(
                "Dynamic value in static context",
                "This value is not available while the configuration is loading. Use literals, \
                 variables, or local values derived from them.",
            ),
        };
        Some(error)
    }

    /// Evaluates the `version` argument of a module call. Null allows every version.
    pub(crate) fn version(&self, expr: &Expr) -> Result<Constraints, Diags> {
        self.check_call_references(expr, "version")?;
        match self.known_string(expr, "Unknown module version")?.as_str() {
            Some(text) => Ok(parse_constraints(text, expr.span)?.1),
            None => Ok(Constraints::default()),
        }
    }

    /// Evaluates and parses the `source` argument of a module call. `versioned` is whether the call has a version
    /// constraint.
    pub(crate) fn source(&self, expr: &Expr, versioned: bool) -> Result<ModuleSource, Diags> {
        self.check_call_references(expr, "source")?;
        let value = self.known_string(expr, "Unknown module source")?;
        let text = match (value.as_str(), self.dialect()) {
            (Some(text), _) => &**text,
            // Terraform treats null like an empty source, which `parse_source` rejects.
            (None, Dialect::Terraform) => "",
            (None, Dialect::OpenTofu) => return Err(not_a_string(expr).into()),
        };
        parse_source(text, versioned).map_err(|error| error.at(expr.span).into())
    }

    /// Rejects the references that the `source` or `version` argument of a module call cannot use.
    fn check_call_references(&self, expr: &Expr, argument: &str) -> Result<(), Diags> {
        let (references, diags) = match self.dialect() {
            Dialect::Terraform => references(expr),
            // This check is complete, so it leaves no references for the loop below.
            Dialect::OpenTofu => (Vec::new(), self.check_static_references(expr)),
        };
        if diags.has_errors() {
            return Err(diags);
        }

        for reference in &references {
            let is_allowed = match reference.subject {
                Subject::Local(_) | Subject::Var(_) => true,
                Subject::Path(_) => argument == "source",
                _ => false,
            };
            if !is_allowed {
                let detail = format!(
                    "Replace this reference with a literal, a local value or a const variable. The {argument} \
                     is needed to load the module, before other values exist."
                );
                let error = Diag::error(format!("Invalid module {argument}"), detail);
                return Err(error.at(reference.span).into());
            }
        }
        Ok(())
    }

    /// Evaluates the argument that a call passes to a constant variable.
    pub(crate) fn variable_value(&self, variable: &Variable, expr: Option<&Expr>) -> (Value, Diags) {
        let mut diags = Diags::new();
        let input = expr.map(|expr| {
            let (value, errors) = evaluate(expr, self);
            // The loader can run without access to files. If a function such as `file` failed for that reason, the
            // expression is not invalid: its errors are dropped, and its value is unknown.
            let value = if self.context.take_needed_files() {
                Value::dynamic()
            } else {
                diags.extend(errors);
                value
            };
            VariableInput {
                value,
                place: Some(expr.span),
            }
        });
        if diags.has_errors() {
            return (Value::dynamic(), diags);
        }

        let (value, errors) = variable.value(input.as_ref());
        diags.extend(errors);
        if !diags.has_errors() && !value.is_wholly_known() {
            let detail = format!(
                "Variable {:?} sets const = true, so its value must be known before planning. Use \
                 literals, other const variables, or local values derived from them.",
                &*variable.name
            );
            let span = expr.map_or(variable.declared, |expr| expr.span);
            diags.push(Diag::error("Unknown value for const variable", detail).at(span));
        }
        (variable.marked(value), diags)
    }

    /// Evaluates a source or a version to a string or null. `unknown_summary` is the error for an unknown value.
    pub(super) fn known_string(&self, expr: &Expr, unknown_summary: &'static str) -> Result<Value, Diags> {
        let (value, diags) = match self.dialect() {
            Dialect::Terraform => evaluate_as(expr, &Type::String, self),
            Dialect::OpenTofu => {
                let (value, diags) = evaluate(expr, self);
                let Ok(text) = convert(&value, &Type::String) else {
                    return Err(not_a_string(expr).into());
                };
                (text, diags)
            }
        };

        // As in `variable_value`, an expression that needs files is unknown if the loader has no access to them.
        let (value, diags) = if self.context.take_needed_files() {
            (Value::dynamic(), Diags::new())
        } else {
            (value, diags)
        };
        if diags.has_errors() {
            return Err(diags);
        }

        // A const variable cannot be declared sensitive or ephemeral, but its caller can still pass a marked value.
        if value.marks().contains(Mark::Sensitive) {
            let detail = "Sources and versions are displayed, so they cannot be sensitive.";
            return Err(Diag::error("Sensitive value not allowed", detail)
                .at(expr.span)
                .into());
        }
        if value.marks().contains(Mark::Ephemeral) {
            let detail =
                "Plan and apply must use the same sources and versions, so they cannot be ephemeral.";
            return Err(Diag::error("Ephemeral value not allowed", detail)
                .at(expr.span)
                .into());
        }

        if !value.is_wholly_known() {
            let detail = "This value must be known while modules are loading. Use literals, const \
                variables that have a value, or local values derived from them.";
            return Err(Diag::error(unknown_summary, detail).at(expr.span).into());
        }
        Ok(value)
    }
}

fn not_a_string(expr: &Expr) -> Diag {
    Diag::error("Unsuitable value type", "Expected a string.").at(expr.start())
}

fn parse_source(text: &str, versioned: bool) -> Result<ModuleSource, Diag> {
    let invalid = |detail: String| Diag::error("Invalid module source address", detail);
    if text.len() > MAX_SOURCE_BYTES {
        return Err(invalid(format!(
            "The module source exceeds the limit of {MAX_SOURCE_BYTES} bytes."
        )));
    }

    ModuleSource::parse(text, versioned).map_err(|error| match error {
        SourceError::Malformed(reason) if versioned => Diag::error(
            "Invalid registry module source address",
            format!("The version argument requires a registry module source, but {reason}."),
        ),
        SourceError::Malformed(reason) => {
            invalid(format!("{text:?} is not a valid module source: {reason}."))
        }
        SourceError::NoKind => invalid(format!(
            "{text:?} is not a recognized module source. For a local directory, use \"./{text}\"."
        )),
    })
}
