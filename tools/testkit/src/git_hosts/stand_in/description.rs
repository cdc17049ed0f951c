//! Checks API requests against the description of a host's operations.
//!
//! The check is stricter than OpenAPI: an undeclared parameter or field is a violation, because the host would ignore it.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result};
use serde_json::{Map, Value, json};

use super::gitlab;
use crate::http::Request;

/// The operations that a host's API accepts.
#[derive(Clone, Debug)]
pub struct Description(Vec<Operation>);

#[derive(Clone, Debug, Default)]
pub(super) struct Operation {
    pub(super) method: String,
    /// The path, with the names of its parameters in braces.
    pub(super) template: String,
    /// The path parameter that may contain slashes.
    pub(super) multi_segment: Option<String>,
    /// The schemas of the path parameters. A parameter without one accepts any segment.
    pub(super) path: Map<String, Value>,
    /// The schemas of the query parameters.
    pub(super) query: Map<String, Value>,
    /// The schema of the JSON body, or null if the operation has none.
    pub(super) body: Value,
    /// Names that must be in the query or in the body.
    pub(super) required: Vec<String>,
}

impl Description {
    /// Reads GitHub's published OpenAPI description from `file`, the tool `ASHLAR_GITHUB_OPENAPI`.
    pub fn github(file: &Path) -> Result<Self> {
        let text = fs::read(file).with_context(|| format!("cannot read {}", file.display()))?;
        Ok(Self::from_openapi(&serde_json::from_slice(&text)?))
    }

    /// A table that follows GitLab's documentation. No package provides its OpenAPI description.
    pub fn gitlab() -> Self {
        Self(gitlab::operations())
    }

    /// The document must not contain references.
    fn from_openapi(document: &Value) -> Self {
        let mut operations = Vec::new();
        for (template, methods) in entries(&document["paths"]) {
            for (method, described) in entries(methods) {
                let mut operation = Operation {
                    method: method.to_uppercase(),
                    template: template.clone(),
                    body: described["requestBody"]["content"]["application/json"]["schema"].clone(),
                    ..Operation::default()
                };
                for parameter in elements(&described["parameters"]) {
                    operation.declare(parameter);
                }
                operations.push(operation);
            }
        }
        Self(operations)
    }

    /// Returns the ways in which a request with these path segments differs from the description.
    pub(super) fn check(&self, request: &Request, path: &[&str]) -> Vec<String> {
        let candidates = self
            .0
            .iter()
            .filter(|operation| operation.method == request.method);
        let best = candidates
            .filter_map(|operation| Some((operation, operation.bind(path)?)))
            .max_by_key(|(operation, bindings)| operation.template.matches('/').count() - bindings.len());
        match best {
            Some((operation, bindings)) => operation.check(request, &bindings),
            None => vec!["the description has no such operation".to_owned()],
        }
    }
}

impl Operation {
    fn declare(&mut self, parameter: &Value) {
        let name = parameter["name"].as_str().unwrap_or_default().to_owned();
        let schema = parameter["schema"].clone();
        if parameter["x-multi-segment"] == true {
            self.multi_segment = Some(name.clone());
        }
        if parameter["in"] == "path" {
            self.path.insert(name, schema);
        } else if parameter["in"] == "query" {
            if parameter["required"] == true {
                self.required.push(name.clone());
            }
            self.query.insert(name, schema);
        }
    }

    /// The names and values of the path parameters, if the path matches the template.
    fn bind(&self, mut path: &[&str]) -> Option<Vec<(String, String)>> {
        let parts: Vec<&str> = self.template.split('/').skip(1).collect();
        let surplus = path.len().checked_sub(parts.len())?;
        let mut bindings = Vec::new();
        for part in parts {
            let name = part.strip_prefix('{').and_then(|part| part.strip_suffix('}'));
            let is_multi_segment = name.is_some() && name == self.multi_segment.as_deref();
            let (segments, rest) = path.split_at_checked(if is_multi_segment { surplus + 1 } else { 1 })?;
            let value = segments.join("/");
            match name {
                Some(name) if !value.is_empty() => bindings.push((name.to_owned(), value)),
                None if value == part => {}
                _ => return None,
            }
            path = rest;
        }
        path.is_empty().then_some(bindings)
    }

    fn check(&self, request: &Request, bindings: &[(String, String)]) -> Vec<String> {
        let mut problems = Vec::new();
        for (name, text) in bindings {
            if let Some(schema) = self.path.get(name) {
                check_value(name, &convert(text, schema), schema, &mut problems);
            }
        }
        for (name, text) in request.query() {
            match self.query.get(&name) {
                Some(schema) => check_value(&name, &convert(&text, schema), schema, &mut problems),
                None => problems.push(format!("the query parameter {name} is not declared")),
            }
        }
        let body = if request.body.is_empty() {
            json!({})
        } else {
            request.json()
        };
        if !self.body.is_null() {
            check_value("body", &body, &self.body, &mut problems);
        } else if !request.body.is_empty() {
            problems.push("the operation has no body".to_owned());
        }
        let content_type = request.header("content-type").unwrap_or_default();
        if !request.body.is_empty() && !content_type.starts_with("application/json") {
            problems.push(format!(
                "the content type {content_type:?} is not application/json"
            ));
        }
        for name in &self.required {
            if request.parameter(name).is_none() && body[name].is_null() {
                problems.push(format!("{name} is required"));
            }
        }
        problems
    }
}

