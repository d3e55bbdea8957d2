//! The lesson pane: steps, hints, coach notes, demonstrations, undo, and starting over.

use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{
    CMU, TestPage, assert_contains, focused_id, set_field, wait_for_render, wait_for_text,
    wait_until,
};

const CONNECT: &str = "Connect to the client instance";

#[wasm_bindgen_test]
async fn exposes_stable_names_for_external_tools() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    assert_eq!(
        page.get("[aria-label='Terminal output']")
            .get_attribute("role")
            .as_deref(),
        Some("log")
    );
    assert_eq!(page.input().tag_name(), "INPUT");
    assert!(
        page.get("[aria-label='Terminal']")
            .contains(Some(&page.input()))
    );
    assert_eq!(page.text("[aria-label='Cluster state']"), "INITIALIZED");

    let current = page.get("[aria-label='Steps'] [aria-current='step']");
    assert_eq!(
        current.get_attribute("data-step").as_deref(),
        Some("connect")
    );
    assert_eq!(
        current.get_attribute("data-state").as_deref(),
        Some("current")
    );
    assert_eq!(page.h1_count(), 1);
    assert!(
        page.find("[style]").is_none(),
        "the content security policy forbids inline styles"
    );
}

#[wasm_bindgen_test]
async fn completing_steps_activates_cluster() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    page.click(CONNECT).await;
    assert!(page.button(CONNECT).is_none());
    assert_eq!(page.step_state("connect"), "done");

    page.submit_all(&[
        CMU,
        "loginHSM PRECO admin password",
        "changePswd PRECO admin new-one-1",
    ])
    .await;
    assert_eq!(page.text("[aria-label='Cluster state']"), "INITIALIZED");

    page.submit("y").await;
    assert_eq!(page.text("[aria-label='Cluster state']"), "ACTIVE");
    assert_contains(&page.text(".hsm-card"), "admin CO");

    page.submit("quit").await;
    wait_until("the lesson to complete", || {
        page.text("[aria-label='Lesson result']")
            .contains("Lesson complete")
    })
    .await;

    page.click("Skip the questions").await;
    let next = page
        .get("[aria-label='Lesson result'] a.button:not(.primary)")
        .get_attribute("href");
    assert_eq!(next.as_deref(), Some("#/lesson/set-up-cmu"));

    page.close().await;
    let course = TestPage::open("#/course/operate-with-cmu").await;
    assert_contains(
        &course.text("li:has([href='#/lesson/activate-linux'])"),
        "Completed",
    );
}

#[wasm_bindgen_test]
async fn completed_step_can_be_expanded() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    page.click(CONNECT).await;
    let step = "[data-step='connect']";
    assert!(!page.text(step).contains("ssh -i"));

    page.get(&format!("{step} summary"))
        .unchecked_into::<web_sys::HtmlElement>()
        .click();
    wait_until("the step to expand", || page.text(step).contains("ssh -i")).await;
    assert!(page.find(&format!("{step} .prose p")).is_some());

    page.get(&format!("{step} summary"))
        .unchecked_into::<web_sys::HtmlElement>()
        .click();
    wait_until("the step to collapse", || {
        !page.text(step).contains("ssh -i")
    })
    .await;
}

#[wasm_bindgen_test]
async fn hints_appear_one_at_a_time_and_reset_on_next_step() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    let hints = || page.get("[aria-label='Hints']").child_element_count();
    assert_eq!(hints(), 0);

    page.click("Hint").await;
    assert_eq!(hints(), 1);
    page.button("Next hint (2 of 3)").unwrap().click();
    wait_for_render().await;
    assert_eq!(hints(), 2);

    page.click(CONNECT).await;
    assert_eq!(hints(), 0);
}

#[wasm_bindgen_test]
async fn optional_step_can_be_skipped() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    page.click(CONNECT).await;
    page.submit(CMU).await;
    assert!(page.button("Skip").is_some());

    page.click("Skip").await;
    assert_eq!(
        page.get("[data-state='skipped']")
            .get_attribute("aria-current"),
        None
    );
    assert!(page.button("Skip").is_none());
}

