//! The result of `create --recursive`, and its text for standard error.

use std::collections::BTreeMap;

use ashlar_api::escape_line;
use ashlar_command::manifest::bullets;
use serde_json::Value as Json;

use crate::{
    create::note::{Note, abridge},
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
}

pub(super) struct Row {
    pub(super) name: String,
    pub(super) directory: String,
    pub(super) workspace: Json,
    pub(super) notes: Vec<Note>,
}

impl Report {
    /// Formats the report. The table and the failures come last, so that they do not scroll out of the terminal.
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
            let rows = self.rows.iter().map(|row| {
                let needs = self
                    .notes
                    .iter()
                    .chain(&row.notes)
                    .filter_map(|note| note.summary.as_deref());
                let needs = needs.collect::<Vec<_>>().join("; ");
                let needs = escape_line(if needs.is_empty() { "<none>" } else { &needs });
                vec![row.name.clone(), shown(&row.directory), needs]
            });
            sections.push(table(&["WORKSPACE", "DIRECTORY", "NEEDS"], rows));
            sections.push(
                "To complete one Workspace, edit its manifest, or run in the repository's root: kubectl ashlar create \
                 DIRECTORY --name WORKSPACE, with the --var-file and --backend-config of its environment.\n"
                    .to_owned(),
            );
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

    /// Each distinct note, with the Workspaces that it is about.
    fn grouped_notes(&self) -> Vec<String> {
        let mut groups = BTreeMap::<&str, Vec<&str>>::new();
        for row in &self.rows {
            for note in self.notes.iter().chain(&row.notes) {
                groups.entry(&note.text).or_default().push(&row.name);
            }
        }

        let mut lines = Vec::new();
        for (text, names) in groups {
            let subject = if names.len() == self.rows.len() {
                "All".to_owned()
            } else {
                abridge(&names)
            };
            lines.push(escape_line(&format!("{subject}: {text}")));
        }
        lines.sort();
        lines
    }
}

fn shown(path: &str) -> String {
    escape_line(if path.is_empty() { "." } else { path })
}
