//! The hosted console's Deployment, permissions and routes.

use std::process::Command;

use anyhow::{Context, Result};
use ashlar_testkit::{layout, process};
use serde_json::{Value, json};

use crate::Deployment;

const ENABLED: &str = "console.enabled=true,console.url=https://ashlar.example.com:8443,\
                       console.oidc.issuer=https://login.example.com,console.oidc.clientID=kubernetes";

/// The console's objects.
fn render(values: &str) -> Result<Vec<Value>> {
    let helm = ashlar_e2e::tool("ASHLAR_HELM")?;
    let mut command = Command::new(helm);
    command.args([
        "template",
        "ashlar",
        "charts/ashlar",
        "--set=crds.install=false",
        "--set",
        values,
    ]);
    let mut objects: Vec<Value> =
        serde_saphyr::from_multiple(&process::output(command.current_dir(layout::root()))?)?;
    objects.retain(|object| object["metadata"]["labels"]["app.kubernetes.io/name"] == "ashlar-console");
    Ok(objects)
}

fn kinds(objects: &[Value]) -> String {
    let mut kinds = Vec::from_iter(objects.iter().filter_map(|object| object["kind"].as_str()));
    kinds.sort_unstable();
    kinds.join(" ")
}

fn find<'a>(objects: &'a [Value], kind: &str) -> Result<&'a Value> {
    objects
        .iter()
        .find(|object| object["kind"] == kind)
        .with_context(|| format!("the console has no {kind}"))
}

// Guards: console service-account
#[test]
fn the_console_has_no_permissions_and_no_token() -> Result<()> {
    let routes = "console.ingress.enabled=true,console.httpRoute.enabled=true,console.httpRoute.parentRefs[0].name=public";
    let objects = render(&format!("{ENABLED},{routes}"))?;
    assert_eq!(
        kinds(&objects),
        "Deployment HTTPRoute Ingress Service ServiceAccount"
    );
    let pod = &find(&objects, "Deployment")?["spec"]["template"]["spec"];
    assert_eq!(pod["automountServiceAccountToken"], false);
    assert!(!pod.to_string().contains("serviceAccountToken\"") && !pod.to_string().contains("ashlar-key"));
    assert_eq!(
        find(&objects, "Ingress")?["spec"]["rules"][0]["host"],
        "ashlar.example.com"
    );
    assert_eq!(
        find(&objects, "HTTPRoute")?["spec"]["hostnames"],
        json!(["ashlar.example.com"])
    );
    assert_eq!(kinds(&render("console.enabled=false")?), "");
    Ok(())
}

// Guards: console service-account
#[test]
fn a_read_only_console_reads_only_ashlars_kinds() -> Result<()> {
    let objects = render(&format!("{ENABLED},console.readOnly=true"))?;
    let rules = find(&objects, "ClusterRole")?["rules"]
        .as_array()
        .into_iter()
        .flatten();
    let rules = Vec::from_iter(rules.map(|rule| json!([rule["resources"], rule["verbs"]])));
    let expected = [
        json!([
            ["workspaces", "runs", "planapprovals", "pullrequests"],
            ["get", "list", "watch"]
        ]),
        json!([["plans"], ["get"]]),
        json!([["subjectaccessreviews"], ["create"]]),
    ];
    assert_eq!(rules, expected);
    Ok(())
}

#[test]
fn incomplete_values_are_rejected() {
    for (values, expected) in [
        (
            "console.enabled=true".to_owned(),
            "console.enabled needs console.",
        ),
        ("console.ingress.enabled=true".to_owned(), "set console.enabled"),
        (
            "console.url=https://example.com/ashlar".to_owned(),
            "without a path",
        ),
        (
            format!("{ENABLED},console.url=https://10.0.0.1,console.ingress.enabled=true"),
            "DNS name",
        ),
        (
            format!("{ENABLED},console.oidc.usernamePrefix=oidc:"),
            "need console.readOnly",
        ),
        (format!("{ENABLED},console.replicaCount=2"), "cookieKey"),
    ] {
        let error = format!("{:#}", render(&values).unwrap_err());
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn the_operator_learns_the_address() -> Result<()> {
    let deployment = Deployment::render("console: {url: https://ashlar.example.com}")?;
    assert_eq!(
        deployment.env("ASHLAR_CONSOLE_URL"),
        Some("https://ashlar.example.com")
    );
    Ok(())
}
