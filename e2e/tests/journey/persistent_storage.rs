//! Tests that the app asks the browser to keep its saved work.

use crate::{lesson::LINUX, page::Page};

#[test]
#[ignore = "runs in `make test-long`"]
fn persistent_storage_is_requested_once_after_first_save() {
    let page = Page::open("#/");
    page.add_init_script(
        "window.asked = 0; StorageManager.prototype.persist = () => Promise.reject(asked += 1)",
    );
    page.goto(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);
    assert_eq!(page.eval::<u32>("asked"), 0);

    page.run("pwd", LINUX.laptop_prompt);
    page.run("ls", LINUX.laptop_prompt);
    assert_eq!(page.eval::<u32>("asked"), 1);

    page.click("Settings");
    page.await_text("Safari deletes it if you don't visit the site for seven days");
    page.await_text("can read the files in your lab");

    // Browsers don't provide `navigator.storage` on sites without HTTPS.
    page.add_init_script("delete Navigator.prototype.storage");
    page.reload();
    page.await_prompt(LINUX.laptop_prompt);
    page.run("pwd", LINUX.laptop_prompt);
    page.assert_no_errors();
}
