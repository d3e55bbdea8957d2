//! The header at the top of every page.

use yew::prelude::*;

use super::{
    addresses::{self, LabAddress, Route},
    browser,
    ui::Icon,
};

/// The app's sections, as `(URL fragment, label)` pairs.
const SECTIONS: [(&str, &str); 5] = [
    (addresses::HOME, "Learn"),
    (addresses::PRACTICE, "Practice"),
    (addresses::RUNBOOKS, "Runbooks"),
    (addresses::SANDBOX, "Sandbox"),
    (addresses::INSTRUCTORS, "Teach"),
];

/// Renders the logo, the links to the sections, and the Settings button with its dialog.
pub(super) fn masthead(route: &Route, settings_dialog: Html) -> Html {
    let current = section(route);
    let links = SECTIONS.map(|(href, label)| {
        let is_current = current == Some(href);
        let sandbox = match route {
            _ if href != addresses::SANDBOX => None,
            Route::Lab(address @ LabAddress::Sandbox { .. }) => Some(*address),
            _ => super::storage::latest_sandbox(),
        };
        let href = sandbox.map_or_else(|| href.to_owned(), LabAddress::hash);
        html! { <a {href} aria-current={is_current.then_some("true")}>{ label }</a> }
    });
    html! {
        <header class="masthead">
            <a class="brand" href={addresses::HOME}>
                <img src={browser::icon_url()} alt="" width="26" height="26" />
                <span>{ "HSM Dojo" }</span>
            </a>
            <nav aria-label="Main">
                { for links }
                <a
                    class="reference-link"
                    href={addresses::REFERENCE}
                    aria-current={(current == Some(addresses::REFERENCE)).then_some("true")}
                >
                    { Icon::Search.render() }<span>{ "Reference" }</span>
                </a>
                <a class="help-link" href={route.help_hash()}>{ "Help" }</a>
            </nav>
            { settings_dialog }
        </header>
    }
}

/// Returns the URL fragment of the section that `route` belongs to.
fn section(route: &Route) -> Option<&'static str> {
    match route {
        Route::Home
        | Route::Course(_)
        | Route::CourseSummary(_)
        | Route::Worksheet(_)
        | Route::Glossary => Some(addresses::HOME),
        Route::Runbooks
        | Route::Rehearse
        | Route::Check
        | Route::Runbook(_)
        | Route::CourseRunbook(_) => Some(addresses::RUNBOOKS),
        Route::Practice | Route::Tasks(_) => Some(addresses::PRACTICE),
        Route::TaskEditor(_) | Route::Instructors(_) => Some(addresses::INSTRUCTORS),
        Route::Lab(address) | Route::Result(address) => Some(match address {
            LabAddress::Sandbox { .. } | LabAddress::ClusterCopy { .. } => addresses::SANDBOX,
            _ if address.practiced_runbook().is_some() => addresses::RUNBOOKS,
            LabAddress::Lesson { exercise, .. }
                if !exercise.is_drill() && !exercise.entry.is_repair_drill() =>
            {
                addresses::HOME
            }
            LabAddress::Lesson { .. } | LabAddress::Custom { .. } => addresses::PRACTICE,
        }),
        Route::Reference(_) | Route::Guide(_) => Some(addresses::REFERENCE),
        Route::Unknown(_) => None,
    }
}
