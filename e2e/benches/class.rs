//! Measures how the class results page handles a large class in a real browser. See
//! `docs/benchmarks.md` for the results.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "this benchmark writes files and prints a report"
)]

use std::{fs, rc::Rc};

use dojo_e2e::page::Page;
use hsm_dojo::{
    assets::Certificates,
    authoring::script::{self, ScriptDriver},
    course::{self, Exercise},
    lab::{Driver, Input, Lab, Start, TerminalId},
    results::{DatedAttempt, ResultFile, VERSION},
};

const DRILL: &str = "drill-hard-4711";
const DATE: &str = "2026-12-26T10:00:00.000Z";
const CLASS_SIZES: [u64; 2] = [30, 300];
const TYPING_MICROS: u64 = 5_000_000;

/// A script that records the longest time between two frames, and each value of the progress bar.
const WATCH_FRAMES: &str = "
    window.watch = { start: null, end: null, longest: 0, progress: new Set() };
    document.addEventListener('change', () => { watch.start = performance.now(); }, true);
    let last = performance.now();
    (function frame() {
        const now = performance.now();
        if (watch.start !== null) {
            watch.longest = Math.max(watch.longest, now - last);
            watch.progress.add(document.querySelector('[aria-label=\"Files verified\"]')?.value);
        }
        last = now;
        if (watch.table) watch.end = now;
        else requestAnimationFrame(frame);
        watch.table = document.querySelector('.class-table') !== null;
    })();";

/// A script that sorts the table by result, and sets `window.sortTime` once that's been painted.
const SORT: &str = "
    const start = performance.now();
    document.querySelectorAll('.class-table thead button')[1].click();
    requestAnimationFrame(() => setTimeout(() => {
        window.sortTime = performance.now() - start;
    }));";

struct Learner(Lab);

impl ScriptDriver for Learner {
    fn lab(&mut self) -> &mut Lab {
        &mut self.0
    }

    fn enter(&mut self, terminal: TerminalId, input: Input) {
        let now = self.0.world().clock.plus_micros(TYPING_MICROS);
        Driver::new(now, terminal, input).finish(&mut self.0);
    }
}

fn main() {
    let [small, large] = CLASS_SIZES.map(measure);
    println!(
        "Time per file, large class vs. small: {:.2}x",
        large / small
    );
}

/// Opens `size` result files and prints the measurements. Returns the milliseconds per file.
fn measure(size: u64) -> f64 {
    let directory = tempfile::tempdir().expect("failed to create a temporary directory");
    let paths: Vec<_> = (0..size)
        .map(|number| {
            let path = directory.path().join(format!("{number}.json"));
            fs::write(&path, result_file(number)).expect("failed to write a result file");
            path.display().to_string()
        })
        .collect();

    let page = Page::open_exclusive("#/instructors/results");
    page.await_chunks();
    page.execute(WATCH_FRAMES, Vec::new());
    // WebDriver takes several files as one path per line.
    page.choose_file(paths.join("\n").as_ref());
    page.await_text(&format!("{size} of {size} files verified."));
    page.wait_until_js("the table to be painted", "watch.end !== null");
    page.execute(SORT, Vec::new());
    page.wait_until_js("the table to be sorted", "'sortTime' in window");

    let total: f64 = page.eval("watch.end - watch.start");
    let longest: f64 = page.eval("watch.longest");
    let updates: usize = page.eval("watch.progress.size");
    let sort: f64 = page.eval("sortTime");
    println!(
        "{size} results: verified in {total:.0} ms with {updates} progress updates, longest frame \
         {longest:.0} ms, sorted in {sort:.0} ms"
    );
    total / size as f64
}

/// Returns the exam result of learner `number`. Every third learner stops partway through.
fn result_file(number: u64) -> String {
    let lesson = Rc::new(course::built_in(DRILL).expect("the drill should exist"));
    let exercise = Exercise::find(DRILL).expect("the drill should exist");
    let start = Start {
        exam: Some(30),
        ..Start::lesson(exercise, number).expect("the drill should start")
    };
    let mut lab = Lab::new(start, Some(Rc::clone(&lesson)));
    lab.set_certificates(Rc::new(Certificates::built_in()));
    lab.start_recording();

    let mut lines: Vec<_> = lesson.steps.iter().flat_map(|it| &it.solution).collect();
    if number.is_multiple_of(3) {
        lines.truncate(lines.len() - 2);
    }
    let mut learner = Learner(lab);
    script::run(&mut learner, &lines).expect("the solution should run");

    let attempts = learner.0.attempts().iter().map(|attempt| DatedAttempt {
        began: DATE.to_owned(),
        ended: DATE.to_owned(),
        version: VERSION.to_owned(),
        attempt: Rc::clone(attempt),
    });
    let name = format!("Learner {number}");
    ResultFile::new(&name, DATE, &lesson, None, attempts.collect()).write()
}
