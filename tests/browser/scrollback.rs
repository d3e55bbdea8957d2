//! What a long session costs: the document and the memory do not grow with every command, and undo restores the screens
//! nevertheless.

use std::rc::{Rc, Weak};

use hsm_dojo::{
    lab::{FIRST_TERMINAL, Lab},
    view::{Block, Screen},
    web::{
        addresses::Route,
        deferred,
        state::{Action, Model, ScreenHistory, TimedAction},
    },
};
use wasm_bindgen_test::wasm_bindgen_test;
use yew::Reducible;

use crate::test_page::{CMU, TestPage, until, until_drawn};

/// Pastes commands and waits until all are done.
async fn paste(page: &TestPage, lines: &str) {
    page.paste(lines);
    until_drawn().await;
    until("an end", || {
        page.is_ready() && page.text("[aria-label='Queued lines']").is_empty()
    })
    .await;
}

fn elements() -> u32 {
    web_sys::window()
        .unwrap()
        .document()
        .unwrap()
        .query_selector_all("[role='log'] *")
        .unwrap()
        .length()
}

#[wasm_bindgen_test]
async fn a_command_far_up_is_text_and_not_elements() {
    let page = TestPage::fresh("#/sandbox?preset=single").await;
    paste(&page, &"pwd\n".repeat(500)).await;
    let (early, before) = (page.output(), elements());
    paste(&page, &"pwd\n".repeat(1_000)).await;
    assert!(
        elements() < before + 500,
        "1,000 more commands made {} elements of {before}",
        elements()
    );
    let output = page.output();
    assert!(output.starts_with(&early), "nothing is lost");
    assert_eq!(output.lines().count(), 3_000);
    let silent = page
        .get("[role='log'] .piece")
        .closest("[aria-live='off']")
        .unwrap();
    assert!(silent.is_some(), "it was read out before");
}

#[wasm_bindgen_test]
async fn every_undo_and_redo_shows_the_screen_of_that_time() {
    let page = TestPage::fresh("#/sandbox?preset=single").await;
    let mut screens = vec![page.output()];
    for line in ["pwd", "clear", "ls /opt", "clear", CMU, "listUsers", "quit"] {
        page.submit(line).await;
        screens.push(page.output());
    }
    page.press("Start over").await;
    screens.push(page.output());
    let steps = screens.len() - 1;
    for _ in 0..2 {
        for step in (0..steps).rev() {
            page.press("Undo").await;
            assert_eq!(page.output(), screens[step], "undone to {step}");
        }
        for (step, screen) in screens.iter().enumerate().skip(1) {
            page.press("Redo").await;
            assert_eq!(page.output(), *screen, "redone to {step}");
        }
    }
}

/// The state of a lab page, without the page.
struct Work(Rc<Model>);

impl Work {
    fn start(route: &str) -> Self {
        deferred::register_deferred();
        let Route::Lab(address) = Route::parse(route) else {
            panic!("{route} has a lab")
        };
        let lab = Lab::new(address.start(1), None);
        Self(Rc::new(Model::open(
            lab,
            Vec::new(),
            &ScreenHistory::default(),
            Vec::new(),
            0,
        )))
    }

    fn act(&mut self, action: Action) {
        let timed = TimedAction {
            micros: 0,
            terminal: FIRST_TERMINAL,
            action,
        };
        self.0 = self.0.clone().reduce(timed);
    }

    fn run(&mut self, line: &str) {
        self.act(Action::Submit(vec![line.to_owned()]));
        while self.0.micros_to_wake().is_some() {
            self.act(Action::Wake);
        }
    }

    fn screen(&self) -> &Screen {
        &self.0.terminals()[0].screen
    }

    fn last(&self) -> Weak<Block> {
        Rc::downgrade(self.screen().last().unwrap())
    }
}

#[wasm_bindgen_test]
fn no_snapshot_keeps_what_a_screen_has_dropped() {
    let mut work = Work::start("#/sandbox?preset=big");
    work.run(CMU);
    work.run("listUsers");
    let first = work.last();
    work.run("listUsers");
    assert!(
        first.upgrade().is_some(),
        "two lists are there until the next command"
    );
    work.run("listUsers");
    assert!(first.upgrade().is_none());
    work.act(Action::UndoRedo(-3));
    assert!(
        work.screen().is_cut() && work.screen().is_empty(),
        "what was dropped stays dropped, and the screen says so"
    );
    work.act(Action::UndoRedo(3));
    assert!(work.screen().last().unwrap().lines.len() > 28_000);
}

#[wasm_bindgen_test]
fn clearing_frees_long_output() {
    for clear in [
        Action::ClearScreen,
        Action::Submit(vec!["clear".to_owned()]),
    ] {
        let mut work = Work::start("#/sandbox?preset=big");
        work.run(CMU);
        work.run("listUsers");
        let list = work.last();
        work.run("quit");
        work.act(clear);
        assert!(list.upgrade().is_none() && work.screen().is_empty());
        work.act(Action::UndoRedo(-1));
        assert!(
            work.screen().is_cut(),
            "an undo brings back what is not too long, and says so"
        );
    }
}
