//! Asks the provider to plan one instance, validates the response and chooses the action.
//!
//! Apply repeats this with the final values. Behavior reference: Terraform `node_resource_abstract_instance.go`.

use std::sync::Arc;

use ashlar_config::IgnoreChanges;
use ashlar_diag::{Diag, Diags};
use ashlar_port::{PlanRequest, PlannedObject, Provider};
use ashlar_state::Status;
use ashlar_value::{Data, Mark, Marks, Path, Value, ops};

use super::{DecodedObject, Instance, data_store, refresh::unknown_identity};
use crate::{
    model::{Action, Change, Reason, unmarked},
    objchange::{
        Ignore, Problem, assert_plan_valid, ignore_in_config, ignore_in_planned, mark_sensitive,
        non_null_write_only, proposed_new, required_replaces, write_only_paths,
    },
    runtime::{fail_on_errors, hooks::expand_path},
};

/// A planned instance.
pub struct PlannedInstance {
    /// The change.
    pub change: Change,
    /// The configuration the provider was given, unmarked.
    pub config: Value,
    /// If the object is replaced, the new object in the form that `replace_triggered_by` compares with the old one.
    ///
    /// As in Terraform, it has the marks (such as `sensitive`) from the configuration, but not those from the schema.
    /// The old object has both kinds. A trigger on an attribute that the schema declares sensitive therefore fires even
    /// if the value is unchanged.
    pub watched: Option<Value>,
    /// Warnings.
    pub diags: Diags,
}

/// Decisions of the caller that override the computed action.
#[derive(Clone, Copy, Default)]
pub struct ChangeOverrides {
    /// Forces a replacement for this reason.
    pub force_replace: Option<Reason>,
    /// During apply, the planned action. After the old object of a replacement is destroyed, the change looks like a
    /// creation. The planned action shows that it is still a replacement.
    pub planned: Option<Action>,
}

/// The object that a plan request starts from.
struct PriorObject<'a> {
    value: &'a Value,
    private: &'a [u8],
    identity: Option<&'a Value>,
}

/// One plan request and its response. Of the values, only `arguments` is marked.
struct ProviderPlan {
    /// The same value as `config`, with all of its marks.
    arguments: Value,
    /// The object that the request started from.
    prior: Value,
    /// The configuration that was sent, in which ignored attributes have their prior values.
    config: Value,
    /// The marks of the configuration, except ephemeral ones.
    marks: Vec<(Path, Marks)>,
    /// The planned object, which has been taken out of `response`.
    state: Value,
    response: PlannedObject,
}

