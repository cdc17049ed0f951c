//! The record of an update that is not known to have succeeded.
//!
//! A provider can return the planned values together with an error, and the state then claims that the update is done.
//! The operator therefore stores two more versions with such an object: the one before the update, and the one that the
//! update was to produce. They are in the instance's field `ashlar_unconfirmed_update`, which Terraform skips. Each
//! version has the form of an instance, with only the attributes that differ from the object's own.

use std::collections::BTreeMap;

use ashlar_addr::InstanceKey;
use ashlar_diag::{Diag, Diags};
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

use super::{decode::read_version, encode::instance_to_wire, error::encoding_error, wire::Instance};
use crate::{Object, layout, private};

/// The two versions between which an update has left an object.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct UnconfirmedUpdate {
    /// The object that the update started from.
    pub before: Object,
    /// The object that the update was to produce.
    pub attempted: Object,
}

#[derive(Serialize, Deserialize)]
struct Versions<'a> {
    #[serde(borrow)]
    before: Instance<'a>,
    #[serde(borrow)]
    attempted: Instance<'a>,
}

type Attributes<'a> = BTreeMap<String, &'a RawValue>;

impl UnconfirmedUpdate {
    /// Both objects must have the same schema version.
    pub fn new(before: Object, attempted: Object) -> Self {
        Self { before, attempted }
    }

    /// Decodes the record of an object, if it has one. Both versions get the object's status, dependencies and lifecycle
    /// flags.
    pub fn of(object: &Object) -> Result<Option<Self>, Diags> {
        let (Some(record), _) = private::split(&object.private) else {
            return Ok(None);
        };

        let complete = |version: &Instance<'_>| {
            let partial = read_version(version)?;
            Some(Object {
                attributes: overlay(&object.attributes, &partial.attributes)?.into(),
                private: partial.provider_private(),
                sensitive: partial.sensitive,
                identity: partial.identity,
                ..object.clone()
            })
        };
        let versions: Option<Versions<'_>> = serde_json::from_slice(record).ok();
        let update = versions.and_then(|versions| {
            Some(Self::new(
                complete(&versions.before)?,
                complete(&versions.attempted)?,
            ))
        });
        update.map(Some).ok_or_else(|| damaged_error().into())
    }

    /// Returns `object` with this record in place of any earlier one.
    pub fn attach_to(&self, object: &Object) -> Result<Object, Diags> {
        let record = self
            .encode(object)
            .ok_or_else(|| encoding_error("the record of an update"))?;
        Ok(Object {
            private: private::join(&record, &object.provider_private()),
            ..object.clone()
        })
    }

    /// Returns `object` with the values that the update was to set, and without a record.
    pub(crate) fn accept(&self, object: &Object) -> Option<Object> {
        let changed = difference(&self.attempted.attributes, &self.before.attributes)?;
        let mut sensitive = object.sensitive.clone();
        let added = self.attempted.sensitive.iter();
        sensitive.extend(added.filter(|path| !object.sensitive.contains(path)).cloned());

        Some(Object {
            attributes: overlay(&object.attributes, &changed)?.into(),
            private: object.provider_private(),
            sensitive,
            ..object.clone()
        })
    }

    fn encode(&self, object: &Object) -> Option<Vec<u8>> {
        let reduce = |version: &Object| {
            Some(Object {
                attributes: difference(&version.attributes, &object.attributes)?.into(),
                private: version.provider_private(),
                dependencies: Default::default(),
                ..version.clone()
            })
        };
        let before = reduce(&self.before)?;
        let attempted = reduce(&self.attempted)?;

        let versions = Versions {
            before: instance_to_wire(&InstanceKey::None, None, None, &before)?,
            attempted: instance_to_wire(&InstanceKey::None, None, None, &attempted)?,
        };
        layout::compact(&serde_json::to_string(&versions).ok()?)
    }
}

/// The attributes in `version` whose values differ from those in `base`.
fn difference(version: &[u8], base: &[u8]) -> Option<Vec<u8>> {
    let base: Attributes<'_> = serde_json::from_slice(base).ok()?;
    let mut attributes: Attributes<'_> = serde_json::from_slice(version).ok()?;
    attributes.retain(|name, value| base.get(name).is_none_or(|other| other.get() != value.get()));
    serde_json::to_vec(&attributes).ok()
}

