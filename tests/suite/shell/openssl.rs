//! `openssl` on the client instance: the lines of `docs/reference/host.md` 7 and 19, and keys and signatures that the
//! real OpenSSL of this machine accepts, and makes.

use std::fs;

use dojo_lesson::PromptName;
use hsm_dojo::{
    bytes::Bytes,
    clock::LabTime,
    course::{Fact, Goal},
    crypto::{Job, JobOutput, KeyKind, Search},
    host::{MachineId, Preset},
    lab::{Effect, FIRST_TERMINAL, Input},
};
use rsa::{BoxedUint, pkcs8::DecodePrivateKey, traits::PrivateKeyParts};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::support::{Terminal, load, real_programs};

const PROMPT: &str = "[ec2-user@ip-10-0-0-10 ~]$ ";

/// What the library writes in front of its messages here.
const THREAD: &str = "140271926343568";

/// Types lines and returns what the terminal shows, with each row of dots as `...`.
fn shown(terminal: &mut Terminal, lines: &[&str]) -> String {
    terminal.screen = PROMPT.to_owned();
    terminal.play(lines);
    let line = |line: &str| {
        let rest = line.trim_start_matches('.');
        if rest.starts_with('+') {
            format!("...{rest}\n")
        } else {
            format!("{line}\n")
        }
    };
    let shown: String = terminal.screen.lines().map(line).collect();
    assert!(terminal.notices.is_empty(), "{shown}{:?}", terminal.notices);
    shown
        .replace(THREAD, "<tid>")
        .replace(PROMPT, "$ ")
        .trim_end_matches("$ \n")
        .to_owned()
}

fn status(terminal: &mut Terminal) -> String {
    shown(terminal, &["echo $?"])
        .replace("$ echo $?\n", "")
        .trim()
        .to_owned()
}

#[test]
fn lines_print_what_they_print_in_the_same_version() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let mut wrong = String::new();
    for case in include_str!("openssl.txt").split("\n$ ").skip(1) {
        let (line, expected) = case.split_once('\n').unwrap_or((case, ""));
        let printed = shown(&mut terminal, &[line]).replacen(&format!("$ {line}\n"), "", 1);
        let status = status(&mut terminal);
        let printed = if status == "0" {
            printed
        } else {
            format!("{printed}[{status}]")
        };
        if printed.trim() != expected.trim() {
            wrong += &format!("$ {line}\n{printed}\n--- should\n{expected}\n");
        }
    }
    assert!(wrong.is_empty(), "{wrong}");
}

#[test]
fn keys_and_tokens_of_a_quorum_are_made_as_the_page_shows_it() {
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
    assert_eq!(shown(&mut terminal, &lines), expected, "host.md 7.7");
}

#[test]
fn digests_of_two_factor_login_are_signed_as_they_are() {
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
        "openssl pkeyutl -sign -inkey officer1.key -pkeyopt digest:sha256 -in token1.b64 -out token1.sig.bin",
    ];
    let text = shown(&mut terminal, &lines);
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
    let refused = "Public Key operation error\n<tid>:error:0408E08F:rsa routines:PKEY_RSA_SIGN:invalid digest length:rsa_pmeth.c:228:\n";
    assert!(text.ends_with(refused), "host.md 7.8: {text}");
    assert_eq!(status(&mut terminal), "1");
}

