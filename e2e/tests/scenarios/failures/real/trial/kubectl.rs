//! The kubectl provider, with an API server. It compares only a hash of each live object, and a rename replaces the object.

use anyhow::Result;
use ashlar_e2e::Namespace;
use ashlar_testkit::testbed::gateway::Gateway;
use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::{Value, json};

use super::{super::target_cluster, PASSWORD, Production, Subject, run};

struct Kubectl {
    target: Namespace,
    gateway: Gateway,
}

impl Subject for Kubectl {
    const PROVIDER: &str = "kubectl";

    fn gateway(&self) -> &Gateway {
        &self.gateway
    }

    fn variables(&self) -> Result<Value> {
        Ok(json!({"host": format!("http://{}", self.gateway.address()), "namespace": self.target.name}))
    }

    fn objects(&self) -> Result<Vec<String>> {
        let list = self.target.kubectl(&[
            "get",
            "configmaps,secrets",
            "--selector=trial",
            "--output=jsonpath={range .items[*]}{.kind} {.metadata.name} {.data.value}{'\\n'}{end}",
        ])?;
        Ok(list.lines().map(str::to_owned).collect())
    }

    fn expected(name: &str, revision: u32) -> Vec<String> {
        vec![
            format!("ConfigMap {name} revision-{revision}"),
            format!(
                "Secret {name} {}",
                STANDARD.encode(format!("{PASSWORD}{revision}"))
            ),
        ]
    }
}

#[test]
#[ignore = "needs the kubectl provider"]
fn long_ready_matches_the_manifests_in_a_cluster() -> Result<()> {
    let production = Production::start(Kubectl::PROVIDER)?;
    let subject = Kubectl {
        target: Namespace::without_release(&production.team.namespace.bench, "target")?,
        gateway: target_cluster()?,
    };
    run(&production, &subject)
}
