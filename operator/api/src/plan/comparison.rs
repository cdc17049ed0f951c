//! Compares the published diffs of two plans, to explain why the approval of one does not count for the other.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::{self, Display, Formatter},
};

use serde::{Deserialize, Serialize};
use serde_json::{Value as Json, value::RawValue};

use crate::{plan::diff::PlanDiff, text::escape::escape_line};

/// The number of attribute paths in one line of text.
const MAX_SHOWN_PATHS: usize = 10;

/// A resource instance or output for which two plans differ. `Display` renders it as one escaped line, without values.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct PlanDifference {
    /// The address of the instance, or `output.NAME`.
    pub address: String,
    /// How the plans differ.
    pub kind: DifferenceKind,
}

/// How the change of one object differs. An action is text, such as `create` or `import and update`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub enum DifferenceKind {
    /// Only the later plan changes the object.
    Added {
        /// The action in the later plan.
        action: String,
    },
    /// Only the earlier plan changes the object.
    Dropped {
        /// The action in the earlier plan.
        action: String,
    },
    /// The plans have different actions.
    Action {
        /// The action in the earlier plan.
        earlier: String,
        /// The action in the later plan.
        later: String,
    },
    /// The plans have the same action, with different values.
    Values {
        /// The paths of the attributes whose values differ after the change, such as `rule[0].port`. An empty path
        /// stands for the whole value.
        planned: Vec<String>,
        /// The paths of the attributes whose values differ only before the change, for example because of drift.
        prior: Vec<String>,
    },
}

/// Lists the differences between two plans, in the order of their addresses. Masked values compare as equal, so the list
/// can be empty although the plans differ.
pub fn compare_plans(earlier: &PlanDiff, later: &PlanDiff) -> serde_json::Result<Vec<PlanDifference>> {
    let earlier = changes(earlier)?;
    let later = changes(later)?;
    let addresses: BTreeSet<_> = earlier.keys().chain(later.keys()).collect();

    let mut differences = Vec::new();
    for address in addresses {
        if let Some(kind) = compare_changes(earlier.get(address), later.get(address)) {
            differences.push(PlanDifference {
                address: address.clone(),
                kind,
            });
        }
    }
    Ok(differences)
}

/// How two plans differ for one address. An argument is `None` if that plan does not change the object.
fn compare_changes(earlier: Option<&ObjectChange>, later: Option<&ObjectChange>) -> Option<DifferenceKind> {
    match (earlier, later) {
        (Some(earlier), Some(later)) if earlier.action == later.action => {
            compare_values(&earlier.values, &later.values)
        }
        (Some(earlier), Some(later)) => Some(DifferenceKind::Action {
            earlier: earlier.action.clone(),
            later: later.action.clone(),
        }),
        (Some(earlier), None) => Some(DifferenceKind::Dropped {
            action: earlier.action.clone(),
        }),
        (None, Some(later)) => Some(DifferenceKind::Added {
            action: later.action.clone(),
        }),
        (None, None) => None,
    }
}

impl Display for PlanDifference {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let text = match &self.kind {
            DifferenceKind::Added { action } => format!("{action} is now planned"),
            DifferenceKind::Dropped { action } => format!("{action} is no longer planned"),
            DifferenceKind::Action { earlier, later } => format!("{later} instead of {earlier}"),
            DifferenceKind::Values { planned, prior } => {
                let parts = [list_paths("planned", planned), list_paths("current", prior)];
                parts.into_iter().flatten().collect::<Vec<_>>().join("; ")
            }
        };
        f.write_str(&escape_line(&format!("{}: {text}", self.address)))
    }
}

/// The clause that names the differing attributes. The empty path stands for the whole value.
fn list_paths(label: &str, paths: &[String]) -> Option<String> {
    let (shown, others) = paths.split_at(paths.len().min(MAX_SHOWN_PATHS));
    let shown = shown.join(", ");
    match (paths.len(), others.len()) {
        (0, _) => None,
        (1, _) if shown.is_empty() => Some(format!("the {label} value differs")),
        (1, _) => Some(format!("the {label} value of {shown} differs")),
        (_, 0) => Some(format!("the {label} values of {shown} differ")),
        (_, more) => Some(format!("the {label} values of {shown} and {more} more differ")),
    }
}

