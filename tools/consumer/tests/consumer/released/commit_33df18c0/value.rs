//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_value::Bound as _;
use ashlar_value::Data as _;
use ashlar_value::Data::{
    Bool as _, List as _, Map as _, Null as _, Number as _, Object as _, Set as _, String as _, Tuple as _,
    Unknown as _,
};
use ashlar_value::Dialect as _;
use ashlar_value::Dialect::{OpenTofu as _, Terraform as _};
use ashlar_value::Digits as _;
use ashlar_value::Digits::{Places as _, Shortest as _, Significant as _};
use ashlar_value::Entries as _;
use ashlar_value::Items as _;
use ashlar_value::Mark as _;
use ashlar_value::Mark::{Deprecated as _, Ephemeral as _, Sensitive as _};
use ashlar_value::Marks as _;
use ashlar_value::Number as _;
use ashlar_value::ObjectAttr as _;
use ashlar_value::ObjectType as _;
use ashlar_value::Path as _;
use ashlar_value::PathStep as _;
use ashlar_value::PathStep::{Attr as _, Index as _};
use ashlar_value::Refinement as _;
use ashlar_value::Type as _;
use ashlar_value::Type::{
    Bool as _, Dynamic as _, List as _, Map as _, Number as _, Object as _, Set as _, String as _, Tuple as _,
};
use ashlar_value::UnknownDialect as _;
use ashlar_value::Value as _;
use ashlar_value::convert as _;
use ashlar_value::convert::ConvertError as _;
use ashlar_value::convert::convert as _;
use ashlar_value::convert::convert_described as _;
use ashlar_value::convert::is_possible as _;
use ashlar_value::convert::is_safe as _;
use ashlar_value::convert::mismatch as _;
use ashlar_value::convert::unify as _;
use ashlar_value::convert::unify_safe as _;
use ashlar_value::describe as _;
use ashlar_value::describe::character as _;
use ashlar_value::describe::has_hidden_keys as _;
use ashlar_value::describe::placeholder as _;
use ashlar_value::describe::redacted as _;
use ashlar_value::describe::string as _;
use ashlar_value::describe::value as _;
use ashlar_value::json as _;
use ashlar_value::json::WireError as _;
use ashlar_value::json::decode as _;
use ashlar_value::json::decode_implied as _;
use ashlar_value::json::decode_implied_located as _;
use ashlar_value::json::encode as _;
use ashlar_value::json::type_from_json as _;
use ashlar_value::json::type_from_text as _;
use ashlar_value::json::type_to_json as _;
use ashlar_value::json::type_to_text as _;
use ashlar_value::json::write_type as _;
use ashlar_value::msgpack as _;
use ashlar_value::msgpack::decode as _;
use ashlar_value::msgpack::encode as _;
use ashlar_value::ops as _;
use ashlar_value::ops::Elements as _;
use ashlar_value::ops::OpError as _;
use ashlar_value::ops::absolute as _;
use ashlar_value::ops::add as _;
use ashlar_value::ops::and as _;
use ashlar_value::ops::conforms as _;
use ashlar_value::ops::divide as _;
use ashlar_value::ops::elements as _;
use ashlar_value::ops::equal as _;
use ashlar_value::ops::get_attr as _;
use ashlar_value::ops::greater as _;
use ashlar_value::ops::greater_or_equal as _;
use ashlar_value::ops::has_element as _;
use ashlar_value::ops::has_index as _;
use ashlar_value::ops::index as _;
use ashlar_value::ops::length as _;
use ashlar_value::ops::less as _;
use ashlar_value::ops::less_or_equal as _;
use ashlar_value::ops::list_of as _;
use ashlar_value::ops::map_of as _;
use ashlar_value::ops::modulo as _;
use ashlar_value::ops::multiply as _;
use ashlar_value::ops::negate as _;
use ashlar_value::ops::not as _;
use ashlar_value::ops::not_equal as _;
use ashlar_value::ops::or as _;
use ashlar_value::ops::range as _;
use ashlar_value::ops::refine as _;
use ashlar_value::ops::refine_not_null as _;
use ashlar_value::ops::safe_prefix as _;
use ashlar_value::ops::set_of as _;
use ashlar_value::ops::subtract as _;
use ashlar_value::ops::unknown_refined as _;
use ashlar_value::parse_duration as _;
use ashlar_value::schema as _;
use ashlar_value::schema::Attribute as _;
use ashlar_value::schema::AttributeType as _;
use ashlar_value::schema::AttributeType::{Nested as _, Plain as _};
use ashlar_value::schema::Block as _;
use ashlar_value::schema::Function as _;
use ashlar_value::schema::IdentitySchema as _;
use ashlar_value::schema::LazyMap as _;
use ashlar_value::schema::Loader as _;
use ashlar_value::schema::Maker as _;
use ashlar_value::schema::NestedBlock as _;
use ashlar_value::schema::Nesting as _;
use ashlar_value::schema::Nesting::{Group as _, List as _, Map as _, Set as _, Single as _};
use ashlar_value::schema::Offered as _;
use ashlar_value::schema::Parameter as _;
use ashlar_value::schema::ProviderSchema as _;
use ashlar_value::schema::Schema as _;
use ashlar_value::unify as _;
use ashlar_value::unify_safe as _;

// ashlar_value::Bound
const _: () = {
    fn fields(value: ashlar_value::Bound) {
        let _: *const ashlar_value::Number = &value.value;
        let _: *const bool = &value.inclusive;
        let _ = ashlar_value::Bound {
            value: value.value,
            inclusive: value.inclusive,
        };
    }
    fn traits_0(
        value: ashlar_value::Bound,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq {
        value
    }
};

// ashlar_value::Data
const _: () = {
    fn variants(value: &ashlar_value::Data) {
        match value {
            ashlar_value::Data::Null(f_0) => {
                let _: *const ashlar_value::Type = f_0;
            }
            ashlar_value::Data::Unknown(f_0, f_1) => {
                let _: *const ashlar_value::Type = f_0;
                let _: *const Option<std::sync::Arc<ashlar_value::Refinement>> = f_1;
            }
            ashlar_value::Data::Bool(f_0) => {
                let _: *const bool = f_0;
            }
            ashlar_value::Data::Number(f_0) => {
                let _: *const ashlar_value::Number = f_0;
            }
            ashlar_value::Data::String(f_0) => {
                let _: *const std::sync::Arc<str> = f_0;
            }
            ashlar_value::Data::List(f_0, f_1) => {
                let _: *const ashlar_value::Type = f_0;
                let _: *const std::sync::Arc<ashlar_value::Items> = f_1;
            }
            ashlar_value::Data::Set(f_0, f_1) => {
                let _: *const ashlar_value::Type = f_0;
                let _: *const std::sync::Arc<ashlar_value::Items> = f_1;
            }
            ashlar_value::Data::Map(f_0, f_1) => {
                let _: *const ashlar_value::Type = f_0;
                let _: *const std::sync::Arc<ashlar_value::Entries> = f_1;
            }
            ashlar_value::Data::Tuple(f_0) => {
                let _: *const std::sync::Arc<ashlar_value::Items> = f_0;
            }
            ashlar_value::Data::Object(f_0) => {
                let _: *const std::sync::Arc<ashlar_value::Entries> = f_0;
            }
        }
    }
    fn traits_0(value: ashlar_value::Data) -> impl Send + Sync + Unpin + Clone + PartialEq {
        value
    }
    fn traits_1(value: ashlar_value::Value) -> impl From<ashlar_value::Data> {
        value
    }
};

// ashlar_value::Dialect
const _: () = {
    fn variants(value: &ashlar_value::Dialect) {
        match value {
            ashlar_value::Dialect::Terraform => {}
            ashlar_value::Dialect::OpenTofu => {}
        }
    }
    fn name_all() {
        let _: [ashlar_value::Dialect; 2] = <ashlar_value::Dialect>::ALL;
    }
    fn call_name(a0: ashlar_value::Dialect) -> &'static str {
        <ashlar_value::Dialect>::name(a0)
    }
    const fn call_version(a0: ashlar_value::Dialect) -> &'static str {
        <ashlar_value::Dialect>::version(a0)
    }
    fn call_other(a0: ashlar_value::Dialect) -> ashlar_value::Dialect {
        <ashlar_value::Dialect>::other(a0)
    }
    fn traits_0(
        value: ashlar_value::Dialect,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + std::hash::Hash
    + std::fmt::Display
    + std::str::FromStr<Err = ashlar_value::UnknownDialect> {
        value
    }
};

