//! `ashlar show` and `ashlar state show`: print a state, a resource instance or a saved plan, without taking a lock.

use std::path::Path;

use anyhow::{Context, bail};
use ashlar_diag::Diag;
use ashlar_plan::{
    Plan, Schemas,
    show::{state_json, whole_plan_json},
    text, wire,
};
use ashlar_runner::{schemas_of_plan, schemas_of_state};
use ashlar_state::State;
use ashlar_store::Recovered;
use ashlar_value::Dialect;

use crate::{
    args::{RootArgs, ShowArgs, ShowInstanceArgs},
    local::{plan_file, workdir::Workdir, workspace},
    ui::{AlreadyReported, Printer, instance_json},
};

pub(crate) async fn run(args: &ShowArgs, printer: &Printer) -> anyhow::Result<()> {
    let viewer = Viewer::open(&args.root, args.language.dialect, printer)?;
    match &args.file {
        Some(path) => viewer.print_file(path, args.json).await,
        None => {
            let (_, recovered) =
                workspace::read_state(&args.root.dir, args.root.backend_args, printer).await?;
            viewer.print_state(&recovered, args.json).await
        }
    }
}

/// Runs `ashlar state show`.
pub(crate) async fn run_instance(args: &ShowInstanceArgs, printer: &Printer) -> anyhow::Result<()> {
    let viewer = Viewer::open(&args.root, args.language.dialect, printer)?;
    let (_, recovered) = workspace::read_state(&args.root.dir, args.root.backend_args, printer).await?;
    let state = recovered.state;
    let address = &args.address;
    let Some((object, resource)) = state.current(address).zip(state.resources.get(&address.resource)) else {
        let message = format!(
            "The state does not contain {address}. Run `ashlar state list` to see the available addresses."
        );
        if args.json && viewer.dialect == Dialect::Terraform {
            let error = Diag::error("No instance found for the given address!", message);
            printer.result(&format!("{:#}\n", instance_json::failed(&error)));
            return Err(AlreadyReported.into());
        }
        bail!("{message}");
    };

    let schemas = viewer.schemas(&state).await?;
    if args.json {
        let mut single = State::default();
        single.set(
            address,
            None,
            &resource.provider_of(&address.key),
            Some(object.clone()),
        );
        let json = state_json(&single, &schemas).map_err(printer.reporter())?;
        printer.result(&format!("{:#}\n", instance_json::found(json, viewer.dialect)));
        return Ok(());
    }

    let text = text::stored_object(&state, address, &schemas, printer.style());
    printer.result(&text.map_err(printer.reporter())?);
    Ok(())
}

/// Prints plans and states, using the schemas of their providers.
struct Viewer<'a> {
    printer: &'a Printer,
    workdir: Workdir,
    dialect: Dialect,
}

impl<'a> Viewer<'a> {
    fn open(root: &RootArgs, dialect: Dialect, printer: &'a Printer) -> anyhow::Result<Self> {
        Ok(Self {
            printer,
            workdir: Workdir::open(root, printer)?,
            dialect,
        })
    }

    async fn print_file(&self, path: &Path, json: bool) -> anyhow::Result<()> {
        let bytes = std::fs::read(path).with_context(|| format!("Failed to read file {}", path.display()))?;
        plan_file::reject_terraform_plan(path, &bytes)?;
        if !plan_file::is_plan(&bytes) {
            let state = ashlar_state::read(&bytes).map_err(self.printer.reporter())?;
            let recovered = Recovered {
                state,
                ..Recovered::default()
            };
            return self.print_state(&recovered, json).await;
        }

        let Some((_, stored)) = plan_file::split(&bytes) else {
            bail!(
                "The plan file {} is corrupt or was written by an incompatible version. Create a new plan.",
                path.display()
            );
        };
        let plan = wire::decode(stored).map_err(self.printer.reporter())?;
        self.print_plan(&plan, json).await
    }

    async fn print_plan(&self, plan: &Plan, json: bool) -> anyhow::Result<()> {
        let loaded = schemas_of_plan(&self.workdir.settings, &self.workdir.path, plan).await;
        let (tree, schemas) = loaded.map_err(self.printer.reporter())?;

        let text = if json {
            let json = whole_plan_json(plan, &tree, &schemas).map_err(self.printer.reporter())?;
            format!("{json}\n")
        } else {
            text::render_with_config(plan, Some(&tree), &schemas, self.printer.style())
        };
        self.printer.result(&text);
        Ok(())
    }

    /// Prints the uncertain changes, objects and outputs of a state.
    async fn print_state(&self, recovered: &Recovered, json: bool) -> anyhow::Result<()> {
        let state = &recovered.state;
        if json {
            let json = state_json(state, &self.schemas(state).await?).map_err(self.printer.reporter())?;
            self.printer.result(&format!("{json}\n"));
            return Ok(());
        }

        for intent in &recovered.uncertain {
            self.printer.note(&format!(
                "Uncertain: {} of {} started, but its outcome is unknown.",
                intent.action, intent.subject
            ));
        }
        if state.lineage.is_empty() && state.is_empty() {
            self.printer.result("No state.\n");
            return Ok(());
        }

        let schemas = self.schemas(state).await?;
        self.printer
            .result(&text::stored_state(state, &schemas, self.printer.style()));
        Ok(())
    }

    async fn schemas(&self, state: &State) -> anyhow::Result<Schemas> {
        let schemas = schemas_of_state(&self.workdir.settings, &self.workdir.path, self.dialect, state).await;
        schemas.map_err(self.printer.reporter())
    }
}
