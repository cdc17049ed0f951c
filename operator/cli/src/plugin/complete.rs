//! Shell completion, through kubectl's protocol for plugins or as a script.

use std::{ffi::OsString, fmt::Debug, time::Duration};

use ashlar_api::Workspace;
use clap::{Arg, Command, CommandFactory, FromArgMatches};
use k8s_openapi::api::core::v1::Namespace;
use kube::{Api, Resource, ResourceExt, api::ListParams};
use serde::de::DeserializeOwned;

use super::{args::Cli, connection::ConnectionArgs};
use crate::ui::Printer;

const LOOKUP_TIMEOUT: Duration = Duration::from_secs(5);
/// The last line of the output tells kubectl whether the shell may complete file names.
const FILES: &str = ":0\n";
const NO_FILES: &str = ":4\n";

pub(super) fn script(shell: clap_complete::Shell, printer: &Printer) {
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut Cli::command(), "kubectl-ashlar", &mut script);
    printer.result(&String::from_utf8_lossy(&script));
}

/// Prints the candidates for the last of `words`.
pub(super) async fn print_candidates(words: &[OsString], printer: &Printer) {
    let words: Vec<_> = words
        .iter()
        .map(|word| word.to_string_lossy().into_owned())
        .collect();
    let (partial, before) = words
        .split_last()
        .map_or(("", &[][..]), |(last, before)| (last, before));
    let mut root = Cli::command();
    root.build();
    let (command, option) = locate(&root, before);
    let positional = command.get_positionals().next();
    let candidates = match option.or(positional.filter(|_| !partial.starts_with('-'))) {
        Some(arg) if matches!(arg.get_id().as_str(), "name" | "namespace") => {
            let names = tokio::time::timeout(LOOKUP_TIMEOUT, lookup(before, arg.get_id() == "namespace"));
            names.await.ok().flatten().unwrap_or_default()
        }
        Some(arg)
            if matches!(
                arg.get_id().as_str(),
                "filenames" | "plan" | "kubeconfig" | "directory" | "var_file" | "backend_config"
            ) =>
        {
            return printer.result(FILES);
        }
        Some(arg) => arg
            .get_possible_values()
            .iter()
            .map(|value| value.get_name().to_owned())
            .collect(),
        None if partial.starts_with('-') => command
            .get_arguments()
            .filter_map(Arg::get_long)
            .map(|name| format!("--{name}"))
            .collect(),
        None => command
            .get_subcommands()
            .map(|child| child.get_name().to_owned())
            .collect(),
    };
    for candidate in candidates
        .iter()
        .filter(|candidate| candidate.starts_with(partial))
    {
        printer.result(&format!("{candidate}\n"));
    }
    printer.result(NO_FILES);
}

/// The innermost command that `words` name, and the option that is waiting for its value.
fn locate<'a>(mut command: &'a Command, words: &[String]) -> (&'a Command, Option<&'a Arg>) {
    let mut option: Option<&Arg> = None;
    for word in words {
        if option.take().is_some() {
            continue;
        }
        option = command
            .get_arguments()
            .filter(|arg| arg.get_action().takes_values())
            .find(|arg| {
                let spellings = [
                    arg.get_long().map(|name| format!("--{name}")),
                    arg.get_short().map(|letter| format!("-{letter}")),
                ];
                spellings.iter().flatten().any(|spelling| spelling == word)
            });
        command = command.find_subcommand(word).unwrap_or(command);
    }
    (command, option)
}

/// Lists the names of namespaces or Workspaces, using the connection options among `words`.
async fn lookup(words: &[String], namespaces: bool) -> Option<Vec<String>> {
    let arguments = ["kubectl-ashlar"]
        .into_iter()
        .chain(words.iter().map(String::as_str));
    let matches = Cli::command()
        .ignore_errors(true)
        .try_get_matches_from(arguments)
        .ok()?;
    let client = ConnectionArgs::from_arg_matches(&matches)
        .unwrap_or_default()
        .client()
        .await
        .ok()?;
    match namespaces {
        true => list_names(Api::<Namespace>::all(client)).await,
        false => list_names(Api::<Workspace>::default_namespaced(client)).await,
    }
}

async fn list_names<K: Resource + Clone + Debug + DeserializeOwned>(api: Api<K>) -> Option<Vec<String>> {
    let objects = api.list_metadata(&ListParams::default()).await.ok()?;
    Some(objects.iter().map(ResourceExt::name_any).collect())
}
