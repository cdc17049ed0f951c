//! Runs provider plugins and calls them over gRPC (plugin protocols 5 and 6).
//!
//! [`Plugins`] starts the providers of one run on demand. Each process begins as [`launch`], which applies resource
//! limits ([`ProcessLimits`]) and the [`Sandbox`] before it executes the provider. The provider prints a handshake, and the
//! client connects with mutual TLS. The engine sees only `ashlar_port::Provider`, which [`Builtin`] also implements.
//!
//! [`WarmPool`] reuses processes between runs, and [`SchemaCache`] stores schemas by binary digest. A [`Sidecar`] is a
//! provider in another container. [`Program`] runs `local-exec` commands in the same sandbox. [`MemoryGate`] delays
//! starts while the container lacks memory.
//!
//! # Terms
//!
//! - A *run* is one command, such as a plan or an apply. Each run has its own [`Plugins`].
//! - A *check* is a periodic plan that looks for drift. In a *shared check*, several Workspaces use the same processes
//!   concurrently. See [`Purpose`].
//! - A *tenant* owns processes in the pool. It is one Workspace, or the Workspaces whose shared checks use the same
//!   processes.
//! - The *supervisor* is a process between the operator and a sandboxed program. It kills the program's descendants.
//! - The *relay* runs in a sidecar's container. It starts the provider, and forwards connections to it. See [`relay()`].
//!
//! # Invariants
//!
//! - A crash, timeout or invalid response becomes an error that names the provider and the call.
//! - Responses and logs use bounded memory.
//! - When the process that started a provider exits, the provider and its children end too. A supervisor exits only
//!   after all of them. In the CLI, the children of a provider that exits normally survive.
//! - A process is reused only by the same tenant, with the same files, variables and configuration. The exception is a
//!   shared check ([`Purpose::SharedCheck`]), whose result is trusted only if it finds no changes.
//! - A process is never reused after a failure. An apply that does not immediately follow its plan also gets new
//!   processes, because the login session of an idle process may have expired.
//! - A schema is shared between tenants only if it comes from a process that received no tenant data. A schema from a
//!   tenant's environment ([`Plugins::schema_in_environment`]) is not shared.
//! - The start of a provider waits for memory for a bounded time, and only while another run or an idle process can
//!   free memory.
//! - A sidecar serves one run at a time, with one configuration. A run never reconnects, so no request is sent twice.
//! - No process hangs or panics for lack of a thread: threads come from `thread::Builder`, whose error is handled.
//!
//! # Modules
//!
//! Each module imports only those below it.
//!
//! - `plugins`: the providers of one run
//! - `builtin`: the in-process `terraform` provider, and the arguments of backends
//! - `pool`: process reuse between runs
//! - `rpc`: the connection to a plugin, and its calls
//! - `schema`: schema conversion and caching
//! - `sidecar`: sidecar settings, locks and the relay
//! - `process`: child processes and their logs
//! - `memory`: memory measurements and the admission of starts
//! - `launch`: the launcher and the supervisor, which run as child processes
//! - `sandbox`: Landlock, seccomp, cgroups and resource limits
//! - `diagnostics`: the errors of failed calls
//! - `proto`: protocol messages, the handshake and value encoding

mod builtin;
mod compat;
mod diagnostics;
pub mod launch;
mod memory;
mod plugins;
mod pool;
mod process;
mod proto;
mod rpc;
mod sandbox;
mod schema;
mod sidecar;

pub use ashlar_backend::decode_backend;
pub use builtin::{Builtin, UuidGenerator};
#[doc(hidden)]
pub use compat::*;
pub use memory::{MemoryGate, container_memory_limit, container_memory_percent, has_spare_memory};
pub use plugins::{DEFAULT_KUBECONFIG, Plugins, PrivateInputs};
pub use pool::{KeepAlive, PoolMetrics, Purpose, StopReason, WarmLimits, WarmPool};
pub use process::{DEFAULT_PATH, Environment, LaunchOptions, Launcher, Program, ProgramOutcome, Redactor};
pub use proto::ListenAddress;
// The generated clients refer to `crate::codec`.
pub(crate) use proto::codec;
pub use rpc::{PluginOptions, SecretListener, Timeouts};
#[cfg(target_os = "linux")]
pub use sandbox::FilterError;
pub use sandbox::{
    CgroupLimits, LaunchError, ProcessLimits, Sandbox, SandboxError, SandboxMode, is_system_path,
};
pub use schema::{Binary, BlockType, FileDigest, SchemaCache, UpstreamSchemas};
pub use sidecar::{
    ProviderLog, REATTACH_VARIABLE, RelayOutcome, Sidecar, SidecarGuard, SidecarLocks, relay,
    relay_with_launcher, relay_with_log,
};
