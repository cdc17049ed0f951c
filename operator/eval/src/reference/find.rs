//! Finds the references in expressions and bodies, for dependency graphs and static checks. A *traversal* is a root
//! name followed by attribute and index steps, such as `var.a[0]`. A *reference* is a traversal that has been parsed to
//! the object that it names.
//!
//! Nothing is evaluated. Expressions are walked with an explicit stack, so any depth is safe. Results are in source
//! order, as in HCL.

use std::sync::Arc;

use ashlar_diag::Diags;
use ashlar_syntax::{Body, Expr, ExprKind, Traversal};
use ashlar_value::schema;

use super::Reference;
use crate::body::{
    content::interpret,
    dynamic::DynamicBlock,
    schemas::{is_labeled, nested_schema},
};

/// Returns the references in an expression, and an error for each malformed one.
pub fn references(expr: &Expr) -> (Vec<Reference<'_>>, Diags) {
    parse_references(&traversals(expr))
}

/// Returns the references in the arguments and nested blocks that the schema declares, including `dynamic` blocks.
pub fn block_references<'a>(body: &'a Body, schema: &schema::Block) -> (Vec<Reference<'a>>, Diags) {
    parse_references(&traversals_in_block(body, schema))
}

pub(crate) fn parse_references<'a>(traversals: &[&'a Traversal]) -> (Vec<Reference<'a>>, Diags) {
    let mut diags = Diags::new();
    let references = traversals
        .iter()
        .filter_map(|&traversal| {
            Reference::parse(traversal).unwrap_or_else(|error| {
                diags.push(error);
                None
            })
        })
        .collect();
    (references, diags)
}

/// Every traversal in an expression, except those that start at a variable of an enclosing `for` expression.
pub fn traversals(expr: &Expr) -> Vec<&Traversal> {
    traversals_without(expr, &[])
}

/// Returns the traversals in the items that the schema declares, except those that start at a `dynamic` iterator.
pub fn traversals_in_block<'a>(body: &'a Body, schema: &schema::Block) -> Vec<&'a Traversal> {
    let mut output = Vec::new();
    collect_in_body(body, schema, &mut Vec::new(), &mut output);
    output
}

fn collect_in_expr<'a>(expr: &'a Expr, shadowed: &[Arc<str>], output: &mut Vec<&'a Traversal>) {
    let shadowed: Vec<&str> = shadowed.iter().map(|name| &**name).collect();
    output.extend(traversals_without(expr, &shadowed));
}

fn collect_in_body<'a>(
    body: &'a Body,
    schema: &schema::Block,
    shadowed: &mut Vec<Arc<str>>,
    output: &mut Vec<&'a Traversal>,
) {
    let body = interpret(body, schema);
    for attribute in &body.attributes {
        if schema.attributes.contains_key(&*attribute.name.name) {
            collect_in_expr(&attribute.expr, shadowed, output);
        }
    }

    for nested in &body.blocks {
        if let Some(inner) = nested_schema(schema, &nested.kind.name) {
            collect_in_body(&nested.body, &inner, shadowed, output);
        } else if let Some(dynamic) = DynamicBlock::read(nested, |kind| is_labeled(schema, kind)).0
            && let Some(inner) = nested_schema(schema, &dynamic.kind.name)
        {
            collect_in_expr(dynamic.for_each, shadowed, output);
            shadowed.push(dynamic.iterator.clone());
            for label in dynamic.labels.unwrap_or_default() {
                collect_in_expr(label, shadowed, output);
            }
            collect_in_body(dynamic.content, &inner, shadowed, output);
            shadowed.pop();
        }
    }
}

/// The names that one `for` expression binds, and the index of the enclosing one.
struct LoopNames<'a> {
    names: Vec<&'a str>,
    outer: Option<usize>,
}

