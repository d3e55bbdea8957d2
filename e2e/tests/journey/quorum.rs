//! Quorum and two-factor authentication, using keys generated with the emulated `openssl`.
//!
//! Most of these tests run an HSM tool in the second terminal and sign tokens in the first.

use crate::{
    lesson::{CLI_PROMPT, CMU_PROMPT, CONFIRM_PROMPT, LINUX, RETRY_PROMPT},
    page::Page,
};

/// CMU's prompt while it waits for the signed two-factor authentication file.
const FILE_PROMPT: &str = "Enter filename:";

fn open_cmu_terminal(page: &Page) {
    page.click("Open another terminal");
    run_in_tool(page, LINUX.cmu_command, CMU_PROMPT);
}

/// Enters a line in the HSM tool running in the second terminal, waits for `prompt`, and returns
/// the new output. If a change fails, CMU shows [`RETRY_PROMPT`] instead of its main prompt.
#[track_caller]
fn run_in_tool(page: &Page, line: &str, prompt: &str) -> String {
    page.click("Terminal 2");
    let previous_length: usize = page.eval("page.output('Terminal 2').length");
    page.with_element("named('Terminal 2 input')", async |input| {
        input.focus().await
    });
    page.submit_at_focus(line);

    let new_output = format!(
        "page.prompt('Terminal 2')?.endsWith({prompt:?})
            && page.output('Terminal 2').slice({previous_length}) || null"
    );
    page.wait_for(&format!("the prompt {prompt:?} after {line:?}"), || {
        page.eval::<Option<String>>(&new_output)
    })
}

#[track_caller]
fn run_in_shell(page: &Page, lines: &[&str]) {
    page.click("Client instance");
    for line in lines {
        page.run(line, LINUX.instance_prompt);
    }
}

/// Checks that creating a user requires approval. Then gets a quorum token, signs it as both
/// officers, and uses it to create the user. `officer2` must already be logged in to CMU.
fn approve_in_cmu(page: &Page) {
    run_in_tool(page, "createUser CU user2 password", CONFIRM_PROMPT);
    run_in_tool(page, "y", RETRY_PROMPT);
    run_in_tool(page, "A", CMU_PROMPT);

    run_in_tool(page, "getToken 3 officer2 t", CMU_PROMPT);

    let sign =
        |officer| format!("openssl dgst -sha256 -sign officer{officer}.key -out t.sig{officer} t");
    let approver = |officer| {
        format!(
            "Approver Type = 2;\\nApprover Name = officer{officer};\\n\
             Approval File = t.sig{officer};\\n"
        )
    };
    let approval = format!(
        "printf 'Multi Token File Path = t;\\nToken File Path = ;\\n\
         Number of Approvals = 2;\\n{}{}' > approval.txt",
        approver(1),
        approver(2)
    );
    run_in_shell(page, &[&sign(1), &sign(2), &approval]);

    run_in_tool(page, "approveToken approval.txt", CMU_PROMPT);
    run_in_tool(page, "createUser CU user2 password", CONFIRM_PROMPT);
    run_in_tool(page, "y", CMU_PROMPT);
    page.await_in_users_tab("user2");
}

/// Runs the full quorum workflow: two officers generate and register keys, enable quorum
/// authentication, and approve a new user. `page` must show the sandbox with the `quorum` preset.
pub(crate) fn complete_quorum_workflow(page: &Page) {
    page.await_prompt(LINUX.instance_prompt);
    open_cmu_terminal(page);

    for (officer, password) in [("officer1", "password1"), ("officer2", "password2")] {
        let generate_key = format!("openssl genrsa -out {officer}.key 2048");
        let export_public_key = format!("openssl rsa -in {officer}.key -pubout -out {officer}.pub");
        let sign = format!("openssl dgst -sha256 -sign {officer}.key -out reg.sig reg");
        run_in_shell(
            page,
            &[&generate_key, &export_public_key, "echo token > reg", &sign],
        );

        run_in_tool(
            page,
            &format!("loginHSM CO {officer} {password}"),
            CMU_PROMPT,
        );
        run_in_tool(
            page,
            &format!("registerQuorumPubKey CO {officer} reg reg.sig {officer}.pub"),
            CONFIRM_PROMPT,
        );
        run_in_tool(page, "y", CMU_PROMPT);
    }

    run_in_tool(page, "setMValue 3 2", CONFIRM_PROMPT);
    run_in_tool(page, "y", CMU_PROMPT);

    approve_in_cmu(page);
    page.assert_no_errors();
}

