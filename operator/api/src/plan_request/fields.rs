//! Compares the specs of Workspaces, and applies the edits of a manifest that a PlanRequest can plan.
//!
//! A *field* is a path in the spec, such as `source.git.ref`. A field that is in neither list below cannot be previewed, so
//! a new field is safe by default.

use std::collections::BTreeSet;

use serde_json::Value as Json;

use super::ProposedManifest;
use crate::workspace::WorkspaceSpec;

/// The objects whose members are compared separately, if both specs have them.
const SPLIT: [&str; 4] = ["approval", "source", "source.git", "source.oci"];
/// The fields that a PlanRequest takes from the manifest.
const PLANNED: [&str; 14] = [
    "dialect",
    "driftDetection",
    "mode",
    "plan",
    "requiredVersion",
    "source.configMapRef",
    "source.extraFiles",
    "source.git.ref",
    "source.inline",
    "source.oci.ref",
    "source.path",
    "variableFiles",
    "variables",
    "variablesFrom",
];
/// The fields that affect neither a plan nor who may approve it.
const INERT: [&str; 13] = [
    "applyWindows",
    "approval.approvedPlan",
    "deletionPolicy",
    "deletionProtection",
    "dependsOn",
    "history",
    "interval",
    "outputs",
    "retryInterval",
    "source.git.interval",
    "source.oci.interval",
    "suspend",
    "timeout",
];

/// The effect of a manifest on the spec of an existing Workspace.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct ManifestEffect {
    /// The Workspace's spec with the edits that can be planned.
    pub spec: WorkspaceSpec,
    /// The edited fields that do not affect the plan.
    pub inert: Vec<String>,
    /// The edited fields that could affect the plan or its apply, but are not in `spec`.
    pub not_previewed: Vec<String>,
}

impl WorkspaceSpec {
    /// The fields in which two specs differ, as in `changedFields` of a PlanRequest.
    pub fn changed_fields(&self, other: &Self) -> Vec<String> {
        let mut fields = Vec::new();
        compare("", &to_json(self), &to_json(other), &mut fields);
        fields
    }

    /// The objects whose contents can affect a plan, as `KIND/NAME`.
    pub fn referenced_objects(&self) -> BTreeSet<String> {
        let mut spec = to_json(self);
        for unrelated in ["outputs", "approval"] {
            spec[unrelated].take();
        }

        objects_referenced_by(&spec)
    }
}

/// The objects that the spec of a Workspace or a ProviderConfig refers to, as `KIND/NAME`.
pub fn objects_referenced_by(spec: &Json) -> BTreeSet<String> {
    let mut objects = BTreeSet::new();
    find_references("", spec, &mut objects);
    objects
}

impl ProposedManifest {
    /// Applies the changed fields to the spec of the existing Workspace.
    pub fn effect_on(&self, live: &WorkspaceSpec) -> ManifestEffect {
        let is_edit = |field: &String| {
            let overlaps = |changed: &String| contains(changed, field) || contains(field, changed);
            self.changed_fields.iter().any(overlaps)
        };
        let edits = live.changed_fields(&self.spec).into_iter().filter(is_edit);
        let (mut planned, others): (Vec<_>, Vec<_>) = edits.partition(|field| PLANNED.contains(&&**field));
        let (mut inert, mut not_previewed): (Vec<_>, Vec<_>) =
            others.into_iter().partition(|field| INERT.contains(&&**field));

        // A path or a revision means nothing in another source.
        let is_location = |field: &String| {
            contains("source", field)
                && !field.ends_with("secretRef")
                && !field.ends_with("recurseSubmodules")
        };
        if not_previewed.iter().any(is_location) {
            not_previewed.extend(planned.extract_if(.., |field| contains("source", field)));
        }

        // A preview does not invoke actions.
        if planned.iter().any(|field| field == "plan") && self.spec.plan.invoke != live.plan.invoke {
            not_previewed.push("plan.invoke".to_owned());
        }

        // Workspaces in other namespaces may read the outputs.
        let shared = |spec: &WorkspaceSpec| {
            BTreeSet::from_iter(spec.outputs.iter().flat_map(|outputs| outputs.share_with.clone()))
        };
        if inert.iter().any(|field| field == "outputs") && !shared(live).is_subset(&shared(&self.spec)) {
            inert.retain(|field| field != "outputs");
            not_previewed.push("outputs.shareWith".to_owned());
        }

        let (mut spec, proposed) = (to_json(live), to_json(&self.spec));
        for field in &planned {
            copy_field(&proposed, &mut spec, field);
        }
        match serde_json::from_value(spec) {
            Ok(spec) => ManifestEffect {
                spec,
                inert,
                not_previewed,
            },
            Err(_) => ManifestEffect {
                spec: live.clone(),
                inert,
                not_previewed: [planned, not_previewed].concat(),
            },
        }
    }
}

fn to_json(spec: &WorkspaceSpec) -> Json {
    serde_json::to_value(spec).unwrap_or_default()
}

