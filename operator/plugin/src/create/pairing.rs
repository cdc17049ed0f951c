//! Groups a module's variable files and backend files into environments by their names, without I/O.
//!
//! A file's *label* is the words of its path that name an environment. A *layer* is a file that several environments
//! share. The module `label` derives both.
//!
//! An environment starts from a *seed*, the one file that shows that the environment exists. The environment then gets
//! the other files that apply to the seed's label. For example:
//!
//! ```text
//! vars/prod.tfvars     the seed of `prod`
//! vars/dev.tfvars      the seed of `dev`
//! vars/common.tfvars   a layer, which both environments get
//! backends/prod.hcl    has the label `prod`, so only that environment gets it
//! ```
//!
//! If the names do not show whether a file applies, it becomes a *choice*: an option that is suggested to the user.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    catalog::{Candidate, FileKind, Relation},
    label::{Labelled, Subject, have_distinct_names, label_file, label_files, sorted},
    words::words,
};

/// The files of one environment.
#[derive(Debug, Default)]
pub(super) struct Pairing {
    /// The words that distinguish the environment.
    pub(super) label: Vec<String>,
    /// The environment's name as its variable file or directory spells it, such as `prod_eu`.
    pub(super) spelling: Option<String>,
    pub(super) variable_files: Vec<String>,
    pub(super) backend_files: Vec<String>,
    /// The command-line options for further files that the environment may need, such as `--var-file secrets.tfvars`.
    pub(super) choices: Vec<String>,
}

/// Groups the candidates into environments. There is always at least one, which may have no files.
pub(super) fn pair(subject: &Subject, candidates: &[Candidate]) -> Vec<Pairing> {
    let files = label_files(subject, candidates);
    let (fragments, files): (Vec<_>, Vec<_>) = files
        .into_iter()
        .partition(|file| !file.is_layer && subject.is_fragment(file.candidate, candidates));
    let seeds = seeds(subject, &files);

    // If there is at most one seed and the module works without any file, the user may deploy it with or without that seed.
    // The only environment is then the module's defaults, and the files become choices.
    let is_optional = seeds.len() < 2 && !candidates.iter().any(|candidate| subject.needs(candidate));
    let mut pairings = if is_optional {
        vec![Pairing::default()]
    } else if seeds.is_empty() {
        vec![assemble(subject, None, &files)]
    } else {
        seeds
            .into_iter()
            .map(|seed| assemble(subject, Some(seed), &files))
            .collect()
    };

    let used: BTreeSet<_> = pairings
        .iter()
        .flat_map(|pairing| pairing.variable_files.iter().chain(&pairing.backend_files))
        .cloned()
        .collect();
    for pairing in &mut pairings {
        let undecided = undecided_files(&pairing.label, &files, &used);
        let options = undecided
            .into_iter()
            .chain(&fragments)
            .map(|file| file.candidate.option());
        pairing.choices.extend(options);
        pairing.choices.sort();
        pairing.choices.dedup();
    }
    pairings
}

/// The files that no environment uses, but that the environment with this label may need. If that environment already has its
/// own file of the same kind, an unused file counts only if it applies to the label.
fn undecided_files<'f, 'a>(
    label: &[String],
    files: &'f [Labelled<'a>],
    used: &BTreeSet<String>,
) -> Vec<&'f Labelled<'a>> {
    let is_own = |file: &Labelled| {
        let is_specific = !file.label.is_empty() || file.candidate.relation != Relation::General;
        is_specific && file.key() == sorted(label) && used.contains(&file.candidate.file)
    };
    let decided_kinds: BTreeSet<_> = files
        .iter()
        .filter(|file| is_own(file))
        .map(|file| file.candidate.kind)
        .collect();

    files
        .iter()
        .filter(|file| !used.contains(&file.candidate.file))
        .filter(|file| !decided_kinds.contains(&file.candidate.kind) || file.applies_to(label))
        .collect()
}

impl Subject<'_> {
    /// Whether the file supplies something without which the module cannot plan.
    fn needs(&self, candidate: &Candidate) -> bool {
        match candidate.kind {
            FileKind::Backend => self.has_partial_backend,
            FileKind::Variables => self.unset.iter().any(|name| candidate.names.contains(name)),
        }
    }

    /// Whether a variable file is a *fragment*, such as `secrets.tfvars`: it sets required variables that no other file
    /// sets, so it complements the others instead of replacing one. A fragment is a choice for every environment.
    fn is_fragment(&self, own: &Candidate, candidates: &[Candidate]) -> bool {
        let others = || {
            candidates
                .iter()
                .filter(|other| !other.is_backend() && other.file != own.file)
        };
        let is_shared = |other: &Candidate| label_file(self.path, other).has_shared_name();
        !own.is_backend()
            && self.needs(own)
            && others().all(|other| other.names.is_disjoint(&own.names))
            && others().any(|other| self.needs(other) && !is_shared(other))
    }

    /// Whether the content of a file with [`Relation::General`] shows that it is meant for this module.
    fn fits(&self, candidate: &Candidate) -> bool {
        self.needs(candidate) && (candidate.is_backend() || candidate.names.is_subset(self.variables))
    }
}

