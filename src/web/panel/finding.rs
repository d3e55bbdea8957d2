//! One check's result, in a lab's review or in a real cluster's report.

use dojo_lab::course::Exercise;
use dojo_lesson::ReviewCheck;
use dojo_world::review::{Finding, Guidance};
use yew::prelude::*;

use super::review::tone;
use crate::web::{
    addresses::lesson_hash,
    elements::{link, marked_up, text_element, text_node},
    lesson::CopyableCode,
    ui::{Badge, Icon},
};

/// A finding and how to present it. The text marks code with backticks.
pub(crate) struct FindingRow<'a> {
    pub check: ReviewCheck,
    pub finding: &'a Finding,
    /// The element's ID, if something links to it.
    pub id: Option<String>,
    /// The check's name, which only a real cluster's findings have. They also hide nothing.
    pub heading: Option<String>,
    pub risk: String,
    /// The keys that it's about, if the risk doesn't name them all.
    pub keys: String,
    pub evidence: Vec<String>,
}

impl FindingRow<'_> {
    pub(crate) fn render(self) -> Html {
        let Self { check, finding, .. } = self;
        let lesson = (check.lesson().and_then(Exercise::find)).filter(|_| finding.is_problem());
        let commands = html! {
            for group in finding.command_groups() {
                if !group.caution.is_empty() {
                    <p class="finding-caution">{ Icon::Warning.render() }{ group.caution }</p>
                }
                <CopyableCode code={group.commands} />
            }
        };
        let tabindex = self.id.is_some().then_some("-1");
        html! {
            <li id={self.id} {tabindex} class={classes!("finding", finding.is_problem().then_some("problem"))}>
                <Badge label={finding.label()} tone={tone(finding.status)} />
                <div class="finding-text">
                    { self.heading.as_ref().map(|it| text_element("p", "finding-check", it)) }
                    <p class="finding-title">{ marked_up(&finding.title) }</p>
                    if finding.is_problem() {
                        <p class="muted">{ marked_up(&self.risk) }</p>
                    }
                    if !self.keys.is_empty() {
                        <p class="muted">{ "Keys: " }{ marked_up(&self.keys) }</p>
                    }
                    if !finding.fix.is_empty() {
                        <p>
                            if finding.needs_new_cluster {
                                <Badge label="Needs a new cluster" icon={Icon::Server} />{ " " }
                            } else {
                                <strong>{ finding.advice_label() }{ ": " }</strong>
                            }
                            { marked_up(&finding.fix) }
                        </p>
                    }
                    if self.heading.is_some() {
                        { commands }
                        if finding.is_problem() {
                            { sources(check, &self.evidence) }
                        }
                    } else if finding.command.is_some() {
                        <details><summary>{ "Show the command" }</summary>{ commands }</details>
                    }
                    if let Some(lesson) = lesson {
                        <p class="no-print">{ "Lesson: " }{ link(&lesson_hash(&lesson.id()), &lesson.title()) }</p>
                    }
                </div>
            </li>
        }
    }
}

fn sources(check: ReviewCheck, evidence: &[String]) -> Html {
    let Guidance { name, url } = Guidance::of(check);
    html! {
        <dl class="finding-sources">
            if !evidence.is_empty() {
                <dt>{ "Evidence" }</dt>
                for line in evidence {
                    <dd>{ marked_up(line) }</dd>
                }
            }
            <dt>{ "Guidance" }</dt>
            <dd>{ url.map_or_else(|| text_node(&name), |url| link(&url, &name)) }</dd>
        </dl>
    }
}
