//! Follows references through local values, variables and outputs, to the attributes that they select.
//!
//! Nothing is evaluated. The search narrows a reference only where the syntax shows which part is used. It needs the
//! module tree that the engine has already walked, because bodies in JSON syntax are decoded only during that walk.
//!
//! A *subject* is the thing that a reference names, and a *selector* is the path to the part of it that is used. For
//! example, with `local.db = { host = data.a.b.host, password = var.p }`, the expression `local.db.host` uses the
//! subject `local.db` with the selector `["host"]`. Following that use reaches `data.a.b.host`, but not `var.p`.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use ashlar_addr::{Module, Resource};
use ashlar_config::{ResourceConfig, Tree};
use ashlar_eval::{Reference, Subject, traversals};
use ashlar_syntax::{Body, Expr, ExprKind, Literal, ObjectItem, Traversal};

use crate::selector::{self, Key, Selector};

/// The maximum number of distinct selectors for one subject, which bounds the search. Beyond it, a reference with a new
/// selector counts as a use of the whole subject.
const MAX_SELECTORS: usize = 256;

/// The place where an expression is evaluated.
#[derive(Clone)]
pub(crate) struct Context<'t> {
    pub(crate) module: Module,
    /// The expression that supplies `each.value`.
    pub(crate) for_each: Option<&'t Expr>,
}

impl<'t> Context<'t> {
    pub(crate) fn of_module(module: &Module) -> Self {
        Self {
            module: module.clone(),
            for_each: None,
        }
    }

    pub(crate) fn of_resource(module: &Module, config: &'t ResourceConfig) -> Self {
        Self {
            module: module.clone(),
            for_each: config.for_each.as_ref(),
        }
    }
}

/// A reference that the search has reached.
pub(crate) struct Use<'t> {
    pub(crate) module: Module,
    pub(crate) reference: Reference<'t>,
    /// The part of the subject that is used. It starts at the whole resource or module call, so it includes an instance
    /// key and the name of a module's output.
    pub(crate) selector: Selector,
}

/// An expression, and the parts of its value that are used.
struct Pending<'t> {
    context: Context<'t>,
    expr: &'t Expr,
    selector: Selector,
}

/// A search through references. The caller adds expressions, takes each [`Use`] that they lead to from
/// [`Trace::next_use`], and decides whether to [follow](Trace::follow) it. Each use is returned once.
pub(crate) struct Trace<'t> {
    tree: &'t Tree,
    /// The expressions that are not visited yet.
    pending: Vec<Pending<'t>>,
    /// The uses that are not yielded yet.
    found: Vec<Use<'t>>,
    /// The selectors with which each subject has been reached.
    seen: HashMap<(Module, Subject), BTreeSet<Selector>>,
    /// Caches the arguments of the call of each module.
    call_arguments: HashMap<Module, BTreeMap<Arc<str>, &'t Expr>>,
}

impl<'t> Trace<'t> {
    pub(crate) fn new(tree: &'t Tree) -> Self {
        Self {
            tree,
            pending: Vec::new(),
            found: Vec::new(),
            seen: HashMap::new(),
            call_arguments: HashMap::new(),
        }
    }

    /// Adds expressions whose whole values are used.
    pub(crate) fn add_all(&mut self, context: &Context<'t>, exprs: impl IntoIterator<Item = &'t Expr>) {
        for expr in exprs {
            self.add(context, expr, Selector::new());
        }
    }

    fn add(&mut self, context: &Context<'t>, expr: &'t Expr, selector: Selector) {
        let context = context.clone();
        self.pending.push(Pending {
            context,
            expr,
            selector,
        });
    }

