//! Comments for many changes and many Workspaces.

use ashlar_api::{
    MergeOutcome, MergePhase, PlanReview, PreviewPhase, PullRequestState, RuleEffect, RuleResult,
    WorkspacePreview,
};

use super::{Fixture, entry, planned, resource};

const RELEASE: &str = "release = 1 -> 2";
const ACL: &str = r#"acl = "private" -> "public-read""#;

/// Workspaces `w000` and so on, each with the diff for its index.
fn fleet(count: usize, diff: impl Fn(usize) -> String) -> Fixture {
    let mut fixture = Fixture::new([]);
    for index in 0..count {
        let (name, text) = (format!("w{index:03}"), diff(index));
        let destroys = text.matches("will be destroyed").count().try_into().unwrap();
        fixture
            .status
            .workspaces
            .push(planned(&name, "+0 ~1 -0", destroys));
        fixture.add_diff(&name, &PlanReview::default(), &text);
    }
    fixture
}

#[track_caller]
fn assert_near_top(text: &str, expected: &[&str]) {
    let top = String::from_iter(text.split_inclusive('\n').take(30));
    for part in expected {
        assert!(top.contains(part), "{part} is not in:\n{top}");
    }
}

#[test]
fn an_outlier_is_near_the_top_and_has_attributes_only_with_diffs() {
    let mut fixture = fleet(1, |_| {
        let update = |index| resource(&format!("pot.a[{index}]"), '~', &[RELEASE]);
        let destruction = |index| resource(&format!("pot.old{index}"), '-', &["id = 1"]);
        String::from_iter((0..287).map(update).chain((0..20).map(destruction)))
            + &resource("pot.a[287]", '~', &[ACL, RELEASE])
    });
    let text = fixture.render();
    assert_near_top(
        &text,
        &["`pot.a[287]` in `w000` (`acl, release`)", ACL, "ashlar approve"],
    );
    assert_eq!(text.matches(RELEASE).count(), 2, "{text}");
    assert!(
        text.contains("# The same change is planned for 286 more"),
        "{text}"
    );

    fixture.is_detailed = false;
    let text = fixture.render();
    assert_near_top(&text, &["- **Update** `pot.a[287]` in `w000`\n"]);
    assert!(
        text.contains("- **Update** `pot.a` in `w000`: 287 identical\n"),
        "{text}"
    );
    assert!(!text.contains("acl") && !text.contains("release"), "{text}");
}

#[test]
fn the_workspace_that_differs_stands_alone() {
    for (has_own_value, likeness) in [(false, "199 identical ("), (true, "199 with different values")] {
        let fixture = fleet(200, |index| {
            let acl = if index == 150 {
                ACL
            } else {
                r#"acl = "private" -> "team""#
            };
            let own = format!("etag = {} -> 0", if has_own_value { index } else { 1 });
            resource("pot.a", '~', &[acl, &own])
        });
        let text = fixture.render();
        assert_near_top(&text, &["`pot.a` in `w150`", ACL, likeness]);
        assert_eq!(text.find("Diff of"), text.find("Diff of <code>w150<"));
        assert_eq!(text.matches("Diff of").count() == 2, !has_own_value, "{text}");
    }
}

#[test]
fn an_outlier_is_found_among_unique_long_and_many_values() {
    for (earlier_lines, old_bytes) in [(4, 1), (60, 1), (4, 200)] {
        let fixture = fleet(12, |index| {
            let mut lines = Vec::from_iter((0..earlier_lines).map(|line| format!("a{line} = 0 -> {index}")));
            lines.push(format!("open = {index:0old_bytes$} -> {}", index == 7));
            resource("pot.a", '~', &Vec::from_iter(lines.iter().map(String::as_str)))
        });
        let text = fixture.render();
        assert_near_top(
            &text,
            &[
                "block\n\n- **Update** `pot.a` in `w007`",
                "11 with different values",
            ],
        );
        assert_eq!(text.contains("  - `~ open = "), earlier_lines == 4, "{text}");
        assert!(!text.contains("`~ a0"), "{text}");
    }
}

#[test]
fn an_old_value_that_becomes_unknown_makes_no_workspace_an_outlier() {
    for (new, is_outlier) in [("(known after apply)", false), ("null", true)] {
        let fixture = fleet(12, |index| {
            resource(
                "pot.a",
                '~',
                &[RELEASE, &format!("tag = {} -> {new}", index == 7)],
            )
        });
        let text = fixture.render();
        assert_near_top(&text, &["`pot.a` in `w007`", "11 identical"]);
        assert_eq!(text.contains("Unlike the other"), is_outlier, "{text}");
    }
}

#[test]
fn masked_and_unread_changes_are_not_called_identical() {
    let mut fixture = fleet(3, |_| resource("pot.a", '~', &["key = (sensitive value)"]));
    fixture.extracts.remove("w002");
    assert_near_top(
        &fixture.render(),
        &[
            "in `w000`, `w001`: 2 identical except for masked values",
            "Not all changes are listed for `w002`.",
        ],
    );
}

#[test]
fn diffs_with_other_outputs_or_instances_are_separate() {
    let fixture = fleet(4, |index| {
        let change = resource(&format!("pot.a[{}]", index / 2), '~', &[RELEASE]);
        format!("{change}Changes to Outputs:\n  + id = {}\n", index % 2)
    });
    assert_eq!(fixture.render().matches("Diff of").count(), 4);
}

#[test]
fn what_many_workspaces_share_is_printed_once() {
    let mut fixture = fleet(200, |index| resource("pot.old", '-', &[&format!("id = {index}")]));
    for entry in &mut fixture.status.workspaces {
        entry.destructions = vec!["pot.old".to_owned()];
        entry.notes = vec!["A note".to_owned()];
        entry.rules = vec![RuleResult {
            policy: None,
            rule: "r".to_owned(),
            effect: RuleEffect::Warn,
            inconclusive: false,
            message: "A rule".to_owned(),
        }];
    }
    fixture
        .status
        .workspaces
        .extend((0..163).map(|index| WorkspacePreview {
            message: Some(if index == 99 { "Rare error" } else { "Common error" }.to_owned()),
            ..entry(&format!("f{index}"), PreviewPhase::Failed)
        }));
    let with_diffs = fixture.render();
    fixture.extracts.clear();
    for text in [with_diffs, fixture.render()] {
        assert_near_top(
            &text,
            &[
                "ashlar approve",
                "200 Workspaces (`w000`, `w001`, `w002` and 197 more)",
            ],
        );
        for part in [
            "`pot.old`",
            "A note",
            "A rule",
            "Common error",
            "Rare error",
            "| 200 Workspaces |",
            "| `w199` |",
        ] {
            assert_eq!(text.matches(part).count(), 1, "{part}: {text}");
        }
    }
    fixture.is_detailed = false;
    assert_near_top(
        &fixture.render(),
        &["and 160 more) failed. To see the 2 different errors"],
    );
}

#[test]
fn the_commands_after_a_large_merge_are_printed_once() {
    let mut fixture = fleet(200, |_| String::new());
    fixture.status.state = PullRequestState::Merged;
    for entry in &mut fixture.status.workspaces {
        entry.outcome = Some(MergeOutcome {
            phase: MergePhase::AwaitingApproval,
            message: String::new(),
        });
    }
    let text = fixture.render();
    assert_near_top(
        &text,
        &[
            "ashlar approve w000 -n team",
            "| 200 Workspaces | **Needs approval** |",
        ],
    );
    assert_eq!(text.matches("ashlar approve").count(), 1);
}
