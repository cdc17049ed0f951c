//! Starts, monitors and kills the child processes of providers and `local-exec` commands.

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
