//! Size and speed of the page: the release build in a real browser. docs/benchmarks.md has the results.
//!
//! Sizes are the bytes that the browser received, compressed by `gzip -9`. Times are measured in the page, on a warm
//! server. `make bench` builds the app, fetches the tools and runs this bench. It never fails, because times depend on
//! the machine.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "bench"
)]

#[allow(
    dead_code,
    reason = "a bench needs less of a browser than the journeys"
)]
#[path = "../tests/journey/driver.rs"]
mod driver;
#[allow(dead_code, reason = "a bench needs one lesson")]
#[path = "../tests/journey/lesson.rs"]
mod lesson;
#[allow(dead_code, reason = "a bench prints scores only")]
#[path = "../tests/journey/lighthouse.rs"]
mod lighthouse;
#[allow(dead_code, reason = "a bench needs less than the journeys")]
#[path = "../tests/journey/page.rs"]
mod page;
#[allow(dead_code, reason = "a bench does not check requests")]
#[path = "../tests/journey/site.rs"]
mod site;
#[allow(dead_code, reason = "only the page helper uses it")]
#[path = "../tests/journey/transcript.rs"]
mod transcript;

use std::{fs, path::Path};

use driver::Browser;
use lesson::{CMU, LINUX, WINDOWS};
use page::Page;
use serde_json::json;

/// Budgets in milliseconds.
const SLOW_ANSWER_MAX: f64 = 4500.0;
const PROMPT_MAX: f64 = 350.0;
const ENTER_MAX: f64 = 16.0;
const ROWS_MAX: f64 = 100.0;

/// Budgets for a long session: the work for a command at its end beside its start, and the memory of the program in MB.
const GROWTH_MAX: f64 = 1.5;
const MEMORY_MAX: f64 = 100.0;

/// Budget for a first visit, as a part of the time that learnGitBranching takes.
const VISIT_MAX: f64 = 0.5;

/// Number of measured loads, after one that warms up server and browser.
const LOADS: usize = 15;

/// Lines of scrollback while Enter is measured, and the number of measured presses.
const SCROLLBACK: usize = 10_000;
const ENTERS: usize = 300;

/// Number of measured `listUsers` commands on the largest cluster.
const LISTS: usize = 5;

/// Lines that are entered again and again in a long session, from the utility back to the utility.
const ROUND: [&str; 20] = [
    "loginHSM CO admin co12345",
    "listUsers",
    "createUser CU bob password1",
    "y",
    "listUsers",
    "getHSMInfo",
    "changePswd CU bob password2",
    "y",
    "deleteUser CU bob",
    "deleteUser CU bob",
    "B",
    "nonsense",
    "help",
    "logoutHSM",
    "info server 0",
    "quit",
    "pwd",
    "ls /opt/cloudhsm",
    "cat /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg",
    LINUX.start,
];

/// Number of rounds in a long session, and of those that are compared at its start and at its end.
const ROUNDS: usize = 250;
const COMPARED: usize = 10;

/// Number of `listUsers` commands in a long session on the largest cluster.
const LONG_LISTS: usize = 100;

/// Script that keeps the memory of the program.
const KEEP_MEMORY: &str = "
    const instantiate = WebAssembly.instantiateStreaming;
    WebAssembly.instantiateStreaming = async (...program) => {
        const started = await instantiate(...program);
        window.memory = started.instance.exports.memory;
        return started;
    };";

/// The slow line: bits a second, and milliseconds for each request.
const SLOW_LINE: (f64, u32) = (1.6e6, 150);

/// Script that enters `LINE` at the first prompt. At the next one it records the time, and the kilobytes of all files
/// that have come.
const FIRST_ANSWER: &str = "
    let first;
    new MutationObserver(() => {
        const prompt = document.querySelector('.prompt-line .prompt')?.textContent;
        if (prompt && !first) {
            first = prompt;
            const input = document.querySelector('[aria-label=\"Terminal input\"]');
            input.value = LINE;
            input.dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter', bubbles: true, cancelable: true }));
        } else if (prompt && prompt !== first) {
            const files = [...performance.getEntriesByType('navigation'), ...performance.getEntriesByType('resource')];
            window.answered ??= [performance.now(), files.reduce((sum, file) => sum + file.encodedBodySize / 1000, 0)];
        }
    }).observe(document, { childList: true, subtree: true, characterData: true });";

/// Script that records when a prompt first appears before the input of the terminal, and when the page first shows what
/// comes with the last part.
const WATCH: &str = "
    const seen = () => {
        const input = document.querySelector('[aria-label=\"Terminal input\"]');
        const prompt = input?.closest('[aria-label=\"Terminal\"]')?.querySelector('.prompt-line .prompt')?.textContent;
        if (prompt && window.promptAt === undefined) window.promptAt = performance.now();
        if (window.wholeAt === undefined && document.querySelector('#panel-users table')) window.wholeAt = performance.now();
    };
    new MutationObserver(seen).observe(document, { childList: true, subtree: true, characterData: true });";

