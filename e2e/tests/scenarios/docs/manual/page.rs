//! Extracts the code blocks of a Markdown page, and the comments that mark them as examples. Pure.

use anyhow::{Context, Result, bail, ensure};

/// A fenced code block.
#[derive(Debug)]
pub(crate) struct Block {
    pub(crate) page: String,
    /// The line number of the opening fence.
    pub(crate) line: usize,
    pub(crate) language: String,
    pub(crate) text: String,
    /// The name in the enclosing `<!-- example: NAME -->` region.
    pub(crate) example: Option<String>,
    /// Whether the block follows `<!-- fails -->`.
    pub(crate) must_fail: bool,
}

impl Block {
    pub(crate) fn location(&self) -> String {
        format!("{}:{}", self.page, self.line)
    }

    /// The relative path in a first line such as `# app/main.tf`.
    pub(crate) fn file_name(&self) -> Option<&str> {
        let path = self.text.lines().next()?.strip_prefix("# ")?;
        let is_name = |name: &str| {
            !name.is_empty()
                && !name.ends_with('.')
                && name
                    .chars()
                    .all(|c| c.is_ascii_alphanumeric() || "._-".contains(c))
        };
        (path.contains('.') && path.split('/').all(is_name)).then_some(path)
    }
}

/// Returns all blocks of a page. A misplaced marker is an error, because it could leave an example untested.
pub(crate) fn parse(page: &str, markdown: &str) -> Result<Vec<Block>> {
    let (mut blocks, mut example, mut must_fail) = (Vec::new(), None, false);
    let mut lines = (1..).zip(markdown.lines());
    while let Some((line, text)) = lines.next() {
        let trimmed = text.trim();
        let language = trimmed.trim_start_matches('`');
        if trimmed.starts_with("```") && !language.contains('`') {
            let fence = &trimmed[..trimmed.len() - language.len()];
            let indent = &text[..text.len() - text.trim_start().len()];
            let text = read_block(lines.by_ref().map(|(_, text)| text), fence, indent)
                .with_context(|| format!("{page}:{line}: the code block is not closed"))?;
            ensure!(
                !must_fail || language == "sh",
                "{page}:{line}: only an sh block can fail"
            );
            blocks.push(Block {
                page: page.to_owned(),
                line,
                language: language.to_owned(),
                text,
                example: example.map(str::to_owned),
                must_fail: std::mem::take(&mut must_fail),
            });
        } else if let Some(comment) = trimmed.strip_prefix("<!--") {
            let words = Vec::from_iter(comment.trim_end_matches("-->").split_whitespace());
            match (words.as_slice(), example) {
                (["example:", name], None) => example = Some(*name),
                (["example:", _], Some(open)) => bail!("{page}:{line}: example {open} is not closed"),
                (["fails"], Some(_)) => must_fail = true,
                (["end"], Some(_)) if !must_fail => example = None,
                (["end" | "fails"], _) => bail!("{page}:{line}: unexpected {trimmed}"),
                _ => {}
            }
        }
    }
    match example {
        Some(open) => bail!("{page}: example {open} is not closed"),
        None => Ok(blocks),
    }
}

fn read_block<'a>(lines: impl Iterator<Item = &'a str>, fence: &str, indent: &str) -> Option<String> {
    let mut text = String::new();
    for line in lines {
        if line.trim() == fence {
            return Some(text);
        }
        text.extend([line.strip_prefix(indent).unwrap_or(line), "\n"]);
    }
    None
}

#[test]
fn markers_apply_to_the_blocks_that_they_enclose() -> Result<()> {
    let markdown = "<!-- example: a -->\n<!-- fails -->\n```sh\nfalse\n```\n  ```text\n   b\n  ```\n<!-- end -->\n\
                    ````markdown\n<!-- end -->\n```\n````\n";
    let blocks = parse("a.md", markdown)?;
    let found = blocks.iter().map(|block| {
        (
            block.line,
            block.text.as_str(),
            block.example.as_deref(),
            block.must_fail,
        )
    });
    assert_eq!(
        Vec::from_iter(found),
        [
            (3, "false\n", Some("a"), true),
            (6, " b\n", Some("a"), false),
            (10, "<!-- end -->\n```\n", None, false)
        ]
    );
    Ok(())
}

#[test]
fn unclosed_regions_and_misplaced_markers_are_errors() {
    for (markdown, expected) in [
        ("<!-- example: a -->", "a.md: example a is not closed"),
        (
            "<!-- example: a -->\n<!-- example: b -->",
            "a.md:2: example a is not closed",
        ),
        (
            "<!-- exmaple: a -->\n<!-- end -->",
            "a.md:2: unexpected <!-- end -->",
        ),
        ("<!-- fails -->", "a.md:1: unexpected <!-- fails -->"),
        (
            "<!-- example: a -->\n<!-- fails -->\n```text\n```",
            "a.md:3: only an sh block can fail",
        ),
        ("```sh\ntrue", "a.md:1: the code block is not closed"),
    ] {
        assert_eq!(parse("a.md", markdown).unwrap_err().to_string(), expected);
    }
}

#[test]
fn only_a_relative_path_is_a_file_name() -> Result<()> {
    for (comment, is_file) in [
        ("app/main.tf", true),
        ("Edit main.tf", false),
        ("Optional.", false),
        ("/main.tf", false),
        ("../main.tf", false),
    ] {
        let blocks = parse("a.md", &format!("```hcl\n# {comment}\n```"))?;
        assert_eq!(blocks[0].file_name(), is_file.then_some(comment));
    }
    Ok(())
}
