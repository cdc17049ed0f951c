//! Selects the variable files, backend settings and Terraform workspace of a module.
//!
//! Together they form an *environment*, which selects one state of the module. `create` calls [`Environment::select`]
//! for a single root module. That function starts from the command-line options, and adds only the files that are
//! unambiguous. If several files could apply, the user must choose.
//!
//! `catalog` supplies the *candidates*, which are the files that the module may use. A *pairing* is a group of
//! candidates whose names suggest one environment.

use std::collections::BTreeSet;

use anyhow::{bail, ensure};
use ashlar_command::manifest::bullets;

use super::{
    backend::{self, Backend},
    catalog::{Candidate, Catalog, FileKind, Relation},
    checkout::Checkout,
    label::Subject,
    module::RootModule,
    note::{Note, abridge},
    pairing::{Pairing, pair},
    terraform_workspace,
};

#[derive(clap::Args)]
#[command(next_help_heading = "Environment options")]
pub(super) struct EnvironmentArgs {
    /// Variable file, relative to DIR. Repeat for several; later files take precedence.
    #[arg(long, value_name = "FILE")]
    var_file: Vec<String>,
    /// Backend file relative to DIR, or one setting, as for `terraform init`. Credentials are rejected. Repeat for several.
    #[arg(long, value_name = "FILE|NAME=VALUE")]
    backend_config: Vec<String>,
    /// Terraform workspace, as `terraform workspace list` shows it. Required if the checkout has selected one other than `default`.
    #[arg(long, value_name = "NAME")]
    pub(super) terraform_workspace: Option<String>,
    /// Do not look for variable files and backend files.
    #[arg(long)]
    no_detect: bool,
}

/// The files and settings that select one state of a module.
#[derive(Default)]
pub(super) struct Environment {
    pub(super) variable_files: Vec<String>,
    pub(super) backend: Backend,
    pub(super) terraform_workspace: Option<String>,
}

impl From<&Pairing> for Environment {
    fn from(pairing: &Pairing) -> Self {
        Self {
            variable_files: pairing.variable_files.clone(),
            backend: Backend {
                files: pairing.backend_files.clone(),
                ..Backend::default()
            },
            terraform_workspace: None,
        }
    }
}

impl Environment {
    /// Determines the environment from the options, and unless `--no-detect` is set, from the module's files.
    pub(super) fn select(
        checkout: &Checkout,
        module: &RootModule,
        args: &EnvironmentArgs,
        notes: &mut Vec<Note>,
    ) -> anyhow::Result<Self> {
        let mut environment = Self::default();
        environment.add_options(checkout, module, args)?;

        // If the checkout has selected a Terraform workspace, the module probably has several states. The exception is
        // a backend that names its only workspace, because Terraform also records that workspace as selected.
        if environment.terraform_workspace.is_none()
            && !module.backend_arguments.contains_key("workspaces.name")
            && let Some(selected) = terraform_workspace::selected(checkout)
        {
            bail!(
                "The Terraform workspace {selected:?} is selected here, so the module has several states. \
             Name one with --terraform-workspace."
            );
        }

        if !args.no_detect {
            let candidates = Catalog::new(checkout).candidates(checkout, module);
            environment.add_partner(&pairings(checkout, module, &candidates)?, notes);
            environment.note_outside_files(&candidates, notes);
            environment.detect_files(checkout, module, &candidates, notes)?;
        }
        Ok(environment)
    }

    pub(super) fn add_options(
        &mut self,
        checkout: &Checkout,
        module: &RootModule,
        args: &EnvironmentArgs,
    ) -> anyhow::Result<()> {
        for file in &args.var_file {
            self.variable_files.push(checkout.locate("--var-file", file)?);
        }
        self.backend.add_options(checkout, module, &args.backend_config)?;
        if args.terraform_workspace.is_some() {
            self.terraform_workspace.clone_from(&args.terraform_workspace);
        }
        Ok(())
    }

    /// If the options identify one environment by its files or its Terraform workspace, adds the remaining files of
    /// that environment. For example, `--var-file vars/prod.tfvars` adds the backend file `backends/prod.hcl`.
    fn add_partner(&mut self, pairings: &[Pairing], notes: &mut Vec<Note>) {
        let workspace = &self.terraform_workspace;
        let has_options =
            !self.variable_files.is_empty() || !self.backend.files.is_empty() || workspace.is_some();
        // A pairing matches if it agrees with every option that was given. Only a single match is used.
        let is_named = |pairing: &&Pairing| {
            (self.variable_files.is_empty() || pairing.variable_files == self.variable_files)
                && (self.backend.files.is_empty() || pairing.backend_files == self.backend.files)
                && (workspace.is_none() || pairing.spelling == *workspace)
        };

        let named: Vec<_> = pairings.iter().filter(is_named).collect();
        let [pairing] = named[..] else {
            return;
        };
        // `choices` lists further files that the environment may need. The user must decide on those.
        if !has_options || !self.backend.settings.is_empty() || !pairing.choices.is_empty() {
            return;
        }

        for (own, partner) in [
            (&mut self.variable_files, &pairing.variable_files),
            (&mut self.backend.files, &pairing.backend_files),
        ] {
            let is_outside_module = partner.iter().any(|file| file.starts_with("../"));
            if own.is_empty() && !partner.is_empty() && !is_outside_module {
                own.clone_from(partner);
                notes.push(Note::info(format!(
                    "Using {}, of the same environment.",
                    partner.join(", ")
                )));
            }
        }
    }

