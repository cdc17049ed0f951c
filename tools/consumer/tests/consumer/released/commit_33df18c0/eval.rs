//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_eval::Blame as _;
use ashlar_eval::Blame::{Content as _, Ephemeral as _, Sensitive as _, Unknown as _};
use ashlar_eval::BlockAttribute as _;
use ashlar_eval::CONDITION as _;
use ashlar_eval::CONDITION_SHAPE as _;
use ashlar_eval::CheckRule as _;
use ashlar_eval::ConstantContext as _;
use ashlar_eval::Constants as _;
use ashlar_eval::Defaults as _;
use ashlar_eval::ErrorCause as _;
use ashlar_eval::ErrorCause::{Content as _, Ephemeral as _, Sensitive as _, Unknown as _};
use ashlar_eval::ExprCache as _;
use ashlar_eval::Given as _;
use ashlar_eval::MapScope as _;
use ashlar_eval::ParseMode as _;
use ashlar_eval::ParseMode::{Expression as _, Literal as _};
use ashlar_eval::Reference as _;
use ashlar_eval::Scope as _;
use ashlar_eval::Shape as _;
use ashlar_eval::ShapeContent as _;
use ashlar_eval::Split as _;
use ashlar_eval::Subject as _;
use ashlar_eval::Subject::{
    Action as _, Caller as _, Count as _, Each as _, List as _, Local as _, Module as _, Path as _,
    Resource as _, SelfRef as _, Terraform as _, Var as _,
};
use ashlar_eval::VARIABLE as _;
use ashlar_eval::VARIABLE_SHAPE as _;
use ashlar_eval::Variable as _;
use ashlar_eval::VariableInput as _;
use ashlar_eval::arguments_of_call as _;
use ashlar_eval::arguments_schema as _;
use ashlar_eval::block_attributes as _;
use ashlar_eval::block_references as _;
use ashlar_eval::calls as _;
use ashlar_eval::check_references as _;
use ashlar_eval::constant as _;
use ashlar_eval::decode_block as _;
use ashlar_eval::decode_constant as _;
use ashlar_eval::describe_references as _;
use ashlar_eval::evaluate as _;
use ashlar_eval::evaluate_as as _;
use ashlar_eval::evaluate_constant as _;
use ashlar_eval::evaluate_for_console as _;
use ashlar_eval::evaluate_with as _;
use ashlar_eval::evaluate_with_only as _;
use ashlar_eval::format_value as _;
use ashlar_eval::get_attr as _;
use ashlar_eval::index as _;
use ashlar_eval::locate as _;
use ashlar_eval::made_blocks as _;
use ashlar_eval::module_call_arguments as _;
use ashlar_eval::named as _;
use ashlar_eval::nested_bodies as _;
use ashlar_eval::only_arguments as _;
use ashlar_eval::quote as _;
use ashlar_eval::reference_errors as _;
use ashlar_eval::reference_errors::Repetition as _;
use ashlar_eval::reference_errors::Repetition::{Count as _, ForEach as _, Single as _};
use ashlar_eval::reference_errors::action as _;
use ashlar_eval::reference_errors::count as _;
use ashlar_eval::reference_errors::each as _;
use ashlar_eval::reference_errors::instance_key as _;
use ashlar_eval::reference_errors::invalid_self as _;
use ashlar_eval::reference_errors::list_resource as _;
use ashlar_eval::reference_errors::local as _;
use ashlar_eval::reference_errors::module as _;
use ashlar_eval::reference_errors::path as _;
use ashlar_eval::reference_errors::resource as _;
use ashlar_eval::reference_errors::self_referencing_local as _;
use ashlar_eval::reference_errors::steps as _;
use ashlar_eval::reference_errors::terraform as _;
use ashlar_eval::reference_errors::variable as _;
use ashlar_eval::references as _;
use ashlar_eval::show as _;
use ashlar_eval::source_text as _;
use ashlar_eval::static_items as _;
use ashlar_eval::suggest as _;
use ashlar_eval::traversals as _;
use ashlar_eval::traversals_in_block as _;
use ashlar_eval::type_constraint as _;
use ashlar_eval::undeclared as _;
use ashlar_eval::undeclared::Repetition as _;
use ashlar_eval::undeclared::Repetition::{Count as _, ForEach as _, Single as _};
use ashlar_eval::undeclared::action as _;
use ashlar_eval::undeclared::count as _;
use ashlar_eval::undeclared::each as _;
use ashlar_eval::undeclared::instance_key as _;
use ashlar_eval::undeclared::invalid_self as _;
use ashlar_eval::undeclared::list_resource as _;
use ashlar_eval::undeclared::local as _;
use ashlar_eval::undeclared::module as _;
use ashlar_eval::undeclared::no_self as _;
use ashlar_eval::undeclared::own_local as _;
use ashlar_eval::undeclared::path as _;
use ashlar_eval::undeclared::resource as _;
use ashlar_eval::undeclared::self_referencing_local as _;
use ashlar_eval::undeclared::steps as _;
use ashlar_eval::undeclared::terraform as _;
use ashlar_eval::undeclared::variable as _;
use ashlar_eval::validate_block as _;
use ashlar_eval::with_budget as _;
use ashlar_eval::with_run_budget as _;
use ashlar_eval::written as _;

// ashlar_eval::Blame
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_eval::Blame>) {
        let _: std::marker::PhantomData<ashlar_eval::ErrorCause> = value;
    }
};

// ashlar_eval::BlockAttribute
const _: () = {
    fn fields<'b>(value: ashlar_eval::BlockAttribute<'b>) {
        let _: *const std::sync::Arc<str> = &value.name;
        let _: *const ashlar_value::Value = &value.value;
        let _: *const Vec<ashlar_eval::Reference<'b>> = &value.references;
        let _ = ashlar_eval::BlockAttribute {
            name: value.name,
            value: value.value,
            references: value.references,
        };
    }
    fn traits_0<'b>(value: ashlar_eval::BlockAttribute<'b>) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_eval::CONDITION
