//! Plans one configuration repeatedly, rotating through tenants and reusing provider processes as the operator does.
//! Prints the duration and resource usage. `cargo xtask bench warm` compares the results with Terraform.
//!
//! Arguments: the `ashlar` executable, the provider mirror, a directory with `main.tf` and `terraform.tfstate`, a
//! scratch directory with a short path, the number of plans, and the number of tenants.

#![allow(
    clippy::print_stdout,
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    reason = "a benchmark stops at the first failure"
)]

use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
    sync::Arc,
    time::{Duration, Instant},
};

use ashlar_diag::Sources;
use ashlar_install::{Cache, Installer};
use ashlar_plan::Options;
use ashlar_port::Unwatched;
use ashlar_provider::{Fence, Launcher, SchemaCache, WarmLimits, WarmPool};
use ashlar_provisioner::{LocalPrograms, Rules};
use ashlar_runner::{Modules, PlanRequest, ProviderReuse, Settings, plan};
use ashlar_sources::Reach;

struct Bench {
    settings: Settings,
    pool: Arc<WarmPool>,
    text: Arc<str>,
    state: Vec<u8>,
    scratch: PathBuf,
}

impl Bench {
    /// Runs one plan for a tenant and returns its duration.
    async fn plan(&self, tenant: usize) -> Duration {
        let directory = self.scratch.join(format!("t{tenant}"));
        fs::create_dir_all(&directory).unwrap();
        fs::write(directory.join("main.tf"), &*self.text).unwrap();
        let settings = Settings {
            warm: Some(ProviderReuse {
                pool: self.pool.clone(),
                tenant: format!("t{tenant}").into(),
                anchor: Arc::new(()),
            }),
            ..self.settings.clone()
        };
        let request = PlanRequest {
            files: vec![("main.tf".into(), self.text.clone())],
            modules: Modules::Beside,
            inputs: BTreeMap::new(),
            sources: Sources::new(),
            env: Vec::new(),
            options: Options::default(),
            state: ashlar_state::read(&self.state).unwrap(),
            folder: directory.clone(),
            confines: Some(directory),
            held: Vec::new(),
            upgrade: false,
            generate: None,
        };
        let start = Instant::now();
        let outcome = plan(&settings, request, &Unwatched).await;
        let elapsed = start.elapsed();
        assert!(!outcome.diags.has_errors(), "{}", outcome.diags);
        let (plan, _) = outcome.plan.expect("planning should succeed");
        assert!(!plan.wants_apply(), "the plan should be empty");
        elapsed
    }
}

/// Returns this process's resident memory in bytes, and its numbers of open descriptors and child processes.
fn resource_usage() -> (u64, usize, usize) {
    let status = fs::read_to_string("/proc/self/status").unwrap();
    let line = status
        .lines()
        .find_map(|line| line.strip_prefix("VmRSS:"))
        .unwrap();
    let kilobytes: u64 = line.trim().strip_suffix("kB").unwrap().trim().parse().unwrap();
    let descriptors = fs::read_dir("/proc/self/fd").unwrap().count();
    let tasks = fs::read_dir("/proc/self/task").unwrap();
    let children = tasks.map(|task| {
        let children = fs::read_to_string(task.unwrap().path().join("children")).unwrap_or_default();
        children.split_whitespace().count()
    });
    (kilobytes * 1024, descriptors, children.sum())
}

fn count_files(directory: &Path) -> usize {
    let entries = fs::read_dir(directory).map_or_else(|_| Vec::new(), |entries| entries.flatten().collect());
    let below = entries
        .iter()
        .filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_dir()));
    entries.len() + below.map(|entry| count_files(&entry.path())).sum::<usize>()
}

#[tokio::main(flavor = "multi_thread")]
async fn main() {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [ashlar, mirror, directory, scratch, plans, tenants] = &arguments[..] else {
        panic!("arguments: ASHLAR MIRROR DIRECTORY SCRATCH PLANS TENANTS");
    };
    let (directory, scratch) = (PathBuf::from(directory), PathBuf::from(scratch));
    let (plans, tenants): (usize, usize) = (plans.parse().unwrap(), tenants.parse().unwrap());
    let pool = WarmPool::new(WarmLimits::default());
    let bench = Bench {
        settings: Settings {
            installer: Installer::of_folders(
                vec![mirror.into()],
                Cache::new(scratch.join("cache"), Cache::USUAL_BYTES),
            ),
            scratch: scratch.join("p"),
            writable: Vec::new(),
            launcher: Launcher {
                program: ashlar.into(),
                arguments: vec!["launch".into()],
            },
            fence: Fence::Required,
            bounds: Default::default(),
            inherit_environment: false,
            provisioners: Rules {
                programs: LocalPrograms::Refused("They are not needed."),
                reach: Reach::guarded(Vec::new()),
                agent: None,
            },
            states: None,
            credentials: None,
            pinned_versions: Default::default(),
            allowed_providers: Default::default(),
            warm: None,
            sidecars: Arc::default(),
            turns: Arc::default(),
            evaluation: Default::default(),
            schemas: Arc::new(SchemaCache::kept_in(scratch.join("cache/schemas"))),
        },
        pool: pool.clone(),
        text: fs::read_to_string(directory.join("main.tf")).unwrap().into(),
        state: fs::read(directory.join("terraform.tfstate")).unwrap(),
        scratch: scratch.clone(),
    };
    let maintenance = tokio::spawn(pool.clone().tend());
    println!("first {:.3}", bench.plan(0).await.as_secs_f64() * 1e3);
    let before = pool.counts().all_started();
    for _ in 0..9 {
        println!("warm {:.3}", bench.plan(0).await.as_secs_f64() * 1e3);
    }
    println!("started {}", pool.counts().all_started() - before);
    for index in 0..plans {
        let elapsed = bench.plan(index % tenants).await;
        if (index + 1) % 50 == 0 || index + 1 == tenants {
            let (resident, descriptors, children) = resource_usage();
            println!(
                "row {} {:.1} {} {descriptors} {children} {}",
                index + 1,
                elapsed.as_secs_f64() * 1e3,
                resident,
                count_files(&scratch.join("p"))
            );
        }
    }
    maintenance.abort();
    pool.close().await;
    drop(bench);
    let (resident, descriptors, children) = resource_usage();
    println!(
        "end 0 0 {resident} {descriptors} {children} {}",
        count_files(&scratch.join("p"))
    );
}
