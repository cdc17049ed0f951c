//! Tests of `create` in temporary checkouts.

use std::{fs, process::Command};

use clap::Parser;
use serde_json::{Value as Json, json};
use tempfile::TempDir;

const CANARY: &str = "CANARY";
const MODULE: &str = "variable \"size\" {}\nterraform {\n  backend \"s3\" { bucket = \"states\" }\n}\n";
const PROD: [(&str, &str); 2] = [
    ("envs/prod.tfvars", "size = 3"),
    (
        "envs/prod.s3.tfbackend",
        "key = \"prod\"\nregion = \"eu-west-1\"\naccess_key = \"CANARY\"\nsecret_key = \"CANARY\"",
    ),
];

#[derive(Parser)]
struct CommandLine {
    #[command(flatten)]
    args: super::Args,
}

pub(super) fn parse<'a>(words: impl Iterator<Item = &'a str>) -> super::Args {
    CommandLine::try_parse_from(words).unwrap().args
}

/// A checkout with a root module in `stacks/network`, whose remote has a password.
pub(super) struct Repository(TempDir);

impl Repository {
    fn new(files: &[(&str, &str)]) -> Self {
        let repository = Self::with_files(&[("stacks/network/main.tf", MODULE)]);
        repository.push(files);
        repository
    }

    /// A checkout with only these files, whose paths start at its root.
    pub(super) fn with_files(files: &[(&str, &str)]) -> Self {
        let repository = Self(tempfile::tempdir().unwrap());
        repository.git("init -b main");
        repository.git("remote add origin https://me:CANARY@git.test/infra.git");
        for (file, text) in files {
            repository.write(&format!("../../{file}"), text);
        }
        repository.push(&[]);
        repository
    }

    pub(super) fn args(&self, directory: &str, options: &str) -> super::Args {
        let directory = self.0.path().join(directory);
        let words = ["create", directory.to_str().unwrap()]
            .into_iter()
            .chain(options.split_whitespace());
        parse(words)
    }

    #[cfg(unix)]
    pub(super) fn link(&self, file: &str, target: &str) {
        std::os::unix::fs::symlink(target, self.0.path().join(file)).unwrap();
        self.push(&[]);
    }

    fn git(&self, line: &str) {
        let output = Command::new("git")
            .args(["-c", "user.name=Test", "-c", "user.email=test@example.test"])
            .args(line.split(' '))
            .env_clear()
            .envs(std::env::var_os("PATH").map(|path| ("PATH", path)))
            .current_dir(&self.0)
            .output()
            .unwrap();
        assert!(output.status.success(), "{output:?}");
    }

    fn write(&self, file: &str, text: &str) {
        let path = self.0.path().join("stacks/network").join(file);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }

    fn push(&self, files: &[(&str, &str)]) {
        files.iter().for_each(|(file, text)| self.write(file, text));
        self.git("add --all");
        self.git("commit --allow-empty -m change");
        self.git("update-ref refs/remotes/origin/main HEAD");
    }

    /// Returns the Workspace, or null, and the messages. Neither may contain a credential.
    fn create(&self, options: &str) -> (Json, String) {
        self.create_in("stacks/network", options)
    }

    pub(super) fn create_in(&self, directory: &str, options: &str) -> (Json, String) {
        let result = match super::generate(&self.args(directory, options), Some("team"), &|_| ()) {
            Ok((workspace, _, notes)) => (
                workspace,
                Vec::from_iter(notes.into_iter().map(|note| note.text)).join("\n"),
            ),
            Err(error) => (Json::Null, format!("{error:#}")),
        };
        assert!(!format!("{result:?}").contains(CANARY), "{result:?}");
        result
    }

    #[track_caller]
    fn spec(&self, options: &str, note: &str) -> Json {
        let (workspace, messages) = self.create(options);
        assert!(!workspace.is_null() && messages.contains(note), "{messages}");
        workspace["spec"].clone()
    }

    #[track_caller]
    fn assert_no_note(&self, options: &str, note: &str) {
        let (workspace, messages) = self.create(options);
        assert!(
            !workspace.is_null() && !messages.contains(note),
            "{options}: {messages}"
        );
    }