/// Names the folder of a built learnGitBranching, whose first visit is measured beside ours.
const BESIDE: &str = "HSM_DOJO_BESIDE";

/// Number of measured first visits to each page.
const VISITS: usize = 9;

/// Script that records when learnGitBranching has first drawn a picture of a repository.
const WATCH_PICTURE: &str = "
    new MutationObserver(() => {
        if (window.pictureAt === undefined && document.querySelector('svg circle')) window.pictureAt = performance.now();
    }).observe(document, { childList: true, subtree: true });";

fn main() {
    first_answers();
    loading();
    visits();
    enter();
    rows();
    long_session();
    for route in ["#/", LINUX.route] {
        let site = site::Site::start();
        let _lock = driver::lock_browser();
        let report = lighthouse::look_at(&format!("{}{route}", site.app()), &["performance"]);
        report
            .scores
            .iter()
            .for_each(|(name, score)| println!("Lighthouse, {name}, {route:24} {score:6.0}"));
    }
}

/// Measures first visits on the slow line, each with a new profile, up to the answer to the first command.
fn first_answers() {
    for (route, line) in [
        (LINUX.route, LINUX.way[0].0),
        (WINDOWS.route, WINDOWS.way[0].0),
        ("#/sandbox", LINUX.start),
    ] {
        let visit = |_| {
            let page = Page::open_impatient();
            page.throttle(SLOW_LINE.0, SLOW_LINE.1);
            page.run_first(&FIRST_ANSWER.replace("LINE", &json!(line).to_string()));
            page.visit(route);
            page.wait_for("an answer", || {
                page.ask::<Option<(f64, f64)>>("window.answered ?? null")
            })
        };
        let (mut times, mut sizes): (Vec<_>, Vec<_>) = (0..3).map(visit).unzip();
        println!("first answer at {route}: {line}");
        println!("{:36} {:8.1} KB", "  files", median(&mut sizes));
        against(
            "  time on the slow line",
            median(&mut times),
            "ms",
            SLOW_ANSWER_MAX,
        );
    }
}

/// Measures the size of each file and the time until the terminal has a prompt.
fn loading() {
    let page = Page::open("#/");
    // Every load must be a first load, not one from the cache of a service worker.
    let unregister = "navigator.serviceWorker.getRegistrations().then(all => Promise.all(all.map(one => one.unregister())))";
    page.leave();
    page.execute(&format!("return {unregister}"), Vec::new());
    page.run_first("delete Navigator.prototype.serviceWorker");
    page.run_first(WATCH);
    let loads = (0..=LOADS).map(|_| {
        page.goto(LINUX.route);
        page.wait_for("the whole page", || {
            page.ask::<Option<(f64, f64)>>("window.wholeAt ? [promptAt, wholeAt] : null")
        })
    });
    let (mut prompts, mut wholes): (Vec<f64>, Vec<f64>) = loads.skip(1).unzip();
    let files: Vec<(String, f64)> = page.ask(
        "[...performance.getEntriesByType('navigation'), ...performance.getEntriesByType('resource')]
            .map(({ name, encodedBodySize }) => [name.split('/').at(-1).split('#')[0], encodedBodySize / 1000])",
    );
    for (name, kilobytes) in &files {
        println!("  {kilobytes:6.1} KB  {name}");
    }
    spread("time to a prompt", &mut prompts, PROMPT_MAX);
    spread("time to the whole page", &mut wholes, PROMPT_MAX);
}

/// Measures first visits by turns, each with a new profile and nothing cached: ours to a prompt, and those of another
/// page to its first picture.
fn visits() {
    let Some(beside) = std::env::var_os(BESIDE) else {
        println!("first visits: skipped, {BESIDE} does not name a built learnGitBranching");
        return;
    };
    let visit = |folder: &Path, route: &str, watch: &str, at: &str| {
        let browser = Browser::open();
        let site = site::Site::start();
        site.serve(folder);
        browser.cdp(
            "Page.addScriptToEvaluateOnNewDocument",
            json!({ "source": watch }),
        );
        let address = format!("{}{route}", site.app());
        browser.with(async |session| session.goto(address).await);
        let ask = format!("return window.{at} ?? null");
        let answer = || {
            browser.with(async |session| {
                session
                    .execute(&*ask, Vec::new())
                    .await?
                    .convert::<Option<f64>>()
            })
        };
        loop {
            match answer() {
                Some(time) => return time,
                None => browser.pause(),
            }
        }
    };
    let (mut ours, mut theirs) = (Vec::new(), Vec::new());
    for _ in 0..VISITS {
        theirs.push(visit(Path::new(&beside), "", WATCH_PICTURE, "pictureAt"));
        ours.push(visit(&site::built(), LINUX.route, WATCH, "promptAt"));
    }
    let (ours, theirs) = (median(&mut ours), median(&mut theirs));
    println!(
        "first visit, to a prompt: {ours:.0} ms; learnGitBranching, to a picture: {theirs:.0} ms"
    );
    against("first visit, part of theirs", ours / theirs, "", VISIT_MAX);
}

