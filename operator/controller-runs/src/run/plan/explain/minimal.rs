//! Tries a *minimal refresh*: a plan that reads only the objects that it changes or refers to.
//!
//! The reconciler permits the attempt. The engine then plans each instance from the state. It reads only the objects
//! that would change, and the objects that those changes refer to. Neither the plan nor its digest records the kind of
//! refresh.
//!
//! The attempt is discarded if anything suggests that the state is outdated, and the run then plans with a full
//! refresh. Drift, lost objects and lost files are therefore always explained from a full refresh. Such a run can read
//! an object three times or more.
//!
//! In this file, `earlier` is the *baseline*: the facts that earlier runs recorded about the state, such as known drift
//! and hashes of the providers' arguments.

use std::{
    collections::BTreeMap,
    sync::{Arc, OnceLock},
};

use ashlar_addr::Mode;
use ashlar_controller_model::{
    changes::moves::follow_drift,
    run::{
        request::{MinimalRefresh, PlanParams},
        result::RunError,
    },
    states::{
        baseline::Baseline,
        state::{has_managed_resources, plan_basis},
    },
};
use ashlar_store::{Recovered, kube::Slot};
use ashlar_value::{Mark, Value};

use super::known_drift::DriftMemory;
use crate::run::{
    context::{hooks::Preserved, session::RunSession},
    inputs::kept_files::Completeness,
    plan::{
        engine::{
            Created, Variant, create,
            provider_inputs::{Comparison, Difference},
        },
        summary::{moves, provider_versions},
    },
};

/// If the providers' arguments have changed in this many consecutive plans, they are expected to change in every plan.
/// Each attempt would then be discarded, so none is made.
const LASTING_CHANGES: u8 = 2;

/// The next value of [`Baseline::argument_changes`].
pub(super) fn count_argument_changes(created: &Created, earlier: &Baseline) -> Option<u8> {
    // The hashes cannot show whether such an argument has changed, so every attempt would be discarded.
    if has_ephemeral_results(created) {
        return Some(LASTING_CHANGES);
    }

    let previous = &earlier.provider_arguments;
    let has_changed = !previous.is_empty() && !is_unchanged(&created.argument_hashes, previous);
    // Count only the changes that can recur without an edit. That requires a *supplier*: a data source or ephemeral
    // resource to which an argument refers.
    if !has_changed || !created.provenance.origins.has_suppliers() {
        return None;
    }
    let count = earlier.argument_changes.unwrap_or(0) + 1;
    Some(count.min(LASTING_CHANGES))
}

/// Plans with a minimal refresh. Returns `None` if that is not permitted or its plan is discarded, so that the caller
/// must plan with a full refresh.
pub(super) async fn attempt(
    session: &RunSession,
    slot: &Slot,
    stored: &Recovered,
    params: &PlanParams,
    earlier: &Baseline,
) -> Result<Option<Created>, RunError> {
    let Some(permit) = &params.minimal_refresh else {
        return Ok(None);
    };
    if !is_state_known(permit, stored, earlier) {
        return Ok(None);
    }
    if earlier.argument_changes >= Some(LASTING_CHANGES) {
        session
            .handle
            .log("Reading all objects, because the arguments of a provider differ in every plan.");
        return Ok(None);
    }

    let report = Arc::new(OnceLock::new());
    let variant = Variant {
        preserved: Preserved::always(&session.settings.ignored_drift),
        minimal_refresh: Some(report.clone()),
        ..Variant::default()
    };
    let result = create(session, slot, stored, params, variant).await;
    // There is no report if the plan only invokes actions, or failed before it used any object.
    let Some(report) = report.get() else {
        return result.map(Some);
    };

    let cause = match result {
        Err(error) if session.handle.stop.is_set() => return Err(error),
        Err(_) => "an outdated value may have caused an error",
        Ok(created) if report.needs_full_plan => &describe_outdated(&created),
        Ok(created) => match reason_to_discard(session, &created, permit, earlier) {
            Some(cause) => cause,
            None => {
                session
                    .handle
                    .log(&format!("Minimal refresh. Objects read: {}.", report.read));
                return Ok(Some(Created {
                    refreshes_all: false,
                    minimal_since: Some(permit.last_full_refresh_at),
                    ..created
                }));
            }
        },
    };
    session
        .handle
        .log(&format!("Reading all objects, because {cause}."));
    Ok(None)
}

/// A reason to use a full refresh although the engine has found no outdated object, or `None` if the plan is usable.
fn reason_to_discard(
    session: &RunSession,
    created: &Created,
    permit: &MinimalRefresh,
    earlier: &Baseline,
) -> Option<&'static str> {
    if !has_same_providers(session, created, permit, earlier) {
        Some("the inputs or the version of a provider may have changed")
    } else if created.completeness != Completeness::Complete || !created.unkept_file_users.is_empty() {
        Some("files of an earlier apply are missing")
    } else if reverts_known_drift(session, created, earlier) {
        Some("the plan reverts recorded drift")
    } else {
        None
    }
}

