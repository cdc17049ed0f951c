//! Which files, dialect and workspace a root gets, and why.

use super::{OUTPUT, SIZE, check, partial, s3, search};
use crate::create::{evidence::Choice, recursive::report::Report, tests::Repository};

const BUCKET: &str = "bucket = \"CANARY\"\nregion = \"r\"";

fn decision(report: &Report, name: &str, choice: Choice) -> String {
    let row = report.rows.iter().find(|row| row.name == name).unwrap();
    row.decisions
        .iter()
        .find(|decision| decision.choice == choice)
        .unwrap()
        .to_string()
}

#[test]
fn a_root_gets_the_files_of_its_own_account() {
    for settings in ["settings", "config"] {
        let path = |account: &str, file: &str| format!("{account}/{settings}/{file}.tfvars");
        let files = [
            ("shop/network/main.tf", &*partial("shop", SIZE)),
            ("network/hub/main.tf", &partial("hub", SIZE)),
            ("config/variables.tf", SIZE),
            (&path("shop", "backend"), BUCKET),
            (&path("shop", "account"), "size = 1"),
            (&path("network", "backend"), BUCKET),
            (&path("network", "account"), "size = 2"),
        ];
        let own = format!("../{settings}/account.tfvars ../{settings}/backend.tfvars");
        let report = check(
            &files,
            &[&format!("network-hub {own}"), &format!("shop-network {own}")],
        );
        assert!(decision(&report, "shop-network", Choice::Backend).contains("(inferred: the nearest"));

        // The other account may have no root yet.
        check(
            &[&files[..1], &files[2..]].concat(),
            &[&format!("shop-network {own}")],
        );

        let (workspace, notes) = Repository::with_files(&files).create_in("shop/network", "");
        assert_eq!(workspace["metadata"]["name"], "shop-network");
        assert_eq!(
            workspace["spec"]["variableFiles"][0],
            format!("../{settings}/account.tfvars")
        );
        assert!(!notes.contains("../../network"), "{notes}");
    }
}

#[test]
fn a_branch_with_the_name_of_a_root_is_only_a_choice() {
    check(
        &[
            ("shop/network/main.tf", &s3("key = \"a\"", SIZE)),
            ("network/settings/account.tfvars", "size = 2"),
        ],
        &["shop-network | choose among: --var-file ../../network/settings/account.tfvars | variables: size"],
    );
}

#[test]
fn the_files_of_a_neighbor_are_never_selected() {
    let module = partial("a", SIZE);
    for (root, neighbor) in [
        ("shop/net", "blog/settings"),
        ("envs/dev", "envs/prod"),
        ("shop/net", "shared/config"),
    ] {
        let files = [
            ("main.tf", &*module, root),
            ("backend.hcl", BUCKET, neighbor),
            ("account.tfvars", "size = 1", neighbor),
        ];
        let files = files.map(|(name, text, directory)| (format!("{directory}/{name}"), text));
        let report = search(
            &Repository::with_files(&files.each_ref().map(|(file, text)| (&**file, *text))),
            ".",
        );
        for choice in [Choice::Backend, Choice::VariableFiles] {
            let decision = decision(&report, &report.rows[0].name, choice);
            assert!(decision.contains(": none (open"), "{}", report.text());
        }
    }
}

#[test]
fn a_file_that_extends_one_environment_is_not_another() {
    check(
        &[
            ("app/main.tf", &s3("key = \"a\"", SIZE)),
            ("app/prod.tfvars", "size = 1"),
            ("app/prod-zones.tfvars", "zone = 2"),
        ],
        &["app-prod prod.tfvars | choose among: --var-file prod-zones.tfvars"],
    );
}

#[test]
fn files_beside_another_root_are_choices() {
    check(
        &[
            (
                "app/main.tf",
                &s3("key = \"a\"", "variable \"size\" { default = 1 }"),
            ),
            ("envs/app/prod.tfvars", "size = 2"),
            ("envs/bootstrap/main.tf", &s3("key = \"b\"", "")),
        ],
        &[
            "app | choose among: --var-file ../envs/app/prod.tfvars",
            "bootstrap",
        ],
    );
}

#[test]
fn what_an_atlantis_workflow_computes_is_not_declared() {
    for (step, expected) in [
        (
            "{env: {name: TF_CLI_ARGS_plan, command: cat}}",
            "choose among: --var-file prod.tfvars",
        ),
        (
            "{plan: {extra_args: [-var, size=3]}}",
            "variables that scripts set: size",
        ),
        (
            "{env: {name: TF_WORKSPACE, value: blue}}",
            "--terraform-workspace",
        ),
        ("{run: terraform workspace select blue}", "--terraform-workspace"),
        ("{run: '# terraform plan -var-file=prod.tfvars'}", ""),
    ] {
        let projects = "[{dir: app, workflow: own}, {dir: db}]";
        let atlantis =
            format!("projects: {projects}\nworkflows: {{own: {{plan: {{steps: [init, {step}, plan]}}}}}}");
        let variable = "variable \"size\" { default = 1 }";
        check(
            &[
                ("atlantis.yaml", &atlantis),
                ("app/main.tf", &s3("key = \"a\"", variable)),
                ("app/prod.tfvars", "size = 2"),
                ("db/main.tf", &s3("key = \"b\"", variable)),
            ],
            &[format!("app | {expected}").trim_end_matches(" | "), "db"],
        );
    }
}

