//! Permissions and settings for Repositories, PullRequests and Notifiers, and the webhook endpoint.

use anyhow::{Context, Result};
use serde_json::{Value, json};

use crate::{Deployment, approvals::cluster_objects, monitoring::render};

const READ: &str = "get list watch";
const USER_ROLES: [&str; 6] = [
    "viewer",
    "plan-viewer",
    "editor",
    "integrator",
    "approver",
    "state-admin",
];

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn find<'a>(objects: &'a [Value], kind: &str, suffix: &str) -> Result<&'a Value> {
    let name = format!("ashlar-{suffix}");
    let is_match = |object: &&Value| object["kind"] == kind && object["metadata"]["name"] == name;
    objects
        .iter()
        .find(is_match)
        .with_context(|| format!("the chart has no {kind} {name}"))
}

/// The verbs that a ClusterRole grants on a resource, sorted and separated by spaces.
fn verbs(objects: &[Value], role: &str, resource: &str) -> Result<String> {
    let rules = items(&find(objects, "ClusterRole", role)?["rules"]);
    let mut verbs: Vec<_> = rules
        .filter(|rule| items(&rule["resources"]).any(|other| other == resource))
        .flat_map(|rule| items(&rule["verbs"]))
        .filter_map(Value::as_str)
        .collect();
    verbs.sort_unstable();
    Ok(verbs.join(" "))
}

#[test]
fn the_operator_writes_only_statuses_and_pull_requests() -> Result<()> {
    let objects = cluster_objects("a", "rbac.create=true")?;
    for (resource, expected) in [
        ("repositories", READ),
        ("notifiers", READ),
        ("pullrequests", "create delete get list watch"),
    ] {
        assert_eq!(verbs(&objects, "workspaces", resource)?, expected);
        let status = format!("{resource}/status");
        assert_eq!(verbs(&objects, "workspaces", &status)?, "patch update");
    }
    Ok(())
}

#[test]
fn only_integrators_write_repositories_and_notifiers() -> Result<()> {
    let objects = cluster_objects("a", "rbac.create=true")?;
    for role in USER_ROLES {
        for resource in ["repositories", "notifiers", "pullrequests"] {
            let expected = if role == "integrator" && resource != "pullrequests" {
                "create delete deletecollection get list patch update watch"
            } else {
                READ
            };
            assert_eq!(verbs(&objects, role, resource)?, expected, "{role} {resource}");
            assert_eq!(verbs(&objects, role, &format!("{resource}/status"))?, "");
        }
    }
    for (resource, expected) in [("workspaces", READ), ("operations", READ), ("plans", "")] {
        assert_eq!(verbs(&objects, "integrator", resource)?, expected);
    }
    Ok(())
}

/// Admission authorizes each type of Operation with its own verb on the Workspace.
#[test]
fn only_approvers_allow_previews_and_they_request_no_other_operation() -> Result<()> {
    let objects = cluster_objects("a", "rbac.create=true")?;
    assert_eq!(
        verbs(&objects, "approver", "operations")?,
        "create get list watch"
    );
    assert_eq!(
        verbs(&objects, "approver", "workspaces")?,
        "approve get list preview watch"
    );
    for role in USER_ROLES {
        let can_preview = verbs(&objects, role, "workspaces")?.contains("preview");
        assert_eq!(can_preview, role == "approver", "{role}");
    }
    Ok(())
}

#[test]
fn restrict_spec_covers_reviews_on_the_git_host() -> Result<()> {
    let objects = cluster_objects("a", "approvals.restrictSpec=true")?;
    let policy = find(&objects, "ValidatingAdmissionPolicy", "restrict-approval")?;
    let expression = policy["spec"]["validations"][0]["expression"].to_string();
    assert!(
        expression.contains("!has(object.spec.approval.pullRequestReviews)"),
        "{expression}"
    );
    Ok(())
}

#[test]
fn preview_settings_reach_the_operator() -> Result<()> {
    let names = [
        "ASHLAR_CONCURRENCY_PREVIEW",
        "ASHLAR_PREVIEWS_REQUIRE_IDENTITY",
        "ASHLAR_PREVIEWS_REQUIRE_JOBS",
    ];
    for (values, expected) in [
        ("", [Some("4"), None, None]),
        (
            "{concurrency: {preview: 2}, previews: {requireOwnIdentity: true}}",
            [Some("2"), Some("true"), None],
        ),
        // Reused values lack these defaults for the Pods of Jobs.
        (
            "{previews: {requireJobs: true}, hostAliases: [], \
             jobs: {mode: optional, resources: {requests: {cpu: 1, memory: 1Gi}}}}",
            [Some("4"), None, Some("true")],
        ),
    ] {
        let deployment = Deployment::render(values)?;
        assert_eq!(names.map(|name| deployment.env(name)), expected, "{values}");
    }
    Ok(())
}

