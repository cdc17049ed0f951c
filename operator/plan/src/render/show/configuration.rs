//! The `configuration` of a JSON plan: the declared blocks, with the constant value or the references of each
//! expression.
//!
//! Behavior reference: Terraform `internal/command/jsonconfig`.

mod expression;
mod providers;

use std::collections::BTreeSet;

use ashlar_addr::{Mode, Module as ModuleAddr, Resource};
use ashlar_config::{DependsOn, Module, ModuleCall, ResourceConfig, Tree, provisioner_schema};
use ashlar_eval::{Reference, Variable, evaluate_constant};
use ashlar_value::{
    Type,
    schema::{self, Attribute, AttributeType},
};
use serde_json::{Value as Json, json};

use self::{
    expression::{arguments, expression, subject},
    providers::Providers,
};
use super::{find_schema, tree::set_nonempty};
use crate::Schemas;

/// Converts the configuration, except for the `excluded` root resources. Defaults and constants are not redacted.
pub(super) fn configuration(tree: &Tree, schemas: &Schemas, excluded: BTreeSet<&Resource>) -> Json {
    todo!()
}
