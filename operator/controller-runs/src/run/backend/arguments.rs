//! Combines the module's `backend` block with `spec.state.backend` and `spec.state.replica`. Pure.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_api::{BackendSettings, ReplicaSettings};
use ashlar_config::BackendBlock;
use ashlar_controller_model::{
    reporting::message::Redactor,
    settings::inputs::RunInputs,
    sources::bundle::{Bundle, engine_dialect, text_file},
    states::withheld,
};
use ashlar_diag::{Diags, Sources};
use ashlar_runner::with_evaluation_limits;
use ashlar_value::{Dialect, Value};

use crate::run::{
    context::session::RunSession,
    fetch::files::EarlyFiles,
    inputs::variables::{self, ParsedValues},
};

/// The types of backend from which a state can be read.
const READABLE: [&str; 7] = ["s3", "gcs", "azurerm", "http", "kubernetes", "remote", "cloud"];
/// The types of backend that can hold a replica.
const WRITABLE: [&str; 3] = ["s3", "gcs", "azurerm"];

/// The evaluated arguments of a backend.
pub(super) struct Arguments {
    pub(super) kind: String,
    pub(super) values: BTreeMap<Arc<str>, Value>,
    /// Where the user sets the arguments, for messages.
    pub(super) origin: &'static str,
}

impl Arguments {
    /// Extends a redactor with the arguments that are derived from sensitive or ephemeral variables.
    pub(super) fn redactor(&self, base: &Redactor) -> Redactor {
        let mut redactor = base.clone();
        let marked = self
            .values
            .values()
            .filter(|value| !value.marks_deep().is_empty());
        for secret in marked.flat_map(|value| withheld::strings("", value)) {
            // A secret argument may be a path prefix such as `/team/`. Messages show it within the name of the state's
            // object, where it lacks the outer slashes.
            redactor.add_with_parts(secret.text.trim_matches('/'));
        }
        redactor
    }
}

/// Everything that the arguments of the module's backend depend on.
pub(super) struct ModuleBackend<'a> {
    bundle: &'a Bundle,
    inputs: &'a RunInputs,
    settings: Option<&'a BackendSettings>,
    dialect: Dialect,
    workspace: &'a str,
}

impl<'a> ModuleBackend<'a> {
    pub(super) fn of(session: &'a RunSession, bundle: &'a Bundle, inputs: &'a RunInputs) -> Self {
        Self {
            bundle,
            inputs,
            settings: session.settings.backend.as_ref(),
            dialect: engine_dialect(session.settings.dialect),
            workspace: &session.workspace.terraform_workspace,
        }
    }

    /// The arguments of the module's backend, including those from `spec.state.backend`.
    pub(super) fn backend(&self) -> Result<Arguments, String> {
        let remedy = "remove spec.state.backend, and copy any existing state with `terraform state pull` and `ashlar state push`.";
        with_evaluation_limits(|| {
            let mut sources = Sources::new();
            let block = self.block(&READABLE, remedy, &mut sources)?;
            let origin = "the backend block, and configFiles and config in spec.state.backend";
            self.evaluate(&block, origin, &mut sources)
        })
    }

    /// The arguments of the replica. Without a type of its own, it is the module's backend with some arguments replaced.
    pub(super) fn replica(&self, replica: &ReplicaSettings) -> Result<Arguments, String> {
        if let Some(ty) = &replica.ty {
            let values = replica
                .config
                .iter()
                .map(|(name, text)| (name.as_str().into(), Value::string(text.as_str())));
            return Ok(Arguments {
                kind: ty.as_str().to_owned(),
                values: values.collect(),
                origin: "spec.state.replica.config",
            });
        }

        with_evaluation_limits(|| {
            let mut sources = Sources::new();
            let remedy = "set spec.state.replica.type and spec.state.replica.config.";
            let mut block = self.block(&WRITABLE, remedy, &mut sources)?;
            for (name, value) in &replica.config {
                block.set(name, value);
            }
            let origin = "the backend block, spec.state.backend and spec.state.replica.config";
            self.evaluate(&block, origin, &mut sources)
        })
    }

    /// The module's `backend` block, with the files and arguments of `spec.state.backend` added. Fails if the block is
    /// missing or its type is not one of `kinds`. The message then ends with `remedy`.
    fn block(&self, kinds: &[&str], remedy: &str, sources: &mut Sources) -> Result<BackendBlock, String> {
        let declared = self.settings.and_then(|settings| Some(settings.ty?.as_str()));
        let files = self.bundle.root_files(self.dialect);
        let (block, diags) = BackendBlock::read_or(&files, self.dialect, declared, sources);
        self.check(&diags, sources)?;
        let mut block = block.ok_or_else(|| format!(
                "The root module has no backend block. If a tool generates it, set spec.state.backend.type and \
                 spec.state.backend.config. Otherwise, {remedy}"
))?;

        if let Some(declared) = declared.filter(|declared| *declared != block.kind()) {
            return Err(format!(
                "spec.state.backend.type is {declared:?}, but the root module's block has the type {:?}. Remove that field.",
                block.kind()
            ));
        }
        if !kinds.contains(&block.kind()) {
            return Err(format!(
                "The module's backend is {:?}, but only these are supported: {}. To continue, {remedy}",
                block.kind(),
                kinds.join(", ")
            ));
        }

        for path in self.settings.iter().flat_map(|settings| &settings.config_files) {
            let bytes = self.bundle.relative_file(path).ok_or_else(|| {
                format!("The source has no file {path:?}. Paths in spec.state.backend.configFiles are relative to the root module.")
            })?;
            let (name, text) = text_file(path, bytes);
            self.check(&block.add_file(name, text, sources), sources)?;
        }
        for (name, value) in self.settings.iter().flat_map(|settings| &settings.config) {
            block.set(name, value);
        }
        Ok(block)
    }

    fn check(&self, diags: &Diags, sources: &Sources) -> Result<(), String> {
        if diags.has_errors() {
            return Err(self.inputs.redactor.errors(diags, sources));
        }
        Ok(())
    }

    fn evaluate(
        &self,
        block: &BackendBlock,
        origin: &'static str,
        sources: &mut Sources,
    ) -> Result<Arguments, String> {
        let (variables, causes) = match self.dialect {
            Dialect::Terraform => (ParsedValues::new(), Diags::new()),
            Dialect::OpenTofu => self.variables(block),
        };

        let files = Arc::new(EarlyFiles::of(self.bundle));
        let values = block.evaluate(&variables, self.workspace, Some(files), sources);
        let values = values.map_err(|mut diags| {
            diags.extend(causes);
            self.inputs.redactor.errors(&diags, sources)
        })?;
        Ok(Arguments {
            kind: block.kind().to_owned(),
            values,
            origin,
        })
    }

    /// The values of the variables that a backend block can use in OpenTofu, and the errors in those values.
    ///
    /// A value that may be missing is unknown, because its default could select the state of another environment.
    fn variables(&self, block: &BackendBlock) -> (ParsedValues, Diags) {
        let mut diags = Diags::new();
        let files = self.bundle.root_files(self.dialect);
        let tfvars = self.bundle.tfvars_files();
        let parsed = variables::parse(&files, self.dialect, &self.inputs.variables, tfvars);
        let mut values = diags.take(parsed).unwrap_or_default();

        for name in block.module().variables.keys() {
            if diags.has_errors() || self.inputs.may_lack_variable(name) {
                values.insert(name.clone(), variables::unknown());
            }
        }
        (values, diags)
    }
}

#[cfg(test)]
mod tests;