// ashlar_value::Digits
const _: () = {
    fn variants(value: &ashlar_value::Digits) {
        match value {
            ashlar_value::Digits::Shortest => {}
            ashlar_value::Digits::Significant(f_0) => {
                let _: *const usize = f_0;
            }
            ashlar_value::Digits::Places(f_0) => {
                let _: *const usize = f_0;
            }
        }
    }
    fn traits_0(
        value: ashlar_value::Digits,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_value::Entries
const _: () = {
    fn traits_0(
        value: ashlar_value::Entries,
    ) -> impl Send
    + Sync
    + Unpin
    + PartialEq
    + std::ops::Deref<Target = std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value>> {
        value
    }
};

// ashlar_value::Items
const _: () = {
    fn traits_0(
        value: ashlar_value::Items,
    ) -> impl Send + Sync + Unpin + PartialEq + std::ops::Deref<Target = [ashlar_value::Value]> {
        value
    }
};

// ashlar_value::Mark
const _: () = {
    fn variants(value: &ashlar_value::Mark) {
        match value {
            ashlar_value::Mark::Sensitive => {}
            ashlar_value::Mark::Ephemeral => {}
            ashlar_value::Mark::Deprecated => {}
        }
    }
    fn traits_0(
        value: ashlar_value::Mark,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + std::hash::Hash {
        value
    }
    fn traits_1(value: ashlar_value::Marks) -> impl From<ashlar_value::Mark> {
        value
    }
};

// ashlar_value::Marks
const _: () = {
    fn name_none() {
        let _: ashlar_value::Marks = <ashlar_value::Marks>::NONE;
    }
    fn name_sensitive() {
        let _: ashlar_value::Marks = <ashlar_value::Marks>::SENSITIVE;
    }
    fn name_ephemeral() {
        let _: ashlar_value::Marks = <ashlar_value::Marks>::EPHEMERAL;
    }
    fn name_deprecated() {
        let _: ashlar_value::Marks = <ashlar_value::Marks>::DEPRECATED;
    }
    fn call_is_empty(a0: ashlar_value::Marks) -> bool {
        <ashlar_value::Marks>::is_empty(a0)
    }
    fn call_contains(a0: ashlar_value::Marks, a1: ashlar_value::Mark) -> bool {
        <ashlar_value::Marks>::contains(a0, a1)
    }
    fn call_union(a0: ashlar_value::Marks, a1: ashlar_value::Marks) -> ashlar_value::Marks {
        <ashlar_value::Marks>::union(a0, a1)
    }
    fn call_without(a0: ashlar_value::Marks, a1: ashlar_value::Mark) -> ashlar_value::Marks {
        <ashlar_value::Marks>::without(a0, a1)
    }
    fn traits_0(
        value: ashlar_value::Marks,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + Copy
    + std::fmt::Debug
    + Default
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + std::hash::Hash
    + From<ashlar_value::Mark> {
        value
    }
};

// ashlar_value::Number
const _: () = {
    fn call_negate(a0: &ashlar_value::Number) -> ashlar_value::Number {
        <ashlar_value::Number>::negate(a0)
    }
    fn call_abs(a0: &ashlar_value::Number) -> ashlar_value::Number {
        <ashlar_value::Number>::abs(a0)
    }
    fn call_floor(a0: &ashlar_value::Number) -> ashlar_value::Number {
        <ashlar_value::Number>::floor(a0)
    }
    fn call_ceil(a0: &ashlar_value::Number) -> ashlar_value::Number {
        <ashlar_value::Number>::ceil(a0)
    }
    fn call_trunc(a0: &ashlar_value::Number) -> ashlar_value::Number {
        <ashlar_value::Number>::trunc(a0)
    }
    fn call_add(a0: &ashlar_value::Number, a1: &ashlar_value::Number) -> Option<ashlar_value::Number> {
        <ashlar_value::Number>::add(a0, a1)
    }
    fn call_subtract(a0: &ashlar_value::Number, a1: &ashlar_value::Number) -> Option<ashlar_value::Number> {
        <ashlar_value::Number>::subtract(a0, a1)
    }
    fn call_multiply(a0: &ashlar_value::Number, a1: &ashlar_value::Number) -> Option<ashlar_value::Number> {
        <ashlar_value::Number>::multiply(a0, a1)
    }
    fn call_divide(a0: &ashlar_value::Number, a1: &ashlar_value::Number) -> Option<ashlar_value::Number> {
        <ashlar_value::Number>::divide(a0, a1)
    }
    fn call_modulo(a0: &ashlar_value::Number, a1: &ashlar_value::Number) -> Option<ashlar_value::Number> {
        <ashlar_value::Number>::modulo(a0, a1)
    }
    fn call_parse(a0: &str) -> Option<ashlar_value::Number> {
        <ashlar_value::Number>::parse(a0)
    }
    fn call_from_f64(a0: f64) -> Option<ashlar_value::Number> {
        <ashlar_value::Number>::from_f64(a0)
    }
    fn call_from_big(a0: dashu_int::IBig) -> ashlar_value::Number {
        <ashlar_value::Number>::from_big(a0)
    }
    fn call_infinity(a0: bool) -> ashlar_value::Number {
        <ashlar_value::Number>::infinity(a0)
    }
    fn call_with_precision(a0: &ashlar_value::Number, a1: u32) -> ashlar_value::Number {
        <ashlar_value::Number>::with_precision(a0, a1)
    }
    fn call_precision(a0: &ashlar_value::Number) -> u32 {
        <ashlar_value::Number>::precision(a0)
    }
    fn call_sign(a0: &ashlar_value::Number) -> i32 {
        <ashlar_value::Number>::sign(a0)
    }
    fn call_is_infinite(a0: &ashlar_value::Number) -> bool {
        <ashlar_value::Number>::is_infinite(a0)
    }
    fn call_is_zero(a0: &ashlar_value::Number) -> bool {
        <ashlar_value::Number>::is_zero(a0)
    }
    fn call_is_integer(a0: &ashlar_value::Number) -> bool {
        <ashlar_value::Number>::is_integer(a0)
    }
    fn call_is_negative_zero(a0: &ashlar_value::Number) -> bool {
        <ashlar_value::Number>::is_negative_zero(a0)
    }
    fn call_to_i64(a0: &ashlar_value::Number) -> Option<i64> {
        <ashlar_value::Number>::to_i64(a0)
    }
    fn call_to_f64(a0: &ashlar_value::Number) -> f64 {
        <ashlar_value::Number>::to_f64(a0)
    }
    fn call_to_f64_exact(a0: &ashlar_value::Number) -> Option<f64> {
        <ashlar_value::Number>::to_f64_exact(a0)
    }
    fn call_to_big(a0: &ashlar_value::Number) -> Option<dashu_int::IBig> {
        <ashlar_value::Number>::to_big(a0)
    }
    fn call_compare(a0: &ashlar_value::Number, a1: &ashlar_value::Number) -> std::cmp::Ordering {
        <ashlar_value::Number>::compare(a0, a1)
    }
    fn call_to_general(a0: &ashlar_value::Number, a1: usize) -> String {
        <ashlar_value::Number>::to_general(a0, a1)
    }
    fn call_decimal(a0: &ashlar_value::Number, a1: ashlar_value::Digits) -> Option<(String, i64)> {
        <ashlar_value::Number>::decimal(a0, a1)
    }
    fn traits_0(
        value: ashlar_value::Number,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + From<i64>
    + From<i32>
    + From<u32>
    + From<u64>
    + From<usize>
    + PartialEq
    + Eq
    + std::fmt::Display
    + std::fmt::Debug {
        value
    }
};

// ashlar_value::ObjectAttr
const _: () = {
    fn fields(value: ashlar_value::ObjectAttr) {
        let _: *const std::sync::Arc<str> = &value.name;
        let _: *const ashlar_value::Type = &value.ty;
        let _: *const bool = &value.optional;
        let _ = ashlar_value::ObjectAttr {
            name: value.name,
            ty: value.ty,
            optional: value.optional,
        };
    }
    fn traits_0(
        value: ashlar_value::ObjectAttr,
    ) -> impl Send + Sync + Unpin + Clone + PartialEq + Eq + std::hash::Hash {
        value
    }
};

// ashlar_value::ObjectType
const _: () = {
    fn call_new(a0: impl IntoIterator<Item = ashlar_value::ObjectAttr>) -> ashlar_value::ObjectType {
        <ashlar_value::ObjectType>::new(a0)
    }
    fn call_attrs<'this>(a0: &'this ashlar_value::ObjectType) -> &'this [ashlar_value::ObjectAttr] {
        <ashlar_value::ObjectType>::attrs(a0)
    }
    fn call_get<'this>(
        a0: &'this ashlar_value::ObjectType,
        a1: &str,
    ) -> Option<&'this ashlar_value::ObjectAttr> {
        <ashlar_value::ObjectType>::get(a0, a1)
    }
    fn traits_0(
        value: ashlar_value::ObjectType,
    ) -> impl Send + Sync + Unpin + Clone + PartialEq + Eq + std::hash::Hash + Default {
        value
    }
};

// ashlar_value::Path
const _: () = {
    fn fields(value: ashlar_value::Path) {
        let _: *const Vec<ashlar_value::PathStep> = &value.0;
        let _ = ashlar_value::Path(value.0);
    }
    fn call_root() -> ashlar_value::Path {
        <ashlar_value::Path>::root()
    }
    fn call_attr(a0: &ashlar_value::Path, a1: impl Into<std::sync::Arc<str>>) -> ashlar_value::Path {
        <ashlar_value::Path>::attr(a0, a1)
    }
    fn call_index(a0: &ashlar_value::Path, a1: ashlar_value::Value) -> ashlar_value::Path {
        <ashlar_value::Path>::index(a0, a1)
    }
    fn call_step(a0: &ashlar_value::Path, a1: ashlar_value::PathStep) -> ashlar_value::Path {
        <ashlar_value::Path>::step(a0, a1)
    }
    fn call_is_root(a0: &ashlar_value::Path) -> bool {
        <ashlar_value::Path>::is_root(a0)
    }
    fn call_apply(
        a0: &ashlar_value::Path,
        a1: &ashlar_value::Value,
    ) -> Result<ashlar_value::Value, ashlar_value::ops::OpError> {
        <ashlar_value::Path>::apply(a0, a1)
    }
    fn call_starts_with(a0: &ashlar_value::Path, a1: &ashlar_value::Path) -> bool {
        <ashlar_value::Path>::starts_with(a0, a1)
    }
    fn traits_0(
        value: ashlar_value::Path,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + Default
    + PartialEq
    + FromIterator<ashlar_value::PathStep>
    + std::fmt::Display {
        value
    }
};

// ashlar_value::PathStep
const _: () = {
    fn variants(value: &ashlar_value::PathStep) {
        match value {
            ashlar_value::PathStep::Attr(f_0) => {
                let _: *const std::sync::Arc<str> = f_0;
            }
            ashlar_value::PathStep::Index(f_0) => {
                let _: *const ashlar_value::Value = f_0;
            }
        }
    }
    fn traits_0(
        value: ashlar_value::PathStep,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + From<i64> {
        value
    }
    fn traits_1(value: ashlar_value::Path) -> impl FromIterator<ashlar_value::PathStep> {
        value
    }
};

// ashlar_value::Refinement
const _: () = {
    fn fields(value: ashlar_value::Refinement) {
        let _: *const bool = &value.not_null;
        let _: *const Option<std::sync::Arc<str>> = &value.prefix;
        let _: *const Option<ashlar_value::Bound> = &value.min;
        let _: *const Option<ashlar_value::Bound> = &value.max;
        let _: *const Option<u64> = &value.length_min;
        let _: *const Option<u64> = &value.length_max;
        let _ = ashlar_value::Refinement {
            not_null: value.not_null,
            prefix: value.prefix,
            min: value.min,
            max: value.max,
            length_min: value.length_min,
            length_max: value.length_max,
        };
    }
    fn call_not_null() -> ashlar_value::Refinement {
        <ashlar_value::Refinement>::not_null()
    }
    fn call_is_empty(a0: &ashlar_value::Refinement) -> bool {
        <ashlar_value::Refinement>::is_empty(a0)
    }
    fn traits_0(
        value: ashlar_value::Refinement,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq {
        value
    }
};

// ashlar_value::Type
const _: () = {
    fn variants(value: &ashlar_value::Type) {
        match value {
            ashlar_value::Type::Dynamic => {}
            ashlar_value::Type::Bool => {}
            ashlar_value::Type::Number => {}
            ashlar_value::Type::String => {}
            ashlar_value::Type::List(f_0) => {
                let _: *const std::sync::Arc<ashlar_value::Type> = f_0;
            }
            ashlar_value::Type::Set(f_0) => {
                let _: *const std::sync::Arc<ashlar_value::Type> = f_0;
            }
            ashlar_value::Type::Map(f_0) => {
                let _: *const std::sync::Arc<ashlar_value::Type> = f_0;
            }
            ashlar_value::Type::Tuple(f_0) => {
                let _: *const std::sync::Arc<[ashlar_value::Type]> = f_0;
            }
            ashlar_value::Type::Object(f_0) => {
                let _: *const std::sync::Arc<ashlar_value::ObjectType> = f_0;
            }
        }
    }
    fn call_list(a0: ashlar_value::Type) -> ashlar_value::Type {
        <ashlar_value::Type>::list(a0)
    }
    fn call_set(a0: ashlar_value::Type) -> ashlar_value::Type {
        <ashlar_value::Type>::set(a0)
    }
    fn call_map(a0: ashlar_value::Type) -> ashlar_value::Type {
        <ashlar_value::Type>::map(a0)
    }
    fn call_tuple(a0: impl IntoIterator<Item = ashlar_value::Type>) -> ashlar_value::Type {
        <ashlar_value::Type>::tuple(a0)
    }
    fn call_object<N>(a0: impl IntoIterator<Item = (N, ashlar_value::Type)>) -> ashlar_value::Type
    where
        N: Into<std::sync::Arc<str>>,
    {
        <ashlar_value::Type>::object::<N>(a0)
    }
    fn call_is_primitive(a0: &ashlar_value::Type) -> bool {
        <ashlar_value::Type>::is_primitive(a0)
    }
    fn call_is_collection(a0: &ashlar_value::Type) -> bool {
        <ashlar_value::Type>::is_collection(a0)
    }
    fn call_element<'this>(a0: &'this ashlar_value::Type) -> Option<&'this ashlar_value::Type> {
        <ashlar_value::Type>::element(a0)
    }
    fn call_has_dynamic(a0: &ashlar_value::Type) -> bool {
        <ashlar_value::Type>::has_dynamic(a0)
    }
    fn call_has_optional(a0: &ashlar_value::Type) -> bool {
        <ashlar_value::Type>::has_optional(a0)
    }
    fn call_without_optional(a0: &ashlar_value::Type) -> ashlar_value::Type {
        <ashlar_value::Type>::without_optional(a0)
    }
    fn call_friendly_name(a0: &ashlar_value::Type) -> String {
        <ashlar_value::Type>::friendly_name(a0)
    }
    fn traits_0(
        value: ashlar_value::Type,
    ) -> impl Send + Sync + Unpin + Clone + PartialEq + Eq + std::hash::Hash + std::fmt::Debug + std::fmt::Display
    {
        value
    }
};

// ashlar_value::UnknownDialect
const _: () = {
    fn fields(value: ashlar_value::UnknownDialect) {
        let _ = ashlar_value::UnknownDialect;
    }
    fn traits_0(
        value: ashlar_value::UnknownDialect,
    ) -> impl Send + Sync + Unpin + std::fmt::Debug + PartialEq + Eq + std::fmt::Display + std::error::Error
    {
        value
    }
};

// ashlar_value::Value
const _: () = {
    fn call_string_positions<'this>(
        a0: &'this ashlar_value::Value,
    ) -> Option<&'this std::collections::HashMap<std::sync::Arc<str>, usize>> {
        <ashlar_value::Value>::string_positions(a0)
    }
    fn call_is_identical(a0: &ashlar_value::Value, a1: &ashlar_value::Value) -> bool {
        <ashlar_value::Value>::is_identical(a0, a1)
    }
    fn call_has_identical_content(a0: &ashlar_value::Value, a1: &ashlar_value::Value) -> bool {
        <ashlar_value::Value>::has_identical_content(a0, a1)
    }
    fn name_map_overhead() {
        let _: usize = <ashlar_value::Value>::MAP_OVERHEAD;
    }
    fn call_expanded_size(a0: &ashlar_value::Value) -> u64 {
        <ashlar_value::Value>::expanded_size(a0)
    }
    fn call_expanded_size_with_type(a0: &ashlar_value::Value) -> u64 {
        <ashlar_value::Value>::expanded_size_with_type(a0)
    }
    fn call_type_extent(a0: &ashlar_value::Value, a1: u64) -> (u64, u32) {
        <ashlar_value::Value>::type_extent(a0, a1)
    }
    fn call_weight(a0: &ashlar_value::Value) -> u64 {
        <ashlar_value::Value>::weight(a0)
    }
    fn call_own_size(a0: &ashlar_value::Value) -> u64 {
        <ashlar_value::Value>::own_size(a0)
    }
    fn call_null(a0: ashlar_value::Type) -> ashlar_value::Value {
        <ashlar_value::Value>::null(a0)
    }
    fn call_unknown(a0: ashlar_value::Type) -> ashlar_value::Value {
        <ashlar_value::Value>::unknown(a0)
    }
    fn call_dynamic() -> ashlar_value::Value {
        <ashlar_value::Value>::dynamic()
    }
    fn call_bool(a0: bool) -> ashlar_value::Value {
        <ashlar_value::Value>::bool(a0)
    }
    fn call_number(a0: impl Into<ashlar_value::Number>) -> ashlar_value::Value {
        <ashlar_value::Value>::number(a0)
    }
    fn call_string(a0: impl AsRef<str>) -> ashlar_value::Value {
        <ashlar_value::Value>::string(a0)
    }
    fn call_shared_string(a0: &std::sync::Arc<str>) -> ashlar_value::Value {
        <ashlar_value::Value>::shared_string(a0)
    }
    fn call_empty(a0: &ashlar_value::Type) -> ashlar_value::Value {
        <ashlar_value::Value>::empty(a0)
    }
    fn call_list(a0: ashlar_value::Type, a1: Vec<ashlar_value::Value>) -> ashlar_value::Value {
        <ashlar_value::Value>::list(a0, a1)
    }
    fn call_set(a0: ashlar_value::Type, a1: Vec<ashlar_value::Value>) -> ashlar_value::Value {
        <ashlar_value::Value>::set(a0, a1)
    }
    fn call_map<K>(
        a0: ashlar_value::Type,
        a1: impl IntoIterator<Item = (K, ashlar_value::Value)>,
    ) -> ashlar_value::Value
    where
        K: AsRef<str>,
    {
        <ashlar_value::Value>::map::<K>(a0, a1)
    }
    fn call_map_of(
        a0: ashlar_value::Type,
        a1: std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value>,
    ) -> ashlar_value::Value {
        <ashlar_value::Value>::map_of(a0, a1)
    }
    fn call_tuple(a0: Vec<ashlar_value::Value>) -> ashlar_value::Value {
        <ashlar_value::Value>::tuple(a0)
    }
    fn call_object<K>(a0: impl IntoIterator<Item = (K, ashlar_value::Value)>) -> ashlar_value::Value
    where
        K: AsRef<str>,
    {
        <ashlar_value::Value>::object::<K>(a0)
    }
    fn call_shared_object<'n>(
        a0: impl IntoIterator<Item = (&'n std::sync::Arc<str>, ashlar_value::Value)>,
    ) -> ashlar_value::Value {
        <ashlar_value::Value>::shared_object(a0)
    }
    fn call_object_of(
        a0: std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value>,
    ) -> ashlar_value::Value {
        <ashlar_value::Value>::object_of(a0)
    }
    fn call_data<'this>(a0: &'this ashlar_value::Value) -> &'this ashlar_value::Data {
        <ashlar_value::Value>::data(a0)
    }
    fn call_ty(a0: &ashlar_value::Value) -> ashlar_value::Type {
        <ashlar_value::Value>::ty(a0)
    }
    fn call_depth(a0: &ashlar_value::Value) -> u32 {
        <ashlar_value::Value>::depth(a0)
    }
    fn call_is_null(a0: &ashlar_value::Value) -> bool {
        <ashlar_value::Value>::is_null(a0)
    }
    fn call_is_known(a0: &ashlar_value::Value) -> bool {
        <ashlar_value::Value>::is_known(a0)
    }
    fn call_is_wholly_known(a0: &ashlar_value::Value) -> bool {
        <ashlar_value::Value>::is_wholly_known(a0)
    }
    fn call_is_not_null(a0: &ashlar_value::Value) -> bool {
        <ashlar_value::Value>::is_not_null(a0)
    }
    fn call_refinement<'this>(a0: &'this ashlar_value::Value) -> Option<&'this ashlar_value::Refinement> {
        <ashlar_value::Value>::refinement(a0)
    }
    fn call_as_bool(a0: &ashlar_value::Value) -> Option<bool> {
        <ashlar_value::Value>::as_bool(a0)
    }
    fn call_as_number<'this>(a0: &'this ashlar_value::Value) -> Option<&'this ashlar_value::Number> {
        <ashlar_value::Value>::as_number(a0)
    }
    fn call_as_str<'this>(a0: &'this ashlar_value::Value) -> Option<&'this std::sync::Arc<str>> {
        <ashlar_value::Value>::as_str(a0)
    }
    fn call_as_items<'this>(a0: &'this ashlar_value::Value) -> Option<&'this [ashlar_value::Value]> {
        <ashlar_value::Value>::as_items(a0)
    }
    fn call_as_entries<'this>(
        a0: &'this ashlar_value::Value,
    ) -> Option<&'this std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value>> {
        <ashlar_value::Value>::as_entries(a0)
    }
    fn call_attr(a0: &ashlar_value::Value, a1: &str) -> Option<ashlar_value::Value> {
        <ashlar_value::Value>::attr(a0, a1)
    }
    fn call_marks(a0: &ashlar_value::Value) -> ashlar_value::Marks {
        <ashlar_value::Value>::marks(a0)
    }
    fn call_marks_deep(a0: &ashlar_value::Value) -> ashlar_value::Marks {
        <ashlar_value::Value>::marks_deep(a0)
    }
    fn call_with_marks(a0: ashlar_value::Value, a1: ashlar_value::Marks) -> ashlar_value::Value {
        <ashlar_value::Value>::with_marks(a0, a1)
    }
    fn call_with_only_marks(a0: ashlar_value::Value, a1: ashlar_value::Marks) -> ashlar_value::Value {
        <ashlar_value::Value>::with_only_marks(a0, a1)
    }
    fn call_unmark(a0: ashlar_value::Value) -> (ashlar_value::Value, ashlar_value::Marks) {
        <ashlar_value::Value>::unmark(a0)
    }
    fn call_unmark_deep(a0: ashlar_value::Value) -> (ashlar_value::Value, ashlar_value::Marks) {
        <ashlar_value::Value>::unmark_deep(a0)
    }
    fn call_map_marks(
        a0: ashlar_value::Value,
        a1: &mut dyn FnMut(ashlar_value::Marks) -> ashlar_value::Marks,
    ) -> ashlar_value::Value {
        <ashlar_value::Value>::map_marks(a0, a1)
    }
    fn call_walk(
        a0: &ashlar_value::Value,
        a1: &mut dyn FnMut(&ashlar_value::Path, &ashlar_value::Value) -> bool,
    ) {
        <ashlar_value::Value>::walk(a0, a1)
    }
    fn call_transform<E>(
        a0: &ashlar_value::Value,
        a1: &mut dyn FnMut(&ashlar_value::Path, ashlar_value::Value) -> Result<ashlar_value::Value, E>,
    ) -> Result<ashlar_value::Value, E>
    where
        E: From<ashlar_value::ops::OpError>,
    {
        <ashlar_value::Value>::transform::<E>(a0, a1)
    }
    fn call_unmark_deep_with_paths(
        a0: ashlar_value::Value,
    ) -> (
        ashlar_value::Value,
        Vec<(ashlar_value::Path, ashlar_value::Marks)>,
    ) {
        <ashlar_value::Value>::unmark_deep_with_paths(a0)
    }
    fn call_mark_paths(
        a0: ashlar_value::Value,
        a1: &[(ashlar_value::Path, ashlar_value::Marks)],
    ) -> ashlar_value::Value {
        <ashlar_value::Value>::mark_paths(a0, a1)
    }
    fn traits_0(
        value: ashlar_value::Value,
    ) -> impl Send + Sync + Unpin + Clone + PartialEq + From<ashlar_value::Data> + std::fmt::Debug {
        value
    }
};

