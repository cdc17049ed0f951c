//! The settings that a backend can get from the rest of the Workspace.

use std::collections::BTreeMap;

use serde_json::Value as Json;

/// The parts of the Workspace, other than `spec.state`, that a backend depends on.
pub(in crate::create) struct Supplied<'a> {
    pub(in crate::create) namespace: Option<&'a str>,
    /// The entries of `spec.env`, by name.
    pub(in crate::create) env: &'a BTreeMap<String, Json>,
    pub(in crate::create) has_provider_config: bool,
}

impl Supplied<'_> {
    /// Whether the Workspace may set this environment variable. The command does not read ProviderConfigs, so if the
    /// Workspace has one, the answer is yes.
    pub(in crate::create) fn may_set(&self, variable: &str) -> bool {
        self.has_provider_config || self.env.contains_key(variable)
    }
}
