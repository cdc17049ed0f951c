//! Determines every environment of a root module, for `--recursive`.

use std::collections::BTreeSet;

use anyhow::ensure;

use super::{
    options::{EnvironmentArgs, Placeholders},
    root::{Root, Variant},
};
use crate::create::{
    checkout::file_name,
    evidence::Evidence,
    infer::{FileKind, Pairing, Relation},
    note::Note,
    words::words,
};

impl Root<'_> {
    /// Returns each environment, or the error that prevents its Workspace. The result is empty if the module has none of the
    /// environments that the options name. `uses_name` is whether any option has `{environment}`.
    pub(in crate::create) fn all(
        &self,
        args: &EnvironmentArgs,
        uses_name: bool,
    ) -> anyhow::Result<Vec<anyhow::Result<Variant>>> {
        let mut variants = self.projects()?;
        if variants.is_empty() {
            variants.extend(self.inference.environments.iter().cloned().map(Variant::inferred));
        }
        let Some(list) = args
            .terraform_workspace
            .as_ref()
            .filter(|list| list.contains(','))
        else {
            return self.in_workspace(variants, args, uses_name);
        };

        // If some of the workspaces are named after environments, each of the others is an environment too.
        let names = BTreeSet::from_iter(list.split(',').map(str::trim));
        let are_environments =
            args.environment.is_empty() && names.iter().any(|name| of_workspace(&variants, name).is_some());
        let mut all = Vec::new();
        for name in names {
            let mut args = args.clone();
            args.terraform_workspace = Some(name.to_owned());
            let own = if are_environments {
                vec![
                    of_workspace(&variants, name)
                        .cloned()
                        .unwrap_or_else(|| self.named(name)),
                ]
            } else {
                variants.clone()
            };
            let own = self.in_workspace(own, &args, uses_name)?.into_iter();
            all.extend(own.map(|variant| variant.map(|variant| self.with_workspace_in_label(variant))));
        }
        Ok(all)
    }

    fn with_workspace_in_label(&self, mut variant: Variant) -> Variant {
        let workspace = variant
            .environment
            .terraform_workspace
            .as_deref()
            .filter(|name| *name != "default");
        let mut added = words(workspace.unwrap_or_default());
        let directory = words(file_name(&self.checkout.path));
        added.retain(|word| !variant.label.contains(word) && !directory.contains(word));
        variant.label.extend(added);

        // The Workspace's name begins with that of the directory already.
        if let Some(rest @ [_, ..]) = variant.label.strip_prefix(&directory[..]) {
            variant.label = rest.to_vec();
        }
        variant
    }

    /// Like [`Self::all`], with at most one name in `--terraform-workspace`.
    fn in_workspace(
        &self,
        variants: Vec<Variant>,
        args: &EnvironmentArgs,
        uses_name: bool,
    ) -> anyhow::Result<Vec<anyhow::Result<Variant>>> {
        let selected = match self.declared_names(args, uses_name, &variants)? {
            Some(names) => names.iter().map(|name| self.variant(&variants, name)).collect(),
            None => self.narrow(variants, args),
        };
        let (mut variants, mut failures) = (Vec::new(), Vec::new());
        for variant in selected {
            match self.with_options(variant, args) {
                Ok(variant) => variants.push(variant),
                Err(error) => failures.push(Err(error)),
            }
        }

        // The options may have replaced all files that distinguished the environments.
        if let [first, second, ..] = &variants[..]
            && !uses_name
            && !second.is_declared
            && variants.iter().all(|other| {
                other.environment.is_like(&first.environment) && other.pairing.choices.is_empty()
            })
        {
            variants.truncate(1);
            variants[0].name = None;
            variants[0].label.clear();
        }

        self.note_open(&mut variants, args);
        Ok(variants.into_iter().map(Ok).chain(failures).collect())
    }

    /// The environments that `--environment`, or the files with `{environment}`, give this module.
    fn declared_names(
        &self,
        args: &EnvironmentArgs,
        uses_name: bool,
        variants: &[Variant],
    ) -> anyhow::Result<Option<Vec<String>>> {
        let with_files = args.environments_with_files(self.checkout)?;
        if args.environment.is_empty() {
            ensure!(
                with_files.as_ref().is_none_or(|names| !names.is_empty()),
                "No tracked file matches the options with {{environment}}. Correct the path, or --exclude this directory."
            );
            return Ok(with_files.map(Vec::from_iter));
        }

        let is_unnamed = variants.iter().all(|variant| variant.name.is_none());
        let has_own_files = args.environment.len() == 1 && args.files().next().is_some();
        let exists = |name: &&String| match &with_files {
            Some(names) => names.contains(*name),
            None => {
                variants.iter().any(|variant| has_name(variant, name))
                    || self
                        .named(name)
                        .pairing
                        .seed
                        .is_some_and(|seed| is_unnamed || seed.relation != Relation::General)
                    || (uses_name && is_unnamed)
                    || has_own_files
            }
        };
        let mut names: Vec<_> = args.environment.iter().filter(exists).cloned().collect();
        names.sort();
        names.dedup();
        Ok(Some(names))
    }

    fn variant(&self, variants: &[Variant], name: &str) -> Variant {
        match variants.iter().find(|variant| has_name(variant, name)) {
            Some(variant) => Variant {
                is_declared: true,
                ..variant.clone()
            },
            None => self.named(name),
        }
    }

    /// If the options name a file or the Terraform workspace of one environment, selects that environment.
    fn narrow(&self, variants: Vec<Variant>, args: &EnvironmentArgs) -> Vec<Variant> {
        let placeholders = Placeholders {
            path: &self.checkout.path,
            environment: None,
        };
        let files = args
            .files()
            .filter_map(|file| self.checkout.locate("", &placeholders.expand(file).ok()?).ok());
        let files: Vec<_> = files.collect();
        let workspace = args
            .terraform_workspace
            .as_ref()
            .and_then(|name| placeholders.expand(name).ok());
        let workspace = workspace.filter(|name| name != "default");

        let known: Vec<_> = self
            .inference
            .environments
            .iter()
            .chain(&self.inference.possible)
            .collect();
        let has = |pairing: &Pairing, file: &String| pairing.files.iter().any(|own| own.file == *file);
        let owners = files.iter().filter_map(|file| {
            let owners: Vec<_> = known.iter().filter(|pairing| has(pairing, file)).collect();
            <[_; 1]>::try_from(owners).ok()?[0].name()
        });
        let mut names: Vec<_> = owners.collect();
        names.dedup();

        let own = workspace
            .as_ref()
            .and_then(|name| of_workspace(&variants, name)?.name.clone());
        let is_unnamed = variants.iter().all(|variant| variant.name.is_none());
        match (&names[..], own.or(workspace.filter(|_| is_unnamed))) {
            ([name], _) => vec![self.variant(&variants, name)],
            (_, Some(name)) => vec![self.variant(&variants, &name)],
            _ => variants,
        }
    }

    fn with_options(&self, mut variant: Variant, args: &EnvironmentArgs) -> anyhow::Result<Variant> {
        let mut args = args.expand(&Placeholders {
            path: &self.checkout.path,
            environment: variant.name.as_deref(),
        })?;
        variant.notes.extend(Note::unused_options(
            &args.remove_inapplicable(self.module.backend.as_deref()),
        ));

        for kind in [FileKind::Variables, FileKind::Backend] {
            if args.declares(kind) {
                variant.declare(kind, Evidence::of_options());
            }
        }
        let result = variant.environment.add_options(self.checkout, self.module, &args);
        match (result, &variant.name) {
            (Err(error), Some(name)) => Err(error.context(format!("Environment {name}"))),
            (result, _) => result.map(|()| variant),
        }
    }
}

fn has_name(variant: &Variant, name: &str) -> bool {
    variant
        .name
        .as_deref()
        .is_some_and(|own| words(own) == words(name))
        || variant.pairing.is_named(name)
}

/// The environment that a Terraform workspace such as `prod` or `network-prod` is named after.
fn of_workspace<'a>(variants: &'a [Variant], workspace: &str) -> Option<&'a Variant> {
    let own = words(workspace);
    let is_named = |variant: &&Variant| !variant.label.is_empty() && own.ends_with(&variant.label);
    let exact = variants.iter().find(|variant| has_name(variant, workspace));
    exact.or_else(|| {
        variants
            .iter()
            .filter(is_named)
            .max_by_key(|variant| variant.label.len())
    })
}
