//! The results and the output of checks.

use ashlar_api::{CheckPhase, CheckResult, MaskedAttributes, PlanReview, PullRequestState, RuleEffect};

use super::{super::MAX_BYTES, Fixture, planned, resource};
use crate::check_state::record_checks;

/// Each item is the name of a Workspace, and the phase and output of its `Deny` check.
fn fixture(checks: &[(&str, CheckPhase, &str)]) -> Fixture {
    let mut fixture = Fixture::new([]);
    for (name, phase, output) in checks {
        let mut check = CheckResult {
            rule: "org/scan".to_owned(),
            effect: Some(RuleEffect::Deny),
            phase: *phase,
            message: format!("Message for {phase:?}."),
            ..CheckResult::default()
        };
        check.output = Some(fixture.add_output((*output).to_owned()));
        let mut entry = planned(name, "+1 ~0 -0", 0);
        record_checks(&mut entry, vec![check]);
        fixture.status.workspaces.push(entry);
    }
    fixture
}

#[test]
fn only_a_detailed_comment_has_output_errors_and_attribute_names() {
    let mut fixture = fixture(&[
        ("a", CheckPhase::Matched, "finding"),
        ("b", CheckPhase::Matched, "finding"),
        ("c", CheckPhase::Inconclusive, "crash"),
        ("d", CheckPhase::Passed, "clean"),
    ]);
    fixture.status.workspaces[3].checks[0].masked = Some(MaskedAttributes {
        count: 1,
        attributes: vec!["pot.a.acl".to_owned()],
    });
    for is_detailed in [false, true] {
        fixture.is_detailed = is_detailed;
        let text = fixture.render();
        for expected in [
            "2 Workspaces denied, 1 with an inconclusive check, 1 with changes",
            "- `a`, `b` **are denied**: Message for Matched.",
            "- `c`: The check of rule `org/scan` is **inconclusive**.",
            "- `d`: The check of rule `org/scan` passed.",
            "- `d`: Masking hides 1 changed attribute from checks",
        ] {
            assert!(text.contains(expected), "{expected}\n{text}");
        }
        for detail in [
            "finding",
            "crash",
            "clean",
            "Message for Inconclusive",
            "pot.a.acl",
        ] {
            assert_eq!(
                text.matches(detail).count(),
                usize::from(is_detailed),
                "{detail}\n{text}"
            );
        }
    }
}

#[test]
fn a_merge_ends_an_unfinished_check() {
    let mut fixture = fixture(&[("a", CheckPhase::Pending, "")]);
    assert!(fixture.render().contains("| `a` | Being checked |"));
    fixture.status.state = PullRequestState::Merged;
    let text = fixture.render();
    assert!(
        text.contains("| `a` | Not checked |") && text.contains("had no result before the merge"),
        "{text}"
    );
}

#[test]
fn large_outputs_leave_space_for_the_diffs() {
    let outputs =
        Vec::from_iter((0..20).map(|index| (format!("w{index}"), format!("\0{index}\n").repeat(16_000))));
    let checks = outputs
        .iter()
        .map(|(name, output)| (name.as_str(), CheckPhase::Matched, output.as_str()));
    let mut fixture = fixture(&Vec::from_iter(checks));
    fixture.add_diff(
        "w0",
        &PlanReview::default(),
        &resource("pot.a", '+', &["size = 1"]),
    );
    let text = fixture.render();
    assert!(text.len() <= MAX_BYTES);
    for expected in [
        "```text",
        "To see the whole output",
        "_Omitted for size: 17 more._",
        "```diff",
    ] {
        assert!(text.contains(expected), "{expected}");
    }
}
