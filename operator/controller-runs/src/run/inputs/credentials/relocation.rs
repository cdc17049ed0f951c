//! Rewrites the paths of credential files for a preview, which stores them in its own directory. Pure.
//!
//! A file can contain the path of another file, as Google's credential configuration does. Files from Secrets are not
//! rewritten, because masking relies on their exact text.

use std::path::PathBuf;

/// Pairs of a Workspace's directory and the directory that replaces it.
#[derive(Default)]
pub(super) struct Relocation(pub(super) Vec<(PathBuf, PathBuf)>);

impl Relocation {
    pub(super) fn apply(&self, text: &str) -> String {
        self.0.iter().fold(text.to_owned(), |text, (from, to)| {
            text.replace(&format!("{}/", from.display()), &format!("{}/", to.display()))
        })
    }
}