/// Says why the engine found the state outdated. The engine can read further objects after it last walked the graph,
/// and the discarded plan lacks those results. If the plan does not show the outdated object, the text is generic.
fn describe_outdated(Created { plan, schemas, .. }: &Created) -> String {
    match plan.relevant_drift(schemas).first() {
        Some(drifted) if drifted.attributes.is_empty() => format!("{} is missing", drifted.address),
        Some(drifted) => format!("{} has drifted", drifted.address),
        None => "an object is missing, has drifted or is deferred".to_owned(),
    }
}

/// Whether the stored state is unchanged since the latest plan or its apply, and the baseline describes it completely.
fn is_state_known(permit: &MinimalRefresh, stored: &Recovered, earlier: &Baseline) -> bool {
    // Only the state is compared here, so the hashes of the inputs and references are copied from the permit.
    let mut basis = plan_basis(&permit.basis.inputs, stored);
    basis.references.clone_from(&permit.basis.references);
    basis == permit.basis
        && has_managed_resources(stored)
        && stored.uncertain.is_empty()
        && earlier.forgotten_drift.is_none()
        && earlier.former_directory.is_none()
}

fn has_same_providers(
    session: &RunSession,
    created: &Created,
    permit: &MinimalRefresh,
    earlier: &Baseline,
) -> bool {
    let has_same_inputs = if permit.compares_only_arguments {
        is_unchanged(&created.argument_hashes, &earlier.provider_arguments)
    } else {
        is_unchanged(&created.provider_inputs, &earlier.providers)
    };
    let versions = provider_versions(&created.plan);
    let pinned = &session.history.record.providers;
    has_same_inputs
        && !has_unhashed_arguments(created)
        && versions.iter().all(|version| pinned.contains(version))
}

/// Whether each provider configuration has exactly its `earlier` hash. Even a new token counts as a change, because it can
/// belong to another account.
fn is_unchanged(current: &BTreeMap<String, String>, earlier: &BTreeMap<String, String>) -> bool {
    let comparison = Comparison {
        current,
        earlier,
        renewed: Default::default(),
        limits: None,
    };
    current
        .keys()
        .all(|config| comparison.difference(config) == Difference::None)
}

/// Whether a provider has an argument that could change without changing `argument_hashes`. Those hashes cover
/// ephemeral variables, but neither unknown values nor the results of ephemeral resources.
fn has_unhashed_arguments(created: &Created) -> bool {
    !created.provider_arguments.values().all(Value::is_wholly_known) || has_ephemeral_results(created)
}

/// Whether an argument of a provider may come from an ephemeral resource.
fn has_ephemeral_results(created: &Created) -> bool {
    let may_have_resources = created.tree.as_ref().is_none_or(|tree| {
        let mut resources = tree
            .members
            .values()
            .flat_map(|member| member.module.resources.keys());
        resources.any(|resource| resource.mode == Mode::Ephemeral)
    });
    let mut arguments = created.provider_arguments.values();
    may_have_resources && arguments.any(|value| value.marks_deep().contains(Mark::Ephemeral))
}

fn reverts_known_drift(session: &RunSession, created: &Created, earlier: &Baseline) -> bool {
    let mut known = earlier.drift.clone();
    follow_drift(&mut known, &moves::of_plan(&created.plan));
    let memory = DriftMemory {
        known: &known,
        forgotten: None,
        key: session.env.keys.hash_key(),
    };
    !memory.reverted_by(&created.plan, &created.schemas).is_empty()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_edited_state_or_an_unfinished_apply_needs_a_full_refresh() {
        let resource = json!({
            "mode": "managed", "type": "a", "name": "b", "provider": r#"provider["example.com/c/a"]"#,
            "instances": [{"schema_version": 0, "attributes": {}}],
        });
        let file = json!({"version": 4, "terraform_version": "1.15.5", "lineage": "l", "serial": 1, "resources": [resource]});
        let check = |edit: fn(&mut Recovered)| {
            let mut stored = Recovered {
                state: ashlar_state::read(file.to_string().as_bytes()).unwrap(),
                ..Recovered::default()
            };
            let permit = MinimalRefresh {
                last_full_refresh_at: jiff::Timestamp::UNIX_EPOCH,
                basis: plan_basis("inputs", &stored),
                compares_only_arguments: false,
            };
            edit(&mut stored);
            is_state_known(&permit, &stored, &Baseline::default())
        };
        assert!(check(|_| {}));
        assert!(!check(|stored| stored.state.serial += 1));
        assert!(!check(|stored| stored.begun = Some("sha256:aa".to_owned())));
    }

    #[test]
    fn only_inputs_that_a_full_refresh_has_used_are_unchanged() {
        let hashes = |hash: &str| BTreeMap::from([("aws".to_owned(), hash.to_owned())]);
        // The second part changes with every variable.
        for (earlier, expected) in [
            ("a.x", true),
            ("a.y", true),
            ("b.x", false),
            ("a.x@limits", false),
            ("unverified", false),
        ] {
            assert_eq!(
                is_unchanged(&hashes("a.x"), &hashes(earlier)),
                expected,
                "{earlier}"
            );
        }
        assert!(!is_unchanged(&hashes("a.x"), &BTreeMap::new()));
    }
}