#[test]
fn a_farther_file_is_selected_only_if_it_is_needed() {
    let module = s3("key = \"a\"", &format!("{SIZE}\nvariable \"owner\" {{}}"));
    for (common, expected) in [
        (
            "owner = 1\nsize = 0",
            "shop-app ../../config/common.tfvars ../config/common.tfvars",
        ),
        (
            "zone = 1\nsize = 0",
            "shop-app ../config/common.tfvars | choose among: --var-file ../../config/common.tfvars | variables: owner",
        ),
    ] {
        let files = [
            ("shop/app/main.tf", &*module),
            ("shop/config/common.tfvars", "size = 1"),
            ("config/common.tfvars", common),
        ];
        check(&files, &[expected]);
    }
}

#[test]
fn roots_with_one_name_get_the_files_of_their_own_parent() {
    check(
        &[
            ("blog/net/main.tf", &s3("key = \"a\"", SIZE)),
            ("shop/net/main.tf", &s3("key = \"b\"", SIZE)),
            ("envs/blog/net/dev.tfvars", "size = 1"),
            ("envs/shop/net/prod.tfvars", "size = 2"),
        ],
        &[
            "blog-net-dev ../../envs/blog/net/dev.tfvars",
            "shop-net-prod ../../envs/shop/net/prod.tfvars",
        ],
    );
}

#[test]
fn a_file_that_names_another_root_must_be_confirmed() {
    check(
        &[
            ("app/main.tf", &s3("key = \"a\"", SIZE)),
            ("db/main.tf", &s3("key = \"b\"", SIZE)),
            ("vars/db.tfvars", "size = 1"),
        ],
        &[
            "app-db ../vars/db.tfvars | confirm --var-file ../vars/db.tfvars",
            "db ../vars/db.tfvars",
        ],
    );
}

#[test]
fn shared_files_do_not_multiply_the_roots_silently() {
    let (billing, web) = (partial("billing", ""), partial("web", SIZE));
    let mut files = vec![
        ("stacks/billing/main.tf", &*billing),
        ("stacks/web/main.tf", &web),
        ("backends/dev.s3.tfbackend", "bucket = \"dev\"\nregion = \"r\""),
        ("backends/prod.s3.tfbackend", BUCKET),
    ];
    let open = "billing | choose environments: dev, prod | backend settings: bucket";
    check(
        &files,
        &[
            open,
            &format!("{} | variables: size", open.replace("billing", "web")),
        ],
    );

    files.extend([("envs/dev.tfvars", "size = 1"), ("envs/prod.tfvars", "size = 2")]);
    let guess = |name| {
        "web-E ../../envs/E.tfvars ../../backends/E.s3.tfbackend | confirm the environment".replace('E', name)
    };
    check(&files, &[open, &guess("dev"), &guess("prod")]);
}

#[test]
fn no_shared_environment_is_omitted_because_it_also_sets_other_variables() {
    let files = |variables| {
        [
            ("app/main.tf", s3("key = \"a\"", variables)),
            ("envs/dev.tfvars", "size = 1".to_owned()),
            ("envs/prod.tfvars", "size = 1\nother = 1".to_owned()),
        ]
    };
    let names = |variables| {
        let files = files(variables);
        let report = search(
            &Repository::with_files(&files.each_ref().map(|(file, text)| (*file, &**text))),
            ".",
        );
        Vec::from_iter(
            report
                .rows
                .iter()
                .map(|row| format!("{} {}", row.name, row.notes[0].summary.as_deref().unwrap())),
        )
    };
    assert_eq!(
        names(SIZE),
        [
            "app-dev its own state (same state as app-prod)",
            "app-prod its own state (same state as app-dev)"
        ]
    );
    assert_eq!(
        names("variable \"size\" { default = 1 }"),
        ["app choose environments: dev, prod"]
    );
}

