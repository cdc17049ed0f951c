//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_state::Identity as _;
use ashlar_state::InstanceState as _;
use ashlar_state::Journal as _;
use ashlar_state::Object as _;
use ashlar_state::ObjectMetadata as _;
use ashlar_state::ObjectParts as _;
use ashlar_state::OutputState as _;
use ashlar_state::ResourceState as _;
use ashlar_state::State as _;
use ashlar_state::Status as _;
use ashlar_state::Status::{Ready as _, Tainted as _};
use ashlar_state::attributes_and_sensitivity as _;
use ashlar_state::can_hold as _;
use ashlar_state::decode_identity as _;
use ashlar_state::decode_journal_object as _;
use ashlar_state::decode_object as _;
use ashlar_state::doubts as _;
use ashlar_state::edit as _;
use ashlar_state::edit::Relocated as _;
use ashlar_state::edit::may_replace as _;
use ashlar_state::edit::relocate as _;
use ashlar_state::edit::remove as _;
use ashlar_state::edit::replace_provider as _;
use ashlar_state::edit::taint as _;
use ashlar_state::edit::untaint as _;
use ashlar_state::encode_journal_object as _;
use ashlar_state::encode_object as _;
use ashlar_state::instances as _;
use ashlar_state::is_within_nesting_limit as _;
use ashlar_state::object_id as _;
use ashlar_state::outcome_from_state as _;
use ashlar_state::outcome_object as _;
use ashlar_state::read as _;
use ashlar_state::read_outcome_object as _;
use ashlar_state::replay as _;
use ashlar_state::same_content as _;
use ashlar_state::select as _;
use ashlar_state::sensitive_texts as _;
use ashlar_state::settled_as as _;
use ashlar_state::sorted_dependencies as _;
use ashlar_state::uncertain_changes as _;
use ashlar_state::write as _;
use ashlar_state::write_streamed as _;

// ashlar_state::Identity
const _: () = {
    fn fields(value: ashlar_state::Identity) {
        let _: *const i64 = &value.version;
        let _: *const std::sync::Arc<[u8]> = &value.json;
        let _ = ashlar_state::Identity {
            version: value.version,
            json: value.json,
        };
    }
    fn traits_0(
        value: ashlar_state::Identity,
    ) -> impl Send + Sync + Unpin + Clone + PartialEq + std::fmt::Debug {
        value
    }
};

