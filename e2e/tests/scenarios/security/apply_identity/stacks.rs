//! Ordinary stacks and their lifecycles, with two identities.

use anyhow::Result;
use ashlar_e2e::{Namespace, condition, eventually, production};
use ashlar_testkit::{
    object_server::ObjectServer,
    testbed::token_service::{Role, TokenService},
};
use serde_json::{Value, json};

use super::{KEY_SECRET, READER, Site, WRITER, external, spec};
use crate::{team::APP, workspaces::unattended::pot};

/// The provider gets its password from a data source, and its region depends on the phase.
const SIGNS_IN: &str = r#"
provider "kiln" { alias = "issuer" }
data "kiln_login" "it" {
  provider = kiln.issuer
  name     = "app"
}
ephemeral "kiln_password" "unused" {
  provider = kiln.issuer
  name     = "spare"
}
locals { phase = terraform.applying ? "writing" : "reading" }
provider "kiln" {
  host     = local.phase
  password = data.kiln_login.it.password
  token    = terraform.applying ? "only-in-the-apply" : null
}
data "kiln_echo" "late" { input = kiln_pot.a.id }
"#;

fn add_env(list: &mut Value, name: &str, value: &str) {
    if let Some(list) = list.as_array_mut() {
        list.push(json!({"name": name, "value": value}));
    }
}

#[test]
fn the_review_shows_what_the_apply_runs_and_a_stack_is_renamed_repaired_and_destroyed() -> Result<()> {
    let Some(site) = Site::start("apply-stack", &[])? else {
        return Ok(());
    };
    let (namespace, world) = (&site.namespace, &site.namespace.world);
    let module = format!(
        "{SIGNS_IN}{}{}",
        pot("a", ""),
        external("note", "echo text > planned.txt")
    );
    let overrides = json!({"state": {
        "secretSuffix": "stack", "encryption": spec(namespace)["state"]["encryption"],
    }});
    site.write(APP, &module, overrides.clone())?;
    let created = site.pending("")?;

    let review = site.edit(&format!("ashlar plan {APP}"), "")?;
    for expected in [
        "The apply runs as ServiceAccount terraform-apply.",
        "of its own:\n  env.KILN_ACCESS_KEY = key value of Secret write-key\n",
        "inherits these settings:\n  credentialFiles.token.audience = \"kiln\"\n",
        "  env.GLAZE_COLOUR = key value of Secret settings\n",
        "receives these files from the plan:\n  planned.txt\n",
        "  | host = local.phase\n  | password = data.kiln_login.it.password\n  | token = (sensitive value)\n",
        "  | local.phase = terraform.applying ? \"writing\" : \"reading\"\n",
        "The apply can open ephemeral.kiln_password.unused (main.tf line",
        "The apply reads data.kiln_login.it again for a provider",
        "The apply reads data.kiln_echo.late (main.tf line",
    ] {
        assert!(review.contains(expected), "{expected:?} is not in:\n{review}");
    }
    assert!(
        !review.contains("only-in-the-apply") && !review.contains("data.external.note"),
        "{review}"
    );

    // The apply needs a new password, which it reads as the writer.
    world.expire_logins()?;
    site.approve(&created)?;
    site.wait_applied(&created)?;
    assert!(
        site.privileged_calls()?
            .iter()
            .any(|call| call.type_name == "kiln_login" && call.op == "read_data")
    );

    site.write(
        APP,
        &module.replace("name = \"a\"", "name = \"a\"\nglaze = \"blue\""),
        overrides.clone(),
    )?;
    let changed = site.apply_next(&created)?;

    // The writer also reads a missing object again, with the arguments of an apply.
    world.delete_object("kiln_pot", "pot-a-1")?;
    namespace.request(APP, "1")?;
    let repaired = site.apply_next(&changed)?;
    let calls = site.privileged_calls()?;
    assert!(calls.iter().any(|call| call.op == "read"));
    assert!(calls.iter().all(|call| call.host != "reading"));

    // After a rename, the new Workspace destroys the objects.
    site.write(
        "renamed",
        &module.replace("name = \"a\"", "name = \"a\"\nglaze = \"blue\""),
        overrides,
    )?;
    namespace.wait_reason("renamed", "AwaitingHandover")?;
    site.edit(&format!("delete workspace {APP} --wait=false"), "")?;
    namespace.wait_gone(APP)?;
    namespace.wait_reason("renamed", "NoChanges")?;
    site.edit("delete workspace renamed --wait=false", "")?;
    let destroy = namespace.pending("renamed", &repaired)?;
    for user in ["bob", "carol"] {
        crate::team::User::new(namespace, user).plugin(&format!(
            "approve renamed --digest {destroy} --yes --as-group=sre"
        ))?;
    }
    namespace.wait_gone("renamed")?;

    let expected =
        ["create", "update", "create", "delete"].map(|op| format!("{op} a as {WRITER} with write-key-0"));
    assert_eq!(site.changes()?, expected);
    Ok(())
}