#[wasm_bindgen_test]
async fn coach_notes_appear_one_at_a_time_and_can_be_dismissed() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    page.click(CONNECT).await;
    page.submit_all(&[CMU, "loginHSM PRECO admin wrong"]).await;
    assert_contains(&page.notes(), "Coach");
    assert!(!page.output().contains("Coach"));
    let first = page.text(".note .prose");

    page.click("Next tip (1 more)").await;
    assert!(!page.notes().contains(&first), "{first}");
    page.click("Dismiss message").await;
    assert_eq!(page.notes(), "");
    page.click("Users").await;
    assert_contains(&page.text(".hsm"), "1 of 6");
}

#[wasm_bindgen_test]
async fn dead_end_offers_undo() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    page.click(CONNECT).await;
    page.submit(CMU).await;
    for _ in 0..6 {
        page.submit("loginHSM PRECO admin wrong").await;
    }
    assert_contains(&page.text(".hsm-card"), "locked out");

    page.click("Undo last command").await;
    assert!(!page.text(".hsm-card").contains("locked out"));
    assert_contains(&page.notes(), "Undone");
}

#[wasm_bindgen_test]
async fn damage_stays_in_view_until_the_learner_goes_back() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    page.click(CONNECT).await;
    page.submit(CMU).await;
    page.submit_all(&["loginHSM PRECO admin wrong"; 6]).await;
    page.submit_all(&["listUsers", "listUsers"]).await;
    assert_contains(&page.text(".damage"), "No one can manage this cluster");
    assert_contains(&page.text(".damage"), "loginHSM PRECO admin");
    assert!(!page.text(".damage").contains("wrong"));

    page.click("Go back to before this").await;
    assert!(!page.text(".current-step").contains("No one can manage"));
    assert!(!page.text(".hsm-card").contains("locked out"));
    assert!(!page.notes().contains("locked out"), "{}", page.notes());
}

#[wasm_bindgen_test]
async fn sandbox_explains_a_cause_once_and_then_on_request() {
    let page = TestPage::fresh("#/sandbox?preset=activation").await;
    page.submit_all(&[CMU, "loginHSM CO admin password"]).await;
    assert_contains(&page.text(".why"), "PRECO");
    assert!(page.find(".why a[href^='#/reference/error/']").is_some());

    page.submit("loginHSM CO admin password").await;
    assert!(page.find(".why").is_none());
    page.click("Explain this error").await;
    assert_contains(&page.text(".why"), "PRECO");
    page.submit("listUsers").await;
    assert!(page.find(".why, .why-offer").is_none());
}

#[wasm_bindgen_test]
async fn unaided_work_explains_an_error_only_as_a_hint() {
    let page = TestPage::fresh("#/lesson/activate-linux-unaided").await;
    page.submit_all(&[
        "ssh -i cloudhsm-client.pem ec2-user@10.0.0.10",
        "yes",
        CMU,
        "loginHSM CO admin password",
    ])
    .await;
    assert!(page.find(".why").is_none());
    let status = page.text(".current-step");
    page.click("Explain this error (counts as a hint)").await;
    assert_contains(&page.text(".why"), "PRECO");
    assert_ne!(page.text(".current-step"), status);
}

#[wasm_bindgen_test]
async fn supports_undo_redo_and_starting_over() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    assert!(page.button("Undo").unwrap().has_attribute("disabled"));
    page.click(CONNECT).await;
    page.submit_all(&[CMU, "loginHSM PRECO admin password"])
        .await;
    let title = page.button("Undo").unwrap().get_attribute("title").unwrap();
    assert_contains(&title, "loginHSM PRECO admin ********");

    page.click("Undo").await;
    assert!(!page.text(".hsm-card").contains("logged in"));
    page.click("Redo").await;
    assert_contains(&page.text(".hsm-card"), "logged in");

    page.click("Start over").await;
    assert_eq!(page.output(), "");
    assert_eq!(page.step_state("connect"), "current");
    assert!(page.button(CONNECT).is_some());

    page.click("Undo").await;
    assert_contains(&page.text(".hsm-card"), "logged in");
}

