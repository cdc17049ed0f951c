//! Decodes the blocks of a file into the model.
//!
//! [`ModuleBuilder`] passes each block to the submodule for its type. A [`Shape`] lists the arguments and nested
//! blocks that a type accepts.
//!
//! | Module | Decodes |
//! |---|---|
//! | `resource`, `lifecycle`, `provisioner` | `resource`, `data` and `ephemeral` blocks, and their nested blocks |
//! | `call` | `module` blocks |
//! | `output` | `output` and `locals` blocks |
//! | `provider`, `action`, `check` | The blocks with these names; `action` also decodes `action_trigger` |
//! | `refactor` | `moved`, `removed` and `import` blocks |
//! | `terraform`, `backend`, `required_provider` | The `terraform` block, and its nested blocks |
//! | `opentofu` | OpenTofu's `language` and `encryption` blocks |
//! | `query` | The `list` blocks of query files |
//!
//! `ashlar-eval` decodes `variable` blocks. The remaining modules support the decoders:
//!
//! - `reader`: reads the items of a block by name, and reports their errors
//! - `common`, `references`: the names, constants and meta-arguments that several block types share
//! - `overrides`: merges a block of an override file, such as `override.tf`, into the block that it overrides
//! - `catalog`: lists every shape, for the language reference

mod action;
pub(crate) mod backend;
mod call;
pub(crate) mod catalog;
mod check;
mod common;
pub(crate) mod lifecycle;
pub(crate) mod opentofu;
mod output;
mod overrides;
mod provider;
mod provisioner;
pub(crate) mod query;
mod reader;
mod refactor;
mod references;
pub(crate) mod required_provider;
mod resource;
pub(crate) mod terraform;

use std::{borrow::Cow, collections::BTreeSet};

use ashlar_addr::{Mode, ResourceInstance};
use ashlar_diag::{Diag, Diags, Span};
use ashlar_eval::{Shape, Variable};
use ashlar_syntax::{Block, Body};
use ashlar_value::Dialect;

use self::{common::declared_twice, overrides::override_not_allowed, reader::Reader};
use crate::model::Module;

/// The top-level blocks of a configuration file in the Terraform dialect. `required_providers` is listed only so that a
/// misplaced block gets a specific error.
pub(crate) const FILE: Shape = Shape {
    required: &[],
    optional: &[],
    blocks: &[
        ("action", &["type", "name"]),
        ("check", &["name"]),
        ("data", &["type", "name"]),
        ("ephemeral", &["type", "name"]),
        ("import", &[]),
        ("locals", &[]),
        ("module", &["name"]),
        ("moved", &[]),
        ("output", &["name"]),
        ("provider", &["name"]),
        ("removed", &[]),
        ("required_providers", &[]),
        ("resource", &["type", "name"]),
        ("terraform", &[]),
        ("variable", &["name"]),
    ],
};

/// Like [`FILE`], for the OpenTofu dialect.
pub(crate) const OPENTOFU_SHAPE: Shape = Shape {
    required: &[],
    optional: &[],
    blocks: &[
        ("check", &["name"]),
        ("data", &["type", "name"]),
        ("ephemeral", &["type", "name"]),
        ("import", &[]),
        ("language", &[]),
        ("locals", &[]),
        ("module", &["name"]),
        ("moved", &[]),
        ("output", &["name"]),
        ("provider", &["name"]),
        ("removed", &[]),
        ("required_providers", &[]),
        ("resource", &["type", "name"]),
        ("terraform", &[]),
        ("variable", &["name"]),
    ],
};

/// Accumulates decoded blocks into a [`Module`].
#[derive(Default)]
pub(crate) struct ModuleBuilder {
    pub(crate) module: Module,
    pub(crate) diags: Diags,
    /// The type and body of the last `backend` block.
    pub(crate) backend: Option<(String, Body)>,
    /// Whether a `required_providers` block has been decoded. The regular files can contain only one.
    has_required_providers: bool,
    /// The arguments in `required_providers` that the loader must still evaluate.
    pub(crate) dynamic_requirements: required_provider::DynamicRequirements,
    /// Whether the current file has a `.tofu` or `.tofu.json` extension.
    pub(crate) is_tofu_file: bool,
    /// Whether the current file is an override file.
    pub(crate) overriding: bool,
    pub(crate) overridden: OverriddenSettings,
    /// The constant import targets seen so far, for detecting duplicates.
    pub(crate) imported: BTreeSet<ResourceInstance>,
}

