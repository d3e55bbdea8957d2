//! Searches the terminal's output.

use crate::{
    lesson::{CMU_PROMPT, LINUX},
    page::Page,
    steps_in_view::open_without_delays,
};

/// The text of the current match, if all of it is inside the terminal's viewport.
const VISIBLE_MATCH: &str = "(([range], scroller) => {
    if (!range) return null;
    const [match, view] = [range, scroller].map(it => it.getBoundingClientRect());
    const isInView = match.top >= view.top && match.bottom <= view.bottom
        && match.left >= view.left && match.right <= view.right;
    return isInView ? range.toString() : null;
})(CSS.highlights.get('found-now') ?? [], document.querySelector('.scroller'))";

/// Pastes `query` into the search field, and waits for the match to be in view and stay there.
#[track_caller]
fn assert_finds(page: &Page, query: &str) {
    page.execute(
        "const field = document.querySelector('.find input');
        field.value = arguments[0];
        field.dispatchEvent(new Event('input', { bubbles: true }));",
        vec![query.into()],
    );
    let after_a_few_frames = format!(
        "(async () => {{
            for (let frame = 0; frame < 5; frame++) await new Promise(requestAnimationFrame);
            return {VISIBLE_MATCH};
        }})()"
    );
    page.wait_until(query, || {
        page.eval::<Option<String>>(&after_a_few_frames).as_deref() == Some(query)
    });
}

fn open_user_list() -> Page {
    let page = open_without_delays((900, 640));
    page.goto("#/sandbox?preset=activation");
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.run("listUsers", CMU_PROMPT);
    page
}

#[test]
#[ignore = "runs in `make test-long`"]
fn a_match_can_cross_a_prompt_a_command_and_a_password() {
    let page = open_user_list();
    page.run("loginHSM PRECO admin password", CMU_PROMPT);
    page.run("loginHSM CO admin -hpswd", "Enter password: ");
    page.click("Search");
    for query in [
        "loginHSM PRECO admin password",
        "2FA",
        "aws-cloudhsm>listUsers",
        "Enter password:",
    ] {
        assert_finds(&page, query);
    }
}

#[test]
#[ignore = "runs in `make test-long`"]
fn a_pasted_query_scrolls_to_a_match_in_restored_scrollback() {
    let page = open_user_list();
    page.run("quit", LINUX.instance_prompt);
    page.paste(&format!("{}echo last\n", "seq 8\n".repeat(150)));
    page.wait_until("the last line", || page.output().ends_with("\nlast"));
    page.reload();
    page.await_prompt(LINUX.instance_prompt);
    page.click("Search");
    assert_finds(&page, "app_user");
    page.await_button("Jump to latest");
}
