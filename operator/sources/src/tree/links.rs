//! Replaces symbolic links with copies, so that an unpacked package contains no link that could be followed out of it.

use std::{collections::BTreeMap, fs};

use super::{Tree, TreeBuilder, digest::tree_digest, has_directory, parents, split_path};
use crate::error::{FetchError, Result, quoted};

/// The maximum length of a chain of links, as in Linux.
const MAX_LINK_DEPTH: usize = 40;

impl TreeBuilder {
    /// Replaces links with copies of their targets, and computes the tree digest.
    pub(crate) fn finish(mut self) -> Result<Tree> {
        let mut pending = std::mem::take(&mut self.links);
        self.substitutions.links.clone_from(&pending);

        // A link can point to another link, or to a directory with links, so this takes several passes. Dangling links
        // are dropped, because reading them would fail anyway.
        //
        // A link to a directory normally waits until the links inside that directory are resolved. If a pass resolves
        // nothing, the remaining links are dangling or wait for each other. The next pass then copies one directory
        // without its unresolved links.
        let mut wait_for_links = true;
        for _ in 0..MAX_LINK_DEPTH {
            let before = pending.len();
            for (path, target) in pending.clone() {
                if self.materialize_link(&path, &target, &pending, wait_for_links)? {
                    pending.remove(&path);
                    wait_for_links = true;
                }
            }

            let made_progress = pending.len() < before;
            if pending.is_empty() || (!made_progress && !wait_for_links) {
                break;
            }
            wait_for_links = made_progress;
        }

        Ok(Tree {
            digest: tree_digest(&self.files),
            substitutions: self.substitutions,
        })
    }

    /// Copies a link's target to `path`, or omits the link if it leaves the package or creates a cycle.
    ///
    /// Returns false if the link must be tried again, because its target does not exist yet. With `wait_for_links`,
    /// also returns false if the target is a directory that contains `pending` links.
    fn materialize_link(
        &mut self,
        path: &str,
        target: &str,
        pending: &BTreeMap<String, String>,
        wait_for_links: bool,
    ) -> Result<bool> {
        let (dir, _) = split_path(path);
        // A link that points through an omitted link is unsafe too.
        let is_omitted = |target: &String| {
            self.omitted_links.contains(target) || parents(target).any(|dir| self.omitted_links.contains(dir))
        };
        let Some(target) = resolve_link(dir, target).filter(|target| !is_omitted(target)) else {
            let problem = format!("points outside the package, through {}", quoted(target));
            self.omit_link(path, &problem)?;
            return Ok(true);
        };

        if let Some(entry) = self.files.get(&target).cloned() {
            self.copy_file(&target, path, entry.executable)?;
            return Ok(true);
        }

        let is_root = target.is_empty();
        if !is_root && !self.dirs.contains(&target) {
            return Ok(false);
        }
        if wait_for_links && has_directory(pending, &target) {
            return Ok(false);
        }
        if is_root || path.starts_with(&format!("{target}/")) {
            self.omit_link(
                path,
                "points to one of its parent directories, which creates a cycle",
            )?;
        } else {
            self.copy_subtree(&target, path)?;
        }
        Ok(true)
    }

    /// Copies the files below the directory `from` to the new directory `to`.
    fn copy_subtree(&mut self, from: &str, to: &str) -> Result<()> {
        self.create_dirs(to)?;

        let prefix = format!("{from}/");
        let following = self.files.range(prefix.clone()..);
        let descendants: Vec<(String, bool)> = following
            .map_while(|(name, file)| Some((name.strip_prefix(&prefix)?.to_owned(), file.executable)))
            .collect();
        for (name, executable) in descendants {
            self.count_entry()?;
            self.copy_file(&format!("{from}/{name}"), &format!("{to}/{name}"), executable)?;
        }
        Ok(())
    }

    /// Omits a symbolic link, and records the reason in a marker file. `problem` continues the sentence "The symbolic
    /// link PATH".
    fn omit_link(&mut self, path: &str, problem: &str) -> Result<()> {
        self.omitted_links.insert(path.to_owned());
        let message = format!(
            "The symbolic link {} {problem}. Remove the link, or replace it with a copy of its target.",
            quoted(path)
        );
        let (dir, name) = split_path(path);
        self.write_marker(dir, name, &message)
    }

    fn copy_file(&mut self, from: &str, to: &str, executable: bool) -> Result<()> {
        let mut content = fs::File::open(self.dir.join(from))
            .map_err(|error| FetchError::local("Failed to unpack the package", &error))?;
        self.add_file(to, executable, &mut content)
    }
}

/// The path in the package of a link's target, or `None` if the target is outside.
fn resolve_link(dir: &str, target: &str) -> Option<String> {
    if target.starts_with('/') {
        return None;
    }
    let mut parts: Vec<&str> = dir.split('/').filter(|part| !part.is_empty()).collect();
    for part in target.split('/') {
        match part {
            "" | "." => {}
            ".." => {
                parts.pop()?;
            }
            part => parts.push(part),
        }
    }
    Some(parts.join("/"))
}
