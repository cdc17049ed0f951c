//! An in-memory API server for the namespace `team`. Objects, including cluster-scoped ones, are addressed as `RESOURCE/NAME`.

use std::{
    collections::BTreeMap,
    io::Write,
    sync::{Arc, Mutex},
};

use ashlar_api::Basis;
use ashlar_controller_model::time::status_time;
use axum::{
    Router,
    http::{Method, StatusCode, Uri},
};
use flate2::write::GzEncoder;
use jiff::Timestamp;
use k8s_openapi::ByteString;
use kube::Client;
use serde_json::{Value, json};

pub(super) const BINDING: &str = "validatingadmissionpolicybindings/identity";

#[derive(Clone, Default)]
pub(super) struct ApiServer(Arc<Mutex<Store>>);

#[derive(Default)]
struct Store {
    objects: BTreeMap<String, Value>,
    failures: BTreeMap<String, StatusCode>,
    /// By path, the object to change during the next request, and the patch.
    concurrent: BTreeMap<String, (String, Value)>,
    event_reasons: Vec<String>,
    version: usize,
    drops_rule_results: bool,
    /// The object whose owner references cannot be changed.
    fixed_owners: Option<String>,
}

impl ApiServer {
    pub(super) fn client(&self) -> Client {
        let server = self.clone();
        let handler = move |method, uri, body| async move { server.respond(method, uri, body) };
        Client::new(Router::new().fallback(handler), "team")
    }

    fn respond(&self, method: Method, uri: Uri, body: String) -> (StatusCode, String) {
        let path = uri.path().split_once("/v1").unwrap().1.split_once('/').unwrap().1;
        let path = path.trim_start_matches("namespaces/team/");
        // Only the operator's test of the admission policy is a dry run.
        if uri.query().is_some_and(|query| query.contains("dryRun")) {
            let message = "ValidatingAdmissionPolicy 'identity' denied request";
            return match self.get(BINDING).unwrap()["enforced"] == true {
                true => (
                    StatusCode::FORBIDDEN,
                    json!({"status": "Failure", "code": 403, "message": message}).to_string(),
                ),
                false => (StatusCode::OK, body),
            };
        }
        let code = match self.handle(&method, path, serde_json::from_str(&body).unwrap_or_default()) {
            Ok(mut object) => {
                // A Secret without labels, such as that of `put_state`, matches no selector.
                let has_selector =
                    path == "secrets" && uri.query().is_some_and(|query| query.contains("labelSelector"));
                if let Some(Value::Array(items)) = object.get_mut("items").filter(|_| has_selector) {
                    items.retain(|item| item["metadata"]["labels"].is_object());
                }
                return (StatusCode::OK, object.to_string());
            }
            Err(code) => code,
        };
        let reason = code.canonical_reason().unwrap().replace(' ', "");
        (
            code,
            json!({"status": "Failure", "code": code.as_u16(), "reason": reason}).to_string(),
        )
    }

    fn handle(&self, method: &Method, path: &str, mut body: Value) -> Result<Value, StatusCode> {
        let concurrent = self.0.lock().unwrap().concurrent.remove(path);
        if let Some((key, patch)) = concurrent {
            self.patch(&key, &patch);
        }
        if let Some(code) = self.0.lock().unwrap().failures.get(path) {
            return Err(*code);
        }
        if path == "events" {
            let reason = body["reason"].as_str().unwrap().to_owned();
            self.0.lock().unwrap().event_reasons.push(reason);
            return Ok(body);
        }
        if !path.contains('/') && method == Method::POST {
            body["metadata"]["creationTimestamp"] = json!(status_time(Timestamp::now()));
            self.put(
                &format!("{path}/{}", body["metadata"]["name"].as_str().unwrap()),
                body.clone(),
            );
            return Ok(body);
        }
        if !path.contains('/') {
            return Ok(json!({"metadata": {}, "items": self.list(path)}));
        }
        let key = path.trim_end_matches("/status");
        let mut object = self.get(key).ok_or(StatusCode::NOT_FOUND)?;
        if method == Method::GET {
            return Ok(object);
        }
        if method == Method::DELETE {
            self.remove(key);
            return Ok(object);
        }
        let version = &body["metadata"]["resourceVersion"];
        if !version.is_null() && *version != object["metadata"]["resourceVersion"] {
            return Err(StatusCode::CONFLICT);
        }
        let has_fixed_owners = self.0.lock().unwrap().fixed_owners.as_deref() == Some(key);
        if has_fixed_owners && body["metadata"]["ownerReferences"] != object["metadata"]["ownerReferences"] {
            return Err(StatusCode::FORBIDDEN);
        }
        if method == Method::PUT && key == path {
            object = body;
        } else if method == Method::PUT {
            object["status"] = body["status"].clone();
            if self.0.lock().unwrap().drops_rule_results
                && let Some(Value::Object(plan)) = object.pointer_mut("/status/plan")
            {
                plan.remove("rules");
            }
        } else {
            merge(&mut object, &body);
        }
        self.put(key, object.clone());
        Ok(self.get(key).unwrap_or(object))
    }

