//! Prints the results of a submission, and derives its exit status.
//!
//! The results go to standard output as text, JSON, YAML or Markdown. Diagnostics, rules and obstacles go to standard error
//! in every format.

use std::{
    collections::BTreeMap,
    path::{Component, Path, PathBuf},
    process::ExitCode,
};

use ashlar_api::{
    PlanDiff, PreviewPhase, PullRequestStatus, Reason, RunDiagnostic, Workspace, WorkspacePreview,
    escape_line, escape_message,
};
use ashlar_client::{
    checks::{of_preview, read_output},
    diff,
};
use ashlar_report::{
    check_state::CheckState,
    comment::{self, CheckOutputs, Extract, Extracts, Report},
    omissions::Omissions,
};
use kube::{Client, ResourceExt};
use serde_json::{Value as Json, json};

use super::{
    changes::Changes,
    upload::{NAMED_FILES, Packed},
};
use crate::{
    printer::Printer,
    review::{
        checks, explain,
        plan::{Format, encode, print_rules_and_holds, review_text},
        pull_request::plan::read_diff,
    },
};

pub(super) struct WorkspaceResult {
    pub(super) entry: WorkspacePreview,
    pub(super) diagnostics: Vec<RunDiagnostic>,
}

/// Ordered by precedence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Verdict {
    NoChanges,
    Changes,
    Failed,
}

/// The results in one namespace, for the Markdown.
#[derive(Default)]
struct Section {
    status: PullRequestStatus,
    extracts: Extracts,
    check_outputs: CheckOutputs,
}

pub(super) struct Output<'a> {
    pub(super) printer: &'a Printer,
    format: Format,
    /// Whether the input is manifests, so that it can have several Workspaces.
    is_list: bool,
    /// The local directory of the root module, if files were uploaded.
    root: Option<PathBuf>,
    verdict: Verdict,
    documents: Vec<Json>,
    sections: BTreeMap<String, Section>,
}

impl WorkspaceResult {
    pub(super) fn of(entry: WorkspacePreview) -> Self {
        Self {
            entry,
            diagnostics: Vec::new(),
        }
    }
}

impl Verdict {
    fn of(entry: &WorkspacePreview) -> Self {
        match entry.phase {
            PreviewPhase::Failed | PreviewPhase::Denied => Self::Failed,
            // In a pull request, an approver decides whether the edits that cannot be previewed explain the failure.
            _ if entry.reason.as_deref() == Some(Reason::PlanFailed.as_str())
                && entry.unpreviewed_edits.is_none() =>
            {
                Self::Failed
            }
            _ if CheckState::of(entry) != CheckState::Decided => Self::Failed,
            PreviewPhase::NoChanges | PreviewPhase::Unaffected => Self::NoChanges,
            _ => Self::Changes,
        }
    }
}

impl<'a> Output<'a> {
    pub(super) fn new(format: Format, is_list: bool, printer: &'a Printer) -> Self {
        Self {
            printer,
            format,
            is_list,
            root: None,
            verdict: Verdict::NoChanges,
            documents: Vec::new(),
            sections: BTreeMap::new(),
        }
    }

    pub(super) fn note_upload(&mut self, packed: &Packed) {
        let (count, root) = (packed.file_count, packed.root.display());
        self.printer.note(&escape_line(&format!(
            "Uploading the root module in {root} (files: {count})."
        )));
        if !packed.ignored.is_empty() {
            let more = if packed.ignored.len() > NAMED_FILES {
                ", ..."
            } else {
                ""
            };
            let names = Vec::from_iter(packed.ignored.iter().take(NAMED_FILES).cloned()).join(", ");
            self.printer.note(&escape_line(&format!(
                "Omitted, because Git or .terraformignore ignores them: {names}{more}"
            )));
        }
        self.root = Some(packed.root.clone());
    }

    pub(super) fn begin_namespace(&mut self, namespace: &str, changes: &Changes) {
        self.sections.entry(namespace.to_owned()).or_default();
        if !changes.unchanged.is_empty() {
            let names = changes.unchanged.join(", ");
            self.printer.note(&escape_line(&format!(
                "Unchanged in namespace {namespace}: {names}"
            )));
        }
    }

