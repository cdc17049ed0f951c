//! Computes the possible values of expressions. The attributes of resources and data sources are unknown.
//!
//! The purpose is to find the files that a configuration can use before it is planned: see the parent module. Unlike
//! the evaluator, the analysis does not decide conditions or count instances. It computes the set of all possibilities,
//! [`Values`]. For example, `file(var.x ? "a.txt" : "b.txt")` records both paths.

use std::{collections::BTreeSet, rc::Rc};

use ashlar_addr::Module;
use ashlar_funcs::FunctionContext;
use ashlar_syntax::{Expr, ExprKind, For, Literal, ObjectItem, Step, Traversal};
use ashlar_value::Dialect;

use super::{
    context::{Argument, Context, Uses},
    strings::concatenate,
    values::{Text, Values},
};

mod calls;

/// The maximum nesting of expressions, including those that references lead to.
const MAX_DEPTH: usize = 400;
/// The name of the current element of a splat. It is not an identifier.
const SPLAT_ITEM: &str = "*";

/// Supplies the values that depend on the module tree, such as variables, local values and module outputs.
pub trait Resolver {
    /// The value of the reference `root.name` in `module`, such as `var.region`. `steps` are the attributes and indexes
    /// that follow it. The analysis applies them to the result, so the result can omit the parts that they do not
    /// select.
    fn resolve(
        &self,
        analysis: &mut Analysis<'_>,
        module: &Module,
        root: &str,
        name: &str,
        steps: &[Step],
    ) -> Values;
}

/// The module in which an expression is evaluated, and the names that enclosing constructs declare.
#[derive(Clone)]
pub struct Scope<'a> {
    module: &'a Module,
    dialect: Dialect,
    names: Vec<(String, Values)>,
}

impl<'a> Scope<'a> {
    /// The scope of a module's top-level blocks.
    pub fn new(module: &'a Module, dialect: Dialect) -> Self {
        Self {
            module,
            dialect,
            names: Vec::new(),
        }
    }

    fn with(&self, name: &str, values: Values) -> Self {
        let mut scope = self.clone();
        scope.names.push((name.to_owned(), values));
        scope
    }

    /// Declares `each`, or the iterator of a `dynamic` block.
    pub(super) fn with_iterator(&self, name: &str, collection: &Values) -> Self {
        let mut keys = collection.keys();
        // The keys of a list are its positions, which the analysis treats as unknown. This does not concern `each`,
        // because only the `for_each` of a `dynamic` block can be a list.
        if name != "each" && collection.can_be_list() {
            keys = keys.or(Values::unknown());
        }
        let iterator = Values::object([("key", keys), ("value", collection.elements())]);
        self.with(name, iterator)
    }
}

/// How the receiver of an argument uses it.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum ArgumentKind {
    Data,
    /// The argument is executed.
    Command,
}

/// Records the paths that the visited expressions use.
pub struct Analysis<'a> {
    resolver: &'a dyn Resolver,
    context: Context<'a>,
    uses: Uses,
    depth: usize,
}

impl<'a> Analysis<'a> {
    /// `root` is the directory of the root module, in which the relative paths of `files` start.
    pub fn new(resolver: &'a dyn Resolver, files: &'a dyn FunctionContext, root: &'a str) -> Self {
        Self {
            resolver,
            context: Context::new(files, root),
            uses: Uses::default(),
            depth: 0,
        }
    }

    /// Returns the recorded paths.
    pub fn finish(self) -> Uses {
        Uses {
            is_incomplete: self.context.is_exhausted(),
            ..self.uses
        }
    }

    /// Records strings that a provider or provisioner receives.
    pub fn pass(&mut self, values: &Values) {
        self.pass_in(values, ArgumentKind::Data, &BTreeSet::new());
    }

    /// Like [`Self::pass`], for an argument of a block whose `working_dir` can be any of `directories`.
    pub(super) fn pass_in(&mut self, values: &Values, kind: ArgumentKind, directories: &BTreeSet<Text>) {
        let texts = values.all_texts();
        for text in &texts {
            self.uses.add_local_argument(text);
        }

        // Commands, and strings that can name a path outside their starting directory (`can_leave`), are recorded
        // together with the directories in which they can start.
        let is_command = kind == ArgumentKind::Command;
        let directories = Rc::new(directories.clone());
        for text in texts.into_iter().filter(|text| is_command || text.can_leave()) {
            let argument = Argument {
                text,
                is_command,
                directories: directories.clone(),
            };
            if self.uses.arguments.insert(argument) {
                // Count the new entry against the memory limit of the analysis.
                self.context.grant(2 * size_of::<Argument>());
            }
        }
    }

    /// Visits an expression, and returns its possible values.
    pub fn expr(&mut self, expr: &Expr, scope: &Scope<'_>) -> Values {
        if self.depth == MAX_DEPTH {
            self.context.exhaust();
        }
        if self.context.is_exhausted() {
            return Values::unknown();
        }

        self.depth += 1;
        let values = self.evaluate(expr, scope);
        self.depth -= 1;
        self.context.visit(values)
    }

