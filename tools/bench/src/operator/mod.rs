//! The benchmarks of the operator and its console.

pub(crate) mod console;
pub(crate) mod fleet;
pub(crate) mod isolation;
pub(crate) mod monorepo;
pub(crate) mod pull_requests;
pub(crate) mod refresh;
pub(crate) mod state;
pub(crate) mod warm;
