//! Matches names against the patterns in flags and policies.

/// Whether one of the patterns matches `name`. A final `*` matches any suffix.
pub(crate) fn matches_any(patterns: &[String], name: &str) -> bool {
    patterns.iter().any(|pattern| match pattern.strip_suffix('*') {
        Some(prefix) => name.starts_with(prefix),
        None => name == pattern,
    })
}