    /// Visits each expression.
    pub fn all<'e>(&mut self, exprs: impl IntoIterator<Item = &'e Expr>, scope: &Scope<'_>) -> Vec<Values> {
        exprs.into_iter().map(|expr| self.expr(expr, scope)).collect()
    }

    /// The scope of a block that may have `for_each`.
    pub fn instance_scope<'s>(&mut self, for_each: Option<&Expr>, scope: &Scope<'s>) -> Scope<'s> {
        match for_each {
            Some(for_each) => scope.with_iterator("each", &self.expr(for_each, scope)),
            None => scope.clone(),
        }
    }

    fn evaluate(&mut self, expr: &Expr, scope: &Scope<'_>) -> Values {
        match &expr.kind {
            ExprKind::Literal(value) | ExprKind::JsonScalar(value) => literal(value),
            ExprKind::Traversal(traversal) => self.reference(traversal, scope),
            ExprKind::Relative { source, steps } => follow(self.expr(source, scope), steps),
            ExprKind::Index { collection, key, .. } => {
                self.expr(collection, scope).index(&self.expr(key, scope))
            }
            ExprKind::Splat { source, each, .. } => {
                let items = self.expr(source, scope).flattened();
                Values::list(self.expr(each, &scope.with(SPLAT_ITEM, items)))
            }
            ExprKind::Item => declared(scope, SPLAT_ITEM).unwrap_or_default(),
            ExprKind::Call(call) => self.call(call, scope),
            ExprKind::Conditional { condition, yes, no } => {
                self.expr(condition, scope);
                Values::union(self.all([&**yes, &**no], scope))
            }
            ExprKind::Binary { .. } | ExprKind::Unary { .. } => {
                self.all(operands(expr), scope);
                Values::unknown()
            }
            ExprKind::Parens(inner) | ExprKind::Wrap(inner) => self.expr(inner, scope),
            ExprKind::Tuple { items, .. } => Values::list(Values::union(self.all(items, scope))),
            ExprKind::Object { items, .. } => self.object(items, scope),
            ExprKind::For(for_) => self.for_expr(for_, scope),
            ExprKind::Template(parts) => {
                let parts = self.all(parts, scope);
                concatenate(&self.context, &parts)
            }
            ExprKind::Join(parts) => self.expr(parts, scope).elements().or(Values::unknown()),
            ExprKind::JsonString(string) => match string.template() {
                Ok(Some(template)) => self.expr(template, scope),
                _ => Values::text(string.text()),
            },
            ExprKind::JsonObject(object) => Values::union(object.items.iter().map(|item| {
                let keys = self.expr(&item.key, scope);
                Values::map(&keys, &self.expr(&item.value, scope))
            })),
            ExprKind::Broken => Values::unknown(),
        }
    }

    fn object(&mut self, items: &[ObjectItem], scope: &Scope<'_>) -> Values {
        Values::union(items.iter().map(|item| {
            let keys = match item.key.keyword() {
                Some(name) => Values::text(name),
                None => self.expr(&item.key.expr, scope),
            };
            Values::map(&keys, &self.expr(&item.value, scope))
        }))
    }

    fn for_expr(&mut self, for_: &For, scope: &Scope<'_>) -> Values {
        let collection = self.expr(&for_.collection, scope);
        let mut scope = scope.with(&for_.value_name.name, collection.elements());
        if let Some(name) = &for_.key_name {
            let mut keys = collection.keys();
            if collection.can_be_list() {
                keys = keys.or(Values::unknown());
            }
            scope = scope.with(&name.name, keys);
        }

        self.all(&for_.condition, &scope);
        let values = self.expr(&for_.value, &scope);
        match &for_.key {
            Some(key) if for_.group => Values::map(&self.expr(key, &scope), &Values::list(values)),
            Some(key) => Values::map(&self.expr(key, &scope), &values),
            None => Values::list(values),
        }
    }

    fn reference(&mut self, traversal: &Traversal, scope: &Scope<'_>) -> Values {
        if let Some(values) = declared(scope, &traversal.root.name) {
            return follow(values, &traversal.steps);
        }
        let Some((Step::Attr { name, .. }, steps)) = traversal.steps.split_first() else {
            return Values::unknown();
        };

        let values = match (&*traversal.root.name, &**name) {
            ("path", "cwd") => Values::text(&self.context.working_directory()),
            (root, name) => self.resolver.resolve(self, scope.module, root, name, steps),
        };
        follow(self.context.visit(values), steps)
    }
}

fn declared(scope: &Scope<'_>, name: &str) -> Option<Values> {
    let binding = scope.names.iter().rfind(|(declared, _)| declared == name);
    binding.map(|(_, values)| values.clone())
}

fn literal(value: &Literal) -> Values {
    match value {
        Literal::Null => Values::default(),
        Literal::Bool(value) => Values::text(&value.to_string()),
        Literal::Number(text) | Literal::String(text) => Values::text(text),
    }
}

fn follow(values: Values, steps: &[Step]) -> Values {
    steps.iter().fold(values, |values, step| match step {
        Step::Attr { name, .. } => values.index(&Values::text(name)),
        Step::Index { key, .. } => values.index(&literal(key)),
    })
}

/// The operands of a chain of operators. Each operator adds a level to the syntax tree, so recursion would exceed the
/// depth limit on a long chain.
fn operands(mut expr: &Expr) -> Vec<&Expr> {
    let mut operands = Vec::new();
    loop {
        match &expr.kind {
            ExprKind::Binary { left, right, .. } => {
                operands.push(&**right);
                expr = left;
            }
            ExprKind::Unary { operand, .. } => expr = operand,
            _ => break,
        }
    }
    operands.push(expr);
    operands
}