const _: () = {
    const _: ashlar_eval::Shape = ashlar_eval::CONDITION;
};

// ashlar_eval::CONDITION_SHAPE
const _: () = {
    const _: ashlar_eval::Shape = ashlar_eval::CONDITION_SHAPE;
};

// ashlar_eval::CheckRule
const _: () = {
    fn fields(value: ashlar_eval::CheckRule) {
        let _: *const ashlar_syntax::Expr = &value.condition;
        let _: *const ashlar_syntax::Expr = &value.error_message;
        let _: *const ashlar_diag::Span = &value.declared;
        let _ = ashlar_eval::CheckRule {
            condition: value.condition,
            error_message: value.error_message,
            declared: value.declared,
        };
    }
    fn call_judge_form(a0: &ashlar_eval::CheckRule, a1: &dyn ashlar_eval::Scope) -> ashlar_diag::Diags {
        <ashlar_eval::CheckRule>::judge_form(a0, a1)
    }
    fn call_read(a0: &ashlar_syntax::Block) -> (Option<ashlar_eval::CheckRule>, ashlar_diag::Diags) {
        <ashlar_eval::CheckRule>::read(a0)
    }
    fn call_validate_for_check(
        a0: &ashlar_eval::CheckRule,
        a1: &dyn ashlar_eval::Scope,
    ) -> ashlar_diag::Diags {
        <ashlar_eval::CheckRule>::validate_for_check(a0, a1)
    }
    fn call_validate_for_resource(
        a0: &ashlar_eval::CheckRule,
        a1: &dyn ashlar_eval::Scope,
    ) -> ashlar_diag::Diags {
        <ashlar_eval::CheckRule>::validate_for_resource(a0, a1)
    }
    fn call_validate_for_output(
        a0: &ashlar_eval::CheckRule,
        a1: &dyn ashlar_eval::Scope,
    ) -> ashlar_diag::Diags {
        <ashlar_eval::CheckRule>::validate_for_output(a0, a1)
    }
    fn name_invalid_value() {
        let _: &str = <ashlar_eval::CheckRule>::INVALID_VALUE;
    }
    fn call_validate_variable(
        a0: &ashlar_eval::CheckRule,
        a1: &dyn ashlar_eval::Scope,
        a2: ashlar_diag::Span,
    ) -> ashlar_diag::Diags {
        <ashlar_eval::CheckRule>::validate_variable(a0, a1, a2)
    }
    fn call_validate_early(
        a0: &ashlar_eval::CheckRule,
        a1: &dyn ashlar_eval::Scope,
        a2: ashlar_diag::Span,
    ) -> ashlar_diag::Diags {
        <ashlar_eval::CheckRule>::validate_early(a0, a1, a2)
    }
    fn traits_0(value: ashlar_eval::CheckRule) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_eval::ConstantContext
const _: () = {
    fn fields(value: ashlar_eval::ConstantContext) {
        let _ = ashlar_eval::ConstantContext;
    }
    fn traits_0(
        value: ashlar_eval::ConstantContext,
    ) -> impl Send + Sync + Unpin + ashlar_funcs::FunctionContext {
        value
    }
};

// ashlar_eval::Constants
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_eval::Constants>) {
        let _: std::marker::PhantomData<ashlar_eval::ConstantContext> = value;
    }
};

// ashlar_eval::Defaults
const _: () = {
    fn call_apply(a0: &ashlar_eval::Defaults, a1: &ashlar_value::Value) -> ashlar_value::Value {
        <ashlar_eval::Defaults>::apply(a0, a1)
    }
    fn call_values<'this>(
        a0: &'this ashlar_eval::Defaults,
    ) -> Vec<(Vec<Option<&'this str>>, &'this ashlar_value::Value)> {
        <ashlar_eval::Defaults>::values(a0)
    }
    fn traits_0(
        value: ashlar_eval::Defaults,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq {
        value
    }
};

// ashlar_eval::ErrorCause
const _: () = {
    fn variants(value: &ashlar_eval::ErrorCause) {
        match value {
            ashlar_eval::ErrorCause::Content => {}
            ashlar_eval::ErrorCause::Unknown => {}
            ashlar_eval::ErrorCause::Sensitive => {}
            ashlar_eval::ErrorCause::Ephemeral => {}
        }
    }
    fn traits_0(
        value: ashlar_eval::ErrorCause,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_eval::ExprCache
const _: () = {
    fn traits_0(value: ashlar_eval::ExprCache) -> impl Send + Sync + Unpin + Default {
        value
    }
};

// ashlar_eval::Given
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_eval::Given>) {
        let _: std::marker::PhantomData<ashlar_eval::VariableInput> = value;
    }
};

// ashlar_eval::MapScope
const _: () = {
    fn call_new<N>(a0: impl IntoIterator<Item = (N, ashlar_value::Value)>) -> ashlar_eval::MapScope
    where
        N: Into<std::sync::Arc<str>>,
    {
        <ashlar_eval::MapScope>::new::<N>(a0)
    }
    fn call_with_caps<N>(
        a0: impl IntoIterator<Item = (N, ashlar_value::Value)>,
        a1: impl ashlar_funcs::FunctionContext + 'static,
    ) -> ashlar_eval::MapScope
    where
        N: Into<std::sync::Arc<str>>,
    {
        <ashlar_eval::MapScope>::with_caps::<N>(a0, a1)
    }
    fn call_in_dialect(a0: ashlar_eval::MapScope, a1: ashlar_value::Dialect) -> ashlar_eval::MapScope {
        <ashlar_eval::MapScope>::in_dialect(a0, a1)
    }
    fn call_empty() -> ashlar_eval::MapScope {
        <ashlar_eval::MapScope>::empty()
    }
    fn traits_0(value: ashlar_eval::MapScope) -> impl Send + Sync + Unpin + ashlar_eval::Scope {
        value
    }
};

