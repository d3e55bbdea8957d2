//! The instructor pages: class results, drill answers, and lesson authoring.

use dojo_classroom::{
    authoring::{CLI_TEMPLATE, TEMPLATE},
    results::{CourseResult, ResultFile, migrate::original_override_ids},
};
use dojo_cluster::assets::Certificates;
use dojo_lab::course::{Achievement, Course, Entry, catalog};
use hsm_dojo::web::{browser, storage};
use js_sys::{Object, Reflect};
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::HtmlElement;

use crate::support::{
    CMU, Override, TestPage, all_records, assert_contains, choose_files, download, download_result,
    fail_writes_if, fill_field, keydown_event, local_storage, run_js, wait_for_lab, wait_for_text,
    wait_until, write_from_other_tab,
};

const CONNECT: &str = "Connect to the client instance";
const EXAM: &str = "input[value=activate-linux-unaided]";
/// The first learner's grade for the lesson that [`EXAM`] belongs to.
const CELL: &str = ".course-grades tbody td:nth-of-type(2)";

pub(crate) fn certificates() -> Certificates {
    Certificates::new(include_str!("../../static/assets.pem").to_owned()).unwrap()
}

/// Opens the `users` lesson, runs `lines` in CMU, and returns a result file for the learner `name`.
async fn result_file_for(name: &str, lines: &[&str]) -> String {
    let page = TestPage::fresh("#/lesson/users").await;
    page.click(CONNECT).await;
    page.submit(CMU).await;
    page.submit_all(lines).await;
    let (_, text) = download_result(&page, "users", name).await;
    page.close().await;
    text
}

