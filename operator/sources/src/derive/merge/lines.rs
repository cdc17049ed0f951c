//! Merges two sets of changes to the lines of one file. As in a pull request, the *head* is merged into the *target*,
//! and the *ancestor* is their merge base.
//!
//! If a file has repeated lines, such as closing braces, several diffs can describe the same edit. Whether two edits
//! conflict depends on which diff is chosen. This module therefore chooses as `git merge` does: it uses the histogram
//! algorithm, and moves each ambiguous hunk as far down as possible.

use std::ops::Range;

use gix_imara_diff::{Algorithm, Diff, InternedInput};

/// The line limit of each version. The diff takes quadratic time in the worst case, and cannot be interrupted.
pub(super) const MAX_LINES: usize = 20_000;
/// Git treats a file as binary if it has a NUL byte within this many bytes.
const BINARY_PROBE_BYTES: usize = 8000;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Side {
    Target,
    Head,
}

/// A replacement of some of the ancestor's lines by one side.
struct Change<'a> {
    side: Side,
    removed: Range<usize>,
    added: &'a [&'a [u8]],
}

/// Returns the merged text, or `None` if the changes conflict or a version is binary or too long.
pub(super) fn merge(ancestor: &[u8], target: &[u8], head: &[u8]) -> Option<Vec<u8>> {
    let ancestor = split_lines(ancestor)?;
    let target = split_lines(target)?;
    let head = split_lines(head)?;

    let mut changes = diff(&ancestor, &target, Side::Target)?;
    changes.extend(diff(&ancestor, &head, Side::Head)?);
    changes.sort_by_key(|change| change.removed.start);

    let mut merged: Vec<&[u8]> = Vec::new();
    let mut position = 0;
    let mut changes = changes.into_iter().peekable();
    while let Some(first) = changes.next() {
        // Group the changes that overlap or touch. As in Git, changes are independent only if an unchanged line
        // separates them.
        let mut region = first.removed.clone();
        let mut group = vec![first];
        while let Some(next) = changes.next_if(|next| next.removed.start <= region.end) {
            region.end = region.end.max(next.removed.end);
            group.push(next);
        }
        merged.extend_from_slice(ancestor.get(position..region.start)?);
        merged.extend(merge_region(&ancestor, &region, &group)?);
        position = region.end;
    }
    merged.extend_from_slice(ancestor.get(position..)?);
    Some(merged.concat())
}

/// The new lines of a region. If both sides changed it, they must agree.
fn merge_region<'a>(
    ancestor: &[&'a [u8]],
    region: &Range<usize>,
    group: &[Change<'a>],
) -> Option<Vec<&'a [u8]>> {
    let version = |side: Side| {
        let mut lines: Vec<&'a [u8]> = Vec::new();
        let mut position = region.start;
        for change in group.iter().filter(|change| change.side == side) {
            lines.extend_from_slice(ancestor.get(position..change.removed.start)?);
            lines.extend_from_slice(change.added);
            position = change.removed.end;
        }
        lines.extend_from_slice(ancestor.get(position..region.end)?);
        Some(lines)
    };

    if let [only] = group {
        return version(only.side);
    }
    let target = version(Side::Target)?;
    let head = version(Side::Head)?;
    (target == head).then_some(head)
}

fn diff<'a>(ancestor: &[&'a [u8]], changed: &'a [&'a [u8]], side: Side) -> Option<Vec<Change<'a>>> {
    let mut input: InternedInput<&[u8]> = InternedInput::default();
    input.update_before(ancestor.iter().copied());
    input.update_after(changed.iter().copied());
    let mut diff = Diff::compute(Algorithm::Histogram, &input);
    diff.postprocess_no_heuristic(&input);

    let widen = |range: Range<u32>| range.start as usize..range.end as usize;
    diff.hunks()
        .map(|hunk| {
            Some(Change {
                side,
                removed: widen(hunk.before),
                added: changed.get(widen(hunk.after))?,
            })
        })
        .collect()
}

/// Splits text into lines with their terminators. Returns `None` if it is binary or too long.
fn split_lines(text: &[u8]) -> Option<Vec<&[u8]>> {
    let is_binary = text.iter().take(BINARY_PROBE_BYTES).any(|byte| *byte == 0);
    let lines: Vec<&[u8]> = text
        .split_inclusive(|byte| *byte == b'\n')
        .take(MAX_LINES + 1)
        .collect();
    (!is_binary && lines.len() <= MAX_LINES).then_some(lines)
}
