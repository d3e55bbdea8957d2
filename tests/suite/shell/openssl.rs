//! Tests the output of the emulated `openssl` command (`docs/reference/host.md` §7 and 19).

mod passphrases;

use dojo_base::{clock::LabTime, console::Effect};
use dojo_lab::{FIRST_TERMINAL, Input};
use dojo_world::Preset;

use crate::support::{
    Terminal,
    openssl::{exit_status, transcript},
};

#[test]
fn output_matches_openssl_1_0_2k() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let mut failures = String::new();
    for case in include_str!("openssl.txt").split("\n$ ").skip(1) {
        let (line, expected) = case.split_once('\n').unwrap_or((case, ""));
        let mut actual = transcript(&mut terminal, &[line]).replacen(&format!("$ {line}\n"), "", 1);
        let status = exit_status(&mut terminal);
        if status != "0" {
            actual += &format!("[{status}]");
        }
        if actual.trim() != expected.trim() {
            failures += &format!("$ {line}\n{actual}\n--- expected\n{expected}\n");
        }
    }
    assert!(failures.is_empty(), "{failures}");
}

#[test]
fn quorum_key_and_token_commands_match_the_reference() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let lines = [
        "openssl genrsa -out officer1.key -aes256 2048",
        "kiyomizu",
        "kiyomizu",
        "openssl rsa -in officer1.key -outform PEM -pubout -out officer1.pub",
        "kiyomizu",
        "echo \"token to be signed\" > officer1.token",
        "openssl dgst -sha256 \\",
        "    -sign officer1.key \\",
        "    -out officer1.token.sig officer1.token",
        "kiyomizu",
        "openssl dgst -sha256 -verify officer1.pub -signature officer1.token.sig officer1.token",
        "wc -c officer1.token officer1.token.sig officer1.pub",
    ];
    let expected = "\
$ openssl genrsa -out officer1.key -aes256 2048
Generating RSA private key, 2048 bit long modulus
...+++
...+++
e is 65537 (0x10001)
Enter pass phrase for officer1.key:
Verifying - Enter pass phrase for officer1.key:
$ openssl rsa -in officer1.key -outform PEM -pubout -out officer1.pub
Enter pass phrase for officer1.key:
writing RSA key
$ echo \"token to be signed\" > officer1.token
$ openssl dgst -sha256 \\
>     -sign officer1.key \\
>     -out officer1.token.sig officer1.token
Enter pass phrase for officer1.key:
$ openssl dgst -sha256 -verify officer1.pub -signature officer1.token.sig officer1.token
Verified OK
$ wc -c officer1.token officer1.token.sig officer1.pub
 19 officer1.token
256 officer1.token.sig
451 officer1.pub
726 total
";
    assert_eq!(transcript(&mut terminal, &lines), expected, "host.md 7.7");
}

#[test]
fn pkeyutl_signs_a_two_factor_digest_without_hashing_it() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let lines = [
        "openssl genpkey -algorithm RSA -out officer1.key -pkeyopt rsa_keygen_bits:2048",
        "openssl rsa -pubout -in officer1.key -out public_key.pem",
        "echo \"Vtf/9QOFY45v/E1osvpEMr59JsnP/hLDm4ItOO2vqL8=\" > token1.b64",
        "base64 -d token1.b64 > token1.bin",
        "openssl pkeyutl -sign \\",
        "      -inkey officer1.key \\",
        "      -pkeyopt digest:sha256 \\",
        "      -keyform PEM \\",
        "      -in token1.bin \\",
        "      -out token1.sig.bin",
        "base64 -w0 token1.sig.bin > token1.sig.b64",
        "wc -c token1.sig.b64",
        "openssl pkeyutl -sign -inkey officer1.key -pkeyopt digest:sha256 -in token1.b64 \
         -out token1.sig.bin",
    ];
    let text = transcript(&mut terminal, &lines);
    assert!(
        text.contains("rsa_keygen_bits:2048\n...+++\n...+++\n$ openssl rsa"),
        "{text}"
    );
    assert!(
        text.contains("-out public_key.pem\nwriting RSA key\n$ echo"),
        "{text}"
    );
    assert!(text.contains("-out token1.sig.bin\n$ base64 -w0"), "{text}");
    assert!(text.contains("\n344 token1.sig.b64\n"), "{text}");

    // The last command fails because it signs the Base64 text instead of the decoded digest.
    let error = "Public Key operation error\n\
                 <tid>:error:0408E08F:rsa routines:PKEY_RSA_SIGN:invalid digest length:\
                 rsa_pmeth.c:228:\n";
    assert!(text.ends_with(error), "host.md 7.8: {text}");
    assert_eq!(exit_status(&mut terminal), "1");
}

#[test]
fn ctrl_c_interrupts_key_generation() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let line = Input::Line("openssl genrsa -aes256 -out a.key 2048".to_owned());
    terminal
        .lab
        .apply(terminal.lab.world().clock, FIRST_TERMINAL, line);
    terminal
        .lab
        .apply(terminal.lab.world().clock, FIRST_TERMINAL, Input::Tick);
    terminal.apply(Input::Interrupt);
    assert_eq!(exit_status(&mut terminal), "130");
    assert_eq!(
        transcript(&mut terminal, &["wc -c a.key"]),
        "$ wc -c a.key\n0 a.key\n"
    );
}

