//! Computes content from downloaded Git trees, for a revision that does not exist yet.
//!
//! Each computation recovers the committed entries of its inputs, selects the entries of the result, and unpacks them
//! like a download. The result therefore has the digest that a later download will have.
//!
//! Index keys include a version, which must change whenever the same inputs give another result.

mod flux;
mod listing;
mod merge;

pub use self::merge::Merged;
pub(crate) use self::{flux::flux_artifact, merge::merge};
