//! What all requests share, and the names in a request's path.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_client::workspace::is_valid_name;
use axum::{
    extract::{FromRequestParts, Path},
    http::request::Parts,
};
use parking_lot::Mutex;
use serde::Deserialize;
use tokio::sync::Semaphore;

use crate::{
    cluster::{diffs::Diffs, fleet::Fleets},
    model::{activity::RunSummary, summary::Summary},
    problem::{Problem, Result},
};

pub(super) type Shared = axum::extract::State<Arc<Console>>;

pub(crate) struct Console {
    /// If not empty, lists include only these namespaces.
    pub(super) namespaces: Vec<String>,
    /// The namespace of the kubeconfig's context.
    pub(super) default_namespace: Option<String>,
    /// The watches of Workspaces that supply the rows of lists, with one watch for each user and namespace.
    pub(super) fleets: Fleets<Summary>,
    /// Like `fleets`, for Runs.
    pub(super) runs: Fleets<RunSummary>,
    pub(super) diffs: Diffs,
    /// The event streams that each user may still open.
    pub(super) streams: Mutex<BTreeMap<String, Arc<Semaphore>>>,
}

impl Console {
    pub(crate) fn new(namespaces: Vec<String>, default_namespace: Option<String>) -> Self {
        Self {
            namespaces,
            default_namespace,
            fleets: Fleets::new(),
            runs: Fleets::new(),
            diffs: Diffs::default(),
            streams: Mutex::default(),
        }
    }
}

/// Fails unless `name` is a valid object name. Names become part of the path of a request to the API server.
pub(super) fn check_name(name: &str) -> Result<()> {
    if is_valid_name(name) {
        return Ok(());
    }
    Err(Problem::invalid(format!(
        "\"{name:.100}\" is not a name. A name has lowercase letters, digits, '-' and '.'."
    )))
}

/// The validated parameters of a route.
#[derive(Deserialize)]
pub(super) struct Target {
    pub(super) namespace: String,
    pub(super) name: String,
    /// The digest of a plan, without its prefix `sha256:`. It is empty if the route has no digest.
    #[serde(default)]
    pub(super) digest: String,
}

impl<S: Send + Sync> FromRequestParts<S> for Target {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self> {
        let path = Path::<Self>::from_request_parts(parts, state).await;
        let Path(target) = path.map_err(|error| Problem::invalid(error.body_text()))?;
        check_name(&target.namespace)?;
        check_name(&target.name)?;
        Ok(target)
    }
}
