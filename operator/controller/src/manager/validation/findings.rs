//! What validation has found in an object, and the status and event that follow from it. Pure.
//!
//! The objects are PlanPolicies, provider configurations, and PlanApprovals whose Workspace does not exist. The parent
//! module reads them, and writes the status that is computed here.

use std::collections::BTreeMap;

use ashlar_api::{
    Approval, PlanPolicy, PlanPolicySpec, PlanPolicyStatus, Reason, ValidationStatus, escape_line,
};
use ashlar_controller_model::reporting::{message::truncate, time::status_time, warnings};
use ashlar_controller_reconciler::cluster::events::Notice;
use ashlar_policy::{NameKind, Rules, covers, selector_warnings, validate};
use jiff::Timestamp;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, LabelSelector};

const READY: &str = "Ready";
const VALID_POLICY: &str = "The expressions, windows and namespace selector passed their checks. Each plan checks resource types and \
    providers. The names of Workspaces, modules, resources and attributes are not checked.";
const VALID_CONFIG: &str =
    "The referenced objects and keys exist. Each plan checks whether it uses the provider.";
/// Kubernetes sets this label on every namespace.
pub(super) const NAME_LABEL: &str = "kubernetes.io/metadata.name";

pub(super) type Labels = BTreeMap<String, String>;

#[derive(Default)]
pub(super) struct Findings {
    /// Why the object is not ready.
    pub(super) error: Option<(Reason, String)>,
    pub(super) warnings: Vec<String>,
}

impl Findings {
    pub(super) fn of_selector(selector: Option<&LabelSelector>, namespaces: &[Labels]) -> Self {
        let found = selector.map(|selector| selector_warnings(selector, namespaces));
        Self {
            error: None,
            warnings: found.into_iter().flatten().map(|text| text + ".").collect(),
        }
    }

    pub(super) fn into_status(
        self,
        old: Option<&ValidationStatus>,
        generation: Option<i64>,
        now: Timestamp,
    ) -> ValidationStatus {
        self.into_status_with(VALID_CONFIG, old, generation, now)
    }

    /// `valid_message` is the message of `Ready` if there is no error and no warning.
    fn into_status_with(
        self,
        valid_message: &str,
        old: Option<&ValidationStatus>,
        generation: Option<i64>,
        now: Timestamp,
    ) -> ValidationStatus {
        let warnings = warnings::bounded(self.warnings);
        let (status, reason, message) = match (self.error, warnings.first()) {
            (Some((reason, message)), _) => ("False", reason, message),
            (None, Some(first)) => (
                "True",
                Reason::SpecWarning,
                format!("See status.warnings: {first}"),
            ),
            (None, None) => ("True", Reason::Valid, valid_message.to_owned()),
        };

        let unchanged = old.and_then(ready).filter(|ready| ready.status == status);
        let condition = Condition {
            type_: READY.to_owned(),
            status: status.to_owned(),
            reason: reason.as_str().to_owned(),
            message: truncate(&escape_line(&message)),
            observed_generation: generation,
            last_transition_time: unchanged
                .map_or_else(|| status_time(now), |ready| ready.last_transition_time.clone()),
        };
        ValidationStatus {
            observed_generation: generation,
            conditions: vec![condition],
            warnings,
        }
    }
}

/// Whether the operator can run *checks*: the containers with which the rules of a policy examine a plan.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Checks {
    Possible,
    Disabled,
}

/// Computes a policy's status. `new_matches` counts, for each rule, the plans that it has matched in this replica since
/// the replica last wrote the status. These counts are added to those in the status.
pub(super) fn policy_status(
    policy: &PlanPolicy,
    namespaces: &[Labels],
    checks: Checks,
    new_matches: Option<&BTreeMap<String, i64>>,
    now: Timestamp,
) -> PlanPolicyStatus {
    let spec = &policy.spec;
    let old = policy.status.as_ref();

    let mut findings = Findings::of_selector(spec.namespace_selector.as_ref(), namespaces);
    findings.error = policy_error(spec, checks).map(|message| (Reason::InvalidConfiguration, message));
    findings.warnings.extend(rule_warnings(spec, namespaces));

    let mut matches = BTreeMap::new();
    for rule in &spec.rules {
        let recorded = old.and_then(|old| old.matches.get(&rule.name)).unwrap_or(&0);
        let added = new_matches.and_then(|new| new.get(&rule.name)).unwrap_or(&0);
        matches.insert(rule.name.clone(), recorded.saturating_add(*added));
    }

    let covered = namespaces
        .iter()
        .filter(|labels| covers(spec, labels) == Ok(true));
    PlanPolicyStatus {
        validation: findings.into_status_with(
            VALID_POLICY,
            old.map(|old| &old.validation),
            policy.metadata.generation,
            now,
        ),
        covered_namespaces: covered.count().try_into().unwrap_or(i64::MAX),
        matches,
    }
}

