//! Shell completion, through kubectl's protocol for plugins or as a script.

use std::{ffi::OsString, fmt::Debug, time::Duration};

use ashlar_api::Workspace;
use clap::{Arg, Command, CommandFactory, FromArgMatches};
use k8s_openapi::api::core::v1::Namespace;
use kube::{Api, Resource, ResourceExt, api::ListParams};
use serde::de::DeserializeOwned;

use super::{args::Cli, connection::ConnectionArgs};
use crate::printer::Printer;

const LOOKUP_TIMEOUT: Duration = Duration::from_secs(5);
/// The two possible last lines of the output, which tell kubectl whether the shell may complete file names.
const FILES: &str = ":0\n";
const NO_FILES: &str = ":4\n";
/// The IDs of the arguments whose values are paths.
const PATH_ARGUMENTS: [&str; 6] = [
    "filenames",
    "plan",
    "kubeconfig",
    "directory",
    "var_file",
    "backend_config",
];

/// The kinds of objects whose names are completed.
#[derive(Clone, Copy)]
enum NamedKind {
    Namespace,
    Workspace,
}

pub(crate) fn script(shell: clap_complete::Shell, printer: &Printer) {
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut Cli::command(), "kubectl-ashlar", &mut script);
    printer.result(&String::from_utf8_lossy(&script));
}

/// Prints the candidates for the last of `words`.
pub(crate) async fn print_candidates(words: &[OsString], printer: &Printer) {
    let words: Vec<_> = words
        .iter()
        .map(|word| word.to_string_lossy().into_owned())
        .collect();
    let (partial, before) = match words.split_last() {
        Some((last, before)) => (last.as_str(), before),
        None => ("", &[][..]),
    };

    let mut root = Cli::command();
    root.build();
    let (command, option) = locate(&root, before);
    let is_flag = partial.starts_with('-');
    let positional = if is_flag {
        None
    } else {
        command.get_positionals().next()
    };

    let candidates = match option.or(positional) {
        Some(argument) if PATH_ARGUMENTS.contains(&argument.get_id().as_str()) => {
            return printer.result(FILES);
        }
        Some(argument) => values_of(argument, before).await,
        None if is_flag => command
            .get_arguments()
            .filter_map(Arg::get_long)
            .map(|name| format!("--{name}"))
            .collect(),
        None => command
            .get_subcommands()
            .map(|child| child.get_name().to_owned())
            .collect(),
    };

    for candidate in candidates {
        if candidate.starts_with(partial) {
            printer.result(&format!("{candidate}\n"));
        }
    }
    printer.result(NO_FILES);
}

/// The values that an argument accepts. Names come from the cluster, and are omitted if it does not answer in time.
async fn values_of(argument: &Arg, words: &[String]) -> Vec<String> {
    let kind = match argument.get_id().as_str() {
        "name" => NamedKind::Workspace,
        "namespace" => NamedKind::Namespace,
        _ => {
            let values = argument.get_possible_values();
            return values.iter().map(|value| value.get_name().to_owned()).collect();
        }
    };

    let names = tokio::time::timeout(LOOKUP_TIMEOUT, lookup(words, kind)).await;
    names.ok().flatten().unwrap_or_default()
}

/// The innermost command that `words` name, and the option that is waiting for its value.
fn locate<'a>(mut command: &'a Command, words: &[String]) -> (&'a Command, Option<&'a Arg>) {
    let mut option: Option<&Arg> = None;
    for word in words {
        // This word is the value of the previous option.
        if option.take().is_some() {
            continue;
        }

        option = command
            .get_arguments()
            .find(|argument| argument.get_action().takes_values() && is_spelled(argument, word));
        command = command.find_subcommand(word).unwrap_or(command);
    }
    (command, option)
}

/// Whether `word` is the argument's long or short option.
fn is_spelled(argument: &Arg, word: &str) -> bool {
    argument
        .get_long()
        .is_some_and(|name| word == format!("--{name}"))
        || argument
            .get_short()
            .is_some_and(|letter| word == format!("-{letter}"))
}

/// Lists the names of namespaces or Workspaces, using the connection options among `words`.
async fn lookup(words: &[String], kind: NamedKind) -> Option<Vec<String>> {
    let arguments = ["kubectl-ashlar"]
        .into_iter()
        .chain(words.iter().map(String::as_str));
    let matches = Cli::command()
        .ignore_errors(true)
        .try_get_matches_from(arguments)
        .ok()?;
    let connection = ConnectionArgs::from_arg_matches(&matches).unwrap_or_default();
    let client = connection.client().await.ok()?;

    match kind {
        NamedKind::Namespace => list_names(Api::<Namespace>::all(client)).await,
        NamedKind::Workspace => list_names(Api::<Workspace>::default_namespaced(client)).await,
    }
}

async fn list_names<K: Resource + Clone + Debug + DeserializeOwned>(api: Api<K>) -> Option<Vec<String>> {
    let objects = api.list_metadata(&ListParams::default()).await.ok()?;
    Some(objects.iter().map(ResourceExt::name_any).collect())
}
