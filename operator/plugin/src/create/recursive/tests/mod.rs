//! Tests of `create --recursive` on common layouts of repositories.

mod branches;
mod evidence;
mod needs;
mod options;

use std::{cell::RefCell, collections::BTreeSet};

use super::{generate, report::Report};
use crate::create::{Args, tests::Repository};

const OUTPUT: &str = "output \"a\" { value = 1 }";
const SIZE: &str = "variable \"size\" {}\nvariable \"zone\" { default = 1 }";

fn s3(arguments: &str, rest: &str) -> String {
    format!(
        "terraform {{\n backend \"s3\" {{\n bucket = \"CANARY\"\n region = \"r\"\n{arguments}\n}}\n}}\n{rest}"
    )
}

/// A module whose backend block has only a key.
fn partial(key: &str, rest: &str) -> String {
    format!("terraform {{\n backend \"s3\" {{ key = \"{key}\" }}\n}}\n{rest}")
}

fn search(repository: &Repository, directory: &str) -> Report {
    report(&repository.args(directory, "--recursive --provider-config cloud"))
}

fn search_with(repository: &Repository, options: &str) -> Report {
    report(&repository.args(".", &format!("--recursive {options}")))
}

fn report(args: &Args) -> Report {
    let report = generate(args, None, &|_| ()).unwrap();
    assert!(!report.text().contains("CANARY"), "{}", report.text());
    report
}

#[track_caller]
fn check(files: &[(&str, &str)], expected: &[&str]) -> Report {
    let report = search(&Repository::with_files(files), ".");
    assert_eq!(describe(&report), expected, "{}", report.text());
    report
}

/// Describes each Workspace by its name, files, Terraform workspace and needs.
fn describe(report: &Report) -> Vec<String> {
    let lines = report.rows.iter().map(|row| {
        let spec = &row.workspace["spec"];
        assert_eq!(spec["mode"], "PlanOnly");
        let files = [&spec["variableFiles"], &spec["state"]["backend"]["configFiles"]];
        let files = files.into_iter().filter_map(|files| files.as_array()).flatten();
        let fields = [&row.workspace["metadata"]["name"]]
            .into_iter()
            .chain(files)
            .chain([&spec["terraformWorkspace"]]);
        let mut parts = vec![Vec::from_iter(fields.filter_map(|field| field.as_str())).join(" ")];
        parts.extend(row.notes.iter().filter_map(|note| note.summary.clone()));
        parts.join(" | ")
    });
    lines.collect()
}

#[test]
fn only_root_modules_get_workspaces_and_a_failure_stops_no_other() {
    let report = check(
        &[
            (
                "app/main.tf",
                &s3("key = \"app\"", "module \"a\" { source = \"../lib\" }"),
            ),
            ("bad\u{1b}/main.tf", "password = CANARY {"),
            ("envs/test/main.tf", &s3("key = \"test\"", "")),
            ("mail/templates/main.tf", &s3("key = \"mail\"", "")),
            ("examples/full/main.tf", &s3("key = \"example\"", "")),
            ("lib/main.tf", "provider \"aws\" {}"),
            ("envs/test/test/main.tf", OUTPUT),
            ("local/main.tf", OUTPUT),
            ("modules/unused/main.tf", OUTPUT),
        ],
        &["app", "test", "local | a copy of the state", "mail-templates"],
    );
    assert_eq!(
        Vec::from_iter(report.skipped.keys()),
        ["envs/test/test", "examples/full", "lib", "modules/unused"]
    );
    let text = report.text();
    assert!(
        text.lines()
            .any(|line| line.split_whitespace().eq(["app", "app", "<none>"])),
        "{text}"
    );
    assert!(text.contains("main.tf:1: ") && !text.contains('\u{1b}'), "{text}");
}

#[test]
fn a_search_stays_in_its_directory_but_knows_all_callers() {
    let repository = Repository::with_files(&[
        (
            "examples-old/main.tf",
            "module \"a\" { source = \"../examples/child\" }",
        ),
        ("examples/child/main.tf", OUTPUT),
        ("examples/full/main.tf", OUTPUT),
    ]);
    let report = search(&repository, "examples");
    assert_eq!(
        Vec::from_iter(report.rows.iter().map(|row| &row.name)),
        ["examples-full"]
    );
}