// ashlar_eval::ParseMode
const _: () = {
    fn variants(value: &ashlar_eval::ParseMode) {
        match value {
            ashlar_eval::ParseMode::Literal => {}
            ashlar_eval::ParseMode::Expression => {}
        }
    }
    fn traits_0(
        value: ashlar_eval::ParseMode,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_eval::Reference
const _: () = {
    fn fields<'a>(value: ashlar_eval::Reference<'a>) {
        let _: *const ashlar_eval::Subject = &value.subject;
        let _: *const ashlar_addr::InstanceKey = &value.key;
        let _: *const usize = &value.consumed;
        let _: *const &'a [ashlar_syntax::Step] = &value.remaining;
        let _: *const ashlar_diag::Span = &value.span;
        let _: *const &'a ashlar_syntax::Traversal = &value.traversal;
        let _ = ashlar_eval::Reference {
            subject: value.subject,
            key: value.key,
            consumed: value.consumed,
            remaining: value.remaining,
            span: value.span,
            traversal: value.traversal,
        };
    }
    fn call_parse<'a>(
        a0: &'a ashlar_syntax::Traversal,
    ) -> Result<Option<ashlar_eval::Reference<'a>>, ashlar_diag::Diag> {
        <ashlar_eval::Reference<'a>>::parse(a0)
    }
    fn traits_0<'a>(value: ashlar_eval::Reference<'a>) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_eval::Scope
const _: () = {
    struct AllMethods<T>(T);
    impl<T> ashlar_eval::Scope for AllMethods<T>
    where
        Self: Sync,
    {
        fn check(self: &Self, _: &ashlar_eval::Reference<'_>) -> ashlar_diag::Diags {
            unreachable!()
        }
        fn lookup(
            self: &Self,
            _: &ashlar_eval::Reference<'_>,
        ) -> Result<ashlar_value::Value, ashlar_diag::Diags> {
            unreachable!()
        }
        fn caps(self: &Self) -> &dyn ashlar_funcs::FunctionContext {
            unreachable!()
        }
        fn tracks_files(self: &Self) -> bool {
            unreachable!()
        }
        fn cache(self: &Self) -> Option<&ashlar_eval::ExprCache> {
            unreachable!()
        }
        fn dialect(self: &Self) -> ashlar_value::Dialect {
            unreachable!()
        }
        fn is_console(self: &Self) -> bool {
            unreachable!()
        }
        fn provider(
            self: &Self,
            _: &str,
        ) -> Option<(
            ashlar_addr::Provider,
            std::sync::Arc<ashlar_value::schema::ProviderSchema>,
        )> {
            unreachable!()
        }
        fn is_early(self: &Self) -> bool {
            unreachable!()
        }
        fn tolerates_unknown_functions(self: &Self) -> bool {
            unreachable!()
        }
    }
    struct RequiredMethods<T>(T);
    impl<T> ashlar_eval::Scope for RequiredMethods<T>
    where
        Self: Sync,
    {
        fn lookup(
            self: &Self,
            _: &ashlar_eval::Reference<'_>,
        ) -> Result<ashlar_value::Value, ashlar_diag::Diags> {
            unreachable!()
        }
        fn caps(self: &Self) -> &dyn ashlar_funcs::FunctionContext {
            unreachable!()
        }
        fn dialect(self: &Self) -> ashlar_value::Dialect {
            unreachable!()
        }
    }
    fn supertraits(value: impl ashlar_eval::Scope) -> impl Sync {
        value
    }
    fn object(_: &dyn ashlar_eval::Scope) {}
    fn traits_0(value: ashlar_eval::MapScope) -> impl ashlar_eval::Scope {
        value
    }
};

// ashlar_eval::Shape
const _: () = {
    fn fields(value: ashlar_eval::Shape) {
        let _: *const &'static [&'static str] = &value.required;
        let _: *const &'static [&'static str] = &value.optional;
        let _: *const &'static [(&'static str, &'static [&'static str])] = &value.blocks;
        let _ = ashlar_eval::Shape {
            required: value.required,
            optional: value.optional,
            blocks: value.blocks,
        };
    }
    fn call_split(
        a0: &ashlar_eval::Shape,
        a1: ashlar_syntax::Body,
        a2: Option<ashlar_diag::Span>,
        a3: &mut ashlar_diag::Diags,
    ) -> ashlar_eval::ShapeContent {
        <ashlar_eval::Shape>::split(a0, a1, a2, a3)
    }
    fn call_split_with_required(
        a0: &ashlar_eval::Shape,
        a1: ashlar_syntax::Body,
        a2: Option<ashlar_diag::Span>,
        a3: bool,
        a4: &mut ashlar_diag::Diags,
    ) -> ashlar_eval::ShapeContent {
        <ashlar_eval::Shape>::split_with_required(a0, a1, a2, a3, a4)
    }
    fn call_content(
        a0: &ashlar_eval::Shape,
        a1: ashlar_syntax::Body,
        a2: Option<ashlar_diag::Span>,
        a3: &mut ashlar_diag::Diags,
    ) -> ashlar_eval::ShapeContent {
        <ashlar_eval::Shape>::content(a0, a1, a2, a3)
    }
    fn call_content_with_required(
        a0: &ashlar_eval::Shape,
        a1: ashlar_syntax::Body,
        a2: Option<ashlar_diag::Span>,
        a3: bool,
        a4: &mut ashlar_diag::Diags,
    ) -> ashlar_eval::ShapeContent {
        <ashlar_eval::Shape>::content_with_required(a0, a1, a2, a3, a4)
    }
    fn call_split_where(
        a0: &ashlar_eval::Shape,
        a1: ashlar_syntax::Body,
        a2: Option<ashlar_diag::Span>,
        a3: bool,
        a4: &mut ashlar_diag::Diags,
    ) -> ashlar_eval::ShapeContent {
        <ashlar_eval::Shape>::split_where(a0, a1, a2, a3, a4)
    }
    fn call_content_where(
        a0: &ashlar_eval::Shape,
        a1: ashlar_syntax::Body,
        a2: Option<ashlar_diag::Span>,
        a3: bool,
        a4: &mut ashlar_diag::Diags,
    ) -> ashlar_eval::ShapeContent {
        <ashlar_eval::Shape>::content_where(a0, a1, a2, a3, a4)
    }
    fn traits_0(value: ashlar_eval::Shape) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug {
        value
    }
};