/// Passphrases that are typed at the prompts: lines, and what follows the last prompt.
#[test]
fn passphrases_are_asked_again_or_refused() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let short = "<tid>:error:28069065:lib(40):UI_set_result:result too small:ui_lib.c:831:You must type in 4 to 1023 characters\n";
    let (first, again) = (
        "Enter pass phrase for a.key:\n",
        "Verifying - Enter pass phrase for a.key:\n",
    );
    let read_key = "<tid>:error:0906906F:PEM routines:PEM_ASN1_write_bio:read key:pem_lib.c:385:\n";
    let bad = "<tid>:error:06065064:digital envelope routines:EVP_DecryptFinal_ex:bad decrypt:evp_enc.c:529:\n\
               <tid>:error:0906A065:PEM routines:PEM_do_header:bad decrypt:pem_lib.c:488:\n";
    let not_read =
        "<tid>:error:0906A068:PEM routines:PEM_do_header:bad password read:pem_lib.c:463:\n";
    let (make, read) = (
        "openssl genrsa -aes256 -out a.key 1024",
        "openssl rsa -in a.key -noout",
    );
    let sign = "openssl dgst -sign a.key a.key";
    let protect = "openssl rsa -in b.key -aes256 -out c.key";
    let pem = "writing RSA key\nEnter PEM pass phrase:\n";
    let refused = "<tid>:error:0906406D:PEM routines:PEM_def_callback:problems getting password:pem_lib.c:116:\n";
    for (line, entries, expected, ended) in [
        (
            make,
            &["abcd", "abce"][..],
            format!("{first}{again}Verify failure\nUser interface error\n{read_key}"),
            "1",
        ),
        ("wc -c a.key", &[], "0 a.key\n".to_owned(), "0"),
        (
            make,
            &["^C"],
            format!("{first}^C\naborted!\n{read_key}").replacen("\n^C", "^C", 1),
            "1",
        ),
        (
            make,
            &["^D"],
            format!("{first}User interface error\n{read_key}"),
            "1",
        ),
        (
            make,
            &["abc", "abcd", "abc", "abcd", "abcd"],
            format!("{first}{short}{first}{again}{short}{first}{again}"),
            "0",
        ),
        (read, &["abcd"], first.to_owned(), "0"),
        (
            read,
            &["abc", "abcd"],
            format!("{first}{short}{first}"),
            "0",
        ),
        (
            "openssl rsa -in a.key -inform DER -noout 2>&1 | head -1",
            &[],
            "unable to load Private Key\n".to_owned(),
            "0",
        ),
        (
            read,
            &["abce"],
            format!("{first}unable to load Private Key\n{bad}"),
            "1",
        ),
        (
            read,
            &["^D"],
            format!("{first}User interface error\nunable to load Private Key\n{not_read}"),
            "1",
        ),
        (
            sign,
            &["abce"],
            format!("{first}unable to load key file\n{bad}"),
            "1",
        ),
        ("openssl genrsa -out b.key 1024", &[], String::new(), "0"),
        (
            protect,
            &["abcd", "abcd"],
            format!("{pem}Verifying - Enter PEM pass phrase:\n"),
            "0",
        ),
        (
            protect,
            &["abcd", "abce"],
            format!(
                "{pem}Verifying - Enter PEM pass phrase:\nVerify failure\nunable to write key\n{refused}{read_key}"
            ),
            "1",
        ),
        (
            protect,
            &["abc"],
            format!(
                "{pem}unable to write key\n{}{refused}{read_key}",
                short.replace("1023", "1024")
            ),
            "1",
        ),
    ] {
        let lines: Vec<&str> = [line].into_iter().chain(entries.iter().copied()).collect();
        let text = shown(&mut terminal, &lines);
        let text = text
            .split_once("e is 65537 (0x10001)\n")
            .map_or(&*text, |(_, after)| after);
        assert_eq!(
            text.replace(&format!("$ {line}\n"), ""),
            expected,
            "{line} {entries:?}"
        );
        assert_eq!(status(&mut terminal), ended, "{line} {entries:?}");
    }
}

#[test]
fn a_passphrase_for_pem_has_at_most_1024_characters() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    terminal.play(&["openssl genrsa -out a.key 1024"]);
    for (length, entries, ended) in [(1_024, 2, "0"), (1_025, 1, "1")] {
        terminal.play(&["openssl rsa -in a.key -aes256 -out b.key"]);
        terminal.play(&vec!["x".repeat(length); entries]);
        assert_eq!(status(&mut terminal), ended, "{length}");
    }
}

#[test]
fn ctrl_c_ends_the_search_for_a_key() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let line = Input::Line("openssl genrsa -aes256 -out a.key 2048".to_owned());
    terminal
        .lab
        .apply(terminal.lab.world().clock, FIRST_TERMINAL, line);
    terminal
        .lab
        .apply(terminal.lab.world().clock, FIRST_TERMINAL, Input::Tick);
    terminal.apply(Input::Interrupt);
    assert_eq!(status(&mut terminal), "130");
    assert_eq!(
        shown(&mut terminal, &["wc -c a.key"]),
        "$ wc -c a.key\n0 a.key\n"
    );
}

