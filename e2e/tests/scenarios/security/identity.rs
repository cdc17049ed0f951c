//! `spec.serviceAccountName` and credential files.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, message};
use base64::{Engine, prelude::BASE64_URL_SAFE_NO_PAD};
use serde_json::{Value, json};

const APP: &str = "app";

fn start(prefix: &str, mode: &str) -> Result<(Namespace, Operator)> {
    let values = [
        format!("identity.serviceAccounts={mode}"),
        "allowLocalExec=true".to_owned(),
    ];
    let namespace = Namespace::with_values(&Bench::open()?, prefix, &values)?;
    run(&namespace, "create serviceaccount infra")?;
    run(
        &namespace,
        "create secret generic db --from-literal=password=CANARY-password",
    )?;
    let operator = Operator::start(&namespace, &[])?;
    Ok((namespace, operator))
}

fn run(namespace: &Namespace, line: &str) -> Result<String> {
    namespace.kubectl(&Vec::from_iter(line.split(' ')))
}

fn allow(namespace: &Namespace, role: &str, rule: &str) -> Result<()> {
    run(namespace, &format!("create role {role} {rule}"))?;
    run(
        namespace,
        &format!(
            "create rolebinding {role} --role={role} --serviceaccount={}:infra",
            namespace.name
        ),
    )
    .map(drop)
}

fn wait_message(namespace: &Namespace, text: &str) -> Result<()> {
    namespace.wait(APP, text, |workspace| {
        message(workspace, "Ready").contains(text).then_some(())
    })
}

fn spec(module: &str) -> Value {
    json!({"source": {"inline": {"files": {"main.tf": module}}}, "approval": {"policy": "Auto"}, "retryInterval": "1s"})
}

#[test]
fn a_workspace_has_only_the_permissions_of_an_allowed_account() -> Result<()> {
    let (namespace, _operator) = start("account", "required")?;
    let mut spec =
        spec("variable \"password\" {}\noutput \"length\" { value = nonsensitive(length(var.password)) }");
    spec["variablesFrom"] = json!([{"kind": "Secret", "name": "db"}]);
    spec["outputs"] = json!({"secretRef": {"name": "out"}});
    namespace.apply_workspace(APP, &spec)?;
    wait_message(&namespace, "requires spec.serviceAccountName")?;
    run(
        &namespace,
        "annotate serviceaccount ashlar ashlar.dev/allow-workspaces=true",
    )?;
    for (account, expected) in [
        ("ashlar", "the operator's own"),
        ("absent", "does not exist"),
        ("infra", "lacks the annotation"),
    ] {
        namespace.patch(APP, &json!({"spec": {"serviceAccountName": account}}))?;
        wait_message(&namespace, expected)?;
    }
    run(
        &namespace,
        "annotate serviceaccount infra ashlar.dev/allow-workspaces=true",
    )?;
    wait_message(&namespace, ":infra\" cannot get resource \"secrets\"")?;
    allow(
        &namespace,
        "read",
        "--verb=get --resource=secrets --resource-name=db --resource-name=out",
    )?;
    wait_message(&namespace, ":infra\" cannot create resource \"secrets\"")?;
    allow(&namespace, "write", "--verb=create --resource=secrets")?;
    namespace.wait_for(APP, "Ready", "True")?;
    assert_eq!(
        run(
            &namespace,
            "get secret out -o=go-template={{.data.length|base64decode}}"
        )?,
        "15"
    );

    // The account cannot read the state, so neither can a module.
    let peek = format!(
        "data \"terraform_remote_state\" \"s\" {{\n backend = \"kubernetes\"\n config = {{ secret_suffix = \"app\", namespace = {:?} }}\n}}",
        namespace.name
    );
    namespace.patch(
        APP,
        &json!({"spec": {"source": {"inline": {"files": {"peek.tf": peek}}}}}),
    )?;
    namespace.wait_reason(APP, "PlanFailed")?;
    wait_message(&namespace, ":infra\" cannot")
}

#[test]
fn an_empty_workspace_is_deleted_although_its_account_lacks_permissions() -> Result<()> {
    let (namespace, _operator) = start("unbound", "required")?;
    run(
        &namespace,
        "annotate serviceaccount infra ashlar.dev/allow-workspaces=true",
    )?;
    let mut spec = spec("variable \"password\" {}");
    spec["serviceAccountName"] = json!("infra");
    spec["deletionPolicy"] = json!("Destroy");
    spec["variablesFrom"] = json!([{"kind": "Secret", "name": "db"}]);
    namespace.apply_workspace(APP, &spec)?;
    wait_message(&namespace, ":infra\" cannot get resource \"secrets\"")?;
    namespace.kubectl(&["delete", "workspace", APP, "--wait=false"])?;
    namespace.wait_gone(APP)
}

