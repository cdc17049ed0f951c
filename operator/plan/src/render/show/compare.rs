//! Compares the changes of two plans in the format of `terraform show -json`, without revealing sensitive values.
//!
//! `ashlar plan --compare` uses this to show whether Ashlar would do the same as Terraform. The format gives each value
//! with parallel trees, such as `after_unknown` and `after_sensitive`, in which `true` marks the unknown or sensitive
//! parts. A `ValueNode` descends through the value and those trees together.
//!
//! Throughout this module, an array of two items holds Terraform's item first, and Ashlar's second.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

use serde_json::{Map, Value as Json};

const MAX_VALUE_CHARS: usize = 200;
/// The minimum length of a sensitive string that is searched for in other values. A shorter one would match by chance.
const MIN_SECRET_BYTES: usize = 4;
const SENSITIVE: &str = "(sensitive value)";

/// One way in which two plans differ.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Difference {
    /// The address of a resource instance, an output or an action.
    pub subject: String,
    /// What differs, such as `actions` or `after.tags.Name`.
    pub path: String,
    /// A description of Terraform's result.
    pub terraform: String,
    /// A description of Ashlar's result.
    pub ashlar: String,
    /// Whether the values are equal, and only Ashlar treats them as sensitive.
    pub is_extra_masking: bool,
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{}: {}: Terraform has {}, Ashlar has {}",
            self.subject, self.path, self.terraform, self.ashlar
        )
    }
}

/// Compares the actions, values, moves, imports and action invocations of two plans. Objects that do not change are
/// ignored.
pub fn compare_plans(terraform: &Json, ashlar: &Json) -> Vec<Difference> {
    let secrets: BTreeSet<_> = [terraform, ashlar]
        .into_iter()
        .flat_map(sensitive_strings)
        .collect();
    let terraform = changes(terraform);
    let ashlar = changes(ashlar);
    let subjects: BTreeSet<_> = terraform.keys().chain(ashlar.keys()).collect();

    let mut differences = Vec::new();
    for subject in subjects {
        let mut comparison = Comparison {
            subject,
            secrets: &secrets,
            differences: &mut differences,
        };
        comparison.changes([terraform.get(subject), ashlar.get(subject)]);
    }
    differences
}

/// Compares two values that contain nothing sensitive.
pub fn compare_values(subject: &str, terraform: &Json, ashlar: &Json) -> Vec<Difference> {
    let mut differences = Vec::new();
    let mut comparison = Comparison {
        subject,
        secrets: &BTreeSet::new(),
        differences: &mut differences,
    };
    comparison.values(
        "",
        [ValueNode::plain(Some(terraform)), ValueNode::plain(Some(ashlar))],
    );
    differences
}

/// What a plan does to one subject.
struct SubjectChange<'a> {
    /// The actions, and any move or import. It contains nothing sensitive.
    summary: String,
    replace_attributes: BTreeSet<&'a str>,
    values: Vec<(&'static str, ValueNode<'a>)>,
}

fn elements(list: &Json) -> impl Iterator<Item = &Json> {
    list.as_array().into_iter().flatten()
}

/// The strings that are marked as sensitive in any resource. Providers copy such strings to attributes that are not
/// marked, so a value that contains one is hidden too.
fn sensitive_strings(plan: &Json) -> Vec<&str> {
    let mut nodes = Vec::new();
    for change in elements(&plan["resource_changes"]).map(|resource| &resource["change"]) {
        for (value, marks) in [("before", "before_sensitive"), ("after", "after_sensitive")] {
            nodes.push(ValueNode {
                sensitive: &change[marks],
                ..ValueNode::plain(change.get(value))
            });
        }
    }

    let mut results = Vec::new();
    while let Some(node) = nodes.pop() {
        if let Some(Json::String(text)) = node.value
            && node.is_sensitive()
            && text.len() >= MIN_SECRET_BYTES
        {
            results.push(text.as_str());
        }
        nodes.extend(node.steps().into_iter().map(|step| node.child(step)));
    }
    results
}

fn text(value: &Json) -> &str {
    value.as_str().unwrap_or_default()
}

