//! Validates a manifest against its OpenAPI schema. Errors name the line and field, but never a value.
//!
//! CEL rules are not evaluated. The rules that select between alternative fields are repeated here, because a
//! manifest that violates them has no defined plan.

use std::{cell::RefCell, collections::BTreeMap, rc::Rc};

use k8s_openapi::ByteString;
use kube::{CustomResourceExt, api::ObjectMeta};
use regex::Regex;
use schemars::{JsonSchema, generate::SchemaSettings};
use serde::Deserialize;
use serde_json::{Map, Value as Json, json};

use super::yaml::{Content, Node};

/// Groups of mutually exclusive fields.
const ALTERNATIVES: [(&[&str], Choice); 5] = [
    (
        &["inline", "configMapRef", "sourceRef", "git", "oci"],
        Choice::Required,
    ),
    (&["value", "hcl", "valueFrom"], Choice::Required),
    (
        &["secretKeyRef", "configMapKeyRef", "outputRef"],
        Choice::Required,
    ),
    (&["branch", "tag", "semver", "commit", "digest"], Choice::Optional),
    (&["targets", "exclude"], Choice::Optional),
];

/// Whether one field of a group must be set.
#[derive(Clone, Copy)]
enum Choice {
    Required,
    Optional,
}

/// Returns the schema of a built-in Kubernetes type.
pub fn builtin<T: JsonSchema>() -> Json {
    let settings = SchemaSettings::draft2020_12().with(|settings| settings.inline_subschemas = true);
    settings.into_generator().into_root_schema_for::<T>().to_value()
}

/// Returns the schema of a custom resource without its status.
pub fn custom<K: CustomResourceExt>() -> Json {
    let crd = json!(K::crd());
    let version = &crd["spec"]["versions"][0];
    json!({
        "type": "object",
        "required": ["spec"],
        "properties": {
            "apiVersion": { "type": "string", "enum": [K::api_resource().api_version] },
            "kind": { "type": "string" },
            "metadata": builtin::<ObjectMeta>(),
            "spec": version["schema"]["openAPIV3Schema"]["properties"]["spec"],
        },
    })
}

/// Collects the schema violations of one document.
pub struct Validator<'a> {
    /// Without a file, errors have no location.
    pub file: Option<&'a str>,
    pub errors: Vec<String>,
}

