//! Pull requests on a real Gitea. Each test covers several behaviors, because Gitea starts slowly.

mod checks;
mod comments;
mod coverage;
mod decisions;
mod diamond;
mod manifests;
mod targets;

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result, ensure};
use ashlar_e2e::{Bench, condition, eventually};
use ashlar_testkit::git_hosts::{
    self, GitHost, Gitea, MergeMethod, NewPullRequest, OWNER, Status, StatusState,
};
use serde_json::{Value, json};

use super::fixture::{REPOSITORY, entry};
use crate::{kiln::PROVIDERS, team::User};

type Fixture = super::fixture::Fixture<Gitea>;

const POTS: &str = r#"
variable "name" {}
variable "glaze" { default = "GLAZE" }

resource "kiln_pot" "main" {
  name  = var.name
  glaze = var.glaze
}

resource "kiln_pot" "spare" {
  name  = "${var.name}-spare"
  glaze = "blue"
  size  = SIZE
}
"#;
/// The key appears in the list of destructions. As a value, it also gets lines of its own in the diff.
const HOSTILE: &str = r#"
variable "name" {}
variable "password" {}

resource "kiln_pot" "main" {
  for_each = toset(["` @alice \n```\n@alice \n/close\n"])
  name     = var.name
  ARGUMENTS
}
"#;
const PASSWORD: &str = "password-in-a-secret";
const DATA: &str = "resource \"terraform_data\" \"extra\" {}\n";

