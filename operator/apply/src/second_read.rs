//! Repeats some reads of a plan, without changing anything.
//!
//! Some data sources return a new value at every read, such as a short-lived token. To find such values, the controller
//! repeats the reads while it computes a plan's digest (`run/plan/digest/further_reads.rs` in
//! `ashlar-controller-runs`). An apply also reads these data sources again, to give its providers current credentials.
//! Both use the code in `renewal`.
//!
//! Before an apply, the controller also reads the objects that were missing, because an outage may have hidden them.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::{ConfigResource, Mode, ProviderConfig, ResourceInstance};
use ashlar_config::Tree;
use ashlar_diag::Diags;
use ashlar_plan::{
    Engine, MissingObject, Plan, Schemas, graph::Node, instance::locate::object_exists, missing_objects,
};
use ashlar_state::State;
use ashlar_value::Value;
use futures::{StreamExt, stream};
use parking_lot::Mutex;

use crate::{
    Preflight,
    preflight::configured_providers,
    renewal::{ProviderInputs, Renewal, walk},
    steps::with_records,
};

/// The result of [`read_again`].
#[non_exhaustive]
pub struct Reading {
    /// The plan's refreshed state, with the data sources that were read again.
    pub state: State,
    /// The evaluated arguments of each provider that the apply would configure, or that a data source needed.
    pub providers: BTreeMap<ProviderConfig, Value>,
}

/// The result of [`repeated_blocks`].
#[derive(Default)]
#[non_exhaustive]
pub struct RepeatedBlocks {
    /// The providers that may be configured.
    pub providers: BTreeSet<ProviderConfig>,
    /// The data sources that the plan has read, and that may be read again.
    pub data_sources: BTreeSet<ConfigResource>,
}

/// The blocks that [`find_missing_objects`] and an apply with a [`Preflight`] evaluate again for the providers of `plan`.
/// This follows every dependency, including `depends_on` and the unused parts of a value.
pub fn repeated_blocks(tree: &Tree, schemas: &Schemas, plan: &Plan) -> RepeatedBlocks {
    let missing = missing_objects(plan, tree);
    let mut roots = configured_providers(plan);
    roots.extend(
        missing
            .iter()
            .map(|missing| Node::Provider(missing.provider.without_key())),
    );
    let state = with_records(plan.prior_state.clone(), &missing);
    let inputs = ProviderInputs::with_state(tree, schemas, plan, &state, roots);

    let mut blocks = RepeatedBlocks::default();
    for node in inputs.graph.nodes() {
        match node {
            Node::Provider(config) => {
                blocks.providers.insert(config.clone());
            }
            Node::Resource(resource) if resource.resource.mode == Mode::Data && inputs.is_renewed(node) => {
                blocks.data_sources.insert(resource.clone());
            }
            _ => {}
        }
    }
    blocks
}

/// Evaluates the provider configurations of `plan` as its apply would, and also reads the data sources in `also`.
///
/// `engine` must be new, and is closed afterwards.
pub async fn read_again(engine: &Engine<'_>, plan: &Plan, also: &[ConfigResource]) -> Result<Reading, Diags> {
    let mut roots = configured_providers(plan);
    roots.extend(also.iter().cloned().map(Node::Resource));
    let inputs = ProviderInputs::new(engine.tree, engine.schemas, plan, roots);
    let renewal = Renewal::new(engine, plan, &inputs);

    let providers = run_and_close(engine, evaluate_providers(&renewal, &BTreeSet::new(), None)).await?;
    Ok(Reading {
        state: renewal.into_state(),
        providers,
    })
}

/// Reads the [missing objects](missing_objects) of `plan` again, and returns the instances of those that exist now. An
/// object is skipped if the arguments of its provider are not known before the apply.
///
/// `preflight` can reject the arguments of each provider before it is configured. Its `begin` is not called. `engine` must
/// be new, and is closed afterwards.
pub async fn find_missing_objects(
    engine: &Engine<'_>,
    plan: &Plan,
    preflight: Option<&dyn Preflight>,
) -> Result<Vec<ResourceInstance>, Diags> {
    let missing = missing_objects(plan, engine.tree);
    let providers: BTreeSet<_> = missing
        .iter()
        .map(|missing| missing.provider.without_key())
        .collect();

    let roots = providers.iter().cloned().map(Node::Provider).collect();
    let state = with_records(plan.prior_state.clone(), &missing);
    let inputs = ProviderInputs::with_state(engine.tree, engine.schemas, plan, &state, roots);
    let renewal = Renewal::new(engine, plan, &inputs);

    let work = async {
        evaluate_providers(&renewal, &providers, preflight).await?;

        let reads: Vec<_> = missing.iter().map(|missing| exists(engine, missing)).collect();
        let results: Vec<_> = stream::iter(reads).buffered(engine.max_started()).collect().await;
        let mut found = Vec::new();
        for (missing, exists) in missing.iter().zip(results) {
            if exists? {
                found.push(missing.address.clone());
            }
        }
        Ok(found)
    };
    run_and_close(engine, work).await
}

async fn exists(engine: &Engine<'_>, missing: &MissingObject) -> Result<bool, Diags> {
    let Ok(provider) = engine.provider(&missing.provider) else {
        return Ok(false);
    };
    let address = &missing.address;
    let schema = engine.resource_schema(&missing.provider.provider, &address.resource.resource)?;
    object_exists(engine, &*provider, address, schema, &missing.object).await
}

/// Evaluates the inputs of `renewal`, and returns the arguments of its providers. A provider is configured only if its
/// arguments are known, and it is `wanted` or one of the reads needs it.
async fn evaluate_providers(
    renewal: &Renewal<'_, '_>,
    wanted: &BTreeSet<ProviderConfig>,
    preflight: Option<&dyn Preflight>,
) -> Result<BTreeMap<ProviderConfig, Value>, Diags> {
    let Renewal { engine, inputs, .. } = renewal;
    let providers = Mutex::new(BTreeMap::new());

    let visit = async |node: Node| {
        let Node::Provider(config) = &node else {
            return renewal.evaluate(&node).await;
        };
        let arguments = renewal.arguments(config).await?;
        if let Some(preflight) = preflight {
            for (instance, arguments) in &arguments {
                preflight.select_arguments(instance, None, arguments.clone())?;
            }
        }
        let is_known = arguments.values().all(Value::is_wholly_known);
        providers.lock().extend(arguments);

        let is_used = wanted.contains(config) || inputs.users(&node).next().is_some();
        if !is_known || !is_used {
            return Ok(Diags::new());
        }
        let unknown_allowed = true;
        engine.configure(config, unknown_allowed).await
    };
    walk(&inputs.graph, engine.max_started(), &visit).await?;
    Ok(providers.into_inner())
}

/// Runs `work`, and then closes the ephemeral resources and the providers of `engine`.
async fn run_and_close<T>(engine: &Engine<'_>, work: impl Future<Output = T>) -> T {
    let work = async {
        let result = work.await;
        engine.release_all().await;
        result
    };
    let result = engine.with_renewals(work).await;
    engine.close().await;
    result
}
