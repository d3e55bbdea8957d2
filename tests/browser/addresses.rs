//! URL routing: which page each address opens, and that page's title.

use hsm_dojo::web::addresses::{HOME, InstructorPage, LabAddress, Route, SANDBOX};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{TestPage, assert_contains, document, wait_until, window};

fn title() -> String {
    document().title()
}

#[wasm_bindgen_test]
fn lesson_and_sandbox_addresses_round_trip() {
    for id in ["activate-linux", "activate-windows"] {
        let lab_address = LabAddress::lesson(id).unwrap();
        assert_eq!(lab_address.hash(), format!("#/lesson/{id}"));
        assert_eq!(Route::parse(&lab_address.hash()), Route::Lab(lab_address));
    }

    for address in [
        "#/sandbox?preset=three-hsms&host=windows",
        "#/sandbox?preset=single&host=linux",
    ] {
        let Route::Lab(lab_address) = Route::parse(address) else {
            panic!("{address}")
        };
        assert_eq!(lab_address.hash(), address);
    }
    assert_eq!(
        Route::parse(SANDBOX),
        Route::parse("#/sandbox?preset=activation&host=linux")
    );
    assert_eq!(
        Route::parse("#/sandbox/?source=letter"),
        Route::parse(SANDBOX)
    );
    for address in ["", "#", HOME] {
        assert_eq!(Route::parse(address), Route::Home);
    }
}

#[wasm_bindgen_test]
async fn released_addresses_open_the_same_pages() {
    let lines = include_str!("../released/routes.txt").lines().skip(1);
    for (variant, addresses) in lines.map(|line| line.split_once(": ").unwrap()) {
        for address in addresses.split(", ") {
            let route = format!("{:?}", Route::parse(address));
            assert_eq!(route.split('(').next(), Some(variant), "{address}");

            // An unknown instructor page has this variant too.
            if variant == "Instructors" {
                let page = TestPage::fresh(address).await;
                assert_ne!(page.text("h1"), "Page not found", "{address}");
            }
        }
    }
}

#[wasm_bindgen_test]
fn guides_and_instructor_pages_keep_their_arguments() {
    assert_eq!(
        Route::parse("#/reference/guide/instructors/give-an-exam"),
        Route::Guide("instructors/give-an-exam".into())
    );
    assert_eq!(
        Route::parse("#/reference/guide"),
        Route::Reference("guide".into())
    );
    for (path, page) in [
        ("?source=letter", InstructorPage::Overview),
        ("results?a=1&b=2", InstructorPage::Results("a=1&b=2".into())),
        (
            "answers?drill-4711",
            InstructorPage::Answers("drill-4711".into()),
        ),
        ("new-task", InstructorPage::NewTask),
        ("lesson/", InstructorPage::CustomLesson),
        (
            "reference?steps",
            InstructorPage::LessonFormat("steps".into()),
        ),
        ("lessons?a", InstructorPage::Unknown("lessons".into())),
    ] {
        assert_eq!(
            Route::parse(&format!("#/instructors/{path}")),
            Route::Instructors(page)
        );
    }
}

#[wasm_bindgen_test]
fn unrecognized_addresses_are_kept_unchanged() {
    let unrecognized = [
        "#/lesson/",
        "#/lesson/nope",
        "#/sandbox?preset=nope",
        "#/sandbox?host=amiga",
        "#main",
        "#/%",
        "#/lesson/<b>",
    ];
    for address in unrecognized {
        assert_eq!(
            Route::parse(address),
            Route::Unknown(address.to_owned()),
            "{address}"
        );
    }
}

#[wasm_bindgen_test]
async fn not_found_page_shows_address_and_links_home() {
    let page = TestPage::fresh("#/lesson/no-such-lesson").await;
    assert_contains(&page.text("main"), "#/lesson/no-such-lesson");
    assert_eq!(
        page.get("main a").get_attribute("href").as_deref(),
        Some(HOME)
    );
    wait_until("the title", || title().starts_with("Page not found")).await;
}

#[wasm_bindgen_test]
async fn page_follows_hash_and_history_changes() {
    let page = TestPage::fresh(HOME).await;
    assert_contains(&page.text("main"), "isn't affiliated");
    let window = window();
    window
        .location()
        .set_hash("#/lesson/activate-linux")
        .unwrap();
    wait_until("the lesson", || {
        page.find("[aria-label='Terminal']").is_some()
    })
    .await;
    wait_until("the lesson's title", || title().contains("Linux")).await;

    window.location().set_hash(SANDBOX).unwrap();
    wait_until("the sandbox", || title().starts_with("Sandbox")).await;
    window.history().unwrap().back().unwrap();
    wait_until("the lesson again", || title().contains("Linux")).await;
    assert_eq!(page.h1_count(), 1);
}
