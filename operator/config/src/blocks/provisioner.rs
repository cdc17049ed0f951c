//! `provisioner` and `connection` blocks.
//!
//! Behavior reference: Terraform `configs/provisioner.go`.

use std::iter::repeat;

use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Shape, only_arguments, traversals};
use ashlar_syntax::{Block, Body, Step, Traversal};

use super::common::merge_escaped;
use crate::{model::Provisioner, parse::static_expr};

pub(crate) const SHAPE: Shape = Shape {
    required: &[],
    optional: &["on_failure", "when"],
    blocks: &[("_", &[]), ("connection", &[]), ("lifecycle", &[])],
};

/// The provisioners that Terraform no longer includes.
const REMOVED_TYPES: &[&str] = &["chef", "habitat", "puppet", "salt-masterless"];

impl Provisioner {
    pub(crate) fn read(block: Block, diags: &mut Diags) -> Option<Self> {
        let header = block.header();
        let label = block.labels.into_iter().next()?;
        let mut content = SHAPE.split(block.body, Some(block.open), diags);
        if REMOVED_TYPES.contains(&&*label.name) {
            let summary = format!("The \"{}\" provisioner has been removed", label.name);
            let detail = "This provisioner is no longer part of the Terraform language. Run the tool with \
                local-exec or remote-exec instead.";
            diags.push(Diag::error(summary, detail).at(label.span));
            return None;
        }
        let mut keyword = |name, allowed: [&str; 2], summary: &'static str| {
            let attribute = content.take(name)?;
            let actual = static_expr::keyword(&attribute.expr, diags);
            let position = actual.and_then(|actual| allowed.iter().position(|word| *word == actual));
            if position.is_none() {
                let detail = format!(
                    "The {name} argument must be the keyword {} or {}.",
                    allowed[0], allowed[1]
                );
                diags.push(Diag::error(summary, detail).at(attribute.expr.span));
            }
            position
        };
        let when = keyword("when", ["create", "destroy"], "Invalid \"when\" keyword");
        let on_failure = keyword(
            "on_failure",
            ["fail", "continue"],
            "Invalid \"on_failure\" keyword",
        );
        let on_destroy = when == Some(1);
        if on_destroy {
            diags.extend(check_destroy_references(&content.rest));
        }
        let mut connection = None;
        let mut escaped = Vec::new();
        for inner in content.blocks {
            match &*inner.kind.name {
                "_" => escaped.push(inner),
                "connection" => {
                    if on_destroy && connection.is_none() {
                        diags.extend(check_destroy_references(&inner.body));
                    }
                    set_connection(&mut connection, inner, "provisioner", diags);
                }
                reserved => {
                    let detail = format!("The block type {reserved:?} is reserved and cannot be used here.");
                    let summary = "Reserved block type name in provisioner block";
                    diags.push(Diag::error(summary, detail).at(inner.kind.span));
                }
            }
        }
        Some(Provisioner {
            kind: label.name,
            on_destroy,
            tolerated: on_failure == Some(1),
            body: merge_escaped(content.rest, escaped, diags),
            connection,
            open: block.open,
            kind_span: label.span,
            header,
        })
    }
}

/// Stores the first `connection` block, and reports any other.
pub(crate) fn set_connection(connection: &mut Option<Body>, block: Block, parent: &str, diags: &mut Diags) {
    if connection.is_some() {
        let detail = format!("This {parent} already has a connection block. Merge the blocks.");
        return diags.push(Diag::error("Duplicate connection block", detail).at(block.header()));
    }
    *connection = Some(block.body);
}

/// The objects that remain available during a destroy, each with its only allowed attribute if it is restricted.
const AVAILABLE_ON_DESTROY: [(&str, Option<&str>); 5] = [
    ("count", Some("index")),
    ("each", Some("key")),
    ("path", None),
    ("self", None),
    ("terraform", None),
];

/// Reports each reference to an object that might already be destroyed, at the argument that contains it.
pub(crate) fn check_destroy_references(body: &Body) -> Diags {
    let detail = "A destroy-time provisioner cannot refer to other objects, which might already be \
        destroyed. Use self, count.index or each.key.";
    let (attributes, _) = only_arguments(body.clone());
    attributes
        .iter()
        .flat_map(|attribute| {
            traversals(&attribute.expr)
                .into_iter()
                .zip(repeat(attribute.expr.span))
        })
        .filter(|(traversal, _)| !is_available_on_destroy(traversal))
        .map(|(_, span)| Diag::error("Invalid reference from destroy provisioner", detail).at(span))
        .collect()
}

fn is_available_on_destroy(traversal: &Traversal) -> bool {
    let attribute = match &*traversal.steps {
        [Step::Attr { name, .. }] => Some(&**name),
        _ => None,
    };
    [None, attribute]
        .into_iter()
        .any(|attribute| AVAILABLE_ON_DESTROY.contains(&(&*traversal.root.name, attribute)))
}
