//! Tests two-factor authentication, which CMU calls 2FA and CloudHSM CLI calls MFA.

use dojo_cluster::{
    cloud::Fault,
    hsm::Client,
    inferred::{BAD_AUTHENTICATION_DATA, TWO_FACTOR_ENABLED},
};
use dojo_lab::Input;
use dojo_world::{NodeChange, Preset, World};

use super::{
    admin_response, cli_response, register_key, screen_after, sign_authdata, sign_tokens,
    with_keys_on_one_hsm, write_home_file,
};
use crate::{
    support::{StandaloneTool, Terminal},
    tools::{
        helpers::{cli_error, rejection_reasons},
        signing::public_key,
    },
};

/// Starts CloudHSM CLI, logs in as `admin`, and enables MFA with officer 1's key. The password
/// changes to `password1`.
fn cli_with_mfa() -> Terminal {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    terminal.play(&["^start-cli"]);
    write_home_file(&mut terminal, "key.pem", &public_key(1));
    cli_response(
        &mut terminal,
        &["login --username admin --role admin --password co12345"],
    );

    let change = "user change-mfa token-sign --username admin --role admin \
                  --change-password password1 --token t";
    let screen = screen_after(&mut terminal, &[change]);
    assert!(
        screen.ends_with(
            "Enter signed token file path (press enter if same as the unsigned token file):"
        ),
        "{screen}"
    );

    sign_tokens(&mut terminal, "t", 1);
    let screen = screen_after(&mut terminal, &["t", "key.pem"]);
    assert!(
        screen.starts_with("t\n"),
        "the file paths should be echoed: {screen}"
    );
    assert!(
        screen.contains("key.pem\n{"),
        "the file paths should be echoed: {screen}"
    );
    assert!(screen.contains(&admin_response("admin")), "{screen}");

    let users = cli_response(&mut terminal, &["user list"]);
    let strategy = "[\n          {\n            \"strategy\": \"token-sign\",\n            \
                    \"status\": \"enabled\"\n          }\n        ]";
    assert!(
        users.contains(&format!(
            "\"mfa\": {strategy},\n        \"quorum\": {strategy},\n"
        )),
        "{users}"
    );
    terminal
}

#[test]
fn cmu_login_requires_a_signature_from_the_registered_key() {
    let mut terminal = Terminal::cmu(Preset::Single);
    let created = screen_after(
        &mut terminal,
        &[
            "loginHSM CO admin co12345",
            "createUser CO kim password1 -2fa /home/ec2-user/authdata",
            "y",
        ],
    );
    assert!(
        created.ends_with(
            "Leave this field blank to use the path initially provided.\nEnter filename:"
        ),
        "{created}"
    );

    sign_authdata(&mut terminal, 1);
    let created = screen_after(&mut terminal, &[""]);
    assert_eq!(
        created,
        "\n\ncreateUser success on server 0(10.0.2.9)\naws-cloudhsm>"
    );
    let users = screen_after(&mut terminal, &["listUsers"]);
    assert!(
        users.contains(
            "CO              kim                                     YES               \
             0              YES\n"
        ),
        "{users}"
    );

    // The password alone isn't enough.
    let screen = screen_after(&mut terminal, &["logoutHSM", "loginHSM CO kim password1"]);
    assert!(
        screen.contains("loginHSM failed: HSM Error: RET_USER_LOGIN_FAILURE"),
        "{screen}"
    );

    // A signature from the wrong key is rejected too.
    screen_after(&mut terminal, &["loginHSM CO kim password1 -2fa authdata"]);
    sign_authdata(&mut terminal, 2);
    let screen = screen_after(&mut terminal, &[""]);
    assert!(
        screen.contains(&format!("loginHSM failed: {BAD_AUTHENTICATION_DATA}")),
        "{screen}"
    );

    screen_after(&mut terminal, &["loginHSM CO kim password1 -2fa authdata"]);
    sign_authdata(&mut terminal, 1);
    assert_eq!(
        screen_after(&mut terminal, &[""]),
        "\n\nloginHSM success on server 0(10.0.2.9)\naws-cloudhsm>"
    );
}

