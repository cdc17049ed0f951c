//! The plugin names every obstacle, and the commands that it prints run in a shell.

use std::{
    cell::RefCell,
    io::{Seek, Write},
    os::unix::fs::symlink,
    process::Command,
    thread,
};

use anyhow::{Context, Result, anyhow, ensure};
use ashlar_e2e::{Bench, Namespace, Operator, eventually, message, reason};
use ashlar_testkit::tools;
use serde_json::{Value, json};

use crate::{
    kiln,
    team::{APP, Team, User},
};

/// Runs a printed command in a shell, adding only the user, and answers `yes`. Returns whether it succeeded, and both output
/// streams in the order of writing.
fn shell(team: &Team, user: &str, command: &str) -> Result<(bool, String)> {
    let (bench, directory) = (&team.namespace.bench, tempfile::tempdir()?);
    symlink(&bench.ashlar, directory.path().join("kubectl-ashlar"))?;
    symlink(tools::kubectl()?, directory.path().join("kubectl"))?;
    let mut answer = tempfile::tempfile()?;
    answer.write_all(b"yes\n")?;
    answer.rewind()?;
    let group = if user == "bob" { "--as-group=sre" } else { "" };
    let output = Command::new("/bin/sh")
        .args(["-c", &format!("{command} --as {user} {group} 2>&1")])
        .env("PATH", directory.path())
        .env("KUBECONFIG", &bench.kubeconfig)
        .stdin(answer)
        .output()?;
    Ok((output.status.success(), String::from_utf8(output.stdout)?))
}

fn plugin(team: &Team, user: &str, line: &str) -> Result<(bool, String)> {
    shell(
        team,
        user,
        &format!("kubectl ashlar {line} -n {}", team.namespace.name),
    )
}

fn explain(team: &Team, name: &str) -> Result<String> {
    team.user("viewer").plugin(&format!("explain {name}"))
}

fn commands(text: &str) -> impl Iterator<Item = &str> {
    text.lines().filter(|line| line.starts_with("  kubectl "))
}

fn wait_obstacles(team: &Team, name: &str, wanted: &[&str]) -> Result<()> {
    team.namespace.wait(
        name,
        &format!("{name} has the obstacles {wanted:?}"),
        |workspace| {
            let status = &workspace["status"];
            let mut reasons = Vec::from_iter(
                status["obstacles"]
                    .as_array()?
                    .iter()
                    .map(|obstacle| &obstacle["reason"]),
            );
            for wanted in wanted {
                reasons.remove(reasons.iter().position(|reason| *reason == wanted)?);
            }
            (status["observedGeneration"] == workspace["metadata"]["generation"]).then_some(())
        },
    )
}

/// One Workspace of a shared namespace.
struct Case<'a> {
    team: &'a Team,
    name: &'a str,
}

