//! The interfaces through which the engine performs side effects.
//!
//! `ashlar-plan` and `ashlar-apply` call these traits. The outer crates implement them, and tests substitute fakes.
//!
//! | Trait | Purpose |
//! |---|---|
//! | [`Providers`], [`Provider`] | Start providers and call them, independent of the plugin protocol version |
//! | [`Provisioners`] | Run provisioners |
//! | [`RunStore`] | Append journal records and save the state |
//! | [`States`] | Read other states for `terraform_remote_state` |
//! | [`Outside`] | Supply time and randomness |
//! | [`Progress`] | Receive progress events |
//!
//! # Invariants
//!
//! - The crate performs no I/O and does not depend on an async runtime, gRPC or Kubernetes.
//! - Values cross the provider interface without sensitive or ephemeral marks.
//! - A failed call is a [`ProviderDiag`] whose [`CallFault`] states whether the provider may have acted.

mod backends;
mod outside;
mod progress;
mod provider;
mod provisioner;
mod run;
mod states;

pub use backends::{AccessKey, AssumeRole, HttpBackend, S3Backend, SecretString, WebIdentityToken};
pub use outside::Outside;
pub use progress::{Activity, Event, Invoked, KnownBy, Progress, Task, Unwatched};
pub use provider::{
    Answer, Applied, ApplyRequest, CallFault, Deferred, FunctionFault, ImportRequest, Imported,
    ImportedObject, ListRequest, Listed, MoveRequest, MovedObject, Opened, PlanRequest, Planned, Provider,
    ProviderDiag, Providers, Read, ReadDataRequest, ReadRequest, Renewed, Told, UpgradeRequest, was_heard,
};
pub use provisioner::{Hearer, ProvisionRequest, Provisioners};
pub use run::{Intent, Moved, Outcome, Record, RunStore, StopFlag, Subject};
pub use states::{ClusterAccess, StatePlace, States};
