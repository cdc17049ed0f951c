//! `cargo xtask bench isolation`: the time to apply a one-line change while the Workspaces of other namespaces hang.
//!
//! The change is a commit and an edit of the spec, so it needs a fetch, a plan and an apply. Each kind of hang has a new control
//! plane and one replica with the default limits.

use std::net::{SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use ashlar_testkit::cargo::{Profile, ashlar_or_build};
use ashlar_testkit::cluster::Cluster;
use ashlar_testkit::testbed::kiln::{self, World};
use ashlar_testkit::testbed::{GitServer, Replica, Scratch, Testbed, Workspace};
use ashlar_testkit::tools::{self, Group, Tools};
use serde_json::{Value, json};

use crate::harness::measure;
use crate::harness::table::{self, mark, seconds};

const TARGET: Duration = Duration::from_secs(5);
const MAX_WAIT: Duration = Duration::from_secs(30);
const SETUP_TIMEOUT: Duration = Duration::from_secs(300);
/// The slots count as full once no further call has begun to hang for this long.
const QUIET_PERIOD: Duration = Duration::from_secs(2);
/// The namespace and the name of the measured Workspace.
const HEALTHY: &str = "healthy";
const RESOURCE: &str = r#"resource "terraform_data" "a" {}"#;

/// Measure the time to apply a change while the Workspaces of other namespaces hang.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Kinds of hang to measure.
    #[arg(
        long,
        value_enum,
        value_delimiter = ',',
        default_value = "backend,replica,git,module,registry,plan,apply"
    )]
    hang: Vec<Hang>,
    /// Number of hanging Workspaces in each namespace.
    #[arg(long, default_value_t = 50, value_parser = clap::value_parser!(u16).range(1..))]
    workspaces: u16,
    /// Number of namespaces that hang.
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u16).range(1..))]
    namespaces: u16,
    /// Measure this program instead of building one.
    #[arg(long, value_name = "PROGRAM")]
    ashlar: Option<PathBuf>,
    /// Update the results in benches/README.md.
    #[arg(long)]
    write: bool,
}

#[derive(clap::ValueEnum, Clone, Copy)]
enum Hang {
    Backend,
    Replica,
    Git,
    Module,
    Registry,
    Plan,
    Apply,
}

impl Hang {
    fn label(self) -> &'static str {
        match self {
            Self::Backend => "backend",
            Self::Replica => "state replica",
            Self::Git => "Git host",
            Self::Module => "module download",
            Self::Registry => "provider registry",
            Self::Plan => "provider, in a plan",
            Self::Apply => "provider, in an apply",
        }
    }

    /// The fields that make a Workspace wait for `server`, or for a blocked call of kiln.
    fn spec(self, name: &str, server: SocketAddr) -> Value {
        let inline = |text: String| json!({"inline": {"files": {"main.tf": text}}});
        let s3 = inline(format!(
            r#"{RESOURCE}
terraform {{
  backend "s3" {{
    bucket         = "states"
    key            = "{name}"
    region         = "eu-west-1"
    endpoints      = {{ s3 = "http://{server}" }}
    use_path_style = true
  }}
}}"#
        ));
        let source = match self {
            Self::Backend => return json!({"source": s3, "mode": "PlanOnly", "state": {"backend": {}}}),
            Self::Replica => return json!({"source": s3, "state": {"replica": {}, "ignoreExternal": true}}),
            Self::Git => json!({"git": {"url": format!("http://{server}/{name}.git")}}),
            Self::Module => inline(format!(
                r#"module "m" {{ source = "http://{server}/{name}.zip" }}"#
            )),
            Self::Registry => {
                inline(requirement(&format!("{server}/studio/{name}")) + &pot("resource", "hang"))
            }
            Self::Plan => kiln::source(&pot("data", "hang")),
            Self::Apply => kiln::source(&pot("resource", "hang")),
        };
        json!({"source": source})
    }
}

fn requirement(source: &str) -> String {
    format!("terraform {{\n  required_providers {{\n    kiln = {{ source = \"{source}\" }}\n  }}\n}}\n")
}

