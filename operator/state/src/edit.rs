//! State edits that a user requests, such as `taint` and `state rm`.
//!
//! They modify only the in-memory state and call no provider. The caller holds the lock and saves the result.
//! Behavior reference: Terraform `internal/command/taint.go`, `untaint.go`, `state_rm.go`, `state_replace_provider.go`.

#[cfg(test)]
pub(crate) mod fixture;
mod push;
mod relocate;

use std::sync::Arc;

use ashlar_addr::{AbsResource, Mode, Provider, ResourceInstance, Target};
use ashlar_diag::{Diag, Diags};

pub use self::{
    push::may_replace,
    relocate::{Relocated, relocate},
};
use crate::{Object, State, Status, UnconfirmedUpdate, select::matching};

/// Marks the current object of an instance for replacement.
pub fn taint(state: &mut State, address: &ResourceInstance) -> Result<(), Diags> {
    if address.resource.resource.mode != Mode::Managed {
        let detail = format!(
            "Tainting requests a replacement, which Ashlar never plans for {address}. Pass the address of a \
             managed resource instead."
        );
        return Err(Diag::error("Resource instance cannot be tainted", detail).into());
    }

    Arc::make_mut(current_mut(state, address)?).status = Status::Tainted;
    Ok(())
}

/// Clears the tainted status of an instance's current object. If the object is not tainted but has an
/// [`UnconfirmedUpdate`], records that update as done.
pub fn untaint(state: &mut State, address: &ResourceInstance) -> Result<(), Diags> {
    let object = current_mut(state, address)?;
    if object.status == Status::Tainted {
        Arc::make_mut(object).status = Status::Ready;
        return Ok(());
    }

    let Some(updated) = UnconfirmedUpdate::of(object)?.and_then(|update| update.accept(object)) else {
        let detail =
            format!("Found no taint to clear on {address}. Check that this is the intended address.");
        return Err(Diag::error("Resource instance is not tainted", detail).into());
    };
    *object = Arc::new(updated);
    Ok(())
}

fn current_mut<'a>(state: &'a mut State, address: &ResourceInstance) -> Result<&'a mut Arc<Object>, Diags> {
    let current = state
        .instance_mut(address)
        .and_then(|instance| instance.current.as_mut());
    current.ok_or_else(|| {
        let detail = format!(
            "Expected a current object at {address}, but found none. Compare the address, including its \
             instance key, with the output of `ashlar state list`. If only deposed objects remain, \
             apply first."
        );
        Diag::error("No such resource instance", detail).into()
    })
}

/// Removes the matching instances, including their deposed objects, and returns their addresses.
pub fn remove(state: &mut State, targets: &[Target]) -> Vec<ResourceInstance> {
    let mut removed = Vec::new();
    for target in targets {
        for instance in matching(state, target) {
            if let Some(resource) = state.resources.get_mut(&instance.resource) {
                resource.instances.remove(&instance.key);
                if resource.instances.is_empty() {
                    state.resources.remove(&instance.resource);
                }
                removed.push(instance);
            }
        }
    }
    removed
}

/// Assigns all resources of one provider to another, and returns their addresses.
pub fn replace_provider(state: &mut State, from: &Provider, to: &Provider) -> Vec<AbsResource> {
    let mut changed = Vec::new();
    for (address, resource) in &mut state.resources {
        if resource.provider.provider == *from {
            resource.provider.provider = to.clone();
            changed.push(address.clone());
        }
    }
    changed
}

#[cfg(test)]
mod tests {
    use super::{
        fixture::{list_addresses, state, target},
        *,
    };

    fn address(text: &str) -> ResourceInstance {
        text.parse().unwrap()
    }

