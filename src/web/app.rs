//! The frame of every page, and the choice of the page by the address.

use std::rc::Rc;

use dojo_cluster::assets::Certificates;
use yew::prelude::*;

use super::{
    addresses,
    addresses::{Route, use_route},
    browser, deferred,
    elements::text_element,
    loading, network,
    pages::{Home, Workspace, not_found},
    settings,
    settings::{SettingsDialog, settings_dialog},
    storage,
};
use crate::{
    view,
    view::{SETTINGS, Settings, WIDTHS},
};

/// The properties of the app.
#[derive(Clone, Default, PartialEq, Properties)]
pub struct AppProps {
    /// The texts of the devices' certificates; `None` until they have been fetched.
    pub certificates: Option<Rc<Certificates>>,
}

/// The whole app.
#[function_component]
pub fn App(AppProps { certificates }: &AppProps) -> Html {
    let route = use_route();
    let settings = use_state_eq(storage::settings);
    use_root_marks(*settings);
    // It stays the same, so that a change of the frame does not draw the lab again.
    let choose = use_callback(settings.setter(), |chosen: Settings, settings| {
        storage::save_settings(chosen);
        settings.set(chosen);
    });
    // A link to #main would be an address of its own here.
    let skip = Callback::from(|_| browser::focus("main"));
    // What was last said about something that the learner has asked for.
    let said = use_state(String::new);
    use_title(&route, &said);
    // A new number draws the page at the same address again, from the present records.
    let opened = use_state_eq(|| 0_u32);
    let reopen = {
        let (opened, settings) = (opened.clone(), settings.setter());
        Callback::from(move |()| {
            opened.set(opened.wrapping_add(1));
            settings.set(storage::settings());
            settings::close();
        })
    };
    storage::use_unload_question();
    // A new lab is stored after its first command, and stays open.
    let needs_all = use_memo((route.clone(), *opened), |(route, _)| {
        loading::needs_all(route)
    });
    let lesson = network::use_lesson(&route);
    let needs_all = *needs_all || matches!(&lesson, Ok(Some(lesson)) if lesson.has_typed_lines());
    let missing = loading::next_part(&route, needs_all);
    let instead = loading::use_part(missing, needs_all || lesson.is_ok());
    let waits = missing.is_some() && needs_all;
    let news = network::use_offline(instead.is_none());
    let in_lab = matches!(route, Route::Lab(_)) && lesson.is_ok() && !waits;
    let in_lesson = use_state_eq(|| false);
    let title = route.title();
    let dialog = SettingsDialog {
        settings: *settings,
        choose: &choose,
        said: &said,
        in_lab,
        reopen: &reopen,
    };
    html! {
        <div class={classes!("frame", in_lab.then_some("at-work"))}>
            <button type="button" class="skip-link" onclick={skip}>{ "Skip to main content" }</button>
            <header class="masthead">
                <a class="brand" href={addresses::HOME}>
                    <img src={browser::icon()} alt="" width="28" height="28" />{ "HSM Dojo" }
                </a>
                { network::notice(&news, &said, *in_lesson) }
                <nav aria-label="Main">
                    <a href={addresses::HOME}>{ "Lessons" }</a>
                    <a href={addresses::SANDBOX}>{ "Sandbox" }</a>
                </nav>
                { settings_dialog(&dialog, &instead.clone().unwrap_or_default()) }
            </header>
            { match (route, lesson) {
                (_, Err(instead)) => instead,
                _ if waits => html! {
                    <main id="main" tabindex="-1" class="page">
                        { text_element("h1", "visually-hidden", &title) }
                        { instead }
                    </main>
                },
                (Route::Home, _) => html! { <Home key={*opened} /> },
                (Route::Lab(address), Ok(lesson)) => {
                    let key = format!("{} {}", address.name(), *opened);
                    let certificates = certificates.clone();
                    let instead = instead.unwrap_or_default();
                    let workspace = html! {
                        <Workspace {key} {address} lesson={lesson.clone()} {certificates} {missing} {instead}
                            settings={*settings} {choose} in_lesson={in_lesson.setter()} />
                    };
                    match deferred::learner_pages() {
                        Some(pages) => (pages.around_lab)(address, lesson, workspace),
                        None => workspace,
                    }
                }
                (Route::Unknown(address), _) => not_found(&address),
                (Route::Instructors(page), _) => {
                    let pages = deferred::instructor_pages();
                    pages.map(|pages| (pages.page)(&page, certificates.clone())).unwrap_or_default()
                }
                (route, Ok(lesson)) => {
                    deferred::learner_pages().map(|pages| (pages.page)(&route, lesson)).unwrap_or_default()
                }
            } }
        </div>
    }
}

/// Gives the window the title of a page. What was said is forgotten on another page than that for which it was said.
#[hook]
fn use_title(route: &Route, said: &UseStateHandle<String>) {
    let last = use_mut_ref(|| (String::new(), String::new()));
    let setter = said.setter();
    use_effect_with((route.clone(), (**said).clone()), move |(route, text)| {
        browser::set_title(&route.title());
        // A file is opened together with its address, before the page of that address is drawn.
        let now = (text.clone(), browser::hash());
        let before = last.replace(now.clone());
        if !now.0.is_empty() && now.0 == before.0 && now.1 != before.1 {
            setter.set(String::new());
        }
    });
}

/// Writes the settings to the root element, where the styles look for them. It happens before the page is drawn,
/// because what is drawn measures the layout.
#[hook]
fn use_root_marks(settings: Settings) {
    use_memo(settings, |settings| {
        for setting in &SETTINGS {
            browser::mark_root(setting.id, settings.word(setting.id));
        }
        for (id, percent) in WIDTHS.into_iter().zip(settings.widths()) {
            browser::set_root_style(id, &view::percentage(percent));
        }
    });
}
