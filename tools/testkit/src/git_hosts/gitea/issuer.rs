//! Gitea as an OIDC issuer, over HTTPS.

use std::path::{Path, PathBuf};

use anyhow::{Result, ensure};
use serde_json::{Value, json};

use super::{PASSWORD, api_request, server::Server, text};
use crate::git_hosts::host::OWNER;
use crate::http::basic_authorization;

/// A confidential client of the issuer. Users are not asked for their consent.
#[derive(Clone)]
pub struct OidcClient {
    /// The client ID.
    pub id: String,
    /// The client secret.
    pub secret: String,
}

/// An issuer on loopback, which stops when it is dropped. A user's email address is `NAME@example.test`.
pub struct Issuer {
    /// The issuer's URL.
    pub url: String,
    /// One client for each redirect URI.
    pub clients: Vec<OidcClient>,
    _server: Server,
}

impl Issuer {
    /// The password of every user.
    pub const PASSWORD: &str = PASSWORD;

    /// Starts `program`, the tool `ASHLAR_GITEA`. An ID token is valid for `token_seconds`, and a refresh token works once.
    pub fn start(
        program: &Path,
        [certificate, key]: &[PathBuf; 2],
        users: &[&str],
        redirect_uris: &[String],
        token_seconds: u32,
    ) -> Result<Self> {
        let mut server = Server::start(program)?;
        server.create_administrator(OWNER, PASSWORD)?;
        let post = |path: &str, body: Value| -> Result<Value> {
            let request =
                api_request("POST", path, &body).with("Authorization", basic_authorization(OWNER, PASSWORD));
            let (status, body) = server.send(&request)?;
            ensure!(
                status == 201,
                "Gitea answered {path} with {status}: {}",
                String::from_utf8_lossy(&body)
            );
            Ok(serde_json::from_slice(&body)?)
        };
        for name in users {
            let email = format!("{name}@example.test");
            post(
                "/admin/users",
                json!({"username": name, "email": email, "password": PASSWORD, "must_change_password": false}),
            )?;
        }
        let register = |uri: &String| {
            let client = json!({"name": "console", "redirect_uris": [uri], "confidential_client": true, "skip_secondary_authorization": true});
            let client = post("/user/applications/oauth2", client)?;
            Ok(OidcClient {
                id: text(&client["client_id"])?.to_owned(),
                secret: text(&client["client_secret"])?.to_owned(),
            })
        };
        let clients = redirect_uris.iter().map(register).collect::<Result<_>>()?;
        let url = format!("https://{}", server.address);
        server.restart_with(&format!(
            "\n[server]\nPROTOCOL = https\nROOT_URL = {url}/\nCERT_FILE = {}\nKEY_FILE = {}\n\
             [oauth2]\nENABLED = true\nJWT_SIGNING_ALGORITHM = RS256\nINVALIDATE_REFRESH_TOKENS = true\n\
             ACCESS_TOKEN_EXPIRATION_TIME = {token_seconds}\n",
            certificate.display(),
            key.display()
        ))?;
        Ok(Self {
            url,
            clients,
            _server: server,
        })
    }
}
