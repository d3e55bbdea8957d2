//! The list of user guides.

use dojo_reference::guides::guides;
use yew::prelude::*;

use crate::web::{
    addresses::guide_hash,
    elements::{link, list},
};

/// Links to every guide, grouped by audience.
pub(crate) fn guide_list() -> Html {
    let audiences = guides().chunk_by(|a, b| a.audience() == b.audience());
    let groups = audiences.map(|guides| {
        let name = format!("For {}", guides[0].audience().to_lowercase());
        let items = guides
            .iter()
            .map(|guide| html! { <li>{ link(&guide_hash(guide.id()), guide.title()) }</li> });
        html! { <div><p class="help">{ &*name }</p>{ list("ul", "", &name, items.collect()) }</div> }
    });
    html! { <div class="link-columns">{ for groups }</div> }
}
