//! Divides the evaluated arguments of a block into settings, and hashes each setting that an approval can bind. Pure.
//!
//! An apply may use new credentials, but must reach the host, account and role that were approved. A plan therefore
//! stores these hashes (see `bind`), and its apply computes them again and compares them (see `settings`). A *block* is
//! a provider configuration or a *read*, which is a data source or an ephemeral resource that supplies a provider's
//! arguments.
//!
//! One argument can contain several *settings*. [`of_arguments`] splits it, and gives each setting a [`Kind`]. For
//! example, the provider argument `url = "postgres://app:s3cret@db/orders"` has four:
//!
//! | Setting | Kind | Result |
//! |---|---|---|
//! | `postgres://db` | `Location` | A [`Fact`] |
//! | `/orders` | `Location` | A [`Fact`] |
//! | `app` | `User` | A [`Fact`] |
//! | `s3cret` | `Credential` | No hash. The path of `url` is listed in [`Facts::credentials`] |
//!
//! A new password therefore changes no hash, but a new host does.

use std::collections::BTreeMap;

use ashlar_destination::{Kind, is_selector, of_arguments};
use ashlar_provenance::Block;
use ashlar_store::kube::WorkspaceKeys;
use ashlar_value::{Mark, Path, Value};
use serde_json::json;

/// One hashed setting: a whole argument, or a part of one, such as the host in a URL.
pub(super) struct Fact {
    /// The path of the argument that contains the setting.
    pub(super) path: Path,
    pub(super) kind: Kind,
    /// Whether the argument is ephemeral, so that the plan does not store its value.
    pub(super) is_ephemeral: bool,
    /// The values of the setting, which must not be stored. There are several if it occurs in several elements of a set.
    pub(super) texts: Vec<String>,
    /// A keyed hash of `texts`, which the plan stores in their place.
    pub(super) hash: String,
}

/// The evaluated arguments of one block, divided into settings.
#[derive(Default)]
pub(super) struct Facts {
    /// The hashed settings, by ID. An *ID* is a keyed hash of the setting's position in the arguments. The position is
    /// hashed because it can be secret too, for example a key in a JSON document.
    pub(super) known: BTreeMap<String, Fact>,
    /// The arguments whose values are not known yet.
    pub(super) unknown: Vec<Path>,
    /// The arguments that are or contain credentials. `bind` uses them to recognize a user name that a data source
    /// issues together with its password.
    pub(super) credentials: Vec<Path>,
}

impl Facts {
    /// Divides the arguments of a block into settings, and hashes those that can be bound.
    ///
    /// Credentials, and the values that are renewed with them, are never hashed. Destinations, which are locations and
    /// roles, are always hashed. Any other setting is hashed only if its argument is expected to be the same during the
    /// apply:
    ///
    /// - An ephemeral argument is not, because its value may rotate.
    /// - Any other argument of a provider is.
    /// - The arguments of a read often include a session or a version. Only those that select the object to read, such
    ///   as `name` or `path`, are expected to be the same.
    pub(super) fn of(block: &Block, arguments: &Value, keys: &WorkspaceKeys) -> Self {
        let mut facts = Self::default();
        for argument in of_arguments(arguments) {
            let path = argument.path;
            let is_ephemeral = argument.marks.contains(Mark::Ephemeral);
            let is_provider = matches!(block, Block::Provider(_));
            let is_stable = !is_ephemeral && (is_provider || is_selector(&path.to_string()));
            let Some(parts) = argument.parts else {
                facts.unknown.push(path);
                continue;
            };

            for part in parts {
                if part.kind.is_renewed() {
                    if part.kind == Kind::Credential {
                        facts.credentials.push(path.clone());
                    }
                } else if is_stable || part.kind.is_destination() {
                    // The position has three levels: the argument's path, the names inside an element of a set
                    // (`member`), and the place inside the text (`field`).
                    let id = hash(
                        json!(["place", path.to_string(), argument.member, part.field]),
                        keys,
                    );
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

        // The elements of a set share an ID, so a value can be hashed only after all of them have been collected.
        for fact in facts.known.values_mut() {
            fact.texts.sort();
            fact.hash = hash_texts(&fact.texts, keys);
        }
        facts
    }

    /// The hash of the value of the setting with this ID, or `None` if the block has no such hashed setting.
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

/// The value of [`Fact::hash`] for these sorted texts.
pub(super) fn hash_texts(texts: &[String], keys: &WorkspaceKeys) -> String {
    hash(json!(["argument", texts]), keys)
}

fn hash(json: serde_json::Value, keys: &WorkspaceKeys) -> String {
    format!("{:.32}", keys.keyed_hash(json.to_string().as_bytes()))
}

/// Whether `path` is `prefix` or is below it. Both are texts of a [`Path`].
pub(super) fn has_prefix(path: &str, prefix: &str) -> bool {
    path.strip_prefix(prefix)
        .is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
}
