//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_config::About as _;
use ashlar_config::About::{Action as _, Provider as _, Resource as _};
use ashlar_config::Absent as _;
use ashlar_config::Absent::{Refused as _, Unknown as _};
use ashlar_config::ActionConfig as _;
use ashlar_config::ActionTrigger as _;
use ashlar_config::Ask as _;
use ashlar_config::BLOCK_SPECS as _;
use ashlar_config::BackendBlock as _;
use ashlar_config::BlockSpec as _;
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
use ashlar_config::LoadedModule as _;
use ashlar_config::Local as _;
use ashlar_config::LocalBackend as _;
use ashlar_config::Member as _;
use ashlar_config::MissingValuePolicy as _;
use ashlar_config::MissingValuePolicy::{Refused as _, Unknown as _};
use ashlar_config::Module as _;
use ashlar_config::ModuleCall as _;
use ashlar_config::ModuleRequest as _;
use ashlar_config::ModuleResolver as _;
use ashlar_config::ModuleSteps as _;
use ashlar_config::Moved as _;
use ashlar_config::Origin as _;
use ashlar_config::Origin::{Direct as _, File as _, Shared as _};
use ashlar_config::Output as _;
use ashlar_config::PassedProvider as _;
use ashlar_config::ProviderBlock as _;
use ashlar_config::ProviderMeta as _;
use ashlar_config::ProviderRef as _;
use ashlar_config::ProviderValidator as _;
use ashlar_config::Provisioner as _;
use ashlar_config::Question as _;
use ashlar_config::Removed as _;
use ashlar_config::RequiredProvider as _;
use ashlar_config::Resolved as _;
use ashlar_config::ResolvedModule as _;
use ashlar_config::ResolvedVariables as _;
use ashlar_config::ResourceConfig as _;
use ashlar_config::Shape as _;
use ashlar_config::Tree as _;
use ashlar_config::TriggerEvent as _;
use ashlar_config::TriggerEvent::{AfterCreate as _, AfterUpdate as _, BeforeCreate as _, BeforeUpdate as _};
use ashlar_config::ValidationRequest as _;
use ashlar_config::ValidationTarget as _;
use ashlar_config::ValidationTarget::{Action as _, Provider as _, Resource as _};
use ashlar_config::apply_time_variables as _;
use ashlar_config::ask_nobody as _;
use ashlar_config::backend_type as _;
use ashlar_config::check_ephemeral_values as _;
use ashlar_config::check_reference as _;
use ashlar_config::check_schemas as _;
use ashlar_config::check_supported_features as _;
use ashlar_config::connection_schema as _;
use ashlar_config::cycle_error as _;
use ashlar_config::ephemeral_faults as _;
use ashlar_config::import_address as _;
use ashlar_config::import_elements as _;
use ashlar_config::import_target as _;
use ashlar_config::is_config as _;
use ashlar_config::is_cycle as _;
use ashlar_config::is_query as _;
use ashlar_config::limits as _;
use ashlar_config::load as _;
use ashlar_config::load_query as _;
use ashlar_config::missing_configurations as _;
use ashlar_config::missing_provider as _;
use ashlar_config::parse_values_file as _;
use ashlar_config::provisioner_forms as _;
use ashlar_config::provisioner_schema as _;
use ashlar_config::provisioner_schemas as _;
use ashlar_config::read_root as _;
use ashlar_config::resolve_traversal as _;
use ashlar_config::resolve_variables as _;
use ashlar_config::self_references as _;
use ashlar_config::self_referencing_expansions as _;
use ashlar_config::self_repetitions as _;
use ashlar_config::skip_provider_validation as _;
use ashlar_config::source as _;
use ashlar_config::source::ModuleSource as _;
use ashlar_config::source::ModuleSource::{Local as _, Registry as _, Remote as _};
use ashlar_config::source::RegistryModule as _;
use ashlar_config::source::RemotePackage as _;
use ashlar_config::source::SourceError as _;
use ashlar_config::source::SourceError::{Malformed as _, NoKind as _};
use ashlar_config::source::SourceFault as _;
use ashlar_config::source::SourceFault::{Malformed as _, NoKind as _};
use ashlar_config::source::clean as _;
use ashlar_config::to_be_given_again as _;
use ashlar_config::variables_at_apply as _;

// ashlar_config::About
const _: () = {
    fn same_type<'t>(value: std::marker::PhantomData<ashlar_config::About<'t>>) {
        let _: std::marker::PhantomData<ashlar_config::ValidationTarget<'t>> = value;
    }
};

// ashlar_config::Absent
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_config::Absent>) {
        let _: std::marker::PhantomData<ashlar_config::MissingValuePolicy> = value;
    }
};

// ashlar_config::ActionConfig
const _: () = {
    fn fields(value: ashlar_config::ActionConfig) {
        let _: *const Option<ashlar_syntax::Expr> = &value.count;
        let _: *const Option<ashlar_syntax::Expr> = &value.for_each;
        let _: *const ashlar_addr::LocalProvider = &value.local_provider;
        let _: *const bool = &value.is_provider_named;
        let _: *const ashlar_addr::ProviderConfig = &value.provider_config;
        let _: *const ashlar_syntax::Body = &value.body;
        let _: *const Option<ashlar_diag::Span> = &value.open;
        let _: *const ashlar_diag::Span = &value.kind;
        let _: *const ashlar_diag::Span = &value.header;
        let _ = ashlar_config::ActionConfig {
            count: value.count,
            for_each: value.for_each,
            local_provider: value.local_provider,
            is_provider_named: value.is_provider_named,
            provider_config: value.provider_config,
            body: value.body,
            open: value.open,
            kind: value.kind,
            header: value.header,
        };
    }
    fn traits_0(value: ashlar_config::ActionConfig) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_config::ActionTrigger
const _: () = {
    fn fields(value: ashlar_config::ActionTrigger) {
        let _: *const Vec<ashlar_config::TriggerEvent> = &value.events;
        let _: *const Option<ashlar_syntax::Expr> = &value.condition;
        let _: *const Vec<ashlar_syntax::Expr> = &value.actions;
        let _: *const ashlar_diag::Span = &value.header;
        let _ = ashlar_config::ActionTrigger {
            events: value.events,
            condition: value.condition,
            actions: value.actions,
            header: value.header,
        };
    }
    fn traits_0(value: ashlar_config::ActionTrigger) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_config::Ask
const _: () = {
    fn same_type<'a>(value: std::marker::PhantomData<ashlar_config::Ask<'a>>) {
        let _: std::marker::PhantomData<
            dyn Fn(&[ashlar_config::ValidationRequest<'_>]) -> Vec<ashlar_diag::Diags> + 'a,
        > = value;
    }
};

// ashlar_config::BLOCK_SPECS
const _: () = {
    const _: &[ashlar_config::BlockSpec] = ashlar_config::BLOCK_SPECS;
};

// ashlar_config::BackendBlock
const _: () = {
    fn call_read(
        a0: &ashlar_config::Files,
        a1: ashlar_value::Dialect,
        a2: &mut ashlar_diag::Sources,
    ) -> (Option<ashlar_config::BackendBlock>, ashlar_diag::Diags) {
        <ashlar_config::BackendBlock>::read(a0, a1, a2)
    }
    fn call_kind<'this>(a0: &'this ashlar_config::BackendBlock) -> &'this str {
        <ashlar_config::BackendBlock>::kind(a0)
    }
    fn call_module<'this>(a0: &'this ashlar_config::BackendBlock) -> &'this ashlar_config::Module {
        <ashlar_config::BackendBlock>::module(a0)
    }
    fn call_add_file(
        a0: &mut ashlar_config::BackendBlock,
        a1: std::sync::Arc<str>,
        a2: std::sync::Arc<str>,
        a3: &mut ashlar_diag::Sources,
    ) -> ashlar_diag::Diags {
        <ashlar_config::BackendBlock>::add_file(a0, a1, a2, a3)
    }
    fn call_set(a0: &mut ashlar_config::BackendBlock, a1: &str, a2: &str) {
        <ashlar_config::BackendBlock>::set(a0, a1, a2)
    }
    fn call_evaluate(
        a0: &ashlar_config::BackendBlock,
        a1: &std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::Input>,
        a2: &str,
        a3: Option<std::sync::Arc<dyn ashlar_funcs::FunctionContext>>,
        a4: &mut ashlar_diag::Sources,
    ) -> Result<std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value>, ashlar_diag::Diags>
    {
        <ashlar_config::BackendBlock>::evaluate(a0, a1, a2, a3, a4)
    }
    fn traits_0(value: ashlar_config::BackendBlock) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_config::BlockSpec
