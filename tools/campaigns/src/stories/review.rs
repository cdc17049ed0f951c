//! Stories about pull requests, outages of the Git host, and notifications.
//!
//! Two Workspaces share a module. A `tree` is the content of a commit, `setup` holds the results of the users' actions,
//! and `situation` adds the statuses in the cluster and on the host. `stage` performs an `event`, `repair` ends the story,
//! and the `judge` checks each step of the `history`.

mod event;
mod history;
mod judge;
mod manifest;
mod repair;
mod setup;
mod situation;
mod stage;
mod tree;
mod weights;

use super::api::POLICIES;
use super::family::Definition;
use super::{driver, line, verdict};
use event::Event;
use stage::Stage;

pub(super) const DEFINITION: Definition = Definition {
    header: Some("review"),
    // One event can cause several plans.
    events: 14,
    chart_values: &[],
    needs_controller_manager: false,
    // All stories share one PlanPolicy, because every operator reacts to a change of any policy.
    prepare: |environment| environment.testbed.api.post(POLICIES, &manifest::policy()),
    kinds: line::kinds::<Event>,
    validate: line::validate::<Event>,
    promises: || verdict::promises(&judge::RULES),
    play: |environment, story, with_repairs| {
        driver::play(Stage::new(environment, story)?, story, with_repairs)
    },
};
