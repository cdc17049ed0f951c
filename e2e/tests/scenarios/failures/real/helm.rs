//! The helm provider: an outage that hides a release, and a repository password that differs at every read.

use std::{
    fs,
    sync::atomic::{AtomicU32, Ordering},
};

use anyhow::Result;
use ashlar_testkit::{
    http::{Response, Server},
    testbed::gateway::{Gateway, Outage},
    tools::{self, Group},
};
use serde_json::json;

use super::{start, target_cluster};
use crate::workspaces::unattended::{Unattended, assert_warning, ready};

struct Stack {
    app: Unattended,
    cluster: Gateway,
}

impl Stack {
    /// Installs a release with further `arguments`. `blocks` are added to its module.
    fn install(prefix: &str, blocks: &str, arguments: &str) -> Result<Self> {
        let tools = tools::build(&[Group::HelmProvider])?;
        let app = start(prefix, tools.path("ASHLAR_HELM_MIRROR")?, json!({}))?;
        let (cluster, chart) = (target_cluster()?, app.namespace().world.path().join("chart"));
        fs::create_dir_all(chart.join("templates"))?;
        fs::write(
            chart.join("Chart.yaml"),
            "{apiVersion: v2, name: shop, version: 1.0.0}",
        )?;
        fs::write(
            chart.join("templates/map.yaml"),
            "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: shop}\n",
        )?;

        let (address, namespace) = (cluster.address(), &app.namespace().name);
        let module = format!(
            r#"{blocks}
provider "helm" {{
  kubernetes = {{ host = "http://{address}" }}
}}
resource "helm_release" "shop" {{
  name      = "shop"
  namespace = "{namespace}"
  chart     = {chart:?}
  wait      = false
  {arguments}
}}"#
        );
        let workspace = app.push(&module)?;
        assert_eq!(ready(&workspace), "Applied", "{workspace:#}");
        Ok(Self { app, cluster })
    }

    /// Requests a plan, and returns the reason of `Ready` and the number of the release's revisions in the cluster.
    fn reconcile(&self) -> Result<(String, usize)> {
        let workspace = self.app.reconcile()?;
        let list = [
            "get",
            "secrets",
            "--selector=owner=helm,name=shop",
            "--output=name",
        ];
        Ok((
            ready(&workspace),
            self.app.namespace().kubectl(&list)?.lines().count(),
        ))
    }
}

#[test]
#[ignore = "needs the helm provider"]
fn long_a_release_stays_in_the_state_through_an_outage() -> Result<()> {
    let stack = Stack::install("helm-outage", "", "")?;

    stack.cluster.set(Outage::Total);
    assert_eq!(stack.reconcile()?, ("ApplyFailed".to_owned(), 1));
    stack.cluster.set(Outage::None);

    assert_eq!(
        stack.reconcile()?,
        ("NoChanges".to_owned(), 1),
        "{}",
        stack.app.explain()?
    );
    assert!(stack.app.namespace().get("configmap", "shop")?.is_some());
    Ok(())
}

#[test]
#[ignore = "needs the helm and http providers"]
fn long_a_rotating_repository_password_is_named_and_can_be_left_alone() -> Result<()> {
    let count = AtomicU32::new(0);
    let registry = Server::start(move |_| {
        let token = format!("registry-token-{}", count.fetch_add(1, Ordering::SeqCst));
        Ok(Response::json(200, &json!(token)))
    })?;
    let login = format!("data \"http\" \"login\" {{ url = \"{}\" }}", registry.url());
    let stack = Stack::install(
        "helm-token",
        &login,
        "repository_password = data.http.login.response_body",
    )?;

    assert_eq!(stack.reconcile()?, ("Applied".to_owned(), 2));
    let cause = "helm_release.shop (repository_password). The value probably comes from a data source";
    assert_warning(&stack.app.settled(|_| true)?, cause);
    let explanation = stack.app.explain()?;
    assert!(
        explanation.contains(cause) && !explanation.contains("registry-token"),
        "{explanation}"
    );

    stack.app.edit(json!({"driftDetection": {"mode": "Report"}}))?;
    assert_eq!(stack.reconcile()?, ("NoChanges".to_owned(), 2));

    let ignore = json!([{"address": "helm_release.shop", "attributes": ["repository_password"]}]);
    stack
        .app
        .edit(json!({"driftDetection": {"mode": "Correct", "ignore": ignore}}))?;
    assert_eq!(stack.reconcile()?, ("NoChanges".to_owned(), 2));
    Ok(())
}
