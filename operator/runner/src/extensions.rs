//! Optional settings of a plan or an apply.

use ashlar_apply::Preflight;
use ashlar_config::VersionCheck;
use ashlar_plan::{Hooks, NoHooks};
use ashlar_provider::Purpose;

/// Optional settings for [`plan_with`](crate::plan_with) and [`apply_with`](crate::apply_with).
#[derive(Clone, Copy)]
pub struct Extensions<'a> {
    pub(crate) public_env: &'a [String],
    pub(crate) secrets: &'a [String],
    pub(crate) hooks: &'a dyn Hooks,
    pub(crate) preflight: Option<&'a dyn Preflight>,
    /// Whether the plan is only compared with another plan, and never applied. `plantimestamp()` is then unknown.
    pub(crate) is_hypothetical: bool,
    pub(crate) purpose: Option<&'a Purpose>,
    pub(crate) version_check: VersionCheck,
    pub(crate) is_applying: bool,
}

impl Default for Extensions<'_> {
    fn default() -> Self {
        Self {
            public_env: &[],
            secrets: &[],
            hooks: &NoHooks,
            preflight: None,
            is_hypothetical: false,
            purpose: None,
            version_check: VersionCheck::Enforce,
            is_applying: false,
        }
    }
}

impl<'a> Extensions<'a> {
    /// Names the environment variables whose values are not redacted.
    pub fn with_public_env(self, public_env: &'a [String]) -> Self {
        Self { public_env, ..self }
    }

    /// Adds strings that are redacted although no value is marked as sensitive.
    pub fn with_secrets(self, secrets: &'a [String]) -> Self {
        Self { secrets, ..self }
    }

    /// Sets the effect of an unmet `required_version`. An apply ignores it, because its plan has passed the check.
    pub fn with_version_check(self, version_check: VersionCheck) -> Self {
        Self {
            version_check,
            ..self
        }
    }

    /// Sets the engine's hooks.
    pub fn with_hooks(self, hooks: &'a dyn Hooks) -> Self {
        Self { hooks, ..self }
    }

    /// Makes an apply evaluate its providers' arguments again before it changes anything, so that they have current
    /// credentials. A plan ignores this setting.
    pub fn with_preflight(self, preflight: &'a dyn Preflight) -> Self {
        let preflight = Some(preflight);
        Self { preflight, ..self }
    }

    /// If `is_hypothetical` is set, `plantimestamp()` is unknown. Use this only for a plan that is compared with another plan
    /// and never applied.
    pub fn with_unknown_time(self, is_hypothetical: bool) -> Self {
        Self {
            is_hypothetical,
            ..self
        }
    }

    /// Sets `terraform.applying` for [`read_again`](crate::read_again) and
    /// [`find_missing_objects`](crate::find_missing_objects). It is false by default. A plan or an apply ignores it.
    pub fn with_applying(self, is_applying: bool) -> Self {
        Self { is_applying, ..self }
    }

    /// Sets the purpose of a plan. An apply ignores it.
    ///
    /// `Purpose::SharedCheck` is a drift check with shared provider processes. Its plan is never saved, so the plan's
    /// stored form is empty.
    pub fn with_purpose(self, purpose: &'a Purpose) -> Self {
        let purpose = Some(purpose);
        Self { purpose, ..self }
    }
}