/// The changes of objects and outputs, and the invocations of actions, by subject.
fn changes(plan: &Json) -> BTreeMap<String, SubjectChange<'_>> {
    let mut results = BTreeMap::new();
    for resource in elements(&plan["resource_changes"]) {
        let mut subject = text(&resource["address"]).to_owned();
        if let Some(key) = resource["deposed"].as_str() {
            subject += &format!(" (deposed {key})");
        }
        if let Some(change) = change(&resource["change"], resource["previous_address"].as_str()) {
            results.insert(subject, change);
        }
    }

    for (name, output) in plan["output_changes"].as_object().into_iter().flatten() {
        if let Some(change) = change(output, None) {
            results.insert(format!("output.{name}"), change);
        }
    }

    for invocation in elements(&plan["action_invocations"]) {
        let config = ValueNode {
            unknown: &invocation["config_unknown"],
            sensitive: &invocation["config_sensitive"],
            ..ValueNode::plain(invocation.get("config_values"))
        };
        let change = SubjectChange {
            summary: "invoke".to_owned(),
            replace_attributes: BTreeSet::new(),
            values: vec![("config", config)],
        };
        results.insert(invocation_subject(invocation), change);
    }
    results
}

/// The address of an action, with the trigger or the caller that distinguishes this invocation from others.
fn invocation_subject(invocation: &Json) -> String {
    let mut subject = text(&invocation["address"]).to_owned();

    let trigger = &invocation["lifecycle_action_trigger"];
    if trigger.is_object() {
        let event = text(&trigger["action_trigger_event"]);
        let resource = text(&trigger["triggering_resource_address"]);
        let block = &trigger["action_trigger_block_index"];
        let index = &trigger["actions_list_index"];
        subject += &format!(" ({event} of {resource}, trigger {block}, action {index})");
    }
    if let Some(key) = trigger["deposed"].as_str() {
        subject += &format!(" (deposed {key})");
    }
    if let Some(caller) = invocation["invoke_action_trigger"]["calling_resource_address"].as_str() {
        subject += &format!(" (for {caller})");
    }
    subject
}

/// Reads the change of an object or output. Returns `None` if it has no effect.
fn change<'a>(change: &'a Json, moved_from: Option<&str>) -> Option<SubjectChange<'a>> {
    let actions: Vec<&str> = elements(&change["actions"]).filter_map(Json::as_str).collect();
    let is_import = change["importing"].is_object();
    if actions == ["no-op"] && moved_from.is_none() && !is_import {
        return None;
    }

    let mut summary = actions.join(" and ");
    if let Some(address) = moved_from {
        summary += &format!(" after a move from {address}");
    }
    if is_import {
        summary += " after an import";
    }

    let before = ValueNode {
        value: change.get("before"),
        unknown: &Json::Null,
        sensitive: &change["before_sensitive"],
        opposite_sensitive: &change["after_sensitive"],
    };
    let after = ValueNode {
        value: change.get("after"),
        unknown: &change["after_unknown"],
        sensitive: &change["after_sensitive"],
        opposite_sensitive: &change["before_sensitive"],
    };
    let importing = ValueNode::plain(change.get("importing"));

    Some(SubjectChange {
        summary,
        // Only the first step of each path is used, because later ones can be map keys or set elements, which may be
        // sensitive.
        replace_attributes: elements(&change["replace_paths"])
            .filter_map(|path| path[0].as_str())
            .collect(),
        values: vec![("before", before), ("after", after), ("importing", importing)],
    })
}

/// A part of a value, with the corresponding parts of the trees that describe it.
#[derive(Clone, Copy)]
struct ValueNode<'a> {
    value: Option<&'a Json>,
    unknown: &'a Json,
    sensitive: &'a Json,
    /// The `sensitive` tree of the other side of the change: that of `before` for an `after` value, and vice versa.
    /// Both sides often have the same content, so a part that is sensitive on either side is hidden.
    opposite_sensitive: &'a Json,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Step<'a> {
    Key(&'a str),
    Index(usize),
}

impl Step<'_> {
    fn of(self, tree: &Json) -> Option<&Json> {
        match self {
            Self::Key(key) => tree.get(key),
            Self::Index(index) => tree.get(index),
        }
    }
}

impl<'a> ValueNode<'a> {
    /// A value that has no unknown or sensitive parts.
    fn plain(value: Option<&'a Json>) -> Self {
        Self {
            value,
            unknown: &Json::Null,
            sensitive: &Json::Null,
            opposite_sensitive: &Json::Null,
        }
    }

    fn is_sensitive(self) -> bool {
        self.sensitive == true
    }

    /// Whether a description must hide the value.
    fn is_masked(self) -> bool {
        self.is_sensitive() || self.opposite_sensitive == true
    }

