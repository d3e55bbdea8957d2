//! The Learn and Practice sections: the home page, course pages, scenarios, and drill numbers.

use dojo_lab::course::{COURSES, catalog, drill};
use hsm_dojo::web::storage;
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::Element;

use crate::support::{
    TestPage, assert_contains, document, set_field, wait_for_render, wait_for_text,
};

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

#[wasm_bindgen_test]
async fn one_primary_link_opens_the_chosen_activation_lesson() {
    let page = TestPage::fresh("#/").await;
    let primary_links = || links(&page.get("main"), ".primary");
    assert_eq!(primary_links(), ["#/lesson/activate-linux"]);
    assert!(page.find(".continue-card").is_none());

    for (label, id) in [
        ("Windows", "activate-windows"),
        ("CloudHSM CLI", "activate-cloudhsm-cli-windows"),
        ("Linux", "activate-cloudhsm-cli-linux"),
    ] {
        page.choose(label).await;
        assert_eq!(primary_links(), [format!("#/lesson/{id}")]);
    }
}

#[wasm_bindgen_test]
async fn static_previews_match_the_pages_that_replace_them() {
    let html = document().create_element("div").unwrap();
    let source = include_str!("../../index.html");
    html.set_inner_html(&source[source.find("<body>").unwrap()..]);

    let home = html.query_selector(".static-home").unwrap().unwrap();
    let page = TestPage::fresh("#/").await;
    for selector in ["h1", ".lead", ".activation-card h2", ".hero .primary"] {
        let element = home.query_selector(selector).unwrap().unwrap();
        assert_eq!(element.text_content().unwrap(), page.text(selector));
    }
    assert_eq!(
        links(&html, ".primary"),
        links(&page.get("main"), ".primary")
    );
    page.close().await;

    let preview = html.query_selector("#lesson-preview").unwrap().unwrap();
    let page = TestPage::fresh(&links(&html, ".primary")[0]).await;
    for selector in [
        ".lesson-title h1",
        ".prose",
        ".current-step h2",
        ".current-step p",
        ".current-step pre",
    ] {
        let element = preview.query_selector(selector).unwrap().unwrap();
        let text = element.text_content().unwrap();
        let text: String = text.lines().map(str::trim).collect();
        assert_eq!(text, page.text(selector).trim_end());
    }
}

#[wasm_bindgen_test]
async fn each_course_has_a_page_that_lists_its_lessons() {
    let page = TestPage::fresh("#/").await;
    page.choose("CloudHSM CLI").await;
    let addresses = links(&page.get("main"), ".course-card a");
    page.close().await;
    assert_eq!(addresses.len(), COURSES.len());

    for (course, address) in COURSES.iter().zip(addresses) {
        let page = TestPage::open(&address).await;
        assert_eq!(page.text("h1"), course.title);
        let lessons = course.lessons();
        let href = |id| format!("#/lesson/{id}");
        let linux: Vec<_> = lessons.iter().map(|lesson| href(lesson.linux.id)).collect();
        assert_eq!(links(&page.get(".lesson-list"), ".card-link"), linux);

        for version in lessons.iter().filter_map(|lesson| lesson.windows) {
            page.choose("Windows").await;
            assert!(links(&page.get(".lesson-list"), "a").contains(&href(version.id)));
        }
        page.close().await;
    }

    let page = TestPage::open("#/course/nothing").await;
    assert_eq!(page.text("h1"), "Page not found");
}

#[wasm_bindgen_test]
async fn header_marks_the_current_section() {
    for (address, section) in [
        ("#/", "Learn"),
        ("#/lesson/users", "Learn"),
        ("#/practice", "Practice"),
        ("#/lesson/repair-zone", "Practice"),
        ("#/sandbox", "Sandbox"),
        ("#/reference", "Reference"),
        ("#/instructors/answers", "Teach"),
    ] {
        let page = TestPage::fresh(address).await;
        assert_eq!(page.text("nav [aria-current]"), section, "{address}");
        page.close().await;
    }
}

