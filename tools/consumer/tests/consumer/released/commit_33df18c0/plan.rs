//! Recorded by `cargo xtask record-api` from commit 33df18c0. Do not edit.

use ashlar_plan::Action as _;
use ashlar_plan::Action::{
    Create as _, CreateThenDelete as _, Delete as _, DeleteThenCreate as _, Forget as _,
    ForgetThenCreate as _, NoOp as _, Read as _, Update as _,
};
use ashlar_plan::CallSite as _;
use ashlar_plan::Change as _;
use ashlar_plan::Check as _;
use ashlar_plan::CheckStatus as _;
use ashlar_plan::CheckStatus::{Error as _, Fail as _, Pass as _, Unknown as _};
use ashlar_plan::DeferredChange as _;
use ashlar_plan::DeferredReason as _;
use ashlar_plan::DeferredReason::{
    AbsentPrereq as _, DeferredPrereq as _, InstanceCountUnknown as _, ProviderConfigUnknown as _,
    ResourceConfigUnknown as _, Unknown as _,
};
use ashlar_plan::DependencyOrder as _;
use ashlar_plan::Drifted as _;
use ashlar_plan::Engine as _;
use ashlar_plan::Expansion as _;
use ashlar_plan::Expansion::{Count as _, ForEach as _, Single as _, Switched as _, Unknown as _};
use ashlar_plan::FinalValues as _;
use ashlar_plan::FunctionResults as _;
use ashlar_plan::Hooks as _;
use ashlar_plan::Importing as _;
use ashlar_plan::Importing::{Id as _, Identity as _};
use ashlar_plan::Inputs as _;
use ashlar_plan::InstanceScope as _;
use ashlar_plan::Instances as _;
use ashlar_plan::Invocation as _;
use ashlar_plan::Line as _;
use ashlar_plan::Listing as _;
use ashlar_plan::LocalFiles as _;
use ashlar_plan::Mode as _;
use ashlar_plan::Mode::{Destroy as _, Normal as _, RefreshOnly as _};
use ashlar_plan::ModuleValues as _;
use ashlar_plan::NoHooks as _;
use ashlar_plan::Op as _;
use ashlar_plan::Op::{
    Action as _, Assert as _, Call as _, Check as _, Close as _, Configure as _, Delete as _, Drop as _,
    Forget as _, Invoke as _, Join as _, Local as _, Open as _, Output as _, Read as _, Release as _,
    Settle as _, Validate as _, Variable as _, Write as _,
};
use ashlar_plan::Options as _;
use ashlar_plan::Order as _;
use ashlar_plan::OutputChange as _;
use ashlar_plan::PackagePin as _;
use ashlar_plan::Plan as _;
use ashlar_plan::PlanResult as _;
use ashlar_plan::Planned as _;
use ashlar_plan::ProgressReporter as _;
use ashlar_plan::ProviderPin as _;
use ashlar_plan::Reason as _;
use ashlar_plan::Reason::{
    DeleteBecauseCountIndex as _, DeleteBecauseEachKey as _, DeleteBecauseEnabledFalse as _,
    DeleteBecauseNoModule as _, DeleteBecauseNoMoveTarget as _, DeleteBecauseNoResourceConfig as _,
    DeleteBecauseWrongRepetition as _, ForgotBecauseLifecycleDestroyInConfig as _,
    ForgotBecauseLifecycleDestroyInState as _, ReadBecauseCheckNested as _, ReadBecauseConfigUnknown as _,
    ReadBecauseDependencyPending as _, ReplaceBecauseCannotUpdate as _, ReplaceBecauseTainted as _,
    ReplaceByRequest as _, ReplaceByTriggers as _,
};
use ashlar_plan::Repetition as _;
use ashlar_plan::Schemas as _;
use ashlar_plan::Selection as _;
use ashlar_plan::Step as _;
use ashlar_plan::StepId as _;
use ashlar_plan::StepLine as _;
use ashlar_plan::Summary as _;
use ashlar_plan::Trigger as _;
use ashlar_plan::Values as _;
use ashlar_plan::Watch as _;
use ashlar_plan::actions as _;
use ashlar_plan::actions::condition_holds as _;
use ashlar_plan::actions::evaluate as _;
use ashlar_plan::actions::holds as _;
use ashlar_plan::actions::merge_diagnostics as _;
use ashlar_plan::actions::schema as _;
use ashlar_plan::actions::told as _;
use ashlar_plan::actions::without_ephemeral as _;
use ashlar_plan::asserts as _;
use ashlar_plan::asserts::address as _;
use ashlar_plan::asserts::decide as _;
use ashlar_plan::asserts::downgrade_errors as _;
use ashlar_plan::asserts::evaluate as _;
use ashlar_plan::asserts::tolerated as _;
use ashlar_plan::check_address as _;
use ashlar_plan::check_blocks as _;
use ashlar_plan::check_blocks::address as _;
use ashlar_plan::check_blocks::downgrade_errors as _;
use ashlar_plan::check_blocks::evaluate as _;
use ashlar_plan::combine as _;
use ashlar_plan::digest as _;
use ashlar_plan::digest::Seed as _;
use ashlar_plan::digest::config_digest as _;
use ashlar_plan::digest::digest as _;
use ashlar_plan::digest::keyed_bytes as _;
use ashlar_plan::digest::keyed_hash as _;
use ashlar_plan::display_id as _;
use ashlar_plan::evaluate_state as _;
use ashlar_plan::expand_resource as _;
use ashlar_plan::fetch_schemas as _;
use ashlar_plan::fetch_schemas_of as _;
use ashlar_plan::generated_file as _;
use ashlar_plan::graph as _;
use ashlar_plan::graph::GraphInputs as _;
use ashlar_plan::graph::Node as _;
use ashlar_plan::graph::Node::{
    Action as _, Call as _, Check as _, Close as _, Local as _, Orphan as _, Output as _, Provider as _,
    Release as _, Request as _, Resource as _, Trigger as _, Validation as _, Variable as _,
};
use ashlar_plan::graph::PASSES as _;
use ashlar_plan::graph::Pass as _;
use ashlar_plan::graph::build as _;
use ashlar_plan::graph::build_untargeted as _;
use ashlar_plan::graph::cycle_errors as _;
use ashlar_plan::graph::orphan_provider_errors as _;
use ashlar_plan::identity_text as _;
use ashlar_plan::in_source_order as _;
use ashlar_plan::instance as _;
use ashlar_plan::instance::DecodedObject as _;
use ashlar_plan::instance::Instance as _;
use ashlar_plan::instance::Live as _;
use ashlar_plan::instance::change as _;
use ashlar_plan::instance::change::ChangeOverrides as _;
use ashlar_plan::instance::change::PlannedInstance as _;
use ashlar_plan::instance::change::Settled as _;
use ashlar_plan::instance::change::no_op as _;
use ashlar_plan::instance::conditions as _;
use ashlar_plan::instance::conditions::check as _;
use ashlar_plan::instance::conditions::check_postconditions as _;
use ashlar_plan::instance::conditions::check_postconditions_of_absent as _;
use ashlar_plan::instance::conditions::check_preconditions as _;
use ashlar_plan::instance::conditions::is_absent as _;
use ashlar_plan::instance::data as _;
use ashlar_plan::instance::data::DataOutcome as _;
use ashlar_plan::instance::managed as _;
use ashlar_plan::instance::managed::Outcome as _;
use ashlar_plan::instance::refresh as _;
use ashlar_plan::instance::refresh::deferred_fault as _;
use ashlar_plan::instance::refresh::refresh as _;
use ashlar_plan::instance::refresh::unexpected_deferral as _;
use ashlar_plan::instance::refresh::unknown_identity as _;
use ashlar_plan::instance::removal as _;
use ashlar_plan::instance::removal::Removal as _;
use ashlar_plan::instance::removal::RemovalOutcome as _;
use ashlar_plan::instance::removal::Removed as _;
use ashlar_plan::instance::stored as _;
use ashlar_plan::instance::stored::read_stored as _;
use ashlar_plan::instance::stored::to_object as _;
use ashlar_plan::is_within as _;
use ashlar_plan::known_by as _;
use ashlar_plan::known_part as _;
use ashlar_plan::locate_generated as _;
use ashlar_plan::lock as _;
use ashlar_plan::look as _;
use ashlar_plan::merge_with_state as _;
use ashlar_plan::module_nodes as _;
use ashlar_plan::module_nodes::evaluate_local as _;
use ashlar_plan::module_nodes::evaluate_variable as _;
use ashlar_plan::module_nodes::expand_module as _;
use ashlar_plan::module_nodes::validate_variable as _;
use ashlar_plan::node as _;
use ashlar_plan::node::GraphInputs as _;
use ashlar_plan::node::Node as _;
use ashlar_plan::node::Node::{
    Action as _, Call as _, Check as _, Close as _, Local as _, Orphan as _, Output as _, Provider as _,
    Release as _, Request as _, Resource as _, Trigger as _, Validation as _, Variable as _,
};
use ashlar_plan::node::PASSES as _;
use ashlar_plan::node::Pass as _;
use ashlar_plan::node::Sight as _;
use ashlar_plan::node::build as _;
use ashlar_plan::node::build_untargeted as _;
use ashlar_plan::node::build_whole as _;
use ashlar_plan::node::cycle_errors as _;
use ashlar_plan::node::cycle_faults as _;
use ashlar_plan::node::missing_provider as _;
use ashlar_plan::node::orphan_provider_errors as _;
use ashlar_plan::node::provider_faults as _;
use ashlar_plan::objchange as _;
use ashlar_plan::objchange::Ignore as _;
use ashlar_plan::objchange::Ignore::{All as _, Paths as _};
use ashlar_plan::objchange::Problem as _;
use ashlar_plan::objchange::assert_object_compatible as _;
use ashlar_plan::objchange::assert_plan_valid as _;
use ashlar_plan::objchange::empty_value as _;
use ashlar_plan::objchange::ignore_in_config as _;
use ashlar_plan::objchange::ignore_in_planned as _;
use ashlar_plan::objchange::mark_sensitive as _;
use ashlar_plan::objchange::non_null_write_only as _;
use ashlar_plan::objchange::normalize_null_blocks as _;
use ashlar_plan::objchange::null_write_only as _;
use ashlar_plan::objchange::planned_data_resource as _;
use ashlar_plan::objchange::proposed_new as _;
use ashlar_plan::objchange::required_replaces as _;
use ashlar_plan::objchange::sensitive_paths as _;
use ashlar_plan::objchange::write_only_paths as _;
use ashlar_plan::outputs as _;
use ashlar_plan::outputs::Evaluated as _;
use ashlar_plan::outputs::evaluate_output as _;
use ashlar_plan::outputs::judge as _;
use ashlar_plan::outputs::removal as _;
use ashlar_plan::parse_check_address as _;
use ashlar_plan::parts as _;
use ashlar_plan::parts::call as _;
use ashlar_plan::parts::checked_address as _;
use ashlar_plan::parts::local as _;
use ashlar_plan::parts::validation as _;
use ashlar_plan::parts::variable as _;
use ashlar_plan::plan as _;
use ashlar_plan::plan_with_hooks as _;
use ashlar_plan::provider_diags as _;
use ashlar_plan::provider_diags::locate_all as _;
use ashlar_plan::provider_diags::locate_optional as _;
use ashlar_plan::provider_diags::place_all as _;
use ashlar_plan::provider_diags::place_in as _;
use ashlar_plan::provider_diags::unplaced as _;
use ashlar_plan::show as _;
use ashlar_plan::show::Counts as _;
use ashlar_plan::show::Difference as _;
use ashlar_plan::show::RedactedChange as _;
use ashlar_plan::show::compare_plans as _;
use ashlar_plan::show::compare_values as _;
use ashlar_plan::show::declaration as _;
use ashlar_plan::show::is_of_interest as _;
use ashlar_plan::show::is_visible as _;
use ashlar_plan::show::plan_json as _;
use ashlar_plan::show::redacted_changes as _;
use ashlar_plan::show::state_json as _;
use ashlar_plan::show::summary as _;
use ashlar_plan::show::whole_plan_json as _;
use ashlar_plan::stored_value as _;
use ashlar_plan::text as _;
use ashlar_plan::text::Style as _;
use ashlar_plan::text::Style::{Colour as _, Plain as _};
use ashlar_plan::text::outputs as _;
use ashlar_plan::text::render as _;
use ashlar_plan::text::render_streamed as _;
use ashlar_plan::text::render_with_config as _;
use ashlar_plan::text::stored_object as _;
use ashlar_plan::text::stored_state as _;
use ashlar_plan::unknown_as_null as _;
use ashlar_plan::unmarked as _;
use ashlar_plan::value_beside as _;
use ashlar_plan::values_at as _;
use ashlar_plan::wire as _;
use ashlar_plan::wire::check as _;
use ashlar_plan::wire::decode as _;
use ashlar_plan::wire::encode as _;
use ashlar_plan::wire::round_trip as _;

