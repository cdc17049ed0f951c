//! Previews of pull requests, their reports on the Git host, and approvals that survive the merge.

mod dependents;
mod fixture;
mod gitea;
mod isolation;
mod stand_ins;
mod unaffected;
