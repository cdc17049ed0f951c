//! Groups the drift of many Workspaces by resource type and attribute. Pure.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::{DriftStatus, Workspace, WorkspaceKey};
use ashlar_status::StatusView;

/// The resources of one type in which the same attribute has drifted.
#[non_exhaustive]
pub struct Group<'a> {
    /// The resource type.
    pub ty: &'a str,
    /// The attribute's path, `(deleted)` or `(renewal)`.
    pub attribute: &'a str,
    /// The number of resource instances.
    pub resources: usize,
    /// The Workspaces that have them.
    pub workspaces: BTreeSet<&'a WorkspaceKey>,
}

/// The drift that the Workspace has not corrected or recorded yet.
pub fn pending(workspace: &Workspace) -> Option<&DriftStatus> {
    StatusView::of(workspace).pending_drift()
}

/// Returns the groups, those with the most resources first. Also returns the number of drifted resources that are in no
/// group, because a status counts them but does not list them.
pub fn group<'a>(
    drifts: impl IntoIterator<Item = (&'a WorkspaceKey, &'a DriftStatus)>,
) -> (Vec<Group<'a>>, usize) {
    let mut groups = BTreeMap::new();
    let mut omitted = 0;
    for (key, drift) in drifts {
        omitted += usize::try_from(drift.count)
            .unwrap_or(0)
            .saturating_sub(drift.resources.len());

        for resource in &drift.resources {
            let attributes: Vec<&str> = if resource.renewal {
                vec!["(renewal)"]
            } else if resource.deleted {
                vec!["(deleted)"]
            } else {
                resource.attributes.iter().map(String::as_str).collect()
            };
            for attribute in attributes {
                let group = groups.entry((&resource.ty, attribute)).or_insert_with(|| Group {
                    ty: &resource.ty,
                    attribute,
                    resources: 0,
                    workspaces: BTreeSet::new(),
                });
                group.resources += 1;
                group.workspaces.insert(key);
            }
        }
    }

    let mut groups: Vec<_> = groups.into_values().collect();
    groups.sort_by_key(|group| std::cmp::Reverse(group.resources));
    (groups, omitted)
}
