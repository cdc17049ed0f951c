//! Warns if an object has fields that a later release has added. A review would otherwise omit them silently.

use std::sync::Once;

use ashlar_api::escape_line;
use serde::de::DeserializeOwned;

use crate::printer::Printer;

/// Decodes one of Ashlar's objects. Commands poll, so only the first unknown field is reported.
pub(crate) fn decode<T: DeserializeOwned>(text: &str) -> serde_json::Result<T> {
    static WARNING: Once = Once::new();

    let mut deserializer = serde_json::Deserializer::from_str(text);
    serde_ignored::deserialize(&mut deserializer, |path| {
        // The path has a question mark for each optional value.
        let field = path.to_string().replace(".?", "");
        // The other fields belong to Kubernetes.
        if field.starts_with("spec.") || field.starts_with("status.") {
            WARNING.call_once(|| Printer.note(&escape_line(&warning(&field))));
        }
    })
}

fn warning(field: &str) -> String {
    format!(
        "Warning: version {} of the plugin does not know the field {field}, so its output can be incomplete. Update the \
         plugin to the version of the operator.",
        env!("CARGO_PKG_VERSION")
    )
}
