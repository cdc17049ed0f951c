//! Which differences between two plans replace the one that awaits approval.

use anyhow::Result;
use serde_json::json;

use super::{LOGIN, Site, run_check};
use crate::workspaces::unattended::pot;

const FROM_CATALOG: &str = r#"
data "kiln_catalog" "jars" { kind = "kiln_jar" }
resource "kiln_pot" "each" {
  for_each = toset(data.kiln_catalog.jars.names)
  name     = each.key
  glaze    = kiln_lease.leader.id
}
"#;

// Guards: guarantee an-apply-matches-its-review, guarantee an-approval-survives-a-rotation
#[test]
fn a_token_and_an_unused_attribute_keep_the_digest_and_stable_data_replaces_it() -> Result<()> {
    let site = Site::start("noise", &[])?;
    let (namespace, world) = (&site.namespace, &site.namespace.world);
    let base = LOGIN.replace("  name ", "  per_second = true\n  name ")
        + "resource \"kiln_lease\" \"leader\" { name = \"leader\" }\n";
    site.put("app", &base, json!({}))?;
    let first = namespace.pending("app", "")?;
    site.apply("app", &first)?;

    world.put_attributes("kiln_jar", "a", &json!({"name": "a"}))?;
    site.put("app", &(base + FROM_CATALOG), json!({}))?;
    let digest = namespace.pending("app", &first)?;
    world.expire_logins()?;
    assert_eq!(run_check(namespace, "app")?, digest);
    assert_eq!(site.plan_again("app", "again")?, digest);

    world.put_attributes("kiln_jar", "b", &json!({"name": "b"}))?;
    let replaced = run_check(namespace, "app")?;
    assert_ne!(replaced, digest);
    site.apply("app", &replaced)?;
    assert_eq!(world.pots()?, ["pot-a-1", "pot-b-1"]);
    Ok(())
}

// Guards: guarantee the-workspace-converges
#[test]
fn values_that_cannot_be_bound_are_named_and_stay_approvable() -> Result<()> {
    let site = Site::start("unbound", &[])?;
    let (namespace, world) = (&site.namespace, &site.namespace.world);
    let with_host = |host| LOGIN.replace("data.kiln_login.main.host", host);
    let cases = [
        (
            "tunnel",
            with_host("\"localhost:${data.kiln_login.main.username}\""),
            "",
            "differ at every read",
        ),
        (
            "applying",
            with_host("terraform.applying ? \"writer\" : \"reader\""),
            "",
            "depend on terraform.applying",
        ),
        (
            "stored",
            LOGIN.to_owned(),
            "secret = data.kiln_login.main.password",
            "data.kiln_login.main differs at every read",
        ),
        ("time", LOGIN.to_owned(), "glaze = plantimestamp()", ""),
    ];
    for (name, providers, arguments, _) in &cases {
        site.put(name, &format!("{providers}{}", pot(name, arguments)), json!({}))?;
    }

    let mut digests = Vec::new();
    for (name, _, _, warning) in cases {
        let digest = namespace.pending(name, "")?;
        site.assert_warning(name, warning)?;
        assert_eq!(run_check(namespace, name)?, digest, "{name}");
        digests.push((name, digest));
    }

    world.expire_logins()?;
    for (name, digest) in &digests {
        namespace.approve(name, digest)?;
    }
    for (name, digest) in &digests {
        namespace.wait(name, "the plan is applied", |workspace| {
            (workspace["status"]["lastAppliedPlan"] == **digest).then_some(())
        })?;
    }
    // Fresh values reach only providers, so the object has the reviewed password.
    let stored = &world.pot("pot-stored-1")?["attributes"]["secret"];
    assert!(
        stored
            .as_str()
            .is_some_and(|password| password.starts_with("issued.0.")),
        "{stored}"
    );
    Ok(())
}

// Guards: guarantee an-approval-survives-a-rotation
#[test]
fn an_ignored_argument_and_a_password_in_a_resource_may_rotate() -> Result<()> {
    let site = Site::start("rotations", &[])?;
    let (namespace, world) = (&site.namespace, &site.namespace.world);
    let ignoring = |glaze: &str| {
        let arguments = "secret = data.kiln_login.main.password\nlifecycle { ignore_changes = [secret] }";
        LOGIN.to_owned() + &pot("ignoring", &format!("glaze = \"{glaze}\"\n{arguments}"))
    };
    let issuer =
        "provider \"kiln\" { alias = \"plain\" }\nprovider \"kiln\" { password = kiln_pot.issuer.secret }\n"
            .to_owned()
            + &pot(
                "issuer",
                "provider = kiln.plain\nsecret = \"issued.0.first\"\nlifecycle { ignore_changes = [secret] }",
            );
    site.put("ignoring", &ignoring("red"), json!({}))?;
    site.put("managed", &issuer, json!({}))?;
    let mut digests = Vec::new();
    for (name, module) in [
        ("ignoring", ignoring("blue")),
        ("managed", issuer + &pot("user", "")),
    ] {
        let first = namespace.pending(name, "")?;
        site.apply(name, &first)?;
        site.put(name, &module, json!({}))?;
        digests.push((name, namespace.pending(name, &first)?));
    }

    world.expire_logins()?;
    let mut attributes = world.pot("pot-issuer-1")?["attributes"].take();
    attributes["secret"] = json!("issued.1.second");
    world.put_pot_attributes("pot-issuer-1", &attributes)?;

    assert_eq!(site.plan_again("ignoring", "again")?, digests[0].1);
    for (name, digest) in &digests {
        assert_eq!(&run_check(namespace, name)?, digest, "{name}");
        site.apply(name, digest)?;
    }
    Ok(())
}
