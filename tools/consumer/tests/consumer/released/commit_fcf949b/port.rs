//! Recorded by `cargo xtask record-api` from commit fcf949b. Do not edit.

use ashlar_port::Activity as _;
use ashlar_port::Activity::{
    Close as _, Create as _, Delete as _, Find as _, Import as _, Open as _, Read as _, Refresh as _,
    Renew as _, Update as _,
};
use ashlar_port::Answer as _;
use ashlar_port::Applied as _;
use ashlar_port::ApplyRequest as _;
use ashlar_port::CallFault as _;
use ashlar_port::CallFault::{NotAsked as _, NotHeard as _};
use ashlar_port::ClusterAccess as _;
use ashlar_port::Deferred as _;
use ashlar_port::Deferred::{
    AbsentPrereq as _, ProviderConfigUnknown as _, ResourceConfigUnknown as _, Unknown as _,
};
use ashlar_port::Event as _;
use ashlar_port::Event::{
    ActionEnded as _, ActionSays as _, ActionStarted as _, Completed as _, Failed as _, Provisioned as _,
    ProvisionerSays as _, Provisioning as _, Started as _,
};
use ashlar_port::FunctionFault as _;
use ashlar_port::Hearer as _;
use ashlar_port::ImportRequest as _;
use ashlar_port::Imported as _;
use ashlar_port::Imported::{Id as _, Identity as _};
use ashlar_port::ImportedObject as _;
use ashlar_port::Intent as _;
use ashlar_port::Invoked as _;
use ashlar_port::KnownBy as _;
use ashlar_port::ListRequest as _;
use ashlar_port::Listed as _;
use ashlar_port::MoveRequest as _;
use ashlar_port::Moved as _;
use ashlar_port::MovedObject as _;
use ashlar_port::Opened as _;
use ashlar_port::Outcome as _;
use ashlar_port::Outside as _;
use ashlar_port::PlanRequest as _;
use ashlar_port::Planned as _;
use ashlar_port::Progress as _;
use ashlar_port::Provider as _;
use ashlar_port::ProviderDiag as _;
use ashlar_port::Providers as _;
use ashlar_port::ProvisionRequest as _;
use ashlar_port::Provisioners as _;
use ashlar_port::Read as _;
use ashlar_port::ReadDataRequest as _;
use ashlar_port::ReadRequest as _;
use ashlar_port::Record as _;
use ashlar_port::Record::{Intent as _, Moved as _, Outcome as _};
use ashlar_port::Renewed as _;
use ashlar_port::RunStore as _;
use ashlar_port::StatePlace as _;
use ashlar_port::StatePlace::{Kubernetes as _, Local as _};
use ashlar_port::States as _;
use ashlar_port::StopFlag as _;
use ashlar_port::Subject as _;
use ashlar_port::Subject::{Action as _, Object as _};
use ashlar_port::Task as _;
use ashlar_port::Told as _;
use ashlar_port::Unwatched as _;
use ashlar_port::UpgradeRequest as _;
use ashlar_port::was_heard as _;

// ashlar_port::Activity
const _: () = {
    fn variants(value: &ashlar_port::Activity) {
        match value {
            ashlar_port::Activity::Refresh => {}
            ashlar_port::Activity::Read => {}
            ashlar_port::Activity::Create => {}
            ashlar_port::Activity::Update => {}
            ashlar_port::Activity::Delete => {}
            ashlar_port::Activity::Open => {}
            ashlar_port::Activity::Renew => {}
            ashlar_port::Activity::Close => {}
            ashlar_port::Activity::Find => {}
            ashlar_port::Activity::Import => {}
            _ => {}
        }
    }
};

// ashlar_port::Answer
const _: () = {
    fn fields<T>(value: ashlar_port::Answer<T>) {
        let _ = &value.value;
        let _ = &value.diags;
    }
    const _: () = {
        fn name_ok<T>() {
            let _ = <ashlar_port::Answer<T>>::ok;
        }
        fn name_has_errors<T>() {
            let _ = <ashlar_port::Answer<T>>::has_errors;
        }
    };
};

// ashlar_port::Applied
const _: () = {
    fn fields(value: ashlar_port::Applied) {
        let _ = &value.state;
        let _ = &value.private;
        let _ = &value.identity;
        let _ = &value.legacy_type_system;
    }
};

