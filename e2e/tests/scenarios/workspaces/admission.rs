//! The CRD's validation rules and the admission of restored objects, as the API server evaluates them.

use std::process::Command;

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, eventually, output};
use ashlar_testkit::process;
use serde_json::{Value, json};

use crate::team::{APP, Team, assert_fails};

const NAME_ERROR: &str = "must be a Kubernetes object name";

fn manifest(mut spec: Value) -> Value {
    if spec.get("source").is_none() {
        spec["source"] = json!({"inline": {"files": {"main.tf": ""}}});
    }
    json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": "w"}, "spec": spec})
}

/// The API server's error for a new object, or an empty string if it is accepted.
fn rejection(bench: &Bench, manifest: &Value) -> String {
    let result = bench.kubectl_with(&["create", "--dry-run=server", "-f", "-"], &manifest.to_string());
    result.err().map(|error| error.to_string()).unwrap_or_default()
}

/// A spec with `name` in each of the six references outside `source`.
fn references(name: &str) -> Value {
    let key = json!({"name": name, "key": "k"});
    json!({
        "outputs": {"secretRef": {"name": name}},
        "moduleCredentials": [{"host": "host.test", "secretRef": {"name": name}}],
        "variablesFrom": [{"kind": "Secret", "name": name}],
        "variables": [
            {"name": "a", "valueFrom": {"secretKeyRef": key}},
            {"name": "b", "valueFrom": {"configMapKeyRef": key}},
        ],
        "env": [{"name": "A", "valueFrom": {"secretKeyRef": key}}],
    })
}

#[test]
fn malformed_drift_rules_are_rejected() -> Result<()> {
    let bench = Bench::open()?;
    let error = |rule: Value| rejection(&bench, &manifest(json!({"driftDetection": {"ignore": [rule]}})));
    for address in [
        "*",
        "a.*",
        "a.b[0]",
        "a.b[*",
        r#"a.b["x*"#,
        r#"module.m["*\""].a.b"#,
    ] {
        assert_eq!(error(json!({"address": address, "attributes": ["a.b"]})), "");
    }
    for address in ["a.b[*]", "a.*.b", "a.b[x]"] {
        assert!(
            error(json!({"address": address})).contains("only at the end"),
            "{address}"
        );
    }
    for path in ["*", r#"tags["Name"]"#] {
        assert!(
            error(json!({"address": "*", "attributes": [path]})).contains("whole map"),
            "{path}"
        );
    }
    Ok(())
}

#[test]
fn duration_errors_show_the_accepted_form() -> Result<()> {
    let bench = Bench::open()?;
    for (duration, errors) in [
        ("1d", 4),
        ("10", 4),
        ("", 4),
        ("-1h", 4),
        ("8761h", 4),
        ("10s", 2),
        ("1.5h30m", 0),
    ] {
        let spec = json!({
            "interval": duration, "retryInterval": duration, "timeout": duration,
            "source": {"git": {"url": "https://host.test/r", "interval": duration}},
        });
        let error = rejection(&bench, &manifest(spec));
        assert_eq!(
            error.matches("write one day as 24h").count(),
            errors,
            "{duration}: {error}"
        );
        assert_eq!(error.is_empty(), errors == 0, "{error}");
        assert!(
            !error.contains("[0-9]") && !error.contains("conversion"),
            "{error}"
        );
    }
    Ok(())
}

