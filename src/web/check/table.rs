//! One of the report's tables, which shows a long list in batches so that the page stays quick.

use std::rc::Rc;

use dojo_view::report::{Cell, Style, Table};
use yew::prelude::*;

use super::model::Checked;
use crate::web::{
    elements::{self, literal, marked_up, text_element, text_node},
    ui::{Badge, Button, Tone},
};

/// How many rows or names to show at a time.
pub(super) const BATCH: usize = 300;

#[derive(Properties)]
pub(super) struct ReportTableProps {
    pub checked: Rc<Checked>,
    /// An index into the report's other tables, or `None` for the keys.
    pub index: Option<usize>,
}

impl PartialEq for ReportTableProps {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.checked, &other.checked) && self.index == other.index
    }
}

#[function_component]
pub(super) fn ReportTable(props: &ReportTableProps) -> Html {
    let shown = use_state(|| BATCH);
    let report = &props.checked.report;
    let Table {
        title,
        caption,
        columns,
        rows,
    } = props
        .index
        .map_or(&report.keys, |index| &report.tables[index]);
    let cells = (rows.iter().take(*shown)).map(|row| row.iter().map(cell).collect());
    let show_more = {
        let shown = shown.clone();
        move |_| shown.set(*shown + BATCH)
    };
    html! {
        <section class="card">
            { text_element("h2", "card-title", title) }
            <p class="muted">{ marked_up(caption) }</p>
            if !rows.is_empty() {
                <div class="check-table" role="region" aria-label={*title} tabindex="0">
                    { elements::table(columns, cells.collect()) }
                </div>
            }
            if rows.len() > *shown {
                <p class="row">
                    { format!("Showing {} of {}. The Markdown download has every row.", *shown, rows.len()) }
                    <Button label="Show more" name={format!("Show more: {title}")} onclick={show_more} />
                </p>
            }
        </section>
    }
}

fn cell(Cell { style, text }: &Cell) -> Html {
    let contents = match style {
        Style::Plain => text_node(text),
        Style::Name => literal("code", "check-name", text),
        Style::MarkedUp => marked_up(text),
        Style::Link => html! { <span class="check-url">{ elements::link(text, text) }</span> },
        Style::Alert => html! { <Badge label={text.clone()} tone={Tone::Warning} /> },
    };
    html! { <td>{ contents }</td> }
}
