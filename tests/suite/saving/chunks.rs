//! Tests for chunked saves, which split a lab into a main record (the head) and separate chunks.
//! They check how much each save writes and that nothing is lost.

use std::{cell::Cell, collections::BTreeMap, rc::Rc};

use dojo_base::saved;
use dojo_cluster::hsm::CHUNK_EVENTS;
use dojo_lab::{
    Input, Lab,
    save::{
        ChunkedSave, LoadError, SavedLab,
        chunks::{ChunkKey, ChunkReader, ChunkWriter},
        is_chunked, referenced_chunks,
    },
};
use dojo_world::Preset;

use crate::support::Terminal;

/// An in-memory stand-in for a front end's chunk storage.
#[derive(Default)]
struct Store {
    chunks: BTreeMap<ChunkKey, String>,
    chunk_writer: ChunkWriter,
}

impl Store {
    /// Saves `lab` in chunks. Returns the head (the JSON that references the chunks) and the number
    /// of bytes written.
    fn save(&mut self, lab: &Lab) -> (String, usize) {
        let parts = lab.save_chunked(&mut self.chunk_writer);
        self.write(parts)
    }

    fn save_undo(&mut self, lab: &Lab) -> (String, usize) {
        let parts = lab.save_undo_chunked(12, &mut self.chunk_writer);
        self.write(parts)
    }

    /// Stores any new chunks. Returns the head and the total bytes written, including the head.
    fn write(&mut self, parts: ChunkedSave) -> (String, usize) {
        let mut bytes = parts.head.len();
        for key in parts.chunks {
            let chunk_writer = &self.chunk_writer;
            self.chunks.entry(key).or_insert_with_key(|key| {
                let text = chunk_writer.text(key).unwrap();
                bytes += text.len();
                text
            });
        }
        (parts.head, bytes)
    }

    fn reader(&self) -> ChunkReader<'_> {
        ChunkReader::new(|key| self.chunks.get(key).cloned())
    }

    fn read(&self, head: &str) -> Result<SavedLab, LoadError> {
        SavedLab::read_chunked(head, &mut self.reader())
    }
}

/// Starts CMU and runs `commands` commands, alternating between login and logout. Each command adds
/// an audit record.
fn cmu_after_commands(commands: usize) -> Terminal {
    let mut terminal = Terminal::cmu(Preset::Activation);
    log_in_and_out(&mut terminal, commands);
    terminal
}

fn log_in_and_out(terminal: &mut Terminal, commands: usize) {
    for number in 0..commands {
        let line = if number % 2 == 0 {
            "loginHSM PRECO admin password"
        } else {
            "logoutHSM"
        };
        terminal.play(&[line]);
    }
}

fn audit_record_count(lab: &Lab) -> usize {
    lab.world().cluster.current().nodes()[0]
        .hsm()
        .audit_log()
        .len()
}

#[test]
fn small_lab_is_saved_as_a_single_document() {
    let lab = cmu_after_commands(10).lab;
    let mut store = Store::default();
    assert_eq!(store.save(&lab).0, lab.save());
    assert_eq!(store.save_undo(&lab).0, lab.save_undo_history(12));
    assert!(store.chunks.is_empty());
    assert!(!is_chunked(&lab.save()));
}

/// The size of an incremental save made after one extra command.
struct IncrementalSave {
    lab: Lab,
    lab_bytes: usize,
    undo_bytes: usize,
    /// The number of chunks in the store, including those from the first save.
    chunk_count: usize,
}

/// Saves a lab after `commands` commands, runs one more, and measures the next save.
fn measure_incremental_save(commands: usize) -> IncrementalSave {
    let mut terminal = cmu_after_commands(commands);
    let mut store = Store::default();
    store.save(&terminal.lab);
    store.save_undo(&terminal.lab);

    terminal.play(&["listUsers"]);
    let (_, lab_bytes) = store.save(&terminal.lab);
    let (_, undo_bytes) = store.save_undo(&terminal.lab);
    IncrementalSave {
        lab: terminal.lab,
        lab_bytes,
        undo_bytes,
        chunk_count: store.chunks.len(),
    }
}

