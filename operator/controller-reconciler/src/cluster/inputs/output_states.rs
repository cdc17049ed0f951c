//! Reads the states of dependencies for their outputs. The Workspaces that are previewed together share each read.

use std::sync::Arc;

use ashlar_api::Workspace;
use ashlar_controller_model::kubernetes::workspace_ref::WorkspaceRef;
use ashlar_diag::Diags;
use ashlar_store::{Recovered, kube::peek};
use kube::{Client, ResourceExt};

use crate::once_map::OnceMap;

/// Identifies a read: the version of the state's Workspace, and the ServiceAccount that reads the state.
#[derive(Clone, PartialEq)]
struct ReadKey {
    namespace: Option<String>,
    name: String,
    resource_version: Option<String>,
    account: Option<String>,
}

/// Reads each state once. Clones share their reads.
///
/// Use one instance only for the Workspaces of one namespace. A `ReadKey` has only the name of the ServiceAccount, so
/// accounts with the same name in different namespaces would share a read.
#[derive(Clone, Default)]
pub struct OutputStates(Arc<OnceMap<ReadKey, Result<Arc<Recovered>, Diags>>>);

impl OutputStates {
    /// Returns the state of `producer`, without its resources. `client` has the permissions of the ServiceAccount
    /// `account`, or those of the operator if `account` is `None`.
    pub(crate) async fn read(
        &self,
        client: &Client,
        account: Option<&str>,
        producer: &Workspace,
    ) -> Result<Arc<Recovered>, Diags> {
        let key = ReadKey {
            namespace: producer.namespace(),
            name: producer.name_any(),
            resource_version: producer.resource_version(),
            account: account.map(str::to_owned),
        };

        let read = async {
            let mut stored = peek(client, &WorkspaceRef::of(producer).slot()?).await?;
            stored.state.resources.clear();
            Ok::<_, Diags>(Arc::new(stored))
        };
        self.0.get(&key, Box::pin(read)).await
    }
}

#[cfg(test)]
mod tests {
    use std::{
        future::ready,
        sync::atomic::{AtomicBool, Ordering},
    };

    use axum::{Router, http::StatusCode};

    use super::*;

    #[tokio::test]
    async fn a_state_is_read_once_for_each_account_and_version() {
        let was_asked = Arc::new(AtomicBool::new(false));
        let flag = was_asked.clone();
        let not_found = move || {
            flag.store(true, Ordering::Relaxed);
            ready((
                StatusCode::NOT_FOUND,
                r#"{"status":"Failure","reason":"NotFound","code":404}"#,
            ))
        };
        let client = Client::new(Router::new().fallback(not_found), "team");
        let states = OutputStates::default();
        for (name, version, account, expected) in [
            ("network", "1", None, true),
            ("network", "1", None, false),
            ("network", "1", Some("app"), true),
            ("network", "1", Some("app"), false),
            ("network", "2", None, true),
            ("database", "2", None, true),
        ] {
            let spec = serde_json::from_str(r#"{"source": {}}"#).unwrap();
            let mut producer = Workspace::new(name, spec);
            producer.metadata.namespace = Some("team".to_owned());
            producer.metadata.resource_version = Some(version.to_owned());
            states.read(&client, account, &producer).await.unwrap();
            assert_eq!(
                was_asked.swap(false, Ordering::Relaxed),
                expected,
                "{name} {version} {account:?}"
            );
        }
    }
}
