use ashlar_api::SourceStatus;
use ashlar_api::{InputKind, ModulePin, UPGRADE_MODULES};
use ashlar_controller_model::sources::source_mac::FetchedRevision;
use ashlar_store::kube::OperatorKey;
use kube::ResourceExt;
use serde_json::{Value, json};

use super::*;

fn workspace(overrides: Value) -> Workspace {
    let mut spec = json!({"source": {"inline": {"files": {"main.tf": ""}}}});
    spec.as_object_mut()
        .unwrap()
        .extend(overrides.as_object().unwrap().clone());
    Workspace::new("app", serde_json::from_value(spec).unwrap())
}

fn keys(workspace: &Workspace) -> WorkspaceKeys {
    OperatorKey::new([1; 32]).workspace(&workspace.uid().unwrap_or_default())
}

/// A namespace with the Secret `s`, whose key `k` holds `secret`.
fn objects(secret: &str) -> ReferencedObjects {
    let data = [
        (
            (InputKind::Secret, "s".to_owned()),
            [("k".to_owned(), secret.into())].into(),
        ),
        (
            (InputKind::Secret, "login".to_owned()),
            ["username", "password"]
                .map(|key| (key.to_owned(), b"x".to_vec()))
                .into(),
        ),
    ];
    ReferencedObjects {
        data: data.into(),
        ..ReferencedObjects::empty("team")
    }
}

fn resolution(workspace: &Workspace, source: Option<&SourceStatus>, secret: &str) -> Resolution {
    let sidecar = json!({"network": "unix", "address": "/x", "protocol": 6, "version": "1.0.0"});
    let sidecars = json!({"hashicorp/random": sidecar, "a.test/b/c": sidecar}).to_string();
    resolve(
        workspace,
        source::History {
            status: source,
            record: &Default::default(),
        },
        &objects(secret),
        &Vec::new(),
        &Capabilities {
            sidecars: ashlar_provider::Sidecar::parse_config(&sidecars).unwrap(),
            ..Capabilities::default()
        },
        &keys(workspace),
    )
}

fn resolved(spec: Value) -> Result<ResolvedInputs, InputError> {
    resolution(&workspace(spec), None, "hunter22").current
}

fn digest(spec: Value) -> String {
    resolved(spec).unwrap().status.digest
}

fn from_secret(list: &str, name: &str, key: &str) -> Value {
    json!({list: [{"name": "v", "valueFrom": {"secretKeyRef": {"name": name, "key": key}}}]})
}

// Guards: format input-digests.json
#[test]
fn digests_equal_those_of_the_first_release() {
    let recorded = include_str!("../../../../tests/upgrade/input-digests.json");
    let recorded: Vec<Workspace> = serde_json::from_str(recorded).unwrap();
    assert!(!recorded.is_empty());
    for workspace in recorded {
        let status = workspace.status.clone().unwrap();
        let current = resolution(&workspace, status.source.as_ref(), "hunter22").current;
        assert_eq!(
            current.map(|current| current.status.digest),
            Ok(status.inputs.unwrap().digest),
            "{}",
            workspace.name_any()
        );
    }
}

#[test]
fn a_value_from_a_secret_is_sensitive_and_changes_the_digest() {
    let workspace = workspace(from_secret("variables", "s", "k"));
    let [one, other] =
        ["hunter22", "hunter23"].map(|secret| resolution(&workspace, None, secret).current.unwrap());
    assert!(one.inputs.variables["v"].sensitive);
    assert_eq!(one.inputs.redactor.redact("is hunter22"), "is (sensitive value)");
    assert_ne!(one.status.digest, other.status.digest);
}

#[test]
fn only_secret_environment_values_are_redacted() {
    for (name, value, redacted) in [
        ("AWS_REGION", "eu-west-1", false),
        ("DEBUG", "true", false),
        ("ENDPOINT", "https://h.test", false),
        ("AWS_SECRET_ACCESS_KEY", "abcdef", true),
        ("TF_VAR_password", "abcdef", true),
        ("SLACK_WEBHOOK_URL", "https://h.test/abcdef", true),
        ("SENTRY_DSN", "abcdef", true),
        ("HTTPS_PROXY", "http://u:p@h.test", true),
    ] {
        let inputs = resolved(json!({"env": [{"name": name, "value": value}]}))
            .unwrap()
            .inputs;
        assert_eq!(
            (
                inputs.redactor.redact(value) != value,
                inputs.public_env().is_empty()
            ),
            (redacted, redacted),
            "{name}"
        );
    }
    assert!(
        resolved(from_secret("env", "s", "k"))
            .unwrap()
            .inputs
            .public_env()
            .is_empty()
    );
}

