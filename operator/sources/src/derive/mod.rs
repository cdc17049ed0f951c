//! Computes content from downloaded Git trees, for a revision that does not exist yet: the result of a merge (`merge`), or
//! the artifact that Flux would create from a checkout (`flux`).
//!
//! Unpacking replaces links and omits invalid names, so each computation first recovers the committed entries of its inputs
//! (`listing`). It then selects the entries of the result, and unpacks them like a download. The result therefore has the
//! digest that a later download will have.
//!
//! Results are cached. Their index keys include a version, which must change whenever the same inputs give another result.

mod flux;
mod listing;
mod merge;

pub use self::merge::Merged;
pub(crate) use self::{flux::flux_artifact, merge::merge};
