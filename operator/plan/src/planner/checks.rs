//! Completes the check results of a plan.
//!
//! The walk records a result for each instance whose conditions it evaluates. A plan must also list each *declaration*
//! (a resource, output, variable or `check` block) that has conditions but no such result, for example because of
//! `count = 0`. Such a declaration gets a *vacant* result, which has a status but describes no instance.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_addr::{ModuleInstance, ResourceInstance};
use ashlar_config::{LoadedModule, Tree};
use ashlar_graph::Graph;

use crate::{
    graph::Node,
    model::{Check, CheckStatus, Selection, check_address, parse_check_address},
};

/// Adds a result for each declaration that has conditions but no checked instances.
pub(crate) fn add_empty_declarations(
    tree: &Tree,
    status: impl Fn(&Node) -> CheckStatus,
    checks: &mut BTreeMap<String, Check>,
) {
    let checked: BTreeSet<String> = checks.keys().map(|address| declaration_of(address)).collect();
    let mut add = |address: String, node: Node| {
        if !checked.contains(&address) {
            let mut check = Check::of(status(&node));
            check.vacant = true;
            checks.insert(address, check);
        }
    };

    for (path, LoadedModule { module, .. }) in &tree.members {
        for (resource, config) in &module.resources {
            if config.has_conditions() {
                let resource = resource.within_config(path.clone());
                add(resource.to_string(), Node::Resource(resource));
            }
        }

        for (name, output) in &module.outputs {
            if !output.preconditions.is_empty() {
                let node = Node::Output(path.clone(), name.clone());
                add(check_address(path, "output", name), node);
            }
        }

        for (name, variable) in &module.variables {
            if !variable.validations.is_empty() {
                let node = Node::Validation(path.clone(), name.clone());
                add(check_address(path, "var", name), node);
            }
        }

        for name in module.checks.keys() {
            let node = Node::Check(path.clone(), name.clone());
            add(check_address(path, "check", name), node);
        }
    }
}

/// Removes the instance keys from the address of a check result.
fn declaration_of(address: &str) -> String {
    match (parse_check_address(address), address.parse::<ResourceInstance>()) {
        (Some((module, keyword, name)), _) => check_address(&module.config(), keyword, name),
        (None, Ok(instance)) => instance.resource.config().to_string(),
        (None, Err(_)) => address.to_owned(),
    }
}

/// The check results of a destroy plan.
///
/// A destroy validates only the variables in the `needed` graph, so only the results of these variables are retained.
/// Every other declaration gets the status unknown. A destroy without targeting removes the root outputs, so their
/// results are ordinary ones. The other unknown results are vacant.
pub(super) fn destroy_checks(
    tree: &Tree,
    selection: &Selection,
    needed: &Graph<Node>,
    mut checks: BTreeMap<String, Check>,
) -> BTreeMap<String, Check> {
    checks.retain(|address, _| {
        matches!(
            parse_check_address(address),
            Some((module, "var", name)) if needed.contains(&Node::Validation(module.config(), name.into()))
        )
    });

    if selection.is_whole() {
        for (name, output) in &tree.root().outputs {
            if !output.preconditions.is_empty() {
                let address = check_address(&ModuleInstance::root(), "output", name);
                checks.insert(address, Check::of(CheckStatus::Unknown));
            }
        }
    }

    add_empty_declarations(tree, |_| CheckStatus::Unknown, &mut checks);
    checks
}
