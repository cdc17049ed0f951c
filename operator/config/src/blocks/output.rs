//! `output` and `locals` blocks.
//!
//! Behavior reference: Terraform `configs/named_values.go`.

use ashlar_diag::Diag;
use ashlar_eval::{CheckRule, Shape, only_arguments, type_constraint};
use ashlar_syntax::{Block, Expr, ExprKind};
use ashlar_value::{Dialect, Type};

use super::ModuleBuilder;
use super::common::{check_name, constant_bool, constant_string, declared_twice, depends_on};
use super::overrides::override_not_allowed;
use crate::model::{Local, Output};

pub(crate) const OUTPUT: Shape = Shape {
    required: &["value"],
    optional: &[
        "depends_on",
        "deprecated",
        "description",
        "ephemeral",
        "sensitive",
        "type",
    ],
    blocks: &[("postcondition", &[]), ("precondition", &[])],
};

pub(crate) const OPENTOFU_SHAPE: Shape = Shape {
    required: OUTPUT.required,
    optional: &[
        "depends_on",
        "deprecated",
        "description",
        "ephemeral",
        "sensitive",
    ],
    blocks: OUTPUT.blocks,
};

impl ModuleBuilder {
    pub(crate) fn output_block(&mut self, block: Block) {
        let header = block.header();
        let required = !self.overriding;
        let shape = match self.module.dialect {
            Dialect::Terraform => OUTPUT,
            Dialect::OpenTofu => OPENTOFU_SHAPE,
        };
        let mut content =
            shape.content_with_required(block.body, Some(block.open), required, &mut self.diags);
        let set_arguments = content.names();
        let Some(label) = block.labels.first() else { return };
        let diags = &mut self.diags;
        check_name(label, "Invalid output name", diags);
        let description = content
            .take_expr("description")
            .and_then(|expr| Some(constant_string(&expr, diags)?.to_string()));
        let (ty, defaults) = content
            .take_expr("type")
            .and_then(|expr| diags.take(type_constraint(&expr)))
            .unwrap_or((Type::Dynamic, None));
        let mut flag = |name| constant_bool(&content.take_expr(name)?, diags);
        let sensitive = flag("sensitive").unwrap_or(false);
        let ephemeral = flag("ephemeral").unwrap_or(false);
        let deprecated = content.take("deprecated").map(|attribute| {
            let text = constant_string(&attribute.expr, diags);
            (text.unwrap_or_default(), attribute.span)
        });
        let (depends_on, depends_on_faults) = content
            .take("depends_on")
            .map(|list| depends_on(&list, diags))
            .unwrap_or_default();
        let mut preconditions = Vec::new();
        for inner in &content.blocks {
            if &*inner.kind.name == "postcondition" {
                let detail = "Outputs do not support postcondition blocks. Use a precondition block instead.";
                diags.push(Diag::error("Postconditions are not allowed", detail).at(inner.kind.span));
                continue;
            }
            if self.overriding {
                diags.push(override_not_allowed(inner));
                continue;
            }
            let (rule, errors) = CheckRule::read(inner);
            diags.extend(errors);
            preconditions.extend(rule);
        }
        // A missing value has already been reported. The output is still declared, so that its name is in use.
        let value = content.take_expr("value");
        let value = value.unwrap_or(Expr {
            kind: ExprKind::Broken,
            span: header,
        });
        let output = Output {
            value,
            ty,
            defaults,
            sensitive,
            ephemeral,
            deprecated,
            description,
            depends_on,
            depends_on_faults,
            preconditions,
            header,
        };
        if self.overriding {
            return self.override_output(&label.name, output, &set_arguments);
        }
        if self.module.outputs.contains_key(&label.name) {
            let detail = declared_twice(format_args!("Output {:?}", label.name));
            diags.push(Diag::error("Duplicate output definition", detail).at(header));
        }
        self.module.outputs.insert(label.name.clone(), output);
    }

    pub(crate) fn locals_block(&mut self, block: Block) {
        let (attributes, errors) = only_arguments(block.body);
        self.diags.extend(errors);
        for attribute in attributes {
            let name = attribute.name;
            check_name(&name, "Invalid local value name", &mut self.diags);
            let local = Local {
                expr: attribute.expr,
                declared: name.span,
            };
            if self.overriding {
                self.override_local(&name.name, local, attribute.span);
                continue;
            }
            if self.module.locals.contains_key(&name.name) {
                let detail = declared_twice(format_args!("Local value {:?}", name.name));
                self.error("Duplicate local value definition", detail, attribute.span);
            }
            self.module.locals.insert(name.name, local);
        }
    }
}