#[test]
fn object_names_are_validated() -> Result<()> {
    let bench = Bench::open()?;
    for name in ["My_Outputs", "team/in", "a..b", "a-"] {
        let error = rejection(&bench, &manifest(references(name)));
        assert_eq!(error.matches(NAME_ERROR).count(), 6, "{name}: {error}");
        assert!(error.contains(&format!("name '{name}'")), "{error}");
    }
    for name in ["0", "a.b-c", &"a".repeat(253)] {
        assert_eq!(rejection(&bench, &manifest(references(name))), "");
    }
    let invalid = json!({"name": "A"});
    for (source, message) in [
        (json!({"configMapRef": invalid}), NAME_ERROR),
        (
            json!({"git": {"url": "https://host.test/r", "secretRef": invalid}}),
            NAME_ERROR,
        ),
        (
            json!({"oci": {"url": "oci://host.test/r", "secretRef": invalid}}),
            NAME_ERROR,
        ),
        (
            json!({"sourceRef": {"kind": "Bucket", "name": "a/b"}}),
            NAME_ERROR,
        ),
        (
            json!({"sourceRef": {"kind": "Bucket", "name": "a", "namespace": "a.b"}}),
            "must be a namespace name",
        ),
    ] {
        let error = rejection(&bench, &manifest(json!({"source": source})));
        assert!(error.contains(message), "{source}: {error}");
    }
    Ok(())
}

#[test]
fn optional_references_may_use_a_placeholder_name() -> Result<()> {
    let bench = Bench::open()?;
    let optional = |name| {
        manifest(json!({
            "variablesFrom": [{"kind": "Secret", "name": name, "optional": true}],
            "env": [{"name": "A", "valueFrom": {"secretKeyRef": {"name": name, "key": "k", "optional": true}}}],
        }))
    };
    assert_eq!(rejection(&bench, &optional("NONE")), "");
    assert_eq!(
        rejection(&bench, &optional("team/in"))
            .matches(NAME_ERROR)
            .count(),
        2
    );
    Ok(())
}

/// Uses a copy of the CRD in another API group, so that other scenarios keep their validation.
#[test]
fn stored_invalid_names_do_not_block_updates_or_deletion() -> Result<()> {
    const CRD: &str = "crd/copies.admission.test";
    let bench = Bench::open()?;
    let submit = |arguments: &str, object: &Value| {
        let arguments: Vec<_> = arguments.split(' ').chain(["-f", "-"]).collect();
        bench.kubectl_with(&arguments, &object.to_string())
    };
    let crds = process::output(Command::new(&bench.ashlar).arg("crd"))?;
    let mut crd: Value = serde_saphyr::from_multiple(&crds)?.remove(0);
    crd["metadata"] = json!({"name": "copies.admission.test"});
    crd["spec"]["group"] = json!("admission.test");
    crd["spec"]["names"] = json!({"kind": "Copy", "plural": "copies"});
    let mut permissive = crd.clone();
    permissive["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"] =
        json!({"type": "object", "x-kubernetes-preserve-unknown-fields": true});
    submit("apply --server-side", &permissive)?;

    let mut object = manifest(references("My_Secret"));
    object["apiVersion"] = json!("admission.test/v1alpha1");
    object["kind"] = json!("Copy");
    object["metadata"]["finalizers"] = json!(["ashlar.dev/workspace"]);
    eventually("the object is stored", || Ok(submit("apply", &object).is_ok()))?;
    submit("apply --server-side", &crd)?;
    eventually("the rules are enforced", || {
        Ok(rejection(&bench, &object).contains(NAME_ERROR))
    })?;

    let patch = |flags: &str, patch: Value| submit(&format!("patch --type=merge -p={patch}{flags}"), &object);
    patch("", json!({"spec": {"suspend": true}}))?;
    patch(
        " --subresource=status",
        json!({"status": {"observedGeneration": 2}}),
    )?;
    let error = patch("", json!({"spec": references("Other_Secret")})).unwrap_err();
    assert_eq!(error.to_string().matches(NAME_ERROR).count(), 6, "{error}");
    submit("delete --wait=false", &object)?;
    patch("", json!({"metadata": {"finalizers": null}}))?;
    assert_eq!(submit("get --ignore-not-found", &object)?, "");
    bench.kubectl(&["delete", CRD]).map(drop)
}

