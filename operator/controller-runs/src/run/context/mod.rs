//! What a run carries with it: its session, its shared resources, and how it reports progress.
//!
//! | Module | Purpose |
//! |---|---|
//! | `session` | The context of one run, which nearly every function receives |
//! | [`env`](mod@env) | The clients, caches and pools that the runs of a process share |
//! | `handle` | Reports progress to the executor, and receives confirmation and cancellation |
//! | `log_line` | Describes the engine's events for the log of a Run |
//! | `hooks` | Adjusts the engine's behavior, and records the providers' arguments |
//! | `marker` | Reveals that a restart has interrupted a plan |
//! | [`storage_limit`] | Compares a Job's files with its limit for ephemeral storage |

pub mod env;
pub(crate) mod handle;
pub(super) mod hooks;
pub(super) mod log_line;
pub(super) mod marker;
pub(super) mod session;
pub mod storage_limit;