/// Opens a lesson with delays turned off, so that **Show me** types a whole line at a time.
async fn open_without_delays(address: &str) -> TestPage {
    TestPage::with_record(address, "hsm-dojo.1.settings", "waiting=none").await
}

#[wasm_bindgen_test]
async fn first_hint_explains_current_situation() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    page.click(CONNECT).await;
    page.submit_all(&[CMU, "loginHSM PRECO admin password", "quit"])
        .await;
    assert!(page.button("Show me").is_some());

    page.click("Hint").await;
    let hints = || page.text("[aria-label='Hints']");
    assert!(hints().starts_with("Where things stand"), "{}", hints());
    assert_contains(&hints(), "in the shell");

    page.submit(CMU).await;
    assert_eq!(
        hints(),
        "",
        "a hint should disappear once it no longer applies"
    );

    page.click("Hint").await;
    assert_contains(&hints(), "You aren't logged in");
    page.click("Hint").await;
    assert!(
        hints().contains("identify the user by name"),
        "the step's own hints should come next: {}",
        hints()
    );
}

#[wasm_bindgen_test]
async fn show_me_completes_every_step_and_its_commands_can_be_recalled() {
    let page = open_without_delays("#/lesson/activate-linux").await;
    let mut steps_shown = 0;
    while page.button("Show me").is_some() {
        let before = page.text(".step-position");
        page.click("Show me").await;
        wait_until("the next step", || page.text(".step-position") != before).await;
        wait_until("the demonstration to finish", || {
            page.button("Stop demo").is_none()
        })
        .await;

        steps_shown += 1;
    }
    assert_eq!(steps_shown, 8);
    assert_eq!(page.text("[aria-label='Cluster state']"), "ACTIVE");
    assert_contains(
        &page.text(".demo-status"),
        "the password for admin to Kiyomizu7",
    );

    page.press_key("ArrowUp");
    wait_for_render().await;
    assert_ne!(page.input().value(), "");
    page.set_input("");

    page.click("Skip the questions").await;
    let result = page.text("[aria-label='Lesson result']");
    assert_contains(&result, "Completed by \"Show me\"");
    assert!(!result.contains("Commands"), "{result}");
}

#[wasm_bindgen_test]
async fn show_me_answers_pending_prompt_first() {
    let page = open_without_delays("#/lesson/activate-linux").await;
    page.click(CONNECT).await;
    page.submit_all(&[CMU, "changePswd PRECO admin whatever-1", "y"])
        .await;
    page.click("Skip").await;
    page.click("Show me").await;
    wait_until("the login", || page.step_state("log-in") == "done").await;
    assert_contains(&page.output(), "(R/I/A):A\n");
}

#[wasm_bindgen_test]
async fn a_long_sleep_is_skipped_by_the_button_or_by_show_me() {
    // At this speed, each sleep would still outlast `wait_until`.
    let address = "#/lesson/pause-cluster";
    let page = TestPage::with_record(address, "hsm-dojo.1.settings", "waiting=short").await;
    page.click(CONNECT).await;
    page.set_input("sleep 3000");
    page.press_key("Enter");
    wait_until("the offer", || page.button("Skip the wait").is_some()).await;
    page.click("Show me").await;
    assert_contains(&page.notes(), "will start when the sleep command ends");
    page.click("Skip the wait").await;

    let has_finished = |step| page.step_state(step) == "done" && page.is_ready();
    wait_until("the first demonstration", || has_finished("record")).await;
    assert!(page.button("Skip the wait").is_none());
    assert!(!page.notes().contains("sleep"));
    page.click("Skip the question").await;
    page.click("Show me").await;
    wait_until("the second one", || has_finished("check-backup")).await;

    // With a change in progress, "Show me" starts by waiting for it.
    page.submit(
        "aws cloudhsmv2 delete-hsm --eni-ip 10.0.3.46 --cluster-id \
         $(aws cloudhsmv2 describe-clusters --output text --query 'Clusters[0].ClusterId')",
    )
    .await;
    page.click("Show me").await;
    wait_until("the end of its sleep", || {
        page.output().contains("$ sleep 330") && page.is_ready()
    })
    .await;
}

