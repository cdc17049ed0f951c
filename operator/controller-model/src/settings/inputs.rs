//! The inputs of a run other than its files, and the errors that occur while inputs are resolved.

use std::{
    collections::{BTreeMap, BTreeSet},
    ffi::OsString,
};

use ashlar_api::{Execution, Reason};
use serde::{Deserialize, Serialize};

use crate::{
    hash::canonical,
    kubernetes::object_key::ObjectKey,
    reporting::message::Redactor,
    settings::{
        credentials::{FileContent, FileRequest},
        variables::{Precedence, RawValues},
    },
    states::withheld::NamedSecret,
};

/// The environment variable that changes whenever the identity or a credential file of any provider does.
pub const CREDENTIALS_VERSION: &str = "ASHLAR_CREDENTIALS_VERSION";

/// The data of a Secret or ConfigMap.
pub type ObjectData = BTreeMap<String, Vec<u8>>;

/// The bytes to hash for an object.
pub fn object_bytes(data: &ObjectData) -> Vec<u8> {
    canonical(data.iter().map(|(key, value)| (key.as_bytes(), value.as_slice())))
}

/// The resolved variables, environment and credentials of a run. It contains secrets, so it does not implement `Debug`.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct RunInputs {
    pub variables: RawValues,
    /// The environment of provider processes.
    pub env: Vec<EnvVar>,
    /// The credential files that all providers can read.
    pub files: Vec<FileRequest>,
    /// The addresses of the providers that are reached as sidecars.
    pub sidecars: BTreeSet<String>,
    /// The environment variables and files that only one provider receives.
    pub providers: Vec<ProviderInputs>,
    /// Where each of the inputs above comes from, by spec field: a literal value, or the name and key of a Secret.
    #[serde(default)]
    pub settings: ProviderSettings,
    /// Secrets that `variables` received from the outputs of other Workspaces. Those outputs contain a secret although
    /// they are not marked as sensitive; see [`crate::states::withheld`].
    #[serde(default)]
    pub withheld: Vec<NamedSecret>,
    /// The names of the variables whose values could not be read, for example because their Secret was deleted. A
    /// destroy may not need them, so it is not stopped by that. The empty name stands for a whole unavailable Secret or
    /// ConfigMap, which could have set any variable.
    #[serde(default)]
    pub unavailable: BTreeSet<String>,
    /// Describes `spec.applyIdentity`, whose credentials are not among these inputs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub apply_identity: Option<IdentityBinding>,
    /// The settings of the run's Job. `None` if the run executes in the operator.
    pub job: Option<Execution>,
    /// Redacts every sensitive value in these inputs.
    pub redactor: Redactor,
}

/// The provider inputs that a plan's digest covers, so that an approval is valid only for these values. Each key is the
/// name of a field, such as `env.AWS_REGION`.
pub type ProviderSettings = BTreeMap<String, Setting>;

/// The value of a provider setting. Its encoding is part of plan digests.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub enum Setting {
    Value(String),
    SecretKey { name: String, key: String },
}

/// The environment variables and files for one provider.
#[derive(Clone, Serialize, Deserialize)]
pub struct ProviderInputs {
    /// The full source address.
    pub provider: String,
    pub env: Vec<EnvVar>,
    pub files: Vec<FileRequest>,
}

#[derive(Clone, Serialize, Deserialize)]
pub struct EnvVar {
    pub name: String,
    pub value: String,
    /// Whether the value comes from a reference or looks like a credential. This affects only digests, not redaction.
    pub sensitive: bool,
}

/// What an approval binds of `spec.applyIdentity`. Its encoding is part of plan digests.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct IdentityBinding {
    pub account: String,
    /// The block's own settings, without credentials.
    pub settings: ProviderSettings,
    /// The fields of the ordinary settings that the block does not replace.
    pub inherited: BTreeSet<String>,
    /// A keyed hash of the contents of all ordinary inputs, and of the destinations in the block's own Secrets.
    pub contents: String,
}

impl RunInputs {
    /// Whether the run needs a token of its ServiceAccount.
    pub fn needs_account(&self) -> bool {
        self.job.is_some()
            || self
                .all_files()
                .any(|file| matches!(file.content, FileContent::Token { .. }))
    }

    /// Whether the variable's value may be missing or wrong. Either the variable itself is unavailable, or a whole
    /// Secret or ConfigMap that could override it is unavailable.
    pub fn may_lack_variable(&self, name: &str) -> bool {
        let value = self.variables.get(name);
        let has_highest_precedence = value.is_some_and(|value| value.precedence == Precedence::Variables);
        let lacks_whole_object = self.unavailable.contains("");
        self.unavailable.contains(name) || (lacks_whole_object && !has_highest_precedence)
    }

