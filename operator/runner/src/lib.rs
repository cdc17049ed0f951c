//! One run of a workspace, from files to plan and from plan to state; the same in a cluster and locally.
//!
//! It chooses provider binaries, gives the engine its clock, files and plugins, and calls `plan` and `apply`. Where state
//! and plans are kept, who may approve, and what is shown are the caller's business.

mod apply;
mod beneath;
mod files;
mod functions;
mod inspect;
mod lock_file;
mod lock_providers;
mod look;
mod modules;
mod outside;
mod packages;
mod plan;
mod providers;
mod provisioners;
mod query;
mod redact;
mod settings;
mod states;
mod stop;
mod validate;

pub use apply::{ApplyOutcome, ApplyRequest, apply, check_given, planned_inputs};
pub use ashlar_apply::{Counts, Kept, Patience};
pub use beneath::{entry_names, open_beneath};
pub use files::Files;
pub use functions::ProviderFunctions;
pub use inspect::{schemas_of_plan, schemas_of_state};
pub use lock_file::locked_versions;
pub use lock_providers::{LockNews, LockedPackage, lock_providers, versions_of};
pub use look::{LookRequest, Looked, look};
pub use modules::{Folders, Given, Laid, Modules, read_folder};
pub use outside::SystemOutside;
pub use packages::{Packages, Pins};
pub use plan::{PlanOutcome, PlanRequest, bounded, load_module, plan};
pub use query::{QueryOutcome, QueryRequest, query, read_queries};
pub use settings::{Settings, Warm};
pub use stop::until_stopped;
pub use validate::{Validated, validate};

/// Stack of a thread that runs plans and applies, in bytes. The deepest expression that the parser takes needs about all of
/// tokio's default of 2 MiB in a build without optimization.
pub const THREAD_STACK: usize = 8 << 20;
