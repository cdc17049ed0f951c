//! Decides which objects a walk with a minimal refresh reads, and records whether they have drifted.
//!
//! A full refresh reads every object from its provider before planning it. A *minimal refresh* plans each object from
//! its stored value first, and reads the object only if that plan has a change. It has two variants in
//! [`RefreshScope`]:
//!
//! - `Changed` is Terraform's `-minimal-refresh`.
//! - `Referenced` also reads the objects that changes refer to. If one of them differs from its stored value, the walk
//!   is repeated. `planner/minimal` describes that procedure.
//!
//! Behavior reference: Terraform `context_plan_minimal_refresh_test.go`.

use std::collections::HashSet;

use ashlar_addr::ResourceInstance;
use ashlar_diag::Diags;
use ashlar_state::Object;
use ashlar_value::schema::Schema;

use super::{
    PlanWalk,
    results::{Read, Record},
};
use crate::{
    analysis::normalization::is_equivalent,
    model::{Action, Importing, Mode, Options},
    runtime::{
        DecodedObject, Hooks, Instance, RefreshScope,
        instance::{
            managed::Outcome,
            removal::{Removal, RemovalOutcome},
            stored::to_object,
        },
    },
};

/// The objects that a walk reads.
pub(crate) struct RefreshPolicy {
    /// The requested scope. It is `All` if this kind of plan, such as a destroy, cannot have a minimal refresh.
    pub(crate) scope: RefreshScope,
    /// The objects whose stored values an earlier walk found to be outdated. They are read even if they need no change.
    pub(crate) outdated: HashSet<ResourceInstance>,
    /// The options of the plan, with refreshing turned off.
    without_refresh: Options,
}

impl RefreshPolicy {
    pub(crate) fn new(options: &Options, hooks: &dyn Hooks) -> Self {
        let applies = options.refresh && options.mode == Mode::Normal && !hooks.only_reads();
        Self {
            scope: if applies {
                hooks.refresh_scope()
            } else {
                RefreshScope::All
            },
            outdated: HashSet::new(),
            without_refresh: Options {
                refresh: false,
                ..options.clone()
            },
        }
    }
}

impl PlanWalk<'_, '_> {
    /// Plans an instance from its stored object. If that results in a change, reads the object and plans again.
    pub(super) async fn plan_minimally(
        &self,
        instance: &Instance<'_, '_>,
        stored: Option<&Object>,
        importing: Option<&Importing>,
        triggered: Result<bool, Diags>,
        records: &mut Vec<Record>,
    ) -> Result<Outcome, Diags> {
        // `plan_managed` uses `absent` only in a refresh-only plan, and such a plan never has a minimal refresh.
        let absent = false;
        let plan =
            |options| instance.plan_managed(stored, importing, None, options, triggered.clone(), absent);
        let has_change =
            |outcome: &Outcome| outcome.change.iter().any(|change| change.action != Action::NoOp);

        let plans_first = stored.is_some_and(|stored| !self.always_reads(instance, stored));
        if plans_first {
            let outcome = plan(&self.refresh.without_refresh).await?;
            if !has_change(&outcome) {
                return Ok(outcome);
            }
        }

        let outcome = plan(self.options).await?;
        if let Some(previous) = &outcome.previous
            && self.refresh.scope == RefreshScope::Referenced
        {
            // Other resources routinely change the computed attributes of an object, such as the policies of a role. A
            // difference therefore counts as drift only if the object needed a change before or after the read.
            //
            // `plans_first` implies a change before the read, because the function has otherwise returned above.
            let needed_change = plans_first || has_change(&outcome);
            let has_drifted =
                needed_change && differs(previous, outcome.refreshed.as_ref(), instance.schema)?;
            let object = (instance.address.clone(), None);
            records.push(Record::Read(Box::new(Read { object, has_drifted })));
        }
        Ok(outcome)
    }

    /// Whether an object is read even if its stored form needs no change.
    fn always_reads(&self, instance: &Instance<'_, '_>, stored: &Object) -> bool {
        if stored.schema_version < instance.schema.version {
            return true;
        }
        if self.refresh.scope != RefreshScope::Referenced {
            return false;
        }

        let address = &instance.address;
        let has_new_provider = || {
            let resource = self.state.resources.get(&address.resource);
            resource.is_some_and(|resource| resource.provider_of(&address.key) != instance.provider)
        };
        // The objects of a *local provider* are local files, or exist only in the state. Such a provider detects
        // changes only during a read: for example, that an archive has new source files, or that a rotation is due.
        self.refresh.outdated.contains(address)
            || instance.provider.provider.is_local()
            || self.moves.from.contains_key(address)
            || has_new_provider()
    }

    /// Upgrades an orphaned or deposed object to the current schema, and reads it if the scope includes it.
    pub(super) async fn read_removal(
        &self,
        removal: &Removal<'_, '_>,
        stored: &Object,
        plans_removal: bool,
        records: &mut Vec<Record>,
    ) -> Result<RemovalOutcome, Diags> {
        let options = match self.refresh.scope {
            RefreshScope::Changed => &self.refresh.without_refresh,
            RefreshScope::All | RefreshScope::Referenced => self.options,
        };
        let outcome = removal.read(stored, options, plans_removal).await?;

        if self.refresh.scope == RefreshScope::Referenced && removal.needs_refresh(plans_removal) {
            records.push(Record::Read(Box::new(Read {
                object: (removal.address.clone(), removal.deposed),
                has_drifted: differs(&outcome.previous, outcome.refreshed.as_ref(), removal.schema)?,
            })));
        }
        Ok(outcome)
    }
}

/// Whether a read found that the object is missing or has changed. A mere normalization of its attributes is no change.
pub(crate) fn differs(
    stored: &DecodedObject,
    read: Option<&DecodedObject>,
    schema: &Schema,
) -> Result<bool, Diags> {
    let Some(read) = read else { return Ok(true) };
    if stored.value == read.value {
        return Ok(false);
    }

    let stored = to_object(stored, schema)?;
    let read = to_object(read, schema)?;
    Ok(!is_equivalent(&stored, &read))
}
