//! Lists each thing that the review couldn't tell once, with everything that it affects.

use dojo_world::review::{Need, Review, check_label, evidence::Gap};

/// Something that the files don't show.
#[derive(Clone, Debug, PartialEq)]
pub struct Question {
    /// The names of the checks and lists that it affects.
    pub checks: Vec<&'static str>,
    /// What isn't known, with no final period.
    pub reason: String,
    /// How to find out.
    pub advice: String,
}

/// Returns the questions that have this `need`. `lists` pairs a list's name with its gaps.
pub fn questions(review: &Review, need: Need, lists: &[(&'static str, &[Gap])]) -> Vec<Question> {
    let is_manual = need == Need::ManualCheck;
    let checks = (review.findings.iter())
        .filter(|(_, it)| it.need == Some(need) || it.could_be_worse())
        .map(|(check, finding)| (check_label(*check), finding.gaps()));
    let mut questions = Vec::<Question>::new();
    for (name, gaps) in checks.chain(lists.iter().copied()) {
        for gap in gaps.iter().filter(|gap| gap.is_manual == is_manual) {
            let is_same = |it: &&mut Question| {
                it.reason.contains(&gap.reason)
                    || (!gap.advice.is_empty() && it.advice == gap.advice)
            };
            let Some(question) = questions.iter_mut().find(is_same) else {
                questions.push(Question {
                    checks: vec![name],
                    reason: gap.reason.clone(),
                    advice: gap.advice.clone(),
                });
                continue;
            };
            if !question.reason.contains(&gap.reason) {
                question.reason = format!("{}. {}", question.reason, gap.reason);
            }
            if !question.checks.contains(&name) {
                question.checks.push(name);
            }
        }
    }
    questions
}
