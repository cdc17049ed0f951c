//! The event stream of an open page. An event has no content: it tells the script to request the page again.

use std::{convert::Infallible, sync::Arc, time::Duration};

use ashlar_api::{PlanApproval, PullRequest, Run, WORKSPACE_LABEL, Workspace};
use axum::{
    Extension,
    extract::{Query, State},
    http::{HeaderMap, StatusCode},
    response::{
        IntoResponse, Response,
        sse::{Event, KeepAlive, Sse},
    },
};
use futures::{StreamExt, stream};
use jiff::Timestamp;
use kube::ResourceExt;
use serde::{Deserialize, Serialize};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::{
    scope,
    state::{Console, Shared, check_name},
};
use crate::{
    auth::Visitor,
    cluster::{
        access::Access,
        watch::{Changes, changes, config},
    },
    problem::{Problem, Result},
};

const MAX_STREAMS_PER_USER: usize = 32;
/// Changes within this time become one event.
const PAUSE: Duration = Duration::from_millis(500);
const MAX_CHANGES_PER_EVENT: usize = 1024;

/// The objects that a page shows. A topic is the query string in the URL of the page's event stream. If it names no
/// Workspace or Run, it covers all Workspaces of `namespace`, or of all namespaces if `namespace` is empty.
#[derive(Default, Deserialize, Serialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Topic {
    pub(super) namespace: String,
    pub(super) workspace: Option<String>,
    pub(super) run: Option<String>,
    /// Includes the namespace's PullRequests.
    pub(super) pull_requests: bool,
    /// Follows the Runs of the namespace instead of its Workspaces.
    pub(super) activity: bool,
}

impl Topic {
    pub(super) fn of_namespace(namespace: &str) -> Self {
        Self {
            namespace: namespace.to_owned(),
            ..Self::default()
        }
    }

    pub(super) fn of_workspace(namespace: &str, name: &str) -> Self {
        Self {
            workspace: Some(name.to_owned()),
            ..Self::of_namespace(namespace)
        }
    }

    /// Watches the named objects. A kind that the user may not watch is left out, and it is an error if none remains.
    async fn watch(&self, access: &Access) -> Result<Vec<Changes>> {
        let namespace = &self.namespace;
        check_name(namespace)?;
        for name in self.workspace.iter().chain(&self.run) {
            check_name(name)?;
        }

        let may_watch = async |resource| access.may("watch", resource, namespace, "").await;
        let named = |name: &str| config().fields(&format!("metadata.name={name}"));
        let mut watches = Vec::new();
        if let Some(name) = &self.workspace
            && may_watch("workspaces").await?
        {
            watches.push(changes::<Workspace>(access.api(namespace), named(name)));
            let object = access.api::<Workspace>(namespace).get_metadata_opt(name).await?;
            if let Some(uid) = object.and_then(|object| object.uid()) {
                let own = config().labels(&format!("{WORKSPACE_LABEL}={uid}"));
                if may_watch("runs").await? {
                    watches.push(changes::<Run>(access.api(namespace), own.clone()));
                }
                if may_watch("planapprovals").await? {
                    watches.push(changes::<PlanApproval>(access.api(namespace), own));
                }
            }
        }
        if let Some(name) = &self.run
            && may_watch("runs").await?
        {
            watches.push(changes::<Run>(access.api(namespace), named(name)));
        }
        if self.pull_requests && may_watch("pullrequests").await? {
            watches.push(changes::<PullRequest>(access.api(namespace), config()));
        }

        if watches.is_empty() {
            return Err(Problem::forbidden("You may not watch these objects."));
        }
        Ok(watches)
    }
}

/// Serves the event stream for a topic. The stream ends if a watch fails or the token expires. The browser then reconnects,
/// and is authorized again.
pub(super) async fn stream(
    State(console): Shared,
    Extension(visitor): Extension<Visitor>,
    Query(topic): Query<Topic>,
    headers: HeaderMap,
) -> Result<Response> {
    let permit = admit(&console, &visitor.access.user.name)?;
    let mut watches = open_watches(&console, &visitor.access, &topic, &headers).await?;
    // This stream never yields or ends. It keeps the response open even if there is nothing to watch.
    watches.push(stream::pending().boxed());

    let remaining = visitor
        .expires_at
        .map(|time| time.duration_since(Timestamp::now()));
    let expiry =
        tokio::time::sleep(remaining.map_or(Duration::MAX, |time| time.try_into().unwrap_or_default()));

    let batches = stream::select_all(watches)
        .take_while(|change| std::future::ready(change.is_ok()))
        .ready_chunks(MAX_CHANGES_PER_EVENT);
    let events = batches.then(move |_| {
        // The closure owns the permit, so it is released when the stream ends.
        let _held = &permit;
        async {
            tokio::time::sleep(PAUSE).await;
            Event::default().data("change")
        }
    });
    let events = stream::iter([Event::default().comment("")])
        .chain(events)
        .take_until(expiry)
        .map(Ok::<_, Infallible>);

    // The header turns off the buffering of NGINX.
    Ok((
        [("x-accel-buffering", "no")],
        Sse::new(events).keep_alive(KeepAlive::default()),
    )
        .into_response())
}

/// Opens the watches for a topic. A page about many Workspaces subscribes to the *fleets*, which are the shared watches
/// that already supply its rows. Any other page gets watches of its own.
async fn open_watches(
    console: &Console,
    access: &Access,
    topic: &Topic,
    headers: &HeaderMap,
) -> Result<Vec<Changes>> {
    if topic.workspace.is_some() || topic.run.is_some() || topic.pull_requests {
        return topic.watch(access).await;
    }

    let scope = scope::open(console, access, headers, &topic.namespace).await?;
    if topic.activity {
        let runs = scope::open_runs(console, access, scope.namespaces).await?;
        return Ok(runs.into_iter().flatten().map(|fleet| fleet.changes()).collect());
    }
    Ok(scope.fleets.into_iter().map(|fleet| fleet.changes()).collect())
}

/// Counts one more stream for the user, or fails at the limit.
fn admit(console: &Console, user: &str) -> Result<OwnedSemaphorePermit> {
    let mut streams = console.streams.lock();
    // Each permit holds a reference to its semaphore, so a count of 1 means that the user has no open stream.
    streams.retain(|_, semaphore| Arc::strong_count(semaphore) > 1);

    let semaphore = streams
        .entry(user.to_owned())
        .or_insert_with(|| Arc::new(Semaphore::new(MAX_STREAMS_PER_USER)));
    let permit = semaphore.clone().try_acquire_owned();
    permit.map_err(|_| {
        Problem::new(
            StatusCode::TOO_MANY_REQUESTS,
            "Too many pages are open",
            "Close some of them.",
        )
    })
}
