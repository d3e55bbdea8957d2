//! Tests quorum authentication in CloudHSM CLI.

use dojo_base::event::ToolEvent;
use dojo_cluster::hsm::Client;
use dojo_world::{Preset, World};
use serde_json::{Value, json};

use super::{
    admin_response, cli_response, not_opened, read_home_file, screen_after, sign_base64,
    sign_tokens, with_token, write_home_file,
};
use crate::{
    support::{StandaloneTool, Terminal, read_instance_file, world_builder::write_file},
    tools::{helpers::cli_error, signing::public_key},
};

/// Starts CloudHSM CLI as `officer1`. User management needs two approvals, and quorum changes need
/// three.
fn cli_with_quorum() -> Terminal {
    let mut terminal = with_token();
    terminal.play(&["setMValue 4 3", "y", "quit", "^start-cli"]);
    cli_response(
        &mut terminal,
        &["login --username officer1 --role admin --password password1"],
    );
    terminal
}

/// Returns an officer's entry for the `signatures` array of a token file.
fn approval(officer: usize, token_file: &Value) -> Value {
    json!({
        "username": format!("officer{officer}"),
        "signature": sign_base64(officer, &token_file["token"]),
    })
}

/// Returns the username, service, and cluster coverage of each token that CloudHSM CLI lists.
fn list_tokens(terminal: &mut Terminal) -> Vec<[String; 3]> {
    let list: Value =
        serde_json::from_str(&cli_response(terminal, &["quorum token-sign list"])).unwrap();
    let field = |token: &Value, name: &str| token[name].as_str().unwrap().to_owned();
    let tokens = list["data"]["tokens"].as_array().unwrap().iter();
    tokens
        .map(|token| ["username", "service", "cluster-coverage"].map(|name| field(token, name)))
        .collect()
}

#[test]
fn user_create_needs_enough_valid_approvals() {
    let mut terminal = Terminal::sandbox(Preset::Quorum);
    terminal.play(&["^start-cli"]);
    for officer in 1..=2 {
        let login =
            format!("login --username officer{officer} --role admin --password password{officer}");
        write_home_file(
            &mut terminal,
            &format!("officer{officer}.pub"),
            &public_key(officer),
        );
        cli_response(&mut terminal, &[&login]);
        let expected =
            "{\n  \"error_code\": 0,\n  \"data\": {\n    \"filepath\": \"reg\"\n  }\n}\n";
        assert_eq!(
            cli_response(
                &mut terminal,
                &["quorum token-sign generate --service registration --token reg"]
            ),
            expected
        );

        sign_tokens(&mut terminal, "reg", officer);
        let register = format!(
            "user change-quorum token-sign register --public-key officer{officer}.pub \
             --signed-token reg"
        );
        assert_eq!(
            cli_response(&mut terminal, &[&register]),
            admin_response(&format!("officer{officer}"))
        );
        cli_response(&mut terminal, &["logout"]);
    }

    cli_response(
        &mut terminal,
        &["login --username officer1 --role admin --password password1"],
    );
    let set = cli_response(
        &mut terminal,
        &["quorum token-sign set-quorum-value --service user --value 2"],
    );
    assert_eq!(
        set,
        "{\n  \"error_code\": 0,\n  \"data\": \"Set Quorum Value successful\"\n}\n"
    );
    let values = cli_response(&mut terminal, &["quorum token-sign list-quorum-values"]);
    assert_eq!(
        values,
        "{\n  \"error_code\": 0,\n  \"data\": {\n    \"user\": 2,\n    \"quorum\": 1\n  }\n}\n"
    );

    let create = "user create --username user1 --role admin --password password1";
    assert_eq!(
        cli_response(&mut terminal, &[create]),
        cli_error("Quorum approval is required for this operation")
    );
    cli_response(
        &mut terminal,
        &["quorum token-sign generate --service user --token t"],
    );
    let approved = format!("{create} --approval t");
    assert_eq!(
        cli_response(&mut terminal, &[&approved]),
        cli_error("No token signatures provided")
    );

    let mut file: Value = serde_json::from_slice(&read_home_file(&terminal, "t")).unwrap();
    file["signatures"] = vec![approval(1, &file)].into();
    write_home_file(&mut terminal, "t", file.to_string().as_bytes());
    let too_few = "Too few quorum approvals: currently 1 approvals, but 2 approvals required";
    assert_eq!(
        cli_response(&mut terminal, &[&approved]),
        cli_error(too_few)
    );

    // Forge officer 2's approval by signing it with officer 1's key.
    file["signatures"] = vec![
        approval(1, &file),
        json!({"username": "officer2", "signature": sign_base64(1, &file["token"])}),
    ]
    .into();
    write_home_file(&mut terminal, "t", file.to_string().as_bytes());
    assert_eq!(
        cli_response(&mut terminal, &[&approved]),
        cli_error("Invalid username-signature pair for quorum authorization")
    );

    file["signatures"] = vec![approval(1, &file), approval(2, &file)].into();
    write_home_file(&mut terminal, "t", file.to_string().as_bytes());
    assert_eq!(
        cli_response(&mut terminal, &[&approved]),
        admin_response("user1")
    );
    let tokens = cli_response(&mut terminal, &["quorum token-sign list"]);
    assert_eq!(
        tokens,
        "{\n  \"error_code\": 0,\n  \"data\": {\n    \"tokens\": []\n  }\n}\n"
    );
}

