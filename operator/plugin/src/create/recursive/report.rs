//! The result of `create --recursive`, and its text for standard error.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::escape_line;
use ashlar_command::manifest::bullets;
use ashlar_value::Dialect;
use serde_json::Value as Json;

use super::groups::Group;
use crate::{
    create::{
        evidence::Decision,
        note::{Note, abridge},
    },
    output::table,
};

/// The generated Workspaces, and the directories that got none. All directories are relative to the root of the repository.
#[derive(Default)]
pub(super) struct Report {
    pub(super) rows: Vec<Row>,
    /// The notes about the repository, which apply to every Workspace.
    pub(super) notes: Vec<Note>,
    /// The reason for each directory that is not a root module.
    pub(super) skipped: BTreeMap<String, &'static str>,
    /// Directories, and the errors that prevented their Workspaces.
    pub(super) failures: Vec<(String, anyhow::Error)>,
    pub(super) groups: Vec<Group>,
}

pub(super) struct Row {
    pub(super) name: String,
    pub(super) directory: String,
    pub(super) environment: Option<String>,
    pub(super) dialect: Dialect,
    pub(super) variables: BTreeSet<String>,
    pub(super) workspace: Json,
    pub(super) decisions: Vec<Decision>,
    pub(super) notes: Vec<Note>,
}

impl Report {
    /// Formats the report. The commands and the failures come last, so that they do not scroll out of the terminal.
    pub(super) fn text(&self) -> String {
        let mut sections = Vec::new();
        if !self.skipped.is_empty() {
            let rows = self
                .skipped
                .iter()
                .map(|(path, reason)| vec![shown(path), (*reason).to_owned()]);
            sections.push(table(&["SKIPPED", "REASON"], rows));
        }

        if !self.rows.is_empty() {
            sections.push(format!(
                "The Workspaces only plan.{}\n",
                bullets(self.grouped_notes())
            ));
            sections.push(self.evidence());
            let rows = self.rows.iter().map(|row| {
                let needs =
                    Vec::from_iter(self.notes_of(row).filter_map(|note| note.summary.as_deref())).join("; ");
                let needs = escape_line(if needs.is_empty() { "<none>" } else { &needs });
                vec![row.name.clone(), shown(&row.directory), needs]
            });
            sections.push(table(&["WORKSPACE", "DIRECTORY", "NEEDS"], rows));
            sections.extend(self.commands());
        }

        if !self.failures.is_empty() {
            let rows = self.failures.iter().map(|(path, error)| {
                vec![
                    shown(path),
                    escape_line(&format!("{error:#}").replace("\n  - ", " ")),
                ]
            });
            sections.push(table(&["FAILED", "ERROR"], rows));
        }
        sections.join("\n").trim_end().to_owned()
    }

    fn notes_of<'a>(&'a self, row: &'a Row) -> impl Iterator<Item = &'a Note> {
        self.notes.iter().chain(&row.notes)
    }

    fn subject(&self, names: &[&str]) -> String {
        if names.len() == self.rows.len() {
            "All".to_owned()
        } else {
            abridge(names)
        }
    }

    /// Each distinct note, with the Workspaces that it is about.
    fn grouped_notes(&self) -> Vec<String> {
        let mut groups = BTreeMap::<&str, Vec<&str>>::new();
        for row in &self.rows {
            for note in self.notes_of(row) {
                groups.entry(&note.text).or_default().push(&row.name);
            }
        }

        let lines = groups
            .into_iter()
            .map(|(text, names)| escape_line(&format!("{}: {text}", self.subject(&names))));
        let mut lines: Vec<_> = lines.collect();
        lines.sort();
        lines
    }

    /// Each distinct reason for a choice. The comment in a manifest has those of its Workspace.
    fn evidence(&self) -> String {
        let mut groups = BTreeMap::<_, Vec<&str>>::new();
        for row in &self.rows {
            for Decision { choice, evidence, .. } in &row.decisions {
                groups.entry((choice, evidence)).or_default().push(&row.name);
            }
        }

        let rows = groups.into_iter().map(|((choice, evidence), names)| {
            let reason = escape_line(&evidence.reason);
            vec![
                choice.name().to_owned(),
                evidence.basis.name().to_owned(),
                reason,
                self.subject(&names),
            ]
        });
        table(&["CHOICE", "BASIS", "EVIDENCE", "FOR"], rows)
    }

    fn commands(&self) -> Vec<String> {
        if !self.groups.iter().any(Group::has_answers) {
            return Vec::new();
        }

        let mut sections = vec![
            "Each command below prints one group of Workspaces again. Check the options that it proposes, and set the shell \
             variables that it uses.\nA value can contain {environment}, {directory}, {parent} or {path}.\n"
                .to_owned(),
        ];
        for group in &self.groups {
            let rows = || group.rows.iter().map(|index| &self.rows[*index]);
            let answered = rows()
                .flat_map(|row| self.notes_of(row))
                .filter(|note| group.answers(note));
            let needs = Vec::from_iter(BTreeSet::from_iter(
                answered.filter_map(|note| note.summary.as_deref()),
            ));
            let needs = if needs.is_empty() {
                "no further option".to_owned()
            } else {
                abridge(&needs)
            };

            let names: Vec<_> = rows().map(|row| &*row.name).collect();
            let heading = escape_line(&format!("# {}: {needs}", self.subject(&names)));
            sections.push(format!("{heading}\n{}\n", escape_line(&group.command)));
        }
        sections
    }
}

fn shown(path: &str) -> String {
    escape_line(if path.is_empty() { "." } else { path })
}