#[test]
fn a_front_end_can_run_the_jobs_itself() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    terminal.lab.run_jobs_with(None);
    let line = Input::Line("openssl genrsa -out a.key 1024".to_owned());
    let mut effects = terminal.lab.apply(LabTime::default(), FIRST_TERMINAL, line);
    let mut jobs = 0;
    while let Some(Effect::RunJob(job)) = effects.pop() {
        jobs += 1;
        let answer = dojo_jobs::run(&job);
        effects = terminal
            .lab
            .apply(LabTime::default(), FIRST_TERMINAL, Input::Job(job, answer));
    }
    assert!(jobs > 1, "{effects:?}");
    assert_eq!(
        shown(&mut terminal, &["head -1 a.key"]),
        "$ head -1 a.key\n-----BEGIN RSA PRIVATE KEY-----\n"
    );
}

#[test]
fn a_passphrase_is_kept_while_its_command_runs() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    terminal.play(&["openssl genrsa -aes256 -out a.key 1024", "Kiyomizu7"]);
    let hidden = Goal::Holds(Fact::AtPrompt(PromptName::Hidden));
    assert!(
        hidden.is_reached(&terminal.scene(), &|_| false),
        "lessons know it"
    );
    assert_eq!(
        terminal.prompt(),
        "Verifying - Enter pass phrase for a.key:"
    );
    let mut opened = Terminal::of(load(&terminal.lab.save()).unwrap());
    assert_eq!(opened.screen, "Verifying - Enter pass phrase for a.key:");
    opened.play(&["Kiyomizu7"]);
    assert!(!(opened.lab.save() + &opened.lab.save_undo_history(usize::MAX)).contains("Kiyomizu7"));
    opened.play(&["openssl rsa -in a.key -noout -passin pass:Kiyomizu7"]);
    assert_eq!(status(&mut opened), "0");
}

#[test]
fn a_passphrase_is_not_echoed_in_the_middle_of_a_pipe() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    terminal.play(&[
        "openssl genrsa -aes256 -out a.key 1024",
        "Kiyomizu7",
        "Kiyomizu7",
    ]);
    terminal.play(&[
        "echo a | openssl dgst -sha256 -sign a.key | wc -c",
        "Kiyomizu7",
    ]);
    assert!(
        terminal
            .screen
            .contains("Enter pass phrase for a.key:\n128\n"),
        "{}",
        terminal.screen
    );
}

#[test]
fn a_key_can_be_replaced_by_another_form_of_itself() {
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
        shown(&mut terminal, &["cmp a.key b.key && echo same"]),
        "$ cmp a.key b.key && echo same\nsame\n"
    );
}

#[test]
fn a_size_that_is_not_simulated_leaves_the_file_as_it_was() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    terminal.play(&["echo key > a.key", "openssl genrsa -out a.key 131072"]);
    terminal.play(&["openssl genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:131072 -out a.key"]);
    assert_eq!(terminal.notices.len(), 2);
    terminal.notices.clear();
    assert_eq!(shown(&mut terminal, &["cat a.key"]), "$ cat a.key\nkey\n");
}

#[test]
fn options_that_are_not_simulated_are_named() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    terminal.play(&["openssl genrsa -out a.key 1024", "echo x > t"]);
    for (line, named) in [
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
        assert!(
            terminal.notices.len() == 1 && terminal.notices[0].contains(named),
            "{line}: {:?}",
            terminal.notices
        );
    }
    terminal.notices.clear();
    let usual = "openssl pkeyutl -sign -inkey a.key -in t -pkeyopt rsa_padding_mode:pkcs1 | wc -c";
    assert!(shown(&mut terminal, &[usual]).ends_with("\n128\n"));
    assert!(shown(&mut terminal, &["openssl rand 1048576 | wc -c"]).ends_with("\n1048576\n"));
}

/// Runs one part of a search. Returns the next one, or the primes of the key.
fn searched(search: &Value) -> Result<Value, Vec<BoxedUint>> {
    match dojo_jobs::run(&Job::Search(
        serde_json::from_value(search.clone()).unwrap(),
    )) {
        JobOutput::Searched { next, .. } => Ok(serde_json::to_value(next).unwrap()),
        JobOutput::Found {
            key: Bytes(key), ..
        } => {
            let key = rsa::PrivateKey::from_pkcs8_der(&key).unwrap();
            assert_eq!(key.validate(), Ok(()));
            Err(key
                .primes()
                .iter()
                .map(|prime| prime.as_ref().clone())
                .collect())
        }
        other => panic!("{other:?}"),
    }
}

