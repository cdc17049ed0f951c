//! Divides the ignored tests into parts, so that each test belongs to exactly one. Pure.

use super::{Part, part};
use crate::testing::e2e::ARGO_CD_TESTS;
use crate::testing::platform::TUTORIAL;
use crate::testing::release_check::work::{Fixture, Work};

/// The ignored tests of one part.
struct Group {
    name: &'static str,
    description: &'static str,
    fixture: Fixture,
    /// The filterset of the tests, unless an earlier group has them.
    filter: &'static str,
}

/// Each ignored test belongs to the first group that matches it. The last group matches every test of every target, so
/// a newly ignored test needs no entry. A group without tests fails.
const GROUPS: [Group; 8] = [
    Group {
        name: "argo-cd-renames",
        description: "Renames and moves under Argo CD",
        fixture: Fixture::ArgoCd,
        filter: "test(=delivery::argo_cd::renames_and_moves)",
    },
    Group {
        name: "argo-cd-deletions",
        description: "Prunes and cascades under Argo CD",
        fixture: Fixture::ArgoCd,
        filter: "test(=delivery::argo_cd::deletions)",
    },
    Group {
        name: "argo-cd-other",
        description: "All other tests with Argo CD",
        fixture: Fixture::ArgoCd,
        filter: ARGO_CD_TESTS,
    },
    Group {
        name: "node-checks",
        description: "Policy checks with conftest and Checkov in real Pods. Needs root",
        fixture: Fixture::NodeWithScanners,
        filter: "binary(=node) & test(/^checks::/)",
    },
    Group {
        name: "node-interruptions",
        description: "Outages, upgrades and killed Jobs in real Pods. Needs root",
        fixture: Fixture::Node,
        filter: "binary(=node) & test(/^(jobs|outage)::/)",
    },
    Group {
        name: "node-other",
        description: "All other ignored tests in real Pods. Needs root",
        fixture: Fixture::Node,
        filter: "binary(=node)",
    },
    Group {
        name: "flux",
        description: "The scenarios with Flux's controllers",
        fixture: Fixture::Flux,
        filter: "binary(=scenarios) & test(/flux|tofu_controller/)",
    },
    Group {
        name: "other-ignored-tests",
        description: "All other ignored tests, in every target",
        fixture: Fixture::ControlPlane,
        filter: "all()",
    },
];

pub(super) fn parts() -> Vec<Part> {
    let mut parts = Vec::new();
    // The part that builds the Dockerfile runs this test.
    let mut exclusions = format!(" & !({TUTORIAL})");
    for group in GROUPS {
        let work = Work::IgnoredTests {
            fixture: group.fixture,
            filter: format!("({}){exclusions}", group.filter),
        };
        parts.push(part(group.name, group.description, work));
        exclusions += &format!(" & !({})", group.filter);
    }
    parts
}
