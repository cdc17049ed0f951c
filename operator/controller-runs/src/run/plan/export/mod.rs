//! Converts a plan to the format of `terraform show -json` for checks, with every secret masked. Pure.
//!
//! The document is masked in place. Types, names and actions are never masked. Otherwise, a secret with the value
//! `delete` would hide every deletion from a check. The attributes that masking hides from a check are called
//! *unchecked*, and the status lists them.
//!
//! | Module | Purpose |
//! |---|---|
//! | `entries` | Lists the resources, outputs and actions of the document |
//! | `objects` | Masks their values |
//! | `configuration`, `module_source` | Mask the configuration and the variables |
//! | `instance_keys` | Masks the keys in addresses |
//! | `secrets` | Recognizes unmarked copies of secrets |
//! | `unchecked` | Lists the unchecked attributes |
//! | `mask`, `shape` | Select parts of a value, and describe them by their schema |

mod configuration;
mod entries;
mod instance_keys;
mod mask;
mod module_source;
mod objects;
mod secrets;
mod shape;
mod unchecked;

use std::collections::BTreeSet;

use ashlar_api::{MaskedAttributes, truncate_to};
use ashlar_config::Tree;
use ashlar_controller_model::{reporting::message::Redactor, states::state::api_int};
use ashlar_diag::{Diag, Diags};
use ashlar_plan::{Importing, Plan, Schemas, show::whole_plan_json};
use ashlar_state::{decode_identity, decode_object};
use ashlar_value::Dialect;
use serde_json::{Value as Json, json};

use self::{
    instance_keys::InstanceKeys,
    objects::Objects,
    secrets::{Collector, Secrets},
};
use super::masking::json::{elements, hide, retain};

/// The summary of the error for a plan that cannot be exported.
pub(super) const FAILED: &str = "Failed to export the plan";
/// The number of unchecked attributes that the status lists.
const MAX_LISTED: usize = 10;
const MAX_NAME_BYTES: usize = 200;

/// The members of the document that are exported.
const MEMBERS: [&str; 17] = [
    "format_version",
    "terraform_version",
    "timestamp",
    "applyable",
    "complete",
    "errored",
    "variables",
    "planned_values",
    "resource_changes",
    "resource_drift",
    "deferred_changes",
    "output_changes",
    "action_invocations",
    "prior_state",
    "configuration",
    "relevant_attributes",
    "checks",
];

/// The input of the checks of one plan.
pub(super) struct Export {
    pub(super) json: String,
    /// The unchecked attributes, if there are any.
    pub(super) masked: Option<MaskedAttributes>,
}

/// What masking the objects of a document has found.
struct MaskedObjects {
    secrets: Secrets,
    keys: InstanceKeys,
    unchecked: BTreeSet<String>,
}

pub(super) fn of_plan(
    plan: &Plan,
    tree: &Tree,
    schemas: &Schemas,
    redactor: &Redactor,
) -> Result<Export, Diags> {
    let mut document = whole_plan_json(plan, tree, schemas)
        .or_else(|_| whole_plan_json(&without_undecodable_objects(plan, schemas), tree, schemas))?;
    retain(&mut document, &MEMBERS);

    let collector = collect_input_secrets(plan);
    let MaskedObjects {
        secrets,
        mut keys,
        mut unchecked,
    } = mask_objects(&mut document, schemas, collector, redactor)?;
    let hidden_sources = configuration::mask(&mut document, plan, tree, schemas, &secrets, &mut keys);
    unchecked.extend(hidden_sources);
    mask_conditions(&mut document, &secrets, &mut keys);
    mask_relevant_attributes(&mut document, &secrets, &mut keys);
    Ok(Export::new(&document, &unchecked))
}

/// Exports the `resource_changes` of a state edit. No schema shows which values are public, so all are masked.
///
/// Every object is listed, whatever its action: a policy can protect an object by a value that the edit does
/// not change.
pub(super) fn of_state_edit(mut changes: Vec<Json>) -> Result<Export, Diags> {
    for change in &mut changes {
        for side in ["before", "after"] {
            // In the legacy flat format, an attribute name such as `tags.KEY` includes a map key, which could be a
            // secret.
            if let Json::Object(attributes) = &mut change["change"][side] {
                attributes.retain(|name, _| !name.contains('.'));
            }
        }
        change["change"]["after_unknown"] = json!({});
    }

    let mut document = json!({
        "format_version": "1.2",
        "terraform_version": Dialect::Terraform.version(),
        "applyable": true,
        "complete": true,
        "errored": false,
        "planned_values": {"root_module": {}},
        "prior_state": {"format_version": "1.0", "values": {"root_module": {}}},
        "configuration": {"root_module": {}},
    });
    document["resource_changes"] = Json::Array(changes);

    mask_objects(
        &mut document,
        &Schemas::new(),
        Collector::default(),
        &Redactor::default(),
    )?;
    let unchecked = elements(&mut document, "resource_changes")
        .filter_map(|change| change["address"].as_str().map(str::to_owned))
        .collect();
    Ok(Export::new(&document, &unchecked))
}

