//! Finds the Workspaces that the report on each pull request does not cover.
//!
//! It follows a dependency into another namespace only where `spec.outputs.shareWith` allows the dependent to read it.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::{
    PreviewPhase, PullRequest, PullRequestSpec, PullRequestState, Workspace, WorkspaceKey, WorkspacePreview,
};
use ashlar_controller_model::{
    pull_request::{entry, verified},
    sharing::shares_with,
};
use ashlar_controller_reconciler::cluster::{custom, outline};
use ashlar_githost::same_repository;

use super::{
    basis::changed_outputs,
    caveat::Caveat,
    chain::Chain,
    omissions::{Links, Omissions, dependents},
    origin::{Branch, FluxLocations, Origin},
    store::{Store, Tracked},
    target::{Targets, dependencies},
};
use crate::task::Task;

/// Further dependencies in other namespaces are not read, and count as changed.
const MAX_UPSTREAMS: usize = 500;

/// A dependency in another namespace whose source is or may be this repository.
struct Upstream {
    branch: Branch,
    /// The Repository that previews it.
    repository: Option<String>,
}

pub(super) async fn update(task: &Task, url: &str, targets: &Targets, store: &mut Store) {
    // After a restart, the comment of a merged pull request would otherwise lose them.
    let is_due = |tracked: &Tracked| {
        tracked.is_open() || (tracked.status.state == PullRequestState::Merged && !tracked.has_omissions)
    };
    if !store.requests.values().any(is_due) {
        return;
    }
    let (links, upstreams) = read_links(task, url, targets).await;
    let default_branch = targets.default_branch.as_deref();
    for tracked in store.requests.values_mut().filter(|tracked| is_due(tracked)) {
        let mut changed = BTreeSet::new();
        for (key, upstream) in &upstreams {
            if upstream
                .branch
                .may_be(&tracked.status.target_branch, default_branch)
                && !is_shown_unchanged(task, tracked, key, upstream).await
            {
                changed.insert(key.clone());
            }
        }
        let omissions = find(&task.namespace, targets, &links, tracked, changed);
        tracked.progress.is_current &= omissions == tracked.omissions;
        (tracked.omissions, tracked.has_omissions) = (omissions, true);
    }
}

/// `changed` has the Workspaces of other namespaces whose outputs may change.
fn find(
    namespace: &str,
    targets: &Targets,
    links: &Links,
    tracked: &Tracked,
    mut changed: BTreeSet<WorkspaceKey>,
) -> Omissions {
    let (status, default_branch) = (&tracked.status, targets.default_branch.as_deref());
    let mut unpreviewed = BTreeSet::new();
    for (name, branch) in &targets.unpreviewed {
        if branch.may_be(&status.target_branch, default_branch) {
            unpreviewed.insert(name.clone());
            changed.insert(WorkspaceKey::new(name, None, namespace));
        }
    }
    // They get the merge once their reference moves.
    let pinned = targets
        .by_name
        .iter()
        .filter(|(_, target)| matches!(target.branch, Branch::None(_)));
    unpreviewed.extend(pinned.map(|(name, _)| name.clone()));
    let entries = status.workspaces.iter().filter(|entry| changes_outputs(entry));
    let chain = Chain::for_previews(targets, &status.target_branch);
    let over_limit = status
        .workspaces
        .iter()
        .filter(|entry| Caveat::OverLimit.applies_to(entry));
    let over_limit = BTreeSet::from_iter(over_limit.map(|entry| &entry.name));
    let (mut reached, mut suppliers) = (BTreeSet::new(), Vec::new());
    for entry in entries {
        let key = WorkspaceKey::new(&entry.name, None, namespace);
        if !chain.is_upstream(&entry.name) {
            changed.insert(key);
            continue;
        }
        reached.extend(links.unpreviewed_readers(&key, |reader| {
            !over_limit.contains(&reader.name)
                && chain.upstreams(&reader.name).any(|(name, _)| *name == entry.name)
        }));
        suppliers.push(key);
    }
    changed.extend(reached.iter().cloned());
    reached.extend(dependents(&links.all, &changed));
    changed.extend(suppliers);
    reached.retain(|key| key.namespace == namespace);
    changed.retain(|key| key.namespace == namespace);
    let producers = changed
        .union(&reached)
        .filter_map(|key| targets.all().get(&key.name));
    let shared = producers.flat_map(|seen| &seen.shared_with);
    let namespaces = BTreeSet::from_iter(shared.filter(|other| other.as_str() != namespace).cloned());
    let deleted = targets.terminating.iter();
    let deleted = deleted.filter(|(_, branch)| branch.may_be(&status.target_branch, default_branch));
    let terminating = Vec::from_iter(deleted.map(|(name, _)| name.clone()));
    let mut names = Vec::from_iter(reached.into_iter().map(|key| key.name));
    names.retain(|name| !unpreviewed.contains(name) && !terminating.contains(name));
    Omissions {
        dependents: names,
        exceeds_limit: !over_limit.is_empty(),
        terminating,
        unpreviewed: unpreviewed.into_iter().collect(),
        namespaces: namespaces.into_iter().collect(),
    }
}

