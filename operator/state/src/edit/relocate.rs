//! Implements `state mv` for instances, resources and modules.
//!
//! A request is resolved to pairs of addresses of the same kind. All pairs pass the same checks before the state
//! is modified.

use std::sync::Arc;

use ashlar_addr::{AbsResource, InstanceKey, ModuleInstance, Target};
use ashlar_diag::{Diag, DiagKind, Diags};

use crate::State;

const INVALID_SOURCE: &str = DiagKind::MissingMoveSource.summary();
const INVALID_TARGET: &str = "Invalid target address";
const INVALID_REQUEST: &str = "Invalid state move request";

/// The move of one instance, resource or module.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Relocated {
    /// The old address.
    pub from: Target,
    /// The new address.
    pub to: Target,
}

/// Moves everything at `from` to `to`, and returns the individual moves. On an error, the state is unchanged.
pub fn relocate(state: &mut State, from: &Target, to: &Target) -> Result<Vec<Relocated>, Diags> {
    let moves = resolve_moves(state, from, to)?;
    moves.iter().try_for_each(|pair| pair.check(state))?;

    for Relocated { from, to } in &moves {
        match (from, to) {
            (Target::Module(from), Target::Module(to)) => move_module(state, from, to),
            (Target::Resource(from), Target::Resource(to)) => state.move_resource(from, to.clone()),
            (Target::Instance(from), Target::Instance(to)) => state.move_instance(from, to),
            _ => {}
        }
        clear_dependencies(state, from);
    }
    Ok(moves)
}

/// Resolves the request. A module yields one pair for each module at or below it that has resources.
fn resolve_moves(state: &State, from: &Target, to: &Target) -> Result<Vec<Relocated>, Diags> {
    let unkeyed = |resource: &AbsResource| Target::Instance(resource.instance(InstanceKey::None));
    let mismatch = |kind: &str, address: &str| {
        reject(
            INVALID_TARGET,
            format!("{from} is {kind}, but {to} is not. Use {address} as the destination."),
        )
    };

    match (from, to) {
        (Target::Resource(_), _) if !exists(state, from) => missing(from),
        // Without count or for_each, a resource address also denotes the only instance.
        (Target::Resource(resource), _) if exists(state, &unkeyed(resource)) => {
            resolve_moves(state, &unkeyed(resource), to)
        }
        (Target::Instance(_), Target::Resource(resource)) => resolve_moves(state, from, &unkeyed(resource)),
        (Target::Instance(_), Target::Instance(_)) | (Target::Resource(_), Target::Resource(_)) => {
            Ok(vec![Relocated {
                from: from.clone(),
                to: to.clone(),
            }])
        }
        (Target::Module(old), Target::Module(new)) => {
            let rebase = |module: ModuleInstance| {
                let steps = new.0.iter().chain(module.0.strip_prefix(&*old.0)?);
                let to = Target::Module(ModuleInstance(steps.cloned().collect()));
                Some(Relocated {
                    from: Target::Module(module),
                    to,
                })
            };
            let moves: Vec<_> = state.modules().into_iter().filter_map(rebase).collect();
            if moves.is_empty() {
                missing(from)
            } else {
                Ok(moves)
            }
        }
        (Target::Module(_), _) => mismatch("a module", "a module address"),
        (Target::Instance(_), _) => mismatch("a resource instance", "a resource address"),
        (Target::Resource(_), _) => {
            mismatch("a whole resource", "a resource address without an instance key")
        }
    }
}

impl Relocated {
    fn check(&self, state: &State) -> Result<(), Diags> {
        let Self { from, to } = self;
        if !exists(state, from) {
            return missing(from);
        }

        match (from, to) {
            (Target::Resource(from), Target::Resource(to)) => check_compatible(from, to)?,
            (Target::Instance(from), Target::Instance(to)) => check_compatible(&from.resource, &to.resource)?,
            _ => {}
        }

        if !exists(state, to) {
            return Ok(());
        }
        let detail = match to {
            Target::Module(_) => {
                format!("Cannot move {from} to {to}: the destination already contains resources.")
            }
            _ => format!("The destination {to} already exists in the state."),
        };
        reject(INVALID_TARGET, detail)
    }
}

/// A move must preserve the resource's mode and type.
fn check_compatible(from: &AbsResource, to: &AbsResource) -> Result<(), Diags> {
    let reason = if from.resource.mode != to.resource.mode {
        "a managed resource into a data source, or the reverse"
    } else if from.resource.kind != to.resource.kind {
        "its resource type"
    } else {
        return Ok(());
    };
    reject(
        INVALID_REQUEST,
        format!("{from} cannot become {to}, because a move cannot change {reason}."),
    )
}

fn exists(state: &State, address: &Target) -> bool {
    match address {
        Target::Module(module) => state.modules().contains(module),
        Target::Resource(resource) => state.resources.contains_key(resource),
        Target::Instance(instance) => state.instance(instance).is_some(),
    }
}

