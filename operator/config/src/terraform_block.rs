//! The `terraform` block: versions and providers that are required; where state is kept does not concern us.
//!
//! Rules: Terraform `configs/parser_config.go`, `provider_requirements.go`, `version_constraint.go`, `experiments.go`.

use std::sync::Arc;

use ashlar_addr::{Constraints, Version};
use ashlar_diag::{Diag, Diags, Span};
use ashlar_eval::{Shape, evaluate_constant, only_arguments};
use ashlar_syntax::{Attribute, Block, Expr};
use ashlar_value::{Dialect, Type, convert};

use crate::{LocalBackend, Module, load::Loader, model::ProviderMeta, provider_name};

pub(crate) const SHAPE: Shape = Shape {
    required: &[],
    optional: &["required_version", "experiments", "language"],
    blocks: &[
        ("backend", &["type"]),
        ("cloud", &[]),
        ("required_providers", &[]),
        ("provider_meta", &["provider"]),
    ],
};

/// What the one backend may say whose arguments are known here.
pub(crate) const LOCAL_BACKEND: Shape = Shape {
    required: &[],
    optional: &["path", "workspace_dir"],
    blocks: &[],
};

pub(crate) const OPENTOFU: Shape = Shape {
    required: SHAPE.required,
    optional: SHAPE.optional,
    blocks: &[
        ("backend", &["type"]),
        ("cloud", &[]),
        ("required_providers", &[]),
        ("provider_meta", &["provider"]),
        ("encryption", &[]),
    ],
};

pub(crate) const BAD_CONSTRAINT: &str = "Invalid version constraint";

