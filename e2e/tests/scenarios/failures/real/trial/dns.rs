//! The dns provider, with BIND. A rename replaces a record, and every attribute can be read.

use anyhow::Result;
use ashlar_testkit::{
    skip,
    testbed::{
        bind::{Bind, KEY, KEY_NAME, ZONE},
        gateway::Gateway,
    },
};
use serde_json::{Value, json};

use super::{Production, Subject, run};

struct Dns {
    server: Bind,
    gateway: Gateway,
}

impl Subject for Dns {
    const PROVIDER: &str = "dns";

    fn gateway(&self) -> &Gateway {
        &self.gateway
    }

    fn variables(&self) -> Result<Value> {
        Ok(json!({"port": self.gateway.address().port(), "zone": ZONE, "key_name": KEY_NAME, "key": KEY}))
    }

    fn objects(&self) -> Result<Vec<String>> {
        self.server.records()
    }

    fn expected(name: &str, revision: u32) -> Vec<String> {
        vec![
            format!("{name}.{ZONE} 60 IN A 127.0.1.{revision}"),
            format!("{name}.{ZONE} 60 IN TXT \"revision-{revision}\""),
        ]
    }
}

#[test]
#[ignore = "needs BIND and the dns provider"]
fn long_ready_matches_the_records_in_bind() -> Result<()> {
    let Some(server) = Bind::start()? else {
        skip::report("named and dig are not on PATH: run .ci/install-packages --platforms");
        return Ok(());
    };
    let gateway = Gateway::dns(server.address)?;
    run(&Production::start(Dns::PROVIDER)?, &Dns { server, gateway })
}