// ashlar_plan::Action
const _: () = {
    fn variants(value: &ashlar_plan::Action) {
        match value {
            ashlar_plan::Action::NoOp => {}
            ashlar_plan::Action::Create => {}
            ashlar_plan::Action::Read => {}
            ashlar_plan::Action::Update => {}
            ashlar_plan::Action::DeleteThenCreate => {}
            ashlar_plan::Action::CreateThenDelete => {}
            ashlar_plan::Action::Delete => {}
            ashlar_plan::Action::Forget => {}
            ashlar_plan::Action::ForgetThenCreate => {}
        }
    }
    fn call_is_replace(a0: ashlar_plan::Action) -> bool {
        <ashlar_plan::Action>::is_replace(a0)
    }
    fn call_destroys(a0: ashlar_plan::Action) -> bool {
        <ashlar_plan::Action>::destroys(a0)
    }
    fn call_words(a0: ashlar_plan::Action) -> &'static [&'static str] {
        <ashlar_plan::Action>::words(a0)
    }
    fn traits_0(
        value: ashlar_plan::Action,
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

// ashlar_plan::CallSite
const _: () = {
    fn fields(value: ashlar_plan::CallSite) {
        let _: *const Option<(String, usize)> = &value.location;
        let _: *const bool = &value.is_sensitive;
        let _ = ashlar_plan::CallSite {
            location: value.location,
            is_sensitive: value.is_sensitive,
        };
    }
    fn traits_0(
        value: ashlar_plan::CallSite,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_plan::Change
const _: () = {
    fn fields(value: ashlar_plan::Change) {
        let _: *const ashlar_addr::ResourceInstance = &value.address;
        let _: *const Option<ashlar_addr::DeposedKey> = &value.deposed;
        let _: *const Option<ashlar_addr::ResourceInstance> = &value.previous_address;
        let _: *const Option<ashlar_plan::Importing> = &value.importing;
        let _: *const ashlar_addr::ProviderConfig = &value.provider;
        let _: *const ashlar_plan::Action = &value.action;
        let _: *const Option<ashlar_plan::Reason> = &value.reason;
        let _: *const ashlar_value::Value = &value.before;
        let _: *const ashlar_value::Value = &value.after;
        let _: *const Vec<ashlar_value::Path> = &value.replace_paths;
        let _: *const std::sync::Arc<[u8]> = &value.private;
        let _: *const Option<ashlar_value::Value> = &value.before_identity;
        let _: *const Option<ashlar_value::Value> = &value.after_identity;
        let _: *const Option<ashlar_addr::DeposedKey> = &value.depose_as;
        let _: *const std::sync::Arc<[ashlar_addr::ConfigResource]> = &value.dependencies;
        let _: *const bool = &value.create_before_destroy;
        let _ = ashlar_plan::Change {
            address: value.address,
            deposed: value.deposed,
            previous_address: value.previous_address,
            importing: value.importing,
            provider: value.provider,
            action: value.action,
            reason: value.reason,
            before: value.before,
            after: value.after,
            replace_paths: value.replace_paths,
            private: value.private,
            before_identity: value.before_identity,
            after_identity: value.after_identity,
            depose_as: value.depose_as,
            dependencies: value.dependencies,
            create_before_destroy: value.create_before_destroy,
        };
    }
    fn call_changed_paths(
        a0: &ashlar_plan::Change,
        a1: &ashlar_plan::Schemas,
    ) -> std::collections::BTreeSet<String> {
        <ashlar_plan::Change>::changed_paths(a0, a1)
    }
    fn call_drifted_paths(
        a0: &ashlar_plan::Change,
        a1: &ashlar_plan::Schemas,
    ) -> std::collections::BTreeSet<String> {
        <ashlar_plan::Change>::drifted_paths(a0, a1)
    }
    fn call_swapped_blocks(
        a0: &ashlar_plan::Change,
        a1: &ashlar_plan::Schemas,
    ) -> std::collections::BTreeSet<String> {
        <ashlar_plan::Change>::swapped_blocks(a0, a1)
    }
    fn call_subject(a0: &ashlar_plan::Change) -> String {
        <ashlar_plan::Change>::subject(a0)
    }
    fn call_is_effective(a0: &ashlar_plan::Change) -> bool {
        <ashlar_plan::Change>::is_effective(a0)
    }
    fn call_is_visited(a0: &ashlar_plan::Change, a1: &ashlar_config::Tree) -> bool {
        <ashlar_plan::Change>::is_visited(a0, a1)
    }
    fn traits_0(
        value: ashlar_plan::Change,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq {
        value
    }
};

// ashlar_plan::Check
const _: () = {
    fn fields(value: ashlar_plan::Check) {
        let _: *const ashlar_plan::CheckStatus = &value.status;
        let _: *const Vec<String> = &value.problems;
        let _: *const bool = &value.vacant;
        let _ = ashlar_plan::Check {
            status: value.status,
            problems: value.problems,
            vacant: value.vacant,
        };
    }
    fn call_of(a0: ashlar_plan::CheckStatus) -> ashlar_plan::Check {
        <ashlar_plan::Check>::of(a0)
    }
    fn call_and(a0: ashlar_plan::Check, a1: ashlar_plan::Check) -> ashlar_plan::Check {
        <ashlar_plan::Check>::and(a0, a1)
    }
    fn traits_0(
        value: ashlar_plan::Check,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_plan::CheckStatus
const _: () = {
    fn variants(value: &ashlar_plan::CheckStatus) {
        match value {
            ashlar_plan::CheckStatus::Pass => {}
            ashlar_plan::CheckStatus::Fail => {}
            ashlar_plan::CheckStatus::Error => {}
            ashlar_plan::CheckStatus::Unknown => {}
        }
    }
    fn call_worse(a0: ashlar_plan::CheckStatus, a1: ashlar_plan::CheckStatus) -> ashlar_plan::CheckStatus {
        <ashlar_plan::CheckStatus>::worse(a0, a1)
    }
    fn call_as_str(a0: ashlar_plan::CheckStatus) -> &'static str {
        <ashlar_plan::CheckStatus>::as_str(a0)
    }
    fn traits_0(
        value: ashlar_plan::CheckStatus,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_plan::DeferredChange
const _: () = {
    fn fields(value: ashlar_plan::DeferredChange) {
        let _: *const ashlar_plan::DeferredReason = &value.reason;
        let _: *const ashlar_plan::Change = &value.change;
        let _ = ashlar_plan::DeferredChange {
            reason: value.reason,
            change: value.change,
        };
    }
    fn traits_0(
        value: ashlar_plan::DeferredChange,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + std::fmt::Display {
        value
    }
};

// ashlar_plan::DeferredReason
const _: () = {
    fn variants(value: &ashlar_plan::DeferredReason) {
        match value {
            ashlar_plan::DeferredReason::Unknown => {}
            ashlar_plan::DeferredReason::InstanceCountUnknown => {}
            ashlar_plan::DeferredReason::ResourceConfigUnknown => {}
            ashlar_plan::DeferredReason::ProviderConfigUnknown => {}
            ashlar_plan::DeferredReason::AbsentPrereq => {}
            ashlar_plan::DeferredReason::DeferredPrereq => {}
        }
    }
    fn call_as_str(a0: ashlar_plan::DeferredReason) -> &'static str {
        <ashlar_plan::DeferredReason>::as_str(a0)
    }
    fn traits_0(
        value: ashlar_plan::DeferredReason,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + PartialEq + Eq + From<ashlar_port::Deferred>
    {
        value
    }
};

// ashlar_plan::DependencyOrder
const _: () = {
    fn call_of(
        a0: Option<&ashlar_graph::Graph<ashlar_plan::graph::Node>>,
        a1: &ashlar_graph::Graph<ashlar_plan::graph::Node>,
        a2: &ashlar_plan::graph::GraphInputs<'_>,
        a3: &dyn Fn(&ashlar_addr::ConfigResource, &ashlar_addr::InstanceKey) -> bool,
    ) -> ashlar_plan::DependencyOrder {
        <ashlar_plan::DependencyOrder>::of(a0, a1, a2, a3)
    }
    fn call_dependencies(
        a0: &ashlar_plan::DependencyOrder,
        a1: &ashlar_addr::ConfigResource,
    ) -> std::sync::Arc<[ashlar_addr::ConfigResource]> {
        <ashlar_plan::DependencyOrder>::dependencies(a0, a1)
    }
    fn call_is_created_first(a0: &ashlar_plan::DependencyOrder, a1: &ashlar_addr::ConfigResource) -> bool {
        <ashlar_plan::DependencyOrder>::is_created_first(a0, a1)
    }
    fn call_is_instance_created_first(
        a0: &ashlar_plan::DependencyOrder,
        a1: &ashlar_addr::ConfigResource,
        a2: &ashlar_addr::InstanceKey,
    ) -> bool {
        <ashlar_plan::DependencyOrder>::is_instance_created_first(a0, a1, a2)
    }
    fn traits_0(value: ashlar_plan::DependencyOrder) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_plan::Drifted
const _: () = {
    fn fields(value: ashlar_plan::Drifted) {
        let _: *const ashlar_addr::ResourceInstance = &value.address;
        let _: *const std::collections::BTreeSet<String> = &value.attributes;
        let _ = ashlar_plan::Drifted {
            address: value.address,
            attributes: value.attributes,
        };
    }
    fn traits_0(
        value: ashlar_plan::Drifted,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_plan::Engine
const _: () = {
    fn fields<'a>(value: ashlar_plan::Engine<'a>) {
        let _: *const &'a ashlar_config::Tree = &value.tree;
        let _: *const ashlar_plan::Values<'a> = &value.values;
        let _: *const &'a ashlar_plan::Schemas = &value.schemas;
        let _: *const &'a dyn ashlar_port::HostServices = &value.outside;
        let _: *const &'a dyn ashlar_port::Progress = &value.progress;
        let _: *const ashlar_plan::Mode = &value.mode;
    }
    fn call_refuse<'a>(
        a0: &ashlar_plan::Engine<'a>,
        a1: &ashlar_syntax::Body,
        a2: &ashlar_value::schema::Block,
    ) {
        <ashlar_plan::Engine<'a>>::refuse(a0, a1, a2)
    }
    fn call_failed_condition<'a>(a0: &ashlar_plan::Engine<'a>) -> ashlar_diag::Severity {
        <ashlar_plan::Engine<'a>>::failed_condition(a0)
    }
    fn call_meta<'a>(
        a0: &ashlar_plan::Engine<'a>,
        a1: &ashlar_addr::AbsResource,
    ) -> Result<Option<ashlar_value::Value>, ashlar_diag::Diags> {
        <ashlar_plan::Engine<'a>>::meta(a0, a1)
    }
    fn call_watch<'a>(
        a0: &ashlar_plan::Engine<'a>,
        a1: &ashlar_addr::ResourceInstance,
        a2: Option<ashlar_addr::DeposedKey>,
        a3: ashlar_port::Activity,
        a4: Option<ashlar_port::DisplayId>,
    ) -> ashlar_plan::ProgressReporter<'a> {
        <ashlar_plan::Engine<'a>>::watch(a0, a1, a2, a3, a4)
    }
    async fn call_with_renewals<'a, T>(a0: &ashlar_plan::Engine<'a>, a1: impl Future<Output = T>) -> T {
        <ashlar_plan::Engine<'a>>::with_renewals::<T>(a0, a1).await
    }
    async fn call_release<'a>(
        a0: &ashlar_plan::Engine<'a>,
        a1: &ashlar_addr::ConfigResource,
    ) -> Result<ashlar_diag::Diags, ashlar_diag::Diags> {
        <ashlar_plan::Engine<'a>>::release(a0, a1).await
    }
    async fn call_release_all<'a>(a0: &ashlar_plan::Engine<'a>) -> ashlar_diag::Diags {
        <ashlar_plan::Engine<'a>>::release_all(a0).await
    }
    async fn call_open<'a>(
        a0: &ashlar_plan::Engine<'a>,
        a1: &ashlar_addr::ConfigResource,
        a2: &(impl Fn(&ashlar_addr::ResourceInstance, ashlar_plan::Check) + Sync),
    ) -> Result<ashlar_diag::Diags, ashlar_diag::Diags> {
        <ashlar_plan::Engine<'a>>::open(a0, a1, a2).await
    }
    fn call_start_progress<'a>(
        a0: &ashlar_plan::Engine<'a>,
        a1: &ashlar_addr::ResourceInstance,
        a2: Option<ashlar_addr::DeposedKey>,
        a3: ashlar_port::Activity,
        a4: Option<ashlar_port::DisplayId>,
    ) -> ashlar_plan::ProgressReporter<'a> {
        <ashlar_plan::Engine<'a>>::start_progress(a0, a1, a2, a3, a4)
    }
    fn call_provider_of<'outer>(
        a0: &ashlar_plan::Engine<'outer>,
        a1: &ashlar_config::ResourceConfig,
        a2: &ashlar_plan::ModuleValues<'_>,
        a3: &ashlar_addr::ResourceInstance,
        a4: &ashlar_plan::Repetition,
    ) -> Result<ashlar_addr::ProviderConfig, ashlar_diag::Diags> {
        <ashlar_plan::Engine<'outer>>::provider_of(a0, a1, a2, a3, a4)
    }
    fn call_provider<'outer>(
        a0: &ashlar_plan::Engine<'outer>,
        a1: &ashlar_addr::ProviderConfig,
    ) -> Result<std::sync::Arc<dyn ashlar_port::Provider>, ashlar_diag::Diags> {
        <ashlar_plan::Engine<'outer>>::provider(a0, a1)
    }
    async fn call_configure<'outer>(
        a0: &ashlar_plan::Engine<'outer>,
        a1: &ashlar_addr::ProviderConfig,
        a2: bool,
    ) -> Result<ashlar_diag::Diags, ashlar_diag::Diags> {
        <ashlar_plan::Engine<'outer>>::configure(a0, a1, a2).await
    }
    fn call_provider_meta<'outer>(
        a0: &ashlar_plan::Engine<'outer>,
        a1: &ashlar_addr::AbsResource,
    ) -> Result<Option<ashlar_value::Value>, ashlar_diag::Diags> {
        <ashlar_plan::Engine<'outer>>::provider_meta(a0, a1)
    }
    async fn call_close<'outer>(a0: &ashlar_plan::Engine<'outer>) {
        <ashlar_plan::Engine<'outer>>::close(a0).await
    }
    async fn call_stop_providers<'outer>(a0: &ashlar_plan::Engine<'outer>) {
        <ashlar_plan::Engine<'outer>>::stop_providers(a0).await
    }
    async fn call_end_providers<'outer>(a0: &ashlar_plan::Engine<'outer>) {
        <ashlar_plan::Engine<'outer>>::end_providers(a0).await
    }
    fn call_new<'a>(
        a0: &'a ashlar_config::Tree,
        a1: ashlar_plan::Values<'a>,
        a2: &'a ashlar_plan::Schemas,
        a3: &'a dyn ashlar_port::Providers,
        a4: &'a dyn ashlar_port::HostServices,
        a5: &'a dyn ashlar_port::Progress,
        a6: &ashlar_plan::Options,
    ) -> ashlar_plan::Engine<'a> {
        <ashlar_plan::Engine<'a>>::new(a0, a1, a2, a3, a4, a5, a6)
    }
    fn call_report_arguments<'a>(
        a0: &ashlar_plan::Engine<'a>,
        a1: &ashlar_value::schema::Block,
        a2: &ashlar_value::Value,
    ) {
        <ashlar_plan::Engine<'a>>::report_arguments(a0, a1, a2)
    }
    fn call_with_hooks<'a>(
        a0: ashlar_plan::Engine<'a>,
        a1: &'a dyn ashlar_plan::Hooks,
    ) -> ashlar_plan::Engine<'a> {
        <ashlar_plan::Engine<'a>>::with_hooks(a0, a1)
    }
    fn call_condition_severity<'a>(a0: &ashlar_plan::Engine<'a>) -> ashlar_diag::Severity {
        <ashlar_plan::Engine<'a>>::condition_severity(a0)
    }
    fn call_record_rejection<'a>(
        a0: &ashlar_plan::Engine<'a>,
        a1: &ashlar_syntax::Body,
        a2: &ashlar_value::schema::Block,
    ) {
        <ashlar_plan::Engine<'a>>::record_rejection(a0, a1, a2)
    }
    async fn call_permit<'a, 'this>(a0: &'this ashlar_plan::Engine<'a>) -> async_lock::SemaphoreGuard<'this> {
        <ashlar_plan::Engine<'a>>::permit(a0).await
    }
    fn call_max_started<'a>(a0: &ashlar_plan::Engine<'a>) -> usize {
        <ashlar_plan::Engine<'a>>::max_started(a0)
    }
    fn call_resource_schema<'a>(
        a0: &ashlar_plan::Engine<'a>,
        a1: &ashlar_addr::Provider,
        a2: &ashlar_addr::Resource,
    ) -> Result<&'a ashlar_value::schema::Schema, ashlar_diag::Diags> {
        <ashlar_plan::Engine<'a>>::resource_schema(a0, a1, a2)
    }
    fn call_object_type<'a>(
        a0: &ashlar_plan::Engine<'a>,
        a1: &ashlar_value::schema::Schema,
    ) -> ashlar_value::Type {
        <ashlar_plan::Engine<'a>>::object_type(a0, a1)
    }
    fn traits_0<'a>(value: ashlar_plan::Engine<'a>) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_plan::Expansion
