//! The browser app: Yew components, storage and effects. It knows no rule of the simulator.
//!
//! All state of a lab is in one [`Model`](state::Model), which changes in one reducer. Components draw it and dispatch
//! [`Action`](state::Action)s through a [`LabHandle`](state::LabHandle). What touches the outside world (storage,
//! timers, the window) is a hook that runs after drawing.
//!
//! Each module uses only those below it. `deferred` has the entry points into the pages that load later.
//!
//! ```text
//! app
//! teaching
//! pages   settings   panic_page   platform
//! loading
//! lesson   dock   terminal   network
//! effects   storage
//! state
//! addresses
//! elements
//! browser
//! ```

pub mod addresses;
pub mod app;
pub mod browser;
pub mod deferred;
pub mod dock;
pub mod effects;
pub mod elements;
pub mod lesson;
pub mod loading;
pub mod network;
pub mod pages;
pub mod panic_page;
pub mod platform;
pub mod settings;
pub mod state;
pub mod storage;
pub mod teaching;
pub mod terminal;

/// Starts the app in the element that the page has for it.
pub fn run() {
    // What Trunk builds by itself is one file, and has everything from the start.
    #[cfg(not(in_parts))]
    {
        deferred::register_deferred();
        network::include_lessons(crate::course::TEXTS);
    }
    panic_page::install();
    _ = panic_page::quarantine_if_asked();
    platform::connect_first(loading::fetch, draw);
}

/// Draws the app.
fn draw() {
    if let Some(root) = browser::element("app") {
        browser::follow_keyboard();
        let mut app = yew::Renderer::<app::App>::with_root(root).render();
        network::fetch_later(move |certificates| {
            app.update(app::AppProps {
                certificates: Some(certificates),
            })
        });
    }
}
