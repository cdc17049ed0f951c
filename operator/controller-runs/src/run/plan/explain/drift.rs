//! Separates the reported drift of a plan from the drift that the Workspace ignores, and summarizes both. Pure.
//!
//! It also warns about the rules in `spec.driftDetection.ignore` that select nothing. A [`Drifted`] without
//! attributes stands for a missing object.

use std::collections::BTreeSet;

use ashlar_addr::ResourceInstance;
use ashlar_api::{DriftIgnore, DriftStatus, DriftedResource};
use ashlar_controller_model::{
    changes::ignored_drift::{self, is_ignored, selects},
    reporting::message::join_truncated,
    states::state::api_int,
};
use ashlar_diag::Diag;
use ashlar_plan::{Drifted, Mode, Plan, Schemas};
use ashlar_state::{Object, attributes_and_sensitivity};
use ashlar_value::{Type, Value};

use super::{cause::Causes, known_drift::current_changes, renewals};
use crate::run::plan::summary::{MAX_CHANGES, MAX_PATHS, clip};

/// The size limit of the list of ignored drift in a warning. It leaves room for the advice that follows the list.
const MAX_LIST_BYTES: usize = 150;

/// The drift that a plan acts on. An instance is in both lists if only some of its attributes are ignored.
#[derive(Default)]
pub(super) struct ClassifiedDrift {
    pub(super) reported: Vec<Drifted>,
    pub(super) ignored: Vec<Drifted>,
    /// The drifted instances whose provider asks for a replacement.
    pub(super) renewals: BTreeSet<ResourceInstance>,
}

impl ClassifiedDrift {
    pub(super) fn new(drift: &[Drifted], rules: &[DriftIgnore]) -> Self {
        let mut classified = Self::default();
        for drifted in drift {
            let address = drifted.address.to_string();
            if drifted.attributes.is_empty() {
                // The empty path selects the object itself.
                if is_ignored(rules, &address, "") {
                    classified.ignored.push(drifted.clone());
                } else {
                    classified.reported.push(drifted.clone());
                }
                continue;
            }

            let paths = drifted.attributes.iter().cloned();
            let (ignored, reported): (BTreeSet<_>, _) =
                paths.partition(|path| is_ignored(rules, &address, path));
            let part = |attributes| Drifted {
                address: drifted.address.clone(),
                attributes,
            };
            if !ignored.is_empty() {
                classified.ignored.push(part(ignored));
            }
            if !reported.is_empty() {
                classified.reported.push(part(reported));
            }
        }
        classified
    }

    /// Finds the renewals among the drift of `plan`.
    pub(super) fn with_renewals(mut self, plan: &Plan, schemas: &Schemas) -> Self {
        if !self.reported.is_empty() || !self.ignored.is_empty() {
            let changes = current_changes(plan);
            let is_renewal = |address: &&ResourceInstance| {
                changes
                    .get(address)
                    .is_some_and(|change| renewals::is_renewal(change, schemas))
            };
            let addresses = self
                .reported
                .iter()
                .chain(&self.ignored)
                .map(|drifted| &drifted.address);
            self.renewals = addresses.filter(is_renewal).cloned().collect();
        }
        self
    }

    /// The value of `status.plan.drift` for a plan in `mode`. Only a normal plan reverts drift.
    pub(super) fn status(&self, causes: &Causes, mode: Mode, rules: &[DriftIgnore]) -> Option<DriftStatus> {
        if self.reported.is_empty() && self.ignored.is_empty() {
            return None;
        }

        let resource = |Drifted { address, attributes }: &Drifted| DriftedResource {
            address: clip(address.to_string()),
            ty: clip(address.resource.resource.kind.to_string()),
            deleted: attributes.is_empty(),
            renewal: self.renewals.contains(address),
            attributes: attributes.iter().take(MAX_PATHS).cloned().map(clip).collect(),
        };
        Some(DriftStatus {
            count: api_int(self.reported.len()),
            resources: self.reported.iter().take(MAX_CHANGES).map(resource).collect(),
            explains_plan: causes.is_correction,
            accompanies_edit: causes.has_edit,
            reverts_ignored: mode == Mode::Normal && !self.ignored.is_empty(),
            ignore_hash: Some(ignored_drift::hash(rules)),
        })
    }

    /// The warnings for a plan that reverts the drift.
    pub(super) fn warnings(&self) -> impl Iterator<Item = Diag> {
        let renewed: Vec<_> = self.renewals.iter().map(ToString::to_string).collect();
        self.ignored_warning()
            .into_iter()
            .chain(renewals::warning(&renewed))
    }