/// Searches to the end. Returns how often a number was tested next, and the primes.
fn found(mut search: Value) -> (usize, Vec<BoxedUint>) {
    let mut continued = 0;
    loop {
        match searched(&search) {
            Ok(next) => {
                assert!(
                    next["first"] == search["first"] || next["next"].is_null(),
                    "the second prime is far away"
                );
                continued += usize::from(!next["next"].is_null());
                search = next;
            }
            Err(primes) => return (continued, primes),
        }
    }
}

fn new_search(seed: u8) -> Value {
    serde_json::to_value(Search::new(1_024, [seed; 32])).unwrap()
}

#[test]
fn the_larger_prime_of_a_key_comes_first() {
    for seed in 1..=8 {
        let (continued, primes) = found(new_search(seed));
        assert!(primes[0] > primes[1], "{seed}");
        assert!(
            continued > 0,
            "{seed}: no part went on where the last one had ended"
        );
    }
}

#[test]
fn a_search_that_comes_to_the_end_of_the_numbers_begins_again() {
    let mut at_the_end = new_search(1);
    at_the_end["next"] = json!({ "hex": "ff".repeat(64) });
    let next = searched(&at_the_end).unwrap();
    assert!(next["next"].is_null(), "{next}");
    assert_ne!(
        next["seed"], at_the_end["seed"],
        "the same numbers would end again"
    );
}

#[test]
fn a_prime_that_does_not_fit_the_exponent_is_given_up() {
    // It is 1 more than a multiple of 65,537.
    let unfit = "ddc1b0d2c78bce5b65ee04653f77675b13c4be398968b582ff8aa933a74f7dff9ca354d6b0cc1cec81081239b3473ea330b3858eb981033184026d89ef8f2f77";
    let mut search = new_search(1);
    search["first"] = json!({ "hex": unfit });
    let (_, primes) = found(search);
    assert!(
        primes
            .iter()
            .all(|prime| prime.to_string().to_lowercase() != unfit)
    );
}

#[test]
fn chance_is_another_one_each_time() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let text = shown(
        &mut terminal,
        &[
            "openssl rand -hex 16; openssl rand -hex 16",
            "openssl rand -hex 16",
        ],
    );
    let mut chance: Vec<&str> = text.lines().filter(|line| line.len() == 32).collect();
    chance.dedup();
    assert_eq!(chance.len(), 3, "{text}");
}

/// The lab and a folder of this machine, between which files go.
struct Both {
    lab: Terminal,
    folder: TempDir,
}

impl Both {
    fn new() -> Self {
        Self {
            lab: Terminal::sandbox(Preset::Activation),
            folder: tempfile::tempdir().unwrap(),
        }
    }

    /// Runs the real OpenSSL. Returns true if it has succeeded.
    fn real(&self, line: &str) -> bool {
        let run = |line: &str| {
            real_programs::openssl(self.folder.path(), &line.split(' ').collect::<Vec<&str>>())
        };
        // OpenSSL 1.1.1 always writes the traditional form, and has no option for it.
        let is_old =
            line.contains(" -traditional") && run("version").stdout.starts_with(b"OpenSSL 1.");
        run(&if is_old {
            line.replace(" -traditional", "")
        } else {
            line.to_owned()
        })
        .status
        .success()
    }

    /// Runs that of the lab.
    fn own(&mut self, line: &str) -> bool {
        shown(&mut self.lab, &[&format!("openssl {line}")]);
        status(&mut self.lab) == "0"
    }

    fn bytes(&self, name: &str) -> Vec<u8> {
        fs::read(self.folder.path().join(name)).unwrap()
    }

    /// Takes files out of the lab.
    fn take(&self, names: &[&str]) {
        let machine = &self.lab.lab.world().instance;
        for name in names {
            let bytes = machine
                .files
                .read(&machine.home.join(name), "root")
                .unwrap();
            fs::write(self.folder.path().join(name), bytes).unwrap();
        }
    }

