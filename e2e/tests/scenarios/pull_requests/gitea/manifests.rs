//! Pull requests that change manifests, which the CI script of the guide renders with Kustomize or Helm.

use std::{collections::BTreeMap, env, fs, os::unix::fs::symlink, path::PathBuf, process::Command};

use anyhow::{Context, Result};
use ashlar_testkit::{
    git_hosts::{BOT, GitHost, StatusState},
    layout, process, tools,
};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::{Fixture, merge, pots, propose, push, wait_current};
use crate::{
    docs::manual::read_blocks,
    plan_requests::{Printed, create_request},
    pull_requests::fixture::{REPOSITORY, entry},
    team::assert_fails,
};

const SCRIPT: &str = "ci/plan-manifests.sh";
const AWAITED: &str = "Waiting for CI";

const KUSTOMIZE_REFERENCES: &str = "
nameReference:
  - kind: ConfigMap
    fieldSpecs: [{kind: Workspace, path: spec/variablesFrom/name}]
";
const HELM_TEMPLATE: &str = r#"
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {glaze: {{ .Values.glaze | quote }}}
{{- range $name, $spec := .Values.workspaces }}
---
apiVersion: ashlar.dev/v1alpha1
kind: Workspace
metadata:
  name: {{ $name }}
  labels: {app.kubernetes.io/managed-by: {{ $.Release.Service }}}
spec: {{- toYaml $spec | nindent 2 }}
{{- end }}
"#;

#[derive(Clone, Copy)]
enum Renderer {
    Kustomize,
    Helm,
}

/// What the directory `deploy` declares.
#[derive(Clone)]
struct Deployment {
    /// The value in the ConfigMap of `app`.
    glaze: &'static str,
    workspaces: BTreeMap<&'static str, Value>,
}

impl Renderer {
    fn files(self, deployment: &Deployment) -> Vec<(&'static str, String)> {
        let Deployment { glaze, workspaces } = deployment;
        match self {
            Self::Kustomize => {
                let kustomization = json!({
                    "resources": ["workspaces.yaml"], "configurations": ["references.yaml"],
                    "configMapGenerator": [{"name": "settings", "literals": [format!("glaze={glaze}")]}],
                });
                let manifests = workspaces.iter().map(|(name, spec)| {
                    let object = json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": name}, "spec": spec});
                    format!("---\n{object:#}\n")
                });
                vec![
                    ("deploy/kustomization.yaml", format!("{kustomization:#}")),
                    ("deploy/references.yaml", KUSTOMIZE_REFERENCES.to_owned()),
                    ("deploy/workspaces.yaml", manifests.collect()),
                ]
            }
            Self::Helm => vec![
                (
                    "deploy/Chart.yaml",
                    "{apiVersion: v2, name: infra, version: 1.0.0}".to_owned(),
                ),
                ("deploy/templates/all.yaml", HELM_TEMPLATE.to_owned()),
                (
                    "deploy/values.yaml",
                    format!("{:#}", json!({"glaze": glaze, "workspaces": workspaces})),
                ),
            ],
        }
    }

    fn command(self) -> &'static str {
        match self {
            Self::Kustomize => "kubectl kustomize",
            Self::Helm => "helm template infra",
        }
    }
}

/// A CI runner with a clone, whose user has only the reporter role.
struct Runner<'a> {
    fixture: &'a Fixture,
    renderer: Renderer,
    home: TempDir,
}

impl<'a> Runner<'a> {
    fn new(fixture: &'a Fixture, renderer: Renderer) -> Result<Self> {
        let (namespace, home) = (&fixture.namespace, tempfile::tempdir()?);
        fixture.user("ci", "reporter")?;
        let mut kubeconfig: Value = serde_json::from_slice(&fs::read(&namespace.bench.kubeconfig)?)?;
        kubeconfig["users"][0]["user"]["as"] = json!("ci");
        fs::write(home.path().join("kubeconfig"), kubeconfig.to_string())?;
        symlink(&namespace.bench.ashlar, home.path().join("kubectl-ashlar"))?;
        symlink(tools::kubectl()?, home.path().join("kubectl"))?;
        symlink(ashlar_e2e::tool("ASHLAR_HELM")?, home.path().join("helm"))?;

        let blocks = read_blocks(&layout::root().join("docs/pull-requests.md"))?;
        let script = blocks.iter().find(|block| block.text.contains(SCRIPT));
        let script = &script.context("the guide has no CI script")?.text;
        let script = script.replacen(Renderer::Kustomize.command(), renderer.command(), 1);
        fs::write(
            home.path().join("script"),
            script.replace("team-a", &namespace.name),
        )?;

        let runner = Self {
            fixture,
            renderer,
            home,
        };
        let url = fixture
            .host
            .url()
            .replace("//", &format!("//{BOT}:{}@", fixture.host.token()));
        fs::create_dir(runner.clone_path())?;
        runner.shell(&format!("git clone -q {url} ."))?.expect(0, &[]);
        Ok(runner)
    }

