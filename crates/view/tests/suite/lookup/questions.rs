//! Tests searching with questions, and how certain the results claim to be.

use dojo_view::reference::{Article, answers, find_matches};

use super::search::{assert_found, top_three};

/// Iterates over the queries in `lookups.tsv`, each with the paths of the entries that answer it.
fn lookups() -> impl Iterator<Item = (String, Vec<&'static str>)> {
    include_str!("../../../../../tests/searches/lookups.tsv")
        .lines()
        .filter(|line| !line.starts_with('#'))
        .map(|line| {
            let fields: Vec<_> = line.split('\t').collect();
            (
                fields[0].replace("\\n", "\n"),
                fields[1].split(' ').collect(),
            )
        })
}

#[test]
fn a_right_answer_is_in_the_top_three() {
    let missed: Vec<_> = lookups()
        .filter(|(query, right)| !top_three(query).iter().any(|it| right.contains(&&**it)))
        .collect();
    assert!(missed.is_empty(), "{missed:#?}");
}

#[test]
fn no_wrong_answer_is_certain() {
    for (query, right) in lookups() {
        for found in find_matches(&query).iter().filter(|it| !it.is_similar()) {
            let path = found.article().path();
            assert!(right.contains(&&*path), "{query}: {path}");
        }
    }
}

#[test]
fn a_partial_or_ambiguous_match_is_only_similar() {
    for query in [
        "java.security.NoSuchProviderException: CloudHSM could not be loaded",
        "Permission denied",
        "kms custom key store wont connect",
        "how do I reset my gmail password",
        "quorom",
    ] {
        let matches = find_matches(query);
        assert!(!matches.is_empty(), "{query}");
        assert!(matches.iter().all(|it| it.is_similar()), "{query}");
    }
}

#[test]
fn an_answer_is_the_certain_match_for_its_own_question() {
    for answer in answers() {
        let best = find_matches(&answer.title)[0];
        assert_eq!(best.article().path(), format!("answer/{}", answer.id));
        assert!(!best.is_similar(), "{}", answer.title);
    }
}

#[test]
fn typos_and_small_talk_do_not_hide_an_answer() {
    assert_found([
        ("defualt password", "answer/default-password"),
        ("how do bakcups work", "answer/backups"),
        ("what is the default passw", "answer/default-password"),
        ("hey, my manager wants to know the price", "answer/cost"),
    ]);
}

#[test]
fn unrelated_questions_match_nothing() {
    for query in ["how do I cook rice", "what is the weather today?", "foo"] {
        assert_eq!(top_three(query), [""; 0], "{query}");
    }
}

#[test]
fn a_lesson_is_found_by_its_recap_but_a_scenario_keeps_its_cause_hidden() {
    assert_found([("can I change a cluster's subnets", "lesson/plan-cluster")]);
    assert!(
        Article::find("lesson/repair-closed-port")
            .unwrap()
            .recap()
            .is_empty()
    );
}