const _: () = {
    fn fields(value: ashlar_config::BlockSpec) {
        let _: *const &'static str = &value.block;
        let _: *const &'static str = &value.file;
        let _: *const ashlar_eval::Shape = &value.shape;
        let _: *const ashlar_eval::Shape = &value.opentofu;
        let _ = ashlar_config::BlockSpec {
            block: value.block,
            file: value.file,
            shape: value.shape,
            opentofu: value.opentofu,
        };
    }
    fn traits_0(value: ashlar_config::BlockSpec) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_config::Calls
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_config::Calls>) {
        let _: std::marker::PhantomData<Vec<(std::sync::Arc<str>, ashlar_addr::InstanceKey)>> = value;
    }
};

// ashlar_config::Check
const _: () = {
    fn fields(value: ashlar_config::Check) {
        let _: *const Vec<ashlar_eval::CheckRule> = &value.asserts;
        let _: *const Option<ashlar_addr::Resource> = &value.data;
        let _: *const ashlar_diag::Span = &value.header;
        let _ = ashlar_config::Check {
            asserts: value.asserts,
            data: value.data,
            header: value.header,
        };
    }
    fn traits_0(value: ashlar_config::Check) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_config::DependsOn
const _: () = {
    fn fields(value: ashlar_config::DependsOn) {
        let _: *const ashlar_eval::Subject = &value.subject;
        let _: *const ashlar_diag::Span = &value.span;
        let _: *const ashlar_syntax::Traversal = &value.traversal;
        let _ = ashlar_config::DependsOn {
            subject: value.subject,
            span: value.span,
            traversal: value.traversal,
        };
    }
    fn traits_0(value: ashlar_config::DependsOn) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_config::Endpoint
const _: () = {
    fn fields(value: ashlar_config::Endpoint) {
        let _: *const Vec<(std::sync::Arc<str>, ashlar_addr::InstanceKey)> = &value.module;
        let _: *const Option<(ashlar_addr::Resource, ashlar_addr::InstanceKey)> = &value.resource;
        let _: *const ashlar_diag::Span = &value.span;
        let _ = ashlar_config::Endpoint {
            module: value.module,
            resource: value.resource,
            span: value.span,
        };
    }
    fn traits_0(value: ashlar_config::Endpoint) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_config::FORMS
const _: () = {
    const _: &[ashlar_config::BlockSpec] = ashlar_config::FORMS;
};

// ashlar_config::Files
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_config::Files>) {
        let _: std::marker::PhantomData<Vec<(std::sync::Arc<str>, std::sync::Arc<str>)>> = value;
    }
};

// ashlar_config::Form
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_config::Form>) {
        let _: std::marker::PhantomData<ashlar_config::BlockSpec> = value;
    }
};

// ashlar_config::FoundModule
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_config::FoundModule>) {
        let _: std::marker::PhantomData<ashlar_config::ResolvedModule> = value;
    }
};

// ashlar_config::IgnoreChanges
const _: () = {
    fn variants(value: &ashlar_config::IgnoreChanges) {
        match value {
            ashlar_config::IgnoreChanges::None => {}
            ashlar_config::IgnoreChanges::All => {}
            ashlar_config::IgnoreChanges::Paths(f_0) => {
                let _: *const Vec<(ashlar_value::Path, ashlar_diag::Span)> = f_0;
            }
        }
    }
    fn traits_0(
        value: ashlar_config::IgnoreChanges,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default {
        value
    }
};

// ashlar_config::Import
const _: () = {
    fn fields(value: ashlar_config::Import) {
        let _: *const Option<ashlar_syntax::Expr> = &value.id;
        let _: *const Option<ashlar_syntax::Expr> = &value.identity;
        let _: *const ashlar_syntax::Expr = &value.to;
        let _: *const (ashlar_addr::Module, ashlar_addr::Resource) = &value.resource;
        let _: *const Option<ashlar_syntax::Expr> = &value.for_each;
        let _: *const Option<ashlar_config::ProviderRef> = &value.provider;
        let _: *const Option<ashlar_diag::Span> = &value.provider_span;
        let _: *const ashlar_diag::Span = &value.header;
        let _ = ashlar_config::Import {
            id: value.id,
            identity: value.identity,
            to: value.to,
            resource: value.resource,
            for_each: value.for_each,
            provider: value.provider,
            provider_span: value.provider_span,
            header: value.header,
        };
    }
    fn call_computed_keys<'this>(
        a0: &'this ashlar_config::Import,
    ) -> impl Iterator<Item = &'this ashlar_syntax::Expr> {
        <ashlar_config::Import>::computed_keys(a0)
    }
    fn traits_0(value: ashlar_config::Import) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_config::Input
