//! The guide's examples for Kubernetes and Helm, with the real aws, http, kubernetes and helm providers.

use std::{fs, os::unix::fs::PermissionsExt, process::Command};

use anyhow::Result;
use ashlar_e2e::{Bench, Hosts, tool};
use ashlar_testkit::{
    testbed::{
        eks::{Eks, TOKEN_PREFIX},
        moto::Moto,
    },
    tools::{self, Group},
};
use serde_json::{Value, json};

use super::{Site, example, run_check};

const CHART: [(&str, &str); 2] = [
    ("chart/Chart.yaml", "apiVersion: v2\nname: app\nversion: 1.0.0\n"),
    (
        "chart/templates/map.yaml",
        "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Release.Name }}\n",
    ),
];
const EPHEMERAL_TOKEN: &str = "ephemeral.aws_eks_cluster_auth.main.token";

struct Stack {
    site: Site,
    eks: Eks,
    moto: Moto,
    hosts: Hosts,
    /// Contains the program `aws`, which prints a token without its expiry.
    programs: tempfile::TempDir,
}

impl Stack {
    fn start(prefix: &str) -> Result<Self> {
        let (tools, programs) = (tools::build(&[Group::Comparison])?, tempfile::tempdir()?);
        let credential = r#"{"apiVersion": "client.authentication.k8s.io/v1beta1", "kind": "ExecCredential", "status": {"token": "%s"}}"#;
        let aws = programs.path().join("aws");
        fs::write(
            &aws,
            format!("#!/bin/sh\nprintf '{credential}' {TOKEN_PREFIX}$(date +%s)\n"),
        )?;
        fs::set_permissions(aws, fs::Permissions::from_mode(0o755))?;

        let mut kubectl = Command::new(tool("ASHLAR_KUBECTL")?);
        kubectl.env("KUBECONFIG", Bench::open()?.kubeconfig);
        let values = [
            format!(
                "providerMirrors={{{}}}",
                tools.path("ASHLAR_COMPARISON_MIRROR")?.display()
            ),
            format!("readOnlyFolders={{{}}}", programs.path().display()),
        ];
        Ok(Self {
            site: Site::start(prefix, &values)?,
            eks: Eks::start(kubectl)?,
            moto: Moto::start(&tools)?,
            hosts: Hosts::start()?,
            programs,
        })
    }

    /// Commits a module with a chart, and creates or updates its Workspace.
    fn put(&self, name: &str, module: &str, mut spec: Value) -> Result<()> {
        let namespace = &self.site.namespace;
        let module = module
            .replace("\"shop\"", &format!("\"{}\"", namespace.name))
            .replace("\"app\"", &format!("\"{name}\""));
        let commit = self
            .hosts
            .commit(name, &[&CHART[..], &[("main.tf", &module)]].concat())?;

        let (eks, path) = (
            self.eks.api.url(),
            format!("{}:/usr/bin:/bin", self.programs.path().display()),
        );
        let own = [
            ("AWS_ENDPOINT_URL_EKS", &*eks),
            ("AWS_REGION", "us-east-1"),
            ("PATH", &path),
        ];
        let env = self.moto.env().into_iter().chain(own);
        let url = format!("http://{}/git/{name}.git", self.hosts.address("http"));
        spec["env"] = env
            .map(|(name, value)| json!({"name": name, "value": value}))
            .collect();
        spec["source"] = json!({"git": {"url": url, "ref": {"commit": commit}}});
        spec["deletionPolicy"] = json!("Destroy");
        namespace.apply_workspace(name, &spec)
    }

    /// Applies and destroys a release, each time after checks and after its plan's token has expired.
    fn install_and_remove(&self, name: &str, module: &str) -> Result<()> {
        let (site, namespace) = (&self.site, &self.site.namespace);
        self.put(name, module, json!({}))?;
        let digest = namespace.pending(name, "")?;
        for _ in 0..2 {
            self.eks.expire_tokens();
            assert_eq!(run_check(namespace, name)?, digest);
        }
        let is_token = |text: &str| text.contains(TOKEN_PREFIX) || text.contains("k8s-aws-v1.");
        assert!(!is_token(&site.review(name)?));

        self.eks.expire_tokens();
        site.apply(name, &digest)?;
        assert!(namespace.get("configmap", name)?.is_some());

        let destroy = site.delete(name, &digest)?;
        site.assert_unpublished(is_token)?;
        self.eks.expire_tokens();
        namespace.approve(name, &destroy)?;
        namespace.wait_gone(name)?;
        assert!(
            namespace.get("configmap", name)?.is_none(),
            "the release is still installed"
        );
        Ok(())
    }
}

