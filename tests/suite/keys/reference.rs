//! Every block of the references on keys, typed into the tools. Only what chance decides is masked: handles, numbers of
//! keys, signatures and certificates.

use std::{collections::BTreeSet, fs};

use hsm_dojo::{
    host::{Flavour, Preset},
    inferred,
};
use regex_lite::Regex;

use crate::support::{
    aws_shell::Shell,
    key_tools::{CLI, CONFIGURE, HSMS, KMU, login},
};

fn reference(name: &str) -> String {
    fs::read_to_string(format!(
        "{}/docs/reference/{name}.md",
        env!("CARGO_MANIFEST_DIR")
    ))
    .unwrap()
}

fn blocks(text: &str) -> Vec<String> {
    text.split("\n```\n")
        .skip(1)
        .step_by(2)
        .map(|block| format!("{block}\n"))
        .collect()
}

/// Returns the blocks of CloudHSM CLI: each command with its answer.
fn commands() -> Vec<(String, String)> {
    let command = |block: String| {
        let (line, answer) = block.split_once('\n')?;
        Some((line.split_once(" > ")?.1.to_owned(), answer.to_owned()))
    };
    blocks(&reference("cloudhsm-cli-keys"))
        .into_iter()
        .filter_map(command)
        .collect()
}

#[test]
fn every_published_help_is_printed_to_the_character() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "alice");
    let helps: Vec<_> = commands()
        .into_iter()
        .filter(|(line, _)| line.starts_with("help "))
        .collect();
    assert_eq!(helps.len(), 24);
    for (line, help) in helps {
        assert_eq!(shell.run(&line), help, "{line}");
        assert_eq!(shell.run(&format!("{} --help", &line[5..])), help, "{line}");
    }
    for (line, part) in [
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
        let (help, blocks) = (
            shell.run(&format!("help {line}")),
            blocks(&reference("cloudhsm-cli-keys")),
        );
        let block = blocks.iter().find(|block| block.starts_with(part)).unwrap();
        assert!(
            block.lines().all(|line| help.contains(line)),
            "{line}\n{help}"
        );
    }
}

