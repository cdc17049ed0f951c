//! Starts or attaches to a plugin, and loads its schema.
//!
//! A `Plugin` is either a child process or a connection to a *sidecar*, which is a provider that already runs in
//! another container. `Plugins` creates it. The calls themselves are in `calls` and `provider`.

use std::{
    error::Error,
    path::Path,
    sync::{Arc, OnceLock},
    time::{Duration, Instant},
};

use ashlar_diag::{Diag, Diags};
use ashlar_port::ProviderDiag;
use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::OnceCell;

use super::{
    PluginOptions, SecretListener,
    client::Client,
    connect::{OnDisconnect, attach, connect},
    error::CallError,
    tls::ClientIdentity,
};
use crate::{
    diagnostics::{self, CallResult, error_chain, has_errors, plugin_error},
    memory::{Admission, private_memory},
    process::{DisconnectNotifier, PluginLog, Process, Redactor},
    proto::{tfplugin, wire},
    schema::{LoadedSchema, pack, unpack},
    sidecar::Sidecar,
};

/// A running plugin.
pub(crate) struct Plugin {
    /// The provider's name, for messages.
    pub(crate) name: String,
    pub(crate) client: Client,
    pub(crate) log: PluginLog,
    pub(crate) terraform_version: String,
    pub(crate) redact: Redactor,
    pub(crate) secrets: SecretListener,
    /// Set if the plugin is a sidecar.
    pub(super) attached: Option<SidecarConnection>,
    /// The schema from an earlier process of the same binary.
    cached_schema: Option<Arc<LoadedSchema>>,
    /// The schema that calls use. It is set once the process is ready for calls: see [`Self::load_schema`].
    loaded: OnceCell<Arc<LoadedSchema>>,
    /// The call during which the process exited or timed out.
    fatal_call: OnceLock<&'static str>,
    /// The process's entry in the *memory gate*, which delays provider starts to stay within the memory limit. It is
    /// set while a run uses the process.
    admission: Mutex<Option<Admission>>,
}

pub(super) struct SidecarConnection {
    pub(super) sidecar: Sidecar,
    pub(super) notifier: DisconnectNotifier,
    pub(super) config: SidecarConfigDigest,
}

/// The digest of the first provider configuration that a run sends to a sidecar. The run may not send a different one.
/// All of the run's connections to that sidecar share this value.
pub(crate) type SidecarConfigDigest = Arc<OnceLock<[u8; 32]>>;

/// The delay between attempts to connect to a sidecar, which doubles up to the maximum.
const INITIAL_RETRY_DELAY: Duration = Duration::from_millis(100);
const MAX_RETRY_DELAY: Duration = Duration::from_secs(5);

/// How long to wait for the exit status of a process that rejected the connection.
const EXIT_WAIT: Duration = Duration::from_secs(1);

impl Plugin {
    fn new(name: String, client: Client, log: PluginLog, options: &PluginOptions) -> Self {
        Self {
            name,
            client,
            log,
            terraform_version: options.terraform_version.clone(),
            redact: options.launch.redact.clone(),
            secrets: options.secrets.clone(),
            attached: None,
            cached_schema: None,
            admission: Mutex::default(),
            loaded: OnceCell::new(),
            fatal_call: OnceLock::new(),
        }
    }

