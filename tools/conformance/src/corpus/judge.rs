//! Parses an input with Ashlar and hashicorp/hcl, and compares the results.

use ashlar_diag::{Diags, LineColumn, Sources, Span};
use ashlar_syntax::{parse_expression, parse_file, parse_template, parse_traversal};
use serde_json::{Value, json};

use super::peer::{Peer, Response};
use crate::tree;

/// Selects the parser for an input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Native,
    Json,
    Expression,
    Template,
    Path,
}

#[derive(Clone)]
pub(crate) struct Input {
    /// The path of the original file.
    pub(crate) name: String,
    pub(crate) kind: Kind,
    pub(crate) text: String,
}

/// The categories of differences, most severe first. An input is assigned the first one that applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Category {
    Panic,
    /// Only one of the parsers accepts the input.
    Verdict,
    FirstDiagnostic,
    Diagnostics,
    Ranges,
    Tree,
    PartialTree,
    /// Only columns differ. In JSON, this happens after unusual characters and at the end of an invalid string, which hcl
    /// reports one column past the end of the line.
    Columns,
}

/// The result of comparing the parsers on one input.
pub(crate) enum Outcome {
    Same {
        accepted: bool,
    },
    /// The input exceeds the nesting limit of Ashlar's parser, or that of the decoder for hcl's response.
    TooDeep,
    Differ(Difference),
}

pub(crate) struct Difference {
    pub(crate) category: Category,
    pub(crate) expected: String,
    pub(crate) got: String,
}

pub(crate) fn compare_parsers(text: &Input, peer: &mut Peer) -> anyhow::Result<Outcome> {
    let Some(response) = peer.parse(text)? else {
        return Ok(Outcome::TooDeep);
    };
    Ok(compare(text, response, parse_with_ashlar(text)))
}

/// The parser's nesting limit. Each level takes at least one punctuation character.
const NESTING_LIMIT: usize = 400;

fn compare(text: &Input, response: Response, (tree, diagnostics): (Value, Value)) -> Outcome {
    let list = |value: &Value| value.as_array().cloned().unwrap_or_default();
    let (mut wanted, mut got) = (list(&response.diagnostics), list(&diagnostics));
    // In JSON, hcl treats a byte as a character, even at the end of the input.
    for point in points(&mut wanted).chain(points(&mut got)) {
        let byte = point[2].as_u64().and_then(|byte| usize::try_from(byte).ok());
        point[2] = json!(byte.map(|byte| text.text.ceil_char_boundary(byte)));
    }
    if got.iter().any(|diag| diag[0] == "Excessive nesting")
        && text.text.bytes().filter(u8::is_ascii_punctuation).count() >= NESTING_LIMIT
    {
        return Outcome::TooDeep;
    }
    let heads = |list: &[Value]| -> Vec<_> {
        let head = |diag: &Value| (diag[0].clone(), diag[1][0][0].clone(), diag[1][0][2].clone());
        list.iter().map(head).collect()
    };
    let category = if !response.panic.is_empty() {
        Category::Panic
    } else if wanted.is_empty() != got.is_empty() {
        Category::Verdict
    } else if heads(&wanted).first() != heads(&got).first() {
        Category::FirstDiagnostic
    } else if heads(&wanted) != heads(&got) {
        Category::Diagnostics
    } else if without_columns(&wanted) != without_columns(&got) {
        Category::Ranges
    } else if wanted != got && tree::matches(&response.tree, &tree) {
        Category::Columns
    } else if tree::matches(&response.tree, &tree) || text.kind == Kind::Path && !got.is_empty() {
        // The partial tree of an invalid traversal is never used.
        return Outcome::Same {
            accepted: wanted.is_empty(),
        };
    } else if wanted.is_empty() {
        Category::Tree
    } else {
        Category::PartialTree
    };
    let (expected, got) = match category {
        Category::Panic => (response.panic, String::new()),
        Category::Tree | Category::PartialTree => (response.tree.to_string(), tree.to_string()),
        _ => (response.diagnostics.to_string(), diagnostics.to_string()),
    };
    Outcome::Differ(Difference {
        category,
        expected,
        got,
    })
}

