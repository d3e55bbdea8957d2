//! Tests quorum authentication in CMU, using real RSA signatures.
//!
//! The submodules cover quorum in CloudHSM CLI and two-factor authentication (2FA). They share the
//! fixtures defined here.

mod cli;
mod two_factor;

use base64::{Engine, prelude::BASE64_STANDARD};
use dojo_cluster::{
    hsm::{Client, Token},
    inferred::{BAD_APPROVAL_FILE, BAD_SIGNATURE, FILE_NOT_OPENED, NO_SUCH_TOKEN, fill},
};
use dojo_lesson::{Fact, Goal};
use dojo_world::Preset;
use serde_json::Value;

use crate::{
    support::{
        StandaloneTool, Terminal, load_lab, read_instance_file,
        world_builder::{HOME, write_file},
    },
    tools::{
        helpers::rejection_reasons,
        signing::{public_key, sign_digest, signature},
    },
};

fn write_home_file(terminal: &mut Terminal, name: &str, bytes: &[u8]) {
    let mut world = terminal.lab.world().clone();
    write_file(&mut world, &format!("{HOME}/{name}"), bytes);
    terminal.lab.set_world(world);
}

fn read_home_file(terminal: &Terminal, name: &str) -> Vec<u8> {
    read_instance_file(terminal.lab.world(), &format!("{HOME}/{name}")).unwrap()
}

/// Clears the screen, types `lines`, and returns the screen, including echoed input and prompts.
fn screen_after(terminal: &mut Terminal, lines: &[&str]) -> String {
    terminal.screen.clear();
    terminal.play(lines);
    terminal.screen.clone()
}

/// Registers an officer's quorum key and returns the screen. The officer must be logged in to CMU.
fn register_key(terminal: &mut Terminal, officer: usize) -> String {
    write_home_file(terminal, "registration", b"token to be signed\n");
    write_home_file(
        terminal,
        "registration.sig",
        &signature(officer, b"token to be signed\n"),
    );
    write_home_file(
        terminal,
        &format!("officer{officer}.pub"),
        &public_key(officer),
    );

    let name = format!("officer{officer}");
    screen_after(
        terminal,
        &[
            &format!("registerQuorumPubKey CO {name} registration registration.sig {name}.pub"),
            "y",
        ],
    )
}

/// Logs in as each officer from 1 through `officers` and registers that officer's quorum key.
fn register_keys(terminal: &mut Terminal, officers: usize) {
    for officer in 1..=officers {
        terminal.play(&[format!("loginHSM CO officer{officer} password{officer}")]);
        let screen = register_key(terminal, officer);
        let end = "registerQuorumPubKey success on server 0(10.0.2.14)\n\
                   registerQuorumPubKey success on server 1(10.0.1.4)\naws-cloudhsm>";
        assert!(screen.ends_with(end), "{screen}");
    }
}

/// Signs `officer1.token` as each of `officers`, runs `approveToken` with the signatures, and
/// returns the screen.
fn approve(terminal: &mut Terminal, officers: &[usize]) -> String {
    let token = read_home_file(terminal, "officer1.token");
    let mut text = "Multi Token File Path = officer1.token;\nToken File Path = ;\n\n".to_owned();
    text += &format!("Number of Approvals = {};\n", officers.len());
    for officer in officers {
        write_home_file(
            terminal,
            &format!("sig{officer}"),
            &signature(*officer, &token),
        );
        text += &format!(
            "\nApprover Type = 2; # 2 for CO, 1 for CU\nApprover Name = officer{officer};\n\
             Approval File = sig{officer};\n"
        );
    }
    write_home_file(terminal, "approval.txt", text.as_bytes());
    screen_after(terminal, &["approveToken approval.txt"])
}

/// Starts CMU as `officer1`, with a 2-of-2 quorum for user management and an unapproved token in
/// `officer1.token`.
pub(crate) fn with_token() -> Terminal {
    let mut terminal = Terminal::cmu(Preset::Quorum);
    register_keys(&mut terminal, 2);
    terminal.play(&[
        "loginHSM CO officer1 password1",
        "setMValue 3 2",
        "y",
        "getToken 3 officer1 officer1.token",
    ]);
    terminal
}

