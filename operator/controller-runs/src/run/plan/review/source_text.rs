//! Shows expressions as they are written, with the definitions of the values that they use. Pure.

use std::collections::{BTreeSet, VecDeque};

use ashlar_addr::Module;
use ashlar_config::{Output, Tree};
use ashlar_controller_model::{
    changes::{applied_inputs::AppliedInputs, moves::relative_to},
    reporting::message::{REDACTED, Redactor},
};
use ashlar_diag::{Sources, Span};
use ashlar_eval::{Subject, references, source_text};
use ashlar_syntax::Expr;
use ashlar_value::Value;

use super::input_changes::GENERAL_GROUP;
use crate::run::expressions::{calls_of, outside};

const MAX_DEFINITIONS: usize = 200;

/// Where a value comes from.
enum Definition<'a> {
    /// An expression, with the module that contains it.
    Expression(Module, &'a Expr),
    /// The default value of a variable.
    Default(&'a Value),
    /// A variable of the root module.
    Input,
    /// A sensitive variable or output.
    Masked,
}

/// An expression whose references have not been followed yet.
struct Unvisited<'a> {
    module: Module,
    expr: &'a Expr,
    /// The expression that `each` refers to.
    for_each: Option<&'a Expr>,
}

/// A loaded configuration, with its source text and the inputs of its plan.
pub(super) struct Configuration<'a> {
    pub(super) tree: &'a Tree,
    pub(super) sources: &'a Sources,
    pub(super) redactor: &'a Redactor,
    pub(super) inputs: &'a AppliedInputs,
    /// Whether definitions include the arguments for ephemeral variables, and name the sensitive values that they omit.
    /// Either can depend on `terraform.applying`.
    pub(super) shows_ephemeral: bool,
}

impl<'a> Configuration<'a> {
    /// The file and line of a block's header.
    pub(super) fn location(&self, header: Span) -> String {
        let place = self.sources.resolve(header);
        place.map_or_else(String::new, |place| {
            format!("{} line {}", place.file, place.start.line)
        })
    }

    /// The source text of an expression, with known secrets and the calls of `sensitive` masked.
    pub(super) fn text(&self, expr: &Expr) -> String {
        let source = |expr: &Expr| self.sources.text(expr.span).unwrap_or_default();
        let mut text = source(expr).to_owned();
        for call in calls_of("sensitive", expr) {
            // The span of a call inside a JSON string may not select its text. The whole expression is then masked.
            text = match source(call) {
                call if call.contains("sensitive(") => text.replace(call, REDACTED),
                _ => REDACTED.to_owned(),
            };
        }
        self.redactor.redact(&text)
    }

