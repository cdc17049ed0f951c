//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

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
use ashlar_syntax::JsonBody as _;
use ashlar_syntax::JsonContent as _;
use ashlar_syntax::JsonItem as _;
use ashlar_syntax::JsonObject as _;
use ashlar_syntax::JsonString as _;
use ashlar_syntax::Literal as _;
use ashlar_syntax::Literal::{Bool as _, Null as _, Number as _, String as _};
use ashlar_syntax::ObjectItem as _;
use ashlar_syntax::ObjectKey as _;
use ashlar_syntax::PropertyKind as _;
use ashlar_syntax::PropertyKind::{Argument as _, Blocks as _};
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
use ashlar_syntax::masked_lines as _;
use ashlar_syntax::parse_expression as _;
use ashlar_syntax::parse_file as _;
use ashlar_syntax::parse_template as _;
use ashlar_syntax::parse_traversal as _;

// ashlar_syntax::Attribute
const _: () = {
    fn fields(value: ashlar_syntax::Attribute) {
        let _: *const ashlar_syntax::Ident = &value.name;
        let _: *const ashlar_diag::Span = &value.equals;
        let _: *const ashlar_syntax::Expr = &value.expr;
        let _: *const ashlar_diag::Span = &value.span;
        let _ = ashlar_syntax::Attribute {
            name: value.name,
            equals: value.equals,
            expr: value.expr,
            span: value.span,
        };
    }
    fn traits_0(value: ashlar_syntax::Attribute) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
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
        }
    }
    fn traits_0(
        value: ashlar_syntax::BinaryOp,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq + std::hash::Hash {
        value
    }
};

// ashlar_syntax::Block
const _: () = {
    fn fields(value: ashlar_syntax::Block) {
        let _: *const ashlar_syntax::Ident = &value.kind;
        let _: *const Vec<ashlar_syntax::Ident> = &value.labels;
        let _: *const ashlar_syntax::Body = &value.body;
        let _: *const ashlar_diag::Span = &value.open;
        let _: *const ashlar_diag::Span = &value.close;
        let _: *const Option<ashlar_diag::Span> = &value.bracket;
        let _ = ashlar_syntax::Block {
            kind: value.kind,
            labels: value.labels,
            body: value.body,
            open: value.open,
            close: value.close,
            bracket: value.bracket,
        };
    }
    fn call_header(a0: &ashlar_syntax::Block) -> ashlar_diag::Span {
        <ashlar_syntax::Block>::header(a0)
    }
    fn traits_0(value: ashlar_syntax::Block) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_syntax::Body
const _: () = {
    fn fields(value: ashlar_syntax::Body) {
        let _: *const Vec<ashlar_syntax::Attribute> = &value.attributes;
        let _: *const Vec<ashlar_syntax::Block> = &value.blocks;
        let _: *const Option<ashlar_diag::Span> = &value.span;
        let _: *const Option<ashlar_diag::Span> = &value.end;
        let _: *const Option<ashlar_diag::Span> = &value.missing;
        let _: *const Vec<ashlar_diag::Diag> = &value.faults;
        let _: *const Vec<ashlar_diag::Diag> = &value.unwanted;
        let _: *const Option<Vec<std::sync::Arc<str>>> = &value.overridden;
        let _: *const Option<Box<ashlar_syntax::JsonBody>> = &value.unread;
        let _ = ashlar_syntax::Body {
            attributes: value.attributes,
            blocks: value.blocks,
            span: value.span,
            end: value.end,
            missing: value.missing,
            faults: value.faults,
            unwanted: value.unwanted,
            overridden: value.overridden,
            unread: value.unread,
        };
    }
    fn call_decode_once<'this>(
        a0: &'this ashlar_syntax::Body,
        a1: impl Fn(ashlar_syntax::JsonBody) -> ashlar_syntax::Body,
    ) -> &'this ashlar_syntax::Body {
        <ashlar_syntax::Body>::decode_once(a0, a1)
    }
    fn call_decoded<'this>(a0: &'this ashlar_syntax::Body) -> &'this ashlar_syntax::Body {
        <ashlar_syntax::Body>::decoded(a0)
    }
    fn call_overlay(a0: &mut ashlar_syntax::Body, a1: ashlar_syntax::Body) {
        <ashlar_syntax::Body>::overlay(a0, a1)
    }
    fn call_attribute<'this>(
        a0: &'this ashlar_syntax::Body,
        a1: &str,
    ) -> Option<&'this ashlar_syntax::Attribute> {
        <ashlar_syntax::Body>::attribute(a0, a1)
    }
    fn call_missing_item(a0: &ashlar_syntax::Body) -> Option<ashlar_diag::Span> {
        <ashlar_syntax::Body>::missing_item(a0)
    }
    fn call_is_empty(a0: &ashlar_syntax::Body) -> bool {
        <ashlar_syntax::Body>::is_empty(a0)
    }
    fn call_blocks_of<'a>(
        a0: &'a ashlar_syntax::Body,
        a1: &'a str,
    ) -> impl Iterator<Item = &'a ashlar_syntax::Block> {
        <ashlar_syntax::Body>::blocks_of(a0, a1)
    }
    fn call_read_once<'this>(
        a0: &'this ashlar_syntax::Body,
        a1: impl Fn(ashlar_syntax::JsonBody) -> ashlar_syntax::Body,
    ) -> &'this ashlar_syntax::Body {
        <ashlar_syntax::Body>::read_once(a0, a1)
    }
    fn call_as_read<'this>(a0: &'this ashlar_syntax::Body) -> &'this ashlar_syntax::Body {
        <ashlar_syntax::Body>::as_read(a0)
    }
    fn traits_0(value: ashlar_syntax::Body) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default {
        value
    }
};

