//! The commands with `--pull-request`, which are in `plan` and `decide`. For both, `lookup` reads the objects, and `previews`
//! interprets them without I/O.

pub(super) mod decide;
pub(crate) mod lookup;
pub(crate) mod plan;
mod previews;
