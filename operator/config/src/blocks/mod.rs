//! Decodes the blocks of a file into the model. [`ModuleBuilder`] dispatches each to the file for its type.

mod action;
pub(crate) mod backend;
mod call;
pub(crate) mod catalog;
mod check;
mod common;
mod lifecycle;
mod opentofu;
mod output;
mod overrides;
mod provider;
mod provisioner;
pub(crate) mod query;
mod refactor;
mod required_provider;
mod resource;
pub(crate) mod terraform;

use std::{borrow::Cow, collections::BTreeSet};

use ashlar_addr::Mode;
use ashlar_diag::{Diag, Diags, Span};
use ashlar_eval::{Shape, Variable};
use ashlar_syntax::Block;

use self::{common::declared_twice, overrides::override_not_allowed};
use crate::model::Module;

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
    has_required_providers: bool,
    /// Whether the current file has a `.tofu` or `.tofu.json` extension.
    pub(crate) is_tofu_file: bool,
    /// Whether the current file is an override file.
    pub(crate) overriding: bool,
    pub(crate) overridden: OverriddenSettings,
    /// The constant import targets seen so far, for detecting duplicates.
    pub(crate) imported: BTreeSet<String>,
}

/// The settings that the current override file has already replaced.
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

    pub(crate) fn add_block(&mut self, block: Block) {
        match &*block.kind.name {
            "terraform" => self.terraform_block(block),
            "required_providers" => {
                let detail = "Move the required_providers block into a terraform block.";
                self.error("Invalid required_providers block", detail, block.kind.span);
            }
            "provider" => self.provider_block(block),
            "variable" => self.variable_block(&block),
            "locals" => self.locals_block(block),
            "output" => self.output_block(block),
            "module" => self.module_block(block),
            "resource" => self.resource_block(block, Mode::Managed),
            "data" => self.resource_block(block, Mode::Data),
            "ephemeral" => self.resource_block(block, Mode::Ephemeral),
            "action" => self.action_block(block),
            "language" => self.language_block(block),
            "moved" => self.moved_block(block),
            "removed" => self.removed_block(block),
            "import" => self.import_block(block),
            _ => self.check_block(block),
        }
    }

    pub(crate) fn variable_block(&mut self, block: &Block) {
        let (variable, errors) = Variable::read(block);
        self.diags.extend(errors);
        let Some(mut variable) = variable else { return };
        if self.overriding {
            for inner in block.body.as_read().blocks_of("validation") {
                self.diags.push(override_not_allowed(inner));
            }
            variable.validations.clear();
            let body = block.body.as_read();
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
