//! The lifetime of an entry in `status.dependencies`, and the order of Workspaces with one source.

use ashlar_api::{SourceStatus, Standing};

use super::*;
use crate::workspace::decide::{decide, tests::pending};
use crate::workspace::tests::plan;

const INPUTS: Option<&str> = Some("i");

/// A status that lists the dependency `old`, and has a plan for [`INPUTS`].
fn planned(standing: Standing) -> WorkspaceStatus {
    let mut plan = plan("sha256:aa", standing);
    plan.basis.inputs = "i".to_owned();
    WorkspaceStatus {
        plan: Some(plan),
        dependencies: vec!["old".to_owned()],
        ..WorkspaceStatus::default()
    }
}

fn using(name: &str) -> Neighbors {
    Neighbors {
        used: Some([name.to_owned()].into()),
        ..Neighbors::default()
    }
}

/// Like [`planned`], but the plan started after the spec had moved to the dependency `new`.
fn planned_without_old(standing: Standing) -> WorkspaceStatus {
    let mut status = planned(standing);
    let tracking = track(&mut status, Mode::Manage, &using("new"), INPUTS, true);
    status.planned_dependencies = tracking.planned_for;
    status
}

#[test]
fn a_dependency_is_added_with_a_plan_for_the_current_inputs() {
    for (mode, inputs, expected) in [
        (Mode::Manage, INPUTS, "new old"),
        (Mode::Manage, Some("other"), "old"),
        (Mode::Manage, None, "old"),
        (Mode::PlanOnly, INPUTS, "old"),
    ] {
        let mut status = planned(Standing::Pending);
        track(&mut status, mode, &using("new"), inputs, true);
        assert_eq!(status.dependencies.join(" "), expected, "{mode:?} {inputs:?}");
    }
}

#[test]
fn a_removal_needs_a_new_plan_with_ready_dependencies_and_a_current_source() {
    for (used, is_blocked, is_source_current, expected) in [
        ("new", false, true, true),
        ("new", true, true, false),
        ("new", false, false, false),
        ("old", false, true, false),
    ] {
        let neighbors = Neighbors {
            blocker: is_blocked.then(|| Blocker::NotReady(String::new())),
            ..using(used)
        };
        let mut status = planned(Standing::Applied);
        let tracking = track(&mut status, Mode::Manage, &neighbors, INPUTS, is_source_current);
        assert_eq!(
            (tracking.needs_plan, tracking.planned_for.is_some()),
            (expected, expected),
            "{used} {is_blocked} {is_source_current}"
        );
        assert!(status.dependencies.contains(&"old".to_owned()));
    }
}

#[test]
fn a_dependency_is_removed_when_a_whole_plan_without_it_is_done() {
    for (standing, is_partial, expected) in [
        (Standing::Applied, false, "new"),
        (Standing::Empty, false, "new"),
        (Standing::Pending, false, "new old"),
        (Standing::Applied, true, "new old"),
    ] {
        let mut status = planned_without_old(standing);
        status.plan.as_mut().unwrap().partial = is_partial;
        let tracking = track(&mut status, Mode::Manage, &using("new"), INPUTS, true);
        // Another plan would show nothing new, and would be repeated without end.
        assert!(!tracking.needs_plan, "{standing:?} {is_partial}");
        assert_eq!(
            status.dependencies.join(" "),
            expected,
            "{standing:?} {is_partial}"
        );
    }
}

#[test]
fn a_plan_for_other_dependencies_removes_none() {
    let mut status = planned_without_old(Standing::Applied);
    assert!(track(&mut status, Mode::Manage, &using("third"), INPUTS, true).needs_plan);
    assert_eq!(status.dependencies, ["new", "old", "third"]);
}

fn peer(revision: Option<&str>) -> Peer {
    Peer {
        key: WorkspaceKey::new("net", None, "team"),
        generation: Some(1),
        revision: revision.map(str::to_owned),
        is_suspended: false,
        not_ready_reason: None,
    }
}

/// The message of the blocker, or the empty string, and the check for a Workspace at revision `b`.
fn wait_for(peer: Peer, source: &Value) -> (String, Option<SourceCheck>) {
    let spec: WorkspaceSpec = serde_json::from_value(json!({"source": source})).unwrap();
    let status = WorkspaceStatus {
        source: Some(SourceStatus {
            revision: Some("b".to_owned()),
            ..SourceStatus::default()
        }),
        ..WorkspaceStatus::default()
    };
    let mut neighbors = Neighbors {
        peers: vec![peer],
        ..Neighbors::default()
    };
    let check = await_peers(&mut neighbors, &spec, &status);
    match neighbors.blocker {
        Some(Blocker::NotReady(message)) => (message, check),
        _ => (String::new(), check),
    }
}

fn git() -> Value {
    json!({"git": {"url": "https://git.test/all.git"}})
}

