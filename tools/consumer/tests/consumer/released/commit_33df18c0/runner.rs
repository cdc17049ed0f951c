//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_runner::AllowedProviders as _;
use ashlar_runner::ApplyOutcome as _;
use ashlar_runner::ApplyRequest as _;
use ashlar_runner::BackendAccess as _;
use ashlar_runner::BackendClient as _;
use ashlar_runner::BackendLock as _;
use ashlar_runner::Counts as _;
use ashlar_runner::CredentialFiles as _;
use ashlar_runner::DirectoryResolver as _;
use ashlar_runner::EvaluateRequest as _;
use ashlar_runner::EvaluationLimits as _;
use ashlar_runner::EvaluationSettings as _;
use ashlar_runner::Extensions as _;
use ashlar_runner::FileResults as _;
use ashlar_runner::Files as _;
use ashlar_runner::Folders as _;
use ashlar_runner::Given as _;
use ashlar_runner::GracePeriods as _;
use ashlar_runner::InMemoryResolver as _;
use ashlar_runner::Kept as _;
use ashlar_runner::Kept::{Journal as _, Nowhere as _, State as _};
use ashlar_runner::Laid as _;
use ashlar_runner::LargePlanPermit as _;
use ashlar_runner::LockChange as _;
use ashlar_runner::LockChange::{Checksums as _, Nothing as _, Provider as _};
use ashlar_runner::LockNews as _;
use ashlar_runner::LockNews::{Checksums as _, Nothing as _, Provider as _};
use ashlar_runner::LockedPackage as _;
use ashlar_runner::LookRequest as _;
use ashlar_runner::Looked as _;
use ashlar_runner::ModuleInstaller as _;
use ashlar_runner::ModuleLocations as _;
use ashlar_runner::Modules as _;
use ashlar_runner::Modules::{Beside as _, Fetched as _, Kept as _};
use ashlar_runner::ObjectVersion as _;
use ashlar_runner::Omission as _;
use ashlar_runner::Omission::{Entry as _, Submodule as _, Unused as _};
use ashlar_runner::Packages as _;
use ashlar_runner::Patience as _;
use ashlar_runner::Persistence as _;
use ashlar_runner::Persistence::{Journal as _, Nowhere as _, State as _};
use ashlar_runner::Pins as _;
use ashlar_runner::PlanOutcome as _;
use ashlar_runner::PlanRequest as _;
use ashlar_runner::Preemptible as _;
use ashlar_runner::ProviderFunctions as _;
use ashlar_runner::ProviderReuse as _;
use ashlar_runner::QueryOutcome as _;
use ashlar_runner::QueryRequest as _;
use ashlar_runner::RemoteModules as _;
use ashlar_runner::ResolveError as _;
use ashlar_runner::ResolveError::{Source as _, Unpack as _};
use ashlar_runner::RunFiles as _;
use ashlar_runner::Settings as _;
use ashlar_runner::SourceView as _;
use ashlar_runner::StateEvaluator as _;
use ashlar_runner::StateObject as _;
use ashlar_runner::StoredPins as _;
use ashlar_runner::StoredPins::{ByCall as _, Shared as _};
use ashlar_runner::SystemHost as _;
use ashlar_runner::SystemOutside as _;
use ashlar_runner::THREAD_STACK as _;
use ashlar_runner::ValidateOutcome as _;
use ashlar_runner::Validated as _;
use ashlar_runner::Warm as _;
use ashlar_runner::WriteOutcome as _;
use ashlar_runner::WriteOutcome::{Conflict as _, Written as _};
use ashlar_runner::admit_large_apply as _;
use ashlar_runner::apply as _;
use ashlar_runner::apply_decoded as _;
use ashlar_runner::apply_with as _;
use ashlar_runner::apply_with_public_env as _;
use ashlar_runner::bounded as _;
use ashlar_runner::change_directory as _;
use ashlar_runner::check_apply_inputs as _;
use ashlar_runner::check_files as _;
use ashlar_runner::check_given as _;
use ashlar_runner::config_of_plan as _;
use ashlar_runner::credential_fields as _;
use ashlar_runner::entry_names as _;
use ashlar_runner::evaluate_state as _;
use ashlar_runner::is_limit_error as _;
use ashlar_runner::is_memory_shortage as _;
use ashlar_runner::is_setting as _;
use ashlar_runner::json_fields as _;
use ashlar_runner::load_module as _;
use ashlar_runner::lock_providers as _;
use ashlar_runner::locked_versions as _;
use ashlar_runner::look as _;
use ashlar_runner::make_preemptible as _;
use ashlar_runner::open_beneath as _;
use ashlar_runner::plan as _;
use ashlar_runner::plan_for_apply as _;
use ashlar_runner::plan_unsaved as _;
use ashlar_runner::plan_with as _;
use ashlar_runner::plan_with_public_env as _;
use ashlar_runner::planned_inputs as _;
use ashlar_runner::provider_versions as _;
use ashlar_runner::query as _;
use ashlar_runner::read_config_files as _;
use ashlar_runner::read_folder as _;
use ashlar_runner::read_queries as _;
use ashlar_runner::schemas_of_plan as _;
use ashlar_runner::schemas_of_state as _;
use ashlar_runner::secret_forms as _;
use ashlar_runner::until_stopped as _;
use ashlar_runner::validate as _;
use ashlar_runner::versions_of as _;
use ashlar_runner::with_evaluation_limits as _;

