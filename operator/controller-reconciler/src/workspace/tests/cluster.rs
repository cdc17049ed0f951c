//! The objects and policies of the namespace `team` that these tests add to the test kit's API server.

use std::io::Write;

use ashlar_api::Basis;
use ashlar_testkit::fake_api::{ApiServer, Failure};
use flate2::write::GzEncoder;
use k8s_openapi::ByteString;
use serde_json::{Value, json};

use super::Fixture;

/// The binding of the admission policy. The policy has no effect if the field `enforced` is false.
pub(super) const BINDING: &str = "validatingadmissionpolicybindings/identity";

/// A server with the namespace, and with the admission policy that verifies usernames.
pub(super) fn start() -> ApiServer {
    let api = ApiServer::new("team");
    api.put(
        "namespaces/team",
        json!({"metadata": {"labels": {"tier": "prod"}}}),
    );

    let metadata = json!({"creationTimestamp": "2020-01-01T00:00:00Z", "generation": 1});
    api.put(
        "validatingadmissionpolicies/identity",
        json!({"metadata": metadata}),
    );
    api.put(BINDING, json!({"metadata": metadata, "enforced": true}));

    api.intercept(|api, request| {
        // Only the operator's test of the admission policy is a dry run.
        if request.is_dry_run() && api.get(BINDING).unwrap()["enforced"] == true {
            return Err(Failure::new(
                403,
                "ValidatingAdmissionPolicy 'identity' denied request",
            ));
        }
        Ok(())
    });
    api
}

impl Fixture {
    /// Stores a state that the Workspace owns.
    pub(super) fn put_state(&self, path: &str, basis: &Basis, resources: usize) {
        let resources = Vec::from_iter((0..resources).map(|index| {
            json!({
                "mode": "managed", "type": "terraform_data", "name": format!("r{index}"),
                "provider": "provider[\"terraform.io/builtin/terraform\"]",
                "instances": [{"schema_version": 0, "attributes": {"id": "1"}}],
            })
        }));
        let state =
            json!({"version": 4, "lineage": basis.lineage, "serial": basis.serial, "resources": resources});

        let mut gzip = GzEncoder::new(Vec::new(), Default::default());
        gzip.write_all(state.to_string().as_bytes()).unwrap();
        let data = json!({"tfstate": ByteString(gzip.finish().unwrap())});

        let owner = json!({"name": "app", "uid": "uid"}).to_string();
        let annotations = json!({"ashlar.dev/workspace": owner, "ashlar.dev/begun-plan": basis.begun_plan});
        self.api.put(
            path,
            json!({"metadata": {"annotations": annotations}, "data": data}),
        );
    }

    /// Gives an object another name or namespace.
    pub(super) fn move_object(&self, from: &str, to: &str) {
        let mut object = self.api.get(from).unwrap();
        self.api.remove(from);

        let metadata = object["metadata"].as_object_mut().unwrap();
        for field in ["name", "namespace", "uid"] {
            metadata.remove(field);
        }
        self.api.put(to, object);
    }

    /// Prunes `status.plan.rules` from later writes, as an older CRD does.
    pub(super) fn drop_rule_results(&self) {
        self.api.intercept(|_, request| {
            if let Some(Value::Object(plan)) = request.body.pointer_mut("/status/plan") {
                plan.remove("rules");
            }
            Ok(())
        });
    }

    /// The reason of each event so far. A repetition counts, although it only updates the series of an earlier Event.
    pub(super) fn event_reasons(&self) -> Vec<String> {
        let events = self.api.history("events");
        Vec::from_iter(
            events
                .iter()
                .map(|event| event["reason"].as_str().unwrap().to_owned()),
        )
    }
}
