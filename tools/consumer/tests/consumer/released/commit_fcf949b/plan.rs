//! Recorded by `cargo xtask record-api` from commit fcf949b. Do not edit.

use ashlar_plan::Action as _;
use ashlar_plan::Action::{
    Create as _, CreateThenDelete as _, Delete as _, DeleteThenCreate as _, Forget as _,
    ForgetThenCreate as _, NoOp as _, Read as _, Update as _,
};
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
use ashlar_plan::Engine as _;
use ashlar_plan::Expansion as _;
use ashlar_plan::Expansion::{Count as _, ForEach as _, Single as _, Switched as _, Unknown as _};
use ashlar_plan::FinalValues as _;
use ashlar_plan::FunctionResults as _;
use ashlar_plan::Importing as _;
use ashlar_plan::Importing::{Id as _, Identity as _};
use ashlar_plan::Inputs as _;
use ashlar_plan::InstanceScope as _;
use ashlar_plan::Instances as _;
use ashlar_plan::Invocation as _;
use ashlar_plan::Line as _;
use ashlar_plan::Listing as _;
use ashlar_plan::Mode as _;
use ashlar_plan::Mode::{Destroy as _, Normal as _, RefreshOnly as _};
use ashlar_plan::ModuleValues as _;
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
use ashlar_plan::Planned as _;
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
use ashlar_plan::Summary as _;
use ashlar_plan::Trigger as _;
use ashlar_plan::Values as _;
use ashlar_plan::Watch as _;
use ashlar_plan::actions as _;
use ashlar_plan::actions::evaluate as _;
use ashlar_plan::actions::holds as _;
use ashlar_plan::actions::schema as _;
use ashlar_plan::actions::told as _;
use ashlar_plan::actions::without_ephemeral as _;
use ashlar_plan::asserts as _;
use ashlar_plan::asserts::address as _;
use ashlar_plan::asserts::decide as _;
use ashlar_plan::asserts::tolerated as _;
use ashlar_plan::combine as _;
use ashlar_plan::digest as _;
use ashlar_plan::digest::Seed as _;
use ashlar_plan::digest::config_digest as _;
use ashlar_plan::digest::digest as _;
use ashlar_plan::digest::keyed_bytes as _;
use ashlar_plan::digest::keyed_hash as _;
use ashlar_plan::expand_resource as _;
use ashlar_plan::fetch_schemas as _;
use ashlar_plan::fetch_schemas_of as _;
use ashlar_plan::generated_file as _;
use ashlar_plan::identity_text as _;
use ashlar_plan::in_source_order as _;
use ashlar_plan::instance as _;
use ashlar_plan::instance::Instance as _;
use ashlar_plan::instance::Live as _;
use ashlar_plan::instance::change as _;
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
use ashlar_plan::instance::refresh::unknown_identity as _;
use ashlar_plan::instance::removal as _;
use ashlar_plan::instance::removal::Removal as _;
use ashlar_plan::instance::removal::Removed as _;
use ashlar_plan::instance::stored as _;
use ashlar_plan::instance::stored::read_stored as _;
use ashlar_plan::instance::stored::to_object as _;
use ashlar_plan::known_by as _;
use ashlar_plan::known_part as _;
use ashlar_plan::lock as _;
use ashlar_plan::look as _;
use ashlar_plan::node as _;
use ashlar_plan::node::Node as _;
use ashlar_plan::node::Node::{
    Action as _, Call as _, Check as _, Close as _, Local as _, Orphan as _, Output as _, Provider as _,
    Release as _, Request as _, Resource as _, Trigger as _, Validation as _, Variable as _,
};
use ashlar_plan::node::PASSES as _;
use ashlar_plan::node::Pass as _;
use ashlar_plan::node::Sight as _;
use ashlar_plan::node::build as _;
use ashlar_plan::node::build_whole as _;
use ashlar_plan::node::cycle_faults as _;
use ashlar_plan::node::missing_provider as _;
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
use ashlar_plan::outputs::judge as _;
use ashlar_plan::outputs::removal as _;
use ashlar_plan::parts as _;
use ashlar_plan::parts::call as _;
use ashlar_plan::parts::checked_address as _;
use ashlar_plan::parts::local as _;
use ashlar_plan::parts::validation as _;
use ashlar_plan::parts::variable as _;
use ashlar_plan::plan as _;
use ashlar_plan::provider_diags as _;
use ashlar_plan::provider_diags::place_all as _;
use ashlar_plan::provider_diags::place_in as _;
use ashlar_plan::provider_diags::unplaced as _;
use ashlar_plan::show as _;
use ashlar_plan::show::Counts as _;
use ashlar_plan::show::RedactedChange as _;
use ashlar_plan::show::declaration as _;
use ashlar_plan::show::is_of_interest as _;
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
use ashlar_plan::text::stored_object as _;
use ashlar_plan::text::stored_state as _;
use ashlar_plan::unmarked as _;
use ashlar_plan::value_beside as _;
use ashlar_plan::wire as _;
use ashlar_plan::wire::decode as _;
use ashlar_plan::wire::encode as _;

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
            _ => {}
        }
    }
    fn name_is_replace() {
        let _ = <ashlar_plan::Action>::is_replace;
    }
    fn name_destroys() {
        let _ = <ashlar_plan::Action>::destroys;
    }
    fn name_words() {
        let _ = <ashlar_plan::Action>::words;
    }
};

