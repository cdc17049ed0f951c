//! Finds relative Markdown links whose file or heading does not exist.

use std::collections::{BTreeMap, BTreeSet};

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};

/// Returns one message for each broken link. `paths` lists every file in the repository, including binary files.
pub(super) fn check(files: &BTreeMap<String, String>, paths: &[String]) -> Vec<String> {
    let pages = || files.iter().filter(|(path, _)| path.ends_with(".md"));
    let anchors: BTreeMap<_, _> = pages().map(|(path, text)| (path, anchors(text))).collect();
    let exists = |target: &String| {
        paths
            .iter()
            .any(|path| std::path::Path::new(path).starts_with(target))
    };
    let mut errors = Vec::new();
    for (page, text) in pages() {
        for (event, range) in Parser::new_ext(text, Options::ENABLE_TABLES).into_offset_iter() {
            let Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) = event else {
                continue;
            };
            let (file, anchor) = dest_url.split_once('#').unwrap_or((&dest_url, ""));
            if file.contains([':', '@']) {
                continue;
            }
            let missing = match resolve(page, file)
                .filter(exists)
                .map(|target| anchors.get(&target))
            {
                None => "file",
                Some(Some(known)) if !anchor.is_empty() && !known.contains(anchor) => "heading",
                Some(_) => continue,
            };
            let line = text[..range.start].matches('\n').count() + 1;
            errors.push(format!(
                "{page}:{line}: broken link {dest_url}: no such {missing}"
            ));
        }
    }
    errors
}

/// The target's path from the repository root, or `None` if it is outside the repository.
pub(crate) fn resolve(page: &str, link: &str) -> Option<String> {
    let mut parts: Vec<&str> = page.split('/').collect();
    if link.starts_with('/') {
        parts.clear();
    } else if !link.is_empty() {
        parts.pop();
    }
    for part in link.split('/') {
        match part {
            "" | "." => {}
            ".." => {
                parts.pop()?;
            }
            name => parts.push(name),
        }
    }
    Some(parts.join("/"))
}

/// The anchors that GitHub generates for the headings of a page.
fn anchors(text: &str) -> BTreeSet<String> {
    let mut anchors = BTreeSet::new();
    let mut title = String::new();
    for event in Parser::new_ext(text, Options::ENABLE_TABLES) {
        match event {
            Event::Start(Tag::Heading { .. }) => title.clear(),
            Event::Text(part) | Event::Code(part) => title.push_str(&part),
            Event::End(TagEnd::Heading(_)) => {
                let mut slug = title.to_lowercase().replace(' ', "-");
                slug.retain(|c| c.is_alphanumeric() || c == '-' || c == '_');
                let (mut anchor, mut repeat) = (slug.clone(), 0);
                while !anchors.insert(anchor) {
                    repeat += 1;
                    anchor = format!("{slug}-{repeat}");
                }
            }
            _ => {}
        }
    }
    anchors
}

#[cfg(test)]
mod tests {
    use super::*;

    fn errors(text: &str) -> Vec<String> {
        let readme = "# The `spec.mode` field\n## Use\n## Use\n```sh\n# comment\n```";
        let files = [
            ("README.md".into(), readme.into()),
            ("docs/a.md".into(), format!("# Own\n{text}")),
        ];
        check(
            &files.into(),
            &["README.md", "docs/a.md", "images/x.png"].map(String::from),
        )
    }

    #[test]
    fn valid_links_and_code_are_accepted() {
        for link in [
            "#own",
            "../README.md#the-specmode-field",
            "/README.md#use-1",
            "../images/",
            "https://a.test",
        ] {
            assert_eq!(errors(&format!("[x]({link}) `[x](code)`")), [""; 0]);
        }
    }

    #[test]
    fn missing_files_and_headings_are_reported() {
        for (link, missing) in [
            ("README.md", "file"),
            ("../image", "file"),
            ("../../README.md", "file"),
            ("#use", "heading"),
            ("../README.md#comment", "heading"),
            ("../README.md#use-2", "heading"),
        ] {
            for text in [format!("[x]({link})"), format!("![x][y]\n\n[y]: {link}")] {
                assert_eq!(
                    errors(&text),
                    [format!("docs/a.md:2: broken link {link}: no such {missing}")]
                );
            }
        }
    }
}
