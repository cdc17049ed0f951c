//! Typical comments and commit statuses.

use ashlar_api::{
    MergeOutcome, MergePhase, ObstacleEffect, PlanReview, PreviewPhase, PullRequestState, RuleEffect,
    RuleResult, WorkspacePreview,
};
use expect_test::expect;
use serde_json::json;

use super::{super::summarize, Fixture, Omissions, entry, obstacle, planned};
use crate::omissions::Following;

const DIFF: &str = r#"This plan uses the following symbols:
  ~ update in-place
  - destroy

Ashlar will perform the following actions:

  # kiln_pot.a will be updated in-place
  ~ resource "kiln_pot" "a" {
      ~ size = 1 -> 2
    }

  # kiln_pot.b will be destroyed
  - resource "kiln_pot" "b" {
      - size = 1 -> null
    }

Plan: 0 to add, 1 to change, 1 to destroy.
"#;

fn denied() -> WorkspacePreview {
    WorkspacePreview {
        phase: PreviewPhase::Denied,
        destructions: vec!["aws_db_instance.main".to_owned()],
        rules: vec![RuleResult {
            policy: Some("prod".to_owned()),
            rule: "data".to_owned(),
            effect: RuleEffect::Deny,
            inconclusive: false,
            message: "Rule prod/data matches aws_db_instance.main: Databases must stay.".to_owned(),
        }],
        obstacles: vec![obstacle(ObstacleEffect::Deny, "PolicyDenied")],
        ..planned("db", "+0 ~0 -2", 2)
    }
}

fn failed() -> WorkspacePreview {
    WorkspacePreview {
        reason: Some("InvalidConfiguration".to_owned()),
        message: Some("Unsupported argument (main.tf line 3)".to_owned()),
        ..entry("dns", PreviewPhase::Failed)
    }
}

