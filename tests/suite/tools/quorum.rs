//! Quorum authentication and the second factor, with signatures that are computed and compared.

use base64::{Engine, prelude::BASE64_STANDARD};
use hsm_dojo::{
    bytes::Bytes,
    cloud::Fault,
    course::{Fact, Goal},
    crypto::{Form, Job, JobOutput, Search},
    event::ToolEvent,
    host::{NodeChange, Preset, World},
    hsm::{Client, Token},
    lab::Input,
};
use sha2::{Digest, Sha256};

use crate::support::{Terminal, Utility, file, load, run_job};

pub const HOME: &str = "/home/ec2-user";

/// Returns the private key of an officer, as DER.
fn key(officer: usize) -> Vec<u8> {
    let mut search = Search::new(2_048, [officer as u8; 32]);
    loop {
        match run_job(&Job::Search(search)) {
            JobOutput::Searched { next, .. } => search = next,
            JobOutput::Found {
                key: Bytes(key), ..
            } => return key,
            other => panic!("{other:?}"),
        }
    }
}

fn made(job: &Job) -> Vec<u8> {
    match run_job(job) {
        JobOutput::Made(Bytes(bytes)) => bytes,
        other => panic!("{other:?}"),
    }
}

/// Returns the file of an officer's public key.
pub fn public_key(officer: usize) -> Vec<u8> {
    made(&Job::Write {
        key: Bytes(key(officer)),
        form: Form::Public { pem: true },
    })
}

/// Returns the signature of an officer over a text.
pub fn signature(officer: usize, text: &[u8]) -> Vec<u8> {
    let digest = Sha256::digest(text).to_vec();
    made(&Job::Sign {
        key: Bytes(key(officer)),
        digest: Bytes(digest),
    })
}

/// Puts a file on the client instance.
pub fn put(world: &mut World, path: &str, bytes: &[u8]) {
    let (path, clock) = (world.instance.files.style().path(path), world.clock);
    world
        .instance
        .files
        .write(&path, bytes.to_vec(), "ec2-user", clock)
        .unwrap();
}

/// Puts a file into the home folder of the client instance.
fn put_home(terminal: &mut Terminal, name: &str, bytes: &[u8]) {
    let mut world = terminal.lab.world().clone();
    put(&mut world, &format!("{HOME}/{name}"), bytes);
    terminal.lab.set_world(world);
}

fn read(terminal: &Terminal, name: &str) -> Vec<u8> {
    file(terminal.lab.world(), &format!("{HOME}/{name}")).unwrap()
}

/// Types lines, and returns what is on the screen since then.
fn shown(terminal: &mut Terminal, lines: &[&str]) -> String {
    terminal.screen.clear();
    terminal.play(lines);
    terminal.screen.clone()
}

/// Registers the key of an officer.
fn register_one(terminal: &mut Terminal, officer: usize) -> String {
    put_home(terminal, "registration", b"token to be signed\n");
    put_home(
        terminal,
        "registration.sig",
        &signature(officer, b"token to be signed\n"),
    );
    put_home(
        terminal,
        &format!("officer{officer}.pub"),
        &public_key(officer),
    );
    let name = format!("officer{officer}");
    shown(
        terminal,
        &[
            &format!("registerQuorumPubKey CO {name} registration registration.sig {name}.pub"),
            "y",
        ],
    )
}

/// Registers the keys of the first officers.
fn register(terminal: &mut Terminal, officers: usize) {
    for officer in 1..=officers {
        terminal.play(&[format!("loginHSM CO officer{officer} password{officer}")]);
        let screen = register_one(terminal, officer);
        let end = "registerQuorumPubKey success on server 0(10.0.2.14)\n\
                   registerQuorumPubKey success on server 1(10.0.1.4)\naws-cloudhsm>";
        assert!(screen.ends_with(end), "{screen}");
    }
}

/// Approves the token of officer 1 with the keys of some officers.
fn approve(terminal: &mut Terminal, officers: &[usize]) -> String {
    let token = read(terminal, "officer1.token");
    let mut text = "Multi Token File Path = officer1.token;\nToken File Path = ;\n\n".to_owned();
    text += &format!("Number of Approvals = {};\n", officers.len());
    for officer in officers {
        put_home(
            terminal,
            &format!("sig{officer}"),
            &signature(*officer, &token),
        );
        text += &format!(
            "\nApprover Type = 2; # 2 for CO, 1 for CU\nApprover Name = officer{officer};\nApproval File = sig{officer};\n"
        );
    }
    put_home(terminal, "approval.txt", text.as_bytes());
    shown(terminal, &["approveToken approval.txt"])
}

