//! Starts browsers, loads the app, and moves between frames and tabs.

use std::path::Path;

use serde_json::json;
use url::Url;

use super::Page;
use crate::driver::{Browser, BrowserKind};

impl Page {
    /// Starts a browser and loads the app at `route`, such as `#/sandbox`.
    ///
    /// In Chromium, this turns off the service worker, which is slow to cache the whole app.
    pub fn open(route: &str) -> Self {
        let page = Self::start();
        if page.browser.kind() == BrowserKind::Chromium {
            page.disable_service_worker();
        }
        page.goto(route);
        page
    }

    /// Hides service workers from the pages that load from now on. This requires Chromium.
    pub fn disable_service_worker(&self) {
        self.add_init_script("delete Navigator.prototype.serviceWorker");
    }

    /// Like [`Page::open`], but lets the app prepare to work offline.
    pub fn open_with_service_worker(route: &str) -> Self {
        let page = Self::start();
        page.goto(route);
        page
    }

    /// Like [`Page::open`], but no other browser runs at the same time. Use this for tests that
    /// depend on timing.
    pub fn open_exclusive(route: &str) -> Self {
        let page = Self::new(Browser::open_exclusive());
        page.goto(route);
        page
    }

    /// Like [`Page::open`], but serves the files in `directory` instead of the app's usual build.
    pub fn open_directory(directory: &Path, route: &str) -> Self {
        let page = Self::start();
        page.site.serve(directory);
        page.goto(route);
        page
    }

    /// Like [`Page::open`], but loads the app in a frame of the given size in CSS pixels, which the
    /// app treats as its window. Use this to test phone widths in any browser, since only Chromium
    /// can make the window itself that narrow.
    pub fn open_in_frame(route: &str, width: u32, height: u32) -> Self {
        let page = Self::start();
        page.leave();

        let add_frame = "return new Promise(resolve => {
            const [address, width, height] = arguments;
            const frame = document.createElement('iframe');
            Object.assign(frame, {
                src: address, width, height, frameBorder: 0, onload: () => resolve(frame)
            });
            frame.style.cssText = 'position: fixed; top: 0; left: 0';
            document.body.append(frame);
        })";
        let arguments = vec![
            json!(format!("{}{route}", page.site.app_url())),
            json!(width),
            json!(height),
        ];
        page.browser.with_session(async |session| {
            let frame = session.execute(add_frame, arguments).await?.element()?;
            frame.enter_frame().await
        });
        page.finish_navigation();
        page
    }

    /// Like [`Page::open`], but loads an HTML file from disk. The path must be absolute.
    pub fn open_file(file: &Path, route: &str) -> Self {
        let page = Self::start();
        let url = Url::from_file_path(file).expect("the path should be absolute");
        page.browser
            .with_session(async |session| session.goto(format!("{url}{route}")).await);
        page.finish_navigation();
        page
    }

    /// Starts a browser without loading any page.
    pub fn start() -> Self {
        Self::new(Browser::open())
    }

    /// Starts a browser on a blank page. The browser doesn't wait for pages to load, so navigate
    /// with [`Page::goto_nonblocking`].
    pub fn start_nonblocking() -> Self {
        let page = Self::new(Browser::open_nonblocking());
        page.leave();
        page
    }

    /// Loads the app from scratch at `route` and waits for its lazily loaded code (chunks).
    pub fn goto(&self, route: &str) {
        // Changing only the URL fragment wouldn't reload the app, so leave it first.
        self.leave();
        let url = format!("{}{route}", self.site.app_url());
        self.browser
            .with_session(async |session| session.goto(url).await);
        self.finish_navigation();
    }

    /// Starts loading the app at `route` without waiting for its files, some of which might never
    /// arrive.
    pub fn goto_nonblocking(&self, route: &str) {
        self.leave();
        self.await_empty_page();

        let url = format!("{}{route}", self.site.app_url());
        self.browser
            .with_session(async |session| session.goto(url).await);
        self.wait_until_js("the navigation to start", "document.title !== 'Empty'");
    }

    pub(super) fn await_empty_page(&self) {
        self.wait_until_js("the blank page", "document.title === 'Empty'");
    }

    fn finish_navigation(&self) {
        self.record_errors();
        self.await_chunks();
    }

    /// Waits until each of the app's lazily loaded chunks has either loaded or failed. Waiting for
    /// a prompt isn't enough, because the prompt appears before the chunks load.
    #[track_caller]
    pub fn await_chunks(&self) {
        self.wait_until_js(
            "all chunks to load",
            "!document.querySelector('.loading:not([role=alert])')",
        );
    }

    /// Navigates from the app to a blank page on the same origin.
    pub fn leave(&self) {
        let url = self.site.empty_page_url();
        self.browser
            .with_session(async |session| session.goto(url).await);
    }

    /// Reloads the page and waits for the app's lazily loaded code (chunks).
    pub fn reload(&self) {
        self.browser
            .with_session(async |session| session.refresh().await);
        self.finish_navigation();
    }

    /// Switches to the page's first `<iframe>`, so that later calls act on its contents.
    pub fn enter_frame(&self) {
        self.browser
            .with_session(async |session| session.enter_frame(0).await);
    }

    /// Switches back to the top-level page after `enter_frame`.
    pub fn leave_frame(&self) {
        self.browser
            .with_session(async |session| session.enter_default_frame().await);
    }

    /// Opens `route` in a new tab, runs `action` there, and switches back. The new tab stays open.
    pub fn in_new_tab(&self, route: &str, action: impl FnOnce(&Self)) {
        let original_tab = self.browser.with_session(async |session| {
            let original_tab = session.window().await?;
            let new_tab = session.new_tab().await?;
            session.switch_to_window(new_tab).await?;
            Ok(original_tab)
        });

        self.goto(route);
        action(self);
        self.browser
            .with_session(async |session| session.switch_to_window(original_tab).await);
    }

    /// Runs `action` in the tab that [`Page::in_new_tab`] opened earlier, and switches back.
    pub fn in_other_tab(&self, action: impl FnOnce(&Self)) {
        let original_tab = self.browser.with_session(async |session| {
            let original_tab = session.window().await?;
            let tabs = session.windows().await?;
            let other_tab = tabs
                .into_iter()
                .find(|tab| *tab != original_tab)
                .expect("a second tab should be open");
            session.switch_to_window(other_tab).await?;
            Ok(original_tab)
        });

        action(self);
        self.browser
            .with_session(async |session| session.switch_to_window(original_tab).await);
    }
}