const _: () = {
    fn variants(value: &ashlar_plan::Expansion) {
        match value {
            ashlar_plan::Expansion::Single => {}
            ashlar_plan::Expansion::Switched(f_0) => {
                let _: *const bool = f_0;
            }
            ashlar_plan::Expansion::Count(f_0) => {
                let _: *const i64 = f_0;
            }
            ashlar_plan::Expansion::ForEach(f_0) => {
                let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value> = f_0;
            }
            ashlar_plan::Expansion::Unknown => {}
        }
    }
    fn call_keys(a0: &ashlar_plan::Expansion) -> Vec<ashlar_addr::InstanceKey> {
        <ashlar_plan::Expansion>::keys(a0)
    }
    fn call_contains(a0: &ashlar_plan::Expansion, a1: &ashlar_addr::InstanceKey) -> bool {
        <ashlar_plan::Expansion>::contains(a0, a1)
    }
    fn call_repetition(
        a0: &ashlar_plan::Expansion,
        a1: &ashlar_addr::InstanceKey,
    ) -> ashlar_plan::Repetition {
        <ashlar_plan::Expansion>::repetition(a0, a1)
    }
    fn traits_0(value: ashlar_plan::Expansion) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_plan::FinalValues
const _: () = {
    fn call_set(a0: &ashlar_plan::FinalValues, a1: &ashlar_addr::ResourceInstance, a2: ashlar_value::Value) {
        <ashlar_plan::FinalValues>::set(a0, a1, a2)
    }
    fn call_of(
        a0: &ashlar_plan::FinalValues,
        a1: &ashlar_addr::AbsResource,
    ) -> std::collections::BTreeMap<ashlar_addr::InstanceKey, ashlar_value::Value> {
        <ashlar_plan::FinalValues>::of(a0, a1)
    }
    fn call_remove(a0: &ashlar_plan::FinalValues, a1: &ashlar_addr::AbsResource) {
        <ashlar_plan::FinalValues>::remove(a0, a1)
    }
    fn traits_0(value: ashlar_plan::FinalValues) -> impl Send + Sync + Unpin + Default {
        value
    }
};

// ashlar_plan::FunctionResults
const _: () = {
    fn fields(value: ashlar_plan::FunctionResults) {
        let _: *const Option<ashlar_plan::LocalFiles> = &value.local_files;
    }
    fn call_agrees(
        a0: &mut ashlar_plan::FunctionResults,
        a1: &ashlar_addr::Provider,
        a2: &str,
        a3: &[ashlar_value::Value],
        a4: &ashlar_value::Value,
    ) -> bool {
        <ashlar_plan::FunctionResults>::agrees(a0, a1, a2, a3, a4)
    }
    fn call_record_call(
        a0: &mut ashlar_plan::FunctionResults,
        a1: &ashlar_addr::Provider,
        a2: &str,
        a3: &[ashlar_value::Value],
        a4: &ashlar_value::Value,
    ) -> bool {
        <ashlar_plan::FunctionResults>::record_call(a0, a1, a2, a3, a4)
    }
    fn call_record_file(
        a0: &mut ashlar_plan::FunctionResults,
        a1: &[&str],
        a2: Option<&ashlar_value::Value>,
    ) {
        <ashlar_plan::FunctionResults>::record_file(a0, a1, a2)
    }
    fn call_matches_file(
        a0: &ashlar_plan::FunctionResults,
        a1: &[&str],
        a2: Option<&ashlar_value::Value>,
    ) -> Option<bool> {
        <ashlar_plan::FunctionResults>::matches_file(a0, a1, a2)
    }
    fn call_merge(a0: &mut ashlar_plan::FunctionResults, a1: ashlar_plan::FunctionResults) {
        <ashlar_plan::FunctionResults>::merge(a0, a1)
    }
    fn call_contradicts(a0: &ashlar_plan::FunctionResults, a1: &ashlar_plan::FunctionResults) -> bool {
        <ashlar_plan::FunctionResults>::contradicts(a0, a1)
    }
    fn call_to_bytes(a0: &ashlar_plan::FunctionResults) -> Vec<u8> {
        <ashlar_plan::FunctionResults>::to_bytes(a0)
    }
    fn call_from_bytes(a0: &[u8]) -> Option<ashlar_plan::FunctionResults> {
        <ashlar_plan::FunctionResults>::from_bytes(a0)
    }
    fn traits_0(
        value: ashlar_plan::FunctionResults,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq + Eq {
        value
    }
};

// ashlar_plan::Hooks
const _: () = {
    struct AllMethods<T>(T);
    impl<T> ashlar_plan::Hooks for AllMethods<T>
    where
        Self: Sync,
    {
        fn preserved_attributes(self: &Self, _: &ashlar_addr::ResourceInstance) -> Vec<String> {
            unreachable!()
        }
        fn only_reads(self: &Self) -> bool {
            unreachable!()
        }
        fn ignores_prevent_destroy(self: &Self) -> bool {
            unreachable!()
        }
        fn destroy_ignores_imports(self: &Self) -> bool {
            unreachable!()
        }
        fn provider_evaluated(self: &Self, _: &ashlar_addr::ProviderConfig, _: &ashlar_value::Value) {
            unreachable!()
        }
        fn arguments_evaluated(self: &Self, _: &ashlar_value::Value) {
            unreachable!()
        }
    }
    struct RequiredMethods<T>(T);
    impl<T> ashlar_plan::Hooks for RequiredMethods<T> where Self: Sync {}
    fn supertraits(value: impl ashlar_plan::Hooks) -> impl Sync {
        value
    }
    fn object(_: &dyn ashlar_plan::Hooks) {}
    fn traits_0(value: ashlar_plan::NoHooks) -> impl ashlar_plan::Hooks {
        value
    }
};

// ashlar_plan::Importing
const _: () = {
    fn variants(value: &ashlar_plan::Importing) {
        match value {
            ashlar_plan::Importing::Id(f_0) => {
                let _: *const ashlar_value::Value = f_0;
            }
            ashlar_plan::Importing::Identity(f_0) => {
                let _: *const ashlar_value::Value = f_0;
            }
        }
    }
    fn call_known_by(a0: &ashlar_plan::Importing) -> Option<ashlar_port::DisplayId> {
        <ashlar_plan::Importing>::known_by(a0)
    }
    fn call_display_id(a0: &ashlar_plan::Importing) -> Option<ashlar_port::DisplayId> {
        <ashlar_plan::Importing>::display_id(a0)
    }
    fn traits_0(
        value: ashlar_plan::Importing,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq {
        value
    }
};

// ashlar_plan::Inputs
const _: () = {
    fn fields<'a>(value: ashlar_plan::Inputs<'a>) {
        let _: *const &'a ashlar_config::Tree = &value.tree;
        let _: *const Vec<(std::sync::Arc<str>, std::sync::Arc<str>)> = &value.files;
        let _: *const std::collections::BTreeMap<ashlar_addr::Module, ashlar_plan::PackagePin> =
            &value.packages;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value> = &value.variables;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_diag::Span> = &value.places;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_diag::Diags> = &value.refused;
        let _: *const std::collections::BTreeSet<std::sync::Arc<str>> = &value.given_again;
        let _: *const ashlar_state::State = &value.state;
        let _: *const ashlar_plan::Options = &value.options;
        let _: *const &'a ashlar_plan::Schemas = &value.schemas;
        let _: *const &'a dyn ashlar_port::Providers = &value.providers;
        let _: *const Vec<ashlar_plan::ProviderPin> = &value.pins;
        let _: *const &'a dyn ashlar_funcs::FunctionContext = &value.caps;
        let _: *const &'a dyn ashlar_port::HostServices = &value.outside;
        let _: *const &'a dyn ashlar_port::Progress = &value.progress;
        let _: *const String = &value.timestamp;
        let _: *const Option<std::sync::Arc<str>> = &value.generate;
        let _: *const ashlar_diag::Diags = &value.checked;
        let _: *const bool = &value.query;
        let _ = ashlar_plan::Inputs {
            tree: value.tree,
            files: value.files,
            packages: value.packages,
            variables: value.variables,
            places: value.places,
            refused: value.refused,
            given_again: value.given_again,
            state: value.state,
            options: value.options,
            schemas: value.schemas,
            providers: value.providers,
            pins: value.pins,
            caps: value.caps,
            outside: value.outside,
            progress: value.progress,
            timestamp: value.timestamp,
            generate: value.generate,
            checked: value.checked,
            query: value.query,
        };
    }
    fn traits_0<'a>(value: ashlar_plan::Inputs<'a>) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_plan::InstanceScope
const _: () = {
    fn call_with_changing_files<'v, 'a>(
        a0: ashlar_plan::InstanceScope<'v, 'a>,
    ) -> ashlar_plan::InstanceScope<'v, 'a> {
        <ashlar_plan::InstanceScope<'v, 'a>>::with_changing_files(a0)
    }
    fn traits_0<'a, 'v>(value: ashlar_plan::InstanceScope<'v, 'a>) -> impl Send + Sync + Unpin {
        value
    }
    fn traits_1<'outer>(value: ashlar_plan::InstanceScope<'outer, 'outer>) -> impl ashlar_eval::Scope {
        value
    }
};

// ashlar_plan::Instances
const _: () = {
    fn same_type<'a>(value: std::marker::PhantomData<ashlar_plan::Instances<'a>>) {
        let _: std::marker::PhantomData<std::sync::Arc<[std::sync::Arc<ashlar_plan::ModuleValues<'a>>]>> =
            value;
    }
};

// ashlar_plan::Invocation
const _: () = {
    fn fields(value: ashlar_plan::Invocation) {
        let _: *const ashlar_addr::ActionInstance = &value.action;
        let _: *const Option<ashlar_plan::Trigger> = &value.trigger;
        let _: *const ashlar_addr::ProviderConfig = &value.provider;
        let _: *const ashlar_value::Value = &value.config;
        let _ = ashlar_plan::Invocation {
            action: value.action,
            trigger: value.trigger,
            provider: value.provider,
            config: value.config,
        };
    }
    fn call_invoked(a0: &ashlar_plan::Invocation) -> ashlar_port::ActionInvocation {
        <ashlar_plan::Invocation>::invoked(a0)
    }
    fn call_is_before(a0: &ashlar_plan::Invocation) -> bool {
        <ashlar_plan::Invocation>::is_before(a0)
    }
    fn traits_0(
        value: ashlar_plan::Invocation,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq {
        value
    }
};

// ashlar_plan::Line
const _: () = {
    fn same_type<'a>(value: std::marker::PhantomData<ashlar_plan::Line<'a>>) {
        let _: std::marker::PhantomData<ashlar_plan::StepLine<'a>> = value;
    }
};

// ashlar_plan::Listing
const _: () = {
    fn fields(value: ashlar_plan::Listing) {
        let _: *const ashlar_addr::ResourceInstance = &value.address;
        let _: *const Option<ashlar_value::Value> = &value.config;
        let _: *const i64 = &value.identity_version;
        let _: *const Option<Vec<ashlar_port::ListedObject>> = &value.objects;
        let _ = ashlar_plan::Listing {
            address: value.address,
            config: value.config,
            identity_version: value.identity_version,
            objects: value.objects,
        };
    }
    fn traits_0(value: ashlar_plan::Listing) -> impl Send + Sync + Unpin + Clone {
        value
    }
};

// ashlar_plan::LocalFiles
const _: () = {
    fn fields(value: ashlar_plan::LocalFiles) {
        let _: *const i64 = &value.planned_at;
        let _: *const String = &value.directory_id;
        let _: *const std::collections::BTreeMap<(String, Vec<String>), ashlar_plan::CallSite> = &value.calls;
        let _ = ashlar_plan::LocalFiles {
            planned_at: value.planned_at,
            directory_id: value.directory_id,
            calls: value.calls,
        };
    }
    fn traits_0(
        value: ashlar_plan::LocalFiles,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_plan::Mode
const _: () = {
    fn variants(value: &ashlar_plan::Mode) {
        match value {
            ashlar_plan::Mode::Normal => {}
            ashlar_plan::Mode::Destroy => {}
            ashlar_plan::Mode::RefreshOnly => {}
        }
    }
    fn traits_0(
        value: ashlar_plan::Mode,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + Default + PartialEq + Eq + PartialOrd + Ord
    {
        value
    }
};

// ashlar_plan::ModuleValues
const _: () = {
    fn fields<'a>(value: ashlar_plan::ModuleValues<'a>) {
        let _: *const ashlar_addr::ModuleInstance = &value.address;
        let _: *const ashlar_plan::Repetition = &value.repetition;
    }
    fn call_module<'a>(a0: &ashlar_plan::ModuleValues<'a>) -> &'a ashlar_config::Module {
        <ashlar_plan::ModuleValues<'a>>::module(a0)
    }
    fn call_set_variable<'a>(a0: &ashlar_plan::ModuleValues<'a>, a1: &str, a2: ashlar_value::Value) {
        <ashlar_plan::ModuleValues<'a>>::set_variable(a0, a1, a2)
    }
    fn call_set_local<'a>(a0: &ashlar_plan::ModuleValues<'a>, a1: &str, a2: ashlar_value::Value) {
        <ashlar_plan::ModuleValues<'a>>::set_local(a0, a1, a2)
    }
    fn call_set_resource<'a>(
        a0: &ashlar_plan::ModuleValues<'a>,
        a1: &ashlar_addr::Resource,
        a2: ashlar_value::Value,
    ) {
        <ashlar_plan::ModuleValues<'a>>::set_resource(a0, a1, a2)
    }
    fn call_action<'a, 'this>(
        a0: &'this ashlar_plan::ModuleValues<'a>,
        a1: &std::sync::Arc<str>,
        a2: &std::sync::Arc<str>,
    ) -> Option<&'this std::collections::BTreeMap<ashlar_addr::InstanceKey, ashlar_value::Value>> {
        <ashlar_plan::ModuleValues<'a>>::action(a0, a1, a2)
    }
    fn call_set_output<'a>(a0: &ashlar_plan::ModuleValues<'a>, a1: &str, a2: ashlar_value::Value) {
        <ashlar_plan::ModuleValues<'a>>::set_output(a0, a1, a2)
    }
    fn call_resource<'a, 'this>(
        a0: &'this ashlar_plan::ModuleValues<'a>,
        a1: &ashlar_addr::Resource,
    ) -> Option<&'this ashlar_value::Value> {
        <ashlar_plan::ModuleValues<'a>>::resource(a0, a1)
    }
    fn call_scope<'a, 'this>(
        a0: &'this ashlar_plan::ModuleValues<'a>,
    ) -> ashlar_plan::InstanceScope<'this, 'a> {
        <ashlar_plan::ModuleValues<'a>>::scope(a0)
    }
    fn call_instance_scope<'a, 'this>(
        a0: &'this ashlar_plan::ModuleValues<'a>,
        a1: ashlar_plan::Repetition,
        a2: Option<ashlar_value::Value>,
    ) -> ashlar_plan::InstanceScope<'this, 'a> {
        <ashlar_plan::ModuleValues<'a>>::instance_scope(a0, a1, a2)
    }
    fn call_has_expanded<'a>(a0: &ashlar_plan::ModuleValues<'a>, a1: &str) -> bool {
        <ashlar_plan::ModuleValues<'a>>::has_expanded(a0, a1)
    }
    fn traits_0<'a>(value: ashlar_plan::ModuleValues<'a>) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_plan::NoHooks
const _: () = {
    fn fields(value: ashlar_plan::NoHooks) {
        let _ = ashlar_plan::NoHooks;
    }
    fn traits_0(value: ashlar_plan::NoHooks) -> impl Send + Sync + Unpin + ashlar_plan::Hooks {
        value
    }
};

// ashlar_plan::Op
const _: () = {
    fn variants(value: &ashlar_plan::Op) {
        match value {
            ashlar_plan::Op::Configure(f_0) => {
                let _: *const ashlar_addr::ProviderConfig = f_0;
            }
            ashlar_plan::Op::Call(f_0) => {
                let _: *const ashlar_addr::Module = f_0;
            }
            ashlar_plan::Op::Variable(f_0, f_1) => {
                let _: *const ashlar_addr::Module = f_0;
                let _: *const std::sync::Arc<str> = f_1;
            }
            ashlar_plan::Op::Validate(f_0, f_1) => {
                let _: *const ashlar_addr::Module = f_0;
                let _: *const std::sync::Arc<str> = f_1;
            }
            ashlar_plan::Op::Local(f_0, f_1) => {
                let _: *const ashlar_addr::Module = f_0;
                let _: *const std::sync::Arc<str> = f_1;
            }
            ashlar_plan::Op::Write(f_0) => {
                let _: *const usize = f_0;
            }
            ashlar_plan::Op::Read(f_0) => {
                let _: *const usize = f_0;
            }
            ashlar_plan::Op::Delete(f_0) => {
                let _: *const usize = f_0;
            }
            ashlar_plan::Op::Drop(f_0) => {
                let _: *const usize = f_0;
            }
            ashlar_plan::Op::Forget(f_0) => {
                let _: *const usize = f_0;
            }
            ashlar_plan::Op::Assert(f_0) => {
                let _: *const usize = f_0;
            }
            ashlar_plan::Op::Settle(f_0) => {
                let _: *const ashlar_addr::ConfigResource = f_0;
            }
            ashlar_plan::Op::Join(f_0) => {
                let _: *const u32 = f_0;
            }
            ashlar_plan::Op::Output(f_0, f_1) => {
                let _: *const ashlar_addr::Module = f_0;
                let _: *const std::sync::Arc<str> = f_1;
            }
            ashlar_plan::Op::Close(f_0) => {
                let _: *const ashlar_addr::Module = f_0;
            }
            ashlar_plan::Op::Check(f_0, f_1) => {
                let _: *const ashlar_addr::Module = f_0;
                let _: *const std::sync::Arc<str> = f_1;
            }
            ashlar_plan::Op::Action(f_0) => {
                let _: *const ashlar_addr::ConfigAction = f_0;
            }
            ashlar_plan::Op::Invoke(f_0) => {
                let _: *const usize = f_0;
            }
            ashlar_plan::Op::Open(f_0) => {
                let _: *const ashlar_addr::ConfigResource = f_0;
            }
            ashlar_plan::Op::Release(f_0) => {
                let _: *const ashlar_addr::ConfigResource = f_0;
            }
        }
    }
    fn traits_0(
        value: ashlar_plan::Op,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + PartialOrd + Ord + std::hash::Hash
    {
        value
    }
};

// ashlar_plan::Options
const _: () = {
    fn fields(value: ashlar_plan::Options) {
        let _: *const ashlar_plan::Mode = &value.mode;
        let _: *const bool = &value.refresh;
        let _: *const Vec<ashlar_addr::ResourceInstance> = &value.replace;
        let _: *const usize = &value.parallelism;
        let _: *const String = &value.workspace;
        let _: *const ashlar_value::Dialect = &value.dialect;
        let _: *const Vec<ashlar_addr::ActionInstance> = &value.invoke;
        let _: *const ashlar_plan::Selection = &value.selection;
        let _: *const bool = &value.allow_deferral;
        let _ = ashlar_plan::Options {
            mode: value.mode,
            refresh: value.refresh,
            replace: value.replace,
            parallelism: value.parallelism,
            workspace: value.workspace,
            dialect: value.dialect,
            invoke: value.invoke,
            selection: value.selection,
            allow_deferral: value.allow_deferral,
        };
    }
    fn traits_0(
        value: ashlar_plan::Options,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + Default {
        value
    }
};

// ashlar_plan::Order
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_plan::Order>) {
        let _: std::marker::PhantomData<ashlar_plan::DependencyOrder> = value;
    }
};