// ashlar_runner::AllowedProviders
const _: () = {
    fn fields(value: ashlar_runner::AllowedProviders) {
        let _: *const Vec<ashlar_install::Pattern> = &value.0;
        let _ = ashlar_runner::AllowedProviders(value.0);
    }
    fn call_allows(a0: &ashlar_runner::AllowedProviders, a1: &ashlar_addr::Provider) -> bool {
        <ashlar_runner::AllowedProviders>::allows(a0, a1)
    }
    fn traits_0(
        value: ashlar_runner::AllowedProviders,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default {
        value
    }
};

// ashlar_runner::ApplyOutcome
const _: () = {
    fn fields(value: ashlar_runner::ApplyOutcome) {
        let _: *const Option<ashlar_state::State> = &value.state;
        let _: *const ashlar_apply::Persistence = &value.kept;
        let _: *const ashlar_diag::Sources = &value.sources;
        let _: *const ashlar_diag::Diags = &value.diags;
        let _: *const bool = &value.interrupted;
        let _: *const ashlar_apply::Counts = &value.counts;
        let _: *const ashlar_plan::Schemas = &value.schemas;
        let _: *const ashlar_provider::Redactor = &value.redact;
        let _ = ashlar_runner::ApplyOutcome {
            state: value.state,
            kept: value.kept,
            sources: value.sources,
            diags: value.diags,
            interrupted: value.interrupted,
            counts: value.counts,
            schemas: value.schemas,
            redact: value.redact,
        };
    }
    fn traits_0(value: ashlar_runner::ApplyOutcome) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_runner::ApplyRequest
const _: () = {
    fn fields<'a>(value: ashlar_runner::ApplyRequest<'a>) {
        let _: *const &'a [u8] = &value.plan;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::Input> = &value.inputs;
        let _: *const ashlar_diag::Sources = &value.sources;
        let _: *const Vec<(std::ffi::OsString, std::ffi::OsString)> = &value.env;
        let _: *const std::path::PathBuf = &value.folder;
        let _: *const Option<std::path::PathBuf> = &value.confines;
        let _: *const Vec<std::path::PathBuf> = &value.held;
        let _: *const &'a dyn ashlar_port::RunStore = &value.store;
        let _: *const &'a ashlar_port::StopFlag = &value.stop;
        let _: *const ashlar_apply::GracePeriods = &value.patience;
        let _ = ashlar_runner::ApplyRequest {
            plan: value.plan,
            inputs: value.inputs,
            sources: value.sources,
            env: value.env,
            folder: value.folder,
            confines: value.confines,
            held: value.held,
            store: value.store,
            stop: value.stop,
            patience: value.patience,
        };
    }
    fn traits_0<'a>(value: ashlar_runner::ApplyRequest<'a>) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_runner::BackendAccess
const _: () = {
    fn call_confined(
        a0: &ashlar_runner::Settings,
        a1: std::sync::Arc<dyn ashlar_funcs::FunctionContext>,
        a2: Vec<(std::ffi::OsString, std::ffi::OsString)>,
        a3: ashlar_sources::Limits,
    ) -> ashlar_runner::BackendAccess {
        <ashlar_runner::BackendAccess>::confined(a0, a1, a2, a3)
    }
    fn call_uses_provider(a0: &str) -> bool {
        <ashlar_runner::BackendAccess>::uses_provider(a0)
    }
    fn call_client<'this>(
        a0: &'this ashlar_runner::BackendAccess,
    ) -> Result<&'this ashlar_sources::BackendClient, ashlar_sources::FetchError> {
        <ashlar_runner::BackendAccess>::client(a0)
    }
    fn call_environment(
        a0: &ashlar_runner::BackendAccess,
        a1: &str,
    ) -> impl ashlar_sources::BackendEnvironment + use<> {
        <ashlar_runner::BackendAccess>::environment(a0, a1)
    }
    fn traits_0(value: ashlar_runner::BackendAccess) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_runner::BackendClient
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::BackendClient>) {
        let _: std::marker::PhantomData<ashlar_sources::BackendClient> = value;
    }
};

// ashlar_runner::BackendLock
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::BackendLock>) {
        let _: std::marker::PhantomData<ashlar_sources::BackendLock> = value;
    }
};

// ashlar_runner::Counts
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::Counts>) {
        let _: std::marker::PhantomData<ashlar_apply::Counts> = value;
    }
};

// ashlar_runner::CredentialFiles
const _: () = {
    fn fields(value: ashlar_runner::CredentialFiles) {
        let _: *const std::path::PathBuf = &value.directory;
        let _: *const std::collections::BTreeMap<ashlar_addr::Provider, ashlar_provider::PrivateInputs> =
            &value.providers;
        let _: *const ashlar_provider::Redactor = &value.redact;
        let _ = ashlar_runner::CredentialFiles {
            directory: value.directory,
            providers: value.providers,
            redact: value.redact,
        };
    }
    fn traits_0(value: ashlar_runner::CredentialFiles) -> impl Send + Sync + Unpin + Clone {
        value
    }
};

// ashlar_runner::DirectoryResolver
const _: () = {
    fn fields(value: ashlar_runner::DirectoryResolver) {
        let _: *const std::path::PathBuf = &value.root;
        let _: *const ashlar_value::Dialect = &value.dialect;
        let _: *const Option<std::path::PathBuf> = &value.confines;
        let _: *const Option<ashlar_runner::ModuleInstaller> = &value.packages;
        let _ = ashlar_runner::DirectoryResolver {
            root: value.root,
            dialect: value.dialect,
            confines: value.confines,
            packages: value.packages,
        };
    }
    fn traits_0(
        value: ashlar_runner::DirectoryResolver,
    ) -> impl Send + Sync + Unpin + ashlar_config::ModuleResolver {
        value
    }
};

// ashlar_runner::EvaluateRequest
const _: () = {
    fn fields(value: ashlar_runner::EvaluateRequest) {
        let _: *const Vec<(std::sync::Arc<str>, std::sync::Arc<str>)> = &value.files;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::Input> = &value.inputs;
        let _: *const Vec<(std::ffi::OsString, std::ffi::OsString)> = &value.env;
        let _: *const ashlar_state::State = &value.state;
        let _: *const std::path::PathBuf = &value.folder;
        let _: *const String = &value.workspace;
        let _: *const ashlar_value::Dialect = &value.dialect;
        let _: *const Option<ashlar_runner::ModuleInstaller> = &value.packages;
        let _ = ashlar_runner::EvaluateRequest {
            files: value.files,
            inputs: value.inputs,
            env: value.env,
            state: value.state,
            folder: value.folder,
            workspace: value.workspace,
            dialect: value.dialect,
            packages: value.packages,
        };
    }
    fn traits_0(value: ashlar_runner::EvaluateRequest) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_runner::EvaluationLimits
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::EvaluationLimits>) {
        let _: std::marker::PhantomData<ashlar_funcs::EvaluationLimits> = value;
    }
};

