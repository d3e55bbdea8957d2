//! The pages for instructors: the results of a class, the answer key, and a lesson file that changes.

use hsm_dojo::{assets::Certificates, authoring::TEMPLATE, web::browser};
use js_sys::{Object, Reflect};
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::HtmlElement;

use crate::{
    handing::{choose, download, fill, hand_in, in_lab, script, sees},
    test_page::{CMU, Override, TestPage, stored, until},
};

const CONNECT: &str = "Connect to the client instance";

async fn result_of(name: &str, lines: &[&str]) -> String {
    let page = TestPage::fresh("#/lesson/users").await;
    page.press(CONNECT).await;
    page.submit(CMU).await;
    page.submit_all(lines).await;
    let (_, text) = hand_in(&page, "users", name).await;
    page.close().await;
    text
}

#[wasm_bindgen_test]
async fn a_class_is_checked_and_shown_and_nothing_is_stored() {
    let (ann, bob) = (
        result_of("<img src=x>", &["ls", "frobnicate"]).await,
        result_of("=Bob", &["frobnicate"]).await,
    );
    let edited = result_of("Cem", &["ls"])
        .await
        .replace("\"commands\": 2", "\"commands\": 1");
    let mut page = TestPage::fresh("#/instructors/results").await;
    choose(
        &page,
        &[
            ("a.json", &ann),
            ("b.json", &bob),
            ("c.json", &edited),
            ("d.json", "{}"),
        ],
    );
    sees(&page, "Verifying 4 files").await;
    page.give_certificates(
        Certificates::new(include_str!("../../static/assets.pem").to_owned()).unwrap(),
    )
    .await;
    sees(&page, "2 of 4 files verified.").await;
    let warnings = page.text(".note.warning");
    assert!(
        warnings.contains("Couldn't open d.json")
            && warnings.contains("first change: attempt 1, commands"),
        "{warnings}"
    );
    assert!(
        page.text("section li")
            .starts_with("Run \"help\" to list CMU's commands.2 of 3"),
        "{}",
        page.text("section")
    );
    assert!(page.text(".class-table").contains("<img src=x>") && page.find("main img").is_none());
    page.press("Details").await;
    sees(&page, "frobnicate").await;
    assert!(
        download(&page, "Export CSV")
            .await
            .contains("\"'=Bob\",\"users\"")
            && stored().is_empty()
    );
}

#[wasm_bindgen_test]
async fn the_answer_key_and_the_link_to_an_examination_follow_their_fields() {
    let page = TestPage::fresh("#/instructors/answers").await;
    fill(&page, "Drill numbers", "4711, 1-2").await;
    sees(&page, "Drill 4711 (easy)").await;
    assert_eq!(page.get("[aria-label=Answers]").children().length(), 3);
    fill(&page, "Drill numbers", "1-4000000000").await;
    sees(&page, "You can look up 100 drills at most").await;
    browser::go("#/instructors");
    sees(&page, "Give an exam").await;
    fill(&page, "Time limit", "45").await;
    assert!(
        browser::field_value(&page.get("[aria-label=Link]"))
            .ends_with("#/lesson/activate-cloudhsm-cli-linux?exam=45")
    );
}

#[wasm_bindgen_test]
async fn a_lesson_file_is_followed_and_its_author_stays_at_the_same_step() {
    let file = Object::new();
    let save = |text: &str| _ = Reflect::set(&file, &"text".into(), &text.into());
    let picker = "return async () => [{ name: 'x.toml', getFile: async () => new File([a.text], 'x.toml') }]";
    let _picker = Override::of(&js_sys::global(), "showOpenFilePicker", |_| {
        script(picker, &[&file])
    });
    save(&TEMPLATE.replace("minutes = 5", "minutes = \"five\""));
    let page = TestPage::fresh("#/instructors/lesson").await;
    assert_eq!(download(&page, "Download template").await, TEMPLATE);
    page.press("Open and watch file").await;
    sees(&page, "x.toml: line 7: minutes:").await;
    save(TEMPLATE);
    sees(&page, "Loaded x.toml (3 steps) with no errors.").await;
    page.press("Run tests").await;
    sees(&page, "14 tests passed.").await;
    page.press("Open lesson").await;
    in_lab(&page).await;
    page.press(CONNECT).await;
    page.submit("echo mine").await;
    save("format = 1");
    until("the error", || {
        page.notes()
            .contains("You're still using the previous version.")
    })
    .await;
    save(&TEMPLATE.replace("Log in as the crypto officer", "Show who you are"));
    until("the new title", || {
        page.find("#current-step-title")
            .and_then(|title| title.text_content())
            .as_deref()
            == Some("Show who you are")
    })
    .await;
    assert!(page.output().contains("mine"));
    assert_eq!(
        stored()
            .iter()
            .filter(
                |(key, _)| key.starts_with("hsm-dojo.1.lab.") || key.starts_with("hsm-dojo.1.own.")
            )
            .count(),
        2
    );
    // This ends the following, and is how a learner gets such a file.
    browser::go("#/instructors/lesson");
    sees(&page, "Open lesson file").await;
    choose(&page, &[("y.toml", "")]);
    sees(&page, "y.toml: the file is empty.").await;
    browser::go("#/tasks");
    sees(&page, "Your tasks").await;
    choose(&page, &[("z.toml", TEMPLATE)]);
    sees(&page, "Create a user for a new application").await;
    in_lab(&page).await;
}

#[wasm_bindgen_test]
async fn a_lesson_file_for_two_hosts_offers_each_version() {
    let lesson = format!("{TEMPLATE}\n[windows]\n");
    let page = TestPage::fresh("#/instructors/lesson").await;
    sees(&page, "Open lesson file").await;
    choose(&page, &[("two.toml", &lesson)]);
    sees(&page, "Create a user for a new application (linux)").await;
    sees(&page, "Create a user for a new application (windows)").await;

    let open_windows_version = page.get("section.form ~ section.form button");
    open_windows_version.unchecked_into::<HtmlElement>().click();
    in_lab(&page).await;
    assert!(page.prompt().starts_with("C:\\"), "{}", page.prompt());
}
