//! Tests how the service worker handles redirects, corrupt cache entries, and a server that sends
//! the wrong worker script.
//!
//! Once the server is healthy again, the app must start with its saved data and work offline.

use serde_json::json;

use crate::{
    effort,
    lesson::LINUX,
    page::Page,
    shipped::offline::{
        OFFLINE_READY, await_in_settings, await_offline_ready, await_version_b, build_version_b,
    },
    site::{self, Fault},
};

/// A sample settings record, as `[key, value]`. It stands in for data saved on an earlier visit.
const SETTINGS: [&str; 2] = [
    "hsm-dojo.1.settings",
    r#"{"format":1,"chosen":[["theme","dark"]]}"#,
];

/// A JavaScript expression that's `true` if a service worker controls the page and every file
/// listed in `sw.js` is cached.
const IS_FULLY_CACHED: &str = "(async () => {
    const files = (await (await fetch('sw.js')).text()).match(/^    \\['/gm).length;
    const [name] = await caches.keys();
    const kept = name ? await (await caches.open(name)).keys() : [];
    return !!navigator.serviceWorker.controller && kept.length === files;
})()";

/// A JavaScript expression that's `true` if no service worker is waiting to take over and the
/// active one, if any, belongs to this app. Only the app's worker replies to the `name` message.
const HAS_NO_FOREIGN_WORKER: &str = "(async () => {
    const registration = await navigator.serviceWorker.getRegistration();
    if (!registration) return true;
    const { port1, port2 } = new MessageChannel();
    const answer = new Promise(resolve => { port1.onmessage = () => resolve(true); });
    registration.active?.postMessage('name', [port2]);
    const silence = new Promise(resolve => setTimeout(resolve, 500, false));
    return !registration.waiting && Promise.race([answer, silence]);
})()";

/// A script that checks for a new service worker and waits for any installation to succeed or fail.
const CHECK_FOR_UPDATE: &str = "(async () => {
    const registration = await navigator.serviceWorker.ready;
    await registration.update().catch(() => {});
    const worker = registration.installing;
    if (worker) await new Promise(resolve => { worker.onstatechange = resolve; });
    return true;
})()";

/// A test scenario that loads the app. It takes the page, and a callback that makes the server
/// start redirecting.
type Scenario = fn(&Page, &dyn Fn());

