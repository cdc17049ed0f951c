//! An Operation that edits the state, as its runs receive it.

use ashlar_api::{Operation, OperationSpec};
use kube::ResourceExt;
use serde::{Deserialize, Serialize};

pub const OPERATION_PREFIX: &str = "operation:";

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct StateOperation {
    pub name: String,
    pub uid: String,
    pub spec: OperationSpec,
}

impl StateOperation {
    pub fn of(operation: &Operation) -> Self {
        Self {
            name: operation.name_any(),
            uid: operation.uid().unwrap_or_default(),
            spec: operation.spec.clone(),
        }
    }
}

/// The start of the input digest of an Operation's plan. An import or copy appends the Workspace's input digest.
pub fn operation_inputs(operation: &Operation) -> String {
    format!("{OPERATION_PREFIX}{}:", operation.uid().unwrap_or_default())
}
