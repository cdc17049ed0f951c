//! Behavior that all commands get from their shared setup.

use std::{collections::BTreeMap, fs, os::unix::fs::PermissionsExt, sync::Arc};

use ashlar_config::Files;
use ashlar_diag::{Diags, Sources};
use ashlar_install::{Cache, Installer, Platform};
use ashlar_plan::Options;
use ashlar_port::Unwatched;
use ashlar_runner::{
    CredentialFiles, EvaluateRequest, ModuleInstaller, Modules, Pins, PlanRequest, QueryRequest, Settings,
    evaluate_state, is_limit_error, plan, query,
};
use ashlar_state::State;
use ashlar_value::Dialect;

use crate::settings;

fn files(name: &str, text: &str) -> Files {
    vec![(name.into(), text.into())]
}

fn plan_request(settings: &Settings, text: &str) -> PlanRequest {
    PlanRequest {
        files: files("main.tf", text),
        modules: Modules::default(),
        inputs: BTreeMap::new(),
        sources: Sources::new(),
        env: Vec::new(),
        options: Options::default(),
        state: State::default(),
        folder: settings.scratch.clone(),
        confines: None,
        held: Vec::new(),
        upgrade: false,
        generate: None,
    }
}

fn query_request(settings: &Settings, text: &str) -> QueryRequest {
    QueryRequest {
        files: files("main.tf", text),
        queries: Files::new(),
        inputs: BTreeMap::new(),
        env: Vec::new(),
        options: Options::default(),
        state: State::default(),
        folder: settings.scratch.clone(),
        packages: ModuleInstaller::new(|| unreachable!(), Pins::new(), |_, _, _| {}),
    }
}

fn evaluate_request(settings: &Settings, text: &str) -> EvaluateRequest {
    EvaluateRequest {
        files: files("main.tf", text),
        inputs: BTreeMap::new(),
        env: Vec::new(),
        state: State::default(),
        folder: settings.scratch.clone(),
        workspace: "default".to_owned(),
        dialect: Dialect::Terraform,
        packages: None,
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn loading_is_charged_to_the_budget_of_the_run() {
    let directory = tempfile::tempdir().unwrap();
    let mut settings = settings(directory.path());
    settings.evaluation.limits.memory_bytes = 4096;
    let list = format!("[{}]", "1,".repeat(50));
    let text = format!("variable \"v\" {{\n default = [for a in {list} : [for b in {list} : b]]\n}}\n");
    let limit_errors =
        |diags: Diags| Vec::from_iter(diags.into_iter().filter(is_limit_error).map(|error| error.detail));

    let expected = limit_errors(
        plan(&settings, plan_request(&settings, &text), &Unwatched)
            .await
            .diags,
    );
    assert_eq!(expected.len(), 1);
    let outcome = query(&settings, query_request(&settings, &text), &mut Sources::new()).await;
    assert_eq!(limit_errors(outcome.diags), expected);
    let (_, diags) = evaluate_state(&settings, evaluate_request(&settings, &text), &mut Sources::new()).await;
    assert_eq!(limit_errors(diags), expected);
}

#[tokio::test(flavor = "multi_thread")]
async fn credential_files_are_redacted_outside_plans() {
    let directory = tempfile::tempdir().unwrap();
    let mut settings = settings(directory.path());
    settings.credentials = Some(CredentialFiles {
        directory: directory.path().join("credentials"),
        providers: BTreeMap::new(),
        redact: Arc::new(|text| text.replace("hunter2", "hidden")),
    });

    let request = QueryRequest {
        queries: files(
            "main.tfquery.hcl",
            "list \"terraform_data\" \"a\" {\n provider = terraform\n}\n",
        ),
        ..query_request(&settings, "")
    };
    let outcome = query(&settings, request, &mut Sources::new()).await;
    assert_eq!((outcome.redact)("hunter2"), "hidden", "{}", outcome.diags);
    let (evaluator, _) =
        evaluate_state(&settings, evaluate_request(&settings, ""), &mut Sources::new()).await;
    assert_eq!((evaluator.unwrap().redact)("hunter2"), "hidden");
}

/// The provider cannot start, but the lock file is written before that.
#[tokio::test(flavor = "multi_thread")]
async fn only_a_local_plan_writes_the_lock_file() {
    let directory = tempfile::tempdir().unwrap();
    let (root, mut settings) = (directory.path(), settings(directory.path()));
    let package = root.join(format!(
        "mirror/registry.terraform.io/hashicorp/a/1.0.0/{}",
        Platform::here()
    ));
    fs::create_dir_all(&package).unwrap();
    let executable = package.join("terraform-provider-a");
    fs::write(&executable, "").unwrap();
    fs::set_permissions(executable, fs::Permissions::from_mode(0o755)).unwrap();
    settings.installer =
        Installer::of_folders(vec![root.join("mirror")], Cache::new(root.join("cache"), 1 << 30));
    let (text, lock_file) = ("provider \"a\" {}\n", root.join(".terraform.lock.hcl"));

    evaluate_state(&settings, evaluate_request(&settings, text), &mut Sources::new()).await;
    for upgrade in [false, true] {
        let request = PlanRequest {
            confines: Some(root.to_owned()),
            upgrade,
            ..plan_request(&settings, text)
        };
        plan(&settings, request, &Unwatched).await;
    }
    assert!(!lock_file.exists());
    let outcome = plan(&settings, plan_request(&settings, text), &Unwatched).await;
    assert!(lock_file.exists(), "{}", outcome.diags);
}
