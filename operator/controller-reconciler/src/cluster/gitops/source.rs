//! The sources of an Argo CD Application, and whether two Applications share one. Pure.
//!
//! With a *source hydrator*, Argo CD renders a *dry* source, commits the result to a branch, and syncs from that
//! *hydrated* branch. A commit to the dry source thus reaches the Application in two steps, and either can be late.

use ashlar_controller_model::states::origin::repository;
use jiff::Timestamp;
use serde_json::Value;

use super::json::{self, items, string, text};

/// The default branch, whose name the status does not show.
const HEAD: &str = "HEAD";

/// It does not implement `Debug`, because a URL can contain credentials.
pub(super) struct Source {
    /// The result of [`location`].
    location: String,
    target_revision: String,
    role: Role,
    /// The revision that was compared. For a dry source, it is the revision that was last hydrated.
    pub(super) revision: Option<String>,
}

#[derive(Clone, Copy, PartialEq)]
enum Role {
    Plain,
    Dry {
        /// Whether the latest hydration has ended, and the Application has compared its result.
        is_delivered: bool,
        /// When the latest hydration began.
        started: Option<Timestamp>,
    },
    Hydrated,
}

impl Source {
    /// The sources of an Application. Argo CD prefers `sourceHydrator` to `sources`, and that to `source`.
    pub(super) fn decode_all(spec: &Value, status: &Value) -> Vec<Self> {
        let sync = &status["sync"];
        if spec["sourceHydrator"].is_object() {
            return Self::of_hydrator(&spec["sourceHydrator"], status);
        }

        let plain = |item: &Value, revision| {
            Self::new(&item["repoURL"], &item["targetRevision"], Role::Plain, revision)
        };
        match items(&spec["sources"]) {
            [] => plain(&spec["source"], &sync["revision"]).into_iter().collect(),
            sources => {
                let indexed = sources.iter().enumerate();
                indexed
                    .filter_map(|(index, item)| plain(item, &sync["revisions"][index]))
                    .collect()
            }
        }
    }

    fn of_hydrator(hydrator: &Value, status: &Value) -> Vec<Self> {
        let (dry, hydrated) = (&hydrator["drySource"], &hydrator["syncSource"]);
        let compared = &status["sync"]["revision"];
        let last = &status["sourceHydrator"]["lastSuccessfulOperation"];
        let is_delivered = hydration_phase(status) != Some("Hydrating")
            && text(compared).is_some()
            && last["hydratedSHA"] == *compared;
        let started = json::time(&status["sourceHydrator"]["currentOperation"]["startedAt"]);

        let hydrated_url = match text(&hydrated["repoURL"]) {
            Some(_) => &hydrated["repoURL"],
            None => &dry["repoURL"],
        };
        let sources = [
            Self::new(
                &dry["repoURL"],
                &dry["targetRevision"],
                Role::Dry {
                    is_delivered,
                    started,
                },
                &last["drySHA"],
            ),
            Self::new(hydrated_url, &hydrated["targetBranch"], Role::Hydrated, compared),
        ];
        sources.into_iter().flatten().collect()
    }

    fn new(url: &Value, target_revision: &Value, role: Role, revision: &Value) -> Option<Self> {
        Some(Self {
            location: location(text(url)?),
            target_revision: text(target_revision).unwrap_or(HEAD).to_owned(),
            role,
            revision: string(revision),
        })
    }

    /// Whether both have the same repository and target revision. `HEAD` may name any branch, but a dry source's `HEAD`
    /// is not a hydrated branch.
    pub(super) fn is_shared_with(&self, other: &Self) -> bool {
        let targets = [&*self.target_revision, &*other.target_revision];
        let are_different_steps = matches!(
            (self.role, other.role),
            (Role::Dry { .. }, Role::Hydrated) | (Role::Hydrated, Role::Dry { .. })
        );
        self.location == other.location
            && (targets[0] == targets[1] || (targets.contains(&HEAD) && !are_different_steps))
    }

    /// Whether this is a dry source whose Application may not have compared the manifests of `revision`. The time of a
    /// comparison does not show that, because it reads only the hydrated branch.
    pub(super) fn awaits_hydration(&self, revision: Option<&str>) -> bool {
        let has_other_revision = revision.is_some() && self.revision.as_deref() != revision;
        matches!(self.role, Role::Dry { is_delivered, .. } if !is_delivered || has_other_revision)
    }

    /// Like [`Self::awaits_hydration`], for an unknown revision that existed at `time`.
    pub(super) fn awaits_hydration_after(&self, time: Timestamp) -> bool {
        matches!(self.role, Role::Dry { is_delivered, started } if !is_delivered || started <= Some(time))
    }
}

/// Whether the Application has a hydrator whose latest attempt has failed.
pub(super) fn has_failed_hydration(spec: &Value, status: &Value) -> bool {
    spec["sourceHydrator"].is_object() && hydration_phase(status) == Some("Failed")
}

fn hydration_phase(status: &Value) -> Option<&str> {
    text(&status["sourceHydrator"]["currentOperation"]["phase"])
}

/// The host and path of a repository, in lowercase. They are the same for its HTTPS and SSH addresses.
fn location(url: &str) -> String {
    let url = url.trim().to_lowercase();
    let (authority, path) = match url.split_once("://") {
        Some((_, rest)) => rest.split_once('/').unwrap_or((rest, "")),
        // The short form of an SSH address has a colon before the path, and no port.
        None => url.split_once([':', '/']).unwrap_or((&url, "")),
    };

    let host = authority.rsplit_once('@').map_or(authority, |(_, host)| host);
    let host = match host.rsplit_once(':') {
        Some((name, port)) if port.bytes().all(|byte| byte.is_ascii_digit()) => name,
        _ => host,
    };
    format!("{host}/{}", repository(path).trim_start_matches('/'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_addresses_of_one_repository_have_one_location() {
        for (url, is_same) in [
            ("https://git.test/org/all", true),
            (" HTTPS://Git.test/Org/All.GIT/", true),
            ("https://user:token@git.test:8443/org/all.git", true),
            ("git@git.test:org/all.git", true),
            ("git@git.test:/org/all", true),
            ("ssh://git@git.test:2222/org/all", true),
            ("https://git.test/org/all2", false),
            ("https://other.test/org/all", false),
            ("git@git.test:22/org/all", false),
        ] {
            assert_eq!(location(url) == "git.test/org/all", is_same, "{url}");
        }
    }
}
