//! Lists everything that keeps a Workspace from planning, applying or being deleted. Pure.
//!
//! An *obstacle* denies a step, requires approval for it, or delays it. Its *remedy* says how to remove it. The
//! decision, the conditions, the events, `status.delays` and `status.obstacles` all come from this one list, which
//! front ends only render.
//!
//! To add a rule, write a module in `rules`, and add it to the table there and to `docs/why-a-plan-waits.md`.
//! A mistake that blocks nothing belongs in `observe::warnings` instead.
//!
//! `obstacle` defines the type. `approvals` runs after the rules, and removes the obstacles that are approved.

pub(crate) mod approvals;
pub(crate) mod obstacle;
mod rules;

use ashlar_api::{Mode, ObstacleEffect as Effect, Reason};
use ashlar_controller_model::reporting::message::truncate;

use self::{
    approvals::Approvals,
    obstacle::{Obstacle, Stops},
};
use super::observation::{Observation, ObservedPlan};

/// The size limits of `status.obstacles` and `status.delays`.
const MAX_OBSTACLES: usize = 24;
const MAX_DELAYS: usize = 8;

/// The obstacles that remain after the approvals are counted.
pub(crate) struct Assessment {
    /// In the order of `rules::TABLE`. The first one that stops the next step is reported in `Ready`.
    pub(crate) obstacles: Vec<Obstacle>,
    pub(crate) approvals: Approvals,
}

/// Evaluates every rule, and then counts the approvals of the pending plan.
pub(crate) fn assess(observed: &Observation) -> Assessment {
    let mut obstacles = rules::TABLE.iter().flat_map(|(_, find)| find(observed)).collect();
    let approvals = approvals::count(observed, &mut obstacles);
    Assessment { obstacles, approvals }
}

impl Assessment {
    /// The first obstacle to the pending plan itself.
    ///
    /// *Uncertain changes* are those whose outcome is unknown after an interrupted apply. Their obstacle comes last,
    /// because it only adds a warning if the plan needs approval anyway. A pending check is left out, because it says
    /// nothing about the plan yet.
    pub(crate) fn at_gate(&self) -> Option<&Obstacle> {
        let at_gate = self
            .obstacles
            .iter()
            .filter(|obstacle| obstacle.stops == Stops::Gate && obstacle.reason != Reason::CheckPending);
        at_gate.min_by_key(|obstacle| obstacle.reason == Reason::UncertainChanges)
    }

    /// The pending plan, if a user may be reviewing it or may have decided on it. If a drift check then produces an
    /// equivalent plan, it discards the new one, so that the digest under review stays valid.
    pub(crate) fn reviewed_plan<'a>(&self, observed: &'a Observation) -> Option<&'a ObservedPlan> {
        if observed.mode == Mode::PlanOnly {
            return None;
        }

        let is_reviewed = match self.at_gate().map(|obstacle| obstacle.reason) {
            Some(Reason::PolicyDenied | Reason::PolicyInconclusive | Reason::UncertainChanges) => false,
            Some(_) => true,
            // A plan with PlanPolicy checks is retained too, because a new digest restarts them. Otherwise a check that
            // takes longer than the interval between drift checks would never finish.
            None => self.approvals.method.is_reviewed() || !observed.findings.checks.is_empty(),
        };
        if is_reviewed {
            observed.pending_plan()
        } else {
            None
        }
    }

    /// The messages of the obstacles that would delay the apply if the plan were approved now.
    pub(crate) fn delays(&self, observed: &Observation) -> Vec<String> {
        if observed.mode == Mode::PlanOnly {
            return Vec::new();
        }

        let is_foreseen_delay = |obstacle: &&Obstacle| {
            let is_foreseen = matches!(obstacle.stops, Stops::Apply | Stops::Change)
                || obstacle.reason == Reason::Suspended;
            obstacle.effect == Effect::Delay && is_foreseen
        };
        self.obstacles
            .iter()
            .filter(is_foreseen_delay)
            .take(MAX_DELAYS)
            .map(|obstacle| truncate(&obstacle.message))
            .collect()
    }

    /// The obstacles that concern a user now. The list starts with `first`, the obstacle that stops the next step.
    pub(crate) fn to_status(
        &self,
        observed: &Observation,
        first: Option<&Obstacle>,
    ) -> Vec<ashlar_api::Obstacle> {
        let can_apply = observed.mode != Mode::PlanOnly || observed.operation.is_some();
        let has_plan = observed.current_plan().is_some();
        let has_work = !observed.is_up_to_date();
        let others = self.obstacles.iter().filter(|obstacle| match obstacle.stops {
            _ if Some(*obstacle) == first => false,
            _ if obstacle.reason == Reason::UncertainChanges => true,
            Stops::Gate => has_plan && can_apply,
            Stops::Apply => has_work && can_apply,
            Stops::Change => has_work,
            // A held lock is listed only if it is `first`. The reconciler learns of the lock from a run that failed to
            // take it, and the obstacle expires a few seconds later. It would therefore appear and disappear while a
            // background run is retried.
            Stops::Locking { .. } => false,
            _ => true,
        });

        let mut first = first.cloned();
        if let Some(first) = &mut first
            && let Some(advice) = &observed.sync_wait.advice
        {
            first.remedy = format!("{} {advice}", first.remedy);
        }

        first
            .into_iter()
            .chain(others.cloned())
            .take(MAX_OBSTACLES)
            .map(Obstacle::into_status)
            .collect()
    }
}

#[cfg(test)]
pub(crate) mod tests;