const _: () = {
    fn fields(value: ashlar_config::Input) {
        let _: *const ashlar_config::InputValue = &value.value;
        let _: *const ashlar_config::Origin = &value.origin;
        let _ = ashlar_config::Input {
            value: value.value,
            origin: value.origin,
        };
    }
    fn traits_0(value: ashlar_config::Input) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_config::InputValue
const _: () = {
    fn variants(value: &ashlar_config::InputValue) {
        match value {
            ashlar_config::InputValue::Text(f_0) => {
                let _: *const std::sync::Arc<str> = f_0;
            }
            ashlar_config::InputValue::Value(f_0, f_1) => {
                let _: *const ashlar_value::Value = f_0;
                let _: *const Option<ashlar_diag::Span> = f_1;
            }
        }
    }
    fn traits_0(value: ashlar_config::InputValue) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_config::Library
const _: () = {
    struct AllMethods<T>(T);
    impl<T> ashlar_config::Library for AllMethods<T> {
        fn find(
            self: &mut Self,
            _: &ashlar_config::ModuleRequest<'_>,
        ) -> Result<ashlar_config::ResolvedModule, ashlar_diag::Diags> {
            unreachable!()
        }
        fn files(self: &Self) -> Option<std::sync::Arc<dyn ashlar_funcs::FunctionContext>> {
            unreachable!()
        }
    }
    struct RequiredMethods<T>(T);
    impl<T> ashlar_config::Library for RequiredMethods<T> {
        fn find(
            self: &mut Self,
            _: &ashlar_config::ModuleRequest<'_>,
        ) -> Result<ashlar_config::ResolvedModule, ashlar_diag::Diags> {
            unreachable!()
        }
    }
    fn object(_: &dyn ashlar_config::Library) {}
    fn traits_0(value: ()) -> impl ashlar_config::ModuleResolver {
        value
    }
};

// ashlar_config::Lifecycle
const _: () = {
    fn fields(value: ashlar_config::Lifecycle) {
        let _: *const Option<bool> = &value.create_before_destroy;
        let _: *const Option<bool> = &value.prevent_destroy;
        let _: *const Option<ashlar_syntax::Expr> = &value.prevent_destroy_when;
        let _: *const Option<ashlar_syntax::Attribute> = &value.enabled;
        let _: *const Option<ashlar_syntax::Expr> = &value.destroy;
        let _: *const ashlar_config::IgnoreChanges = &value.ignore_changes;
        let _: *const Vec<ashlar_syntax::Traversal> = &value.ignored;
        let _: *const Vec<ashlar_syntax::Expr> = &value.replace_triggered_by;
        let _: *const Vec<ashlar_config::ActionTrigger> = &value.action_triggers;
        let _: *const Vec<ashlar_eval::CheckRule> = &value.preconditions;
        let _: *const Vec<ashlar_eval::CheckRule> = &value.postconditions;
        let _ = ashlar_config::Lifecycle {
            create_before_destroy: value.create_before_destroy,
            prevent_destroy: value.prevent_destroy,
            prevent_destroy_when: value.prevent_destroy_when,
            enabled: value.enabled,
            destroy: value.destroy,
            ignore_changes: value.ignore_changes,
            ignored: value.ignored,
            replace_triggered_by: value.replace_triggered_by,
            action_triggers: value.action_triggers,
            preconditions: value.preconditions,
            postconditions: value.postconditions,
        };
    }
    fn call_keeps_objects(a0: &ashlar_config::Lifecycle) -> bool {
        <ashlar_config::Lifecycle>::keeps_objects(a0)
    }
    fn call_skips_destroy(a0: &ashlar_config::Lifecycle) -> bool {
        <ashlar_config::Lifecycle>::skips_destroy(a0)
    }
    fn traits_0(
        value: ashlar_config::Lifecycle,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default {
        value
    }
};

// ashlar_config::ListArguments
const _: () = {
    fn fields(value: ashlar_config::ListArguments) {
        let _: *const Option<ashlar_syntax::Expr> = &value.limit;
        let _: *const Option<ashlar_syntax::Expr> = &value.include_resource;
        let _: *const bool = &value.has_config;
        let _: *const ashlar_diag::Span = &value.open;
        let _ = ashlar_config::ListArguments {
            limit: value.limit,
            include_resource: value.include_resource,
            has_config: value.has_config,
            open: value.open,
        };
    }
    fn traits_0(value: ashlar_config::ListArguments) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_config::LoadedModule
const _: () = {
    fn fields(value: ashlar_config::LoadedModule) {
        let _: *const ashlar_config::Module = &value.module;
        let _: *const std::sync::Arc<str> = &value.folder;
        let _: *const std::sync::Arc<str> = &value.source;
        let _ = ashlar_config::LoadedModule {
            module: value.module,
            folder: value.folder,
            source: value.source,
        };
    }
    fn traits_0(
        value: ashlar_config::LoadedModule,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default {
        value
    }
};

// ashlar_config::Local
const _: () = {
    fn fields(value: ashlar_config::Local) {
        let _: *const ashlar_syntax::Expr = &value.expr;
        let _: *const ashlar_diag::Span = &value.declared;
        let _ = ashlar_config::Local {
            expr: value.expr,
            declared: value.declared,
        };
    }
    fn traits_0(value: ashlar_config::Local) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_config::LocalBackend
const _: () = {
    fn fields(value: ashlar_config::LocalBackend) {
        let _: *const Option<std::sync::Arc<str>> = &value.path;
        let _: *const Option<std::sync::Arc<str>> = &value.workspace_dir;
        let _: *const bool = &value.is_clear;
        let _ = ashlar_config::LocalBackend {
            path: value.path,
            workspace_dir: value.workspace_dir,
            is_clear: value.is_clear,
        };
    }
    fn traits_0(
        value: ashlar_config::LocalBackend,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq + Eq {
        value
    }
};

// ashlar_config::Member
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_config::Member>) {
        let _: std::marker::PhantomData<ashlar_config::LoadedModule> = value;
    }
};

// ashlar_config::MissingValuePolicy
const _: () = {
    fn variants(value: &ashlar_config::MissingValuePolicy) {
        match value {
            ashlar_config::MissingValuePolicy::Refused => {}
            ashlar_config::MissingValuePolicy::Unknown => {}
        }
    }
    fn traits_0(
        value: ashlar_config::MissingValuePolicy,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_config::Module
const _: () = {
    fn fields(value: ashlar_config::Module) {
        let _: *const ashlar_value::Dialect = &value.dialect;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::RequiredProvider> =
            &value.required_providers;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_eval::Variable> =
            &value.variables;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::Local> = &value.locals;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::Output> = &value.outputs;
        let _: *const std::collections::BTreeMap<ashlar_addr::LocalProvider, ashlar_config::ProviderBlock> =
            &value.providers;
        let _: *const std::collections::BTreeMap<ashlar_addr::Resource, ashlar_config::ResourceConfig> =
            &value.resources;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::ModuleCall> =
            &value.calls;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::Check> = &value.checks;
        let _: *const std::collections::BTreeMap<
            (std::sync::Arc<str>, std::sync::Arc<str>),
            ashlar_config::ActionConfig,
        > = &value.actions;
        let _: *const Vec<ashlar_config::Moved> = &value.moved;
        let _: *const Vec<ashlar_config::Removed> = &value.removed;
        let _: *const Vec<ashlar_config::Import> = &value.imports;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::ProviderMeta> =
            &value.provider_metas;
        let _: *const Vec<(ashlar_addr::Constraints, ashlar_diag::Span)> = &value.core_versions;
        let _: *const Option<ashlar_diag::Span> = &value.backend;
        let _: *const Option<ashlar_config::LocalBackend> = &value.local_backend;
        let _: *const ashlar_diag::Diags = &value.backend_faults;
        let _: *const Vec<ashlar_syntax::Attribute> = &value.backend_arguments;
        let _: *const Option<ashlar_diag::Span> = &value.cloud;
        let _: *const Option<ashlar_diag::Span> = &value.encryption;
        let _ = ashlar_config::Module {
            dialect: value.dialect,
            required_providers: value.required_providers,
            variables: value.variables,
            locals: value.locals,
            outputs: value.outputs,
            providers: value.providers,
            resources: value.resources,
            calls: value.calls,
            checks: value.checks,
            actions: value.actions,
            moved: value.moved,
            removed: value.removed,
            imports: value.imports,
            provider_metas: value.provider_metas,
            core_versions: value.core_versions,
            backend: value.backend,
            local_backend: value.local_backend,
            backend_faults: value.backend_faults,
            backend_arguments: value.backend_arguments,
            cloud: value.cloud,
            encryption: value.encryption,
        };
    }
    fn call_provisioners<'this>(
        a0: &'this ashlar_config::Module,
    ) -> impl Iterator<Item = &'this ashlar_config::Provisioner> {
        <ashlar_config::Module>::provisioners(a0)
    }
    fn call_source_of(a0: &ashlar_config::Module, a1: &str) -> ashlar_addr::Provider {
        <ashlar_config::Module>::source_of(a0, a1)
    }
    fn call_requirements(
        a0: &ashlar_config::Module,
    ) -> std::collections::BTreeMap<ashlar_addr::Provider, ashlar_addr::Constraints> {
        <ashlar_config::Module>::requirements(a0)
    }
    fn call_provider_meta<'this>(
        a0: &'this ashlar_config::Module,
        a1: &ashlar_addr::Provider,
    ) -> Option<&'this ashlar_config::ProviderMeta> {
        <ashlar_config::Module>::provider_meta(a0, a1)
    }
    fn call_function_provider(
        a0: &ashlar_config::Module,
        a1: &str,
        a2: &std::collections::BTreeMap<
            ashlar_addr::Provider,
            std::sync::Arc<ashlar_value::schema::ProviderSchema>,
        >,
    ) -> Option<(
        ashlar_addr::Provider,
        std::sync::Arc<ashlar_value::schema::ProviderSchema>,
    )> {
        <ashlar_config::Module>::function_provider(a0, a1, a2)
    }
    fn traits_0(
        value: ashlar_config::Module,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default {
        value
    }
};

// ashlar_config::ModuleCall
const _: () = {
    fn fields(value: ashlar_config::ModuleCall) {
        let _: *const Option<ashlar_syntax::Expr> = &value.source;
        let _: *const Option<ashlar_syntax::Expr> = &value.version;
        let _: *const Option<ashlar_syntax::Expr> = &value.count;
        let _: *const Option<ashlar_syntax::Expr> = &value.for_each;
        let _: *const Option<ashlar_syntax::Attribute> = &value.enabled;
        let _: *const Vec<ashlar_config::PassedProvider> = &value.providers;
        let _: *const Option<Vec<ashlar_config::DependsOn>> = &value.depends_on;
        let _: *const ashlar_diag::Diags = &value.depends_on_faults;
        let _: *const bool = &value.ignore_nested_deprecations;
        let _: *const ashlar_syntax::Body = &value.body;
        let _: *const ashlar_diag::Span = &value.open;
        let _: *const ashlar_diag::Span = &value.header;
        let _ = ashlar_config::ModuleCall {
            source: value.source,
            version: value.version,
            count: value.count,
            for_each: value.for_each,
            enabled: value.enabled,
            providers: value.providers,
            depends_on: value.depends_on,
            depends_on_faults: value.depends_on_faults,
            ignore_nested_deprecations: value.ignore_nested_deprecations,
            body: value.body,
            open: value.open,
            header: value.header,
        };
    }
    fn call_provider_keys<'this>(
        a0: &'this ashlar_config::ModuleCall,
    ) -> impl Iterator<Item = &'this ashlar_syntax::Expr> {
        <ashlar_config::ModuleCall>::provider_keys(a0)
    }
    fn traits_0(value: ashlar_config::ModuleCall) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_config::ModuleRequest
const _: () = {
    fn fields<'a>(value: ashlar_config::ModuleRequest<'a>) {
        let _: *const &'a ashlar_addr::Module = &value.path;
        let _: *const &'a ashlar_config::source::ModuleSource = &value.source;
        let _: *const &'a ashlar_addr::Constraints = &value.version;
        let _: *const &'a str = &value.from;
        let _: *const ashlar_diag::Span = &value.span;
        let _ = ashlar_config::ModuleRequest {
            path: value.path,
            source: value.source,
            version: value.version,
            from: value.from,
            span: value.span,
        };
    }
    fn traits_0<'a>(value: ashlar_config::ModuleRequest<'a>) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_config::ModuleResolver
const _: () = {
    struct AllMethods<T>(T);
    impl<T> ashlar_config::ModuleResolver for AllMethods<T> {
        fn find(
            self: &mut Self,
            _: &ashlar_config::ModuleRequest<'_>,
        ) -> Result<ashlar_config::ResolvedModule, ashlar_diag::Diags> {
            unreachable!()
        }
        fn files(self: &Self) -> Option<std::sync::Arc<dyn ashlar_funcs::FunctionContext>> {
            unreachable!()
        }
    }
    struct RequiredMethods<T>(T);
    impl<T> ashlar_config::ModuleResolver for RequiredMethods<T> {
        fn find(
            self: &mut Self,
            _: &ashlar_config::ModuleRequest<'_>,
        ) -> Result<ashlar_config::ResolvedModule, ashlar_diag::Diags> {
            unreachable!()
        }
    }
    fn object(_: &dyn ashlar_config::ModuleResolver) {}
    fn traits_0(value: ()) -> impl ashlar_config::ModuleResolver {
        value
    }
};

// ashlar_config::ModuleSteps
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_config::ModuleSteps>) {
        let _: std::marker::PhantomData<Vec<(std::sync::Arc<str>, ashlar_addr::InstanceKey)>> = value;
    }
};

