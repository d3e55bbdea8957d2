//! The readiness review, the Trust tab, the glossary, and runbooks.

use hsm_dojo::web::browser;
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::HtmlInputElement;

use crate::support::{
    CMU, TestPage, assert_contains, download, fail_writes_if, focused_id, keydown_event,
    read_record, set_field, wait_for_lab, wait_for_render, wait_for_text,
};

const BUILD: &str = "#/runbook/build-a-cluster";
const BUILD_KEY: &str = "hsm-dojo.1.runbook.build-a-cluster";

#[wasm_bindgen_test]
async fn review_tab_updates_as_the_learner_works() {
    let page = TestPage::fresh("#/sandbox?preset=single").await;
    page.click("Review").await;
    let problems = || page.text("#panel-review [aria-label='Problems']");
    assert_contains(&page.text("#panel-review"), "it isn't ready for production");
    assert_contains(&problems(), "Must fixOnly one admin can log in");

    page.submit_all(&[
        CMU,
        "loginHSM CO admin co12345",
        "createUser CO deputy Own-Passw0rd",
        "y",
    ])
    .await;
    assert!(!problems().contains("Only one admin"), "{}", problems());
    assert_contains(&page.text("#panel-review"), "Passed2 admins can log in");
}

#[wasm_bindgen_test]
async fn completed_activation_offers_the_review_and_the_runbook() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    page.click("Connect to the client instance").await;
    page.submit_all(&[
        CMU,
        "loginHSM PRECO admin password",
        "changePswd PRECO admin Own-Passw0rd",
        "y",
        "quit",
    ])
    .await;
    wait_for_text(&page, "Lesson complete").await;

    page.click("Skip the questions").await;
    page.click("Open the review").await;
    assert_contains(&page.text("dialog[open]"), "The cluster has only one HSM");
    browser::close_dialog("review-dialog");

    browser::navigate(
        &page
            .get("a.button[href*='runbook/']")
            .get_attribute("href")
            .unwrap(),
    );
    wait_for_text(&page, "Runbook: Activate a cluster with CMU from Linux").await;
    let markdown = download(&page, "Download Markdown").await;
    for text in [page.text("main"), markdown] {
        assert_contains(&text, "changePswd PRECO admin <AdminPassword>");
        assert_contains(
            &text,
            "Version 5. This runbook was tested on HSM Dojo's simulator, not on AWS.",
        );
        assert!(!text.contains("Own-Passw0rd"), "{text}");
    }
}

#[wasm_bindgen_test]
async fn exam_hides_the_review_and_the_runbook() {
    let page = TestPage::fresh("#/lesson/activate-linux?exam=30").await;
    page.click("Start exam").await;
    wait_for_lab(&page).await;
    assert!(page.find("#tab-review, #tab-trust").is_none());
    assert!(page.find("a[href*='runbook/']").is_none());
    page.close().await;

    let page = TestPage::open("#/runbook/activate-linux").await;
    wait_for_lab(&page).await;
    assert_eq!(browser::hash(), "#/lesson/activate-linux?exam=30");
}

#[wasm_bindgen_test]
async fn exam_on_one_of_its_lessons_hides_the_course_runbook() {
    let page = TestPage::fresh("#/lesson/verify-identity?exam=30").await;
    page.click("Start exam").await;
    wait_for_lab(&page).await;
    page.close().await;

    let page = TestPage::open("#/runbook/build-a-cluster").await;
    wait_for_lab(&page).await;
    assert_eq!(browser::hash(), "#/lesson/verify-identity?exam=30");
}

#[wasm_bindgen_test]
async fn lesson_or_course_without_a_runbook_is_not_found() {
    for id in ["users", "work-with-keys"] {
        let page = TestPage::fresh(&format!("#/runbook/{id}")).await;
        assert_eq!(page.text("h1"), "Page not found");
        page.close().await;
    }
}

#[wasm_bindgen_test]
async fn course_and_its_lessons_link_to_the_course_runbook() {
    for hash in ["#/course/build-a-cluster", "#/lesson/verify-identity"] {
        let page = TestPage::fresh(hash).await;
        let link = page.get("a[href*='runbook/']").get_attribute("href");
        assert_eq!(link.unwrap(), BUILD);
        page.close().await;
    }

    let page = TestPage::fresh(BUILD).await;
    wait_for_text(&page, "Runbook: Build a production cluster").await;
    let markdown = download(&page, "Download Markdown").await;
    for text in [page.text("main"), markdown] {
        assert_contains(&text, "Verify the HSM's identity");
        assert_contains(&text, "This IAM policy wasn't tested on AWS.");
        assert_contains(&text, "\"ec2:DescribeSubnets\"");
        assert_contains(&text, "--availability-zone \"$zone\"");
        assert_contains(&text, "run this block in each new terminal");
    }
}