impl Loader {
    pub(crate) fn terraform_block(&mut self, block: Block) {
        let shape = match self.module.dialect {
            Dialect::Terraform => SHAPE,
            Dialect::OpenTofu => OPENTOFU,
        };
        let mut content = shape.content(block.body, Some(block.open), &mut self.diags);
        let required = content.take("required_version");
        let experiments = content.take("experiments");
        let language = content.take("language");
        // OpenTofu takes what these say as said to Terraform, and passes them over; but for a version in a file of its own.
        let ours = self.module.dialect == Dialect::Terraform;
        if let Some(attribute) = required.filter(|_| ours || self.own_file) {
            self.required_version(&attribute);
        }
        if let Some(attribute) = experiments.filter(|_| ours) {
            let detail = "Language experiments are not supported. Remove the experiments argument.";
            self.diags
                .push(Diag::error("Module uses experimental features", detail).at(attribute.name.span));
        }
        if let Some(attribute) = language.filter(|_| ours) {
            self.language(&attribute.expr);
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

    fn backend(&mut self, block: &Block) {
        let again = if self.overriding {
            std::mem::replace(&mut self.in_file.backend, true)
        } else {
            self.module.backend.is_some()
        };
        if again {
            let detail = "A module can have only one backend block.";
            let summary = if self.overriding {
                "Duplicate backend configuration"
            } else {
                "Duplicate 'backend' configuration block"
            };
            return self.diags.push(Diag::error(summary, detail).at(block.header()));
        }
        self.module.backend = Some(block.header());
        let (arguments, faults) = backend_arguments(block);
        self.module.backend_faults = faults;
        self.module
            .backend_faults
            .extend(unsupported_backend(block, self.module.dialect));
        self.module.local_backend = is_local(block).then(|| local_backend(&arguments));
        // OpenTofu's may refer to variables and locals, which are not all read yet.
        match self.module.dialect {
            Dialect::Terraform => {
                let faults = arguments
                    .iter()
                    .map(|argument| evaluate_constant(&argument.expr).1);
                self.module.backend_faults.extend(faults.flatten());
            }
            Dialect::OpenTofu => self.module.backend_arguments = arguments,
        }
        if self.overriding {
            self.module.cloud = None;
        }
    }

    fn cloud(&mut self, block: &Block) {
        let again = if self.overriding {
            std::mem::replace(&mut self.in_file.cloud, true)
        } else {
            self.module.cloud.is_some()
        };
        if again {
            let detail = "A module can have only one cloud block.";
            return self
                .diags
                .push(Diag::error("Duplicate HCP Terraform configurations", detail).at(block.header()));
        }
        self.module.cloud = Some(block.header());
        if self.overriding {
            self.module.backend = None;
            self.module.local_backend = None;
        }
    }

    fn provider_meta(&mut self, block: Block) {
        let header = block.header();
        let Some(label) = block.labels.first() else { return };
        let (attributes, faults) = only_arguments(block.body.clone());
        let failed = faults.has_errors();
        self.diags.extend(faults);
        if failed {
            return;
        }
        for attribute in &attributes {
            self.diags.extend(evaluate_constant(&attribute.expr).1);
        }
        if let Some(diag) = provider_name::local_name_fault(&label.name, header) {
            return self.diags.push(diag);
        }
        if self.overriding {
            // Terraform passes it over.
            return;
        }
        if self.module.provider_metas.contains_key(&label.name) {
            let detail = format!(
                "This module already has a provider_meta block for {:?}. Merge the blocks.",
                &*label.name
            );
            self.diags
                .push(Diag::error("Duplicate provider_meta block", detail).at(header));
        }
        let meta = ProviderMeta {
            body: block.body,
            provider: label.span,
            header,
        };
        self.module.provider_metas.insert(label.name.clone(), meta);
    }

    fn language(&mut self, expr: &Expr) {
        let (summary, detail) = match expr.keyword() {
            Some("TF2021") => return,
            Some(_) => (
                "Unsupported language edition",
                "The only supported edition is TF2021.",
            ),
            None => (
                "Invalid language edition",
                "The edition must be an unquoted keyword, such as TF2021.",
            ),
        };
        self.diags.push(Diag::error(summary, detail).at(expr.span));
    }

    fn required_version(&mut self, attribute: &Attribute) {
        let Some((_, constraints)) = self.version_constraint(attribute) else {
            return;
        };
        // Each override file replaces what was asked before it.
        if self.overriding && !std::mem::replace(&mut self.in_file.version, true) {
            self.module.core_versions.clear();
        }
        self.module.core_versions.push((constraints, attribute.span));
    }

    /// A constant constraint; `None` if it is null or at fault.
    pub(crate) fn version_constraint(&mut self, attribute: &Attribute) -> Option<(Arc<str>, Constraints)> {
        let (value, faults) = evaluate_constant(&attribute.expr);
        let failed = faults.has_errors();
        self.diags.extend(faults);
        if failed {
            return None;
        }
        match convert(&value, &Type::String) {
            Ok(value) => {
                let parsed = parse_constraints(value.as_str()?, attribute.expr.span);
                self.diags.take(parsed.map_err(Diags::from))
            }
            Err(_) => {
                let detail = format!("{} must be a string.", attribute.name.name);
                self.diags
                    .push(Diag::error(BAD_CONSTRAINT, detail).at(attribute.expr.span));
                None
            }
        }
    }

    fn required_providers(&mut self, block: Block) {
        let again = self.required.is_some() && !self.overriding;
        if again {
            let detail = "A module can have only one required_providers block. Merge the blocks.";
            let summary = "Duplicate required providers configuration";
            self.diags.push(Diag::error(summary, detail).at(block.header()));
        }
        self.required.get_or_insert(block.header());
        let (attributes, faults) = only_arguments(block.body);
        let failed = faults.has_errors();
        self.diags.extend(faults);
        if failed {
            return;
        }
        for attribute in attributes {
            if let Some(required) = self.required_provider(&attribute).filter(|_| !again) {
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
        Diag::error(BAD_CONSTRAINT, detail).at(span)
    })?;
    Ok((text.clone(), constraints))
}

/// Is the module made for the version as which Ashlar runs configurations?
pub(crate) fn core_version_faults(module: &Module) -> Diags {
    let ours = module.dialect.version();
    let version = ours.parse::<Version>();
    let fault = |(constraints, span): &(Constraints, Span)| {
        let supported = version.as_ref().is_ok_and(|version| constraints.allow(version));
        let diag = if constraints.has_prerelease() {
            let detail = "required_version cannot specify a pre-release. Remove the pre-release suffix.";
            Diag::error("Invalid required_version constraint", detail)
        } else if !supported {
            let detail = format!(
                "Ashlar is compatible with {} {ours}, which this constraint excludes. Update the \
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
    module.core_versions.iter().filter_map(fault).collect()
}

/// Ashlar does not use most backends, but rejects the types that Terraform does not have.
fn unsupported_backend(block: &Block, dialect: Dialect) -> Option<Diag> {
    let mut types = vec![
        "azurerm",
        "consul",
        "cos",
        "gcs",
        "http",
        "inmem",
        "kubernetes",
        "local",
        "oss",
        "pg",
        "remote",
        "s3",
    ];
    types.extend((dialect == Dialect::Terraform).then_some("oci"));
    let label = block
        .labels
        .first()
        .filter(|label| !types.contains(&&*label.name))?;
    let detail = format!(
        "{dialect} has no backend type {:?}. Remove the block, or use one of {}.",
        &*label.name,
        types.join(", ")
    );
    Some(Diag::error("Unsupported backend type", detail).at(label.span))
}

fn is_local(block: &Block) -> bool {
    block.labels.first().is_some_and(|label| &*label.name == "local")
}

/// What the local backend's arguments say, if they are constant texts.
fn local_backend(arguments: &[Attribute]) -> LocalBackend {
    let mut is_clear = true;
    let mut text = |name: &str| {
        let argument = arguments.iter().find(|argument| &*argument.name.name == name)?;
        let (value, faults) = evaluate_constant(&argument.expr);
        is_clear &= !faults.has_errors() && (value.is_null() || value.as_str().is_some());
        value.as_str().filter(|text| !text.is_empty()).cloned()
    };
    LocalBackend {
        path: text("path"),
        workspace_dir: text("workspace_dir"),
        is_clear,
    }
}

/// The arguments of a backend. Which there are is known of the local one alone: no other is ever used.
fn backend_arguments(block: &Block) -> (Vec<Attribute>, Diags) {
    let mut diags = Diags::new();
    let attributes = if is_local(block) {
        LOCAL_BACKEND
            .content(block.body.clone(), Some(block.open), &mut diags)
            .attributes
    } else {
        // Blocks are for others to know.
        only_arguments(block.body.clone()).0
    };
    (attributes, diags)
}

/// Told of the root module: that the blocks are not used. A called module's are told of where it is called.
pub(crate) fn backend_faults(module: &Module) -> Diags {
    if let (Some(backend), Some(_)) = (module.backend, module.cloud) {
        let detail = "A module can have a cloud block or a backend block, not both.";
        let summary = match module.dialect {
            Dialect::Terraform => "Conflicting 'cloud' and 'backend' configuration blocks are present",
            Dialect::OpenTofu => "Both a backend and a cloud configuration are present",
        };
        return Diag::error(summary, detail).at(backend).into();
    }
    Diags::new()
}
