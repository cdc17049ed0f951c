//! Formats bounded, redacted values and bookkeeping for a status.

pub mod bookkeeping;
pub mod message;
pub(crate) mod repeats;
pub mod time;
pub mod warnings;
