//! Checks the user's permissions before the plugin writes anything to adopt a state.

use std::collections::BTreeMap;

use anyhow::{Context, ensure};
use ashlar_client::user::is_allowed;
use k8s_openapi::api::authorization::v1::ResourceAttributes;
use kube::Client;

/// An API group and a resource.
type Kind = (&'static str, &'static str);

const SECRETS: Kind = ("", "secrets");
const LEASES: Kind = ("coordination.k8s.io", "leases");
const WORKSPACES: Kind = ("ashlar.dev", "workspaces");

/// A namespace, a resource, and the verbs that the user needs on that resource.
pub(super) struct Rule<'a>(&'a str, Kind, &'static [&'static str]);

/// The permissions needed to move a state from the namespace `source` to the namespace `target`.
pub(super) fn for_move<'a>(source: &'a str, target: &'a str) -> Vec<Rule<'a>> {
    vec![
        Rule(source, SECRETS, &["get", "list", "update", "delete"]),
        Rule(source, LEASES, &["get", "create", "update", "delete"]),
        Rule(source, WORKSPACES, &["list"]),
        Rule(target, SECRETS, &["get", "list", "create", "update", "delete"]),
        Rule(target, LEASES, &["get", "create", "update"]),
        Rule(target, WORKSPACES, &["get", "list"]),
    ]
}

/// The permissions needed to confirm that a moved state is no longer used in its original namespace.
pub(super) fn for_origin(namespace: &str) -> Vec<Rule<'_>> {
    vec![
        Rule(namespace, SECRETS, &["get"]),
        Rule(namespace, WORKSPACES, &["list"]),
    ]
}

/// Fails unless the user has all these permissions. The error lists every missing one.
pub(super) async fn require(client: &Client, rules: Vec<Rule<'_>>) -> anyhow::Result<()> {
    let mut missing = BTreeMap::<(&str, &str), Vec<&str>>::new();
    for Rule(namespace, (group, resource), verbs) in rules {
        for &verb in verbs {
            let attributes = ResourceAttributes {
                namespace: Some(namespace.to_owned()),
                group: Some(group.to_owned()),
                resource: Some(resource.to_owned()),
                verb: Some(verb.to_owned()),
                ..ResourceAttributes::default()
            };
            let allowed = is_allowed(client, attributes).await;
            if !allowed.context("Failed to check your permissions")? {
                let denied = missing.entry((namespace, resource)).or_default();
                if !denied.contains(&verb) {
                    denied.push(verb);
                }
            }
        }
    }

    let described = missing.iter().map(|((namespace, resource), verbs)| {
        format!("{} {resource} in namespace {namespace:?}", verbs.join(", "))
    });
    ensure!(
        missing.is_empty(),
        "Nothing was changed, because you lack these permissions: {}.",
        described.collect::<Vec<_>>().join("; ")
    );
    Ok(())
}
