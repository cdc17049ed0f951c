//! The set operations, on examples and on seeded random sets.

use super::*;

#[test]
fn an_intersection_keeps_the_more_exact_side() {
    for (one, other, expected) in [
        ("delete a.b, create a.b", "delete a.b, update a.b", "delete a.b"),
        ("delete a.b", "delete a.b[0], delete a.bc", ""),
        ("delete *", "delete a.b, create a.c", "delete a.b"),
        ("delete a.b[*", "delete a.*, delete c.*", "delete a.b[*"),
    ] {
        assert_eq!(intersection(&parse(one), &parse(other)), parse(expected), "{one}");
        assert_eq!(intersection(&parse(other), &parse(one)), parse(expected), "{one}");
    }
}

#[test]
fn only_a_whole_plan_consumes_a_pattern() {
    for (held, applied, partly, wholly) in [
        ("delete a.b, create a.b", "delete a.b", "create a.b", "create a.b"),
        (
            "delete *, create *",
            "delete a.b",
            "delete *, create *",
            "create *",
        ),
        ("delete a.b[1]", "delete a.b[*", "delete a.b[1]", ""),
    ] {
        assert_eq!(remainder(&parse(held), &parse(applied), false), parse(partly));
        assert_eq!(remainder(&parse(held), &parse(applied), true), parse(wholly));
    }
}

#[test]
fn outputs_are_essential_only_alone() {
    assert_eq!(essential(&parse("output ids, create a.b")), parse("create a.b"));
    assert_eq!(essential(&parse("output ids")), parse("output ids"));
}

#[test]
fn a_large_resource_does_not_make_the_rest_inexact() {
    let mut changes = parse("create other.one, delete a.b[7]");
    (0..5000).for_each(|index| insert(&mut changes, CREATE, format!("a.b[{index}]")));
    assert_eq!(
        bounded(&changes, MAX_BYTES),
        parse("create a.b[*, create other.one, delete a.b[7]")
    );
}

#[test]
fn a_bounded_set_fits_and_loses_nothing() {
    let mut state = 1_u64;
    let mut below = |limit: usize| {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        usize::try_from(state >> 33).unwrap() % limit
    };
    for _ in 0..200 {
        let mut changes = ChangeSet::new();
        for _ in 0..below(60) {
            let parts = ["module.", "a.", "b", "[", "]", "\"é.*\"", "0", "1"];
            let address = String::from_iter((0..=below(8)).map(|_| parts[below(parts.len())]));
            insert(&mut changes, ACTIONS[below(ACTIONS.len())], address);
        }
        let limit = 80 + below(600);
        let smaller = bounded(&changes, limit);
        assert!(size(&smaller) <= limit, "{smaller:?}");
        assert_eq!(filter(&changes, includes(&smaller)), changes);
        assert_eq!(bounded(&smaller, limit), smaller);
    }
}