fn missing<T>(address: &Target) -> Result<T, Diags> {
    reject(INVALID_SOURCE, format!("{address} is not in the state."))
}

fn reject<T>(summary: &'static str, detail: String) -> Result<T, Diags> {
    Err(Diag::error(summary, detail).into())
}

fn move_module(state: &mut State, from: &ModuleInstance, to: &ModuleInstance) {
    let inside: Vec<AbsResource> = state
        .resources
        .keys()
        .filter(|resource| resource.module == *from)
        .cloned()
        .collect();

    for resource in inside {
        state.move_resource(&resource, resource.resource.within(to.clone()));
    }
}

/// Clears all dependencies of the objects that depended on `moved`. The next apply records them again.
fn clear_dependencies(state: &mut State, moved: &Target) {
    let instances = state
        .resources
        .values_mut()
        .flat_map(|resource| resource.instances.values_mut());
    for object in instances.filter_map(|instance| instance.current.as_mut()) {
        let depends_on_moved = object
            .dependencies
            .iter()
            .any(|address| moved.matches_dependency(address));
        if depends_on_moved {
            Arc::make_mut(object).dependencies = Arc::default();
        }
    }
}

#[cfg(test)]
mod tests {
    use ashlar_addr::ResourceInstance;

    use super::*;
    use crate::Object;
    use crate::edit::fixture::{list_addresses, state, target};

    fn check(before: &[&str], from: &str, to: &str, want: &str) {
        let mut state = state(before);
        let got = match relocate(&mut state, &target(from), &target(to)) {
            Ok(_) => list_addresses(&state),
            Err(diags) => {
                assert_eq!(list_addresses(&state), before.join(" "));
                diags.iter().next().unwrap().summary.to_string()
            }
        };
        assert_eq!(got, want);
    }

    #[test]
    fn instances_resources_and_modules_move() {
        check(&["a.b"], "a.b", "a.c", "a.c");
        check(&["a.b"], "a.b", "a.c[0]", "a.c[0]");
        check(&["a.b"], "a.b", "module.m[\"k\"].a.b", "module.m[\"k\"].a.b");
        check(&["a.b[0]", "a.b[1]"], "a.b", "a.c", "a.c[0] a.c[1]");
        check(&["a.b[0]", "a.b[1]"], "a.b[1]", "a.b[2]", "a.b[0] a.b[2]");
        check(&["a.b[0]"], "a.b[0]", "a.b", "a.b");
        check(
            &["a.b", "module.m.a.b", "module.m.module.n.a.b"],
            "module.m",
            "module.x[0]",
            "a.b module.x[0].a.b module.x[0].module.n.a.b",
        );
    }

    #[test]
    fn invalid_move_leaves_the_state_unchanged() {
        check(&["a.b"], "a.x", "a.c", INVALID_SOURCE);
        check(&["a.b"], "a.b[0]", "a.c", INVALID_SOURCE);
        check(&["a.b"], "module.m", "module.n", INVALID_SOURCE);
        check(&["a.b", "a.c"], "a.b", "a.c", INVALID_TARGET);
        check(&["a.b[0]", "a.b[1]"], "a.b", "a.c[0]", INVALID_TARGET);
        check(&["a.b[0]", "a.b[1]", "a.c[0]"], "a.b", "a.c", INVALID_TARGET);
        check(&["a.b"], "a.b", "module.m", INVALID_TARGET);
        check(&["module.m.a.b"], "module.m", "a.b", INVALID_TARGET);
        check(
            &["module.m.a.b", "module.n.a.b"],
            "module.m",
            "module.n",
            INVALID_TARGET,
        );
        check(&["a.b"], "a.b", "c.b", INVALID_REQUEST);
        check(&["a.b"], "a.b", "data.a.b", INVALID_REQUEST);
    }

    #[test]
    fn move_clears_the_dependencies_of_dependents() {
        let mut state = state(&["a.b", "a.c", "a.d"]);
        let depends = |state: &mut State, address: &str, dependency: &str| {
            let address: ResourceInstance = address.parse().unwrap();
            let provider = state.resources[&address.resource].provider.clone();
            let object = Object {
                dependencies: vec![dependency.parse().unwrap(), "a.x".parse().unwrap()].into(),
                ..(**state.current(&address).unwrap()).clone()
            };
            state.set(&address, None, &provider, Some(object.into()));
        };
        depends(&mut state, "a.c", "a.b");
        depends(&mut state, "a.d", "a.c");
        relocate(&mut state, &target("a.b"), &target("a.z")).unwrap();
        let count = |address: &str| {
            state
                .current(&address.parse().unwrap())
                .unwrap()
                .dependencies
                .len()
        };
        assert_eq!((count("a.c"), count("a.d")), (0, 2));
    }
}
