//! Tests searching with questions, and how certain the results claim to be.

use dojo_lab::course;
use dojo_reference::{Article, Match, answers, find_matches, matching_sentences, search};

use super::search::{assert_found, top_three};

const LOOKUPS: &str = include_str!("../../../../../tests/searches/lookups.tsv");
const HELD_OUT: &str = include_str!("../../../../../tests/searches/held-out-questions.tsv");

/// Iterates over the queries in a table, each with the paths of the entries that answer it.
fn rows(table: &'static str) -> impl Iterator<Item = (String, Vec<&'static str>)> {
    let rows = table.lines().filter(|line| !line.starts_with('#'));
    rows.map(|line| {
        let fields: Vec<_> = line.split('\t').collect();
        (
            fields[0].replace("\\n", "\n"),
            fields[1].split(' ').collect(),
        )
    })
}

fn is_answered((query, right): &(String, Vec<&str>)) -> bool {
    top_three(query).iter().any(|it| right.contains(&&**it))
}

#[test]
fn a_right_answer_is_in_the_top_three() {
    let missed: Vec<_> = rows(LOOKUPS).filter(|row| !is_answered(row)).collect();
    assert!(missed.is_empty(), "{missed:#?}");
}

#[test]
fn three_quarters_of_the_held_out_questions_are_answered() {
    let total = rows(HELD_OUT).count();
    let answered = rows(HELD_OUT).filter(is_answered).count();
    println!("{answered} of {total} held-out questions have a right answer in the top three");
    assert!(answered * 4 >= total * 3, "{answered} of {total}");
}

#[test]
fn unknown_words_do_not_veto_an_answer() {
    for (query, path) in [
        (
            "After I set up a CloudHSM, do we keep paying the hourly fee for that HSM even while \
             nobody is using it, for as long as it exists?",
            "answer/pause",
        ),
        ("Explicit login is not working", "error/login-failure"),
        ("run the simulator in CI", "manual/ci"),
        ("can my app use the client from docker", "answer/containers"),
    ] {
        assert_found([(query, path)]);
    }
}

#[test]
fn an_unrelated_question_has_no_certain_match() {
    for query in include_str!("../../../../../tests/searches/unrelated-questions.txt").lines() {
        assert!(find_matches(query).iter().all(Match::is_similar), "{query}");
    }
}

#[test]
fn a_guide_result_quotes_the_sentence_that_matched() {
    let sentence = |query| matching_sentences(query, &find_matches(query)).swap_remove(0);
    assert_eq!(
        sentence("what is the limit when I upload a file").unwrap(),
        "The limit is 64 KB, and the file stays in your browser."
    );
    assert_eq!(sentence("guide/learners/privacy"), None);
    assert_eq!(sentence("how many HSMs do I need"), None);
}

#[test]
fn no_wrong_answer_is_certain() {
    for (query, right) in rows(LOOKUPS) {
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
        "Failed to initialize",
        "how do backups work in Postgres",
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
fn a_question_that_is_nearly_a_title_is_certain() {
    for (query, path) in [
        ("how much does CloudHSM cost per month", "answer/cost"),
        ("how do backups work in CloudHSM", "answer/backups"),
    ] {
        let best = find_matches(query)[0];
        assert_eq!(best.article().path(), path);
        assert!(!best.is_similar(), "{query}");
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
fn a_question_about_an_inherited_cluster_finds_check_a_cluster() {
    let queries = [
        "inherited cluster",
        "I inherited a CloudHSM cluster, what should I check?",
        "we inherited a cluster from another team, where do I start",
        "I'm taking over a cluster that someone else built",
    ];
    assert_found(queries.map(|query| (query, "runbook/review-cluster")));
}

#[test]
fn unrelated_questions_match_nothing() {
    for query in ["how do I cook rice", "what is the weather today?", "foo"] {
        assert_eq!(top_three(query), [""; 0], "{query}");
    }
}

/// Searches only the lesson's own entry, so that better matches can't push it out of the results.
fn is_found_by_its_first_step(id: &str) -> bool {
    let lesson = course::built_in(id).unwrap();
    let query = format!("how do I {}?", lesson.steps[0].title);
    let path = Article::find(&format!("lesson/{id}")).unwrap().path();
    !search(&query, &|it: &Article| it.path() == path).is_empty()
}

#[test]
fn a_lesson_is_found_by_its_recap_but_a_scenario_keeps_its_cause_hidden() {
    assert_found([("can I change a cluster's subnets", "lesson/plan-cluster")]);
    // These have the same first step, and none of its words are in either title or summary.
    assert!(is_found_by_its_first_step("first-key"));
    assert!(!is_found_by_its_first_step("repair-zone"));
}
