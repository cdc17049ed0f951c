//! `provider` blocks.
//!
//! Behavior reference: Terraform `configs/provider.go`.

use ashlar_addr::LocalProvider;
use ashlar_diag::Diag;
use ashlar_eval::Shape;
use ashlar_syntax::{Block, is_identifier};
use ashlar_value::Dialect;

use super::ModuleBuilder;
use super::common::{NAME_RULES, constant_string, merge_special_blocks};
use crate::{model::ProviderBlock, parse::provider_name};

pub(crate) const SHAPE: Shape = Shape {
    required: &[],
    optional: &["alias", "count", "depends_on", "for_each", "source", "version"],
    blocks: &[("_", &[]), ("lifecycle", &[]), ("locals", &[])],
};

impl ModuleBuilder {
    pub(crate) fn provider_block(&mut self, block: Block) {
        let header = block.header();
        let mut content = SHAPE.split(block.body, Some(block.open), &mut self.diags);
        let Some(label) = block.labels.first() else { return };
        if let Some(diag) = provider_name::check_local_name(&label.name, header) {
            return self.diags.push(diag);
        }
        let alias = content.take("alias").and_then(|attribute| {
            let alias = constant_string(&attribute.expr, &mut self.diags);
            if !alias.as_deref().is_some_and(is_identifier) {
                self.diags
                    .push(Diag::error("Invalid provider configuration alias", NAME_RULES));
            }
            alias
        });
        let version = content.take("version").and_then(|attribute| {
            let span = attribute.expr.span;
            let detail = "Move the constraint to the provider's entry in required_providers.";
            let summary = "Version constraints inside provider configuration blocks are deprecated";
            self.diags.push(Diag::warning(summary, detail).at(span));
            self.version_constraint(&attribute).map(|(text, _)| (text, span))
        });
        let mut for_each = None;
        if self.module.dialect == Dialect::OpenTofu {
            for_each = content.take_expr("for_each");
            if let (Some(expr), None) = (&for_each, &alias) {
                let detail = "A provider block that uses for_each must also set alias.";
                self.error("Alias required when using \"for_each\"", detail, expr.span);
            }
        }
        for attribute in &content.attributes {
            let name = &attribute.name;
            let detail = format!(
                "The argument name {:?} is reserved and cannot be used in a provider block.",
                &*name.name
            );
            self.error("Reserved argument name in provider block", detail, name.span);
        }
        let body = merge_special_blocks(content.rest, content.blocks, "provider", &mut self.diags);
        let local = LocalProvider {
            name: label.name.clone(),
            alias,
        };
        let block = ProviderBlock {
            body,
            version,
            for_each,
            instances: None,
            header,
        };
        if self.overriding {
            return self.override_provider(local, block);
        }
        if self.module.providers.contains_key(&local) {
            let detail = match &local.alias {
                None => format!(
                    "The provider {:?} is configured twice. Give one of the blocks an alias.",
                    &*local.name
                ),
                Some(alias) => format!(
                    "The provider {:?} has two configurations with the alias {alias:?}.",
                    &*local.name
                ),
            };
            return self.error("Duplicate provider configuration", detail, header);
        }
        self.module.providers.insert(local, block);
    }
}
