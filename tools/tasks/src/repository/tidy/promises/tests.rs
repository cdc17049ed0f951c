//! The whole rule, on a small repository with one promise of each kind.

use std::collections::BTreeMap;

use super::*;

const TESTS: &str = "e2e/tests/main.rs";
const GUARANTEES: &str = "docs/reference/guarantees.md";
const POLICY: &str = "charts/ashlar/templates/policy.yaml";
const REPOSITORY: [(&str, &str); 9] = [
    (GUARANTEES, "1. **First.**\n   1. A step.\n\n- A remark.\n"),
    ("tests/upgrade/README.md", ""),
    ("tests/upgrade/v1/local/plan.json", ""),
    ("tests/upgrade/v1/local/states/one.json", ""),
    (
        POLICY,
        "validations:\n  {{- /* Rule: a/b */}}\n  - expression: c\n",
    ),
    (
        "docs/console.md",
        "### Access rules\n| Name |\n|---|\n| `session` |\n",
    ),
    (
        "operator/console/src/pages.rs",
        "fn a() { b.route(\"/\", get(inbox)); }",
    ),
    (
        "operator/console/src/cluster/access.rs",
        "enum Credentials { Token(String) }",
    ),
    (
        "e2e/tests/all.rs",
        concat!(
            "// Guards: guarantee first, format v1/local, admission a/b\n",
            "// Guards: console session, route inbox, credentials Token\n",
            "#[test]\nfn all() {}",
        ),
    ),
];

/// The coverage of `REPOSITORY` after adding or replacing some files.
fn coverage(changes: &[(&str, &str)]) -> Coverage {
    let files = REPOSITORY.iter().chain(changes);
    let files = BTreeMap::from_iter(files.map(|(path, text)| (path.to_string(), text.to_string())));
    let sources = Sources {
        files: &files,
        test_roots: &[TESTS, "e2e/tests/all.rs"].map(str::to_owned).into(),
    };

    Coverage::read(&sources, &Vec::from_iter(files.keys().cloned())).unwrap()
}

/// Each violation must start with its expected text.
#[track_caller]
fn check(changes: &[(&str, &str)], expected: &[&str]) {
    let violations = coverage(changes).violations();

    assert_eq!(violations.len(), expected.len(), "{changes:?}: {violations:#?}");
    for (violation, start) in violations.iter().zip(expected) {
        assert!(violation.starts_with(start), "{changes:?}: {violation}");
    }
}

#[test]
fn a_repository_whose_promises_all_have_tests_is_accepted() {
    check(&[], &[]);
}

#[test]
fn a_new_promise_of_any_kind_needs_a_test() {
    let rules = "### Access rules\n| Name |\n|---|\n| `session` |\n| `reads` |\n";
    let mutation = "mutations:\n  {{- /* Rule: d/e */}}\n  - patchType: JSONPatch\n";

    for (path, text, expected) in [
        (
            GUARANTEES,
            "1. First\n\n## B\n\n2. Second\n",
            ":5: guarantee second has no test",
        ),
        // The inserted item takes the number of an existing one, but not its tests.
        (
            GUARANTEES,
            "1. **A plan's digest lasts.** Details.\n2. **First.**\n",
            ":1: guarantee a-plans-digest-lasts has no test",
        ),
        (
            "tests/upgrade/v1/state.json",
            "",
            ": format v1/state.json has no test",
        ),
        (
            "tests/upgrade/digests.json",
            "",
            ": format digests.json has no test",
        ),
        (
            "charts/ashlar/templates/new.yaml",
            mutation,
            ":3: admission d/e has no test",
        ),
        ("docs/console.md", rules, ":5: console reads has no test"),
        (
            "operator/console/src/new.rs",
            "fn a() { b.route(\"/c\", post(c::d)); }",
            ":1: route c::d has no test",
        ),
        (
            "operator/console/src/cluster/access.rs",
            "enum Credentials { Token(String),\nProxy }",
            ":2: credentials Proxy has no test",
        ),
    ] {
        check(&[(path, text)], &[&format!("{path}{expected}")]);
    }
}

