//! A write that the API server accepted. Pure.

use std::fmt;

use serde_json::Value;

use super::secret::{Role, Secret};
use super::spec::CANARY;

#[derive(Clone, Debug)]
pub(super) struct Write {
    /// The resource version. All objects are in one etcd, so it orders the writes.
    pub(super) version: u64,
    pub(super) object: Object,
    /// Whether the object contains [`CANARY`].
    pub(super) has_canary: bool,
}

#[derive(Clone, Debug)]
pub(super) enum Object {
    Secret(Secret),
    DeletedSecret(String),
    /// Holds the status.
    Workspace(Value),
    /// Holds the status.
    Operation(Value),
    /// Holds the kind.
    Other(String),
}

impl Write {
    /// `response` is the body of a successful response. The version of a deletion is 0.
    pub(super) fn parse(method: &str, target: &str, response: &Value) -> Option<Self> {
        if method == "DELETE" {
            let (_, name) = target.split('?').next()?.split_once("/secrets/")?;
            return Some(Self {
                version: 0,
                object: Object::DeletedSecret(name.to_owned()),
                has_canary: false,
            });
        }
        let object = match response["kind"].as_str()? {
            "Secret" => Object::Secret(Secret::parse(response)),
            "Workspace" => Object::Workspace(response["status"].clone()),
            "Operation" => Object::Operation(response["status"].clone()),
            kind => Object::Other(kind.to_owned()),
        };
        let has_canary = match &object {
            Object::Secret(secret) => secret.has_canary || secret.annotations.to_string().contains(CANARY),
            _ => response.to_string().contains(CANARY),
        };
        Some(Self {
            version: resource_version(response)?,
            object,
            has_canary,
        })
    }

    pub(super) fn secret(&self) -> Option<&Secret> {
        match &self.object {
            Object::Secret(secret) => Some(secret),
            _ => None,
        }
    }

    /// The state Secret, if this is a write to it.
    pub(super) fn state(&self) -> Option<&Secret> {
        self.secret().filter(|secret| secret.role == Role::State)
    }
}

impl fmt::Display for Write {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.object {
            Object::Secret(secret) => match secret.fence() {
                Some(fence) => write!(f, "Secret {} with fencing number {fence}", secret.name)?,
                None => write!(f, "Secret {}", secret.name)?,
            },
            Object::DeletedSecret(name) => write!(f, "deletion of Secret {name}")?,
            Object::Workspace(_) => write!(f, "Workspace")?,
            Object::Operation(status) => write!(f, "Operation in phase {}", status["phase"])?,
            Object::Other(kind) => write!(f, "{kind}")?,
        }
        write!(f, " at version {}", self.version)
    }
}

pub(super) fn resource_version(object: &Value) -> Option<u64> {
    object["metadata"]["resourceVersion"].as_str()?.parse().ok()
}

#[cfg(test)]
impl Write {
    /// Numbers the writes from 1.
    pub(super) fn sequence(objects: impl IntoIterator<Item = Object>) -> Vec<Self> {
        let writes = (1..).zip(objects).map(|(version, object)| Self {
            version,
            object,
            has_canary: false,
        });
        writes.collect()
    }
}
