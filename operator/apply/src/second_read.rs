//! Evaluates the provider arguments of a plan again, without changing anything.
//!
//! Some data sources return a new value at every read, such as a short-lived token. To find such values, the controller
//! repeats the reads while it computes a plan's digest (`run/plan/digest/further_reads.rs` in
//! `ashlar-controller-runs`). An apply also reads these data sources again, to give its providers current credentials.
//! Both use the code in `renewal`.

use std::collections::BTreeMap;

use ashlar_addr::{ConfigResource, ProviderConfig};
use ashlar_diag::Diags;
use ashlar_plan::{Engine, Plan, graph::Node};
use ashlar_state::State;
use ashlar_value::Value;
use parking_lot::Mutex;

use crate::{
    preflight::configured_providers,
    renewal::{ProviderInputs, Renewal, walk},
};

/// The result of [`read_again`].
#[non_exhaustive]
pub struct Reading {
    /// The plan's refreshed state, with the data sources that were read again.
    pub state: State,
    /// The evaluated arguments of each provider that the apply would configure, or that a data source needed.
    pub providers: BTreeMap<ProviderConfig, Value>,
}

/// Evaluates the provider configurations of `plan` as its apply would, and also reads the data sources in `also`.
///
/// `engine` must be new, and is closed afterwards.
pub async fn read_again(engine: &Engine<'_>, plan: &Plan, also: &[ConfigResource]) -> Result<Reading, Diags> {
    let mut roots = configured_providers(plan);
    roots.extend(also.iter().cloned().map(Node::Resource));
    let inputs = ProviderInputs::new(engine.tree, engine.schemas, plan, roots);
    let renewal = Renewal::new(engine, plan, &inputs);
    let providers = Mutex::new(BTreeMap::new());

    let visit = async |node: Node| {
        let Node::Provider(config) = &node else {
            return renewal.evaluate(&node).await;
        };
        let arguments = renewal.arguments(config).await?;
        let is_known = arguments.values().all(Value::is_wholly_known);
        providers.lock().extend(arguments);

        // A provider is configured only if its arguments are known and one of the reads needs it.
        let is_used = inputs.users(&node).next().is_some();
        if !is_known || !is_used {
            return Ok(Diags::new());
        }
        let unknown_allowed = true;
        engine.configure(config, unknown_allowed).await
    };
    let work = async {
        let result = walk(&inputs.graph, engine.max_started(), &visit).await;
        engine.release_all().await;
        result
    };
    let result = engine.with_renewals(work).await;
    engine.close().await;

    result.map(|_| Reading {
        state: renewal.into_state(),
        providers: providers.into_inner(),
    })
}
