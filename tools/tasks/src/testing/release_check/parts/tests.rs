//! Checks the list of parts against the repository.

use std::collections::BTreeSet;
use std::fs;

use ashlar_testkit::layout;

use super::*;
use crate::testing::release_check::work::Fixture;

const SHORT: Campaigns = Campaigns {
    size: Size::Short,
    seed: 2,
};
const FULL: Campaigns = Campaigns {
    size: Size::Full,
    ..SHORT
};

fn selection(names: &[&str]) -> Result<Vec<&'static str>> {
    let all = all(SHORT);
    let names = Vec::from_iter(names.iter().map(|name| (*name).to_owned()));
    Ok(select(&all, &names)?.iter().map(|part| part.name).collect())
}

fn read(path: &str) -> String {
    fs::read_to_string(layout::root().join(path)).unwrap()
}

#[test]
fn names_are_unique_and_can_name_files_and_jobs() {
    let mut seen = BTreeSet::new();
    for Part { name, .. } in all(FULL) {
        assert!(seen.insert(name), "{name}");
        assert!(name.chars().all(|c| c.is_ascii_lowercase() || c == '-'), "{name}");
    }
}

#[test]
fn a_selection_includes_the_build_only_if_it_needs_the_binary() {
    assert_eq!(selection(&[]).unwrap().len(), all(SHORT).len());
    assert_eq!(
        selection(&["chaos", "flux", "chaos"]).unwrap(),
        [BUILD, "flux", "chaos"]
    );
    assert_eq!(selection(&["functions"]).unwrap(), ["functions"]);
    assert_eq!(selection(&[BUILD]).unwrap(), [BUILD]);
}

#[test]
fn an_unknown_name_is_rejected() {
    let error = selection(&["flux", "argo"]).unwrap_err().to_string();
    assert!(error.starts_with("there is no part \"argo\""), "{error}");
}

#[test]
fn the_seed_changes_only_the_parts_that_use_it() {
    let reseeded = all(Campaigns { seed: 3, ..SHORT });
    let pairs = all(SHORT).into_iter().zip(reseeded);
    let changed = pairs.filter(|(old, new)| old.work != new.work);

    assert_eq!(
        Vec::from_iter(changed.map(|(part, _)| part.name)),
        [
            "random-stories",
            "faults",
            "chaos",
            "random-configurations",
            "random-schemas"
        ]
    );
}

#[test]
fn the_last_part_of_the_ignored_tests_has_all_remaining_tests() {
    let last = ignored::parts().pop().unwrap();
    let Work::IgnoredTests { fixture, filter } = last.work else {
        panic!("{} runs no tests", last.name);
    };

    assert_eq!(fixture, Fixture::ControlPlane);
    assert!(filter.starts_with("(all()) & !("), "{filter}");
}

#[test]
fn every_directory_of_stories_is_played() {
    let mut directories = BTreeSet::from(["tests/stories".to_owned()]);
    for entry in fs::read_dir(layout::root().join("tests/stories")).unwrap() {
        let entry = entry.unwrap();
        if entry.path().is_dir() {
            directories.insert(format!("tests/stories/{}", entry.file_name().display()));
        }
    }

    let played = written_stories().map(|part| match part.work {
        Work::Campaign(arguments) => arguments.split(' ').nth(1).unwrap().to_owned(),
        work => panic!("{work:?} plays no stories"),
    });
    assert_eq!(BTreeSet::from(played), directories);
}

#[test]
fn the_oldest_kubernetes_is_the_minimum_of_the_chart() {
    let (minor, _patch) = OLDEST_KUBERNETES.rsplit_once('.').unwrap();
    let requirement = format!("kubeVersion: \">={minor}.0-0\"");
    assert!(read("charts/ashlar/Chart.yaml").contains(&requirement));
}

#[test]
fn the_workflow_names_only_the_build() {
    let workflow = read(".github/workflows/release-check.yml");
    assert!(workflow.contains(&format!("BUILD: {BUILD}\n")));
    assert!(workflow.contains("cargo xtask release-check --list"));
}
