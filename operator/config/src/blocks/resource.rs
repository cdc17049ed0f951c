//! `resource`, `data` and `ephemeral` blocks. Meta-arguments are decoded here, and the rest later with the provider's
//! schema.
//!
//! Behavior reference: Terraform `configs/resource.go`, `depends_on.go`.

use std::collections::btree_map::Entry;

use ashlar_addr::{LocalProvider, Mode, Resource};
use ashlar_diag::Diag;
use ashlar_eval::Shape;
use ashlar_syntax::Block;
use ashlar_value::Dialect;

use super::ModuleBuilder;
use super::common::{
    check_name, conflicting_repetition, declared_twice, depends_on, duplicate_lifecycle,
    merge_special_blocks, provider_reference, unresolved_provider,
};
use super::provisioner::{check_destroy_references, set_connection};
use crate::model::{Lifecycle, Provisioner, ResourceConfig};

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

/// The keyword, shape and error summaries for a resource mode.
struct ModeSyntax {
    keyword: &'static str,
    shape: Shape,
    invalid_type: &'static str,
    invalid_name: &'static str,
}

impl ModeSyntax {
    fn of(mode: Mode, dialect: Dialect) -> Self {
        match mode {
            Mode::Managed => ModeSyntax {
                keyword: "resource",
                shape: RESOURCE,
                invalid_type: "Invalid resource type name",
                invalid_name: "Invalid resource name",
            },
            Mode::Data => ModeSyntax {
                keyword: "data",
                shape: DATA,
                invalid_type: "Invalid data source name",
                invalid_name: "Invalid data resource name",
            },
            Mode::Ephemeral => ModeSyntax {
                keyword: "ephemeral",
                shape: match dialect {
                    Dialect::Terraform => DATA,
                    Dialect::OpenTofu => RESOURCE,
                },
                invalid_type: "Invalid ephemeral resource type",
                invalid_name: "Invalid ephemeral resource name",
            },
            // `list` blocks are decoded in `query`.
            Mode::List => ModeSyntax {
                keyword: "list",
                shape: DATA,
                invalid_type: "Invalid list resource type",
                invalid_name: "Invalid list block name",
            },
        }
    }
}

impl ModuleBuilder {
    pub(crate) fn resource_block(&mut self, block: Block, mode: Mode) {
        if let Some((resource, config)) = self.read_resource(block, mode, false) {
            if self.overriding {
                self.override_resource(resource, config);
            } else {
                self.declare_resource(resource, config);
            }
        }
    }

    /// Adds a resource to the module. Reports an error and returns `false` if it is a duplicate.
    pub(crate) fn declare_resource(&mut self, resource: Resource, config: ResourceConfig) -> bool {
        let resource = match self.module.resources.entry(resource) {
            Entry::Vacant(entry) => {
                entry.insert(config);
                return true;
            }
            Entry::Occupied(entry) => entry.key().clone(),
        };
        let keyword = match (resource.mode, self.module.dialect) {
            (Mode::Ephemeral, Dialect::OpenTofu) => "ephemeral resource",
            (mode, dialect) => ModeSyntax::of(mode, dialect).keyword,
        };
        let detail = declared_twice(&resource);
        let summary = format!("Duplicate {keyword} \"{}\" configuration", resource.kind);
        self.error(summary, detail, config.header);
        false
    }

    /// Decodes a resource block. `in_check` marks a data source in a `check` block, which accepts fewer meta-arguments.
    pub(crate) fn read_resource(
        &mut self,
        block: Block,
        mode: Mode,
        in_check: bool,
    ) -> Option<(Resource, ResourceConfig)> {
        let header = block.header();
        let [kind, name] = &*block.labels else { return None };
        let syntax = ModeSyntax::of(mode, self.module.dialect);
        let diag_count = self.diags.len();
        let (overriding, dialect) = (self.overriding, self.module.dialect);
        let diags = &mut self.diags;
        let mut content = syntax.shape.split(block.body, Some(block.open), diags);
        check_name(kind, syntax.invalid_type, diags);
        check_name(name, syntax.invalid_name, diags);
        let resource = Resource::new(mode, kind.name.clone(), name.name.clone());
        let mut is_allowed = |name: &str, span| {
            if in_check {
                let summary = format!("Invalid \"{name}\" attribute");
                let detail = format!("A data block inside a check block cannot use {name}.");
                diags.push(Diag::error(summary, detail).at(span));
            }
            !in_check
        };
        let count = content
            .take("count")
            .filter(|count| is_allowed("count", count.name.span));
        let for_each = content
            .take("for_each")
            .filter(|for_each| is_allowed("for_each", for_each.name.span));
        let explicit = content
            .take("provider")
            .and_then(|attribute| provider_reference(&attribute.expr, dialect, diags));
        let local_provider = explicit.as_ref().map_or_else(
            || LocalProvider {
                name: resource.implied_provider().into(),
                alias: None,
            },
            |explicit| explicit.local.clone(),
        );
        let (depends_on, depends_on_faults) = content
            .take("depends_on")
            .map(|list| depends_on(&list, diags))
            .unwrap_or_default();
        let mut lifecycle = None;
        let mut connection = None;
        let mut provisioners = Vec::new();
        let mut others = Vec::new();
        for inner in content.blocks {
            match &*inner.kind.name {
                "lifecycle" if in_check => {
                    let detail = "A data block inside a check block cannot have a lifecycle block.";
                    diags.push(Diag::error("Invalid lifecycle block", detail).at(inner.header()));
                    // Terraform also reports the errors inside the block.
                    Lifecycle::read(inner, &resource, overriding, dialect, diags);
                }
                "lifecycle" if lifecycle.is_some() => diags.push(duplicate_lifecycle(&inner)),
                "lifecycle" => {
                    lifecycle = Some(Lifecycle::read(inner, &resource, overriding, dialect, diags));
                }
                kind @ ("connection" | "provisioner") if mode == Mode::Ephemeral => {
                    let detail = format!("Only managed resources can have {kind} blocks.");
                    let summary = "Invalid configuration block for ephemeral resource";
                    diags.push(Diag::error(summary, detail).at(inner.header()));
                }
                "connection" => set_connection(&mut connection, inner, "resource", diags),
                "provisioner" => provisioners.extend(Provisioner::read(inner, diags)),
                _ => others.push(inner),
            }
        }
        if let Some(connection) = &connection
            && provisioners.iter().any(|provisioner| provisioner.on_destroy)
        {
            diags.extend(check_destroy_references(connection));
        }
        let lifecycle = lifecycle.unwrap_or_default();
        let repetition = [count.as_ref(), for_each.as_ref(), lifecycle.enabled.as_ref()];
        diags.extend(conflicting_repetition(repetition, dialect));
        let config = ResourceConfig {
            count: count.map(|attribute| attribute.expr),
            for_each: for_each.map(|attribute| attribute.expr),
            provider_config: unresolved_provider(&local_provider),
            passed_key: None,
            is_provider_named: explicit.is_some(),
            provider_span: explicit.as_ref().map(|explicit| explicit.span),
            provider_key: explicit.and_then(|explicit| explicit.key),
            local_provider,
            depends_on,
            depends_on_faults,
            lifecycle,
            connection,
            provisioners,
            check: None,
            list: None,
            body: merge_special_blocks(content.rest, others, syntax.keyword, diags),
            kind: kind.span,
            header,
        };
        let is_valid = !self.diags.iter().skip(diag_count).any(Diag::is_error);
        (!in_check || is_valid).then_some((resource, config))
    }
}
