//! Tests that work is saved, or reported as unsaved, when the browser's real storage fills up.

use std::rc::Rc;

use dojo_base::saved;
use dojo_classroom::{
    authoring::script::{self, ScriptDriver},
    results::{DatedAttempt, VERSION},
};
use dojo_cluster::assets::Certificates;
use dojo_lab::{
    Driver, FIRST_TERMINAL, Input, Lab, TerminalId,
    course::{self, Exercise},
    save::chunks::ChunkWriter,
};
use dojo_view::Screen;
use hsm_dojo::web::{
    addresses::{LabAddress, SANDBOX},
    browser,
    state::ScreenHistory,
    storage::{self, BrowserStorage},
};
use js_sys::Uint8Array;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{
    TestPage, all_records, assert_contains, download, fail_writes_if, fill_field, lesson_text,
    local_storage, read_record, run_js, wait_for_lab, wait_for_text, wait_until,
};

/// A JSON object of the records that 31 labs left in storage, using 99.8% of Chromium's quota.
const NEARLY_FULL: &[u8] = include_bytes!("../samples/nearly_full_storage.json.gz");

const EDITOR: &str = "#/instructors/task?preset=single&host=linux";

/// Plays a lesson without rendering it.
struct Player {
    lab: Lab,
    screen: Screen,
}

impl ScriptDriver for Player {
    fn lab(&mut self) -> &mut Lab {
        &mut self.lab
    }

    fn enter(&mut self, terminal: TerminalId, input: Input) {
        let at = self.lab.world().clock.plus_micros(1_000_000);
        for effect in Driver::new(at, terminal, input).finish(&mut self.lab) {
            self.screen.apply(&effect);
        }
    }
}

fn open(id: &str) -> storage::OpenedLab {
    let lesson = Exercise::find(id).unwrap().read(lesson_text(id)).unwrap();
    storage::open_lab(LabAddress::lesson(id).unwrap(), Some(Rc::new(lesson)))
}

/// Completes a lesson and stores every record that the lab page would.
fn complete(id: &str) {
    let address = LabAddress::lesson(id).unwrap();
    let lesson = Rc::new(Exercise::find(id).unwrap().read(lesson_text(id)).unwrap());
    let mut lab = Lab::new(address.start(1), Some(Rc::clone(&lesson)));
    let certificates = Certificates::new(include_str!("../../static/assets.pem").to_owned());
    lab.set_certificates(Rc::new(certificates.unwrap()));
    lab.run_jobs_with(Some(dojo_jobs::run));
    lab.start_recording();
    let mut player = Player {
        lab,
        screen: Screen::default(),
    };
    for step in &lesson.steps {
        script::attempt(&mut player, &step.solution).unwrap();
    }

    let Player { lab, screen } = player;
    let screens = storage::serialize_screens(&[(FIRST_TERMINAL, screen)], ScreenHistory::default());
    let mut file = saved::parse(&storage::lab_file(&lab.save(), Some(&screens))).unwrap();
    file["attempts"] = saved::to_value(&[DatedAttempt {
        began: browser::now(),
        ended: browser::now(),
        version: VERSION.to_owned(),
        attempt: Rc::clone(&lab.attempts()[0]),
    }]);
    storage::import(&storage::read_file(&saved::write(&file)).unwrap()).unwrap();
    storage::save_progress(&lab).unwrap();
    storage::save_undo(
        &BrowserStorage::open().unwrap(),
        address,
        &lab,
        &mut ChunkWriter::default(),
    )
    .unwrap();
}

/// Opens a page with nothing left in memory, as after a real reload.
async fn reopen(page: TestPage) -> TestPage {
    assert!(page.find(".save-bar").is_none());
    let address = browser::hash();
    page.close().await;
    storage::drop_unsaved();
    TestPage::open(&address).await
}

async fn assert_draft_and_exam_are_saved() {
    let page = TestPage::open(EDITOR).await;
    page.click("Capture starting state").await;
    fill_field(&page, "Title", "Monday").await;
    fill_field(&page, "Instructions", "Create bob.").await;
    page.submit_all(&[
        crate::support::CMU,
        "loginHSM CO admin co12345",
        "createUser CU bob password1",
        "y",
    ])
    .await;
    page.click("3. Goals").await;
    page.click("Capture goals from lab").await;

    let page = reopen(page).await;
    wait_for_text(&page, "\"Monday\" is worth 1 point").await;
    fill_field(&page, "Exam time limit", "30").await;
    page.click("Create link").await;
    let link = browser::field_value(&page.get("[aria-label=Link]"));
    browser::navigate(&link[link.find('#').unwrap()..]);
    wait_for_text(&page, "Start exam").await;
    page.click("Start exam").await;
    wait_for_lab(&page).await;
    page.submit("cd /opt").await;

    let page = reopen(page).await;
    assert_contains(&page.prompt(), "opt]");
    assert_contains(&page.text("[role=timer]"), " left");
    page.close().await;
}

