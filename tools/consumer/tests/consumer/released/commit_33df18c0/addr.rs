//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_addr::AbsResource as _;
use ashlar_addr::ActionInstance as _;
use ashlar_addr::ConfigAction as _;
use ashlar_addr::ConfigResource as _;
use ashlar_addr::Constraints as _;
use ashlar_addr::DeposedKey as _;
use ashlar_addr::InstanceKey as _;
use ashlar_addr::InstanceKey::{Int as _, None as _, String as _, Wildcard as _};
use ashlar_addr::LocalProvider as _;
use ashlar_addr::Mode as _;
use ashlar_addr::Mode::{Data as _, Ephemeral as _, List as _, Managed as _};
use ashlar_addr::Module as _;
use ashlar_addr::ModuleInstance as _;
use ashlar_addr::ParseError as _;
use ashlar_addr::Provider as _;
use ashlar_addr::ProviderConfig as _;
use ashlar_addr::Resource as _;
use ashlar_addr::ResourceInstance as _;
use ashlar_addr::Target as _;
use ashlar_addr::Target::{Instance as _, Module as _, Resource as _};
use ashlar_addr::Version as _;
use ashlar_addr::VersionError as _;

// ashlar_addr::AbsResource
const _: () = {
    fn fields(value: ashlar_addr::AbsResource) {
        let _: *const ashlar_addr::ModuleInstance = &value.module;
        let _: *const ashlar_addr::Resource = &value.resource;
        let _ = ashlar_addr::AbsResource {
            module: value.module,
            resource: value.resource,
        };
    }
    fn call_instance(
        a0: &ashlar_addr::AbsResource,
        a1: ashlar_addr::InstanceKey,
    ) -> ashlar_addr::ResourceInstance {
        <ashlar_addr::AbsResource>::instance(a0, a1)
    }
    fn call_config(a0: &ashlar_addr::AbsResource) -> ashlar_addr::ConfigResource {
        <ashlar_addr::AbsResource>::config(a0)
    }
    fn traits_0(
        value: ashlar_addr::AbsResource,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + std::hash::Hash
    + std::fmt::Display {
        value
    }
};

// ashlar_addr::ActionInstance
const _: () = {
    fn fields(value: ashlar_addr::ActionInstance) {
        let _: *const ashlar_addr::ModuleInstance = &value.module;
        let _: *const std::sync::Arc<str> = &value.kind;
        let _: *const std::sync::Arc<str> = &value.name;
        let _: *const ashlar_addr::InstanceKey = &value.key;
        let _ = ashlar_addr::ActionInstance {
            module: value.module,
            kind: value.kind,
            name: value.name,
            key: value.key,
        };
    }
    fn call_config(a0: &ashlar_addr::ActionInstance) -> ashlar_addr::ConfigAction {
        <ashlar_addr::ActionInstance>::config(a0)
    }
    fn traits_0(
        value: ashlar_addr::ActionInstance,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + std::hash::Hash
    + std::fmt::Display
    + std::str::FromStr<Err = ashlar_addr::ParseError> {
        value
    }
};

// ashlar_addr::ConfigAction
const _: () = {
    fn fields(value: ashlar_addr::ConfigAction) {
        let _: *const ashlar_addr::Module = &value.module;
        let _: *const std::sync::Arc<str> = &value.kind;
        let _: *const std::sync::Arc<str> = &value.name;
        let _ = ashlar_addr::ConfigAction {
            module: value.module,
            kind: value.kind,
            name: value.name,
        };
    }
    fn traits_0(
        value: ashlar_addr::ConfigAction,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + std::hash::Hash
    + std::fmt::Display
    + std::str::FromStr<Err = ashlar_addr::ParseError> {
        value
    }
};

// ashlar_addr::ConfigResource
const _: () = {
    fn fields(value: ashlar_addr::ConfigResource) {
        let _: *const ashlar_addr::Module = &value.module;
        let _: *const ashlar_addr::Resource = &value.resource;
        let _ = ashlar_addr::ConfigResource {
            module: value.module,
            resource: value.resource,
        };
    }
    fn call_cmp_printed(
        a0: &ashlar_addr::ConfigResource,
        a1: &ashlar_addr::ConfigResource,
    ) -> std::cmp::Ordering {
        <ashlar_addr::ConfigResource>::cmp_printed(a0, a1)
    }
    fn call_print_to(a0: &ashlar_addr::ConfigResource, a1: &mut String) {
        <ashlar_addr::ConfigResource>::print_to(a0, a1)
    }
    fn traits_0(
        value: ashlar_addr::ConfigResource,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + std::hash::Hash
    + std::fmt::Display
    + std::str::FromStr<Err = ashlar_addr::ParseError> {
        value
    }
};

// ashlar_addr::Constraints
const _: () = {
    fn call_and(a0: ashlar_addr::Constraints, a1: &ashlar_addr::Constraints) -> ashlar_addr::Constraints {
        <ashlar_addr::Constraints>::and(a0, a1)
    }
    fn call_canonical(a0: &ashlar_addr::Constraints) -> String {
        <ashlar_addr::Constraints>::canonical(a0)
    }
    fn call_is_empty(a0: &ashlar_addr::Constraints) -> bool {
        <ashlar_addr::Constraints>::is_empty(a0)
    }
    fn call_has_prerelease(a0: &ashlar_addr::Constraints) -> bool {
        <ashlar_addr::Constraints>::has_prerelease(a0)
    }
    fn call_allow_provider(a0: &ashlar_addr::Constraints, a1: &ashlar_addr::Version) -> bool {
        <ashlar_addr::Constraints>::allow_provider(a0, a1)
    }
    fn call_allow(a0: &ashlar_addr::Constraints, a1: &ashlar_addr::Version) -> bool {
        <ashlar_addr::Constraints>::allow(a0, a1)
    }
    fn traits_0(
        value: ashlar_addr::Constraints,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + Default
    + PartialEq
    + Eq
    + std::hash::Hash
    + std::fmt::Display
    + std::str::FromStr<Err = ashlar_addr::VersionError> {
        value
    }
};

// ashlar_addr::DeposedKey
const _: () = {
    fn fields(value: ashlar_addr::DeposedKey) {
        let _: *const u32 = &value.0;
        let _ = ashlar_addr::DeposedKey(value.0);
    }
    fn traits_0(
        value: ashlar_addr::DeposedKey,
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
    + std::hash::Hash
    + std::fmt::Display
    + std::str::FromStr<Err = ashlar_addr::ParseError> {
        value
    }
};

// ashlar_addr::InstanceKey
const _: () = {
    fn variants(value: &ashlar_addr::InstanceKey) {
        match value {
            ashlar_addr::InstanceKey::None => {}
            ashlar_addr::InstanceKey::Int(f_0) => {
                let _: *const i64 = f_0;
            }
            ashlar_addr::InstanceKey::String(f_0) => {
                let _: *const std::sync::Arc<str> = f_0;
            }
            ashlar_addr::InstanceKey::Wildcard => {}
        }
    }
    fn traits_0(
        value: ashlar_addr::InstanceKey,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + Default
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + std::hash::Hash
    + std::fmt::Display {
        value
    }
};

// ashlar_addr::LocalProvider
const _: () = {
    fn fields(value: ashlar_addr::LocalProvider) {
        let _: *const std::sync::Arc<str> = &value.name;
        let _: *const Option<std::sync::Arc<str>> = &value.alias;
        let _ = ashlar_addr::LocalProvider {
            name: value.name,
            alias: value.alias,
        };
    }
    fn traits_0(
        value: ashlar_addr::LocalProvider,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + std::hash::Hash
    + std::fmt::Display {
        value
    }
};

// ashlar_addr::Mode
const _: () = {
    fn variants(value: &ashlar_addr::Mode) {
        match value {
            ashlar_addr::Mode::Data => {}
            ashlar_addr::Mode::Managed => {}
            ashlar_addr::Mode::Ephemeral => {}
            ashlar_addr::Mode::List => {}
        }
    }
    fn call_as_str(a0: ashlar_addr::Mode) -> &'static str {
        <ashlar_addr::Mode>::as_str(a0)
    }
    fn traits_0(
        value: ashlar_addr::Mode,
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
};

// ashlar_addr::Module
const _: () = {
    fn fields(value: ashlar_addr::Module) {
        let _: *const std::sync::Arc<[std::sync::Arc<str>]> = &value.0;
        let _ = ashlar_addr::Module(value.0);
    }
    fn call_root() -> ashlar_addr::Module {
        <ashlar_addr::Module>::root()
    }
    fn call_is_root(a0: &ashlar_addr::Module) -> bool {
        <ashlar_addr::Module>::is_root(a0)
    }
    fn call_child(a0: &ashlar_addr::Module, a1: impl Into<std::sync::Arc<str>>) -> ashlar_addr::Module {
        <ashlar_addr::Module>::child(a0, a1)
    }
    fn call_parent(a0: &ashlar_addr::Module) -> Option<ashlar_addr::Module> {
        <ashlar_addr::Module>::parent(a0)
    }
    fn traits_0(
        value: ashlar_addr::Module,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + Default
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + std::hash::Hash
    + std::fmt::Display {
        value
    }
};

// ashlar_addr::ModuleInstance
const _: () = {
    fn fields(value: ashlar_addr::ModuleInstance) {
        let _: *const std::sync::Arc<[(std::sync::Arc<str>, ashlar_addr::InstanceKey)]> = &value.0;
        let _ = ashlar_addr::ModuleInstance(value.0);
    }
    fn call_root() -> ashlar_addr::ModuleInstance {
        <ashlar_addr::ModuleInstance>::root()
    }
    fn call_is_root(a0: &ashlar_addr::ModuleInstance) -> bool {
        <ashlar_addr::ModuleInstance>::is_root(a0)
    }
    fn call_is_placeholder(a0: &ashlar_addr::ModuleInstance) -> bool {
        <ashlar_addr::ModuleInstance>::is_placeholder(a0)
    }
    fn call_child(
        a0: &ashlar_addr::ModuleInstance,
        a1: impl Into<std::sync::Arc<str>>,
        a2: ashlar_addr::InstanceKey,
    ) -> ashlar_addr::ModuleInstance {
        <ashlar_addr::ModuleInstance>::child(a0, a1, a2)
    }
    fn call_config(a0: &ashlar_addr::ModuleInstance) -> ashlar_addr::Module {
        <ashlar_addr::ModuleInstance>::config(a0)
    }
    fn traits_0(
        value: ashlar_addr::ModuleInstance,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + Default
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + std::hash::Hash
    + std::fmt::Display
    + std::str::FromStr<Err = ashlar_addr::ParseError> {
        value
    }
};

// ashlar_addr::ParseError
const _: () = {
    fn fields(value: ashlar_addr::ParseError) {
        let _: *const String = &value.text;
        let _: *const usize = &value.at;
        let _: *const &'static str = &value.wanted;
        let _ = ashlar_addr::ParseError {
            text: value.text,
            at: value.at,
            wanted: value.wanted,
        };
    }
    fn traits_0(
        value: ashlar_addr::ParseError,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + std::fmt::Display + std::error::Error
    {
        value
    }
};

// ashlar_addr::Provider
const _: () = {
    fn fields(value: ashlar_addr::Provider) {
        let _: *const std::sync::Arc<str> = &value.host;
        let _: *const std::sync::Arc<str> = &value.namespace;
        let _: *const std::sync::Arc<str> = &value.name;
        let _ = ashlar_addr::Provider {
            host: value.host,
            namespace: value.namespace,
            name: value.name,
        };
    }
    fn name_default_host() {
        let _: &'static str = <ashlar_addr::Provider>::DEFAULT_HOST;
    }
    fn name_legacy_namespace() {
        let _: &'static str = <ashlar_addr::Provider>::LEGACY_NAMESPACE;
    }
    fn call_is_legacy(a0: &ashlar_addr::Provider) -> bool {
        <ashlar_addr::Provider>::is_legacy(a0)
    }
    fn call_implied(a0: &str) -> ashlar_addr::Provider {
        <ashlar_addr::Provider>::implied(a0)
    }
    fn call_builtin() -> ashlar_addr::Provider {
        <ashlar_addr::Provider>::builtin()
    }
    fn call_is_builtin(a0: &ashlar_addr::Provider) -> bool {
        <ashlar_addr::Provider>::is_builtin(a0)
    }
    fn call_for_display(a0: &ashlar_addr::Provider) -> String {
        <ashlar_addr::Provider>::for_display(a0)
    }
    fn traits_0(
        value: ashlar_addr::Provider,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + std::hash::Hash
    + std::fmt::Display
    + std::str::FromStr<Err = ashlar_addr::ParseError> {
        value
    }
};

// ashlar_addr::ProviderConfig
const _: () = {
    fn fields(value: ashlar_addr::ProviderConfig) {
        let _: *const ashlar_addr::Module = &value.module;
        let _: *const ashlar_addr::Provider = &value.provider;
        let _: *const Option<std::sync::Arc<str>> = &value.alias;
        let _: *const ashlar_addr::InstanceKey = &value.key;
        let _ = ashlar_addr::ProviderConfig {
            module: value.module,
            provider: value.provider,
            alias: value.alias,
            key: value.key,
        };
    }
    fn call_whole(a0: &ashlar_addr::ProviderConfig) -> ashlar_addr::ProviderConfig {
        <ashlar_addr::ProviderConfig>::whole(a0)
    }
    fn call_with_key(
        a0: &ashlar_addr::ProviderConfig,
        a1: ashlar_addr::InstanceKey,
    ) -> ashlar_addr::ProviderConfig {
        <ashlar_addr::ProviderConfig>::with_key(a0, a1)
    }
    fn call_without_key(a0: &ashlar_addr::ProviderConfig) -> ashlar_addr::ProviderConfig {
        <ashlar_addr::ProviderConfig>::without_key(a0)
    }
    fn traits_0(
        value: ashlar_addr::ProviderConfig,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + std::hash::Hash
    + std::fmt::Display
    + std::str::FromStr<Err = ashlar_addr::ParseError> {
        value
    }
};

// ashlar_addr::Resource
const _: () = {
    fn fields(value: ashlar_addr::Resource) {
        let _: *const ashlar_addr::Mode = &value.mode;
        let _: *const std::sync::Arc<str> = &value.kind;
        let _: *const std::sync::Arc<str> = &value.name;
        let _ = ashlar_addr::Resource {
            mode: value.mode,
            kind: value.kind,
            name: value.name,
        };
    }
    fn call_new(
        a0: ashlar_addr::Mode,
        a1: impl Into<std::sync::Arc<str>>,
        a2: impl Into<std::sync::Arc<str>>,
    ) -> ashlar_addr::Resource {
        <ashlar_addr::Resource>::new(a0, a1, a2)
    }
    fn call_implied_provider<'this>(a0: &'this ashlar_addr::Resource) -> &'this str {
        <ashlar_addr::Resource>::implied_provider(a0)
    }
    fn call_within(a0: &ashlar_addr::Resource, a1: ashlar_addr::ModuleInstance) -> ashlar_addr::AbsResource {
        <ashlar_addr::Resource>::within(a0, a1)
    }
    fn call_within_config(
        a0: &ashlar_addr::Resource,
        a1: ashlar_addr::Module,
    ) -> ashlar_addr::ConfigResource {
        <ashlar_addr::Resource>::within_config(a0, a1)
    }
    fn traits_0(
        value: ashlar_addr::Resource,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + PartialEq
    + Eq
    + std::hash::Hash
    + Ord
    + PartialOrd
    + std::fmt::Display {
        value
    }
};

// ashlar_addr::ResourceInstance
const _: () = {
    fn fields(value: ashlar_addr::ResourceInstance) {
        let _: *const ashlar_addr::AbsResource = &value.resource;
        let _: *const ashlar_addr::InstanceKey = &value.key;
        let _ = ashlar_addr::ResourceInstance {
            resource: value.resource,
            key: value.key,
        };
    }
    fn call_parse_with_wildcards(a0: &str) -> Result<ashlar_addr::ResourceInstance, ashlar_addr::ParseError> {
        <ashlar_addr::ResourceInstance>::parse_with_wildcards(a0)
    }
    fn traits_0(
        value: ashlar_addr::ResourceInstance,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + std::hash::Hash
    + std::fmt::Display
    + std::str::FromStr<Err = ashlar_addr::ParseError> {
        value
    }
};

// ashlar_addr::Target
const _: () = {
    fn variants(value: &ashlar_addr::Target) {
        match value {
            ashlar_addr::Target::Module(f_0) => {
                let _: *const ashlar_addr::ModuleInstance = f_0;
            }
            ashlar_addr::Target::Resource(f_0) => {
                let _: *const ashlar_addr::AbsResource = f_0;
            }
            ashlar_addr::Target::Instance(f_0) => {
                let _: *const ashlar_addr::ResourceInstance = f_0;
            }
        }
    }
    fn call_concerns(a0: &ashlar_addr::Target, a1: &ashlar_addr::ConfigResource) -> bool {
        <ashlar_addr::Target>::concerns(a0, a1)
    }
    fn call_meets(a0: &ashlar_addr::Target, a1: &ashlar_addr::ConfigResource) -> bool {
        <ashlar_addr::Target>::meets(a0, a1)
    }
    fn call_contains(a0: &ashlar_addr::Target, a1: &ashlar_addr::ResourceInstance) -> bool {
        <ashlar_addr::Target>::contains(a0, a1)
    }
    fn call_contains_module(a0: &ashlar_addr::Target, a1: &ashlar_addr::ModuleInstance) -> bool {
        <ashlar_addr::Target>::contains_module(a0, a1)
    }
    fn call_contains_all(a0: &ashlar_addr::Target, a1: &ashlar_addr::ConfigResource) -> bool {
        <ashlar_addr::Target>::contains_all(a0, a1)
    }
    fn call_overlaps(a0: &ashlar_addr::Target, a1: &ashlar_addr::ConfigResource) -> bool {
        <ashlar_addr::Target>::overlaps(a0, a1)
    }
    fn call_matches_dependency(a0: &ashlar_addr::Target, a1: &ashlar_addr::ConfigResource) -> bool {
        <ashlar_addr::Target>::matches_dependency(a0, a1)
    }
    fn traits_0(
        value: ashlar_addr::Target,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + PartialEq
    + Eq
    + PartialOrd
    + Ord
    + std::hash::Hash
    + std::fmt::Display
    + std::str::FromStr<Err = ashlar_addr::ParseError> {
        value
    }
};

// ashlar_addr::Version
const _: () = {
    fn call_is_prerelease(a0: &ashlar_addr::Version) -> bool {
        <ashlar_addr::Version>::is_prerelease(a0)
    }
    fn traits_0(
        value: ashlar_addr::Version,
    ) -> impl Send
    + Sync
    + Unpin
    + Clone
    + std::fmt::Debug
    + PartialEq
    + Eq
    + std::hash::Hash
    + Ord
    + PartialOrd
    + std::fmt::Display
    + std::str::FromStr<Err = ashlar_addr::VersionError> {
        value
    }
};

// ashlar_addr::VersionError
const _: () = {
    fn traits_0(
        value: ashlar_addr::VersionError,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + std::fmt::Display + std::error::Error
    {
        value
    }
};
