//! Finds the missing objects that may still exist, because their provider may be using the wrong account. Pure.
//!
//! A provider that uses the wrong account finds none of its objects, and the plan would create them all again.
//! `explain` therefore calls [`find`] for each plan, and the resulting changes need approval. A provider's *inputs* are
//! its arguments, environment and credential files, which [`Comparison`] compares with the hashes that are stored with
//! the state.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::{Mode as ResourceMode, ProviderConfig, ResourceInstance};
use ashlar_plan::{Mode, Plan};
use ashlar_port::{Intent, Subject};

use crate::run::plan::engine::provider_inputs::{Comparison, Difference};

/// The addresses of the missing objects whose provider has changed inputs, or has found none of several objects.
///
/// `uncertain` has the interrupted changes. An interrupted deletion explains why its object is missing.
pub(super) fn find(plan: &Plan, inputs: &Comparison<'_>, uncertain: &[Intent]) -> BTreeSet<String> {
    let missing = missing_objects(plan);
    if missing.is_empty() {
        return BTreeSet::new();
    }

    let unexplained = count_unexplained(&missing, uncertain);
    // The provider configurations that found an object. Each of those probably uses the right account.
    let mut finders = providers_with_objects(plan);
    finders.retain(has_account);
    // Whether the selected configurations together have lost several objects, and found none.
    let is_all_missing = |is_included: &dyn Fn(&ProviderConfig) -> bool| {
        let counts = unexplained.iter().filter(|(config, _)| is_included(config));
        counts.map(|(_, count)| count).sum::<usize>() > 1 && !finders.iter().any(is_included)
    };
    let is_suspect = |config: &ProviderConfig| match inputs.difference(&config.to_string()) {
        Difference::Inputs => true,
        // Only a sensitive or renewed argument differs. That is suspect only if no object was found with it.
        Difference::Token if !finders.contains(config) => true,
        Difference::Token | Difference::None => {
            // Something other than the inputs can select another account. It may affect only this configuration, all
            // configurations of its provider, or all providers, so each of these sets is tested.
            is_all_missing(&|other| other == config)
                || is_all_missing(&|other| other.provider == config.provider)
                || is_all_missing(&|_| true)
        }
    };

    let suspects: BTreeSet<_> = unexplained
        .keys()
        .copied()
        .filter(|config| is_suspect(config))
        .collect();
    let lost = missing.iter().filter(|(_, config)| suspects.contains(config));
    lost.map(|(address, _)| address.to_string()).collect()
}

/// For each configuration with missing objects, the number of those that no interrupted deletion explains.
fn count_unexplained<'a>(
    missing: &'a BTreeMap<ResourceInstance, ProviderConfig>,
    uncertain: &[Intent],
) -> BTreeMap<&'a ProviderConfig, usize> {
    let deleted: BTreeSet<_> = uncertain
        .iter()
        .filter(|intent| intent.action == "delete")
        .filter_map(|intent| match &intent.subject {
            Subject::Object(address, _) => Some(address),
            Subject::Action(_) => None,
        })
        .collect();

    let mut counts = BTreeMap::new();
    for (address, config) in missing {
        let count = counts.entry(config).or_default();
        if !deleted.contains(address) {
            *count += 1;
        }
    }
    counts
}

/// Whether the provider's objects belong to an account. Those of a local provider, such as `tls` or `time`, do not.
/// Such a provider also reports an object as missing when the object has merely expired.
fn has_account(config: &ProviderConfig) -> bool {
    !config.provider.is_builtin() && !config.provider.is_local()
}

/// The missing objects that belong to an account, each with the provider configuration that did not find it.
fn missing_objects(plan: &Plan) -> BTreeMap<ResourceInstance, ProviderConfig> {
    // An edit of the module may have moved a resource to another provider configuration than the state records. The
    // drift entry names the one that read the object.
    let mut read_with = BTreeMap::new();
    for drift in &plan.drift {
        let address = drift.previous_address.as_ref().unwrap_or(&drift.address);
        read_with.insert(address, &drift.provider);
    }

    let missing = plan.vanished().into_iter().filter_map(|(address, _)| {
        let stored = plan.previous_state.resources.get(&address.resource);
        let stored = stored.map(|resource| resource.provider_of(&address.key));
        let config = read_with.get(&address).copied().cloned().or(stored)?;
        has_account(&config).then_some((address, config))
    });
    missing.collect()
}

