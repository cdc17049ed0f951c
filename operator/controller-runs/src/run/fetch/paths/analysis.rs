//! Computes the possible values of expressions, following variables, local values and module outputs.
//!
//! The attributes of resources and data sources are unknown.

use std::{
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
};

use ashlar_addr::Module;
use ashlar_config::{InputValue, LoadedModule, Tree};
use ashlar_funcs::FunctionContext;
use ashlar_syntax::{Body, Expr, ExprKind, For, Literal, ObjectItem, Step, Traversal};

use super::{
    context::{Argument, Context, Uses},
    strings::concatenate,
    values::{Text, Values},
};
use crate::run::variables::ParsedValues;

mod calls;

/// The maximum nesting of expressions, including those that references lead to.
const MAX_DEPTH: usize = 400;
/// The name of the current element of a splat. It is not an identifier.
const SPLAT_ITEM: &str = "*";

/// The inputs of a configuration.
#[derive(Clone, Copy)]
pub(in crate::run::fetch) struct Inputs<'a> {
    /// The values of the root module's variables.
    pub(in crate::run::fetch) values: &'a ParsedValues,
    /// If not, each variable can also have any other value.
    pub(in crate::run::fetch) are_complete: bool,
    /// The value of `terraform.workspace`.
    pub(in crate::run::fetch) workspace: &'a str,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Named {
    Variable,
    Local,
    Output,
}

/// The module in which an expression is evaluated, and the names that enclosing constructs declare.
#[derive(Clone)]
pub(super) struct Scope<'a> {
    pub(super) module: &'a Module,
    pub(super) member: &'a LoadedModule,
    names: Vec<(String, Values)>,
}

