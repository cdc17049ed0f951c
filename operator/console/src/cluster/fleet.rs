//! Keeps the summaries of many Workspaces current with a watch. Each user has their own, with their own credentials.

use std::{
    collections::BTreeMap,
    pin::pin,
    sync::Arc,
    time::{Duration, Instant},
};

use ashlar_api::{Workspace, WorkspaceKey};
use futures::StreamExt;
use kube::{
    Api, Client, Resource,
    api::ObjectMeta,
    runtime::watcher::{Error, Event, watcher},
};
use parking_lot::Mutex;
use serde::{Deserialize, Deserializer, de::Error as _};
use serde_json::value::RawValue;
use tokio::sync::watch::{Receiver, Sender};

use super::{
    access::{Access, User},
    watch::{self, Changes},
};
use crate::{
    model::summary::Summary,
    problem::{Problem, Result},
};

/// A watch outlasts the last page that uses it by this long.
const IDLE_TIME: Duration = Duration::from_secs(120);
/// After this time, a page shows the Workspaces that have been listed so far.
const LIST_PATIENCE: Duration = Duration::from_millis(500);
const LIST_PAGE_SIZE: usize = 500;

type Summaries = BTreeMap<WorkspaceKey, Arc<Summary>>;
/// `None` until the first list, or the first page of it, has arrived.
type Snapshot = Option<Result<Listed>>;
/// A user, and a namespace that is empty for the whole cluster.
type Scope = (Arc<User>, String);

struct Listed {
    all: Summaries,
    is_complete: bool,
}

#[derive(Clone, Default)]
pub(crate) struct Fleets(Arc<Mutex<BTreeMap<Scope, Entry>>>);

struct Entry {
    snapshot: Sender<Snapshot>,
    /// The user's latest credentials, so that the watch outlasts a token.
    access: Arc<Mutex<Access>>,
    used_at: Instant,
}

/// The Workspaces of one scope.
pub(crate) struct Fleet(Receiver<Snapshot>);

impl Fleets {
    /// Returns `None` unless the user may list the Workspaces now. An empty namespace stands for all.
    pub(crate) async fn open(&self, access: &Access, namespace: &str) -> Result<Option<Fleet>> {
        if !access.may("list", "workspaces", namespace, "").await? {
            return Ok(None);
        }
        let scope = (access.user.clone(), namespace.to_owned());
        let mut entries = self.0.lock();
        let entry = entries.entry(scope.clone()).or_insert_with(|| {
            let (snapshot, access) = (Sender::new(None), Arc::new(Mutex::new(access.clone())));
            tokio::spawn(self.clone().follow(scope, access.clone(), snapshot.clone()));
            Entry {
                snapshot,
                access,
                used_at: Instant::now(),
            }
        });
        (*entry.access.lock(), entry.used_at) = (access.clone(), Instant::now());
        Ok(Some(Fleet(entry.snapshot.subscribe())))
    }

    /// Watches a scope's Workspaces until the watch is idle or fails. The next browser request starts a new watch.
    async fn follow(self, scope: Scope, access: Arc<Mutex<Access>>, snapshot: Sender<Snapshot>) {
        let client = Client::new(
            tower::service_fn(move |request| access.lock().clone().send(request)),
            &scope.1,
        );
        let api: Api<Summarized> = match scope.1.is_empty() {
            true => Api::all(client),
            false => Api::default_namespaced(client),
        };
        let (mut events, mut listed) = (pin!(watcher(api, watch::config())), Summaries::new());
        let mut checks = tokio::time::interval(IDLE_TIME / 4);
        loop {
            tokio::select! {
                Some(event) = events.next() => match event {
                    Ok(event) => apply(event, &mut listed, &snapshot),
                    Err(error) if watch::is_expired(&error) => {}
                    Err(error) => {
                        self.0.lock().remove(&scope);
                        return drop(snapshot.send_replace(Some(Err(problem(error)))));
                    }
                },
                _ = checks.tick() => if self.remove_if_idle(&scope) {
                    return;
                },
            }
        }
    }

    fn remove_if_idle(&self, scope: &Scope) -> bool {
        let mut entries = self.0.lock();
        let is_idle = |entry: &Entry| entry.snapshot.is_closed() && entry.used_at.elapsed() >= IDLE_TIME;
        entries.get(scope).is_some_and(is_idle) && entries.remove(scope).is_some()
    }
}