// ashlar_port::ApplyRequest
const _: () = {
    fn fields<'a>(value: ashlar_port::ApplyRequest<'a>) {
        let _ = &value.kind;
        let _ = &value.prior;
        let _ = &value.planned;
        let _ = &value.config;
        let _ = &value.private;
        let _ = &value.identity;
        let _ = &value.meta;
    }
};

// ashlar_port::CallFault
const _: () = {
    fn variants(value: &ashlar_port::CallFault) {
        match value {
            ashlar_port::CallFault::NotAsked => {}
            ashlar_port::CallFault::NotHeard => {}
            _ => {}
        }
    }
};

// ashlar_port::ClusterAccess
const _: () = {
    fn fields(value: ashlar_port::ClusterAccess) {
        let _ = &value.config_path;
        let _ = &value.config_paths;
        let _ = &value.context;
        let _ = &value.in_cluster;
    }
};

// ashlar_port::Deferred
const _: () = {
    fn variants(value: &ashlar_port::Deferred) {
        match value {
            ashlar_port::Deferred::Unknown => {}
            ashlar_port::Deferred::ResourceConfigUnknown => {}
            ashlar_port::Deferred::ProviderConfigUnknown => {}
            ashlar_port::Deferred::AbsentPrereq => {}
            _ => {}
        }
    }
};