// ashlar_runner::EvaluationSettings
const _: () = {
    fn fields(value: ashlar_runner::EvaluationSettings) {
        let _: *const ashlar_funcs::EvaluationLimits = &value.limits;
        let _: *const ashlar_port::StopFlag = &value.stop;
        let _ = ashlar_runner::EvaluationSettings {
            limits: value.limits,
            stop: value.stop,
        };
    }
    fn call_for_process(a0: ashlar_funcs::EvaluationLimits) -> ashlar_runner::EvaluationSettings {
        <ashlar_runner::EvaluationSettings>::for_process(a0)
    }
    fn call_is_large_plan(a0: &ashlar_runner::EvaluationSettings, a1: u64) -> bool {
        <ashlar_runner::EvaluationSettings>::is_large_plan(a0, a1)
    }
    fn traits_0(
        value: ashlar_runner::EvaluationSettings,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default {
        value
    }
};

// ashlar_runner::Extensions
const _: () = {
    fn call_with_public_env<'a>(
        a0: ashlar_runner::Extensions<'a>,
        a1: &'a [String],
    ) -> ashlar_runner::Extensions<'a> {
        <ashlar_runner::Extensions<'a>>::with_public_env(a0, a1)
    }
    fn call_with_secrets<'a>(
        a0: ashlar_runner::Extensions<'a>,
        a1: &'a [String],
    ) -> ashlar_runner::Extensions<'a> {
        <ashlar_runner::Extensions<'a>>::with_secrets(a0, a1)
    }
    fn call_with_hooks<'a>(
        a0: ashlar_runner::Extensions<'a>,
        a1: &'a dyn ashlar_plan::Hooks,
    ) -> ashlar_runner::Extensions<'a> {
        <ashlar_runner::Extensions<'a>>::with_hooks(a0, a1)
    }
    fn call_with_unknown_time<'a>(
        a0: ashlar_runner::Extensions<'a>,
        a1: bool,
    ) -> ashlar_runner::Extensions<'a> {
        <ashlar_runner::Extensions<'a>>::with_unknown_time(a0, a1)
    }
    fn call_with_purpose<'a>(
        a0: ashlar_runner::Extensions<'a>,
        a1: &'a ashlar_provider::Purpose,
    ) -> ashlar_runner::Extensions<'a> {
        <ashlar_runner::Extensions<'a>>::with_purpose(a0, a1)
    }
    fn traits_0<'a>(value: ashlar_runner::Extensions<'a>) -> impl Send + Sync + Unpin + Clone + Copy {
        value
    }
    fn traits_1<'outer>(value: ashlar_runner::Extensions<'outer>) -> impl Default {
        value
    }
};

// ashlar_runner::FileResults
const _: () = {
    fn traits_0(value: ashlar_runner::FileResults) -> impl Send + Sync + Unpin + std::fmt::Debug {
        value
    }
};

// ashlar_runner::Files
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::Files>) {
        let _: std::marker::PhantomData<ashlar_runner::RunFiles> = value;
    }
};

// ashlar_runner::Folders
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::Folders>) {
        let _: std::marker::PhantomData<ashlar_runner::DirectoryResolver> = value;
    }
};

// ashlar_runner::Given
const _: () = {
    fn same_type<'f>(value: std::marker::PhantomData<ashlar_runner::Given<'f>>) {
        let _: std::marker::PhantomData<ashlar_runner::InMemoryResolver<'f>> = value;
    }
};

// ashlar_runner::GracePeriods
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::GracePeriods>) {
        let _: std::marker::PhantomData<ashlar_apply::GracePeriods> = value;
    }
};

// ashlar_runner::InMemoryResolver
const _: () = {
    fn fields<'f>(value: ashlar_runner::InMemoryResolver<'f>) {
        let _: *const &'f [(std::sync::Arc<str>, std::sync::Arc<str>)] = &value.files;
        let _: *const Option<&'f ashlar_runner::ModuleLocations> = &value.laid;
        let _: *const Option<std::sync::Arc<dyn ashlar_funcs::FunctionContext>> = &value.caps;
        let _: *const ashlar_value::Dialect = &value.dialect;
        let _ = ashlar_runner::InMemoryResolver {
            files: value.files,
            laid: value.laid,
            caps: value.caps,
            dialect: value.dialect,
        };
    }
    fn traits_0<'f>(value: ashlar_runner::InMemoryResolver<'f>) -> impl Send + Sync + Unpin {
        value
    }
    fn traits_1<'outer>(
        value: ashlar_runner::InMemoryResolver<'outer>,
    ) -> impl ashlar_config::ModuleResolver {
        value
    }
};

// ashlar_runner::Kept
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::Kept>) {
        let _: std::marker::PhantomData<ashlar_apply::Persistence> = value;
    }
};

// ashlar_runner::Laid
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::Laid>) {
        let _: std::marker::PhantomData<ashlar_runner::ModuleLocations> = value;
    }
};

// ashlar_runner::LargePlanPermit
const _: () = {
    fn traits_0(value: ashlar_runner::LargePlanPermit) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_runner::LockChange
const _: () = {
    fn variants(value: &ashlar_runner::LockChange) {
        match value {
            ashlar_runner::LockChange::Provider => {}
            ashlar_runner::LockChange::Checksums => {}
            ashlar_runner::LockChange::Nothing => {}
        }
    }
    fn traits_0(
        value: ashlar_runner::LockChange,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_runner::LockNews
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::LockNews>) {
        let _: std::marker::PhantomData<ashlar_runner::LockChange> = value;
    }
};

// ashlar_runner::LockedPackage
const _: () = {
    fn fields(value: ashlar_runner::LockedPackage) {
        let _: *const ashlar_addr::Provider = &value.provider;
        let _: *const ashlar_install::Platform = &value.platform;
        let _: *const ashlar_runner::LockChange = &value.news;
        let _ = ashlar_runner::LockedPackage {
            provider: value.provider,
            platform: value.platform,
            news: value.news,
        };
    }
    fn traits_0(
        value: ashlar_runner::LockedPackage,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_runner::LookRequest
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::LookRequest>) {
        let _: std::marker::PhantomData<ashlar_runner::EvaluateRequest> = value;
    }
};

// ashlar_runner::Looked
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::Looked>) {
        let _: std::marker::PhantomData<ashlar_runner::StateEvaluator> = value;
    }
};

