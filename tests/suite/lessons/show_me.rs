//! Tests that **Show me** can complete a step no matter what the learner has already typed.

use dojo_base::clock::LabTime;
use dojo_lab::{FIRST_TERMINAL, Input, course::Guide};
use dojo_lesson::loader::LoadedLesson;

use super::common::{Demonstrations, authored, step_tests, terminal_before};
use crate::support::{Terminal, effort, lessons};

/// The maximum number of starting points to try per lesson. Without a limit, the lessons with many
/// test scripts would take up most of the suite's running time.
const MAX_STARTING_POINTS: usize = 60;

/// Returns a lesson's test scripts as `(starting step ID, script)` pairs.
fn starting_points(authored: &LoadedLesson) -> Vec<(&str, &Vec<String>)> {
    let mut points = Vec::new();
    for (step, tests) in step_tests(authored) {
        for script in tests.near_misses.iter().chain(&tests.alternatives) {
            points.push((step, script));
        }
    }

    let first_step = authored.lesson.steps[0].id.as_str();
    for script in authored
        .note_examples
        .iter()
        .chain(&authored.situation_examples)
    {
        points.push((first_step, script));
    }
    points
}

#[test]
fn guide_finishes_the_lesson_after_any_test_script() {
    let mut demonstrations = Demonstrations::default();
    for authored in &authored(lessons::sampled()) {
        let points = starting_points(authored);
        let stride = effort::stride(30, 30).max(points.len().div_ceil(MAX_STARTING_POINTS));
        for (first_step, script) in points.into_iter().step_by(stride) {
            let mut terminal = terminal_before(authored, first_step);
            terminal.play(script);

            while let Some(step) = terminal.lab.current_step().cloned() {
                if !demonstrations.run(&mut terminal, &step, script) {
                    break;
                }
            }
        }
    }
    demonstrations.assert_succeeded();
}

#[test]
fn a_long_sleep_can_be_skipped() {
    let mut terminal = Terminal::before("pause-cluster", "add-rest");
    let mut enter = |input| {
        terminal
            .lab
            .apply(LabTime::default(), FIRST_TERMINAL, input);
        let is_prompting = terminal.lab.prompt(FIRST_TERMINAL).is_some();
        (
            dojo_view::long_sleep(&terminal.lab, FIRST_TERMINAL),
            is_prompting,
        )
    };
    assert_eq!(enter(Input::Line("sleep 2".into())), (None, false));
    enter(Input::Interrupt);

    for line in [
        "sleep 330",
        "echo 'sleep 330' > wait.sh; bash wait.sh",
        "sleep 330 | cat",
    ] {
        let (message, due) = enter(Input::Line(line.into())).0.expect(line);
        assert_eq!(
            message,
            "The sleep command ends in about 6 min (simulated time)."
        );
        enter(Input::WaitUntil(due));
        assert_eq!(enter(Input::Tick), (None, true));
    }

    let (_, due) = enter(Input::Line("sleep 36500d".into())).0.unwrap();
    enter(Input::WaitUntil(due));
    assert_eq!(enter(Input::Tick), (None, true));
}

#[test]
fn guide_offers_nothing_for_another_step_or_at_a_dead_end() {
    let mut terminal = Terminal::lesson("activate-linux");
    let lesson = terminal.lab.lesson().unwrap();
    let mut later_guide = Guide::new(lesson.step("quit").unwrap());
    assert_eq!(
        terminal
            .lab
            .next_demonstration_line(FIRST_TERMINAL, &mut later_guide),
        None
    );

    terminal.play(&["^connect", "^start"]);
    terminal.apply(Input::Skip("list-users".into()));
    terminal.play(&["loginHSM PRECO admin wrong-one"; 6]);
    let mut guide = Guide::new(terminal.lab.current_step().unwrap());
    assert_eq!(
        terminal
            .lab
            .next_demonstration_line(FIRST_TERMINAL, &mut guide),
        None
    );
}
