//! Decides what the rules of a cluster require of a plan. The operator and `kubectl ashlar policy test` share this code.
//!
//! - [`Rules`] holds the CEL rules of the PlanPolicies that [`cover`](covers) a Workspace, and its `autoWhen` expressions.
//!   It evaluates them for a plan in the JSON format of `terraform show -json`, and finds probable mistakes in them.
//! - [`may_match_destroy`] predicts whether a rule can match a destroy that is not planned yet.
//! - [`tally`] and [`tally_with_extra_approvers`] count PlanApprovals against approval requirements.
//! - [`closure`] checks apply windows.
//!
//! # Modules
//!
//! | Module | Purpose |
//! |---|---|
//! | `rules` | Collects, evaluates and validates the rules |
//! | `source`, `expression` | The CEL text of a rule with its variables; compiling, checking and evaluating it |
//! | `document` | The variables `plan`, `change` and `workspace`, built from a plan |
//! | `destroy` | Whether a rule can match a future destroy plan |
//! | `names`, `check` | Misspelled names in a rule, and mistakes in its `check` |
//! | `approvals`, `windows`, `selector` | Counting approvals, apply windows, and namespace selectors |
//!
//! # Invariants
//!
//! - This crate does no I/O and reads no clock.
//! - An expression never sees a sensitive value, and its time and memory are limited in proportion to the plan's size.
//! - A rule that cannot be evaluated is reported as inconclusive, never as not matching.

mod approvals;
mod check;
mod destroy;
mod document;
mod expression;
mod names;
mod rules;
mod selector;
mod source;
mod windows;

pub use approvals::{Authors, Review, Shortfall, Tally, tally, tally_with_extra_approvers};
pub use destroy::{may_match_deletion, may_match_destroy};
pub use expression::NameKind;
pub use names::{RuleName, matches_any};
pub use rules::{
    Rules,
    evaluate::{needs_masked_value, needs_unknown_value},
    findings::{RuleFindings, RuleSet},
    lint::validate,
    undeclared::declares_destroy,
};
pub use selector::{covers, selector_warnings, selects};
pub use windows::{Closure, closure, window_mistakes};
