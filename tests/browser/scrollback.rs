//! Tests that long sessions keep DOM size and memory use bounded, and that undo still restores
//! earlier screens.

use std::rc::{Rc, Weak};

use dojo_lab::{FIRST_TERMINAL, Lab};
use dojo_view::{Block, Screen};
use hsm_dojo::web::{
    addresses::Route,
    deferred,
    state::{Action, Model, ScreenHistory, TimedAction},
};
use wasm_bindgen_test::wasm_bindgen_test;
use yew::Reducible;

use crate::support::{CMU, TestPage, document, wait_for_render, wait_until};

async fn paste_and_wait(page: &TestPage, lines: &str) {
    page.paste(lines);
    wait_for_render().await;
    wait_until("the pasted commands to finish", || {
        page.is_ready() && page.text("[aria-label='Queued lines']").is_empty()
    })
    .await;
}

fn output_element_count() -> u32 {
    document()
        .query_selector_all("[role='log'] *")
        .unwrap()
        .length()
}

#[wasm_bindgen_test]
async fn old_output_collapses_to_plain_text() {
    let page = TestPage::fresh("#/sandbox?preset=single").await;
    paste_and_wait(&page, &"pwd\n".repeat(500)).await;
    let early_output = page.output();
    let early_count = output_element_count();
    paste_and_wait(&page, &"pwd\n".repeat(1_000)).await;
    wait_until("1,000 more commands to add fewer than 500 elements", || {
        output_element_count() < early_count + 500
    })
    .await;

    let output = page.output();
    assert!(
        output.starts_with(&early_output),
        "earlier output should be intact"
    );
    assert_eq!(output.lines().count(), 3_000);

    let muted_region = page
        .get("[role='log'] .segment")
        .closest("[aria-live='off']")
        .unwrap();
    assert!(
        muted_region.is_some(),
        "screen readers shouldn't announce old output again"
    );
}

#[wasm_bindgen_test]
async fn undo_and_redo_restore_screen_at_every_step() {
    let page = TestPage::fresh("#/sandbox?preset=single").await;
    let mut screens = vec![page.output()];
    for line in ["pwd", "clear", "ls /opt", "clear", CMU, "listUsers", "quit"] {
        page.submit(line).await;
        screens.push(page.output());
    }

    page.click("Start over").await;
    screens.push(page.output());
    let steps = screens.len() - 1;
    for _ in 0..2 {
        for step in (0..steps).rev() {
            page.click("Undo").await;
            assert_eq!(page.output(), screens[step], "undone to {step}");
        }
        for (step, screen) in screens.iter().enumerate().skip(1) {
            page.click("Redo").await;
            assert_eq!(page.output(), *screen, "redone to {step}");
        }
    }
}

/// A lab page's model, driven directly without rendering anything.
struct HeadlessLab(Rc<Model>);

impl HeadlessLab {
    fn start(route: &str) -> Self {
        deferred::register_all();
        let Route::Lab(address) = Route::parse(route) else {
            panic!("{route} isn't a lab's address")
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

    fn dispatch(&mut self, action: Action) {
        let timed = TimedAction {
            micros: 0,
            terminal: FIRST_TERMINAL,
            action,
        };
        self.0 = self.0.clone().reduce(timed);
    }

    /// Submits a line and runs it to completion, firing each timer immediately.
    fn run(&mut self, line: &str) {
        self.dispatch(Action::Submit(vec![line.to_owned()]));
        while self.0.micros_to_wake().is_some() {
            self.dispatch(Action::Wake);
        }
    }

    fn screen(&self) -> &Screen {
        &self.0.terminals()[0].screen
    }

    /// Returns a weak reference to the newest output block, for checking when it's freed.
    fn last_block(&self) -> Weak<Block> {
        Rc::downgrade(self.screen().last().unwrap())
    }
}

#[wasm_bindgen_test]
fn undo_snapshots_do_not_retain_dropped_output() {
    let mut lab = HeadlessLab::start("#/sandbox?preset=big");
    lab.run(CMU);
    lab.run("listUsers");
    let first_list = lab.last_block();
    lab.run("listUsers");
    assert!(
        first_list.upgrade().is_some(),
        "both lists should be kept until the next command"
    );

    lab.run("listUsers");
    assert!(first_list.upgrade().is_none());
    lab.dispatch(Action::UndoRedo(-3));
    assert!(
        lab.screen().is_truncated(),
        "undo shouldn't restore dropped output"
    );
    assert!(
        lab.screen().is_empty(),
        "undo shouldn't restore dropped output"
    );

    lab.dispatch(Action::UndoRedo(3));
    assert!(lab.screen().last().unwrap().lines.len() > 28_000);
}

#[wasm_bindgen_test]
fn clearing_screen_frees_long_output() {
    for clear in [
        Action::ClearScreen,
        Action::Submit(vec!["clear".to_owned()]),
    ] {
        let mut lab = HeadlessLab::start("#/sandbox?preset=big");
        lab.run(CMU);
        lab.run("listUsers");
        let list = lab.last_block();
        lab.run("quit");
        lab.dispatch(clear);
        assert!(list.upgrade().is_none());
        assert!(lab.screen().is_empty());

        lab.dispatch(Action::UndoRedo(-1));
        assert!(
            lab.screen().is_truncated(),
            "the restored screen should be marked as truncated"
        );
    }
}
