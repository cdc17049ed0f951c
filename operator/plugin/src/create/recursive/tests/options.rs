//! Options that serve many roots, and the commands that the report proposes.

use serde_json::json;

use super::{OUTPUT, SIZE, describe, generate, partial, s3, search_with};
use crate::create::{recursive::report::Report, tests::Repository};

fn repository() -> Repository {
    Repository::with_files(&[
        ("live/app/main.tf", &partial("app", SIZE)),
        ("live/app/dev.tfvars", "size = 1"),
        ("live/app/prod.tfvars", "size = 2"),
        ("live/db/main.tf", &partial("db", SIZE)),
        ("live/db/prod.tfvars", "size = 2"),
        ("backends/dev.hcl", "bucket = \"dev\"\nregion = \"r\""),
        (
            "backends/prod.hcl",
            "bucket = \"prod\"\nregion = \"r\"\nprofile = \"a\"",
        ),
    ])
}

fn rows(repository: &Repository, options: &str) -> Vec<String> {
    describe(&search_with(
        repository,
        &format!("--provider-config cloud {options}"),
    ))
}

/// Runs each proposed command through a shell, in which every variable is set, and returns the rows of all results.
#[cfg(unix)]
fn follow(report: &Report) -> Vec<String> {
    let variables = "WORKSPACES=blue,green BACKEND_KEY={path}/{environment} TF_VAR_zone=3";
    let mut rows = Vec::new();
    for group in &report.groups {
        let script = format!(
            "{variables}; kubectl() {{ shift; printf '%s\\0' \"$@\"; }}; {}",
            group.command
        );
        let output = std::process::Command::new("sh")
            .args(["-c", &script])
            .output()
            .unwrap();
        assert!(output.status.success(), "{output:?}");

        let args =
            crate::create::tests::parse(String::from_utf8(output.stdout).unwrap().split_terminator('\0'));
        let report = generate(&args, None, &|_| ()).unwrap();
        assert!(report.failures.is_empty(), "{}\n{}", group.command, report.text());
        rows.extend(describe(&report));
    }
    rows.sort();
    rows
}

#[test]
fn settings_apply_to_every_root_and_override_its_files() {
    let options = "--backend-config profile= --backend-config key={path:1}/{environment} --backend-config prefix=a \
                   --env TF_VAR_zone={parent}-{directory} --dialect opentofu --service-account tf --state-encryption keys:first";
    let report = search_with(&repository(), options);
    let spec = &report.rows[1].workspace["spec"];
    let backend =
        json!({"configFiles": ["../../backends/prod.hcl"], "config": {"key": "app/prod", "profile": ""}});
    assert_eq!(
        spec["state"],
        json!({"backend": backend, "encryption": {"secretRef": {"name": "keys"}, "activeKey": "first"}})
    );
    assert_eq!(spec["env"], json!([{"name": "TF_VAR_zone", "value": "live-app"}]));
    assert_eq!(
        [&spec["dialect"], &spec["serviceAccountName"]],
        ["OpenTofu", "tf"]
    );

    let text = report.text();
    assert!(
        text.contains("does not take these values of --backend-config: prefix")
            && !text.contains("AWS profile"),
        "{text}"
    );
}

#[test]
fn a_file_or_a_name_selects_its_environment() {
    let repository = repository();
    let prod = [
        "live-app-prod prod.tfvars ../../backends/prod.hcl",
        "live-db-prod prod.tfvars ../../backends/prod.hcl",
    ];
    for options in [
        "--environment prod",
        "--var-file prod.tfvars",
        "--backend-config ../../backends/prod.hcl",
        "--no-detect --environment prod --var-file {environment}.tfvars --backend-config ../../backends/{environment}.hcl",
    ] {
        assert_eq!(
            rows(&repository, &format!("{options} --backend-config profile=")),
            prod,
            "{options}"
        );
    }
    assert_eq!(rows(&repository, "--var-file {environment}.tfvars").len(), 3);
}

#[test]
fn a_missing_file_fails_only_its_root() {
    let report = search_with(&repository(), "--var-file dev.tfvars");
    assert_eq!(report.rows.len(), 1);
    assert_eq!(report.failures[0].0, "live/db");
}

#[test]
fn an_invalid_option_is_reported_once() {
    let repository = repository();
    for (options, error) in [
        ("--backend-config secret_key=CANARY", "AWS_SECRET_ACCESS_KEY"),
        ("--backend-config CANARY=a", "number 1"),
        ("--var-file {env}.tfvars", "unknown placeholder"),
        ("--environment a/b", "without slashes"),
        ("--exclude missing", "not a directory"),
    ] {
        let args = repository.args(".", &format!("--recursive {options}"));
        let message = generate(&args, None, &|_| ()).err().unwrap().to_string();
        assert!(
            message.contains(error) && !message.contains("CANARY"),
            "{message}"
        );
    }
}

