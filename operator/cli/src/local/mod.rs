//! The parts that local commands share: inputs, downloads, the state location and planning.
//!
//! | Module | Purpose |
//! |---|---|
//! | `session`, `workdir` | Locking the state and creating a plan; the directory and the runner's settings |
//! | `inputs`, `prompt` | Reading configuration files and variables, and asking for values and confirmations |
//! | `backend`, `workspace` | Where the states are stored, and which Terraform workspace is selected |
//! | `installer`, `packages` | Downloading providers and modules |
//! | `cli_config`, `credentials` | Terraform's CLI configuration, and the user's credentials |
//! | `plan_file`, `identity` | Saved plans, and the key for the digests of plans |
//! | `encryption` | The checks for a configuration that uses OpenTofu's encryption |
//! | `paths`, `private_file` | The cache and data directories, and the files in `.ashlar` |
//! | `signals` | Interrupts while the state is locked |

pub(crate) mod backend;
pub(crate) mod cli_config;
pub(crate) mod credentials;
pub(crate) mod encryption;
mod identity;
pub(crate) mod inputs;
pub(crate) mod installer;
pub(crate) mod packages;
pub(crate) mod paths;
pub(crate) mod plan_file;
mod private_file;
pub(crate) mod prompt;
pub(crate) mod session;
pub(crate) mod signals;
pub(crate) mod workdir;
pub(crate) mod workspace;
