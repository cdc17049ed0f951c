//! Groups a module's candidate files into environments by their labels.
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

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use super::{
    Subject,
    candidates::{Candidate, FileKind, Relation},
    label::{Labelled, label_file, label_files, sorted},
};
use crate::create::words::words;

/// The files of one environment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(in crate::create) struct Pairing {
    /// The words that distinguish the environment.
    pub(in crate::create) label: Vec<String>,
    /// The environment's name as its variable file or directory spells it, such as `prod_eu`.
    pub(in crate::create) spelling: Option<String>,
    /// The file that shows that the environment exists.
    pub(in crate::create) seed: Option<Candidate>,
    /// The selected files. Later ones take precedence.
    pub(in crate::create) files: Vec<Candidate>,
    /// Further files that the environment may need.
    pub(in crate::create) choices: BTreeSet<Candidate>,
}

impl Pairing {
    pub(in crate::create) fn name(&self) -> Option<String> {
        let joined = || (!self.label.is_empty()).then(|| self.label.join("-"));
        self.spelling.clone().or_else(joined)
    }

    pub(in crate::create) fn is_named(&self, name: &str) -> bool {
        self.spelling.as_deref() == Some(name)
            || (!self.label.is_empty() && sorted(&self.label) == sorted(&words(name)))
    }

    pub(in crate::create) fn paths(&self, kind: FileKind) -> Vec<String> {
        let files = self.files.iter().filter(|file| file.kind == kind);
        files.map(|file| file.file.clone()).collect()
    }

    /// Whether a selected file of this kind sets the name.
    fn sets(&self, kind: FileKind, name: &str) -> bool {
        self.files
            .iter()
            .any(|file| file.kind == kind && file.names.contains(name))
    }
}

/// The labelled candidates of a module.
struct Files<'a> {
    subject: &'a Subject<'a>,
    ordinary: Vec<Labelled<'a>>,
    fragments: Vec<Labelled<'a>>,
    doubtful: Vec<Labelled<'a>>,
}

/// Returns the environments that the files show, and those that are only possible.
pub(super) fn pair(subject: &Subject, candidates: &[Candidate]) -> (Vec<Pairing>, Vec<Pairing>) {
    let files = Files::new(subject, candidates);
    let seeds = seeds(subject, &files.ordinary);
    let mut seeded: Vec<_> = seeds
        .iter()
        .map(|seed| files.assemble(seed.label.clone(), Some(seed)))
        .collect();

    // Shared files show which environments exist. Unless the module needs their variables, nothing shows in which of them it
    // is deployed.
    let is_weak = |seed: &&Labelled| {
        seed.candidate.relation == Relation::General
            && (seed.candidate.is_backend() || !subject.fits(seed.candidate))
    };
    let has_foreign = seeds.iter().any(|seed| seed.candidate.is_foreign);
    if has_foreign || (seeds.len() > 1 && seeds.iter().all(is_weak)) {
        let mut open = vec![files.assemble(Vec::new(), None)];
        files.add_choices(&mut seeded, &[]);
        files.add_choices(&mut open, &seeded);
        return (open, seeded);
    }

    // If there is at most one seed and the module works without any file, the user may deploy it with or without that seed.
    // The only environment is then the module's defaults, and the files become choices.
    let is_optional = seeds.len() < 2 && !candidates.iter().any(|candidate| subject.needs(candidate));
    let mut pairings = if is_optional {
        vec![Pairing::default()]
    } else if seeds.is_empty() {
        vec![files.assemble(Vec::new(), None)]
    } else {
        seeded
    };
    files.add_choices(&mut pairings, &[]);
    (pairings, Vec::new())
}

/// Builds the environment with a declared name, which no seed has.
pub(super) fn of_name(subject: &Subject, candidates: &[Candidate], name: &str) -> Pairing {
    let files = Files::new(subject, candidates);
    let mut pairing = files.assemble(words(name), None);
    pairing.spelling = Some(name.to_owned());
    let own = files
        .ordinary
        .iter()
        .find(|file| !file.is_layer && file.applies_to(&pairing.label));
    pairing.seed = own.map(|file| file.candidate.clone());
    files.add_choices(std::slice::from_mut(&mut pairing), &[]);
    pairing
}

impl<'a> Files<'a> {
    fn new(subject: &'a Subject<'a>, candidates: &'a [Candidate]) -> Self {
        let (doubtful, files): (Vec<_>, Vec<_>) = label_files(subject, candidates)
            .into_iter()
            .partition(|file| file.candidate.is_doubtful);
        let (fragments, ordinary) = files
            .into_iter()
            .partition(|file| !file.is_layer && subject.is_fragment(file.candidate, candidates));
        Self {
            subject,
            ordinary,
            fragments,
            doubtful,
        }
    }

