//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_port::AccessKey as _;
use ashlar_port::ActionInvocation as _;
use ashlar_port::Activity as _;
use ashlar_port::Activity::{
    Close as _, Create as _, Delete as _, Find as _, Import as _, Open as _, Read as _, Refresh as _,
    Renew as _, Update as _,
};
use ashlar_port::Answer as _;
use ashlar_port::Applied as _;
use ashlar_port::AppliedObject as _;
use ashlar_port::ApplyRequest as _;
use ashlar_port::AssumeRole as _;
use ashlar_port::AzureBackend as _;
use ashlar_port::BackendLocation as _;
use ashlar_port::BackendLocation::{Basic as _, Object as _};
use ashlar_port::CallFailure as _;
use ashlar_port::CallFailure::{NotAsked as _, NotHeard as _};
use ashlar_port::CallFault as _;
use ashlar_port::CallFault::{NotAsked as _, NotHeard as _};
use ashlar_port::ClusterAccess as _;
use ashlar_port::Deferred as _;
use ashlar_port::Deferred::{
    AbsentPrereq as _, ProviderConfigUnknown as _, ResourceConfigUnknown as _, Unknown as _,
};
use ashlar_port::DeposedKeyChange as _;
use ashlar_port::DisplayId as _;
use ashlar_port::Event as _;
use ashlar_port::Event::{
    ActionEnded as _, ActionSays as _, ActionStarted as _, Completed as _, Failed as _, Provisioned as _,
    ProvisionerSays as _, Provisioning as _, Started as _,
};
use ashlar_port::FunctionFault as _;
use ashlar_port::GcsBackend as _;
use ashlar_port::Hearer as _;
use ashlar_port::HostServices as _;
use ashlar_port::HttpBackend as _;
use ashlar_port::ImportKey as _;
use ashlar_port::ImportKey::{Id as _, Identity as _};
use ashlar_port::ImportRequest as _;
use ashlar_port::Imported as _;
use ashlar_port::Imported::{Id as _, Identity as _};
use ashlar_port::ImportedObject as _;
use ashlar_port::Intent as _;
use ashlar_port::Invoked as _;
use ashlar_port::KnownBy as _;
use ashlar_port::ListRequest as _;
use ashlar_port::Listed as _;
use ashlar_port::ListedObject as _;
use ashlar_port::MoveRequest as _;
use ashlar_port::Moved as _;
use ashlar_port::MovedObject as _;
use ashlar_port::NoProgress as _;
use ashlar_port::ObjectBackend as _;
use ashlar_port::ObjectBackend::{Azure as _, Gcs as _, S3 as _};
use ashlar_port::Opened as _;
use ashlar_port::OpenedResource as _;
use ashlar_port::Outcome as _;
use ashlar_port::OutputSink as _;
use ashlar_port::Outside as _;
use ashlar_port::PlanRequest as _;
use ashlar_port::Planned as _;
use ashlar_port::PlannedObject as _;
use ashlar_port::Progress as _;
use ashlar_port::Provider as _;
use ashlar_port::ProviderDiag as _;
use ashlar_port::ProviderFunctionError as _;
use ashlar_port::ProviderResponse as _;
use ashlar_port::Providers as _;
use ashlar_port::ProvisionRequest as _;
use ashlar_port::Provisioners as _;
use ashlar_port::Read as _;
use ashlar_port::ReadDataRequest as _;
use ashlar_port::ReadRequest as _;
use ashlar_port::Record as _;
use ashlar_port::Record::{Intent as _, Moved as _, Outcome as _};
use ashlar_port::RefreshedObject as _;
use ashlar_port::RemoteStateLocation as _;
use ashlar_port::RemoteStateLocation::{Http as _, Kubernetes as _, Local as _, S3 as _};
use ashlar_port::RemoteStateReader as _;
use ashlar_port::Renewed as _;
use ashlar_port::RenewedResource as _;
use ashlar_port::RunStore as _;
use ashlar_port::S3Backend as _;
use ashlar_port::S3Storage as _;
use ashlar_port::SecretString as _;
use ashlar_port::StateEncoder as _;
use ashlar_port::StatePlace as _;
use ashlar_port::StatePlace::{Http as _, Kubernetes as _, Local as _, S3 as _};
use ashlar_port::States as _;
use ashlar_port::StopFlag as _;
use ashlar_port::Subject as _;
use ashlar_port::Subject::{Action as _, Object as _};
use ashlar_port::Task as _;
use ashlar_port::Told as _;
use ashlar_port::Unwatched as _;
use ashlar_port::UpgradeRequest as _;
use ashlar_port::WebIdentityToken as _;
use ashlar_port::WebIdentityToken::{File as _, Value as _};
use ashlar_port::is_outcome_known as _;
use ashlar_port::was_heard as _;

// ashlar_port::AccessKey
const _: () = {
    fn fields(value: ashlar_port::AccessKey) {
        let _: *const ashlar_port::SecretString = &value.id;
        let _: *const ashlar_port::SecretString = &value.secret;
        let _: *const Option<ashlar_port::SecretString> = &value.token;
        let _ = ashlar_port::AccessKey {
            id: value.id,
            secret: value.secret,
            token: value.token,
        };
    }
    fn traits_0(
        value: ashlar_port::AccessKey,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_port::ActionInvocation
const _: () = {
    fn fields(value: ashlar_port::ActionInvocation) {
        let _: *const ashlar_addr::ActionInstance = &value.action;
        let _: *const Option<ashlar_addr::ResourceInstance> = &value.by;
        let _ = ashlar_port::ActionInvocation {
            action: value.action,
            by: value.by,
        };
    }
    fn traits_0(
        value: ashlar_port::ActionInvocation,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + PartialOrd + Ord + std::fmt::Display
    {
        value
    }
};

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
        }
    }
    fn traits_0(
        value: ashlar_port::Activity,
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

// ashlar_port::Answer
const _: () = {
    fn same_type<T>(value: std::marker::PhantomData<ashlar_port::Answer<T>>) {
        let _: std::marker::PhantomData<ashlar_port::ProviderResponse<T>> = value;
    }
};

// ashlar_port::Applied
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_port::Applied>) {
        let _: std::marker::PhantomData<ashlar_port::AppliedObject> = value;
    }
};

// ashlar_port::AppliedObject
const _: () = {
    fn fields(value: ashlar_port::AppliedObject) {
        let _: *const Option<ashlar_value::Value> = &value.state;
        let _: *const Vec<u8> = &value.private;
        let _: *const Option<ashlar_value::Value> = &value.identity;
        let _: *const bool = &value.legacy_type_system;
        let _ = ashlar_port::AppliedObject {
            state: value.state,
            private: value.private,
            identity: value.identity,
            legacy_type_system: value.legacy_type_system,
        };
    }
    fn traits_0(value: ashlar_port::AppliedObject) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_port::ApplyRequest
const _: () = {
    fn fields<'a>(value: ashlar_port::ApplyRequest<'a>) {
        let _: *const &'a str = &value.kind;
        let _: *const &'a ashlar_value::Value = &value.prior;
        let _: *const &'a ashlar_value::Value = &value.planned;
        let _: *const &'a ashlar_value::Value = &value.config;
        let _: *const &'a [u8] = &value.private;
        let _: *const Option<&'a ashlar_value::Value> = &value.identity;
        let _: *const Option<&'a ashlar_value::Value> = &value.meta;
        let _ = ashlar_port::ApplyRequest {
            kind: value.kind,
            prior: value.prior,
            planned: value.planned,
            config: value.config,
            private: value.private,
            identity: value.identity,
            meta: value.meta,
        };
    }
    fn traits_0<'a>(value: ashlar_port::ApplyRequest<'a>) -> impl Send + Sync + Unpin + Clone {
        value
    }
    fn traits_1<'outer>(value: ashlar_port::ApplyRequest<'outer>) -> impl std::fmt::Debug {
        value
    }
};

