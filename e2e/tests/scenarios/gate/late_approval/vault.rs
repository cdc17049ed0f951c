//! The guide's example for Vault, with real Vault and PostgreSQL servers and their providers.

use std::time::Duration;

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, eventually, message};
use ashlar_testkit::{
    http::{Response, Server},
    testbed::{
        postgres::{PASSWORD, Postgres},
        vault::{ROOT_TOKEN, Vault, has_credential},
    },
    tools::{self, Group, Tools},
};
use serde_json::{Value, json};

use super::{ACCOUNT, Site, create_account, example, from_secret, run_check};

const LEASE: Duration = Duration::from_secs(20);
/// The test mirror has the provider under this address.
const PROVIDERS: &str =
    "terraform {\n  required_providers {\n    postgresql = { source = \"hashicorp/postgresql\" }\n  }\n}\n";

/// A Vault that issues logins for a PostgreSQL server, and trusts the ServiceAccount of one namespace.
pub(crate) struct Servers {
    pub(crate) postgres: Postgres,
    vault: Vault,
    tools: Tools,
    _keys: Server,
}

impl Servers {
    /// Also returns the namespace, in which the chart is installed.
    pub(crate) fn start(prefix: &str) -> Result<(Self, Namespace)> {
        let tools = tools::build(&[Group::Vault])?;
        let mirror = format!(
            "providerMirrors={{{}}}",
            tools.path("ASHLAR_VAULT_MIRROR")?.display()
        );
        let values = [
            mirror,
            "identity.serviceAccounts=optional".to_owned(),
            "jobs.mode=optional".to_owned(),
        ];
        let namespace = Namespace::with_values(&Bench::open()?, prefix, &values)?;
        create_account(&namespace)?;

        let (vault, postgres) = (Vault::start(&tools)?, Postgres::start(&tools)?);
        vault.issue_logins(&postgres, LEASE)?;
        let keys: Value = serde_json::from_str(&namespace.kubectl(&["get", "--raw", "/openid/v1/jwks"])?)?;
        let keys = Server::start(move |_| Ok(Response::json(200, &keys)))?;
        let policy = r#"path "*" { capabilities = ["create", "read", "update", "delete"] }"#;
        let role = json!({"role_type": "jwt", "user_claim": "sub", "bound_audiences": ["vault"], "token_policies": ["all"],
            "bound_subject": format!("system:serviceaccount:{}:{ACCOUNT}", namespace.name)});
        vault.write("sys/policies/acl/all", &json!({"policy": policy}))?;
        vault.write("sys/auth/jwt", &json!({"type": "jwt"}))?;
        vault.write("auth/jwt/config", &json!({"jwks_url": keys.url()}))?;
        vault.write("auth/jwt/role/terraform", &role)?;
        Ok((
            Self {
                postgres,
                vault,
                tools,
                _keys: keys,
            },
            namespace,
        ))
    }

    /// The guide's module, with the addresses of these servers.
    pub(crate) fn module(&self) -> Result<String> {
        let host = format!("\"127.0.0.1\"\n  port = {}", self.postgres.port);
        let module = example("vault.tf")?.replace("https://vault.example.com", &self.vault.url());
        Ok(module
            .replace("\"db.example.com\"", &host)
            .replace("cyrilgdn/", "hashicorp/"))
    }

    /// The guide's spec. `mode` is that of its execution.
    pub(crate) fn spec(&self, mode: Option<&str>) -> Result<Value> {
        let mut spec = serde_saphyr::from_str::<Value>(example("vault.yaml")?)?["spec"].take();
        spec["execution"] = mode.map_or_else(|| json!({}), |mode| json!({"mode": mode}));
        spec["deletionPolicy"] = json!("Destroy");
        Ok(spec)
    }

    /// Waits until Vault has revoked every login that it has issued.
    pub(crate) fn wait_expired(&self) -> Result<()> {
        let logins = "SELECT rolname FROM pg_roles WHERE rolname LIKE 'v-%'";
        eventually("all leases have ended", || {
            Ok(self.postgres.query(logins)?.is_empty())
        })
    }
}

/// A JWT starts with `eyJhbGci`.
pub(crate) fn is_secret(text: &str) -> bool {
    has_credential(text) || text.contains("eyJhbGci") || text.contains("Zx9very")
}

fn start(prefix: &str) -> Result<(Servers, Site)> {
    let (servers, namespace) = Servers::start(prefix)?;
    Ok((servers, Site::start_in(namespace)?))
}

