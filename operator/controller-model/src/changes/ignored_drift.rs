//! Applies the rules of `spec.driftDetection.ignore` to addresses and attributes.

use ashlar_api::DriftIgnore;
use ashlar_plan::is_within;
use sha2::{Digest, Sha256};

use crate::changes::moves::relative_to;

/// Whether the address of a rule selects `address`: as a prefix that ends in `*`, as the address itself, or as its container.
pub fn selects(pattern: &str, address: &str) -> bool {
    match pattern.strip_suffix('*') {
        Some(prefix) => address.starts_with(prefix),
        None => relative_to(address, pattern).is_some(),
    }
}

/// Whether a rule selects this attribute. Only a rule without attributes selects the empty path, which is the whole object.
pub fn is_ignored(rules: &[DriftIgnore], address: &str, path: &str) -> bool {
    let mut rules = rules.iter().filter(|rule| selects(&rule.address, address));
    rules.any(|rule| {
        rule.attributes.is_empty() || rule.attributes.iter().any(|ignored| is_within(path, ignored))
    })
}

/// The value of `status.plan.drift.ignoreHash`.
pub fn hash(rules: &[DriftIgnore]) -> String {
    hex::encode(&Sha256::digest(serde_json::json!(rules).to_string())[..8])
}
