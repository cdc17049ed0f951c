//! The benchmarks of the CLI, and the configurations that they generate.

pub(crate) mod engine;
pub(crate) mod eval;
mod eval_rows;
pub(crate) mod instructions;
mod layers;
mod provider_configs;
pub(crate) mod providers;
pub(crate) mod schema;
pub(crate) mod shapes;
pub(crate) mod tree;
mod tree_config;
