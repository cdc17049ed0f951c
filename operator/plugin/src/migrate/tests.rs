//! Tests of the conversion.

use ashlar_value::Dialect;
use serde_json::{Value as Json, json};

use super::convert::{Migration, convert};

const CANARY: &str = "CANARY";

fn object(mut spec: Json) -> Json {
    if spec["sourceRef"].is_null() {
        spec["sourceRef"] = json!({"kind": "GitRepository", "name": "infra"});
    }
    json!({
        "apiVersion": "infra.contrib.fluxcd.io/v1alpha2", "kind": "Terraform",
        "metadata": {"name": "net-1", "namespace": "team"}, "spec": spec,
    })
}

fn migrate(spec: Json) -> Migration {
    convert(&object(spec), Dialect::OpenTofu).unwrap()
}

#[track_caller]
fn assert_note(migration: &Migration, path: &str, text: &str) {
    let matches = |note: &String| note.starts_with(path) && note.contains(text);
    assert!(
        migration.notes.iter().any(matches),
        "{path}: {:#?}",
        migration.notes
    );
}

#[test]
fn equivalent_fields_are_mapped() {
    let token = json!({"name": "TOKEN", "valueFrom": {"secretKeyRef": {"name": "cloud", "key": "token"}}});
    let migration = migrate(json!({
        "interval": "1h0m0s", "retryInterval": "20s", "path": "/live", "workspace": "blue", "parallelism": 4,
        "sourceRef": {"apiVersion": "source.toolkit.fluxcd.io/v1", "kind": "Bucket", "name": "b", "namespace": "team"},
        "targets": ["a.b", "a.b"], "values": {"size": 1}, "vars": [{"name": "zones", "value": ["a"]}],
        "runnerPodTemplate": {"spec": {"env": [token, {"name": "EMPTY"}]}},
    }));
    let expected = json!({
        "mode": "PlanOnly", "dialect": "OpenTofu", "interval": "1h0m0s", "retryInterval": "20s",
        "source": {"sourceRef": {"kind": "Bucket", "name": "b", "namespace": "team"}, "path": "live"},
        "state": {"secretSuffix": "net-1"}, "terraformWorkspace": "blue",
        "plan": {"targets": ["a.b"], "parallelism": 4},
        "variables": [{"name": "values", "value": {"size": 1}}, {"name": "zones", "value": ["a"]}],
        "env": [token, {"name": "EMPTY", "value": ""}],
    });
    assert_eq!(migration.workspace["spec"], expected);
    assert_eq!(migration.state, "tfstate-blue-net-1");
    assert_eq!(migration.notes, [""; 0]);
}

#[test]
fn every_other_field_is_listed_and_leaves_the_workspace_unchanged() {
    let listed = |spec: Json, path: &str| {
        let migration = migrate(spec);
        assert_note(&migration, &format!("{path}: "), "mapped");
        assert_eq!(migration.workspace, migrate(json!({})).workspace, "{path}");
        let notes = migration.notes.concat();
        assert!(!notes.contains(CANARY), "{notes}");
        assert_eq!(notes.contains("is unknown"), path.ends_with("typo"), "{notes}");
    };
    for field in "alwaysCleanupRunnerPod approvePlan branchPlanner breakTheGlass cliConfigSecretRef destroy \
        destroyResourcesOnDeletion disableDriftDetection enableInventory enterprise fileMappings force healthChecks \
        maxRetryInterval plan readInputsFromSecrets refreshBeforeApply remediation retryStrategy \
        runnerTerminationGracePeriodSeconds serviceAccountName storeReadablePlan suspend tfstate \
        upgradeOnInit webhooks typo"
        .split(' ')
    {
        listed(json!({field: CANARY}), &format!("spec.{field}"));
    }
    for field in "affinity envFrom hostAliases image initContainers securityContext volumeMounts volumes typo"
        .split(' ')
    {
        let path = format!("spec.runnerPodTemplate.spec.{field}");
        listed(json!({"runnerPodTemplate": {"spec": {field: CANARY}}}), &path);
    }
    listed(json!({"planOnly": true}), "spec.planOnly");
    listed(json!({"values": {"a": "${{ .CANARY }}"}}), "spec.values");
    for variable in [
        json!({"name": "TF_ENCRYPTION", "value": CANARY}),
        json!({"name": "a.b", "value": CANARY}),
        json!({"name": "POD", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}),
    ] {
        let path = format!(
            "spec.runnerPodTemplate.spec.env[0] ({})",
            variable["name"].as_str().unwrap()
        );
        listed(json!({"runnerPodTemplate": {"spec": {"env": [variable]}}}), &path);
    }
}