// ashlar_config::Moved
const _: () = {
    fn fields(value: ashlar_config::Moved) {
        let _: *const ashlar_config::Endpoint = &value.from;
        let _: *const ashlar_config::Endpoint = &value.to;
        let _: *const ashlar_diag::Span = &value.header;
        let _ = ashlar_config::Moved {
            from: value.from,
            to: value.to,
            header: value.header,
        };
    }
    fn traits_0(value: ashlar_config::Moved) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_config::Origin
const _: () = {
    fn variants(value: &ashlar_config::Origin) {
        match value {
            ashlar_config::Origin::File(f_0) => {
                let _: *const std::sync::Arc<str> = f_0;
            }
            ashlar_config::Origin::Shared => {}
            ashlar_config::Origin::Direct => {}
        }
    }
    fn traits_0(
        value: ashlar_config::Origin,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_config::Output
const _: () = {
    fn fields(value: ashlar_config::Output) {
        let _: *const ashlar_syntax::Expr = &value.value;
        let _: *const ashlar_value::Type = &value.ty;
        let _: *const Option<ashlar_eval::Defaults> = &value.defaults;
        let _: *const bool = &value.sensitive;
        let _: *const bool = &value.ephemeral;
        let _: *const Option<(std::sync::Arc<str>, ashlar_diag::Span)> = &value.deprecated;
        let _: *const Option<String> = &value.description;
        let _: *const Vec<ashlar_config::DependsOn> = &value.depends_on;
        let _: *const ashlar_diag::Diags = &value.depends_on_faults;
        let _: *const Vec<ashlar_eval::CheckRule> = &value.preconditions;
        let _: *const ashlar_diag::Span = &value.header;
        let _ = ashlar_config::Output {
            value: value.value,
            ty: value.ty,
            defaults: value.defaults,
            sensitive: value.sensitive,
            ephemeral: value.ephemeral,
            deprecated: value.deprecated,
            description: value.description,
            depends_on: value.depends_on,
            depends_on_faults: value.depends_on_faults,
            preconditions: value.preconditions,
            header: value.header,
        };
    }
    fn call_expressions<'this>(
        a0: &'this ashlar_config::Output,
    ) -> impl Iterator<Item = &'this ashlar_syntax::Expr> {
        <ashlar_config::Output>::expressions(a0)
    }
    fn traits_0(value: ashlar_config::Output) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_config::PassedProvider
const _: () = {
    fn fields(value: ashlar_config::PassedProvider) {
        let _: *const ashlar_config::ProviderRef = &value.child;
        let _: *const ashlar_config::ProviderRef = &value.parent;
        let _ = ashlar_config::PassedProvider {
            child: value.child,
            parent: value.parent,
        };
    }
    fn traits_0(value: ashlar_config::PassedProvider) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_config::ProviderBlock
const _: () = {
    fn fields(value: ashlar_config::ProviderBlock) {
        let _: *const ashlar_syntax::Body = &value.body;
        let _: *const Option<(std::sync::Arc<str>, ashlar_diag::Span)> = &value.version;
        let _: *const Option<ashlar_syntax::Expr> = &value.for_each;
        let _: *const Option<std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value>> =
            &value.instances;
        let _: *const ashlar_diag::Span = &value.header;
        let _ = ashlar_config::ProviderBlock {
            body: value.body,
            version: value.version,
            for_each: value.for_each,
            instances: value.instances,
            header: value.header,
        };
    }
    fn traits_0(value: ashlar_config::ProviderBlock) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_config::ProviderMeta
const _: () = {
    fn fields(value: ashlar_config::ProviderMeta) {
        let _: *const ashlar_syntax::Body = &value.body;
        let _: *const ashlar_diag::Span = &value.provider;
        let _: *const ashlar_diag::Span = &value.header;
        let _ = ashlar_config::ProviderMeta {
            body: value.body,
            provider: value.provider,
            header: value.header,
        };
    }
    fn traits_0(value: ashlar_config::ProviderMeta) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_config::ProviderRef
const _: () = {
    fn fields(value: ashlar_config::ProviderRef) {
        let _: *const ashlar_addr::LocalProvider = &value.local;
        let _: *const Option<ashlar_syntax::Expr> = &value.key;
        let _: *const ashlar_diag::Span = &value.span;
        let _ = ashlar_config::ProviderRef {
            local: value.local,
            key: value.key,
            span: value.span,
        };
    }
    fn traits_0(value: ashlar_config::ProviderRef) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_config::ProviderValidator
const _: () = {
    fn same_type<'a>(value: std::marker::PhantomData<ashlar_config::ProviderValidator<'a>>) {
        let _: std::marker::PhantomData<
            dyn Fn(&[ashlar_config::ValidationRequest<'_>]) -> Vec<ashlar_diag::Diags> + 'a,
        > = value;
    }
};

// ashlar_config::Provisioner
const _: () = {
    fn fields(value: ashlar_config::Provisioner) {
        let _: *const std::sync::Arc<str> = &value.kind;
        let _: *const bool = &value.on_destroy;
        let _: *const bool = &value.tolerated;
        let _: *const ashlar_syntax::Body = &value.body;
        let _: *const Option<ashlar_syntax::Body> = &value.connection;
        let _: *const ashlar_diag::Span = &value.open;
        let _: *const ashlar_diag::Span = &value.kind_span;
        let _: *const ashlar_diag::Span = &value.header;
        let _ = ashlar_config::Provisioner {
            kind: value.kind,
            on_destroy: value.on_destroy,
            tolerated: value.tolerated,
            body: value.body,
            connection: value.connection,
            open: value.open,
            kind_span: value.kind_span,
            header: value.header,
        };
    }
    fn call_connection_within(
        a0: &ashlar_config::Provisioner,
        a1: Option<&ashlar_syntax::Body>,
    ) -> Option<ashlar_syntax::Body> {
        <ashlar_config::Provisioner>::connection_within(a0, a1)
    }
    fn call_effective_connection(
        a0: &ashlar_config::Provisioner,
        a1: Option<&ashlar_syntax::Body>,
    ) -> Option<ashlar_syntax::Body> {
        <ashlar_config::Provisioner>::effective_connection(a0, a1)
    }
    fn traits_0(value: ashlar_config::Provisioner) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_config::Question
const _: () = {
    fn same_type<'t>(value: std::marker::PhantomData<ashlar_config::Question<'t>>) {
        let _: std::marker::PhantomData<ashlar_config::ValidationRequest<'t>> = value;
    }
};

// ashlar_config::Removed
const _: () = {
    fn fields(value: ashlar_config::Removed) {
        let _: *const ashlar_addr::Module = &value.module;
        let _: *const Option<ashlar_addr::Resource> = &value.resource;
        let _: *const bool = &value.destroy;
        let _: *const Option<ashlar_syntax::Body> = &value.connection;
        let _: *const Vec<ashlar_config::Provisioner> = &value.provisioners;
        let _: *const ashlar_diag::Span = &value.header;
        let _ = ashlar_config::Removed {
            module: value.module,
            resource: value.resource,
            destroy: value.destroy,
            connection: value.connection,
            provisioners: value.provisioners,
            header: value.header,
        };
    }
    fn traits_0(value: ashlar_config::Removed) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_config::RequiredProvider
const _: () = {
    fn fields(value: ashlar_config::RequiredProvider) {
        let _: *const ashlar_addr::Provider = &value.source;
        let _: *const Option<(std::sync::Arc<str>, ashlar_diag::Span)> = &value.version;
        let _: *const Vec<Option<std::sync::Arc<str>>> = &value.aliases;
        let _: *const ashlar_diag::Span = &value.declared;
        let _ = ashlar_config::RequiredProvider {
            source: value.source,
            version: value.version,
            aliases: value.aliases,
            declared: value.declared,
        };
    }
    fn traits_0(
        value: ashlar_config::RequiredProvider,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_config::Resolved
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_config::Resolved>) {
        let _: std::marker::PhantomData<ashlar_config::ResolvedVariables> = value;
    }
};

// ashlar_config::ResolvedModule
const _: () = {
    fn fields(value: ashlar_config::ResolvedModule) {
        let _: *const std::sync::Arc<str> = &value.folder;
        let _: *const ashlar_config::Files = &value.files;
        let _ = ashlar_config::ResolvedModule {
            folder: value.folder,
            files: value.files,
        };
    }
    fn traits_0(value: ashlar_config::ResolvedModule) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_config::ResolvedVariables
const _: () = {
    fn fields(value: ashlar_config::ResolvedVariables) {
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value> = &value.values;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value> = &value.given;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_diag::Span> = &value.places;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_diag::Diags> = &value.refused;
        let _ = ashlar_config::ResolvedVariables {
            values: value.values,
            given: value.given,
            places: value.places,
            refused: value.refused,
        };
    }
    fn traits_0(
        value: ashlar_config::ResolvedVariables,
    ) -> impl Send + Sync + Unpin + std::fmt::Debug + Default {
        value
    }
};

// ashlar_config::ResourceConfig
const _: () = {
    fn fields(value: ashlar_config::ResourceConfig) {
        let _: *const Option<ashlar_syntax::Expr> = &value.count;
        let _: *const Option<ashlar_syntax::Expr> = &value.for_each;
        let _: *const ashlar_addr::LocalProvider = &value.local_provider;
        let _: *const bool = &value.is_provider_named;
        let _: *const Option<ashlar_syntax::Expr> = &value.provider_key;
        let _: *const Option<ashlar_diag::Span> = &value.provider_span;
        let _: *const ashlar_addr::ProviderConfig = &value.provider_config;
        let _: *const Option<(ashlar_addr::Module, ashlar_syntax::Expr)> = &value.passed_key;
        let _: *const Vec<ashlar_config::DependsOn> = &value.depends_on;
        let _: *const ashlar_diag::Diags = &value.depends_on_faults;
        let _: *const ashlar_config::Lifecycle = &value.lifecycle;
        let _: *const Option<ashlar_syntax::Body> = &value.connection;
        let _: *const Vec<ashlar_config::Provisioner> = &value.provisioners;
        let _: *const Option<std::sync::Arc<str>> = &value.check;
        let _: *const Option<ashlar_config::ListArguments> = &value.list;
        let _: *const ashlar_syntax::Body = &value.body;
        let _: *const ashlar_diag::Span = &value.kind;
        let _: *const ashlar_diag::Span = &value.header;
        let _ = ashlar_config::ResourceConfig {
            count: value.count,
            for_each: value.for_each,
            local_provider: value.local_provider,
            is_provider_named: value.is_provider_named,
            provider_key: value.provider_key,
            provider_span: value.provider_span,
            provider_config: value.provider_config,
            passed_key: value.passed_key,
            depends_on: value.depends_on,
            depends_on_faults: value.depends_on_faults,
            lifecycle: value.lifecycle,
            connection: value.connection,
            provisioners: value.provisioners,
            check: value.check,
            list: value.list,
            body: value.body,
            kind: value.kind,
            header: value.header,
        };
    }
    fn call_provisioner_bodies<'this>(
        a0: &'this ashlar_config::ResourceConfig,
    ) -> impl Iterator<Item = (&'this ashlar_syntax::Body, &'static ashlar_value::schema::Block)> {
        <ashlar_config::ResourceConfig>::provisioner_bodies(a0)
    }
    fn call_has_conditions(a0: &ashlar_config::ResourceConfig) -> bool {
        <ashlar_config::ResourceConfig>::has_conditions(a0)
    }
    fn call_expressions<'this>(
        a0: &'this ashlar_config::ResourceConfig,
    ) -> impl Iterator<Item = &'this ashlar_syntax::Expr> {
        <ashlar_config::ResourceConfig>::expressions(a0)
    }
    fn traits_0(value: ashlar_config::ResourceConfig) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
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
        let _: *const std::collections::BTreeMap<ashlar_addr::Module, ashlar_config::LoadedModule> =
            &value.members;
        let _ = ashlar_config::Tree {
            members: value.members,
        };
    }
    fn call_provider_of_made_up(
        a0: &ashlar_config::Tree,
        a1: &ashlar_addr::ConfigResource,
    ) -> Option<ashlar_addr::ProviderConfig> {
        <ashlar_config::Tree>::provider_of_made_up(a0, a1)
    }
    fn call_root<'this>(a0: &'this ashlar_config::Tree) -> &'this ashlar_config::Module {
        <ashlar_config::Tree>::root(a0)
    }
    fn call_root_member<'this>(a0: &'this ashlar_config::Tree) -> &'this ashlar_config::LoadedModule {
        <ashlar_config::Tree>::root_member(a0)
    }
    fn call_resource<'this>(
        a0: &'this ashlar_config::Tree,
        a1: &ashlar_addr::ConfigResource,
    ) -> Option<&'this ashlar_config::ResourceConfig> {
        <ashlar_config::Tree>::resource(a0, a1)
    }
    fn call_action<'this>(
        a0: &'this ashlar_config::Tree,
        a1: &ashlar_addr::ConfigAction,
    ) -> Option<&'this ashlar_config::ActionConfig> {
        <ashlar_config::Tree>::action(a0, a1)
    }
    fn call_removed<'this>(
        a0: &'this ashlar_config::Tree,
        a1: &ashlar_addr::ConfigResource,
    ) -> Option<(&'this ashlar_config::LoadedModule, &'this ashlar_config::Removed)> {
        <ashlar_config::Tree>::removed(a0, a1)
    }
    fn call_provider_block<'this>(
        a0: &'this ashlar_config::Tree,
        a1: &ashlar_addr::ProviderConfig,
    ) -> Option<&'this ashlar_config::ProviderBlock> {
        <ashlar_config::Tree>::provider_block(a0, a1)
    }
    fn call_arguments<'this>(
        a0: &'this ashlar_config::Tree,
        a1: &ashlar_addr::Module,
    ) -> std::collections::BTreeMap<std::sync::Arc<str>, &'this ashlar_syntax::Expr> {
        <ashlar_config::Tree>::arguments(a0, a1)
    }
    fn call_requirements(
        a0: &ashlar_config::Tree,
    ) -> std::collections::BTreeMap<ashlar_addr::Provider, ashlar_addr::Constraints> {
        <ashlar_config::Tree>::requirements(a0)
    }
    fn call_provider_of_undeclared_import(
        a0: &ashlar_config::Tree,
        a1: &ashlar_addr::ConfigResource,
    ) -> Option<ashlar_addr::ProviderConfig> {
        <ashlar_config::Tree>::provider_of_undeclared_import(a0, a1)
    }
    fn call_call<'this>(
        a0: &'this ashlar_config::Tree,
        a1: &ashlar_addr::Module,
    ) -> Option<(ashlar_addr::Module, &'this ashlar_config::ModuleCall)> {
        <ashlar_config::Tree>::call(a0, a1)
    }
    fn traits_0(value: ashlar_config::Tree) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default {
        value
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
        }
    }
    fn call_word(a0: ashlar_config::TriggerEvent) -> &'static str {
        <ashlar_config::TriggerEvent>::word(a0)
    }
    fn name_all() {
        let _: [ashlar_config::TriggerEvent; 4] = <ashlar_config::TriggerEvent>::ALL;
    }
    fn call_keyword(a0: ashlar_config::TriggerEvent) -> &'static str {
        <ashlar_config::TriggerEvent>::keyword(a0)
    }
    fn call_is_before(a0: ashlar_config::TriggerEvent) -> bool {
        <ashlar_config::TriggerEvent>::is_before(a0)
    }
    fn traits_0(
        value: ashlar_config::TriggerEvent,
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

// ashlar_config::ValidationRequest
const _: () = {
    fn fields<'t>(value: ashlar_config::ValidationRequest<'t>) {
        let _: *const &'t ashlar_addr::ProviderConfig = &value.provider;
        let _: *const ashlar_config::ValidationTarget<'t> = &value.about;
        let _: *const &'t ashlar_syntax::Body = &value.body;
        let _: *const ashlar_value::Value = &value.config;
        let _ = ashlar_config::ValidationRequest {
            provider: value.provider,
            about: value.about,
            body: value.body,
            config: value.config,
        };
    }
    fn traits_0<'t>(value: ashlar_config::ValidationRequest<'t>) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_config::ValidationTarget