// ashlar_syntax::Call
const _: () = {
    fn fields(value: ashlar_syntax::Call) {
        let _: *const ashlar_syntax::Ident = &value.name;
        let _: *const Vec<ashlar_syntax::Expr> = &value.args;
        let _: *const bool = &value.expand_last;
        let _: *const ashlar_diag::Span = &value.open;
        let _: *const ashlar_diag::Span = &value.close;
        let _ = ashlar_syntax::Call {
            name: value.name,
            args: value.args,
            expand_last: value.expand_last,
            open: value.open,
            close: value.close,
        };
    }
    fn traits_0(value: ashlar_syntax::Call) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_syntax::Expr
const _: () = {
    fn fields(value: ashlar_syntax::Expr) {
        let _: *const ashlar_syntax::ExprKind = &value.kind;
        let _: *const ashlar_diag::Span = &value.span;
        let _ = ashlar_syntax::Expr {
            kind: value.kind,
            span: value.span,
        };
    }
    fn call_keyword<'this>(a0: &'this ashlar_syntax::Expr) -> Option<&'this str> {
        <ashlar_syntax::Expr>::keyword(a0)
    }
    fn call_is_json(a0: &ashlar_syntax::Expr) -> bool {
        <ashlar_syntax::Expr>::is_json(a0)
    }
    fn call_start(a0: &ashlar_syntax::Expr) -> ashlar_diag::Span {
        <ashlar_syntax::Expr>::start(a0)
    }
    fn call_in_json_string(
        a0: &ashlar_syntax::Expr,
    ) -> Option<(ashlar_syntax::Expr, Vec<ashlar_diag::Diag>)> {
        <ashlar_syntax::Expr>::in_json_string(a0)
    }
    fn call_as_traversal(a0: &ashlar_syntax::Expr) -> Option<ashlar_syntax::Traversal> {
        <ashlar_syntax::Expr>::as_traversal(a0)
    }
    fn call_parse_json_string(
        a0: &ashlar_syntax::Expr,
    ) -> Option<(ashlar_syntax::Expr, Vec<ashlar_diag::Diag>)> {
        <ashlar_syntax::Expr>::parse_json_string(a0)
    }
    fn traits_0(value: ashlar_syntax::Expr) -> impl Send + Sync + Unpin + std::fmt::Debug + Clone {
        value
    }
};

