//! Imports exported files. A file could come from anywhere, so it's fully validated before anything changes.

use dojo_base::{
    saved,
    saved::{Error, Value},
};

use super::{
    BrowserStorage, QuarantineReason, StorageError,
    attempts::add_attempt,
    export::records_file,
    format::check_format,
    is_stored,
    keys::{
        ATTEMPT, DRAFT, LAB, LEARNER, LOG, OUTPUT, OWN, PLATFORM, PROGRESS, SCREENS, SITTING,
        is_of_app, is_part, lab_key, lab_name, screens_key, undo_key,
    },
    lab_record::{LabRecords, replace_lab},
    own::keep_handout,
    progress::{add_progress, parse_progress},
    quarantine::is_quarantined,
    screens::{screens_of, screens_text},
    shelf,
    unsaved::{all_unsaved, set_unsaved, unsaved_lab},
};
use crate::{
    authoring::Handout,
    handed::PROGRAM,
    lab::{ChunkKey, ChunkReader, ChunkWriter, LoadError, SAVE_FORMAT, SavedLab},
    results::Dated,
    web::addresses::LabAddress,
};

/// Records with their keys.
type Records = Vec<(String, String)>;

/// Maximum number of records in a file. Browsers have room for 5 million characters, and a record with its key has
/// more than 500.
const RECORDS_MAX: usize = 10_000;

/// What a file has in it.
pub enum Contents {
    /// A lab.
    Lab {
        /// The address to which it belongs.
        address: LabAddress,
        /// The head of the lab.
        lab: String,
        /// The lab's chunks, under their storage keys.
        chunks: Records,
        /// Its screens in one text.
        screens: Option<String>,
        /// The task or the lesson that it carries.
        carried: Option<Handout>,
        /// The attempts that were made in it.
        attempts: Vec<Dated>,
    },
    /// A task, or a lesson that is not in the catalogue.
    Task(Handout),
    /// Records of a browser. Each is checked separately, so that a damaged record does not affect the others.
    Everything(Records),
}

/// Reads the text of a file.
///
/// # Errors
/// Why the file is not opened, in words for the learner.
pub fn read_file(text: &str) -> Result<Contents, String> {
    let file = saved::parse(text).map_err(|error| not_json(text, &error))?;
    if file["program"].as_str() != Some(PROGRAM) {
        return Err("it isn't an HSM Dojo file".to_owned());
    }
    match &file["records"] {
        _ if file["kind"] == "task" => Handout::read(text).map(Contents::Task),
        _ if file["kind"] == "result" => Err(
            "it's a result file. To open results, choose \"For instructors\" on the home page"
                .to_owned(),
        ),
        Value::Null => read_lab(&file),
        records => {
            check_format(&file, SAVE_FORMAT)?;
            if records
                .as_object()
                .is_some_and(|records| records.len() > RECORDS_MAX)
            {
                return Err(format!(
                    "it contains more than {RECORDS_MAX} records, which is more than a browser can store. Choose a \
                     different file"
                ));
            }
            read_records(records).ok_or_else(|| {
                "the data is corrupted (one of the records isn't a string)".to_owned()
            })
        }
    }
}

