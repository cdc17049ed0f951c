use ashlar_api::{
    ApprovalDecision::{Approve, Reject},
    CheckPhase, CheckResult,
    PreviewPhase::{Denied, Failed, NoChanges, Pending, Planned, Skipped, Unaffected, Waiting},
    PullRequestSpec, WorkspaceSpec,
};

use super::*;

/// The Workspaces are `w0`, `w1` and so on, and their digests `d0`, `d1` and so on.
fn fixture(phases: &[PreviewPhase]) -> (Previews, Vec<Workspace>) {
    let entries = phases.iter().enumerate().map(|(index, phase)| WorkspacePreview {
        name: format!("w{index}"),
        phase: *phase,
        plan: matches!(phase, Planned | Denied).then(|| PreviewPlan {
            digest: format!("d{index}"),
            ..PreviewPlan::default()
        }),
        ..WorkspacePreview::default()
    });
    let status = PullRequestStatus {
        head_commit: "head".to_owned(),
        workspaces: entries.collect(),
        ..PullRequestStatus::default()
    };
    let names = status.workspaces.iter().map(|entry| &entry.name);
    let workspaces = Vec::from_iter(names.map(|name| Workspace::new(name, WorkspaceSpec::default())));
    let spec = PullRequestSpec {
        repository: "infra".to_owned(),
        number: 12,
    };
    let mut object = PullRequest::new("infra-12", spec);
    object.metadata.namespace = Some("team".to_owned());
    (
        Previews {
            decisions: Vec::new(),
            object,
            status,
        },
        workspaces,
    )
}

#[track_caller]
fn assert_fails<T>(result: anyhow::Result<T>, expected: &str) {
    let message = result.err().unwrap().to_string();
    assert!(message.contains(expected), "{message}");
}

#[test]
fn only_a_selected_preview_of_an_open_pull_request_is_awaited() {
    let (mut previews, _) = fixture(&[Pending, Waiting]);
    assert_eq!(previews.progress(&[]), Progress::Planning);
    assert_eq!(previews.progress(&["w1".to_owned()]), Progress::Finished);
    assert_eq!(
        previews.progress(&["w1", "w2"].map(str::to_owned)),
        Progress::Missing
    );
    previews.status.state = PullRequestState::Merged;
    assert_eq!(previews.progress(&[]), Progress::Finished);
}

#[test]
fn a_pull_request_without_entries_is_not_reported_as_unaffected() {
    assert!(fixture(&[Unaffected]).0.affected().unwrap().is_empty());
    let (mut previews, _) = fixture(&[]);
    previews.status.draft = true;
    assert_fails(previews.affected(), "It is a draft");
}

#[test]
fn an_approval_of_all_workspaces_leaves_out_only_those_with_nothing_to_apply() {
    let (previews, mut workspaces) = fixture(&[Planned, NoChanges, Skipped, Planned]);
    workspaces[3].spec.mode = Mode::PlanOnly;
    let (candidates, omissions) = previews.candidates(&workspaces, Approve, false).unwrap();
    assert_eq!((candidates.len(), omissions.len()), (1, 3));
    assert_fails(previews.candidates(&workspaces, Approve, true), "has no changes");
    assert_fails(previews.candidates(&workspaces[3..], Approve, false), "PlanOnly");

    for phase in [Pending, Waiting, Denied, Failed] {
        let (previews, workspaces) = fixture(&[Planned, phase]);
        assert_fails(previews.candidates(&workspaces, Approve, false), "name them");
        let (rejected, _) = previews.candidates(&workspaces, Reject, false).unwrap();
        assert_eq!(
            previews.check_rejected(&workspaces, &rejected).is_ok(),
            phase == Denied
        );
    }
}

#[test]
fn a_rejection_covers_a_repeated_preview_and_every_mode() {
    let (mut previews, mut workspaces) = fixture(&[Planned, Pending, NoChanges]);
    workspaces[0].spec.mode = Mode::PlanOnly;
    previews.status.workspaces[1].earlier_plans = vec![PreviewPlan::default()];
    let (rejected, _) = previews.candidates(&workspaces, Reject, false).unwrap();
    assert_eq!(rejected.len(), 2);
    previews.check_rejected(&workspaces, &rejected).unwrap();
}