// ashlar_syntax::ExprKind
const _: () = {
    fn variants(value: &ashlar_syntax::ExprKind) {
        match value {
            ashlar_syntax::ExprKind::Literal(f_0) => {
                let _: *const ashlar_syntax::Literal = f_0;
            }
            ashlar_syntax::ExprKind::Traversal(f_0) => {
                let _: *const ashlar_syntax::Traversal = f_0;
            }
            ashlar_syntax::ExprKind::Relative {
                source: f_source,
                steps: f_steps,
            } => {
                let _: *const Box<ashlar_syntax::Expr> = f_source;
                let _: *const Vec<ashlar_syntax::Step> = f_steps;
            }
            ashlar_syntax::ExprKind::Index {
                collection: f_collection,
                key: f_key,
                brackets: f_brackets,
            } => {
                let _: *const Box<ashlar_syntax::Expr> = f_collection;
                let _: *const Box<ashlar_syntax::Expr> = f_key;
                let _: *const ashlar_diag::Span = f_brackets;
            }
            ashlar_syntax::ExprKind::Splat {
                source: f_source,
                each: f_each,
                marker: f_marker,
            } => {
                let _: *const Box<ashlar_syntax::Expr> = f_source;
                let _: *const Box<ashlar_syntax::Expr> = f_each;
                let _: *const ashlar_diag::Span = f_marker;
            }
            ashlar_syntax::ExprKind::Item => {}
            ashlar_syntax::ExprKind::Call(f_0) => {
                let _: *const ashlar_syntax::Call = f_0;
            }
            ashlar_syntax::ExprKind::Conditional {
                condition: f_condition,
                yes: f_yes,
                no: f_no,
            } => {
                let _: *const Box<ashlar_syntax::Expr> = f_condition;
                let _: *const Box<ashlar_syntax::Expr> = f_yes;
                let _: *const Box<ashlar_syntax::Expr> = f_no;
            }
            ashlar_syntax::ExprKind::Binary {
                op: f_op,
                left: f_left,
                right: f_right,
            } => {
                let _: *const ashlar_syntax::BinaryOp = f_op;
                let _: *const Box<ashlar_syntax::Expr> = f_left;
                let _: *const Box<ashlar_syntax::Expr> = f_right;
            }
            ashlar_syntax::ExprKind::Unary {
                op: f_op,
                operand: f_operand,
                symbol: f_symbol,
            } => {
                let _: *const ashlar_syntax::UnaryOp = f_op;
                let _: *const Box<ashlar_syntax::Expr> = f_operand;
                let _: *const ashlar_diag::Span = f_symbol;
            }
            ashlar_syntax::ExprKind::Parens(f_0) => {
                let _: *const Box<ashlar_syntax::Expr> = f_0;
            }
            ashlar_syntax::ExprKind::Tuple {
                items: f_items,
                open: f_open,
            } => {
                let _: *const Vec<ashlar_syntax::Expr> = f_items;
                let _: *const ashlar_diag::Span = f_open;
            }
            ashlar_syntax::ExprKind::Object {
                items: f_items,
                open: f_open,
            } => {
                let _: *const Vec<ashlar_syntax::ObjectItem> = f_items;
                let _: *const ashlar_diag::Span = f_open;
            }
            ashlar_syntax::ExprKind::For(f_0) => {
                let _: *const Box<ashlar_syntax::For> = f_0;
            }
            ashlar_syntax::ExprKind::Template(f_0) => {
                let _: *const Vec<ashlar_syntax::Expr> = f_0;
            }
            ashlar_syntax::ExprKind::Wrap(f_0) => {
                let _: *const Box<ashlar_syntax::Expr> = f_0;
            }
            ashlar_syntax::ExprKind::Join(f_0) => {
                let _: *const Box<ashlar_syntax::Expr> = f_0;
            }
            ashlar_syntax::ExprKind::JsonScalar(f_0) => {
                let _: *const ashlar_syntax::Literal = f_0;
            }
            ashlar_syntax::ExprKind::JsonString(f_0) => {
                let _: *const Box<ashlar_syntax::JsonString> = f_0;
            }
            ashlar_syntax::ExprKind::JsonObject(f_0) => {
                let _: *const ashlar_syntax::JsonObject = f_0;
            }
            ashlar_syntax::ExprKind::Broken => {}
        }
    }
    fn traits_0(value: ashlar_syntax::ExprKind) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_syntax::For
const _: () = {
    fn fields(value: ashlar_syntax::For) {
        let _: *const Option<ashlar_syntax::Ident> = &value.key_name;
        let _: *const ashlar_syntax::Ident = &value.value_name;
        let _: *const ashlar_syntax::Expr = &value.collection;
        let _: *const Option<ashlar_syntax::Expr> = &value.key;
        let _: *const ashlar_syntax::Expr = &value.value;
        let _: *const Option<ashlar_syntax::Expr> = &value.condition;
        let _: *const bool = &value.group;
        let _: *const ashlar_diag::Span = &value.open;
        let _: *const ashlar_diag::Span = &value.close;
        let _ = ashlar_syntax::For {
            key_name: value.key_name,
            value_name: value.value_name,
            collection: value.collection,
            key: value.key,
            value: value.value,
            condition: value.condition,
            group: value.group,
            open: value.open,
            close: value.close,
        };
    }
    fn traits_0(value: ashlar_syntax::For) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_syntax::Ident
const _: () = {
    fn fields(value: ashlar_syntax::Ident) {
        let _: *const std::sync::Arc<str> = &value.name;
        let _: *const ashlar_diag::Span = &value.span;
        let _ = ashlar_syntax::Ident {
            name: value.name,
            span: value.span,
        };
    }
    fn traits_0(
        value: ashlar_syntax::Ident,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_syntax::JsonBody
const _: () = {
    fn call_is_empty(a0: &ashlar_syntax::JsonBody) -> bool {
        <ashlar_syntax::JsonBody>::is_empty(a0)
    }
    fn call_properties<'this>(
        a0: &'this ashlar_syntax::JsonBody,
    ) -> impl Iterator<Item = &'this ashlar_syntax::Attribute> {
        <ashlar_syntax::JsonBody>::properties(a0)
    }
    fn call_layers<'this>(a0: &'this ashlar_syntax::JsonBody) -> &'this [ashlar_syntax::Body] {
        <ashlar_syntax::JsonBody>::layers(a0)
    }
    fn call_decode<'s>(
        a0: ashlar_syntax::JsonBody,
        a1: impl Fn(&str) -> Option<ashlar_syntax::PropertyKind<'s>>,
    ) -> ashlar_syntax::JsonContent {
        <ashlar_syntax::JsonBody>::decode(a0, a1)
    }
    fn call_arguments(
        a0: ashlar_syntax::JsonBody,
    ) -> (Vec<ashlar_syntax::Attribute>, Vec<ashlar_diag::Diag>) {
        <ashlar_syntax::JsonBody>::arguments(a0)
    }
    fn call_append(a0: &mut ashlar_syntax::JsonBody, a1: ashlar_syntax::JsonBody) {
        <ashlar_syntax::JsonBody>::append(a0, a1)
    }
    fn call_read<'s>(
        a0: ashlar_syntax::JsonBody,
        a1: impl Fn(&str) -> Option<ashlar_syntax::PropertyKind<'s>>,
    ) -> ashlar_syntax::JsonContent {
        <ashlar_syntax::JsonBody>::read(a0, a1)
    }
    fn traits_0(
        value: ashlar_syntax::JsonBody,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default {
        value
    }
};

