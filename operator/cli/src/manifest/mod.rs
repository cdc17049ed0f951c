//! Reads Kubernetes manifests from YAML files, and validates them without a cluster.

pub(crate) mod schema;
mod yaml;

use std::{
    fmt::Display,
    path::{Path, PathBuf},
};

use anyhow::{Context, bail};
use serde::de::DeserializeOwned;
use serde_json::Value as Json;

use self::{
    schema::Validator,
    yaml::{Content, Node},
};

/// Selects objects by their `apiVersion` and `kind`.
type Filter = fn(&str, &str) -> bool;

/// An object that has not been validated yet.
pub(crate) struct Document {
    file: String,
    pub(crate) kind: String,
    pub(crate) name: String,
    pub(crate) node: Node,
}

impl Document {
    pub(crate) fn namespace(&self) -> Option<&str> {
        self.node
            .string(&["metadata", "namespace"])
            .filter(|namespace| !namespace.is_empty())
    }

    /// Validates and decodes the object. If that fails, it adds to `errors` and returns `None`.
    pub(crate) fn decode<T: DeserializeOwned>(&self, schema: &Json, errors: &mut Vec<String>) -> Option<T> {
        let mut validator = Validator {
            file: Some(&self.file),
            errors: Vec::new(),
        };
        let json = validator.convert(&self.node, schema, "");
        if !validator.errors.is_empty() {
            errors.extend(validator.errors);
            return None;
        }

        // An error of serde can quote a value. That is safe here, because a Secret's data has already passed validation.
        match serde_json::from_value(json) {
            Ok(object) => Some(object),
            Err(error) => {
                errors.push(format!("{}:{}: {error}", self.file, self.node.line));
                None
            }
        }
    }
}

/// Returns the selected objects in these files. The path `-` is standard input.
pub(crate) fn read(paths: &[PathBuf], wanted: Filter) -> anyhow::Result<Vec<Document>> {
    let mut documents = Vec::new();
    for path in paths {
        let (file, text) = read_file(path)?;
        for node in yaml::parse(&file, &text)? {
            collect(&file, node, wanted, &mut documents)?;
        }
    }
    Ok(documents)
}

/// Returns the name to use in messages, and the content. The path `-` is standard input.
pub(crate) fn read_file(path: &Path) -> anyhow::Result<(String, String)> {
    let (file, text) = if path == Path::new("-") {
        ("<stdin>".to_owned(), std::io::read_to_string(std::io::stdin()))
    } else {
        (path.display().to_string(), std::fs::read_to_string(path))
    };
    let text = text.with_context(|| format!("Failed to read file {file}"))?;
    Ok((file, text))
}

/// Adds a document, or the items of a list, to `documents`. Other kinds are skipped.
fn collect(file: &str, mut node: Node, wanted: Filter, documents: &mut Vec<Document>) -> anyhow::Result<()> {
    if node.is_null() {
        return Ok(());
    }
    let line = node.line;
    let (Some(version), Some(kind)) = (node.string(&["apiVersion"]), node.string(&["kind"])) else {
        bail!("{file}:{line}: expected a Kubernetes object with apiVersion and kind.");
    };

    let is_relevant = wanted(version, kind);
    let kind = kind.to_owned();
    if is_relevant {
        let name = node
            .string(&["metadata", "name"])
            .with_context(|| format!("{file}:{line}: the {kind} requires a string in metadata.name."))?
            .to_owned();
        if let Content::Map(entries) = &mut node.content {
            entries.retain(|(key, _)| key != "status");
        }
        documents.push(Document {
            file: file.to_owned(),
            kind,
            name,
            node,
        });
    } else if kind.ends_with("List")
        && let Content::Map(entries) = node.content
        && let Some((_, items)) = entries.into_iter().find(|(key, _)| key == "items")
        && let Content::List(items) = items.content
    {
        for item in items {
            collect(file, item, wanted, documents)?;
        }
    }
    Ok(())
}

/// Returns the schema violations of an object that does not come from a file.
pub(crate) fn violations(object: &Json, schema: &Json) -> Vec<String> {
    fn node(value: &Json) -> Node {
        let content = match value {
            Json::Array(items) => Content::List(items.iter().map(node).collect()),
            Json::Object(entries) => Content::Map(
                entries
                    .iter()
                    .map(|(key, value)| (key.clone(), node(value)))
                    .collect(),
            ),
            scalar => Content::Scalar(scalar.clone()),
        };
        Node { line: 0, content }
    }

    let mut validator = Validator {
        file: None,
        errors: Vec::new(),
    };
    validator.convert(&node(object), schema, "");
    validator.errors
}

pub(crate) fn bullets(items: impl IntoIterator<Item = impl Display>) -> String {
    items.into_iter().map(|item| format!("\n  - {item}")).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn violations_have_no_location() {
        let schema = json!({"type": "object", "properties": {"mode": {"type": "string", "enum": ["a"]}}});
        assert_eq!(
            violations(&json!({"mode": "b"}), &schema),
            ["mode: expected one of a"]
        );
    }
}