#[wasm_bindgen_test]
async fn runbook_keeps_values_and_check_marks_until_it_is_cleared() {
    let page = TestPage::fresh("#/runbook/tear-down").await;
    set_field(&page, "[name=SSH_KEY_FILE]", "<b>it's $(id)");
    page.click_element("#runbook-connect [type=checkbox]").await;
    let page = page.reload().await;

    let assignment = r"SSH_KEY_FILE='<b>it'\''s $(id)'";
    assert_contains(&page.text("#runbook-connect pre"), assignment);
    assert!(page.find("#runbook-connect :checked").is_some());
    assert!(page.find("#runbook-check-target :checked").is_none());
    let markdown = download(&page, "Download Markdown").await;
    assert_contains(&markdown, assignment);
    assert_eq!(markdown.matches("- [x]").count(), 1);

    page.click("Clear runbook").await;
    page.click_element("dialog[open] .primary").await;
    let page = page.reload().await;
    assert!(page.find("main :checked").is_none());
    assert!(!page.text("main").contains("$(id)"));
}

#[wasm_bindgen_test]
async fn runbook_flags_a_check_mark_on_a_step_that_has_changed() {
    let record = r#"{"format":1,"value":{"values":{},
        "checked":["connect","check-secrets","preflight"],"approved":{"preflight":"00000000"}}}"#;
    let key = "hsm-dojo.1.runbook.tear-down";
    let page = TestPage::with_record("#/runbook/tear-down", key, record).await;
    assert_contains(&page.text("main"), "need another look: 3, 11.");
    assert!(page.find("#runbook-check-secrets :checked").is_some());
    assert!(page.find("#runbook-connect .runbook-changed").is_none());
    let markdown = download(&page, "Download Markdown").await;
    assert_eq!(markdown.matches("Needs another look").count(), 2);

    page.click("Confirm step 11").await;
    page.click_element("#runbook-take-inventory [type=checkbox]")
        .await;
    let page = page.reload().await;
    assert_contains(&page.text("main"), "need another look: 3.");
    assert!(page.find("#runbook-check-secrets :checked").is_some());
}

#[wasm_bindgen_test]
async fn runbook_says_that_a_checked_step_or_a_field_has_been_removed() {
    let record = r#"{"format":2,"value":{"values":{"OLD_FIELD":"<b>kept","AWS_REGION":"eu-west-1"},
        "checked":["tools","connect","save-cluster","save-network"]}}"#;
    let key = "hsm-dojo.1.runbook.review-cluster";
    let page = TestPage::with_record("#/runbook/review-cluster", key, record).await;
    assert_contains(&page.text("main"), "no longer has 2 of the items");
    assert_contains(&page.text("main"), "OLD_FIELD, which you set to <b>kept.");

    page.click("Dismiss").await;
    let page = page.reload().await;
    assert!(!page.text("main").contains("This runbook has changed"));
    assert!(page.find("#runbook-connect :checked").is_some());
    assert_contains(&page.text("main"), "AWS_REGION='eu-west-1'");
}

#[wasm_bindgen_test]
async fn changing_the_cluster_id_clears_the_check_marks() {
    let page = TestPage::fresh("#/runbook/tear-down").await;
    let has_marks_with = async |id| {
        set_field(&page, "[name=CLUSTER_ID]", id);
        wait_for_render().await;
        page.find("main :checked").is_some()
    };
    page.click_element("#runbook-connect [type=checkbox]").await;
    assert!(has_marks_with("clus").await);
    assert!(has_marks_with("cluster-aaaaaaaaaaa").await);

    page.click_element("#runbook-preflight [type=checkbox]")
        .await;
    assert!(!has_marks_with("cluster-bbbbbbbbbbb").await);
    assert_contains(&page.text("main [role=alert]"), "were cleared");
    assert!(has_marks_with("cluster-aaaaaaaaaaa").await);
    assert!(!has_marks_with("cluster-ccccccccccc").await);
    assert!(page.reload().await.find("main :checked").is_none());
}

#[wasm_bindgen_test]
async fn runbook_keeps_a_malformed_value_in_its_field_and_out_of_its_commands() {
    let page = TestPage::fresh(BUILD).await;
    set_field(&page, "[name=AWS_REGION]", "eu-central-1a");
    wait_for_render().await;
    let page = page.reload().await;
    let field: HtmlInputElement = page.get("[aria-invalid=true]").unchecked_into();
    assert_eq!(field.value(), "eu-central-1a");
    assert_contains(
        &page.text("[aria-invalid=true] + small"),
        "That's an Availability Zone.",
    );
    assert!(!page.text("main").contains("eu-central-1a"));
}