    /// Adds the expressions that determine the selected parts of a block's value.
    pub(crate) fn add_body(&mut self, context: &Context<'t>, body: &'t Body, selector: &[Key]) {
        let (name, rest) = match selector {
            [Some(name), rest @ ..] => (Some(name.as_str()), rest),
            _ => (None, &[][..]),
        };
        let is_selected = |other: &str| name.is_none_or(|name| name == other);

        let body = body.decoded();
        for attribute in &body.attributes {
            if is_selected(&attribute.name.name) {
                self.add(context, &attribute.expr, rest.to_vec());
            }
        }

        // A list of blocks has an index before the next name.
        let inner = match rest {
            [Some(index), inner @ ..] if index.parse::<usize>().is_ok() => inner,
            rest => rest,
        };
        for block in &body.blocks {
            match (&*block.kind.name, block.labels.as_slice()) {
                ("dynamic", [kind]) if is_selected(&kind.name) => self.add_body(context, &block.body, &[]),
                (kind, []) if is_selected(kind) => self.add_body(context, &block.body, inner),
                (kind, _) if is_selected(kind) => self.add_body(context, &block.body, &[]),
                _ => {}
            }
        }
    }

    pub(crate) fn next_use(&mut self) -> Option<Use<'t>> {
        while self.found.is_empty() {
            let Pending {
                context,
                expr,
                selector,
            } = self.pending.pop()?;
            self.visit(&context, expr, selector);
        }
        self.found.pop()
    }

    /// Adds the expressions that define the selected value. For a resource, these are all of its arguments.
    pub(crate) fn follow(&mut self, used: &Use<'t>) {
        let module = &used.module;
        let Some(member) = self.tree.members.get(module) else {
            return;
        };

        match &used.reference.subject {
            Subject::Local(name) => {
                if let Some(local) = member.module.locals.get(name) {
                    self.add(&Context::of_module(module), &local.expr, used.selector.clone());
                }
            }
            Subject::Var(name) => self.follow_variable(module, name, &used.selector),
            Subject::Module { call, .. } => self.follow_call(&module.child(call.clone()), &used.selector),
            Subject::Resource(resource) => {
                if let Some(config) = member.module.resources.get(resource) {
                    self.add_body(&Context::of_resource(module, config), &config.body, &[]);
                }
            }
            _ => {}
        }
    }

    fn follow_variable(&mut self, module: &Module, name: &str, selector: &[Key]) {
        let tree = self.tree;
        let Some((parent, call)) = tree.call(module) else {
            return;
        };

        let arguments = self.call_arguments.entry(module.clone());
        let arguments = arguments.or_insert_with(|| tree.arguments(module));
        if let Some(&expr) = arguments.get(name) {
            let context = Context {
                module: parent,
                for_each: call.for_each.as_ref(),
            };
            self.add(&context, expr, selector.to_vec());
        }
    }

    fn follow_call(&mut self, module: &Module, selector: &[Key]) {
        let (Some((_, call)), Some(member)) = (self.tree.call(module), self.tree.members.get(module)) else {
            return;
        };

        // In a call with `count` or `for_each`, the instance key precedes the name of the output.
        let is_repeated = call.count.is_some() || call.for_each.is_some();
        let (name, rest) = match selector.get(usize::from(is_repeated)..) {
            Some([name, rest @ ..]) => (name.as_deref(), rest),
            _ => (None, &[][..]),
        };

        let context = Context::of_module(module);
        for (declared, output) in &member.module.outputs {
            if name.is_none_or(|name| name == &**declared) {
                self.add(&context, &output.value, rest.to_vec());
            }
        }
    }

    /// Passes the selector on to the operands of an expression. An operand is used as a whole unless the syntax shows
    /// which of its parts reach the result.
    ///
    /// For example, `(c ? a : b).x` uses `a.x`, `b.x` and all of `c`.
    fn visit(&mut self, context: &Context<'t>, expr: &'t Expr, selector: Selector) {
        // In a selector, the key `None` selects every element.
        let prefixed = |prefix: Selector| [prefix, selector.clone()].concat();
        match &expr.kind {
            ExprKind::Traversal(traversal) => self.visit_traversal(context, traversal, &selector),
            ExprKind::Parens(inner) | ExprKind::Wrap(inner) => self.add(context, inner, selector),
            ExprKind::JsonString(string) => {
                if let Ok(Some(template)) = string.template() {
                    self.add(context, template, selector);
                }
            }
            ExprKind::Relative { source, steps } => {
                self.add(context, source, prefixed(selector::of_steps(steps)));
            }
            ExprKind::Index { collection, key, .. } => {
                self.add(context, collection, prefixed(vec![None]));
                self.add_all(context, [&**key]);
            }
            ExprKind::Splat { source, each, .. } => match (&each.kind, self.is_counted(context, source)) {
                (ExprKind::Relative { source: item, steps }, true) if matches!(item.kind, ExprKind::Item) => {
                    self.add(context, source, [vec![None], selector::of_steps(steps)].concat());
                }
                _ => self.add_all(context, [&**source, &**each]),
            },
            ExprKind::Conditional { condition, yes, no } => {
                self.add_all(context, [&**condition]);
                self.add(context, yes, selector.clone());
                self.add(context, no, selector);
            }
            ExprKind::Object { items, .. } => self.visit_object(context, items, &selector),
            ExprKind::Call(call) if &*call.name.name == "merge" && !call.expand_last => {
                for argument in &call.args {
                    self.add(context, argument, selector.clone());
                }
            }
            ExprKind::Call(call) => self.add_all(context, &call.args),
            ExprKind::Tuple { items, .. } | ExprKind::Template(items) => self.add_all(context, items),
            ExprKind::Binary { left, right, .. } => self.add_all(context, [&**left, &**right]),
            _ => {
                for traversal in traversals(expr) {
                    self.visit_traversal(context, traversal, &[]);
                }
            }
        }
    }

    fn visit_object(&mut self, context: &Context<'t>, items: &'t [ObjectItem], selector: &[Key]) {
        let (name, rest) = match selector {
            [name, rest @ ..] => (name.as_deref(), rest),
            [] => (None, selector),
        };

        for item in items {
            let key = item.key.keyword().or(match &item.key.expr.kind {
                ExprKind::Literal(Literal::String(text)) => Some(text),
                _ => None,
            });

            if key.is_none() {
                self.add_all(context, [&item.key.expr]);
            }
            let may_be_selected = key.is_none() || name.is_none() || key == name;
            if may_be_selected {
                self.add(context, &item.value, rest.to_vec());
            }
        }
    }

    /// Whether the expression is a whole resource with `count`, and is therefore known to be a list. A splat wraps any
    /// value that is not a list in one, so the selector of a splat is known only for such a resource.
    fn is_counted(&self, context: &Context<'t>, expr: &Expr) -> bool {
        let ExprKind::Traversal(traversal) = &expr.kind else {
            return false;
        };
        let Ok(Some(reference)) = Reference::parse(traversal) else {
            return false;
        };
        let Subject::Resource(resource) = &reference.subject else {
            return false;
        };

        let config = self.resource(context, resource);
        traversal.steps.len() == reference.consumed && config.is_some_and(|config| config.count.is_some())
    }

    fn resource(&self, context: &Context<'t>, resource: &Resource) -> Option<&'t ResourceConfig> {
        self.tree
            .resource(&resource.within_config(context.module.clone()))
    }

    /// Records the use of a reference. `rest` selects the used part of the reference's value.
    fn visit_traversal(&mut self, context: &Context<'t>, traversal: &'t Traversal, rest: &[Key]) {
        let Ok(Some(reference)) = Reference::parse(traversal) else {
            return;
        };

        let steps = traversal.steps.get(reference.consumed..).unwrap_or_default();
        let mut selector = [&selector::of_steps(steps), rest].concat();

        let subject = match &reference.subject {
            // Only `each.value` is followed, because `each.key` is already part of the instance's address.
            Subject::Each(name) => {
                if &**name == "value"
                    && let Some(for_each) = context.for_each
                {
                    selector.insert(0, None);
                    self.add(&Context::of_module(&context.module), for_each, selector);
                }
                return;
            }
            Subject::Module { call, .. } => Subject::Module {
                call: call.clone(),
                output: None,
            },
            // A reference to the iterator of a `dynamic` block parses like a reference to a resource. Skip it: the
            // module declares no such resource.
            Subject::Resource(resource) if self.resource(context, resource).is_none() => return,
            subject => subject.clone(),
        };

        let seen = self.seen.entry((context.module.clone(), subject)).or_default();
        if seen.len() >= MAX_SELECTORS && !seen.contains(&selector) {
            selector.clear();
        }
        if seen.insert(selector.clone()) {
            self.found.push(Use {
                module: context.module.clone(),
                reference,
                selector,
            });
        }
    }
}
