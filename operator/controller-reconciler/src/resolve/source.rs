//! Compares the source in the spec with the last fetch, and builds the request for the next one.
//!
//! A *pin* records the version to which a fetch has resolved a remote module. Later fetches use the same version, until
//! a user requests an upgrade. A MAC authenticates the fetched revision and the pins in the status.

use std::{collections::BTreeSet, sync::Arc, time::Duration};

use ashlar_api::{InputKind, Reason, SourceFailure, SourceStatus, UPGRADE_MODULES, Workspace, WorkspaceSpec};
use ashlar_controller_model::{
    hash::canonical,
    reporting::time::spec_duration,
    run::request::SourceFiles,
    settings::{
        inputs::{InputError, object_bytes},
        variables::{RawValues, value_parts},
    },
    sources::{
        bundle::Bundle,
        listed_files::ListedFiles,
        source::{CredentialSecret, FetchRequest, SourceLocation},
        source_mac::{SourceKey, verified_pins},
    },
    states::state_record::StateRecord,
};
use ashlar_store::kube::WorkspaceKeys;
use kube::ResourceExt;
use serde_json::json;

use super::{
    digest::dialect_tag,
    objects::{ReferencedObjects, source_secret},
};

const DEFAULT_POLL_SECONDS: u64 = 300;
const MIN_POLL_SECONDS: u64 = 30;

/// The source of a Workspace, compared with what was last fetched.
pub(crate) struct ResolvedSource {
    pub(crate) request: FetchRequest,
    /// Whether the wanted revision has not been fetched. Nothing is planned or applied until it is.
    pub(crate) outdated: bool,
    /// How often to check for a new revision. `None` if the source is immutable, or if the operator watches it instead,
    /// as it does a Flux source or a ConfigMap.
    pub(crate) poll_interval: Option<Duration>,
    /// The last failure of an identical request.
    pub(crate) failure: Option<SourceFailure>,
}

impl ResolvedSource {
    /// The fetched files. Fails if the wanted revision has not been fetched.
    pub(super) fn files(&self) -> Result<SourceFiles, InputError> {
        match &self.request.fetched {
            Some(fetched) if !self.outdated => Ok(SourceFiles::Fetched(
                Box::new(self.request.clone()),
                fetched.clone(),
            )),
            _ => Err(self.unfetched()),
        }
    }

    /// Whether this is a Flux source, for which Flux looks for new revisions.
    pub(crate) fn is_watched(&self) -> bool {
        matches!(self.request.location, SourceLocation::Artifact(_))
    }

    /// Whether Flux has yet to produce the artifact for the current spec of its source.
    pub(crate) fn awaits_flux(&self) -> bool {
        matches!(&self.request.location, SourceLocation::Artifact(artifact) if artifact.is_for_earlier_spec)
    }

    /// The error for the `SourceReady` condition.
    pub(crate) fn error(&self) -> Option<InputError> {
        if self.outdated || self.failure.is_some() {
            return Some(self.unfetched());
        }

        match &self.request.location {
            SourceLocation::Artifact(artifact) => {
                artifact.source_error.clone().map(InputError::SourceNotReady)
            }
            _ => None,
        }
    }

    fn unfetched(&self) -> InputError {
        let message = self
            .failure
            .as_ref()
            .map_or("The source has not been fetched yet.", |failure| &failure.message);
        InputError::SourceFailed(message.to_owned())
    }
}

/// What is known about earlier fetches.
#[derive(Clone, Copy)]
pub(crate) struct History<'a> {
    /// Includes the result of a fetch that has just finished.
    pub(crate) status: Option<&'a SourceStatus>,
    /// The record in the state. It supplies the pins if the status is missing or was signed with another key.
    pub(crate) record: &'a StateRecord,
}

/// The Secrets that a fetch uses.
struct Credentials {
    source: Option<CredentialSecret>,
    /// By host.
    modules: Vec<(String, CredentialSecret)>,
    /// The contents of all of them, for a hash.
    bytes: Vec<u8>,
}

