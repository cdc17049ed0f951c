//! Converts diagnostics to Terraform's JSON format. For `.tf.json` files, `snippet.context` is always null.
//!
//! Behavior reference: Terraform `internal/command/views/json/diagnostic.go`.

use ashlar_diag::{Diag, LineColumn, Sources, display_text};
use ashlar_plan::instance::conditions::terraform_address;
use ashlar_syntax::enclosing_block;
use serde_json::{Value as Json, json};

pub(crate) fn diagnostic(diag: &Diag, sources: &Sources) -> Json {
    let mut fields = source_fields(diag, sources).unwrap_or_else(|| json!({}));
    fields["severity"] = Json::from(if diag.is_error() { "error" } else { "warning" });
    fields["summary"] = json!(diag.summary);
    fields["detail"] = json!(diag.detail);
    if let Some(address) = terraform_address(diag) {
        fields["address"] = json!(address);
    }
    fields
}

/// Returns an object with `range` and `snippet`, or `None` if the diagnostic has no subject in `sources`.
fn source_fields(diag: &Diag, sources: &Sources) -> Option<Json> {
    let span = diag.subject?;
    let source = sources.get(span.file)?;
    let range = sources.resolve(span)?;

    // An empty range is widened by one, so that it can be highlighted.
    let padding = usize::from(range.start == range.end);
    let position = |at: LineColumn, shift: usize| json!({ "byte": source.byte_in_file(at.byte) + shift, "column": at.column + shift, "line": at.line });

    let first_line = source.line_of(span.start as usize);
    let last_line = source.line_of(span.end.saturating_sub(1).max(span.start) as usize);
    let lines: Vec<&str> = (first_line..=last_line).map(|line| source.line(line)).collect();
    let snippet_start = *source.line_starts().get(first_line - 1)?;
    let offset = |byte: u32| byte.saturating_sub(snippet_start) as usize;

    let values: Vec<Json> = diag
        .values
        .iter()
        .flatten()
        .map(|value| json!({ "statement": value.is, "traversal": value.name }))
        .collect();

    Some(json!({
        "range": {
            "end": position(range.end, padding),
            "filename": &*range.file,
            "start": position(range.start, 0),
        },
        "snippet": {
            "code": display_text(&lines.join("\n")),
            "context": enclosing_block(sources, span),
            "highlight_end_offset": offset(span.end) + padding,
            "highlight_start_offset": offset(span.start),
            "start_line": first_line,
            "values": values,
        },
    }))
}