fn read_lab(file: &Value) -> Result<Contents, String> {
    if let Some(error @ LoadError::Newer(_)) =
        file["format"].as_u64().and_then(LoadError::of_format)
    {
        return Err(error.to_string());
    }
    if let Some(id) = file["start"]["lesson"]
        .as_str()
        .filter(|id| LabAddress::lesson(id).is_none())
    {
        return Err(format!(
            "it's for the lesson {id:?}, which isn't in this version of HSM Dojo"
        ));
    }
    let lab = SavedLab::read_tree(file).map_err(|error| error.to_string())?;
    let address = LabAddress::of(lab.start())
        .ok_or("the lab doesn't match any lesson or scenario in this version of HSM Dojo")?;
    if address.exam().is_some() && is_stored(address) {
        return Err("this exam is already saved in this browser, and you can't replace an exam with an imported copy"
            .to_owned());
    }
    let screens = match &file["screens"] {
        Value::Null => None,
        screens => {
            let (screens, left) = screens_of(screens, |_| None)?;
            Some(screens_text(&screens, left))
        }
    };
    let attempts: Option<Vec<Dated>> = saved::read_tree(&file["attempts"])
        .map_err(|error| format!("the data is corrupted (attempts.{error})"))?;
    let attempts = attempts
        .into_iter()
        .flatten()
        .filter(|dated| dated.attempt.start == *lab.start())
        .collect();
    let carried = lab.own().cloned().map(|own| Handout {
        own,
        exam: address.exam(),
    });
    // In one text, a lab that this browser had room for might no longer fit.
    let mut writer = ChunkWriter::default();
    let parts = lab.save_parts(&mut writer);
    let record = |key: &ChunkKey| {
        Some((
            format!("{LOG}{}.{}", address.name(), key.as_str()),
            writer.text(key)?,
        ))
    };
    let chunks = parts.chunks.iter().filter_map(record).collect();
    Ok(Contents::Lab {
        address,
        lab: parts.head,
        chunks,
        screens,
        carried,
        attempts,
    })
}

fn read_records(records: &Value) -> Option<Contents> {
    let mut texts = Vec::new();
    for (key, text) in records
        .as_object()?
        .iter()
        .filter(|(key, _)| is_of_app(key))
    {
        texts.push((key.clone(), text.as_str()?.to_owned()));
    }
    Some(Contents::Everything(texts))
}

fn not_json(text: &str, error: &Error) -> String {
    match error {
        Error::NotJson(_) if text.trim_start().starts_with('{') => {
            format!("the file is corrupted or incomplete ({error}). Export or copy it again")
        }
        Error::NotJson(_) => {
            format!(
                "it isn't valid JSON, so it can't be an HSM Dojo file ({error}). Choose a different file"
            )
        }
        _ => format!("{error}. Choose a different file"),
    }
}

/// Stores what a file has in it. Returns the address of the lab to show, if it is the file of one lab.
///
/// # Errors
/// [`StorageError`] where there is no room. Then nothing has changed.
pub fn import(contents: &Contents) -> Result<Option<LabAddress>, StorageError> {
    if let Contents::Task(handout) = contents {
        return Ok(Some(keep_handout(handout)));
    }
    let storage = BrowserStorage::open()?;
    let (before, unsaved) = (storage.all(), all_unsaved());
    let done = match contents {
        Contents::Lab {
            address,
            lab,
            chunks,
            screens,
            carried,
            attempts,
        } => {
            let records = LabRecords {
                lab,
                screens: screens.as_deref(),
                undo: None,
                parts: chunks,
            };
            replace_lab(&storage, *address, &records).map(|()| {
                carried.iter().for_each(|handout| _ = keep_handout(handout));
                attempts.iter().cloned().for_each(add_attempt);
                Some(*address)
            })
        }
        Contents::Task(_) => Ok(None),
        Contents::Everything(records) => restore(&storage, records).map(|()| None),
    };
    if done.is_err() {
        storage.put_back(&before);
        set_unsaved(unsaved);
    }
    done
}

/// Stores the records of a file. Progress is added to the present progress. A lab goes into
/// quarantine before another one takes its place; so does a lab from the file that cannot be opened. Other unreadable
/// records are reported when they are used.
fn restore(storage: &BrowserStorage, records: &Records) -> Result<(), StorageError> {
    let addresses: Vec<_> = records
        .iter()
        .filter_map(|(key, text)| address_in_file(records, key, text))
        .collect();
    records
        .iter()
        .try_for_each(|(key, text)| restore_one(storage, records, &addresses, key, text))
}

/// Returns the address of a lab in a file, if the lab can be opened there.
fn address_in_file(records: &Records, key: &str, text: &str) -> Option<LabAddress> {
    let name = key.strip_prefix(LAB)?;
    let chunk = |chunk: &str| find(records, &format!("{LOG}{name}.{chunk}")).map(str::to_owned);
    let lab = SavedLab::read_parts(text, &mut ChunkReader::new(|key| chunk(key.as_str()))).ok()?;
    LabAddress::of(lab.start()).filter(|address| address.name() == name)
}

