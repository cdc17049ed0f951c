//! Derives mdBook's navigation from the manual's index, and adapts the links of a page to the site. Pure.

use std::collections::BTreeSet;

use anyhow::{Context, Result};
use pulldown_cmark::{Event, Options, Parser, Tag};

use crate::repository::tidy::links::resolve;

pub(super) const INDEX: &str = "docs/README.md";

/// Paths are relative to the repository root.
pub(super) struct Book<'a> {
    /// The text of mdBook's `SUMMARY.md`.
    pub(super) summary: String,
    pub(super) pages: BTreeSet<String>,
    source_url: &'a str,
}

pub(super) struct Page {
    pub(super) text: String,
    pub(super) images: Vec<String>,
}

/// The path of a file within the site.
pub(super) fn location(path: &str) -> String {
    path.trim_start_matches("docs/").replace("README.md", "index.md")
}

impl<'a> Book<'a> {
    /// Each second-level heading of the index becomes a part, and each list item that starts with a link becomes a page.
    pub(super) fn new(index: &str, source_url: &'a str) -> Result<Self> {
        let mut summary = vec![format!("[Overview]({})", location(INDEX))];
        let mut pages = BTreeSet::from([INDEX.to_owned()]);
        for line in index.lines() {
            if let Some(part) = line.strip_prefix("## ") {
                summary.push(format!("\n# {part}\n"));
            } else if let Some((title, rest)) =
                line.strip_prefix("- [").and_then(|item| item.split_once("]("))
            {
                let path = rest.split_once(')').and_then(|(link, _)| resolve(INDEX, link));
                let path = path.with_context(|| format!("{INDEX}: invalid link in {line:?}"))?;
                summary.push(format!("- [{title}]({})", location(&path)));
                pages.insert(path);
            }
        }
        Ok(Self {
            summary: summary.join("\n"),
            pages,
            source_url: source_url.trim_end_matches('/'),
        })
    }

    /// Points each relative link to the site's copy of its target, or to the repository if the site has no copy.
    pub(super) fn page(&self, path: &str, source: &str) -> Result<Page> {
        let root = "../".repeat(location(path).matches('/').count());
        let (mut edits, mut images) = (Vec::new(), Vec::new());
        for (event, range) in Parser::new_ext(source, Options::ENABLE_TABLES).into_offset_iter() {
            let (url, is_image) = match event {
                Event::Start(Tag::Link { dest_url, .. }) => (dest_url, false),
                Event::Start(Tag::Image { dest_url, .. }) => (dest_url, true),
                _ => continue,
            };
            let (file, anchor) = url.split_at(url.find('#').unwrap_or(url.len()));
            if file.is_empty() || file.contains([':', '@']) {
                continue;
            }
            let target =
                resolve(path, file).with_context(|| format!("{path}: {url} is outside the repository"))?;
            let replacement = match is_image || self.pages.contains(&target) {
                true => format!("](<{root}{}{anchor}>", location(&target)),
                false => format!("](<{}/{target}{anchor}>", self.source_url),
            };
            let original = format!("]({url}");
            let offset = source[range.clone()].rfind(&original);
            let start =
                range.start + offset.with_context(|| format!("{path}: write the link as [text]({url})"))?;
            edits.push((start..start + original.len(), replacement));
            images.extend(is_image.then_some(target));
        }
        // An image can be inside a link, so the edits are not yet in order.
        edits.sort_by_key(|(range, _)| range.start);
        let mut text = source.to_owned();
        for (range, replacement) in edits.into_iter().rev() {
            text.replace_range(range, &replacement);
        }
        Ok(Page { text, images })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn book() -> Book<'static> {
        let index = "# Manual\nSee [A](a.md).\n## Guides\n- [A](a.md): (first)\n## Reference\n- [Values](../chart/README.md)\n";
        Book::new(index, "https://git.test/main/").unwrap()
    }

    #[test]
    fn the_index_is_the_navigation() {
        assert_eq!(
            book().summary,
            "[Overview](index.md)\n\n# Guides\n\n- [A](a.md)\n\n# Reference\n\n- [Values](chart/index.md)"
        );
    }

    #[test]
    fn links_point_to_the_site_or_the_repository() {
        let unchanged = "[x](#own) [x](https://a.test) `[x](code.md)`";
        for (path, source, expected) in [
            (
                "docs/a.md",
                "[x](../chart/README.md#b)",
                "[x](<chart/index.md#b>)",
            ),
            ("chart/README.md", "[x](../docs/a.md)", "[x](<../a.md>)"),
            (
                "docs/a.md",
                "[x](../README.md#b)",
                "[x](<https://git.test/main/README.md#b>)",
            ),
            ("docs/a.md", unchanged, unchanged),
        ] {
            assert_eq!(book().page(path, source).unwrap().text, expected);
        }
    }

    #[test]
    fn images_are_part_of_the_site() {
        let page = book().page("docs/a.md", "[![x](x.png)](README.md)").unwrap();
        assert_eq!(page.text, "[![x](<x.png>)](<index.md>)");
        assert_eq!(page.images, ["docs/x.png"]);
    }

    #[test]
    fn a_link_that_cannot_be_adapted_is_an_error() {
        for source in ["[x](../../a.md)", "[x][y]\n\n[y]: a.md"] {
            assert!(book().page("docs/a.md", source).is_err(), "{source}");
        }
    }
}
