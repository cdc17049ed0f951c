//! The entry points for parsing files, expressions, templates and references.

use ashlar_diag::{Diags, FileId, Source, Sources};

use crate::{
    Body, Expr, Traversal,
    encoding::{self, Syntax},
    json,
    lexer::StartMode,
    origin::Origin,
    parser::Parser,
};

/// Parses a configuration file as JSON or native syntax, depending on its name. If there are errors, the body is
/// partial.
pub fn parse_file(sources: &Sources, file: FileId) -> (Body, Diags) {
    if sources.get(file).is_some_and(Source::is_json) {
        let (body, diags) = json::parse(text(sources, file), file);
        return (body, encoding::explain(diags, text(sources, file), Syntax::Json));
    }

    let mut parser = parser(sources, file, StartMode::Code);
    let body = parser.body();
    let diags = parser.finish().into_iter().collect();
    (
        body,
        encoding::explain(diags, text(sources, file), Syntax::Native),
    )
}

/// Parses the whole input as one expression, such as a `-var` value or a console line.
pub fn parse_expression(sources: &Sources, file: FileId) -> (Expr, Diags) {
    let mut parser = parser(sources, file, StartMode::Code);
    let expr = parser.standalone_expr();
    (expr, parser.finish().into_iter().collect())
}

/// Parses the whole input as a template, as `templatefile` does.
pub fn parse_template(sources: &Sources, file: FileId) -> (Expr, Diags) {
    let mut parser = parser(sources, file, StartMode::Template);
    let expr = parser.bare_template();
    (expr, parser.finish().into_iter().collect())
}

/// Parses the whole input as a static reference, such as an address in a command-line option. After an error, returns
/// the steps before it, or `None` if there is no root name.
pub fn parse_traversal(sources: &Sources, file: FileId) -> (Option<Traversal>, Diags) {
    let mut parser = parser(sources, file, StartMode::Code);
    let traversal = parser.standalone_traversal();
    (traversal, parser.finish().into_iter().collect())
}

fn parser(sources: &Sources, file: FileId, start: StartMode) -> Parser<'_> {
    let parser = Parser::new(text(sources, file), Origin::file(file), start);
    if let Some(source) = sources.get(file) {
        source.set_column_breaks(parser.column_breaks());
    }
    parser
}

fn text(sources: &Sources, file: FileId) -> &str {
    sources.get(file).map_or("", |source| &source.text)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{ExprKind, Literal};

    fn check<T>(parse: fn(&Sources, FileId) -> (T, Diags), text: &str, expected: &[&str]) -> T {
        let mut sources = Sources::new();
        let file = sources.add("case", text);
        let (tree, diags) = parse(&sources, file);
        let summaries: Vec<&str> = diags.iter().map(|diag| &*diag.summary).collect();
        assert_eq!(summaries, expected, "{text:?}");
        tree
    }

    #[test]
    fn a_file_with_errors_yields_a_partial_body() {
        let text = "a = 1\nb {\n  c = ]\n  d = 2\n}\ne = [1 2]\nf \"x\" = 3\na = 4\ng = 5\n";
        let expected = [
            "Invalid expression",
            "Invalid block definition",
            "Attribute redefined",
        ];
        let body = check(parse_file, text, &expected);
        let names: Vec<&str> = body
            .attributes
            .iter()
            .map(|attribute| &*attribute.name.name)
            .collect();
        assert_eq!(names, ["a", "e", "g"]);
        let inner: Vec<&str> = body.blocks[0]
            .body
            .attributes
            .iter()
            .map(|attribute| &*attribute.name.name)
            .collect();
        assert_eq!(inner, ["c", "d"]);
    }

    #[test]
    fn an_expression_must_span_the_whole_input() {
        check(parse_expression, "\n[1,\n2]\n# end\n", &[]);
        check(parse_expression, "1\n+ 2", &[]);
        check(parse_expression, "1 2", &["Extra characters after expression"]);
        check(parse_expression, "", &["Missing expression"]);
        check(parse_expression, "(", &["Missing expression"]);
    }

    #[test]
    fn a_template_file_accepts_arbitrary_text() {
        check(parse_template, "$", &[]);
        check(
            parse_template,
            "a \" \\q\r $ %\n$${x} ${y} %{ if z ~}\n a %{ endif }",
            &[],
        );
        check(
            parse_template,
            "${x",
            &["Unclosed template interpolation sequence"],
        );
        check(parse_template, "%{ if x }", &["Unexpected end of template"]);
        let lone = check(parse_template, "${x}", &[]);
        assert!(matches!(lone.kind, ExprKind::Wrap(_)));
        let with_carriage_return = check(parse_template, "a\rb $${c} $$${d}", &[]);
        let ExprKind::Template(parts) = with_carriage_return.kind else {
            panic!("not a template")
        };
        let [
            Expr {
                kind: ExprKind::Literal(Literal::String(text)),
                ..
            },
        ] = parts.as_slice()
        else {
            panic!("expected a single string literal")
        };
        assert_eq!(&**text, "a\rb ${c} $$${d}");
    }

    #[test]
    fn a_standalone_reference_must_be_static() {
        let steps =
            |text, expected: &[&str]| check(parse_traversal, text, expected).map(|path| path.steps.len());
        assert_eq!(steps("a.b[0][\"k\"].c", &[]), Some(4));
        assert_eq!(steps("a.*", &["Attribute name required"]), Some(0));
        assert_eq!(steps("a.b[*]", &["Attribute name required"]), Some(1));
        assert_eq!(steps("a[b]", &["Index value required"]), Some(0));
        assert_eq!(steps("a[0", &["Unclosed index brackets"]), Some(0));
        assert_eq!(steps("a b", &["Invalid character"]), Some(0));
        assert_eq!(steps("1", &["Variable name required"]), None);
    }
}
