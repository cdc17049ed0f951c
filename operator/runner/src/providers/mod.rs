//! Selects, installs and locks providers, and sends them validation requests.

mod data_store;
mod declaration;
mod install;
mod lock_file;
mod origin;
mod reused;
mod schemas;
mod select;
mod validation;

pub(crate) use declaration::describe_constraints;
pub use lock_file::locked_versions;
pub(crate) use lock_file::{LockEntry, LockFile};
pub(crate) use origin::{PackageOrigin, installer_for_upgrade};
pub(crate) use reused::ConfirmingProviders;
pub(crate) use schemas::load_schemas;
pub(crate) use select::{SelectedProviders, select, select_planned};
pub(crate) use validation::validate_config;
