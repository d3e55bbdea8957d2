//! Measures the download size and speed of the web app's release build in a real browser. See
//! `docs/benchmarks.md` for the results.
//!
//! Times are measured inside the page, after the server has warmed up. Only sizes and ratios have
//! targets, because times depend on the machine. `make bench` builds the app, fetches the tools,
//! and runs this benchmark.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "this benchmark reads files and prints a report"
)]

use std::{fs, path::Path};

use dojo_e2e::{
    download,
    driver::{self, Browser},
    lesson::{CLI_ROUTE, CMU_PROMPT, LINUX, WINDOWS},
    lighthouse,
    page::Page,
    site,
};
use dojo_test_support::root;
use serde_json::json;

/// Lighthouse's performance score varies by several points between runs, so report the median.
const LIGHTHOUSE_RUNS: usize = 5;

/// The maximum allowed slowdown: a command's time at the end of a long session, divided by its time
/// in a new session.
const SLOWDOWN_TARGET: f64 = 1.2;

/// The target for a first visit's load time, as a fraction of the load time for learnGitBranching
/// (a comparable in-browser tutorial).
const FIRST_VISIT_TARGET: f64 = 0.5;

/// How many page loads to measure. One extra load runs first to warm up the server and browser.
const PAGE_LOAD_RUNS: usize = 15;

const FIRST_VISIT_RUNS: usize = 21;
const SCROLLBACK_RUNS: usize = 300;
const SCROLLBACK_LINES: usize = 10_000;
const LARGE_OUTPUT_RUNS: usize = 5;

/// The input lines for one round of the long-session benchmark. A round starts and ends at the CMU
/// prompt.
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
    LINUX.cmu_command,
];

const LONG_SESSION_ROUNDS: usize = 250;

/// How many of the long session's final rounds to compare with a new session.
const COMPARED_ROUNDS: usize = 10;

/// How many times to run `listUsers` on the largest cluster before measuring memory.
const LARGE_OUTPUT_MEMORY_RUNS: usize = 100;

const SLOW_BITS_PER_SECOND: f64 = 1.6e6;
const SLOW_LATENCY_MS: u32 = 150;

/// The environment variable that holds the path to a learnGitBranching build, which is the baseline
/// for first-visit load times.
const COMPARISON_ENV_VAR: &str = "HSM_DOJO_BESIDE";

/// A script that exposes the app's WebAssembly memory as `window.memory`.
const EXPOSE_MEMORY: &str = "
    for (const name of ['instantiate', 'instantiateStreaming']) {
        const instantiate = WebAssembly[name];
        WebAssembly[name] = async (...program) => {
            const started = await instantiate(...program);
            window.memory ??= started.instance.exports.memory;
            return started;
        };
    }";

/// A script that enters `LINE` as soon as there's an input, which can be the static preview's. When
/// the prompt changes, it sets `window.answered` to `[milliseconds until the input was painted,
/// milliseconds until now, kilobytes downloaded]`.
const RUN_FIRST_COMMAND: &str = "
    let first, inputAt;
    const enter = () => {
        const input = document.querySelector('[aria-label=\"Terminal input\"]');
        if (!input?.checkVisibility()) return requestAnimationFrame(enter);
        setTimeout(() => {
            inputAt = performance.now();
            first = input.previousElementSibling.textContent.trim();
            input.value = LINE;
            const key = { key: 'Enter', bubbles: true, cancelable: true };
            input.dispatchEvent(new KeyboardEvent('keydown', key));
        });
    };
    requestAnimationFrame(enter);
    new MutationObserver(() => {
        const prompt = document.querySelector('#app .prompt-line .prompt')?.textContent.trim();
        if (first && prompt && prompt !== first) {
            const files = [
                ...performance.getEntriesByType('navigation'),
                ...performance.getEntriesByType('resource'),
            ];
            window.answered ??= [
                inputAt,
                performance.now(),
                files.reduce((sum, file) => sum + file.encodedBodySize / 1000, 0),
            ];
        }
    }).observe(document, { childList: true, subtree: true, characterData: true });";