#[test]
fn a_summary_leads_with_destructions_and_omits_diagnostics() {
    let mut app = planned("app", "+1 ~2 -0", 0);
    app.plan.as_mut().unwrap().outputs = 1;
    app.notes = vec!["The branch conflicts with main.".to_owned()];
    let waiting = WorkspacePreview {
        message: Some("An apply is in progress.".to_owned()),
        ..entry("cache", PreviewPhase::Waiting)
    };
    let mut fixture = Fixture::new([
        app,
        waiting,
        denied(),
        failed(),
        entry("web", PreviewPhase::Unaffected),
    ]);
    fixture.omissions.dependents = vec!["web".to_owned()];
    expect![[r#"
        <!-- ashlar:team/infra -->

        ### Ashlar: 1 Workspace denied, 1 failed, 1 with changes, 1 waiting; 2 resources to destroy

        Preview of commit `0123456789ab` for 4 of 5 Workspaces in namespace `team`.

        #### Destructions

        - `db` destroys or replaces **2 resources**
          - `aws_db_instance.main`
          - and 1 more

        #### Review

        ```shell
        kubectl ashlar plan db app -n team --pull-request 12
        kubectl ashlar approve app -n team --pull-request 12
        ```

        An approval counts after the merge if the plan is still the same.

        #### Policy rules

        - `db` **is denied**: Rule `prod/data` matches `aws_db_instance.main`: Databases must stay.

        #### Errors

        - `dns` failed with `InvalidConfiguration`. To see the error, run `kubectl ashlar plan dns -n team --pull-request 12`.

        #### Workspaces

        The last column is a forecast. Each Workspace plans again after the merge, and later changes can still stop its apply.

        | Workspace | Result | Changes | Digest | If merged |
        |---|---|---|---|---|
        | `db` | **Denied** | `+0 ~0 -2` | `ab12ab12ab12` | Not applied (`PolicyDenied`) |
        | `dns` | **Failed** |  |  |  |
        | `app` | Planned | `+1 ~2 -0`, 1 output | `ab12ab12ab12` | Needs 1 approval (0 of 1) |
        | `cache` | Waiting |  |  |  |

        #### Notes

        - `app`: The branch conflicts with main.
        - `cache`: An apply is in progress.

        #### Not covered

        - Workspaces that are possibly affected, because they depend on outputs that may change (see `spec.pullRequests.upstreamOutputs: Planned`): `web`.
    "#]]
    .assert_eq(&fixture.render());
}

#[test]
fn a_detailed_comment_adds_errors_and_diffs() {
    let review: PlanReview = serde_json::from_value(json!({
        "inputs": [{"name": "var.size", "after": "2"}],
        "provisioners": [{
            "type": "local-exec", "on_destroy": true, "location": "main.tf line 2",
            "addresses": ["kiln_pot.b"], "arguments": ["command = \"drain\""],
        }],
        "actions": ["action.kiln_fire.a"],
    }))
    .unwrap();
    let mut app = planned("app", "+0 ~1 -1", 1);
    app.destructions = vec!["kiln_pot.b".to_owned()];
    let mut fixture = Fixture::new([app, failed(), planned("web", "+1 ~0 -0", 0)]);
    fixture.add_diff("app", &review, DIFF);
    expect![[r#"
        <!-- ashlar:team/infra -->

        ### Ashlar: 1 Workspace failed, 2 with changes; 1 resource to destroy

        Preview of commit `0123456789ab` for 3 of 3 Workspaces in namespace `team`.

        #### Destructions

        - **Destroy** `kiln_pot.b` in `app`

        #### Review

        ```shell
        kubectl ashlar plan app web -n team --pull-request 12
        kubectl ashlar approve app web -n team --pull-request 12
        ```

        An approval counts after the merge if the plan is still the same.

        #### Errors

        `dns` failed with `InvalidConfiguration`.

        ```text
        Unsupported argument (main.tf line 3)
        ```

        #### Changes

        - **Update** `kiln_pot.a` in `app` (`size`)

        Not all changes are listed for `web`.

        #### Workspaces

        The last column is a forecast. Each Workspace plans again after the merge, and later changes can still stop its apply.

        | Workspace | Result | Changes | Digest | If merged |
        |---|---|---|---|---|
        | `dns` | **Failed** |  |  |  |
        | `app` | Planned | `+0 ~1 -1` | `ab12ab12ab12` | Needs 1 approval (0 of 1) |
        | `web` | Planned | `+1 ~0 -0` | `ab12ab12ab12` | Needs 1 approval (0 of 1) |

        <details><summary>Diff of <code>app</code></summary>

        ```diff
          # kiln_pot.b will be destroyed
        -   resource "kiln_pot" "b" {
        -       size = 1 -> null
            }

          # kiln_pot.a will be updated in-place
        !   resource "kiln_pot" "a" {
        !       size = 1 -> 2
            }

        Provisioner local-exec (main.tf line 2) runs before destroying:
          kiln_pot.b
          | command = "drain"

        Action action.kiln_fire.a is invoked.
        ```

        </details>

        _No diff is shown for 1 Workspace._
    "#]]
    .assert_eq(&fixture.render());
}

#[test]
fn outcomes_precede_the_reviewed_summary() {
    let merged = |name: &str, phase, message: &str| WorkspacePreview {
        outcome: Some(MergeOutcome {
            phase,
            message: message.to_owned(),
        }),
        ..planned(name, "+1 ~0 -0", 0)
    };
    let mut fixture = Fixture::new([
        merged("app", MergePhase::Applied, "The reviewed plan was applied."),
        planned("db", "+1 ~0 -0", 0),
        merged("web", MergePhase::AwaitingApproval, "The plan has changed."),
    ]);
    fixture.status.state = PullRequestState::Merged;
    fixture.status.merge_commit = Some("f".repeat(40));
    expect![[r#"
        <!-- ashlar:team/infra -->

        ### Ashlar: merged, and the apply needs approval

        Merged as commit `ffffffffffff`.

        | Workspace | Outcome | Details |
        |---|---|---|
        | `web` | **Needs approval** | The plan has changed. |
        | `db` | Waiting | The Workspace has not fetched the merge yet. |
        | `app` | Applied | The reviewed plan was applied. |

        #### Review the plan after the merge

        ```shell
        kubectl ashlar plan web -n team
        kubectl ashlar approve web -n team
        ```

        ### Before the merge

        Preview of commit `0123456789ab` for 3 of 3 Workspaces in namespace `team`.

        #### Workspaces

        | Workspace | Result | Changes | Digest |
        |---|---|---|---|
        | `app` | Planned | `+1 ~0 -0` | `ab12ab12ab12` |
        | `db` | Planned | `+1 ~0 -0` | `ab12ab12ab12` |
        | `web` | Planned | `+1 ~0 -0` | `ab12ab12ab12` |
    "#]]
    .assert_eq(&fixture.render());
}

#[test]
fn a_merge_without_a_preview_awaits_its_outcome() {
    for (phase, label) in [
        (PreviewPhase::Pending, "Not previewed"),
        (PreviewPhase::Waiting, "Not previewed"),
        (PreviewPhase::Failed, "**Failed**"),
    ] {
        let mut fixture = Fixture::new([entry("app", phase)]);
        fixture.status.state = PullRequestState::Merged;
        let text = fixture.render();
        for expected in [
            "### Ashlar: merged, and the outcome is pending\n",
            "| `app` | Waiting | The Workspace has not fetched the merge yet. |",
            format!("| `app` | {label} |").as_str(),
        ] {
            assert!(text.contains(expected), "{text}");
        }
    }
}

#[test]
fn a_closed_pull_request_reports_the_withdrawal() {
    let mut fixture = Fixture::new([denied()]);
    fixture.status.state = PullRequestState::Closed;
    expect![[r#"
        <!-- ashlar:team/infra -->

        ### Ashlar: closed without a merge

        This pull request was closed at commit `0123456789ab`. Its approvals in namespace `team` were withdrawn.
    "#]]
    .assert_eq(&fixture.render());
}

#[test]
fn no_affected_workspace_takes_one_line() {
    expect![[r#"
        <!-- ashlar:team/infra -->

        **Ashlar:** commit `0123456789ab` affects no module in namespace `team`. Manifests are not previewed.
    "#]]
    .assert_eq(&Fixture::new([entry("app", PreviewPhase::Unaffected)]).render());
}

#[test]
fn omissions_are_named_even_without_a_plan() {
    let mut fixture = Fixture::new([entry("app", PreviewPhase::Unaffected)]);
    fixture.omissions.unpreviewed = vec!["legacy".to_owned()];
    fixture.omissions.terminating = vec!["old".to_owned()];
    expect![[r#"
        <!-- ashlar:team/infra -->

        **Ashlar:** commit `0123456789ab` changes no previewed Workspace in namespace `team`.

        #### Not covered

        - Workspaces that use this repository, but are not previewed here (that needs `spec.pullRequests` with this Repository, and a branch): `legacy`.
        - Workspaces that are being deleted: `old`.
    "#]]
    .assert_eq(&fixture.render());
}

#[test]
fn the_most_urgent_phase_leads_the_message() {
    let app = |phase| entry("app", phase);
    for (entries, message) in [
        (vec![app(PreviewPhase::Pending); 100], "100 Workspaces pending"),
        (
            vec![app(PreviewPhase::Pending), denied()],
            "1 Workspace denied (db), 1 pending (app); 2 resources to destroy",
        ),
    ] {
        assert_eq!(
            summarize(Vec::from_iter(&entries), &Omissions::default(), Following::Target),
            message
        );
    }
}
