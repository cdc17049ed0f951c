//! Hashes the values that an apply uses again, other than the arguments of providers.
//!
//! If the plan knows an argument, the hash covers its value, however it was computed. An argument that is unknown or
//! ephemeral is *undetermined*. For such an argument, the hash covers the values that its expression refers to. An
//! attribute that nothing refers to therefore does not affect the hash.
//!
//! The plan's digest covers this hash, so that an approval also fixes the inputs of the values that are computed during
//! the apply. For example, `name = "${aws_vpc.a.id}-${local.suffix}"` is unknown while the VPC does not exist. The hash
//! then covers the value of `local.suffix`.
//!
//! [`compute`] adds every undetermined expression to a [`Trace`], which follows references through the configuration.
//! It hashes each value that the trace reaches. If that value is itself undetermined, its references are followed too.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use ashlar_addr::{Mode, Module, ResourceInstance};
use ashlar_config::ResourceConfig;
use ashlar_eval::{Scope, Subject};
use ashlar_plan::{
    Action, CheckStatus, FinishedWalk,
    actions::without_ephemeral,
    digest::{keyed_bytes, keyed_hash},
    parse_check_address,
};
use ashlar_value::{Mark, Value};
use serde_json::json;

use crate::{
    origin::Origins,
    selector::select,
    trace::{Context, Trace, Use},
};

/// The evaluated arguments of one instance.
pub(crate) struct Arguments {
    /// A keyed hash of the arguments, without ephemeral values.
    pub(crate) hash: String,
    /// The names of the arguments and blocks whose final values the hash does not determine.
    undetermined: Vec<Arc<str>>,
}

impl Arguments {
    pub(crate) fn new(key: &[u8], value: &Value) -> Self {
        let entries = value.as_entries().into_iter().flatten();
        let is_block_final = is_final_itself(value);
        let undetermined = entries.filter(|(_, entry)| !is_final(entry) || !is_block_final);
        Self {
            hash: keyed_hash(key, &without_ephemeral(value)),
            undetermined: undetermined.map(|(name, _)| name.clone()).collect(),
        }
    }
}

/// Whether the apply is certain to compute the same value: no part of it is unknown or ephemeral.
fn is_final(value: &Value) -> bool {
    value.is_wholly_known() && !value.marks_deep().contains(Mark::Ephemeral)
}

/// Like [`is_final`], but ignores the parts of the value.
fn is_final_itself(value: &Value) -> bool {
    value.is_known() && !value.marks().contains(Mark::Ephemeral)
}

/// Returns the keyed hash of all values that the apply uses again.
pub(crate) fn compute(
    key: &[u8],
    walk: &FinishedWalk<'_, '_>,
    arguments: &HashMap<ResourceInstance, Arguments>,
    origins: &Origins,
) -> String {
    let mut trace = Trace::new(walk.tree);
    let mut hashes = add_changes(&mut trace, walk, arguments);
    add_actions(&mut trace, walk);
    add_outputs(&mut trace, walk);
    add_conditions(&mut trace, walk);
    add_ephemerals(&mut trace, walk, origins);

    while let Some(used) = trace.next_use() {
        let is_determined = add_values(key, walk, &used, &mut hashes);
        if !is_determined {
            trace.follow(&used);
        }
    }
    keyed_bytes(key, json!(hashes).to_string().as_bytes())
}

/// The changes of all instances of one resource block.
#[derive(Default)]
struct BlockChanges<'a> {
    /// The arguments and blocks that are undetermined in any instance.
    undetermined: BTreeSet<&'a Arc<str>>,
    /// Whether any change is more than an update, so that provisioners may run.
    may_provision: bool,
}

/// Adds the undetermined arguments of the changes to the trace. Returns the hashes of all their arguments, by address.
fn add_changes<'t>(
    trace: &mut Trace<'t>,
    walk: &FinishedWalk<'t, '_>,
    arguments: &HashMap<ResourceInstance, Arguments>,
) -> BTreeMap<String, String> {
    let mut hashes = BTreeMap::new();
    let mut blocks = BTreeMap::<_, BlockChanges<'_>>::new();
    for change in walk.changes {
        let is_evaluated = !matches!(change.action, Action::NoOp | Action::Delete | Action::Forget);
        if is_evaluated && let Some(arguments) = arguments.get(&change.address) {
            hashes.insert(change.address.to_string(), arguments.hash.clone());
            let block = blocks.entry(change.address.resource.config()).or_default();
            block.undetermined.extend(&arguments.undetermined);
            block.may_provision |= change.action != Action::Update;
        }
    }

    for (resource, block) in blocks {
        let Some(config) = walk.tree.resource(&resource) else {
            continue;
        };

        let context = Context::of_resource(&resource.module, config);
        for name in block.undetermined {
            trace.add_body(&context, &config.body, &[Some(name.to_string())]);
        }

        // Provisioners are traced only for a change that creates an object. Destroy-time provisioners need no trace,
        // because they can refer only to their own object.
        if block.may_provision {
            for (body, _) in config.provisioner_bodies() {
                trace.add_body(&context, body, &[]);
            }
        }
    }
    hashes
}

