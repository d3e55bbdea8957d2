//! Tests for saving a lab as separately stored parts (chunks). They check how much each save reads
//! and writes, and that the chunks reassemble into the same lab.

use dojo_cluster::hsm::CHUNK_EVENTS;
use dojo_lab::{FIRST_TERMINAL, Input, Lab, save::chunks::ChunkWriter};
use dojo_machine::Flavour;
use dojo_view::Screen;
use dojo_world::Preset;
use hsm_dojo::web::{
    addresses::{LabAddress, Route, SANDBOX},
    state::ScreenHistory,
    storage::{self, BrowserStorage},
};
use js_sys::{Function, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{
    CMU, CMU_PROMPT, Override, TestPage, all_records, assert_contains, fail_writes_if,
    local_storage, read_record, sorted_records, wait_for_render, wait_until, window,
};

const LAB: &str = "hsm-dojo.1.lab.sandbox.activation.linux";
const UNDO: &str = "hsm-dojo.1.trail.sandbox.activation.linux";
const LOG_PREFIX: &str = "hsm-dojo.1.log.";
const OUTPUT_PREFIX: &str = "hsm-dojo.1.output.";

async fn reset_storage() {
    // Let the previous test's page finish saving first, or it could write to the cleared storage.
    wait_for_render().await;
    local_storage().clear().unwrap();
}

fn sandbox_address() -> LabAddress {
    let Route::Lab(address) = Route::parse(SANDBOX) else {
        panic!("the sandbox address should parse as a lab")
    };
    address
}

/// A sandbox lab and its screen, driven and saved directly without rendering anything.
struct HeadlessLab {
    lab: Lab,
    screen: Screen,
    chunk_writer: ChunkWriter,
    /// How many commands [`Self::run_commands_up_to`] has entered so far.
    commands: usize,
}

impl HeadlessLab {
    /// Creates a sandbox lab without a UI and starts CMU in it.
    fn start() -> Self {
        let mut headless = Self {
            lab: Lab::new(sandbox_address().start(1), None),
            screen: Screen::default(),
            chunk_writer: ChunkWriter::default(),
            commands: 0,
        };

        for effect in &headless.lab.resume(FIRST_TERMINAL) {
            headless.screen.apply(effect);
        }

        headless.apply(Input::Line(CMU.to_owned()));
        while headless.lab.prompt(FIRST_TERMINAL).is_none() {
            headless.apply(Input::Tick);
        }
        headless
    }

    /// Applies `input` one simulated second after the previous input.
    fn apply(&mut self, input: Input) {
        let at = self.lab.world().clock.plus_micros(1_000_000);
        for effect in &self.lab.apply(at, FIRST_TERMINAL, input) {
            self.screen.apply(effect);
        }
    }

    /// Alternates between logging in and out until the total command count reaches `commands`. Each
    /// command adds an audit record.
    fn run_commands_up_to(&mut self, commands: usize) {
        while self.commands < commands {
            self.commands += 1;
            let line = if self.commands % 2 == 1 {
                "loginHSM PRECO admin password"
            } else {
                "logoutHSM"
            };
            self.apply(Input::Line(line.to_owned()));
        }
    }

    fn save(&mut self) {
        storage::save_lab(sandbox_address(), &self.lab, &mut self.chunk_writer).unwrap();
        let storage = BrowserStorage::open().unwrap();
        storage::save_screens(
            &storage,
            sandbox_address(),
            &[(FIRST_TERMINAL, self.screen.clone())],
            ScreenHistory::default(),
        )
        .unwrap();
        storage::save_undo(
            &storage,
            sandbox_address(),
            &self.lab,
            &mut self.chunk_writer,
        )
        .unwrap();
    }
}

/// Instruments a `Storage` method so that each call adds `amount` (a JavaScript expression) to the
/// global variable `counter`. The count starts at zero. Use [`read_counter`] to get it.
fn count_storage_calls(method: &str, counter: &str, amount: &str) -> Override {
    let window = JsValue::from(window());
    Reflect::set(&window, &counter.into(), &0.into()).unwrap();
    let body = format!(
        "return function (key, text) {{
            window.{counter} += {amount};
            return real.call(this, key, text);
        }}"
    );
    let prototype = Reflect::get_prototype_of(&local_storage()).unwrap();
    Override::new(&prototype, method, |real| {
        Function::new_with_args("real", &body)
            .call1(&JsValue::NULL, real)
            .unwrap()
    })
}

fn read_counter(counter: &str) -> usize {
    let window = JsValue::from(window());
    Reflect::get(&window, &counter.into())
        .unwrap()
        .as_f64()
        .unwrap() as usize
}