#[test]
fn atlantis_declares_workspaces_files_and_dialects() {
    let atlantis = r#"
version: 3
projects:
  - &blue {dir: ./app/, workspace: blue, terraform_distribution: opentofu}
  - {<<: *blue, workspace: green}
  - {dir: db, name: db-live, workflow: live}
  - {dir: dns, workspace: label, workflow: script}
workflows:
  live:
    plan:
      steps:
        - env: {name: STAGE, value: live}
        - init: {extra_args: ["-backend-config=key=$PROJECT_NAME", "-backend-config=secret_key=CANARY"]}
        - plan: {extra_args: [-var-file, "${STAGE}.tfvars"]}
  script:
    plan:
      steps: [{run: ./plan.sh}]
"#;
    let report = check(
        &[
            ("atlantis.yaml", atlantis),
            ("app/main.tf", &s3("key = \"app\"", SIZE)),
            ("app/env/blue.tfvars", "size = 1"),
            ("app/env/green.tfvars", "size = 1"),
            ("app/env/retired.tfvars", "size = 1"),
            ("db/main.tf", &s3("", SIZE)),
            ("db/.terraform-version", "1.15.5"),
            ("db/live.tfvars", "size = 1"),
            ("db/old.tfvars", "size = 1"),
            ("dns/main.tofu", &s3("key = \"dns\"", "")),
        ],
        &[
            "app-blue env/blue.tfvars blue",
            "app-green env/green.tfvars green",
            "db-live live.tfvars",
            "dns-label label | confirm --terraform-workspace label",
        ],
    );
    assert_eq!(
        decision(&report, "app-blue", Choice::Dialect),
        "dialect: OpenTofu (declared: atlantis.yaml)"
    );
    assert_eq!(
        report.rows[2].workspace["spec"]["state"]["backend"]["config"].to_string(),
        r#"{"key":"db-live"}"#
    );
}

#[test]
fn the_dialect_follows_the_repository() {
    const TOFU_LOCK: &str = "provider \"registry.opentofu.org/hashicorp/null\" {}";
    const LOCK: &str = "provider \"registry.terraform.io/hashicorp/null\" {}";
    const SOURCE: &str =
        "terraform {\n required_providers {\n a = { source = \"registry.opentofu.org/a/a\" }\n}\n}";
    let (tofu, terraform) = ("apply:\n\ttofu apply", "apply:\n\tterraform apply");
    for (files, expected) in [
        (&[][..], "Terraform (inferred"),
        (
            &[("README.md", "An alternative is OpenTofu.")],
            "Terraform (inferred",
        ),
        (
            &[("a/app/versions.tf", SOURCE), ("Makefile", terraform)],
            "OpenTofu (declared",
        ),
        (&[("a/app/.terraform.lock.hcl", TOFU_LOCK)], "OpenTofu (declared"),
        (&[("Makefile", tofu)], "OpenTofu (inferred: Makefile"),
        (
            &[(".github/workflows/ci.yml", "- uses: opentofu/setup-opentofu@v1")],
            "OpenTofu (inferred",
        ),
        (&[(".tool-versions", "opentofu 1.12.0")], "OpenTofu (inferred"),
        (
            &[(".opentofu-version", "1.12.0"), ("old.sh", "terraform plan")],
            "OpenTofu (inferred",
        ),
        (&[("b/db/.terraform.lock.hcl", TOFU_LOCK)], "OpenTofu (inferred"),
        (
            &[("a/Makefile", terraform), ("b/Makefile", tofu)],
            "Terraform (inferred",
        ),
        (
            &[("Makefile", tofu), ("a/app/.terraform.lock.hcl", LOCK)],
            "OpenTofu (open",
        ),
        (
            &[("Makefile", tofu), ("ci.sh", "terraform plan")],
            "OpenTofu (open",
        ),
        (&[("lunch.sh", "grep tofu menu.txt")], "Terraform (open"),
        (&[("Makefile", "TF ?= tofu")], "OpenTofu (inferred"),
        (&[("README.md", "    tofu plan")], "OpenTofu (open"),
        (
            &[("Makefile", terraform), ("b/db/.terraform.lock.hcl", TOFU_LOCK)],
            "Terraform (open",
        ),
    ] {
        let (app, db) = (s3("key = \"app\"", ""), s3("key = \"db\"", ""));
        let repository =
            Repository::with_files(&[&[("a/app/main.tf", &*app), ("b/db/main.tf", &db)], files].concat());
        let report = search(&repository, "a");
        let decision = decision(&report, "a-app", Choice::Dialect);
        assert!(decision.contains(expected), "{files:?}: {decision}");
        assert_eq!(
            report.text().contains("confirm --dialect"),
            expected.ends_with("open")
        );
    }
}

#[test]
#[cfg(unix)]
fn shared_files_unused_children_and_test_data_are_not_roots() {
    let provider = format!("provider \"aws\" {{}}\n{OUTPUT}");
    let repository = Repository::with_files(&[
        (
            "tf/shared.tf",
            "provider \"aws\" {}\ndata \"aws_region\" \"a\" {}",
        ),
        (
            "tf/app/main.tf",
            &s3("key = \"a\"", "# module \"a\" {\n#   source = \"../old\"\n# }"),
        ),
        ("tf/old/main.tf", &provider),
        ("tf/app/part/main.tf", &format!("{provider}\n{SIZE}")),
        ("tool/__tests__/data/main.tf", "invalid {"),
        ("tool/data/a_override.tf", "locals { a = 1 }"),
    ]);
    repository.link("tf/app/shared.tf", "../shared.tf");

    let report = search(&repository, ".");
    assert_eq!(
        Vec::from_iter(report.rows.iter().map(|row| &row.directory)),
        ["tf/app"]
    );
    assert_eq!(
        (report.skipped.len(), report.failures.len()),
        (5, 0),
        "{}",
        report.text()
    );
}
