//! The Workspaces in one namespace, as the task of a Repository or a Notifier sees them.
//!
//! A *shard* is the set of objects that an operator's label selector matches.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use ashlar_api::Workspace;
use ashlar_clock::Instant;
use ashlar_controller_reconciler::cluster::{requests::custom, watches::index::ObjectKey};
use ashlar_ownership::outline;
use kube::{ResourceExt, api::ListParams};

use crate::task::Task;

/// How often the view lists all Workspaces again. A watch that restarts does not report the deletions that it has missed.
const REBUILD_INTERVAL: Duration = Duration::from_secs(600);
/// Replaces [`REBUILD_INTERVAL`] if the view includes other shards, because no watch reports their changes.
const SHARD_INTERVAL: Duration = Duration::from_secs(60);

/// Whether this operator can act on a Workspace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Access {
    Full,
    /// The Workspace could not be decoded completely, and has only the fields that could be.
    Undecodable,
    OtherShard,
}

/// Whether the label selector of this operator matches a Workspace.
#[derive(Clone, Copy)]
enum Shard {
    Own,
    Other,
}

impl Access {
    fn new(shard: Shard, is_decoded: bool) -> Self {
        match shard {
            Shard::Other => Self::OtherShard,
            Shard::Own if is_decoded => Self::Full,
            Shard::Own => Self::Undecodable,
        }
    }
}

type Select<T> = Box<dyn Fn(Workspace, Access) -> Option<T> + Send + Sync>;

/// Holds what `select` returns for each Workspace. After the first list, it reads only the Workspaces that change.
pub(crate) struct WorkspaceView<T> {
    select: Select<T>,
    lists_other_shards: bool,
    pub(crate) by_name: BTreeMap<String, T>,
    /// The names of the Workspaces that must be read again.
    outdated: BTreeSet<String>,
    /// The label sets that are known to match this operator's selector. If a Workspace has exactly such a set,
    /// `shard_of` needs no request.
    shard_labels: BTreeSet<BTreeMap<String, String>>,
    rebuild_at: Instant,
}

impl<T> WorkspaceView<T> {
    pub(crate) fn new(select: impl Fn(Workspace, Access) -> Option<T> + Send + Sync + 'static) -> Self {
        Self {
            select: Box::new(select),
            lists_other_shards: false,
            by_name: BTreeMap::new(),
            outdated: BTreeSet::new(),
            shard_labels: BTreeSet::new(),
            rebuild_at: Instant::now(),
        }
    }

    /// Makes the view also list the Workspaces of other shards, which `select` receives with [`Access::OtherShard`].
    pub(crate) fn with_other_shards(mut self) -> Self {
        self.lists_other_shards = true;
        self
    }

    /// Reads the Workspaces that `changed` names, or lists all Workspaces if a rebuild is due. After an error, the next
    /// call reads the Workspaces that remain outdated.
    pub(crate) async fn refresh(&mut self, task: &Task, changed: &BTreeSet<ObjectKey>) -> kube::Result<()> {
        let workspaces = changed
            .iter()
            .filter(|key| key.kind == "Workspace" && !key.name.is_empty());
        self.outdated.extend(workspaces.map(|key| key.name.clone()));
        if Instant::now() >= self.rebuild_at {
            self.rebuild(task).await?;
        }

        while let Some(name) = self.outdated.first().cloned() {
            let client = &task.context().cached_client;
            let text = custom::get_text::<Workspace>(client, &task.namespace, &name).await?;
            let mut selected = None;
            if let Some(Ok((workspace, is_decoded))) = text.as_deref().map(outline::salvage) {
                let access = Access::new(self.shard_of(task, &workspace).await?, is_decoded);
                selected = (self.select)(workspace, access);
            }

            self.outdated.remove(&name);
            match selected {
                Some(selected) => self.by_name.insert(name, selected),
                None => self.by_name.remove(&name),
            };
        }
        Ok(())
    }

    async fn rebuild(&mut self, task: &Task) -> kube::Result<()> {
        let selector = task.services.label_selector.clone();
        let mut all = BTreeMap::new();
        let mut interval = REBUILD_INTERVAL;
        if selector.is_some() && self.lists_other_shards {
            // First list every Workspace as if it were in another shard. The list with the selector, below, then
            // overwrites the entries of this operator's own Workspaces.
            all.extend(list(task, &self.select, None, Shard::Other).await?);
            interval = SHARD_INTERVAL;
        }
        all.extend(list(task, &self.select, selector, Shard::Own).await?);

        let selected = all
            .into_iter()
            .filter_map(|(name, selected)| Some((name, selected?)));
        self.by_name = selected.collect();
        self.outdated.clear();
        self.shard_labels.clear();
        self.rebuild_at = Instant::now() + interval;
        Ok(())
    }

    /// Determines whether a Workspace is in this operator's shard.
    ///
    /// A read by name ignores the label selector, so this lists the Workspace by name with the selector.
    async fn shard_of(&mut self, task: &Task, workspace: &Workspace) -> kube::Result<Shard> {
        let Some(selector) = &task.services.label_selector else {
            return Ok(Shard::Own);
        };
        if self.shard_labels.contains(workspace.labels()) {
            return Ok(Shard::Own);
        }

        let field = format!("metadata.name={}", workspace.name_any());
        let params = ListParams::default().labels(selector).fields(&field);
        let labels = |text: &str| {
            outline::salvage(text)
                .ok()
                .map(|(found, _)| found.labels().clone())
        };
        let client = &task.context().client;
        let found = custom::scan_text::<Workspace, _>(client, &task.namespace, params, labels).await?;

        let shard = if found.is_empty() {
            Shard::Other
        } else {
            Shard::Own
        };
        self.shard_labels.extend(found);
        Ok(shard)
    }
}

/// The name of each Workspace that `label_selector` matches, and what `select` returns for it as a member of `shard`.
async fn list<T>(
    task: &Task,
    select: &Select<T>,
    label_selector: Option<String>,
    shard: Shard,
) -> kube::Result<Vec<(String, Option<T>)>> {
    let params = ListParams {
        label_selector,
        ..ListParams::default()
    };
    let named = |text: &str| {
        let (workspace, is_decoded) = outline::salvage(text).ok()?;
        let access = Access::new(shard, is_decoded);
        Some((workspace.name_any(), select(workspace, access)))
    };
    custom::scan_text::<Workspace, _>(&task.context().client, &task.namespace, params, named).await
}