// ashlar_eval::ShapeContent
const _: () = {
    fn fields(value: ashlar_eval::ShapeContent) {
        let _: *const Vec<ashlar_syntax::Attribute> = &value.attributes;
        let _: *const Vec<ashlar_syntax::Block> = &value.blocks;
        let _: *const ashlar_syntax::Body = &value.rest;
        let _ = ashlar_eval::ShapeContent {
            attributes: value.attributes,
            blocks: value.blocks,
            rest: value.rest,
        };
    }
    fn call_names(a0: &ashlar_eval::ShapeContent) -> std::collections::BTreeSet<std::sync::Arc<str>> {
        <ashlar_eval::ShapeContent>::names(a0)
    }
    fn call_take(a0: &mut ashlar_eval::ShapeContent, a1: &str) -> Option<ashlar_syntax::Attribute> {
        <ashlar_eval::ShapeContent>::take(a0, a1)
    }
    fn call_take_expr(a0: &mut ashlar_eval::ShapeContent, a1: &str) -> Option<ashlar_syntax::Expr> {
        <ashlar_eval::ShapeContent>::take_expr(a0, a1)
    }
    fn traits_0(value: ashlar_eval::ShapeContent) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_eval::Split
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_eval::Split>) {
        let _: std::marker::PhantomData<ashlar_eval::ShapeContent> = value;
    }
};

// ashlar_eval::Subject
const _: () = {
    fn variants(value: &ashlar_eval::Subject) {
        match value {
            ashlar_eval::Subject::Var(f_0) => {
                let _: *const std::sync::Arc<str> = f_0;
            }
            ashlar_eval::Subject::Local(f_0) => {
                let _: *const std::sync::Arc<str> = f_0;
            }
            ashlar_eval::Subject::Resource(f_0) => {
                let _: *const ashlar_addr::Resource = f_0;
            }
            ashlar_eval::Subject::List {
                kind: f_kind,
                name: f_name,
            } => {
                let _: *const std::sync::Arc<str> = f_kind;
                let _: *const std::sync::Arc<str> = f_name;
            }
            ashlar_eval::Subject::Module {
                call: f_call,
                output: f_output,
            } => {
                let _: *const std::sync::Arc<str> = f_call;
                let _: *const Option<std::sync::Arc<str>> = f_output;
            }
            ashlar_eval::Subject::Path(f_0) => {
                let _: *const std::sync::Arc<str> = f_0;
            }
            ashlar_eval::Subject::Terraform(f_0) => {
                let _: *const std::sync::Arc<str> = f_0;
            }
            ashlar_eval::Subject::Each(f_0) => {
                let _: *const std::sync::Arc<str> = f_0;
            }
            ashlar_eval::Subject::Count(f_0) => {
                let _: *const std::sync::Arc<str> = f_0;
            }
            ashlar_eval::Subject::SelfRef => {}
            ashlar_eval::Subject::Caller => {}
            ashlar_eval::Subject::Action {
                kind: f_kind,
                name: f_name,
            } => {
                let _: *const std::sync::Arc<str> = f_kind;
                let _: *const std::sync::Arc<str> = f_name;
            }
        }
    }
    fn traits_0(
        value: ashlar_eval::Subject,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + std::hash::Hash + PartialOrd + Ord
    {
        value
    }
};

// ashlar_eval::VARIABLE
const _: () = {
    const _: ashlar_eval::Shape = ashlar_eval::VARIABLE;
};

// ashlar_eval::VARIABLE_SHAPE
const _: () = {
    const _: ashlar_eval::Shape = ashlar_eval::VARIABLE_SHAPE;
};

// ashlar_eval::Variable
const _: () = {
    fn fields(value: ashlar_eval::Variable) {
        let _: *const std::sync::Arc<str> = &value.name;
        let _: *const ashlar_value::Type = &value.ty;
        let _: *const Option<ashlar_eval::Defaults> = &value.defaults;
        let _: *const ashlar_eval::ParseMode = &value.parse;
        let _: *const Option<ashlar_value::Value> = &value.default;
        let _: *const Option<String> = &value.description;
        let _: *const bool = &value.sensitive;
        let _: *const bool = &value.ephemeral;
        let _: *const bool = &value.nullable;
        let _: *const bool = &value.constant;
        let _: *const bool = &value.never_constant;
        let _: *const Option<String> = &value.deprecated;
        let _: *const Option<ashlar_diag::Span> = &value.deprecated_span;
        let _: *const Vec<ashlar_eval::CheckRule> = &value.validations;
        let _: *const ashlar_diag::Span = &value.declared;
        let _ = ashlar_eval::Variable {
            name: value.name,
            ty: value.ty,
            defaults: value.defaults,
            parse: value.parse,
            default: value.default,
            description: value.description,
            sensitive: value.sensitive,
            ephemeral: value.ephemeral,
            nullable: value.nullable,
            constant: value.constant,
            never_constant: value.never_constant,
            deprecated: value.deprecated,
            deprecated_span: value.deprecated_span,
            validations: value.validations,
            declared: value.declared,
        };
    }
    fn call_read(a0: &ashlar_syntax::Block) -> (Option<ashlar_eval::Variable>, ashlar_diag::Diags) {
        <ashlar_eval::Variable>::read(a0)
    }
    fn call_value(
        a0: &ashlar_eval::Variable,
        a1: Option<&ashlar_eval::VariableInput>,
    ) -> (ashlar_value::Value, ashlar_diag::Diags) {
        <ashlar_eval::Variable>::value(a0, a1)
    }
    fn call_marked(a0: &ashlar_eval::Variable, a1: ashlar_value::Value) -> ashlar_value::Value {
        <ashlar_eval::Variable>::marked(a0, a1)
    }
    fn call_parse_text(
        a0: &ashlar_eval::Variable,
        a1: &str,
        a2: &mut ashlar_diag::Sources,
    ) -> (ashlar_value::Value, ashlar_diag::Diags) {
        <ashlar_eval::Variable>::parse_text(a0, a1, a2)
    }
    fn traits_0(value: ashlar_eval::Variable) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_eval::VariableInput
const _: () = {
    fn fields(value: ashlar_eval::VariableInput) {
        let _: *const ashlar_value::Value = &value.value;
        let _: *const Option<ashlar_diag::Span> = &value.place;
        let _ = ashlar_eval::VariableInput {
            value: value.value,
            place: value.place,
        };
    }
    fn traits_0(value: ashlar_eval::VariableInput) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_eval::arguments_of_call
const _: () = {
    fn call_arguments_of_call<'b, 'v>(
        a0: &'b ashlar_syntax::Body,
        a1: ashlar_diag::Span,
        a2: impl IntoIterator<Item = &'v ashlar_eval::Variable>,
    ) -> (
        std::collections::BTreeMap<std::sync::Arc<str>, &'b ashlar_syntax::Expr>,
        ashlar_diag::Diags,
    ) {
        ashlar_eval::arguments_of_call(a0, a1, a2)
    }
};

// ashlar_eval::arguments_schema
const _: () = {
    fn call_arguments_schema(
        a0: impl Iterator<Item = (std::sync::Arc<str>, ashlar_value::Type, bool)>,
    ) -> ashlar_value::schema::Block {
        ashlar_eval::arguments_schema(a0)
    }
};

// ashlar_eval::block_attributes
const _: () = {
    fn call_block_attributes<'b>(
        a0: &'b ashlar_syntax::Body,
        a1: &ashlar_value::schema::Block,
    ) -> Vec<ashlar_eval::BlockAttribute<'b>> {
        ashlar_eval::block_attributes(a0, a1)
    }
};

// ashlar_eval::block_references
const _: () = {
    fn call_block_references<'a>(
        a0: &'a ashlar_syntax::Body,
        a1: &ashlar_value::schema::Block,
    ) -> (Vec<ashlar_eval::Reference<'a>>, ashlar_diag::Diags) {
        ashlar_eval::block_references(a0, a1)
    }
};

