//! Compares two trees for a Workspace whose configuration has errors or cannot be loaded. It uses blocking file I/O.
//!
//! It is unknown which files such a Workspace uses. Its *reach* is every file that it could use: the files in its
//! directory, and those that relative paths lead to from there. The paths are found in the text, without parsing it. If
//! the start of a path cannot be determined, the reach is the whole source.

use std::{collections::BTreeSet, fs, io, os::unix::fs::PermissionsExt, path::Path};

use ashlar_api::WorkspaceSpec;
use ashlar_config::paths::{EVERYTHING, referenced, resolve};
use ashlar_controller_model::sources::source::FetchRequest;
use serde_json::json;

/// A larger file is not compared, and counts as changed.
const MAX_FILE_BYTES: u64 = 64 << 20;

/// What determines the files that a Workspace could use.
pub(super) struct Reach {
    /// The directory of the root module.
    root: String,
    /// The spec and the values of the variables, as JSON.
    settings: String,
    /// Whether `settings` lacks the value of a variable, which may be a path.
    has_unknown_values: bool,
    /// Whether `spec.variableFiles` is set. A variable file that it does not list is then assumed to belong to another
    /// Workspace.
    lists_variable_files: bool,
    /// The directories of submodules that were not downloaded, and so cannot be compared.
    missing: Vec<String>,
}

impl Reach {
    /// `fetch` has the values of the variables, if the Workspace's inputs could be read.
    pub(super) fn of(spec: &WorkspaceSpec, fetch: Option<&FetchRequest>, missing: Vec<String>) -> Self {
        let values = fetch.and_then(|fetch| fetch.variables.as_ref().ok());
        let has_references = !spec.variables_from.is_empty()
            || spec
                .variables
                .iter()
                .any(|variable| variable.value_from.is_some());

        Self {
            root: resolve("", spec.source.path.as_deref().unwrap_or_default()).unwrap_or_default(),
            settings: json!([spec, values]).to_string(),
            has_unknown_values: has_references && values.is_none(),
            lists_variable_files: !spec.variable_files.is_empty(),
            missing,
        }
    }

    /// Whether every file that the Workspace could use is the same in both trees.
    pub(super) fn is_unchanged(&self, base: &Path, merged: &Path) -> io::Result<bool> {
        let mut pending = referenced(&self.settings, &[&self.root]);
        pending.push(self.root.clone());
        let mut visited = BTreeSet::new();

        // The variable file of another Workspace matters only if this one's code can read it.
        let mut has_other_variables_changed = false;
        let mut may_read_other_variables = false;

        while let Some(path) = pending.pop() {
            if !visited.insert(path.clone()) {
                continue;
            }
            if self.overlaps_missing(&path) {
                return Ok(false);
            }

            let before = base.join(&path);
            let after = merged.join(&path);
            if !before.exists() && !after.exists() {
                continue;
            }
            if before.is_dir() && after.is_dir() {
                for entry in fs::read_dir(before)?.chain(fs::read_dir(after)?) {
                    pending.extend(resolve(&path, &entry?.file_name().to_string_lossy()));
                }
                continue;
            }

            let content = same_content(&before, &after)?;
            if self.is_other_variable_file(&path) {
                has_other_variables_changed |= content.is_none();
                continue;
            }
            let Some(content) = content else {
                return Ok(false);
            };

            if let Some(text) = searchable_text(&path, content) {
                pending.extend(self.paths_named_in(&path, &text));
                may_read_other_variables |= text.contains("tfvars") || text.contains("fileset");
            }
        }
        Ok(!(has_other_variables_changed && may_read_other_variables))
    }

    fn overlaps_missing(&self, path: &str) -> bool {
        self.missing
            .iter()
            .any(|missing| is_within(path, missing) || is_within(missing, path))
    }

    /// The paths that the file at `path` may refer to. If the value of a variable is unknown, a file that mentions both
    /// `file` and `var.` may read any path.
    fn paths_named_in(&self, path: &str, text: &str) -> Vec<String> {
        let may_read_unknown_path = self.has_unknown_values && text.contains("file") && text.contains("var.");
        if may_read_unknown_path {
            return vec![EVERYTHING.to_owned()];
        }

        let directory = path.rsplit_once('/').map_or("", |(directory, _)| directory);
        referenced(text, &[directory, &self.root])
    }

    /// Whether `path` is a variable file that the Workspace does not use, because its settings do not name the file.
    /// `terraform.tfvars` and `*.auto.tfvars` are never such files, because they are loaded automatically.
    fn is_other_variable_file(&self, path: &str) -> bool {
        let name = path.rsplit('/').next().unwrap_or(path);
        let stem = name.trim_end_matches(".json").strip_suffix(".tfvars");
        self.lists_variable_files
            && stem.is_some_and(|stem| stem != "terraform" && !stem.ends_with(".auto"))
            && !self.settings.contains(name)
    }
}

/// The text of a file in which to look for paths. `None` for a binary file or a Markdown file.
///
/// A configuration file is searched even if it is not valid UTF-8, because its encoding may be the error
/// that prevents loading it.
fn searchable_text(path: &str, content: Vec<u8>) -> Option<String> {
    let name = path.trim_end_matches(".json");
    if [".tf", ".tofu", ".tfvars"]
        .iter()
        .any(|extension| name.ends_with(extension))
    {
        // In UTF-16, each ASCII character comes with a zero byte.
        return Some(String::from_utf8_lossy(&content).replace('\0', ""));
    }

    // Documentation has links, which no plan follows.
    if path.ends_with(".md") {
        return None;
    }
    String::from_utf8(content).ok()
}

/// The content, if both paths are files with the same content and the same executable bit.
pub(super) fn same_content(before: &Path, after: &Path) -> io::Result<Option<Vec<u8>>> {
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

fn is_within(path: &str, directory: &str) -> bool {
    Path::new(path).starts_with(directory)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_encoding_hides_no_path_of_a_configuration() {
        let text = r#"source = "../../modules/net""#;
        let utf16 = Vec::from_iter(text.encode_utf16().flat_map(u16::to_le_bytes));
        for content in [
            [&b"# caf\xe9\n"[..], text.as_bytes()].concat(),
            [&b"\xff\xfe"[..], &utf16].concat(),
        ] {
            let found = searchable_text("stacks/app/main.tf", content).unwrap();
            assert_eq!(referenced(&found, &["stacks/app"]), ["modules/net"]);
        }
    }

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
            (r#"join("/", [path.module, "..", "..", "shared"])"#, &[""]),
            (r#"merge(maps...) "./child" "../../../outside""#, &[]),
        ] {
            assert_eq!(referenced(text, &["stacks/app"]), expected, "{text}");
        }
    }
}
