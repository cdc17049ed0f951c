//! Approvals: the status shows the plan, and only the plan's full digest approves it, for one apply.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, condition, reason};
use serde_json::json;

use crate::kiln;

const WORKSPACE: &str = r#"
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata: {name: demo}
spec:
  source:
    inline:
      files:
        main.tf: |
          variable "words" {
            type = list(string)
          }
          variable "password" {
            type = string
          }
          resource "terraform_data" "words" {
            input = join(" ", var.words)
          }
          resource "terraform_data" "hidden" {
            input = var.password
          }
          output "words" {
            value = terraform_data.words.output
          }
          output "hidden" {
            value     = terraform_data.hidden.output
            sensitive = true
          }
  variables:
    - {name: words, value: [one, two]}
    - {name: password, valueFrom: {secretKeyRef: {name: login, key: password}}}
  outputs: {secretRef: {name: demo-outputs}}
"#;

fn secret(password: &str) -> String {
    format!("apiVersion: v1\nkind: Secret\nmetadata: {{name: login}}\nstringData: {{password: {password}}}\n")
}

/// Sets `approvedPlan` to a digest that is not the pending plan's, and waits for the operator's response.
fn approve_other_plan(namespace: &Namespace, digest: &str) -> Result<()> {
    // The production values require a named approver, so the operator does not look at `approvedPlan`.
    let expected = if namespace.is_production() {
        json!({"state": "Pending"})
    } else {
        json!({"state": "Refused", "refused": digest})
    };

    namespace.approve("demo", digest)?;
    namespace.wait("demo", "the digest approves nothing", |workspace| {
        let status = &workspace["status"];
        let is_current = status["observedGeneration"] == workspace["metadata"]["generation"];
        (is_current && status["approval"] == expected).then_some(())
    })
}

// Guards: guarantee an-apply-matches-its-review
#[test]
fn only_the_full_digest_approves_a_plan() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "approval")?;
    let operator = Operator::start(&namespace, &[])?;
    namespace.apply(WORKSPACE)?;

    // The status names the missing Secret. Reconciliation resumes when it is created.
    let workspace = namespace.wait("demo", "the missing Secret is reported", |workspace| {
        (reason(workspace, "Ready").as_deref() == Some("InputMissing")).then(|| workspace.clone())
    })?;
    assert!(
        workspace["status"].to_string().contains("/login"),
        "{workspace:#}"
    );
    namespace.apply(&secret("hunter22"))?;
    let digest = namespace.pending("demo", "")?;
    let workspace = namespace.workspace("demo")?;
    assert_eq!(workspace["status"]["plan"]["summary"]["text"], "+2 ~0 -0");
    let addresses: Vec<&str> = workspace["status"]["plan"]["changes"]
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(|change| change["address"].as_str())
        .collect();
    assert_eq!(addresses, ["terraform_data.hidden", "terraform_data.words"]);
    assert_eq!(workspace["status"]["approval"]["state"], "Pending");

    // The operator rejects a wrong digest. The API server rejects a truncated one.
    approve_other_plan(&namespace, &format!("sha256:{}", "0".repeat(64)))?;
    assert_eq!(
        condition(&namespace.workspace("demo")?, "AwaitingApproval").as_deref(),
        Some("True")
    );
    assert!(namespace.approve("demo", &digest[..20]).is_err());

    // A changed value invalidates the plan, so its digest no longer approves anything.
    namespace.apply(&secret("hunter23"))?;
    let fresh = namespace.pending("demo", &digest)?;
    approve_other_plan(&namespace, &digest)?;

    namespace.approve("demo", &fresh)?;
    let workspace = namespace.wait_for("demo", "Ready", "True")?;
    let status = &workspace["status"];
    assert_eq!(status["lastAppliedPlan"], fresh.as_str());
    assert_eq!(status["state"]["resourceCount"], 2);
    let outputs = json!([
        {"name": "hidden", "type": "string", "sensitive": true},
        {"name": "words", "type": "string", "value": "\"one two\""},
    ]);
    assert_eq!(status["outputs"], outputs);
    assert!(!workspace.to_string().contains("hunter2"), "{workspace:#}");
    let decoded = namespace.kubectl(&[
        "get",
        "secret",
        "demo-outputs",
        "-o",
        "go-template={{.data.hidden | base64decode}}",
    ])?;
    assert_eq!(decoded, "hunter23");
    assert!(namespace.get("secret", "tfstate-default-demo")?.is_some());
    let events = namespace.kubectl(&["get", "events", "-o", "json"])?;
    assert!(
        events.contains("\"Applied\"") && !events.contains("hunter2"),
        "{events}"
    );

    // The approval is consumed, so the next change needs a new one.
    namespace.apply(&secret("hunter24"))?;
    namespace.pending("demo", &fresh)?;

    // With `Retain`, the Workspace is deleted immediately and the state remains.
    namespace.kubectl(&["delete", "workspaces.ashlar.dev", "demo", "--wait=false"])?;
    namespace.wait_gone("demo")?;
    assert!(namespace.get("secret", "tfstate-default-demo")?.is_some());
    assert!(operator.stop()?.success());
    let leases = namespace.kubectl(&["get", "leases", "-o", "jsonpath={.items[*].spec.holderIdentity}"])?;
    assert_eq!(leases.trim(), "", "the operator must release all Leases");
    Ok(())
}