    fn ignored_warning(&self) -> Option<Diag> {
        if self.ignored.is_empty() {
            return None;
        }

        let describe = |Drifted { address, attributes }: &Drifted| {
            let paths: Vec<_> = attributes.iter().map(String::as_str).collect();
            let paths = paths.join(", ");
            if paths.is_empty() {
                format!("{address} (deleted)")
            } else {
                format!("{address} ({paths})")
            }
        };
        let names: Vec<_> = self.ignored.iter().take(MAX_CHANGES).map(describe).collect();
        let list = join_truncated(&names, "; ", MAX_LIST_BYTES);

        let advice = if self.ignored.iter().all(|drifted| drifted.attributes.is_empty()) {
            "To leave an object deleted, remove it from the configuration."
        } else {
            "To keep changed attributes, set preserve: true in spec.driftDetection.ignore."
        };
        Some(Diag::warning(
            "This plan reverts ignored drift",
            format!("{list}. {advice}"),
        ))
    }
}

/// An object that a rule can select.
enum Candidate<'a> {
    Planned(&'a Value),
    Stored(&'a Object),
}

impl Candidate<'_> {
    /// Whether the object certainly has no attribute at `path`.
    ///
    /// A stored object has no types, so only the path's first name is checked.
    fn lacks(&self, path: &str) -> bool {
        let name = path.split('.').next().unwrap_or_default();
        match self {
            Self::Planned(value) => value.as_entries().is_some_and(|entries| {
                !entries.contains_key(name) || descends_into_primitive(&value.ty(), path)
            }),
            Self::Stored(object) => {
                if object.is_flat {
                    return false;
                }
                let (attributes, _) = attributes_and_sensitivity(object);
                attributes.get(name).is_none()
            }
        }
    }
}

/// Whether the path continues below a primitive value. A path has only attribute names, and no keys or indexes. For a map
/// of strings, `tags.Name` therefore asks for an attribute of a string.
fn descends_into_primitive(ty: &Type, path: &str) -> bool {
    match ty {
        Type::Bool | Type::Number | Type::String => true,
        Type::List(element) | Type::Set(element) | Type::Map(element) => {
            descends_into_primitive(element, path)
        }
        Type::Object(object) => path.split_once('.').is_some_and(|(name, rest)| {
            object
                .get(name)
                .is_some_and(|attr| descends_into_primitive(&attr.ty, rest))
        }),
        Type::Dynamic | Type::Tuple(_) => false,
    }
}

/// Warns about each rule that selects no resource or no attribute, which is usually a typo.
pub(crate) fn unmatched_rules(plan: &Plan, rules: &[DriftIgnore]) -> Vec<Diag> {
    // The instances of deferred resources are not known yet.
    if rules.is_empty() || plan.options.mode == Mode::Destroy || !plan.deferred.is_empty() {
        return Vec::new();
    }

    let planned = plan.changes.iter();
    let mut objects: Vec<_> = planned
        .map(|change| (change.address.to_string(), Candidate::Planned(&change.after)))
        .collect();
    // A refresh-only or partial plan does not list every object, so the rules are also matched against the state.
    let mut scope = "";
    if plan.options.mode != Mode::Normal || !plan.is_complete() {
        // `prior_state` is the state after the refresh. Only `previous_state`, from before the refresh, has the objects
        // that were deleted outside Ashlar.
        let stored = plan.prior_state.objects().chain(plan.previous_state.objects());
        objects.extend(stored.map(|(address, _, object)| (address.to_string(), Candidate::Stored(object))));
        scope = " in the state or the plan";
    }

    rules
        .iter()
        .filter_map(|rule| unmatched_rule(rule, &objects, scope))
        .collect()
}