/// A command that creates the `sign.sh` script. `sign.sh KEY FILE` signs every token in a CloudHSM
/// CLI token file.
const CREATE_SIGN_SCRIPT: &str = "printf '%s\\n' \
    'for t in $(jq -r \".tokens[].unsigned\" $2); do' \
    's=$(echo $t | base64 -d | openssl pkeyutl -sign -inkey $1 -pkeyopt digest:sha256 \
        | base64 -w0)' \
    'jq --arg t $t --arg s $s \"(.tokens[] | select(.unsigned == \\$t)).signed = \\$s\" $2 > new \
        && mv new $2' \
    'done' > sign.sh";

/// Runs a command in `cloudhsm-cli` in the second terminal, and checks its `error_code`.
#[track_caller]
fn run_in_cli(page: &Page, line: &str, error_code: u8) {
    let output = run_in_tool(page, line, CLI_PROMPT);
    assert!(
        output.contains(&format!("\"error_code\": {error_code}")),
        "{output}"
    );
}

#[test]
#[ignore = "runs in `make test-long`"]
fn quorum_configured_in_cloudhsm_cli_works_in_both_tools() {
    let page = Page::open("#/sandbox?preset=quorum");
    page.await_prompt(LINUX.instance_prompt);
    page.click("Open another terminal");
    run_in_tool(
        &page,
        "/opt/cloudhsm/bin/cloudhsm-cli interactive",
        CLI_PROMPT,
    );
    run_in_shell(&page, &[CREATE_SIGN_SCRIPT]);

    let login_command = |officer: &str| {
        format!("login --username officer{officer} --role admin --password password{officer}")
    };
    for officer in ["1", "2"] {
        run_in_cli(&page, &login_command(officer), 0);
        run_in_cli(
            &page,
            "quorum token-sign generate --service registration --token r",
            0,
        );

        let generate_key = format!("openssl genrsa -out officer{officer}.key 2048");
        let export_public_key =
            format!("openssl rsa -in officer{officer}.key -pubout -out officer{officer}.pub");
        let sign = format!("bash sign.sh officer{officer}.key r");
        run_in_shell(&page, &[&generate_key, &export_public_key, &sign]);

        let register = "user change-quorum token-sign register --public-key";
        run_in_cli(
            &page,
            &format!("{register} officer{officer}.pub --signed-token r"),
            0,
        );
        run_in_cli(&page, "logout", 0);
    }

    run_in_cli(&page, &login_command("1"), 0);
    run_in_cli(
        &page,
        "quorum token-sign set-quorum-value --service user --value 2",
        0,
    );
    run_in_cli(
        &page,
        "quorum token-sign generate --service user --token t",
        0,
    );

    let sign = "for i in 1 2; do jq -r .token t | base64 -d \
                | openssl pkeyutl -sign -inkey officer$i.key -pkeyopt digest:sha256 \
                | base64 -w0 > sig$i; done";
    let approve = "jq --arg a $(cat sig1) --arg b $(cat sig2) \
                   '.signatures = [{username: \"officer1\", signature: $a}, \
                   {username: \"officer2\", signature: $b}]' t > approved";
    run_in_shell(&page, &[sign, approve]);

    let create = "user create --username user1 --role crypto-user --password password1";
    run_in_cli(&page, create, 1);
    run_in_cli(&page, &format!("{create} --approval approved"), 0);
    run_in_tool(&page, "quit", LINUX.instance_prompt);

    run_in_tool(&page, LINUX.cmu_command, CMU_PROMPT);
    run_in_tool(&page, "loginHSM CO officer2 password2", CMU_PROMPT);
    approve_in_cmu(&page);
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn officer_logs_in_with_two_factor_authentication() {
    let page = Page::open("#/sandbox?preset=single");
    page.await_prompt(LINUX.instance_prompt);
    open_cmu_terminal(&page);
    run_in_tool(&page, "loginHSM CO admin co12345", CMU_PROMPT);
    run_in_tool(
        &page,
        "createUser CO kim password1 -2fa authdata",
        CONFIRM_PROMPT,
    );
    run_in_tool(&page, "y", FILE_PROMPT);

    let sign = [
        "jq -r '.Data[0].Digest' authdata | base64 -d > digest",
        "openssl pkeyutl -sign -inkey kim.key -pkeyopt digest:sha256 -in digest \
         | base64 -w0 > signature",
        "jq --arg s \"$(cat signature)\" --arg k \"$(cat kim.pub)\" \
         '.Data[0].Signature = $s | .PublicKey = $k' authdata > new",
        "mv new authdata",
    ];
    run_in_shell(
        &page,
        &[
            "openssl genrsa -out kim.key 2048",
            "openssl rsa -in kim.key -pubout -out kim.pub",
        ],
    );
    run_in_shell(&page, &sign);
    run_in_tool(&page, "", CMU_PROMPT);

    run_in_tool(&page, "logoutHSM", CMU_PROMPT);
    run_in_tool(
        &page,
        "loginHSM CO kim password1 -2fa authdata",
        FILE_PROMPT,
    );
    run_in_shell(&page, &sign);
    run_in_tool(&page, "", CMU_PROMPT);
    page.await_in_users_tab("kim logged in");
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn show_me_pauses_for_learner_passphrase() {
    let passphrase = "my-own-one";
    let page = Page::open("#/lesson/quorum-first-time");
    page.click("Connect to the client instance");
    page.await_prompt(LINUX.instance_prompt);
    page.paste(&format!(
        "openssl genrsa -aes256 -out officer1.key 2048\n{passphrase}\n{passphrase}\n"
    ));

    for step in ["public-key", "sign"] {
        page.wait_until(step, || page.current_steps() == [step]);
        page.click("Show me");
        page.await_text("Your turn");
        page.wait_until("the prompt to have focus", || page.input().focused);

        // `openssl` prompts again if the passphrase is too short.
        page.type_line("x");
        page.await_text("Your turn");
        page.submit_at_focus(passphrase);
    }

    page.wait_until("the login step", || page.current_steps() == ["log-in"]);
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn show_me_points_to_recovery_in_other_terminal() {
    let page = Page::open("#/lesson/second-officer");
    page.click("Connect to the client instance");
    page.await_prompt(LINUX.instance_prompt);
    open_cmu_terminal(&page);
    run_in_tool(&page, "loginHSM CO admin co12345", CMU_PROMPT);
    run_in_tool(&page, "createUser CO kim password1", CONFIRM_PROMPT);
    run_in_tool(&page, "y", CMU_PROMPT);
    run_in_tool(&page, "changePswd CO kim password1", CONFIRM_PROMPT);
    run_in_tool(&page, "y", CMU_PROMPT);

    // Lock out the admin while the second terminal is still logged in.
    page.click("Client instance");
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.run("loginHSM CO kim password1", CMU_PROMPT);
    for _ in 0..6 {
        page.run("loginHSM CO admin wrong-1", CMU_PROMPT);
    }

    page.click("Skip the question");
    page.click("Show me");
    page.await_text("Log out in the other terminal first.");
    assert!(!page.text().contains("can't unlock anyone from here"));
}