// ashlar_value::convert
const _: () = {
    fn call_convert(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::Type,
    ) -> Result<ashlar_value::Value, ashlar_value::convert::ConvertError> {
        ashlar_value::convert(a0, a1)
    }
};

// ashlar_value::convert::ConvertError
const _: () = {
    fn fields(value: ashlar_value::convert::ConvertError) {
        let _: *const ashlar_value::Path = &value.path;
        let _: *const String = &value.message;
        let _ = ashlar_value::convert::ConvertError {
            path: value.path,
            message: value.message,
        };
    }
    fn traits_0(
        value: ashlar_value::convert::ConvertError,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + std::fmt::Display + std::error::Error
    {
        value
    }
};

// ashlar_value::convert::convert
const _: () = {
    fn call_convert(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::Type,
    ) -> Result<ashlar_value::Value, ashlar_value::convert::ConvertError> {
        ashlar_value::convert::convert(a0, a1)
    }
};

// ashlar_value::convert::convert_described
const _: () = {
    fn call_convert_described(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::Type,
        a2: ashlar_value::Marks,
    ) -> Result<ashlar_value::Value, ashlar_value::convert::ConvertError> {
        ashlar_value::convert::convert_described(a0, a1, a2)
    }
};

// ashlar_value::convert::is_possible
const _: () = {
    fn call_is_possible(a0: &ashlar_value::Type, a1: &ashlar_value::Type) -> bool {
        ashlar_value::convert::is_possible(a0, a1)
    }
};

// ashlar_value::convert::is_safe
const _: () = {
    fn call_is_safe(a0: &ashlar_value::Type, a1: &ashlar_value::Type) -> bool {
        ashlar_value::convert::is_safe(a0, a1)
    }
};

// ashlar_value::convert::mismatch
const _: () = {
    fn call_mismatch(a0: &ashlar_value::Type, a1: &ashlar_value::Type) -> String {
        ashlar_value::convert::mismatch(a0, a1)
    }
};

// ashlar_value::convert::unify
const _: () = {
    fn call_unify(a0: &[ashlar_value::Type]) -> Option<ashlar_value::Type> {
        ashlar_value::convert::unify(a0)
    }
};

// ashlar_value::convert::unify_safe
const _: () = {
    fn call_unify_safe(a0: &[ashlar_value::Type]) -> Option<ashlar_value::Type> {
        ashlar_value::convert::unify_safe(a0)
    }
};

// ashlar_value::describe::character
const _: () = {
    fn call_character(a0: char) -> String {
        ashlar_value::describe::character(a0)
    }
};

// ashlar_value::describe::has_hidden_keys
const _: () = {
    fn call_has_hidden_keys(a0: &ashlar_value::Value) -> bool {
        ashlar_value::describe::has_hidden_keys(a0)
    }
};

// ashlar_value::describe::placeholder
const _: () = {
    fn call_placeholder(a0: ashlar_value::Marks) -> Option<&'static str> {
        ashlar_value::describe::placeholder(a0)
    }
};

