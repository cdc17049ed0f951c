//! Partitions the entries of a diff into *groups*, each of which a reviewer sees as one change.
//!
//! - An *entry* is the change of one object. Its [facts](crate::facts) are the headings and changed attributes in its
//!   diff.
//! - A *variant* is a set of entries with equal facts.
//! - A *family* is a set of variants that change the same attributes, and differ only in values.
//! - A *cluster* is a set of variants of one family that becomes one group.
//! - An *outlier* is a group that is much smaller than the largest group of its resource block.
//!
//! The entries of each block and action are sorted into [variants](crate::variants). Each cluster of variants is then
//! described as a [`Group`], and the groups are compared to find the outliers.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::ChangeCause;

use crate::{
    action::Action,
    address::block_of,
    document::{Change, Document, Resource},
    entry::Entry,
    facts::{self, Fact, Kind},
    fingerprint,
    group::Group,
    outliers::{self, Draft},
    outline::UNKNOWN,
    variants::{Cluster, Families, Similar},
};

/// The longest list that a reviewer is expected to read in full. A plan gets an overview only if it has more entries
/// than this. Similar changes are combined only if the plan has more variants than this.
pub(crate) const SHORT_LIST: usize = 10;
/// Each text that a heading can contain, with the value of `Group::reason` that it implies.
const REASONS: [(&str, &str); 3] = [
    ("# is tainted", "tainted"),
    (", as requested", "requested"),
    (" in replace_triggered_by", "replace_triggered_by"),
];

/// The entries of a diff, with its text and its JSON.
struct Diff<'a> {
    entries: &'a [Entry],
    text: &'a str,
    planned: BTreeMap<String, &'a Change<'a>>,
    drifted: BTreeMap<String, &'a Change<'a>>,
}

impl Diff<'_> {
    /// Returns `None` if the entry has no text, or if its JSON cannot be decoded.
    fn facts(&self, entry: &Entry) -> Option<Vec<Fact>> {
        if entry.range.is_empty() {
            return None;
        }

        let changes = if entry.action == Action::Drift {
            &self.drifted
        } else {
            &self.planned
        };
        let sides = match changes.get(&entry.address) {
            Some(change) if entry.action.has_two_sides() => change.sides()?,
            _ => Default::default(),
        };
        Some(facts::read(&self.text[entry.range.clone()], &sides))
    }

    /// The groups of one block and action, with the outliers marked.
    fn drafts(&self, block: &str, families: &Families, similar: Similar) -> Vec<Draft> {
        let mut drafts = Vec::new();
        for cluster in families.partition(similar) {
            let entry = &self.entries[cluster.variants[0].members[0]];
            drafts.push(describe(&cluster, entry, self.facts(entry).unwrap_or_default()));
        }

        outliers::mark(&mut drafts);
        if drafts.iter().any(|draft| draft.group.is_outlier) {
            let alike = self.members_by_outcome(block, families, similar);
            outliers::unmark_alike(&mut drafts, &alike);
        }
        drafts
    }

    /// Groups the block's entries a second time, by outcome, and returns the members of each group.
    ///
    /// The *outcome* of a fact omits an old value if the new value is unknown. For example,
    /// `id = "a" -> (known after apply)` and `id = "b" -> (known after apply)` have the same outcome.
    fn members_by_outcome(&self, block: &str, families: &Families, similar: Similar) -> Vec<Vec<usize>> {
        let mut outcomes = Families::default();
        for variant in families.variants() {
            let entry = &self.entries[variant.members[0]];
            let facts = self.facts(entry).unwrap_or_default();
            outcomes.insert(block, entry, &variant.members, facts::outcomes(facts));
        }
        outcomes.partition(similar).iter().map(Cluster::members).collect()
    }
}

fn changes_by_address<'a>(resources: &'a [Resource<'a>]) -> BTreeMap<String, &'a Change<'a>> {
    resources
        .iter()
        .map(|resource| (resource.object(), &resource.change))
        .collect()
}

