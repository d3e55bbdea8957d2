//! Uses the app while an imitation of the browser's translator rewrites the page.

use crate::{
    activation::open_lesson,
    lesson::{CMU_PROMPT, LINUX},
    page::Page,
    steps_in_view::{LAPTOP, open_without_delays},
};

const TRANSLATOR: &str = include_str!("translator.js");

/// The page's text, without what differs between labs: times, IDs, and the order of a quiz's options.
const TEXT: &str = r"['.pane-lesson', '.terminal', '.notes', '.cluster-header']
    .map(selector => document.querySelector(selector).textContent)
    .join('\n')
    .replace(document.querySelector('.question fieldset')?.textContent, '')
    .replace(/Last login.*|SHA256:\S+|\d+:\d\d|\d+ (seconds?|s|min)\b/g, '')";

pub(crate) fn translate(page: &Page) {
    page.execute(TRANSLATOR, Vec::new());
}

fn activation_lines() -> impl Iterator<Item = (String, &'static str)> {
    let connect = LINUX.connect_lines.iter();
    let mut lines: Vec<_> = connect
        .map(|(line, prompt)| ((*line).to_owned(), *prompt))
        .chain(LINUX.all_lines())
        .collect();
    // A mistake brings up a coach note.
    lines.insert(3, ("listusers".to_owned(), CMU_PROMPT));
    lines.into_iter()
}

fn open() -> Page {
    let page = open_lesson(&LINUX);
    page.await_chunks();
    page
}

#[test]
#[ignore = "runs in `make test-long`"]
fn the_activation_shows_the_same_text_while_it_is_translated() {
    let control = open();
    let page = open();
    translate(&page);
    for (line, prompt) in activation_lines() {
        control.run(&line, prompt);
        page.run(&line, prompt);
        page.wait_until(&format!("the same text after {line}"), || {
            page.eval::<String>(TEXT) == control.eval::<String>(TEXT)
        });
    }
    page.await_cluster_state("ACTIVE");
    page.await_all_steps_done();
    assert!(page.eval::<bool>("!!document.querySelector('#lesson-result-title font')"));
    page.assert_no_errors();
}

/// Lists the pieces of text that a translator would change, but that are an ID, an IP address, a
/// path, or an option.
const EXPOSED_LITERALS: &str = r"(() => {
    const literal = /^((cluster|hsm|sg|subnet|i)-[0-9a-z]{8,}|\d+(\.\d+){3}|\/opt\/\S+|--[a-z-]+|admin|CN_\w+|ACTIVE)$/;
    const walker = document.createTreeWalker(document.querySelector('main'), NodeFilter.SHOW_TEXT);
    const exposed = [];
    while (walker.nextNode()) {
        const { data, parentElement } = walker.currentNode;
        const isProse = parentElement.translate && !parentElement.matches('option');
        if (isProse && literal.test(data.trim())) exposed.push(parentElement.outerHTML);
    }
    return exposed;
})()";

#[test]
#[ignore = "runs in `make test-long`"]
fn commands_output_and_ids_are_marked_as_not_for_translation() {
    let page = open_without_delays(LAPTOP);
    let assert_marked = || assert_eq!(page.eval::<Vec<String>>(EXPOSED_LITERALS), [""; 0]);
    page.goto("#/sandbox?preset=keys");
    page.await_chunks();
    page.await_prompt(LINUX.instance_prompt);
    page.run("echo --verbose", LINUX.instance_prompt);
    let tabs = "document.querySelectorAll('.cluster-header [role=tab]')";
    for index in 0..page.eval::<usize>(&format!("{tabs}.length")) {
        page.execute(&format!("{tabs}[{index}].click()"), Vec::new());
        page.wait_until_js(
            "the tab",
            &format!("{tabs}[{index}].ariaSelected === 'true'"),
        );
        assert_marked();
    }

    for (route, text) in [
        (LINUX.route, "Connect to the client instance"),
        ("#/runbook/build-a-cluster", "Passes if"),
    ] {
        page.goto(route);
        page.await_text(text);
        assert_marked();
        assert!(page.eval::<bool>("document.querySelector('main h1').translate"));
    }
}
