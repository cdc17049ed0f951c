//! Selects the files to keep from the working directory of a finished apply.
//!
//! A path is *named* if it is the value of a top-level attribute in the state. Named files are kept, and so are the files
//! that were generated in named directories.
//!
//! Later plans receive the *kept* files, so that a resource such as `local_file` does not look deleted.
//! `kept_files::keep` calls [`AppliedDirectory::capture`], and stores the result.

use std::collections::BTreeSet;

use ashlar_controller_model::sources::{bundle::Bundle, path::parents};

use super::{paths::SourcePaths, storage::KeptFiles};
use crate::run::inputs::workdir::{Snapshot, Workdir, is_written, list_below, read_files};

const MAX_FILES: usize = 10_000;
/// Bounds the search of named directories, which also finds subdirectories and the files of the source.
const MAX_LISTED: usize = 100_000;

/// The working directory of an apply.
pub(in crate::run) struct AppliedDirectory<'a> {
    pub(in crate::run) workdir: &'a Workdir,
    pub(in crate::run) bundle: &'a Bundle,
    /// Its contents before the apply.
    pub(in crate::run) initial: &'a Snapshot,
    /// The entries of `initial` that earlier applies wrote. The other entries come from the source or were written by
    /// the plan. Those are not kept, because each plan receives or writes them again.
    pub(in crate::run) restored: &'a BTreeSet<String>,
    /// Whether the plan covered every resource, and so wrote each missing file again.
    pub(in crate::run) is_complete: bool,
}

impl AppliedDirectory<'_> {
    /// Reads up to `limit` bytes of the `named` files and directories. The result also lists the named paths that could
    /// not be kept, and has warnings about them. This function does blocking I/O.
    ///
    /// Other files and Git clones are discarded, because commands such as `git clone` fail if they find their earlier output.
    pub(super) fn capture(&self, named: &BTreeSet<String>, limit: u64) -> KeptFiles {
        let top = self.workdir.path();
        let source = SourcePaths::of(self.bundle);
        let is_restored = |path: &String| self.restored.contains(path);
        let is_from_apply = |path: &String| is_restored(path) || !self.initial.contains(path);

        // List the contents of the named directories, without Git clones.
        let directories = named.iter().filter(|path| source.is_kept_whole(path));
        let mut contents = list_below(top, directories, MAX_LISTED);
        let is_fully_listed = contents.len() < MAX_LISTED;
        let clones = contents.iter().filter_map(|path| path.strip_suffix("/.git"));
        let clones: BTreeSet<_> = clones.map(str::to_owned).collect();
        contents.retain(|path| !named.contains(path) && !parents(path).any(|parent| clones.contains(parent)));
        let (generated, existing): (Vec<&String>, Vec<&String>) =
            contents.iter().partition(|path| is_from_apply(path));

        // A kept file must not replace a file of the source.
        let may_keep =
            |path: &&String| !source.is_lock_file(path) && (source.is_free(path) || is_restored(path));
        let (mut allowed, mut conflicting): (Vec<&String>, Vec<&String>) =
            named.iter().chain(generated).partition(may_keep);
        allowed.retain(|path| is_from_apply(path));
        // A large directory must not displace a named file, and a new file must not displace an earlier one.
        allowed.sort_by_key(|path| (!named.contains(*path), !is_restored(path)));
        let (files, all_fit) = read_files(top, allowed.iter().copied(), limit, MAX_FILES);

        conflicting.retain(|path| is_written(top, path, self.initial));
        let rejected = conflicting.first().map(|path| rejection(path));
        let exceeded = (!all_fit || !is_fully_listed).then(|| excess(limit));

        // Find the named paths that lead to a file that the apply wrote, but that is not kept.
        let empty = Snapshot::default();
        let too_large = allowed
            .into_iter()
            .filter(|path| !all_fit && !files.contains(path) && is_written(top, path, &empty));
        // A rewritten file causes no warning, because tools such as `npm install` routinely rewrite a committed file.
        let rewritten = existing
            .into_iter()
            .filter(|path| is_written(top, path, self.initial));
        let dropped = too_large.chain(conflicting).chain(rewritten);
        let unkept = dropped
            .flat_map(|path| source.names(path))
            .filter(|name| named.contains(*name))
            .map(str::to_owned)
            .collect();

        KeptFiles {
            files,
            warnings: rejected.into_iter().chain(exceeded).collect(),
            unkept,
        }
    }
}

/// The warning for files that were not kept because of the limits.
fn excess(limit: u64) -> String {
    format!(
        "They exceed {} KiB or {MAX_FILES} files. A resource whose file is missing is planned again. Ask an administrator to raise \
         work.planFilesMiB (--plan-files-mib).",
        limit >> 10
    )
}

/// The warning for a file that was not kept because it could replace a file of the source.
fn rejection(path: &str) -> String {
    format!(
        "{path:?} could replace a file of the source, which takes precedence. A resource that manages it is planned again. \
         Remove the file from the source, or write to another path in the module's directory."
    )
}

#[cfg(test)]
mod tests {
    use std::{fs, path::Path};

    use super::*;
    use crate::run::inputs::workdir::{Changes, Workdirs};

    fn bundle(paths: &[&str]) -> Bundle {
        Bundle::of_texts(
            paths
                .iter()
                .map(|path| ((*path).to_owned(), "source".to_owned()))
                .collect(),
        )
    }

