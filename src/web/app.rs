//! The root component, which renders the header and the page for the current URL.

use std::rc::Rc;

use dojo_cluster::assets::Certificates;
use dojo_view::{SETTINGS, Settings, WIDTHS};
use yew::prelude::*;

use super::{
    addresses::{Route, use_route},
    browser, deferred,
    effects::after_render,
    elements::{keyed, text_element},
    loading,
    masthead::masthead,
    network,
    pages::{CoursePage, Home, Practice, Workspace, not_found},
    save_bar::SaveBar,
    settings::{self, SettingsDialog, settings_dialog},
    storage,
    ui::{Button, Feedback},
};

/// Data that's fetched after startup and passed in to [`App`].
#[derive(Clone, Default, PartialEq, Properties)]
pub struct AppProps {
    /// The HSM certificates for CMU's `getCert` command, or `None` until they've been fetched.
    pub certificates: Option<Rc<Certificates>>,
}

/// The root component. It owns the settings and loads the code chunks that the current page needs.
#[function_component]
pub fn App(AppProps { certificates }: &AppProps) -> Html {
    let route = use_route();
    let settings = use_state_eq(storage::settings);
    use_root_attributes(*settings);
    // Memoized so that re-rendering the header doesn't also re-render the lab.
    let choose = use_callback(settings.setter(), |new_settings: Settings, setter| {
        storage::save_settings(new_settings);
        setter.set(new_settings);
    });
    // The skip link can't be a real link to `#main`, because the URL fragment selects the page.
    let skip_to_main = Callback::from(|_| browser::focus("main"));
    // Reports the outcome of the learner's last action, such as an import.
    let status_message = use_state(|| None);
    use_title(&route, &status_message);
    use_scroll_reset(&route);
    // A terminal takes over the preview's input first, because a child's effects run earlier.
    use_effect_with((), |()| browser::remove_preview());

    // Incrementing this remounts the current page, which makes it read storage again.
    let generation = use_state_eq(|| 0_u32);
    let reopen = {
        let generation = generation.clone();
        let settings = settings.setter();
        Callback::from(move |()| {
            generation.set(generation.wrapping_add(1));
            settings.set(storage::settings());
            settings::close();
        })
    };
    storage::use_unload_confirmation();

    // Opening a saved lab requires `Chunk::Rest`, but starting a new one doesn't. Check this only
    // when the page opens. Otherwise, a new lab would count as saved after its first command and
    // disappear until that chunk loaded.
    let route_needs_rest = use_memo((route.clone(), *generation), |(route, _)| {
        loading::needs_rest_chunk(route)
    });
    let lesson = network::use_lesson(&route);
    let loaded_lesson = lesson.as_ref().ok().and_then(Option::as_deref);
    let blocking_chunk = loading::blocking_chunk(&route, *route_needs_rest, loaded_lesson);
    let is_waiting = blocking_chunk.is_some();
    let next_chunk = loading::background_chunk(&route);
    let urgency = loading::use_urgency(&route, is_waiting, lesson.is_ok());
    let placeholder = loading::use_chunk(blocking_chunk.or(next_chunk), urgency);
    let offline_status = network::use_offline(placeholder.is_none());
    let in_task_editor = matches!(route, Route::TaskEditor(_));
    let in_lab =
        (matches!(route, Route::Lab(_)) || in_task_editor) && lesson.is_ok() && !is_waiting;
    let in_lesson = use_state_eq(|| false);
    use_heading_focus(&route, lesson.is_ok() && !is_waiting);

    let title = route.title();
    let dialog = SettingsDialog {
        settings: *settings,
        on_change: &choose,
        status: &status_message,
        in_lab,
        works_offline: offline_status.is_ready(),
        on_import: &reopen,
    };
    let settings_dialog = settings_dialog(&dialog, &placeholder.clone().unwrap_or_default());
    let header = masthead(&route, settings_dialog);
    // This must always be one node. Yew matches unkeyed children by position, so adding a node when
    // the chunk loads would rebuild the header and close its Settings dialog.
    let exam_banners = deferred::learner_pages()
        .map(|pages| (pages.exam_banners)(&route))
        .unwrap_or_default();
    let toast = network::notification_area(&offline_status, &status_message, *in_lesson);

    let page = match (route, lesson) {
        (_, Err(lesson_placeholder)) => lesson_placeholder,
        _ if is_waiting => html! {
            <main id="main" tabindex="-1" class="page">
                { text_element("h1", "visually-hidden", &title) }
                { placeholder }
            </main>
        },
        (Route::Home, _) => html! { <Home key={*generation} /> },
        (Route::Course(course), _) => {
            html! { <CoursePage key={format!("{} {}", course.id, *generation)} {course} /> }
        }
        (Route::Practice, _) => html! { <Practice key={*generation} /> },
        (Route::Lab(address) | Route::TaskEditor(address), Ok(lesson)) => {
            let key = format!("{} {}", address.name(), *generation);
            let workspace = html! {
                <Workspace
                    {key}
                    {address}
                    {in_task_editor}
                    lesson={lesson.clone()}
                    certificates={certificates.clone()}
                    {next_chunk}
                    placeholder={placeholder.unwrap_or_default()}
                    settings={*settings}
                    on_settings_change={choose}
                    in_lesson={in_lesson.setter()}
                />
            };
            match deferred::learner_pages() {
                Some(pages) => (pages.wrap_lab)(address, lesson, workspace),
                None => workspace,
            }
        }
        (Route::Unknown(hash), _) => not_found(&hash),
        (Route::Instructors(page), _) => deferred::instructor_pages()
            .map(|pages| (pages.page)(page, certificates.clone()))
            .unwrap_or_default(),
        (Route::Rehearse, _) => deferred::instructor_pages()
            .map(|pages| {
                // Yew compares a fragment's key only if all of its siblings have keys.
                let page = (pages.rehearse)(certificates.clone());
                Html::from_iter([keyed(&generation.to_string(), page)])
            })
            .unwrap_or_default(),
        (route, Ok(lesson)) => {
            // The result page replays attempts.
            super::teaching::set_certificates(certificates.clone());
            deferred::learner_pages()
                .map(|pages| (pages.page)(&route, lesson))
                .unwrap_or_default()
        }
    };

    html! {
        <div class={classes!("app-shell", in_lab.then_some("lab-open"))}>
            <Button class="skip-link" label="Skip to main content" onclick={skip_to_main} />
            { header }
            <SaveBar />
            { exam_banners }
            { page }
            { toast }
            <div id={browser::ANNOUNCER_ID} class="visually-hidden no-print" aria-live="polite" />
        </div>
    }
}

