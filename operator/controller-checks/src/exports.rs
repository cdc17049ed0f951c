//! Locates the exported plans that checks examine.

use ashlar_controller_model::gate::check::CheckScope;
use ashlar_controller_runs::run::stored::exports;
use ashlar_store::kube::{OperatorKey, PlanStore};
use kube::Client;

pub(crate) fn store(client: &Client, key: &OperatorKey, scope: &CheckScope) -> PlanStore {
    exports::store(client, key.workspace(&scope.workspace.uid), scope)
}
