//! The first page: what to learn first, and the lessons by the client that a learner has.

use hsm_dojo::{
    course::{self, Entry, drill},
    web::storage,
};
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::Element;

use crate::test_page::{TestPage, until_drawn, write};

/// Returns the addresses of all links that a selector matches within an element.
fn links(within: &Element, selector: &str) -> Vec<String> {
    let found = within.query_selector_all(selector).unwrap();
    let address = |index| {
        found
            .get(index)?
            .dyn_into::<Element>()
            .ok()?
            .get_attribute("href")
    };
    (0..found.length()).filter_map(address).collect()
}

#[wasm_bindgen_test]
async fn lessons_are_grouped_by_client_and_each_group_has_a_beginning() {
    let page = TestPage::fresh("#/").await;
    let main = page.get("main");
    let of = |is_wanted: fn(&Entry) -> bool| {
        let is_apart = |entry: &Entry| {
            drill::is_template(entry.id) || entry.is_repair() || entry.id == "shell-basics"
        };
        let wanted = course::catalogue()
            .iter()
            .filter(|entry| !is_apart(entry) && is_wanted(entry));
        wanted
            .map(|entry| format!("#/lesson/{}", entry.id))
            .collect::<Vec<_>>()
    };
    let (new, old) = (
        of(|entry| ["sdk-5", "both"].contains(&entry.client) && !entry.is_about_keys()),
        of(|entry| entry.client == "sdk-3"),
    );
    let road = of(|entry| entry.client == "none");
    assert_eq!(
        links(&main, ".lesson-card a"),
        [&old[..], &new[..], &road[..], &of(Entry::is_about_keys)].concat()
    );
    assert_eq!(links(&main, ".road-drills a").len(), 17);
    assert_eq!(
        links(&main, ".lesson-group:first-of-type .lesson-card a"),
        old
    );
    let firsts: Vec<_> = [&old, &new, &road].map(|path| path[0].clone()).into();
    assert_eq!(links(&main, ".begin .primary"), firsts);
    assert!(
        page.text("main")
            .starts_with("Practice activating and managing AWS CloudHSM clusters")
    );
    assert!(page.find(".next-step").is_none());
    assert!(
        page.text(".lesson-group:first-of-type")
            .contains("end of support")
    );
    assert_eq!(
        links(&main, ".besides .beside:first-child a"),
        ["#/lesson/shell-basics"]
    );
    page.close().await;
    let page = TestPage::fresh("#/lesson/activate-windows").await;
    page.press("Connect to the client instance").await;
    page.close().await;
    let page = TestPage::open("#/").await;
    assert_eq!(page.text(".next-step .eyebrow"), "CMU lessons");
    assert_eq!(
        page.text(".next-step a"),
        "Continue: Activate a cluster from Windows"
    );
}

#[wasm_bindgen_test]
async fn the_next_lesson_follows_the_last_complete_one() {
    let complete = |id: &str| {
        format!(r#"{{"format":1,"lessons":{{"{id}":{{"complete":true,"done":["a"]}}}}}}"#)
    };
    for (last, next) in [
        ("activate-cloudhsm-cli-linux", "users-cloudhsm-cli"),
        // One activation is enough.
        ("activate-linux", "users"),
        ("activate-windows", "users"),
        // It is the last of its group, so the first of those before it is next.
        ("quorum-cloudhsm-cli", "activate-cloudhsm-cli-linux"),
    ] {
        let page = TestPage::with_record("#/", storage::PROGRESS, &complete(last)).await;
        assert_eq!(
            links(&page.get(".next-step"), "a")[0],
            format!("#/lesson/{next}")
        );
        page.close().await;
    }
}

#[wasm_bindgen_test]
async fn a_number_gives_everybody_the_same_drills() {
    let page = TestPage::fresh("#/").await;
    let drills = || links(&page.get(".beside:has(.drill-number)"), "a");
    let random = drills();
    let levels = drill::Level::ALL.map(|level| format!("#/lesson/drill-{}-4711", level.word()));
    let wanted: Vec<_> = ["#/lesson/drill-4711".to_owned()]
        .into_iter()
        .chain(levels)
        .collect();
    for (text, shown) in [
        (" 4711", &wanted),
        ("47x", &random),
        ("4711", &wanted),
        ("", &random),
    ] {
        write(&page, ".drill-number input", text);
        until_drawn().await;
        assert_eq!(drills(), *shown, "{text}");
        assert_eq!(
            page.text(".beside [role=status]")
                .contains("isn't a valid drill number"),
            text == "47x"
        );
    }
}