#[wasm_bindgen_test]
async fn returning_learner_can_continue_an_unfinished_lesson() {
    let page = TestPage::fresh("#/lesson/activate-windows").await;
    page.click("Connect to the client instance").await;
    page.close().await;

    let page = TestPage::open("#/").await;
    assert_eq!(
        links(&page.get("main"), ".primary"),
        ["#/lesson/activate-windows"]
    );
    assert_contains(&page.text(".continue-card"), "1 of 8 steps done");

    assert_eq!(page.text(".activation-card .button"), "Start lesson");
    page.choose("Windows").await;
    assert_eq!(page.text(".activation-card .button"), "Resume lesson");
}

#[wasm_bindgen_test]
async fn suggestions_follow_the_learners_operating_system() {
    let progress = r#"{"format":1,"lessons":{
        "create-and-initialize-windows":{"complete":true,"done":["a"]},
        "verify-identity":{"complete":true,"done":["a"]}}}"#;
    let page = TestPage::with_record("#/", storage::PROGRESS_KEY, progress).await;
    let suggestion = |page: &TestPage| links(&page.get("main"), ".primary");
    assert_eq!(
        suggestion(&page),
        ["#/lesson/install-and-configure-windows"]
    );
    page.close().await;

    let page = TestPage::open("#/course/build-a-cluster").await;
    assert_eq!(
        suggestion(&page),
        ["#/lesson/install-and-configure-windows"]
    );
    page.choose("Linux").await;
    assert_eq!(suggestion(&page), ["#/lesson/install-and-configure"]);
}

#[wasm_bindgen_test]
async fn suggests_lesson_after_last_completed_one() {
    let progress_with_completed = |id: &str| {
        format!(r#"{{"format":1,"lessons":{{"{id}":{{"complete":true,"done":["a"]}}}}}}"#)
    };
    for (last, next) in [
        ("activate-cloudhsm-cli-linux", "second-admin-and-hsm"),
        // Completing either activation lesson is enough to move on.
        ("activate-linux", "set-up-cmu"),
        ("activate-windows", "set-up-cmu"),
        // After the last lesson in a course, the suggestion wraps around to the first.
        ("quorum-cloudhsm-cli", "users-cloudhsm-cli"),
    ] {
        let page =
            TestPage::with_record("#/", storage::PROGRESS_KEY, &progress_with_completed(last))
                .await;
        assert_eq!(
            links(&page.get(".continue-card"), "a"),
            [format!("#/lesson/{next}")]
        );
        assert!(page.find(".course-card progress[value='1']").is_some());
        page.close().await;
    }
}

#[wasm_bindgen_test]
async fn scenarios_can_be_found_by_their_error_message() {
    let page = TestPage::fresh("#/practice").await;
    let scenarios = || links(&page.get("main"), ".scenario-card a");
    let listed = catalog().iter().filter(|entry| entry.is_repair_drill());
    assert_eq!(scenarios().len(), listed.count());

    for query in ["HSM1 context", "Error: Failed to initialize hsm1 context\n"] {
        set_field(&page, "[type=search]", query);
        wait_for_render().await;
        assert_eq!(scenarios(), ["#/lesson/repair-closed-port"], "{query}");
    }

    set_field(&page, "[type=search]", "npm ERR! code ERESOLVE");
    wait_for_render().await;
    assert_contains(&page.text(".empty-state"), "No scenario matches");
}

#[wasm_bindgen_test]
async fn drill_number_selects_fixed_drills() {
    let page = TestPage::fresh("#/practice").await;
    let drills = || links(&page.get(".drills"), "a");
    let random = drills();
    let numbered = ["#/lesson/drill-easy-4711", "#/lesson/drill-4711"]
        .map(String::from)
        .to_vec();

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
            page.text(".drills [role=status]")
                .contains("isn't a valid drill number"),
            text == "47x"
        );
    }

    set_field(&page, ".drill-number input", "7");
    for (label, level) in ["Easy", "Medium", "Hard", "Cluster coverage", "Quorum"]
        .into_iter()
        .zip(drill::Level::ALL)
    {
        page.choose(label).await;
        assert_eq!(drills()[0], format!("#/lesson/drill-{}-7", level.name()));
    }
    for (label, level) in [
        ("Activation", "activation"),
        ("CloudHSM CLI", "cli-activation"),
        ("Users", "cli-easy"),
        ("Hard", "cli-hard"),
        ("CMU", "hard"),
    ] {
        page.choose(label).await;
        assert_eq!(drills()[0], format!("#/lesson/drill-{level}-7"));
    }
}