// ashlar_port::AssumeRole
const _: () = {
    fn fields(value: ashlar_port::AssumeRole) {
        let _: *const String = &value.role_arn;
        let _: *const Option<String> = &value.session_name;
        let _: *const Option<String> = &value.duration;
        let _: *const Option<ashlar_port::SecretString> = &value.external_id;
        let _: *const Option<String> = &value.policy;
        let _: *const Vec<String> = &value.policy_arns;
        let _: *const Option<String> = &value.source_identity;
        let _: *const std::collections::BTreeMap<String, String> = &value.tags;
        let _: *const Vec<String> = &value.transitive_tag_keys;
        let _ = ashlar_port::AssumeRole {
            role_arn: value.role_arn,
            session_name: value.session_name,
            duration: value.duration,
            external_id: value.external_id,
            policy: value.policy,
            policy_arns: value.policy_arns,
            source_identity: value.source_identity,
            tags: value.tags,
            transitive_tag_keys: value.transitive_tag_keys,
        };
    }
    fn traits_0(
        value: ashlar_port::AssumeRole,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq + Eq {
        value
    }
};

// ashlar_port::AzureBackend
const _: () = {
    fn fields(value: ashlar_port::AzureBackend) {
        let _: *const String = &value.account;
        let _: *const String = &value.container;
        let _: *const String = &value.key;
        let _: *const Option<String> = &value.resource_group;
        let _: *const std::collections::BTreeMap<String, ashlar_port::SecretString> = &value.settings;
    }
    fn call_object_name(a0: &ashlar_port::AzureBackend, a1: &str) -> String {
        <ashlar_port::AzureBackend>::object_name(a0, a1)
    }
    fn traits_0(
        value: ashlar_port::AzureBackend,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq + Eq {
        value
    }
};

// ashlar_port::BackendLocation
const _: () = {
    fn variants(value: &ashlar_port::BackendLocation) {
        match value {
            ashlar_port::BackendLocation::Basic(f_0) => {
                let _: *const ashlar_port::RemoteStateLocation = f_0;
            }
            ashlar_port::BackendLocation::Object(f_0) => {
                let _: *const Box<ashlar_port::ObjectBackend> = f_0;
            }
            _ => {}
        }
    }
    fn traits_0(
        value: ashlar_port::BackendLocation,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_port::CallFailure
const _: () = {
    fn variants(value: &ashlar_port::CallFailure) {
        match value {
            ashlar_port::CallFailure::NotAsked => {}
            ashlar_port::CallFailure::NotHeard => {}
        }
    }
    fn traits_0(
        value: ashlar_port::CallFailure,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_port::CallFault
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_port::CallFault>) {
        let _: std::marker::PhantomData<ashlar_port::CallFailure> = value;
    }
};

// ashlar_port::ClusterAccess
const _: () = {
    fn fields(value: ashlar_port::ClusterAccess) {
        let _: *const Option<String> = &value.config_path;
        let _: *const Vec<String> = &value.config_paths;
        let _: *const Option<String> = &value.context;
        let _: *const Option<bool> = &value.in_cluster;
        let _ = ashlar_port::ClusterAccess {
            config_path: value.config_path,
            config_paths: value.config_paths,
            context: value.context,
            in_cluster: value.in_cluster,
        };
    }
    fn traits_0(
        value: ashlar_port::ClusterAccess,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq + Eq {
        value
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
        }
    }
    fn traits_0(
        value: ashlar_port::Deferred,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_port::DeposedKeyChange
const _: () = {
    fn fields(value: ashlar_port::DeposedKeyChange) {
        let _: *const ashlar_addr::ResourceInstance = &value.address;
        let _: *const Option<ashlar_addr::DeposedKey> = &value.from;
        let _: *const Option<ashlar_addr::DeposedKey> = &value.to;
        let _: *const Vec<u8> = &value.object;
        let _ = ashlar_port::DeposedKeyChange {
            address: value.address,
            from: value.from,
            to: value.to,
            object: value.object,
        };
    }
    fn traits_0(value: ashlar_port::DeposedKeyChange) -> impl Send + Sync + Unpin + Clone + PartialEq + Eq {
        value
    }
};

// ashlar_port::DisplayId
const _: () = {
    fn fields(value: ashlar_port::DisplayId) {
        let _: *const &'static str = &value.key;
        let _: *const std::sync::Arc<str> = &value.value;
        let _ = ashlar_port::DisplayId {
            key: value.key,
            value: value.value,
        };
    }
    fn traits_0(
        value: ashlar_port::DisplayId,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + PartialOrd + Ord + std::fmt::Display
    {
        value
    }
};

// ashlar_port::Event
const _: () = {
    fn variants(value: &ashlar_port::Event) {
        match value {
            ashlar_port::Event::Started {
                task: f_task,
                known_by: f_known_by,
            } => {
                let _: *const ashlar_port::Task = f_task;
                let _: *const Option<ashlar_port::DisplayId> = f_known_by;
            }
            ashlar_port::Event::Completed {
                task: f_task,
                known_by: f_known_by,
                elapsed_ms: f_elapsed_ms,
            } => {
                let _: *const ashlar_port::Task = f_task;
                let _: *const Option<ashlar_port::DisplayId> = f_known_by;
                let _: *const u64 = f_elapsed_ms;
            }
            ashlar_port::Event::Failed {
                task: f_task,
                elapsed_ms: f_elapsed_ms,
            } => {
                let _: *const ashlar_port::Task = f_task;
                let _: *const u64 = f_elapsed_ms;
            }
            ashlar_port::Event::ActionStarted(f_0) => {
                let _: *const ashlar_port::ActionInvocation = f_0;
            }
            ashlar_port::Event::ActionSays(f_0, f_1) => {
                let _: *const ashlar_port::ActionInvocation = f_0;
                let _: *const String = f_1;
            }
            ashlar_port::Event::ActionEnded {
                invoked: f_invoked,
                failed: f_failed,
                elapsed_ms: f_elapsed_ms,
            } => {
                let _: *const ashlar_port::ActionInvocation = f_invoked;
                let _: *const bool = f_failed;
                let _: *const u64 = f_elapsed_ms;
            }
            ashlar_port::Event::Provisioning {
                address: f_address,
                provisioner: f_provisioner,
            } => {
                let _: *const ashlar_addr::ResourceInstance = f_address;
                let _: *const std::sync::Arc<str> = f_provisioner;
            }
            ashlar_port::Event::ProvisionerSays {
                address: f_address,
                provisioner: f_provisioner,
                line: f_line,
            } => {
                let _: *const ashlar_addr::ResourceInstance = f_address;
                let _: *const std::sync::Arc<str> = f_provisioner;
                let _: *const String = f_line;
            }
            ashlar_port::Event::Provisioned {
                address: f_address,
                provisioner: f_provisioner,
                failed: f_failed,
            } => {
                let _: *const ashlar_addr::ResourceInstance = f_address;
                let _: *const std::sync::Arc<str> = f_provisioner;
                let _: *const bool = f_failed;
            }
        }
    }
    fn traits_0(
        value: ashlar_port::Event,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_port::FunctionFault
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_port::FunctionFault>) {
        let _: std::marker::PhantomData<ashlar_port::ProviderFunctionError> = value;
    }
};

// ashlar_port::GcsBackend
const _: () = {
    fn fields(value: ashlar_port::GcsBackend) {
        let _: *const String = &value.bucket;
        let _: *const String = &value.prefix;
        let _: *const Vec<String> = &value.delegates;
        let _: *const std::collections::BTreeMap<String, ashlar_port::SecretString> = &value.settings;
    }
    fn call_object_name(a0: &ashlar_port::GcsBackend, a1: &str, a2: &str) -> String {
        <ashlar_port::GcsBackend>::object_name(a0, a1, a2)
    }
    fn traits_0(
        value: ashlar_port::GcsBackend,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq + Eq {
        value
    }
};

// ashlar_port::Hearer
const _: () = {
    fn same_type<'a>(value: std::marker::PhantomData<ashlar_port::Hearer<'a>>) {
        let _: std::marker::PhantomData<&'a (dyn Fn(&str) + Send + Sync)> = value;
    }
};

// ashlar_port::HostServices
const _: () = {
    struct AllMethods<T>(T);
    impl<T> ashlar_port::HostServices for AllMethods<T>
    where
        Self: Send + Sync,
    {
        fn now(self: &Self) -> String {
            unreachable!()
        }
        fn unix_ms(self: &Self) -> u64 {
            unreachable!()
        }
        fn uuid(self: &Self) -> String {
            unreachable!()
        }
        fn deposed_key(self: &Self) -> ashlar_addr::DeposedKey {
            unreachable!()
        }
        fn monotonic_ms(self: &Self) -> u64 {
            unreachable!()
        }
        fn pause<'life0, 'async_trait>(
            self: &'life0 Self,
            _: u64,
        ) -> std::pin::Pin<Box<dyn Future<Output = ()> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
        {
            unreachable!()
        }
    }
    fn supertraits(value: impl ashlar_port::HostServices) -> impl Send + Sync {
        value
    }
    fn object(_: &dyn ashlar_port::HostServices) {}
};

// ashlar_port::HttpBackend
const _: () = {
    fn fields(value: ashlar_port::HttpBackend) {
        let _: *const Option<ashlar_port::SecretString> = &value.address;
        let _: *const Option<String> = &value.username;
        let _: *const Option<ashlar_port::SecretString> = &value.password;
        let _: *const std::collections::BTreeMap<String, ashlar_port::SecretString> = &value.headers;
        let _: *const Option<String> = &value.ca_certificates;
        let _: *const Option<u32> = &value.retries;
        let _ = ashlar_port::HttpBackend {
            address: value.address,
            username: value.username,
            password: value.password,
            headers: value.headers,
            ca_certificates: value.ca_certificates,
            retries: value.retries,
        };
    }
    fn traits_0(
        value: ashlar_port::HttpBackend,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq + Eq {
        value
    }
};

// ashlar_port::ImportKey
const _: () = {
    fn variants<'a>(value: &ashlar_port::ImportKey<'a>) {
        match value {
            ashlar_port::ImportKey::Id(f_0) => {
                let _: *const &'a str = f_0;
            }
            ashlar_port::ImportKey::Identity(f_0) => {
                let _: *const &'a ashlar_value::Value = f_0;
            }
        }
    }
    fn traits_0<'a>(value: ashlar_port::ImportKey<'a>) -> impl Send + Sync + Unpin + Clone + Copy {
        value
    }
    fn traits_1<'outer>(value: ashlar_port::ImportKey<'outer>) -> impl std::fmt::Debug {
        value
    }
};

// ashlar_port::ImportRequest
const _: () = {
    fn fields<'a>(value: ashlar_port::ImportRequest<'a>) {
        let _: *const &'a str = &value.kind;
        let _: *const ashlar_port::ImportKey<'a> = &value.of;
        let _: *const bool = &value.deferral_allowed;
        let _ = ashlar_port::ImportRequest {
            kind: value.kind,
            of: value.of,
            deferral_allowed: value.deferral_allowed,
        };
    }
    fn traits_0<'a>(value: ashlar_port::ImportRequest<'a>) -> impl Send + Sync + Unpin + Clone {
        value
    }
    fn traits_1<'outer>(value: ashlar_port::ImportRequest<'outer>) -> impl std::fmt::Debug {
        value
    }
};

// ashlar_port::Imported
const _: () = {
    fn same_type<'a>(value: std::marker::PhantomData<ashlar_port::Imported<'a>>) {
        let _: std::marker::PhantomData<ashlar_port::ImportKey<'a>> = value;
    }
};

// ashlar_port::ImportedObject
const _: () = {
    fn fields(value: ashlar_port::ImportedObject) {
        let _: *const String = &value.kind;
        let _: *const Option<ashlar_value::Value> = &value.state;
        let _: *const Vec<u8> = &value.private;
        let _: *const Option<ashlar_value::Value> = &value.identity;
        let _ = ashlar_port::ImportedObject {
            kind: value.kind,
            state: value.state,
            private: value.private,
            identity: value.identity,
        };
    }
    fn traits_0(value: ashlar_port::ImportedObject) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_port::Intent
const _: () = {
    fn fields(value: ashlar_port::Intent) {
        let _: *const ashlar_port::Subject = &value.subject;
        let _: *const String = &value.action;
        let _ = ashlar_port::Intent {
            subject: value.subject,
            action: value.action,
        };
    }
    fn traits_0(
        value: ashlar_port::Intent,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_port::Invoked
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_port::Invoked>) {
        let _: std::marker::PhantomData<ashlar_port::ActionInvocation> = value;
    }
};

// ashlar_port::KnownBy
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_port::KnownBy>) {
        let _: std::marker::PhantomData<ashlar_port::DisplayId> = value;
    }
};