// ashlar_syntax::JsonContent
const _: () = {
    fn fields(value: ashlar_syntax::JsonContent) {
        let _: *const Vec<ashlar_syntax::Attribute> = &value.attributes;
        let _: *const Vec<ashlar_syntax::Block> = &value.blocks;
        let _: *const ashlar_syntax::JsonBody = &value.rest;
        let _: *const Vec<ashlar_diag::Diag> = &value.faults;
    }
    fn traits_0(value: ashlar_syntax::JsonContent) -> impl Send + Sync + Unpin + std::fmt::Debug + Default {
        value
    }
};

// ashlar_syntax::JsonItem
const _: () = {
    fn fields(value: ashlar_syntax::JsonItem) {
        let _: *const ashlar_syntax::Expr = &value.key;
        let _: *const ashlar_diag::Span = &value.colon;
        let _: *const ashlar_syntax::Expr = &value.value;
        let _ = ashlar_syntax::JsonItem {
            key: value.key,
            colon: value.colon,
            value: value.value,
        };
    }
    fn call_name(a0: &ashlar_syntax::JsonItem) -> ashlar_syntax::Ident {
        <ashlar_syntax::JsonItem>::name(a0)
    }
    fn traits_0(value: ashlar_syntax::JsonItem) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_syntax::JsonObject
const _: () = {
    fn fields(value: ashlar_syntax::JsonObject) {
        let _: *const Vec<ashlar_syntax::JsonItem> = &value.items;
        let _: *const ashlar_diag::Span = &value.open;
        let _: *const ashlar_diag::Span = &value.close;
        let _ = ashlar_syntax::JsonObject {
            items: value.items,
            open: value.open,
            close: value.close,
        };
    }
    fn traits_0(value: ashlar_syntax::JsonObject) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_syntax::JsonString
const _: () = {
    fn call_text<'this>(a0: &'this ashlar_syntax::JsonString) -> &'this std::sync::Arc<str> {
        <ashlar_syntax::JsonString>::text(a0)
    }
    fn call_template<'this>(
        a0: &'this ashlar_syntax::JsonString,
    ) -> Result<Option<&'this ashlar_syntax::Expr>, &'this [ashlar_diag::Diag]> {
        <ashlar_syntax::JsonString>::template(a0)
    }
    fn traits_0(value: ashlar_syntax::JsonString) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_syntax::Literal