impl Instance<'_, '_> {
    /// Plans the change from `prior`, which has a null value if the refresh found the object deleted. The caller must
    /// have checked the preconditions.
    pub async fn plan_change(
        &self,
        provider: &dyn Provider,
        prior: Option<&DecodedObject>,
        overrides: ChangeOverrides,
    ) -> Result<PlannedInstance, Diags> {
        let (evaluated_config, mut diags) = self.validated_config(provider).await?;
        let null = Value::null(self.engine.object_type(self.schema));
        let before = prior.map_or(&null, |prior| &prior.value).clone();

        // A tainted object cannot be updated, so the provider plans as if it did not exist.
        let updatable = prior.filter(|prior| prior.status != Status::Tainted);
        let base = PriorObject {
            value: updatable.map_or(&null, |prior| &prior.value),
            private: updatable.map_or(&[][..], |prior| &prior.private),
            identity: updatable.and_then(|prior| prior.identity.as_ref()),
        };
        let mut draft = self
            .request_plan(provider, base, &evaluated_config, &mut diags)
            .await?;
        let replace_paths = self
            .verify(&mut draft)
            .map_err(|problems| self.invalid_plan(&problems))?;

        // The reason to replace the object, or `None` if it is not replaced.
        let reason = if before.is_null() {
            None
        } else if updatable.is_none() {
            Some(Reason::ReplaceBecauseTainted)
        } else if overrides.force_replace.is_some() {
            overrides.force_replace
        } else if !replace_paths.is_empty() {
            Some(Reason::ReplaceBecauseCannotUpdate)
        } else {
            None
        };

        // A replacement is planned a second time, as a new object. A tainted object was planned that way above.
        let needs_successor = reason.is_some() && updatable.is_some();
        // As in Terraform, an ignored attribute keeps its prior marks even if the object is replaced.
        let mut earlier_marks = Vec::new();
        if needs_successor {
            earlier_marks = std::mem::take(&mut draft.marks);
            let base = PriorObject {
                value: &null,
                private: &draft.response.private,
                identity: draft.response.identity.as_ref(),
            };
            // The warnings of this call would repeat those of the first.
            draft = self
                .request_plan(provider, base, &evaluated_config, &mut Diags::new())
                .await?;
        }

        if self.provider.provider.is_builtin() {
            let input_mark = data_store::input_mark(&before, &evaluated_config, &draft.state);
            draft.marks.extend(input_mark);
        }
        let state_with_config_marks = draft
            .state
            .clone()
            .mark_paths(&earlier_marks)
            .mark_paths(&draft.marks);
        let watched = needs_successor.then(|| state_with_config_marks.clone());
        let after = mark_sensitive(&self.schema.block, state_with_config_marks);

        let action = if reason.is_some() {
            self.replacement()
        } else if before.is_null() {
            let planned_replacement = overrides.planned.filter(|action| action.is_replace());
            planned_replacement.unwrap_or(Action::Create)
        } else {
            self.in_place_action(&draft, &before, &after)?
        };
        if action != Action::NoOp {
            self.engine.hooks.change_planned(&self.address, &draft.arguments);
        }

        let planned = draft.response;
        let change = Change {
            reason,
            replace_paths,
            private: if planned.private.is_empty() {
                Arc::default()
            } else {
                planned.private.into()
            },
            before_identity: prior.and_then(|prior| prior.identity.clone()),
            after_identity: planned.identity,
            dependencies: self.dependencies.clone(),
            create_before_destroy: self.create_before_destroy,
            ..self.new_change(action, before, after)
        };
        Ok(PlannedInstance {
            change,
            config: unmarked(&evaluated_config),
            watched,
            diags,
        })
    }

    /// Chooses between an update and a no-op for an object that is not replaced.
    fn in_place_action(&self, draft: &ProviderPlan, before: &Value, after: &Value) -> Result<Action, Diags> {
        // Only a new object can have an unknown identity.
        if !draft.response.identity.iter().all(Value::is_wholly_known) {
            return Err(unknown_identity(&self.address).into());
        }

        let has_same_content = ops::equal(&draft.state, &draft.prior).as_bool() == Some(true);
        if has_same_content && !marks_differ(before, after) {
            Ok(Action::NoOp)
        } else {
            Ok(Action::Update)
        }
    }

    /// Evaluates the configuration and has the provider validate it. Returns the value and any warnings.
    async fn validated_config(&self, provider: &dyn Provider) -> Result<(Value, Diags), Diags> {
        let mut diags = Diags::new();
        let config = self.evaluate_arguments(&mut diags)?;
        self.reject_ephemeral(&config, &mut diags)?;

        let _permit = self.engine.permit().await;
        let response = provider.validate_resource(self.kind(), &unmarked(&config)).await;
        self.add_diags(&mut diags, response).inspect_err(|_| {
            // Recording a rejection can discard the partial plan. A block that is not declared was generated for an
            // import, and the user receives its text only through that plan. Its rejection is therefore not recorded.
            let declared = self.engine.tree.resource(&self.address.resource.config());
            if declared.is_some() {
                self.engine
                    .record_rejection(&self.config.body, &self.schema.block);
            }
        })?;
        Ok((config, diags))
    }