// ashlar_eval::calls
const _: () = {
    fn call_calls(a0: &ashlar_syntax::Expr) -> Vec<&ashlar_syntax::Expr> {
        ashlar_eval::calls(a0)
    }
};

// ashlar_eval::check_references
const _: () = {
    fn call_check_references(a0: &ashlar_syntax::Expr, a1: &dyn ashlar_eval::Scope) -> ashlar_diag::Diags {
        ashlar_eval::check_references(a0, a1)
    }
};

// ashlar_eval::constant
const _: () = {
    fn call_constant(
        a0: &ashlar_syntax::Expr,
        a1: &ashlar_value::Type,
        a2: &mut ashlar_diag::Diags,
    ) -> Option<ashlar_value::Value> {
        ashlar_eval::constant(a0, a1, a2)
    }
};

// ashlar_eval::decode_block
const _: () = {
    fn call_decode_block(
        a0: &ashlar_syntax::Body,
        a1: &ashlar_value::schema::Block,
        a2: &dyn ashlar_eval::Scope,
    ) -> (ashlar_value::Value, ashlar_diag::Diags) {
        ashlar_eval::decode_block(a0, a1, a2)
    }
};

// ashlar_eval::decode_constant
const _: () = {
    fn call_decode_constant(
        a0: &ashlar_syntax::Expr,
        a1: &ashlar_value::Type,
        a2: &mut ashlar_diag::Diags,
    ) -> Option<ashlar_value::Value> {
        ashlar_eval::decode_constant(a0, a1, a2)
    }
};

// ashlar_eval::describe_references
const _: () = {
    fn call_describe_references(
        a0: &ashlar_syntax::Expr,
        a1: &dyn ashlar_eval::Scope,
        a2: ashlar_eval::ErrorCause,
    ) -> Vec<ashlar_diag::ReferencedValue> {
        ashlar_eval::describe_references(a0, a1, a2)
    }
};

// ashlar_eval::evaluate
const _: () = {
    fn call_evaluate(
        a0: &ashlar_syntax::Expr,
        a1: &dyn ashlar_eval::Scope,
    ) -> (ashlar_value::Value, ashlar_diag::Diags) {
        ashlar_eval::evaluate(a0, a1)
    }
};

// ashlar_eval::evaluate_as
const _: () = {
    fn call_evaluate_as(
        a0: &ashlar_syntax::Expr,
        a1: &ashlar_value::Type,
        a2: &dyn ashlar_eval::Scope,
    ) -> (ashlar_value::Value, ashlar_diag::Diags) {
        ashlar_eval::evaluate_as(a0, a1, a2)
    }
};

