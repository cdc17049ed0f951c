//! The `ashlar` commands. Each module is the command of the same name, with these exceptions:
//!
//! | Module | Purpose |
//! |---|---|
//! | `apply` | Also `destroy` and `refresh` |
//! | `preview`, `compare` | `plan -f` and `plan --compare` |
//! | `show`, `taint` | Also `state show` and `untaint` |
//! | `unlock` | `force-unlock` |
//! | `unsupported` | The messages for Terraform commands that Ashlar lacks |
//! | `status` | The exit status for a plan with changes |

mod apply;
mod check_node;
mod compare;
mod console;
mod graph;
mod import;
mod output;
mod plan;
mod preview;
mod providers;
mod query;
mod show;
mod sidecar;
mod state;
mod status;
mod taint;
mod unlock;
mod unsupported;
mod validate;
mod version;
mod workspace;

use std::process::ExitCode;

use crate::{
    args::{ApplyArgs, Command},
    ui::Printer,
};

pub(crate) async fn run(command: Command, printer: &Printer) -> anyhow::Result<ExitCode> {
    match command {
        // These commands choose their exit status.
        Command::Plan(args) if args.preview.is_requested() => return preview::run(&args, printer).await,
        Command::Plan(args) => return plan::run(&args, printer).await,
        Command::Apply(args) => return apply::run(&args, printer).await,
        Command::Destroy(args) => {
            return apply::run(
                &ApplyArgs {
                    destroy: true,
                    ..args
                },
                printer,
            )
            .await;
        }
        Command::Refresh(args) => return apply::run(&args.into_apply(), printer).await,
        Command::Console(args) => return console::run(&args, printer).await,
        Command::Query(args) => return query::run(&args, printer).await,
        Command::Validate(args) => return validate::run(&args, printer).await,

        Command::Import(args) => import::run(&args, printer).await?,
        Command::Output(args) => output::run(&args, printer).await?,
        Command::Providers(args) => providers::run(&args, printer).await?,
        Command::Show(args) => show::run(&args, printer).await?,
        Command::State(command) => state::run(command, printer).await?,
        Command::Taint(args) => taint::taint(&args, printer).await?,
        Command::Untaint(args) => taint::untaint(&args, printer).await?,
        Command::ForceUnlock(args) => unlock::run(&args, printer).await?,
        Command::Workspace(command) => workspace::run(&command, printer).await?,
        Command::Version(args) => version::run(&args, printer)?,
        Command::Graph(args) => graph::run(&args, printer).await?,
        Command::Run(args) => ashlar_controller::run(*args).await?,
        Command::Job(args) => ashlar_controller::run_job(*args).await?,
        Command::FetchPlan(args) => ashlar_controller::fetch_plan(args).await?,
        Command::StopOperator(args) => ashlar_controller::stop_operator(args).await?,
        Command::CheckNode(args) => check_node::run(&args, printer)?,
        Command::ServeConsole(args) => ashlar_console::serve_hosted(*args).await?,
        Command::Sidecar(args) => sidecar::run(&args).await?,
        Command::Crd => printer.result(&ashlar_api::crds()),
        Command::Other(words) => unsupported::run(&words, printer)?,
    }
    Ok(ExitCode::SUCCESS)
}