// ashlar_state::InstanceState
const _: () = {
    fn fields(value: ashlar_state::InstanceState) {
        let _: *const Option<std::sync::Arc<ashlar_state::Object>> = &value.current;
        let _: *const std::collections::BTreeMap<
            ashlar_addr::DeposedKey,
            std::sync::Arc<ashlar_state::Object>,
        > = &value.deposed;
        let _: *const ashlar_addr::InstanceKey = &value.provider_key;
        let _ = ashlar_state::InstanceState {
            current: value.current,
            deposed: value.deposed,
            provider_key: value.provider_key,
        };
    }
    fn traits_0(
        value: ashlar_state::InstanceState,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq {
        value
    }
};

// ashlar_state::Journal
const _: () = {
    fn call_read(a0: &[u8]) -> Result<(ashlar_state::Journal, usize), ashlar_diag::Diags> {
        <ashlar_state::Journal>::read(a0)
    }
    fn call_last(a0: &ashlar_state::Journal) -> u64 {
        <ashlar_state::Journal>::last(a0)
    }
    fn call_is_empty(a0: &ashlar_state::Journal) -> bool {
        <ashlar_state::Journal>::is_empty(a0)
    }
    fn call_lines(
        a0: &ashlar_state::Journal,
        a1: &[ashlar_port::Record],
    ) -> Result<Vec<u8>, ashlar_diag::Diags> {
        <ashlar_state::Journal>::lines(a0, a1)
    }
    fn call_push(a0: &mut ashlar_state::Journal, a1: Vec<ashlar_port::Record>) {
        <ashlar_state::Journal>::push(a0, a1)
    }
    fn call_saving(a0: &mut ashlar_state::Journal, a1: &str, a2: u64) -> Result<Vec<u8>, ashlar_diag::Diags> {
        <ashlar_state::Journal>::saving(a0, a1, a2)
    }
    fn call_covered_by(a0: &ashlar_state::Journal, a1: &str) -> Option<u64> {
        <ashlar_state::Journal>::covered_by(a0, a1)
    }
    fn call_covered(a0: &ashlar_state::Journal) -> u64 {
        <ashlar_state::Journal>::covered(a0)
    }
    fn call_since(a0: &ashlar_state::Journal, a1: u64) -> Vec<ashlar_port::Record> {
        <ashlar_state::Journal>::since(a0, a1)
    }
    fn call_drop_covered(a0: &mut ashlar_state::Journal, a1: &str, a2: u64) {
        <ashlar_state::Journal>::drop_covered(a0, a1, a2)
    }
    fn call_rebase(a0: &mut ashlar_state::Journal, a1: &str, a2: &[ashlar_port::Intent], a3: u64) {
        <ashlar_state::Journal>::rebase(a0, a1, a2, a3)
    }
    fn call_bytes(a0: &ashlar_state::Journal) -> Result<Vec<u8>, ashlar_diag::Diags> {
        <ashlar_state::Journal>::bytes(a0)
    }
    fn traits_0(value: ashlar_state::Journal) -> impl Send + Sync + Unpin + Default {
        value
    }
};

// ashlar_state::Object
const _: () = {
    fn fields(value: ashlar_state::Object) {
        let _: *const i64 = &value.schema_version;
        let _: *const std::sync::Arc<[u8]> = &value.attributes;
        let _: *const bool = &value.is_flat;
        let _: *const Vec<ashlar_value::Path> = &value.sensitive;
        let _: *const std::sync::Arc<[u8]> = &value.private;
        let _: *const ashlar_state::Status = &value.status;
        let _: *const std::sync::Arc<[ashlar_addr::ConfigResource]> = &value.dependencies;
        let _: *const bool = &value.create_before_destroy;
        let _: *const bool = &value.skip_destroy;
        let _: *const Option<ashlar_state::Identity> = &value.identity;
        let _ = ashlar_state::Object {
            schema_version: value.schema_version,
            attributes: value.attributes,
            is_flat: value.is_flat,
            sensitive: value.sensitive,
            private: value.private,
            status: value.status,
            dependencies: value.dependencies,
            create_before_destroy: value.create_before_destroy,
            skip_destroy: value.skip_destroy,
            identity: value.identity,
        };
    }
    fn traits_0(
        value: ashlar_state::Object,
    ) -> impl Send + Sync + Unpin + Clone + PartialEq + Eq + std::fmt::Debug {
        value
    }
};

// ashlar_state::ObjectMetadata
const _: () = {
    fn fields<'a>(value: ashlar_state::ObjectMetadata<'a>) {
        let _: *const Option<&'a ashlar_value::Value> = &value.identity;
        let _: *const std::sync::Arc<[u8]> = &value.private;
        let _: *const ashlar_state::Status = &value.status;
        let _: *const Vec<ashlar_addr::ConfigResource> = &value.dependencies;
        let _: *const bool = &value.create_before_destroy;
        let _: *const bool = &value.skip_destroy;
        let _ = ashlar_state::ObjectMetadata {
            identity: value.identity,
            private: value.private,
            status: value.status,
            dependencies: value.dependencies,
            create_before_destroy: value.create_before_destroy,
            skip_destroy: value.skip_destroy,
        };
    }
    fn traits_0<'a>(
        value: ashlar_state::ObjectMetadata<'a>,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_state::ObjectParts
const _: () = {
    fn same_type<'a>(value: std::marker::PhantomData<ashlar_state::ObjectParts<'a>>) {
        let _: std::marker::PhantomData<ashlar_state::ObjectMetadata<'a>> = value;
    }
};