fn apply_and_destroy_late(mode: Option<&str>) -> Result<()> {
    let (servers, site) = start("vault")?;
    let namespace = &site.namespace;
    site.put_files("app", json!({"main.tf": servers.module()?}), servers.spec(mode)?)?;
    let digest = namespace.pending("app", "")?;
    for _ in 0..3 {
        assert_eq!(run_check(namespace, "app")?, digest);
    }
    assert!(!is_secret(&site.review("app")?));

    servers.wait_expired()?;
    site.apply("app", &digest)?;
    assert_eq!(servers.postgres.databases()?, ["orders"]);

    let destroy = site.delete("app", &digest)?;
    assert_eq!(run_check(namespace, "app")?, destroy);
    site.assert_unpublished(is_secret)?;
    let state = namespace
        .bench
        .cli()
        .args(["state", "pull", "--namespace", &namespace.name, "--suffix", "app"])
        .output()?;
    let state = String::from_utf8(state.stdout)?;
    assert!(state.contains("orders") && !state.contains("eyJhbGci"), "{state}");

    servers.wait_expired()?;
    namespace.approve("app", &destroy)?;
    namespace.wait_gone("app")?;
    assert_eq!(servers.postgres.databases()?, [""; 0]);
    site.assert_unpublished(is_secret)
}

#[test]
#[ignore = "needs Vault, PostgreSQL and their providers"]
fn long_a_plan_and_a_destroy_are_approved_after_their_lease() -> Result<()> {
    apply_and_destroy_late(None)
}

#[test]
#[ignore = "needs Vault, PostgreSQL and their providers"]
fn long_a_plan_and_a_destroy_are_approved_after_their_lease_in_jobs() -> Result<()> {
    apply_and_destroy_late(Some("Job"))
}

/// The spec of a Workspace that has the administrator's token.
fn as_root(servers: &Servers, site: &Site) -> Result<Value> {
    site.put_secret("vault", json!({"token": ROOT_TOKEN}))?;
    let env = [
        json!({"name": "VAULT_ADDR", "value": servers.vault.url()}),
        from_secret("VAULT_TOKEN", "vault", "token"),
    ];
    Ok(json!({"env": env}))
}

const FROM_SECRET: &str = r#"
variable "names" { type = set(string) }
ephemeral "vault_kv_secret_v2" "server" {
  mount = "secret"
  name  = "server"
}
provider "postgresql" {
  host     = "127.0.0.1"
  port     = ephemeral.vault_kv_secret_v2.server.data.port
  username = "postgres"
  password = ephemeral.vault_kv_secret_v2.server.data.password
}
resource "postgresql_database" "each" {
  for_each = var.names
  name     = each.key
}
"#;

#[test]
#[ignore = "needs Vault, PostgreSQL and their providers"]
fn long_an_approved_deletion_does_not_reach_a_second_server() -> Result<()> {
    let (servers, site) = start("two-servers")?;
    let (namespace, second) = (&site.namespace, Postgres::start(&servers.tools)?);
    second.query("CREATE DATABASE orders")?;
    let point_at = |server: &Postgres| {
        servers.vault.write(
            "secret/data/server",
            &json!({"data": {"port": server.port.to_string(), "password": PASSWORD}}),
        )
    };
    let put = |names: Value| {
        let mut spec = as_root(&servers, &site)?;
        spec["variables"] = json!([{"name": "names", "value": names}]);
        site.put_files(
            "app",
            json!({"main.tf": format!("{PROVIDERS}{FROM_SECRET}")}),
            spec,
        )
    };

    point_at(&servers.postgres)?;
    put(json!(["orders"]))?;
    let created = namespace.pending("app", "")?;
    site.apply("app", &created)?;
    put(json!([]))?;
    let deletion = namespace.pending("app", &created)?;

    point_at(&second)?;
    namespace.approve("app", &deletion)?;
    let settled = namespace.wait("app", "the approval has had its effect", |workspace| {
        let status = &workspace["status"];
        let digest = status["plan"]["digest"].as_str()?;
        (digest != deletion || status["lastAppliedPlan"] == deletion).then(|| status.clone())
    })?;

    assert_eq!(second.databases()?, ["orders"]);
    assert!(
        settled["plan"]["warnings"]
            .to_string()
            .contains("postgresql\\\"] port"),
        "{settled:#}"
    );
    Ok(())
}

#[test]
#[ignore = "needs Vault, PostgreSQL and their providers"]
fn long_an_approval_outlasts_a_sealed_vault() -> Result<()> {
    let (servers, site) = start("sealed")?;
    let login = "ephemeral \"vault_database_secret\" \"login\" {\n  mount = \"database\"\n  name = \"terraform\"\n}\n";
    let provider = format!(
        "provider \"postgresql\" {{\n  host = \"127.0.0.1\"\n  port = {}\n  username = ephemeral.vault_database_secret.login.username\n  \
         password = ephemeral.vault_database_secret.login.password\n}}\nresource \"postgresql_database\" \"a\" {{\n  name = \"orders\"\n  owner = \"app_owner\"\n}}\n",
        servers.postgres.port
    );
    site.put_files(
        "app",
        json!({"main.tf": format!("{PROVIDERS}{login}{provider}")}),
        as_root(&servers, &site)?,
    )?;
    let digest = site.namespace.pending("app", "")?;

    servers.vault.seal()?;
    site.namespace.approve("app", &digest)?;
    site.namespace
        .wait("app", "the outage is reported", |workspace| {
            message(workspace, "Ready")
                .contains("Vault is sealed")
                .then_some(())
        })?;
    servers.vault.unseal()?;

    site.wait_applied("app", &digest)
}