fn median(times: &mut [f64]) -> f64 {
    times.sort_by(f64::total_cmp);
    times[times.len() / 2]
}

/// Measures the time from pressing Enter to painted output, without scrollback and with a long one.
fn enter() {
    let page = Page::open("#/sandbox?preset=single");
    page.await_prompt(LINUX.instance);
    page.run(LINUX.start, CMU);
    answers(&page, ENTERS / 10, ENTER_MAX);
    while page.output().lines().count() < SCROLLBACK {
        page.paste(&"listUsers\n".repeat(100));
        page.await_prompt(CMU);
    }
    answers(&page, ENTERS, ENTER_MAX);
}

/// Measures repeated `listUsers` commands.
fn answers(page: &Page, times: usize, budget: f64) {
    println!("listUsers below {} lines", page.output().lines().count());
    let measured: Vec<Answer> = (0..times)
        .flat_map(|_| enter_lines(page, &["listUsers"]))
        .collect();
    let column = |part: fn(&Answer) -> f64| measured.iter().map(part).collect::<Vec<_>>();
    spread(
        "  work on the key",
        &mut column(|answer| answer.key),
        budget,
    );
    spread(
        "  work on the frame",
        &mut column(|answer| answer.frame),
        budget,
    );
    spread(
        "  work, both",
        &mut column(|answer| answer.key + answer.frame),
        budget,
    );
    spread(
        "  until painted",
        &mut column(|answer| answer.painted),
        budget,
    );
}

/// Measures `listUsers` on the largest cluster, in the app and in xterm.js.
fn rows() {
    let page = Page::open("#/sandbox?preset=big");
    page.wait_for("a page", || {
        page.ask::<bool>("document.querySelector('main h1') !== null")
            .then_some(())
    });
    if page.prompt().is_none() && page.text().contains("Page not found") {
        println!("28,672 rows: skipped, the sandbox has no preset `big`");
        return;
    }
    page.await_prompt(LINUX.instance);
    page.run(LINUX.start, CMU);
    answers(&page, LISTS, ROWS_MAX);
    let output = page.output();
    let from = output
        .rfind("listUsers")
        .expect("the command is in the output");
    let list = &output[from..];
    println!("the same {} lines in xterm.js", list.lines().count());
    let mut other: Vec<f64> = (0..LISTS).map(|_| xterm(&page, list)).collect();
    spread("  until painted", &mut other, ROWS_MAX);
}

/// Measures what commands cost after thousands of others, and what the page keeps of them.
fn long_session() {
    let page = Page::open("#/");
    page.run_first(KEEP_MEMORY);
    let long = session(&page, ROUNDS);
    keeps(&page, &format!("after {} commands", ROUNDS * ROUND.len()));
    let last = &long[ROUNDS - COMPARED..];
    // The start of a session is measured right after the end of one, while the machine is as busy with other programs.
    let first = session(&page, COMPARED);
    keeps(&page, &format!("after {} commands", COMPARED * ROUND.len()));
    let (before, after) = (work(&first), work(last));
    println!("  work for a command: {before:.1} ms at the start, {after:.1} ms at the end");
    against(
        "  the second beside the first",
        after / before,
        "times",
        GROWTH_MAX,
    );
    let mut frames: Vec<f64> = last.iter().flatten().map(|answer| answer.frame).collect();
    spread("  work on the frame at the end", &mut frames, ENTER_MAX);

    page.goto("#/sandbox?preset=big");
    page.await_prompt(LINUX.instance);
    page.run(LINUX.start, CMU);
    answers(&page, LONG_LISTS, ROWS_MAX);
    keeps(&page, &format!("after {LONG_LISTS} lists of 28,672 users"));
}

/// Enters rounds of lines in a new lab.
fn session(page: &Page, rounds: usize) -> Vec<Vec<Answer>> {
    page.forget();
    page.goto("#/sandbox?preset=three-hsms");
    page.await_prompt(LINUX.instance);
    page.run(LINUX.start, CMU);
    (0..rounds).map(|_| enter_lines(page, &ROUND)).collect()
}

