//! Finds the block that contains a diagnostic. This parses the file again, so it is meant only for rendering
//! diagnostics.

use ashlar_diag::{Source, Sources, Span};

use crate::parse_file;

/// Returns the type and labels of the outermost block that contains a span.
///
/// Returns `None` outside blocks, and in JSON, where only a schema identifies blocks. Like Terraform, it tests the byte
/// before the span, so a block does not contain its own first byte.
///
/// Behavior reference: HCL `hclsyntax/navigation.go`.
pub fn enclosing_block(sources: &Sources, span: Span) -> Option<String> {
    let source = sources.get(span.file)?;
    if Source::is_json(source) {
        return None;
    }

    let offset = span.start.checked_sub(1)?;
    let (body, _) = parse_file(sources, span.file);
    let contains = |from: Span, to: Span| from.start <= offset && offset < to.end;
    let block = body
        .blocks
        .into_iter()
        .find(|block| contains(block.kind.span, block.close))?;

    let labels = block.labels.iter().map(|label| format!(" {:?}", &*label.name));
    Some(format!("{}{}", block.kind.name, labels.collect::<String>()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_the_outermost_block() {
        let text = "resource \"a\" \"b\" {\n  c {\n    d = 1\n  }\n}\nlocals {\n  e = 2\n}\nf = 3\n";
        let mut sources = Sources::new();
        let file = sources.add("main.tf", text);
        let check = |needle: &str, expected: Option<&str>| {
            let offset = text.find(needle).unwrap();
            let header = enclosing_block(&sources, Span::new(file, offset, offset + 1));
            assert_eq!(header.as_deref(), expected, "{needle}");
        };
        check("resource", None);
        check("\"a\"", Some("resource \"a\" \"b\""));
        check("d = 1", Some("resource \"a\" \"b\""));
        check("e = 2", Some("locals"));
        check("f = 3", None);
    }
}