#[test]
fn identities_that_disagree_stop_the_apply_once_and_errors_name_the_identity() -> Result<()> {
    let Some(site) = Site::start("apply-mismatch", &[])? else {
        return Ok(());
    };
    let (namespace, world) = (&site.namespace, &site.namespace.world);
    let mut overrides = spec(namespace);
    add_env(&mut overrides["env"], "SITE", "north");
    add_env(&mut overrides["applyIdentity"]["env"], "SITE", "south");
    let write = |command: &str| {
        let provider = "provider \"kiln\" { host = data.external.site.result.value }\n";
        site.write(
            APP,
            &[provider, &external("site", command), &pot("a", "")].concat(),
            overrides.clone(),
        )
    };

    write("echo host-$SITE")?;
    let first = site.pending("")?;
    site.approve(&first)?;
    let message = site.wait_message(APP, "its identity reads other values")?;
    assert!(
        message.contains("kiln\"] host") && message.contains("terraform.applying"),
        "{message}"
    );
    let workspace = namespace.wait_reason(APP, "ApplyIdentityMismatch")?;
    assert_eq!(condition(&workspace, "Stalled").as_deref(), Some("True"));
    assert_ne!(condition(&workspace, "AwaitingApproval").as_deref(), Some("True"));
    assert_eq!(
        namespace
            .list("run")?
            .iter()
            .filter(|run| run["spec"]["type"] == "Apply")
            .count(),
        1
    );

    // An argument may have the block's own value in place of the ordinary one.
    world.faults(&json!([{"op": "create", "account": WRITER, "summary": "Access denied"}]))?;
    write("echo $SITE")?;
    let second = site.pending(&first)?;
    site.approve(&second)?;
    let third = site.pending(&second)?;
    let runs = json!(namespace.list("run")?).to_string();
    assert!(
        runs.contains("The apply used the identity of spec.applyIdentity, terraform-apply."),
        "{runs}"
    );
    world.recover()?;
    site.apply_next(&second)?;

    world.faults(&json!([{"op": "read", "account": READER, "summary": "Access denied"}]))?;
    namespace.request(APP, "denied")?;
    site.wait_message(
        APP,
        "The plan used the identity of spec.serviceAccountName, terraform.",
    )?;

    // Some providers report an object that they may not read as missing.
    world.faults(&json!([{"op": "read", "account": READER, "missing": true}]))?;
    site.approve(&site.pending(&third)?)?;
    site.wait_message(APP, "finds objects that the plan's does not: kiln_pot.a")?;
    world.recover()?;
    namespace.request(APP, "granted")?;
    namespace.wait_reason(APP, "NoChanges")?;
    assert_eq!(world.pots()?, ["pot-a-1"]);
    Ok(())
}

