//! Compiles the CEL source of a rule or of an `autoWhen` entry, with the variables that it may use.

use ashlar_api::PolicyRule;

use crate::{
    document::{PLAN_VARIABLES, VARIABLES},
    expression::{self, Expression, Report, Variable},
};

/// The cost limit of a rule for an empty plan.
pub(crate) const BASE_COST: u64 = 1_000_000;

/// The text of an expression, and the variables that are defined for it.
pub(crate) struct Source<'a> {
    text: &'a str,
    variables: &'static [Variable],
}

impl<'a> Source<'a> {
    /// A rule without an expression is always true. Only a rule that selects changes has the variable `change`.
    pub(crate) fn of_rule(rule: &'a PolicyRule) -> Self {
        Self {
            text: rule.expression.as_deref().unwrap_or("true"),
            variables: match rule.changes {
                Some(_) => &VARIABLES,
                None => &PLAN_VARIABLES,
            },
        }
    }

    pub(crate) fn of_auto_when(text: &'a str) -> Self {
        Self {
            text,
            variables: &PLAN_VARIABLES,
        }
    }

    pub(crate) fn compile(&self) -> Result<Expression, String> {
        Expression::compile(self.text, self.variables)
    }

    /// Finds probable mistakes and the names that the expression uses. The report is empty if it does not compile.
    pub(crate) fn analyze(&self) -> Report {
        match self.compile() {
            // The elements of `plan.changes` have the fields of `change`, even where that variable is not defined.
            Ok(_) => expression::check(self.text, &VARIABLES),
            Err(_) => Report::default(),
        }
    }
}