    /// The shared files, and those of each provider.
    pub fn all_files(&self) -> impl Iterator<Item = &FileRequest> {
        self.files
            .iter()
            .chain(self.providers.iter().flat_map(|provider| &provider.files))
    }

    /// The environment variables whose values come from Secrets. This includes those that only one provider receives.
    ///
    /// `EnvVar::sensitive` is also set for other values, so the origin is taken from `settings`. There, the field's name ends
    /// with `env.NAME`.
    pub fn secret_env(&self) -> impl Iterator<Item = &EnvVar> {
        let provider_env = self.providers.iter().flat_map(|provider| &provider.env);
        self.env.iter().chain(provider_env).filter(|variable| {
            let suffix = format!("env.{}", variable.name);
            self.settings.iter().any(|(field, setting)| {
                field.ends_with(&suffix) && matches!(setting, Setting::SecretKey { .. })
            })
        })
    }

    /// The environment that all provider processes share.
    pub fn process_env(&self) -> Vec<(OsString, OsString)> {
        self.env
            .iter()
            .map(|var| ((&var.name).into(), (&var.value).into()))
            .collect()
    }

    /// The names of the environment variables whose values may appear in messages.
    pub fn public_env(&self) -> Vec<String> {
        self.env
            .iter()
            .filter(|var| !self.redactor.finds_secret(&var.value))
            .map(|var| var.name.clone())
            .collect()
    }

    /// The environment's content to hash.
    pub fn env_parts(&self) -> impl Iterator<Item = (&[u8], &[u8])> {
        self.env
            .iter()
            .map(|var| (var.name.as_bytes(), var.value.as_bytes()))
    }
}

/// Why the inputs of a Workspace are unavailable. Each message consists of whole sentences.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum InputError {
    /// An input is missing, and there is no particular object to watch for it.
    #[error("{0}")]
    Missing(String),
    /// A referenced object, key or output does not exist. A watch reports when it appears in one of the `objects`.
    #[error("{message}")]
    MissingFrom {
        objects: Vec<ObjectKey>,
        message: String,
    },
    /// The state of a dependency cannot be read, so its outputs count as missing.
    #[error("{message}")]
    UnreadableOutputs {
        workspace: Box<ObjectKey>,
        message: String,
    },
    #[error("{0}")]
    Invalid(String),
    /// A Flux source has no artifact.
    #[error("{0}")]
    SourceNotReady(String),
    /// The wanted revision has not been fetched.
    #[error("{0}")]
    SourceFailed(String),
}

impl InputError {
    pub fn missing_from(object: ObjectKey, message: String) -> Self {
        Self::MissingFrom {
            objects: vec![object],
            message,
        }
    }

    pub fn is_missing(&self) -> bool {
        self.reason() == Reason::InputMissing
    }

    /// The objects whose creation or update can supply a missing input.
    pub fn awaited_objects(&self) -> &[ObjectKey] {
        match self {
            Self::MissingFrom { objects, .. } => objects,
            Self::UnreadableOutputs { workspace, .. } => std::slice::from_ref(&**workspace),
            Self::Missing(_) | Self::Invalid(_) | Self::SourceNotReady(_) | Self::SourceFailed(_) => &[],
        }
    }

    /// Names the field or object that the message is about.
    pub fn within(mut self, place: &str) -> Self {
        match &mut self {
            Self::Missing(message)
            | Self::MissingFrom { message, .. }
            | Self::UnreadableOutputs { message, .. }
            | Self::Invalid(message) => *message = format!("{place}: {message}"),
            Self::SourceNotReady(_) | Self::SourceFailed(_) => {}
        }
        self
    }

    /// Like [`Self::within`], for an error in a reference that `object` contains. An update of `object` can correct the
    /// reference, so it becomes one of the awaited objects.
    pub fn within_object(mut self, object: &ObjectKey) -> Self {
        if let Self::MissingFrom { objects, .. } = &mut self {
            objects.push(object.clone());
        }
        self.within(&object.to_string())
    }

    pub fn reason(&self) -> Reason {
        match self {
            Self::Missing(_) | Self::MissingFrom { .. } | Self::UnreadableOutputs { .. } => {
                Reason::InputMissing
            }
            Self::Invalid(_) => Reason::InvalidConfiguration,
            Self::SourceNotReady(_) => Reason::SourceNotReady,
            Self::SourceFailed(_) => Reason::SourceFailed,
        }
    }
}
