//! Measures how the class results page handles a large class in a real browser. See
//! `docs/benchmarks.md` for the results.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "this benchmark writes files and prints a report"
)]

use std::{fs, rc::Rc};

use dojo_classroom::{
    authoring::script::{self, ScriptDriver},
    results::{CourseResult, DatedAttempt, ResultFile, VERSION},
};
use dojo_cluster::assets::Certificates;
use dojo_e2e::page::Page;
use dojo_lab::{
    Driver, FIRST_TERMINAL, Input, Lab, Start, TerminalId,
    course::{self, Achievement, Course, Exercise},
};

const DRILL: &str = "drill-hard-4711";
const COURSE: &str = "operate-with-cmu";
const COURSE_LESSONS: [&str; 2] = ["activate-linux", "activate-linux-unaided"];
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
    compare("results", |number| result(DRILL, Some(30), number).write());
    compare("course results", course_file);
}

fn compare(kind: &str, generate: fn(u64) -> String) {
    let [small, large] = CLASS_SIZES.map(|size| measure(size, kind, generate));
    println!(
        "Time per file, large class vs. small: {:.2}x",
        large / small
    );
}

/// Opens `size` result files and prints the measurements. Returns the milliseconds per file.
fn measure(size: u64, kind: &str, generate: fn(u64) -> String) -> f64 {
    let directory = tempfile::tempdir().expect("failed to create a temporary directory");
    let paths: Vec<_> = (0..size)
        .map(|number| {
            let path = directory.path().join(format!("{number}.json"));
            fs::write(&path, generate(number)).expect("failed to write a result file");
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
        "{size} {kind}: verified in {total:.0} ms with {updates} progress updates, longest frame \
         {longest:.0} ms, sorted in {sort:.0} ms"
    );
    total / size as f64
}

/// Returns the course result of learner `number`, who took both versions of one lesson.
fn course_file(number: u64) -> String {
    let course = Course::find(COURSE).expect("the course should exist");
    let mut file = CourseResult::new(&format!("Learner {number}"), DATE, course);
    for id in COURSE_LESSONS {
        file.add_result(result(id, None, number));
        let lesson = course::built_in(id).expect("the lesson should exist");
        let answers = lesson
            .questions
            .into_iter()
            .map(|question| (question.id, number.is_multiple_of(2)));
        file.add_progress(id, Some(Achievement::Completed), answers.collect());
    }
    file.to_json().expect("the file should fit the size limit")
}

/// Returns the result of learner `number`. Every third learner stops partway through.
fn result(id: &str, exam: Option<u32>, number: u64) -> ResultFile {
    let lesson = Rc::new(course::built_in(id).expect("the exercise should exist"));
    let exercise = Exercise::find(id).expect("the exercise should exist");
    let start = Start {
        exam,
        ..Start::lesson(exercise, number).expect("the exercise should start")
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
    if learner.0.is_unaided() {
        learner.enter(FIRST_TERMINAL, Input::Check);
    }

    let attempts = learner.0.attempts().iter().map(|attempt| DatedAttempt {
        began: DATE.to_owned(),
        ended: DATE.to_owned(),
        version: VERSION.to_owned(),
        attempt: Rc::clone(attempt),
    });
    let name = format!("Learner {number}");
    ResultFile::new(&name, DATE, &lesson, None, attempts.collect())
}