    fn set_backend(&self, kind: &str, arguments: &str) {
        let module = format!("terraform {{\n  backend \"{kind}\" {{\n{arguments}\n}}\n}}\n");
        self.push(&[("main.tf", module.as_str())]);
    }

    #[track_caller]
    fn assert_fails(&self, options: &str, error: &str) {
        let (workspace, messages) = self.create(options);
        assert!(
            workspace.is_null() && messages.contains(error),
            "{options}: {messages}"
        );
    }
}

#[test]
fn a_checkout_with_plain_links_and_crlf_gives_the_same_workspace() {
    let repository = Repository::new(&PROD);
    let expected = repository.create("").0;

    repository.git("config core.symlinks false");
    repository.push(&[
        ("../../shared/main.hcl", &MODULE.replace('\n', "\r\n")),
        ("main.tf", "../../shared/main.hcl"),
    ]);
    let blob = Command::new("git")
        .args(["hash-object", "stacks/network/main.tf"])
        .current_dir(&repository.0)
        .output()
        .unwrap();
    let blob = String::from_utf8(blob.stdout).unwrap();
    repository.git(&format!(
        "update-index --cacheinfo 120000,{},stacks/network/main.tf",
        blob.trim()
    ));
    assert_eq!(repository.create("").0, expected);
}

#[test]
fn a_single_environment_is_detected() {
    let repository = Repository::new(&PROD);
    repository.push(&[
        ("example.tfvars", ""),
        ("child/main.tf", ""),
        ("child/envs/a.tfvars", ""),
    ]);
    let (workspace, notes) = repository.create("--git-secret git --env-from aws:AWS_ACCESS_KEY_ID");
    let git =
        json!({"url": "https://git.test/infra.git", "ref": {"branch": "main"}, "secretRef": {"name": "git"}});
    let key = json!({"secretKeyRef": {"name": "aws", "key": "AWS_ACCESS_KEY_ID"}});
    let spec = json!({
        "mode": "PlanOnly", "dialect": "Terraform", "source": {"git": git, "path": "stacks/network"},
        "variableFiles": ["envs/prod.tfvars"], "state": {"backend": {"configFiles": ["envs/prod.s3.tfbackend"]}},
        "env": [{"name": "AWS_ACCESS_KEY_ID", "valueFrom": key}],
    });
    assert_eq!(workspace["spec"], spec, "{notes}");
    assert_eq!(
        workspace["metadata"],
        json!({"name": "network-prod", "namespace": "team"})
    );
    assert!(notes.lines().all(|note| note.starts_with("Using ")), "{notes}");
}

#[test]
fn the_user_chooses_among_environments() {
    let repository = Repository::new(&PROD);
    repository.assert_fails("--backend-config key=dev", "--var-file envs/prod.tfvars");
    repository.push(&[("terraform.tfvars", "size = 1")]);
    repository.assert_fails("", "--var-file envs/prod.tfvars");
    repository.push(&[("envs/dev.tfvars", "size = 1")]);
    repository.assert_fails("", "--var-file envs/dev.tfvars");
    repository.assert_fails(
        "--var-file envs/dev.tfvars",
        "--backend-config envs/prod.s3.tfbackend",
    );
    let (workspace, _) = repository.create("--var-file envs/dev.tfvars --backend-config key=dev.tfstate");
    assert_eq!(workspace["metadata"]["name"], "network-dev");
    repository.write(".terraform/environment", "blue");
    repository.assert_fails("--no-detect", "--terraform-workspace");
    assert_eq!(
        repository.spec("--no-detect --terraform-workspace green", "")["terraformWorkspace"],
        "green"
    );
    assert_eq!(
        repository.spec("--no-detect --terraform-workspace A_B", "")["terraformWorkspace"],
        "A_B"
    );
    repository.assert_fails("--no-detect --terraform-workspace a/b", "spec.terraformWorkspace");
}

