//! A bordered surface that groups related content.

use yew::prelude::*;

use crate::web::elements::safe_text;

/// Properties for [`Card`].
#[derive(PartialEq, Properties)]
pub(crate) struct CardProps {
    /// The card's element, such as `li` for a card in a list.
    #[prop_or("div")]
    pub tag: &'static str,
    /// The heading's text.
    #[prop_or_default]
    pub title: Option<AttrValue>,
    /// The heading's element, which depends on where the card is in the page's outline.
    #[prop_or("h3")]
    pub heading: &'static str,
    /// Makes the title a link to this URL, and the whole card its click target.
    #[prop_or_default]
    pub href: Option<AttrValue>,
    /// Content to show above the title, such as a badge.
    #[prop_or_default]
    pub header: Html,
    /// Extra classes for layout.
    #[prop_or_default]
    pub class: Classes,
    /// The content below the title.
    #[prop_or_default]
    pub children: Html,
}

/// A bordered surface with an optional title, which can be a link.
#[function_component]
pub(crate) fn Card(props: &CardProps) -> Html {
    let title = props.title.as_deref().map(|title| match &props.href {
        Some(href) => {
            html! { <a class="card-link" href={safe_text(href)}>{ safe_text(title) }</a> }
        }
        None => safe_text(title).into(),
    });
    html! {
        <@{props.tag} class={classes!("card", props.class.clone())}>
            { props.header.clone() }
            if let Some(title) = title {
                <@{props.heading} class="card-title">{ title }</@>
            }
            { props.children.clone() }
        </@>
    }
}
