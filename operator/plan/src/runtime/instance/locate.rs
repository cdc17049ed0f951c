//! Finds the remote object after an update that did not succeed, and which of its changes the provider can confirm.
//!
//! The stored object is no reliable guide after such an update. For example, a provider can return the new name as the
//! ID although its transaction was rolled back. It can also return the old name after it has renamed the object. So each
//! *version* of the object is tried: the one before the update, the one that the provider returned, and the one that the
//! update was to produce. If a computed attribute such as the ID contains the old name, it is also tried with the new
//! name in that place.
//!
//! A provider that cannot read an attribute, such as a password, returns the value that the request had. A *probe*
//! detects this: it reads the object again with another value in that attribute.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::ResourceInstance;
use ashlar_diag::Diags;
use ashlar_port::Provider;
use ashlar_state::{Object, UnconfirmedUpdate};
use ashlar_syntax::Body;
use ashlar_value::{
    Value,
    schema::{Block, Schema},
};

use super::{DecodedObject, refresh::refresh, stored::read_stored};
use crate::{model::unmarked, runtime::Engine};

/// The values of some top-level attributes, by name.
pub(super) type Attributes = BTreeMap<Arc<str>, Value>;

/// Reads the object of one instance.
pub(super) struct Reader<'w, 'a> {
    pub(super) engine: &'w Engine<'a>,
    pub(super) provider: &'w dyn Provider,
    pub(super) address: &'w ResourceInstance,
    pub(super) schema: &'w Schema,
    pub(super) body: Option<&'w Body>,
}

/// The decoded versions of an object with an unconfirmed update.
pub(super) struct Versions {
    before: DecodedObject,
    returned: DecodedObject,
    attempted: DecodedObject,
    /// The top-level attributes that the update was to change.
    pub(super) changed: Vec<Arc<str>>,
}

/// An object that was found.
pub(super) struct Located {
    /// The version with which it was read.
    pub(super) version: DecodedObject,
    /// The result of that read.
    pub(super) current: DecodedObject,
}

/// The changed attributes that the provider cannot confirm. Each may have either of two values.
#[derive(Default)]
pub(super) struct Doubts {
    pub(super) old: Attributes,
    pub(super) new: Attributes,
}

/// Whether the provider finds the remote object that `stored` describes.
pub async fn object_exists(
    engine: &Engine<'_>,
    provider: &dyn Provider,
    address: &ResourceInstance,
    schema: &Schema,
    stored: &Object,
) -> Result<bool, Diags> {
    let reader = Reader {
        engine,
        provider,
        address,
        schema,
        body: None,
    };
    Ok(reader.locate(&reader.versions(stored).await?).await?.is_some())
}

/// The attributes that the update from `before` to `attempted` renames, and whose new value may already select another
/// object. Call this before the update: afterwards, that object looks like the result of a successful rename.
pub async fn taken_names(
    engine: &Engine<'_>,
    provider: &dyn Provider,
    address: &ResourceInstance,
    schema: &Schema,
    [before, attempted]: [&DecodedObject; 2],
) -> Vec<Arc<str>> {
    let reader = Reader {
        engine,
        provider,
        address,
        schema,
        body: None,
    };
    let versions = Versions::new(before.clone(), before.clone(), attempted.clone());
    let mut candidates = versions.renamed(&schema.block);
    if candidates.is_empty() {
        let name = versions.changed.iter().find(|name| &***name == "name");
        candidates.extend(name.map(|name| (name.clone(), attempted.clone())));
    }

    let mut taken = Vec::new();
    for (name, version) in candidates {
        let is_free = match reader.read(&version).await {
            Ok(found) => found.is_none_or(|found| !has_same(&found.current.value, &attempted.value, &name)),
            Err(_) => false,
        };
        if !is_free {
            taken.push(name);
        }
    }
    taken
}

impl Versions {
    fn new(before: DecodedObject, returned: DecodedObject, attempted: DecodedObject) -> Self {
        let mut changed = attribute_names(&before.value);
        changed.retain(|name| !has_same(&before.value, &attempted.value, name));
        Self {
            before,
            returned,
            attempted,
            changed,
        }
    }