const SHORT_SESSION: &str = r#"
variable "text" {}
provider "vault" { max_lease_ttl_seconds = 10 }
resource "vault_policy" "app" {
  name   = "app"
  policy = "// ${var.text}"
}
"#;

#[test]
#[ignore = "needs Vault and its provider"]
fn long_an_update_is_approved_after_the_session_has_ended() -> Result<()> {
    let (servers, site) = start("session")?;
    let put = |text: &str| {
        let mut spec = as_root(&servers, &site)?;
        spec["variables"] = json!([{"name": "text", "value": text}]);
        spec["interval"] = json!("110s");
        site.put_files("app", json!({"main.tf": SHORT_SESSION}), spec)
    };
    let wait_signed_out = || {
        eventually("only the root token is left", || {
            let list = servers
                .vault
                .request("LIST", "auth/token/accessors", &json!({}))?;
            Ok(list["data"]["keys"]
                .as_array()
                .is_some_and(|keys| keys.len() == 1))
        })
    };

    put("first")?;
    let created = site.namespace.pending("app", "")?;
    site.apply("app", &created)?;
    put("second")?;
    let update = site.namespace.pending("app", &created)?;
    wait_signed_out()?;
    site.apply("app", &update)?;

    // A frequent check reuses the process of the previous one.
    run_check(&site.namespace, "app")?;
    wait_signed_out()?;
    run_check(&site.namespace, "app").map(drop)
}

#[test]
#[ignore = "needs Vault and its provider"]
fn long_a_login_that_a_resource_stores_causes_a_warning() -> Result<()> {
    let (servers, site) = start("stored-login")?;
    let module = "data \"vault_generic_secret\" \"login\" { path = \"database/creds/terraform\" }\n\
        resource \"vault_kv_secret_v2\" \"app\" {\n  mount = \"secret\"\n  name = \"app\"\n  data_json = data.vault_generic_secret.login.data_json\n}\n";
    site.put_files("app", json!({"main.tf": module}), as_root(&servers, &site)?)?;
    let digest = site.namespace.pending("app", "")?;

    site.assert_warning(
        "app",
        "data.vault_generic_secret.login differs at every read, and reaches vault_kv_secret_v2.app",
    )?;
    assert_eq!(run_check(&site.namespace, "app")?, digest);
    Ok(())
}

/// A Workspace with one database, whose provider has only its environment.
fn put_ambient(servers: &Servers, site: &Site, host: &str, files: Value) -> Result<()> {
    let [certificate, key] = servers.postgres.certificate()?;
    let port = servers.postgres.port.to_string();
    let data = json!({"PGHOST": host, "PGPORT": port, "PGUSER": "postgres", "PGPASSWORD": PASSWORD, "crt": certificate, "key": key});
    site.put_secret("database", data)?;

    let env = ["PGHOST", "PGPORT", "PGUSER", "PGPASSWORD"].map(|name| from_secret(name, "database", name));
    let module = format!("{PROVIDERS}resource \"postgresql_database\" \"a\" {{ name = \"orders\" }}\n");
    site.put_files(
        "app",
        json!({"main.tf": module}),
        json!({"env": env, "credentialFiles": files, "approval": {"policy": "Auto"}}),
    )
}

#[test]
#[ignore = "needs PostgreSQL and its provider"]
fn long_a_partly_escaped_password_is_not_published() -> Result<()> {
    let (servers, site) = start("escaped")?;
    put_ambient(&servers, &site, "127.0.0.1\n", json!([]))?;

    let workspace = site.namespace.wait_reason("app", "ApplyFailed")?;
    assert!(
        message(&workspace, "Ready").contains("postgres://")
            || message(&workspace, "Ready").contains("parse"),
        "{workspace:#}"
    );
    site.assert_unpublished(is_secret)
}

#[test]
#[ignore = "needs PostgreSQL and its provider"]
fn long_a_client_key_is_private() -> Result<()> {
    let (servers, site) = start("client-key")?;
    let files = [("crt", "PGSSLCERT"), ("key", "PGSSLKEY")].map(|(name, variable)| {
        let mut file = from_secret(name, "database", name);
        file["env"] = json!(variable);
        file
    });
    put_ambient(&servers, &site, "127.0.0.1", json!(files))?;

    let workspace = site.namespace.wait("app", "the apply has ended", |workspace| {
        Some(ashlar_e2e::reason(workspace, "Ready")?)
            .filter(|reason| reason.starts_with("Appl") && reason != "Applying")
            .map(|_| workspace.clone())
    })?;
    assert_eq!(servers.postgres.databases()?, ["orders"], "{workspace:#}");
    Ok(())
}
