//! Finds paths in commands and other text, and resolves them. No I/O.
//!
//! The selection of a run's files uses this to guess which files a command or script needs. Nothing is executed, so a
//! part of a path that cannot be determined is replaced with the placeholder [`UNKNOWN`]. [`TOP`] is the placeholder
//! for the absolute path of the source.

use ashlar_controller_model::sources::path::{escapes, prefix};
use ashlar_eval::paths::{TOP, UNKNOWN};
use ashlar_funcs::clean_path;

const MAX_PATH_BYTES: usize = 4096;
/// The maximum number of words in a command substitution after `cd`. This is enough for `$(dirname "$(readlink -f
/// "$0")")`.
const MAX_SUBSTITUTION_WORDS: usize = 6;

/// Resolves `path` from the directory `base`. Both `base` and the result are relative to the source.
///
/// Returns `None` for a path outside the source. `UNKNOWN` in a path stands for text that the analysis could not
/// determine, which is assumed to contain no `..`.
pub(super) fn resolve(base: &str, path: &str) -> Option<String> {
    if path.len() > MAX_PATH_BYTES || path.contains(['\0', '\n']) {
        return None;
    }
    let full = match path.strip_prefix(TOP) {
        Some(rest) => format!(".{rest}"),
        None if path.starts_with(['/', '~']) => return None,
        None => format!("{base}/{path}"),
    };

    // Unknown text can stand for any number of directories, so the target of a later `..` is unknown too. Return the
    // highest directory that the path can reach, which contains every possible target. For example, `a/b/UNKNOWN/../c`
    // yields `a`.
    if let Some((known, rest)) = full.split_once(UNKNOWN)
        && let parents @ 1.. = rest.split('/').filter(|name| *name == "..").count()
    {
        let directory = known.rsplit_once('/').map_or(".", |(directory, _)| directory);
        let highest = clean_path(&format!("{directory}{}", "/..".repeat(parents)));
        return Some(if escapes(&highest) {
            ".".to_owned()
        } else {
            highest
        });
    }

    let resolved = clean_path(&full);
    (!escapes(&resolved)).then_some(resolved)
}

/// The directories that a `..` in `path` leaves, such as `a/b` for `a/b/../c`. The operating system resolves `path` only
/// if they exist.
pub(super) fn cancelled_directories(base: &str, path: &str) -> impl Iterator<Item = String> {
    let known = if path.len() <= MAX_PATH_BYTES {
        path.split(UNKNOWN).next().unwrap_or_default()
    } else {
        ""
    };
    known
        .match_indices("/..")
        .filter_map(move |(end, _)| resolve(base, &known[..end]))
}

/// Whether `path` consists only of `..` segments.
pub(super) fn is_only_parents(path: &str) -> bool {
    path.trim_end_matches('/').split('/').all(|name| name == "..")
}

/// The directory that contains `path`. If `path` has unknown text, this is the last directory before that text.
pub(super) fn parent(path: &str) -> &str {
    let known = path.split(UNKNOWN).next().unwrap_or(path);
    known.rsplit_once('/').map_or(".", |(directory, _)| directory)
}

/// Whether `path` is a directory above `directory`.
pub(super) fn is_above(path: &str, directory: &str) -> bool {
    path != directory && directory.starts_with(&prefix(path))
}

/// A word of a text that could be a path.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Word {
    pub(super) path: String,
    /// Whether it is the argument of `cd`.
    pub(super) is_entered: bool,
    /// Whether it follows a shell variable or command substitution, such as `$(dirname "$0")`.
    pub(super) follows_variable: bool,
}

/// Splits a text as a shell would, roughly. Variables and glob characters become unknown text.
///
/// For example, `cd "$(dirname "$0")/../lib"` is split into `cd`, `$`, `dirname`, `$0` and `/../lib`. The last word has
/// the path `../lib`, follows a variable, and is the directory that `cd` enters.
pub(super) fn words(text: &str) -> Vec<Word> {
    let is_separator = |c: char| c.is_whitespace() || "\"'`\\=,;:|&<>()@".contains(c);
    let mut words = Vec::new();
    let mut previous = "";
    // The number of words since `cd $(`, or `None` outside such a command. After the substitution, a word that starts
    // with `/..` is the rest of the path that `cd` enters.
    let mut substituted = None;

    for word in text.split(is_separator).filter(|word| !word.is_empty()) {
        let follows_cd = matches!(previous, "cd" | "pushd");
        let starts_substitution = follows_cd && matches!(word, "$" | "dirname");
        let is_entered =
            (follows_cd && !starts_substitution) || (substituted.is_some() && word.starts_with("/.."));
        substituted = match substituted {
            _ if starts_substitution => Some(0),
            Some(count @ ..MAX_SUBSTITUTION_WORDS) if !is_entered => Some(count + 1),
            _ => None,
        };
        previous = word;
        words.push(Word::parse(word, is_entered));
    }
    words
}

impl Word {
    /// Extracts the path from one word of a command.
    fn parse(word: &str, is_entered: bool) -> Self {
        let word = word.trim_start_matches(['[', '{']).trim_end_matches([']', '}']);
        // Remove the `//` that remains of `file://` after the split at `:`. Also remove the name of an option, such as
        // the `-I` in `-I../include`.
        let word = word.strip_prefix("//").unwrap_or(word);
        let word = match word.find("../") {
            Some(2) if word.starts_with('-') => &word[2..],
            _ => word,
        };

        let follows_variable = word.starts_with("/..") || (word.starts_with('$') && word.contains('/'));
        let path = match word.split_once('/') {
            Some((_, rest)) if follows_variable => rest,
            _ => word,
        };
        let path = match path.split_once(['$', '*', '?', '[', '{']) {
            Some((known, _)) => format!("{known}{UNKNOWN}"),
            None => path.to_owned(),
        };
        Self {
            path,
            is_entered,
            follows_variable,
        }
    }
}

/// Joins consecutive `..` words, as in `join(directory, "..", "..")` or `directory / ".." / ".."`.
pub(super) fn join_parents(words: Vec<Word>) -> Vec<Word> {
    let mut joined: Vec<Word> = Vec::new();
    for word in words.into_iter().filter(|word| !matches!(&*word.path, "/" | "+")) {
        match joined.last_mut() {
            Some(last)
                if !last.is_entered
                    && last.path.len() < MAX_PATH_BYTES
                    && is_only_parents(&word.path)
                    && is_only_parents(&last.path) =>
            {
                last.path.push('/');
                last.path.push_str(&word.path);
            }
            _ => joined.push(word),
        }
    }
    joined
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_resolve_inside_the_source() {
        for (path, want) in [
            ("./../x", Some("a/x")),
            ("../..", Some(".")),
            ("../../..", None),
            ("/etc/x", None),
            ("/\u{2}/a/b/../y", Some("a/y")),
            ("../\u{1}/x", Some("a/\u{1}/x")),
            ("\u{1}/../x", Some("a")),
            ("\u{1}/../../../x", Some(".")),
        ] {
            assert_eq!(resolve("a/b", path).as_deref(), want, "{path}");
        }
    }

    #[test]
    fn commands_are_split_into_paths() {
        let found = words("sh \"../a.sh\" --file=../b -I../c file://../d ../e/*.txt $(pwd)/../f ${DIR}/../g");
        let paths: Vec<_> = found
            .iter()
            .map(|word| &*word.path)
            .filter(|path| path.contains(".."))
            .collect();
        assert_eq!(
            paths,
            ["../a.sh", "../b", "../c", "../d", "../e/\u{1}", "../f", "../g"]
        );
    }
}
