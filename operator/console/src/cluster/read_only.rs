//! Authorizes each request of a read-only console as the API server would for the user.
//!
//! Such a console sends requests with its own ServiceAccount, which may read more than the user may. `Access` therefore
//! translates each request into RBAC attributes, and sends it only after a SubjectAccessReview has allowed it for the
//! user.

use axum::http::{Method, Uri};
use k8s_openapi::api::authorization::v1::{ResourceAttributes, SubjectAccessReview, SubjectAccessReviewSpec};
use kube::{Api, Client, api::PostParams, core::Status};
use serde::Deserialize;

use super::user::User;

const GROUP: &str = "ashlar.dev";

pub(super) fn ashlar_attributes(
    verb: &str,
    resource: &str,
    namespace: &str,
    name: &str,
) -> ResourceAttributes {
    ResourceAttributes {
        group: Some(GROUP.to_owned()),
        verb: Some(verb.to_owned()),
        resource: Some(resource.to_owned()),
        namespace: Some(namespace.to_owned()),
        name: Some(name.to_owned()),
        ..ResourceAttributes::default()
    }
}

/// Translates a request into the attributes that RBAC checks. Returns `None` unless it reads one of Ashlar's resources.
pub(super) fn attributes(method: &Method, uri: &Uri) -> Option<ResourceAttributes> {
    #[derive(Deserialize)]
    struct Query {
        #[serde(default)]
        watch: bool,
    }

    if method != Method::GET {
        return None;
    }
    let path = uri.path().strip_prefix("/apis/ashlar.dev/v1alpha1/")?;
    let segments: Vec<_> = path.split('/').collect();
    if !segments
        .iter()
        .all(|segment| ashlar_client::workspace::is_valid_name(segment))
    {
        return None;
    }

    let query: Query = serde_urlencoded::from_str(uri.query().unwrap_or_default()).ok()?;
    let verb = if query.watch { "watch" } else { "list" };
    Some(match segments[..] {
        [resource] => ashlar_attributes(verb, resource, "", ""),
        ["namespaces", namespace, resource] => ashlar_attributes(verb, resource, namespace, ""),
        ["namespaces", namespace, resource, name] => ashlar_attributes("get", resource, namespace, name),
        _ => return None,
    })
}

/// Asks the API server whether `user` is allowed a request with these attributes.
pub(super) async fn review(
    console: &Client,
    user: &User,
    attributes: ResourceAttributes,
) -> kube::Result<bool> {
    let review = SubjectAccessReview {
        spec: SubjectAccessReviewSpec {
            user: Some(user.name.clone()),
            groups: Some(user.groups.clone()),
            resource_attributes: Some(attributes),
            ..SubjectAccessReviewSpec::default()
        },
        ..SubjectAccessReview::default()
    };
    let review = Api::all(console.clone())
        .create(&PostParams::default(), &review)
        .await?;
    Ok(review.status.is_some_and(|status| status.allowed))
}

/// Fails with a 403 like the API server's, unless the user is allowed the request. A request without `attributes` is never
/// allowed. The error does not reveal whether the object exists.
pub(super) async fn authorize(
    console: &Client,
    user: &User,
    attributes: Option<ResourceAttributes>,
) -> kube::Result<()> {
    let message = match attributes {
        None => "this console is read-only; use kubectl ashlar".to_owned(),
        Some(attributes) if review(console, user, attributes.clone()).await? => return Ok(()),
        Some(attributes) => {
            let [verb, resource, namespace] =
                [attributes.verb, attributes.resource, attributes.namespace].map(Option::unwrap_or_default);
            format!(
                "User {:?} cannot {verb} resource {resource:?} in the namespace {namespace:?}",
                user.name
            )
        }
    };

    Err(kube::Error::Api(
        Status::failure(&message, "Forbidden").with_code(403).boxed(),
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    // Guards: console read-only
    #[test]
    fn only_reads_of_ashlars_resources_are_reviewed() {
        for (method, path, expected) in [
            (
                Method::GET,
                "workspaces?&limit=5",
                Some(["list", "workspaces", "", ""]),
            ),
            (
                Method::GET,
                "namespaces/a/runs?watch=true",
                Some(["watch", "runs", "a", ""]),
            ),
            (
                Method::GET,
                "namespaces/a/plans/b",
                Some(["get", "plans", "a", "b"]),
            ),
            (Method::GET, "namespaces/a/runs?watch=1", None),
            (Method::GET, "namespaces/a/runs/..%2Fplans", None),
            (Method::GET, "namespaces/a/runs/b/status", None),
            (Method::GET, "../../../api/v1/secrets", None),
            (Method::POST, "namespaces/a/planapprovals", None),
        ] {
            let uri = format!("/apis/ashlar.dev/v1alpha1/{path}").parse().unwrap();
            let expected = expected
                .map(|[verb, resource, namespace, name]| ashlar_attributes(verb, resource, namespace, name));
            assert_eq!(attributes(&method, &uri), expected, "{path}");
        }
    }
}
