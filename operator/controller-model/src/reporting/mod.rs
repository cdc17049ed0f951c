//! Formats bounded, redacted values and bookkeeping for a status.
//!
//! | Module | Purpose |
//! |---|---|
//! | [`message`] | Redacts secrets, and formats diagnostics within a size limit |
//! | `repeats` | Drops the diagnostics that repeat an earlier one |
//! | [`warnings`] | Builds `status.warnings` |
//! | [`bookkeeping`] | Reads and writes `status.internal` |
//! | [`contradiction`] | A disagreement between the apply identity and a plan |
//! | [`time`] | Parses durations, and rounds timestamps as the API server does |

pub mod bookkeeping;
pub mod contradiction;
pub mod message;
pub(crate) mod repeats;
pub mod time;
pub mod warnings;