/// The attributes in `base`, with the values in `changed` in place of their own.
fn overlay(base: &[u8], changed: &[u8]) -> Option<Vec<u8>> {
    let mut attributes: Attributes<'_> = serde_json::from_slice(base).ok()?;
    attributes.extend(serde_json::from_slice::<Attributes<'_>>(changed).ok()?);
    serde_json::to_vec(&attributes).ok()
}

fn damaged_error() -> Diag {
    Diag::error(
        "Invalid resource instance metadata in state",
        "The \"ashlar_unconfirmed_update\" field of an instance is damaged. Check that the object matches its \
         attributes in the state, and then remove that field.",
    )
}

#[cfg(test)]
mod tests {
    use ashlar_addr::ResourceInstance;
    use serde_json::{Value as Json, json};

    use super::*;
    use crate::{State, decode_journal_object, edit, encode_journal_object, read, sensitive_texts, write};

    fn address() -> ResourceInstance {
        "t.a".parse().unwrap()
    }

    fn file(instance: &Json) -> Vec<u8> {
        let resource = json!({
            "mode": "managed", "type": "t", "name": "a", "provider": "provider[\"h.example/n/t\"]", "instances": [instance],
        });
        let file = json!({"version": 4, "serial": 1, "lineage": "l", "resources": [resource]});
        file.to_string().into()
    }

    fn state(id: &str, password: &str, private: &str) -> State {
        let instance = json!({
            "attributes": {"id": id, "note": "<same>", "password": password},
            "sensitive_attributes": [[{"type": "get_attr", "value": "password"}]],
            "private": private,
            "dependencies": ["t.b"],
        });
        read(&file(&instance)).unwrap()
    }

    fn object(state: &State) -> Object {
        (**state.current(&address()).unwrap()).clone()
    }

    /// The provider has returned a new ID and the old password.
    fn after_failure() -> (State, UnconfirmedUpdate) {
        let update = UnconfirmedUpdate::new(
            object(&state("1", "old\nsecret", "YQ==")),
            object(&state("1", "new secret", "")),
        );
        let mut state = state("2", "old\nsecret", "Ygpj");
        let marked = update.attach_to(&object(&state)).unwrap();
        let provider = "provider[\"h.example/n/t\"]".parse().unwrap();
        state.set(&address(), None, &provider, Some(marked.into()));
        (state, update)
    }

    #[test]
    fn the_record_survives_the_state_file_and_the_journal() {
        let (state, update) = after_failure();
        assert_eq!(read(&write(&state, "1.15.5").unwrap()).unwrap(), state);

        let provider = "provider[\"h.example/n/t\"]".parse().unwrap();
        let record = encode_journal_object(&address(), None, &provider, &object(&state)).unwrap();
        let (.., decoded) = decode_journal_object(&record).unwrap();
        assert_eq!(UnconfirmedUpdate::of(&decoded).unwrap(), Some(update));
        assert_eq!(*decoded.provider_private(), *b"b\nc");
    }

    #[test]
    fn the_file_differs_only_by_one_field_with_the_other_values() {
        let parse = |state: &State| serde_json::from_slice::<Json>(&write(state, "1.15.5").unwrap()).unwrap();
        let mut file = parse(&after_failure().0);
        let instance = file["resources"][0]["instances"][0].as_object_mut().unwrap();
        let record = instance.remove("ashlar_unconfirmed_update").unwrap();

        assert_eq!(file, parse(&state("2", "old\nsecret", "Ygpj")));
        assert_eq!(record["before"]["attributes"], json!({"id": "1"}));
        assert_eq!(
            record["attempted"]["attributes"],
            json!({"id": "1", "password": "new secret"})
        );
    }

    #[test]
    fn the_secrets_of_every_version_are_listed() {
        let mut texts = sensitive_texts(&object(&after_failure().0));
        texts.sort();
        texts.dedup();
        assert_eq!(texts, ["new secret", "old\nsecret"]);
    }

    #[test]
    fn untaint_records_the_update_as_done() {
        let (mut marked, _) = after_failure();
        edit::untaint(&mut marked, &address()).unwrap();
        assert_eq!(marked, state("2", "new secret", "Ygpj"));
    }

    #[test]
    fn a_damaged_record_is_an_error() {
        for record in [
            json!(1),
            json!({"before": {}}),
            json!({"before": {"attributes": 1}, "attempted": {}}),
        ] {
            let state = read(&file(&json!({"ashlar_unconfirmed_update": record}))).unwrap();
            let error = UnconfirmedUpdate::of(&object(&state)).unwrap_err();
            assert!(error.to_string().contains("remove that field"), "{error}");
        }
    }
}
