//! Finds the results of ephemeral resources that several write-only arguments use, and which of them a plan writes.
//!
//! An ephemeral resource such as `random_password` returns another value each time that it is opened. If an apply writes
//! that value to a database but not to the secret that the application reads, the two no longer match.
//!
//! References show which *blocks* are connected. If the ephemeral resource has several instances, the evaluated values
//! and the instance keys then show which of them an argument uses.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_addr::{ConfigResource, InstanceKey, Mode, ResourceInstance};
use ashlar_config::Tree;
use ashlar_eval::Subject;
use ashlar_plan::{Action, Change, Plan, Schemas, digest::keyed_hash, values_at};
use ashlar_value::{
    Value,
    schema::{Attribute, AttributeType, Block},
};
use serde_json::Value as Json;

use crate::{
    selector::{Key, Selector, select, within},
    trace::{Context, Trace},
};

/// A write-only argument of one instance.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Recipient {
    /// The instance.
    pub address: ResourceInstance,
    /// The argument's names, joined by dots.
    pub argument: String,
}

/// How a plan treats one recipient of an ephemeral result.
#[derive(Clone, Debug, PartialEq)]
pub struct Delivery {
    /// A keyed hash of the parts of the result that the argument uses.
    pub hash: String,
    /// Whether the apply sends the argument to the remote object.
    pub is_written: bool,
    /// Whether the recipient's change is deferred to a later plan.
    pub is_deferred: bool,
}

/// The recipients of each instance of an ephemeral resource that has several.
pub type SharedValues = BTreeMap<ResourceInstance, BTreeMap<Recipient, Delivery>>;

/// A write-only argument of a resource block, and an ephemeral resource that it refers to.
pub(crate) struct Connection {
    user: ConfigResource,
    argument: String,
    /// The attribute whose change makes an update write the argument, such as `password_wo_version`.
    version: Option<String>,
    source: ConfigResource,
    selectors: Vec<Selector>,
}

/// The ephemeral values of one plan.
#[derive(Default)]
pub(crate) struct Ephemerals {
    /// The result of each opened instance.
    pub(crate) results: BTreeMap<ResourceInstance, Value>,
    /// The arguments of each managed instance that has an ephemeral one.
    pub(crate) arguments: BTreeMap<ResourceInstance, Value>,
    pub(crate) connections: Vec<Connection>,
}

/// Follows the references of all write-only arguments in the configuration.
pub(crate) fn connections(tree: &Tree, schemas: &Schemas) -> Vec<Connection> {
    let mut connections = Vec::new();
    for (module, member) in &tree.members {
        let resources = member.module.resources.iter();
        for (resource, config) in resources.filter(|(resource, _)| resource.mode == Mode::Managed) {
            let schema = schemas.get(&config.provider_config.provider);
            let Some(schema) = schema.and_then(|schema| schema.resources.get(&resource.kind)) else {
                continue;
            };

            for (argument, version) in write_only_arguments(&schema.block, "") {
                let mut trace = Trace::new(tree);
                let selector: Selector = argument.split('.').map(|name| Some(name.to_owned())).collect();
                trace.add_body(&Context::of_resource(module, config), &config.body, &selector);

                connections.extend(
                    ephemeral_uses(trace)
                        .into_iter()
                        .map(|(source, selectors)| Connection {
                            user: resource.within_config(module.clone()),
                            argument: argument.clone(),
                            version: version.clone(),
                            source,
                            selectors,
                        }),
                );
            }
        }
    }
    connections
}

/// The ephemeral resources that a search reaches, with their used parts.
fn ephemeral_uses(mut trace: Trace<'_>) -> BTreeMap<ConfigResource, Vec<Selector>> {
    let mut uses = BTreeMap::<_, Vec<_>>::new();
    while let Some(used) = trace.next_use() {
        match &used.reference.subject {
            Subject::Resource(resource) if resource.mode != Mode::Ephemeral => {}
            Subject::Resource(resource) => {
                let source = resource.within_config(used.module.clone());
                uses.entry(source).or_default().push(used.selector.clone());
                // One ephemeral resource can derive its result from another.
                trace.follow(&used);
            }
            _ => trace.follow(&used),
        }
    }
    uses
}

/// The dotted paths of the write-only arguments in a block, each with the path of its version, if it has one.
fn write_only_arguments(block: &Block, prefix: &str) -> Vec<(String, Option<String>)> {
    let mut arguments = write_only_attributes(&block.attributes, prefix);
    for (name, nested) in &block.blocks {
        arguments.extend(write_only_arguments(&nested.block, &format!("{prefix}{name}.")));
    }
    arguments
}

fn write_only_attributes(
    attributes: &BTreeMap<Arc<str>, Attribute>,
    prefix: &str,
) -> Vec<(String, Option<String>)> {
    let mut arguments = Vec::new();
    for (name, attribute) in attributes {
        if attribute.write_only {
            let mut versions = ["version", "revision"]
                .into_iter()
                .map(|suffix| format!("{name}_{suffix}"));
            let version = versions.find(|version| attributes.contains_key(version.as_str()));
            arguments.push((
                format!("{prefix}{name}"),
                version.map(|version| format!("{prefix}{version}")),
            ));
        } else if let AttributeType::Nested { attributes, .. } = &attribute.ty {
            arguments.extend(write_only_attributes(attributes, &format!("{prefix}{name}.")));
        }
    }
    arguments
}

