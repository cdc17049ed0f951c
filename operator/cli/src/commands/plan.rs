//! `ashlar plan`: prints the planned changes, and the digest with which to approve them.

use std::{path::Path, process::ExitCode};

use ashlar_api::shell_word;
use ashlar_config::Files;
use ashlar_plan::Plan;

use super::{apply::UNCERTAIN_CHANGES_NOTE, compare, status};
use crate::{
    args::PlanArgs,
    local::{
        backend::Scope,
        encryption::{self, Writes},
        plan_file,
        session::{PlanParams, Purpose, Session},
    },
    ui::{Printer, plan_text},
};

pub(crate) async fn run(args: &PlanArgs, printer: &Printer) -> anyhow::Result<ExitCode> {
    let terraform_plan = args.compare.as_deref().map(compare::read).transpose()?;
    let session = Session::open(&args.run.root, Scope::BackendFiles, printer)?;
    let writes = if args.out.is_some() {
        Writes::Plan
    } else {
        Writes::Nothing
    };
    encryption::check(&session.workdir.path, writes, printer)?;

    let (lock, mut recovered) = session
        .lock_read_only("OperationTypePlan", args.run.lock_timeout)
        .await?;
    let params = PlanParams {
        run: &args.run,
        options: &args.options,
        destroy: args.destroy,
        generate: args.generate_config_out.as_deref(),
        extra_files: Files::new(),
        last_begun: recovered.begun.as_deref(),
        has_uncertain_changes: !recovered.uncertain.is_empty(),
        purpose: if args.out.is_some() {
            Purpose::Store
        } else {
            Purpose::Show
        },
    };
    let state = std::mem::take(&mut recovered.state);
    let prepared = session.plan(state, params).await?.print(printer)?;
    drop(lock);

    if args.steps {
        printer.result(&plan_text::steps(&prepared.plan));
    }

    let dir = dir_option(&args.run.root.dir);
    if let Some(path) = &args.out {
        let header = plan_file::Header::new(&recovered).with_directory(&session.workdir.path);
        plan_file::save(path, &prepared.bytes, &header)?;
        printer.note(&saved_note(&prepared.plan, path, &dir));
    }
    if prepared.plan.errored {
        return Ok(ExitCode::FAILURE);
    }
    if let Some(terraform) = &terraform_plan {
        return compare::report(&session, terraform, &prepared.plan).await;
    }

    let wants_apply = prepared.plan.wants_apply();
    // An interrupted run can leave *uncertain* changes, whose outcome is unknown. The user acknowledges them by
    // approving a plan, so even an empty plan then needs a digest.
    let only_acknowledges = !wants_apply && !recovered.uncertain.is_empty();
    if only_acknowledges {
        printer.note(UNCERTAIN_CHANGES_NOTE);
    }
    if wants_apply || only_acknowledges {
        let digest = session.digest(&prepared, &recovered);
        printer.result(&format!(
            "\nDigest: {digest}\nApply exactly this plan with `ashlar {} {dir}--approve {digest}` and the same options.\n",
            if args.destroy { "destroy" } else { "apply" },
        ));
    }

    // The process is about to end, and freeing a large plan takes time.
    std::mem::forget(prepared);
    Ok(if wants_apply && args.detailed_exitcode {
        status::has_differences()
    } else {
        ExitCode::SUCCESS
    })
}

/// The `--dir` option for a suggested command, with a trailing space. It is empty for the current directory.
fn dir_option(dir: &Path) -> String {
    match dir.to_str() {
        Some(".") => String::new(),
        _ => format!("--dir {} ", shell_word(&dir.to_string_lossy())),
    }
}

fn saved_note(plan: &Plan, path: &Path, dir_option: &str) -> String {
    if plan.errored {
        return format!(
            "\nSaved the incomplete plan to {}. You can inspect it with `ashlar show`, but you cannot \
             apply it.",
            path.display()
        );
    }
    format!(
        "\nSaved the plan to {}. Apply it with `ashlar apply {dir_option}{}`.",
        path.display(),
        shell_word(&path.to_string_lossy())
    )
}