    /// Connects to a sidecar. Retries until the handshake timeout, because the sidecar may still be starting.
    pub(crate) async fn attach(
        provider: &ashlar_addr::Provider,
        sidecar: &Sidecar,
        config: SidecarConfigDigest,
        options: &PluginOptions,
    ) -> Result<Self, Diags> {
        let name = provider.for_display();
        let cause = format!("the connection to its sidecar at {sidecar} was lost, so the result is unknown");

        let deadline = Instant::now() + options.launch.handshake;
        let mut delay = INITIAL_RETRY_DELAY;
        let (channel, process, notifier) = loop {
            // Each attempt has its own notifier, so that a failed connection cannot mark a later one as lost.
            let (process, notifier) = Process::sidecar();
            let on_close = notifier.clone();
            let cause = cause.clone();
            let on_disconnect: OnDisconnect = Arc::new(move || on_close.notify(&cause));
            let connecting = attach(sidecar.address.clone(), on_disconnect);
            let error = match tokio::time::timeout_at(deadline.into(), connecting).await {
                Ok(Ok(channel)) => break (channel, process, notifier),
                Ok(Err(error)) => error_chain(&error),
                Err(_) => "the connection timed out".to_owned(),
            };

            if Instant::now() + delay >= deadline {
                let detail = format!(
                    "Failed to connect to the sidecar of provider {name} at {sidecar}: {error}. Check that \
                     the sidecar is running and listens on this address."
                );
                return Err(Diag::error("Failed to instantiate provider", detail).into());
            }
            tokio::time::sleep(delay).await;
            delay = (delay * 2).min(MAX_RETRY_DELAY);
        };

        let log = PluginLog::for_sidecar(name.as_str().into(), options.launch.redact.clone());
        let client = Client::new(sidecar.protocol, channel, process, &log, options.timeouts);
        Ok(Self {
            attached: Some(SidecarConnection {
                sidecar: sidecar.clone(),
                notifier,
                config,
            }),
            ..Self::new(name, client, log, options)
        })
    }

    /// Starts `binary`; errors name the provider.
    pub(crate) async fn start(
        provider: &ashlar_addr::Provider,
        binary: &Path,
        options: &PluginOptions,
        cached_schema: Option<Arc<LoadedSchema>>,
    ) -> Result<Self, Diags> {
        let name = provider.for_display();
        let failed = |error: &dyn Error| {
            let detail = format!(
                "Provider {name} ({}) failed to start: {}.",
                binary.display(),
                error_chain(error)
            );
            Diags::from(Diag::error("Failed to instantiate provider", detail))
        };

        let identity = ClientIdentity::new().map_err(|error| failed(&error))?;
        let plugin_name: Arc<str> = name.as_str().into();
        let (process, handshake, log) = Process::start(&plugin_name, binary, identity.pem(), &options.launch)
            .await
            .map_err(|error| failed(&error))?;

        let tls = identity
            .into_connector(handshake.certificate.into())
            .map_err(|error| failed(&error))?;
        let channel = tokio::time::timeout(options.launch.handshake, connect(handshake.address, tls)).await;
        let channel = match channel {
            Ok(Ok(channel)) => channel,
            Ok(Err(error)) => {
                // If the process died, its exit status explains more than the connection error.
                let Ok(cause) = tokio::time::timeout(EXIT_WAIT, process.exited()).await else {
                    return Err(failed(&error));
                };
                let error = format!("it exited before accepting a connection: {cause}");
                return Err(failed(&std::io::Error::other(error)));
            }
            Err(_) => {
                let detail = format!(
                    "Provider {name} ({}) did not accept a connection within {:?}.",
                    binary.display(),
                    options.launch.handshake
                );
                return Err(Diag::error("Failed to instantiate provider", detail).into());
            }
        };

        let client = Client::new(handshake.protocol, channel, process, &log, options.timeouts);
        Ok(Self {
            cached_schema,
            ..Self::new(name, client, log, options)
        })
    }

    /// Returns the process ID, or `None` for a sidecar.
    pub(crate) fn pid(&self) -> Option<u32> {
        self.client.process().pid()
    }

    /// Counts the process as used by the run that obtained `admission`.
    pub(crate) fn set_admission(&self, admission: Admission) {
        admission.set_pid(self.pid());
        *self.admission.lock() = Some(admission);
    }

    /// Removes and returns the process's admission. Also measures its memory, as an estimate for later starts.
    pub(crate) fn take_admission(&self) -> Option<Admission> {
        let admission = self.admission.lock().take()?;
        if !self.has_exited()
            && let Some(bytes) = self.pid().and_then(private_memory)
        {
            admission.record(bytes);
        }
        Some(admission)
    }

    /// Whether the process has exited or the sidecar is disconnected.
    pub(crate) fn has_exited(&self) -> bool {
        self.client.process().exit_cause().is_some()
    }

