//! An Operation that edits the state, as its runs receive it.

use ashlar_api::{Operation, OperationSpec};
use kube::ResourceExt;
use serde::{Deserialize, Serialize};

pub(crate) const OPERATION_PREFIX: &str = "operation:";

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct StateOperation {
    pub(crate) name: String,
    pub(crate) uid: String,
    pub(crate) spec: OperationSpec,
}

impl StateOperation {
    pub(crate) fn of(operation: &Operation) -> Self {
        Self {
            name: operation.name_any(),
            uid: operation.uid().unwrap_or_default(),
            spec: operation.spec.clone(),
        }
    }
}

/// The start of the input digest of an Operation's plan. An import or copy appends the Workspace's input digest.
pub(crate) fn operation_inputs(operation: &Operation) -> String {
    format!("{OPERATION_PREFIX}{}:", operation.uid().unwrap_or_default())
}
