//! The files and environment variables of a check, as read from ConfigMaps and Secrets at one moment. Pure.
//!
//! The check's Job receives this snapshot, and the hash that identifies the check covers the same snapshot. A result
//! therefore applies to exactly the data that the check's container has read.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::CheckSource;
use ashlar_controller_model::hash::canonical;

pub(crate) type Entries = BTreeMap<String, Vec<u8>>;

#[derive(Default)]
pub(crate) struct Snapshot {
    /// The content of each file, by `NAME/KEY`, where `NAME` is that of the ConfigMap or Secret.
    pub(crate) files: Entries,
    pub(crate) variables: Entries,
    /// The values that came from Secrets.
    pub(crate) secrets: BTreeSet<Vec<u8>>,
}

/// One file or variable.
pub(crate) struct Entry<'a> {
    /// The key under which the Secret of the check's Job stores the value, such as `file-0` or `env-0`.
    pub(crate) key: String,
    pub(crate) name: &'a str,
    pub(crate) value: &'a [u8],
}

impl Snapshot {
    /// Remembers the values of a Secret, so that they can be redacted.
    pub(crate) fn add_secrets(&mut self, source: &CheckSource, data: &Entries) {
        if source.secret_ref.is_some() {
            self.secrets.extend(data.values().cloned());
        }
    }

    pub(crate) fn files(&self) -> impl Iterator<Item = Entry<'_>> {
        numbered("file", &self.files)
    }

    pub(crate) fn variables(&self) -> impl Iterator<Item = Entry<'_>> {
        numbered("env", &self.variables)
    }

    pub(crate) fn size(&self) -> usize {
        self.files
            .values()
            .chain(self.variables.values())
            .map(Vec::len)
            .sum()
    }

    /// An unambiguous encoding of the files and variables, for hashing.
    pub(crate) fn encode(&self) -> Vec<u8> {
        let [files, variables] = [&self.files, &self.variables].map(|entries| {
            canonical(
                entries
                    .iter()
                    .map(|(name, value)| (name.as_bytes(), value.as_slice())),
            )
        });
        canonical([(files.as_slice(), variables.as_slice())])
    }
}

fn numbered<'a>(prefix: &'static str, entries: &'a Entries) -> impl Iterator<Item = Entry<'a>> {
    entries
        .iter()
        .enumerate()
        .map(move |(index, (name, value))| Entry {
            key: format!("{prefix}-{index}"),
            name,
            value,
        })
}