fn apply(event: Event<Summarized>, listed: &mut Summaries, snapshot: &Sender<Snapshot>) {
    let publish = |all, is_complete| drop(snapshot.send_replace(Some(Ok(Listed { all, is_complete }))));
    let (summary, exists) = match event {
        Event::Init => return listed.clear(),
        Event::InitApply(object) => {
            listed.insert(object.summary.key.clone(), object.summary);
            // During a relist, keep the previous complete list instead of publishing a partial one.
            if listed.len().is_multiple_of(LIST_PAGE_SIZE) && !is_final(&snapshot.borrow()) {
                publish(listed.clone(), false);
            }
            return;
        }
        Event::InitDone => return publish(std::mem::take(listed), true),
        Event::Apply(object) => (object.summary, true),
        Event::Delete(object) => (object.summary, false),
    };
    snapshot.send_if_modified(|snapshot| match snapshot {
        Some(Ok(Listed { all, .. })) if exists => {
            all.insert(summary.key.clone(), summary.clone()) != Some(summary)
        }
        Some(Ok(Listed { all, .. })) => all.remove(&summary.key).is_some(),
        _ => false,
    });
}

fn is_final(snapshot: &Snapshot) -> bool {
    match snapshot {
        Some(Ok(listed)) => listed.is_complete,
        Some(Err(_)) => true,
        None => false,
    }
}

fn problem(error: Error) -> Problem {
    match error {
        Error::InitialListFailed(error) | Error::WatchStartFailed(error) | Error::WatchFailed(error) => {
            error.into()
        }
        error => anyhow::Error::new(error).into(),
    }
}

impl Fleet {
    /// Also returns whether these are all. The API server needs more than a second to list thousands.
    pub(crate) async fn summaries(mut self) -> Result<(Vec<Arc<Summary>>, bool)> {
        drop(tokio::time::timeout(LIST_PATIENCE, self.0.wait_for(is_final)).await);
        let arrived = self.0.wait_for(Option::is_some).await;
        match &*arrived.map_err(anyhow::Error::new)? {
            Some(Ok(listed)) => Ok((listed.all.values().cloned().collect(), listed.is_complete)),
            Some(Err(problem)) => Err(problem.clone()),
            None => Ok((Vec::new(), false)),
        }
    }

    pub(crate) fn changes(mut self) -> Changes {
        self.0.mark_changed();
        let changes = futures::stream::unfold(self.0, async |mut snapshot| {
            let is_open = snapshot.changed().await.is_ok();
            let is_healthy = is_open && !matches!(*snapshot.borrow(), Some(Err(_)));
            Some((is_healthy.then_some(()).ok_or(()), snapshot))
        });
        changes.boxed()
    }
}

/// A Workspace that is reduced to its summary while it is decoded.
#[derive(Clone, Debug, Resource)]
#[resource(inherit = Workspace)]
struct Summarized {
    metadata: ObjectMeta,
    summary: Arc<Summary>,
}

/// A Workspace that cannot be decoded does not hide the others.
impl<'de> Deserialize<'de> for Summarized {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        #[derive(Deserialize)]
        struct Header {
            metadata: ObjectMeta,
        }
        let text = Box::<RawValue>::deserialize(deserializer)?;
        let (summary, metadata) = match serde_json::from_str::<Workspace>(text.get()) {
            Ok(workspace) => (Summary::of(&workspace), workspace.metadata),
            Err(_) => {
                let Header { metadata } = serde_json::from_str(text.get()).map_err(D::Error::custom)?;
                (Summary::undecodable(&metadata), metadata)
            }
        };
        let metadata = ObjectMeta {
            resource_version: metadata.resource_version,
            ..ObjectMeta::default()
        };
        Ok(Self {
            metadata,
            summary: Arc::new(summary),
        })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[tokio::test]
    async fn a_slow_first_list_is_shown_in_part() {
        let (snapshot, mut listed) = (Sender::new(None), Summaries::new());
        let mut list = |count: usize, last: Option<Event<Summarized>>| {
            let objects = (0..count).map(|index| {
                let text = json!({"metadata": {"name": format!("w{index}"), "namespace": "a"}}).to_string();
                Event::InitApply(serde_json::from_str(&text).unwrap())
            });
            for event in [Event::Init].into_iter().chain(objects).chain(last) {
                apply(event, &mut listed, &snapshot);
            }
            let fleet = Fleet(snapshot.subscribe());
            async {
                fleet
                    .summaries()
                    .await
                    .map(|(all, is_complete)| (all.len(), is_complete))
                    .unwrap()
            }
        };
        assert_eq!(list(700, None).await, (500, false));
        assert_eq!(list(700, Some(Event::InitDone)).await, (700, true));
        assert_eq!(list(500, None).await, (700, true));
    }
}
