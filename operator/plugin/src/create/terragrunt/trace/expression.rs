//! Traces expressions and references.
//!
//! Tracing walks an expression as an evaluator would, but yields a [`Provenance`] instead of a value. That lists the
//! value's *origins*: its sources outside the committed files, which may be secret. For example,
//! `"db-${get_env("STAGE")}"` has the origin `Environment`, and a literal has none. A value without origins is safe to
//! print in the Workspace.

use std::{collections::BTreeMap, path::Path, rc::Rc};

use ashlar_syntax::{Expr, ExprKind, For, Literal, ObjectItem, Step, Traversal};

use super::{Scope, Tracer, dependency};
use crate::create::terragrunt::provenance::{Origin, Part, Provenance, Shape};

/// The size limit of the text that is retained for a template. A longer text cannot be a file path.
const MAX_TEXT: usize = 4096;

impl Tracer<'_> {
    pub(super) fn expression(&mut self, expr: &Expr, scope: &mut Scope) -> Provenance {
        let value = self.nested(|tracer| tracer.node(expr, scope));
        self.trace.placeholders.add(&value);
        value
    }

    fn node(&mut self, expr: &Expr, scope: &mut Scope) -> Provenance {
        match &expr.kind {
            ExprKind::Literal(Literal::String(text)) => {
                self.trace.has_literal_root |=
                    Path::new(&**text).starts_with(&self.context.unit.repository.root);
                Provenance::default().with_text(Some(text))
            }
            ExprKind::Literal(_) | ExprKind::Item => Provenance::default(),
            ExprKind::Traversal(traversal) => self.reference(traversal, scope),
            ExprKind::Relative { source, steps } => follow(self.expression(source, scope), steps),
            ExprKind::Index { collection, key, .. } => {
                let collection = self.expression(collection, scope);
                let key = self.expression(key, scope);
                match key.public_text() {
                    Some(name) => collection.get(name),
                    None => Provenance::derived([&collection, &key]),
                }
            }
            ExprKind::Call(call) => self.call(call, scope),
            ExprKind::Conditional { condition, yes, no } => {
                let [condition, yes, no] = [condition, yes, no].map(|expr| self.expression(expr, scope));
                let result = yes.either(&no).taint(&condition.origins);
                // Remember both results if the condition depends on nothing but environment variables.
                if condition.may_select() && !result.is_object() {
                    result.with_shape(Shape::Choice(Rc::new([yes, no])))
                } else {
                    result
                }
            }
            ExprKind::Parens(inner) | ExprKind::Wrap(inner) => self.expression(inner, scope),
            ExprKind::Splat {
                source: left,
                each: right,
                ..
            }
            | ExprKind::Binary { left, right, .. } => {
                Provenance::derived(&[left, right].map(|expr| self.expression(expr, scope)))
            }
            ExprKind::Unary { operand, .. } | ExprKind::Join(operand) => {
                Provenance::derived([&self.expression(operand, scope)])
            }
            ExprKind::Tuple { items, .. } => Provenance::derived(&self.each(items, scope)),
            ExprKind::Object { items, .. } => self.object(items, scope),
            ExprKind::For(expr) => self.for_expression(expr, scope),
            ExprKind::Template(parts) => self.template(parts, scope),
            ExprKind::JsonScalar(_)
            | ExprKind::JsonString(_)
            | ExprKind::JsonObject(_)
            | ExprKind::Broken => Provenance::unknown(),
        }
    }

    pub(super) fn each<'e>(
        &mut self,
        exprs: impl IntoIterator<Item = &'e Expr>,
        scope: &mut Scope,
    ) -> Vec<Provenance> {
        exprs
            .into_iter()
            .map(|expr| self.expression(expr, scope))
            .collect()
    }

    fn reference(&mut self, traversal: &Traversal, scope: &mut Scope) -> Provenance {
        let root = &*traversal.root.name;
        let steps = &traversal.steps[..];
        if let Some(variable) = scope
            .variables
            .iter()
            .rev()
            .find_map(|variables| variables.find(root))
        {
            return follow(variable, steps);
        }

        let value = match (root, steps.first().and_then(step_name)) {
            ("local", Some(name)) => self.local(name, scope).under(name),
            ("local", None) => {
                let body = scope.body;
                let locals = body.blocks_of("locals").flat_map(|block| &block.body.attributes);
                let locals =
                    locals.map(|local| (local.name.name.to_string(), self.local(&local.name.name, scope)));
                Provenance::object(locals.collect(), None)
            }
            ("dependency", _) => dependency(self.sees_unit_dependencies(scope.is_of_unit)),
            ("include", _) => match &scope.includes[..] {
                [only] if only.label.is_empty() => only.config.clone(),
                includes => {
                    let configs = includes
                        .iter()
                        .map(|include| (include.label.clone(), include.config.clone()));
                    Provenance::object(configs.collect(), Some([Origin::Unknown].into()))
                }
            },
            // `TG_FEATURE` sets feature flags.
            ("feature", _) => Provenance::of([Origin::Environment]),
            _ => Provenance::unknown(),
        };
        follow(value, steps)
    }

    fn local(&mut self, name: &str, scope: &mut Scope) -> Provenance {
        if let Some(known) = scope.locals.get(name) {
            return known.clone();
        }
        let body = scope.body;
        let Some(local) = body
            .blocks_of("locals")
            .find_map(|block| block.body.attribute(name))
        else {
            return Provenance::unknown();
        };

        // If the local refers to itself, directly or not, the lookup above finds this entry and ends the recursion.
        scope.locals.insert(name.to_owned(), Provenance::unknown());
        let variables = std::mem::take(&mut scope.variables);
        let value = self.expression(&local.expr, scope);
        scope.variables = variables;
        scope.locals.insert(name.to_owned(), value.clone());
        value
    }

    fn object(&mut self, items: &[ObjectItem], scope: &mut Scope) -> Provenance {
        let mut object = Provenance::empty();
        let mut named = BTreeMap::new();
        for item in items {
            let key = match item.key.keyword() {
                Some(name) => Provenance::default().with_text(Some(name)),
                None => self.expression(&item.key.expr, scope),
            };
            let value = self.expression(&item.value, scope);
            if let Some(name) = key.public_text() {
                named.insert(name.to_owned(), value);
            } else {
                // A computed key can replace any earlier attribute.
                let earlier = Provenance::object(std::mem::take(&mut named), None);
                object = object.merge(&earlier).merge(&Provenance::derived([&key, &value]));
            }
        }
        object.merge(&Provenance::object(named, None))
    }

    fn for_expression(&mut self, expr: &For, scope: &mut Scope) -> Provenance {
        // If the collection is a dependency's output, make the placeholder for that output a list, as `tolist` does.
        let collection = self.expression(&expr.collection, scope);
        self.trace
            .placeholders
            .add_arguments("tolist", std::slice::from_ref(&collection));

        let names = expr.key_name.iter().chain([&expr.value_name]);
        let variables = names.map(|name| (name.name.to_string(), Provenance::derived([&collection])));
        scope
            .variables
            .push(Provenance::object(variables.collect(), None));
        let results = self.each(expr.key.iter().chain([&expr.value]).chain(&expr.condition), scope);
        scope.variables.pop();
        Provenance::derived(results.iter().chain([&collection]))
    }

    fn template(&mut self, exprs: &[Expr], scope: &mut Scope) -> Provenance {
        let values = self.each(exprs, scope);
        let text: Option<String> = values.iter().map(|value| value.text.as_deref()).collect();
        let whole =
            Provenance::derived(&values).with_text(text.as_deref().filter(|text| text.len() <= MAX_TEXT));

        let parts = exprs.iter().zip(values).map(|(expr, value)| Part {
            name: subject(expr).unwrap_or_default().to_owned(),
            code: self.sources.text(expr.span).unwrap_or_default().to_owned(),
            value,
        });
        whole.with_shape(Shape::Template(parts.collect()))
    }
}

