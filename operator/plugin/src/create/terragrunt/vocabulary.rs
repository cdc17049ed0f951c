//! Determines whether the output of a committed script consists only of words that the repository already shows.
//!
//! The output of Terragrunt's `run_cmd` is normally left out of the Workspace, because it may be a secret. However, a
//! script often only derives a name such as `prod-network` from the path of the *unit*, the directory with the
//! `terragrunt.hcl`. If committed files or that path already have every word of a value, `Unit::get` treats the value
//! as safe to print.

use std::{collections::BTreeSet, path::PathBuf};

use serde_json::Value as Json;

use super::paths;
use crate::create::checkout::{Checkout, ancestors};

/// The words of the unit's path, of its scripts, and of the tracked files in its directory and the parent directories.
#[derive(Default)]
pub(super) struct Vocabulary(BTreeSet<String>);

impl Vocabulary {
    pub(super) fn read(unit: &Checkout, scripts: &BTreeSet<PathBuf>) -> Self {
        if scripts.is_empty() {
            return Self::default();
        }

        let mut files = scripts.clone();
        for checkout in ancestors(&unit.path).map(|path| unit.at(path)) {
            files.extend(checkout.own_files().map(|file| checkout.directory.join(file)));
        }
        files.retain(|file| paths::is_public(unit, file));

        let mut known = BTreeSet::new();
        for text in files
            .iter()
            .filter_map(|file| paths::read(file))
            .chain([unit.path.clone()])
        {
            known.extend(words(&text).map(str::to_owned));
        }
        Self(known)
    }

    /// Whether every word in the value is in the vocabulary.
    pub(super) fn covers(&self, value: &Json) -> bool {
        match value {
            Json::Null | Json::Bool(_) => true,
            Json::Number(number) => self.covers_text(&number.to_string()),
            Json::String(text) => self.covers_text(text),
            Json::Array(items) => items.iter().all(|item| self.covers(item)),
            Json::Object(entries) => entries
                .iter()
                .all(|(key, item)| self.covers_text(key) && self.covers(item)),
        }
    }

    /// Whether all words of the text are known. At least one must have three or more characters, because symbols and very
    /// short words occur in any repository.
    fn covers_text(&self, text: &str) -> bool {
        text.is_empty()
            || (words(text).any(|word| word.len() > 2) && words(text).all(|word| self.0.contains(word)))
    }
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|character: char| !character.is_alphanumeric())
        .filter(|word| !word.is_empty())
}
