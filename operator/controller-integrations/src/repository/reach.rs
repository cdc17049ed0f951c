//! Compares two trees for a Workspace whose configuration cannot be loaded. This blocks.
//!
//! Such a Workspace can use only its directory, and what relative paths lead to from there. The paths are found in the
//! text, without parsing it, and one that cannot be resolved stands for the whole source.

use std::{collections::BTreeSet, fs, io, os::unix::fs::PermissionsExt, path::Path};

/// A larger file is not compared, and counts as changed.
const MAX_FILE_BYTES: u64 = 64 << 20;

pub(super) struct Reach {
    /// The directory of the root module.
    pub(super) root: String,
    /// The spec and the values of the variables, as JSON.
    pub(super) settings: String,
    /// Whether `settings` lacks the value of a variable, which may be a path.
    pub(super) has_unknown_values: bool,
    /// Whether `spec.variableFiles` selects among the variable files, so that the others belong to other Workspaces.
    pub(super) lists_variable_files: bool,
    /// Directories whose content is missing from both trees.
    pub(super) missing: Vec<String>,
}

impl Reach {
    /// Whether every file that the Workspace could use is the same in both trees.
    pub(super) fn is_unchanged(&self, base: &Path, merged: &Path) -> io::Result<bool> {
        let root = resolve("", &self.root).unwrap_or_default();
        let mut pending = referenced(&self.settings, &[root.as_str()]);
        pending.push(root.clone());
        let mut visited = BTreeSet::new();
        let (mut has_other_changed, mut may_read_others) = (false, false);
        while let Some(path) = pending.pop() {
            if !visited.insert(path.clone()) {
                continue;
            }
            if self
                .missing
                .iter()
                .any(|other| is_within(&path, other) || is_within(other, &path))
            {
                return Ok(false);
            }
            let (before, after) = (base.join(&path), merged.join(&path));
            if before.is_dir() && after.is_dir() {
                for entry in fs::read_dir(before)?.chain(fs::read_dir(after)?) {
                    pending.extend(resolve(&path, &entry?.file_name().to_string_lossy()));
                }
            } else if self.is_other_variable_file(&path) {
                has_other_changed |=
                    (before.exists() || after.exists()) && same_content(&before, &after)?.is_none();
            } else if before.exists() || after.exists() {
                let Some(content) = same_content(&before, &after)? else {
                    return Ok(false);
                };
                // Documentation has links, which no plan follows.
                if let (Ok(text), false) = (String::from_utf8(content), path.ends_with(".md")) {
                    let directory = path.rsplit_once('/').map_or("", |(directory, _)| directory);
                    pending.extend(referenced(&text, &[directory, root.as_str()]));
                    may_read_others |= text.contains("tfvars") || text.contains("fileset");
                    if self.has_unknown_values && text.contains("file") && text.contains("var.") {
                        pending.push(String::new());
                    }
                }
            }
        }
        Ok(!(has_other_changed && may_read_others))
    }

    /// Terraform loads `terraform.tfvars` and `*.auto.tfvars` automatically.
    fn is_other_variable_file(&self, path: &str) -> bool {
        let name = path.rsplit('/').next().unwrap_or(path);
        let stem = name.trim_end_matches(".json").strip_suffix(".tfvars");
        self.lists_variable_files
            && stem.is_some_and(|stem| stem != "terraform" && !stem.ends_with(".auto"))
            && !self.settings.contains(name)
    }
}

fn same_content(before: &Path, after: &Path) -> io::Result<Option<Vec<u8>>> {
    if !before.is_file() || !after.is_file() {
        return Ok(None);
    }
    let describe =
        |path: &Path| fs::metadata(path).map(|file| (file.len(), file.permissions().mode() & 0o100));
    let (length, mode) = describe(before)?;
    if length > MAX_FILE_BYTES || describe(after)? != (length, mode) {
        return Ok(None);
    }
    let content = fs::read(before)?;
    Ok((content == fs::read(after)?).then_some(content))
}

/// What the paths with `..` in `text` lead to from each of the `directories`. The empty path is the whole source.
fn referenced(text: &str, directories: &[&str]) -> Vec<String> {
    let everything = vec![String::new()];
    if text.contains("dirname(") {
        return everything;
    }
    let is_separator = |character: char| !character.is_alphanumeric() && !"._-/".contains(character);
    let (mut found, mut offset) = (Vec::new(), 0);
    for piece in text.split_inclusive(is_separator) {
        let (before, path) = (&text[..offset], piece.trim_end_matches(is_separator));
        offset += piece.len();
        if !path.split('/').any(|name| name == "..") {
            continue;
        }
        let has_known_start = ["path.module}", "path.root}", "path.cwd}"]
            .iter()
            .any(|start| before.ends_with(start));
        if !has_known_start && (path.starts_with('/') || before.ends_with(['}', '%'])) {
            return everything;
        }
        // An interpolation or a pattern can continue the last name.
        let is_complete = piece.ends_with('"') || path.ends_with("..");
        let known = match path.rsplit_once('/') {
            Some((directory, _)) if !is_complete => directory,
            _ => path,
        };
        found.extend(
            directories
                .iter()
                .filter_map(|directory| resolve(directory, known)),
        );
    }
    found
}

/// Returns `None` for a path that leaves the source.
fn resolve(directory: &str, path: &str) -> Option<String> {
    let mut names = Vec::new();
    for name in directory.split('/').chain(path.split('/')) {
        match name {
            "" | "." => {}
            ".." => names.truncate(names.len().checked_sub(1)?),
            _ => names.push(name),
        }
    }
    Some(names.join("/"))
}

fn is_within(path: &str, directory: &str) -> bool {
    Path::new(path).starts_with(directory)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_that_is_not_literal_covers_more() {
        for (text, expected) in [
            (r#"source = "../../modules/net""#, &["modules/net"][..]),
            (
                r#"file("${path.module}/../shared.json")"#,
                &["stacks/shared.json"],
            ),
            (r#"file("../../data/env-${var.name}.json")"#, &["data"]),
            (r#"fileset("..", "*")"#, &["stacks"]),
            (r#"file("${local.directory}/../x")"#, &[""]),
            (r#"format("%s/../shared.json", path.module)"#, &[""]),
            ("dirname(path.cwd)", &[""]),
            (r#"merge(maps...) "./child" "../../../outside""#, &[]),
        ] {
            assert_eq!(referenced(text, &["stacks/app"]), expected, "{text}");
        }
    }
}
