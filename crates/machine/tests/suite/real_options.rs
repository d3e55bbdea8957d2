//! Checks that a real option gets a notice if it isn't simulated, and that only others are unknown.

use super::helpers::{BASH_4, BASH_5, type_script};

#[test]
fn real_option_gets_a_notice() {
    for (era, command, option) in [
        (BASH_4, "cp", "--attributes-only"),
        (BASH_4, "wc", "--files0-from"),
        (BASH_4, "find .", "-newermt"),
        (BASH_4, "openssl enc", "-aes-256-ctr"),
        (BASH_4, "openssl req", "-asn1-kludge"),
        (BASH_4, "openssl verify", "-verify_hostname"),
        (BASH_4, "openssl x509", "-checkhost"),
        (BASH_5, "ls", "--hyperlink"),
        (BASH_5, "openssl dgst", "-SHA3-256"),
        (BASH_5, "openssl enc", "-pbkdf2"),
        (BASH_5, "openssl rsa", "-traditional"),
        (BASH_5, "openssl x509", "--noout"),
        (BASH_5, "sha256sum", "--ignore-missing"),
        (BASH_5, "sudo", "-D"),
    ] {
        let (output, notices) = type_script(era, &format!("{command} {option}; echo $?"));
        assert_eq!(output, "127\n", "{command} {option}");
        assert!(notices.contains(&format!(" {option}. ")), "{notices}");
    }
}

#[test]
fn abbreviation_of_a_real_option_gets_a_notice() {
    let (_, notices) = type_script(BASH_5, "sha256sum --ignore");
    assert!(notices.contains("sha256sum --ignore-missing"), "{notices}");
}

#[test]
fn notice_leaves_out_an_attached_value() {
    let (_, notices) = type_script(BASH_5, "openssl rsa -passin=pass:Made-up-1");
    assert!(notices.contains("openssl rsa -passin=. "), "{notices}");
}

#[test]
fn option_that_the_installed_version_lacks_is_unknown() {
    for (era, line, error) in [
        (BASH_4, "openssl enc -pbkdf2", "unknown option '-pbkdf2'"),
        (BASH_4, "openssl rsa -traditional", "unknown option"),
        (BASH_4, "openssl x509 --noout", "unknown option"),
        (BASH_5, "openssl req -asn1-kludge", "Unknown option"),
        (BASH_5, "sha256sum --hyperlink", "unrecognized option"),
    ] {
        let (output, notices) = type_script(era, line);
        assert!(output.contains(error), "{line}: {output}");
        assert_eq!(notices, "", "{line}");
    }
}