#[test]
#[cfg(unix)]
fn the_proposed_commands_complete_every_root_once() {
    let no_key = |rest| s3("", rest);
    let repository = Repository::with_files(&[
        ("shared/it's; a/main.tf", &partial("a", "")),
        ("shared/b/main.tf", &partial("b", "")),
        ("spaces/inner/main.tf", &s3("key = \"inner\"", OUTPUT)),
        ("shared/backends/dev.hcl", "bucket = \"dev\"\nregion = \"r\""),
        (
            "shared/backends/prod.hcl",
            "bucket = \"prod\"\nregion = \"r\"\nprofile = \"a\"",
        ),
        ("keys/a/main.tf", &no_key(SIZE)),
        ("keys/a/dev.tfvars", "size = 1"),
        ("keys/a/prod.tfvars", "size = 2"),
        ("keys/deploy.sh", "export TF_VAR_zone=$1"),
        ("secrets/main.tf", &s3("", SIZE)),
        ("secrets/dev.tfvars", "size = 1"),
        ("secrets/dev.backend", "key = \"dev\""),
        ("secrets/prod.tfvars", "size = 1"),
        ("secrets/prod.zones.tfvars", "zone = 1"),
        ("secrets/prod.backend", "key = \"prod\""),
        (
            "spaces/main.tf",
            &s3("key = \"spaces\"", "locals { a = terraform.workspace }"),
        ),
    ]);
    let report = search_with(
        &repository,
        "--provider-config cloud --backend-config profile= --url https://me:CANARY@git.test/a",
    );
    assert_eq!(
        follow(&report),
        [
            "keys-a-dev dev.tfvars",
            "keys-a-prod prod.tfvars",
            "secrets-dev dev.tfvars dev.backend",
            "secrets-prod prod.tfvars prod.zones.tfvars prod.backend",
            "shared-b-dev ../backends/dev.hcl",
            "shared-b-prod ../backends/prod.hcl",
            "shared-it-s-a-dev ../backends/dev.hcl",
            "shared-it-s-a-prod ../backends/prod.hcl",
            "spaces-blue blue",
            "spaces-green green",
            "spaces-inner",
        ],
        "{}",
        report.text()
    );
}

#[test]
fn listed_workspaces_select_the_environments_that_they_are_named_after() {
    let repository = Repository::with_files(&[
        ("app/main.tf", &s3("key = \"a\"", SIZE)),
        ("app/dev.tfvars", "size = 1"),
        ("app/prod.tfvars", "size = 2"),
    ]);
    assert_eq!(
        rows(&repository, "--terraform-workspace app-dev,app-prod,default"),
        [
            "app default | choose among: --var-file dev.tfvars, --var-file prod.tfvars | variables: size",
            "app-dev dev.tfvars app-dev",
            "app-prod prod.tfvars app-prod",
        ]
    );
    let report = search_with(
        &repository,
        "--provider-config cloud --terraform-workspace default",
    );
    assert!(report.text().contains("its own state") && !report.text().contains("kubectl ashlar create"));
}

#[test]
#[cfg(unix)]
fn a_command_affects_no_root_outside_its_group() {
    let repository = Repository::with_files(&[
        (
            "a/main.tf",
            &s3("key = \"a\"", "variable \"zone\" { default = 1 }"),
        ),
        ("a/Makefile", "export TF_VAR_zone = 1"),
        (
            "modules/a/main.tf",
            &s3("key = \"a\"", "variable \"zone\" { default = 1 }"),
        ),
        ("modules/b/main.tf", &s3("key = \"b\"", "")),
        ("modules/c/main.tf", OUTPUT),
    ]);
    let report = search_with(&repository, "--provider-config cloud");
    assert_eq!(
        report
            .groups
            .iter()
            .filter(|group| group.command.contains("TF_VAR_zone"))
            .map(|group| group.rows.len())
            .sum::<usize>(),
        1
    );
    assert_eq!(
        follow(&report),
        [
            "a | its own state (same state as ./modules/a)",
            "modules-a | its own state (same state as ./a)",
            "modules-b"
        ]
    );
}

#[test]
fn the_options_can_replace_a_generated_backend_block() {
    let repository = Repository::with_files(&[
        ("app/main.tf", OUTPUT),
        (
            "db/main.tf",
            "terraform {\n backend \"gcs\" { bucket = \"a\" }\n}",
        ),
        (
            "terraform.sh",
            "echo \"$block\" > backend_generated.tf\nterraform init",
        ),
    ]);
    assert!(rows(&repository, "")[0].contains("the backend that a script supplies"));

    let options = "--backend-config type=s3 --backend-config bucket=a --backend-config key={path} --backend-config region=r";
    let report = search_with(&repository, &format!("--provider-config cloud {options}"));
    assert_eq!(describe(&report), ["app", "db"]);
    let backend = json!({"type": "s3", "config": {"bucket": "a", "key": "app", "region": "r"}});
    assert_eq!(report.rows[0].workspace["spec"]["state"]["backend"], backend);
    assert!(report.rows[1].workspace["spec"]["state"]["backend"]["type"].is_null());
}
