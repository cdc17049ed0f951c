//! Selects the one environment of `create` without `--recursive`.
//!
//! It starts from the options, and adds only the files that are unambiguous. If several of the module's own files could apply,
//! the user must choose.

use std::collections::BTreeSet;

use anyhow::{bail, ensure};
use ashlar_command::manifest::bullets;

use super::{
    Environment,
    options::EnvironmentArgs,
    root::{Root, Variant, choice_of, evidence_of},
};
use crate::create::{
    backend,
    evidence::{Choice, Evidence},
    infer::{FileKind, Pairing, Relation},
    note::{Note, abridge},
    survey::Project,
    terraform_workspace,
};

const KINDS: [FileKind; 2] = [FileKind::Variables, FileKind::Backend];

impl Root<'_> {
    /// Determines the environment from the options, and unless `--no-detect` is set, from the module's files.
    pub(in crate::create) fn select(
        &self,
        args: &EnvironmentArgs,
        notes: &mut Vec<Note>,
    ) -> anyhow::Result<Environment> {
        let mut environment = self.project(args, notes)?;
        environment.add_options(self.checkout, self.module, args)?;

        // If the checkout has selected a Terraform workspace, the module probably has several states. The exception is
        // a backend that names its only workspace, because Terraform also records that workspace as selected.
        if environment.terraform_workspace.is_none()
            && !self.module.backend_arguments.contains_key("workspaces.name")
            && let Some(selected) = terraform_workspace::selected(self.checkout)
        {
            bail!(
                "The Terraform workspace {selected:?} is selected here, so the module has several states. \
                 Name one with --terraform-workspace."
            );
        }

        if args.no_detect {
            for kind in KINDS {
                environment
                    .evidence
                    .insert(choice_of(kind), Evidence::of_options());
            }
        } else {
            self.add_partner(&mut environment, notes);
            self.add_shared_files(&mut environment, args, notes);
            self.note_outside_files(&environment, notes);
            self.detect_files(&mut environment, notes)?;
        }
        Ok(environment)
    }

    /// The declarations of the one project in `atlantis.yaml` that agrees with the options.
    fn project(&self, args: &EnvironmentArgs, notes: &mut Vec<Note>) -> anyhow::Result<Environment> {
        let mut declared = Environment::default();
        declared.add_options(self.checkout, self.module, args)?;
        let mut projects = self.projects()?;
        projects.retain(|Variant { environment, .. }| {
            let workspace = environment.terraform_workspace.as_deref().unwrap_or("default");
            declared
                .terraform_workspace
                .as_ref()
                .is_none_or(|name| name == workspace)
                && declared
                    .variable_files
                    .iter()
                    .all(|file| environment.variable_files.contains(file))
                && declared
                    .backend
                    .files
                    .iter()
                    .all(|file| environment.backend.files.contains(file))
        });

        if projects.len() > 1 && projects.iter().any(|project| project.is_declared) {
            let names: Vec<_> = projects
                .iter()
                .filter_map(|project| project.name.as_ref())
                .collect();
            let text = format!(
                "atlantis.yaml has several projects for this module: {}. Pass --recursive for all of them, or select one \
                 with --terraform-workspace or its files.",
                abridge(&names)
            );
            notes.push(
                Note::need("--terraform-workspace", text)
                    .opens(Choice::TerraformWorkspace, "atlantis.yaml has several projects"),
            );
        }
        let Ok([mut project]) = <[_; 1]>::try_from(projects) else {
            return Ok(Environment::default());
        };

        for kind in KINDS {
            let is_inferred = project.pairing.files.iter().any(|file| file.kind == kind);
            if is_inferred || args.declares(kind) {
                project.declare(kind, Evidence::of_options());
                project.environment.evidence.remove(&choice_of(kind));
            }
        }
        Ok(project.environment)
    }

    /// If the options identify one environment by its files or its Terraform workspace, adds the remaining files of
    /// that environment. For example, `--var-file vars/prod.tfvars` adds the backend file `backends/prod.hcl`.
    fn add_partner(&self, environment: &mut Environment, notes: &mut Vec<Note>) {
        let workspace = &environment.terraform_workspace;
        let has_options =
            workspace.is_some() || KINDS.iter().any(|kind| !environment.files(*kind).is_empty());
        // A pairing matches if it agrees with every option that was given. Only a single match is used.
        let is_named = |pairing: &&Pairing| {
            let agrees = |kind: &FileKind| {
                environment.files(*kind).is_empty() || pairing.paths(*kind) == environment.files(*kind)
            };
            KINDS.iter().all(agrees) && (workspace.is_none() || pairing.spelling == *workspace)
        };

        let named: Vec<_> = self.inference.environments.iter().filter(is_named).collect();
        let [pairing] = named[..] else {
            return;
        };
        if !has_options || !environment.backend.settings.is_empty() || !pairing.choices.is_empty() {
            return;
        }

        for kind in KINDS {
            let partner = pairing.paths(kind);
            if environment.is_undecided(kind)
                && !partner.is_empty()
                && !partner.iter().any(|file| file.starts_with("../"))
            {
                notes.push(Note::info(format!(
                    "Using {}, of the same environment.",
                    partner.join(", ")
                )));
                environment.set_files(kind, partner, Evidence::inferred("files of the same environment"));
            }
        }
    }

    /// Selects the files outside the module if they form its only environment, and nothing about them is in doubt.
    fn add_shared_files(&self, environment: &mut Environment, args: &EnvironmentArgs, notes: &mut Vec<Note>) {
        let [pairing] = &self.inference.environments[..] else {
            return;
        };
        let is_in_doubt = self.doubt(&Variant::inferred(pairing.clone()), args).is_some()
            || self
                .hidden_files(environment, &pairing.files, args)
                .next()
                .is_some();
        if is_in_doubt || !pairing.label.is_empty() || !pairing.choices.is_empty() {
            return;
        }

        for kind in KINDS {
            let files = pairing.files.iter().filter(|file| file.kind == kind);
            let relation = files
                .map(|file| file.relation)
                .min()
                .filter(|relation| *relation != Relation::Inside);
            let is_located =
                kind == FileKind::Backend && backend::is_located_by(self.module, &environment.backend);
            if let Some(relation) = relation.filter(|_| environment.is_undecided(kind) && !is_located) {
                let files = pairing.paths(kind);
                notes.push(Note::info(format!(
                    "Using {}, the nearest that fit the module.",
                    files.join(", ")
                )));
                environment.set_files(kind, files, evidence_of(relation));
            }
        }
    }

    /// Lists the files outside the module's directory that one of its environments may use.
    fn note_outside_files(&self, environment: &Environment, notes: &mut Vec<Note>) {
        let pairings = self.inference.environments.iter().chain(&self.inference.possible);
        let mut outside: BTreeSet<_> = pairings
            .flat_map(|pairing| pairing.files.iter().chain(&pairing.choices))
            .collect();
        outside.extend(&self.hidden);
        outside.retain(|file| file.relation != Relation::Inside);

        for (kind, subject) in [
            (FileKind::Variables, "its variables"),
            (FileKind::Backend, "the location of a state"),
        ] {
            let files: Vec<_> = outside
                .iter()
                .filter(|file| file.kind == kind)
                .map(|file| &file.file)
                .collect();
            let is_located =
                kind == FileKind::Backend && backend::is_located_by(self.module, &environment.backend);
            if environment.is_undecided(kind) && !is_located && !files.is_empty() {
                let text = format!(
                    "Unused files outside the module set {subject}: {}. Pass {} for each one that this stack uses, or \
                     --no-detect if it uses none.",
                    abridge(&files),
                    kind.option()
                );
                notes.push(
                    Note::need(kind.option(), text)
                        .opens(choice_of(kind), "files outside the module may apply"),
                );
            }
        }
    }

    /// Selects a variable file and a backend file from the module's own directory. Fails if the files suggest several
    /// environments, so that the user must choose one.
    fn detect_files(&self, environment: &mut Environment, notes: &mut Vec<Note>) -> anyhow::Result<()> {
        let Self { checkout, module, .. } = self;
        let own = |kind| {
            let files = self
                .inference
                .candidates
                .iter()
                .filter(|file| file.relation == Relation::Inside && file.kind == kind);
            Vec::from_iter(files.map(|file| file.file.clone()))
        };
        let is_at_most_one = |kind: &FileKind| {
            BTreeSet::from_iter(own(*kind).iter().chain(environment.files(*kind))).len() <= 1
        };
        let has_one_environment = KINDS.iter().all(is_at_most_one)
            && environment.backend.settings.is_empty()
            && environment.terraform_workspace.is_none();

        let mut choices = Vec::new();
        for (kind, noun) in [(FileKind::Variables, "variable"), (FileKind::Backend, "backend")] {
            let files = own(kind);
            let has_settings = kind == FileKind::Backend && !environment.backend.settings.is_empty();
            if files.is_empty() || !environment.is_undecided(kind) || has_settings {
                continue;
            }

            // If the module also works without the file, its defaults may be a second environment.
            let is_needed = || match kind {
                FileKind::Variables => anyhow::Ok(
                    module.unset_variables(checkout, &files)? != module.unset_variables(checkout, &[])?,
                ),
                FileKind::Backend => Ok(!backend::is_complete(module)),
            };
            if has_one_environment && is_needed()? {
                notes.push(Note::info(format!("Using {}, the only {noun} file.", files[0])));
                environment.set_files(kind, files, evidence_of(Relation::Inside));
            } else {
                choices.extend(files.iter().map(|file| format!("{} {file}", kind.option())));
            }
        }

        ensure!(
            choices.is_empty(),
            "The module may have several environments. Pass --recursive for all of them, select the files of \
             one, or pass --no-detect to use none of these:{}",
            bullets(&choices)
        );

        if own(FileKind::Variables).len() > environment.variable_files.len()
            && backend::is_readable(module.backend.as_deref())
            && environment.backend.is_empty()
            && !environment.evidence.contains_key(&Choice::TerraformWorkspace)
        {
            notes.push(Note::info(
                "The module has other variable files. If each environment has its own state, select it with \
                 --terraform-workspace or --backend-config.",
            ));
        }
        Ok(())
    }
}

impl Environment {
    fn files(&self, kind: FileKind) -> &[String] {
        match kind {
            FileKind::Variables => &self.variable_files,
            FileKind::Backend => &self.backend.files,
        }
    }

    /// Whether no file of this kind is selected, and no project declares that there is none.
    fn is_undecided(&self, kind: FileKind) -> bool {
        self.files(kind).is_empty() && self.evidence.get(&choice_of(kind)) != Some(&Project::evidence())
    }

    fn set_files(&mut self, kind: FileKind, files: Vec<String>, evidence: Evidence) {
        match kind {
            FileKind::Variables => self.variable_files = files,
            FileKind::Backend => self.backend.files = files,
        }
        self.evidence.insert(choice_of(kind), evidence);
    }
}