// ashlar_state::OutputState
const _: () = {
    fn fields(value: ashlar_state::OutputState) {
        let _: *const ashlar_value::Value = &value.value;
        let _: *const bool = &value.sensitive;
        let _ = ashlar_state::OutputState {
            value: value.value,
            sensitive: value.sensitive,
        };
    }
    fn traits_0(
        value: ashlar_state::OutputState,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq {
        value
    }
};

// ashlar_state::ResourceState
const _: () = {
    fn fields(value: ashlar_state::ResourceState) {
        let _: *const ashlar_addr::ProviderConfig = &value.provider;
        let _: *const std::collections::BTreeMap<ashlar_addr::InstanceKey, ashlar_state::InstanceState> =
            &value.instances;
        let _ = ashlar_state::ResourceState {
            provider: value.provider,
            instances: value.instances,
        };
    }
    fn call_provider_of(
        a0: &ashlar_state::ResourceState,
        a1: &ashlar_addr::InstanceKey,
    ) -> ashlar_addr::ProviderConfig {
        <ashlar_state::ResourceState>::provider_of(a0, a1)
    }
    fn traits_0(
        value: ashlar_state::ResourceState,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq {
        value
    }
};

// ashlar_state::State
const _: () = {
    fn fields(value: ashlar_state::State) {
        let _: *const String = &value.lineage;
        let _: *const u64 = &value.serial;
        let _: *const std::collections::BTreeMap<ashlar_addr::AbsResource, ashlar_state::ResourceState> =
            &value.resources;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_state::OutputState> =
            &value.outputs;
        let _: *const Option<serde_json::value::Value> = &value.check_results;
        let _ = ashlar_state::State {
            lineage: value.lineage,
            serial: value.serial,
            resources: value.resources,
            outputs: value.outputs,
            check_results: value.check_results,
        };
    }
    fn call_marked_outputs(
        a0: &ashlar_state::State,
    ) -> std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value> {
        <ashlar_state::State>::marked_outputs(a0)
    }
    fn call_instance<'this>(
        a0: &'this ashlar_state::State,
        a1: &ashlar_addr::ResourceInstance,
    ) -> Option<&'this ashlar_state::InstanceState> {
        <ashlar_state::State>::instance(a0, a1)
    }
    fn call_current<'this>(
        a0: &'this ashlar_state::State,
        a1: &ashlar_addr::ResourceInstance,
    ) -> Option<&'this std::sync::Arc<ashlar_state::Object>> {
        <ashlar_state::State>::current(a0, a1)
    }
    fn call_object<'this>(
        a0: &'this ashlar_state::State,
        a1: &ashlar_addr::ResourceInstance,
        a2: Option<ashlar_addr::DeposedKey>,
    ) -> Option<&'this std::sync::Arc<ashlar_state::Object>> {
        <ashlar_state::State>::object(a0, a1, a2)
    }
    fn call_set(
        a0: &mut ashlar_state::State,
        a1: &ashlar_addr::ResourceInstance,
        a2: Option<ashlar_addr::DeposedKey>,
        a3: &ashlar_addr::ProviderConfig,
        a4: Option<std::sync::Arc<ashlar_state::Object>>,
    ) {
        <ashlar_state::State>::set(a0, a1, a2, a3, a4)
    }
    fn call_relocate(
        a0: &mut ashlar_state::State,
        a1: &ashlar_addr::ResourceInstance,
        a2: Option<ashlar_addr::DeposedKey>,
        a3: Option<ashlar_addr::DeposedKey>,
    ) {
        <ashlar_state::State>::relocate(a0, a1, a2, a3)
    }
    fn call_modules(a0: &ashlar_state::State) -> std::collections::BTreeSet<ashlar_addr::ModuleInstance> {
        <ashlar_state::State>::modules(a0)
    }
    fn call_move_resource(
        a0: &mut ashlar_state::State,
        a1: &ashlar_addr::AbsResource,
        a2: ashlar_addr::AbsResource,
    ) {
        <ashlar_state::State>::move_resource(a0, a1, a2)
    }
    fn call_move_instance(
        a0: &mut ashlar_state::State,
        a1: &ashlar_addr::ResourceInstance,
        a2: &ashlar_addr::ResourceInstance,
    ) {
        <ashlar_state::State>::move_instance(a0, a1, a2)
    }
    fn call_objects<'this>(
        a0: &'this ashlar_state::State,
    ) -> impl Iterator<
        Item = (
            ashlar_addr::ResourceInstance,
            Option<ashlar_addr::DeposedKey>,
            &'this std::sync::Arc<ashlar_state::Object>,
        ),
    > {
        <ashlar_state::State>::objects(a0)
    }
    fn call_share_objects(a0: &mut ashlar_state::State, a1: &ashlar_state::State) {
        <ashlar_state::State>::share_objects(a0, a1)
    }
    fn call_is_empty(a0: &ashlar_state::State) -> bool {
        <ashlar_state::State>::is_empty(a0)
    }
    fn traits_0(
        value: ashlar_state::State,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq {
        value
    }
};