// ashlar_plan::OutputChange
const _: () = {
    fn fields(value: ashlar_plan::OutputChange) {
        let _: *const ashlar_plan::Action = &value.action;
        let _: *const ashlar_value::Value = &value.before;
        let _: *const ashlar_value::Value = &value.after;
        let _: *const (bool, bool) = &value.sensitive;
        let _ = ashlar_plan::OutputChange {
            action: value.action,
            before: value.before,
            after: value.after,
            sensitive: value.sensitive,
        };
    }
    fn traits_0(
        value: ashlar_plan::OutputChange,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq {
        value
    }
};

// ashlar_plan::PackagePin
const _: () = {
    fn fields(value: ashlar_plan::PackagePin) {
        let _: *const String = &value.source;
        let _: *const Option<String> = &value.version;
        let _: *const String = &value.revision;
        let _: *const String = &value.digest;
        let _ = ashlar_plan::PackagePin {
            source: value.source,
            version: value.version,
            revision: value.revision,
            digest: value.digest,
        };
    }
    fn traits_0(
        value: ashlar_plan::PackagePin,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + PartialOrd + Ord {
        value
    }
};

// ashlar_plan::Plan
const _: () = {
    fn fields(value: ashlar_plan::Plan) {
        let _: *const ashlar_plan::Options = &value.options;
        let _: *const Vec<(std::sync::Arc<str>, std::sync::Arc<str>)> = &value.config;
        let _: *const std::collections::BTreeMap<ashlar_addr::Module, std::sync::Arc<str>> = &value.modules;
        let _: *const std::collections::BTreeMap<ashlar_addr::Module, ashlar_plan::PackagePin> =
            &value.packages;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value> = &value.variables;
        let _: *const std::collections::BTreeSet<std::sync::Arc<str>> = &value.given_again;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value> = &value.given;
        let _: *const ashlar_state::State = &value.previous_state;
        let _: *const ashlar_state::State = &value.prior_state;
        let _: *const Vec<ashlar_plan::Change> = &value.changes;
        let _: *const Vec<ashlar_plan::DeferredChange> = &value.deferred;
        let _: *const Vec<ashlar_plan::Change> = &value.drift;
        let _: *const std::collections::BTreeMap<std::sync::Arc<str>, ashlar_plan::OutputChange> =
            &value.outputs;
        let _: *const std::collections::BTreeMap<String, ashlar_plan::Check> = &value.checks;
        let _: *const Vec<ashlar_plan::Step> = &value.steps;
        let _: *const Vec<ashlar_plan::ProviderPin> = &value.providers;
        let _: *const ashlar_plan::FunctionResults = &value.functions;
        let _: *const String = &value.timestamp;
        let _: *const bool = &value.errored;
        let _: *const Vec<ashlar_plan::Invocation> = &value.invocations;
        let _: *const std::collections::BTreeMap<ashlar_addr::ResourceInstance, std::sync::Arc<str>> =
            &value.generated;
        let _: *const std::collections::BTreeMap<
            ashlar_addr::ModuleInstance,
            std::collections::BTreeSet<std::sync::Arc<str>>,
        > = &value.module_outputs;
        let _ = ashlar_plan::Plan {
            options: value.options,
            config: value.config,
            modules: value.modules,
            packages: value.packages,
            variables: value.variables,
            given_again: value.given_again,
            given: value.given,
            previous_state: value.previous_state,
            prior_state: value.prior_state,
            changes: value.changes,
            deferred: value.deferred,
            drift: value.drift,
            outputs: value.outputs,
            checks: value.checks,
            steps: value.steps,
            providers: value.providers,
            functions: value.functions,
            timestamp: value.timestamp,
            errored: value.errored,
            invocations: value.invocations,
            generated: value.generated,
            module_outputs: value.module_outputs,
        };
    }
    fn call_relevant_drift(a0: &ashlar_plan::Plan, a1: &ashlar_plan::Schemas) -> Vec<ashlar_plan::Drifted> {
        <ashlar_plan::Plan>::relevant_drift(a0, a1)
    }
    fn call_is_explained_by(
        a0: &ashlar_plan::Plan,
        a1: &[ashlar_plan::Drifted],
        a2: &ashlar_plan::Schemas,
    ) -> bool {
        <ashlar_plan::Plan>::is_explained_by(a0, a1, a2)
    }
    fn call_found_same_objects(
        a0: &ashlar_plan::Plan,
        a1: &ashlar_plan::Plan,
        a2: ashlar_addr::Mode,
    ) -> bool {
        <ashlar_plan::Plan>::found_same_objects(a0, a1, a2)
    }
    fn call_is_remainder_of(
        a0: &ashlar_plan::Plan,
        a1: &ashlar_plan::Plan,
        a2: &ashlar_plan::Schemas,
    ) -> bool {
        <ashlar_plan::Plan>::is_remainder_of(a0, a1, a2)
    }
    fn call_vanished(
        a0: &ashlar_plan::Plan,
    ) -> Vec<(ashlar_addr::ResourceInstance, Option<ashlar_addr::DeposedKey>)> {
        <ashlar_plan::Plan>::vanished(a0)
    }
    fn call_wants_approval(a0: &ashlar_plan::Plan) -> bool {
        <ashlar_plan::Plan>::wants_approval(a0)
    }
    fn call_found_out(a0: &ashlar_plan::Plan) -> Option<ashlar_state::State> {
        <ashlar_plan::Plan>::found_out(a0)
    }
    fn call_base_fault(a0: &ashlar_plan::Plan, a1: &ashlar_state::State) -> Option<ashlar_diag::Diag> {
        <ashlar_plan::Plan>::base_fault(a0, a1)
    }
    fn call_state_to_save(a0: &ashlar_plan::Plan) -> Option<ashlar_state::State> {
        <ashlar_plan::Plan>::state_to_save(a0)
    }
    fn call_stale_state_error(a0: &ashlar_plan::Plan, a1: &ashlar_state::State) -> Option<ashlar_diag::Diag> {
        <ashlar_plan::Plan>::stale_state_error(a0, a1)
    }
    fn call_is_applyable(a0: &ashlar_plan::Plan) -> bool {
        <ashlar_plan::Plan>::is_applyable(a0)
    }
    fn call_is_complete(a0: &ashlar_plan::Plan) -> bool {
        <ashlar_plan::Plan>::is_complete(a0)
    }
    fn call_wants_apply(a0: &ashlar_plan::Plan) -> bool {
        <ashlar_plan::Plan>::wants_apply(a0)
    }
    fn call_has_changes(a0: &ashlar_plan::Plan) -> bool {
        <ashlar_plan::Plan>::has_changes(a0)
    }
    fn call_summary(a0: &ashlar_plan::Plan) -> ashlar_plan::Summary {
        <ashlar_plan::Plan>::summary(a0)
    }
    fn traits_0(value: ashlar_plan::Plan) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq {
        value
    }
};

// ashlar_plan::PlanResult
const _: () = {
    fn fields(value: ashlar_plan::PlanResult) {
        let _: *const Option<ashlar_plan::Plan> = &value.plan;
        let _: *const ashlar_diag::Diags = &value.diags;
        let _: *const Vec<ashlar_plan::Listing> = &value.listings;
        let _ = ashlar_plan::PlanResult {
            plan: value.plan,
            diags: value.diags,
            listings: value.listings,
        };
    }
    fn traits_0(value: ashlar_plan::PlanResult) -> impl Send + Sync + Unpin + Default {
        value
    }
};

// ashlar_plan::Planned
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_plan::Planned>) {
        let _: std::marker::PhantomData<ashlar_plan::PlanResult> = value;
    }
};

// ashlar_plan::ProgressReporter
const _: () = {
    fn call_completed<'outer>(a0: ashlar_plan::ProgressReporter<'outer>, a1: Option<ashlar_port::DisplayId>) {
        <ashlar_plan::ProgressReporter<'outer>>::completed(a0, a1)
    }
    fn traits_0<'e>(value: ashlar_plan::ProgressReporter<'e>) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_plan::ProviderPin
const _: () = {
    fn fields(value: ashlar_plan::ProviderPin) {
        let _: *const ashlar_addr::Provider = &value.provider;
        let _: *const String = &value.version;
        let _: *const String = &value.digest;
        let _ = ashlar_plan::ProviderPin {
            provider: value.provider,
            version: value.version,
            digest: value.digest,
        };
    }
    fn traits_0(
        value: ashlar_plan::ProviderPin,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + PartialOrd + Ord {
        value
    }
};

// ashlar_plan::Reason
const _: () = {
    fn variants(value: &ashlar_plan::Reason) {
        match value {
            ashlar_plan::Reason::ReplaceBecauseTainted => {}
            ashlar_plan::Reason::ReplaceBecauseCannotUpdate => {}
            ashlar_plan::Reason::ReplaceByRequest => {}
            ashlar_plan::Reason::ReplaceByTriggers => {}
            ashlar_plan::Reason::DeleteBecauseNoResourceConfig => {}
            ashlar_plan::Reason::DeleteBecauseNoMoveTarget => {}
            ashlar_plan::Reason::DeleteBecauseEnabledFalse => {}
            ashlar_plan::Reason::DeleteBecauseWrongRepetition => {}
            ashlar_plan::Reason::DeleteBecauseCountIndex => {}
            ashlar_plan::Reason::DeleteBecauseEachKey => {}
            ashlar_plan::Reason::DeleteBecauseNoModule => {}
            ashlar_plan::Reason::ReadBecauseConfigUnknown => {}
            ashlar_plan::Reason::ReadBecauseDependencyPending => {}
            ashlar_plan::Reason::ReadBecauseCheckNested => {}
            ashlar_plan::Reason::ForgotBecauseLifecycleDestroyInConfig => {}
            ashlar_plan::Reason::ForgotBecauseLifecycleDestroyInState => {}
        }
    }
    fn call_as_str(a0: ashlar_plan::Reason) -> &'static str {
        <ashlar_plan::Reason>::as_str(a0)
    }
    fn traits_0(
        value: ashlar_plan::Reason,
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

// ashlar_plan::Repetition
const _: () = {
    fn fields(value: ashlar_plan::Repetition) {
        let _: *const Option<ashlar_value::Value> = &value.count_index;
        let _: *const Option<(ashlar_value::Value, ashlar_value::Value)> = &value.each;
        let _ = ashlar_plan::Repetition {
            count_index: value.count_index,
            each: value.each,
        };
    }
    fn call_of_key(a0: &ashlar_addr::InstanceKey) -> ashlar_plan::Repetition {
        <ashlar_plan::Repetition>::of_key(a0)
    }
    fn traits_0(
        value: ashlar_plan::Repetition,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default {
        value
    }
};

// ashlar_plan::Schemas
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_plan::Schemas>) {
        let _: std::marker::PhantomData<
            std::collections::BTreeMap<
                ashlar_addr::Provider,
                std::sync::Arc<ashlar_value::schema::ProviderSchema>,
            >,
        > = value;
    }
};

// ashlar_plan::Selection
const _: () = {
    fn fields(value: ashlar_plan::Selection) {
        let _: *const Vec<ashlar_addr::Target> = &value.targets;
        let _: *const Vec<ashlar_addr::Target> = &value.excludes;
        let _ = ashlar_plan::Selection {
            targets: value.targets,
            excludes: value.excludes,
        };
    }
    fn call_remark_applied(a0: &ashlar_plan::Selection) -> Option<ashlar_diag::Diag> {
        <ashlar_plan::Selection>::remark_applied(a0)
    }
    const fn call_whole() -> ashlar_plan::Selection {
        <ashlar_plan::Selection>::whole()
    }
    fn call_is_whole(a0: &ashlar_plan::Selection) -> bool {
        <ashlar_plan::Selection>::is_whole(a0)
    }
    fn call_apply_warning(a0: &ashlar_plan::Selection) -> Option<ashlar_diag::Diag> {
        <ashlar_plan::Selection>::apply_warning(a0)
    }
    fn traits_0(
        value: ashlar_plan::Selection,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + Default + PartialEq + Eq {
        value
    }
};

// ashlar_plan::Step
const _: () = {
    fn fields(value: ashlar_plan::Step) {
        let _: *const ashlar_plan::Op = &value.op;
        let _: *const Vec<ashlar_plan::StepId> = &value.after;
        let _ = ashlar_plan::Step {
            op: value.op,
            after: value.after,
        };
    }
    fn traits_0(
        value: ashlar_plan::Step,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_plan::StepId
const _: () = {
    fn fields(value: ashlar_plan::StepId) {
        let _: *const u32 = &value.0;
        let _ = ashlar_plan::StepId(value.0);
    }
    fn traits_0(
        value: ashlar_plan::StepId,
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

// ashlar_plan::StepLine
const _: () = {
    fn fields<'a>(value: ashlar_plan::StepLine<'a>) {
        let _: *const ashlar_plan::StepId = &value.id;
        let _: *const &'a ashlar_plan::Step = &value.step;
        let _: *const &'a [ashlar_plan::Change] = &value.changes;
        let _: *const &'a [ashlar_plan::Invocation] = &value.invocations;
        let _ = ashlar_plan::StepLine {
            id: value.id,
            step: value.step,
            changes: value.changes,
            invocations: value.invocations,
        };
    }
    fn traits_0<'a>(value: ashlar_plan::StepLine<'a>) -> impl Send + Sync + Unpin {
        value
    }
    fn traits_1<'outer>(value: ashlar_plan::StepLine<'outer>) -> impl std::fmt::Display {
        value
    }
};

// ashlar_plan::Summary
const _: () = {
    fn fields(value: ashlar_plan::Summary) {
        let _: *const usize = &value.creates;
        let _: *const usize = &value.updates;
        let _: *const usize = &value.deletes;
        let _: *const usize = &value.replaces;
        let _: *const usize = &value.reads;
        let _: *const usize = &value.moves;
        let _: *const usize = &value.imports;
        let _: *const usize = &value.forgets;
        let _: *const usize = &value.outputs;
        let _: *const usize = &value.drift;
        let _: *const usize = &value.actions;
        let _: *const usize = &value.deferred;
        let _ = ashlar_plan::Summary {
            creates: value.creates,
            updates: value.updates,
            deletes: value.deletes,
            replaces: value.replaces,
            reads: value.reads,
            moves: value.moves,
            imports: value.imports,
            forgets: value.forgets,
            outputs: value.outputs,
            drift: value.drift,
            actions: value.actions,
            deferred: value.deferred,
        };
    }
    fn traits_0(
        value: ashlar_plan::Summary,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + Default + PartialEq + Eq {
        value
    }
};

// ashlar_plan::Trigger
const _: () = {
    fn fields(value: ashlar_plan::Trigger) {
        let _: *const ashlar_addr::ResourceInstance = &value.resource;
        let _: *const usize = &value.block;
        let _: *const usize = &value.at;
        let _: *const ashlar_config::TriggerEvent = &value.event;
        let _ = ashlar_plan::Trigger {
            resource: value.resource,
            block: value.block,
            at: value.at,
            event: value.event,
        };
    }
    fn traits_0(
        value: ashlar_plan::Trigger,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + PartialOrd + Ord {
        value
    }
};

// ashlar_plan::Values
const _: () = {
    fn call_places<'a>(
        a0: &ashlar_plan::Values<'a>,
        a1: &ashlar_addr::ConfigResource,
    ) -> Vec<(
        std::sync::Arc<ashlar_plan::ModuleValues<'a>>,
        ashlar_addr::AbsResource,
    )> {
        <ashlar_plan::Values<'a>>::places(a0, a1)
    }
    fn call_bare<'a>(
        a0: &ashlar_plan::Values<'a>,
        a1: &'a ashlar_config::LoadedModule,
        a2: ashlar_addr::ModuleInstance,
    ) -> ashlar_plan::ModuleValues<'a> {
        <ashlar_plan::Values<'a>>::bare(a0, a1, a2)
    }
    fn call_new<'a>(
        a0: &'a ashlar_config::Tree,
        a1: &std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value>,
        a2: &'a ashlar_plan::Schemas,
        a3: &'a str,
        a4: Option<&'a ashlar_plan::FinalValues>,
        a5: &'a dyn ashlar_funcs::FunctionContext,
    ) -> ashlar_plan::Values<'a> {
        <ashlar_plan::Values<'a>>::new(a0, a1, a2, a3, a4, a5)
    }
    fn call_root<'a, 'this>(
        a0: &'this ashlar_plan::Values<'a>,
    ) -> &'this std::sync::Arc<ashlar_plan::ModuleValues<'a>> {
        <ashlar_plan::Values<'a>>::root(a0)
    }
    fn call_instances<'a>(
        a0: &ashlar_plan::Values<'a>,
        a1: &ashlar_addr::Module,
    ) -> ashlar_plan::Instances<'a> {
        <ashlar_plan::Values<'a>>::instances(a0, a1)
    }
    fn call_instance<'a>(
        a0: &ashlar_plan::Values<'a>,
        a1: &ashlar_addr::ModuleInstance,
    ) -> Option<std::sync::Arc<ashlar_plan::ModuleValues<'a>>> {
        <ashlar_plan::Values<'a>>::instance(a0, a1)
    }
    fn call_expand<'a>(
        a0: &ashlar_plan::Values<'a>,
        a1: &ashlar_addr::Module,
        a2: Vec<(
            std::sync::Arc<ashlar_plan::ModuleValues<'a>>,
            ashlar_plan::Expansion,
        )>,
    ) {
        <ashlar_plan::Values<'a>>::expand(a0, a1, a2)
    }
    fn call_empty_module<'a>(
        a0: &ashlar_plan::Values<'a>,
        a1: &'a ashlar_config::LoadedModule,
        a2: ashlar_addr::ModuleInstance,
    ) -> ashlar_plan::ModuleValues<'a> {
        <ashlar_plan::Values<'a>>::empty_module(a0, a1, a2)
    }
    fn call_has_module_of<'a>(a0: &ashlar_plan::Values<'a>, a1: &ashlar_addr::AbsResource) -> bool {
        <ashlar_plan::Values<'a>>::has_module_of(a0, a1)
    }
    fn call_resource_addresses<'a>(
        a0: &ashlar_plan::Values<'a>,
        a1: &ashlar_addr::ConfigResource,
    ) -> Vec<(
        std::sync::Arc<ashlar_plan::ModuleValues<'a>>,
        ashlar_addr::AbsResource,
    )> {
        <ashlar_plan::Values<'a>>::resource_addresses(a0, a1)
    }
    fn traits_0<'a>(value: ashlar_plan::Values<'a>) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_plan::Watch
