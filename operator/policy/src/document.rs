//! The variables that a PlanPolicy rule's CEL expression can read, built from a plan in the JSON format of `terraform
//! show -json`.

use std::collections::BTreeSet;

use ashlar_api::{ChangeAction, ChangeSelector};
use cel::{
    common::value::{CowVal, Val},
    context::VariableResolver,
};
use serde::Deserialize;
use serde_json::{Value as Json, json};

use crate::{
    expression::{
        Variable,
        value::{Contents, Value, absent, attributes, list, object, plain},
    },
    names::matches_any,
};

/// The field of `plan` that comes from the Workspace, and not from the plan's JSON.
pub(crate) const UNDECLARED_DESTROY: &str = "undeclaredDestroy";

const PLAN: Variable = (
    "plan",
    &[
        "creates",
        "updates",
        "deletes",
        "replaces",
        "reads",
        "forgets",
        "imports",
        "moves",
        "invokes",
        "outputs",
        "drift",
        "missing",
        "deferred",
        "changes",
        UNDECLARED_DESTROY,
    ],
);
const WORKSPACE: Variable = ("workspace", &["namespace", "name"]);
const CHANGE: Variable = (
    "change",
    &[
        "address", "module", "type", "name", "provider", "mode", "actions", "cause", "before", "after",
    ],
);

/// The variables of an expression about the whole plan.
pub(crate) const PLAN_VARIABLES: [Variable; 2] = [PLAN, WORKSPACE];
/// All built-in variables. `change` is defined only for a rule that selects changes.
pub(crate) const VARIABLES: [Variable; 3] = [PLAN, WORKSPACE, CHANGE];

/// Each field of `plan` that counts the changes with one action.
pub(crate) const COUNTS: [(&str, ChangeAction); 9] = [
    ("creates", ChangeAction::Create),
    ("updates", ChangeAction::Update),
    ("deletes", ChangeAction::Delete),
    ("replaces", ChangeAction::Replace),
    ("reads", ChangeAction::Read),
    ("forgets", ChangeAction::Forget),
    ("imports", ChangeAction::Import),
    ("moves", ChangeAction::Move),
    ("invokes", ChangeAction::Invoke),
];

/// A plan as CEL values.
pub(crate) struct Document {
    pub(crate) changes: Vec<Change>,
    plan: Value,
    workspace: Value,
}

/// The change of a resource, or the invocation of an action.
pub(crate) struct Change {
    pub(crate) address: String,
    type_name: String,
    actions: Vec<ChangeAction>,
    value: Value,
}

impl Document {
    pub(crate) fn new(plan: &Json, namespace: &str, name: &str, is_undeclared_destroy: Option<bool>) -> Self {
        let resources = items(&plan["resource_changes"]).filter_map(Change::of_resource);
        let changes: Vec<_> = resources
            .chain(dropped_objects(plan).map(Change::from_dropped_object))
            .chain(items(&plan["action_invocations"]).map(Change::of_action))
            .collect();

        let mut fields = Vec::new();
        for (field, count) in counts(plan, &changes) {
            fields.push((field, plain(&count.into())));
        }
        let values = changes.iter().map(|change| change.value.clone_as_boxed());
        fields.push(("changes", list(values)));
        fields.extend(is_undeclared_destroy.map(|value| (UNDECLARED_DESTROY, plain(&value.into()))));

        Self {
            plan: object(fields),
            workspace: plain(&json!({"namespace": namespace, "name": name})),
            changes,
        }
    }

    /// The cost of visiting the whole plan once.
    pub(crate) fn size(&self) -> u64 {
        Contents::of(&*self.plan).size
    }

    pub(crate) fn variables<'a>(&'a self, change: Option<&'a Change>) -> Variables<'a> {
        Variables {
            document: self,
            change,
        }
    }
}

impl Change {
    /// Returns `None` for a resource that does not change.
    fn of_resource(resource: &Json) -> Option<Self> {
        let change = &resource["change"];
        let mut actions: Vec<_> = items(&change["actions"])
            .filter_map(|action| ChangeAction::deserialize(action).ok())
            .collect();
        // Terraform's format lists a replacement as two actions, such as `delete` and `create`.
        let is_replacement = actions.len() > 1;
        if is_replacement {
            actions.push(ChangeAction::Replace);
        }
        if change.get("importing").is_some() {
            actions.push(ChangeAction::Import);
        }
        if resource.get("previous_address").is_some() {
            actions.push(ChangeAction::Move);
        }
        if actions.is_empty() {
            return None;
        }

        // If an attribute is sensitive either before or after the change, mask both of its values, because they are
        // often equal.
        let sensitive = [&change["before_sensitive"], &change["after_sensitive"]];
        let unknown = &change["after_unknown"];
        let before = attributes("change.before", &change["before"], &Json::Null, sensitive);
        let after = attributes("change.after", &change["after"], unknown, sensitive);
        Some(Self::new(resource, &resource["mode"], actions, before, after))
    }