// Guards: guarantee a-commit-is-applied-in-dependency-order
#[test]
fn a_workspace_waits_until_its_peer_is_ready_at_its_revision() {
    let suspended = |revision| Peer {
        is_suspended: true,
        ..peer(Some(revision))
    };
    let unready = Peer {
        not_ready_reason: Some("is not ready".to_owned()),
        ..peer(Some("b"))
    };
    let behind = Some("has the same source, but is not at revision b");
    for (peer, problem, is_asked) in [
        (peer(Some("b")), None, false),
        (suspended("b"), None, false),
        (unready, Some("is not ready"), false),
        (peer(Some("a")), behind, true),
        (peer(None), behind, false),
        (
            suspended("a"),
            Some("is suspended, and has not processed revision b"),
            true,
        ),
    ] {
        let (message, check) = wait_for(peer, &git());
        let expected = problem.map(|problem| format!("Waiting for Workspace team/net, which {problem}."));
        assert_eq!(
            (message, check.is_some()),
            (expected.unwrap_or_default(), is_asked)
        );
    }
}

#[test]
fn each_pair_of_revisions_causes_one_check_unless_flux_reports_them() {
    let check = |revision| wait_for(peer(Some(revision)), &git()).1.unwrap();
    assert_eq!(check("a").dependencies, [peer(None).key]);
    assert_eq!(check("a").token, check("a").token);
    assert_ne!(check("a").token, check("c").token);
    let other = Peer {
        key: WorkspaceKey::new("dns", None, "team"),
        ..peer(Some("a"))
    };
    let edited = Peer {
        generation: Some(2),
        ..peer(Some("a"))
    };
    for peer in [other, edited] {
        assert_ne!(check("a").token, wait_for(peer, &git()).1.unwrap().token);
    }

    let flux = json!({"sourceRef": {"kind": "GitRepository", "name": "all"}});
    let (message, check) = wait_for(peer(Some("a")), &flux);
    assert!(message.contains("is not at revision b") && check.is_none());
}

#[test]
fn a_check_is_repeated_after_a_later_plan_and_never_requested_in_a_cycle() {
    let spec: WorkspaceSpec = serde_json::from_value(json!({"source": git()})).unwrap();
    let token = |planned_at: &str, blocker| {
        let mut plan = plan("sha256:aa", Standing::Pending);
        plan.created_at = serde_json::from_value(json!(planned_at)).unwrap();
        let status = WorkspaceStatus {
            source: Some(SourceStatus {
                revision: Some("b".to_owned()),
                ..SourceStatus::default()
            }),
            plan: Some(plan),
            ..WorkspaceStatus::default()
        };
        let mut neighbors = Neighbors {
            peers: vec![peer(Some("a"))],
            blocker,
            ..Neighbors::default()
        };
        await_peers(&mut neighbors, &spec, &status).map(|check| check.token)
    };
    let (earlier, later) = ("2026-01-01T00:00:00Z", "2026-01-02T00:00:00Z");
    assert_ne!(token(earlier, None), token(later, None));
    assert_eq!(token(earlier, Some(Blocker::Cycle(Vec::new()))), None);
}

#[test]
fn an_idle_workspace_requests_a_check_only_to_remove_a_dependency() {
    let spec: WorkspaceSpec = serde_json::from_value(json!({"source": git()})).unwrap();
    let mut status = planned(Standing::Applied);
    status.source = Some(SourceStatus {
        revision: Some("b".to_owned()),
        ..SourceStatus::default()
    });
    let mut blocked = pending();
    (blocked.plan, blocked.blocker) = (None, Some(Blocker::NotReady(String::new())));
    let waiting = decide(&blocked);
    for (used, decision, expected) in [
        ("old", waiting, true),
        ("old", Decision::Idle(Idle::InSync), false),
        ("new", Decision::Idle(Idle::InSync), true),
        ("new", Decision::Idle(Idle::Drifted), false),
        ("new", Decision::Idle(Idle::Suspended { up_to_date: true }), false),
    ] {
        let mut neighbors = Neighbors {
            peers: vec![peer(Some("a"))],
            ..using(used)
        };
        let check = await_peers(&mut neighbors, &spec, &status).unwrap();
        assert_eq!(check.is_awaited(&decision), expected, "{used} {decision:?}");
    }
}

#[test]
fn a_cycle_adds_no_dependency() {
    let neighbors = Neighbors {
        blocker: Some(Blocker::Cycle(Vec::new())),
        ..using("new")
    };
    let mut status = planned(Standing::Applied);
    track(&mut status, Mode::Manage, &neighbors, INPUTS, true);
    assert_eq!(status.dependencies, ["old"]);
}

#[test]
fn a_consent_is_remembered_after_its_removal() {
    let mut record = StateRecord::default();
    for (shared, expected) in [
        (json!(["a", "b"]), "a b"),
        (json!(["c", "b"]), "c b a"),
        (json!([]), "c b a"),
    ] {
        let spec: WorkspaceSpec =
            serde_json::from_value(json!({"source": {}, "outputs": {"shareWith": shared}})).unwrap();
        record.shared_with = consents(&spec, &record);
        assert_eq!(record.shared_with.join(" "), expected);
        // Otherwise the record would be written endlessly.
        assert_eq!(consents(&spec, &record), record.shared_with);
    }
}
