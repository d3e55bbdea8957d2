//! The production readiness review, which appears in the Review tab and in a dialog at the end of a
//! lesson.

use dojo_cluster::cloud::ClusterState;
use dojo_lesson::ReviewStatus;
use dojo_view::report::evidence_lines;
use dojo_world::review::{Finding, Review, check_label};
use yew::prelude::*;

use super::FindingRow;
use crate::web::{
    browser,
    elements::{button, list, literal, quiet_button, text_element},
    state::LabHandle,
    ui::{Badge, Callout, Dialog, Tone, open_dialog},
};

const DIALOG_ID: &str = "review-dialog";

const SCOPE_NOTE: &str = "These checks are based on the best practices in the AWS CloudHSM User \
    Guide. They don't cover IAM, monitoring, or capacity, which this lab doesn't simulate.";

const COPY_SCOPE_NOTE: &str = "These checks are based on the best practices in the AWS CloudHSM \
    User Guide. They see only what your files show, and don't cover IAM, monitoring, or capacity.";

fn scope_note(review: &Review) -> &'static str {
    review.imported_at().map_or(SCOPE_NOTE, |_| COPY_SCOPE_NOTE)
}

/// Dates the review of a real cluster's copy.
fn import_note(review: &Review) -> Option<String> {
    let date = review.imported_at()?.format("%F at %H:%M UTC");
    let is_changed = review.findings.iter().any(|(_, it)| it.is_changed);
    Some(if review.is_sample() {
        "This is a copy of the sample, not of your cluster.".to_owned()
    } else if is_changed {
        format!(
            "This isn't your real cluster. It's a copy from {date}, with the changes made here."
        )
    } else {
        format!("Based on the files that you added on {date}.")
    })
}

/// Renders the contents of the Review tab.
pub(super) fn render(handle: &LabHandle) -> Vec<Html> {
    vec![report(&Review::of(handle.model().lab().world()))]
}

/// Renders the review's conclusion, with a button that opens the whole review in a dialog. A cluster
/// that isn't active yet gets one only if something is wrong that later lessons can't fix.
pub(crate) fn summary(handle: &LabHandle) -> Html {
    let world = handle.model().lab().world();
    let review = Review::of(world);
    let mut findings = review.findings.iter().map(|(_, finding)| finding);
    if world.cluster.current().state() != ClusterState::Active
        && !findings.any(|finding| finding.is_problem() && finding.needs_new_cluster)
    {
        return Html::default();
    }
    let close = button(
        "Close",
        Callback::from(|_| browser::close_dialog(DIALOG_ID)),
    );
    html! {
        <div class="review-summary">
            <Callout tone={if review.is_ready() { Tone::Neutral } else { Tone::Warning }}>
                <p>
                    { dojo_view::review_conclusion(handle.model().lab(), &review) }{ " " }
                    { quiet_button("Open the review", None, Callback::from(|_| open_dialog(DIALOG_ID))) }
                </p>
            </Callout>
            <Dialog id={DIALOG_ID} title="Readiness review" actions={close}>
                // The dialog's body scrolls, so it needs something that keyboard users can focus.
                <div tabindex="0" role="region" aria-label="Findings">{ report(&review) }</div>
            </Dialog>
        </div>
    }
}

pub(crate) const fn tone(status: ReviewStatus) -> Tone {
    match status {
        ReviewStatus::MustFix => Tone::Danger,
        ReviewStatus::Warning => Tone::Warning,
        ReviewStatus::Passed => Tone::Success,
        ReviewStatus::NotApplicable => Tone::Neutral,
    }
}

fn totals(review: &Review) -> Html {
    let badges = review
        .totals()
        .into_iter()
        .map(|(status, label)| html! { <Badge {label} tone={tone(status)} /> });
    html! { <p class="row review-totals">{ for badges }</p> }
}

pub(crate) fn report(review: &Review) -> Html {
    let is_copy = review.imported_at().is_some();
    // A real cluster's review is a report to print, so it hides nothing.
    let note_class = if is_copy { "muted" } else { "help" };
    let rows = |is_wanted: fn(&Finding) -> bool| -> Vec<Html> {
        review
            .findings
            .iter()
            .filter(|(_, finding)| is_wanted(finding))
            .map(|(check, finding)| {
                FindingRow {
                    check: *check,
                    finding,
                    id: None,
                    heading: is_copy.then(|| check_label(*check).to_owned()),
                    risk: finding.full_risk(),
                    keys: String::new(),
                    evidence: evidence_lines(&finding.evidence, finding.evidence.len() == 1),
                }
                .render()
            })
            .collect()
    };
    let fixed = rows(|finding| finding.is_fixed);
    let problems = rows(Finding::is_problem);
    let mut others = rows(|finding| !finding.is_problem() && !finding.fix.is_empty());
    others.extend(rows(|finding| {
        !finding.is_problem() && finding.fix.is_empty() && !finding.is_fixed
    }));
    let is_clean = problems.is_empty();

    html! {
        <div class="review">
            <div class="review-header">
                <h3>{ review.headline() }</h3>
                { totals(review) }
            </div>
            { review.subject().map(|subject| literal("p", note_class, &subject)) }
            { import_note(review).map(|note| text_element("p", note_class, &note)) }
            if !fixed.is_empty() {
                { list("ul", "findings", "Fixed on the copy", fixed) }
            }
            if !is_clean {
                { list("ul", "findings", "Problems", problems) }
            }
            <details open={is_clean || is_copy}>
                <summary>{ format!("Passed and skipped checks ({})", others.len()) }</summary>
                { list("ul", "findings", "Passed and skipped checks", others) }
            </details>
            { text_element("p", note_class, scope_note(review)) }
        </div>
    }
}