// ashlar_port::ListRequest
const _: () = {
    fn fields<'a>(value: ashlar_port::ListRequest<'a>) {
        let _: *const &'a str = &value.kind;
        let _: *const &'a ashlar_value::Value = &value.config;
        let _: *const bool = &value.with_objects;
        let _: *const u64 = &value.limit;
        let _ = ashlar_port::ListRequest {
            kind: value.kind,
            config: value.config,
            with_objects: value.with_objects,
            limit: value.limit,
        };
    }
    fn traits_0<'a>(value: ashlar_port::ListRequest<'a>) -> impl Send + Sync + Unpin + Clone {
        value
    }
    fn traits_1<'outer>(value: ashlar_port::ListRequest<'outer>) -> impl std::fmt::Debug {
        value
    }
};

// ashlar_port::Listed
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_port::Listed>) {
        let _: std::marker::PhantomData<ashlar_port::ListedObject> = value;
    }
};

// ashlar_port::ListedObject
const _: () = {
    fn fields(value: ashlar_port::ListedObject) {
        let _: *const ashlar_value::Value = &value.identity;
        let _: *const String = &value.display_name;
        let _: *const Option<ashlar_value::Value> = &value.object;
        let _ = ashlar_port::ListedObject {
            identity: value.identity,
            display_name: value.display_name,
            object: value.object,
        };
    }
    fn traits_0(value: ashlar_port::ListedObject) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_port::MoveRequest
const _: () = {
    fn fields<'a>(value: ashlar_port::MoveRequest<'a>) {
        let _: *const &'a str = &value.source_provider;
        let _: *const &'a str = &value.source_kind;
        let _: *const i64 = &value.version;
        let _: *const &'a [u8] = &value.json;
        let _: *const &'a [u8] = &value.private;
        let _: *const Option<(i64, &'a [u8])> = &value.identity;
        let _: *const &'a str = &value.kind;
        let _ = ashlar_port::MoveRequest {
            source_provider: value.source_provider,
            source_kind: value.source_kind,
            version: value.version,
            json: value.json,
            private: value.private,
            identity: value.identity,
            kind: value.kind,
        };
    }
    fn traits_0<'a>(value: ashlar_port::MoveRequest<'a>) -> impl Send + Sync + Unpin + Clone {
        value
    }
    fn traits_1<'outer>(value: ashlar_port::MoveRequest<'outer>) -> impl std::fmt::Debug {
        value
    }
};

// ashlar_port::Moved
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_port::Moved>) {
        let _: std::marker::PhantomData<ashlar_port::DeposedKeyChange> = value;
    }
};

// ashlar_port::MovedObject
const _: () = {
    fn fields(value: ashlar_port::MovedObject) {
        let _: *const Option<ashlar_value::Value> = &value.state;
        let _: *const Vec<u8> = &value.private;
        let _: *const Option<ashlar_value::Value> = &value.identity;
        let _ = ashlar_port::MovedObject {
            state: value.state,
            private: value.private,
            identity: value.identity,
        };
    }
    fn traits_0(
        value: ashlar_port::MovedObject,
    ) -> impl Send + Sync + Unpin + Clone + Default + std::fmt::Debug {
        value
    }
};

// ashlar_port::NoProgress
const _: () = {
    fn fields(value: ashlar_port::NoProgress) {
        let _ = ashlar_port::NoProgress;
    }
    fn traits_0(value: ashlar_port::NoProgress) -> impl Send + Sync + Unpin + ashlar_port::Progress {
        value
    }
};

// ashlar_port::ObjectBackend
const _: () = {
    fn variants(value: &ashlar_port::ObjectBackend) {
        match value {
            ashlar_port::ObjectBackend::S3(f_0) => {
                let _: *const Box<ashlar_port::S3Storage> = f_0;
            }
            ashlar_port::ObjectBackend::Gcs(f_0) => {
                let _: *const Box<ashlar_port::GcsBackend> = f_0;
            }
            ashlar_port::ObjectBackend::Azure(f_0) => {
                let _: *const Box<ashlar_port::AzureBackend> = f_0;
            }
            _ => {}
        }
    }
    fn call_kind(a0: &ashlar_port::ObjectBackend) -> &'static str {
        <ashlar_port::ObjectBackend>::kind(a0)
    }
    fn call_describe(a0: &ashlar_port::ObjectBackend, a1: &str) -> String {
        <ashlar_port::ObjectBackend>::describe(a0, a1)
    }
    fn traits_0(
        value: ashlar_port::ObjectBackend,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_port::Opened
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_port::Opened>) {
        let _: std::marker::PhantomData<ashlar_port::OpenedResource> = value;
    }
};

