//! `ashlar state`: inspects and edits a state in a local file or in a cluster.
//!
//! Reading takes no lock. An edit takes the same lock as a run, and fails while a run holds it.

use std::{io::Read, path::Path};

use anyhow::{Context, bail};
use ashlar_diag::{Diag, DiagKind};
use ashlar_state::{State, edit, instances, object_id, select};

use crate::{
    args::{ListArgs, MoveArgs, PushArgs, RemoveArgs, ReplaceProviderArgs, StateArgs, StateCommand},
    local::prompt,
    state_store::{self, LockedState, StateLocation, new_lineage},
    ui::Printer,
};

pub(crate) async fn run(command: StateCommand, printer: &Printer) -> anyhow::Result<()> {
    match command {
        StateCommand::Pull(selector) => pull(&selector, printer).await,
        StateCommand::List(args) => list(&args, printer).await,
        StateCommand::Show(args) => super::show::run_instance(&args, printer).await,
        StateCommand::Mv(args) => relocate(&args, printer).await,
        StateCommand::Rm(args) => remove(&args, printer).await,
        StateCommand::Push(args) => push(&args, printer).await,
        StateCommand::ReplaceProvider(args) => replace_provider(&args, printer).await,
    }
}

async fn pull(selector: &StateArgs, printer: &Printer) -> anyhow::Result<()> {
    let pulled = state_store::pull(selector, printer).await?;
    let bytes = pulled.bytes.unwrap_or_default();
    printer.result(std::str::from_utf8(&bytes).context("The state is not valid UTF-8")?);
    Ok(())
}

async fn list(args: &ListArgs, printer: &Printer) -> anyhow::Result<()> {
    let state = state_store::pull(&args.selector, printer).await?.recovered.state;
    let selected = if args.addresses.is_empty() {
        instances(&state).collect()
    } else {
        select(&state, &args.addresses).map_err(printer.reporter())?
    };

    for address in selected {
        let has_id = |id: &String| state.current(&address).and_then(object_id).as_ref() == Some(id);
        if args.id.as_ref().is_none_or(has_id) {
            printer.result(&format!("{address}\n"));
        }
    }
    Ok(())
}

fn with_list_advice(mut diag: Diag) -> Diag {
    if diag.kind() == Some(DiagKind::MissingMoveSource) {
        diag.detail += " Run `ashlar state list` to see the available addresses.";
    }
    diag
}

async fn relocate(args: &MoveArgs, printer: &Printer) -> anyhow::Result<()> {
    let change = |state: &mut State| {
        let moved = edit::relocate(state, &args.source, &args.destination);
        moved.map_err(|diags| printer.reporter()(diags.map(with_list_advice)))
    };
    let moved = if args.dry_run {
        change(&mut state_store::peek(&args.selector, printer).await?)?
    } else {
        state_store::update(&args.selector, "state-mv", printer, change).await?
    };

    let verb = if args.dry_run { "Would move" } else { "Move" };
    for entry in &moved {
        let from = entry.from.to_string();
        let to = entry.to.to_string();
        printer.result(&format!("{verb} {from:?} to {to:?}\n"));
    }
    if !args.dry_run {
        printer.result(&format!("Successfully moved {} object(s).\n", moved.len()));
    }
    Ok(())
}

async fn remove(args: &RemoveArgs, printer: &Printer) -> anyhow::Result<()> {
    let change = |state: &mut State| anyhow::Ok(edit::remove(state, &args.addresses));
    let removed = if args.dry_run {
        change(&mut state_store::peek(&args.selector, printer).await?)?
    } else {
        state_store::update(&args.selector, "state-rm", printer, change).await?
    };

    let verb = if args.dry_run { "Would remove" } else { "Removed" };
    for address in &removed {
        printer.result(&format!("{verb} {address}\n"));
    }
    match (args.dry_run, removed.len()) {
        (true, 0) => printer.result("No resource instance matches.\n"),
        (true, _) => {}
        (false, 0) => bail!(
            "Invalid target address: no resource instance matches {}. Run `ashlar state list` to see the \
             available addresses.",
            args.addresses
                .iter()
                .map(ToString::to_string)
                .collect::<Vec<_>>()
                .join(", ")
        ),
        (false, count) => printer.result(&format!("Successfully removed {count} resource instance(s).\n")),
    }
    Ok(())
}

/// Reads a file, or standard input if the path is `-`.
fn read_input(file: &Path) -> anyhow::Result<Vec<u8>> {
    if file != Path::new("-") {
        return std::fs::read(file).with_context(|| format!("Failed to read state file {}", file.display()));
    }

    let mut bytes = Vec::new();
    let read = std::io::stdin().lock().read_to_end(&mut bytes);
    read.context("Failed to read the state from standard input")?;
    Ok(bytes)
}

async fn push(args: &PushArgs, printer: &Printer) -> anyhow::Result<()> {
    let bytes = read_input(&args.file)?;
    let mut new = ashlar_state::read(&bytes).map_err(printer.reporter())?;

    let store = StateLocation::resolve_writable(&args.selector, printer).await?;
    let location = store.to_string();
    let (locked, recovered) = LockedState::open(store, "state-push", printer).await?;

    let allowed = if args.force {
        Ok(())
    } else {
        edit::may_replace(&recovered.state, &new)
    };
    let result = match allowed {
        Ok(()) if recovered.state == new => Ok(()),
        Ok(()) => {
            if new.lineage.is_empty() {
                new.lineage = new_lineage();
            }
            locked.save_as_is(&new).await
        }
        Err(diags) => Err(diags),
    };
    let closed = locked.close().await;
    result.and(closed).map_err(printer.reporter())?;

    // An empty input is probably a mistake: `terraform state pull` prints an empty state if the backend has none.
    if instances(&new).next().is_none() && new.outputs.is_empty() {
        printer.note("Warning: the input has no resources or outputs. Check the backend and workspace that it came from.");
    }
    // Standard output stays empty, as with Terraform.
    printer.note(&if recovered.state == new {
        format!("The state in {location} is already up to date.")
    } else {
        let serial = new.serial;
        let count = instances(&new).count();
        format!("Pushed the state to {location}: serial {serial}, {count} resource instance(s).")
    });
    Ok(())
}

async fn replace_provider(args: &ReplaceProviderArgs, printer: &Printer) -> anyhow::Result<()> {
    let ReplaceProviderArgs {
        selector, from, to, ..
    } = args;

    // Ask before locking, so that a pending prompt does not block other runs.
    let mut preview = state_store::peek(selector, printer).await?;
    let affected = edit::replace_provider(&mut preview, from, to);
    if affected.is_empty() {
        printer.result("No resource uses that provider.\n");
        return Ok(());
    }

    let mut text = format!(
        "The provider of {} resource(s) will change:\n  - {from}\n  + {to}\n\n",
        affected.len()
    );
    for address in &affected {
        text.push_str(&format!("  {address}\n"));
    }
    printer.result(&text);

    let is_approved = args.auto_approve
        || prompt::confirm("Do you want to make these changes?", printer)
            .context("Approval is required, but interactive input is unavailable. Pass --auto-approve.")?;
    if !is_approved {
        printer.result("The change was not approved. The state was not modified.\n");
        return Ok(());
    }

    state_store::update(selector, "state-replace-provider", printer, |state| {
        if edit::replace_provider(state, from, to) != affected {
            bail!(
                "The resources that use {from} changed after they were listed. The state was not modified. \
                 Run the command again."
            );
        }
        Ok(())
    })
    .await?;
    printer.result(&format!(
        "\nSuccessfully replaced provider for {} resources.\n",
        affected.len()
    ));
    Ok(())
}