const _: () = {
    fn variants<'t>(value: &ashlar_config::ValidationTarget<'t>) {
        match value {
            ashlar_config::ValidationTarget::Provider => {}
            ashlar_config::ValidationTarget::Resource(f_0, f_1) => {
                let _: *const &'t ashlar_addr::Resource = f_0;
                let _: *const &'t ashlar_addr::Module = f_1;
            }
            ashlar_config::ValidationTarget::Action(f_0, f_1) => {
                let _: *const &'t std::sync::Arc<str> = f_0;
                let _: *const String = f_1;
            }
        }
    }
    fn traits_0<'t>(
        value: ashlar_config::ValidationTarget<'t>,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_config::apply_time_variables
const _: () = {
    fn call_apply_time_variables(
        a0: &ashlar_config::Module,
        a1: &std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::Input>,
    ) -> std::collections::BTreeSet<std::sync::Arc<str>> {
        ashlar_config::apply_time_variables(a0, a1)
    }
};

// ashlar_config::ask_nobody
const _: () = {
    fn call_ask_nobody(a0: &[ashlar_config::ValidationRequest<'_>]) -> Vec<ashlar_diag::Diags> {
        ashlar_config::ask_nobody(a0)
    }
};

// ashlar_config::backend_type
const _: () = {
    fn call_backend_type(a0: &ashlar_config::Files, a1: ashlar_value::Dialect) -> Option<String> {
        ashlar_config::backend_type(a0, a1)
    }
};

// ashlar_config::check_ephemeral_values
const _: () = {
    fn call_check_ephemeral_values(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::schema::Block,
        a2: &str,
        a3: &ashlar_syntax::Body,
    ) -> ashlar_diag::Diags {
        ashlar_config::check_ephemeral_values(a0, a1, a2, a3)
    }
};

// ashlar_config::check_reference
const _: () = {
    fn call_check_reference(
        a0: &ashlar_config::Module,
        a1: &ashlar_eval::Reference<'_>,
    ) -> ashlar_diag::Diags {
        ashlar_config::check_reference(a0, a1)
    }
};

// ashlar_config::check_schemas
const _: () = {
    fn call_check_schemas(
        a0: &ashlar_config::Tree,
        a1: &dyn Fn(&ashlar_addr::Provider) -> Option<std::sync::Arc<ashlar_value::schema::ProviderSchema>>,
        a2: &dyn ashlar_funcs::FunctionContext,
        a3: &ashlar_config::ProviderValidator<'_>,
    ) -> ashlar_diag::Diags {
        ashlar_config::check_schemas(a0, a1, a2, a3)
    }
};

// ashlar_config::check_supported_features
const _: () = {
    fn call_check_supported_features(a0: &ashlar_config::Tree) -> ashlar_diag::Diags {
        ashlar_config::check_supported_features(a0)
    }
};

// ashlar_config::connection_schema
const _: () = {
    fn call_connection_schema() -> &'static ashlar_value::schema::Block {
        ashlar_config::connection_schema()
    }
};

