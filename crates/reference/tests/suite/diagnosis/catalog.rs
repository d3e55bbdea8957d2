//! Checks that the error catalog is complete and well formed.

use std::{collections::BTreeSet, fs};

use dojo_base::reason::Reason;
use dojo_lab::course::Exercise;
use dojo_reference::{Cause, answers, errors};
use dojo_test_lab::{assert_contains, root};
use regex_lite::Regex;

/// Reasons that only the shells, SSH, OpenSSL, and other general-purpose programs report. A feature
/// that isn't simulated has its own notice.
const SELF_EXPLANATORY: &[Reason] = &[
    Reason::BrokenChain,
    Reason::HostKey,
    Reason::IsADirectory,
    Reason::KeyMismatch,
    Reason::NoSuchHost,
    Reason::NoSuchPackage,
    Reason::NoSuchService,
    Reason::NotCopied,
    Reason::NotDone,
    Reason::NotSimulated,
    Reason::PermissionDenied,
    Reason::Redirection,
    Reason::Service,
    Reason::Syntax,
    Reason::TimedOut,
    Reason::UnprotectedKey,
    Reason::WrongPassphrase,
];

#[test]
fn every_reason_has_an_entry() {
    let causes = errors().iter().flat_map(|entry| &entry.causes);
    let explained: BTreeSet<_> = causes.flat_map(Cause::reasons).map(|id| &**id).collect();
    for reason in Reason::ALL {
        assert_ne!(
            explained.contains(reason.id()),
            SELF_EXPLANATORY.contains(reason),
            "{reason:?} must either have an entry or be self-explanatory"
        );
    }
    for id in explained {
        assert!(Reason::from_id(id).is_some(), "{id} isn't a reason");
    }
}

#[test]
fn every_pkcs11_return_code_has_an_entry() {
    for code in dojo_pkcs11::Code::ALL {
        let id = code.to_string().to_lowercase().replace('_', "-");
        assert!(errors().iter().any(|entry| entry.id == id), "{code}");
    }
}

#[test]
fn entries_are_complete_and_have_unique_ids() {
    let mut ids = BTreeSet::new();
    for entry in errors() {
        let id = &entry.id;
        assert!(ids.insert(id.clone()), "{id} appears twice");
        assert!(
            id.chars().all(|c| matches!(c, 'a'..='z' | '0'..='9' | '-')),
            "{id}"
        );
        assert!(!entry.title.contains('`'), "{id}");
        assert!(
            !entry.wordings.is_empty() && !entry.causes.is_empty(),
            "{id}"
        );
        for cause in &entry.causes {
            let name = format!("{id}/{}", cause.id);
            assert!(ids.insert(name.clone()), "{name} appears twice");
            assert!(!cause.sign.ends_with('.'), "{name}");
            for text in [&entry.summary, &cause.sign, &cause.advice()] {
                assert_eq!(text.matches('`').count() % 2, 0, "{name}: {text}");
            }
        }
    }
}

#[test]
fn a_risky_fix_has_a_caution() {
    let risky = Regex::new(concat!(
        r"(?i)(^|[.,] |then |or |and )(delete|deregister|recreate)\b",
        r"|change-password|changePswd|(reset|set|change) (the|its|a new) password|as trusted",
        r"|--disable-|--level none|key share|extractable replacement|remove the passphrase",
    ))
    .unwrap();
    let mut missing = Vec::new();
    for entry in errors() {
        for cause in &entry.causes {
            if risky.is_match(&cause.fix) && cause.caution.is_none() {
                missing.push(format!("{}/{}: {}", entry.id, cause.id, cause.fix));
            }
        }
    }
    assert!(missing.is_empty(), "{missing:#?}");
}

#[test]
fn advice_to_zero_an_iv_warns_about_the_libraries_that_lose_it() {
    let causes = errors().iter().flat_map(|entry| &entry.causes);
    let fixes = causes.map(|it| (it.fix.clone(), &it.caution));
    let details = answers()
        .iter()
        .map(|it| (it.details.concat(), &it.caution));
    let zeroing = Regex::new("zeroed 12-byte|12 zero bytes").unwrap();
    let advice: Vec<_> = fixes
        .chain(details)
        .filter(|(text, _)| zeroing.is_match(text))
        .collect();
    assert!(!advice.is_empty());
    for (text, caution) in advice {
        let text = format!("{text} {}", caution.as_deref().unwrap_or_default());
        for part in ["return the HSM's IV", "SunPKCS11", "crypto11", "Test "] {
            assert_contains(&text, part);
        }
    }
}

#[test]
fn lessons_and_sources_exist() {
    for entry in errors() {
        let id = &entry.id;
        if let Some(lesson) = &entry.practice {
            assert!(Exercise::find(lesson).is_some(), "{id}: {lesson}");
        }
        assert_sources_exist(id, &entry.sources);
    }
}

#[test]
fn every_answer_has_sources_that_exist() {
    for answer in answers() {
        assert_sources_exist(&answer.id, &answer.sources);
    }
}

fn assert_sources_exist(id: &str, sources: &[String]) {
    assert!(!sources.is_empty(), "{id}");
    for source in sources.iter().filter(|it| !it.starts_with("https://")) {
        let (path, section) = source.split_once(" §").unwrap_or((source, ""));
        let text = fs::read_to_string(root().join(path)).unwrap_or_default();
        assert!(text.contains(&format!("# {section}")), "{id}: {source}");
    }
}
