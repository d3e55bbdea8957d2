//! Tests for chunks, the parts of the app that are downloaded after the first screen appears.
//!
//! Input that needs a chunk waits in a queue until the chunk has loaded. If a chunk fails to load,
//! the app reports that and offers to try again.

use std::fs;

use dojo_cluster::service::identity;
use dojo_e2e::download;
use thirtyfour::Key;

use crate::{
    lesson::{CLI_PROMPT, CLI_ROUTE, CMU_PROMPT, CONNECT_BUTTON, LINUX, WINDOWS},
    page::Page,
    site::{Fault, dist_dir},
};

// Substrings that match the file names of the app's lazily loaded code chunks.
const ANY_CHUNK: &str = "hsm-dojo-later-";
const TOOLS_CHUNK: &str = "-later-tools-";
const REST_CHUNK: &str = "-later-rest-";

const LOAD_ERROR: &str = "Couldn't load this part of HSM Dojo";

// Download limits in KB, with Brotli. They catch mistakes such as adding a large dependency
// to the initial download. Put a new page or program in a later chunk instead of raising them.
const FIRST_PROMPT_KB_MAX: f64 = 720.0;
const FIRST_TOOL_OUTPUT_KB_MAX: f64 = 1_150.0;

#[test]
fn queued_input_runs_in_order_once_chunks_load() {
    let page = Page::start_nonblocking();
    page.site().set_fault(ANY_CHUNK, Fault::Hangs);
    page.goto_nonblocking(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);

    page.type_text("dropped\n");
    page.await_text("1 line queued");
    page.press_with(Key::Control, "c");
    page.type_text("pwd\n");
    page.click(CONNECT_BUTTON);
    page.type_text("pwd\nls -");
    page.await_text("2 lines queued");
    page.await_text("Loading…");

    page.site().clear_fault();
    page.await_prompt(LINUX.instance_prompt);
    page.await_input("ls -");
    let output = page.output();
    let results: Vec<_> = output
        .lines()
        .filter(|line| line.starts_with("/home/") || line.contains("dropped"))
        .collect();
    assert_eq!(results, ["/home/learner", "/home/ec2-user"], "{output}");

    page.await_chunks();
    assert!(!page.text().contains("Loading…"));
    assert!(!page.text().contains(LOAD_ERROR));
    assert_eq!(page.console_errors(), Vec::<String>::new());
}

#[test]
fn an_error_is_explained_once_the_catalog_loads() {
    let page = Page::start_nonblocking();
    page.site().set_fault(REST_CHUNK, Fault::Hangs);
    page.goto_nonblocking("#/sandbox?preset=activation");
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.run("loginHSM CO admin password", CMU_PROMPT);
    assert!(!page.text().contains("Why?"));
    page.site().clear_fault();
    page.await_text("Why?");
}

#[test]
fn a_notice_can_replace_the_loading_message() {
    let page = Page::start_nonblocking();
    page.site().set_fault(REST_CHUNK, Fault::Hangs);
    page.goto_nonblocking("#/sandbox?preset=activation");
    page.await_prompt(LINUX.instance_prompt);
    page.type_text("openssl engine\n");
    page.await_text("Loading…");
    page.site().clear_fault();
    page.await_text("doesn't simulate");
    assert_eq!(page.console_errors(), Vec::<String>::new());
}

#[test]
fn download_size_stays_within_limits() {
    let page = Page::start_nonblocking();
    for lesson in [LINUX, WINDOWS] {
        for (size, limit) in [
            (
                download::to_first_prompt(&page, &lesson),
                FIRST_PROMPT_KB_MAX,
            ),
            (
                download::to_cmu_output(&page, &lesson),
                FIRST_TOOL_OUTPUT_KB_MAX,
            ),
        ] {
            assert!(
                (100.0..limit).contains(&size.brotli),
                "{}: {size:?} KB, but the limit is {limit}",
                lesson.route
            );
        }
    }
}

#[test]
fn the_cloudhsm_cli_activation_stays_within_the_same_limit() {
    let size = download::to_first_cli_prompt(&Page::start_nonblocking());
    assert!(
        (100.0..FIRST_PROMPT_KB_MAX).contains(&size.brotli),
        "{size:?} KB"
    );
}

