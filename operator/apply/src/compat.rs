//! The released names of renamed exports.

#[doc(hidden)]
pub use crate::{ApplyResult as Applied, GracePeriods as Patience, Persistence as Kept};