// ashlar_config::cycle_error
const _: () = {
    fn call_cycle_error(a0: &[String], a1: &str) -> ashlar_diag::Diag {
        ashlar_config::cycle_error(a0, a1)
    }
};

// ashlar_config::ephemeral_faults
const _: () = {
    fn call_ephemeral_faults(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::schema::Block,
        a2: &str,
        a3: &ashlar_syntax::Body,
    ) -> ashlar_diag::Diags {
        ashlar_config::ephemeral_faults(a0, a1, a2, a3)
    }
};

// ashlar_config::import_address
const _: () = {
    fn call_import_address(
        a0: &ashlar_syntax::Traversal,
    ) -> Result<
        (
            ashlar_config::ModuleSteps,
            ashlar_addr::Resource,
            ashlar_addr::InstanceKey,
        ),
        ashlar_diag::Diags,
    > {
        ashlar_config::import_address(a0)
    }
};

// ashlar_config::import_elements
const _: () = {
    fn call_import_elements(
        a0: &ashlar_syntax::Expr,
        a1: &dyn ashlar_eval::Scope,
    ) -> Result<Option<Vec<(ashlar_value::Value, ashlar_value::Value)>>, ashlar_diag::Diags> {
        ashlar_config::import_elements(a0, a1)
    }
};

