//! Recorded by `cargo xtask record-api` from commit fcf949b. Do not edit.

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
use ashlar_value::convert::is_possible as _;
use ashlar_value::convert::is_safe as _;
use ashlar_value::convert::mismatch as _;
use ashlar_value::convert::unify as _;
use ashlar_value::convert::unify_safe as _;
use ashlar_value::json as _;
use ashlar_value::json::WireError as _;
use ashlar_value::json::decode as _;
use ashlar_value::json::decode_implied as _;
use ashlar_value::json::encode as _;
use ashlar_value::json::type_from_json as _;
use ashlar_value::json::type_from_text as _;
use ashlar_value::json::type_to_json as _;
use ashlar_value::json::type_to_text as _;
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
use ashlar_value::schema as _;
use ashlar_value::schema::Attribute as _;
use ashlar_value::schema::AttributeType as _;
use ashlar_value::schema::AttributeType::{Nested as _, Plain as _};
use ashlar_value::schema::Block as _;
use ashlar_value::schema::Function as _;
use ashlar_value::schema::IdentitySchema as _;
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
        let _ = &value.value;
        let _ = &value.inclusive;
    }
};

// ashlar_value::Data
const _: () = {
    fn variants(value: &ashlar_value::Data) {
        match value {
            ashlar_value::Data::Null { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_value::Data::Unknown { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            ashlar_value::Data::Bool { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_value::Data::Number { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_value::Data::String { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_value::Data::List { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            ashlar_value::Data::Set { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            ashlar_value::Data::Map { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            ashlar_value::Data::Tuple { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_value::Data::Object { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};

// ashlar_value::Dialect
const _: () = {
    fn variants(value: &ashlar_value::Dialect) {
        match value {
            ashlar_value::Dialect::Terraform => {}
            ashlar_value::Dialect::OpenTofu => {}
            _ => {}
        }
    }
    fn name_all() {
        let _ = <ashlar_value::Dialect>::ALL;
    }
    fn name_name() {
        let _ = <ashlar_value::Dialect>::name;
    }
    fn name_version() {
        let _ = <ashlar_value::Dialect>::version;
    }
    fn name_other() {
        let _ = <ashlar_value::Dialect>::other;
    }
};

// ashlar_value::Digits
const _: () = {
    fn variants(value: &ashlar_value::Digits) {
        match value {
            ashlar_value::Digits::Shortest => {}
            ashlar_value::Digits::Significant { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_value::Digits::Places { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};

// ashlar_value::Mark
const _: () = {
    fn variants(value: &ashlar_value::Mark) {
        match value {
            ashlar_value::Mark::Sensitive => {}
            ashlar_value::Mark::Ephemeral => {}
            ashlar_value::Mark::Deprecated => {}
            _ => {}
        }
    }
};

// ashlar_value::Marks
const _: () = {
    fn name_none() {
        let _ = <ashlar_value::Marks>::NONE;
    }
    fn name_sensitive() {
        let _ = <ashlar_value::Marks>::SENSITIVE;
    }
    fn name_ephemeral() {
        let _ = <ashlar_value::Marks>::EPHEMERAL;
    }
    fn name_deprecated() {
        let _ = <ashlar_value::Marks>::DEPRECATED;
    }
    fn name_is_empty() {
        let _ = <ashlar_value::Marks>::is_empty;
    }
    fn name_contains() {
        let _ = <ashlar_value::Marks>::contains;
    }
    fn name_union() {
        let _ = <ashlar_value::Marks>::union;
    }
    fn name_without() {
        let _ = <ashlar_value::Marks>::without;
    }
};

// ashlar_value::Number
const _: () = {
    fn name_negate() {
        let _ = <ashlar_value::Number>::negate;
    }
    fn name_abs() {
        let _ = <ashlar_value::Number>::abs;
    }
    fn name_floor() {
        let _ = <ashlar_value::Number>::floor;
    }
    fn name_ceil() {
        let _ = <ashlar_value::Number>::ceil;
    }
    fn name_trunc() {
        let _ = <ashlar_value::Number>::trunc;
    }
    fn name_add() {
        let _ = <ashlar_value::Number>::add;
    }
    fn name_subtract() {
        let _ = <ashlar_value::Number>::subtract;
    }
    fn name_multiply() {
        let _ = <ashlar_value::Number>::multiply;
    }
    fn name_divide() {
        let _ = <ashlar_value::Number>::divide;
    }
    fn name_modulo() {
        let _ = <ashlar_value::Number>::modulo;
    }
    fn name_parse() {
        let _ = <ashlar_value::Number>::parse;
    }
    fn name_from_f64() {
        let _ = <ashlar_value::Number>::from_f64;
    }
    fn name_from_big() {
        let _ = <ashlar_value::Number>::from_big;
    }
    fn name_infinity() {
        let _ = <ashlar_value::Number>::infinity;
    }
    fn name_with_precision() {
        let _ = <ashlar_value::Number>::with_precision;
    }
    fn name_precision() {
        let _ = <ashlar_value::Number>::precision;
    }
    fn name_sign() {
        let _ = <ashlar_value::Number>::sign;
    }
    fn name_is_infinite() {
        let _ = <ashlar_value::Number>::is_infinite;
    }
    fn name_is_zero() {
        let _ = <ashlar_value::Number>::is_zero;
    }
    fn name_is_integer() {
        let _ = <ashlar_value::Number>::is_integer;
    }
    fn name_is_negative_zero() {
        let _ = <ashlar_value::Number>::is_negative_zero;
    }
    fn name_to_i64() {
        let _ = <ashlar_value::Number>::to_i64;
    }
    fn name_to_f64() {
        let _ = <ashlar_value::Number>::to_f64;
    }
    fn name_to_f64_exact() {
        let _ = <ashlar_value::Number>::to_f64_exact;
    }
    fn name_to_big() {
        let _ = <ashlar_value::Number>::to_big;
    }
    fn name_compare() {
        let _ = <ashlar_value::Number>::compare;
    }
    fn name_to_general() {
        let _ = <ashlar_value::Number>::to_general;
    }
    fn name_decimal() {
        let _ = <ashlar_value::Number>::decimal;
    }
};

// ashlar_value::ObjectAttr
const _: () = {
    fn fields(value: ashlar_value::ObjectAttr) {
        let _ = &value.name;
        let _ = &value.ty;
        let _ = &value.optional;
    }
};

// ashlar_value::ObjectType
const _: () = {
    fn call_new(a0: impl IntoIterator<Item = ashlar_value::ObjectAttr>) -> ashlar_value::ObjectType {
        <ashlar_value::ObjectType>::new(a0)
    }
    fn name_attrs() {
        let _ = <ashlar_value::ObjectType>::attrs;
    }
    fn name_get() {
        let _ = <ashlar_value::ObjectType>::get;
    }
};

// ashlar_value::Path
const _: () = {
    fn fields(value: ashlar_value::Path) {
        let _ = &value.0;
    }
    fn name_root() {
        let _ = <ashlar_value::Path>::root;
    }
    fn call_attr(a0: &ashlar_value::Path, a1: impl Into<std::sync::Arc<str>>) -> ashlar_value::Path {
        <ashlar_value::Path>::attr(a0, a1)
    }
    fn name_index() {
        let _ = <ashlar_value::Path>::index;
    }
    fn name_step() {
        let _ = <ashlar_value::Path>::step;
    }
    fn name_is_root() {
        let _ = <ashlar_value::Path>::is_root;
    }
    fn name_apply() {
        let _ = <ashlar_value::Path>::apply;
    }
    fn name_starts_with() {
        let _ = <ashlar_value::Path>::starts_with;
    }
};

// ashlar_value::PathStep
const _: () = {
    fn variants(value: &ashlar_value::PathStep) {
        match value {
            ashlar_value::PathStep::Attr { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_value::PathStep::Index { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};

// ashlar_value::Refinement
const _: () = {
    fn fields(value: ashlar_value::Refinement) {
        let _ = &value.not_null;
        let _ = &value.prefix;
        let _ = &value.min;
        let _ = &value.max;
        let _ = &value.length_min;
        let _ = &value.length_max;
    }
    fn name_not_null() {
        let _ = <ashlar_value::Refinement>::not_null;
    }
    fn name_is_empty() {
        let _ = <ashlar_value::Refinement>::is_empty;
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
            ashlar_value::Type::List { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_value::Type::Set { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_value::Type::Map { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_value::Type::Tuple { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_value::Type::Object { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
    fn name_list() {
        let _ = <ashlar_value::Type>::list;
    }
    fn name_set() {
        let _ = <ashlar_value::Type>::set;
    }
    fn name_map() {
        let _ = <ashlar_value::Type>::map;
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
    fn name_is_primitive() {
        let _ = <ashlar_value::Type>::is_primitive;
    }
    fn name_is_collection() {
        let _ = <ashlar_value::Type>::is_collection;
    }
    fn name_element() {
        let _ = <ashlar_value::Type>::element;
    }
    fn name_has_dynamic() {
        let _ = <ashlar_value::Type>::has_dynamic;
    }
    fn name_has_optional() {
        let _ = <ashlar_value::Type>::has_optional;
    }
    fn name_without_optional() {
        let _ = <ashlar_value::Type>::without_optional;
    }
    fn name_friendly_name() {
        let _ = <ashlar_value::Type>::friendly_name;
    }
};

// ashlar_value::Value
const _: () = {
    fn name_weight() {
        let _ = <ashlar_value::Value>::weight;
    }
    fn name_own_size() {
        let _ = <ashlar_value::Value>::own_size;
    }
    fn name_null() {
        let _ = <ashlar_value::Value>::null;
    }
    fn name_unknown() {
        let _ = <ashlar_value::Value>::unknown;
    }
    fn name_dynamic() {
        let _ = <ashlar_value::Value>::dynamic;
    }
    fn name_bool() {
        let _ = <ashlar_value::Value>::bool;
    }
    fn call_number(a0: impl Into<ashlar_value::Number>) -> ashlar_value::Value {
        <ashlar_value::Value>::number(a0)
    }
    fn call_string(a0: impl AsRef<str>) -> ashlar_value::Value {
        <ashlar_value::Value>::string(a0)
    }
    fn name_empty() {
        let _ = <ashlar_value::Value>::empty;
    }
    fn name_list() {
        let _ = <ashlar_value::Value>::list;
    }
    fn name_set() {
        let _ = <ashlar_value::Value>::set;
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
    fn name_map_of() {
        let _ = <ashlar_value::Value>::map_of;
    }
    fn name_tuple() {
        let _ = <ashlar_value::Value>::tuple;
    }
    fn call_object<K>(a0: impl IntoIterator<Item = (K, ashlar_value::Value)>) -> ashlar_value::Value
    where
        K: AsRef<str>,
    {
        <ashlar_value::Value>::object::<K>(a0)
    }
    fn name_object_of() {
        let _ = <ashlar_value::Value>::object_of;
    }
    fn name_data() {
        let _ = <ashlar_value::Value>::data;
    }
    fn name_ty() {
        let _ = <ashlar_value::Value>::ty;
    }
    fn name_is_null() {
        let _ = <ashlar_value::Value>::is_null;
    }
    fn name_is_known() {
        let _ = <ashlar_value::Value>::is_known;
    }
    fn name_is_wholly_known() {
        let _ = <ashlar_value::Value>::is_wholly_known;
    }
    fn name_is_not_null() {
        let _ = <ashlar_value::Value>::is_not_null;
    }
    fn name_refinement() {
        let _ = <ashlar_value::Value>::refinement;
    }
    fn name_as_bool() {
        let _ = <ashlar_value::Value>::as_bool;
    }
    fn name_as_number() {
        let _ = <ashlar_value::Value>::as_number;
    }
    fn name_as_str() {
        let _ = <ashlar_value::Value>::as_str;
    }
    fn name_as_items() {
        let _ = <ashlar_value::Value>::as_items;
    }
    fn name_as_entries() {
        let _ = <ashlar_value::Value>::as_entries;
    }
    fn name_attr() {
        let _ = <ashlar_value::Value>::attr;
    }
    fn name_marks() {
        let _ = <ashlar_value::Value>::marks;
    }
    fn name_marks_deep() {
        let _ = <ashlar_value::Value>::marks_deep;
    }
    fn name_with_marks() {
        let _ = <ashlar_value::Value>::with_marks;
    }
    fn name_with_only_marks() {
        let _ = <ashlar_value::Value>::with_only_marks;
    }
    fn name_unmark() {
        let _ = <ashlar_value::Value>::unmark;
    }
    fn name_unmark_deep() {
        let _ = <ashlar_value::Value>::unmark_deep;
    }
    fn name_map_marks() {
        let _ = <ashlar_value::Value>::map_marks;
    }
    fn name_walk() {
        let _ = <ashlar_value::Value>::walk;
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
    fn name_unmark_deep_with_paths() {
        let _ = <ashlar_value::Value>::unmark_deep_with_paths;
    }
    fn name_mark_paths() {
        let _ = <ashlar_value::Value>::mark_paths;
    }
};

// ashlar_value::convert::ConvertError
const _: () = {
    fn fields(value: ashlar_value::convert::ConvertError) {
        let _ = &value.path;
        let _ = &value.message;
    }
};

// ashlar_value::json::WireError
const _: () = {
    fn fields(value: ashlar_value::json::WireError) {
        let _ = &value.path;
        let _ = &value.message;
    }
};

// ashlar_value::ops::OpError
const _: () = {
    fn call_new(a0: impl Into<String>) -> ashlar_value::ops::OpError {
        <ashlar_value::ops::OpError>::new(a0)
    }
    fn name_message() {
        let _ = <ashlar_value::ops::OpError>::message;
    }
};

// ashlar_value::schema::Attribute
const _: () = {
    fn fields(value: ashlar_value::schema::Attribute) {
        let _ = &value.ty;
        let _ = &value.required;
        let _ = &value.optional;
        let _ = &value.computed;
        let _ = &value.sensitive;
        let _ = &value.write_only;
        let _ = &value.deprecated;
    }
    fn name_nested_at() {
        let _ = <ashlar_value::schema::Attribute>::nested_at;
    }
    fn name_ty() {
        let _ = <ashlar_value::schema::Attribute>::ty;
    }
};

// ashlar_value::schema::AttributeType
const _: () = {
    fn variants(value: &ashlar_value::schema::AttributeType) {
        match value {
            ashlar_value::schema::AttributeType::Plain { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_value::schema::AttributeType::Nested {
                nesting: f_nesting,
                attributes: f_attributes,
                ..
            } => {
                let _ = f_nesting;
                let _ = f_attributes;
            }
            _ => {}
        }
    }
};

// ashlar_value::schema::Block
const _: () = {
    fn fields(value: ashlar_value::schema::Block) {
        let _ = &value.attributes;
        let _ = &value.blocks;
        let _ = &value.deprecated;
    }
    fn name_ty() {
        let _ = <ashlar_value::schema::Block>::ty;
    }
    fn name_has_sensitive() {
        let _ = <ashlar_value::schema::Block>::has_sensitive;
    }
    fn name_attribute_at() {
        let _ = <ashlar_value::schema::Block>::attribute_at;
    }
};

// ashlar_value::schema::Function
const _: () = {
    fn fields(value: ashlar_value::schema::Function) {
        let _ = &value.params;
        let _ = &value.variadic;
        let _ = &value.result;
    }
    fn name_param() {
        let _ = <ashlar_value::schema::Function>::param;
    }
};

// ashlar_value::schema::IdentitySchema
const _: () = {
    fn fields(value: ashlar_value::schema::IdentitySchema) {
        let _ = &value.version;
        let _ = &value.attributes;
    }
    fn name_ty() {
        let _ = <ashlar_value::schema::IdentitySchema>::ty;
    }
    fn name_import_type() {
        let _ = <ashlar_value::schema::IdentitySchema>::import_type;
    }
};

// ashlar_value::schema::NestedBlock
const _: () = {
    fn fields(value: ashlar_value::schema::NestedBlock) {
        let _ = &value.nesting;
        let _ = &value.block;
        let _ = &value.min_items;
        let _ = &value.max_items;
    }
    fn name_ty() {
        let _ = <ashlar_value::schema::NestedBlock>::ty;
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
            _ => {}
        }
    }
    fn name_is_one() {
        let _ = <ashlar_value::schema::Nesting>::is_one;
    }
};

// ashlar_value::schema::Offered
const _: () = {
    const _: () = {
        fn call_made_by<T>(
            a0: impl IntoIterator<Item = std::sync::Arc<str>>,
            a1: ashlar_value::schema::Maker<T>,
        ) -> ashlar_value::schema::Offered<T> {
            <ashlar_value::schema::Offered<T>>::made_by(a0, a1)
        }
        fn name_get<T>() {
            let _ = <ashlar_value::schema::Offered<T>>::get;
        }
        fn name_get_key_value<T>() {
            let _ = <ashlar_value::schema::Offered<T>>::get_key_value;
        }
        fn name_contains_key<T>() {
            let _ = <ashlar_value::schema::Offered<T>>::contains_key;
        }
        fn name_keys<T>() {
            let _ = <ashlar_value::schema::Offered<T>>::keys;
        }
        fn name_iter<T>() {
            let _ = <ashlar_value::schema::Offered<T>>::iter;
        }
        fn name_len<T>() {
            let _ = <ashlar_value::schema::Offered<T>>::len;
        }
        fn name_is_empty<T>() {
            let _ = <ashlar_value::schema::Offered<T>>::is_empty;
        }
        fn name_insert<T>() {
            let _ = <ashlar_value::schema::Offered<T>>::insert;
        }
    };
};

// ashlar_value::schema::Parameter
const _: () = {
    fn fields(value: ashlar_value::schema::Parameter) {
        let _ = &value.name;
        let _ = &value.ty;
        let _ = &value.null;
        let _ = &value.unknown;
    }
};

// ashlar_value::schema::ProviderSchema
const _: () = {
    fn fields(value: ashlar_value::schema::ProviderSchema) {
        let _ = &value.provider;
        let _ = &value.provider_meta;
        let _ = &value.resources;
        let _ = &value.data_sources;
        let _ = &value.ephemeral_resources;
        let _ = &value.actions;
        let _ = &value.lists;
        let _ = &value.functions;
        let _ = &value.plan_destroy;
        let _ = &value.get_provider_schema_optional;
        let _ = &value.move_resource_state;
        let _ = &value.generate_resource_config;
    }
};

// ashlar_value::schema::Schema
const _: () = {
    fn fields(value: ashlar_value::schema::Schema) {
        let _ = &value.version;
        let _ = &value.block;
        let _ = &value.identity;
    }
};
