//! The URL path of a Kubernetes object or collection.

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct ApiPath {
    /// The group, version and plural name, such as `v1/secrets`.
    pub(super) resource: String,
    /// Empty for the whole cluster.
    pub(super) namespace: String,
    /// `None` for a collection.
    pub(super) name: Option<String>,
}

impl ApiPath {
    /// The `status` subresource stands for its object. Other subresources return `None`.
    pub(super) fn parse(path: &str) -> Option<Self> {
        let segments: Vec<_> = path.split('/').collect();
        let (version, rest) = match &segments[..] {
            ["", "api", version, rest @ ..] => ((*version).to_owned(), rest),
            ["", "apis", group, version, rest @ ..] => (format!("{group}/{version}"), rest),
            _ => return None,
        };

        let (namespace, rest) = match rest {
            ["namespaces", namespace, rest @ ..] if !rest.is_empty() => (*namespace, rest),
            _ => ("", rest),
        };

        let (plural, name) = match rest {
            [plural] => (plural, None),
            [plural, name] | [plural, name, "status"] => (plural, Some((*name).to_owned())),
            _ => return None,
        };

        Some(Self {
            resource: format!("{version}/{plural}"),
            namespace: namespace.to_owned(),
            name,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_are_split() {
        let parse = |path| {
            let path = ApiPath::parse(path)?;
            Some(format!("{} {} {:?}", path.resource, path.namespace, path.name))
        };
        assert_eq!(
            parse("/api/v1/namespaces/a").unwrap(),
            r#"v1/namespaces  Some("a")"#
        );
        assert_eq!(
            parse("/api/v1/namespaces/a/secrets").unwrap(),
            "v1/secrets a None"
        );
        assert_eq!(
            parse("/apis/g/v1/namespaces/a/things/b/status").unwrap(),
            r#"g/v1/things a Some("b")"#
        );
        assert_eq!(parse("/api/v1/namespaces/a/serviceaccounts/b/token"), None);
        assert_eq!(parse("/apis/g/v1"), None);
    }
}
