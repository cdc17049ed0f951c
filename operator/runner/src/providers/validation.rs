//! Sends each block of a configuration to its provider for validation.

use ashlar_addr::{Mode, Provider};
use ashlar_config::{Tree, ValidationRequest, ValidationTarget, check_schemas};
use ashlar_diag::Diags;
use ashlar_funcs::FunctionContext;
use ashlar_plan::{Schemas, provider_diags::locate_all};
use ashlar_provider::{BlockType, Plugins};
use futures::future::join_all;
use tokio::runtime::Handle;

use super::data_store;
use crate::provider_functions::UnconfiguredProviders;

const MAX_CONCURRENT_VALIDATIONS: usize = 256;

/// Checks a configuration against the schemas and the providers' own validation. The run can reuse the processes that
/// this starts.
pub(crate) async fn validate_config(
    tree: &Tree,
    schemas: &Schemas,
    functions: &dyn FunctionContext,
    plugins: &Plugins,
) -> Diags {
    let unsupported = data_store::dialect_errors(tree);
    if unsupported.has_errors() {
        return unsupported;
    }

    let started = UnconfiguredProviders::default();
    let validate_all = async |blocks: &[ValidationRequest<'_>]| {
        let mut results = Vec::with_capacity(blocks.len());
        for batch in blocks.chunks(MAX_CONCURRENT_VALIDATIONS) {
            let requests = batch
                .iter()
                .map(|block| validate(block, schemas, plugins, &started));
            results.extend(join_all(requests).await);
        }
        results
    };

    // `check_schemas` is synchronous. It collects all blocks, and passes them to `run` together.
    let diags = tokio::task::block_in_place(|| {
        let schema_of = |provider: &Provider| schemas.get(provider).cloned();
        let run = |blocks: &[ValidationRequest<'_>]| Handle::current().block_on(validate_all(blocks));
        check_schemas(tree, &schema_of, functions, &run)
    });

    for (provider, process) in started.take().await {
        plugins.release_unconfigured(&provider, process).await;
    }
    diags
}

async fn validate(
    block: &ValidationRequest<'_>,
    schemas: &Schemas,
    plugins: &Plugins,
    started: &UnconfiguredProviders,
) -> Diags {
    let provider = &block.provider.provider;
    if !schemas.contains_key(provider) {
        return Diags::new();
    }

    let (request, address) = match &block.about {
        ValidationTarget::Provider => (BlockType::Provider, block.provider.to_string()),
        ValidationTarget::Resource(resource, path) => {
            let kind = &resource.kind;
            let request = match resource.mode {
                Mode::Managed => BlockType::Resource(kind),
                Mode::Data => BlockType::Data(kind),
                Mode::Ephemeral => BlockType::Ephemeral(kind),
                Mode::List => BlockType::List(kind),
            };
            (request, resource.within_config((*path).clone()).to_string())
        }
        ValidationTarget::Action(kind, address) => (BlockType::Action(kind), address.clone()),
    };

    let process = started.get(plugins, provider);
    match plugins.validate(provider, request, &block.config, process).await {
        Ok(diags) => locate_all(diags, block.body, &address),
        Err(diags) => diags,
    }
}