// ashlar_plan::Change
const _: () = {
    fn fields(value: ashlar_plan::Change) {
        let _ = &value.address;
        let _ = &value.deposed;
        let _ = &value.previous_address;
        let _ = &value.importing;
        let _ = &value.provider;
        let _ = &value.action;
        let _ = &value.reason;
        let _ = &value.before;
        let _ = &value.after;
        let _ = &value.replace_paths;
        let _ = &value.private;
        let _ = &value.before_identity;
        let _ = &value.after_identity;
        let _ = &value.depose_as;
        let _ = &value.dependencies;
        let _ = &value.create_before_destroy;
    }
    fn name_subject() {
        let _ = <ashlar_plan::Change>::subject;
    }
    fn name_is_effective() {
        let _ = <ashlar_plan::Change>::is_effective;
    }
    fn name_is_visited() {
        let _ = <ashlar_plan::Change>::is_visited;
    }
};

// ashlar_plan::Check
const _: () = {
    fn fields(value: ashlar_plan::Check) {
        let _ = &value.status;
        let _ = &value.problems;
        let _ = &value.vacant;
    }
    fn name_and() {
        let _ = <ashlar_plan::Check>::and;
    }
    fn name_of() {
        let _ = <ashlar_plan::Check>::of;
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
            _ => {}
        }
    }
    fn name_worse() {
        let _ = <ashlar_plan::CheckStatus>::worse;
    }
    fn name_as_str() {
        let _ = <ashlar_plan::CheckStatus>::as_str;
    }
};

// ashlar_plan::DeferredChange
const _: () = {
    fn fields(value: ashlar_plan::DeferredChange) {
        let _ = &value.reason;
        let _ = &value.change;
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
            _ => {}
        }
    }
    fn name_as_str() {
        let _ = <ashlar_plan::DeferredReason>::as_str;
    }
};

