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
    let mut candidates = block.blocks("data").into_iter();
    let registered = candidates.find_map(|data| {
        let data = &mut block.enter(data, &resource::DATA);
        let (resource, mut config) = scoped_data(data)?;
        config.check = Some(name.clone());
        resource::register(data, resource.clone(), config);
        Some((resource, data.has_errors()))
    });
    for extra in candidates {
        let detail = "A check block can contain only one data block.";
        block
            .builder
            .error("Multiple data resource blocks", detail, extra.header());
    }
    let ((data, is_duplicate_data), header) = (registered.unzip(), block.header);
    if is_duplicate_data == Some(true) {
        return;
    }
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
