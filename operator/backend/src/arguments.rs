//! Reads typed arguments from a backend's `config` object. Errors name the argument, but never its value.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_diag::Severity;
use ashlar_port::{ProviderDiag, SecretString};
use ashlar_value::{Path, Type, Value, convert};

/// The summary of errors in a backend's arguments.
pub const INVALID: &str = "Invalid backend configuration";

/// An error about the argument `name` of `terraform_remote_state` itself.
pub fn attribute_error(name: &str, summary: &str, detail: impl Into<String>) -> ProviderDiag {
    ProviderDiag {
        severity: Severity::Error,
        summary: summary.to_owned(),
        detail: detail.into(),
        path: Some(Path::root().attr(name)),
        fault: None,
    }
}

/// The arguments of a backend that have not been read yet. A null argument counts as absent.
///
/// Reading an argument removes it, so that [`Self::finish`] can reject the remaining ones as unknown.
pub(super) struct Arguments<'a> {
    /// The backend's type, for error messages.
    backend: &'a str,
    /// Precedes argument names in error messages: empty at the top level, and `assume_role.` inside that object.
    prefix: String,
    remaining: BTreeMap<Arc<str>, Value>,
}

impl<'a> Arguments<'a> {
    pub(super) fn new(backend: &'a str, object: &Value) -> Self {
        let mut remaining = object.as_entries().cloned().unwrap_or_default();
        remaining.retain(|_, value| !value.is_null());
        Self {
            backend,
            prefix: String::new(),
            remaining,
        }
    }

    pub(super) fn error(&self, name: &str, problem: &str) -> ProviderDiag {
        let name = format!("{}{name}", self.prefix);
        let backend = self.backend;
        let detail = format!("The argument {name:?} of backend {backend:?} {problem}.");
        attribute_error("config", INVALID, detail)
    }

    /// Removes and decodes an argument. `expected` describes its type, for the error if `decode` returns `None`.
    fn take<T>(
        &mut self,
        name: &str,
        expected: &str,
        decode: impl Fn(&Value) -> Option<T>,
    ) -> Result<Option<T>, ProviderDiag> {
        let Some(value) = self.remaining.remove(name) else {
            return Ok(None);
        };
        match decode(&value) {
            Some(decoded) => Ok(Some(decoded)),
            None => Err(self.error(name, &format!("must be {expected}"))),
        }
    }

    pub(super) fn string_allowing_empty(&mut self, name: &str) -> Result<Option<String>, ProviderDiag> {
        self.take(name, "a string", to_string)
    }

    /// Reads a string argument. An empty string counts as absent.
    pub(super) fn string(&mut self, name: &str) -> Result<Option<String>, ProviderDiag> {
        Ok(self.string_allowing_empty(name)?.filter(|text| !text.is_empty()))
    }

    pub(super) fn required(&mut self, name: &str) -> Result<String, ProviderDiag> {
        self.string(name)?.ok_or_else(|| self.error(name, "is required"))
    }

    pub(super) fn secret(&mut self, name: &str) -> Result<Option<SecretString>, ProviderDiag> {
        Ok(self.string(name)?.map(SecretString))
    }

    /// Reads each of the string arguments in `names`, and returns the values of those that are set, by name.
    pub(super) fn secrets(&mut self, names: &[&str]) -> Result<BTreeMap<String, SecretString>, ProviderDiag> {
        let mut secrets = BTreeMap::new();
        for name in names {
            secrets.extend(self.secret(name)?.map(|value| ((*name).to_owned(), value)));
        }
        Ok(secrets)
    }

    pub(super) fn bool(&mut self, name: &str) -> Result<Option<bool>, ProviderDiag> {
        self.take(name, "true or false", |value| {
            convert(value, &Type::Bool).ok()?.as_bool()
        })
    }

    pub(super) fn count(&mut self, name: &str) -> Result<Option<u32>, ProviderDiag> {
        self.take(name, "a whole number that is not negative", |value| {
            to_string(value)?.parse().ok()
        })
    }

    pub(super) fn list(&mut self, name: &str) -> Result<Vec<String>, ProviderDiag> {
        let list = self.take(name, "a list of strings", |value| {
            value.as_items()?.iter().map(to_string).collect()
        });
        Ok(list?.unwrap_or_default())
    }

    pub(super) fn is_map(&self, name: &str) -> bool {
        self.remaining
            .get(name)
            .is_some_and(|value| value.as_entries().is_some())
    }

    pub(super) fn map(&mut self, name: &str) -> Result<BTreeMap<String, String>, ProviderDiag> {
        let map = self.take(name, "a map of strings", |value| {
            let entries = value.as_entries()?.iter();
            entries
                .map(|(key, value)| Some((key.to_string(), to_string(value)?)))
                .collect()
        });
        Ok(map?.unwrap_or_default())
    }

    /// Decodes a nested object, and rejects the arguments that `decode` does not read.
    pub(super) fn object<T>(
        &mut self,
        name: &str,
        decode: impl FnOnce(&mut Self) -> Result<T, ProviderDiag>,
    ) -> Result<Option<T>, ProviderDiag> {
        let as_object = |value: &Value| value.as_entries().map(|_| value.clone());
        let Some(value) = self.take(name, "an object", as_object)? else {
            return Ok(None);
        };

        let mut nested = Self::new(self.backend, &value);
        nested.prefix = format!("{}{name}.", self.prefix);
        let decoded = decode(&mut nested)?;
        nested.finish().map(|()| Some(decoded))
    }

    /// Accepts these arguments without reading their values.
    pub(super) fn ignore(&mut self, names: &[&str]) {
        self.remaining.retain(|name, _| !names.contains(&&**name));
    }

    /// Fails if one of these arguments is set to anything but false or an empty string.
    pub(super) fn unsupported(&mut self, names: &[&str], advice: &str) -> Result<(), ProviderDiag> {
        for name in names {
            let value = self.remaining.remove(*name);
            if value.is_some_and(|value| !matches!(to_string(&value).as_deref(), Some("" | "false"))) {
                return Err(self.error(name, &format!("is not supported. {advice}")));
            }
        }
        Ok(())
    }

    /// Fails if an argument has not been read.
    pub(super) fn finish(self) -> Result<(), ProviderDiag> {
        match self.remaining.keys().next() {
            Some(name) => Err(self.error(name, "does not exist. Check its spelling, or remove it")),
            None => Ok(()),
        }
    }
}

fn to_string(value: &Value) -> Option<String> {
    Some(convert(value, &Type::String).ok()?.as_str()?.to_string())
}