// ashlar_runner::ModuleInstaller
const _: () = {
    fn call_new(
        a0: impl Fn() -> Result<(ashlar_sources::Fetcher, ashlar_sources::Keyring), ashlar_sources::FetchError>
        + Send
        + Sync
        + 'static,
        a1: ashlar_runner::Pins,
        a2: impl Fn(&str, Option<&ashlar_addr::Version>, &str) + Send + Sync + 'static,
    ) -> ashlar_runner::ModuleInstaller {
        <ashlar_runner::ModuleInstaller>::new(a0, a1, a2)
    }
    fn call_in_directory(
        a0: &str,
        a1: impl Fn() -> Result<(ashlar_sources::Fetcher, ashlar_sources::Keyring), ashlar_sources::FetchError>
        + Send
        + Sync
        + 'static,
        a2: ashlar_runner::Pins,
        a3: impl Fn(&str, Option<&ashlar_addr::Version>, &str) + Send + Sync + 'static,
    ) -> ashlar_runner::ModuleInstaller {
        <ashlar_runner::ModuleInstaller>::in_directory(a0, a1, a2, a3)
    }
    fn call_adopting_installed(a0: ashlar_runner::ModuleInstaller) -> ashlar_runner::ModuleInstaller {
        <ashlar_runner::ModuleInstaller>::adopting_installed(a0)
    }
    fn call_pins(a0: &ashlar_runner::ModuleInstaller) -> ashlar_runner::Pins {
        <ashlar_runner::ModuleInstaller>::pins(a0)
    }
    fn traits_0(value: ashlar_runner::ModuleInstaller) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_runner::ModuleLocations
const _: () = {
    fn fields(value: ashlar_runner::ModuleLocations) {
        let _: *const std::collections::BTreeMap<ashlar_addr::Module, std::sync::Arc<str>> = &value.folders;
        let _: *const std::collections::BTreeMap<ashlar_addr::Module, ashlar_plan::PackagePin> =
            &value.packages;
        let _ = ashlar_runner::ModuleLocations {
            folders: value.folders,
            packages: value.packages,
        };
    }
    fn call_of_plan(a0: &ashlar_plan::Plan) -> ashlar_runner::ModuleLocations {
        <ashlar_runner::ModuleLocations>::of_plan(a0)
    }
    fn traits_0(
        value: ashlar_runner::ModuleLocations,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq + Eq {
        value
    }
};

// ashlar_runner::Modules
const _: () = {
    fn variants(value: &ashlar_runner::Modules) {
        match value {
            ashlar_runner::Modules::Beside => {}
            ashlar_runner::Modules::Fetched(f_0) => {
                let _: *const ashlar_runner::ModuleInstaller = f_0;
            }
            ashlar_runner::Modules::Kept(f_0) => {
                let _: *const ashlar_runner::ModuleLocations = f_0;
            }
        }
    }
    fn traits_0(
        value: ashlar_runner::Modules,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default {
        value
    }
};

// ashlar_runner::ObjectVersion
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::ObjectVersion>) {
        let _: std::marker::PhantomData<ashlar_sources::ObjectVersion> = value;
    }
};

// ashlar_runner::Omission
const _: () = {
    fn variants(value: &ashlar_runner::Omission) {
        match value {
            ashlar_runner::Omission::Entry => {}
            ashlar_runner::Omission::Submodule => {}
            ashlar_runner::Omission::Unused => {}
            _ => {}
        }
    }
    fn traits_0(
        value: ashlar_runner::Omission,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_runner::Packages
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::Packages>) {
        let _: std::marker::PhantomData<ashlar_runner::ModuleInstaller> = value;
    }
};

// ashlar_runner::Patience
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::Patience>) {
        let _: std::marker::PhantomData<ashlar_apply::GracePeriods> = value;
    }
};

// ashlar_runner::Persistence
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::Persistence>) {
        let _: std::marker::PhantomData<ashlar_apply::Persistence> = value;
    }
};

// ashlar_runner::Pins
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::Pins>) {
        let _: std::marker::PhantomData<std::collections::BTreeMap<String, ashlar_sources::Pin>> = value;
    }
};