/// The warning for one rule, if it selects nothing. `objects` are listed with their addresses. `scope` is the part of the
/// message that says where they were looked for.
fn unmatched_rule(rule: &DriftIgnore, objects: &[(String, Candidate<'_>)], scope: &str) -> Option<Diag> {
    let address = &rule.address;
    let selected: Vec<_> = objects.iter().filter(|(own, _)| selects(address, own)).collect();
    let missing: Vec<_> = rule
        .attributes
        .iter()
        .map(String::as_str)
        .filter(|path| selected.iter().all(|(_, object)| object.lacks(path)))
        .collect();

    let problem = match missing.as_slice() {
        _ if selected.is_empty() => format!("{address}, which matches no resource instance{scope}"),
        [] => return None,
        [path] => format!("the attribute {path}, which {address} does not have"),
        paths => format!(
            "the attributes {}, which {address} does not have",
            paths.join(", ")
        ),
    };
    let hint = if !selected.is_empty() && missing.iter().any(|path| path.contains('.')) {
        " A path cannot contain a map key or a list index."
    } else {
        ""
    };
    Some(Diag::warning(
        "Nothing to ignore",
        format!("spec.driftDetection.ignore names {problem}.{hint}"),
    ))
}

#[cfg(test)]
pub(crate) mod tests {
    use ashlar_plan::{Options, Selection};
    use ashlar_state::State;
    use serde_json::json;

    use super::*;

    pub(crate) fn plan_without_changes(options: Options, state: State) -> Plan {
        Plan {
            options,
            config: Vec::new(),
            modules: Default::default(),
            packages: Default::default(),
            variables: Default::default(),
            given_again: Default::default(),
            given: Default::default(),
            previous_state: State::default(),
            prior_state: state,
            changes: Vec::new(),
            deferred: Vec::new(),
            drift: Vec::new(),
            outputs: Default::default(),
            checks: Default::default(),
            steps: Vec::new(),
            providers: Vec::new(),
            functions: Default::default(),
            timestamp: String::new(),
            errored: false,
            invocations: Vec::new(),
            generated: Default::default(),
            module_outputs: Default::default(),
        }
    }

    #[test]
    fn partial_and_refresh_only_plans_check_every_rule_against_the_state() {
        let file = json!({
            "version": 4, "terraform_version": "1.9.0", "serial": 1, "lineage": "l", "outputs": {},
            "resources": [{
                "mode": "managed", "type": "kiln_pot", "name": "a", "provider": "provider[\"h.example/n/kiln\"]",
                "instances": [{"schema_version": 0, "attributes": {"glaze": null, "size": 1}, "sensitive_attributes": []}],
            }],
        });
        let state = ashlar_state::read(file.to_string().as_bytes()).unwrap();
        let rules: Vec<DriftIgnore> = serde_json::from_value(json!([
            {"address": "kiln_pot.*", "attributes": ["glaze"]},
            {"address": "kiln_pot.aa"},
            {"address": "kiln_pot.a", "attributes": ["sise", "size", "glaez"]},
        ]))
        .unwrap();
        let check = |mode, selection| {
            let options = Options {
                mode,
                selection,
                ..Options::default()
            };
            let warnings = unmatched_rules(&plan_without_changes(options, state.clone()), &rules);
            Vec::from_iter(warnings.iter().map(|warning| warning.detail.clone()))
        };
        let expected = [
            "spec.driftDetection.ignore names kiln_pot.aa, which matches no resource instance in the state or the plan.",
            "spec.driftDetection.ignore names the attributes sise, glaez, which kiln_pot.a does not have.",
        ];
        let targeted = Selection {
            targets: vec!["kiln_pot.b".parse().unwrap()],
            excludes: Vec::new(),
        };
        assert_eq!(check(Mode::RefreshOnly, Selection::whole()), expected);
        assert_eq!(check(Mode::Normal, targeted), expected);
        assert_eq!(check(Mode::Normal, Selection::whole()).len(), 3);
        assert_eq!(check(Mode::Destroy, Selection::whole()).len(), 0);
    }

    #[test]
    fn a_map_key_is_reported_as_an_unknown_attribute() {
        let tags = Type::map(Type::String);
        let value = Value::object([
            (
                "lid",
                Value::null(Type::list(Type::object([("tags", tags.clone())]))),
            ),
            ("manifest", Value::null(Type::Dynamic)),
            ("tags", Value::null(tags)),
        ]);
        let paths = ["tags", "tags.Name", "lid.tags", "lid.tags.Name", "manifest.spec"];
        let rule = DriftIgnore {
            address: "kiln_pot.a".to_owned(),
            attributes: paths.map(str::to_owned).into(),
            preserve: false,
        };
        let objects = [(rule.address.clone(), Candidate::Planned(&value))];
        assert_eq!(
            unmatched_rule(&rule, &objects, "").unwrap().detail,
            "spec.driftDetection.ignore names the attributes tags.Name, lid.tags.Name, which kiln_pot.a does not have. \
             A path cannot contain a map key or a list index."
        );
    }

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
            let reported = ClassifiedDrift::new(&[drifted], &[rule]).reported.pop();
            let found = reported.map(|drifted| Vec::from_iter(drifted.attributes).join(" "));
            assert_eq!(found.as_deref(), expected, "{address}");
        }
    }
}