// Guards: guarantee a-preview-changes-nothing, guarantee a-previews-approval-covers-only-the-previewed-plan
// Guards: guarantee a-pull-requests-report-is-current
#[test]
fn a_shared_module_is_previewed_and_approved_once() -> Result<()> {
    const MODULE: &str = "modules/pots/main.tf";
    const AFFECTED: [&str; 3] = ["api", "nested", "worker"];
    // Only webhooks can cause a poll in time.
    let fixture = start("gitea-module", json!({"interval": "1h"}))?;
    let (host, namespace) = (&fixture.host, &fixture.namespace);
    let rule = json!({
        "name": "no-red", "effect": "Deny", "changes": {"types": ["kiln_pot"]}, "expression": "change.after.glaze == 'red'",
    });
    let policy = json!({
        "apiVersion": "ashlar.dev/v1alpha1", "kind": "PlanPolicy", "metadata": {"name": namespace.name},
        "spec": {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": namespace.name}}, "rules": [rule]},
    });
    namespace.apply(&policy.to_string())?;
    let call = |source: &str, name: &str| {
        format!("module \"child\" {{\n  source = \"{source}\"\n  name = \"{name}\"\n}}\n")
    };
    let mut files = vec![
        (MODULE.to_owned(), pots("blue", 1)),
        ("modules/shelf/main.tf".to_owned(), call("../pots", "nested")),
        (
            "modules/label/main.tf".to_owned(),
            format!("variable \"name\" {{}}\n{DATA}"),
        ),
    ];
    let names = [&AFFECTED[..], &["a", "b", "c", "d", "e", "f", "g"]].concat();
    files.extend(names.iter().map(|&name| {
        let text = match name {
            "api" | "worker" => call("../../modules/pots", name),
            "nested" => "module \"shelf\" { source = \"../../modules/shelf\" }\n".to_owned(),
            _ => call("../../modules/label", name),
        };
        (root(name), text)
    }));
    push(host, "main", &files)?;
    fixture.add_webhook()?;
    for name in &names {
        create_automatic(&fixture, name, json!({}))?;
    }

    // Planning the branch without merging it would revert the size.
    let first = push(host, "change", &[(MODULE, pots("green", 1))])?;
    wait_current(&fixture, &names)?;
    push(host, "main", &[(MODULE, pots("blue", 2))])?;
    require_approval(&fixture, &names)?;
    host.protect("main", &fixture.status_context())?;
    let states = state_versions(&fixture)?;
    let number = host.open_pull_request(&NewPullRequest::new("change"))?;
    let wait_comment = |commit: &str, headline: &str| {
        let text =
            format!("3 Workspaces {headline}\n\nPreview of commit `{commit:.12}` for 3 of 10 Workspaces");
        fixture.wait_comment(number, &[&text])
    };
    let comment = wait_comment(&first, "with changes")?;

    let second = push(host, "change", &[(MODULE, pots("red", 1))])?;
    let denial = wait_comment(&second, "denied")?;
    assert!(
        denial.id == comment.id && denial.text.contains("no-red"),
        "{denial:?}"
    );
    fixture.wait_status(&second, StatusState::Failure)?;
    assert!(!host.merge(number, MergeMethod::Squash)?);

    let third = push(host, "change", &[(MODULE, pots("white", 1))])?;
    assert_eq!(wait_comment(&third, "with changes")?.id, comment.id);
    let status = fixture.wait_result(number, &third, "Succeeded")?;
    for name in &names {
        let (entry, is_affected) = (entry(&status, name), AFFECTED.contains(name));
        assert_eq!(
            entry["phase"],
            if is_affected { "Planned" } else { "Unaffected" },
            "{entry:#}"
        );
        assert_eq!(
            entry["plan"]["summary"].as_str(),
            is_affected.then_some("+0 ~1 -0"),
            "{entry:#}"
        );
        assert!(entry["notes"].is_null(), "{entry:#}");
    }
    let runs = fixture.list("runs")?;
    let previews = runs.iter().filter(|run| run["spec"]["cause"] == "PullRequest");
    let planned = BTreeSet::from_iter(previews.filter_map(|run| run["spec"]["workspace"].as_str()));
    assert_eq!(planned, BTreeSet::from(AFFECTED));

    fixture.wait_comment(
        number,
        &["| Needs 1 approval (0 of 1) |", "kubectl ashlar approve"],
    )?;
    approve(&fixture.user("bob", "approver")?, number)?;
    eventually("the comment asks for no further approval", || {
        let text = fixture.wait_comment(number, &[])?.text;
        Ok(
            text.matches("| Expected to apply automatically |").count() == AFFECTED.len()
                && !text.contains("ashlar approve"),
        )
    })?;
    assert_eq!(fixture.list("planapprovals")?.len(), AFFECTED.len());
    assert_eq!(state_versions(&fixture)?, states);
    fixture.wait_status(&third, StatusState::Success)?;
    merge(host, number)?;
    for name in AFFECTED {
        fixture.wait_applied(name, digest(&status, name)?)?;
        let pot = |id: String| namespace.world.pot(&id);
        assert_eq!(pot(format!("pot-{name}-1"))?["attributes"]["glaze"], "white");
        assert_eq!(pot(format!("pot-{name}-spare-1"))?["attributes"]["size"], 2);
        fixture.wait_comment(number, &[&format!("| `{name}` | Applied | The previewed plan")])?;
    }
    assert_eq!(
        fixture.wait_comment(number, &["merged and applied"])?.id,
        comment.id
    );
    namespace.kubectl(&["delete", "planpolicy", &namespace.name])?;
    check_idle_requests(&fixture)
}

/// With 20 open pull requests, a poll costs the listing and at most one other request.
fn check_idle_requests(fixture: &Fixture) -> Result<()> {
    const BRANCHES: [&str; 5] = ["one", "two", "three", "four", "five"];
    const POLLS: usize = 6;
    let host = &fixture.host;
    for branch in BRANCHES {
        push(host, branch, &[(branch, branch)])?;
    }
    for branch in BRANCHES {
        for base in BRANCHES.into_iter().filter(|base| *base != branch) {
            host.open_pull_request(&NewPullRequest {
                base,
                ..NewPullRequest::new(branch)
            })?;
        }
    }
    patch_repository(fixture, json!({"pullRequests": {"interval": "1s"}}), "True")?;
    eventually("20 open pull requests have a commit status", || {
        let requests = fixture.list("pullrequests")?;
        let statuses = requests.iter().map(|request| &request["status"]);
        let reported =
            statuses.filter(|status| status["state"] == "Open" && status["report"]["statusHash"].is_string());
        Ok(reported.count() == 20)
    })?;
    let start = host.api_requests()?.len();
    let read = || {
        let requests = host.api_requests()?.split_off(start);
        let listings =
            Vec::from_iter((0..requests.len()).filter(|index| requests[*index].target.contains("/pulls?")));
        anyhow::Ok((requests, listings))
    };
    eventually("the operator has polled", || Ok(read()?.1.len() > POLLS))?;
    let (requests, listings) = read()?;
    let idle = &requests[listings[0]..listings[POLLS]];
    assert!(
        idle.len() <= 2 * POLLS && idle.iter().all(|request| request.method == "GET"),
        "{idle:#?}"
    );
    Ok(())
}

// Guards: guarantee a-previews-approval-covers-only-the-previewed-plan
#[test]
fn reports_are_inert_and_outdated_approvals_are_explained() -> Result<()> {
    // Without a webhook, the operator only polls.
    let fixture = start("gitea-review", json!({"comment": "Diff"}))?;
    let names = ["drifted", "overtaken", "replanned", "tuned", "hostile"];
    let mut files = Vec::from_iter(names[..4].iter().map(|name| (root(name), pots("blue", 1))));
    files.extend([
        (root("hostile"), hostile("clay = \"red\"")),
        variable_file("grey"),
    ]);
    push(&fixture.host, "main", &files)?;
    fixture.create_secret("inputs", json!({"password": PASSWORD}))?;
    for name in names {
        let variable = json!({"name": "name", "value": name});
        let password =
            json!({"name": "password", "valueFrom": {"secretKeyRef": {"name": "inputs", "key": "password"}}});
        let spec = match name {
            "tuned" => json!({"variables": [variable], "variableFiles": ["../../environments/tuned.tfvars"]}),
            "hostile" => json!({"variables": [variable, password]}),
            _ => json!({"variables": [variable]}),
        };
        create_automatic(&fixture, name, spec)?;
    }
    require_approval(&fixture, &names)?;
    let bob = fixture.user("bob", "approver")?;
    check_hostile_request(&fixture, &bob)?;
    check_outdated_approvals(&fixture, &bob)
}

/// Hostile text has no effect, forged reports are restored, and closing the pull request withdraws its approval.
fn check_hostile_request(fixture: &Fixture, bob: &User<'_>) -> Result<()> {
    let host = &fixture.host;
    let module = hostile(
        "clay = \"white\"\n  glaze = each.key\n  finish = var.password\n  secret = \"secret-in-git\"",
    );
    let commit = push(host, "hostile", &[(root("hostile"), module)])?;
    let number = host.open_pull_request(&NewPullRequest {
        author: "carol",
        ..NewPullRequest::new("hostile")
    })?;
    let comment = fixture.wait_comment(
        number,
        &[
            "#### Destructions",
            "```diff",
            "@alice",
            "/close",
            "(sensitive value)",
        ],
    )?;
    for text in [PASSWORD, "secret-in-git", "\n/close"] {
        assert!(!comment.text.contains(text), "{}", comment.text);
    }
    let mentions = || {
        let path = format!(
            "/repos/{OWNER}/{}/issues?type=pulls&mentioned_by=alice",
            git_hosts::REPOSITORY
        );
        anyhow::Ok(
            host.call(OWNER, "GET", &path, &Value::Null)?
                .as_array()
                .map(Vec::len),
        )
    };
    assert_eq!(mentions()?, Some(0), "{}", comment.text);
    host.add_comment(number, "bob", "Please look, @alice .")?;
    eventually("Gitea lists a real mention", || Ok(mentions()? == Some(1)))?;

    // The first comment can be from before the other previews ended. The final one is posted before the success.
    fixture.wait_status(&commit, StatusState::Success)?;
    let comment = fixture.wait_comment(number, &[])?;
    host.edit_comment(comment.id, OWNER, "Nothing is destroyed.")?;
    let forged = Status {
        target_url: None,
        state: StatusState::Failure,
        description: "Forged".to_owned(),
    };
    host.post_status(&commit, &fixture.status_context(), "carol", &forged)?;
    assert_eq!(fixture.wait_comment(number, &[&comment.text])?.id, comment.id);
    fixture.wait_status(&commit, StatusState::Success)?;

    approve(bob, number)?;
    assert_eq!(fixture.list("planapprovals")?.len(), 1);
    host.close(number)?;
    fixture.wait_comment(number, &["closed without a merge"])?;
    assert_eq!(fixture.list("planapprovals")?, Vec::<Value>::new());
    Ok(())
}

/// One pull request changes four Workspaces. Only the plan of `tuned`, whose variable file changes, remains the same.
fn check_outdated_approvals(fixture: &Fixture, bob: &User<'_>) -> Result<()> {
    const DRIFT: &str = "there is drift at";
    const MERGE: &str = "another commit or merge changed the files";
    let (host, world) = (&fixture.host, &fixture.namespace.world);
    let cases = [
        ("drifted", DRIFT, "kiln_pot.spare: update is now planned"),
        ("overtaken", MERGE, "terraform_data.extra: create is now planned"),
        ("replanned", MERGE, "terraform_data.extra: create is now planned"),
    ];
    let mut files = Vec::from(cases.map(|(name, ..)| (root(name), pots("green", 1))));
    files.push(variable_file("green"));
    let commit = push(host, "change", &files)?;
    let number = host.open_pull_request(&NewPullRequest::new("change"))?;
    let approved = fixture.wait_result(number, &commit, "Succeeded")?;
    approve(bob, number)?;
    let open_other = |name: &str| {
        let commit = push(host, name, &[(format!("stacks/{name}/extra.tf"), DATA)])?;
        anyhow::Ok((host.open_pull_request(&NewPullRequest::new(name))?, commit))
    };

    let (other, other_commit) = open_other("replanned")?;
    fixture.wait_phase(other, &other_commit, "replanned", "Planned")?;
    merge(host, other)?;
    fixture.wait_request(number, "the other merge is previewed", |status| {
        entry(status, "replanned")["plan"]["summary"] == "+1 ~1 -0"
    })?;

    // These changes come too late for another preview.
    patch_repository(fixture, json!({"suspend": true}), "False")?;
    merge(host, open_other("overtaken")?.0)?;
    let mut pot = world.pot("pot-drifted-spare-1")?;
    pot["attributes"]["glaze"] = json!("black");
    world.put_pot("pot-drifted-spare-1", &pot)?;
    merge(host, number)?;
    patch_repository(fixture, json!({"suspend": false}), "True")?;

    fixture.wait_applied("tuned", digest(&approved, "tuned")?)?;
    assert_eq!(world.pot("pot-tuned-1")?["attributes"]["glaze"], "green");
    for (name, cause, difference) in cases {
        let reason = format!("the plan differs from the one approved on pull request {number}: {cause}");
        fixture.namespace.wait(name, &reason, |workspace| {
            let approval = &workspace["status"]["approval"];
            let is_explained = approval["ignored"][0]["message"].as_str()?.contains(&reason);
            (is_explained && approval["state"] == "Pending").then_some(())
        })?;
        let review = String::from_utf8(bob.output(&format!("ashlar plan {name}"), "")?.stderr)?;
        let explanation = format!("The approval by bob does not count: {reason}");
        assert!(
            review.contains(&explanation) && review.contains(difference),
            "{review}"
        );
        let row = format!("| `{name}` | **Needs approval** | An approval does not count: {reason}");
        fixture.wait_comment(number, &[&row, &format!("kubectl ashlar approve {name} -n ")])?;
        assert_eq!(
            world.pot(&format!("pot-{name}-1"))?["attributes"]["glaze"],
            "blue"
        );
    }

    // A later pull request carries the update that still awaits approval.
    let pending = "already pending on the target branch: `update kiln_pot.main`";
    fixture.wait_comment(open_other("drifted")?.0, &[pending])?;
    Ok(())
}

fn start(prefix: &str, settings: Value) -> Result<Fixture> {
    start_with(prefix, settings, &[])
}

/// Like [`start`], with further chart values.
fn start_with(prefix: &str, settings: Value, values: &[&str]) -> Result<Fixture> {
    let bench = Bench::open()?;
    let fixture = Fixture::start(
        &bench,
        prefix,
        Gitea::start(&ashlar_e2e::tool("ASHLAR_GITEA")?)?,
        values,
    )?;
    fixture.create_repository(json!({"pullRequests": settings}))?;
    Ok(fixture)
}

/// The file that declares one resource in a Workspace's directory.
fn resource(workspace: &str, name: &str) -> (String, String) {
    let text = format!("resource \"terraform_data\" \"{name}\" {{}}\n");
    (format!("stacks/{workspace}/{name}.tf"), text)
}

/// Opens a pull request for `main`, and returns its number and its head commit. `None` deletes a file.
fn propose(host: &Gitea, branch: &str, files: &[(&str, Option<&str>)]) -> Result<(u64, String)> {
    let head = host.commit(branch, "main", files)?;
    Ok((host.open_pull_request(&NewPullRequest::new(branch))?, head))
}

fn pots(glaze: &str, size: u32) -> String {
    format!("{PROVIDERS}{POTS}")
        .replace("GLAZE", glaze)
        .replace("SIZE", &size.to_string())
}

fn hostile(arguments: &str) -> String {
    format!("{PROVIDERS}{HOSTILE}").replace("ARGUMENTS", arguments)
}

fn root(workspace: &str) -> String {
    format!("stacks/{workspace}/main.tf")
}

fn variable_file(glaze: &str) -> (String, String) {
    (
        "environments/tuned.tfvars".to_owned(),
        format!("glaze = \"{glaze}\"\n"),
    )
}

fn digest<'a>(status: &'a Value, workspace: &str) -> Result<&'a str> {
    let digest = entry(status, workspace)["plan"]["digest"].as_str();
    digest.with_context(|| format!("{workspace} has no plan in {status:#}"))
}