#[test]
fn a_promise_needs_one_test_that_ci_runs() {
    let guarantees = (GUARANTEES, "1. First\n2. Second\n");
    let ignored = "// Guards: guarantee second\n#[test]\n#[ignore]\nfn long() {}\n";
    let running = "// Guards: guarantee second\n#[test]\nfn short() {}\n";
    let start = format!(
        "{GUARANTEES}:2: CI runs no test of guarantee second; link another test, or make CI run one of these"
    );

    check(
        &[guarantees, (TESTS, ignored)],
        &[&format!("{start}: {TESTS}:1 long (ignored)")],
    );
    check(
        &[guarantees, ("e2e/examples/main.rs", running)],
        &[&format!("{start}: e2e/examples/main.rs:1 short (excluded by")],
    );
    check(&[guarantees, (TESTS, &format!("{ignored}{running}"))], &[]);
}

#[test]
fn a_link_is_directly_above_the_attributes_of_a_test() {
    let link = "// Guards: guarantee first";
    let detached = format!("{TESTS}:1: the link belongs to no test");

    for text in [
        format!("/// A test.\n{link}\n#[tokio::test]\nasync fn a() {{}}"),
        format!("{link}\n/// A test.\n#[test]\nfn a() {{}}"),
        format!("mod tests {{\n    {link}\n    #[test]\n    fn a() {{}}\n}}"),
    ] {
        check(&[(TESTS, &text)], &[]);
    }

    for below in [
        "",
        "\n#[test]\nfn a() {}",
        "#[inline]\nfn a() {}",
        "// #[test]\nfn a() {}",
    ] {
        check(&[(TESTS, &format!("{link}\n{below}"))], &[&detached]);
    }
}

#[test]
fn a_link_names_existing_promises() {
    let malformed = "the link is malformed";

    for (link, expected) in [
        (
            "// Guards: guarantee first, guarantee second",
            "docs/reference/guarantees.md does not define guarantee second",
        ),
        ("// Guards: format v1", "tests/upgrade/ does not define format v1"),
        (
            "// Guards: guarantees first",
            r#""guarantees first" is not a promise"#,
        ),
        (
            "// Guards: guarantee first, second",
            r#""second" is not a promise"#,
        ),
        ("// Guards: guarantee first,", r#""" is not a promise"#),
        ("// Guards:", malformed),
        ("// guard: guarantee first", malformed),
        ("/// Guards: guarantee first", malformed),
    ] {
        let text = format!("{link}\n#[test]\nfn a() {{}}");

        check(&[(TESTS, &text)], &[&format!("{TESTS}:1: {expected}")]);
    }
}

#[test]
fn two_promises_cannot_share_a_name() {
    let copy = "validations:\n  {{- /* Rule: a/b */}}\n  - expression: d\n";
    let path = "charts/ashlar/templates/second.yaml";

    check(
        &[(path, copy)],
        &[&format!("{path}:3: {POLICY}:3 already defines admission a/b")],
    );
}

#[test]
fn a_source_without_promises_is_reported() {
    check(
        &[("docs/console.md", "### Another heading\n")],
        &[
            "docs/console.md: found no promise of the kind `console`",
            "e2e/tests/all.rs:2: docs/console.md does not define console session",
        ],
    );
}

#[test]
fn the_list_has_each_promise_with_its_tests() {
    let ignored = "// Guards: guarantee first\n#[test]\n#[ignore]\nfn long() {}\n";

    let list = coverage(&[(GUARANTEES, "1. First\n2. Second\n"), (TESTS, ignored)]).to_string();

    assert_eq!(
        Vec::from_iter(list.lines().take(6)),
        [
            "guarantee first (docs/reference/guarantees.md:1)",
            "    e2e/tests/all.rs:1 all",
            "    e2e/tests/main.rs:1 long (ignored)",
            "guarantee second (docs/reference/guarantees.md:2)",
            "    no test",
            "format v1/local (tests/upgrade/v1/local)",
        ]
    );
}
