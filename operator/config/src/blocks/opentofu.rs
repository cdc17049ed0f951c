//! Blocks that only OpenTofu has: `language`, and `encryption` in a `terraform` block.
//!
//! These blocks are validated, but do not affect how the rest of the configuration is decoded.
//!
//! Behavior reference: OpenTofu `configs/language.go`, `encryption/config`.

use ashlar_diag::{Diag, Diags};
use ashlar_eval::Shape;
use ashlar_syntax::{Block, Expr};

use super::{ModuleBuilder, common::check_edition, reader::Reader};
use crate::parse::static_expr;

pub(crate) const LANGUAGE: Shape = Shape {
    required: &[],
    optional: &["edition", "experiments"],
    blocks: &[("compatible_with", &[])],
};

/// The `compatible_with` block. Arguments other than `opentofu` name other tools, and are ignored.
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
/// A release without `language` blocks. It cannot parse such a block, so a constraint that allows it is ineffective.
const LAST_UNSUPPORTED: &str = "1.11.0";

pub(super) fn language(block: &mut Reader<'_>) {
    if let Some(edition) = block.expr("edition") {
        block.diags().extend(check_edition(&edition, "tofu2024"));
    }

    if let Some(list) = block.expr("experiments") {
        let entries = static_expr::list_items(&list, block.diags());
        block.diags().extend(entries.iter().map(experiment_error));
    }

    // The first block with a valid `opentofu` constraint counts. Each block after it is an error.
    let mut candidates = block.blocks("compatible_with").into_iter();
    let required = candidates.find_map(|inner| {
        let mut content = COMPATIBLE_WITH.split(inner.body, Some(inner.open), block.diags());
        let argument = content.take("opentofu")?;
        let (_, constraints) = block.builder.version_constraint(&argument)?;
        Some((constraints, argument.span))
    });
    for _ in candidates {
        let detail = "Found compatible_with more than once. Combine the constraints in the first block.";
        block.error("Duplicate compatible_with block", detail);
    }

    if let Some((constraints, span)) = &required
        && LAST_UNSUPPORTED
            .parse()
            .is_ok_and(|version| constraints.allow(&version))
    {
        let detail = format!(
            "Raise the lower bound to \">= {FIRST_SUPPORTED}\", the first OpenTofu release with language \
             blocks. To admit older releases, move the constraint to required_version in a .tofu file."
        );
        block
            .diags()
            .push(Diag::warning("Ineffective version constraint", detail).at(*span));
    }

    block.builder.module.core_versions.extend(required);
}

fn experiment_error(entry: &Expr) -> Diag {
    let error = match entry.keyword() {
        Some(keyword) => Diag::error(
            "Unknown experiment keyword",
            format!(
                "Cannot enable {keyword:?}. Ashlar implements no experiments, such as symbol_libraries in OpenTofu 1.13."
            ),
        ),
        None => Diag::error(
            "Invalid experiment keyword",
            "An experiment name must be an unquoted keyword.",
        ),
    };
    error.at(entry.span)
}

impl ModuleBuilder {
    /// Records that the module has an `encryption` block. Only its structure is checked, because Ashlar stores states
    /// and plans itself.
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

            let detail = format!(
                "Found {} more than once. Merge or delete the repeated block.",
                name.join(" ")
            );
            diags.push(if inner.labels.is_empty() {
                Diag::error(format!("Duplicate {} block", inner.kind.name), detail).at(inner.header())
            } else {
                Diag::error(format!("Duplicate {}", inner.kind.name), detail).at(header)
            });
        }
        self.diags.extend(diags);

        // An override file may replace the module's block, so only a second block in that file is a duplicate.
        let is_duplicate = if self.overriding {
            std::mem::replace(&mut self.overridden.encryption, true)
        } else {
            self.module.encryption.is_some()
        };

        if is_duplicate {
            let detail = "Move these settings into the encryption block that the module already has.";
            return self.error("Duplicate encryption configuration", detail, header);
        }
        self.module.encryption = Some(header);
    }
}
