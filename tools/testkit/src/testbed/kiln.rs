//! Support for the test provider `kiln`, whose remote system is a directory of JSON files. See `tests/providers/README.md`.
//!
//! A [`World`] reads and edits that directory: its objects, its log, its logins and its injected faults.

mod faults;
mod log;
mod logins;
mod objects;
mod roles;
mod world;

use std::path::Path;

use anyhow::Result;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::tools::Tools;

pub use faults::{OutageDeletes, UpdateFailure};
pub use log::Entry;
pub use objects::Pot;
pub use roles::Role;
pub use world::World;

/// The `terraform` block that declares the provider.
pub const REQUIRED_PROVIDERS: &str =
    "terraform {\n  required_providers {\n    kiln = { source = \"forge.test/studio/kiln\" }\n  }\n}\n";

/// Like [`REQUIRED_PROVIDERS`], with `kilnv5` too.
pub const BOTH_PROVIDERS: &str = r#"terraform {
  required_providers {
    kiln   = { source = "forge.test/studio/kiln" }
    kilnv5 = { source = "forge.test/studio/kilnv5" }
  }
}
"#;

/// The chart values that make the provider available and let it write below `directory`.
pub fn chart_values(tools: &Tools, directory: &Path) -> Result<[String; 2]> {
    let mirror = tools.path("ASHLAR_PLUGIN_MIRROR")?;
    Ok([
        format!("providerMirrors={{{}}}", mirror.display()),
        format!("writableFolders={{{}}}", directory.display()),
    ])
}

/// The `spec.source` of a configuration with these resources.
pub fn source(resources: &str) -> Value {
    json!({"inline": {"files": {
        "versions.tf": REQUIRED_PROVIDERS,
        "main.tf": resources,
    }}})
}

/// The current and deposed objects in a state file.
pub(super) fn pots_in(state: &Value) -> Result<Vec<Pot>> {
    let resources = state["resources"].as_array().into_iter().flatten();
    resources
        .filter_map(|resource| resource["instances"].as_array())
        .flatten()
        .map(|instance| Ok(Pot::deserialize(&instance["attributes"])?))
        .collect()
}