    /// Brings files into the lab.
    fn bring(&mut self, names: &[&str]) {
        for name in names {
            assert!(self.real(&format!("base64 -A -in {name} -out letters")));
            let text = String::from_utf8(self.bytes("letters")).unwrap();
            let path = "/home/ec2-user/letters".to_owned();
            self.lab.apply(Input::PutFile {
                machine: MachineId::Instance,
                path,
                text: Some(text),
            });
            self.lab.notices.clear();
            shown(&mut self.lab, &[&format!("base64 -d letters > {name}")]);
        }
    }
}

#[test]
fn the_real_openssl_accepts_what_is_made_here() {
    let mut both = Both::new();
    for line in [
        "genrsa -out plain.key 2048",
        "genrsa -aes256 -passout pass:kiyomizu -out protected.key 1024",
        "genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:2048 -out pkcs8.key",
        "genpkey -algorithm RSA -aes256 -pass pass:kiyomizu -out protected8.key",
        "ecparam -genkey -name prime256v1 -out ec.key",
        "rsa -in plain.key -outform DER -out plain.der",
        "rsa -in plain.key -pubout -out plain.pub",
        "pkey -in ec.key -pubout -out ec.pub",
        "dgst -sha256 -sign plain.key -out plain.sig plain.pub",
        "dgst -sha512 -sign protected8.key -passin pass:kiyomizu -out protected.sig plain.pub",
        "dgst -sha224 -sign plain.key -out short.sig plain.pub",
        "dgst -sha256 -sign ec.key -out ec.sig plain.pub",
        "dgst -sha256 -binary -out digest plain.pub",
        "pkeyutl -sign -inkey plain.key -in digest -pkeyopt digest:sha256 -out digest.sig",
        "pkeyutl -sign -inkey plain.key -in digest -out unmarked.sig",
    ] {
        assert!(both.own(line), "{line}");
    }
    both.take(&[
        "plain.key",
        "protected.key",
        "pkcs8.key",
        "protected8.key",
        "ec.key",
        "plain.der",
        "plain.pub",
    ]);
    both.take(&[
        "ec.pub",
        "plain.sig",
        "protected.sig",
        "ec.sig",
        "short.sig",
        "digest",
        "digest.sig",
        "unmarked.sig",
    ]);
    for line in [
        "rsa -check -noout -in plain.key",
        "rsa -check -noout -in protected.key -passin pass:kiyomizu",
        "rsa -check -noout -in pkcs8.key",
        "rsa -check -noout -in protected8.key -passin pass:kiyomizu",
        "rsa -check -noout -inform DER -in plain.der",
        "ec -check -noout -in ec.key",
        "dgst -sha256 -verify plain.pub -signature plain.sig plain.pub",
        "dgst -sha512 -prverify protected8.key -passin pass:kiyomizu -signature protected.sig plain.pub",
        "dgst -sha224 -verify plain.pub -signature short.sig plain.pub",
        "dgst -sha256 -verify ec.pub -signature ec.sig plain.pub",
        "pkeyutl -verify -pubin -inkey plain.pub -in digest -sigfile digest.sig -pkeyopt digest:sha256",
        "pkeyutl -verify -pubin -inkey plain.pub -in digest -sigfile unmarked.sig",
    ] {
        assert!(both.real(line), "{line}");
    }
    assert!(!both.real("rsa -noout -in protected.key -passin pass:kiyomizo"));
    assert!(
        !both.real("pkeyutl -verify -pubin -inkey plain.pub -in digest -sigfile unmarked.sig -pkeyopt digest:sha256")
    );
}

