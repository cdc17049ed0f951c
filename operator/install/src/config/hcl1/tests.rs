use super::*;

/// Renders a tree on one line.
fn render(node: &Node) -> String {
    match node {
        Node::Null => "nothing".to_owned(),
        Node::Bool(value) => value.to_string(),
        Node::Text(text) => format!("{text:?}"),
        Node::List(nodes) => {
            let nodes: Vec<String> = nodes.iter().map(render).collect();
            format!("[{}]", nodes.join(" "))
        }
        Node::Object(entries) => {
            let entries = entries.iter();
            let entries: Vec<String> = entries
                .map(|(name, node)| format!("{name}:{}", render(node)))
                .collect();
            format!("{{{}}}", entries.join(" "))
        }
    }
}

fn check(text: &str, want: Result<&str, (usize, &str)>) {
    let parsed = parse(text).map(|node| render(&node));
    match want {
        Ok(want) => assert_eq!(parsed.as_deref(), Ok(want), "{text}"),
        Err((line, part)) => {
            let error = parsed.unwrap_err();
            assert!(
                error.line == line && error.message.contains(part),
                "{text}: {error:?}"
            );
        }
    }
}

#[test]
fn items_can_share_a_line() {
    check("", Ok("{}"));
    check("a { b { c = \"/x\" } }", Ok("{a:{b:{c:\"/x\"}}}"));
    check(
        "a = 1 b = -2.5e3, \"c\" = true",
        Ok("{a:\"1\" b:\"-2.5e3\" c:true}"),
    );
    check("a \"x\" y { z = {} }\n", Ok("{a:{x:{y:{z:{}}}}}"));
    check(
        "a = [1, \"b\", [false], { c = 1 },]",
        Ok("{a:[\"1\" \"b\" [false] {c:\"1\"}]}"),
    );
    check(
        "# c\na /* b\n */ = 1 // d\nh.i-j = 0x1F",
        Ok("{a:\"1\" h.i-j:\"0x1F\"}"),
    );
    check(
        r#"a = "\t\"\\\u00e9" b = "${c("d")}%{e""#,
        Ok(r#"{a:"\t\"\\é" b:"${c(\"d\")}%{e"}"#),
    );
    check(
        "a = 1e+5 b = \"\\157\\x41\\303\\xa9\"",
        Ok("{a:\"1e+5\" b:\"oAé\"}"),
    );
    check("a = \"x\"\r\nb = <<E\r\ny\r\nE\r\n", Ok(r#"{a:"x" b:"y\n"}"#));
}

#[test]
fn the_closing_delimiter_sets_the_indentation_of_a_heredoc() {
    let heredoc = |text: &str, want: &str| {
        check(
            &format!("a = {text}\nb = 1"),
            Ok(&format!("{{a:{want:?} b:\"1\"}}")),
        );
    };
    heredoc("<<E\n x\n  y\nE", " x\n  y\n");
    heredoc("<<E\n x\n  E", " x\n  ");
    heredoc("<<-E\n  x\n    y\n  E", "x\n  y\n");
    heredoc("<<-E\n    x\n  E", "  x\n");
    // If any line lacks the indentation, no line is stripped.
    heredoc("<<-E\n x\n  y\n  E", " x\n  y\n");
    heredoc("<<-E\n  x\n\n  y\n  E", "  x\n\n  y\n");
    heredoc("<<-E\n\tx\n  E", "\tx\n");
    heredoc("<<E\nE", "");
    heredoc("<<E\nE E\nE x\nE", "E E\nE x\n");
}

#[test]
fn errors_report_their_line() {
    check("a", Err((1, "expected a value or a block")));
    check("\na {\n", Err((3, "closing brace")));
    check("a = \"b\n\"", Err((1, "unterminated string")));
    check("a = b", Err((1, "expected")));
    check("a = 1x", Err((1, "invalid number")));
    check("a b = 1", Err((1, "after the labels")));
    check("a = [1 2]", Err((1, "a comma")));
    check("}", Err((1, "expected an argument or block name")));
    check("a = \"\\q\"", Err((1, "invalid escape")));
    check("a = \"\\ud800\"", Err((1, "invalid Unicode escape")));
    check("a = \"${", Err((1, "unterminated ${")));
    check("/*", Err((1, "unterminated comment")));
    check("a = <<E F\nx\nE F\n", Err((1, "after the heredoc delimiter")));
    check("a = <<-\n-\n", Err((1, "expected a heredoc delimiter")));
    check("a+b = 1", Err((1, "expected an argument or block name")));
    check("a = -inf", Err((1, "invalid number")));
    check("a = 0x", Err((1, "invalid number")));
    check("a = \"\\400\"", Err((1, "invalid byte escape")));
    check("a = \"\\18\"", Err((1, "invalid byte escape")));
    check("a = \"\\x+1\"", Err((1, "invalid byte escape")));
    check("a = \"\\351\"", Err((1, "not valid UTF-8")));
    check("a = <<E\nx", Err((2, "unterminated heredoc")));
    check(&"a {".repeat(100_000), Err((1, "too deep")));
    check(&format!("{}{{}}", "a ".repeat(100_000)), Err((1, "too deep")));
    check(&"a b {".repeat(33), Err((1, "too deep")));
    check(
        &format!("{}{{}}", "a ".repeat(64)),
        Ok(&format!("{}{{}}{}", "{a:".repeat(64), "}".repeat(64))),
    );
    check(&format!("a = {}", "[".repeat(100_000)), Err((1, "too deep")));
}
