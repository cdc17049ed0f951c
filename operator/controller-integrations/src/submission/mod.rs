//! PlanRequests: previews of local files or manifests, which a client has rendered and submitted.
//!
//! Each PlanRequest has a task, which verifies the request and deletes it when it expires. That task also plans the request,
//! unless it has a *report*, which names a pull request. The Repository's task then plans it instead of that pull request's
//! ordinary preview; see [`crate::repository`].
//!
//! | Module | Job |
//! |---|---|
//! | `intake` | Accepts or rejects a request |
//! | `proposed` | Derives the Workspace to plan, its identity, and the edits that cannot be previewed |
//! | `preview` | Executes the preview of a request |
//! | `worker`, `planning`, `status` | The task of a request, its loop until the plan is final, and its writes |
//!
//! # Invariants
//!
//! - Nothing is read or run for a request unless the admission policy has verified it.
//! - An existing Workspace's identity, environment, source URL, state and image never come from a request.
//! - A new Workspace is planned with an empty state.
//! - The plan has no digest, so no approval can name it.

mod intake;
mod planning;
pub(crate) mod preview;
pub(crate) mod proposed;
pub(crate) mod status;
mod worker;

pub use self::worker::serve;
