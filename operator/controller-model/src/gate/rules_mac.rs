//! Authenticates `status.plan.rules`, so that results count only for the plan and the rules that produced them.

use ashlar_api::{RequiredChecks, RuleResult, RulesStatus};
use ashlar_policy::Rules;
use ashlar_store::kube::WorkspaceKeys;
use serde_json::json;

use crate::hash::canonical;

/// The value of `status.plan.rules`, with a MAC that binds the results to the plan's digest and the rules.
pub fn sign(
    digest: &str,
    rules: &Rules,
    results: Vec<RuleResult>,
    checks: Option<RequiredChecks>,
    keys: &WorkspaceKeys,
) -> RulesStatus {
    let mut status = RulesStatus {
        results,
        checks,
        seal: String::new(),
    };
    status.seal = mac(digest, rules, &status, keys);
    status
}

/// Returns the results, if the operator evaluated these rules for the plan with this digest. The MAC also covers
/// `status.checks`, so the caller can then trust that field too.
pub fn verify<'a>(
    status: Option<&'a RulesStatus>,
    digest: &str,
    rules: &Rules,
    keys: &WorkspaceKeys,
) -> Option<&'a [RuleResult]> {
    let Some(status) = status else {
        // A plan has no results if there were no rules.
        return rules.is_empty().then_some(&[]);
    };

    let is_authentic = status.seal == mac(digest, rules, status, keys);
    is_authentic.then_some(&status.results[..])
}

fn mac(digest: &str, rules: &Rules, status: &RulesStatus, keys: &WorkspaceKeys) -> String {
    let RulesStatus {
        results,
        checks,
        seal: _,
    } = status;
    let rules = rules.fingerprint();
    let results = json!(results).to_string();
    let checks = checks.as_ref().map(|checks| json!(checks).to_string());

    let parts = [
        (&b"plan"[..], digest.as_bytes()),
        (b"rules", rules.as_bytes()),
        (b"results", results.as_bytes()),
    ];
    // Without checks, the MAC equals that of earlier releases.
    let checks = checks.as_ref().map(|checks| (&b"checks"[..], checks.as_bytes()));
    keys.keyed_hash(&canonical(parts.into_iter().chain(checks)))
}

#[cfg(test)]
mod tests {
    use ashlar_api::MaskedAttributes;

    use super::*;

    #[test]
    fn required_checks_cannot_be_removed_or_edited() {
        let keys = ashlar_store::kube::OperatorKey::new([1; 32]).workspace("uid");
        let rules = Rules::default();
        let required = RequiredChecks {
            rules: vec!["p/r".to_owned()],
            masked: Some(MaskedAttributes::default()),
        };
        let signed = sign("d", &rules, Vec::new(), Some(required.clone()), &keys);
        let is_valid = |checks| {
            verify(
                Some(&RulesStatus {
                    checks,
                    ..signed.clone()
                }),
                "d",
                &rules,
                &keys,
            )
            .is_some()
        };
        assert!(is_valid(Some(required.clone())));
        assert!(!is_valid(Some(RequiredChecks {
            masked: None,
            ..required
        })));
        assert!(!is_valid(None));
    }
}
