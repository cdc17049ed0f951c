//! The administrator's view of a trial's namespace. The Workspace has the same name.

use anyhow::{Context, Result};
use ashlar_testkit::process;
use ashlar_testkit::testbed::kiln::Pot;
use ashlar_testkit::testbed::{Api, Testbed};
use serde::Deserialize as _;
use serde_json::Value;

use super::secret::{Role, Secret};
use super::spec::SUFFIX;

pub(super) const CORE: &str = "api/v1";
pub(super) const ASHLAR: &str = "apis/ashlar.dev/v1alpha1";

#[derive(Clone)]
pub(super) struct Namespace<'a> {
    pub(super) testbed: &'a Testbed,
    pub(super) name: String,
}

impl Namespace<'_> {
    pub(super) fn api(&self) -> &Api {
        &self.testbed.api
    }

    /// The path of a collection or an object, such as `secrets/a`.
    pub(super) fn path(&self, group: &str, resource: &str) -> String {
        format!("/{group}/namespaces/{}/{resource}", self.name)
    }

    pub(super) fn list(&self, group: &str, resource: &str) -> Result<Vec<Value>> {
        let mut list = self.api().get(&self.path(group, resource))?;
        Ok(list["items"]
            .as_array_mut()
            .map(std::mem::take)
            .unwrap_or_default())
    }

    pub(super) fn secrets(&self) -> Result<Vec<Secret>> {
        Ok(self.list(CORE, "secrets")?.iter().map(Secret::parse).collect())
    }

    /// The names of the Jobs and of their Secrets.
    pub(super) fn job_objects(&self) -> Result<Vec<String>> {
        let name = |object: &Value| object["metadata"]["name"].as_str().unwrap_or_default().to_owned();
        let (jobs, secrets) = (self.list("apis/batch/v1", "jobs")?, self.list(CORE, "secrets")?);
        let secrets = secrets.iter().map(name);
        let secrets = secrets.filter(|name| matches!(Role::of(name), Role::Job | Role::JobRequest));
        Ok(jobs.iter().map(name).chain(secrets).collect())
    }

    /// The holder of the state lock and its fencing number.
    pub(super) fn lock(&self) -> Result<Option<(String, u64)>> {
        let query = format!("leases?fieldSelector=metadata.name%3Dlock-tfstate-default-{SUFFIX}");
        let leases = self.list("apis/coordination.k8s.io/v1", &query)?;
        let Some(lease) = leases.first() else {
            return Ok(None);
        };
        let holder = lease["spec"]["holderIdentity"].as_str().map(str::to_owned);
        Ok(holder.zip(lease["spec"]["leaseTransitions"].as_u64()))
    }

    /// The state file, including the objects that are only in its journal.
    pub(super) fn pull_state(&self) -> Result<String> {
        process::output(&mut self.testbed.state_command(&["pull"], &self.name, SUFFIX))
            .context("unreadable: ashlar state pull failed")
    }
}

/// The current and deposed pots in a state file that also has other resources.
pub(super) fn pots_in(state: &str) -> Result<Vec<Pot>> {
    let state: Value = serde_json::from_str(state).context("cannot parse the state")?;
    let resources = state["resources"].as_array().into_iter().flatten();
    resources
        .filter(|resource| resource["type"] == "kiln_pot")
        .filter_map(|resource| resource["instances"].as_array())
        .flatten()
        .map(|instance| Ok(Pot::deserialize(&instance["attributes"])?))
        .collect()
}
