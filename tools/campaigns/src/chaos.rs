//! `cargo xtask chaos`: kills replicas during applies, then checks that no change was repeated and no object was lost.

mod check;
mod inventory;
mod workload;

use std::fs;
use std::path::{Path, PathBuf};
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use ashlar_testkit::cargo::{Profile, ashlar_or_build};
use ashlar_testkit::cluster::Cluster;
use ashlar_testkit::testbed::kiln::{self, World};
use ashlar_testkit::testbed::{Scratch, Testbed, Workspace};
use ashlar_testkit::tools::{self, Group};
use sha2::{Digest as _, Sha256};

use workload::Workload;

const REPLICAS: usize = 3;
/// A kill that is due waits at most this long for the replica to have a change in progress.
const MAX_KILL_DELAY: Duration = Duration::from_secs(8);
/// The fleet has converged if the provider receives no call for this long. It exceeds the retry interval.
const QUIET: Duration = Duration::from_secs(10);
const MAX_QUIET_ATTEMPTS: usize = 12;

/// Kill operator replicas during applies, and check that no change is applied twice.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Seconds during which specs change and replicas are killed. Convergence takes up to two more minutes.
    #[arg(long, default_value_t = 300)]
    seconds: u64,
    /// Seconds between kills.
    #[arg(long, default_value_t = 30, value_parser = clap::value_parser!(u64).range(1..))]
    kill_every: u64,
    /// Seed for the choice of replicas to kill.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Number of Workspaces that are changing at any time.
    #[arg(long, default_value_t = 24, value_parser = clap::value_parser!(u16).range(1..))]
    workspaces: u16,
    /// Test this binary instead of building one.
    #[arg(long, value_name = "PROGRAM")]
    ashlar: Option<PathBuf>,
}

pub(crate) fn run(args: &Args) -> Result<()> {
    ensure!(
        args.kill_every <= args.seconds,
        "--kill-every exceeds --seconds, so no replica would be killed"
    );
    let ashlar = ashlar_or_build(args.ashlar.as_deref(), Profile::Dev)?;
    let tools = tools::build(&[Group::Kube, Group::Helm, Group::Providers])?;
    let scratch = Scratch::new()?;
    let world = World::create(scratch.path.join("world"))?;
    let values = kiln::chart_values(&tools, world.path())?;
    let cluster = Cluster::up(&scratch.cluster(), &tools)?;
    let mut testbed = Testbed::install(scratch, cluster, &tools, &ashlar, &values)?;
    let result = test(&mut testbed, args, &world);
    testbed.diagnose(result, &[world.log_path()])
}

fn test(testbed: &mut Testbed, args: &Args, world: &World) -> Result<()> {
    testbed.create_namespace(workload::NAMESPACE)?;
    testbed.start_replicas(REPLICAS)?;
    let mut workload = Workload::new(world.path(), args.workspaces.into());
    let kills = disrupt(testbed, args, &mut workload, world)?;
    // A fleet that does not converge is still checked.
    let converged = converge(testbed, &workload, &world.log_path());

    let changes = check::analyze(world.log()?);
    let inventory = inventory::read(testbed, world)?;
    let untracked = check::untracked(&changes, &inventory);
    let interrupting_kills = check::interrupting_kills(&changes, &kills);
    for (label, count) in [
        ("kills", kills.len()),
        ("kills that interrupted an apply", interrupting_kills),
        ("Workspaces", workload.len()),
        ("changes completed", changes.completed),
        ("changes interrupted", changes.interrupted.len()),
        ("duplicates", changes.duplicates.len()),
        ("uncertain changes", inventory.uncertain.len()),
        (
            "Workspaces with UncertainChanges",
            testbed.watch.count(Workspace::has_stopped_as_uncertain),
        ),
        ("objects", inventory.objects.len()),
        ("untracked objects", untracked.len()),
    ] {
        println!("{label:<33}{count:>6}");
    }
    ensure!(
        changes.duplicates.is_empty(),
        "changes were applied twice: {}",
        changes.duplicates.join(", ")
    );
    converged?;
    ensure!(
        untracked.is_empty(),
        "objects are neither in a state nor reported as uncertain: {}",
        untracked.join(", ")
    );
    ensure!(
        interrupting_kills > 0,
        "no kill interrupted an apply, so the run is inconclusive; increase --seconds"
    );
    Ok(())
}

/// Runs the workload and kills replicas. Returns the number of lines in the provider's log at each kill.
fn disrupt(testbed: &mut Testbed, args: &Args, workload: &mut Workload, world: &World) -> Result<Vec<usize>> {
    let (mut killed, mut positions) = (Vec::new(), Vec::new());
    let kills = args.seconds / args.kill_every;
    let mut kill = 1;
    let start = Instant::now();
    while kill <= kills || start.elapsed().as_secs() < args.seconds {
        testbed.check_health()?;
        workload.advance(testbed, &killed)?;
        sleep(Duration::from_millis(200));
        let due = Duration::from_secs(kill * args.kill_every);
        if kill > kills || start.elapsed() < due {
            continue;
        }
        let victim = usize::from(Sha256::digest(format!("{}/{kill}", args.seed))[0]) % REPLICAS;
        let id = testbed.replicas[victim].id.clone();
        let changes = check::analyze(world.log()?);
        let previous_kill = positions.last().copied().unwrap_or(0);
        let is_applying = changes
            .unfinished_since(previous_kill)
            .any(|pot| workload::is_locked_by(testbed, pot, &id));
        if is_applying || start.elapsed() > due + MAX_KILL_DELAY {
            eprintln!("chaos: killing {id} after {} s", start.elapsed().as_secs());
            drop(testbed.replicas.remove(victim));
            killed.push(id);
            testbed.add_replica()?;
            // Read last, when the victim's providers have exited too.
            positions.push(world.log()?.len());
            kill += 1;
        }
    }
    Ok(positions)
}

/// Waits until every Workspace is Ready or has stopped with `UncertainChanges`, and the provider is idle.
fn converge(testbed: &mut Testbed, workload: &Workload, log: &Path) -> Result<()> {
    for _ in 0..MAX_QUIET_ATTEMPTS {
        testbed.wait("Workspaces converged", workload.len(), |testbed| {
            Ok(workload.converged(testbed))
        })?;
        let length = fs::metadata(log)?.len();
        sleep(QUIET);
        if fs::metadata(log)?.len() == length && workload.converged(testbed) == workload.len() {
            return Ok(());
        }
    }
    anyhow::bail!("the fleet did not converge: the provider still receives calls")
}