#[test]
#[ignore = "needs the aws and helm providers, and moto"]
fn long_a_release_with_an_ephemeral_token() -> Result<()> {
    Stack::start("eks-ephemeral")?.install_and_remove("app", example("eks.tf")?)
}

#[test]
#[ignore = "needs the aws and helm providers, and moto"]
fn long_a_release_with_a_token_from_eks() -> Result<()> {
    let module = example("eks.tf")?
        .replace("ephemeral.", "data.")
        .replace("ephemeral \"", "data \"");
    Stack::start("eks-data")?.install_and_remove("app", &module)
}

#[test]
#[ignore = "needs the aws, http and helm providers, and moto"]
fn long_a_release_with_an_undeclared_token() -> Result<()> {
    let stack = Stack::start("eks-http")?;
    let login = format!(
        "data \"http\" \"login\" {{ url = \"{}/login\" }}\n",
        stack.eks.api.url()
    );
    let module = example("eks.tf")?.replace(EPHEMERAL_TOKEN, "data.http.login.response_body") + &login;
    stack.install_and_remove("app", &module)
}

#[test]
#[ignore = "needs the aws and helm providers, and moto"]
fn long_a_release_with_an_exec_plugin() -> Result<()> {
    let (start, rest) = example("eks.tf")?
        .split_once("provider \"helm\"")
        .unwrap_or_default();
    let release = rest.split_once("\nresource").unwrap_or_default().1;
    let module = format!("{start}{}resource{release}", example("exec.tf")?);
    Stack::start("eks-exec")?.install_and_remove("app", &module)
}

#[test]
#[ignore = "needs the aws and kubernetes providers, and moto"]
fn long_a_custom_resource_follows_its_definition() -> Result<()> {
    let stack = Stack::start("eks-crd")?;
    let (site, namespace) = (&stack.site, &stack.site.namespace);
    let sources = example("eks.tf")?
        .split_once("provider \"helm\"")
        .unwrap_or_default()
        .0;
    let module = format!("{sources}{}", example("crd.tf")?)
        .replace("example.com", &format!("{}.test", namespace.name));
    stack.put("app", &module, json!({"plan": {"allowDeferral": true}}))?;

    let definition = namespace.pending("app", "")?;
    stack.eks.expire_tokens();
    namespace.approve("app", &definition)?;
    let object = namespace.pending("app", &definition)?;
    stack.eks.expire_tokens();
    site.apply("app", &object)?;

    assert!(
        namespace
            .get(&format!("queues.{}.test", namespace.name), "orders")?
            .is_some()
    );
    Ok(())
}

const ASSUMED_ROLE: &str = r#"
provider "aws" {
  assume_role { role_arn = "arn:aws:iam::123456789012:role/deploy" }
  endpoints { sts = "MOTO" }
}
data "aws_caller_identity" "current" {}
resource "aws_ssm_parameter" "account" {
  name           = "account"
  type           = "String"
  insecure_value = data.aws_caller_identity.current.account_id
}
"#;

#[test]
#[ignore = "needs the aws provider, and moto"]
fn long_a_generated_session_name_keeps_the_digest_and_the_review_shows_the_endpoint() -> Result<()> {
    let stack = Stack::start("assumed-role")?;
    let endpoint = stack
        .moto
        .env()
        .into_iter()
        .find(|(name, _)| *name == "AWS_ENDPOINT_URL")
        .unwrap_or_default()
        .1;
    stack.put("app", &ASSUMED_ROLE.replace("MOTO", endpoint), json!({}))?;
    let digest = stack.site.namespace.pending("app", "")?;

    assert_eq!(stack.site.plan_again("app", "again")?, digest);
    let review = stack.site.review("app")?;
    assert!(
        review.contains(endpoint) && !review.contains("= null"),
        "{review}"
    );
    stack.site.apply("app", &digest)
}