impl Case<'_> {
    fn write(&self, port: u16, mut spec: Value) -> Result<()> {
        let module = format!("resource \"terraform_data\" \"rule\" {{ input = {{ port = {port} }} }}");
        spec["source"] = json!({"inline": {"files": {"main.tf": module}}});
        spec["retryInterval"] = json!("2s");
        let metadata = json!({"name": self.name, "annotations": {"ashlar.dev/author": "author"}});
        let manifest = json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": metadata, "spec": spec});
        let author = self.team.user("author");
        author
            .kubectl("apply --openapi-patch=false -f -", &manifest.to_string())
            .map(drop)
    }

    fn wait(&self, reasons: &[&str]) -> Result<()> {
        wait_obstacles(self.team, self.name, reasons)
    }

    fn run(&self, user: &str, verb: &str) -> Result<()> {
        self.team
            .user(user)
            .plugin(&format!("{verb} {}", self.name))
            .map(drop)
    }

    fn assert_names(&self, reasons: [&str; 2]) -> Result<()> {
        self.wait(&reasons)?;
        // The list is absent during a plan.
        eventually(&format!("explain {} names {reasons:?}", self.name), || {
            let text = explain(self.team, self.name)?;
            let headings = Vec::from_iter(text.lines().filter(|line| !line.starts_with(' ')));
            let count = |reason: &str| headings.iter().filter(|line| line.contains(reason)).count();
            Ok(reasons
                .iter()
                .all(|reason| count(reason) >= reasons.iter().filter(|other| *other == reason).count()))
        })
    }

    /// Runs the printed commands until the plan is applied. One command can make the next one obsolete, so it may fail.
    fn follow(&self) -> Result<()> {
        eventually(&format!("the printed commands apply {}", self.name), || {
            let text = explain(self.team, self.name)?;
            for command in commands(&text) {
                let users: &[&str] = if command.contains(" approve ") {
                    &["carol", "bob"]
                } else {
                    &["author"]
                };
                for user in users {
                    let (_, output) = shell(self.team, user, command)?;
                    ensure!(
                        !output.contains("Usage:") && !output.contains("forbidden"),
                        "{command}: {output}"
                    );
                }
            }
            Ok(text.starts_with("The Workspace is up to date.") && self.is_applied()?)
        })
    }

    fn is_applied(&self) -> Result<bool> {
        Ok(reason(&self.team.namespace.workspace(self.name)?, "Applied").as_deref() == Some("Succeeded"))
    }
}

fn auto() -> Value {
    json!({"approval": {"policy": "Auto"}})
}

fn with_closed_window(mut spec: Value) -> Value {
    spec["applyWindows"] =
        json!([{"name": "always", "kind": "Deny", "schedule": "0 * * * *", "duration": "2h"}]);
    spec
}

/// A Workspace's name, and a function that produces its two obstacles and makes the edits for which no command is printed.
type Pair = (&'static str, fn(&Case<'_>) -> Result<()>);

/// A freeze covers the whole namespace, so these pairs come first.
const FROZEN_PAIRS: [Pair; 3] = [
    ("manual-freeze", |case| {
        case.write(1, json!({}))?;
        case.assert_names(["ManualApproval", "Frozen"])
    }),
    ("deny-freeze", |case| {
        case.write(22, auto())?;
        case.assert_names(["PolicyDenied", "Frozen"])?;
        case.write(443, auto())
    }),
    ("input-freeze", |case| {
        let mut spec = auto();
        spec["env"] = json!([{"name": "REGION", "valueFrom": {"configMapKeyRef": {"name": "settings", "key": "region"}}}]);
        case.write(1, spec)?;
        case.assert_names(["InputMissing", "Frozen"])?;
        case.team
            .namespace
            .kubectl(&["create", "configmap", "settings", "--from-literal=region=north"])
            .map(drop)
    }),
];

