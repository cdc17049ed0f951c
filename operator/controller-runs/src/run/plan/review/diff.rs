//! Renders a plan for reviewers, with sensitive values masked. Pure.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::ResourceInstance;
use ashlar_api::ChangeCause;
use ashlar_config::Tree;
use ashlar_controller_model::reporting::message::Redactor;
use ashlar_diag::Style;
use ashlar_plan::{
    Change, Mode, Plan, Schemas,
    show::{is_visible, plan_json},
    text::render_with_config,
};
use serde_json::{Value as Json, json};

use super::stored_change;
use crate::run::plan::{
    explain::renewals::is_renewal,
    masking::{
        json::{elements, masked_json},
        secret_copies::mark_secret_copies,
    },
    summary::moves,
};

/// The reader of a JSON plan.
#[derive(Clone, Copy, PartialEq)]
enum Audience {
    /// The plan is published in a Plan object.
    Reviewers,
    /// The rules of PlanPolicies evaluate the plan, which does not leave the run.
    Rules,
}

/// A plan for reviewers.
pub(crate) struct Rendered {
    pub(crate) text: String,
    pub(crate) json: Json,
}

/// Renders the text and the JSON of a plan. `causes` has the cause of each change, by its address.
pub(crate) fn render(
    mut plan: Plan,
    config: Option<&Tree>,
    schemas: &Schemas,
    redactor: &Redactor,
    causes: &BTreeMap<String, ChangeCause>,
) -> Rendered {
    mark_secret_copies(&mut plan, redactor);
    let text = render_with_config(&plan, config, schemas, Style::Plain);

    plan.changes.retain(is_visible);
    let renewals = plan.changes.iter().filter(|change| is_renewal(change, schemas));
    let renewals = renewals.map(Change::subject).collect();
    Rendered {
        text: text.trim_start_matches('\n').to_owned()
            + &describe_causes(causes, &renewals, plan.options.mode),
        json: document(&plan, schemas, causes, Audience::Reviewers),
    }
}

/// The JSON plan that the rules of PlanPolicies evaluate. Only values that are marked sensitive are masked. Unmarked
/// copies of secrets remain, because a rule that needs a masked value is inconclusive.
///
/// `plan` is unchanged afterwards.
pub(crate) fn for_rules(plan: &mut Plan, schemas: &Schemas, causes: &BTreeMap<String, ChangeCause>) -> Json {
    let visible = plan
        .changes
        .iter()
        .filter(|change| is_visible(change))
        .cloned()
        .collect();
    let all = std::mem::replace(&mut plan.changes, visible);
    let json = document(plan, schemas, causes, Audience::Rules);
    plan.changes = all;
    json
}

fn document(
    plan: &Plan,
    schemas: &Schemas,
    causes: &BTreeMap<String, ChangeCause>,
    audience: Audience,
) -> Json {
    let mut json = plan_json(plan, schemas);
    add_dropped_objects(&mut json, plan, audience);
    let mut json = masked_json(json);
    add_causes(&mut json, causes);
    json
}

/// Adds a `resource_drift` entry for each object that the refresh found missing, but that the JSON does not list.
/// Terraform's format omits such objects in a destroy plan, and if they are deposed. Reviewers and rules must see them,
/// because the apply still drops them from the state.
fn add_dropped_objects(json: &mut Json, plan: &Plan, audience: Audience) {
    let listed = listed_missing_objects(json);
    let moves = moves::of_plan(plan);
    let has_moved = |address: &ResourceInstance| {
        let mut destinations = moves
            .iter()
            .filter_map(|moved| moved.destination(&address.to_string()));
        destinations.any(|to| {
            to.parse()
                .is_ok_and(|to| plan.prior_state.object(&to, None).is_some())
        })
    };

    for (address, deposed) in plan.vanished() {
        // In a destroy, an object that moved also seems to have vanished.
        let object = (address.to_string(), deposed.map(|key| key.to_string()));
        if has_moved(&address) || listed.contains(&object) {
            continue;
        }

        let sides = [Some((&plan.previous_state, &address)), None];
        let mut entry = stored_change::entry(&address, deposed, "delete", sides);
        if audience == Audience::Reviewers {
            stored_change::mask_all(&mut entry);
        }
        match &mut json["resource_drift"] {
            Json::Array(drift) => drift.push(entry),
            absent => *absent = json!([entry]),
        }
    }
}

