//! The Kustomize overlay and the ApplicationSet of `docs/environments.md`, in a cluster that lacks their namespaces.

use std::fs;

use anyhow::{Context, Result};
use ashlar_testkit::layout;
use serde_json::{Value, json};

use super::support::{Application, Case, Manifest};

const APPLICATION_SETS: &str = "/apis/argoproj.io/v1alpha1/namespaces/argocd/applicationsets";
const ENVIRONMENTS: [&str; 2] = ["dev", "prod"];

/// The first YAML block of the page that has this kind.
fn recipe(kind: &str) -> Result<String> {
    let page = fs::read_to_string(layout::root().join("docs/environments.md"))?;
    let mut blocks = page
        .split("```yaml\n")
        .skip(1)
        .filter_map(|rest| rest.split("```").next());
    let block = blocks.find(|block| block.contains(&format!("\nkind: {kind}\n")));
    Ok(block
        .with_context(|| format!("the page has no {kind}"))?
        .to_owned())
}

pub(super) fn documented_application_set(case: &Case) -> Result<()> {
    let (mut workspace, overlay) = (Manifest::workspace(case, "net"), recipe("Kustomization")?);
    for environment in ENVIRONMENTS {
        let files = json!({format!("envs/{environment}.tfvars"): format!("name = \"{environment}\"\n")});
        workspace = workspace.with_spec(json!({"source": {"inline": {"files": files}}}));
        let path = format!("workspaces/{environment}/kustomization.yaml");
        case.write(&path, &overlay.replace("prod", environment));
    }
    case.write("workspaces/base/kustomization.yaml", "resources: [net.yaml]\n");
    case.write("workspaces/base/net.yaml", &workspace.0.to_string());
    case.commit()?;

    let mut set: Value = serde_saphyr::from_str(&recipe("ApplicationSet")?)?;
    set["spec"]["template"]["spec"]["source"]["repoURL"] = json!(case.repository_url);
    case.installation.api.post(APPLICATION_SETS, &set)?;
    let applications = ENVIRONMENTS.map(|name| Application::named(case, &format!("infrastructure-{name}")));
    applications.iter().try_for_each(Application::wait_ready)?;
    case.expect_pots(&["pot-dev-1", "pot-prod-1"])?;

    // The recipe preserves the Workspaces of a deleted Application.
    case.installation
        .api
        .delete(&format!("{APPLICATION_SETS}/infrastructure"))?;
    applications.iter().try_for_each(Application::wait_gone)?;
    case.expect_pots(&["pot-dev-1", "pot-prod-1"])
}
