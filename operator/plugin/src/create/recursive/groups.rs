//! Groups the Workspaces by the options that they lack, and writes one command for each group. It has no I/O.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use ashlar_value::Dialect;

use super::{report::Row, selection::Selection};
use crate::create::{
    answer::{Answer, option},
    args::Args,
    evidence::{Basis, Choice},
    note::Note,
};

pub(super) struct Group {
    /// Indices of the report's rows.
    pub(super) rows: Vec<usize>,
    /// What the command adds to the present one.
    answers: BTreeSet<Answer>,
    pub(super) command: String,
}

impl Group {
    pub(super) fn has_answers(&self) -> bool {
        !self.answers.is_empty()
    }

    /// Whether the command meets a need, at least in part.
    pub(super) fn answers(&self, note: &Note) -> bool {
        note.answers.iter().any(|answer| self.answers.contains(answer))
    }
}

/// What the members of a group must have in common, for one command to suit them all.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Key {
    answers: BTreeSet<Answer>,
    /// Whether the Workspaces lack an option of the kinds that the whole group can share.
    has_shared_answers: bool,
    /// Set if the dialect of any Workspace is open.
    dialect: Option<Dialect>,
    environments: Environments,
}

#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Environments {
    /// The command needs no `--environment`.
    #[default]
    Implied,
    /// It lists all environments of all members.
    All,
    /// It lists these, because the other environments of the members need other options.
    Only(BTreeSet<String>),
}

pub(super) struct Context<'a> {
    pub(super) args: &'a Args,
    pub(super) namespace: Option<&'a str>,
    pub(super) selection: &'a Selection,
    /// The notes that apply to every Workspace.
    pub(super) notes: &'a [Note],
    /// The directories without a Workspace that a command must not include.
    pub(super) others: BTreeSet<&'a str>,
}

impl Context<'_> {
    /// The groups, from the largest to the smallest. Those that lack only secrets, or no option at all, come last.
    pub(super) fn group(&self, rows: &[Row]) -> Vec<Group> {
        let is_dialect_open = rows
            .iter()
            .flat_map(|row| &row.decisions)
            .any(|decision| decision.choice == Choice::Dialect && decision.evidence.basis == Basis::Open);
        let asks = |row: &Row, variable: &str| {
            self.answers(row)
                .any(|answer| matches!(answer, Answer::Variable { name, .. } if name == variable))
        };
        let contested: BTreeSet<_> = rows
            .iter()
            .flat_map(|row| row.variables.iter().filter(|name| !asks(row, name)))
            .collect();

        let mut by_directory = BTreeMap::<&str, BTreeMap<Key, Vec<usize>>>::new();
        for (index, row) in rows.iter().enumerate() {
            let key = self.key(row, is_dialect_open, &contested);
            by_directory
                .entry(&row.directory)
                .or_default()
                .entry(key)
                .or_default()
                .push(index);
        }

        let mut members = BTreeMap::<Key, Vec<usize>>::new();
        let has_list = self
            .args
            .environment
            .terraform_workspace
            .as_ref()
            .is_some_and(|list| list.contains(','));
        for mut parts in by_directory.into_values() {
            // No option selects some of the listed Terraform workspaces for one directory.
            if has_list && let Some((key, mut indices)) = parts.pop_last() {
                indices.extend(parts.into_values().flatten());
                parts = [(key, indices)].into();
            }
            let is_split = parts.len() > 1;
            for (mut key, indices) in parts {
                if is_split {
                    key.environments = Environments::Only(self.environments(rows, &indices));
                }
                members.entry(key).or_default().extend(indices);
            }
        }

        let mut groups: Vec<_> = members
            .into_iter()
            .map(|(key, indices)| self.command(rows, &key, indices))
            .collect();
        groups.sort_by_key(|group| {
            let has_only_secrets = group
                .answers
                .iter()
                .all(|answer| matches!(answer, Answer::Secret(_)));
            (!group.has_answers(), has_only_secrets, Reverse(group.rows.len()))
        });
        groups
    }

    fn answers<'a>(&'a self, row: &'a Row) -> impl Iterator<Item = &'a Answer> {
        self.notes.iter().chain(&row.notes).flat_map(|note| &note.answers)
    }

    fn key(&self, row: &Row, is_dialect_open: bool, contested: &BTreeSet<&String>) -> Key {
        let select = |is_wanted: fn(&Answer) -> bool| -> BTreeSet<_> {
            self.answers(row)
                .filter(|answer| is_wanted(answer))
                .cloned()
                .collect()
        };
        let names_environments = !select(|answer| matches!(answer, Answer::Environments(_))).is_empty();
        let is_harmless = !select(Answer::is_shared).is_empty();

        let mut answers = select(|answer| matches!(answer, Answer::Files(_) | Answer::Selection(_)));
        if answers.is_empty() && !names_environments {
            answers = select(|answer| matches!(answer, Answer::Separation(_)));
        }
        let is_contested =
            |answer: &&Answer| matches!(answer, Answer::Variable { name, .. } if contested.contains(name));
        answers.extend(self.answers(row).filter(is_contested).cloned());
        let has_shared_answers = answers.is_empty() && (names_environments || is_harmless);
        if answers.is_empty() && !has_shared_answers {
            answers = select(|answer| matches!(answer, Answer::Secret(_)));
        }

        let lists_environments = names_environments
            || (!self.args.environment.environment.is_empty() && row.environment.is_some());
        Key {
            answers,
            has_shared_answers,
            dialect: is_dialect_open.then_some(row.dialect),
            environments: if lists_environments {
                Environments::All
            } else {
                Environments::Implied
            },
        }
    }

    fn environments(&self, rows: &[Row], indices: &[usize]) -> BTreeSet<String> {
        let mut names = BTreeSet::new();
        for row in indices.iter().map(|index| &rows[*index]) {
            names.extend(row.environment.clone());
            for answer in self.answers(row) {
                if let Answer::Environments(proposed) = answer {
                    names.extend(proposed.iter().cloned());
                }
            }
        }
        names
    }

    fn command(&self, rows: &[Row], key: &Key, indices: Vec<usize>) -> Group {
        let wanted: BTreeSet<_> = indices.iter().map(|index| &*rows[*index].directory).collect();
        let mut others = self.others.clone();
        others.extend(rows.iter().map(|row| &*row.directory));
        let mut words = vec!["kubectl ashlar create --recursive".to_owned()];
        words.extend(self.selection.arguments(&wanted, &(&others - &wanted)));
        words.extend(self.namespace.map(|name| option("-n", name)));

        let environments = match &key.environments {
            Environments::Implied => BTreeSet::new(),
            Environments::All => self.environments(rows, &indices),
            Environments::Only(names) => names.clone(),
        };
        if !environments.is_empty() {
            words.push(option("--environment", &Vec::from_iter(environments).join(",")));
        }

        let shared = indices.iter().flat_map(|index| self.answers(&rows[*index]));
        let answers: BTreeSet<_> = shared
            .filter(|answer| answer.is_shared())
            .chain(&key.answers)
            .cloned()
            .collect();
        let mut later = Vec::new();
        for answer in &answers {
            match answer {
                Answer::Files(text) => words.push(text.clone()),
                Answer::Selection(text)
                | Answer::Harmless(text)
                | Answer::Separation(text)
                | Answer::Secret(text)
                | Answer::Variable { option: text, .. } => {
                    later.push(text.clone());
                }
                Answer::Environments(_) => {}
            }
        }
        words.extend(self.args.repeat());
        words.extend(later);

        Group {
            rows: indices,
            answers,
            command: words.join(" "),
        }
    }
}