/// The part of a diff's JSON document that is compared.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Document<'a> {
    #[serde(borrow)]
    resource_changes: Vec<Resource<'a>>,
    #[serde(borrow)]
    output_changes: BTreeMap<String, Change<'a>>,
}

#[derive(Deserialize)]
struct Resource<'a> {
    address: String,
    previous_address: Option<String>,
    deposed: Option<String>,
    #[serde(borrow)]
    change: Change<'a>,
}

/// One change in the JSON document. Its values remain text until they are compared, because a decoded value takes many times
/// as much memory.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Change<'a> {
    actions: Vec<String>,
    #[serde(borrow)]
    before: Option<&'a RawValue>,
    #[serde(borrow)]
    after: Option<&'a RawValue>,
    #[serde(borrow)]
    after_unknown: Option<&'a RawValue>,
    importing: Json,
}

impl Change<'_> {
    fn texts(&self) -> [Option<&str>; 3] {
        [self.before, self.after, self.after_unknown].map(|value| value.map(RawValue::get))
    }
}

/// What a plan does to one resource instance or output.
struct ObjectChange<'a> {
    /// The result of [`describe_action`].
    action: String,
    values: Change<'a>,
}

/// Decodes a value of a change. One that is nested too deeply to decode becomes a string, and is thus compared as text.
fn decode(value: Option<&RawValue>) -> Json {
    value.map_or(Json::Null, |value| {
        serde_json::from_str(value.get()).unwrap_or_else(|_| value.get().into())
    })
}

/// The objects that a plan changes, by address.
fn changes(diff: &PlanDiff) -> serde_json::Result<BTreeMap<String, ObjectChange<'_>>> {
    let document: Document = serde_json::from_str(&diff.json)?;

    let mut changes = BTreeMap::new();
    for resource in document.resource_changes {
        let address = match resource.deposed {
            Some(key) => format!("{} (deposed {key})", resource.address),
            None => resource.address,
        };
        let action = describe_action(&resource.change, resource.previous_address.as_deref());
        let values = resource.change;
        changes.insert(address, ObjectChange { action, values });
    }
    for (name, values) in document.output_changes {
        let action = describe_action(&values, None);
        changes.insert(format!("output.{name}"), ObjectChange { action, values });
    }

    changes.retain(|_, change| !change.action.is_empty());
    Ok(changes)
}

/// The action in words, such as `import and update`. It is empty for an object that does not change.
fn describe_action(change: &Change, moved_from: Option<&str>) -> String {
    let mut parts = Vec::new();
    if let Some(address) = moved_from {
        parts.push(format!("move from {address}"));
    }
    if !change.importing.is_null() {
        parts.push("import".to_owned());
    }
    match change.actions.join(" then ").as_str() {
        "no-op" => {}
        "delete then create" => parts.push("replace".to_owned()),
        action => parts.push(action.to_owned()),
    }
    parts.join(" and ")
}

/// The attributes in which two changes with the same action differ, or `None` if they do not.
fn compare_values(old: &Change, new: &Change) -> Option<DifferenceKind> {
    if old.texts() == new.texts() {
        return None;
    }

    let mut planned = BTreeSet::new();
    let mut prior = BTreeSet::new();
    find_paths(&planned_value(old), &planned_value(new), "", &mut planned);
    find_paths(&decode(old.before), &decode(new.before), "", &mut prior);
    if planned.is_empty() && prior.is_empty() {
        return None;
    }

    Some(DifferenceKind::Values {
        prior: prior.difference(&planned).cloned().collect(),
        planned: planned.into_iter().collect(),
    })
}

/// The value after the change, with a placeholder for each unknown part. `after` omits those, so they would equal null.
fn planned_value(change: &Change) -> Json {
    let mut value = decode(change.after);
    insert_unknowns(&mut value, &decode(change.after_unknown));
    value
}

/// Writes a placeholder wherever `flags`, the change's `after_unknown`, is true.
fn insert_unknowns(value: &mut Json, flags: &Json) {
    match (value, flags) {
        (value, Json::Bool(true)) => *value = "(known after apply)".into(),
        (Json::Object(members), Json::Object(flags)) => {
            for (name, flags) in flags {
                insert_unknowns(members.entry(name.as_str()).or_insert(Json::Null), flags);
            }
        }
        (Json::Array(items), Json::Array(flags)) => {
            for (item, flags) in items.iter_mut().zip(flags) {
                insert_unknowns(item, flags);
            }
        }
        _ => {}
    }
}

