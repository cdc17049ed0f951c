//! `output` and `locals` blocks.
//!
//! Behavior reference: Terraform `configs/named_values.go`.

use ashlar_eval::{Shape, only_arguments, type_constraint};
use ashlar_syntax::{Attribute, Block, Expr, ExprKind};
use ashlar_value::Type;

use super::common::{check_name, constant_string, declared_twice};
use super::{ModuleBuilder, reader::Reader, references};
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

/// Like `OUTPUT`, but without the `type` argument, which OpenTofu does not have.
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

pub(super) fn decode(block: &mut Reader<'_>) {
    let [name] = block.names(["output name"]);
    // An override replaces only the arguments that it sets. Reading an argument removes it, so note the names first.
    let overridden = block.builder.overriding.then(|| block.content.names());
    block.forbid(
        "postcondition",
        |inner| inner.kind.span,
        "Postconditions are not allowed",
        "Outputs do not support postcondition blocks. Use a precondition block instead.",
    );

    let (depends_on, depends_on_faults) = references::depends_on(block);
    let (ty, defaults) = block
        .parse("type", type_constraint)
        .unwrap_or((Type::Dynamic, None));
    let output = Output {
        value: block.expr("value").unwrap_or(Expr {
            kind: ExprKind::Broken,
            span: block.header,
        }),
        ty,
        defaults,
        sensitive: block.bool("sensitive") == Some(true),
        ephemeral: block.bool("ephemeral") == Some(true),
        deprecated: block.content.take("deprecated").map(|argument| {
            let message = constant_string(&argument.expr, block.diags());
            (message.unwrap_or_default(), argument.span)
        }),
        description: block
            .read("description", constant_string)
            .map(|text| String::from(&*text)),
        depends_on: depends_on.unwrap_or_default(),
        depends_on_faults,
        preconditions: block.conditions("precondition", |_, _| {}),
        header: block.header,
    };

    let builder = &mut *block.builder;
    if let Some(arguments) = overridden {
        builder.override_output(&name, output, &arguments);
    } else if builder.module.outputs.insert(name.clone(), output).is_some() {
        block.duplicate("output definition", format!("Output {name:?}"));
    }
}

pub(super) fn locals(builder: &mut ModuleBuilder, block: Block) {
    let (arguments, errors) = only_arguments(block.body);
    builder.diags.extend(errors);

    for Attribute { name, expr, span, .. } in arguments {
        check_name(&name, "local value name", &mut builder.diags);
        let local = Local {
            expr,
            declared: name.span,
        };
        let name = name.name;
        if builder.overriding {
            builder.override_local(&name, local, span);
        } else if builder.module.locals.insert(name.clone(), local).is_some() {
            let detail = declared_twice(format_args!("Local value {name:?}"));
            builder.error("Duplicate local value definition", detail, span);
        }
    }
}
