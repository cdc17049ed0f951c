//! Stories about up to five Workspaces that depend on each other, and about their renames, keys, restores and deletions.
//!
//! A *stack* is a root module with at most one object, under whichever Workspace name manages it. `setup` holds the
//! user's declarations, and `situation` adds the Workspaces' statuses. `effect` decides whether an `event` applies and how
//! it changes the setup. `stage` performs the event, `repair` ends the story, and the `judge` checks its `history`.
//!
//! In some stories, `argo` delivers the Workspaces. `delivery` then describes its syncs, and `advice` the commands that end their waits.

mod advice;
mod argo;
mod delivery;
mod effect;
mod event;
mod history;
mod judge;
mod manifest;
mod repair;
mod setup;
mod situation;
mod stage;
mod weights;

use serde_json::json;

use super::api::POLICIES;
use super::family::Definition;
use super::{driver, line, verdict};
use event::Event;
use stage::Stage;

pub(super) const DEFINITION: Definition = Definition {
    header: Some("fleet"),
    events: 25,
    chart_values: &[
        "jobs.mode=optional",
        "identity.serviceAccounts=optional",
        "approvals.confirmDestroys=true",
    ],
    needs_controller_manager: true,
    prepare: |environment| {
        let selector = json!({"matchLabels": {manifest::CONFIRM_LABEL: "true"}});
        let policy = format!("{POLICIES}/ashlar-confirm-destroys");
        environment
            .testbed
            .api
            .patch(&policy, &json!({"spec": {"namespaceSelector": selector}}))?;
        argo::install(environment)
    },
    kinds: line::kinds::<Event>,
    validate: line::validate::<Event>,
    promises: || verdict::promises(&judge::RULES),
    play: |environment, story, with_repairs| driver::play(Stage::new(environment)?, story, with_repairs),
};