/// Starts CMU and registers a key for `officer1` on the first HSM only. Registers a 2FA key if
/// `second_factor` is `true`, or a quorum key otherwise.
pub(crate) fn with_keys_on_one_hsm(second_factor: bool) -> Terminal {
    let mut terminal = Terminal::cmu(Preset::Quorum);
    terminal.play(&["loginHSM CO officer1 password1", "server 0"]);
    if second_factor {
        terminal.play(&["changePswd CO officer1 password1 -2fa authdata", "y"]);
        sign_authdata(&mut terminal, 1);
        terminal.play(&[""]);
    } else {
        register_key(&mut terminal, 1);
    }
    terminal
}

/// Fills in CMU's `authdata` file with an officer's public key and a signature for each digest.
fn sign_authdata(terminal: &mut Terminal, officer: usize) {
    let text = String::from_utf8(read_home_file(terminal, "authdata")).unwrap();
    let mut data: Value = serde_json::from_str(&text).unwrap();
    data["PublicKey"] = String::from_utf8(public_key(officer)).unwrap().into();
    for entry in data["Data"].as_array_mut().unwrap() {
        entry["Signature"] = sign_base64(officer, &entry["Digest"]).into();
    }
    write_home_file(terminal, "authdata", data.to_string().as_bytes());
}

/// Signs a base64-encoded digest and returns the signature in base64.
fn sign_base64(officer: usize, digest: &Value) -> String {
    let digest = BASE64_STANDARD.decode(digest.as_str().unwrap()).unwrap();
    BASE64_STANDARD.encode(sign_digest(officer, digest))
}

/// Signs every token in a CloudHSM CLI token file.
fn sign_tokens(terminal: &mut Terminal, name: &str, officer: usize) {
    let mut file: Value = serde_json::from_slice(&read_home_file(terminal, name)).unwrap();
    for token in file["tokens"].as_array_mut().unwrap() {
        token["signed"] = sign_base64(officer, &token["unsigned"]).into();
    }
    write_home_file(terminal, name, file.to_string().as_bytes());
}

fn cli_response(terminal: &mut Terminal, lines: &[&str]) -> String {
    let screen = screen_after(terminal, lines);
    screen[screen.find('{').unwrap_or(0)..]
        .trim_end_matches("aws-cloudhsm > ")
        .to_owned()
}

/// Returns the JSON that CloudHSM CLI prints after a successful command for the admin `name`.
fn admin_response(name: &str) -> String {
    let template = "{\n  \"error_code\": 0,\n  \"data\": {\n    \"username\": \"NAME\",\n    \
                    \"role\": \"admin\"\n  }\n}\n";
    template.replace("NAME", name)
}

fn not_opened(path: &str) -> String {
    fill(FILE_NOT_OPENED, &[("path", path)])
}

#[test]
fn two_approvals_authorize_create_user() {
    let mut terminal = Terminal::cmu(Preset::Quorum);
    register_keys(&mut terminal, 2);
    let setting = screen_after(
        &mut terminal,
        &[
            "loginHSM CO officer1 password1",
            "setMValue 3 2",
            "y",
            "getMValue 3",
        ],
    );
    assert!(
        setting.contains("aws-cloudhsm>setMValue 3 2\n****"),
        "{setting}"
    );
    assert!(
        setting.ends_with(
            "Setting M Value(2) for 3 on 2 nodes\n\
             setMValue success on server 0(10.0.2.14)\n\
             setMValue success on server 1(10.0.1.4)\n\
             aws-cloudhsm>getMValue 3\n\
             MValue of service 3[USER_MGMT] on server 0 : [2]\n\
             MValue of service 3[USER_MGMT] on server 1 : [2]\naws-cloudhsm>"
        ),
        "{setting}"
    );

    let screen = screen_after(&mut terminal, &["createUser CU user1 password", "y", "A"]);
    assert!(
        screen.contains(
            "createUser failed: RET_MXN_AUTH_FAILED\n\
             creating user on server 0(10.0.2.14) failed\n\nRetry"
        ),
        "{screen}"
    );

    let token = screen_after(&mut terminal, &["getToken 3 officer1 officer1.token"]);
    assert_eq!(
        token,
        "getToken 3 officer1 officer1.token\n\
         getToken success on server 0(10.0.2.14)\n\
         Token:\nId:1\nService:3\nNode:1\nKey Handle:0\nUser:officer1\n\
         getToken success on server 1(10.0.1.4)\n\
         Token:\nId:1\nService:3\nNode:0\nKey Handle:0\nUser:officer1\naws-cloudhsm>"
    );
    assert_eq!(read_home_file(&terminal, "officer1.token").len(), 160);

    assert_eq!(
        approve(&mut terminal, &[1, 2]),
        "approveToken approval.txt\n\
         approveToken success on server 0(10.0.2.14)\n\
         approveToken success on server 1(10.0.1.4)\naws-cloudhsm>"
    );

    let created = screen_after(&mut terminal, &["createUser CU user1 password", "y"]);
    assert!(
        created.ends_with("createUser success on server 1(10.0.1.4)\naws-cloudhsm>"),
        "{created}"
    );
    let listed = screen_after(&mut terminal, &["listTokens"]);
    assert!(
        listed.ends_with("Num of tokens = 0\n\nlistTokens success\naws-cloudhsm>"),
        "the token should be consumed: {listed}"
    );
}

