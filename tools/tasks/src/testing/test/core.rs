//! The contributor's tests. They need only rustup, a C compiler, Git and Python, and no root.

use ashlar_testkit::cargo::{self, Profile, WORKSPACE, cargo};
use ashlar_testkit::tools::Group;

use super::{conformance, install};
use crate::repository::{generate, tidy};
use crate::step::{Stage, Step};
use crate::testing::e2e;
use crate::testing::suite::{Suite, any};

const TOOLS: [Group; 6] = [
    Group::Nextest,
    Group::Providers,
    Group::Terraform,
    Group::Kube,
    Group::Helm,
    Group::Hosts,
];

/// The programs whose unit tests run here, with those of all libraries.
const PROGRAMS: [&str; 3] = ["ashlar", "ashlar-conformance", "ashlar-tasks"];
/// The integration tests that are quick, and need no other program of the machine.
const INTEGRATION_TESTS: [&str; 12] = [
    "api_reference",
    "api_timeout",
    "commands",
    "consumer",
    "examples",
    "function_edge_cases",
    "install",
    "launcher",
    "replay",
    "round_trips",
    "second_parser",
    "snapshots",
];
/// The tests that compare the generated files of the chart.
const GENERATED_CHART_FILES: &str = "(binary(=chart) & test(is_current))";
/// Unit tests that need `ssh-keygen`.
const OMITTED_UNIT_TESTS: &str = "test(auth::rsa_key::)";

/// These scenarios use every kind, the approval gate, the lock and a replacement.
const SCENARIOS: [&str; 10] = [
    "gate::approval::only_the_full_digest_approves_a_plan",
    "workspaces::bad_input::a_corrupt_or_locked_state_is_not_modified",
    "workspaces::lifecycle::resources_are_updated_replaced_and_destroyed_with_their_workspace",
    // Plan
    "kubectl::plan_diff::a_diff_shows_values_but_no_secrets",
    // PlanApproval and Run
    "gate::reviews::two_people_approve_and_the_run_names_them",
    // PlanPolicy
    "gate::policies::a_workspace_cannot_escape_a_policy",
    // ProviderConfig and ClusterProviderConfig
    "providers::provider_configs::only_the_named_provider_in_a_selected_namespace_gets_the_credentials",
    // Operation
    "planning::operations::an_edit_passes_the_gate_and_runs_once",
    // Repository and PullRequest
    "pull_requests::stand_ins::polling::a_gitlab_merge_request_is_previewed_and_applied_by_polling",
    // Notifier
    "observability::notifiers::chat_messages_contain_no_values",
];

/// The upgrade tests of the oldest and the latest release.
pub(super) const UPGRADES: &str = "(binary(=upgrade) & test(/upgrade_(v1|285c6666)_/))";

/// The list of the recorded cases that cannot pass yet.
pub(crate) const PENDING: &str = "tests/oracle/pending.txt";
/// The suites of recorded cases, with their directories.
pub(crate) const RECORDED: [(&str, &str); 9] = [
    ("syntax", "tests/oracle/syntax"),
    ("wire", "tests/oracle/wire"),
    ("expressions", "tests/oracle/expressions"),
    (
        "expressions --dialect opentofu",
        "tests/oracle/expressions-opentofu",
    ),
    ("scenarios", "tests/oracle/scenarios"),
    ("show-json", "tests/oracle/show-json"),
    ("lang", "tests/lang"),
    ("validate", "tests/oracle/validate"),
    ("validate --dialect opentofu", "tests/oracle/validate-opentofu"),
];

pub(super) fn stages() -> Vec<Stage> {
    let build = Step::new("build", |run| {
        run.command(&mut cargo(&format!("test --no-run {WORKSPACE} {}", targets())))?;
        cargo::build("ashlar", Profile::Dev)?;
        cargo::build("ashlar-conformance", Profile::Dev).map(drop)
    });
    let checks = vec![
        Step::command("format", cargo("fmt --all --check")),
        Step::new("tidy", |_| tidy::check()),
        install("tools", TOOLS.to_vec()),
    ];
    let mut local = vec![
        Step::new("generated files", |_| generate::check()),
        Suite {
            targets: targets(),
            filter: unit_tests(),
            tools: vec![Group::Providers, Group::Helm],
            ..Suite::default()
        }
        .step("unit tests"),
    ];
    local.extend(RECORDED.map(|(suite, cases)| {
        let name = cases.rsplit('/').next().unwrap_or(cases);
        conformance(
            &format!("recorded {name}"),
            &format!("{suite} {cases} --pending {PENDING}"),
        )
    }));
    let upgrades = Suite {
        targets: "--test upgrade".to_owned(),
        filter: UPGRADES.to_owned(),
        has_pool: true,
        tools: TOOLS.to_vec(),
        ..Suite::default()
    };
    let scenarios = Suite {
        tools: TOOLS.to_vec(),
        expected: Some(SCENARIOS.len()),
        ..e2e::suite("--test scenarios", scenarios())
    };
    let cluster = vec![upgrades.step("upgrades"), scenarios.step("core scenarios")];
    vec![vec![vec![build.required()], checks], vec![local, cluster]]
}

fn targets() -> String {
    let programs = PROGRAMS.map(|name| format!(" --bin {name}"));
    let tests = INTEGRATION_TESTS.map(|name| format!(" --test {name}"));
    format!(
        "--lib --test chart --test scenarios --test upgrade{}{}",
        programs.concat(),
        tests.concat()
    )
}

/// The filterset of the tests that need no cluster.
pub(super) fn unit_tests() -> String {
    let binaries = PROGRAMS
        .iter()
        .chain(&INTEGRATION_TESTS)
        .map(|name| format!("={name}"));
    format!(
        "((kind(lib) | {GENERATED_CHART_FILES} | {}) & !{OMITTED_UNIT_TESTS})",
        any("binary", binaries)
    )
}

/// The filterset of the scenarios.
pub(crate) fn scenarios() -> String {
    any("test", SCENARIOS.map(|name| format!("={name}")))
}
