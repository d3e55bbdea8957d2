//! Compares CloudHSM CLI's output with `docs/reference/cloudhsm-cli-keys.md`.

use std::collections::BTreeSet;

use dojo_cluster::inferred;
use dojo_machine::Flavour;
use dojo_world::Preset;
use regex_lite::{Captures, Regex};
use serde_json::Value;

use crate::{
    keys::reference::{blocks, reference},
    support::{
        aws_shell::Shell,
        key_tools::{CLI, CONFIGURE, login_command},
    },
    tools::mutual_tls,
};

const GENERATE_AES: &str = "key generate-symmetric aes --key-length-bytes";

/// An example command from `docs/reference/cloudhsm-cli-keys.md`, with its published output.
struct Example {
    line: String,
    output: String,
}

impl Example {
    /// Parses a code block, or returns `None` if it doesn't start with the CloudHSM CLI prompt.
    fn parse(block: &str) -> Option<Self> {
        let (first_line, output) = block.split_once('\n')?;
        let (_prompt, line) = first_line.split_once(" > ")?;
        Some(Self {
            line: line.to_owned(),
            output: output.to_owned(),
        })
    }

    fn is_help(&self) -> bool {
        self.line.starts_with("help ")
    }
}

fn all_examples() -> Vec<Example> {
    blocks(&reference("cloudhsm-cli-keys"))
        .iter()
        .filter_map(|block| Example::parse(block))
        .collect()
}

#[test]
fn help_matches_the_reference() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "alice");
    let mut examples = all_examples();
    examples.retain(Example::is_help);
    assert_eq!(examples.len(), 24);
    for Example { line, output } in examples {
        assert_eq!(shell.run(&line), output, "{line}");
        let command = line.strip_prefix("help ").unwrap();
        assert_eq!(shell.run(&format!("{command} --help")), output, "{line}");
    }

    // For these commands, the reference quotes only part of the help text.
    let blocks = blocks(&reference("cloudhsm-cli-keys"));
    for (line, excerpt_start) in [
        (
            "key generate-symmetric generic-secret",
            "Generate a generic secret key",
        ),
        ("key generate-asymmetric-pair ec", "      --curve <CURVE>"),
        ("key wrap rsa-aes", "      --hash-function <HASH_FUNCTION>"),
        (
            "quorum token-sign generate",
            "          Possible values:\n          - user:",
        ),
    ] {
        let help = shell.run(&format!("help {line}"));
        let block = blocks
            .iter()
            .find(|block| block.starts_with(excerpt_start))
            .unwrap();
        assert!(
            block.lines().all(|line| help.contains(line)),
            "{line}\n{help}"
        );
    }
}

