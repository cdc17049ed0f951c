//! Keeps the summaries of many Workspaces or Runs current with a watch. Each user has separate watches, which use that
//! user's credentials.
//!
//! A *fleet* is the watched objects of one kind in one namespace, or in the whole cluster.

use std::{
    collections::BTreeMap,
    pin::pin,
    sync::Arc,
    time::{Duration, Instant},
};

use futures::StreamExt;
use kube::{
    Api, Client, Resource,
    runtime::watcher::{Error, Event, watcher},
};
use parking_lot::Mutex;
use tokio::sync::watch::{Receiver, Sender};

use super::{
    access::Access,
    row::{Row, Summarized},
    user::User,
    watch::{self, Changes},
};
use crate::problem::{Problem, Result};

/// A watch continues for this long after the last request that used it.
const IDLE_TIME: Duration = Duration::from_secs(120);
/// How long a web page waits for the complete list. It then shows the objects that have been listed so far.
const LIST_PATIENCE: Duration = Duration::from_millis(500);
const LIST_PAGE_SIZE: usize = 500;

type Summaries<T> = BTreeMap<<T as Row>::Key, Arc<T>>;
/// The current rows of a watch, or the error that ended it. It is `None` until the first page of the first list has arrived.
type Snapshot<T> = Option<Result<Listed<T>>>;
/// Identifies a watch.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Scope {
    user: Arc<User>,
    /// Empty for the whole cluster.
    namespace: String,
}

struct Listed<T: Row> {
    all: Summaries<T>,
    is_complete: bool,
}

/// The rows of a fleet.
pub(crate) struct Rows<T> {
    pub(crate) items: Vec<Arc<T>>,
    /// False while more are being listed. The API server needs more than a second to list thousands.
    pub(crate) is_complete: bool,
}

/// The running watches of one kind, with one for each user and namespace.
#[derive(Clone)]
pub(crate) struct Fleets<T: Row>(Arc<Mutex<BTreeMap<Scope, Entry<T>>>>);

struct Entry<T: Row> {
    snapshot: Sender<Snapshot<T>>,
    /// The user's latest credentials. Each request replaces them, so that the watch continues after a token expires.
    access: Arc<Mutex<Access>>,
    used_at: Instant,
}

/// A subscription to one watch. The watch is not idle while a subscription exists.
pub(crate) struct Fleet<T: Row>(Receiver<Snapshot<T>>);

impl<T: Row> Fleets<T> {
    pub(crate) fn new() -> Self {
        Self(Arc::default())
    }

    /// Subscribes to the user's watch of `namespace`, and starts that watch if necessary. An empty namespace stands for all.
    /// Returns `None` unless the user may list the objects now.
    pub(crate) async fn open(&self, access: &Access, namespace: &str) -> Result<Option<Fleet<T>>> {
        if !access.may("list", &T::Object::plural(&()), namespace, "").await? {
            return Ok(None);
        }

        let scope = Scope {
            user: access.user.clone(),
            namespace: namespace.to_owned(),
        };
        let mut entries = self.0.lock();
        let entry = entries.entry(scope.clone()).or_insert_with(|| {
            let snapshot = Sender::new(None);
            let access = Arc::new(Mutex::new(access.clone()));
            tokio::spawn(self.clone().follow(scope, access.clone(), snapshot.clone()));
            Entry {
                snapshot,
                access,
                used_at: Instant::now(),
            }
        });

        *entry.access.lock() = access.clone();
        entry.used_at = Instant::now();
        Ok(Some(Fleet(entry.snapshot.subscribe())))
    }

