//! Git hosts on loopback, for tests of pull requests and webhooks.
//!
//! [`Gitea`] is the real server. [`StandIn`] imitates GitHub or GitLab in this process, following their documentation.
//! A test acts as the users of either through [`GitHost`]. Every host has one private repository, whose branch `main`
//! starts with a `README.md`, and the accounts in [`USERS`].

mod git;
mod gitea;
mod host;
mod stand_in;

pub use gitea::{Gitea, Issuer, OidcClient};
pub use host::{
    ApiRequest, BOT, Comment, DEFAULT_BRANCH, GitHost, MergeMethod, NewPullRequest, OUTSIDER, OWNER,
    Provider, Push, REPOSITORY, Status, StatusState, USERS, User, Verdict,
};
pub use stand_in::{
    APP_BOT, APP_ID, Description, INSTALLATION_ID, Limits, Outage, PipelineKind, Quota, StandIn,
};