impl Credentials {
    fn read(spec: &WorkspaceSpec, objects: &ReferencedObjects) -> Result<Self, InputError> {
        let mut bytes = Vec::new();
        let mut read_secret = |name: &str| -> Result<CredentialSecret, InputError> {
            let secret = CredentialSecret {
                name: name.to_owned(),
                data: objects.get(InputKind::Secret, name)?.clone(),
            };
            bytes.extend(object_bytes(&secret.data));
            secret.parse()?;
            Ok(secret)
        };

        let source = source_secret(spec).map(&mut read_secret).transpose()?;
        let mut modules = Vec::new();
        for entry in &spec.module_credentials {
            modules.push((entry.host.clone(), read_secret(&entry.secret_ref.name)?));
        }
        Ok(Self {
            source,
            modules,
            bytes,
        })
    }
}

/// Builds the request for the next fetch, and compares it with the last one. `inline` holds the files of an inline or
/// ConfigMap source.
pub(crate) fn resolve(
    workspace: &Workspace,
    History { status, record }: History<'_>,
    objects: &ReferencedObjects,
    inline: Option<Arc<Bundle>>,
    variables: Result<RawValues, InputError>,
    keys: &WorkspaceKeys,
) -> Result<ResolvedSource, InputError> {
    let spec = &workspace.spec;
    let credentials = Credentials::read(spec, objects)?;

    let (location, poll_interval) = match inline {
        Some(bundle) => (SourceLocation::Inline(bundle), None),
        None => remote_location(spec, objects)?,
    };
    let artifact = match &location {
        SourceLocation::Artifact(artifact) => Some(artifact),
        _ => None,
    };
    let key = SourceKey {
        selector: selector(spec, &location),
        variables: variables
            .as_ref()
            .ok()
            .map(|values| keys.keyed_hash(&canonical(value_parts(values)))),
    };

    // Each new value of the annotation discards the module pins once.
    let upgrade = workspace.annotations().get(UPGRADE_MODULES);
    let handled = status
        .and_then(|status| status.last_handled_upgrade.as_ref())
        .or(record.last_handled_upgrade.as_ref());
    let new_upgrade = if upgrade == handled { None } else { upgrade };
    let usable_status = if new_upgrade.is_none() { status } else { None };
    // The last fetch, if its MAC is valid for the current spec and variables.
    let fetched = usable_status.and_then(|status| key.verify(status, keys));

    // This hash identifies the request, so that a failure counts only for an identical one.
    let artifact_digest = artifact.map_or("", |artifact| &artifact.digest);
    let attempt = keys.keyed_hash(&canonical([
        (&b"part"[..], &*key.selector),
        (b"artifact", artifact_digest.as_bytes()),
        (b"secrets", &credentials.bytes),
        (b"values", key.variables_hash()),
        (b"upgrade", new_upgrade.map_or("", String::as_str).as_bytes()),
    ]));
    let failure = status
        .and_then(|status| status.failure.clone())
        .filter(|failure| failure.attempt == attempt);

    // A failed fetch may have found a newer revision before it failed.
    let latest = failure.as_ref().and_then(|failure| failure.revision.as_ref());
    let outdated = match (&fetched, artifact) {
        (None, _) => true,
        (Some(fetched), Some(artifact)) => {
            fetched.revision != artifact.revision || fetched.digest != artifact.digest
        }
        (Some(fetched), None) => {
            poll_interval.is_some() && latest.is_some_and(|latest| *latest != fetched.revision)
        }
    };

    // Without verified pins in the status, fall back to the pins in the state's record. They are *untrusted*, because a
    // tenant can edit that record.
    let pins = usable_status
        .map(|status| verified_pins(status, keys))
        .unwrap_or_default();
    let has_untrusted_pins = pins.is_empty() && fetched.is_none() && new_upgrade.is_none();

    let request = FetchRequest {
        location,
        path: ashlar_config::source::clean(spec.source.path.as_deref().unwrap_or(".")),
        dialect: spec.dialect,
        credentials: credentials.source,
        module_credentials: credentials.modules,
        variables,
        pins: if has_untrusted_pins {
            record.modules.clone()
        } else {
            pins
        },
        has_untrusted_pins,
        fetched,
        key,
        previous_mac: status.and_then(|status| status.seal.clone()),
        attempt,
        upgrade: upgrade.cloned(),
        listed: ListedFiles::of(spec),
        allows_only_pins: false,
        extra_files: spec.source.extra_files.clone(),
        reloads: has_failed_to_load(workspace),
        not_before: None,
        is_requested: false,
        possible_aliases: BTreeSet::new(),
    };
    Ok(ResolvedSource {
        request,
        outdated,
        poll_interval,
        failure,
    })
}

