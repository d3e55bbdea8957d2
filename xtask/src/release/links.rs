//! Finds the links in a Markdown page that lead to other files in the repository.

use std::ops::Range;

use pulldown_cmark::{Event, LinkType, Options, Parser, Tag};
use regex_lite::Regex;

pub(super) struct Link {
    /// A path relative to the page, an `#anchor`, or both.
    pub target: String,
    /// The bytes of the page that contain the link.
    pub span: Range<usize>,
}

/// Lists the relative links and images in `markdown`, including those written as HTML.
pub(super) fn relative(markdown: &str) -> Vec<Link> {
    let attribute = Regex::new(r#"\b(?:href|src)="([^"]*)""#).expect("the pattern is valid");
    let mut links = Vec::new();
    for (event, span) in Parser::new_ext(markdown, Options::ENABLE_TABLES).into_offset_iter() {
        let mut add = |target: &str| {
            if !target.contains(':') {
                links.push(Link {
                    target: target.to_owned(),
                    span: span.clone(),
                });
            }
        };
        match event {
            Event::Start(
                Tag::Link {
                    link_type,
                    dest_url,
                    ..
                }
                | Tag::Image {
                    link_type,
                    dest_url,
                    ..
                },
            ) if link_type != LinkType::Email => add(&dest_url),
            Event::Html(html) | Event::InlineHtml(html) => {
                for captures in attribute.captures_iter(&html) {
                    add(&captures[1]);
                }
            }
            _ => {}
        }
    }
    links
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_links_and_images_but_not_urls_or_code() {
        let page = "[a](a.md#top) ![b](b.png) [c][c] [d](https://example.com) `[e](e.md)`\n\n\
                    <img src=\"f.png\">\n\n    [g](g.md)\n\n[c]: ../c.md\n";
        let targets: Vec<_> = relative(page).into_iter().map(|link| link.target).collect();
        assert_eq!(targets, ["a.md#top", "b.png", "../c.md", "f.png"]);
    }
}