#[test]
fn credentials_are_rejected_without_being_repeated() {
    let repository = Repository::new(&[]);
    for (options, error) in [
        ("--backend-config secret_key=CANARY", "AWS_SECRET_ACCESS_KEY"),
        (
            "--backend-config key=a --backend-config secretkey=CANARY",
            "number 2",
        ),
        ("--backend-config CANARY==", "number 1"),
        ("--backend-config CANARY", "was not found"),
        (
            "--backend-config endpoint=https://s3.test?sig=CANARY",
            "--env-from",
        ),
        (
            "--backend-config endpoints={s3=\"https://CANARY@s3.test\"}",
            "--env-from",
        ),
        ("--env PGPASSWORD=CANARY", "--env-from"),
        ("--env SENTRY_DSN=CANARY", "--env-from"),
        ("--env AWS_ACCESS_KEY_ID=CANARY", "--env-from"),
        ("--env HTTPS_PROXY=me:CANARY@proxy.test", "--env-from"),
        ("--env-from aws:TOKEN=CANARY", "names of environment variables"),
        ("--url https://me:CANARY/1@git.test/a", "--url"),
        ("--remote https://CANARY@git.test/a", "--remote"),
    ] {
        repository.assert_fails(options, error);
    }
    repository.push(&[("a.tfbackend", "key = \"a\"\nsecret_key = CANARY")]);
    repository.assert_fails("", "a.tfbackend:2: ");
}

#[test]
fn a_setting_is_accepted_although_its_name_resembles_a_credential() {
    let repository = Repository::new(&[]);
    let names = "CONNECTION_TIMEOUT PRIVATE_SUBNET KEYCLOAK_URL auth0_domain ARM_AUTHORITY_HOST TF_VAR_keyspace \
                 MAX_TOKENS PASSTHROUGH_MODE SECRETS_ENGINE AWS_CREDENTIAL_SOURCE TF_VAR_keypair ODBC_DSN \
                 TF_VAR_webhook_url TF_VAR_basalt TF_VAR_signature";
    for name in names.split(' ') {
        let spec = repository.spec(&format!("--env {name}=30"), "");
        assert_eq!(spec["env"], json!([{"name": name, "value": "30"}]));
    }
    assert_eq!(repository.spec("--env SENTRY_DSN=", "")["env"][0]["value"], "");
}

#[test]
fn a_variable_is_rejected_if_any_word_ends_like_a_credential() {
    let repository = Repository::new(&[]);
    let words =
        "AUTH CERTIFICATE CREDENTIALS KEY KEYFILE PASS PASSPHRASE PASSWD PASSWORD PAT PWD SECRET TOKEN";
    let names = words
        .split(' ')
        .flat_map(|word| [word.to_owned(), format!("a_b{word}_c").to_lowercase()]);
    for name in names.chain(["S3_COMPAT", "SLACK_WEBHOOK_URL"].map(str::to_owned)) {
        repository.assert_fails(&format!("--env {name}=CANARY"), "may contain a credential");
    }
}

#[test]
fn a_setting_does_not_count_as_the_credentials_of_a_cloud() {
    Repository::new(&[]).spec("--env AWS_CONNECTION_TIMEOUT=30", "no credentials for aws");
}

#[test]
fn missing_inputs_are_named() {
    let repository = Repository::new(&[]);
    repository.write("terraform.tfvars", "size = \"CANARY\"");
    repository.write("main.tf", &format!("{MODULE}\n"));
    for note in [
        "variables: size.",
        "settings: key, region.",
        "credentials for aws",
        "--git-secret",
        "not track terraform.tfvars",
        "differs from origin/main",
    ] {
        assert_eq!(repository.spec("", note)["state"], json!({"backend": {}}));
    }
    repository.assert_fails("--var-file terraform.tfvars", "does not track the file");
    repository.push(&[("main.tofu", "terraform {\n  backend \"consul\" {}\n}\n")]);
    let spec = repository.spec("", "cannot read the consul backend");
    assert_eq!(
        (&spec["state"], &spec["dialect"]),
        (&Json::Null, &json!("OpenTofu"))
    );
}

