//! The `backend` and `cloud` blocks. Only the local backend is decoded here. The body of any other backend is stored,
//! and `load::backend` evaluates it when a caller needs its arguments.

use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Shape, evaluate_constant, only_arguments};
use ashlar_syntax::{Attribute, Block};
use ashlar_value::Dialect;

use super::ModuleBuilder;
use crate::model::{LocalBackend, Module};

/// The arguments of the local backend, the only one whose arguments are checked.
pub(crate) const LOCAL_BACKEND: Shape = Shape {
    required: &[],
    optional: &["path", "workspace_dir"],
    blocks: &[],
};

impl ModuleBuilder {
    /// Decodes a `backend` block. A block in an override file replaces the module's `backend` or `cloud` block, so it
    /// is a duplicate only of another overriding block.
    pub(super) fn backend(&mut self, block: &Block) {
        let is_duplicate = if self.overriding {
            std::mem::replace(&mut self.overridden.backend, true)
        } else {
            self.module.backend.is_some()
        };
        if is_duplicate {
            let detail = "This backend block is a duplicate. Remove it or the earlier one.";
            let summary = if self.overriding {
                "Duplicate backend configuration"
            } else {
                "Duplicate 'backend' configuration block"
            };
            return self.error(summary, detail, block.header());
        }

        self.module.backend = Some(block.header());
        let label = block.labels.first();
        self.backend = label.map(|label| (label.name.to_string(), block.body.clone()));

        let (arguments, mut errors) = backend_arguments(block);
        errors.extend(unsupported_backend(block, self.module.dialect));
        self.module.local_backend = is_local(block).then(|| local_backend(&arguments));

        // Terraform requires constant arguments. In OpenTofu, they can refer to variables and locals, so they are
        // checked after the whole module is decoded.
        match self.module.dialect {
            Dialect::Terraform => {
                for argument in &arguments {
                    errors.extend(evaluate_constant(&argument.expr).1);
                }
            }
            Dialect::OpenTofu => self.module.backend_arguments = arguments,
        }
        self.module.backend_faults = errors;

        if self.overriding {
            self.module.cloud = None;
        }
    }

    pub(super) fn cloud(&mut self, block: &Block) {
        let is_duplicate = if self.overriding {
            std::mem::replace(&mut self.overridden.cloud, true)
        } else {
            self.module.cloud.is_some()
        };

        if is_duplicate {
            let detail = "This cloud block is a duplicate. Remove it or the earlier one.";
            return self.error("Duplicate HCP Terraform configurations", detail, block.header());
        }

        self.module.cloud = Some(block.header());
        self.backend = Some(("cloud".to_owned(), block.body.clone()));
        if self.overriding {
            self.module.backend = None;
            self.module.local_backend = None;
        }
    }
}

/// Returns the error for a backend type that does not exist in the dialect. Ashlar stores the state itself, but a
/// misspelled type is still an invalid configuration.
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
    if dialect == Dialect::Terraform {
        types.push("oci");
    }

    let label = block.labels.first()?;
    if types.contains(&&*label.name) {
        return None;
    }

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

/// Decodes the arguments of the local backend that are constant strings.
fn local_backend(arguments: &[Attribute]) -> LocalBackend {
    let mut is_constant = true;
    let mut text = |name: &str| {
        let argument = arguments.iter().find(|argument| &*argument.name.name == name)?;
        let (value, errors) = evaluate_constant(&argument.expr);
        is_constant &= !errors.has_errors() && (value.is_null() || value.as_str().is_some());
        value.as_str().filter(|text| !text.is_empty()).cloned()
    };

    LocalBackend {
        path: text("path"),
        workspace_dir: text("workspace_dir"),
        is_clear: is_constant,
    }
}

/// Returns the arguments of a backend. Their names are checked only for the local backend.
fn backend_arguments(block: &Block) -> (Vec<Attribute>, Diags) {
    let mut diags = Diags::new();
    let attributes = if is_local(block) {
        LOCAL_BACKEND
            .content(block.body.clone(), Some(block.open), &mut diags)
            .attributes
    } else {
        // Other backends can have nested blocks, which are ignored.
        only_arguments(block.body.clone()).0
    };
    (attributes, diags)
}

/// Reports a module that has both a `backend` and a `cloud` block.
pub(crate) fn check_backend_conflict(module: &Module) -> Diags {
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