#[test]
fn admin_can_list_and_delete_tokens() {
    let mut terminal = cli_with_quorum();
    for service in ["user", "quorum", "user"] {
        cli_response(
            &mut terminal,
            &[&format!(
                "quorum token-sign generate --service {service} --token t"
            )],
        );
    }
    terminal.play(&[
        "^elsewhere loginHSM CO officer2 password2",
        "^elsewhere server 1",
    ]);
    terminal.play(&["^elsewhere getToken 3 officer2 officer2.token"]);

    let token =
        |user: &str, service: &str, coverage: &str| [user, service, coverage].map(str::to_owned);
    let users = token("officer1", "user", "full");
    let quorum = token("officer1", "quorum", "full");
    let other = token("officer2", "user", "inconsistent");
    assert_eq!(
        list_tokens(&mut terminal),
        [users.clone(), quorum, users, other.clone()]
    );

    let deleted =
        "{\n  \"error_code\": 0,\n  \"data\": \"Deletion of quorum token(s) successful\"\n}\n";
    assert_eq!(
        cli_response(&mut terminal, &["quorum token-sign delete --scope user"]),
        deleted
    );
    assert_eq!(list_tokens(&mut terminal), [other]);
    assert_eq!(
        cli_response(&mut terminal, &["quorum token-sign delete --scope all"]),
        deleted
    );
    assert!(list_tokens(&mut terminal).is_empty());
}

#[test]
fn list_timeouts_shows_token_lifetimes() {
    let mut terminal = Terminal::sandbox(Preset::Quorum);
    terminal.play(&["^start-cli"]);
    let timeouts = "{\n  \"error_code\": 0,\n  \"data\": {\n    \"generated\": 600,\n    \
                    \"approved\": 600\n  }\n}\n";
    assert_eq!(
        cli_response(&mut terminal, &["quorum token-sign list-timeouts"]),
        timeouts
    );
}

#[test]
fn single_command_logs_in_only_once_when_it_writes_a_file() {
    let mut terminal = Terminal::sandbox(Preset::Quorum);
    terminal.play(&[
        "^start-cli",
        "quit",
        "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=officer1:password1",
    ]);
    let line = "/opt/cloudhsm/bin/cloudhsm-cli quorum token-sign generate --service registration \
                --token t";
    assert!(
        screen_after(&mut terminal, &[line]).contains("\"error_code\": 0"),
        "{}",
        terminal.screen
    );
}

#[test]
fn crypto_user_can_get_a_registration_token_but_not_a_user_token() {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    terminal.play(&["^start-cli"]);
    let generate = "quorum token-sign generate --service registration --token t";
    assert_eq!(
        cli_response(&mut terminal, &[generate]),
        cli_error("User is not logged in")
    );

    terminal.play(&["login --username admin --role admin --password co12345"]);
    terminal.play(&[
        "user create --username alice --role crypto-user --password Kiyomizu7",
        "logout",
    ]);
    terminal.play(&["login --username alice --role crypto-user --password Kiyomizu7"]);
    assert!(cli_response(&mut terminal, &[generate]).contains("\"error_code\": 0"));
    let manage = generate.replace("registration", "user");
    assert_eq!(
        cli_response(&mut terminal, &[&manage]),
        cli_error("This operation is not permitted for this user")
    );
}

#[test]
fn user_list_shows_the_quorum_field_once_a_quorum_is_set() {
    let mut terminal = Terminal::cmu(Preset::Quorum);
    for line in ["getMValue 3", "setMValue 3 2"] {
        terminal.play(&[
            "loginHSM CO officer1 password1",
            line,
            "y",
            "quit",
            "^start-cli",
        ]);
        let users = cli_response(&mut terminal, &["user list"]);
        assert_eq!(
            users.contains("\"quorum\": []"),
            line.starts_with("set"),
            "{users}"
        );
        terminal.play(&["quit", "^start"]);
    }
}