/// Hides what chance decides, and keeps its length.
fn masked(text: &str) -> String {
    let members =
        "key-reference|_reference|check-value|modulus|ec-point|iv|signature|wrapped_key_data";
    let random = Regex::new(&format!(r#"({members})": "([^"]*)""#)).unwrap();
    let text = random.replace_all(text, |found: &regex_lite::Captures| {
        format!("{}\": {}", &found[1], found[2].len())
    });
    // An integer of DER has a byte more where its first bit is set.
    let text = Regex::new(r": 121[5-9],")
        .unwrap()
        .replace_all(&text, ": 1217,");
    Regex::new(r"(CERTIFICATE-----\\n).*(\\n-----END)")
        .unwrap()
        .replace_all(&text, "$1...$2")
        .into_owned()
}

/// The blocks that a test has typed, by their numbers.
struct Replayed(Vec<(String, String)>, BTreeSet<usize>);

impl Replayed {
    /// Types the next block that begins so, and compares. Returns the data of the answer.
    #[track_caller]
    fn next(
        &mut self,
        shell: &mut Shell,
        start: &str,
        changes: &[(&str, &str)],
    ) -> serde_json::Value {
        let index = (0..self.0.len())
            .find(|index| !self.1.contains(index) && self.0[*index].0.starts_with(start));
        let index = index.unwrap_or_else(|| panic!("no block {start}"));
        self.1.insert(index);
        let changed = |text: &str| {
            changes
                .iter()
                .fold(text.to_owned(), |text, (old, new)| text.replace(old, new))
        };
        let printed = shell.run(&changed(&self.0[index].0));
        assert_eq!(
            masked(&printed),
            masked(&changed(&self.0[index].1)),
            "{}",
            self.0[index].0
        );
        serde_json::from_str::<serde_json::Value>(&printed).unwrap()["data"].take()
    }
}

/// Returns CloudHSM CLI in a cluster without keys, with the crypto user of the pages logged in.
fn as_on_the_pages(preset: Preset, user: &str) -> Shell {
    let mut shell = Shell::cli(preset, "admin");
    for name in [user, "alice", "cu2", "cu3", "cu4"] {
        shell.run(&format!(
            "user create --username {name} --role crypto-user --password password1"
        ));
    }
    shell.become_(user);
    shell
}

#[test]
fn every_published_answer_is_given_to_the_character() {
    let mut all = Replayed(
        commands()
            .into_iter()
            .filter(|(line, _)| !line.starts_with("help "))
            .collect(),
        BTreeSet::new(),
    );
    replay_lists(&mut all);
    replay_keys(&mut all);
    replay_signatures(&mut all);
    replay_quorum(&mut all);
    replay_mutual_tls(&mut all);
    replay_replication(&mut all);
    let left: Vec<_> = (0..all.0.len())
        .filter(|index| !all.1.contains(index))
        .map(|index| &all.0[index].0)
        .collect();
    assert!(left.is_empty() && all.0.len() > 25, "{left:?}");
}

const AES: &str = "key generate-symmetric aes --key-length-bytes";

fn replay_lists(all: &mut Replayed) {
    all.next(&mut as_on_the_pages(Preset::Single, "cu1"), "key list", &[]);
    let shell = &mut as_on_the_pages(Preset::ThreeHsms, "cu1");
    (1..=56).for_each(|number| _ = shell.data(&format!("{AES} 16 --label test_label_{number}")));
    all.next(shell, "key list --max-items", &[]);
    all.next(
        shell,
        "key delete --filter attr.key-type",
        &[("=rsa", "=aes"), (" 48 ", " 56 ")],
    );
    let shell = &mut as_on_the_pages(Preset::ThreeHsms, "user01");
    let uses = "encrypt=true decrypt=true wrap=true unwrap=true extractable=false";
    shell.data(&format!("{AES} 32 --label MyAES256Key --attributes {uses}"));
    all.next(shell, "key list --verbose", &[]);
}

fn replay_keys(all: &mut Replayed) {
    let shell = &mut as_on_the_pages(Preset::ThreeHsms, "cu1");
    all.next(shell, "key generate-symmetric aes", &[]);
    let pair = all.next(shell, "key generate-asymmetric-pair rsa", &[]);
    all.next(shell, "key generate-asymmetric-pair ec", &[]);
    all.next(
        shell,
        "key delete",
        &[("ec-test-public-key", "ec-public-key-example")],
    );
    for command in ["key share", "key unshare"] {
        all.next(
            shell,
            command,
            &[("rsa_key_to_share", "rsa-private-key-example")],
        );
    }
    all.next(shell, "key set-attribute", &[("my_key", "example-aes")]);
    all.next(
        shell,
        "key generate-file",
        &[("ec-test-private-key", "ec-private-key-example")],
    );
    shell.data("key generate-file --encoding pem --path public.pem --filter attr.label=rsa-public-key-example");
    let modulus = format!(
        "\"{}\"",
        pair["public_key"]["attributes"]["modulus"]
            .as_str()
            .unwrap()
    );
    all.next(
        shell,
        "key import pem",
        &[("/home/example", "public.pem"), ("\"0x...\"", &modulus)],
    );
    shell.data(&format!("{AES} 16 --label payload-key"));
    shell.data(&format!(
        "{AES} 32 --label aes-example --attributes wrap=true unwrap=true"
    ));
    let wrapped = all.next(shell, "key wrap aes-gcm", &[]);
    let [iv, data] = ["iv", "wrapped_key_data"].map(|member| wrapped[member].as_str().unwrap());
    all.next(
        shell,
        "key unwrap",
        &[
            ("0xf90613bb8e337ec0339aad21", iv),
            ("xvslgrtg8kHzrvekny97tLSIeokpPwV8", data),
        ],
    );
    // The table of 4.12 has what each mechanism makes of such a key.
    let row =
        Regex::new(r"(?m)^\| `([a-z0-9-]*aes-[a-z0-9-]+)` \|.*\| `([A-Za-z0-9+/=]{32,})`").unwrap();
    let text = reference("cloudhsm-cli-keys");
    assert_eq!(row.captures_iter(&text).count(), 4);
    for row in row.captures_iter(&text) {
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
    shell.become_("admin");
    all.next(
        shell,
        "key set-attribute",
        &[("0x0000000000000ca5", "0x0000000000000006")],
    );
}

fn replay_signatures(all: &mut Replayed) {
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
    let signed = all.next(shell, "crypto sign ecdsa", &[]);
    all.next(shell, "crypto sign rsa-pkcs-pss", &[]);
    let published =
        "4zki+FzjhP7Z/KqoQvh4ueMAxQQVp7FQguZ2wOS3Q5bzk+Hc5irV5iTkuxQbropPttVFZ8V6FgR2fz+sPegwCw==";
    all.next(
        shell,
        "crypto verify",
        &[(published, signed["signature"].as_str().unwrap())],
    );
    all.next(shell, "crypto verify", &[]);
}

fn replay_quorum(all: &mut Replayed) {
    let shell = &mut as_on_the_pages(Preset::ActiveCluster, "crypto_user1");
    shell.register("crypto_user1");
    all.next(
        shell,
        "user change-quorum",
        &[("/path/crypto_user1.token", "signed"), ("/path/", "")],
    );
    let values =
        "--share-crypto-users cu2 cu3 cu4 --manage-key-quorum-value 4 --use-key-quorum-value 2";
    let key = shell.data(&format!(
        "{AES} 16 --label rsa-private-key-example {values}"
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
    all.next(shell, "quorum token-sign list", &[]);
    all.next(shell, "quorum token-sign generate", &[("/home/", "")]);
    let lengths = Regex::new(r#"(approval_data|token)": "([^"]*)""#).unwrap();
    let measured = |text: &str| {
        masked(&lengths.replace_all(text, |found: &regex_lite::Captures| {
            found[2].len().to_string()
        }))
    };
    let file = String::from_utf8(shell.file("crypto_user1.token")).unwrap();
    assert_eq!(measured(&file), measured(block("{\n  \"version\"")));
    // Number 2, service 5, token 2, and the handle 6.
    assert!(file.contains("\"AAIABQAAAAIAAAAAAAAAB"), "{file}");
}

fn replay_mutual_tls(all: &mut Replayed) {
    let shell = &mut Shell::cli(Preset::ActiveCluster, "admin");
    shell.beside(&crate::tools::mutual_tls::CERTIFICATES);
    all.next(
        shell,
        "cluster mtls register",
        &[("/home/rootCA", "ca.crt")],
    );
    all.next(shell, "cluster mtls list", &[]);
    all.next(shell, "cluster mtls get", &[]);
    all.next(shell, "cluster mtls deregister", &[]);
    shell.data("cluster mtls register-trust-anchor --path ca.crt");
    shell.run("quit");
    shell.ok(&format!("{CONFIGURE} {}", crate::tools::mutual_tls::CLIENT));
    shell.start_cli("admin");
    all.next(shell, "cluster mtls set", &[]);
}

fn replay_replication(all: &mut Replayed) {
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
            shell.data(&format!("{} --cluster-id {id}", login(user)));
        }
        assert_eq!(shell.0.prompt(), format!("{user}@{first} > "));
        if user == "admin" {
            shell.data("user create --username example_admin --role admin --password password1");
            all.next(
                shell,
                "user replicate",
                &[ids[0], ids[1], ("example-admin", "example_admin")],
            );
        }
    }
    let key = &shell.data(&format!("{AES} 32 --label example-key"))["key"];
    let whole = |member: &str| format!("\"{member}\": {:#}", key[member]).replace('\n', "\n      ");
    let (info, attributes) = (whole("key-info"), whole("attributes"));
    all.next(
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
fn the_ledger_has_exactly_the_inferred_texts() {
    let text = reference("cloudhsm-cli-keys");
    let rows = text
        .split_once("The ledger of the texts")
        .unwrap()
        .1
        .lines();
    let ledger: BTreeSet<_> = rows
        .filter_map(|row| Some(row.strip_prefix("| `")?.split_once("` |")?.0))
        .collect();
    let source = include_str!("../../../crates/cluster/src/inferred.rs");
    let cited = source
        .split("cloudhsm-cli-keys.md` 15:")
        .skip(1)
        .filter_map(|rest| rest.lines().nth(1)?.split_whitespace().next());
    let texts: BTreeSet<_> = cited
        .map(|name| {
            inferred::ALL
                .iter()
                .find(|(other, _)| *other == name)
                .unwrap()
                .1
        })
        .collect();
    assert_eq!(ledger, texts);
    assert!(texts.len() > 30);
}

/// Returns the output of the first block of a reference whose command begins so.
fn published(name: &str, command: &str) -> String {
    let output = |block: &String| {
        let (first, rest) = block.split_once('\n')?;
        first
            .split_once(['>', ':'])?
            .1
            .trim()
            .starts_with(command)
            .then(|| rest.to_owned())
    };
    blocks(&reference(name))
        .iter()
        .find_map(output)
        .unwrap_or_else(|| panic!("no block {command}"))
}

/// Replaces the addresses of the servers of a page by those of the lab, and leaves out a third server.
fn for_two(text: &str) -> String {
    let third = Regex::new(r"(?s)\n(Keys|Attribute Value) on server 2.*")
        .unwrap()
        .replace(text, "");
    let server = Regex::new(r"server ([01])\([0-9.]+\)").unwrap();
    let own = |found: &regex_lite::Captures| {
        format!(
            "server {}({})",
            &found[1],
            HSMS[usize::from(&found[1] == "1")]
        )
    };
    server.replace_all(&third, own).into_owned()
}

#[test]
fn cmu_prints_its_blocks_on_keys() {
    let (mut shell, block) = (Shell::cmu("alice"), |command| {
        for_two(&published("cmu", command))
    });
    assert_eq!(shell.run("listAttributes"), block("listAttributes"));
    assert_eq!(shell.run("getAttribute 7 354"), block("getAttribute"));
    assert_eq!(shell.run("getKeyInfo -k 6"), block("getKeyInfo -k"));
    assert_eq!(
        shell.run("getKeyInfo 9"),
        block("getKeyInfo 262162").replace("                 6", "                 5")
    );
    assert!(
        shell
            .run("getKeyInfo 11")
            .ends_with(" 5\n         2 Users need to approve to use/manage this key\n")
    );
    for (line, command) in [
        ("setAttribute 6 261 0", "setAttribute"),
        ("shareKey 6 4 1", "shareKey"),
    ] {
        shell.0.screen.clear();
        shell.0.play(&[line, "y"]);
        let expected = block(command).replace("? y", "?y");
        assert_eq!(shell.0.screen, format!("{line}\n{expected}aws-cloudhsm>"));
    }
    let mut shell = Shell::cmu("admin");
    let own = |block: String, count: &str, handles: &str| {
        block
            .replace(&format!("d {count}\n"), "d 5\n")
            .replace(&format!("::{count}"), "::5")
            .replace(handles, "7(s),9(s),10(o),11(o),12(o)")
    };
    assert_eq!(
        shell.run("findAllKeys 4 0"),
        own(
            block("findAllKeys 4"),
            "6",
            "8(s),9(s),17,262162(s),19(o),31(o)"
        )
    );
    let hash = Regex::new("[0-9a-f]{64}").unwrap();
    let expected = own(block("findAllKeys 6"), "3", "8(s),9(s),11,17(s)");
    let printed = shell.run("findAllKeys 4 1");
    assert!(
        hash.replace_all(&printed, "")
            .starts_with(hash.replace_all(&expected, "").trim_end_matches("...\n")),
        "{printed}"
    );
    let missing =
        "Keys on server 1(10.0.2.10):\nfindAllKeys failed: HSM Error: This user doesn't exist\n";
    assert!(shell.run("findAllKeys 9 0").ends_with(missing));
}

#[test]
fn cmu_copies_a_key_that_one_hsm_lacks() {
    let mut shell = Shell::kmu("alice");
    shell.fault(HSMS[1], "fails syncKey 1 max-keys");
    assert!(
        shell
            .run("genSymKey -t 31 -s 16 -l half")
            .contains("Node id 0 and err state 0x000000f3")
    );
    shell.run("exit");
    shell.start_cmu("admin");
    let hashes = |shell: &mut Shell| -> BTreeSet<_> {
        shell
            .run("findAllKeys 3 1")
            .lines()
            .filter(|line| line.len() == 64)
            .map(str::to_owned)
            .collect()
    };
    assert_eq!(hashes(&mut shell).len(), 2);
    assert_eq!(
        shell.run("syncKey 16 1"),
        "syncKey is available in server mode only\n"
    );
    shell.run("server 0");
    assert_eq!(shell.run("syncKey 16 1"), published("cmu", "syncKey"));
    assert_eq!(
        shell.run("syncKey 16 1"),
        "syncKey failed: HSM Error: Object already exists\n"
    );
    shell.run("exit");
    assert_eq!(hashes(&mut shell).len(), 1);
}

#[test]
fn kmu_prints_its_blocks() {
    let block = |command| published("kmu", command) + "\n";
    let mut shell = Shell::new(Preset::ThreeHsms, Flavour::Linux);
    let no_daemon = blocks(&reference("kmu"))
        .into_iter()
        .find(|block| block.contains("Cfm3Initialize"))
        .unwrap();
    assert_eq!(shell.answer(KMU), (no_daemon, 255));
    shell.start_cmu("admin");
    shell.0.play(&[
        "createUser CU example_user password1",
        "y",
        "quit",
        "sudo service cloudhsm-client start",
    ]);
    assert_eq!(
        (shell.run(KMU).as_str(), shell.0.prompt().as_str()),
        ("\n", "Command:  ")
    );
    assert_eq!(
        [shell.run("help"), shell.run("quit")],
        [block("help"), block("help")]
    );
    shell.0.play(&["loginHSM -u CU -s example_user -hpswd"]);
    assert_eq!(
        shell.0.prompt() + "\n" + &shell.run("password1"),
        block("loginHSM")
    );

    let mut shell = Shell::new(Preset::OldCluster, Flavour::Linux);
    shell.start_cmu("admin");
    shell
        .0
        .play(&["createUser CU alice password1", "y", "quit"]);
    shell.start_kmu("alice");
    assert_eq!(
        shell.run("listUsers"),
        block("listUsers")
            .replace("found 4", "found 3")
            .replace("YES ", "NO  ")
    );
    assert_eq!(
        shell.run("genSymKey -t 31 -s 32 -l aes256"),
        block("genSymKey")
    );

    let mut shell = Shell::kmu("alice");
    let pair = block("genRSAKeyPair")
        .replace("27", "16")
        .replace("28", "17");
    assert_eq!(
        shell.run("genRSAKeyPair -m 2048 -e 65537 -l rsa_mofn -id rsa_mv2 -u 4 -m_value 2"),
        pair
    );
    assert_eq!(shell.run("getKeyInfo -k 17"), block("getKeyInfo"));
    assert_eq!(
        shell.run("deleteKey -k 252126"),
        block("deleteKey")
            .replace("id 1", "id 0")
            .replace("id 2", "id 1")
    );
    (0..4).for_each(|_| _ = shell.run("genSymKey -t 31 -s 16 -l more -sess"));
    let handles = Regex::new(r"(?m)^6, .*$").unwrap();
    let found = block("findKey")
        .replace("id 1", "id x")
        .replace("id 0", "id 1")
        .replace("id x", "id 0");
    assert_eq!(
        shell.run("findKey"),
        handles.replace(&found, "6, 7, 8, 9, 10, 11, 14, 16, 17, 18, 19, 20, 21")
    );
    shell.0.screen.clear();
    shell.0.play(&["setAttribute -o 18 -a 1", "1"]);
    assert!(
        shell.0.screen.starts_with(&format!(
            "setAttribute -o 18 -a 1\n{}",
            block("setAttribute")
        )),
        "{}",
        shell.0.screen
    );
    assert_eq!(
        shell.run("Error2String -r 0xdb"),
        "\n        Error Code db maps to HSM Error: Invalid User Type.\n\n"
    );
    for (key, size) in [
        (6, "444 attr cnt 17"),
        (11, "529 attr cnt 19"),
        (9, "731 attr cnt 20"),
    ] {
        let said = format!(
            "\ngot all attributes of size {size}\nAttributes dumped into a file\n\n        Cfm3GetAttribute returned: 0x00"
        );
        assert!(
            shell
                .run(&format!("getAttribute -o {key} -a 512 -out a"))
                .starts_with(&said),
            "{key}"
        );
    }
    assert!(
        shell
            .file("a")
            .starts_with(b"OBJ_ATTR_CLASS\n0x03\nOBJ_ATTR_KEY_TYPE\n0x00\nOBJ_ATTR_TOKEN\n0x01\n")
    );
    assert!(shell.run("findKey -m a").contains("0::1\n8, 9\n"));
}

#[test]
fn kmu_refuses_as_its_reference_says() {
    let (mut shell, text) = (Shell::kmu("alice"), reference("kmu").replace('\n', " "));
    let before = shell.keys();
    for (line, words) in [
        (
            "loginHSM -u CU -s alice -p wrong-1",
            "Cfm3LoginHSM returned: 0xa3 : HSM Error: RET_USER_LOGIN_FAILURE",
        ),
        (
            "loginHSM -u CU -s admin -p co12345",
            "Cfm3LoginHSM returned: 0xce : HSM Error: This user doesn't exist",
        ),
        (
            "loginHSM -u CO -s admin -p co12345",
            "Cfm3LoginHSM returned: 0xdb : HSM Error: Invalid User Type.",
        ),
        (
            "loginHSM -u cu -s alice -p password1",
            "Error: Invalid user type specified.",
        ),
        (
            "loginHSM -u CU -s alice",
            "Error: Password (-p) is missing.",
        ),
        ("deleteKey", "Error: Key handle (-k) is missing."),
        ("deleteKey -x", "Syntax: deleteKey -h -k <key handle>"),
        (
            "deleteKey -k 0x6",
            "       -k  specifies the key handle to delete",
        ),
        (
            "deleteKey -k 11",
            "Cfm3DeleteKey returned: 0xc6 : HSM Error: Key Access is denied",
        ),
        ("genSymKey -t 31 -s 32", "Error: Key label (-l) is missing."),
        (
            "genSymKey -t 31 -s 31 -l a",
            "0xf1 : HSM Error: Invalid input data/params",
        ),
        (
            "genSymKey -t 16 -s 3584 -l a",
            "0xf1 : HSM Error: Invalid input data/params",
        ),
        (
            "genSymKey -t 31 -s 32 -l a -u 3",
            "0xf1 : HSM Error: Invalid input data/params",
        ),
        (
            "genSymKey -t 31 -s 32 -l a -u 1",
            "0xf1 : HSM Error: Invalid input data/params",
        ),
        (
            "genSymKey -t 31 -s 32 -l a -u 4 -m_value 3",
            "0xf1 : HSM Error: Invalid input data/params",
        ),
        (
            "genSymKey -t 18 -s 16 -l a",
            " RC4 is not allowed in FIPS mode",
        ),
        (
            "genSymKey -t 31 -s 32 -l a -sess -u 4",
            "Error: sharing session keys is not allowed",
        ),
        (
            "genSymKey -t 31 -s 32 -l a -timeout 5",
            "Error: Minimum servers (-min_srv) option is missing",
        ),
        (
            "genRSAKeyPair -m 1024 -e 65537 -l a",
            "Incorrect Modulus Length for FIPS mode",
        ),
        (
            "genRSAKeyPair -m 2048 -e 3 -l a",
            "0xf1 : HSM Error: Invalid input data/params",
        ),
        (
            "genECCKeyPair -i 1 -l a",
            "Node id 0 and err state 0x30000085 : HSM CLUSTER ERROR: Server in cluster is unavailable",
        ),
        ("genECCKeyPair -i 17 -l a", "Error: Invalid EC Curve ID."),
        (
            "getAttribute -o 6 -a 288 -out a",
            "0xf2 : HSM Error: Invalid attribute",
        ),
        (
            "setAttribute -o 6 -a 3",
            "This attribute is either not modifiable or unknown",
        ),
        (
            "logoutHSM",
            "Cfm3LogoutHSM returned: 0x00 : HSM Return: SUCCESS",
        ),
        (
            "findKey",
            "0xf0 : HSM Error: No user is logged in to do this operation",
        ),
    ] {
        let printed = shell.run(line);
        assert!(
            printed.contains(words) && text.contains(words),
            "{line}\n{printed}"
        );
    }
    assert!(shell.keys() == before);
    shell.run("loginHSM -u CU -s alice -p password1");
    shell.fault(HSMS[1], "unreachable");
    assert!(
        shell
            .run("genSymKey -t 31 -s 32 -l a -min_srv 2")
            .contains("Couldn't verify key sync on 2 servers")
    );
    assert!(shell.keys() == before);
    shell.fault(HSMS[1], "healthy");
    assert!(
        shell
            .run("genSymKey -t 31 -s 32 -l a -min_srv 3")
            .contains(" Key generation succesful in all servers 2 present")
    );
    assert!(
        shell
            .keys()
            .iter()
            .all(|keys| keys.len() == before[0].len() + 1),
        "the daemon has logged in again"
    );
    shell.beside(&["sudo service cloudhsm-client stop"]);
    assert!(
        shell
            .run("findKey")
            .contains("LIQUIDSECURITY: Invalid Operation")
    );
    assert!(!shell.0.lab.save().contains("-p password1"));
}
