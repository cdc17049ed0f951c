//! Loads module trees from directories, downloaded packages, or files in memory.
//!
//! A *resolver* finds the files of a called module. A *package* is the download of a remote source, and can contain several
//! modules. A *pin* records which revision of a package a run used, so that later runs use the same one.
//!
//! - `load`: chooses the resolver for a run, and loads the tree
//! - `directory`, `in_memory`: the resolvers for modules on disk, and among the files of a plan or a fetched source
//! - `remote`: selects, downloads and pins packages, for both the CLI and the operator
//! - `installer`: copies packages to `.terraform/modules`, for the CLI
//! - `read`: reads the configuration files of one directory

mod directory;
mod in_memory;
mod installer;
mod load;
mod read;
mod remote;

pub use directory::DirectoryResolver;
pub use in_memory::{InMemoryResolver, ModuleLocations};
pub use installer::ModuleInstaller;
pub(crate) use load::RootModule;
pub use load::{Modules, load_module, load_module_with};
pub use read::read_config_files;
pub(crate) use read::read_matching;
pub use remote::{Pins, RemoteModules, ResolveError, StoredPins};
