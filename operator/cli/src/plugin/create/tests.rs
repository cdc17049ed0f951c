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
        "key = \"prod\"\nsecret_key = \"CANARY\"",
    ),
];

#[derive(Parser)]
struct CommandLine {
    #[command(flatten)]
    args: super::Args,
}

/// A checkout with a root module in `stacks/network`, whose remote has a password.
struct Repository(TempDir);

impl Repository {
    fn new(files: &[(&str, &str)]) -> Self {
        let repository = Self(tempfile::tempdir().unwrap());
        repository.git("init -b main");
        repository.git("remote add origin https://me:CANARY@git.test/infra.git");
        repository.write("main.tf", MODULE);
        repository.push(files);
        repository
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
        self.git("commit -m change");
        self.git("update-ref refs/remotes/origin/main HEAD");
    }

    /// Returns the Workspace, or null, and the messages. Neither may contain a credential.
    fn create(&self, options: &str) -> (Json, String) {
        let directory = self.0.path().join("stacks/network");
        let words = ["create", directory.to_str().unwrap()]
            .into_iter()
            .chain(options.split_whitespace());
        let result = match super::generate(&CommandLine::try_parse_from(words).unwrap().args, Some("team")) {
            Ok((workspace, notes)) => (workspace, notes.join("\n")),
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
    fn assert_fails(&self, options: &str, error: &str) {
        let (workspace, messages) = self.create(options);
        assert!(
            workspace.is_null() && messages.contains(error),
            "{options}: {messages}"
        );
    }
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
    repository.assert_fails("--no-detect --terraform-workspace A_B", "spec.terraformWorkspace");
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
fn missing_inputs_are_named() {
    let repository = Repository::new(&[]);
    repository.write("terraform.tfvars", "size = \"CANARY\"");
    repository.write("main.tf", &format!("{MODULE}\n"));
    for note in [
        "variables: size.",
        "settings: key.",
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
