//! Notes the files and environments that the user must choose or confirm.
//!
//! Unlike inference, this step knows the other root modules. It uses them only to add and remove questions, and never changes
//! the files of a Workspace.

use ashlar_value::Dialect;

use super::{
    Environment,
    options::{EnvironmentArgs, Placeholders},
    root::{Root, Variant, choice_of},
};
use crate::{
    create::{
        answer::{Answer, asked, option},
        backend,
        checkout::{ancestors, file_name, parent},
        evidence::Basis,
        infer::{Candidate, FileKind, Relation, is_generic, is_shared_name},
        note::{Note, abridge},
        words::words,
    },
    generated::relative_path,
};

impl Root<'_> {
    pub(super) fn note_open(&self, variants: &mut [Variant], args: &EnvironmentArgs) {
        for variant in variants {
            let has_location = backend::is_located_by(self.module, &variant.environment.backend);
            let hidden: Vec<_> = self
                .hidden_files(&variant.environment, &variant.pairing.files, args)
                .cloned()
                .collect();
            let choices = &mut variant.pairing.choices;
            choices.extend(hidden);
            choices.retain(|file| !(file.kind == FileKind::Backend && has_location));

            let is_settled = |seed: &Candidate| {
                args.declares(seed.kind) || (seed.kind == FileKind::Backend && has_location)
            };
            let possible = self.inference.possible.iter().filter(|_| !variant.is_declared);
            let possible = possible.filter_map(|pairing| Some((pairing.name()?, pairing.seed.as_ref()?)));
            let possible: Vec<_> = possible.filter(|(_, seed)| !is_settled(seed)).collect();
            if !possible.is_empty() {
                variant.notes.push(possible_environments(&possible));
                continue;
            }
            let doubt = if variant.is_declared {
                None
            } else {
                self.doubt(variant, args)
            };
            variant.notes.extend(doubt);
            variant.notes.extend(self.choices(variant, args));
        }
    }

    /// The hidden files of an undeclared kind that are at least as near as the `selected` ones, or that name the module.
    pub(super) fn hidden_files<'a>(
        &'a self,
        environment: &'a Environment,
        selected: &'a [Candidate],
        args: &'a EnvironmentArgs,
    ) -> impl Iterator<Item = &'a Candidate> {
        self.hidden.iter().filter(move |file| {
            let evidence = environment.evidence.get(&choice_of(file.kind));
            let is_nearer = |other: &Candidate| other.kind == file.kind && other.distance < file.distance;
            let is_declared = args.declares(file.kind)
                || evidence.is_some_and(|evidence| evidence.basis == Basis::Declared);
            !is_declared && (file.relation == Relation::Named || !selected.iter().any(is_nearer))
        })
    }

    /// Another root module whose path a file outside this one repeats more closely, and whose variables it sets.
    fn other_owner(&self, file: &Candidate) -> Option<&String> {
        let path = format!("-{}-", words(&file.file).join("-"));
        let repeated = |name: &str| {
            let words = words(name);
            let is_repeated = !is_generic(name)
                && !is_shared_name(name)
                && path.contains(&format!("-{}-", words.join("-")));
            if is_repeated { words.len() } else { 0 }
        };
        let closeness = |root: &str| root.split('/').map(repeated).sum::<usize>();

        let mut others = self
            .survey
            .roots
            .iter()
            .filter(|_| file.relation != Relation::Inside);
        others.find(|other| {
            repeated(file_name(other)) > 0
                && closeness(other) > closeness(&self.checkout.path)
                && (file.kind == FileKind::Backend
                    || file
                        .names
                        .is_subset(&self.checkout.at(other).outline(Dialect::OpenTofu).variables))
        })
    }

    /// A question if an inferred file may belong to another module, or if shared files are the only sign of the environment.
    pub(super) fn doubt(&self, variant: &Variant, args: &EnvironmentArgs) -> Option<Note> {
        let files = &variant.pairing.files;
        if let Some((file, other)) = files
            .iter()
            .find_map(|file| Some((file, self.other_owner(file)?)))
        {
            let text = format!(
                "{} may belong to the module in {other}. Pass the files or --environment of this module.",
                file.file
            );
            let note = Note::need(format!("confirm {}", file.option()), text)
                .opens(choice_of(file.kind), "a file is named after another root module");
            return Some(match &variant.name {
                Some(name) => note.answered_by(Answer::Environments(vec![name.clone()])),
                None => note.answered_by(Answer::Files(self.file_options(variant, args))),
            });
        }

        let seed = variant
            .pairing
            .seed
            .as_ref()
            .filter(|seed| files.contains(seed))?;
        let directory = relative_path("", &format!("{}/{}", self.checkout.path, parent(&seed.file)));
        let ancestor =
            ancestors(&directory).find(|path| ancestors(&self.checkout.path).any(|own| own == *path))?;
        let is_neighbor =
            |other: &String| *other != self.checkout.path && ancestors(other).any(|path| path == ancestor);
        let has_own_file = files.iter().any(|file| file.relation != Relation::General);
        if has_own_file || !self.survey.roots.iter().any(is_neighbor) {
            return None;
        }

        let note = Note::need(
            "confirm the environment",
            "The environment is a guess from files that several root modules share. Pass --environment with those in \
             which the module is deployed.",
        );
        let note = note.opens(
            choice_of(seed.kind),
            "several root modules share the files of the environment",
        );
        Some(note.answered_by(Answer::Environments(vec![variant.name.clone()?])))
    }

    fn choices(&self, variant: &Variant, args: &EnvironmentArgs) -> Option<Note> {
        let choices = &variant.pairing.choices;
        let mut options: Vec<_> = choices.iter().map(Candidate::option).collect();
        options.sort();
        if options.is_empty() {
            return None;
        }

        let mut note = Note::need(
            format!("choose among: {}", abridge(&options)),
            format!(
                "The names do not show which of these files apply: {}.",
                options.join(", ")
            ),
        );
        for file in choices {
            note = note.opens(
                choice_of(file.kind),
                "the names do not show whether further files apply",
            );
        }
        if let Some(name) = &variant.name {
            note = note.answered_by(Answer::Environments(vec![name.clone()]));
        }
        Some(note.answered_by(Answer::Files(self.file_options(variant, args))))
    }

    /// The options that declare all files of an environment, including its choices. Files that `args` declare are omitted.
    fn file_options(&self, variant: &Variant, args: &EnvironmentArgs) -> String {
        let placeholders = Placeholders {
            path: &self.checkout.path,
            environment: variant.name.as_deref(),
        };
        let environment = &variant.environment;
        let mut options = vec!["--no-detect".to_owned()];
        for (kind, selected, variable) in [
            (FileKind::Variables, &environment.variable_files, "VAR_FILE"),
            (FileKind::Backend, &environment.backend.files, "BACKEND_FILE"),
        ] {
            if args.declares(kind) {
                continue;
            }
            let spell = |file: &String| option(kind.option(), &placeholders.generalize(file));
            let mut choices: Vec<_> = variant
                .pairing
                .choices
                .iter()
                .filter(|file| file.kind == kind)
                .collect();
            choices.sort_by_key(|file| {
                !is_shared_name(file_name(&file.file).split('.').next().unwrap_or_default())
            });

            // The more general file comes first, and it usually has the shorter path.
            let length = selected.last().map_or(0, |file| words(file).len());
            let is_general =
                |file: &&&Candidate| file.relation == Relation::General || words(&file.file).len() < length;
            let (shared, own): (Vec<&Candidate>, Vec<_>) = choices.iter().partition(is_general);

            // Files that set the same name are alternatives, so the command cannot propose them together.
            if Candidate::are_disjoint(choices.iter().copied()) {
                options.extend(shared.iter().map(|file| spell(&file.file)));
                options.extend(selected.iter().map(spell));
                options.extend(own.iter().map(|file| spell(&file.file)));
            } else {
                options.extend(selected.iter().map(spell));
                options.push(asked(kind.option(), "", variable));
            }
        }
        options.join(" ")
    }
}

/// `possible` has the name of each environment, and the shared file that shows it.
fn possible_environments(possible: &[(String, &Candidate)]) -> Note {
    let (names, files): (Vec<_>, Vec<_>) = possible
        .iter()
        .map(|(name, seed)| (name.clone(), &seed.file))
        .unzip();
    let mut note = Note::need(
        format!("choose environments: {}", abridge(&names)),
        format!(
            "Nothing shows which of these shared files the module uses: {}. Pass --environment with the environments in \
             which it is deployed, or --no-detect if it uses none.",
            abridge(&files)
        ),
    );
    for (_, seed) in possible {
        note = note.opens(
            choice_of(seed.kind),
            "nothing shows which shared files the module uses",
        );
    }
    note.answered_by(Answer::Environments(names))
}
