//! Workspaces under the tools that deploy them: Argo CD, Flux and Helm.

mod argo_cd;
mod flux_lifecycle;
mod gitops;
mod helm_lifecycle;
