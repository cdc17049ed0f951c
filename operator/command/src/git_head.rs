//! Reads the commit of a checkout for the build script.
//!
//! It reads Git's files directly, because an image build has neither the `git` program nor the repository's objects.

use std::{
    fs,
    path::{Path, PathBuf},
};

pub(crate) struct Head {
    pub(crate) commit: String,
    /// The paths that the build script watches. They all exist, and at least one is modified when the commit changes.
    pub(crate) inputs: Vec<PathBuf>,
}

/// Returns `None` if `root` is not the top of a checkout, has no commit, or stores its references in a reftable.
pub(crate) fn read(root: &Path) -> Option<Head> {
    // In a linked work tree, `.git` is a file that names the real directory.
    let git = match text(&root.join(".git")) {
        Some(link) => root.join(link.strip_prefix("gitdir: ")?),
        None => root.join(".git"),
    };

    let mut inputs = vec![git.join("HEAD")];
    let mut commit = text(&git.join("HEAD"))?;
    if let Some(branch) = commit.strip_prefix("ref: ") {
        let common = git.join(text(&git.join("commondir")).unwrap_or_default());
        let loose = common.join(branch);
        // A branch in `packed-refs` has no file of its own until its next commit. Cargo treats a missing input as
        // always modified, so watch the closest existing directory if the file is missing.
        inputs.extend(loose.ancestors().find(|path| path.exists()).map(Path::to_owned));
        commit = text(&loose).or_else(|| packed(&common, branch))?;
    }
    is_commit(&commit).then_some(Head { commit, inputs })
}

pub(crate) fn is_commit(text: &str) -> bool {
    (7..=64).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}

fn packed(git: &Path, branch: &str) -> Option<String> {
    text(&git.join("packed-refs"))?
        .lines()
        .filter_map(|line| line.split_once(' '))
        .find_map(|(commit, name)| (name == branch).then(|| commit.to_owned()))
}

fn text(file: &Path) -> Option<String> {
    Some(fs::read_to_string(file).ok()?.trim().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    const ON_MAIN: (&str, &str) = (".git/HEAD", "ref: refs/heads/main\n");

    fn commit(files: &[(&str, &str)]) -> Option<String> {
        let root = tempfile::tempdir().unwrap();
        for (name, content) in files {
            let path = root.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, content).unwrap();
        }
        let head = read(root.path())?;
        assert!(head.inputs.iter().all(|path| path.exists()));
        Some(head.commit)
    }

    #[test]
    fn a_loose_branch_takes_precedence_over_a_packed_one() {
        let packed = (
            ".git/packed-refs",
            "1111111 refs/heads/main2\n2222222 refs/heads/main\n",
        );
        let loose = (".git/refs/heads/main", "3333333\n");
        assert_eq!(commit(&[ON_MAIN, packed]).unwrap(), "2222222");
        assert_eq!(commit(&[ON_MAIN, packed, loose]).unwrap(), "3333333");
    }

    #[test]
    fn detached_heads_and_linked_work_trees_have_a_commit() {
        assert_eq!(commit(&[(".git/HEAD", "abcdef0\n")]).unwrap(), "abcdef0");
        let linked = [
            (".git", "gitdir: main/worktrees/a\n"),
            ("main/worktrees/a/HEAD", "ref: refs/heads/a\n"),
            ("main/worktrees/a/commondir", "../..\n"),
            ("main/refs/heads/a", "abcdef1\n"),
        ];
        assert_eq!(commit(&linked).unwrap(), "abcdef1");
    }

    #[test]
    fn other_directories_have_no_commit() {
        assert_eq!(commit(&[]), None);
        assert_eq!(commit(&[ON_MAIN]), None);
        assert_eq!(commit(&[(".git", "gitdir: missing")]), None);
        assert_eq!(commit(&[(".git/HEAD", "not a commit")]), None);
    }
}