#[test]
fn the_cloudhsm_cli_activation_needs_neither_setup_nor_rest_to_start_its_tool() {
    let page = Page::start_nonblocking();
    page.site().set_fault("-later-cluster-", Fault::Dropped);
    page.goto_nonblocking(CLI_ROUTE);
    page.await_text(LOAD_ERROR);

    page.site()
        .set_fault("-later-setup-|-later-rest-", Fault::Hangs);
    page.click("Try again");
    page.await_cluster_state("INITIALIZED");
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    for line in [
        "sudo cp ~/customerCA.crt /opt/cloudhsm/etc/",
        "sudo /opt/cloudhsm/bin/configure-cli -a 10.0.1.12",
    ] {
        page.run(line, LINUX.instance_prompt);
    }
    page.run("/opt/cloudhsm/bin/cloudhsm-cli interactive", CLI_PROMPT);
}

#[test]
fn the_hsm_identity_certificates_load_with_the_first_cluster() {
    let certificate = identity::pem("aws root");
    assert!(!certificate.is_empty());
    let files: Vec<_> = fs::read_dir(dist_dir())
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .filter(|path| path.extension().is_some_and(|it| it == "wasm"))
        .filter(|path| String::from_utf8_lossy(&fs::read(path).unwrap()).contains(certificate))
        .map(|path| path.display().to_string())
        .collect();
    assert_eq!(files.len(), 1, "{files:?}");
    assert!(files[0].contains("-later-cluster-"), "{files:?}");
}

#[test]
fn lesson_on_a_phone_loads_its_tools_once_the_learner_acts() {
    let page = Page::start_nonblocking();
    page.resize(360, 740);
    // Disable the timer that would load the tools anyway.
    page.add_init_script(
        "const start = setTimeout;
         window.setTimeout = (callback, delay) => delay === 3000 ? 0 : start(callback, delay);",
    );
    page.goto_nonblocking(LINUX.route);
    // On a wide screen, the tools are requested as soon as the shell has loaded.
    page.wait_until_js(
        "a second after the shell",
        "performance.getEntriesByType('resource').some(({ name, responseEnd }) =>
            name.includes('-later-linux-') && performance.now() > responseEnd + 1000)",
    );
    let requests = page.requests();
    assert!(!requests.iter().any(|it| it.path.contains(TOOLS_CHUNK)));

    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
}

#[test]
fn activation_works_without_rest_chunk() {
    let page = Page::start_nonblocking();
    page.site().set_fault(REST_CHUNK, Fault::Status(503));
    page.goto_nonblocking(LINUX.route);
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    for (line, prompt) in LINUX.activation_lines() {
        page.run(&line, prompt);
    }
    page.await_cluster_state("ACTIVE");

    page.site().clear_fault();
    page.goto_nonblocking(LINUX.route);
    page.await_cluster_state("ACTIVE");
}

#[test]
fn cloudhsm_cli_starts_without_rest_chunk_and_is_restored_with_it() {
    let page = Page::start_nonblocking();
    page.site().set_fault(REST_CHUNK, Fault::Hangs);
    page.goto_nonblocking("#/sandbox");
    page.await_prompt(LINUX.instance_prompt);
    page.run("/opt/cloudhsm/bin/cloudhsm-cli interactive", CLI_PROMPT);
    page.run("user list", CLI_PROMPT);
    await_saved(&page, "unactivated-admin");

    // Reopen the lab without a reload, so that both versions of the program are registered.
    page.site().clear_fault();
    page.execute("location.hash = '#/'", Vec::new());
    page.wait_until("the home page", || page.prompt().is_none());
    page.execute("location.hash = '#/sandbox'", Vec::new());
    page.await_prompt(CLI_PROMPT);
}

#[test]
fn a_chunk_that_arrives_after_the_rest_does_not_break_saved_labs() {
    // The smallest file is the chunk's entry point, which no other chunk needs.
    let entry_point = std::fs::read_dir(dist_dir())
        .unwrap()
        .flatten()
        .map(|file| {
            (
                file.metadata().unwrap().len(),
                file.file_name().into_string().unwrap(),
            )
        })
        .filter(|(_, name)| name.contains(TOOLS_CHUNK) && name.ends_with(".wasm"))
        .min()
        .unwrap()
        .1;
    let page = Page::start_nonblocking();
    page.site().set_fault(&entry_point, Fault::Hangs);
    page.goto_nonblocking("#/sandbox");
    page.wait_until("the request", || {
        page.site()
            .requests()
            .iter()
            .any(|request| request.path.ends_with(&entry_point))
    });
    let reopen = |prompt| {
        page.execute("location.hash = '#/glossary'", Vec::new());
        page.wait_until("the glossary", || page.prompt().is_none());
        page.await_chunks();
        page.execute("location.hash = '#/sandbox'", Vec::new());
        page.await_prompt(prompt);
    };
    reopen(LINUX.instance_prompt);

    page.site().clear_fault();
    page.focus_terminal();
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.run("listUsers", CMU_PROMPT);
    await_saved(&page, "app_user");
    reopen(CMU_PROMPT);
}

