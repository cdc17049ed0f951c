//! Lexical operations on Unix paths, compatible with Go's `path/filepath`. They do not access the filesystem.

/// Normalizes a path by removing empty components and `.`, and resolving `..` where possible.
pub fn clean(path: &str) -> String {
    let is_absolute = path.starts_with('/');
    let mut parts: Vec<&str> = Vec::new();
    for part in path.split('/') {
        match part {
            "" | "." => {}
            ".." if parts.last().is_some_and(|last| *last != "..") => {
                parts.pop();
            }
            ".." if is_absolute => {}
            part => parts.push(part),
        }
    }

    let joined = parts.join("/");
    if is_absolute {
        format!("/{joined}")
    } else if joined.is_empty() {
        ".".to_owned()
    } else {
        joined
    }
}

/// Joins two paths and normalizes the result. Empty paths are ignored.
pub(crate) fn join(first: &str, second: &str) -> String {
    match (first, second) {
        ("", "") => String::new(),
        ("", only) | (only, "") => clean(only),
        _ => clean(&format!("{first}/{second}")),
    }
}

/// Returns the last component.
pub(crate) fn base(path: &str) -> &str {
    let trimmed = path.trim_end_matches('/');
    match (path, trimmed) {
        ("", _) => ".",
        (_, "") => "/",
        _ => trimmed.rsplit('/').next().unwrap_or(trimmed),
    }
}

/// Returns the normalized path without its last component.
pub(crate) fn dir(path: &str) -> String {
    clean(path.rfind('/').map_or("", |slash| &path[..=slash]))
}

/// Returns `target` relative to `directory`, or `None` if that depends on the working directory. Both paths must be
/// normalized.
pub(crate) fn relative(directory: &str, target: &str) -> Option<String> {
    if directory.starts_with('/') != target.starts_with('/') {
        return None;
    }

    let parts = |path: &'_ str| -> Vec<String> {
        path.split('/')
            .filter(|part| !part.is_empty() && *part != ".")
            .map(str::to_owned)
            .collect()
    };
    let directory = parts(directory);
    let target = parts(target);

    let common = directory.iter().zip(&target).take_while(|(a, b)| a == b).count();
    let up = &directory[common..];
    if up.iter().any(|part| part == "..") {
        return None;
    }

    let steps: Vec<&str> = up
        .iter()
        .map(|_| "..")
        .chain(target[common..].iter().map(String::as_str))
        .collect();
    Some(if steps.is_empty() {
        ".".to_owned()
    } else {
        steps.join("/")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_match_go_filepath() {
        for (path, expected) in [
            ("", "."),
            ("a//b/./c/..", "a/b"),
            ("/../a", "/a"),
            ("../../a", "../../a"),
            ("a/..", "."),
            ("/", "/"),
        ] {
            assert_eq!(clean(path), expected, "{path:?}");
        }
        for (path, expected) in [
            ("", "."),
            ("/", "/"),
            ("//", "/"),
            ("a/b/", "b"),
            ("..", ".."),
            ("a\\b", "a\\b"),
        ] {
            assert_eq!(base(path), expected, "{path:?}");
        }
        for (path, expected) in [
            ("a/b/", "a/b"),
            ("a", "."),
            ("/", "/"),
            ("//a", "/"),
            ("a/b", "a"),
            ("", "."),
        ] {
            assert_eq!(dir(path), expected, "{path:?}");
        }
        for (directory, target, expected) in [
            ("a/b", "a/c", Some("../c")),
            (".", "a", Some("a")),
            ("a", "a", Some(".")),
            ("../x", "../x/a", Some("a")),
            ("../x", "a", None),
            ("/a", "a", None),
        ] {
            assert_eq!(
                relative(directory, target).as_deref(),
                expected,
                "{directory:?} {target:?}"
            );
        }
        assert_eq!(join("a", "/b"), "a/b");
        assert_eq!(join("", ""), "");
    }
}
