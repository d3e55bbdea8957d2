//! Tests for the review's checks of example, shared, and predictable passwords.

use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_world::Preset;

use super::{finding, status};
use crate::support::Terminal;

#[test]
fn placeholder_and_example_passwords_must_be_changed() {
    let mut terminal = Terminal::cmu(Preset::Single);
    assert!(
        finding(&terminal, ReviewCheck::Passwords)
            .risk
            .contains("`admin`")
    );
    terminal.play(&["^as-admin", "changePswd CO admin <NewPassword>", "y"]);
    assert_eq!(
        status(&terminal, ReviewCheck::Passwords),
        ReviewStatus::MustFix
    );
    terminal.play(&["changePswd CO admin Own-Passw0rd", "y"]);
    assert_eq!(
        status(&terminal, ReviewCheck::Passwords),
        ReviewStatus::Passed
    );
}

#[test]
fn admins_who_share_a_password_get_a_warning() {
    for (user, expected) in [
        ("CO deputy co12345", ReviewStatus::Warning),
        ("CO deputy Own-Passw0rd", ReviewStatus::Passed),
        ("CU deputy co12345", ReviewStatus::NotApplicable),
    ] {
        let mut terminal = Terminal::cmu(Preset::Single);
        terminal.play(&["^as-admin", &format!("createUser {user}"), "y"]);
        assert_eq!(
            status(&terminal, ReviewCheck::DistinctPasswords),
            expected,
            "{user}"
        );
    }
}

#[test]
fn predictable_password_is_a_warning() {
    let mut terminal = Terminal::cmu(Preset::Single);
    terminal.play(&["^as-admin", "createUser CU billing Kiyomizu7", "y"]);
    for (passwords, expected) in [
        (
            "aaaaaaaa ZZZZZZZZZZZ P@ssw0rd W3lcome123! 87654321 Qwertyui abababab Billing123 testtest",
            ReviewStatus::Warning,
        ),
        (
            "Kiyomizu7 correct-horse-battery x7Rq2mVd",
            ReviewStatus::Passed,
        ),
    ] {
        for password in passwords.split(' ') {
            terminal.play(&[&format!("changePswd CU billing {password}"), "y"]);
            assert_eq!(
                status(&terminal, ReviewCheck::PasswordStrength),
                expected,
                "{password}"
            );
        }
    }
}