// ashlar_runner::PlanOutcome
const _: () = {
    fn fields(value: ashlar_runner::PlanOutcome) {
        let _: *const Option<(ashlar_plan::Plan, Vec<u8>)> = &value.plan;
        let _: *const ashlar_plan::Schemas = &value.schemas;
        let _: *const ashlar_diag::Sources = &value.sources;
        let _: *const ashlar_diag::Diags = &value.diags;
        let _: *const ashlar_provider::Redactor = &value.redact;
        let _ = ashlar_runner::PlanOutcome {
            plan: value.plan,
            schemas: value.schemas,
            sources: value.sources,
            diags: value.diags,
            redact: value.redact,
        };
    }
    fn traits_0(value: ashlar_runner::PlanOutcome) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_runner::PlanRequest
const _: () = {
    fn fields(value: ashlar_runner::PlanRequest) {
        let _: *const ashlar_config::Files = &value.files;
        let _: *const ashlar_runner::Modules = &value.modules;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::Input> = &value.inputs;
        let _: *const ashlar_diag::Sources = &value.sources;
        let _: *const Vec<(std::ffi::OsString, std::ffi::OsString)> = &value.env;
        let _: *const ashlar_plan::Options = &value.options;
        let _: *const ashlar_state::State = &value.state;
        let _: *const std::path::PathBuf = &value.folder;
        let _: *const Option<std::path::PathBuf> = &value.confines;
        let _: *const Vec<std::path::PathBuf> = &value.held;
        let _: *const bool = &value.upgrade;
        let _: *const Option<std::sync::Arc<str>> = &value.generate;
        let _ = ashlar_runner::PlanRequest {
            files: value.files,
            modules: value.modules,
            inputs: value.inputs,
            sources: value.sources,
            env: value.env,
            options: value.options,
            state: value.state,
            folder: value.folder,
            confines: value.confines,
            held: value.held,
            upgrade: value.upgrade,
            generate: value.generate,
        };
    }
    fn traits_0(value: ashlar_runner::PlanRequest) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_runner::Preemptible
const _: () = {
    fn traits_0(value: ashlar_runner::Preemptible) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_runner::ProviderFunctions
const _: () = {
    fn traits_0(value: ashlar_runner::ProviderFunctions) -> impl Send + Sync + Unpin + std::fmt::Debug {
        value
    }
};

// ashlar_runner::ProviderReuse
const _: () = {
    fn fields(value: ashlar_runner::ProviderReuse) {
        let _: *const std::sync::Arc<ashlar_provider::WarmPool> = &value.pool;
        let _: *const std::sync::Arc<str> = &value.tenant;
        let _: *const ashlar_provider::KeepAlive = &value.anchor;
        let _ = ashlar_runner::ProviderReuse {
            pool: value.pool,
            tenant: value.tenant,
            anchor: value.anchor,
        };
    }
    fn traits_0(value: ashlar_runner::ProviderReuse) -> impl Send + Sync + Unpin + Clone {
        value
    }
};

// ashlar_runner::QueryOutcome
const _: () = {
    fn fields(value: ashlar_runner::QueryOutcome) {
        let _: *const Vec<ashlar_plan::Listing> = &value.listings;
        let _: *const ashlar_diag::Diags = &value.diags;
        let _: *const ashlar_provider::Redactor = &value.redact;
        let _ = ashlar_runner::QueryOutcome {
            listings: value.listings,
            diags: value.diags,
            redact: value.redact,
        };
    }
    fn traits_0(value: ashlar_runner::QueryOutcome) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_runner::QueryRequest
const _: () = {
    fn fields(value: ashlar_runner::QueryRequest) {
        let _: *const ashlar_config::Files = &value.files;
        let _: *const ashlar_config::Files = &value.queries;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::Input> = &value.inputs;
        let _: *const Vec<(std::ffi::OsString, std::ffi::OsString)> = &value.env;
        let _: *const ashlar_plan::Options = &value.options;
        let _: *const ashlar_state::State = &value.state;
        let _: *const std::path::PathBuf = &value.folder;
        let _: *const ashlar_runner::ModuleInstaller = &value.packages;
        let _ = ashlar_runner::QueryRequest {
            files: value.files,
            queries: value.queries,
            inputs: value.inputs,
            env: value.env,
            options: value.options,
            state: value.state,
            folder: value.folder,
            packages: value.packages,
        };
    }
    fn traits_0(value: ashlar_runner::QueryRequest) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_runner::RemoteModules
const _: () = {
    fn call_new(a0: ashlar_runner::StoredPins) -> ashlar_runner::RemoteModules {
        <ashlar_runner::RemoteModules>::new(a0)
    }
    fn call_install_directory(a0: &ashlar_runner::RemoteModules, a1: &ashlar_addr::Module) -> String {
        <ashlar_runner::RemoteModules>::install_directory(a0, a1)
    }
    async fn call_download(
        a0: &ashlar_runner::RemoteModules,
        a1: &ashlar_config::ModuleRequest<'_>,
        a2: &ashlar_sources::Fetcher,
        a3: &ashlar_sources::Keyring,
        a4: ashlar_sources::DownloadCallback<'_>,
    ) -> Result<(ashlar_sources::Content, ashlar_sources::Pin), ashlar_sources::ModuleError> {
        <ashlar_runner::RemoteModules>::download(a0, a1, a2, a3, a4).await
    }
    fn call_add(
        a0: &mut ashlar_runner::RemoteModules,
        a1: &ashlar_config::ModuleRequest<'_>,
        a2: ashlar_sources::Content,
        a3: ashlar_sources::Pin,
        a4: ashlar_value::Dialect,
    ) -> Result<ashlar_config::ResolvedModule, ashlar_diag::Diags> {
        <ashlar_runner::RemoteModules>::add(a0, a1, a2, a3, a4)
    }
    fn call_find_local(
        a0: &ashlar_runner::RemoteModules,
        a1: &ashlar_config::ModuleRequest<'_>,
        a2: &str,
        a3: ashlar_value::Dialect,
    ) -> Option<Result<ashlar_config::ResolvedModule, ashlar_runner::ResolveError>> {
        <ashlar_runner::RemoteModules>::find_local(a0, a1, a2, a3)
    }
    fn call_plan_pins(
        a0: &ashlar_runner::RemoteModules,
    ) -> std::collections::BTreeMap<ashlar_addr::Module, ashlar_plan::PackagePin> {
        <ashlar_runner::RemoteModules>::plan_pins(a0)
    }
    fn traits_0(value: ashlar_runner::RemoteModules) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_runner::ResolveError
const _: () = {
    fn variants(value: &ashlar_runner::ResolveError) {
        match value {
            ashlar_runner::ResolveError::Unpack(f_0) => {
                let _: *const ashlar_sources::FetchError = f_0;
            }
            ashlar_runner::ResolveError::Source(f_0) => {
                let _: *const ashlar_diag::Diags = f_0;
            }
        }
    }
    fn traits_0(value: ashlar_runner::ResolveError) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_runner::RunFiles
const _: () = {
    fn fields(value: ashlar_runner::RunFiles) {
        let _: *const std::path::PathBuf = &value.folder;
        let _: *const Option<std::path::PathBuf> = &value.confines;
        let _: *const Vec<std::path::PathBuf> = &value.held;
        let _: *const Option<std::path::PathBuf> = &value.home;
        let _: *const String = &value.plan_timestamp;
        let _: *const bool = &value.applying;
        let _: *const std::sync::Arc<std::sync::atomic::AtomicUsize> = &value.made;
        let _: *const std::sync::Arc<ashlar_funcs::Budget> = &value.budget;
        let _: *const Option<std::sync::Arc<ashlar_runner::ProviderFunctions>> = &value.functions;
        let _: *const Option<std::sync::Arc<ashlar_runner::FileResults>> = &value.results;
        let _ = ashlar_runner::RunFiles {
            folder: value.folder,
            confines: value.confines,
            held: value.held,
            home: value.home,
            plan_timestamp: value.plan_timestamp,
            applying: value.applying,
            made: value.made,
            budget: value.budget,
            functions: value.functions,
            results: value.results,
        };
    }
    fn call_confined_to(a0: &std::path::Path) -> ashlar_runner::RunFiles {
        <ashlar_runner::RunFiles>::confined_to(a0)
    }
    fn traits_0(
        value: ashlar_runner::RunFiles,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + ashlar_funcs::FunctionContext {
        value
    }
};

// ashlar_runner::Settings
const _: () = {
    fn fields(value: ashlar_runner::Settings) {
        let _: *const ashlar_install::Installer = &value.installer;
        let _: *const ashlar_runner::AllowedProviders = &value.allowed_providers;
        let _: *const std::collections::BTreeMap<ashlar_addr::Provider, ashlar_addr::Version> =
            &value.pinned_versions;
        let _: *const std::path::PathBuf = &value.scratch;
        let _: *const ashlar_provider::Launcher = &value.launcher;
        let _: *const Vec<std::path::PathBuf> = &value.writable;
        let _: *const Option<ashlar_runner::CredentialFiles> = &value.credentials;
        let _: *const ashlar_provider::SandboxMode = &value.fence;
        let _: *const ashlar_provider::ProcessLimits = &value.bounds;
        let _: *const bool = &value.inherit_environment;
        let _: *const ashlar_provisioner::ProvisionerPolicy = &value.provisioners;
        let _: *const Option<std::sync::Arc<dyn ashlar_port::RemoteStateReader>> = &value.states;
        let _: *const Option<ashlar_runner::ProviderReuse> = &value.warm;
        let _: *const std::sync::Arc<
            std::collections::BTreeMap<ashlar_addr::Provider, ashlar_provider::Sidecar>,
        > = &value.sidecars;
        let _: *const std::sync::Arc<ashlar_provider::SidecarLocks> = &value.turns;
        let _: *const std::sync::Arc<ashlar_provider::SchemaCache> = &value.schemas;
        let _: *const ashlar_runner::EvaluationSettings = &value.evaluation;
        let _ = ashlar_runner::Settings {
            installer: value.installer,
            allowed_providers: value.allowed_providers,
            pinned_versions: value.pinned_versions,
            scratch: value.scratch,
            launcher: value.launcher,
            writable: value.writable,
            credentials: value.credentials,
            fence: value.fence,
            bounds: value.bounds,
            inherit_environment: value.inherit_environment,
            provisioners: value.provisioners,
            states: value.states,
            warm: value.warm,
            sidecars: value.sidecars,
            turns: value.turns,
            schemas: value.schemas,
            evaluation: value.evaluation,
        };
    }
    fn call_of_one_run(a0: ashlar_runner::Settings) -> ashlar_runner::Settings {
        <ashlar_runner::Settings>::of_one_run(a0)
    }
    async fn call_take_sidecars(
        a0: &ashlar_runner::Settings,
        a1: &ashlar_plan::Plan,
    ) -> ashlar_provider::SidecarGuard {
        <ashlar_runner::Settings>::take_sidecars(a0, a1).await
    }
    fn call_without_sidecar_locks(a0: ashlar_runner::Settings) -> ashlar_runner::Settings {
        <ashlar_runner::Settings>::without_sidecar_locks(a0)
    }
    fn traits_0(value: ashlar_runner::Settings) -> impl Send + Sync + Unpin + Clone {
        value
    }
};

// ashlar_runner::SourceView
const _: () = {
    fn name_wildcard() {
        let _: char = <ashlar_runner::SourceView>::WILDCARD;
    }
    fn call_add_path(a0: &mut ashlar_runner::SourceView, a1: &str) {
        <ashlar_runner::SourceView>::add_path(a0, a1)
    }
    fn call_add_search(a0: &mut ashlar_runner::SourceView, a1: &str) {
        <ashlar_runner::SourceView>::add_search(a0, a1)
    }
    fn call_add_directory(a0: &mut ashlar_runner::SourceView, a1: &str) {
        <ashlar_runner::SourceView>::add_directory(a0, a1)
    }
    fn call_directories_in(a0: &std::collections::BTreeSet<String>) -> impl Iterator<Item = &str> {
        <ashlar_runner::SourceView>::directories_in(a0)
    }
    fn call_omit(a0: &mut ashlar_runner::SourceView, a1: &str, a2: ashlar_runner::Omission) {
        <ashlar_runner::SourceView>::omit(a0, a1, a2)
    }
    fn call_paths<'this>(a0: &'this ashlar_runner::SourceView) -> impl Iterator<Item = &'this str> {
        <ashlar_runner::SourceView>::paths(a0)
    }
    fn call_contains(a0: &ashlar_runner::SourceView, a1: &str) -> bool {
        <ashlar_runner::SourceView>::contains(a0, a1)
    }
    fn call_overlaps(a0: &ashlar_runner::SourceView, a1: &str, a2: ashlar_runner::Omission) -> bool {
        <ashlar_runner::SourceView>::overlaps(a0, a1, a2)
    }
    fn call_search_directory(a0: &str) -> &str {
        <ashlar_runner::SourceView>::search_directory(a0)
    }
    fn call_encode(a0: &ashlar_runner::SourceView) -> std::collections::BTreeSet<String> {
        <ashlar_runner::SourceView>::encode(a0)
    }
    fn call_decode(a0: &[std::path::PathBuf]) -> Option<ashlar_runner::SourceView> {
        <ashlar_runner::SourceView>::decode(a0)
    }
    fn call_check_absent(a0: &ashlar_runner::SourceView, a1: &str) -> Result<(), &'static str> {
        <ashlar_runner::SourceView>::check_absent(a0, a1)
    }
    fn traits_0(
        value: ashlar_runner::SourceView,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq + Eq {
        value
    }
};

// ashlar_runner::StateEvaluator
const _: () = {
    fn fields(value: ashlar_runner::StateEvaluator) {
        let _: *const ashlar_provider::Redactor = &value.redact;
    }
    async fn call_close(a0: &ashlar_runner::StateEvaluator) {
        <ashlar_runner::StateEvaluator>::close(a0).await
    }
    fn call_graph(
        a0: &ashlar_runner::StateEvaluator,
        a1: Option<&str>,
    ) -> ashlar_graph::Graph<ashlar_plan::graph::Node> {
        <ashlar_runner::StateEvaluator>::graph(a0, a1)
    }
    fn call_reset_budget(a0: &ashlar_runner::StateEvaluator) {
        <ashlar_runner::StateEvaluator>::reset_budget(a0)
    }
    fn call_values<'this>(
        a0: &'this ashlar_runner::StateEvaluator,
    ) -> (ashlar_plan::Values<'this>, ashlar_diag::Diags) {
        <ashlar_runner::StateEvaluator>::values(a0)
    }
    fn traits_0(value: ashlar_runner::StateEvaluator) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_runner::StateObject
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::StateObject>) {
        let _: std::marker::PhantomData<ashlar_sources::StateObject> = value;
    }
};

// ashlar_runner::StoredPins
const _: () = {
    fn variants(value: &ashlar_runner::StoredPins) {
        match value {
            ashlar_runner::StoredPins::ByCall(f_0) => {
                let _: *const ashlar_runner::Pins = f_0;
            }
            ashlar_runner::StoredPins::Shared {
                pins: f_pins,
                are_trusted: f_are_trusted,
            } => {
                let _: *const Vec<ashlar_sources::Pin> = f_pins;
                let _: *const bool = f_are_trusted;
            }
        }
    }
    fn traits_0(value: ashlar_runner::StoredPins) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_runner::SystemHost
const _: () = {
    fn traits_0(
        value: ashlar_runner::SystemHost,
    ) -> impl Send + Sync + Unpin + Default + ashlar_port::HostServices {
        value
    }
};

// ashlar_runner::SystemOutside
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::SystemOutside>) {
        let _: std::marker::PhantomData<ashlar_runner::SystemHost> = value;
    }
};

// ashlar_runner::THREAD_STACK
const _: () = {
    const _: usize = ashlar_runner::THREAD_STACK;
};

// ashlar_runner::ValidateOutcome
const _: () = {
    fn fields(value: ashlar_runner::ValidateOutcome) {
        let _: *const ashlar_diag::Diags = &value.diags;
        let _: *const ashlar_diag::Diags = &value.limits;
        let _ = ashlar_runner::ValidateOutcome {
            diags: value.diags,
            limits: value.limits,
        };
    }
    fn traits_0(value: ashlar_runner::ValidateOutcome) -> impl Send + Sync + Unpin + Default {
        value
    }
};

// ashlar_runner::Validated
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::Validated>) {
        let _: std::marker::PhantomData<ashlar_runner::ValidateOutcome> = value;
    }
};

// ashlar_runner::Warm
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::Warm>) {
        let _: std::marker::PhantomData<ashlar_runner::ProviderReuse> = value;
    }
};

