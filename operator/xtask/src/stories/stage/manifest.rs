//! The Kubernetes objects and provider settings that correspond to a [`Setup`](crate::stories::setup::Setup). Pure.

use serde_json::{Value, json};

use crate::stories::commit::full_address;
use crate::stories::event::{Approval, Rule, Run};
use crate::stories::setup::{Ignore, Injection, Policy, Spec};

pub(super) const SECRET: &str = "credentials";

/// A merge patch for the spec. No timer expires during a story: the event `wait` takes their place.
pub(super) fn spec(spec: &Spec, url: &str) -> Value {
    let from_secret =
        |name, key| json!({"name": name, "valueFrom": {"secretKeyRef": {"name": SECRET, "key": key}}});
    let leap_day = json!([{"name": "leap-day", "kind": "Allow", "schedule": "0 0 29 2 *", "duration": "1m"}]);
    json!({
        "source": {"git": {"url": url, "ref": {"branch": "main"}, "interval": "24h"}, "path": "app"},
        "variables": [{"name": "value", "value": spec.variable}],
        "env": [
            from_secret("KILN_DIR", "account"),
            from_secret("KILN_TOKEN", "token"),
            {"name": "KILN_LOG_OBJECTS", "value": "1"},
        ],
        "mode": format!("{:?}", spec.mode),
        "approval": {
            "policy": format!("{:?}", spec.approval),
            "autoWhen": (spec.approval == Approval::AutoWhen).then_some(["plan.deletes == 0"]),
            "safeguards": format!("{:?}", spec.safeguards),
        },
        "driftDetection": {
            "mode": format!("{:?}", spec.drift_mode),
            "ignore": Vec::from_iter(spec.ignore.iter().map(ignore_rule)),
        },
        "applyWindows": spec.is_window_closed.then_some(leap_day),
        "suspend": spec.is_suspended,
        // One paused call then stops the whole run.
        "plan": {"parallelism": 1},
        "interval": "24h",
        "retryInterval": "1h",
        "timeout": format!("{}m", 60 + spec.edits),
    })
}

fn ignore_rule(rule: &Ignore) -> Value {
    json!({
        "address": full_address(&rule.address),
        "attributes": rule.attribute.as_slice(),
        "preserve": rule.preserve,
    })
}

/// The spec of the PlanPolicy.
pub(super) fn policy(policy: Policy, namespace: &str) -> Value {
    let rule = |effect| json!([{"name": "deletes", "effect": effect, "expression": "plan.deletes > 0"}]);
    json!({
        "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": namespace}},
        "freeze": policy.is_frozen,
        "rules": match policy.rule {
            Rule::None => json!([]),
            Rule::DenyDeletes => rule("Deny"),
            Rule::ReviewDeletes => rule("RequireApproval"),
        },
    })
}

/// The entries of the provider's `faults.json`.
pub(super) fn injected_faults(injection: &Injection) -> Vec<Value> {
    let paused: &[&str] = match injection.pause {
        None => &[],
        Some(Run::Plan) => &["read_data"],
        Some(Run::Apply) => &["create", "update", "delete"],
    };
    let failures = injection
        .failing
        .iter()
        .map(|operation| json!({"op": operation, "summary": "Injected failure"}));
    let pauses = paused
        .iter()
        .map(|operation| json!({"op": operation, "block": true}));
    failures.chain(pauses).collect()
}

/// An object of Ashlar's API group.
pub(super) fn object(kind: &str, name: &str, spec: &Value) -> Value {
    json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": kind, "metadata": {"name": name}, "spec": spec})
}