#[wasm_bindgen_test]
async fn finishing_the_build_course_leads_to_the_runbook_and_the_next_course() {
    let completed = |id: &str, number: usize| {
        let result =
            format!(r#"{{"number":{number},"millis":1,"commands":1,"hints":0,"shown":false}}"#);
        format!(r#""{id}":{{"complete":true,"done":["a"],"result":{result}}}"#)
    };
    let finished = [
        completed("activate-linux", 1),
        completed("the-whole-road", 2),
    ]
    .join(",");
    for (more, expected) in [
        (
            "",
            &["#/runbook/build-a-cluster", "#/course/run-a-cluster"][..],
        ),
        (
            r#","hsm-failure":{"complete":false,"done":["a"]}"#,
            &["#/lesson/hsm-failure"],
        ),
    ] {
        let progress = format!(r#"{{"format":1,"lessons":{{{finished}{more}}}}}"#);
        let page = TestPage::with_record("#/", storage::PROGRESS_KEY, &progress).await;
        assert_eq!(links(&page.get(".continue-card"), "a"), expected);
        page.close().await;
    }
}

#[wasm_bindgen_test]
async fn the_activation_card_shows_a_completed_lesson() {
    let progress = r#"{"format":1,"lessons":{"activate-linux":{"complete":true,"done":[]}}}"#;
    let page = TestPage::with_record("#/", "hsm-dojo.1.progress", progress).await;
    assert_contains(&page.text(".activation-card"), "Completed");
    assert_eq!(page.text(".activation-card .button"), "Review lesson");
    page.choose("Windows").await;
    assert_eq!(page.text(".activation-card .button"), "Start lesson");
    assert!(
        !page
            .text(".activation-card > .row:first-child")
            .contains("Completed")
    );
}

#[wasm_bindgen_test]
async fn the_activation_card_keeps_cmu_selected_and_names_another_finished_activation() {
    let progress =
        r#"{"format":1,"lessons":{"activate-cloudhsm-cli-windows":{"complete":true,"done":[]}}}"#;
    let page = TestPage::with_record("#/", storage::PROGRESS_KEY, progress).await;
    assert_eq!(
        links(&page.get(".activation-card"), "[href*=lesson]"),
        [
            "#/lesson/activate-linux",
            "#/lesson/activate-cloudhsm-cli-windows"
        ]
    );
    assert_eq!(
        page.text(".finished-activation"),
        "CompletedReview CloudHSM CLI on Windows"
    );
}

#[wasm_bindgen_test]
async fn the_practice_page_offers_a_surprise_in_each_runbook_that_has_them() {
    let page = TestPage::fresh("#/practice").await;
    let hashes = links(&page.get(".surprises"), "a");
    assert_eq!(hashes.len(), 6);
    page.close().await;

    let page = TestPage::open(&hashes[0]).await;
    wait_for_text(&page, "Mark as failed").await;
}

#[wasm_bindgen_test]
async fn the_selected_tools_course_comes_first() {
    let page = TestPage::fresh("#/").await;
    let first = || links(&page.get("main"), ".course-card a").remove(0);
    assert_eq!(first(), "#/course/operate-with-cmu");
    page.choose("CloudHSM CLI").await;
    assert_eq!(first(), "#/course/build-a-cluster");
}