const _: () = {
    fn same_type<'e>(value: std::marker::PhantomData<ashlar_plan::Watch<'e>>) {
        let _: std::marker::PhantomData<ashlar_plan::ProgressReporter<'e>> = value;
    }
};

// ashlar_plan::actions::condition_holds
const _: () = {
    fn call_condition_holds(
        a0: &ashlar_syntax::Expr,
        a1: &[ashlar_config::TriggerEvent],
        a2: &ashlar_plan::ModuleValues<'_>,
        a3: ashlar_plan::Repetition,
    ) -> Result<bool, ashlar_diag::Diags> {
        ashlar_plan::actions::condition_holds(a0, a1, a2, a3)
    }
};

// ashlar_plan::actions::evaluate
const _: () = {
    fn call_evaluate(
        a0: &ashlar_plan::Engine<'_>,
        a1: &ashlar_addr::ConfigAction,
    ) -> Result<ashlar_diag::Diags, ashlar_diag::Diags> {
        ashlar_plan::actions::evaluate(a0, a1)
    }
};

// ashlar_plan::actions::holds
const _: () = {
    fn call_holds(
        a0: &ashlar_syntax::Expr,
        a1: &[ashlar_config::TriggerEvent],
        a2: &ashlar_plan::ModuleValues<'_>,
        a3: ashlar_plan::Repetition,
    ) -> Result<bool, ashlar_diag::Diags> {
        ashlar_plan::actions::holds(a0, a1, a2, a3)
    }
};

// ashlar_plan::actions::merge_diagnostics
const _: () = {
    fn call_merge_diagnostics(
        a0: &[ashlar_port::ProviderDiag],
        a1: &'static str,
        a2: &'static str,
    ) -> Option<ashlar_diag::Diag> {
        ashlar_plan::actions::merge_diagnostics(a0, a1, a2)
    }
};

// ashlar_plan::actions::schema
const _: () = {
    fn call_schema<'a>(
        a0: &ashlar_plan::Engine<'a>,
        a1: &ashlar_addr::ConfigAction,
        a2: &ashlar_config::ActionConfig,
    ) -> Result<&'a ashlar_value::schema::Block, ashlar_diag::Diags> {
        ashlar_plan::actions::schema(a0, a1, a2)
    }
};

// ashlar_plan::actions::told
const _: () = {
    fn call_told(
        a0: &[ashlar_port::ProviderDiag],
        a1: &'static str,
        a2: &'static str,
    ) -> Option<ashlar_diag::Diag> {
        ashlar_plan::actions::told(a0, a1, a2)
    }
};

// ashlar_plan::actions::without_ephemeral
const _: () = {
    fn call_without_ephemeral(a0: &ashlar_value::Value) -> ashlar_value::Value {
        ashlar_plan::actions::without_ephemeral(a0)
    }
};

// ashlar_plan::asserts::address
const _: () = {
    fn call_address(a0: &ashlar_plan::ModuleValues<'_>, a1: &str) -> String {
        ashlar_plan::asserts::address(a0, a1)
    }
};

// ashlar_plan::asserts::decide
const _: () = {
    fn call_decide(
        a0: &ashlar_plan::ModuleValues<'_>,
        a1: &std::sync::Arc<str>,
        a2: Option<&ashlar_plan::Check>,
    ) -> (ashlar_plan::Check, ashlar_diag::Diags) {
        ashlar_plan::asserts::decide(a0, a1, a2)
    }
};

// ashlar_plan::asserts::downgrade_errors
const _: () = {
    fn call_downgrade_errors(a0: ashlar_diag::Diags) -> (ashlar_plan::Check, ashlar_diag::Diags) {
        ashlar_plan::asserts::downgrade_errors(a0)
    }
};

// ashlar_plan::asserts::evaluate
const _: () = {
    fn call_evaluate(
        a0: &ashlar_plan::ModuleValues<'_>,
        a1: &std::sync::Arc<str>,
        a2: Option<&ashlar_plan::Check>,
    ) -> (ashlar_plan::Check, ashlar_diag::Diags) {
        ashlar_plan::asserts::evaluate(a0, a1, a2)
    }
};

// ashlar_plan::asserts::tolerated
const _: () = {
    fn call_tolerated(a0: ashlar_diag::Diags) -> (ashlar_plan::Check, ashlar_diag::Diags) {
        ashlar_plan::asserts::tolerated(a0)
    }
};

// ashlar_plan::check_address
const _: () = {
    fn call_check_address(a0: &impl std::fmt::Display, a1: &str, a2: &str) -> String {
        ashlar_plan::check_address(a0, a1, a2)
    }
};

// ashlar_plan::check_blocks::address
const _: () = {
    fn call_address(a0: &ashlar_plan::ModuleValues<'_>, a1: &str) -> String {
        ashlar_plan::check_blocks::address(a0, a1)
    }
};

// ashlar_plan::check_blocks::downgrade_errors
const _: () = {
    fn call_downgrade_errors(a0: ashlar_diag::Diags) -> (ashlar_plan::Check, ashlar_diag::Diags) {
        ashlar_plan::check_blocks::downgrade_errors(a0)
    }
};

// ashlar_plan::check_blocks::evaluate
const _: () = {
    fn call_evaluate(
        a0: &ashlar_plan::ModuleValues<'_>,
        a1: &std::sync::Arc<str>,
        a2: Option<&ashlar_plan::Check>,
    ) -> (ashlar_plan::Check, ashlar_diag::Diags) {
        ashlar_plan::check_blocks::evaluate(a0, a1, a2)
    }
};

// ashlar_plan::combine
const _: () = {
    fn call_combine(
        a0: &ashlar_plan::Expansion,
        a1: std::collections::BTreeMap<ashlar_addr::InstanceKey, ashlar_value::Value>,
    ) -> ashlar_value::Value {
        ashlar_plan::combine(a0, a1)
    }
};

// ashlar_plan::digest::Seed
const _: () = {
    fn fields<'a>(value: ashlar_plan::digest::Seed<'a>) {
        let _: *const &'a str = &value.workspace_uid;
        let _: *const Option<&'a str> = &value.last_begun;
        let _: *const &'a [u8] = &value.key;
        let _ = ashlar_plan::digest::Seed {
            workspace_uid: value.workspace_uid,
            last_begun: value.last_begun,
            key: value.key,
        };
    }
    fn traits_0<'a>(value: ashlar_plan::digest::Seed<'a>) -> impl Send + Sync + Unpin + Clone + Copy {
        value
    }
};

// ashlar_plan::digest::config_digest
const _: () = {
    fn call_config_digest<'a>(a0: impl IntoIterator<Item = (&'a str, &'a str)>) -> String {
        ashlar_plan::digest::config_digest(a0)
    }
};

// ashlar_plan::digest::digest
const _: () = {
    fn call_digest(a0: &ashlar_plan::Plan, a1: ashlar_plan::digest::Seed<'_>) -> String {
        ashlar_plan::digest::digest(a0, a1)
    }
};

// ashlar_plan::digest::keyed_bytes
const _: () = {
    fn call_keyed_bytes(a0: &[u8], a1: &[u8]) -> String {
        ashlar_plan::digest::keyed_bytes(a0, a1)
    }
};

// ashlar_plan::digest::keyed_hash
const _: () = {
    fn call_keyed_hash(a0: &[u8], a1: &ashlar_value::Value) -> String {
        ashlar_plan::digest::keyed_hash(a0, a1)
    }
};

// ashlar_plan::display_id
const _: () = {
    fn call_display_id(
        a0: &ashlar_value::schema::Block,
        a1: &ashlar_value::Value,
    ) -> Option<ashlar_port::DisplayId> {
        ashlar_plan::display_id(a0, a1)
    }
};

// ashlar_plan::evaluate_state
const _: () = {
    fn call_evaluate_state<'a>(
        a0: &'a ashlar_config::Tree,
        a1: &std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value>,
        a2: &ashlar_state::State,
        a3: &'a ashlar_plan::Schemas,
        a4: &'a str,
        a5: &'a dyn ashlar_funcs::FunctionContext,
    ) -> (ashlar_plan::Values<'a>, ashlar_diag::Diags) {
        ashlar_plan::evaluate_state(a0, a1, a2, a3, a4, a5)
    }
};

// ashlar_plan::expand_resource
const _: () = {
    fn call_expand_resource(
        a0: &ashlar_config::ResourceConfig,
        a1: &ashlar_plan::ModuleValues<'_>,
        a2: bool,
    ) -> Result<ashlar_plan::Expansion, ashlar_diag::Diags> {
        ashlar_plan::expand_resource(a0, a1, a2)
    }
};

// ashlar_plan::fetch_schemas
const _: () = {
    async fn call_fetch_schemas(
        a0: &ashlar_config::Tree,
        a1: &ashlar_state::State,
        a2: &dyn ashlar_port::Providers,
    ) -> Result<ashlar_plan::Schemas, ashlar_diag::Diags> {
        ashlar_plan::fetch_schemas(a0, a1, a2).await
    }
};

// ashlar_plan::fetch_schemas_of
const _: () = {
    async fn call_fetch_schemas_of(
        a0: std::collections::BTreeSet<ashlar_addr::Provider>,
        a1: &dyn ashlar_port::Providers,
    ) -> Result<ashlar_plan::Schemas, ashlar_diag::Diags> {
        ashlar_plan::fetch_schemas_of(a0, a1).await
    }
};

// ashlar_plan::generated_file
const _: () = {
    fn call_generated_file(a0: &ashlar_plan::Plan) -> Option<String> {
        ashlar_plan::generated_file(a0)
    }
};

// ashlar_plan::graph::GraphInputs
const _: () = {
    fn fields<'a>(value: ashlar_plan::graph::GraphInputs<'a>) {
        let _: *const &'a ashlar_config::Tree = &value.tree;
        let _: *const &'a ashlar_state::State = &value.state;
        let _: *const &'a ashlar_plan::Schemas = &value.schemas;
        let _: *const &'a [ashlar_addr::ActionInstance] = &value.invoke;
        let _: *const &'a std::collections::BTreeMap<std::sync::Arc<str>, ashlar_diag::Diags> =
            &value.refused;
        let _: *const &'a ashlar_plan::Selection = &value.selection;
        let _: *const bool = &value.applying;
        let _ = ashlar_plan::graph::GraphInputs {
            tree: value.tree,
            state: value.state,
            schemas: value.schemas,
            invoke: value.invoke,
            refused: value.refused,
            selection: value.selection,
            applying: value.applying,
        };
    }
    fn traits_0<'a>(value: ashlar_plan::graph::GraphInputs<'a>) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_plan::graph::Node
