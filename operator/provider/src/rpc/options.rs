//! The settings and time limits for plugin calls.

use std::{sync::Arc, time::Duration};

use ashlar_value::Value;

use crate::process::LaunchOptions;

/// The settings for starting and calling plugins.
#[derive(Clone)]
pub struct PluginOptions {
    /// The settings of the plugin processes.
    pub launch: LaunchOptions,
    /// The time limits for calls.
    pub timeouts: Timeouts,
    /// The Terraform version that is reported to providers.
    pub terraform_version: String,
    /// Receives the secrets in provider responses.
    pub secrets: SecretListener,
}

/// Receives values that must be redacted. It is called in two ways:
///
/// - For an ephemeral resource, with its configuration and its result.
/// - For a sensitive attribute of any other object, with a null value and the attribute's value.
pub type SecretListener = Arc<dyn Fn(&Value, &Value) + Send + Sync>;

/// Time limits for provider calls.
///
/// Terraform has none. The defaults are generous, and only prevent a hung provider from blocking a run and its state
/// lock forever. In a cluster, `spec.timeout` also limits the whole run.
#[derive(Clone, Copy, Debug)]
pub struct Timeouts {
    /// The limit for schema requests.
    pub schema: Duration,
    /// The limit for calls that need no remote API, such as validation, upgrades, functions and stop requests.
    pub check: Duration,
    /// The limit for configuring a provider, which may include authentication.
    pub configure: Duration,
    /// The limit for planning a resource or an action.
    pub plan: Duration,
    /// The limit for reads, imports, lists and ephemeral resources, which may wait for an object to appear.
    pub read: Duration,
    /// The limit for applying a change or invoking an action, which may take hours.
    pub apply: Duration,
    /// How long a run waits for its turn on sidecars that another run has locked. The limit is short, because a waiting
    /// run delays others.
    pub turn: Duration,
}

impl Default for Timeouts {
    fn default() -> Self {
        let minutes = |count: u64| Duration::from_secs(60 * count);
        Self {
            schema: minutes(5),
            check: minutes(5),
            configure: minutes(10),
            plan: minutes(60),
            read: minutes(2 * 60),
            apply: minutes(24 * 60),
            turn: minutes(2),
        }
    }
}

impl Timeouts {
    /// Applies `scale` to every limit.
    pub fn scaled(self, scale: impl Fn(Duration) -> Duration) -> Self {
        Self {
            schema: scale(self.schema),
            check: scale(self.check),
            configure: scale(self.configure),
            plan: scale(self.plan),
            read: scale(self.read),
            apply: scale(self.apply),
            turn: scale(self.turn),
        }
    }
}