#[wasm_bindgen_test]
async fn save_size_does_not_grow_with_session_length() {
    reset_storage().await;
    let mut headless = HeadlessLab::start();
    let mut written = Vec::new();

    // Compare a short session with a long one (over 2,000 commands). Their lengths differ by a
    // whole number of chunks, so both end with a partial chunk of the same size.
    for commands in [10, 10 + 32 * CHUNK_EVENTS] {
        headless.run_commands_up_to(commands);
        headless.save();
        headless.run_commands_up_to(commands + 1);
        let counter = count_storage_calls("setItem", "bytesWritten", "text.length");
        headless.save();
        drop(counter);
        written.push(read_counter("bytesWritten"));
    }

    let short_session = written[0];
    let long_session = written[1];
    // Allow 10% extra, because the long session's timestamps and sequence numbers have more digits.
    assert!(
        long_session < short_session + short_session / 10,
        "{short_session} bytes, then {long_session}"
    );
    assert!(
        headless.lab.save().len() > 250_000,
        "the unchunked lab should be large: {}",
        headless.lab.save().len()
    );
    local_storage().clear().unwrap();
}

#[wasm_bindgen_test]
async fn chunked_lab_opens_without_loss() {
    reset_storage().await;
    let mut headless = HeadlessLab::start();
    headless.run_commands_up_to(251);
    headless.save();
    assert!(
        all_records()
            .iter()
            .any(|(key, _)| key.starts_with(LOG_PREFIX))
    );
    assert!(
        all_records()
            .iter()
            .any(|(key, _)| key.starts_with(OUTPUT_PREFIX))
    );

    let unchunked = headless.lab.save();
    let page = TestPage::open(SANDBOX).await;
    assert_eq!(page.prompt(), CMU_PROMPT);
    assert!(!page.notes().contains("Couldn't open"));
    assert_eq!(
        page.output().matches("loginHSM PRECO admin").count(),
        126,
        "every login should still be in the output"
    );

    page.click("Undo").await;
    page.click("Redo").await;
    page.close().await;
    let opened = storage::open_lab(sandbox_address(), None);
    assert_eq!(opened.lab.world().cluster, headless.lab.world().cluster);
    assert!(opened.lab.save().len() >= unchunked.len());
    assert!(opened.warnings.is_empty());
    assert!(opened.lab.undo_labels().count() >= 11);
}

#[wasm_bindgen_test]
async fn unchunked_lab_opens_and_is_resaved_in_chunks() {
    reset_storage().await;
    let mut headless = HeadlessLab::start();
    headless.run_commands_up_to(251);
    local_storage().set_item(LAB, &headless.lab.save()).unwrap();
    let page = TestPage::open(SANDBOX).await;
    page.submit("listUsers").await;
    wait_until("the chunks to be saved", || read_record(UNDO).is_some()).await;
    assert_contains(&read_record(LAB).unwrap(), "\"format\":7");

    let full_chunks = headless.lab.world().cluster.current().nodes()[0]
        .hsm()
        .audit_log()
        .len()
        / CHUNK_EVENTS;
    assert_eq!(
        all_records()
            .iter()
            .filter(|(key, _)| key.starts_with(LOG_PREFIX))
            .count(),
        full_chunks
    );

    page.close().await;
    let opened = storage::open_lab(sandbox_address(), None);
    let audit_log = |lab: &Lab| {
        lab.world().cluster.current().nodes()[0]
            .hsm()
            .audit_log()
            .iter()
            .cloned()
            .collect::<Vec<_>>()
    };
    assert!(audit_log(&opened.lab).starts_with(&audit_log(&headless.lab)));
}

#[wasm_bindgen_test]
async fn unreferenced_chunks_are_removed() {
    reset_storage().await;
    let mut headless = HeadlessLab::start();
    headless.run_commands_up_to(251);
    headless.save();
    let stale = [
        format!("{LOG_PREFIX}{}.00", sandbox_address().name()),
        format!("{OUTPUT_PREFIX}{}.00", sandbox_address().name()),
    ];

    for key in &stale {
        local_storage().set_item(key, "stale").unwrap();
    }

    let other_labs_chunk = format!("{LOG_PREFIX}users.00");
    local_storage()
        .set_item(&other_labs_chunk, "of another lab")
        .unwrap();
    let page = TestPage::open(SANDBOX).await;
    page.submit("listUsers").await;
    wait_until("the stale chunks to be removed", || {
        stale.iter().all(|key| read_record(key).is_none())
    })
    .await;
    assert!(read_record(&other_labs_chunk).is_some());

    let page = page.reload().await;
    assert_eq!(page.prompt(), CMU_PROMPT);
    assert!(!page.notes().contains("Couldn't open"));
    page.close().await;
}

