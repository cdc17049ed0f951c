//! The environments that `atlantis.yaml` and inference give a root module, before the options apply.

use super::Environment;
use crate::create::{
    backend::{self, Backend},
    checkout::Checkout,
    evidence::{Choice, Evidence},
    infer::{Candidate, FileKind, Inference, Pairing, Relation, Subject, hidden, infer},
    module::RootModule,
    note::Note,
    survey::{Project, Survey},
    words::words,
};

/// A root module, with everything that selects its environments.
pub(in crate::create) struct Root<'a> {
    pub(super) checkout: &'a Checkout,
    pub(super) module: &'a RootModule,
    pub(super) survey: &'a Survey,
    pub(super) inference: Inference,
    /// The files that would fit if another root did not hide them.
    pub(super) hidden: Vec<Candidate>,
    unset: Vec<String>,
}

/// One environment of a root module.
#[derive(Clone)]
pub(in crate::create) struct Variant {
    /// The value of `{environment}`.
    pub(in crate::create) name: Option<String>,
    /// The words that distinguish the name of its Workspace.
    pub(in crate::create) label: Vec<String>,
    pub(in crate::create) environment: Environment,
    pub(in crate::create) notes: Vec<Note>,
    /// The inferred files and choices, of the kinds that nothing declares.
    pub(super) pairing: Pairing,
    /// Whether a declaration shows that the environment exists.
    pub(in crate::create) is_declared: bool,
}

impl Variant {
    pub(super) fn inferred(pairing: Pairing) -> Self {
        let mut environment = Environment {
            variable_files: pairing.paths(FileKind::Variables),
            backend: Backend {
                files: pairing.paths(FileKind::Backend),
                ..Backend::default()
            },
            ..Environment::default()
        };
        for kind in [FileKind::Variables, FileKind::Backend] {
            let relations = pairing
                .files
                .iter()
                .filter(|file| file.kind == kind)
                .map(|file| file.relation);
            if let Some(relation) = relations.min() {
                environment
                    .evidence
                    .insert(choice_of(kind), evidence_of(relation));
            }
        }

        Self {
            name: pairing.name(),
            label: pairing.label.clone(),
            environment,
            notes: Vec::new(),
            pairing,
            is_declared: false,
        }
    }

    /// Discards the files of one kind, because a declaration replaces them.
    pub(super) fn declare(&mut self, kind: FileKind, evidence: Evidence) {
        match kind {
            FileKind::Variables => self.environment.variable_files.clear(),
            FileKind::Backend => self.environment.backend.files.clear(),
        }
        self.pairing.files.retain(|file| file.kind != kind);
        self.pairing.choices.retain(|file| file.kind != kind);
        self.environment.evidence.insert(choice_of(kind), evidence);
    }

    pub(super) fn rename(&mut self, name: &str) {
        self.name = Some(name.to_owned());
        // Without files of its own, `default` is just the module.
        self.label = if name == "default" && self.pairing.seed.is_none() {
            Vec::new()
        } else {
            words(name)
        };
        self.is_declared = true;
    }
}

pub(super) fn choice_of(kind: FileKind) -> Choice {
    match kind {
        FileKind::Variables => Choice::VariableFiles,
        FileKind::Backend => Choice::Backend,
    }
}

pub(super) fn evidence_of(relation: Relation) -> Evidence {
    Evidence::inferred(match relation {
        Relation::Inside => "files in the module's directory",
        Relation::Named => "files whose paths name the module",
        Relation::General => "the nearest shared files that fit the module",
    })
}

impl<'a> Root<'a> {
    pub(in crate::create) fn new(
        checkout: &'a Checkout,
        module: &'a RootModule,
        survey: &'a Survey,
    ) -> anyhow::Result<Self> {
        let unset = module.unset_variables(checkout, &[])?;
        Ok(Self {
            inference: infer(&survey.tree, &subject(checkout, module, &unset)),
            hidden: hidden(&survey.tree, &subject(checkout, module, &unset)),
            checkout,
            module,
            survey,
            unset,
        })
    }

    pub(super) fn named(&self, name: &str) -> Variant {
        let subject = subject(self.checkout, self.module, &self.unset);
        let mut variant = Variant::inferred(self.inference.named(&subject, name));
        variant.rename(name);
        variant
    }

