//! The entry points. Each converts its request to a [`RunContext`](crate::context::RunContext) and calls the engine,
//! except `lock_providers`, which starts no provider.

pub(crate) mod apply;
mod child_imports;
pub(crate) mod evaluate;
pub(crate) mod inspect;
pub(crate) mod lock_providers;
pub(crate) mod plan;
pub(crate) mod query;
pub(crate) mod read_again;
pub(crate) mod validate;
