//! The variables of an expression, built from a plan in the JSON format of `terraform show -json`.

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

/// The built-in variables. `change` is defined only for a rule that selects changes.
pub(crate) const VARIABLES: [Variable; 3] = [
    (
        "plan",
        &[
            "creates", "updates", "deletes", "replaces", "reads", "forgets", "imports", "moves", "invokes",
            "outputs", "drift", "missing", "deferred", "changes",
        ],
    ),
    ("workspace", &["namespace", "name"]),
    (
        "change",
        &[
            "address", "module", "type", "name", "provider", "mode", "actions", "cause", "before", "after",
        ],
    ),
];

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

pub(crate) struct Document {
    pub(crate) changes: Vec<Change>,
    plan: Value,
    workspace: Value,
}

pub(crate) struct Change {
    pub(crate) address: String,
    ty: String,
    actions: Vec<ChangeAction>,
    value: Value,
}

impl Document {
    pub(crate) fn new(plan: &Json, namespace: &str, name: &str) -> Self {
        let resources = items(&plan["resource_changes"]).filter_map(Change::of_resource);
        let changes: Vec<_> = resources
            .chain(dropped_objects(plan).map(Change::from_dropped_object))
            .chain(items(&plan["action_invocations"]).map(Change::of_action))
            .collect();
        let count = |action| {
            changes
                .iter()
                .filter(|change| change.actions.contains(&action))
                .count()
        };
        let counts = COUNTS.map(|(field, action)| (field, count(action)));
        let outputs = plan["output_changes"].as_object().into_iter().flatten();
        let outputs = outputs.filter(|(_, output)| output["actions"] != json!(["no-op"]));
        let missing =
            items(&plan["resource_drift"]).filter(|drift| drift["change"]["actions"] == json!(["delete"]));
        // A refresh-only plan also lists moved objects here.
        let drift =
            items(&plan["resource_drift"]).filter(|drift| drift["change"]["actions"] != json!(["no-op"]));
        let others = [
            ("outputs", outputs.count()),
            ("drift", drift.count()),
            ("missing", missing.count()),
            ("deferred", items(&plan["deferred_changes"]).count()),
        ];
        let numbers = counts
            .into_iter()
            .chain(others)
            .map(|(field, count)| (field, plain(&count.into())));
        let all = list(changes.iter().map(|change| change.value.clone_as_boxed()));
        Self {
            plan: object(numbers.chain([("changes", all)])),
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
        let is_replacement = actions.len() > 1;
        actions.extend(is_replacement.then_some(ChangeAction::Replace));
        actions.extend(change.get("importing").map(|_| ChangeAction::Import));
        actions.extend(resource.get("previous_address").map(|_| ChangeAction::Move));
        // Mask a value both before and after the change if either is sensitive, because they are often equal.
        let sensitive = [&change["before_sensitive"], &change["after_sensitive"]];
        let unknown = &change["after_unknown"];
        let values = [
            attributes("change.before", &change["before"], &Json::Null, sensitive),
            attributes("change.after", &change["after"], unknown, sensitive),
        ];
        (!actions.is_empty()).then(|| Self::new(resource, &resource["mode"], actions, values))
    }

    fn from_dropped_object(drift: &Json) -> Self {
        let (mut resource, change) = (drift.clone(), &drift["change"]);
        resource["cause"] = json!("Missing");
        let sensitive = [&change["before_sensitive"]; 2];
        let before = attributes("change.before", &change["before"], &Json::Null, sensitive);
        let values = [before, plain(&Json::Null)];
        Self::new(&resource, &drift["mode"], vec![ChangeAction::Forget], values)
    }

    fn of_action(action: &Json) -> Self {
        let (config, unknown) = (&action["config_values"], &action["config_unknown"]);
        let after = attributes("change.after", config, unknown, [&action["config_sensitive"]; 2]);
        let values = [plain(&Json::Null), after];
        Self::new(action, &json!("action"), vec![ChangeAction::Invoke], values)
    }

    fn new(json: &Json, mode: &Json, actions: Vec<ChangeAction>, [before, after]: [Value; 2]) -> Self {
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
            ty: text("type"),
            actions,
            value,
        }
    }

    pub(crate) fn is_selected(&self, ChangeSelector { types, actions }: &ChangeSelector) -> bool {
        (types.is_empty() || matches_any(types, &self.ty))
            && (actions.is_empty() || actions.iter().any(|action| self.actions.contains(action)))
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

/// Objects that were deleted outside Ashlar, and that the plan removes from the state instead of recreating.
fn dropped_objects(plan: &Json) -> impl Iterator<Item = &Json> {
    fn object(resource: &Json) -> (Option<&str>, Option<&str>) {
        (resource["address"].as_str(), resource["deposed"].as_str())
    }
    let changed =
        items(&plan["resource_changes"]).filter(|resource| resource["change"]["actions"] != json!(["no-op"]));
    let changed = BTreeSet::from_iter(changed.map(object));
    items(&plan["resource_drift"]).filter(move |drift| {
        drift["change"]["actions"] == json!(["delete"]) && !changed.contains(&object(drift))
    })
}

fn items(list: &Json) -> impl Iterator<Item = &Json> {
    list.as_array().into_iter().flatten()
}
