//! Released names of items that have been renamed. New code must not use them.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use ashlar_addr::{AbsResource, ConfigResource, DeposedKey, ModuleInstance, Provider, ResourceInstance};
use ashlar_diag::{Diag, Diags, Severity};
use ashlar_port::{Activity, KnownBy};
use ashlar_state::State;
use ashlar_value::{Value, schema::Block};

#[doc(hidden)]
pub use crate::{
    DependencyOrder as Order, PlanResult as Planned, ProgressReporter as Watch, StepLine as Line,
    display_id as known_by, evaluate_state as look, merge_with_state as value_beside,
    unknown_as_null as known_part,
};

#[doc(hidden)]
pub mod asserts {
    pub use crate::check_blocks::{downgrade_errors as tolerated, evaluate as decide, *};
}

#[doc(hidden)]
pub mod parts {
    pub use crate::check_address as checked_address;
    pub use crate::module_nodes::{
        evaluate_local as local, evaluate_variable as variable, expand_module as call,
        validate_variable as validation,
    };
}

#[doc(hidden)]
pub mod node {
    pub use crate::graph::{
        GraphInputs as Sight, build_untargeted as build_whole, cycle_errors as cycle_faults,
        orphan_provider_errors as provider_faults, *,
    };
    pub use ashlar_config::missing_provider;
}

#[doc(hidden)]
pub fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[doc(hidden)]
impl crate::Plan {
    pub fn found_out(&self) -> Option<State> {
        self.state_to_save()
    }

    pub fn base_fault(&self, current: &State) -> Option<Diag> {
        self.stale_state_error(current)
    }
}

#[doc(hidden)]
impl crate::Selection {
    pub fn remark_applied(&self) -> Option<Diag> {
        self.apply_warning()
    }
}

#[doc(hidden)]
impl crate::Importing {
    pub fn known_by(&self) -> Option<KnownBy> {
        self.display_id()
    }
}

#[doc(hidden)]
impl crate::FunctionResults {
    pub fn agrees(&mut self, provider: &Provider, name: &str, args: &[Value], result: &Value) -> bool {
        self.record_call(provider, name, args, result)
    }
}

#[doc(hidden)]
impl<'a> crate::Engine<'a> {
    pub fn refuse(&self, body: &ashlar_syntax::Body, block: &Block) {
        self.record_rejection(body, block)
    }

    pub fn failed_condition(&self) -> Severity {
        self.condition_severity()
    }

    pub fn meta(&self, resource: &AbsResource) -> Result<Option<Value>, Diags> {
        self.provider_meta(resource)
    }

    pub fn watch(
        &self,
        address: &ResourceInstance,
        deposed: Option<DeposedKey>,
        activity: Activity,
        id: Option<KnownBy>,
    ) -> Watch<'a> {
        self.start_progress(address, deposed, activity, id)
    }
}

#[doc(hidden)]
impl<'a> crate::Values<'a> {
    pub fn places(&self, resource: &ConfigResource) -> Vec<(Arc<crate::ModuleValues<'a>>, AbsResource)> {
        self.resource_addresses(resource)
    }

    pub fn bare(
        &self,
        member: &'a ashlar_config::Member,
        address: ModuleInstance,
    ) -> crate::ModuleValues<'a> {
        self.empty_module(member, address)
    }
}