    fn clone_path(&self) -> PathBuf {
        self.home.path().join("clone")
    }

    fn shell(&self, script: &str) -> Result<Printed> {
        let home = self.home.path();
        let mut shell = Command::new("sh");
        shell
            .args(["-ec", script])
            .current_dir(self.clone_path())
            .env_clear()
            .env("HOME", home)
            .env("TMPDIR", home)
            .env("GOGC", "off")
            .env("PATH", format!("{}:{}", home.display(), env::var("PATH")?))
            .env("KUBECONFIG", home.join("kubeconfig"));
        Ok(process::capture(&mut shell, process::TIMEOUT)?.into())
    }

    /// Runs the guide's script for one commit.
    fn run(&self, number: u64, commit: &str) -> Result<Printed> {
        self.shell(&format!("git fetch -q origin; git checkout -q {commit}; PULL_REQUEST={number} TARGET_BRANCH=main sh ~/script"))
    }

    /// Applies the manifests of the default branch, as a GitOps tool would.
    fn sync(&self) -> Result<()> {
        let script = format!(
            "git fetch -q origin; git checkout -q origin/main; {} deploy",
            self.renderer.command()
        );
        let (rendered, namespace) = (
            self.shell(&script)?.expect(0, &[]).stdout,
            &self.fixture.namespace,
        );
        let arguments = ["apply", "--validate=false", "-n", &namespace.name, "-f", "-"];
        namespace.bench.kubectl_with(&arguments, &rendered).map(drop)
    }

