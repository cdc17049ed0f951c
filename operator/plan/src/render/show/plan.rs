//! A plan in the format of `terraform show -json`.

use serde_json::{Value as Json, json};

use ashlar_addr::Mode as ResourceMode;
use ashlar_config::Tree;
use ashlar_diag::Diags;
use ashlar_state::State;

use super::{
    TERRAFORM_VERSION, change, checks,
    configuration::configuration,
    invocations, is_data_source_removal,
    modules::ModuleTree,
    relevant, schema_of,
    state::state_json,
    tree::{self, set_nonempty},
};
use crate::{Action, Change, Mode, OutputChange, Plan, Schemas};

/// Converts a plan to format 1.2, without `configuration`, `prior_state` and `relevant_attributes`. **The result
/// contains sensitive values in plain text**, and must never reach a status, an event or a log.
pub fn plan_json(plan: &Plan, schemas: &Schemas) -> Json {
    let changes: Vec<Json> = listed_changes(&plan.changes)
        .map(|change| planned_change(plan, change, schemas))
        .collect();
    // Only a refresh-only plan lists a pure move as drift. Other plans list it as a change.
    let is_listed =
        |change: &&Change| plan.options.mode == Mode::RefreshOnly || change.action != Action::NoOp;
    let drift: Vec<Json> = listed_changes(&plan.drift)
        .filter(is_listed)
        .map(|change| change::resource_change(change, schemas))
        .collect();
    let outputs: Json = plan
        .outputs
        .iter()
        .map(|(name, output)| (name.to_string(), change::output_change(output)))
        .collect();
    let variables = plan.given.iter().map(|(name, value)| {
        let value = tree::known(value).unwrap_or(Json::Null);
        (name.to_string(), json!({ "value": value }))
    });
    let deferred = plan.deferred.iter().map(|deferred| {
        let change = change::resource_change(&deferred.change, schemas);
        json!({ "reason": deferred.reason.as_str(), "resource_change": change })
    });

    let mut out = json!({
        "format_version": "1.2",
        "terraform_version": TERRAFORM_VERSION,
        "planned_values": planned_values(plan, schemas),
        "timestamp": plan.timestamp,
        "applyable": is_applyable(plan),
        "complete": plan.is_complete(),
        "errored": plan.errored,
    });
    let lists = [
        ("variables", variables.collect()),
        ("resource_changes", changes.into()),
        ("deferred_changes", deferred.collect()),
        ("resource_drift", drift.into()),
        ("output_changes", outputs),
        ("checks", checks::of_plan(&plan.checks)),
        ("action_invocations", invocations::of_plan(plan, schemas)),
    ];
    for (name, value) in lists {
        set_nonempty(&mut out, name, value);
    }
    out
}

/// An element of `resource_changes`.
fn planned_change(plan: &Plan, change: &Change, schemas: &Schemas) -> Json {
    let mut out = change::resource_change(change, schemas);
    // With `create_before_destroy`, Terraform lists the two actions in reverse order. Ashlar needs no separate action
    // for that, because in both orders the new object simply takes the place of the old one in the state.
    if change.action == Action::ForgetThenCreate
        && change.create_before_destroy
        && plan.options.dialect == ashlar_value::Dialect::Terraform
    {
        out["change"]["actions"] = json!(["create", "forget"]);
    }
    if change.deposed.is_none()
        && let Some(block) = plan.generated.get(&change.address)
    {
        out["change"]["generated_config"] = (**block).into();
    }
    out
}

/// The `applyable` field, as Terraform computes it.
///
/// Terraform compares the encoded states before and after a refresh, and rewrites a data source whenever it reads it.
/// It therefore reports every refresh-only plan with a data source as applyable.
fn is_applyable(plan: &Plan) -> bool {
    let rewrites_data =
        plan.options.mode == Mode::RefreshOnly && plan.options.selection.is_whole() && !plan.errored;
    let has_data = |state: &State| {
        let mut objects = state.objects();
        objects.any(|(address, ..)| address.resource.resource.mode == ResourceMode::Data)
    };
    plan.is_applyable() || (rewrites_data && (has_data(&plan.previous_state) || has_data(&plan.prior_state)))
}

