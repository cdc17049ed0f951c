//! Reads the facts about the Workspaces that a Notifier selects.
//!
//! The *facts* are the parts of a Workspace's status on which messages depend. For each Workspace, the Notifier's
//! status stores a *record* of the last report. A message is sent when the facts differ from the record.
//!
//! A read from the cache can return an older version of a Workspace than an earlier list did. The older facts would
//! look like a new change, so facts are only ever replaced by newer ones.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::Workspace;
use ashlar_controller_reconciler::cluster::watches::index::ObjectKey;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;
use kube::ResourceExt;

use super::facts::WorkspaceFacts;
use crate::{
    task::Task,
    workspaces::{Access, WorkspaceView},
};

pub(super) struct Selection {
    selector: LabelSelector,
    view: WorkspaceView<WorkspaceFacts>,
    /// The objects that have changed since the last refresh.
    changed: BTreeSet<ObjectKey>,
    /// The newest facts that were read about each Workspace, by name.
    newest: BTreeMap<String, WorkspaceFacts>,
    /// The records, as this task last read or wrote them in the Notifier's `status.workspaces`.
    records: Vec<String>,
}

impl Selection {
    pub(super) fn new(selector: LabelSelector) -> Self {
        Self {
            view: view(selector.clone()),
            selector,
            changed: BTreeSet::new(),
            newest: BTreeMap::new(),
            records: Vec::new(),
        }
    }

    /// The facts by name, as of the last successful refresh.
    pub(super) fn workspaces(&self) -> &BTreeMap<String, WorkspaceFacts> {
        &self.newest
    }

    pub(super) fn note_changes(&mut self, changed: BTreeSet<ObjectKey>) {
        self.changed.extend(changed);
    }

    pub(super) fn note_written(&mut self, records: &[String]) {
        if self.records != records {
            self.records = records.to_vec();
        }
    }

    /// Makes the facts at least as recent as `records`, which were just read.
    pub(super) async fn refresh(&mut self, task: &Task, records: &[String]) -> kube::Result<()> {
        // If the records are not those that this task knows, another replica wrote them. Its watch may be ahead of this
        // replica's, so all Workspaces are listed again.
        if self.records != records {
            *self = Self::new(self.selector.clone());
            self.records = records.to_vec();
        }

        let changed = std::mem::take(&mut self.changed);
        self.view.refresh(task, &changed).await?;

        let read = &self.view.by_name;
        self.newest.retain(|name, _| read.contains_key(name));
        for (name, facts) in read {
            // The cache can be older than the last list.
            if self.newest.get(name).is_none_or(|known| facts.supersedes(known)) {
                self.newest.insert(name.clone(), facts.clone());
            }
        }
        Ok(())
    }
}

fn view(selector: LabelSelector) -> WorkspaceView<WorkspaceFacts> {
    WorkspaceView::new(move |workspace: Workspace, access: Access| {
        // An invalid selector matches nothing. It should not occur, because the CRD's schema rejects it.
        let is_selected = access != Access::OtherShard
            && ashlar_policy::selects(&selector, workspace.labels()).unwrap_or(false);
        is_selected.then(|| WorkspaceFacts::of(&workspace))
    })
}
