//! Evaluates an expression for all plans of some kind at once, to prove that it is false for each of them.
//!
//! The `destroy` module uses this for a destroy that is not planned yet. In every destroy plan, `plan.creates` is 0, so
//! `plan.creates > 0` is always false. `plan.deletes` can be any integer, so `plan.deletes > 0` can be true or false,
//! and nothing is proved.
//!
//! Each node of the expression's tree gets an [`Estimate`] of its results. The tree includes the calls, such as `@read`
//! and `@use`, that the [parent module](super) inserts. An estimate is *exact* if it is the same value for every plan,
//! and *inconclusive* if the node may have any value or fail. If all operands are exact, the real evaluator computes
//! the result. Otherwise the result is inconclusive, unless this file has a rule for the operation.
//!
//! An expression also fails if it exceeds the cost limit, which grows linearly with the plan. A loop over the changes
//! has quadratic cost if the whole loop runs once for each change. An expression with such a loop may exceed the limit,
//! so it is inconclusive. All other expressions are assumed to stay within the limit.

mod estimate;

use cel::{
    IdedExpr, Value as CelValue,
    common::{
        ast::{ComprehensionExpr, EntryExpr, Expr, operators},
        types::{CelOptional, CelString},
    },
};

pub(crate) use self::estimate::{Estimate, Scalar};
use super::{
    Evaluator, Expression,
    meter::{COPY, MATCHES, READ, SPLIT, USE},
    value::{Contents, list},
};

/// For these functions, the types of the operands determine both whether a call fails and the type of its result.
const TYPE_DETERMINED_FUNCTIONS: &[&str] = &[
    operators::EQUALS,
    operators::NOT_EQUALS,
    operators::LESS,
    operators::LESS_EQUALS,
    operators::GREATER,
    operators::GREATER_EQUALS,
    operators::IN,
    operators::LOGICAL_NOT,
    "contains",
    "endsWith",
    "lowerAscii",
    "size",
    "startsWith",
    "trim",
    "upperAscii",
];

/// How often the real evaluator would evaluate a node.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Frequency {
    PerPlan,
    PerChange,
}

/// Whether the expression is false, and does not fail, for all values of the variables that fit their estimates.
pub(crate) fn is_always_false(
    expression: &Expression,
    variables: &[(&str, Estimate)],
    frequency: Frequency,
    cost_limit: u64,
) -> bool {
    let variables = variables
        .iter()
        .map(|(name, estimate)| ((*name).to_owned(), estimate.clone()));
    let mut predictor = Predictor {
        evaluator: Evaluator::new(cost_limit),
        variables: variables.collect(),
        frequency,
        has_quadratic_cost: false,
    };
    let result = predictor.estimate(&expression.tree);

    // An exceeded limit fails the whole expression, even if `&&` or `||` discards the operand that exceeded it.
    let is_affordable = !predictor.has_quadratic_cost && predictor.evaluator.meter.check().is_ok();
    is_affordable && result.as_bool() == Some(false)
}

struct Predictor {
    /// Executes operations on exact operands. Its meter also limits the work of the prediction.
    evaluator: Evaluator<'static>,
    /// The variables in scope, innermost last.
    variables: Vec<(String, Estimate)>,
    /// How often the real evaluator would evaluate the current node.
    frequency: Frequency,
    has_quadratic_cost: bool,
}

impl Predictor {
    fn estimate(&mut self, node: &IdedExpr) -> Estimate {
        if self.evaluator.meter.charge(1).is_err() {
            return Estimate::Inconclusive;
        }

        match &node.expr {
            Expr::Ident(name) => match self.variables.iter().rfind(|(known, _)| known == name) {
                Some((_, estimate)) => estimate.clone(),
                // This is the name of a type.
                None => self.execute(node, &[]),
            },
            Expr::Comprehension(comprehension) => self.comprehension(comprehension),
            Expr::Call(call) => match (call.func_name.as_str(), call.args.as_slice()) {
                (operators::LOGICAL_AND, [left, right]) => self.connective(left, right, false),
                (operators::LOGICAL_OR, [left, right]) => self.connective(left, right, true),
                (operators::CONDITIONAL, [condition, if_true, if_false]) => {
                    self.conditional(condition, if_true, if_false)
                }
                _ => self.operation(node),
            },
            Expr::Literal(_) | Expr::Select(_) | Expr::List(_) | Expr::Map(_) => self.operation(node),
            Expr::Struct(_) | Expr::Unspecified => Estimate::Inconclusive,
        }
    }

