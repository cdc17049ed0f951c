//! Reads and writes a state outside the Workspace's Secret: the state in the module's backend, or the *replica*, which is
//! a copy that Ashlar maintains in such a backend.
//!
//! Only the Workspace's credentials are used, and no lock is ever taken. Every error is a redacted message for the status.
//!
//! | Module | Purpose |
//! |---|---|
//! | `arguments` | Evaluates the arguments of the backend or the replica |
//! | `kubernetes`, `hcp` | Special rules for the `kubernetes` backend, and for HCP Terraform |
//! | `error` | Distinguishes invalid settings from an unavailable backend |

mod arguments;
mod error;
mod hcp;
mod kubernetes;

use std::{sync::Arc, time::Duration};

use ashlar_controller_model::{
    reporting::message::{Redactor, truncate},
    settings::inputs::RunInputs,
    sources::bundle::{Bundle, engine_dialect},
};
use ashlar_port::{BackendLocation, HttpBackend, ObjectBackend, RemoteStateLocation};
use ashlar_provider::decode_backend;
use ashlar_runner::BackendAccess;
use ashlar_sources::{BackendEnvironment, Limits, ObjectVersion, WriteOutcome, redacted};
use ashlar_store::kube::MAX_STATE_BYTES;
use ashlar_value::Value;

pub(super) use self::error::BackendError;
use self::{
    arguments::{Arguments, ModuleBackend},
    hcp::HcpTarget,
    kubernetes::SecretBackend,
};
use super::{context::session::RunSession, fetch::files::EarlyFiles, inputs::credentials::Credentials};

/// The time limit for one read or write, which must suffice for the largest state.
const TIMEOUT: Duration = Duration::from_secs(300);

/// A client for one state in a backend.
///
/// The run's [`Credentials`] must outlive this client, because dropping them deletes the credential files.
pub(super) struct ExternalState {
    target: Target,
    location: String,
    /// The Terraform workspace.
    workspace: String,
    access: BackendAccess,
    redactor: Redactor,
    /// Says which identity is used, if the Workspace has two.
    identity_note: Option<String>,
}

/// Where the state is stored, by the protocol that reaches it.
enum Target {
    Object(Box<ObjectBackend>),
    Http(Box<HttpBackend>),
    Secret(Box<SecretBackend>),
    Hcp(Box<HcpTarget>),
}

/// The state file as it was read from a backend.
pub(super) struct ExternalObject {
    /// The content, which may be empty.
    pub(super) bytes: Vec<u8>,
    /// The version that a conditional write requires. `None` for a type of backend that Ashlar never writes.
    version: Option<ObjectVersion>,
}

impl ExternalState {
    /// The state in the module's backend.
    pub(super) fn backend(
        session: &RunSession,
        bundle: &Bundle,
        inputs: &RunInputs,
        credentials: &Credentials,
    ) -> Result<Self, BackendError> {
        ModuleBackend::of(session, bundle, inputs)
            .backend()
            .and_then(|arguments| Self::new(session, bundle, inputs, credentials, &arguments))
            .map_err(|error| {
                BackendError::Invalid(error).for_status("Cannot use spec.state.backend.", &inputs.redactor)
            })
    }

    /// The state at the location of `spec.state.replica`.
    pub(super) fn replica(
        session: &RunSession,
        bundle: &Bundle,
        inputs: &RunInputs,
        credentials: &Credentials,
    ) -> Result<Self, BackendError> {
        let settings = session.settings.replica.as_ref();
        settings
            .ok_or_else(|| "The field is not set.".to_owned())
            .and_then(|settings| ModuleBackend::of(session, bundle, inputs).replica(settings))
            .and_then(|arguments| Self::new(session, bundle, inputs, credentials, &arguments))
            .map_err(|error| {
                BackendError::Invalid(error).for_status("Cannot use spec.state.replica.", &inputs.redactor)
            })
    }