impl Ephemerals {
    /// Lists the recipients in `plan`. `key` is the key of the hashes.
    pub(crate) fn shared_values(&self, plan: &Plan, key: &[u8]) -> SharedValues {
        let mut shared = SharedValues::new();
        for connection in &self.connections {
            for (address, is_written) in connection.instances(plan) {
                let mut deferred = plan.deferred.iter();
                let is_deferred = deferred.any(|deferred| deferred.change.address == address);
                let recipient = Recipient {
                    address,
                    argument: connection.argument.clone(),
                };
                for (source, used) in self.sources(connection, &recipient) {
                    let hash = keyed_hash(key, &used);
                    let recipients = shared.entry(source.clone()).or_default();
                    recipients.insert(
                        recipient.clone(),
                        Delivery {
                            hash,
                            is_written,
                            is_deferred,
                        },
                    );
                }
            }
        }
        shared.retain(|_, recipients| recipients.len() > 1);
        shared
    }

    /// The instances of the connection's source that `recipient` may use, each with the used parts of its result.
    fn sources(&self, connection: &Connection, recipient: &Recipient) -> Vec<(&ResourceInstance, Value)> {
        let arguments = self.arguments.get(&recipient.address);
        let written = arguments.map(|arguments| texts_at(arguments, &recipient.argument));
        let is_null = |arguments| values_at(arguments, &recipient.argument).is_empty();
        if arguments.is_some_and(is_null) {
            return Vec::new();
        }

        let results = self.results.iter();
        let mut sources: Vec<_> = results
            .filter(|(source, _)| source.resource.config() == connection.source)
            .filter(|(source, _)| is_reachable(source, &recipient.address))
            .filter_map(|(source, result)| Some((source, connection.used_parts(&source.key, result)?)))
            .collect();

        // A function such as `sha256` hides the value. Equal keys are then the best evidence.
        let is_contained = |(_, used): &(&ResourceInstance, Value)| {
            let parts = texts_at(used, "");
            let is_written = |part: &String| written.iter().flatten().any(|text| text.contains(part));
            !parts.is_empty() && parts.iter().all(is_written)
        };
        let has_same_keys =
            |(source, _): &(&ResourceInstance, Value)| keys(source).is_subset(&keys(&recipient.address));
        if sources.len() > 1 && sources.iter().any(is_contained) {
            sources.retain(is_contained);
        } else if sources.iter().any(has_same_keys) {
            sources.retain(has_same_keys);
        }
        sources
    }
}

impl Connection {
    /// The instances of the resource that exist after the plan and its deferred changes, and whether the plan writes the
    /// argument to each.
    fn instances(&self, plan: &Plan) -> BTreeMap<ResourceInstance, bool> {
        let is_user = |address: &ResourceInstance| address.resource.config() == self.user;

        // A targeted plan has no change for some of the stored instances.
        let stored = plan.prior_state.objects().map(|(address, ..)| address);
        let deferred = plan
            .deferred
            .iter()
            .map(|deferred| deferred.change.address.clone());
        let mut instances: BTreeMap<_, _> = stored
            .chain(deferred)
            .filter(is_user)
            .map(|address| (address, false))
            .collect();

        let changes = plan.changes.iter().filter(|change| change.deposed.is_none());
        for change in changes.filter(|change| is_user(&change.address)) {
            if matches!(change.action, Action::Delete | Action::Forget) {
                instances.remove(&change.address);
            } else {
                instances.insert(change.address.clone(), self.is_written_by(change));
            }
        }
        instances
    }

    /// Whether the change writes the argument. An update does so only if it changes the argument's version.
    fn is_written_by(&self, change: &Change) -> bool {
        match (change.action, &self.version) {
            (Action::NoOp, _) | (Action::Update, None) => false,
            (Action::Update, Some(version)) => {
                values_at(&change.before, version) != values_at(&change.after, version)
            }
            _ => true,
        }
    }

    /// The parts of the instance `key` that the argument uses, or `None` if it names only other instances.
    fn used_parts(&self, key: &InstanceKey, result: &Value) -> Option<Value> {
        let selectors = self.selectors.iter().map(Vec::as_slice);
        let inner: Vec<&[Key]> = selectors.filter_map(|selector| within(key, selector)).collect();
        let parts = inner.iter().map(|selector| select(result, selector));
        (!inner.is_empty()).then(|| Value::tuple(parts.collect()))
    }
}

/// Whether `user` can refer to `source`. The instances of one module call cannot refer to each other.
fn is_reachable(source: &ResourceInstance, user: &ResourceInstance) -> bool {
    let steps = source.resource.module.0.iter().zip(user.resource.module.0.iter());
    let mut shared_calls = steps.take_while(|((source, _), (user, _))| source == user);
    shared_calls.all(|((_, source), (_, user))| source == user)
}

/// The keys of an instance and of its modules.
fn keys(address: &ResourceInstance) -> BTreeSet<&InstanceKey> {
    let of_modules = address.resource.module.0.iter().map(|(_, key)| key);
    let all = of_modules.chain([&address.key]);
    all.filter(|key| **key != InstanceKey::None).collect()
}

/// The strings at a dotted path. A string that contains JSON is decoded too, because the encoding escapes characters.
fn texts_at(value: &Value, path: &str) -> Vec<String> {
    let mut texts = Vec::new();
    for (_, leaf) in values_at(value, path) {
        let Some(text) = leaf.as_str() else { continue };
        let mut pending: Vec<Json> = serde_json::from_str(text).into_iter().collect();
        texts.push(text.to_string());

        while let Some(json) = pending.pop() {
            match json {
                Json::String(text) => texts.push(text),
                Json::Array(items) => pending.extend(items),
                Json::Object(members) => pending.extend(members.into_values()),
                _ => {}
            }
        }
    }
    texts
}