#[test]
fn two_officers_approve_what_one_of_them_does() {
    let mut terminal = Terminal::cmu(Preset::Quorum);
    register(&mut terminal, 2);
    let setting = shown(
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
    assert!(setting.ends_with(
        "Setting M Value(2) for 3 on 2 nodes\nsetMValue success on server 0(10.0.2.14)\nsetMValue success on server 1(10.0.1.4)\n\
         aws-cloudhsm>getMValue 3\nMValue of service 3[USER_MGMT] on server 0 : [2]\nMValue of service 3[USER_MGMT] on server 1 : [2]\naws-cloudhsm>"
    ), "{setting}");
    let refused = shown(&mut terminal, &["createUser CU user1 password", "y", "A"]);
    assert!(
        refused
            .contains("createUser failed: RET_MXN_AUTH_FAILED\ncreating user on server 0(10.0.2.14) failed\n\nRetry"),
        "{refused}"
    );
    let token = shown(&mut terminal, &["getToken 3 officer1 officer1.token"]);
    assert_eq!(
        token,
        "getToken 3 officer1 officer1.token\n\
        getToken success on server 0(10.0.2.14)\nToken:\nId:1\nService:3\nNode:1\nKey Handle:0\nUser:officer1\n\
        getToken success on server 1(10.0.1.4)\nToken:\nId:1\nService:3\nNode:0\nKey Handle:0\nUser:officer1\naws-cloudhsm>"
    );
    assert_eq!(read(&terminal, "officer1.token").len(), 160);
    assert_eq!(
        approve(&mut terminal, &[1, 2]),
        "approveToken approval.txt\napproveToken success on server 0(10.0.2.14)\napproveToken success on server 1(10.0.1.4)\naws-cloudhsm>"
    );
    let created = shown(&mut terminal, &["createUser CU user1 password", "y"]);
    assert!(
        created.ends_with("createUser success on server 1(10.0.1.4)\naws-cloudhsm>"),
        "{created}"
    );
    let listed = shown(&mut terminal, &["listTokens"]);
    assert!(
        listed.ends_with("Num of tokens = 0\n\nlistTokens success\naws-cloudhsm>"),
        "the token is used up: {listed}"
    );
}

#[test]
fn each_file_of_an_approval_may_be_missing() {
    let mut terminal = Terminal::cmu(Preset::Quorum);
    terminal.play(&["loginHSM CO officer1 password1"]);
    let text = "Multi Token File Path = t;\nToken File Path = ;\nNumber of Approvals = 1;\nApprover Type = 2;\n\
                Approver Name = officer1;\nApproval File = s;\n";
    for (name, bytes, missing) in [
        ("none", b"".as_slice(), "a"),
        ("a", text.as_bytes(), "t"),
        ("t", b"token", "s"),
    ] {
        put_home(&mut terminal, name, bytes);
        let refused = shown(&mut terminal, &["approveToken a"]);
        assert_eq!(
            refused,
            format!("approveToken a\nFailed to open {missing}\naws-cloudhsm>")
        );
    }
}

#[test]
fn an_officer_logs_in_with_a_key() {
    let mut terminal = Terminal::cmu(Preset::Single);
    let created = shown(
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
    sign(&mut terminal, 1);
    let created = shown(&mut terminal, &[""]);
    assert_eq!(
        created,
        "\n\ncreateUser success on server 0(10.0.2.9)\naws-cloudhsm>"
    );
    let users = shown(&mut terminal, &["listUsers"]);
    assert!(
        users
            .contains("CO              kim                                     YES               0              YES\n"),
        "{users}"
    );
    let refused = shown(&mut terminal, &["logoutHSM", "loginHSM CO kim password1"]);
    assert!(
        refused.contains("loginHSM failed: HSM Error: RET_USER_LOGIN_FAILURE"),
        "{refused}"
    );
    shown(&mut terminal, &["loginHSM CO kim password1 -2fa authdata"]);
    sign(&mut terminal, 2);
    let refused = shown(&mut terminal, &[""]);
    assert!(
        refused.contains("loginHSM failed: HSM Error: Authentication data is not valid"),
        "{refused}"
    );
    shown(&mut terminal, &["loginHSM CO kim password1 -2fa authdata"]);
    sign(&mut terminal, 1);
    assert_eq!(
        shown(&mut terminal, &[""]),
        "\n\nloginHSM success on server 0(10.0.2.9)\naws-cloudhsm>"
    );
}

/// The lab of an officer whose keys only the first HSM has.
pub fn with_keys_on_one_hsm(second_factor: bool) -> Terminal {
    let mut terminal = Terminal::cmu(Preset::Quorum);
    terminal.play(&["loginHSM CO officer1 password1", "server 0"]);
    if second_factor {
        terminal.play(&["changePswd CO officer1 password1 -2fa authdata", "y"]);
        sign(&mut terminal, 1);
        terminal.play(&[""]);
    } else {
        register_one(&mut terminal, 1);
    }
    terminal
}

/// Signs the digests of a file as an officer does, and puts the public key beside them.
fn sign(terminal: &mut Terminal, officer: usize) {
    let text = String::from_utf8(read(terminal, "authdata")).unwrap();
    let mut data: serde_json::Value = serde_json::from_str(&text).unwrap();
    data["PublicKey"] = String::from_utf8(public_key(officer)).unwrap().into();
    for entry in data["Data"].as_array_mut().unwrap() {
        let digest = BASE64_STANDARD
            .decode(entry["Digest"].as_str().unwrap())
            .unwrap();
        let signature = made(&Job::Sign {
            key: Bytes(key(officer)),
            digest: Bytes(digest),
        });
        entry["Signature"] = BASE64_STANDARD.encode(signature).into();
    }
    put_home(terminal, "authdata", data.to_string().as_bytes());
}

/// Returns what CloudHSM CLI answers to a line, and to the answers that it asks for.
fn answer(terminal: &mut Terminal, lines: &[&str]) -> String {
    let shown = shown(terminal, lines);
    shown[shown.find('{').unwrap_or(0)..]
        .trim_end_matches("aws-cloudhsm > ")
        .to_owned()
}

fn signed(officer: usize, digest: &serde_json::Value) -> String {
    let digest = BASE64_STANDARD.decode(digest.as_str().unwrap()).unwrap();
    BASE64_STANDARD.encode(made(&Job::Sign {
        key: Bytes(key(officer)),
        digest: Bytes(digest),
    }))
}

/// Signs every token of a file.
fn sign_tokens(terminal: &mut Terminal, name: &str, officer: usize) {
    let mut file: serde_json::Value = serde_json::from_slice(&read(terminal, name)).unwrap();
    for token in file["tokens"].as_array_mut().unwrap() {
        token["signed"] = signed(officer, &token["unsigned"]).into();
    }
    put_home(terminal, name, file.to_string().as_bytes());
}

const DONE: &str = "{\n  \"error_code\": 0,\n  \"data\": {\n    \"username\": \"NAME\",\n    \"role\": \"admin\"\n  }\n}\n";

fn done(name: &str) -> String {
    DONE.replace("NAME", name)
}

fn refused(text: &str) -> String {
    format!("{{\n  \"error_code\": 1,\n  \"data\": \"{text}\"\n}}\n")
}

#[test]
fn a_quorum_approves_in_cloudhsm_cli() {
    let mut terminal = Terminal::sandbox(Preset::Quorum);
    terminal.play(&["^start-cli"]);
    for officer in 1..=2 {
        let login =
            format!("login --username officer{officer} --role admin --password password{officer}");
        put_home(
            &mut terminal,
            &format!("officer{officer}.pub"),
            &public_key(officer),
        );
        answer(&mut terminal, &[&login]);
        let path = "{\n  \"error_code\": 0,\n  \"data\": {\n    \"filepath\": \"reg\"\n  }\n}\n";
        assert_eq!(
            answer(
                &mut terminal,
                &["quorum token-sign generate --service registration --token reg"]
            ),
            path
        );
        sign_tokens(&mut terminal, "reg", officer);
        let register = format!(
            "user change-quorum token-sign register --public-key officer{officer}.pub --signed-token reg"
        );
        assert_eq!(
            answer(&mut terminal, &[&register]),
            done(&format!("officer{officer}"))
        );
        answer(&mut terminal, &["logout"]);
    }
    answer(
        &mut terminal,
        &["login --username officer1 --role admin --password password1"],
    );
    let set = answer(
        &mut terminal,
        &["quorum token-sign set-quorum-value --service user --value 2"],
    );
    assert_eq!(
        set,
        "{\n  \"error_code\": 0,\n  \"data\": \"Set Quorum Value successful\"\n}\n"
    );
    let values = answer(&mut terminal, &["quorum token-sign list-quorum-values"]);
    assert_eq!(
        values,
        "{\n  \"error_code\": 0,\n  \"data\": {\n    \"user\": 2,\n    \"quorum\": 1\n  }\n}\n"
    );
    let create = "user create --username user1 --role admin --password password1";
    assert_eq!(
        answer(&mut terminal, &[create]),
        refused("Quorum approval is required for this operation")
    );
    answer(
        &mut terminal,
        &["quorum token-sign generate --service user --token t"],
    );
    let approved = format!("{create} --approval t");
    assert_eq!(
        answer(&mut terminal, &[&approved]),
        refused("No token signatures provided")
    );
    let mut file: serde_json::Value = serde_json::from_slice(&read(&terminal, "t")).unwrap();
    let sign = |officer: usize, file: &serde_json::Value| serde_json::json!({"username": format!("officer{officer}"), "signature": signed(officer, &file["token"])});
    file["signatures"] = vec![sign(1, &file)].into();
    put_home(&mut terminal, "t", file.to_string().as_bytes());
    let few = "Too few quorum approvals: currently 1 approvals, but 2 approvals required";
    assert_eq!(answer(&mut terminal, &[&approved]), refused(few));
    file["signatures"] = vec![
        sign(1, &file),
        serde_json::json!({"username": "officer2", "signature": signed(1, &file["token"])}),
    ]
    .into();
    put_home(&mut terminal, "t", file.to_string().as_bytes());
    assert_eq!(
        answer(&mut terminal, &[&approved]),
        refused("Invalid username-signature pair for quorum authorization")
    );
    file["signatures"] = vec![sign(1, &file), sign(2, &file)].into();
    put_home(&mut terminal, "t", file.to_string().as_bytes());
    assert_eq!(answer(&mut terminal, &[&approved]), done("user1"));
    let tokens = answer(&mut terminal, &["quorum token-sign list"]);
    assert_eq!(
        tokens,
        "{\n  \"error_code\": 0,\n  \"data\": {\n    \"tokens\": []\n  }\n}\n"
    );
}

/// An admin is logged in in CloudHSM CLI, and has just got a second factor.
fn with_factor() -> Terminal {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    terminal.play(&["^start-cli"]);
    put_home(&mut terminal, "key.pem", &public_key(1));
    answer(
        &mut terminal,
        &["login --username admin --role admin --password co12345"],
    );
    let change = "user change-mfa token-sign --username admin --role admin --change-password password1 --token t";
    let asks = shown(&mut terminal, &[change]);
    assert!(
        asks.ends_with(
            "Enter signed token file path (press enter if same as the unsigned token file):"
        ),
        "{asks}"
    );
    sign_tokens(&mut terminal, "t", 1);
    let screen = shown(&mut terminal, &["t", "key.pem"]);
    assert!(
        screen.starts_with("t\n") && screen.contains("key.pem\n{"),
        "answers are visible: {screen}"
    );
    assert!(screen.contains(&done("admin")), "{screen}");
    let users = answer(&mut terminal, &["user list"]);
    let strategy = "[\n          {\n            \"strategy\": \"token-sign\",\n            \"status\": \"enabled\"\n          }\n        ]";
    assert!(
        users.contains(&format!(
            "\"mfa\": {strategy},\n        \"quorum\": {strategy},\n"
        )),
        "{users}"
    );
    terminal
}

#[test]
fn an_admin_logs_in_with_a_key_in_cloudhsm_cli() {
    let mut terminal = with_factor();
    answer(&mut terminal, &["logout"]);
    let login = "login --username admin --role admin --password password1";
    assert_eq!(
        answer(&mut terminal, &[login]),
        refused("Incorrect authentication credentials.")
    );
    shown(
        &mut terminal,
        &[&format!("{login} mfa-token-sign --token t")],
    );
    sign_tokens(&mut terminal, "t", 1);
    assert_eq!(answer(&mut terminal, &[""]), done("admin"));
    // Both use the same key.
    let change = "user change-password --username admin --role admin --password password2 --deregister-quorum";
    assert_eq!(
        answer(&mut terminal, &[&format!("{change} true")]),
        refused("2FA is enabled for this user")
    );
    assert_eq!(
        answer(&mut terminal, &[&format!("{change} false")]),
        done("admin")
    );
}

/// Returns the tokens that CloudHSM CLI lists: whose they are, for what, and on which HSMs.
fn listed(terminal: &mut Terminal) -> Vec<[String; 3]> {
    let list: serde_json::Value =
        serde_json::from_str(&answer(terminal, &["quorum token-sign list"])).unwrap();
    let word = |token: &serde_json::Value, name: &str| token[name].as_str().unwrap().to_owned();
    let tokens = list["data"]["tokens"].as_array().unwrap().iter();
    tokens
        .map(|token| ["username", "service", "cluster-coverage"].map(|name| word(token, name)))
        .collect()
}

/// Officer 1 is logged in in CloudHSM CLI. Two officers must approve changes of users, and three those of a quorum.
fn cli_with_quorum() -> Terminal {
    let mut terminal = with_token();
    terminal.play(&["setMValue 4 3", "y", "quit", "^start-cli"]);
    answer(
        &mut terminal,
        &["login --username officer1 --role admin --password password1"],
    );
    terminal
}

#[test]
fn an_admin_lists_and_deletes_tokens_in_cloudhsm_cli() {
    let mut terminal = cli_with_quorum();
    for service in ["user", "quorum", "user"] {
        answer(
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
    let (users, quorum) = (
        token("officer1", "user", "full"),
        token("officer1", "quorum", "full"),
    );
    let other = token("officer2", "user", "inconsistent");
    assert_eq!(
        listed(&mut terminal),
        [users.clone(), quorum, users, other.clone()]
    );
    let deleted =
        "{\n  \"error_code\": 0,\n  \"data\": \"Deletion of quorum token(s) successful\"\n}\n";
    assert_eq!(
        answer(&mut terminal, &["quorum token-sign delete --scope user"]),
        deleted
    );
    assert_eq!(listed(&mut terminal), [other]);
    assert_eq!(
        answer(&mut terminal, &["quorum token-sign delete --scope all"]),
        deleted
    );
    assert!(listed(&mut terminal).is_empty());
}

#[test]
fn the_key_of_a_second_factor_is_not_replaced_by_a_registration() {
    let mut terminal = with_keys_on_one_hsm(true);
    let refused = register_one(&mut terminal, 1);
    assert!(
        refused.contains("registerQuorumPubKey failed: HSM Error: 2FA is enabled for this user"),
        "{refused}"
    );
}

#[test]
fn a_refused_token_leaves_no_file() {
    let mut terminal = Terminal::cmu(Preset::Quorum);
    let refused = shown(
        &mut terminal,
        &["loginHSM CO officer1 password1", "getToken 3 officer1 t"],
    );
    assert!(refused.contains("getToken failed"), "{refused}");
    assert!(file(terminal.lab.world(), &format!("{HOME}/t")).is_err());
}

#[test]
fn a_registration_signs_a_token_of_at_most_245_bytes() {
    for (length, end) in [(245, "success on server 1(10.0.1.4)"), (246, "failed")] {
        let mut terminal = Terminal::cmu(Preset::Quorum);
        let token = vec![b'x'; length];
        put_home(&mut terminal, "token", &token);
        put_home(&mut terminal, "token.sig", &signature(1, &token));
        put_home(&mut terminal, "key.pem", &public_key(1));
        let register = "registerQuorumPubKey CO officer1 token token.sig key.pem";
        let said = shown(
            &mut terminal,
            &["loginHSM CO officer1 password1", register, "y"],
        );
        assert!(
            said.contains(&format!("registerQuorumPubKey {end}")),
            "{said}"
        );
    }
}

#[test]
fn lessons_learn_that_approvals_are_too_few() {
    let mut world = with_token().lab.world().clone();
    let mut tool = Utility::start(Client(7), &mut world);
    tool.enter(&mut world, "loginHSM CO officer1 password1");
    tool.enter(&mut world, "getToken 3 officer1 t");
    let sig = signature(1, &file(&world, "t").unwrap());
    put(&mut world, "/sig", &sig);
    let text = "Multi Token File Path = t;\nToken File Path = ;\nNumber of Approvals = 1;\nApprover Type = 2;\n\
                Approver Name = officer1;\nApproval File = sig;\n";
    put(&mut world, "/approval.txt", text.as_bytes());
    tool.enter(&mut world, "approveToken approval.txt");
    assert_eq!(reasons(&tool)[0], "approval-too-few", "{}", tool.printed);
}

#[test]
fn each_hsm_gets_the_signature_over_its_own_digest() {
    let mut terminal = Terminal::cmu(Preset::ThreeHsms);
    terminal.play(&["loginHSM CO admin co12345"]);
    for lines in [
        &["createUser CO kim password1 -2fa authdata", "y"][..],
        &["logoutHSM", "loginHSM CO kim password1 -2fa authdata"],
    ] {
        terminal.play(lines);
        sign(&mut terminal, 1);
        let done = shown(&mut terminal, &[""]);
        assert_eq!(done.matches(" success on server ").count(), 3, "{done}");
    }
}

#[test]
fn lessons_know_the_tokens_of_a_terminal() {
    let mut terminal = with_token();
    let has = |terminal: &Terminal, service, approvals| {
        Goal::Holds(Fact::HasToken { service, approvals }).is_reached(&terminal.scene(), &|_| false)
    };
    assert_eq!(
        [(3, 0), (3, 1), (4, 0)].map(|(service, least)| has(&terminal, service, least)),
        [true, false, false]
    );
    approve(&mut terminal, &[1, 2]);
    assert_eq!([2, 3].map(|least| has(&terminal, 3, least)), [true, false]);
}

#[test]
fn a_token_is_deleted_by_its_id() {
    let mut terminal = with_token();
    terminal.play(&["getToken 3 officer1 officer1.token"]);
    let refused = "delToken failed: HSM Error: Token does not exist";
    assert!(shown(&mut terminal, &["delToken 3"]).contains(refused));
    assert!(
        shown(&mut terminal, &["delToken 1"])
            .ends_with("delToken success on server 1(10.0.1.4)\naws-cloudhsm>")
    );
    assert!(shown(&mut terminal, &["delToken 1"]).contains(refused));
    let nodes = terminal.lab.world().cluster.nodes().iter();
    let left: Vec<_> = nodes
        .map(|node| {
            node.hsm()
                .tokens()
                .iter()
                .map(Token::id)
                .collect::<Vec<_>>()
        })
        .collect();
    assert_eq!(left, [[2], [2]]);
}

#[test]
fn cloudhsm_cli_says_how_long_a_token_is_valid() {
    let mut terminal = Terminal::sandbox(Preset::Quorum);
    terminal.play(&["^start-cli"]);
    let timeouts = "{\n  \"error_code\": 0,\n  \"data\": {\n    \"generated\": 600,\n    \"approved\": 600\n  }\n}\n";
    assert_eq!(
        answer(&mut terminal, &["quorum token-sign list-timeouts"]),
        timeouts
    );
}

#[test]
fn an_admin_gives_the_second_factor_up() {
    for command in ["change-password", "change-mfa token-sign"] {
        let mut terminal = with_factor();
        let (password, option) = match command {
            "change-password" => ("--password", "--deregister-mfa true"),
            _ => ("--change-password", "--deregister"),
        };
        let change =
            format!("user {command} --username admin --role admin {password} password2 {option}");
        assert_eq!(answer(&mut terminal, &[&change]), done("admin"));
        terminal.play(&["logout"]);
        let login = "login --username admin --role admin --password password2";
        assert_eq!(answer(&mut terminal, &[login]), done("admin"), "{command}");
    }
}

/// The ids of the refusals that a tool has reported.
pub fn reasons(tool: &Utility) -> Vec<&str> {
    tool.rejections()
        .map(|rejection| rejection.reason)
        .collect()
}

#[test]
fn lessons_learn_why_a_login_is_refused() {
    let mut terminal = with_factor();
    let unknown = Fault::find("fails 1 not-permitted").unwrap();
    for (fault, password, reason) in [
        (None, "password1", "2fa-required"),
        (None, "wrong-one", "login-failure"),
        (Some(unknown), "password1", "not-permitted"),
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
        for (start, line) in [Utility::start_cli, Utility::start].into_iter().zip(lines) {
            let mut world = terminal.lab.world().clone();
            let mut tool = start(Client(7), &mut world);
            tool.enter(&mut world, &format!("{line} {password}"));
            assert_eq!(reasons(&tool)[0], reason, "{}", tool.printed);
        }
    }
}

#[test]
fn the_attempt_that_locks_a_user_out_still_reports_the_missing_factor() {
    let mut world = with_factor().lab.world().clone();
    let mut tool = Utility::start_cli(Client(7), &mut world);
    let is_locked = |world: &World| {
        let hsm = world.cluster.nodes()[0].hsm();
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
    assert_eq!(reasons(&tool).last(), Some(&"2fa-required"));
}

#[test]
fn a_single_command_logs_in_once_also_where_it_writes_a_file() {
    let mut terminal = Terminal::sandbox(Preset::Quorum);
    terminal.play(&[
        "^start-cli",
        "quit",
        "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=officer1:password1",
    ]);
    let line = "/opt/cloudhsm/bin/cloudhsm-cli quorum token-sign generate --service registration --token t";
    assert!(
        shown(&mut terminal, &[line]).contains("\"error_code\": 0"),
        "{}",
        terminal.screen
    );
}

#[test]
fn a_crypto_user_gets_a_token_to_register_and_none_to_manage_users() {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    terminal.play(&["^start-cli"]);
    let generate = "quorum token-sign generate --service registration --token t";
    assert_eq!(
        answer(&mut terminal, &[generate]),
        refused("User is not logged in")
    );
    terminal.play(&["login --username admin --role admin --password co12345"]);
    terminal.play(&[
        "user create --username alice --role crypto-user --password Kiyomizu7",
        "logout",
    ]);
    terminal.play(&["login --username alice --role crypto-user --password Kiyomizu7"]);
    assert!(answer(&mut terminal, &[generate]).contains("\"error_code\": 0"));
    let manage = generate.replace("registration", "user");
    assert_eq!(
        answer(&mut terminal, &[&manage]),
        refused("This operation is not permitted for this user")
    );
}

#[test]
fn users_are_listed_with_their_keys_once_a_quorum_is_set() {
    let mut terminal = Terminal::cmu(Preset::Quorum);
    for line in ["getMValue 3", "setMValue 3 2"] {
        terminal.play(&[
            "loginHSM CO officer1 password1",
            line,
            "y",
            "quit",
            "^start-cli",
        ]);
        let users = answer(&mut terminal, &["user list"]);
        assert_eq!(
            users.contains("\"quorum\": []"),
            line.starts_with("set"),
            "{users}"
        );
        terminal.play(&["quit", "^start"]);
    }
}

#[test]
fn approvals_are_counted_for_the_service_of_their_token() {
    let mut terminal = cli_with_quorum();
    let set = "quorum token-sign set-quorum-value --service user --value 3 --approval";
    let missing = answer(&mut terminal, &[&format!("{set} none")]);
    assert!(
        missing.starts_with('{') && missing.contains("none"),
        "the missing file is named: {missing}"
    );
    for service in ["user", "quorum"] {
        answer(
            &mut terminal,
            &[&format!(
                "quorum token-sign generate --service {service} --token t"
            )],
        );
    }
    let mut file: serde_json::Value = serde_json::from_slice(&read(&terminal, "t")).unwrap();
    file["signatures"] =
        serde_json::json!([{ "username": "officer1", "signature": signed(1, &file["token"]) }]);
    put_home(&mut terminal, "t", file.to_string().as_bytes());
    let few = "Too few quorum approvals: currently 1 approvals, but 3 approvals required";
    assert_eq!(answer(&mut terminal, &[&format!("{set} t")]), refused(few));
}

#[test]
fn an_admin_gives_the_key_for_quorum_up() {
    let mut terminal = cli_with_quorum();
    let change = "user change-password --username officer1 --role admin --password password1 --deregister-quorum true";
    assert_eq!(answer(&mut terminal, &[change]), done("officer1"));
    let hsm = terminal.lab.world().cluster.nodes()[0].hsm();
    let keys = hsm
        .users()
        .iter()
        .filter(|user| user.has_quorum_key())
        .map(|user| user.name());
    assert_eq!(keys.collect::<Vec<_>>(), ["officer2"]);
}

#[test]
fn lessons_learn_what_a_quorum_does_in_cloudhsm_cli() {
    let mut world = with_token().lab.world().clone();
    let mut tool = Utility::start_cli(Client(7), &mut world);
    tool.enter(
        &mut world,
        "login --username officer1 --role admin --password password1",
    );
    let mut names = |world: &mut World, line: &str| {
        tool.events.clear();
        tool.enter(world, line);
        tool.events.iter().map(ToolEvent::name).collect::<Vec<_>>()
    };
    let signed_by = |world: &mut World, sign: &dyn Fn(&mut serde_json::Value)| {
        let mut text = serde_json::from_slice(&file(world, "t").unwrap()).unwrap();
        sign(&mut text);
        put(world, "/t", text.to_string().as_bytes());
    };
    put(&mut world, "/key.pem", &public_key(1));
    names(
        &mut world,
        "quorum token-sign generate --service registration --token t",
    );
    signed_by(&mut world, &|file| {
        file["tokens"][0]["signed"] = signed(1, &file["tokens"][0]["unsigned"]).into()
    });
    let register = "user change-quorum token-sign register --public-key key.pem --signed-token t";
    assert_eq!(names(&mut world, register), ["quorum-key-registered"; 2]);
    assert_eq!(
        names(
            &mut world,
            "quorum token-sign generate --service user --token t"
        ),
        ["token-issued"; 2]
    );
    signed_by(&mut world, &|file| {
        let signature = |officer| serde_json::json!({ "username": format!("officer{officer}"), "signature": signed(officer, &file["token"]) });
        file["signatures"] = [1, 2].map(signature).to_vec().into();
    });
    let create = "user create --username user1 --role admin --password password1 --approval t";
    assert_eq!(
        names(&mut world, create),
        [
            "token-approved",
            "token-approved",
            "user-created",
            "user-created"
        ]
    );
    assert_eq!(
        names(&mut world, "quorum token-sign delete --scope user"),
        ["token-deleted"; 2]
    );
    let set = "quorum token-sign set-quorum-value --service quorum --value 2";
    assert_eq!(names(&mut world, set), ["m-value-set"; 2]);
}

#[test]
fn a_token_whose_file_cannot_be_written_names_it() {
    let refused = shown(&mut with_token(), &["getToken 3 officer1 /none/t"]);
    assert!(
        refused.ends_with("Failed to open /none/t\naws-cloudhsm>"),
        "{refused}"
    );
    let refusal = answer(
        &mut cli_with_quorum(),
        &["quorum token-sign generate --service user --token /none/t"],
    );
    assert!(
        refusal.starts_with('{') && refusal.contains("/none/t"),
        "{refusal}"
    );
}

/// An officer is logged in, two have keys, two must approve, and there is a token.
pub fn with_token() -> Terminal {
    let mut terminal = Terminal::cmu(Preset::Quorum);
    register(&mut terminal, 2);
    terminal.play(&[
        "loginHSM CO officer1 password1",
        "setMValue 3 2",
        "y",
        "getToken 3 officer1 officer1.token",
    ]);
    terminal
}

fn approvals(terminal: &Terminal) -> usize {
    let hsms = terminal
        .lab
        .world()
        .cluster
        .nodes()
        .iter()
        .map(|node| node.hsm());
    hsms.flat_map(|hsm| hsm.tokens())
        .map(|token| token.approvers().len())
        .sum()
}

/// Changes a file after the officers have signed, and hands the approvals in again.
fn approve_with(change: impl FnOnce(&mut Terminal)) -> (String, usize) {
    let mut terminal = with_token();
    approve(&mut terminal, &[1, 3]);
    approve(&mut terminal, &[2]);
    let text = read(&terminal, "approval.txt");
    let text = String::from_utf8(text)
        .unwrap()
        .replace("Approvals = 1", "Approvals = 2");
    let first = "\nApprover Type = 2;\nApprover Name = officer1;\nApproval File = sig1;\n";
    put_home(&mut terminal, "approval.txt", (text + first).as_bytes());
    change(&mut terminal);
    let printed = shown(&mut terminal, &["approveToken approval.txt"]);
    (
        printed.lines().nth(1).unwrap().to_owned(),
        approvals(&terminal),
    )
}

/// What a test does to the files before they are approved.
type Change = Box<dyn FnOnce(&mut Terminal)>;

#[test]
fn approvals_that_are_wrong_are_refused_and_change_nothing() {
    assert_eq!(
        approve_with(|_| {}),
        ("approveToken success on server 0(10.0.2.14)".to_owned(), 4)
    );
    let bytes = |name: &'static str, bytes: Vec<u8>| {
        move |terminal: &mut Terminal| put_home(terminal, name, &bytes)
    };
    let text = |from: &'static str, to: &'static str| {
        move |terminal: &mut Terminal| {
            let text = String::from_utf8(read(terminal, "approval.txt")).unwrap();
            assert!(text.contains(from), "{text}");
            put_home(terminal, "approval.txt", text.replace(from, to).as_bytes());
        }
    };
    let bad = "approveToken failed: HSM Error: Signature verification failed";
    let missing = "approveToken failed: HSM Error: This user doesn't exist";
    let malformed = "approveToken failed: invalid approval file";
    let cases: Vec<(Change, &str)> = vec![
        (Box::new(bytes("sig2", signature(2, b"another file"))), bad),
        (Box::new(bytes("sig2", Vec::new())), bad),
        (Box::new(bytes("sig2", vec![0xff; 256])), bad),
        (Box::new(bytes("sig2", vec![7; 60_000])), bad),
        (
            Box::new(|terminal| put_home(terminal, "sig2", &read(terminal, "sig1"))),
            bad,
        ),
        (
            Box::new(|terminal| put_home(terminal, "sig2", &read(terminal, "sig2")[..255])),
            bad,
        ),
        (
            Box::new(bytes("officer1.token", vec![0; 160])),
            "approveToken failed: HSM Error: Token does not exist",
        ),
        (
            Box::new(bytes("officer1.token", Vec::new())),
            "approveToken failed: HSM Error: Token does not exist",
        ),
        (Box::new(bytes("approval.txt", Vec::new())), malformed),
        (
            Box::new(bytes("approval.txt", vec![0xff, 0, 0xfe])),
            malformed,
        ),
        (Box::new(text("Approvals = 2", "Approvals = 3")), malformed),
        (Box::new(text("Approvals = 2", "Approvals = 1")), malformed),
        (Box::new(text("Token File Path = ;\n", "")), malformed),
        (Box::new(text("sig2;", "none;")), "Failed to open none"),
        (Box::new(text("Name = officer2", "Name = nobody")), missing),
        (
            Box::new(text("Name = officer2", "Name = officer4")),
            missing,
        ),
        (
            Box::new(text(
                "Type = 2;\nApprover Name = officer1",
                "Type = 1;\nApprover Name = officer1",
            )),
            missing,
        ),
        (
            Box::new(text(
                "Name = officer2;\nApproval File = sig2",
                "Name = officer1;\nApproval File = sig1",
            )),
            "approveToken failed: HSM Error: Invalid input data/params",
        ),
    ];
    for (number, (change, expected)) in cases.into_iter().enumerate() {
        assert_eq!(approve_with(change), (expected.to_owned(), 0), "{number}");
    }
}

#[test]
fn a_token_that_is_used_or_of_another_session_approves_nothing() {
    let none = "approveToken failed: HSM Error: Token does not exist";
    let mut terminal = with_token();
    assert!(approve(&mut terminal, &[1, 2]).contains("approveToken success"));
    terminal.play(&["createUser CU user1 password", "y"]);
    assert!(
        shown(&mut terminal, &["approveToken approval.txt"]).contains(none),
        "it is used up"
    );
    terminal.play(&["getToken 3 officer1 officer1.token"]);
    terminal.play(&["logoutHSM", "loginHSM CO officer1 password1"]);
    assert!(
        approve(&mut terminal, &[1, 2]).contains(none),
        "the login has ended"
    );
    assert!(
        shown(&mut terminal, &["createUser CU user2 password", "y"])
            .contains("RET_MXN_AUTH_FAILED")
    );
}

#[test]
fn m_values_are_saved_where_a_quorum_is_set() {
    let plain = Terminal::sandbox(Preset::Quorum).lab.save();
    assert!(!plain.contains("m_values"), "{plain}");
    let mut terminal = Terminal::of(load(&with_token().lab.save()).unwrap());
    assert!(shown(&mut terminal, &["getMValue 3"]).contains("[2]"));
}

#[test]
fn the_quorum_itself_is_changed_with_the_approval_of_a_quorum() {
    let mut terminal = with_token();
    let failed = "setMValue failed: RET_MXN_AUTH_FAILED";
    assert!(
        shown(&mut terminal, &["setMValue 3 3", "y"]).contains(failed),
        "there are no tokens for this service yet"
    );
    assert!(
        shown(&mut terminal, &["setMValue 4 2", "y"])
            .contains("setMValue success on server 1(10.0.1.4)")
    );
    terminal.play(&["getToken 4 officer1 officer1.token"]);
    assert!(approve(&mut terminal, &[1, 2]).contains("approveToken success"));
    assert!(
        shown(&mut terminal, &["setMValue 3 3", "y"])
            .contains("setMValue success on server 1(10.0.1.4)")
    );
    assert!(
        shown(&mut terminal, &["setMValue 4 3", "y"]).contains(failed),
        "the token is used up"
    );
}

#[test]
fn a_quorum_for_quorum_guards_the_first_value_of_another_service() {
    let mut terminal = Terminal::cmu(Preset::Quorum);
    register(&mut terminal, 2);
    terminal.play(&["loginHSM CO officer1 password1", "setMValue 4 2", "y"]);
    assert!(
        shown(&mut terminal, &["setMValue 3 2", "y"])
            .contains("setMValue failed: RET_MXN_AUTH_FAILED")
    );
}
