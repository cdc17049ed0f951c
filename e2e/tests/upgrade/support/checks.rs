//! An installation in which the rules of a PlanPolicy can have checks.

use anyhow::Result;
use ashlar_e2e::JobRunner;

use super::{Build, installation::Installation, interface::crd};

pub(crate) const NAMESPACE: &str = "upgrade-checks";
/// The check passes only if the exported plan contains this text, and prints it.
pub(crate) const REQUIRED_TEXT: &str = "planned_values";

pub(crate) fn install(build: &Build) -> Result<Installation<'_>> {
    install_with(build, &[])
}

/// Like [`install`], with additional chart values (`name=value`).
pub(crate) fn install_with<'a>(build: &'a Build, additional: &[String]) -> Result<Installation<'a>> {
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    cluster.kubectl(&["create", "namespace", NAMESPACE])?;
    cluster.install_chart(&[&[format!("checks.namespace={NAMESPACE}")], additional].concat())?;
    Ok(cluster)
}

/// Runs the Pods of checks. Without a runner, every check remains pending.
pub(crate) fn start_runner(cluster: &Installation) -> Result<JobRunner> {
    JobRunner::start(&cluster.build.binary, &cluster.cluster().kubeconfig(), NAMESPACE)
}
