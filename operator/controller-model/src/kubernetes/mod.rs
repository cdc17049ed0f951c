//! Identifies and addresses Kubernetes objects, and assigns them to replicas.
//!
//! | Module | Purpose |
//! |---|---|
//! | [`workspace_ref`] | Identifies a Workspace and locates its state |
//! | [`object_key`], [`object_name`] | Identify any object, and name those that belong to a Workspace |
//! | [`ownership`] | Assigns each Workspace to one replica of the operator |
//! | [`field_manager`], [`impersonation`], [`kubeconfig`] | Determine whom an API request comes from |
//! | [`quantity`] | Parses quantities such as `512Mi` |

pub mod field_manager;
pub mod impersonation;
pub mod kubeconfig;
pub mod object_key;
pub mod object_name;
pub mod ownership;
pub mod quantity;
pub mod workspace_ref;