/// Interprets the text of a path or query parameter as the type that its schema declares.
fn convert(text: &str, schema: &Value) -> Value {
    match schema["type"].as_str() {
        Some("integer" | "number" | "boolean") => serde_json::from_str(text).unwrap_or_else(|_| json!(text)),
        _ => json!(text),
    }
}

/// Supports the keywords that the operations use: `type`, `nullable`, `enum`, `properties`, `required` and `items`.
fn check_value(name: &str, value: &Value, schema: &Value, problems: &mut Vec<String>) {
    if value.is_null() && schema["nullable"] == true {
        return;
    }
    let kind = schema["type"].as_str().unwrap_or_default();
    let has_type = match kind {
        "string" => value.is_string(),
        "integer" => value.is_i64(),
        "number" => value.is_number(),
        "boolean" => value.is_boolean(),
        "array" => value.is_array(),
        "object" => value.is_object(),
        _ => true,
    };
    if !has_type {
        problems.push(format!("{name} must have the type {kind}"));
        return;
    }
    if schema["enum"]
        .as_array()
        .is_some_and(|allowed| !allowed.contains(value))
    {
        problems.push(format!("{name} must be one of {}", schema["enum"]));
    }
    for field in elements(&schema["required"]).filter_map(Value::as_str) {
        if value.get(field).is_none() {
            problems.push(format!("{name}.{field} is required"));
        }
    }
    for (field, value) in entries(value) {
        match schema["properties"].get(field) {
            Some(schema) => check_value(&format!("{name}.{field}"), value, schema, problems),
            None => problems.push(format!("{name}.{field} is not declared")),
        }
    }
    for (index, value) in elements(value).enumerate() {
        check_value(&format!("{name}[{index}]"), value, &schema["items"], problems);
    }
}

fn entries(object: &Value) -> impl Iterator<Item = (&String, &Value)> {
    object.as_object().into_iter().flatten()
}

fn elements(array: &Value) -> impl Iterator<Item = &Value> {
    array.as_array().into_iter().flatten()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(description: &Description, request: &Request) -> String {
        let path: Vec<&str> = request.path().split('/').skip(1).collect();
        description.check(request, &path).join("; ")
    }

    #[test]
    fn each_difference_from_an_openapi_document_is_reported() {
        let schema = json!({"type": "object", "required": ["state"], "properties": {
            "state": {"type": "string", "enum": ["on"]},
            "note": {"type": "string", "nullable": true},
            "ids": {"type": "array", "items": {"type": "integer"}},
        }});
        let description = Description::from_openapi(&json!({"paths": {"/a/{id}/{ref}/b": {"post": {
            "parameters": [
                {"name": "id", "in": "path", "schema": {"type": "integer"}},
                {"name": "ref", "in": "path", "schema": {"type": "string"}, "x-multi-segment": true},
                {"name": "page", "in": "query", "schema": {"type": "integer"}},
            ],
            "requestBody": {"content": {"application/json": {"schema": schema}}},
        }}}}));
        let valid = || json!({"state": "on", "note": null, "ids": [1]});
        for (target, body, expected) in [
            ("/a/1/heads/x/b?page=2", valid(), ""),
            ("/a/1/b", valid(), "the description has no such operation"),
            ("/a/one/x/b", valid(), "id must have the type integer"),
            ("/a/1/x/b?page=last", valid(), "page must have the type integer"),
            (
                "/a/1/x/b?limit=1",
                valid(),
                "the query parameter limit is not declared",
            ),
            ("/a/1/x/b", json!({}), "body.state is required"),
            (
                "/a/1/x/b",
                json!({"state": null}),
                "body.state must have the type string",
            ),
            (
                "/a/1/x/b",
                json!({"state": "off"}),
                "body.state must be one of [\"on\"]",
            ),
            (
                "/a/1/x/b",
                json!({"state": "on", "x": 1}),
                "body.x is not declared",
            ),
            (
                "/a/1/x/b",
                json!({"state": "on", "ids": ["1"]}),
                "body.ids[0] must have the type integer",
            ),
        ] {
            assert_eq!(
                check(&description, &Request::new("POST", target).with_json(&body)),
                expected
            );
        }
    }

    #[test]
    fn gitlab_accepts_a_field_in_the_query_or_the_body() {
        let post = |query: &str| Request::new("POST", &format!("/projects/1/statuses/abc{query}"));
        let description = Description::gitlab();
        assert_eq!(check(&description, &post("?state=failed")), "");
        assert_eq!(
            check(&description, &post("").with_json(&json!({"state": "failed"}))),
            ""
        );
        assert_eq!(check(&description, &post("")), "state is required");
        assert!(check(&description, &post("?state=failure")).starts_with("state must be one of"));
    }
}
