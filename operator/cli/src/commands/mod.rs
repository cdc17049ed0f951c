//! The `ashlar` commands, one module each.

mod apply;
mod compare;
mod console;
mod graph;
mod import;
pub(crate) mod output;
mod plan;
mod preview;
mod providers;
mod query;
mod show;
mod sidecar;
mod state;
mod taint;
pub(crate) mod unlock;
mod unsupported;
mod validate;
mod version;
mod workspace;

use std::process::ExitCode;

use crate::{args::Command, ui::Printer};

pub(crate) async fn run(command: Command, printer: &Printer) -> anyhow::Result<ExitCode> {
    match command {
        Command::Plan(args) if args.preview.is_requested() => preview::run(&args, printer).await,
        Command::Plan(args) => plan::run(&args, printer).await,
        Command::Apply(args) => apply::run(&args, args.destroy, printer).await,
        Command::Destroy(args) => apply::run(&args, true, printer).await,
        Command::Refresh(args) => apply::run(&args.into_apply(), false, printer).await,
        Command::Import(args) => import::run(&args, printer).await,
        Command::Output(args) => output::run(&args, printer).await,
        Command::Providers(args) => providers::run(&args, printer).await,
        Command::Console(args) => console::run(&args, printer).await,
        Command::Query(args) => query::run(&args, printer).await,
        Command::Show(args) => show::run(&args, printer).await,
        Command::State(command) => state::run(command, printer).await,
        Command::Taint(args) => taint::taint(&args, printer).await,
        Command::Untaint(args) => taint::untaint(&args, printer).await,
        Command::ForceUnlock(args) => unlock::run(&args, printer).await,
        Command::Workspace(command) => workspace::run(&command, printer).await,
        Command::Version(args) => version::run(&args, printer),
        Command::Validate(args) => validate::run(&args, printer).await,
        Command::Graph(args) => graph::run(&args, printer).await,
        Command::Run(args) => ashlar_controller::run(*args).await.map(|()| ExitCode::SUCCESS),
        Command::Job(args) => ashlar_controller::run_job(*args)
            .await
            .map(|()| ExitCode::SUCCESS),
        Command::StopOperator(args) => ashlar_controller::stop_operator(args)
            .await
            .map(|()| ExitCode::SUCCESS),
        Command::ServeConsole(args) => ashlar_console::serve_hosted(*args)
            .await
            .map(|()| ExitCode::SUCCESS),
        Command::Sidecar(args) => sidecar::run(&args).await,
        Command::Crd => {
            printer.result(&ashlar_api::crds());
            Ok(ExitCode::SUCCESS)
        }
        Command::Other(words) => unsupported::run(&words, printer),
    }
}
