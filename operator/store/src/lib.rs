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
//! - Saving the state is atomic.
//! - A lock is taken over only after its holder is gone. Fencing numbers reject late writes by that holder.
//! - A journal is replayed only over the state that it was written for.
//! - Errors and logs name objects and causes, never stored values.
//!
//! [`mod@file`] and [`kube`] are independent. Both import `recovery` (journal replay), and `lock_info` below it.

mod compat;
pub mod file;
pub mod kube;
mod lock_info;
mod recovery;

#[doc(hidden)]
pub use compat::*;
pub use lock_info::LockInfo;
pub use recovery::{ArchivedState, CompletedOperation, PulledState, Recovered, StateOwner};
