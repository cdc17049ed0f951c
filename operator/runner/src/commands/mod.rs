//! The entry points. Each converts its request to a [`RunContext`](crate::context::RunContext) and calls the engine,
//! except `lock_providers`, which starts no provider.
//!
//! - `plan`, `apply`, `validate`, `query`: the commands of the same names
//! - `evaluate`: evaluates a configuration against a state, for `console` and `graph`
//! - `inspect`: loads the schemas and configuration that are needed to display a state or a plan
//! - `read_again`: repeats the reads that a plan's providers depend on, without applying the plan
//! - `lock_providers`: `providers lock`
//! - `requested_import`: the import of `ashlar import` or an Operation, which replaces the `import` blocks
//! - `child_imports`: compatibility with releases that ignored `import` blocks in child modules

pub(crate) mod apply;
mod child_imports;
pub(crate) mod evaluate;
pub(crate) mod inspect;
pub(crate) mod lock_providers;
pub(crate) mod plan;
pub(crate) mod query;
pub(crate) mod read_again;
mod requested_import;
pub(crate) mod validate;
