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
//! - A lock is taken over only after its holder is gone. Fencing numbers reject late writes by that holder.
//! - A journal is replayed only over the state that it was written for.
//! - No part of a state has an owner reference, so neither a deletion nor a restore lets the garbage collector remove it.
//! - The state Secret stays marked as being re-encrypted until the state, its journal and its history use the same key.
//! - Errors and logs name objects and causes, never stored values.
//!
//! Both [`mod@file`] and [`kube`] use `recovery` to replay a journal, and `lock_info` to describe a lock's holder.

mod compat;
pub mod file;
pub mod kube;
mod lock_info;
mod recovery;

#[doc(hidden)]
pub use compat::*;
pub use lock_info::LockInfo;
pub use recovery::{ArchivedState, CompletedOperation, PulledState, Recovered, StateOwner};
