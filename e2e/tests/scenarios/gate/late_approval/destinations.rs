//! An apply reaches only the reviewed host, wherever that comes from, while the password beside it may rotate.

use anyhow::Result;
use serde_json::{Value, json};

use super::{LOGIN, PASSWORDS, Site, from_secret};
use crate::workspaces::unattended::pot;

const SECRET: &str = "login";
const FROM_VARIABLES: &str = r#"
variable "server" { ephemeral = true }
variable "password" { ephemeral = true }
provider "kiln" {
  host     = var.server
  password = var.password
}
"#;

/// The host selects the login that the provider uses: as its `name`, or as the host of the provider that issues it.
const FROM_SUPPLIER: &str = r#"
provider "kiln" { alias = "directory" }
data "kiln_login" "directory" {
  provider = kiln.directory
  name     = "directory"
}
provider "kiln" {
  alias = "authority"
  host  = HOST
}
data "kiln_login" "main" {
  provider = kiln.authority
  name     = NAME
}
provider "kiln" { password = data.kiln_login.main.password }
"#;
/// The number of origins that are read from a provider. The others are Secrets.
const READ: usize = 5;

/// The name, the provider blocks and the spec of a Workspace for each origin of a host.
fn origins() -> [(&'static str, String, Value); 9] {
    let secret = |name, key| from_secret(name, SECRET, key);
    let ephemeral = LOGIN
        .replace("data.", "ephemeral.")
        .replace("data \"", "ephemeral \"");
    let sensitive = LOGIN.replace(
        "data.kiln_login.main.host",
        "sensitive(data.kiln_login.main.host)",
    );
    let variables = json!({"variables": [secret("server", "host"), secret("password", "password")]});
    let supplier = |used, unused| {
        FROM_SUPPLIER
            .replace(used, "data.kiln_login.directory.host")
            .replace(unused, "\"main\"")
    };
    [
        ("issuer", supplier("HOST", "NAME"), json!({})),
        ("role", supplier("NAME", "HOST"), json!({})),
        ("data", LOGIN.to_owned(), json!({})),
        ("sensitive", sensitive, json!({})),
        ("ephemeral", ephemeral, json!({})),
        ("variable", FROM_VARIABLES.to_owned(), variables),
        (
            "env",
            String::new(),
            json!({"env": [secret("KILN_HOST", "host"), secret("KILN_PASSWORD", "password")]}),
        ),
        ("url", String::new(), json!({"env": [secret("DSN", "url")]})),
        (
            "kubeconfig",
            String::new(),
            json!({"credentialFiles": [secret("kubeconfig", "kubeconfig")]}),
        ),
    ]
}

fn set_login(site: &Site, host: &str, password: &str) -> Result<()> {
    let world = &site.namespace.world;
    world.set_host(host)?;
    world.expire_logins()?;

    let kubeconfig = format!(
        "clusters:\n- name: a\n  cluster: {{server: 'https://{host}'}}\nusers:\n- name: a\n  user: {{token: {password}}}\n"
    );
    let url = format!("postgres://app:{password}@{host}/orders");
    site.put_secret(
        SECRET,
        json!({"host": host, "password": password, "url": url, "kubeconfig": kubeconfig}),
    )
}

// Guards: guarantee an-apply-matches-its-review, guarantee an-approval-survives-a-rotation
#[test]
fn a_new_host_voids_the_approval_and_a_new_password_does_not() -> Result<()> {
    let site = Site::start("destinations", &[])?;
    let (namespace, origins) = (&site.namespace, origins());
    let names = origins.each_ref().map(|(name, ..)| *name);
    let closed = json!([{"name": "day", "kind": "Deny", "schedule": "* * * * *", "duration": "1h"}]);
    let set_windows = |windows: &Value| {
        names
            .iter()
            .try_for_each(|name| namespace.patch(name, &json!({"spec": {"applyWindows": windows}})))
    };
    let approve_pending = |earlier: &[String]| {
        let mut digests = Vec::new();
        for (index, name) in names.iter().enumerate() {
            let digest = namespace.pending(name, earlier.get(index).map_or("", String::as_str))?;
            namespace.patch(
                name,
                &json!({"spec": {"applyWindows": closed, "approval": {"approvedPlan": digest}}}),
            )?;
            digests.push(digest);
        }
        names
            .iter()
            .try_for_each(|name| namespace.wait_reason(name, "AwaitingWindow").map(drop))?;
        anyhow::Ok(digests)
    };

    set_login(&site, "host-0", "Secret-1")?;
    for (name, providers, spec) in &origins {
        site.put(name, &format!("{providers}{}", pot(name, "")), spec.clone())?;
    }
    let reviewed = approve_pending(&[])?;

    set_login(&site, "host-1", "Secret-2")?;
    // A Secret causes a new plan immediately. The other origins are compared when the apply starts.
    for (name, digest) in names.iter().zip(&reviewed).skip(READ) {
        namespace.pending(name, digest)?;
    }
    set_windows(&Value::Null)?;
    let moved = approve_pending(&reviewed)?;
    assert_eq!(namespace.world.count("start", "create", "")?, 0);
    for name in names {
        site.assert_warning(name, "Provider settings have changed")?;
    }

    set_login(&site, "host-1", "Secret-3")?;
    for (name, digest) in names.iter().zip(&moved).skip(READ) {
        assert_eq!(&site.plan_again(name, "rotated")?, digest, "{name}");
        site.assert_warning(name, "Provider settings have changed")?;
    }
    set_windows(&Value::Null)?;
    for (name, digest) in names.iter().zip(&moved) {
        site.wait_applied(name, digest)?;
    }

    let writes = namespace
        .world
        .log()?
        .into_iter()
        .filter(|entry| entry.is_change());
    assert!(
        writes
            .into_iter()
            .all(|write| ["host-1", ""].contains(&&*write.host))
    );
    assert_eq!(namespace.world.pots()?.len(), names.len());
    site.assert_unpublished(|text| text.contains(PASSWORDS) || text.contains("Secret-"))
}

/// The provider's host comes from a login, and its region from an object of the same apply.
#[test]
fn a_provider_that_depends_on_the_apply_is_renewed_and_compared() -> Result<()> {
    let site = Site::start("late-provider", &[])?;
    let (namespace, world) = (&site.namespace, &site.namespace.world);
    let login = LOGIN.replace("  username =", "  region = kiln_pot.site.id\n  username =");
    site.put(
        "app",
        &[login, pot("site", "provider = kiln.authority"), pot("inner", "")].concat(),
        json!({}),
    )?;
    let reviewed = namespace.pending("app", "")?;
    site.assert_warning("app", "until the apply, so the apply accepts any value for them: provider[\"forge.test/studio/kiln\"] region")?;

    world.set_host("host-1")?;
    namespace.approve("app", &reviewed)?;
    let moved = namespace.pending("app", &reviewed)?;
    assert_eq!(world.pots()?, [""; 0]);

    world.expire_logins()?;
    site.apply("app", &moved)?;
    assert_eq!(world.pots()?, ["pot-inner-1", "pot-site-1"]);
    Ok(())
}
