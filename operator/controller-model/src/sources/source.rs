//! A source that must be fetched: where it is, how to authenticate, and what is already pinned.
//!
//! The reconciler builds a [`FetchRequest`], and a run executes it. A *pin* records the revision that an earlier fetch
//! selected for a remote module, so that later fetches use the same one.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_api::{Commit, Dialect, FileText, GitRef, ModulePin, OciRef};
use ashlar_clock::Instant;
use ashlar_sources::{Credentials, Keyring};
use serde::{Deserialize, Serialize};

use crate::{
    settings::{
        inputs::{InputError, ObjectData},
        variables::RawValues,
    },
    sources::{
        branch::Branch,
        bundle::Bundle,
        listed_files::ListedFiles,
        source_mac::{FetchedRevision, SourceKey},
    },
};

/// The `status.artifact` of a Flux source.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Artifact {
    pub url: String,
    pub revision: String,
    pub digest: String,
    /// The commit from which the artifact was built, if the source reports it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub commit: Option<Box<Commit>>,
    /// Why the source is not ready, in which case the artifact can be outdated.
    #[serde(skip)]
    pub source_error: Option<String>,
    /// Whether the source has a newer spec that Flux has not processed yet.
    #[serde(skip)]
    pub is_for_earlier_spec: bool,
}

#[derive(Clone, Serialize, Deserialize)]
pub enum SourceLocation {
    /// Files from the spec or a ConfigMap. Only their child modules are fetched.
    Inline(Arc<Bundle>),
    Artifact(Artifact),
    Git {
        url: String,
        reference: GitRef,
        #[serde(default)]
        submodules: bool,
    },
    Oci {
        url: String,
        reference: OciRef,
    },
}

impl SourceLocation {
    /// The same location, pinned to a commit or manifest digest.
    pub fn at(&self, revision: &str) -> Self {
        let mut pinned = self.clone();
        match &mut pinned {
            Self::Inline(_) | Self::Artifact(_) => {}
            Self::Git { reference, .. } => reference.commit = Some(revision.to_owned()),
            Self::Oci { reference, .. } => reference.digest = Some(revision.to_owned()),
        }
        pinned
    }
}

/// The files of a run, with their modules already loaded.
pub struct LoadedFiles {
    pub bundle: Bundle,
    /// A keyed hash of these files, which is computed like `status.source.configDigest` and can be compared with it.
    pub config_digest: String,
    /// Whether the configuration has errors. Its paths are then unknown, so `bundle` and the digest cover the whole source.
    pub has_errors: bool,
}

/// A Secret with credentials for a source or module host.
#[derive(Clone, Serialize, Deserialize)]
pub struct CredentialSecret {
    pub name: String,
    pub data: ObjectData,
}

impl CredentialSecret {
    pub fn parse(&self) -> Result<Credentials, InputError> {
        Credentials::from_secret(&self.data).map_err(|error| {
            InputError::Invalid(format!(
                "Secret {:?} does not contain valid source credentials. {error}",
                self.name
            ))
        })
    }
}

/// Everything that is needed to fetch a source and its modules.
#[derive(Clone, Serialize, Deserialize)]
pub struct FetchRequest {
    pub location: SourceLocation,
    /// The directory of the root module.
    pub path: String,
    pub dialect: Dialect,
    pub credentials: Option<CredentialSecret>,
    /// Credentials for child modules, with their host.
    pub module_credentials: Vec<(String, CredentialSecret)>,
    /// The variable values. An error here matters only if a module's source or version depends on variables.
    pub variables: Result<RawValues, InputError>,
    /// The revisions of the remote modules that earlier fetches selected.
    pub pins: Vec<ModulePin>,
    /// Whether the pins come from the state's record, which a tenant can edit, instead of the authenticated status.
    #[serde(default)]
    pub has_untrusted_pins: bool,
    /// The result of the last fetch, if that result is valid for `key`.
    pub fetched: Option<FetchedRevision>,
    /// The inputs that determine what this fetch downloads. The MAC of the fetch's result covers them.
    pub key: SourceKey,
    /// The MAC in `status.source.seal` at the time of the request. If the status has a different MAC when the fetch
    /// ends, another replica has recorded a fetch in the meantime, and the result of this fetch is discarded.
    pub previous_mac: Option<String>,
    /// A keyed hash of the request, including its credentials. Backoff applies only to identical attempts.
    pub attempt: String,
    /// The value of the `ashlar.dev/upgradeModules` annotation.
    pub upgrade: Option<String>,
    /// The variable and backend files that the spec lists.
    #[serde(default)]
    pub listed: ListedFiles,
    /// Whether a module without a pin is an error, so that an anonymous author cannot cause downloads.
    #[serde(default)]
    pub allows_only_pins: bool,
    /// The files that `spec.source.extraFiles` adds to the source, by their path relative to the root module.
    #[serde(default)]
    pub extra_files: BTreeMap<String, FileText>,
    /// Whether a run failed to load the files of `fetched`. The fetch then loads the revision again even if it is unchanged.
    #[serde(default)]
    pub reloads: bool,
    /// Workspaces share *lookups*, which ask a server for the latest revision. The run may use another Workspace's lookup
    /// if that began after this time. With `None`, the run makes its own.
    #[serde(skip)]
    pub not_before: Option<Instant>,
    /// Whether a user requested the fetch, which then does not wait for an earlier download.
    #[serde(skip)]
    pub is_requested: bool,
    /// The branches of dependencies that may be the source's own branch under another name. For example, one Workspace
    /// names `main`, and another follows the default branch. The fetch asks the Git server whether they are the same.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub possible_aliases: BTreeSet<Branch>,
}

impl FetchRequest {
    pub fn source_credentials(&self) -> Result<Credentials, InputError> {
        match &self.credentials {
            Some(secret) => secret.parse(),
            None => Ok(Credentials::default()),
        }
    }

    pub fn module_keyring(&self) -> Result<Keyring, InputError> {
        let mut keyring = Keyring::default();
        for (host, secret) in &self.module_credentials {
            keyring.add(host, secret.parse()?);
        }
        Ok(keyring)
    }

    #[cfg(any(test, feature = "testing"))]
    pub fn inline(bundle: Arc<Bundle>) -> Self {
        Self {
            location: SourceLocation::Inline(bundle),
            path: ".".to_owned(),
            dialect: Dialect::Terraform,
            credentials: None,
            module_credentials: Vec::new(),
            variables: Ok(RawValues::new()),
            pins: Vec::new(),
            has_untrusted_pins: false,
            fetched: None,
            key: SourceKey::default(),
            previous_mac: None,
            attempt: String::new(),
            upgrade: None,
            listed: ListedFiles::default(),
            allows_only_pins: false,
            extra_files: BTreeMap::new(),
            reloads: false,
            not_before: None,
            is_requested: false,
            possible_aliases: BTreeSet::new(),
        }
    }
}
