//! Converts diagnostics to Terraform's JSON format. For `.tf.json` files, `snippet.context` is always null.
//!
//! Behavior reference: Terraform `internal/command/views/json/diagnostic.go`.

use ashlar_diag::{Diag, Severity, Sources, Span, display_text};
use ashlar_syntax::enclosing_block;
use serde_json::{Value as Json, json};

pub(crate) fn diagnostic(diag: &Diag, sources: &Sources) -> Json {
    let severity = match diag.severity {
        Severity::Error => "error",
        Severity::Warning => "warning",
    };
    let mut out = json!({"severity": severity, "summary": diag.summary, "detail": diag.detail});
    if let Some(address) = &diag.address {
        out["address"] = address.as_str().into();
    }
    let Some((span, range)) = diag.subject.and_then(|span| Some((span, sources.resolve(span)?))) else {
        return out;
    };
    // An empty range is shown as one character wide.
    let extra_width = usize::from(range.start == range.end);
    let byte = |offset: usize| {
        sources
            .get(span.file)
            .map_or(offset, |source| source.byte_in_file(offset))
    };
    let end = json!({
        "line": range.end.line, "column": range.end.column + extra_width, "byte": byte(range.end.byte) + extra_width,
    });
    out["range"] = json!({
        "filename": &*range.file,
        "start": {"line": range.start.line, "column": range.start.column, "byte": byte(range.start.byte)},
        "end": end,
    });
    out["snippet"] = snippet(diag, span, extra_width, sources);
    out
}

/// The source lines of a span, and its offsets within them.
fn snippet(diag: &Diag, span: Span, extra_width: usize, sources: &Sources) -> Json {
    let Some(source) = sources.get(span.file) else {
        return Json::Null;
    };
    let (start, end) = (span.start as usize, span.end as usize);
    let first = source.line_of(start);
    let last = source.line_of(end.max(start + 1) - 1).max(first);
    let lines: Vec<&str> = (first..=last).map(|line| source.line(line)).collect();
    let from = source
        .line_starts()
        .get(first - 1)
        .map_or(start, |line| *line as usize);
    let values = diag.values.iter().flatten();
    let values = values.map(|value| json!({"traversal": value.name, "statement": value.is}));
    json!({
        "context": enclosing_block(sources, span),
        "code": display_text(&lines.join("\n")),
        "start_line": first,
        "highlight_start_offset": start.saturating_sub(from),
        "highlight_end_offset": (end + extra_width).saturating_sub(from),
        "values": values.collect::<Vec<_>>(),
    })
}
