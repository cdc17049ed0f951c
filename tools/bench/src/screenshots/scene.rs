//! A small fleet in which every page has something to show.

mod reviews;

use anyhow::{Context, Result, ensure};
use ashlar_testkit::cluster::Api;
use ashlar_testkit::git_hosts::{BOT, DEFAULT_BRANCH, GitHost, NewPullRequest, StandIn};
use ashlar_testkit::http;
use serde_json::{Value, json};

use ashlar_testkit::testbed::{Testbed, moto::Moto};

const API: &str = "/apis/ashlar.dev/v1alpha1";
const AUTHOR: &str = "ashlar.dev/author";
const NAMESPACE: &str = "production";
const MAIN: &str = "storefront";
const MODULE_FILE: &str = "modules/services/main.tf";
const MODULE: &str = include_str!("../cli/aws_environment.tf");
const PROVIDER: &str = r#"provider "aws" {
  region                      = "us-east-1"
  access_key                  = "mock"
  secret_key                  = "mock"
  s3_use_path_style           = true
  skip_credentials_validation = true
  skip_metadata_api_check     = true
  skip_requesting_account_id  = true
}
"#;
const ROOT: &str = r#"module "services" {
  source = "../modules/services"
  name   = "storefront"
  cidr   = "10.20.0.0/16"
}

output "region" { value = "us-east-1" }
output "zones" { value = ["us-east-1a", "us-east-1b", "us-east-1c"] }
output "database" { value = { host = "db.example.com", port = 5432, replicas = ["db-1", "db-2"] } }
output "api_key" {
  value     = "not-a-real-key"
  sensitive = true
}
"#;
const LOG_GROUP: &str =
    "resource \"aws_cloudwatch_log_group\" \"audit\" {\n  name = \"audit\"\n  retention_in_days = 365\n}\n";
const PLACEHOLDER: &str = "resource \"terraform_data\" \"item\" {\n  count = 4\n}\n";
const INVALID: &str = "variable \"zone_id\" { default = \"Z1\" }\n\nresource \"terraform_data\" \"record\" {\n  input = \"www.${var.zone}\"\n}\n";

/// The name and the path of each page.
type Pages = Vec<(&'static str, String)>;

pub(super) struct Scene<'a> {
    pub(super) testbed: &'a mut Testbed,
    pub(super) moto: &'a Moto,
    pub(super) host: &'a StandIn,
}