/// A script that records when the first prompt appears (`window.promptAt`) and when the last chunk
/// has downloaded (`window.wholeAt`).
const WATCH_PAGE_LOAD: &str = "
    const seen = () => {
        const input = document.querySelector('[aria-label=\"Terminal input\"]');
        const terminal = input?.closest('[aria-label=\"Terminal\"]');
        const prompt = terminal?.querySelector('.prompt-line .prompt')?.textContent;
        if (prompt && window.promptAt === undefined) window.promptAt = performance.now();
    };
    new PerformanceObserver(entries => {
        for (const { name, responseEnd, encodedBodySize } of entries.getEntries()) {
            // Each chunk also has a tiny entry point file, which arrives first.
            if (name.includes('-later-rest-') && encodedBodySize > 1000) window.wholeAt = responseEnd;
        }
    }).observe({ type: 'resource' });
    new MutationObserver(seen)
        .observe(document, { childList: true, subtree: true, characterData: true });";

/// A script that sets `window.diagramAt` when learnGitBranching draws its first diagram.
const WATCH_DIAGRAM: &str = "
    new MutationObserver(() => {
        if (window.diagramAt === undefined && document.querySelector('svg circle')) {
            window.diagramAt = performance.now();
        }
    }).observe(document, { childList: true, subtree: true });";

fn main() {
    let benchmarks: [(&str, fn()); _] = [
        ("download", download_sizes),
        ("first-command", first_command),
        ("page-load", page_load),
        ("first-visit", compare_first_visits),
        ("response", command_response),
        ("large-output", large_output),
        ("long-session", long_session),
        ("lighthouse", lighthouse_scores),
    ];
    // Cargo adds `--bench`. Any other argument selects a benchmark by name.
    let selected: Vec<_> = std::env::args()
        .skip(1)
        .filter(|argument| argument != "--bench")
        .collect();
    for (name, run) in benchmarks {
        if selected.is_empty() || selected.iter().any(|it| it == name) {
            run();
        }
    }
}

fn download_sizes() {
    let page = Page::start_nonblocking();
    let report = |label: &str, size: download::Size| {
        println!(
            "  {label:20} {:6.0} KB with Brotli, {:6.0} KB with gzip",
            size.brotli, size.gzip
        );
    };
    for lesson in [LINUX, WINDOWS] {
        println!("Download for {}", lesson.route);
        report("first prompt", download::to_first_prompt(&page, &lesson));
        report(
            "CMU's first output",
            download::to_cmu_output(&page, &lesson),
        );
    }
    println!("Download for {CLI_ROUTE}");
    report("first prompt", download::to_first_cli_prompt(&page));
}

fn lighthouse_scores() {
    for route in ["#/", LINUX.route] {
        let site = site::Site::start();
        let _lock = driver::lock_machine();
        let url = format!("{}{route}", site.app_url());
        let index = report_lighthouse(&url, route, lighthouse::DEFAULT_SLOWDOWN);
        // The default assumes a fast desktop. These factors, from Lighthouse's throttling guide,
        // simulate the same mid-tier phone on a slower computer.
        let calibrated = match index {
            ..800.0 => 1,
            800.0..1500.0 => 2,
            _ => continue,
        };
        report_lighthouse(&url, route, calibrated);
    }
}

/// Prints the median performance score, and returns the computer's median benchmark index.
fn report_lighthouse(url: &str, route: &str, slowdown: u32) -> f64 {
    let (mut scores, mut indexes): (Vec<_>, Vec<_>) = (0..LIGHTHOUSE_RUNS)
        .map(|_| lighthouse::audit(url, &["performance"], slowdown))
        .map(|report| (report.scores[0].1, report.benchmark_index))
        .unzip();
    let score = median(&mut scores);
    let index = median(&mut indexes);
    println!(
        "Lighthouse performance, {route:24} {score:6.0}  ({slowdown}x slowdown, benchmark index \
         {index:.0}, all runs: {scores:.0?})"
    );
    index
}

/// Measures the time to open the app and run one command on a slow connection, using a new browser
/// profile for each visit.
fn first_command() {
    for (route, line) in [
        (LINUX.route, LINUX.connect_lines[0].0),
        (WINDOWS.route, WINDOWS.connect_lines[0].0),
        (CLI_ROUTE, LINUX.connect_lines[0].0),
        ("#/sandbox", LINUX.cmu_command),
    ] {
        let visit = |_| {
            let page = Page::start_nonblocking();
            page.throttle(SLOW_BITS_PER_SECOND, SLOW_LATENCY_MS);
            page.add_init_script(&RUN_FIRST_COMMAND.replace("LINE", &json!(line).to_string()));
            page.goto_nonblocking(route);
            page.wait_for("the next prompt", || {
                page.eval::<Option<[f64; 3]>>("window.answered ?? null")
            })
        };
        let visits: Vec<_> = (0..3).map(visit).collect();
        let [input, answer, size] = [0, 1, 2]
            .map(|index| median(&mut visits.iter().map(|it| it[index]).collect::<Vec<_>>()));

        println!("First command at {route}: {line}");
        println!("{:36} {:8.1} KB", "  downloaded", size);
        report("  until the prompt takes input", input, "ms");
        report("  until the first answer", answer, "ms");
    }
}

