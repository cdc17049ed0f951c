//! Reduces the arguments of a provider to keyed hashes of everything that is not a credential. Pure.

use std::collections::BTreeMap;

use ashlar_destination::{Kind, is_selector, of_arguments};
use ashlar_provenance::Block;
use ashlar_store::kube::WorkspaceKeys;
use ashlar_value::{Mark, Path, Value};
use serde_json::json;

/// An argument, or one setting inside it, such as the host in a URL.
pub(super) struct Fact {
    pub(super) path: Path,
    pub(super) kind: Kind,
    pub(super) is_ephemeral: bool,
    /// The values of the setting, which must not be stored. There are several if it occurs in several elements of a set.
    pub(super) texts: Vec<String>,
    pub(super) hash: String,
}

/// The evaluated arguments of one block, divided into settings.
#[derive(Default)]
pub(super) struct Facts {
    /// The settings with known values, by a keyed hash of their position in the arguments. The position is hashed
    /// because it can be secret too.
    pub(super) known: BTreeMap<String, Fact>,
    pub(super) unknown: Vec<Path>,
    /// The arguments that are or contain credentials.
    pub(super) credentials: Vec<Path>,
}

impl Facts {
    /// Divides the arguments of a block into settings, and hashes those that can be bound.
    ///
    /// Of an ephemeral value, only a recognizable destination counts, because the rest may rotate. The same holds for the
    /// arguments of a read, which often include a session or a version, unless they select what it reads.
    pub(super) fn of(block: &Block, arguments: &Value, keys: &WorkspaceKeys) -> Self {
        let hash = |json: serde_json::Value| format!("{:.32}", keys.keyed_hash(json.to_string().as_bytes()));
        let mut facts = Self::default();
        for argument in of_arguments(arguments) {
            let path = argument.path;
            let is_ephemeral = argument.marks.contains(Mark::Ephemeral);
            let is_wholly_bound =
                !is_ephemeral && (matches!(block, Block::Provider(_)) || is_selector(&path.to_string()));
            let Some(parts) = argument.parts else {
                facts.unknown.push(path);
                continue;
            };

            for part in parts {
                if part.kind.is_renewed() {
                    if part.kind == Kind::Credential {
                        facts.credentials.push(path.clone());
                    }
                } else if is_wholly_bound || part.kind.is_destination() {
                    let id = hash(json!(["place", path.to_string(), argument.member, part.field]));
                    let fact = facts.known.entry(id).or_insert_with(|| Fact {
                        path: path.clone(),
                        kind: part.kind,
                        is_ephemeral,
                        texts: Vec::new(),
                        hash: String::new(),
                    });
                    fact.texts.push(part.text);
                }
            }
        }

        for fact in facts.known.values_mut() {
            fact.texts.sort();
            fact.hash = hash(json!(["argument", fact.texts]));
        }
        facts
    }

    pub(super) fn hash(&self, id: &str) -> Option<&str> {
        self.known.get(id).map(|fact| fact.hash.as_str())
    }

    /// Whether the argument at `path`, or one that contains it, is unknown. `path` is the text of a [`Path`].
    pub(super) fn is_unknown(&self, path: &str) -> bool {
        self.unknown
            .iter()
            .any(|unknown| has_prefix(path, &unknown.to_string()))
    }
}

/// Whether `path` is `prefix` or is below it. Both are texts of a [`Path`].
pub(super) fn has_prefix(path: &str, prefix: &str) -> bool {
    path.strip_prefix(prefix)
        .is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
}
