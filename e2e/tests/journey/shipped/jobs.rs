//! Tests running jobs (cryptographic computations) in the release build's web worker.
//!
//! The app must stay responsive while a job runs. Commands must also survive a failed worker
//! download and a network outage.

use std::fs;

use thirtyfour::Key;

use crate::{
    lesson::{CONNECT_BUTTON, LINUX},
    page::Page,
    shipped::offline::await_offline_ready,
    site::{Fault, dist_dir},
};

const SANDBOX_ROUTE: &str = "#/sandbox";

const WORKER_PREFIX: &str = "hsm-dojo-crypto-";

/// The message shown when a command needs the web worker but the worker failed to load.
const WORKER_MISSING: &str = "This command needs HSM Dojo's cryptography module";

/// A command that needs the worker but finishes almost immediately.
const GENERATE_SMALL_KEY: &str = "openssl genrsa -out quick.key 1024";

/// How many tries a test gets to finish without blocking the main thread for over 50 ms. A busy
/// machine can cause such a stall by chance, but is unlikely to do so every time.
const ATTEMPTS_MAX: usize = 20;

/// A script that counts main-thread tasks that take longer than 50 ms.
const COUNT_LONG_TASKS: &str = "window.longTasks = 0;
    new PerformanceObserver(list => { window.longTasks += list.getEntries().length; })
        .observe({ entryTypes: ['longtask'] });";

/// Opens the sandbox without the service worker, which would otherwise prefetch every file.
fn open_without_service_worker() -> Page {
    let page = Page::start_nonblocking();
    page.disable_service_worker();
    page.goto_nonblocking(SANDBOX_ROUTE);
    page.await_prompt(LINUX.instance_prompt);
    page
}

/// Waits until `openssl genrsa` has finished or printed more than `count` progress dots. Each dot
/// represents one candidate prime.
fn await_progress_dots(page: &Page, count: usize) {
    // The unfinished line isn't in the scrollback yet, so read the whole terminal.
    let dots =
        "named('Terminal').textContent.split('modulus').slice(1).at(-1)?.split('.').length - 1";
    let has_progressed = format!("{dots} > {count} || named('Terminal').dataset.busy === 'false'");
    page.wait_until_js("key generation to make progress", &has_progressed);
}

/// Starts generating a large key, uses a second terminal in the meantime, then cancels generation.
///
/// Returns the number of main-thread tasks that took over 50 ms, or `None` if generation finished
/// too soon for the count to be meaningful.
fn long_tasks_during_key_generation(page: &Page) -> Option<u32> {
    page.execute("window.longTasks = 0", Vec::new());
    page.type_line("openssl genrsa -out large.key 4096");

    page.click("Open another terminal");
    page.with_element("named('Terminal 2 input')", async |input| {
        input.send_keys("pwd\n").await
    });
    page.wait_until_js(
        "output in the second terminal",
        "named('Terminal 2 output').textContent.includes('/home/ec2-user')",
    );

    // Wait for several progress updates from the worker, so that the count includes rendering them.
    await_progress_dots(page, 20);
    let (is_busy, long_tasks) =
        page.eval("[named('Terminal').dataset.busy === 'true', window.longTasks]");

    page.click("Close terminal 2");
    if is_busy {
        page.press_with(Key::Control, "c");
    }
    page.await_prompt(LINUX.instance_prompt);
    is_busy.then_some(long_tasks)
}

