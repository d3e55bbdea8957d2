//! The Audit log tab, where the learner can search, copy, and download the HSMs' audit records.

use dojo_cluster::hsm_text::RawRecord;
use dojo_view::{AuditFilter, AuditRow};
use yew::prelude::*;

use super::controls::{change_on_click, copy_to_clipboard, row_count, search_field};
use crate::web::{
    browser,
    elements::{button, group, keyed, select, text_element, toggle},
    state::{
        Action, LabHandle,
        panel::{PanelChange, PanelTab},
    },
};

/// The number of records shown initially. Each click on "Show earlier" adds this many more.
const PAGE_SIZE: usize = 200;

/// The ID of the empty element after the last record, which auto-scroll keeps in view.
const END_ID: &str = "audit-end";

/// Renders the contents of the Audit log tab.
pub(super) fn render(handle: &LabHandle) -> Vec<Html> {
    let state = handle.model().panel();
    let (rows, total) = visible_records(handle);
    let has_multiple_hsms = handle.model().lab().world().cluster.current().nodes().len() > 1;

    let mut controls = vec![search_field(handle, "Search the audit log")];
    if has_multiple_hsms {
        controls.push(hsm_select(handle));
    }
    controls.extend([
        toggle(
            "Failures only",
            state.audit_failed_only,
            change_on_click(handle, PanelChange::ToggleAuditFailedOnly),
        ),
        toggle(
            "Auto-scroll",
            !state.audit_follow_off,
            change_on_click(handle, PanelChange::ToggleAuditFollow),
        ),
        button("Copy", on_export(handle, Export::Copy)),
        button("Download", on_export(handle, Export::Download)),
    ]);

    let items = rows
        .iter()
        .map(|row| record_item(handle, row, has_multiple_hsms));
    vec![
        group("div", "row", controls),
        row_count(handle, rows.len(), total, "record", "Show earlier"),
        html! {
            <div class={classes!("audit-table", has_multiple_hsms.then_some("with-address"))}>
                { column_headers(has_multiple_hsms) }
                <ol role="list" class="audit" aria-label="Audit records" translate="no">
                    { for items }
                </ol>
            </div>
        },
        html! { <div id={END_ID} /> },
    ]
}

/// Renders the headers for sighted learners. A screen reader reads each record as one line.
fn column_headers(show_address: bool) -> Html {
    let address = if show_address { "HSM" } else { "" };
    let headers = ["Time", "No.", address, "Operation", "User or key", "Result"]
        .map(|header| text_element("span", "", header));
    html! { <p class="audit-header" aria-hidden="true">{ for headers }</p> }
}

/// Keeps the newest audit record in view while the Audit log tab is open and auto-scroll is on.
#[hook]
pub(crate) fn use_audit_auto_scroll(handle: &LabHandle, has_appeared: bool) {
    let state = handle.model().panel();
    let is_enabled = has_appeared && state.tab == PanelTab::Audit && !state.audit_follow_off;
    use_effect_with(
        (is_enabled, handle.model().change_count()),
        |&(is_enabled, _)| {
            if is_enabled && let Some(end) = browser::element(END_ID) {
                end.scroll_into_view_with_bool(false);
            }
        },
    );
}

/// Returns the records to display, along with the total number that match the filters.
fn visible_records(handle: &LabHandle) -> (Vec<AuditRow<'_>>, usize) {
    let state = handle.model().panel();
    let filter = AuditFilter {
        hsm: selected_hsm(handle),
        query: state.search(PanelTab::Audit),
        failed_only: state.audit_failed_only,
    };
    let limit = PAGE_SIZE.saturating_mul(state.extra_pages + 1);
    dojo_view::audit(
        handle.model().lab().world().cluster.current(),
        &filter,
        limit,
    )
}

/// Returns the index of the HSM to filter by, or `None` to show every HSM's records. Also returns
/// `None` if the selected index is out of range because an HSM was removed.
fn selected_hsm(handle: &LabHandle) -> Option<usize> {
    let model = handle.model();
    let hsm_count = model.lab().world().cluster.current().nodes().len();
    model.panel().audit_hsm.filter(|index| *index < hsm_count)
}

fn hsm_select(handle: &LabHandle) -> Html {
    let selected = selected_hsm(handle);
    let nodes = handle.model().lab().world().cluster.current().nodes();
    let mut options = vec![(String::new(), "All HSMs".to_owned(), selected.is_none())];
    for (index, node) in nodes.iter().enumerate() {
        let is_selected = selected == Some(index);
        options.push((index.to_string(), node.eni_ip.clone(), is_selected));
    }

    let handle = handle.clone();
    let onchange = Callback::from(move |event: Event| {
        let index = browser::event_value(&event).parse().ok();
        handle.dispatch(Action::Panel(PanelChange::AuditHsm(index)));
    });
    select("HSM", options, onchange)
}

#[derive(Clone, Copy)]
enum Export {
    Copy,
    Download,
}

/// Returns a click handler that copies or downloads the visible records, formatted as they appear
/// in CloudWatch Logs.
fn on_export(handle: &LabHandle, export: Export) -> Callback<MouseEvent> {
    let handle = handle.clone();
    Callback::from(move |_| {
        let (rows, _) = visible_records(&handle);
        let raw = dojo_view::raw_audit_log(handle.model().lab().world().cluster.current(), &rows);
        match export {
            Export::Copy => {
                let message = format!(
                    "Copied {}.",
                    dojo_base::text::pluralize(rows.len(), "record")
                );
                copy_to_clipboard(&handle, &raw, message);
            }
            Export::Download => browser::download("audit-log.txt", &raw),
        }
    })
}

/// Renders a record as a one-line summary that expands to show the raw record. If `show_address` is
/// set, the summary includes the HSM's IP address.
fn record_item(handle: &LabHandle, row: &AuditRow, show_address: bool) -> Html {
    let event = row.event;
    let columns = row.columns();
    let address = if show_address {
        let nodes = handle.model().lab().world().cluster.current().nodes();
        nodes[row.hsm].eni_ip.as_str()
    } else {
        ""
    };
    let summary = vec![
        text_element("span", "muted", &columns.time),
        text_element("span", "muted", &columns.sequence),
        text_element("span", "muted", address),
        text_element("span", "opcode", event.opcode.name()),
        text_element("span", "about", &columns.subject),
        text_element("span", "response", &columns.response),
    ];
    let details = vec![
        group("summary", "", summary),
        text_element("pre", "", &RawRecord(event).to_string()),
    ];

    let class = if event.response.code == 0 {
        "record"
    } else {
        "record failed"
    };
    let item = group("li", class, vec![group("details", "", details)]);
    keyed(&format!("{}.{}", row.hsm, event.sequence), item)
}