    /// Asks the provider to plan the change from `base` to `config`.
    async fn request_plan(
        &self,
        provider: &dyn Provider,
        base: PriorObject<'_>,
        config: &Value,
        diags: &mut Diags,
    ) -> Result<ProviderPlan, Diags> {
        let ignored = self.ignored_paths(base.value);
        let ignore = ignored.as_deref().map_or(Ignore::All, Ignore::Paths);
        let arguments = ignore_in_config(&self.schema.block, base.value, config, ignore).into_owned();
        let (mut config, marks) = arguments.clone().unmark_deep_with_paths();
        let prior = unmarked(base.value);
        if self.provider.provider.is_builtin() {
            config = data_store::with_ignored_input(&config, &prior, ignore).unwrap_or(config);
        }

        let meta = self.engine.provider_meta(&self.address.resource)?;
        let _permit = self.engine.permit().await;
        let proposed = proposed_new(&self.schema.block, &prior, &config);
        let request = PlanRequest {
            kind: self.kind(),
            prior: &prior,
            proposed: &proposed,
            config: &config,
            private: base.private,
            identity: base.identity,
            deferral_allowed: self.engine.may_defer,
            meta: meta.as_ref(),
        };
        let response = provider.plan(request).await;
        self.add_diags(diags, response.diags)?;

        let mut response = response.value;
        let mut state = response.state.take();
        let is_deferred = self
            .engine
            .record_deferral(provider, &self.address, response.deferred)?;
        // A provider that defers the change need not return an object.
        if is_deferred && state.as_ref().is_none_or(Value::is_null) {
            state = Some(Value::unknown(self.schema.block.ty()));
        }
        let state = state.ok_or_else(|| self.invalid("the response contains no object"))?;

        let leaked = non_null_write_only(&self.schema.block, &state);
        if !leaked.is_empty() {
            let error = |path| self.invalid(&format!("the write-only attribute {path} is not null"));
            return Err(leaked.iter().flat_map(error).collect());
        }

        Ok(ProviderPlan {
            arguments,
            state,
            marks: without_ephemeral_marks(&marks),
            prior,
            config,
            response,
        })
    }