/// Whether the `for` expression with the index `innermost`, or one that encloses it, binds `name`.
fn is_bound(name: &str, loops: &[LoopNames<'_>], innermost: Option<usize>) -> bool {
    let mut index = innermost;
    while let Some(current) = index.and_then(|index| loops.get(index)) {
        if current.names.contains(&name) {
            return true;
        }
        index = current.outer;
    }
    false
}

/// Like [`traversals`], but omits those that start with a name in `shadowed`.
pub(crate) fn traversals_without<'h, 'a: 'h>(expr: &'a Expr, shadowed: &[&'h str]) -> Vec<&'a Traversal> {
    walk(expr, shadowed, |_| {})
}

/// Every function call in an expression.
pub fn calls(expr: &Expr) -> Vec<&Expr> {
    let mut calls = Vec::new();
    walk(expr, &[], |node| {
        if matches!(node.kind, ExprKind::Call(_)) {
            calls.push(node);
        }
    });
    calls
}

/// The string constants in an expression, including the literal parts of templates.
pub fn string_literals(expr: &Expr) -> Vec<&str> {
    let mut literals = Vec::new();
    walk(expr, &[], |node| {
        if let ExprKind::Literal(ashlar_syntax::Literal::String(text)) = &node.kind {
            literals.push(&**text);
        }
    });
    literals
}

/// Every traversal in an expression that is followed by a computed index, as in `a.b[count.index]`, with that index.
pub fn computed_indexes(expr: &Expr) -> Vec<(&Traversal, &Expr)> {
    let mut indexes: Vec<(&Traversal, &Expr)> = Vec::new();
    walk(expr, &[], |node| {
        if let ExprKind::Index { collection, key, .. } = &node.kind
            && let ExprKind::Traversal(traversal) = &collection.kind
        {
            indexes.push((traversal, key));
        }
    });
    indexes
}

/// The number of nodes in an expression.
pub(crate) fn node_count(expr: &Expr) -> usize {
    let mut count = 0;
    walk(expr, &[], |_| count += 1);
    count
}

/// Calls `on_node` for each node, and returns the traversals whose root is neither in `shadowed` nor bound by a loop.
fn walk<'h, 'a: 'h>(
    expr: &'a Expr,
    shadowed: &[&'h str],
    mut on_node: impl FnMut(&'a Expr),
) -> Vec<&'a Traversal> {
    let mut output = Vec::new();
    let mut scopes: Vec<LoopNames<'a>> = Vec::new();
    // Each entry has an expression and the index in `scopes` of its innermost loop. The root expression is in `first`
    // instead, so that `pending` allocates nothing for an expression without parts.
    let mut pending: Vec<(&Expr, Option<usize>)> = Vec::new();
    let mut first = Some((expr, None));

    while let Some((expr, scope)) = first.take().or_else(|| pending.pop()) {
        on_node(expr);

        // Pushed in reverse, so that parts are visited in order.
        let mut push = |parts: &[&'a Expr]| pending.extend(parts.iter().rev().map(|part| (*part, scope)));
        match &expr.kind {
            ExprKind::Traversal(traversal) => {
                let name = &*traversal.root.name;
                if !shadowed.contains(&name) && !is_bound(name, &scopes, scope) {
                    output.push(traversal);
                }
            }
            ExprKind::Relative { source, .. } => push(&[source]),
            ExprKind::Index { collection, key, .. } => push(&[collection, key]),
            ExprKind::Splat { source, each, .. } => push(&[source, each]),
            ExprKind::Call(call) => {
                pending.extend(call.args.iter().rev().map(|arg| (arg, scope)));
            }
            ExprKind::Conditional { condition, yes, no } => push(&[condition, yes, no]),
            ExprKind::Binary { left, right, .. } => push(&[left, right]),
            ExprKind::Unary { operand, .. } => push(&[operand]),
            ExprKind::Parens(inner) | ExprKind::Wrap(inner) | ExprKind::Join(inner) => push(&[inner]),
            ExprKind::Tuple { items, .. } | ExprKind::Template(items) => {
                pending.extend(items.iter().rev().map(|item| (item, scope)));
            }
            ExprKind::Object { items, .. } => {
                for item in items.iter().rev() {
                    pending.push((&item.value, scope));
                    if item.key.keyword().is_none() {
                        pending.push((&item.key.expr, scope));
                    }
                }
            }
            ExprKind::For(for_) => {
                let names = for_
                    .key_name
                    .iter()
                    .chain([&for_.value_name])
                    .map(|name| &*name.name)
                    .collect();
                scopes.push(LoopNames { names, outer: scope });
                let inner = Some(scopes.len() - 1);
                pending.extend(for_.condition.iter().map(|expr| (expr, inner)));
                pending.push((&for_.value, inner));
                pending.extend(for_.key.iter().map(|expr| (expr, inner)));
                pending.push((&for_.collection, scope));
            }
            ExprKind::JsonString(string) => {
                if let Ok(Some(template)) = string.template() {
                    push(&[template]);
                }
            }
            ExprKind::JsonObject(object) => {
                for item in object.items.iter().rev() {
                    push(&[&item.key, &item.value]);
                }
            }
            ExprKind::Literal(_) | ExprKind::JsonScalar(_) | ExprKind::Item | ExprKind::Broken => {}
        }
    }
    output
}