// ashlar_port::OpenedResource
const _: () = {
    fn fields(value: ashlar_port::OpenedResource) {
        let _: *const Option<ashlar_value::Value> = &value.result;
        let _: *const Vec<u8> = &value.private;
        let _: *const Option<u64> = &value.renew_at;
        let _: *const Option<ashlar_port::Deferred> = &value.deferred;
        let _ = ashlar_port::OpenedResource {
            result: value.result,
            private: value.private,
            renew_at: value.renew_at,
            deferred: value.deferred,
        };
    }
    fn traits_0(value: ashlar_port::OpenedResource) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_port::Outcome
const _: () = {
    fn fields(value: ashlar_port::Outcome) {
        let _: *const ashlar_port::Subject = &value.subject;
        let _: *const Option<Vec<u8>> = &value.object;
        let _ = ashlar_port::Outcome {
            subject: value.subject,
            object: value.object,
        };
    }
    fn traits_0(value: ashlar_port::Outcome) -> impl Send + Sync + Unpin + Clone + PartialEq + Eq {
        value
    }
};

// ashlar_port::OutputSink
const _: () = {
    fn same_type<'a>(value: std::marker::PhantomData<ashlar_port::OutputSink<'a>>) {
        let _: std::marker::PhantomData<&'a (dyn Fn(&str) + Send + Sync)> = value;
    }
};

// ashlar_port::Outside
const _: () = {
    struct AllMethods<T>(T);
    impl<T> ashlar_port::Outside for AllMethods<T>
    where
        Self: Send + Sync,
    {
        fn now(self: &Self) -> String {
            unreachable!()
        }
        fn unix_ms(self: &Self) -> u64 {
            unreachable!()
        }
        fn uuid(self: &Self) -> String {
            unreachable!()
        }
        fn deposed_key(self: &Self) -> ashlar_addr::DeposedKey {
            unreachable!()
        }
        fn monotonic_ms(self: &Self) -> u64 {
            unreachable!()
        }
        fn pause<'life0, 'async_trait>(
            self: &'life0 Self,
            _: u64,
        ) -> std::pin::Pin<Box<dyn Future<Output = ()> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
        {
            unreachable!()
        }
    }
    fn supertraits(value: impl ashlar_port::Outside) -> impl Send + Sync {
        value
    }
    fn object(_: &dyn ashlar_port::Outside) {}
};

// ashlar_port::PlanRequest
const _: () = {
    fn fields<'a>(value: ashlar_port::PlanRequest<'a>) {
        let _: *const &'a str = &value.kind;
        let _: *const &'a ashlar_value::Value = &value.prior;
        let _: *const &'a ashlar_value::Value = &value.proposed;
        let _: *const &'a ashlar_value::Value = &value.config;
        let _: *const &'a [u8] = &value.private;
        let _: *const Option<&'a ashlar_value::Value> = &value.identity;
        let _: *const bool = &value.deferral_allowed;
        let _: *const Option<&'a ashlar_value::Value> = &value.meta;
        let _ = ashlar_port::PlanRequest {
            kind: value.kind,
            prior: value.prior,
            proposed: value.proposed,
            config: value.config,
            private: value.private,
            identity: value.identity,
            deferral_allowed: value.deferral_allowed,
            meta: value.meta,
        };
    }
    fn traits_0<'a>(value: ashlar_port::PlanRequest<'a>) -> impl Send + Sync + Unpin + Clone {
        value
    }
    fn traits_1<'outer>(value: ashlar_port::PlanRequest<'outer>) -> impl std::fmt::Debug {
        value
    }
};

// ashlar_port::Planned
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_port::Planned>) {
        let _: std::marker::PhantomData<ashlar_port::PlannedObject> = value;
    }
};