/// Measures each downloaded file's size, the time to the first prompt, and the total load time.
fn page_load() {
    let page = Page::start();
    // No load should be served from the offline cache.
    page.disable_service_worker();
    page.add_init_script(WATCH_PAGE_LOAD);

    let loads = (0..=PAGE_LOAD_RUNS).map(|_| {
        page.goto(LINUX.route);
        page.wait_for("the whole app to load", || {
            page.eval::<Option<(f64, f64)>>("window.wholeAt ? [promptAt, wholeAt] : null")
        })
    });
    let (mut prompt_times, mut load_times): (Vec<f64>, Vec<f64>) = loads.skip(1).unzip();

    let files: Vec<(String, f64)> = page.eval(
        "[
            ...performance.getEntriesByType('navigation'),
            ...performance.getEntriesByType('resource'),
        ].map(({ name, encodedBodySize }) => [
            name.split('/').at(-1).split('#')[0],
            encodedBodySize / 1000,
        ])",
    );
    for (name, kilobytes) in &files {
        println!("  {kilobytes:6.1} KB  {name}");
    }
    report_percentiles("Time to the first prompt", &mut prompt_times);
    report_percentiles("Time to load the whole app", &mut load_times);
}

/// Compares the time to HSM Dojo's first prompt with the time to learnGitBranching's first diagram,
/// alternating between the two sites. Each visit is unthrottled, with a new profile and other hosts
/// blocked. Build learnGitBranching's commit `8a918c6` with `CI=1 NODE_ENV=production gulp build`,
/// and set [`COMPARISON_ENV_VAR`] to its `build` directory.
fn compare_first_visits() {
    let Some(their_build) = std::env::var_os(COMPARISON_ENV_VAR) else {
        println!("First visit: skipped (set {COMPARISON_ENV_VAR} to a learnGitBranching build)");
        return;
    };

    let mut our_times = Vec::new();
    let mut their_times = Vec::new();
    for _ in 0..FIRST_VISIT_RUNS {
        their_times.push(time_first_visit(
            Path::new(&their_build),
            "",
            WATCH_DIAGRAM,
            "diagramAt",
        ));
        our_times.push(time_first_visit(
            &site::dist_dir(),
            LINUX.route,
            WATCH_PAGE_LOAD,
            "promptAt",
        ));
    }

    let ours = median(&mut our_times);
    let theirs = median(&mut their_times);
    println!("First visit: HSM Dojo {ours:.0} ms, learnGitBranching {theirs:.0} ms");
    report_ratio(
        "  relative to learnGitBranching",
        ours / theirs,
        FIRST_VISIT_TARGET,
    );
}

/// Serves `directory` and opens it in a new browser profile with an empty cache. Returns the load
/// time in milliseconds, which `script` must store in the JavaScript global named by `variable`.
fn time_first_visit(directory: &Path, route: &str, script: &str, variable: &str) -> f64 {
    let browser = Browser::open();
    let site = site::Site::start();
    site.serve(directory);
    // The test server adds a strict policy to a page that has none, which stops learnGitBranching.
    browser.cdp("Page.setBypassCSP", json!({ "enabled": true }));
    // learnGitBranching loads analytics from the internet, which shouldn't count toward its time.
    browser.cdp("Network.enable", json!({}));
    browser.cdp("Network.setBlockedURLs", json!({ "urls": ["https://*"] }));
    browser.cdp(
        "Page.addScriptToEvaluateOnNewDocument",
        json!({ "source": script }),
    );
    let url = format!("{}{route}", site.app_url());
    browser.with_session(async |session| session.goto(url).await);

    let query = format!("return window.{variable} ?? null");
    loop {
        let time = browser.with_session(async |session| {
            session
                .execute(&*query, Vec::new())
                .await?
                .convert::<Option<f64>>()
        });
        match time {
            Some(time) => return time,
            None => browser.pause(),
        }
    }
}

/// Measures the time from pressing Enter until the output is painted, first in a new terminal and
/// then with a long scrollback.
fn command_response() {
    let page = Page::open_with_service_worker("#/sandbox?preset=single");
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    time_list_users(&page, SCROLLBACK_RUNS / 10);

    while page.output().lines().count() < SCROLLBACK_LINES {
        page.paste(&"listUsers\n".repeat(100));
        page.await_prompt(CMU_PROMPT);
    }
    time_list_users(&page, SCROLLBACK_RUNS);
}

