//! Nothing is applied against a state that is not the Workspace's own, and the advice in the condition works.

use anyhow::{Context, Result};
use ashlar_e2e::{Bench, Namespace, Operator, message};
use ashlar_testkit::process;
use serde_json::{Value, json};

use crate::{
    kiln::{self, NAME},
    terraform::Terraform,
};

const MODULE: &str = "resource \"terraform_data\" \"a\" {}\n";

fn auto(module: &str) -> Value {
    json!({"approval": {"policy": "Auto"}, "source": {"inline": {"files": {"main.tf": module}}}})
}

fn state_data(namespace: &Namespace, suffix: &str) -> Result<Option<Value>> {
    let secret = namespace.get("secret", &format!("tfstate-default-{suffix}"))?;
    Ok(secret.map(|secret| secret["data"].clone()))
}

#[test]
fn a_replaced_or_older_state_stops_the_workspace() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "conflict")?;
    let _operator = Operator::start(&namespace, &[])?;
    let apply = |count: usize| {
        let module = format!(
            "resource \"kiln_pot\" \"a\" {{\n  count = {count}\n  name = \"a${{count.index}}\"\n}}\n"
        );
        namespace.apply(&kiln::workspace(
            &namespace,
            &module,
            json!({"approval": {"policy": "Auto"}}),
        ))?;
        namespace.wait_reason(NAME, "Applied")?;
        state_data(&namespace, NAME)
    };
    let restore = |data: &Option<Value>, token: &str| {
        let patch = json!({"data": data}).to_string();
        namespace.kubectl(&["patch", "secret", "tfstate-default-pots", "-p", &patch])?;
        namespace.request(NAME, token)
    };
    let (older, current) = (apply(1)?, apply(2)?);

    namespace.kubectl(&["delete", "secret", "tfstate-default-pots"])?;
    Terraform::new(&namespace, NAME, MODULE)?;
    namespace.request(NAME, "initialized")?;
    let stopped = namespace.wait_reason(NAME, "StateConflict")?;
    assert!(
        message(&stopped, "Stalled").contains("another lineage"),
        "{stopped:#}"
    );
    restore(&current, "current")?;
    namespace.wait_reason(NAME, "NoChanges")?;

    restore(&older, "older")?;
    let stopped = namespace.wait_reason(NAME, "StateConflict")?;
    assert!(
        message(&stopped, "Stalled").contains("older than expected"),
        "{stopped:#}"
    );
    assert_eq!(namespace.world.count("start", "create", "")?, 2);
    let annotation = message(&stopped, "Ready")
        .rsplit(' ')
        .next()
        .context("no advice")?;
    namespace.kubectl(&["annotate", "asw", NAME, annotation])?;
    // The accepted state lacks an object that exists, so its creation is held.
    namespace.approve(NAME, &namespace.pending(NAME, "")?)?;
    namespace.wait_reason(NAME, "Applied")?;

    // The annotation is still set, but it does not cover a second rollback.
    restore(&older, "again")?;
    namespace.wait_reason(NAME, "StateConflict")?;
    assert_eq!(namespace.world.count("start", "create", "")?, 3);
    Ok(())
}

#[test]
fn an_accepted_state_stays_accepted_when_the_plan_refreshes_it() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "accepted")?;
    let _operator = Operator::start(&namespace, &[])?;
    // The Workspace's first plan adds this data source to the other state, which raises its serial.
    let module = format!("{MODULE}data \"local_file\" \"source\" {{ filename = \"main.tf\" }}\n");
    namespace.apply_workspace("w", &auto(&module))?;
    namespace.wait_reason("w", "Applied")?;
    namespace.kubectl(&["delete", "secret", "tfstate-default-w"])?;
    Terraform::new(&namespace, "w", MODULE)?.run(&["apply", "-auto-approve"])?;
    namespace.request("w", "replaced")?;
    let annotation = namespace.wait("w", "the other state is reported", |workspace| {
        let message = message(workspace, "Stalled").split_once("It tracks 1 ")?.1;
        message.rsplit(' ').next().map(str::to_owned)
    })?;
    namespace.kubectl(&["annotate", "asw", "w", &annotation])?;
    assert_eq!(
        namespace.wait_reason("w", "NoChanges")?["status"]["state"]["resourceCount"],
        2
    );
    Ok(())
}