#[wasm_bindgen_test]
async fn show_me_leaves_unknown_password_to_learner() {
    let page = open_without_delays("#/lesson/activate-linux").await;
    page.click(CONNECT).await;
    page.submit_all(&[
        CMU,
        "loginHSM PRECO admin password",
        "changePswd PRECO admin my-own-one",
        "y",
        "quit",
    ])
    .await;
    assert!(
        page.find(".demo-status").is_none(),
        "no demonstration has chosen a password"
    );

    page.click("Test your new password").await;
    page.click("Show me").await;
    wait_until("the learner's turn", || page.notes().contains("Your turn")).await;
    wait_for_render().await;
    let input = page.input();
    let line = "loginHSM CO admin <YourPassword>";
    assert_eq!(input.value(), line);

    let start = input.selection_start().unwrap().unwrap();
    let end = input.selection_end().unwrap().unwrap();
    assert_eq!(&line[start as usize..end as usize], "<YourPassword>");

    page.submit("loginHSM CO admin my-own-one").await;
    wait_until("the prove step to complete", || {
        page.step_state("prove") == "done"
    })
    .await;
}

#[wasm_bindgen_test]
async fn demonstration_stops_on_button_key_or_paste() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    let has_started_typing = || page.input().value().starts_with('s');
    for trigger in ["button", "Escape", "x", "ArrowUp", "paste"] {
        page.click("Show me").await;
        assert_contains(&page.notes(), "Demonstrating");
        wait_until("the demonstration to start typing", has_started_typing).await;
        match trigger {
            "button" => page.click("Stop").await,
            "paste" => _ = page.paste("one line"),
            key => _ = page.press_key(key),
        }
        wait_for_render().await;
        assert!(page.button("Stop demo").is_none(), "{trigger}");
        assert_eq!(page.input().value(), "", "{trigger}");
        assert_eq!(page.output(), "", "{trigger}");
    }
    assert_eq!(page.step_state("connect"), "current");
}

#[wasm_bindgen_test]
async fn insert_puts_command_in_terminal_and_selects_placeholder() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    page.click(CONNECT).await;
    page.submit_all(&[CMU, "loginHSM PRECO admin password"])
        .await;
    page.click_element(".current-step [aria-label^='Insert']")
        .await;
    let input = page.input();
    assert_eq!(input.value(), "changePswd PRECO admin <NewPassword>");
    assert_eq!(input.selection_start().unwrap(), Some(23));
    assert_eq!(input.selection_end().unwrap(), Some(36));

    page.submit("changePswd PRECO admin -hpswd").await;
    page.click_element(".current-step [aria-label^='Insert']")
        .await;
    assert_eq!(
        page.input().value(),
        "",
        "a command shouldn't be inserted at a password prompt"
    );
    assert_contains(&page.notes(), "waiting for a password");
}

#[wasm_bindgen_test]
async fn ctrl_c_cancels_an_inserted_line_whose_placeholder_is_selected() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    page.click(CONNECT).await;
    page.submit_all(&[CMU, "loginHSM PRECO admin password"])
        .await;
    page.click_element(".current-step [aria-label^='Insert']")
        .await;
    assert!(!page.press_ctrl("c"));
    wait_for_render().await;
    assert_eq!(page.input().value(), "");

    page.set_input("echo selected");
    page.input().select();
    page.click("Control C: interrupt").await;
    assert_contains(&page.output(), "echo selected^C");
}

