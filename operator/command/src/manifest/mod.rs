//! Reads Kubernetes manifests from YAML files, and validates them without a cluster.

pub mod schema;
pub mod yaml;

use std::{
    fmt::Display,
    io::Read,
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
pub struct Document {
    file: String,
    pub kind: String,
    pub name: String,
    pub node: Node,
}

impl Document {
    pub fn namespace(&self) -> Option<&str> {
        self.node
            .string(&["metadata", "namespace"])
            .filter(|namespace| !namespace.is_empty())
    }

    /// Validates and decodes the object. If that fails, it adds to `errors` and returns `None`.
    pub fn decode<T: DeserializeOwned>(&self, schema: &Json, errors: &mut Vec<String>) -> Option<T> {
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
pub fn read(paths: &[PathBuf], wanted: Filter) -> anyhow::Result<Vec<Document>> {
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
pub fn read_file(path: &Path) -> anyhow::Result<(String, String)> {
    let (file, bytes) = if path == Path::new("-") {
        let mut bytes = Vec::new();
        let result = std::io::stdin().read_to_end(&mut bytes);
        ("<stdin>".to_owned(), result.map(|_| bytes))
    } else {
        (path.display().to_string(), std::fs::read(path))
    };
    let text = bytes.map_err(anyhow::Error::from).and_then(decode_text);
    let text = text.with_context(|| format!("Failed to read file {file}"))?;
    Ok((file, text))
}

/// Accepts a byte order mark, as kubectl does. In Windows PowerShell, `>` writes UTF-16.
fn decode_text(bytes: Vec<u8>) -> anyhow::Result<String> {
    let utf16 = |rest: &[u8], unit: fn([u8; 2]) -> u16| {
        let (pairs, odd) = rest.as_chunks();
        anyhow::ensure!(odd.is_empty(), "it ends in the middle of a UTF-16 character");
        Ok(String::from_utf16(&Vec::from_iter(
            pairs.iter().copied().map(unit),
        ))?)
    };

    match bytes.as_slice() {
        [0xFF, 0xFE, rest @ ..] => utf16(rest, u16::from_le_bytes),
        [0xFE, 0xFF, rest @ ..] => utf16(rest, u16::from_be_bytes),
        [0xEF, 0xBB, 0xBF, rest @ ..] => Ok(std::str::from_utf8(rest)?.to_owned()),
        _ => Ok(String::from_utf8(bytes)?),
    }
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
pub fn violations(object: &Json, schema: &Json) -> Vec<String> {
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

pub fn bullets(items: impl IntoIterator<Item = impl Display>) -> String {
    items.into_iter().map(|item| format!("\n  - {item}")).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_byte_order_mark_selects_the_encoding() {
        for bytes in [
            &b"a: \xc3\xa9"[..],
            b"\xef\xbb\xbfa: \xc3\xa9",
            b"\xff\xfea\0:\0 \0\xe9\0",
            b"\xfe\xff\0a\0:\0 \0\xe9",
        ] {
            assert_eq!(decode_text(bytes.to_vec()).unwrap(), "a: é");
        }
        assert!(decode_text(b"\xff\xfea".to_vec()).is_err());
    }

    #[test]
    fn violations_have_no_location() {
        let schema = json!({"type": "object", "properties": {"mode": {"type": "string", "enum": ["a"]}}});
        assert_eq!(
            violations(&json!({"mode": "b"}), &schema),
            ["mode: expected one of a"]
        );
    }
}
