//! Stores state, journals, plans and locks, locally or in Kubernetes.
//!
//! Two stores implement `ashlar_port::RunStore`:
//! - [`file::FileStore`] uses the state file and lock of Terraform's `local` backend.
//! - [`kube::KubeStore`] uses the Secret and Lease of Terraform's `kubernetes` backend. Large data is split across
//!   several Secrets. The [`kube`] module also stores plans, encrypted with keys derived from the master key.
//!
//! A run acquires the lock and opens the store, which replays the journal of any interrupted run. The result,
//! [`Recovered`], holds the state and the changes whose outcome is unknown. The run then journals each change and
//! saves the state periodically.
//!
//! Invariants:
//! - A state that is unreadable is never treated as empty.
//! - Saving the state is atomic.
//! - A lock is taken over only after its holder is gone. In a cluster, each acquisition gets a higher *fencing number*,
//!   and a Secret that records a higher number rejects the late writes of the earlier holder.
//! - A journal is replayed only over the state that it was written for.
//! - No part of a state has an owner reference, so neither a deletion nor a restore lets the garbage collector remove it.
//! - After a change of the encryption key, the state Secret is marked as being re-encrypted until the state, its journal
//!   and its history all use the same key.
//! - Errors and logs name objects and causes, never stored values.
//!
//! | Module | Contents |
//! |---|---|
//! | [`mod@file`] | The store for local files, which exists only on Unix |
//! | [`kube`] | The store for Secrets and Leases |
//! | `recovery` | Replays a journal over a state, for both stores |
//! | `lock_info` | Describes the holder of a lock, for both stores |
//! | `compat` | Former names of released exports |

mod compat;
#[cfg(unix)]
pub mod file;
pub mod kube;
mod lock_info;
mod recovery;
mod workspace_name;

#[doc(hidden)]
pub use compat::*;
pub use lock_info::LockInfo;
pub use recovery::{ArchivedState, CompletedOperation, PulledState, Recovered, StateOwner};