#[wasm_bindgen_test]
async fn block_of_several_lines_is_inserted_one_line_at_a_time() {
    let page = TestPage::fresh("#/lesson/verify-identity").await;
    page.click(CONNECT).await;
    for field in ["Hsm", "AwsHardware", "ManufacturerHardware"] {
        page.submit(&format!(
            "aws cloudhsmv2 describe-clusters --output text \
             --query Clusters[].Certificates.{field}Certificate > {field}.crt"
        ))
        .await;
    }
    wait_until("the next step", || page.step_state("fetch") == "done").await;
    let code = page.text(".current-step pre");
    let lines: Vec<_> = code.lines().collect();
    assert!(lines.len() > 2, "{code}");
    let output = page.output();

    page.click_element(".current-step [aria-label^='Insert']")
        .await;
    assert_eq!(page.input().value(), lines[0]);
    assert_eq!(page.output(), output, "inserting shouldn't run anything");

    let page = page.hard_reload().await;
    assert_eq!(page.input().value(), lines[0]);
    page.submit("pwd").await;
    let page = page.hard_reload().await;
    assert!(!page.output().contains("Discarded"));
    assert_eq!(page.input().value(), lines[1]);

    page.press_ctrl("c");
    wait_for_render().await;
    page.submit("pwd").await;
    assert_eq!(page.input().value(), "", "Ctrl-C should cancel the rest");
}

#[wasm_bindgen_test]
async fn long_shell_command_is_shown_with_continuations_but_inserted_as_one_line() {
    let page = TestPage::fresh("#/lesson/create-cluster").await;
    page.click(CONNECT).await;
    assert_contains(&page.text(".current-step pre"), " \\\n  --");

    page.click_element(".current-step [aria-label^='Insert']")
        .await;
    assert!(page.input().value().starts_with("aws "));
    assert!(!page.input().value().contains('\\'));
}

#[wasm_bindgen_test]
async fn explanation_of_output_stays_above_next_step() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    assert!(page.find(".step-result").is_none());
    page.click(CONNECT).await;
    page.submit_all(&[CMU, "listUsers"]).await;

    let result = page.text(".step-result");
    assert!(result.starts_with("Done: List the users"), "{result}");
    assert_contains(&result, "app_user");
    assert_eq!(
        page.text(".step-result ~ .current-step h2"),
        "Log in as the PRECO"
    );
    assert_eq!(page.text(".step-position"), "Step 4 of 8");
    assert!(page.find("progress[value='3'][max='8']").is_some());
}

#[wasm_bindgen_test]
async fn irreversible_step_warns_until_completed() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    let item = "[data-step='change-password']";
    assert_contains(&page.text(item), "Can't be undone");

    page.click(CONNECT).await;
    page.submit_all(&[CMU, "loginHSM PRECO admin password"])
        .await;
    assert_contains(
        &page.text(".current-step"),
        "You can't undo this on a real cluster.",
    );

    page.submit_all(&["changePswd PRECO admin new-one-1", "y"])
        .await;
    assert!(!page.text(item).contains("Can't be undone"));
}

#[wasm_bindgen_test]
async fn undo_history_jumps_to_any_command() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    assert!(page.find(".undo-history").is_none());
    page.click(CONNECT).await;
    page.submit_all(&[CMU, "listUsers", "loginHSM PRECO admin password"])
        .await;
    let undo_history = || page.text(".undo-history");
    assert!(
        undo_history()
            .ends_with("Before listUsersBefore loginHSM PRECO admin ********You are here"),
        "{}",
        undo_history()
    );

    page.click("Before listUsers").await;
    assert_eq!(page.step_state("list-users"), "current");
    assert!(
        undo_history().ends_with("You are hereAfter listUsersAfter loginHSM PRECO admin ********"),
        "{}",
        undo_history()
    );

    page.click("After loginHSM PRECO admin ********").await;
    assert_eq!(page.step_state("log-in"), "done");
}

