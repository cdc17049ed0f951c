//! The previous names of renamed exports.

#[doc(hidden)]
pub use crate::{LocalExecPolicy as LocalPrograms, ProvisionerPolicy as Rules, ProvisionerRunner as Runner};