#[test]
fn front_end_can_run_key_generation_jobs() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    terminal.lab.run_jobs_with(None);
    let line = Input::Line("openssl genrsa -out a.key 1024".to_owned());
    let mut effects = terminal.lab.apply(LabTime::default(), FIRST_TERMINAL, line);

    let mut job_count = 0;
    while let Some(Effect::RunJob(job)) = effects.pop() {
        job_count += 1;
        let output = dojo_jobs::run(&job);
        effects = terminal
            .lab
            .apply(LabTime::default(), FIRST_TERMINAL, Input::Job(job, output));
    }

    assert!(job_count > 1, "{effects:?}");
    assert_eq!(
        transcript(&mut terminal, &["head -1 a.key"]),
        "$ head -1 a.key\n-----BEGIN RSA PRIVATE KEY-----\n"
    );
}

#[test]
fn key_can_be_encrypted_and_decrypted_in_place() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    terminal.play(&[
        "openssl genrsa -out a.key 1024; cp a.key b.key",
        "openssl rsa -in a.key -aes256 -out a.key",
        "kiyomizu",
        "kiyomizu",
        "openssl rsa -in a.key -out a.key",
        "kiyomizu",
    ]);
    assert_eq!(
        transcript(&mut terminal, &["cmp a.key b.key && echo same"]),
        "$ cmp a.key b.key && echo same\nsame\n"
    );
}

#[test]
fn unsupported_key_size_leaves_the_output_file_unchanged() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    terminal.play(&["echo key > a.key", "openssl genrsa -out a.key 131072"]);
    terminal.play(&["openssl genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:131072 -out a.key"]);
    assert_eq!(terminal.notices.len(), 2);
    terminal.notices.clear();
    assert_eq!(
        transcript(&mut terminal, &["cat a.key"]),
        "$ cat a.key\nkey\n"
    );
}

#[test]
fn notice_names_the_unsupported_option() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    terminal.play(&["openssl genrsa -out a.key 1024", "echo x > t"]);
    for (line, option) in [
        ("openssl rsa -in a.key -noout -passin fd:3", "fd:3"),
        (
            "openssl genpkey -algorithm RSA -pkeyopt rsa_keygen_pubexp:3",
            "rsa_keygen_pubexp:3",
        ),
        (
            "openssl genpkey -algorithm EC -pkeyopt ec_param_enc:explicit",
            "ec_param_enc:explicit",
        ),
        (
            "openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-521",
            "ec_paramgen_curve:P-521",
        ),
        ("openssl ecparam -genkey -name secp521r1", "secp521r1"),
        ("openssl rsa -in a.key -text", "-text"),
        ("openssl rand 1048577", "more than 1 MiB"),
        (
            "openssl pkeyutl -sign -inkey a.key -in t -pkeyopt digest:md5",
            "digest:md5",
        ),
        (
            "openssl pkeyutl -sign -inkey a.key -in t -pkeyopt digest:sha1",
            "digest:sha1",
        ),
        (
            "openssl pkeyutl -sign -inkey a.key -in t -pkeyopt rsa_padding_mode:pss",
            "rsa_padding_mode:pss",
        ),
    ] {
        terminal.notices.clear();
        terminal.play(&[line]);
        let notices = &terminal.notices;
        assert_eq!(notices.len(), 1, "{line}: {notices:?}");
        assert!(notices[0].contains(option), "{line}: {notices:?}");
    }

    // The default padding and the largest supported size don't produce a notice.
    terminal.notices.clear();
    let pkcs1 = "openssl pkeyutl -sign -inkey a.key -in t -pkeyopt rsa_padding_mode:pkcs1 | wc -c";
    assert!(transcript(&mut terminal, &[pkcs1]).ends_with("\n128\n"));
    assert!(transcript(&mut terminal, &["openssl rand 1048576 | wc -c"]).ends_with("\n1048576\n"));
}

#[test]
fn rand_returns_different_bytes_each_time() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let text = transcript(
        &mut terminal,
        &[
            "openssl rand -hex 16; openssl rand -hex 16",
            "openssl rand -hex 16",
        ],
    );
    let mut values: Vec<&str> = text.lines().filter(|line| line.len() == 32).collect();
    values.dedup();
    assert_eq!(values.len(), 3, "{text}");
}

#[test]
fn finds_a_key_after_unrelated_text() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let read = "openssl rsa -in large -noout";
    let text = transcript(
        &mut terminal,
        &[
            "openssl genrsa -out a.key 1024; yes | head -c 200000 > large",
            read,
        ],
    );
    assert!(
        text.contains("-noout\nunable to load Private Key\n"),
        "{text}"
    );

    assert_eq!(
        transcript(&mut terminal, &["cat a.key >> large", read]),
        format!("$ cat a.key >> large\n$ {read}\n")
    );
}

#[test]
fn respects_file_permissions() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let lines = [
        "openssl genrsa -out a.key 1024",
        "sudo chown root a.key; sudo chmod 600 a.key",
        "openssl rsa -in a.key -noout",
        "cd /opt; openssl genrsa -out a.key 1024; cd",
    ];
    let text = transcript(&mut terminal, &lines);
    let denied = "<tid>:error:0200100D:system library:fopen:Permission denied:\
                  bss_file.c:402:fopen('a.key','r')\n";
    assert!(
        text.contains(&format!("Error opening Private Key a.key\n{denied}")),
        "{text}"
    );
    assert!(text.contains("\na.key: Permission denied\n"), "{text}");
}