#[test]
fn each_hsm_gets_the_signature_for_its_own_digest() {
    let mut terminal = Terminal::cmu(Preset::ThreeHsms);
    terminal.play(&["loginHSM CO admin co12345"]);
    for lines in [
        &["createUser CO kim password1 -2fa authdata", "y"][..],
        &["logoutHSM", "loginHSM CO kim password1 -2fa authdata"],
    ] {
        terminal.play(lines);
        sign_authdata(&mut terminal, 1);
        let screen = screen_after(&mut terminal, &[""]);
        assert_eq!(screen.matches(" success on server ").count(), 3, "{screen}");
    }
}

#[test]
fn quorum_registration_cannot_replace_a_2fa_key() {
    let mut terminal = with_keys_on_one_hsm(true);
    let screen = register_key(&mut terminal, 1);
    assert!(
        screen.contains(&format!(
            "registerQuorumPubKey failed: {TWO_FACTOR_ENABLED}"
        )),
        "{screen}"
    );
}

#[test]
fn cli_login_requires_a_signed_token() {
    let mut terminal = cli_with_mfa();
    cli_response(&mut terminal, &["logout"]);
    let login = "login --username admin --role admin --password password1";
    assert_eq!(
        cli_response(&mut terminal, &[login]),
        cli_error("Incorrect authentication credentials.")
    );

    screen_after(
        &mut terminal,
        &[&format!("{login} mfa-token-sign --token t")],
    );
    sign_tokens(&mut terminal, "t", 1);
    assert_eq!(cli_response(&mut terminal, &[""]), admin_response("admin"));

    // MFA and quorum authentication share a key, which can't be deregistered while MFA is enabled.
    let change = "user change-password --username admin --role admin --password password2 \
                  --deregister-quorum";
    assert_eq!(
        cli_response(&mut terminal, &[&format!("{change} true")]),
        cli_error("2FA is enabled for this user")
    );
    assert_eq!(
        cli_response(&mut terminal, &[&format!("{change} false")]),
        admin_response("admin")
    );
}

#[test]
fn admin_can_deregister_mfa() {
    for (command, password, option) in [
        ("change-password", "--password", "--deregister-mfa true"),
        ("change-mfa token-sign", "--change-password", "--deregister"),
    ] {
        let mut terminal = cli_with_mfa();
        let change =
            format!("user {command} --username admin --role admin {password} password2 {option}");
        assert_eq!(
            cli_response(&mut terminal, &[&change]),
            admin_response("admin")
        );

        terminal.play(&["logout"]);
        let login = "login --username admin --role admin --password password2";
        assert_eq!(
            cli_response(&mut terminal, &[login]),
            admin_response("admin"),
            "{command}"
        );
    }
}

#[test]
fn login_rejection_reason_is_reported_to_lessons() {
    let mut terminal = cli_with_mfa();
    let not_permitted = Fault::parse("fails 1 not-permitted").unwrap();
    for (fault, password, reason) in [
        (None, "password1", "2fa-required"),
        (None, "wrong-one", "login-failure"),
        (Some(not_permitted), "password1", "not-permitted"),
    ] {
        let faults = fault.into_iter().collect();
        terminal.apply(Input::Fault {
            address: "10.0.2.9".to_owned(),
            change: NodeChange::Faults(faults),
        });

        let lines = [
            "login --username admin --role admin --password",
            "loginHSM CO admin",
        ];
        for (start, line) in [StandaloneTool::start_cli, StandaloneTool::start_cmu]
            .into_iter()
            .zip(lines)
        {
            let mut world = terminal.lab.world().clone();
            let mut tool = start(Client(7), &mut world);
            tool.enter(&mut world, &format!("{line} {password}"));
            assert_eq!(rejection_reasons(&tool)[0], reason, "{}", tool.printed);
        }
    }
}

#[test]
fn attempt_that_causes_lockout_still_reports_the_missing_factor() {
    let mut world = cli_with_mfa().lab.world().clone();
    let mut tool = StandaloneTool::start_cli(Client(7), &mut world);
    let is_locked = |world: &World| {
        let hsm = world.cluster.current().nodes()[0].hsm();
        hsm.users().iter().any(|user| hsm.is_locked(user))
    };
    for _ in 0..20 {
        if !is_locked(&world) {
            tool.enter(
                &mut world,
                "login --username admin --role admin --password password1",
            );
        }
    }
    assert!(is_locked(&world));
    assert_eq!(rejection_reasons(&tool).last(), Some(&"2fa-required"));
}
