//! Finds the files and directories that a module expects in its source. It has no I/O.

use std::collections::BTreeSet;

use ashlar_config::Module;
use ashlar_eval::{calls, evaluate_constant};
use ashlar_syntax::{Expr, ExprKind};

use super::usage::{FILE_FUNCTIONS, names, visit};
use crate::create::words::is_listed;

/// The resources that write the file in their `filename`.
const WRITERS: &str = "local_file local_sensitive_file";
/// The number of references that are followed, which also ends a cycle.
const MAX_DEPTH: usize = 8;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::create) enum SourcePath {
    /// Relative to `path.module`.
    InModule(String),
    /// Relative to the root module.
    InRoot(String),
}

/// The constant paths that start at `path.module` or `path.root`, or that a function reads, unless the module writes them.
pub(super) fn find(module: &Module) -> BTreeSet<SourcePath> {
    let (mut read, mut written) = (BTreeSet::new(), BTreeSet::new());
    for (resource, config) in &module.resources {
        visit(&config.body, "", &mut |name, expr| {
            if name.starts_with("output") || (name == "filename" && is_listed(WRITERS, &resource.kind)) {
                written.extend(resolve(module, expr));
            } else {
                collect(module, expr, &mut read);
            }
        });
    }

    let providers = module.providers.values().map(|block| &block.body);
    for body in providers.chain(module.calls.values().map(|call| &call.body)) {
        visit(body, "", &mut |_, expr| collect(module, expr, &mut read));
    }
    for local in module.locals.values() {
        collect(module, &local.expr, &mut read);
    }

    read.retain(|path| {
        !written
            .iter()
            .any(|file: &SourcePath| file.text().starts_with(path.text()))
    });
    read
}

impl SourcePath {
    pub(in crate::create) fn text(&self) -> &str {
        let (Self::InModule(path) | Self::InRoot(path)) = self;
        path
    }
}

fn collect(module: &Module, expr: &Expr, found: &mut BTreeSet<SourcePath>) {
    let is_guard = |call: &Expr| matches!(&call.kind, ExprKind::Call(call) if is_listed("can fileexists try", &call.name.name));
    if calls(expr).into_iter().any(is_guard) {
        return;
    }

    let mut pending = vec![expr];
    while let Some(expr) = pending.pop() {
        match &expr.kind {
            ExprKind::Template(parts) => {
                let start = parts.first().and_then(anchor);
                found.extend(start.and_then(|_| resolve(module, expr)));
            }
            ExprKind::Call(call) => {
                let path = call
                    .args
                    .first()
                    .filter(|_| is_listed(FILE_FUNCTIONS, &call.name.name));
                found.extend(
                    path.filter(|path| !is_variable(path))
                        .and_then(|path| resolve(module, path)),
                );
                // These functions take patterns and parts of paths.
                if !is_listed("format replace trimprefix", &call.name.name) {
                    pending.extend(&call.args);
                }
            }
            ExprKind::Tuple { items, .. } => pending.extend(items),
            ExprKind::Object { items, .. } => pending.extend(items.iter().map(|item| &item.value)),
            _ => {}
        }
    }
}

/// `module` or `root`, for `path.module` and `path.root`.
fn anchor(expr: &Expr) -> Option<&str> {
    match &expr.kind {
        ExprKind::Traversal(start) => names(start)
            .filter(|names| matches!(names, ("path", "module" | "root")))
            .map(|(_, name)| name),
        _ => None,
    }
}

fn is_variable(expr: &Expr) -> bool {
    matches!(&expr.kind, ExprKind::Traversal(start) if &*start.root.name == "var")
}

fn resolve(module: &Module, expr: &Expr) -> Option<SourcePath> {
    let mut is_in_module = false;
    let path = text(module, expr, MAX_DEPTH, &mut is_in_module)?;
    let is_pattern = path.contains(['*', '%', ' ', '\n']);
    (!is_pattern).then_some(if is_in_module {
        SourcePath::InModule(path)
    } else {
        SourcePath::InRoot(path)
    })
}

/// The value of a string that is made of constants, local values and the defaults of variables.
fn text(module: &Module, expr: &Expr, depth: usize, is_in_module: &mut bool) -> Option<String> {
    if let Some(anchor) = anchor(expr) {
        *is_in_module = anchor == "module";
        return Some(".".to_owned());
    }
    match &expr.kind {
        ExprKind::Template(parts) => parts
            .iter()
            .map(|part| text(module, part, depth, is_in_module))
            .collect(),
        ExprKind::Traversal(start) if start.steps.len() == 1 => match names(start)? {
            ("local", name) => text(
                module,
                &module.locals.get(name)?.expr,
                depth.checked_sub(1)?,
                is_in_module,
            ),
            ("var", name) => {
                let default = module.variables.get(name)?.default.as_ref()?.as_str()?;
                (!default.is_empty()).then(|| default.to_string())
            }
            _ => None,
        },
        _ => Some(evaluate_constant(expr).0.as_str()?.to_string()),
    }
}
