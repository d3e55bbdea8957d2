//! The sandbox pane and its preset dialog.

use dojo_world::Preset;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{TestPage, assert_contains};

#[wasm_bindgen_test]
async fn dialog_links_to_every_other_preset_by_its_title() {
    let page = TestPage::fresh("#/sandbox?preset=single").await;
    assert_eq!(page.text(".preset h2"), "One HSM");
    page.click("Change preset").await;
    assert!(page.get("#presets").has_attribute("open"));
    assert_contains(&page.text("#presets li:not(:has(a))"), "Current");

    page.choose("Windows").await;
    for preset in Preset::ALL {
        let link = format!("[href='#/sandbox?preset={}&host=windows']", preset.id());
        assert_eq!(page.text(&link), preset.title());
    }
}

#[wasm_bindgen_test]
async fn presets_from_2023_have_their_own_heading() {
    let page = TestPage::fresh("#/sandbox?preset=single").await;
    page.click("Change preset").await;
    page.choose("Windows").await;
    for preset in Preset::ALL {
        let heading = match preset {
            Preset::EmptyAccount
            | Preset::ActiveCluster
            | Preset::NonFipsCluster
            | Preset::RecommendedCluster => "Current clusters",
            _ => "Older clusters (2023)",
        };
        let group = format!("#presets section:has([href*='={}&'])", preset.id());
        assert_eq!(
            page.text(&format!("{group} h3")),
            heading,
            "{}",
            preset.id()
        );
    }
}