    /// Estimates `&&` or `||`. An operand with the `decisive` value is the result, even if the other operand fails.
    fn connective(&mut self, left: &IdedExpr, right: &IdedExpr, decisive: bool) -> Estimate {
        let left = self.estimate(left);
        if left.as_bool() == Some(decisive) {
            return left;
        }
        let right = self.estimate(right);
        if right.as_bool() == Some(decisive) {
            return right;
        }

        if left.scalar() == Some(Scalar::Bool) && right.scalar() == Some(Scalar::Bool) {
            left.union(&right)
        } else {
            Estimate::Inconclusive
        }
    }

    fn conditional(&mut self, condition: &IdedExpr, if_true: &IdedExpr, if_false: &IdedExpr) -> Estimate {
        let condition = self.estimate(condition);
        match condition.as_bool() {
            Some(true) => self.estimate(if_true),
            Some(false) => self.estimate(if_false),
            None if condition.scalar() == Some(Scalar::Bool) => {
                let first = self.estimate(if_true);
                first.union(&self.estimate(if_false))
            }
            None => Estimate::Inconclusive,
        }
    }

    /// Estimates the loop of `all`, `exists`, `exists_one`, `filter` or `map`.
    ///
    /// The loop's condition is ignored, because it only ends a loop whose result can no longer change.
    fn comprehension(&mut self, comprehension: &ComprehensionExpr) -> Estimate {
        let range = self.estimate(&comprehension.iter_range);
        let Some(elements) = range.elements() else {
            return Estimate::Inconclusive;
        };

        let has_any_length = matches!(range, Estimate::ListOf(_));
        let outer_frequency = self.frequency;
        if has_any_length {
            self.has_quadratic_cost |= outer_frequency == Frequency::PerChange;
            self.frequency = Frequency::PerChange;
        }

        let mut accumulator = self.estimate(&comprehension.accu_init);
        for element in elements {
            let variables = [
                (comprehension.accu_var.clone(), accumulator.clone()),
                (comprehension.iter_var.clone(), element),
            ];
            let next = self.estimate_with(variables, &comprehension.loop_step);

            // In a list of any length, the element may be absent or repeated. The union includes the old accumulator,
            // which covers an absent element. If the step changes the accumulator, the union widens to any bool, any
            // int or a list of any length, which covers repetitions.
            accumulator = if has_any_length {
                accumulator.union(&next)
            } else {
                next
            };
        }
        self.frequency = outer_frequency;

        self.estimate_with(
            [(comprehension.accu_var.clone(), accumulator)],
            &comprehension.result,
        )
    }

    fn estimate_with(
        &mut self,
        variables: impl IntoIterator<Item = (String, Estimate)>,
        node: &IdedExpr,
    ) -> Estimate {
        let outer_count = self.variables.len();
        self.variables.extend(variables);
        let estimate = self.estimate(node);
        self.variables.truncate(outer_count);
        estimate
    }

    /// Estimates a node that always evaluates all its operands.
    fn operation(&mut self, node: &IdedExpr) -> Estimate {
        // The template is the node with a variable in place of each operand.
        let mut template = node.clone();
        let mut operands = Vec::new();
        for (index, operand) in operands_of(&mut template).into_iter().enumerate() {
            operands.push(self.estimate(operand));
            operand.expr = Expr::Ident(operand_variable(index));
        }

        if operands.iter().all(|operand| operand.as_exact().is_some()) {
            return self.execute(&template, &operands);
        }
        match (&node.expr, operands.as_slice()) {
            (Expr::Select(select), [object]) if select.test => has_field(object, &select.field),
            (Expr::Select(select), [object]) => field(object, &select.field),
            (Expr::List(list), _) if list.optional_indices.is_empty() => Estimate::list_of(operands),
            (Expr::Call(call), _) => self.inexact_call(&call.func_name, &template, &operands),
            _ => Estimate::Inconclusive,
        }
    }