#[test]
#[ignore = "runs in `make test-long`"]
fn recovers_from_redirect_during_first_visit() {
    check_redirects(redirect_during_first_visit, 0);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn recovers_from_redirect_before_first_visit() {
    check_redirects(redirect_before_first_visit, 1);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn recovers_from_redirect_during_update() {
    check_redirects(redirect_during_update, 2);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn recovers_from_redirect_with_empty_cache() {
    check_redirects(redirect_with_empty_cache, 3);
}

/// Runs `scenario` with the main page redirected and checks that the app recovers. `make test-long`
/// tries every kind of redirect. Other runs try only the one that `shard` selects.
fn check_redirects(scenario: Scenario, shard: usize) {
    let page = Page::start_nonblocking();
    let redirects = [
        ("./index.html", Fault::RedirectToPortal),
        ("./index.html", Fault::RedirectToAlias),
        // The pattern `./index.html` matches only a request for the app's directory. Without `./`,
        // it also matches a request for `index.html` by name.
        ("index.html", Fault::RedirectToPortal),
    ];
    for (pattern, fault) in effort::shard(redirects, shard, 3) {
        reset_browser(&page);
        scenario(&page, &|| page.site().set_fault(pattern, fault));
        assert_recovers(&page);
    }
}

/// Starts redirecting after the page has loaded but before the service worker is installed.
fn redirect_during_first_visit(page: &Page, start_redirecting: &dyn Fn()) {
    page.goto_nonblocking(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);
    start_redirecting();
    await_in_settings(page, &[OFFLINE_READY, "Offline mode isn't available"]);
}

fn redirect_before_first_visit(page: &Page, start_redirecting: &dyn Fn()) {
    start_redirecting();
    page.goto_nonblocking(LINUX.route);
    await_in_settings(page, &[OFFLINE_READY, "Welcome to the network"]);
}

fn redirect_during_update(page: &Page, start_redirecting: &dyn Fn()) {
    cache_app(page);
    let version_b = build_version_b();
    page.site().serve(version_b.path());
    start_redirecting();

    page.eval::<bool>(CHECK_FOR_UPDATE);
    if page.eval("navigator.serviceWorker.ready.then(registration => !!registration.waiting)") {
        page.click("Learn");
        page.click("Update now");
        await_version_b(page);
    }

    page.goto_nonblocking(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);
    page.site().serve(&site::dist_dir());
}

fn redirect_with_empty_cache(page: &Page, start_redirecting: &dyn Fn()) {
    cache_app(page);
    page.leave();
    page.eval::<bool>(
        "caches.keys().then(([name]) => caches.open(name)).then(async cache => {
            for (const file of await cache.keys()) await cache.delete(file);
            return true;
        })",
    );

    start_redirecting();
    page.goto_nonblocking(LINUX.route);
    await_any_text(page, &[LINUX.title, "Welcome to the network"]);
}

/// Ways to corrupt a cache entry. Each is a JavaScript function that takes the entry's text and
/// returns a replacement response, or `null` to delete the entry.
const CORRUPTIONS: [&str; 10] = [
    "() => new Response('')",
    "() => new Response('<!doctype html><title>Sign in</title>')",
    "text => new Response(text.slice(0, text.length / 2))",
    "text => new Response(text + ' ')",
    "text => new Response(text.replace('a', 'b'))",
    "text => new Response(text, { headers: { 'Content-Type': 'application/octet-stream' } })",
    "text => new Response(text.toUpperCase(), { status: 500 })",
    "() => fetch('icon.svg')",
    "() => fetch('nowhere')",
    "() => null",
];

#[test]
#[ignore = "runs in `make test-long`"]
fn corrupt_cached_page_or_lesson_is_repaired() {
    check_cache_repair(&["/", "/activate-linux-"], 0);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn corrupt_cached_wasm_module_is_repaired() {
    check_cache_repair(&["_bg.wasm"], 2);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn corrupt_cached_script_or_style_sheet_is_repaired() {
    check_cache_repair(&[".js", ".css"], 3);
}

/// Corrupts the cached copy of each file, and checks that the next visit restores it.
///
/// `make test-long` tries all of [`CORRUPTIONS`] on each file. Other runs split the corruptions
/// into five shards. The first file gets `first_shard`, and each later file gets the next shard.
fn check_cache_repair(files: &[&str], first_shard: usize) {
    let page = Page::start_nonblocking();
    reset_browser(&page);
    cache_app(&page);

    for (shard, file) in (first_shard..).zip(files) {
        for corruption in effort::shard(CORRUPTIONS, shard, 5) {
            page.leave();
            let is_corrupted: bool = page.eval(&format!(
                "caches.keys().then(([name]) => caches.open(name)).then(async cache => {{
                    const name = {};
                    const isMeant = ({{ url }}) =>
                        name === '/' ? url.endsWith(name) : url.includes(name);
                    const file = (await cache.keys()).find(isMeant);
                    const answer = await ({corruption})(await (await cache.match(file)).text());
                    await (answer ? cache.put(file, answer) : cache.delete(file));
                    return true;
                }})",
                json!(file)
            ));
            assert!(is_corrupted);

            page.goto_nonblocking(LINUX.route);
            page.await_prompt(LINUX.laptop_prompt);
            page.wait_until_js(
                &format!("a full cache after applying {corruption} to {file}"),
                IS_FULLY_CACHED,
            );
        }
    }
    assert_recovers(&page);
}

/// Responses that a server might send instead of the app's service worker.
const FOREIGN_WORKERS: [Fault; 10] = [
    Fault::Empty,
    Fault::Status(404),
    Fault::CaptivePortal,
    // A truncated copy of the real script.
    Fault::Body("const VERSION = '';\nconst FILES = [];\n"),
    Fault::Body("const = ;"),
    Fault::Body("throw new Error('no')"),
    // Another app's worker, which takes control and serves its own page.
    Fault::Body(
        "addEventListener('install', () => skipWaiting());
        addEventListener('activate', event => event.waitUntil(clients.claim()));
        addEventListener('fetch', event => {
            const isPage =
                event.request.mode === 'navigate' && !event.request.url.endsWith('empty.html');
            if (isPage) event.respondWith(new Response('Another app'));
        });",
    ),
    // A worker that unregisters itself.
    Fault::Body(
        "addEventListener('install', () => skipWaiting());
        addEventListener('activate', event => event.waitUntil(registration.unregister()));",
    ),
    // A worker that deletes every cache.
    Fault::Body(
        "addEventListener('install', () => skipWaiting());
        addEventListener('activate', event => event.waitUntil(
            caches.keys().then(names => Promise.all(names.map(name => caches.delete(name))))));",
    ),
    // A worker that never finishes installing. It has to be last, because the pending installation
    // would block the service worker updates in later cases.
    Fault::Body("addEventListener('install', event => event.waitUntil(new Promise(() => {})));"),
];

