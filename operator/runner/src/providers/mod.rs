//! Selects, installs and locks providers, and sends them validation requests.
//!
//! | Module | Contents |
//! |---|---|
//! | `select` | Chooses the executable or sidecar of every provider in a run |
//! | `install` | Chooses the version of one provider, installs it and hashes its executable |
//! | `origin` | Chooses between Terraform's and OpenTofu's registry |
//! | `lock_file` | Reads and writes `.terraform.lock.hcl` |
//! | `declaration` | Locates a provider in the configuration, for error messages |
//! | `schemas`, `data_store` | Obtains the schemas, and decides whether `terraform_data` has a `store` block |
//! | `validation` | Sends each block to its provider for validation |
//! | `reused` | Repeats a failed call of a reused process with a new process |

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