    /// Watches a scope's objects until the watch is idle or fails. The next browser request starts a new watch.
    async fn follow(self, scope: Scope, access: Arc<Mutex<Access>>, snapshot: Sender<Snapshot<T>>) {
        let client = Client::new(
            tower::service_fn(move |request| access.lock().clone().send(request)),
            &scope.namespace,
        );
        let api: Api<Summarized<T>> = if scope.namespace.is_empty() {
            Api::all(client)
        } else {
            Api::default_namespaced(client)
        };

        let mut events = pin!(watcher(api, T::select(watch::config())));
        let mut listed = BTreeMap::new();
        let mut checks = tokio::time::interval(IDLE_TIME / 4);

        loop {
            tokio::select! {
                Some(event) = events.next() => match event {
                    Ok(event) => apply(event, &mut listed, &snapshot),
                    Err(error) if watch::is_expired(&error) => {}
                    Err(error) => {
                        self.0.lock().remove(&scope);
                        snapshot.send_replace(Some(Err(problem(error))));
                        return;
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
        let is_idle = |entry: &Entry<T>| entry.snapshot.is_closed() && entry.used_at.elapsed() >= IDLE_TIME;
        entries.get(scope).is_some_and(is_idle) && entries.remove(scope).is_some()
    }
}

/// Updates the snapshot with an event. `listed` collects the objects of a list in progress.
fn apply<T: Row>(event: Event<Summarized<T>>, listed: &mut Summaries<T>, snapshot: &Sender<Snapshot<T>>) {
    let publish = |all, is_complete| drop(snapshot.send_replace(Some(Ok(Listed { all, is_complete }))));
    let (summary, exists) = match event {
        Event::Init => return listed.clear(),
        Event::InitApply(object) => {
            let count = listed.len();
            insert(listed, object.summary);
            // Publish each full page of the first list. During a relist, the previous complete list stays in place instead.
            let has_filled_page = listed.len() > count && listed.len().is_multiple_of(LIST_PAGE_SIZE);
            if has_filled_page && !is_final(&snapshot.borrow()) {
                publish(listed.clone(), false);
            }
            return;
        }
        Event::InitDone => return publish(std::mem::take(listed), true),
        Event::Apply(object) => (object.summary, true),
        Event::Delete(object) => (object.summary, false),
    };

    // Subscribers are woken only if a row has changed.
    snapshot.send_if_modified(|snapshot| match snapshot {
        Some(Ok(Listed { all, .. })) if exists => insert(all, summary.clone()) != Some(summary),
        Some(Ok(Listed { all, .. })) => all.remove(&summary.key()).is_some(),
        _ => false,
    });
}

/// Inserts a summary, and drops the last row if that exceeds the limit. Returns the summary that had the same key.
fn insert<T: Row>(all: &mut Summaries<T>, summary: Arc<T>) -> Option<Arc<T>> {
    let replaced = all.insert(summary.key(), summary);
    if all.len() > T::LIMIT {
        all.pop_last();
    }
    replaced
}

/// Whether the first list has ended, either completely or with an error.
fn is_final<T: Row>(snapshot: &Snapshot<T>) -> bool {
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

impl<T: Row> Fleet<T> {
    /// Waits briefly for the complete list, and otherwise returns the part that has arrived.
    pub(crate) async fn summaries(mut self) -> Result<Rows<T>> {
        drop(tokio::time::timeout(LIST_PATIENCE, self.0.wait_for(is_final)).await);
        let arrived = self.0.wait_for(Option::is_some).await;

        match &*arrived.map_err(anyhow::Error::new)? {
            Some(Ok(listed)) => Ok(Rows {
                items: listed.all.values().cloned().collect(),
                is_complete: listed.is_complete,
            }),
            Some(Err(problem)) => Err(problem.clone()),
            None => Ok(Rows {
                items: Vec::new(),
                is_complete: false,
            }),
        }
    }

    /// Returns a stream that yields an item immediately, and then whenever the rows change.
    pub(crate) fn changes(mut self) -> Changes {
        self.0.mark_changed();
        let changes = futures::stream::unfold(self.0, async |mut snapshot| {
            let is_open = snapshot.changed().await.is_ok();
            let is_healthy = is_open && !matches!(*snapshot.borrow(), Some(Err(_)));
            let change = if is_healthy { Ok(()) } else { Err(()) };
            Some((change, snapshot))
        });
        changes.boxed()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::model::{activity::RunSummary, summary::Summary};

    #[test]
    fn only_the_newest_runs_are_held() {
        let mut all = BTreeMap::new();
        for second in (0..).take(RunSummary::LIMIT + 5) {
            let time = jiff::Timestamp::from_second(second).unwrap();
            insert(
                &mut all,
                Arc::new(RunSummary {
                    time,
                    ..RunSummary::default()
                }),
            );
        }
        assert_eq!(all.len(), RunSummary::LIMIT);
        assert_eq!(all.pop_last().unwrap().1.time.as_second(), 5);
    }

    #[tokio::test]
    async fn a_slow_first_list_is_shown_in_part() {
        let (snapshot, mut listed) = (Sender::new(None), BTreeMap::new());
        let mut list = |count: usize, last: Option<Event<Summarized<Summary>>>| {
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
                    .map(|rows| (rows.items.len(), rows.is_complete))
                    .unwrap()
            }
        };
        assert_eq!(list(700, None).await, (500, false));
        assert_eq!(list(700, Some(Event::InitDone)).await, (700, true));
        assert_eq!(list(500, None).await, (700, true));
    }
}