/// Removes the positions that may differ in [`Category::Columns`].
fn without_columns(diagnostics: &[Value]) -> Vec<Value> {
    let mut diagnostics = diagnostics.to_vec();
    for diag in &mut diagnostics {
        if diag[0] == "Invalid JSON string" {
            diag[1][1] = json!([null, null, null]);
        }
    }
    for point in points(&mut diagnostics) {
        point[1] = Value::Null;
    }
    diagnostics
}

/// The start and end of every range, each as `[line, column, byte]`.
fn points(diagnostics: &mut [Value]) -> impl Iterator<Item = &mut Value> {
    diagnostics
        .iter_mut()
        .filter_map(Value::as_array_mut)
        .flat_map(|diag| diag.iter_mut().skip(1))
        .filter_map(Value::as_array_mut)
        .flatten()
}

/// Describes the difference for the report.
pub(crate) fn explain(name: &str, text: &Input, peer: &mut Peer) -> anyhow::Result<String> {
    Ok(match compare_parsers(text, peer)? {
        Outcome::Differ(Difference {
            category,
            expected,
            got,
        }) => format!(
            "{category:?} of {name} as {:?}\n  text     {:?}\n  expected {expected}\n  got      {got}",
            text.kind, text.text
        ),
        _ => format!(
            "{name}: the difference is no longer reproducible with {:?}",
            text.text
        ),
    })
}

fn parse_with_ashlar(text: &Input) -> (Value, Value) {
    let mut sources = Sources::new();
    let name = if text.kind == Kind::Json {
        "case.json"
    } else {
        "case"
    };
    let file = sources.add(name, text.text.as_str());
    let (tree, diags) = match text.kind {
        Kind::Native | Kind::Json => {
            let (body, diags) = parse_file(&sources, file);
            (tree::body(&body), diags)
        }
        Kind::Expression => {
            let (expr, diags) = parse_expression(&sources, file);
            (tree::expr(&expr), diags)
        }
        Kind::Template => {
            let (expr, diags) = parse_template(&sources, file);
            (tree::expr(&expr), diags)
        }
        Kind::Path => {
            let (path, diags) = parse_traversal(&sources, file);
            (path.as_ref().map_or(Value::Null, tree::path), diags)
        }
    };
    (tree, diagnostics_to_json(&sources, &diags))
}

fn diagnostics_to_json(sources: &Sources, diags: &Diags) -> Value {
    let range = |span: Option<Span>| {
        let point = |at: LineColumn| json!([at.line, at.column, at.byte]);
        let range = span.and_then(|span| sources.resolve(span));
        range.map(|range| json!([point(range.start), point(range.end)]))
    };
    diags
        .iter()
        .map(|diag| json!([&*diag.summary, range(diag.subject), range(diag.context)]))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each side is a tree and its diagnostics.
    fn differs(kind: Kind, source: &str, (tree, diagnostics): (Value, Value), ours: (Value, Value)) -> bool {
        let text = Input {
            name: String::new(),
            kind,
            text: source.into(),
        };
        matches!(
            compare(
                &text,
                Response {
                    diagnostics,
                    tree,
                    panic: String::new()
                },
                ours
            ),
            Outcome::Differ(_)
        )
    }

    fn error(summary: &str, end: usize) -> Value {
        json!([[summary, [[1, 1, 0], [1, 2, end]], null]])
    }

    #[test]
    fn shallow_input_may_not_hit_the_nesting_limit() {
        let check = |source: &str| {
            differs(
                Kind::Expression,
                source,
                (json!(1), json!([])),
                (json!(1), error("Excessive nesting", 1)),
            )
        };
        assert!(!check(&"(".repeat(NESTING_LIMIT)));
        assert!(check("((1))"));
    }

    #[test]
    fn only_the_tree_of_an_invalid_traversal_is_ignored() {
        let check = |kind, errors: Value| differs(kind, "a.", (json!(1), errors.clone()), (json!(2), errors));
        assert!(!check(Kind::Path, error("Invalid", 1)));
        assert!(check(Kind::Path, json!([])));
        assert!(check(Kind::Expression, error("Invalid", 1)));
    }

    #[test]
    fn offsets_may_differ_only_within_a_character() {
        let check = |source| {
            differs(
                Kind::Json,
                source,
                (json!(1), error("Invalid", 1)),
                (json!(1), error("Invalid", 2)),
            )
        };
        assert!(!check("é"));
        assert!(check("ab"));
    }
}