#[test]
fn files_are_paired_by_name() {
    for (variables, backend) in [
        ("ENV.tfvars", "ENV.backend"),
        ("envs/ENV.tfvars", "envs/ENV.s3.tfbackend"),
        ("vars/ENV.tfvars", "backends/ENV.hcl"),
        ("terraform.ENV.tfvars", "backend-ENV.conf"),
        ("env/ENV/terraform.tfvars", "env/ENV/backend.tfvars"),
        ("config/ENV.tfvars", "config/ENV.hcl"),
        ("../envs/app/ENV.tfvars", "../envs/app/ENV.tfbackend"),
        ("../envs/ENV/app.tfvars", "../backends/app-ENV.hcl"),
        ("../envs/ENV.tfvars", "../envs/ENV.tfbackend"),
    ] {
        let path = |file: &str, name| format!("app/{}", file.replace("ENV", name));
        let row = |name| format!("app-ENV {variables} {backend}").replace("ENV", name);
        check(
            &[
                ("app/main.tf", &s3("", SIZE)),
                (&path(variables, "prod"), "size = 1"),
                (&path(backend, "prod"), "key = \"a\""),
                (&path(variables, "prod-eu"), "size = 2"),
                (&path(backend, "prod-eu"), "key = \"b\""),
            ],
            &[&row("prod"), &row("prod-eu")],
        );
    }
}

#[test]
fn doubtful_files_are_listed_as_choices() {
    check(
        &[
            ("app/main.tf", &s3("", SIZE)),
            ("app/dev.tfvars", "size = 1"),
            ("app/dev.backend", "key = \"dev\""),
            ("app/prod.tfvars", "size = 1"),
            ("app/live.backend", "key = \"live\""),
            ("db/main.tf", &s3("key = \"db\"", SIZE)),
            ("db/envs/prod.tfvars", "size = 1"),
            ("db/vars/prod.tfvars", "size = 2"),
            (
                "dns/main.tf",
                &s3("key = \"dns\"", "variable \"ttl\" { default = 1 }"),
            ),
            ("dns/Dockerfile.backend", "FROM scratch"),
            ("dns/slow.tfvars", "ttl = 2"),
        ],
        &[
            "app-dev dev.tfvars dev.backend",
            "app-prod prod.tfvars | choose among: --backend-config live.backend | backend settings: key",
            "db-prod | choose among: --var-file envs/prod.tfvars, --var-file vars/prod.tfvars | variables: size",
            "dns | choose among: --var-file slow.tfvars",
        ],
    );
}

#[test]
fn shared_files_come_first_and_those_of_other_modules_are_ignored() {
    check(
        &[
            ("app/main.tf", &s3("key = \"a\"", SIZE)),
            ("app-backend/main.tf", &s3("key = \"b\"", SIZE)),
            ("vars/declarations.tf", SIZE),
            ("vars/dev/common.tfvars", "zone = 1"),
            ("vars/dev/app.tfvars", "size = 1"),
            ("vars/prod/common.tfvars", "zone = 2"),
            ("vars/prod/app-backend.tfvars", "size = 2"),
        ],
        &[
            "app-dev ../vars/dev/common.tfvars ../vars/dev/app.tfvars",
            "app-backend-prod ../vars/prod/common.tfvars ../vars/prod/app-backend.tfvars",
        ],
    );
}

#[test]
fn a_directory_that_names_an_environment_uses_only_its_files() {
    for file in ["vars/ENV.tfvars", "vars/ENV/terraform.tfvars"] {
        let prod = file.replace("ENV", "prod");
        check(
            &[
                ("prod/app/main.tf", &s3("key = \"a\"", SIZE)),
                (&file.replace("ENV", "dev"), "size = 1"),
                (&prod, "size = 2"),
            ],
            &[&format!("prod-app ../../{prod}")],
        );
    }
}