// ashlar_value::describe::redacted
const _: () = {
    fn call_redacted(a0: impl std::fmt::Display, a1: ashlar_value::Marks) -> String {
        ashlar_value::describe::redacted(a0, a1)
    }
};

// ashlar_value::describe::string
const _: () = {
    fn call_string(a0: &str, a1: ashlar_value::Marks) -> String {
        ashlar_value::describe::string(a0, a1)
    }
};

// ashlar_value::describe::value
const _: () = {
    fn call_value(a0: &ashlar_value::Value, a1: ashlar_value::Marks) -> String {
        ashlar_value::describe::value(a0, a1)
    }
};

// ashlar_value::json::WireError
const _: () = {
    fn fields(value: ashlar_value::json::WireError) {
        let _: *const ashlar_value::Path = &value.path;
        let _: *const String = &value.message;
        let _ = ashlar_value::json::WireError {
            path: value.path,
            message: value.message,
        };
    }
    fn traits_0(
        value: ashlar_value::json::WireError,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + std::fmt::Display + std::error::Error
    {
        value
    }
};

// ashlar_value::json::decode
const _: () = {
    fn call_decode(
        a0: &[u8],
        a1: &ashlar_value::Type,
    ) -> Result<ashlar_value::Value, ashlar_value::json::WireError> {
        ashlar_value::json::decode(a0, a1)
    }
};

// ashlar_value::json::decode_implied
const _: () = {
    fn call_decode_implied(a0: &[u8]) -> Result<ashlar_value::Value, ashlar_value::json::WireError> {
        ashlar_value::json::decode_implied(a0)
    }
};

// ashlar_value::json::decode_implied_located
const _: () = {
    fn call_decode_implied_located(
        a0: &[u8],
    ) -> Result<ashlar_value::Value, (ashlar_value::json::WireError, usize)> {
        ashlar_value::json::decode_implied_located(a0)
    }
};

// ashlar_value::json::encode
const _: () = {
    fn call_encode(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::Type,
    ) -> Result<Vec<u8>, ashlar_value::json::WireError> {
        ashlar_value::json::encode(a0, a1)
    }
};

// ashlar_value::json::type_from_json
const _: () = {
    fn call_type_from_json(
        a0: &serde_json::value::Value,
    ) -> Result<ashlar_value::Type, ashlar_value::json::WireError> {
        ashlar_value::json::type_from_json(a0)
    }
};

// ashlar_value::json::type_from_text
const _: () = {
    fn call_type_from_text(a0: &[u8]) -> Result<ashlar_value::Type, ashlar_value::json::WireError> {
        ashlar_value::json::type_from_text(a0)
    }
};

// ashlar_value::json::type_to_json
const _: () = {
    fn call_type_to_json(a0: &ashlar_value::Type) -> serde_json::value::Value {
        ashlar_value::json::type_to_json(a0)
    }
};

// ashlar_value::json::type_to_text
const _: () = {
    fn call_type_to_text(a0: &ashlar_value::Type) -> String {
        ashlar_value::json::type_to_text(a0)
    }
};

// ashlar_value::json::write_type
const _: () = {
    fn call_write_type(a0: &ashlar_value::Type, a1: &mut Vec<u8>) {
        ashlar_value::json::write_type(a0, a1)
    }
};

// ashlar_value::msgpack::decode
const _: () = {
    fn call_decode(
        a0: &[u8],
        a1: &ashlar_value::Type,
    ) -> Result<ashlar_value::Value, ashlar_value::json::WireError> {
        ashlar_value::msgpack::decode(a0, a1)
    }
};

// ashlar_value::msgpack::encode
const _: () = {
    fn call_encode(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::Type,
    ) -> Result<Vec<u8>, ashlar_value::json::WireError> {
        ashlar_value::msgpack::encode(a0, a1)
    }
};

// ashlar_value::ops::Elements
const _: () = {
    fn traits_0<'a>(value: ashlar_value::ops::Elements<'a>) -> impl Send + Sync + Unpin {
        value
    }
    fn traits_1<'outer>(
        value: ashlar_value::ops::Elements<'outer>,
    ) -> impl Iterator<Item = (ashlar_value::Value, ashlar_value::Value)> {
        value
    }
};