// ashlar_plan::Engine
const _: () = {
    fn fields<'a>(value: ashlar_plan::Engine<'a>) {
        let _ = &value.tree;
        let _ = &value.values;
        let _ = &value.schemas;
        let _ = &value.outside;
        let _ = &value.progress;
        let _ = &value.mode;
    }
    fn name_new<'a>() {
        let _ = <ashlar_plan::Engine<'a>>::new;
    }
    fn name_failed_condition<'a>() {
        let _ = <ashlar_plan::Engine<'a>>::failed_condition;
    }
    fn name_refuse<'a>() {
        let _ = <ashlar_plan::Engine<'a>>::refuse;
    }
    fn name_permit<'a>() {
        let _ = <ashlar_plan::Engine<'a>>::permit;
    }
    fn name_resource_schema<'a>() {
        let _ = <ashlar_plan::Engine<'a>>::resource_schema;
    }
    fn name_provider<'a>() {
        let _ = <ashlar_plan::Engine<'a>>::provider;
    }
    fn name_configure<'a>() {
        let _ = <ashlar_plan::Engine<'a>>::configure;
    }
    fn name_meta<'a>() {
        let _ = <ashlar_plan::Engine<'a>>::meta;
    }
    fn name_close<'a>() {
        let _ = <ashlar_plan::Engine<'a>>::close;
    }
    fn name_stop_providers<'a>() {
        let _ = <ashlar_plan::Engine<'a>>::stop_providers;
    }
    fn name_end_providers<'a>() {
        let _ = <ashlar_plan::Engine<'a>>::end_providers;
    }
    async fn call_with_renewals<'a, T>(a0: &ashlar_plan::Engine<'a>, a1: impl Future<Output = T>) -> T {
        <ashlar_plan::Engine<'a>>::with_renewals::<T>(a0, a1).await
    }
    fn name_release<'a>() {
        let _ = <ashlar_plan::Engine<'a>>::release;
    }
    fn name_release_all<'a>() {
        let _ = <ashlar_plan::Engine<'a>>::release_all;
    }
    async fn call_open<'a>(
        a0: &ashlar_plan::Engine<'a>,
        a1: &ashlar_addr::ConfigResource,
        a2: &(impl Fn(&ashlar_addr::ResourceInstance, ashlar_plan::Check) + Sync),
    ) -> Result<ashlar_diag::Diags, ashlar_diag::Diags> {
        <ashlar_plan::Engine<'a>>::open(a0, a1, a2).await
    }
    fn name_provider_of<'outer>() {
        let _ = <ashlar_plan::Engine<'outer>>::provider_of;
    }
    fn name_watch<'a>() {
        let _ = <ashlar_plan::Engine<'a>>::watch;
    }
};

// ashlar_plan::Expansion
const _: () = {
    fn variants(value: &ashlar_plan::Expansion) {
        match value {
            ashlar_plan::Expansion::Single => {}
            ashlar_plan::Expansion::Switched { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::Expansion::Count { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::Expansion::ForEach { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::Expansion::Unknown => {}
            _ => {}
        }
    }
    fn name_keys() {
        let _ = <ashlar_plan::Expansion>::keys;
    }
    fn name_contains() {
        let _ = <ashlar_plan::Expansion>::contains;
    }
    fn name_repetition() {
        let _ = <ashlar_plan::Expansion>::repetition;
    }
};

// ashlar_plan::FinalValues
const _: () = {
    fn name_set() {
        let _ = <ashlar_plan::FinalValues>::set;
    }
    fn name_of() {
        let _ = <ashlar_plan::FinalValues>::of;
    }
    fn name_remove() {
        let _ = <ashlar_plan::FinalValues>::remove;
    }
};

// ashlar_plan::FunctionResults
const _: () = {
    fn name_agrees() {
        let _ = <ashlar_plan::FunctionResults>::agrees;
    }
    fn name_to_bytes() {
        let _ = <ashlar_plan::FunctionResults>::to_bytes;
    }
    fn name_from_bytes() {
        let _ = <ashlar_plan::FunctionResults>::from_bytes;
    }
};

// ashlar_plan::Importing
const _: () = {
    fn variants(value: &ashlar_plan::Importing) {
        match value {
            ashlar_plan::Importing::Id { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::Importing::Identity { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
    fn name_known_by() {
        let _ = <ashlar_plan::Importing>::known_by;
    }
};

// ashlar_plan::Inputs
const _: () = {
    fn fields<'a>(value: ashlar_plan::Inputs<'a>) {
        let _ = &value.tree;
        let _ = &value.files;
        let _ = &value.packages;
        let _ = &value.variables;
        let _ = &value.places;
        let _ = &value.refused;
        let _ = &value.given_again;
        let _ = &value.state;
        let _ = &value.options;
        let _ = &value.schemas;
        let _ = &value.providers;
        let _ = &value.pins;
        let _ = &value.caps;
        let _ = &value.outside;
        let _ = &value.progress;
        let _ = &value.timestamp;
        let _ = &value.generate;
        let _ = &value.checked;
        let _ = &value.query;
    }
};

// ashlar_plan::Invocation
const _: () = {
    fn fields(value: ashlar_plan::Invocation) {
        let _ = &value.action;
        let _ = &value.trigger;
        let _ = &value.provider;
        let _ = &value.config;
    }
    fn name_invoked() {
        let _ = <ashlar_plan::Invocation>::invoked;
    }
    fn name_is_before() {
        let _ = <ashlar_plan::Invocation>::is_before;
    }
};

// ashlar_plan::Line
const _: () = {
    fn fields<'a>(value: ashlar_plan::Line<'a>) {
        let _ = &value.id;
        let _ = &value.step;
        let _ = &value.changes;
        let _ = &value.invocations;
    }
};

// ashlar_plan::Listing
const _: () = {
    fn fields(value: ashlar_plan::Listing) {
        let _ = &value.address;
        let _ = &value.config;
        let _ = &value.identity_version;
        let _ = &value.objects;
    }
};

// ashlar_plan::Mode
const _: () = {
    fn variants(value: &ashlar_plan::Mode) {
        match value {
            ashlar_plan::Mode::Normal => {}
            ashlar_plan::Mode::Destroy => {}
            ashlar_plan::Mode::RefreshOnly => {}
            _ => {}
        }
    }
};

// ashlar_plan::ModuleValues
const _: () = {
    fn fields<'a>(value: ashlar_plan::ModuleValues<'a>) {
        let _ = &value.address;
        let _ = &value.repetition;
    }
    fn name_module<'a>() {
        let _ = <ashlar_plan::ModuleValues<'a>>::module;
    }
    fn name_set_variable<'a>() {
        let _ = <ashlar_plan::ModuleValues<'a>>::set_variable;
    }
    fn name_set_local<'a>() {
        let _ = <ashlar_plan::ModuleValues<'a>>::set_local;
    }
    fn name_set_resource<'a>() {
        let _ = <ashlar_plan::ModuleValues<'a>>::set_resource;
    }
    fn name_action<'a>() {
        let _ = <ashlar_plan::ModuleValues<'a>>::action;
    }
    fn name_set_output<'a>() {
        let _ = <ashlar_plan::ModuleValues<'a>>::set_output;
    }
    fn name_resource<'a>() {
        let _ = <ashlar_plan::ModuleValues<'a>>::resource;
    }
    fn name_scope<'a>() {
        let _ = <ashlar_plan::ModuleValues<'a>>::scope;
    }
    fn name_instance_scope<'a>() {
        let _ = <ashlar_plan::ModuleValues<'a>>::instance_scope;
    }
    fn name_has_expanded<'a>() {
        let _ = <ashlar_plan::ModuleValues<'a>>::has_expanded;
    }
};