impl<'a> Scope<'a> {
    pub(super) fn of((module, member): (&'a Module, &'a LoadedModule)) -> Self {
        let names = Vec::new();
        Self {
            module,
            member,
            names,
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
        if name != "each" && collection.can_be_list() {
            keys = keys.or(Values::unknown());
        }
        self.with(
            name,
            Values::object([("key", keys), ("value", collection.elements())]),
        )
    }
}

pub(super) struct Analysis<'a> {
    tree: &'a Tree,
    inputs: Inputs<'a>,
    pub(super) context: Context<'a>,
    pub(super) uses: Uses,
    named: BTreeMap<(&'a Module, Named, String), Values>,
    /// The local values that an expression refers to.
    pub(super) used_locals: BTreeSet<(&'a Module, String)>,
    depth: usize,
}

impl<'a> Analysis<'a> {
    pub(super) fn new(tree: &'a Tree, inputs: Inputs<'a>, context: Context<'a>) -> Self {
        Self {
            tree,
            inputs,
            context,
            uses: Uses::default(),
            named: BTreeMap::new(),
            used_locals: BTreeSet::new(),
            depth: 0,
        }
    }

    /// Records the strings that a provider or provisioner receives.
    pub(super) fn pass(&mut self, values: &Values, is_command: bool, directories: &BTreeSet<Text>) {
        let (texts, directories) = (values.all_texts(), Rc::new(directories.clone()));
        texts.iter().for_each(|text| self.uses.add_local_argument(text));
        let arguments = texts
            .into_iter()
            .filter(|text| is_command || text.can_leave())
            .map(|text| Argument {
                text,
                is_command,
                directories: directories.clone(),
            });
        for argument in arguments {
            if self.uses.arguments.insert(argument) {
                self.context.grant(2 * size_of::<Argument>());
            }
        }
    }

    pub(super) fn expr(&mut self, expr: &Expr, scope: &Scope<'a>) -> Values {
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

    pub(super) fn all<'e>(
        &mut self,
        exprs: impl IntoIterator<Item = &'e Expr>,
        scope: &Scope<'a>,
    ) -> Vec<Values> {
        exprs.into_iter().map(|expr| self.expr(expr, scope)).collect()
    }

    /// The scope of a block that may have `for_each`.
    pub(super) fn instance_scope(&mut self, for_each: Option<&Expr>, scope: &Scope<'a>) -> Scope<'a> {
        match for_each {
            Some(for_each) => scope.with_iterator("each", &self.expr(for_each, scope)),
            None => scope.clone(),
        }
    }

    fn evaluate(&mut self, expr: &Expr, scope: &Scope<'a>) -> Values {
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
            ExprKind::JsonObject(object) => Values::union(
                object
                    .items
                    .iter()
                    .map(|item| Values::map(&self.expr(&item.key, scope), &self.expr(&item.value, scope))),
            ),
            ExprKind::Broken => Values::unknown(),
        }
    }

    fn object(&mut self, items: &[ObjectItem], scope: &Scope<'a>) -> Values {
        Values::union(items.iter().map(|item| {
            let keys = match item.key.keyword() {
                Some(name) => Values::text(name),
                None => self.expr(&item.key.expr, scope),
            };
            Values::map(&keys, &self.expr(&item.value, scope))
        }))
    }

    fn for_expr(&mut self, for_: &For, scope: &Scope<'a>) -> Values {
        let collection = self.expr(&for_.collection, scope);
        let mut scope = scope.with(&for_.value_name.name, collection.elements());
        if let Some(name) = &for_.key_name {
            let indexes = collection.can_be_list().then(Values::unknown);
            scope = scope.with(&name.name, collection.keys().or(indexes.unwrap_or_default()));
        }
        self.all(&for_.condition, &scope);
        let values = self.expr(&for_.value, &scope);
        match &for_.key {
            Some(key) if for_.group => Values::map(&self.expr(key, &scope), &Values::list(values)),
            Some(key) => Values::map(&self.expr(key, &scope), &values),
            None => Values::list(values),
        }
    }

    fn reference(&mut self, traversal: &Traversal, scope: &Scope<'a>) -> Values {
        if let Some(values) = declared(scope, &traversal.root.name) {
            return follow(values, &traversal.steps);
        }
        let Some((Step::Attr { name, .. }, steps)) = traversal.steps.split_first() else {
            return Values::unknown();
        };
        let values = match (&*traversal.root.name, &**name) {
            ("var", _) => self.named(scope, Named::Variable, name),
            ("local", _) => {
                self.used_locals.insert((scope.module, name.to_string()));
                self.named(scope, Named::Local, name)
            }
            ("module", _) => self.outputs(scope, name, steps),
            ("path", "module") if !scope.module.is_root() => Values::text(&scope.member.folder),
            ("path", "module" | "root") => Values::text("."),
            ("terraform" | "tofu", "workspace") => Values::text(self.inputs.workspace),
            ("path", "cwd") => Values::text(&self.context.working_directory()),
            _ => Values::unknown(),
        };
        follow(self.context.visit(values), steps)
    }

    /// The value of a module call. Only the output that `steps` selects is evaluated, because others can form a cycle.
    fn outputs(&mut self, scope: &Scope<'a>, name: &str, steps: &[Step]) -> Values {
        let child = self.tree.members.get_key_value(&scope.module.child(name));
        let (Some(child), Some(call)) = (child.map(Scope::of), scope.member.module.calls.get(name)) else {
            return Values::unknown();
        };
        let is_repeated = call.count.is_some() || call.for_each.is_some();
        let selected = match steps.get(usize::from(is_repeated)) {
            Some(Step::Attr { name, .. }) => Some(name),
            _ => None,
        };
        let names = child.member.module.outputs.keys();
        let names = names.filter(|name| selected.is_none_or(|selected| selected == *name));
        let outputs = Values::object(names.map(|name| (&**name, self.named(&child, Named::Output, name))));
        match call.for_each {
            Some(_) => Values::map(&Values::unknown(), &outputs),
            None if is_repeated => Values::list(outputs),
            None => outputs,
        }
    }

    pub(super) fn named(&mut self, scope: &Scope<'a>, kind: Named, name: &str) -> Values {
        let key = (scope.module, kind, name.to_owned());
        if let Some(values) = self.named.get(&key) {
            return values.clone();
        }
        // A cycle finds this value.
        self.named.insert(key.clone(), Values::unknown());
        let (scope, module) = (Scope::of((scope.module, scope.member)), &scope.member.module);
        let values = match kind {
            Named::Variable => self.variable(&scope, name),
            Named::Local => module
                .locals
                .get(name)
                .map(|local| self.expr(&local.expr, &scope)),
            Named::Output => module
                .outputs
                .get(name)
                .map(|output| self.expr(&output.value, &scope)),
        };
        let values = values.unwrap_or_else(Values::unknown);
        self.named.insert(key, values.clone());
        values
    }

    fn variable(&mut self, scope: &Scope<'a>, name: &str) -> Option<Values> {
        let variable = scope.member.module.variables.get(name)?;
        let supplied = match scope.module.0.split_last() {
            None => self.inputs.values.get(name).map(|input| match &input.value {
                InputValue::Value(value, _) => Values::of_value(value, false),
                InputValue::Text(text) => Values::text(text),
            }),
            Some((call, parent)) => {
                let parent = Scope::of(self.tree.members.get_key_value(&Module(parent.into()))?);
                let call = parent.member.module.calls.get(call)?;
                let exprs = arguments(&call.body)
                    .into_iter()
                    .filter(|(argument, _)| *argument == name);
                exprs.map(|(_, expr)| expr).next_back().map(|expr| {
                    let instance = self.instance_scope(call.for_each.as_ref(), &parent);
                    self.expr(expr, &instance)
                })
            }
        };
        let default = variable
            .default
            .as_ref()
            .filter(|_| supplied.is_none() || !variable.nullable);
        let default = default.map(|value| Values::of_value(value, false));
        let optional = variable.defaults.iter().flat_map(|defaults| defaults.values());
        let optional = optional.map(|(steps, value)| {
            steps
                .into_iter()
                .fold(Values::of_value(value, false), |inner, step| match step {
                    Some(name) => Values::object([(name, inner)]),
                    None => Values::list(inner),
                })
        });
        let other = (scope.module.is_root() && !self.inputs.are_complete).then(Values::unknown);
        Some(Values::union(
            optional.chain(supplied).chain(default).chain(other),
        ))
    }
}

/// The arguments of a body, in increasing precedence. In JSON, they include the nested blocks.
pub(super) fn arguments(body: &Body) -> Vec<(&str, &Expr)> {
    let unread = body.unread.as_deref();
    let own = body
        .attributes
        .iter()
        .chain(unread.into_iter().flat_map(|unread| unread.properties()));
    let layers = unread
        .into_iter()
        .flat_map(|unread| unread.layers())
        .flat_map(arguments);
    own.map(|argument| (&*argument.name.name, &argument.expr))
        .chain(layers)
        .collect()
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

/// Uses a loop, because a chain of operators is as deep as it is long.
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