// Guards: guarantee every-apply-passes-the-gate
#[test]
fn a_consumed_approval_covers_neither_an_equal_plan_nor_the_destroy_plan() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "spent")?;
    let _operator = Operator::start(&namespace, &[])?;
    let module = r#"
resource "kiln_pot" "only" {
  name = "only"
}
data "kiln_echo" "e" {
  input = "x"
}
"#;
    let spec = json!({"approval": {"policy": "Manual"}, "deletionPolicy": "Destroy"});
    namespace.apply(&kiln::workspace(&namespace, module, spec))?;
    let first = namespace.pending(kiln::NAME, "")?;
    namespace.approve(kiln::NAME, &first)?;
    namespace.wait_for(kiln::NAME, "Ready", "True")?;
    assert_eq!(namespace.world.pots()?, ["pot-only-1"]);

    // The same change is planned again while the old approval is still in the spec. This takes two rounds: the first plan
    // had no missing object, so only the second and third plans have identical contents.
    let mut consumed = first;
    for created in 1..=2 {
        namespace.world.break_pot(&format!("pot-only-{created}"))?;
        namespace.request(kiln::NAME, &format!("again-{created}"))?;
        let next = namespace.pending(kiln::NAME, &consumed)?;
        let workspace = namespace.workspace(kiln::NAME)?;
        assert_eq!(workspace["spec"]["approval"]["approvedPlan"], consumed.as_str());
        assert_eq!(
            workspace["status"]["plan"]["summary"]["text"],
            "+1 ~0 -0, 1 not found"
        );
        assert_eq!(condition(&workspace, "Ready").as_deref(), Some("False"));
        assert_eq!(namespace.world.count("start", "create", "only")?, created);

        namespace.approve(kiln::NAME, &next)?;
        namespace.wait_for(kiln::NAME, "Ready", "True")?;
        assert_eq!(namespace.world.pots()?, [format!("pot-only-{}", created + 1)]);
        consumed = next;
    }

    // A deleted Workspace waits for the approval of its destroy plan.
    namespace.kubectl(&["delete", "workspaces.ashlar.dev", kiln::NAME, "--wait=false"])?;
    let destroy_digest = namespace.pending(kiln::NAME, &consumed)?;
    let workspace = namespace.workspace(kiln::NAME)?;
    assert_eq!(workspace["status"]["plan"]["kind"], "Destroy");
    // The data source does not count as destroyed.
    assert_eq!(workspace["status"]["plan"]["summary"]["text"], "+0 ~0 -1");
    assert_eq!(workspace["status"]["plan"]["summary"]["deletes"], 1);
    assert_eq!(reason(&workspace, "Ready").as_deref(), Some("AwaitingApproval"));
    assert_eq!(namespace.world.pots()?, ["pot-only-3"]);
    // The consumed approval neither approves this plan nor counts as a wrong digest.
    assert_eq!(workspace["spec"]["approval"]["approvedPlan"], consumed.as_str());
    assert_eq!(workspace["status"]["approval"]["state"], "Pending");
    namespace.approve(kiln::NAME, &destroy_digest)?;
    namespace.wait_gone(kiln::NAME)?;
    assert_eq!(namespace.world.pots()?, Vec::<String>::new());
    Ok(())
}

#[test]
fn auto_policy_applies_without_approval() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "auto")?;
    let _operator = Operator::start(&namespace, &[])?;
    let module = r#"
variable "size" {
  type = number
}
resource "kiln_pot" "only" {
  name = "only"
  size = var.size
}
output "revision" {
  value = kiln_pot.only.revision
}
"#;
    let set_size = |size: &str| {
        namespace.apply(&format!(
            "apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: sizes}}\ndata: {{size: \"{size}\"}}\n"
        ))
    };
    set_size("1")?;
    let spec = json!({
        "approval": {"policy": "Auto"},
        "variablesFrom": [{"kind": "ConfigMap", "name": "sizes"}],
    });
    namespace.apply(&kiln::workspace(&namespace, module, spec))?;
    let workspace = namespace.wait_for(kiln::NAME, "Ready", "True")?;
    assert_eq!(workspace["status"]["approval"]["state"], "NotRequired");

    // A changed input is planned and applied immediately.
    set_size("2")?;
    namespace.wait(kiln::NAME, "the pot is updated", |workspace| {
        (workspace["status"]["outputs"][0]["value"] == "2").then_some(())
    })?;
    assert_eq!(namespace.world.pot("pot-only-1")?["attributes"]["size"], 2);
    Ok(())
}
