//! Decides whether an apply needs a new history entry. Pure.
//!
//! The history retains a limited number of earlier states, and one is normally added before each apply. The retries of
//! a failing change must not each add one, or they would push out the state from before that change.
//!
//! Every attempt of a failing change can save a different state, because it refreshes values and recreates tainted
//! objects. Comparing states therefore cannot recognize a retry. Each entry records the change that it preceded
//! instead.

use ashlar_addr::Mode;
use ashlar_state::{State, Status, object_id};
use serde::{Deserialize, Serialize};

/// An apply that is about to start.
#[derive(Clone, Debug)]
pub struct Attempt {
    pub(crate) change: String,
    /// Whether the apply may repeat the previous one.
    pub(crate) may_repeat: bool,
}

impl Attempt {
    /// `change` identifies what is applied, and is the same for each retry. It is stored unencrypted.
    pub fn new(change: String) -> Self {
        Self {
            change,
            may_repeat: false,
        }
    }

    /// An apply of changes that return after every apply. Like the retries of one change, consecutive applies of this kind
    /// share an entry.
    pub fn recurring() -> Self {
        Self {
            change: "recurring".to_owned(),
            may_repeat: true,
        }
    }

    /// Declares that the previous apply failed or was interrupted.
    #[must_use]
    pub fn after_failure(self) -> Self {
        Self {
            may_repeat: true,
            ..self
        }
    }
}

/// Why a state was added to the history. This is a stored format. Entries that earlier releases wrote have no purpose.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Purpose {
    /// The UID of the Workspace.
    pub(crate) workspace: Option<String>,
    /// The change of the [`Attempt`], or `None` for a state edit.
    pub(crate) change: Option<String>,
}

/// Whether an apply that may repeat the previous one needs an entry.
#[derive(Debug, PartialEq)]
pub(super) enum Need {
    Always,
    /// The newest entry is the state from before this change.
    Never,
    /// The change is a different one, typically an attempt at a fix. See [`has_same_objects`].
    IfObjectsDiffer,
}

/// Compares an apply that may repeat the previous one with the purpose of the newest entry.
pub(super) fn need_of_repeat(newest: Option<&Purpose>, next: &Purpose) -> Need {
    match newest {
        // The newest entry was written before a state edit or by another Workspace, so it is not the state from before the
        // failed apply.
        Some(newest) if newest.change.is_none() || newest.workspace != next.workspace => Need::Always,
        Some(newest) if newest.change == next.change => Need::Never,
        Some(_) | None => Need::IfObjectsDiffer,
    }
}

/// Whether both states manage the same objects, by address and ID. Attributes, data sources, and objects that are about to be
/// destroyed are ignored, because they can differ after each attempt.
pub(super) fn has_same_objects(a: &State, b: &State) -> bool {
    let objects = |state: &State| -> Vec<_> {
        let lasting = state.objects().filter(|(address, deposed, object)| {
            address.resource.resource.mode == Mode::Managed
                && deposed.is_none()
                && object.status == Status::Ready
        });
        lasting
            .map(|(address, _, object)| (address, object_id(object)))
            .collect()
    };
    objects(a) == objects(b)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn purpose(workspace: &str, change: Option<&str>) -> Purpose {
        Purpose {
            workspace: Some(workspace.to_owned()),
            change: change.map(str::to_owned),
        }
    }

    #[test]
    fn only_the_same_change_of_the_same_workspace_is_a_retry() {
        for (newest, expected) in [
            (Some(purpose("uid", Some("a"))), Need::Never),
            (Some(purpose("uid", Some("b"))), Need::IfObjectsDiffer),
            (None, Need::IfObjectsDiffer),
            (Some(purpose("uid", None)), Need::Always),
            (Some(purpose("other", Some("a"))), Need::Always),
        ] {
            let need = need_of_repeat(newest.as_ref(), &purpose("uid", Some("a")));
            assert_eq!(need, expected, "{newest:?}");
        }
    }

    /// A state with one instance of each `(mode, name, instance)`.
    fn state(resources: &[(&str, &str, Value)]) -> State {
        let resources = Vec::from_iter(resources.iter().map(|(mode, name, instance)| {
            let mut instance = instance.clone();
            instance["schema_version"] = json!(0);
            json!({
                "mode": mode, "type": "t", "name": name, "provider": "provider[\"h.example/n/t\"]", "instances": [instance],
            })
        }));
        let file = json!({"version": 4, "serial": 1, "lineage": "l", "outputs": {}, "resources": resources});
        ashlar_state::read(file.to_string().as_bytes()).unwrap()
    }

    #[test]
    fn objects_are_compared_by_address_and_id() {
        let object = |id: &str| json!({"attributes": {"id": id}});
        let base = || ("managed", "a", object("1"));
        let refreshed = json!({"attributes": {"id": "1", "size": 2}});
        let tainted = json!({"status": "tainted", "attributes": {"id": "2"}});
        let deposed = json!({"deposed": "00000001", "attributes": {"id": "2"}});
        for (resources, expected) in [
            (vec![("managed", "a", refreshed)], true),
            (vec![base(), ("managed", "b", tainted)], true),
            (vec![base(), ("managed", "b", deposed)], true),
            (vec![base(), ("data", "b", object("2"))], true),
            (vec![base(), ("managed", "b", object("2"))], false),
            (vec![("managed", "a", object("2"))], false),
            (vec![("managed", "b", object("1"))], false),
            (vec![], false),
        ] {
            let is_same = has_same_objects(&state(&[base()]), &state(&resources));
            assert_eq!(is_same, expected, "{resources:?}");
        }
    }
}