#[test]
fn different_modules_get_different_names() {
    let modules = [
        (".", "infra"),
        ("terraform", "infra-terraform"),
        ("envs/prod/backend", "prod-backend"),
        ("envs/prod/common", "prod-common"),
        ("aws/network", "aws-network"),
        ("azurerm/network", "azurerm-network"),
        ("common/network", "common-network"),
        ("envs/dns", "envs-dns"),
        ("stacks/dns", "stacks-dns"),
    ];
    let repository = Repository::new(&[]);
    for (directory, _) in modules {
        repository.write(&format!("../../{directory}/main.tf"), MODULE);
    }
    repository.push(&[]);
    for (directory, name) in modules {
        let (workspace, messages) = repository.create_in(directory, "");
        assert_eq!(workspace["metadata"]["name"], name, "{messages}");
    }
}

#[test]
fn different_variable_files_get_different_names() {
    let files = [
        ("common.tfvars", "network-common"),
        ("default.tfvars", "network-default"),
        ("envs/eu-1.tfvars", "network-eu-1"),
        ("envs/eu-1-1.tfvars", "network-eu-1-1"),
        ("envs/prod/terraform.tfvars", "network-prod"),
        ("envs/prod/config.tfvars", "network-prod-config"),
    ];
    let repository = Repository::new(&files.map(|(file, _)| (file, "size = 1")));
    for (file, name) in files {
        let (workspace, messages) = repository.create(&format!("--var-file {file}"));
        assert_eq!(workspace["metadata"]["name"], name, "{messages}");
    }
}

#[test]
fn files_outside_the_module_are_named() {
    let repository = Repository::new(&[
        ("terraform.tfvars", "size = 1"),
        ("../../envs/prod.tfvars", "size = 3"),
        ("../../envs/prod.tfbackend", "key = \"CANARY\""),
        ("../../envs/invalid.tfvars", "size = CANARY"),
        ("../../envs/unrelated.tfvars", "zone = 1"),
        ("../dns/main.tf", ""),
        ("../dns/prod.tfvars", "size = 2"),
    ]);
    let spec = repository.spec("", "variables: ../../envs/prod.tfvars. Pass --var-file");
    assert!(spec["variableFiles"].is_null());
    repository.spec("", "state: ../../envs/prod.tfbackend. Pass --backend-config");
    repository.assert_no_note("--no-detect", "outside");
    repository.assert_no_note(
        "--var-file ../../envs/prod.tfvars --backend-config key=prod",
        "outside",
    );
}

#[test]
fn an_s3_backend_needs_a_region_and_no_profile() {
    let repository = Repository::new(&[]);
    repository.set_backend("s3", "bucket = \"a\"\nkey = \"b\"\nprofile = \"CANARY\"");
    repository.spec("", "settings: region.");
    repository.assert_no_note("--backend-config region=eu-west-1", "lacks");
    repository.assert_no_note("--env AWS_DEFAULT_REGION=eu-west-1", "lacks");
    repository.spec("", "AWS profile");
    repository.assert_no_note("--backend-config profile=", "AWS profile");
}

#[test]
fn an_http_backend_needs_an_address_and_credentials() {
    let repository = Repository::new(&[]);
    repository.set_backend("http", "username = \"CANARY\"");
    repository.spec("", "settings: address.");
    repository.spec("", "TF_HTTP_PASSWORD");
    repository.assert_no_note(
        "--env-from state:TF_HTTP_ADDRESS,TF_HTTP_PASSWORD",
        "http backend",
    );
}

#[test]
fn a_kubernetes_backend_must_be_in_the_workspaces_namespace_and_cluster() {
    let repository = Repository::new(&[]);
    repository.set_backend("kubernetes", "secret_suffix = \"a\"");
    repository.spec("", "is in another namespace");
    repository.spec("--env-from kube:KUBE_NAMESPACE", "may be in another namespace");
    repository.assert_no_note("--env KUBE_NAMESPACE=team", "kubernetes backend");

    repository.set_backend(
        "kubernetes",
        "secret_suffix = \"a\"\nnamespace = \"team\"\nhost = \"CANARY\"\nconfig_context = \"\"\n\
         config_context_cluster = \"CANARY\"",
    );
    let options = "--backend-config host= --backend-config config_context_cluster=";
    repository.spec("", &format!("`{options}`"));
    repository.assert_no_note(options, "kubernetes backend");
    assert_eq!(
        repository.spec(options, "")["state"]["backend"]["config"],
        json!({"host": "", "config_context_cluster": ""})
    );
}

