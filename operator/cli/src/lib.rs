//! The `ashlar` command: local Terraform workflows, state management and the operator's entry point.
//!
//! [`main`] is the only public item. Each module imports only those below it:
//!
//! - `entry` parses the arguments, and `log` configures logging. If the program is named `kubectl-ashlar`, it runs the plugin.
//! - `commands` implements the `ashlar` commands.
//! - `state_store` reads, locks and edits a state in a file or a Secret.
//! - `local` prepares a directory for `ashlar_runner`: variables, downloads, the backend and the state lock.
//! - `ui` prints results, diagnostics and progress, as text or as JSON.
//! - `args` defines the commands and their options.
//!
//! Invariants:
//! - A state is written only under its lock.
//! - A remote or relocated state is never mistaken for an empty one.
//! - Exit status 2 never means an error. It is the result of `--detailed-exitcode`, `--compare` or `policy test`.

mod args;
mod commands;
mod entry;
mod local;
mod log;
#[cfg(test)]
mod reference;
mod state_store;
mod ui;

pub use entry::main;