    fn has_content(self) -> bool {
        self.unknown == true || self.value.is_some_and(|value| !value.is_null())
    }

    fn child(self, step: Step<'_>) -> Self {
        // `true` applies to everything below it.
        let descend = |tree: &'a Json| {
            if tree == true {
                tree
            } else {
                step.of(tree).unwrap_or(&Json::Null)
            }
        };
        Self {
            value: self.value.and_then(|value| step.of(value)),
            unknown: descend(self.unknown),
            sensitive: descend(self.sensitive),
            opposite_sensitive: descend(self.opposite_sensitive),
        }
    }

    /// The steps to the children of this value. A JSON object omits its unknown attributes, so their names are taken
    /// from the `unknown` tree.
    fn steps(self) -> Vec<Step<'a>> {
        match self.value {
            Some(Json::Array(list)) => (0..list.len()).map(Step::Index).collect(),
            Some(Json::Object(object)) => {
                let unknown = self.unknown.as_object().into_iter().flat_map(Map::keys);
                object.keys().chain(unknown).map(|key| Step::Key(key)).collect()
            }
            _ => Vec::new(),
        }
    }

    /// Describes the value. The elements of a collection are left out, because they can be sensitive.
    fn describe(self) -> String {
        match self.value {
            _ if self.unknown == true => "(known after apply)".to_owned(),
            None => "no value".to_owned(),
            Some(Json::Array(list)) => format!("a collection of length {}", list.len()),
            Some(Json::Object(_)) => "an object".to_owned(),
            Some(primitive) => primitive.to_string(),
        }
    }
}

/// Collects the differences of one subject.
struct Comparison<'a> {
    subject: &'a str,
    secrets: &'a BTreeSet<&'a str>,
    differences: &'a mut Vec<Difference>,
}

impl Comparison<'_> {
    fn changes(&mut self, changes: [Option<&SubjectChange<'_>>; 2]) {
        let [terraform, ashlar] = match changes {
            [Some(terraform), Some(ashlar)] if terraform.summary == ashlar.summary => [terraform, ashlar],
            _ => {
                let summaries =
                    changes.map(|change| change.map_or("no change", |change| &change.summary).to_owned());
                return self.report("actions", summaries);
            }
        };

        if terraform.replace_attributes != ashlar.replace_attributes {
            let list = |change: &SubjectChange<'_>| {
                format!("{:?}", change.replace_attributes.iter().collect::<Vec<_>>())
            };
            self.report(
                "attributes that force replacement",
                [list(terraform), list(ashlar)],
            );
        }
        for ((name, terraform), (_, ashlar)) in terraform.values.iter().zip(&ashlar.values) {
            self.values(name, [*terraform, *ashlar]);
        }
    }

    fn values(&mut self, path: &str, nodes: [ValueNode<'_>; 2]) {
        let [terraform, ashlar] = nodes;
        let is_masked = terraform.is_masked() || ashlar.is_masked();

        let descriptions = nodes.map(ValueNode::describe);
        if descriptions[0] != descriptions[1] {
            if is_masked || self.contains_secret(terraform) || self.contains_secret(ashlar) {
                return self.report(path, [SENSITIVE, "a different value"].map(str::to_owned));
            }
            return self.report(path, shorten(descriptions));
        }

        let steps: BTreeSet<_> = nodes.into_iter().flat_map(ValueNode::steps).collect();
        // The values are equal at this level. If they have no children, also compare their sensitivity.
        if steps.is_empty() && terraform.has_content() && terraform.is_sensitive() != ashlar.is_sensitive() {
            let describe = |node: ValueNode<'_>| {
                let text = if node.is_sensitive() {
                    SENSITIVE
                } else {
                    "the same value, not sensitive"
                };
                text.to_owned()
            };
            self.add(Difference {
                is_extra_masking: ashlar.is_sensitive(),
                ..self.difference(path, nodes.map(describe))
            });
        }

        for step in steps {
            let path = match step {
                // The keys of a sensitive map are sensitive too.
                _ if is_masked => path.to_owned(),
                Step::Key(key) if path.is_empty() => key.to_owned(),
                Step::Key(key) => format!("{path}.{key}"),
                Step::Index(index) => format!("{path}[{index}]"),
            };
            self.values(&path, nodes.map(|node| node.child(step)));
        }
    }

    fn contains_secret(&self, node: ValueNode<'_>) -> bool {
        let text = node.value.and_then(Json::as_str);
        text.is_some_and(|text| self.secrets.iter().any(|secret| text.contains(secret)))
    }

    fn report(&mut self, path: &str, descriptions: [String; 2]) {
        self.add(self.difference(path, descriptions));
    }

    fn difference(&self, path: &str, [terraform, ashlar]: [String; 2]) -> Difference {
        Difference {
            subject: self.subject.to_owned(),
            path: path.to_owned(),
            terraform,
            ashlar,
            is_extra_masking: false,
        }
    }

    /// Adds a difference, unless it repeats the previous one. That happens because all parts of a masked value are
    /// reported with the same path.
    fn add(&mut self, difference: Difference) {
        if self.differences.last() != Some(&difference) {
            self.differences.push(difference);
        }
    }
}

