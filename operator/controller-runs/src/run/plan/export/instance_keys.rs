//! Masks the instance keys that contain a secret, in addresses and references. Each masked key gets a number, which keeps
//! the addresses distinct: `a.b["KEY"]` becomes `a.b["(sensitive value) 1"]`.

use std::collections::BTreeMap;

use ashlar_controller_model::reporting::message::REDACTED;
use serde_json::Value as Json;

use super::secrets::Secrets;

/// The number of each masked key.
#[derive(Default)]
pub(super) struct InstanceKeys(BTreeMap<String, usize>);

impl InstanceKeys {
    /// Masks the members of a JSON object that hold instance keys or addresses. The names are those of Terraform's JSON
    /// plan format.
    pub(super) fn mask_members(&mut self, object: &mut Json, secrets: &Secrets) {
        for (name, member) in object.as_object_mut().into_iter().flatten() {
            match (name.as_str(), member) {
                ("index" | "instance_key", Json::String(key)) => {
                    if let Some(masked) = self.replacement(key, secrets) {
                        *key = masked;
                    }
                }
                (
                    "address" | "lifecycle_action_trigger" | "invoke_action_trigger",
                    nested @ Json::Object(_),
                ) => {
                    self.mask_members(nested, secrets);
                }
                ("references" | "depends_on", Json::Array(addresses)) => {
                    addresses
                        .iter_mut()
                        .for_each(|address| self.mask_address(address, secrets));
                }
                ("module" | "resource" | "to_display", address) => self.mask_address(address, secrets),
                (name, address) if name.ends_with("address") => self.mask_address(address, secrets),
                _ => {}
            }
        }
    }

    fn mask_address(&mut self, address: &mut Json, secrets: &Secrets) {
        let Json::String(address) = address else { return };

        // Split the address at each quote that is not escaped with a backslash.
        let mut is_escaped = false;
        let parts = address.split(|character: char| {
            let is_quote = character == '"' && !is_escaped;
            is_escaped = character == '\\' && !is_escaped;
            is_quote
        });

        let mut masked = Vec::new();
        for (index, part) in parts.enumerate() {
            // Every second part is between quotes, and so is a key.
            let is_key = index % 2 == 1;
            let replacement = if is_key {
                self.replacement(&unescape(part), secrets)
            } else {
                None
            };
            masked.push(replacement.unwrap_or_else(|| part.to_owned()));
        }
        *address = masked.join("\"");
    }

    /// The text that replaces `key`, if it contains a secret.
    fn replacement(&mut self, key: &str, secrets: &Secrets) -> Option<String> {
        if !secrets.occur_in(key) {
            return None;
        }
        let next = self.0.len() + 1;
        let number = self.0.entry(key.to_owned()).or_insert(next);
        Some(format!("{REDACTED} {number}"))
    }
}

/// Decodes the escapes of a quoted key with the JSON parser.
///
/// HCL has a few escapes that JSON lacks, and a key with one of them is returned unchanged. A secret in such a key is
/// still found, because the search for secrets also covers that escaped form.
fn unescape(quoted: &str) -> String {
    match serde_json::from_str::<String>(&format!("\"{quoted}\"")) {
        Ok(key) => key.replace("$${", "${").replace("%%{", "%{"),
        Err(_) => quoted.to_owned(),
    }
}
