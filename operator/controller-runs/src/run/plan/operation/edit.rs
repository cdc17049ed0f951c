//! Computes the state that an Operation produces, and its changes. Pure.

use std::{collections::BTreeSet, str::FromStr};

use ashlar_addr::{Mode, ResourceInstance, Target};
use ashlar_api::{OperationSpec, OperationType};
use ashlar_controller_model::reporting::message::format_errors;
use ashlar_state::{Object, State, edit, instances, object_id};
use ashlar_store::Recovered;

/// The origin of the objects that an Operation adds.
pub(super) enum Source {
    None,
    Imported(State),
    /// A whole state from the history, a backend or the replica.
    Replacement(State),
}

/// The result of an Operation.
pub(super) struct Edit {
    pub(super) state: State,
    pub(super) changes: Vec<(ResourceInstance, Effect)>,
    /// The addresses of the uncertain changes that the Operation resolves. A change is *uncertain* if an apply started
    /// it but recorded no outcome.
    pub(super) resolves: Vec<String>,
}

/// What an Operation does to one resource instance.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Effect {
    /// A move from this previous address.
    Move(ResourceInstance),
    Forget,
    Import,
    Taint,
    Untaint,
    /// The recorded attributes revert to an earlier version.
    Restore,
}

/// Applies the Operation to a copy of the state. An error is a message for the requester.
pub(super) fn apply(spec: &OperationSpec, stored: &Recovered, source: Source) -> Result<Edit, String> {
    let before = &stored.state;
    let mut state = before.clone();
    let failed = |diags| format_errors(&diags);
    let mut resolves = Vec::new();

    let changes = match (spec.ty, source) {
        (_, Source::Imported(source)) => {
            let address: ResourceInstance = parse("address", &spec.address)?;
            let resource = source.resources.get(&address.resource);
            let (resource, object) = resource.zip(source.current(&address)).ok_or_else(|| {
                format!("The provider returned no object for {address}. Check the import ID.")
            })?;
            let provider = resource.provider_of(&address.key);
            state.set(&address, None, &provider, Some(object.clone()));
            resolves.extend(uncertain(stored, &address.to_string()).ok());
            vec![(address, Effect::Import)]
        }
        (_, Source::Replacement(replacement)) => {
            state = replacement;
            differences(before, &state)
        }
        (OperationType::StateMove, _) => {
            let from = parse("address", &spec.address)?;
            let to = parse("destination", &spec.destination)?;
            edit::relocate(&mut state, &from, &to).map_err(failed)?;
            // A move preserves the order of the instances, so the new and the old addresses pair up by position.
            let moves = only_in(&state, before).zip(only_in(before, &state));
            moves.map(|(to, from)| (to, Effect::Move(from))).collect()
        }
        (OperationType::StateRemove, _) => {
            let target: Target = parse("address", &spec.address)?;
            let removed = edit::remove(&mut state, std::slice::from_ref(&target));
            if removed.is_empty() {
                return Err(format!("No resource instance in the state matches {target}."));
            }
            removed
                .into_iter()
                .map(|address| (address, Effect::Forget))
                .collect()
        }
        (OperationType::Taint, _) => {
            let address = parse("address", &spec.address)?;
            edit::taint(&mut state, &address).map_err(failed)?;
            vec![(address, Effect::Taint)]
        }
        (OperationType::Untaint, _) => {
            let address = parse("address", &spec.address)?;
            edit::untaint(&mut state, &address).map_err(failed)?;
            vec![(address, Effect::Untaint)]
        }
        (OperationType::Resolve, _) if spec.absent => {
            resolves.push(uncertain(stored, spec.address.as_deref().unwrap_or_default())?);
            Vec::new()
        }
        (ty, _) => {
            return Err(format!(
                "The Operation lacks a field that the type {ty:?} requires."
            ));
        }
    };
    Ok(Edit {
        state,
        changes,
        resolves,
    })
}

/// Checks the address of an import before any provider starts. The import may replace the record of a missing object, which
/// the state keeps until an apply has recreated it.
pub(super) fn import_address(
    spec: &OperationSpec,
    stored: &Recovered,
    is_kept_record: impl Fn(&ResourceInstance, &Object) -> bool,
) -> Result<ResourceInstance, String> {
    let address: ResourceInstance = parse("address", &spec.address)?;
    if spec.ty == OperationType::Resolve {
        uncertain(stored, &address.to_string())?;
    }

    let current = stored.state.current(&address);
    if address.resource.resource.mode != Mode::Managed {
        Err(format!(
            "{address} is not a managed resource, so nothing can be imported into it."
        ))
    } else if current.is_some_and(|object| !is_kept_record(&address, object)) {
        Err(format!(
            "{address} is already in the state. To import another object, remove it from the state first."
        ))
    } else {
        Ok(address)
    }
}

/// Returns `address` if it has an uncertain change.
fn uncertain(stored: &Recovered, address: &str) -> Result<String, String> {
    let mut addresses = stored.uncertain.iter().map(|intent| intent.subject.to_string());
    addresses.find(|uncertain| uncertain == address).ok_or_else(|| {
        format!("{address:?} has no uncertain change. The Workspace's status.run.uncertain lists them.")
    })
}

fn parse<T: FromStr<Err: std::fmt::Display>>(field: &str, text: &Option<String>) -> Result<T, String> {
    let text = text.as_deref().unwrap_or_default();
    text.parse().map_err(|error| {
        format!("spec.{field} is {text:?}, which is not an address such as aws_instance.web[0]: {error}")
    })
}

fn only_in<'a>(state: &'a State, other: &'a State) -> impl Iterator<Item = ResourceInstance> + 'a {
    instances(state).filter(|address| other.instance(address).is_none())
}

/// The changes from replacing the state `before` with `after`.
///
/// If the object at an address has another ID afterwards, it is a different object. The address then counts as both
/// forgotten and imported, so that policies for either effect apply.
fn differences(before: &State, after: &State) -> Vec<(ResourceInstance, Effect)> {
    let addresses = instances(before).chain(instances(after));
    let addresses: BTreeSet<_> = addresses
        .filter(|address| address.resource.resource.mode == Mode::Managed)
        .collect();

    let mut changes = Vec::new();
    for address in addresses {
        if before.instance(&address) == after.instance(&address) {
            continue;
        }

        let ids = |state: &State| {
            let objects = state.instance(&address).into_iter();
            let objects =
                objects.flat_map(|instance| instance.current.iter().chain(instance.deposed.values()));
            objects.map(object_id).collect::<BTreeSet<_>>()
        };
        let old = ids(before);
        let new = ids(after);
        if !old.is_subset(&new) {
            changes.push((address.clone(), Effect::Forget));
        }
        if !new.is_subset(&old) {
            changes.push((address.clone(), Effect::Import));
        }
        if old == new {
            changes.push((address, Effect::Restore));
        }
    }
    changes
}