const _: () = {
    fn variants(value: &ashlar_plan::graph::Node) {
        match value {
            ashlar_plan::graph::Node::Provider(f_0) => {
                let _: *const ashlar_addr::ProviderConfig = f_0;
            }
            ashlar_plan::graph::Node::Call(f_0) => {
                let _: *const ashlar_addr::Module = f_0;
            }
            ashlar_plan::graph::Node::Variable(f_0, f_1) => {
                let _: *const ashlar_addr::Module = f_0;
                let _: *const std::sync::Arc<str> = f_1;
            }
            ashlar_plan::graph::Node::Validation(f_0, f_1) => {
                let _: *const ashlar_addr::Module = f_0;
                let _: *const std::sync::Arc<str> = f_1;
            }
            ashlar_plan::graph::Node::Local(f_0, f_1) => {
                let _: *const ashlar_addr::Module = f_0;
                let _: *const std::sync::Arc<str> = f_1;
            }
            ashlar_plan::graph::Node::Resource(f_0) => {
                let _: *const ashlar_addr::ConfigResource = f_0;
            }
            ashlar_plan::graph::Node::Orphan(f_0) => {
                let _: *const ashlar_addr::AbsResource = f_0;
            }
            ashlar_plan::graph::Node::Output(f_0, f_1) => {
                let _: *const ashlar_addr::Module = f_0;
                let _: *const std::sync::Arc<str> = f_1;
            }
            ashlar_plan::graph::Node::Check(f_0, f_1) => {
                let _: *const ashlar_addr::Module = f_0;
                let _: *const std::sync::Arc<str> = f_1;
            }
            ashlar_plan::graph::Node::Close(f_0) => {
                let _: *const ashlar_addr::Module = f_0;
            }
            ashlar_plan::graph::Node::Action(f_0) => {
                let _: *const ashlar_addr::ConfigAction = f_0;
            }
            ashlar_plan::graph::Node::Trigger(f_0, f_1, f_2) => {
                let _: *const ashlar_addr::ConfigResource = f_0;
                let _: *const usize = f_1;
                let _: *const usize = f_2;
            }
            ashlar_plan::graph::Node::Request(f_0) => {
                let _: *const ashlar_addr::ActionInstance = f_0;
            }
            ashlar_plan::graph::Node::Release(f_0) => {
                let _: *const ashlar_addr::ConfigResource = f_0;
            }
        }
    }
    fn call_module<'this>(a0: &'this ashlar_plan::graph::Node) -> Option<&'this ashlar_addr::Module> {
        <ashlar_plan::graph::Node>::module(a0)
    }
    fn traits_0(
        value: ashlar_plan::graph::Node,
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

// ashlar_plan::graph::PASSES
const _: () = {
    const _: &[(&str, ashlar_plan::graph::Pass)] = ashlar_plan::graph::PASSES;
};

// ashlar_plan::graph::Pass
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_plan::graph::Pass>) {
        let _: std::marker::PhantomData<
            fn(&mut ashlar_graph::Graph<ashlar_plan::graph::Node>, &ashlar_plan::graph::GraphInputs<'_>),
        > = value;
    }
};

// ashlar_plan::graph::build
const _: () = {
    fn call_build(
        a0: &ashlar_plan::graph::GraphInputs<'_>,
        a1: Option<&str>,
    ) -> ashlar_graph::Graph<ashlar_plan::graph::Node> {
        ashlar_plan::graph::build(a0, a1)
    }
};

// ashlar_plan::graph::build_untargeted
const _: () = {
    fn call_build_untargeted(
        a0: &ashlar_plan::graph::GraphInputs<'_>,
    ) -> ashlar_graph::Graph<ashlar_plan::graph::Node> {
        ashlar_plan::graph::build_untargeted(a0)
    }
};

// ashlar_plan::graph::cycle_errors
const _: () = {
    fn call_cycle_errors(a0: &ashlar_graph::Graph<ashlar_plan::graph::Node>) -> ashlar_diag::Diags {
        ashlar_plan::graph::cycle_errors(a0)
    }
};

// ashlar_plan::graph::orphan_provider_errors
const _: () = {
    fn call_orphan_provider_errors(
        a0: &ashlar_graph::Graph<ashlar_plan::graph::Node>,
        a1: &ashlar_plan::graph::GraphInputs<'_>,
    ) -> ashlar_diag::Diags {
        ashlar_plan::graph::orphan_provider_errors(a0, a1)
    }
};

// ashlar_plan::identity_text
const _: () = {
    fn call_identity_text(a0: &ashlar_value::Value) -> String {
        ashlar_plan::identity_text(a0)
    }
};

// ashlar_plan::in_source_order
const _: () = {
    fn call_in_source_order(a0: ashlar_diag::Diags) -> ashlar_diag::Diags {
        ashlar_plan::in_source_order(a0)
    }
};

// ashlar_plan::instance::DecodedObject
const _: () = {
    fn fields(value: ashlar_plan::instance::DecodedObject) {
        let _: *const ashlar_value::Value = &value.value;
        let _: *const std::sync::Arc<[u8]> = &value.private;
        let _: *const ashlar_state::Status = &value.status;
        let _: *const std::sync::Arc<[ashlar_addr::ConfigResource]> = &value.dependencies;
        let _: *const bool = &value.create_before_destroy;
        let _: *const bool = &value.skip_destroy;
        let _: *const Option<ashlar_value::Value> = &value.identity;
        let _ = ashlar_plan::instance::DecodedObject {
            value: value.value,
            private: value.private,
            status: value.status,
            dependencies: value.dependencies,
            create_before_destroy: value.create_before_destroy,
            skip_destroy: value.skip_destroy,
            identity: value.identity,
        };
    }
    fn call_present(
        a0: ashlar_plan::instance::DecodedObject,
    ) -> Option<ashlar_plan::instance::DecodedObject> {
        <ashlar_plan::instance::DecodedObject>::present(a0)
    }
    fn traits_0(
        value: ashlar_plan::instance::DecodedObject,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug {
        value
    }
};

// ashlar_plan::instance::Instance
const _: () = {
    fn fields<'w, 'a>(value: ashlar_plan::instance::Instance<'w, 'a>) {
        let _: *const &'w ashlar_plan::Engine<'a> = &value.engine;
        let _: *const ashlar_addr::ResourceInstance = &value.address;
        let _: *const std::sync::Arc<ashlar_plan::ModuleValues<'a>> = &value.module;
        let _: *const &'w ashlar_config::ResourceConfig = &value.config;
        let _: *const ashlar_addr::ProviderConfig = &value.provider;
        let _: *const &'w ashlar_value::schema::Schema = &value.schema;
        let _: *const ashlar_plan::Repetition = &value.repetition;
        let _: *const std::sync::Arc<[ashlar_addr::ConfigResource]> = &value.dependencies;
        let _: *const bool = &value.create_before_destroy;
        let _ = ashlar_plan::instance::Instance {
            engine: value.engine,
            address: value.address,
            module: value.module,
            config: value.config,
            provider: value.provider,
            schema: value.schema,
            repetition: value.repetition,
            dependencies: value.dependencies,
            create_before_destroy: value.create_before_destroy,
        };
    }
    async fn call_plan_change<'outer>(
        a0: &ashlar_plan::instance::Instance<'outer, 'outer>,
        a1: &dyn ashlar_port::Provider,
        a2: Option<&ashlar_plan::instance::DecodedObject>,
        a3: ashlar_plan::instance::change::ChangeOverrides,
    ) -> Result<ashlar_plan::instance::change::PlannedInstance, ashlar_diag::Diags> {
        <ashlar_plan::instance::Instance<'outer, 'outer>>::plan_change(a0, a1, a2, a3).await
    }
    async fn call_read_data<'outer>(
        a0: &ashlar_plan::instance::Instance<'outer, 'outer>,
        a1: bool,
    ) -> Result<ashlar_plan::instance::data::DataOutcome, ashlar_diag::Diags> {
        <ashlar_plan::instance::Instance<'outer, 'outer>>::read_data(a0, a1).await
    }
    async fn call_plan_managed<'outer>(
        a0: &ashlar_plan::instance::Instance<'outer, 'outer>,
        a1: Option<&ashlar_state::Object>,
        a2: Option<&ashlar_plan::Importing>,
        a3: Option<ashlar_plan::instance::DecodedObject>,
        a4: &ashlar_plan::Options,
        a5: Result<bool, ashlar_diag::Diags>,
        a6: bool,
    ) -> Result<ashlar_plan::instance::managed::Outcome, ashlar_diag::Diags> {
        <ashlar_plan::instance::Instance<'outer, 'outer>>::plan_managed(a0, a1, a2, a3, a4, a5, a6).await
    }
    fn traits_0<'a, 'w>(value: ashlar_plan::instance::Instance<'w, 'a>) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_plan::instance::Live
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_plan::instance::Live>) {
        let _: std::marker::PhantomData<ashlar_plan::instance::DecodedObject> = value;
    }
};

// ashlar_plan::instance::change::ChangeOverrides
const _: () = {
    fn fields(value: ashlar_plan::instance::change::ChangeOverrides) {
        let _: *const Option<ashlar_plan::Reason> = &value.force_replace;
        let _: *const Option<ashlar_plan::Action> = &value.planned;
        let _ = ashlar_plan::instance::change::ChangeOverrides {
            force_replace: value.force_replace,
            planned: value.planned,
        };
    }
    fn traits_0(
        value: ashlar_plan::instance::change::ChangeOverrides,
    ) -> impl Send + Sync + Unpin + Clone + Copy + Default {
        value
    }
};

// ashlar_plan::instance::change::PlannedInstance
const _: () = {
    fn fields(value: ashlar_plan::instance::change::PlannedInstance) {
        let _: *const ashlar_plan::Change = &value.change;
        let _: *const ashlar_value::Value = &value.config;
        let _: *const Option<ashlar_value::Value> = &value.watched;
        let _: *const ashlar_diag::Diags = &value.diags;
        let _ = ashlar_plan::instance::change::PlannedInstance {
            change: value.change,
            config: value.config,
            watched: value.watched,
            diags: value.diags,
        };
    }
    fn traits_0(value: ashlar_plan::instance::change::PlannedInstance) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_plan::instance::change::Settled
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_plan::instance::change::Settled>) {
        let _: std::marker::PhantomData<ashlar_plan::instance::change::ChangeOverrides> = value;
    }
};

// ashlar_plan::instance::change::no_op
const _: () = {
    fn call_no_op(
        a0: &ashlar_plan::instance::Instance<'_, '_>,
        a1: &ashlar_plan::instance::DecodedObject,
    ) -> ashlar_plan::Change {
        ashlar_plan::instance::change::no_op(a0, a1)
    }
};

// ashlar_plan::instance::conditions::check
const _: () = {
    fn call_check(
        a0: &[ashlar_eval::CheckRule],
        a1: &dyn ashlar_eval::Scope,
        a2: &'static str,
        a3: ashlar_diag::Severity,
    ) -> (ashlar_plan::Check, ashlar_diag::Diags) {
        ashlar_plan::instance::conditions::check(a0, a1, a2, a3)
    }
};

// ashlar_plan::instance::conditions::check_postconditions
const _: () = {
    fn call_check_postconditions(
        a0: &ashlar_plan::instance::Instance<'_, '_>,
        a1: &ashlar_value::Value,
    ) -> (ashlar_plan::Check, ashlar_diag::Diags) {
        ashlar_plan::instance::conditions::check_postconditions(a0, a1)
    }
};

// ashlar_plan::instance::conditions::check_postconditions_of_absent
const _: () = {
    fn call_check_postconditions_of_absent(
        a0: &ashlar_plan::instance::Instance<'_, '_>,
    ) -> (ashlar_plan::Check, ashlar_diag::Diags) {
        ashlar_plan::instance::conditions::check_postconditions_of_absent(a0)
    }
};

// ashlar_plan::instance::conditions::check_preconditions
const _: () = {
    fn call_check_preconditions(
        a0: &ashlar_plan::instance::Instance<'_, '_>,
    ) -> (ashlar_plan::Check, ashlar_diag::Diags) {
        ashlar_plan::instance::conditions::check_preconditions(a0)
    }
};

// ashlar_plan::instance::conditions::is_absent
const _: () = {
    fn call_is_absent(a0: &ashlar_addr::InstanceKey, a1: Option<&ashlar_addr::InstanceKey>) -> bool {
        ashlar_plan::instance::conditions::is_absent(a0, a1)
    }
};

// ashlar_plan::instance::data::DataOutcome
const _: () = {
    fn fields(value: ashlar_plan::instance::data::DataOutcome) {
        let _: *const Option<ashlar_plan::instance::DecodedObject> = &value.read;
        let _: *const Option<ashlar_plan::Change> = &value.change;
        let _: *const ashlar_value::Value = &value.value;
        let _: *const Option<ashlar_plan::Check> = &value.check;
        let _: *const Option<ashlar_plan::Check> = &value.failed;
        let _: *const ashlar_diag::Diags = &value.diags;
        let _ = ashlar_plan::instance::data::DataOutcome {
            read: value.read,
            change: value.change,
            value: value.value,
            check: value.check,
            failed: value.failed,
            diags: value.diags,
        };
    }
    fn traits_0(value: ashlar_plan::instance::data::DataOutcome) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_plan::instance::managed::Outcome
const _: () = {
    fn fields(value: ashlar_plan::instance::managed::Outcome) {
        let _: *const Option<ashlar_plan::instance::DecodedObject> = &value.previous;
        let _: *const Option<ashlar_plan::instance::DecodedObject> = &value.refreshed;
        let _: *const Option<ashlar_plan::Change> = &value.change;
        let _: *const ashlar_value::Value = &value.value;
        let _: *const Option<ashlar_value::Value> = &value.watched;
        let _: *const Option<ashlar_plan::Check> = &value.check;
        let _: *const bool = &value.failed;
        let _: *const ashlar_diag::Diags = &value.diags;
        let _ = ashlar_plan::instance::managed::Outcome {
            previous: value.previous,
            refreshed: value.refreshed,
            change: value.change,
            value: value.value,
            watched: value.watched,
            check: value.check,
            failed: value.failed,
            diags: value.diags,
        };
    }
    fn traits_0(value: ashlar_plan::instance::managed::Outcome) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_plan::instance::refresh::deferred_fault
const _: () = {
    fn call_deferred_fault(a0: &dyn std::fmt::Display) -> ashlar_diag::Diags {
        ashlar_plan::instance::refresh::deferred_fault(a0)
    }
};

// ashlar_plan::instance::refresh::refresh
const _: () = {
    async fn call_refresh(
        a0: &ashlar_plan::Engine<'_>,
        a1: &dyn ashlar_port::Provider,
        a2: &ashlar_addr::ResourceInstance,
        a3: &ashlar_value::schema::Schema,
        a4: &ashlar_plan::instance::DecodedObject,
        a5: Option<&ashlar_syntax::Body>,
    ) -> Result<(ashlar_plan::instance::DecodedObject, ashlar_diag::Diags), ashlar_diag::Diags> {
        ashlar_plan::instance::refresh::refresh(a0, a1, a2, a3, a4, a5).await
    }
};

// ashlar_plan::instance::refresh::unexpected_deferral
const _: () = {
    fn call_unexpected_deferral(a0: &dyn std::fmt::Display) -> ashlar_diag::Diags {
        ashlar_plan::instance::refresh::unexpected_deferral(a0)
    }
};

// ashlar_plan::instance::refresh::unknown_identity
const _: () = {
    fn call_unknown_identity(a0: &ashlar_addr::ResourceInstance) -> ashlar_diag::Diag {
        ashlar_plan::instance::refresh::unknown_identity(a0)
    }
};

// ashlar_plan::instance::removal::Removal
const _: () = {
    fn fields<'w, 'a>(value: ashlar_plan::instance::removal::Removal<'w, 'a>) {
        let _: *const &'w ashlar_plan::Engine<'a> = &value.engine;
        let _: *const ashlar_addr::ResourceInstance = &value.address;
        let _: *const Option<ashlar_addr::DeposedKey> = &value.deposed;
        let _: *const ashlar_addr::ProviderConfig = &value.provider;
        let _: *const &'w ashlar_value::schema::Schema = &value.schema;
        let _: *const Option<ashlar_plan::Reason> = &value.reason;
        let _: *const bool = &value.forgets;
        let _ = ashlar_plan::instance::removal::Removal {
            engine: value.engine,
            address: value.address,
            deposed: value.deposed,
            provider: value.provider,
            schema: value.schema,
            reason: value.reason,
            forgets: value.forgets,
        };
    }
    async fn call_plan<'outer>(
        a0: &ashlar_plan::instance::removal::Removal<'outer, 'outer>,
        a1: &ashlar_state::Object,
        a2: &ashlar_plan::Options,
        a3: bool,
    ) -> Result<ashlar_plan::instance::removal::RemovalOutcome, ashlar_diag::Diags> {
        <ashlar_plan::instance::removal::Removal<'outer, 'outer>>::plan(a0, a1, a2, a3).await
    }
    async fn call_plan_delete<'outer>(
        a0: &ashlar_plan::instance::removal::Removal<'outer, 'outer>,
        a1: &dyn ashlar_port::Provider,
        a2: &ashlar_plan::instance::DecodedObject,
        a3: &mut ashlar_diag::Diags,
    ) -> Result<ashlar_plan::Change, ashlar_diag::Diags> {
        <ashlar_plan::instance::removal::Removal<'outer, 'outer>>::plan_delete(a0, a1, a2, a3).await
    }
    fn traits_0<'a, 'w>(value: ashlar_plan::instance::removal::Removal<'w, 'a>) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_plan::instance::removal::RemovalOutcome
const _: () = {
    fn fields(value: ashlar_plan::instance::removal::RemovalOutcome) {
        let _: *const ashlar_plan::instance::DecodedObject = &value.previous;
        let _: *const Option<ashlar_plan::instance::DecodedObject> = &value.refreshed;
        let _: *const Option<ashlar_plan::Change> = &value.change;
        let _: *const ashlar_diag::Diags = &value.diags;
        let _ = ashlar_plan::instance::removal::RemovalOutcome {
            previous: value.previous,
            refreshed: value.refreshed,
            change: value.change,
            diags: value.diags,
        };
    }
    fn traits_0(value: ashlar_plan::instance::removal::RemovalOutcome) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_plan::instance::removal::Removed
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_plan::instance::removal::Removed>) {
        let _: std::marker::PhantomData<ashlar_plan::instance::removal::RemovalOutcome> = value;
    }
};

