//! Generates the steps of a random case.

use ashlar_testkit::testbed::kiln::World;
use serde_json::{Map, Value as Json, json};

use super::{case::Step, configuration::Configuration, drift};
use crate::rng::Rng;

/// Generates the next step: configuration edits, drift, injected failures, the action and its options.
pub(super) fn next_step(
    index: usize,
    config: &mut Configuration,
    world: &World,
    state: &Json,
    rng: &mut Rng,
) -> anyhow::Result<Step> {
    let mut edits = Vec::new();
    let mut options = Map::new();
    let mut action = "apply";
    if index > 0 {
        if rng.percent(35) {
            edits.extend(drift::drift(world, rng)?);
        }
        if rng.percent(85) {
            for _ in 0..1 + rng.below(3) {
                edits.extend(config.edit(rng));
            }
        }
        action = match rng.below(20) {
            0 | 1 => "refresh-only",
            2 => "plan",
            3 if index == 1 => "destroy",
            3..=5 if index > 1 => "destroy",
            _ => "apply",
        };
        let addresses = drift::addresses(state);
        if action == "apply" && rng.percent(12) && !addresses.is_empty() {
            let address = &addresses[rng.below(addresses.len())];
            options.insert("replace".to_owned(), json!([address]));
        }
        if action != "refresh-only" && rng.percent(8) {
            options.insert("refresh".to_owned(), false.into());
        }
    }
    let failure_percent = if index == 0 { 8 } else { 16 };
    if rng.percent(failure_percent) {
        edits.push(drift::faults(world, rng)?);
    } else if index > 0 {
        edits.push(json!({ "faults": [] }));
    }
    Ok(Step {
        name: ["first", "second", "third"]
            .get(index)
            .copied()
            .unwrap_or("more")
            .to_owned(),
        action: action.to_owned(),
        files: config.files(),
        world: edits,
        vars: config.variable_values(rng),
        options,
    })
}