/// The settings that the current override file has already replaced. The first such block in an override file replaces
/// the module's setting, so the module alone cannot show whether a block is the file's second one.
#[derive(Default)]
pub(crate) struct OverriddenSettings {
    pub(crate) version: bool,
    pub(crate) backend: bool,
    pub(crate) cloud: bool,
    pub(crate) encryption: bool,
}

impl ModuleBuilder {
    fn error(&mut self, summary: impl Into<Cow<'static, str>>, detail: impl Into<String>, span: Span) {
        self.diags.push(Diag::error(summary, detail).at(span));
    }

    /// Decodes a top-level block whose type and labels match the shape of its file.
    pub(crate) fn add_block(&mut self, block: Block) {
        let earlier = std::mem::take(&mut self.diags);
        self.decode(block);
        let added = std::mem::replace(&mut self.diags, earlier);

        // Decoders read items by name, so their diagnostics are not in source order.
        let mut added: Vec<Diag> = added.into_iter().collect();
        added.sort_by_key(|diag| diag.subject.map(|span| span.start));
        self.diags.extend(added);
    }

    /// Selects the alternative for the module's dialect.
    fn by_dialect<T>(&self, terraform: T, opentofu: T) -> T {
        match self.module.dialect {
            Dialect::Terraform => terraform,
            Dialect::OpenTofu => opentofu,
        }
    }

    fn decode(&mut self, block: Block) {
        let (decode_block, shape): (fn(&mut Reader<'_>), _) = match &*block.kind.name {
            "check" if self.overriding => return self.diags.push(override_not_allowed(&block)),
            "language" if self.overriding => {
                let detail = "An override file cannot contain a language block. Move it to a regular \
                    configuration file.";
                return self.error("Language selections in override file", detail, block.header());
            }
            "required_providers" => {
                let detail = "Move the required_providers block into a terraform block.";
                return self.error("Invalid required_providers block", detail, block.kind.span);
            }
            "locals" => return output::locals(self, block),
            "terraform" => return self.terraform_block(block),
            "variable" => return self.variable_block(&block),
            "action" => (action::decode, action::SHAPE),
            "check" => (check::decode, check::SHAPE),
            "data" => (|block| resource::decode(block, Mode::Data), resource::DATA),
            "ephemeral" => (
                |block| resource::decode(block, Mode::Ephemeral),
                // In OpenTofu, the shape accepts provisioners, so that `resource::decode` gives them a specific error.
                self.by_dialect(resource::DATA, resource::RESOURCE),
            ),
            "import" => (refactor::import, refactor::IMPORT),
            "language" => (opentofu::language, opentofu::LANGUAGE),
            "list" => (query::list, query::LIST),
            "module" => (call::decode, self.by_dialect(call::SHAPE, call::OPENTOFU_SHAPE)),
            "moved" => (refactor::moved, refactor::MOVED),
            "output" => (
                output::decode,
                self.by_dialect(output::OUTPUT, output::OPENTOFU_SHAPE),
            ),
            "provider" => (provider::decode, provider::SHAPE),
            "removed" => (
                refactor::removed,
                self.by_dialect(refactor::REMOVED, refactor::REMOVED_OPENTOFU),
            ),
            "resource" => (|block| resource::decode(block, Mode::Managed), resource::RESOURCE),
            _ => return,
        };
        decode_block(&mut Reader::new(self, block, &shape));
    }

    pub(crate) fn variable_block(&mut self, block: &Block) {
        let (variable, errors) = Variable::read(block);
        self.diags.extend(errors);
        let Some(mut variable) = variable else { return };

        if self.overriding {
            for inner in block.body.decoded().blocks_of("validation") {
                self.diags.push(override_not_allowed(inner));
            }
            variable.validations.clear();
            let body = block.body.decoded();
            let names = body
                .attributes
                .iter()
                .map(|attribute| attribute.name.name.clone());
            return self.override_variable(variable, &names.collect());
        }

        if self.module.variables.contains_key(&variable.name) {
            let detail = declared_twice(format_args!("Variable {:?}", variable.name));
            self.error("Duplicate variable declaration", detail, variable.declared);
        }
        self.module.variables.insert(variable.name.clone(), variable);
    }
}
