//! Recorded by `cargo xtask record-api` from commit fcf949b. Do not edit.

use ashlar_eval::Blame as _;
use ashlar_eval::Blame::{Content as _, Ephemeral as _, Sensitive as _, Unknown as _};
use ashlar_eval::BlockAttribute as _;
use ashlar_eval::CONDITION as _;
use ashlar_eval::CheckRule as _;
use ashlar_eval::Constants as _;
use ashlar_eval::Defaults as _;
use ashlar_eval::Given as _;
use ashlar_eval::MapScope as _;
use ashlar_eval::ParseMode as _;
use ashlar_eval::ParseMode::{Expression as _, Literal as _};
use ashlar_eval::Reference as _;
use ashlar_eval::Scope as _;
use ashlar_eval::Shape as _;
use ashlar_eval::Split as _;
use ashlar_eval::Subject as _;
use ashlar_eval::Subject::{
    Action as _, Caller as _, Count as _, Each as _, List as _, Local as _, Module as _, Path as _,
    Resource as _, SelfRef as _, Terraform as _, Var as _,
};
use ashlar_eval::VARIABLE as _;
use ashlar_eval::Variable as _;
use ashlar_eval::arguments_of_call as _;
use ashlar_eval::block_attributes as _;
use ashlar_eval::block_references as _;
use ashlar_eval::check_references as _;
use ashlar_eval::constant as _;
use ashlar_eval::decode_block as _;
use ashlar_eval::evaluate as _;
use ashlar_eval::evaluate_as as _;
use ashlar_eval::evaluate_constant as _;
use ashlar_eval::evaluate_for_console as _;
use ashlar_eval::evaluate_with as _;
use ashlar_eval::get_attr as _;
use ashlar_eval::index as _;
use ashlar_eval::locate as _;
use ashlar_eval::made_blocks as _;
use ashlar_eval::named as _;
use ashlar_eval::only_arguments as _;
use ashlar_eval::quote as _;
use ashlar_eval::references as _;
use ashlar_eval::show as _;
use ashlar_eval::source_text as _;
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
use ashlar_eval::undeclared::list_resource as _;
use ashlar_eval::undeclared::local as _;
use ashlar_eval::undeclared::module as _;
use ashlar_eval::undeclared::no_self as _;
use ashlar_eval::undeclared::own_local as _;
use ashlar_eval::undeclared::path as _;
use ashlar_eval::undeclared::resource as _;
use ashlar_eval::undeclared::steps as _;
use ashlar_eval::undeclared::terraform as _;
use ashlar_eval::undeclared::variable as _;
use ashlar_eval::validate_block as _;
use ashlar_eval::with_budget as _;
use ashlar_eval::written as _;

// ashlar_eval::Blame
const _: () = {
    fn variants(value: &ashlar_eval::Blame) {
        match value {
            ashlar_eval::Blame::Content => {}
            ashlar_eval::Blame::Unknown => {}
            ashlar_eval::Blame::Sensitive => {}
            ashlar_eval::Blame::Ephemeral => {}
            _ => {}
        }
    }
};

// ashlar_eval::BlockAttribute
const _: () = {
    fn fields<'b>(value: ashlar_eval::BlockAttribute<'b>) {
        let _ = &value.name;
        let _ = &value.value;
        let _ = &value.references;
    }
};

// ashlar_eval::CheckRule
const _: () = {
    fn fields(value: ashlar_eval::CheckRule) {
        let _ = &value.condition;
        let _ = &value.error_message;
        let _ = &value.declared;
    }
    fn name_read() {
        let _ = <ashlar_eval::CheckRule>::read;
    }
    fn name_judge_form() {
        let _ = <ashlar_eval::CheckRule>::judge_form;
    }
    fn name_invalid_value() {
        let _ = <ashlar_eval::CheckRule>::INVALID_VALUE;
    }
    fn name_validate_variable() {
        let _ = <ashlar_eval::CheckRule>::validate_variable;
    }
    fn name_validate_early() {
        let _ = <ashlar_eval::CheckRule>::validate_early;
    }
};

// ashlar_eval::Defaults
const _: () = {
    fn name_apply() {
        let _ = <ashlar_eval::Defaults>::apply;
    }
};

// ashlar_eval::Given
const _: () = {
    fn fields(value: ashlar_eval::Given) {
        let _ = &value.value;
        let _ = &value.place;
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
        a1: impl ashlar_funcs::Caps + 'static,
    ) -> ashlar_eval::MapScope
    where
        N: Into<std::sync::Arc<str>>,
    {
        <ashlar_eval::MapScope>::with_caps::<N>(a0, a1)
    }
    fn name_in_dialect() {
        let _ = <ashlar_eval::MapScope>::in_dialect;
    }
    fn name_empty() {
        let _ = <ashlar_eval::MapScope>::empty;
    }
};