#[wasm_bindgen_test]
async fn result_lists_counts_and_explains_mistakes() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    page.click("Hint").await;
    page.click(CONNECT).await;
    let lines = [
        CMU,
        "loginHSM PRECO admin wrong",
        "loginHSM PRECO admin wrong",
        "loginHSM PRECO admin password",
    ];
    page.submit_all(&lines).await;
    page.click("Undo").await;
    let page = page.reload().await;
    page.submit_all(&[
        "loginHSM PRECO admin password",
        "changePswd PRECO admin new-one-1",
        "y",
        "quit",
    ])
    .await;
    page.click("Skip the questions").await;
    let result = || page.text("[aria-label='Lesson result']");
    for expected in [
        "Commands7",
        "Hints1",
        "Undos1",
        "SkippedList the users",
        "counts failed login attempts",
        "2 times",
    ] {
        assert!(result().contains(expected), "{expected}: {}", result());
    }

    let sections = [
        "What you learned",
        "isn't ready for production",
        "Try it unaided",
        "More options",
        "Take the CLI version",
        "don't change this result",
        "Takeaways from your mistakes",
    ];
    assert!(
        sections
            .map(|title| result().find(title).unwrap())
            .is_sorted()
    );

    page.click("Try again").await;
    assert_eq!(result(), "");
    assert_eq!(page.step_state("connect"), "current");
}

#[wasm_bindgen_test]
async fn ctrl_c_removes_a_note_about_the_interrupted_program() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    page.click(CONNECT).await;
    page.submit_all(&[CMU, "loginHSM PRECO admin wrong"]).await;
    let note = page.text(".note .prose");

    page.press_ctrl("c");
    wait_for_render().await;
    assert!(!page.notes().contains(&note), "{note}");
}

#[wasm_bindgen_test]
async fn turning_off_assistance_disables_coach_and_completion() {
    let page = TestPage::with_record(
        "#/lesson/activate-linux",
        "hsm-dojo.1.settings",
        "assist=off",
    )
    .await;
    page.click(CONNECT).await;
    page.submit_all(&[CMU, "loginHSM PRECO admin wrong"]).await;
    assert_eq!(page.notes(), "");

    page.set_input("listU");
    assert!(!page.press_key("Tab"), "the focus should stay on the line");
    assert_eq!(page.input().value(), "listU");

    page.click("Hint").await;
    assert_eq!(page.get("[aria-label='Hints']").child_element_count(), 1);
}

#[wasm_bindgen_test]
async fn passwords_stay_outside_the_scrolling_text() {
    let page = TestPage::fresh("#/lesson/users").await;
    page.click(CONNECT).await;
    assert_contains(&page.text("#pane-lesson > .logins"), "admin (CO) co12345");
}

#[wasm_bindgen_test]
async fn focus_stays_in_lesson_when_button_disappears() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    for label in ["Hint", "Next hint (2 of 3)", "Next hint (3 of 3)"] {
        page.click(label).await;
    }
    assert_eq!(focused_id(), "hints");

    page.click(CONNECT).await;
    page.submit_all(&[CMU]).await;
    page.click("Skip").await;
    assert_eq!(focused_id(), "current-step-title");

    page.submit_all(&[
        "loginHSM PRECO admin password",
        "changePswd PRECO admin new-one-1",
        "y",
        "quit",
    ])
    .await;
    page.click("Test your new password").await;
    assert_eq!(focused_id(), "current-step-title");
    page.click("Skip").await;
    assert_eq!(
        focused_id(),
        "lesson-result-title",
        "the ending should get the focus when no steps remain"
    );

    page.click("Skip the questions").await;
    page.click("Try again").await;
    assert_eq!(focused_id(), "current-step-title");
}

#[wasm_bindgen_test]
async fn completion_is_announced_once_and_shown_above_terminal() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    page.click(CONNECT).await;
    let lines = [
        CMU,
        "loginHSM PRECO admin password",
        "changePswd PRECO admin new-one-1",
        "y",
        "quit",
    ];
    page.submit_all(&lines).await;
    let announcement = page.take_announcements("try an optional step").await;
    assert_eq!(announcement.matches("Lesson complete").count(), 1);
    assert_contains(&announcement, "Check your understanding");
    assert!(
        page.text(".step-banner").starts_with("Lesson complete"),
        "{}",
        page.text(".step-banner")
    );
    assert!(
        page.find("[aria-label='Lesson result'][role='status']")
            .is_none(),
        "the result shouldn't be announced a second time"
    );
}

