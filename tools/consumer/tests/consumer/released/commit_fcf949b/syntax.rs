//! Recorded by `cargo xtask record-api` from commit fcf949b. Do not edit.

use ashlar_syntax::Attribute as _;
use ashlar_syntax::BinaryOp as _;
use ashlar_syntax::BinaryOp::{
    Add as _, And as _, Divide as _, Equal as _, Greater as _, GreaterOrEqual as _, Less as _,
    LessOrEqual as _, Modulo as _, Multiply as _, NotEqual as _, Or as _, Subtract as _,
};
use ashlar_syntax::Block as _;
use ashlar_syntax::Body as _;
use ashlar_syntax::Call as _;
use ashlar_syntax::Expr as _;
use ashlar_syntax::ExprKind as _;
use ashlar_syntax::ExprKind::{
    Binary as _, Broken as _, Call as _, Conditional as _, For as _, Index as _, Item as _, Join as _,
    JsonObject as _, JsonScalar as _, JsonString as _, Literal as _, Object as _, Parens as _, Relative as _,
    Splat as _, Template as _, Traversal as _, Tuple as _, Unary as _, Wrap as _,
};
use ashlar_syntax::For as _;
use ashlar_syntax::Ident as _;
use ashlar_syntax::JsonItem as _;
use ashlar_syntax::JsonObject as _;
use ashlar_syntax::JsonString as _;
use ashlar_syntax::Literal as _;
use ashlar_syntax::Literal::{Bool as _, Null as _, Number as _, String as _};
use ashlar_syntax::ObjectItem as _;
use ashlar_syntax::ObjectKey as _;
use ashlar_syntax::Reading as _;
use ashlar_syntax::Step as _;
use ashlar_syntax::Step::{Attr as _, Index as _};
use ashlar_syntax::Traversal as _;
use ashlar_syntax::UnaryOp as _;
use ashlar_syntax::UnaryOp::{Negate as _, Not as _};
use ashlar_syntax::Unread as _;
use ashlar_syntax::Wanted as _;
use ashlar_syntax::Wanted::{Argument as _, Blocks as _};
use ashlar_syntax::enclosing_block as _;
use ashlar_syntax::is_identifier as _;
use ashlar_syntax::is_unfinished as _;
use ashlar_syntax::parse_expression as _;
use ashlar_syntax::parse_file as _;
use ashlar_syntax::parse_template as _;
use ashlar_syntax::parse_traversal as _;

// ashlar_syntax::Attribute
const _: () = {
    fn fields(value: ashlar_syntax::Attribute) {
        let _ = &value.name;
        let _ = &value.equals;
        let _ = &value.expr;
        let _ = &value.span;
    }
};

// ashlar_syntax::BinaryOp
const _: () = {
    fn variants(value: &ashlar_syntax::BinaryOp) {
        match value {
            ashlar_syntax::BinaryOp::Or => {}
            ashlar_syntax::BinaryOp::And => {}
            ashlar_syntax::BinaryOp::Equal => {}
            ashlar_syntax::BinaryOp::NotEqual => {}
            ashlar_syntax::BinaryOp::Greater => {}
            ashlar_syntax::BinaryOp::GreaterOrEqual => {}
            ashlar_syntax::BinaryOp::Less => {}
            ashlar_syntax::BinaryOp::LessOrEqual => {}
            ashlar_syntax::BinaryOp::Add => {}
            ashlar_syntax::BinaryOp::Subtract => {}
            ashlar_syntax::BinaryOp::Multiply => {}
            ashlar_syntax::BinaryOp::Divide => {}
            ashlar_syntax::BinaryOp::Modulo => {}
            _ => {}
        }
    }
};

// ashlar_syntax::Block
const _: () = {
    fn fields(value: ashlar_syntax::Block) {
        let _ = &value.kind;
        let _ = &value.labels;
        let _ = &value.body;
        let _ = &value.open;
        let _ = &value.close;
        let _ = &value.bracket;
    }
    fn name_header() {
        let _ = <ashlar_syntax::Block>::header;
    }
};

