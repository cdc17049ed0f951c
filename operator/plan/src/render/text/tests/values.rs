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

#[test]
fn a_marked_collection_shows_each_block_and_warns_only_if_its_sensitivity_changes() {
    let (none, sensitive, mask) = (Marks::NONE, Marks::SENSITIVE, display_mask());
    let (three, one) = (
        r#"[{"via": "hush1"}, {"via": "hush2"}, {"via": "hush3"}]"#,
        r#"[{"via": "hush1"}]"#,
    );
    let other = r#"[{"via": "hush4"}]"#;
    for (name, sides, marks, signs, warnings) in [
        ("seal", ["[]", three], [none, sensitive], "+++", 0),
        ("seal", [three, one], [sensitive, sensitive], "--", 0),
        ("seal", [three, one], [sensitive, none], "~--", 1),
        ("seal", [one, other], [none, sensitive], "-+", 1),
        ("seal", [three, one], [mask, none], "--", 0),
        ("seal", [one, three], [none, mask], "++", 0),
        ("seal", [one, one], [mask, sensitive], "~", 1),
        ("rule", [other, three], [sensitive, sensitive], "~++", 0),
        (
            "zone",
            [r#"{"hush1": {}}"#, r#"{"hush2": {}}"#],
            [sensitive, sensitive],
            "-+",
            0,
        ),
    ] {
        let mut update = change("kiln_pot.a", Action::Update, "{}", "{}");
        [update.before, update.after] = [0, 1].map(|side| {
            object(&format!(r#"{{"{name}": {}}}"#, sides[side]))
                .mark_paths(&[(Path::root().attr(name), marks[side])])
        });
        let text = render(&plan(vec![update]), &schemas(), Style::Plain);
        let opening = format!(" {name} {{");
        let shown = String::from_iter(text.lines().filter_map(|line| line.trim().strip_suffix(&opening)));
        assert_eq!(
            (&*shown, text.matches("Warning").count()),
            (signs, warnings),
            "{text}"
        );
        assert!(!text.contains("hush"), "{text}");
    }
}
