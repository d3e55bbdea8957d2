//! Renders a guide's Markdown.

use dojo_reference::guides::{Guide, GuideSection, LinkTarget, html_image};
use pulldown_cmark::{Event, HeadingLevel, Options, Parser, Tag};
use yew::prelude::*;

use super::{Placement, heading_id};
use crate::web::{
    browser,
    elements::{group, text_element, text_node},
    ui::{Callout, Tone},
};

/// A Markdown element whose end hasn't been reached yet.
struct OpenElement<'a> {
    tag: Tag<'a>,
    /// Where the element starts in the guide's text, in bytes.
    offset: usize,
    children: Vec<Html>,
    /// The element's own text, without that of nested elements.
    text: String,
}

pub(super) fn render(guide: &Guide, placement: Placement) -> Vec<Html> {
    let mut blocks = Vec::new();
    let mut open: Vec<OpenElement> = Vec::new();
    let parser = Parser::new_ext(guide.markdown(), Options::ENABLE_TABLES);
    for (event, range) in parser.into_offset_iter() {
        let node = match event {
            Event::Start(tag) => {
                open.push(OpenElement {
                    tag,
                    offset: range.start,
                    children: Vec::new(),
                    text: String::new(),
                });
                continue;
            }
            Event::End(_) => {
                let Some(element) = open.pop() else { continue };
                let parent = open.last().map(|parent| &parent.tag);
                close(element, parent, guide, placement)
            }
            Event::Text(text) => {
                if let Some(element) = open.last_mut() {
                    element.text += &text;
                }
                text_node(&text)
            }
            Event::Code(code) => text_element("code", "", &code),
            Event::Html(html) | Event::InlineHtml(html) => html_image(&html)
                .map(|(name, description)| image(name, description))
                .unwrap_or_default(),
            _ => text_node(" "),
        };
        match open.last_mut() {
            Some(parent) => parent.children.push(node),
            None => blocks.push(node),
        }
    }
    blocks
}

fn close(element: OpenElement, parent: Option<&Tag>, guide: &Guide, placement: Placement) -> Html {
    let OpenElement {
        tag,
        offset,
        mut children,
        text,
    } = element;
    let name = match tag {
        // The page has its own title.
        Tag::Heading {
            level: HeadingLevel::H1,
            ..
        } => return Html::default(),
        Tag::Heading { level, .. } => {
            let id = guide.section_at(offset).map(heading_id);
            return html! { <@{level.to_string()} {id} tabindex="-1">{ for children }</@> };
        }
        Tag::Link { dest_url, .. } => {
            let label = children.into_iter().collect();
            return match guide.resolve(&dest_url) {
                Some(LinkTarget::Section(section)) => section_link(section, placement, label),
                Some(LinkTarget::Web) => {
                    html! { <a href={dest_url.into_string()} rel="noreferrer">{ label }</a> }
                }
                Some(LinkTarget::SourceFile(path)) => html! {
                    <>{ label }{ " (" }<code translate="no">{ path }</code>{ " in the source code)" }</>
                },
                _ => label,
            };
        }
        Tag::Image { dest_url, .. } => return image(&dest_url, &text),
        Tag::HtmlBlock => return children.into_iter().collect(),
        Tag::BlockQuote(_) => {
            return html! { <Callout tone={Tone::Warning}>{ for children }</Callout> };
        }
        Tag::Table(_) => {
            let rows = children.split_off(1);
            return html! {
                <div class="prose-table" tabindex="0">
                    <table><thead>{ for children }</thead><tbody>{ for rows }</tbody></table>
                </div>
            };
        }
        Tag::CodeBlock(_) => {
            return html! { <pre translate="no" tabindex="0">{ for children }</pre> };
        }
        Tag::List(Some(start)) => {
            return html! { <ol start={start.to_string()}>{ for children }</ol> };
        }
        Tag::TableHead | Tag::TableRow => "tr",
        // An empty header cell labels nothing, so screen readers shouldn't announce it as one.
        Tag::TableCell if parent == Some(&Tag::TableHead) && !children.is_empty() => "th",
        Tag::TableCell => "td",
        Tag::List(None) => "ul",
        Tag::Item => "li",
        Tag::Strong => "strong",
        Tag::Emphasis => "em",
        _ => "p",
    };
    group(name, "", children)
}

pub(crate) fn section_link(
    section: &'static GuideSection,
    placement: Placement,
    label: Html,
) -> Html {
    let href = placement.hash(section);
    // Following a link to the current URL doesn't change the route, so nothing else would scroll.
    let onclick = move |_| {
        if browser::hash() == placement.hash(section) {
            super::reveal(section);
        }
    };
    html! { <a {href} {onclick}>{ label }</a> }
}

fn image(name: &str, description: &str) -> Html {
    // The single-file app can't load other files, so its page holds each image as a `data:` URL.
    let src = browser::element(name)
        .and_then(|element| element.text_content())
        .unwrap_or_else(|| name.to_owned());
    html! { <img loading="lazy" {src} alt={description.to_owned()} /> }
}
