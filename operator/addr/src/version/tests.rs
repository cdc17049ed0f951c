use super::*;

fn version(text: &str) -> Version {
    text.parse().unwrap()
}

/// Checks which candidates are allowed under the rules for providers, and under those for modules and Terraform.
fn check(constraints: &str, candidates: &str, providers: &str, others: &str) {
    let parsed: Constraints = constraints.parse().unwrap();
    let allowed = |allows: &dyn Fn(&Version) -> bool| {
        candidates
            .split_whitespace()
            .filter(|candidate| allows(&version(candidate)))
            .collect::<Vec<_>>()
            .join(" ")
    };
    assert_eq!(
        allowed(&|v| parsed.allow_provider(v)),
        providers,
        "providers: {constraints}"
    );
    assert_eq!(allowed(&|v| parsed.allow(v)), others, "others: {constraints}");
}

#[test]
fn operators_select_the_expected_versions() {
    let all = "0.9.0 1.0.0 1.2.0 1.2.3 1.3.0 2.0.0";
    check("1.2.3", all, "1.2.3", "1.2.3");
    check("= 1.2", all, "1.2.0", "1.2.0");
    check(
        "!= 1.2.3",
        all,
        "0.9.0 1.0.0 1.2.0 1.3.0 2.0.0",
        "0.9.0 1.0.0 1.2.0 1.3.0 2.0.0",
    );
    check("> 1.2.3", all, "1.3.0 2.0.0", "1.3.0 2.0.0");
    check(">=1.2.3, <2", all, "1.2.3 1.3.0", "1.2.3 1.3.0");
    check("<= 1.0.0", all, "0.9.0 1.0.0", "0.9.0 1.0.0");
    check("~> 1.2", all, "1.2.0 1.2.3 1.3.0", "1.2.0 1.2.3 1.3.0");
    check("~> 1.2.0", all, "1.2.0 1.2.3", "1.2.0 1.2.3");
    // The two sets of rules differ here.
    check(
        "~> 1",
        all,
        "1.0.0 1.2.0 1.2.3 1.3.0",
        "1.0.0 1.2.0 1.2.3 1.3.0 2.0.0",
    );
}

#[test]
fn prereleases_must_be_requested_explicitly() {
    let all = "1.0.0-beta1 1.0.0-beta2 1.0.0 1.1.0-rc.1 1.1.0";
    check(">= 0.1", all, "1.0.0 1.1.0", "1.0.0 1.1.0");
    check("1.0.0-beta1", all, "1.0.0-beta1", "1.0.0-beta1");
    check(
        ">= 1.0.0-beta1",
        all,
        "1.0.0 1.1.0",
        "1.0.0-beta1 1.0.0-beta2 1.0.0 1.1.0",
    );
    check("~> 1.0.0-beta1", all, "1.0.0", "1.0.0-beta1 1.0.0-beta2");
    check("~> 1.0.0, 1.1.0-rc.1", all, "1.1.0-rc.1", "");
    check("~> 0.9, 1.0.0-beta1", all, "1.0.0-beta1", "");
    check("~> 0.9.0, 1.0.0-beta1", all, "", "");
    check("= 1.0.0-beta1, >= 0.1", all, "1.0.0-beta1", "");
}

#[test]
fn versions_sort_by_semver_precedence() {
    let texts = [
        "1.0.0-7",
        "1.0.0-dev",
        "1.0.0-dev.9",
        "1.0.0-dev.30",
        "1.0.0-dev.arm",
        "1.0.0-nightly",
        "1.0.0",
        "1.0.1",
        "1.10.0",
    ];
    let mut sorted: Vec<Version> = texts.iter().rev().map(|text| version(text)).collect();
    sorted.sort();
    assert_eq!(sorted.iter().map(ToString::to_string).collect::<Vec<_>>(), texts);
}

#[test]
fn versions_and_constraints_are_parsed_and_normalized() {
    for (text, formatted) in [
        ("v1.2", "1.2.0"),
        ("1.2.3.4", "1.2.3.4"),
        ("1.2.3beta", "1.2.3-beta"),
        ("1.2.3+x.1", "1.2.3+x.1"),
    ] {
        assert_eq!(version(text).to_string(), formatted);
    }
    let formatted = |text: &str| text.parse::<Constraints>().unwrap().to_string();
    assert_eq!(formatted(">=1.2,<  2, =3"), ">= 1.2, < 2, 3");
    for bad in [
        "",
        "x",
        "1.",
        "1..2",
        "1.2.3-",
        "1.2.3-a..b",
        "99999999999999999999",
        "-1",
    ] {
        assert!(bad.parse::<Version>().is_err(), "{bad}");
    }
    for bad in ["", ">= 1,", "=> 1", "~ 1", ">= 1 < 2"] {
        assert!(bad.parse::<Constraints>().is_err(), "{bad}");
    }
}

#[test]
fn canonical_form_is_sorted_padded_and_deduplicated() {
    for (text, expected) in [
        ("< 7, >= 4.1, >= 4.1.0", ">= 4.1.0, < 7.0.0"),
        ("~> 4, ~> 4.0.0, = 4", "4.0.0, ~> 4.0.0, ~> 4.0"),
        (
            "!= 4, < 4, <= 4, >= 4, > 4",
            "> 4.0.0, >= 4.0.0, <= 4.0.0, < 4.0.0, != 4.0.0",
        ),
    ] {
        assert_eq!(text.parse::<Constraints>().unwrap().canonical(), expected);
    }
}