#[test]
fn options_keep_their_order() {
    let repository = Repository::new(&[PROD[0], PROD[1], ("../../shared.tfvars", "")]);
    let spec = repository.spec(
        "--var-file ./envs/prod.tfvars --var-file ../../shared.tfvars --backend-config key=old \
         --backend-config envs/prod.s3.tfbackend --backend-config use_lockfile=true",
        "",
    );
    assert_eq!(
        spec["variableFiles"],
        json!(["envs/prod.tfvars", "../../shared.tfvars"])
    );
    assert_eq!(
        spec["state"]["backend"]["config"],
        json!({"use_lockfile": "true"})
    );
}

#[test]
fn identities_are_referenced() {
    let repository = Repository::new(&[]);
    let spec = repository.spec(
        "--service-account tf --aws-role arn:aws:iam::1:role/a --provider-config \
             ClusterProviderConfig/dns",
        "",
    );
    assert_eq!(
        spec["env"],
        json!([{"name": "AWS_ROLE_ARN", "value": "arn:aws:iam::1:role/a"}])
    );
    assert_eq!(spec["credentialFiles"][0]["env"], "AWS_WEB_IDENTITY_TOKEN_FILE");
    assert_eq!(
        spec["providers"]["configRefs"],
        json!([{"kind": "ClusterProviderConfig", "name": "dns"}])
    );
}

#[test]
fn the_revision_follows_the_checkout() {
    let repository = Repository::new(&[]);
    let reference = |note| repository.spec("", note)["source"]["git"]["ref"].clone();
    repository.git("checkout -b topic");
    assert_eq!(reference("no record of origin/topic"), json!({"branch": "topic"}));
    repository.git("branch --set-upstream-to origin/main");
    assert_eq!(reference(""), json!({"branch": "main"}));
    repository.git("checkout --detach");
    assert!(reference("pinned")["commit"].is_string());
}

#[test]
fn version_pins_are_named_and_become_warnings() {
    let repository = Repository::new(&[("versions.tf", "terraform { required_version = \"~> 1.16.0\" }")]);
    assert!(repository.spec("", "")["requiredVersion"].is_null());
    let pin = "terraform { required_version = \"~> 1.9.0\" }";
    repository.push(&[
        ("call.tf", "module \"a\" { source = \"../a\" }"),
        ("../a/main.tf", "module \"b\" { source = \"./b\" }"),
        ("../a/b/cycle.tf", "module \"a\" { source = \"../\" }"),
        ("../a/b/main.tf", pin),
    ]);
    assert_eq!(
        repository.spec("", "at ../a/b/main.tf:1 (~> 1.9.0).")["requiredVersion"],
        "Warn"
    );
    repository.push(&[("call.tf", ""), ("versions.tf", pin)]);
    assert_eq!(
        repository.spec("", "at versions.tf:1 (~> 1.9.0).")["requiredVersion"],
        "Warn"
    );
}

#[test]
fn any_sign_of_workspaces_names_the_option() {
    let call = (
        "call.tf",
        "# terraform.workspace\nmodule \"a\" { source = \"./a\" }",
    );
    Repository::new(&[call]).assert_no_note("", "--terraform-workspace");
    for sign in [
        ("name.tf", "locals { name = terraform.workspace }"),
        (
            "a/main.tf.json",
            r#"{"locals": {"name": "${terraform.workspace}"}}"#,
        ),
        ("prod.tfbackend", "workspace_key_prefix = \"CANARY\""),
        ("terraform.tfstate.d/prod/terraform.tfstate", ""),
        (".terraform/environment", "default"),
        ("../../Makefile", "plan:\n\tterraform workspace select $(ENV)"),
        (
            "../../atlantis.yaml",
            "projects:\n- {dir: stacks/network, workspace: blue}\n- {dir: stacks/network, workspace: green}",
        ),
    ] {
        let repository = Repository::new(&[call, sign]);
        repository.spec("", "--terraform-workspace");
        repository.assert_no_note(
            "--no-detect --terraform-workspace default",
            "--terraform-workspace",
        );
    }
}

