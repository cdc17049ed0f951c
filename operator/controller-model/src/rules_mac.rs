//! Authenticates `status.plan.rules`, so that results count only for the plan and the rules that produced them.

use ashlar_api::{RuleResult, RulesStatus};
use ashlar_policy::Rules;
use ashlar_store::kube::WorkspaceKeys;
use serde_json::json;

use crate::hash::canonical;

pub fn sign(digest: &str, rules: &Rules, results: Vec<RuleResult>, keys: &WorkspaceKeys) -> RulesStatus {
    RulesStatus {
        seal: mac(digest, rules, &results, keys),
        results,
    }
}

/// The results, if the operator evaluated these rules for the plan with this digest.
pub fn verify<'a>(
    status: Option<&'a RulesStatus>,
    digest: &str,
    rules: &Rules,
    keys: &WorkspaceKeys,
) -> Option<&'a [RuleResult]> {
    match status {
        None => rules.is_empty().then_some(&[]),
        Some(RulesStatus { results, seal }) => {
            (*seal == mac(digest, rules, results, keys)).then_some(results)
        }
    }
}

fn mac(digest: &str, rules: &Rules, results: &[RuleResult], keys: &WorkspaceKeys) -> String {
    keys.keyed_hash(&canonical([
        (&b"plan"[..], digest.as_bytes()),
        (b"rules", rules.fingerprint().as_bytes()),
        (b"results", json!(results).to_string().as_bytes()),
    ]))
}