/// Cuts two long texts to the region in which they start to differ.
fn shorten(texts: [String; 2]) -> [String; 2] {
    let common = texts[0]
        .chars()
        .zip(texts[1].chars())
        .take_while(|(a, b)| a == b)
        .count();
    let skipped = common.saturating_sub(MAX_VALUE_CHARS / 2);

    texts.map(|text| {
        let mut rest = text.chars().skip(skipped);
        let shown: String = rest.by_ref().take(MAX_VALUE_CHARS).collect();
        let ellipsis = |is_cut| if is_cut { "…" } else { "" };
        format!(
            "{}{shown}{}",
            ellipsis(skipped > 0),
            ellipsis(rest.next().is_some())
        )
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[track_caller]
    fn check(terraform: Json, ashlar: Json, expected: &[&str]) {
        let [terraform, ashlar] = [terraform, ashlar].map(|mut change| {
            if change["actions"].is_null() {
                change["actions"] = json!(["update"]);
            }
            json!({"resource_changes": [{"address": "a.b", "change": change}]})
        });
        let results = Vec::from_iter(compare_plans(&terraform, &ashlar).iter().map(ToString::to_string));
        assert_eq!(results, expected);
    }

    #[test]
    fn actions_values_and_unknowns_are_compared() {
        check(
            json!({"actions": ["no-op"], "after": 1}),
            json!({"actions": ["no-op"], "after": 2}),
            &[],
        );
        check(
            json!({"actions": ["no-op"]}),
            json!({"actions": ["delete", "create"]}),
            &["a.b: actions: Terraform has no change, Ashlar has delete and create"],
        );
        check(
            json!({"after": {"l": ["x", null]}, "after_unknown": {"slot": true}}),
            json!({"after": {"l": ["x", "null"], "slot": []}}),
            &[
                r#"a.b: after.l[1]: Terraform has null, Ashlar has "null""#,
                "a.b: after.slot: Terraform has (known after apply), Ashlar has a collection of length 0",
            ],
        );
    }

    #[test]
    fn a_mark_in_either_plan_or_on_either_side_masks_keys_and_values() {
        let masked = "a.b: after.m: Terraform has (sensitive value), Ashlar has a different value";
        for marks in ["before_sensitive", "after_sensitive"] {
            let (marked, plain) = (
                json!({"after": {"m": {"key": "one"}}, marks: {"m": true}}),
                json!({"after": {"m": {"other": "two"}}}),
            );
            check(marked.clone(), plain.clone(), &[masked]);
            check(plain, marked, &[masked]);
        }
    }

    #[test]
    fn an_unmarked_copy_of_a_sensitive_string_is_masked() {
        let change = |output| json!({"after": {"input": "secret", "output": output}, "after_sensitive": {"input": true}});
        check(
            change("a secret"),
            change("other"),
            &["a.b: after.output: Terraform has (sensitive value), Ashlar has a different value"],
        );
    }

    #[test]
    fn a_missing_mark_is_a_difference() {
        check(
            json!({"after": {"l": ["x"]}, "after_sensitive": {"l": true}}),
            json!({"after": {"l": ["x"]}}),
            &["a.b: after.l: Terraform has (sensitive value), Ashlar has the same value, not sensitive"],
        );
    }

    #[test]
    fn a_no_op_is_a_change_only_with_a_move_or_an_import() {
        let no_op = json!({"actions": ["no-op"]});
        assert!(change(&no_op, None).is_none());
        assert!(change(&no_op, Some("a.old")).is_some());
        assert!(change(&json!({"actions": ["no-op"], "importing": {}}), None).is_some());
    }
}
