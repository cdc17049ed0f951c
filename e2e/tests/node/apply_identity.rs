//! Follows the Vault example of `docs/identity.md`: a real Vault tells the two identities apart by their tokens.

use std::fs;
use std::net::SocketAddr;
use std::path::Path;

use anyhow::{Context, Result};
use ashlar_e2e::{condition, reason};
use ashlar_testkit::cluster::Api;
use ashlar_testkit::http::{Response, Server};
use ashlar_testkit::layout;
use ashlar_testkit::testbed::vault::Vault;
use serde_json::{Value, json};

use crate::environment::{apply_manifest, kubectl, read, variable, wait_for};
use crate::installation::Installation;
use crate::workspace::Workspace;

const VAULT_PORT: u16 = 8200;
const VALUES: &str = "identity.serviceAccounts=required,jobs.mode=required,jobs.reuse=true,approvals.twoPerson=true,\
                      jobs.extraEnv[0].name=ASHLAR_REQUIRE_FENCE,jobs.extraEnv[0].value=true";
/// The ServiceAccount, its annotation, the role in Vault, and that role's capabilities.
const IDENTITIES: [(&str, &str, &str, &str); 2] = [
    ("terraform", "allow-workspaces", "read", r#""read""#),
    (
        "terraform-apply",
        "allow-applies",
        "write",
        r#""create", "read", "update", "delete""#,
    ),
];

/// The content of the code block in the guide that starts with this file's name.
fn example(file: &str) -> Result<String> {
    let page = fs::read_to_string(layout::root().join("docs/identity.md"))?;
    let (_, rest) = page
        .split_once(&format!("# {file}\n"))
        .context("the guide has no such example")?;
    Ok(rest.split("```").next().unwrap_or_default().to_owned())
}

/// Returns the server of the cluster's public keys.
fn trust_cluster(vault: &Vault) -> Result<Server> {
    let keys = read("/openid/v1/jwks")?;
    let server = Server::start(move |_| Ok(Response::json(200, &keys)))?;
    vault.write("sys/auth/jwt", &json!({"type": "jwt"}))?;
    vault.write("auth/jwt/config", &json!({"jwks_url": server.url()}))?;

    for (account, annotation, role, capabilities) in IDENTITIES {
        apply_manifest(&json!({
            "apiVersion": "v1", "kind": "ServiceAccount",
            "metadata": {"name": account, "annotations": {format!("ashlar.dev/{annotation}"): "true"}},
        }))?;
        let policy = format!("path \"secret/*\" {{ capabilities = [{capabilities}] }}");
        vault.write(&format!("sys/policies/acl/{role}"), &json!({"policy": policy}))?;
        let settings = json!({
            "role_type": "jwt", "user_claim": "sub", "bound_audiences": ["vault"], "token_policies": [role],
            "bound_subject": format!("system:serviceaccount:default:{account}"),
        });
        vault.write(&format!("auth/jwt/role/{role}"), &settings)?;
    }
    Ok(server)
}

/// The requests since the last call, as `ROLE OPERATION PATH`. Fails if Vault has rejected one.
fn take_requests(audit_log: &Path, seen: &mut usize) -> Result<Vec<String>> {
    let mut requests = Vec::new();
    for line in fs::read_to_string(audit_log)?.lines().skip(*seen) {
        *seen += 1;
        let entry: Value = serde_json::from_str(line)?;
        let auth = &entry["auth"];
        if entry["type"] != "response" || auth["policies"][0] == "root" {
            continue;
        }
        anyhow::ensure!(entry["error"].is_null(), "Vault rejected a request: {entry:#}");
        if let Some(role) = auth["metadata"]["role"].as_str() {
            let request = |field: &str| entry["request"][field].as_str().unwrap_or_default();
            requests.push(format!("{role} {} {}", request("operation"), request("path")));
        }
    }
    Ok(requests)
}

fn administrator() -> Result<Api> {
    Ok(Api::of(Path::new(&variable("KUBECONFIG")?)))
}

fn approve(digest: &Value) -> Result<()> {
    for user in ["bob", "carol"] {
        let approval = json!({
            "apiVersion": "ashlar.dev/v1alpha1", "kind": "PlanApproval", "metadata": {"generateName": "approval-"},
            "spec": {"workspace": "secrets", "digest": digest, "approver": user},
        });
        let path = "/apis/ashlar.dev/v1alpha1/namespaces/default/planapprovals";
        administrator()?
            .impersonate(user, &["system:masters"])
            .post(path, &approval)?;
    }
    Ok(())
}

// Guards: guarantee write-credentials-reach-only-an-approved-apply
#[test]
fn vault_sees_the_writer_only_during_an_approved_apply() -> Result<()> {
    let _installation = Installation::new(&[VALUES])?;
    let address = SocketAddr::new(variable("ASHLAR_NODE_ADDRESS")?.parse()?, VAULT_PORT);
    let vault = Vault::start_at(Path::new(&variable("ASHLAR_VAULT")?), address)?;
    let _keys = trust_cluster(&vault)?;
    let directory = tempfile::tempdir()?;
    let (audit_log, mut seen) = (directory.path().join("audit.log"), 0);
    vault.write(
        "sys/audit/file",
        &json!({"type": "file", "options": {"file_path": audit_log}}),
    )?;

    let mut spec: Value = serde_saphyr::from_str::<Value>(&example("vault.yaml")?)?["spec"].take();
    let module = example("vault.tf")?.replace("https://vault.example.com", &vault.url());
    spec["source"] = json!({"inline": {"files": {"main.tf": module}}});
    spec["deletionPolicy"] = json!("Destroy");
    let workspace = Workspace::create("secrets", &spec)?;

    // Each step ends with a pending plan. All but the first have refreshed the existing secret.
    let mut previous = Value::Null;
    for step in ["create", "update", "destroy"] {
        match step {
            "update" => {
                let files = json!({"main.tf": module.replace("queue", "topic")});
                let edit = json!({"spec": {"source": {"inline": {"files": files}}}});
                administrator()?.patch_workspace("default", "secrets", &edit)?;
            }
            "destroy" => drop(kubectl("delete workspace secrets --wait=false")?),
            _ => {}
        }
        let digest = wait_for("a new plan", || {
            let digest = workspace.pending_plan()?["digest"].take();
            Ok((digest != previous).then_some(digest))
        })?;
        let planned = take_requests(&audit_log, &mut seen)?;
        assert!(
            planned.iter().all(|request| request.starts_with("read ")),
            "{step}: {planned:#?}"
        );
        let has_refreshed = planned.contains(&"read read secret/data/orders".to_owned());
        assert_eq!(has_refreshed, step != "create", "{step}: {planned:#?}");

        approve(&digest)?;
        wait_for("the apply", || {
            let Ok(object) = workspace.get() else {
                return Ok((step == "destroy").then_some(()));
            };
            anyhow::ensure!(
                object["status"]["lastFailure"].is_null(),
                "{:#}",
                object["status"]
            );
            let is_applied = condition(&object, "Ready").is_some()
                && reason(&object, "Ready").as_deref() == Some("Applied");
            Ok((is_applied && object["status"]["lastAppliedPlan"] == digest).then_some(()))
        })?;
        let applied = take_requests(&audit_log, &mut seen)?;
        assert!(
            applied.contains(&"write update auth/jwt/login".to_owned()),
            "{step}: {applied:#?}"
        );
        assert!(
            applied.iter().all(|request| request.starts_with("write ")),
            "{step}: {applied:#?}"
        );
        previous = digest;
    }

    kubectl("delete serviceaccount terraform terraform-apply")?;
    kubectl("delete planpolicy ashlar-two-person").map(drop)
}