impl Validator<'_> {
    /// Validates a node and converts it to JSON. Like the API server, this drops fields that are null.
    pub fn convert(&mut self, node: &Node, schema: &Json, path: &str) -> Json {
        match (schema["type"].as_str(), &node.content) {
            (Some("object"), Content::Map(entries)) => {
                self.check_presence(node, schema, path);
                return self.object(entries, schema, path);
            }
            (Some("array"), Content::List(items)) => return self.array(node, items, schema, path),
            (Some("string"), Content::Scalar(Json::String(text))) if schema["format"] == "byte" => {
                // The API server accepts line breaks in base64.
                let value = Json::from(text.replace(['\r', '\n'], ""));
                if ByteString::deserialize(&value).is_err() {
                    self.report(node, path, "the value must be base64-encoded");
                }
                return value;
            }
            (Some("string"), Content::Scalar(Json::String(text))) => {
                let length = text.chars().count() as i64;
                let bounds = [&schema["minLength"], &schema["maxLength"]];
                self.check_range(node, path, "length", length, bounds);
                if let Some(problem) = string_problem(text, schema) {
                    self.report(node, path, &problem);
                }
            }
            (Some("integer"), Content::Scalar(value)) if value.is_i64() => {
                let value = value.as_i64().unwrap_or_default();
                let bounds = [&schema["minimum"], &schema["maximum"]];
                self.check_range(node, path, "value", value, bounds);
            }
            (None, _) | (Some("boolean"), Content::Scalar(Json::Bool(_))) => {}
            (Some("string"), Content::Scalar(_)) => {
                self.report(node, path, "expected a string; put the value in quotes")
            }
            (Some(expected), _) => self.report(node, path, &format!("expected a value of type {expected}")),
        }
        node.to_json()
    }

    fn object(&mut self, entries: &[(String, Node)], schema: &Json, path: &str) -> Json {
        let mut object = Map::new();
        for (key, value) in entries {
            let path = format!("{path}.{}", key.escape_debug());
            let field = match schema["properties"].as_object() {
                None => &schema["additionalProperties"],
                Some(fields) if !fields.contains_key(key) => {
                    let names: Vec<_> = fields.keys().map(String::as_str).collect();
                    let problem = format!("unknown field; expected one of {}", names.join(", "));
                    self.report(value, &path, &problem);
                    continue;
                }
                Some(_) if value.is_null() => continue,
                Some(fields) => &fields[key],
            };
            object.insert(key.clone(), self.convert(value, field, &path));
        }
        object.into()
    }

    fn array(&mut self, node: &Node, items: &[Node], schema: &Json, path: &str) -> Json {
        let bounds = [&schema["minItems"], &schema["maxItems"]];
        self.check_range(node, path, "length", items.len() as i64, bounds);

        let key = schema["x-kubernetes-list-map-keys"][0].as_str();
        let mut seen = std::collections::BTreeSet::new();
        let mut converted = Vec::new();
        for (index, item) in items.iter().enumerate() {
            let path = format!("{path}[{index}]");
            if let Some(key) = key
                && let Some(name) = item.string(&[key])
                && !seen.insert(name.to_owned())
            {
                self.report(item, &path, &format!("an earlier entry has the same {key}"));
            }
            converted.push(self.convert(item, &schema["items"], &path));
        }
        converted.into()
    }

    fn check_presence(&mut self, node: &Node, schema: &Json, path: &str) {
        for name in strings(&schema["required"]) {
            if node.get(&[name]).is_none() {
                self.report(node, &format!("{path}.{name}"), "required field is missing");
            }
        }

        for (group, choice) in ALTERNATIVES {
            let mut names = group.to_vec();
            names.retain(|name| schema["properties"].get(name).is_some());
            if names.len() < 2 {
                continue;
            }

            let values = names.iter().filter_map(|name| node.get(&[name]));
            // For a required choice, `value: []` is a value. For an optional one, `targets: []` is the same as no field.
            let (is_valid, quantity) = match choice {
                Choice::Required => (values.count() == 1, "exactly"),
                Choice::Optional => (
                    values.filter(|value| value.to_json() != json!([])).count() <= 1,
                    "at most",
                ),
            };
            if !is_valid {
                self.report(node, path, &format!("set {quantity} one of {}", names.join(", ")));
            }
        }
    }

    fn check_range(&mut self, node: &Node, path: &str, measure: &str, actual: i64, [min, max]: [&Json; 2]) {
        if let Some(min) = min.as_f64().filter(|min| *min > actual as f64) {
            self.report(node, path, &format!("{measure} must be at least {min}"));
        }
        if let Some(max) = max.as_f64().filter(|max| *max < actual as f64) {
            self.report(node, path, &format!("{measure} must be at most {max}"));
        }
    }

    fn report(&mut self, node: &Node, path: &str, problem: &str) {
        let path = path.trim_start_matches('.');
        self.errors.push(match self.file {
            Some(file) => format!("{file}:{}: {path}: {problem}", node.line),
            None => format!("{path}: {problem}"),
        });
    }
}

fn string_problem(text: &str, schema: &Json) -> Option<String> {
    let allowed = strings(&schema["enum"]);
    if !allowed.is_empty() && !allowed.contains(&text) {
        return Some(format!("expected one of {}", allowed.join(", ")));
    }

    let pattern = compile(schema["pattern"].as_str()?)?;
    (!pattern.is_match(text)).then(|| format!("the value must match {pattern}"))
}

/// Compiles a pattern, and caches the result. A pattern with Unicode classes takes milliseconds to compile, and one such
/// pattern applies to the name of every variable.
fn compile(pattern: &str) -> Option<Rc<Regex>> {
    thread_local! {
        static COMPILED: RefCell<BTreeMap<String, Option<Rc<Regex>>>> = const { RefCell::new(BTreeMap::new()) };
    }
    COMPILED.with_borrow_mut(|compiled| {
        let entry = compiled.entry(pattern.to_owned());
        entry
            .or_insert_with(|| Regex::new(pattern).ok().map(Rc::new))
            .clone()
    })
}

fn strings(list: &Json) -> Vec<&str> {
    list.as_array()
        .into_iter()
        .flatten()
        .filter_map(Json::as_str)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::{Rc, compile};

    #[test]
    fn each_pattern_is_compiled_once() {
        let [first, other, again] = ["^a$", "^b$", "^a$"].map(|pattern| compile(pattern).unwrap());
        assert!(Rc::ptr_eq(&first, &again));
        assert!(other.is_match("b"));
    }
}