// ashlar_value::ops::OpError
const _: () = {
    fn call_new(a0: impl Into<String>) -> ashlar_value::ops::OpError {
        <ashlar_value::ops::OpError>::new(a0)
    }
    fn call_message<'this>(a0: &'this ashlar_value::ops::OpError) -> &'this str {
        <ashlar_value::ops::OpError>::message(a0)
    }
    fn traits_0(
        value: ashlar_value::ops::OpError,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + std::fmt::Display + std::error::Error
    {
        value
    }
};

// ashlar_value::ops::absolute
const _: () = {
    fn call_absolute(a0: &ashlar_value::Value) -> Result<ashlar_value::Value, ashlar_value::ops::OpError> {
        ashlar_value::ops::absolute(a0)
    }
};

// ashlar_value::ops::add
const _: () = {
    fn call_add(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::Value,
    ) -> Result<ashlar_value::Value, ashlar_value::ops::OpError> {
        ashlar_value::ops::add(a0, a1)
    }
};

// ashlar_value::ops::and
const _: () = {
    fn call_and(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::Value,
    ) -> Result<ashlar_value::Value, ashlar_value::ops::OpError> {
        ashlar_value::ops::and(a0, a1)
    }
};

// ashlar_value::ops::conforms
const _: () = {
    fn call_conforms(a0: &ashlar_value::Type, a1: &ashlar_value::Type) -> bool {
        ashlar_value::ops::conforms(a0, a1)
    }
};

