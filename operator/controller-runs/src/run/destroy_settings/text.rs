//! Finds destroy settings in the text of a configuration that does not load. Pure.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_config::{Files, source::clean};
use ashlar_controller_model::bundle::Bundle;
use ashlar_value::Dialect;
use sha2::{Digest, Sha256};

pub(super) const SKIPS_DESTROY: &str = "destroy = false";
pub(super) const PREVENTS_DESTROY: &str = "prevent_destroy";
pub(super) const SETTINGS: [&str; 4] = [PREVENTS_DESTROY, SKIPS_DESTROY, "before_destroy", "after_destroy"];

/// Identifies each mention of a setting in `files`, and in the local modules that they seem to call.
///
/// An identifier depends only on the directory and the block's address, so an unrelated edit does not change it.
/// The lines of a JSON file do not show that address, so its whole text takes that place.
pub(in crate::run) fn mentions(bundle: &Bundle, mut files: Files, dialect: Dialect) -> BTreeSet<String> {
    let directory_of = |name: &str| clean(name.rsplit_once('/').map_or(".", |(directory, _)| directory));
    let mut directories = BTreeSet::from_iter(files.iter().map(|(name, _)| directory_of(name)));
    let (mut ids, mut counts) = (BTreeSet::new(), BTreeMap::<_, usize>::new());
    while let Some((name, text)) = files.pop() {
        let (directory, mut header) = (directory_of(&name), String::new());
        let is_json = text.trim_start().starts_with('{');
        if is_json {
            header = hex::encode(Sha256::digest(text.as_bytes()));
        }
        for line in text.lines().map(without_comment) {
            let words =
                line.split(|character: char| !character.is_alphanumeric() && !"_-".contains(character));
            let words = Vec::from_iter(words.filter(|word| !word.is_empty()));
            match words[..] {
                _ if is_json => {}
                ["from", ref address @ ..] if header.is_empty() => header = address.join("."),
                ["resource", kind, label, ..] => header = format!("{kind}.{label}"),
                ["removed", ..] => header.clear(),
                _ => {}
            }
            for setting in (0..words.len()).filter_map(|index| leading_setting(&words[index..])) {
                let count = counts
                    .entry((directory.clone(), header.clone(), setting))
                    .or_default();
                *count += 1;
                let hash = Sha256::digest(format!("{directory} {header} {count}"));
                ids.insert(format!("{setting}:{}", hex::encode(&hash[..5])));
            }
            let has_source = words.contains(&"source");
            for path in line
                .split('"')
                .filter(|part| has_source && (part.starts_with("./") || part.starts_with("../")))
            {
                let child = clean(&format!("{directory}/{path}"));
                if directories.insert(child.clone()) {
                    files.extend(bundle.module_files(
                        &clean(&format!("{}/{child}", bundle.root)),
                        &child,
                        dialect,
                    ));
                }
            }
        }
    }
    ids
}

/// The setting that `id` stands for, if it is one of the [`mentions`].
pub(in crate::run) fn setting(id: &str) -> Option<&'static str> {
    SETTINGS.into_iter().find(|setting| id.starts_with(setting))
}

fn leading_setting(words: &[&str]) -> Option<&'static str> {
    match words {
        ["destroy", "false", ..] => Some(SKIPS_DESTROY),
        [] | [PREVENTS_DESTROY] | [PREVENTS_DESTROY, "false", ..] => None,
        [word, ..] => SETTINGS.into_iter().find(|setting| setting == word),
    }
}

fn without_comment(line: &str) -> &str {
    let (mut is_quoted, mut characters) = (false, line.char_indices());
    while let Some((index, character)) = characters.next() {
        match character {
            '\\' => _ = characters.next(),
            '"' => is_quoted = !is_quoted,
            _ if !is_quoted && (character == '#' || line[index..].starts_with("//")) => {
                return &line[..index];
            }
            _ => {}
        }
    }
    line
}
