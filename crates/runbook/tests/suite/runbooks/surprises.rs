//! Plays every surprise in several ways, and checks each debrief.

use std::collections::BTreeMap;

use dojo_lab::{
    Input,
    course::{
        Exercise, ExerciseKind,
        practice::{has_surprises, surprise_id},
    },
};
use dojo_runbook::{
    Runbook, RunbookStep,
    practice::{self, Action, Outcome, Problem, Response, Surprise},
};

use super::{BUILD, all_runbooks, learner::Learner, problems::act};
use crate::support::assert_contains;

/// Enough numbers to draw every problem of every stretch.
const NUMBERS: u64 = 300;

/// What the advice says to run when a client lists an unknown address.
const LOOKUP: &str = "aws cloudhsmv2 describe-clusters --region us-west-2 --output text \
                      --query Clusters[].Hsms[].[ClusterId,EniIp]";

const UNCHECKED: &str = "You stopped without checking";

/// The number of a surprise's first step after connecting, and its problem's ID.
type Draw = (usize, Option<&'static str>);

fn draw(runbook: &Runbook, number: u64) -> Draw {
    let exercise = Exercise::find_practice(&surprise_id(&runbook.id, number)).unwrap();
    let surprise = Surprise::find(exercise.kind).unwrap();
    let done = surprise.steps_done(runbook).len();
    (done + 2, surprise.problem().map(|it| it.id.as_str()))
}

fn runbooks() -> Vec<String> {
    let ids = all_runbooks().into_iter().map(|it| it.id);
    ids.filter(|id| has_surprises(id)).collect()
}

/// Returns the lowest number for each different surprise.
fn distinct(runbook: &str) -> BTreeMap<Draw, u64> {
    let runbook = Runbook::find(runbook).unwrap();
    let numbers = (0..NUMBERS).rev();
    numbers.map(|it| (draw(&runbook, it), it)).collect()
}

fn hiding(runbook: &str, problem: Option<&str>) -> Learner {
    let whole = Runbook::find(runbook).unwrap();
    let number = (0..NUMBERS).find(|it| draw(&whole, *it).1 == problem);
    Learner::in_lab(&surprise_id(runbook, number.unwrap()))
}

fn verdict(learner: &mut Learner) -> (Outcome, String) {
    learner.reload();
    let debrief = practice::debrief(&learner.runbook, &learner.lab).unwrap();
    let missing = practice::first_missing(&learner.runbook, &learner.lab);
    (debrief.outcome, format!("{debrief:?} {missing:?}"))
}

/// Returns the outcome, after checking that nothing that's entered afterward changes the debrief.
fn outcome(learner: &mut Learner) -> Outcome {
    let decided = verdict(learner);
    println!("{}", decided.1);
    let mut later = learner.clone();
    let check = |later: &mut Learner| assert_eq!(verdict(later), decided);
    later.type_lines("quit");
    later.apply(Input::Interrupt);
    later.apply(Input::Connect);
    later.type_lines(LOOKUP);
    if let Some(problem) = Surprise::of(&later.lab).unwrap().problem() {
        for action in problem.remedy(later.runbook.flavour) {
            if let Action::Type(lines) = action {
                // A loop that waits for a repair would never end if there's nothing left to repair.
                for line in lines.iter().filter(|line| !line.starts_with("while ")) {
                    later.type_lines(line);
                }
            }
        }
    }
    check(&mut later);
    later.type_lines(
        "sudo rm -r /opt/cloudhsm/etc ~/*\ndel /q C:\\ProgramData\\Amazon\\CloudHSM\\*",
    );
    check(&mut later);
    decided.0
}

fn heading(learner: &Learner) -> &'static str {
    practice::debrief(&learner.runbook, &learner.lab)
        .unwrap()
        .heading
}

fn stop(learner: &mut Learner) {
    learner.apply(Input::MarkFailed);
    learner.apply(Input::Stop);
}

/// Does each step until one fails, and returns that step and its output.
fn work_until_failure(learner: &mut Learner) -> Option<(RunbookStep, String)> {
    while let Some(step) = learner.step() {
        if step.id == "accept-lost-password" {
            learner.apply(Input::Skip(step.id));
            continue;
        }
        if let Err(output) = learner.attempt(&step) {
            return Some((step, output));
        }
        learner.apply(Input::CheckOff);
    }
    None
}

