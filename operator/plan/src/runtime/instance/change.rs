//! Asks the provider to plan one instance, validates the response and chooses the action.
//!
//! Apply repeats this with the final values. Behavior reference: Terraform `node_resource_abstract_instance.go`.

use std::sync::Arc;

use ashlar_config::IgnoreChanges;
use ashlar_diag::{Diag, Diags};
use ashlar_eval::decode_block;
use ashlar_port::{Answer, PlanRequest, Planned, Provider};
use ashlar_state::Status;
use ashlar_value::{Mark, Marks, Path, Value, ops};

use super::{Instance, Live, refresh::unknown_identity};
use crate::{
    model::{Action, Change, Reason, unmarked},
    objchange::{
        Ignore, Problem, assert_plan_valid, ignore_in_config, ignore_in_planned, mark_sensitive,
        non_null_write_only, proposed_new, required_replaces, write_only_paths,
    },
    runtime::{hooks::expand_path, provider_diags::place_all},
};

/// A planned instance.
pub struct PlannedInstance {
    /// The change.
    pub change: Change,
    /// The configuration the provider was given, unmarked.
    pub config: Value,
    /// For a replacement, the new object as `replace_triggered_by` compares it, with only the configuration's marks.
    /// Terraform omits the schema's marks there, so a trigger on a sensitive attribute fires even if its value is
    /// unchanged.
    pub watched: Option<Value>,
    /// Warnings.
    pub diags: Diags,
}

/// Decisions of the caller that override the computed action.
#[derive(Clone, Copy, Default)]
pub struct Settled {
    /// Forces a replacement for this reason.
    pub force_replace: Option<Reason>,
    /// During apply, the planned action. A replacement remains one after its old object has been destroyed.
    pub planned: Option<Action>,
}

/// The object that a plan request starts from.
struct Base<'a> {
    value: &'a Value,
    private: &'a [u8],
    identity: Option<&'a Value>,
}

/// One plan request and its response. The values are unmarked; `marks` holds the marks of the configuration.
struct Draft {
    prior: Value,
    config: Value,
    marks: Vec<(Path, Marks)>,
    state: Value,
    response: Planned,
}

impl Instance<'_, '_> {
    /// Plans the change from `prior`, which has a null value if the refresh found the object deleted. The caller must
    /// have checked the preconditions.
    pub async fn plan_change(
        &self,
        provider: &dyn Provider,
        prior: Option<&Live>,
        settled: Settled,
    ) -> Result<PlannedInstance, Diags> {
        let (original, mut diags) = self.validated_config(provider).await?;
        let null = Value::null(self.engine.object_type(self.schema));
        let before = prior.map_or(&null, |prior| &prior.value).clone();
        // A tainted object cannot be updated, so the provider plans as if it did not exist.
        let updatable = prior.filter(|prior| prior.status != Status::Tainted);
        let base = Base {
            value: updatable.map_or(&null, |prior| &prior.value),
            private: updatable.map_or(&[][..], |prior| &prior.private),
            identity: updatable.and_then(|prior| prior.identity.as_ref()),
        };
        let mut draft = self.draft(provider, base, &original, &mut diags).await?;
        let replace_paths = self
            .verify(&mut draft)
            .map_err(|problems| self.invalid_plan(&problems))?;
        let reason = match (before.is_null(), updatable) {
            (true, _) => None,
            (false, None) => Some(Reason::ReplaceBecauseTainted),
            (false, Some(_)) => settled
                .force_replace
                .or((!replace_paths.is_empty()).then_some(Reason::ReplaceBecauseCannotUpdate)),
        };
        let needs_successor = reason.is_some() && updatable.is_some();
        // As in Terraform, an ignored attribute keeps its prior marks even if the object is replaced.
        let mut earlier_marks = Vec::new();
        if needs_successor {
            earlier_marks = std::mem::take(&mut draft.marks);
            let base = Base {
                value: &null,
                private: &draft.response.private,
                identity: draft.response.identity.as_ref(),
            };
            // The warnings of this call would repeat those of the first.
            draft = self.draft(provider, base, &original, &mut Diags::new()).await?;
        }
        let configured = draft
            .state
            .clone()
            .mark_paths(&earlier_marks)
            .mark_paths(&draft.marks);
        let watched = needs_successor.then(|| configured.clone());
        let after = mark_sensitive(&self.schema.block, configured);
        let planned = draft.response;
        let action = match reason {
            Some(_) => self.replacement(),
            None if before.is_null() => settled
                .planned
                .filter(|action| action.is_replace())
                .unwrap_or(Action::Create),
            // Only a new object can have an unknown identity.
            None if !planned.identity.iter().all(Value::is_wholly_known) => {
                return Err(unknown_identity(&self.address).into());
            }
            None if ops::equal(&draft.state, &draft.prior).as_bool() == Some(true)
                && !marks_differ(&before, &after) =>
            {
                Action::NoOp
            }
            None => Action::Update,
        };
        let change = Change {
            address: self.address.clone(),
            deposed: None,
            previous_address: None,
            importing: None,
            provider: self.provider.clone(),
            action,
            reason,
            before,
            after,
            replace_paths,
            private: if planned.private.is_empty() {
                Arc::default()
            } else {
                planned.private.into()
            },
            before_identity: prior.and_then(|prior| prior.identity.clone()),
            after_identity: planned.identity,
            depose_as: None,
            dependencies: self.dependencies.clone(),
            create_before_destroy: self.create_before_destroy,
        };
        Ok(PlannedInstance {
            change,
            config: unmarked(&original),
            watched,
            diags,
        })
    }