    /// Opens a pull request, and waits until its status asks for the manifests.
    fn propose(
        &self,
        branch: &str,
        deployment: &Deployment,
        more: &[(&'static str, String)],
    ) -> Result<(u64, String)> {
        let files = [&self.renderer.files(deployment), more].concat();
        let files = Vec::from_iter(files.iter().map(|(path, text)| (*path, Some(text.as_str()))));
        let (number, head) = propose(&self.fixture.host, branch, &files)?;
        self.wait_pending(number, &head, AWAITED)?;
        Ok((number, head))
    }

    fn wait_pending(&self, number: u64, head: &str, cause: &str) -> Result<()> {
        self.fixture.wait_request(number, cause, |status| {
            status["headCommit"] == head
                && status["result"] == "Pending"
                && status["message"].to_string().contains(cause)
        })?;
        self.fixture.wait_status(head, StatusState::Pending).map(drop)
    }

    /// Runs the script, and waits for a successful status and these texts in the comment.
    fn expect_success(&self, (number, head): &(u64, String), texts: &[&str]) -> Result<Value> {
        self.run(*number, head)?.expect(0, &["Reported the manifests"]);
        self.fixture.wait_status(head, StatusState::Success)?;
        self.fixture.wait_comment(*number, texts)?;
        self.fixture.wait_result(*number, head, "Succeeded")
    }
}

#[test]
fn the_commit_status_covers_what_kustomize_renders() -> Result<()> {
    with_runner("gitea-kustomize", Renderer::Kustomize, |runner, main| {
        check_edits(runner, main)?;
        check_incomplete_reports(runner, main)
    })
}

#[test]
fn the_commit_status_covers_what_helm_renders() -> Result<()> {
    with_runner("gitea-helm", Renderer::Helm, |runner, main| {
        check_edits(runner, main)?;
        check_edits_without_preview(runner, main)
    })
}

/// Applies `app`, which follows the default branch and has previews, and `pinned` and `old`, which follow the branch `v1`.
fn with_runner(
    prefix: &str,
    renderer: Renderer,
    test: impl FnOnce(&Runner<'_>, &Deployment) -> Result<()>,
) -> Result<()> {
    let identity = json!({"serviceAccountName": "planner", "configRefs": [{"name": "kiln"}]});
    let settings = json!({"manifestPaths": ["deploy"], "manifestIdentity": identity, "comment": "Diff"});
    let fixture = super::start_with(
        prefix,
        settings,
        &[
            "jobs.mode=optional",
            "jobs.shareProviderSecret=true",
            "identity.serviceAccounts=optional",
        ],
    )?;
    let (host, namespace) = (&fixture.host, &fixture.namespace);
    crate::plan_requests::onboard_planner(namespace, "kiln", &["git"])?;

    let mut app = spec(&fixture, "app", "main");
    app["pullRequests"] = json!({"repositoryRef": {"name": REPOSITORY}});
    app["variablesFrom"] = json!([{"kind": "ConfigMap", "name": "settings"}]);
    let workspaces = [
        ("app", app),
        ("pinned", spec(&fixture, "pinned", "v1")),
        ("old", spec(&fixture, "old", "v1")),
    ];
    let main = Deployment {
        glaze: "blue",
        workspaces: workspaces.into(),
    };
    push(
        host,
        "main",
        &[renderer.files(&main), vec![("module/main.tf", pots("blue", 1))]].concat(),
    )?;
    push(host, "v1", &[("VERSION", "1")])?;
    push(host, "v2", &[("module/main.tf", pots("blue", 2))])?;

    let runner = Runner::new(&fixture, renderer)?;
    runner.sync()?;
    wait_current(&fixture, &["app"])?;
    for name in ["pinned", "old"] {
        namespace.wait_reason(name, "Applied")?;
    }
    test(&runner, &main)
}

fn spec(fixture: &Fixture, name: &str, branch: &str) -> Value {
    let git = json!({"url": fixture.host.url(), "secretRef": {"name": "git"}, "ref": {"branch": branch}});
    json!({
        "source": {"git": git, "path": "module"},
        "variables": [{"name": "name", "value": name}],
        "env": [{"name": "KILN_DIR", "value": fixture.namespace.world.path()}],
        "approval": {"policy": "Auto"},
        "deletionPolicy": "Destroy",
    })
}

fn edited(main: &Deployment, edit: impl FnOnce(&mut Deployment)) -> Deployment {
    let mut deployment = main.clone();
    edit(&mut deployment);
    deployment
}

fn check_edits(runner: &Runner<'_>, main: &Deployment) -> Result<()> {
    let fixture = runner.fixture;
    let summary = |status: &Value, name: &str| entry(status, name)["plan"]["summary"].clone();
    let objects = fixture.namespace.world.objects()?;

    let (_, head) = propose(&fixture.host, "readme", &[("README.md", Some("Infrastructure"))])?;
    fixture.wait_status(&head, StatusState::Success)?;

    let green = edited(main, |main| main.glaze = "green");
    let status = runner.expect_success(
        &runner.propose("variable", &green, &[])?,
        &["| `app` | Planned |"],
    )?;
    assert_eq!(summary(&status, "app"), "+0 ~1 -0");

    let bumped = edited(main, |main| {
        drop(main.workspaces.insert("pinned", spec(fixture, "pinned", "v2")))
    });
    let status = runner.expect_success(&runner.propose("ref", &bumped, &[])?, &["`pinned`", "= 1 -> 2"])?;
    assert_eq!(summary(&status, "pinned"), "+0 ~1 -0");

    let added = edited(main, |main| {
        drop(main.workspaces.insert("new", spec(fixture, "new", "main")))
    });
    let status = runner.expect_success(&runner.propose("new", &added, &[])?, &["`new`", "empty state"])?;
    assert_eq!(summary(&status, "new"), "+2 ~0 -0");

    let removed = edited(main, |main| drop(main.workspaces.remove("old")));
    runner.expect_success(
        &runner.propose("removal", &removed, &[])?,
        &["`old`", "destroys its 2 resources"],
    )?;

    let both = runner.propose("both", &green, &[("module/main.tf", pots("blue", 3))])?;
    let status = runner.expect_success(&both, &["= 1 -> 3"])?;
    assert_eq!(summary(&status, "app"), "+0 ~2 -0");
    assert_eq!(fixture.namespace.world.objects()?, objects);

    for number in 1..both.0 {
        fixture.host.close(number)?;
    }
    merge(&fixture.host, both.0)?;
    fixture.wait_request(both.0, "the outcome is final", |status| {
        entry(status, "app")["outcome"]["phase"] == "NotTracked"
    })?;
    ashlar_e2e::eventually("the requests are deleted", || {
        Ok(fixture.list("planrequests")?.is_empty())
    })?;
    runner.sync()
}

/// An empty rendering, a report for an earlier commit, and a report that lacks a request leave the status pending.
fn check_incomplete_reports(runner: &Runner<'_>, main: &Deployment) -> Result<()> {
    let fixture = runner.fixture;
    let (number, first) = runner.propose("late", &edited(main, |main| main.glaze = "white"), &[])?;
    let second = push(
        &fixture.host,
        "late",
        &[("deploy/kustomization.yaml", "resources: [missing.yaml]")],
    )?;
    runner.wait_pending(number, &second, AWAITED)?;

    assert_ne!(runner.run(number, &second)?.code, Some(0));
    let namespace = &fixture.namespace.name;
    let piped = format!(
        "git checkout -q origin/main; kubectl kustomize deploy > ~/base.yaml; git checkout -q {second}
         kubectl kustomize deploy | kubectl ashlar plan -n {namespace} -f - --base ~/base.yaml --pull-request {number} --commit {second}"
    );
    runner
        .shell(&piped)?
        .expect(1, &["The manifests have no Workspace"]);
    runner
        .run(number, &first)?
        .expect(1, &[&format!("is {second}, not {first}")]);

    let object = fixture
        .namespace
        .get("pullrequests", &format!("{REPOSITORY}-{number}"))?
        .unwrap_or_default();
    let report = |name: &str, commit: &str, field: &str, value: Value| {
        let metadata =
            json!({"name": name, "labels": {"ashlar.dev/pull-request-uid": object["metadata"]["uid"]}});
        let report = json!({"repository": REPOSITORY, "pullRequest": number, "commit": commit, "targetBranch": "main", field: value});
        create_request(
            &fixture.namespace,
            "ci",
            metadata,
            json!({"requester": "ci", "report": report}),
        )
    };
    assert_fails(
        report("empty", &second, "unchanged", json!(0)),
        "have no Workspace",
    );
    report("late", &first, "unchanged", json!(3))?;
    ashlar_e2e::eventually("the late request is deleted", || {
        Ok(fixture.list("planrequests")?.is_empty())
    })?;
    runner.wait_pending(number, &second, AWAITED)?;

    report("partial", &second, "submitted", json!(["app"]))?;
    runner.wait_pending(number, &second, "not submitted every changed Workspace")
}

/// Another identity, or a state that a new Workspace would take over, needs an approver.
fn check_edits_without_preview(runner: &Runner<'_>, main: &Deployment) -> Result<()> {
    let fixture = runner.fixture;
    let deployment = edited(main, |main| {
        main.glaze = "green";
        main.workspaces.entry("pinned").or_default()["serviceAccountName"] = json!("admin");
        main.workspaces.insert("twin", spec(fixture, "twin", "v1"));
        main.workspaces.entry("twin").or_default()["state"] = json!({"secretSuffix": "old"});
    });
    let (number, head) = runner.propose("identity", &deployment, &[])?;
    runner.run(number, &head)?.expect(
        0,
        &[
            "Not previewed: spec.serviceAccountName",
            "Not previewed: spec.state",
        ],
    );
    fixture.wait_comment(
        number,
        &[
            "spec.serviceAccountName",
            "kubectl ashlar preview pinned",
            "kubectl ashlar preview twin",
        ],
    )?;

    let bob = fixture.user("bob", "approver")?;
    // Timestamps are whole seconds, and an acceptance must be later than the list of edits.
    std::thread::sleep(std::time::Duration::from_secs(1));
    for name in ["pinned", "twin"] {
        fixture.wait_result(number, &head, "Pending")?;
        bob.plugin(&format!("preview {name} --pull-request {number} --commit {head}"))?;
    }
    fixture.wait_status(&head, StatusState::Success)?;

    // A repeated command also ends, although no Workspace exists that could complete its Operation.
    bob.plugin(&format!("preview twin --pull-request {number} --commit {head}"))?;
    assert_fails(
        bob.plugin(&format!("approve twin --pull-request {number}")),
        "cannot be approved",
    );
    Ok(())
}
