//! Reads how the Workspaces depend on each other, so that a report can name those that it does not cover.
//!
//! It follows a dependency into another namespace only where `spec.outputs.shareWith` allows the dependent to read it.
//!
//! A *report* is the comment and the commit statuses of a pull request. Its *omissions* are the Workspaces that the
//! merge may change without a preview, which `decide::coverage` derives from the links that are read here. A *link*
//! leads from a Workspace to one of its dependencies, which is also called an *upstream*.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::{PullRequest, PullRequestSpec, Workspace, WorkspaceKey};
use ashlar_controller_model::{
    previews::pull_request::{entry, verified},
    states::sharing::shares_with,
};
use ashlar_controller_reconciler::cluster::requests::custom;
use ashlar_githost::same_repository;
use ashlar_ownership::outline;

use super::{
    origin::{FluxLocations, Origin},
    workspaces::dependencies,
};
use crate::{
    preview::entry::retains_outputs,
    repository::model::{
        branch::Branch, memory::Memory, observation::RequestFacts, omissions::Links, request::TrackedRequest,
        target::Targets,
    },
    task::Task,
};

/// How many dependencies in other namespaces are read. Any further ones count as changed.
const MAX_UPSTREAMS: usize = 500;

/// A dependency in another namespace whose source is or may be this repository.
struct ForeignUpstream {
    branch: Branch,
    /// The Repository that previews it.
    repository: Option<String>,
}

/// Returns the links between Workspaces. For each pull request that needs its omissions, also adds to `facts` the
/// dependencies in other namespaces whose outputs the merge may change. `url` is the Repository's.
pub(super) async fn read(
    task: &Task,
    url: &str,
    targets: &Targets,
    memory: &Memory,
    facts: &mut BTreeMap<i64, RequestFacts>,
) -> Links {
    let due: Vec<&TrackedRequest> = memory
        .requests
        .values()
        .filter(|request| request.needs_omissions())
        .collect();
    if due.is_empty() {
        return Links::default();
    }

    let mut search = LinkSearch {
        task,
        url,
        links: Links::default(),
        upstreams: BTreeMap::new(),
        visited: BTreeSet::new(),
        flux: FluxLocations::new(),
        pending: Vec::new(),
    };
    search.add_own_namespace(targets);
    search.follow_links().await;

    for request in due {
        let changed = &mut facts.entry(request.number()).or_default().changed_upstreams;
        for (key, upstream) in &search.upstreams {
            let gets_merge = upstream
                .branch
                .may_be(&request.status.target_branch, targets.default_branch.as_deref());
            if gets_merge && !is_shown_unchanged(task, request, key, upstream).await {
                changed.insert(key.clone());
            }
        }
    }
    search.links
}

/// Walks from the Workspaces of the namespace to their direct and indirect dependencies.
struct LinkSearch<'a> {
    task: &'a Task,
    url: &'a str,
    links: Links,
    upstreams: BTreeMap<WorkspaceKey, ForeignUpstream>,
    /// The Workspaces of other namespaces that were found.
    visited: BTreeSet<WorkspaceKey>,
    flux: FluxLocations,
    /// The Workspaces whose links have yet to be followed, each with its dependencies.
    pending: Vec<(WorkspaceKey, BTreeSet<WorkspaceKey>)>,
}

/// Whether a Workspace exists and shares its outputs with a namespace.
enum Sharing {
    Shared(Box<Workspace>),
    NotShared,
    Unknown,
}

impl LinkSearch<'_> {
    fn add_own_namespace(&mut self, targets: &Targets) {
        let key = |name: &str| WorkspaceKey::new(name, None, &self.task.namespace);

        let mut writers = BTreeMap::<_, Vec<WorkspaceKey>>::new();
        for (name, relations) in &targets.all {
            for object in &relations.writes {
                writers.entry(object).or_default().push(key(name));
            }
        }

        for (name, relations) in &targets.all {
            let publishers = relations.reads.iter().filter_map(|object| writers.get(object));
            let published: BTreeSet<WorkspaceKey> = publishers.flatten().cloned().collect();

            self.pending
                .push((key(name), &relations.dependencies | &published));
            self.links.published.insert(key(name), published);
            self.links.declared.insert(key(name), relations.declared.clone());
        }
    }

    async fn follow_links(&mut self) {
        while let Some((reader, used)) = self.pending.pop() {
            for key in used {
                if key.namespace == self.task.namespace || self.visit_foreign(&key, &reader).await {
                    self.links.all.entry(reader.clone()).or_default().insert(key);
                }
            }
        }
    }

    /// Records the dependency `key`, which is in another namespace. Returns false if `reader` is
    /// certainly unable to use it.
    async fn visit_foreign(&mut self, key: &WorkspaceKey, reader: &WorkspaceKey) -> bool {
        let sharing = if self.visited.len() < MAX_UPSTREAMS {
            read_shared(self.task, key, &reader.namespace).await
        } else {
            Sharing::Unknown
        };

        match sharing {
            Sharing::NotShared => return false,
            Sharing::Unknown => {
                let upstream = ForeignUpstream {
                    branch: Branch::Unknown(String::new()),
                    repository: None,
                };
                self.upstreams.insert(key.clone(), upstream);
            }
            Sharing::Shared(workspace) => {
                if self.visited.insert(key.clone()) {
                    self.add_foreign(key, &workspace).await;
                }
            }
        }
        true
    }

    async fn add_foreign(&mut self, key: &WorkspaceKey, workspace: &Workspace) {
        let origin = Origin::of(&workspace.spec.source);
        if let Some(branch) = origin
            .branch_of(self.task, &key.namespace, self.url, &mut self.flux)
            .await
        {
            let settings = workspace.spec.pull_requests.as_ref();
            let repository = settings.map(|settings| settings.repository_ref.name.clone());
            self.upstreams
                .insert(key.clone(), ForeignUpstream { branch, repository });
        }
        self.pending.push((key.clone(), dependencies(workspace)));
    }
}

/// Reads a Workspace, if it shares its outputs with the namespace `reader`.
async fn read_shared(task: &Task, key: &WorkspaceKey, reader: &str) -> Sharing {
    let text = custom::get_text::<Workspace>(&task.context().cached_client, &key.namespace, &key.name).await;
    match text.map(|text| outline::salvage(&text?).ok()) {
        Ok(Some((found, _))) if key.namespace == reader || shares_with(&found, reader) => {
            Sharing::Shared(Box::new(found))
        }
        Ok(_) => Sharing::NotShared,
        // The operator does not watch that namespace.
        Err(kube::Error::Api(status)) if status.code == 403 => Sharing::NotShared,
        Err(_) => Sharing::Unknown,
    }
}

/// Whether the upstream's own preview of the same pull request shows that its outputs remain the same.
async fn is_shown_unchanged(
    task: &Task,
    request: &TrackedRequest,
    key: &WorkspaceKey,
    upstream: &ForeignUpstream,
) -> bool {
    let Some(repository) = upstream.repository.clone() else {
        return false;
    };
    let spec = PullRequestSpec {
        repository,
        number: request.number(),
    };

    let context = task.context();
    let Ok(Some(object)) =
        custom::get::<PullRequest>(&context.cached_client, &key.namespace, &spec.object_name()).await
    else {
        return false;
    };

    let own = &request.status;
    verified(&object, &context.pull_request_keys()).is_some_and(|theirs| {
        same_repository(&theirs.repository_url, &own.repository_url)
            && theirs.head_commit == own.head_commit
            && theirs.target_branch == own.target_branch
            && entry(theirs, &key.name).is_some_and(retains_outputs)
    })
}
