//! Responses without content, for failed calls and as defaults.

use ashlar_port::{Applied, Opened, Planned, Read};

pub(crate) const OPEN: Opened = Opened {
    result: None,
    private: Vec::new(),
    renew_at: None,
    deferred: None,
};
pub(crate) const READ: Read = Read {
    state: None,
    private: Vec::new(),
    identity: None,
    deferred: None,
};
pub(crate) const APPLY: Applied = Applied {
    state: None,
    private: Vec::new(),
    identity: None,
    legacy_type_system: false,
};
pub(crate) const PLAN: Planned = Planned {
    state: None,
    requires_replace: Vec::new(),
    private: Vec::new(),
    identity: None,
    legacy_type_system: false,
    deferred: None,
};
