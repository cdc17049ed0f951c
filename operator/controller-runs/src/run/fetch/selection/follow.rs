//! Searches the files that providers and provisioners receive for further paths.
//!
//! For example, a provisioner runs `../scripts/deploy.sh`, which has the line `source ../lib/common.sh`. The run then
//! needs that file too. Only paths with `..` are selected here, because the directory of a script is selected with the
//! script. `select` calls [`Selector::follow`] until no file is left to search.

use std::fs;

use ashlar_controller_model::sources::path::prefix;
use ashlar_eval::paths::{MAX_DIRECTORIES, UNKNOWN};

use super::{
    MAX_WORDS, Mention, Selector, Visit, is_script,
    words::{is_only_parents, join_parents, parent, resolve, words},
};
use crate::run::fetch::{error::MAX_BUNDLE_BYTES, listing::Depth};

/// Larger files are not searched for paths.
const MAX_TEXT_BYTES: u64 = 1 << 20;

impl Selector<'_> {
    /// Selects the paths with `..` that are mentioned in a file, or in the files below a directory.
    pub(super) fn follow(&mut self, visit: &Visit) {
        let path = visit.path.as_str();
        let is_executed = visit.is_executed;
        let Some(location) = self.on_disk(path, Depth::Names) else {
            return;
        };
        // Nothing can be added if the whole source is selected, or if this visit was already made.
        if self.selection.view.contains(".") || !self.followed.insert(visit.clone()) {
            return;
        }

        // A directory has no text of its own. Its entries are searched later.
        for entry in fs::read_dir(&location).into_iter().flatten().flatten() {
            let inner = format!("{}{}", prefix(path), entry.file_name().to_string_lossy());
            if !self.modules.contains(&inner) {
                self.pending.push(Visit {
                    path: inner,
                    is_executed,
                });
            }
        }

        let Ok(metadata) = location.metadata() else { return };
        if !metadata.is_file() || metadata.len() > MAX_TEXT_BYTES || self.followed_bytes > MAX_BUNDLE_BYTES {
            return;
        }
        self.followed_bytes += metadata.len();
        let text = fs::read_to_string(&location).unwrap_or_default();

        // The relative paths of an executed script start in the working directory, unless it enters its own directory.
        let mut bases = vec![parent(path).to_owned()];
        if is_executed && is_script(&location) {
            bases.push(self.root.to_owned());
        }
        let mention = Mention {
            is_command: is_executed,
            is_direct: false,
            is_guess: true,
        };
        self.add_mentions(path, &text, bases, mention);
    }

    /// Selects the paths with `..` in the `text` of `file`.
    ///
    /// `bases` are the possible working directories. Each `cd` adds to them, because it can be conditional.
    fn add_mentions(&mut self, file: &str, text: &str, mut bases: Vec<String>, mention: Mention) {
        let own_directory = [parent(file).to_owned()];
        let is_in_module = self.modules.contains(file);
        let words = join_parents(words(text));

        // The number of subdirectories that the script has entered and not left.
        let mut depth = 0_usize;
        for (index, word) in words.iter().enumerate() {
            if self.word_count > MAX_WORDS {
                return;
            }

            let has_parent = word.path.split('/').any(|name| name == "..");
            // A variable at the start of a path, as in `$DIR/../lib`, is assumed to be the file's own directory.
            let starts = if word.follows_variable {
                &own_directory[..]
            } else {
                &bases[..]
            };
            // In a module's own script, a plain `..` usually leads back from a subdirectory, as in
            // `cd build; make; cd ..`. Such a return does not select the parent directory.
            let is_return = is_in_module
                && word.path == ".."
                && !word.follows_variable
                && (depth > 0 || !word.is_entered);
            // The next word can be the rest of the path, as in `join(directory, "..", "src")`.
            let longer = match words.get(index + 1) {
                Some(next) if !word.is_entered && is_only_parents(&word.path) => {
                    Some(format!("{}/{}", word.path, next.path))
                }
                _ => None,
            };

            if has_parent {
                for base in starts {
                    if !is_return {
                        self.add_for_provider(base, &word.path, mention);
                    }
                    if let Some(longer) = &longer
                        && self.exists(base, longer)
                    {
                        self.add_for_provider(base, longer, mention);
                    }
                }
            }

            // The argument of `cd` is another directory in which the later paths can start.
            if !word.is_entered {
                continue;
            }
            depth = depth_after(depth, &word.path);
            if bases.len() < MAX_DIRECTORIES {
                let entered: Vec<_> = starts
                    .iter()
                    .filter_map(|base| resolve(base, &word.path))
                    .filter(|path| !path.contains(UNKNOWN) && (!is_return || self.modules.contains(path)))
                    .collect();
                bases.extend(entered);
                bases.sort();
                bases.dedup();
            }
        }
    }
}

/// The number of subdirectories that a script is in after `cd path`, if it was in `depth` of them.
fn depth_after(depth: usize, path: &str) -> usize {
    path.split('/').fold(depth, |depth, name| match name {
        ".." => depth.saturating_sub(1),
        "" | "." => depth,
        _ => depth + 1,
    })
}
