//! Lists the provisioners that the apply of a plan runs. Pure.

use std::collections::BTreeMap;

use ashlar_addr::{ConfigResource, Mode};
use ashlar_api::PlannedProvisioner;
use ashlar_config::{Provisioner, connection_schema, provisioner_schema};
use ashlar_eval::static_items;
use ashlar_plan::{Action, Change, Plan};
use ashlar_state::Status;
use ashlar_syntax::{Attribute, Body};

use super::source_text::Configuration;

/// The arguments of a `connection` block that select its target. Only these are listed, because the other arguments can
/// be credentials.
const TARGET: [&str; 4] = ["host", "port", "user", "bastion_host"];

/// One entry for each `provisioner` block that runs, with the addresses of its instances.
pub(super) fn of_plan(plan: &Plan, configuration: &Configuration<'_>) -> Vec<PlannedProvisioner> {
    let tree = configuration.tree;
    let mut found = BTreeMap::new();
    let is_managed = |change: &&Change| change.address.resource.resource.mode == Mode::Managed;
    for change in plan.changes.iter().filter(is_managed) {
        let resource = change.address.resource.config();
        let (provisioners, connection) = match (tree.resource(&resource), tree.removed(&resource)) {
            (Some(config), _) => (&config.provisioners, &config.connection),
            (None, Some((_, removed))) => (&removed.provisioners, &removed.connection),
            (None, None) => continue,
        };

        for (index, provisioner) in provisioners.iter().enumerate() {
            if runs(provisioner, change, plan) {
                let entry = found.entry((resource.clone(), index));
                let entry = entry
                    .or_insert_with(|| describe(provisioner, connection.as_ref(), &resource, configuration));
                entry.addresses.push(change.address.to_string());
            }
        }
    }
    found.into_values().collect()
}

fn runs(provisioner: &Provisioner, change: &Change, plan: &Plan) -> bool {
    if !provisioner.on_destroy {
        return change.action.words().contains(&"create");
    }

    // Destroy provisioners do not run for tainted or deposed objects, or for create-before-destroy replacements.
    let object = plan.prior_state.object(&change.address, None);
    matches!(change.action, Action::Delete | Action::DeleteThenCreate)
        && change.deposed.is_none()
        && object.is_none_or(|object| object.status != Status::Tainted)
}

/// Describes a provisioner. The caller adds the addresses of the instances. `outer` is the `connection` block of the
/// provisioner's resource.
fn describe(
    provisioner: &Provisioner,
    outer: Option<&Body>,
    resource: &ConfigResource,
    configuration: &Configuration<'_>,
) -> PlannedProvisioner {
    let connection = provisioner.effective_connection(outer);

    // Each item pairs an argument with a prefix for its displayed name: `connection.` for an argument of the
    // connection, and nothing for the provisioner's own.
    let mut arguments = Vec::new();
    if let Some(schema) = provisioner_schema(&provisioner.kind) {
        let (own, _) = static_items(&provisioner.body, schema);
        arguments.extend(own.into_iter().map(|argument| ("", argument)));
    }
    if &*provisioner.kind != "local-exec"
        && let Some(connection) = &connection
    {
        let (all, _) = static_items(connection, connection_schema());
        let target = all
            .into_iter()
            .filter(|argument| TARGET.contains(&&*argument.name.name));
        arguments.extend(target.map(|argument| ("connection.", argument)));
    }

    let mut planned = PlannedProvisioner::default();
    planned.ty = provisioner.kind.to_string();
    planned.on_destroy = provisioner.on_destroy;
    planned.location = configuration.location(provisioner.header);
    for (prefix, Attribute { name, expr, .. }) in &arguments {
        planned
            .arguments
            .push(format!("{prefix}{} = {}", name.name, configuration.text(expr)));
    }

    let expressions: Vec<_> = arguments.iter().map(|(_, argument)| &argument.expr).collect();
    let config = configuration.tree.resource(resource);
    let for_each = config.and_then(|config| config.for_each.as_ref());
    let definitions = configuration.definitions(&resource.module, &expressions, for_each);
    planned.arguments.extend(definitions);
    planned
}