// ashlar_state::Status
const _: () = {
    fn variants(value: &ashlar_state::Status) {
        match value {
            ashlar_state::Status::Ready => {}
            ashlar_state::Status::Tainted => {}
        }
    }
    fn traits_0(
        value: ashlar_state::Status,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_state::attributes_and_sensitivity
const _: () = {
    fn call_attributes_and_sensitivity(
        a0: &ashlar_state::Object,
    ) -> (serde_json::value::Value, serde_json::value::Value) {
        ashlar_state::attributes_and_sensitivity(a0)
    }
};

// ashlar_state::can_hold
const _: () = {
    fn call_can_hold(a0: &ashlar_value::Value) -> bool {
        ashlar_state::can_hold(a0)
    }
};

// ashlar_state::decode_identity
const _: () = {
    fn call_decode_identity(
        a0: &ashlar_state::Object,
        a1: &ashlar_value::schema::IdentitySchema,
    ) -> Result<Option<ashlar_value::Value>, ashlar_diag::Diags> {
        ashlar_state::decode_identity(a0, a1)
    }
};

// ashlar_state::decode_journal_object
const _: () = {
    fn call_decode_journal_object(
        a0: &[u8],
    ) -> Result<
        (
            ashlar_addr::ResourceInstance,
            Option<ashlar_addr::DeposedKey>,
            ashlar_addr::ProviderConfig,
            ashlar_state::Object,
        ),
        ashlar_diag::Diags,
    > {
        ashlar_state::decode_journal_object(a0)
    }
};

// ashlar_state::decode_object
const _: () = {
    fn call_decode_object(
        a0: &ashlar_state::Object,
        a1: &ashlar_value::schema::Schema,
    ) -> Result<ashlar_value::Value, ashlar_diag::Diags> {
        ashlar_state::decode_object(a0, a1)
    }
};

// ashlar_state::doubts
const _: () = {
    fn call_doubts(
        a0: &ashlar_state::State,
        a1: &[ashlar_port::Record],
    ) -> Result<Vec<ashlar_port::Intent>, ashlar_diag::Diags> {
        ashlar_state::doubts(a0, a1)
    }
};

// ashlar_state::edit::Relocated
const _: () = {
    fn fields(value: ashlar_state::edit::Relocated) {
        let _: *const ashlar_addr::Target = &value.from;
        let _: *const ashlar_addr::Target = &value.to;
        let _ = ashlar_state::edit::Relocated {
            from: value.from,
            to: value.to,
        };
    }
    fn traits_0(
        value: ashlar_state::edit::Relocated,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_state::edit::may_replace
const _: () = {
    fn call_may_replace(
        a0: &ashlar_state::State,
        a1: &ashlar_state::State,
    ) -> Result<(), ashlar_diag::Diags> {
        ashlar_state::edit::may_replace(a0, a1)
    }
};

// ashlar_state::edit::relocate
const _: () = {
    fn call_relocate(
        a0: &mut ashlar_state::State,
        a1: &ashlar_addr::Target,
        a2: &ashlar_addr::Target,
    ) -> Result<Vec<ashlar_state::edit::Relocated>, ashlar_diag::Diags> {
        ashlar_state::edit::relocate(a0, a1, a2)
    }
};

// ashlar_state::edit::remove
const _: () = {
    fn call_remove(
        a0: &mut ashlar_state::State,
        a1: &[ashlar_addr::Target],
    ) -> Vec<ashlar_addr::ResourceInstance> {
        ashlar_state::edit::remove(a0, a1)
    }
};

// ashlar_state::edit::replace_provider
const _: () = {
    fn call_replace_provider(
        a0: &mut ashlar_state::State,
        a1: &ashlar_addr::Provider,
        a2: &ashlar_addr::Provider,
    ) -> Vec<ashlar_addr::AbsResource> {
        ashlar_state::edit::replace_provider(a0, a1, a2)
    }
};

// ashlar_state::edit::taint
const _: () = {
    fn call_taint(
        a0: &mut ashlar_state::State,
        a1: &ashlar_addr::ResourceInstance,
    ) -> Result<(), ashlar_diag::Diags> {
        ashlar_state::edit::taint(a0, a1)
    }
};

// ashlar_state::edit::untaint
const _: () = {
    fn call_untaint(
        a0: &mut ashlar_state::State,
        a1: &ashlar_addr::ResourceInstance,
    ) -> Result<(), ashlar_diag::Diags> {
        ashlar_state::edit::untaint(a0, a1)
    }
};

// ashlar_state::encode_journal_object
const _: () = {
    fn call_encode_journal_object(
        a0: &ashlar_addr::ResourceInstance,
        a1: Option<ashlar_addr::DeposedKey>,
        a2: &ashlar_addr::ProviderConfig,
        a3: &ashlar_state::Object,
    ) -> Result<Vec<u8>, ashlar_diag::Diags> {
        ashlar_state::encode_journal_object(a0, a1, a2, a3)
    }
};

// ashlar_state::encode_object
const _: () = {
    fn call_encode_object(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::schema::Schema,
        a2: ashlar_state::ObjectMetadata<'_>,
    ) -> Result<ashlar_state::Object, ashlar_diag::Diags> {
        ashlar_state::encode_object(a0, a1, a2)
    }
};

// ashlar_state::instances
const _: () = {
    fn call_instances(a0: &ashlar_state::State) -> impl Iterator<Item = ashlar_addr::ResourceInstance> {
        ashlar_state::instances(a0)
    }
};

// ashlar_state::is_within_nesting_limit
const _: () = {
    fn call_is_within_nesting_limit(a0: &ashlar_value::Value) -> bool {
        ashlar_state::is_within_nesting_limit(a0)
    }
};

// ashlar_state::object_id
const _: () = {
    fn call_object_id(a0: &std::sync::Arc<ashlar_state::Object>) -> Option<String> {
        ashlar_state::object_id(a0)
    }
};

// ashlar_state::outcome_from_state
const _: () = {
    fn call_outcome_from_state(
        a0: &ashlar_state::State,
        a1: &ashlar_port::Subject,
    ) -> Result<ashlar_port::Outcome, ashlar_diag::Diags> {
        ashlar_state::outcome_from_state(a0, a1)
    }
};

// ashlar_state::outcome_object
const _: () = {
    fn call_outcome_object(
        a0: &ashlar_addr::ResourceInstance,
        a1: Option<ashlar_addr::DeposedKey>,
        a2: &ashlar_addr::ProviderConfig,
        a3: &ashlar_state::Object,
    ) -> Result<Vec<u8>, ashlar_diag::Diags> {
        ashlar_state::outcome_object(a0, a1, a2, a3)
    }
};

// ashlar_state::read
const _: () = {
    fn call_read(a0: &[u8]) -> Result<ashlar_state::State, ashlar_diag::Diags> {
        ashlar_state::read(a0)
    }
};

// ashlar_state::read_outcome_object
const _: () = {
    fn call_read_outcome_object(
        a0: &[u8],
    ) -> Result<
        (
            ashlar_addr::ResourceInstance,
            Option<ashlar_addr::DeposedKey>,
            ashlar_addr::ProviderConfig,
            ashlar_state::Object,
        ),
        ashlar_diag::Diags,
    > {
        ashlar_state::read_outcome_object(a0)
    }
};

// ashlar_state::replay
const _: () = {
    fn call_replay(
        a0: ashlar_state::State,
        a1: &[ashlar_port::Record],
    ) -> Result<(ashlar_state::State, Vec<ashlar_port::Intent>), ashlar_diag::Diags> {
        ashlar_state::replay(a0, a1)
    }
};

// ashlar_state::same_content
const _: () = {
    fn call_same_content(a0: &ashlar_state::State, a1: &ashlar_state::State) -> bool {
        ashlar_state::same_content(a0, a1)
    }
};

// ashlar_state::select
const _: () = {
    fn call_select(
        a0: &ashlar_state::State,
        a1: &[ashlar_addr::Target],
    ) -> Result<Vec<ashlar_addr::ResourceInstance>, ashlar_diag::Diags> {
        ashlar_state::select(a0, a1)
    }
};

// ashlar_state::sensitive_texts
const _: () = {
    fn call_sensitive_texts(a0: &ashlar_state::Object) -> Vec<String> {
        ashlar_state::sensitive_texts(a0)
    }
};

// ashlar_state::settled_as
const _: () = {
    fn call_settled_as(
        a0: &ashlar_state::State,
        a1: &ashlar_port::Subject,
    ) -> Result<ashlar_port::Outcome, ashlar_diag::Diags> {
        ashlar_state::settled_as(a0, a1)
    }
};

// ashlar_state::sorted_dependencies
const _: () = {
    fn call_sorted_dependencies(
        a0: std::sync::Arc<[ashlar_addr::ConfigResource]>,
    ) -> std::sync::Arc<[ashlar_addr::ConfigResource]> {
        ashlar_state::sorted_dependencies(a0)
    }
};

// ashlar_state::uncertain_changes
const _: () = {
    fn call_uncertain_changes(
        a0: &ashlar_state::State,
        a1: &[ashlar_port::Record],
    ) -> Result<Vec<ashlar_port::Intent>, ashlar_diag::Diags> {
        ashlar_state::uncertain_changes(a0, a1)
    }
};

// ashlar_state::write
const _: () = {
    fn call_write(a0: &ashlar_state::State, a1: &str) -> Result<Vec<u8>, ashlar_diag::Diags> {
        ashlar_state::write(a0, a1)
    }
};

// ashlar_state::write_streamed
const _: () = {
    fn call_write_streamed(
        a0: &ashlar_state::State,
        a1: &str,
        a2: &mut dyn FnMut(&[u8]),
    ) -> Result<(), ashlar_diag::Diags> {
        ashlar_state::write_streamed(a0, a1, a2)
    }
};