    pub(super) fn get(&self, key: &str) -> Option<Value> {
        self.0.lock().unwrap().objects.get(key).cloned()
    }

    pub(super) fn list(&self, resource: &str) -> Vec<Value> {
        let store = self.0.lock().unwrap();
        let objects = store
            .objects
            .iter()
            .filter(|(key, _)| key.split('/').next() == Some(resource));
        objects.map(|(_, object)| object.clone()).collect()
    }

    pub(super) fn put(&self, key: &str, mut object: Value) {
        let mut store = self.0.lock().unwrap();
        store.version += 1;
        let metadata = &mut object["metadata"];
        metadata["resourceVersion"] = json!(store.version.to_string());
        if metadata["deletionTimestamp"].is_string() && metadata["finalizers"] == json!([]) {
            store.objects.remove(key);
        } else {
            store.objects.insert(key.to_owned(), object);
        }
    }

    pub(super) fn patch(&self, key: &str, patch: &Value) {
        let mut object = self.get(key).unwrap();
        merge(&mut object, patch);
        if patch["spec"].is_object() {
            object["metadata"]["generation"] = json!(self.writes());
        }
        self.put(key, object);
    }

    /// Like [`Self::patch`], during the next request for `path`.
    pub(super) fn patch_during(&self, path: &str, key: &str, patch: Value) {
        let mut store = self.0.lock().unwrap();
        store.concurrent.insert(path.to_owned(), (key.to_owned(), patch));
    }

    /// Stores a state that the Workspace owns.
    pub(super) fn put_state(&self, key: &str, basis: &Basis, resources: usize) {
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
        let owner = json!({"name": "app", "uid": "uid"}).to_string();
        let annotations = json!({"ashlar.dev/workspace": owner, "ashlar.dev/begun-plan": basis.begun_plan});
        let data = json!({"tfstate": ByteString(gzip.finish().unwrap())});
        self.put(
            key,
            json!({"metadata": {"annotations": annotations}, "data": data}),
        );
    }

    pub(super) fn remove(&self, key: &str) {
        self.0.lock().unwrap().objects.remove(key).unwrap();
    }

    /// Forbids every request for this path.
    pub(super) fn deny(&self, path: &str) {
        self.fail(path, StatusCode::FORBIDDEN);
    }

    pub(super) fn fail(&self, path: &str, code: StatusCode) {
        self.0.lock().unwrap().failures.insert(path.to_owned(), code);
    }

    /// Acts as `OwnerReferencesPermissionEnforcement` does for a client that may not delete this object.
    pub(super) fn deny_owner_changes(&self, key: &str) {
        self.0.lock().unwrap().fixed_owners = Some(key.to_owned());
    }

    /// Prunes `status.plan.rules`, as an older CRD does.
    pub(super) fn drop_rule_results(&self) {
        self.0.lock().unwrap().drops_rule_results = true;
    }

    pub(super) fn allow_all(&self) {
        self.0.lock().unwrap().failures.clear();
    }

    pub(super) fn writes(&self) -> usize {
        self.0.lock().unwrap().version
    }

    pub(super) fn event_reasons(&self) -> Vec<String> {
        self.0.lock().unwrap().event_reasons.clone()
    }
}

fn merge(target: &mut Value, patch: &Value) {
    match patch.as_object() {
        Some(members) => {
            for (key, value) in members {
                merge(&mut target[key], value);
                if value.is_null() {
                    target.as_object_mut().unwrap().remove(key);
                }
            }
        }
        None => *target = patch.clone(),
    }
}
