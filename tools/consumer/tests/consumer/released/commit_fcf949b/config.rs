//! Recorded by `cargo xtask record-api` from commit fcf949b. Do not edit.

use ashlar_config::About as _;
use ashlar_config::About::{Action as _, Provider as _, Resource as _};
use ashlar_config::Absent as _;
use ashlar_config::Absent::{Refused as _, Unknown as _};
use ashlar_config::ActionConfig as _;
use ashlar_config::ActionTrigger as _;
use ashlar_config::Ask as _;
use ashlar_config::Calls as _;
use ashlar_config::Check as _;
use ashlar_config::DependsOn as _;
use ashlar_config::Endpoint as _;
use ashlar_config::FORMS as _;
use ashlar_config::Files as _;
use ashlar_config::Form as _;
use ashlar_config::FoundModule as _;
use ashlar_config::IgnoreChanges as _;
use ashlar_config::IgnoreChanges::{All as _, None as _, Paths as _};
use ashlar_config::Import as _;
use ashlar_config::Input as _;
use ashlar_config::InputValue as _;
use ashlar_config::InputValue::{Text as _, Value as _};
use ashlar_config::Library as _;
use ashlar_config::Lifecycle as _;
use ashlar_config::ListArguments as _;
use ashlar_config::Local as _;
use ashlar_config::LocalBackend as _;
use ashlar_config::Member as _;
use ashlar_config::Module as _;
use ashlar_config::ModuleCall as _;
use ashlar_config::ModuleRequest as _;
use ashlar_config::Moved as _;
use ashlar_config::Origin as _;
use ashlar_config::Origin::{Direct as _, File as _, Shared as _};
use ashlar_config::Output as _;
use ashlar_config::PassedProvider as _;
use ashlar_config::ProviderBlock as _;
use ashlar_config::ProviderMeta as _;
use ashlar_config::ProviderRef as _;
use ashlar_config::Provisioner as _;
use ashlar_config::Question as _;
use ashlar_config::Removed as _;
use ashlar_config::RequiredProvider as _;
use ashlar_config::Resolved as _;
use ashlar_config::ResourceConfig as _;
use ashlar_config::Shape as _;
use ashlar_config::Tree as _;
use ashlar_config::TriggerEvent as _;
use ashlar_config::TriggerEvent::{AfterCreate as _, AfterUpdate as _, BeforeCreate as _, BeforeUpdate as _};
use ashlar_config::ask_nobody as _;
use ashlar_config::check_reference as _;
use ashlar_config::check_schemas as _;
use ashlar_config::connection_schema as _;
use ashlar_config::ephemeral_faults as _;
use ashlar_config::import_address as _;
use ashlar_config::is_config as _;
use ashlar_config::is_query as _;
use ashlar_config::limits as _;
use ashlar_config::load as _;
use ashlar_config::load_query as _;
use ashlar_config::parse_values_file as _;
use ashlar_config::provisioner_forms as _;
use ashlar_config::provisioner_schema as _;
use ashlar_config::read_root as _;
use ashlar_config::resolve_variables as _;
use ashlar_config::self_references as _;
use ashlar_config::self_repetitions as _;
use ashlar_config::source as _;
use ashlar_config::source::ModuleSource as _;
use ashlar_config::source::ModuleSource::{Local as _, Registry as _, Remote as _};
use ashlar_config::source::RegistryModule as _;
use ashlar_config::source::RemotePackage as _;
use ashlar_config::source::SourceFault as _;
use ashlar_config::source::SourceFault::{Malformed as _, NoKind as _};
use ashlar_config::source::clean as _;
use ashlar_config::to_be_given_again as _;
use ashlar_config::variables_at_apply as _;

