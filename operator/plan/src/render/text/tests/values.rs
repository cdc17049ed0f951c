//! Absent values, line endings and the order of set members.

use super::*;

#[test]
fn a_value_that_is_absent_on_both_sides_is_null() {
    assert_eq!(
        layout::print(
            &compare::values([None, None]),
            View::Change,
            Painter(Style::Plain)
        ),
        "null"
    );
}

#[test]
fn heredocs_show_line_endings_without_control_characters() {
    for (before, after, expected) in [
        (None, "hi\n", "<<-EOT|hi|EOT"),
        (None, "a\r\nb\r\n", r"<<-EOT|a\r|b\r|EOT"),
        (Some("a\r\nb\n"), "a\nb\n", r"<<-EOT|- a\r|+ a|b|EOT"),
        (Some("a"), "a\n", "<<-EOT|a|+|EOT"),
        (None, "a\rb\n", r#""a\rb\n""#),
        (None, "a\nb\r", r#""a\nb\r""#),
        (Some("a\\r\n"), "a\r\n", r#""a\\r\n" -> "a\r\n""#),
    ] {
        let diff = compare::values([before.map(Value::string).as_ref(), Some(&Value::string(after))]);
        let text = layout::print(&diff, View::Change, Painter(Style::Plain));
        assert!(!text.contains('\r'), "{text:?}");
        assert_eq!(
            text.lines().map(str::trim).collect::<Vec<_>>().join("|"),
            expected
        );
    }
}

#[test]
fn removed_set_blocks_precede_added_ones() {
    let before = r#"{"seal": [{"port": 2}, {"port": 4}]}"#;
    let after = r#"{"seal": [{"port": 1}, {"port": 3}]}"#;
    let plan = plan(vec![change("kiln_pot.a", Action::Update, before, after)]);
    let text = render(&plan, &schemas(), Style::Plain);
    let signs: String = text
        .lines()
        .filter_map(|line| line.trim().strip_suffix(" seal {"))
        .collect();
    assert_eq!(signs, "--++");
}