fn find<'a>(records: &'a Records, key: &str) -> Option<&'a str> {
    records
        .iter()
        .find(|(of, _)| of == key)
        .map(|(_, text)| text.as_str())
}

fn restore_one(
    storage: &BrowserStorage,
    records: &Records,
    addresses: &[LabAddress],
    key: &str,
    text: &str,
) -> Result<(), StorageError> {
    // Parts come with their records. A learning platform has told another browser who learns there.
    if is_part(key) || key == LEARNER || key.starts_with(PLATFORM) {
        return Ok(());
    }
    let present = storage.read(key)?;
    if let Some(name) = lab_name(key) {
        return match addresses.iter().find(|address| address.name() == name) {
            Some(address) if key.starts_with(LAB) => restore_lab(storage, records, *address, text),
            // It comes with its lab.
            Some(_) => Ok(()),
            None if present.as_deref() == Some(text) => Ok(()),
            None => quarantine_from_file(storage, records, key, text),
        };
    }
    match present {
        Some(present) if present == text => Ok(()),
        _ if key == PROGRESS => match parse_progress(text) {
            Ok(more) => add_progress(storage, more),
            Err(_) => storage
                .quarantine_text(key, text, QuarantineReason::Unreadable)
                .map(drop),
        },
        _ if key.starts_with(ATTEMPT) => match shelf::parse(text) {
            Some(attempt) => {
                add_attempt(attempt);
                Ok(())
            }
            None => storage
                .quarantine_text(key, text, QuarantineReason::Unreadable)
                .map(drop),
        },
        // An examination that is over stays over.
        Some(_) if key.starts_with(SITTING) || key.starts_with(OWN) => Ok(()),
        Some(present) if key.starts_with(DRAFT) => storage
            .quarantine_text(key, &present, QuarantineReason::Replaced)
            .and_then(|_| storage.write(key, text)),
        Some(_) if is_quarantined(key) => storage
            .quarantine_text(key, text, QuarantineReason::Replaced)
            .map(drop),
        _ => storage.write(key, text),
    }
}

/// Puts a record of a lab that cannot be opened into quarantine, with its parts.
fn quarantine_from_file(
    storage: &BrowserStorage,
    records: &Records,
    key: &str,
    text: &str,
) -> Result<(), StorageError> {
    let name = lab_name(key).unwrap_or_default();
    let prefix = if key.starts_with(SCREENS) {
        OUTPUT
    } else {
        LOG
    };
    let mut kept = parts_of(records, prefix, name);
    kept.insert(0, (key.to_owned(), text.to_owned()));
    let text = if kept.len() == 1 {
        text.to_owned()
    } else {
        records_file(&kept)
    };
    storage
        .quarantine_text(key, &text, QuarantineReason::Unreadable)
        .map(drop)
}

/// Stores a lab and what belongs to it, unless it is there already.
fn restore_lab(
    storage: &BrowserStorage,
    records: &Records,
    address: LabAddress,
    lab: &str,
) -> Result<(), StorageError> {
    let screens = find(records, &screens_key(address));
    let is_there = unsaved_lab(address).is_none()
        && storage.read(&lab_key(address))?.as_deref() == Some(lab)
        && (screens.is_none() || storage.read(&screens_key(address))?.as_deref() == screens);
    // An examination has no undo.
    if is_there || address.exam().is_some() && is_stored(address) {
        return Ok(());
    }
    let mut parts = parts_of(records, LOG, &address.name());
    parts.extend(parts_of(records, OUTPUT, &address.name()));
    let undo = find(records, &undo_key(address));
    replace_lab(
        storage,
        address,
        &LabRecords {
            lab,
            screens,
            undo,
            parts: &parts,
        },
    )
}

/// Returns the parts of a lab in a file.
fn parts_of(records: &Records, prefix: &str, name: &str) -> Records {
    let prefix = format!("{prefix}{name}.");
    let is_own = |key: &str| {
        key.strip_prefix(&prefix)
            .is_some_and(|rest| !rest.contains('.'))
    };
    records
        .iter()
        .filter(|(key, _)| is_own(key))
        .cloned()
        .collect()
}
