//! Selects one diagnostic for each mistake, for the status and Runs. The CLI prints them all, as Terraform does.

use std::collections::{HashMap, HashSet};

use ashlar_diag::{Diag, Diags, Sources};

/// Terraform's summary for a quote that is still open at the end of its line.
const UNCLOSED_QUOTE: &str = "Invalid multi-line string";

/// Omits each diagnostic that has the same severity, text, address and source line as an earlier one.
///
/// Also omits the diagnostics that follow an unclosed quote in their file. After such a quote, the parser mistakes code
/// for strings and strings for code, so its errors are misleading.
pub(crate) fn without_repeats<'a>(diags: &'a Diags, sources: &Sources) -> Vec<&'a Diag> {
    // The offset of the first unclosed quote in each file.
    let mut first_quotes = HashMap::new();
    let quotes = diags.iter().filter(|diag| diag.summary == UNCLOSED_QUOTE);
    for span in quotes.filter_map(Diag::primary_span) {
        let start = first_quotes.entry(span.file).or_insert(span.start);
        *start = span.start.min(*start);
    }

    let follows_quote = |diag: &Diag| {
        let Some(span) = diag.primary_span() else {
            return false;
        };
        first_quotes.get(&span.file).is_some_and(|&quote| {
            span.start > quote || (span.start == quote && diag.summary != UNCLOSED_QUOTE)
        })
    };

    let mut seen = HashSet::new();
    let mut selected = Vec::new();
    for diag in diags.iter().filter(|diag| !follows_quote(diag)) {
        let line = diag.primary_span().and_then(|span| {
            let source = sources.get(span.file)?;
            Some((&source.name, source.line_of(span.start as usize)))
        });
        if seen.insert((diag.is_error(), &diag.summary, &diag.detail, &diag.address, line)) {
            selected.push(diag);
        }
    }
    selected
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(files: &[&str], expected: &[(&str, usize)]) {
        let (mut sources, mut diags) = (Sources::new(), Diags::new());
        for (name, text) in ["a.tf", "b.tf"].into_iter().zip(files) {
            let file = sources.add(name, *text);
            diags.extend(ashlar_syntax::parse_file(&sources, file).1);
        }
        let line = |diag: &Diag| sources.resolve(diag.subject.unwrap()).unwrap().start.line;
        let selected = without_repeats(&diags, &sources).into_iter();
        assert_eq!(
            Vec::from_iter(selected.map(|diag| (&*diag.summary, line(diag)))),
            expected
        );
    }

    #[test]
    fn an_unclosed_quote_is_one_error_in_each_file() {
        let text = "locals {\n  a = \"b\n}\n\noutput \"c\" {\n  value = \"d;\"\n}\n";
        check(&[text], &[(UNCLOSED_QUOTE, 2)]);
        check(
            &[text, "\n\na = \"b\n"],
            &[(UNCLOSED_QUOTE, 2), (UNCLOSED_QUOTE, 3)],
        );
    }

    #[test]
    fn independent_mistakes_remain() {
        check(
            &["a = 1\na = 2\nb = \"c\n"],
            &[(UNCLOSED_QUOTE, 3), ("Attribute redefined", 2)],
        );
        let diags =
            Diags::from_iter(["a.b", "a.c", "a.b"].map(|address| Diag::error("No", "").or_address(address)));
        assert_eq!(without_repeats(&diags, &Sources::new()).len(), 2);
    }
}
