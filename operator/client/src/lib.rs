//! What a user's front end does with Workspaces. The kubectl plugin and the console share it, so that both make the same
//! checks and create the same objects.
//!
//! Every request uses the default namespace and the credentials of the given client.
//!
//! | Module | Purpose |
//! |---|---|
//! | [`workspace`] | Reads, suspends, resumes and hands over a Workspace |
//! | [`plan`], [`diff`], [`checks`] | Select the plan to review, and read its diff and the results of its checks |
//! | [`obstacles`] | Reads what prevents an apply, and whether a user's approval would count |
//! | [`approval`], [`operation`] | Create PlanApprovals and Operations |
//! | [`addresses`], [`drift`] | Search the resources and group the drift of many Workspaces |
//! | [`user`], [`error`] | Identify the user, and describe failed requests |

pub mod addresses;
pub mod approval;
pub mod checks;
pub mod diff;
pub mod drift;
pub mod error;
pub mod obstacles;
pub mod operation;
pub mod plan;
pub mod user;
pub mod workspace;
