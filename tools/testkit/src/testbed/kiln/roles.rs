//! The real contents of `kilnv5_role` and `kilnv5_cert`, which a state does not always show.

use anyhow::Result;
use serde::Deserialize;
use serde_json::{Value, json};

use super::world::World;

pub(super) const ROLE: &str = "kilnv5_role";
const CERT: &str = "kilnv5_cert";

/// A `kilnv5_role`, as the remote system stores it.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
pub struct Role {
    /// The name, which is also the ID.
    pub name: String,
    /// An argument that can be read back.
    pub connection_limit: i64,
    /// Always in lower case.
    pub comment: String,
    /// The value that `password` or `password_wo` last wrote. The provider cannot read it.
    pub password: String,
}

impl World {
    /// The existing roles, sorted by name.
    pub fn roles(&self) -> Result<Vec<Role>> {
        self.ids(ROLE)?.iter().map(|name| self.role(name)).collect()
    }

    /// Reads a role, which must exist.
    pub fn role(&self, name: &str) -> Result<Role> {
        Ok(Role::deserialize(&self.object(ROLE, name)?["attributes"])?)
    }

    /// Changes one attribute of a role outside Ashlar.
    pub fn edit_role(&self, name: &str, attribute: &str, value: Value) -> Result<()> {
        self.set_attribute(ROLE, name, attribute, value)
    }

    /// Brings a `kilnv5_cert` close to its expiry, so that the provider asks for its renewal.
    pub fn age_cert(&self, id: &str) -> Result<()> {
        self.set_attribute(CERT, id, "renew_pending", json!(true))
    }

    fn set_attribute(&self, type_name: &str, id: &str, attribute: &str, value: Value) -> Result<()> {
        let mut object = self.object(type_name, id)?;
        object["attributes"][attribute] = value;
        self.put_object(type_name, id, &object)
    }
}