// ashlar_eval::evaluate_constant
const _: () = {
    fn call_evaluate_constant(a0: &ashlar_syntax::Expr) -> (ashlar_value::Value, ashlar_diag::Diags) {
        ashlar_eval::evaluate_constant(a0)
    }
};

// ashlar_eval::evaluate_for_console
const _: () = {
    fn call_evaluate_for_console(
        a0: &ashlar_syntax::Expr,
        a1: &dyn ashlar_eval::Scope,
    ) -> (String, ashlar_diag::Diags) {
        ashlar_eval::evaluate_for_console(a0, a1)
    }
};

// ashlar_eval::evaluate_with
const _: () = {
    fn call_evaluate_with(
        a0: &ashlar_syntax::Expr,
        a1: &dyn ashlar_eval::Scope,
        a2: &[(std::sync::Arc<str>, ashlar_value::Value)],
    ) -> (ashlar_value::Value, ashlar_diag::Diags) {
        ashlar_eval::evaluate_with(a0, a1, a2)
    }
};

// ashlar_eval::evaluate_with_only
const _: () = {
    fn call_evaluate_with_only(
        a0: &ashlar_syntax::Expr,
        a1: &std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value>,
    ) -> (ashlar_value::Value, ashlar_diag::Diags) {
        ashlar_eval::evaluate_with_only(a0, a1)
    }
};

// ashlar_eval::format_value
const _: () = {
    fn call_format_value(a0: &ashlar_value::Value) -> String {
        ashlar_eval::format_value(a0)
    }
};

// ashlar_eval::get_attr
const _: () = {
    fn call_get_attr(
        a0: &ashlar_value::Value,
        a1: &str,
        a2: ashlar_diag::Span,
    ) -> Result<ashlar_value::Value, ashlar_diag::Diag> {
        ashlar_eval::get_attr(a0, a1, a2)
    }
};

// ashlar_eval::index
const _: () = {
    fn call_index(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::Value,
        a2: ashlar_diag::Span,
    ) -> Result<ashlar_value::Value, ashlar_diag::Diag> {
        ashlar_eval::index(a0, a1, a2)
    }
};

// ashlar_eval::locate
const _: () = {
    fn call_locate(a0: &ashlar_syntax::Body, a1: &ashlar_value::Path) -> Option<ashlar_diag::Span> {
        ashlar_eval::locate(a0, a1)
    }
};

// ashlar_eval::made_blocks
const _: () = {
    fn call_made_blocks<'b>(
        a0: &'b ashlar_syntax::Body,
        a1: &ashlar_value::schema::Block,
        a2: &str,
    ) -> (Vec<&'b ashlar_syntax::Body>, Vec<&'b ashlar_syntax::Expr>) {
        ashlar_eval::made_blocks(a0, a1, a2)
    }
};

// ashlar_eval::module_call_arguments
const _: () = {
    fn call_module_call_arguments<'b, 'v>(
        a0: &'b ashlar_syntax::Body,
        a1: ashlar_diag::Span,
        a2: impl IntoIterator<Item = &'v ashlar_eval::Variable>,
    ) -> (
        std::collections::BTreeMap<std::sync::Arc<str>, &'b ashlar_syntax::Expr>,
        ashlar_diag::Diags,
    ) {
        ashlar_eval::module_call_arguments(a0, a1, a2)
    }
};

// ashlar_eval::named
const _: () = {
    fn call_named(
        a0: &ashlar_syntax::Expr,
        a1: &dyn ashlar_eval::Scope,
        a2: ashlar_eval::ErrorCause,
    ) -> Vec<ashlar_diag::ReferencedValue> {
        ashlar_eval::named(a0, a1, a2)
    }
};

// ashlar_eval::nested_bodies
const _: () = {
    fn call_nested_bodies<'b>(
        a0: &'b ashlar_syntax::Body,
        a1: &ashlar_value::schema::Block,
        a2: &str,
    ) -> (Vec<&'b ashlar_syntax::Body>, Vec<&'b ashlar_syntax::Expr>) {
        ashlar_eval::nested_bodies(a0, a1, a2)
    }
};

// ashlar_eval::only_arguments
const _: () = {
    fn call_only_arguments(a0: ashlar_syntax::Body) -> (Vec<ashlar_syntax::Attribute>, ashlar_diag::Diags) {
        ashlar_eval::only_arguments(a0)
    }
};

// ashlar_eval::quote
const _: () = {
    fn call_quote(a0: &str) -> String {
        ashlar_eval::quote(a0)
    }
};

