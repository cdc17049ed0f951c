//! Fills in the paths that one credential file has of another, as Google's credential configuration does. Pure.
//!
//! Files from Secrets are not rewritten, because masking relies on their exact text.

use std::path::{Path, PathBuf};

/// Stands for the directory of the file that contains it. Shells, Helm and Flux all leave this syntax unchanged.
const OWN_DIRECTORY: &str = "@CREDENTIALS_DIR@";

/// Pairs of a Workspace's directory and the directory that replaces it in a preview. They apply to files that spell out
/// a path instead of using [`OWN_DIRECTORY`].
#[derive(Default)]
pub(super) struct Relocation(pub(super) Vec<(PathBuf, PathBuf)>);

impl Relocation {
    /// The text of a file that is written to `directory`.
    pub(super) fn apply(&self, text: &str, directory: &Path) -> String {
        let moved = self.0.iter().fold(text.to_owned(), |text, (from, to)| {
            text.replace(&format!("{}/", from.display()), &format!("{}/", to.display()))
        });
        moved.replace(OWN_DIRECTORY, &directory.to_string_lossy())
    }
}
