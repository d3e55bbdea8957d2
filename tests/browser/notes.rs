//! Tests the rules for replacing and removing notices and coach notes.

use hsm_dojo::web::state::{NoteKind, Notes};
use wasm_bindgen_test::wasm_bindgen_test;

fn notice(text: &str) -> NoteKind {
    NoteKind::Notice(text.to_owned())
}

fn kinds(notes: &Notes) -> Vec<NoteKind> {
    notes.list().iter().map(|note| note.kind.clone()).collect()
}

#[wasm_bindgen_test]
fn duplicate_note_replaces_earlier_one() {
    let mut notes = Notes::default();
    for text in ["one", "two", "one"] {
        notes.notify(text);
    }
    assert_eq!(kinds(&notes), [notice("two"), notice("one")]);
    assert_eq!(notes.list()[1].id, 2);
}

#[wasm_bindgen_test]
fn oldest_transient_note_is_evicted_first() {
    let mut notes = Notes::default();
    notes.add(NoteKind::OtherTab);
    for text in ["one", "two", "three", "four"] {
        notes.notify(text);
    }
    assert_eq!(
        kinds(&notes),
        [
            NoteKind::OtherTab,
            notice("two"),
            notice("three"),
            notice("four")
        ]
    );
}

#[wasm_bindgen_test]
fn ending_demonstration_keeps_other_notices() {
    let mut notes = Notes::default();
    notes.add(NoteKind::Demonstrating("Log in".to_owned()));
    notes.notify("This is typed for you: by hand");
    notes.remove(|kind| matches!(kind, NoteKind::Demonstrating(_)));
    assert_eq!(kinds(&notes), [notice("This is typed for you: by hand")]);
}

#[wasm_bindgen_test]
fn clock_notices_replace_each_other() {
    let mut notes = Notes::default();
    for text in ["Skipped ahead 9 seconds", "other", "Skipped ahead 1 second"] {
        notes.notify(text);
    }
    assert_eq!(
        kinds(&notes),
        [notice("other"), notice("Skipped ahead 1 second")]
    );
}
