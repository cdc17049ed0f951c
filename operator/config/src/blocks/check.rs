//! `check` blocks.
//!
//! Behavior reference: Terraform `configs/checks.go`.

use std::collections::btree_map::Entry;

use ashlar_addr::{Mode, Resource};
use ashlar_eval::{CheckRule, Shape};

use super::{lifecycle, reader::Reader, resource};
use crate::model::{Check, ResourceConfig};

pub(crate) const SHAPE: Shape = Shape {
    required: &[],
    optional: &[],
    blocks: &[("assert", &[]), ("data", &["type", "name"])],
};

pub(super) fn decode(block: &mut Reader<'_>) {
    let [name] = block.names(["check block name"]);

    let asserts: Vec<_> = block
        .blocks("assert")
        .iter()
        .filter_map(|assert| block.builder.accept(CheckRule::read(assert))?)
        .collect();
    if asserts.is_empty() {
        block.error(
            "Zero assert blocks",
            "Add at least one assert block to this check.",
        );
    }

    // The first valid `data` block is the check's data source. Each block after it is an error.
    let mut data = None;
    let mut is_duplicate_data = false;
    let mut data_blocks = block.blocks("data").into_iter();
    for candidate in data_blocks.by_ref() {
        let candidate = &mut block.enter(candidate, &resource::DATA);
        if let Some((resource, mut config)) = scoped_data(candidate) {
            config.check = Some(name.clone());
            resource::register(candidate, resource.clone(), config);
            data = Some(resource);
            // The block had no errors before it was registered, so an error now means that its name is taken.
            is_duplicate_data = candidate.has_errors();
            break;
        }
    }
    for extra in data_blocks {
        let detail = "A check block can contain only one data block.";
        block
            .builder
            .error("Multiple data resource blocks", detail, extra.header());
    }
    if is_duplicate_data {
        return;
    }

    let header = block.header;
    let checks = &mut block.builder.module.checks;
    if let Entry::Vacant(entry) = checks.entry(name.clone()) {
        entry.insert(Check {
            asserts,
            data,
            header,
        });
    } else {
        block.duplicate(
            format!("check \"{name}\" configuration"),
            format!("Check {name:?}"),
        );
    }
}

/// Reads the data source of a check. Returns `None` if it has errors.
fn scoped_data(block: &mut Reader<'_>) -> Option<(Resource, ResourceConfig)> {
    let resource = resource::address(block, Mode::Data);

    for name in ["count", "for_each"] {
        if let Some(argument) = block.content.take(name) {
            let detail = format!("A data block inside a check block cannot use {name}.");
            block.builder.error(
                format!("Invalid \"{name}\" attribute"),
                detail,
                argument.name.span,
            );
        }
    }

    for inner in block.blocks("lifecycle") {
        let mut inner = block.enter(inner, lifecycle::shape(block));
        let detail = "A data block inside a check block cannot have a lifecycle block.";
        inner.error("Invalid lifecycle block", detail);
        lifecycle::decode(inner, &resource);
    }

    let config = resource::config(block, &resource);
    (!block.has_errors()).then_some((resource, config))
}
