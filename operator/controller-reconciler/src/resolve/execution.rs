//! Decides whether the plans and applies of a Workspace execute as Jobs.

use ashlar_api::{Execution, ExecutionMode, WorkspaceSpec};
use ashlar_controller_model::{kubernetes::quantity::tiny_sizes, settings::inputs::InputError};
use ashlar_policy::matches_any;

/// Whether Workspaces may or must execute as Jobs.
#[derive(clap::ValueEnum, Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum JobMode {
    /// A Workspace that requests Jobs is invalid.
    #[default]
    Disabled,
    /// A Workspace may request Jobs.
    Optional,
    /// A Workspace uses Jobs unless it requests in-process execution.
    Default,
    /// A Workspace that requests in-process execution is invalid.
    Required,
}

/// The administrator's settings for Jobs.
#[derive(Default)]
pub struct JobPolicy {
    pub mode: JobMode,
    /// Image references, or prefixes of them followed by `*`.
    pub allowed_images: Vec<String>,
}

impl JobPolicy {
    /// The settings of the Jobs, or `None` for in-process execution.
    pub(super) fn select(
        &self,
        spec: &WorkspaceSpec,
        is_namespace_terminating: bool,
    ) -> Result<Option<Execution>, InputError> {
        let execution = spec.execution.clone().unwrap_or_default();
        if !self.uses_jobs(&execution)? {
            return Ok(None);
        }

        // Do not fall back to in-process execution, which could give providers a different identity.
        if is_namespace_terminating && spec.apply_identity.is_some() {
            return invalid(
                "Jobs cannot be created in a terminating namespace, and spec.applyIdentity needs one. Set spec.deletionPolicy to Retain, and adopt the retained state in another namespace.",
            );
        }
        if is_namespace_terminating {
            return invalid(
                "Jobs cannot be created in a terminating namespace. If the installation allows it and the providers do not depend on the Job's Pod, set spec.execution.mode to InProcess.",
            );
        }

        self.validate(spec, &execution)?;
        Ok(Some(execution))
    }

    /// Combines the Workspace's mode with the installation's, and fails if they conflict.
    fn uses_jobs(&self, execution: &Execution) -> Result<bool, InputError> {
        match (self.mode, execution.mode) {
            (JobMode::Disabled, Some(ExecutionMode::Job)) => invalid(
                "spec.execution.mode is Job, but Jobs are disabled. Remove the field, or ask an administrator to set the chart value jobs.mode.",
            ),
            (JobMode::Required, Some(ExecutionMode::InProcess)) => {
                invalid("This installation requires Jobs. Remove spec.execution.mode, or set it to Job.")
            }
            (JobMode::Disabled | JobMode::Optional, None) if *execution != Execution::default() => invalid(
                "The settings in spec.execution apply only to Jobs. Set spec.execution.mode to Job, or remove them.",
            ),
            (JobMode::Disabled | JobMode::Optional, None) | (_, Some(ExecutionMode::InProcess)) => Ok(false),
            _ => Ok(true),
        }
    }

    /// Checks the settings of a Workspace that uses Jobs.
    fn validate(&self, spec: &WorkspaceSpec, execution: &Execution) -> Result<(), InputError> {
        if let Some(image) = &execution.image
            && !matches_any(&self.allowed_images, image)
        {
            return invalid(&format!(
                "spec.execution.image {image:?} is not allowed. Remove the field, or ask an administrator to add the image to the chart value jobs.allowedImages."
            ));
        }

        let sidecars = spec
            .providers
            .as_ref()
            .and_then(|providers| providers.sidecars.as_ref());
        if sidecars.is_some_and(|sidecars| !sidecars.is_empty()) {
            return invalid("A Job cannot use the operator's sidecars. Remove spec.providers.sidecars.");
        }

        // A tiny limit is an error, because no container can run within it. A tiny request is only a warning.
        if let Some(resources) = &execution.resources
            && let Some(message) = tiny_sizes("limits", &resources.limits).first()
        {
            return invalid(message.as_str());
        }
        Ok(())
    }
}

fn invalid<T>(message: &str) -> Result<T, InputError> {
    Err(InputError::Invalid(message.to_owned()))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn select(mode: JobMode, execution: serde_json::Value) -> Option<bool> {
        let spec = WorkspaceSpec {
            execution: serde_json::from_value(execution).unwrap(),
            ..WorkspaceSpec::default()
        };
        let allowed_images = vec!["example.com/team/*".to_owned(), "tools:1".to_owned()];
        JobPolicy { mode, allowed_images }
            .select(&spec, false)
            .ok()
            .map(|job| job.is_some())
    }

    #[test]
    fn the_administrator_sets_the_default_and_the_available_modes() {
        let choices = |mode| {
            [json!(null), json!({"mode": "InProcess"}), json!({"mode": "Job"})]
                .map(|execution| select(mode, execution))
        };
        assert_eq!(choices(JobMode::Disabled), [Some(false), Some(false), None]);
        assert_eq!(choices(JobMode::Optional), [Some(false), Some(false), Some(true)]);
        assert_eq!(choices(JobMode::Default), [Some(true), Some(false), Some(true)]);
        assert_eq!(choices(JobMode::Required), [Some(true), None, Some(true)]);
    }

    #[test]
    fn a_wrong_unit_is_rejected_only_in_a_limit() {
        let accepts = |kind: &str, name: &str, size: serde_json::Value| {
            select(JobMode::Default, json!({"resources": {kind: {name: size}}})).is_some()
        };
        for name in ["memory", "ephemeral-storage"] {
            for (size, is_valid) in [
                (json!("512m"), false),
                (json!(512), false),
                (json!("512Mi"), true),
                (json!("1288490188800m"), true),
                (json!(0), true),
            ] {
                assert!(accepts("requests", name, size.clone()), "{name} {size}");
                assert_eq!(accepts("limits", name, size.clone()), is_valid, "{name} {size}");
            }
        }
        assert!(accepts("limits", "cpu", json!("512m")));
    }

    #[test]
    fn only_listed_images_are_allowed() {
        let images = [
            "example.com/team/a:1",
            "tools:1",
            "tools:10",
            "example.com/teammate/a",
        ];
        let allowed = images.map(|image| select(JobMode::Default, json!({"image": image})).is_some());
        assert_eq!(allowed, [true, true, false, false]);
    }
}
