//! The interfaces through which the engine performs side effects.
//!
//! `ashlar-plan` and `ashlar-apply` call these traits. The outer crates implement them, and tests substitute fakes.
//!
//! | Trait | Purpose |
//! |---|---|
//! | [`Providers`], [`Provider`] | Start providers and call them, independent of the plugin protocol version |
//! | [`Provisioners`] | Run provisioners |
//! | [`RunStore`] | Append journal records and save the state |
//! | [`RemoteStateReader`] | Read other states for `terraform_remote_state` |
//! | [`HostServices`] | Supply time and randomness |
//! | [`Progress`] | Receive progress events |
//!
//! | Module (imports only those below it) | Contents |
//! |---|---|
//! | `provisioner`, `provider` | The traits for provisioners and providers |
//! | `messages` | The requests and responses of provider calls |
//! | `store` | The journal's records, and [`RunStore`] |
//! | `progress` | Progress events |
//! | `remote_state` | The location of another state, and its reader |
//! | `hcp`, `object_backend`, `backends` | The arguments of Terraform's backends |
//! | `host` | Time and randomness |
//! | `spawn` | The hint for a process or thread that cannot be created |
//! | `stop` | The [`StopFlag`] |
//!
//! # Invariants
//!
//! - The crate performs no I/O and does not depend on an async runtime, gRPC or Kubernetes.
//! - Values cross the provider interface without sensitive or ephemeral marks.
//! - A failed call is a [`ProviderDiag`] whose [`CallFailure`] states whether the provider may have acted.

mod backends;
mod compat;
mod credential_names;
mod hcp;
mod host;
mod messages;
mod object_backend;
mod progress;
mod provider;
mod provisioner;
mod remote_state;
mod spawn;
mod stop;
mod store;

pub use backends::{AccessKey, AssumeRole, HttpBackend, S3Backend, SecretString, WebIdentityToken};
#[doc(hidden)]
pub use compat::*;
pub use credential_names::is_credential_variable;
pub use hcp::{HCP_HOSTNAME, HcpBackend, HcpWorkspaces, token_host, token_variable};
pub use host::HostServices;
pub use messages::{
    AppliedObject, ApplyRequest, CallFailure, Deferred, ImportKey, ImportRequest, ImportedObject,
    ListRequest, ListedObject, MoveRequest, MovedObject, OpenedResource, PlanRequest, PlannedObject,
    ProviderDiag, ProviderFunctionError, ProviderResponse, ReadDataRequest, ReadRequest, RefreshedObject,
    RenewedResource, UpgradeRequest, is_outcome_known,
};
pub use object_backend::{AzureBackend, GcsBackend, ObjectBackend, S3Storage};
pub use progress::{ActionInvocation, Activity, DisplayId, Event, NoProgress, Progress, Task};
pub use provider::{OutputSink, Provider, Providers};
pub use provisioner::{ProvisionRequest, Provisioners};
pub use remote_state::{BackendLocation, ClusterAccess, RemoteStateLocation, RemoteStateReader};
pub use spawn::{PID_LIMIT_HINT, THREAD_STACK, explain_spawn_error};
pub use stop::StopFlag;
pub use store::{DeposedKeyChange, Intent, Outcome, Record, RunStore, StateEncoder, Subject};