// ashlar_syntax::Body
const _: () = {
    fn fields(value: ashlar_syntax::Body) {
        let _ = &value.attributes;
        let _ = &value.blocks;
        let _ = &value.span;
        let _ = &value.end;
        let _ = &value.missing;
        let _ = &value.faults;
        let _ = &value.unwanted;
        let _ = &value.overridden;
        let _ = &value.unread;
    }
    fn name_attribute() {
        let _ = <ashlar_syntax::Body>::attribute;
    }
    fn name_missing_item() {
        let _ = <ashlar_syntax::Body>::missing_item;
    }
    fn name_is_empty() {
        let _ = <ashlar_syntax::Body>::is_empty;
    }
    fn name_blocks_of() {
        let _ = <ashlar_syntax::Body>::blocks_of;
    }
    fn call_read_once<'this>(
        a0: &'this ashlar_syntax::Body,
        a1: impl Fn(ashlar_syntax::Unread) -> ashlar_syntax::Body,
    ) -> &'this ashlar_syntax::Body {
        <ashlar_syntax::Body>::read_once(a0, a1)
    }
    fn name_as_read() {
        let _ = <ashlar_syntax::Body>::as_read;
    }
    fn name_overlay() {
        let _ = <ashlar_syntax::Body>::overlay;
    }
};

// ashlar_syntax::Call
const _: () = {
    fn fields(value: ashlar_syntax::Call) {
        let _ = &value.name;
        let _ = &value.args;
        let _ = &value.expand_last;
        let _ = &value.open;
        let _ = &value.close;
    }
};

// ashlar_syntax::Expr
const _: () = {
    fn fields(value: ashlar_syntax::Expr) {
        let _ = &value.kind;
        let _ = &value.span;
    }
    fn name_keyword() {
        let _ = <ashlar_syntax::Expr>::keyword;
    }
    fn name_start() {
        let _ = <ashlar_syntax::Expr>::start;
    }
    fn name_as_traversal() {
        let _ = <ashlar_syntax::Expr>::as_traversal;
    }
    fn name_is_json() {
        let _ = <ashlar_syntax::Expr>::is_json;
    }
    fn name_in_json_string() {
        let _ = <ashlar_syntax::Expr>::in_json_string;
    }
};

