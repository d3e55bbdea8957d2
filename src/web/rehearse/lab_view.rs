//! What the steps printed, and the cluster as they've left it.

use std::rc::Rc;

use dojo_base::text::Meaning;
use dojo_view::Pulses;
use dojo_world::review::Review;
use yew::prelude::*;

use super::Session;
use crate::web::{
    elements::{text_element, text_node},
    panel::{account_diagram, review_report, state_badge},
    ui::Tabs,
};

const TABS: [(&str, &str); 2] = [("diagram", "Diagram"), ("review", "Review")];

#[derive(Properties)]
pub(super) struct LabViewProps {
    pub session: Rc<Session>,
}

impl PartialEq for LabViewProps {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.session, &other.session)
    }
}

#[function_component]
pub(super) fn LabView(LabViewProps { session }: &LabViewProps) -> Html {
    let selected = use_state_eq(|| 0);
    let transcript = use_node_ref();
    let rehearsal = &session.rehearsal;
    use_effect_with(
        (transcript.clone(), rehearsal.position()),
        |(transcript, _)| {
            if let Some(element) = transcript.cast::<web_sys::Element>() {
                element.set_scroll_top(element.scroll_height());
            }
        },
    );

    let spans = rehearsal
        .indexes()
        .filter_map(|index| rehearsal.outcome(index))
        .flat_map(|outcome| &outcome.transcript.0)
        .map(|span| match span.meaning {
            Meaning::Prompt => text_element("span", "prompt", &span.text),
            Meaning::Typed => text_element("span", "typed", &span.text),
            Meaning::Output | Meaning::Secret => text_node(&span.text),
        });
    let lab = rehearsal.lab();
    let contents = [
        account_diagram(lab, &Pulses::default()),
        review_report(&Review::of(lab.world())),
    ];
    let panels = TABS
        .into_iter()
        .zip(contents)
        .enumerate()
        .map(|(index, ((id, _), contents))| {
            html! {
                <div
                    class="cluster-tab-panel"
                    role="tabpanel"
                    id={format!("panel-{id}")}
                    aria-labelledby={format!("tab-{id}")}
                    hidden={index != *selected}
                >
                    { contents }
                </div>
            }
        });
    let set_selected = selected.setter();
    html! {
        <div id="rehearse-lab" class="rehearse-lab">
            <pre translate="no" class="terminal" ref={transcript} tabindex="0" role="region" aria-label="Transcript">
                if rehearsal.position() == 0 {
                    { "Commands and their output appear here as you run each step." }
                } else {
                    { for spans }
                }
            </pre>
            <section class="pane-cluster" aria-label="Cluster">
                <div class="cluster-header">
                    <h2>{ "Cluster" }</h2>
                    <Tabs
                        name="Cluster details"
                        tabs={TABS.to_vec()}
                        selected={*selected}
                        on_select={move |index| set_selected.set(index)}
                    />
                    { state_badge(lab.world().cluster.current().state()) }
                </div>
                { for panels }
            </section>
        </div>
    }
}
