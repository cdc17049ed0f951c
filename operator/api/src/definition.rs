//! The CustomResourceDefinitions as YAML, as stored in `crds/` and printed by `ashlar crd`.
//!
//! This module adds the parts of the schema that the derive macros cannot express.

use kube::CustomResourceExt;
use serde::{Serialize, Serializer};
use serde_json::{Value as Json, json};

use crate::{
    ClusterProviderConfig, Notifier, Operation, Plan, PlanApproval, PlanPolicy, PlanRequest, ProviderConfig,
    PullRequest, Repository, Run, Workspace,
};

const PROPERTIES: &str = "/spec/versions/0/schema/openAPIV3Schema/properties";

/// Returns all CustomResourceDefinitions as a YAML stream.
pub fn crds() -> String {
    definitions()
        .map(|definition| format!("---\n{}", to_yaml(&definition)))
        .concat()
}

/// Formats a JSON document as YAML.
pub fn to_yaml(document: &Json) -> String {
    // Every JSON value has a YAML form.
    serde_saphyr::to_string(&NativeNumbers(document)).unwrap_or_default()
}

fn definitions() -> [Json; 12] {
    [
        workspace(),
        definition::<Plan>(),
        run(),
        definition::<PlanApproval>(),
        definition::<PlanPolicy>(),
        definition::<ProviderConfig>(),
        definition::<ClusterProviderConfig>(),
        definition::<Operation>(),
        definition::<Repository>(),
        definition::<PullRequest>(),
        definition::<Notifier>(),
        plan_request(),
    ]
}

fn definition<K: CustomResourceExt>() -> Json {
    let mut definition = serde_json::to_value(K::crd()).unwrap_or_default();
    normalize(&mut definition);
    definition
}

/// The Run CRD. It has no status subresource, so that the operator, its only writer, can create a Run with its status in
/// one request.
fn run() -> Json {
    let mut definition = definition::<Run>();
    definition["spec"]["versions"][0]["subresources"] = json!({});
    definition
}

/// The Workspace CRD, with a default status and with the rule that each variable has exactly one source.
fn workspace() -> Json {
    let mut definition = definition::<Workspace>();

    if let Some(Json::Object(status)) = definition.pointer_mut(&format!("{PROPERTIES}/status")) {
        // Without this default, kstatus, the library with which Flux waits for objects, reports a new object as reconciled.
        status.insert("default".to_owned(), json!({ "observedGeneration": -1 }));
    }

    if let Some(spec) = definition.pointer_mut(&format!("{PROPERTIES}/spec")) {
        require_variable_sources(spec);
    }
    definition
}

/// The PlanRequest CRD. It validates a proposed spec as the Workspace CRD does, but does not repeat its descriptions.
fn plan_request() -> Json {
    let mut definition = definition::<PlanRequest>();
    let pointer = format!("{PROPERTIES}/spec/properties/manifest/properties/spec");
    if let Some(spec) = definition.pointer_mut(&pointer) {
        require_variable_sources(spec);
        remove_descriptions(&mut spec["properties"]);
    }
    definition
}

fn remove_descriptions(schema: &mut Json) {
    if let Json::Object(map) = schema {
        map.retain(|key, value| key != "description" || !value.is_string());
        map.values_mut().for_each(remove_descriptions);
    }
}

fn require_variable_sources(spec: &mut Json) {
    for list in ["variables", "pullRequests/properties/variables"] {
        if let Some(Json::Object(variable)) = spec.pointer_mut(&format!("/properties/{list}/items")) {
            // This needs `oneOf` instead of a CEL rule, because CEL cannot access a field without a type, such as `value`.
            let alternatives = ["value", "hcl", "valueFrom"].map(|field| json!({ "required": [field] }));
            variable.insert("oneOf".to_owned(), json!(alternatives));
        }
    }
}

/// Joins the lines of each description. Also removes `nullable`, so that the API server treats a null field, such as
/// `approvedPlan: null`, as absent.
fn normalize(schema: &mut Json) {
    match schema {
        Json::Object(map) => {
            map.remove("nullable");
            if let Some(Json::String(text)) = map.get_mut("description") {
                *text = text.replace('\n', " ");
            }
            map.values_mut().for_each(normalize);
        }
        Json::Array(items) => items.iter_mut().for_each(normalize),
        _ => {}
    }
}