const OTHER_PAIRS: [Pair; 7] = [
    ("manual-window", |case| {
        case.write(1, with_closed_window(json!({})))?;
        case.assert_names(["ManualApproval", "AwaitingWindow"])?;
        case.write(1, json!({}))
    }),
    ("suspended-manual", |case| {
        case.write(1, json!({}))?;
        case.wait(&["ManualApproval"])?;
        case.run("author", "suspend")?;
        case.assert_names(["Suspended", "ManualApproval"])
    }),
    ("hold-window", |case| {
        case.write(1, with_closed_window(auto()))?;
        case.team.namespace.wait_reason(case.name, "AwaitingWindow")?;
        case.run("carol", "reject")?;
        case.wait(&["ApprovalRejected"])?;
        case.write(2, with_closed_window(auto()))?;
        case.assert_names(["ChangesHeld", "AwaitingWindow"])?;
        case.write(2, auto())
    }),
    ("dependency-manual", |case| {
        let base = Case {
            team: case.team,
            name: "base",
        };
        base.write(1, json!({}))?;
        case.write(1, json!({}))?;
        case.wait(&["ManualApproval"])?;
        case.write(1, json!({"dependsOn": [{"name": "absent"}, {"name": "base"}]}))?;
        case.wait(&["DependencyNotReady", "ManualApproval"])?;
        let (_, text) = plugin(case.team, "bob", &format!("explain {}", case.name))?;
        ensure!(
            text.contains("/absent, which") && text.contains("/base, which"),
            "{text}"
        );
        case.write(1, json!({"dependsOn": [{"name": "base"}]}))?;
        case.assert_names(["DependencyNotReady", "ManualApproval"])?;
        base.follow()
    }),
    ("rejection-suspended", |case| {
        case.write(1, json!({}))?;
        case.wait(&["ManualApproval"])?;
        case.run("carol", "reject")?;
        case.run("author", "suspend")?;
        case.assert_names(["ApprovalRejected", "Suspended"])
    }),
    ("two-requirements", |case| {
        case.write(80, auto())?;
        case.assert_names(["PolicyRequiresApproval", "PolicyRequiresApproval"])?;
        let (_, text) = plugin(case.team, "bob", &format!("plan {}", case.name))?;
        ensure!(
            text.contains("(0 of 2 approvals)") && text.contains("(0 of 1 approvals)"),
            "{text}"
        );
        Ok(())
    }),
    ("plan-only-suspended", |case| {
        case.write(1, json!({"mode": "PlanOnly"}))?;
        case.wait(&["PlanOnly"])?;
        case.run("author", "suspend")?;
        case.assert_names(["PlanOnly", "Suspended"])?;
        case.write(1, json!({"mode": "Manage"}))
    }),
];

fn run_concurrently(team: &Team, pairs: impl IntoIterator<Item = Pair>) -> Result<()> {
    thread::scope(|scope| {
        let threads = Vec::from_iter(
            pairs
                .into_iter()
                .map(|(name, step)| scope.spawn(move || step(&Case { team, name }).context(name))),
        );
        threads
            .into_iter()
            .try_for_each(|thread| thread.join().map_err(|_| anyhow!("a pair panicked"))?)
    })
}

#[test]
fn both_obstacles_of_a_pair_are_named_and_their_remedies_end_in_an_apply() -> Result<()> {
    let team = Team::new("pairs", &[])?;
    let on_port = |port: u16, mut rule: Value| {
        rule["changes"] = json!({"actions": ["create"]});
        rule["expression"] = json!(format!("change.after.input.port == {port}"));
        rule
    };
    let rules = [
        on_port(22, json!({"name": "ssh", "effect": "Deny"})),
        on_port(
            80,
            json!({"name": "two", "effect": "RequireApproval", "require": {"count": 2}}),
        ),
        on_port(
            80,
            json!({"name": "sre", "effect": "RequireApproval", "require": {"groups": ["sre"]}}),
        ),
    ];
    team.set_policy(json!({"rules": rules, "freeze": true}))?;
    run_concurrently(&team, FROZEN_PAIRS)?;
    team.set_policy(json!({"rules": rules}))?;
    run_concurrently(&team, OTHER_PAIRS)?;
    let pairs = FROZEN_PAIRS.into_iter().chain(OTHER_PAIRS);
    run_concurrently(
        &team,
        pairs.map(|(name, _)| -> Pair { (name, |case| case.follow()) }),
    )
}