#[test]
fn required_approvals_depend_on_the_token_service() {
    let mut terminal = cli_with_quorum();
    let set = "quorum token-sign set-quorum-value --service user --value 3 --approval";
    let missing = cli_response(&mut terminal, &[&format!("{set} none")]);
    assert!(missing.starts_with('{'), "{missing}");
    assert!(
        missing.contains("none"),
        "the error should name the missing file: {missing}"
    );

    for service in ["user", "quorum"] {
        cli_response(
            &mut terminal,
            &[&format!(
                "quorum token-sign generate --service {service} --token t"
            )],
        );
    }
    let mut file: Value = serde_json::from_slice(&read_home_file(&terminal, "t")).unwrap();
    file["signatures"] = vec![approval(1, &file)].into();
    write_home_file(&mut terminal, "t", file.to_string().as_bytes());
    let too_few = "Too few quorum approvals: currently 1 approvals, but 3 approvals required";
    assert_eq!(
        cli_response(&mut terminal, &[&format!("{set} t")]),
        cli_error(too_few)
    );
}

#[test]
fn admin_can_deregister_a_quorum_key() {
    let mut terminal = cli_with_quorum();
    let change = "user change-password --username officer1 --role admin --password password1 \
                  --deregister-quorum true";
    assert_eq!(
        cli_response(&mut terminal, &[change]),
        admin_response("officer1")
    );

    let hsm = terminal.cluster().nodes()[0].hsm();
    let keys = hsm
        .users()
        .iter()
        .filter(|user| user.has_quorum_key())
        .map(|user| user.name());
    assert_eq!(keys.collect::<Vec<_>>(), ["officer2"]);
}

#[test]
fn quorum_commands_report_events_to_lessons() {
    let mut world = with_token().lab.world().clone();
    let mut tool = StandaloneTool::start_cli(Client(7), &mut world);
    tool.enter(
        &mut world,
        "login --username officer1 --role admin --password password1",
    );
    let mut events_from = |world: &mut World, line: &str| {
        tool.events.clear();
        tool.enter(world, line);
        tool.events.iter().map(ToolEvent::name).collect::<Vec<_>>()
    };
    let edit_token_file = |world: &mut World, edit: &dyn Fn(&mut Value)| {
        let mut contents =
            serde_json::from_slice(&read_instance_file(world, "t").unwrap()).unwrap();
        edit(&mut contents);
        write_file(world, "/t", contents.to_string().as_bytes());
    };

    write_file(&mut world, "/key.pem", &public_key(1));
    events_from(
        &mut world,
        "quorum token-sign generate --service registration --token t",
    );
    edit_token_file(&mut world, &|file| {
        file["tokens"][0]["signed"] = sign_base64(1, &file["tokens"][0]["unsigned"]).into();
    });
    let register = "user change-quorum token-sign register --public-key key.pem --signed-token t";
    assert_eq!(
        events_from(&mut world, register),
        ["quorum-key-registered"; 2]
    );

    assert_eq!(
        events_from(
            &mut world,
            "quorum token-sign generate --service user --token t"
        ),
        ["token-issued"; 2]
    );
    edit_token_file(&mut world, &|file| {
        file["signatures"] = vec![approval(1, file), approval(2, file)].into();
    });
    let create = "user create --username user1 --role admin --password password1 --approval t";
    assert_eq!(
        events_from(&mut world, create),
        [
            "token-approved",
            "token-approved",
            "user-created",
            "user-created"
        ]
    );

    assert_eq!(
        events_from(&mut world, "quorum token-sign delete --scope user"),
        ["token-deleted"; 2]
    );
    let set = "quorum token-sign set-quorum-value --service quorum --value 2";
    assert_eq!(events_from(&mut world, set), ["m-value-set"; 2]);
}

#[test]
fn both_tools_name_an_unwritable_token_file() {
    let screen = screen_after(&mut with_token(), &["getToken 3 officer1 /none/t"]);
    assert!(
        screen.ends_with(&format!("{}\naws-cloudhsm>", not_opened("/none/t"))),
        "{screen}"
    );

    let response = cli_response(
        &mut cli_with_quorum(),
        &["quorum token-sign generate --service user --token /none/t"],
    );
    assert!(response.starts_with('{'), "{response}");
    assert!(response.contains("/none/t"), "{response}");
}