#[test]
fn approve_token_names_each_missing_file() {
    let mut terminal = Terminal::cmu(Preset::Quorum);
    terminal.play(&["loginHSM CO officer1 password1"]);
    let text = "Multi Token File Path = t;\n\
                Token File Path = ;\nNumber of Approvals = 1;\nApprover Type = 2;\n\
                Approver Name = officer1;\nApproval File = s;\n";
    // Each case creates one more file, and CMU reports the next missing file.
    for (name, bytes, missing) in [
        ("none", b"".as_slice(), "a"),
        ("a", text.as_bytes(), "t"),
        ("t", b"token", "s"),
    ] {
        write_home_file(&mut terminal, name, bytes);
        let screen = screen_after(&mut terminal, &["approveToken a"]);
        assert_eq!(
            screen,
            format!("approveToken a\n{}\naws-cloudhsm>", not_opened(missing))
        );
    }
}

#[test]
fn failed_get_token_writes_no_file() {
    let mut terminal = Terminal::cmu(Preset::Quorum);
    let screen = screen_after(
        &mut terminal,
        &["loginHSM CO officer1 password1", "getToken 3 officer1 t"],
    );
    assert!(screen.contains("getToken failed"), "{screen}");
    assert!(read_instance_file(terminal.lab.world(), &format!("{HOME}/t")).is_err());
}

#[test]
fn registration_token_is_limited_to_245_bytes() {
    for (length, end) in [(245, "success on server 1(10.0.1.4)"), (246, "failed")] {
        let mut terminal = Terminal::cmu(Preset::Quorum);
        let token = vec![b'x'; length];
        write_home_file(&mut terminal, "token", &token);
        write_home_file(&mut terminal, "token.sig", &signature(1, &token));
        write_home_file(&mut terminal, "key.pem", &public_key(1));
        let register = "registerQuorumPubKey CO officer1 token token.sig key.pem";
        let screen = screen_after(
            &mut terminal,
            &["loginHSM CO officer1 password1", register, "y"],
        );
        assert!(
            screen.contains(&format!("registerQuorumPubKey {end}")),
            "{screen}"
        );
    }
}

#[test]
fn too_few_approvals_are_reported_to_lessons() {
    let mut world = with_token().lab.world().clone();
    let mut tool = StandaloneTool::start_cmu(Client(7), &mut world);
    tool.enter(&mut world, "loginHSM CO officer1 password1");
    tool.enter(&mut world, "getToken 3 officer1 t");

    let sig = signature(1, &read_instance_file(&world, "t").unwrap());
    write_file(&mut world, "/sig", &sig);
    let text = "Multi Token File Path = t;\n\
                Token File Path = ;\nNumber of Approvals = 1;\nApprover Type = 2;\n\
                Approver Name = officer1;\nApproval File = sig;\n";
    write_file(&mut world, "/approval.txt", text.as_bytes());

    tool.enter(&mut world, "approveToken approval.txt");
    assert_eq!(
        rejection_reasons(&tool)[0],
        "approval-too-few",
        "{}",
        tool.printed
    );
}

