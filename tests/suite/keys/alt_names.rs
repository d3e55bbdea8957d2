//! Tests subject alternative names in CSRs and certificates.

use crate::support::{
    Terminal, assert_contains, assert_not_contains,
    aws_shell::{Shell, both_eras},
    load_lab,
};

const REQUEST: &str = "openssl req -provider cloudhsm -sha256 -new -key web.key -subj /CN=x";
const ISSUE: &str = "openssl x509 -req -in web.csr -CA ca.crt -CAkey ca.key";
const TITLE: &str = "X509v3 Subject Alternative Name: ";
const NAMES: &str = "DNS:a.example, IP Address:10.0.0.1, IP Address:2001:DB8:0:0:0:0:0:1";

/// Returns a shell in which `web.csr` requests [`NAMES`] and a key usage.
fn shell() -> Shell {
    let mut shell = Shell(Terminal::before("get-a-certificate", "request"));
    shell.ok(&format!(
        "{REQUEST} -addext 'subjectAltName = DNS:a.example, IP:10.0.0.1,IP:2001:db8::1' \
         -addext keyUsage=critical,digitalSignature -out web.csr"
    ));
    shell
}

fn issue(shell: &mut Shell, options: &str) -> String {
    shell.ok(&format!("{ISSUE} {options} -out web.crt"));
    shell.ok("openssl x509 -in web.crt -noout -text")
}

#[test]
fn request_shows_its_extensions() {
    assert_contains(
        &shell().ok("openssl req -in web.csr -noout -text -verify"),
        &format!(
            "Attributes:\n            Requested Extensions:\n{0:16}{TITLE}\n{0:20}{NAMES}\n",
            ""
        ),
    );
}

#[test]
fn requested_extensions_are_dropped_unless_they_are_copied() {
    let mut shell = shell();
    let show = "openssl x509 -in web.crt -noout -ext subjectAltName";
    for options in ["", "-copy_extensions none"] {
        assert_not_contains(&issue(&mut shell, options), "Key Usage");
        assert_eq!(shell.ok(show), "No extensions in certificate\n");
    }
    for options in ["-copy_extensions copy", "-copy_extensions copyall"] {
        let text = issue(&mut shell, options);
        assert_contains(&text, &format!("\n{0:12}{TITLE}\n{0:16}{NAMES}\n", ""));
        assert_contains(&text, "X509v3 Key Usage: critical");
        assert_eq!(shell.ok(show), format!("{TITLE}\n    {NAMES}\n"));
        shell.ok("openssl verify -purpose sslserver -CAfile ca.crt web.crt");
    }
}

#[test]
fn names_in_a_file_replace_the_requested_ones() {
    let text = issue(&mut shell(), "-copy_extensions copy -extfile web.ext");
    assert_contains(&text, " DNS:www.example.com\n");
    assert_not_contains(&text, "a.example");
}

#[test]
fn section_can_list_many_names_in_both_versions() {
    let names: Vec<_> = (0..40)
        .map(|n| format!("DNS.{n} = host{n}.example"))
        .collect();
    let file = format!(
        "subjectAltName = critical, @names\n[names]\n{}\nIP.1 = 10.0.0.1\n",
        names.join("\n")
    );
    for mut shell in both_eras() {
        shell.write_file("names.ext", &file);
        shell.ok("openssl ecparam -name prime256v1 -genkey -noout -out a.key");
        let text = shell.ok("openssl req -new -key a.key -subj /CN=a | \
             openssl x509 -req -signkey a.key -extfile names.ext -noout -text");
        assert_contains(&text, &format!("{TITLE}critical\n"));
        assert_contains(&text, "DNS:host39.example, IP Address:10.0.0.1\n");
    }
}

#[test]
fn self_signed_certificate_can_have_names() {
    let line = format!("{REQUEST} -x509 -addext subjectAltName=email:a@b,URI:https://c -text");
    assert_contains(&shell().ok(&line), " email:a@b, URI:https://c\n");
}

#[test]
fn mistakes_get_an_error_and_other_names_get_a_notice() {
    let mut shell = shell();
    let add = |value: &str| format!("{REQUEST} -addext subjectAltName={value}");
    for (line, error) in [
        (add("a.example"), "missing value"),
        (add("IP:10.0"), "bad ip address"),
        (
            add("DNS:a -addext subjectAltName=DNS:b"),
            "Duplicate extension",
        ),
        (
            format!("{ISSUE} -copy_extensions yes"),
            "Invalid extension copy option: yes",
        ),
    ] {
        let (output, status) = shell.run_with_status(&line);
        assert_contains(&output, error);
        assert_eq!(status, 1, "{line}");
    }
    for line in [
        add("RID:1.2.3"),
        add("email:copy"),
        add("@names"),
        add("DNS:"),
        add("DNS:é"),
        add("critical"),
        format!("{REQUEST} -addext extendedKeyUsage=serverAuth"),
        "openssl x509 -in ca.crt -ext keyUsage".to_owned(),
    ] {
        shell.0.notices.clear();
        assert_eq!(shell.run_with_status(&line).1, 127, "{line}");
        assert_contains(&shell.0.notices.concat(), "doesn't simulate");
    }
}

#[test]
fn command_that_an_earlier_release_paused_still_copies_the_names() {
    let mut shell = shell();
    shell.ok(&format!(
        "{REQUEST} -addext subjectAltName=DNS:b.example -out web.csr"
    ));
    shell.ok("openssl pkey -in ca.key -aes256 -passout pass:Own-Secret -out locked.key");
    let mut terminal = shell.0;
    terminal.play(&[
        "openssl x509 -req -in web.csr -CA ca.crt -CAkey locked.key \
         -copy_extensions copy -noout -ext subjectAltName",
    ]);

    let saved = terminal.lab.save();
    let names = r#"{\"alt-names\":[{\"dns\":\"b.example\"}]}"#;
    assert_contains(&saved, names);
    terminal.lab = load_lab(&saved.replace(names, r#"{\"other\":\"2.5.29.17\"}"#)).unwrap();
    terminal.screen.clear();
    terminal.play(&["Own-Secret"]);
    assert_eq!(
        terminal.screen.trim_start(),
        format!("{TITLE}\n    DNS:b.example\n{}", terminal.prompt())
    );
}