#[test]
fn environments_get_their_own_states_or_say_that_they_share_one() {
    let check = |module: (&str, &str), expected: [&str; 2]| {
        check(
            &[
                module,
                ("app/dev.tfvars", "size = 1"),
                ("app/prod_EU.tfvars", "size = 2"),
            ],
            &expected,
        );
    };
    check(
        ("app/main.tf", &s3("key = \"a\"", SIZE)),
        [
            "app-dev dev.tfvars | its own state (same state as app-prod-eu)",
            "app-prod-eu prod_EU.tfvars | its own state (same state as app-dev)",
        ],
    );
    check(
        (
            "app/main.tf",
            &s3("key = \"a\"\nworkspace_key_prefix = \"b\"", SIZE),
        ),
        [
            "app-dev dev.tfvars dev | confirm --terraform-workspace dev",
            "app-prod-eu prod_EU.tfvars prod_EU | confirm --terraform-workspace prod_EU",
        ],
    );
    check(
        ("app/main.tofu", &s3("key = \"a${var.size}\"", SIZE)),
        ["app-dev dev.tfvars", "app-prod-eu prod_EU.tfvars"],
    );
    let cloud = "terraform {\n cloud {\n organization = \"a\"\n workspaces { tags = [\"a\"] }\n}\n}";
    let declaration = "resource \"tfe_workspace\" \"a\" { name = \"app-dev\" }";
    check(
        ("app/main.tf", &[cloud, declaration, SIZE].join("\n")),
        [
            "app-dev dev.tfvars app-dev | confirm --terraform-workspace app-dev",
            "app-prod-eu prod_EU.tfvars | --terraform-workspace",
        ],
    );
}

#[test]
fn directories_that_share_a_state_are_reported() {
    let hcp = "organization = \"a\"\nworkspaces { name = \"b\" }";
    for [first, second] in [
        [
            ("backend \"gcs\"", "bucket = \"a\"\nprefix = \"b\""),
            ("backend \"gcs\"", "bucket = \"a\"\nprefix = \"b/\""),
        ],
        [(
            "backend \"azurerm\"",
            "storage_account_name = \"a\"\ncontainer_name = \"b\"\nkey = \"c\"",
        ); 2],
        [("backend \"http\"", "address = \"https://me:CANARY@state.test\""); 2],
        [("backend \"kubernetes\"", "secret_suffix = \"a\""); 2],
        [("backend \"remote\"", hcp), ("cloud", hcp)],
    ] {
        let module =
            |(block, arguments): (&str, &str)| format!("terraform {{\n{block} {{\n{arguments}\n}}\n}}");
        let repository =
            Repository::with_files(&[("a/main.tf", &module(first)), ("b/main.tf", &module(second))]);
        let text = search(&repository, ".").text();
        assert!(text.contains("select the same state: a, b."), "{text}");
    }
}

#[test]
fn names_are_unique_and_valid() {
    let long = "long-".repeat(20);
    let directories = [
        ".",
        "infra",
        "a/b",
        "a-b",
        "A_B",
        "網",
        "络",
        "app",
        "app-dev",
        &format!("a/{long}"),
        &format!("b/{long}"),
    ];
    let paths = directories.map(|directory| format!("{directory}/main.tf"));
    let mut files = Vec::from_iter(paths.iter().map(|path| (path.as_str(), OUTPUT)));
    files.extend([("app/dev.tfvars", "size = 1"), ("app/prod.tfvars", "size = 2")]);
    let repository = Repository::with_files(&files);
    let report = search(&repository, ".");
    assert_eq!(
        BTreeSet::from_iter(report.rows.iter().map(|row| &row.name)).len(),
        paths.len() + 1
    );
    for row in &report.rows {
        assert!(
            row.name.len() <= 63 && crate::names::parse(&row.name).is_ok(),
            "{}",
            row.name
        );
        if row.directory != "app" {
            assert_eq!(
                repository.create_in(&row.directory, "").0["metadata"]["name"],
                row.name
            );
        }
    }
}

#[test]
fn a_file_that_complements_the_others_is_not_an_environment() {
    check(
        &[
            (
                "app/main.tf",
                &s3("key = \"a\"", "variable \"size\" {}\nvariable \"ttl\" {}"),
            ),
            ("app/compute.tfvars", "size = 1"),
            ("app/dns.tfvars", "ttl = 1"),
        ],
        &["app | choose among: --var-file compute.tfvars, --var-file dns.tfvars | variables: size, ttl"],
    );
}

