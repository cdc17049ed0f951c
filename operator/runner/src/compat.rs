//! Former names of released exports.

#[doc(hidden)]
pub use ashlar_apply::{GracePeriods as Patience, Persistence as Kept};

#[doc(hidden)]
pub use crate::{
    DirectoryResolver as Folders, EvaluateRequest as LookRequest, InMemoryResolver as Given,
    LockChange as LockNews, ModuleInstaller as Packages, ModuleLocations as Laid, ProviderReuse as Warm,
    RunFiles as Files, StateEvaluator as Looked, SystemHost as SystemOutside, ValidateOutcome as Validated,
    check_apply_inputs as check_given, evaluate_state as look, provider_versions as versions_of,
    read_config_files as read_folder, with_evaluation_limits as bounded,
};

#[doc(hidden)]
impl crate::Settings {
    pub fn of_one_run(self) -> Self {
        self.without_sidecar_locks()
    }
}
