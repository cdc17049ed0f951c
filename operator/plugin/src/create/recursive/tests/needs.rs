//! The column NEEDS.

use super::{s3, search_with};
use crate::create::tests::Repository;

const VARIABLE: &str = "variable \"replicas\" { default = 1 }";

/// The needs of an otherwise complete root with these blocks and files.
fn needs(blocks: &str, files: &[(&str, &str)], options: &str) -> String {
    let module = s3("key = \"a\"", blocks);
    let repository = Repository::with_files(&[&[("app/main.tf", &*module)], files].concat());
    let report = search_with(
        &repository,
        &format!("--env-from aws:AWS_ACCESS_KEY_ID {options}"),
    );
    assert_eq!(report.rows.len(), 1, "{}", report.text());
    Vec::from_iter(
        report.rows[0]
            .notes
            .iter()
            .filter_map(|note| note.summary.clone()),
    )
    .join("; ")
}

#[test]
fn what_a_module_takes_from_the_machine_is_named() {
    for (blocks, expected) in [
        (
            "resource \"random_id\" \"a\" {}\nresource \"aws_vpc\" \"a\" {}",
            "",
        ),
        (
            "module \"db\" { source = \"./vendor/db\" }",
            "child modules: vendor/db",
        ),
        (
            "module \"db\" { source = \"../../db\" }",
            "child modules: ../../db",
        ),
        (
            "provider \"kubernetes\" {\n exec { command = \"kubelogin\" }\n}",
            "programs: kubelogin",
        ),
        (
            "provider \"helm\" {\n kubernetes = { exec = { command = \"/usr/bin/aws\" } }\n}",
            "programs: aws",
        ),
        (
            "data \"external\" \"a\" { program = [\"/usr/bin/env\", \"python3\", \"CANARY\"] }",
            "programs: python3",
        ),
        (
            "provider \"kubernetes\" { config_path = \"~/.kube/CANARY\" }",
            "home files: kubernetes.config_path",
        ),
        (
            "variable \"a\" { default = \"~/a\" }\nlocals { a = var.a }\nprovider \"helm\" {\n kubernetes { config_path = local.a }\n}",
            "home files: helm.kubernetes.config_path",
        ),
        (
            "locals { key = file(\"~/.ssh/id.pub\") }",
            "home files: a file function",
        ),
        (
            "locals { key = file(\"${path.module}/key.json\") }",
            "files: key.json",
        ),
        ("locals { key = try(file(\"key.json\"), file(\"main.tf\")) }", ""),
        ("provider \"aws\" { profile = \"CANARY\" }", "profile: aws"),
        (
            "variable \"a\" { default = null }\nprovider \"aws\" { profile = var.a }",
            "",
        ),
        (
            "data \"terraform_remote_state\" \"a\" {\n backend = \"s3\"\n config = { profile = \"a\" }\n}",
            "profile: terraform_remote_state",
        ),
        (
            "provider \"aws\" { shared_config_files = [\"/etc/a\"] }",
            "home files: aws.shared_config_files",
        ),
        (
            "data \"archive_file\" \"a\" {\n source_dir = \"${path.module}/dist\"\n output_path = local.zip\n}\nlocals { zip = \"${path.module}/a.zip\" }",
            "files: dist",
        ),
        ("provider \"vault\" {}", "credentials: vault"),
        ("resource \"gandi_domain\" \"a\" {}", "credentials: gandi"),
        ("provider \"vault\" { token = \"CANARY\" }", ""),
        (
            "variable \"a\" { default = \"\" }\nprovider \"github\" { token = var.a }",
            "credentials: github",
        ),
        (
            "provider \"azurerm\" {\n features {\n key_vault { recover_soft_deleted_key_vaults = true }\n}\n}",
            "credentials: azurerm",
        ),
    ] {
        assert_eq!(needs(blocks, &[], ""), expected, "{blocks}");
    }
    assert_eq!(
        needs("provider \"vault\" {}", &[], "--env-from vault:VAULT_TOKEN"),
        ""
    );
    assert_eq!(
        needs(
            "",
            &[("app/a.tf.json", r#"{"provider": {"aws": {"profile": "a"}}}"#)],
            ""
        ),
        "profile: aws"
    );
}

#[test]
fn child_modules_must_load() {
    for (child, expected) in [
        (
            "module \"b\" { source = \"../b\" }",
            "child modules: ../modules/b",
        ),
        (
            "variable \"a\" { default = \"a.zip\" }\nlocals { a = \"${path.module}/../${var.a}\" }",
            "files: ../modules/a.zip",
        ),
        ("password = CANARY {", "valid child modules"),
        ("resource \"vault_mount\" \"a\" {}", "credentials: vault"),
    ] {
        let call = "module \"a\" { source = \"../modules/a\" }";
        assert_eq!(
            needs(call, &[("modules/a/main.tf", child)], ""),
            expected,
            "{child}"
        );
    }
}

#[test]
fn the_operator_must_accept_the_backend() {
    for setting in [
        "cluster_name = \"CANARY\"",
        "role_arn = \"CANARY\"",
        "encrypt = \"CANARY\"",
        "key = \"/CANARY\"",
    ] {
        let files = [("app/backend.ini", setting)];
        assert_eq!(
            needs("", &files, "--backend-config backend.ini"),
            "valid backend settings",
            "{setting}"
        );
    }
    let files = [("app/backend.ini", "role_arn = \"a\"")];
    assert_eq!(
        needs("", &files, "--backend-config backend.ini --dialect opentofu"),
        ""
    );
}

#[test]
fn what_a_script_passes_is_named_until_an_option_declares_it() {
    for (script, expected, options) in [
        (
            "env: {TF_VAR_REPLICAS: 3, TF_VAR_other: CANARY}",
            "variables that scripts set: replicas",
            "--env TF_VAR_replicas=3",
        ),
        (
            "run: terraform apply -var replicas=$N",
            "variables that scripts set: replicas",
            "--env TF_VAR_replicas=3",
        ),
        (
            "run: terraform apply -var-file=secret.tfvars",
            "the variable file that a script supplies",
            "--no-detect",
        ),
        (
            "run: echo $VALUES > terraform.tfvars",
            "the variable file that a script supplies",
            "--vars-from a",
        ),
        (
            "run: terraform init -backend-config=key=$ENV",
            "backend settings that scripts set: key; --environment, if it has several states",
            "--backend-config key=b",
        ),
        (
            "run: terraform workspace select $ENV",
            "--terraform-workspace",
            "--terraform-workspace default",
        ),
        (
            "uses: a/terraform-apply\nwith:\n  variables: |\n    replicas = 3",
            "variables that scripts set: replicas",
            "--vars-from a:replicas",
        ),
        (
            "run: terraform apply -var-file=$FILE",
            "the variable file that a script supplies",
            "--no-detect",
        ),
        (
            "run: terraform init -backend-config=ignored.hcl",
            "the backend that a script supplies; --environment, if it has several states",
            "--no-detect",
        ),
        (
            "run: cp $ENV.txt app/backend_override.tf # terraform",
            "the backend that a script supplies; --environment, if it has several states",
            "--backend-config key=b",
        ),
        (
            "task: TerraformTaskV4\nbackendAWSKey: a",
            "backend settings that scripts set: key; --environment, if it has several states",
            "--backend-config key=b",
        ),
    ] {
        let files = [(".github/workflows/ci.yml", script)];
        assert_eq!(needs(VARIABLE, &files, ""), expected, "{script}");
        assert_eq!(needs(VARIABLE, &files, options), "", "{script}");
    }

    // A variable file overrides the environment.
    let files = [
        ("ci.sh", "export TF_VAR_replicas=3"),
        ("app/terraform.tfvars", "replicas = 2"),
    ];
    assert_eq!(needs(VARIABLE, &files, ""), "");

    let files = [("ci.sh", "terraform plan -var replicas=3"), files[1]];
    assert_eq!(
        needs(VARIABLE, &files, "--env TF_VAR_replicas=3"),
        "variables that scripts set: replicas"
    );
    assert_eq!(
        needs("", &[], "--env TF_WORKSPACE=a --env FORMAT={level}"),
        "options instead of TF_WORKSPACE"
    );
}
