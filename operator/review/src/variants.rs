//! Compares the entries of one block and action by their [facts](crate::facts).
//!
//! An *entry* is the planned change of one object, and a *fact* is one heading or changed attribute in its diff.
//! `grouping` uses the result to show the instances of one resource block as a few *groups*, each of which a reviewer
//! sees as one change.
//!
//! Entries with equal facts are one *variant*. Variants that change the same attributes, and differ only in values, are one
//! *family*. A *cluster* is a set of variants that becomes one group.
//!
//! Normally, each variant is a cluster of its own. In a long list, variants with a single entry are combined if they
//! are in one family and none of their values stands out. For example, 50 instances that each get a tag with their own
//! name are 50 variants, but one cluster.

use std::{
    collections::{BTreeMap, HashMap},
    hash::{BuildHasher, RandomState},
};

use crate::{
    entry::Entry,
    facts::{self, Fact, Kind},
    fingerprint::{self, Fingerprint},
    outliers::OUTLIER_RATIO,
};

/// The minimum number of similar entries that are combined. The same number defines *usual*: a value or part is usual
/// if more than one in `MIN_SIMILAR` (a quarter) of a family's entries have it.
const MIN_SIMILAR: usize = 4;

/// Entries with equal facts. It stores only hashes, because the facts of a large plan take too much memory.
pub(crate) struct Variant {
    pub(crate) fingerprint: Fingerprint,
    /// Like `fingerprint`, but it ignores the old value of each attribute that becomes unknown.
    pub(crate) outcome: Fingerprint,
    /// Positions in the list's entries. There is at least one.
    pub(crate) members: Vec<usize>,
    /// See [`value_hashes`]. Within a family, each position refers to the same fact.
    pub(crate) values: Vec<u64>,
    /// See [`part_hashes`].
    parts: Vec<u64>,
}

/// The variants that form one group.
pub(crate) struct Cluster<'a> {
    /// There is at least one.
    pub(crate) variants: Vec<&'a Variant>,
    /// The number of entries in their whole family.
    pub(crate) family_size: usize,
}

impl Cluster<'_> {
    pub(crate) fn members(&self) -> Vec<usize> {
        self.variants
            .iter()
            .flat_map(|variant| &variant.members)
            .copied()
            .collect()
    }
}

/// The variants of one block and action. The outer key is the family's fingerprint, and the inner key is the variant's.
#[derive(Default)]
pub(crate) struct Families {
    variants: BTreeMap<Fingerprint, BTreeMap<Fingerprint, Variant>>,
    hasher: RandomState,
}

impl Families {
    /// Adds entries that have these facts. `entry` is the first of the `members`.
    pub(crate) fn insert(&mut self, block: &str, entry: &Entry, members: &[usize], facts: Vec<Fact>) {
        let identity = Identity::of(block, entry, &facts);
        let family = self.variants.entry(identity.family).or_default();
        let variant = family.entry(identity.variant).or_insert_with(|| Variant {
            fingerprint: identity.variant,
            members: Vec::new(),
            values: value_hashes(&facts, &self.hasher),
            parts: part_hashes(&facts, &self.hasher),
            outcome: Identity::of(block, entry, &facts::outcomes(facts)).variant,
        });
        variant.members.extend_from_slice(members);
    }

    pub(crate) fn variants(&self) -> impl Iterator<Item = &Variant> {
        self.variants.values().flat_map(BTreeMap::values)
    }

    /// Assigns each variant to a cluster.
    pub(crate) fn partition(&self, similar: Similar) -> Vec<Cluster<'_>> {
        let mut clusters = Vec::new();
        for family in self.variants.values() {
            let family: Vec<&Variant> = family.values().collect();
            let family_size = family.iter().map(|variant| variant.members.len()).sum();

            let variant_sets = if similar == Similar::Combined && family.len() >= MIN_SIMILAR {
                combine_similar(&family, family_size)
            } else {
                family.iter().map(|variant| vec![*variant]).collect()
            };
            clusters.extend(variant_sets.into_iter().map(|variants| Cluster {
                variants,
                family_size,
            }));
        }
        clusters
    }
}

/// Whether entries that differ only in ordinary values share a group.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Similar {
    Separate,
    Combined,
}

/// The family and the variant of an entry.
struct Identity {
    family: Fingerprint,
    variant: Fingerprint,
}

impl Identity {
    fn of(block: &str, entry: &Entry, facts: &[Fact]) -> Self {
        let add = |bytes: &mut Vec<u8>, text: &str| {
            bytes.extend_from_slice(&text.len().to_le_bytes());
            bytes.extend_from_slice(text.as_bytes());
        };
        let size = facts
            .iter()
            .map(|fact| size_of::<usize>() + fact.text.len())
            .sum();

        // `shape` has what the variants of a family share, and `values` has the rest.
        let mut shape = Vec::with_capacity(size);
        let mut values = Vec::with_capacity(size);
        let kind = (
            entry.action,
            entry.cause,
            entry.is_import,
            entry.is_move,
            entry.is_deposed(),
        );
        add(&mut shape, &format!("{block} {kind:?}"));
        for fact in facts {
            let label = if fact.kind == Kind::Heading {
                &fact.text
            } else {
                &fact.name
            };
            shape.extend([fact.kind as u8, fact.forces.into(), fact.is_masked.into()]);
            add(&mut shape, label);
            add(&mut values, &fact.text);
        }

        let (family, variant) = fingerprint::of_prefix_and_whole(&shape, &values);
        Self { family, variant }
    }
}