/// Selects the seed of each environment.
///
/// The seeds are normally the module's own files that are not layers. If there are none, two other kinds of files can
/// be seeds: the module's own layers, and files with [`Relation::General`], which other modules may use too.
fn seeds<'a>(subject: &Subject, files: &'a [Labelled<'a>]) -> Vec<&'a Labelled<'a>> {
    let (general, own): (Vec<_>, Vec<_>) = files
        .iter()
        .partition(|file| file.candidate.relation == Relation::General);
    let mut defining = own.clone();
    defining.retain(|file| !file.is_layer);
    if defining.is_empty() {
        let fitting = general.into_iter().filter(|file| subject.fits(file.candidate));
        defining.extend(
            own.into_iter()
                .chain(fitting)
                .filter(|file| !(file.is_layer && file.label.is_empty())),
        );
    }

    // If `prod` has its own state and `prod.secrets.tfvars` does not, that file is a choice for `prod`, and not a seed.
    let has_state = |file: &Labelled<'a>| file.has_own_state(subject, files);
    defining.retain(|file| {
        has_state(file)
            || !files
                .iter()
                .any(|other| file.is_nested(other) && has_state(other))
    });

    let by_key = |kind: FileKind| {
        let files = defining.iter().filter(|file| file.candidate.kind == kind);
        files.map(|file| (file.key(), *file)).collect::<BTreeMap<_, _>>()
    };
    let mut seeds = by_key(FileKind::Variables);
    let backends = by_key(FileKind::Backend);
    // A backend file becomes an additional seed only if every variable seed has a backend file with the same label.
    // Otherwise, `prod.tfvars` and `production.hcl`, for example, could be one environment under two names.
    if seeds.keys().all(|key| backends.contains_key(key)) {
        for (key, file) in backends {
            seeds.entry(key).or_insert(file);
        }
    }
    seeds.into_values().collect()
}

/// The position of a file among those of an environment. The fields are compared in order, and later files take precedence.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    kind: FileKind,
    is_for_one_environment: bool,
    label_length: usize,
    relation: Relation,
}

/// The name of a seed's environment, if one part of the seed's path has its whole label.
fn spelling(seed: &Labelled) -> Option<String> {
    let name = seed.spelling?;
    let has_whole_label = seed.label.iter().all(|word| words(name).contains(word));
    (has_whole_label && !seed.is_layer).then(|| name.to_owned())
}

/// Builds the environment of a seed, with its files ordered from general to specific.
///
/// If two files of equal rank set the same name, their arbitrary order would decide the value. All files of that rank
/// are then left out.
fn assemble<'a>(subject: &Subject, seed: Option<&Labelled<'a>>, files: &[Labelled<'a>]) -> Pairing {
    let mut pairing = Pairing {
        label: seed.map(|seed| seed.label.clone()).unwrap_or_default(),
        spelling: seed.and_then(spelling),
        ..Pairing::default()
    };

    if let Some(seed) = seed {
        let related = files
            .iter()
            .filter(|file| file.may_complement(seed, subject, files));
        pairing
            .choices
            .extend(related.map(|file| file.candidate.option()));
    }

    let mut ranks = BTreeMap::<_, Vec<&Candidate>>::new();
    for file in files.iter().filter(|file| file.applies_to(&pairing.label)) {
        let candidate = file.candidate;
        let is_declared = !candidate.is_backend() && candidate.names.is_subset(subject.variables);
        if candidate.relation != Relation::General || is_declared || subject.needs(candidate) {
            let rank = Rank {
                kind: candidate.kind,
                is_for_one_environment: !file.is_layer,
                label_length: file.label.len(),
                relation: candidate.relation,
            };
            ranks.entry(rank).or_default().push(candidate);
        }
    }

    for (rank, peers) in ranks {
        if have_distinct_names(peers.iter().copied()) {
            let selected = match rank.kind {
                FileKind::Variables => &mut pairing.variable_files,
                FileKind::Backend => &mut pairing.backend_files,
            };
            selected.extend(peers.iter().map(|peer| peer.file.clone()));
        }
    }
    pairing
}
