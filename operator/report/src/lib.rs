//! Interprets previews, and renders them as Markdown. The operator's comments and the kubectl plugin share it. It does no I/O.
//!
//! An *entry* is the preview of one proposed change for one Workspace: a `WorkspacePreview` in the status of a PullRequest or
//! a PlanRequest.
//!
//! | Module | Purpose |
//! |---|---|
//! | [`basis`] | What an entry was computed from, and what limits its result |
//! | [`check_state`], [`finding`] | Whether an entry's checks have ended, and what the entry proves |
//! | [`forecast`], [`omissions`] | What a merge would do in a Workspace, and what the entries do not cover |
//! | [`removal`] | The entry of a Workspace whose manifest is removed |
//! | [`comment`] | The Markdown, and the text of a commit status |
//!
//! This crate is internal. Its API can change in any release.

#![expect(
    missing_docs,
    reason = "the crate is internal, so only items that need an explanation have one"
)]

pub mod basis;
pub mod check_state;
pub mod comment;
pub mod finding;
pub mod forecast;
pub mod omissions;
pub mod removal;