#[test]
fn what_the_real_openssl_makes_is_accepted_here_and_what_was_altered_is_not() {
    let mut both = Both::new();
    fs::write(both.folder.path().join("data"), "token to be signed\n").unwrap();
    let keys = [
        ("old.key", "genrsa -traditional -out old.key 2048"),
        (
            "old-256.key",
            "rsa -traditional -aes256 -passout pass:kiyomizu -in old.key -out old-256.key",
        ),
        (
            "old-128.key",
            "rsa -traditional -aes128 -passout pass:kiyomizu -in old.key -out old-128.key",
        ),
        (
            "old-192.key",
            "rsa -traditional -aes192 -passout pass:kiyomizu -in old.key -out old-192.key",
        ),
        ("new.key", "pkey -in old.key -out new.key"),
        (
            "new-256.key",
            "pkey -in old.key -aes256 -passout pass:kiyomizu -out new-256.key",
        ),
        (
            "sha1.key",
            "pkcs8 -topk8 -v2 aes256 -v2prf hmacWithSHA1 -passout pass:kiyomizu -in old.key -out sha1.key",
        ),
    ];
    for (name, line) in keys {
        assert!(both.real(line), "{line}");
        both.bring(&[name]);
        assert!(
            both.own(&format!(
                "rsa -check -noout -in {name} -passin pass:kiyomizu"
            )),
            "{name}"
        );
    }
    for line in [
        "rsa -in old.key -outform DER -out key.der",
        "rsa -in old.key -pubout -out key.pub",
        "rsa -in old.key -pubout -outform DER -out pub.der",
        "ecparam -genkey -name prime256v1 -noout -out ec.key",
        "pkey -in ec.key -pubout -out ec.pub",
        "dgst -sha256 -sign old.key -out sig data",
        "dgst -sha256 -sign ec.key -out ec.sig data",
        "dgst -sha256 -binary -out digest data",
    ] {
        assert!(both.real(line), "{line}");
    }
    let mut signature = both.bytes("sig");
    fs::write(both.folder.path().join("short"), &signature[..255]).unwrap();
    signature[100] ^= 1;
    fs::write(both.folder.path().join("altered"), &signature).unwrap();
    both.bring(&[
        "data", "key.der", "key.pub", "pub.der", "ec.key", "ec.pub", "sig", "ec.sig", "digest",
        "short", "altered",
    ]);
    for line in [
        "rsa -check -noout -inform DER -in key.der",
        "rsa -noout -pubin -inform DER -in pub.der",
        "pkey -noout -in ec.key",
        "dgst -sha256 -verify key.pub -signature sig data",
        "dgst -sha256 -verify ec.pub -signature ec.sig data",
    ] {
        assert!(both.own(line), "{line}");
    }
    let is_signed = |name: &str| {
        let [key, digest, signature] =
            ["key.pub", "digest", name].map(|name| Bytes(both.bytes(name)));
        match dojo_jobs::run(&Job::Verify {
            key,
            digest,
            signature,
        }) {
            JobOutput::Verified {
                kind: KeyKind::Rsa(2_048),
                is_valid,
            } => is_valid,
            other => panic!("{other:?}"),
        }
    };
    assert_eq!(
        ["sig", "short", "altered"].map(is_signed),
        [true, false, false]
    );
    assert!(!both.own("dgst -sha256 -verify key.pub -signature altered data"));
    assert!(!both.own("dgst -sha256 -verify key.pub -signature short data"));
    assert!(!both.own("rsa -noout -in old-256.key -passin pass:kiyomizo"));
    assert!(!both.own("rsa -noout -in new-256.key -passin pass:kiyomizo"));
    assert!(both.real("genrsa -traditional -out small.key 512"));
    both.bring(&["small.key"]);
    let refused = shown(
        &mut both.lab,
        &["openssl dgst -sha512 -sign small.key data"],
    );
    assert!(
        refused.contains("RSA_sign:digest too big for rsa key"),
        "{refused}"
    );
    // To derive the key of its cipher takes too long.
    assert!(
        both.real("pkcs8 -topk8 -iter 200000 -passout pass:kiyomizu -in old.key -out slow.key")
    );
    both.bring(&["slow.key"]);
    assert!(!both.own("rsa -noout -in slow.key -passin pass:kiyomizu"));
}

#[test]
fn a_key_is_found_behind_other_text() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let read = "openssl rsa -in large -noout";
    let text = shown(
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
        shown(&mut terminal, &["cat a.key >> large", read]),
        format!("$ cat a.key >> large\n$ {read}\n")
    );
}

#[test]
fn files_of_others_are_not_read() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let lines = [
        "openssl genrsa -out a.key 1024",
        "sudo chown root a.key; sudo chmod 600 a.key",
        "openssl rsa -in a.key -noout",
        "cd /opt; openssl genrsa -out a.key 1024; cd",
    ];
    let text = shown(&mut terminal, &lines);
    let denied = "<tid>:error:0200100D:system library:fopen:Permission denied:bss_file.c:402:fopen('a.key','r')\n";
    assert!(
        text.contains(&format!("Error opening Private Key a.key\n{denied}")),
        "{text}"
    );
    assert!(text.contains("\na.key: Permission denied\n"), "{text}");
}
