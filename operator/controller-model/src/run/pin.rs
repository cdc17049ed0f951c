//! The hashes with which the Pod of an apply verifies what it receives through its Secret.
//!
//! Every Job of a namespace can write that namespace's Secrets, but none can edit a Pod. A Pod that has the apply
//! identity therefore gets a *pin* in its spec. Both hashes cover random keys or tokens, so they reveal nothing to the
//! users who can read that spec.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::Secret;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::{
    hash::canonical,
    run::job::{self, key},
};

/// The entries of the Secret that the Pod reads through the API server. `REQUEST` has the checksums of the request.
const ENTRIES: [&str; 4] = [
    key::REQUEST,
    key::WORKSPACE_KEYS,
    key::PROVIDER_CACHE,
    key::ORDINARY_TOKENS,
];

/// The values that the kubelet copies from the Secret to the container.
#[derive(Default)]
pub struct PodSettings {
    /// Environment variables by name.
    pub variables: BTreeMap<String, Vec<u8>>,
    /// Files by absolute path.
    pub files: BTreeMap<String, Vec<u8>>,
}

#[derive(Serialize, Deserialize)]
pub struct Pin {
    /// The keys of [`PodSettings::variables`].
    pub variables: Vec<String>,
    /// The keys of [`PodSettings::files`].
    pub files: Vec<String>,
    settings: String,
    request: String,
}

impl Pin {
    pub fn new(settings: &PodSettings, secret: &Secret) -> Self {
        Self {
            variables: settings.variables.keys().cloned().collect(),
            files: settings.files.keys().cloned().collect(),
            settings: hash_settings(settings),
            request: hash_request(secret),
        }
    }

    pub fn matches_settings(&self, settings: &PodSettings) -> bool {
        self.settings == hash_settings(settings)
    }

    pub fn matches_request(&self, secret: &Secret) -> bool {
        self.request == hash_request(secret)
    }
}

fn hash_settings(PodSettings { variables, files }: &PodSettings) -> String {
    let values = variables.iter().chain(files);
    hash(values.map(|(name, value)| (name.as_bytes(), value.as_slice())))
}

fn hash_request(secret: &Secret) -> String {
    let entries = ENTRIES.iter();
    hash(entries.filter_map(|key| Some((key.as_bytes(), job::entry(secret, key)?))))
}

fn hash<'a>(parts: impl Iterator<Item = (&'a [u8], &'a [u8])>) -> String {
    hex::encode(Sha256::digest(canonical(parts)))
}