#[test]
fn has_token_fact_checks_service_and_approvals() {
    let mut terminal = with_token();
    let has_token = |terminal: &Terminal, service, approvals| {
        Goal::Fact(Fact::HasToken { service, approvals }).is_met(&terminal.scene(), &|_| false)
    };
    assert_eq!(
        [(3, 0), (3, 1), (4, 0)].map(|(service, minimum)| has_token(&terminal, service, minimum)),
        [true, false, false]
    );
    approve(&mut terminal, &[1, 2]);
    assert_eq!(
        [2, 3].map(|minimum| has_token(&terminal, 3, minimum)),
        [true, false]
    );
}

#[test]
fn del_token_deletes_by_id() {
    let mut terminal = with_token();
    terminal.play(&["getToken 3 officer1 officer1.token"]);
    let error = &format!("delToken failed: {NO_SUCH_TOKEN}");
    assert!(screen_after(&mut terminal, &["delToken 3"]).contains(error));
    assert!(
        screen_after(&mut terminal, &["delToken 1"])
            .ends_with("delToken success on server 1(10.0.1.4)\naws-cloudhsm>")
    );
    assert!(screen_after(&mut terminal, &["delToken 1"]).contains(error));

    let nodes = terminal.cluster().nodes();
    let remaining: Vec<Vec<_>> = nodes
        .iter()
        .map(|node| node.hsm().tokens().iter().map(Token::id).collect())
        .collect();
    assert_eq!(remaining, [[2], [2]]);
}

fn approval_count(terminal: &Terminal) -> usize {
    let nodes = terminal.cluster().nodes();
    nodes
        .iter()
        .flat_map(|node| node.hsm().tokens())
        .map(|token| token.approvers().len())
        .sum()
}

/// Prepares valid approvals from officers 1 and 2, lets `change` tamper with the files, and runs
/// `approveToken`. Returns the first line of its output and the number of approvals on the HSMs.
fn approve_after(change: impl FnOnce(&mut Terminal)) -> (String, usize) {
    let mut terminal = with_token();
    // These `approve` calls are only here to write the signature files and an `approval.txt` for
    // officer 2. The HSMs reject both attempts, so no approvals are recorded.
    approve(&mut terminal, &[1, 3]);
    approve(&mut terminal, &[2]);
    let text = read_home_file(&terminal, "approval.txt");
    let text = String::from_utf8(text)
        .unwrap()
        .replace("Approvals = 1", "Approvals = 2");
    let first = "\nApprover Type = 2;\nApprover Name = officer1;\nApproval File = sig1;\n";
    write_home_file(&mut terminal, "approval.txt", (text + first).as_bytes());

    change(&mut terminal);
    let printed = screen_after(&mut terminal, &["approveToken approval.txt"]);
    (
        printed.lines().nth(1).unwrap().to_owned(),
        approval_count(&terminal),
    )
}

/// A function that tampers with the files that `approveToken` reads.
type Tamper = Box<dyn FnOnce(&mut Terminal)>;

fn overwrite(name: &'static str, bytes: Vec<u8>) -> Tamper {
    Box::new(move |terminal| write_home_file(terminal, name, &bytes))
}

fn edit_approval_file(from: &'static str, to: &'static str) -> Tamper {
    Box::new(move |terminal| {
        let text = String::from_utf8(read_home_file(terminal, "approval.txt")).unwrap();
        assert!(text.contains(from), "{text}");
        write_home_file(terminal, "approval.txt", text.replace(from, to).as_bytes());
    })
}