fn push(host: &Gitea, branch: &str, files: &[(impl AsRef<str>, impl AsRef<str>)]) -> Result<String> {
    let files = Vec::from_iter(
        files
            .iter()
            .map(|(path, text)| (path.as_ref(), Some(text.as_ref()))),
    );
    host.commit(branch, "main", &files)
}

/// Retries, because Gitea checks for conflicts in the background.
fn merge(host: &Gitea, number: u64) -> Result<()> {
    eventually("Gitea accepts the merge", || {
        host.merge(number, MergeMethod::Squash)
    })
}

/// Approves all previews at the prompt. Retries while one has not finished.
fn approve(user: &User<'_>, number: u64) -> Result<()> {
    eventually("the previews are approved", || {
        match user.kubectl(&format!("ashlar approve --pull-request {number}"), "yes\n") {
            Err(error) if error.to_string().contains("has not finished") => Ok(false),
            result => result.map(|_| true),
        }
    })
}

fn patch_repository(fixture: &Fixture, spec: Value, ready: &str) -> Result<()> {
    let path = fixture.path(&format!("repositories/{REPOSITORY}"));
    fixture.namespace.api().patch(&path, &json!({"spec": spec}))?;
    let is_handled = |repository: &Value| condition(repository, "Ready").as_deref() == Some(ready);
    fixture
        .wait_repository(&format!("Ready is {ready}"), is_handled)
        .map(drop)
}