#[test]
fn incremental_save_size_does_not_grow_with_the_log() {
    // With these counts, both labs have a full undo history and the same number of audit records
    // not yet in a chunk.
    let short = measure_incremental_save(100);
    let long = measure_incremental_save(100 + 30 * CHUNK_EVENTS);
    assert_eq!(
        audit_record_count(&short.lab) % CHUNK_EVENTS,
        audit_record_count(&long.lab) % CHUNK_EVENTS
    );
    assert!(
        long.lab.save().len() > 10 * short.lab.save().len(),
        "a single-document save should grow with the log"
    );
    assert!(long.chunk_count > short.chunk_count + 10);

    for (before, after) in [
        (short.lab_bytes, long.lab_bytes),
        (short.undo_bytes, long.undo_bytes),
    ] {
        // Allow 10% growth, because timestamps and handles get more digits.
        assert!(
            after < before + before / 10,
            "grew from {before} to {after} bytes"
        );
    }
}

#[test]
fn chunked_save_round_trips() {
    let mut terminal = cmu_after_commands(450);
    let mut store = Store::default();
    let (head, _) = store.save(&terminal.lab);
    let (undo, _) = store.save_undo(&terminal.lab);
    assert!(is_chunked(&head));
    assert!(is_chunked(&undo));

    let mut reloaded = store.read(&head).unwrap().open(None);
    assert_eq!(reloaded.save(), terminal.lab.save());
    reloaded
        .load_undo_chunked(&undo, &mut store.reader())
        .unwrap();

    let mut from_single_document = SavedLab::read(&terminal.lab.save()).unwrap().open(None);
    from_single_document
        .load_undo_history(&terminal.lab.save_undo_history(12))
        .unwrap();
    assert_eq!(
        reloaded.save_undo_history(12),
        from_single_document.save_undo_history(12)
    );

    for input in [Input::Undo, Input::Undo, Input::Redo] {
        terminal.apply(input.clone());
        reloaded.apply(reloaded.world().clock, 1, input);
    }
    assert_eq!(reloaded.save(), terminal.lab.save());
}

#[test]
fn lab_and_undo_history_share_chunks_and_read_each_once() {
    let lab = cmu_after_commands(450).lab;
    let mut store = Store::default();
    let (head, _) = store.save(&lab);
    let (undo, _) = store.save_undo(&lab);

    let reads = Cell::new(0);
    let mut reader = ChunkReader::new(|key| {
        reads.set(reads.get() + 1);
        store.chunks.get(key).cloned()
    });
    let mut reloaded = SavedLab::read_chunked(&head, &mut reader)
        .unwrap()
        .open(None);
    reloaded.load_undo_chunked(&undo, &mut reader).unwrap();
    assert_eq!(reads.get(), store.chunks.len());

    let sealed_chunks = |lab: &Lab| {
        lab.world().cluster.current().nodes()[0]
            .hsm()
            .audit_log()
            .sealed()
            .to_vec()
    };
    let current = sealed_chunks(&reloaded);
    reloaded.apply(reloaded.world().clock, 1, Input::Undo);
    let undone = sealed_chunks(&reloaded);
    assert!(undone.len() > 3);
    for (chunk, earlier_chunk) in current.iter().zip(&undone) {
        assert!(Rc::ptr_eq(chunk, earlier_chunk));
    }
}

#[test]
fn rejects_head_with_the_wrong_number_of_logs() {
    let lab = cmu_after_commands(250).lab;
    let mut store = Store::default();
    let (head, _) = store.save(&lab);
    let (undo, _) = store.save_undo(&lab);

    for sealed in [
        "\"sealed\":[]",
        "\"sealed\":[[]]",
        "\"sealed\":[[null,null,null,null,null]]",
    ] {
        let changed = |head: &str| {
            let sealed_start = head.rfind("\"sealed\"").unwrap();
            format!("{}{sealed}}}", &head[..sealed_start])
        };
        assert!(
            matches!(store.read(&changed(&head)), Err(LoadError::Corrupted(_))),
            "{sealed}"
        );

        let mut reloaded = store.read(&head).unwrap().open(None);
        let loaded = reloaded.load_undo_chunked(&changed(&undo), &mut store.reader());
        assert!(matches!(loaded, Err(LoadError::Corrupted(_))), "{sealed}");
        assert_eq!(reloaded.undo_labels().count(), 0);
    }
}