#[test]
fn a_script_explains_why_environments_share_a_backend() {
    check(
        &[
            ("deploy.sh", "terraform workspace select $1"),
            ("app/main.tf", &s3("key = \"a\"", "")),
            ("envs/app/a.tfvars", "undeclared = 1"),
            ("envs/app/b.tfvars", ""),
            ("envs/app/c.tfvars", ""),
            ("envs/app/c.backend", "key = \"c\""),
        ],
        &[
            "app-a ../envs/app/a.tfvars a | confirm --terraform-workspace a",
            "app-b ../envs/app/b.tfvars b | confirm --terraform-workspace b",
            "app-c ../envs/app/c.tfvars ../envs/app/c.backend | --terraform-workspace",
        ],
    );
}

#[test]
fn an_environment_with_a_shared_name_gives_no_values_to_the_others() {
    check(
        &[
            ("a/main.tf", &s3("", SIZE)),
            ("a/prod.tfvars", "size = 1"),
            ("a/prod.backend", "key = \"prod\""),
            ("a/shared.tfvars", "size = 1\nzone = 2"),
            ("a/shared.backend", "key = \"shared\""),
            ("b/main.tf", &s3("key = \"b\"", SIZE)),
            ("b/name.tf", "locals { name = terraform.workspace }"),
            ("b/default.tfvars", "size = 1\nzone = 2"),
            ("b/prod.tfvars", "size = 1"),
        ],
        &[
            "a-prod prod.tfvars prod.backend",
            "a-shared shared.tfvars shared.backend",
            "b-default default.tfvars default | confirm --terraform-workspace default",
            "b-prod prod.tfvars prod | confirm --terraform-workspace prod",
        ],
    );
}

#[test]
fn no_file_of_an_environment_is_silently_omitted() {
    check(
        &[
            ("a/main.tf", &s3("", SIZE)),
            ("a/prod.tfvars", "size = 1"),
            ("a/prod.secrets.tfvars", "zone = 2"),
            ("a/prod.backend", "key = \"a\""),
            ("b/main.tf", &s3("", SIZE)),
            ("b/prod/main.tfvars", "size = 1"),
            ("b/prod/zones.tfvars", "zone = 2"),
            ("b/prod/backend.hcl", "key = \"b\""),
        ],
        &[
            "a-prod prod.tfvars prod.backend | choose among: --var-file prod.secrets.tfvars",
            "b-prod prod/main.tfvars prod/zones.tfvars prod/backend.hcl",
        ],
    );
}

#[test]
fn ini_and_text_files_are_backend_files_if_they_select_a_state() {
    check(
        &[
            ("app/main.tf", &s3("", "")),
            ("app/backend.ini", "key = \"app\""),
            ("app/backend/tox.ini", "[tox]"),
            ("app/backend/settings.ini", "port = 80"),
            ("app/backend/requirements.txt", "flask==3"),
            ("db/main.tf", &s3("key = \"db\"", "")),
            ("db/backend.ini", "key = \"other\""),
            ("dns/main.tf", &s3("", "")),
            ("dns/backend.txt", "key = \"dns\""),
        ],
        &[
            "app backend.ini",
            "db | choose among: --backend-config backend.ini",
            "dns backend.txt",
        ],
    );
}

#[test]
fn progress_names_each_terragrunt_unit() {
    // These units are rejected before Terragrunt starts.
    let repository = Repository::with_files(&[
        ("app/main.tf", OUTPUT),
        ("db/terragrunt.hcl.json", "{}"),
        ("dns/terragrunt.hcl.json", "{}"),
    ]);
    let lines = RefCell::new(Vec::new());
    let progress = |line: &str| lines.borrow_mut().push(line.to_owned());
    generate(&repository.args(".", "--recursive"), None, &progress).unwrap();
    assert_eq!(
        lines.take(),
        [
            "Rendering Terragrunt unit 1 of 2: ./db",
            "Rendering Terragrunt unit 2 of 2: ./dns"
        ]
    );
}
