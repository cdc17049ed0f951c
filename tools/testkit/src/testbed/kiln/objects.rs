//! The remote objects. An edit bypasses the provider, so it simulates a change outside Ashlar.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use serde::Deserialize;
use serde_json::{Value, json};

use super::world::{OBJECTS, World, replace_file};

const POT: &str = "kiln_pot";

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

/// Objects of any resource type.
impl World {
    /// The existing objects as `TYPE/ID`, sorted. A `/` in an ID is written `~`.
    pub fn objects(&self) -> Result<Vec<String>> {
        let mut objects = Vec::new();
        for type_name in file_names(&self.path().join(OBJECTS))? {
            for id in self.ids(&type_name)? {
                objects.push(format!("{type_name}/{id}"));
            }
        }

        objects.sort();
        Ok(objects)
    }

    /// Reads an object, which has the fields `id`, `type`, `name` and `attributes`.
    pub fn object(&self, type_name: &str, id: &str) -> Result<Value> {
        let path = self.object_file(type_name, id);
        let text = fs::read(path).with_context(|| format!("cannot read {type_name} {id}"))?;
        Ok(serde_json::from_slice(&text)?)
    }

    /// Creates or replaces an object, in the form that [`Self::object`] returns.
    pub fn put_object(&self, type_name: &str, id: &str, object: &Value) -> Result<()> {
        fs::create_dir_all(self.type_directory(type_name))?;
        replace_file(&self.object_file(type_name, id), object)
    }

    /// Creates or replaces an object with these attributes, which include its name.
    pub fn put_attributes(&self, type_name: &str, id: &str, attributes: &Value) -> Result<()> {
        let name = &attributes["name"];
        let object = json!({"id": id, "type": type_name, "name": name, "attributes": attributes});
        self.put_object(type_name, id, &object)
    }

    /// Deletes an object, which must exist.
    pub fn delete_object(&self, type_name: &str, id: &str) -> Result<()> {
        let path = self.object_file(type_name, id);
        fs::remove_file(path).with_context(|| format!("cannot delete {type_name} {id}"))
    }

    /// The sorted IDs of the existing objects of one type.
    pub fn ids(&self, type_name: &str) -> Result<Vec<String>> {
        let names = file_names(&self.type_directory(type_name))?;
        let ids = names.iter().filter_map(|name| name.strip_suffix(".json"));

        let mut ids: Vec<String> = ids.map(str::to_owned).collect();
        ids.sort();
        Ok(ids)
    }

    fn type_directory(&self, type_name: &str) -> PathBuf {
        self.path().join(OBJECTS).join(type_name)
    }

    fn object_file(&self, type_name: &str, id: &str) -> PathBuf {
        let name = format!("{}.json", id.replace('/', "~"));
        self.type_directory(type_name).join(name)
    }
}

/// Objects of the type `kiln_pot`, which most tests use.
impl World {
    /// The sorted IDs of the existing pots.
    pub fn pots(&self) -> Result<Vec<String>> {
        self.ids(POT)
    }

    /// The existing pots, sorted by ID.
    pub fn read_pots(&self) -> Result<Vec<Pot>> {
        let mut pots = Vec::new();
        for id in self.pots()? {
            pots.push(Pot::deserialize(&self.pot(&id)?["attributes"])?);
        }
        Ok(pots)
    }

    /// Reads a pot, in the form of [`Self::object`].
    pub fn pot(&self, id: &str) -> Result<Value> {
        self.object(POT, id)
    }

    /// The attributes of a pot, if it exists.
    pub fn attributes(&self, id: &str) -> Option<Value> {
        let mut pot = self.pot(id).ok()?;
        Some(pot["attributes"].take())
    }

    /// Creates or replaces a pot, in the form of [`Self::object`].
    pub fn put_pot(&self, id: &str, pot: &Value) -> Result<()> {
        self.put_object(POT, id, pot)
    }

    /// Creates or replaces a pot with these attributes, which include its name.
    pub fn put_pot_attributes(&self, id: &str, attributes: &Value) -> Result<()> {
        self.put_attributes(POT, id, attributes)
    }

    /// Deletes a pot, which must exist.
    pub fn break_pot(&self, id: &str) -> Result<()> {
        self.delete_object(POT, id)
    }
}

/// The names in a directory, which the provider may not have created yet.
fn file_names(directory: &Path) -> Result<Vec<String>> {
    let entries = match fs::read_dir(directory) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        result => result?,
    };

    let mut names = Vec::new();
    for entry in entries {
        names.push(entry?.file_name().to_string_lossy().into_owned());
    }
    Ok(names)
}