// ashlar_eval::reference_errors::Repetition
const _: () = {
    fn variants(value: &ashlar_eval::reference_errors::Repetition) {
        match value {
            ashlar_eval::reference_errors::Repetition::Single => {}
            ashlar_eval::reference_errors::Repetition::Count => {}
            ashlar_eval::reference_errors::Repetition::ForEach => {}
        }
    }
    fn traits_0(
        value: ashlar_eval::reference_errors::Repetition,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_eval::reference_errors::action
const _: () = {
    fn call_action(a0: &ashlar_eval::Reference<'_>) -> ashlar_diag::Diag {
        ashlar_eval::reference_errors::action(a0)
    }
};

// ashlar_eval::reference_errors::count
const _: () = {
    fn call_count(a0: &ashlar_eval::Reference<'_>, a1: &str, a2: bool) -> Option<ashlar_diag::Diag> {
        ashlar_eval::reference_errors::count(a0, a1, a2)
    }
};

// ashlar_eval::reference_errors::each
const _: () = {
    fn call_each(a0: &ashlar_eval::Reference<'_>, a1: &str, a2: bool) -> Option<ashlar_diag::Diag> {
        ashlar_eval::reference_errors::each(a0, a1, a2)
    }
};

// ashlar_eval::reference_errors::instance_key
const _: () = {
    fn call_instance_key(
        a0: &ashlar_eval::Reference<'_>,
        a1: &ashlar_addr::Resource,
        a2: ashlar_eval::reference_errors::Repetition,
    ) -> Option<ashlar_diag::Diag> {
        ashlar_eval::reference_errors::instance_key(a0, a1, a2)
    }
};

// ashlar_eval::reference_errors::invalid_self
const _: () = {
    fn call_invalid_self(a0: &ashlar_eval::Reference<'_>) -> ashlar_diag::Diag {
        ashlar_eval::reference_errors::invalid_self(a0)
    }
};

// ashlar_eval::reference_errors::list_resource
const _: () = {
    fn call_list_resource(a0: &ashlar_eval::Reference<'_>, a1: &str, a2: &str) -> ashlar_diag::Diag {
        ashlar_eval::reference_errors::list_resource(a0, a1, a2)
    }
};

// ashlar_eval::reference_errors::local
const _: () = {
    fn call_local<'n>(
        a0: &ashlar_eval::Reference<'_>,
        a1: &str,
        a2: impl IntoIterator<Item = &'n str>,
    ) -> ashlar_diag::Diag {
        ashlar_eval::reference_errors::local(a0, a1, a2)
    }
};

// ashlar_eval::reference_errors::module
const _: () = {
    fn call_module<'n>(
        a0: &ashlar_eval::Reference<'_>,
        a1: &str,
        a2: impl IntoIterator<Item = &'n str>,
    ) -> ashlar_diag::Diag {
        ashlar_eval::reference_errors::module(a0, a1, a2)
    }
};

// ashlar_eval::reference_errors::path
const _: () = {
    fn call_path(a0: &ashlar_eval::Reference<'_>, a1: &str) -> ashlar_diag::Diag {
        ashlar_eval::reference_errors::path(a0, a1)
    }
};

// ashlar_eval::reference_errors::resource
const _: () = {
    fn call_resource(
        a0: &ashlar_eval::Reference<'_>,
        a1: &ashlar_addr::Resource,
        a2: bool,
    ) -> ashlar_diag::Diag {
        ashlar_eval::reference_errors::resource(a0, a1, a2)
    }
};

// ashlar_eval::reference_errors::self_referencing_local
const _: () = {
    fn call_self_referencing_local(a0: &str, a1: &ashlar_syntax::Expr) -> ashlar_diag::Diags {
        ashlar_eval::reference_errors::self_referencing_local(a0, a1)
    }
};

// ashlar_eval::reference_errors::steps
const _: () = {
    fn call_steps(a0: &[ashlar_syntax::Step], a1: &ashlar_value::schema::Block) -> ashlar_diag::Diags {
        ashlar_eval::reference_errors::steps(a0, a1)
    }
};

// ashlar_eval::reference_errors::terraform
const _: () = {
    fn call_terraform(a0: &ashlar_eval::Reference<'_>, a1: &str) -> ashlar_diag::Diag {
        ashlar_eval::reference_errors::terraform(a0, a1)
    }
};

// ashlar_eval::reference_errors::variable
const _: () = {
    fn call_variable<'n>(
        a0: &ashlar_eval::Reference<'_>,
        a1: &str,
        a2: impl IntoIterator<Item = &'n str>,
    ) -> ashlar_diag::Diag {
        ashlar_eval::reference_errors::variable(a0, a1, a2)
    }
};

// ashlar_eval::references
const _: () = {
    fn call_references(a0: &ashlar_syntax::Expr) -> (Vec<ashlar_eval::Reference<'_>>, ashlar_diag::Diags) {
        ashlar_eval::references(a0)
    }
};

// ashlar_eval::show
const _: () = {
    fn call_show(a0: &ashlar_value::Value) -> String {
        ashlar_eval::show(a0)
    }
};

// ashlar_eval::source_text
const _: () = {
    fn call_source_text(a0: &ashlar_value::Value) -> String {
        ashlar_eval::source_text(a0)
    }
};

// ashlar_eval::static_items
const _: () = {
    fn call_static_items<'b>(
        a0: &'b ashlar_syntax::Body,
        a1: &ashlar_value::schema::Block,
    ) -> (Vec<&'b ashlar_syntax::Attribute>, Vec<&'b ashlar_syntax::Block>) {
        ashlar_eval::static_items(a0, a1)
    }
};

// ashlar_eval::suggest
const _: () = {
    fn call_suggest<'a>(a0: &str, a1: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
        ashlar_eval::suggest(a0, a1)
    }
};

// ashlar_eval::traversals
const _: () = {
    fn call_traversals(a0: &ashlar_syntax::Expr) -> Vec<&ashlar_syntax::Traversal> {
        ashlar_eval::traversals(a0)
    }
};

// ashlar_eval::traversals_in_block
const _: () = {
    fn call_traversals_in_block<'a>(
        a0: &'a ashlar_syntax::Body,
        a1: &ashlar_value::schema::Block,
    ) -> Vec<&'a ashlar_syntax::Traversal> {
        ashlar_eval::traversals_in_block(a0, a1)
    }
};

// ashlar_eval::type_constraint
const _: () = {
    fn call_type_constraint(
        a0: &ashlar_syntax::Expr,
    ) -> Result<(ashlar_value::Type, Option<ashlar_eval::Defaults>), ashlar_diag::Diags> {
        ashlar_eval::type_constraint(a0)
    }
};

// ashlar_eval::undeclared::Repetition
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_eval::undeclared::Repetition>) {
        let _: std::marker::PhantomData<ashlar_eval::reference_errors::Repetition> = value;
    }
};

