//! Finds the secrets that have no mark, and hides secrets in what a run publishes. Pure.
//!
//! | Module | Purpose |
//! |---|---|
//! | `json` | Masks the marked values of a JSON plan |
//! | `secret_copies` | Marks the copies that providers make of sensitive values |
//! | `public_constants` | Exempts the values that the configuration itself publishes from that search |
//! | `hidden_arguments` | Masks the arguments of providers that may be credentials |

pub(super) mod hidden_arguments;
pub(super) mod json;
pub(super) mod public_constants;
pub mod secret_copies;
