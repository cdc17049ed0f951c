//! Plans with [`RefreshScope::Referenced`](crate::RefreshScope::Referenced).
//!
//! Reading every object is slow, but a plan that is based on outdated stored values would be wrong. This mode reads
//! only the objects that can affect the plan:
//!
//! 1. The walk of the graph reads the objects that change, and uses the stored values of all others.
//! 2. `trace` finds the objects that the changes refer to. The plan's digest also covers the other instances of their
//!    resources. `groups` therefore divides the unread instances of each resource into *groups*, whose members have the
//!    same null and empty attributes. From a group without a referenced object, it picks one member, the *sample*.
//! 3. The referenced objects and the samples are read concurrently, before the providers are closed. Usually they equal
//!    their stored values, which confirms the plan.
//! 4. An object that differs is *outdated*. The walk is then repeated, and reads the outdated objects before it uses
//!    them.
//!
//! If this cannot confirm the plan, the caller must create a *full plan*, which reads every object.

mod edges;
mod groups;
mod trace;

use ashlar_diag::Diags;

use self::groups::groups;
use super::{
    assemble::{Schedule, ScheduledWalk, build_schedule},
    walk::{PlanScope, concurrent::join_limited, refresh::differs, results::WalkResults},
    walk_runner::{DeferralMode, WalkRunner},
};
use crate::{
    format::digest::used_resources,
    graph::GraphInputs,
    model::{Change, Step},
    runtime::{DecodedObject, Engine, RefreshReport, instance::refresh::refresh},
};

/// The maximum number of walks. The first can find an outdated object, the second can find that the rest of the object's
/// group is outdated too, and the third then has current values.
const MAX_WALKS: usize = 3;

/// Walks the graph, orders the changes and reads the objects that they refer to.
pub(super) async fn plan(runner: &WalkRunner<'_>, inputs: &GraphInputs<'_>) -> Result<ScheduledWalk, Diags> {
    let engine = runner.engine(DeferralMode::IfEnabled);

    // The steps determine which objects to read, so they are built while the providers are still open.
    let mut schedule = Schedule::default();
    let work = async {
        let mut results = runner
            .walk_and_validate(&engine, runner.graph, PlanScope::All)
            .await?;
        runner.add_unvisited(&mut results);
        results.diags.extend(runner.inputs.checked.iter().cloned());

        schedule = build_schedule(runner, inputs, &mut results, &engine.deferrals.lock());
        if schedule.deferred.is_empty() && !is_unusable(&results) {
            read_referenced(runner, inputs, &engine, &schedule.steps, &mut results).await?;
        }
        Ok(results)
    };
    let mut results = runner.run_and_close(&engine, work).await?;

    // If a provider has deferred one object, it might also defer an object that was not read. The digest lists all
    // deferrals, so only a full plan can compute it.
    results.reads.needs_full_plan |= !engine.deferrals.lock().is_empty();
    Ok(ScheduledWalk { results, schedule })
}

/// Whether to repeat the walk, because it has used outdated objects. `walks` is the number of walks so far.
pub(super) fn needs_another_walk(results: &WalkResults, walks: usize) -> bool {
    !results.reads.outdated.is_empty() && !is_unusable(results) && walks < MAX_WALKS
}

/// Summarizes the last walk. `scheduled` is `None` if that walk failed without a partial plan.
pub(super) fn report(scheduled: Option<&ScheduledWalk>) -> RefreshReport {
    let Some(ScheduledWalk { results, .. }) = scheduled else {
        return RefreshReport {
            read: 0,
            needs_full_plan: true,
        };
    };
    RefreshReport {
        read: results.reads.objects.len(),
        needs_full_plan: is_unusable(results) || !results.reads.outdated.is_empty(),
    }
}

/// Whether the results must be discarded in favor of a full plan.
fn is_unusable(results: &WalkResults) -> bool {
    results.reads.needs_full_plan || results.diags.has_errors()
}

/// How a remote object compares with the stored one.
#[derive(Clone, Copy)]
enum Comparison {
    Same,
    /// Only its private data or its identity differs. The provider's plan can depend on those.
    Metadata,
    /// Null attributes became empty or zero, or the reverse.
    Normalized,
    /// Its attributes differ by more than a normalization.
    Different,
    /// It no longer exists.
    Missing,
}

/// Reads the objects that the changes refer to, and one sample of each group without such an object. Records which
/// objects are outdated.
async fn read_referenced(
    runner: &WalkRunner<'_>,
    inputs: &GraphInputs<'_>,
    engine: &Engine<'_>,
    steps: &[Step],
    results: &mut WalkResults,
) -> Result<(), Diags> {
    let referenced = trace::referenced(runner, inputs, &engine.values, results);
    let used = used_resources(steps, &results.changes, &results.outputs);
    let groups = groups(&results.changes, &results.reads, &referenced, &used);

    let mut reads = Vec::new();
    for group in &groups {
        for change in group.to_read() {
            reads.push(compare(engine, results, change));
        }
    }
    let comparisons = join_limited(engine.max_started(), reads.into_iter()).await;

    // The comparisons are in the order of the reads above.
    let mut comparisons = comparisons.into_iter();
    for group in &groups {
        let mut is_group_outdated = false;
        for (change, compared) in group.to_read().iter().zip(&mut comparisons) {
            let (comparison, warnings) = compared?;
            results.diags.extend(warnings);
            results.reads.objects.insert((change.address.clone(), None));

            match comparison {
                Comparison::Same => continue,
                Comparison::Metadata => {}
                Comparison::Normalized => is_group_outdated = true,
                // If a sample differs, its whole group counts as outdated. If a referenced object differs, only that
                // object does. The next walk may find that the object has drifted, which requires a full plan. Reading
                // the rest of its group would then be wasted.
                Comparison::Different => is_group_outdated |= group.referenced.is_empty(),
                Comparison::Missing => results.reads.needs_full_plan = true,
            }
            results.reads.outdated.push(change.address.clone());
        }

        if is_group_outdated {
            let others = group.others.iter().map(|change| change.address.clone());
            results.reads.outdated.extend(others);
        }
    }
    Ok(())
}

/// Reads the object of a no-op change. Also returns any warnings.
async fn compare(
    engine: &Engine<'_>,
    results: &WalkResults,
    change: &Change,
) -> Result<(Comparison, Diags), Diags> {
    let address = &change.address;
    let Some(object) = results.refreshed.current(address) else {
        return Ok((Comparison::Missing, Diags::new()));
    };

    let stored = DecodedObject::from_stored(object, change.before.clone(), change.before_identity.clone());
    let provider = engine.provider(&change.provider)?;
    let schema = engine.resource_schema(&change.provider.provider, &address.resource.resource)?;
    let config = engine.tree.resource(&address.resource.config());
    let body = config.map(|config| &config.body);
    let (read, warnings) = refresh(engine, &*provider, address, schema, &stored, body).await?;

    let comparison = if read.value.is_null() {
        Comparison::Missing
    } else if differs(&stored, Some(&read), schema)? {
        Comparison::Different
    } else if read.value != stored.value {
        Comparison::Normalized
    } else if read.private != stored.private || read.identity != stored.identity {
        Comparison::Metadata
    } else {
        Comparison::Same
    };
    Ok((comparison, warnings))
}
