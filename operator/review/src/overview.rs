//! Prints the groups of a long plan on about one screen.
//!
//! A *group* has the equal or similar changes of one resource block, and is printed as one *row* of a few lines. An
//! *outlier* is a small group whose block also has a much larger group. The rows are divided into *sections*:
//! destructions, other changes and drift.
//!
//! Scripts search the full diff for its headings and its `Plan:` line, so the overview repeats neither.

use ashlar_api::{ChangeCause, escape_line};

use crate::{
    action::{Action, Section, cause_names},
    changes::ChangeList,
    group::{Group, clip},
    grouping::SHORT_LIST,
};

/// The maximum number of diff lines that show how an outlier differs from the larger group.
const MAX_UNUSUAL_LINES: usize = 5;
const MAX_LINE_BYTES: usize = 300;

impl ChangeList {
    /// The groups as escaped text. `None` for a plan that is short enough to read in full.
    pub fn overview(&self) -> Option<String> {
        if self.entries.len() <= SHORT_LIST {
            return None;
        }

        let sections = self
            .groups
            .chunk_by(|a, b| a.action.section() == b.action.section());
        let lines = sections.flat_map(|groups| self.section_lines(groups));
        Some(
            lines
                .map(|line| escape_line(&clip(&line, MAX_LINE_BYTES)) + "\n")
                .collect(),
        )
    }

    /// The heading and the rows of one section. `groups` is not empty.
    fn section_lines(&self, groups: &[Group]) -> Vec<String> {
        let section = groups[0].action.section();
        let mut lines = vec![format!("{} ({}):", section.title(), count(groups))];

        // The groups after the limit are summarized in one line. If only one group is left, it is printed instead.
        let limit = lines.len() + max_lines(section);
        let mut rest = groups;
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
        lines
    }

    /// The actions, name and notes of a group.
    fn row_heading(&self, group: &Group) -> String {
        let entry = &self.entries[group.members[0]];
        let actions: Vec<&str> = entry.actions().map(Action::label).collect();
        let heading = format!("  {:7}  {}", actions.join(", "), self.name(group));

        let mut notes = Vec::new();
        if group.is_outlier {
            notes.push("outlier".to_owned());
        }
        notes.extend(group.likeness());
        if let Some(cause) = entry.cause
            && cause != ChangeCause::Configuration
        {
            let (_, label) = cause_names(cause);
            notes.push(format!("cause: {label}"));
        }

        if notes.is_empty() {
            heading
        } else {
            format!("{heading} ({})", notes.join("; "))
        }
    }

    fn row(&self, group: &Group) -> Vec<String> {
        let entry = &self.entries[group.members[0]];
        let mut lines = vec![self.row_heading(group)];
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

        // Show how an outlier's attributes differ. A text that starts with `#` is a heading of the diff, not an
        // attribute.
        let unusual = group.unusual.iter().filter(|text| !text.starts_with('#'));
        let mut changed = unusual.flat_map(|text| text.lines());
        for line in changed.by_ref().take(MAX_UNUSUAL_LINES) {
            add(&format!("| {line}"));
        }
        if changed.next().is_some() {
            add("| …");
        }
        lines
    }
}

/// The number of lines after which no further row of a section starts. The limits keep many destructions from pushing
/// the other changes off the screen.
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
