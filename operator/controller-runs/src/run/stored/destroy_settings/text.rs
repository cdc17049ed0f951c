//! Finds destroy settings in the text of a configuration that does not load. Pure.
//!
//! A *destroy setting* is one of [`SETTINGS`]. If a Workspace with an invalid source is deleted, the destroy uses the
//! last applied configuration. That configuration lacks any setting that the source has added since, so the destroy
//! must stop if there is one.
//!
//! The module tree of an invalid source is incomplete, so this module searches the text line by line instead. Each
//! occurrence of a setting is a *mention*.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_config::{Files, source::clean};
use ashlar_controller_model::sources::bundle::Bundle;
use ashlar_value::Dialect;
use sha2::{Digest, Sha256};

pub(super) const SKIPS_DESTROY: &str = "destroy = false";
pub(super) const PREVENTS_DESTROY: &str = "prevent_destroy";
pub(super) const SETTINGS: [&str; 4] = [PREVENTS_DESTROY, SKIPS_DESTROY, "before_destroy", "after_destroy"];

/// Identifies each mention of a setting in `files`, and in the local modules that they seem to call.
///
/// An identifier depends only on the setting, the directory, the block's address and a counter within the block. An
/// unrelated edit therefore does not change it. The lines of a JSON file do not show the block's address, so a hash of
/// the whole file takes the place of the address.
pub(in crate::run) fn mentions(bundle: &Bundle, mut files: Files, dialect: Dialect) -> BTreeSet<String> {
    let directory_of = |name: &str| clean(name.rsplit_once('/').map_or(".", |(directory, _)| directory));
    let mut directories: BTreeSet<_> = files.iter().map(|(name, _)| directory_of(name)).collect();
    let mut ids = BTreeSet::new();
    // Distinguishes repeated mentions of a setting in one block.
    let mut counts = BTreeMap::<_, usize>::new();

    while let Some((name, text)) = files.pop() {
        let directory = directory_of(&name);
        let is_json = text.trim_start().starts_with('{');
        let mut block = if is_json {
            hex::encode(Sha256::digest(text.as_bytes()))
        } else {
            String::new()
        };

        for line in text.lines().map(without_comment) {
            let words = words(line);
            if !is_json {
                track_block(&mut block, &words);
            }

            for setting in (0..words.len()).filter_map(|index| leading_setting(&words[index..])) {
                let count = counts
                    .entry((directory.clone(), block.clone(), setting))
                    .or_default();
                *count += 1;
                let hash = Sha256::digest(format!("{directory} {block} {count}"));
                ids.insert(format!("{setting}:{}", hex::encode(&hash[..5])));
            }

            if !words.contains(&"source") {
                continue;
            }
            for path in quoted_local_paths(line) {
                let child = clean(&format!("{directory}/{path}"));
                if directories.insert(child.clone()) {
                    let in_source = clean(&format!("{}/{child}", bundle.root));
                    files.extend(bundle.module_files(&in_source, &child, dialect));
                }
            }
        }
    }
    ids
}

/// The setting that `id` stands for, or `None` if `id` does not come from [`mentions`]. The identifier of a mention has
/// the form `SETTING:HASH`, whereas an identifier from a configuration that loads is only a hash.
pub(in crate::run) fn setting(id: &str) -> Option<&'static str> {
    SETTINGS.into_iter().find(|setting| id.starts_with(setting))
}

fn words(line: &str) -> Vec<&str> {
    let is_separator = |character: char| !character.is_alphanumeric() && !"_-".contains(character);
    line.split(is_separator).filter(|word| !word.is_empty()).collect()
}

/// Updates `block`, the address of the current block, for a line with these words. A `removed` block has no labels, so
/// its address is empty until the line with its `from` argument.
fn track_block(block: &mut String, words: &[&str]) {
    match words {
        ["from", address @ ..] if block.is_empty() => *block = address.join("."),
        ["resource", kind, label, ..] => *block = format!("{kind}.{label}"),
        ["removed", ..] => block.clear(),
        _ => {}
    }
}

fn quoted_local_paths(line: &str) -> impl Iterator<Item = &str> {
    line.split('"')
        .filter(|part| part.starts_with("./") || part.starts_with("../"))
}

/// The setting that the first of `words` enables, if any.
fn leading_setting(words: &[&str]) -> Option<&'static str> {
    match words {
        ["destroy", "false", ..] => Some(SKIPS_DESTROY),
        [] | [PREVENTS_DESTROY] | [PREVENTS_DESTROY, "false", ..] => None,
        [word, ..] => SETTINGS.into_iter().find(|setting| setting == word),
    }
}

fn without_comment(line: &str) -> &str {
    let mut is_quoted = false;
    let mut characters = line.char_indices();
    while let Some((index, character)) = characters.next() {
        match character {
            '\\' => {
                characters.next();
            }
            '"' => is_quoted = !is_quoted,
            _ if !is_quoted && (character == '#' || line[index..].starts_with("//")) => {
                return &line[..index];
            }
            _ => {}
        }
    }
    line
}