#[test]
fn settings_dialog_stays_open_while_its_chunk_loads() {
    let page = Page::start_nonblocking();
    page.site().set_fault(REST_CHUNK, Fault::Hangs);
    page.goto_nonblocking("#/");
    page.click("Settings");

    page.site().clear_fault();
    page.await_chunks();
    page.await_text("Export everything");
}

#[test]
fn ctrl_c_discards_lines_waiting_for_chunk() {
    let page = Page::start_nonblocking();
    page.site().set_fault(REST_CHUNK, Fault::Hangs);
    page.goto_nonblocking("#/sandbox");
    page.await_prompt(LINUX.instance_prompt);
    page.run("pwd", LINUX.instance_prompt);

    page.type_text("seq 4711 4713\npwd\n");
    page.await_text("2 lines queued");
    page.press_with(Key::Control, "c");
    page.type_text("echo status | tr s S\necho $((6 * 7))nd\n");
    page.await_text("2 lines queued");
    page.await_text("Loading…");

    page.site().clear_fault();
    page.await_text("42nd");
    let output = page.output();
    assert!(output.contains("StatuS"), "{output}");
    assert!(!output.contains("4711"), "{output}");

    await_saved(&page, "42nd");
    assert!(
        !page.text().contains("another tab"),
        "this tab should still own the lab after the last chunk loads"
    );
}

#[test]
fn start_over_discards_lines_waiting_for_chunk() {
    let page = Page::start_nonblocking();
    page.site().set_fault(REST_CHUNK, Fault::Hangs);
    page.goto_nonblocking("#/sandbox");
    page.await_prompt(LINUX.instance_prompt);
    page.run("pwd", LINUX.instance_prompt);

    page.type_text("seq 4711 4713\n");
    page.await_text("1 line queued");
    page.click("Start over");
    page.wait_until("an empty queue", || !page.text().contains("line queued"));

    page.focus_terminal();
    page.type_text("echo $((6 * 7))nd\n");
    page.await_text("42nd");
    page.site().clear_fault();
    page.await_chunks();
    assert!(!page.output().contains("4711"));
}

#[test]
fn line_is_not_run_or_saved_until_all_its_programs_load() {
    let page = Page::start_nonblocking();
    page.site().set_fault(REST_CHUNK, Fault::Status(404));
    page.goto_nonblocking("#/sandbox");
    page.await_prompt(LINUX.instance_prompt);
    page.run("echo first-note > note", LINUX.instance_prompt);

    page.type_text("echo second-note >> note; seq 4711 4713; cat note\n");
    page.await_text(LOAD_ERROR);
    await_saved(&page, "first-note");
    assert!(
        !page
            .records()
            .values()
            .any(|record| record.contains("second-note"))
    );

    page.site().clear_fault();
    page.click("Try again");
    page.await_text("4713\nfirst-note\nsecond-note\n");
    let output = page.output();
    let occurrences = output.lines().filter(|line| *line == "second-note").count();
    assert_eq!(occurrences, 1);
}

#[test]
fn work_is_saved_before_tools_chunk_loads() {
    let page = Page::start_nonblocking();
    page.site().set_fault(TOOLS_CHUNK, Fault::Hangs);
    page.goto_nonblocking("#/sandbox");
    page.await_prompt(LINUX.instance_prompt);
    page.run("echo my-note > note", LINUX.instance_prompt);
    await_saved(&page, "my-note");

    page.site().clear_fault();
    page.goto_nonblocking("#/sandbox");
    page.await_text("echo my-note");
}

#[test]
fn staged_lessons_and_drills_wait_only_for_the_setup_chunk() {
    for (id, state) in [
        ("repair-no-address", "INITIALIZED"),
        ("drill-easy-4711", "ACTIVE"),
    ] {
        let page = Page::start_nonblocking();
        page.site().set_fault("-later-setup-", Fault::Dropped);
        page.goto_nonblocking(&format!("#/lesson/{id}"));
        page.await_text(LOAD_ERROR);
        assert_eq!(page.prompt(), None);

        page.site().set_fault(REST_CHUNK, Fault::Hangs);
        page.click("Try again");
        page.await_cluster_state(state);
    }
}

#[test]
fn lesson_that_uses_the_review_waits_for_chunks() {
    let page = Page::start_nonblocking();
    page.site().set_fault(ANY_CHUNK, Fault::Dropped);
    page.goto_nonblocking("#/lesson/repair-closed-port");
    page.await_text(LOAD_ERROR);
    assert!(page.prompt().is_none());

    page.site().clear_fault();
    page.click("Try again");
    page.await_cluster_state("INITIALIZED");
}

