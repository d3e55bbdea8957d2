//! A whole round of quorum authentication and a login with a second factor, with keys from the lab's own OpenSSL: the
//! utility in one terminal, the shell in another one.

use crate::{lesson::LINUX, page::Page};

/// Opens the utility in a second terminal.
fn open_utility(page: &Page) {
    page.click("Open another terminal");
    utility(page, LINUX.start, "aws-cloudhsm>");
}

/// Types a line into the utility, and waits until it has printed this after it.
#[track_caller]
fn utility(page: &Page, line: &str, expected: &str) {
    page.click("Terminal 2");
    let length: usize = page.ask("named('Terminal 2 output').textContent.length");
    page.element("named('Terminal 2 input')", async |input| {
        input.focus().await
    });
    page.submit_at_focus(line);
    let has_printed = format!(
        "(named('Terminal 2').textContent.slice({length}).includes({expected:?}) && named('Terminal 2 input').checkVisibility())"
    );
    page.wait_for(expected, || page.ask::<bool>(&has_printed).then_some(()));
}

/// Runs lines of the shell in the first terminal.
#[track_caller]
fn shell(page: &Page, lines: &[&str]) {
    page.click("Client instance");
    lines.iter().for_each(|line| page.run(line, LINUX.instance));
}

/// `officer2`, who is logged in, asks for a token, has it signed by two officers, and creates a user with it.
fn approve_in_cmu(page: &Page) {
    utility(page, "getToken 3 officer2 t", "User:officer2");
    let sign =
        |officer| format!("openssl dgst -sha256 -sign officer{officer}.key -out t.sig{officer} t");
    let approver = |officer| {
        format!(
            "Approver Type = 2;\\nApprover Name = officer{officer};\\nApproval File = t.sig{officer};\\n"
        )
    };
    let approval = format!(
        "printf 'Multi Token File Path = t;\\nToken File Path = ;\\nNumber of Approvals = 2;\\n{}{}' > approval.txt",
        approver(1),
        approver(2)
    );
    shell(page, &[&sign(1), &sign(2), &approval]);
    utility(
        page,
        "approveToken approval.txt",
        "approveToken success on server 1(10.0.1.4)",
    );
    utility(page, "createUser CU user2 password", "(y/n)?");
    utility(page, "y", "createUser success on server 1(10.0.1.4)");
}

#[test]
fn two_officers_approve_a_user() {
    quorum_round(&Page::open("#/sandbox?preset=quorum"));
}

/// In the sandbox with a quorum: two officers make and register their keys, and approve a user.
pub fn quorum_round(page: &Page) {
    page.await_prompt(LINUX.instance);
    open_utility(page);
    for officer in ["officer1", "officer2"] {
        let key = format!("openssl genrsa -out {officer}.key 2048");
        let public = format!("openssl rsa -in {officer}.key -pubout -out {officer}.pub");
        let sign = format!("openssl dgst -sha256 -sign {officer}.key -out reg.sig reg");
        shell(page, &[&key, &public, "echo token > reg", &sign]);
        utility(
            page,
            &format!("loginHSM CO {officer} password{}", &officer[7..]),
            "success on server 1(10.0.1.4)",
        );
        utility(
            page,
            &format!("registerQuorumPubKey CO {officer} reg reg.sig {officer}.pub"),
            "(y/n)?",
        );
        utility(
            page,
            "y",
            "registerQuorumPubKey success on server 1(10.0.1.4)",
        );
    }
    utility(page, "setMValue 3 2", "(y/n)?");
    utility(page, "y", "setMValue success on server 1(10.0.1.4)");
    utility(page, "createUser CU user1 password", "(y/n)?");
    utility(page, "y", "createUser failed: RET_MXN_AUTH_FAILED");
    utility(page, "A", "aws-cloudhsm>");
    approve_in_cmu(page);
    page.assert_quiet();
}

/// `sign.sh KEY FILE` signs each token of a file of CloudHSM CLI, as the lesson does.
const SIGN: &str = "printf '%s\\n' 'for t in $(jq -r \".tokens[].unsigned\" $2); do' \
    's=$(echo $t | base64 -d | openssl pkeyutl -sign -inkey $1 -pkeyopt digest:sha256 | base64 -w0)' \
    'jq --arg t $t --arg s $s \"(.tokens[] | select(.unsigned == \\$t)).signed = \\$s\" $2 > new && mv new $2' 'done' > sign.sh";