#[test]
fn values_without_effect_share_one_line() {
    let migration = migrate(json!({"force": false, "storeReadablePlan": "none", "parallelism": 0}));
    assert_eq!(
        migration.notes,
        ["These values need no equivalent: spec.force, spec.storeReadablePlan."]
    );
}

#[test]
fn a_state_that_may_be_elsewhere_suspends_the_workspace() {
    let adopted =
        migrate(json!({"backendConfig": {"secretSuffix": "old", "inClusterConfig": true, "disable": false}}));
    assert_eq!(adopted.state, "tfstate-default-old");
    assert!(adopted.workspace["spec"]["suspend"].is_null());
    for (spec, suffix) in [
        (json!({"cloud": {"token": CANARY}}), "net-1"),
        (
            json!({"backendConfigsFrom": [{"kind": "Secret", "name": "backend"}]}),
            "net-1",
        ),
        (json!({"backendConfig": {}}), "net-1"),
        (json!({"backendConfig": {"disable": true}}), "net-1"),
        (
            json!({"backendConfig": {"customConfiguration": CANARY, "secretSuffix": "old", "inClusterConfig": true}}),
            "old",
        ),
        (
            json!({"backendConfig": {"secretSuffix": "old", "configPath": "/kubeconfig"}}),
            "old",
        ),
        (json!({"backendConfig": {"secretSuffix": "old"}}), "old"),
    ] {
        let migration = migrate(spec);
        assert_eq!(migration.workspace["spec"]["suspend"], true);
        let command = format!("--namespace team --workspace default --suffix {suffix} -");
        assert_note(&migration, "The Workspace is SUSPENDED", &command);
        assert!(!format!("{}{:?}", migration.workspace, migration.notes).contains(CANARY));
    }
}

#[test]
fn variables_retain_their_precedence_or_get_a_note() {
    let migration = migrate(json!({
        "vars": [{"name": "a", "value": 1}, {"name": "b", "value": false}, {"name": "c", "valueFrom": {}}],
        "varsFrom": [
            {"kind": "ConfigMap", "name": "some", "varsKeys": ["key:a"], "optional": true},
            {"kind": "Secret", "name": "all"},
        ],
    }));
    let spec = &migration.workspace["spec"];
    let from_key = json!({"configMapKeyRef": {"name": "some", "key": "key", "optional": true}});
    assert_eq!(
        spec["variables"],
        json!([{"name": "b", "value": false}, {"name": "c", "hcl": "null"}, {"name": "a", "valueFrom": from_key}])
    );
    assert_eq!(spec["variablesFrom"], json!([{"kind": "Secret", "name": "all"}]));
    assert_note(&migration, "spec.vars[2].valueFrom", "ignores this field");
    assert_note(&migration, "spec.varsFrom[0]", "a no longer falls back");
    assert_note(
        &migration,
        "spec.varsFrom[1]",
        "no longer override spec.variables (b, c, a)",
    );
}

#[test]
fn differences_in_mapped_fields_are_listed() {
    let scheduling = json!({"nodeSelector": {"pool": "a"}, "resources": {"limits": {"cpu": 1}}});
    let migration = migrate(json!({
        "interval": "5s", "runnerPodTemplate": {"spec": scheduling},
        "sourceRef": {"kind": "GitRepository", "name": "infra", "namespace": "flux-system"},
    }));
    assert_eq!(migration.workspace["spec"]["interval"], "30s");
    assert_eq!(migration.workspace["spec"]["execution"], scheduling);
    assert_note(&migration, "spec.interval", "changed to 30s");
    assert_note(&migration, "spec.runnerPodTemplate.spec", "only to Jobs");
    assert_note(&migration, "spec.sourceRef.namespace", "allowCrossNamespaceRefs");
}

#[test]
fn metadata_of_other_tools_is_not_copied() {
    let mut object = object(json!({}));
    object["metadata"] = json!({
        "name": "a", "uid": "1", "finalizers": ["finalizers.tf.contrib.fluxcd.io"],
        "labels": {"team": "a", "kustomize.toolkit.fluxcd.io/namespace": "flux-system"},
        "annotations": {"kubectl.kubernetes.io/last-applied-configuration": CANARY},
    });
    let migration = convert(&object, Dialect::Terraform).unwrap();
    assert_eq!(
        migration.workspace["metadata"],
        json!({"name": "a", "labels": {"team": "a"}})
    );
    assert_eq!(migration.workspace["spec"]["dialect"], "Terraform");
    assert_note(
        &migration,
        "metadata.labels",
        "kustomize.toolkit.fluxcd.io/namespace",
    );
}