impl Scene<'_> {
    pub(super) fn build(&mut self) -> Result<Pages> {
        [NAMESPACE, "platform"]
            .iter()
            .try_for_each(|name| self.testbed.create_namespace(name))?;
        self.testbed.start_replicas(1)?;
        self.create_fleet()?;
        self.create_main()?;
        self.cause_drift()?;
        let reviewer = self.connect_reviewer()?;
        self.propose_changes(&reviewer)?;
        let main = format!("/namespaces/{NAMESPACE}/workspaces/{MAIN}");
        let mut pages = vec![
            ("inbox", "/".to_owned()),
            ("workspaces", "/workspaces".to_owned()),
            (
                "address-search",
                "/workspaces?search=terraform_data.item".to_owned(),
            ),
            ("activity", "/activity".to_owned()),
            ("graph", "/graph".to_owned()),
            ("drift", "/drift".to_owned()),
            ("review", format!("{main}/plan")),
            ("runs", format!("{main}/runs")),
            ("resources", format!("{main}/resources")),
            ("outputs", format!("{main}/outputs")),
            ("pull-requests", format!("{main}/pull-requests")),
            ("overview", main),
            ("apply", self.run_page(MAIN, "Apply")?),
            ("failed-run", self.run_page("dns", "Plan")?),
            (
                "pull-request",
                format!("/namespaces/{NAMESPACE}/pull-requests/infrastructure-1"),
            ),
            ("empty", "/?namespace=default".to_owned()),
            ("error", format!("/namespaces/{NAMESPACE}/workspaces/missing")),
        ];
        pages.extend(self.plan_release()?);
        pages.extend(self.cause_obstacles(&reviewer)?);
        pages.extend(self.preview_dependents()?);
        Ok(pages)
    }

    fn create(&self, namespace: &str, name: &str, mut spec: Value, dependencies: &[&str]) -> Result<()> {
        spec["dependsOn"] = dependencies.iter().map(|name| json!({"name": name})).collect();
        spec["env"] = json!([
            {"name": "AWS_ENDPOINT_URL", "value": self.moto.url},
            {"name": "AWS_EC2_METADATA_DISABLED", "value": "true"},
        ]);
        let metadata = json!({"name": name, "annotations": {AUTHOR: "alice@example.com"}});
        let object = json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": metadata, "spec": spec});
        self.testbed
            .api
            .post(&format!("{API}/namespaces/{namespace}/workspaces"), &object)
    }

    fn wait(&mut self, name: &str, reason: &str) -> Result<()> {
        self.testbed.wait(&format!("{name} is {reason}"), 1, |testbed| {
            Ok(testbed
                .watch
                .workspaces()
                .get(name)
                .is_some_and(|workspace| workspace.reason() == Some(reason))
                .into())
        })
    }

    fn create_fleet(&mut self) -> Result<()> {
        let inline = |text: &str, policy: &str| json!({"source": {"inline": {"files": {"main.tf": text}}}, "approval": {"policy": policy}});
        for (namespace, name, text, policy, dependencies) in [
            (NAMESPACE, "network", PLACEHOLDER, "Auto", &[][..]),
            (NAMESPACE, "database", PLACEHOLDER, "Auto", &["network"]),
            (NAMESPACE, "cluster", PLACEHOLDER, "Auto", &["network"]),
            (NAMESPACE, "search", PLACEHOLDER, "Manual", &["cluster"]),
            (NAMESPACE, "dns", INVALID, "Auto", &["network"]),
            ("platform", "identity", PLACEHOLDER, "Auto", &[]),
            ("platform", "registry", PLACEHOLDER, "Auto", &["identity"]),
        ] {
            self.create(namespace, name, inline(text, policy), dependencies)?;
        }
        let mut audit = inline(&[PROVIDER, LOG_GROUP].concat(), "Auto");
        (audit["driftDetection"], audit["interval"]) = (json!({"mode": "Report"}), json!("1m"));
        self.create("platform", "audit-logs", audit, &["identity"])?;
        self.wait("audit-logs", "Applied")
    }

    fn git_spec(&self, path: &str) -> Value {
        json!({
            "source": {"git": {"url": self.host.url(), "secretRef": {"name": "git"}}, "path": path},
            "pullRequests": {"repositoryRef": {"name": "infrastructure"}},
            "approval": {"policy": "Auto"},
            "interval": "24h",
        })
    }

    fn connect_reviewer(&self) -> Result<Api> {
        let mut bind = self.testbed.cluster.kubectl();
        bind.args([
            "create",
            "clusterrolebinding",
            "reviewer",
            "--clusterrole=ashlar-approver",
            "--user=reviewer@example.com",
        ]);
        ashlar_testkit::process::output(&mut bind)?;
        self.testbed.connect_as("reviewer@example.com")
    }

    fn decide(&self, reviewer: &Api, name: &str, decision: &str, comment: &str) -> Result<()> {
        let workspace = self
            .testbed
            .api
            .get(&format!("{API}/namespaces/{NAMESPACE}/workspaces/{name}"))?;
        let spec = json!({
            "workspace": name, "digest": workspace["status"]["plan"]["digest"], "approver": "reviewer@example.com",
            "decision": decision, "comment": comment,
        });
        let approval = json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "PlanApproval", "metadata": {"name": name}, "spec": spec});
        reviewer.post(&format!("{API}/namespaces/{NAMESPACE}/planapprovals"), &approval)
    }

    fn create_main(&mut self) -> Result<()> {
        let root = [PROVIDER, ROOT].concat();
        self.host.commit(
            DEFAULT_BRANCH,
            DEFAULT_BRANCH,
            &[("storefront/main.tf", Some(&root)), (MODULE_FILE, Some(MODULE))],
        )?;
        let data = json!({"token": self.host.token(), "username": BOT, "password": self.host.token()});
        let secret = json!({"metadata": {"name": "git"}, "stringData": data});
        self.testbed
            .api
            .post(&format!("/api/v1/namespaces/{NAMESPACE}/secrets"), &secret)?;
        let repository = json!({"provider": "GitHub", "url": self.host.url(), "secretRef": {"name": "git"}, "pullRequests": {"interval": "5s"}});
        let object = json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "Repository", "metadata": {"name": "infrastructure"}, "spec": repository});
        self.testbed
            .api
            .post(&format!("{API}/namespaces/{NAMESPACE}/repositories"), &object)?;
        self.create(
            NAMESPACE,
            MAIN,
            self.git_spec(MAIN),
            &["cluster", "database", "network"],
        )?;
        self.wait(MAIN, "Applying")?;
        self.wait(MAIN, "Applied")
    }

    fn cause_drift(&mut self) -> Result<()> {
        let headers = [
            ("X-Amz-Target", "Logs_20140328.PutRetentionPolicy"),
            ("Content-Type", "application/x-amz-json-1.1"),
            (
                "Authorization",
                "AWS4-HMAC-SHA256 Credential=mock/20260101/us-east-1/logs/aws4_request, SignedHeaders=host, Signature=0",
            ),
        ];
        let port = self.moto.url.rsplit(':').next().unwrap_or_default().parse()?;
        let reply = http::send(
            port,
            "POST /",
            &headers,
            r#"{"logGroupName": "audit", "retentionInDays": 7}"#,
        )?;
        ensure!(reply.status == 200, "moto answered: {}", reply.text());
        self.wait("audit-logs", "DriftDetected")
    }

    /// Leaves a plan that has one of two approvals, and an open pull request.
    fn propose_changes(&mut self, reviewer: &Api) -> Result<()> {
        let rule = json!({
            "name": "destructions", "effect": "RequireApproval", "require": {"count": 2},
            "changes": {"actions": ["delete", "replace"]}, "message": "Two people must approve destructions in production.",
        });
        let policy = json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "PlanPolicy", "metadata": {"name": NAMESPACE}, "spec": {"rules": [rule]}});
        self.testbed.api.post(&format!("{API}/planpolicies"), &policy)?;
        let module = MODULE
            .replace("retention_in_days = 30", "retention_in_days = 90")
            .replace(
                "hash_key     = \"id\"",
                "hash_key     = each.key == \"auth\" ? \"user\" : \"id\"",
            )
            .replace("name = \"id\"", "name = each.key == \"auth\" ? \"user\" : \"id\"")
            .replace("worker = 8083", "worker = 8083, checkout = 8084");
        self.host
            .commit(DEFAULT_BRANCH, DEFAULT_BRANCH, &[(MODULE_FILE, Some(&module))])?;
        self.testbed.api.patch_workspace(
            NAMESPACE,
            MAIN,
            &json!({"spec": {"approval": {"policy": "Manual"}}}),
        )?;
        self.wait(MAIN, "AwaitingApproval")?;
        self.decide(
            reviewer,
            MAIN,
            "Approve",
            "The auth table is empty, so it is safe to replace.",
        )?;
        let scaled = module.replace("desired_count   = 2", "desired_count   = 4");
        self.host
            .commit("scale-up", DEFAULT_BRANCH, &[(MODULE_FILE, Some(&scaled))])?;
        self.host.open_pull_request(&NewPullRequest::new("scale-up"))?;
        self.testbed.wait("pull requests previewed", 1, |testbed| {
            let list = testbed.api.get(&format!("{API}/pullrequests"))?;
            Ok((list["items"][0]["status"]["result"] == "Succeeded").into())
        })
    }

    fn run_page(&self, workspace: &str, ty: &str) -> Result<String> {
        let list = self
            .testbed
            .api
            .get(&format!("{API}/namespaces/{NAMESPACE}/runs"))?;
        let mut runs = list["items"].as_array().into_iter().flatten();
        let run = runs.find(|run| run["spec"]["workspace"] == workspace && run["spec"]["type"] == ty);
        let name = run.and_then(|run| run["metadata"]["name"].as_str());
        Ok(format!(
            "/namespaces/{NAMESPACE}/runs/{}",
            name.with_context(|| format!("{workspace} has no {ty}"))?
        ))
    }
}