fn time_list_users(page: &Page, runs: usize) {
    println!(
        "listUsers with {} lines of scrollback",
        page.output().lines().count()
    );
    let timings: Vec<Timing> = (0..runs)
        .flat_map(|_| enter_lines(page, &["listUsers"]))
        .collect();

    let report_phase = |label: &str, phase: fn(&Timing) -> f64| {
        let mut times: Vec<f64> = timings.iter().map(phase).collect();
        report_percentiles(label, &mut times);
    };
    report_phase("  key handling", |timing| timing.key);
    report_phase("  frame rendering", |timing| timing.frame);
    report_phase("  main-thread time", Timing::main_thread);
    report_phase("  until painted", |timing| timing.painted);
}

/// Measures `listUsers` on the largest cluster, then writes the same output to xterm.js for
/// comparison.
fn large_output() {
    let page = Page::open_with_service_worker("#/sandbox?preset=big");
    page.wait_for("a page", || {
        page.eval::<bool>("document.querySelector('main h1') !== null")
            .then_some(())
    });
    if page.prompt().is_none() && page.text().contains("Page not found") {
        println!("28,672 rows: skipped because the sandbox has no `big` preset");
        return;
    }

    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    time_list_users(&page, LARGE_OUTPUT_RUNS);

    let output = page.output();
    let start = output
        .rfind("listUsers")
        .expect("the output should include the command");
    let list = &output[start..];
    println!("The same {} lines in xterm.js", list.lines().count());
    let mut times: Vec<f64> = (0..LARGE_OUTPUT_RUNS)
        .map(|_| time_xterm(&page, list))
        .collect();
    report_percentiles("  until painted", &mut times);
}

/// Measures how response time, DOM size, and memory grow over thousands of commands.
fn long_session() {
    let page = Page::open_with_service_worker("#/");
    page.add_init_script(EXPOSE_MEMORY);
    let long_rounds = run_session(&page, LONG_SESSION_ROUNDS);
    report_memory(
        &page,
        &format!("After {} commands", LONG_SESSION_ROUNDS * ROUND.len()),
    );
    let last_rounds = &long_rounds[LONG_SESSION_ROUNDS - COMPARED_ROUNDS..];

    // Measure the new session right after the long one ends, so that the machine's background load
    // is similar for both.
    let new_rounds = run_session(&page, COMPARED_ROUNDS);
    report_memory(
        &page,
        &format!("After {} commands", COMPARED_ROUNDS * ROUND.len()),
    );

    let before = time_per_command(&new_rounds);
    let after = time_per_command(last_rounds);
    println!("  time per command: {before:.1} ms at the start, {after:.1} ms at the end");
    report_ratio("  end relative to start", after / before, SLOWDOWN_TARGET);
    let mut frames: Vec<f64> = last_rounds
        .iter()
        .flatten()
        .map(|timing| timing.frame)
        .collect();
    report_percentiles("  frame rendering at the end", &mut frames);

    page.goto("#/sandbox?preset=big");
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    time_list_users(&page, LARGE_OUTPUT_MEMORY_RUNS);
    report_memory(
        &page,
        &format!("After listing 28,672 users {LARGE_OUTPUT_MEMORY_RUNS} times"),
    );
}

/// Repeats [`ROUND`] in a new lab and returns the timings for each round.
fn run_session(page: &Page, rounds: usize) -> Vec<Vec<Timing>> {
    page.clear_local_storage();
    page.goto("#/sandbox?preset=three-hsms");
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    (0..rounds).map(|_| enter_lines(page, &ROUND)).collect()
}

/// Returns the mean main-thread time per input line, in milliseconds. Uses each line's fastest time
/// across `rounds`, because background load can only slow a command down.
fn time_per_command(rounds: &[Vec<Timing>]) -> f64 {
    let fastest = |line: usize| {
        rounds
            .iter()
            .map(|round| round[line].main_thread())
            .fold(f64::INFINITY, f64::min)
    };
    (0..ROUND.len()).map(fastest).sum::<f64>() / ROUND.len() as f64
}

fn report_memory(page: &Page, label: &str) {
    let nodes: u32 = page.eval("document.evaluate('count(//node())', document).numberValue");
    println!("{label}: {nodes} DOM nodes");
    report(
        "  WebAssembly memory",
        page.eval::<f64>("memory.buffer.byteLength / 1e6"),
        "MB",
    );
}