// ashlar_value::ops::divide
const _: () = {
    fn call_divide(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::Value,
    ) -> Result<ashlar_value::Value, ashlar_value::ops::OpError> {
        ashlar_value::ops::divide(a0, a1)
    }
};

// ashlar_value::ops::elements
const _: () = {
    fn call_elements(a0: &ashlar_value::Value) -> ashlar_value::ops::Elements<'_> {
        ashlar_value::ops::elements(a0)
    }
};

// ashlar_value::ops::equal
const _: () = {
    fn call_equal(a0: &ashlar_value::Value, a1: &ashlar_value::Value) -> ashlar_value::Value {
        ashlar_value::ops::equal(a0, a1)
    }
};

// ashlar_value::ops::get_attr
const _: () = {
    fn call_get_attr(
        a0: &ashlar_value::Value,
        a1: &str,
    ) -> Result<ashlar_value::Value, ashlar_value::ops::OpError> {
        ashlar_value::ops::get_attr(a0, a1)
    }
};

// ashlar_value::ops::greater
const _: () = {
    fn call_greater(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::Value,
    ) -> Result<ashlar_value::Value, ashlar_value::ops::OpError> {
        ashlar_value::ops::greater(a0, a1)
    }
};

// ashlar_value::ops::greater_or_equal
const _: () = {
    fn call_greater_or_equal(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::Value,
    ) -> Result<ashlar_value::Value, ashlar_value::ops::OpError> {
        ashlar_value::ops::greater_or_equal(a0, a1)
    }
};

// ashlar_value::ops::has_element
const _: () = {
    fn call_has_element(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::Value,
    ) -> Result<ashlar_value::Value, ashlar_value::ops::OpError> {
        ashlar_value::ops::has_element(a0, a1)
    }
};

// ashlar_value::ops::has_index
const _: () = {
    fn call_has_index(a0: &ashlar_value::Value, a1: &ashlar_value::Value) -> ashlar_value::Value {
        ashlar_value::ops::has_index(a0, a1)
    }
};

// ashlar_value::ops::index
const _: () = {
    fn call_index(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::Value,
    ) -> Result<ashlar_value::Value, ashlar_value::ops::OpError> {
        ashlar_value::ops::index(a0, a1)
    }
};

// ashlar_value::ops::length
const _: () = {
    fn call_length(a0: &ashlar_value::Value) -> ashlar_value::Value {
        ashlar_value::ops::length(a0)
    }
};

// ashlar_value::ops::less
const _: () = {
    fn call_less(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::Value,
    ) -> Result<ashlar_value::Value, ashlar_value::ops::OpError> {
        ashlar_value::ops::less(a0, a1)
    }
};

// ashlar_value::ops::less_or_equal
const _: () = {
    fn call_less_or_equal(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::Value,
    ) -> Result<ashlar_value::Value, ashlar_value::ops::OpError> {
        ashlar_value::ops::less_or_equal(a0, a1)
    }
};

// ashlar_value::ops::list_of
const _: () = {
    fn call_list_of(a0: Vec<ashlar_value::Value>) -> Option<ashlar_value::Value> {
        ashlar_value::ops::list_of(a0)
    }
};

// ashlar_value::ops::map_of
const _: () = {
    fn call_map_of(
        a0: std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value>,
    ) -> Option<ashlar_value::Value> {
        ashlar_value::ops::map_of(a0)
    }
};

// ashlar_value::ops::modulo
const _: () = {
    fn call_modulo(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::Value,
    ) -> Result<ashlar_value::Value, ashlar_value::ops::OpError> {
        ashlar_value::ops::modulo(a0, a1)
    }
};

// ashlar_value::ops::multiply
const _: () = {
    fn call_multiply(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::Value,
    ) -> Result<ashlar_value::Value, ashlar_value::ops::OpError> {
        ashlar_value::ops::multiply(a0, a1)
    }
};

// ashlar_value::ops::negate
const _: () = {
    fn call_negate(a0: &ashlar_value::Value) -> Result<ashlar_value::Value, ashlar_value::ops::OpError> {
        ashlar_value::ops::negate(a0)
    }
};

// ashlar_value::ops::not
const _: () = {
    fn call_not(a0: &ashlar_value::Value) -> Result<ashlar_value::Value, ashlar_value::ops::OpError> {
        ashlar_value::ops::not(a0)
    }
};

// ashlar_value::ops::not_equal
const _: () = {
    fn call_not_equal(a0: &ashlar_value::Value, a1: &ashlar_value::Value) -> ashlar_value::Value {
        ashlar_value::ops::not_equal(a0, a1)
    }
};