    fn new(
        session: &RunSession,
        bundle: &Bundle,
        inputs: &RunInputs,
        credentials: &Credentials,
        arguments: &Arguments,
    ) -> Result<Self, String> {
        let mut settings = session.env.shared.runner.clone();
        settings.credentials = credentials.files();
        let mut redactor = arguments.redactor(&inputs.redactor);
        if let Some(files) = &settings.credentials {
            redactor = redactor.with_engine(files.redact.clone());
        }

        let limits = Limits {
            package_bytes: MAX_STATE_BYTES,
            time: TIMEOUT,
            ..Limits::default()
        };
        let files = Arc::new(EarlyFiles::of(bundle));
        let access = BackendAccess::confined(&settings, files, credentials.env(inputs), limits)
            .with_tenant(&session.workspace.namespace);

        let environment = access.environment(&arguments.kind);
        let target =
            Target::new(session, arguments, &environment).map_err(|error| redactor.redact(&error))?;
        let workspace = session.workspace.terraform_workspace.clone();
        let location = truncate(&target.describe(&workspace, &environment, &redactor));
        Ok(Self {
            target,
            location,
            workspace,
            access,
            redactor,
            identity_note: session.ordinary_identity_note(inputs, "The request"),
        })
    }

    /// Names the state, without secrets.
    pub(super) fn location(&self) -> &str {
        &self.location
    }

    /// Whether this is the Workspace's own state Secret.
    pub(super) fn is_own_state(&self) -> bool {
        matches!(&self.target, Target::Secret(backend) if backend.is_own)
    }

    /// Whether the state is in HCP Terraform or Terraform Enterprise.
    pub(super) fn is_hcp(&self) -> bool {
        matches!(self.target, Target::Hcp(_))
    }

    /// Checks that the right HCP Terraform workspace is selected. Other backends need no check.
    ///
    /// The workspace's tags must match, and `terraform.workspace` must have the same value there as in Ashlar. If that
    /// value differs but the configuration may not be affected, the result is a warning instead of an error.
    pub(super) async fn check_selection(&self, bundle: &Bundle) -> Result<Option<String>, BackendError> {
        let Target::Hcp(target) = &self.target else {
            return Ok(None);
        };

        let check = Box::pin(async {
            let found = self.access.client()?.open_hcp(&target.state).await?;
            found.check_tags().await?;
            target.compare_name(&self.workspace, found.name(), found.executes_remotely(), bundle)
        });
        let warning = check.await.map_err(|error| self.failure("use", error))?;
        Ok(warning.map(|warning| self.redactor.redact(&warning)))
    }

    /// Returns `None` if the state does not exist.
    pub(super) async fn read(&self) -> Result<Option<ExternalObject>, BackendError> {
        let unversioned = |bytes| ExternalObject { bytes, version: None };
        let read = Box::pin(async {
            Ok(match &self.target {
                Target::Object(backend) => {
                    let environment = self.access.environment(backend.kind());
                    let client = self.access.client()?;
                    let object = client.read_object(backend, &self.workspace, &environment).await?;
                    object.map(|object| ExternalObject {
                        bytes: object.bytes,
                        version: Some(object.version),
                    })
                }
                Target::Http(backend) => {
                    let environment = self.access.environment("http");
                    let client = self.access.client()?;
                    let bytes = client.read_http(backend, &self.workspace, &environment).await?;
                    bytes.map(unversioned)
                }
                Target::Secret(backend) => backend.read().await?.map(unversioned),
                Target::Hcp(target) => {
                    let workspace = self.access.client()?.open_hcp(&target.state).await?;
                    workspace.read().await?.map(unversioned)
                }
            })
        });
        read.await.map_err(|error| self.failure("read", error))
    }

