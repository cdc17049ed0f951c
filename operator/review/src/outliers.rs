//! Finds the small groups of a block that has a large one, and the lines in which they differ from it.
//!
//! Such a group is an *outlier*, and a review lists it first. For example, 200 instances of a resource block change a
//! tag, and one of them also changes its size. The changes of the largest group are called *usual*. Groups are compared
//! by their [facts](crate::facts), which are the headings and changed attributes of a diff. `grouping` calls this
//! module for each block and action.

use std::collections::BTreeSet;

use crate::{
    facts::{Fact, Kind},
    group::Group,
};

/// A group or a value stands out if another one is this many times as frequent.
pub(crate) const OUTLIER_RATIO: usize = 4;
/// The number of usual changes that an outlier is said to lack.
const MAX_MISSING: usize = 5;

/// A group, with what its comparison with the other groups needs.
pub(crate) struct Draft {
    pub(crate) group: Group,
    /// The facts that are shown and that all members share.
    pub(crate) shared: Vec<Fact>,
    /// The facts in which the members differ, as one member has them.
    pub(crate) varying: Vec<Fact>,
    pub(crate) family_size: usize,
}

impl Draft {
    fn facts(&self) -> impl Iterator<Item = &Fact> {
        self.shared.iter().chain(&self.varying)
    }

    fn attributes(&self) -> BTreeSet<&str> {
        let attributes = self.facts().filter(|fact| fact.kind == Kind::Attribute);
        attributes.map(|fact| fact.name.as_str()).collect()
    }
}

/// The changes of the largest group.
struct Usual<'a> {
    /// The texts of the facts that all of its members share.
    texts: BTreeSet<&'a String>,
    /// Each line of a fact, with the fact's name.
    lines: BTreeSet<(&'a str, &'a str)>,
    attributes: BTreeSet<&'a str>,
    /// The names of the values in which its members differ.
    varying: BTreeSet<&'a String>,
}

impl<'a> Usual<'a> {
    fn of(largest: &'a Draft) -> Self {
        Self {
            texts: largest.shared.iter().map(|fact| &fact.text).collect(),
            lines: largest.facts().flat_map(named_lines).collect(),
            attributes: largest.attributes(),
            varying: largest.group.varying.iter().collect(),
        }
    }

    /// The changes that only the outlier has, followed by the usual changes that it lacks.
    fn differences(&self, outlier: &Draft) -> Vec<String> {
        let own = outlier.attributes();
        let missing = self.attributes.difference(&own).take(MAX_MISSING);
        let missing: Vec<String> = missing.map(|name| format!("  (no change to {name})")).collect();

        // A value that differs in every instance is shown only if nothing else explains the outlier.
        let mut facts: Vec<&Fact> = outlier
            .shared
            .iter()
            .filter(|fact| !self.texts.contains(&fact.text))
            .collect();
        let is_distinctive = |fact: &&Fact| !self.varying.contains(&fact.name);
        if !missing.is_empty() || facts.iter().any(is_distinctive) {
            facts.retain(is_distinctive);
        }

        facts
            .into_iter()
            .map(|fact| self.excerpt(fact))
            .chain(missing)
            .collect()
    }

    /// The first line of a fact, and its other lines that are not usual.
    fn excerpt(&self, fact: &Fact) -> String {
        let mut shown = Vec::new();
        for (name, line) in named_lines(fact) {
            if shown.is_empty() || !self.lines.contains(&(name, line)) {
                shown.push(line);
            }
        }
        shown.join("\n")
    }
}

/// Marks the outliers among the groups of one block and action, by comparing each with the largest group.
pub(crate) fn mark(drafts: &mut [Draft]) {
    drafts.sort_by_key(|draft| (draft.group.members.len(), draft.group.members[0]));
    let [others @ .., largest] = drafts else { return };
    if others.is_empty() {
        return;
    }

    let usual = Usual::of(largest);
    for draft in others {
        if draft.group.members.len() * OUTLIER_RATIO > largest.group.members.len() {
            break;
        }
        draft.group.unusual = usual.differences(draft);
        draft.group.is_outlier = true;
    }
}

/// Clears the mark of each outlier that differs from a usual group only in old values that become unknown, such as an ID.
///
/// `alike` has the members of the groups that the block would have without those values.
pub(crate) fn unmark_alike(drafts: &mut [Draft], alike: &[Vec<usize>]) {
    let usual_groups = drafts.iter().filter(|draft| !draft.group.is_outlier);
    let usual: BTreeSet<usize> = usual_groups
        .flat_map(|draft| &draft.group.members)
        .copied()
        .collect();
    let has_usual_member = |members: &&Vec<usize>| members.iter().any(|member| usual.contains(member));
    let like_usual: BTreeSet<usize> = alike.iter().filter(has_usual_member).flatten().copied().collect();

    for Draft { group, .. } in drafts {
        if group.members.iter().all(|member| like_usual.contains(member)) {
            group.is_outlier = false;
            group.unusual.clear();
        }
    }
}

fn named_lines(fact: &Fact) -> impl Iterator<Item = (&str, &str)> {
    fact.text.lines().map(|line| (fact.name.as_str(), line))
}