// ashlar_config::import_target
const _: () = {
    fn call_import_target(
        a0: &ashlar_syntax::Expr,
        a1: Option<&(ashlar_value::Value, ashlar_value::Value)>,
        a2: &dyn ashlar_eval::Scope,
    ) -> Result<ashlar_addr::ResourceInstance, ashlar_diag::Diags> {
        ashlar_config::import_target(a0, a1, a2)
    }
};

// ashlar_config::is_config
const _: () = {
    fn call_is_config(a0: &str, a1: ashlar_value::Dialect) -> bool {
        ashlar_config::is_config(a0, a1)
    }
};

// ashlar_config::is_cycle
const _: () = {
    fn call_is_cycle(a0: &ashlar_diag::Diag) -> bool {
        ashlar_config::is_cycle(a0)
    }
};

// ashlar_config::is_query
const _: () = {
    fn call_is_query(a0: &str) -> bool {
        ashlar_config::is_query(a0)
    }
};

// ashlar_config::limits
const _: () = {
    fn call_limits(a0: &ashlar_config::Tree) -> ashlar_diag::Diags {
        ashlar_config::limits(a0)
    }
};

// ashlar_config::load
const _: () = {
    fn call_load(
        a0: ashlar_config::Files,
        a1: ashlar_value::Dialect,
        a2: &std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::Input>,
        a3: &mut dyn ashlar_config::ModuleResolver,
        a4: &mut ashlar_diag::Sources,
    ) -> (ashlar_config::Tree, ashlar_diag::Diags) {
        ashlar_config::load(a0, a1, a2, a3, a4)
    }
};

// ashlar_config::load_query
const _: () = {
    fn call_load_query(
        a0: ashlar_config::Files,
        a1: ashlar_config::Files,
        a2: ashlar_value::Dialect,
        a3: &std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::Input>,
        a4: &mut dyn ashlar_config::ModuleResolver,
        a5: &mut ashlar_diag::Sources,
    ) -> (ashlar_config::Tree, ashlar_diag::Diags) {
        ashlar_config::load_query(a0, a1, a2, a3, a4, a5)
    }
};

// ashlar_config::missing_configurations
const _: () = {
    fn call_missing_configurations(a0: &ashlar_config::Tree) -> ashlar_diag::Diags {
        ashlar_config::missing_configurations(a0)
    }
};

// ashlar_config::missing_provider
const _: () = {
    fn call_missing_provider(a0: &ashlar_config::Tree) -> Option<ashlar_diag::Diag> {
        ashlar_config::missing_provider(a0)
    }
};

