//! Finds operations that always fail and comparisons that are never true, by inferring types from the built-in variables.
//!
//! It reports only mistakes that apply to every plan, so it assumes nothing about the values of resource attributes.

mod literals;

use std::collections::BTreeSet;

use cel::{
    IdedExpr,
    common::ast::{CallExpr, ComprehensionExpr, EntryExpr, Expr, LiteralValue, operators},
};

use self::literals::Side;
use super::{
    Variable,
    instrument::is_accumulator,
    meter::{self, IS_UNKNOWN},
    types::{NameKind, Type, Values},
};

/// How many patterns of `matches` are checked in one expression. Compiling a pattern is slow, and this
/// check has no cost limit.
const MAX_PATTERNS: usize = 8;

#[derive(Default)]
pub(crate) struct Report {
    pub(crate) warnings: BTreeSet<String>,
    /// The resource types, providers, namespaces and attributes that the expression names. A caller that knows the real
    /// names can use them to find misspellings.
    pub(crate) names: BTreeSet<(NameKind, String)>,
}

/// Finds the probable mistakes in an expression, and collects the names that it uses.
///
/// The expression must have passed `instrument`, which bounds its depth and rejects unknown variables.
pub(super) fn check(tree: &IdedExpr, variables: &[Variable]) -> Report {
    let mut checker = Checker {
        variables,
        locals: Vec::new(),
        patterns: 0,
        report: Report::default(),
    };
    let result = checker.operand(tree);
    checker.require(&result, &Type::Bool, "the result");
    checker.report
}

struct Checker<'a> {
    variables: &'a [Variable],
    /// The loop variables in scope, innermost last.
    locals: Vec<(String, Type)>,
    /// How many patterns of `matches` have been compiled.
    patterns: usize,
    report: Report,
}

struct Operand {
    /// Identifies the operand in a message.
    name: String,
    ty: Type,
}

impl Operand {
    /// Returns `None` unless the operand is known to be a list.
    fn element(&self) -> Option<Self> {
        Some(Self {
            name: "a list element".to_owned(),
            ty: self.ty.element()?,
        })
    }
}

