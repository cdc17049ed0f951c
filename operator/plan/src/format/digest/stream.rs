//! Hashes the changes and steps of a plan one at a time, so that their JSON is never in memory as a whole.
//!
//! A plan's digest is the SHA-256 hash of one JSON document. `mod.rs` builds the small members of that document, and
//! [`hash`] serializes them, together with the two large ones, directly into the hasher. Any change to the resulting
//! bytes changes the digests of plans that are waiting for approval.

use std::{
    collections::{BTreeMap, HashMap},
    io::BufWriter,
    rc::Rc,
    sync::Arc,
};

use ashlar_addr::ConfigResource;
use ashlar_value::Value;
use digest_io::IoWrapper;
use serde::{Serialize, Serializer};
use serde_json::{Value as Json, value::RawValue};
use sha2::{Digest, Sha256};

use super::{keyed_bytes, keyed_hash, stable_text};
use crate::{
    format::wire::DependenciesWire,
    model::{Change, Importing, Plan, Reason, StepId, StepLine},
};

/// A member of the hashed document.
enum Member<'a> {
    Json(Json),
    /// The plan's changes, and the key for the hashes of their values.
    Changes(&'a Plan, &'a [u8]),
    /// The plan's steps. Their order depends on the dependencies in the state, which the changes do not show.
    Steps(&'a Plan),
}

impl Serialize for Member<'_> {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        match self {
            Member::Json(json) => json.serialize(to),
            Member::Changes(plan, key) => {
                let mut encoder = ChangeEncoder::new(key);
                let changes = plan.changes.iter().filter(|change| change.is_effective());
                to.collect_seq(changes.map(|change| encoder.encode(change)))
            }
            Member::Steps(plan) => to.collect_seq(plan.steps.iter().zip(0..).map(|(step, id)| {
                stable_text(&StepLine {
                    id: StepId(id),
                    step,
                    changes: &plan.changes,
                    invocations: &plan.invocations,
                })
            })),
        }
    }
}

/// Hashes the JSON object `document` with the plan's changes and steps added.
pub(super) fn hash(plan: &Plan, key: &[u8], document: Json) -> [u8; 32] {
    let mut members = BTreeMap::from([
        ("changes".to_owned(), Member::Changes(plan, key)),
        ("steps".to_owned(), Member::Steps(plan)),
    ]);
    if let Json::Object(others) = document {
        members.extend(others.into_iter().map(|(name, json)| (name, Member::Json(json))));
    }

    let mut hasher = IoWrapper(Sha256::new());
    // Neither a hasher nor these types can fail. The buffer is flushed when it is dropped.
    let _ = serde_json::to_writer(BufWriter::new(&mut hasher), &members);
    hasher.0.finalize().into()
}

/// A change in the hashed document. The fields must remain in alphabetical order.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct ChangeJson {
    action: &'static [&'static str],
    address: String,
    after: String,
    after_identity: Option<String>,
    before: String,
    before_identity: Option<String>,
    create_before_destroy: bool,
    dependencies: Option<Rc<RawValue>>,
    deposed: Option<String>,
    importing: Option<String>,
    previous: Option<String>,
    private: String,
    provider: String,
    reason: Option<&'static str>,
}

/// Converts changes to `ChangeJson`, and caches the parts that many changes share. The changes must outlive the
/// encoder, because the cache refers to their values.
pub(super) struct ChangeEncoder<'a> {
    key: &'a [u8],
    /// The JSON of each list of dependencies, by its pointer.
    dependencies: HashMap<*const [ConfigResource], Option<Rc<RawValue>>>,
    /// The most recent null value, and its hash.
    last_null: Option<(&'a Value, String)>,
    /// The most recent private data, and its hash.
    last_private: Option<(&'a [u8], String)>,
}

impl<'a> ChangeEncoder<'a> {
    pub(super) fn new(key: &'a [u8]) -> Self {
        Self {
            key,
            dependencies: HashMap::new(),
            last_null: None,
            last_private: None,
        }
    }

    pub(super) fn encode(&mut self, change: &'a Change) -> ChangeJson {
        let key = self.key;
        let dependencies = self.dependencies.entry(Arc::as_ptr(&change.dependencies));
        let dependencies = dependencies.or_insert_with(|| {
            let list = DependenciesWire::Parsed(change.dependencies.clone());
            serde_json::value::to_raw_value(&list).ok().map(Rc::from)
        });

        ChangeJson {
            dependencies: dependencies.clone(),
            action: change.action.words(),
            address: stable_text(&change.address),
            after: self.hash(&change.after),
            after_identity: change.after_identity.as_ref().map(|value| self.hash(value)),
            before: self.hash(&change.before),
            before_identity: change.before_identity.as_ref().map(|value| self.hash(value)),
            create_before_destroy: change.create_before_destroy,
            deposed: change.deposed.map(|key| key.to_string()),
            importing: change.importing.as_ref().map(|importing| match importing {
                Importing::Id(value) | Importing::Identity(value) => self.hash(value),
            }),
            previous: change.previous_address.as_ref().map(stable_text),
            private: hash_cached(&mut self.last_private, &change.private, |bytes| {
                keyed_bytes(key, bytes)
            }),
            provider: stable_text(&change.provider),
            reason: change.reason.map(Reason::as_str),
        }
    }

    fn hash(&mut self, value: &'a Value) -> String {
        let hash = |value: &Value| keyed_hash(self.key, value);
        if value.is_null() {
            hash_cached(&mut self.last_null, value, hash)
        } else {
            hash(value)
        }
    }
}

/// Hashes `input`, unless it equals the input that was hashed last.
fn hash_cached<'a, T: PartialEq + ?Sized>(
    last: &mut Option<(&'a T, String)>,
    input: &'a T,
    hash: impl FnOnce(&T) -> String,
) -> String {
    last.take_if(|(earlier, _)| *earlier != input);
    let (_, hashed) = last.get_or_insert_with(|| (input, hash(input)));
    hashed.clone()
}
