//! Recorded by `cargo xtask record-api` from commit fcf949b. Do not edit.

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
        let _ = &value.module;
        let _ = &value.resource;
    }
    fn name_instance() {
        let _ = <ashlar_addr::AbsResource>::instance;
    }
    fn name_config() {
        let _ = <ashlar_addr::AbsResource>::config;
    }
};

// ashlar_addr::ActionInstance
const _: () = {
    fn fields(value: ashlar_addr::ActionInstance) {
        let _ = &value.module;
        let _ = &value.kind;
        let _ = &value.name;
        let _ = &value.key;
    }
    fn name_config() {
        let _ = <ashlar_addr::ActionInstance>::config;
    }
};

// ashlar_addr::ConfigAction
const _: () = {
    fn fields(value: ashlar_addr::ConfigAction) {
        let _ = &value.module;
        let _ = &value.kind;
        let _ = &value.name;
    }
};

// ashlar_addr::ConfigResource
const _: () = {
    fn fields(value: ashlar_addr::ConfigResource) {
        let _ = &value.module;
        let _ = &value.resource;
    }
};

// ashlar_addr::Constraints
const _: () = {
    fn name_and() {
        let _ = <ashlar_addr::Constraints>::and;
    }
    fn name_canonical() {
        let _ = <ashlar_addr::Constraints>::canonical;
    }
    fn name_is_empty() {
        let _ = <ashlar_addr::Constraints>::is_empty;
    }
    fn name_has_prerelease() {
        let _ = <ashlar_addr::Constraints>::has_prerelease;
    }
    fn name_allow_provider() {
        let _ = <ashlar_addr::Constraints>::allow_provider;
    }
    fn name_allow() {
        let _ = <ashlar_addr::Constraints>::allow;
    }
};

// ashlar_addr::DeposedKey
const _: () = {
    fn fields(value: ashlar_addr::DeposedKey) {
        let _ = &value.0;
    }
};

// ashlar_addr::InstanceKey
const _: () = {
    fn variants(value: &ashlar_addr::InstanceKey) {
        match value {
            ashlar_addr::InstanceKey::None => {}
            ashlar_addr::InstanceKey::Int { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_addr::InstanceKey::String { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_addr::InstanceKey::Wildcard => {}
            _ => {}
        }
    }
};

// ashlar_addr::LocalProvider
const _: () = {
    fn fields(value: ashlar_addr::LocalProvider) {
        let _ = &value.name;
        let _ = &value.alias;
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
            _ => {}
        }
    }
    fn name_as_str() {
        let _ = <ashlar_addr::Mode>::as_str;
    }
};

// ashlar_addr::Module
const _: () = {
    fn fields(value: ashlar_addr::Module) {
        let _ = &value.0;
    }
    fn name_root() {
        let _ = <ashlar_addr::Module>::root;
    }
    fn name_is_root() {
        let _ = <ashlar_addr::Module>::is_root;
    }
    fn call_child(a0: &ashlar_addr::Module, a1: impl Into<std::sync::Arc<str>>) -> ashlar_addr::Module {
        <ashlar_addr::Module>::child(a0, a1)
    }
    fn name_parent() {
        let _ = <ashlar_addr::Module>::parent;
    }
};

// ashlar_addr::ModuleInstance
const _: () = {
    fn fields(value: ashlar_addr::ModuleInstance) {
        let _ = &value.0;
    }
    fn name_root() {
        let _ = <ashlar_addr::ModuleInstance>::root;
    }
    fn name_is_root() {
        let _ = <ashlar_addr::ModuleInstance>::is_root;
    }
    fn name_is_placeholder() {
        let _ = <ashlar_addr::ModuleInstance>::is_placeholder;
    }
    fn call_child(
        a0: &ashlar_addr::ModuleInstance,
        a1: impl Into<std::sync::Arc<str>>,
        a2: ashlar_addr::InstanceKey,
    ) -> ashlar_addr::ModuleInstance {
        <ashlar_addr::ModuleInstance>::child(a0, a1, a2)
    }
    fn name_config() {
        let _ = <ashlar_addr::ModuleInstance>::config;
    }
};

// ashlar_addr::ParseError
const _: () = {
    fn fields(value: ashlar_addr::ParseError) {
        let _ = &value.text;
        let _ = &value.at;
        let _ = &value.wanted;
    }
};

// ashlar_addr::Provider
const _: () = {
    fn fields(value: ashlar_addr::Provider) {
        let _ = &value.host;
        let _ = &value.namespace;
        let _ = &value.name;
    }
    fn name_default_host() {
        let _ = <ashlar_addr::Provider>::DEFAULT_HOST;
    }
    fn name_implied() {
        let _ = <ashlar_addr::Provider>::implied;
    }
    fn name_builtin() {
        let _ = <ashlar_addr::Provider>::builtin;
    }
    fn name_is_builtin() {
        let _ = <ashlar_addr::Provider>::is_builtin;
    }
    fn name_for_display() {
        let _ = <ashlar_addr::Provider>::for_display;
    }
};

// ashlar_addr::ProviderConfig
const _: () = {
    fn fields(value: ashlar_addr::ProviderConfig) {
        let _ = &value.module;
        let _ = &value.provider;
        let _ = &value.alias;
        let _ = &value.key;
    }
    fn name_with_key() {
        let _ = <ashlar_addr::ProviderConfig>::with_key;
    }
    fn name_whole() {
        let _ = <ashlar_addr::ProviderConfig>::whole;
    }
};

// ashlar_addr::Resource
const _: () = {
    fn fields(value: ashlar_addr::Resource) {
        let _ = &value.mode;
        let _ = &value.kind;
        let _ = &value.name;
    }
    fn call_new(
        a0: ashlar_addr::Mode,
        a1: impl Into<std::sync::Arc<str>>,
        a2: impl Into<std::sync::Arc<str>>,
    ) -> ashlar_addr::Resource {
        <ashlar_addr::Resource>::new(a0, a1, a2)
    }
    fn name_implied_provider() {
        let _ = <ashlar_addr::Resource>::implied_provider;
    }
    fn name_within() {
        let _ = <ashlar_addr::Resource>::within;
    }
    fn name_within_config() {
        let _ = <ashlar_addr::Resource>::within_config;
    }
};

// ashlar_addr::ResourceInstance
const _: () = {
    fn fields(value: ashlar_addr::ResourceInstance) {
        let _ = &value.resource;
        let _ = &value.key;
    }
    fn name_parse_with_wildcards() {
        let _ = <ashlar_addr::ResourceInstance>::parse_with_wildcards;
    }
};

// ashlar_addr::Target
const _: () = {
    fn variants(value: &ashlar_addr::Target) {
        match value {
            ashlar_addr::Target::Module { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_addr::Target::Resource { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_addr::Target::Instance { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
    fn name_contains() {
        let _ = <ashlar_addr::Target>::contains;
    }
    fn name_contains_module() {
        let _ = <ashlar_addr::Target>::contains_module;
    }
    fn name_contains_all() {
        let _ = <ashlar_addr::Target>::contains_all;
    }
    fn name_concerns() {
        let _ = <ashlar_addr::Target>::concerns;
    }
    fn name_meets() {
        let _ = <ashlar_addr::Target>::meets;
    }
};

// ashlar_addr::Version
const _: () = {
    fn name_is_prerelease() {
        let _ = <ashlar_addr::Version>::is_prerelease;
    }
};
