//! Blocks and nested attributes to their difference, by their schema.
//!
//! Null and absent are the same here. Source of the behaviour: Terraform `jsonformat/differ/block.go`, `attribute.go`.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_value::{
    Value,
    schema::{Attribute, AttributeType, Block, Nesting},
};

use super::{
    diff::{Body, Diff, Items, Keys, Nested},
    ink::Sign,
    place::Place,
    side::{Side, filled, items, merge, names, part, present, whole},
};

type Attributes = BTreeMap<Arc<str>, Attribute>;

impl Place<'_> {
    /// A block and all inside.
    pub(super) fn block(&self, schema: &Block, before: Side<'_>, after: Side<'_>) -> Diff {
        let (before, after) = (present(before), present(after));
        if let Some(mut hidden) = self.hidden(before, after) {
            hidden.body = Body::HiddenBlock;
            return hidden;
        }
        if let Some(unknown) = self.unknown(before, after, |before| self.block(schema, before, None)) {
            return unknown;
        }
        let blocks: Vec<Nested> = schema
            .blocks
            .iter()
            .flat_map(|(kind, nested)| {
                self.attr(kind).blocks(
                    kind,
                    nested.nesting,
                    &nested.block,
                    part(before, kind),
                    part(after, kind),
                )
            })
            .collect();
        let (sign, attributes) = self.fields(&schema.attributes, before, after, &blocks);
        self.made(sign, Body::Block { attributes, blocks })
    }

    /// Returns the sign of an object and a row for each attribute that is set or write-only.
    fn fields(
        &self,
        schema: &Attributes,
        before: Side<'_>,
        after: Side<'_>,
        blocks: &[Nested],
    ) -> (Sign, Vec<(Arc<str>, Diff)>) {
        let row = |(name, attribute): (&Arc<str>, &Attribute)| {
            let diff = match (part(before, name), part(after, name)) {
                _ if attribute.write_only => self.attr(name).made(
                    Sign::Same,
                    Body::WriteOnly {
                        sensitive: attribute.sensitive,
                    },
                ),
                (None, None) => return None,
                (old, new) => self.attr(name).attribute(attribute, old, new),
            };
            Some((name.clone(), diff))
        };
        let mut rows: Vec<_> = schema.iter().filter_map(row).collect();
        let sign = rows
            .iter()
            .map(|(_, diff)| diff.sign)
            .chain(blocks.iter().map(|block| block.diff.sign))
            .fold(whole(before, after), Sign::with);
        // Write-only attributes have no value to compare. They are added and removed with their object.
        for (_, diff) in &mut rows {
            if matches!(diff.body, Body::WriteOnly { .. }) && sign != Sign::Change {
                diff.sign = sign;
            }
        }
        (sign, rows)
    }

    /// Pairs the elements of two collections and compares each pair. Map elements are returned with their keys.
    fn elements(
        &self,
        nesting: Nesting,
        before: Side<'_>,
        after: Side<'_>,
        compare: impl Fn(Self, Side<'_>, Side<'_>) -> Diff,
    ) -> Vec<(Option<Arc<str>>, Diff)> {
        match nesting {
            Nesting::Map => names(before, after)
                .into_iter()
                .map(|key| {
                    (
                        Some(key.clone()),
                        compare(self.key(&key), part(before, &key), part(after, &key)),
                    )
                })
                .collect(),
            Nesting::Set => merge(before, after)
                .into_iter()
                .filter_map(|(old, new)| Some((None, compare(self.member(old.or(new)?), old, new))))
                .collect(),
            Nesting::List | Nesting::Single | Nesting::Group => {
                let (old, new) = (items(before), items(after));
                (0..old.len().max(new.len()))
                    .map(|at| (None, compare(self.at(at), old.get(at), new.get(at))))
                    .collect()
            }
        }
    }

    /// All blocks of one type.
    fn blocks(
        &self,
        kind: &Arc<str>,
        nesting: Nesting,
        schema: &Block,
        before: Side<'_>,
        after: Side<'_>,
    ) -> Vec<Nested> {
        let nested = |label: Option<Arc<str>>, diff: Diff| Nested {
            kind: kind.clone(),
            label,
            all_force: !nesting.is_one() && self.forcing.iter().any(|path| path.is_empty()),
            diff,
        };
        if nesting.is_one() {
            let diff = self.block(schema, before, after);
            let nothing = before.is_none() && after.is_none();
            return if nothing {
                Vec::new()
            } else {
                vec![nested(None, diff)]
            };
        }
        if let Some(hidden) = self.hidden(filled(before), filled(after)) {
            // Not even how many there are is to be seen.
            return vec![nested(
                None,
                Diff {
                    body: Body::HiddenBlock,
                    ..hidden
                },
            )];
        }
        let mut found = Vec::new();
        if after.is_some_and(|after| !after.is_known()) {
            let sign = if before.is_some() { Sign::Change } else { Sign::Add };
            found.push(nested(None, self.made(sign, Body::Unknown(None))));
        }
        let elements = self.elements(nesting, before, after, |place, old, new| {
            place.block(schema, old, new)
        });
        found.extend(elements.into_iter().map(|(label, diff)| nested(label, diff)));
        found
    }

    fn attribute(&self, schema: &Attribute, before: Side<'_>, after: Side<'_>) -> Diff {
        match &schema.ty {
            AttributeType::Plain(ty) => {
                let empty = |value: &&Value| value.as_str().is_some_and(|text| text.is_empty());
                let given = |side: Side<'_>| self.empty_is_null && side.as_ref().is_some_and(empty);
                let before = if given(before) { None } else { before };
                let after = if given(after) { None } else { after };
                let place = Place {
                    nulls_shown: ty.has_dynamic(),
                    ..self.clone()
                };
                place.plain(before, after)
            }
            AttributeType::Nested { nesting, attributes } => self.nested(*nesting, attributes, before, after),
        }
    }

    fn nested(&self, nesting: Nesting, schema: &Attributes, before: Side<'_>, after: Side<'_>) -> Diff {
        if let Some(hidden) = self.hidden(before, after) {
            return hidden;
        }
        let unknown = |before: Side<'_>| {
            // What is in it becomes unknown too, rather than goes.
            let parts = schema
                .iter()
                .map(|(name, attribute)| (name, Value::unknown(attribute.ty())));
            let after = Value::object(parts.map(|(name, value)| (&**name, value)));
            self.nested(nesting, schema, before, nesting.is_one().then_some(&after))
        };
        if let Some(unknown) = self.unknown(before, after, unknown) {
            return unknown;
        }
        if nesting.is_one() {
            let (sign, entries) = self.fields(schema, before, after, &[]);
            return self.mapping(sign, entries, Keys::NestedAttributes);
        }
        let (keys, diffs): (Vec<_>, Vec<_>) = self
            .elements(nesting, before, after, |place, old, new| {
                place.nested(Nesting::Single, schema, present(old), present(new))
            })
            .into_iter()
            .unzip();
        let sign = whole(before, after);
        match nesting {
            Nesting::Map => self.mapping(
                sign,
                keys.into_iter().flatten().zip(diffs).collect(),
                Keys::NestedElements,
            ),
            Nesting::Set => self.sequence(sign, diffs, Items::NestedUnordered),
            _ => self.sequence(sign, diffs, Items::Nested),
        }
    }
}