/// Masks the values that vary between runs. Replaces each random field, such as a signature, with
/// its length, and replaces each certificate body with `...`.
fn masked(text: &str) -> String {
    let members =
        "key-reference|_reference|check-value|modulus|ec-point|iv|signature|wrapped_key_data";
    let random_value = Regex::new(&format!(r#"({members})": "([^"]*)""#)).unwrap();
    // An RSA key's length varies, because a DER integer takes an extra byte if its top bit is set.
    let rsa_key_length = Regex::new(r": 121[5-9],").unwrap();
    let certificate = Regex::new(r"(CERTIFICATE-----\\n).*(\\n-----END)").unwrap();

    let text = random_value.replace_all(text, |found: &Captures| {
        format!("{}\": {}", &found[1], found[2].len())
    });
    let text = rsa_key_length.replace_all(&text, ": 1217,");
    certificate.replace_all(&text, "$1...$2").into_owned()
}

/// The documented example commands that the test hasn't run yet, in document order.
struct PendingExamples(Vec<Example>);

impl PendingExamples {
    /// Runs the first pending example that starts with `prefix`, checks its output, and returns the
    /// response's `data` field. Each `(old, new)` pair in `replacements` is first applied to the
    /// example's command and expected output.
    #[track_caller]
    fn replay(&mut self, shell: &mut Shell, prefix: &str, replacements: &[(&str, &str)]) -> Value {
        let Some(index) = self
            .0
            .iter()
            .position(|example| example.line.starts_with(prefix))
        else {
            panic!("no pending example starts with {prefix}");
        };
        let Example {
            mut line,
            mut output,
        } = self.0.remove(index);
        for (old, new) in replacements {
            line = line.replace(old, new);
            output = output.replace(old, new);
        }

        let printed = shell.run(&line);
        assert_eq!(masked(&printed), masked(&output), "{line}");
        serde_json::from_str::<Value>(&printed).unwrap()["data"].take()
    }
}

/// Starts CloudHSM CLI, creates the crypto users that the examples mention, and logs in as `user`.
fn with_example_users(preset: Preset, user: &str) -> Shell {
    let mut shell = Shell::cli(preset, "admin");
    for name in [user, "alice", "cu2", "cu3", "cu4"] {
        shell.run(&format!(
            "user create --username {name} --role crypto-user --password password1"
        ));
    }
    shell.switch_user(user);
    shell
}

#[test]
fn every_response_matches_the_reference() {
    let mut examples = PendingExamples(all_examples());
    examples.0.retain(|example| !example.is_help());
    assert!(examples.0.len() > 25);

    replay_lists(&mut examples);
    replay_keys(&mut examples);
    replay_signatures(&mut examples);
    replay_quorum(&mut examples);
    replay_mutual_tls(&mut examples);
    replay_replication(&mut examples);

    let unused: Vec<_> = examples.0.iter().map(|example| &example.line).collect();
    assert!(unused.is_empty(), "{unused:?}");
}

fn replay_lists(examples: &mut PendingExamples) {
    examples.replay(
        &mut with_example_users(Preset::Single, "cu1"),
        "key list",
        &[],
    );

    let shell = &mut with_example_users(Preset::ThreeHsms, "cu1");
    for number in 1..=56 {
        shell.data(&format!("{GENERATE_AES} 16 --label test_label_{number}"));
    }
    examples.replay(shell, "key list --max-items", &[]);
    examples.replay(
        shell,
        "key delete --filter attr.key-type",
        &[("=rsa", "=aes"), (" 48 ", " 56 ")],
    );

    let shell = &mut with_example_users(Preset::ThreeHsms, "user01");
    let uses = "encrypt=true decrypt=true wrap=true unwrap=true extractable=false";
    shell.data(&format!(
        "{GENERATE_AES} 32 --label MyAES256Key --attributes {uses}"
    ));
    examples.replay(shell, "key list --verbose", &[]);
}

fn replay_keys(examples: &mut PendingExamples) {
    let shell = &mut with_example_users(Preset::ThreeHsms, "cu1");
    examples.replay(shell, "key generate-symmetric aes", &[]);
    let pair = examples.replay(shell, "key generate-asymmetric-pair rsa", &[]);
    examples.replay(shell, "key generate-asymmetric-pair ec", &[]);
    examples.replay(
        shell,
        "key delete",
        &[("ec-test-public-key", "ec-public-key-example")],
    );
    for command in ["key share", "key unshare"] {
        examples.replay(
            shell,
            command,
            &[("rsa_key_to_share", "rsa-private-key-example")],
        );
    }
    examples.replay(shell, "key set-attribute", &[("my_key", "example-aes")]);
    examples.replay(
        shell,
        "key generate-file",
        &[("ec-test-private-key", "ec-private-key-example")],
    );

    shell.data(
        "key generate-file --encoding pem --path public.pem \
         --filter attr.label=rsa-public-key-example",
    );
    let modulus = format!(
        "\"{}\"",
        pair["public_key"]["attributes"]["modulus"]
            .as_str()
            .unwrap()
    );
    examples.replay(
        shell,
        "key import pem",
        &[("/home/example", "public.pem"), ("\"0x...\"", &modulus)],
    );

    shell.data(&format!("{GENERATE_AES} 16 --label payload-key"));
    shell.data(&format!(
        "{GENERATE_AES} 32 --label aes-example --attributes wrap=true unwrap=true"
    ));
    let wrapped = examples.replay(shell, "key wrap aes-gcm", &[]);
    let [iv, data] = ["iv", "wrapped_key_data"].map(|member| wrapped[member].as_str().unwrap());
    examples.replay(
        shell,
        "key unwrap",
        &[
            ("0xf90613bb8e337ec0339aad21", iv),
            ("xvslgrtg8kHzrvekny97tLSIeokpPwV8", data),
        ],
    );

    // For each mechanism, the wrapped key must be the same length as the example in §4.12 of the
    // reference.
    let table_row =
        Regex::new(r"(?m)^\| `([a-z0-9-]*aes-[a-z0-9-]+)` \|.*\| `([A-Za-z0-9+/=]{32,})`").unwrap();
    let text = reference("cloudhsm-cli-keys");
    assert_eq!(table_row.captures_iter(&text).count(), 4);
    for row in table_row.captures_iter(&text) {
        let tag = if row[1].contains("gcm") {
            "--tag-length-bits 64"
        } else {
            ""
        };
        let filters =
            "--payload-filter attr.label=payload-key --wrapping-filter attr.label=aes-example";
        let data = shell.data(&format!("key wrap {} {filters} {tag}", &row[1]));
        assert_eq!(
            data["wrapped_key_data"].as_str().unwrap().len(),
            row[2].len(),
            "{}",
            &row[1]
        );
    }

    shell.switch_user("admin");
    examples.replay(
        shell,
        "key set-attribute",
        &[("0x0000000000000ca5", "0x0000000000000006")],
    );
}

fn replay_signatures(examples: &mut PendingExamples) {
    let shell = &mut Shell::cli(Preset::ActiveCluster, "alice");
    let uses = "--public-attributes verify=true --private-attributes sign=true";
    for (name, size) in [
        ("ec", "--curve secp256r1"),
        ("rsa", "--modulus-size-bits 2048 --public-exponent 65537"),
    ] {
        let labels = format!("--public-label {name}-public --private-label {name}-private");
        shell.data(&format!(
            "key generate-asymmetric-pair {name} {size} {labels} {uses}"
        ));
    }

    let signed = examples.replay(shell, "crypto sign ecdsa", &[]);
    examples.replay(shell, "crypto sign rsa-pkcs-pss", &[]);
    let published =
        "4zki+FzjhP7Z/KqoQvh4ueMAxQQVp7FQguZ2wOS3Q5bzk+Hc5irV5iTkuxQbropPttVFZ8V6FgR2fz+sPegwCw==";
    examples.replay(
        shell,
        "crypto verify",
        &[(published, signed["signature"].as_str().unwrap())],
    );
    examples.replay(shell, "crypto verify", &[]);
}

fn replay_quorum(examples: &mut PendingExamples) {
    let shell = &mut with_example_users(Preset::ActiveCluster, "crypto_user1");
    shell.register_quorum_key("crypto_user1");
    examples.replay(
        shell,
        "user change-quorum",
        &[("/path/crypto_user1.token", "signed"), ("/path/", "")],
    );

    let quorum_options =
        "--share-crypto-users cu2 cu3 cu4 --manage-key-quorum-value 4 --use-key-quorum-value 2";
    let key = shell.data(&format!(
        "{GENERATE_AES} 16 --label rsa-private-key-example {quorum_options}"
    ));
    let blocks = blocks(&reference("cloudhsm-cli-keys"));
    let block = |start| {
        blocks
            .iter()
            .find(|block| block.starts_with(start))
            .unwrap()
    };
    let info =
        format!("\"key-info\": {:#}\n", key["key"]["key-info"]).replace("crypto_user1", "cu1");
    assert_eq!(&info, block("\"key-info\""));

    shell.data(
        "quorum token-sign generate --service key-management --token t --filter key-reference=6",
    );
    examples.replay(shell, "quorum token-sign list", &[]);
    examples.replay(shell, "quorum token-sign generate", &[("/home/", "")]);

    let token_value = Regex::new(r#"(approval_data|token)": "([^"]*)""#).unwrap();
    let mask_token = |text: &str| {
        masked(&token_value.replace_all(text, |found: &Captures| found[2].len().to_string()))
    };
    let file = String::from_utf8(shell.read_file("crypto_user1.token")).unwrap();
    assert_eq!(mask_token(&file), mask_token(block("{\n  \"version\"")));
    // `approval_data` starts with a constant 2, then service 5, token ID 2, and key handle 6. The
    // layout is in `docs/reference/cloudhsm-cli.md` §8.2.
    assert!(file.contains("\"AAIABQAAAAIAAAAAAAAAB"), "{file}");
}

fn replay_mutual_tls(examples: &mut PendingExamples) {
    let shell = &mut Shell::cli(Preset::ActiveCluster, "admin");
    shell.run_in_second_terminal(&mutual_tls::CREATE_CERTIFICATES);
    examples.replay(
        shell,
        "cluster mtls register",
        &[("/home/rootCA", "ca.crt")],
    );
    examples.replay(shell, "cluster mtls list", &[]);
    examples.replay(shell, "cluster mtls get", &[]);
    examples.replay(shell, "cluster mtls deregister", &[]);

    shell.data("cluster mtls register-trust-anchor --path ca.crt");
    shell.run("quit");
    shell.ok(&format!("{CONFIGURE} {}", mutual_tls::CLIENT_TLS_OPTIONS));
    shell.start_cli("admin");
    examples.replay(shell, "cluster mtls set", &[]);
}

fn replay_replication(examples: &mut PendingExamples) {
    let shell = &mut Shell::new(Preset::ActiveCluster, Flavour::Linux);
    let [first, second] = shell.clone_cluster();
    let ids = [
        ("cluster-1234abcdefg", &*first),
        ("cluster-2345bcdefgh", &*second),
    ];
    shell.run(&format!("{CLI} interactive --cluster-id {first}"));
    for user in ["admin", "alice"] {
        for id in [&second, &first] {
            shell.run(&format!("logout --cluster-id {id}"));
            shell.data(&format!("{} --cluster-id {id}", login_command(user)));
        }
        assert_eq!(shell.0.prompt(), format!("{user}@{first} > "));
        if user == "admin" {
            shell.data("user create --username example_admin --role admin --password password1");
            examples.replay(
                shell,
                "user replicate",
                &[ids[0], ids[1], ("example-admin", "example_admin")],
            );
        }
    }

    let key = &shell.data(&format!("{GENERATE_AES} 32 --label example-key"))["key"];
    let expanded =
        |member: &str| format!("\"{member}\": {:#}", key[member]).replace('\n', "\n      ");
    let info = expanded("key-info");
    let attributes = expanded("attributes");
    examples.replay(
        shell,
        "key replicate",
        &[
            ids[0],
            ids[1],
            ("\"key-info\": { ... }", &info),
            ("\"attributes\": { ... }", &attributes),
        ],
    );
}

#[test]
fn reference_lists_exactly_the_inferred_messages() {
    let text = reference("cloudhsm-cli-keys");
    let (_, table) = text
        .split_once("This table lists the inferred messages")
        .unwrap();
    let documented: BTreeSet<_> = table
        .lines()
        .filter_map(|row| Some(row.strip_prefix("| `")?.split_once("` |")?.0))
        .collect();

    // In `inferred.rs`, each constant's name is on the line after its citation.
    let source = include_str!("../../../../crates/cluster/src/inferred.rs");
    let cited_names = source
        .split("cloudhsm-cli-keys.md` §15:")
        .skip(1)
        .filter_map(|rest| rest.lines().nth(1)?.split_whitespace().next());
    let messages: BTreeSet<_> = cited_names
        .map(|cited| {
            inferred::ALL
                .iter()
                .find(|(name, _)| *name == cited)
                .unwrap()
                .1
        })
        .collect();

    assert_eq!(documented, messages);
    assert!(messages.len() > 30);
}
