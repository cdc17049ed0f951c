//! `kubectl ashlar`. It must work on Linux, macOS and Windows, and must not depend on the engine or the controller.
//!
//! Only `state list`, `state adopt`, `create --env-from` and `output --show-sensitive` read Secrets.
//! Every request has the user's own permissions.
//!
//! | Modules | Purpose |
//! |---|---|
//! | `args`, `connection`, `complete` | The command line and its completion |
//! | `inspect` | `get`, `runs`, `logs`, `output`, `drift` and `graph` |
//! | `review` | `plan`, `explain`, `approve`, `reject` and `dismiss` |
//! | `submit` | `plan` with local files or manifests |
//! | `lifecycle` | `reconcile`, `suspend`, `resume` and `handover` |
//! | `operation` | The commands that create an Operation, such as `import` and `state mv` |
//! | `state` | `state list`, `state find`, `state adopt`, `cutover` and `recover` |
//! | `create`, `migrate`, `onboard` | The commands that print manifests |
//! | `policy`, `ui` | `policy test`, and the local web console |
//! | `cluster`, `newer_fields`, `run_records`, `names`, `output`, `generated`, `paths`, `printer` | The requests and the formatting that commands share |

mod args;
mod cluster;
mod complete;
mod connection;
mod create;
mod generated;
mod inspect;
mod lifecycle;
mod migrate;
mod names;
mod newer_fields;
mod onboard;
mod operation;
mod output;
mod paths;
mod policy;
mod printer;
mod review;
mod run_records;
mod state;
mod submit;
mod ui;

use std::{
    ffi::{OsStr, OsString},
    path::Path,
    process::ExitCode,
};

use ashlar_api::{ApprovalDecision, escape_message};
use ashlar_command::runtime::{self, Role};
use clap::{CommandFactory, Parser};

use self::{
    args::{Cli, Command, PolicyCommand},
    inspect::{drift, get, graph, logs, output_values, runs},
    lifecycle::{edit, handover},
    review::{decide, dismiss, explain},
    state::transfer,
};
use crate::printer::Printer;

const PLUGIN: &str = "kubectl-ashlar";
/// kubectl runs a program of this name to complete the plugin's arguments.
const COMPLETER: &str = "kubectl_complete-ashlar";

/// Whether kubectl would recognize this program name.
pub fn is_plugin(program: &OsStr) -> bool {
    is_named(program, PLUGIN) || is_named(program, COMPLETER)
}

fn is_named(program: &OsStr, name: &str) -> bool {
    let file = Path::new(program).file_name().unwrap_or_default();
    file == name || file.eq_ignore_ascii_case(format!("{name}.exe"))
}

/// The definition of the command line.
pub fn command() -> clap::Command {
    Cli::command()
}

/// Runs a command. The first argument is the program name.
pub fn main(arguments: Vec<OsString>) -> ExitCode {
    let printer = Printer;
    let result = runtime::block_on(
        Role::Plugin,
        |text| Printer.error(text),
        parse_and_run(arguments, &printer),
    );
    result.flatten().unwrap_or_else(|error| {
        printer.error(&escape_message(&format!("{error:#}")));
        ExitCode::FAILURE
    })
}

async fn parse_and_run(arguments: Vec<OsString>, printer: &Printer) -> anyhow::Result<ExitCode> {
    if let Some((program, words)) = arguments.split_first()
        && is_named(program, COMPLETER)
    {
        complete::print_candidates(words, printer).await;
        return Ok(ExitCode::SUCCESS);
    }

    let cli = match Cli::try_parse_from(arguments) {
        Ok(cli) => cli,
        // Exit with 1, like kubectl. Clap would exit with 2, which in `policy test` means that the plan is denied.
        Err(error) => {
            let is_help = error.print().is_ok() && !error.use_stderr();
            return Ok(if is_help {
                ExitCode::SUCCESS
            } else {
                ExitCode::FAILURE
            });
        }
    };
    run(cli, printer).await
}

async fn run(Cli { connection, command }: Cli, printer: &Printer) -> anyhow::Result<ExitCode> {
    let namespace = connection.namespace().map(str::to_owned);
    // Offline commands never await the client.
    let client = connection.client();

    match command {
        Command::Policy(PolicyCommand::Test(args)) => {
            return policy::test(&args, namespace.as_deref(), printer);
        }
        Command::Migrate(args) => migrate::run(client, namespace.as_deref(), &args, printer).await?,
        Command::Create(args) => create::run(client, namespace.as_deref(), *args, printer).await?,
        Command::Onboard(args) => onboard::run(&args, namespace.as_deref(), printer)?,
        Command::Cutover(args) => transfer::cutover::run(client.await?, &args, printer).await?,
        Command::Recover(args) => transfer::recover::run(client.await?, &args, printer).await?,
        Command::Completion { shell } => complete::script(shell, printer),
        Command::Get(args) => get::run(client.await?, &args, printer).await?,
        Command::Explain(args) => explain::run(client.await?, &args, printer).await?,
        Command::Plan(args) if args.submission.is_used() => {
            return submit::run(&connection, &args, printer).await;
        }
        Command::Plan(args) => review::show(client.await?, &args.review, printer).await?,
        Command::Approve(args) => decide(client.await?, ApprovalDecision::Approve, &args, printer).await?,
        Command::Reject(args) => decide(client.await?, ApprovalDecision::Reject, &args, printer).await?,
        Command::Dismiss(args) => dismiss::run(client.await?, &args, printer).await?,
        Command::Operation(command) => operation::run(client.await?, command, printer).await?,
        Command::Ui(args) => ui::run(client.await?, &args, printer).await?,
        Command::Drift(args) => drift::run(client.await?, &args, printer).await?,
        Command::Graph(args) => graph::run(client.await?, &args, printer).await?,
        Command::Runs(args) => runs::run(client.await?, &args, printer).await?,
        Command::Logs(args) => logs::run(client.await?, &args, printer).await?,
        Command::Output(args) => output_values::run(client.await?, &args, printer).await?,
        Command::Handover(args) => handover::run(client.await?, &args, printer).await?,
        Command::Reconcile(args) => edit::reconcile(client.await?, &args, printer).await?,
        Command::Suspend(args) => edit::suspend(client.await?, &args, printer).await?,
        Command::Resume(args) => edit::resume(client.await?, &args, printer).await?,
    }
    Ok(ExitCode::SUCCESS)
}
