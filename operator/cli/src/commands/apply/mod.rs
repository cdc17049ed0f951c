//! `ashlar apply`, `destroy` and `refresh`: create or load a plan, obtain approval, and apply it.
//!
//! An *uncertain change* is one that an interrupted run started, and whose outcome is unknown. Approving a later plan acknowledges it.

mod approval;
mod summary;

use std::{collections::BTreeSet, process::ExitCode};

use anyhow::bail;
use ashlar_config::Files;
use ashlar_diag::{Diag, Diags};
use ashlar_plan::{Plan, Reason, wire};
use ashlar_port::{Record, RunStore, StopFlag};
use ashlar_runner::{ApplyRequest, Extensions, GracePeriods, apply_decoded, check_files};
use ashlar_state::State;
use ashlar_store::{Recovered, file::FileStore};

use crate::{
    args::ApplyArgs,
    local::{
        backend::Scope,
        encryption::{self, Writes},
        plan_file, prompt,
        session::{PlanParams, PreparedPlan, Purpose, Session},
        signals::stop_on_interrupt,
    },
    ui::{
        Printer,
        diagnostics::{is_check_result, redact_diags},
        progress,
    },
};

/// Printed if the plan is empty, but an interrupted run left uncertain changes.
pub(crate) const UNCERTAIN_CHANGES_NOTE: &str = "\nThe plan has no changes, but the outcome of the interrupted changes \
    listed above is unknown. Check the remote objects. If they match the refreshed state, approve this \
    plan to acknowledge the interrupted changes. Infrastructure will not be modified.";

const ACKNOWLEDGED_NOTE: &str =
    "\nThe uncertain changes are acknowledged, and the refreshed state is saved.\n";

pub(crate) async fn run(args: &ApplyArgs, printer: &Printer) -> anyhow::Result<ExitCode> {
    // Opening the session checks the files in `scope`. Without a saved plan, planning loads the other files later. With
    // a saved plan, nothing loads them later, so all files are checked now.
    let scope = match args.plan {
        Some(_) => Scope::AllFiles,
        None => Scope::BackendFiles,
    };
    let session = Session::open(&args.run.root, scope, printer)?;
    let operation = if args.destroy {
        "OperationTypeDestroy"
    } else {
        "OperationTypeApply"
    };
    encryption::check(&session.workdir.path, Writes::State, printer)?;
    let (store, mut recovered) = session.lock(operation, args.run.lock_timeout).await?;

    let prepared = match &args.plan {
        None => create_plan(&session, args, &mut recovered).await?,
        Some(_) if args.destroy => bail!(
            "A saved plan cannot be combined with destroy mode. Run `ashlar plan --destroy --out FILE`, \
             then `ashlar apply FILE`."
        ),
        Some(path) => {
            let saved = plan_file::open(&session, path, &args.run.values, &recovered)?;
            encryption::check_saved_plan(&saved.plan.config, printer)?;
            saved
        }
    };
    if prepared.plan.errored {
        return Ok(ExitCode::FAILURE);
    }

    let wants_apply = prepared.plan.wants_apply();
    let has_uncertain_changes = !recovered.uncertain.is_empty();
    if !wants_apply && has_uncertain_changes {
        printer.note(UNCERTAIN_CHANGES_NOTE);
        if args.auto_approve {
            // `--auto-approve` cannot acknowledge uncertain changes, so they remain recorded.
            return Ok(ExitCode::SUCCESS);
        }
    }

    // An empty plan needs no approval, and so no digest, unless there are uncertain changes to acknowledge. It is still
    // applied, to save the refreshed state.
    let digest = (wants_apply || has_uncertain_changes).then(|| session.digest(&prepared, &recovered));
    if let Some(digest) = &digest {
        printer.result(&format!("\nDigest: {digest}\n"));
        if args.plan.is_none() {
            approval::require(args, &prepared.plan, digest, printer)?;
        }
    }

    // Check the files that the plan depends on before the apply is recorded as started. If a file has changed, the user
    // can then restore it and still apply the same plan.
    check_files(&session.workdir.settings, &prepared.plan, &session.workdir.path)
        .map_err(printer.reporter())?;
    if let Some(digest) = &digest {
        acknowledge_uncertain(args, &recovered, &prepared.plan, &store)
            .await
            .map_err(printer.reporter())?;
        // Record that this plan's apply has started. That record is an input of every later digest, so no later plan
        // has the approved digest. This consumes the approval.
        store.begin(digest).await.map_err(printer.reporter())?;
        if !wants_apply {
            // No apply follows, so the state must be saved here.
            save_refreshed_state(&prepared.plan, &store)
                .await
                .map_err(printer.reporter())?;
            printer.result(ACKNOWLEDGED_NOTE);
            return Ok(ExitCode::SUCCESS);
        }
    }

    drop(recovered);
    Ok(execute(&session, args, prepared, &store).await)
}

