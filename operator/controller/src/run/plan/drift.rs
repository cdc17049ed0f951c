//! Separates the reported drift of a plan from the drift that the Workspace ignores, and summarizes both. Pure.

use std::collections::BTreeSet;

use ashlar_api::{DriftIgnore, DriftStatus, DriftedResource};
use ashlar_diag::Diag;
use ashlar_plan::{Drifted, Mode, Plan};

use super::{
    cause::Causes,
    summary::{MAX_CHANGES, MAX_PATHS, clip},
};
use crate::model::{
    ignored_drift::{self, is_ignored, selects},
    message::truncate_to,
    state::api_int,
};

/// Leaves room for the advice that follows the list.
const MAX_LIST_BYTES: usize = 150;

/// The drift that a plan acts on. An instance is in both lists if only some of its attributes are ignored.
#[derive(Default)]
pub(super) struct SortedDrift {
    pub(super) reported: Vec<Drifted>,
    pub(super) ignored: Vec<Drifted>,
}

impl SortedDrift {
    pub(super) fn new(drift: &[Drifted], rules: &[DriftIgnore]) -> Self {
        let mut sorted = Self::default();
        for drifted in drift {
            let address = drifted.address.to_string();
            let paths = drifted.attributes.iter().cloned();
            let (ignored, reported): (BTreeSet<_>, _) =
                paths.partition(|path| is_ignored(rules, &address, path));
            let is_missing = drifted.attributes.is_empty();
            let ignores_object = is_ignored(rules, &address, "");
            for (list, attributes, gets_object) in [
                (&mut sorted.ignored, ignored, ignores_object),
                (&mut sorted.reported, reported, !ignores_object),
            ] {
                if !attributes.is_empty() || (is_missing && gets_object) {
                    let address = drifted.address.clone();
                    list.push(Drifted { address, attributes });
                }
            }
        }
        sorted
    }

    /// `reverts` is false for a plan that only records drift.
    pub(super) fn status(
        &self,
        causes: &Causes,
        reverts: bool,
        rules: &[DriftIgnore],
    ) -> Option<DriftStatus> {
        let resource = |Drifted { address, attributes }: &Drifted| DriftedResource {
            address: clip(address.to_string()),
            ty: clip(address.resource.resource.kind.to_string()),
            deleted: attributes.is_empty(),
            attributes: attributes.iter().take(MAX_PATHS).cloned().map(clip).collect(),
        };
        (!self.reported.is_empty() || !self.ignored.is_empty()).then(|| DriftStatus {
            count: api_int(self.reported.len()),
            resources: self.reported.iter().take(MAX_CHANGES).map(resource).collect(),
            explains_plan: causes.is_correction,
            accompanies_edit: causes.has_edit,
            reverts_ignored: reverts && !self.ignored.is_empty(),
            ignore_hash: Some(ignored_drift::hash(rules)),
        })
    }

    pub(super) fn warning(&self) -> Option<Diag> {
        let names =
            self.ignored.iter().take(MAX_CHANGES).map(
                |Drifted { address, attributes }| match Vec::from_iter(attributes.iter().map(String::as_str))
                    .join(", ")
                    .as_str()
                {
                    "" => format!("{address} (deleted)"),
                    paths => format!("{address} ({paths})"),
                },
            );
        let list = truncate_to(&Vec::from_iter(names).join("; "), MAX_LIST_BYTES);
        let detail = match self.ignored.iter().all(|drifted| drifted.attributes.is_empty()) {
            true => format!("{list}. To leave an object deleted, remove it from the configuration."),
            false => format!(
                "{list}. To keep changed attributes, set preserve: true in spec.driftDetection.ignore."
            ),
        };
        (!self.ignored.is_empty()).then(|| Diag::warning("This plan reverts ignored drift", detail))
    }
}

/// Warns about rules that select no resource or no attribute, which is usually a typo.
pub(super) fn unmatched_rules(plan: &Plan, rules: &[DriftIgnore]) -> Option<Diag> {
    if rules.is_empty() || plan.options.mode != Mode::Normal || !plan.is_complete() {
        return None;
    }
    let objects = Vec::from_iter(
        plan.changes
            .iter()
            .map(|change| (change.address.to_string(), &change.after)),
    );
    let problem = rules.iter().find_map(|rule| {
        let selected = objects
            .iter()
            .filter(|(address, _)| selects(&rule.address, address));
        let selected = Vec::from_iter(selected.map(|(_, object)| object.as_entries()));
        if selected.is_empty() {
            return Some(format!("{}, which matches no resource instance", rule.address));
        }
        let path = rule.attributes.iter().find(|path| {
            let name = path.split('.').next().unwrap_or(path);
            selected
                .iter()
                .all(|object| object.is_some_and(|object| object.get(name).is_none()))
        })?;
        Some(format!(
            "the attribute {path}, which {} does not have",
            rule.address
        ))
    })?;
    Some(Diag::warning(
        "Nothing to ignore",
        format!("spec.driftDetection.ignore names {problem}."),
    ))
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
                preserve: false,
            };
            let reported = SortedDrift::new(&[drifted], &[rule]).reported.pop();
            let found = reported.map(|drifted| Vec::from_iter(drifted.attributes).join(" "));
            assert_eq!(found.as_deref(), expected, "{address}");
        }
    }
}
