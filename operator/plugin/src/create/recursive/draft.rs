//! Builds the future Workspaces of `create --recursive`, for one directory at a time.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::ensure;
use serde_json::Value as Json;

use crate::create::{
    args::Args,
    backend,
    checkout::Checkout,
    environment::{ENVIRONMENT, Placeholders, Root},
    module::RootModule,
    name,
    note::Note,
    stack::Stack,
    survey::Survey,
};

/// A stack whose state has not yet been compared with those of the others.
pub(super) struct Draft {
    pub(super) name: String,
    /// The directory of the root module or unit.
    pub(super) directory: String,
    /// The name of the environment.
    pub(super) environment: Option<String>,
    pub(super) stack: Stack,
    pub(super) notes: Vec<Note>,
}

pub(super) struct Drafter<'a> {
    args: &'a Args,
    survey: &'a Survey,
    git: &'a Json,
    /// The Workspace names that are in use.
    taken: BTreeSet<String>,
}

impl<'a> Drafter<'a> {
    pub(super) fn new(top: &Checkout, args: &'a Args, survey: &'a Survey, git: &'a Json) -> Self {
        // Reserve the Workspace name of every directory, so that the Workspace of an environment cannot take it. A unit
        // must keep that name, because its dependents refer to it.
        let paths = top.repository.modules.iter();
        Self {
            taken: paths.map(|path| name_of(&top.at(path), git)).collect(),
            args,
            survey,
            git,
        }
    }

    pub(super) fn unit(&self, unit: &Checkout) -> anyhow::Result<Draft> {
        let mut options = self.args.environment.expand(&Placeholders {
            path: &unit.path,
            environment: None,
        })?;
        ensure!(
            !options
                .terraform_workspace
                .as_ref()
                .is_some_and(|name| name.contains(',')),
            "A Terragrunt unit takes one name in --terraform-workspace. Pass it in a separate command."
        );
        let mut notes = Vec::new();
        let mut stack = self.args.convert_unit(unit, self.survey, self.git, &mut notes)?;
        notes.extend(Note::unused_options(
            &options.remove_inapplicable(stack.module.backend.as_deref()),
        ));
        stack.add_options(&options)?;

        Ok(Draft {
            name: name_of(unit, self.git),
            directory: unit.path.clone(),
            environment: None,
            stack,
            notes,
        })
    }

    /// Returns a draft or an error for each environment of a root module.
    pub(super) fn root(&mut self, checkout: &Checkout) -> anyhow::Result<Vec<anyhow::Result<Draft>>> {
        let Self {
            args, survey, git, ..
        } = *self;
        let mut notes = Vec::new();
        let mut module = RootModule::read(
            checkout,
            &BTreeMap::new(),
            survey.dialect(checkout, args.dialect),
            &mut notes,
        )?;
        module.backend = module.backend.or(args.environment.backend_type()?);
        let uses_name = args
            .environment
            .values()
            .chain(args.credentials.values())
            .any(|value| value.contains(ENVIRONMENT));
        let variants = Root::new(checkout, &module, survey)?.all(&args.environment, uses_name)?;

        if variants
            .iter()
            .flatten()
            .all(|variant| !variant.label.is_empty() && !variant.is_declared)
            && backend::is_complete(&module)
            && module.unset_variables(checkout, &[])?.is_empty()
        {
            notes.push(Note::info(
                "The module also works without the files of an environment. If you deploy it that way too, create that \
                 Workspace with --no-detect.",
            ));
        }

        let (name, scripts) = (name_of(checkout, git), survey.scripts(&checkout.path));
        let drafts = variants.into_iter().map(|variant| {
            let variant = variant?;
            Ok(Draft {
                name: name::of_environment(&name, &variant.label, &mut self.taken),
                directory: checkout.path.clone(),
                environment: variant.name,
                stack: Stack::new(
                    checkout,
                    module.clone(),
                    git,
                    variant.environment,
                    scripts.clone(),
                ),
                notes: [notes.clone(), variant.notes].concat(),
            })
        });
        Ok(drafts.collect())
    }
}

fn name_of(directory: &Checkout, git: &Json) -> String {
    name::of_directory(directory, git["url"].as_str().unwrap_or_default())
}
