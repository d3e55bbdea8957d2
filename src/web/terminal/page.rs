//! Renders the scrollback. Each command and its output form a block, and consecutive blocks are
//! grouped into pages.
//!
//! Recent pages have styled elements for each line. Older pages become plain text, so that the
//! number of elements doesn't keep growing with every command.

use std::rc::Rc;

use dojo_view::{Block, PAGE_BLOCKS, Page, Screen};
use gloo::timers::callback::Timeout;
use web_sys::HtmlElement;
use yew::prelude::*;

use super::block::{BlockView, unstyled_lines};

/// A scrollback page is rendered as plain text when it's more than this many lines from the bottom.
const RECENT_LINES: usize = 500;

/// How many blocks share a parent element. Adding a block makes the browser revisit its siblings.
const GROUP_BLOCKS: u64 = 16;

/// How long a page keeps its styling after it becomes old. Converting it takes about as long as
/// running a command, so it waits until that command's output has been painted.
const CONVERSION_DELAY_MS: u32 = 50;

#[derive(Clone, Properties)]
struct PageProps {
    page: Rc<Page>,
    is_last: bool,
    /// Whether this page (a group of commands and their output) is old enough to render as plain
    /// text.
    is_old: bool,
}

impl PartialEq for PageProps {
    /// Compares pages by pointer, because comparing their text would be slow.
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.page, &other.page)
            && self.is_last == other.is_last
            && self.is_old == other.is_old
    }
}

#[function_component]
fn PageView(props: &PageProps) -> Html {
    let page = &props.page;

    // Once a page is plain text, it stays that way even after an undo. Switching back would create
    // new elements, and a screen reader would lose its place.
    let is_plain_text = use_state_eq(|| props.is_old);
    let setter = is_plain_text.setter();
    use_effect_with(props.is_old, |is_old| {
        let timer = is_old.then(|| Timeout::new(CONVERSION_DELAY_MS, move || setter.set(true)));
        move || drop(timer)
    });

    // The browser skips an old page until it scrolls into view, and reserves this many lines for it.
    let plain_text = use_node_ref();
    let line_count: usize = page.iter().map(|block| block.visible_lines().len()).sum();
    use_effect({
        let plain_text = plain_text.clone();
        move || {
            if let Some(element) = plain_text.cast::<HtmlElement>() {
                _ = element
                    .style()
                    .set_property("--lines", &line_count.to_string());
            }
        }
    });
    if *is_plain_text {
        let lines = page.iter().flat_map(|block| block.visible_lines());
        return html! { <div ref={plain_text} class="block old-page">{ unstyled_lines(lines) }</div> };
    }

    let last_id = page.last().filter(|_| props.is_last).map(|block| block.id);
    page.chunk_by(|a, b| a.id / GROUP_BLOCKS == b.id / GROUP_BLOCKS)
        .map(|blocks| block_group(blocks, last_id))
        .collect()
}

fn block_group(blocks: &[Rc<Block>], last_id: Option<u64>) -> Html {
    let views = blocks.iter().map(|block| {
        let is_last = Some(block.id) == last_id;
        html! { <BlockView key={block.id} block={Rc::clone(block)} {is_last} /> }
    });
    html! { <div key={blocks[0].id / GROUP_BLOCKS} class="block-group">{ for views }</div> }
}

pub(super) fn scrollback(screen: &Screen) -> Html {
    // Work backward from the newest page to count the lines that follow each one.
    let mut pages = Vec::new();
    let mut lines_below = 0;
    for page in screen.pages().iter().rev() {
        let is_last = pages.is_empty();
        let is_old = lines_below > RECENT_LINES;
        if !is_old {
            lines_below += page.iter().map(|block| block.lines.len()).sum::<usize>();
        }
        pages.push(html! {
            <PageView key={page[0].id / PAGE_BLOCKS} page={Rc::clone(page)} {is_last} {is_old} />
        });
    }
    pages.into_iter().rev().collect()
}
