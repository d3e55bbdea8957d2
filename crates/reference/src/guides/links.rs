//! Works out where a guide's links lead once the guide is outside the repository.

use super::{Guide, GuideSection};

/// The destination of a link in a guide.
#[derive(Debug, PartialEq, Eq)]
pub enum LinkTarget {
    /// A section of this guide or another one.
    Section(&'static GuideSection),
    /// A page on the web.
    Web,
    /// A file that the app doesn't include, as a path from the root of the repository.
    SourceFile(String),
}

impl Guide {
    /// Resolves a link's URL as it's written in this guide. Returns `None` if it names a heading
    /// that doesn't exist.
    pub fn resolve(&self, url: &str) -> Option<LinkTarget> {
        if url.starts_with("https://") {
            return Some(LinkTarget::Web);
        }
        let (file, anchor) = url.split_once('#').unwrap_or((url, ""));
        let guide = match file {
            "" => Some(self),
            _ => file.strip_suffix(".md").and_then(|id| Self::find(id)),
        };
        match (guide, file.strip_prefix("../")) {
            (Some(guide), _) => guide.section(anchor).map(LinkTarget::Section),
            (None, Some(path)) => Some(LinkTarget::SourceFile(path.to_owned())),
            (None, None) => Some(LinkTarget::SourceFile(format!("docs/{file}"))),
        }
    }
}

/// Returns the `src` and `alt` of an `<img>` tag. The guides use one where an image needs a width,
/// which Markdown can't express, and their only other HTML is comments.
pub fn html_image(html: &str) -> Option<(&str, &str)> {
    let attributes = html.strip_prefix("<img")?;
    let value = |start| Some(attributes.split_once(start)?.1.split_once('"')?.0);
    Some((value(" src=\"")?, value(" alt=\"")?))
}
