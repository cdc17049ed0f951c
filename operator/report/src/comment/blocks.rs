//! Splits a diff into blocks, each of which a comment shows completely or not at all. Identical changes are one block.
//!
//! The changes arrive in *groups*. The *members* of a group are instances of one resource that have the same action and
//! change the same attributes.

use std::collections::BTreeMap;

use ashlar_api::PlanReview;
use ashlar_review::{ChangeList, Group, Section};

use super::markdown::{fenced_line, list};

/// How many further addresses a block of identical changes lists.
const MAX_REPEATS: usize = 5;
const MAX_CAPTION_BYTES: usize = 500;
/// The width of one level of indentation in a diff.
const INDENT: usize = 4;
/// The position of a sign (`+`, `-` or `~`) within a level of indentation, counted from zero.
const SIGN_COLUMN: usize = 2;

/// The content of a block. If space is short, earlier kinds are preferred.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    /// A change that is unlike the others of its resource block.
    Outlier,
    /// A resource instance that is destroyed or replaced.
    Destruction,
    /// A provisioner or an action.
    SideEffect,
    /// Short text, such as the outputs.
    Caption,
    /// Any other change to a resource instance.
    Change,
    /// Drift, or long text.
    Other,
}

#[derive(Clone)]
pub(super) struct Block {
    kind: Kind,
    /// The number of objects or sections that it stands for.
    count: usize,
    /// The lines for a `diff` fence.
    pub(super) text: String,
}

/// The blocks of a diff that fit a size limit.
#[derive(Default)]
pub(super) struct Selection {
    pub(super) blocks: Vec<Block>,
    /// The counts of the other blocks.
    pub(super) omitted: BTreeMap<Kind, usize>,
}

impl Selection {
    /// All blocks, in the order of the groups.
    pub(super) fn of(changes: &ChangeList, side_effects: &[String]) -> Self {
        let mut blocks = Vec::new();
        let mut add = |kind, count, text: &str| {
            let text = render(text);
            if !text.is_empty() {
                blocks.push(Block { kind, count, text });
            }
        };

        for group in &changes.groups {
            let kind = match group.action.section() {
                Section::Destructions => Kind::Destruction,
                Section::Changes if group.is_outlier => Kind::Outlier,
                Section::Changes => Kind::Change,
                Section::Drift => Kind::Other,
            };
            if group.varying.is_empty() && group.members.len() > 1 {
                add(kind, group.members.len(), &identical(changes, group));
            } else {
                for index in &group.members {
                    add(kind, 1, changes.body(&changes.entries[*index]));
                }
            }
        }
        for note in changes.notes.split("\n\n") {
            let kind = if note.len() <= MAX_CAPTION_BYTES {
                Kind::Caption
            } else {
                Kind::Other
            };
            add(kind, 1, note);
        }
        for text in side_effects {
            add(Kind::SideEffect, 1, text);
        }

        Self {
            blocks,
            ..Self::default()
        }
    }

    /// The size in bytes, including the empty line after each block.
    pub(super) fn size(&self) -> usize {
        self.blocks.iter().map(|block| block.text.len() + 1).sum()
    }

    /// The most important blocks that fit `budget`, in their original order. Of one kind, those that stand for more objects
    /// are preferred.
    pub(super) fn within(&self, mut budget: usize) -> Self {
        let mut by_priority: Vec<_> = self.blocks.iter().enumerate().collect();
        by_priority.sort_by_key(|(_, block)| (block.kind, std::cmp::Reverse(block.count)));

        let mut shown = BTreeMap::new();
        let mut omitted = self.omitted.clone();
        for (index, block) in by_priority {
            if block.text.len() < budget {
                budget -= block.text.len() + 1;
                shown.insert(index, block.clone());
            } else {
                *omitted.entry(block.kind).or_default() += block.count;
            }
        }

        Self {
            blocks: shown.into_values().collect(),
            omitted,
        }
    }
}

/// The diff of the first member, and the addresses of the others.
fn identical(changes: &ChangeList, group: &Group) -> String {
    let first = &changes.entries[group.members[0]];
    let others = &group.members[1..];
    let verb = if group.action.section() == Section::Drift {
        "was found"
    } else {
        "is planned"
    };
    let masked = if group.is_masked {
        ", whose masked values can differ"
    } else {
        ""
    };
    let addresses = list(others, MAX_REPEATS, |index| {
        format!("\n  #   {}", changes.entries[*index].address)
    });

    format!(
        "{}\n  # The same change {verb} for {} more{masked}:{addresses}",
        changes.body(first),
        others.len()
    )
}

/// Converts a block to the lines of a `diff` fence. The hosts color a line by its first character, so signs move there,
/// and `~` becomes `!`.
fn render(block: &str) -> String {
    let mut text = String::with_capacity(block.len() + 1);
    // While a heredoc is open, the column in which its lines have their signs. A dash further to the right is part of
    // the value, and is not a sign.
    let mut heredoc: Option<usize> = None;
    for line in block.lines() {
        let content = line.trim_start_matches(' ');
        let indent = line.len() - content.len();
        if heredoc.is_some_and(|column| indent < column) {
            heredoc = None;
        }

        let is_sign_column = match heredoc {
            Some(column) => indent == column,
            None => indent % INDENT == SIGN_COLUMN,
        };
        text += &match content.split_at_checked(2) {
            Some((sign @ ("+ " | "- " | "~ "), rest)) if is_sign_column => {
                fenced_line(&format!("{}{}{rest}", sign.replace('~', "!"), &line[..indent]))
            }
            _ => fenced_line(line),
        };

        let value = line.trim_end_matches(" # forces replacement");
        if heredoc.is_none() && value.trim_end_matches('_').ends_with("<<-EOT") {
            heredoc = Some(indent.next_multiple_of(INDENT) + SIGN_COLUMN);
        }
    }
    text
}

/// The text of the apply identity, and of each provisioner and action, as `kubectl ashlar plan` shows it.
pub(super) fn side_effects(review: &PlanReview) -> Vec<String> {
    // `PlanReview` can only be rendered as a whole. Render a review that has nothing but the side effects, and skip the
    // leading lines that even an empty review has.
    let mut reduced = PlanReview::default();
    let context_lines = reduced.to_string().lines().count();
    reduced.apply_identity.clone_from(&review.apply_identity);
    reduced.provisioners.clone_from(&review.provisioners);
    reduced.actions.clone_from(&review.actions);

    let text = reduced.to_string();
    let lines: Vec<_> = text.lines().skip(context_lines).collect();

    // An entry continues while its lines are indented.
    let entries = lines.chunk_by(|_, next| next.starts_with(' '));
    entries.map(|entry| entry.join("\n")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_dash_in_a_heredoc_is_not_a_sign() {
        let lines = [
            ("      ~ yaml = <<-EOT", "!       yaml = <<-EOT"),
            ("              - same", "              - same"),
            ("          +   - new", "+             - new"),
            ("        EOT", "        EOT"),
            ("      - size = 1", "-       size = 1"),
        ];
        let block = lines.map(|(line, _)| line).join("\n");
        assert_eq!(render(&block), lines.map(|(_, line)| line).join("\n") + "\n");
    }
}
