//! Checks the names in an expression, and wraps each operand in a call to the meter.
//!
//! The *meter* ([`super::meter`]) adds up the cost of an evaluation, and rejects values that are masked, unknown or
//! absent. The [`Access`] of an operand selects the call. `@read` checks only the top level of a value, `@copy` also
//! charges for copying the value, and `@use` checks every part of it. The calls are inserted once, when the expression
//! is compiled:
//!
//! ```text
//! plan.deletes > 0   becomes   @read(@use(@read(plan).deletes) > @use(0))
//! ```
//!
//! The parser has already expanded each CEL macro, such as `all` or `map`, to a loop that is called a *comprehension*.
//! Its *step* runs for each element and updates the *accumulator*, a hidden variable that holds the result.

use std::mem;

use cel::{
    IdedExpr,
    common::ast::{CallExpr, ComprehensionExpr, EntryExpr, Expr, LiteralValue, operators},
};

use super::{
    Variable,
    meter::{Access, IS_UNKNOWN, MATCHES, SPLIT},
};

/// The nesting limit. It is low because the evaluator is recursive, with large stack frames.
const MAX_DEPTH: usize = 40;

/// The functions that an expression may call. Their time and the size of their result are linear in their arguments.
const FUNCTIONS: &[&str] = &[
    "bool",
    "contains",
    "double",
    "endsWith",
    "hasValue",
    "int",
    IS_UNKNOWN,
    "lowerAscii",
    "matches",
    "orValue",
    "size",
    "split",
    "startsWith",
    "string",
    "trim",
    "type",
    "upperAscii",
];
const TYPES: &[&str] = &["bool", "double", "int", "list", "map", "null_type", "string"];

pub(super) fn instrument(tree: &mut IdedExpr, variables: &[Variable]) -> Result<(), String> {
    let mut visitor = Visitor {
        variables: variables
            .iter()
            .map(|(name, fields)| ((*name).to_owned(), *fields))
            .collect(),
        depth: 0,
    };
    visitor.operand(tree, Access::Read)
}

struct Visitor {
    /// The variables in scope with their fields, innermost last.
    variables: Vec<(String, &'static [&'static str])>,
    depth: usize,
}

impl Visitor {
    fn operand(&mut self, node: &mut IdedExpr, access: Access) -> Result<(), String> {
        // Do not wrap the accumulator: the evaluator uses it to recognize the loop of a macro.
        if is_accumulator(node) {
            return Ok(());
        }
        self.visit(node)?;
        wrap(node, access.function());
        Ok(())
    }

    fn visit(&mut self, node: &mut IdedExpr) -> Result<(), String> {
        self.depth += 1;
        if self.depth > MAX_DEPTH {
            return Err(format!(
                "the expression is nested more than {MAX_DEPTH} levels deep"
            ));
        }

        let is_optional = matches!(&node.expr, Expr::Call(call) if [operators::OPT_SELECT, operators::OPT_INDEX].contains(&&*call.func_name));
        match &mut node.expr {
            Expr::Literal(_) => {}
            Expr::Ident(name) => self.check_variable(name)?,
            Expr::Select(select) => {
                self.check_field(&select.operand, &select.field)?;
                self.operand(&mut select.operand, Access::Read)?
            }
            Expr::Call(call) => self.call(call)?,
            Expr::Comprehension(comprehension) => self.comprehension(comprehension)?,
            Expr::List(list) => {
                for element in &mut list.elements {
                    self.operand(element, Access::Copy)?;
                }
            }
            Expr::Map(map) => {
                for entry in &mut map.entries {
                    let EntryExpr::MapEntry(entry) = &mut entry.expr else {
                        return Err(unsupported());
                    };
                    self.operand(&mut entry.key, Access::Use)?;
                    self.operand(&mut entry.value, Access::Copy)?;
                }
            }
            Expr::Struct(_) | Expr::Unspecified => return Err(unsupported()),
        }

        // `a.?b` and `a[?b]` return an optional that holds a copy of the selected value, so the copy is charged.
        if is_optional {
            wrap(node, Access::Copy.function());
        }
        self.depth -= 1;
        Ok(())
    }

    fn check_variable(&self, name: &str) -> Result<(), String> {
        if name.starts_with('@')
            || TYPES.contains(&name)
            || self.variables.iter().any(|(known, _)| known == name)
        {
            return Ok(());
        }

        let mut known: Vec<_> = self.variables.iter().map(|(name, _)| &**name).collect();
        known.sort();
        Err(format!(
            "there is no variable {name:?}; use {}",
            known.join(" or ")
        ))
    }

