//! Providers and their configurations.

use std::{
    fmt,
    sync::{Arc, LazyLock},
};

use crate::{
    InstanceKey, Module, ModuleInstance,
    parse::{ParseError, Reader},
};

/// A provider's source address.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Provider {
    /// The registry host.
    pub host: Arc<str>,
    /// The namespace at that host.
    pub namespace: Arc<str>,
    /// The provider's type name.
    pub name: Arc<str>,
}

impl Provider {
    /// The registry host for a source address that omits it.
    pub const DEFAULT_HOST: &'static str = "registry.terraform.io";

    /// The namespace of providers in states from Terraform 0.12 and earlier, which had no source addresses.
    pub const LEGACY_NAMESPACE: &'static str = "-";

    /// Whether the address has the legacy namespace. Such a provider cannot be installed.
    pub fn is_legacy(&self) -> bool {
        &*self.namespace == Self::LEGACY_NAMESPACE
    }

    /// The provider for a local name that has no `required_providers` entry.
    pub fn implied(name: &str) -> Self {
        if name == "terraform" {
            return Self::builtin();
        }
        Self {
            host: Self::DEFAULT_HOST.into(),
            namespace: "hashicorp".into(),
            name: name.into(),
        }
    }

    /// The built-in provider, which implements `terraform_data` and `terraform_remote_state`.
    pub fn builtin() -> Self {
        static BUILTIN: LazyLock<Provider> = LazyLock::new(|| Provider {
            host: "terraform.io".into(),
            namespace: "builtin".into(),
            name: "terraform".into(),
        });
        BUILTIN.clone()
    }

    /// Whether the address is in the built-in namespace.
    pub fn is_builtin(&self) -> bool {
        &*self.host == "terraform.io" && &*self.namespace == "builtin"
    }

    /// Whether the provider's objects are local files or exist only in the state. Such objects belong to no cloud account,
    /// and reading them needs no network request.
    pub fn is_local(&self) -> bool {
        ["archive", "local", "time", "tls"].contains(&&*self.name)
    }

    /// Formats the address for messages, omitting the default host.
    pub fn for_display(&self) -> String {
        if &*self.host == Self::DEFAULT_HOST {
            format!("{}/{}", self.namespace, self.name)
        } else {
            self.to_string()
        }
    }
}

impl fmt::Display for Provider {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.host)?;
        f.write_str("/")?;
        f.write_str(&self.namespace)?;
        f.write_str("/")?;
        f.write_str(&self.name)
    }
}

/// Parses `name`, `namespace/name` or `host/namespace/name`.
impl std::str::FromStr for Provider {
    type Err = ParseError;

    fn from_str(text: &str) -> Result<Self, ParseError> {
        let reason = "a provider source must have the form [HOST/][NAMESPACE/]TYPE";
        let invalid = || ParseError::new(text, 0, reason);

        // Validate the lowercase form that is stored, because lowercasing can expand one character to several.
        let lower = text.to_lowercase();
        let parts: Vec<&str> = lower.split('/').collect();
        let (host, namespace, name) = match parts.as_slice() {
            [name] => (Self::DEFAULT_HOST, "hashicorp", *name),
            [namespace, name] => (Self::DEFAULT_HOST, *namespace, *name),
            // As in Terraform, the default HTTPS port is removed.
            [host, namespace, name] => (host.strip_suffix(":443").unwrap_or(host), *namespace, *name),
            _ => return Err(invalid()),
        };

        let is_legacy = host == Self::DEFAULT_HOST && namespace == Self::LEGACY_NAMESPACE;
        let has_valid_namespace = is_legacy || is_valid_part(namespace);
        if !is_valid_host(host) || !has_valid_namespace || !is_valid_part(name) {
            return Err(invalid());
        }
        Ok(Self {
            host: host.into(),
            namespace: namespace.into(),
            name: name.into(),
        })
    }
}

/// Whether the text can be the namespace or the type of a provider.
fn is_valid_part(part: &str) -> bool {
    !part.is_empty()
        && !part.starts_with('-')
        && !part.ends_with('-')
        && !part.contains("--")
        && part.chars().all(|c| c.is_alphanumeric() || c == '-' || c == '_')
}

fn is_valid_host(host: &str) -> bool {
    !host.is_empty()
        && !host.contains("..")
        && !host.starts_with('.')
        && !host.ends_with('.')
        && host
            .chars()
            .all(|c| c.is_alphanumeric() || matches!(c, '.' | '-' | ':'))
}

/// A module-local reference to a provider configuration, such as `aws` or `aws.west`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LocalProvider {
    /// The local name.
    pub name: Arc<str>,
    /// The alias, or `None` for the default configuration.
    pub alias: Option<Arc<str>>,
}

impl fmt::Display for LocalProvider {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)?;
        if let Some(alias) = &self.alias {
            write!(f, ".{alias}")?;
        }
        Ok(())
    }
}

/// The absolute address of a provider configuration.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ProviderConfig {
    /// The module that declares the configuration.
    pub module: Module,
    /// The provider's source address.
    pub provider: Provider,
    /// The alias, or `None` for the default configuration.
    pub alias: Option<Arc<str>>,
    /// The instance key, if the `provider` block uses OpenTofu's `for_each`.
    pub key: InstanceKey,
}

impl ProviderConfig {
    /// The address of this configuration's instance with the given key.
    #[must_use]
    pub fn with_key(&self, key: InstanceKey) -> Self {
        Self { key, ..self.clone() }
    }

    /// The address of the `provider` block, without an instance key.
    #[must_use]
    pub fn without_key(&self) -> Self {
        self.with_key(InstanceKey::None)
    }
}

impl fmt::Display for ProviderConfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.module.is_root() {
            write!(f, "{}.", self.module)?;
        }
        write!(f, "provider[\"{}\"]", self.provider)?;
        if let Some(alias) = &self.alias {
            write!(f, ".{alias}")?;
        }
        write!(f, "{}", self.key)
    }
}

impl std::str::FromStr for ProviderConfig {
    type Err = ParseError;

    fn from_str(text: &str) -> Result<Self, ParseError> {
        let mut reader = Reader::new(text);
        let module = ModuleInstance::read_prefix(&mut reader)?.config();
        reader.require("provider[\"", "expected provider[\"SOURCE\"]")?;

        let offset = text.len() - reader.rest().len();
        let provider = reader
            .quoted()?
            .parse()
            .map_err(|_| ParseError::new(text, offset, "expected a provider source address"))?;
        reader.require("]", "expected a closing bracket")?;

        // Only a configuration with an alias can have an instance key.
        let (alias, key) = if reader.eat(".") {
            (Some(reader.name()?), reader.key()?)
        } else {
            (None, InstanceKey::None)
        };
        reader.finish(Self {
            module,
            provider,
            alias,
            key,
        })
    }
}