    /// The versions that a rename may have produced without returning its new ID, each with the renamed attribute.
    fn renamed(&self, block: &Block) -> Vec<(Arc<str>, DecodedObject)> {
        let text = |object: &DecodedObject, name: &str| Some(object.value.attr(name)?.as_str()?.to_string());
        let computed = block.attributes.iter();
        let computed =
            computed.filter(|(name, attribute)| attribute.computed && !self.changed.contains(name));
        let ids: Vec<_> = computed
            .filter_map(|(name, _)| Some((name, text(&self.before, name)?)))
            .collect();

        let mut versions = Vec::new();
        for name in &self.changed {
            let (Some(old), Some(new)) = (text(&self.before, name), text(&self.attempted, name)) else {
                continue;
            };
            for (id_name, id) in &ids {
                for id in replacements(id, &old, &new) {
                    let mut attributes = select(&self.attempted.value, [name]);
                    attributes.insert(Arc::clone(id_name), Value::string(id));
                    versions.push((name.clone(), with_attributes(&self.before, attributes)));
                }
            }
        }
        versions
    }
}

/// `id` with `new` in place of one occurrence of `old`, for each occurrence that is not part of a longer word.
fn replacements(id: &str, old: &str, new: &str) -> Vec<String> {
    let continues_word = |letter: char| letter.is_alphanumeric() || matches!(letter, '-' | '_');
    let occurrences = id.match_indices(old).filter(|_| !old.is_empty());
    occurrences
        .map(|(start, _)| (&id[..start], &id[start + old.len()..]))
        .filter(|(head, tail)| !head.ends_with(continues_word) && !tail.starts_with(continues_word))
        .map(|(head, tail)| format!("{head}{new}{tail}"))
        .collect()
}

impl Reader<'_, '_> {
    /// Decodes the versions of `stored`. They are all equal if it has no unconfirmed update.
    pub(super) async fn versions(&self, stored: &Object) -> Result<Versions, Diags> {
        let update = UnconfirmedUpdate::of(stored)
            .map_err(|errors| errors.map(|error| error.or_address(self.address)))?;
        let returned = self.decode(stored).await?;
        let (before, attempted) = match update {
            Some(update) => (
                self.decode(&update.before).await?,
                self.decode(&update.attempted).await?,
            ),
            None => (returned.clone(), returned.clone()),
        };
        Ok(Versions::new(before, returned, attempted))
    }

    /// Reads the object with one version after another, until it is found.
    ///
    /// The version before the update comes first, because another object can have taken the new name since.
    pub(super) async fn locate(&self, versions: &Versions) -> Result<Option<Located>, Diags> {
        let Versions {
            before,
            returned,
            attempted,
            changed,
        } = versions;
        let has_returned_other = !is_same_version(before, returned);

        let mut original = self.read(before).await;
        // Some providers report a missing object as an error. That is the explanation only if the error lasts although
        // the server answers another read.
        if original.is_err() && has_returned_other {
            self.read(returned).await?;
            original = self.read(before).await;
        }
        let is_settled = match &original {
            // If the whole update took effect, the response may have had values that no read returns.
            Ok(Some(found)) => {
                let has_new_value = |name: &Arc<str>| has_same(&found.current.value, &attempted.value, name);
                changed.is_empty() || !changed.iter().all(has_new_value)
            }
            Ok(None) | Err(_) => false,
        };
        if !is_settled
            && has_returned_other
            && let Some(found) = self.read(returned).await?
        {
            return Ok(Some(found));
        }

        let is_tried = is_same_version(attempted, before) || is_same_version(attempted, returned);
        let found = match original? {
            None if !is_tried => self.read(attempted).await?,
            found => found,
        };
        if found.is_some() {
            return Ok(found);
        }

        // These IDs are guesses, so an error says nothing about the object.
        for (_, version) in versions.renamed(&self.schema.block) {
            if let Ok(Some(found)) = self.read(&version).await {
                return Ok(Some(found));
            }
        }
        Ok(None)
    }

