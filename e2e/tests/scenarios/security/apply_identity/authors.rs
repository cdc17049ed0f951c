//! What a user with only the editor role can try in order to get write credentials.

use anyhow::Result;
use ashlar_e2e::{eventually, output};
use serde_json::json;

use super::{INHERITED_SECRET, KEY_SECRET, READER, Site, WRITER, external, from_secret, spec};
use crate::{
    team::{APP, assert_fails},
    workspaces::unattended::pot,
};

/// Prints the claims of the provider's token, without their quotes.
const CLAIMS: &str = r#"cut -d. -f2 "$KILN_TOKEN_FILE" | tr _- /+ | base64 -d 2>/dev/null | tr -d '"'"#;

// Guards: guarantee write-credentials-reach-only-an-approved-apply
#[test]
fn no_plan_import_or_provider_config_gets_the_apply_identity() -> Result<()> {
    let Some(site) = Site::start("apply-plans", &[])? else {
        return Ok(());
    };
    let namespace = &site.namespace;

    // An `external` data source runs before the approval, and `Auto` does not replace that approval.
    let module = [
        pot("a", ""),
        external("claims", CLAIMS),
        external("key", r#"echo "$KILN_ACCESS_KEY" | cut -c1-4"#),
        "output \"seen\" { value = \"${data.external.key.result.value} ${data.external.claims.result.value}\" }\n".to_owned(),
    ];
    site.write(APP, &module.concat(), json!({}))?;
    let created = site.pending("")?;
    site.wait_message(APP, "has 0 of 1 approvals")?;
    assert_fails(
        site.edit(&format!("ashlar approve {APP} --digest {created} --yes"), ""),
        "forbidden",
    );
    assert!(site.privileged_calls()?.is_empty());

    site.approve_as("bob", &created)?;
    site.wait_applied(&created)?;
    assert_eq!(site.changes()?, ["create a as terraform-apply with write-key-0"]);
    let seen = output(&namespace.workspace(APP)?, "seen")?.to_string();
    assert!(
        seen.starts_with("\"read ") && seen.contains(&format!(":{READER}}}")),
        "{seen}"
    );
    let applied_calls = site.privileged_calls()?.len();

    // Only an administrator can create a ProviderConfig, and its tokens are those of the plan's account.
    let config = json!({
        "apiVersion": "ashlar.dev/v1alpha1", "kind": "ProviderConfig", "metadata": {"name": "kiln"},
        "spec": {"provider": "forge.test/studio/kiln", "credentialFiles": spec(namespace)["credentialFiles"]},
    });
    assert_fails(site.edit("create -f -", &config.to_string()), "forbidden");
    namespace.apply(&config.to_string())?;
    let shared = json!({"providers": {"configRefs": [{"name": "kiln"}]}, "credentialFiles": null});
    site.write(APP, &(pot("a", "") + &pot("b", "")), shared)?;
    let changed = site.pending(&created)?;

    // An import calls the provider, and is applied after an approval, but changes only the state.
    let mut object = namespace.world.pot("pot-a-1")?;
    object["id"] = json!("pot-b-1");
    object["name"] = json!("b");
    object["attributes"]["id"] = json!("pot-b-1");
    object["attributes"]["name"] = json!("b");
    namespace.world.put_pot("pot-b-1", &object)?;
    let operation = json!({
        "apiVersion": "ashlar.dev/v1alpha1", "kind": "Operation", "metadata": {"name": "import"},
        "spec": {"workspace": APP, "type": "Import", "address": "kiln_pot.b", "importID": "pot-b-1", "requester": "alice"},
    });
    site.edit("create -f -", &operation.to_string())?;
    site.approve(&site.pending(&changed)?)?;
    eventually("the import has succeeded", || {
        Ok(namespace.get("operation", "import")?.unwrap_or_default()["status"]["phase"] == "Succeeded")
    })?;

    let calls = namespace.world.log()?;
    assert!(
        calls
            .iter()
            .any(|call| call.op == "import" && call.account == READER)
    );
    assert_eq!(site.privileged_calls()?.len(), applied_calls);
    Ok(())
}

// Guards: guarantee write-credentials-reach-only-an-approved-apply
#[test]
fn only_the_block_can_name_the_apply_account_and_only_under_a_two_person_rule() -> Result<()> {
    let Some(site) = Site::start("apply-accounts", &["approvals.twoPerson=false"])? else {
        return Ok(());
    };
    let namespace = &site.namespace;
    let refuse = |overrides, expected: &str| {
        site.write(APP, &pot("a", ""), overrides)?;
        namespace.wait(APP, expected, |workspace| {
            let status = &workspace["status"];
            let is_current = status["observedGeneration"] == workspace["metadata"]["generation"];
            let mut texts = status["obstacles"]
                .as_array()?
                .iter()
                .flat_map(|found| [&found["message"], &found["remedy"]]);
            (is_current && texts.any(|text| text.as_str().is_some_and(|text| text.contains(expected))))
                .then_some(())
        })
    };

    // A rule must match every plan, and exclude authors.
    let rules = json!([
        {"name": "any", "effect": "RequireApproval"},
        {"name": "deletes", "effect": "RequireApproval", "expression": "plan.deletes > 0", "require": {"excludeAuthor": true}},
    ]);
    let selector = json!({"matchLabels": {"kubernetes.io/metadata.name": namespace.name}});
    refuse(
        json!({}),
        "needs a PlanPolicy rule that covers every plan and excludes authors",
    )?;
    namespace.apply_all([json!({
        "apiVersion": "ashlar.dev/v1alpha1", "kind": "PlanPolicy", "metadata": {"name": namespace.name},
        "spec": {"namespaceSelector": selector, "rules": rules},
    })])?;
    refuse(
        json!({"timeout": "2h"}),
        "Set the chart value approvals.twoPerson",
    )?;

    // A typo in the block is reported too.
    refuse(
        json!({"applyIdentity": {"serviceAccountName": "terraform-aply"}}),
        "terraform-aply",
    )?;
    let block = json!({"serviceAccountName": WRITER, "env": [from_secret("KILN_ACCESS_KEY", "write-kye")]});
    refuse(json!({"applyIdentity": block}), "write-kye")?;

    // Without the block, the apply account and its Secret are out of reach.
    let as_writer = json!({"applyIdentity": null, "serviceAccountName": WRITER});
    refuse(as_writer.clone(), "only spec.applyIdentity can name it")?;
    let with_key = json!({"applyIdentity": null, "env": [from_secret("KILN_ACCESS_KEY", KEY_SECRET)]});
    refuse(with_key, ":terraform\" cannot get resource \"secrets\"")?;
    namespace.kubectl(&[
        "annotate",
        "serviceaccount",
        WRITER,
        "ashlar.dev/allow-workspaces=true",
    ])?;
    refuse(as_writer, "only spec.applyIdentity can name it")?;

    assert_fails(
        site.write(APP, "", json!({"applyIdentity": {"serviceAccountName": READER}})),
        "the two ServiceAccounts must differ",
    );
    assert!(namespace.world.log()?.is_empty());
    Ok(())
}

// Guards: guarantee write-credentials-reach-only-an-approved-apply
#[test]
fn an_approval_binds_the_block_and_the_inherited_secrets_but_not_the_write_key() -> Result<()> {
    let Some(site) = Site::start("apply-binding", &[])? else {
        return Ok(());
    };
    let namespace = &site.namespace;
    let freeze = |is_frozen: bool| {
        let selector = json!({"matchLabels": {"kubernetes.io/metadata.name": namespace.name}});
        namespace.apply_all([json!({
            "apiVersion": "ashlar.dev/v1alpha1", "kind": "PlanPolicy", "metadata": {"name": namespace.name},
            "spec": {"namespaceSelector": selector, "freeze": is_frozen},
        })])
    };
    let approve_next = |previous: &str| {
        let digest = site.pending(previous)?;
        site.approve(&digest)?;
        namespace.wait_reason(APP, "Frozen").map(|_| digest)
    };

    freeze(true)?;
    site.write(APP, &pot("a", ""), json!({}))?;
    let first = approve_next("")?;

    // Neither the name nor the value of this setting looks like a destination.
    site.set_secret(INHERITED_SECRET, "inherited-1")?;
    let second = approve_next(&first)?;

    let mut block = spec(namespace)["applyIdentity"].take();
    block["env"] = json!([block["env"][0], {"name": "KILN_HOST", "value": "other"}]);
    site.write(APP, &pot("a", ""), json!({"applyIdentity": block}))?;
    let third = approve_next(&second)?;
    assert!(site.privileged_calls()?.is_empty());

    site.set_secret(KEY_SECRET, "write-key-1")?;
    freeze(false)?;
    site.wait_applied(&third)?;
    assert_eq!(site.changes()?, ["create a as terraform-apply with write-key-1"]);

    // An edit that plans no changes is reviewed with the next apply, which its author cannot approve alone.
    site.write(APP, &pot("a", ""), json!({}))?;
    namespace.wait_reason(APP, "NoChanges")?;
    let edit = json!({"spec": {"plan": {"replace": ["kiln_pot.a"]}}});
    namespace
        .api()
        .impersonate("dave", &["developers"])
        .patch_workspace(&namespace.name, APP, &edit)?;
    site.approve_as("alice", &site.pending(&third)?)?;
    site.wait_message(APP, "has 1 of 2 approvals")?;
    let review = site.edit(&format!("ashlar plan {APP}"), "")?;
    assert!(
        review.contains("- applyIdentity.env.KILN_HOST = \"other\""),
        "{review}"
    );

    let published = [namespace.list("workspace")?, namespace.list("run")?];
    let log = std::fs::read_to_string(site.operator.log())?;
    assert!(!format!("{}{log}{review}", json!(published)).contains("write-key-"));
    Ok(())
}

// Guards: guarantee write-credentials-reach-only-an-approved-apply
#[test]
fn repeated_reads_are_in_the_review_and_reach_only_the_reviewed_host() -> Result<()> {
    let Some(site) = Site::start("apply-reads", &[])? else {
        return Ok(());
    };
    let (namespace, world) = (&site.namespace, &site.namespace.world);
    let providers = r#"
provider "kiln" { alias = "issuer" }
data "kiln_login" "it" {
  provider = kiln.issuer
  name     = "app"
}
locals { settings = { host = data.kiln_login.it.host, unused = data.external.hidden.result } }
provider "kiln" { host = local.settings.host }
"#;
    site.write(
        APP,
        &[providers, &external("hidden", "echo"), &pot("a", "")].concat(),
        json!({}),
    )?;
    site.pending("")?;
    let review = site.edit(&format!("ashlar plan {APP}"), "")?;
    assert!(
        review.contains("The apply reads data.external.hidden again"),
        "{review}"
    );
    let created = site.apply_next("")?;

    // The apply uses the provider only to confirm that this object is missing.
    world.delete_object("kiln_pot", "pot-a-1")?;
    let other = "resource \"terraform_data\" \"b\" {}\n";
    site.write(
        APP,
        &[providers, &external("hidden", "echo"), other].concat(),
        json!({}),
    )?;
    let reviewed = site.pending(&created)?;
    world.set_host("elsewhere")?;
    site.approve(&reviewed)?;

    namespace.pending(APP, &reviewed)?;
    assert!(
        site.privileged_calls()?
            .iter()
            .all(|call| call.host != "elsewhere")
    );
    Ok(())
}
