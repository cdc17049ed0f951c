//! `resource`, `data` and `ephemeral` blocks. Meta-arguments are decoded here, and the rest later with the provider's
//! schema.
//!
//! Behavior reference: Terraform `configs/resource.go`, `depends_on.go`.

use std::collections::btree_map::Entry;

use ashlar_addr::{Mode, Resource};
use ashlar_eval::Shape;
use ashlar_syntax::Block;

use super::{common::unresolved_provider, lifecycle, provisioner, reader::Reader, references};
use crate::model::ResourceConfig;

const META_ARGUMENTS: &[&str] = &["count", "depends_on", "for_each", "provider"];

pub(crate) const RESOURCE: Shape = Shape {
    required: &[],
    optional: META_ARGUMENTS,
    blocks: &[
        ("_", &[]),
        ("connection", &[]),
        ("lifecycle", &[]),
        ("locals", &[]),
        ("provisioner", &["type"]),
    ],
};

pub(crate) const DATA: Shape = Shape {
    required: &[],
    optional: META_ARGUMENTS,
    blocks: &[("_", &[]), ("lifecycle", &[]), ("locals", &[])],
};

pub(super) fn decode(block: &mut Reader<'_>, mode: Mode) {
    let resource = address(block, mode);
    if mode == Mode::Ephemeral {
        for kind in ["connection", "provisioner"] {
            let summary = "Invalid configuration block for ephemeral resource";
            let detail = format!("Only managed resources can have {kind} blocks.");
            block.forbid(kind, Block::header, summary, &detail);
        }
    }

    let config = config(block, &resource);
    if block.builder.overriding {
        block.builder.override_resource(resource, config);
    } else {
        register(block, resource, config);
    }
}

pub(super) fn address(block: &mut Reader<'_>, mode: Mode) -> Resource {
    let [kind, name] = block.names(match mode {
        Mode::Data => ["data source name", "data resource name"],
        Mode::Ephemeral => ["ephemeral resource type", "ephemeral resource name"],
        Mode::List | Mode::Managed => ["resource type name", "resource name"],
    });
    Resource { mode, kind, name }
}

/// Reads a resource of any mode. The caller must first remove the items that its mode does not allow.
pub(super) fn config(block: &mut Reader<'_>, resource: &Resource) -> ResourceConfig {
    let lifecycle = block
        .lifecycle(lifecycle::shape(block))
        .map(|inner| lifecycle::decode(inner, resource))
        .unwrap_or_default();
    let [count, for_each] = block.repetition(lifecycle.enabled.as_ref());
    let (local_provider, named) = references::provider(block, resource);
    let (depends_on, depends_on_faults) = references::depends_on(block);

    let connection = block.connection("resource");
    let provisioners = provisioner::decode_all(block);
    if let Some(connection) = &connection
        && provisioners.iter().any(|provisioner| provisioner.on_destroy)
    {
        block
            .diags()
            .extend(provisioner::check_destroy_references(connection));
    }

    ResourceConfig {
        count,
        for_each,
        provider_config: unresolved_provider(&local_provider),
        local_provider,
        is_provider_named: named.is_some(),
        provider_span: named.as_ref().map(|named| named.span),
        provider_key: named.and_then(|named| named.key),
        passed_key: None,
        depends_on: depends_on.unwrap_or_default(),
        depends_on_faults,
        lifecycle,
        connection,
        provisioners,
        check: None,
        list: None,
        body: block.body(),
        kind: block.label(0).span,
        header: block.header,
    }
}

/// Adds a resource to the module, or reports that it is already declared.
pub(super) fn register(block: &mut Reader<'_>, resource: Resource, config: ResourceConfig) {
    let resource = match block.builder.module.resources.entry(resource) {
        Entry::Vacant(entry) => {
            entry.insert(config);
            return;
        }
        Entry::Occupied(entry) => entry.key().clone(),
    };

    let keyword = match resource.mode {
        Mode::Data => "data",
        Mode::Ephemeral => block.builder.by_dialect("ephemeral", "ephemeral resource"),
        Mode::List => "list",
        Mode::Managed => "resource",
    };
    block.duplicate(format!("{keyword} \"{}\" configuration", resource.kind), resource);
}
