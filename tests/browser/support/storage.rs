//! Helpers that read local storage and simulate writes from other tabs or an exceeded quota.

use js_sys::{Function, Reflect};
use wasm_bindgen::JsValue;
use web_sys::{Storage, StorageEvent, StorageEventInit};

use super::{Override, window};

pub(crate) fn local_storage() -> Storage {
    window().local_storage().unwrap().unwrap()
}

pub(crate) fn read_record(key: &str) -> Option<String> {
    local_storage().get_item(key).unwrap()
}

/// Returns every key and value in local storage, in the browser's own order. The record of write
/// dates is left out, because it changes with the clock.
pub(crate) fn all_records() -> Vec<(String, String)> {
    let storage = local_storage();
    (0..storage.length().unwrap())
        .filter_map(|index| storage.key(index).unwrap())
        .filter(|key| key != "hsm-dojo.1.dates")
        .map(|key| (key.clone(), storage.get_item(&key).unwrap().unwrap()))
        .collect()
}

/// Returns every key and value in local storage, sorted by key so that snapshots can be compared.
pub(crate) fn sorted_records() -> Vec<(String, String)> {
    let mut records = all_records();
    records.sort();
    records
}

/// Writes a record and fires the `storage` event, as if another browser tab had written it.
pub(crate) fn write_from_other_tab(key: &str, text: &str) {
    local_storage().set_item(key, text).unwrap();

    let init = StorageEventInit::new();
    init.set_key(Some(key));
    let event = StorageEvent::new_with_event_init_dict("storage", &init).unwrap();
    window().dispatch_event(&event).unwrap();
}

/// Makes matching storage writes fail with `QuotaExceededError` until the guard is dropped.
///
/// `condition` is a JavaScript expression. It can refer to the `key` and `text` being written, and
/// to the storage object as `this`.
pub(crate) fn fail_writes_if(condition: &str) -> Override {
    let body = format!(
        "return function (key, text) {{
            if ({condition}) throw new DOMException('full', 'QuotaExceededError');
            real.call(this, key, text);
        }}"
    );
    let wrap_set_item = Function::new_with_args("real", &body);
    let prototype = Reflect::get_prototype_of(&local_storage()).unwrap();
    Override::new(&prototype, "setItem", |real| {
        wrap_set_item.call1(&JsValue::NULL, real).unwrap()
    })
}
