//! What a plan stores for its checks and its apply.
//!
//! | Module | Purpose |
//! |---|---|
//! | `stored_plan` | The stored form of a plan and its files, and its digest |
//! | `stored_edit` | The same for an Operation that edits the state |
//! | `bound_arguments` | The provider settings that an approval fixes |
//! | `destroy_settings` | Identifies settings such as `prevent_destroy`, which a later destroy must follow |
//! | [`exports`] | The masked plans that checks read |

pub(super) mod bound_arguments;
pub(super) mod destroy_settings;
pub mod exports;
pub(super) mod stored_edit;
pub(super) mod stored_plan;
