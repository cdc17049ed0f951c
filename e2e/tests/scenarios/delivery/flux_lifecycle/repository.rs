//! The Git repository of one case, and the Kustomizations that apply its directories.
//!
//! Flux's objects are in Flux's namespace, and target the tenant's. They are reconciled only after a commit or an edit.

use std::cell::RefCell;

use anyhow::Result;
use ashlar_e2e::{Hosts, Namespace, condition, eventually};
use serde_json::{Value, json};

use super::{
    cases::{Owner, join_manifests},
    tenant::{Tenant, items},
};

const SOURCE_API: &str = "source.toolkit.fluxcd.io/v1";
const KUSTOMIZE_API: &str = "kustomize.toolkit.fluxcd.io/v1";

pub(super) struct Repository<'a> {
    pub(super) tenant: &'a Tenant,
    pub(super) flux: &'a Namespace,
    hosts: &'a Hosts,
    /// The ID of the latest commit. It is empty before the first one.
    head: RefCell<String>,
}

impl<'a> Repository<'a> {
    pub(super) fn new(tenant: &'a Tenant, flux: &'a Namespace, hosts: &'a Hosts) -> Self {
        Self {
            tenant,
            flux,
            hosts,
            head: RefCell::default(),
        }
    }

    /// Creates a Kustomization that prunes, with these additional fields in its spec. Call it before the first commit.
    pub(super) fn add(&self, role: &str, spec: Value) -> Result<Kustomization<'_>> {
        self.add_in(&self.flux.name, self.tenant.case, role, spec)
    }

    /// Like [`Self::add`], in any namespace, and with any GitRepository of Flux's namespace.
    pub(super) fn add_in(
        &self,
        namespace: &str,
        source: &str,
        role: &str,
        mut spec: Value,
    ) -> Result<Kustomization<'_>> {
        let name = format!("{}-{role}", self.tenant.case);
        spec["sourceRef"] = json!({"kind": "GitRepository", "name": source, "namespace": self.flux.name});
        spec["path"] = json!(name);
        spec["targetNamespace"] = json!(self.tenant.namespace.name);
        spec["prune"] = json!(true);
        spec["interval"] = json!("1h");
        spec["retryInterval"] = json!("10s");
        let manifest = json!({"apiVersion": KUSTOMIZE_API, "kind": "Kustomization", "metadata": {"name": name}, "spec": spec});
        self.flux.api().post(&kustomizations(namespace), &manifest)?;
        let kustomization = Kustomization {
            repository: self,
            namespace: namespace.to_owned(),
            name,
        };
        kustomization.stage(&[])?;
        Ok(kustomization)
    }

    /// Sets a file of the next commit.
    pub(super) fn write(&self, path: &str, text: &str) -> Result<()> {
        self.hosts
            .write(&format!("work/{}/{path}", self.tenant.case), text)
    }

    /// Commits the staged manifests, even if none has changed, and makes source-controller fetch the commit.
    pub(super) fn commit(&self) -> Result<()> {
        let head = self
            .hosts
            .commit(self.tenant.case, &[("parent.txt", &self.head())])?;
        self.head.replace(head);
        self.fetch(self.tenant.case)
    }

    pub(super) fn head(&self) -> String {
        self.head.borrow().clone()
    }

    /// Makes the GitRepository with this name fetch the latest commit, and creates it if necessary.
    pub(super) fn fetch(&self, name: &str) -> Result<()> {
        let api = self.flux.api();
        let sources = format!("/apis/{SOURCE_API}/namespaces/{}/gitrepositories", self.flux.name);
        let existing = api.get(&format!("{sources}?fieldSelector=metadata.name%3D{name}"))?;
        if items(&existing["items"]).next().is_none() {
            let url = format!(
                "http://{}/git/{}.git",
                self.hosts.address("http"),
                self.tenant.case
            );
            let spec = json!({"url": url, "ref": {"branch": "main"}, "interval": "1h"});
            let source = json!({"apiVersion": SOURCE_API, "kind": "GitRepository", "metadata": {"name": name}, "spec": spec});
            api.post(&sources, &source)
        } else {
            let request =
                json!({"metadata": {"annotations": {"reconcile.fluxcd.io/requestedAt": self.head()}}});
            api.patch(&format!("{sources}/{name}"), &request)
        }
    }

    /// The statuses of the source and its Kustomizations, for the report of a failure.
    pub(super) fn describe(&self) -> Result<String> {
        let (api, name) = (self.flux.api(), self.tenant.case);
        let source = self.flux.get("gitrepositories", name)?.unwrap_or_default();
        let mut lines = vec![format!(
            "GitRepository, with the head {}: {}",
            self.head.borrow(),
            source["status"]
        )];
        let all = api.get(&kustomizations(&self.flux.name))?;
        for object in items(&all["items"]).filter(|object| object["spec"]["sourceRef"]["name"] == name) {
            lines.push(format!(
                "Kustomization {}: {}",
                object["metadata"]["name"], object["status"]
            ));
        }
        Ok(lines.join("\n"))
    }
}

fn kustomizations(namespace: &str) -> String {
    format!("/apis/{KUSTOMIZE_API}/namespaces/{namespace}/kustomizations")
}

pub(super) struct Kustomization<'a> {
    repository: &'a Repository<'a>,
    namespace: String,
    name: String,
}

impl Kustomization<'_> {
    /// Sets the manifests that its directory has in the next commit.
    pub(super) fn stage(&self, manifests: &[&str]) -> Result<()> {
        let path = format!("{}/manifests.yaml", self.name);
        self.repository
            .write(&path, &join_manifests(&self.name, manifests))
    }

    /// Waits until it has applied the latest commit, and pruned.
    pub(super) fn wait_applied(&self) -> Result<()> {
        let head = self.repository.head();
        self.wait(&format!("has applied {head}"), |object| {
            let applied = object["status"]["lastAppliedRevision"]
                .as_str()
                .unwrap_or_default();
            applied.ends_with(&head) && condition(object, "Ready").as_deref() == Some("True")
        })
    }

    /// Stops it at the latest commit.
    pub(super) fn suspend(&self) -> Result<()> {
        self.wait_applied()?;
        self.set_suspended(true)?;
        self.wait("is suspended", |object| {
            object["status"]["observedGeneration"] == object["metadata"]["generation"]
        })
    }

    /// Resumes it, and waits until it has applied the latest commit.
    pub(super) fn resume(&self) -> Result<()> {
        self.set_suspended(false)?;
        self.wait_applied()
    }

    pub(super) fn delete(&self) -> Result<()> {
        self.repository.flux.api().delete(&self.path())
    }

    fn set_suspended(&self, is_suspended: bool) -> Result<()> {
        let patch = json!({"spec": {"suspend": is_suspended}});
        self.repository.flux.api().patch(&self.path(), &patch)
    }

    fn wait(&self, what: &str, is_reached: impl Fn(&Value) -> bool) -> Result<()> {
        eventually(&format!("the Kustomization {} {what}", self.name), || {
            Ok(is_reached(&self.repository.flux.api().get(&self.path())?))
        })
    }

    fn path(&self) -> String {
        format!("{}/{}", kustomizations(&self.namespace), self.name)
    }
}

impl Owner for Kustomization<'_> {
    fn name(&self) -> &str {
        &self.name
    }

    fn tenant(&self) -> &Tenant {
        self.repository.tenant
    }

    fn deploy(&self, manifests: &[&str]) -> Result<()> {
        self.stage(manifests)?;
        self.repository.commit()?;
        self.wait_applied()
    }
}
