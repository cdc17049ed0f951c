//! Reads and edits the files of the `kiln` test provider: its log, its objects and its injected faults.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::tools::Tools;

const LOG: &str = "ops.jsonl";
const FAULTS: &str = "faults.json";
const OBJECTS: &str = "objects/kiln_pot";
const COUNTERS: &str = "counters/kiln_pot";

/// The `terraform` block that declares the provider.
pub const REQUIRED_PROVIDERS: &str =
    "terraform {\n  required_providers {\n    kiln = { source = \"forge.test/studio/kiln\" }\n  }\n}\n";

/// A line of the provider's log.
#[derive(Default, Deserialize)]
#[serde(default)]
pub struct Entry {
    /// The stage of the operation, such as `start`, `blocked` or `finish`.
    pub event: String,
    /// The operation, such as `create` or `read`.
    pub op: String,
    /// The name of the object.
    pub key: String,
    /// `ok` if the operation finished successfully.
    pub result: String,
    /// Data that depends on the operation, such as the object's ID and attributes.
    pub detail: Value,
}

impl Entry {
    /// Whether the operation is a create, update or delete.
    pub fn is_change(&self) -> bool {
        ["create", "update", "delete"].contains(&self.op.as_str())
    }
}

/// A `kiln_pot`, as the provider or a state describes it.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
pub struct Pot {
    /// The ID that the provider assigned.
    pub id: String,
    /// The configured name, which identifies the pot in the log.
    pub name: String,
    /// An argument that can be updated in place.
    pub glaze: Option<String>,
    /// An argument whose change replaces the pot.
    pub clay: Option<String>,
    /// A counter that each update increments.
    pub revision: u64,
}

/// The directory that the provider uses as its remote system.
pub struct World(
    /// The path of the directory.
    pub PathBuf,
);

impl World {
    /// Creates a world in `directory`, without objects and with an empty log.
    pub fn create(directory: PathBuf) -> Result<Self> {
        for name in [OBJECTS, COUNTERS] {
            fs::create_dir_all(directory.join(name))?;
        }
        fs::write(directory.join(LOG), "")?;
        Ok(Self(directory))
    }

    /// Creates a world with objects of its own, which shares the log, the faults and the ID counters of this one.
    pub fn create_sibling(&self, directory: PathBuf) -> Result<Self> {
        fs::create_dir_all(directory.join(OBJECTS))?;
        for name in [LOG, FAULTS, "ops.seq", "lock", "counters"] {
            std::os::unix::fs::symlink(self.0.join(name), directory.join(name))?;
        }
        Ok(Self(directory))
    }

    /// Replaces the rules that make the provider's operations fail or block.
    pub fn set_faults(&self, faults: &[Value]) -> Result<()> {
        replace(&self.0.join(FAULTS), &json!(faults))
    }

    /// The attributes of a pot, if it exists.
    pub fn attributes(&self, id: &str) -> Option<Value> {
        let mut object: Value = serde_json::from_slice(&fs::read(self.object_path(id)).ok()?).ok()?;
        Some(object["attributes"].take())
    }

    /// Creates or replaces a pot without the provider.
    pub fn put(&self, id: &str, attributes: &Value) -> Result<()> {
        let object =
            json!({"id": id, "type": "kiln_pot", "name": attributes["name"], "attributes": attributes});
        replace(&self.object_path(id), &object)
    }

    /// Copies the objects of `other`, but not its log.
    pub fn copy_from(&self, other: &Self) -> Result<()> {
        for name in [OBJECTS, COUNTERS] {
            for entry in fs::read_dir(other.0.join(name))? {
                let entry = entry?;
                fs::copy(entry.path(), self.0.join(name).join(entry.file_name()))?;
            }
        }
        Ok(())
    }

    /// The path of the provider's log, which has one JSON object per line.
    pub fn log_path(&self) -> PathBuf {
        self.0.join(LOG)
    }

    /// Reads the log without a line that is still being written.
    pub fn log(&self) -> Result<Vec<Entry>> {
        self.log_from(0)
    }

    /// Like [`Self::log`], without the first `skipped` lines.
    pub fn log_from(&self, skipped: usize) -> Result<Vec<Entry>> {
        let text = fs::read_to_string(self.log_path())?;
        let lines = text.split_inclusive('\n').filter(|line| line.ends_with('\n'));
        lines
            .enumerate()
            .skip(skipped)
            .map(|(index, line)| {
                serde_json::from_str(line)
                    .with_context(|| format!("cannot parse line {} of {LOG}", index + 1))
            })
            .collect()
    }

    /// All existing pots, in no particular order.
    pub fn pots(&self) -> Result<Vec<Pot>> {
        let mut pots = Vec::new();
        for entry in fs::read_dir(self.0.join(OBJECTS))? {
            let path = entry?.path();
            if path.extension().is_some_and(|extension| extension == "json") {
                let object: Value = serde_json::from_slice(&fs::read(path)?)?;
                pots.push(Pot::deserialize(&object["attributes"])?);
            }
        }
        Ok(pots)
    }

    /// Deletes a pot without the provider.
    pub fn delete(&self, id: &str) -> Result<()> {
        Ok(fs::remove_file(self.object_path(id))?)
    }

    fn object_path(&self, id: &str) -> PathBuf {
        self.0.join(OBJECTS).join(format!("{id}.json"))
    }
}

/// Writes a file atomically, because a provider may be reading it.
fn replace(path: &Path, content: &Value) -> Result<()> {
    let temporary = path.with_extension("draft");
    fs::write(&temporary, content.to_string())?;
    Ok(fs::rename(temporary, path)?)
}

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