    /// Checks that the planned object agrees with the configuration, and returns the paths that force replacement.
    ///
    /// Providers that use the legacy SDK cannot pass that check. For them, this only reverts changes to ignored
    /// attributes.
    fn verify(&self, draft: &mut ProviderPlan) -> Result<Vec<Path>, Vec<Problem>> {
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

    /// The kind of replacement that the lifecycle settings select.
    fn replacement(&self) -> Action {
        if self.config.lifecycle.skips_destroy() {
            Action::ForgetThenCreate
        } else if self.create_before_destroy {
            Action::CreateThenDelete
        } else {
            Action::DeleteThenCreate
        }
    }

    /// Fails if an argument is ephemeral but not write-only.
    fn reject_ephemeral(&self, config: &Value, diags: &mut Diags) -> Result<(), Diags> {
        if !config.marks_deep().contains(Mark::Ephemeral) {
            return Ok(());
        }
        self.engine.hooks.ephemeral_used(&self.address, config);

        let write_only = write_only_paths(&self.schema.block, config);
        let (_, marks) = config.clone().unmark_deep_with_paths();
        for (path, marks) in marks {
            let is_write_only = || write_only.iter().any(|allowed| path.starts_with(allowed));
            if marks.contains(Mark::Ephemeral) && !is_write_only() {
                let detail = format!(
                    "Argument {path} is stored in the plan and state, so it cannot be ephemeral. Use a \
                     non-ephemeral value or a write-only argument."
                );
                let mut diag = Diag::error("Invalid use of ephemeral value", detail);
                diag.subject = ashlar_eval::locate(&self.config.body, &path);
                diags.push(diag);
            }
        }
        fail_on_errors(diags)
    }

    fn invalid_plan(&self, problems: &[Problem]) -> Diags {
        let error = |problem: &Problem| {
            // The text starts with a path, whose leading punctuation would be misplaced in the sentence.
            self.invalid(problem.to_string().trim_start_matches(['.', ':', ' ']))
        };
        problems.iter().flat_map(error).collect()
    }

    fn invalid(&self, problem: &str) -> Diags {
        let detail = format!(
            "Provider {} returned an invalid plan for {}: {problem}. Report this bug to the provider's developers.",
            self.provider.provider.for_display(),
            self.address
        );
        Diag::error("Provider produced invalid plan", detail).into()
    }
}

fn without_ephemeral_marks(marks: &[(Path, Marks)]) -> Vec<(Path, Marks)> {
    marks
        .iter()
        .map(|(path, marks)| (path.clone(), marks.without(Mark::Ephemeral)))
        .collect()
}

/// Whether different parts of the two values are marked.
fn marks_differ(before: &Value, after: &Value) -> bool {
    if !has_marks(before) || !has_marks(after) {
        return before.marks_deep() != after.marks_deep();
    }
    !marks_preserved(before, Some(after)) || !marks_preserved(after, Some(before))
}

fn has_marks(value: &Value) -> bool {
    !value.marks_deep().is_empty()
}

/// Whether `other` has the same marks as `value` along the path to each marked part of `value`.
fn marks_preserved(value: &Value, other: Option<&Value>) -> bool {
    let Some(other) = other.filter(|other| has_marks(other) && other.marks() == value.marks()) else {
        return !has_marks(value);
    };

    match (value.data(), other.data()) {
        (Data::List(_, items) | Data::Tuple(items), Data::List(_, others) | Data::Tuple(others)) => items
            .iter()
            .enumerate()
            .all(|(index, item)| marks_preserved(item, others.get(index))),
        (Data::Map(_, entries), Data::Map(_, others)) | (Data::Object(entries), Data::Object(others)) => {
            entries
                .iter()
                .all(|(key, item)| marks_preserved(item, others.get(key)))
        }
        // The values have no nested path in common.
        _ => {
            let (content, _) = value.clone().unmark();
            !has_marks(&content)
        }
    }
}

/// Creates a change that leaves the object unchanged.
pub fn no_op(instance: &Instance<'_, '_>, object: &DecodedObject) -> Change {
    Change {
        private: Arc::clone(&object.private),
        before_identity: object.identity.clone(),
        after_identity: object.identity.clone(),
        dependencies: instance.dependencies.clone(),
        create_before_destroy: instance.create_before_destroy,
        ..instance.new_change(Action::NoOp, object.value.clone(), object.value.clone())
    }
}

#[doc(hidden)]
pub use self::ChangeOverrides as Settled;

#[cfg(test)]
mod tests {
    use ashlar_value::Type;

    use super::*;

    #[test]
    fn marks_are_compared_by_path() {
        let plain = || Value::null(Type::String);
        let secret = || plain().with_marks(Marks::SENSITIVE);
        let marked_tuple = |item| Value::tuple(vec![item]).with_marks(Marks::SENSITIVE);
        // The values in one group have the same marks.
        let groups = [
            vec![plain(), Value::tuple(vec![plain()])],
            vec![secret(), marked_tuple(plain())],
            vec![plain().with_marks(Marks::DEPRECATED)],
            vec![marked_tuple(secret())],
            vec![
                Value::tuple(vec![secret(), plain()]),
                Value::list(Type::String, vec![secret()]),
            ],
            vec![Value::tuple(vec![plain(), secret()])],
            vec![Value::tuple(vec![secret(), secret()])],
            vec![Value::object([("a", secret())])],
            vec![Value::object([("b", secret())])],
            vec![Value::map(Type::String, [("a", secret())])],
        ];
        let values = groups
            .iter()
            .enumerate()
            .flat_map(|(group, values)| values.iter().map(move |value| (group, value)));
        for (a_group, a) in values.clone() {
            for (b_group, b) in values.clone() {
                assert_eq!(marks_differ(a, b), a_group != b_group, "{a:?}, {b:?}");
            }
        }
    }
}