fn await_saved(page: &Page, text: &str) {
    page.wait_until(text, || {
        page.records().values().any(|record| record.contains(text))
    });
}

#[test]
fn failed_chunk_can_be_retried() {
    let page = Page::start_nonblocking();
    for fault in [
        Fault::Status(404),
        Fault::CaptivePortal,
        Fault::Dropped,
        Fault::Truncated,
        Fault::BitFlip,
    ] {
        page.clear_app_cache();
        page.execute("localStorage.clear()", Vec::new());
        page.site().set_fault(ANY_CHUNK, fault);
        page.goto_nonblocking("#/sandbox");
        page.await_prompt(LINUX.instance_prompt);
        page.type_text("pwd\n");
        page.await_text("1 line queued");
        page.await_text(LOAD_ERROR);

        page.site().clear_fault();
        page.click("Try again");
        page.await_text("/home/ec2-user");
        assert!(!page.text().contains(LOAD_ERROR), "after {fault:?}");
    }
}

#[test]
fn saved_lab_is_untouched_until_its_chunks_load() {
    let page = Page::start_nonblocking();
    page.goto_nonblocking(LINUX.route);
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    await_saved(&page, "sessions");

    page.clear_app_cache();
    let before = page.records();
    page.site().set_fault(ANY_CHUNK, Fault::Status(500));
    page.goto_nonblocking(LINUX.route);
    page.await_text(LOAD_ERROR);
    assert_eq!(page.records(), before);

    page.site().clear_fault();
    page.click("Try again");
    page.await_prompt(LINUX.instance_prompt);
}

#[test]
fn lesson_with_staged_commands_waits_for_chunks() {
    let page = Page::start_nonblocking();
    page.site().set_fault(ANY_CHUNK, Fault::Hangs);
    page.goto_nonblocking("#/lesson/audit-log");
    page.await_text("Loading…");
    assert_eq!(page.prompt(), None);

    page.site().clear_fault();
    page.await_prompt(LINUX.laptop_prompt);
}

#[test]
fn large_modules_are_compiled_off_the_main_thread() {
    let page = Page::start_nonblocking();
    page.add_init_script(
        "const { compile } = WebAssembly;
        WebAssembly.compile = bytes => {
            window.largest = Math.max(window.largest ?? 0, bytes.byteLength);
            return compile(bytes);
        };",
    );
    page.goto_nonblocking("#/sandbox");
    page.await_prompt(LINUX.instance_prompt);
    page.type_text("jq -n '111 * 111'\n");
    page.await_text("12321");

    let largest: usize = page.eval("window.largest");
    assert!(largest < 1_000_000, "{largest} bytes");
}

#[test]
fn chunks_are_verified_with_or_without_workers_and_web_crypto() {
    // This is a valid, empty module, so only the hash check can reject it.
    let replacement = Fault::Body("\0asm\x01\0\0\0");
    for script in ["", "delete window.Worker", "delete Crypto.prototype.subtle"] {
        let page = Page::start_nonblocking();
        page.add_init_script(script);
        page.site().set_fault(REST_CHUNK, replacement);
        page.goto_nonblocking("#/sandbox");
        page.await_prompt(LINUX.instance_prompt);
        page.type_text("jq -n '111 * 111'\n");
        page.await_text(LOAD_ERROR);

        page.site().clear_fault();
        page.click("Try again");
        page.await_text("12321");
    }
}

#[test]
fn a_runbooks_practice_lab_loads_on_demand_and_survives_a_reload() {
    let page = Page::open("#/runbook/tear-down");
    page.await_button("Clear runbook");
    page.await_chunks();
    let has_teaching_chunk = "performance.getEntriesByType('resource')
        .some(({ name }) => name.includes('-later-teaching-'))";
    assert!(!page.eval::<bool>(has_teaching_chunk));

    page.click("Practice in the lab");
    page.await_button("Check off");
    page.click("Check off");
    page.await_text("Step 2 of 23");
    page.reload();
    page.await_text("Step 2 of 23");
    page.assert_no_errors();
}

#[test]
fn only_the_teaching_chunk_has_the_text_of_the_guides() {
    let guide = include_str!("../../../../docs/instructors.md");
    let text = guide.lines().max_by_key(|line| line.len()).unwrap();
    let holders: Vec<_> = fs::read_dir(dist_dir())
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .filter(|path| path.extension().is_some_and(|it| it == "wasm"))
        .filter(|path| String::from_utf8_lossy(&fs::read(path).unwrap()).contains(text))
        .map(|path| path.display().to_string())
        .collect();
    assert!(
        matches!(&holders[..], [only] if only.contains("-later-teaching-")),
        "{holders:?}"
    );
}
