//! Tests that the step's command and Hint stay in view after a mistake or a skipped question.

use dojo_base::console::PromptKind;
use dojo_classroom::authoring::{
    self,
    script::{self, ScriptDriver},
};
use dojo_lab::{Driver, FIRST_TERMINAL, Input, Lab, TerminalId};
use dojo_test_support::{Terminal, course_file};

use crate::{page::Page, steps_in_view::open_without_delays};

const LESSONS: [&str; 2] = ["activate-linux", "activate-cloudhsm-cli-linux"];
const SIZES: [(u32, u32); 2] = [(1100, 720), (900, 640)];

/// Lists what's clipped or covered, once the page has been painted. It doesn't scroll.
const HIDDEN_PARTS: &str = "(async () => {
    for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
    if (!document.querySelector('.current-step')) return [];
    return ['.current-step > .prose .code-block pre', '#hint-button .button-label'].filter(part => {
        const element = document.querySelector(part);
        if (!element) return part.includes('hint');
        const { left, top, bottom } = element.getBoundingClientRect();
        return ![top + 2, bottom - 2].every(y => element.contains(document.elementFromPoint(left + 2, y)));
    });
})()";

/// Plays a script outside the browser, to find out what to type there.
struct Recorder {
    lab: Lab,
    /// Each input, with its terminal and the prompt that follows it.
    inputs: Vec<(TerminalId, Input, Option<String>)>,
}

impl ScriptDriver for Recorder {
    fn lab(&mut self) -> &mut Lab {
        &mut self.lab
    }

    fn enter(&mut self, terminal: TerminalId, input: Input) {
        Driver::new(self.lab.world().clock, terminal, input.clone()).finish(&mut self.lab);
        let prompt = self
            .lab
            .prompt(terminal)
            .filter(|it| it.kind != PromptKind::Key);
        self.inputs
            .push((terminal, input, prompt.map(|it| it.text)));
    }
}

/// Enters `script` in a new lab, and lists what's out of view after each input.
fn hidden_during(page: &Page, id: &str, script: &[String]) -> Vec<String> {
    let mut recorder = Recorder {
        lab: Terminal::lesson(id).lab,
        inputs: Vec::new(),
    };
    script::run(&mut recorder, script).unwrap();

    page.click("Start over");
    let mut hidden = Vec::new();
    for (terminal, input, prompt) in recorder.inputs {
        let name = if terminal == FIRST_TERMINAL {
            "Terminal".to_owned()
        } else {
            format!("Terminal {terminal}")
        };
        if page.eval::<bool>(&format!("!named('{name}')")) {
            page.click("Open another terminal");
        }
        let index = terminal - FIRST_TERMINAL;
        page.execute(
            &format!(
                "document.querySelectorAll('.terminal-tabs button[aria-pressed]')[{index}].click()"
            ),
            Vec::new(),
        );
        page.with_element(&format!("named('{name} input')"), async |it| {
            it.focus().await
        });
        match &input {
            Input::Line(line) => page.submit_at_focus(line),
            Input::Connect => page.click(crate::lesson::CONNECT_BUTTON),
            Input::Interrupt => page.press_with(thirtyfour::Key::Control, 'c'),
            Input::EndOfInput => page.press_with(thirtyfour::Key::Control, 'd'),
            other => panic!("{id}: can't type {other:?}"),
        }
        if let Some(prompt) = prompt {
            let prompt = prompt.trim();
            page.wait_until_js(
                prompt,
                &format!("page.prompt('{name}')?.trim() === {prompt:?}"),
            );
        }
        if page.has_button("Skip the question") {
            page.click("Skip the question");
        }
        let parts: Vec<String> = page.eval(HIDDEN_PARTS);
        hidden.extend(
            parts
                .iter()
                .map(|part| format!("{id}: {part} after {input:?} in {script:?}")),
        );
    }
    hidden
}

/// Plays each lesson's solution, and the example of each coach note that `is_selected`.
fn assert_in_view(is_selected: impl Fn(&[String]) -> bool) {
    let mut hidden = Vec::new();
    for id in LESSONS {
        let checked = authoring::check(id, &course_file(id).unwrap());
        let mut versions = checked.all_versions().map(|it| &it.authored);
        let authored = versions.find(|it| it.lesson.id == id).unwrap();
        let last = authored.lesson.steps.last().unwrap();
        let solution = vec![format!("^before {}", last.id)];
        let examples = authored.note_examples.iter().filter(|it| is_selected(it));
        for size in SIZES {
            let page = open_without_delays(size);
            page.goto(&format!("#/lesson/{id}"));
            for script in examples.clone().chain([&solution]) {
                hidden.extend(hidden_during(&page, id, script));
            }
            page.assert_no_errors();
        }
    }
    assert!(hidden.is_empty(), "{}", hidden.join("\n"));
}

#[test]
fn the_command_is_in_view_after_a_placeholder_or_a_skipped_question() {
    assert_in_view(|script| script.iter().any(|line| line.contains("<NewPassword>")));
}

#[test]
#[ignore = "runs in `make test-long`"]
fn the_command_is_in_view_after_every_coach_note() {
    assert_in_view(|_| true);
}
