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

/// Whether a rule selects the attribute at `path` of an instance. The empty path stands for the whole object, which
/// only a rule without attributes selects.
pub fn is_ignored(rules: &[DriftIgnore], address: &str, path: &str) -> bool {
    let mut rules = rules.iter().filter(|rule| selects(&rule.address, address));
    rules.any(|rule| {
        rule.attributes.is_empty() || rule.attributes.iter().any(|ignored| is_within(path, ignored))
    })
}

/// A hash of the rules, which a plan records in `status.plan.drift.ignoreHash`. If the rules change, the operator
/// plans again.
pub fn hash(rules: &[DriftIgnore]) -> String {
    hex::encode(&Sha256::digest(serde_json::json!(rules).to_string())[..8])
}