#[test]
fn lists_every_chunk_that_a_head_references() {
    let lab = cmu_after_commands(250).lab;
    let mut store = Store::default();
    let (undo, _) = store.save_undo(&lab);
    let keys: Vec<ChunkKey> = store.chunks.keys().cloned().collect();
    assert!(keys.len() > 2);

    let mut referenced = referenced_chunks(&undo, &mut store.reader()).unwrap();
    referenced.sort();
    assert_eq!(referenced, keys, "each chunk should be listed exactly once");

    let short_undo = cmu_after_commands(10).lab.save_undo_history(12);
    assert!(
        referenced_chunks(&short_undo, &mut store.reader())
            .unwrap()
            .is_empty()
    );
}

#[test]
fn diverging_labs_share_their_common_chunks() {
    let mut terminal = cmu_after_commands(150);
    let mut store = Store::default();
    let common = terminal.lab.save_chunked(&mut store.chunk_writer).chunks;

    let mut fork = Terminal::from_lab(terminal.lab.clone());
    log_in_and_out(&mut terminal, 100);
    fork.play(&["loginHSM PRECO admin wrong"]);
    log_in_and_out(&mut fork, 100);

    let (head, _) = store.save(&terminal.lab);
    let (fork_head, _) = store.save(&fork.lab);
    assert_eq!(store.read(&head).unwrap().save(), terminal.lab.save());
    assert_eq!(store.read(&fork_head).unwrap().save(), fork.lab.save());

    let chunks = |lab: &Lab| audit_record_count(lab) / CHUNK_EVENTS;
    assert!(!common.is_empty());
    assert_eq!(
        store.chunks.len(),
        chunks(&terminal.lab) + chunks(&fork.lab) - common.len()
    );
}

#[test]
fn missing_or_damaged_chunk_is_an_error() {
    let lab = cmu_after_commands(250).lab;
    let mut store = Store::default();
    let (head, _) = store.save(&lab);
    let keys: Vec<ChunkKey> = store.chunks.keys().cloned().collect();
    assert_eq!(keys.len(), audit_record_count(&lab) / CHUNK_EVENTS);

    for key in keys {
        let text = store.chunks.remove(&key).unwrap();
        assert!(matches!(store.read(&head), Err(LoadError::Corrupted(_))));

        store.chunks.insert(
            key.clone(),
            text.replace("CN", "XX").replace("Login", "Logout"),
        );
        assert!(matches!(store.read(&head), Err(LoadError::Corrupted(_))));

        store.chunks.insert(key, text);
        assert!(store.read(&head).is_ok());
    }

    let foreign = head.replace("hsm-dojo", "other");
    assert!(matches!(store.read(&foreign), Err(LoadError::NotALab)));
    let newer = head.replacen("\"format\":7", "\"format\":10", 1);
    assert!(matches!(
        store.read(&newer),
        Err(LoadError::NewerFormat(10))
    ));
}

#[test]
fn reports_a_head_loaded_without_its_chunks() {
    let mut lab = cmu_after_commands(250).lab;
    let mut store = Store::default();
    let (head, _) = store.save(&lab);
    let (undo, _) = store.save_undo(&lab);

    assert!(head.contains("\"format\":7"));
    assert_eq!(SavedLab::read(&head).unwrap_err(), LoadError::MissingChunks);
    assert_eq!(lab.load_undo_history(&undo), Err(LoadError::MissingChunks));
    assert!(
        LoadError::MissingChunks
            .to_string()
            .contains("\"Export this lab\"")
    );
}

#[test]
fn explains_why_input_is_not_a_lab() {
    let store = Store::default();
    for (text, message) in [
        (
            "[".repeat(200),
            "HSM Dojo lab: the JSON is nested deeper than HSM Dojo allows",
        ),
        (
            " ".repeat(saved::BYTES_MAX + 1),
            "HSM Dojo lab: the data is larger than the 32 MB limit",
        ),
        (
            "{\n?".to_owned(),
            "(invalid JSON: key must be a string at line 2 column 1)",
        ),
        ("{}".to_owned(), "this isn't an HSM Dojo lab"),
    ] {
        for error in [
            store.read(&text).unwrap_err(),
            SavedLab::read(&text).unwrap_err(),
        ] {
            assert!(error.to_string().ends_with(message), "{error}");
        }
    }
}
