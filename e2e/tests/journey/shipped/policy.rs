//! The release build's Content Security Policy. It must be present and enforced, and the app must
//! not violate it.

use crate::{lesson::LINUX, page::Page, site::Site};

#[test]
#[ignore = "runs in `make test-long`"]
fn policy_comes_first_and_is_strict() {
    let page = Page::open_with_service_worker("#/");
    let policy: String = page.eval("document.head.firstElementChild.content");
    let rules: Vec<_> = policy.split(';').map(str::trim).collect();
    for rule in [
        "default-src 'none'",
        "style-src 'self'",
        "connect-src 'self'",
        "worker-src 'self' blob:",
        "base-uri 'none'",
        "form-action 'none'",
        "require-trusted-types-for 'script'",
        "trusted-types default",
    ] {
        assert!(rules.contains(&rule), "{rule} in {policy}");
    }
    assert!(!policy.contains("'unsafe-"), "{policy}");

    let scripts: usize = page.eval("document.scripts.length");
    assert_eq!(
        scripts, 2,
        "the only scripts should be the app's module and its loader"
    );
}

#[test]
fn injected_script_does_not_run() {
    let page = open_lesson();
    let accepted: Vec<String> = page.eval(
        "[
            () => { document.createElement('script').textContent = 'window.intruded = true'; },
            () => { document.createElement('script').src = 'repair.html'; },
            () => {
                document.body.insertAdjacentHTML(
                    'beforeend', '<img src=x onerror=\"window.intruded = true\">');
            },
            () => { new Worker('icon.svg'); },
            () => { new Worker(URL.createObjectURL(new Blob(['']))); },
        ].filter(attempt => {
            try {
                attempt();
                return true;
            } catch {
                return false;
            }
        }).map(String)",
    );
    assert_eq!(accepted, [""; 0]);

    page.execute(
        "const script = document.createElement('script');
        script.append('window.intruded = true');
        const link = document.createElement('a');
        link.href = 'javascript:window.intruded = true';
        document.body.append(script, link);
        link.click();",
        Vec::new(),
    );
    await_violation(&page, "require-trusted-types-for");
    let intruded: bool = page.eval("'intruded' in window");
    assert!(!intruded);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn style_attribute_has_no_effect() {
    let page = open_lesson();
    let display: String = page.eval(
        "(document.body.setAttribute('style', 'display: inline-block'),
          getComputedStyle(document.body).display)",
    );
    assert_ne!(display, "inline-block");
    await_violation(&page, "style-src-attr");
}

#[test]
#[ignore = "runs in `make test-long`"]
fn cross_origin_requests_are_blocked() {
    let page = open_lesson();
    let other_origin = Site::start();
    page.execute(
        "fetch(arguments[0]).catch(() => {}); new Image().src = arguments[0];",
        vec![other_origin.empty_page_url().into()],
    );
    await_violation(&page, "connect-src");
    await_violation(&page, "img-src");
    assert!(other_origin.requests().is_empty());
}

#[test]
#[ignore = "runs in `make test-long`"]
fn app_renders_no_style_attributes_or_scripts() {
    let page = Page::open_with_service_worker("#/");
    for route in ["#/", LINUX.route, "#/sandbox", "#/nowhere"] {
        page.goto(route);
        page.wait_until_js(
            "the page to render",
            "document.querySelector('main') !== null",
        );

        // A terminal sets this one property through the CSSOM, which the policy allows.
        let forbidden_elements: Vec<String> = page.eval(
            "[...document.querySelectorAll('[style], body script')]
                .filter(element => !element.matches(':root')
                    || [...element.style].join() !== '--terminal-width')
                .map(element => element.outerHTML)",
        );
        assert_eq!(forbidden_elements, [""; 0], "at {route}");
    }
    page.assert_no_errors();
}

fn open_lesson() -> Page {
    let page = Page::open_with_service_worker(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);
    page.assert_no_errors();
    page
}

#[track_caller]
fn await_violation(page: &Page, directive: &str) {
    page.wait_until(&format!("a violation of {directive}"), || {
        page.console_errors()
            .iter()
            .any(|error| error.contains("forbidden by the policy") && error.contains(directive))
    });
}
