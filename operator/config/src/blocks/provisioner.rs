//! `provisioner` and `connection` blocks.
//!
//! Behavior reference: Terraform `configs/provisioner.go`.

use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Shape, only_arguments, traversals};
use ashlar_syntax::{Attribute, Body, Step, Traversal};

use super::reader::Reader;
use crate::{model::Provisioner, parse::static_expr};

pub(crate) const SHAPE: Shape = Shape {
    required: &[],
    optional: &["on_failure", "when"],
    blocks: &[("_", &[]), ("connection", &[]), ("lifecycle", &[])],
};

/// The provisioners that Terraform no longer includes.
const REMOVED_TYPES: &[&str] = &["chef", "habitat", "puppet", "salt-masterless"];

pub(super) fn decode_all(parent: &mut Reader<'_>) -> Vec<Provisioner> {
    let blocks = parent.blocks("provisioner").into_iter();
    blocks
        .filter_map(|block| decode(&mut parent.enter(block, &SHAPE)))
        .collect()
}

fn decode(block: &mut Reader<'_>) -> Option<Provisioner> {
    let kind = block.label(0).clone();
    if REMOVED_TYPES.contains(&&*kind.name) {
        let summary = format!("The \"{}\" provisioner has been removed", kind.name);
        let detail = "This provisioner is no longer part of the Terraform language. Run the tool with \
            local-exec or remote-exec instead.";
        block.builder.error(summary, detail, kind.span);
        return None;
    }

    let connection = block.connection("provisioner");
    let on_destroy = selects_alternative(block, "when", "create", "destroy");
    if on_destroy {
        let bodies = connection.iter().chain([&block.content.rest]);
        block
            .builder
            .diags
            .extend(bodies.flat_map(check_destroy_references));
    }

    Some(Provisioner {
        kind: kind.name,
        on_destroy,
        tolerated: selects_alternative(block, "on_failure", "fail", "continue"),
        body: block.body(),
        connection,
        open: block.open,
        kind_span: kind.span,
        header: block.header,
    })
}

/// Reads an argument that must be one of two keywords, and returns whether it is `alternative`.
fn selects_alternative(block: &mut Reader<'_>, name: &str, default: &str, alternative: &str) -> bool {
    let Some(expr) = block.expr(name) else {
        return false;
    };

    let word = static_expr::keyword(&expr, block.diags()).unwrap_or_default();
    if word != default && word != alternative {
        let detail = format!("The {name} argument must be the keyword {default} or {alternative}.");
        block
            .builder
            .error(format!("Invalid \"{name}\" keyword"), detail, expr.span);
    }
    word == alternative
}

/// Reports each reference to an object that might already be destroyed, at the argument that contains it.
pub(crate) fn check_destroy_references(body: &Body) -> Diags {
    let detail = "A destroy-time provisioner cannot refer to other objects, which might already be \
        destroyed. Use self, count.index or each.key.";
    let (attributes, _) = only_arguments(body.clone());

    let mut diags = Diags::new();
    for Attribute { expr, .. } in &attributes {
        for traversal in traversals(expr) {
            if !is_available_on_destroy(traversal) {
                diags.push(Diag::error("Invalid reference from destroy provisioner", detail).at(expr.span));
            }
        }
    }
    diags
}

fn is_available_on_destroy(traversal: &Traversal) -> bool {
    let attribute = match &*traversal.steps {
        [Step::Attr { name, .. }] => Some(&**name),
        _ => None,
    };
    matches!(
        (&*traversal.root.name, attribute),
        ("path" | "self" | "terraform", _) | ("count", Some("index")) | ("each", Some("key"))
    )
}