// ashlar_port::Event
const _: () = {
    fn variants(value: &ashlar_port::Event) {
        match value {
            ashlar_port::Event::Started {
                task: f_task,
                known_by: f_known_by,
                ..
            } => {
                let _ = f_task;
                let _ = f_known_by;
            }
            ashlar_port::Event::Completed {
                task: f_task,
                known_by: f_known_by,
                elapsed_ms: f_elapsed_ms,
                ..
            } => {
                let _ = f_task;
                let _ = f_known_by;
                let _ = f_elapsed_ms;
            }
            ashlar_port::Event::Failed {
                task: f_task,
                elapsed_ms: f_elapsed_ms,
                ..
            } => {
                let _ = f_task;
                let _ = f_elapsed_ms;
            }
            ashlar_port::Event::ActionStarted { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_port::Event::ActionSays { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            ashlar_port::Event::ActionEnded {
                invoked: f_invoked,
                failed: f_failed,
                elapsed_ms: f_elapsed_ms,
                ..
            } => {
                let _ = f_invoked;
                let _ = f_failed;
                let _ = f_elapsed_ms;
            }
            ashlar_port::Event::Provisioning {
                address: f_address,
                provisioner: f_provisioner,
                ..
            } => {
                let _ = f_address;
                let _ = f_provisioner;
            }
            ashlar_port::Event::ProvisionerSays {
                address: f_address,
                provisioner: f_provisioner,
                line: f_line,
                ..
            } => {
                let _ = f_address;
                let _ = f_provisioner;
                let _ = f_line;
            }
            ashlar_port::Event::Provisioned {
                address: f_address,
                provisioner: f_provisioner,
                failed: f_failed,
                ..
            } => {
                let _ = f_address;
                let _ = f_provisioner;
                let _ = f_failed;
            }
            _ => {}
        }
    }
};

// ashlar_port::FunctionFault
const _: () = {
    fn fields(value: ashlar_port::FunctionFault) {
        let _ = &value.argument;
        let _ = &value.message;
    }
};

// ashlar_port::ImportRequest
const _: () = {
    fn fields<'a>(value: ashlar_port::ImportRequest<'a>) {
        let _ = &value.kind;
        let _ = &value.of;
        let _ = &value.deferral_allowed;
    }
};

// ashlar_port::Imported
const _: () = {
    fn variants<'a>(value: &ashlar_port::Imported<'a>) {
        match value {
            ashlar_port::Imported::Id { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_port::Imported::Identity { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};

// ashlar_port::ImportedObject
const _: () = {
    fn fields(value: ashlar_port::ImportedObject) {
        let _ = &value.kind;
        let _ = &value.state;
        let _ = &value.private;
        let _ = &value.identity;
    }
};

// ashlar_port::Intent
const _: () = {
    fn fields(value: ashlar_port::Intent) {
        let _ = &value.subject;
        let _ = &value.action;
    }
};

// ashlar_port::Invoked
const _: () = {
    fn fields(value: ashlar_port::Invoked) {
        let _ = &value.action;
        let _ = &value.by;
    }
};

// ashlar_port::KnownBy
const _: () = {
    fn fields(value: ashlar_port::KnownBy) {
        let _ = &value.key;
        let _ = &value.value;
    }
};

// ashlar_port::ListRequest
const _: () = {
    fn fields<'a>(value: ashlar_port::ListRequest<'a>) {
        let _ = &value.kind;
        let _ = &value.config;
        let _ = &value.with_objects;
        let _ = &value.limit;
    }
};

// ashlar_port::Listed
const _: () = {
    fn fields(value: ashlar_port::Listed) {
        let _ = &value.identity;
        let _ = &value.display_name;
        let _ = &value.object;
    }
};

// ashlar_port::MoveRequest
const _: () = {
    fn fields<'a>(value: ashlar_port::MoveRequest<'a>) {
        let _ = &value.source_provider;
        let _ = &value.source_kind;
        let _ = &value.version;
        let _ = &value.json;
        let _ = &value.private;
        let _ = &value.identity;
        let _ = &value.kind;
    }
};

// ashlar_port::Moved
const _: () = {
    fn fields(value: ashlar_port::Moved) {
        let _ = &value.address;
        let _ = &value.from;
        let _ = &value.to;
        let _ = &value.object;
    }
};

// ashlar_port::MovedObject
const _: () = {
    fn fields(value: ashlar_port::MovedObject) {
        let _ = &value.state;
        let _ = &value.private;
        let _ = &value.identity;
    }
};

// ashlar_port::Opened
const _: () = {
    fn fields(value: ashlar_port::Opened) {
        let _ = &value.result;
        let _ = &value.private;
        let _ = &value.renew_at;
        let _ = &value.deferred;
    }
};

// ashlar_port::Outcome
const _: () = {
    fn fields(value: ashlar_port::Outcome) {
        let _ = &value.subject;
        let _ = &value.object;
    }
};

// ashlar_port::Outside
const _: () = {
    fn methods<This>()
    where
        This: ashlar_port::Outside,
    {
        let _ = This::now;
        let _ = This::unix_ms;
        let _ = This::uuid;
        let _ = This::deposed_key;
        let _ = This::monotonic_ms;
        let _ = This::pause;
    }
};

// ashlar_port::PlanRequest
const _: () = {
    fn fields<'a>(value: ashlar_port::PlanRequest<'a>) {
        let _ = &value.kind;
        let _ = &value.prior;
        let _ = &value.proposed;
        let _ = &value.config;
        let _ = &value.private;
        let _ = &value.identity;
        let _ = &value.deferral_allowed;
        let _ = &value.meta;
    }
};

// ashlar_port::Planned
const _: () = {
    fn fields(value: ashlar_port::Planned) {
        let _ = &value.state;
        let _ = &value.requires_replace;
        let _ = &value.private;
        let _ = &value.identity;
        let _ = &value.legacy_type_system;
        let _ = &value.deferred;
    }
};

// ashlar_port::Progress
const _: () = {
    fn methods<This>()
    where
        This: ashlar_port::Progress,
    {
        let _ = This::tell;
    }
};

// ashlar_port::Provider
const _: () = {
    fn methods<This>()
    where
        This: ashlar_port::Provider,
    {
        let _ = This::schema;
        let _ = This::has_effects;
        let _ = This::keep_apart;
        let _ = This::stands_for;
        let _ = This::validate_provider;
        let _ = This::configure;
        let _ = This::validate_resource;
        let _ = This::validate_data;
        let _ = This::validate_ephemeral;
        let _ = This::open_ephemeral;
        let _ = This::renew_ephemeral;
        let _ = This::close_ephemeral;
        let _ = This::validate_action;
        let _ = This::plan_action;
        let _ = This::invoke_action;
        let _ = This::upgrade_state;
        let _ = This::upgrade_identity;
        let _ = This::read;
        let _ = This::move_state;
        let _ = This::import;
        let _ = This::generate_config;
        let _ = This::validate_list;
        let _ = This::list;
        let _ = This::plan;
        let _ = This::apply;
        let _ = This::read_data;
        let _ = This::call_function;
        let _ = This::stop;
        let _ = This::close;
    }
};

// ashlar_port::ProviderDiag
const _: () = {
    fn fields(value: ashlar_port::ProviderDiag) {
        let _ = &value.severity;
        let _ = &value.summary;
        let _ = &value.detail;
        let _ = &value.path;
        let _ = &value.fault;
    }
};

// ashlar_port::Providers
const _: () = {
    fn methods<This>()
    where
        This: ashlar_port::Providers,
    {
        let _ = This::schema;
        let _ = This::start;
        let _ = This::plain;
        let _ = This::configured;
    }
};

// ashlar_port::ProvisionRequest
const _: () = {
    fn fields<'a>(value: ashlar_port::ProvisionRequest<'a>) {
        let _ = &value.kind;
        let _ = &value.config;
        let _ = &value.connection;
        let _ = &value.is_secret;
        let _ = &value.hearer;
    }
};