impl Export {
    fn new(document: &Json, unchecked: &BTreeSet<String>) -> Self {
        let listed = unchecked.iter().take(MAX_LISTED);
        Self {
            json: document.to_string(),
            masked: (!unchecked.is_empty()).then(|| MaskedAttributes {
                count: api_int(unchecked.len()),
                attributes: listed.map(|name| truncate_to(name, MAX_NAME_BYTES)).collect(),
            }),
        }
    }
}

/// Collects the secrets in variables and import IDs. They come from the plan, because the document does not show which
/// of these values are sensitive.
fn collect_input_secrets(plan: &Plan) -> Collector {
    let imports = plan.changes.iter().filter_map(|change| change.importing.as_ref());
    let imports = imports.map(|(Importing::Id(value) | Importing::Identity(value))| value);

    let mut collector = Collector::default();
    for value in plan.variables.values().chain(plan.given.values()).chain(imports) {
        collector.add_marked(value);
    }
    collector
}

/// Masks all resources, outputs and actions.
fn mask_objects(
    document: &mut Json,
    schemas: &Schemas,
    mut collector: Collector,
    redactor: &Redactor,
) -> Result<MaskedObjects, Diags> {
    let entries = entries::of_document(document, schemas);
    let objects = Objects::collect(&entries, &mut collector);
    let Some(secrets) = collector.finish(redactor) else {
        return Err(Diag::error(FAILED, "It has too many sensitive values. Split the Workspace.").into());
    };

    let mut keys = InstanceKeys::default();
    let mut unchecked = BTreeSet::new();
    for mut entry in entries {
        let attributes = objects.mask(&mut entry, &secrets);
        keys.mask_members(entry.json, &secrets);

        // `entry.id` is the address before masking. If an instance key was masked, a check cannot tell which object
        // changes, so the whole object is unchecked.
        let address = entry.json["address"].as_str().unwrap_or_default();
        if entry.is_effective() && entry.id != address {
            unchecked.insert(address.to_owned());
        }
        unchecked.extend(attributes.iter().map(|attribute| format!("{address}{attribute}")));
    }

    // The addresses of modules have keys too.
    for root in ["/planned_values/root_module", "/prior_state/values/root_module"] {
        let mut pending: Vec<_> = document.pointer_mut(root).into_iter().collect();
        while let Some(module) = pending.pop() {
            keys.mask_members(module, &secrets);
            pending.extend(elements(module, "child_modules"));
        }
    }
    Ok(MaskedObjects {
        secrets,
        keys,
        unchecked,
    })
}

fn mask_conditions(document: &mut Json, secrets: &Secrets, keys: &mut InstanceKeys) {
    for instance in elements(document, "checks").flat_map(|check| elements(check, "instances")) {
        keys.mask_members(instance, secrets);
        elements(instance, "problems").for_each(|problem| secrets.mask_member(problem, "message"));
    }
}

fn mask_relevant_attributes(document: &mut Json, secrets: &Secrets, keys: &mut InstanceKeys) {
    for relevant in elements(document, "relevant_attributes") {
        keys.mask_members(relevant, secrets);
        // The first step of the path is an attribute name from the schema, so it is public. Later steps can be map
        // keys.
        let steps = elements(relevant, "attribute").skip(1);
        steps.filter(|step| secrets.occur_in_json(step)).for_each(hide);
    }
}

/// A copy of the plan without the stored objects that do not match their provider's schema. A partial plan can have such
/// objects, because it does not upgrade those that it skips.
fn without_undecodable_objects(plan: &Plan, schemas: &Schemas) -> Plan {
    let mut reduced = plan.clone();
    for (address, deposed, object) in plan.prior_state.objects() {
        let Some(stored) = plan.prior_state.resources.get(&address.resource) else {
            continue;
        };
        let resource = &address.resource.resource;
        let schema = shape::schema(schemas, &stored.provider.provider, resource.mode, &resource.kind);

        let is_decodable = schema.is_some_and(|schema| {
            let mut identity = schema.identity.iter();
            object.schema_version == schema.version
                && decode_object(object, schema).is_ok()
                && identity.all(|identity| decode_identity(object, identity).is_ok())
        });
        if !is_decodable {
            reduced.prior_state.set(&address, deposed, &stored.provider, None);
        }
    }
    reduced
}

#[cfg(test)]
mod tests;
