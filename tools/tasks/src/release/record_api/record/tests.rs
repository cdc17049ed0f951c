//! Merges small releases, and compares the text of the resulting record.

use super::parse::Malformed;
use super::*;
use crate::release::record_api::assertion::Implementation;

const POINT: &str = "ashlar_api::Point";
const DRAW: &str = "ashlar_api::Draw";

fn field(name: &str) -> Assertion {
    let signature = "(value: Point)".to_owned();
    Frame::Statements { signature }.assert(format!("let _ = &value.{name};"))
}

fn implements(bound: &str) -> Assertion {
    let frame = Frame::Traits {
        signature: "<T>(value: Point<T>)".to_owned(),
        where_clause: " where T: Send + Sync".to_owned(),
    };
    frame.assert(bound)
}

fn variant(name: &str) -> Assertion {
    let path = POINT.to_owned();
    Frame::Variants { path }.assert(name)
}

fn draw() -> Implementation {
    Implementation {
        path: DRAW.to_owned(),
        where_clause: " where Self: Send".to_owned(),
    }
}

fn release<const N: usize>(paths: [(&str, Vec<Assertion>); N]) -> Assertions {
    paths
        .map(|(path, assertions)| (path.to_owned(), assertions))
        .into()
}

/// Merges two releases of one path, and compares the lines that follow its import.
fn check(path: &str, first: Vec<Assertion>, second: Vec<Assertion>, expected: &[&str]) {
    let mut record = Record::default();
    record.merge("1111111", release([(path, first)]));
    record.merge("2222222", release([(path, second)]));

    let files = render::files(&record);
    let lines: Vec<_> = files["api.rs"].lines().skip(3).collect();
    assert_eq!(lines, expected);
}

#[test]
fn a_new_statement_joins_its_block_and_a_removed_one_stays() {
    check(
        POINT,
        vec![field("x"), field("y")],
        vec![field("z"), field("x")],
        &[
            "fn members_Point_0(value: Point) {",
            "    let _ = &value.x;",
            "    let _ = &value.y;",
            "    let _ = &value.z;",
            "}",
        ],
    );
}

#[test]
fn new_traits_and_variants_start_a_new_line() {
    check(
        POINT,
        vec![variant("A"), implements("Send"), implements("Clone")],
        vec![
            variant("A"),
            variant("B"),
            variant("C"),
            implements("Copy"),
            implements("Send"),
        ],
        &[
            "use ashlar_api::Point::{A as _};",
            "fn traits_Point_1<T>(value: Point<T>) -> impl Send + Clone where T: Send + Sync { value }",
            "use ashlar_api::Point::{B as _, C as _};",
            "fn traits_Point_3<T>(value: Point<T>) -> impl Copy where T: Send + Sync { value }",
        ],
    );
}

#[test]
fn a_changed_signature_is_added_to_the_recorded_one() {
    check(
        "ashlar_api::io::load",
        vec![Frame::PLAIN_FUNCTION.assert("(a0: &str) { load(a0) }")],
        vec![Frame::PLAIN_FUNCTION.assert("(a0: impl AsRef<str>) { load(a0) }")],
        &[
            "fn check_io__load_0(a0: &str) { load(a0) }",
            "fn check_io__load_1(a0: impl AsRef<str>) { load(a0) }",
        ],
    );
}

#[test]
fn a_new_required_method_does_not_repair_the_recorded_implementation() {
    let frame = Frame::RequiredMethods(draw());
    check(
        DRAW,
        vec![frame.assert("fn draw() {}")],
        vec![frame.assert("fn draw() {}\nfn fill() {}")],
        &[
            "struct required_Draw_0<T>(T);",
            "impl<T> ashlar_api::Draw for required_Draw_0<T> where Self: Send {",
            "    fn draw() {}",
            "}",
            "struct required_Draw_1<T>(T);",
            "impl<T> ashlar_api::Draw for required_Draw_1<T> where Self: Send {",
            "    fn draw() {}",
            "    fn fill() {}",
            "}",
        ],
    );
}

#[test]
fn an_implementation_defines_each_method_once() {
    let frame = Frame::AllMethods(draw());
    check(
        DRAW,
        vec![frame.assert("fn draw<A>(_: A) {}")],
        vec![frame.assert("fn draw<B>(_: B) {}"), frame.assert("fn fill() {}")],
        &[
            "struct all_Draw_0<T>(T);",
            "impl<T> ashlar_api::Draw for all_Draw_0<T> where Self: Send {",
            "    fn draw<A>(_: A) {}",
            "    fn fill() {}",
            "}",
        ],
    );
}

#[test]
fn an_assertion_that_two_paths_report_is_recorded_once() {
    let mut record = Record::default();
    let assertions = release([
        (DRAW, vec![implements("Draw")]),
        (POINT, vec![implements("Draw")]),
    ]);
    record.merge("1111111", assertions);

    assert_eq!(render::files(&record)["api.rs"].matches("impl Draw").count(), 1);
}

#[test]
fn a_merge_reports_new_and_extended_paths_and_retains_removed_ones() {
    let mut record = Record::default();
    let first = release([(DRAW, vec![]), (POINT, vec![]), ("ashlar_old::gone", vec![])]);
    record.merge("1111111", first);

    let second = release([
        (DRAW, vec![]),
        (POINT, vec![field("x")]),
        ("ashlar_new::run", vec![]),
    ]);
    let additions = record.merge("2222222", second);

    assert_eq!(additions.new_paths, ["ashlar_new::run"]);
    assert_eq!(additions.extended_paths, [POINT]);

    let files = render::files(&record);
    assert!(files["old.rs"].contains("use ashlar_old::gone as _;"));
    assert!(files[INDEX].ends_with("//! - 1111111\n//! - 2222222\n\nmod api;\nmod new;\nmod old;\n"));
}

#[test]
fn a_second_merge_of_every_kind_of_assertion_changes_nothing() {
    let qualifiers = "async ".to_owned();
    let assertions = vec![
        field("x"),
        field("y"),
        variant("A"),
        variant("B"),
        implements("From<Box<dyn Fn() -> u8 + Send>>"),
        implements("Send"),
        Frame::Alias.assert("(value: A) -> B { value }"),
        Frame::Constant.assert("fn(u8) = LIMIT"),
        Frame::Function { qualifiers }.assert("<T>(a0: T) -> impl Send { load(a0).await }"),
        Frame::RequiredMethods(draw()).assert(""),
        Frame::RequiredMethods(draw()).assert("fn draw() {}\nfn fill() {}"),
        Frame::AllMethods(draw()).assert("fn draw() {}"),
    ];
    let assertions = release([(POINT, assertions)]);

    let mut written = Record::default();
    written.merge("1111111a", assertions.clone());
    let mut read = parse::record(&render::files(&written)).unwrap();
    assert_eq!(read, written);

    for commit in ["1111111", "1111111a", "1111111ab"] {
        assert_eq!(read.merge(commit, assertions.clone()), Additions::default());
        assert_eq!(read, written);
    }
}

#[test]
fn edited_code_is_an_error() {
    for (text, line) in [
        ("fn check_a_0() {}", 1),
        ("use a::b as _;\nfn by_hand() {}", 2),
        ("use a::b as _;\nfn check_b_0() {\n    b()\n}", 2),
        ("use a::b as _;\n\nfn members_b_0() {\n    b();", 3),
        ("use a::b as _;\nfn members_b_0() {\nb();\n}", 2),
    ] {
        let file = "a.rs".to_owned();
        let files = Files::from([(file.clone(), text.to_owned())]);
        assert_eq!(parse::record(&files), Err(Malformed { file, line }), "{text}");
    }
}