/// Returns the mean work for a line of a round, in milliseconds. Each line counts as in its fastest round, because
/// other programs of the machine only add to it.
fn work(rounds: &[Vec<Answer>]) -> f64 {
    let both = |answer: &Answer| answer.key + answer.frame;
    let fastest = |line: usize| {
        rounds
            .iter()
            .map(|round| both(&round[line]))
            .fold(f64::INFINITY, f64::min)
    };
    (0..ROUND.len()).map(fastest).sum::<f64>() / ROUND.len() as f64
}

/// Prints what the page keeps in its document and in the memory of the program.
fn keeps(page: &Page, when: &str) {
    let nodes: u32 = page.ask("document.evaluate('count(//node())', document).numberValue");
    println!("{when}: {nodes} nodes");
    against(
        "  memory of the program",
        page.ask::<f64>("memory.buffer.byteLength / 1e6"),
        "MB",
        MEMORY_MAX,
    );
}

/// Milliseconds of work on the key event, of work on the next frame, and from the start of the first to the end of the
/// second, which includes waiting for the screen.
#[derive(serde::Deserialize)]
struct Answer {
    key: f64,
    frame: f64,
    painted: f64,
}

/// Enters lines by key events, each when the terminal waits for it. The first task after the event that finds the
/// answer in the document marks the end of the work on the key; Yew divides long work into several tasks. A task queued
/// after the callback of the next frame marks the end of the work on that frame, which includes layout and painting.
fn enter_lines(page: &Page, lines: &[&str]) -> Vec<Answer> {
    let script = "
        const task = () => new Promise(resolve => {
            const { port1, port2 } = new MessageChannel();
            port1.onmessage = resolve;
            port2.postMessage(null);
        });
        const frame = () => new Promise(requestAnimationFrame);
        const terminal = document.querySelector('[aria-label=\"Terminal\"]');
        const log = document.querySelector('[aria-label=\"Terminal output\"]');
        const enter = async line => {
            while (terminal.dataset.busy === 'true') await frame();
            const input = document.querySelector('[aria-label=\"Terminal input\"]');
            const before = log.lastElementChild;
            const length = before?.childNodes.length;
            const isAnswered = () => log.lastElementChild !== before || before.childNodes.length !== length;
            await frame();
            await task();
            input.focus();
            input.value = line;
            const start = performance.now();
            const key = new KeyboardEvent('keydown', { key: 'Enter', bubbles: true, cancelable: true });
            input.dispatchEvent(key);
            do await task(); while (!isAnswered());
            const worked = performance.now();
            await frame();
            const framed = performance.now();
            await task();
            const end = performance.now();
            return { key: worked - start, frame: end - framed, painted: end - start };
        };
        return (async lines => {
            const answers = [];
            for (const line of lines) answers.push(await enter(line));
            return answers;
        })(arguments[0]);";
    let measured = page.execute(script, vec![json!(lines)]);
    page.await_prompt(CMU);
    serde_json::from_value(measured).expect("three times for each line")
}

/// Returns the milliseconds until xterm.js has painted a text, on a page of its own.
fn xterm(page: &Page, text: &str) -> f64 {
    page.leave();
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join(".tools/node_modules/@xterm/xterm");
    let file =
        |name: &str| fs::read_to_string(folder.join(name)).expect("`make bench` fetches xterm.js");
    page.execute(&file("lib/xterm.js"), Vec::new());
    let script = "
        const style = document.createElement('style');
        style.textContent = arguments[1];
        document.head.append(style);
        const terminal = new Terminal({ cols: 132, rows: 50, scrollback: 100000, convertEol: true });
        const element = document.createElement('div');
        document.body.append(element);
        terminal.open(element);
        return new Promise(resolve => requestAnimationFrame(() => {
            const start = performance.now();
            terminal.write(arguments[0], () => requestAnimationFrame(() => setTimeout(() => resolve(performance.now() - start))));
        }));";
    let measured = page.execute(script, vec![json!(text), json!(file("css/xterm.css"))]);
    measured.as_f64().expect("a time")
}

/// Prints the median and the 99th percentile of times.
fn spread(what: &str, times: &mut [f64], budget: f64) {
    times.sort_by(f64::total_cmp);
    let percentile = |part: f64| times[((times.len() - 1) as f64 * part).round() as usize];
    for (name, part) in [("median", 0.5), ("p99", 0.99)] {
        against(&format!("{what}, {name}"), percentile(part), "ms", budget);
    }
}

/// Prints a result and its share of the budget.
fn against(what: &str, figure: f64, unit: &str, budget: f64) {
    println!(
        "{what:36} {figure:8.1} {unit}  {:5.2} of the budget",
        figure / budget
    );
}