// ashlar_value::ops::or
const _: () = {
    fn call_or(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::Value,
    ) -> Result<ashlar_value::Value, ashlar_value::ops::OpError> {
        ashlar_value::ops::or(a0, a1)
    }
};

// ashlar_value::ops::range
const _: () = {
    fn call_range(a0: &ashlar_value::Value) -> ashlar_value::Refinement {
        ashlar_value::ops::range(a0)
    }
};

// ashlar_value::ops::refine
const _: () = {
    fn call_refine(
        a0: ashlar_value::Value,
        a1: &ashlar_value::Refinement,
    ) -> Result<ashlar_value::Value, ashlar_value::ops::OpError> {
        ashlar_value::ops::refine(a0, a1)
    }
};

// ashlar_value::ops::refine_not_null
const _: () = {
    fn call_refine_not_null(a0: ashlar_value::Value) -> ashlar_value::Value {
        ashlar_value::ops::refine_not_null(a0)
    }
};

// ashlar_value::ops::safe_prefix
const _: () = {
    fn call_safe_prefix(a0: &str) -> String {
        ashlar_value::ops::safe_prefix(a0)
    }
};

// ashlar_value::ops::set_of
const _: () = {
    fn call_set_of(a0: Vec<ashlar_value::Value>) -> Option<ashlar_value::Value> {
        ashlar_value::ops::set_of(a0)
    }
};

// ashlar_value::ops::subtract
const _: () = {
    fn call_subtract(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::Value,
    ) -> Result<ashlar_value::Value, ashlar_value::ops::OpError> {
        ashlar_value::ops::subtract(a0, a1)
    }
};

// ashlar_value::ops::unknown_refined
const _: () = {
    fn call_unknown_refined(a0: ashlar_value::Type, a1: ashlar_value::Refinement) -> ashlar_value::Value {
        ashlar_value::ops::unknown_refined(a0, a1)
    }
};

// ashlar_value::parse_duration
const _: () = {
    fn call_parse_duration(a0: &str) -> Option<i128> {
        ashlar_value::parse_duration(a0)
    }
};

// ashlar_value::schema::Attribute
const _: () = {
    fn fields(value: ashlar_value::schema::Attribute) {
        let _: *const ashlar_value::schema::AttributeType = &value.ty;
        let _: *const bool = &value.required;
        let _: *const bool = &value.optional;
        let _: *const bool = &value.computed;
        let _: *const bool = &value.sensitive;
        let _: *const bool = &value.write_only;
        let _: *const Option<String> = &value.deprecated;
        let _ = ashlar_value::schema::Attribute {
            ty: value.ty,
            required: value.required,
            optional: value.optional,
            computed: value.computed,
            sensitive: value.sensitive,
            write_only: value.write_only,
            deprecated: value.deprecated,
        };
    }
    fn call_nested_at<'s>(
        a0: &'s std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::schema::Attribute>,
        a1: &[ashlar_value::PathStep],
    ) -> Option<&'s ashlar_value::schema::Attribute> {
        <ashlar_value::schema::Attribute>::nested_at(a0, a1)
    }
    fn call_ty(a0: &ashlar_value::schema::Attribute) -> ashlar_value::Type {
        <ashlar_value::schema::Attribute>::ty(a0)
    }
    fn traits_0(
        value: ashlar_value::schema::Attribute,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_value::schema::AttributeType
const _: () = {
    fn variants(value: &ashlar_value::schema::AttributeType) {
        match value {
            ashlar_value::schema::AttributeType::Plain(f_0) => {
                let _: *const ashlar_value::Type = f_0;
            }
            ashlar_value::schema::AttributeType::Nested {
                nesting: f_nesting,
                attributes: f_attributes,
            } => {
                let _: *const ashlar_value::schema::Nesting = f_nesting;
                let _: *const std::collections::BTreeMap<
                    std::sync::Arc<str>,
                    ashlar_value::schema::Attribute,
                > = f_attributes;
            }
        }
    }
    fn traits_0(
        value: ashlar_value::schema::AttributeType,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_value::schema::Block
const _: () = {
    fn fields(value: ashlar_value::schema::Block) {
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::schema::Attribute> =
            &value.attributes;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::schema::NestedBlock> =
            &value.blocks;
        let _: *const Option<String> = &value.deprecated;
        let _ = ashlar_value::schema::Block {
            attributes: value.attributes,
            blocks: value.blocks,
            deprecated: value.deprecated,
        };
    }
    fn call_ty(a0: &ashlar_value::schema::Block) -> ashlar_value::Type {
        <ashlar_value::schema::Block>::ty(a0)
    }
    fn call_has_sensitive(a0: &ashlar_value::schema::Block) -> bool {
        <ashlar_value::schema::Block>::has_sensitive(a0)
    }
    fn call_attribute_at<'this>(
        a0: &'this ashlar_value::schema::Block,
        a1: &[ashlar_value::PathStep],
    ) -> Option<&'this ashlar_value::schema::Attribute> {
        <ashlar_value::schema::Block>::attribute_at(a0, a1)
    }
    fn traits_0(
        value: ashlar_value::schema::Block,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default {
        value
    }
};

// ashlar_value::schema::Function
const _: () = {
    fn fields(value: ashlar_value::schema::Function) {
        let _: *const Vec<ashlar_value::schema::Parameter> = &value.params;
        let _: *const Option<ashlar_value::schema::Parameter> = &value.variadic;
        let _: *const ashlar_value::Type = &value.result;
        let _ = ashlar_value::schema::Function {
            params: value.params,
            variadic: value.variadic,
            result: value.result,
        };
    }
    fn call_param<'this>(
        a0: &'this ashlar_value::schema::Function,
        a1: usize,
    ) -> Option<&'this ashlar_value::schema::Parameter> {
        <ashlar_value::schema::Function>::param(a0, a1)
    }
    fn traits_0(value: ashlar_value::schema::Function) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_value::schema::IdentitySchema
const _: () = {
    fn fields(value: ashlar_value::schema::IdentitySchema) {
        let _: *const i64 = &value.version;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, (ashlar_value::Type, bool)> =
            &value.attributes;
        let _ = ashlar_value::schema::IdentitySchema {
            version: value.version,
            attributes: value.attributes,
        };
    }
    fn call_ty(a0: &ashlar_value::schema::IdentitySchema) -> ashlar_value::Type {
        <ashlar_value::schema::IdentitySchema>::ty(a0)
    }
    fn call_import_type(a0: &ashlar_value::schema::IdentitySchema) -> ashlar_value::Type {
        <ashlar_value::schema::IdentitySchema>::import_type(a0)
    }
    fn traits_0(
        value: ashlar_value::schema::IdentitySchema,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_value::schema::LazyMap
const _: () = {
    const _: () = {
        fn call_made_by<T>(
            a0: impl IntoIterator<Item = std::sync::Arc<str>>,
            a1: ashlar_value::schema::Loader<T>,
        ) -> ashlar_value::schema::LazyMap<T> {
            <ashlar_value::schema::LazyMap<T>>::made_by(a0, a1)
        }
    };
    const _: () = {
        fn call_with_loader<T>(
            a0: impl IntoIterator<Item = std::sync::Arc<str>>,
            a1: ashlar_value::schema::Loader<T>,
        ) -> ashlar_value::schema::LazyMap<T> {
            <ashlar_value::schema::LazyMap<T>>::with_loader(a0, a1)
        }
        fn call_get<'this, T>(a0: &'this ashlar_value::schema::LazyMap<T>, a1: &str) -> Option<&'this T> {
            <ashlar_value::schema::LazyMap<T>>::get(a0, a1)
        }
        fn call_get_key_value<'this, T>(
            a0: &'this ashlar_value::schema::LazyMap<T>,
            a1: &str,
        ) -> Option<(&'this std::sync::Arc<str>, &'this T)> {
            <ashlar_value::schema::LazyMap<T>>::get_key_value(a0, a1)
        }
        fn call_contains_key<T>(a0: &ashlar_value::schema::LazyMap<T>, a1: &str) -> bool {
            <ashlar_value::schema::LazyMap<T>>::contains_key(a0, a1)
        }
        fn call_keys<'this, T>(
            a0: &'this ashlar_value::schema::LazyMap<T>,
        ) -> impl Iterator<Item = &'this std::sync::Arc<str>> {
            <ashlar_value::schema::LazyMap<T>>::keys(a0)
        }
        fn call_iter<'this, T>(
            a0: &'this ashlar_value::schema::LazyMap<T>,
        ) -> impl Iterator<Item = (&'this std::sync::Arc<str>, &'this T)> {
            <ashlar_value::schema::LazyMap<T>>::iter(a0)
        }
        fn call_len<T>(a0: &ashlar_value::schema::LazyMap<T>) -> usize {
            <ashlar_value::schema::LazyMap<T>>::len(a0)
        }
        fn call_is_empty<T>(a0: &ashlar_value::schema::LazyMap<T>) -> bool {
            <ashlar_value::schema::LazyMap<T>>::is_empty(a0)
        }
        fn call_insert<T>(a0: &mut ashlar_value::schema::LazyMap<T>, a1: std::sync::Arc<str>, a2: T) {
            <ashlar_value::schema::LazyMap<T>>::insert(a0, a1, a2)
        }
    };
    fn traits_0<T>(value: ashlar_value::schema::LazyMap<T>) -> impl Send
    where
        T: Send,
    {
        value
    }
    fn traits_1<T>(value: ashlar_value::schema::LazyMap<T>) -> impl Sync
    where
        T: Sync + Send,
    {
        value
    }
    fn traits_2<T>(
        value: ashlar_value::schema::LazyMap<T>,
    ) -> impl Unpin + Default + std::fmt::Debug + FromIterator<(std::sync::Arc<str>, T)> {
        value
    }
    fn traits_3<T>(value: ashlar_value::schema::LazyMap<T>) -> impl Clone
    where
        T: Clone,
    {
        value
    }
    fn traits_4<T, const N: usize>(
        value: ashlar_value::schema::LazyMap<T>,
    ) -> impl From<[(std::sync::Arc<str>, T); N]> {
        value
    }
};

