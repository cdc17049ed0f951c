//! A task's view of the Workspaces in its namespace.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use ashlar_api::Workspace;
use ashlar_controller_reconciler::cluster::{custom, index::ObjectKey};
use kube::ResourceExt;
use tokio::time::Instant;

use crate::task::Task;

/// A watch that has to list again reports no deletions, so the view is rebuilt after this time.
const REBUILD_INTERVAL: Duration = Duration::from_secs(600);

/// Holds what `select` returns for each Workspace. After the first list, it reads only the Workspaces that change.
pub(crate) struct WorkspaceView<T> {
    select: Box<dyn Fn(Workspace) -> Option<T> + Send + Sync>,
    pub(crate) by_name: BTreeMap<String, T>,
    outdated: BTreeSet<String>,
    rebuild_at: Instant,
}

impl<T> WorkspaceView<T> {
    pub(crate) fn new(select: impl Fn(Workspace) -> Option<T> + Send + Sync + 'static) -> Self {
        Self {
            select: Box::new(select),
            by_name: BTreeMap::new(),
            outdated: BTreeSet::new(),
            rebuild_at: Instant::now(),
        }
    }

    /// Reads the Workspaces among `changed`. After an error, the next call reads the remaining ones.
    pub(crate) async fn refresh(&mut self, task: &Task, changed: &BTreeSet<ObjectKey>) -> kube::Result<()> {
        let (context, namespace) = (task.context(), &task.namespace);
        let workspaces = changed
            .iter()
            .filter(|key| key.kind == "Workspace" && !key.name.is_empty());
        self.outdated.extend(workspaces.map(|key| key.name.clone()));
        if Instant::now() >= self.rebuild_at {
            let select = &self.select;
            let named = |workspace: Workspace| Some((workspace.name_any(), select(workspace)?));
            let selector = task.services.label_selector.as_deref();
            let all = custom::scan(&context.client, namespace, selector, named).await?;
            self.by_name = all.into_iter().collect();
            self.outdated.clear();
            self.rebuild_at = Instant::now() + REBUILD_INTERVAL;
        }
        while let Some(name) = self.outdated.first().cloned() {
            let workspace = custom::get::<Workspace>(&context.cached_client, namespace, &name).await?;
            self.outdated.remove(&name);
            match workspace.and_then(&self.select) {
                Some(selected) => self.by_name.insert(name, selected),
                None => self.by_name.remove(&name),
            };
        }
        Ok(())
    }
}
