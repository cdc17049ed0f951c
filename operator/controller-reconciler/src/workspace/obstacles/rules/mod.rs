//! The table of rules. `docs/why-a-plan-waits.md` lists them in the same order, which a test checks.
//!
//! Each rule is a module with one function `find`, which returns the rule's obstacles for an observation.
//!
//! | Subject | Rules |
//! |---|---|
//! | The state and its lock | `unreadable`, `conflict`, `uncertain`, `lock`, `replica`, `namespace_move` |
//! | Inputs, outputs and failed runs | `inputs`, `outputs`, `backoff`, `unconfirmed` |
//! | The spec's mode and approval policy | `suspension`, `plan_only`, `manual`, `drift` |
//! | PlanPolicies and approvers | `denial`, `approval_rules`, `checks`, `policy_error`, `rejection`, `apply_identity` |
//! | The time of an apply | `freeze`, `window` |
//! | Safeguards against unintended changes | `holds`, `unverified_source`, `unconfirmed_merge`, `switch_to_flux` |
//! | Dependencies | `dependencies`, `cycle` |
//! | Deletion and destroy | `protection`, `former_owner`, `successor`, `still_desired`, `state_in_use`, `release` |
//!
//! Many rules ask for the Workspace's *task*, its most urgent work; see `observation::task`. A Workspace is
//! *converging* if that is the ordinary work of planning and applying.

mod apply_identity;
mod approval_rules;
mod backoff;
mod checks;
mod conflict;
mod cycle;
mod denial;
mod dependencies;
mod drift;
mod former_owner;
mod freeze;
mod holds;
mod inputs;
mod lock;
mod manual;
mod namespace_move;
mod outputs;
mod plan_only;
mod policy_error;
mod protection;
mod rejection;
mod release;
mod replica;
mod state_in_use;
mod still_desired;
mod successor;
mod suspension;
mod switch_to_flux;
mod uncertain;
mod unconfirmed;
mod unconfirmed_merge;
mod unreadable;
mod unverified_source;
mod window;

use super::obstacle::Obstacle;
use crate::workspace::observation::Observation;

/// A name, and the function that finds the rule's obstacles.
type Rule = (&'static str, fn(&Observation) -> Vec<Obstacle>);

/// The order matters: the first obstacle that stops the next step is the one that `Ready` reports.
pub(super) const TABLE: &[Rule] = &[
    ("namespace_move", namespace_move::find),
    ("protection", protection::find),
    ("former_owner", former_owner::find),
    ("suspension", suspension::find),
    ("unreadable", unreadable::find),
    ("conflict", conflict::find),
    ("cycle", cycle::find),
    ("apply_identity", apply_identity::find),
    ("backoff", backoff::find),
    ("plan_only", plan_only::find),
    ("denial", denial::find),
    ("policy_error", policy_error::find),
    ("rejection", rejection::find),
    ("checks", checks::find),
    ("uncertain", uncertain::find),
    ("holds", holds::find),
    ("unverified_source", unverified_source::find),
    ("unconfirmed_merge", unconfirmed_merge::find),
    ("switch_to_flux", switch_to_flux::find),
    ("state_in_use", state_in_use::find),
    ("still_desired", still_desired::find),
    ("drift", drift::find),
    ("approval_rules", approval_rules::find),
    ("manual", manual::find),
    ("freeze", freeze::find),
    ("window", window::find),
    ("dependencies", dependencies::find),
    ("inputs", inputs::find),
    ("replica", replica::find),
    ("successor", successor::find),
    ("release", release::find),
    ("outputs", outputs::find),
    ("unconfirmed", unconfirmed::find),
    ("lock", lock::find),
];
