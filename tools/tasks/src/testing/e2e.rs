//! `cargo xtask e2e`: runs selected end-to-end tests against a temporary control plane.

use std::path::PathBuf;

use anyhow::{Result, ensure};
use ashlar_testkit::argo_cd;
use ashlar_testkit::tools::Group;

use crate::step::{self, Step};
use crate::testing::suite::{Environment, Suite, Values, any};
use crate::testing::{node, scheduler};

/// Run the end-to-end tests, or those that match a name.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Run only the tests whose name contains this. `node` selects the tests in real Pods instead, which need root.
    /// `long` selects the ignored tests.
    name: Option<String>,
    /// After `node` or `long`: run only the tests whose name contains this. `node long` selects the ignored node tests.
    /// After `long`, a filter that starts with `argo_cd` or `delivery::argo_cd` selects among the tests with Argo CD, and
    /// any other omits them.
    filter: Option<String>,
    /// Use the control plane in this directory, starting it if necessary, and leave it running.
    #[arg(long)]
    dir: Option<PathBuf>,
    /// Test this binary instead of building one.
    #[arg(long, value_name = "PROGRAM")]
    ashlar: Option<PathBuf>,
    /// Execute the scenarios' plans and applies as Jobs.
    #[arg(long)]
    jobs: bool,
    /// Run only the core scenarios, under the production values.
    #[arg(long, conflicts_with = "jobs")]
    production: bool,
    /// Omit the ResourceQuotas, the LimitRanges and the enforcement of permissions for owner references.
    #[arg(long)]
    plain: bool,
}

/// Scenarios about what only the operator's own process has: sidecars, reused providers, its files and Role, and runs that
/// end with it. Others need its source cache, a destroy without a ServiceAccount, or a namespace where no Pods are simulated.
const IN_PROCESS_ONLY: &[&str] = &[
    "adoption::a_state_in_a_terminating",
    "adoption::an_encrypted_chunked",
    "dependencies::another_namespace",
    "freshness::a_failed_check",
    "freshness::an_unreachable_source_holds",
    "pruning::a_destroy_outlasts",
    "restore::a_restored_workspace",
    "continuation::the_remaining",
    "crash::",
    "shared_checks::",
    "sidecars::",
    "warm::",
    "identity::credential_files",
    "plan_diff::history",
    "requests::a_plan_without_the_lock",
    "upgrade_",
];

/// The module of the scenarios with Argo CD, by its name and by its full path.
const ARGO_CD: [&str; 2] = ["argo_cd", "delivery::argo_cd"];
/// The filterset of those scenarios.
pub(crate) const ARGO_CD_TESTS: &str = "(binary(=scenarios) & test(/^delivery::argo_cd::/))";

/// The tools of all scenarios. Inside a test, their installation would show no progress.
pub(crate) const TOOLS: [&[Group]; 2] = [
    &Group::DEFAULT,
    &[
        Group::KubernetesProvider,
        Group::Web,
        Group::Moto,
        Group::Terragrunt,
    ],
];

/// The tests that match `filter`, on a strict control plane and with all tools that scenarios use.
pub(crate) fn suite(targets: &str, filter: String) -> Suite {
    Suite {
        targets: targets.to_owned(),
        filter,
        tools: TOOLS.concat(),
        environment: Environment::Scenarios {
            is_strict: true,
            directory: None,
        },
        ..Suite::default()
    }
}

/// The ignored tests that match `filter`. It must exclude the node tests and the tests with Argo CD.
pub(crate) fn ignored_suite(targets: &str, filter: String) -> Suite {
    let mut suite = suite(targets, filter);
    suite.tools.extend([
        Group::Flux,
        Group::Kustomize,
        Group::HelmController,
        Group::Azurite,
        Group::FakeGcs,
    ]);
    suite.runs_ignored = true;
    suite
}

/// The tests with Argo CD that match `filter`. Each starts its own control plane.
pub(crate) fn argo_cd_suite(filter: &str) -> Suite {
    Suite {
        targets: "--test scenarios".to_owned(),
        filter: format!("{ARGO_CD_TESTS} & ({filter})"),
        runs_ignored: true,
        tools: [argo_cd::TOOLS.as_slice(), &[Group::Providers]].concat(),
        environment: Environment::Private,
        ..Suite::default()
    }
}

/// The node tests that match the filterset `filter`.
pub(crate) fn node_suite(filter: &str) -> Suite {
    Suite {
        targets: "--test node".to_owned(),
        filter: filter.to_owned(),
        environment: Environment::Node,
        ..Suite::default()
    }
}

pub(crate) fn run(args: &Args) -> Result<()> {
    let is_long = args.name.as_deref() == Some("long");
    let filter = args.filter.as_deref();
    let steps = match filter {
        Some(filter) if is_long && selects_argo_cd(filter) => vec![argo_cd_step(args)],
        None if is_long => vec![select(args)?.step("end to end"), argo_cd_step(args)],
        _ => vec![select(args)?.step("end to end")],
    };

    scheduler::prefer_throughput();
    step::run_all(vec![vec![steps]])
}

fn selects_argo_cd(filter: &str) -> bool {
    ARGO_CD.iter().any(|module| filter.starts_with(module))
}

/// These tests start their own control planes, so `--dir`, `--jobs` and `--plain` do not apply to them.
fn argo_cd_step(args: &Args) -> Step {
    let suite = Suite {
        ashlar: args.ashlar.clone(),
        ..argo_cd_suite(&containing(args.filter.as_deref()))
    };
    suite.step("Argo CD")
}

fn containing(text: Option<&str>) -> String {
    text.map_or("all()".to_owned(), |text| format!("test(~{text})"))
}

fn select(args: &Args) -> Result<Suite> {
    let (name, filter) = (args.name.as_deref(), args.filter.as_deref());
    let mut suite = match name {
        Some("node") => {
            ensure!(
                args.dir.is_none() && !args.jobs && !args.production && !args.plain,
                "the node tests start their own cluster: omit --dir, --jobs, --production and --plain"
            );
            node::check_prerequisites()?;
            let runs_ignored = filter.is_some_and(|filter| filter.contains("long"));
            return Ok(Suite {
                runs_ignored,
                tools: if runs_ignored {
                    vec![Group::Clouds, Group::Scanners]
                } else {
                    Vec::new()
                },
                ashlar: args.ashlar.clone(),
                ..node_suite(&containing(filter))
            });
        }
        Some("long") => ignored_suite(
            "--test scenarios --test cli",
            format!("{} & !{ARGO_CD_TESTS}", containing(filter)),
        ),
        _ => {
            ensure!(
                filter.is_none(),
                "give one test name, or `node` or `long` followed by one"
            );
            Suite {
                // A single upgrade test starts its own control plane sooner.
                has_pool: name.is_none_or(|name| name == "upgrade"),
                ..suite("--test scenarios --test upgrade --test chart", containing(name))
            }
        }
    };
    if args.jobs {
        suite.filter += &format!(" & !{}", any("test", IN_PROCESS_ONLY));
    }
    if args.production {
        suite.filter += &format!(" & {}", super::test::core::scenarios());
        suite.has_pool = false;
    }
    Ok(Suite {
        environment: Environment::Scenarios {
            is_strict: !args.plain,
            directory: args.dir.clone(),
        },
        values: match (args.jobs, args.production) {
            (true, _) => Values::Jobs,
            (_, true) => Values::Production,
            _ => Values::Default,
        },
        ashlar: args.ashlar.clone(),
        ..suite
    })
}
