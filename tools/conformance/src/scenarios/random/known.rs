//! Minimal cases for the exceptions of the random comparison, run against Terraform.
//!
//! A short random run rarely needs an exception. These cases show that each rule matches Terraform's real output, and
//! fail when a rule is no longer needed.

use std::process::ExitCode;

use serde_json::json;

use super::{
    case::{Block, Body, Case, Expr, Item, Step},
    pair::Pair,
};
use crate::{
    exception::Exception,
    report::{Mismatch, Options, Report},
};

/// Runs the selected cases.
pub(crate) fn run(options: &Options) -> anyhow::Result<ExitCode> {
    let scratch = tempfile::Builder::new().prefix("ashlar-").tempdir()?;
    let pair = Pair::new(scratch.path())?;
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    let mut report = Report::new(options)?;
    for (id, steps, required) in [
        (
            "replaced-secret",
            replaced_secret(),
            Some(Exception::ReplacementSensitivity),
        ),
        (
            "failed-delete",
            failed_delete(),
            Some(Exception::FailedChangeMetadata),
        ),
        (
            "forgotten-dependency",
            forgotten_dependency(),
            Some(Exception::ForgetCycle),
        ),
        ("empty-refresh", empty_refresh(), Some(Exception::UnappliedPlan)),
        // Terraform may happen to name the same instance as Ashlar.
        ("failing-instances", failing_instances(), None),
    ] {
        if report.is_selected(id) {
            let verdict = runtime
                .block_on(pair.compare(&Case { steps }))?
                .and_then(|used| match required {
                    Some(exception) if !used.contains(&exception) => Err(Mismatch::new(
                        format!("exception {exception:?}"),
                        format!("exceptions {used:?}"),
                    )),
                    _ => Ok(used),
                });
            report.case("differences", id, verdict);
        }
    }
    Ok(report.finish())
}

fn replaced_secret() -> Vec<Step> {
    let blocks = |clay| {
        let source = resource("kiln_pot", "a")
            .with("clay", Expr::quoted(clay))
            .with("secret", Expr::quoted("s"));
        [
            source,
            resource("kiln_pot", "b").with("glaze", reference("kiln_pot.a.secret")),
        ]
    };
    vec![step("apply", &blocks("red")), step("apply", &blocks("blue"))]
}

fn failed_delete() -> Vec<Step> {
    let blocks = [resource("kiln_brick", "a").with("note", Expr::fixed("sensitive(\"s\")"))];
    vec![
        step("apply", &blocks),
        failing("delete", step("destroy", &blocks)),
    ]
}

fn forgotten_dependency() -> Vec<Step> {
    let lifecycle = |name, value| Block::new("lifecycle", &[]).with(name, Expr::fixed(value));
    let dependent = |clay| {
        resource("kiln_pot", "b")
            .with("clay", clay)
            .with_block(lifecycle("create_before_destroy", "true"))
    };
    let removed = Block::new("removed", &[])
        .with("from", Expr::fixed("kiln_pot.a"))
        .with_block(lifecycle("destroy", "false"));
    vec![
        step(
            "apply",
            &[resource("kiln_pot", "a"), dependent(reference("kiln_pot.a.id"))],
        ),
        step("apply", &[removed, dependent(Expr::quoted("red"))]),
    ]
}

fn empty_refresh() -> Vec<Step> {
    let output = Block::new("output", &["id"]).with("value", reference("kiln_pot.a.id"));
    vec![step("refresh-only", &[resource("kiln_pot", "a"), output])]
}

fn failing_instances() -> Vec<Step> {
    let pots = resource("kiln_pot", "a").with("count", Expr::fixed("8"));
    vec![failing("plan_create", step("plan", &[pots]))]
}

fn step(action: &str, blocks: &[Block]) -> Step {
    let providers = Block::new("required_providers", &[])
        .with("kiln", Expr::fixed("{ source = \"forge.test/studio/kiln\" }"));
    let blocks = blocks
        .iter()
        .cloned()
        .chain([Block::new("terraform", &[]).with_block(providers)]);
    Step {
        name: action.to_owned(),
        action: action.to_owned(),
        files: [("main.tf".to_owned(), Body(blocks.map(Item::Block).collect()))].into(),
        ..Step::default()
    }
}

fn failing(call: &str, mut step: Step) -> Step {
    step.world
        .push(json!({"faults": [{"op": call, "summary": "Injected failure"}]}));
    step
}

fn resource(kind: &str, name: &str) -> Block {
    Block::new("resource", &[kind, name]).with("name", Expr::quoted(name))
}

fn reference(text: &str) -> Expr {
    Expr::referring(text, vec![text.to_owned()])
}
