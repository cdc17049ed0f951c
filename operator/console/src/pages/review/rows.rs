//! The rows of a review. Each row shows a group or a single change. This module does no I/O.
//!
//! A *group* consists of the changes of one resource block that have the same actions and cause, and that change the
//! same attributes. An *outlier* is a group that differs from a much larger group of the same block. The page shows
//! outliers first.

use ashlar_review::{Action, ChangeList, Entry, Group, Section};

use crate::model::text::clip;

const MAX_NAME_CHARS: usize = 500;
const MAX_OUTLIER_LINES: usize = 4;
const MAX_OUTLIER_LINE_CHARS: usize = 200;

/// The members of one group that the filters select.
pub(super) struct Row<'a> {
    /// The group's position in the whole list.
    pub(super) position: usize,
    pub(super) group: &'a Group,
    /// Each entry with its position in the whole list. Never empty.
    pub(super) members: Vec<(usize, &'a Entry)>,
}

impl<'a> Row<'a> {
    /// The rows of all outliers. The filters do not apply to them.
    pub(super) fn outliers(list: &'a ChangeList) -> Vec<Self> {
        let mut rows = Vec::new();
        for (position, group) in list.groups.iter().enumerate() {
            if group.is_outlier {
                let members = group
                    .members
                    .iter()
                    .map(|member| (*member, &list.entries[*member]));
                rows.push(Self {
                    position,
                    group,
                    members: members.collect(),
                });
            }
        }
        rows
    }

    pub(super) fn is_group(&self) -> bool {
        self.members.len() > 1
    }

    pub(super) fn section(&self) -> Section {
        self.group.action.section()
    }

    /// The first member. Its cause and actions are those of every member.
    pub(super) fn first(&self) -> &'a Entry {
        self.members[0].1
    }

    /// The ID of the row's element, for links within the page.
    pub(super) fn anchor(&self) -> String {
        if self.is_group() {
            format!("group-{}", self.position)
        } else {
            format!("change-{}", self.members[0].0)
        }
    }

    pub(super) fn name(&self) -> String {
        let name = if self.is_group() {
            &self.group.block
        } else {
            &self.first().address
        };
        clip(name, MAX_NAME_CHARS)
    }

    /// The actions of the row's changes, such as `Update, Import`.
    pub(super) fn label(&self) -> String {
        let labels: Vec<_> = self.first().actions().map(Action::label).collect();
        labels.join(", ")
    }

    /// How many members the row has and how alike they are, such as `3 of 287 identical`. `None` for a single change.
    pub(super) fn likeness(&self) -> Option<String> {
        let likeness = self.group.likeness().filter(|_| self.is_group())?;
        Some(match self.members.len() {
            count if count < self.group.members.len() => format!("{count} of {likeness}"),
            _ => likeness,
        })
    }

    /// The first diff lines that set an outlier apart.
    pub(super) fn unusual(&self) -> String {
        let mut all = self.group.unusual.iter().flat_map(|text| text.lines());
        let first = all.by_ref().take(MAX_OUTLIER_LINES);
        let mut lines: Vec<_> = first.map(|line| clip(line, MAX_OUTLIER_LINE_CHARS)).collect();
        if all.next().is_some() {
            lines.push("…".to_owned());
        }
        lines.join("\n")
    }
}