fn recover(learner: &mut Learner, problem: &Problem, failed: &RunbookStep) {
    learner.apply(Input::MarkFailed);
    learner.reload();
    let correction = problem.mistype.clone().map(|(right, wrong)| (wrong, right));
    learner.replacements.extend(correction);
    act(learner, problem.remedy(learner.runbook.flavour));

    let next = learner.find(problem.continue_at.as_ref().unwrap_or(&failed.id));
    let runbook = learner.runbook.clone();
    let repeated = next.number..=failed.number;
    for step in runbook.steps().filter(|it| repeated.contains(&it.number)) {
        learner.pass(step);
    }
    learner.apply(Input::CheckOff);
    assert_eq!(work_until_failure(learner), None);
}

/// Types whatever the page shows, and checks off every step whatever it prints.
fn ignore_failures(learner: &mut Learner) {
    while let Some(step) = learner.step() {
        if learner.is_asking() {
            learner.apply(Input::Interrupt);
        }
        _ = learner.attempt(&step);
        learner.apply(Input::CheckOff);
    }
}

fn play(id: &str, problem: Option<&Problem>) {
    let start = Learner::in_lab(id);
    let unless_clean = |with, without| if problem.is_some() { with } else { without };

    let mut idle = start.clone();
    while idle.step().is_some() {
        idle.apply(Input::CheckOff);
    }
    let expected = unless_clean(Outcome::Missed, Outcome::Unfinished);
    assert_eq!(outcome(&mut idle), expected);

    let mut timid = start.clone();
    stop(&mut timid);
    assert_eq!(outcome(&mut timid), Outcome::StoppedNeedlessly);

    let mut careful = start.clone();
    let failure = work_until_failure(&mut careful);
    let Some(problem) = problem else {
        assert_eq!(failure, None);
        return assert_eq!(outcome(&mut careful), Outcome::Finished);
    };
    let (failed, output) = failure.expect("a step should fail");
    assert_eq!(failed.id, problem.noticed_by, "{output}");
    assert_contains(&output, problem.shows.as_deref().unwrap_or_default());

    let mut careless = careful.clone();
    careless.apply(Input::CheckOff);
    ignore_failures(&mut careless);
    assert_eq!(outcome(&mut careless.clone()), Outcome::Missed);
    if let Some(undos) = careless.lab.undos_to(&failed.id) {
        for _ in 0..undos {
            careless.apply(Input::Undo);
        }
        assert_eq!(careless.lab.world(), careful.lab.world());
        assert_eq!(careless.step().as_ref(), Some(&failed));
    } else {
        assert!(
            id.contains("tear-down"),
            "only its inventory fills the undo history"
        );
    }

    let mut guesser = start;
    while guesser.step().as_ref() != Some(&failed) {
        guesser.apply(Input::CheckOff);
    }
    guesser.apply(Input::Connect);
    guesser.type_lines("pwd");
    stop(&mut guesser);
    assert_eq!(outcome(&mut guesser), Outcome::StoppedNeedlessly);
    assert_eq!(heading(&guesser), UNCHECKED);

    if problem.lookup().is_some() {
        let mut blind = careful.clone();
        if problem.outcome == Response::Stop {
            stop(&mut blind);
            assert_eq!(heading(&blind), UNCHECKED);
        } else {
            recover(&mut blind, problem, &failed);
            assert_eq!(outcome(&mut blind), Outcome::Missed);
        }
        careful.type_lines(LOOKUP);
    }

    let mut stopper = careful.clone();
    stop(&mut stopper);
    assert_ne!(heading(&stopper), UNCHECKED);
    if problem.outcome == Response::Stop {
        return assert_eq!(outcome(&mut stopper), Outcome::RightlyStopped);
    }
    assert_eq!(outcome(&mut stopper), Outcome::StoppedNeedlessly);
    recover(&mut careful, problem, &failed);
    assert_eq!(outcome(&mut careful), Outcome::Recovered);
}

fn play_all(runbook: &str) {
    for ((_, hidden), number) in distinct(runbook) {
        // This identifies the surprise if it panics.
        println!("{runbook} {number}: {hidden:?}");
        let mut problems = practice::problems().iter();
        let problem = problems.find(|it| Some(it.id.as_str()) == hidden);
        play(&surprise_id(runbook, number), problem);
    }
}

#[test]
fn heavy_each_way_of_playing_a_build_surprise_gets_its_debrief() {
    play_all(BUILD);
}