    /// Describes the holder of the backend's lock, if it is locked. An `http` backend always counts as unlocked, because
    /// its protocol cannot observe a lock without taking it.
    pub(super) async fn lock(&self) -> Result<Option<String>, BackendError> {
        let read = Box::pin(async {
            match &self.target {
                Target::Object(backend) => {
                    let environment = self.access.environment(backend.kind());
                    let client = self.access.client()?;
                    Ok(client.read_lock(backend, &self.workspace, &environment).await?)
                }
                Target::Http(_) => Ok(None),
                Target::Secret(backend) => backend.lock().await,
                Target::Hcp(target) => Ok(self.access.client()?.open_hcp(&target.state).await?.lock()?),
            }
        });
        let holder = read
            .await
            .map_err(|error| self.failure("read the lock of", error))?;
        Ok(holder.map(|holder| self.redactor.redact(&holder.to_string())))
    }

    /// Writes `bytes` on the condition that the backend still has `expected`, the result of an earlier [`Self::read`].
    /// If `expected` is `None`, the object is created. The backend's lock is not checked.
    pub(super) async fn write(
        &self,
        bytes: &[u8],
        expected: Option<&ExternalObject>,
    ) -> Result<WriteOutcome, BackendError> {
        let write = Box::pin(async {
            let Target::Object(backend) = &self.target else {
                return Err(BackendError::Invalid(
                    "Ashlar only reads this type of backend.".to_owned(),
                ));
            };

            let environment = self.access.environment(backend.kind());
            let version = expected.and_then(|object| object.version.as_ref());
            let client = self.access.client()?;
            let written = client.write_object(backend, &self.workspace, &environment, bytes, version);
            Ok(written.await?)
        });
        write.await.map_err(|error| self.failure("write", error))
    }

    fn failure(&self, action: &str, error: BackendError) -> BackendError {
        let mut summary = format!("Failed to {action} {}.", self.location);
        if let Some(note) = &self.identity_note {
            summary = format!("{summary} {note}");
        }
        error.for_status(&summary, &self.redactor)
    }
}

impl Target {
    fn new(
        session: &RunSession,
        arguments: &Arguments,
        environment: &dyn BackendEnvironment,
    ) -> Result<Self, String> {
        if arguments.kind == "kubernetes" {
            let backend = SecretBackend::new(session, arguments, environment)?;
            return Ok(Self::Secret(Box::new(backend)));
        }

        let values = Value::object_of(arguments.values.clone());
        let dialect = engine_dialect(session.settings.dialect);
        let location = decode_backend(&arguments.kind, &values, dialect)
            .map_err(|error| format!("{error} The arguments come from {}.", arguments.origin))?;
        match location {
            BackendLocation::Object(backend) => Ok(Self::Object(backend)),
            BackendLocation::Basic(RemoteStateLocation::Http(backend)) => Ok(Self::Http(backend)),
            BackendLocation::Hcp(backend) => {
                let target = HcpTarget::new(*backend, &session.workspace.terraform_workspace, environment)?;
                Ok(Self::Hcp(Box::new(target)))
            }
            _ => Err(format!("Backend {:?} is not supported.", arguments.kind)),
        }
    }

    fn describe(&self, workspace: &str, environment: &dyn BackendEnvironment, redactor: &Redactor) -> String {
        match self {
            Self::Object(backend) => redactor.redact(&backend.describe(workspace)),
            Self::Secret(backend) => redactor.redact(&backend.describe()),
            Self::Hcp(target) => redactor.redact(&target.state.to_string()),
            Self::Http(backend) => {
                let address = backend.address.as_ref().map(|address| address.0.clone());
                let address = address.or_else(|| environment.variable("TF_HTTP_ADDRESS"));
                // The address itself can be a secret. Check that first, because `redacted` removes the password and
                // the query, and the redactor would not recognize the remainder.
                match address {
                    Some(address) if !redactor.finds_secret(&address) => redacted(&address),
                    _ => "the http backend".to_owned(),
                }
            }
        }
    }
}
