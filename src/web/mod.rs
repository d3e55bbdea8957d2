//! The web app: Yew components, browser storage, and the hooks that connect them to a lab.
//!
//! An open lab's state is a single [`Model`](state::Model) with a single reducer. Components render
//! the model and dispatch [`Action`](state::Action)s through a [`LabHandle`](state::LabHandle).
//! Side effects, such as saving and timers, are hooks that run after rendering. Simulator rules
//! don't belong here. Put them in [`dojo_view`], where native tests cover them.
//!
//! Each module uses only the modules below it in this diagram. Code that loads in a later chunk is
//! reached through [`deferred`].
//!
//! ```text
//! app   masthead
//! teaching
//! guides
//! pages   settings   panic_page   platform
//! loading
//! lesson  panel   terminal   network
//! effects   storage
//! state
//! addresses
//! elements   ui
//! browser
//! ```

pub mod addresses;
pub mod app;
pub mod browser;
mod check;
pub mod deferred;
pub mod effects;
pub mod elements;
mod guides;
pub mod lesson;
pub mod loading;
mod masthead;
pub mod network;
pub mod pages;
pub mod panel;
pub mod panic_page;
pub mod platform;
mod rehearse;
mod runbook_practice;
mod save_bar;
pub mod settings;
pub mod state;
pub mod storage;
pub mod teaching;
pub mod terminal;
pub(crate) mod ui;

/// Installs the crash page, connects to the learning platform if there is one, and mounts the app
/// in the `#app` element.
pub fn run() {
    // A build that isn't split into chunks has nothing to download later, so register all of the
    // code now.
    #[cfg(not(in_parts))]
    deferred::register_all();
    network::include_lessons(dojo_lab::course::LESSON_FILES);
    panic_page::install();
    _ = panic_page::reset_lab_if_requested();
    platform::connect_if_packaged(loading::fetch, mount);
}

fn mount() {
    if let Some(root) = browser::element("app") {
        browser::fit_above_keyboard();
        let mut app = yew::Renderer::<app::App>::with_root(root).render();
        network::fetch_certificates(move |certificates| {
            app.update(app::AppProps {
                certificates: Some(certificates),
            });
        });
    }
}
