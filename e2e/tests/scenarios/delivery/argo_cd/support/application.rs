//! An Application, with the commits, commands and API requests by which users operate it.

use anyhow::{Context, Result};
use ashlar_e2e::eventually;
use serde_json::{Value, json};

use super::{
    case::{Case, items, poll},
    manifest::Manifest,
    workspaces::{command, has_passed, is_ready, workspaces_in},
};

pub(super) const APPLICATIONS: &str = "/apis/argoproj.io/v1alpha1/namespaces/argocd/applications";
const HYDRATE: &str = "argocd.argoproj.io/hydrate";
const REFRESH: &str = "argocd.argoproj.io/refresh";

/// An Application whose source is the directory of the same name in the case's repository.
pub(crate) struct Application<'a> {
    case: &'a Case,
    pub(crate) name: String,
}

/// The patch for an Application that syncs only on request.
pub(crate) fn manual_sync() -> Value {
    json!({"spec": {"syncPolicy": {"automated": null}}})
}

/// The patch for an Application with one sync option.
pub(crate) fn sync_options(option: &str) -> Value {
    json!({"spec": {"syncPolicy": {"syncOptions": [option]}}})
}

impl<'a> Application<'a> {
    /// Refers to an Application that may not exist yet.
    pub(crate) fn named(case: &'a Case, name: &str) -> Self {
        let name = name.to_owned();
        Self { case, name }
    }

    /// Commits the manifests and creates the Application, to which `patch` is applied. `role` ends its name.
    pub(crate) fn create(case: &'a Case, role: &str, patch: Value, manifests: &[&Manifest]) -> Result<Self> {
        let application = Self::named(case, &format!("{}-{role}", case.namespace));
        application.post(patch, manifests)?;
        application.refresh()?;
        Ok(application)
    }

    /// Like [`Self::create`], for an Application whose source hydrator renders `main` to a branch of its own.
    pub(crate) fn create_hydrated(case: &'a Case, role: &str, manifests: &[&Manifest]) -> Result<Self> {
        let application = Self::named(case, &format!("{}-{role}", case.namespace));
        let hydrator = json!({
            "drySource": {"repoURL": case.repository_url, "targetRevision": "main", "path": application.name},
            "syncSource": {"targetBranch": role, "path": "hydrated"},
        });
        application.post(
            json!({"spec": {"source": null, "sourceHydrator": hydrator}}),
            manifests,
        )?;
        application.hydrate()?;
        Ok(application)
    }

    /// Announces the last commit to the hydrator, and waits until the Application has compared the result.
    pub(crate) fn hydrate(&self) -> Result<()> {
        let head = self.case.head()?;
        let patch = json!({"metadata": {"annotations": {HYDRATE: "normal"}}});
        self.case
            .installation
            .api
            .patch(&format!("{APPLICATIONS}/{}", self.name), &patch)?;
        self.wait("has hydrated the last commit", |application| {
            Ok(application["status"]["sourceHydrator"]["lastSuccessfulOperation"]["drySHA"] == head)
        })?;
        let application = self.get()?;
        let hydrated = &application["status"]["sourceHydrator"]["lastSuccessfulOperation"]["hydratedSHA"];
        self.refresh_until("has compared the hydrated commit", |sync| {
            sync["revision"] == *hydrated
        })
    }

    fn post(&self, patch: Value, manifests: &[&Manifest]) -> Result<()> {
        let case = self.case;
        self.write(manifests);
        case.commit()?;
        let object = Manifest(json!({
            "apiVersion": "argoproj.io/v1alpha1",
            "kind": "Application",
            "metadata": {"name": self.name},
            "spec": {
                "project": "default",
                "source": {"repoURL": case.repository_url, "targetRevision": "main", "path": self.name},
                "destination": {"server": "https://kubernetes.default.svc", "namespace": case.namespace},
                "syncPolicy": {"automated": {"prune": true, "selfHeal": true, "allowEmpty": true}},
            },
        }));
        case.installation.api.post(APPLICATIONS, &object.patched(patch).0)
    }

    /// Creates the case's main Application, and waits until its Workspaces are ready.
    pub(crate) fn deploy(case: &'a Case, manifests: &[&Manifest]) -> Result<Self> {
        Self::deploy_with(case, json!({}), manifests)
    }

    /// Like [`Self::deploy`], with a patch. If that turns automation off, the first sync is requested.
    pub(crate) fn deploy_with(case: &'a Case, patch: Value, manifests: &[&Manifest]) -> Result<Self> {
        let application = Self::create(case, "infra", patch, manifests)?;
        if application.get()?["spec"]["syncPolicy"]["automated"].is_null() {
            application.sync("")?;
        }
        application.wait_ready()?;
        Ok(application)
    }