/// Adds the configuration of each action that the plan invokes.
pub(crate) fn add_actions<'t>(trace: &mut Trace<'t>, walk: &FinishedWalk<'t, '_>) {
    let invocations = walk.invocations.iter();
    let invoked: BTreeSet<_> = invocations.map(|invocation| invocation.action.config()).collect();
    for action in invoked {
        if let Some(config) = walk.tree.action(&action) {
            let context = Context {
                module: action.module.clone(),
                for_each: config.for_each.as_ref(),
            };
            trace.add_body(&context, &config.body, &[]);
        }
    }
}

/// Adds the root outputs that the plan does not know.
fn add_outputs<'t>(trace: &mut Trace<'t>, walk: &FinishedWalk<'t, '_>) {
    let unknown = walk
        .outputs
        .iter()
        .filter(|(_, output)| !output.after.is_wholly_known());
    let declared = unknown.filter_map(|(name, _)| walk.tree.root().outputs.get(name));
    trace.add_all(
        &Context::of_module(&Module::root()),
        declared.map(|output| &output.value),
    );
}

/// Adds the conditions that the plan could not decide, because they can stop the apply. The assertions of `check` blocks
/// cannot, and are skipped.
fn add_conditions<'t>(trace: &mut Trace<'t>, walk: &FinishedWalk<'t, '_>) {
    let undecided = walk
        .checks
        .iter()
        .filter(|(_, check)| check.status == CheckStatus::Unknown);
    for (address, _) in undecided {
        if let Some((module, keyword, name)) = parse_check_address(address) {
            let module = module.config();
            let declared = walk.tree.members.get(&module).map(|member| &member.module);
            let rules = declared.and_then(|declared| match keyword {
                "var" => Some(&declared.variables.get(name)?.validations),
                "output" => Some(&declared.outputs.get(name)?.preconditions),
                _ => None,
            });
            let conditions = rules.into_iter().flatten().map(|rule| &rule.condition);
            trace.add_all(&Context::of_module(&module), conditions);
        } else if let Ok(address) = address.parse::<ResourceInstance>() {
            let resource = address.resource.config();
            if let Some(config) = walk.tree.resource(&resource) {
                add_resource_conditions(trace, &resource.module, config);
            }
        }
    }
}

fn add_resource_conditions<'t>(trace: &mut Trace<'t>, module: &Module, config: &'t ResourceConfig) {
    let rules = config
        .lifecycle
        .preconditions
        .iter()
        .chain(&config.lifecycle.postconditions);
    trace.add_all(
        &Context::of_resource(module, config),
        rules.map(|rule| &rule.condition),
    );
}

/// Adds the ephemeral resources, because an apply opens all of them.
///
/// An ephemeral resource that a provider's arguments refer to is skipped, so that its own arguments, such as
/// credentials, can be renewed. The trace still reaches it if a change refers to it too.
fn add_ephemerals<'t>(trace: &mut Trace<'t>, walk: &FinishedWalk<'t, '_>, origins: &Origins) {
    for (module, member) in &walk.tree.members {
        for (resource, config) in &member.module.resources {
            if resource.mode == Mode::Ephemeral
                && !origins.is_supplier(&resource.within_config(module.clone()))
            {
                trace.add_body(&Context::of_resource(module, config), &config.body, &[]);
            }
        }
    }
}

/// Hashes the value that `used` refers to, in each instance of its module. Returns true if these hashes determine the
/// value that the apply will use. Otherwise the caller must follow the references of that value.
fn add_values(
    key: &[u8],
    walk: &FinishedWalk<'_, '_>,
    used: &Use<'_>,
    hashes: &mut BTreeMap<String, String>,
) -> bool {
    let (name, has_own_change) = match &used.reference.subject {
        Subject::Var(name) => (format!("var.{name}"), false),
        Subject::Local(name) => (format!("local.{name}"), false),
        Subject::Module { call, .. } => (format!("module.{call}"), false),
        // The unknown attributes of a managed resource or data source result from its own change, whose arguments are
        // hashed already. There is no need to follow them further.
        Subject::Resource(resource) => (resource.to_string(), resource.mode != Mode::Ephemeral),
        _ => return true,
    };

    let mut is_determined = true;
    for module in &*walk.values.instances(&used.module) {
        let value = module.scope().lookup(&used.reference);
        let value = value.map_or_else(|_| Value::dynamic(), |value| select(&value, &used.selector));
        is_determined &= has_own_change || is_final(&value);

        let place = json!([module.address.to_string(), name, used.selector]);
        hashes.insert(place.to_string(), keyed_hash(key, &without_ephemeral(&value)));
    }
    is_determined
}