/// Adds the paths below `path` at which two values differ.
///
/// Lists of different lengths differ as a whole, because an insertion shifts every later element.
fn find_paths(old: &Json, new: &Json, path: &str, paths: &mut BTreeSet<String>) {
    match (old, new) {
        _ if old == new => {}
        (Json::Object(first), Json::Object(second)) => {
            let keys: BTreeSet<_> = first.keys().chain(second.keys()).collect();
            for key in keys {
                find_paths(&old[key], &new[key], &member_path(path, key), paths);
            }
        }
        (Json::Array(first), Json::Array(second)) if first.len() == second.len() => {
            for (index, (old, new)) in first.iter().zip(second).enumerate() {
                find_paths(old, new, &format!("{path}[{index}]"), paths);
            }
        }
        _ => {
            paths.insert(path.to_owned());
        }
    }
}

fn member_path(parent: &str, key: &str) -> String {
    let is_name = key.starts_with(|first: char| first.is_ascii_alphabetic() || first == '_')
        && key
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || b"_-".contains(&byte));
    match (is_name, parent) {
        (true, "") => key.to_owned(),
        (true, _) => format!("{parent}.{key}"),
        (false, _) => format!("{parent}[{}]", Json::from(key)),
    }
}

#[cfg(test)]
mod tests {
    use expect_test::{Expect, expect};
    use serde_json::json;

    use super::*;

    fn diff(json: &Json) -> PlanDiff {
        PlanDiff {
            text: String::new(),
            json: json.to_string(),
        }
    }

    fn resource(address: &str, actions: &[&str]) -> Json {
        json!({"address": address, "change": {"actions": actions}})
    }

    #[track_caller]
    fn check(earlier: &Json, later: &Json, expected: Expect) {
        assert!(compare_plans(&diff(earlier), &diff(earlier)).unwrap().is_empty());
        let differences = compare_plans(&diff(earlier), &diff(later)).unwrap();
        let lines = Vec::from_iter(differences.iter().map(ToString::to_string));
        expected.assert_eq(&(lines.join("\n") + "\n"));
    }

    #[test]
    fn added_and_dropped_changes_and_other_actions_are_listed() {
        let earlier = json!({
            "resource_changes": [
                resource("a.dropped", &["create"]), resource("a.other", &["update"]), resource("a.same", &["delete"]),
            ],
            "output_changes": {"id": {"actions": ["no-op"]}, "same": {"actions": ["no-op"], "after": 1}},
        });
        let later = json!({
            "resource_changes": [
                resource("a.other", &["delete", "create"]),
                resource("a.same", &["delete"]),
                {"address": "a.same", "deposed": "01", "change": {"actions": ["delete"]}},
                {"address": "a.moved", "previous_address": "a.\n", "change": {"actions": ["no-op"]}},
                {"address": "a.imported", "change": {"actions": ["update"], "importing": {}}},
            ],
            "output_changes": {"id": {"actions": ["update"]}, "same": {"actions": ["no-op"], "after": 2}},
        });
        check(
            &earlier,
            &later,
            expect![[r#"
                a.dropped: create is no longer planned
                a.imported: import and update is now planned
                a.moved: move from a.\u000a is now planned
                a.other: replace instead of update
                a.same (deposed 01): delete is now planned
                output.id: update is now planned
            "#]],
        );
    }

    #[test]
    fn different_values_are_named_by_their_paths() {
        let plan = |number: usize, is_unknown: bool| {
            let change = json!({
                "actions": ["update"],
                "before": {"size": number, "zone": number},
                "after": {
                    "size": 5, "zone": number, "parts": vec![0; number], "rule": [{"port": number, "via": "a"}],
                    "tags": {"a.b": number},
                },
                "after_unknown": {"arn": true, "id": is_unknown, "rule": [{}]},
            });
            json!({
                "resource_changes": [{"address": "a.b", "change": change}],
                "output_changes": {"url": {"actions": ["create"], "after": number}},
            })
        };
        check(
            &plan(1, true),
            &plan(2, false),
            expect![[r#"
                a.b: the planned values of id, parts, rule[0].port, tags["a.b"], zone differ; the current value of size differs
                output.url: the planned value differs
            "#]],
        );
    }

    #[test]
    fn a_document_of_another_shape_is_an_error() {
        assert!(compare_plans(&diff(&json!({})), &diff(&json!({"resource_changes": 1}))).is_err());
    }
}