/// Updates the window title and clears the status message whenever the learner changes pages.
#[hook]
fn use_title(route: &Route, status_message: &UseStateHandle<Option<Feedback>>) {
    let previous = use_mut_ref(|| (None, String::new()));
    let setter = status_message.setter();
    use_effect_with(
        (route.clone(), (**status_message).clone()),
        move |(route, message)| {
            browser::set_title(&route.title());

            // Clear the message if the URL has changed since it was shown. An import sets both the
            // message and the URL, but `route` only catches up on a later render. Comparing routes
            // would mistake that for navigation and clear the import's message.
            let hash = browser::hash();
            let (previous_message, previous_hash) =
                previous.replace((message.clone(), hash.clone()));
            if message.is_some() && *message == previous_message && hash != previous_hash {
                setter.set(None);
            }
        },
    );
}

/// Scrolls to the top whenever the learner changes pages.
///
/// This skips the first render, because the learner might already be reading the static home page.
#[hook]
fn use_scroll_reset(route: &Route) {
    let is_first_render = use_mut_ref(|| true);
    use_effect_with(route.clone(), move |_| {
        if !is_first_render.replace(false) {
            browser::scroll_to_top();
        }
    });
}

/// Focuses a new page's heading once the page has loaded, so that screen readers announce it. This
/// skips the first page, and any page that has moved the focus itself.
#[hook]
fn use_heading_focus(route: &Route, is_loaded: bool) {
    let announced = use_mut_ref(|| route.clone());
    use_effect_with((route.clone(), is_loaded), move |(route, is_loaded)| {
        if *is_loaded && announced.replace(route.clone()) != *route {
            after_render(|| {
                if !browser::focus_is_within("main") {
                    browser::focus_first("main h1");
                }
            });
        }
    });
}

/// Copies the settings to the root element, where the style sheets read them.
///
/// This is a memo instead of an effect so that it runs before child components measure the layout.
#[hook]
fn use_root_attributes(settings: Settings) {
    use_memo(settings, |settings| {
        for setting in &SETTINGS {
            browser::set_root_data(setting.id, settings.value(setting.id));
        }
        for (id, percent) in WIDTHS.into_iter().zip(settings.widths()) {
            browser::set_root_style(id, &dojo_view::percentage(percent));
        }
    });
}
