//! Stores the tasks and custom lessons that have been opened in this browser.

use std::{cell::RefCell, rc::Rc};

use super::{keys::OWN, lab_record::remove_lab, shelf};
use crate::{authoring::Handout, lab::Own, web::addresses::LabAddress};

thread_local! {
    /// The one that was asked for last. A page asks each time that it is drawn.
    static LAST: RefCell<Option<Rc<Own>>> = const { RefCell::new(None) };
}

/// Returns the address of its lab.
pub fn address_of(own: &Own) -> LabAddress {
    LabAddress::lesson(own.id()).expect("such an id has the form of an address")
}

fn read(address: LabAddress) -> Option<Handout> {
    let id = address
        .id()
        .filter(|_| matches!(address, LabAddress::Own { .. }))?;
    let (own, exam): (Rc<Own>, _) = shelf::read(&format!("{OWN}{id}"))?;
    (own.id() == id).then_some(Handout { own, exam })
}

/// Returns the task or the lesson of an address, if this browser has it.
pub fn own(address: LabAddress) -> Option<Rc<Own>> {
    let last = LAST
        .with_borrow(Clone::clone)
        .filter(|last| address.id().as_deref() == Some(last.id()));
    last.or_else(|| read(address).map(|handout| handout.own))
        .inspect(|own| LAST.set(Some(Rc::clone(own))))
}

/// Returns the minutes, if it was last given as an examination.
pub fn exam_of(address: LabAddress) -> Option<u32> {
    read(address)?.exam
}

/// Returns all that this browser has.
pub fn all_own() -> Vec<Rc<Own>> {
    shelf::keys(OWN)
        .iter()
        .filter_map(|key| Some(read(LabAddress::lesson(&key[OWN.len()..])?)?.own))
        .collect()
}

/// Keeps what was handed out, and returns the address of its lab.
pub fn keep_handout(Handout { own, exam }: &Handout) -> LabAddress {
    shelf::replace(&format!("{OWN}{}", own.id()), &(Rc::clone(own), *exam));
    address_of(own).with_exam(*exam)
}

/// Removes a task or a lesson with its lab. The attempts at it stay, and so does an examination.
pub fn remove_own(address: LabAddress) {
    forget_last_own();
    shelf::remove(&format!("{OWN}{}", address.id().unwrap_or_default()));
    _ = remove_lab(address);
}

/// Forgets the one that was asked for last.
pub fn forget_last_own() {
    LAST.take();
}