fn has_failed_to_load(workspace: &Workspace) -> bool {
    let mut failure = workspace.status.iter().flat_map(|status| &status.last_failure);
    failure.any(|failure| failure.reason == Reason::SourceFailed.as_str())
}

/// The location of a Flux, Git or OCI source, and its poll interval.
fn remote_location(
    spec: &WorkspaceSpec,
    objects: &ReferencedObjects,
) -> Result<(SourceLocation, Option<Duration>), InputError> {
    // A source that is pinned to a commit or a digest is not polled.
    let poll = |pin: &Option<String>, interval| match pin {
        Some(_) => None,
        None => Some(spec_duration(interval, DEFAULT_POLL_SECONDS, MIN_POLL_SECONDS)),
    };

    if let Some(artifact) = &objects.artifact {
        Ok((SourceLocation::Artifact(artifact.clone()?), None))
    } else if let Some(git) = &spec.source.git {
        let url = git.url.clone();
        let reference = git.reference.clone().unwrap_or_default();
        let interval = poll(&reference.commit, &git.interval);
        let location = SourceLocation::Git {
            url,
            reference,
            submodules: git.recurse_submodules == Some(true),
        };
        Ok((location, interval))
    } else if let Some(oci) = &spec.source.oci {
        let url = oci.url.clone();
        let reference = oci.reference.clone().unwrap_or_default();
        let interval = poll(&reference.digest, &oci.interval);
        Ok((SourceLocation::Oci { url, reference }, interval))
    } else {
        Err(InputError::Invalid(
            "spec.source must set inline, configMapRef, git, oci or sourceRef.".to_owned(),
        ))
    }
}

/// Encodes the spec fields that determine the fetched files. Intervals and credentials do not.
fn selector(spec: &WorkspaceSpec, location: &SourceLocation) -> Vec<u8> {
    let listed = ListedFiles::of(spec);
    if let SourceLocation::Inline(bundle) = location {
        let backend = listed
            .backend
            .iter()
            .map(|name| (&b"\0backend"[..], name.as_bytes()));
        let dialect = (&b"\0dialect"[..], dialect_tag(spec.dialect));
        return canonical(bundle.parts().chain(backend).chain([dialect]));
    }

    let source = &spec.source;
    let git = source.git.as_ref().map(|git| (&git.url, &git.reference));
    let oci = source.oci.as_ref().map(|oci| (&oci.url, &oci.reference));
    let mut fields = vec![
        json!(source.source_ref),
        json!(git),
        json!(oci),
        json!(source.path),
        json!(spec.dialect),
    ];

    // Appended only when set, so that the MACs in existing statuses stay valid.
    if matches!(location, SourceLocation::Git { submodules: true, .. }) {
        fields.push(json!("submodules"));
    }
    if !listed.is_empty() {
        fields.push(json!([listed.variables, listed.backend]));
    }
    if !source.extra_files.is_empty() {
        fields.push(json!(source.extra_files));
    }
    json!(fields).to_string().into_bytes()
}
