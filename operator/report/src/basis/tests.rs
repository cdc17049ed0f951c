//! The released format of a basis, and what outdates an entry.

use std::{fs, path::Path};

use super::*;

const START: &str = "00000000000000aa00000000000000bb1.00000000000000cc.0123456789ab";

fn entry(phase: PreviewPhase, basis: &str) -> WorkspacePreview {
    WorkspacePreview {
        phase,
        basis: basis.to_owned(),
        ..WorkspacePreview::default()
    }
}

#[track_caller]
fn assert_round_trip(text: &str) {
    let written = PreviewBasis::parse(text).map(|basis| basis.to_string());
    assert_eq!(written.as_deref(), Some(text));
}

#[test]
fn every_released_form_is_written_as_it_was_read() {
    for end in [
        "",
        ".all",
        ".all.101",
        ".all;unplanned",
        ".all;removed",
        ".all.010;limit;outputs=011:00000000000000dd;conflict;deferred",
        ".all;deferred;retained=010",
    ] {
        assert_round_trip(&format!("{START}{end}"));
        assert_round_trip(&format!("00000000000000ee{START}{end}"));
    }
    assert_round_trip("00000000000000aa00000000000000bb0.00000000000000cc..all");
}

#[expect(clippy::disallowed_methods, reason = "a test may read its fixtures")]
fn stored_bases(directory: &Path, found: &mut Vec<String>) {
    for path in fs::read_dir(directory)
        .unwrap()
        .map(|entry| entry.unwrap().path())
    {
        if path.is_dir() {
            stored_bases(&path, found);
        } else if directory.ends_with("pullrequests") {
            let object: ashlar_api::PullRequest = serde_json::from_slice(&fs::read(path).unwrap()).unwrap();
            let entries = object.status.into_iter().flat_map(|status| status.workspaces);
            found.extend(entries.map(|entry| entry.basis));
        }
    }
}

#[test]
fn the_bases_that_releases_stored_are_read_whole() {
    let mut bases = Vec::new();
    stored_bases(
        &Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/upgrade"),
        &mut bases,
    );

    assert!(bases.iter().any(|basis| basis.contains(OUTPUTS)), "{bases:?}");
    bases.iter().for_each(|basis| assert_round_trip(basis));
}

#[test]
fn facts_do_not_outdate_an_entry() {
    let expected = PreviewBasis::parse(&format!("{START}.all")).unwrap();
    let mut entry = entry(PreviewPhase::Failed, START);
    assert!(expected.is_met_by(&entry) && !PreviewBasis::of(&entry).unwrap().is_complete);

    entry.basis = expected.to_string();
    let drift = DriftStatus {
        count: 1,
        accompanies_edit: true,
        ..DriftStatus::default()
    };
    Caveat::Deferred.add_to(&mut entry);
    PreviewBasis::edit(&mut entry, |basis| basis.drift = Some(DriftKind::of(&drift)));
    Caveat::OverLimit.add_to(&mut entry);

    assert_eq!(entry.basis, format!("{START}.all.010;limit;deferred"));
    assert!(Caveat::Deferred.applies_to(&entry) && !Caveat::Conflict.applies_to(&entry));
    assert_eq!(
        PreviewBasis::of(&entry).unwrap().drift.unwrap().with_count(1),
        drift
    );
    assert!(expected.is_met_by(&entry));
}

#[test]
fn a_basis_that_is_not_understood_is_outdated() {
    let expected = PreviewBasis::parse(START).unwrap();
    for end in [".all;new", ".all.1", ".all.abc", ".all;outputs=1", ";"] {
        assert!(
            !expected.is_met_by(&entry(PreviewPhase::Unaffected, &format!("{START}{end}"))),
            "{end}"
        );
    }
    for text in ["", "..", "é.é.é", &START[1..]] {
        assert!(
            !expected.is_met_by(&entry(PreviewPhase::Unaffected, text)),
            "{text}"
        );
    }
}

#[test]
fn only_the_parts_that_can_change_a_result_are_compared() {
    use PreviewPhase::{Failed, Planned, Skipped, Unaffected};

    let recorded = PreviewBasis::parse(START).unwrap();
    let other = ShortHash::of(&Value::Null);
    let mut changed = [recorded.clone(), recorded.clone(), recorded.clone(), recorded];
    changed[1].commit = "other".to_owned();
    changed[2].plan = other;
    changed[3].selection.files = other;

    for (phase, expected) in [
        (Unaffected, [true, true, true, false]),
        (Planned, [true, true, false, false]),
        (Failed, [true, false, false, false]),
        (Skipped, [false; 4]),
    ] {
        let found = changed
            .each_ref()
            .map(|basis| basis.is_met_by(&entry(phase, START)));
        assert_eq!(found, expected, "{phase:?}");
    }
}
