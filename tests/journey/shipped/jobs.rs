//! Cryptographic jobs in the worker that ships with the page: the page answers meanwhile, and the command survives a
//! reload, a host without the worker, and no network at all.

use std::fs;

use thirtyfour::Key;

use crate::{
    lesson::{CONNECT, LINUX},
    page::Page,
    site::{Fault, built},
};

const SANDBOX: &str = "#/sandbox";

/// Part of the names of the worker's files.
const WORKER: &str = "hsm-dojo-crypto-";

/// What the page says while a command waits in vain.
const STUCK: &str = "This command needs HSM Dojo's cryptography module";

/// Makes a key at once.
const QUICK: &str = "openssl genrsa -out quick.key 1024";

/// How often the long tasks are counted. A machine with other work may interrupt any task for longer than 50 ms, and
/// does not do so each time.
const TRIES: usize = 20;

/// Script that counts the tasks of the main thread that take longer than 50 ms.
const COUNT_LONG_TASKS: &str = "window.longTasks = 0;
    new PerformanceObserver(list => { window.longTasks += list.getEntries().length; }).observe({ entryTypes: ['longtask'] });";

/// Opens the sandbox without a service worker. That one fetches every file.
fn open_without_copy() -> Page {
    let page = Page::open_impatient();
    page.run_first("delete Navigator.prototype.serviceWorker");
    page.visit(SANDBOX);
    page.await_prompt(LINUX.instance);
    page
}

/// Waits until more candidates than that have been tested for a key, or until it is there.
fn await_candidates(page: &Page, count: usize) {
    // The line that is not complete is not in the output of the terminal.
    let dots =
        "named('Terminal').textContent.split('modulus').slice(1).at(-1)?.split('.').length - 1";
    let is_there = format!("{dots} > {count} || named('Terminal').dataset.busy === 'false'");
    page.wait_for("candidates", || page.ask::<bool>(&is_there).then_some(()));
}

/// Has a large key made, and works in another terminal meanwhile. Returns the number of long tasks; `None` if the key
/// was there too early.
fn long_tasks_beside_a_key(page: &Page) -> Option<u32> {
    page.execute("window.longTasks = 0", Vec::new());
    page.type_line("openssl genrsa -out large.key 4096");
    page.click("Open another terminal");
    page.element("named('Terminal 2 input')", async |input| {
        input.send_keys("pwd\n").await
    });
    let has_answered = "named('Terminal 2 output').textContent.includes('/home/ec2-user')";
    page.wait_for("an answer", || page.ask::<bool>(has_answered).then_some(()));
    // The worker has answered several times by then.
    await_candidates(page, 20);
    let (is_busy, long_tasks) =
        page.ask("[named('Terminal').dataset.busy === 'true', window.longTasks]");
    page.click("Close terminal 2");
    if is_busy {
        page.press_with(Key::Control, "c");
    }
    page.await_prompt(LINUX.instance);
    is_busy.then_some(long_tasks)
}

#[test]
fn the_page_answers_while_a_key_is_made_and_ctrl_c_ends_that() {
    let page = Page::open_alone(SANDBOX);
    page.await_prompt(LINUX.instance);
    page.execute(COUNT_LONG_TASKS, Vec::new());
    let tries: Vec<_> = (0..TRIES)
        .map(|_| long_tasks_beside_a_key(&page))
        .take_while(|count| *count != Some(0))
        .collect();
    assert!(tries.len() < TRIES, "{tries:?} long tasks");
    page.run(QUICK, LINUX.instance);
    page.run("head -1 quick.key", LINUX.instance);
    assert!(
        page.output().contains("-----BEGIN RSA PRIVATE KEY-----"),
        "{}",
        page.output()
    );
    page.assert_quiet();
}

#[test]
fn the_page_answers_while_certificates_are_made_and_checked() {
    let page = Page::open_alone("#/lesson/repair-same-file");
    page.click(CONNECT);
    page.await_prompt(LINUX.instance);
    page.execute(COUNT_LONG_TASKS, Vec::new());
    // The service checks the signature, and refuses it for another CA. So each try finds the same cluster.
    let lines = [
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-384 -nodes -subj /CN=A -keyout a.key -out a.crt",
        "openssl x509 -req -in *.csr -CA customerCA.crt -CAkey customerCA.key -CAcreateserial -out b.crt",
        "openssl verify -CAfile customerCA.crt b.crt",
        "aws cloudhsmv2 initialize-cluster --cluster-id $(ls *.csr | cut -d_ -f1) --signed-cert file://b.crt --trust-anchor file://a.crt",
    ];
    let long_tasks = |_| {
        page.execute("window.longTasks = 0", Vec::new());
        lines.iter().for_each(|line| page.run(line, LINUX.instance));
        page.ask::<u32>("window.longTasks")
    };
    let tries: Vec<_> = (0..TRIES)
        .map(long_tasks)
        .take_while(|count| *count != 0)
        .collect();
    assert!(tries.len() < TRIES, "{tries:?} long tasks");
    page.wait_for("the refusal", || {
        page.output()
            .contains("was not issued by the trust anchor")
            .then_some(())
    });
    page.assert_quiet();
}

#[test]
fn a_search_goes_on_after_a_reload() {
    let page = Page::open(SANDBOX);
    page.await_prompt(LINUX.instance);
    page.type_line("openssl genrsa -out new.key 2048");
    await_candidates(&page, 0);
    page.reload();
    page.await_prompt(LINUX.instance);
    assert!(page.output().contains("e is 65537"), "{}", page.output());
}

#[test]
fn the_worker_is_fetched_for_the_first_job_only() {
    let page = open_without_copy();
    page.run("pwd", LINUX.instance);
    let fetched = || {
        page.hits()
            .iter()
            .filter(|hit| hit.path.contains(WORKER))
            .count()
    };
    assert_eq!(fetched(), 0);
    page.run(QUICK, LINUX.instance);
    page.run(QUICK, LINUX.instance);
    assert_eq!(fetched(), 2, "a script and its program");
}

#[test]
fn a_command_waits_for_a_worker_that_does_not_arrive_and_continues_with_it() {
    let page = open_without_copy();
    let names = fs::read_dir(built())
        .unwrap()
        .map(|file| file.unwrap().file_name().into_string().unwrap());
    let program = names
        .into_iter()
        .find(|name| name.starts_with(WORKER) && name.ends_with(".wasm"))
        .unwrap();
    let faults = [
        (WORKER, Fault::Status(404)),
        (WORKER, Fault::Portal),
        (WORKER, Fault::Dropped),
        (&program, Fault::Dropped),
        (&program, Fault::Status(500)),
        (&program, Fault::Flipped),
    ];
    for fault in faults {
        page.visit(SANDBOX);
        page.await_prompt(LINUX.instance);
        page.site().spoil(Some(fault));
        page.type_line(QUICK);
        page.await_text(STUCK);
        page.site().spoil(None);
        page.await_prompt(LINUX.instance);
        assert!(!page.text().contains(STUCK), "after {fault:?}");
    }
}

#[test]
fn keys_are_made_offline_after_one_visit() {
    let page = Page::open(SANDBOX);
    page.await_text("Ready to work offline.");
    page.site().lose(Some(""));
    page.reload();
    page.await_prompt(LINUX.instance);
    page.run(QUICK, LINUX.instance);
    assert!(page.output().contains("e is 65537"), "{}", page.output());
}