#[test]
#[ignore = "runs in `make test-long`"]
fn key_generation_keeps_app_responsive_and_can_be_interrupted() {
    let page = Page::open_exclusive(SANDBOX_ROUTE);
    page.await_prompt(LINUX.instance_prompt);
    page.execute(COUNT_LONG_TASKS, Vec::new());

    let failed_attempts: Vec<_> = (0..ATTEMPTS_MAX)
        .map(|_| long_tasks_during_key_generation(&page))
        .take_while(|count| *count != Some(0))
        .collect();
    assert!(
        failed_attempts.len() < ATTEMPTS_MAX,
        "long tasks per attempt: {failed_attempts:?}"
    );

    page.run(GENERATE_SMALL_KEY, LINUX.instance_prompt);
    page.run("head -1 quick.key", LINUX.instance_prompt);
    assert!(
        page.output().contains("-----BEGIN RSA PRIVATE KEY-----"),
        "{}",
        page.output()
    );
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn certificate_operations_keep_app_responsive() {
    let page = Page::open_exclusive("#/lesson/repair-same-file");
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.execute(COUNT_LONG_TASKS, Vec::new());

    // `initialize-cluster` checks the signature and fails, because `a.crt` didn't issue `b.crt`.
    // That's deliberate: the cluster doesn't change, so the loop can repeat these commands.
    let lines = [
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-384 -nodes -subj /CN=A \
         -keyout a.key -out a.crt",
        "openssl x509 -req -in *.csr -CA customerCA.crt -CAkey customerCA.key -CAcreateserial \
         -out b.crt",
        "openssl verify -CAfile customerCA.crt b.crt",
        "aws cloudhsmv2 initialize-cluster --cluster-id $(ls *.csr | cut -d_ -f1) \
         --signed-cert file://b.crt --trust-anchor file://a.crt",
    ];
    let mut failed_attempts = Vec::new();
    for _ in 0..ATTEMPTS_MAX {
        page.execute("window.longTasks = 0", Vec::new());
        for line in lines {
            page.run(line, LINUX.instance_prompt);
        }
        let long_tasks: u32 = page.eval("window.longTasks");
        if long_tasks == 0 {
            break;
        }
        failed_attempts.push(long_tasks);
    }
    assert!(
        failed_attempts.len() < ATTEMPTS_MAX,
        "long tasks per attempt: {failed_attempts:?}"
    );

    page.wait_until("the certificate to be rejected", || {
        page.output().contains("was not issued by the trust anchor")
    });
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn worker_is_fetched_once_on_first_job() {
    let page = open_without_service_worker();
    page.run("pwd", LINUX.instance_prompt);
    let worker_requests = || {
        page.requests()
            .iter()
            .filter(|request| request.path.contains(WORKER_PREFIX))
            .count()
    };
    assert_eq!(worker_requests(), 0);

    page.run(GENERATE_SMALL_KEY, LINUX.instance_prompt);
    page.run(GENERATE_SMALL_KEY, LINUX.instance_prompt);
    assert_eq!(
        worker_requests(),
        2,
        "the worker is one script and one Wasm module"
    );
}

#[test]
#[ignore = "runs in `make test-long`"]
fn command_resumes_once_failed_worker_loads() {
    let page = open_without_service_worker();
    let worker_wasm = fs::read_dir(dist_dir())
        .unwrap()
        .map(|file| file.unwrap().file_name().into_string().unwrap())
        .find(|name| name.starts_with(WORKER_PREFIX) && name.ends_with(".wasm"))
        .unwrap();
    let faults = [
        (WORKER_PREFIX, Fault::Status(404)),
        (WORKER_PREFIX, Fault::CaptivePortal),
        (WORKER_PREFIX, Fault::Dropped),
        (&worker_wasm, Fault::Dropped),
        (&worker_wasm, Fault::Status(500)),
        (&worker_wasm, Fault::BitFlip),
    ];

    for (file, fault) in faults {
        page.goto_nonblocking(SANDBOX_ROUTE);
        page.await_prompt(LINUX.instance_prompt);
        page.site().set_fault(file, fault);
        page.type_line(GENERATE_SMALL_KEY);
        page.await_text(WORKER_MISSING);

        page.site().clear_fault();
        page.await_prompt(LINUX.instance_prompt);
        assert!(
            !page.text().contains(WORKER_MISSING),
            "after {file} with {fault:?}"
        );
    }
}

#[test]
#[ignore = "runs in `make test-long`"]
fn key_generation_works_offline_after_one_visit() {
    let page = Page::open_with_service_worker(SANDBOX_ROUTE);
    await_offline_ready(&page);
    page.site().go_offline();
    page.reload();
    page.await_prompt(LINUX.instance_prompt);
    page.run(GENERATE_SMALL_KEY, LINUX.instance_prompt);
    assert!(page.output().contains("e is 65537"), "{}", page.output());
}