// ashlar_config::parse_values_file
const _: () = {
    fn call_parse_values_file(
        a0: impl Into<std::sync::Arc<str>>,
        a1: impl Into<std::sync::Arc<str>>,
        a2: &mut ashlar_diag::Sources,
    ) -> (
        std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::Input>,
        ashlar_diag::Diags,
    ) {
        ashlar_config::parse_values_file(a0, a1, a2)
    }
};

// ashlar_config::provisioner_forms
const _: () = {
    fn call_provisioner_forms() -> [(&'static str, &'static ashlar_value::schema::Block); 4] {
        ashlar_config::provisioner_forms()
    }
};

// ashlar_config::provisioner_schema
const _: () = {
    fn call_provisioner_schema(a0: &str) -> Option<&'static ashlar_value::schema::Block> {
        ashlar_config::provisioner_schema(a0)
    }
};

// ashlar_config::provisioner_schemas
const _: () = {
    fn call_provisioner_schemas() -> [(&'static str, &'static ashlar_value::schema::Block); 4] {
        ashlar_config::provisioner_schemas()
    }
};

// ashlar_config::read_root
const _: () = {
    fn call_read_root(
        a0: &ashlar_config::Files,
        a1: ashlar_value::Dialect,
        a2: &mut ashlar_diag::Sources,
    ) -> (ashlar_config::Module, ashlar_diag::Diags) {
        ashlar_config::read_root(a0, a1, a2)
    }
};

// ashlar_config::resolve_traversal
const _: () = {
    fn call_resolve_traversal(
        a0: &ashlar_syntax::Expr,
        a1: fn(&ashlar_syntax::Expr) -> ashlar_diag::Diags,
        a2: impl Fn(&ashlar_syntax::Expr) -> Result<ashlar_value::Value, ashlar_diag::Diags>,
    ) -> Result<ashlar_syntax::Traversal, ashlar_diag::Diags> {
        ashlar_config::resolve_traversal(a0, a1, a2)
    }
};

// ashlar_config::resolve_variables
const _: () = {
    fn call_resolve_variables(
        a0: &ashlar_config::Module,
        a1: &std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::Input>,
        a2: ashlar_config::MissingValuePolicy,
        a3: &mut ashlar_diag::Sources,
    ) -> (ashlar_config::ResolvedVariables, ashlar_diag::Diags) {
        ashlar_config::resolve_variables(a0, a1, a2, a3)
    }
};

// ashlar_config::self_references
const _: () = {
    fn call_self_references(
        a0: &ashlar_addr::Resource,
        a1: &ashlar_config::ResourceConfig,
        a2: &ashlar_value::schema::Schema,
    ) -> ashlar_diag::Diags {
        ashlar_config::self_references(a0, a1, a2)
    }
};

// ashlar_config::self_referencing_expansions
const _: () = {
    fn call_self_referencing_expansions(a0: &ashlar_config::Module) -> ashlar_diag::Diags {
        ashlar_config::self_referencing_expansions(a0)
    }
};

// ashlar_config::self_repetitions
const _: () = {
    fn call_self_repetitions(a0: &ashlar_config::Module) -> ashlar_diag::Diags {
        ashlar_config::self_repetitions(a0)
    }
};

// ashlar_config::skip_provider_validation
const _: () = {
    fn call_skip_provider_validation(a0: &[ashlar_config::ValidationRequest<'_>]) -> Vec<ashlar_diag::Diags> {
        ashlar_config::skip_provider_validation(a0)
    }
};

// ashlar_config::source::ModuleSource
const _: () = {
    fn variants(value: &ashlar_config::source::ModuleSource) {
        match value {
            ashlar_config::source::ModuleSource::Local(f_0) => {
                let _: *const std::sync::Arc<str> = f_0;
            }
            ashlar_config::source::ModuleSource::Registry(f_0) => {
                let _: *const ashlar_config::source::RegistryModule = f_0;
            }
            ashlar_config::source::ModuleSource::Remote(f_0) => {
                let _: *const ashlar_config::source::RemotePackage = f_0;
            }
        }
    }
    fn call_parse(
        a0: &str,
        a1: bool,
    ) -> Result<ashlar_config::source::ModuleSource, ashlar_config::source::SourceError> {
        <ashlar_config::source::ModuleSource>::parse(a0, a1)
    }
    fn traits_0(
        value: ashlar_config::source::ModuleSource,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + PartialOrd + Ord + std::fmt::Display
    {
        value
    }
};

// ashlar_config::source::RegistryModule
const _: () = {
    fn fields(value: ashlar_config::source::RegistryModule) {
        let _: *const std::sync::Arc<str> = &value.host;
        let _: *const std::sync::Arc<str> = &value.namespace;
        let _: *const std::sync::Arc<str> = &value.name;
        let _: *const std::sync::Arc<str> = &value.system;
        let _: *const std::sync::Arc<str> = &value.folder;
        let _ = ashlar_config::source::RegistryModule {
            host: value.host,
            namespace: value.namespace,
            name: value.name,
            system: value.system,
            folder: value.folder,
        };
    }
    fn traits_0(
        value: ashlar_config::source::RegistryModule,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + PartialOrd + Ord {
        value
    }
};

// ashlar_config::source::RemotePackage
const _: () = {
    fn fields(value: ashlar_config::source::RemotePackage) {
        let _: *const Option<std::sync::Arc<str>> = &value.getter;
        let _: *const std::sync::Arc<str> = &value.address;
        let _: *const std::sync::Arc<str> = &value.folder;
        let _ = ashlar_config::source::RemotePackage {
            getter: value.getter,
            address: value.address,
            folder: value.folder,
        };
    }
    fn traits_0(
        value: ashlar_config::source::RemotePackage,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + PartialOrd + Ord {
        value
    }
};

// ashlar_config::source::SourceError
const _: () = {
    fn variants(value: &ashlar_config::source::SourceError) {
        match value {
            ashlar_config::source::SourceError::NoKind => {}
            ashlar_config::source::SourceError::Malformed(f_0) => {
                let _: *const String = f_0;
            }
        }
    }
    fn traits_0(
        value: ashlar_config::source::SourceError,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_config::source::SourceFault
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_config::source::SourceFault>) {
        let _: std::marker::PhantomData<ashlar_config::source::SourceError> = value;
    }
};

// ashlar_config::source::clean
const _: () = {
    fn call_clean(a0: &str) -> String {
        ashlar_config::source::clean(a0)
    }
};

// ashlar_config::to_be_given_again
const _: () = {
    fn call_to_be_given_again(
        a0: &ashlar_config::Module,
        a1: &std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::Input>,
    ) -> std::collections::BTreeSet<std::sync::Arc<str>> {
        ashlar_config::to_be_given_again(a0, a1)
    }
};

// ashlar_config::variables_at_apply
const _: () = {
    fn call_variables_at_apply(
        a0: &ashlar_config::Module,
        a1: &std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value>,
        a2: &std::collections::BTreeSet<std::sync::Arc<str>>,
        a3: &std::collections::BTreeMap<std::sync::Arc<str>, ashlar_config::Input>,
        a4: &mut ashlar_diag::Sources,
    ) -> (
        std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value>,
        ashlar_diag::Diags,
    ) {
        ashlar_config::variables_at_apply(a0, a1, a2, a3, a4)
    }
};