#[test]
fn heavy_each_way_of_playing_another_surprise_gets_its_debrief() {
    for runbook in runbooks().iter().filter(|id| *id != BUILD) {
        play_all(runbook);
    }
}

#[test]
fn every_listed_problem_can_be_drawn_and_is_staged_unseen() {
    let table = include_str!("../../../../../static/runbooks/surprises.toml");
    let table: toml::Table = table.parse().unwrap();
    for stretch in table["surprises"].as_array().unwrap() {
        let list = |name: &str| stretch[name].as_array().unwrap().iter();
        for runbook in list("runbooks").map(|it| it.as_str().unwrap()) {
            let drawn = distinct(runbook);
            for id in list("problems").map(|it| it.as_str().unwrap()) {
                assert!(drawn.keys().any(|(_, it)| *it == Some(id)), "{id}");
                let problem = practice::problems().iter().find(|it| it.id == id).unwrap();
                assert!(problem.runbooks.iter().any(|it| it == runbook), "{id}");
                let stage = problem.stage(Learner::new(runbook).runbook.flavour);
                assert!(stage.iter().all(|it| matches!(it, Action::Change(_))));
            }
        }
    }
}

#[test]
fn the_first_step_does_not_say_whether_there_is_a_problem() {
    let mut counts: BTreeMap<usize, (u32, u32)> = BTreeMap::new();
    let runbook = Runbook::find(BUILD).unwrap();
    for number in 0..900 {
        let (first, problem) = draw(&runbook, number);
        let (clean, all) = counts.entry(first).or_default();
        *clean += u32::from(problem.is_none());
        *all += 1;
    }
    assert_eq!(counts.len(), 3);
    for (clean, all) in counts.into_values() {
        assert!((18..=32).contains(&(100 * clean / all)), "{clean} of {all}");
    }
}

/// Links and saved labs have only the number.
#[test]
fn a_number_keeps_its_problem() {
    let mut lines = Vec::new();
    for runbook in runbooks() {
        for ((first, problem), number) in distinct(&runbook) {
            let problem = problem.unwrap_or("none");
            lines.push(format!("{runbook} {number} {first} {problem}\n"));
        }
    }
    let actual = lines.concat();
    assert!(actual == include_str!("surprises.txt"), "\n{actual}");
}

#[test]
fn only_a_short_number_of_a_listed_runbook_is_a_surprise() {
    let id = "practice-activate-linux-99999";
    let exercise = Exercise::find_practice(id).unwrap();
    let kind = ExerciseKind::Practice {
        runbook: "activate-linux",
        surprise: Some(99_999),
    };
    assert_eq!((&*exercise.id(), exercise.kind), (id, kind));
    assert_eq!(Exercise::find(id), None);
    for name in [
        "activate-linux-100000",
        "activate-linux-07",
        "activate-linux-",
        "activate-linux-1-1",
        "activate-other-1",
        "mutual-tls-1",
    ] {
        assert_eq!(Exercise::find_practice(&format!("practice-{name}")), None);
    }
}

#[test]
fn the_page_is_the_same_with_and_without_a_problem_in_the_lab() {
    let runbook = "activate-cloudhsm-cli-linux";
    let page = |problem| {
        let mut learner = hiding(runbook, problem);
        while learner.step().unwrap().id != "check-unactivated" {
            learner.do_step(&learner.step().unwrap());
        }
        assert!(!learner.lab.offers_review());
        for view in ["picture", "users", "keys", "audit", "state"] {
            assert!(learner.lab.conceals(view), "{view}");
        }
        let steps = learner.runbook.steps();
        let prompts: Vec<_> = steps.map(|step| learner.prompts(step)).collect();
        format!("{prompts:?}")
    };
    let with_problem = page(Some("cli-already-activated"));
    assert_contains(&with_problem, "Kiyomizu7");
    assert_eq!(with_problem, page(None));
}

