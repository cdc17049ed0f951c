//! Requires each `#[ignore]` to name what CI lacks, or the real time that the test measures.
//!
//! The search reads tokens, so it also finds the attribute in `cfg_attr` and in the body of a macro.

use std::collections::BTreeMap;
use std::fmt;

use anyhow::{Result, anyhow};
use proc_macro2::{Delimiter, TokenStream, TokenTree};
use syn::{Expr, ExprLit, Lit, Meta};

use super::rust_tests::attributes::expand;

const PREFIXES: [&str; 2] = ["needs ", "measures "];
const REMEDY: &str = "make the test cheap enough for CI, or state what CI lacks (`#[ignore = \"needs …\"]`) or the real \
                      time that the test measures (`#[ignore = \"measures …\"]`)";

#[derive(Debug, PartialEq)]
enum Problem {
    NoReason,
    Slow,
    WrongPrefix,
}

impl fmt::Display for Problem {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::NoReason => "`#[ignore]` has no reason",
            Self::Slow => r#"the reason of `#[ignore]` contains "slow", which is no reason to ignore a test"#,
            Self::WrongPrefix => "the reason of `#[ignore]` starts with neither `needs` nor `measures`",
        })
    }
}

/// Returns one message for each `#[ignore]` that lacks an accepted reason.
pub(super) fn check(files: &BTreeMap<String, String>) -> Result<Vec<String>> {
    let mut violations = Vec::new();

    for (path, text) in files {
        // Most files have neither text, and lexing them all would take seconds.
        let may_ignore = text.contains("[ignore") || text.contains("cfg_attr");
        if !path.ends_with(".rs") || !may_ignore {
            continue;
        }

        let tokens = text
            .parse()
            .map_err(|error| anyhow!("cannot parse {path}: {error}"))?;
        for (line, problem) in problems(tokens) {
            violations.push(format!("{path}:{line}: {problem}; {REMEDY}"));
        }
    }

    Ok(violations)
}

/// Each problem, after the line of its attribute.
fn problems(tokens: TokenStream) -> Vec<(usize, Problem)> {
    let mut found = Vec::new();
    let mut follows_hash = false;

    for token in tokens {
        match &token {
            TokenTree::Group(group) if follows_hash && group.delimiter() == Delimiter::Bracket => {
                let line = group.span().start().line;
                let attributes = syn::parse2(group.stream()).map(expand).unwrap_or_default();
                let problems = attributes.iter().filter_map(problem);
                found.extend(problems.map(|problem| (line, problem)));
            }
            TokenTree::Group(group) => found.extend(problems(group.stream())),
            _ => {}
        }
        follows_hash = matches!(token, TokenTree::Punct(punct) if punct.as_char() == '#');
    }

    found
}

fn problem(attribute: &Meta) -> Option<Problem> {
    if !attribute.path().is_ident("ignore") {
        return None;
    }
    let Some(reason) = reason(attribute) else {
        return Some(Problem::NoReason);
    };

    if reason.to_lowercase().contains("slow") {
        return Some(Problem::Slow);
    }

    let has_prefix = PREFIXES
        .iter()
        .any(|prefix| reason.trim_end().starts_with(prefix));
    (!has_prefix).then_some(Problem::WrongPrefix)
}

fn reason(attribute: &Meta) -> Option<String> {
    match &attribute.require_name_value().ok()?.value {
        Expr::Lit(ExprLit {
            lit: Lit::Str(text), ..
        }) => Some(text.value()),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reason_names_what_ci_lacks_or_what_the_test_measures() {
        for (attribute, expected) in [
            (r#"ignore = "needs a build of Argo CD""#, None),
            (r#"ignore = "measures a seven-minute outage""#, None),
            (r#"cfg_attr(unix, ignore = "needs Windows")"#, None),
            (r#"doc = "ignore""#, None),
            ("ignore", Some(Problem::NoReason)),
            ("cfg_attr(unix, inline, ignore)", Some(Problem::NoReason)),
            ("cfg_attr(a, cfg_attr(b, ignore))", Some(Problem::NoReason)),
            (r#"ignore = "needs a Slow build""#, Some(Problem::Slow)),
            (r#"ignore = "takes minutes""#, Some(Problem::WrongPrefix)),
            (r#"ignore = "needs ""#, Some(Problem::WrongPrefix)),
        ] {
            let text = format!("mod tests {{\n#[test]\n#[{attribute}]\nfn a() {{}}\n}}");

            let found = problems(text.parse().unwrap());

            let expected = Vec::from_iter(expected.map(|problem| (3, problem)));
            assert_eq!(found, expected, "{attribute}");
        }
    }

    #[test]
    fn macros_are_searched_but_strings_comments_and_indexes_are_not() {
        let text = "// #[ignore]\nconst A: &str = \"#[ignore]\";\nconst B: u8 = C[ignore];\n\
                    macro_rules! case { () => { #[ignore] fn a() {} } }";
        let files = [("a.rs", text), ("a.md", "#[ignore]")];
        let files = files.map(|(path, text)| (path.to_owned(), text.to_owned()));

        let violations = check(&files.into()).unwrap();

        assert_eq!(
            violations,
            [format!("a.rs:4: `#[ignore]` has no reason; {REMEDY}")]
        );
    }
}
