//! Finds the work in this browser that an import would replace with something older.

use dojo_base::saved::Value;

use super::{
    BrowserStorage, Contents, custom_lesson,
    dates::Dates,
    fallback_store,
    import::find,
    keys::{
        DATES_KEY, DRAFT_PREFIX, LAB_PREFIX, OVERRIDE_PREFIX, RECORD_PREFIX, RUNBOOK_PREFIX,
        lab_key, screens_key,
    },
    lab_record::LabRecords,
    same_lab::is_already_stored,
    unsaved::unsaved_lab,
};
use crate::web::addresses::LabAddress;

/// Describes each record that importing `contents` would change, unless the file's version is known
/// to be newer. A single lab's file has no date.
pub(crate) fn newer_work(contents: &Contents) -> Vec<String> {
    let records = &match contents {
        Contents::Task(_) => return Vec::new(),
        Contents::Lab {
            address,
            lab,
            chunks,
            screens,
            ..
        } => {
            let mut records = chunks.clone();
            records.push((lab_key(*address), lab.clone()));
            records.extend(screens.clone().map(|text| (screens_key(*address), text)));
            records
        }
        Contents::Everything(records) => records.clone(),
    };
    let ours = BrowserStorage::open()
        .map(|storage| Dates::read(&storage))
        .unwrap_or_default();
    let theirs = records
        .iter()
        .find(|(key, _)| key == DATES_KEY)
        .map(|(_, text)| Dates::parse(text))
        .unwrap_or_default();

    let mut descriptions = Vec::new();
    for (key, text) in records {
        let lab = key.strip_prefix(LAB_PREFIX).and_then(LabAddress::from_name);
        let is_replaced = lab.is_some_and(|lab| lab.exam().is_none())
            || [DRAFT_PREFIX, RUNBOOK_PREFIX, OVERRIDE_PREFIX]
                .iter()
                .any(|prefix| key.starts_with(prefix));
        let is_superseded = ours
            .get(key)
            .zip(theirs.get(key))
            .is_some_and(|(ours, theirs)| ours < theirs);
        let is_same_lab = |address| {
            let imported = LabRecords {
                lab: text,
                screens: find(records, &screens_key(address)),
                undo: None,
                input: None,
                chunks: records,
            };
            is_already_stored(address, &imported)
        };
        let differs = || {
            fallback_store::read_text(key).is_some_and(|stored| stored != *text)
                && !lab.is_some_and(is_same_lab)
        };
        if is_replaced && (lab.and_then(unsaved_lab).is_some() || (!is_superseded && differs())) {
            descriptions.push(describe_record(key, key));
        }
    }
    descriptions
}

/// Names a record for the learner. `stored_at` is `key`, or the key of the record's recovery copy.
pub(super) fn describe_record(key: &str, stored_at: &str) -> String {
    let key = key.strip_prefix(RECORD_PREFIX).unwrap_or(key);
    let (kind, name) = key.split_once('.').unwrap_or((key, ""));
    match kind {
        "lab" => describe_lab(name),
        "screen" => format!("Terminal output for {}", describe_lab(name)),
        "trail" => format!("Undo history for {}", describe_lab(name)),
        "input" => format!("Unfinished input for {}", describe_lab(name)),
        "runbook" if name == "rehearsal" => "Rehearsed runbook".to_owned(),
        "runbook" => format!("Runbook values and check marks ({name})"),
        "draft" if name.ends_with("start") => "Starting state of a task draft".to_owned(),
        "draft" => {
            let draft = fallback_store::read::<Value>(stored_at).unwrap_or_default();
            format!("Task: {}", draft["title"].as_str().unwrap_or("untitled"))
        }
        "progress" => "Lesson progress".to_owned(),
        "attempt" => "Recorded attempt".to_owned(),
        "override" if name.starts_with("exam.") => "Assigned exam".to_owned(),
        "override" => "Grade override".to_owned(),
        _ => format!("Other data ({key})"),
    }
}

fn describe_lab(name: &str) -> String {
    match LabAddress::from_name(name) {
        Some(LabAddress::Sandbox { preset, .. }) => format!("Sandbox: {}", preset.title()),
        Some(LabAddress::ClusterCopy { .. }) => "Sandbox: Copy of a cluster".to_owned(),
        Some(address) => {
            let title = custom_lesson(address)
                .map_or_else(|| address.title(), |custom| custom.lesson().title.clone());
            if address.exam().is_some() {
                format!("Exam: {title}")
            } else {
                title
            }
        }
        None => name.to_owned(),
    }
}