#[test]
fn a_state_elsewhere_is_migrated_adopted_or_overridden() -> Result<()> {
    let bench = Bench::open()?;
    let namespace = Namespace::new(&bench, "elsewhere")?;
    let _operator = Operator::start(&namespace, &[])?;
    let terraform = Terraform::new(&namespace, "original", MODULE)?;
    terraform.run(&["apply", "-auto-approve"])?;
    let exported = namespace.world.path().join("FILE");
    std::fs::write(&exported, terraform.run(&["state", "pull"])?)?;
    let mut remote = auto(&format!("terraform {{\n  backend \"s3\" {{}}\n}}\n{MODULE}"));

    namespace.apply_workspace("migrated", &remote)?;
    let stopped = namespace.wait_reason("migrated", "StateElsewhere")?;
    let command = message(&stopped, "Stalled")
        .split('`')
        .find_map(|part| part.strip_prefix("ashlar "));
    process::output(
        bench
            .cli()
            .args(command.context("no advice")?.split(' '))
            .current_dir(namespace.world.path()),
    )?;
    namespace.wait_reason("migrated", "NoChanges")?;

    // A plan from PlanOnly mode is checked when it would be applied.
    remote["mode"] = json!("PlanOnly");
    namespace.apply_workspace("new", &remote)?;
    namespace.wait_reason("new", "PlanOnly")?;
    namespace.patch("new", &json!({"spec": {"mode": "Manage"}}))?;
    namespace.wait_reason("new", "StateElsewhere")?;
    assert_eq!(state_data(&namespace, "new")?, None);
    namespace.patch("new", &json!({"spec": {"state": {"ignoreExternal": true}}}))?;
    namespace.wait_reason("new", "Applied")?;

    // An earlier apply exempts the backend block only if it already had that block.
    let stub = "output \"stub\" { value = 1 }\n";
    let backend = "terraform {\n  backend \"s3\" {}\n}\n";
    namespace.apply_workspace("stub", &auto(stub))?;
    namespace.wait_reason("stub", "Applied")?;
    namespace.apply_workspace("stub", &auto(&format!("{backend}{MODULE}")))?;
    namespace.wait_reason("stub", "StateElsewhere")?;
    for (mode, reason) in [("Destroy", "Destroyed"), ("Manage", "Applied")] {
        namespace.patch("migrated", &json!({"spec": {"mode": mode}}))?;
        namespace.wait_reason("migrated", reason)?;
    }

    let push = [
        "state",
        "push",
        "--namespace",
        &namespace.name,
        "--suffix",
        "us-east-1",
    ];
    process::output(bench.cli().args(push).arg(&exported))?;
    let mut adopting = auto(MODULE);
    for (name, suffix) in [("us-east-1", "us-east-1"), ("renamed", "original")] {
        adopting["state"] = json!({"secretSuffix": suffix});
        // The first state is found by its suffix, the second by its previous owner.
        if name != suffix {
            namespace.apply_workspace(name, &adopting)?;
            namespace.wait_reason(name, "NoChanges")?;
            namespace.kubectl(&["delete", "asw", name])?;
        }
        namespace.apply_workspace(name, &auto(MODULE))?;
        let stopped = namespace.wait_reason(name, "StateElsewhere")?;
        assert!(
            message(&stopped, "Ready").contains(&format!("secretSuffix: {suffix:?}")),
            "{stopped:#}"
        );
        namespace.kubectl(&["delete", "asw", name])?;
        namespace.apply_workspace(name, &adopting)?;
        namespace.wait_reason(name, "NoChanges")?;
    }
    Ok(())
}

#[test]
fn deleting_a_read_only_workspace_changes_nothing() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "readonly")?;
    let _operator = Operator::start(&namespace, &[])?;
    Terraform::new(&namespace, "w", MODULE)?.run(&["apply", "-auto-approve"])?;
    let before = state_data(&namespace, "w")?;
    assert!(before.is_some());
    for modes in [&["PlanOnly"][..], &["Observe"], &["Manage", "PlanOnly"]] {
        let mut spec = auto(MODULE);
        spec["deletionPolicy"] = json!("Destroy");
        for mode in modes {
            spec["mode"] = json!(mode);
            namespace.apply_workspace("w", &spec)?;
            namespace.wait_for("w", "Ready", "True")?;
        }
        namespace.kubectl(&["delete", "asw", "w"])?;
        assert_eq!(state_data(&namespace, "w")?, before, "{modes:?}");
    }
    Ok(())
}