// ashlar_eval::undeclared::action
const _: () = {
    fn call_action(a0: &ashlar_eval::Reference<'_>) -> ashlar_diag::Diag {
        ashlar_eval::undeclared::action(a0)
    }
};

// ashlar_eval::undeclared::count
const _: () = {
    fn call_count(a0: &ashlar_eval::Reference<'_>, a1: &str, a2: bool) -> Option<ashlar_diag::Diag> {
        ashlar_eval::undeclared::count(a0, a1, a2)
    }
};

// ashlar_eval::undeclared::each
const _: () = {
    fn call_each(a0: &ashlar_eval::Reference<'_>, a1: &str, a2: bool) -> Option<ashlar_diag::Diag> {
        ashlar_eval::undeclared::each(a0, a1, a2)
    }
};

// ashlar_eval::undeclared::instance_key
const _: () = {
    fn call_instance_key(
        a0: &ashlar_eval::Reference<'_>,
        a1: &ashlar_addr::Resource,
        a2: ashlar_eval::reference_errors::Repetition,
    ) -> Option<ashlar_diag::Diag> {
        ashlar_eval::undeclared::instance_key(a0, a1, a2)
    }
};

// ashlar_eval::undeclared::invalid_self
const _: () = {
    fn call_invalid_self(a0: &ashlar_eval::Reference<'_>) -> ashlar_diag::Diag {
        ashlar_eval::undeclared::invalid_self(a0)
    }
};

// ashlar_eval::undeclared::list_resource
const _: () = {
    fn call_list_resource(a0: &ashlar_eval::Reference<'_>, a1: &str, a2: &str) -> ashlar_diag::Diag {
        ashlar_eval::undeclared::list_resource(a0, a1, a2)
    }
};

// ashlar_eval::undeclared::local
const _: () = {
    fn call_local<'n>(
        a0: &ashlar_eval::Reference<'_>,
        a1: &str,
        a2: impl IntoIterator<Item = &'n str>,
    ) -> ashlar_diag::Diag {
        ashlar_eval::undeclared::local(a0, a1, a2)
    }
};

// ashlar_eval::undeclared::module
const _: () = {
    fn call_module<'n>(
        a0: &ashlar_eval::Reference<'_>,
        a1: &str,
        a2: impl IntoIterator<Item = &'n str>,
    ) -> ashlar_diag::Diag {
        ashlar_eval::undeclared::module(a0, a1, a2)
    }
};

// ashlar_eval::undeclared::no_self
const _: () = {
    fn call_no_self(a0: &ashlar_eval::Reference<'_>) -> ashlar_diag::Diag {
        ashlar_eval::undeclared::no_self(a0)
    }
};

// ashlar_eval::undeclared::own_local
const _: () = {
    fn call_own_local(a0: &str, a1: &ashlar_syntax::Expr) -> ashlar_diag::Diags {
        ashlar_eval::undeclared::own_local(a0, a1)
    }
};

// ashlar_eval::undeclared::path
const _: () = {
    fn call_path(a0: &ashlar_eval::Reference<'_>, a1: &str) -> ashlar_diag::Diag {
        ashlar_eval::undeclared::path(a0, a1)
    }
};

// ashlar_eval::undeclared::resource
const _: () = {
    fn call_resource(
        a0: &ashlar_eval::Reference<'_>,
        a1: &ashlar_addr::Resource,
        a2: bool,
    ) -> ashlar_diag::Diag {
        ashlar_eval::undeclared::resource(a0, a1, a2)
    }
};

// ashlar_eval::undeclared::self_referencing_local
const _: () = {
    fn call_self_referencing_local(a0: &str, a1: &ashlar_syntax::Expr) -> ashlar_diag::Diags {
        ashlar_eval::undeclared::self_referencing_local(a0, a1)
    }
};

// ashlar_eval::undeclared::steps
const _: () = {
    fn call_steps(a0: &[ashlar_syntax::Step], a1: &ashlar_value::schema::Block) -> ashlar_diag::Diags {
        ashlar_eval::undeclared::steps(a0, a1)
    }
};

// ashlar_eval::undeclared::terraform
const _: () = {
    fn call_terraform(a0: &ashlar_eval::Reference<'_>, a1: &str) -> ashlar_diag::Diag {
        ashlar_eval::undeclared::terraform(a0, a1)
    }
};

// ashlar_eval::undeclared::variable
const _: () = {
    fn call_variable<'n>(
        a0: &ashlar_eval::Reference<'_>,
        a1: &str,
        a2: impl IntoIterator<Item = &'n str>,
    ) -> ashlar_diag::Diag {
        ashlar_eval::undeclared::variable(a0, a1, a2)
    }
};

// ashlar_eval::validate_block
const _: () = {
    fn call_validate_block(a0: &ashlar_syntax::Body, a1: &ashlar_value::schema::Block) -> ashlar_diag::Diags {
        ashlar_eval::validate_block(a0, a1)
    }
};

// ashlar_eval::with_budget
const _: () = {
    fn call_with_budget<T>(a0: usize, a1: impl FnOnce() -> T) -> T {
        ashlar_eval::with_budget::<T>(a0, a1)
    }
};

// ashlar_eval::with_run_budget
const _: () = {
    fn call_with_run_budget<T>(a0: &std::sync::Arc<ashlar_funcs::Budget>, a1: impl FnOnce() -> T) -> T {
        ashlar_eval::with_run_budget::<T>(a0, a1)
    }
};

// ashlar_eval::written
const _: () = {
    fn call_written<'b>(
        a0: &'b ashlar_syntax::Body,
        a1: &ashlar_value::schema::Block,
    ) -> (Vec<&'b ashlar_syntax::Attribute>, Vec<&'b ashlar_syntax::Block>) {
        ashlar_eval::written(a0, a1)
    }
};