// ashlar_port::Provisioners
const _: () = {
    fn methods<This>()
    where
        This: ashlar_port::Provisioners,
    {
        let _ = This::provision;
        let _ = This::stop;
    }
};

// ashlar_port::Read
const _: () = {
    fn fields(value: ashlar_port::Read) {
        let _ = &value.state;
        let _ = &value.private;
        let _ = &value.identity;
        let _ = &value.deferred;
    }
};

// ashlar_port::ReadDataRequest
const _: () = {
    fn fields<'a>(value: ashlar_port::ReadDataRequest<'a>) {
        let _ = &value.kind;
        let _ = &value.config;
        let _ = &value.deferral_allowed;
        let _ = &value.meta;
    }
};

// ashlar_port::ReadRequest
const _: () = {
    fn fields<'a>(value: ashlar_port::ReadRequest<'a>) {
        let _ = &value.kind;
        let _ = &value.current;
        let _ = &value.private;
        let _ = &value.identity;
        let _ = &value.deferral_allowed;
        let _ = &value.meta;
    }
};

// ashlar_port::Record
const _: () = {
    fn variants(value: &ashlar_port::Record) {
        match value {
            ashlar_port::Record::Intent { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_port::Record::Outcome { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_port::Record::Moved { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};

// ashlar_port::Renewed
const _: () = {
    fn fields(value: ashlar_port::Renewed) {
        let _ = &value.private;
        let _ = &value.renew_at;
    }
};

// ashlar_port::RunStore
const _: () = {
    fn methods<This>()
    where
        This: ashlar_port::RunStore,
    {
        let _ = This::journal;
        let _ = This::save;
    }
};

// ashlar_port::StatePlace
const _: () = {
    fn variants(value: &ashlar_port::StatePlace) {
        match value {
            ashlar_port::StatePlace::Local {
                path: f_path,
                workspace_folder: f_workspace_folder,
                ..
            } => {
                let _ = f_path;
                let _ = f_workspace_folder;
            }
            ashlar_port::StatePlace::Kubernetes {
                namespace: f_namespace,
                suffix: f_suffix,
                access: f_access,
                ..
            } => {
                let _ = f_namespace;
                let _ = f_suffix;
                let _ = f_access;
            }
            _ => {}
        }
    }
};

// ashlar_port::States
const _: () = {
    fn methods<This>()
    where
        This: ashlar_port::States,
    {
        let _ = This::outputs;
    }
};

// ashlar_port::StopFlag
const _: () = {
    fn name_new() {
        let _ = <ashlar_port::StopFlag>::new;
    }
    fn name_set() {
        let _ = <ashlar_port::StopFlag>::set;
    }
    fn name_is_set() {
        let _ = <ashlar_port::StopFlag>::is_set;
    }
    fn name_end() {
        let _ = <ashlar_port::StopFlag>::end;
    }
    fn name_is_ended() {
        let _ = <ashlar_port::StopFlag>::is_ended;
    }
};

// ashlar_port::Subject
const _: () = {
    fn variants(value: &ashlar_port::Subject) {
        match value {
            ashlar_port::Subject::Object { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            ashlar_port::Subject::Action { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};

// ashlar_port::Task
const _: () = {
    fn fields(value: ashlar_port::Task) {
        let _ = &value.address;
        let _ = &value.deposed;
        let _ = &value.activity;
    }
};

// ashlar_port::UpgradeRequest
const _: () = {
    fn fields<'a>(value: ashlar_port::UpgradeRequest<'a>) {
        let _ = &value.kind;
        let _ = &value.version;
        let _ = &value.json;
    }
};