    /// A line such as `local.name = expression` for each variable, local and module output that `expressions` use,
    /// directly or indirectly. `for_each` is the `for_each` argument of the resource that contains the expressions.
    pub(super) fn definitions(
        &self,
        module: &Module,
        expressions: &[&'a Expr],
        for_each: Option<&'a Expr>,
    ) -> Vec<String> {
        let mut pending: VecDeque<_> = expressions
            .iter()
            .map(|&expr| Unvisited {
                module: module.clone(),
                expr,
                for_each,
            })
            .collect();
        let mut seen = BTreeSet::new();
        let mut lines = Vec::new();
        while let Some(Unvisited {
            module: path,
            expr,
            for_each,
        }) = pending.pop_front()
        {
            if lines.len() >= MAX_DEFINITIONS {
                lines.push("(further definitions are omitted)".to_owned());
                break;
            }

            // Do not follow references inside a call of `sensitive`, because their definitions would reveal its value.
            let hidden: Vec<_> = calls_of("sensitive", expr).iter().map(|call| call.span).collect();
            for subject in outside(self.tree, &path, references(expr).0, &hidden) {
                let is_argument = matches!(subject, Subject::Var(_));
                for (name, definition) in self.define(&path, subject, for_each) {
                    let found = self.describe(&path, &name, &definition);
                    if !seen.insert(found.clone()) {
                        continue;
                    }
                    lines.extend(found);

                    if let Definition::Expression(module, expr) = definition {
                        // In the argument of a module call, `each` refers to the `for_each` of that call.
                        let for_each = match self.tree.call(&path) {
                            Some((_, call)) if is_argument => call.for_each.as_ref(),
                            _ => None,
                        };
                        pending.push_back(Unvisited {
                            module,
                            expr,
                            for_each,
                        });
                    }
                }
            }
        }
        lines
    }

    /// The lines that show the definition of `name` in module `path`.
    fn describe(&self, path: &Module, name: &str, definition: &Definition<'_>) -> Vec<String> {
        let value = match definition {
            Definition::Expression(_, expr) => self.text(expr),
            Definition::Default(value) => self.redactor.redact(&source_text(value)),
            Definition::Masked if self.shows_ephemeral => REDACTED.to_owned(),
            Definition::Masked => return Vec::new(),
            Definition::Input => return self.root_variable(name).collect(),
        };
        if path.is_root() {
            vec![format!("{name} = {value}")]
        } else {
            vec![format!("{name} (in {path}) = {value}")]
        }
    }

    /// Resolves a reference in module `path` to names and definitions.
    fn define(
        &self,
        path: &Module,
        subject: Subject,
        for_each: Option<&'a Expr>,
    ) -> Vec<(String, Definition<'a>)> {
        let module = |path: &Module| self.tree.members.get(path).map(|member| &member.module);
        let here = |expr| Definition::Expression(path.clone(), expr);
        let (name, definition) = match subject {
            Subject::Local(name) => {
                let local = module(path).and_then(|module| module.locals.get(&name));
                (format!("local.{name}"), local.map(|local| here(&local.expr)))
            }
            Subject::Each(_) => ("for_each".to_owned(), for_each.map(here)),
            Subject::Var(name) => {
                let variable = module(path).and_then(|module| module.variables.get(&name));
                let is_masked = variable.is_some_and(|variable| {
                    variable.sensitive || (variable.ephemeral && !self.shows_ephemeral)
                });
                let definition = match (path.parent(), self.tree.arguments(path).get(&name)) {
                    (None, _) => Some(Definition::Input),
                    _ if is_masked => Some(Definition::Masked),
                    (Some(parent), Some(argument)) => Some(Definition::Expression(parent, argument)),
                    (Some(_), None) => {
                        variable
                            .and_then(|variable| variable.default.as_ref())
                            .map(|default| {
                                // The default of an ephemeral variable is a value, which is never shown.
                                if variable.is_some_and(|variable| variable.ephemeral) {
                                    Definition::Masked
                                } else {
                                    Definition::Default(default)
                                }
                            })
                    }
                };
                (format!("var.{name}"), definition)
            }
            Subject::Module { call, output } => {
                let child = path.child(call.clone());
                let outputs = module(&child).into_iter().flat_map(|module| &module.outputs);
                let selected =
                    outputs.filter(|(name, _)| output.as_ref().is_none_or(|output| output == *name));
                let define = |declared: &'a Output| {
                    if declared.sensitive {
                        Definition::Masked
                    } else {
                        Definition::Expression(child.clone(), &declared.value)
                    }
                };
                return selected
                    .map(|(name, declared)| (format!("module.{call}.{name}"), define(declared)))
                    .collect();
            }
            _ => return Vec::new(),
        };
        match definition {
            Some(definition) => vec![(name, definition)],
            None => Vec::new(),
        }
    }

    /// The lines for a variable of the root module. The plan's inputs can have a separate entry for each attribute or
    /// element of a variable, and each entry becomes one line.
    fn root_variable(&self, name: &str) -> impl Iterator<Item = String> {
        let inputs = self.inputs.groups.get(GENERAL_GROUP).into_iter().flatten();
        let parts = inputs.filter(move |(key, _)| relative_to(key, name).is_some());
        parts.map(|(key, input)| format!("{key} = {}", input.text.as_deref().unwrap_or(REDACTED)))
    }
}
