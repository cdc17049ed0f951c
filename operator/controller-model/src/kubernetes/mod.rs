//! Identifies and addresses Kubernetes objects, and assigns them to replicas.

pub mod field_manager;
pub mod impersonation;
pub mod kubeconfig;
pub mod object_key;
pub mod object_name;
pub mod ownership;
pub mod quantity;
pub mod workspace_ref;
