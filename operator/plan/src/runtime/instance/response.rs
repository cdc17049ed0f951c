//! Rules for the object and identity that a provider returns when it reads, upgrades or moves an object.
//!
//! Each call lists the defects that it rejects. The first matching defect is reported.

use ashlar_diag::{Diag, Diags};
use ashlar_value::{Value, schema::Block};

use crate::objchange::non_null_write_only;

/// A property that can make a returned object unusable.
pub(crate) enum ObjectDefect {
    Null,
    Unknown,
    /// A write-only attribute is set.
    WriteOnly,
}

impl ObjectDefect {
    /// Describes each occurrence of the defect in `value`.
    fn occurrences(&self, value: &Value, schema: &Block) -> Vec<String> {
        match self {
            Self::Null if value.is_null() => vec!["null".to_owned()],
            Self::Unknown if !value.is_wholly_known() => vec!["unknown values".to_owned()],
            Self::Null | Self::Unknown => Vec::new(),
            Self::WriteOnly => non_null_write_only(schema, value)
                .iter()
                .map(|path| format!("a non-null value for the write-only attribute {path}"))
                .collect(),
        }
    }
}

/// Returns the object if it is present and has none of `defects`. `report` turns a description into a diagnostic.
pub(crate) fn accept_object(
    value: Option<Value>,
    schema: &Block,
    defects: &[ObjectDefect],
    report: impl Fn(&str) -> Diag,
) -> Result<Value, Diags> {
    let value = value.ok_or_else(|| report("no object"))?;
    let mut violations = defects.iter().map(|defect| defect.occurrences(&value, schema));
    match violations.find(|occurrences| !occurrences.is_empty()) {
        Some(occurrences) => Err(occurrences.iter().map(|problem| report(problem)).collect()),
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