#[test]
fn a_failed_apply_leads_the_output_until_an_apply_succeeds() -> Result<()> {
    let team = Team::new("failed", &[])?;
    let (namespace, name) = (&team.namespace, kiln::NAME);
    let fault = json!({"op": "create", "type": "kiln_pot", "key": "b", "summary": "Quota exceeded", "detail": "Ask for more."});
    namespace.world.faults(&json!([fault]))?;
    let module =
        "resource \"kiln_pot\" \"a\" { name = \"a\" }\nresource \"kiln_pot\" \"b\" { name = \"b\" }\n";
    namespace.apply(&kiln::workspace(namespace, module, json!({})))?;
    let first = namespace.pending(name, "")?;
    namespace.approve(name, &first)?;
    namespace.pending(name, &first)?;
    let run = team.applies()?.remove(0);
    let run = run["metadata"]["name"].as_str().context("the Run has no name")?;

    let (_, log) = plugin(&team, "bob", "logs pots")?;
    assert!(
        log.contains("The last apply failed.") && log.contains(run),
        "{log}"
    );
    let (_, log) = shell(&team, "bob", commands(&log).next().context("no command")?)?;
    assert!(log.contains("Quota exceeded"), "{log}");

    namespace.world.faults(&json!([]))?;
    for verb in ["explain", "plan", "approve"] {
        let (succeeded, text) = plugin(&team, "bob", &format!("{verb} pots"))?;
        assert!(
            succeeded && text.starts_with("The last apply failed."),
            "{verb}: {text}"
        );
        assert!(
            text.contains("Quota exceeded") && text.contains(run),
            "{verb}: {text}"
        );
        if let Some((review, _)) = text.split_once("created: bob approved") {
            assert!(!review.contains("Workspace status"), "{text}");
        }
    }
    namespace.wait_reason(name, "Applied")?;
    for verb in ["explain", "plan", "logs"] {
        let (_, text) = plugin(&team, "bob", &format!("{verb} pots"))?;
        assert!(!text.contains("The last apply failed."), "{verb}: {text}");
    }
    Ok(())
}

#[test]
fn the_condition_of_an_uncertain_change_leads_to_commands_that_resolve_it() -> Result<()> {
    let team = Team::new("resolve", &[])?;
    team.grant("author", "state-admin")?;
    let (namespace, world) = (&team.namespace, &team.namespace.world);
    let module = r#"resource "kiln_pot" "broker" {
      for_each = toset(["b"])
      name     = each.key
    }"#;
    world.faults(&json!([{"op": "create", "key": "b", "crash": true}]))?;
    namespace.apply(&kiln::workspace(namespace, module, auto()))?;
    let suggested = namespace.wait(kiln::NAME, "Ready suggests a command", |workspace| {
        let mut spans = message(workspace, "Ready").split('`');
        let command = spans.rfind(|span| span.starts_with("kubectl "))?;
        (reason(workspace, "Ready")? == "UncertainChanges").then(|| command.to_owned())
    })?;
    world.faults(&json!([]))?;

    // The obstacles are absent during a plan.
    let printed = RefCell::new(String::new());
    eventually("the suggested command prints the resolve commands", || {
        let (succeeded, text) = shell(&team, "author", &suggested)?;
        ensure!(succeeded, "`{suggested}` does not run as printed: {text}");
        let is_listed = commands(&text).any(|command| command.contains(" resolve "));
        printed.replace(text);
        Ok(is_listed)
    })?;
    let printed = printed.into_inner();
    let resolve = |option: &str| {
        let command = commands(&printed).find(|command| command.contains(option));
        let command = command.with_context(|| format!("no command has {option}: {printed}"))?;
        shell(&team, "author", command)
    };

    let (succeeded, text) = resolve("--import '<ID>'")?;
    assert!(!succeeded && text.contains("ID"), "{text}");
    assert_eq!(
        namespace
            .kubectl(&["get", "operations.ashlar.dev", "-o", "name"])?
            .trim(),
        ""
    );

    let (succeeded, text) = resolve("--absent")?;
    assert!(succeeded, "{text}");
    eventually("the pot is created", || {
        Ok(world.count("finish", "create", "b")? == 1)
    })?;
    let workspace = namespace.wait_reason(kiln::NAME, "Applied")?;
    assert_eq!(workspace["status"]["run"], Value::Null);
    Ok(())
}