#[wasm_bindgen_test]
async fn step_shows_what_is_missing_after_failed_try() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    page.click(CONNECT).await;
    page.submit(CMU).await;
    page.click("Skip").await;
    assert!(
        page.find(".unmet-conditions").is_none(),
        "the step hasn't been tried yet"
    );

    page.submit("loginHSM PRECO admin wrong-one").await;
    assert!(
        page.text(".unmet-conditions")
            .starts_with("This step isn't done yet:"),
        "{}",
        page.text(".unmet-conditions")
    );
    assert_contains(
        &page.text(".unmet-conditions"),
        "You aren't logged in as the PRECO user admin",
    );

    page.submit("loginHSM PRECO admin password").await;
    assert!(
        page.find(".unmet-conditions").is_none(),
        "the next step hasn't been tried yet"
    );
}

#[wasm_bindgen_test]
async fn drill_hides_answer_and_ends_when_learner_says_done() {
    let page = TestPage::fresh("#/lesson/drill").await;
    page.submit_all(&[
        "ssh -i cloudhsm-client.pem ec2-user@10.0.0.10",
        "yes",
        CMU,
        "listUsers",
    ])
    .await;
    assert_eq!(page.step_state("repair"), "current");
    assert!(page.text(".current-step pre").contains("co12345"));
    assert!(
        page.find(".current-step .code-block").is_none(),
        "the ticket isn't a command"
    );

    for tab in ["Users", "Audit log", "Diagram"] {
        page.click(tab).await;
        assert!(
            page.text("[role=tabpanel]:not([hidden])")
                .contains("could give away the answer"),
            "{tab}"
        );
    }
    assert!(page.find(".diagram").is_none());

    page.submit("loginHSM CO admin co12345").await;
    assert!(
        page.find(".unmet-conditions").is_none(),
        "the learner hasn't asked for a check yet"
    );

    page.click("I'm done").await;
    assert_contains(
        &page.text(".unmet-conditions"),
        "A user listed in the ticket is missing",
    );

    page.submit_all(&["server 0", "syncUser 3 1", "exit"]).await;
    assert_eq!(page.step_state("repair"), "current");
    page.click("I'm done").await;
    assert_eq!(page.step_state("repair"), "done");

    let result = page.text("[aria-label='Lesson result']");
    assert!(result.starts_with("Lesson complete"), "{result}");
    assert_eq!(page.text(".lesson-summary h3"), "What was wrong");
    assert_contains(&result, "payroll was missing from 10.0.3.11.");
    assert!(page.find(".diagram").is_some());
    assert_contains(
        &page.text("[aria-label='Lesson result']"),
        "Failed \"I'm done\" checks",
    );

    page.close().await;
    let home = TestPage::open("#/practice").await;
    let results = home.text("[aria-label='Recent results']");
    assert_contains(
        &results,
        "Users drill: less than a minute, 7 commands, 0 hints",
    );
}

#[wasm_bindgen_test]
async fn show_me_opens_second_terminal_while_tool_is_running() {
    let page = open_without_delays("#/lesson/quorum-in-use").await;
    page.click(CONNECT).await;
    page.submit(CMU).await;
    page.click("Show me").await;
    wait_until("the approval file", || page.step_state("replace") == "done").await;
    assert_contains(&page.text("[aria-label='Terminal 2 output']"), "sed -i");
    assert!(!page.output().contains("sed -i"), "{}", page.output());
}

#[wasm_bindgen_test]
async fn command_precedes_shortcut_and_shell_lesson_has_no_shortcut() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    let step = page.text(".current-step");
    assert!(
        step.find("ssh -i").unwrap() < step.rfind(CONNECT).unwrap(),
        "{step}"
    );

    page.close().await;
    assert!(
        TestPage::fresh("#/lesson/shell-basics")
            .await
            .button(CONNECT)
            .is_none()
    );
}

#[wasm_bindgen_test]
async fn step_completed_early_still_shows_instructions() {
    let page = open_without_delays("#/lesson/users").await;
    page.click(CONNECT).await;
    page.submit_all(&[CMU, "loginHSM CO admin co12345"]).await;
    assert_eq!(page.step_state("log-in"), "done");
    assert!(page.find(".completed-early").is_none());

    page.submit("listUsers").await;
    wait_for_text(&page, "Skip the question").await;
    page.click("Skip the question").await;
    assert_contains(&page.text(".completed-early"), "so log in as admin");
}

