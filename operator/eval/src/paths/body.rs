//! Visits the bodies of blocks without their schemas.
//!
//! This is the part of the path analysis that handles the arguments of providers and provisioners. The analysis runs
//! without providers, so it cannot know which arguments are paths. It passes the strings of every argument to the
//! [`Analysis`], together with the block's `working_dir`, in which a relative path can start.

use ashlar_syntax::{Block, Body, Expr, ExprKind};

use super::{
    analysis::{Analysis, ArgumentKind, Scope},
    values::Values,
};

/// The maximum number of working directories that are considered for one command.
pub const MAX_DIRECTORIES: usize = 256;

/// Visits a body that a provider or provisioner receives. `is_command` is set if it executes its arguments.
pub fn visit_body(analysis: &mut Analysis<'_>, content: &Body, scope: &Scope<'_>, is_command: bool) {
    let mut values = Vec::new();
    for (name, expr) in arguments(content) {
        let value = match name {
            "dynamic" if expr.is_json() => json_dynamic(analysis, expr, scope),
            _ => analysis.expr(expr, scope),
        };
        values.push((name, value));
    }

    // `local-exec` and the `external` data source both have a `working_dir`. `program` is the command of `external`.
    let directories = values.iter().filter(|(name, _)| *name == "working_dir");
    let directories = directories
        .flat_map(|(_, values)| values.all_texts())
        .take(MAX_DIRECTORIES)
        .collect();
    for (name, values) in &values {
        match *name {
            "working_dir" => analysis.pass(values),
            _ if is_command || *name == "program" => {
                analysis.pass_in(values, ArgumentKind::Command, &directories)
            }
            _ => analysis.pass_in(values, ArgumentKind::Data, &directories),
        }
    }

    for block in nested_blocks(content) {
        match &*block.kind.name {
            "dynamic" => dynamic(analysis, block, scope),
            _ => visit_body(analysis, &block.body, scope, is_command),
        }
    }
}

/// The nested blocks of a body and of its layers. See `arguments` for the meaning of *layers*.
fn nested_blocks(content: &Body) -> Vec<&Block> {
    let layers = content.unread.iter().flat_map(|unread| unread.layers());
    content
        .blocks
        .iter()
        .chain(layers.flat_map(nested_blocks))
        .collect()
}

fn dynamic(analysis: &mut Analysis<'_>, block: &Block, scope: &Scope<'_>) {
    let argument = |name| block.body.attribute(name).map(|argument| &argument.expr);
    let label = block.labels.first().map(|label| &*label.name);
    let iterator = argument("iterator").and_then(Expr::keyword).or(label);
    let collection = Values::union(analysis.all(argument("for_each"), scope));
    let scope = scope.with_iterator(iterator.unwrap_or_default(), &collection);

    analysis.all(argument("labels"), &scope);
    for content in &block.body.blocks {
        visit_body(analysis, &content.body, &scope, false);
    }
}

/// The values in the `dynamic` property of a JSON body, which maps block types to their settings.
fn json_dynamic(analysis: &mut Analysis<'_>, expr: &Expr, scope: &Scope<'_>) -> Values {
    Values::union(json_properties(expr).into_iter().map(|(label, block)| {
        let settings = json_properties(block);
        let setting = |name| {
            settings
                .iter()
                .filter(move |(key, _)| *key == name)
                .map(|(_, expr)| *expr)
        };

        let iterator = setting("iterator").find_map(Expr::keyword).unwrap_or(label);
        let collection = Values::union(analysis.all(setting("for_each"), scope));
        let scope = scope.with_iterator(iterator, &collection);
        analysis.all(setting("labels"), &scope);

        let content = setting("content").flat_map(json_properties);
        Values::union(content.map(|(name, expr)| match name {
            "dynamic" => json_dynamic(analysis, expr, &scope),
            _ => analysis.expr(expr, &scope),
        }))
    }))
}

/// The properties of a JSON object, or of an array of objects.
fn json_properties(expr: &Expr) -> Vec<(&str, &Expr)> {
    match &expr.kind {
        ExprKind::JsonObject(object) => {
            let items = object.items.iter();
            items
                .map(|item| (item.key.keyword().unwrap_or_default(), &item.value))
                .collect()
        }
        ExprKind::Tuple { items, .. } => items.iter().flat_map(json_properties).collect(),
        _ => Vec::new(),
    }
}

/// The arguments of a body, in increasing precedence.
///
/// A JSON body stays undecoded in `unread`. Without a schema, its nested blocks look like arguments, so the result
/// includes them. `unread` can instead have *layers*: a base body, followed by the bodies from override files.
pub fn arguments(body: &Body) -> Vec<(&str, &Expr)> {
    let unread = body.unread.as_deref();
    let properties = unread.into_iter().flat_map(|unread| unread.properties());
    let own = body.attributes.iter().chain(properties);
    let own = own.map(|argument| (&*argument.name.name, &argument.expr));

    let layers = unread.into_iter().flat_map(|unread| unread.layers());
    own.chain(layers.flat_map(arguments)).collect()
}