#[wasm_bindgen_test]
async fn changing_a_value_flags_the_checked_steps_that_used_it() {
    let page = TestPage::fresh(BUILD).await;
    page.click_element("#runbook-connect [type=checkbox]").await;
    page.click_element("#runbook-check-account [type=checkbox]")
        .await;
    for typed in ["1111", "111122223333"] {
        set_field(&page, "[name=ACCOUNT_ID]", typed);
        wait_for_render().await;
        assert!(page.find(".runbook-changed").is_none());
    }
    let record = read_record(BUILD_KEY).unwrap();
    assert!(record.starts_with(r#"{"format":2,"#));
    assert!(!record.contains(r#""replaced""#));

    let page = page.reload().await;
    set_field(&page, "[name=ACCOUNT_ID]", "444455556666");
    wait_for_render().await;
    assert_contains(&read_record(BUILD_KEY).unwrap(), r#""replaced""#);
    let page = page.reload().await;
    assert_contains(&page.text("main"), "need another look: 2.");
    let markdown = download(&page, "Download Markdown").await;
    assert_eq!(markdown.matches("Needs another look").count(), 1);

    for _ in 0..2 {
        page.click_element("#runbook-check-account [type=checkbox]")
            .await;
    }
    let page = page.reload().await;
    assert!(page.find("#runbook-check-account :checked").is_some());
    assert!(page.find(".runbook-changed").is_none());
}

#[wasm_bindgen_test]
async fn a_saved_runbook_keeps_the_value_that_a_step_was_checked_with() {
    let record = include_str!("../samples/runbook-2.json");
    let page = TestPage::with_record(BUILD, BUILD_KEY, record).await;
    let notice = "ACCOUNT_ID was 111122223333.";
    assert_contains(&page.text("#runbook-check-account"), notice);
    assert_contains(&page.text("main"), "ACCOUNT_ID='444455556666'");
    page.click("Confirm step 2").await;
    assert!(!page.reload().await.text("main").contains(notice));
}

#[wasm_bindgen_test]
async fn the_activation_runbooks_share_a_card_and_each_card_says_when_to_use_it() {
    let page = TestPage::fresh("#/runbooks").await;
    for (label, id, purpose) in [
        ("Linux", "activate-linux", "an older cluster"),
        ("Windows", "activate-windows", "an older cluster"),
        (
            "CloudHSM CLI",
            "activate-cloudhsm-cli-windows",
            "first admin",
        ),
        ("Linux", "activate-cloudhsm-cli-linux", "first admin"),
    ] {
        page.choose(label).await;
        page.get(&format!(".activation-card [href='#/runbook/{id}']"));
        assert_contains(&page.text(".activation-card .purpose"), purpose);
    }
    assert!(page.find(".runbook-cards [href*=activate]").is_none());
    assert_contains(
        &page.text("li:has([href='#/runbook/tear-down'])"),
        "Use this when you no longer need",
    );
}

#[wasm_bindgen_test]
async fn runbook_reports_an_unsafe_value_and_a_failed_save() {
    let page = TestPage::fresh("#/runbook/activate-windows").await;
    let full = fail_writes_if("true");
    set_field(&page, "[name=CLIENT_IP]", "10.0.0.1 & calc");
    wait_for_text(&page, "Enter only an IP address").await;
    assert!(!page.text("#runbook-connect pre").contains("calc"));
    assert_contains(&page.text(".save-bar"), "Not saving");

    drop(full);
    set_field(&page, "[name=CLIENT_IP]", "10.0.0.1");
    wait_for_text(&page, "set \"CLIENT_IP=10.0.0.1\"").await;
    assert!(page.find("main [role=alert]").is_none());
}

#[wasm_bindgen_test]
async fn runbook_contents_move_the_focus_without_leaving_the_page() {
    let page = TestPage::fresh("#/runbook/activate-linux").await;
    page.click("8. Change the password").await;
    assert_eq!(focused_id(), "runbook-change-password");
    assert_eq!(browser::hash(), "#/runbook/activate-linux");
}

#[wasm_bindgen_test]
async fn trust_tab_shows_which_link_is_missing() {
    let page = TestPage::fresh("#/sandbox?preset=new-client").await;
    page.click("Trust").await;
    assert_eq!(page.text(".trust-link.pending h3"), "Client's trust anchor");
    page.submit("sudo cp customerCA.crt /opt/cloudhsm/etc/")
        .await;
    assert!(page.find(".trust-link.pending").is_none());
}

#[wasm_bindgen_test]
async fn term_shows_its_definition_on_a_click_or_a_key_press() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    let term = page.get(".overview .term");
    assert_eq!(term.text_content().unwrap(), "hardware security module");

    page.click_element(".overview .term").await;
    assert_eq!(term.get_attribute("aria-expanded").unwrap(), "true");
    assert_contains(&page.text(".definition"), "A tamper-resistant device");

    for (key, is_open) in [("Escape", false), ("Enter", true), (" ", false)] {
        term.dispatch_event(&keydown_event(key, |_| {})).unwrap();
        wait_for_render().await;
        assert_eq!(page.find(".definition").is_some(), is_open, "{key}");
    }
    page.close().await;

    let page = TestPage::fresh("#/glossary").await;
    assert_contains(&page.text(".glossary"), "Trust anchorYour CA certificate");
}