// ashlar_port::PlannedObject
const _: () = {
    fn fields(value: ashlar_port::PlannedObject) {
        let _: *const Option<ashlar_value::Value> = &value.state;
        let _: *const Vec<ashlar_value::Path> = &value.requires_replace;
        let _: *const Vec<u8> = &value.private;
        let _: *const Option<ashlar_value::Value> = &value.identity;
        let _: *const bool = &value.legacy_type_system;
        let _: *const Option<ashlar_port::Deferred> = &value.deferred;
        let _ = ashlar_port::PlannedObject {
            state: value.state,
            requires_replace: value.requires_replace,
            private: value.private,
            identity: value.identity,
            legacy_type_system: value.legacy_type_system,
            deferred: value.deferred,
        };
    }
    fn traits_0(value: ashlar_port::PlannedObject) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_port::Progress
const _: () = {
    struct AllMethods<T>(T);
    impl<T> ashlar_port::Progress for AllMethods<T>
    where
        Self: Send + Sync,
    {
        fn tell(self: &Self, _: ashlar_port::Event) {
            unreachable!()
        }
    }
    fn supertraits(value: impl ashlar_port::Progress) -> impl Send + Sync {
        value
    }
    fn object(_: &dyn ashlar_port::Progress) {}
    fn traits_0(value: ashlar_port::NoProgress) -> impl ashlar_port::Progress {
        value
    }
};

// ashlar_port::Provider
const _: () = {
    struct AllMethods<T>(T);
    impl<T> ashlar_port::Provider for AllMethods<T>
    where
        Self: Send + Sync,
    {
        fn schema<'life0, 'async_trait>(
            self: &'life0 Self,
        ) -> std::pin::Pin<
            Box<
                dyn Future<
                        Output = Result<
                            std::sync::Arc<ashlar_value::schema::ProviderSchema>,
                            ashlar_diag::Diags,
                        >,
                    > + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
        {
            unreachable!()
        }
        fn has_effects(self: &Self) -> bool {
            unreachable!()
        }
        fn keep_apart(self: &Self) {
            unreachable!()
        }
        fn stands_for(self: &Self, _: &str) {
            unreachable!()
        }
        fn validate_provider<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 ashlar_value::Value,
        ) -> std::pin::Pin<Box<dyn Future<Output = Vec<ashlar_port::ProviderDiag>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn configure<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 ashlar_value::Value,
            _: bool,
        ) -> std::pin::Pin<Box<dyn Future<Output = Vec<ashlar_port::ProviderDiag>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn validate_resource<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 ashlar_value::Value,
        ) -> std::pin::Pin<Box<dyn Future<Output = Vec<ashlar_port::ProviderDiag>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn validate_data<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 ashlar_value::Value,
        ) -> std::pin::Pin<Box<dyn Future<Output = Vec<ashlar_port::ProviderDiag>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn validate_ephemeral<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 ashlar_value::Value,
        ) -> std::pin::Pin<Box<dyn Future<Output = Vec<ashlar_port::ProviderDiag>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn open_ephemeral<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 ashlar_value::Value,
            _: bool,
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = ashlar_port::ProviderResponse<ashlar_port::OpenedResource>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn renew_ephemeral<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 [u8],
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = ashlar_port::ProviderResponse<ashlar_port::RenewedResource>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn close_ephemeral<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 [u8],
        ) -> std::pin::Pin<Box<dyn Future<Output = Vec<ashlar_port::ProviderDiag>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn validate_action<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 ashlar_value::Value,
        ) -> std::pin::Pin<Box<dyn Future<Output = Vec<ashlar_port::ProviderDiag>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn plan_action<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 ashlar_value::Value,
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = ashlar_port::ProviderResponse<Option<ashlar_port::Deferred>>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn invoke_action<'life0, 'life1, 'life2, 'life3, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 ashlar_value::Value,
            _: ashlar_port::OutputSink<'life3>,
        ) -> std::pin::Pin<Box<dyn Future<Output = Vec<ashlar_port::ProviderDiag>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
            'life3: 'async_trait,
        {
            unreachable!()
        }
        fn upgrade_state<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: ashlar_port::UpgradeRequest<'life1>,
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = ashlar_port::ProviderResponse<Option<ashlar_value::Value>>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn upgrade_identity<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: ashlar_port::UpgradeRequest<'life1>,
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = ashlar_port::ProviderResponse<Option<ashlar_value::Value>>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn read<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: ashlar_port::ReadRequest<'life1>,
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = ashlar_port::ProviderResponse<ashlar_port::RefreshedObject>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn move_state<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: ashlar_port::MoveRequest<'life1>,
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = ashlar_port::ProviderResponse<ashlar_port::MovedObject>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn import<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: ashlar_port::ImportRequest<'life1>,
        ) -> std::pin::Pin<
            Box<
                dyn Future<
                        Output = ashlar_port::ProviderResponse<(
                            Vec<ashlar_port::ImportedObject>,
                            Option<ashlar_port::Deferred>,
                        )>,
                    > + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn generate_config<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 ashlar_value::Value,
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = ashlar_port::ProviderResponse<Option<ashlar_value::Value>>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn validate_list<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 ashlar_value::Value,
        ) -> std::pin::Pin<Box<dyn Future<Output = Vec<ashlar_port::ProviderDiag>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn list<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: ashlar_port::ListRequest<'life1>,
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = ashlar_port::ProviderResponse<Vec<ashlar_port::ListedObject>>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn plan<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: ashlar_port::PlanRequest<'life1>,
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = ashlar_port::ProviderResponse<ashlar_port::PlannedObject>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn apply<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: ashlar_port::ApplyRequest<'life1>,
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = ashlar_port::ProviderResponse<ashlar_port::AppliedObject>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn read_data<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: ashlar_port::ReadDataRequest<'life1>,
        ) -> std::pin::Pin<
            Box<
                dyn Future<
                        Output = ashlar_port::ProviderResponse<(
                            Option<ashlar_value::Value>,
                            Option<ashlar_port::Deferred>,
                        )>,
                    > + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn call_function<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 [ashlar_value::Value],
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = Result<ashlar_value::Value, ashlar_port::ProviderFunctionError>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn stop<'life0, 'async_trait>(
            self: &'life0 Self,
        ) -> std::pin::Pin<Box<dyn Future<Output = ()> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
        {
            unreachable!()
        }
        fn close<'life0, 'async_trait>(
            self: &'life0 Self,
        ) -> std::pin::Pin<Box<dyn Future<Output = ()> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
        {
            unreachable!()
        }
    }
    struct RequiredMethods<T>(T);
    impl<T> ashlar_port::Provider for RequiredMethods<T>
    where
        Self: Send + Sync,
    {
        fn schema<'life0, 'async_trait>(
            self: &'life0 Self,
        ) -> std::pin::Pin<
            Box<
                dyn Future<
                        Output = Result<
                            std::sync::Arc<ashlar_value::schema::ProviderSchema>,
                            ashlar_diag::Diags,
                        >,
                    > + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
        {
            unreachable!()
        }
        fn validate_provider<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 ashlar_value::Value,
        ) -> std::pin::Pin<Box<dyn Future<Output = Vec<ashlar_port::ProviderDiag>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn configure<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 ashlar_value::Value,
            _: bool,
        ) -> std::pin::Pin<Box<dyn Future<Output = Vec<ashlar_port::ProviderDiag>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn validate_resource<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 ashlar_value::Value,
        ) -> std::pin::Pin<Box<dyn Future<Output = Vec<ashlar_port::ProviderDiag>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn validate_data<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 ashlar_value::Value,
        ) -> std::pin::Pin<Box<dyn Future<Output = Vec<ashlar_port::ProviderDiag>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn validate_ephemeral<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 ashlar_value::Value,
        ) -> std::pin::Pin<Box<dyn Future<Output = Vec<ashlar_port::ProviderDiag>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn open_ephemeral<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 ashlar_value::Value,
            _: bool,
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = ashlar_port::ProviderResponse<ashlar_port::OpenedResource>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn renew_ephemeral<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 [u8],
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = ashlar_port::ProviderResponse<ashlar_port::RenewedResource>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn close_ephemeral<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 [u8],
        ) -> std::pin::Pin<Box<dyn Future<Output = Vec<ashlar_port::ProviderDiag>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn validate_action<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 ashlar_value::Value,
        ) -> std::pin::Pin<Box<dyn Future<Output = Vec<ashlar_port::ProviderDiag>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn plan_action<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 ashlar_value::Value,
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = ashlar_port::ProviderResponse<Option<ashlar_port::Deferred>>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn invoke_action<'life0, 'life1, 'life2, 'life3, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 ashlar_value::Value,
            _: ashlar_port::OutputSink<'life3>,
        ) -> std::pin::Pin<Box<dyn Future<Output = Vec<ashlar_port::ProviderDiag>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
            'life3: 'async_trait,
        {
            unreachable!()
        }
        fn upgrade_state<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: ashlar_port::UpgradeRequest<'life1>,
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = ashlar_port::ProviderResponse<Option<ashlar_value::Value>>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn upgrade_identity<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: ashlar_port::UpgradeRequest<'life1>,
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = ashlar_port::ProviderResponse<Option<ashlar_value::Value>>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn read<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: ashlar_port::ReadRequest<'life1>,
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = ashlar_port::ProviderResponse<ashlar_port::RefreshedObject>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn move_state<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: ashlar_port::MoveRequest<'life1>,
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = ashlar_port::ProviderResponse<ashlar_port::MovedObject>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn import<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: ashlar_port::ImportRequest<'life1>,
        ) -> std::pin::Pin<
            Box<
                dyn Future<
                        Output = ashlar_port::ProviderResponse<(
                            Vec<ashlar_port::ImportedObject>,
                            Option<ashlar_port::Deferred>,
                        )>,
                    > + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn plan<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: ashlar_port::PlanRequest<'life1>,
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = ashlar_port::ProviderResponse<ashlar_port::PlannedObject>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn apply<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: ashlar_port::ApplyRequest<'life1>,
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = ashlar_port::ProviderResponse<ashlar_port::AppliedObject>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn read_data<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: ashlar_port::ReadDataRequest<'life1>,
        ) -> std::pin::Pin<
            Box<
                dyn Future<
                        Output = ashlar_port::ProviderResponse<(
                            Option<ashlar_value::Value>,
                            Option<ashlar_port::Deferred>,
                        )>,
                    > + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn call_function<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 str,
            _: &'life2 [ashlar_value::Value],
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = Result<ashlar_value::Value, ashlar_port::ProviderFunctionError>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn stop<'life0, 'async_trait>(
            self: &'life0 Self,
        ) -> std::pin::Pin<Box<dyn Future<Output = ()> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
        {
            unreachable!()
        }
        fn close<'life0, 'async_trait>(
            self: &'life0 Self,
        ) -> std::pin::Pin<Box<dyn Future<Output = ()> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
        {
            unreachable!()
        }
    }
    fn supertraits(value: impl ashlar_port::Provider) -> impl Send + Sync {
        value
    }
    fn object(_: &dyn ashlar_port::Provider) {}
};