/// Applies an approved plan, and prints the result.
async fn execute(
    session: &Session<'_>,
    args: &ApplyArgs,
    prepared: PreparedPlan,
    store: &FileStore,
) -> ExitCode {
    let printer = session.printer;
    let deferred = prepared.plan.deferred.len();

    let stop = StopFlag::new();
    prompt::delegate_interrupts();
    let watcher = tokio::spawn(stop_on_interrupt(stop.clone(), *printer));

    let request = ApplyRequest {
        plan: &[],
        inputs: prepared.inputs,
        sources: prepared.sources,
        env: Vec::new(),
        folder: session.workdir.path.clone(),
        confines: None,
        held: Vec::new(),
        store,
        stop: &stop,
        // There is no deadline: the user can interrupt again to stop waiting.
        patience: GracePeriods::default(),
    };
    let settings = &session.workdir.settings;
    let reporter = progress::reporter(printer);
    let extensions = Extensions::default();
    let outcome = apply_decoded(settings, &prepared.plan, request, &*reporter, extensions).await;
    drop(reporter);
    // The process is about to end, and freeing a large plan takes time.
    std::mem::forget(prepared.plan);
    watcher.abort();

    let is_complete = !outcome.diags.has_errors() && !outcome.interrupted;
    printer.diags(&redact_diags(outcome.diags, &outcome.redact), &outcome.sources);
    if outcome.interrupted && outcome.state.is_none() {
        printer.note("The run was interrupted before any change started.");
    }
    if let Some(state) = &outcome.state {
        if let Some(note) = summary::recovery_note(outcome.interrupted, outcome.kept) {
            printer.note(note);
        }
        let run = summary::FinishedRun {
            counts: outcome.counts,
            is_destroy: args.destroy,
            is_complete,
        };
        summary::print(printer, run, state);
        if deferred > 0 {
            printer.note(&format!(
                "\nThe plan was partial ({deferred} deferred). Apply again with --allow-deferral to continue."
            ));
        }
    }

    if is_complete {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}

/// Creates and prints the plan to apply.
async fn create_plan(
    session: &Session<'_>,
    args: &ApplyArgs,
    recovered: &mut Recovered,
) -> anyhow::Result<PreparedPlan> {
    let params = PlanParams {
        run: &args.run,
        options: &args.options,
        destroy: args.destroy,
        generate: None,
        extra_files: Files::new(),
        last_begun: recovered.begun.as_deref(),
        has_uncertain_changes: !recovered.uncertain.is_empty(),
        purpose: Purpose::Apply,
    };
    // The state is needed again only to acknowledge uncertain changes.
    let state = if recovered.uncertain.is_empty() {
        std::mem::take(&mut recovered.state)
    } else {
        recovered.state.clone()
    };
    let mut result = session.plan(state, params).await?;

    if let Some(prepared) = &result.prepared {
        let is_own_digest = |digest: &String| *digest == session.digest(prepared, recovered);
        let is_approved = args.auto_approve || args.approve.as_ref().is_some_and(is_own_digest);
        // An empty plan needs an approval only to acknowledge uncertain changes.
        let applies_without_prompt = if prepared.plan.wants_apply() {
            is_approved
        } else {
            recovered.uncertain.is_empty()
        };
        if applies_without_prompt && !prepared.plan.errored {
            result.diags = without_check_warnings(result.diags, &prepared.plan);
        }
    }
    let mut prepared = result.print(session.printer)?;

    // The apply uses the plan as it would be stored, so that it behaves like the apply of a saved plan.
    let version = prepared.plan.options.dialect.version();
    prepared.plan = wire::round_trip(prepared.plan, version).map_err(session.printer.reporter())?;
    Ok(prepared)
}

/// Removes a plan's warnings from `check` blocks, because the apply evaluates those blocks again and would print each
/// warning a second time. This is for a plan that no user reviews before the apply.
///
/// A data source inside a `check` block loses its warnings only if the apply reads it again. A refresh-only apply does
/// not.
fn without_check_warnings(diags: Diags, plan: &Plan) -> Diags {
    let repeated_reads: BTreeSet<String> = plan
        .changes
        .iter()
        .filter(|change| change.reason == Some(Reason::ReadBecauseCheckNested))
        .map(|change| change.address.to_string())
        .collect();
    let is_repeated = |diag: &Diag| {
        is_check_result(diag)
            || diag
                .address
                .as_ref()
                .is_some_and(|address| repeated_reads.contains(address))
    };

    diags
        .into_iter()
        .filter(|diag| diag.is_error() || !is_repeated(diag))
        .collect()
}

/// Acknowledges the uncertain changes of an interrupted run, which were listed with the plan. This requires a full
/// refresh and an explicit approval, because only the user can confirm that the refreshed state is complete.
async fn acknowledge_uncertain(
    args: &ApplyArgs,
    recovered: &Recovered,
    plan: &Plan,
    store: &FileStore,
) -> Result<(), Diags> {
    if recovered.uncertain.is_empty() {
        return Ok(());
    }
    if !plan.options.refresh || !plan.options.selection.is_whole() {
        let detail = "An earlier run was interrupted during the changes listed above. Their outcome cannot \
            be determined, because this plan did not refresh every resource. Plan again without --target, \
            --exclude or --refresh=false.";
        return Err(Diag::error("Uncertain changes require a full plan", detail).into());
    }
    if args.auto_approve {
        let detail = "An earlier run was interrupted during the changes listed above, and their outcome is \
            unknown. Check the remote objects, then approve at the prompt or with --approve DIGEST instead \
            of --auto-approve.";
        return Err(Diag::error("Uncertain changes require manual approval", detail).into());
    }

    // Each outcome is a journal record, and the journal is replayed over the stored state. An outcome therefore
    // describes the object in the stored state, not in the refreshed state. The next save stores the refreshed values
    // and moves.
    let outcomes = recovered.uncertain.iter().map(|intent| {
        let outcome = ashlar_state::outcome_from_state(&recovered.state, &intent.subject)?;
        Ok(Record::Outcome(outcome))
    });
    store
        .record_resolutions(outcomes.collect::<Result<_, Diags>>()?)
        .await
}

async fn save_refreshed_state(plan: &Plan, store: &FileStore) -> Result<(), Diags> {
    let state = plan.state_to_save().unwrap_or_else(|| State {
        serial: plan.previous_state.serial + 1,
        ..plan.prior_state.clone()
    });
    let bytes = ashlar_state::write(&state, plan.options.dialect.version())?;
    store.save(bytes, 0).await
}