// ashlar_eval::ParseMode
const _: () = {
    fn variants(value: &ashlar_eval::ParseMode) {
        match value {
            ashlar_eval::ParseMode::Literal => {}
            ashlar_eval::ParseMode::Expression => {}
            _ => {}
        }
    }
};

// ashlar_eval::Reference
const _: () = {
    fn fields<'a>(value: ashlar_eval::Reference<'a>) {
        let _ = &value.subject;
        let _ = &value.key;
        let _ = &value.consumed;
        let _ = &value.remaining;
        let _ = &value.span;
        let _ = &value.traversal;
    }
    fn name_parse<'a>() {
        let _ = <ashlar_eval::Reference<'a>>::parse;
    }
};

// ashlar_eval::Scope
const _: () = {
    fn methods<This>()
    where
        This: ashlar_eval::Scope,
    {
        let _ = This::check;
        let _ = This::lookup;
        let _ = This::caps;
        let _ = This::dialect;
        let _ = This::is_console;
        let _ = This::provider;
        let _ = This::is_early;
        let _ = This::tolerates_unknown_functions;
    }
};

// ashlar_eval::Shape
const _: () = {
    fn fields(value: ashlar_eval::Shape) {
        let _ = &value.required;
        let _ = &value.optional;
        let _ = &value.blocks;
    }
    fn name_split() {
        let _ = <ashlar_eval::Shape>::split;
    }
    fn name_split_where() {
        let _ = <ashlar_eval::Shape>::split_where;
    }
    fn name_content() {
        let _ = <ashlar_eval::Shape>::content;
    }
    fn name_content_where() {
        let _ = <ashlar_eval::Shape>::content_where;
    }
};

// ashlar_eval::Split
const _: () = {
    fn fields(value: ashlar_eval::Split) {
        let _ = &value.attributes;
        let _ = &value.blocks;
        let _ = &value.rest;
    }
    fn name_names() {
        let _ = <ashlar_eval::Split>::names;
    }
    fn name_take() {
        let _ = <ashlar_eval::Split>::take;
    }
};

// ashlar_eval::Subject
const _: () = {
    fn variants(value: &ashlar_eval::Subject) {
        match value {
            ashlar_eval::Subject::Var { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_eval::Subject::Local { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_eval::Subject::Resource { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_eval::Subject::List {
                kind: f_kind,
                name: f_name,
                ..
            } => {
                let _ = f_kind;
                let _ = f_name;
            }
            ashlar_eval::Subject::Module {
                call: f_call,
                output: f_output,
                ..
            } => {
                let _ = f_call;
                let _ = f_output;
            }
            ashlar_eval::Subject::Path { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_eval::Subject::Terraform { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_eval::Subject::Each { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_eval::Subject::Count { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_eval::Subject::SelfRef => {}
            ashlar_eval::Subject::Caller => {}
            ashlar_eval::Subject::Action {
                kind: f_kind,
                name: f_name,
                ..
            } => {
                let _ = f_kind;
                let _ = f_name;
            }
            _ => {}
        }
    }
};

// ashlar_eval::Variable
const _: () = {
    fn fields(value: ashlar_eval::Variable) {
        let _ = &value.name;
        let _ = &value.ty;
        let _ = &value.defaults;
        let _ = &value.parse;
        let _ = &value.default;
        let _ = &value.description;
        let _ = &value.sensitive;
        let _ = &value.ephemeral;
        let _ = &value.nullable;
        let _ = &value.constant;
        let _ = &value.never_constant;
        let _ = &value.deprecated;
        let _ = &value.validations;
        let _ = &value.declared;
    }
    fn name_read() {
        let _ = <ashlar_eval::Variable>::read;
    }
    fn name_value() {
        let _ = <ashlar_eval::Variable>::value;
    }
    fn name_marked() {
        let _ = <ashlar_eval::Variable>::marked;
    }
    fn name_parse_text() {
        let _ = <ashlar_eval::Variable>::parse_text;
    }
};

// ashlar_eval::undeclared::Repetition
const _: () = {
    fn variants(value: &ashlar_eval::undeclared::Repetition) {
        match value {
            ashlar_eval::undeclared::Repetition::Single => {}
            ashlar_eval::undeclared::Repetition::Count => {}
            ashlar_eval::undeclared::Repetition::ForEach => {}
            _ => {}
        }
    }
};
