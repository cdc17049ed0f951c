//! The mixed apply: two creates, an update, a replacement in each order, and a delete. Pure.
//!
//! A pot has the name of its resource. Dependencies order the changes, so that every run makes the same requests.

use std::path::Path;

use serde_json::{Value, json};

use crate::testbed::kiln;

/// The `glaze` and `clay` of every pot after the apply. Changing `glaze` updates a pot, and changing `clay` replaces it.
pub(super) const FINAL: &str = "new";
const INITIAL: &str = "old";
/// Long enough for a renewal of the lock, at which a create is then in progress.
const SLOW_CREATE_MS: u32 = 17_000;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Revision {
    Initial,
    Mixed,
    /// `Mixed` with one more resource.
    Edited,
}

impl Revision {
    /// The names of the pots, each of which depends on the one before it.
    pub(super) fn names(self) -> &'static [&'static str] {
        match self {
            Self::Initial => &["swapped", "updated", "replaced", "deleted"],
            Self::Mixed => &["swapped", "updated", "slow", "created", "replaced"],
            Self::Edited => &["swapped", "updated", "slow", "created", "replaced", "added"],
        }
    }

    pub(super) fn source(self) -> Value {
        let changed = if self == Self::Initial { INITIAL } else { FINAL };
        let (mut text, mut dependency) = (String::new(), String::new());
        for &name in self.names() {
            let (glaze, clay) = match name {
                "updated" => (changed, FINAL),
                _ => (FINAL, changed),
            };
            let extra = match name {
                "swapped" => "lifecycle { create_before_destroy = true }".to_owned(),
                "slow" => format!("delay_ms = {SLOW_CREATE_MS}"),
                _ => String::new(),
            };
            text += &format!(
                "resource \"kiln_pot\" \"{name}\" {{\n  name = \"{name}\"\n  glaze = \"{glaze}\"\n  \
                 clay = \"{clay}\"\n  depends_on = [{dependency}]\n  {extra}\n}}\n"
            );
            dependency = format!("kiln_pot.{name}");
        }
        kiln::source(&text)
    }

    /// No periodic plan runs, so it cannot conceal a Workspace that is stuck.
    pub(super) fn spec(self, world: &Path) -> Value {
        json!({
            "source": self.source(),
            "env": [{"name": "KILN_DIR", "value": world}],
            "approval": {"policy": "Manual"},
            "interval": "24h",
            "retryInterval": "2s",
        })
    }
}

/// The name of the pot at an address such as `kiln_pot.a` or `kiln_pot.a (deposed 1234abcd)`.
pub(super) fn pot_name(address: &str) -> &str {
    let name = address.trim_start_matches("kiln_pot.");
    name.split_once(' ').map_or(name, |(name, _)| name)
}