#[test]
#[ignore = "runs in `make test-long`"]
fn recovers_from_foreign_service_worker() {
    let page = Page::start_nonblocking();
    for script in FOREIGN_WORKERS.into_iter().step_by(effort::stride(2, 2)) {
        reset_browser(&page);
        cache_app(&page);

        page.site().set_fault("sw.js", script);
        page.eval::<bool>(
            "navigator.serviceWorker.ready.then(one => one.update()).then(() => true, () => true)",
        );
        page.wait_until_js("the foreign worker to be gone", HAS_NO_FOREIGN_WORKER);

        page.site().clear_fault();
        page.goto_nonblocking(LINUX.route);
        page.await_prompt(LINUX.laptop_prompt);
        assert_has_settings(&page);
    }
}

#[test]
#[ignore = "runs in `make test-long`"]
fn unusual_headers_allow_offline_mode_or_show_message() {
    let page = Page::start_nonblocking();
    for fault in [Fault::VaryStar, Fault::WrongContentType] {
        reset_browser(&page);
        page.goto_nonblocking(LINUX.route);
        page.await_prompt(LINUX.laptop_prompt);
        page.site().set_fault("-", fault);
        await_offline_ready(&page);
        assert_recovers(&page);
    }

    reset_browser(&page);
    page.site().set_fault("sw.js", Fault::WrongContentType);
    page.goto_nonblocking(LINUX.route);
    page.await_text("Offline mode isn't available");
}

#[test]
#[ignore = "runs in `make test-long`"]
fn repair_page_removes_offline_copy() {
    let page = Page::start_nonblocking();
    reset_browser(&page);
    cache_app(&page);

    page.goto_nonblocking("repair.html");
    page.click("Remove the offline copy");
    page.await_text("The offline copy has been removed.");

    let (registrations, caches): (usize, usize) = page.eval(
        "Promise.all([navigator.serviceWorker.getRegistrations(), caches.keys()])
            .then(all => all.map(({ length }) => length))",
    );
    assert_eq!(registrations, 0);
    assert_eq!(caches, 0);
    assert_recovers(&page);
}

/// Removes the service worker and its caches, then stores [`SETTINGS`] so that a test can check
/// that saved data survives.
fn reset_browser(page: &Page) {
    page.clear_app_cache();
    page.execute(
        "localStorage.setItem(...arguments)",
        SETTINGS.map(Into::into).to_vec(),
    );
}

fn cache_app(page: &Page) {
    page.goto_nonblocking(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);
    await_offline_ready(page);
}

#[track_caller]
fn await_any_text(page: &Page, texts: &[&str]) {
    page.wait_until(&format!("one of {texts:?}"), || {
        texts.iter().any(|text| page.text().contains(text))
    });
}

/// Clears any fault and asserts that the app starts with its saved settings. Then asserts that the
/// app can reload from the cache.
#[track_caller]
fn assert_recovers(page: &Page) {
    page.site().clear_fault();
    page.goto_nonblocking(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);
    assert_has_settings(page);
    page.wait_until_js("the offline copy", IS_FULLY_CACHED);

    page.site().set_fault("-", Fault::Dropped);
    page.goto_nonblocking(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);
    page.await_chunks();
    assert!(
        !page.text().contains("Couldn't load"),
        "the offline copy should include the chunks"
    );
    page.site().clear_fault();
}

#[track_caller]
fn assert_has_settings(page: &Page) {
    let theme: String = page.eval("document.documentElement.dataset.theme");
    assert_eq!(theme, "dark", "the saved settings should be intact");
}
