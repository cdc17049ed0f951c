//! Validates names before they become part of a request path.

use std::fmt;

pub(crate) fn parse(name: &str) -> Result<String, &'static str> {
    if ashlar_client::workspace::is_valid_name(name) {
        Ok(name.to_owned())
    } else {
        Err("expected a name of lowercase letters, digits, '-' and '.', without a resource type")
    }
}

/// A Secret that is named as `NAMESPACE/SECRET`.
#[derive(Clone)]
pub(crate) struct SecretPath {
    pub(crate) namespace: String,
    pub(crate) name: String,
}

impl SecretPath {
    pub(crate) fn parse(text: &str) -> Result<Self, &'static str> {
        let (namespace, name) = text.split_once('/').ok_or("expected NAMESPACE/SECRET")?;
        Ok(Self {
            namespace: parse(namespace)?,
            name: parse(name)?,
        })
    }
}

impl fmt::Display for SecretPath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.namespace, self.name)
    }
}