#[wasm_bindgen_test]
async fn course_results_fill_one_table_and_gradebook() {
    let ann = include_str!("../samples/course_result_1.json");
    let course = Course::find("operate-with-cmu").unwrap();
    let mut unrecorded = CourseResult::new("<img src=x>", "2026-12-26T10:00:00.000Z", course);
    unrecorded.add_progress("users", Some(Achievement::Unaided), [].into());

    let mut page = TestPage::fresh("#/instructors/results").await;
    choose_files(
        &page,
        &[
            ("a.json", ann),
            ("b.json", &unrecorded.to_json().unwrap()),
            ("c.json", &ann.replace("Ann", "Cem")),
        ],
    );
    wait_for_text(&page, "Verifying 3 files").await;
    page.provide_certificates(certificates()).await;
    wait_for_text(&page, "1 of 3 files verified.").await;
    assert_contains(
        &page.text(".callout.warning"),
        "c.json: the file was edited",
    );
    let total = Course::find("operate-with-cmu").unwrap().lessons().len();
    for text in [
        "Unaided (unverified)",
        "Pending",
        &format!("<img src=x>Pending0 of {total}"),
        // Ann's file was saved when the course had 11 lessons.
        "1 of 11 completed",
    ] {
        assert_contains(&page.text(".course-grades"), text);
    }
    assert!(page.find("main img").is_none());
    wait_for_text(&page, "Missed by 1 of 1").await;
    let gradebook = download(&page, "Export course grades").await;
    assert_contains(&gradebook, r#""Completed","100","Completed (unverified)""#);

    page.click("Clear all").await;
    page.click("Clear results").await;
    wait_for_text(&page, "Explore a sample class").await;
    page.close().await;
}

#[wasm_bindgen_test]
async fn an_assigned_exam_decides_the_score_and_its_color() {
    let files = [("a.json", include_str!("../samples/course_result_1.json"))];
    let mut page = TestPage::fresh("#/instructors/results").await;
    choose_files(&page, &files);
    page.provide_certificates(certificates()).await;
    wait_for_text(&page, "100%").await;

    page.click_element(EXAM).await;
    assert_contains(&page.text(CELL), "0%Missed the exam");
    assert!(!is_green(&page));
    let gradebook = download(&page, "Export course grades").await;
    assert_contains(&gradebook, r#""a.json","missing-exam","","""#);
    page.click_element(EXAM).await;
    assert_contains(&page.text(CELL), "100%");
    assert!(is_green(&page));

    page.click_element(EXAM).await;
    page.click_element(&format!("{CELL} a")).await;
    wait_for_text(&page, "All learners").await;
    fill_field(&page, "Points", "1").await;
    fill_field(&page, "Reason", "Oral exam").await;
    page.click("Apply override").await;
    page.click("All learners").await;
    wait_for_text(&page, "doesn't apply to the course").await;
    assert!(page.find(&format!("{EXAM}:checked")).is_some());
    assert_contains(&page.text(CELL), "0%Missed the exam");

    page.click_element(EXAM).await;
    assert_contains(&page.text(CELL), "Overridden");
    assert!(!is_green(&page));

    clear_results(&page).await;
    page.close().await;
}

#[wasm_bindgen_test]
async fn a_learner_with_no_result_can_be_excused_from_an_assigned_exam() {
    const EXCUSED: &str = "ExcusedEdit";
    let course = Course::find("operate-with-cmu").unwrap();
    let file = |date| CourseResult::new("Flo", date, course).to_json().unwrap();
    let mut page = TestPage::fresh("#/instructors/results").await;
    page.provide_certificates(certificates()).await;
    choose_files(&page, &[("a.json", &file("2026-12-26T10:00:00.000Z"))]);
    wait_for_text(&page, "Flo0%").await;
    page.click_element(EXAM).await;
    assert_eq!(page.text(&format!("{CELL} a")), "Excuse");

    page.click_element(&format!("{CELL} a")).await;
    wait_for_text(&page, "All learners").await;
    fill_field(&page, "Reason for the excuse", "Out sick").await;
    let enter = keydown_event("Enter", |_| ());
    page.get(".override-form input")
        .dispatch_event(&enter)
        .unwrap();
    wait_for_text(&page, "Excused: Out sick").await;
    page.click("All learners").await;
    wait_for_text(&page, EXCUSED).await;
    assert!(
        !format!("{:?}", all_records())
            .to_lowercase()
            .contains("flo")
    );

    clear_results(&page).await;
    choose_files(&page, &[("b.json", &file("2026-12-27T10:00:00.000Z"))]);
    wait_for_text(&page, EXCUSED).await;
    assert_contains(&download(&page, "Export course grades").await, "Out sick");

    page.click_element(&format!("{CELL} a")).await;
    wait_for_text(&page, "Remove excuse").await;
    page.click("Remove excuse").await;
    page.click("All learners").await;
    wait_for_text(&page, "Missed the exam").await;
    clear_results(&page).await;
    page.close().await;
}

fn is_green(page: &TestPage) -> bool {
    page.find(&format!("{CELL}.is-earned")).is_some()
}

async fn clear_results(page: &TestPage) {
    page.click("Clear all").await;
    page.click("Clear results").await;
    wait_for_text(page, "Explore a sample class").await;
}

#[wasm_bindgen_test]
async fn assigned_exams_are_stored_exported_and_erased_like_overrides() {
    const ASSIGNED: &str = "0%Missed the exam";
    const UNASSIGNED: &str = "100%";
    let files = [("a.json", include_str!("../samples/course_result_1.json"))];
    let mut page = TestPage::fresh("#/instructors/results").await;
    page.provide_certificates(certificates()).await;
    // Clearing the results drops everything that a reload would.
    let reopen = async |expected| {
        clear_results(&page).await;
        choose_files(&page, &files);
        wait_for_text(&page, expected).await;
    };
    choose_files(&page, &files);
    wait_for_text(&page, UNASSIGNED).await;
    let table = page.text(".course-grades");
    assert_eq!(table.matches("Saved by another version").count(), 1);
    assert_contains(&page.text(".course-grades tbody th"), "another version");
    assert_contains(&page.text(".class-statistics"), "Need a closer look0");

    page.click_element(EXAM).await;
    reopen(ASSIGNED).await;
    let (key, record) = all_records().remove(0);
    let export = storage::export_everything(Vec::new());

    page.click_element(EXAM).await;
    reopen(UNASSIGNED).await;
    write_from_other_tab(&key, &record);
    wait_for_text(&page, ASSIGNED).await;

    local_storage().clear().unwrap();
    reopen(UNASSIGNED).await;
    storage::import(&storage::read_file(&export).unwrap()).unwrap();
    reopen(ASSIGNED).await;

    let full_storage = fail_writes_if("true");
    page.click_element(EXAM).await;
    reopen(UNASSIGNED).await;
    drop(full_storage);

    clear_results(&page).await;
    page.close().await;
}

#[wasm_bindgen_test]
async fn the_one_day_plan_lists_real_lessons_that_fit_in_a_day() {
    let page = TestPage::fresh("#/instructors").await;
    wait_for_text(&page, "A plan for a one-day class").await;
    let plan = page.text(".day-plan");
    let lessons: Vec<_> = catalog()
        .iter()
        .flat_map(Entry::with_unaided)
        .filter(|it| plan.contains(&format!("{} ({} min)", it.title, it.minutes)))
        .collect();
    assert_eq!(lessons.len(), 20, "{plan}");
    let total: u32 = lessons.iter().map(|it| it.minutes).sum();
    assert_contains(&plan, &format!("about {total} minutes"));
    assert!(total <= 6 * 60);

    let courses = lessons.iter().map(|it| Course::of(it).unwrap().id);
    let mut courses: Vec<_> = courses.collect();
    courses.dedup();
    assert_eq!(
        courses,
        [
            "build-a-cluster",
            "run-a-cluster",
            "manage-users",
            "work-with-keys"
        ]
    );
    page.close().await;
}

#[wasm_bindgen_test]
async fn class_results_are_verified_and_shown_but_not_stored() {
    let ann = result_file_for("<img src=x>", &["ls", "frobnicate"]).await;
    let bob = result_file_for("=Bob", &["frobnicate"]).await;
    let edited = result_file_for("Cem", &["ls"])
        .await
        .replace("\"commands\": 2", "\"commands\": 1");
    let mut page = TestPage::fresh("#/instructors/results").await;
    choose_files(
        &page,
        &[
            ("a.json", &ann),
            ("b.json", &bob),
            ("c.json", &edited),
            ("d.json", "{}"),
        ],
    );
    wait_for_text(&page, "Verifying 4 files").await;

    page.provide_certificates(certificates()).await;
    wait_for_text(&page, "2 of 4 files verified.").await;
    assert_contains(&page.text(".callout.warning"), "Couldn't open d.json");
    assert!(
        page.text("section li")
            .starts_with("Run \"help\" to list CMU's commands.2 of 2"),
        "{}",
        page.text("section")
    );
    assert_contains(&page.text(".class-table"), "<img src=x>");
    assert!(page.find("main img").is_none());

    let grades = download(&page, "Export exercise grades").await;
    assert_contains(
        &grades,
        "\"'=Bob\",\"Create and manage users\",\"Incomplete\"",
    );

    page.click("Details").await;
    wait_for_text(&page, "aws-cloudhsm>frobnicate").await;
    let csv = download(&page, "Export all attempts").await;
    assert_contains(&csv, "\"'=Bob\",\"users\"");
    assert!(all_records().is_empty());

    // The results are still there after a visit to another page.
    browser::navigate("#/instructors");
    wait_for_text(&page, "Give an exam").await;
    browser::navigate("#/instructors/results");
    wait_for_text(&page, "2 of 4 files verified.").await;

    page.get("[aria-label='Details: Cem']")
        .unchecked_into::<HtmlElement>()
        .click();
    wait_for_text(&page, "first change: attempt 1, commands").await;
    assert!(
        page.find(".attempt").is_none(),
        "an edited file's claims are hidden"
    );
    page.click("Remove file").await;
    page.get("dialog[open] .danger")
        .unchecked_into::<HtmlElement>()
        .click();
    wait_for_text(&page, "2 of 3 files verified.").await;

    page.click("Clear all").await;
    page.click("Clear results").await;
    wait_for_text(&page, "Explore a sample class").await;
}

#[wasm_bindgen_test]
async fn answer_key_and_exam_link_update_with_their_fields() {
    let page = TestPage::fresh("#/instructors/answers").await;
    fill_field(&page, "Drill numbers", "4711, 1-2").await;
    wait_for_text(&page, "Users drill 4711 (Easy, CMU)").await;
    assert_eq!(page.get("[aria-label=Answers]").children().length(), 3);

    fill_field(&page, "Drill numbers", "1-4000000000").await;
    wait_for_text(&page, "You can look up 100 drills at most").await;
    browser::navigate("#/instructors/answers?drill-hard-12");
    wait_for_text(&page, "Users drill 12 (Hard, CMU)").await;

    browser::navigate("#/instructors");
    wait_for_text(&page, "Give an exam").await;
    fill_field(&page, "Time limit", "45").await;
    assert!(
        browser::field_value(&page.get("[aria-label=Link]"))
            .ends_with("#/lesson/activate-cloudhsm-cli-linux-unaided?exam=45")
    );
}

#[wasm_bindgen_test]
async fn watched_lesson_file_reloads_and_keeps_authors_place() {
    let file = Object::new();
    let save = |text: &str| _ = Reflect::set(&file, &"text".into(), &text.into());
    let picker = "return async () => [{ name: 'x.toml', getFile: async () => \
         new File([a.text], 'x.toml') }]";
    let _picker = Override::new(&js_sys::global(), "showOpenFilePicker", |_| {
        run_js(picker, &[&file])
    });

    save(
        &TEMPLATE
            .replace("minutes = 5", "minutes = \"five\"")
            .replace("goal =", "gaol ="),
    );
    let mut page = TestPage::fresh("#/instructors/lesson").await;
    page.provide_certificates(certificates()).await;
    assert_eq!(download(&page, "Download CMU template").await, TEMPLATE);
    assert_eq!(
        download(&page, "Download CloudHSM CLI template").await,
        CLI_TEMPLATE
    );

    page.click("Open and watch file").await;
    wait_for_text(&page, "Line 7minutes: the value must be a whole number").await;
    assert_eq!(page.get("[aria-label=Problems]").children().length(), 4);

    save(TEMPLATE);
    wait_for_text(&page, "Loaded x.toml (3 steps).").await;
    wait_for_text(&page, "14 tests passed.").await;
    page.click("Open lesson").await;
    wait_for_lab(&page).await;
    page.click(CONNECT).await;
    page.submit("echo mine").await;

    save("format = 1");
    wait_until("the error", || {
        page.notes()
            .contains("You're still using the previous version.")
    })
    .await;

    save(&TEMPLATE.replace("Log in as the crypto officer", "Show who you are"));
    wait_until("the new title", || {
        page.find("#current-step-title")
            .and_then(|title| title.text_content())
            .as_deref()
            == Some("Show who you are")
    })
    .await;
    assert_contains(&page.output(), "mine");

    let lab_and_lesson_records = all_records()
        .iter()
        .filter(|(key, _)| key.starts_with("hsm-dojo.1.lab.") || key.starts_with("hsm-dojo.1.own."))
        .count();
    assert_eq!(lab_and_lesson_records, 2);

    // Open a different file so that the first one is no longer watched. Then open a lesson file
    // from the Tasks page, as a learner would.
    browser::navigate("#/instructors/lesson");
    wait_for_text(&page, "Open lesson file").await;
    choose_files(&page, &[("y.toml", "")]);
    wait_for_text(&page, "y.toml: the file is empty.").await;
    browser::navigate("#/tasks");
    wait_for_text(&page, "Your tasks").await;

    choose_files(&page, &[("z.toml", TEMPLATE)]);
    wait_for_text(&page, "Create a user for a new application").await;
    wait_for_lab(&page).await;
}

#[wasm_bindgen_test]
async fn lesson_file_for_two_hosts_offers_both_versions() {
    let lesson = format!("{TEMPLATE}\n[windows]\n");
    let page = TestPage::fresh("#/instructors/lesson").await;
    wait_for_text(&page, "Open lesson file").await;
    choose_files(&page, &[("two.toml", &lesson)]);
    wait_for_text(&page, "Create a user for a new application (linux)").await;
    wait_for_text(&page, "Create a user for a new application (windows)").await;

    let open_windows_version = page.get("section.card ~ section.card button");
    open_windows_version.unchecked_into::<HtmlElement>().click();
    wait_for_lab(&page).await;
    assert!(page.prompt().starts_with("C:\\"), "{}", page.prompt());
}

#[wasm_bindgen_test]
async fn format_reference_links_to_its_own_sections() {
    let page = TestPage::fresh("#/instructors/reference?goals").await;
    wait_for_text(&page, "Lesson format reference").await;
    assert_eq!(page.text("#reference-goals"), "Goals");
    assert_eq!(page.text(".reference th"), "Stage");

    let broken_links = run_js(
        "return [...a.querySelectorAll('.reference a[href*=\"?\"]')].map(link => link.hash.split('?')[1])
            .filter(anchor => !a.querySelector('#reference-' + anchor)).join()",
        &[&page.get("main")],
    );
    assert_eq!(broken_links, "");
}

#[wasm_bindgen_test]
async fn override_needs_a_reason_and_is_exported_and_remembered() {
    let (emile, zoe) = (
        result_file_for("Émile", &[]).await,
        result_file_for("Zoe", &[]).await,
    );
    let mut page = TestPage::fresh("#/instructors/results").await;
    page.provide_certificates(certificates()).await;
    let files = [("z.json", &*zoe), ("e.json", &*emile)];
    choose_files(&page, &files);
    wait_for_text(&page, "2 of 2 files verified.").await;
    assert_eq!(page.text("tbody th"), "Émile");

    page.click("Details").await;
    wait_for_text(&page, "Override the grade").await;
    for (points, reason, message) in [
        ("99", "x", "Enter a whole number"),
        ("4", " ", "Enter a reason"),
        ("4", "=Oral exam", "You changed the grade to 4"),
    ] {
        fill_field(&page, "Points", points).await;
        fill_field(&page, "Reason", reason).await;
        page.click("Apply override").await;
        wait_for_text(&page, message).await;
    }
    run_js("history.back()", &[]);
    wait_for_text(&page, "Overridden").await;

    let (key, record) = all_records().remove(0);
    for points in [3, 4] {
        write_from_other_tab(&key, &record.replace(":4", &format!(":{points}")));
        wait_until("the other tab's override", || {
            page.text("tbody .number").starts_with(&points.to_string())
        })
        .await;
    }

    for is_reopened in [false, true] {
        if is_reopened {
            choose_files(&page, &files);
        }
        wait_for_text(&page, "2 of 2 files verified.").await;
        for button in ["Export exercise grades", "Export all attempts"] {
            let csv = download(&page, button).await;
            assert_eq!(
                csv.matches(",\"4\",\"'=Oral exam\",\"4\",\"\"\r\n").count(),
                1,
                "{csv}"
            );
        }
        page.click("Clear all").await;
        page.click("Clear results").await;
    }
}

#[wasm_bindgen_test]
async fn an_override_from_0_1_2_follows_its_attempt_until_another_is_graded() {
    const REPLACED: &str = "(4 points: Oral exam) no longer applies";
    let page = TestPage::fresh("#/lesson/users").await;
    page.submit("pwd").await;
    let (_, first) = download_result(&page, "users", "Gus").await;
    page.close().await;
    let page = TestPage::open("#/lesson/users").await;
    page.submit("ls").await;
    let (_, continued) = download_result(&page, "users", "gus").await;
    page.close().await;
    let mut retried = ResultFile::read(&continued).unwrap().result;
    let mut attempt = retried.attempts[0].clone();
    attempt.number += 1;
    retried.attempts.push(attempt);

    let first = ResultFile::read(&first).unwrap().result;
    let id = original_override_ids(&first, first.graded()).pop().unwrap();
    let key = format!("hsm-dojo.1.override.{id}");
    let record = r#"{"format":1,"value":{"points":4,"reason":"Oral exam"}}"#;
    let mut page = TestPage::with_record("#/instructors/results", &key, record).await;
    page.provide_certificates(certificates()).await;
    for text in [continued, first.write()] {
        choose_files(&page, &[("a.json", &text)]);
        wait_for_text(&page, "Overridden").await;
        assert!(!page.text("main").contains(REPLACED));
        clear_results(&page).await;
    }

    choose_files(&page, &[("b.json", &retried.write())]);
    wait_for_text(&page, REPLACED).await;
    assert!(!page.text("main").contains("Overridden"));
    page.click("Remove override").await;
    assert!(!page.text("main").contains(REPLACED));
    assert!(!format!("{:?}", all_records()).contains("Oral exam"));
    clear_results(&page).await;
    page.close().await;
}
