//! Tests how `openssl` prompts for, validates, and hides passphrases.

use dojo_lesson::{Fact, Goal, PromptName};
use dojo_world::Preset;

use super::{exit_status, transcript};
use crate::support::{Terminal, assert_contains, load_lab};

const PROMPT: &str = "Enter pass phrase for a.key:\n";
const VERIFY: &str = "Verifying - Enter pass phrase for a.key:\n";
const PEM_PROMPT: &str = "writing RSA key\nEnter PEM pass phrase:\n";

const TOO_SHORT: &str = "<tid>:error:28069065:lib(40):UI_set_result:result too small:ui_lib.c:831:\
                         You must type in 4 to 1023 characters\n";
const READ_KEY: &str =
    "<tid>:error:0906906F:PEM routines:PEM_ASN1_write_bio:read key:pem_lib.c:385:\n";
const BAD_DECRYPT: &str = "\
<tid>:error:06065064:digital envelope routines:EVP_DecryptFinal_ex:bad decrypt:evp_enc.c:529:
<tid>:error:0906A065:PEM routines:PEM_do_header:bad decrypt:pem_lib.c:488:
";
const BAD_READ: &str =
    "<tid>:error:0906A068:PEM routines:PEM_do_header:bad password read:pem_lib.c:463:\n";
const NO_PASSWORD: &str =
    "<tid>:error:0906406D:PEM routines:PEM_def_callback:problems getting password:pem_lib.c:116:\n";

/// Runs `command`, types `answers` at its prompts, and checks the output and exit status. Ignores
/// the progress output from key generation.
fn assert_dialog(
    terminal: &mut Terminal,
    command: &str,
    answers: &[&str],
    expected: &str,
    status: &str,
) {
    let screen = transcript(terminal, &[&[command], answers].concat());
    let output = screen
        .split_once("e is 65537 (0x10001)\n")
        .map_or(screen.as_str(), |(_, after)| after)
        .replace(&format!("$ {command}\n"), "");
    assert_eq!(output, expected, "{command} {answers:?}");
    assert_eq!(exit_status(terminal), status, "{command} {answers:?}");
}

/// The cases run in order, and later ones use the keys that earlier ones generate.
#[test]
fn invalid_passphrases_cause_a_retry_or_an_error() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let generate = "openssl genrsa -aes256 -out a.key 1024";
    let read = "openssl rsa -in a.key -noout";
    let sign = "openssl dgst -sign a.key a.key";
    let encrypt = "openssl rsa -in b.key -aes256 -out c.key";
    for (command, answers, expected, status) in [
        (
            generate,
            &["abcd", "abce"][..],
            format!("{PROMPT}{VERIFY}Verify failure\nUser interface error\n{READ_KEY}"),
            "1",
        ),
        ("wc -c a.key", &[], "0 a.key\n".to_owned(), "0"),
        (
            generate,
            &["^C"],
            format!("{PROMPT}^C\naborted!\n{READ_KEY}").replacen("\n^C", "^C", 1),
            "1",
        ),
        (
            generate,
            &["^D"],
            format!("{PROMPT}User interface error\n{READ_KEY}"),
            "1",
        ),
        (
            generate,
            &["abc", "abcd", "abc", "abcd", "abcd"],
            format!("{PROMPT}{TOO_SHORT}{PROMPT}{VERIFY}{TOO_SHORT}{PROMPT}{VERIFY}"),
            "0",
        ),
        (read, &["abcd"], PROMPT.to_owned(), "0"),
        (
            read,
            &["abc", "abcd"],
            format!("{PROMPT}{TOO_SHORT}{PROMPT}"),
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
            format!("{PROMPT}unable to load Private Key\n{BAD_DECRYPT}"),
            "1",
        ),
        (
            read,
            &["^D"],
            format!("{PROMPT}User interface error\nunable to load Private Key\n{BAD_READ}"),
            "1",
        ),
        (
            sign,
            &["abce"],
            format!("{PROMPT}unable to load key file\n{BAD_DECRYPT}"),
            "1",
        ),
        ("openssl genrsa -out b.key 1024", &[], String::new(), "0"),
        (
            encrypt,
            &["abcd", "abcd"],
            format!("{PEM_PROMPT}Verifying - Enter PEM pass phrase:\n"),
            "0",
        ),
        (
            encrypt,
            &["abcd", "abce"],
            format!(
                "{PEM_PROMPT}Verifying - Enter PEM pass phrase:\nVerify failure\n\
                 unable to write key\n{NO_PASSWORD}{READ_KEY}"
            ),
            "1",
        ),
        (
            encrypt,
            &["abc"],
            format!(
                "{PEM_PROMPT}unable to write key\n{}{NO_PASSWORD}{READ_KEY}",
                TOO_SHORT.replace("1023", "1024")
            ),
            "1",
        ),
    ] {
        assert_dialog(&mut terminal, command, answers, &expected, status);
    }
}

#[test]
fn pem_passphrase_is_limited_to_1024_characters() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    terminal.play(&["openssl genrsa -out a.key 1024"]);
    for (length, prompts, status) in [(1_024, 2, "0"), (1_025, 1, "1")] {
        terminal.play(&["openssl rsa -in a.key -aes256 -out b.key"]);
        terminal.play(&vec!["x".repeat(length); prompts]);
        assert_eq!(exit_status(&mut terminal), status, "{length}");
    }
}

#[test]
fn passphrase_is_saved_neither_while_its_command_runs_nor_afterward() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    terminal.play(&["openssl genrsa -aes256 -out a.key 1024", "Kiyomizu7"]);
    let at_hidden_prompt = Goal::Fact(Fact::AtPrompt(PromptName::Hidden));
    assert!(
        at_hidden_prompt.is_met(&terminal.scene(), &|_| false),
        "lessons should see a hidden prompt"
    );
    assert_eq!(
        terminal.prompt(),
        "Verifying - Enter pass phrase for a.key:"
    );

    assert!(!terminal.lab.save().contains("Kiyomizu7"));
    terminal.play(&["Kiyomizu7"]);
    let saved = terminal.lab.save() + &terminal.lab.save_undo_history(usize::MAX);
    assert!(!saved.contains("Kiyomizu7"));

    let mut reloaded = Terminal::from_lab(load_lab(&terminal.lab.save()).unwrap());
    reloaded.play(&["openssl rsa -in a.key -noout -passin pass:Kiyomizu7"]);
    assert_eq!(exit_status(&mut reloaded), "0");
}

#[test]
fn passphrase_is_not_echoed_inside_a_pipeline() {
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
    assert_contains(&terminal.screen, "Enter pass phrase for a.key:\n128\n");
}