// ashlar_runner::WriteOutcome
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_runner::WriteOutcome>) {
        let _: std::marker::PhantomData<ashlar_sources::WriteOutcome> = value;
    }
};

// ashlar_runner::admit_large_apply
const _: () = {
    async fn call_admit_large_apply() -> ashlar_runner::LargePlanPermit {
        ashlar_runner::admit_large_apply().await
    }
};

// ashlar_runner::apply
const _: () = {
    async fn call_apply(
        a0: &ashlar_runner::Settings,
        a1: ashlar_runner::ApplyRequest<'_>,
        a2: &dyn ashlar_port::Progress,
    ) -> ashlar_runner::ApplyOutcome {
        ashlar_runner::apply(a0, a1, a2).await
    }
};

// ashlar_runner::apply_decoded
const _: () = {
    async fn call_apply_decoded(
        a0: &ashlar_runner::Settings,
        a1: &ashlar_plan::Plan,
        a2: ashlar_runner::ApplyRequest<'_>,
        a3: &dyn ashlar_port::Progress,
        a4: ashlar_runner::Extensions<'_>,
    ) -> ashlar_runner::ApplyOutcome {
        ashlar_runner::apply_decoded(a0, a1, a2, a3, a4).await
    }
};

// ashlar_runner::apply_with
const _: () = {
    async fn call_apply_with(
        a0: &ashlar_runner::Settings,
        a1: ashlar_runner::ApplyRequest<'_>,
        a2: &dyn ashlar_port::Progress,
        a3: ashlar_runner::Extensions<'_>,
    ) -> ashlar_runner::ApplyOutcome {
        ashlar_runner::apply_with(a0, a1, a2, a3).await
    }
};

