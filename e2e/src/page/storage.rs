//! Reads and changes what the browser has stored for the app.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::Page;

impl Page {
    /// Returns every key and value in local storage.
    pub fn records(&self) -> BTreeMap<String, String> {
        self.eval("({ ...localStorage })")
    }

    /// Writes `text` directly to local storage under `key`, bypassing the app.
    pub fn put_record(&self, key: &str, text: &str) {
        self.execute(
            "localStorage.setItem(arguments[0], arguments[1])",
            vec![json!(key), json!(text)],
        );
    }

    /// Returns everything that the browser has stored for the app as one JSON string, so that tests
    /// can search it for secrets. Unmodified cached copies of the app's own files are left out.
    pub fn dump_storage(&self) -> String {
        let mut storage: Value = self.eval("page.storage()");
        for cache in storage["caches"]
            .as_array_mut()
            .expect("`caches` should be an array")
        {
            let files = cache[1]
                .as_array_mut()
                .expect("each cache should list its files");
            files.retain(|file| {
                let url = file[0].as_str().expect("each file should have a URL");
                let text = file[1].as_str().expect("each file should have contents");
                self.site.file_text(url).as_deref() != Some(text)
            });
        }
        storage.to_string()
    }

    /// Leaves the app and deletes all saved work and settings from local storage.
    pub fn clear_local_storage(&self) {
        self.leave();
        self.execute("localStorage.clear()", Vec::new());
    }

    /// Leaves the app and removes its service worker and caches, so that the next load is like a
    /// first visit. Saved work isn't affected.
    pub fn clear_app_cache(&self) {
        self.leave();
        self.await_empty_page();
        self.eval::<bool>(
            "Promise.all([
                navigator.serviceWorker.getRegistrations()
                    .then(all => Promise.all(all.map(one => one.unregister()))),
                caches.keys().then(all => Promise.all(all.map(one => caches.delete(one)))),
            ]).then(() => true)",
        );
    }
}