/// The changes as Terraform lists them: those of shallower modules first, and without the removals of data sources.
fn listed_changes(changes: &[Change]) -> impl Iterator<Item = &Change> {
    let mut changes: Vec<&Change> = changes.iter().collect();
    changes.sort_by_key(|change| change.address.resource.module.0.len());
    changes
        .into_iter()
        .filter(|change| !is_data_source_removal(change))
}

/// Like [`plan_json`], but with all fields of `terraform show -json`. **It also contains sensitive values in plain
/// text.**
pub fn whole_plan_json(plan: &Plan, config: &Tree, schemas: &Schemas) -> Result<Json, Diags> {
    let mut json = plan_json(plan, schemas);

    // A variable without a stored value shows its default, even if it is ephemeral.
    for (name, variable) in &config.root().variables {
        if let Some(default) = &variable.default
            && !plan.given.contains_key(name)
        {
            json["variables"][&**name] = json!({ "value": tree::known(default) });
        }
    }

    // Generated resource blocks are not part of the configuration yet.
    let generated = plan.generated.keys().map(|address| &address.resource.resource);
    json["configuration"] = configuration(config, schemas, generated.collect());
    let relevant = relevant::of_plan(plan, config, schemas);
    set_nonempty(&mut json, "relevant_attributes", relevant);

    if !plan.prior_state.is_empty() {
        let mut state = state_json(&plan.prior_state, schemas)?;
        // `prior_state` omits the check results of the previous run.
        if let Some(members) = state.as_object_mut() {
            members.remove("checks");
        }
        json["prior_state"] = state;
    }
    Ok(json)
}

/// The known parts of the objects and outputs that will exist after apply.
fn planned_values(plan: &Plan, schemas: &Schemas) -> Json {
    let mut modules = ModuleTree::default();
    // Terraform also lists forgotten objects, without values.
    let remains = |change: &&Change| change.action != Action::Delete && change.deposed.is_none();
    let mut changes: Vec<_> = plan.changes.iter().filter(remains).collect();
    changes.sort_by_cached_key(|change| change.address.to_string());
    for change in changes {
        modules.add(&change.address.resource.module, planned_object(change, schemas));
    }

    let outputs = plan
        .outputs
        .iter()
        .filter(|(_, output)| output.action != Action::Delete)
        .map(|(name, output)| (name.to_string(), planned_output(output)));

    let mut out = json!({ "root_module": modules.into_json() });
    set_nonempty(&mut out, "outputs", outputs.collect());
    out
}

fn planned_object(change: &Change, schemas: &Schemas) -> Json {
    let schema = schema_of(change, schemas);
    let mut out = change::instance_fields(&change.address, &change.provider.provider);
    out["schema_version"] = schema.map_or(0, |schema| schema.version).into();
    if let Some(values) = tree::attributes(&change.after) {
        out["values"] = values;
    }
    // Planning has already applied the schema's marks. Without a schema, the whole object is sensitive.
    out["sensitive_values"] = match schema {
        Some(_) => tree::sensitive(&change.after),
        None => change::sensitive(None, &change.after),
    };

    if let Some(identity_schema) = schema.and_then(|schema| schema.identity.as_ref())
        && let Some(identity) = &change.after_identity
        && !identity.is_null()
    {
        out["identity_schema_version"] = identity_schema.version.into();
        if let Some(identity) = tree::known(identity) {
            out["identity"] = identity;
        }
    }
    out
}

fn planned_output(output: &OutputChange) -> Json {
    let mut out = json!({});
    out["sensitive"] = change::is_output_sensitive(output).into();

    // An unchanged output shows its value from the state. The state does not store a null output, so such an output has
    // no type.
    let value = match output.action {
        Action::NoOp => &output.before,
        _ => &output.after,
    };
    if value.is_wholly_known() {
        out["type"] = ashlar_value::json::type_to_json(&value.ty());
        out["value"] = tree::known(value).unwrap_or(Json::Null);
    }
    out
}