async fn read_links(task: &Task, url: &str, targets: &Targets) -> (Links, BTreeMap<WorkspaceKey, Upstream>) {
    let (mut links, mut upstreams) = (Links::default(), BTreeMap::new());
    let mut pending: Vec<(WorkspaceKey, BTreeSet<WorkspaceKey>)> = Vec::new();
    let mut writers = BTreeMap::<_, Vec<&str>>::new();
    for (name, seen) in targets.all() {
        for object in &seen.writes {
            writers.entry(object).or_default().push(name);
        }
    }
    for (name, seen) in targets.all() {
        let key = |name: &str| WorkspaceKey::new(name, None, &task.namespace);
        let mut published = BTreeSet::new();
        for object in &seen.reads {
            published.extend(writers.get(object).into_iter().flatten().map(|name| key(name)));
        }
        pending.push((key(name), &seen.dependencies | &published));
        links.published.insert(key(name), published);
        links.declared.insert(key(name), seen.declared.clone());
    }
    let mut flux = FluxLocations::new();
    let mut visited = BTreeSet::<WorkspaceKey>::new();
    while let Some((reader, used)) = pending.pop() {
        for key in used {
            if key.namespace != task.namespace {
                let found = match visited.len() < MAX_UPSTREAMS {
                    true => read_shared(task, &key, &reader.namespace).await,
                    false => Shared::Unknown,
                };
                match found {
                    Shared::No => continue,
                    Shared::Unknown => {
                        let branch = Branch::Unknown(String::new());
                        upstreams.insert(
                            key.clone(),
                            Upstream {
                                branch,
                                repository: None,
                            },
                        );
                    }
                    Shared::Yes(workspace) => {
                        if visited.insert(key.clone()) {
                            let origin = Origin::of(&workspace.spec.source);
                            let settings = workspace.spec.pull_requests.as_ref();
                            let repository = settings.map(|settings| settings.repository_ref.name.clone());
                            if let Some(branch) = origin.branch_of(task, &key.namespace, url, &mut flux).await
                            {
                                upstreams.insert(key.clone(), Upstream { branch, repository });
                            }
                            pending.push((key.clone(), dependencies(&workspace)));
                        }
                    }
                }
            }
            links.all.entry(reader.clone()).or_default().insert(key);
        }
    }
    (links, upstreams)
}

/// Whether a Workspace exists and shares its outputs with a namespace.
enum Shared {
    Yes(Box<Workspace>),
    No,
    Unknown,
}

async fn read_shared(task: &Task, key: &WorkspaceKey, reader: &str) -> Shared {
    let text = custom::get_text::<Workspace>(&task.context().cached_client, &key.namespace, &key.name).await;
    match text.map(|text| outline::salvage(&text?).ok()) {
        Ok(Some((found, _))) if key.namespace == reader || shares_with(&found, reader) => {
            Shared::Yes(Box::new(found))
        }
        Ok(_) => Shared::No,
        // The operator does not watch that namespace.
        Err(kube::Error::Api(status)) if status.code == 403 => Shared::No,
        Err(_) => Shared::Unknown,
    }
}

