//! Compares a provider's value with an expected value by applying a rule to each pair of nodes.
//!
//! `valid` uses this to check a provider's plan against the configuration, and `compatible` to check a later result
//! against the approved plan. Each supplies a *rule*: a function that examines the two values at one position of the
//! schema, and returns a [`PairDecision`]. This file does the traversal and records the path of each problem.

use ashlar_value::{Path, Type, Value};

use super::{
    Problem,
    node::SchemaNode,
    values::{element_at, elements},
};

/// The values at one node. Each carries the marks of its ancestors.
#[derive(Clone)]
pub(super) struct ValuePair<'s> {
    pub(super) node: SchemaNode<'s>,
    pub(super) expected: Value,
    pub(super) returned: Value,
    /// The value before the change; null if there is none or the rule does not use it.
    pub(super) prior: Value,
}

/// A rule's decision about one pair.
pub(super) enum PairDecision {
    /// The pair and everything in it is valid.
    Accept,
    /// The pair is invalid for these reasons. Its children are not examined.
    Reject(Vec<String>),
    /// The pair is valid if both values have the same keys and each pair of children is valid.
    Descend,
}

impl PairDecision {
    pub(super) fn reject(reason: impl Into<String>) -> Self {
        Self::Reject(vec![reason.into()])
    }
}

impl<'s> ValuePair<'s> {
    pub(super) fn new(node: SchemaNode<'s>, expected: &Value, returned: &Value) -> Self {
        Self {
            node,
            expected: expected.clone(),
            returned: returned.clone(),
            prior: Value::null(Type::Dynamic),
        }
    }

    /// Returns every violation of `rule`, in schema order.
    pub(super) fn problems(&self, rule: fn(&Self) -> PairDecision) -> Vec<Problem> {
        let mut problems = Vec::new();
        self.visit(rule, &mut Path::root(), &mut problems);
        problems
    }

    fn visit(&self, rule: fn(&Self) -> PairDecision, path: &mut Path, problems: &mut Vec<Problem>) {
        match rule(self) {
            PairDecision::Accept => return,
            PairDecision::Reject(reasons) => {
                return problems.extend(reasons.into_iter().map(|reason| Problem::new(path, reason)));
            }
            PairDecision::Descend => {}
        }

        for (step, node, expected) in self.node.children(&self.expected) {
            let Some(returned) = self.node.lookup(&self.returned, &step, node) else {
                problems.push(Problem::new(&path.step(step), "the element is missing"));
                continue;
            };
            let prior = element_at(&self.prior, &step).unwrap_or_else(|| Value::null(Type::Dynamic));
            let child = Self {
                node,
                expected: expected.with_marks(self.expected.marks()),
                returned,
                prior,
            };
            path.0.push(step);
            child.visit(rule, path, problems);
            path.0.pop();
        }

        if !self.node.is_object() {
            let extra = elements(&self.returned)
                .into_iter()
                .filter(|(step, _)| element_at(&self.expected, step).is_none());
            problems
                .extend(extra.map(|(step, _)| Problem::new(&path.step(step), "the element is unexpected")));
        }
    }
}