    /// Like [`Self::deploy`] for one `Manual` Workspace, whose first plan is approved.
    pub(crate) fn deploy_approved(case: &'a Case, name: &str, manifest: &Manifest) -> Result<Self> {
        let application = Self::create(case, "infra", json!({}), &[manifest])?;
        case.approve(name)?;
        application.wait_ready()?;
        Ok(application)
    }

    pub(crate) fn get(&self) -> Result<Value> {
        self.case
            .find(APPLICATIONS, &self.name)?
            .with_context(|| format!("Application {} does not exist", self.name))
    }

    /// Replaces the Application's manifests in the next commit.
    pub(crate) fn write(&self, manifests: &[&Manifest]) {
        self.case.remove_directory(&self.name);
        // Git has no empty directories.
        self.case.write(&format!("{}/README.md", self.name), "");
        for manifest in manifests {
            let path = format!("{}/{}", self.name, manifest.file_name());
            self.case.write(&path, &manifest.0.to_string());
        }
    }

    /// Commits these manifests with the other written files, and refreshes this Application only.
    pub(crate) fn push(&self, manifests: &[&Manifest]) -> Result<()> {
        self.write(manifests);
        self.case.commit()?;
        self.refresh()
    }

    /// Announces the last commit as a webhook would, and waits until the status describes it.
    pub(crate) fn refresh(&self) -> Result<()> {
        let head = self.case.head()?;
        self.refresh_until("has compared the last commit", |sync| {
            sync["revision"] == head && sync["status"] != "Unknown"
        })
    }

    /// Refreshes the Application, so that its next poll is two minutes away and a later deletion is newer than its comparison.
    pub(crate) fn postpone_poll(&self) -> Result<()> {
        self.refresh()?;
        self.wait("was compared in an earlier second", |application| {
            Ok(has_passed(&application["status"]["reconciledAt"]))
        })
    }

    /// Commits the removal of the source directory, and waits until the comparison has failed.
    pub(crate) fn remove_source(&self) -> Result<()> {
        self.case.remove_directory(&self.name);
        self.case.commit()?;
        self.refresh_until_failure()
    }

    /// Like [`Self::refresh`] for a commit that the Application cannot compare.
    pub(crate) fn refresh_until_failure(&self) -> Result<()> {
        self.refresh_until("cannot compare its manifests", |sync| sync["status"] == "Unknown")
    }

    /// A refresh that is already running can remove the annotation, so it is set until the result is as wanted.
    fn refresh_until(&self, what: &str, wanted: impl Fn(&Value) -> bool) -> Result<()> {
        let request = || {
            let patch = json!({"metadata": {"annotations": {REFRESH: "normal"}}});
            let path = format!("{APPLICATIONS}/{}", self.name);
            self.case.installation.api.patch(&path, &patch)
        };
        request()?;
        eventually(&format!("Application {} {what}", self.name), || {
            let application = self.get()?;
            if !application["metadata"]["annotations"][REFRESH].is_null() {
                return Ok(false);
            }
            let is_done = wanted(&application["status"]["sync"]);
            if !is_done {
                request()?;
            }
            Ok(is_done)
        })
    }

    /// Starts a sync with these flags of `argocd app sync`, and does not wait for it.
    pub(crate) fn sync(&self, flags: &str) -> Result<()> {
        self.start_sync(&format!("argocd app sync {} {flags} --async", self.name))
    }

    /// Runs an `argocd app sync` command as soon as no other operation is running.
    pub(crate) fn start_sync(&self, line: &str) -> Result<()> {
        eventually(&format!("`{line}` is accepted"), || {
            self.wait_idle()?;
            match self.case.run(line) {
                Err(error)
                    if error
                        .to_string()
                        .contains("another operation is already in progress") =>
                {
                    Ok(false)
                }
                result => result.map(|_| true),
            }
        })
    }

    /// Runs the `argocd app terminate-op` command that `advice` names, and waits until the sync has ended.
    pub(crate) fn terminate_as_advised(&self, advice: &str) -> Result<()> {
        self.case.run(command(advice, "argocd app terminate-op")?)?;
        self.wait_phase("Failed")
    }

    /// Starts the deletion with these flags of `argocd app delete`.
    pub(crate) fn delete(&self, flags: &str) -> Result<()> {
        self.case
            .run(&format!("argocd app delete {} --yes {flags}", self.name))
            .map(drop)
    }

    fn wait(&self, what: &str, wanted: impl Fn(&Value) -> Result<bool>) -> Result<()> {
        eventually(&format!("Application {} {what}", self.name), || {
            let application = self.case.find(APPLICATIONS, &self.name)?;
            application.as_ref().map_or(Ok(false), &wanted)
        })
    }

    fn wait_idle(&self) -> Result<()> {
        self.wait("has no operation", |application| {
            Ok(application["operation"].is_null())
        })
    }

