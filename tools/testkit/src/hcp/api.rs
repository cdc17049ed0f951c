//! The routes of the stand-in, after HCP Terraform's API documentation.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::workspace::Workspace;
use crate::http::{Request, Response};

/// A token with all permissions.
pub const TOKEN: &str = "CANARY-team-token";
/// A token that can see workspaces, but not their state versions.
pub const OUTPUTS_TOKEN: &str = "CANARY-outputs-token";

const SIGNATURE: &str = "CANARY-signature";
const CONTENT_TYPE: &str = "application/vnd.api+json";

/// The workspaces and settings of the stand-in.
pub struct Service {
    workspaces: BTreeMap<String, Workspace>,
    port: u16,
    /// The URL that service discovery advertises.
    pub api_url: String,
    /// The URL below which the states are stored. It contains a signature.
    pub storage_url: String,
    /// Whether a download starts at the API, which redirects to the storage. Earlier versions name the storage directly.
    pub redirects_downloads: bool,
    /// The number of requests that were not GET requests.
    pub writes: usize,
    /// The number of requests that sent a token to the storage's host.
    pub leaks: usize,
    /// The number of further requests that exceed the rate limit.
    pub limited_requests: usize,
}

impl Service {
    pub(super) fn new(port: u16, workspaces: &[&str]) -> Self {
        let mut service = Self {
            workspaces: BTreeMap::new(),
            port,
            api_url: "/api/v2/".to_owned(),
            storage_url: format!("https://127.0.0.1:{port}/object/{SIGNATURE}"),
            redirects_downloads: true,
            writes: 0,
            leaks: 0,
            limited_requests: 0,
        };
        for name in workspaces {
            service.workspace(name);
        }
        service
    }

    /// Finds or creates a workspace.
    pub fn workspace(&mut self, name: &str) -> &mut Workspace {
        self.workspaces
            .entry(name.to_owned())
            .or_insert_with(|| Workspace {
                name: name.to_owned(),
                ..Workspace::default()
            })
    }

    pub(super) fn respond(&mut self, request: &Request) -> Response {
        if self.limited_requests > 0 {
            self.limited_requests -= 1;
            return error(429).with("X-RateLimit-Reset", "0.01");
        }

        let token = request.authorization("Bearer");
        let is_storage = request
            .header("host")
            .is_some_and(|host| host.starts_with("127."));
        self.writes += usize::from(request.method != "GET");
        self.leaks += usize::from(is_storage && token.is_some());
        let path = Vec::from_iter(request.path().split('/').skip(1));
        let response = match (request.method.as_str(), path.as_slice()) {
            ("GET", [".well-known", "terraform.json"]) => {
                let url = &self.api_url;
                Response::json(200, &json!({"tfe.v2": url, "tfe.v2.1": url, "state.v2": url}))
            }
            ("GET", ["api", "v2", "ping"]) => Response::new(204, CONTENT_TYPE, ""),
            ("GET", ["object", SIGNATURE, name]) => {
                Response::new(200, "text/plain", self.workspace(name).state.clone())
            }
            ("PUT", ["object", SIGNATURE, name, format]) => {
                if *format == "raw" {
                    self.workspace(name).state.clone_from(&request.body);
                }
                Response::new(200, "text/plain", "")
            }
            _ if !matches!(token, Some(TOKEN | OUTPUTS_TOKEN)) => error(401),
            ("GET", ["api", "v2", "organizations", "acme", path @ ..]) => self
                .organization(request, path, token == Some(TOKEN))
                .unwrap_or_else(|| error(404)),
            (method, ["api", "v2", kind, id, path @ ..]) if token == Some(TOKEN) => {
                self.by_id(method, kind, id, path).unwrap_or_else(|| error(404))
            }
            _ => error(404),
        };
        response
            .with("TFP-API-Version", "2.6")
            .with("TFP-AppName", "HCP Terraform")
    }

    fn organization(&self, request: &Request, path: &[&str], can_read_state: bool) -> Option<Response> {
        let data = match path {
            ["entitlement-set"] => {
                json!({"type": "entitlement-sets", "id": "org-acme", "attributes": {"operations": true, "state-storage": true}})
            }
            ["projects"] => {
                let name = request.parameter("filter[names]")?;
                json!([{"type": "projects", "id": format!("prj-{name}"), "attributes": {"name": name}}])
            }
            ["workspaces"] => {
                let matching = self
                    .workspaces
                    .values()
                    .filter(|workspace| workspace.matches(request));
                matching
                    .map(|workspace| workspace.resource(can_read_state))
                    .collect()
            }
            ["workspaces", name] => self.workspaces.get(*name)?.resource(can_read_state),
            _ => return None,
        };
        Some(document(200, &data))
    }

    /// The ID of a workspace and of its state version is a prefix and the workspace's name.
    fn by_id(&mut self, method: &str, kind: &str, id: &str, path: &[&str]) -> Option<Response> {
        let name = id.split_once('-')?.1;
        let version = self.state_version(name);
        let workspace = self.workspaces.get_mut(name)?;
        Some(match (method, kind, path) {
            ("GET", "workspaces", ["current-state-version"]) | ("GET", "state-versions", [])
                if !workspace.state.is_empty() =>
            {
                document(200, &version)
            }
            ("GET", "state-versions", ["hosted_state"]) => {
                Response::new(302, "text/plain", "").with("Location", format!("{}/{name}", self.storage_url))
            }
            ("GET", "workspaces", ["tag-bindings" | "effective-tag-bindings"]) => {
                // A tag without a value is a binding too.
                let bindings = [("stack", workspace.stack()), (workspace.stack(), "")].map(|(key, value)| {
json!({"type": path[0], "id": format!("tb-{key}"), "attributes": {"key": key, "value": value}})
});
                document(200, &json!(bindings))
            }
            ("POST", "workspaces", ["state-versions"]) if workspace.is_locked => document(201, &version),
            ("POST", "workspaces", ["actions", action]) if workspace.is_locked != (*action == "lock") => {
                workspace.is_locked = *action == "lock";
                document(200, &workspace.resource(true))
            }
            ("POST", "workspaces", ["state-versions"] | ["actions", _]) => error(409),
            _ => return None,
        })
    }

    fn state_version(&self, name: &str) -> Value {
        let object = format!("{}/{name}", self.storage_url);
        let redirect = format!(
            "https://localhost:{}/api/v2/state-versions/sv-{name}/hosted_state",
            self.port
        );
        let download = if self.redirects_downloads {
            &redirect
        } else {
            &object
        };
        json!({
            "type": "state-versions", "id": format!("sv-{name}"),
            "attributes": {
                "hosted-state-download-url": download,
                "hosted-state-upload-url": format!("{object}/raw"),
                "hosted-json-state-upload-url": format!("{object}/json"),
            },
        })
    }
}

fn document(status: u16, data: &Value) -> Response {
    let mut document = json!({"data": data});
    if data.is_array() {
        document["meta"]["pagination"] = json!({"current-page": 1, "next-page": null, "total-pages": 1});
    }
    Response::new(status, CONTENT_TYPE, document.to_string())
}

fn error(status: u16) -> Response {
    let errors = json!({"errors": [{"status": status.to_string(), "title": "CANARY-error"}]});
    Response::new(status, CONTENT_TYPE, errors.to_string())
}