/// Applies the attribute and index steps of a reference to a value.
fn follow(value: Provenance, steps: &[Step]) -> Provenance {
    steps.iter().fold(value, |value, step| {
        // An object converts a numeric index to a key, which can differ from the source text: `[1.0]` selects `"1"`.
        // The result may then be any attribute of the object.
        let is_number = matches!(
            step,
            Step::Index {
                key: Literal::Number(_),
                ..
            }
        );
        match step_name(step) {
            Some(name) if !(is_number && value.is_object()) => value.get(name),
            _ => Provenance::derived([&value]),
        }
    })
}

fn step_name(step: &Step) -> Option<&str> {
    match step {
        Step::Attr { name, .. }
        | Step::Index {
            key: Literal::String(name) | Literal::Number(name),
            ..
        } => Some(name),
        Step::Index { .. } => None,
    }
}

/// The name of the attribute or environment variable that an expression is about.
fn subject(expr: &Expr) -> Option<&str> {
    match &expr.kind {
        ExprKind::Traversal(Traversal { root, steps }) => steps.last().map_or(Some(&*root.name), step_name),
        ExprKind::Relative { steps, .. } => step_name(steps.last()?),
        ExprKind::Call(call) => match (&*call.name.name, &call.args.first()?.kind) {
            ("get_env", ExprKind::Template(parts)) => match &parts.first()?.kind {
                ExprKind::Literal(Literal::String(name)) => Some(name),
                _ => None,
            },
            _ => call.args.iter().find_map(subject),
        },
        _ => None,
    }
}
