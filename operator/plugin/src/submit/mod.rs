//! `kubectl ashlar plan --source-dir` and `-f`: submits local files or manifests, which the operator plans.
//!
//! | Module | Purpose |
//! |---|---|
//! | `rendering`, `changes` | Reads the manifests, and finds the Workspaces that they add, change, rename or remove |
//! | `admission` | Asks whether the API server would accept them |
//! | `upload` | Selects and packs the local files |
//! | `requests` | Creates, follows and deletes the PlanRequests |
//! | `pull_request` | Reports to a pull request instead, and waits for its previews |
//! | `output` | Prints the results, and derives the exit status |

mod admission;
mod changes;
mod output;
mod pull_request;
mod rendering;
mod requests;
mod upload;

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
    process::ExitCode,
};

use anyhow::{Context, bail, ensure};
use ashlar_api::Workspace;
use ashlar_command::interrupts::next_signal;
use kube::{Client, api::ListParams};

use self::{
    changes::{Change, Changes, Comparison},
    output::{Output, WorkspaceResult},
    rendering::Rendering,
    requests::Requests,
};
use super::{
    cluster::{self, Scope},
    connection::ConnectionArgs,
    review::plan,
};
use crate::printer::Printer;

/// How many PlanRequests exist at a time. A namespace has a limit.
const CONCURRENT_REQUESTS: usize = 10;

/// All options of `plan`.
#[derive(clap::Args)]
pub(crate) struct PlanArgs {
    #[command(flatten)]
    pub(crate) review: plan::Args,
    #[command(flatten)]
    pub(crate) submission: Args,
}

#[derive(clap::Args)]
#[command(next_help_heading = "Options for uncommitted changes")]
#[command(group = clap::ArgGroup::new("submission").args(["source_dir", "filename"]).multiple(true))]
#[group(skip)]
pub(crate) struct Args {
    /// Plan the files in this directory instead of the Workspace's source. It is the root module, or the top of the source.
    #[arg(long, value_name = "DIRECTORY", conflicts_with = "pull_request")]
    source_dir: Option<PathBuf>,
    /// Plan the changed and new Workspaces in this file of manifests. `-` is standard input. Repeat for several.
    #[arg(short, long, value_name = "FILE")]
    filename: Vec<PathBuf>,
    /// The same manifests before the change, so that removed and renamed Workspaces are reported too. Repeat for several.
    #[arg(long, value_name = "FILE", requires = "filename")]
    base: Vec<PathBuf>,
    /// Head commit of the pull request from which the manifests were rendered. The result goes into that pull request's
    /// comment and commit status.
    #[arg(long, value_name = "SHA", requires_all = ["base", "pull_request"], conflicts_with = "name", value_parser = parse_commit)]
    commit: Option<String>,
    /// Confirm that either the manifests or their base have no Workspace.
    #[arg(long, requires = "base")]
    allow_empty: bool,
    /// Exit with 0 if nothing changes, 1 for an error or a denial, and 2 for changes or edits that cannot be previewed.
    /// On Windows, kubectl turns 2 into 1, so run `kubectl-ashlar` directly.
    #[arg(long, requires = "submission")]
    detailed_exitcode: bool,
}

impl Args {
    pub(crate) fn is_used(&self) -> bool {
        self.source_dir.is_some() || !self.filename.is_empty()
    }
}

fn parse_commit(text: &str) -> Result<String, &'static str> {
    let is_commit = matches!(text.len(), 40 | 64) && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    is_commit
        .then(|| text.to_ascii_lowercase())
        .ok_or("expected the full ID of a commit")
}

pub(crate) async fn run(
    connection: &ConnectionArgs,
    args: &PlanArgs,
    printer: &Printer,
) -> anyhow::Result<ExitCode> {
    let submission = &args.submission;
    ensure!(
        args.review.selection.pull_request.is_none() || submission.commit.is_some(),
        "To report manifests to a pull request, also pass --base and --commit."
    );
    let client = connection.client().await?;
    let comparison = read_manifests(args, client.default_namespace())?;

    let requests = Requests::new(args.review.timeout);
    let mut output = Output::new(args.review.output, comparison.is_some(), printer);
    let result = tokio::select! {
        result = submit((connection, client), args, comparison.as_ref(), &requests, &mut output) => result,
        true = next_signal() => {
            printer.note("Stopping the plan. Interrupt the command again to exit now.");
            clean_up(&requests, printer).await;
            bail!("The plan was cancelled.");
        }
    };

    // The requests of a pull request remain, because the operator keeps its previews up to date.
    if submission.commit.is_none() {
        clean_up(&requests, printer).await;
    }
    result?;
    output.finish(submission.detailed_exitcode)
}

/// Signals no longer end the process at this point, and the API server may be unreachable.
async fn clean_up(requests: &Requests, printer: &Printer) {
    tokio::select! {
        // This order listens for signals before the first request is sent.
        biased;
        true = next_signal() => printer.note("Warning: a PlanRequest may remain until it expires."),
        () = requests.delete_all(printer) => {}
    }
}

