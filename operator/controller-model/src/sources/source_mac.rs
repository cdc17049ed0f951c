//! Authenticates `status.source`, so that a user who can write the status cannot choose which files are planned.
//!
//! `status.source.seal` has two MACs, separated by a dot. The first covers the fetched revision, the spec fields that
//! selected it, and the *module pins*, which record the downloaded versions of remote modules. The second covers only
//! the pins, so that they can still be verified after the spec changes.

use ashlar_api::{ModulePin, SourceStatus};
use ashlar_store::kube::WorkspaceKeys;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::hash::canonical;

/// The outcome of the last successful fetch.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct FetchedRevision {
    pub revision: String,
    /// The digest of the whole download.
    pub digest: String,
    /// A keyed hash of the bundle, which has only the files that a run can read.
    pub config_digest: String,
    /// Whether a module's source or version depends on variables. If so, changing a variable requires another fetch.
    pub depends_on_variables: bool,
}

/// The inputs that determine what a fetch downloads.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct SourceKey {
    /// The encoded spec fields that select the source.
    #[serde(with = "serde_bytes")]
    pub selector: Vec<u8>,
    /// A keyed hash of the variable values, if they could be resolved.
    pub variables: Option<String>,
}

impl SourceKey {
    pub fn variables_hash(&self) -> &[u8] {
        self.variables.as_deref().unwrap_or_default().as_bytes()
    }

    /// The authenticated status for a fetch.
    pub fn sign(
        &self,
        fetched: &FetchedRevision,
        modules: Vec<ModulePin>,
        keys: &WorkspaceKeys,
    ) -> SourceStatus {
        SourceStatus {
            revision: Some(fetched.revision.clone()),
            digest: Some(fetched.digest.clone()),
            config_digest: Some(fetched.config_digest.clone()),
            seal: Some(self.mac(fetched, &modules, keys)),
            modules,
            ..SourceStatus::default()
        }
    }

    /// The revision in the status, if the operator recorded it for this key.
    pub fn verify(&self, status: &SourceStatus, keys: &WorkspaceKeys) -> Option<FetchedRevision> {
        // The status does not store `depends_on_variables`, so both values are tried.
        [false, true].into_iter().find_map(|depends_on_variables| {
            let fetched = FetchedRevision {
                revision: status.revision.clone()?,
                digest: status.digest.clone()?,
                config_digest: status.config_digest.clone()?,
                depends_on_variables,
            };
            (status.seal == Some(self.mac(&fetched, &status.modules, keys))).then_some(fetched)
        })
    }

    fn mac(&self, fetched: &FetchedRevision, modules: &[ModulePin], keys: &WorkspaceKeys) -> String {
        let selector = if fetched.depends_on_variables {
            canonical([
                (&b"part"[..], &*self.selector),
                (b"values", self.variables_hash()),
            ])
        } else {
            self.selector.clone()
        };
        let pins = pins_mac(modules, keys);

        let content = canonical([
            (&b"config"[..], fetched.config_digest.as_bytes()),
            (b"digest", fetched.digest.as_bytes()),
            (b"modules", pins.as_bytes()),
            (b"part", &selector),
            (b"revision", fetched.revision.as_bytes()),
        ]);
        format!("{}.{pins}", keys.keyed_hash(&content))
    }
}

/// The module pins in the status, or none if the operator did not record them.
pub fn verified_pins(status: &SourceStatus, keys: &WorkspaceKeys) -> Vec<ModulePin> {
    match status.seal.as_ref().and_then(|seal| seal.split_once('.')) {
        Some((_, mac)) if mac == pins_mac(&status.modules, keys) => status.modules.clone(),
        _ => Vec::new(),
    }
}

fn pins_mac(modules: &[ModulePin], keys: &WorkspaceKeys) -> String {
    let pins = json!(modules).to_string();
    keys.keyed_hash(&canonical([(&b"pins"[..], pins.as_bytes())]))
}

#[cfg(test)]
mod tests {
    use ashlar_store::kube::OperatorKey;

    use super::*;

    fn keys(uid: &str) -> WorkspaceKeys {
        OperatorKey::new([1; 32]).workspace(uid)
    }

    fn key(variables: Option<&str>) -> SourceKey {
        SourceKey {
            selector: b"main".to_vec(),
            variables: variables.map(str::to_owned),
        }
    }

    fn signed(depends_on_variables: bool) -> SourceStatus {
        let fetched = FetchedRevision {
            revision: "r".into(),
            digest: "d".into(),
            config_digest: "c".into(),
            depends_on_variables,
        };
        let pin = ModulePin {
            source: "h.test/a/b/c".into(),
            ..ModulePin::default()
        };
        key(Some("a")).sign(&fetched, vec![pin], &keys("uid"))
    }

    #[test]
    fn an_edited_or_copied_status_is_rejected() {
        let status = signed(false);
        assert!(key(None).verify(&status, &keys("uid")).is_some());
        assert!(key(None).verify(&status, &keys("other")).is_none());
        type Edit = fn(&mut SourceStatus);
        let edits: [(Edit, usize); 4] = [
            (|status| status.config_digest = Some("x".into()), 1),
            (|status| status.revision = Some("x".into()), 1),
            (|status| status.modules = vec![ModulePin::default()], 0),
            (|status| status.seal = None, 0),
        ];
        for (edit, pins) in edits {
            let mut forged = status.clone();
            edit(&mut forged);
            assert!(key(None).verify(&forged, &keys("uid")).is_none());
            assert_eq!(verified_pins(&forged, &keys("uid")).len(), pins);
        }
    }

    #[test]
    fn variables_matter_only_if_they_selected_a_module() {
        for (depends, variables, want) in [
            (false, Some("b"), Some(false)),
            (true, Some("a"), Some(true)),
            (true, Some("b"), None),
            (true, None, None),
        ] {
            let fetched = key(variables).verify(&signed(depends), &keys("uid"));
            assert_eq!(fetched.map(|fetched| fetched.depends_on_variables), want);
        }
    }
}
