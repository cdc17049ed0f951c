//! Ends a story with a user who approves, adopts, resumes, syncs and repairs everything.
//!
//! The checkpoint comes before pruned inputs are restored and before every Workspace is asked to plan. Otherwise, those
//! repairs would hide a deletion or a commit that cannot proceed by itself.

use anyhow::Result;

use super::delivery::Activity;
use super::event::Line;
use super::situation::Situation;
use super::stage::Stage;
use crate::stories::driver::Stage as _;

/// Exceeds the decisions that five Workspaces can need in one round.
const MAX_DECISIONS: usize = 40;

pub(super) fn finish(stage: &mut Stage<'_>) -> Result<()> {
    for text in ["start", "restore-secrets", "retry"] {
        play_and_decide(stage, text)?;
    }
    if stage.history.is_stuck() {
        return Ok(());
    }
    stage.history.checkpoint = Some(stage.history.steps.len() - 1);
    for text in ["apply-inputs", "retry"] {
        play_and_decide(stage, text)?;
    }
    // Ending one deletion can reveal that the next is stranded too.
    for _ in 0..stage.now.workspaces.len() {
        let now = &stage.now;
        let stranded = now.workspaces.iter().find(|workspace| now.is_stranded(workspace));
        if let Some(text) = stranded.map(|workspace| format!("retain {}", workspace.stack())) {
            play_and_decide(stage, &text)?;
        }
    }
    for text in ["create-namespace", "reconcile", "retry"] {
        play_and_decide(stage, text)?;
    }
    if stage.history.is_stuck() {
        Ok(())
    } else {
        stage.end()
    }
}

fn play_and_decide(stage: &mut Stage<'_>, text: &str) -> Result<()> {
    stage.play_text(text)?;
    for _ in 0..MAX_DECISIONS {
        let Some(line) = next_decision(&stage.now)? else {
            break;
        };
        let before = stage.now.clone();
        if !stage.play(&line)? || is_unchanged(&before, &stage.now) {
            break;
        }
    }
    Ok(())
}

/// Advice that has no effect is tried again, until the user gives it up.
fn is_unchanged(before: &Situation, now: &Situation) -> bool {
    now.workspaces == before.workspaces
        && now.applications == before.applications
        && now.followed == before.followed
}

fn next_decision(now: &Situation) -> Result<Option<Line>> {
    let setup = &now.setup;
    let mut texts = Vec::new();
    for verb in ["adopt", "approve", "resume", "follow"] {
        texts.extend(setup.stacks.keys().map(|name| format!("{verb} {name}")));
    }
    for application in &now.applications {
        let name = format!("{:?}", application.id).to_lowercase();
        match application.activity {
            Activity::Abandoned => texts.push(format!("terminate {name}")),
            Activity::Failed => texts.push(format!("sync {name}")),
            Activity::Idle | Activity::Syncing | Activity::Deleting => {}
        }
    }
    // A Workspace in `Destroy` mode must not need the outputs of a dependency that is gone.
    for (name, stack) in setup.declared() {
        if !stack.is_in_destroy_mode || !stack.is_prepared() {
            let remaining = stack.uses.iter().filter(|used| setup.is_managed(used));
            texts.push(format!(
                "use {name} {}",
                Vec::from_iter(remaining.cloned()).join(" ")
            ));
        }
    }
    for text in texts {
        let line = Line::parse(&text)?;
        if now.after(&line.event).is_some() {
            return Ok(Some(line));
        }
    }
    Ok(None)
}
