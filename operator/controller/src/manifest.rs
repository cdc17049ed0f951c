//! Resolves a Workspace manifest without a cluster, using the same rules as the controller.
//!
//! `ashlar plan -f` uses this to plan a manifest locally. The [`Preview`] here is unrelated to the preview of a pull
//! request.

use std::{collections::BTreeMap, ffi::OsString, path::Path, sync::Arc};

use ashlar_api::{Workspace, WorkspaceKey, WorkspaceSpec, plugin_command};
use ashlar_config::{Input, VersionCheck, source::clean};
use ashlar_controller_model::{
    run::request::{PlanScope, plan_kind},
    settings::inputs::RunInputs,
    sources::bundle::{Bundle, engine_dialect, version_check},
};
use ashlar_controller_reconciler::resolve::{
    self, inline,
    objects::{ReferencedObjects, input_references},
    variables::OnError,
};
use ashlar_controller_runs::run::{
    fetch::{collect::read_auto_tfvars, variable_files},
    inputs::variables,
    plan::{options::plan_options, secret_copies::mark_secret_copies},
};
use ashlar_diag::{Diag, Diags};
use ashlar_plan::{Options, Plan};
use ashlar_runner::read_config_files;
use k8s_openapi::api::core::v1::{ConfigMap, Secret};

/// The inputs with which the controller would plan a Workspace.
pub struct Preview {
    bundle: Option<Bundle>,
    inputs: RunInputs,
    options: Options,
    version_check: VersionCheck,
    /// The directory of the root module, relative to the source.
    root: String,
    variable_files: Vec<String>,
}

/// Why a Workspace cannot be previewed.
#[derive(Debug)]
pub enum PreviewError {
    /// One sentence for each reference that cannot be resolved.
    Unresolved(Vec<String>),
    /// A field or file is invalid.
    Invalid(String),
}

impl Preview {
    /// Resolves the Workspace's references against objects of its namespace. Source credentials are not needed.
    pub fn new(
        workspace: &Workspace,
        config_maps: &[ConfigMap],
        secrets: &[Secret],
    ) -> Result<Self, PreviewError> {
        let spec = &workspace.spec;
        let namespace = workspace.metadata.namespace.as_deref().unwrap_or("default");
        let objects = ReferencedObjects::of_manifests(namespace, config_maps, secrets);

        let mut unresolved = missing_references(spec, &objects);
        unresolved.extend(output_references(workspace));
        if !unresolved.is_empty() {
            return Err(PreviewError::Unresolved(unresolved));
        }

        let status = workspace.status.clone().unwrap_or_default();
        let scope = PlanScope {
            kind: plan_kind(spec.mode),
            deleting: false,
            invoked: status.invoked,
            replaced: status.replaced,
        };
        let bundle = (!spec.source.is_fetched()).then(|| inline::bundle(spec, &objects));
        Ok(Self {
            bundle: bundle.transpose().map_err(invalid)?,
            root: clean(spec.source.path.as_deref().unwrap_or(".")),
            variable_files: spec.variable_files.clone(),
            inputs: resolve::variables::resolve(spec, &objects, OnError::Fail).map_err(invalid)?,
            version_check: version_check(spec.required_version),
            options: plan_options(
                &spec.plan,
                &scope,
                &spec.terraform_workspace,
                engine_dialect(spec.dialect),
            )
            .map_err(invalid)?,
        })
    }

    /// The files of an inline or ConfigMap source, by relative path. `None` for a Git, OCI or Flux source.
    pub fn files(&self) -> Option<&BTreeMap<String, Arc<[u8]>>> {
        self.bundle.as_ref().map(|bundle| &bundle.files)
    }

    /// The environment of provider processes.
    pub fn env(&self) -> Vec<(OsString, OsString)> {
        self.inputs.process_env()
    }

    /// The names of the environment variables whose values may appear in messages.
    pub fn public_env(&self) -> Vec<String> {
        self.inputs.public_env()
    }

    /// The plan options that the spec selects.
    pub fn options(&self) -> &Options {
        &self.options
    }