// ashlar_config::About
const _: () = {
    fn variants<'t>(value: &ashlar_config::About<'t>) {
        match value {
            ashlar_config::About::Provider => {}
            ashlar_config::About::Resource { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            ashlar_config::About::Action { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            _ => {}
        }
    }
};

// ashlar_config::Absent
const _: () = {
    fn variants(value: &ashlar_config::Absent) {
        match value {
            ashlar_config::Absent::Refused => {}
            ashlar_config::Absent::Unknown => {}
            _ => {}
        }
    }
};

// ashlar_config::ActionConfig
const _: () = {
    fn fields(value: ashlar_config::ActionConfig) {
        let _ = &value.count;
        let _ = &value.for_each;
        let _ = &value.local_provider;
        let _ = &value.is_provider_named;
        let _ = &value.provider_config;
        let _ = &value.body;
        let _ = &value.open;
        let _ = &value.kind;
        let _ = &value.header;
    }
};

// ashlar_config::ActionTrigger
const _: () = {
    fn fields(value: ashlar_config::ActionTrigger) {
        let _ = &value.events;
        let _ = &value.condition;
        let _ = &value.actions;
        let _ = &value.header;
    }
};

// ashlar_config::Check
const _: () = {
    fn fields(value: ashlar_config::Check) {
        let _ = &value.asserts;
        let _ = &value.data;
        let _ = &value.header;
    }
};

// ashlar_config::DependsOn
const _: () = {
    fn fields(value: ashlar_config::DependsOn) {
        let _ = &value.subject;
        let _ = &value.span;
        let _ = &value.traversal;
    }
};

// ashlar_config::Endpoint
const _: () = {
    fn fields(value: ashlar_config::Endpoint) {
        let _ = &value.module;
        let _ = &value.resource;
        let _ = &value.span;
    }
};

// ashlar_config::Form
const _: () = {
    fn fields(value: ashlar_config::Form) {
        let _ = &value.block;
        let _ = &value.file;
        let _ = &value.shape;
        let _ = &value.opentofu;
    }
};

// ashlar_config::FoundModule
const _: () = {
    fn fields(value: ashlar_config::FoundModule) {
        let _ = &value.folder;
        let _ = &value.files;
    }
};

// ashlar_config::IgnoreChanges
const _: () = {
    fn variants(value: &ashlar_config::IgnoreChanges) {
        match value {
            ashlar_config::IgnoreChanges::None => {}
            ashlar_config::IgnoreChanges::All => {}
            ashlar_config::IgnoreChanges::Paths { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};

// ashlar_config::Import
const _: () = {
    fn fields(value: ashlar_config::Import) {
        let _ = &value.id;
        let _ = &value.identity;
        let _ = &value.to;
        let _ = &value.resource;
        let _ = &value.for_each;
        let _ = &value.provider;
        let _ = &value.provider_span;
        let _ = &value.header;
    }
};

// ashlar_config::Input
const _: () = {
    fn fields(value: ashlar_config::Input) {
        let _ = &value.value;
        let _ = &value.origin;
    }
};

// ashlar_config::InputValue
const _: () = {
    fn variants(value: &ashlar_config::InputValue) {
        match value {
            ashlar_config::InputValue::Text { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_config::InputValue::Value { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            _ => {}
        }
    }
};

// ashlar_config::Library
const _: () = {
    fn methods<This>()
    where
        This: ashlar_config::Library,
    {
        let _ = This::find;
        let _ = This::files;
    }
};

// ashlar_config::Lifecycle
const _: () = {
    fn fields(value: ashlar_config::Lifecycle) {
        let _ = &value.create_before_destroy;
        let _ = &value.prevent_destroy;
        let _ = &value.prevent_destroy_when;
        let _ = &value.enabled;
        let _ = &value.destroy;
        let _ = &value.ignore_changes;
        let _ = &value.ignored;
        let _ = &value.replace_triggered_by;
        let _ = &value.action_triggers;
        let _ = &value.preconditions;
        let _ = &value.postconditions;
    }
    fn name_keeps_objects() {
        let _ = <ashlar_config::Lifecycle>::keeps_objects;
    }
};

// ashlar_config::ListArguments
const _: () = {
    fn fields(value: ashlar_config::ListArguments) {
        let _ = &value.limit;
        let _ = &value.include_resource;
        let _ = &value.has_config;
        let _ = &value.open;
    }
};

// ashlar_config::Local
const _: () = {
    fn fields(value: ashlar_config::Local) {
        let _ = &value.expr;
        let _ = &value.declared;
    }
};

// ashlar_config::LocalBackend
const _: () = {
    fn fields(value: ashlar_config::LocalBackend) {
        let _ = &value.path;
        let _ = &value.workspace_dir;
        let _ = &value.is_clear;
    }
};

// ashlar_config::Member
const _: () = {
    fn fields(value: ashlar_config::Member) {
        let _ = &value.module;
        let _ = &value.folder;
        let _ = &value.source;
    }
};

// ashlar_config::Module
const _: () = {
    fn fields(value: ashlar_config::Module) {
        let _ = &value.dialect;
        let _ = &value.required_providers;
        let _ = &value.variables;
        let _ = &value.locals;
        let _ = &value.outputs;
        let _ = &value.providers;
        let _ = &value.resources;
        let _ = &value.calls;
        let _ = &value.checks;
        let _ = &value.actions;
        let _ = &value.moved;
        let _ = &value.removed;
        let _ = &value.imports;
        let _ = &value.provider_metas;
        let _ = &value.core_versions;
        let _ = &value.backend;
        let _ = &value.local_backend;
        let _ = &value.backend_faults;
        let _ = &value.backend_arguments;
        let _ = &value.cloud;
        let _ = &value.encryption;
    }
    fn name_provisioners() {
        let _ = <ashlar_config::Module>::provisioners;
    }
    fn name_source_of() {
        let _ = <ashlar_config::Module>::source_of;
    }
    fn name_requirements() {
        let _ = <ashlar_config::Module>::requirements;
    }
    fn name_provider_meta() {
        let _ = <ashlar_config::Module>::provider_meta;
    }
    fn name_function_provider() {
        let _ = <ashlar_config::Module>::function_provider;
    }
};

// ashlar_config::ModuleCall
const _: () = {
    fn fields(value: ashlar_config::ModuleCall) {
        let _ = &value.source;
        let _ = &value.version;
        let _ = &value.count;
        let _ = &value.for_each;
        let _ = &value.enabled;
        let _ = &value.providers;
        let _ = &value.depends_on;
        let _ = &value.depends_on_faults;
        let _ = &value.ignore_nested_deprecations;
        let _ = &value.body;
        let _ = &value.open;
        let _ = &value.header;
    }
    fn name_provider_keys() {
        let _ = <ashlar_config::ModuleCall>::provider_keys;
    }
};

// ashlar_config::ModuleRequest
const _: () = {
    fn fields<'a>(value: ashlar_config::ModuleRequest<'a>) {
        let _ = &value.path;
        let _ = &value.source;
        let _ = &value.version;
        let _ = &value.from;
        let _ = &value.span;
    }
};

// ashlar_config::Moved
const _: () = {
    fn fields(value: ashlar_config::Moved) {
        let _ = &value.from;
        let _ = &value.to;
        let _ = &value.header;
    }
};

// ashlar_config::Origin
const _: () = {
    fn variants(value: &ashlar_config::Origin) {
        match value {
            ashlar_config::Origin::File { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_config::Origin::Shared => {}
            ashlar_config::Origin::Direct => {}
            _ => {}
        }
    }
};

// ashlar_config::Output
const _: () = {
    fn fields(value: ashlar_config::Output) {
        let _ = &value.value;
        let _ = &value.ty;
        let _ = &value.defaults;
        let _ = &value.sensitive;
        let _ = &value.ephemeral;
        let _ = &value.deprecated;
        let _ = &value.description;
        let _ = &value.depends_on;
        let _ = &value.depends_on_faults;
        let _ = &value.preconditions;
        let _ = &value.header;
    }
    fn name_expressions() {
        let _ = <ashlar_config::Output>::expressions;
    }
};

// ashlar_config::PassedProvider
const _: () = {
    fn fields(value: ashlar_config::PassedProvider) {
        let _ = &value.child;
        let _ = &value.parent;
    }
};

// ashlar_config::ProviderBlock
const _: () = {
    fn fields(value: ashlar_config::ProviderBlock) {
        let _ = &value.body;
        let _ = &value.version;
        let _ = &value.for_each;
        let _ = &value.instances;
        let _ = &value.header;
    }
};

// ashlar_config::ProviderMeta
const _: () = {
    fn fields(value: ashlar_config::ProviderMeta) {
        let _ = &value.body;
        let _ = &value.provider;
        let _ = &value.header;
    }
};

// ashlar_config::ProviderRef
const _: () = {
    fn fields(value: ashlar_config::ProviderRef) {
        let _ = &value.local;
        let _ = &value.key;
        let _ = &value.span;
    }
};

// ashlar_config::Provisioner
const _: () = {
    fn fields(value: ashlar_config::Provisioner) {
        let _ = &value.kind;
        let _ = &value.on_destroy;
        let _ = &value.tolerated;
        let _ = &value.body;
        let _ = &value.connection;
        let _ = &value.open;
        let _ = &value.kind_span;
        let _ = &value.header;
    }
    fn name_connection_within() {
        let _ = <ashlar_config::Provisioner>::connection_within;
    }
};

// ashlar_config::Question
const _: () = {
    fn fields<'t>(value: ashlar_config::Question<'t>) {
        let _ = &value.provider;
        let _ = &value.about;
        let _ = &value.body;
        let _ = &value.config;
    }
};

// ashlar_config::Removed
const _: () = {
    fn fields(value: ashlar_config::Removed) {
        let _ = &value.module;
        let _ = &value.resource;
        let _ = &value.destroy;
        let _ = &value.connection;
        let _ = &value.provisioners;
        let _ = &value.header;
    }
};

// ashlar_config::RequiredProvider
const _: () = {
    fn fields(value: ashlar_config::RequiredProvider) {
        let _ = &value.source;
        let _ = &value.version;
        let _ = &value.aliases;
        let _ = &value.declared;
    }
};

// ashlar_config::Resolved
const _: () = {
    fn fields(value: ashlar_config::Resolved) {
        let _ = &value.values;
        let _ = &value.given;
        let _ = &value.places;
        let _ = &value.refused;
    }
};

// ashlar_config::ResourceConfig
const _: () = {
    fn fields(value: ashlar_config::ResourceConfig) {
        let _ = &value.count;
        let _ = &value.for_each;
        let _ = &value.local_provider;
        let _ = &value.is_provider_named;
        let _ = &value.provider_key;
        let _ = &value.provider_span;
        let _ = &value.provider_config;
        let _ = &value.passed_key;
        let _ = &value.depends_on;
        let _ = &value.depends_on_faults;
        let _ = &value.lifecycle;
        let _ = &value.connection;
        let _ = &value.provisioners;
        let _ = &value.check;
        let _ = &value.list;
        let _ = &value.body;
        let _ = &value.kind;
        let _ = &value.header;
    }
    fn name_has_conditions() {
        let _ = <ashlar_config::ResourceConfig>::has_conditions;
    }
    fn name_expressions() {
        let _ = <ashlar_config::ResourceConfig>::expressions;
    }
    fn name_provisioner_bodies() {
        let _ = <ashlar_config::ResourceConfig>::provisioner_bodies;
    }
};

// ashlar_config::Shape
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_config::Shape>) {
        let _: std::marker::PhantomData<ashlar_eval::Shape> = value;
    }
};

// ashlar_config::Tree
const _: () = {
    fn fields(value: ashlar_config::Tree) {
        let _ = &value.members;
    }
    fn name_root() {
        let _ = <ashlar_config::Tree>::root;
    }
    fn name_root_member() {
        let _ = <ashlar_config::Tree>::root_member;
    }
    fn name_resource() {
        let _ = <ashlar_config::Tree>::resource;
    }
    fn name_action() {
        let _ = <ashlar_config::Tree>::action;
    }
    fn name_removed() {
        let _ = <ashlar_config::Tree>::removed;
    }
    fn name_provider_block() {
        let _ = <ashlar_config::Tree>::provider_block;
    }
    fn name_arguments() {
        let _ = <ashlar_config::Tree>::arguments;
    }
    fn name_requirements() {
        let _ = <ashlar_config::Tree>::requirements;
    }
    fn name_provider_of_made_up() {
        let _ = <ashlar_config::Tree>::provider_of_made_up;
    }
    fn name_call() {
        let _ = <ashlar_config::Tree>::call;
    }
};

// ashlar_config::TriggerEvent
const _: () = {
    fn variants(value: &ashlar_config::TriggerEvent) {
        match value {
            ashlar_config::TriggerEvent::BeforeCreate => {}
            ashlar_config::TriggerEvent::AfterCreate => {}
            ashlar_config::TriggerEvent::BeforeUpdate => {}
            ashlar_config::TriggerEvent::AfterUpdate => {}
            _ => {}
        }
    }
    fn name_all() {
        let _ = <ashlar_config::TriggerEvent>::ALL;
    }
    fn name_word() {
        let _ = <ashlar_config::TriggerEvent>::word;
    }
    fn name_is_before() {
        let _ = <ashlar_config::TriggerEvent>::is_before;
    }
};

// ashlar_config::source::ModuleSource
const _: () = {
    fn variants(value: &ashlar_config::source::ModuleSource) {
        match value {
            ashlar_config::source::ModuleSource::Local { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_config::source::ModuleSource::Registry { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_config::source::ModuleSource::Remote { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
    fn name_parse() {
        let _ = <ashlar_config::source::ModuleSource>::parse;
    }
};

// ashlar_config::source::RegistryModule
const _: () = {
    fn fields(value: ashlar_config::source::RegistryModule) {
        let _ = &value.host;
        let _ = &value.namespace;
        let _ = &value.name;
        let _ = &value.system;
        let _ = &value.folder;
    }
};

// ashlar_config::source::RemotePackage
const _: () = {
    fn fields(value: ashlar_config::source::RemotePackage) {
        let _ = &value.getter;
        let _ = &value.address;
        let _ = &value.folder;
    }
};

// ashlar_config::source::SourceFault
const _: () = {
    fn variants(value: &ashlar_config::source::SourceFault) {
        match value {
            ashlar_config::source::SourceFault::NoKind => {}
            ashlar_config::source::SourceFault::Malformed { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};