    #[test]
    fn taint_and_untaint() {
        let mut state = state(&["a.b", "data.a.b"]);
        let summary =
            |result: Result<(), Diags>| result.unwrap_err().iter().next().unwrap().summary.to_string();
        assert_eq!(
            summary(untaint(&mut state, &address("a.b"))),
            "Resource instance is not tainted"
        );
        taint(&mut state, &address("a.b")).unwrap();
        taint(&mut state, &address("a.b")).unwrap();
        assert_eq!(state.current(&address("a.b")).unwrap().status, Status::Tainted);
        untaint(&mut state, &address("a.b")).unwrap();
        assert_eq!(state.current(&address("a.b")).unwrap().status, Status::Ready);
        assert_eq!(
            summary(taint(&mut state, &address("a.x"))),
            "No such resource instance"
        );
        assert_eq!(
            summary(taint(&mut state, &address("data.a.b"))),
            "Resource instance cannot be tainted"
        );
        assert_eq!(
            summary(taint(&mut State::default(), &address("a.b"))),
            "No such resource instance"
        );
        let key = ashlar_addr::DeposedKey(1);
        state.relocate(&address("a.b"), None, Some(key));
        assert_eq!(
            summary(taint(&mut state, &address("a.b"))),
            "No such resource instance"
        );
    }

    #[test]
    fn a_rejected_status_change_names_the_address_and_changes_nothing() {
        type Edit = fn(&mut State, &ResourceInstance) -> Result<(), Diags>;
        let mut before = state(&["a.b", "a.deposed", "data.a.b"]);
        taint(&mut before, &address("a.deposed")).unwrap();
        before.relocate(&address("a.deposed"), None, Some(ashlar_addr::DeposedKey(1)));
        let check = |edit: Edit, text: &str, summary: &str| {
            let mut after = before.clone();
            let diags = edit(&mut after, &address(text)).unwrap_err();
            let diag = diags.iter().next().unwrap();
            assert!(diag.summary == summary && diag.detail.contains(text), "{diags}");
            assert_eq!(after, before);
        };
        for text in ["a.x", "a.b[0]", "a.deposed"] {
            check(taint, text, "No such resource instance");
            check(untaint, text, "No such resource instance");
        }
        check(taint, "data.a.b", "Resource instance cannot be tainted");
        check(taint, "data.a.x", "Resource instance cannot be tainted");
        check(untaint, "a.b", "Resource instance is not tainted");
    }

    #[test]
    fn a_status_change_does_not_affect_states_that_share_the_object() {
        let (ready, address) = (state(&["a.b"]), address("a.b"));
        let mut tainted = ready.clone();
        taint(&mut tainted, &address).unwrap();
        let mut untainted = tainted.clone();
        untaint(&mut untainted, &address).unwrap();
        assert_eq!(
            [ready, tainted, untainted].map(|state| state.current(&address).unwrap().status),
            [Status::Ready, Status::Tainted, Status::Ready]
        );
    }

    #[test]
    fn remove_returns_addresses_and_prunes_empty_resources() {
        let mut state = state(&["a.b", "a.c[0]", "a.c[1]", "module.m.a.b"]);
        let removed = remove(&mut state, &[target("a.c[0]"), target("module.m"), target("a.x")]);
        let removed: Vec<String> = removed.iter().map(ToString::to_string).collect();
        assert_eq!(removed, ["a.c[0]", "module.m.a.b"]);
        assert_eq!(list_addresses(&state), "a.b a.c[1]");
        remove(&mut state, &[target("a.b")]);
        assert_eq!(state.resources.len(), 1);
    }

    #[test]
    fn replace_provider_changes_only_matching_resources() {
        let mut state = state(&["a.b", "c.b"]);
        let (from, to): (Provider, Provider) = ("x/a".parse().unwrap(), "y/a".parse().unwrap());
        assert!(replace_provider(&mut state, &from, &to).is_empty());
        let from = Provider::implied("a");
        let changed = replace_provider(&mut state, &from, &to);
        assert_eq!(changed.len(), 1);
        let providers: Vec<String> = state
            .resources
            .values()
            .map(|stored| stored.provider.to_string())
            .collect();
        assert_eq!(
            providers,
            [
                "provider[\"registry.terraform.io/y/a\"]",
                "provider[\"registry.terraform.io/hashicorp/c\"]"
            ]
        );
    }
}
