//! The examples for conftest and Checkov, with the AWS provider against moto.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};
use ashlar_testkit::process;
use ashlar_testkit::testbed::moto::Moto;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::fixture::{self, Checks, Example};
use crate::aws::{start_moto, terraform};
use crate::environment::{apply_manifest, kubectl, variable};
use crate::workspace::Workspace;

const ROOT: &str = include_str!("site/main.tf");
const BUCKET: &str = include_str!("site/bucket/main.tf");
const CONNECTION: &str = include_str!("connection.yaml");
const BACKEND: &str = "terraform {\n  backend \"kubernetes\" { secret_suffix = \"site\" }\n}\n";

#[test]
#[ignore = "needs images of conftest and Checkov"]
fn long_scanners_deny_a_public_bucket_as_they_do_for_terraform() -> Result<()> {
    let _checks = Checks::install()?;
    let mut site = Site::new()?;
    let workspace = Workspace::named("site");

    site.compare("public-read", "Matched")?;
    fixture::ensure_blocked(&workspace, "PolicyDenied", &Value::Null)?;
    let review = review()?;
    println!("{review}");
    for finding in [
        "module.assets.aws_s3_bucket_acl.this has the ACL public-read",
        "FAILED for resource: module.assets.aws_s3_bucket_public_access_block.this",
        "CKV2_ASHLAR_1",
    ] {
        ensure!(review.contains(finding), "the plugin does not show {finding}");
    }

    let hidden = ROOT.replace(
        ".id\n  acl    = var.acl",
        ".id\n  acl = sensitive(\"public-read\")",
    );
    for result in &site.check(&hidden, "private")?[..2] {
        fixture::ensure_phase(result, "Passed")?;
        assert_eq!(
            result["masked"]["attributes"],
            json!(["aws_s3_bucket_acl.pages.acl"])
        );
    }
    fixture::ensure_blocked(&workspace, "AwaitingApproval", &Value::Null)?;

    site.compare("private", "Passed")?;
    let applied = site.digest.clone();
    fixture::wait_until_applied(&workspace, &applied)?;

    // This plan has a prior state and unchanged resources.
    fs::write(site.directory.path().join("backend.tf"), BACKEND)?;
    site.compare("public-read", "Matched")?;
    fixture::ensure_blocked(&workspace, "PolicyDenied", &applied)?;

    kubectl("delete workspace site --timeout=5m")?;
    fixture::wait_for_cleanup()
}

/// One configuration, which both a Workspace and Terraform plan.
struct Site {
    moto: Moto,
    /// The two examples, and then the rule with all of Checkov's checks.
    scanners: [Example; 3],
    /// Terraform's working directory. It also stands in for `/ashlar`.
    directory: TempDir,
    /// The digest of the last plan that was checked.
    digest: Value,
}

impl Site {
    fn new() -> Result<Self> {
        let scanners = [
            Example::read("conftest")?,
            Example::read("checkov")?,
            all_checks()?,
        ];
        apply_manifest(&json!({
            "apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "graph", "namespace": "ashlar-checks"},
            "data": {"connection.yaml": CONNECTION},
        }))?;
        scanners.iter().try_for_each(Example::apply)?;
        let rego = scanners[0].config_map["data"]["buckets.rego"].as_str();
        let directory = tempfile::tempdir()?;
        for (name, text) in [
            ("main.tf", ROOT),
            ("bucket/main.tf", BUCKET),
            (
                "files/rego/buckets.rego",
                rego.context("the example has no Rego policy")?,
            ),
            ("files/graph/connection.yaml", CONNECTION),
        ] {
            let path = directory.path().join(name);
            fs::create_dir_all(path.with_file_name(""))?;
            fs::write(path, text)?;
        }
        Ok(Self {
            moto: start_moto()?,
            scanners,
            directory,
            digest: Value::Null,
        })
    }

    /// Edits the Workspace, and returns the result of each scanner.
    fn check(&mut self, root: &str, acl: &str) -> Result<Vec<Value>> {
        let mut spec = fixture::spec(&json!({"main.tf": root, "bucket/main.tf": BUCKET}));
        spec["variables"] = json!([{"name": "acl", "value": acl}]);
        spec["env"] = json!(
            self.moto
                .env()
                .map(|(name, value)| json!({"name": name, "value": value}))
        );
        let workspace = Workspace::create("site", &spec)?;
        let mut results = Vec::new();
        for rule in ["conftest/buckets", "checkov/buckets", "all-checks/buckets"] {
            results.push(fixture::wait_for_result(&workspace, rule, &self.digest)?);
        }
        self.digest = results[0]["digest"].clone();
        Ok(results)
    }