#[test]
fn a_source_needs_a_root_file_of_the_selected_dialect() {
    for (name, dialect, valid) in [
        ("main.tofu", "Terraform", false),
        ("main.tofu.json", "Terraform", false),
        (".main.tf", "Terraform", false),
        ("m/main.tf", "OpenTofu", false),
        ("main.tofu", "OpenTofu", true),
        ("main.tf.json", "Terraform", true),
    ] {
        let spec = json!({"dialect": dialect, "source": {"inline": {"files": {name: ""}}}});
        assert_eq!(resolved(spec).is_ok(), valid, "{name} {dialect}");
    }
}

#[test]
fn only_settings_that_affect_a_plan_change_the_digest() {
    let default = digest(json!({}));
    for same in [
        json!({"dialect": "Terraform", "providers": {}}),
        json!({"requiredVersion": "Enforce"}),
        json!({"interval": "1h", "suspend": true, "approval": {"policy": "Auto"}}),
    ] {
        assert_eq!(default, digest(same));
    }
    for different in [
        json!({"dialect": "OpenTofu"}),
        json!({"requiredVersion": "Warn"}),
        json!({"plan": {"refresh": false}}),
        json!({"env": [{"name": "A", "value": "b"}]}),
        json!({"providers": {"sidecars": []}}),
    ] {
        assert_ne!(default, digest(different));
    }
    let sidecars = |names: &[&str]| digest(json!({"providers": {"sidecars": names}}));
    let both = sidecars(&["hashicorp/random", "a.test/b/c"]);
    assert_eq!(
        both,
        sidecars(&["a.test/b/c", "registry.terraform.io/hashicorp/random"])
    );
    assert_ne!(both, sidecars(&["hashicorp/random"]));
}

#[test]
fn a_missing_object_or_key_is_named() {
    for (spec, secret, message) in [
        (
            from_secret("variables", "db", "k"),
            "db",
            r#"Secret "team/db" does not exist."#,
        ),
        (
            from_secret("env", "s", "other"),
            "s",
            r#"Secret "team/s" has no key "other"."#,
        ),
    ] {
        assert_eq!(
            resolved(spec).err(),
            Some(InputError::missing_from(
                crate::cluster::watches::index::ObjectKey::new("Secret", "team", secret),
                message.to_owned()
            ))
        );
    }
    let optional = json!({"variablesFrom": [{"kind": "Secret", "name": "db", "optional": true}]});
    assert!(resolved(optional).unwrap().inputs.variables.is_empty());
}

fn source(workspace: &Workspace, status: Option<&SourceStatus>) -> ResolvedSource {
    resolution(workspace, status, "").source.unwrap().unwrap()
}

/// A Workspace with a Git source, and the status after fetching it with one module.
fn fetched_git() -> (Workspace, SourceStatus) {
    let git = workspace(json!({"source": {"git": {"url": "https://h.test/r"}}}));
    let fetched = FetchedRevision {
        revision: "r".into(),
        digest: "d".into(),
        config_digest: "c".into(),
        depends_on_variables: false,
    };
    let status = source(&git, None)
        .request
        .key
        .sign(&fetched, vec![ModulePin::default()], &keys(&git));
    (git, status)
}

#[test]
fn a_fetch_is_valid_while_the_spec_selects_it_and_pins_outlast_it() {
    let (url, (_, status)) = ("https://h.test/r", fetched_git());
    for (spec, outdated) in [
        (
            json!({"git": {"url": url, "interval": "1h", "secretRef": {"name": "login"}}}),
            false,
        ),
        (json!({"git": {"url": url, "ref": {"branch": "b"}}}), true),
        (json!({"git": {"url": url}, "path": "b"}), true),
        (json!({"git": {"url": url, "recurseSubmodules": false}}), false),
        (json!({"git": {"url": url, "recurseSubmodules": true}}), true),
    ] {
        let source = source(&workspace(json!({"source": spec})), Some(&status));
        assert_eq!(
            (source.outdated, source.request.pins.len()),
            (outdated, 1),
            "{spec}"
        );
    }
}

#[test]
fn each_upgrade_annotation_value_discards_the_pins_once() {
    for (annotation, handled, upgrades) in [
        (Some("1"), None, true),
        (Some("1"), Some("1"), false),
        (None, Some("1"), false),
        (Some("2"), Some("1"), true),
    ] {
        let (mut git, mut status) = fetched_git();
        git.annotations_mut()
            .extend(annotation.map(|value| (UPGRADE_MODULES.to_owned(), value.to_owned())));
        status.last_handled_upgrade = handled.map(str::to_owned);
        let source = source(&git, Some(&status));
        assert_eq!(
            (source.outdated, source.request.pins.is_empty()),
            (upgrades, upgrades)
        );
    }
}

