//! Runs provider plugins and calls them over gRPC (plugin protocols 5 and 6).
//!
//! [`Plugins`] starts the providers of one run on demand. Each process begins as [`launch`], which applies resource
//! limits ([`Bounds`]) and the [`Sandbox`] before it executes the provider. The provider prints a handshake, and the
//! client connects with mutual TLS. The engine sees only `ashlar_port::Provider`, which [`Builtin`] also implements.
//!
//! [`WarmPool`] reuses processes between runs, and [`SchemaCache`] stores schemas by binary digest. A [`Sidecar`] is a
//! provider in another container. [`Program`] runs `local-exec` commands in the same sandbox. [`MemoryGate`] delays
//! starts while the container lacks memory.
//!
//! # Invariants
//!
//! - A crash, timeout or invalid response becomes an error that names the provider and the call.
//! - Responses and logs use bounded memory.
//! - A process is reused only by the same Workspace with the same inputs, and never after a failure.
//! - Shared schemas come from a process that received no tenant data.
//! - A sidecar serves one run at a time. A run never reconnects, so no request is sent twice.

mod admission;
mod bounds;
mod builtin;
mod calls;
mod cgroup;
mod client;
mod codec;
mod connect;
mod default_kubeconfig;
mod descent;
mod executable;
mod fault;
#[cfg(target_os = "linux")]
mod filter;
mod handshake;
mod known;
pub mod launch;
mod lease;
mod log;
mod memory;
mod network_env;
mod packed;
mod plugin;
mod pool;
mod private_folder;
mod private_inputs;
mod process;
mod program;
mod proto;
mod relay;
mod running;
mod sandbox;
mod schema;
mod schema_cache;
mod secrets;
mod sidecar;
mod supervise;
mod tls;
mod validation;
mod warm;
mod warm_counts;
mod warm_rules;
mod wire;

pub use admission::MemoryGate;
pub use bounds::Bounds;
pub use builtin::{Builtin, Uuids};
pub use cgroup::CgroupLimits;
pub use client::Timeouts;
pub use default_kubeconfig::DEFAULT_KUBECONFIG;
#[cfg(target_os = "linux")]
pub use filter::FilterError;
pub use launch::{Fence, LaunchError};
pub use log::Redactor;
pub use memory::{container_memory_limit, container_memory_percent};
pub use plugin::{Listener, PluginOptions};
pub use pool::Plugins;
pub use private_inputs::PrivateInputs;
pub use process::{Environment, LaunchOptions, Launcher};
pub use program::{Ending, Program};
pub use relay::{Listen, ProviderLog, Served, relay, relay_with_launcher, relay_with_log};
pub use sandbox::{Sandbox, SandboxError};
pub use schema_cache::{Binary, FileDigest, SchemaCache};
pub use sidecar::{REATTACH, Sidecar, Taken, Turns};
pub use validation::Validation;
pub use warm::{Anchor, WarmPool};
pub use warm_counts::WarmCounts;
pub use warm_rules::{Ended, WarmLimits};