// ashlar_port::ProviderDiag
const _: () = {
    fn fields(value: ashlar_port::ProviderDiag) {
        let _: *const ashlar_diag::Severity = &value.severity;
        let _: *const String = &value.summary;
        let _: *const String = &value.detail;
        let _: *const Option<ashlar_value::Path> = &value.path;
        let _: *const Option<ashlar_port::CallFailure> = &value.fault;
        let _ = ashlar_port::ProviderDiag {
            severity: value.severity,
            summary: value.summary,
            detail: value.detail,
            path: value.path,
            fault: value.fault,
        };
    }
    fn traits_0(
        value: ashlar_port::ProviderDiag,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq {
        value
    }
};

// ashlar_port::ProviderFunctionError
const _: () = {
    fn fields(value: ashlar_port::ProviderFunctionError) {
        let _: *const Option<i64> = &value.argument;
        let _: *const String = &value.message;
        let _ = ashlar_port::ProviderFunctionError {
            argument: value.argument,
            message: value.message,
        };
    }
    fn traits_0(
        value: ashlar_port::ProviderFunctionError,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_port::ProviderResponse
const _: () = {
    fn fields<T>(value: ashlar_port::ProviderResponse<T>) {
        let _: *const T = &value.value;
        let _: *const Vec<ashlar_port::ProviderDiag> = &value.diags;
        let _ = ashlar_port::ProviderResponse {
            value: value.value,
            diags: value.diags,
        };
    }
    const _: () = {
        fn call_ok<T>(a0: T) -> ashlar_port::ProviderResponse<T> {
            <ashlar_port::ProviderResponse<T>>::ok(a0)
        }
        fn call_has_errors<T>(a0: &ashlar_port::ProviderResponse<T>) -> bool {
            <ashlar_port::ProviderResponse<T>>::has_errors(a0)
        }
    };
    fn traits_0<T>(value: ashlar_port::ProviderResponse<T>) -> impl Send
    where
        T: Send,
    {
        value
    }
    fn traits_1<T>(value: ashlar_port::ProviderResponse<T>) -> impl Sync
    where
        T: Sync,
    {
        value
    }
    fn traits_2<T>(value: ashlar_port::ProviderResponse<T>) -> impl Unpin
    where
        T: Unpin,
    {
        value
    }
    fn traits_3<T>(value: ashlar_port::ProviderResponse<T>) -> impl Clone
    where
        T: Clone,
    {
        value
    }
    fn traits_4<T>(value: ashlar_port::ProviderResponse<T>) -> impl std::fmt::Debug
    where
        T: std::fmt::Debug,
    {
        value
    }
};

// ashlar_port::Providers
const _: () = {
    struct AllMethods<T>(T);
    impl<T> ashlar_port::Providers for AllMethods<T>
    where
        Self: Send + Sync,
    {
        fn schema<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 ashlar_addr::Provider,
        ) -> std::pin::Pin<
            Box<
                dyn Future<
                        Output = Result<
                            std::sync::Arc<ashlar_value::schema::ProviderSchema>,
                            ashlar_diag::Diags,
                        >,
                    > + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn start<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 ashlar_addr::Provider,
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = Result<std::sync::Arc<dyn ashlar_port::Provider>, ashlar_diag::Diags>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn start_for<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 ashlar_addr::Provider,
            _: &'life2 ashlar_value::Value,
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = Result<std::sync::Arc<dyn ashlar_port::Provider>, ashlar_diag::Diags>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn plain<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 ashlar_addr::Provider,
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = Result<std::sync::Arc<dyn ashlar_port::Provider>, ashlar_diag::Diags>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn configured<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 ashlar_addr::Provider,
            _: &'life2 ashlar_value::Value,
            _: bool,
        ) -> std::pin::Pin<
            Box<
                dyn Future<
                        Output = Option<(
                            std::sync::Arc<dyn ashlar_port::Provider>,
                            Vec<ashlar_port::ProviderDiag>,
                        )>,
                    > + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
    }
    struct RequiredMethods<T>(T);
    impl<T> ashlar_port::Providers for RequiredMethods<T>
    where
        Self: Send + Sync,
    {
        fn schema<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 ashlar_addr::Provider,
        ) -> std::pin::Pin<
            Box<
                dyn Future<
                        Output = Result<
                            std::sync::Arc<ashlar_value::schema::ProviderSchema>,
                            ashlar_diag::Diags,
                        >,
                    > + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn start<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 ashlar_addr::Provider,
        ) -> std::pin::Pin<
            Box<
                dyn Future<Output = Result<std::sync::Arc<dyn ashlar_port::Provider>, ashlar_diag::Diags>>
                    + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
    }
    fn supertraits(value: impl ashlar_port::Providers) -> impl Send + Sync {
        value
    }
    fn object(_: &dyn ashlar_port::Providers) {}
};

// ashlar_port::ProvisionRequest
const _: () = {
    fn fields<'a>(value: ashlar_port::ProvisionRequest<'a>) {
        let _: *const &'a str = &value.kind;
        let _: *const &'a ashlar_value::Value = &value.config;
        let _: *const &'a ashlar_value::Value = &value.connection;
        let _: *const bool = &value.is_secret;
        let _: *const ashlar_port::OutputSink<'a> = &value.hearer;
        let _ = ashlar_port::ProvisionRequest {
            kind: value.kind,
            config: value.config,
            connection: value.connection,
            is_secret: value.is_secret,
            hearer: value.hearer,
        };
    }
    fn traits_0<'a>(value: ashlar_port::ProvisionRequest<'a>) -> impl Send + Sync + Unpin + Clone + Copy {
        value
    }
};

// ashlar_port::Provisioners
const _: () = {
    struct AllMethods<T>(T);
    impl<T> ashlar_port::Provisioners for AllMethods<T>
    where
        Self: Send + Sync,
    {
        fn provision<'life0, 'life1, 'async_trait>(
            self: &'life0 Self,
            _: ashlar_port::ProvisionRequest<'life1>,
        ) -> std::pin::Pin<Box<dyn Future<Output = Vec<ashlar_port::ProviderDiag>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
        {
            unreachable!()
        }
        fn stop<'life0, 'async_trait>(
            self: &'life0 Self,
        ) -> std::pin::Pin<Box<dyn Future<Output = ()> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
        {
            unreachable!()
        }
    }
    fn supertraits(value: impl ashlar_port::Provisioners) -> impl Send + Sync {
        value
    }
    fn object(_: &dyn ashlar_port::Provisioners) {}
};

// ashlar_port::Read
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_port::Read>) {
        let _: std::marker::PhantomData<ashlar_port::RefreshedObject> = value;
    }
};

// ashlar_port::ReadDataRequest
const _: () = {
    fn fields<'a>(value: ashlar_port::ReadDataRequest<'a>) {
        let _: *const &'a str = &value.kind;
        let _: *const &'a ashlar_value::Value = &value.config;
        let _: *const bool = &value.deferral_allowed;
        let _: *const Option<&'a ashlar_value::Value> = &value.meta;
        let _ = ashlar_port::ReadDataRequest {
            kind: value.kind,
            config: value.config,
            deferral_allowed: value.deferral_allowed,
            meta: value.meta,
        };
    }
    fn traits_0<'a>(value: ashlar_port::ReadDataRequest<'a>) -> impl Send + Sync + Unpin + Clone {
        value
    }
    fn traits_1<'outer>(value: ashlar_port::ReadDataRequest<'outer>) -> impl std::fmt::Debug {
        value
    }
};

// ashlar_port::ReadRequest
const _: () = {
    fn fields<'a>(value: ashlar_port::ReadRequest<'a>) {
        let _: *const &'a str = &value.kind;
        let _: *const &'a ashlar_value::Value = &value.current;
        let _: *const &'a [u8] = &value.private;
        let _: *const Option<&'a ashlar_value::Value> = &value.identity;
        let _: *const bool = &value.deferral_allowed;
        let _: *const Option<&'a ashlar_value::Value> = &value.meta;
        let _ = ashlar_port::ReadRequest {
            kind: value.kind,
            current: value.current,
            private: value.private,
            identity: value.identity,
            deferral_allowed: value.deferral_allowed,
            meta: value.meta,
        };
    }
    fn traits_0<'a>(value: ashlar_port::ReadRequest<'a>) -> impl Send + Sync + Unpin + Clone {
        value
    }
    fn traits_1<'outer>(value: ashlar_port::ReadRequest<'outer>) -> impl std::fmt::Debug {
        value
    }
};

// ashlar_port::Record
const _: () = {
    fn variants(value: &ashlar_port::Record) {
        match value {
            ashlar_port::Record::Intent(f_0) => {
                let _: *const ashlar_port::Intent = f_0;
            }
            ashlar_port::Record::Outcome(f_0) => {
                let _: *const ashlar_port::Outcome = f_0;
            }
            ashlar_port::Record::Moved(f_0) => {
                let _: *const ashlar_port::DeposedKeyChange = f_0;
            }
        }
    }
    fn traits_0(value: ashlar_port::Record) -> impl Send + Sync + Unpin + Clone + PartialEq + Eq {
        value
    }
};

