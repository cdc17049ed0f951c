//! The addresses of collections, objects and subresources.

use std::fmt;

use serde_json::Value;

use super::resources;

/// The part of a URL's path that follows the API version.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ApiPath {
    /// The plural name, such as `secrets`.
    pub resource: String,
    /// Absent for a cluster-scoped resource, and for a collection across all namespaces.
    pub namespace: Option<String>,
    /// Absent for a collection.
    pub name: Option<String>,
    /// For example, `status` or `log`.
    pub subresource: Option<String>,
}

impl ApiPath {
    /// Parses `[namespaces/NAMESPACE/]RESOURCE[/NAME[/SUBRESOURCE]]`.
    pub(super) fn parse(text: &str) -> Self {
        let segments: Vec<&str> = text.split('/').collect();
        let (namespace, rest) = match segments.as_slice() {
            ["namespaces", _] | ["namespaces", _, "status" | "finalize"] => (None, segments.as_slice()),
            ["namespaces", namespace, rest @ ..] => (Some(*namespace), rest),
            all => (None, all),
        };

        let segment = |index: usize| rest.get(index).map(|&text| text.to_owned());
        Self {
            resource: segment(0).unwrap_or_default(),
            namespace: namespace.map(str::to_owned),
            name: segment(1),
            subresource: segment(2),
        }
    }

    /// Parses the path of a URL. Returns `None` if it names no resource, as in a request for discovery.
    pub(super) fn from_url(path: &str) -> Option<Self> {
        let versioned = match path.strip_prefix("/apis/") {
            Some(grouped) => grouped.split_once('/')?.1,
            None => path.strip_prefix("/api/")?,
        };
        let (_version, rest) = versioned.split_once('/')?;
        Some(Self::parse(rest))
    }

    /// Adds the namespace if the resource needs one and the path has none.
    pub(super) fn or_namespace(mut self, namespace: &str) -> Self {
        if resources::is_namespaced(&self.resource) {
            self.namespace.get_or_insert_with(|| namespace.to_owned());
        }
        self
    }

    /// The object with this name in the same collection.
    pub(super) fn with_name(&self, name: &str) -> Self {
        Self {
            name: Some(name.to_owned()),
            ..self.object()
        }
    }

    /// The path without its subresource.
    pub(super) fn object(&self) -> Self {
        Self {
            subresource: None,
            ..self.clone()
        }
    }

    /// Whether `other` is this path or below it. A path without a namespace matches every namespace.
    pub(super) fn covers(&self, other: &Self) -> bool {
        let has_both_namespaces = self.namespace.is_some() && other.namespace.is_some();
        self.resource == other.resource
            && (!has_both_namespaces || self.namespace == other.namespace)
            && (self.name.is_none() || self.name == other.name)
            && (self.subresource.is_none() || self.subresource == other.subresource)
    }

    /// Whether this is the path of an object, and agrees with any name and namespace in the object's metadata.
    pub(super) fn names(&self, object: &Value) -> bool {
        let agrees = |field: &str, expected: &Option<String>| {
            let found = object["metadata"][field].as_str();
            found.is_none() || found == expected.as_deref()
        };
        let is_object = self.name.is_some() && self.subresource.is_none();
        is_object && agrees("name", &self.name) && agrees("namespace", &self.namespace)
    }
}

/// The form in the API server's messages, such as `secrets "db"`.
impl fmt::Display for ApiPath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.name {
            Some(name) => write!(f, "{} {name:?}", self.resource),
            None => f.write_str(&self.resource),
        }
    }
}
