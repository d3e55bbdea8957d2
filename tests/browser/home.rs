//! The home page: lessons grouped by client, the suggested next lesson, and drill numbers.

use hsm_dojo::{
    course::{self, Entry, drill},
    web::storage,
};
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::Element;

use crate::support::{TestPage, assert_contains, set_field, wait_for_render};

fn links(parent: &Element, selector: &str) -> Vec<String> {
    let elements = parent.query_selector_all(selector).unwrap();
    let href = |index| {
        elements
            .get(index)?
            .dyn_into::<Element>()
            .ok()?
            .get_attribute("href")
    };
    (0..elements.length()).filter_map(href).collect()
}

/// Returns the addresses of the lessons that match `predicate`, in catalog order.
///
/// Drills, repair lessons, and the shell lesson are skipped, because the page lists them
/// separately.
fn lesson_addresses(predicate: fn(&Entry) -> bool) -> Vec<String> {
    let is_listed_separately = |entry: &Entry| {
        drill::is_template(entry.id) || entry.is_repair_drill() || entry.id == "shell-basics"
    };
    course::catalog()
        .iter()
        .filter(|entry| !is_listed_separately(entry) && predicate(entry))
        .map(|entry| format!("#/lesson/{}", entry.id))
        .collect()
}

#[wasm_bindgen_test]
async fn lessons_are_grouped_by_client_with_a_starting_point_for_each() {
    let page = TestPage::fresh("#/").await;
    let main = page.get("main");
    let sdk_5 = lesson_addresses(|entry| {
        ["sdk-5", "both"].contains(&entry.client) && !entry.is_about_keys()
    });
    let sdk_3 = lesson_addresses(|entry| entry.client == "sdk-3");
    let cluster_setup = lesson_addresses(|entry| entry.client == "none");
    let keys = lesson_addresses(Entry::is_about_keys);

    assert_eq!(
        links(&main, ".lesson-card a"),
        [&sdk_3[..], &sdk_5[..], &cluster_setup[..], &keys[..]].concat()
    );
    assert_eq!(links(&main, ".troubleshooting-list a").len(), 17);
    assert_eq!(
        links(&main, ".lesson-group:first-of-type .lesson-card a"),
        sdk_3
    );

    let first_lessons: Vec<_> = [&sdk_3, &sdk_5, &cluster_setup]
        .map(|group| group[0].clone())
        .into();
    assert_eq!(links(&main, ".start-buttons .primary"), first_lessons);
    assert!(
        page.text("main")
            .starts_with("Practice activating and managing AWS CloudHSM clusters")
    );
    assert!(page.find(".next-step").is_none());
    assert_contains(&page.text(".lesson-group:first-of-type"), "end of support");
    assert_eq!(
        links(&main, ".section-cards .section-card:first-child a"),
        ["#/lesson/shell-basics"]
    );

    page.close().await;
    let page = TestPage::fresh("#/lesson/activate-windows").await;
    page.click("Connect to the client instance").await;
    page.close().await;
    let page = TestPage::open("#/").await;
    assert_eq!(page.text(".next-step .eyebrow"), "CMU lessons");
    assert_eq!(
        page.text(".next-step a"),
        "Continue: Activate a cluster from Windows"
    );
}

#[wasm_bindgen_test]
async fn suggests_lesson_after_last_completed_one() {
    let progress_with_completed = |id: &str| {
        format!(r#"{{"format":1,"lessons":{{"{id}":{{"complete":true,"done":["a"]}}}}}}"#)
    };
    for (last, next) in [
        ("activate-cloudhsm-cli-linux", "users-cloudhsm-cli"),
        // Completing either activation lesson is enough to move on.
        ("activate-linux", "users"),
        ("activate-windows", "users"),
        // After the last lesson in a group, the suggestion wraps around to the first.
        ("quorum-cloudhsm-cli", "activate-cloudhsm-cli-linux"),
    ] {
        let page =
            TestPage::with_record("#/", storage::PROGRESS_KEY, &progress_with_completed(last))
                .await;
        assert_eq!(
            links(&page.get(".next-step"), "a")[0],
            format!("#/lesson/{next}")
        );
        page.close().await;
    }
}

#[wasm_bindgen_test]
async fn drill_number_selects_fixed_drills() {
    let page = TestPage::fresh("#/").await;
    let drills = || links(&page.get(".section-card:has(.drill-number)"), "a");
    let random = drills();
    let levels = drill::Level::ALL.map(|level| format!("#/lesson/drill-{}-4711", level.name()));
    let numbered: Vec<_> = ["#/lesson/drill-4711".to_owned()]
        .into_iter()
        .chain(levels)
        .collect();

    for (text, expected) in [
        (" 4711", &numbered),
        ("47x", &random),
        ("4711", &numbered),
        ("", &random),
    ] {
        set_field(&page, ".drill-number input", text);
        wait_for_render().await;
        assert_eq!(drills(), *expected, "{text}");
        assert_eq!(
            page.text(".section-card [role=status]")
                .contains("isn't a valid drill number"),
            text == "47x"
        );
    }
}
