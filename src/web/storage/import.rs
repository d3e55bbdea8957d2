//! Imports saved work from an exported file into browser storage.
//!
//! A file could come from anywhere, so [`read_file`] validates all of it before [`import`] changes
//! anything.

use dojo_base::saved::{self, Error, PROGRAM, Value};
use dojo_classroom::{
    authoring::Handout, exchange_file::COURSE_RESULT_KIND, results::DatedAttempt,
};
use dojo_lab::save::{
    LoadError, SavedLab,
    chunks::{ChunkReader, ChunkWriter},
};

use super::{
    BrowserStorage, RecoveryReason, StorageError,
    attempts::add_attempt,
    conflicts::describe_record,
    custom_lessons::save_handout,
    dates::Dates,
    export::records_file,
    fallback_store,
    format::{FORMAT, check_format},
    is_stored,
    keys::{
        ATTEMPT_PREFIX, CHUNK_PREFIX, CUSTOM_LESSON_PREFIX, DATES_KEY, DRAFT_PREFIX, EXAM_PREFIX,
        LAB_PREFIX, LEARNER_KEY, OUTPUT_PREFIX, OVERRIDE_PREFIX, PLATFORM_PREFIX, PROGRESS_KEY,
        RUNBOOK_PREFIX, SCREENS_PREFIX, input_key, is_app_key, is_chunk_key, lab_name, screens_key,
        undo_key,
    },
    lab_record::{LabRecords, replace_lab},
    progress::{add_progress, parse_progress},
    recovery::is_recovery_key,
    screens::{screens_from_tree, serialize_screens},
    unsaved::{all_unsaved, set_unsaved},
};
use crate::web::addresses::LabAddress;

/// Storage records as `(key, value)` pairs.
type Records = Vec<(String, String)>;

/// The maximum number of records in an imported file. A real export never has this many: browser
/// storage holds about 5 million characters, and each record uses more than 500, including its key.
const RECORDS_MAX: usize = 10_000;

/// The validated contents of an exported file, ready to pass to [`import()`].
pub enum Contents {
    /// A single lab, from **Export this lab** or the `hsm-dojo` command.
    Lab {
        /// Where the lab will be stored.
        address: LabAddress,
        /// The JSON for the lab's main record, which refers to the data in `chunks`.
        lab: String,
        /// The lab's separately stored parts, as `(storage key, value)` pairs.
        chunks: Records,
        /// The terminal output as a single JSON document, if the file has any.
        screens: Option<String>,
        /// The task or custom lesson embedded in the lab, if any.
        handout: Option<Handout>,
        /// The learner's recorded attempts in this lab.
        attempts: Vec<DatedAttempt>,
    },
    /// A task or custom lesson that was shared as a file.
    Task(Handout),
    /// All of the storage records from **Export everything**. Each one is validated separately
    /// during the import, so a corrupted record doesn't affect the others.
    Everything(Records),
}

/// Parses and validates an exported file without changing storage.
///
/// # Errors
///
/// Returns a message for the learner if the file is corrupted, is from a newer version, or isn't
/// something that can be imported.
pub fn read_file(text: &str) -> Result<Contents, String> {
    let file = saved::parse(text).map_err(|error| parse_error_message(text, &error))?;
    if file["program"].as_str() != Some(PROGRAM) {
        return Err("it isn't an HSM Dojo file".to_owned());
    }
    if file["kind"] == "task" {
        return Handout::read(text).map(Contents::Task);
    }
    if file["kind"] == "result" || file["kind"] == COURSE_RESULT_KIND {
        return Err("it's a result file. Open it from the Teach page instead".to_owned());
    }

    if file["kind"] == "world" {
        return Err("it's a state file. Open it from the Rehearse page instead".to_owned());
    }

    let records = &file["records"];
    if matches!(records, Value::Null) {
        return read_lab(&file);
    }

    check_format(&file, FORMAT)?;
    if records
        .as_object()
        .is_some_and(|records| records.len() > RECORDS_MAX)
    {
        return Err(format!(
            "it contains more than {RECORDS_MAX} records, which is more than a browser can store. \
             Choose a different file"
        ));
    }
    read_records(records)
        .ok_or_else(|| "the data is corrupted (one of the records isn't a string)".to_owned())
}