#[test]
fn invalid_objects_are_not_converted() {
    let changed = |pointer: &str, value: Json| {
        let mut object = object(json!({}));
        *object.pointer_mut(pointer).unwrap() = value;
        object
    };
    for (object, expected) in [
        (
            changed("/apiVersion", json!("infra.contrib.fluxcd.io/v2")),
            "apiVersion: only",
        ),
        (changed("/spec", json!(CANARY)), "spec must be objects"),
        (changed("/spec", json!({})), "spec.sourceRef: required"),
        (
            changed("/metadata", json!({"name": "a", "deletionTimestamp": "now"})),
            "being deleted",
        ),
        (
            object(json!({"backendConfig": CANARY})),
            "spec.backendConfig: expected an object",
        ),
        (
            object(json!({"backendConfig": {"disable": CANARY}})),
            "spec.backendConfig.disable: expected true",
        ),
        (
            object(json!({"interval": "1d"})),
            "spec.interval: expected a duration",
        ),
        (object(json!({"path": "a/../b"})), "spec.path"),
        (
            object(json!({"vars": [{"value": CANARY}]})),
            "spec.vars[0].name: required",
        ),
        (
            object(json!({"varsFrom": [{"kind": "Secret", "name": "a", "varsKeys": ["a:"]}]})),
            "KEY:VARIABLE",
        ),
        (
            object(json!({"workspace": "prod/eu"})),
            "invalid: spec.terraformWorkspace: the value must match",
        ),
    ] {
        let errors = convert(&object, Dialect::OpenTofu).err().unwrap().concat();
        assert!(errors.contains(expected) && !errors.contains(CANARY), "{errors}");
    }
}

#[test]
fn variable_files_become_relative_to_the_root_module() {
    let migration = migrate(json!({
        "path": "./live/net/", "vars": [{"name": "a", "value": 1}],
        "tfVarsFiles": ["./live/net/a.tfvars", "/live/network/b.tfvars", "../c.tfvars"],
    }));
    assert_eq!(
        migration.workspace["spec"]["variableFiles"],
        json!(["a.tfvars", "../network/b.tfvars", "../../c.tfvars"])
    );
    assert_note(&migration, "spec.tfVarsFiles", "no longer override");
}

#[test]
fn dependencies_are_mapped() {
    let other = json!({"name": "dns", "namespace": "platform"});
    let migration = migrate(json!({"dependsOn": [{"name": "vpc", "namespace": "team"}, other]}));
    assert_eq!(
        migration.workspace["spec"]["dependsOn"],
        json!([{"name": "vpc"}, other])
    );
    assert_note(&migration, "spec.dependsOn[0]", "convert vpc too");
    assert_note(&migration, "spec.dependsOn[1]", "shareWith");
}

#[test]
fn readers_of_the_outputs_secret_find_the_same_keys() {
    let migration = migrate(json!({"writeOutputsToSecret": {
        "name": "out", "outputs": ["id", "old:ZONES", "zones:ZONES"], "labels": {"a": "b"}, "annotations": {"c": "d"},
    }}));
    let include = json!([{"name": "id"}, {"name": "zones", "key": "ZONES"}]);
    assert_eq!(
        migration.workspace["spec"]["outputs"],
        json!({"include": include, "labels": {"a": "b"}, "typeKeys": true})
    );
    assert_note(
        &migration,
        "spec.writeOutputsToSecret.name",
        "secretRef.name to out",
    );
    assert_note(
        &migration,
        "spec.writeOutputsToSecret.annotations",
        "with kubectl",
    );
}

#[test]
fn directories_are_searched_for_manifests() {
    let directory = tempfile::tempdir().unwrap();
    std::fs::create_dir(directory.path().join("nested")).unwrap();
    let manifest = object(json!({})).to_string();
    for (file, text) in [
        ("a.yaml", &*manifest),
        ("a.yaml.orig", &*manifest),
        ("nested/b.json", &*manifest),
        ("values.yaml", "a: 1"),
    ] {
        std::fs::write(directory.path().join(file), text).unwrap();
    }
    for (recursive, count) in [(false, 1), (true, 2)] {
        let objects = super::input::from_files(&[directory.path().to_owned()], recursive, None);
        assert_eq!(objects.unwrap().len(), count);
    }
}