    /// Probes each attribute that the update was to change.
    pub(super) async fn doubts(&self, versions: &Versions, found: &Located) -> Doubts {
        let mut doubts = Doubts::default();
        for name in &versions.changed {
            let was_read_as_old = has_same(&found.version.value, &versions.before.value, name);
            let other = if was_read_as_old {
                &versions.attempted
            } else {
                &versions.before
            };
            let probe = with_attributes(&found.current, select(&other.value, [name]));

            // If the probe finds no object or another one, the attribute selects the object, which confirms its value.
            // A failed probe confirms nothing.
            let alternative = match self.read(&probe).await {
                Ok(Some(Located { current, .. })) if self.is_same_object(&current, &found.current, name) => {
                    current
                }
                Ok(_) => continue,
                Err(_) => probe,
            };
            if has_same(&alternative.value, &found.current.value, name) {
                continue;
            }

            let (old, new) = if was_read_as_old {
                (&found.current, &alternative)
            } else {
                (&alternative, &found.current)
            };
            doubts.old.extend(select(&old.value, [name]));
            doubts.new.extend(select(&new.value, [name]));
        }
        doubts
    }

    /// Whether two reads have found one object. Computed attributes other than the ID are ignored, because they can
    /// differ at every read.
    fn is_same_object(&self, one: &DecodedObject, other: &DecodedObject, probed: &str) -> bool {
        let mut attributes = self.schema.block.attributes.iter();
        one.identity == other.identity
            && attributes.all(|(name, attribute)| {
                let may_differ = &**name == probed || (attribute.computed && &**name != "id");
                may_differ || has_same(&one.value, &other.value, name)
            })
    }

    async fn decode(&self, object: &Object) -> Result<DecodedObject, Diags> {
        let decoded = read_stored(
            self.engine,
            self.provider,
            self.address,
            self.schema,
            object,
            self.body,
        );
        Ok(decoded.await?.0)
    }

    async fn read(&self, version: &DecodedObject) -> Result<Option<Located>, Diags> {
        let read = refresh(
            self.engine,
            self.provider,
            self.address,
            self.schema,
            version,
            self.body,
        );
        let (current, _) = read.await?;
        Ok(current.present().map(|current| Located {
            version: version.clone(),
            current,
        }))
    }
}

fn is_same_version(one: &DecodedObject, other: &DecodedObject) -> bool {
    unmarked(&one.value) == unmarked(&other.value) && one.identity == other.identity
}

fn attribute_names(object: &Value) -> Vec<Arc<str>> {
    let entries = object.as_entries().into_iter().flatten();
    entries.map(|(name, _)| name.clone()).collect()
}

/// Whether an attribute has the same value in two objects, whatever its marks are.
pub(super) fn has_same(one: &Value, other: &Value, name: &str) -> bool {
    let value = |object: &Value| object.attr(name).map(|value| unmarked(&value));
    value(one) == value(other)
}

/// The named attributes of an object.
pub(super) fn select<'n>(object: &Value, names: impl IntoIterator<Item = &'n Arc<str>>) -> Attributes {
    let entry = |name: &Arc<str>| Some((name.clone(), object.attr(name)?));
    names.into_iter().filter_map(entry).collect()
}

/// Returns `object` with `attributes` in place of its own.
pub(super) fn with_attributes(object: &DecodedObject, attributes: Attributes) -> DecodedObject {
    let mut entries = object.value.as_entries().cloned().unwrap_or_default();
    entries.extend(attributes);
    DecodedObject {
        value: Value::object_of(entries).with_marks(object.value.marks()),
        ..object.clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_name_replaces_only_a_whole_part_of_an_id() {
        assert_eq!(replacements("app", "app", "web"), ["web"]);
        assert_eq!(replacements("app.app", "app", "web"), ["web.app", "app.web"]);
        assert_eq!(replacements("app-1/apps/my_app", "app", "web"), [""; 0]);
        assert_eq!(replacements("a//b", "", "web"), [""; 0]);
    }
}
