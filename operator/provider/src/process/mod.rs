//! Starts, monitors and kills the child processes of providers and `local-exec` commands.
//!
//! - `plugin`: a provider's process, from its start and handshake to its exit
//! - `program`: a `local-exec` command
//! - `options`, `command`: the settings of a launch, and the command line that is built from them
//! - `child`: spawns and terminates a process or its supervisor
//! - `private_directory`, `network_env`: the home and temporary directories, and the proxy and CA settings, of a process
//! - `log`: forwards a provider's output to the log

pub(crate) mod child;
mod command;
pub(crate) mod log;
mod network_env;
mod options;
mod plugin;
mod private_directory;
mod program;

pub use command::DEFAULT_PATH;
pub(crate) use log::PluginLog;
pub use log::Redactor;
pub use options::{Environment, LaunchOptions, Launcher};
pub(crate) use plugin::{DisconnectNotifier, Process, first_line};
pub use program::{Program, ProgramOutcome};
