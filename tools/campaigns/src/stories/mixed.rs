//! Stories that combine pull requests, dependencies, windows and files, and that are replayed with detours.
//!
//! A *detour* leaves the desired configuration unchanged. The `stage` has two `play`s: the original skips the detours, and
//! the replay takes them. The `judge` compares their `history`, so it needs no model of the operator. `setup` holds the
//! results of the users' actions, and `situation` decides whether an `event` applies to both plays.
//!
//! One stack may also manage a *database*, whose provider fails as real ones do. Each part has a module of that name.

mod event;
mod history;
mod judge;
mod manifest;
mod play;
mod setup;
mod situation;
mod stage;
mod weights;

use super::api::POLICIES;
use super::family::Definition;
use super::{driver, line, verdict};
use event::Event;
use stage::Stage;

pub(super) const DEFINITION: Definition = Definition {
    header: Some("mixed"),
    events: 14,
    chart_values: &[],
    // The objects of a renamed Workspace must be collected, as in a real cluster.
    needs_controller_manager: true,
    prepare: |environment| environment.testbed.api.post(POLICIES, &manifest::policy()),
    kinds: line::kinds::<Event>,
    validate: line::validate::<Event>,
    promises: || verdict::promises(&judge::RULES),
    play: |environment, story, with_repairs| driver::play(Stage::new(environment), story, with_repairs),
};
