//! Prints the trees of both parsers in one notation, so that they can be compared as text.
//!
//! Operators are fully parenthesized and template text is concatenated. hcl-rs stores the steps after a splat as a
//! flat list, so the extent of a splat is not compared.

use ashlar_syntax::{BinaryOp, Body, Expr, ExprKind, Literal, Step, UnaryOp};
use hcl::{
    expr::{Expression, ObjectKey, Operation, TraversalOperator},
    template::{Directive, Element, Template},
};
use unicode_normalization::UnicodeNormalization;

fn list<T>(items: impl IntoIterator<Item = T>, print: impl Fn(T) -> String) -> String {
    items.into_iter().map(print).collect::<Vec<_>>().join(", ")
}

pub(crate) fn ashlar(body: &Body) -> String {
    let attributes = body
        .attributes
        .iter()
        .map(|item| format!("{} = {}\n", item.name.name, our_expr(&item.expr)));
    let blocks = body.blocks.iter().map(|block| {
        let labels = list(&block.labels, |label| label.name.to_string());
        format!("{} [{labels}] {{\n{}}}\n", block.kind.name, ashlar(&block.body))
    });
    attributes.chain(blocks).collect()
}

pub(crate) fn hcl_rs(body: &hcl::Body) -> String {
    let attributes = body
        .attributes()
        .map(|item| format!("{} = {}\n", item.key, their_expr(&item.expr)));
    let blocks = body.blocks().map(|block| {
        let labels = list(&block.labels, |label| label.as_str().to_owned());
        format!("{} [{labels}] {{\n{}}}\n", block.identifier, hcl_rs(&block.body))
    });
    attributes.chain(blocks).collect()
}

fn our_expr(expr: &Expr) -> String {
    match &expr.kind {
        ExprKind::Literal(value) => our_literal(value),
        ExprKind::Traversal(path) => format!("{}{}", path.root.name, our_steps(&path.steps)),
        ExprKind::Relative { source, steps } => our_expr(source) + &our_steps(steps),
        ExprKind::Index { collection, key, .. } => format!("{}[{}]", our_expr(collection), our_expr(key)),
        ExprKind::Splat { source, each, .. } => format!("{}[*]{}", our_expr(source), our_expr(each)),
        ExprKind::Item => String::new(),
        ExprKind::Call(call) => format!(
            "{}({}; {})",
            call.name.name,
            list(&call.args, our_expr),
            call.expand_last
        ),
        ExprKind::Conditional { condition, yes, no } => {
            format!("({} ? {} : {})", our_expr(condition), our_expr(yes), our_expr(no))
        }
        ExprKind::Binary { op, left, right } => {
            format!("({} {} {})", our_expr(left), symbol(*op), our_expr(right))
        }
        ExprKind::Unary { op, operand, .. } => {
            format!(
                "{}{}",
                if *op == UnaryOp::Not { '!' } else { '-' },
                our_expr(operand)
            )
        }
        ExprKind::Parens(inner) => format!("({})", our_expr(inner)),
        ExprKind::Tuple { items, .. } => format!("[{}]", list(items, our_expr)),
        ExprKind::Object { items, .. } => format!(
            "{{{}}}",
            list(items, |item| format!(
                "{} = {}",
                our_expr(&item.key.expr),
                our_expr(&item.value)
            ))
        ),
        ExprKind::For(each) => for_loop(
            [
                each.key_name.as_ref().map_or("", |key| &key.name),
                &each.value_name.name,
            ],
            [
                our_expr(&each.collection),
                list(&each.key, our_expr),
                our_expr(&each.value),
                list(&each.condition, our_expr),
            ],
            each.group,
        ),
        ExprKind::Template(parts) => format!("«{}»", parts.iter().map(our_part).collect::<String>()),
        ExprKind::Wrap(inner) => format!("«‹{}›»", our_expr(inner)),
        ExprKind::Join(inner) => our_expr(inner),
        other => format!("{other:?}"),
    }
}

fn our_part(part: &Expr) -> String {
    match &part.kind {
        ExprKind::Literal(Literal::String(text)) => text.to_string(),
        _ => format!("‹{}›", our_expr(part)),
    }
}

fn our_literal(literal: &Literal) -> String {
    match literal {
        Literal::Null => "null".to_owned(),
        Literal::Bool(boolean) => boolean.to_string(),
        Literal::Number(digits) => list(digits.parse::<f64>(), |number| number.to_string()),
        Literal::String(text) => format!("«{text}»"),
    }
}

