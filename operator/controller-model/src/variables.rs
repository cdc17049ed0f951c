//! Variable values as users wrote them. A run parses them, because their meaning depends on the variable's declaration.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// Values by variable name. A document that sets several variables has a key that starts with NUL.
pub type RawValues = BTreeMap<String, RawValue>;

/// One unparsed value or document.
#[derive(Clone, Serialize, Deserialize)]
pub struct RawValue {
    pub text: String,
    pub syntax: Syntax,
    pub sensitive: bool,
    #[serde(default)]
    pub is_from_secret: bool,
    /// Where the value was set. For a Secret, this text enters plan digests.
    pub location: String,
    pub precedence: Precedence,
    /// Whether a `key` of `spec.variablesFrom` selected it, so that an undeclared variable is probably a mistake.
    #[serde(default)]
    pub is_selected: bool,
}

#[derive(Clone, Copy, Serialize, Deserialize)]
pub enum Syntax {
    /// Interpreted according to the variable's type, like a `-var` option.
    Text,
    /// An HCL expression without references.
    Expression,
    Json,
    /// A `.tfvars` document.
    Tfvars,
    /// A `.tfvars.json` document.
    JsonObject,
    /// JSON that includes the type of the value.
    Typed,
    /// Data that is not UTF-8, and that is an error only if the module declares its variable. The text is empty.
    Binary,
}

/// Where a value comes from. Later variants and higher indexes take precedence.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Precedence {
    /// A `TF_VAR_` entry of `spec.env`.
    Environment,
    /// An automatically loaded file of the root module, or an entry of `spec.variableFiles`.
    File(usize),
    VariablesFrom(usize),
    Variables,
}

/// The content to hash.
pub fn value_parts(values: &RawValues) -> impl Iterator<Item = (&[u8], &[u8])> {
    values.iter().flat_map(|(name, value)| {
        let syntax = match value.syntax {
            Syntax::Text => "text",
            Syntax::Expression => "expression",
            Syntax::Json => "json",
            Syntax::Typed => "typed",
            Syntax::Binary => "binary",
            Syntax::Tfvars => "tfvars",
            Syntax::JsonObject => "json-object",
        };
        let sensitive = if value.sensitive { "sensitive" } else { "" };
        [
            (name.as_bytes(), syntax.as_bytes()),
            (sensitive.as_bytes(), value.text.as_bytes()),
        ]
    })
}

#[cfg(any(test, feature = "testing"))]
impl RawValue {
    pub fn of_text(text: &str) -> Self {
        Self {
            text: text.to_owned(),
            syntax: Syntax::Text,
            sensitive: false,
            is_from_secret: false,
            location: "a test".to_owned(),
            precedence: Precedence::Variables,
            is_selected: false,
        }
    }
}
