//! Rules for the object and identity that a provider returns when it upgrades or moves a stored object.
//!
//! Each call lists the flaws that it rejects. The first matching flaw is reported.

use ashlar_diag::{Diag, Diags};
use ashlar_value::{Value, schema::Block};

use crate::objchange::non_null_write_only;

/// A property that can make a returned object unusable.
pub(crate) enum Flaw {
    Null,
    Unknown,
    /// A write-only attribute is set. The text describes its value in the message.
    WriteOnly(&'static str),
}

impl Flaw {
    /// Describes each occurrence of the flaw in `value`.
    fn occurrences(&self, value: &Value, schema: &Block) -> Vec<String> {
        match self {
            Self::Null if value.is_null() => vec!["null".to_owned()],
            Self::Unknown if !value.is_wholly_known() => vec!["unknown values".to_owned()],
            Self::Null | Self::Unknown => Vec::new(),
            Self::WriteOnly(what) => non_null_write_only(schema, value)
                .iter()
                .map(|path| format!("{what} for the write-only attribute {path}"))
                .collect(),
        }
    }
}

/// Returns the object if it is present and has none of `flaws`. `report` turns a description into a diagnostic.
pub(crate) fn accept_object(
    value: Option<Value>,
    schema: &Block,
    flaws: &[Flaw],
    report: impl Fn(&str) -> Diag,
) -> Result<Value, Diags> {
    let value = value.ok_or_else(|| report("no object"))?;
    let mut found = flaws.iter().map(|flaw| flaw.occurrences(&value, schema));
    match found.find(|occurrences| !occurrences.is_empty()) {
        Some(occurrences) => Err(occurrences.iter().map(|what| report(what)).collect()),
        None => Ok(value),
    }
}

/// Returns the identity unless it is absent or null. `report` creates the diagnostic for unknown values.
pub(crate) fn accept_identity(
    identity: Option<Value>,
    report: impl FnOnce() -> Diag,
) -> Result<Option<Value>, Diags> {
    match identity {
        Some(value) if !value.is_wholly_known() => Err(report().into()),
        identity => Ok(identity.filter(|value| !value.is_null())),
    }
}