    fn kind(&self) -> &str {
        &self.address.resource.resource.kind
    }

    fn add(&self, diags: &mut Diags, remarks: Vec<ashlar_port::ProviderDiag>) -> Result<(), Diags> {
        diags.extend(place_all(remarks, &self.config.body, &self.address));
        if diags.has_errors() {
            Err(std::mem::take(diags))
        } else {
            Ok(())
        }
    }

    /// Evaluates the configuration and has the provider validate it. Returns the value and any warnings.
    async fn validated_config(&self, provider: &dyn Provider) -> Result<(Value, Diags), Diags> {
        let scope = self.module.instance_scope(self.repetition.clone(), None);
        let (config, mut diags) = decode_block(&self.config.body, &self.schema.block, &scope);
        self.engine.report_arguments(&self.schema.block, &config);
        if diags.has_errors() {
            return Err(diags);
        }
        self.charge_planned(&config)?;
        self.refuse_ephemeral(&config, &mut diags)?;
        let _permit = self.engine.permit().await;
        let response = provider.validate_resource(self.kind(), &unmarked(&config)).await;
        self.add(&mut diags, response).inspect_err(|_| {
            // Invalid generated configuration still needs a plan, which carries it to the user.
            if self
                .engine
                .tree
                .resource(&self.address.resource.config())
                .is_some()
            {
                self.engine.refuse(&self.config.body, &self.schema.block);
            }
        })?;
        Ok((config, diags))
    }

    /// Asks the provider to plan the change from `base` to `config`.
    async fn draft(
        &self,
        provider: &dyn Provider,
        base: Base<'_>,
        config: &Value,
        diags: &mut Diags,
    ) -> Result<Draft, Diags> {
        let ignored = self.ignored_paths(base.value);
        let ignore = ignored.as_deref().map_or(Ignore::All, Ignore::Paths);
        let (config, marks) = ignore_in_config(&self.schema.block, base.value, config, ignore)
            .into_owned()
            .unmark_deep_with_paths();
        let prior = unmarked(base.value);
        let meta = self.engine.meta(&self.address.resource)?;
        let _permit = self.engine.permit().await;
        let proposed = proposed_new(&self.schema.block, &prior, &config);
        let request = PlanRequest {
            kind: self.kind(),
            prior: &prior,
            proposed: &proposed,
            config: &config,
            private: base.private,
            identity: base.identity,
            deferral_allowed: self.engine.defers,
            meta: meta.as_ref(),
        };
        let response = self.judge(provider, provider.plan(request).await, diags)?;
        Ok(Draft {
            state: self.state_of(&response)?,
            marks: lasting(&marks),
            prior,
            config,
            response,
        })
    }

    /// Enforces the provider contract and returns the paths that force replacement. Legacy SDK providers cannot
    /// meet the contract, so only their changes to ignored attributes are reverted.
    fn verify(&self, draft: &mut Draft) -> Result<Vec<Path>, Vec<Problem>> {
        if draft.response.legacy_type_system {
            let ignored = self.ignored_paths(&draft.prior);
            let ignore = ignored.as_deref().map_or(Ignore::All, Ignore::Paths);
            draft.state = ignore_in_planned(&draft.prior, &draft.state, ignore).into_owned();
        } else if draft.response.deferred.is_none() {
            let problems = assert_plan_valid(&self.schema.block, &draft.prior, &draft.config, &draft.state);
            if !problems.is_empty() {
                return Err(problems);
            }
        }
        let write_only = write_only_paths(&self.schema.block, &draft.state);
        required_replaces(
            &draft.prior,
            &draft.state,
            &write_only,
            &draft.response.requires_replace,
        )
    }