impl Checker<'_> {
    fn warn(&mut self, warning: String) {
        self.report.warnings.insert(warning);
    }

    fn operand(&mut self, node: &IdedExpr) -> Operand {
        Operand {
            name: describe(node),
            ty: self.infer(node),
        }
    }

    fn infer(&mut self, node: &IdedExpr) -> Type {
        match &node.expr {
            Expr::Literal(LiteralValue::String(text)) => Type::Literals([text.inner().to_owned()].into()),
            Expr::Literal(LiteralValue::Int(_) | LiteralValue::UInt(_) | LiteralValue::Double(_)) => {
                Type::Number
            }
            Expr::Literal(LiteralValue::Boolean(_)) => Type::Bool,
            Expr::Literal(LiteralValue::Null) => Type::Null,
            Expr::Ident(name) => self.variable(name),
            Expr::Select(select) => {
                let object = self.operand(&select.operand);
                let ty = self.field(&object, &select.field);
                if select.test { Type::Bool } else { ty }
            }
            Expr::Call(call) => self.call(call),
            Expr::Comprehension(comprehension) => self.comprehension(comprehension),
            Expr::List(list) => {
                let elements = list.elements.iter().map(|element| self.infer(element));
                Type::List(Box::new(elements.reduce(Type::union).unwrap_or(Type::Any)))
            }
            Expr::Map(map) => {
                for entry in &map.entries {
                    if let EntryExpr::MapEntry(entry) = &entry.expr {
                        self.infer(&entry.key);
                        self.infer(&entry.value);
                    }
                }
                Type::Any
            }
            Expr::Literal(LiteralValue::Bytes(_)) | Expr::Struct(_) | Expr::Unspecified => Type::Any,
        }
    }

    fn variable(&self, name: &str) -> Type {
        if let Some((_, ty)) = self.locals.iter().rfind(|local| local.0 == name) {
            return ty.clone();
        }
        let builtin = self.variables.iter().find(|variable| variable.0 == name);
        builtin.map_or(Type::Any, |variable| Type::Object(variable.0))
    }

    fn field(&mut self, object: &Operand, field: &str) -> Type {
        let name = &object.name;
        if let Type::Object(variable) = object.ty {
            let known = self.variables.iter().find(|known| known.0 == variable);
            let fields = known.map(|known| known.1).unwrap_or_default();
            if fields.contains(&field) {
                return Type::of_field(variable, field);
            }
            self.warn(format!(
                "{name} has no field {field:?}; use one of {}",
                fields.join(", ")
            ));
        } else if object.ty == Type::Resource {
            self.report.names.insert((NameKind::Attribute, field.to_owned()));
        } else if let Some(noun) = object.ty.noun() {
            self.warn(format!("{name} is {noun}, so it has no field {field:?}"));
        }
        Type::Any
    }

    fn index(&mut self, container: &Operand, key: &Operand) -> Type {
        if let Some(element) = container.element() {
            self.require(key, &Type::Number, "a list index");
            return element.ty;
        }
        let Type::Literals(fields) = &key.ty else {
            return Type::Any;
        };
        let types = fields.iter().map(|field| self.field(container, field));
        types.reduce(Type::union).unwrap_or(Type::Any)
    }

    fn call(&mut self, call: &CallExpr) -> Type {
        let nodes = call.target.as_deref().into_iter().chain(&call.args);
        let operands: Vec<_> = nodes.map(|node| self.operand(node)).collect();
        let function = call.func_name.as_str();

        match (function, &operands[..]) {
            (
                operators::EQUALS
                | operators::NOT_EQUALS
                | operators::LESS
                | operators::LESS_EQUALS
                | operators::GREATER
                | operators::GREATER_EQUALS,
                [left, right],
            ) => {
                self.check_comparison(call, left, right);
                Type::Bool
            }
            (operators::IN, [item, container]) => {
                self.check_membership(call, item, container);
                Type::Bool
            }
            (operators::LOGICAL_AND | operators::LOGICAL_OR | operators::LOGICAL_NOT, _) => {
                for operand in &operands {
                    self.require(operand, &Type::Bool, "a condition");
                }
                Type::Bool
            }
            (operators::CONDITIONAL, [condition, first, second]) => {
                self.require(condition, &Type::Bool, "a condition");
                // The parser expands `filter` to a loop whose step is `condition ? accumulator + [item] : accumulator`.
                // The *accumulator* is the list built so far. The second branch adds nothing to that list, so the first
                // branch alone determines the type of the result.
                if call.args.last().is_some_and(is_accumulator) {
                    first.ty.clone()
                } else {
                    first.ty.clone().union(second.ty.clone())
                }
            }
            (operators::INDEX, [container, key]) => self.index(container, key),
            (operators::OPT_INDEX | operators::OPT_SELECT, [container, key]) => {
                self.index(container, key);
                Type::Any
            }
            // An addition to the accumulator is the step of a `map`, `filter` or `exists_one` loop.
            (operators::ADD, [_, item]) if call.args.first().is_some_and(is_accumulator) => item.ty.clone(),
            (
                operators::ADD
                | operators::SUBSTRACT
                | operators::MULTIPLY
                | operators::DIVIDE
                | operators::MODULO,
                [left, right],
            ) => {
                self.require_same_type(left, right);
                match left.ty {
                    Type::Count if function == operators::ADD && right.ty == Type::Count => Type::Count,
                    Type::Number | Type::Count => Type::Number,
                    Type::Text(_) | Type::Literals(_) => Type::Text(Values::Any),
                    _ => Type::Any,
                }
            }
            _ => self.function(function, &operands),
        }
    }

    /// Checks a call of a named function, and returns the type of its result.
    fn function(&mut self, function: &str, operands: &[Operand]) -> Type {
        let text = Type::Text(Values::Any);
        match (function, operands) {
            ("contains" | "endsWith" | "matches" | "startsWith", [subject, argument]) => {
                for operand in [subject, argument] {
                    self.require(operand, &text, &format!("an argument of {function}"));
                }
                self.check_string_function(function, &subject.ty, &argument.ty);
                Type::Bool
            }
            ("lowerAscii" | "trim" | "upperAscii", [subject]) => {
                self.require(subject, &text, &format!("the argument of {function}"));
                text
            }
            ("split", _) => Type::List(Box::new(text)),
            ("string", _) => text,
            ("size", _) => Type::Count,
            ("double" | "int", _) => Type::Number,
            ("bool" | "hasValue" | IS_UNKNOWN, _) => Type::Bool,
            _ => Type::Any,
        }
    }

    fn check_comparison(&mut self, call: &CallExpr, left: &Operand, right: &Operand) {
        let operator = call.func_name.as_str();
        if let [left_node, right_node] = &call.args[..] {
            self.check_literal(operator, left, Side::Left, right_node);
            self.check_literal(operator, right, Side::Right, left_node);
        }

        if matches!(operator, operators::EQUALS | operators::NOT_EQUALS) {
            self.compare(left, right);
        } else {
            self.require_same_type(left, right);
        }
    }

    /// Checks `item in container`.
    fn check_membership(&mut self, call: &CallExpr, item: &Operand, container: &Operand) {
        for node in call.args.last().and_then(literals::elements).unwrap_or_default() {
            self.check_literal(operators::EQUALS, item, Side::Left, node);
        }

        match (container.element(), &container.ty) {
            (Some(element), _) => self.compare(item, &element),
            (None, Type::Object(_) | Type::Resource) => drop(self.index(container, item)),
            (None, _) => self.require_list(container, "the right operand of in"),
        }
    }

    fn comprehension(&mut self, comprehension: &ComprehensionExpr) -> Type {
        let range = self.operand(&comprehension.iter_range);
        if !matches!(range.ty, Type::Object(_)) {
            self.require_list(&range, "the target of a macro");
        }

        let element = range.element().map_or(Type::Any, |element| element.ty);
        self.locals.push((comprehension.iter_var.clone(), element));
        let step = self.infer(&comprehension.loop_step);
        self.locals.pop();

        // `map` and `filter` start with an empty list, and return a list. The other macros return a bool.
        match comprehension.accu_init.expr {
            Expr::List(_) => step,
            _ => Type::Bool,
        }
    }

    fn compare(&mut self, left: &Operand, right: &Operand) {
        if let (Some(left), Some(right)) = (left.element(), right.element()) {
            return self.compare(&left, &right);
        }

        match (&left.ty, &right.ty) {
            (Type::Text(values), Type::Literals(texts)) | (Type::Literals(texts), Type::Text(values)) => {
                for text in texts {
                    if let Some(warning) = values.exclusion(text) {
                        self.warn(warning);
                    } else if let Values::Names(kind) = values {
                        self.report.names.insert((*kind, text.clone()));
                    }
                }
            }
            _ => self.require_same_type(left, right),
        }
    }

    /// Checks the comparison of `operand` with `other`, if that is a literal number or list.
    fn check_literal(&mut self, operator: &str, operand: &Operand, side: Side, other: &IdedExpr) {
        match operand.ty {
            Type::Count if literals::is_constant(operator, side, other) => self.warn(format!(
                "{} is never negative, so its comparison with {} always has the same result",
                operand.name,
                describe(other)
            )),
            Type::Actions => self.report.warnings.extend(literals::impossible_actions(other)),
            _ => {}
        }
    }

    fn require_same_type(&mut self, left: &Operand, right: &Operand) {
        if let (Some(one), Some(other)) = (left.ty.noun(), right.ty.noun())
            && one != other
        {
            self.warn(format!("{} is {one}, but {} is {other}", left.name, right.name));
        }
    }

    fn require(&mut self, operand: &Operand, expected: &Type, role: &str) {
        if let (Some(actual), Some(expected)) = (operand.ty.noun(), expected.noun())
            && actual != expected
        {
            self.warn(format!(
                "{} is {actual}, but {role} must be {expected}",
                operand.name
            ));
        }
    }

    fn require_list(&mut self, operand: &Operand, role: &str) {
        self.require(operand, &Type::List(Box::new(Type::Any)), role);
    }

    fn check_string_function(&mut self, function: &str, subject: &Type, argument: &Type) {
        let Type::Literals(texts) = argument else { return };
        let values = match subject {
            Type::Text(values) => *values,
            _ => Values::Any,
        };

        for text in texts.iter().map(String::as_str) {
            let warning = match function {
                "contains" => values.mismatch(function, text, |value| value.contains(text)),
                "endsWith" => values.mismatch(function, text, |value| value.ends_with(text)),
                "startsWith" => values.mismatch(function, text, |value| value.starts_with(text)),
                // The remaining function is `matches`.
                _ if self.patterns == MAX_PATTERNS => return,
                _ => {
                    self.patterns += 1;
                    match meter::compile(text) {
                        Ok(regex) => {
                            values.mismatch(function, text, |value| regex.is_match(value.as_bytes()))
                        }
                        Err(error) => Some(format!("{error}: {text:?}")),
                    }
                }
            };

            if warning.is_none()
                && function == "startsWith"
                && values == Values::Names(NameKind::ResourceType)
            {
                self.report
                    .names
                    .insert((NameKind::ResourceType, format!("{text}*")));
            }
            self.report.warnings.extend(warning);
        }
    }
}

fn describe(node: &IdedExpr) -> String {
    match &node.expr {
        Expr::Ident(name) => name.clone(),
        Expr::Select(select) if !select.test => match select.operand.expr {
            Expr::Ident(_) | Expr::Select(_) => format!("{}.{}", describe(&select.operand), select.field),
            _ => format!("the field {}", select.field),
        },
        Expr::Literal(LiteralValue::String(text)) => format!("{:?}", text.inner()),
        Expr::Literal(LiteralValue::Int(number)) => number.inner().to_string(),
        _ => "an operand".to_owned(),
    }
}

#[cfg(test)]
mod tests;
