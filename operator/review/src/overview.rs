//! Prints the groups of a long plan on about one screen.
//!
//! Scripts search the full diff for its headings and its `Plan:` line, so the overview repeats neither.

use ashlar_api::{ChangeCause, escape_line};

use crate::{
    action::{Action, Section, cause_names},
    changes::ChangeList,
    group::{Group, clip},
    grouping::SHORT_LIST,
};

const MAX_UNUSUAL_LINES: usize = 5;
const MAX_LINE_BYTES: usize = 300;

impl ChangeList {
    /// The groups as escaped text. `None` for a plan that is short enough to read in full.
    pub fn overview(&self) -> Option<String> {
        if self.entries.len() <= SHORT_LIST {
            return None;
        }
        let mut lines = Vec::new();
        for groups in self
            .groups
            .chunk_by(|a, b| a.action.section() == b.action.section())
        {
            let section = groups[0].action.section();
            lines.push(format!("{} ({}):", section.title(), count(groups)));
            let (limit, mut rest) = (lines.len() + max_lines(section), groups);
            while let [group, others @ ..] = rest
                && (lines.len() < limit || others.is_empty())
            {
                lines.extend(self.row(group));
                rest = others;
            }
            if !rest.is_empty() {
                lines.push(format!(
                    "  … and {} more in {} groups; see the full diff",
                    count(rest),
                    rest.len()
                ));
            }
        }
        Some(
            lines
                .iter()
                .map(|line| escape_line(&clip(line, MAX_LINE_BYTES)) + "\n")
                .collect(),
        )
    }

    fn row(&self, group: &Group) -> Vec<String> {
        let entry = &self.entries[group.members[0]];
        let actions = Vec::from_iter(entry.actions().map(Action::label)).join(", ");
        let cause = entry.cause.filter(|cause| *cause != ChangeCause::Configuration);
        let notes = [
            group.is_outlier.then(|| "outlier".to_owned()),
            group.likeness(),
            cause.map(|cause| format!("cause: {}", cause_names(cause).1)),
        ];
        let notes = Vec::from_iter(notes.into_iter().flatten()).join("; ");
        let mut lines = vec![format!("  {actions:7}  {}", self.name(group))];
        if !notes.is_empty() {
            lines[0] += &format!(" ({notes})");
        }
        let mut add = |text: &str| lines.push(format!("           {text}"));
        if group.members.len() > 1 && (group.is_outlier || group.action.section().is_destructive()) {
            add(&format!(
                "at {} and {} more",
                entry.address,
                group.members.len() - 1
            ));
        }
        let detail = group.detail();
        if !detail.is_empty() {
            add(&detail);
        }
        let unusual = group.unusual.iter().filter(|text| !text.starts_with('#'));
        let mut changed = unusual.flat_map(|text| text.lines());
        changed
            .by_ref()
            .take(MAX_UNUSUAL_LINES)
            .for_each(|line| add(&format!("| {line}")));
        if changed.next().is_some() {
            add("| …");
        }
        lines
    }
}

/// No row starts after this many lines of a section, so that destructions leave space for the first of the other changes.
fn max_lines(section: Section) -> usize {
    match section {
        Section::Destructions => 12,
        Section::Changes => 24,
        Section::Drift => 6,
    }
}

fn count(groups: &[Group]) -> usize {
    groups.iter().map(|group| group.members.len()).sum()
}
