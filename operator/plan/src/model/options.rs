//! The options that a plan is created with.

use ashlar_addr::{ActionInstance, ResourceInstance};
use ashlar_value::Dialect;

use super::Selection;

/// The planning mode.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Mode {
    /// Changes the infrastructure to match the configuration.
    #[default]
    Normal,
    /// Destroys all objects.
    Destroy,
    /// Records drift in the state without changing the infrastructure.
    RefreshOnly,
}

/// The user's planning options.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Options {
    /// The planning mode.
    pub mode: Mode,
    /// Whether to refresh objects before planning.
    pub refresh: bool,
    /// Instances whose replacement is forced.
    pub replace: Vec<ResourceInstance>,
    /// The maximum number of concurrent provider calls.
    pub parallelism: usize,
    /// The value of `terraform.workspace`.
    pub workspace: String,
    /// Selects Terraform or OpenTofu behavior.
    pub dialect: Dialect,
    /// Restricts the plan to invoking these actions. An address without a key selects all instances. Requires
    /// [`Mode::RefreshOnly`].
    pub invoke: Vec<ActionInstance>,
    /// The targeted or excluded addresses.
    pub selection: Selection,
    /// Whether a change that cannot be planned yet is deferred instead of causing an error.
    pub allow_deferral: bool,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            mode: Mode::Normal,
            refresh: true,
            replace: Vec::new(),
            parallelism: 10,
            workspace: "default".to_owned(),
            dialect: Dialect::default(),
            invoke: Vec::new(),
            selection: Selection::whole(),
            allow_deferral: false,
        }
    }
}
