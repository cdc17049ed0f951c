//! The common tree for a CLI configuration in HCL 1 or JSON.
//!
//! Objects preserve order and duplicate keys, because installation methods are ordered and blocks can repeat.

use std::fmt;

use serde::{
    Deserialize, Deserializer,
    de::{MapAccess, SeqAccess, Visitor},
};

#[derive(Clone, PartialEq)]
pub(crate) enum Node {
    Null,
    Bool(bool),
    /// A string, or the text of a number.
    Text(String),
    List(Vec<Node>),
    Object(Vec<(String, Node)>),
}

/// Omits the content, which may include tokens.
impl fmt::Debug for Node {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Node(..)")
    }
}

impl Node {
    /// All values of a key, with lists flattened. JSON represents repeated blocks as a list.
    pub(crate) fn get_all<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a Node> {
        self.entries()
            .filter(move |(key, _)| *key == name)
            .flat_map(|(_, node)| node.flatten_lists())
    }

    /// The entries of an object, or of all objects in a list.
    pub(crate) fn entries(&self) -> Box<dyn Iterator<Item = (&str, &Node)> + '_> {
        match self {
            Self::Object(entries) => Box::new(entries.iter().map(|(name, node)| (&**name, node))),
            Self::List(nodes) => Box::new(nodes.iter().flat_map(Node::entries)),
            _ => Box::new(std::iter::empty()),
        }
    }

    /// The elements of nested lists, or the node itself if it is not a list.
    pub(crate) fn flatten_lists(&self) -> Box<dyn Iterator<Item = &Node> + '_> {
        match self {
            Self::List(nodes) => Box::new(nodes.iter().flat_map(Node::flatten_lists)),
            node => Box::new(std::iter::once(node)),
        }
    }

    pub(crate) fn as_text(&self) -> Option<&str> {
        match self {
            Self::Text(text) => Some(text),
            _ => None,
        }
    }
}

impl<'de> Deserialize<'de> for Node {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(NodeVisitor)
    }
}

struct NodeVisitor;

impl<'de> Visitor<'de> for NodeVisitor {
    type Value = Node;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a CLI configuration")
    }

    fn visit_unit<E>(self) -> Result<Node, E> {
        Ok(Node::Null)
    }

    fn visit_bool<E>(self, value: bool) -> Result<Node, E> {
        Ok(Node::Bool(value))
    }

    fn visit_i64<E>(self, value: i64) -> Result<Node, E> {
        Ok(Node::Text(value.to_string()))
    }

    fn visit_u64<E>(self, value: u64) -> Result<Node, E> {
        Ok(Node::Text(value.to_string()))
    }

    fn visit_f64<E>(self, value: f64) -> Result<Node, E> {
        Ok(Node::Text(value.to_string()))
    }

    fn visit_str<E>(self, value: &str) -> Result<Node, E> {
        Ok(Node::Text(value.to_owned()))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Node, A::Error> {
        let mut values = Vec::new();
        while let Some(item) = items.next_element()? {
            values.push(item);
        }
        Ok(Node::List(values))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut entries: A) -> Result<Node, A::Error> {
        let mut values = Vec::new();
        while let Some(entry) = entries.next_entry()? {
            values.push(entry);
        }
        Ok(Node::Object(values))
    }
}
