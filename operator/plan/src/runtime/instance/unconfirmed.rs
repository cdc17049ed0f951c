//! Plans an instance whose last update did not succeed.
//!
//! An attribute that the provider can read simply has its real value. Any other changed attribute is *in doubt*: it may
//! have its old or its new value. The plan starts from whichever of the two differs from the configuration, so that the
//! attribute is written again. That is the old value if the edit still stands, and the new one if it was reverted.
//!
//! None of these values counts as drift, so the changes have the same cause as in the plan whose apply failed.
//! Nor does a read-only attribute, which the update may have changed too. Its dependents then follow from the same cause.

use std::sync::Arc;

use ashlar_diag::{Diag, Diags};
use ashlar_state::{Object, UnconfirmedUpdate};

use super::{
    DecodedObject, Instance,
    locate::{Attributes, Doubts, Reader, has_same, select, with_attributes},
    managed::Outcome,
    stored::to_object,
};
use crate::model::{Action, Options};

impl Instance<'_, '_> {
    /// Like [`Self::plan_managed`], for a `stored` object with an unconfirmed update. It reads the object even if the
    /// plan does not refresh, but then takes only the changed and read-only attributes from the result.
    pub(crate) async fn plan_unconfirmed(
        &self,
        stored: &Object,
        options: &Options,
        triggered: Result<bool, Diags>,
        absent: bool,
    ) -> Result<Outcome, Diags> {
        let provider = self.engine.provider(&self.provider)?;
        let reader = Reader {
            engine: self.engine,
            provider: &*provider,
            address: &self.address,
            schema: self.schema,
            body: Some(&self.config.body),
        };
        let versions = reader.versions(stored).await?;
        let Some(found) = reader.locate(&versions).await? else {
            let update = UnconfirmedUpdate::of(stored)?;
            let before = update.as_ref().map_or(stored, |update| &update.before);
            return self
                .plan_managed(Some(before), None, None, options, triggered, absent)
                .await;
        };
        let doubts = reader.doubts(&versions, &found).await;
        let affected = self.affected_attributes(&versions.changed);

        let current = if options.refresh {
            found.current.clone()
        } else {
            with_attributes(&found.version, select(&found.current.value, &affected))
        };
        let options = Options {
            refresh: false,
            ..options.clone()
        };
        let planner = Planner {
            instance: self,
            current: &current,
            options: &options,
            triggered,
            absent,
        };
        let (mut outcome, is_in_doubt) = planner.plan(&doubts).await?;

        let Some(refreshed) = &mut outcome.refreshed else {
            return Ok(outcome);
        };
        let changed = select(&refreshed.value, &affected);
        outcome.previous = Some(with_attributes(&found.version, changed));
        if is_in_doubt {
            self.attach_record(refreshed, &doubts)?;
            if action(&outcome) == Some(Action::Update) {
                outcome.diags.push(self.repetition_warning(&doubts));
            }
        }
        Ok(outcome)
    }

    /// The attributes that the update was to change, and those that only the provider sets.
    fn affected_attributes(&self, changed: &[Arc<str>]) -> Vec<Arc<str>> {
        let attributes = self.schema.block.attributes.iter();
        let read_only = attributes.filter(|(_, attribute)| attribute.computed && !attribute.optional);
        read_only.map(|(name, _)| name).chain(changed).cloned().collect()
    }

    /// Records the remaining doubts with the refreshed object, so that they last until an update succeeds.
    fn attach_record(&self, refreshed: &mut DecodedObject, doubts: &Doubts) -> Result<(), Diags> {
        let encode = |attributes: &Attributes| {
            let object = to_object(&with_attributes(refreshed, attributes.clone()), self.schema)?;
            Ok::<_, Diags>((*object).clone())
        };
        let update = UnconfirmedUpdate::new(encode(&doubts.old)?, encode(&doubts.new)?);
        refreshed.private = update.attach_to(&encode(&Attributes::new())?)?.private;
        Ok(())
    }

    fn repetition_warning(&self, doubts: &Doubts) -> Diag {
        let names: Vec<&str> = doubts.old.keys().map(|name| &**name).collect();
        let detail = format!(
            "The last update of {} did not succeed, and the provider cannot read these attributes: {}. The plan \
             writes them again.",
            self.address,
            names.join(", ")
        );
        Diag::warning("Repeating a failed update", detail)
    }
}

/// Plans one instance from an object that has already been read.
struct Planner<'p, 'w, 'a> {
    instance: &'p Instance<'w, 'a>,
    current: &'p DecodedObject,
    options: &'p Options,
    triggered: Result<bool, Diags>,
    absent: bool,
}

impl Planner<'_, '_, '_> {
    /// Returns the outcome that writes every attribute in doubt, as far as an update can. Also returns whether any doubt
    /// remains until then.
    async fn plan(&self, doubts: &Doubts) -> Result<(Outcome, bool), Diags> {
        let from_old = self.plan_from(doubts.old.clone()).await?;
        let (Some(change), false) = (&from_old.change, from_old.failed) else {
            return Ok((from_old, !doubts.old.is_empty()));
        };

        let mut unwritten = doubts.new.clone();
        unwritten.retain(|name, _| has_same(&change.before, &change.after, name));
        if unwritten.is_empty() || change.action.is_replace() {
            return Ok((from_old, !doubts.old.is_empty()));
        }

        let mut attributes = doubts.old.clone();
        attributes.extend(unwritten);
        Ok(match self.plan_from(attributes).await {
            Ok(from_new) if !from_new.failed && action(&from_new) == Some(Action::Update) => (from_new, true),
            // Both values satisfy the configuration, for example because of `ignore_changes`.
            Ok(from_new) if action(&from_new) == Some(Action::NoOp) => {
                let is_in_doubt = change.action != Action::NoOp;
                (from_old, is_in_doubt)
            }
            // The way back needs a replacement, or is refused. A mere doubt must not destroy the object.
            Ok(_) | Err(_) => (from_old, true),
        })
    }

    async fn plan_from(&self, attributes: Attributes) -> Result<Outcome, Diags> {
        let instance = self.instance;
        let prior = to_object(&with_attributes(self.current, attributes), instance.schema)?;
        let triggered = self.triggered.clone();
        instance
            .plan_managed(Some(&prior), None, None, self.options, triggered, self.absent)
            .await
    }
}

fn action(outcome: &Outcome) -> Option<Action> {
    outcome.change.as_ref().map(|change| change.action)
}
