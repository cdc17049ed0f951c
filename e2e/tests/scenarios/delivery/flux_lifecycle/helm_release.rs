//! A HelmRelease in Flux's namespace, whose chart is in the case's repository and targets the tenant's namespace.

use std::cell::Cell;

use anyhow::{Context, Result};
use ashlar_e2e::{condition, eventually};
use serde_json::{Value, json};

use super::{
    cases::{Owner, join_manifests},
    repository::Repository,
    tenant::Tenant,
};

const API: &str = "helm.toolkit.fluxcd.io/v2";

/// It has the name of its case.
pub(super) struct HelmRelease<'a> {
    repository: &'a Repository<'a>,
    /// The name of the chart in the next commit.
    pub(super) chart: Cell<&'static str>,
}

impl<'a> HelmRelease<'a> {
    /// Helm waits for no object during an installation or upgrade, unless `spec` has its own settings for that action.
    pub(super) fn create(repository: &'a Repository<'a>, mut spec: Value) -> Result<Self> {
        let name = repository.tenant.case;
        let source = json!({"kind": "GitRepository", "name": name});
        spec["chart"]["spec"] =
            json!({"chart": "./chart", "sourceRef": source, "reconcileStrategy": "Revision"});
        spec["targetNamespace"] = json!(repository.tenant.namespace.name);
        spec["releaseName"] = json!(name);
        spec["interval"] = json!("1h");
        for action in ["install", "upgrade"] {
            spec[action]["disableWait"] = json!(spec[action].is_null());
            spec[action]["disableOpenAPIValidation"] = json!(true);
        }

        let release = Self {
            repository,
            chart: Cell::new("infrastructure"),
        };
        let manifest =
            json!({"apiVersion": API, "kind": "HelmRelease", "metadata": {"name": name}, "spec": spec});
        repository.flux.api().post(&release.collection(), &manifest)?;
        Ok(release)
    }

    /// Commits a chart with these manifests, and does not wait for Flux.
    pub(super) fn commit(&self, manifests: &[&str]) -> Result<()> {
        let chart = format!("apiVersion: v2\nname: {}\nversion: 1.0.0\n", self.chart.get());
        self.repository.write("chart/Chart.yaml", &chart)?;
        self.repository.write(
            "chart/templates/manifests.yaml",
            &join_manifests(self.name(), manifests),
        )?;
        self.repository.commit()
    }

    /// Waits until the chart of the latest commit is released.
    pub(super) fn wait_released(&self) -> Result<()> {
        let version = format!("1.0.0+{:.12}", self.repository.head());
        let get = || self.repository.flux.api().get(&self.path());
        let released = eventually(&format!("the HelmRelease has released {version}"), || {
            let object = get()?;
            let is_ready = condition(&object, "Ready").as_deref() == Some("True");
            Ok(is_ready && object["status"]["history"][0]["chartVersion"] == version)
        });
        released.with_context(|| format!("HelmRelease: {}", get().unwrap_or_default()["status"]))
    }

    pub(super) fn edit(&self, spec: &Value) -> Result<()> {
        self.repository
            .flux
            .api()
            .patch(&self.path(), &json!({"spec": spec}))
    }

    pub(super) fn delete(&self) -> Result<()> {
        self.repository.flux.api().delete(&self.path())
    }

    fn collection(&self) -> String {
        format!(
            "/apis/{API}/namespaces/{}/helmreleases",
            self.repository.flux.name
        )
    }

    fn path(&self) -> String {
        format!("{}/{}", self.collection(), self.name())
    }
}

impl Owner for HelmRelease<'_> {
    fn name(&self) -> &str {
        self.repository.tenant.case
    }

    fn tenant(&self) -> &Tenant {
        self.repository.tenant
    }

    fn deploy(&self, manifests: &[&str]) -> Result<()> {
        self.commit(manifests)?;
        self.wait_released()
    }
}
