//! The service worker on a bad day: redirects, damaged files, and other scripts in its place. Afterwards, on a healthy
//! host, the app starts, has what was saved, and works offline.

use serde_json::json;

use crate::{
    effort,
    lesson::LINUX,
    page::Page,
    shipped::offline::{KEPT, await_b, next_version},
    site::{self, Fault},
};

/// What a browser keeps from an earlier visit.
const SETTINGS: [&str; 2] = [
    "hsm-dojo.1.settings",
    r#"{"format":1,"chosen":[["theme","dark"]]}"#,
];

/// Whether a worker of this app has every file.
const IS_WHOLE: &str = "(async () => {
    const files = (await (await fetch('sw.js')).text()).match(/^    \\['/gm).length;
    const [name] = await caches.keys();
    const kept = name ? await (await caches.open(name)).keys() : [];
    return !!navigator.serviceWorker.controller && kept.length === files;
})()";

/// Whether no other worker answers, or is ready to.
const IS_OURS: &str = "(async () => {
    const registration = await navigator.serviceWorker.getRegistration();
    if (!registration) return true;
    const { port1, port2 } = new MessageChannel();
    const answer = new Promise(resolve => { port1.onmessage = () => resolve(true); });
    registration.active?.postMessage('name', [port2]);
    const silence = new Promise(resolve => setTimeout(resolve, 500, false));
    return !registration.waiting && Promise.race([answer, silence]);
})()";

/// Looks for a new worker, and waits until it is installed or has failed.
const LOOK: &str = "(async () => {
    const registration = await navigator.serviceWorker.ready;
    await registration.update().catch(() => {});
    const worker = registration.installing;
    if (worker) await new Promise(resolve => { worker.onstatechange = resolve; });
    return true;
})()";

/// Brings a page into a state, and starts the redirect on the way.
type Scene = fn(&Page, &dyn Fn());

#[test]
fn a_redirect_at_the_first_visit_never_makes_the_app_unreachable() {
    redirect_during(first_visit, 0);
}

#[test]
fn a_redirect_before_the_first_visit_never_makes_the_app_unreachable() {
    redirect_during(always, 1);
}

#[test]
fn a_redirect_during_an_update_never_makes_the_app_unreachable() {
    redirect_during(during_an_update, 2);
}

#[test]
fn a_redirect_and_an_empty_cache_never_make_the_app_unreachable() {
    redirect_during(with_an_empty_cache, 3);
}

/// Tries each redirect of the root in this scene. Afterwards the app is there again.
fn redirect_during(scene: Scene, part: usize) {
    let page = Page::open_impatient();
    let redirects = [
        ("./index.html", Fault::RedirectToPortal),
        ("./index.html", Fault::RedirectToOtherName),
        // The other name of the page leads there too.
        ("index.html", Fault::RedirectToPortal),
    ];
    for redirect in effort::share(redirects, part, 3) {
        start_again(&page);
        scene(&page, &|| page.site().spoil(Some(redirect)));
        assert_recovers(&page);
    }
}

/// The redirect comes after the page and before the worker.
fn first_visit(page: &Page, redirect: &dyn Fn()) {
    page.visit(LINUX.route);
    page.await_prompt(LINUX.laptop);
    redirect();
    await_end(page, &[KEPT, "Offline mode isn't available"]);
}

/// The host has redirected since before the first visit.
fn always(page: &Page, redirect: &dyn Fn()) {
    redirect();
    page.visit(LINUX.route);
    await_end(page, &[KEPT, "Welcome to the network"]);
}

fn during_an_update(page: &Page, redirect: &dyn Fn()) {
    install(page);
    let next = next_version();
    page.site().serve(next.path());
    redirect();
    let _: bool = page.ask(LOOK);
    if page.ask("navigator.serviceWorker.ready.then(registration => !!registration.waiting)") {
        page.click("Lessons");
        page.click("Update now");
        await_b(page);
    }
    page.visit(LINUX.route);
    page.await_prompt(LINUX.laptop);
    page.site().serve(&site::built());
}

fn with_an_empty_cache(page: &Page, redirect: &dyn Fn()) {
    install(page);
    page.leave();
    let _: bool = page.ask(
        "caches.keys().then(([name]) => caches.open(name)).then(async cache => {
            for (const file of await cache.keys()) await cache.delete(file);
            return true;
        })",
    );
    redirect();
    page.visit(LINUX.route);
    await_end(page, &[LINUX.title, "Welcome to the network"]);
}

/// What can happen to an answer in a cache, as functions from its text to another answer.
const DAMAGES: [&str; 10] = [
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
fn a_damaged_page_or_lesson_in_the_cache_is_mended_at_the_next_visit() {
    damage(&["/", "/activate-linux-"], 0);
}

#[test]
fn a_damaged_program_in_the_cache_is_mended_at_the_next_visit() {
    damage(&["_bg.wasm"], 2);
}

#[test]
fn a_damaged_script_or_style_sheet_in_the_cache_is_mended_at_the_next_visit() {
    damage(&[".js", ".css"], 3);
}

/// Damages each of these files in the cache in every way. The next visit brings it back.
fn damage(files: &[&str], first_part: usize) {
    let page = Page::open_impatient();
    start_again(&page);
    install(&page);
    for (part, file) in (first_part..).zip(files) {
        for damage in effort::share(DAMAGES, part, 5) {
            page.leave();
            let damaged: bool = page.ask(&format!(
                "caches.keys().then(([name]) => caches.open(name)).then(async cache => {{
                    const name = {};
                    const isMeant = ({{ url }}) => name === '/' ? url.endsWith(name) : url.includes(name);
                    const file = (await cache.keys()).find(isMeant);
                    const answer = await ({damage})(await (await cache.match(file)).text());
                    await (answer ? cache.put(file, answer) : cache.delete(file));
                    return true;
                }})",
                json!(file)
            ));
            assert!(damaged);
            page.visit(LINUX.route);
            page.await_prompt(LINUX.laptop);
            page.wait_for(
                &format!("all files again, after {damage} of {file}"),
                || page.ask::<bool>(IS_WHOLE).then_some(()),
            );
        }
    }
    assert_recovers(&page);
}