fn read_lab(file: &Value) -> Result<Contents, String> {
    if let Some(error @ LoadError::NewerFormat(_)) =
        file["format"].as_u64().and_then(LoadError::for_format)
    {
        return Err(error.to_string());
    }
    if let Some(id) = file["start"]["lesson"].as_str()
        && LabAddress::lesson(id).is_none()
    {
        return Err(format!(
            "it's for the lesson {id:?}, which isn't in this version of HSM Dojo"
        ));
    }

    let lab = SavedLab::read_tree(file).map_err(|error| error.to_string())?;
    let address = LabAddress::of(&lab)
        .ok_or("the lab doesn't match any lesson or preset in this version of HSM Dojo")?;
    if address.exam().is_some() && is_stored(address) {
        return Err(
            "this exam is already saved in this browser, and you can't replace an exam \
            with an imported copy"
                .to_owned(),
        );
    }

    let screens = match &file["screens"] {
        Value::Null => None,
        screens => {
            let (screens, history) = screens_from_tree(screens, |_| None)?;
            Some(serialize_screens(&screens, history))
        }
    };
    let attempts: Option<Vec<DatedAttempt>> = saved::from_value(&file["attempts"])
        .map_err(|error| format!("the data is corrupted (attempts.{error})"))?;
    let attempts = attempts
        .into_iter()
        .flatten()
        .filter(|dated| dated.attempt.start == *lab.start())
        .collect();
    let handout = lab.custom_lesson().cloned().map(|custom_lesson| Handout {
        custom_lesson,
        exam_minutes: address.exam(),
    });

    // Split the lab into chunks so that repeated data is stored only once. Otherwise, a lab that
    // fit in storage before it was exported might no longer fit.
    let mut writer = ChunkWriter::default();
    let chunked = lab.save_chunked(&mut writer);
    let chunks = chunked
        .chunks
        .iter()
        .filter_map(|key| {
            let storage_key = format!("{CHUNK_PREFIX}{}.{}", address.name(), key.as_str());
            Some((storage_key, writer.text(key)?))
        })
        .collect();

    Ok(Contents::Lab {
        address,
        lab: chunked.head,
        chunks,
        screens,
        handout,
        attempts,
    })
}

/// Collects HSM Dojo's records from a file's `records` object, skipping other apps' keys. Returns
/// `None` if `tree` isn't an object or one of HSM Dojo's values isn't a string.
fn read_records(tree: &Value) -> Option<Contents> {
    let mut records = Vec::new();
    for (key, value) in tree.as_object()? {
        if is_app_key(key) {
            records.push((key.clone(), value.as_str()?.to_owned()));
        }
    }
    Some(Contents::Everything(records))
}

fn parse_error_message(text: &str, error: &Error) -> String {
    match error {
        Error::NotJson(_) if text.trim_start().starts_with('{') => {
            format!("the file is corrupted or incomplete ({error}). Export or copy it again")
        }
        Error::NotJson(_) => format!(
            "it isn't valid JSON, so it can't be an HSM Dojo file ({error}). Choose a different \
             file"
        ),
        _ => format!("{error}. Choose a different file"),
    }
}

/// Writes an imported file's contents to storage. Returns the address of the lab to open next, or
/// `None` for an "Export everything" file.
///
/// # Errors
///
/// Fails if storage is blocked or full, in which case all changes are rolled back.
pub fn import(contents: &Contents) -> Result<Option<LabAddress>, StorageError> {
    if let Contents::Task(handout) = contents {
        return Ok(Some(save_handout(handout)));
    }

    let storage = BrowserStorage::open()?;
    let stored_before = storage.all();
    let unsaved_before = all_unsaved();
    let result = match contents {
        Contents::Lab {
            address,
            lab,
            chunks,
            screens,
            handout,
            attempts,
        } => {
            let records = LabRecords {
                lab,
                screens: screens.as_deref(),
                undo: None,
                input: None,
                chunks,
            };
            replace_lab(&storage, *address, &records).map(|()| {
                if let Some(handout) = handout {
                    save_handout(handout);
                }
                for attempt in attempts {
                    add_attempt(attempt.clone());
                }
                Some(*address)
            })
        }
        Contents::Task(_) => Ok(None),
        Contents::Everything(records) => restore(&storage, records).map(|()| None),
    };

    if result.is_err() {
        storage.roll_back(&stored_before);
        set_unsaved(unsaved_before);
    }
    result
}

/// Stores the contents of an "Export everything" file, merging its progress with existing progress.
///
/// A stored lab gets a recovery copy before it's replaced. If a lab in the file is unreadable, it's
/// saved only as a recovery copy. Other unreadable records are reported when they're first used.
fn restore(storage: &BrowserStorage, records: &Records) -> Result<(), StorageError> {
    let readable_labs: Vec<_> = records
        .iter()
        .filter_map(|(key, text)| readable_lab_address(records, key, text))
        .collect();
    for (key, text) in records {
        restore_record(storage, records, &readable_labs, key, text)?;
    }
    Ok(())
}

/// Names the labs in an "Export everything" file that can't be opened.
pub(crate) fn unreadable_labs(contents: &Contents) -> Vec<String> {
    let Contents::Everything(records) = contents else {
        return Vec::new();
    };
    records
        .iter()
        .filter(|(key, _)| key.starts_with(LAB_PREFIX))
        .filter(|(key, text)| readable_lab_address(records, key, text).is_none())
        .map(|(key, _)| describe_record(key, key))
        .collect()
}

