//! `PlanOnly` mode applies nothing but Operations.

use ashlar_api::{Mode, PlanKind, Reason, Remover};

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Obstacle, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    if observed.has_unfinished_cutover && observed.is_converging() {
        return vec![unfinished_cutover(observed)];
    }

    let has_plan = observed
        .pending_plan()
        .is_some_and(|plan| plan.kind != PlanKind::Operation);
    if !has_plan || observed.mode != Mode::PlanOnly || !observed.is_converging() {
        return Vec::new();
    }

    let message = "No plan is applied, because spec.mode is PlanOnly.";
    let remedy = if observed.is_trial {
        let cutover = observed.command("cutover", &[]);
        format!("The state is still in the module's backend. To copy it and apply plans, run: {cutover}")
    } else {
        "To apply plans, set spec.mode to Manage.".to_owned()
    };

    // The next step is never an apply in this mode, so the obstacle only explains that.
    vec![Obstacle::denial(Stops::Nothing, Reason::PlanOnly, message).remedy(Remover::Editor, remedy)]
}

/// This is listed even without a pending plan, because no tool manages the infrastructure until the cut-over ends.
fn unfinished_cutover(observed: &Observation) -> Obstacle {
    let message = "The cut-over is not finished. The state was copied, but spec.mode is still PlanOnly, so Ashlar applies \
                   no plan and does not update the backend.";
    let remedy = "Stop applying with Terraform, and repeat the cut-over with its options, such as --replica. The command \
                  sets spec.mode to Manage, or prints the edit to commit.";
    Obstacle {
        commands: vec![observed.command("cutover", &[])],
        ..Obstacle::denial(Stops::Nothing, Reason::PlanOnly, message).remedy(Remover::Editor, remedy)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workspace::decide::tests::pending;

    #[test]
    fn a_trial_needs_a_cutover() {
        for (is_trial, expected) in [(true, "kubectl ashlar cutover"), (false, "spec.mode to Manage")] {
            let observed = Observation {
                mode: Mode::PlanOnly,
                is_trial,
                ..pending()
            };
            assert!(find(&observed)[0].remedy.contains(expected), "{expected}");
        }
    }
}