fn create_automatic(fixture: &Fixture, name: &str, mut spec: Value) -> Result<()> {
    spec["approval"] = json!({"policy": "Auto"});
    fixture.create_workspace(name, &format!("stacks/{name}"), spec)
}

/// Waits until the Workspaces have applied the head of the default branch.
fn wait_current(fixture: &Fixture, names: &[&str]) -> Result<()> {
    let head = fixture.host.head("main")?;
    names.iter().try_for_each(|name| {
        fixture
            .namespace
            .wait(name, &format!("{name} has applied {head}"), |workspace| {
                let is_fetched = workspace["status"]["source"]["revision"]
                    .as_str()?
                    .contains(&head);
                let is_ready =
                    condition(workspace, "Ready")? == "True" && condition(workspace, "Reconciling").is_none();
                (is_fetched && is_ready).then_some(())
            })
    })
}

/// Switches the Workspaces to `Manual` once they are current.
fn require_approval(fixture: &Fixture, names: &[&str]) -> Result<()> {
    wait_current(fixture, names)?;
    for name in names {
        fixture
            .namespace
            .patch(name, &json!({"spec": {"approval": {"policy": "Manual"}}}))?;
    }
    wait_current(fixture, names)
}

/// The resource versions of the states' Secrets and Leases, by name.
fn state_versions(fixture: &Fixture) -> Result<BTreeMap<String, Value>> {
    let mut versions = BTreeMap::new();
    for (group, resource) in [("api/v1", "secrets"), ("apis/coordination.k8s.io/v1", "leases")] {
        let path = format!("/{group}/namespaces/{}/{resource}", fixture.namespace.name);
        let list = fixture.namespace.api().get(&path)?;
        for metadata in list["items"]
            .as_array()
            .into_iter()
            .flatten()
            .map(|item| &item["metadata"])
        {
            let name = metadata["name"].as_str().filter(|name| name.contains("tfstate-"));
            versions.extend(name.map(|name| (name.to_owned(), metadata["resourceVersion"].clone())));
        }
    }
    ensure!(!versions.is_empty(), "the namespace has no states");
    Ok(versions)
}
