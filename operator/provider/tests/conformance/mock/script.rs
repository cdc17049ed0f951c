//! The mock's behavior, which it receives in environment variables.

use std::{ffi::OsString, path::PathBuf};

/// Makes the test executable act as the mock plugin. The value is the protocol version.
const PROTOCOL: &str = "ASHLAR_MODEL";
const START: &str = "ASHLAR_MODEL_START";
const FAULT: &str = "ASHLAR_MODEL_FAULT";
const CALLS: &str = "ASHLAR_MODEL_CALLS";
const OPTIONAL: &str = "ASHLAR_MODEL_OPTIONAL";
/// A variable that every plugin receives.
const COOKIE: &str = "TF_PLUGIN_MAGIC_COOKIE";

/// How the plugin behaves.
#[derive(Clone, Debug, Default)]
pub(crate) struct Script {
    /// 5 or 6.
    pub(crate) protocol: u8,
    /// The fault to inject at startup, or empty for none.
    pub(crate) start: String,
    /// `KIND` injects a fault into all calls, and `KIND CALL` into one, which is identified by its protocol 6 name.
    pub(crate) fault: String,
    /// The file in which the mock records its calls, one per line.
    pub(crate) calls: PathBuf,
    /// Whether the mock declares the `get_provider_schema_optional` capability.
    pub(crate) schema_is_optional: bool,
}

impl Script {
    pub(crate) fn healthy(protocol: u8) -> Self {
        Self {
            protocol,
            ..Self::default()
        }
    }

    pub(crate) fn variables(&self) -> Vec<(OsString, OsString)> {
        let mut variables: Vec<(OsString, OsString)> = vec![
            (PROTOCOL.into(), self.protocol.to_string().into()),
            (START.into(), self.start.clone().into()),
            (FAULT.into(), self.fault.clone().into()),
            (CALLS.into(), self.calls.clone().into()),
        ];
        if self.schema_is_optional {
            variables.push((OPTIONAL.into(), "1".into()));
        }
        variables
    }

    /// Returns `None` unless this process was started as a plugin.
    pub(crate) fn from_env() -> Option<Self> {
        let text = |name: &str| std::env::var(name).unwrap_or_default();
        let protocol = match std::env::var(PROTOCOL) {
            Ok(protocol) => protocol,
            // An isolated schema process receives none of the script's variables.
            Err(_) if std::env::var_os(COOKIE).is_some() => String::new(),
            Err(_) => return None,
        };
        Some(Self {
            protocol: protocol.parse().unwrap_or(6),
            start: text(START),
            fault: text(FAULT),
            calls: text(CALLS).into(),
            schema_is_optional: std::env::var_os(OPTIONAL).is_some(),
        })
    }

    /// Returns the fault to inject into `call`, or an empty string.
    pub(crate) fn fault(&self, call: &str) -> &str {
        match self.fault.split_once(' ') {
            Some((kind, target)) if target == call => kind,
            Some(_) => "",
            None => &self.fault,
        }
    }
}
