//! Defines the requests, progress and results that the reconciler and runs exchange.
//!
//! | Module | Purpose |
//! |---|---|
//! | [`request`] | What the reconciler asks a run to do |
//! | [`operation`] | The Operation in the request for a state edit |
//! | [`run_state`] | How far a run has come |
//! | [`result`] | What a finished run reports |
//! | [`transcript`] | The log and the diagnostics of a run, with its `timeline` and its [`measurements`] |
//! | [`job`] | The Secret that carries all of this to and from a Job |
//! | [`pin`] | The hashes with which an apply's Pod verifies that Secret |
//! | [`provider_cache`] | The ticket with which a Job uses the operator's provider cache |

pub mod job;
pub mod measurements;
pub mod operation;
pub mod pin;
pub mod provider_cache;
pub mod request;
pub mod result;
pub mod run_state;
pub(crate) mod timeline;
pub mod transcript;