    /// Call this while the request exists, because the diff is deleted with it.
    pub(super) async fn add(&mut self, client: &Client, workspace: &Workspace, result: WorkspaceResult) {
        let entry = &result.entry;
        self.verdict = self.verdict.max(Verdict::of(entry));
        if self.is_list {
            let title = format!(
                "=== Workspace {}/{} ===",
                client.default_namespace(),
                workspace.name_any()
            );
            match self.format {
                Format::Text => self.printer.result(&(title + "\n")),
                _ => self.printer.note(&title),
            }
        }

        let diff = self.read_diff(client, entry).await;
        if self.format == Format::Text {
            let text = diff.as_ref().map(|diff| review_text(workspace, diff));
            self.printer.result(&text.unwrap_or_else(|| summary(entry)));
        }
        self.print_context(client, workspace, &result).await;

        match self.format {
            Format::Text => {}
            Format::Markdown => self.add_to_section(client, result.entry, diff).await,
            Format::Json | Format::Yaml => {
                let document = document(client.default_namespace(), &result, diff.as_ref());
                self.documents.push(document);
            }
        }
    }

    pub(super) fn add_rejection(&mut self, message: &str) {
        self.verdict = Verdict::Failed;
        self.printer.error(&escape_message(&format!(
            "The API server would reject the manifest: {message}"
        )));
    }

    pub(super) fn finish(mut self, is_detailed: bool) -> anyhow::Result<ExitCode> {
        match self.format {
            Format::Text if self.verdict == Verdict::NoChanges && self.is_list => self
                .printer
                .result("The manifests change no resource or output.\n"),
            Format::Text => {}
            Format::Markdown => {
                for (namespace, section) in &self.sections {
                    self.printer.result(markdown(namespace, section).trim_start());
                }
            }
            format if self.is_list => {
                self.printer.result(&encode(
                    &json!({"workspaces": self.documents}).to_string(),
                    format,
                )?);
            }
            format => {
                let plan = self.documents.pop().map(|mut document| document["plan"].take());
                if let Some(plan) = plan.filter(|plan| !plan.is_null()) {
                    self.printer.result(&encode(&plan.to_string(), format)?);
                }
            }
        }

        Ok(match self.verdict {
            Verdict::Failed => ExitCode::FAILURE,
            Verdict::Changes if is_detailed => ExitCode::from(2),
            _ => ExitCode::SUCCESS,
        })
    }

    /// A missing diff is an error, but does not hide the other results.
    async fn read_diff(&mut self, client: &Client, entry: &WorkspacePreview) -> Option<PlanDiff> {
        if entry.phase == PreviewPhase::NoChanges {
            return Some(diff::empty("No changes."));
        }

        let diff = read_diff(client, entry, entry.plan.as_ref()?).await;
        diff.inspect_err(|error| {
            self.printer.error(&escape_message(&format!("{error:#}")));
            self.verdict = Verdict::Failed;
        })
        .ok()
    }

    async fn print_context(&self, client: &Client, workspace: &Workspace, result: &WorkspaceResult) {
        let (printer, entry) = (self.printer, &result.entry);
        printer.note("");
        for diagnostic in &result.diagnostics {
            printer.note(&describe(diagnostic, self.root.as_deref()));
        }
        let has_errors = result
            .diagnostics
            .iter()
            .any(|diagnostic| diagnostic.severity == "Error");
        if let Some(message) = entry.message.as_ref().filter(|_| !has_errors) {
            let label = match (entry.phase, &entry.reason) {
                (_, None) => "Note",
                (PreviewPhase::NotPreviewed, Some(_)) => "No plan was possible",
                _ => "Error",
            };
            printer.note(&escape_message(&format!("{label}: {message}")));
        }

        checks::print(client, &of_preview(entry), printer).await;
        let remark = |line: &str| match self.format {
            Format::Text => printer.result(&format!("{line}\n")),
            _ => printer.note(line),
        };
        for note in &entry.notes {
            remark(&format!("Note: {}", escape_message(note)));
        }
        if !entry.not_previewed().is_empty() {
            let edits = entry.not_previewed().join(", ");
            remark(&escape_line(&format!(
                "Not previewed: {edits}. These edits can change the plan."
            )));
        }

        if entry.plan.is_some() {
            print_rules_and_holds(&entry.rules, workspace, &entry.obstacles, printer);
            printer.note(match entry.obstacles.is_empty() {
                true => "This plan cannot be approved or applied. Once the change reaches the Workspace, nothing is expected to stop its own plan.",
                false => "This plan cannot be approved or applied. Once the change reaches the Workspace, its own plan is expected to have these obstacles:\n",
            });
            explain::print(&entry.obstacles, printer);
        }
    }