/// Whether the upstream's own preview of the same pull request shows that its outputs remain the same.
async fn is_shown_unchanged(task: &Task, tracked: &Tracked, key: &WorkspaceKey, upstream: &Upstream) -> bool {
    let Some(repository) = upstream.repository.clone() else {
        return false;
    };
    let (context, own, number) = (task.context(), &tracked.status, tracked.object.spec.number);
    let name = PullRequestSpec { repository, number }.object_name();
    let Ok(Some(object)) = custom::get::<PullRequest>(&context.cached_client, &key.namespace, &name).await
    else {
        return false;
    };
    verified(&object, &context.pull_request_keys()).is_some_and(|status| {
        same_repository(&status.repository_url, &own.repository_url)
            && (&status.head_commit, &status.target_branch) == (&own.head_commit, &own.target_branch)
            && entry(status, &key.name).is_some_and(retains_outputs)
    })
}

/// Whether the preview shows that the merge may change outputs.
fn changes_outputs(entry: &WorkspacePreview) -> bool {
    Caveat::Deferred.applies_to(entry)
        || entry.plan.as_ref().is_some_and(|plan| plan.outputs > 0)
        || changed_outputs(entry).next().is_some()
}

/// Whether the preview shows that the merge changes no output.
fn retains_outputs(entry: &WorkspacePreview) -> bool {
    use PreviewPhase::{Denied, NoChanges, Planned, Unaffected};
    matches!(entry.phase, Unaffected | NoChanges | Planned | Denied)
        && !changes_outputs(entry)
        && !Caveat::Conflict.applies_to(entry)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::repository::{examples, verdict::judge};

    fn key(name: &str) -> WorkspaceKey {
        WorkspaceKey::new(name, None, "team")
    }

    /// The omissions if only the top of a diamond changes outputs.
    fn of_diamond(edit: impl Fn(&mut Targets, &mut Links, &mut [WorkspacePreview])) -> Omissions {
        let (mut targets, mut tracked) = (examples::targets(examples::DIAMOND), examples::tracked());
        let mut links = Links::default();
        for (name, target) in &targets.by_name {
            links.declared.insert(key(name), dependencies(&target.workspace));
        }
        links.all = links.declared.clone();
        links.all.entry(key("bottom")).or_default().insert(key("top"));
        let mut entries = examples::entries(&targets);
        entries[3].plan.get_or_insert_default().outputs = 1;
        edit(&mut targets, &mut links, &mut entries);
        tracked.status.workspaces = entries;
        find("team", &targets, &links, &tracked, BTreeSet::new())
    }

    #[test]
    fn a_dependent_is_covered_only_if_every_path_to_it_has_planned_outputs() {
        assert!(of_diamond(|_, _, _| {}).is_empty());
        let without_previews = of_diamond(|targets, _, _| drop(targets.by_name.remove("left")));
        assert_eq!(without_previews.dependents, ["bottom", "left"]);
        let with_secret =
            of_diamond(|_, links, _| drop(links.published.insert(key("bottom"), [key("top")].into())));
        assert_eq!(with_secret.dependents, ["bottom"]);
        let with_former =
            of_diamond(|_, links, _| drop(links.all.insert(key("former"), [key("top")].into())));
        assert_eq!(with_former.dependents, ["former"]);
        let limited = of_diamond(|_, _, entries| Caveat::OverLimit.add_to(&mut entries[2]));
        assert!(limited.exceeds_limit && limited.dependents == ["bottom", "right"]);
    }

    #[test]
    fn the_status_names_a_terminating_workspace_of_the_target_branch() {
        let mut targets = Targets::new(&examples::repository());
        for (name, branch) in [("old", "main"), ("other", "staging")] {
            targets
                .terminating
                .insert(name.to_owned(), Branch::Named(branch.to_owned()));
        }
        let omissions = find(
            "team",
            &targets,
            &Links::default(),
            &examples::tracked(),
            BTreeSet::new(),
        );
        assert_eq!(
            judge(&[], &omissions).1,
            "No previewed Workspace changes; not covered (old)"
        );
        assert!(!omissions.justify_comment());
    }
}