    /// Estimates a call with at least one operand that is not exact.
    fn inexact_call(&self, function: &str, template: &IdedExpr, operands: &[Estimate]) -> Estimate {
        match (function, operands) {
            (READ | COPY | SPLIT, [operand]) => operand.clone(),
            (USE, [operand]) if operand.is_fully_available() => operand.clone(),
            (operators::INDEX, [object, key]) => field_by_key(object, key),
            (operators::OPT_INDEX | operators::OPT_SELECT, [object, key]) => {
                match field_by_key(object, key).as_exact() {
                    Some(value) => Estimate::exact(Box::new(CelOptional::of(value.clone_as_boxed()))),
                    None => Estimate::Inconclusive,
                }
            }
            (
                operators::EQUALS | operators::NOT_EQUALS,
                [Estimate::Attributes, other] | [other, Estimate::Attributes],
            ) if other.is_null() => Estimate::of_bool(function == operators::NOT_EQUALS),
            (operators::ADD, [left, right]) => left.concatenation(right),
            ("size", [Estimate::ListOf(_)]) => Estimate::Any(Scalar::Int),
            (operators::IN, [item, Estimate::ListOf(elements)]) => self.membership(template, item, elements),
            // Only the pattern can make `matches` fail. If the pattern is exact, one example text shows whether it
            // does.
            (MATCHES, [_, Estimate::Exact(_)]) => self.result_type(template, operands),
            _ if TYPE_DETERMINED_FUNCTIONS.contains(&function) => self.result_type(template, operands),
            _ => Estimate::Inconclusive,
        }
    }

    /// Estimates `in` for a list of any length.
    fn membership(&self, template: &IdedExpr, item: &Estimate, elements: &[Estimate]) -> Estimate {
        let mut result = Estimate::of_bool(false);
        for element in elements {
            let is_equal = match (item.as_exact(), element.as_exact()) {
                (Some(_), Some(element)) => {
                    let container = Estimate::exact(list([element.clone_as_boxed()]));
                    self.execute(template, &[item.clone(), container])
                }
                _ if item.scalar().is_some() && element.scalar().is_some() => Estimate::Any(Scalar::Bool),
                _ => Estimate::Inconclusive,
            };
            result = result.union(&is_equal);
        }
        result
    }

    /// Executes a call with an example for each scalar operand, and keeps only the type of the result.
    fn result_type(&self, template: &IdedExpr, operands: &[Estimate]) -> Estimate {
        let examples: Vec<_> = operands
            .iter()
            .map(|operand| match operand {
                Estimate::Any(scalar) => scalar.example(),
                other => other.clone(),
            })
            .collect();

        let result = self.execute(template, &examples);
        result.scalar().map_or(Estimate::Inconclusive, Estimate::Any)
    }

    /// Runs the real evaluator. The result is inconclusive if that fails, or if an operand is not exact.
    fn execute(&self, template: &IdedExpr, operands: &[Estimate]) -> Estimate {
        let mut scope = self.evaluator.context.new_inner_scope();
        for (index, operand) in operands.iter().enumerate() {
            let Some(value) = operand.as_exact() else {
                return Estimate::Inconclusive;
            };
            if self.evaluator.meter.charge(Contents::of(value).size).is_err() {
                return Estimate::Inconclusive;
            }
            scope.add_variable_as_val(operand_variable(index), value.clone_as_boxed());
        }

        match CelValue::resolve_val(template, &scope) {
            Ok(value) => Estimate::exact(value.into_owned()),
            Err(_) => Estimate::Inconclusive,
        }
    }
}

/// The variable that stands for an operand in a template. No expression can declare a variable with this name.
fn operand_variable(index: usize) -> String {
    format!("@{index}")
}

fn operands_of(node: &mut IdedExpr) -> Vec<&mut IdedExpr> {
    let mut operands = Vec::new();
    match &mut node.expr {
        Expr::Call(call) => {
            operands.extend(call.target.as_deref_mut());
            operands.extend(&mut call.args);
        }
        Expr::Select(select) => operands.push(&mut *select.operand),
        Expr::List(list) => operands.extend(&mut list.elements),
        Expr::Map(map) => {
            for entry in &mut map.entries {
                if let EntryExpr::MapEntry(entry) = &mut entry.expr {
                    operands.extend([&mut entry.key, &mut entry.value]);
                }
            }
        }
        _ => {}
    }
    operands
}

fn has_field(object: &Estimate, name: &str) -> Estimate {
    match object {
        Estimate::Record(fields) => Estimate::of_bool(fields.contains_key(name)),
        Estimate::Attributes => Estimate::Any(Scalar::Bool),
        _ => Estimate::Inconclusive,
    }
}

fn field(object: &Estimate, name: &str) -> Estimate {
    match object {
        Estimate::Record(fields) => fields.get(name).cloned().unwrap_or(Estimate::Inconclusive),
        _ => Estimate::Inconclusive,
    }
}

fn field_by_key(object: &Estimate, key: &Estimate) -> Estimate {
    match key.as_exact().and_then(|key| key.downcast_ref::<CelString>()) {
        Some(name) => field(object, name.inner()),
        None => Estimate::Inconclusive,
    }
}
