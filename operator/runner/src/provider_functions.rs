//! Calls provider-defined functions from expressions.
//!
//! Evaluation is synchronous, so a call blocks its thread until the provider responds or times out. This requires a
//! multi-threaded runtime. As in Terraform, functions run in a separate, unconfigured provider process.

use std::{collections::BTreeMap, fmt, sync::Arc};

use ashlar_addr::Provider;
use ashlar_diag::Diags;
use ashlar_funcs::FuncError;
use ashlar_plan::FunctionResults;
use ashlar_port::{Provider as RunningProvider, Providers};
use ashlar_value::Value;
use parking_lot::Mutex;
use tokio::runtime::Handle;

/// Starts providers on demand to call their functions, and records the results.
pub struct ProviderFunctions {
    providers: Arc<dyn Providers>,
    runtime: Handle,
    started: UnconfiguredProviders,
    results: Mutex<FunctionResults>,
}

impl fmt::Debug for ProviderFunctions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ProviderFunctions")
    }
}

impl ProviderFunctions {
    /// Creates the instance for one run. A call that is recorded in `expected` must return the same result again.
    /// Requires a Tokio runtime.
    pub(crate) fn new(providers: Arc<dyn Providers>, expected: FunctionResults) -> Arc<Self> {
        Arc::new(Self {
            providers,
            runtime: Handle::current(),
            started: UnconfiguredProviders::default(),
            results: Mutex::new(expected),
        })
    }

    pub(crate) fn call(&self, provider: &Provider, name: &str, args: &[Value]) -> Result<Value, FuncError> {
        let call = self.request(provider, name, args);
        let result = tokio::task::block_in_place(|| self.runtime.block_on(call))?;

        if !self.results.lock().record_call(provider, name, args, &result) {
            return Err(FuncError::call(format!(
                "{} returned different results for the same arguments. Report this bug to the provider's \
                 maintainers",
                provider.for_display()
            )));
        }
        Ok(result)
    }

    async fn request(&self, provider: &Provider, name: &str, args: &[Value]) -> Result<Value, FuncError> {
        let start_error = |diags: Diags| FuncError::call(format!("failed to start the provider: {diags}"));
        let running = self.started.get(&*self.providers, provider).await;
        let result = running.map_err(start_error)?.call_function(name, args).await;
        result.map_err(|error| match error.argument {
            Some(index) => FuncError::argument(usize::try_from(index).unwrap_or(usize::MAX), error.message),
            None => FuncError::call(error.message),
        })
    }

    pub(crate) fn results(&self) -> FunctionResults {
        self.results.lock().clone()
    }

    /// Stops the provider processes.
    pub(crate) async fn close(&self) {
        let started = self.started.take().await;
        futures::future::join_all(started.values().map(|provider| provider.close())).await;
    }
}

/// At most one unconfigured process for each provider, started on first use.
#[derive(Default)]
pub(crate) struct UnconfiguredProviders {
    started: tokio::sync::Mutex<BTreeMap<Provider, Process>>,
}

type Process = Arc<dyn RunningProvider>;

impl UnconfiguredProviders {
    pub(crate) async fn get(&self, providers: &dyn Providers, address: &Provider) -> Result<Process, Diags> {
        let mut started = self.started.lock().await;
        if !started.contains_key(address) {
            started.insert(address.clone(), providers.plain(address).await?);
        }
        Ok(started[address].clone())
    }

    /// Removes and returns the processes that have been started.
    pub(crate) async fn take(&self) -> BTreeMap<Provider, Process> {
        std::mem::take(&mut *self.started.lock().await)
    }
}
