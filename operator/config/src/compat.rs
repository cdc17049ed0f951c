//! Released names that have since been replaced.

use ashlar_addr::{ConfigResource, ProviderConfig};
use ashlar_syntax::Body;

#[doc(hidden)]
pub use crate::{
    BLOCK_SPECS as FORMS, BlockSpec as Form, LoadedModule as Member, MissingValuePolicy as Absent,
    ModuleResolver as Library, ModuleSteps as Calls, ProviderValidator as Ask, ResolvedModule as FoundModule,
    ResolvedVariables as Resolved, ValidationRequest as Question, ValidationTarget as About,
    apply_time_variables as to_be_given_again, check_ephemeral_values as ephemeral_faults,
    check_supported_features as limits, provisioner_schemas as provisioner_forms,
    self_referencing_expansions as self_repetitions, skip_provider_validation as ask_nobody,
};

#[doc(hidden)]
impl crate::Tree {
    pub fn provider_of_made_up(&self, resource: &ConfigResource) -> Option<ProviderConfig> {
        self.provider_of_undeclared_import(resource)
    }
}

#[doc(hidden)]
impl crate::TriggerEvent {
    pub fn word(self) -> &'static str {
        self.keyword()
    }
}

#[doc(hidden)]
impl crate::Lifecycle {
    pub fn keeps_objects(&self) -> bool {
        self.skips_destroy()
    }
}

#[doc(hidden)]
impl crate::Provisioner {
    pub fn connection_within(&self, outer: Option<&Body>) -> Option<Body> {
        self.effective_connection(outer)
    }
}
