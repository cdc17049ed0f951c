//! Inspects finished plans for the approval gate.
//!
//! | Module | Question |
//! |---|---|
//! | `drift` | Which changes that were made outside Ashlar does the plan revert or record? |
//! | `vanished` | Which stored objects did the refresh report as missing? |
//! | `retained` | Which objects does the plan destroy although the state marks them as retained? |
//! | `remainder` | Does the plan only complete an approved plan whose apply was interrupted? |
//! | `normalization` | Did two plans find the same objects, apart from null and empty attributes? |

pub(crate) mod drift;
pub(crate) mod normalization;
pub(crate) mod remainder;
pub(crate) mod retained;
pub(crate) mod vanished;
