//! The built-in functions of the Terraform and OpenTofu languages.
//!
//! Each function is a [`Builtin`] entry in the table of a [`Family`]. The entry holds its signature, description,
//! examples and implementation. `docs/reference/functions.md` is generated from these tables.
//!
//! The evaluator looks up a function with [`find`] and invokes it with [`call`], which checks the argument count,
//! converts the arguments and handles null, unknown and marked values. A failure is a [`FuncError`], to which the
//! evaluator adds a source range. Functions that need unevaluated arguments, such as `try`, run in `ashlar-eval`.
//!
//! # Modules
//!
//! Imports point downward in this list.
//!
//! - `watch`: detects that the result of a filesystem function has changed.
//! - `registry`, `call`: lookup by name, and the steps common to every call.
//! - `families`: the definition and implementation of every function, such as `text`, `numeric` and `files`.
//! - `support`: the helpers that families share.
//! - `builtin`, `args`: function definitions, and the arguments that an implementation receives.
//! - `context`, `error`: the environment of a call, and its errors.
//! - `budget`: the evaluation limits of a run, and its use of time and memory.
//!
//! # Invariants
//!
//! - Results match Terraform's byte for byte, because any difference would cause a planned change.
//! - Files, time, randomness, providers and the memory budget are accessed only through [`FunctionContext`].
//! - Instances, planned values, memory, nesting and time are charged to the run's [`Budget`]. The first exceeded limit
//!   ends the run.
//! - Errors identify the offending input unless it is sensitive or ephemeral.

mod args;
mod budget;
mod builtin;
mod call;
mod compat;
mod context;
mod error;
mod families;
mod registry;
mod support;
mod watch;

pub use args::Args;
pub use budget::limits::{EvaluationLimits, is_cancellation, is_limit_error, is_memory_shortage};
pub use budget::memory::{Evictable, Reservations};
pub use budget::{Budget, Exhausted, RunMonitor, Timer};
pub use builtin::{Builtin, Code, Param, Purity, Ty, TypeRule};
pub use call::{call, call_redacted};
#[doc(hidden)]
pub use compat::*;
pub use context::{EmptyContext, FileAccess, FileCall, FileError, FileKind, FileVersion, FunctionContext};
pub use error::{FuncError, FuncErrorKind};
pub use families::files::path::clean as clean_path;
pub use registry::{Family, all, families, find};
pub use watch::FileWatch;
