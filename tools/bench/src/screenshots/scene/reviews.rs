//! A large plan, a rejected plan, a failed apply, and the previews of dependents.

use std::fs;

use anyhow::{Context, Result};
use ashlar_testkit::cluster::Api;
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost, NewPullRequest};
use ashlar_testkit::layout;
use serde_json::json;

use super::{API, AUTHOR, NAMESPACE, Pages, Scene};

const LARGE_PLAN: &str = "e2e/tests/scenarios/large_plan";
const ACCOUNTS: &str = r#"import {
  to = terraform_data.owner
  id = "owner"
}
resource "terraform_data" "owner" { input = "payments" }
resource "terraform_data" "token" {
  count = 3
  input = sensitive("not-a-real-token-${count.index}")
}
"#;
const BROKERS: &str = r#"resource "terraform_data" "broker" {
  count = 3
  input = count.index
  lifecycle {
    postcondition {
      condition     = self.output < 2
      error_message = "The broker is outside the supported zones."
    }
  }
}
"#;
const UPSTREAM: &str = r#"locals { cidr = "10.0.0.0/16" }
resource "terraform_data" "main" { triggers_replace = local.cidr }
output "cidr" { value = local.cidr }
output "id" { value = terraform_data.main.id }
"#;
const DEPENDENT: &str =
    "variable \"network\" {}\nresource \"terraform_data\" \"main\" { triggers_replace = var.network }\n";

fn page(workspace: &str, rest: &str) -> String {
    format!("/namespaces/{NAMESPACE}/workspaces/{workspace}{rest}")
}

impl Scene<'_> {
    /// A release that updates hundreds of buckets, and makes one of them public.
    pub(super) fn plan_release(&mut self) -> Result<Pages> {
        let read = |file: &str| fs::read_to_string(layout::root().join(LARGE_PLAN).join(file));
        let files = json!({"main.tf": read("main.tf")?, "service/main.tf": read("service/main.tf")?});
        let spec = json!({"source": {"inline": {"files": files}}, "approval": {"policy": "Auto"}});
        self.create(NAMESPACE, "buckets", spec, &[])?;
        self.wait("buckets", "Applied")?;
        let release = json!({
            "metadata": {"annotations": {AUTHOR: null}},
            "spec": {"variables": [{"name": "release", "value": "v2"}]},
        });
        self.testbed.api.patch_workspace(NAMESPACE, "buckets", &release)?;
        self.wait("buckets", "AwaitingApproval")?;
        Ok(vec![
            ("large-review", page("buckets", "/plan")),
            ("large-review-search", page("buckets", "/plan?search=public-read")),
            ("large-review-group", page("buckets", "/plan?group=0")),
        ])
    }

    pub(super) fn cause_obstacles(&mut self, reviewer: &Api) -> Result<Pages> {
        let inline =
            |text: &str| json!({"source": {"inline": {"files": {"main.tf": text}}}, "retryInterval": "24h"});
        for (name, text, decision, comment, reason) in [
            (
                "accounts",
                ACCOUNTS,
                "Reject",
                "The owner is wrong.\nAsk the billing team.",
                "ApprovalRejected",
            ),
            ("brokers", BROKERS, "Approve", "As agreed.", "ApplyFailed"),
        ] {
            self.create(NAMESPACE, name, inline(text), &[])?;
            self.wait(name, "AwaitingApproval")?;
            self.decide(reviewer, name, decision, comment)?;
            self.testbed
                .wait(&format!("{name} reports {reason}"), 1, |testbed| {
                    let workspace = testbed.api.get(&format!("{API}{}", page(name, "")))?;
                    let mut conditions = workspace["status"]["conditions"].as_array().into_iter().flatten();
                    Ok(conditions.any(|condition| condition["reason"] == reason).into())
                })?;
        }
        Ok(vec![
            ("rejected-review", page("accounts", "/plan")),
            ("rejected-overview", page("accounts", "")),
            ("failed-apply", page("brokers", "/failed-apply")),
        ])
    }

    /// One dependent reads a known output, one an unknown output, and one that of a failed preview.
    pub(super) fn preview_dependents(&mut self) -> Result<Pages> {
        let files = [
            ("vpc/main.tf", Some(UPSTREAM)),
            ("vpn/main.tf", Some(UPSTREAM)),
            ("dependent/main.tf", Some(DEPENDENT)),
        ];
        self.host.commit(DEFAULT_BRANCH, DEFAULT_BRANCH, &files)?;
        for name in ["vpc", "vpn"] {
            self.create(NAMESPACE, name, self.git_spec(name), &[])?;
        }
        for (name, upstream, output) in [
            ("firewall", "vpc", "cidr"),
            ("orders", "vpc", "id"),
            ("routes", "vpn", "id"),
        ] {
            let mut spec = self.git_spec("dependent");
            spec["pullRequests"]["upstreamOutputs"] = json!("Planned");
            spec["variables"] = json!([{"name": "network", "valueFrom": {"outputRef": {"name": upstream, "output": output}}}]);
            self.create(NAMESPACE, name, spec, &[])?;
            self.wait(name, "Applied")?;
        }
        let [wider, invalid] = ["/12\"", "/12"].map(|end| UPSTREAM.replace("/16\"", end));
        let files = [("vpc/main.tf", Some(&*wider)), ("vpn/main.tf", Some(&*invalid))];
        self.host.commit("widen-networks", DEFAULT_BRANCH, &files)?;
        let number = self
            .host
            .open_pull_request(&NewPullRequest::new("widen-networks"))?;
        let name = format!("infrastructure-{number}");
        let path = format!("{API}/namespaces/{NAMESPACE}/pullrequests/{name}");
        self.testbed.wait("dependents previewed", 3, |testbed| {
            let object = testbed.api.get(&path).unwrap_or_default();
            let entries = object["status"]["workspaces"].as_array().into_iter().flatten();
            Ok(entries.filter(|entry| entry["phase"] == "Planned").count())
        })?;
        let object = self.testbed.api.get(&path)?;
        let review = |workspace: &str| {
            let mut entries = object["status"]["workspaces"].as_array().into_iter().flatten();
            let entry = entries.find(|entry| entry["name"] == workspace);
            let digest = entry.and_then(|entry| entry["plan"]["digest"].as_str());
            let digest = digest
                .with_context(|| format!("{workspace} has no preview"))?
                .trim_start_matches("sha256:");
            anyhow::Ok(page(workspace, &format!("/plans/{digest}?pullRequest={name}")))
        };
        Ok(vec![
            (
                "dependents",
                format!("/namespaces/{NAMESPACE}/pull-requests/{name}"),
            ),
            ("dependent-review", review("firewall")?),
            ("provisional-review", review("orders")?),
            ("not-planned", page("routes", "/pull-requests")),
        ])
    }
}