    async fn add_to_section(&mut self, client: &Client, entry: WorkspacePreview, diff: Option<PlanDiff>) {
        let section = self
            .sections
            .entry(client.default_namespace().to_owned())
            .or_default();
        if let Some(extract) = diff
            .filter(|_| entry.plan.is_some())
            .and_then(|diff| Extract::of(diff, true))
        {
            section.extracts.insert(entry.name.clone(), extract.into());
        }
        for check in of_preview(&entry) {
            if let Some(reference) = &check.output
                && let Ok(text) = read_output(client, reference, &check.digest).await
            {
                section.check_outputs.insert(reference.checksum.clone(), text);
            }
        }
        section.status.workspaces.push(entry);
    }
}

/// The result of an entry that has no diff.
fn summary(entry: &WorkspacePreview) -> String {
    let text = match entry.phase {
        PreviewPhase::Removed => "The Workspace is removed.",
        PreviewPhase::NotPreviewed => "The effect of the edits is unknown.",
        PreviewPhase::Failed => "The plan failed.",
        PreviewPhase::Planned | PreviewPhase::Denied => "The plan has changes, but no diff.",
        _ => "The Workspace was not planned yet.",
    };
    format!("{text}\n")
}

/// A diagnostic, with the local path of its file if `root` is the directory of the root module.
fn describe(diagnostic: &RunDiagnostic, root: Option<&Path>) -> String {
    let mut text = escape_message(&format!("{}: {}", diagnostic.severity, diagnostic.message));
    // A remote module has no local file.
    if let (Some(root), Some(file), Some(line)) = (root, &diagnostic.file, diagnostic.line)
        && root.join(file).is_file()
    {
        let path = simplify(&root.join(file));
        text += &format!("\n  --> {}:{line}", escape_line(&path.to_string_lossy()));
    }
    if let Some(excerpt) = &diagnostic.source {
        for (number, line) in (excerpt.first_line..).zip(&excerpt.lines) {
            text += &format!("\n  {number:>4} | {}", escape_line(line));
        }
    }
    text + "\n"
}

/// Removes `.`, and each `..` that follows an ordinary directory.
fn simplify(path: &Path) -> PathBuf {
    let mut simple = PathBuf::new();
    for part in path.components() {
        match part {
            Component::CurDir => {}
            Component::ParentDir if simple.file_name().is_some() && !simple.is_symlink() => {
                simple.pop();
            }
            _ => simple.push(part),
        }
    }
    simple
}

fn document(namespace: &str, result: &WorkspaceResult, diff: Option<&PlanDiff>) -> Json {
    let entry = &result.entry;
    let by_removal = entry
        .submission
        .as_ref()
        .and_then(|submission| submission.destroys);
    json!({
        "namespace": namespace,
        "name": entry.name,
        "new": entry.is_for_new_workspace(),
        "result": entry.phase,
        "reason": entry.reason,
        "message": entry.message,
        "summary": entry.plan.as_ref().map(|plan| &plan.summary),
        "destroys": entry.plan.as_ref().map(|plan| plan.destroys).or(by_removal).unwrap_or(0),
        "notPreviewed": entry.not_previewed(),
        "notes": entry.notes,
        "diagnostics": result.diagnostics,
        "rules": entry.rules,
        "obstacles": entry.obstacles,
        "plan": diff.and_then(|diff| serde_json::from_str::<Json>(&diff.json).ok()),
    })
}

fn markdown(namespace: &str, section: &Section) -> String {
    comment::render(&Report {
        marker: "",
        namespace,
        number: None,
        status: &section.status,
        is_detailed: true,
        extracts: &section.extracts,
        check_outputs: &section.check_outputs,
        forecasts: &BTreeMap::new(),
        omissions: &Omissions::default(),
        link: None,
    })
}