#[wasm_bindgen_test]
async fn lab_with_missing_chunk_becomes_recovery_copy_with_remaining_chunks() {
    reset_storage().await;
    let mut headless = HeadlessLab::start();
    headless.run_commands_up_to(251);
    headless.save();
    let lab_record = read_record(LAB).unwrap();
    let mut chunks: Vec<_> = all_records()
        .into_iter()
        .filter(|(key, _)| key.starts_with(LOG_PREFIX))
        .collect();
    let (missing, _) = chunks.pop().unwrap();
    local_storage().remove_item(&missing).unwrap();
    let page = TestPage::open(SANDBOX).await;
    assert_contains(&page.notes(), &format!("hsm-dojo.aside.{LAB}.1"));

    let recovery_copy = read_record(&format!("hsm-dojo.aside.{LAB}.1")).unwrap();
    let file: serde_json::Value = serde_json::from_str(&recovery_copy).unwrap();
    assert_eq!(file["records"][LAB].as_str(), Some(lab_record.as_str()));
    for (key, text) in chunks {
        assert_eq!(file["records"][&key].as_str(), Some(text.as_str()));
    }
    page.close().await;
}

#[wasm_bindgen_test]
async fn old_record_is_kept_if_chunk_does_not_fit() {
    reset_storage().await;
    let mut headless = HeadlessLab::start();
    headless.run_commands_up_to(50);
    headless.save();
    let before = read_record(LAB).unwrap();
    headless.run_commands_up_to(251);
    let full = fail_writes_if("key.includes('.log.')");
    storage::save_lab(sandbox_address(), &headless.lab, &mut headless.chunk_writer).unwrap_err();
    drop(full);
    assert_eq!(read_record(LAB), Some(before));
}

#[wasm_bindgen_test]
async fn full_export_restores_chunks() {
    reset_storage().await;
    let mut headless = HeadlessLab::start();
    headless.run_commands_up_to(251);
    headless.save();
    let file = storage::export_everything(Vec::new());
    local_storage().clear().unwrap();
    storage::import(&storage::read_file(&file).unwrap()).unwrap();
    let opened = storage::open_lab(sandbox_address(), None);
    assert_eq!(opened.lab.save(), headless.lab.save());
    assert!(opened.warnings.is_empty());
    assert_eq!(opened.lab.undo_labels().count(), 12);
    assert_eq!(
        opened.screens[0].1.blocks().count(),
        headless.screen.blocks().count()
    );
    local_storage().clear().unwrap();
}

#[wasm_bindgen_test]
async fn import_leaves_no_stray_chunks_on_success_or_failure() {
    reset_storage().await;
    let mut headless = HeadlessLab::start();
    let short_lab = storage::lab_file(&headless.lab.save(), None);
    headless.run_commands_up_to(251);
    headless.save();
    let chunk_count = || {
        all_records()
            .iter()
            .filter(|(key, _)| key.starts_with(LOG_PREFIX) || key.starts_with(OUTPUT_PREFIX))
            .count()
    };
    let original_count = chunk_count();
    let full_export = storage::export_everything(Vec::new());
    storage::import(&storage::read_file(&short_lab).unwrap()).unwrap();
    assert_eq!(chunk_count(), 0);

    let before = sorted_records();
    for condition in [
        format!("key === '{LAB}'"),
        "key.includes('.log.') && this.length > 3".to_owned(),
    ] {
        let full = fail_writes_if(&condition);
        assert!(
            storage::import(&storage::read_file(&full_export).unwrap()).is_err(),
            "{condition}"
        );
        drop(full);
        assert_eq!(sorted_records(), before, "{condition}");
    }

    storage::import(&storage::read_file(&full_export).unwrap()).unwrap();
    assert_eq!(chunk_count(), original_count);
    local_storage().clear().unwrap();
}

#[wasm_bindgen_test]
async fn save_that_does_not_fit_leaves_storage_unchanged() {
    reset_storage().await;
    let mut headless = HeadlessLab::start();
    headless.run_commands_up_to(101);
    headless.save();
    let saved = headless.lab.save();
    let before = sorted_records();

    headless.run_commands_up_to(401);
    let full = fail_writes_if(&format!("key === '{LAB}'"));
    storage::save_lab(sandbox_address(), &headless.lab, &mut headless.chunk_writer).unwrap_err();
    drop(full);
    assert_eq!(sorted_records(), before);
    assert_eq!(storage::open_lab(sandbox_address(), None).lab.save(), saved);

    headless.save();
    assert_eq!(
        storage::open_lab(sandbox_address(), None).lab.save(),
        headless.lab.save()
    );
    local_storage().clear().unwrap();
}