/// Scripts that a host may send in place of the worker.
const WORKERS: [Fault; 10] = [
    Fault::Empty,
    Fault::Status(404),
    Fault::Portal,
    // The start of the right one.
    Fault::Text("const VERSION = '';\nconst FILES = [];\n"),
    Fault::Text("const = ;"),
    Fault::Text("throw new Error('no')"),
    // Another app that takes over and answers for this one.
    Fault::Text(
        "addEventListener('install', () => skipWaiting());
        addEventListener('activate', event => event.waitUntil(clients.claim()));
        addEventListener('fetch', event => {
            const isPage = event.request.mode === 'navigate' && !event.request.url.endsWith('empty.html');
            if (isPage) event.respondWith(new Response('Another app'));
        });",
    ),
    // Removes itself.
    Fault::Text(
        "addEventListener('install', () => skipWaiting());
        addEventListener('activate', event => event.waitUntil(registration.unregister()));",
    ),
    // Removes every cache.
    Fault::Text(
        "addEventListener('install', () => skipWaiting());
        addEventListener('activate', event => event.waitUntil(
            caches.keys().then(names => Promise.all(names.map(name => caches.delete(name))))));",
    ),
    // Never ends its installation. The last one, because it keeps the browser busy.
    Fault::Text("addEventListener('install', event => event.waitUntil(new Promise(() => {})));"),
];

#[test]
fn another_script_in_place_of_the_worker_does_not_last() {
    let page = Page::open_impatient();
    for script in WORKERS {
        start_again(&page);
        install(&page);
        page.site().spoil(Some(("sw.js", script)));
        let _: bool = page.ask(
            "navigator.serviceWorker.ready.then(one => one.update()).then(() => true, () => true)",
        );
        page.wait_for("no other worker", || {
            page.ask::<bool>(IS_OURS).then_some(())
        });
        page.site().spoil(None);
        page.visit(LINUX.route);
        page.await_prompt(LINUX.laptop);
        assert_has_settings(&page);
    }
}

#[test]
fn files_with_other_headers_are_kept_offline_or_the_page_says_why_not() {
    let page = Page::open_impatient();
    for fault in [Fault::VariesByAll, Fault::WrongType] {
        start_again(&page);
        page.visit(LINUX.route);
        page.await_prompt(LINUX.laptop);
        page.site().spoil(Some(("-", fault)));
        page.await_text(KEPT);
        assert_recovers(&page);
    }
    start_again(&page);
    page.site().spoil(Some(("sw.js", Fault::WrongType)));
    page.visit(LINUX.route);
    page.await_text("Offline mode isn't available");
}

#[test]
fn the_offline_copy_can_be_removed_without_the_app() {
    let page = Page::open_impatient();
    start_again(&page);
    install(&page);
    page.visit("repair.html");
    page.click("Remove the offline copy");
    page.await_text("The offline copy has been removed.");
    let left: (usize, usize) = page.ask(
        "Promise.all([navigator.serviceWorker.getRegistrations(), caches.keys()])
            .then(all => all.map(({ length }) => length))",
    );
    assert_eq!(left, (0, 0));
    assert_recovers(&page);
}

/// Makes the browser forget the app, but not the saved work.
fn start_again(page: &Page) {
    page.forget_app();
    page.execute(
        "localStorage.setItem(...arguments)",
        SETTINGS.map(Into::into).to_vec(),
    );
}

/// Visits the lesson, and waits until it is there for offline use.
fn install(page: &Page) {
    page.visit(LINUX.route);
    page.await_prompt(LINUX.laptop);
    page.await_text(KEPT);
}

#[track_caller]
fn await_end(page: &Page, texts: &[&str]) {
    page.wait_for(&format!("one of {texts:?}"), || {
        texts
            .iter()
            .any(|text| page.text().contains(text))
            .then_some(())
    });
}

/// The host is healthy again: the next visit works, and the one after it works without the host.
#[track_caller]
fn assert_recovers(page: &Page) {
    page.site().spoil(None);
    page.visit(LINUX.route);
    page.await_prompt(LINUX.laptop);
    assert_has_settings(page);
    page.wait_for("the offline copy", || {
        page.ask::<bool>(IS_WHOLE).then_some(())
    });
    page.site().lose(Some("-"));
    page.visit(LINUX.route);
    page.await_prompt(LINUX.laptop);
    page.await_parts();
    assert!(
        !page.text().contains("Couldn't load"),
        "the later parts are in the offline copy"
    );
    page.site().lose(None);
}

#[track_caller]
fn assert_has_settings(page: &Page) {
    let theme: String = page.ask("document.documentElement.dataset.theme");
    assert_eq!(theme, "dark", "what was saved is there");
}