fn our_steps(steps: &[Step]) -> String {
    steps
        .iter()
        .map(|step| match step {
            Step::Attr { name, .. } => format!(".{name}"),
            Step::Index { key, .. } => format!("[{}]", our_literal(key)),
        })
        .collect()
}

fn symbol(op: BinaryOp) -> &'static str {
    match op {
        BinaryOp::Or => "||",
        BinaryOp::And => "&&",
        BinaryOp::Equal => "==",
        BinaryOp::NotEqual => "!=",
        BinaryOp::Greater => ">",
        BinaryOp::GreaterOrEqual => ">=",
        BinaryOp::Less => "<",
        BinaryOp::LessOrEqual => "<=",
        BinaryOp::Add => "+",
        BinaryOp::Subtract => "-",
        BinaryOp::Multiply => "*",
        BinaryOp::Divide => "/",
        BinaryOp::Modulo => "%",
    }
}

fn for_loop(names: [&str; 2], [collection, key, value, condition]: [String; 4], grouped: bool) -> String {
    format!("(for {names:?} in {collection}: {key} => {value} if {condition}; {grouped})")
}

fn their_expr(expr: &Expression) -> String {
    match expr {
        Expression::Number(number) => list(number.as_f64(), |number| number.to_string()),
        Expression::String(text) => format!("«{}»", text.nfc()),
        Expression::Array(items) => format!("[{}]", list(items, their_expr)),
        Expression::Object(items) => {
            let items = list(items, |(key, value)| match key {
                ObjectKey::Expression(key) => format!("{} = {}", their_expr(key), their_expr(value)),
                name => format!("{name} = {}", their_expr(value)),
            });
            format!("{{{items}}}")
        }
        Expression::TemplateExpr(source) => Template::from_expr(source)
            .map_or_else(|error| error.to_string(), |parsed| their_template(&parsed)),
        Expression::Traversal(path) => path
            .operators
            .iter()
            .fold(their_expr(&path.expr), |source, step| match step {
                TraversalOperator::AttrSplat | TraversalOperator::FullSplat => format!("{source}[*]"),
                TraversalOperator::GetAttr(name) => format!("{source}.{name}"),
                TraversalOperator::Index(key) => format!("{source}[{}]", their_expr(key)),
                TraversalOperator::LegacyIndex(key) => format!("{source}[{key}]"),
            }),
        Expression::FuncCall(call) => format!(
            "{}({}; {})",
            call.name,
            list(&call.args, their_expr),
            call.expand_final
        ),
        Expression::Parenthesis(inner) => format!("({})", their_expr(inner)),
        Expression::Conditional(node) => format!(
            "({} ? {} : {})",
            their_expr(&node.cond_expr),
            their_expr(&node.true_expr),
            their_expr(&node.false_expr)
        ),
        Expression::Operation(operation) => match &**operation {
            Operation::Unary(node) => format!("{}{}", node.operator, their_expr(&node.expr)),
            Operation::Binary(node) => format!(
                "({} {} {})",
                their_expr(&node.lhs_expr),
                node.operator,
                their_expr(&node.rhs_expr)
            ),
        },
        Expression::ForExpr(each) => for_loop(
            [each.key_var.as_deref().unwrap_or_default(), &each.value_var],
            [
                their_expr(&each.collection_expr),
                list(&each.key_expr, their_expr),
                their_expr(&each.value_expr),
                list(&each.cond_expr, their_expr),
            ],
            each.grouping,
        ),
        word => word.to_string(),
    }
}

fn their_template(template: &Template) -> String {
    let parts = template.elements().iter().map(|element| match element {
        Element::Literal(text) => text.nfc().collect(),
        Element::Interpolation(node) => format!("‹{}›", their_expr(&node.expr)),
        Element::Directive(directive) => format!("‹{}›", their_directive(directive)),
    });
    format!("«{}»", parts.collect::<String>())
}

fn their_directive(directive: &Directive) -> String {
    match directive {
        Directive::If(node) => {
            let no = node
                .false_template
                .as_ref()
                .map_or("«»".to_owned(), their_template);
            format!(
                "({} ? {} : {no})",
                their_expr(&node.cond_expr),
                their_template(&node.true_template)
            )
        }
        Directive::For(each) => for_loop(
            [each.key_var.as_deref().unwrap_or_default(), &each.value_var],
            [
                their_expr(&each.collection_expr),
                String::new(),
                their_template(&each.template),
                String::new(),
            ],
            false,
        ),
    }
}
