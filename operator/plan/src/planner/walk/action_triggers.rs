//! Plans the invocations that a resource's changes trigger through its `action_trigger` blocks.
//!
//! Behavior reference: Terraform `node_action_trigger_plan.go`, `node_action_trigger_instance_plan.go`.

use std::sync::Arc;

use ashlar_addr::{ActionInstance, ConfigResource, ResourceInstance};
use ashlar_config::{ActionTrigger, TriggerEvent};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::{Reference, Subject};
use ashlar_syntax::Expr;
use futures::future::join_all;

use super::{
    results::{Record, Visit, merge_visits},
    static_traversal::static_traversal,
    upstream::Upstream,
};
use crate::{
    graph::{Node, condition_nodes},
    model::{Action, Invocation, Mode, Trigger, unmarked},
    runtime::{
        Engine, ModuleValues, Repetition,
        actions::{condition_holds, merge_diagnostics, without_ephemeral},
        fail_on_errors,
        instance::refresh::unexpected_deferral,
        into_result,
    },
};

/// Plans one entry of an `action_trigger` block for all instances of the resource.
pub(super) async fn plan_trigger(
    engine: &Engine<'_>,
    resource: &ConfigResource,
    (block, at): (usize, usize),
    upstream: &Upstream,
    records: &mut Vec<Record>,
) -> Result<Diags, Diags> {
    todo!()
}

/// Resolves an entry of the `actions` list to an action instance.
fn resolve_action(
    expr: &Expr,
    module: &ModuleValues<'_>,
    repetition: &Repetition,
) -> Result<ActionInstance, Diags> {
    let traversal = static_traversal(expr, repetition, syntax_error)?;
    let reference = Reference::parse(&traversal)?;
    match reference {
        Some(Reference {
            subject: Subject::Action { kind, name },
            key,
            ..
        }) => Ok(ActionInstance {
            module: module.address.clone(),
            kind,
            name,
            key,
        }),
        _ => Err(syntax_error(expr)),
    }
}

fn syntax_error(expr: &Expr) -> Diags {
    let detail =
        "Expected a reference to an action. An instance key must be a constant, count.index or each.key.";
    Diag::error("Invalid action expression", detail)
        .at(expr.span)
        .into()
}
