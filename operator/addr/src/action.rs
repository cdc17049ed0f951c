//! Actions and their instances.

use std::{fmt, sync::Arc};

use crate::{
    InstanceKey, Module, ModuleInstance,
    parse::{ParseError, Reader},
};

/// An action in the configuration, without instance keys.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ConfigAction {
    /// The module that declares the action.
    pub module: Module,
    /// The action type.
    pub kind: Arc<str>,
    /// The action's name.
    pub name: Arc<str>,
}

impl fmt::Display for ConfigAction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.module.is_root() {
            write!(f, "{}.", self.module)?;
        }
        write!(f, "action.{}.{}", self.kind, self.name)
    }
}

impl std::str::FromStr for ConfigAction {
    type Err = ParseError;

    fn from_str(text: &str) -> Result<Self, ParseError> {
        let instance: ActionInstance = text.parse()?;
        if instance.key != InstanceKey::None || instance.module.has_keys() {
            return Err(ParseError::new(text, 0, "instance keys are not allowed here"));
        }
        Ok(instance.config())
    }
}

/// One instance of an action in a module instance.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ActionInstance {
    /// The module instance.
    pub module: ModuleInstance,
    /// The action type.
    pub kind: Arc<str>,
    /// The action's name.
    pub name: Arc<str>,
    /// The instance key.
    pub key: InstanceKey,
}

impl ActionInstance {
    /// The address without instance keys.
    pub fn config(&self) -> ConfigAction {
        ConfigAction {
            module: self.module.config(),
            kind: self.kind.clone(),
            name: self.name.clone(),
        }
    }
}

impl fmt::Display for ActionInstance {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.module.is_root() {
            write!(f, "{}.", self.module)?;
        }
        write!(f, "action.{}.{}{}", self.kind, self.name, self.key)
    }
}

impl std::str::FromStr for ActionInstance {
    type Err = ParseError;

    fn from_str(text: &str) -> Result<Self, ParseError> {
        let mut reader = Reader::new(text);
        let module = ModuleInstance::read_prefix(&mut reader)?;
        reader.require("action.", "an action address must start with `action.`")?;
        let (kind, name) = reader.type_and_name()?;
        let key = reader.key()?;
        reader.finish(ActionInstance {
            module,
            kind,
            name,
            key,
        })
    }
}
