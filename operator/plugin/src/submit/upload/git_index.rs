//! Asks Git which files a commit would have, and in which form.
//!
//! A checkout can differ from its commit, above all on Windows: Git converts line endings, the file system has no execute
//! permission, and a link can be a plain file that holds its target. The operator must get the form that it would fetch.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
    process::{Command, Stdio},
};

use unicode_normalization::UnicodeNormalization;

pub(super) struct GitIndex {
    /// The files that Git tracks or could add. It lists a submodule and a link to a directory without their contents.
    pub(super) listed: BTreeSet<String>,
    /// The mode of each tracked file.
    modes: BTreeMap<String, Mode>,
    /// Git's spelling of each file and directory, by its folded name. Empty if the file system distinguishes spellings.
    spellings: BTreeMap<String, String>,
    /// Whether a commit takes execute permissions from the index instead of the file system.
    pub(super) ignores_permissions: bool,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Mode {
    Plain,
    Executable,
    Link,
}

impl GitIndex {
    /// `None` if Git is missing, or cannot read the working tree at `top`.
    pub(super) fn read(top: &Path) -> Option<Self> {
        let names = git(top, "ls-files -z --cached --others --exclude-standard", &[])?;
        let modes = git(top, "ls-files -z --stage", &[])?;
        Some(Self {
            ignores_permissions: setting(top, "core.filemode") == Some(false),
            ..Self::parse(&names, &modes, setting(top, "core.ignorecase") == Some(true))
        })
    }

    fn parse(names: &str, modes: &str, ignores_case: bool) -> Self {
        let listed = BTreeSet::from_iter(
            names
                .split_terminator('\0')
                .map(|name| name.trim_end_matches('/').to_owned()),
        );
        let paths = listed
            .iter()
            .filter(|_| ignores_case)
            .flat_map(|path| prefixes(path));
        let spellings = paths.map(|path| (fold(path), path.to_owned())).collect();

        let mode = |description: &str| match description.split(' ').next() {
            Some("100755") => Mode::Executable,
            Some("120000") => Mode::Link,
            _ => Mode::Plain,
        };
        let modes = records(modes).map(|(description, path)| (path.to_owned(), mode(description)));
        Self {
            listed,
            modes: modes.collect(),
            spellings,
            ignores_permissions: false,
        }
    }

    pub(super) fn mode(&self, path: &str) -> Option<Mode> {
        self.modes.get(path).copied()
    }