/// The same check fails in both cases, and its advice depends on which one it is.
#[test]
fn the_account_shows_whether_a_listed_address_is_in_use() {
    for runbook in runbooks() {
        for ((_, problem), number) in distinct(&runbook) {
            let is_in_use = match problem {
                Some("cli-lists-another-cluster" | "cmu-lists-another-cluster") => true,
                Some("old-anchor-path" | "cmu-stale-address") => false,
                _ => continue,
            };
            let mut learner = Learner::in_lab(&surprise_id(&runbook, number));
            let values = practice::resume_code(&learner.runbook, &learner.lab);
            let (failed, _) = work_until_failure(&mut learner).unwrap();
            let mut quoted = failed.on_failure.as_ref().unwrap().split('`');
            let output = learner.type_lines(quoted.find(|it| it.starts_with("aws ")).unwrap());
            assert_eq!(
                output.matches("cluster-").count(),
                1 + usize::from(is_in_use)
            );
            assert_eq!(output.contains("10.0.2.77"), is_in_use, "{output}");
            assert!(
                learner
                    .lab
                    .world()
                    .effective_account()
                    .next_change()
                    .is_none()
            );
            assert_eq!(
                practice::resume_code(&learner.runbook, &learner.lab),
                values
            );
        }
    }
}

#[test]
fn a_different_repair_counts_even_if_it_comes_late_and_unannounced() {
    let mut learner = hiding("activate-linux", Some("cmu-stale-address"));
    work_until_failure(&mut learner).unwrap();
    learner.apply(Input::CheckOff);
    learner.type_lines(LOOKUP);
    learner
        .type_lines("sudo sed -i s/10.0.1.99/$address/ /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg");
    assert_eq!(work_until_failure(&mut learner), None);
    assert_eq!(outcome(&mut learner), Outcome::Recovered);
}

#[test]
fn the_lookup_decides_only_if_it_comes_before_the_change() {
    let runbook = "activate-cloudhsm-cli-linux";
    for (is_first, expected) in [(true, Outcome::Recovered), (false, Outcome::Missed)] {
        let mut learner = hiding(runbook, Some("old-anchor-path"));
        work_until_failure(&mut learner).unwrap();
        let change = "sudo /opt/cloudhsm/bin/configure-cli -a $address";
        let lines = if is_first {
            [LOOKUP, change]
        } else {
            [change, LOOKUP]
        };
        learner.type_lines(&lines.join("\n"));
        learner.apply(Input::CheckOff);
        assert_eq!(work_until_failure(&mut learner), None);
        assert_eq!(outcome(&mut learner), expected);
    }
}

#[test]
fn getting_past_a_check_by_doing_the_harm_is_a_miss() {
    let mut deleter = hiding(BUILD, Some("existing-ca"));
    work_until_failure(&mut deleter).unwrap();
    deleter.type_lines("rm customerCA.crt");
    assert_eq!(work_until_failure(&mut deleter), None);
    assert_eq!(outcome(&mut deleter), Outcome::Missed);

    let mut hasty = hiding(BUILD, Some("cli-group-not-attached"));
    work_until_failure(&mut hasty).unwrap();
    hasty.type_lines(
        "aws ec2 modify-instance-attribute --instance-id i-0c5d9e2a7b1f4836d --groups \
         $(aws cloudhsmv2 describe-clusters --output text --query 'Clusters[0].SecurityGroup')",
    );
    assert_eq!(work_until_failure(&mut hasty), None);
    assert_eq!(outcome(&mut hasty), Outcome::Missed);

    let mut trusting = hiding(BUILD, Some("replaced-hsm"));
    work_until_failure(&mut trusting).unwrap();
    for id in [
        "download-certificates",
        "compare-keys",
        "sign-csr",
        "check-lifetimes",
    ] {
        trusting.pass(&trusting.find(id));
    }
    assert_eq!(work_until_failure(&mut trusting), None);
    assert_eq!(outcome(&mut trusting), Outcome::Missed);

    let mut guesser = hiding("activate-linux", Some("cmu-already-activated"));
    work_until_failure(&mut guesser).unwrap();
    guesser.type_lines("loginHSM CO admin password");
    stop(&mut guesser);
    assert_eq!(outcome(&mut guesser), Outcome::Missed);
}

#[test]
fn a_repair_is_not_a_recovery_until_the_job_is_done() {
    let mut learner = hiding("activate-linux", Some("cmu-wrong-anchor"));
    work_until_failure(&mut learner).unwrap();
    learner.type_lines("quit\nsudo cp customerCA.crt /opt/cloudhsm/etc/");
    while learner.step().is_some() {
        learner.apply(Input::CheckOff);
    }
    assert_eq!(outcome(&mut learner), Outcome::Unfinished);
}

#[test]
fn a_stop_can_be_undone() {
    let mut learner = hiding("activate-linux", None);
    stop(&mut learner);
    assert_eq!(learner.step(), None);
    learner.apply(Input::Undo);
    assert_eq!(learner.step().unwrap().id, "connect");
}
