//! The placeholder for a list, tab, or page that has nothing to show.

use yew::prelude::*;

use super::Icon;
use crate::web::elements::safe_text;

/// Properties for [`EmptyState`].
#[derive(PartialEq, Properties)]
pub(crate) struct EmptyStateProps {
    /// An icon for the kind of thing that's missing.
    pub icon: Icon,
    /// What's missing, such as "No keys yet."
    pub title: AttrValue,
    /// The title's element. Use `h1` if the empty state is the whole page.
    #[prop_or("p")]
    pub heading: &'static str,
    /// Why it's missing, and what to do about it.
    #[prop_or_default]
    pub children: Html,
}

/// An icon, a title, and an explanation, centered in the available space.
#[function_component]
pub(crate) fn EmptyState(props: &EmptyStateProps) -> Html {
    html! {
        <div class="empty-state">
            { props.icon.render() }
            <@{props.heading} class="empty-state-title">{ safe_text(&props.title) }</@>
            { props.children.clone() }
        </div>
    }
}