/// Parses `text` as a lab, reading its chunks from `records`, and returns the lab's address.
/// Returns `None` if the lab is unreadable or `key` belongs to a different lab.
pub(super) fn readable_lab_address(records: &Records, key: &str, text: &str) -> Option<LabAddress> {
    let name = key.strip_prefix(LAB_PREFIX)?;
    let mut chunks = ChunkReader::new(|chunk| {
        find(records, &format!("{CHUNK_PREFIX}{name}.{}", chunk.as_str())).map(str::to_owned)
    });
    let lab = SavedLab::read_chunked(text, &mut chunks).ok()?;
    LabAddress::of(&lab).filter(|address| address.name() == name)
}

pub(super) fn find<'a>(records: &'a Records, key: &str) -> Option<&'a str> {
    records
        .iter()
        .find(|(record_key, _)| record_key == key)
        .map(|(_, text)| text.as_str())
}

fn restore_record(
    storage: &BrowserStorage,
    records: &Records,
    readable_labs: &[LabAddress],
    key: &str,
    text: &str,
) -> Result<(), StorageError> {
    // Chunks are restored along with the records that refer to them. Learning platform records
    // aren't imported, because they belong to the learner who exported the file.
    if is_chunk_key(key)
        || [LEARNER_KEY, DATES_KEY].contains(&key)
        || key.starts_with(PLATFORM_PREFIX)
    {
        return Ok(());
    }

    let existing = storage.read(key)?;
    let is_unchanged = existing.as_deref() == Some(text);
    if let Some(name) = lab_name(key) {
        return match readable_labs.iter().find(|address| address.name() == name) {
            Some(address) if key.starts_with(LAB_PREFIX) => {
                restore_lab(storage, records, *address, text)
            }
            // A lab's other records are restored with it.
            Some(_) => Ok(()),
            None if is_unchanged => Ok(()),
            None => back_up_unreadable_record(storage, records, key, text),
        };
    }
    if is_unchanged {
        return Ok(());
    }

    let back_up = |text: &str, reason| storage.save_recovery_copy(key, text, reason).map(drop);
    if key == PROGRESS_KEY {
        return match parse_progress(text) {
            Ok(imported) => add_progress(storage, imported),
            Err(_) => back_up(text, RecoveryReason::Unreadable),
        };
    }
    if key.starts_with(ATTEMPT_PREFIX) {
        let Some(attempt) = fallback_store::parse(text) else {
            return back_up(text, RecoveryReason::Unreadable);
        };
        add_attempt(attempt);
        return Ok(());
    }

    if let Some(existing) = existing {
        // Existing exams and tasks are kept, so an import can't reopen an exam that has ended.
        if key.starts_with(EXAM_PREFIX) || key.starts_with(CUSTOM_LESSON_PREFIX) {
            return Ok(());
        }
        if is_recovery_key(key) {
            return back_up(text, RecoveryReason::Replaced);
        }
        if key.starts_with(DRAFT_PREFIX)
            || key.starts_with(RUNBOOK_PREFIX)
            || key.starts_with(OVERRIDE_PREFIX)
        {
            Dates::touch(key);
            back_up(&existing, RecoveryReason::Replaced)?;
        }
    }
    storage.write(key, text)
}

/// Makes a recovery copy of a record that belongs to an unreadable lab. The copy includes the
/// record's chunks.
fn back_up_unreadable_record(
    storage: &BrowserStorage,
    records: &Records,
    key: &str,
    text: &str,
) -> Result<(), StorageError> {
    let name = lab_name(key).unwrap_or_default();
    let prefix = if key.starts_with(SCREENS_PREFIX) {
        OUTPUT_PREFIX
    } else {
        CHUNK_PREFIX
    };
    let mut related = chunks_in_file(records, prefix, name);
    let copy = if related.is_empty() {
        text.to_owned()
    } else {
        related.insert(0, (key.to_owned(), text.to_owned()));
        records_file(&related)
    };
    storage
        .save_recovery_copy(key, &copy, RecoveryReason::Unreadable)
        .map(drop)
}

/// Stores a lab with its screens, undo history, and chunks. Does nothing if an identical lab is
/// already stored.
fn restore_lab(
    storage: &BrowserStorage,
    records: &Records,
    address: LabAddress,
    lab: &str,
) -> Result<(), StorageError> {
    // Never replace a stored exam. Otherwise, a learner could undo mistakes by importing an earlier
    // export.
    if address.exam().is_some() && is_stored(address) {
        return Ok(());
    }

    let mut chunks = chunks_in_file(records, CHUNK_PREFIX, &address.name());
    chunks.extend(chunks_in_file(records, OUTPUT_PREFIX, &address.name()));
    let lab_records = LabRecords {
        lab,
        screens: find(records, &screens_key(address)),
        undo: find(records, &undo_key(address)),
        input: find(records, &input_key(address)),
        chunks: &chunks,
    };
    replace_lab(storage, address, &lab_records)
}

/// Returns the records whose keys have the form `<prefix><name>.<digest>`.
fn chunks_in_file(records: &Records, prefix: &str, name: &str) -> Records {
    let prefix = format!("{prefix}{name}.");
    records
        .iter()
        .filter(|(key, _)| {
            key.strip_prefix(&prefix)
                .is_some_and(|digest| !digest.contains('.'))
        })
        .cloned()
        .collect()
}