    /// Writes files of these sizes, with a limit of 100 bytes. Size 0 deletes a file. Resources refer to the root module and to
    /// `build`, and to all files but `scratch` and those in `build`.
    fn capture(source: &[&str], kept: Changes, writes: &[(&str, usize)]) -> KeptFiles {
        let (base, bundle) = (tempfile::tempdir().unwrap(), bundle(source));
        let kept = Snapshot::of(&bundle).additions(kept);
        let restored = kept.untouched_by(&Changes::default());
        let initial = Snapshot::of(&bundle).with(kept);
        let all = Workdirs::new(base.path().to_owned(), None);
        let workdir = all.prepare(Path::new("app"), "uid", &initial).unwrap();
        for (path, size) in writes {
            let path = workdir.path().join(path);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            match size {
                0 => fs::remove_file(path).unwrap(),
                _ => fs::write(path, vec![0; *size]).unwrap(),
            }
        }
        let directory = AppliedDirectory {
            workdir: &workdir,
            bundle: &bundle,
            initial: &initial,
            restored: &restored,
            is_complete: true,
        };
        let written = writes.iter().map(|(path, _)| (*path).to_owned());
        let named = written
            .chain(restored.clone())
            .chain(["main.tf", ".", "build"].map(str::to_owned));
        let named = named.filter(|path| path != "scratch" && !path.starts_with("build/"));
        directory.capture(&named.collect(), 100)
    }

    fn apply(kept: Changes, writes: &[(&str, usize)]) -> (Changes, Vec<String>) {
        let kept = capture(&["main.tf"], kept, writes);
        (kept.files, kept.warnings)
    }

    fn names(files: &Changes) -> String {
        Vec::from_iter(files.untouched_by(&Changes::default())).join(" ")
    }

    #[test]
    fn files_are_kept_until_an_apply_deletes_them() {
        let (first, _) = apply(Changes::default(), &[("out/a", 1), ("b", 1)]);
        let (second, warnings) = apply(first, &[("c", 1), ("b", 0), ("scratch", 200)]);
        assert_eq!((&*names(&second), warnings.len()), ("c out/a", 0));
        assert!(apply(second, &[("c", 0), ("out/a", 0)]).0.is_empty());
    }

    #[test]
    fn a_named_directory_is_kept_with_its_contents() {
        let (first, warnings) = apply(Changes::default(), &[("build/lib/a", 1), ("scratch", 1)]);
        assert_eq!((&*names(&first), warnings.len()), ("build/lib/a", 0));
        assert_eq!(names(&apply(first, &[("build/b", 1)]).0), "build/b build/lib/a");
        let cloned = [("build/a", 1), ("build/clone/.git/HEAD", 1), ("build/clone/b", 1)];
        assert_eq!(names(&apply(Changes::default(), &cloned).0), "build/a");
    }

    #[test]
    fn the_source_takes_precedence() {
        for path in ["main.tf", ".terraform.lock.hcl"] {
            let (files, warnings) = apply(Changes::default(), &[(path, 1)]);
            assert!(files.is_empty() && warnings[0].contains(path), "{path}");
        }
        let (files, _) = apply(Changes::default(), &[("a", 1), ("b", 1), ("c/x", 1), ("d/x", 1)]);
        let later = Snapshot::of(&bundle(&["a", "b/x", "c"]));
        assert_eq!(names(&later.additions(files)), "d d/x");
    }

    #[test]
    fn small_and_earlier_files_survive_an_excess() {
        for large in [("a", 60), ("a", 200), ("build/a", 50)] {
            let (first, _) = apply(Changes::default(), &[("earlier", 50)]);
            let (files, warnings) = apply(first, &[large, ("named", 1)]);
            assert_eq!(names(&files), "earlier named");
            assert!(warnings[0].contains("work.planFilesMiB"));
        }
    }

    #[test]
    fn the_names_of_files_that_were_not_kept_are_recorded() {
        for (write, expected, warnings) in [
            (("a", 1), "", 0),
            (("scratch", 200), "", 0),
            (("a", 200), "a", 1),
            (("build/a", 200), "build", 1),
            (("committed", 1), "committed", 1),
            (("committed", 200), "committed", 1),
            (("build/committed", 1), "build", 0),
        ] {
            let source = ["main.tf", "committed", "build/committed"];
            let kept = capture(&source, Changes::default(), &[write, ("small", 1)]);
            assert_eq!(Vec::from_iter(kept.unkept).join(" "), expected, "{write:?}");
            assert_eq!(kept.warnings.len(), warnings, "{write:?}");
        }
    }

    #[test]
    fn only_the_files_of_plans_distinguish_two_plans() {
        let files = |writes: &[(&str, usize)]| apply(Changes::default(), writes).0;
        let (old, new) = (["old".to_owned()].into(), ["new".to_owned()].into());
        let approved = files(&[("zip", 1), ("old", 1)]);
        assert!(files(&[("zip", 1), ("new", 1)]).continues(&new, &approved, &old));
        assert!(!files(&[("zip", 2), ("new", 1)]).continues(&new, &approved, &old));
        assert!(!files(&[("new", 1)]).continues(&new, &approved, &old));
    }
}