/// How long the app took to respond to one line of input, in milliseconds.
#[derive(serde::Deserialize)]
struct Timing {
    /// The time spent handling the Enter key.
    key: f64,
    /// The time spent rendering the next frame, including layout and painting.
    frame: f64,
    /// The time from the key press to the end of that frame, including the wait for the next screen
    /// refresh.
    painted: f64,
}

impl Timing {
    fn main_thread(&self) -> f64 {
        self.key + self.frame
    }
}

/// Enters each line with a key event as soon as the terminal is ready, and times the response.
///
/// Yew splits long work across several browser tasks, so the script checks the DOM after each task
/// and stops timing the key press once the output appears. To time rendering, it queues a task from
/// the next animation frame callback. That task runs after the frame is painted.
fn enter_lines(page: &Page, lines: &[&str]) -> Vec<Timing> {
    let script = "
        const task = () => new Promise(resolve => {
            const { port1, port2 } = new MessageChannel();
            port1.onmessage = resolve;
            port2.postMessage(null);
        });
        const frame = () => new Promise(requestAnimationFrame);
        const terminal = document.querySelector('[aria-label=\"Terminal\"]');
        const log = document.querySelector('[aria-label=\"Terminal output\"]');
        const lastBlock = () => log.lastElementChild?.lastElementChild;
        const enter = async line => {
            while (terminal.dataset.busy === 'true') await frame();
            const input = document.querySelector('[aria-label=\"Terminal input\"]');
            const before = lastBlock();
            const length = before?.childNodes.length;
            const hasOutput = () => lastBlock() !== before || before?.childNodes.length !== length;
            await frame();
            await task();
            input.focus();
            input.value = line;
            const start = performance.now();
            const key = new KeyboardEvent('keydown', {
                key: 'Enter',
                bubbles: true,
                cancelable: true,
            });
            input.dispatchEvent(key);
            do await task(); while (!hasOutput());
            const keyEnd = performance.now();
            await frame();
            const frameStart = performance.now();
            await task();
            const end = performance.now();
            return { key: keyEnd - start, frame: end - frameStart, painted: end - start };
        };
        return (async lines => {
            const timings = [];
            for (const line of lines) timings.push(await enter(line));
            return timings;
        })(arguments[0]);";
    let timings = page.execute(script, vec![json!(lines)]);
    page.await_prompt(CMU_PROMPT);
    serde_json::from_value(timings).expect("the script should return a timing for each line")
}

/// Returns how long xterm.js takes to paint `text` on an otherwise empty page, in milliseconds.
fn time_xterm(page: &Page, text: &str) -> f64 {
    page.leave();
    let directory = root().join(".tools/node_modules/@xterm/xterm");
    let read = |name: &str| {
        fs::read_to_string(directory.join(name)).expect("`make bench` should have fetched xterm.js")
    };
    page.execute(&read("lib/xterm.js"), Vec::new());

    let script = "
        const style = document.createElement('style');
        style.textContent = arguments[1];
        document.head.append(style);
        const terminal = new Terminal({
            cols: 132,
            rows: 50,
            scrollback: 100000,
            convertEol: true,
        });
        const element = document.createElement('div');
        document.body.append(element);
        terminal.open(element);
        return new Promise(resolve => requestAnimationFrame(() => {
            const start = performance.now();
            terminal.write(arguments[0], () => requestAnimationFrame(() => {
                setTimeout(() => resolve(performance.now() - start));
            }));
        }));";
    let elapsed = page.execute(script, vec![json!(text), json!(read("css/xterm.css"))]);
    elapsed.as_f64().expect("the script should return a number")
}

fn median(values: &mut [f64]) -> f64 {
    values.sort_by(f64::total_cmp);
    values[values.len() / 2]
}

/// Prints the median and 99th percentile of `times`, which are in milliseconds.
fn report_percentiles(label: &str, times: &mut [f64]) {
    times.sort_by(f64::total_cmp);
    let percentile = |fraction: f64| times[((times.len() - 1) as f64 * fraction).round() as usize];
    for (name, fraction) in [("median", 0.5), ("p99", 0.99)] {
        report(&format!("{label}, {name}"), percentile(fraction), "ms");
    }
}

fn report(label: &str, value: f64, unit: &str) {
    println!("{label:36} {value:8.1} {unit}");
}

fn report_ratio(label: &str, ratio: f64, target: f64) {
    println!("{label:36} {ratio:8.2}x (target: {target}x or less)");
}