    /// The paths that keep their values from `prior`, or `None` for all of them.
    fn ignored_paths(&self, prior: &Value) -> Option<Vec<Path>> {
        let mut paths = match &self.config.lifecycle.ignore_changes {
            IgnoreChanges::None => Vec::new(),
            IgnoreChanges::All => return None,
            IgnoreChanges::Paths(paths) => paths.iter().map(|(path, _)| path.clone()).collect(),
        };
        for dotted in self.engine.hooks.preserved_attributes(&self.address) {
            if dotted.is_empty() {
                return None;
            }
            paths.extend(expand_path(prior, &dotted));
        }
        Some(paths)
    }

    /// Collects the response's diagnostics and records any deferral.
    fn judge(
        &self,
        provider: &dyn Provider,
        answer: Answer<Planned>,
        diags: &mut Diags,
    ) -> Result<Planned, Diags> {
        self.add(diags, answer.diags)?;
        let mut planned = answer.value;
        if self
            .engine
            .note_deferred(provider, &self.address, planned.deferred)?
        {
            // A provider that defers the change need not return an object.
            let given = planned.state.filter(|state| !state.is_null());
            planned.state = given.or_else(|| Some(Value::unknown(self.schema.block.ty())));
        }
        Ok(planned)
    }

    fn state_of(&self, planned: &Planned) -> Result<Value, Diags> {
        let Some(state) = planned.state.clone() else {
            return Err(self.invalid("the response contains no object"));
        };
        let leaked = non_null_write_only(&self.schema.block, &state);
        if leaked.is_empty() {
            return Ok(state);
        }
        let fault = |path| self.invalid(&format!("the write-only attribute {path} is not null"));
        Err(leaked.iter().flat_map(fault).collect())
    }

    fn replacement(&self) -> Action {
        if self.config.lifecycle.keeps_objects() {
            Action::ForgetThenCreate
        } else if self.create_before_destroy {
            Action::CreateThenDelete
        } else {
            Action::DeleteThenCreate
        }
    }

    fn refuse_ephemeral(&self, config: &Value, diags: &mut Diags) -> Result<(), Diags> {
        if !config.marks_deep().contains(Mark::Ephemeral) {
            return Ok(());
        }
        let write_only = write_only_paths(&self.schema.block, config);
        let (_, marks) = config.clone().unmark_deep_with_paths();
        for (path, marks) in marks {
            if marks.contains(Mark::Ephemeral) && !write_only.iter().any(|allowed| path.starts_with(allowed))
            {
                let detail = format!(
                    "Argument {path} is stored in the plan and state, so it cannot be ephemeral. Use a \
                     non-ephemeral value or a write-only argument."
                );
                let mut diag = Diag::error("Invalid use of ephemeral value", detail);
                diag.subject = ashlar_eval::locate(&self.config.body, &path);
                diags.push(diag);
            }
        }
        if diags.has_errors() {
            Err(std::mem::take(diags))
        } else {
            Ok(())
        }
    }

    fn invalid_plan(&self, problems: &[Problem]) -> Diags {
        problems
            .iter()
            .flat_map(|problem| self.invalid(problem.to_string().trim_start_matches(['.', ':', ' '])))
            .collect()
    }

    fn invalid(&self, what: &str) -> Diags {
        let detail = format!(
            "Provider {} returned an invalid plan for {}: {what}. Report this bug to the provider's developers.",
            self.provider.provider.for_display(),
            self.address
        );
        Diag::error("Provider produced invalid plan", detail).into()
    }
}

fn lasting(marks: &[(Path, Marks)]) -> Vec<(Path, Marks)> {
    marks
        .iter()
        .map(|(path, marks)| (path.clone(), marks.without(Mark::Ephemeral)))
        .collect()
}

/// Whether different parts of the two values are marked.
fn marks_differ(before: &Value, after: &Value) -> bool {
    let paths = |value: &Value| {
        let (_, mut marks) = value.clone().unmark_deep_with_paths();
        marks.sort_by_cached_key(|(path, _)| path.to_string());
        marks
    };
    before.marks_deep() != after.marks_deep()
        || (!before.marks_deep().is_empty() && paths(before) != paths(after))
}

/// Creates a change that leaves the object unchanged.
pub fn no_op(instance: &Instance<'_, '_>, object: &Live) -> Change {
    Change {
        address: instance.address.clone(),
        deposed: None,
        previous_address: None,
        importing: None,
        provider: instance.provider.clone(),
        action: Action::NoOp,
        reason: None,
        before: object.value.clone(),
        after: object.value.clone(),
        replace_paths: Vec::new(),
        private: Arc::clone(&object.private),
        before_identity: object.identity.clone(),
        after_identity: object.identity.clone(),
        depose_as: None,
        dependencies: instance.dependencies.clone(),
        create_before_destroy: instance.create_before_destroy,
    }
}