/// Uses up the rest of the quota, as another app on the same site could.
fn fill_storage() {
    run_js(
        "for (let size = 1 << 22; size >= 1; size /= 2) {
            try { localStorage.filler = (localStorage.filler ?? '') + 'x'.repeat(size) } catch {}
        }",
        &[],
    );
}

#[wasm_bindgen_test]
async fn heavy_every_lesson_fits_along_with_a_draft_and_an_exam() {
    TestPage::fresh("#/").await.close().await;
    for entry in course::catalog() {
        complete(entry.id);
        crate::support::wait_for_render().await;
    }
    fill_storage();
    assert_draft_and_exam_are_saved().await;

    for entry in course::catalog() {
        let opened = open(entry.id);
        assert!(opened.warnings.is_empty(), "{:?}", opened.warnings);
        assert!(opened.lab.is_complete(), "{}", entry.id);
        assert!(storage::read_progress().0.lesson(entry.id).complete);
        assert_eq!(storage::attempts(entry.id).0.len(), 1, "{}", entry.id);
    }
    local_storage().clear().unwrap();
}

#[wasm_bindgen_test]
async fn storage_that_an_earlier_release_filled_keeps_its_labs_and_takes_new_work() {
    TestPage::fresh("#/").await.close().await;
    run_js(
        "new Response(new Blob([a]).stream().pipeThrough(new DecompressionStream('gzip')))
            .json().then(records => Object.assign(localStorage, records))",
        &[&Uint8Array::from(NEARLY_FULL)],
    );
    wait_until("the records", || local_storage().length().unwrap() > 31).await;
    let mut work = all_records();
    work.retain(|(key, _)| key.contains(".1.lab.") || key.contains(".1.attempt."));

    assert_draft_and_exam_are_saved().await;
    let ids: Vec<_> = work
        .iter()
        .filter_map(|(key, _)| key.strip_prefix("hsm-dojo.1.lab."))
        .collect();
    assert_eq!(ids.len(), 31);
    for id in ids {
        let opened = open(id);
        assert!(opened.warnings.is_empty(), "{id}: {:?}", opened.warnings);
        assert!(opened.record.last_seen_head.is_some(), "{id}");
    }
    for (key, text) in &work {
        assert_eq!(read_record(key).as_ref(), Some(text), "{key}");
    }
    local_storage().clear().unwrap();
}

#[wasm_bindgen_test]
async fn least_recently_used_history_goes_first_when_storage_or_the_budget_is_full() {
    let undo_key = |id| format!("hsm-dojo.1.trail.{id}");
    for (older, newer, is_storage_full) in [
        ("users", "activate-linux", true),
        ("activate-linux", "users", false),
    ] {
        TestPage::fresh("#/").await.close().await;
        for id in [newer, older, newer] {
            let page = TestPage::open(&format!("#/lesson/{id}")).await;
            page.submit("pwd").await;
            page.close().await;
        }
        for id in [older, newer] {
            let padding = " ".repeat(if is_storage_full { 200_000 } else { 1_000_000 });
            local_storage()
                .set_item(
                    &undo_key(id),
                    &(read_record(&undo_key(id)).unwrap() + &padding),
                )
                .unwrap();
        }
        if is_storage_full {
            fill_storage();
        }

        let page = TestPage::open(SANDBOX).await;
        page.submit("pwd").await;
        page.close().await;
        assert!(read_record(&undo_key(older)).is_none(), "{older}");
        assert!(read_record(&undo_key(newer)).is_some(), "{newer}");
    }
    local_storage().clear().unwrap();
}

#[wasm_bindgen_test]
async fn failure_is_shown_on_every_page_until_the_record_is_saved() {
    for (address, button, record) in [
        (EDITOR, "Capture starting state", ".draft."),
        ("#/lesson/users?exam=5", "Start exam", ".exam."),
        ("#/lesson/users", "Connect to the client instance", ".lab."),
        (
            "#/lesson/users",
            "Connect to the client instance",
            ".progress",
        ),
        (
            "#/lesson/users",
            "Connect to the client instance",
            ".attempt.",
        ),
    ] {
        let page = TestPage::fresh(address).await;
        let full = fail_writes_if(&format!("key.includes('{record}')"));
        page.click(button).await;
        wait_until(record, || page.find(".save-bar").is_some()).await;
        page.click("Retry saving").await;
        page.close().await;
        let page = TestPage::open("#/").await;
        assert_contains(&page.text(".save-bar"), "Not saving");
        assert_contains(
            &page.in_settings(download(&page, "Export everything")).await,
            record,
        );

        drop(full);
        page.click_element(".save-bar .button").await;
        wait_until(record, || {
            page.find(".save-bar").is_none()
                && all_records().iter().any(|(key, _)| key.contains(record))
        })
        .await;
    }
}

#[wasm_bindgen_test]
async fn the_warning_clears_once_saving_works() {
    let page = TestPage::fresh("#/lesson/users").await;
    for _ in 0..2 {
        let full = fail_writes_if("true");
        page.submit("pwd").await;
        wait_until("a warning", || page.notes().contains("isn't being saved")).await;
        drop(full);
        page.click("Retry saving").await;
        assert!(!page.notes().contains("isn't being saved"));
    }
}