// ashlar_runner::apply_with_public_env
const _: () = {
    async fn call_apply_with_public_env(
        a0: &ashlar_runner::Settings,
        a1: ashlar_runner::ApplyRequest<'_>,
        a2: &dyn ashlar_port::Progress,
        a3: &[String],
    ) -> ashlar_runner::ApplyOutcome {
        ashlar_runner::apply_with_public_env(a0, a1, a2, a3).await
    }
};

// ashlar_runner::bounded
const _: () = {
    fn call_bounded<T>(a0: impl FnOnce() -> T) -> T {
        ashlar_runner::bounded::<T>(a0)
    }
};

// ashlar_runner::change_directory
const _: () = {
    fn call_change_directory(a0: &std::path::Path) -> std::io::Result<()> {
        ashlar_runner::change_directory(a0)
    }
};

// ashlar_runner::check_apply_inputs
const _: () = {
    fn call_check_apply_inputs(
        a0: &ashlar_plan::Plan,
        a1: &std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::Input>,
        a2: &mut ashlar_diag::Sources,
    ) -> ashlar_diag::Diags {
        ashlar_runner::check_apply_inputs(a0, a1, a2)
    }
};

// ashlar_runner::check_files
const _: () = {
    fn call_check_files(
        a0: &ashlar_runner::Settings,
        a1: &ashlar_plan::Plan,
        a2: &std::path::Path,
    ) -> Result<(), ashlar_diag::Diags> {
        ashlar_runner::check_files(a0, a1, a2)
    }
};

// ashlar_runner::check_given
const _: () = {
    fn call_check_given(
        a0: &ashlar_plan::Plan,
        a1: &std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::Input>,
        a2: &mut ashlar_diag::Sources,
    ) -> ashlar_diag::Diags {
        ashlar_runner::check_given(a0, a1, a2)
    }
};

// ashlar_runner::config_of_plan
const _: () = {
    fn call_config_of_plan(
        a0: &std::path::Path,
        a1: &ashlar_plan::Plan,
    ) -> Result<ashlar_config::Tree, ashlar_diag::Diags> {
        ashlar_runner::config_of_plan(a0, a1)
    }
};

// ashlar_runner::credential_fields
const _: () = {
    fn call_credential_fields(a0: &str) -> Vec<String> {
        ashlar_runner::credential_fields(a0)
    }
};

// ashlar_runner::entry_names
const _: () = {
    fn call_entry_names(
        a0: &std::fs::File,
    ) -> std::io::Result<impl Iterator<Item = std::io::Result<std::ffi::OsString>>> {
        ashlar_runner::entry_names(a0)
    }
};

// ashlar_runner::evaluate_state
const _: () = {
    async fn call_evaluate_state(
        a0: &ashlar_runner::Settings,
        a1: ashlar_runner::EvaluateRequest,
        a2: &mut ashlar_diag::Sources,
    ) -> (Option<ashlar_runner::StateEvaluator>, ashlar_diag::Diags) {
        ashlar_runner::evaluate_state(a0, a1, a2).await
    }
};

// ashlar_runner::is_limit_error
const _: () = {
    fn call_is_limit_error(a0: &ashlar_diag::Diag) -> bool {
        ashlar_runner::is_limit_error(a0)
    }
};

// ashlar_runner::is_memory_shortage
const _: () = {
    fn call_is_memory_shortage(a0: &ashlar_diag::Diag) -> bool {
        ashlar_runner::is_memory_shortage(a0)
    }
};

// ashlar_runner::is_setting
const _: () = {
    fn call_is_setting(a0: &str) -> bool {
        ashlar_runner::is_setting(a0)
    }
};

// ashlar_runner::json_fields
const _: () = {
    fn call_json_fields(a0: &str) -> Vec<String> {
        ashlar_runner::json_fields(a0)
    }
};

// ashlar_runner::load_module
const _: () = {
    fn call_load_module(
        a0: &[(std::sync::Arc<str>, std::sync::Arc<str>)],
        a1: ashlar_value::Dialect,
        a2: &std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::Input>,
        a3: &mut dyn ashlar_config::ModuleResolver,
        a4: &mut ashlar_diag::Sources,
    ) -> (ashlar_config::Tree, ashlar_config::Files, ashlar_diag::Diags) {
        ashlar_runner::load_module(a0, a1, a2, a3, a4)
    }
};

// ashlar_runner::lock_providers
const _: () = {
    async fn call_lock_providers(
        a0: &ashlar_install::Installer,
        a1: &std::path::Path,
        a2: &ashlar_config::Tree,
        a3: &mut ashlar_diag::Sources,
        a4: &[ashlar_install::Platform],
        a5: &[ashlar_addr::Provider],
    ) -> Result<Vec<ashlar_runner::LockedPackage>, ashlar_diag::Diags> {
        ashlar_runner::lock_providers(a0, a1, a2, a3, a4, a5).await
    }
};

// ashlar_runner::locked_versions
const _: () = {
    fn call_locked_versions(
        a0: &std::path::Path,
    ) -> Result<std::collections::BTreeMap<ashlar_addr::Provider, ashlar_addr::Version>, ashlar_diag::Diags>
    {
        ashlar_runner::locked_versions(a0)
    }
};

// ashlar_runner::look
const _: () = {
    async fn call_look(
        a0: &ashlar_runner::Settings,
        a1: ashlar_runner::EvaluateRequest,
        a2: &mut ashlar_diag::Sources,
    ) -> (Option<ashlar_runner::StateEvaluator>, ashlar_diag::Diags) {
        ashlar_runner::look(a0, a1, a2).await
    }
};

// ashlar_runner::make_preemptible
const _: () = {
    fn call_make_preemptible(a0: &ashlar_port::StopFlag) -> ashlar_runner::Preemptible {
        ashlar_runner::make_preemptible(a0)
    }
};