#[test]
fn a_merged_pull_request_refers_to_the_workspace() {
    let (mut previews, workspaces) = fixture(&[Planned, Planned]);
    previews.status.state = PullRequestState::Merged;
    assert_fails(
        previews.candidates(&workspaces, Approve, true),
        "kubectl ashlar approve w0 -n team\nkubectl ashlar approve w1 -n team",
    );
}

#[test]
fn yes_needs_the_current_digest_of_every_plan() {
    let (previews, workspaces) = fixture(&[Planned, Planned]);
    let (candidates, _) = previews.candidates(&workspaces, Approve, false).unwrap();
    let check = |digests: &str, yes: bool| {
        previews.check_digests(
            &candidates,
            &Vec::from_iter(digests.split(' ').map(str::to_owned)),
            yes,
        )
    };
    check("d1 d0", true).unwrap();
    check("d0", false).unwrap();
    assert_fails(check("d0", true), "Workspace \"w1\" has none");
    assert_fails(check("d0 old", false), "the digest \"old\"");
}

#[test]
fn only_the_head_of_a_fork_can_be_allowed() {
    let (mut previews, _) = fixture(&[Waiting]);
    assert_fails(previews.check_fork("w0", "head"), "not from a fork");
    previews.status.fork = true;
    previews.check_fork("w0", "head").unwrap();
    assert_fails(previews.check_fork("w0", "old"), "is head, not old");
    assert_fails(previews.check_fork("w1", "head"), "no preview for Workspace");
}

#[test]
fn an_approval_skips_the_workspaces_in_which_it_would_not_count() {
    let (mut previews, workspaces) = fixture(&[Planned, Planned]);
    let requirement = serde_json::json!({
        "effect": "NeedsApproval", "reason": "ManualApproval", "message": "", "removedBy": "Approver", "remedy": "",
        "approvals": {"present": 0, "required": 1, "groups": ["sre"]},
    });
    previews.status.workspaces[0].obstacles = vec![serde_json::from_value(requirement).unwrap()];
    let approve = |workspaces: &[Workspace], yes| {
        let (mut candidates, _) = previews.candidates(workspaces, Approve, false).unwrap();
        let notes = previews.retain_counting(&mut candidates, &UserInfo::default(), yes);
        let names = Vec::from_iter(candidates.iter().map(|candidate| candidate.entry.name.clone()));
        notes.map(|notes| (names, notes))
    };
    let reason = "Your approval would not count. A member of the group sre must approve.";

    let (names, notes) = approve(&workspaces, false).unwrap();
    assert_eq!(names, ["w1"]);
    assert_eq!(notes, [format!("Workspace \"w0\" is skipped. {reason}")]);

    let (names, notes) = approve(&workspaces, true).unwrap();
    assert_eq!(names, ["w0", "w1"]);
    assert_eq!(notes, [format!("Warning: Workspace \"w0\": {reason}")]);

    assert_fails(approve(&workspaces[..1], false), reason);
}

#[test]
fn a_provisional_preview_is_left_out_with_a_note_and_cannot_be_named() {
    let (mut previews, workspaces) = fixture(&[Planned, Planned]);
    previews.status.workspaces[1].plan.as_mut().unwrap().digest =
        format!("{}1", ashlar_api::PROVISIONAL_PREFIX);
    for decision in [Approve, Reject] {
        let (candidates, notes) = previews.candidates(&workspaces, decision, false).unwrap();
        assert_eq!(
            Vec::from_iter(candidates.iter().map(|own| &*own.entry.name)),
            ["w0"]
        );
        assert!(notes[0].contains("\"w1\" is provisional"), "{notes:?}");
        previews
            .check_digests(&candidates, &["d0".to_owned()], true)
            .unwrap();
        previews.check_rejected(&workspaces, &candidates).unwrap();
        assert_fails(previews.candidates(&workspaces, decision, true), "is provisional");
    }
}

#[test]
fn a_check_is_awaited_but_its_retries_are_not() {
    let (mut previews, _) = fixture(&[Planned, Planned]);
    for (phase, expected) in [
        (CheckPhase::Pending, Progress::Checking),
        (CheckPhase::Inconclusive, Progress::Finished),
    ] {
        previews.status.workspaces[0].checks = vec![CheckResult {
            digest: "d0".to_owned(),
            phase,
            ..CheckResult::default()
        }];
        assert_eq!(previews.progress(&[]), expected);
        assert_eq!(previews.progress(&["w1".to_owned()]), Progress::Finished);
    }
}
