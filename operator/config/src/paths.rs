//! Finds the paths outside its directory that a file may refer to, without parsing it. The result errs on the side of more paths.
//!
//! Paths have slashes, and are relative to the top of the source.

/// The top of the source. It is the result for a text that can lead anywhere.
pub const EVERYTHING: &str = "";

/// Finds the paths with `..` in `text`, and resolves each from each of the `directories`. For example, `"../shared"` from
/// `envs/prod` gives `envs/shared`.
pub fn referenced(text: &str, directories: &[&str]) -> Vec<String> {
    let everything = vec![EVERYTHING.to_owned()];
    // These can climb any number of directories, as `join("/", ["..", ".."])` does.
    if text.contains("dirname(") || text.matches("\"..\"").count() > 1 {
        return everything;
    }

    let is_separator = |character: char| !character.is_alphanumeric() && !"._-/".contains(character);
    let mut found = Vec::new();
    let mut offset = 0;
    for piece in text.split_inclusive(is_separator) {
        let before = &text[..offset];
        let path = piece.trim_end_matches(is_separator);
        offset += piece.len();
        if !path.split('/').any(|name| name == "..") {
            continue;
        }

        // A path that follows an interpolation or a format verb, as in `"${var.dir}/../x"`, can start anywhere.
        let has_known_start = ["path.module}", "path.root}", "path.cwd}"]
            .iter()
            .any(|start| before.ends_with(start));
        if !has_known_start && (path.starts_with('/') || before.ends_with(['}', '%'])) {
            return everything;
        }

        // An interpolation or a glob can continue the last name, as in `"../env-${var.name}"`. Its whole
        // directory then counts.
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

/// Joins `path` to `directory`, and removes `.` and `..`. Returns `None` for a path that leaves the source.
pub fn resolve(directory: &str, path: &str) -> Option<String> {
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