    /// Git does not notice a rename that only changes the case, so a commit would have the earlier name.
    pub(super) fn spell(&self, path: &str) -> String {
        let known = prefixes(path).filter_map(|prefix| Some((self.spellings.get(&fold(prefix))?, prefix)));
        match known.last() {
            Some((spelling, prefix)) => format!("{spelling}{}", &path[prefix.len()..]),
            None => path.to_owned(),
        }
    }
}

/// The files below `paths` whose lines end with CRLF only in the checkout. Git reads each of them to find out.
pub(super) fn converted_files(top: &Path, paths: &BTreeSet<String>) -> BTreeSet<String> {
    let paths = Vec::from_iter(paths.iter().map(|path| format!("./{path}")));
    let endings = git(
        top,
        "--literal-pathspecs ls-files -z --eol --cached --others --exclude-standard",
        &paths,
    );
    let has_autocrlf = setting(top, "core.autocrlf") == Some(true);

    let endings = endings.unwrap_or_default();
    let converted = records(&endings).filter(|(description, _)| is_converted(description, has_autocrlf));
    converted.map(|(_, path)| path.to_owned()).collect()
}

pub(super) fn has_crlf(content: &[u8]) -> bool {
    content.windows(2).any(|pair| pair == b"\r\n")
}

pub(super) fn with_line_feeds(content: &[u8]) -> Vec<u8> {
    let is_kept = |(at, _): &(usize, &u8)| !content[*at..].starts_with(b"\r\n");
    let kept = content.iter().enumerate().filter(is_kept);
    kept.map(|(_, byte)| *byte).collect()
}

fn git(top: &Path, arguments: &str, paths: &[String]) -> Option<String> {
    let mut command = Command::new("git");
    command
        .arg("--no-optional-locks")
        .args(arguments.split(' '))
        .args(paths);
    // A partial clone would download the files that it lacks.
    command.env("GIT_NO_LAZY_FETCH", "1");

    let output = command.current_dir(top).stdin(Stdio::null()).output().ok()?;
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    output.status.success().then_some(text)
}

/// Whether an option of Git is enabled. `None` if it is not configured.
fn setting(top: &Path, key: &str) -> Option<bool> {
    git(top, &format!("config --type=bool-or-str {key}"), &[]).map(|value| value.trim() != "false")
}

/// Each directory of the path, and then the path itself.
fn prefixes(path: &str) -> impl Iterator<Item = &str> {
    let directories = path.match_indices('/').map(|(end, _)| &path[..end]);
    directories.chain([path])
}

/// Equal for two names that macOS or Windows treats as the same.
fn fold(path: &str) -> String {
    path.to_lowercase().nfc().collect()
}

fn records(text: &str) -> impl Iterator<Item = (&str, &str)> {
    text.split_terminator('\0')
        .filter_map(|record| record.split_once('\t'))
}

/// Whether `git add` would replace CRLF. `description` has the line endings in the index and in the working tree, and the
/// attributes, as in `i/lf w/crlf attr/text=auto`.
fn is_converted(description: &str, has_autocrlf: bool) -> bool {
    let field = |prefix: &str| {
        let mut words = description.split_whitespace();
        words
            .find_map(|word| word.strip_prefix(prefix))
            .unwrap_or_default()
    };
    let has_crlf = |prefix: &str| matches!(field(prefix), "crlf" | "mixed");

    // The automatic conversion spares a file that was committed with CRLF.
    has_crlf("w/")
        && match field("attr/") {
            "text" => true,
            "text=auto" => !has_crlf("i/"),
            "" => has_autocrlf && !has_crlf("i/"),
            _ => false,
        }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn line_endings_become_those_of_a_commit() {
        for (description, has_autocrlf, expected) in [
            ("i/lf w/crlf attr/", true, true),
            ("i/ w/crlf attr/", true, true),
            ("i/lf w/crlf attr/text=auto", false, true),
            ("i/crlf w/crlf attr/text eol=crlf", false, true),
            ("i/lf w/crlf attr/", false, false),
            ("i/crlf w/crlf attr/", true, false),
            ("i/lf w/crlf attr/-text", true, false),
            ("i/-text w/-text attr/", true, false),
        ] {
            assert_eq!(is_converted(description, has_autocrlf), expected, "{description}");
        }
        assert_eq!(with_line_feeds(b"a\r\nb\r"), b"a\nb\r");
    }

    #[test]
    fn modes_come_from_the_index() {
        let modes = "100755 1a 0\trun.sh\x00120000 2b 0\tlink.tf\x00100644 3c 0\tmain.tf\0";
        let index = GitIndex::parse("", modes, false);
        assert_eq!(
            ["run.sh", "link.tf", "main.tf", "new.tf"].map(|path| index.mode(path)),
            [Some(Mode::Executable), Some(Mode::Link), Some(Mode::Plain), None]
        );
    }

    #[test]
    fn names_get_the_spelling_of_the_index_if_git_ignores_case() {
        let names = "net/vpc.tf\0net/\u{e9}.tf\0vendor\0";
        let index = GitIndex::parse(names, "", true);
        for (on_disk, expected) in [
            ("Net/VPC.tf", "net/vpc.tf"),
            ("NET", "net"),
            ("net/e\u{301}.tf", "net/\u{e9}.tf"),
            ("Vendor/Main.tf", "vendor/Main.tf"),
        ] {
            assert_eq!(index.spell(on_disk), expected);
        }
        assert_eq!(GitIndex::parse(names, "", false).spell("Net"), "Net");
    }
}
