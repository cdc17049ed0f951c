//! Computes the diff of blocks and nested attributes, guided by their schema.
//!
//! Null and absent values are equivalent here. Behavior reference: Terraform `jsonformat/differ/block.go`,
//! `attribute.go`.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_value::{
    Value,
    schema::{Attribute, AttributeType, Block, Nesting},
};

use super::{
    diff::{Body, Diff, MappingKind, NestedBlockDiff, SequenceKind},
    differ::Differ,
    painter::Sign,
    side::{Side, all_keys, items, non_empty, non_null, non_null_entry, pair_set_members, presence_sign},
};

type Attributes = BTreeMap<Arc<str>, Attribute>;

impl Differ<'_> {
    pub(super) fn diff_block(&self, schema: &Block, before: Side<'_>, after: Side<'_>) -> Diff {
        let (before, after) = (non_null(before), non_null(after));
        if let Some(mut hidden) = self.diff_sensitive(before, after) {
            hidden.body = Body::SensitiveBlock;
            return hidden;
        }
        if let Some(unknown) =
            self.diff_unknown(before, after, |before| self.diff_block(schema, before, None))
        {
            return unknown;
        }
        let blocks: Vec<NestedBlockDiff> = schema
            .blocks
            .iter()
            .flat_map(|(kind, nested)| {
                self.attr(kind).diff_blocks(
                    kind,
                    nested.nesting,
                    &nested.block,
                    non_null_entry(before, kind),
                    non_null_entry(after, kind),
                )
            })
            .collect();
        let (sign, attributes) = self.diff_fields(&schema.attributes, before, after, &blocks);
        self.new_diff(sign, Body::Block { attributes, blocks })
    }

    /// Returns the sign of an object and a row for each attribute that is set or write-only.
    fn diff_fields(
        &self,
        schema: &Attributes,
        before: Side<'_>,
        after: Side<'_>,
        blocks: &[NestedBlockDiff],
    ) -> (Sign, Vec<(Arc<str>, Diff)>) {
        let row = |(name, attribute): (&Arc<str>, &Attribute)| {
            let diff = match (non_null_entry(before, name), non_null_entry(after, name)) {
                _ if attribute.write_only => self.attr(name).new_diff(
                    Sign::Same,
                    Body::WriteOnly {
                        sensitive: attribute.sensitive,
                    },
                ),
                (None, None) => return None,
                (old, new) => self.attr(name).diff_attribute(attribute, old, new),
            };
            Some((name.clone(), diff))
        };
        let mut rows: Vec<_> = schema.iter().filter_map(row).collect();
        let sign = rows
            .iter()
            .map(|(_, diff)| diff.sign)
            .chain(blocks.iter().map(|block| block.diff.sign))
            .fold(presence_sign(before, after), Sign::combine);
        // Write-only attributes have no value to compare. They are added and removed with their object.
        for (_, diff) in &mut rows {
            if matches!(diff.body, Body::WriteOnly { .. }) && sign != Sign::Change {
                diff.sign = sign;
            }
        }
        (sign, rows)
    }

    /// Pairs the elements of two collections and compares each pair. Map elements are returned with their keys.
    fn diff_elements(
        &self,
        nesting: Nesting,
        before: Side<'_>,
        after: Side<'_>,
        compare: impl Fn(Self, Side<'_>, Side<'_>) -> Diff,
    ) -> Vec<(Option<Arc<str>>, Diff)> {
        match nesting {
            Nesting::Map => all_keys(before, after)
                .into_iter()
                .map(|key| {
                    (
                        Some(key.clone()),
                        compare(
                            self.key(&key),
                            non_null_entry(before, &key),
                            non_null_entry(after, &key),
                        ),
                    )
                })
                .collect(),
            Nesting::Set => pair_set_members(before, after)
                .into_iter()
                .filter_map(|(old, new)| Some((None, compare(self.member(old.or(new)?), old, new))))
                .collect(),
            Nesting::List | Nesting::Single | Nesting::Group => {
                let (old, new) = (items(before), items(after));
                (0..old.len().max(new.len()))
                    .map(|index| (None, compare(self.index(index), old.get(index), new.get(index))))
                    .collect()
            }
        }
    }

    /// Compares all nested blocks of one type.
    fn diff_blocks(
        &self,
        kind: &Arc<str>,
        nesting: Nesting,
        schema: &Block,
        before: Side<'_>,
        after: Side<'_>,
    ) -> Vec<NestedBlockDiff> {
        let nested = |label: Option<Arc<str>>, diff: Diff| NestedBlockDiff {
            kind: kind.clone(),
            label,
            collection_forces_replacement: !nesting.is_one()
                && self.replace_paths.iter().any(|path| path.is_empty()),
            diff,
        };
        if nesting.is_one() {
            let diff = self.diff_block(schema, before, after);
            let is_absent = before.is_none() && after.is_none();
            return if is_absent {
                Vec::new()
            } else {
                vec![nested(None, diff)]
            };
        }
        if let Some(hidden) = self.diff_sensitive(non_empty(before), non_empty(after)) {
            // The number of blocks is sensitive too.
            return vec![nested(
                None,
                Diff {
                    body: Body::SensitiveBlock,
                    ..hidden
                },
            )];
        }
        let mut diffs = Vec::new();
        if after.is_some_and(|after| !after.is_known()) {
            let sign = if before.is_some() { Sign::Change } else { Sign::Add };
            diffs.push(nested(None, self.new_diff(sign, Body::Unknown(None))));
        }
        let elements = self.diff_elements(nesting, before, after, |differ, old, new| {
            differ.diff_block(schema, old, new)
        });
        diffs.extend(elements.into_iter().map(|(label, diff)| nested(label, diff)));
        diffs
    }

    fn diff_attribute(&self, schema: &Attribute, before: Side<'_>, after: Side<'_>) -> Diff {
        match &schema.ty {
            AttributeType::Plain(ty) => {
                let empty = |value: &&Value| value.as_str().is_some_and(|text| text.is_empty());
                let counts_as_null = |side: Side<'_>| self.empty_is_null && side.as_ref().is_some_and(empty);
                let before = if counts_as_null(before) { None } else { before };
                let after = if counts_as_null(after) { None } else { after };
                let differ = Differ {
                    nulls_shown: ty.has_dynamic(),
                    ..self.clone()
                };
                differ.diff_value(before, after)
            }
            AttributeType::Nested { nesting, attributes } => {
                self.diff_nested(*nesting, attributes, before, after)
            }
        }
    }

    fn diff_nested(&self, nesting: Nesting, schema: &Attributes, before: Side<'_>, after: Side<'_>) -> Diff {
        if let Some(hidden) = self.diff_sensitive(before, after) {
            return hidden;
        }
        let unknown = |before: Side<'_>| {
            // Show the object's attributes as becoming unknown instead of being removed.
            let parts = schema
                .iter()
                .map(|(name, attribute)| (name, Value::unknown(attribute.ty())));
            let after = Value::object(parts.map(|(name, value)| (&**name, value)));
            self.diff_nested(nesting, schema, before, nesting.is_one().then_some(&after))
        };
        if let Some(unknown) = self.diff_unknown(before, after, unknown) {
            return unknown;
        }
        if nesting.is_one() {
            let (sign, entries) = self.diff_fields(schema, before, after, &[]);
            return self.mapping(sign, entries, MappingKind::NestedAttributes);
        }
        let (keys, diffs): (Vec<_>, Vec<_>) = self
            .diff_elements(nesting, before, after, |differ, old, new| {
                differ.diff_nested(Nesting::Single, schema, non_null(old), non_null(new))
            })
            .into_iter()
            .unzip();
        let sign = presence_sign(before, after);
        match nesting {
            Nesting::Map => self.mapping(
                sign,
                keys.into_iter().flatten().zip(diffs).collect(),
                MappingKind::NestedElements,
            ),
            Nesting::Set => self.sequence(sign, diffs, SequenceKind::NestedSet),
            _ => self.sequence(sign, diffs, SequenceKind::NestedList),
        }
    }
}