fn pot(block: &str, name: &str) -> String {
    format!(r#"{block} "kiln_pot" "a" {{ name = "{name}" }}"#)
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let ashlar = ashlar_or_build(args.ashlar.as_deref(), Profile::Optimized)?;
    let tools = tools::build(&[Group::Kube, Group::Helm, Group::Providers, Group::Hosts])?;
    let mut section = format!(
        "{}\n\n| hang | Workspaces | hanging calls | change without hangs | change with hangs |\n|---|---:|---:|---:|---:|\n",
        measure::machine()?
    );
    for &hang in &args.hang {
        eprintln!("isolation: {}", hang.label());
        let (mut testbed, world) = install(&tools, &ashlar)?;
        let row = measure_hang(&mut testbed, &tools, &world, hang, args);
        section += &testbed.diagnose(row, &[])?;
    }
    table::publish("isolation", &section, args.write)
}

fn install(tools: &Tools, ashlar: &Path) -> Result<(Testbed, World)> {
    let scratch = Scratch::new()?;
    let cluster = Cluster::up(&scratch.cluster(), tools)?;
    let world = World::create(scratch.path.join("world"))?;
    world.faults(&["create", "read_data"].map(|call| json!({"op": call, "key": "hang", "block": true})))?;
    let mut values = kiln::chart_values(tools, world.path())?.to_vec();
    values.push("sources.permittedNetworks={127.0.0.0/8}".to_owned());
    values.push("providers.installation[0].direct.exclude={forge.test/*/*}".to_owned());
    Ok((Testbed::install(scratch, cluster, tools, ashlar, &values)?, world))
}

/// Returns a row of the table.
fn measure_hang(
    testbed: &mut Testbed,
    tools: &Tools,
    world: &World,
    hang: Hang,
    args: &Args,
) -> Result<String> {
    let git = GitServer::start(testbed, tools)?;
    let mut repository = git.create_repository(HEALTHY)?;
    let mut commit = |name: &str| {
        repository.commit(&[(
            "main.tf",
            requirement("forge.test/studio/kiln") + &pot("resource", name),
        )])
    };
    commit("first")?;
    testbed.start_replicas(1)?;
    testbed.create_namespace(HEALTHY)?;
    let spec = json!({"source": {"git": {"url": format!("http://{}/git/{HEALTHY}.git", git.address)}}});
    testbed
        .api
        .create_workspace(HEALTHY, HEALTHY, &complete(spec, world))?;
    testbed.wait("Workspaces applied", 1, |testbed| {
        Ok(testbed.watch.count(Workspace::is_ready))
    })?;
    commit("second")?;
    let alone = time_change(testbed, world, "second")?;

    let server = TcpListener::bind("127.0.0.1:0")?;
    server.set_nonblocking(true)?;
    for namespace in (0..args.namespaces).map(|index| format!("hanging{index}")) {
        testbed.create_namespace(&namespace)?;
        for name in (0..args.workspaces).map(|index| format!("{namespace}-{index}")) {
            let spec = complete(hang.spec(&name, server.local_addr()?), world);
            testbed.api.create_workspace(&namespace, &name, &spec)?;
        }
    }
    let workspaces = usize::from(args.namespaces) * usize::from(args.workspaces);
    let (mut connections, mut calls, start) = (Vec::new(), 0, Instant::now());
    loop {
        sleep(QUIET_PERIOD);
        connections.extend(server.incoming().map_while(Result::ok));
        let blocked = world
            .log()?
            .iter()
            .filter(|entry| entry.event == "blocked")
            .count();
        let earlier = std::mem::replace(&mut calls, connections.len() + blocked);
        let is_idle = !testbed.replicas.iter().any(Replica::is_computing);
        // Until then, the change would compete for the CPU with plans that do not hang.
        let planned = testbed.watch.count(|workspace| workspace.first_plan.is_some());
        let is_planned = !matches!(hang, Hang::Apply) || planned > workspaces;
        if calls > 0 && calls == earlier && is_idle && is_planned {
            break;
        }
        ensure!(
            start.elapsed() < SETUP_TIMEOUT,
            "the Workspaces did not all hang or queue"
        );
    }
    commit("third")?;
    let crowded = time_change(testbed, world, "third")?;
    Ok(format!(
        "| {} | {workspaces} | {calls} | {alone} | {crowded} |\n",
        hang.label()
    ))
}

/// Adds the fields that all Workspaces have.
fn complete(mut spec: Value, world: &World) -> Value {
    spec["approval"] = json!({"policy": "Auto"});
    spec["env"] = json!([
        {"name": "KILN_DIR", "value": world.path()},
        {"name": "AWS_ACCESS_KEY_ID", "value": "test-access-key"},
        {"name": "AWS_SECRET_ACCESS_KEY", "value": "test-secret-key"},
        {"name": "AWS_EC2_METADATA_DISABLED", "value": "true"},
    ]);
    spec
}

/// Edits the spec, which fetches the last commit, and formats the time until the Workspace is ready with a pot of this name.
fn time_change(testbed: &mut Testbed, world: &World, name: &str) -> Result<String> {
    let generation = testbed
        .watch
        .workspaces()
        .get(HEALTHY)
        .map_or(0, |workspace| workspace.generation);
    let start = Instant::now();
    let edit = json!({"spec": {"interval": format!("{generation}h")}});
    testbed.api.patch_workspace(HEALTHY, HEALTHY, &edit)?;
    while start.elapsed() < MAX_WAIT {
        testbed.check_health()?;
        let ready = testbed
            .watch
            .count(|workspace| workspace.generation > generation && workspace.is_ready());
        if ready > 0 && world.read_pots()?.iter().any(|pot| pot.name == name) {
            return Ok(mark(seconds(start.elapsed()), start.elapsed() > TARGET));
        }
        sleep(Duration::from_millis(20));
    }
    Ok(mark(format!("over {}", seconds(MAX_WAIT)), true))
}
