//! The spec of a trial's Workspace. Pure.
//!
//! A pot has the name of its resource. Dependencies order the changes, so that every run makes the same requests.

use std::path::Path;

use ashlar_testkit::testbed::kiln;
use serde_json::{Value, json};

/// The `glaze` and `clay` of every pot after the apply. Changing `glaze` updates a pot, and changing `clay` replaces it.
pub(super) const FINAL: &str = "new";
const INITIAL: &str = "old";
/// Long enough for a renewal of the lock, at which a create is then in progress.
const SLOW_CREATE_MS: u32 = 17_000;
/// The same in every trial, because the names of chunks depend on it.
pub(super) const SUFFIX: &str = "pots";
pub(super) const KEY_SECRET: &str = "state-keys";
/// The entries of that Secret, in the order of their use.
pub(super) const KEYS: [&str; 3] = ["first", "second", "third"];
/// A sensitive value in an encrypted state. The spec has it only in lower case.
pub(super) const CANARY: &str = "CANARY-OF-THE-STATE";
/// The resource that the Operation moves, and its new name.
pub(super) const MOVE: (&str, &str) = ("kept", "moved");

/// Resources with 960,000 random bytes, which is more than one chunk holds. They are applied before the first pot.
const BULK: &str = r#"resource "terraform_data" "bulk" {
  count            = 15
  triggers_replace = join("", [for index in range(1000) : base64sha512("${count.index}/${index}")])
}
"#;
/// Retains those bytes without computing them in every plan.
const RETAINED_BULK: &str = r#"resource "terraform_data" "bulk" {
  count            = 15
  triggers_replace = ""
  lifecycle { ignore_changes = [triggers_replace] }
}
"#;

#[derive(Clone, Default)]
pub(super) struct Spec {
    /// The names of the pots, each of which depends on the one before it.
    pub(super) pots: Vec<&'static str>,
    /// Whether the pots have the values that the mixed apply changes.
    pub(super) is_initial: bool,
    /// The active key. An encrypted state is also too large for one Secret.
    pub(super) key: Option<&'static str>,
    /// Whether the configuration matches the state after [`MOVE`].
    pub(super) is_renamed: bool,
    pub(super) is_suspended: bool,
    pub(super) is_auto_approved: bool,
    pub(super) uses_jobs: bool,
}

impl Spec {
    pub(super) fn with_pots(self, pots: &[&'static str]) -> Self {
        Self {
            pots: pots.to_vec(),
            ..self
        }
    }

    /// A trial can do this twice.
    pub(super) fn add_pot(&mut self) {
        let has_added = self.pots.contains(&"added");
        self.pots.push(if has_added { "last" } else { "added" });
    }

    /// A trial can do this twice.
    pub(super) fn rotate_key(&mut self) {
        let mut remaining = KEYS.into_iter().skip_while(|key| Some(*key) != self.key);
        self.key = remaining.nth(1).or(self.key);
    }

    /// No periodic plan runs, so it cannot conceal a Workspace that is stuck.
    pub(super) fn to_json(&self, world: &Path) -> Value {
        let policy = if self.is_auto_approved { "Auto" } else { "Manual" };
        let mut spec = json!({
            "source": kiln::source(&self.resources()),
            "env": [{"name": "KILN_DIR", "value": world}],
            "state": {"secretSuffix": SUFFIX},
            "approval": {"policy": policy},
            "suspend": self.is_suspended,
            "interval": "24h",
            "retryInterval": "2s",
        });
        if let Some(key) = self.key {
            spec["state"]["encryption"] = json!({"secretRef": {"name": KEY_SECRET}, "activeKey": key});
        }
        if self.uses_jobs {
            spec["execution"] = json!({"mode": "Job"});
        }
        spec
    }

    fn resources(&self) -> String {
        let (bulk, secret) = match self.key {
            Some(_) => (
                if self.pots.is_empty() { BULK } else { RETAINED_BULK },
                format!("secret = upper({:?})", CANARY.to_lowercase()),
            ),
            None => ("", String::new()),
        };
        let changed = if self.is_initial { INITIAL } else { FINAL };
        let (mut text, mut dependency) = (bulk.to_owned(), String::new());
        for &name in &self.pots {
            let (glaze, clay) = match name {
                "updated" => (changed, FINAL),
                _ => (FINAL, changed),
            };
            let extra = match name {
                "swapped" => "lifecycle { create_before_destroy = true }".to_owned(),
                "slow" => format!("delay_ms = {SLOW_CREATE_MS}"),
                _ => String::new(),
            };
            let resource = if self.is_renamed && name == MOVE.0 {
                MOVE.1
            } else {
                name
            };
            text += &format!(
                "resource \"kiln_pot\" \"{resource}\" {{\n  name = \"{name}\"\n  glaze = \"{glaze}\"\n  \
                 clay = \"{clay}\"\n  depends_on = [{dependency}]\n  {secret}\n  {extra}\n}}\n"
            );
            dependency = format!("kiln_pot.{resource}");
        }
        text
    }
}

/// The name of the pot at an address such as `kiln_pot.a` or `kiln_pot.a (deposed 1234abcd)`.
pub(super) fn pot_name(address: &str) -> &str {
    let name = address.trim_start_matches("kiln_pot.");
    name.split_once(' ').map_or(name, |(name, _)| name)
}
