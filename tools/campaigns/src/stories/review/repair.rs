//! Ends a story with a user who ends the outages and failures, corrects the drift, and approves the pending plans.

use anyhow::Result;

use super::event::{Line, Stack};
use super::stage::Stage;
use crate::stories::driver::Stage as _;

/// The host is repaired last, so that each pull request is previewed only once.
const REPAIRS: [&str; 7] = [
    "receiver-up",
    "allow",
    "repair",
    "git-up",
    "resume app",
    "resume net",
    "host-up",
];

pub(super) fn finish(stage: &mut Stage<'_>) -> Result<()> {
    for text in REPAIRS {
        stage.play_text(text)?;
    }
    if stage.now().setup.main.lacks_output() {
        stage.play_text("commit add net")?;
    }
    for stack in [Stack::Net, Stack::App] {
        if stage.now().has_drifted(stack) {
            stage.play_text(&format!("reconcile {}", stack.name()))?;
        }
        stage.play_text(&format!("approve {}", stack.name()))?;
    }
    stage.play(&Line::end()).map(drop)
}
