//! Parses YAML into a tree that retains line numbers.

use std::fmt;

use serde::{
    Deserialize, Deserializer,
    de::{MapAccess, SeqAccess, Visitor},
};
use serde_json::Value as Json;
use serde_saphyr::{Spanned, UserMessageFormatter};

/// A value and its line. A mapping entry has the line of its key.
pub struct Node {
    pub line: u64,
    pub content: Content,
}

pub enum Content {
    Scalar(Json),
    List(Vec<Node>),
    Map(Vec<(String, Node)>),
}

/// Parses every document of a file. Errors omit the source snippet, which could show a Secret.
pub fn parse(file: &str, text: &str) -> anyhow::Result<Vec<Node>> {
    // kubectl follows YAML 1.1, where 0644 is an octal number.
    let options = serde_saphyr::options! { legacy_octal_numbers: true, with_snippet: false };
    serde_saphyr::from_multiple_with_options(text, options).map_err(|error| {
        let line = error
            .location()
            .map(|location| format!(":{}", location.line()))
            .unwrap_or_default();
        let cause = match error {
            // The parser's message would quote the value.
            serde_saphyr::Error::NonFiniteFloat { .. } => {
                "a number is out of range; quote it to make it a string".to_owned()
            }
            error => error.render_with_formatter(&UserMessageFormatter),
        };
        anyhow::anyhow!("{file}{line}: invalid YAML: {cause}")
    })
}

impl Node {
    /// Follows a path of mapping keys. A null value counts as absent.
    pub fn get(&self, path: &[&str]) -> Option<&Node> {
        let node = path.iter().try_fold(self, |node, name| match &node.content {
            Content::Map(entries) => entries
                .iter()
                .find(|(key, _)| key == name)
                .map(|(_, value)| value),
            _ => None,
        });
        node.filter(|node| !node.is_null())
    }

    pub fn string(&self, path: &[&str]) -> Option<&str> {
        match &self.get(path)?.content {
            Content::Scalar(value) => value.as_str(),
            _ => None,
        }
    }

    pub fn is_null(&self) -> bool {
        matches!(self.content, Content::Scalar(Json::Null))
    }

    /// Whether a `name` field at any depth has this value.
    pub fn mentions(&self, name: &str) -> bool {
        match &self.content {
            Content::Scalar(_) => false,
            Content::List(items) => items.iter().any(|item| item.mentions(name)),
            Content::Map(entries) => {
                self.string(&["name"]) == Some(name) || entries.iter().any(|(_, value)| value.mentions(name))
            }
        }
    }

    pub fn to_json(&self) -> Json {
        match &self.content {
            Content::Scalar(value) => value.clone(),
            Content::List(items) => items.iter().map(Self::to_json).collect(),
            Content::Map(entries) => entries
                .iter()
                .map(|(key, value)| (key, value.to_json()))
                .collect(),
        }
    }
}

impl<'de> Deserialize<'de> for Node {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let spanned = Spanned::<Content>::deserialize(deserializer)?;
        Ok(Self {
            line: spanned.referenced.line(),
            content: spanned.value,
        })
    }
}

impl<'de> Deserialize<'de> for Content {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(ContentVisitor)
    }
}

struct ContentVisitor;

impl<'de> Visitor<'de> for ContentVisitor {
    type Value = Content;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a value that JSON can represent")
    }

    fn visit_unit<E>(self) -> Result<Content, E> {
        Ok(Content::Scalar(Json::Null))
    }

    fn visit_bool<E>(self, value: bool) -> Result<Content, E> {
        Ok(Content::Scalar(value.into()))
    }

    fn visit_i64<E>(self, value: i64) -> Result<Content, E> {
        Ok(Content::Scalar(value.into()))
    }

    fn visit_u64<E>(self, value: u64) -> Result<Content, E> {
        Ok(Content::Scalar(value.into()))
    }

    fn visit_f64<E>(self, value: f64) -> Result<Content, E> {
        Ok(Content::Scalar(value.into()))
    }

    fn visit_str<E>(self, value: &str) -> Result<Content, E> {
        Ok(Content::Scalar(value.into()))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut sequence: A) -> Result<Content, A::Error> {
        let mut items = Vec::new();
        while let Some(item) = sequence.next_element()? {
            items.push(item);
        }
        Ok(Content::List(items))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Content, A::Error> {
        let mut entries = Vec::new();
        while let Some((key, content)) = map.next_entry::<Spanned<String>, Content>()? {
            let line = key.referenced.line();
            entries.push((key.value, Node { line, content }));
        }
        Ok(Content::Map(entries))
    }
}