// ashlar_plan::instance::stored::read_stored
const _: () = {
    async fn call_read_stored(
        a0: &ashlar_plan::Engine<'_>,
        a1: &dyn ashlar_port::Provider,
        a2: &ashlar_addr::ResourceInstance,
        a3: &ashlar_value::schema::Schema,
        a4: &ashlar_state::Object,
        a5: Option<&ashlar_syntax::Body>,
    ) -> Result<(ashlar_plan::instance::DecodedObject, ashlar_diag::Diags), ashlar_diag::Diags> {
        ashlar_plan::instance::stored::read_stored(a0, a1, a2, a3, a4, a5).await
    }
};

// ashlar_plan::instance::stored::to_object
const _: () = {
    fn call_to_object(
        a0: &ashlar_plan::instance::DecodedObject,
        a1: &ashlar_value::schema::Schema,
    ) -> Result<std::sync::Arc<ashlar_state::Object>, ashlar_diag::Diags> {
        ashlar_plan::instance::stored::to_object(a0, a1)
    }
};

// ashlar_plan::is_within
const _: () = {
    fn call_is_within(a0: &str, a1: &str) -> bool {
        ashlar_plan::is_within(a0, a1)
    }
};

// ashlar_plan::known_by
const _: () = {
    fn call_known_by(
        a0: &ashlar_value::schema::Block,
        a1: &ashlar_value::Value,
    ) -> Option<ashlar_port::DisplayId> {
        ashlar_plan::known_by(a0, a1)
    }
};

// ashlar_plan::known_part
const _: () = {
    fn call_known_part(a0: ashlar_value::Value) -> ashlar_value::Value {
        ashlar_plan::known_part(a0)
    }
};

// ashlar_plan::locate_generated
const _: () = {
    fn call_locate_generated(
        a0: ashlar_diag::Diags,
        a1: Option<&ashlar_plan::Plan>,
        a2: &str,
        a3: &mut ashlar_diag::Sources,
    ) -> ashlar_diag::Diags {
        ashlar_plan::locate_generated(a0, a1, a2, a3)
    }
};

// ashlar_plan::lock
const _: () = {
    fn call_lock<T>(a0: &std::sync::Mutex<T>) -> std::sync::MutexGuard<'_, T> {
        ashlar_plan::lock::<T>(a0)
    }
};

// ashlar_plan::look
const _: () = {
    fn call_look<'a>(
        a0: &'a ashlar_config::Tree,
        a1: &std::collections::BTreeMap<std::sync::Arc<str>, ashlar_value::Value>,
        a2: &ashlar_state::State,
        a3: &'a ashlar_plan::Schemas,
        a4: &'a str,
        a5: &'a dyn ashlar_funcs::FunctionContext,
    ) -> (ashlar_plan::Values<'a>, ashlar_diag::Diags) {
        ashlar_plan::look(a0, a1, a2, a3, a4, a5)
    }
};

// ashlar_plan::merge_with_state
const _: () = {
    fn call_merge_with_state(
        a0: &ashlar_plan::Schemas,
        a1: &ashlar_state::State,
        a2: &ashlar_addr::AbsResource,
        a3: &ashlar_config::ResourceConfig,
        a4: std::collections::BTreeMap<ashlar_addr::InstanceKey, ashlar_value::Value>,
        a5: impl Fn(&ashlar_addr::InstanceKey) -> bool,
    ) -> Result<ashlar_value::Value, ashlar_diag::Diags> {
        ashlar_plan::merge_with_state(a0, a1, a2, a3, a4, a5)
    }
};

// ashlar_plan::module_nodes::evaluate_local
const _: () = {
    fn call_evaluate_local(
        a0: &ashlar_plan::Values<'_>,
        a1: &ashlar_addr::Module,
        a2: &std::sync::Arc<str>,
    ) -> Result<ashlar_diag::Diags, ashlar_diag::Diags> {
        ashlar_plan::module_nodes::evaluate_local(a0, a1, a2)
    }
};

// ashlar_plan::module_nodes::evaluate_variable
const _: () = {
    fn call_evaluate_variable<'a>(
        a0: &ashlar_config::Tree,
        a1: &ashlar_plan::Values<'a>,
        a2: &ashlar_addr::Module,
        a3: &std::sync::Arc<str>,
    ) -> Result<ashlar_diag::Diags, ashlar_diag::Diags> {
        ashlar_plan::module_nodes::evaluate_variable(a0, a1, a2, a3)
    }
};

// ashlar_plan::module_nodes::expand_module
const _: () = {
    fn call_expand_module<'a>(
        a0: &ashlar_config::Tree,
        a1: &ashlar_plan::Values<'a>,
        a2: &ashlar_addr::Module,
        a3: bool,
    ) -> Result<ashlar_diag::Diags, ashlar_diag::Diags> {
        ashlar_plan::module_nodes::expand_module(a0, a1, a2, a3)
    }
};

// ashlar_plan::module_nodes::validate_variable
const _: () = {
    fn call_validate_variable<'a>(
        a0: &ashlar_config::Tree,
        a1: &ashlar_plan::Values<'a>,
        a2: &ashlar_addr::Module,
        a3: &std::sync::Arc<str>,
        a4: &std::collections::BTreeMap<std::sync::Arc<str>, ashlar_diag::Span>,
        a5: impl FnMut(String, ashlar_plan::Check),
    ) -> Result<ashlar_diag::Diags, ashlar_diag::Diags> {
        ashlar_plan::module_nodes::validate_variable(a0, a1, a2, a3, a4, a5)
    }
};

// ashlar_plan::node::GraphInputs
const _: () = {
    fn same_type<'a>(value: std::marker::PhantomData<ashlar_plan::node::GraphInputs<'a>>) {
        let _: std::marker::PhantomData<ashlar_plan::graph::GraphInputs<'a>> = value;
    }
};

// ashlar_plan::node::Node
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_plan::node::Node>) {
        let _: std::marker::PhantomData<ashlar_plan::graph::Node> = value;
    }
};

// ashlar_plan::node::PASSES
const _: () = {
    const _: &[(&str, ashlar_plan::graph::Pass)] = ashlar_plan::node::PASSES;
};

// ashlar_plan::node::Pass
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_plan::node::Pass>) {
        let _: std::marker::PhantomData<
            fn(&mut ashlar_graph::Graph<ashlar_plan::graph::Node>, &ashlar_plan::graph::GraphInputs<'_>),
        > = value;
    }
};

// ashlar_plan::node::Sight
const _: () = {
    fn same_type<'a>(value: std::marker::PhantomData<ashlar_plan::node::Sight<'a>>) {
        let _: std::marker::PhantomData<ashlar_plan::graph::GraphInputs<'a>> = value;
    }
};

// ashlar_plan::node::build
const _: () = {
    fn call_build(
        a0: &ashlar_plan::graph::GraphInputs<'_>,
        a1: Option<&str>,
    ) -> ashlar_graph::Graph<ashlar_plan::graph::Node> {
        ashlar_plan::node::build(a0, a1)
    }
};

// ashlar_plan::node::build_untargeted
const _: () = {
    fn call_build_untargeted(
        a0: &ashlar_plan::graph::GraphInputs<'_>,
    ) -> ashlar_graph::Graph<ashlar_plan::graph::Node> {
        ashlar_plan::node::build_untargeted(a0)
    }
};

// ashlar_plan::node::build_whole
const _: () = {
    fn call_build_whole(
        a0: &ashlar_plan::graph::GraphInputs<'_>,
    ) -> ashlar_graph::Graph<ashlar_plan::graph::Node> {
        ashlar_plan::node::build_whole(a0)
    }
};

// ashlar_plan::node::cycle_errors
const _: () = {
    fn call_cycle_errors(a0: &ashlar_graph::Graph<ashlar_plan::graph::Node>) -> ashlar_diag::Diags {
        ashlar_plan::node::cycle_errors(a0)
    }
};

// ashlar_plan::node::cycle_faults
const _: () = {
    fn call_cycle_faults(a0: &ashlar_graph::Graph<ashlar_plan::graph::Node>) -> ashlar_diag::Diags {
        ashlar_plan::node::cycle_faults(a0)
    }
};

// ashlar_plan::node::missing_provider
const _: () = {
    fn call_missing_provider(a0: &ashlar_config::Tree) -> Option<ashlar_diag::Diag> {
        ashlar_plan::node::missing_provider(a0)
    }
};

// ashlar_plan::node::orphan_provider_errors
const _: () = {
    fn call_orphan_provider_errors(
        a0: &ashlar_graph::Graph<ashlar_plan::graph::Node>,
        a1: &ashlar_plan::graph::GraphInputs<'_>,
    ) -> ashlar_diag::Diags {
        ashlar_plan::node::orphan_provider_errors(a0, a1)
    }
};

// ashlar_plan::node::provider_faults
const _: () = {
    fn call_provider_faults(
        a0: &ashlar_graph::Graph<ashlar_plan::graph::Node>,
        a1: &ashlar_plan::graph::GraphInputs<'_>,
    ) -> ashlar_diag::Diags {
        ashlar_plan::node::provider_faults(a0, a1)
    }
};

// ashlar_plan::objchange::Ignore
const _: () = {
    fn variants<'a>(value: &ashlar_plan::objchange::Ignore<'a>) {
        match value {
            ashlar_plan::objchange::Ignore::All => {}
            ashlar_plan::objchange::Ignore::Paths(f_0) => {
                let _: *const &'a [ashlar_value::Path] = f_0;
            }
        }
    }
    fn traits_0<'a>(
        value: ashlar_plan::objchange::Ignore<'a>,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug {
        value
    }
};

// ashlar_plan::objchange::Problem
const _: () = {
    fn fields(value: ashlar_plan::objchange::Problem) {
        let _: *const ashlar_value::Path = &value.path;
        let _: *const String = &value.message;
        let _ = ashlar_plan::objchange::Problem {
            path: value.path,
            message: value.message,
        };
    }
    fn traits_0(
        value: ashlar_plan::objchange::Problem,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + std::fmt::Display {
        value
    }
};

// ashlar_plan::objchange::assert_object_compatible
const _: () = {
    fn call_assert_object_compatible(
        a0: &ashlar_value::schema::Block,
        a1: &ashlar_value::Value,
        a2: &ashlar_value::Value,
    ) -> Vec<ashlar_plan::objchange::Problem> {
        ashlar_plan::objchange::assert_object_compatible(a0, a1, a2)
    }
};

// ashlar_plan::objchange::assert_plan_valid
const _: () = {
    fn call_assert_plan_valid(
        a0: &ashlar_value::schema::Block,
        a1: &ashlar_value::Value,
        a2: &ashlar_value::Value,
        a3: &ashlar_value::Value,
    ) -> Vec<ashlar_plan::objchange::Problem> {
        ashlar_plan::objchange::assert_plan_valid(a0, a1, a2, a3)
    }
};

// ashlar_plan::objchange::empty_value
const _: () = {
    fn call_empty_value(a0: &ashlar_value::schema::Block) -> ashlar_value::Value {
        ashlar_plan::objchange::empty_value(a0)
    }
};

// ashlar_plan::objchange::ignore_in_config
const _: () = {
    fn call_ignore_in_config<'v>(
        a0: &ashlar_value::schema::Block,
        a1: &ashlar_value::Value,
        a2: &'v ashlar_value::Value,
        a3: ashlar_plan::objchange::Ignore<'_>,
    ) -> std::borrow::Cow<'v, ashlar_value::Value> {
        ashlar_plan::objchange::ignore_in_config(a0, a1, a2, a3)
    }
};

// ashlar_plan::objchange::ignore_in_planned
const _: () = {
    fn call_ignore_in_planned<'v>(
        a0: &ashlar_value::Value,
        a1: &'v ashlar_value::Value,
        a2: ashlar_plan::objchange::Ignore<'_>,
    ) -> std::borrow::Cow<'v, ashlar_value::Value> {
        ashlar_plan::objchange::ignore_in_planned(a0, a1, a2)
    }
};

// ashlar_plan::objchange::mark_sensitive
const _: () = {
    fn call_mark_sensitive(a0: &ashlar_value::schema::Block, a1: ashlar_value::Value) -> ashlar_value::Value {
        ashlar_plan::objchange::mark_sensitive(a0, a1)
    }
};

// ashlar_plan::objchange::non_null_write_only
const _: () = {
    fn call_non_null_write_only(
        a0: &ashlar_value::schema::Block,
        a1: &ashlar_value::Value,
    ) -> Vec<ashlar_value::Path> {
        ashlar_plan::objchange::non_null_write_only(a0, a1)
    }
};

// ashlar_plan::objchange::normalize_null_blocks
const _: () = {
    fn call_normalize_null_blocks(
        a0: &ashlar_value::schema::Block,
        a1: &ashlar_value::Value,
    ) -> ashlar_value::Value {
        ashlar_plan::objchange::normalize_null_blocks(a0, a1)
    }
};

// ashlar_plan::objchange::null_write_only
const _: () = {
    fn call_null_write_only(
        a0: &ashlar_value::schema::Block,
        a1: ashlar_value::Value,
    ) -> ashlar_value::Value {
        ashlar_plan::objchange::null_write_only(a0, a1)
    }
};

// ashlar_plan::objchange::planned_data_resource
const _: () = {
    fn call_planned_data_resource(
        a0: &ashlar_value::schema::Block,
        a1: &ashlar_value::Value,
    ) -> ashlar_value::Value {
        ashlar_plan::objchange::planned_data_resource(a0, a1)
    }
};

// ashlar_plan::objchange::proposed_new
const _: () = {
    fn call_proposed_new(
        a0: &ashlar_value::schema::Block,
        a1: &ashlar_value::Value,
        a2: &ashlar_value::Value,
    ) -> ashlar_value::Value {
        ashlar_plan::objchange::proposed_new(a0, a1, a2)
    }
};

// ashlar_plan::objchange::required_replaces
const _: () = {
    fn call_required_replaces(
        a0: &ashlar_value::Value,
        a1: &ashlar_value::Value,
        a2: &[ashlar_value::Path],
        a3: &[ashlar_value::Path],
    ) -> Result<Vec<ashlar_value::Path>, Vec<ashlar_plan::objchange::Problem>> {
        ashlar_plan::objchange::required_replaces(a0, a1, a2, a3)
    }
};

// ashlar_plan::objchange::sensitive_paths
const _: () = {
    fn call_sensitive_paths(
        a0: &ashlar_value::schema::Block,
        a1: &ashlar_value::Value,
    ) -> Vec<ashlar_value::Path> {
        ashlar_plan::objchange::sensitive_paths(a0, a1)
    }
};

// ashlar_plan::objchange::write_only_paths
const _: () = {
    fn call_write_only_paths(
        a0: &ashlar_value::schema::Block,
        a1: &ashlar_value::Value,
    ) -> Vec<ashlar_value::Path> {
        ashlar_plan::objchange::write_only_paths(a0, a1)
    }
};

// ashlar_plan::outputs::Evaluated
const _: () = {
    fn fields(value: ashlar_plan::outputs::Evaluated) {
        let _: *const ashlar_value::Value = &value.value;
        let _: *const bool = &value.sensitive;
        let _: *const ashlar_diag::Diags = &value.diags;
        let _ = ashlar_plan::outputs::Evaluated {
            value: value.value,
            sensitive: value.sensitive,
            diags: value.diags,
        };
    }
    fn traits_0(value: ashlar_plan::outputs::Evaluated) -> impl Send + Sync + Unpin {
        value
    }
};