#[wasm_bindgen_test]
async fn full_storage_is_reported_again_after_recovery() {
    let page = TestPage::fresh(SANDBOX).await;
    for _ in 0..2 {
        let full = fail_writes_if("key.includes('.lab.')");
        page.submit("pwd").await;
        assert_contains(&page.notes(), "Your work isn't being saved");

        page.get("[aria-label='Dismiss message']")
            .dyn_into::<web_sys::HtmlElement>()
            .unwrap()
            .click();
        drop(full);
        page.submit("pwd").await;
        assert!(
            !page.notes().contains("Your work isn't being saved"),
            "{}",
            page.notes()
        );
    }
    page.close().await;
}

#[wasm_bindgen_test]
async fn backups_share_keys_in_storage_and_survive_export_and_import() {
    reset_storage().await;
    let Route::Lab(address) = Route::parse("#/sandbox?preset=active-cluster&host=linux") else {
        panic!("not a lab")
    };
    let mut headless = HeadlessLab {
        lab: Lab::new(address.start(1), None),
        ..HeadlessLab::start()
    };
    let mut world = headless.lab.world().clone();
    let sample = Preset::Keys.world(Flavour::Linux, 1);
    for hsm in world.cluster.current_mut().hsms_mut() {
        assert!(hsm.put_key(sample.cluster.current().nodes()[0].hsm().key(6).unwrap()));
    }

    let cluster = world.cluster.current().id().to_owned();
    headless.lab.set_world(world);
    for _ in 0..4 {
        let create = format!(
            "aws cloudhsmv2 create-hsm --cluster-id {cluster} --availability-zone us-west-2a"
        );
        headless.apply(Input::Line(create));
        while headless.lab.prompt(FIRST_TERMINAL).is_none() {
            headless.apply(Input::Tick);
        }
    }
    assert_eq!(headless.lab.world().account().unwrap().backups.len(), 5);

    let stored_key_copies = || {
        all_records()
            .iter()
            .map(|(_, text)| text.matches("\"handle\":6,").count())
            .sum::<usize>()
    };

    storage::save_lab(address, &headless.lab, &mut headless.chunk_writer).unwrap();
    assert_eq!(stored_key_copies(), 1);
    let file = storage::lab_file(&storage::open_lab(address, None).lab.save(), None);
    local_storage().clear().unwrap();
    storage::import(&storage::read_file(&file).unwrap()).unwrap();
    assert_eq!(stored_key_copies(), 1);
    assert_eq!(
        storage::open_lab(address, None).lab.save(),
        headless.lab.save()
    );
    local_storage().clear().unwrap();
}

#[wasm_bindgen_test]
async fn save_lists_storage_keys_at_most_twice() {
    reset_storage().await;
    let mut headless = HeadlessLab::start();
    headless.run_commands_up_to(251);
    headless.save();
    let page = TestPage::open(SANDBOX).await;
    let before = read_record(UNDO);
    let key_count = local_storage().length().unwrap() as usize;
    let counter = count_storage_calls("key", "keysRead", "1");
    page.submit("listUsers").await;
    wait_until("the deferred save", || read_record(UNDO) != before).await;

    // A save should list the storage keys only twice: once for the lab and once for the other
    // records. Allow 4 extra keys per listing for chunks that the save adds.
    assert!(
        read_counter("keysRead") <= 2 * (key_count + 4),
        "{} for {key_count} keys",
        read_counter("keysRead")
    );
    drop(counter);
    page.close().await;
}

#[wasm_bindgen_test]
async fn stored_lab_is_read_once_per_save() {
    let page = TestPage::fresh(SANDBOX).await;
    page.submit("pwd").await;
    wait_until("the deferred save", || read_record(UNDO).is_some()).await;
    let before = read_record(UNDO);
    let counter = count_storage_calls("getItem", "labReads", &format!("key === '{LAB}' ? 1 : 0"));
    page.submit("cd /").await;
    assert_eq!(read_counter("labReads"), 1);
    wait_until("the deferred save", || read_record(UNDO) != before).await;
    assert_eq!(read_counter("labReads"), 2);
    drop(counter);
    page.close().await;
}