// ashlar_plan::Op
const _: () = {
    fn variants(value: &ashlar_plan::Op) {
        match value {
            ashlar_plan::Op::Configure { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::Op::Call { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::Op::Variable { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            ashlar_plan::Op::Validate { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            ashlar_plan::Op::Local { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            ashlar_plan::Op::Write { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::Op::Read { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::Op::Delete { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::Op::Drop { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::Op::Forget { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::Op::Assert { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::Op::Settle { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::Op::Join { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::Op::Output { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            ashlar_plan::Op::Close { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::Op::Check { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            ashlar_plan::Op::Action { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::Op::Invoke { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::Op::Open { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::Op::Release { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};

// ashlar_plan::Options
const _: () = {
    fn fields(value: ashlar_plan::Options) {
        let _ = &value.mode;
        let _ = &value.refresh;
        let _ = &value.replace;
        let _ = &value.parallelism;
        let _ = &value.workspace;
        let _ = &value.dialect;
        let _ = &value.invoke;
        let _ = &value.selection;
        let _ = &value.allow_deferral;
    }
};

// ashlar_plan::Order
const _: () = {
    fn name_of() {
        let _ = <ashlar_plan::Order>::of;
    }
    fn name_dependencies() {
        let _ = <ashlar_plan::Order>::dependencies;
    }
    fn name_is_created_first() {
        let _ = <ashlar_plan::Order>::is_created_first;
    }
    fn name_is_instance_created_first() {
        let _ = <ashlar_plan::Order>::is_instance_created_first;
    }
};

// ashlar_plan::OutputChange
const _: () = {
    fn fields(value: ashlar_plan::OutputChange) {
        let _ = &value.action;
        let _ = &value.before;
        let _ = &value.after;
        let _ = &value.sensitive;
    }
};

// ashlar_plan::PackagePin
const _: () = {
    fn fields(value: ashlar_plan::PackagePin) {
        let _ = &value.source;
        let _ = &value.version;
        let _ = &value.revision;
        let _ = &value.digest;
    }
};

// ashlar_plan::Plan
const _: () = {
    fn fields(value: ashlar_plan::Plan) {
        let _ = &value.options;
        let _ = &value.config;
        let _ = &value.modules;
        let _ = &value.packages;
        let _ = &value.variables;
        let _ = &value.given_again;
        let _ = &value.given;
        let _ = &value.previous_state;
        let _ = &value.prior_state;
        let _ = &value.changes;
        let _ = &value.deferred;
        let _ = &value.drift;
        let _ = &value.outputs;
        let _ = &value.checks;
        let _ = &value.steps;
        let _ = &value.providers;
        let _ = &value.functions;
        let _ = &value.timestamp;
        let _ = &value.errored;
        let _ = &value.invocations;
        let _ = &value.generated;
        let _ = &value.module_outputs;
    }
    fn name_found_out() {
        let _ = <ashlar_plan::Plan>::found_out;
    }
    fn name_base_fault() {
        let _ = <ashlar_plan::Plan>::base_fault;
    }
    fn name_is_applyable() {
        let _ = <ashlar_plan::Plan>::is_applyable;
    }
    fn name_is_complete() {
        let _ = <ashlar_plan::Plan>::is_complete;
    }
    fn name_wants_apply() {
        let _ = <ashlar_plan::Plan>::wants_apply;
    }
    fn name_has_changes() {
        let _ = <ashlar_plan::Plan>::has_changes;
    }
    fn name_summary() {
        let _ = <ashlar_plan::Plan>::summary;
    }
    fn name_vanished() {
        let _ = <ashlar_plan::Plan>::vanished;
    }
    fn name_wants_approval() {
        let _ = <ashlar_plan::Plan>::wants_approval;
    }
};

// ashlar_plan::Planned
const _: () = {
    fn fields(value: ashlar_plan::Planned) {
        let _ = &value.plan;
        let _ = &value.diags;
        let _ = &value.listings;
    }
};

// ashlar_plan::ProviderPin
const _: () = {
    fn fields(value: ashlar_plan::ProviderPin) {
        let _ = &value.provider;
        let _ = &value.version;
        let _ = &value.digest;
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
            _ => {}
        }
    }
    fn name_as_str() {
        let _ = <ashlar_plan::Reason>::as_str;
    }
};

// ashlar_plan::Repetition
const _: () = {
    fn fields(value: ashlar_plan::Repetition) {
        let _ = &value.count_index;
        let _ = &value.each;
    }
    fn name_of_key() {
        let _ = <ashlar_plan::Repetition>::of_key;
    }
};

// ashlar_plan::Selection
const _: () = {
    fn fields(value: ashlar_plan::Selection) {
        let _ = &value.targets;
        let _ = &value.excludes;
    }
    fn name_whole() {
        let _ = <ashlar_plan::Selection>::whole;
    }
    fn name_is_whole() {
        let _ = <ashlar_plan::Selection>::is_whole;
    }
    fn name_remark_applied() {
        let _ = <ashlar_plan::Selection>::remark_applied;
    }
};

// ashlar_plan::Step
const _: () = {
    fn fields(value: ashlar_plan::Step) {
        let _ = &value.op;
        let _ = &value.after;
    }
};

// ashlar_plan::StepId
const _: () = {
    fn fields(value: ashlar_plan::StepId) {
        let _ = &value.0;
    }
};

// ashlar_plan::Summary
const _: () = {
    fn fields(value: ashlar_plan::Summary) {
        let _ = &value.creates;
        let _ = &value.updates;
        let _ = &value.deletes;
        let _ = &value.replaces;
        let _ = &value.reads;
        let _ = &value.moves;
        let _ = &value.imports;
        let _ = &value.forgets;
        let _ = &value.outputs;
        let _ = &value.drift;
        let _ = &value.actions;
        let _ = &value.deferred;
    }
};

// ashlar_plan::Trigger
const _: () = {
    fn fields(value: ashlar_plan::Trigger) {
        let _ = &value.resource;
        let _ = &value.block;
        let _ = &value.at;
        let _ = &value.event;
    }
};

// ashlar_plan::Values
const _: () = {
    fn name_new<'a>() {
        let _ = <ashlar_plan::Values<'a>>::new;
    }
    fn name_root<'a>() {
        let _ = <ashlar_plan::Values<'a>>::root;
    }
    fn name_instances<'a>() {
        let _ = <ashlar_plan::Values<'a>>::instances;
    }
    fn name_instance<'a>() {
        let _ = <ashlar_plan::Values<'a>>::instance;
    }
    fn name_expand<'a>() {
        let _ = <ashlar_plan::Values<'a>>::expand;
    }
    fn name_bare<'a>() {
        let _ = <ashlar_plan::Values<'a>>::bare;
    }
    fn name_has_module_of<'a>() {
        let _ = <ashlar_plan::Values<'a>>::has_module_of;
    }
    fn name_places<'a>() {
        let _ = <ashlar_plan::Values<'a>>::places;
    }
};

// ashlar_plan::Watch
const _: () = {
    fn name_completed<'outer>() {
        let _ = <ashlar_plan::Watch<'outer>>::completed;
    }
};

// ashlar_plan::digest::Seed
const _: () = {
    fn fields<'a>(value: ashlar_plan::digest::Seed<'a>) {
        let _ = &value.workspace_uid;
        let _ = &value.last_begun;
        let _ = &value.key;
    }
};

// ashlar_plan::instance::Instance
const _: () = {
    fn fields<'w, 'a>(value: ashlar_plan::instance::Instance<'w, 'a>) {
        let _ = &value.engine;
        let _ = &value.address;
        let _ = &value.module;
        let _ = &value.config;
        let _ = &value.provider;
        let _ = &value.schema;
        let _ = &value.repetition;
        let _ = &value.dependencies;
        let _ = &value.create_before_destroy;
    }
    fn name_plan_change<'outer>() {
        let _ = <ashlar_plan::instance::Instance<'outer, 'outer>>::plan_change;
    }
    fn name_read_data<'outer>() {
        let _ = <ashlar_plan::instance::Instance<'outer, 'outer>>::read_data;
    }
    fn name_plan_managed<'outer>() {
        let _ = <ashlar_plan::instance::Instance<'outer, 'outer>>::plan_managed;
    }
};

// ashlar_plan::instance::Live
const _: () = {
    fn fields(value: ashlar_plan::instance::Live) {
        let _ = &value.value;
        let _ = &value.private;
        let _ = &value.status;
        let _ = &value.dependencies;
        let _ = &value.create_before_destroy;
        let _ = &value.skip_destroy;
        let _ = &value.identity;
    }
    fn name_present() {
        let _ = <ashlar_plan::instance::Live>::present;
    }
};

// ashlar_plan::instance::change::PlannedInstance
const _: () = {
    fn fields(value: ashlar_plan::instance::change::PlannedInstance) {
        let _ = &value.change;
        let _ = &value.config;
        let _ = &value.watched;
        let _ = &value.diags;
    }
};

// ashlar_plan::instance::change::Settled
const _: () = {
    fn fields(value: ashlar_plan::instance::change::Settled) {
        let _ = &value.force_replace;
        let _ = &value.planned;
    }
};

// ashlar_plan::instance::data::DataOutcome
const _: () = {
    fn fields(value: ashlar_plan::instance::data::DataOutcome) {
        let _ = &value.read;
        let _ = &value.change;
        let _ = &value.value;
        let _ = &value.check;
        let _ = &value.failed;
        let _ = &value.diags;
    }
};

// ashlar_plan::instance::managed::Outcome
const _: () = {
    fn fields(value: ashlar_plan::instance::managed::Outcome) {
        let _ = &value.previous;
        let _ = &value.refreshed;
        let _ = &value.change;
        let _ = &value.value;
        let _ = &value.watched;
        let _ = &value.check;
        let _ = &value.failed;
        let _ = &value.diags;
    }
};

// ashlar_plan::instance::removal::Removal
const _: () = {
    fn fields<'w, 'a>(value: ashlar_plan::instance::removal::Removal<'w, 'a>) {
        let _ = &value.engine;
        let _ = &value.address;
        let _ = &value.deposed;
        let _ = &value.provider;
        let _ = &value.schema;
        let _ = &value.reason;
        let _ = &value.forgets;
    }
    fn name_plan<'outer>() {
        let _ = <ashlar_plan::instance::removal::Removal<'outer, 'outer>>::plan;
    }
    fn name_plan_delete<'outer>() {
        let _ = <ashlar_plan::instance::removal::Removal<'outer, 'outer>>::plan_delete;
    }
};

// ashlar_plan::instance::removal::Removed
const _: () = {
    fn fields(value: ashlar_plan::instance::removal::Removed) {
        let _ = &value.previous;
        let _ = &value.refreshed;
        let _ = &value.change;
        let _ = &value.diags;
    }
};

// ashlar_plan::node::Node
const _: () = {
    fn variants(value: &ashlar_plan::node::Node) {
        match value {
            ashlar_plan::node::Node::Provider { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::node::Node::Call { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::node::Node::Variable { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            ashlar_plan::node::Node::Validation { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            ashlar_plan::node::Node::Local { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            ashlar_plan::node::Node::Resource { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::node::Node::Orphan { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::node::Node::Output { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            ashlar_plan::node::Node::Check { 0: f_0, 1: f_1, .. } => {
                let _ = f_0;
                let _ = f_1;
            }
            ashlar_plan::node::Node::Close { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::node::Node::Action { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::node::Node::Trigger {
                0: f_0,
                1: f_1,
                2: f_2,
                ..
            } => {
                let _ = f_0;
                let _ = f_1;
                let _ = f_2;
            }
            ashlar_plan::node::Node::Request { 0: f_0, .. } => {
                let _ = f_0;
            }
            ashlar_plan::node::Node::Release { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
    fn name_module() {
        let _ = <ashlar_plan::node::Node>::module;
    }
};

// ashlar_plan::node::Sight
const _: () = {
    fn fields<'a>(value: ashlar_plan::node::Sight<'a>) {
        let _ = &value.tree;
        let _ = &value.state;
        let _ = &value.schemas;
        let _ = &value.invoke;
        let _ = &value.refused;
        let _ = &value.selection;
        let _ = &value.applying;
    }
};

// ashlar_plan::objchange::Ignore
const _: () = {
    fn variants<'a>(value: &ashlar_plan::objchange::Ignore<'a>) {
        match value {
            ashlar_plan::objchange::Ignore::All => {}
            ashlar_plan::objchange::Ignore::Paths { 0: f_0, .. } => {
                let _ = f_0;
            }
            _ => {}
        }
    }
};

// ashlar_plan::objchange::Problem
const _: () = {
    fn fields(value: ashlar_plan::objchange::Problem) {
        let _ = &value.path;
        let _ = &value.message;
    }
};

// ashlar_plan::outputs::Evaluated
const _: () = {
    fn fields(value: ashlar_plan::outputs::Evaluated) {
        let _ = &value.value;
        let _ = &value.sensitive;
        let _ = &value.diags;
    }
};

// ashlar_plan::show::Counts
const _: () = {
    fn fields(value: ashlar_plan::show::Counts) {
        let _ = &value.import;
        let _ = &value.add;
        let _ = &value.change;
        let _ = &value.destroy;
        let _ = &value.forget;
        let _ = &value.invoke;
    }
    fn name_of() {
        let _ = <ashlar_plan::show::Counts>::of;
    }
};

// ashlar_plan::show::RedactedChange
const _: () = {
    fn fields(value: ashlar_plan::show::RedactedChange) {
        let _ = &value.address;
        let _ = &value.action;
        let _ = &value.reason;
        let _ = &value.moved_from;
        let _ = &value.imports;
        let _ = &value.paths;
    }
};

// ashlar_plan::text::Style
const _: () = {
    fn same_type(value: std::marker::PhantomData<ashlar_plan::text::Style>) {
        let _: std::marker::PhantomData<ashlar_diag::Style> = value;
    }
};