/// The stored address and the deposed key of each object that `resource_drift` lists as deleted.
fn listed_missing_objects(json: &mut Json) -> BTreeSet<(String, Option<String>)> {
    let mut listed = BTreeSet::new();
    for drift in elements(json, "resource_drift") {
        let address = drift.get("previous_address").unwrap_or(&drift["address"]);
        if drift["change"]["actions"] == json!(["delete"])
            && let Some(address) = address.as_str()
        {
            let deposed = drift["deposed"].as_str().map(str::to_owned);
            listed.insert((address.to_owned(), deposed));
        }
    }
    listed
}

/// Adds a `cause` member to each change and action. An action has the cause of the change that triggers it.
fn add_causes(plan: &mut Json, causes: &BTreeMap<String, ChangeCause>) {
    let cause_of = |address: &Json, deposed: &Json| {
        let mut subject = address.as_str().unwrap_or_default().to_owned();
        subject.extend(deposed.as_str().map(|key| format!(" (deposed {key})")));
        json!(causes.get(&subject).unwrap_or(&ChangeCause::Request))
    };

    for resource in elements(plan, "resource_changes") {
        resource["cause"] = cause_of(&resource["address"], &resource["deposed"]);
    }
    for action in elements(plan, "action_invocations") {
        let trigger = &action["lifecycle_action_trigger"];
        action["cause"] = cause_of(&trigger["triggering_resource_address"], &trigger["deposed"]);
    }
}

/// The section about the causes of the changes, which is appended to the plan's text. It lists addresses only if there
/// is more than one cause.
fn describe_causes(
    causes: &BTreeMap<String, ChangeCause>,
    renewals: &BTreeSet<String>,
    mode: Mode,
) -> String {
    let mut by_cause = BTreeMap::<_, Vec<_>>::new();
    for (address, cause) in causes {
        let is_renewal =
            matches!(cause, ChangeCause::Drift | ChangeCause::Missing) && renewals.contains(address);
        by_cause
            .entry((cause, is_renewal))
            .or_default()
            .push(address.as_str());
    }

    let sections = by_cause.iter().map(|((cause, is_renewal), addresses)| {
        let cause = match cause {
            _ if *is_renewal => "a renewal that the provider asks for",
            ChangeCause::Configuration => "the configuration, its variables or its data sources",
            ChangeCause::Drift => "drift",
            ChangeCause::Missing => "a missing object",
            // Both the deletion of the Workspace and `spec.mode: Destroy` are such a request.
            ChangeCause::Request if mode == Mode::Destroy => "a request to destroy the Workspace's resources",
            ChangeCause::Request => "a tainted object, or a request to replace an object",
            ChangeCause::StateEdit => "a state edit",
        };
        match by_cause.len() {
            1 => format!("\nAll changes are caused by {cause}.\n"),
            _ => format!("\nCaused by {cause}:\n  {}\n", addresses.join("\n  ")),
        }
    });
    sections.collect()
}

#[cfg(test)]
mod group_tests;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_destroy_plan_names_a_request_to_destroy_as_its_cause() {
        let causes = BTreeMap::from([("random_pet.name".to_owned(), ChangeCause::Request)]);
        assert_eq!(
            describe_causes(&causes, &BTreeSet::new(), Mode::Destroy),
            "\nAll changes are caused by a request to destroy the Workspace's resources.\n"
        );
        assert_eq!(
            describe_causes(&causes, &BTreeSet::new(), Mode::Normal),
            "\nAll changes are caused by a tainted object, or a request to replace an object.\n"
        );
    }
}
