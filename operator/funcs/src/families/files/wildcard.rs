//! Matches one file name against `*`, `?`, `[a-z]` and `{a,b}`.
//!
//! Braces are expanded first. Each alternative is then matched by tracking the set of reachable positions in the name,
//! without backtracking. Terraform (doublestar 1.1) differs from a shell in ways that rule out `globset`:
//!
//! - A brace group ends at the first `}`, and only `^` negates a class.
//! - A brace group, or three stars in a row, cannot match at the end of a name.
//! - Malformed syntax is an error only if no star precedes it and a name matches up to it.
//!
//! This module reproduces those rules, but differs from Terraform in one case: after a star, Terraform skips the
//! alternatives that follow a malformed one, as in `*{{,b}`.

use std::ops::RangeInclusive;

/// Limits the total size of a pattern after brace expansion.
pub(super) const MAX_EXPANSION: usize = 500_000;
/// Limits the work of matching one name.
const MAX_STEPS: usize = 500_000;

/// The pattern is malformed or too complex.
#[derive(Debug, PartialEq)]
pub(super) struct BadPattern;

#[derive(Clone, PartialEq)]
enum Term {
    Char(char),
    AnyChar,
    Class {
        ranges: std::rc::Rc<[RangeInclusive<char>]>,
        negated: bool,
    },
    Star,
    /// Consumes nothing, but requires another character.
    NotAtEnd,
    Malformed,
}

/// A compiled pattern: its alternatives in source order.
pub(super) struct Wildcard(Vec<Vec<Term>>);

impl Wildcard {
    /// Compiles a pattern and deducts its expanded size from `budget`.
    pub(super) fn compile(pattern: &str, budget: &mut usize) -> Result<Self, BadPattern> {
        let mut alternatives = Vec::new();
        *budget = budget.checked_sub(pattern.len()).ok_or(BadPattern)?;

        // Each entry has the terms of an alternative so far, and the text that remains.
        let mut pending = vec![(Vec::new(), pattern.to_owned())];
        while let Some((mut terms, text)) = pending.pop() {
            let mut rest = text.as_str();
            while let Some((term, after)) = next_term(rest) {
                if rest.starts_with("***") && terms.last() != Some(&Term::Star) {
                    terms.push(Term::NotAtEnd);
                }
                terms.push(term);
                rest = after;
            }

            let Some((group, suffix)) = enclosed(rest, '{', '}') else {
                if !rest.is_empty() {
                    terms.push(Term::Malformed);
                }
                alternatives.push(terms);
                continue;
            };

            terms.push(Term::NotAtEnd);
            let choices: Vec<_> = group.split(unescaped(',')).collect();
            for choice in choices.into_iter().rev() {
                *budget = budget
                    .checked_sub(terms.len() + choice.len() + suffix.len())
                    .ok_or(BadPattern)?;
                pending.push((terms.clone(), [choice, suffix].concat()));
            }
        }
        Ok(Self(alternatives))
    }

