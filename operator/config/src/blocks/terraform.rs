//! The `terraform` block: version constraints, provider requirements and provider metadata.
//!
//! Behavior reference: Terraform `configs/parser_config.go`, `provider_requirements.go`, `version_constraint.go`,
//! `experiments.go`.

use std::sync::Arc;

use ashlar_addr::Constraints;
use ashlar_diag::{Diag, Diags, Span};
use ashlar_eval::{Shape, evaluate_constant, only_arguments};
use ashlar_syntax::{Attribute, Block};
use ashlar_value::{Dialect, Type, convert};

use super::{ModuleBuilder, common::check_edition};
use crate::model::ProviderMeta;
use crate::parse::provider_name::check_local_name;

pub(crate) const SHAPE: Shape = Shape {
    required: &[],
    optional: &["experiments", "language", "required_version"],
    blocks: &[
        ("backend", &["type"]),
        ("cloud", &[]),
        ("provider_meta", &["provider"]),
        ("required_providers", &[]),
    ],
};

pub(crate) const OPENTOFU_SHAPE: Shape = Shape {
    required: SHAPE.required,
    optional: SHAPE.optional,
    blocks: &[
        ("backend", &["type"]),
        ("cloud", &[]),
        ("encryption", &[]),
        ("provider_meta", &["provider"]),
        ("required_providers", &[]),
    ],
};

pub(crate) const INVALID_CONSTRAINT: &str = "Invalid version constraint";

impl ModuleBuilder {
    pub(crate) fn terraform_block(&mut self, block: Block) {
        let shape = self.by_dialect(SHAPE, OPENTOFU_SHAPE);
        let mut content = shape.content(block.body, Some(block.open), &mut self.diags);
        let required = content.take("required_version");
        let experiments = content.take("experiments");
        let language = content.take("language");

        // OpenTofu ignores these arguments as specific to Terraform, except for `required_version` in a `.tofu` file.
        let is_terraform = self.module.dialect == Dialect::Terraform;
        if (is_terraform || self.is_tofu_file)
            && let Some(attribute) = required
        {
            self.required_version(&attribute);
        }
        if is_terraform && let Some(attribute) = experiments {
            let detail = "Language experiments are not supported. Remove the experiments argument.";
            self.error("Module uses experimental features", detail, attribute.name.span);
        }
        if is_terraform && let Some(attribute) = language {
            self.diags.extend(check_edition(&attribute.expr, "TF2021"));
        }

        for inner in content.blocks {
            match &*inner.kind.name {
                "backend" => self.backend(&inner),
                "cloud" => self.cloud(&inner),
                "provider_meta" => self.provider_meta(inner),
                "encryption" => self.encryption_block(inner),
                _ => self.required_providers(inner),
            }
        }
    }

    /// Reports the diagnostics of a result, and returns its value unless there are errors.
    pub(super) fn accept<T>(&mut self, (value, diags): (T, Diags)) -> Option<T> {
        let is_valid = !diags.has_errors();
        self.diags.extend(diags);
        is_valid.then_some(value)
    }

    fn provider_meta(&mut self, block: Block) {
        let arguments = self.accept(only_arguments(block.body.clone()));
        let (Some(arguments), Some(label)) = (arguments, block.labels.first()) else {
            return;
        };
        for argument in &arguments {
            let (_, errors) = evaluate_constant(&argument.expr);
            self.diags.extend(errors);
        }

        let name = &label.name;
        let header = block.header();
        let meta = ProviderMeta {
            body: block.body,
            provider: label.span,
            header,
        };

        // In an override file, the block is only checked. It does not replace the module's block.
        if let Some(error) = check_local_name(name, header) {
            self.diags.push(error);
        } else if !self.overriding && self.module.provider_metas.insert(name.clone(), meta).is_some() {
            let detail =
                format!("This module already has a provider_meta block for {name:?}. Merge the blocks.");
            self.error("Duplicate provider_meta block", detail, header);
        }
    }

    fn required_version(&mut self, attribute: &Attribute) {
        let Some((_, constraints)) = self.version_constraint(attribute) else {
            return;
        };

        // The first constraint in an override file discards those of earlier files. Further constraints in the same
        // file are added to it.
        if self.overriding && !self.overridden.version {
            self.overridden.version = true;
            self.module.core_versions.clear();
        }
        self.module.core_versions.push((constraints, attribute.span));
    }

    /// Returns the text and the meaning of a constraint, or `None` if it is null or invalid.
    pub(crate) fn version_constraint(&mut self, attribute: &Attribute) -> Option<(Arc<str>, Constraints)> {
        let Attribute { name, expr, .. } = attribute;
        let value = self.accept(evaluate_constant(expr))?;
        let result = match convert(&value, &Type::String) {
            Ok(text) => parse_constraints(text.as_str()?, expr.span),
            Err(_) => {
                Err(Diag::error(INVALID_CONSTRAINT, format!("{} must be a string.", name.name)).at(expr.span))
            }
        };
        self.diags.take(result.map_err(Diags::from))
    }

    fn required_providers(&mut self, block: Block) {
        let is_duplicate = self.has_required_providers && !self.overriding;
        if is_duplicate {
            let detail = "Move these entries into the required_providers block that the module already has.";
            let summary = "Duplicate required providers configuration";
            self.error(summary, detail, block.header());
        }
        self.has_required_providers = true;

        let Some(attributes) = self.accept(only_arguments(block.body)) else {
            return;
        };
        for attribute in attributes {
            // The entries of a duplicate block are decoded only for their errors.
            if let Some((required, dynamic)) = self.required_provider(&attribute)
                && !is_duplicate
            {
                self.dynamic_requirements
                    .insert(attribute.name.name.clone(), dynamic);
                self.module
                    .required_providers
                    .insert(attribute.name.name.clone(), required);
            }
        }
    }
}

pub(crate) fn parse_constraints(text: &Arc<str>, span: Span) -> Result<(Arc<str>, Constraints), Diag> {
    let constraints = text.parse::<Constraints>().map_err(|error| {
        let detail = format!("Cannot parse the version constraint: {error}.");
        Diag::error(INVALID_CONSTRAINT, detail).at(span)
    })?;
    Ok((text.clone(), constraints))
}