#[test]
fn disabled_webhooks_do_not_reserve_their_port() -> Result<()> {
    let values = "metrics: {port: 9292}";
    assert_eq!(Deployment::render(values)?.env("ASHLAR_WEBHOOK_ADDRESS"), None);
    assert!(render(values)?.is_empty());
    Ok(())
}

#[test]
fn the_service_selects_the_webhook_port() -> Result<()> {
    for (values, port) in [
        ("{health: {port: 0}, webhooks: {enabled: true}}", 9292),
        ("{health: {port: 0}, webhooks: {enabled: true, port: 8443}}", 8443),
    ] {
        let (objects, deployment) = (render(values)?, Deployment::render(values)?);
        let address = format!("[::]:{port}");
        assert_eq!(deployment.env("ASHLAR_WEBHOOK_ADDRESS"), Some(address.as_str()));
        assert_eq!(
            deployment.container()["ports"],
            json!([{"name": "webhooks", "containerPort": port}])
        );
        let expected = json!({
            "selector": {"app.kubernetes.io/name": "ashlar", "app.kubernetes.io/instance": "ashlar"},
            "ports": [{"name": "webhooks", "port": port, "targetPort": "webhooks"}],
        });
        assert_eq!(objects["Service"]["spec"], expected);
        assert!(!objects.contains_key("Ingress"));
    }
    Ok(())
}

#[test]
fn the_ingress_routes_only_webhooks() -> Result<()> {
    let objects = render("webhooks: {enabled: true, ingress: {enabled: true}}")?;
    let service = json!({"name": objects["Service"]["metadata"]["name"], "port": {"name": "webhooks"}});
    let http = json!({"paths": [{"path": "/hooks/", "pathType": "Prefix", "backend": {"service": service}}]});
    assert_eq!(objects["Ingress"]["spec"], json!({"rules": [{"http": http}]}));

    let objects = render(
        "webhooks: {enabled: true, ingress: \
         {enabled: true, className: public, host: a.test, annotations: {a: b}, tlsSecretName: tls}}",
    )?;
    let expected = json!({
        "ingressClassName": "public",
        "tls": [{"secretName": "tls", "hosts": ["a.test"]}],
        "rules": [{"host": "a.test", "http": http}],
    });
    assert_eq!(objects["Ingress"]["spec"], expected);
    assert_eq!(objects["Ingress"]["metadata"]["annotations"], json!({"a": "b"}));
    Ok(())
}

#[test]
fn the_network_policy_has_separate_peers_for_webhooks() -> Result<()> {
    let ports = |port: u16| json!([{"protocol": "TCP", "port": port}]);
    let objects = render("{webhooks: {enabled: true}, networkPolicy: {enabled: true}}")?;
    assert_eq!(
        objects["NetworkPolicy"]["spec"]["ingress"],
        json!([{"ports": ports(9292)}])
    );

    let [prometheus, proxy] =
        ["prometheus", "proxy"].map(|app| json!([{"podSelector": {"matchLabels": {"app": app}}}]));
    let policy = json!({"enabled": true, "metricsFrom": prometheus, "webhooksFrom": proxy});
    let values = json!({"metrics": {"port": 8080}, "webhooks": {"enabled": true}, "networkPolicy": policy});
    assert_eq!(
        render(&values.to_string())?["NetworkPolicy"]["spec"]["ingress"],
        json!([{"ports": ports(8080), "from": prometheus}, {"ports": ports(9292), "from": proxy}])
    );
    Ok(())
}

#[test]
fn invalid_values_are_rejected() {
    for (values, message) in [
        ("previews: {requireJobs: true}", "set jobs.mode"),
        ("webhooks: {ingress: {enabled: true}}", "set webhooks.enabled"),
        (
            "webhooks: {enabled: true, port: 9440}",
            "health.port are both 9440",
        ),
        (
            "{webhooks: {enabled: true}, metrics: {port: 9292}}",
            "metrics.port are both 9292",
        ),
        ("webhooks: {port: 0}", "schema"),
        ("webhooks: {ingress: {host: 'https://a.test'}}", "schema"),
        ("concurrency: {preview: 0}", "schema"),
    ] {
        let error = render(values).unwrap_err().to_string();
        assert!(error.contains(message), "{error}");
    }
}