    /// Returns whether any alternative matches the whole name.
    ///
    /// For example, take `*.tf` and the name `a.tf`. The star reaches the positions 0 to 4. The period matches only at
    /// 1, which leaves 2. `t` and `f` then advance to 4, which is the end of the name.
    pub(super) fn matches(&self, name: &str) -> Result<bool, BadPattern> {
        let name: Vec<char> = name.chars().collect();
        let mut steps = MAX_STEPS;
        for terms in &self.0 {
            // The positions in the name that the terms so far can reach, in ascending order.
            let mut positions = vec![0];
            for term in terms {
                let Some(&first) = positions.first() else { break };
                steps = steps.checked_sub(positions.len()).ok_or(BadPattern)?;

                let mut consume = |accepts: &dyn Fn(&char) -> bool| {
                    positions.retain(|position: &usize| name.get(*position).is_some_and(accepts));
                    positions.iter_mut().for_each(|position| *position += 1);
                };

                match term {
                    Term::Char(expected) => consume(&|c| c == expected),
                    Term::AnyChar => consume(&|_| true),
                    Term::Class { ranges, negated } => {
                        consume(&|c| ranges.iter().any(|range| range.contains(c)) != *negated)
                    }
                    Term::Star => positions = (first..=name.len()).collect(),
                    Term::NotAtEnd => positions.retain(|position| *position < name.len()),
                    Term::Malformed if first < name.len() && !terms.contains(&Term::Star) => {
                        return Err(BadPattern);
                    }
                    Term::Malformed => positions.clear(),
                }
            }

            if positions.contains(&name.len()) {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

/// Splits off the first term. Returns `None` at the end, at a brace group and at malformed syntax.
fn next_term(text: &str) -> Option<(Term, &str)> {
    if let Some((members, rest)) = enclosed(text, '[', ']') {
        return Some((class(members)?, rest));
    }
    let mut chars = text.chars();
    let term = match chars.next()? {
        '{' | '[' => return None,
        '*' => Term::Star,
        '?' => Term::AnyChar,
        '\\' => Term::Char(chars.next()?),
        c => Term::Char(c),
    };
    Some((term, chars.as_str()))
}

/// Parses the text between the brackets of a class.
fn class(text: &str) -> Option<Term> {
    let negated = text.chars().next()? == '^';
    let mut chars = text.chars().skip(negated.into());
    // `None` is the range operator.
    let mut members = Vec::new();
    while let Some(c) = chars.next() {
        members.push(match c {
            '-' => None,
            '\\' => Some(chars.next()?),
            _ => Some(c),
        });
    }

    let mut ranges = Vec::new();
    let mut rest = members.as_slice();
    loop {
        let (range, after) = match *rest {
            [Some(low), None, Some(high), ref after @ ..] => (low..=high, after),
            [Some(single), ref after @ ..] => (single..=single, after),
            [None, ..] => return None,
            [] => break,
        };
        ranges.push(range);
        rest = after;
    }
    Some(Term::Class {
        ranges: ranges.into(),
        negated,
    })
}

fn enclosed(text: &str, open: char, close: char) -> Option<(&str, &str)> {
    text.strip_prefix(open)?.split_once(unescaped(close))
}

/// A predicate for a forward search that finds `delimiter` unless a backslash precedes it.
fn unescaped(delimiter: char) -> impl FnMut(char) -> bool {
    let mut previous = delimiter;
    move |c| {
        let is_escaped = previous == '\\';
        previous = c;
        c == delimiter && !is_escaped
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patterns_match_file_names() {
        let check = |pattern: &str, name: &str, expected: bool| {
            assert_eq!(
                Wildcard::compile(pattern, &mut { MAX_EXPANSION })
                    .unwrap()
                    .matches(name),
                Ok(expected),
                "{pattern} {name}"
            );
        };
        check("*.txt", "a.txt", true);
        check("*.txt", ".txt", true);
        check("*", ".hidden", true);
        check("a*b*c", "aXbYbZc", true);
        check("a*b", "abc", false);
        check("?.txt", "é.txt", true);
        check("[!a].txt", "a.txt", true);
        check("[^a].txt", "b.txt", true);
        check("[a-c]", "b", true);
        check("{a,b*}.txt", "bx.txt", true);
        check("{a,b}{c,d}", "ad", true);
        check("\\*", "*", true);
        for (pattern, name) in [
            ("{a", "a"),
            ("[a", "a"),
            ("[]", "a"),
            ("[-a]", "a"),
            ("[a-]", "a"),
            ("a\\", "ab"),
        ] {
            assert_eq!(
                Wildcard::compile(pattern, &mut { MAX_EXPANSION })
                    .unwrap()
                    .matches(name),
                Err(BadPattern),
                "{pattern}"
            );
        }
        check("{a,{b,c}}.txt", "b.txt", true);
        check("{a,{b,c}}.txt", "c.txt", false);
        check("x[", "a", false);
        let pathological = "*a".repeat(40);
        assert_eq!(
            Wildcard::compile(&pathological, &mut { MAX_EXPANSION })
                .unwrap()
                .matches(&"a".repeat(200)),
            Ok(true)
        );
        let pathological = format!("{}b", "*a".repeat(40));
        assert_eq!(
            Wildcard::compile(&pathological, &mut { MAX_EXPANSION })
                .unwrap()
                .matches(&"a".repeat(200)),
            Ok(false)
        );
        assert!(Wildcard::compile(&"{a,b}".repeat(40), &mut { MAX_EXPANSION }).is_err());
    }
}
