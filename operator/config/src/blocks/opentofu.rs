//! Blocks that only OpenTofu has: `language`, and `encryption` in a `terraform` block.
//!
//! These blocks are validated, but do not affect how the rest of the configuration is decoded.
//!
//! Behavior reference: OpenTofu `configs/language.go`, `encryption/config`.

use ashlar_addr::Version;
use ashlar_diag::{Diag, Diags};
use ashlar_eval::Shape;
use ashlar_syntax::{Block, Expr};

use super::{ModuleBuilder, common::check_edition};
use crate::parse::static_expr;

pub(crate) const LANGUAGE: Shape = Shape {
    required: &[],
    optional: &["edition", "experiments"],
    blocks: &[("compatible_with", &[])],
};

/// Other arguments are for other tools, and are ignored.
pub(crate) const COMPATIBLE_WITH: Shape = Shape {
    required: &[],
    optional: &["opentofu"],
    blocks: &[],
};

pub(crate) const ENCRYPTION: Shape = Shape {
    required: &[],
    optional: &[],
    blocks: &[
        ("key_provider", &["type", "name"]),
        ("method", &["type", "name"]),
        ("plan", &[]),
        ("remote_state_data_sources", &[]),
        ("state", &[]),
    ],
};

/// The first OpenTofu release that supports `compatible_with`.
const FIRST_SUPPORTED: &str = "1.12.0";
const LAST_UNSUPPORTED: &str = "1.11.0";

impl ModuleBuilder {
    pub(crate) fn language_block(&mut self, block: Block) {
        let header = block.header();
        if self.overriding {
            let detail =
                "An override file cannot contain a language block. Move it to a regular configuration file.";
            return self.error("Language selections in override file", detail, header);
        }
        let mut content = LANGUAGE.content(block.body, Some(block.open), &mut self.diags);
        if let Some(attribute) = content.take("edition") {
            self.diags.extend(check_edition(&attribute.expr, "tofu2024"));
        }
        if let Some(attribute) = content.take("experiments") {
            self.diags.extend(check_experiments(&attribute.expr));
        }
        let mut seen = false;
        for inner in content.blocks {
            if seen {
                let detail = "A language block can have only one compatible_with block.";
                self.error("Duplicate compatible_with block", detail, header);
                continue;
            }
            let mut content = COMPATIBLE_WITH.split(inner.body, Some(inner.open), &mut self.diags);
            let Some(attribute) = content.take("opentofu") else {
                continue;
            };
            let Some((_, constraints)) = self.version_constraint(&attribute) else {
                continue;
            };
            seen = true;
            if LAST_UNSUPPORTED
                .parse::<Version>()
                .is_ok_and(|version| constraints.allow(&version))
            {
                let detail = format!(
                    "OpenTofu versions before {FIRST_SUPPORTED} cannot read this block, but the constraint \
                     allows them. Add \">= {FIRST_SUPPORTED}\", or use required_version in a .tofu file."
                );
                let diag = Diag::warning("Ineffective version constraint", detail);
                self.diags.push(diag.at(attribute.span));
            }
            self.module.core_versions.push((constraints, attribute.span));
        }
    }

    /// Checks only the structure of the block, because Ashlar stores state and plans itself.
    pub(crate) fn encryption_block(&mut self, block: Block) {
        let header = block.header();
        let mut diags = Diags::new();
        let content = ENCRYPTION.content(block.body, Some(block.open), &mut diags);
        let mut seen: Vec<Vec<&str>> = Vec::new();
        for inner in &content.blocks {
            let mut name = vec![&*inner.kind.name];
            name.extend(inner.labels.iter().map(|label| &*label.name));
            if !seen.contains(&name) {
                seen.push(name);
                continue;
            }
            let detail = format!("Only one {} block is allowed here.", name.join(" "));
            diags.push(if inner.labels.is_empty() {
                Diag::error(format!("Duplicate {} block", inner.kind.name), detail).at(inner.header())
            } else {
                Diag::error(format!("Duplicate {}", inner.kind.name), detail).at(header)
            });
        }
        self.diags.extend(diags);
        let is_duplicate = if self.overriding {
            std::mem::replace(&mut self.overridden.encryption, true)
        } else {
            self.module.encryption.is_some()
        };
        if is_duplicate {
            let detail = "A module can have only one encryption block.";
            return self.error("Duplicate encryption configuration", detail, header);
        }
        self.module.encryption = Some(header);
    }
}

fn check_experiments(expr: &Expr) -> Diags {
    let items = match static_expr::list(expr) {
        Ok(items) => items,
        Err(diag) => return diag.into(),
    };
    let error = |item: &Expr| {
        let (summary, detail) = match item.keyword() {
            Some(keyword) => (
                "Unknown experiment keyword",
                format!("Experiment {keyword:?} does not exist. Remove it from the list."),
            ),
            None => (
                "Invalid experiment keyword",
                "An experiment name must be an unquoted keyword.".to_owned(),
            ),
        };
        Diag::error(summary, detail).at(item.span)
    };
    items.iter().map(error).collect()
}
