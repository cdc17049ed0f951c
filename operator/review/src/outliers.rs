//! Finds the few instances of a resource block that change differently from the rest, and the lines that differ.
//!
//! A *group* is a set of instances whose changes are so similar that a review shows them together. An *outlier* is a
//! group that is much smaller than the largest group of its block, and a review lists it first. For example, if 200
//! instances change a tag and one of them also changes its size, that one is an outlier.
//!
//! The changes of the largest group are called *usual*. Groups are compared by their [facts](crate::facts), which are
//! the headings and changed attributes of a diff. `grouping` calls this module for each block and action.

use std::collections::BTreeSet;

use crate::{
    facts::{Fact, Kind},
    group::Group,
};

/// A group or a value stands out if another one is this many times as frequent.
pub(crate) const OUTLIER_RATIO: usize = 4;
/// The maximum number of usual changes that are listed as missing from an outlier.
const MAX_MISSING: usize = 5;

/// A group that is not yet classified, with the facts by which it is compared with the other groups.
pub(crate) struct Draft {
    pub(crate) group: Group,
    /// The facts that are shown and that all members share.
    pub(crate) shared: Vec<Fact>,
    /// The facts in which the members differ, as one member has them.
    pub(crate) varying: Vec<Fact>,
    /// The number of changes that differ from the group's only in values, including its own. Used to sort groups.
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

        // An attribute that also varies within the largest group, such as a name, does not distinguish the outlier. It
        // is shown only if there is no other difference.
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

    /// The first line of a fact, followed by those of its other lines that the largest group does not have.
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

/// Clears the mark of each outlier that differs from an unmarked group only in irrelevant old values. An old value is
/// irrelevant if the new value is unknown, as with the ID of a replaced object.
///
/// `alike` is a second grouping of the same changes, which ignores those old values. Each element lists the members of
/// one group.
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
