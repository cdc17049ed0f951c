//! Responses without content, for failed calls and as defaults.

use ashlar_port::{AppliedObject, OpenedResource, PlannedObject, RefreshedObject};

pub(crate) const OPEN: OpenedResource = OpenedResource {
    result: None,
    private: Vec::new(),
    renew_at: None,
    deferred: None,
};
pub(crate) const READ: RefreshedObject = RefreshedObject {
    state: None,
    private: Vec::new(),
    identity: None,
    deferred: None,
};
pub(crate) const APPLY: AppliedObject = AppliedObject {
    state: None,
    private: Vec::new(),
    identity: None,
    legacy_type_system: false,
};
pub(crate) const PLAN: PlannedObject = PlannedObject {
    state: None,
    requires_replace: Vec::new(),
    private: Vec::new(),
    identity: None,
    legacy_type_system: false,
    deferred: None,
};
