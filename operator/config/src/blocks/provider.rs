//! `provider` blocks.
//!
//! Behavior reference: Terraform `configs/provider.go`.

use std::{collections::btree_map::Entry, sync::Arc};

use ashlar_addr::LocalProvider;
use ashlar_diag::{Diag, Diags, Span};
use ashlar_eval::Shape;
use ashlar_syntax::{Expr, Ident, is_identifier};
use ashlar_value::Dialect;

use super::common::{NAME_RULES, constant_string};
use super::reader::Reader;
use crate::{model::ProviderBlock, parse::provider_name::check_local_name};

pub(crate) const SHAPE: Shape = Shape {
    required: &[],
    optional: &["alias", "count", "depends_on", "for_each", "source", "version"],
    blocks: &[("_", &[]), ("lifecycle", &[]), ("locals", &[])],
};

pub(super) fn decode(block: &mut Reader<'_>) {
    let name = block.label(0).name.clone();
    if let Some(error) = check_local_name(&name, block.header) {
        return block.diags().push(error);
    }

    let local = LocalProvider {
        name,
        alias: block.read("alias", alias),
    };
    let provider = ProviderBlock {
        body: block.body(),
        version: version(block),
        for_each: match block.dialect {
            Dialect::Terraform => None,
            Dialect::OpenTofu => block.expr("for_each"),
        },
        instances: None,
        header: block.header,
    };

    // Every supported argument has been read by now. `SHAPE` lists the remaining ones only to reserve their names.
    let builder = &mut *block.builder;
    for Ident { name, span } in block.content.attributes.iter().map(|unread| &unread.name) {
        let detail = format!(
            "Remove {name:?} from this provider block. The language sets that name aside for itself."
        );
        builder.error("Reserved argument name in provider block", detail, *span);
    }
    if let (Some(for_each), None) = (&provider.for_each, &local.alias) {
        let detail = "A provider block that uses for_each must also set alias.";
        builder.error("Alias required when using \"for_each\"", detail, for_each.span);
    }

    if builder.overriding {
        builder.override_provider(local, provider);
    } else if let Entry::Vacant(entry) = builder.module.providers.entry(local.clone()) {
        entry.insert(provider);
    } else {
        let name = &local.name;
        let detail = match &local.alias {
            Some(alias) => format!("The provider {name:?} has two configurations with the alias {alias:?}."),
            None => format!("The provider {name:?} is configured twice. Give one of the blocks an alias."),
        };
        block.error("Duplicate provider configuration", detail);
    }
}

fn alias(expr: &Expr, diags: &mut Diags) -> Option<Arc<str>> {
    let alias = constant_string(expr, diags);
    if !alias.as_deref().is_some_and(is_identifier) {
        diags.push(Diag::error("Invalid provider configuration alias", NAME_RULES));
    }
    alias
}

fn version(block: &mut Reader<'_>) -> Option<(Arc<str>, Span)> {
    let argument = block.content.take("version")?;
    let warning = Diag::warning(
        "Version constraints inside provider configuration blocks are deprecated",
        "Move the constraint to the provider's entry in required_providers.",
    );
    block.diags().push(warning.at(argument.expr.span));

    let (text, _) = block.builder.version_constraint(&argument)?;
    Some((text, argument.expr.span))
}
