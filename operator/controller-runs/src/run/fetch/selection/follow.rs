//! Searches the files that providers and provisioners receive for further paths.

use std::fs;

use ashlar_controller_model::path::prefix;
use ashlar_eval::paths::{MAX_DIRECTORIES, UNKNOWN};

use super::{
    MAX_WORDS, Mention, Selector, is_script,
    words::{is_only_parents, join_parents, parent, resolve, words},
};
use crate::run::fetch::{error::MAX_BUNDLE_BYTES, listing::Depth};

/// Larger files are not searched for paths.
const MAX_TEXT_BYTES: u64 = 1 << 20;

impl Selector<'_> {
    /// Selects the paths with `..` that are mentioned in a file, or in the files below a directory.
    pub(super) fn follow(&mut self, path: &str, is_executed: bool) {
        let Some(location) = self.on_disk(path, Depth::Names) else {
            return;
        };
        if self.selection.view.contains(".") || !self.followed.insert((path.to_owned(), is_executed)) {
            return;
        }
        for entry in fs::read_dir(&location).into_iter().flatten().flatten() {
            let inner = format!("{}{}", prefix(path), entry.file_name().to_string_lossy());
            self.pending
                .extend((!self.modules.contains(&inner)).then_some((inner, is_executed)));
        }
        let Ok(metadata) = location.metadata() else { return };
        if !metadata.is_file() || metadata.len() > MAX_TEXT_BYTES || self.followed_bytes > MAX_BUNDLE_BYTES {
            return;
        }
        self.followed_bytes += metadata.len();
        let text = fs::read_to_string(&location).unwrap_or_default();
        // The relative paths of an executed script start in the working directory, unless it enters its own directory.
        let mut bases = vec![parent(path).to_owned()];
        bases.extend((is_executed && is_script(&location)).then(|| self.root.to_owned()));
        let mention = Mention {
            is_command: is_executed,
            is_direct: false,
            is_guess: true,
        };
        self.add_mentions(path, &text, bases, mention);
    }

    /// `bases` are the possible working directories. Each `cd` adds to them, because it can be conditional.
    fn add_mentions(&mut self, file: &str, text: &str, mut bases: Vec<String>, mention: Mention) {
        let (own, is_in_module) = ([parent(file).to_owned()], self.modules.contains(file));
        let words = join_parents(words(text));
        // The number of subdirectories that the script has entered and not left.
        let mut depth = 0_usize;
        for (index, word) in words.iter().enumerate() {
            if self.word_count > MAX_WORDS {
                return;
            }
            let has_parent = word.path.split('/').any(|name| name == "..");
            let starts = if word.follows_variable {
                &own[..]
            } else {
                &bases[..]
            };
            // In a module's own script, a plain `..` usually leads back from a subdirectory.
            let is_return = is_in_module
                && word.path == ".."
                && !word.follows_variable
                && (depth > 0 || !word.is_entered);
            // The next word can be the rest of the path, as in `join(directory, "..", "src")`.
            let next = words
                .get(index + 1)
                .filter(|_| !word.is_entered && is_only_parents(&word.path));
            let longer = next.map(|next| format!("{}/{}", word.path, next.path));
            for base in starts.iter().filter(|_| has_parent) {
                if !is_return {
                    self.add_for_provider(base, &word.path, mention);
                }
                if let Some(longer) = longer.as_ref().filter(|longer| self.exists(base, longer)) {
                    self.add_for_provider(base, longer, mention);
                }
            }
            if !word.is_entered {
                continue;
            }
            depth = word.path.split('/').fold(depth, |depth, name| match name {
                ".." => depth.saturating_sub(1),
                "" | "." => depth,
                _ => depth + 1,
            });
            if bases.len() < MAX_DIRECTORIES {
                let entered = starts.iter().filter_map(|base| resolve(base, &word.path));
                let entered = entered
                    .filter(|path| !path.contains(UNKNOWN) && (!is_return || self.modules.contains(path)));
                bases.extend(Vec::from_iter(entered));
                bases.sort();
                bases.dedup();
            }
        }
    }
}