/// Serializes JSON numbers as numbers. With `arbitrary_precision`, `serde_json` passes them to other formats as maps.
struct NativeNumbers<'a>(&'a Json);

impl Serialize for NativeNumbers<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0 {
            Json::Object(map) => serializer.collect_map(map.iter().map(|(key, value)| (key, Self(value)))),
            Json::Array(items) => serializer.collect_seq(items.iter().map(Self)),
            Json::Number(number) => match number.as_i64() {
                Some(integer) => integer.serialize(serializer),
                None => number.as_f64().serialize(serializer),
            },
            other => other.serialize(serializer),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn yaml_reads_back_as_the_definition() {
        let (text, expected) = (crds(), definitions());
        assert_eq!(serde_saphyr::from_multiple::<Json>(&text).unwrap(), expected);
        // serde_json would read its private number encoding back, but no other parser would.
        assert!(!text.contains("$serde_json"));
        // `kubectl apply` copies each object into an annotation, which is limited to 256 KiB.
        assert!(
            expected
                .iter()
                .all(|definition| definition.to_string().len() < 200_000)
        );
    }

    /// kubectl and Helm parse YAML 1.1, in which these scalars are not strings.
    #[test]
    fn ambiguous_strings_are_quoted() {
        for text in [
            "y", "N", "yes", "No", "on", "OFF", "True", "null", "~", "", "010", "0x1f", "1_000", "1e3",
        ] {
            let yaml = serde_saphyr::to_string(&NativeNumbers(&json!({"key": text}))).unwrap();
            assert_eq!(yaml.replace('\'', "\""), format!("key: \"{text}\"\n"));
        }
    }

    #[test]
    fn every_field_is_documented_and_in_camel_case() {
        fn walk(schema: &Json, path: &str, missing: &mut Vec<String>) {
            for (name, field) in schema["properties"].as_object().into_iter().flatten() {
                let path = format!("{path}.{name}");
                assert!(!name.contains('_'), "{path}");
                // `kubectl explain` shows neither defaults nor the documentation of enum variants.
                let description = field["description"].as_str().unwrap_or_default();
                let variants = field["enum"].as_array().into_iter().flatten();
                let mut values = variants.chain([&field["default"]]).filter_map(Json::as_str);
                if description.is_empty() || !values.all(|value| description.contains(value)) {
                    missing.push(path.clone());
                }
                // The Workspace CRD describes these fields.
                if path == ".spec.manifest.spec" {
                    continue;
                }
                walk(field, &path, missing);
                walk(&field["items"], &path, missing);
            }
        }
        let mut missing = Vec::new();
        for definition in definitions() {
            let schema = &definition["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"];
            for part in ["spec", "status"] {
                walk(&schema[part], &format!(".{part}"), &mut missing);
            }
        }
        assert_eq!(missing, Vec::<String>::new());
    }

    #[test]
    fn the_rules_stand_in_the_schema() {
        let definition = workspace();
        let spec = &definition["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"]["properties"];
        assert_eq!(spec["variables"]["x-kubernetes-list-map-keys"], json!(["name"]));
        assert_eq!(spec["variables"]["items"]["oneOf"][1]["required"], json!(["hcl"]));
        assert_eq!(
            spec["variables"]["items"]["properties"]["value"]["x-kubernetes-preserve-unknown-fields"],
            json!(true)
        );
        assert_eq!(spec["variables"]["items"]["required"], json!(["name"]));
        assert_eq!(spec["interval"]["default"], json!("10m"));
        assert_eq!(
            spec["approval"]["properties"]["approvedPlan"]["pattern"],
            json!("^sha256:[0-9a-f]{64}$")
        );
        let sidecars = &spec["providers"]["properties"]["sidecars"];
        assert_eq!(sidecars["x-kubernetes-list-type"], json!("set"));
        assert_eq!(sidecars["maxItems"], json!(64));
        assert_eq!(sidecars["items"]["maxLength"], json!(255));
        assert!(sidecars["items"]["pattern"].is_string(), "{sidecars}");
        for part in ["source", "interval", "terraformWorkspace"] {
            assert!(spec[part]["x-kubernetes-validations"].is_array(), "{part}");
        }
    }
}
