//! Promise 12: in the end, the infrastructure matches the configuration, and no object is lost.

use super::Verdict;
use super::timeline::Timeline;

pub(super) fn check(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    let (Some(ending), Some(setup)) = (&timeline.history.ending, timeline.setups.last()) else {
        return;
    };
    let (step, desired) = (timeline.setups.len() - 1, setup.desired());
    let reason = &timeline.history.steps[step].view.reason;
    for address in desired.keys().chain(ending.state.keys()) {
        let object = ending
            .state
            .get(address)
            .and_then(|instance| ending.objects.get(&instance.id));
        let is_matched = object.is_some_and(|(account, values)| {
            *account == setup.credentials.account && desired.get(address) == Some(values)
        });
        verdict.require(
            is_matched,
            step,
            "the infrastructure does not match the configuration",
            format!("{address}, with the reason {reason}"),
        );
    }
    for id in ending.objects.keys() {
        let is_known = timeline.inventory.may_be_unmanaged(id)
            || ending.state.values().any(|instance| instance.id == *id);
        verdict.require(is_known, step, "an object is not in the state", id);
    }
}

#[cfg(test)]
mod tests {
    use crate::stories::single::judge::script::{breaks, keeps};

    #[test]
    fn the_end_matches_the_configuration() {
        keeps(12, "add d; reconcile: plan, create d, end");
        let summary = "the infrastructure does not match the configuration";
        breaks(12, summary, "add d; reconcile: plan, end");
        breaks(12, summary, "remove a; reconcile: plan, end");
        breaks(12, summary, "outside-change a glaze blue; reconcile: plan, end");
    }

    #[test]
    fn an_object_leaves_the_state_only_on_request() {
        keeps(
            12,
            "remove a; credentials other: plan; approve [create b, create c]: forget a, create b, create c, end",
        );
        keeps(12, "remove a; state-remove a: edited, plan, end");
        breaks(
            12,
            "an object is not in the state",
            "remove a; reconcile: plan, forget a, plan, end",
        );
    }
}