// ashlar_port::RefreshedObject
const _: () = {
    fn fields(value: ashlar_port::RefreshedObject) {
        let _: *const Option<ashlar_value::Value> = &value.state;
        let _: *const Vec<u8> = &value.private;
        let _: *const Option<ashlar_value::Value> = &value.identity;
        let _: *const Option<ashlar_port::Deferred> = &value.deferred;
        let _ = ashlar_port::RefreshedObject {
            state: value.state,
            private: value.private,
            identity: value.identity,
            deferred: value.deferred,
        };
    }
    fn traits_0(value: ashlar_port::RefreshedObject) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_port::RemoteStateLocation
const _: () = {
    fn variants(value: &ashlar_port::RemoteStateLocation) {
        match value {
            ashlar_port::RemoteStateLocation::Local {
                path: f_path,
                workspace_folder: f_workspace_folder,
            } => {
                let _: *const Option<String> = f_path;
                let _: *const Option<String> = f_workspace_folder;
            }
            ashlar_port::RemoteStateLocation::Kubernetes {
                namespace: f_namespace,
                suffix: f_suffix,
                access: f_access,
            } => {
                let _: *const Option<String> = f_namespace;
                let _: *const String = f_suffix;
                let _: *const ashlar_port::ClusterAccess = f_access;
            }
            ashlar_port::RemoteStateLocation::S3(f_0) => {
                let _: *const Box<ashlar_port::S3Backend> = f_0;
            }
            ashlar_port::RemoteStateLocation::Http(f_0) => {
                let _: *const Box<ashlar_port::HttpBackend> = f_0;
            }
        }
    }
    fn traits_0(
        value: ashlar_port::RemoteStateLocation,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_port::RemoteStateReader
const _: () = {
    struct AllMethods<T>(T);
    impl<T> ashlar_port::RemoteStateReader for AllMethods<T>
    where
        Self: Send + Sync,
    {
        fn outputs<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 ashlar_port::RemoteStateLocation,
            _: &'life2 str,
        ) -> std::pin::Pin<
            Box<
                dyn Future<
                        Output = Result<
                            Option<std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value>>,
                            String,
                        >,
                    > + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn object_outputs<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 ashlar_port::ObjectBackend,
            _: &'life2 str,
        ) -> std::pin::Pin<
            Box<
                dyn Future<
                        Output = Result<
                            Option<std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value>>,
                            String,
                        >,
                    > + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn unmarked_secrets(self: &Self) -> Vec<String> {
            unreachable!()
        }
    }
    struct RequiredMethods<T>(T);
    impl<T> ashlar_port::RemoteStateReader for RequiredMethods<T>
    where
        Self: Send + Sync,
    {
        fn outputs<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 ashlar_port::RemoteStateLocation,
            _: &'life2 str,
        ) -> std::pin::Pin<
            Box<
                dyn Future<
                        Output = Result<
                            Option<std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value>>,
                            String,
                        >,
                    > + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
    }
    fn supertraits(value: impl ashlar_port::RemoteStateReader) -> impl Send + Sync {
        value
    }
    fn object(_: &dyn ashlar_port::RemoteStateReader) {}
};

// ashlar_port::Renewed
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_port::Renewed>) {
        let _: std::marker::PhantomData<ashlar_port::RenewedResource> = value;
    }
};

// ashlar_port::RenewedResource
const _: () = {
    fn fields(value: ashlar_port::RenewedResource) {
        let _: *const Vec<u8> = &value.private;
        let _: *const Option<u64> = &value.renew_at;
        let _ = ashlar_port::RenewedResource {
            private: value.private,
            renew_at: value.renew_at,
        };
    }
    fn traits_0(
        value: ashlar_port::RenewedResource,
    ) -> impl Send + Sync + Unpin + Clone + Default + std::fmt::Debug {
        value
    }
};

// ashlar_port::RunStore
const _: () = {
    struct AllMethods<T>(T);
    impl<T> ashlar_port::RunStore for AllMethods<T>
    where
        Self: Send + Sync,
    {
        fn journal<'life0, 'async_trait>(
            self: &'life0 Self,
            _: Vec<ashlar_port::Record>,
        ) -> std::pin::Pin<Box<dyn Future<Output = Result<(), ashlar_diag::Diags>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
        {
            unreachable!()
        }
        fn save<'life0, 'async_trait>(
            self: &'life0 Self,
            _: Vec<u8>,
            _: usize,
        ) -> std::pin::Pin<Box<dyn Future<Output = Result<(), ashlar_diag::Diags>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
        {
            unreachable!()
        }
        fn save_streamed<'life0, 'async_trait>(
            self: &'life0 Self,
            _: ashlar_port::StateEncoder,
            _: usize,
        ) -> std::pin::Pin<Box<dyn Future<Output = Result<(), ashlar_diag::Diags>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
        {
            unreachable!()
        }
    }
    struct RequiredMethods<T>(T);
    impl<T> ashlar_port::RunStore for RequiredMethods<T>
    where
        Self: Send + Sync,
    {
        fn journal<'life0, 'async_trait>(
            self: &'life0 Self,
            _: Vec<ashlar_port::Record>,
        ) -> std::pin::Pin<Box<dyn Future<Output = Result<(), ashlar_diag::Diags>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
        {
            unreachable!()
        }
        fn save<'life0, 'async_trait>(
            self: &'life0 Self,
            _: Vec<u8>,
            _: usize,
        ) -> std::pin::Pin<Box<dyn Future<Output = Result<(), ashlar_diag::Diags>> + Send + 'async_trait>>
        where
            Self: 'async_trait,
            'life0: 'async_trait,
        {
            unreachable!()
        }
    }
    fn supertraits(value: impl ashlar_port::RunStore) -> impl Send + Sync {
        value
    }
    fn object(_: &dyn ashlar_port::RunStore) {}
};

// ashlar_port::S3Backend
const _: () = {
    fn fields(value: ashlar_port::S3Backend) {
        let _: *const String = &value.bucket;
        let _: *const String = &value.key;
        let _: *const String = &value.workspace_key_prefix;
        let _: *const Option<String> = &value.region;
        let _: *const Option<String> = &value.sts_region;
        let _: *const Option<ashlar_port::SecretString> = &value.s3_endpoint;
        let _: *const Option<ashlar_port::SecretString> = &value.sts_endpoint;
        let _: *const bool = &value.use_path_style;
        let _: *const Option<bool> = &value.use_fips_endpoint;
        let _: *const Option<bool> = &value.use_dualstack_endpoint;
        let _: *const Option<ashlar_port::AccessKey> = &value.access_key;
        let _: *const Option<String> = &value.profile;
        let _: *const Vec<String> = &value.shared_config_files;
        let _: *const Vec<String> = &value.shared_credentials_files;
        let _: *const Option<(ashlar_port::AssumeRole, ashlar_port::WebIdentityToken)> = &value.web_identity;
        let _: *const Option<ashlar_port::AssumeRole> = &value.assume_role;
        let _: *const Vec<String> = &value.allowed_account_ids;
        let _: *const Vec<String> = &value.forbidden_account_ids;
        let _: *const bool = &value.encrypt;
        let _: *const Option<ashlar_port::SecretString> = &value.sse_customer_key;
        let _: *const Option<String> = &value.custom_ca_bundle;
        let _: *const Option<u32> = &value.retries;
        let _ = ashlar_port::S3Backend {
            bucket: value.bucket,
            key: value.key,
            workspace_key_prefix: value.workspace_key_prefix,
            region: value.region,
            sts_region: value.sts_region,
            s3_endpoint: value.s3_endpoint,
            sts_endpoint: value.sts_endpoint,
            use_path_style: value.use_path_style,
            use_fips_endpoint: value.use_fips_endpoint,
            use_dualstack_endpoint: value.use_dualstack_endpoint,
            access_key: value.access_key,
            profile: value.profile,
            shared_config_files: value.shared_config_files,
            shared_credentials_files: value.shared_credentials_files,
            web_identity: value.web_identity,
            assume_role: value.assume_role,
            allowed_account_ids: value.allowed_account_ids,
            forbidden_account_ids: value.forbidden_account_ids,
            encrypt: value.encrypt,
            sse_customer_key: value.sse_customer_key,
            custom_ca_bundle: value.custom_ca_bundle,
            retries: value.retries,
        };
    }
    fn traits_0(
        value: ashlar_port::S3Backend,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq + Eq {
        value
    }
    fn traits_1(value: ashlar_port::S3Storage) -> impl From<ashlar_port::S3Backend> {
        value
    }
};

// ashlar_port::S3Storage
const _: () = {
    fn fields(value: ashlar_port::S3Storage) {
        let _: *const ashlar_port::S3Backend = &value.backend;
        let _: *const Option<(ashlar_port::AssumeRole, Option<ashlar_port::WebIdentityToken>)> =
            &value.partial_web_identity;
        let _: *const Option<String> = &value.acl;
        let _: *const Option<String> = &value.kms_key_id;
        let _: *const std::collections::BTreeMap<String, String> = &value.tags;
        let _: *const bool = &value.skip_checksum;
        let _: *const bool = &value.use_lockfile;
        let _: *const Option<String> = &value.dynamodb_table;
        let _: *const Option<ashlar_port::SecretString> = &value.dynamodb_endpoint;
    }
    fn call_object_name(a0: &ashlar_port::S3Storage, a1: &str) -> String {
        <ashlar_port::S3Storage>::object_name(a0, a1)
    }
    fn traits_0(
        value: ashlar_port::S3Storage,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq + Eq + From<ashlar_port::S3Backend>
    {
        value
    }
};

// ashlar_port::SecretString
const _: () = {
    fn fields(value: ashlar_port::SecretString) {
        let _: *const String = &value.0;
        let _ = ashlar_port::SecretString(value.0);
    }
    fn traits_0(
        value: ashlar_port::SecretString,
    ) -> impl Send + Sync + Unpin + Clone + Default + PartialEq + Eq + std::fmt::Debug {
        value
    }
};

// ashlar_port::StateEncoder
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_port::StateEncoder>) {
        let _: std::marker::PhantomData<
            Box<dyn FnOnce(&mut dyn FnMut(&[u8])) -> Result<(), ashlar_diag::Diags> + Send>,
        > = value;
    }
};