    /// The change for one of the [`dropped_objects`]. Rules see it as a `forget` with the cause `Missing`.
    fn from_dropped_object(drift: &Json) -> Self {
        let mut resource = drift.clone();
        resource["cause"] = json!("Missing");

        let change = &drift["change"];
        let sensitive = [&change["before_sensitive"]; 2];
        let before = attributes("change.before", &change["before"], &Json::Null, sensitive);
        let after = plain(&Json::Null);
        Self::new(
            &resource,
            &drift["mode"],
            vec![ChangeAction::Forget],
            before,
            after,
        )
    }

    fn of_action(action: &Json) -> Self {
        let sensitive = [&action["config_sensitive"]; 2];
        let before = plain(&Json::Null);
        let after = attributes(
            "change.after",
            &action["config_values"],
            &action["config_unknown"],
            sensitive,
        );
        Self::new(
            action,
            &json!("action"),
            vec![ChangeAction::Invoke],
            before,
            after,
        )
    }

    fn new(json: &Json, mode: &Json, actions: Vec<ChangeAction>, before: Value, after: Value) -> Self {
        let text = |field: &str| json[field].as_str().unwrap_or_default().to_owned();
        let string = |field: &str| plain(&text(field).into());
        let value = object([
            ("address", string("address")),
            ("module", string("module_address")),
            ("type", string("type")),
            ("name", string("name")),
            ("provider", string("provider_name")),
            ("mode", plain(mode)),
            ("actions", plain(&json!(actions))),
            (
                "cause",
                json.get("cause").map_or_else(|| absent("change.cause"), plain),
            ),
            ("before", before),
            ("after", after),
        ]);

        Self {
            address: text("address"),
            type_name: text("type"),
            actions,
            value,
        }
    }

    pub(crate) fn is_selected(&self, ChangeSelector { types, actions }: &ChangeSelector) -> bool {
        let has_type = types.is_empty() || matches_any(types, &self.type_name);
        let has_action = actions.is_empty() || actions.iter().any(|action| self.actions.contains(action));
        has_type && has_action
    }
}

pub(crate) struct Variables<'a> {
    document: &'a Document,
    change: Option<&'a Change>,
}

impl VariableResolver for Variables<'_> {
    fn resolve<'b>(&'b self, name: &str) -> Option<CowVal<'b, 'b>> {
        let value: &dyn Val = match name {
            "plan" => &*self.document.plan,
            "workspace" => &*self.document.workspace,
            "change" => &*self.change?.value,
            _ => return None,
        };
        Some(CowVal::Borrowed(value))
    }
}

/// The numeric fields of the variable `plan`.
fn counts(plan: &Json, changes: &[Change]) -> Vec<(&'static str, usize)> {
    let mut counts = Vec::new();
    for (field, action) in COUNTS {
        let with_action = changes.iter().filter(|change| change.actions.contains(&action));
        counts.push((field, with_action.count()));
    }

    let outputs = plan["output_changes"].as_object().into_iter().flatten();
    let changed_outputs = outputs.filter(|(_, output)| output["actions"] != json!(["no-op"]));
    // A refresh-only plan also lists moved objects as drift, with the action `no-op`. They are not counted.
    let drift = items(&plan["resource_drift"]).filter(|drift| !has_only_action(drift, "no-op"));
    let missing = items(&plan["resource_drift"]).filter(|drift| has_only_action(drift, "delete"));
    counts.extend([
        ("outputs", changed_outputs.count()),
        ("drift", drift.count()),
        ("missing", missing.count()),
        ("deferred", items(&plan["deferred_changes"]).count()),
    ]);
    counts
}

/// Objects that were deleted outside Ashlar, and that the plan removes from the state instead of recreating.
fn dropped_objects(plan: &Json) -> impl Iterator<Item = &Json> {
    let changed: BTreeSet<_> = items(&plan["resource_changes"])
        .filter(|resource| !has_only_action(resource, "no-op"))
        .map(object_key)
        .collect();

    items(&plan["resource_drift"])
        .filter(move |drift| has_only_action(drift, "delete") && !changed.contains(&object_key(drift)))
}

/// The address of an object, and its key if it is deposed.
fn object_key(resource: &Json) -> (Option<&str>, Option<&str>) {
    (resource["address"].as_str(), resource["deposed"].as_str())
}

fn has_only_action(resource: &Json, action: &str) -> bool {
    resource["change"]["actions"] == json!([action])
}

fn items(list: &Json) -> impl Iterator<Item = &Json> {
    list.as_array().into_iter().flatten()
}