#[test]
fn one_file_of_an_environment_selects_its_partner() {
    let repository = Repository::new(&[
        ("dev.tfvars", "size = 1"),
        ("dev.backend", "key = \"dev\""),
        ("prod.tfvars", "size = 3"),
        ("prod.backend", "key = \"prod\""),
    ]);
    repository.assert_fails("", "--backend-config prod.backend");
    repository.spec("--terraform-workspace prod", "Using prod.backend");
    let spec = repository.spec("--var-file prod.tfvars", "Using prod.backend");
    assert_eq!(spec["state"]["backend"]["configFiles"], json!(["prod.backend"]));
    assert_eq!(
        repository.spec("--backend-config prod.backend", "Using prod.tfvars"),
        spec
    );
}

#[test]
fn a_cloud_block_needs_a_token_and_one_workspace() {
    let cloud = |arguments: &str| {
        let module = format!("terraform {{\n cloud {{\n{arguments}\n}}\n}}");
        Repository::new(&[("main.tf", module.as_str())])
    };
    let named = cloud("organization = \"a\"\nworkspaces { name = \"Net_Prod\" }");
    named.write(".terraform/environment", "Net_Prod");
    let spec = named.spec("", "TF_TOKEN_app_terraform_io");
    assert_eq!(spec["state"], json!({"backend": {}}));
    assert_eq!(spec["terraformWorkspace"], "Net_Prod");
    named.spec("", "variable set");
    named.assert_no_note("--env-from hcp:TF_TOKEN_app_terraform_io", "TF_TOKEN");
    named.assert_fails("--terraform-workspace other", "Net_Prod");
    named.assert_fails("--backend-config token=CANARY", "TF_TOKEN");

    let tagged = cloud("hostname = \"tfe.test\"\nworkspaces { tags = [\"net\"] }");
    tagged.spec("--env-from hcp:TF_TOKEN_app_terraform_io", "TF_TOKEN_tfe_test");
    tagged.spec("", "--terraform-workspace");
    tagged.spec("", "settings: organization.");
    tagged.assert_no_note("--env TF_CLOUD_ORGANIZATION=a", "lacks");
}

#[test]
fn a_remote_backend_takes_its_workspace_from_a_file_or_a_setting() {
    let repository = Repository::new(&[]);
    repository.set_backend("remote", "organization = \"a\"\nworkspaces { prefix = \"net-\" }");
    repository.spec("", "--terraform-workspace");
    repository.assert_no_note(
        "--backend-config workspaces={name=\"net\"}",
        "--terraform-workspace",
    );
    repository.write(
        "backend.hcl",
        "organization = \"a\"\nworkspaces { name = \"net\" }",
    );
    repository.set_backend("remote", "");
    assert!(repository.spec("", "Using backend.hcl")["terraformWorkspace"].is_null());
    repository.assert_no_note("", "workspaces");
}

#[test]
#[cfg(unix)]
fn a_link_to_an_untracked_variable_file_sets_nothing() {
    let repository = Repository::new(&[]);
    repository.link("stacks/network/terraform.tfvars", "../private.tfvars");
    repository.spec("", "terraform.tfvars is a link to ../private.tfvars");
    repository.write("../private.tfvars", "size = \"CANARY\"");
    repository.spec("", "variables: size.");
}

#[test]
fn the_needs_of_child_modules_are_named() {
    let repository = Repository::new(&[
        ("call.tf", "module \"a\" { source = \"./a\" }"),
        ("a/call.tf", "module \"b\" { source = \"git@git.test:b.git\" }"),
        (
            "a/main.tf",
            "resource \"a_b\" \"c\" {\n provisioner \"local-exec\" { command = \"true\" }\n}",
        ),
    ]);
    repository.spec("", "allowLocalExec");
    repository.spec("", "spec.moduleCredentials");
}
