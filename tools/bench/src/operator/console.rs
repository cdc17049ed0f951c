//! `cargo xtask bench console`: the time to the first page and the console's memory, for a large fleet and a large plan.
//!
//! Each sample starts `kubectl ashlar ui`, so the first response includes listing the Workspaces, or reading and verifying the diff.
//! After half a second, a page shows the Workspaces that have been listed so far. It is complete when it has all of them.
//! The large plan is also printed with `kubectl ashlar plan`.
//! Times are medians, and the memory is the maximum of all samples.

use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use ashlar_testkit::browser::Browser;
use ashlar_testkit::cargo::{Profile, ashlar_or_build};
use ashlar_testkit::cluster::Cluster;
use ashlar_testkit::local_console::LocalConsole;
use ashlar_testkit::testbed::{Scratch, Testbed};
use ashlar_testkit::tools::{self, Group};
use ashlar_testkit::{http, process};
use serde_json::{Value, json};

use crate::harness::measure;
use crate::harness::table::{self, mark, megabytes, seconds, thousands};

const TARGET_TIME: Duration = Duration::from_secs(1);
const TARGET_BYTES: u64 = 150_000_000;
const NAMESPACES: usize = 20;
const SAMPLES: usize = 5;
/// The column without a target.
const COMPLETE: usize = 1;
const COMPLETION_TIMEOUT: Duration = Duration::from_secs(30);

/// Measure the console's first pages.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Number of Workspaces, each with 40 resources and a pending plan of 5 changes.
    #[arg(long, default_value_t = 2000)]
    workspaces: usize,
    /// Number of changes in the large plan.
    #[arg(long, default_value_t = 10_000)]
    changes: usize,
    /// Measure this program instead of building one.
    #[arg(long, value_name = "PROGRAM")]
    ashlar: Option<PathBuf>,
    /// Update the results in benches/README.md.
    #[arg(long)]
    write: bool,
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let ashlar = ashlar_or_build(args.ashlar.as_deref(), Profile::Optimized)?;
    let tools = tools::build(&[Group::Kube, Group::Helm])?;
    let browser = Browser::start()?.context("install the Debian packages chromium and chromium-driver")?;
    let scratch = Scratch::new()?;
    let cluster = Cluster::up(&scratch.cluster(), &tools)?;
    let mut testbed = Testbed::install(scratch, cluster, &tools, &ashlar, &[])?;
    let digest = populate(&mut testbed, args)?;
    let (fleet, plan) = (thousands(args.workspaces), thousands(args.changes));
    let pages = [
        (
            format!("Inbox, {fleet} Workspaces"),
            "/".to_owned(),
            format!(">{}<", args.workspaces),
        ),
        (
            format!("List, {fleet} Workspaces"),
            "/workspaces".to_owned(),
            format!("of {}", args.workspaces),
        ),
        (
            format!("Review, {plan} changes"),
            format!("/namespaces/team-0/workspaces/w0/plans/{digest}"),
            format!("{} similar", args.changes),
        ),
    ];
    let mut section = format!(
        "{}\n\n| page | first response | complete | later response | later page in Chromium | peak memory |\n|---|---:|---:|---:|---:|---:|\n",
        measure::machine()?
    );
    for (label, path, expected) in pages {
        let (mut samples, mut peak) = (Vec::new(), 0);
        for _ in 0..SAMPLES {
            let mut console = LocalConsole::start(&ashlar, &testbed.cluster.kubeconfig(), &[])?;
            samples.push(sample(&mut console, &browser, &path, &expected)?);
            peak = peak.max(process::peak_memory(console.pid())?);
        }
        let median = |column: usize| {
            let time = measure::middle(samples.iter().map(|times| times[column])).unwrap_or_default();
            mark(seconds(time), column != COMPLETE && time >= TARGET_TIME)
        };
        let memory = mark(megabytes(peak), peak >= TARGET_BYTES);
        section += &format!(
            "| {label} | {} | {} | {} | {} | {memory} |\n",
            median(0),
            median(1),
            median(2),
            median(3)
        );
    }
    let time = time_plugin(&ashlar, &testbed.cluster.kubeconfig(), args.changes)?;
    let time = mark(seconds(time), time >= TARGET_TIME);
    section += &format!("\n`kubectl ashlar plan` groups and prints the {plan} changes in {time}.\n");
    table::publish("console", &section, args.write)
}

