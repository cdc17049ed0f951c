//! The restapi provider, with Gitea. A rename updates an object in place, and a user's password cannot be read.

use std::net::SocketAddr;

use anyhow::{Context, Result};
use ashlar_e2e::tool;
use ashlar_testkit::{
    git_hosts::{GitHost as _, Gitea, OWNER, REPOSITORY},
    http,
    testbed::gateway::Gateway,
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::{Value, json};

use super::{PASSWORD, Production, Subject, run};

/// No trial reaches a higher revision.
const LAST_REVISION: u32 = 9;

struct RestApi {
    server: Gitea,
    port: u16,
    gateway: Gateway,
}

impl RestApi {
    fn accepts(&self, password: &str) -> Result<bool> {
        let login = format!("Basic {}", STANDARD.encode(format!("deployer:{password}")));
        Ok(http::send(self.port, "GET /api/v1/user", &[("Authorization", &login)], "")?.status == 200)
    }
}

impl Subject for RestApi {
    const PROVIDER: &str = "restapi";

    fn gateway(&self) -> &Gateway {
        &self.gateway
    }

    fn variables(&self) -> Result<Value> {
        let uri = format!("http://{}/api/v1", self.gateway.address());
        Ok(
            json!({"uri": uri, "token": self.server.user(OWNER)?.token, "repository": format!("{OWNER}/{REPOSITORY}")}),
        )
    }

    fn objects(&self) -> Result<Vec<String>> {
        let path = format!("/repos/{OWNER}/{REPOSITORY}/labels");
        let labels: Vec<Value> =
            serde_json::from_value(self.server.call(OWNER, "GET", &path, &Value::Null)?)?;
        let describe = |label: &Value| format!("label {} {}", label["name"], label["description"]);
        let mut objects = Vec::from_iter(labels.iter().map(describe));

        for password in (1..=LAST_REVISION).map(|revision| format!("{PASSWORD}{revision}")) {
            if self.accepts(&password)? {
                objects.push(format!("user {password}"));
            }
        }
        Ok(objects)
    }

    fn expected(name: &str, revision: u32) -> Vec<String> {
        vec![
            format!("label \"{name}\" \"revision-{revision}\""),
            format!("user {PASSWORD}{revision}"),
        ]
    }
}

#[test]
#[ignore = "needs the restapi provider"]
fn long_ready_matches_the_objects_in_gitea() -> Result<()> {
    let server = Gitea::start(&tool("ASHLAR_GITEA")?)?;
    let address: SocketAddr = server
        .origin()
        .strip_prefix("http://")
        .context("Gitea does not serve HTTP")?
        .parse()?;
    let subject = RestApi {
        gateway: Gateway::http(address)?,
        port: address.port(),
        server,
    };
    run(&Production::start(RestApi::PROVIDER)?, &subject)
}