// ashlar_runner::open_beneath
const _: () = {
    fn call_open_beneath(a0: &std::fs::File, a1: &std::path::Path) -> std::io::Result<std::fs::File> {
        ashlar_runner::open_beneath(a0, a1)
    }
};

// ashlar_runner::plan
const _: () = {
    async fn call_plan(
        a0: &ashlar_runner::Settings,
        a1: ashlar_runner::PlanRequest,
        a2: &dyn ashlar_port::Progress,
    ) -> ashlar_runner::PlanOutcome {
        ashlar_runner::plan(a0, a1, a2).await
    }
};

// ashlar_runner::plan_for_apply
const _: () = {
    async fn call_plan_for_apply(
        a0: &ashlar_runner::Settings,
        a1: ashlar_runner::PlanRequest,
        a2: &dyn ashlar_port::Progress,
    ) -> ashlar_runner::PlanOutcome {
        ashlar_runner::plan_for_apply(a0, a1, a2).await
    }
};

// ashlar_runner::plan_unsaved
const _: () = {
    async fn call_plan_unsaved(
        a0: &ashlar_runner::Settings,
        a1: ashlar_runner::PlanRequest,
        a2: &dyn ashlar_port::Progress,
    ) -> ashlar_runner::PlanOutcome {
        ashlar_runner::plan_unsaved(a0, a1, a2).await
    }
};

// ashlar_runner::plan_with
const _: () = {
    async fn call_plan_with(
        a0: &ashlar_runner::Settings,
        a1: ashlar_runner::PlanRequest,
        a2: &dyn ashlar_port::Progress,
        a3: ashlar_runner::Extensions<'_>,
    ) -> ashlar_runner::PlanOutcome {
        ashlar_runner::plan_with(a0, a1, a2, a3).await
    }
};

// ashlar_runner::plan_with_public_env
const _: () = {
    async fn call_plan_with_public_env(
        a0: &ashlar_runner::Settings,
        a1: ashlar_runner::PlanRequest,
        a2: &dyn ashlar_port::Progress,
        a3: &[String],
    ) -> ashlar_runner::PlanOutcome {
        ashlar_runner::plan_with_public_env(a0, a1, a2, a3).await
    }
};

// ashlar_runner::planned_inputs
const _: () = {
    fn call_planned_inputs(
        a0: &ashlar_plan::Plan,
    ) -> std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::Input> {
        ashlar_runner::planned_inputs(a0)
    }
};

// ashlar_runner::provider_versions
const _: () = {
    async fn call_provider_versions(
        a0: &ashlar_install::Installer,
        a1: &std::path::Path,
        a2: &ashlar_config::Tree,
        a3: &mut ashlar_diag::Sources,
    ) -> Result<
        Vec<(
            ashlar_addr::Provider,
            ashlar_addr::Version,
            ashlar_install::Hashes,
        )>,
        ashlar_diag::Diags,
    > {
        ashlar_runner::provider_versions(a0, a1, a2, a3).await
    }
};

// ashlar_runner::query
const _: () = {
    async fn call_query(
        a0: &ashlar_runner::Settings,
        a1: ashlar_runner::QueryRequest,
        a2: &mut ashlar_diag::Sources,
    ) -> ashlar_runner::QueryOutcome {
        ashlar_runner::query(a0, a1, a2).await
    }
};

// ashlar_runner::read_config_files
const _: () = {
    fn call_read_config_files(
        a0: &std::path::Path,
        a1: &str,
        a2: ashlar_value::Dialect,
    ) -> std::io::Result<ashlar_config::Files> {
        ashlar_runner::read_config_files(a0, a1, a2)
    }
};

// ashlar_runner::read_folder
const _: () = {
    fn call_read_folder(
        a0: &std::path::Path,
        a1: &str,
        a2: ashlar_value::Dialect,
    ) -> std::io::Result<ashlar_config::Files> {
        ashlar_runner::read_folder(a0, a1, a2)
    }
};

// ashlar_runner::read_queries
const _: () = {
    fn call_read_queries(a0: &std::path::Path) -> std::io::Result<ashlar_config::Files> {
        ashlar_runner::read_queries(a0)
    }
};

// ashlar_runner::schemas_of_plan
const _: () = {
    async fn call_schemas_of_plan(
        a0: &ashlar_runner::Settings,
        a1: &std::path::Path,
        a2: &ashlar_plan::Plan,
    ) -> Result<(ashlar_config::Tree, ashlar_plan::Schemas), ashlar_diag::Diags> {
        ashlar_runner::schemas_of_plan(a0, a1, a2).await
    }
};

// ashlar_runner::schemas_of_state
const _: () = {
    async fn call_schemas_of_state(
        a0: &ashlar_runner::Settings,
        a1: &std::path::Path,
        a2: ashlar_value::Dialect,
        a3: &ashlar_state::State,
    ) -> Result<ashlar_plan::Schemas, ashlar_diag::Diags> {
        ashlar_runner::schemas_of_state(a0, a1, a2, a3).await
    }
};

// ashlar_runner::secret_forms
const _: () = {
    fn call_secret_forms(a0: &str) -> Vec<String> {
        ashlar_runner::secret_forms(a0)
    }
};

// ashlar_runner::until_stopped
const _: () = {
    async fn call_until_stopped<T>(a0: &ashlar_port::StopFlag, a1: impl Future<Output = T>) -> Option<T> {
        ashlar_runner::until_stopped::<T>(a0, a1).await
    }
};

// ashlar_runner::validate
const _: () = {
    async fn call_validate(
        a0: &ashlar_runner::Settings,
        a1: std::path::PathBuf,
        a2: ashlar_config::Files,
        a3: &std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::Input>,
        a4: Option<ashlar_runner::ModuleInstaller>,
        a5: ashlar_value::Dialect,
        a6: &mut ashlar_diag::Sources,
    ) -> ashlar_runner::ValidateOutcome {
        ashlar_runner::validate(a0, a1, a2, a3, a4, a5, a6).await
    }
};

// ashlar_runner::versions_of
const _: () = {
    async fn call_versions_of(
        a0: &ashlar_install::Installer,
        a1: &std::path::Path,
        a2: &ashlar_config::Tree,
        a3: &mut ashlar_diag::Sources,
    ) -> Result<
        Vec<(
            ashlar_addr::Provider,
            ashlar_addr::Version,
            ashlar_install::Hashes,
        )>,
        ashlar_diag::Diags,
    > {
        ashlar_runner::versions_of(a0, a1, a2, a3).await
    }
};

// ashlar_runner::with_evaluation_limits
const _: () = {
    fn call_with_evaluation_limits<T>(a0: impl FnOnce() -> T) -> T {
        ashlar_runner::with_evaluation_limits::<T>(a0)
    }
};
