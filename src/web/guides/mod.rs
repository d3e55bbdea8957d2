//! The pages that show the user guides in `docs/`.
//!
//! The guides' text is in the Teaching chunk, which loads on demand. Other chunks must reach this
//! module through `deferred`, because a direct call would pull in all of the text.

mod markdown;

use dojo_reference::guides::{Guide, GuideSection};
use yew::prelude::*;

use super::{
    addresses::{self, guide_hash},
    browser,
    effects::after_render,
    elements::{self, back_link, group, text_node},
    pages::{guide_list, not_found},
};

const LESSON_REFERENCE: &str = "lesson-reference";

/// The part of the app that a guide appears in.
#[derive(Clone, Copy, PartialEq)]
enum Placement {
    Reference,
    /// The lesson format reference also has its own URL, next to the lesson editor.
    LessonEditor,
}

impl Placement {
    fn hash(self, section: &GuideSection) -> String {
        if self == Self::LessonEditor && section.guide().id() == LESSON_REFERENCE {
            format!("{}/reference?{}", addresses::INSTRUCTORS, section.anchor())
        } else {
            guide_hash(section.id())
        }
    }
}

/// Renders the guide that contains the section with this ID, scrolled to that section.
pub(super) fn page(section_id: &str) -> Html {
    let section_id = match GuideSection::moved_from(section_id) {
        Some(section) => section.id(),
        None => section_id,
    };
    let (guide, anchor) = section_id.split_once('/').unwrap_or((section_id, ""));
    open(guide, anchor, Placement::Reference).unwrap_or_else(|| not_found(&guide_hash(section_id)))
}

/// Renders the lesson format as an instructor page, scrolled to the heading with this anchor.
pub(crate) fn lesson_format(anchor: &str) -> Html {
    open(LESSON_REFERENCE, anchor, Placement::LessonEditor).unwrap_or_default()
}

fn open(guide: &str, anchor: &str, placement: Placement) -> Option<Html> {
    let guide = Guide::find(guide)?;
    // A saved link to a heading that has since been renamed still opens the guide.
    let section = guide.section(anchor).or_else(|| guide.section(""))?;
    let page = html! { <GuidePage key={guide.id()} {section} {placement} /> };
    // Yew compares keys only within a list.
    Some(Html::from_iter([page]))
}

#[derive(PartialEq, Properties)]
struct GuidePageProps {
    section: &'static GuideSection,
    placement: Placement,
}

#[function_component]
fn GuidePage(&GuidePageProps { section, placement }: &GuidePageProps) -> Html {
    let guide = section.guide();
    let title = guide.title();
    let back = match placement {
        Placement::Reference => back_link(addresses::REFERENCE, "Reference"),
        Placement::LessonEditor => {
            let editor = format!("{}/lesson", addresses::INSTRUCTORS);
            back_link(editor, "Write a custom lesson")
        }
    };
    let blocks = use_memo(placement, |placement| markdown::render(guide, *placement));
    use_effect_with(section, move |&section| {
        after_render(move || {
            browser::set_title(&format!("{title} · HSM Dojo"));
            reveal(section);
        });
    });

    let header = html! { <header class="page-header">{ back }<h1>{ title }</h1></header> };
    let body = html! {
        <div class="reference">
            { contents(guide, placement) }
            { group("div", "prose", (*blocks).clone()) }
        </div>
    };
    elements::page("page-wide", vec![header, body])
}

fn contents(guide: &Guide, placement: Placement) -> Html {
    let items = guide.sections().skip(1).map(|section| {
        let link = markdown::section_link(section, placement, text_node(section.heading()));
        html! { <li class={classes!((section.level() > 2).then_some("nested"))}>{ link }</li> }
    });
    html! {
        <nav aria-label="Contents" class="no-print">
            <details open={browser::is_wide()}>
                <summary>{ "On this page" }</summary>
                <ul role="list">{ for items }</ul>
            </details>
            <details><summary>{ "All guides" }</summary>{ guide_list() }</details>
        </nav>
    }
}

/// Moves the focus and the view to a section's heading. An introduction has no heading of its own.
fn reveal(section: &GuideSection) {
    let id = heading_id(section);
    browser::focus(&id);
    browser::scroll_into_view(&id);
}

fn heading_id(section: &GuideSection) -> String {
    format!("reference-{}", section.anchor())
}
