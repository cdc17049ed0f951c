//! Stories about a team whose operator has the production values: Jobs, encrypted states and two-person approval.
//!
//! The users have only the roles from the production guide. Reusable Jobs are killed while their runs are in progress, so
//! unlike those of other families, these stories also test races.
//!
//! `situation` decides whether an `event` applies, `stage` performs it, and the `judge` checks the recorded steps.

mod event;
mod judge;
mod situation;
mod stage;
mod weights;

use super::family::Definition;
use super::{driver, line, verdict};
use event::Event;
use stage::Stage;

pub(super) const DEFINITION: Definition = Definition {
    header: Some("production"),
    events: 14,
    chart_values: &["providers.allowed={forge.test/studio/kiln}"],
    needs_controller_manager: true,
    prepare: |_| Ok(()),
    kinds: line::kinds::<Event>,
    validate: line::validate::<Event>,
    promises: || verdict::promises(&judge::RULES),
    play: |environment, story, with_repairs| driver::play(Stage::new(environment)?, story, with_repairs),
};