const _: () = {
    fn variants(value: &ashlar_syntax::Literal) {
        match value {
            ashlar_syntax::Literal::Null => {}
            ashlar_syntax::Literal::Bool(f_0) => {
                let _: *const bool = f_0;
            }
            ashlar_syntax::Literal::Number(f_0) => {
                let _: *const std::sync::Arc<str> = f_0;
            }
            ashlar_syntax::Literal::String(f_0) => {
                let _: *const std::sync::Arc<str> = f_0;
            }
        }
    }
    fn traits_0(
        value: ashlar_syntax::Literal,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_syntax::ObjectItem
const _: () = {
    fn fields(value: ashlar_syntax::ObjectItem) {
        let _: *const ashlar_syntax::ObjectKey = &value.key;
        let _: *const ashlar_syntax::Expr = &value.value;
        let _ = ashlar_syntax::ObjectItem {
            key: value.key,
            value: value.value,
        };
    }
    fn traits_0(value: ashlar_syntax::ObjectItem) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_syntax::ObjectKey
const _: () = {
    fn fields(value: ashlar_syntax::ObjectKey) {
        let _: *const ashlar_syntax::Expr = &value.expr;
        let _: *const bool = &value.forced;
        let _ = ashlar_syntax::ObjectKey {
            expr: value.expr,
            forced: value.forced,
        };
    }
    fn call_keyword<'this>(a0: &'this ashlar_syntax::ObjectKey) -> Option<&'this str> {
        <ashlar_syntax::ObjectKey>::keyword(a0)
    }
    fn traits_0(value: ashlar_syntax::ObjectKey) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_syntax::PropertyKind
const _: () = {
    fn variants<'s>(value: &ashlar_syntax::PropertyKind<'s>) {
        match value {
            ashlar_syntax::PropertyKind::Argument => {}
            ashlar_syntax::PropertyKind::Blocks(f_0) => {
                let _: *const &'s [&'s str] = f_0;
            }
        }
    }
    fn traits_0<'s>(
        value: ashlar_syntax::PropertyKind<'s>,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_syntax::Reading
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_syntax::Reading>) {
        let _: std::marker::PhantomData<ashlar_syntax::JsonContent> = value;
    }
};