// ashlar_port::StatePlace
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_port::StatePlace>) {
        let _: std::marker::PhantomData<ashlar_port::RemoteStateLocation> = value;
    }
};

// ashlar_port::States
const _: () = {
    struct AllMethods<T>(T);
    impl<T> ashlar_port::States for AllMethods<T>
    where
        Self: Send + Sync,
    {
        fn outputs<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 ashlar_port::RemoteStateLocation,
            _: &'life2 str,
        ) -> std::pin::Pin<
            Box<
                dyn Future<
                        Output = Result<
                            Option<std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value>>,
                            String,
                        >,
                    > + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn object_outputs<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 ashlar_port::ObjectBackend,
            _: &'life2 str,
        ) -> std::pin::Pin<
            Box<
                dyn Future<
                        Output = Result<
                            Option<std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value>>,
                            String,
                        >,
                    > + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
        fn unmarked_secrets(self: &Self) -> Vec<String> {
            unreachable!()
        }
    }
    struct RequiredMethods<T>(T);
    impl<T> ashlar_port::States for RequiredMethods<T>
    where
        Self: Send + Sync,
    {
        fn outputs<'life0, 'life1, 'life2, 'async_trait>(
            self: &'life0 Self,
            _: &'life1 ashlar_port::RemoteStateLocation,
            _: &'life2 str,
        ) -> std::pin::Pin<
            Box<
                dyn Future<
                        Output = Result<
                            Option<std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value>>,
                            String,
                        >,
                    > + Send
                    + 'async_trait,
            >,
        >
        where
            Self: 'async_trait,
            'life0: 'async_trait,
            'life1: 'async_trait,
            'life2: 'async_trait,
        {
            unreachable!()
        }
    }
    fn supertraits(value: impl ashlar_port::States) -> impl Send + Sync {
        value
    }
    fn object(_: &dyn ashlar_port::States) {}
};

// ashlar_port::StopFlag
const _: () = {
    fn call_is_ended(a0: &ashlar_port::StopFlag) -> bool {
        <ashlar_port::StopFlag>::is_ended(a0)
    }
    fn call_new() -> ashlar_port::StopFlag {
        <ashlar_port::StopFlag>::new()
    }
    fn call_is_same(a0: &ashlar_port::StopFlag, a1: &ashlar_port::StopFlag) -> bool {
        <ashlar_port::StopFlag>::is_same(a0, a1)
    }
    fn call_set(a0: &ashlar_port::StopFlag) {
        <ashlar_port::StopFlag>::set(a0)
    }
    fn call_set_with_grace(a0: &ashlar_port::StopFlag, a1: u64, a2: u64) {
        <ashlar_port::StopFlag>::set_with_grace(a0, a1, a2)
    }
    fn call_grace(a0: &ashlar_port::StopFlag) -> Option<[u64; 2]> {
        <ashlar_port::StopFlag>::grace(a0)
    }
    fn call_is_set(a0: &ashlar_port::StopFlag) -> bool {
        <ashlar_port::StopFlag>::is_set(a0)
    }
    fn call_end(a0: &ashlar_port::StopFlag) {
        <ashlar_port::StopFlag>::end(a0)
    }
    fn call_is_kill_requested(a0: &ashlar_port::StopFlag) -> bool {
        <ashlar_port::StopFlag>::is_kill_requested(a0)
    }
    fn traits_0(
        value: ashlar_port::StopFlag,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default {
        value
    }
};

// ashlar_port::Subject
const _: () = {
    fn variants(value: &ashlar_port::Subject) {
        match value {
            ashlar_port::Subject::Object(f_0, f_1) => {
                let _: *const ashlar_addr::ResourceInstance = f_0;
                let _: *const Option<ashlar_addr::DeposedKey> = f_1;
            }
            ashlar_port::Subject::Action(f_0) => {
                let _: *const ashlar_port::ActionInvocation = f_0;
            }
        }
    }
    fn traits_0(
        value: ashlar_port::Subject,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + PartialOrd + Ord + std::fmt::Display
    {
        value
    }
};

// ashlar_port::Task
const _: () = {
    fn fields(value: ashlar_port::Task) {
        let _: *const ashlar_addr::ResourceInstance = &value.address;
        let _: *const Option<ashlar_addr::DeposedKey> = &value.deposed;
        let _: *const ashlar_port::Activity = &value.activity;
        let _ = ashlar_port::Task {
            address: value.address,
            deposed: value.deposed,
            activity: value.activity,
        };
    }
    fn traits_0(
        value: ashlar_port::Task,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + PartialOrd + Ord + std::fmt::Display
    {
        value
    }
};

// ashlar_port::Told
const _: () = {
    fn same_type<'a>(value: std::marker::PhantomData<ashlar_port::Told<'a>>) {
        let _: std::marker::PhantomData<&'a (dyn Fn(&str) + Send + Sync)> = value;
    }
};

// ashlar_port::Unwatched
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_port::Unwatched>) {
        let _: std::marker::PhantomData<ashlar_port::NoProgress> = value;
    }
};

// ashlar_port::UpgradeRequest
const _: () = {
    fn fields<'a>(value: ashlar_port::UpgradeRequest<'a>) {
        let _: *const &'a str = &value.kind;
        let _: *const i64 = &value.version;
        let _: *const &'a [u8] = &value.json;
        let _: *const bool = &value.is_flat;
        let _ = ashlar_port::UpgradeRequest {
            kind: value.kind,
            version: value.version,
            json: value.json,
            is_flat: value.is_flat,
        };
    }
    fn traits_0<'a>(value: ashlar_port::UpgradeRequest<'a>) -> impl Send + Sync + Unpin + Clone {
        value
    }
    fn traits_1<'outer>(value: ashlar_port::UpgradeRequest<'outer>) -> impl std::fmt::Debug {
        value
    }
};

// ashlar_port::WebIdentityToken
const _: () = {
    fn variants(value: &ashlar_port::WebIdentityToken) {
        match value {
            ashlar_port::WebIdentityToken::Value(f_0) => {
                let _: *const ashlar_port::SecretString = f_0;
            }
            ashlar_port::WebIdentityToken::File(f_0) => {
                let _: *const String = f_0;
            }
        }
    }
    fn traits_0(
        value: ashlar_port::WebIdentityToken,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_port::is_outcome_known
const _: () = {
    fn call_is_outcome_known(a0: &[ashlar_port::ProviderDiag]) -> bool {
        ashlar_port::is_outcome_known(a0)
    }
};

// ashlar_port::was_heard
const _: () = {
    fn call_was_heard(a0: &[ashlar_port::ProviderDiag]) -> bool {
        ashlar_port::was_heard(a0)
    }
};
