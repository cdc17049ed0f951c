//! The parts of a Workspace's spec that describe its source, inputs, credentials, execution and state.
//!
//! A module also has the status types that report on its settings.
//!
//! | Module | Contents |
//! |---|---|
//! | `source` | Where the root module's files come from |
//! | `variable` | Input variables, and the environment of providers |
//! | `dependency` | References to other Workspaces and their outputs |
//! | `credentials` | Credentials that providers receive as files |
//! | `apply_identity` | Credentials that only approved applies receive |
//! | `provider_config` | Credentials that several Workspaces share |
//! | `execution` | Whether runs execute in the operator or in Jobs |
//! | `drift` | Drift detection |
//! | `state` | The state's encryption and history, and the continuation of an interrupted apply |
//! | `backend` | States outside the cluster |

pub(crate) mod apply_identity;
pub(crate) mod backend;
pub(crate) mod credentials;
pub(crate) mod dependency;
pub(crate) mod drift;
pub(crate) mod execution;
pub(crate) mod provider_config;
pub(crate) mod source;
pub(crate) mod state;
pub(crate) mod variable;
