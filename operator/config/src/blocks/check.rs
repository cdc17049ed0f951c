//! `check` blocks.
//!
//! Behavior reference: Terraform `configs/checks.go`.

use ashlar_addr::Mode;
use ashlar_eval::{CheckRule, Shape};
use ashlar_syntax::Block;

use super::ModuleBuilder;
use super::common::{check_name, declared_twice};
use super::overrides::override_not_allowed;
use crate::model::Check;

pub(crate) const SHAPE: Shape = Shape {
    required: &[],
    optional: &[],
    blocks: &[("assert", &[]), ("data", &["type", "name"])],
};

impl ModuleBuilder {
    pub(crate) fn check_block(&mut self, block: Block) {
        let header = block.header();
        let Some(label) = block.labels.first() else { return };
        if self.overriding {
            return self.diags.push(override_not_allowed(&block));
        }
        let content = SHAPE.content(block.body, Some(block.open), &mut self.diags);
        check_name(label, "Invalid check block name", &mut self.diags);
        let mut check = Check {
            asserts: Vec::new(),
            data: None,
            header,
        };
        let mut data = None;
        for inner in content.blocks {
            let span = inner.header();
            if &*inner.kind.name == "assert" {
                let (rule, errors) = CheckRule::read(&inner);
                let is_valid = !errors.has_errors();
                self.diags.extend(errors);
                check.asserts.extend(rule.filter(|_| is_valid));
            } else if data.is_some() {
                let detail = "A check block can contain only one data block.";
                self.error("Multiple data resource blocks", detail, span);
            } else {
                data = self.read_resource(inner, Mode::Data, true);
            }
        }
        if check.asserts.is_empty() {
            let detail = "Add at least one assert block to this check.";
            self.error("Zero assert blocks", detail, header);
        }
        let is_duplicate = self.module.checks.contains_key(&label.name);
        if let Some((resource, mut config)) = data {
            check.data = Some(resource.clone());
            config.check = Some(label.name.clone());
            if !self.declare_resource(resource, config) {
                return;
            }
        }
        if is_duplicate {
            let detail = declared_twice(format_args!("Check {:?}", label.name));
            let summary = format!("Duplicate check \"{}\" configuration", label.name);
            return self.error(summary, detail, header);
        }
        self.module.checks.insert(label.name.clone(), check);
    }
}