#[test]
fn a_user_learns_before_the_review_that_an_approval_would_not_count() -> Result<()> {
    let team = Team::new("ignored", &[])?;
    team.grant("author", "approver")?;
    let author = team.user("author");
    author.write(
        "1",
        json!({"approval": {"require": {"groups": ["sre"], "excludeAuthor": true}}}),
    )?;
    let digest = team.namespace.pending(APP, "")?;
    for user in ["author", "carol"] {
        let (succeeded, text) = plugin(&team, user, "approve app")?;
        assert!(!succeeded && !text.contains("terraform_data.rule"), "{text}");
        assert!(
            text.contains("would not count") && text.contains("A member of the group sre"),
            "{text}"
        );
    }
    assert_eq!(team.user("viewer").kubectl("get planapprovals -o name", "")?, "");

    // A script gets the warning, and its approval is recorded.
    let (_, text) = plugin(&team, "author", &format!("approve app --digest {digest} --yes"))?;
    let (warning, _) = text
        .split_once("created: author approved")
        .with_context(|| text.clone())?;
    assert!(warning.contains("would not count"), "{text}");

    // An approval that does not count still withdraws the user's rejection.
    team.user("carol").plugin("reject app")?;
    wait_obstacles(&team, APP, &["ApprovalRejected"])?;
    thread::sleep(std::time::Duration::from_secs(1));
    let (_, text) = plugin(&team, "carol", "approve app")?;
    assert!(text.contains("created: carol approved"), "{text}");

    // The command in an error also runs as printed.
    let (_, text) = plugin(
        &team,
        "bob",
        &format!("approve app --digest sha256:{}", "0".repeat(64)),
    )?;
    let (_, command) = text
        .split_once("Review it with: ")
        .with_context(|| text.clone())?;
    let (succeeded, text) = shell(&team, "bob", command.trim())?;
    assert!(succeeded && text.contains(&digest), "{text}");

    team.user("bob").approve(&digest)?;
    team.wait_applied(1).map(drop)
}

#[test]
fn in_a_terminating_namespace_approve_gives_the_remedy_of_the_obstacle() -> Result<()> {
    let bench = Bench::open()?;
    let tenant = Namespace::without_release(&bench, "ending")?;
    let values = [
        format!("watchNamespaces={{{}}}", tenant.name),
        "protectNamespaces=true".to_owned(),
    ];
    let system = Namespace::with_values(&bench, "system", &values)?;
    let operator = Operator::start(&system, &[])?;
    let mut spec = auto();
    spec["deletionPolicy"] = json!("Destroy");
    spec["source"] = json!({"inline": {"files": {"main.tf": "resource \"terraform_data\" \"a\" {}"}}});
    tenant.apply_workspace(APP, &spec)?;
    tenant.wait_reason(APP, "Applied")?;

    // The rule comes after the deletion, which it would otherwise prevent.
    operator.stop()?;
    bench.kubectl(&["delete", "namespace", &tenant.name, "--wait=false"])?;
    let rule = json!({"name": "deletions", "effect": "RequireApproval", "changes": {"actions": ["delete"]}, "require": {"count": 1}});
    let selector = json!({"matchLabels": {"kubernetes.io/metadata.name": tenant.name}});
    let policy = json!({
        "apiVersion": "ashlar.dev/v1alpha1", "kind": "PlanPolicy", "metadata": {"name": tenant.name},
        "spec": {"namespaceSelector": selector, "rules": [rule]},
    });
    system.apply(&policy.to_string())?;
    let _operator = Operator::start(&system, &[])?;
    let remedy = "set spec.deletionPolicy to Retain";
    tenant.wait(APP, "the destroy needs approval", |workspace| {
        let is_waiting = reason(workspace, "Ready")? == "AwaitingApproval";
        (is_waiting && message(workspace, "Ready").contains(remedy)).then_some(())
    })?;

    // The namespace's RoleBindings are gone.
    for verb in ["approve", "plan", "explain"] {
        let output = User::new(&tenant, "admin")
            .output(&format!("ashlar {verb} app --as-group=system:masters"), "")?;
        let text = String::from_utf8([output.stdout, output.stderr].concat())?;
        assert!(
            text.contains(remedy) && !text.contains("approvedPlan"),
            "{verb}: {text}"
        );
    }
    tenant.patch(APP, &json!({"spec": {"deletionPolicy": "Retain"}}))?;
    tenant.wait_gone(APP)
}
