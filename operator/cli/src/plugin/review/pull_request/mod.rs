//! The commands with `--pull-request`, which are in `plan` and `decide`. For both, `lookup` reads the objects, and `previews`
//! interprets them without I/O.

pub(super) mod decide;
pub(in crate::plugin) mod lookup;
pub(in crate::plugin) mod plan;
mod previews;