#[wasm_bindgen_test]
async fn following_the_aws_page_shows_the_ending_and_offers_the_password_test() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    page.click(CONNECT).await;
    assert!(page.find(".step-result").is_none());
    page.submit_all(&[
        CMU,
        "listUsers",
        "loginHSM PRECO admin password",
        "changePswd PRECO admin new-one-1",
        "y",
        "listUsers",
        "quit",
    ])
    .await;
    assert_eq!(page.text(".step-position"), "Complete");
    assert!(page.find(".current-step").is_none());
    assert_contains(&page.text(".lesson-summary"), "Check your understanding");

    page.click("Test your new password").await;
    assert_contains(&page.text(".current-step"), "loginHSM CO admin");
    page.submit_all(&[CMU, "loginHSM CO admin new-one-1"]).await;
    assert_contains(&page.text(".step-result"), "Done: Test your new password");
    assert!(page.find(".offered-step, .current-step").is_none());
}

#[wasm_bindgen_test]
async fn right_answer_shows_the_explanation_before_the_next_step() {
    let page = TestPage::fresh("#/lesson/plan-cluster").await;
    page.click(CONNECT).await;
    page.submit("aws sts get-caller-identity").await;
    for (answer, is_explained) in [("123", false), ("111122223333", true)] {
        set_field(&page, ".step-question input", answer);
        wait_for_render().await;
        page.click("Check answer").await;
        let feedback = page.text(".quiz-feedback");
        assert_eq!(feedback.contains("a role needs"), is_explained);
    }
    page.click("Continue").await;
    assert_eq!(focused_id(), "current-step-title");
}

#[wasm_bindgen_test]
async fn an_answered_question_stays_answered_after_a_reload() {
    let page = TestPage::fresh("#/lesson/plan-cluster").await;
    page.click(CONNECT).await;
    page.submit("aws sts get-caller-identity").await;
    page.click("Check answer").await;
    assert_eq!(page.text(".quiz-feedback"), "Enter a number, in digits.");

    let page = page.reload().await;
    set_field(&page, ".step-question input[type=number]", "111122223333");
    wait_for_render().await;
    page.click("Check answer").await;
    assert_contains(&page.text(".quiz-feedback"), "Correct");

    let page = page.reload().await;
    assert!(page.find(".step-question").is_none());
    assert!(page.find(".current-step").is_some());
}

async fn open_question_about_the_account() -> TestPage {
    let page = TestPage::fresh("#/lesson/plan-cluster").await;
    page.click(CONNECT).await;
    page.submit("aws sts get-caller-identity").await;
    assert!(page.find(".current-step").is_none());
    page
}

#[wasm_bindgen_test]
async fn an_answer_at_the_prompt_goes_to_the_question_and_not_the_shell() {
    let page = open_question_about_the_account().await;
    for (answer, verdict) in [("123", "Not quite"), ("111122223333", "Correct")] {
        page.submit(answer).await;
        wait_until(verdict, || page.text(".quiz-feedback").contains(verdict)).await;
    }
    assert!(!page.output().contains("command not found"));
    assert!(page.find(".current-step").is_some());
}

#[wasm_bindgen_test]
async fn ignoring_a_question_shows_the_next_step_and_keeps_the_question() {
    let page = open_question_about_the_account().await;
    page.submit("pwd").await;
    assert!(page.find(".current-step").is_some());
    assert!(page.find(".step-question").is_some());
    assert!(page.find(".step-result").is_none());
}

#[wasm_bindgen_test]
async fn a_step_that_a_question_hid_keeps_its_instructions() {
    let page = open_without_delays("#/lesson/users").await;
    page.click(CONNECT).await;
    page.submit_all(&[CMU, "listUsers"]).await;
    assert!(page.find(".current-step").is_none());
    page.submit("loginHSM CO admin co12345").await;
    assert_contains(&page.text(".completed-early"), "so log in as admin");
}
