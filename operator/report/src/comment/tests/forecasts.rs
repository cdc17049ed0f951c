//! What a comment says about the effect of the merge.

use ashlar_api::{
    ChangeSet, MergeOutcome, MergePhase,
    ObstacleEffect::{Delay, Deny, NeedsApproval},
    PROVISIONAL_PREFIX, PreviewPhase, PullRequestState, WorkspacePreview,
};

use super::{super::summarize, Fixture, Forecast, entry, needs_approvals, obstacle, planned};
use crate::basis::Caveat;
use crate::omissions::Following;

#[test]
fn a_row_says_what_the_merge_does_and_approval_is_offered_only_if_needed() {
    let frozen = || obstacle(Delay, "Frozen");
    for (obstacles, cell, is_approvable) in [
        (vec![], "Expected to apply automatically", false),
        (vec![needs_approvals(1, 2)], "Needs 2 approvals (1 of 2)", true),
        (
            vec![needs_approvals(0, 1), frozen()],
            "Needs 1 approval (0 of 1), and is delayed (`Frozen`)",
            true,
        ),
        (
            vec![obstacle(NeedsApproval, "UncertainChanges")],
            "Needs approval (`UncertainChanges`)",
            false,
        ),
        (vec![frozen()], "Delayed (`Frozen`)", false),
        (
            vec![frozen(), obstacle(Deny, "PlanOnly")],
            "Not applied (`PlanOnly`)",
            false,
        ),
        (vec![obstacle(Delay, "Unreadable")], "Unknown", false),
    ] {
        let entry = WorkspacePreview {
            obstacles,
            ..planned("app", "+0 ~0 -1", 1)
        };
        let text = Fixture::new([entry]).render();
        assert!(
            text.contains(&format!("| {cell} |\n")) && !text.contains("private"),
            "{text}"
        );
        assert_eq!(text.contains("kubectl ashlar approve"), is_approvable, "{text}");
    }
}

#[test]
fn held_and_pending_changes_and_host_reviews_are_named() {
    let changes = |address: &str| ChangeSet::from([("update".to_owned(), [address.to_owned()].into())]);
    let mut fixture = Fixture::new([planned("app", "+1 ~2 -0", 0)]);
    let forecast = Forecast {
        held: changes("a.db"),
        pending: changes("a.web"),
        accepts_reviews: true,
        ..Forecast::default()
    };
    fixture.forecasts.insert("app".to_owned(), forecast);
    let text = fixture.render();
    for expected in [
        "- `app`: These changes are **held**, and need approval under every policy: `update a.db`.\n",
        "- `app`: These changes are already pending on the target branch: `update a.web`.\n",
        "- `app`: Reviews on the Git host can also approve the plan. They are counted after the merge.\n",
    ] {
        assert!(text.contains(expected), "{text}");
    }
}

#[test]
fn each_workspace_has_its_own_commands_after_the_merge() {
    let mut fixture = Fixture::new(["app", "web"].map(|name| WorkspacePreview {
        outcome: Some(MergeOutcome {
            phase: MergePhase::AwaitingApproval,
            message: String::new(),
        }),
        ..planned(name, "+1 ~0 -0", 0)
    }));
    fixture.status.state = PullRequestState::Merged;
    let text = fixture.render();
    for name in ["app", "web"] {
        assert!(
            text.contains(&format!("kubectl ashlar approve {name} -n team\n")),
            "{text}"
        );
    }
}

#[test]
fn the_limits_of_a_chain_are_named_and_only_final_plans_can_be_approved() {
    let (mut db, mut web) = (planned("db", "+1 ~0 -0", 0), entry("web", PreviewPhase::Waiting));
    db.plan.as_mut().unwrap().digest = format!("{PROVISIONAL_PREFIX}abc");
    web.message = Some("Its dependency failed.".to_owned());
    Caveat::NotPlanned.add_to(&mut web);
    let mut fixture = Fixture::new([db, planned("net", "+1 ~0 -0", 0), web]);
    fixture.omissions.dependents = vec!["far".to_owned()];
    fixture.omissions.exceeds_limit = true;
    let text = fixture.render();
    for expected in [
        "| `db` | Provisional | `+1 ~0 -0` |  | Planned again after its dependencies |",
        "| `web` | Not planned |",
        "- `web`: Its dependency failed.",
        "ashlar plan net db -n",
        "ashlar approve net -n",
        "stopped at 50 dependents",
    ] {
        assert!(text.contains(expected), "{text}");
    }
    assert_eq!(
        summarize(
            Vec::from_iter(&fixture.status.workspaces),
            &fixture.omissions,
            Following::Target
        ),
        "1 Workspace with changes (net), 1 provisional (db), 1 not planned (web); stopped at 50 dependents; not covered (far)"
    );
}
