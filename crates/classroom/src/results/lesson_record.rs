//! Combines what a learner's results show about each lesson, across its versions.

use std::collections::{BTreeMap, BTreeSet};

use dojo_lab::Start;

use super::{
    CheckedResult, Grade, GradeOutcome, WarningKind, other_versions, remarks::other_version_during,
};

/// Gives each grade its learner's best verified achievement in the lesson, and warns about
/// work on another version during an exam. Points don't change.
pub(super) fn combine(results: &[CheckedResult], grades: &mut [Grade]) {
    let mut submitted: BTreeMap<_, Vec<_>> = BTreeMap::new();
    let mut owners: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
    for grade in grades.iter() {
        let checked = &results[grade.index];
        if checked.verdict.is_invalid() {
            continue;
        }
        let result = &checked.result;
        let name = result.name.to_lowercase();
        for (start, _) in &result.confirmed {
            owners
                .entry(lab_id(start))
                .or_default()
                .insert(name.clone());
        }
        let key = (name, result.exercise.as_str());
        submitted.entry(key).or_default().push(result);
    }

    let mut versions = BTreeMap::new();
    for grade in grades {
        let result = &results[grade.index].result;
        let is_partly_verified =
            grade.outcome == GradeOutcome::NotVerified && !result.confirmed.is_empty();
        if grade.score.is_none() && !is_partly_verified {
            continue;
        }
        let files = |id| submitted.get(&(result.name.to_lowercase(), id));
        let others: Vec<_> = versions
            .entry(&result.exercise)
            .or_insert_with(|| other_versions(&result.exercise))
            .iter()
            .filter_map(|version| files(version.id))
            .collect();

        // Two files for one exercise can be from two people who have the same name.
        let mut all = others.iter().copied().chain(files(&result.exercise));
        let is_one_person = all.all(|files| files.len() == 1);
        let others = others.into_iter().flatten().copied();
        let earned = others
            .clone()
            .filter(|_| is_one_person)
            .chain([result])
            .flat_map(|result| &result.confirmed)
            // Work that was submitted under several names raises no one's grade.
            .filter(|(start, _)| owners.get(&lab_id(start)).is_some_and(|it| it.len() == 1));
        let is_finished_practice = grade.achievement.is_some()
            && result.graded().is_some_and(|it| it.start.exam.is_none());
        for (start, achievement) in earned {
            grade.best_achievement = grade.best_achievement.max(Some(*achievement));
            if is_finished_practice && start.lesson.as_ref() == Some(&result.exercise) {
                grade.achievement = grade.achievement.max(Some(*achievement));
            }
        }

        if !grade
            .warning_kinds()
            .contains(&WarningKind::PracticedDuring)
        {
            let warning = others
                .flat_map(|other| &other.attempts)
                .find_map(|it| other_version_during(result, &it.start, &it.began, &it.ended));
            grade.warnings.extend(warning);
            grade.warnings.sort_by_key(|warning| warning.kind);
        }
    }
}

fn lab_id(start: &Start) -> (Option<&str>, u64) {
    (start.lesson.as_deref(), start.seed)
}
