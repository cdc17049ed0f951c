//! No approval overrides a `Deny` rule, even an inconclusive one. Otherwise an author could escape it by
//! marking a value as sensitive.

use ashlar_api::{Reason, Remover, RuleResult};
use ashlar_controller_model::reporting::message::join_truncated;
use ashlar_status::Ruling;

use super::checks;
use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Obstacle, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let results = observed.findings.rules.iter().map(|rule| &rule.result);
    let (inconclusive, matched): (Vec<_>, Vec<_>) = results
        .filter(|result| Ruling::of_rule(result) == Ruling::Denied)
        .partition(|result| result.inconclusive);

    let mut obstacles = Vec::new();
    if !matched.is_empty() {
        let remedy = "The plan is denied. Change the configuration or the PlanPolicy.";
        let mut obstacle = deny(Reason::PolicyDenied, &matched, remedy);
        checks::add_advice(&mut obstacle, observed);
        obstacles.push(obstacle);
    }
    if !inconclusive.is_empty() {
        let remedy = "No approval overrides a Deny rule. If a value is unknown or masked, change the \
                      configuration; otherwise ask an administrator to correct the rule.";
        obstacles.push(deny(Reason::PolicyInconclusive, &inconclusive, remedy));
    }
    obstacles
}

fn deny(reason: Reason, results: &[&RuleResult], remedy: &str) -> Obstacle {
    let messages: Vec<_> = results.iter().map(|result| &result.message).collect();
    let message = join_truncated(&messages, " ", 800);
    Obstacle::denial(Stops::Gate, reason, message).remedy(Remover::Editor, remedy)
}
