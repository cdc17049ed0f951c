//! Merges the body of an override file into the original body.
//!
//! Behavior reference: Terraform `internal/configs/module_merge_body.go`.

use std::sync::Arc;

use crate::{Body, JsonBody};

impl Body {
    /// Applies an override. Its arguments replace those of the same name, and its blocks replace all blocks of the same
    /// type. If either body is JSON, merging is deferred until it is decoded.
    pub fn overlay(&mut self, overrides: Body) {
        if self.unread.is_none() && overrides.unread.is_none() {
            self.replace_items(overrides);
            return;
        }

        let base = std::mem::take(self);
        self.span = base.span;
        self.end = base.end;
        self.missing = base.missing;
        self.unread = Some(Box::new(JsonBody::layered(vec![base, overrides])));
    }

    /// Merges an override into this body, when both are in native syntax or already decoded.
    pub(crate) fn replace_items(&mut self, overrides: Body) {
        let added = self.overridden.get_or_insert_with(Vec::new);
        for attribute in overrides.attributes {
            let existing = self
                .attributes
                .iter_mut()
                .find(|original| original.name.name == attribute.name.name);
            match existing {
                Some(original) => *original = attribute,
                None => {
                    added.push(attribute.name.name.clone());
                    self.attributes.push(attribute);
                }
            }
        }

        let replaced: Vec<Arc<str>> = overrides.blocks.iter().map(effective_type).collect();
        self.blocks
            .retain(|original| !replaced.contains(&effective_type(original)));
        self.blocks.extend(overrides.blocks);
        self.faults.extend(overrides.faults);
    }
}

/// The block's type or, for a `dynamic` block, the type that it generates.
fn effective_type(block: &crate::Block) -> Arc<str> {
    match block.labels.first() {
        Some(label) if &*block.kind.name == "dynamic" => label.name.clone(),
        _ => block.kind.name.clone(),
    }
}
