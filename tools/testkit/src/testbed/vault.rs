//! A Vault server in development mode.

use std::fs::{self, File};
use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::postgres::{PASSWORD, Postgres};
use crate::http::Request;
use crate::process::{self, ExitHook};
use crate::tools::Tools;

/// The token of the administrator.
pub const ROOT_TOKEN: &str = "root-token-7Qx2Lm9V";

/// It stops when it is dropped.
pub struct Vault {
    address: SocketAddr,
    unseal_key: String,
    _group: ExitHook,
    _home: TempDir,
}

impl Vault {
    /// Listens on loopback. Returns when the server is unsealed, with a key-value store at `secret`.
    pub fn start(tools: &Tools) -> Result<Self> {
        Self::start_at(tools.path("ASHLAR_VAULT")?, crate::ports::reserve()?)
    }

    /// Like [`Self::start`], on this address.
    pub fn start_at(program: &Path, address: SocketAddr) -> Result<Self> {
        let (group, home) = (ExitHook::kill_group()?, tempfile::tempdir()?);
        let log = home.path().join("log");
        let (mut server, output) = (Command::new(program), File::create(&log)?);
        server
            .args(["server", "-dev", "-dev-no-store-token"])
            .args([
                format!("-dev-listen-address={address}"),
                format!("-dev-root-token-id={ROOT_TOKEN}"),
            ])
            .env_clear()
            .env("HOME", home.path())
            .stdout(output.try_clone()?)
            .stderr(output);
        group.spawn_in_group(&mut server)?;

        let deadline = Instant::now() + process::TIMEOUT;
        loop {
            let text = fs::read_to_string(&log)?;
            if text.contains("Root Token:") {
                let key = text.lines().find_map(|line| line.strip_prefix("Unseal Key: "));
                let unseal_key = key.context("Vault printed no unseal key")?.to_owned();
                return Ok(Self {
                    address,
                    unseal_key,
                    _group: group,
                    _home: home,
                });
            }
            ensure!(Instant::now() < deadline, "Vault did not start: {text}");
            sleep(Duration::from_millis(200));
        }
    }

    /// The value for `VAULT_ADDR`.
    pub fn url(&self) -> String {
        format!("http://{}", self.address)
    }

    /// Sends a request as the administrator. `path` follows `/v1/`.
    pub fn request(&self, method: &str, path: &str, body: &Value) -> Result<Value> {
        let request = Request::new(method, &format!("/v1/{path}")).with("X-Vault-Token", ROOT_TOKEN);
        let reply = request.with_json(body).exchange(self.address, process::TIMEOUT)?;
        ensure!(
            reply.status < 300,
            "Vault answered {} to {path}: {}",
            reply.status,
            reply.text()
        );
        Ok(serde_json::from_slice(&reply.body).unwrap_or_default())
    }

    /// Writes to a path as the administrator.
    pub fn write(&self, path: &str, body: &Value) -> Result<()> {
        self.request("POST", path, body).map(drop)
    }

    /// Makes every request fail until [`Self::unseal`].
    pub fn seal(&self) -> Result<()> {
        self.write("sys/seal", &json!({}))
    }

    /// Ends [`Self::seal`].
    pub fn unseal(&self) -> Result<()> {
        self.write("sys/unseal", &json!({"key": self.unseal_key}))
    }

    /// Issues logins for `server` at `database/creds/terraform`. Every password consists of 24 of the letters `QZ`.
    pub fn issue_logins(&self, server: &Postgres, lease: Duration) -> Result<()> {
        let policy = "length = 24\nrule \"charset\" { charset = \"QZ\" }\n";
        self.write("sys/policies/password/marked", &json!({"policy": policy}))?;
        self.write("sys/mounts/database", &json!({"type": "database"}))?;

        let url = format!(
            "postgresql://{{{{username}}}}:{{{{password}}}}@127.0.0.1:{}/postgres?sslmode=disable",
            server.port
        );
        let config = json!({"plugin_name": "postgresql-database-plugin", "connection_url": url, "allowed_roles": "*",
            "username": "postgres", "password": PASSWORD, "password_policy": "marked"});
        self.write("database/config/main", &config)?;

        // The objects of a login need an owner that outlasts it.
        server.query("CREATE ROLE app_owner CREATEDB")?;
        let statements = [
            r#"CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}' VALID UNTIL '{{expiration}}' IN ROLE app_owner"#,
            r#"ALTER ROLE "{{name}}" SET ROLE app_owner"#,
        ];
        let role = json!({"db_name": "main", "creation_statements": statements, "default_ttl": lease.as_secs(), "max_ttl": lease.as_secs()});
        self.write("database/roles/terraform", &role)
    }
}

/// Whether a text contains a password of [`Vault::issue_logins`], or a token of Vault.
pub fn has_credential(text: &str) -> bool {
    let has_password = text
        .split(|letter| !matches!(letter, 'Q' | 'Z'))
        .any(|run| run.len() >= 24);
    has_password || text.contains("hvs.") || text.contains(ROOT_TOKEN)
}