    /// Builds an environment, with its files ordered from general to specific.
    ///
    /// If two files of equal rank set the same name, their arbitrary order would decide the value. All files of that rank
    /// are then left out.
    fn assemble(&self, label: Vec<String>, seed: Option<&Labelled<'a>>) -> Pairing {
        let Self {
            subject, ordinary, ..
        } = self;
        let mut pairing = Pairing {
            label,
            spelling: seed.and_then(spelling),
            seed: seed.map(|seed| seed.candidate.clone()),
            ..Pairing::default()
        };
        if let Some(seed) = seed {
            let related = ordinary
                .iter()
                .filter(|file| file.may_complement(seed, subject, ordinary));
            pairing.choices.extend(related.map(|file| file.candidate.clone()));
        }

        // A file that nearer ones override is selected only if the module cannot plan without it.
        let applies = |file: &&Labelled| file.applies_to(&pairing.label);
        let is_set = |name: &String| {
            let mut files = ordinary.iter().filter(applies);
            files.any(|file| !file.candidate.is_backend() && file.candidate.names.contains(name))
        };
        let completing = self.doubtful.iter().filter(|file| {
            let Candidate { names, relation, .. } = file.candidate;
            let is_layer = file.is_layer && *relation == Relation::General && !file.candidate.is_backend();
            is_layer
                && ordinary
                    .iter()
                    .any(|near| near.candidate.distance < file.candidate.distance)
                && subject
                    .unset
                    .iter()
                    .any(|name| names.contains(name) && !is_set(name))
        });

        let mut ranks = BTreeMap::<_, Vec<&Candidate>>::new();
        for file in ordinary.iter().chain(completing).filter(applies) {
            let candidate = file.candidate;
            let is_declared = !candidate.is_backend() && candidate.names.is_subset(subject.variables);
            // Nothing connects an optional file to the module if it is both shared and farther away than the others.
            let is_nearby = ordinary.iter().any(|other| {
                other.candidate.distance == candidate.distance
                    && (other.candidate.relation != Relation::General || subject.needs(other.candidate))
            });
            let is_seed = pairing.seed.as_ref() == Some(candidate);
            if is_seed
                || candidate.relation != Relation::General
                || subject.needs(candidate)
                || (is_declared && is_nearby)
            {
                ranks.entry(Rank::of(file)).or_default().push(candidate);
            }
        }

        let peers = ranks
            .into_values()
            .filter(|peers| Candidate::are_disjoint(peers.iter().copied()));
        pairing.files = peers.flatten().cloned().collect();
        pairing
    }

    /// Adds the files that are used by none of these environments, nor by the `others`, but that one of them may need.
    fn add_choices(&self, pairings: &mut [Pairing], others: &[Pairing]) {
        let used: BTreeSet<_> = pairings
            .iter()
            .chain(others)
            .flat_map(|pairing| pairing.files.clone())
            .collect();
        for pairing in pairings {
            // If the environment has its own file of a kind, another file of that kind counts only if it applies to the label.
            let has_own = |kind| {
                self.ordinary.iter().any(|file| {
                    let is_specific = !file.label.is_empty()
                        || file.candidate.relation != Relation::General
                        || self.subject.needs(file.candidate);
                    file.candidate.kind == kind
                        && is_specific
                        && file.key() == sorted(&pairing.label)
                        && used.contains(file.candidate)
                })
            };
            let may_apply = |file: &&Labelled| {
                !used.contains(file.candidate)
                    && (!has_own(file.candidate.kind) || file.applies_to(&pairing.label))
            };
            let adds_value = |file: &&Labelled| {
                let Candidate { kind, names, .. } = file.candidate;
                match kind {
                    FileKind::Backend => self.subject.has_partial_backend && pairing.paths(*kind).is_empty(),
                    FileKind::Variables => names
                        .intersection(self.subject.variables)
                        .any(|name| !pairing.sets(*kind, name)),
                }
            };

            let undecided = self
                .ordinary
                .iter()
                .chain(self.doubtful.iter().filter(adds_value))
                .filter(may_apply);
            let choices: Vec<_> = undecided
                .chain(&self.fragments)
                .map(|file| file.candidate.clone())
                .collect();
            pairing.choices.extend(choices);
        }
    }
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
                .filter(|other| !other.is_backend() && !other.is_doubtful && other.file != own.file)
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
        // If one of several alternatives fits, omitting the others could omit an environment.
        let is_alternative = |file: &Labelled| !file.is_layer && !file.candidate.is_backend();
        let has_alternatives = general.iter().filter(|file| is_alternative(file)).count() > 1;
        let fitting = general
            .into_iter()
            .filter(|file| subject.fits(file.candidate) || (has_alternatives && is_alternative(file)));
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

    // Nor is it a seed if it is the only such file, and sets none of the names in `prod.tfvars`.
    let extensions = |base: &Labelled| {
        files
            .iter()
            .filter(|file| file.is_nested(base) && file.label.len() > base.label.len())
            .count()
    };
    let complements = |file: &Labelled, base: &Labelled| {
        let (own, other) = (file.candidate, base.candidate);
        let is_extension =
            file.is_nested(base) && file.label.len() > base.label.len() && extensions(base) == 1;
        is_extension && !base.is_layer && own.kind == other.kind && own.names.is_disjoint(&other.names)
    };
    defining.retain(|file| has_state(file) || !files.iter().any(|base| complements(file, base)));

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
    distance: Reverse<usize>,
}

impl Rank {
    fn of(file: &Labelled) -> Self {
        Self {
            kind: file.candidate.kind,
            is_for_one_environment: !file.is_layer,
            label_length: file.label.len(),
            relation: file.candidate.relation,
            distance: Reverse(file.candidate.distance),
        }
    }
}

/// The name of a seed's environment, if one part of the seed's path has its whole label.
fn spelling(seed: &Labelled) -> Option<String> {
    let name = seed.spelling?;
    let has_whole_label = seed.label.iter().all(|word| words(name).contains(word));
    (has_whole_label && !seed.is_layer).then(|| name.to_owned())
}
