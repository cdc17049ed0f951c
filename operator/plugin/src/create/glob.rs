//! Matches paths against patterns that have unknown parts.

use regex::Regex;

/// Compiles literal `parts` into an expression for a whole path. `gap` is the regular expression between them.
pub(super) fn compile<'a>(parts: impl Iterator<Item = &'a str>, gap: &str) -> Option<Regex> {
    let parts: Vec<_> = parts.map(regex::escape).collect();
    Regex::new(&format!("^{}$", parts.join(gap))).ok()
}