    /// Requires `phase` from both examples, and from each scanner the same findings as for Terraform's plan.
    fn compare(&mut self, acl: &str, phase: &str) -> Result<()> {
        let directory = self.directory.path().to_owned();
        terraform(&self.moto, &directory, "init")?;
        terraform(
            &self.moto,
            &directory,
            &format!("plan -lock=false -out=saved -var=acl={acl}"),
        )?;
        fs::write(
            directory.join("plan.json"),
            terraform(&self.moto, &directory, "show -json saved")?,
        )?;

        let results = self.check(ROOT, acl)?;
        for ((scanner, result), phase) in self.scanners.iter().zip(&results).zip([phase, phase, "Matched"]) {
            fixture::ensure_phase(result, phase)?;
            ensure!(result["masked"].is_null(), "{result:#}");
            let (actual, expected) = (fixture::output(result)?, scan(scanner, &directory)?);
            ensure!(!actual.contains("canary"), "{actual}");
            ensure!(
                !findings(&expected).is_empty() && findings(&actual) == findings(&expected),
                "with Ashlar's plan:\n{actual}\nwith Terraform's plan:\n{expected}"
            );
        }
        Ok(())
    }
}

/// A rule that only warns. Its output also lists the checks that pass.
fn all_checks() -> Result<Example> {
    let mut example = Example::read("checkov")?;
    example.policy["metadata"]["name"] = json!("all-checks");
    let rule = example.rule_mut();
    rule["effect"] = json!("Warn");
    rule["check"]["filesFrom"] = json!([{"configMapRef": {"name": "graph"}}]);
    rule["check"]["command"] = json!([
        "checkov",
        "--file=/ashlar/plan.json",
        "--framework=terraform_plan",
        "--external-checks-dir=/ashlar/files/graph",
        "--skip-download",
    ]);
    Ok(example)
}

/// Runs the rule's command outside the cluster, on the files in `directory`.
fn scan(scanner: &Example, directory: &Path) -> Result<String> {
    let words: Vec<String> =
        serde_json::from_value(scanner.policy["spec"]["rules"][0]["check"]["command"].clone())?;
    let mut command;
    if words[0] == "conftest" {
        command = Command::new(variable("ASHLAR_CONFTEST")?);
        command.env_clear();
    } else {
        let prefix = variable("ASHLAR_CHECKOV_PREFIX")?;
        let variables: BTreeMap<String, String> = serde_json::from_value(scanner.config_map["data"].clone())?;
        command = Command::new(format!("{prefix}/bin/python"));
        command
            .arg("-B")
            .arg(format!("{prefix}/bin/checkov"))
            .env_clear()
            .envs(variables);
    }
    command
        .args(words[1..].iter().map(|word| word.replace("/ashlar/", "")))
        .current_dir(directory)
        .env("HOME", directory);
    let output = process::capture(&mut command, process::TIMEOUT)?;
    Ok(String::from_utf8([output.stdout, output.stderr].concat())?)
}

/// The findings and totals in either tool's output, sorted and without file names.
fn findings(output: &str) -> Vec<String> {
    let (mut findings, mut check) = (Vec::new(), "");
    for line in output.lines() {
        if line.starts_with("Check: ") {
            check = line;
        } else if line.contains(" for resource: ") {
            findings.push(format!("{check}{line}"));
        } else if line.starts_with("FAIL - ")
            || line.starts_with("Passed checks: ")
            || line.contains(" passed, ")
        {
            findings.push(line.replace("/ashlar/", ""));
        }
    }
    findings.sort();
    findings
}

/// Both output streams of `kubectl ashlar plan`.
fn review() -> Result<String> {
    let mut plugin = Command::new(variable("ASHLAR_BIN")?);
    let output = process::capture(
        plugin.arg0("kubectl-ashlar").args(["plan", "site"]),
        process::TIMEOUT,
    )?;
    Ok(String::from_utf8([output.stdout, output.stderr].concat())?)
}