#[test]
fn listed_files_and_the_backend_distinguish_workspaces() {
    let source = json!({"inline": {"files": {"main.tf": "", "a": "", "b": ""}}});
    let listing = |names: &[&str]| json!({"source": source, "variableFiles": names});
    let backend = |backend: Value| json!({"source": source, "state": {"backend": backend}});
    let specs = [
        listing(&[]),
        listing(&["a", "b"]),
        listing(&["b", "a"]),
        backend(json!({})),
        backend(json!({"type": "s3"})),
        backend(json!({"type": "gcs"})),
        backend(json!({"configFiles": ["a"]})),
        backend(json!({"config": {"key": "a"}})),
    ];
    assert_eq!(std::collections::BTreeSet::from(specs.map(digest)).len(), 8);
    assert!(matches!(resolved(listing(&["c"])), Err(InputError::Invalid(_))));
    let origin = |name: &str| ashlar_controller_model::states::origin::of(&workspace(listing(&[name])).spec);
    assert_ne!(origin("a"), origin("b"));
    assert_eq!(origin("a"), origin("./a"));
}

/// Resolves a Workspace with this `applyIdentity.env`. Each identity can read its own Secret `s`.
fn with_apply_identity(env: Value, secrets: [&str; 2], capabilities: &Capabilities) -> Resolution {
    let mut spec = from_secret("env", "s", "k");
    spec["serviceAccountName"] = json!("plans");
    spec["applyIdentity"] = json!({"serviceAccountName": "applies", "env": env});
    let workspace = workspace(spec);

    let [mut objects, own] = secrets.map(objects);
    objects.of_apply_identity = Some(Box::new(own));
    let history = source::History {
        status: None,
        record: &Default::default(),
    };
    resolve(
        &workspace,
        history,
        &objects,
        &Vec::new(),
        capabilities,
        &keys(&workspace),
    )
}

fn sandboxed_jobs() -> Capabilities {
    let mut capabilities = Capabilities {
        requires_landlock: true,
        ..Capabilities::default()
    };
    capabilities.jobs.mode = execution::JobMode::Required;
    capabilities
}

// Guards: guarantee write-credentials-reach-only-an-approved-apply
#[test]
fn an_apply_identity_needs_jobs_and_landlock_and_sets_no_variable() {
    let without_landlock = Capabilities {
        requires_landlock: false,
        ..sandboxed_jobs()
    };
    let without_jobs = Capabilities {
        requires_landlock: true,
        ..Capabilities::default()
    };
    for (name, capabilities, remedy) in [
        ("ROLE", without_jobs, "jobs.mode"),
        ("ROLE", without_landlock, "ASHLAR_REQUIRE_FENCE"),
        ("TF_VAR_role", sandboxed_jobs(), "terraform.applying"),
    ] {
        let env = json!([{"name": name, "value": "writer"}]);
        match with_apply_identity(env, ["a", "b"], &capabilities).current {
            Err(InputError::Invalid(message)) => assert!(message.contains(remedy), "{message}"),
            _ => panic!("the error does not name {remedy}"),
        }
    }
}

#[test]
fn the_inputs_of_a_plan_have_no_credential_of_the_apply_identity_and_ignore_its_rotation() {
    let resolve = |name: &str, secrets| {
        let env = json!([
            {"name": name, "valueFrom": {"secretKeyRef": {"name": "s", "key": "k"}}},
            {"name": "API_TOKEN", "value": "inline-token"},
            {"name": "DATABASE_URL", "value": "postgres://owner:inline-password@db.test/app"},
        ]);
        with_apply_identity(env, secrets, &sandboxed_jobs())
            .current
            .unwrap()
    };
    let digest = |name, secrets| resolve(name, secrets).status.digest;

    let inputs = json!(resolve("ACCESS_KEY", ["ordinary", "write-key"]).inputs).to_string();
    assert!(
        inputs.contains("db.test") && !inputs.contains("write-key") && !inputs.contains("inline-"),
        "{inputs}"
    );

    assert_eq!(digest("ACCESS_KEY", ["a", "b"]), digest("ACCESS_KEY", ["a", "c"]));
    assert_ne!(digest("ROLE_ARN", ["a", "b"]), digest("ROLE_ARN", ["a", "c"]));
}
