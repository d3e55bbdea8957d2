//! Stores the tasks and custom lessons that have been opened in this browser.

use std::{cell::RefCell, rc::Rc};

use dojo_classroom::authoring::Handout;
use dojo_lab::CustomLesson;

use super::{fallback_store, keys::CUSTOM_LESSON_PREFIX, lab_record::remove_lab};
use crate::web::addresses::LabAddress;

thread_local! {
    /// The most recently requested lesson. Pages request their lesson on every render, so this
    /// cache avoids repeated parsing.
    static CACHE: RefCell<Option<Rc<CustomLesson>>> = const { RefCell::new(None) };
}

/// Returns the address of a custom lesson's lab, without an exam time limit.
pub(crate) fn custom_lesson_address(lesson: &CustomLesson) -> LabAddress {
    LabAddress::lesson(lesson.id()).expect("a custom lesson's ID is always a valid lab address")
}

fn read(address: LabAddress) -> Option<Handout> {
    if !matches!(address, LabAddress::Custom { .. }) {
        return None;
    }
    let id = address.id()?;
    let (lesson, exam_minutes): (Rc<CustomLesson>, _) =
        fallback_store::read(&format!("{CUSTOM_LESSON_PREFIX}{id}"))?;
    (lesson.id() == id).then_some(Handout {
        custom_lesson: lesson,
        exam_minutes,
    })
}

/// Returns the task or custom lesson at `address`, or `None` if this browser doesn't have it.
pub fn custom_lesson(address: LabAddress) -> Option<Rc<CustomLesson>> {
    if let Some(cached) = CACHE.with_borrow(Clone::clone)
        && address.id().as_deref() == Some(cached.id())
    {
        return Some(cached);
    }

    let lesson = read(address)?.custom_lesson;
    CACHE.set(Some(Rc::clone(&lesson)));
    Some(lesson)
}

/// Returns a custom lesson's time limit in minutes if it was most recently shared as an exam.
pub(crate) fn shared_exam_minutes(address: LabAddress) -> Option<u32> {
    read(address)?.exam_minutes
}

/// Returns every readable task and custom lesson in this browser, ordered by ID.
pub(crate) fn all_custom_lessons() -> Vec<Rc<CustomLesson>> {
    fallback_store::keys(CUSTOM_LESSON_PREFIX)
        .iter()
        .filter_map(|key| LabAddress::lesson(&key[CUSTOM_LESSON_PREFIX.len()..]))
        .filter_map(read)
        .map(|handout| handout.custom_lesson)
        .collect()
}

/// Stores a shared task or custom lesson. Returns its lab's address, including any exam time limit.
pub(crate) fn save_handout(handout: &Handout) -> LabAddress {
    let key = format!("{CUSTOM_LESSON_PREFIX}{}", handout.custom_lesson.id());
    fallback_store::replace(
        &key,
        &(Rc::clone(&handout.custom_lesson), handout.exam_minutes),
    );
    custom_lesson_address(&handout.custom_lesson).with_exam(handout.exam_minutes)
}

/// Removes a task or custom lesson along with its lab. Its attempts and exams are kept.
pub(crate) fn remove_custom_lesson(address: LabAddress) {
    clear_cache();
    fallback_store::remove(&format!(
        "{CUSTOM_LESSON_PREFIX}{}",
        address.id().unwrap_or_default()
    ));
    _ = remove_lab(address);
}

pub(crate) fn clear_cache() {
    CACHE.take();
}
