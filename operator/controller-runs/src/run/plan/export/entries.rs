//! Lists the resources, outputs and actions in all sections of a JSON plan, and reduces each to an allow-list
//! of members.

use ashlar_addr::{Mode, Provider};
use ashlar_plan::Schemas;
use serde_json::Value as Json;

use super::shape::{Shape, schema};
use crate::run::plan::masking::json::{hide, retain};

/// The members of an entry that are exported. Resource identities are omitted, because an identity copies attributes
/// without marking them as sensitive.
const MEMBERS: [&str; 23] = [
    "address",
    "previous_address",
    "module_address",
    "mode",
    "type",
    "name",
    "index",
    "index_unknown",
    "provider_name",
    "deposed",
    "deposed_key",
    "action_reason",
    "change",
    "schema_version",
    "values",
    "sensitive_values",
    "depends_on",
    "tainted",
    "config_values",
    "config_sensitive",
    "config_unknown",
    "lifecycle_action_trigger",
    "invoke_action_trigger",
];
const CHANGE_MEMBERS: [&str; 8] = [
    "actions",
    "before",
    "after",
    "after_unknown",
    "before_sensitive",
    "after_sensitive",
    "replace_paths",
    "importing",
];

/// Locates one value of an entry, such as the value before a change, and its *trees of flags*. Such a tree has the same
/// structure as the value, and has `true` for each part that is sensitive or unknown.
///
/// Each field is the name of a member of the JSON object that `Entry::body` returns.
#[derive(Clone, Copy)]
pub(super) struct Side {
    pub(super) value: &'static str,
    pub(super) sensitive: &'static str,
    /// Empty if the value is always known.
    pub(super) unknown: &'static str,
}

impl Side {
    const BEFORE: Self = Self::new("before", "before_sensitive", "");
    const AFTER: Self = Self::new("after", "after_sensitive", "after_unknown");
    const RESOURCE: Self = Self::new("values", "sensitive_values", "");
    const ACTION: Self = Self::new("config_values", "config_sensitive", "config_unknown");
    const OUTPUT: Self = Self::new("value", "sensitive", "");

    const fn new(value: &'static str, sensitive: &'static str, unknown: &'static str) -> Self {
        Self {
            value,
            sensitive,
            unknown,
        }
    }
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Kind {
    Change,
    /// Drift or a deferred change.
    UnappliedChange,
    /// A resource in `planned_values` or `prior_state`.
    Resource,
    Action,
    OutputChange,
    Output,
}

/// A resource, output or action in one section of a JSON plan.
pub(super) struct Entry<'a> {
    pub(super) kind: Kind,
    /// Equal for the entries of one object in all sections.
    pub(super) id: String,
    pub(super) shape: Shape<'a>,
    pub(super) json: &'a mut Json,
}

impl<'a> Entry<'a> {
    fn new(kind: Kind, json: &'a mut Json, schemas: &'a Schemas) -> Self {
        retain(json, &MEMBERS);
        if let Some(change) = json.get_mut("change") {
            retain(change, &CHANGE_MEMBERS);
            // An import ID can be a secret. For example, the ID of a generated password is the password itself.
            for member in ["/importing/id", "/importing/identity"] {
                if let Some(value) = change.pointer_mut(member) {
                    hide(value);
                }
            }
        }

        let address = json["address"].as_str().unwrap_or_default();
        let provider = json["provider_name"].as_str().unwrap_or_default();
        let ty = json["type"].as_str().unwrap_or_default();
        let mode = if json["mode"] == "data" {
            Mode::Data
        } else {
            Mode::Managed
        };
        let block = provider.parse::<Provider>().ok().and_then(|provider| match kind {
            Kind::Action => schemas.get(&provider)?.actions.get(ty),
            _ => Some(&schema(schemas, &provider, mode, ty)?.block),
        });
        Self {
            kind,
            id: address.to_owned(),
            shape: block.map_or(Shape::Schemaless, Shape::of_block),
            json,
        }
    }

    /// Whether the apply creates, updates, deletes or forgets the object.
    pub(super) fn is_effective(&self) -> bool {
        let mut actions = self.body()["actions"].as_array().into_iter().flatten();
        self.kind == Kind::Change
            && actions
                .any(|action| matches!(action.as_str(), Some("create" | "update" | "delete" | "forget")))
    }

    pub(super) fn is_output(&self) -> bool {
        matches!(self.kind, Kind::Output | Kind::OutputChange)
    }

    /// The values that this kind of entry has. The planned value is the last.
    pub(super) fn sides(&self) -> &'static [Side] {
        match self.kind {
            Kind::Change | Kind::UnappliedChange | Kind::OutputChange => &[Side::BEFORE, Side::AFTER],
            Kind::Resource => &[Side::RESOURCE],
            Kind::Action => &[Side::ACTION],
            Kind::Output => &[Side::OUTPUT],
        }
    }

    /// The JSON object that contains the members that `sides` names.
    pub(super) fn body(&self) -> &Json {
        match self.kind {
            Kind::Change | Kind::UnappliedChange => &self.json["change"],
            _ => &*self.json,
        }
    }

    pub(super) fn body_mut(&mut self) -> &mut Json {
        match self.kind {
            Kind::Change | Kind::UnappliedChange => &mut self.json["change"],
            _ => &mut *self.json,
        }
    }
}

/// All entries of a JSON plan. The function recurses into nested objects, such as `planned_values`. One `match` serves
/// all levels, because each member name has only one meaning.
pub(super) fn of_document<'a>(json: &'a mut Json, schemas: &'a Schemas) -> Vec<Entry<'a>> {
    let mut entries = Vec::new();
    for (name, member) in json.as_object_mut().into_iter().flatten() {
        let listed =
            |kind: Kind, list: &'a mut Json| items(list).map(move |item| Entry::new(kind, item, schemas));
        match name.as_str() {
            "resource_changes" => entries.extend(listed(Kind::Change, member)),
            "resource_drift" => entries.extend(listed(Kind::UnappliedChange, member)),
            "resource_change" => entries.push(Entry::new(Kind::UnappliedChange, member, schemas)),
            "resources" => entries.extend(listed(Kind::Resource, member)),
            "action_invocations" => entries.extend(listed(Kind::Action, member)),
            "output_changes" => entries.extend(outputs(Kind::OutputChange, member)),
            "outputs" => entries.extend(outputs(Kind::Output, member)),
            "planned_values" | "prior_state" | "values" | "root_module" => {
                entries.extend(of_document(member, schemas))
            }
            "deferred_changes" | "child_modules" => {
                entries.extend(items(member).flat_map(|item| of_document(item, schemas)));
            }
            _ => {}
        }
    }
    entries
}

fn items(list: &mut Json) -> impl Iterator<Item = &mut Json> {
    list.as_array_mut().into_iter().flatten()
}

fn outputs(kind: Kind, outputs: &mut Json) -> impl Iterator<Item = Entry<'_>> {
    let outputs = outputs.as_object_mut().into_iter().flatten();
    outputs.map(move |(name, json)| Entry {
        kind,
        id: name.clone(),
        shape: Shape::Plain,
        json,
    })
}
