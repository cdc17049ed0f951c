//! Resolves the subdirectory part of a module source. Each wildcard component must match exactly one directory.

use std::{fs, path::Path};

use globset::GlobBuilder;

use crate::{
    cache::Content,
    context::{FetchContext, run_blocking},
    error::{FetchError, Result, quoted},
    tree::join_path,
};

/// Expands the wildcards in a subdirectory path. Components without wildcards need not exist.
pub(crate) fn expand_subdir(root: &Path, dir: &str) -> Result<String> {
    let mut path = String::new();
    for part in dir.split('/').filter(|part| !part.is_empty() && *part != ".") {
        if part == ".." {
            return Err(FetchError::invalid(format!(
                "The subdirectory {} is outside the package. Remove \"..\" from the path.",
                quoted(dir)
            )));
        }
        let name = if part.contains(['*', '?', '[']) {
            match_one_dir(&root.join(&path), part, dir)?
        } else {
            part.to_owned()
        };
        path = join_path(&path, &name);
    }
    Ok(path)
}

/// The only directory in `parent` that matches `pattern`, which is a component of the subdirectory `dir`.
fn match_one_dir(parent: &Path, pattern: &str, dir: &str) -> Result<String> {
    let dir = quoted(dir);
    let invalid = |_| FetchError::invalid(format!("The subdirectory {dir} is not a valid glob pattern."));
    let glob = GlobBuilder::new(pattern).literal_separator(true).build();
    let matcher = glob.map_err(invalid)?.compile_matcher();

    let entries = fs::read_dir(parent).into_iter().flatten().flatten();
    let mut matching = entries
        .filter(|entry| entry.path().is_dir())
        .filter_map(|entry| entry.file_name().into_string().ok())
        .filter(|name| matcher.is_match(name));
    match (matching.next(), matching.next()) {
        (Some(name), None) => Ok(name),
        (None, _) => Err(FetchError::absent(format!(
            "No directory in the package matches {dir}."
        ))),
        (Some(_), Some(_)) => Err(FetchError::invalid(format!(
            "Several directories in the package match {dir}. Use a pattern that matches exactly one."
        ))),
    }
}

/// Copies a subdirectory of a package into its own cache entry.
pub(crate) async fn extract_subdir(context: &FetchContext, content: Content, dir: &str) -> Result<Content> {
    let dir = expand_subdir(&content.folder, dir)?;
    if dir.is_empty() {
        return Ok(content);
    }

    run_blocking(context, move |context| {
        let staging = context.cache.staging()?;
        let mut tree = context.tree_builder(&staging);
        let from = content.folder.join(&dir);
        if !from.is_dir() {
            return Err(FetchError::absent(format!(
                "The package has no directory {}. Check the path and the revision.",
                quoted(&dir)
            )));
        }
        tree.copy_dir(&from, "", &[])?;
        context.cache.insert(&staging, tree.finish()?, &content.revision)
    })
    .await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_glob_must_match_exactly_one_directory() {
        let root = tempfile::tempdir().unwrap();
        for dir in ["repo-1a2b/modules/vpc", "repo-1a2b/modules/eks", "repo-1a2b/x"] {
            fs::create_dir_all(root.path().join(dir)).unwrap();
        }
        fs::write(root.path().join("repo-file"), "").unwrap();
        let check = |dir: &str, want: Result<&str, &str>| {
            let got = expand_subdir(root.path(), dir).map_err(|error| error.text);
            match (&got, want) {
                (Ok(got), Ok(want)) => assert_eq!(got, want, "{dir}"),
                (Err(got), Err(want)) => assert!(got.contains(want), "{dir}: {got}"),
                _ => panic!("{dir}: {got:?}"),
            }
        };
        check("", Ok(""));
        check("*", Ok("repo-1a2b"));
        check("repo-*/modules/vpc", Ok("repo-1a2b/modules/vpc"));
        check("*/modules/*", Err("Several directories"));
        check("*/nothing-*", Err("No directory"));
        check("*/nothing", Ok("repo-1a2b/nothing"));
        check("a/../../b", Err("outside the package"));
    }
}
