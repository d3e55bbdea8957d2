//! The footer of the Learn, Practice, and Reference pages.

use dojo_lab::course::SHELL_BASICS;
use dojo_reference::guides::HelpTopic;
use yew::prelude::*;

use crate::web::addresses;

pub(super) fn footer(help: HelpTopic) -> Html {
    html! {
        <footer class="page-footer">
            <p>
                { "Everything runs in your browser. Use made-up passwords here, never real ones. \
                   HSM Dojo isn't affiliated with any vendor." }
            </p>
            <p class="row">
                <a href={addresses::lesson_hash(SHELL_BASICS)}>{ "Shell basics" }</a>
                <a href={addresses::GLOSSARY}>{ "Glossary" }</a>
                <a href={addresses::WORKSHEET}>{ "Password worksheet" }</a>
                <a href={addresses::TASKS}>{ "Open a task" }</a>
                <a href={addresses::guide_hash(help.section_id())}>{ "Help" }</a>
            </p>
        </footer>
    }
}
