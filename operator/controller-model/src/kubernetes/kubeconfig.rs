//! Writes kubeconfig files for the operator's own cluster.

use base64::{Engine, prelude::BASE64_STANDARD};
use kube::Config;
use serde_json::{Value, json};

/// The `cluster` entry for the API server of `config`.
pub fn cluster_entry(config: &Config) -> Value {
    let pem = |der: &Vec<u8>| {
        format!(
            "-----BEGIN CERTIFICATE-----\n{}\n-----END CERTIFICATE-----\n",
            BASE64_STANDARD.encode(der)
        )
    };
    let authorities: String = config.root_cert.iter().flatten().map(pem).collect();

    json!({
        "server": config.cluster_url.to_string().trim_end_matches('/'),
        "certificate-authority-data": BASE64_STANDARD.encode(authorities),
        "tls-server-name": config.tls_server_name,
    })
}

/// A kubeconfig with one context, from its `cluster` and `user` entries.
pub fn kubeconfig(cluster: &Value, namespace: &str, user: &Value) -> String {
    let config = json!({
        "apiVersion": "v1", "kind": "Config", "current-context": "local",
        "clusters": [{"name": "local", "cluster": cluster}],
        "users": [{"name": "workspace", "user": user}],
        "contexts": [{"name": "local", "context": {"cluster": "local", "user": "workspace", "namespace": namespace}}],
    });
    config.to_string()
}
