//! Evaluates syntax trees to values.
//!
//! [`evaluate()`] finds each [`Reference`] in an expression, resolves it through the caller's [`Scope`], and then
//! computes the value. It continues after an error, using an unknown value for the part that failed.
//!
//! - [`decode_block`] evaluates a body against a provider schema and expands `dynamic` blocks.
//! - [`references`] and [`block_references`] list dependencies without evaluating them.
//! - [`type_constraint`], [`Variable`] and [`CheckRule`] implement input variables and custom conditions.
//!
//! Behavior reference: HCL `hclsyntax`, `typeexpr`, `hcldec` and `dynblock`; Terraform `lang` and `configschema`.
//!
//! # Modules
//!
//! A module imports only those below it in this list.
//!
//! - `variable`, `condition`, `console`: input variables, custom conditions and console input
//! - [`paths`]: finds the file paths that expressions can use
//! - `decode`: evaluates a body to an object
//! - `expr`: evaluates an expression to a value
//! - `scope`: the values, cache and limits that callers supply
//! - `reference`: parses, finds and checks references
//! - `body`: matches a body against a schema or a shape
//! - `types`, `display`, `access`, `suggest`: type constraints, formatting, indexing and spelling suggestions
//!
//! # Invariants
//!
//! - The evaluator retains no state between calls, except in the scope's [`ExprCache`] and the budget. All I/O goes through
//!   [`ashlar_funcs::FunctionContext`].
//! - Steps, memory, nesting and time are charged to the run's [`Budget`](ashlar_funcs::Budget). The first exceeded limit ends
//!   the run, and `try` and `can` cannot suppress it.
//! - An expression reserves memory in the budget before it allocates. Memory counts for as long as it is in use, even
//!   in a cache. Code that copies a value into another form must therefore charge the copy to the budget too.
//! - A cache never hides a changed file.
//! - Diagnostics never show sensitive or ephemeral values, even in loops and templates that remove their marks.
//!
//! [`Scope::caps`] keeps its name, short for "capabilities", because it was released.

mod access;
mod body;
mod compat;
mod condition;
mod console;
mod decode;
mod display;
mod expr;
#[cfg(test)]
mod fixture;
pub mod paths;
mod reference;
mod scope;
mod suggest;
mod types;
mod variable;

pub use access::{get_attr, index};
pub use body::content::{nested_bodies, static_items};
pub use body::schemas::arguments_schema;
pub use body::shape::{Shape, ShapeContent, only_arguments};
#[doc(hidden)]
pub use compat::*;
pub use condition::{CONDITION_SHAPE, CheckRule};
pub use console::evaluate_for_console;
pub use decode::block_attributes::{BlockAttribute, block_attributes};
pub use decode::{decode_block, locate::locate, validate_block};
pub use display::source_text::source_text;
pub use display::value::{format_value, quote};
pub use expr::describe::{ErrorCause, describe_references};
pub use expr::{
    check_references, decode_constant, evaluate, evaluate_as, evaluate_constant, evaluate_with,
    evaluate_with_only, type_constraint,
};
pub use reference::find::{
    block_references, calls, computed_indexes, references, string_literals, traversals, traversals_in_block,
};
pub use reference::{Reference, Subject, errors as reference_errors};
pub use scope::constant::{ConstantContext, with_budget, with_run_budget};
pub use scope::{MapScope, Scope, cache::ExprCache};
pub use suggest::suggest;
pub use types::defaults::Defaults;
pub use variable::{ParseMode, Variable, VariableInput, declaration::VARIABLE_SHAPE, module_call_arguments};
