//! Variable values as users wrote them. A run parses them, because their meaning depends on the variable's declaration.

use std::collections::BTreeMap;

use ashlar_value::{Type, Value, json, msgpack};
use serde::{Deserialize, Serialize};

/// Values by variable name. An entry can also be a *document*, such as a `.tfvars` file, which sets several variables.
/// The key of a document starts with NUL.
pub type RawValues = BTreeMap<String, RawValue>;

/// Whether a key of [`RawValues`] belongs to a document instead of a single variable.
pub(crate) fn is_document_key(key: &str) -> bool {
    key.starts_with('\0')
}

/// One unparsed value or document.
#[derive(Clone, Serialize, Deserialize)]
pub struct RawValue {
    pub text: String,
    pub syntax: Syntax,
    pub sensitive: bool,
    #[serde(default)]
    pub is_from_secret: bool,
    /// Describes where the value was set. For a value from a Secret, plan digests can include this text, so its wording
    /// must not change.
    pub location: String,
    pub precedence: Precedence,
    /// Whether an entry of `spec.variablesFrom` selected this value by its `key`. The user then asked for this
    /// particular value, so it is probably a mistake if the module does not declare the variable.
    #[serde(default)]
    pub is_selected: bool,
}

/// How the text of a [`RawValue`] is parsed.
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
    /// Data that is not UTF-8. The text is empty. Such a value is an error only if the module declares its variable.
    Binary,
    /// A planned output of another Workspace that is wholly or partly unknown, as hexadecimal MessagePack with its
    /// type. Only previews have such values. A Job of an earlier release fails if its request contains one, because it
    /// cannot decode this variant.
    Unknown,
}

impl RawValue {
    pub fn is_unknown(&self) -> bool {
        matches!(self.syntax, Syntax::Unknown)
    }
}

/// The syntax and the text of another Workspace's output.
pub fn encode_output(value: &Value) -> Option<(Syntax, String)> {
    if value.is_wholly_known() {
        let bytes = json::encode(value, &Type::Dynamic).ok()?;
        Some((Syntax::Typed, String::from_utf8(bytes).ok()?))
    } else {
        let bytes = msgpack::encode(value, &Type::Dynamic).ok()?;
        Some((Syntax::Unknown, hex::encode(bytes)))
    }
}

/// Reverses [`encode_output`].
pub fn decode_output(syntax: Syntax, text: &str) -> Option<Value> {
    match syntax {
        Syntax::Unknown => msgpack::decode(&hex::decode(text).ok()?, &Type::Dynamic).ok(),
        _ => json::decode(text.as_bytes(), &Type::Dynamic).ok(),
    }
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

/// The parts of `values` that are hashed: the name, syntax, sensitivity and text of each value.
pub fn value_parts(values: &RawValues) -> impl Iterator<Item = (&[u8], &[u8])> {
    values.iter().flat_map(|(name, value)| {
        let syntax = match value.syntax {
            Syntax::Text => "text",
            Syntax::Expression => "expression",
            Syntax::Json => "json",
            Syntax::Typed => "typed",
            Syntax::Binary => "binary",
            Syntax::Unknown => "unknown",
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
