//! Reads what users and administrators have decided: policies, approvals, Operations and pull requests.
//!
//! | Module | Subject |
//! |---|---|
//! | `policies` | PlanPolicies |
//! | `approvals` | PlanApprovals |
//! | `operations` | Operations |
//! | `plan_requests` | Whether the requester of a PlanRequest is verified |
//! | `pull_requests` | PullRequests, and whether their statuses are authentic |
//! | `admission` | Whether the API server verifies the users that approvals and Operations name |

pub(crate) mod admission;
pub mod approvals;
pub mod operations;
pub mod plan_requests;
pub mod policies;
pub mod pull_requests;