    fn check_field(&self, operand: &IdedExpr, field: &str) -> Result<(), String> {
        let Expr::Ident(name) = &operand.expr else {
            return Ok(());
        };
        match self.variables.iter().rfind(|(known, _)| known == name) {
            Some((_, fields)) if !fields.is_empty() && !fields.contains(&field) => Err(format!(
                "{name} has no field {field:?}; use one of {}",
                fields.join(", ")
            )),
            _ => Ok(()),
        }
    }

    fn call(&mut self, call: &mut CallExpr) -> Result<(), String> {
        let name = call.func_name.as_str();
        // Only named functions are checked. An operator has a name with other characters, such as `_+_`.
        let is_name_part = |letter: char| letter.is_ascii_alphanumeric() || "._".contains(letter);
        if name.chars().all(is_name_part) && !FUNCTIONS.contains(&name) {
            return Err(format!(
                "there is no function {name:?}; use one of {}",
                FUNCTIONS.join(", ")
            ));
        }

        let compares_with_null = call
            .args
            .iter()
            .any(|argument| argument.expr == Expr::Literal(LiteralValue::Null));
        let accumulates = call.args.first().is_some_and(is_accumulator);

        let operands = call.target.as_deref_mut().into_iter().chain(&mut call.args);
        for (index, operand) in operands.enumerate() {
            // An operand without an access is not wrapped.
            let access = match (name, index) {
                // The meter would reject the unknown value that this function tests for.
                (IS_UNKNOWN, _) => None,
                // Wrapping a step of `map` or `filter` would prevent the evaluator from appending in place.
                (operators::ADD, _) if accumulates => None,
                // A branch becomes the result of the conditional, so it is metered where that result is used.
                (operators::CONDITIONAL, 1..) => None,
                (operators::INDEX | operators::OPT_INDEX | operators::OPT_SELECT, 0) => Some(Access::Read),
                (operators::EQUALS | operators::NOT_EQUALS, _) if compares_with_null => Some(Access::Read),
                ("hasValue" | "size" | "type", _) => Some(Access::Read),
                (operators::ADD | "orValue", _) => Some(Access::Copy),
                _ => Some(Access::Use),
            };
            match access {
                Some(access) => self.operand(operand, access)?,
                None => self.visit(operand)?,
            }
            // Splitting can create one value per byte, so a further call charges for the length of the string.
            if name == "split" && index == 0 {
                wrap(operand, SPLIT);
            }
        }

        // CEL's own `matches` has no limits, so the meter's version replaces it.
        if name == "matches" {
            MATCHES.clone_into(&mut call.func_name);
        }
        Ok(())
    }

    fn comprehension(&mut self, comprehension: &mut ComprehensionExpr) -> Result<(), String> {
        // Each element is copied into the loop variable.
        self.operand(&mut comprehension.iter_range, Access::Copy)?;

        let outer = self.variables.len();
        let names = [&comprehension.iter_var]
            .into_iter()
            .chain(&comprehension.iter_var2);
        self.variables.extend(names.map(|name| (name.clone(), &[][..])));
        self.visit(&mut comprehension.loop_step)?;
        self.variables.truncate(outer);

        // Exceeding the cost limit is an error. `all` and `exists` continue after an error in their step, and stop only
        // after an error in their loop condition. The condition is metered too, so that the limit ends the loop.
        if !matches!(comprehension.loop_cond.expr, Expr::Literal(_)) {
            wrap(&mut comprehension.loop_cond, Access::Read.function());
        }
        Ok(())
    }
}

/// Whether the node is the variable in which a macro collects its result. Only the parser can create a name with `@`.
pub(super) fn is_accumulator(node: &IdedExpr) -> bool {
    matches!(&node.expr, Expr::Ident(name) if name.starts_with('@'))
}

fn wrap(node: &mut IdedExpr, function: &str) {
    let inner = mem::take(node);
    *node = IdedExpr {
        id: inner.id,
        expr: Expr::Call(CallExpr {
            func_name: function.to_owned(),
            target: None,
            args: vec![inner],
        }),
    };
}

fn unsupported() -> String {
    "protocol buffer messages are not supported".to_owned()
}