// ashlar_syntax::ExprKind
const _: () = {
    fn variants(value: &ashlar_syntax::ExprKind) {
        match value {
            ashlar_syntax::ExprKind::Literal { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_syntax::ExprKind::Traversal { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_syntax::ExprKind::Relative {
                source: f_source,
                steps: f_steps,
                ..
            } => {
                let _ = f_source;
                let _ = f_steps;
            }
            ashlar_syntax::ExprKind::Index {
                collection: f_collection,
                key: f_key,
                brackets: f_brackets,
                ..
            } => {
                let _ = f_collection;
                let _ = f_key;
                let _ = f_brackets;
            }
            ashlar_syntax::ExprKind::Splat {
                source: f_source,
                each: f_each,
                marker: f_marker,
                ..
            } => {
                let _ = f_source;
                let _ = f_each;
                let _ = f_marker;
            }
            ashlar_syntax::ExprKind::Item => {}
            ashlar_syntax::ExprKind::Call { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_syntax::ExprKind::Conditional {
                condition: f_condition,
                yes: f_yes,
                no: f_no,
                ..
            } => {
                let _ = f_condition;
                let _ = f_yes;
                let _ = f_no;
            }
            ashlar_syntax::ExprKind::Binary {
                op: f_op,
                left: f_left,
                right: f_right,
                ..
            } => {
                let _ = f_op;
                let _ = f_left;
                let _ = f_right;
            }
            ashlar_syntax::ExprKind::Unary {
                op: f_op,
                operand: f_operand,
                symbol: f_symbol,
                ..
            } => {
                let _ = f_op;
                let _ = f_operand;
                let _ = f_symbol;
            }
            ashlar_syntax::ExprKind::Parens { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_syntax::ExprKind::Tuple {
                items: f_items,
                open: f_open,
                ..
            } => {
                let _ = f_items;
                let _ = f_open;
            }
            ashlar_syntax::ExprKind::Object {
                items: f_items,
                open: f_open,
                ..
            } => {
                let _ = f_items;
                let _ = f_open;
            }
            ashlar_syntax::ExprKind::For { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_syntax::ExprKind::Template { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_syntax::ExprKind::Wrap { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_syntax::ExprKind::Join { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_syntax::ExprKind::JsonScalar { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_syntax::ExprKind::JsonString { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_syntax::ExprKind::JsonObject { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_syntax::ExprKind::Broken => {}
            _ => {}
        }
    }
};

// ashlar_syntax::For
const _: () = {
    fn fields(value: ashlar_syntax::For) {
        let _ = &value.key_name;
        let _ = &value.value_name;
        let _ = &value.collection;
        let _ = &value.key;
        let _ = &value.value;
        let _ = &value.condition;
        let _ = &value.group;
        let _ = &value.open;
        let _ = &value.close;
    }
};

// ashlar_syntax::Ident
const _: () = {
    fn fields(value: ashlar_syntax::Ident) {
        let _ = &value.name;
        let _ = &value.span;
    }
};

// ashlar_syntax::JsonItem
const _: () = {
    fn fields(value: ashlar_syntax::JsonItem) {
        let _ = &value.key;
        let _ = &value.colon;
        let _ = &value.value;
    }
    fn name_name() {
        let _ = <ashlar_syntax::JsonItem>::name;
    }
};

// ashlar_syntax::JsonObject
const _: () = {
    fn fields(value: ashlar_syntax::JsonObject) {
        let _ = &value.items;
        let _ = &value.open;
        let _ = &value.close;
    }
};

// ashlar_syntax::JsonString
const _: () = {
    fn name_text() {
        let _ = <ashlar_syntax::JsonString>::text;
    }
    fn name_template() {
        let _ = <ashlar_syntax::JsonString>::template;
    }
};

// ashlar_syntax::Literal
const _: () = {
    fn variants(value: &ashlar_syntax::Literal) {
        match value {
            ashlar_syntax::Literal::Null => {}
            ashlar_syntax::Literal::Bool { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_syntax::Literal::Number { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_syntax::Literal::String { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};

// ashlar_syntax::ObjectItem
const _: () = {
    fn fields(value: ashlar_syntax::ObjectItem) {
        let _ = &value.key;
        let _ = &value.value;
    }
};

// ashlar_syntax::ObjectKey
const _: () = {
    fn fields(value: ashlar_syntax::ObjectKey) {
        let _ = &value.expr;
        let _ = &value.forced;
    }
    fn name_keyword() {
        let _ = <ashlar_syntax::ObjectKey>::keyword;
    }
};

// ashlar_syntax::Reading
const _: () = {
    fn fields(value: ashlar_syntax::Reading) {
        let _ = &value.attributes;
        let _ = &value.blocks;
        let _ = &value.rest;
        let _ = &value.faults;
    }
};

// ashlar_syntax::Step
const _: () = {
    fn variants(value: &ashlar_syntax::Step) {
        match value {
            ashlar_syntax::Step::Attr {
                name: f_name,
                span: f_span,
                ..
            } => {
                let _ = f_name;
                let _ = f_span;
            }
            ashlar_syntax::Step::Index {
                key: f_key,
                span: f_span,
                ..
            } => {
                let _ = f_key;
                let _ = f_span;
            }
            _ => {}
        }
    }
    fn name_span() {
        let _ = <ashlar_syntax::Step>::span;
    }
};

// ashlar_syntax::Traversal
const _: () = {
    fn fields(value: ashlar_syntax::Traversal) {
        let _ = &value.root;
        let _ = &value.steps;
    }
    fn name_span() {
        let _ = <ashlar_syntax::Traversal>::span;
    }
};

// ashlar_syntax::UnaryOp
const _: () = {
    fn variants(value: &ashlar_syntax::UnaryOp) {
        match value {
            ashlar_syntax::UnaryOp::Negate => {}
            ashlar_syntax::UnaryOp::Not => {}
            _ => {}
        }
    }
};

// ashlar_syntax::Unread
const _: () = {
    fn name_is_empty() {
        let _ = <ashlar_syntax::Unread>::is_empty;
    }
    fn name_properties() {
        let _ = <ashlar_syntax::Unread>::properties;
    }
    fn call_read<'s>(
        a0: ashlar_syntax::Unread,
        a1: impl Fn(&str) -> Option<ashlar_syntax::Wanted<'s>>,
    ) -> ashlar_syntax::Reading {
        <ashlar_syntax::Unread>::read(a0, a1)
    }
    fn name_arguments() {
        let _ = <ashlar_syntax::Unread>::arguments;
    }
    fn name_append() {
        let _ = <ashlar_syntax::Unread>::append;
    }
};

// ashlar_syntax::Wanted
const _: () = {
    fn variants<'s>(value: &ashlar_syntax::Wanted<'s>) {
        match value {
            ashlar_syntax::Wanted::Argument => {}
            ashlar_syntax::Wanted::Blocks { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};