/// The provider configurations that found a managed object of the state.
pub(super) fn providers_with_objects(plan: &Plan) -> BTreeSet<ProviderConfig> {
    if !plan.options.refresh {
        return BTreeSet::new();
    }

    if plan.options.mode == Mode::RefreshOnly {
        let managed = plan
            .prior_state
            .resources
            .iter()
            .filter(|(address, _)| address.resource.mode == ResourceMode::Managed);
        return managed
            .flat_map(|(_, resource)| resource.instances.keys().map(|key| resource.provider_of(key)))
            .collect();
    }

    // Use the changes instead of the state, because the state also has the objects that a targeted plan did not read.
    let found = plan.changes.iter().filter(|change| {
        change.address.resource.resource.mode == ResourceMode::Managed
            && !change.before.is_null()
            && change.importing.is_none()
    });
    found.map(|change| change.provider.clone()).collect()
}

#[cfg(test)]
mod tests {
    use ashlar_plan::Options;
    use ashlar_state::State;
    use serde_json::json;

    use super::*;
    use crate::run::plan::explain::drift::tests::plan_without_changes;

    /// Each address has the form `PROVIDER_TYPE.NAME`.
    fn state(addresses: &str) -> State {
        let resources = addresses.split_whitespace().map(|address| {
            let (kind, name) = address.split_once('.').unwrap();
            let provider = kind.split('_').next().unwrap();
            json!({
                "mode": "managed", "type": kind, "name": name,
                "provider": format!("provider[\"registry.terraform.io/hashicorp/{provider}\"]"),
                "instances": [{"schema_version": 0, "attributes": {"id": name}}],
            })
        });
        let resources = Vec::from_iter(resources);
        let file = json!({"version": 4, "terraform_version": "1.15.5", "lineage": "l", "serial": 1, "resources": resources});
        ashlar_state::read(file.to_string().as_bytes()).unwrap()
    }

    /// Every provider's stored hash is `a.x`.
    fn check(found: &str, missing: &str, current: &str, uncertain: &[Intent]) -> String {
        let options = Options {
            mode: Mode::RefreshOnly,
            ..Options::default()
        };
        let mut plan = plan_without_changes(options, state(found));
        plan.previous_state = state(&format!("{found} {missing}"));
        let [earlier, current] = ["a.x", current].map(|hash| {
            let resources = plan.previous_state.resources.values();
            BTreeMap::from_iter(resources.map(|resource| (resource.provider.to_string(), hash.to_owned())))
        });
        let inputs = Comparison {
            current: &current,
            earlier: &earlier,
            renewed: BTreeSet::new(),
            limits: None,
        };
        Vec::from_iter(find(&plan, &inputs, uncertain)).join(" ")
    }

    #[test]
    fn objects_are_lost_after_new_inputs_or_if_all_of_several_are_missing() {
        let (same, token, changed) = ("a.x", "b.x", "b.y");
        for (found, missing, current, is_lost) in [
            ("aws_role.a", "aws_vpc.b", changed, true),
            ("aws_role.a", "aws_vpc.b aws_vpc.c", same, false),
            ("", "aws_vpc.b", same, false),
            ("", "aws_vpc.b aws_vpc.c", same, true),
            ("github_team.a", "aws_vpc.b aws_vpc.c", same, true),
            ("tls_private_key.a", "aws_vpc.b github_team.c", same, true),
            ("aws_role.a", "aws_vpc.b", token, false),
            ("", "aws_vpc.b", token, true),
            (
                "",
                "local_file.a time_rotating.b time_rotating.c tls_self_signed_cert.d",
                changed,
                false,
            ),
        ] {
            let expected = if is_lost { missing } else { "" };
            assert_eq!(
                check(found, missing, current, &[]),
                expected,
                "{found}; {missing}; {current}"
            );
        }
        assert_eq!(check("", "aws_vpc.b time_rotating.c", same, &[]), "");
    }

    #[test]
    fn an_interrupted_deletion_explains_its_missing_object() {
        let deletion = Intent {
            subject: Subject::Object("aws_vpc.b".parse().unwrap(), None),
            action: "delete".to_owned(),
        };
        assert_eq!(check("", "aws_vpc.b aws_vpc.c", "a.x", &[deletion]), "");
    }
}
