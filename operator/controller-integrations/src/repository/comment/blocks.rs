//! Splits the text of a diff into blocks, each of which a comment shows completely or not at all.
//!
//! A value cannot imitate a boundary, because the plan's renderer quotes it or indents all of its lines.

use ashlar_api::PlanReview;

use super::markdown::fenced_line;

const HEADING: &str = "  # ";
const LEGEND: &str = "This plan uses the following symbols:";
const MAX_CAPTION_BYTES: usize = 500;
/// The width of one level of indentation. A sign is in its third column.
const INDENT: usize = 4;
const SIGN_COLUMN: usize = 2;

/// The content of a block. If space is short, earlier kinds are preferred.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    /// A resource instance that is destroyed or replaced.
    Destruction,
    /// A provisioner or an action.
    SideEffect,
    /// Short text, such as the counts.
    Caption,
    /// Any other change to a resource instance.
    Change,
    /// Drift, or long text.
    Other,
}

pub(super) struct Block<'a> {
    pub(super) kind: Kind,
    pub(super) text: &'a str,
}

impl Block<'_> {
    /// The lines for a `diff` fence. The hosts color a line by its first character, so signs move there, and `~` becomes `!`.
    pub(super) fn render(&self) -> String {
        let mut text = String::with_capacity(self.text.len() + 1);
        // The column of the signs in a heredoc. Further to the right, a dash is part of the value.
        let mut heredoc: Option<usize> = None;
        for line in self.text.lines() {
            let content = line.trim_start_matches(' ');
            let indent = line.len() - content.len();
            heredoc = heredoc.filter(|column| indent >= *column);
            let is_sign_column = heredoc.map_or(indent % INDENT == SIGN_COLUMN, |column| indent == column);
            text += &match content.split_at_checked(2).filter(|_| is_sign_column) {
                Some((sign @ ("+ " | "- " | "~ "), rest)) => {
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
}

/// The blocks of the text that follows a review. Destructions precede the other changes.
pub(super) fn split(text: &str) -> Vec<Block<'_>> {
    let boundaries = text.match_indices("\n\n").map(|(index, _)| index + 2);
    let boundaries =
        boundaries.filter(|end| text[*end..].starts_with(HEADING) || !text[*end..].starts_with(' '));
    let (mut blocks, mut start) = (Vec::new(), 0);
    for end in boundaries.chain([text.len()]) {
        let block = text[start..end].trim_matches('\n');
        // Each resource's heading also names its action.
        if !block.is_empty() && !block.starts_with(LEGEND) {
            blocks.push(Block {
                kind: classify(block),
                text: block,
            });
        }
        start = end;
    }
    let is_change = |block: &Block<'_>| matches!(block.kind, Kind::Destruction | Kind::Change);
    for changes in blocks.chunk_by_mut(|first, second| is_change(first) && is_change(second)) {
        changes.sort_by_key(|block| block.kind);
    }
    blocks
}

fn classify(block: &str) -> Kind {
    let heading = block.lines().next().unwrap_or_default();
    let is_drift = heading.ends_with(" has changed") || heading.ends_with(" has been deleted");
    let declaration = block.lines().find(|line| !line.starts_with(HEADING));
    match declaration.filter(|_| heading.starts_with(HEADING)) {
        None if block.len() <= MAX_CAPTION_BYTES => Kind::Caption,
        None => Kind::Other,
        Some(_) if is_drift => Kind::Other,
        Some(line) if matches!(line.get(..3), Some("  -" | "-/+" | "+/-" | "./+")) => Kind::Destruction,
        Some(_) => Kind::Change,
    }
}

/// The text of each provisioner and action, as `kubectl ashlar plan` shows it.
pub(super) fn side_effects(review: &PlanReview) -> Vec<String> {
    let text = review.to_string();
    let is_context = |line: &&str| !line.starts_with("Provisioner ") && !line.starts_with("Action ");
    let lines = Vec::from_iter(text.lines().skip_while(is_context));
    let entries = lines.chunk_by(|_, next| next.starts_with(' '));
    entries.map(|entry| entry.join("\n")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn destructions_precede_changes_but_not_drift() {
        let text = [
            "  # a.a has been deleted\n  - resource {}",
            "Ashlar will perform the following actions:",
            "  # a.b will be created\n  + resource {\n      + id = 1\n\n      + rule {}\n    }",
            "  # a.c must be replaced\n  # (moved from a.d)\n+/- resource {}",
        ]
        .join("\n\n");
        assert_eq!(
            Vec::from_iter(split(&text).iter().map(|block| block.kind)),
            [Kind::Other, Kind::Caption, Kind::Destruction, Kind::Change]
        );
    }

    #[test]
    fn a_dash_in_a_heredoc_is_not_a_sign() {
        let lines = [
            ("      ~ yaml = <<-EOT", "!       yaml = <<-EOT"),
            ("              - same", "              - same"),
            ("          +   - new", "+             - new"),
            ("        EOT", "        EOT"),
            ("      - size = 1", "-       size = 1"),
        ];
        let block = Block {
            kind: Kind::Change,
            text: &lines.map(|(line, _)| line).join("\n"),
        };
        assert_eq!(block.render(), lines.map(|(_, line)| line).join("\n") + "\n");
    }
}