// ashlar_syntax::Step
const _: () = {
    fn variants(value: &ashlar_syntax::Step) {
        match value {
            ashlar_syntax::Step::Attr {
                name: f_name,
                span: f_span,
            } => {
                let _: *const std::sync::Arc<str> = f_name;
                let _: *const ashlar_diag::Span = f_span;
            }
            ashlar_syntax::Step::Index {
                key: f_key,
                span: f_span,
            } => {
                let _: *const ashlar_syntax::Literal = f_key;
                let _: *const ashlar_diag::Span = f_span;
            }
        }
    }
    fn call_span(a0: &ashlar_syntax::Step) -> ashlar_diag::Span {
        <ashlar_syntax::Step>::span(a0)
    }
    fn traits_0(value: ashlar_syntax::Step) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_syntax::Traversal
const _: () = {
    fn fields(value: ashlar_syntax::Traversal) {
        let _: *const ashlar_syntax::Ident = &value.root;
        let _: *const Vec<ashlar_syntax::Step> = &value.steps;
        let _ = ashlar_syntax::Traversal {
            root: value.root,
            steps: value.steps,
        };
    }
    fn call_span(a0: &ashlar_syntax::Traversal) -> ashlar_diag::Span {
        <ashlar_syntax::Traversal>::span(a0)
    }
    fn traits_0(value: ashlar_syntax::Traversal) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_syntax::UnaryOp
const _: () = {
    fn variants(value: &ashlar_syntax::UnaryOp) {
        match value {
            ashlar_syntax::UnaryOp::Negate => {}
            ashlar_syntax::UnaryOp::Not => {}
        }
    }
    fn traits_0(
        value: ashlar_syntax::UnaryOp,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq + std::hash::Hash {
        value
    }
};

// ashlar_syntax::Unread
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_syntax::Unread>) {
        let _: std::marker::PhantomData<ashlar_syntax::JsonBody> = value;
    }
};

// ashlar_syntax::Wanted
const _: () = {
    fn same_type<'s>(value: std::marker::PhantomData<ashlar_syntax::Wanted<'s>>) {
        let _: std::marker::PhantomData<ashlar_syntax::PropertyKind<'s>> = value;
    }
};

// ashlar_syntax::enclosing_block
const _: () = {
    fn call_enclosing_block(a0: &ashlar_diag::Sources, a1: ashlar_diag::Span) -> Option<String> {
        ashlar_syntax::enclosing_block(a0, a1)
    }
};

// ashlar_syntax::is_identifier
const _: () = {
    fn call_is_identifier(a0: &str) -> bool {
        ashlar_syntax::is_identifier(a0)
    }
};

// ashlar_syntax::is_unfinished
const _: () = {
    fn call_is_unfinished(a0: &str) -> bool {
        ashlar_syntax::is_unfinished(a0)
    }
};

// ashlar_syntax::masked_lines
const _: () = {
    fn call_masked_lines(
        a0: &ashlar_diag::Source,
        a1: std::ops::RangeInclusive<usize>,
        a2: impl Fn(&str) -> bool,
    ) -> Vec<String> {
        ashlar_syntax::masked_lines(a0, a1, a2)
    }
};

// ashlar_syntax::parse_expression
const _: () = {
    fn call_parse_expression(
        a0: &ashlar_diag::Sources,
        a1: ashlar_diag::FileId,
    ) -> (ashlar_syntax::Expr, ashlar_diag::Diags) {
        ashlar_syntax::parse_expression(a0, a1)
    }
};

// ashlar_syntax::parse_file
const _: () = {
    fn call_parse_file(
        a0: &ashlar_diag::Sources,
        a1: ashlar_diag::FileId,
    ) -> (ashlar_syntax::Body, ashlar_diag::Diags) {
        ashlar_syntax::parse_file(a0, a1)
    }
};

// ashlar_syntax::parse_template
const _: () = {
    fn call_parse_template(
        a0: &ashlar_diag::Sources,
        a1: ashlar_diag::FileId,
    ) -> (ashlar_syntax::Expr, ashlar_diag::Diags) {
        ashlar_syntax::parse_template(a0, a1)
    }
};

// ashlar_syntax::parse_traversal
const _: () = {
    fn call_parse_traversal(
        a0: &ashlar_diag::Sources,
        a1: ashlar_diag::FileId,
    ) -> (Option<ashlar_syntax::Traversal>, ashlar_diag::Diags) {
        ashlar_syntax::parse_traversal(a0, a1)
    }
};