fn time_plugin(ashlar: &Path, kubeconfig: &Path, changes: usize) -> Result<Duration> {
    let mut times = Vec::new();
    for _ in 0..SAMPLES {
        let mut command = Command::new(ashlar);
        command
            .arg0("kubectl-ashlar")
            .args(["plan", "-n", "team-0", "w0"])
            .env("KUBECONFIG", kubeconfig);
        let start = Instant::now();
        let text = process::output(&mut command)?;
        times.push(start.elapsed());
        ensure!(
            text.contains(&format!("Plan: {changes} to add")),
            "the plugin did not print the large plan"
        );
    }
    Ok(measure::middle(times.into_iter()).unwrap_or_default())
}

/// Waits for all plans, and returns the large one's digest without its prefix.
fn populate(testbed: &mut Testbed, args: &Args) -> Result<String> {
    testbed.start_replicas(1)?;
    (0..NAMESPACES).try_for_each(|index| testbed.create_namespace(&format!("team-{index}")))?;
    let names =
        (0..args.workspaces).map(|index| (format!("team-{}", index % NAMESPACES), format!("w{index}")));
    for (namespace, name) in names.clone() {
        testbed
            .api
            .create_workspace(&namespace, &name, &spec(0, "Auto"))?;
    }
    testbed.wait("Workspaces applied", args.workspaces, |testbed| {
        Ok(testbed
            .watch
            .count(|workspace| workspace.reason() == Some("Applied")))
    })?;
    for (namespace, name) in names {
        let spec = spec(if name == "w0" { args.changes } else { 5 }, "Manual");
        testbed
            .api
            .patch_workspace(&namespace, &name, &json!({"spec": spec}))?;
    }
    testbed.wait("Workspaces planned", args.workspaces, |testbed| {
        Ok(testbed
            .watch
            .count(|workspace| workspace.reason() == Some("AwaitingApproval")))
    })?;
    let large = testbed
        .api
        .get("/apis/ashlar.dev/v1alpha1/namespaces/team-0/workspaces/w0")?;
    let digest = large["status"]["plan"]["digest"]
        .as_str()
        .context("the large Workspace has no plan")?;
    Ok(digest.trim_start_matches("sha256:").to_owned())
}

/// Each change has 20 attributes, like a typical cloud resource.
fn spec(changes: usize, policy: &str) -> Value {
    let input = r#"{ for n in range(20) : "attribute_${n}" => "value-${count.index}-${n}" }"#;
    let module =
        format!("resource \"terraform_data\" \"item\" {{\n  count = {changes}\n  input = {input}\n}}\n");
    let existing = r#"resource "terraform_data" "existing_resource_with_a_typical_name" { count = 40 }"#;
    let files = json!({"main.tf": module, "existing.tf": existing});
    json!({"source": {"inline": {"files": files}}, "interval": "24h", "approval": {"policy": policy}})
}

/// The first response of a new process, the first complete one, the next one, and then a page load in the browser.
fn sample(
    console: &mut LocalConsole,
    browser: &Browser,
    path: &str,
    expected: &str,
) -> Result<[Duration; 4]> {
    let cookie = console.sign_in()?;
    let get = || http::send(console.port, &format!("GET {path}"), &[("Cookie", &cookie)], "");
    let start = Instant::now();
    let mut reply = get()?;
    let first = start.elapsed();
    ensure!(
        reply.text().contains("/workspaces/w"),
        "{path} shows no Workspace: {}",
        reply.text()
    );
    while !reply.text().contains(expected) {
        ensure!(
            start.elapsed() < COMPLETION_TIMEOUT,
            "{path} lacks {expected:?}: {}",
            reply.text()
        );
        reply = get()?;
    }
    let complete = start.elapsed();
    get()?;
    let later = start.elapsed() - complete;
    browser.open(&console.new_link()?)?;
    browser.open(&console.url(path))?;
    // The rendered text lacks the brackets of the surrounding tags.
    browser.wait_for("main", expected.trim_matches(['>', '<']))?;
    let millis = browser.run("return performance.getEntriesByType('navigation')[0].duration")?;
    browser.open("about:blank")?;
    Ok([
        first,
        complete,
        later,
        Duration::from_secs_f64(millis.as_f64().unwrap_or_default() / 1000.0),
    ])
}
