//! Addresses of modules and module instances.

use std::{fmt, sync::Arc};

use crate::{InstanceKey, ParseError, parse::Reader};

/// A module in the configuration, identified by the call names on the path from the root module.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Module(pub Arc<[Arc<str>]>);

impl Module {
    /// The root module.
    pub fn root() -> Self {
        Self::default()
    }

    /// Whether this is the root module.
    pub fn is_root(&self) -> bool {
        self.0.is_empty()
    }

    /// The child module for the call `name`.
    #[must_use]
    pub fn child(&self, name: impl Into<Arc<str>>) -> Self {
        Self(self.0.iter().cloned().chain([name.into()]).collect())
    }

    /// The calling module, or `None` for the root module.
    pub fn parent(&self) -> Option<Self> {
        let (_, parent) = self.0.split_last()?;
        Some(Self(parent.into()))
    }
}

impl fmt::Display for Module {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, name) in self.0.iter().enumerate() {
            f.write_str(if index > 0 { ".module." } else { "module." })?;
            f.write_str(name)?;
        }
        Ok(())
    }
}

/// A module instance, identified by the call names and instance keys on the path from the root module.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ModuleInstance(pub Arc<[(Arc<str>, InstanceKey)]>);

impl ModuleInstance {
    /// The root module.
    pub fn root() -> Self {
        Self::default()
    }

    /// Whether this is the root module.
    pub fn is_root(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether the address contains a wildcard key, and so represents instances that are not yet known.
    pub fn is_placeholder(&self) -> bool {
        self.0.iter().any(|(_, key)| *key == InstanceKey::Wildcard)
    }

    pub(crate) fn has_keys(&self) -> bool {
        self.0.iter().any(|(_, key)| *key != InstanceKey::None)
    }

    /// Reads the module path at the start of a longer address, including its trailing period.
    pub(crate) fn read_prefix(reader: &mut Reader<'_>) -> Result<Self, ParseError> {
        let mut steps = Vec::new();
        while reader.eat("module.") {
            steps.push((reader.name()?, reader.key()?));
            reader.dot()?;
        }
        Ok(Self(steps.into()))
    }

    /// The child instance for the call `name` with the given key.
    #[must_use]
    pub fn child(&self, name: impl Into<Arc<str>>, key: InstanceKey) -> Self {
        Self(self.0.iter().cloned().chain([(name.into(), key)]).collect())
    }

    /// The address without instance keys.
    pub fn config(&self) -> Module {
        if self.is_root() {
            return Module::root();
        }
        Module(self.0.iter().map(|(name, _)| name.clone()).collect())
    }
}

impl fmt::Display for ModuleInstance {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, (name, key)) in self.0.iter().enumerate() {
            write!(f, "{}module.{name}{key}", if index > 0 { "." } else { "" })?;
        }
        Ok(())
    }
}

impl std::str::FromStr for ModuleInstance {
    type Err = ParseError;

    fn from_str(text: &str) -> Result<Self, ParseError> {
        let mut reader = Reader::new(text);
        let mut steps = Vec::new();
        while !reader.rest().is_empty() {
            if !steps.is_empty() {
                reader.dot()?;
            }
            reader.require("module.", "expected module.NAME")?;
            steps.push((reader.name()?, reader.key()?));
        }
        Ok(Self(steps.into()))
    }
}