    /// The projects of `atlantis.yaml` for this module. Inference supplies the files that they do not declare.
    pub(super) fn projects(&self) -> anyhow::Result<Vec<Variant>> {
        let projects: Vec<_> = self.survey.projects(&self.checkout.path).collect();
        let mut variants: Vec<Variant> = Vec::new();
        for project in &projects {
            let shares_workspace = projects
                .iter()
                .filter(|other| other.workspace == project.workspace)
                .count()
                > 1;
            for mut variant in self.inferred_for(project, shares_workspace) {
                self.apply(project, &mut variant)?;
                if !variants.iter().any(|other| {
                    other.label == variant.label && other.environment.is_like(&variant.environment)
                }) {
                    variants.push(variant);
                }
            }
        }
        Ok(variants)
    }

    fn inferred_for(&self, project: &Project, shares_workspace: bool) -> Vec<Variant> {
        let Inference {
            environments,
            possible,
            ..
        } = &self.inference;
        let declared: Vec<_> = project
            .variable_files
            .iter()
            .chain(&project.backend)
            .flatten()
            .collect();
        let has_seed = |pairing: &&Pairing| {
            pairing.seed.as_ref().is_some_and(|seed| {
                declared
                    .iter()
                    .any(|file| self.checkout.resolve(file) == self.checkout.resolve(&seed.file))
            })
        };
        let by_file = environments
            .iter()
            .chain(possible)
            .find(has_seed)
            .and_then(Pairing::name);

        // A project such as `network-prod` repeats the name of its directory.
        let directory = words(&self.checkout.path);
        let mut own_words = words(project.name.as_deref().unwrap_or_default());
        own_words.retain(|word| !directory.contains(word));
        let own_name = own_words.join("-");
        let is_distinctive =
            shares_workspace || environments.iter().any(|pairing| pairing.is_named(&own_name));

        let name = match by_file {
            _ if project.workspace != "default" && !shares_workspace => Some(project.workspace.clone()),
            Some(name) => Some(name),
            None => (is_distinctive && !own_name.is_empty()).then_some(own_name),
        };
        match name {
            Some(name) => vec![self.named(&name)],
            None if project.variable_files.is_some() && project.backend.is_some() => {
                vec![Variant::inferred(Pairing::default())]
            }
            None => environments.iter().cloned().map(Variant::inferred).collect(),
        }
    }

    fn apply(&self, project: &Project, variant: &mut Variant) -> anyhow::Result<()> {
        if let Some(files) = &project.variable_files {
            variant.declare(FileKind::Variables, Project::evidence());
            for file in files {
                variant
                    .environment
                    .variable_files
                    .push(self.checkout.locate("atlantis.yaml", file)?);
            }
        }

        let ty = self.module.backend.as_deref();
        if let Some(values) = project.backend.as_ref().filter(|_| backend::is_readable(ty)) {
            // A credential stays out of the manifest. The backend's own notes then ask for one.
            let is_public = |value: &&String| {
                value
                    .split_once('=')
                    .is_none_or(|(name, value)| ty.is_some_and(|ty| backend::is_public(ty, name, value)))
            };
            let values: Vec<_> = values.iter().filter(is_public).cloned().collect();
            variant.declare(FileKind::Backend, Project::evidence());
            variant
                .environment
                .backend
                .add_options(self.checkout, self.module, &values)?;
        }

        let environment = &mut variant.environment;
        if self.module.backend_arguments.contains_key("workspaces.name") {
            return Ok(());
        }
        if project.selects_workspace {
            environment.terraform_workspace =
                (project.workspace != "default").then(|| project.workspace.clone());
            environment
                .evidence
                .insert(Choice::TerraformWorkspace, Project::evidence());
        } else if project.workspace != "default" {
            let reason = "atlantis.yaml names a workspace, but its workflow runs its own commands";
            environment
                .evidence
                .insert(Choice::TerraformWorkspace, Evidence::open(reason));
        }
        Ok(())
    }
}

fn subject<'a>(checkout: &'a Checkout, module: &'a RootModule, unset: &'a [String]) -> Subject<'a> {
    Subject {
        path: &checkout.path,
        variables: &module.variables,
        unset,
        backend: module.backend.as_deref(),
        has_partial_backend: !backend::is_complete(module),
        reads_workspace: module.reads_workspace,
    }
}