#[test]
fn invalid_approvals_are_rejected_and_change_nothing() {
    assert_eq!(
        approve_after(|_| {}),
        ("approveToken success on server 0(10.0.2.14)".to_owned(), 4)
    );

    let bad_signature = &format!("approveToken failed: {BAD_SIGNATURE}");
    let no_token = &format!("approveToken failed: {NO_SUCH_TOKEN}");
    let no_user = "approveToken failed: HSM Error: This user doesn't exist";
    let malformed = BAD_APPROVAL_FILE;
    let no_file = &not_opened("none");
    let cases: Vec<(Tamper, &str)> = vec![
        (
            overwrite("sig2", signature(2, b"another file")),
            bad_signature,
        ),
        (overwrite("sig2", Vec::new()), bad_signature),
        (overwrite("sig2", vec![0xff; 256]), bad_signature),
        (overwrite("sig2", vec![7; 60_000]), bad_signature),
        (
            Box::new(|terminal| {
                write_home_file(terminal, "sig2", &read_home_file(terminal, "sig1"));
            }),
            bad_signature,
        ),
        (
            Box::new(|terminal| {
                write_home_file(terminal, "sig2", &read_home_file(terminal, "sig2")[..255]);
            }),
            bad_signature,
        ),
        (overwrite("officer1.token", vec![0; 160]), no_token),
        (overwrite("officer1.token", Vec::new()), no_token),
        (overwrite("approval.txt", Vec::new()), malformed),
        (overwrite("approval.txt", vec![0xff, 0, 0xfe]), malformed),
        (
            edit_approval_file("Approvals = 2", "Approvals = 3"),
            malformed,
        ),
        (
            edit_approval_file("Approvals = 2", "Approvals = 1"),
            malformed,
        ),
        (edit_approval_file("Token File Path = ;\n", ""), malformed),
        (edit_approval_file("sig2;", "none;"), no_file),
        (
            edit_approval_file("Name = officer2", "Name = nobody"),
            no_user,
        ),
        (
            edit_approval_file("Name = officer2", "Name = officer4"),
            no_user,
        ),
        (
            edit_approval_file(
                "Type = 2;\nApprover Name = officer1",
                "Type = 1;\nApprover Name = officer1",
            ),
            no_user,
        ),
        (
            edit_approval_file(
                "Name = officer2;\nApproval File = sig2",
                "Name = officer1;\nApproval File = sig1",
            ),
            "approveToken failed: HSM Error: Invalid input data/params",
        ),
    ];
    for (number, (change, expected)) in cases.into_iter().enumerate() {
        assert_eq!(approve_after(change), (expected.to_owned(), 0), "{number}");
    }
}

#[test]
fn used_or_stale_token_cannot_be_approved() {
    let no_token = &format!("approveToken failed: {NO_SUCH_TOKEN}");
    let mut terminal = with_token();
    assert!(approve(&mut terminal, &[1, 2]).contains("approveToken success"));
    terminal.play(&["createUser CU user1 password", "y"]);
    assert!(
        screen_after(&mut terminal, &["approveToken approval.txt"]).contains(no_token),
        "createUser consumed the token"
    );

    terminal.play(&["getToken 3 officer1 officer1.token"]);
    terminal.play(&["logoutHSM", "loginHSM CO officer1 password1"]);
    assert!(
        approve(&mut terminal, &[1, 2]).contains(no_token),
        "the token belongs to an earlier login"
    );
    assert!(
        screen_after(&mut terminal, &["createUser CU user2 password", "y"])
            .contains("RET_MXN_AUTH_FAILED")
    );
}

#[test]
fn m_values_are_saved_only_when_a_quorum_is_set() {
    let plain = Terminal::sandbox(Preset::Quorum).lab.save();
    assert!(!plain.contains("m_values"), "{plain}");

    let mut terminal = Terminal::from_lab(load_lab(&with_token().lab.save()).unwrap());
    assert!(screen_after(&mut terminal, &["getMValue 3"]).contains("[2]"));
}

#[test]
fn changing_an_m_value_needs_quorum_approval() {
    let mut terminal = with_token();
    let failed = "setMValue failed: RET_MXN_AUTH_FAILED";
    assert!(
        screen_after(&mut terminal, &["setMValue 3 3", "y"]).contains(failed),
        "changing an M value needs an approved token"
    );

    assert!(
        screen_after(&mut terminal, &["setMValue 4 2", "y"])
            .contains("setMValue success on server 1(10.0.1.4)")
    );
    terminal.play(&["getToken 4 officer1 officer1.token"]);
    assert!(approve(&mut terminal, &[1, 2]).contains("approveToken success"));
    assert!(
        screen_after(&mut terminal, &["setMValue 3 3", "y"])
            .contains("setMValue success on server 1(10.0.1.4)")
    );
    assert!(
        screen_after(&mut terminal, &["setMValue 4 3", "y"]).contains(failed),
        "the previous setMValue consumed the token"
    );
}

#[test]
fn service_4_quorum_protects_the_first_m_value_of_another_service() {
    let mut terminal = Terminal::cmu(Preset::Quorum);
    register_keys(&mut terminal, 2);
    terminal.play(&["loginHSM CO officer1 password1", "setMValue 4 2", "y"]);
    assert!(
        screen_after(&mut terminal, &["setMValue 3 2", "y"])
            .contains("setMValue failed: RET_MXN_AUTH_FAILED")
    );
}
