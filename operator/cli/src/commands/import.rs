//! `ashlar import`: adds an existing remote object to the state.
//!
//! The command plans the configuration with a generated `import` block in place of its own ones, and saves only the
//! imported object. The plan is never applied.
//!
//! Behavior reference: Terraform `internal/command/import.go`.

use anyhow::bail;
use ashlar_addr::{Mode, ResourceInstance, Target};
use ashlar_diag::{Diag, DiagKind, Diags};
use ashlar_eval::source_text;
use ashlar_port::{Record, RunStore, Subject};
use ashlar_state::outcome_from_state;
use ashlar_store::Recovered;
use ashlar_value::Value;

use crate::{
    args::{ImportArgs, PlanOptions, TargetArgs},
    local::{
        backend::Scope,
        encryption::{self, Writes},
        inputs,
        session::{PlanParams, PreparedPlan, Purpose, Session},
    },
    state_store,
    ui::{AlreadyReported, Printer},
};

/// The file name of the generated `import` block in diagnostics. Its angle brackets make the runner ignore all other
/// `import` blocks.
const GENERATED_FILE: &str = "<import-address>.tf";

fn options(args: &ImportArgs) -> anyhow::Result<PlanOptions> {
    let target: Target = args.address.to_string().parse()?;
    Ok(PlanOptions::with_targets(TargetArgs {
        targets: vec![target],
        excludes: Vec::new(),
    }))
}

fn undeclared_message(address: &ResourceInstance) -> String {
    let resource = &address.resource.resource;
    let module = if address.resource.module.is_root() {
        "the root module".to_owned()
    } else {
        address.resource.module.to_string()
    };
    format!(
        "Cannot import into {address}: it has no resource block.\n\nAdd one to {module}, then import again. \
        For example:\n\nresource \"{}\" \"{}\" {{\n  # ...\n}}",
        resource.kind, resource.name
    )
}

pub(crate) async fn run(args: &ImportArgs, printer: &Printer) -> anyhow::Result<()> {
    let address = &args.address;
    if address.resource.resource.mode != Mode::Managed {
        bail!("Cannot import into {address}: only managed resources can be imported.");
    }

    let session = Session::open(&args.run.root, Scope::BackendFiles, printer)?;
    inputs::require_config(&session.workdir.path, args.run.language.dialect)?;
    let report = printer.reporter();
    encryption::check(&session.workdir.path, Writes::State, printer)?;
    let (store, recovered) = session.lock("OperationTypeImport", args.run.lock_timeout).await?;
    if recovered.state.current(address).is_some() {
        bail!(
            "Resource already managed by Terraform: {address} is already in the state. To import a \
             different object, first run `ashlar state rm {}`.",
            ashlar_api::shell_word(&address.to_string())
        );
    }

    let prepared = plan_import(&session, args, &recovered).await?;
    let refreshed = &prepared.plan.prior_state;
    let object = refreshed.current(address).cloned();
    let resource = refreshed.resources.get(&address.resource);
    let (Some(object), Some(resource)) = (object, resource) else {
        bail!("The provider returned no object for {address}. Check the import ID.");
    };

    let mut state = recovered.state;
    state.set(address, None, &resource.provider_of(&address.key), Some(object));
    if state.lineage.is_empty() {
        state.lineage = state_store::new_lineage();
    }
    state.serial += 1;

    // Recording an outcome resolves any uncertain change of this instance.
    let subject = Subject::Object(address.clone(), None);
    let record = Record::Outcome(outcome_from_state(&state, &subject).map_err(report)?);
    store.journal(vec![record]).await.map_err(report)?;
    let bytes = ashlar_state::write(&state, state_store::TERRAFORM_VERSION).map_err(report)?;
    // The saved state includes the one journal record above.
    store.save(bytes, 1).await.map_err(report)?;

    printer.result(&format!(
        "\nImport successful!\n\nThe object is now in the state and is managed as {address}.\n"
    ));
    Ok(())
}

/// Plans the import, and prints the diagnostics. Fails if one of them is an error.
async fn plan_import(
    session: &Session<'_>,
    args: &ImportArgs,
    recovered: &Recovered,
) -> anyhow::Result<PreparedPlan> {
    let address = &args.address;
    // Quoting escapes any template sequences in the ID.
    let id = source_text(&Value::string(&*args.id));
    let block = format!("import {{\n  to = {address}\n  id = {id}\n}}\n");
    let params = PlanParams {
        run: &args.run,
        options: &options(args)?,
        destroy: false,
        generate: None,
        extra_files: vec![(GENERATED_FILE.into(), block.into())],
        last_begun: recovered.begun.as_deref(),
        has_uncertain_changes: !recovered.uncertain.is_empty(),
        purpose: Purpose::Import,
    };
    let result = session.plan(recovered.state.clone(), params).await?;

    let mut kinds = result.diags.iter().filter_map(Diag::kind);
    if kinds.any(|kind| kind == DiagKind::UndeclaredImportTarget) {
        bail!("{}", undeclared_message(address));
    }

    // The user did not ask for targeting, so that warning would be confusing.
    let is_shown = |diag: &Diag| diag.kind() != Some(DiagKind::TargetingInEffect);
    let diags: Diags = result.diags.into_iter().filter(is_shown).collect();
    session.printer.check(&diags, &result.sources)?;
    Ok(result.prepared.ok_or(AlreadyReported)?)
}