/// The values by which the variants of a family are compared: a hash of each fact's text, followed by
/// each fact's number of lines.
fn value_hashes(facts: &[Fact], hasher: &RandomState) -> Vec<u64> {
    let hashes = facts.iter().map(|fact| hasher.hash_one(&fact.text));
    let lengths = facts.iter().map(|fact| fact.text.lines().count() as u64);
    hashes.chain(lengths).collect()
}

/// Hashes of the *parts* of the facts: of each line, or of its two sides if it has the form `old -> new`.
///
/// A value can differ in all instances, and still have a part that is unusual in one of them. Only these hashes show that.
///
/// For example, each of 50 instances changes `size` from a different old value. The new value is `"large"` in 49 of
/// them, and `"huge"` in one. All 50 lines differ, but the last instance lacks a part that the others share.
fn part_hashes(facts: &[Fact], hasher: &RandomState) -> Vec<u64> {
    let has_parts = |fact: &&Fact| fact.text.contains('\n') || fact.text.contains(" -> ");
    let mut parts = Vec::new();
    for fact in facts.iter().filter(has_parts) {
        let sides = fact.text.lines().flat_map(|line| line.split(" -> ").enumerate());
        parts.extend(sides.map(|side| hasher.hash_one((&fact.name, side))));
    }
    parts.sort_unstable();

    // Each repetition of a line gets its own hash, so that the number of repetitions counts.
    let numbered = parts
        .chunk_by(|a, b| a == b)
        .flat_map(|equal| equal.iter().zip(0_u64..));
    numbered.map(|(part, number)| part.wrapping_add(number)).collect()
}

/// What variants must have in common to be combined.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Likeness {
    member_count: usize,
    /// See [`significant_values`].
    values: Vec<(usize, u64)>,
    /// The hashes of the parts that many entries have, but not all.
    usual_parts: Vec<u64>,
}

/// Splits a family into clusters. Variants with a single entry are combined if they differ only in attributes that
/// differ in most entries, such as a name or an ID. Every other variant is a cluster of its own.
fn combine_similar<'a>(family: &[&'a Variant], family_size: usize) -> Vec<Vec<&'a Variant>> {
    let mut part_counts = HashMap::<u64, usize>::new();
    for variant in family {
        for part in &variant.parts {
            *part_counts.entry(*part).or_default() += variant.members.len();
        }
    }
    let is_usual = |part: &u64| {
        let count = part_counts[part];
        count * MIN_SIMILAR > family_size && count < family_size
    };

    let mut candidates = BTreeMap::<Likeness, Vec<&Variant>>::new();
    for (variant, values) in family.iter().zip(significant_values(family, family_size)) {
        let likeness = Likeness {
            member_count: variant.members.len(),
            values,
            usual_parts: variant.parts.iter().copied().filter(is_usual).collect(),
        };
        candidates.entry(likeness).or_default().push(variant);
    }

    let mut clusters = Vec::new();
    for (likeness, variants) in candidates {
        if likeness.member_count == 1 && variants.len() >= MIN_SIMILAR {
            clusters.push(variants);
        } else {
            clusters.extend(variants.into_iter().map(|variant| vec![variant]));
        }
    }
    clusters
}

/// For each variant, the positions and hashes of the values that set it apart.
///
/// If more than a quarter of the entries agree on a value, every value at that position is significant. Otherwise, only
/// a value that is much rarer than the most frequent one is.
///
/// Variants are combined only if these values are equal. For example, if 45 of 50 instances get the same size, each
/// other size is significant. If all 50 get a different name, no name is.
fn significant_values(family: &[&Variant], family_size: usize) -> Vec<Vec<(usize, u64)>> {
    let mut significant = vec![Vec::new(); family.len()];
    for (position, first) in family[0].values.iter().enumerate() {
        if family.iter().all(|variant| variant.values[position] == *first) {
            continue;
        }

        let mut counts = HashMap::<u64, usize>::with_capacity(family.len());
        for variant in family {
            *counts.entry(variant.values[position]).or_default() += variant.members.len();
        }
        let highest = counts.values().copied().max().unwrap_or_default();
        let has_usual_value = highest * MIN_SIMILAR > family_size;

        for (variant, values) in family.iter().zip(&mut significant) {
            let value = variant.values[position];
            if has_usual_value || counts[&value] * OUTLIER_RATIO <= highest {
                values.push((position, value));
            }
        }
    }
    significant
}