/// Returns the groups by section. Within a section, outliers come first, and then smaller groups.
pub(crate) fn group(entries: &[Entry], text: &str, document: &Document) -> Vec<Group> {
    let diff = Diff {
        entries,
        text,
        planned: changes_by_address(&document.resource_changes),
        drifted: changes_by_address(&document.resource_drift),
    };

    // Each group with the size of its family.
    let mut groups = Vec::new();
    let mut blocks = BTreeMap::<(String, Action), Families>::new();
    for (index, entry) in entries.iter().enumerate() {
        let Some(facts) = diff.facts(entry) else {
            groups.push((Group::single(index, entry, &text[entry.range.clone()]), 1));
            continue;
        };
        let block = block_of(&entry.address);
        let families = blocks.entry((block.clone(), entry.action)).or_default();
        families.insert(&block, entry, &[index], facts);
    }

    let variant_count = blocks.values().flat_map(Families::variants).count();
    let similar = if variant_count > SHORT_LIST {
        Similar::Combined
    } else {
        Similar::Separate
    };
    for ((block, _), families) in &blocks {
        let drafts = diff.drafts(block, families, similar);
        groups.extend(drafts.into_iter().map(|draft| (draft.group, draft.family_size)));
    }

    groups.sort_by_key(|(group, family_size)| {
        let Group { action, members, .. } = group;
        (
            action.section(),
            !group.is_outlier,
            members.len(),
            *action,
            *family_size,
            members[0],
        )
    });
    groups.into_iter().map(|(group, _)| group).collect()
}

/// Builds the group for a cluster. `entry` and `facts` are those of its first variant.
fn describe(cluster: &Cluster<'_>, entry: &Entry, facts: Vec<Fact>) -> Draft {
    let mut group = Group::single(0, entry, "");
    group.members = cluster.members();
    group.members.sort_unstable();

    let variants = &cluster.variants;
    let fingerprints: Vec<_> = variants.iter().map(|variant| variant.fingerprint).collect();
    let outcomes: BTreeSet<_> = variants.iter().map(|variant| variant.outcome).collect();
    let outcomes: Vec<_> = outcomes.into_iter().collect();
    group.fingerprint = fingerprint::of(fingerprints.as_flattened());
    group.outcome = fingerprint::of(outcomes.as_flattened());

    // The diff of a state edit can consist of only a heading. It then shows no values, so it counts as masked.
    let has_no_values = entry.cause == Some(ChangeCause::StateEdit) && facts.len() == 1;
    group.is_masked = has_no_values || facts.iter().any(|fact| fact.is_masked);
    group.reason = reason(entry, &facts);

    if entry.action.has_two_sides() {
        let mut attributes: Vec<&Fact> = facts.iter().filter(|fact| fact.kind == Kind::Attribute).collect();
        // List the attributes that become unknown last.
        attributes.sort_by_key(|fact| fact.text.ends_with(UNKNOWN));
        group.forces = names(attributes.iter().copied().filter(|fact| fact.forces));
        group.attributes = names(attributes);
    }

    let (shared, varying) = split_shared(cluster, facts);
    group.varying = names(&varying);
    if group.members.len() > 1 {
        let texts: Vec<&str> = shared.iter().map(|fact| fact.text.as_str()).collect();
        group.diff = texts.join("\n");
    }

    Draft {
        group,
        shared,
        varying,
        family_size: cluster.family_size,
    }
}

/// See [`Group::reason`].
fn reason(entry: &Entry, facts: &[Fact]) -> Option<&'static str> {
    if let Some(first) = facts.first()
        && first.kind == Kind::Heading
        && let Some((_, reason)) = REASONS.iter().find(|(part, _)| first.text.contains(part))
    {
        return Some(reason);
    }
    entry.is_deposed().then_some("deposed")
}

/// Returns the facts that are shown and that all variants share, and the facts in which they differ.
fn split_shared(cluster: &Cluster<'_>, facts: Vec<Fact>) -> (Vec<Fact>, Vec<Fact>) {
    let mut shared = Vec::new();
    let mut varying = Vec::new();
    let mut varying_roots = BTreeSet::new();

    for (position, fact) in facts.into_iter().enumerate() {
        let first = cluster.variants[0].values[position];
        let is_shown = fact.kind != Kind::Json;
        if cluster
            .variants
            .iter()
            .all(|variant| variant.values[position] == first)
        {
            if is_shown {
                shared.push(fact);
            }
            continue;
        }

        // A JSON fact comes from the plan's JSON instead of the diff's text, and follows all facts from the text. It is
        // listed only if its top-level attribute is not listed as varying yet.
        let is_new_root = varying_roots.insert(fact.root().to_owned());
        if is_shown || is_new_root {
            varying.push(fact);
        }
    }
    (shared, varying)
}

/// The distinct names of the facts, in their order.
fn names<'a>(facts: impl IntoIterator<Item = &'a Fact>) -> Vec<String> {
    let mut seen = BTreeSet::new();
    let names = facts.into_iter().map(|fact| &fact.name);
    names.filter(|name| seen.insert(*name)).cloned().collect()
}
