//! The second [stage](super) of `observe`. It merges the stored state into the draft status, and resolves the inputs.
//!
//! Its argument is the *contents* of the snapshot: everything that `workspace::read` has read besides the Workspace and
//! its Operations. That includes the *neighbors*, which are the dependencies, the dependents and the Workspaces that
//! name the same state.

use ashlar_api::{DeletionPolicy, Workspace, WorkspaceStatus};
use ashlar_controller_model::{run::request::HandledAnnotations, settings::inputs::InputError};

use crate::{
    resolve::{
        Resolution,
        encryption::KeySet,
        objects::{ReferencedObjects, state_encryption},
        provider_configs::SharedConfigs,
        resolve,
        retained::RetainedInputs,
        source::History,
    },
    workspace::{
        observation::{Misconfiguration, ObservedState},
        observe::{
            annotations::reconcile_request,
            backend, drift,
            holds::EndedRejections,
            stored::{self, Stored},
            warnings::OutputNames,
        },
        read::{Contents, Decisions, Subject, neighbors::Neighbors},
    },
};

/// The stored state, the neighbors and the resolved inputs. The default value means that nothing was read.
#[derive(Default)]
pub(crate) struct Resolved {
    pub(crate) stored: Stored,
    pub(crate) neighbors: Neighbors,
    pub(crate) resolution: Option<Resolution>,
    /// The input digest.
    pub(crate) inputs: Option<Result<String, InputError>>,
    /// The first thing that could not be read.
    pub(crate) unreadable: Option<String>,
    pub(crate) misconfiguration: Option<Misconfiguration>,
    /// A copy of the referenced objects, to be stored for a later destroy.
    pub(crate) retainable: Option<RetainedInputs>,
    pub(crate) has_unreadable_outputs: bool,
    pub(crate) dependency_outputs: OutputNames,
    pub(crate) decisions: Option<Decisions>,
    /// The rejections of previews whose holds have ended.
    pub(crate) ended_rejections: EndedRejections,
    pub(crate) missing_repository: Option<String>,
    /// The reconcile requests, as they were before the state's record was restored.
    pub(crate) requests: HandledAnnotations,
}

/// Merges the state into the status, and resolves the inputs from the referenced objects.
pub(crate) fn merge(subject: &Subject<'_>, status: &mut WorkspaceStatus, contents: Contents) -> Resolved {
    let workspace = &subject.workspace;
    let run = subject.run.as_ref();
    let mut found = Resolved {
        requests: reconcile_request(workspace, status),
        ..Resolved::default()
    };

    match contents {
        Contents::Skipped => {}
        Contents::InvalidStateName(message) => found.inputs = Some(Err(InputError::Invalid(message))),
        Contents::Read {
            state,
            objects,
            neighbors,
            decisions,
            missing_repository,
        } => {
            found.decisions = Some(decisions);
            found.missing_repository = missing_repository;

            found.stored = stored::merge(status, workspace, state, run, &subject.keys, subject.now);
            found.unreadable = found.stored.error.take();

            match neighbors {
                Ok(neighbors) => found.neighbors = neighbors,
                Err(error) => found.add_error(error),
            }

            match objects {
                Ok((objects, configs)) => resolve_inputs(subject, status, &mut found, &objects, &configs),
                // The RoleBindings of a ServiceAccount are often deleted together with the Workspace. A deletion that
                // destroys nothing needs no inputs, so they count as missing instead of unreadable.
                Err(error)
                    if error.is_forbidden() && is_deleted_without_destroy(workspace, &found.stored.state) =>
                {
                    found.inputs = Some(Err(error.to_missing_input()));
                }
                Err(error) => {
                    found.misconfiguration = error.is_forbidden().then_some(Misconfiguration::ForbiddenInput);
                    found.add_error(error.to_string());
                }
            }
        }
    }
    found
}

impl Resolved {
    /// Notes that something could not be read. Only the first error is reported.
    pub(super) fn add_error(&mut self, error: String) {
        self.unreadable.get_or_insert(error);
    }
}

/// Sets `found.resolution` and the fields that follow from it, and updates `status.inputs`.
fn resolve_inputs(
    subject: &Subject<'_>,
    status: &mut WorkspaceStatus,
    found: &mut Resolved,
    objects: &ReferencedObjects,
    configs: &SharedConfigs,
) {
    let Subject { workspace, keys, .. } = subject;
    let spec = &workspace.spec;
    let history = History {
        status: status.source.as_ref(),
        record: &found.stored.record,
    };
    let mut resolution = resolve(workspace, history, objects, configs, subject.capabilities, keys);
    if found.unreadable.is_none() {
        backend::track_trial(status, spec, &found.stored.state, &mut resolution, keys);
    } else if state_encryption(spec)
        .is_some_and(|encryption| KeySet::of(encryption, "", Ok(objects)).is_err())
    {
        found.misconfiguration = Some(Misconfiguration::UnusableKeys);
    }

    found.inputs = Some(match &resolution.current {
        Ok(current) => {
            let digest = &current.status.digest;
            status.inputs = Some(current.status.clone());
            if workspace.metadata.deletion_timestamp.is_none() {
                drift::reschedule(status, spec, digest, subject.schedule, subject.now);
            }
            Ok(digest.clone())
        }
        Err(error) => Err(error.clone()),
    });

    if objects.identity_error.is_none() {
        found.retainable = Some(RetainedInputs::of(spec, objects, configs));
    }
    for (dependency, read) in &objects.outputs {
        match read {
            Ok(outputs) => {
                let names = outputs.keys().cloned().collect();
                found.dependency_outputs.insert(dependency.clone(), names);
            }
            Err(_) => found.has_unreadable_outputs = true,
        }
    }
    found.resolution = Some(resolution);
}

fn is_deleted_without_destroy(workspace: &Workspace, state: &ObservedState) -> bool {
    let needs_destroy =
        workspace.effective_deletion_policy() == DeletionPolicy::Destroy && state.entry_count > 0;
    workspace.metadata.deletion_timestamp.is_some() && !needs_destroy
}
