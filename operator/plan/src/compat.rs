//! Released names of items that have been renamed. New code must not use them.

#[doc(hidden)]
pub use crate::{StepLine as Line, check_blocks as asserts, module_nodes as parts};