/// Why a policy is not ready.
fn policy_error(spec: &PlanPolicySpec, checks: Checks) -> Option<String> {
    let mistakes = validate(spec).join("; ");
    if !mistakes.is_empty() {
        return Some(format!("The policy is invalid, and can block plans: {mistakes}."));
    }
    if checks == Checks::Possible {
        return None;
    }

    let rule = spec.rules.iter().find(|rule| rule.check.is_some())?;
    Some(format!(
        "Rule {:?} has a check, but checks are disabled. It is always inconclusive, and can block plans. Set \
         checks.namespace in the chart.",
        rule.name
    ))
}

/// The probable mistakes in a policy's expressions, including comparisons with a namespace that does not exist.
fn rule_warnings(spec: &PlanPolicySpec, namespaces: &[Labels]) -> Vec<String> {
    let rules = Rules::new([("", spec)], &Approval::default());
    let unknown_namespaces = rules.check_names(|name| {
        let is_named = |labels: &Labels| labels.get(NAME_LABEL).is_some_and(|own| own == name.text);
        let is_unknown = name.kind == NameKind::Namespace && !namespaces.iter().any(is_named);
        is_unknown.then(|| format!("there is no namespace {:?}", name.text))
    });

    let texts = rules.warnings().into_iter().chain(unknown_namespaces);
    texts.map(|text| text + ".").collect()
}

/// The event for a new error, a new warning, or the end of all problems.
pub(super) fn notice(old: Option<&ValidationStatus>, new: &ValidationStatus) -> Option<Notice> {
    let before = old.and_then(ready);
    let current = ready(new)?;
    let reason = Reason::parse(&current.reason)?;

    let is_changed = before.is_none_or(|before| before.message != current.message);
    if current.status == "False" && is_changed {
        return Some(Notice::warning(reason, &current.message));
    }
    if reason == Reason::Valid && before.is_some_and(|before| before.reason != current.reason) {
        return Some(Notice::normal(reason, &current.message));
    }

    let reported = old.map(|old| &old.warnings[..]).unwrap_or_default();
    warnings::added(reported, &new.warnings).map(|message| Notice::warning(Reason::SpecWarning, message))
}

fn ready(status: &ValidationStatus) -> Option<&Condition> {
    status
        .conditions
        .iter()
        .find(|condition| condition.type_ == READY)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// Validates the policy with this expression, and returns whether that causes an event.
    fn update(policy: &mut PlanPolicy, expression: &str, matches: i64) -> bool {
        let rule = json!({"name": "r", "effect": "Deny", "expression": expression});
        let spec = json!({"namespaceSelector": {"matchLabels": {NAME_LABEL: "a"}}, "rules": [rule]});
        policy.spec = serde_json::from_value(spec).unwrap();
        let namespaces = ["a", "b"].map(|name| Labels::from([(NAME_LABEL.to_owned(), name.to_owned())]));
        let matches = BTreeMap::from([("r".to_owned(), matches), ("removed".to_owned(), 1)]);
        let new = policy_status(
            policy,
            &namespaces,
            Checks::Disabled,
            Some(&matches),
            Timestamp::UNIX_EPOCH,
        );
        let old = policy.status.replace(new.clone());
        notice(old.as_ref().map(|old| &old.validation), &new.validation).is_some()
    }

    #[test]
    fn a_policy_with_a_check_is_not_ready_while_checks_are_disabled() {
        let check = json!({"image": "scanner", "command": ["scan"]});
        let spec = json!({"rules": [{"name": "r", "effect": "Deny", "expression": "true", "check": check}]});
        let policy = PlanPolicy::new("p", serde_json::from_value(spec).unwrap());
        for (checks, expected) in [(Checks::Possible, "True"), (Checks::Disabled, "False")] {
            let status = policy_status(&policy, &[], checks, None, Timestamp::UNIX_EPOCH);
            let ready = &status.validation.conditions[0];
            assert_eq!(ready.status, expected);
            assert_eq!(
                ready.message.contains("Set checks.namespace"),
                checks == Checks::Disabled
            );
        }
    }

    #[test]
    fn each_change_of_the_findings_causes_one_event() {
        let mut policy = PlanPolicy::new("p", Default::default());
        for (expression, has_event, expected) in [
            ("true", false, "True/Valid"),
            ("plan.delets > 0", true, "False/InvalidConfiguration"),
            ("plan.deletes == '1'", true, "True/SpecWarning"),
            ("workspace.namespace == 'c'", true, "True/SpecWarning"),
            ("workspace.namespace == 'b'", true, "True/Valid"),
        ] {
            assert_eq!(update(&mut policy, expression, 1), has_event, "{expression}");
            let status = policy.status.clone().unwrap();
            let ready = &status.validation.conditions[0];
            assert_eq!(format!("{}/{}", ready.status, ready.reason), expected);
            assert_eq!(ready.message == VALID_POLICY, expected == "True/Valid");
            assert!(!update(&mut policy, expression, 0));
            assert_eq!(policy.status, Some(status));
        }
        let status = policy.status.unwrap();
        assert_eq!(
            (status.covered_namespaces, json!(status.matches)),
            (1, json!({"r": 5}))
        );
    }
}