/// `None` without `-f`.
fn read_manifests(args: &PlanArgs, namespace: &str) -> anyhow::Result<Option<Comparison>> {
    let Args {
        filename,
        base,
        allow_empty,
        ..
    } = &args.submission;
    if filename.is_empty() {
        return Ok(None);
    }
    let from_stdin = filename.iter().chain(base).filter(|path| *path == Path::new("-"));
    ensure!(
        from_stdin.count() <= 1,
        "Standard input can be read only once. Save the base to a file."
    );

    if let Some(directory) = filename.iter().chain(base).find(|path| path.is_dir()) {
        bail!(
            "{0} is a directory. Name its files, or render it: kubectl kustomize {0} | kubectl ashlar plan -f -",
            directory.display()
        );
    }

    let head = Rendering::read(filename, namespace)?;
    head.ensure_valid()?;
    let base = (!base.is_empty())
        .then(|| Rendering::read(base, namespace))
        .transpose()?;
    let comparison = Comparison { head, base };
    comparison.ensure_workspaces(*allow_empty)?;
    Ok(Some(comparison))
}

async fn submit(
    (connection, client): (&ConnectionArgs, Client),
    args: &PlanArgs,
    comparison: Option<&Comparison>,
    requests: &Requests,
    output: &mut Output<'_>,
) -> anyhow::Result<()> {
    let mut clients = BTreeMap::from([(client.default_namespace().to_owned(), client.clone())]);
    for namespace in comparison.iter().flat_map(|comparison| comparison.namespaces()) {
        if !clients.contains_key(namespace) {
            clients.insert(namespace.to_owned(), connection.client_in(Some(namespace)).await?);
        }
    }

    let mut by_namespace = match comparison {
        Some(comparison) => find_changes(&clients, args, comparison).await?,
        None => {
            let workspace = cluster::workspace(&client, args.review.selection.single()?).await?;
            let changes = Changes {
                planned: vec![Change::of_files(workspace)],
                ..Changes::default()
            };
            [(client.default_namespace().to_owned(), changes)].into()
        }
    };
    if let Some(directory) = &args.submission.source_dir {
        add_upload(&mut by_namespace, directory, output)?;
    }

    for (namespace, changes) in by_namespace {
        let client = clients[&namespace].clone();
        output.begin_namespace(client.default_namespace(), &changes);
        if let (Some(number), Some(commit)) = (args.review.selection.pull_request, &args.submission.commit) {
            pull_request::report(&client, (number, commit), &changes, requests, output).await?;
            continue;
        }

        for chunk in changes.planned.chunks(CONCURRENT_REQUESTS) {
            let mut names = Vec::new();
            for change in chunk {
                names.push(requests.create(&client, Some(change), None).await?);
            }
            for (change, name) in chunk.iter().zip(names) {
                let status = requests.wait_for_result(&client, &name, output.printer).await?;
                let result = WorkspaceResult {
                    entry: status.preview.unwrap_or_default(),
                    diagnostics: status.diagnostics,
                };
                output.add(&client, change.subject(), result).await;
                if let Some(message) = admission::rejection(&client, change).await? {
                    output.add_rejection(&message);
                }
            }
            requests.delete_all(output.printer).await;
        }
        for (workspace, entry) in changes.removals() {
            output.add(&client, workspace, WorkspaceResult::of(entry)).await;
        }
    }
    Ok(())
}

/// The changes in each namespace.
async fn find_changes(
    clients: &BTreeMap<String, Client>,
    args: &PlanArgs,
    comparison: &Comparison,
) -> anyhow::Result<BTreeMap<String, Changes>> {
    let names = &args.review.selection.names;
    if let Some(name) = names.iter().find(|name| !comparison.has_workspace(name)) {
        bail!("The manifests have no Workspace {name:?}.");
    }

    let mut by_namespace = BTreeMap::new();
    for namespace in comparison.namespaces() {
        let client = &clients[namespace];
        let listed = cluster::list::<Workspace>(client, Scope::Namespace, &ListParams::default()).await?;
        let live = changes::decode_live(&listed, comparison, namespace)?;
        let same_config_maps = comparison.unchanged_config_maps(client).await;

        // Local files can change a Workspace whose manifest is unchanged.
        let includes_unchanged = args.submission.source_dir.is_some();
        let mut changes = comparison.changes(namespace, &live, &same_config_maps, includes_unchanged);
        changes.retain_named(names);
        by_namespace.insert(namespace.to_owned(), changes);
    }
    Ok(by_namespace)
}

fn add_upload(
    by_namespace: &mut BTreeMap<String, Changes>,
    directory: &Path,
    output: &mut Output<'_>,
) -> anyhow::Result<()> {
    let mut planned = Vec::from_iter(by_namespace.values_mut().flat_map(|changes| &mut changes.planned));
    let [change] = planned.as_mut_slice() else {
        bail!(
            "--source-dir needs exactly one Workspace, and the manifests have {}. Name one.",
            planned.len()
        );
    };

    let packed = upload::pack(directory, change.spec());
    let packed = packed.with_context(|| format!("Failed to upload {}", directory.display()))?;
    output.note_upload(&packed);
    change.upload = Some(packed.upload);
    Ok(())
}
