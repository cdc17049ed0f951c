//! The types that the steps of a Repository's task share. Nothing here does I/O or reads the clock.
//!
//! # Terms
//!
//! - A *target* is a Workspace that the Repository previews. It is unrelated to a pull request's *target branch*.
//! - A *follower* of a branch is a target whose source is that branch.
//! - An *entry* is the preview of one pull request for one Workspace; see [`crate::preview`].
//! - A *report* is the comment and the commit statuses that the task posts on a pull request. In `transition`, the word
//!   means the Git host's description of a pull request instead.
//! - A *forecast* predicts what a Workspace would do after the merge, and an *outcome* describes what it has done.
//! - A *place* is a slot that a pull request needs in order to be planned. There are `maxOpen` places.
//! - A *rival* is another Repository of the namespace that posts the same commit status.
//!
//! # Modules
//!
//! | Module | Contents |
//! |---|---|
//! | `memory`, `request`, `failure` | What the task remembers: overall, per pull request, and per failed API call |
//! | `observation`, `decision` | The input and the output of `decide` |
//! | `target`, `branch` | The Workspaces of the namespace, and the branches that they follow |
//! | `expectations` | The inputs from which current entries must have been computed |
//! | `transition`, `merged` | How a push, a close or the merge changes a PullRequest's status |
//! | `outcome` | What a Workspace has done with a merge |
//! | `manifests`, `manifest_work` | Whether a pull request changes manifests, and what CI has submitted for them |
//! | `omissions` | The links through which a merge reaches Workspaces that a report does not cover |
//! | `places`, `size_limit` | The limits on planned pull requests, and on the size of a status |
//! | `statuses` | The commit statuses of each pull request |

pub(super) mod branch;
pub(super) mod decision;
pub(super) mod expectations;
pub(super) mod failure;
pub(super) mod manifest_work;
pub(super) mod manifests;
pub(super) mod memory;
pub(super) mod merged;
pub(super) mod observation;
pub(super) mod omissions;
pub(super) mod outcome;
pub(super) mod places;
pub(super) mod request;
pub(super) mod size_limit;
pub(super) mod statuses;
pub(super) mod target;
pub(super) mod transition;