/// Whether `field` is `parent`, or one of its members.
fn contains(parent: &str, field: &str) -> bool {
    field
        .strip_prefix(parent)
        .is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

fn compare(path: &str, first: &Json, second: &Json, fields: &mut Vec<String>) {
    match (first, second) {
        _ if first == second => {}
        (Json::Object(left), Json::Object(right)) if path.is_empty() || SPLIT.contains(&path) => {
            for name in BTreeSet::from_iter(left.keys().chain(right.keys())) {
                let member = format!("{path}.{name}");
                compare(
                    member.trim_start_matches('.'),
                    &first[name],
                    &second[name],
                    fields,
                );
            }
        }
        _ => fields.push(path.to_owned()),
    }
}

/// `field` is the name of the member that holds `value`, or its list.
fn find_references(field: &str, value: &Json, objects: &mut BTreeSet<String>) {
    let kind = match field {
        // The value of a variable is data.
        "value" => return,
        "secretRef" | "secretKeyRef" => Some("Secret"),
        "configMapRef" | "configMapKeyRef" => Some("ConfigMap"),
        "outputRef" => Some("Workspace"),
        "configRefs" => value["kind"].as_str().or(Some("ProviderConfig")),
        "variablesFrom" | "sourceRef" => value["kind"].as_str(),
        _ => None,
    };
    if let (Some(kind), Some(name)) = (kind, value["name"].as_str()) {
        objects.insert(format!("{kind}/{name}"));
    }

    match value {
        Json::String(name) if field == "serviceAccountName" => {
            objects.insert(format!("ServiceAccount/{name}"));
        }
        Json::Array(items) => items
            .iter()
            .for_each(|item| find_references(field, item, objects)),
        Json::Object(members) => members
            .iter()
            .for_each(|(name, member)| find_references(name, member, objects)),
        _ => {}
    }
}

/// Both specs have the field's parent, because [`compare`] has descended into it.
fn copy_field(from: &Json, to: &mut Json, field: &str) {
    let pointer = format!("/{}", field.replace('.', "/"));
    let (parent, name) = pointer.rsplit_once('/').unwrap_or_default();
    if let Some(Json::Object(members)) = to.pointer_mut(parent) {
        match from.pointer(&pointer) {
            Some(value) => members.insert(name.to_owned(), value.clone()),
            None => members.remove(name),
        };
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn spec(fields: Json) -> WorkspaceSpec {
        let mut spec = json!({"source": {"git": {"url": "https://git.test/a", "ref": {"tag": "v1"}}}});
        for (name, value) in fields.as_object().unwrap() {
            spec[name] = value.clone();
        }
        serde_json::from_value(spec).unwrap()
    }

    fn edit(base: &WorkspaceSpec, head: WorkspaceSpec) -> ProposedManifest {
        ProposedManifest {
            changed_fields: base.changed_fields(&head),
            spec: head,
            ..ProposedManifest::default()
        }
    }

    #[test]
    fn only_the_edits_that_can_be_planned_reach_the_spec() {
        let source = json!({"git": {"url": "https://git.test/a", "ref": {"tag": "v2"}}});
        let head = spec(json!({"source": source, "serviceAccountName": "admin", "interval": "1h"}));
        let variables = json!([{"name": "merged_meanwhile", "value": 1}]);
        let live = spec(json!({"variables": variables, "suspend": true}));

        let effect = edit(&spec(json!({})), head).effect_on(&live);

        let expected = spec(json!({"source": source, "variables": variables, "suspend": true}));
        assert_eq!(effect.spec, expected);
        assert_eq!(effect.inert, ["interval"]);
        assert_eq!(effect.not_previewed, ["serviceAccountName"]);
    }

    #[test]
    fn an_action_to_invoke_is_not_previewed() {
        let live = spec(json!({}));
        let head = spec(json!({"plan": {"invoke": ["action.lambda.flush"]}}));

        assert_eq!(edit(&live, head).effect_on(&live).not_previewed, ["plan.invoke"]);
    }

    #[test]
    fn only_an_edit_that_stops_sharing_outputs_is_not_previewed() {
        let private = spec(json!({}));
        let shared = spec(json!({"outputs": {"shareWith": ["apps"]}}));

        assert_eq!(
            edit(&private, shared.clone()).effect_on(&private).inert,
            ["outputs"]
        );
        assert_eq!(
            edit(&shared, private).effect_on(&shared).not_previewed,
            ["outputs.shareWith"]
        );
    }

    #[test]
    fn another_source_is_not_previewed_in_any_part() {
        let live = spec(json!({}));
        for source in [
            json!({"git": {"url": "https://git.test/b", "ref": {"tag": "v2"}}, "path": "b"}),
            json!({"inline": {"files": {"main.tf": ""}}}),
        ] {
            let manifest = edit(&live, spec(json!({"source": source})));

            let mut effect = manifest.effect_on(&live);

            effect.not_previewed.sort();
            assert_eq!(effect.spec, live);
            assert_eq!(effect.not_previewed, manifest.changed_fields);
        }
    }
}