// ashlar_plan::outputs::evaluate_output
const _: () = {
    fn call_evaluate_output(
        a0: &ashlar_plan::ModuleValues<'_>,
        a1: &std::sync::Arc<str>,
        a2: Option<&ashlar_value::Value>,
        a3: ashlar_diag::Severity,
    ) -> (
        Option<ashlar_plan::Check>,
        Result<ashlar_plan::outputs::Evaluated, ashlar_diag::Diags>,
    ) {
        ashlar_plan::outputs::evaluate_output(a0, a1, a2, a3)
    }
};

// ashlar_plan::outputs::judge
const _: () = {
    fn call_judge(
        a0: &ashlar_plan::ModuleValues<'_>,
        a1: &std::sync::Arc<str>,
        a2: Option<&ashlar_value::Value>,
        a3: ashlar_diag::Severity,
    ) -> (
        Option<ashlar_plan::Check>,
        Result<ashlar_plan::outputs::Evaluated, ashlar_diag::Diags>,
    ) {
        ashlar_plan::outputs::judge(a0, a1, a2, a3)
    }
};

// ashlar_plan::outputs::removal
const _: () = {
    fn call_removal(a0: &ashlar_state::OutputState) -> ashlar_plan::OutputChange {
        ashlar_plan::outputs::removal(a0)
    }
};

// ashlar_plan::parse_check_address
const _: () = {
    fn call_parse_check_address(a0: &str) -> Option<(ashlar_addr::ModuleInstance, &str, &str)> {
        ashlar_plan::parse_check_address(a0)
    }
};

// ashlar_plan::parts::call
const _: () = {
    fn call_call<'a>(
        a0: &ashlar_config::Tree,
        a1: &ashlar_plan::Values<'a>,
        a2: &ashlar_addr::Module,
        a3: bool,
    ) -> Result<ashlar_diag::Diags, ashlar_diag::Diags> {
        ashlar_plan::parts::call(a0, a1, a2, a3)
    }
};

// ashlar_plan::parts::checked_address
const _: () = {
    fn call_checked_address(a0: &impl std::fmt::Display, a1: &str, a2: &str) -> String {
        ashlar_plan::parts::checked_address(a0, a1, a2)
    }
};

// ashlar_plan::parts::local
const _: () = {
    fn call_local(
        a0: &ashlar_plan::Values<'_>,
        a1: &ashlar_addr::Module,
        a2: &std::sync::Arc<str>,
    ) -> Result<ashlar_diag::Diags, ashlar_diag::Diags> {
        ashlar_plan::parts::local(a0, a1, a2)
    }
};

// ashlar_plan::parts::validation
const _: () = {
    fn call_validation<'a>(
        a0: &ashlar_config::Tree,
        a1: &ashlar_plan::Values<'a>,
        a2: &ashlar_addr::Module,
        a3: &std::sync::Arc<str>,
        a4: &std::collections::BTreeMap<std::sync::Arc<str>, ashlar_diag::Span>,
        a5: impl FnMut(String, ashlar_plan::Check),
    ) -> Result<ashlar_diag::Diags, ashlar_diag::Diags> {
        ashlar_plan::parts::validation(a0, a1, a2, a3, a4, a5)
    }
};

// ashlar_plan::parts::variable
const _: () = {
    fn call_variable<'a>(
        a0: &ashlar_config::Tree,
        a1: &ashlar_plan::Values<'a>,
        a2: &ashlar_addr::Module,
        a3: &std::sync::Arc<str>,
    ) -> Result<ashlar_diag::Diags, ashlar_diag::Diags> {
        ashlar_plan::parts::variable(a0, a1, a2, a3)
    }
};

// ashlar_plan::plan
const _: () = {
    async fn call_plan(a0: ashlar_plan::Inputs<'_>) -> ashlar_plan::PlanResult {
        ashlar_plan::plan(a0).await
    }
};

// ashlar_plan::plan_with_hooks
const _: () = {
    async fn call_plan_with_hooks(
        a0: ashlar_plan::Inputs<'_>,
        a1: &dyn ashlar_plan::Hooks,
    ) -> ashlar_plan::PlanResult {
        ashlar_plan::plan_with_hooks(a0, a1).await
    }
};

// ashlar_plan::provider_diags::locate_all
const _: () = {
    fn call_locate_all(
        a0: Vec<ashlar_port::ProviderDiag>,
        a1: &ashlar_syntax::Body,
        a2: &dyn std::fmt::Display,
    ) -> ashlar_diag::Diags {
        ashlar_plan::provider_diags::locate_all(a0, a1, a2)
    }
};

// ashlar_plan::provider_diags::locate_optional
const _: () = {
    fn call_locate_optional(
        a0: Vec<ashlar_port::ProviderDiag>,
        a1: Option<&ashlar_syntax::Body>,
        a2: &dyn std::fmt::Display,
    ) -> ashlar_diag::Diags {
        ashlar_plan::provider_diags::locate_optional(a0, a1, a2)
    }
};

// ashlar_plan::provider_diags::place_all
const _: () = {
    fn call_place_all(
        a0: Vec<ashlar_port::ProviderDiag>,
        a1: &ashlar_syntax::Body,
        a2: &dyn std::fmt::Display,
    ) -> ashlar_diag::Diags {
        ashlar_plan::provider_diags::place_all(a0, a1, a2)
    }
};

// ashlar_plan::provider_diags::place_in
const _: () = {
    fn call_place_in(
        a0: Vec<ashlar_port::ProviderDiag>,
        a1: Option<&ashlar_syntax::Body>,
        a2: &dyn std::fmt::Display,
    ) -> ashlar_diag::Diags {
        ashlar_plan::provider_diags::place_in(a0, a1, a2)
    }
};

// ashlar_plan::provider_diags::unplaced
const _: () = {
    fn call_unplaced(a0: Vec<ashlar_port::ProviderDiag>) -> ashlar_diag::Diags {
        ashlar_plan::provider_diags::unplaced(a0)
    }
};

// ashlar_plan::show::Counts
const _: () = {
    fn fields(value: ashlar_plan::show::Counts) {
        let _: *const usize = &value.import;
        let _: *const usize = &value.add;
        let _: *const usize = &value.change;
        let _: *const usize = &value.destroy;
        let _: *const usize = &value.forget;
        let _: *const usize = &value.invoke;
        let _ = ashlar_plan::show::Counts {
            import: value.import,
            add: value.add,
            change: value.change,
            destroy: value.destroy,
            forget: value.forget,
            invoke: value.invoke,
        };
    }
    fn call_of(a0: &ashlar_plan::Plan) -> ashlar_plan::show::Counts {
        <ashlar_plan::show::Counts>::of(a0)
    }
    fn traits_0(
        value: ashlar_plan::show::Counts,
    ) -> impl Send + Sync + Unpin + Clone + Copy + std::fmt::Debug + Default + PartialEq + Eq + std::fmt::Display
    {
        value
    }
};

// ashlar_plan::show::Difference
const _: () = {
    fn fields(value: ashlar_plan::show::Difference) {
        let _: *const String = &value.subject;
        let _: *const String = &value.path;
        let _: *const String = &value.terraform;
        let _: *const String = &value.ashlar;
        let _: *const bool = &value.is_extra_masking;
        let _ = ashlar_plan::show::Difference {
            subject: value.subject,
            path: value.path,
            terraform: value.terraform,
            ashlar: value.ashlar,
            is_extra_masking: value.is_extra_masking,
        };
    }
    fn traits_0(
        value: ashlar_plan::show::Difference,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq + std::fmt::Display {
        value
    }
};

// ashlar_plan::show::RedactedChange
const _: () = {
    fn fields(value: ashlar_plan::show::RedactedChange) {
        let _: *const String = &value.address;
        let _: *const ashlar_plan::Action = &value.action;
        let _: *const Option<ashlar_plan::Reason> = &value.reason;
        let _: *const Option<String> = &value.moved_from;
        let _: *const bool = &value.imports;
        let _: *const Vec<String> = &value.paths;
        let _ = ashlar_plan::show::RedactedChange {
            address: value.address,
            action: value.action,
            reason: value.reason,
            moved_from: value.moved_from,
            imports: value.imports,
            paths: value.paths,
        };
    }
    fn traits_0(
        value: ashlar_plan::show::RedactedChange,
    ) -> impl Send + Sync + Unpin + Clone + std::fmt::Debug + PartialEq + Eq {
        value
    }
};

// ashlar_plan::show::compare_plans
const _: () = {
    fn call_compare_plans(
        a0: &serde_json::value::Value,
        a1: &serde_json::value::Value,
    ) -> Vec<ashlar_plan::show::Difference> {
        ashlar_plan::show::compare_plans(a0, a1)
    }
};

// ashlar_plan::show::compare_values
const _: () = {
    fn call_compare_values(
        a0: &str,
        a1: &serde_json::value::Value,
        a2: &serde_json::value::Value,
    ) -> Vec<ashlar_plan::show::Difference> {
        ashlar_plan::show::compare_values(a0, a1, a2)
    }
};

// ashlar_plan::show::declaration
const _: () = {
    fn call_declaration(a0: &str) -> Option<(ashlar_addr::ModuleInstance, &str, &str)> {
        ashlar_plan::show::declaration(a0)
    }
};

// ashlar_plan::show::is_of_interest
const _: () = {
    fn call_is_of_interest(a0: &ashlar_plan::Change) -> bool {
        ashlar_plan::show::is_of_interest(a0)
    }
};

// ashlar_plan::show::is_visible
const _: () = {
    fn call_is_visible(a0: &ashlar_plan::Change) -> bool {
        ashlar_plan::show::is_visible(a0)
    }
};

// ashlar_plan::show::plan_json
const _: () = {
    fn call_plan_json(a0: &ashlar_plan::Plan, a1: &ashlar_plan::Schemas) -> serde_json::value::Value {
        ashlar_plan::show::plan_json(a0, a1)
    }
};

// ashlar_plan::show::redacted_changes
const _: () = {
    fn call_redacted_changes(
        a0: &ashlar_plan::Plan,
        a1: &ashlar_plan::Schemas,
    ) -> Vec<ashlar_plan::show::RedactedChange> {
        ashlar_plan::show::redacted_changes(a0, a1)
    }
};

// ashlar_plan::show::state_json
const _: () = {
    fn call_state_json(
        a0: &ashlar_state::State,
        a1: &ashlar_plan::Schemas,
    ) -> Result<serde_json::value::Value, ashlar_diag::Diags> {
        ashlar_plan::show::state_json(a0, a1)
    }
};

// ashlar_plan::show::summary
const _: () = {
    fn call_summary(a0: &ashlar_plan::Plan) -> String {
        ashlar_plan::show::summary(a0)
    }
};

// ashlar_plan::show::whole_plan_json
const _: () = {
    fn call_whole_plan_json(
        a0: &ashlar_plan::Plan,
        a1: &ashlar_config::Tree,
        a2: &ashlar_plan::Schemas,
    ) -> Result<serde_json::value::Value, ashlar_diag::Diags> {
        ashlar_plan::show::whole_plan_json(a0, a1, a2)
    }
};

// ashlar_plan::stored_value
const _: () = {
    fn call_stored_value(
        a0: &ashlar_plan::Schemas,
        a1: ashlar_plan::Mode,
        a2: &ashlar_state::State,
        a3: &ashlar_addr::AbsResource,
        a4: &ashlar_config::ResourceConfig,
    ) -> Result<ashlar_value::Value, ashlar_diag::Diags> {
        ashlar_plan::stored_value(a0, a1, a2, a3, a4)
    }
};

// ashlar_plan::text::Style
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_plan::text::Style>) {
        let _: std::marker::PhantomData<ashlar_diag::Style> = value;
    }
};

// ashlar_plan::text::outputs
const _: () = {
    fn call_outputs(a0: &ashlar_state::State, a1: ashlar_diag::Style) -> String {
        ashlar_plan::text::outputs(a0, a1)
    }
};

// ashlar_plan::text::render
const _: () = {
    fn call_render(a0: &ashlar_plan::Plan, a1: &ashlar_plan::Schemas, a2: ashlar_diag::Style) -> String {
        ashlar_plan::text::render(a0, a1, a2)
    }
};

// ashlar_plan::text::render_streamed
const _: () = {
    fn call_render_streamed(
        a0: &ashlar_plan::Plan,
        a1: Option<&ashlar_config::Tree>,
        a2: &ashlar_plan::Schemas,
        a3: ashlar_diag::Style,
        a4: &mut dyn FnMut(&str),
    ) {
        ashlar_plan::text::render_streamed(a0, a1, a2, a3, a4)
    }
};

// ashlar_plan::text::render_with_config
const _: () = {
    fn call_render_with_config(
        a0: &ashlar_plan::Plan,
        a1: Option<&ashlar_config::Tree>,
        a2: &ashlar_plan::Schemas,
        a3: ashlar_diag::Style,
    ) -> String {
        ashlar_plan::text::render_with_config(a0, a1, a2, a3)
    }
};

// ashlar_plan::text::stored_object
const _: () = {
    fn call_stored_object(
        a0: &ashlar_state::State,
        a1: &ashlar_addr::ResourceInstance,
        a2: &ashlar_plan::Schemas,
        a3: ashlar_diag::Style,
    ) -> Result<String, ashlar_diag::Diags> {
        ashlar_plan::text::stored_object(a0, a1, a2, a3)
    }
};

// ashlar_plan::text::stored_state
const _: () = {
    fn call_stored_state(
        a0: &ashlar_state::State,
        a1: &ashlar_plan::Schemas,
        a2: ashlar_diag::Style,
    ) -> String {
        ashlar_plan::text::stored_state(a0, a1, a2)
    }
};

// ashlar_plan::unknown_as_null
const _: () = {
    fn call_unknown_as_null(a0: ashlar_value::Value) -> ashlar_value::Value {
        ashlar_plan::unknown_as_null(a0)
    }
};

// ashlar_plan::unmarked
const _: () = {
    fn call_unmarked(a0: &ashlar_value::Value) -> ashlar_value::Value {
        ashlar_plan::unmarked(a0)
    }
};

// ashlar_plan::value_beside
const _: () = {
    fn call_value_beside(
        a0: &ashlar_plan::Schemas,
        a1: &ashlar_state::State,
        a2: &ashlar_addr::AbsResource,
        a3: &ashlar_config::ResourceConfig,
        a4: std::collections::BTreeMap<ashlar_addr::InstanceKey, ashlar_value::Value>,
        a5: impl Fn(&ashlar_addr::InstanceKey) -> bool,
    ) -> Result<ashlar_value::Value, ashlar_diag::Diags> {
        ashlar_plan::value_beside(a0, a1, a2, a3, a4, a5)
    }
};

// ashlar_plan::values_at
const _: () = {
    fn call_values_at(a0: &ashlar_value::Value, a1: &str) -> Vec<(String, ashlar_value::Value)> {
        ashlar_plan::values_at(a0, a1)
    }
};

// ashlar_plan::wire::check
const _: () = {
    fn call_check(a0: &ashlar_plan::Plan, a1: &str) -> Result<(), ashlar_diag::Diags> {
        ashlar_plan::wire::check(a0, a1)
    }
};

// ashlar_plan::wire::decode
const _: () = {
    fn call_decode(a0: &[u8]) -> Result<ashlar_plan::Plan, ashlar_diag::Diags> {
        ashlar_plan::wire::decode(a0)
    }
};

// ashlar_plan::wire::encode
const _: () = {
    fn call_encode(a0: &ashlar_plan::Plan, a1: &str) -> Result<Vec<u8>, ashlar_diag::Diags> {
        ashlar_plan::wire::encode(a0, a1)
    }
};

// ashlar_plan::wire::round_trip
const _: () = {
    fn call_round_trip(a0: ashlar_plan::Plan, a1: &str) -> Result<ashlar_plan::Plan, ashlar_diag::Diags> {
        ashlar_plan::wire::round_trip(a0, a1)
    }
};