/// With `OwnerReferencesPermissionEnforcement`, the account may not change the owner of these objects.
#[test]
fn restored_outputs_are_updated_without_the_permission_to_delete_them() -> Result<()> {
    let (namespace, _operator) = start("adopt", "required")?;
    run(
        &namespace,
        "annotate serviceaccount infra ashlar.dev/allow-workspaces=true",
    )?;
    allow(
        &namespace,
        "write",
        "--verb=get,create,update --resource=secrets,configmaps",
    )?;
    run(&namespace, "create secret generic out")?;
    run(&namespace, "create configmap out")?;
    run(
        &namespace,
        "annotate secret/out configmap/out ashlar.dev/outputs-of=app",
    )?;
    let mut spec = spec("output \"name\" { value = \"new\" }");
    spec["serviceAccountName"] = json!("infra");
    spec["outputs"] = json!({"secretRef": {"name": "out"}, "configMapRef": {"name": "out"}});
    namespace.apply_workspace(APP, &spec)?;
    namespace.wait_for(APP, "Ready", "True")?;
    assert_eq!(
        run(
            &namespace,
            "get secret/out configmap/out -o=jsonpath={.items[*].data.name}"
        )?,
        "bmV3 new"
    );
    Ok(())
}

#[test]
fn accounts_are_disabled_by_default() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "disabled")?;
    let _operator = Operator::start(&namespace, &[])?;
    let mut spec = spec("");
    spec["serviceAccountName"] = json!("default");
    namespace.apply_workspace(APP, &spec)?;
    wait_message(&namespace, "spec.serviceAccountName is disabled")
}

#[test]
fn credential_files_are_private_redacted_and_temporary() -> Result<()> {
    let (namespace, operator) = start("files", "optional")?;
    run(
        &namespace,
        "annotate serviceaccount infra ashlar.dev/allow-workspaces=true",
    )?;
    allow(
        &namespace,
        "read",
        "--verb=get --resource=secrets --resource-name=db",
    )?;
    let world = namespace.world.path();
    let script = |command: &str| {
        let mut spec = spec(&format!(
            "resource \"terraform_data\" \"a\" {{\n provisioner \"local-exec\" {{ command = \"cd $DIR; {command}\" }}\n}}"
        ));
        spec["env"] = json!([{"name": "DIR", "value": world}]);
        spec
    };
    let mut owner = script(
        "cat $PW; echo; cat $TOKEN; echo; ! touch $PW.x || exit 1; cp $TOKEN token; until test -e finish; do sleep 0.2; done",
    );
    owner["serviceAccountName"] = json!("infra");
    owner["approval"] = json!({});
    owner["credentialFiles"] = json!([
        {"name": "token", "env": "TOKEN", "serviceAccountToken": {"audience": "cloud", "expirationSeconds": 600}},
        {"name": "password", "env": "PW", "valueFrom": {"secretKeyRef": {"name": "db", "key": "password"}}},
    ]);
    namespace.apply_workspace(APP, &owner)?;
    // The plan and the apply have different tokens.
    namespace.approve(APP, &namespace.pending(APP, "")?)?;
    ashlar_e2e::eventually("the script has the token", || Ok(world.join("token").exists()))?;

    let directory = operator
        .work()
        .join("credentials")
        .join(&namespace.name)
        .join(APP);
    assert!(directory.join("token").exists());
    namespace.apply_workspace("other", &script(&format!("cat {}/token", directory.display())))?;
    let other = namespace.wait_for("other", "Applied", "False")?;
    assert!(
        message(&other, "Applied").contains("Permission denied"),
        "{other:#}"
    );
    std::fs::write(world.join("finish"), "")?;
    namespace.wait_reason(APP, "Applied")?;
    assert_eq!(directory.read_dir()?.count(), 0);

    let token = std::fs::read_to_string(world.join("token"))?;
    let claims: Value =
        serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(token.split('.').nth(1).unwrap_or_default())?)?;
    assert_eq!(
        [&claims["sub"], &claims["aud"][0]],
        [
            &format!("system:serviceaccount:{}:infra", namespace.name),
            "cloud"
        ]
    );
    let published =
        run(&namespace, "get asw,asp,asr,events -o=yaml")? + &std::fs::read_to_string(operator.log())?;
    assert!(
        published.contains("(local-exec): (sensitive value)")
            && !published.contains("CANARY")
            && !published.contains(&token)
    );
    Ok(())
}