#[test]
fn null_can_be_passed_as_the_description_says() -> Result<()> {
    let bench = Bench::open()?;
    let error = rejection(
        &bench,
        &manifest(json!({"variables": [{"name": "v", "value": null}]})),
    );
    assert!(error.contains("spec.variables[0].value"), "{error}");
    let path = "jsonpath={..variables.items.properties.value.description}";
    let description = bench.kubectl(&["get", "crd/workspaces.ashlar.dev", "-o", path])?;
    assert!(description.contains(r#"hcl: "null""#), "{description}");

    let namespace = Namespace::new(&bench, "null")?;
    let _operator = Operator::start(&namespace, &[])?;
    let module = "variable \"v\" { default = 1 }\noutput \"is_null\" { value = var.v == null }";
    let spec = json!({
        "source": {"inline": {"files": {"main.tf": module}}},
        "variables": [{"name": "v", "hcl": "null"}],
        "approval": {"policy": "Auto"},
    });
    namespace.apply_workspace("w", &spec)?;
    assert_eq!(
        output(&namespace.wait_for("w", "Ready", "True")?, "is_null")?,
        true
    );
    Ok(())
}

#[test]
fn auto_policy_ignores_a_leftover_approval() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "leftover")?;
    let _operator = Operator::start(&namespace, &[])?;
    let spec = |policy: &str| {
        let module = format!("output \"policy\" {{ value = \"{policy}\" }}");
        json!({"source": {"inline": {"files": {"main.tf": module}}}, "approval": {"policy": policy}})
    };
    namespace.apply_workspace("w", &spec("Manual"))?;
    let digest = namespace.pending("w", "")?;
    namespace.approve("w", &digest)?;
    namespace.wait_for("w", "Ready", "True")?;

    namespace.apply_workspace("w", &spec("Auto"))?;
    let workspace = namespace.wait_for("w", "Ready", "True")?;
    assert_eq!(workspace["spec"]["approval"]["approvedPlan"], digest);
    assert_eq!(output(&workspace, "policy")?, "Auto");
    Ok(())
}

// Guards: admission identity/approver, admission identity/restored-copy
#[test]
fn an_administrator_can_restore_an_approval_but_it_never_counts() -> Result<()> {
    let team = Team::new("restored", &[])?;
    let (namespace, bob, carol) = (&team.namespace, team.user("bob"), team.user("carol"));
    team.user("author")
        .write("1", json!({"approval": {"require": {"count": 2}}}))?;
    let digest = namespace.pending(APP, "")?;
    bob.approve(&digest)?;
    let saved = || -> Result<Value> {
        let approvals = namespace.list("planapprovals")?;
        Ok(approvals.into_iter().next().unwrap_or_default())
    };
    eventually("the approval has its UID as an annotation", || {
        let metadata = saved()?["metadata"].take();
        Ok(metadata["annotations"]["ashlar.dev/original-uid"] == metadata["uid"])
    })?;
    team.wait_held("has 1 of 2 approvals", 0)?;

    let mut copy = saved()?;
    let annotations = copy["metadata"]["annotations"].take();
    copy["metadata"] = json!({"name": "unmarked"});
    assert_fails(namespace.apply(&copy.to_string()), "must be your own username");
    let annotated = json!({"name": "annotated", "annotations": annotations});
    let labelled = json!({"name": "labelled", "labels": {"velero.io/restore-name": "a"}});
    for (approver, metadata) in [("dave", annotated), ("erin", labelled)] {
        copy["spec"]["approver"] = json!(approver);
        copy["metadata"] = metadata;
        assert_fails(
            carol.kubectl("create -f -", &copy.to_string()),
            "must be your own username",
        );
        namespace.apply(&copy.to_string())?;
    }
    for edit in [
        ["annotate", "planapproval/annotated", "ashlar.dev/original-uid-"],
        ["label", "planapproval/labelled", "velero.io/restore-name-"],
    ] {
        assert_fails(namespace.kubectl(&edit), "must remain marked as a copy");
    }
    namespace.wait(APP, "both copies are ignored", |workspace| {
        let ignored = workspace["status"]["approval"]["ignored"].to_string();
        (ignored.matches("it is a restored copy").count() == 2).then_some(())
    })?;
    team.wait_held("has 1 of 2 approvals", 0).map(drop)
}