    /// Returns the schema. It is requested at most once, and not at all if it is cached and the plugin allows that.
    pub(crate) async fn load_schema(&self) -> CallResult<&Arc<LoadedSchema>> {
        let loaded = self.loaded.get_or_try_init(|| async {
            let Some(cached) = &self.cached_schema else {
                return self.fetch_schema().await.map(|(loaded, _)| loaded);
            };
            // Plugins built with the legacy SDK must receive a schema request before any other call.
            if !cached.schema.get_provider_schema_optional {
                let response = self.client.schema_diagnostics().await;
                let diags = wire::diags(self.check_response("GetProviderSchema", response)?);
                if has_errors(&diags) {
                    return Err(diags);
                }
            }
            Ok(cached.clone())
        });
        loaded.await
    }

    /// Sets the result of [`Self::fetch_schema`], so that the schema is not requested again.
    pub(crate) fn set_schema(&self, loaded: Arc<LoadedSchema>) {
        // A schema that is already set is identical.
        let _ = self.loaded.set(loaded);
    }

    /// Requests the schema, and returns it together with its *packed* form, the compact encoding in which it is cached.
    pub(crate) async fn fetch_schema(&self) -> CallResult<(Arc<LoadedSchema>, Bytes)> {
        let response = self.client.schema().await;
        if let (Some(attached), Err(error)) = (&self.attached, &response)
            && error.is_unimplemented()
        {
            let detail = format!(
                "The sidecar of provider {} at {} does not support the configured protocol {}. Correct the \
                 protocol in the sidecar settings.",
                self.name, attached.sidecar, attached.sidecar.protocol as u8
            );
            return Err(vec![diagnostics::error("Failed to instantiate provider", detail)]);
        }

        let mut response = self.check_response("GetProviderSchema", response)?;
        let mut diags = wire::diags(std::mem::take(&mut response.diagnostics));
        if has_errors(&diags) {
            return Err(diags);
        }

        let request = tfplugin::get_resource_identity_schemas::Request {};
        let identities = match self.client.identity_schemas(request).await {
            // Older providers do not have this call, and have no resource identities.
            Err(error) if error.is_unimplemented() => Default::default(),
            response => self.check_response("GetResourceIdentitySchemas", response)?,
        };
        diags.extend(wire::diags(identities.diagnostics));
        if has_errors(&diags) {
            return Err(diags);
        }

        for diag in diags {
            tracing::warn!(provider = %self.name, "{}: {}", diag.summary, diag.detail);
        }

        let invalid = |error: &dyn Error| self.provider_bug(format!("returned an invalid schema: {error}"));
        let packed: Bytes = pack(response, identities.identity_schemas)
            .map_err(|error| invalid(&error))?
            .into();
        let schema = unpack(packed.clone()).map_err(|error| invalid(&error))?;
        let loaded = LoadedSchema::new(schema)
            .map_err(|error| self.provider_bug(format!("returned an invalid schema: {}", error.message)))?;
        Ok((Arc::new(loaded), packed))
    }

    /// Converts a failure of `call` to diagnostics.
    pub(crate) fn check_response<T>(
        &self,
        call: &'static str,
        response: Result<T, CallError>,
    ) -> CallResult<T> {
        response.map_err(|error| vec![self.failure(call, &error)])
    }

    /// Converts a failure of `call` to a diagnostic. Remembers the first call during which the process exited or timed out,
    /// so that the errors of later calls can name it.
    pub(super) fn failure(&self, call: &'static str, error: &CallError) -> ProviderDiag {
        if matches!(
            error,
            CallError::Exited(_) | CallError::TimedOut(_) | CallError::SidecarTimedOut(_)
        ) {
            let _ = self.fatal_call.set(call);
        }
        error.diag(&self.name, call, self.fatal_call.get().copied())
    }

    /// Reports a response that violates the protocol.
    pub(crate) fn provider_bug(&self, problem: String) -> Vec<ProviderDiag> {
        plugin_error(format!(
            "Provider {} {problem}. This is a bug in the provider.",
            self.name
        ))
    }
}