    /// Adds a note that lists the candidates outside the module's directory. They may belong to another module, so they are
    /// never selected automatically.
    fn note_outside_files(&self, candidates: &[Candidate], notes: &mut Vec<Note>) {
        let outside = |kind| {
            [Relation::Named, Relation::General]
                .map(|relation| files(candidates, relation, kind))
                .concat()
        };
        let variables = outside(FileKind::Variables);
        let backends = outside(FileKind::Backend);

        if self.variable_files.is_empty() && !variables.is_empty() {
            notes.push(unused_files_note(&variables, "its variables", "--var-file"));
        }
        if self.backend.is_empty() && !backends.is_empty() {
            notes.push(unused_files_note(
                &backends,
                "the location of a state",
                "--backend-config",
            ));
        }
    }

    /// Selects a variable file and a backend file from the module's own directory. Fails if the files suggest several
    /// environments, so that the user must choose one.
    fn detect_files(
        &mut self,
        checkout: &Checkout,
        module: &RootModule,
        candidates: &[Candidate],
        notes: &mut Vec<Note>,
    ) -> anyhow::Result<()> {
        let variables = files(candidates, Relation::Inside, FileKind::Variables);
        let backends = files(candidates, Relation::Inside, FileKind::Backend);
        let is_at_most_one_file = |found: &[String], named: &[String]| {
            found.iter().chain(named).collect::<BTreeSet<_>>().len() <= 1
        };
        let has_one_environment = is_at_most_one_file(&variables, &self.variable_files)
            && is_at_most_one_file(&backends, &self.backend.files)
            && self.backend.settings.is_empty()
            && self.terraform_workspace.is_none();

        let mut choices = Vec::new();
        if self.variable_files.is_empty() && !variables.is_empty() {
            // Select the file only if it sets a required variable. If it sets none, the module also works without the
            // file, and the variables' defaults may be a second environment.
            if has_one_environment
                && module.unset_variables(checkout, &variables)? != module.unset_variables(checkout, &[])?
            {
                notes.push(Note::info(format!(
                    "Using {}, the only variable file.",
                    variables[0]
                )));
                self.variable_files.clone_from(&variables);
            } else {
                choices.extend(variables.iter().map(|file| format!("--var-file {file}")));
            }
        }

        if self.backend.is_empty() && !backends.is_empty() {
            if has_one_environment && !backend::is_complete(module) {
                notes.push(Note::info(format!(
                    "Using {}, the only backend file.",
                    backends[0]
                )));
                self.backend.files = backends;
            } else {
                choices.extend(backends.iter().map(|file| format!("--backend-config {file}")));
            }
        }

        ensure!(
            choices.is_empty(),
            "The module may have several environments. Pass --recursive for all of them, select the files of \
             one, or pass --no-detect to use none of these:{}",
            bullets(&choices)
        );

        if variables.len() > self.variable_files.len()
            && backend::is_readable(module)
            && self.backend.is_empty()
            && self.terraform_workspace.is_none()
        {
            notes.push(Note::info(
                "The module has other variable files. If each environment has its own state, select it with \
             --terraform-workspace or --backend-config.",
            ));
        }
        Ok(())
    }
}

/// Groups the candidates into the module's environments.
pub(super) fn pairings(
    checkout: &Checkout,
    module: &RootModule,
    candidates: &[Candidate],
) -> anyhow::Result<Vec<Pairing>> {
    let subject = Subject {
        path: &checkout.path,
        variables: &module.variables,
        unset: &module.unset_variables(checkout, &[])?,
        reads_workspace: module.reads_workspace,
        has_partial_backend: !backend::is_complete(module),
    };
    Ok(pair(&subject, candidates))
}

fn files(candidates: &[Candidate], relation: Relation, kind: FileKind) -> Vec<String> {
    let matching = candidates
        .iter()
        .filter(|candidate| candidate.relation == relation && candidate.kind == kind);
    matching.map(|candidate| candidate.file.clone()).collect()
}

fn unused_files_note(files: &[String], subject: &str, option: &str) -> Note {
    Note::info(format!(
        "Unused files outside the module set {subject}: {}. Pass {option} for each one that this \
         stack uses, or --recursive to select them by name.",
        abridge(files)
    ))
}
