//! The `terraform` block: version constraints, provider requirements and provider metadata.
//!
//! Behavior reference: Terraform `configs/parser_config.go`, `provider_requirements.go`, `version_constraint.go`, `experiments.go`.

use std::sync::Arc;

use ashlar_addr::{Constraints, Version};
use ashlar_diag::{Diag, Diags, Span};
use ashlar_eval::{Shape, evaluate_constant, only_arguments};
use ashlar_syntax::{Attribute, Block};
use ashlar_value::{Dialect, Type, convert};

use super::{ModuleBuilder, common::check_edition};
use crate::model::{Module, ProviderMeta};
use crate::parse::provider_name;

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
        let shape = match self.module.dialect {
            Dialect::Terraform => SHAPE,
            Dialect::OpenTofu => OPENTOFU_SHAPE,
        };
        let mut content = shape.content(block.body, Some(block.open), &mut self.diags);
        let required = content.take("required_version");
        let experiments = content.take("experiments");
        let language = content.take("language");
        // OpenTofu ignores these arguments as specific to Terraform, except for `required_version` in a `.tofu` file.
        let is_terraform = self.module.dialect == Dialect::Terraform;
        if let Some(attribute) = required.filter(|_| is_terraform || self.is_tofu_file) {
            self.required_version(&attribute);
        }
        if let Some(attribute) = experiments.filter(|_| is_terraform) {
            let detail = "Language experiments are not supported. Remove the experiments argument.";
            self.error("Module uses experimental features", detail, attribute.name.span);
        }
        if let Some(attribute) = language.filter(|_| is_terraform) {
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
    fn accept<T>(&mut self, (value, diags): (T, Diags)) -> Option<T> {
        let is_valid = !diags.has_errors();
        self.diags.extend(diags);
        is_valid.then_some(value)
    }

    fn provider_meta(&mut self, block: Block) {
        let header = block.header();
        let Some(label) = block.labels.first() else { return };
        let Some(attributes) = self.accept(only_arguments(block.body.clone())) else {
            return;
        };
        for attribute in &attributes {
            self.diags.extend(evaluate_constant(&attribute.expr).1);
        }
        if let Some(diag) = provider_name::check_local_name(&label.name, header) {
            return self.diags.push(diag);
        }
        if self.overriding {
            // Terraform ignores `provider_meta` blocks in override files.
            return;
        }
        if self.module.provider_metas.contains_key(&label.name) {
            let detail = format!(
                "This module already has a provider_meta block for {:?}. Merge the blocks.",
                &*label.name
            );
            self.error("Duplicate provider_meta block", detail, header);
        }
        let meta = ProviderMeta {
            body: block.body,
            provider: label.span,
            header,
        };
        self.module.provider_metas.insert(label.name.clone(), meta);
    }

    fn required_version(&mut self, attribute: &Attribute) {
        let Some((_, constraints)) = self.version_constraint(attribute) else {
            return;
        };
        // Each override file replaces all earlier constraints.
        if self.overriding && !std::mem::replace(&mut self.overridden.version, true) {
            self.module.core_versions.clear();
        }
        self.module.core_versions.push((constraints, attribute.span));
    }

    /// Decodes a constant version constraint. Returns `None` if it is null or invalid.
    pub(crate) fn version_constraint(&mut self, attribute: &Attribute) -> Option<(Arc<str>, Constraints)> {
        let value = self.accept(evaluate_constant(&attribute.expr))?;
        match convert(&value, &Type::String) {
            Ok(value) => {
                let parsed = parse_constraints(value.as_str()?, attribute.expr.span);
                self.diags.take(parsed.map_err(Diags::from))
            }
            Err(_) => {
                let detail = format!("{} must be a string.", attribute.name.name);
                self.error(INVALID_CONSTRAINT, detail, attribute.expr.span);
                None
            }
        }
    }

    fn required_providers(&mut self, block: Block) {
        let is_duplicate = self.has_required_providers && !self.overriding;
        if is_duplicate {
            let detail = "A module can have only one required_providers block. Merge the blocks.";
            let summary = "Duplicate required providers configuration";
            self.error(summary, detail, block.header());
        }
        self.has_required_providers = true;
        let Some(attributes) = self.accept(only_arguments(block.body)) else {
            return;
        };
        for attribute in attributes {
            if let Some(required) = self.required_provider(&attribute).filter(|_| !is_duplicate) {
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

/// Checks the module's constraints against the Terraform or OpenTofu version that Ashlar is compatible with.
pub(crate) fn check_core_version(module: &Module) -> Diags {
    let emulated = module.dialect.version();
    let version = emulated.parse::<Version>();
    let error = |(constraints, span): &(Constraints, Span)| {
        let supported = version.as_ref().is_ok_and(|version| constraints.allow(version));
        let diag = if constraints.has_prerelease() {
            let detail = "required_version cannot specify a pre-release. Remove the pre-release suffix.";
            Diag::error("Invalid required_version constraint", detail)
        } else if !supported {
            let detail = format!(
                "Ashlar is compatible with {} {emulated}, which this constraint excludes. Update the \
                 constraint if the configuration works with that version.",
                module.dialect
            );
            let summary = match module.dialect {
                Dialect::Terraform => "Unsupported Terraform Core version",
                Dialect::OpenTofu => "Incompatible module",
            };
            Diag::error(summary, detail)
        } else {
            return None;
        };
        Some(diag.at(*span))
    };
    module.core_versions.iter().filter_map(error).collect()
}
