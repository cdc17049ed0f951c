//! Points diagnostics about generated configuration at the file that it is written to.
//!
//! Each block is planned before that file exists, so the position of a diagnostic is translated in three steps:
//!
//! 1. `in_block` turns the position into a line number within the block. The offsets of the span hold that number.
//! 2. `in_file` turns the line number into byte offsets in the complete text.
//! 3. `locate_generated` registers that text as a source file, and puts the file's ID into the span.

use ashlar_addr::ResourceInstance;
use ashlar_diag::{Diag, Diags, FileId, Sources, Span};

use super::{GeneratedBlocks, generated_file};
use crate::model::Plan;

/// A placeholder for the generated file until it is registered.
const PENDING: FileId = FileId(u32::MAX);

/// Replaces positions in `planned` with line numbers in `written`.
///
/// `planned` is the text of the block that was planned, and `written` is its text in the generated file. They differ
/// only in that `written` may start its body with a `provider` argument.
pub(crate) fn in_block(diags: Diags, address: &ResourceInstance, planned: &str, written: &str) -> Diags {
    let added = written.lines().count().saturating_sub(planned.lines().count());
    let address = Some(address.to_string());
    diags.map(|mut diag| {
        // Only a diagnostic about this resource has a position in its block. Any other loses its position.
        let subject = if diag.address == address {
            diag.subject
        } else {
            None
        };
        let preceding_text = subject.and_then(|span| planned.get(..span.start as usize));

        diag.context = None;
        diag.subject = preceding_text.map(|text| {
            let planned_line = text.matches('\n').count();
            // Line 0 is the header of the block. It precedes the added argument, so it does not move.
            let line = if planned_line == 0 {
                0
            } else {
                planned_line + added
            };
            Span::new(PENDING, line, line)
        });
        diag
    })
}

/// Replaces the line numbers from [`in_block`] with positions in `text`, the whole generated file.
pub(crate) fn in_file(diags: Diags, generated: &GeneratedBlocks, text: &str) -> Diags {
    // The span of a line in the diagnostic's block, without its indentation.
    let find = |diag: &Diag, line_number: usize| {
        let mut blocks = generated.iter();
        let (_, block) = blocks.find(|(address, _)| diag.address == Some(address.to_string()))?;
        let offset_in_block: usize = block.split_inclusive('\n').take(line_number).map(str::len).sum();
        let line = block.lines().nth(line_number)?;
        let end = text.find(&**block)? + offset_in_block + line.len();
        Some(Span::new(PENDING, end - line.trim_start().len(), end))
    };

    diags.map(|mut diag| {
        if let Some(span) = diag.subject.filter(|span| span.file == PENDING) {
            diag.subject = find(&diag, span.start as usize);
        }
        diag
    })
}

/// Adds the plan's generated configuration to `sources` under `name`, and points the diagnostics about it there.
pub fn locate_generated(diags: Diags, plan: Option<&Plan>, name: &str, sources: &mut Sources) -> Diags {
    let file = plan.and_then(generated_file).map(|text| sources.add(name, text));
    diags.map(|mut diag| {
        if let Some(span) = diag.subject.filter(|span| span.file == PENDING) {
            diag.subject = file.map(|file| Span { file, ..span });
        }
        diag
    })
}