    /// The effect of an unmet `required_version`.
    pub fn version_check(&self) -> VersionCheck {
        self.version_check
    }

    /// Parses the variable values for the root module in the local directory `root`. They include the values in its
    /// automatically loaded files and in `spec.variableFiles`.
    ///
    /// The top of the source is found by removing `spec.source.path` from the end of `root`, and is needed to locate
    /// `spec.variableFiles`. The caller must therefore not resolve symbolic links in `root`.
    pub fn variables(&self, root: &Path) -> Result<BTreeMap<Arc<str>, Input>, Diags> {
        let unreadable = |error: std::io::Error| {
            Diag::error(
                "Failed to read the root module",
                format!("{}: {error}.", root.display()),
            )
        };

        let files = read_config_files(root, "", self.options.dialect).map_err(unreadable)?;
        let mut tfvars = read_auto_tfvars(root).map_err(unreadable)?;
        let listed = variable_files::read(self.source_directory(root), &self.root, &self.variable_files);
        tfvars.extend(
            listed.map_err(|error| Diag::error("Failed to read a variable file", error.to_string()))?,
        );

        variables::parse(&files, self.options.dialect, &self.inputs.variables, tfvars)
    }

    /// Extends each error about a missing variable with a hint, which names the variable files that exist but that the
    /// Workspace does not use. `root` is as for [`Self::variables`].
    pub fn suggest_variable_files(&self, root: &Path, diags: &mut Diags) {
        let paths = || variable_files::find(self.source_directory(root), &self.root);
        variable_files::suggest(diags, &self.root, &self.variable_files, paths);
    }

    /// The top directory of the source: `root` without the components of `spec.source.path` at its end.
    fn source_directory<'a>(&self, root: &'a Path) -> &'a Path {
        let depth = self.root.split('/').filter(|name| *name != ".").count();
        let top = root
            .ancestors()
            .nth(depth)
            .filter(|top| !top.as_os_str().is_empty());
        top.unwrap_or(Path::new("."))
    }

    /// Masks the values in the plan that contain a secret but are not marked as sensitive, as the controller does for a
    /// published diff. `engine` is the redactor of the run that created the plan.
    ///
    /// Afterwards, the plan is suitable only for display.
    pub fn mask(&self, plan: &mut Plan, engine: ashlar_provider::Redactor) {
        mark_secret_copies(plan, &self.inputs.redactor.with_engine(engine));
    }

    /// Removes the sensitive input values from a text.
    pub fn redact(&self, text: &str) -> String {
        self.inputs.redactor.redact(text)
    }
}

/// One error for each reference to a ConfigMap, Secret or key that the input files lack.
fn missing_references(spec: &WorkspaceSpec, objects: &ReferencedObjects) -> Vec<String> {
    let mut errors = Vec::new();
    for reference in input_references(spec) {
        let Err(error) = objects.select(reference.kind, reference.name, reference.key, reference.optional)
        else {
            continue;
        };

        if objects.get(reference.kind, reference.name).is_ok() {
            errors.push(format!("{}: {error}", reference.field));
        } else {
            let object = objects.describe(reference.kind, reference.name);
            errors.push(format!(
                "{}: {object} is not in the input files.",
                reference.field
            ));
        }
    }
    errors
}

/// One error for each variable that reads another Workspace's output.
fn output_references(workspace: &Workspace) -> impl Iterator<Item = String> {
    workspace.spec.variables.iter().filter_map(|variable| {
        let reference = variable.value_from.as_ref()?.output_ref.as_ref()?;

        let own_namespace = workspace.metadata.namespace.as_deref().unwrap_or("default");
        let key = WorkspaceKey::new(&reference.name, reference.namespace.as_deref(), own_namespace);
        Some(format!(
            "spec.variables[{}].valueFrom.outputRef: only the operator can read the outputs of Workspace {key}. \
             In a copy of the manifest, replace valueFrom with value, or use a secretKeyRef. To print the \
             value, run: {}",
            variable.name,
            plugin_command("output", &key, &[&*reference.output])
        ))
    })
}

fn invalid(error: impl ToString) -> PreviewError {
    PreviewError::Invalid(error.to_string())
}