/// The officers register in CloudHSM CLI, and one of them creates a user there. Then CMU asks for a token, too: both
/// tools know the same keys and the same quorum.
#[test]
fn two_admins_approve_a_user_in_either_tool() {
    let page = Page::open("#/sandbox?preset=quorum");
    page.await_prompt(LINUX.instance);
    page.click("Open another terminal");
    utility(
        &page,
        "/opt/cloudhsm/bin/cloudhsm-cli interactive",
        "aws-cloudhsm >",
    );
    shell(&page, &[SIGN]);
    let log_in = |officer: &str| {
        format!("login --username officer{officer} --role admin --password password{officer}")
    };
    for officer in ["1", "2"] {
        utility(&page, &log_in(officer), "\"error_code\": 0");
        utility(
            &page,
            "quorum token-sign generate --service registration --token r",
            "\"error_code\": 0",
        );
        let key = format!("openssl genrsa -out officer{officer}.key 2048");
        let public =
            format!("openssl rsa -in officer{officer}.key -pubout -out officer{officer}.pub");
        shell(
            &page,
            &[
                &key,
                &public,
                &format!("bash sign.sh officer{officer}.key r"),
            ],
        );
        let register = "user change-quorum token-sign register --public-key";
        utility(
            &page,
            &format!("{register} officer{officer}.pub --signed-token r"),
            "\"error_code\": 0",
        );
        utility(&page, "logout", "\"error_code\": 0");
    }
    utility(&page, &log_in("1"), "\"error_code\": 0");
    utility(
        &page,
        "quorum token-sign set-quorum-value --service user --value 2",
        "\"error_code\": 0",
    );
    utility(
        &page,
        "quorum token-sign generate --service user --token t",
        "\"error_code\": 0",
    );
    let sign = "for i in 1 2; do jq -r .token t | base64 -d | openssl pkeyutl -sign -inkey officer$i.key \
                -pkeyopt digest:sha256 | base64 -w0 > sig$i; done";
    let approve = "jq --arg a $(cat sig1) --arg b $(cat sig2) '.signatures = [{username: \"officer1\", signature: $a}, \
                   {username: \"officer2\", signature: $b}]' t > approved";
    shell(&page, &[sign, approve]);
    let create = "user create --username user1 --role crypto-user --password password1";
    utility(&page, create, "\"error_code\": 1");
    utility(
        &page,
        &format!("{create} --approval approved"),
        "\"error_code\": 0",
    );
    utility(&page, "quit", LINUX.instance);
    utility(&page, LINUX.start, "aws-cloudhsm>");
    utility(
        &page,
        "loginHSM CO officer2 password2",
        "success on server 1(10.0.1.4)",
    );
    utility(&page, "getMValue 3", "on server 1 : [2]");
    approve_in_cmu(&page);
    page.assert_quiet();
}

#[test]
fn an_officer_logs_in_with_a_key() {
    let page = Page::open("#/sandbox?preset=single");
    page.await_prompt(LINUX.instance);
    open_utility(&page);
    utility(&page, "loginHSM CO admin co12345", "success on server 0");
    utility(&page, "createUser CO kim password1 -2fa authdata", "(y/n)?");
    utility(&page, "y", "Enter filename:");
    let sign = [
        "jq -r '.Data[0].Digest' authdata | base64 -d > digest",
        "openssl pkeyutl -sign -inkey kim.key -pkeyopt digest:sha256 -in digest | base64 -w0 > signature",
        "jq --arg s \"$(cat signature)\" --arg k \"$(cat kim.pub)\" '.Data[0].Signature = $s | .PublicKey = $k' authdata > new",
        "mv new authdata",
    ];
    shell(
        &page,
        &[
            "openssl genrsa -out kim.key 2048",
            "openssl rsa -in kim.key -pubout -out kim.pub",
        ],
    );
    shell(&page, &sign);
    utility(&page, "", "createUser success on server 0");
    utility(&page, "logoutHSM", "logoutHSM success");
    utility(
        &page,
        "loginHSM CO kim password1 -2fa authdata",
        "Enter filename:",
    );
    shell(&page, &sign);
    utility(&page, "", "loginHSM success on server 0");
    page.assert_quiet();
}

#[test]
fn show_me_waits_for_a_passphrase_of_the_learner_and_goes_on() {
    let (page, own) = (Page::open("#/lesson/quorum-first-time"), "my-own-one");
    page.click("Connect to the client instance");
    page.await_prompt(LINUX.instance);
    page.paste(&format!(
        "openssl genrsa -aes256 -out officer1.key 2048\n{own}\n{own}\n"
    ));
    for step in ["public-key", "sign"] {
        page.wait_for(step, || (page.current_steps() == [step]).then_some(()));
        page.click("Show me");
        page.await_text("Your turn");
        page.wait_for("the focus at the prompt", || {
            page.entry().focused.then_some(())
        });
        // After too short a passphrase `openssl` asks again.
        page.type_line("x");
        page.await_text("Your turn");
        page.submit_at_focus(own);
    }
    page.wait_for("a checked signature", || {
        (page.current_steps() == ["log-in"]).then_some(())
    });
    page.assert_quiet();
}

#[test]
fn show_me_names_the_way_on_in_another_terminal() {
    let page = Page::open("#/lesson/second-officer");
    page.click("Connect to the client instance");
    page.await_prompt(LINUX.instance);
    open_utility(&page);
    utility(&page, "loginHSM CO admin co12345", "success");
    utility(&page, "createUser CO kim password1", "(y/n)?");
    utility(&page, "y", "createUser success");
    page.click("Client instance");
    let lines = [
        [LINUX.start, "loginHSM CO kim password1"].as_slice(),
        &["loginHSM CO admin wrong-1"; 6],
    ]
    .concat();
    lines
        .into_iter()
        .for_each(|line| page.run(line, "aws-cloudhsm>"));
    page.click("Show me");
    page.await_text("Log out in the other terminal first.");
    assert!(!page.text().contains("can't unlock anyone from here"));
}
