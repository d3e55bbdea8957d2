//! The user guides in the Reference, and the Help links that open them.

use dojo_reference::guides::guides;
use hsm_dojo::web::browser;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{
    TestPage, assert_contains, focused_id, run_js, set_field, wait_for_render, wait_for_text,
    wait_until,
};

#[wasm_bindgen_test]
async fn every_guide_has_a_heading_for_each_section() {
    let page = TestPage::fresh("#/reference").await;
    for guide in guides() {
        browser::navigate(&format!("#/reference/guide/{}", guide.id()));
        wait_until(guide.title(), || page.text("h1") == guide.title()).await;
        for section in guide.sections().skip(1) {
            let heading = page.text(&format!("#reference-{}", section.anchor()));
            assert_eq!(heading, section.heading());
        }
        let dead_links = run_js(
            "return [...a.querySelectorAll('a')].map(link => link.getAttribute('href'))
                .filter(url => !/^(#\\/reference|https:)/.test(url)).join()",
            &[&page.get("main")],
        );
        assert_eq!(dead_links, "");
    }
}

#[wasm_bindgen_test]
async fn a_link_to_another_guide_focuses_its_section() {
    let page = TestPage::fresh("#/reference/guide/learners").await;
    page.click_element(".prose [href$='production/runbooks']")
        .await;
    wait_until("the section", || focused_id() == "reference-runbooks").await;
}

#[wasm_bindgen_test]
async fn a_renamed_section_opens_its_guide_and_an_unknown_guide_is_not_found() {
    let page = TestPage::fresh("#/reference/guide/saving/nonsense").await;
    assert_eq!(page.text("h1"), "Saving your work");
    browser::navigate("#/reference/guide/nonsense");
    wait_for_text(&page, "Page not found").await;
}

#[wasm_bindgen_test]
async fn a_moved_section_opens_in_its_new_guide() {
    let page = TestPage::fresh("#/reference/guide/instructors/warnings").await;
    wait_until("the section", || focused_id() == "reference-warnings").await;
    assert_eq!(page.text("h1"), "Grade reference");
}

#[wasm_bindgen_test]
async fn help_opens_the_section_for_the_page() {
    for (route, heading) in [
        ("#/practice", "reference-keep-practicing"),
        ("#/instructors/results", "reference-review-class-results"),
    ] {
        let page = TestPage::fresh(route).await;
        page.click_element(".masthead .help-link").await;
        wait_until(heading, || focused_id() == heading).await;
    }
}

#[wasm_bindgen_test]
async fn returning_from_a_guide_restores_the_search() {
    let page = TestPage::fresh("#/reference").await;
    set_field(&page, "#reference-query", "give an exam");
    wait_for_render().await;
    page.click_element(".lookup-list [href$='give-an-exam']")
        .await;
    wait_for_text(&page, "On this page").await;
    page.click_element(".back-link").await;
    wait_for_text(&page, "Paste an error").await;
    assert_contains(&page.text(".lookup-list [aria-current]"), "Give an exam");
}
