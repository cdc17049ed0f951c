//! Groups a module's variable files and backend files into environments by their names, without I/O.
//!
//! Each environment starts from a *seed*, the one file that shows its existence, and gets the other files that apply to the seed's
//! label. `label` defines labels and layers. If the names do not decide whether a file applies, it becomes a *choice* for the user.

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
    /// Options for the files that the environment may need too.
    pub(super) choices: Vec<String>,
}

/// Returns at least one environment.
pub(super) fn pair(subject: &Subject, candidates: &[Candidate]) -> Vec<Pairing> {
    let files = label_files(subject, candidates);
    let (fragments, files): (Vec<_>, Vec<_>) = files
        .into_iter()
        .partition(|file| !file.is_layer && subject.is_fragment(file.candidate, candidates));
    let seeds = seeds(subject, &files);

    // A module that works without its only file may have a second environment: its defaults.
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

/// The files that no environment uses, and that the one with this label may need. If it has a file of its own of the same kind,
/// only those that apply to its label remain.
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

    /// Whether a file such as `secrets.tfvars` complements the other variable files instead of replacing one.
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

    /// Whether the content of a general file shows that it is meant for this module.
    fn fits(&self, candidate: &Candidate) -> bool {
        self.needs(candidate) && (candidate.is_backend() || candidate.names.is_subset(self.variables))
    }
}

/// Selects one file for each environment. General files define environments only if the module's own files do not.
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

    // Without a backend file, `prod.secrets.tfvars` is a choice for `prod` rather than another environment.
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
    // A backend file without a partner may belong to a variable file without one.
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

/// Orders an environment's files from general to specific. Files of equal rank that set the same name are left out.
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
