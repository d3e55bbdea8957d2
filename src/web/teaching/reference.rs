//! The lesson format reference, which displays `docs/lesson-format.md`.

use pulldown_cmark::{Event, HeadingLevel, Options, Parser, Tag};
use yew::prelude::*;

use super::page_hash;
use crate::web::{
    browser,
    effects::after_render,
    elements::{back_link, group, link, page, text_element, text_node},
};

const MANUAL_PAGE: &str = include_str!("../../../docs/lesson-format.md");

#[derive(PartialEq, Properties)]
pub struct ReferenceProps {
    /// The anchor of the heading to scroll to, or an empty string for the top of the page.
    pub section: String,
}

#[function_component]
pub fn Reference(ReferenceProps { section }: &ReferenceProps) -> Html {
    let rendered = use_memo((), |()| render(MANUAL_PAGE));
    use_effect_with(heading_id(section), |id| {
        let id = id.clone();
        after_render(move || {
            browser::focus(&id);
            browser::scroll_into_view(&id);
        });
    });

    let contents = rendered.sections.iter().map(|title| {
        html! { <li>{ link(&section_hash(&anchor(title)), title) }</li> }
    });
    let header = html! {
        <header class="page-header">
            { back_link(page_hash("lesson"), "Write a custom lesson") }
            <h1>{ "Lesson format reference" }</h1>
        </header>
    };
    let body = html! {
        <div class="reference">
            <nav aria-label="Sections" class="no-print"><ul role="list">{ for contents }</ul></nav>
            { group("div", "prose", rendered.blocks.clone()) }
        </div>
    };
    page("page-wide", vec![header, body])
}

#[derive(Default)]
struct Rendered {
    blocks: Vec<Html>,
    /// The titles of the top-level sections.
    sections: Vec<String>,
}

/// A Markdown element whose end hasn't been reached yet.
struct OpenElement<'a> {
    tag: Tag<'a>,
    children: Vec<Html>,
    /// The element's own text, without that of nested elements.
    text: String,
}

fn render(markdown: &str) -> Rendered {
    let mut rendered = Rendered::default();
    let mut open: Vec<OpenElement> = Vec::new();
    for event in Parser::new_ext(markdown, Options::ENABLE_TABLES) {
        let node = match event {
            Event::Start(tag) => {
                open.push(OpenElement {
                    tag,
                    children: Vec::new(),
                    text: String::new(),
                });
                continue;
            }
            Event::End(_) => {
                let Some(element) = open.pop() else { continue };
                if matches!(
                    element.tag,
                    Tag::Heading {
                        level: HeadingLevel::H2,
                        ..
                    }
                ) {
                    rendered.sections.push(element.text.clone());
                }
                close(element, open.last().map(|parent| &parent.tag))
            }
            Event::Text(text) => {
                if let Some(element) = open.last_mut() {
                    element.text += &text;
                }
                text_node(&text)
            }
            Event::Code(code) => text_element("code", "", &code),
            _ => text_node(" "),
        };
        match open.last_mut() {
            Some(parent) => parent.children.push(node),
            None => rendered.blocks.push(node),
        }
    }
    rendered
}

fn close(element: OpenElement, parent: Option<&Tag>) -> Html {
    let OpenElement {
        tag,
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
            let id = heading_id(&anchor(&text));
            return html! { <@{level.to_string()} {id} tabindex="-1">{ for children }</@> };
        }
        Tag::Link { dest_url, .. } => {
            return match dest_url.strip_prefix('#') {
                Some(anchor) => html! { <a href={section_hash(anchor)}>{ for children }</a> },
                // The manual's other pages aren't part of the app.
                None => children.into_iter().collect(),
            };
        }
        Tag::Table(_) => {
            let rows = children.split_off(1);
            return html! {
                <div class="prose-table" tabindex="0">
                    <table><thead>{ for children }</thead><tbody>{ for rows }</tbody></table>
                </div>
            };
        }
        Tag::CodeBlock(_) => return html! { <pre tabindex="0">{ for children }</pre> },
        Tag::TableHead | Tag::TableRow => "tr",
        Tag::TableCell if parent == Some(&Tag::TableHead) => "th",
        Tag::TableCell => "td",
        Tag::List(None) => "ul",
        Tag::List(Some(_)) => "ol",
        Tag::Item => "li",
        Tag::Strong => "strong",
        Tag::Emphasis => "em",
        _ => "p",
    };
    group(name, "", children)
}

/// Returns the anchor that Markdown links use for a heading, such as `add-steps`.
fn anchor(heading: &str) -> String {
    heading
        .to_lowercase()
        .replace(' ', "-")
        .replace(|c: char| !c.is_alphanumeric() && c != '-', "")
}

fn heading_id(anchor: &str) -> String {
    format!("reference-{anchor}")
}

fn section_hash(anchor: &str) -> String {
    page_hash(&format!("reference?{anchor}"))
}
