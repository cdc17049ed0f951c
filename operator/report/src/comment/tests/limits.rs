//! Comments whose content exceeds the size limit.

use ashlar_api::{PlanReview, PreviewPhase};

use super::{super::MAX_BYTES, Fixture, planned};

fn resource(name: &str, sign: char, bytes: usize) -> String {
    let data = format!("data = \"{}\"", "x".repeat(bytes));
    super::resource(&format!("pot.{name}"), sign, &[&data])
}

#[test]
fn diffs_share_the_space_and_destructions_have_priority() {
    let mut fixture = Fixture::new(["a", "b", "small"].map(|name| planned(name, "+1 ~0 -1", 1)));
    for name in ["a", "b"] {
        let mut text = resource("huge", '-', 2 * MAX_BYTES);
        text.extend((0..1000).map(|index| resource(&format!("{name}{index}"), '+', 100)));
        text += &resource("last", '-', 100);
        fixture.add_diff(name, &PlanReview::default(), &text);
    }
    fixture.add_diff("small", &PlanReview::default(), &resource("small", '+', 100));
    let text = fixture.render();
    assert!(
        (MAX_BYTES - 2000..=MAX_BYTES).contains(&text.len()),
        "{}",
        text.len()
    );

    let count = |pattern: &str| text.matches(pattern).count();
    let (first, second) = (count("# pot.a"), count("# pot.b"));
    assert!(first > 100 && first.abs_diff(second) < 5, "{first} and {second}");
    assert_eq!(
        [count("# pot.last "), count("# pot.small "), count("# pot.huge ")],
        [2, 1, 0]
    );
    assert_eq!(count("resource {\n"), count("\n    }\n"));
    assert!(text.find("# pot.last ") < text.find("# pot.a"));
    let omission = format!(
        "1 resource to destroy or replace, {} resource changes._",
        1000 - first
    );
    assert!(text.contains(&omission), "{text}");
}

#[test]
fn the_summary_of_many_workspaces_has_priority_over_their_diffs() {
    let names = Vec::from_iter((0..2000).map(|index| format!("workspace-{index}")));
    let mut fixture = Fixture::new(names.iter().map(|name| planned(name, "+0 ~0 -1", 1)));
    fixture.status.workspaces[1999].phase = PreviewPhase::Denied;
    for name in &names {
        fixture.add_diff(name, &PlanReview::default(), &resource(name, '-', 100));
    }
    let text = fixture.render();
    assert!(text.len() <= MAX_BYTES, "{}", text.len());
    for expected in [
        "1 Workspace denied, 1999 with changes; 2000 resources to destroy",
        "| `workspace-1999` | **Denied** |",
        "kubectl ashlar approve -n team --pull-request 12",
        "| 1999 Workspaces | Planned |",
        "_No diff is shown for 2000 Workspaces._",
    ] {
        assert!(text.contains(expected), "{expected}");
    }
    assert_eq!(text.matches("_Omitted for size: ").count(), 2);
}