// ashlar_value::schema::Loader
const _: () = {
    fn same_type<T>(value: std::marker::PhantomData<ashlar_value::schema::Loader<T>>) {
        let _: std::marker::PhantomData<std::sync::Arc<dyn Fn(&str) -> Option<T> + Send + Sync>> = value;
    }
};

// ashlar_value::schema::Maker
const _: () = {
    fn same_type<T>(value: std::marker::PhantomData<ashlar_value::schema::Maker<T>>) {
        let _: std::marker::PhantomData<std::sync::Arc<dyn Fn(&str) -> Option<T> + Send + Sync>> = value;
    }
};

// ashlar_value::schema::NestedBlock
const _: () = {
    fn fields(value: ashlar_value::schema::NestedBlock) {
        let _: *const ashlar_value::schema::Nesting = &value.nesting;
        let _: *const ashlar_value::schema::Block = &value.block;
        let _: *const u64 = &value.min_items;
        let _: *const u64 = &value.max_items;
        let _ = ashlar_value::schema::NestedBlock {
            nesting: value.nesting,
            block: value.block,
            min_items: value.min_items,
            max_items: value.max_items,
        };
    }
    fn call_ty(a0: &ashlar_value::schema::NestedBlock) -> ashlar_value::Type {
        <ashlar_value::schema::NestedBlock>::ty(a0)
    }
    fn traits_0(
        value: ashlar_value::schema::NestedBlock,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_value::schema::Nesting
const _: () = {
    fn variants(value: &ashlar_value::schema::Nesting) {
        match value {
            ashlar_value::schema::Nesting::Single => {}
            ashlar_value::schema::Nesting::Group => {}
            ashlar_value::schema::Nesting::List => {}
            ashlar_value::schema::Nesting::Set => {}
            ashlar_value::schema::Nesting::Map => {}
        }
    }
    fn call_is_one(a0: ashlar_value::schema::Nesting) -> bool {
        <ashlar_value::schema::Nesting>::is_one(a0)
    }
    fn traits_0(
        value: ashlar_value::schema::Nesting,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_value::schema::Offered
const _: () = {
    fn same_type<T>(value: std::marker::PhantomData<ashlar_value::schema::Offered<T>>) {
        let _: std::marker::PhantomData<ashlar_value::schema::LazyMap<T>> = value;
    }
};

// ashlar_value::schema::Parameter
const _: () = {
    fn fields(value: ashlar_value::schema::Parameter) {
        let _: *const String = &value.name;
        let _: *const ashlar_value::Type = &value.ty;
        let _: *const bool = &value.null;
        let _: *const bool = &value.unknown;
        let _ = ashlar_value::schema::Parameter {
            name: value.name,
            ty: value.ty,
            null: value.null,
            unknown: value.unknown,
        };
    }
    fn traits_0(
        value: ashlar_value::schema::Parameter,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_value::schema::ProviderSchema
const _: () = {
    fn fields(value: ashlar_value::schema::ProviderSchema) {
        let _: *const ashlar_value::schema::Schema = &value.provider;
        let _: *const Option<ashlar_value::schema::Schema> = &value.provider_meta;
        let _: *const ashlar_value::schema::LazyMap<ashlar_value::schema::Schema> = &value.resources;
        let _: *const ashlar_value::schema::LazyMap<ashlar_value::schema::Schema> = &value.data_sources;
        let _: *const ashlar_value::schema::LazyMap<ashlar_value::schema::Schema> =
            &value.ephemeral_resources;
        let _: *const ashlar_value::schema::LazyMap<ashlar_value::schema::Block> = &value.actions;
        let _: *const ashlar_value::schema::LazyMap<ashlar_value::schema::Schema> = &value.lists;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::schema::Function> =
            &value.functions;
        let _: *const bool = &value.plan_destroy;
        let _: *const bool = &value.get_provider_schema_optional;
        let _: *const bool = &value.move_resource_state;
        let _: *const bool = &value.generate_resource_config;
        let _ = ashlar_value::schema::ProviderSchema {
            provider: value.provider,
            provider_meta: value.provider_meta,
            resources: value.resources,
            data_sources: value.data_sources,
            ephemeral_resources: value.ephemeral_resources,
            actions: value.actions,
            lists: value.lists,
            functions: value.functions,
            plan_destroy: value.plan_destroy,
            get_provider_schema_optional: value.get_provider_schema_optional,
            move_resource_state: value.move_resource_state,
            generate_resource_config: value.generate_resource_config,
        };
    }
    fn traits_0(
        value: ashlar_value::schema::ProviderSchema,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default {
        value
    }
};

// ashlar_value::schema::Schema
const _: () = {
    fn fields(value: ashlar_value::schema::Schema) {
        let _: *const i64 = &value.version;
        let _: *const ashlar_value::schema::Block = &value.block;
        let _: *const Option<ashlar_value::schema::IdentitySchema> = &value.identity;
        let _ = ashlar_value::schema::Schema {
            version: value.version,
            block: value.block,
            identity: value.identity,
        };
    }
    fn traits_0(
        value: ashlar_value::schema::Schema,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default {
        value
    }
};

// ashlar_value::unify
const _: () = {
    fn call_unify(a0: &[ashlar_value::Type]) -> Option<ashlar_value::Type> {
        ashlar_value::unify(a0)
    }
};

// ashlar_value::unify_safe
const _: () = {
    fn call_unify_safe(a0: &[ashlar_value::Type]) -> Option<ashlar_value::Type> {
        ashlar_value::unify_safe(a0)
    }
};