// Guards: guarantee write-credentials-reach-only-an-approved-apply
#[test]
fn the_replica_and_the_outputs_are_written_as_the_ordinary_account() -> Result<()> {
    let Some(site) = Site::start("apply-replica", &[])? else {
        return Ok(());
    };
    let namespace = &site.namespace;
    let application = Namespace::without_release(&namespace.bench, "application")?;
    let objects = ObjectServer::start()?;
    let roles = [READER, WRITER].map(|account| Role {
        name: account.to_owned(),
        subject: format!("system:serviceaccount:{}:{account}", namespace.name),
        audience: "sts".to_owned(),
        may_write: true,
    });
    let address = ashlar_testkit::ports::reserve()?;
    let tokens = TokenService::start(address, namespace.api().clone(), roles.into(), objects.address())?;

    let mut overrides = spec(namespace);
    add_env(&mut overrides["env"], "AWS_EC2_METADATA_DISABLED", "true");
    add_env(&mut overrides["env"], "AWS_ENDPOINT_URL_STS", &tokens.url());
    add_env(
        &mut overrides["env"],
        "AWS_ROLE_ARN",
        &format!("arn:aws:iam::111122223333:role/{READER}"),
    );
    add_env(
        &mut overrides["applyIdentity"]["env"],
        "AWS_ROLE_ARN",
        &format!("arn:aws:iam::111122223333:role/{WRITER}"),
    );
    let token = json!({"name": "aws", "env": "AWS_WEB_IDENTITY_TOKEN_FILE", "serviceAccountToken": {"audience": "sts"}});
    overrides["credentialFiles"] = json!([overrides["credentialFiles"][0], token]);
    overrides["state"]["replica"] = json!({"type": "s3", "allowPlaintext": true, "config": {
        "bucket": "states", "key": "app", "region": "eu-west-1", "use_path_style": "true",
        "endpoints": format!("{{ s3 = {:?} }}", objects.url()),
    }});
    overrides["outputs"] =
        json!({"namespace": application.name, "secretRef": {"name": "out"}, "configMapRef": {"name": "out"}});

    // The second object is created while the replica has the first.
    namespace.world.block("create", "b")?;
    let module =
        pot("a", "") + &pot("b", "depends_on = [kiln_pot.a]") + "output \"id\" { value = kiln_pot.a.id }\n";
    let late_read =
        external("late", "echo $KILN_ACCESS_KEY").replacen("{\n", "{\n  depends_on = [kiln_pot.a]\n", 1);
    site.write(APP, &(module + &late_read), overrides)?;
    let digest = site.pending("")?;
    site.approve(&digest)?;
    eventually("the apply has written the replica", || {
        Ok(objects
            .get("states/app")
            .is_some_and(|state| String::from_utf8_lossy(&state).contains("pot-a-1")))
    })?;
    namespace.world.release()?;

    // The other namespace has not consented yet.
    let message = site.wait_message(APP, "could not be written")?;
    let replica = objects.get("states/app").unwrap_or_default();
    assert!(!String::from_utf8_lossy(&replica).contains("write-key"));
    let option = format!("{APP}:{}/out", application.name);
    assert!(
        message.contains(&format!("--output-secret {option}")),
        "{message}"
    );
    assert!(
        tokens
            .calls()
            .iter()
            .all(|call| call.role == READER && call.is_allowed),
        "{:?}",
        tokens.calls()
    );

    let options = ["--output-secret", &option, "--output-configmap", &option];
    let manifests = production::onboard_manifests(&namespace.bench, &namespace.name, "unused", &options)?;
    let in_application = manifests
        .split("---\n")
        .filter(|manifest| manifest.contains(&application.name));
    application.apply(&Vec::from_iter(in_application).join("---\n"))?;
    site.wait_applied(&digest)?;
    for (kind, expected) in [("secret", "cG90LWEtMQ=="), ("configmap", "pot-a-1")] {
        let object = application.get(kind, "out")?.unwrap_or_default();
        assert_eq!(object["data"], json!({"id": expected}));
        assert!(object["metadata"]["ownerReferences"].is_null());
    }

    let outputs = json!({"namespace": application.name, "secretRef": {"name": "out"}});
    site.write("other", "", json!({"outputs": outputs}))?;
    site.wait_message("other", "does not belong to this Workspace")
        .map(drop)
}

#[test]
fn one_approver_is_enough_after_a_check_and_a_destroy_names_a_missing_key() -> Result<()> {
    let Some(site) = Site::start("apply-rounds", &[])? else {
        return Ok(());
    };
    let namespace = &site.namespace;
    let apply_next = |previous: &str| {
        let digest = site.pending(previous)?;
        site.approve_as("bob", &digest)?;
        namespace.wait(APP, "the plan is applied", |workspace| {
            (workspace["status"]["lastAppliedPlan"] == digest).then(|| digest.clone())
        })
    };
    let write = |more: &str| {
        let module = [
            &pot("a", ""),
            "resource \"terraform_data\" \"each\" { for_each = toset([kiln_pot.a.id]) }\n",
            more,
            "variable \"note\" {}\n",
        ];
        let note = json!({"name": "note", "valueFrom": {"configMapKeyRef": {"name": "note", "key": "text"}}});
        site.write(
            APP,
            &module.concat(),
            json!({"plan": {"allowDeferral": true, "minimalRefresh": true}, "variables": [note]}),
        )
    };

    namespace.kubectl(&["create", "configmap", "note", "--from-literal=text=a"])?;
    write("")?;
    let second_round = apply_next(&apply_next("")?)?;
    namespace.wait_for(APP, "Ready", "True")?;
    namespace.request(APP, "check")?;
    namespace.wait_reason(APP, "NoChanges")?;
    write(&pot("b", ""))?;
    site.pending(&second_round)?;
    assert_eq!(
        namespace.workspace(APP)?["status"]["plan"]["minimalRefresh"],
        true
    );
    let applied = apply_next(&second_round)?;

    // The destroy is planned from the last apply, so it remains pending when the key disappears.
    site.edit(&format!("delete workspace {APP} --wait=false"), "")?;
    namespace.kubectl(&["delete", "configmap", "note"])?;
    let destroy = site.pending(&applied)?;
    namespace.kubectl(&["delete", "secret", KEY_SECRET])?;
    site.approve(&destroy)?;
    site.wait_message(APP, KEY_SECRET)?;

    namespace.kubectl(&[
        "create",
        "secret",
        "generic",
        KEY_SECRET,
        "--from-literal=value=write-key-1",
    ])?;
    eventually("the Workspace is gone", || {
        let Some(workspace) = namespace.get("workspace", APP)? else {
            return Ok(true);
        };
        if condition(&workspace, "AwaitingApproval").as_deref() == Some("True") {
            site.approve(workspace["status"]["plan"]["digest"].as_str().unwrap_or_default())?;
        }
        Ok(false)
    })?;
    assert!(namespace.world.pots()?.is_empty());
    Ok(())
}
