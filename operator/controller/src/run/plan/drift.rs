//! Summarizes the drift of a plan for the status, without the drift that the Workspace ignores. Pure.

use ashlar_api::{DriftIgnore, DriftStatus, DriftedResource};
use ashlar_diag::Diag;
use ashlar_plan::{Drifted, Mode, Plan, Schemas, is_within};

use super::summary::{MAX_CHANGES, MAX_PATHS, clip};
use crate::model::state::api_int;

pub(super) fn drift_status(plan: &Plan, schemas: &Schemas, rules: &[DriftIgnore]) -> Option<DriftStatus> {
    // An object that is already gone is no obstacle to a destroy.
    let drift = Some(plan)
        .filter(|plan| plan.options.mode != Mode::Destroy)?
        .relevant_drift(schemas);
    let reported = Vec::from_iter(drift.iter().filter_map(|drifted| reported(drifted, rules)));
    (!drift.is_empty()).then(|| DriftStatus {
        count: api_int(reported.len()),
        explains_plan: plan.is_explained_by(&drift, schemas),
        resources: reported.into_iter().take(MAX_CHANGES).collect(),
    })
}

/// Warns about rules that select no resource, which is usually a typo.
pub(super) fn unmatched_rules(plan: &Plan, rules: &[DriftIgnore]) -> Option<Diag> {
    if rules.is_empty() || plan.options.mode != Mode::Normal || !plan.is_complete() {
        return None;
    }
    let addresses = Vec::from_iter(plan.changes.iter().map(|change| change.address.to_string()));
    let rule = rules
        .iter()
        .find(|rule| !addresses.iter().any(|address| selects(&rule.address, address)))?;
    let detail = format!(
        "spec.driftDetection.ignore names {}, which matches no resource instance.",
        rule.address
    );
    Some(Diag::warning("Nothing to ignore", detail))
}

fn reported(Drifted { address, attributes }: &Drifted, rules: &[DriftIgnore]) -> Option<DriftedResource> {
    let text = address.to_string();
    let rules = Vec::from_iter(rules.iter().filter(|rule| selects(&rule.address, &text)));
    let is_ignored = |path: &str| {
        rules
            .iter()
            .flat_map(|rule| &rule.attributes)
            .any(|ignored| is_within(path, ignored))
    };
    let remaining = attributes.iter().filter(|path| !is_ignored(path));
    let resource = DriftedResource {
        address: clip(text),
        ty: clip(address.resource.resource.kind.to_string()),
        deleted: attributes.is_empty(),
        attributes: remaining.take(MAX_PATHS).cloned().map(clip).collect(),
    };
    let is_wholly_ignored = rules.iter().any(|rule| rule.attributes.is_empty());
    (!is_wholly_ignored && (resource.deleted || !resource.attributes.is_empty())).then_some(resource)
}

fn selects(pattern: &str, address: &str) -> bool {
    match pattern.strip_suffix('*') {
        Some(prefix) => address.starts_with(prefix),
        None => address
            .strip_prefix(pattern)
            .is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '['])),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rule_selects_by_address_and_attribute() {
        let all = Some("size tags.team");
        for (address, ignored, expected) in [
            ("module.app", &[][..], None),
            ("module.app.aws_instance.web", &["tags"], Some("size")),
            ("module.app.aws_instance.*", &["tags", "size"], None),
            ("module.app.aws_instance.web[0]", &["tag"], all),
            ("module.app.aws_instance.we", &[], all),
            ("aws_instance.web", &[], all),
        ] {
            let drifted = Drifted {
                address: "module.app.aws_instance.web[0]".parse().unwrap(),
                attributes: ["size", "tags.team"].map(str::to_owned).into(),
            };
            let rule = DriftIgnore {
                address: address.to_owned(),
                attributes: ignored.iter().map(|path| (*path).to_owned()).collect(),
            };
            let found = reported(&drifted, &[rule]).map(|resource| resource.attributes.join(" "));
            assert_eq!(found.as_deref(), expected, "{address}");
        }
    }
}