    /// Waits until no sync is running, and the last one has ended in this phase.
    pub(crate) fn wait_phase(&self, phase: &str) -> Result<()> {
        self.wait(&format!("has a sync in the phase {phase}"), |application| {
            Ok(application["operation"].is_null()
                && application["status"]["operationState"]["phase"] == phase)
        })
    }

    /// Waits until the running sync reports this text.
    pub(crate) fn wait_running(&self, text: &str) -> Result<()> {
        self.wait(
            &format!("has a running sync with the message {text:?}"),
            |application| {
                let state = &application["status"]["operationState"];
                Ok(state["phase"] == "Running"
                    && state["message"].as_str().unwrap_or_default().contains(text))
            },
        )
    }

    /// Waits until the sync has succeeded, nothing differs from Git, and the Application has this health.
    pub(crate) fn wait_synced(&self, health: &str) -> Result<()> {
        self.wait(&format!("is Synced and {health}"), |application| {
            Ok(is_synced(application, health))
        })
    }

    /// Like [`Self::wait_synced`] for Healthy. The status can lag, so its Workspaces must also exist and be ready.
    pub(crate) fn wait_ready(&self) -> Result<()> {
        self.wait(
            "is Synced and Healthy, and its Workspaces are ready",
            |application| {
                if !is_synced(application, "Healthy") {
                    return Ok(false);
                }
                let resources = items(&application["status"]["resources"]).iter();
                for resource in resources.filter(|resource| resource["kind"] == "Workspace") {
                    let text = |field: &str| resource[field].as_str().unwrap_or_default();
                    let workspace = self.case.find(&workspaces_in(text("namespace")), text("name"))?;
                    if !workspace.as_ref().is_some_and(is_ready) {
                        return Ok(false);
                    }
                }
                Ok(true)
            },
        )
    }

    pub(crate) fn wait_gone(&self) -> Result<()> {
        eventually(&format!("Application {} is gone", self.name), || {
            Ok(self.case.find(APPLICATIONS, &self.name)?.is_none())
        })
    }

    /// The nodes of the resource tree, which the web UI shows.
    pub(crate) fn tree(&self) -> Result<Vec<Value>> {
        Ok(items(&self.request("GET", "resource-tree", None)?["nodes"]).to_vec())
    }

    /// Waits until the tree shows a Workspace with this health, and returns the health's message.
    pub(crate) fn wait_health(&self, workspace: &str, health: &str) -> Result<String> {
        poll(
            &format!("Argo CD shows Workspace {workspace} as {health}"),
            || {
                let is_wanted = |node: &Value| {
                    node["kind"] == "Workspace"
                        && node["name"] == workspace
                        && node["health"]["status"] == health
                };
                let node = self.tree()?.into_iter().find(is_wanted);
                Ok(node.map(|node| node["health"]["message"].as_str().unwrap_or_default().to_owned()))
            },
        )
    }

    /// The sorted names of the actions that the web UI offers for a Workspace in the tree.
    pub(crate) fn enabled_actions(&self, workspace: &str) -> Result<Vec<String>> {
        let target = format!(
            "resource/actions?group=ashlar.dev&version=v1alpha1&kind=Workspace&namespace={}&resourceName={workspace}",
            self.case.namespace
        );
        let list = self.request("GET", &target, None)?;
        let enabled = items(&list["actions"])
            .iter()
            .filter(|action| action["disabled"] != true);
        let mut names =
            Vec::from_iter(enabled.filter_map(|action| action["name"].as_str().map(str::to_owned)));
        names.sort();
        Ok(names)
    }

    /// Runs an action on a Workspace in the tree, as the web UI does.
    pub(crate) fn run_action(
        &self,
        workspace: &str,
        action: &str,
        parameters: &[(&str, &str)],
    ) -> Result<()> {
        let parameters = parameters
            .iter()
            .map(|(name, value)| json!({"name": name, "value": value}));
        let body = json!({
            "name": self.name,
            "group": "ashlar.dev",
            "version": "v1alpha1",
            "kind": "Workspace",
            "namespace": self.case.namespace,
            "resourceName": workspace,
            "action": action,
            "resourceActionParameters": Vec::from_iter(parameters),
        });
        self.request("POST", "resource/actions/v2", Some(&body)).map(drop)
    }

    fn request(&self, method: &str, target: &str, body: Option<&Value>) -> Result<Value> {
        let line = format!("{method} /api/v1/applications/{}/{target}", self.name);
        self.case.installation.argo_cd.request(&line, body)
    }
}

fn is_synced(application: &Value, health: &str) -> bool {
    let status = &application["status"];
    application["operation"].is_null()
        && matches!(
            status["operationState"]["phase"].as_str(),
            None | Some("Succeeded")
        )
        && status["sync"]["status"] == "Synced"
        && status["health"]["status"] == health
}
