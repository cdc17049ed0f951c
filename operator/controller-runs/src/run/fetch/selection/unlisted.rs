//! Removes the variable and backend files of other environments from the *bundle*, the files that a run receives. Pure.
//!
//! Editing such a file then changes no digest. For example, if `spec.variableFiles` lists `prod.tfvars`, an edit to
//! `staging.tfvars` causes no new plan.
//!
//! A file stays if the configuration may read it. If a function reads an omitted file nevertheless, the run fails.
//! `load` calls [`unused`] and [`omit`] after it has collected the bundle.

use std::collections::BTreeSet;

use ashlar_controller_model::sources::{bundle::Bundle, listed_files::ListedFiles};
use ashlar_eval::paths::{UNKNOWN, Uses};
use ashlar_runner::{Omission, SourceView};

use super::words::{resolve, words};

/// The files that the configuration does not use, and that belong to another environment because the spec lists only
/// other files of their kind. The result is empty if it is uncertain which files are used.
pub(in crate::run::fetch) fn unused(bundle: &Bundle, listed: &ListedFiles, uses: &Uses) -> BTreeSet<String> {
    let root = &*bundle.root;
    let mut excluded = bundle
        .files
        .keys()
        .filter(|path| listed.excludes(root, path))
        .peekable();
    if excluded.peek().is_none() || uses.is_incomplete || has_reading_command(bundle, uses) {
        return BTreeSet::new();
    }

    let used = used_paths(root, uses);
    excluded
        .filter(|path| !used.overlaps(path, Omission::Entry))
        .cloned()
        .collect()
}

fn used_paths(root: &str, uses: &Uses) -> SourceView {
    let mut view = SourceView::default();
    let arguments = uses.arguments.iter().map(|argument| &argument.text.text);
    // Most arguments are not paths, so a partly unknown one counts only if it contains `.tfvars` or `.tfbackend`.
    let arguments = arguments
        .chain(&uses.local_arguments)
        .filter(|text| !text.contains(UNKNOWN) || has_extension(text));
    let texts = uses.files.iter().chain(arguments).filter(|text| !text.is_empty());
    for path in texts.filter_map(|text| resolve(root, text)) {
        view.add_path(&path);
    }

    for pattern in uses.searches.iter().filter_map(|pattern| resolve(root, pattern)) {
        if pattern.contains(UNKNOWN) {
            view.add_path(SourceView::search_directory(&pattern));
        } else {
            view.add_search(&pattern);
        }
    }
    view
}

/// Whether a command, or a script that it names, mentions `.tfvars` or `.tfbackend`. Such a command can compute the
/// rest of the path, so it may read any file with these extensions.
fn has_reading_command(bundle: &Bundle, uses: &Uses) -> bool {
    let file_name = |path: &str| path.rsplit('/').next().unwrap_or_default().to_owned();
    let mut names = BTreeSet::new();
    for command in uses.arguments.iter().filter(|argument| argument.is_command) {
        if has_extension(&command.text.text) {
            return true;
        }
        names.extend(words(&command.text.text).iter().map(|word| file_name(&word.path)));
    }

    let mut scripts = bundle
        .files
        .iter()
        .filter(|(path, _)| names.contains(&file_name(path)));
    scripts.any(|(_, content)| std::str::from_utf8(content).is_ok_and(has_extension))
}

fn has_extension(text: &str) -> bool {
    text.contains(".tfvars") || text.contains(".tfbackend")
}

/// Removes `paths` from a bundle, and records in it that these files exist in the source but were omitted.
pub(in crate::run::fetch) fn omit(bundle: &mut Bundle, mut view: SourceView, paths: &BTreeSet<String>) {
    if paths.is_empty() {
        return;
    }
    *bundle = bundle.filter(|path| !paths.contains(path));
    for path in paths {
        view.omit(path, Omission::Unused);
    }
    bundle.directories = view.encode();
    bundle.other_files.extend(paths.iter().cloned());
}
