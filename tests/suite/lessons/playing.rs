//! Every lesson is played: the start reaches no step, the solutions reach every goal in order, each alternative passes,
//! each near miss fails, and each note of the coach is said after its example.

use std::collections::BTreeSet;

use dojo_lesson::{
    Goal as Claim, loader,
    loader::{Authored, LessonError, StepTests},
};
use hsm_dojo::{
    assets::Certificates,
    authoring::{self, Trial},
    course::{self, Counter, Guide, Lesson, StepState},
    hsm::Hsm,
    lab::{FIRST_TERMINAL, Input, PromptKind},
    saved,
};
use proptest::{
    strategy::{Strategy, ValueTree},
    test_runner::TestRunner,
};

use crate::{
    support,
    support::{START_COMMANDS, Terminal, effort},
    tools::faults::play_in,
};

/// The lessons with their scripts, which the app does not have. An author names one by `HSM_DOJO_LESSON`.
fn authored() -> Vec<Authored> {
    ids()
        .iter()
        .map(|id| support::authored(id).unwrap())
        .collect()
}

fn ids() -> Vec<String> {
    let only = std::env::var("HSM_DOJO_LESSON").ok();
    let ids = course::lessons().into_iter().map(|lesson| lesson.id);
    ids.filter(|id| only.as_ref().is_none_or(|only| only == id))
        .collect()
}

fn text(id: &str) -> String {
    support::course_file(id).unwrap()
}

fn load(lesson: &str) -> Result<Authored, LessonError> {
    loader::load("x.toml", lesson, ("shared.toml", &text("shared")))
}

/// A lesson as it is written now.
fn lesson(id: &str) -> Lesson {
    Terminal::lesson(id).lab.lesson().unwrap().clone()
}

/// All lessons as they are written now.
fn lessons() -> Vec<Lesson> {
    ids().iter().map(|id| lesson(id)).collect()
}

fn lines(lines: &[String]) -> Vec<&str> {
    lines.iter().map(String::as_str).collect()
}

/// A terminal in which the steps before `step` are solved.
fn before(authored: &Authored, step: &str) -> Terminal {
    Terminal::before(&authored.lesson.id, step)
}

/// A terminal at the start of a lesson.
fn untouched(authored: &Authored) -> Terminal {
    before(authored, &authored.lesson.steps[0].id)
}

/// The flaws of the lessons, collected so that an author sees all of them at once.
#[derive(Default)]
struct Flaws(Vec<String>);

impl Flaws {
    /// Adds a flaw with the end of the screen, if the condition is false.
    fn unless(&mut self, right: bool, terminal: &Terminal, wrong: impl FnOnce() -> String) {
        if !right {
            let (lesson, screen) = (&terminal.lab.lesson().unwrap().id, &terminal.screen);
            let last = screen
                .lines()
                .skip(screen.lines().count().saturating_sub(8))
                .collect::<Vec<_>>()
                .join("\n  ");
            self.0.push(format!("{lesson}: {}\n  {last}", wrong()));
        }
    }

    fn assert_none(&self) {
        assert!(
            self.0.is_empty(),
            "{} flaws\n{}",
            self.0.len(),
            self.0.join("\n")
        );
    }
}

/// Each step with its scripts.
fn trials(authored: &Authored) -> impl Iterator<Item = (&str, &StepTests)> {
    authored
        .lesson
        .steps
        .iter()
        .map(|step| step.id.as_str())
        .zip(&authored.trials)
}

#[test]
fn the_lessons_are_in_order_and_have_hints() {
    let ids: Vec<_> = course::lessons()
        .into_iter()
        .map(|lesson| lesson.id)
        .collect();
    let today = [
        "activate-cloudhsm-cli-linux",
        "activate-cloudhsm-cli-windows",
    ];
    let one_hsm = [
        "activate-linux",
        "activate-windows",
        "users",
        "lockout",
        "second-officer",
    ];
    let several = ["several-hsms", "out-of-sync", "audit-log", "automation"];
    let quorum = ["quorum-first-time", "quorum-in-use", "two-factor"];
    let newer = [
        "users-cloudhsm-cli",
        "from-cmu-to-cloudhsm-cli",
        "quorum-cloudhsm-cli",
    ];
    let road = [
        "create-and-initialize",
        "create-and-initialize-windows",
        "verify-identity",
    ];
    let client = [
        "install-and-configure",
        "install-and-configure-windows",
        "the-whole-road",
    ];
    let keys = [
        "first-key",
        "who-may-use-a-key",
        "key-on-one-hsm",
        "key-quorum",
        "key-store",
    ];
    let last = ["shell-basics", "drill", "drill-coverage", "drill-quorum"];
    let (repairs, others): (Vec<_>, Vec<_>) = ids.iter().partition(|id| id.starts_with("repair-"));
    assert_eq!(
        others,
        [
            &today[..],
            &one_hsm,
            &several,
            &quorum,
            &newer,
            &road,
            &client,
            &keys,
            &last
        ]
        .concat()
    );
    for lesson in lessons() {
        assert!(
            lesson
                .next
                .as_ref()
                .is_none_or(|next| course::built_in(next).is_some())
        );
        let minutes = if repairs.contains(&&lesson.id) {
            5..=5
        } else {
            10..=20
        };
        assert!(minutes.contains(&lesson.minutes), "{}", lesson.id);
        assert!(
            lesson.steps.iter().all(|step| step.hints.len() >= 2),
            "{}: a ladder has rungs",
            lesson.id
        );
        let optional: Vec<_> = lesson.steps.iter().filter(|step| step.optional).collect();
        assert!(optional.len() < lesson.steps.len() / 2, "{}", lesson.id);
    }
}

#[test]
fn both_activation_lessons_have_the_steps_of_the_activation_page() {
    for id in ["activate-linux", "activate-windows"] {
        let lesson = lesson(id);
        let steps: Vec<_> = lesson
            .steps
            .iter()
            .map(|step| (step.id.as_str(), step.optional))
            .collect();
        assert_eq!(
            steps,
            [
                ("connect", false),
                ("start-cmu", false),
                ("list-users", true),
                ("log-in", false),
                ("change-password", false),
                ("list-again", true),
                ("quit", false),
                ("prove", true)
            ]
        );
    }
}

#[test]
fn the_lessons_of_today_have_the_steps_of_todays_activation_page() {
    for id in [
        "activate-cloudhsm-cli-linux",
        "activate-cloudhsm-cli-windows",
    ] {
        let lesson = lesson(id);
        let steps: Vec<_> = lesson
            .steps
            .iter()
            .map(|step| (step.id.as_str(), step.optional))
            .collect();
        assert_eq!(
            steps,
            [
                ("connect", false),
                ("certificate", false),
                ("configure", false),
                ("start-tool", false),
                ("list-users", true),
                ("activate-cluster", false),
                ("list-again", true),
                ("quit", false),
                ("prove", true)
            ]
        );
    }
}

#[test]
fn the_app_has_the_lessons_that_were_written() {
    for authored in &authored() {
        let built_in = course::built_in(&authored.lesson.id).unwrap();
        let is_same = format!("{:?}", authored.lesson) == format!("{built_in:?}");
        assert!(is_same, "{} has changed since it was built", built_in.id);
    }
}

#[test]
fn the_untouched_start_reaches_nothing() {
    for lesson in lessons() {
        let mut terminal = Terminal::lesson(&lesson.id);
        terminal.play(&["", "  "]);
        assert!(
            terminal.done().is_empty(),
            "{}: {:?}",
            lesson.id,
            terminal.done()
        );
        assert!(terminal.notes.is_empty());
    }
}

/// Returns the state of the cluster at the end of a lesson. Those about a part of the road end before ACTIVE.
fn last_state(id: &str) -> &'static str {
    match id
        .trim_end_matches("-windows")
        .trim_start_matches("repair-")
    {
        "old-type" | "no-mode" => "CREATE_IN_PROGRESS",
        "verify-identity" | "zone" | "degraded" => "UNINITIALIZED",
        "empty-csr" | "stale-csr" | "same-file" => "INITIALIZE_IN_PROGRESS",
        "create-and-initialize"
        | "install-and-configure"
        | "closed-port"
        | "trust-anchor"
        | "no-address" => "INITIALIZED",
        _ => "ACTIVE",
    }
}

#[test]
fn the_solutions_reach_every_goal_in_order() {
    for lesson in lessons() {
        let mut terminal = Terminal::lesson(&lesson.id);
        let mut reached = Vec::new();
        for step in lesson.steps.iter() {
            assert_eq!(
                terminal
                    .lab
                    .progress()
                    .unwrap()
                    .current(&lesson)
                    .unwrap()
                    .id,
                step.id
            );
            terminal.attempt(&step.solution);
            reached.push(step.id.clone());
            let mut done = terminal.done();
            done.sort_by_key(|id| lesson.steps.iter().position(|step| step.id == *id));
            assert_eq!(done, reached, "{}\n{}", lesson.id, terminal.screen);
        }
        let mut mistakes = terminal
            .notes
            .iter()
            .filter(|id| lesson.note(id).unwrap().teaches.is_some());
        assert_eq!(
            mistakes.next(),
            None,
            "the straight way has no mistake in it"
        );
        assert_eq!(terminal.state(), last_state(&lesson.id), "{}", lesson.id);
        assert!(terminal.lab.progress().unwrap().is_complete(&lesson));
    }
}

/// Plays a part of the tests that each lesson carries, as `hsm-dojo lesson check` does, and those of what it shares.
fn assert_passed(part: fn(&mut Trial)) {
    let mut flaws = Flaws::default();
    for id in ids() {
        let versions = authoring::load_all(&id, &text(&id)).unwrap();
        let written = versions
            .into_iter()
            .find(|version| version.authored.lesson.id == id)
            .unwrap();
        let mut trial = Trial::new(
            &written,
            Some(Certificates::built_in().into()),
            Some(support::run_job),
        );
        trial.with_shared = true;
        part(&mut trial);
        flaws
            .0
            .extend(trial.flaws.iter().map(|flaw| format!("{id}.toml:{flaw}")));
    }
    flaws.assert_none();
}

#[test]
fn alternatives_pass() {
    assert_passed(|trial| trial.alternatives());
}

fn has_reached(terminal: &Terminal, step: &str) -> bool {
    terminal.lab.progress().unwrap().done().contains(step)
}

#[test]
fn near_misses_fail() {
    for authored in &authored() {
        trials(authored).for_each(|(step, trial)| {
            assert!(!trial.near_misses.is_empty(), "{step} has no near miss")
        });
    }
    assert_passed(|trial| trial.near_misses());
}

#[test]
fn the_coach_says_each_note_after_its_example_and_not_where_it_would_be_wrong() {
    assert_passed(|trial| trial.notes());
}

#[test]
fn routes_reach_what_they_name_and_miss_what_they_name() {
    assert_passed(|trial| trial.routes());
}

#[test]
fn a_step_that_was_tried_says_what_is_missing() {
    let mut flaws = Flaws::default();
    for authored in &authored() {
        for (step, trial) in trials(authored) {
            for near_miss in &trial.near_misses {
                let mut terminal = before(authored, step);
                terminal.attempt(near_miss);
                let asks = terminal.lab.current_step().is_none_or(|step| step.by_word);
                let is_open = terminal
                    .lab
                    .current_step()
                    .is_some_and(|current| current.id == step);
                let said = !terminal.lab.missing(FIRST_TERMINAL, true).is_empty();
                flaws.unless(said || asks || !is_open, &terminal, || {
                    format!("{step} says nothing: {near_miss:?}")
                });
            }
        }
    }
    flaws.assert_none();
}

#[test]
fn a_step_that_nobody_has_typed_anything_for_says_nothing() {
    let mut terminal = Terminal::lesson("several-hsms");
    terminal.play(&["^before log-in"]);
    assert!(
        terminal.lab.missing(FIRST_TERMINAL, false).is_empty(),
        "the start of the utility goes on by itself"
    );
    terminal.play(&["loginHSM CO admin wrong-one"]);
    assert!(!terminal.lab.missing(FIRST_TERMINAL, false).is_empty());
}

#[test]
fn a_start_of_the_utility_that_fails_late_is_a_try() {
    let mut terminal = Terminal::lesson("activate-linux");
    terminal.play(&["^connect", "sudo /opt/cloudhsm/bin/configure -a 10.9.9.9"]);
    let (line, id) = (
        "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg",
        "start-cmu",
    );
    assert_eq!(terminal.lab.current_step().unwrap().id, id);
    terminal.play(&[line]);
    let missing = format!("{:?}", terminal.lab.missing(FIRST_TERMINAL, false));
    assert!(
        missing.contains("haven't started"),
        "{missing}\n{}",
        terminal.screen
    );
}

/// Number of random walks through each lesson.
const WALKS: u32 = 2;

/// Number of lines in a walk. A mutant is tried with a long one, because few other tests meet as much of the program.
fn walk_lines() -> usize {
    effort::select(500, 150, 500)
}

/// Random numbers, the same in each run.
struct Prng(TestRunner);

impl Prng {
    fn below(&mut self, limit: usize) -> usize {
        (0..limit).new_tree(&mut self.0).unwrap().current()
    }
}

#[test]
fn no_text_states_what_the_world_denies() {
    let mut flaws = Flaws::default();
    for authored in &authored() {
        let mut random = Prng(TestRunner::deterministic());
        for _ in 0..effort::long_cases(1, WALKS) {
            random_walk(authored, &mut random, &mut flaws);
        }
    }
    flaws.assert_none();
}

/// Types random plausible lines: every line that the file of the lesson has anywhere. Now and then the walk starts over
/// or goes on from the beginning of a step, so that it meets all of them.
fn random_walk(authored: &Authored, random: &mut Prng, flaws: &mut Flaws) {
    let plausible = plausible_lines(authored);
    let claims = Claims::of(authored);
    let mut terminal = untouched(authored);
    let mut last: Vec<String> = Vec::new();
    for _ in 0..walk_lines() {
        if random.below(40) == 0 {
            let step = &authored.lesson.steps[random.below(authored.lesson.steps.len())].id;
            terminal = untouched(authored);
            last = vec![format!("^before {step}")];
            terminal.play(&last);
        }
        let step = terminal.lab.current_step().map(|step| step.id.clone());
        let line = match step.filter(|_| random.below(3) == 0) {
            Some(step) => format!("^{step}"),
            None => plausible[random.below(plausible.len())].clone(),
        };
        // A note holds when it is said, so each line of a solution is checked by itself.
        let solved = line
            .strip_prefix('^')
            .and_then(|id| authored.lesson.steps.iter().find(|step| step.id == id));
        for line in solved.map_or_else(|| vec![line], |step| step.solution.clone()) {
            terminal.notes.clear();
            last.push(line.clone());
            type_line(&mut terminal, &line);
            claims.check(&terminal, &last, flaws);
        }
        if !flaws.0.is_empty() {
            return;
        }
    }
}

/// Types a line. `yes` is an answer to `ssh`; as a command it would never end.
fn type_line(terminal: &mut Terminal, line: &str) {
    if line != "yes" || terminal.prompt_kind() != Some(PromptKind::Command) {
        terminal.play(&[line]);
    }
}

/// Every single line of the lesson's scripts.
fn plausible_lines(authored: &Authored) -> Vec<String> {
    let steps = authored.lesson.steps.iter().flat_map(|step| &step.solution);
    let tried = authored.trials.iter().flat_map(|trial| {
        trial
            .alternatives
            .iter()
            .chain(&trial.near_misses)
            .flatten()
    });
    let silences = authored.silences.iter().flatten().flatten();
    let routes = authored.routes.iter().flat_map(|route| &route.lines);
    let examples = authored.examples.iter().chain(&authored.arrivals).flatten();
    let all: BTreeSet<&String> = steps
        .chain(tried)
        .chain(silences)
        .chain(routes)
        .chain(examples)
        .collect();
    // These stand for many lines, and a note is checked after each one.
    let is_many = |line: &str| {
        ["^before", "^token-in-hand"]
            .iter()
            .any(|start| line.starts_with(start))
    };
    all.into_iter()
        .filter(|line| !is_many(line))
        .cloned()
        .collect()
}

/// What the texts of a lesson state, each with the id of its step, situation or note.
struct Claims {
    steps: Vec<(String, course::Goal)>,
    situations: Vec<(String, course::Goal)>,
    notes: Vec<(String, course::Goal)>,
}

impl Claims {
    fn of(authored: &Authored) -> Self {
        // The loader of the tests has types of its own.
        let goal = |claim: &Claim| saved::read(&saved::write(claim)).unwrap();
        let goals = |claims: &[(String, Claim)]| {
            claims
                .iter()
                .map(|(id, claim)| (id.clone(), goal(claim)))
                .collect()
        };
        Self {
            steps: goals(&authored.step_claims),
            situations: goals(&authored.situation_claims),
            notes: goals(&authored.note_claims),
        }
    }

    /// Checks that the world holds what the texts state that a learner sees now.
    fn check(&self, terminal: &Terminal, walk: &[String], flaws: &mut Flaws) {
        let tail = &walk[walk.len().saturating_sub(12)..];
        let mut hold =
            |kind: &str, claims: &[(String, course::Goal)], shown: &dyn Fn(&str) -> bool| {
                for (id, claim) in claims.iter().filter(|(id, _)| shown(id)) {
                    let holds = claim.is_reached(&terminal.scene(), &|_| false);
                    flaws.unless(holds, terminal, || {
                        format!("{kind} {id} states what is not so after {tail:?}")
                    });
                }
            };
        let step = terminal.lab.current_step().map(|step| step.id.clone());
        hold("step", &self.steps, &|id| step.as_deref() == Some(id));
        let here = situation(terminal);
        hold("situation", &self.situations, &|id| {
            here.as_deref() == Some(id)
        });
        hold("note", &self.notes, &|id| {
            terminal.notes.iter().any(|note| note == id)
        });
    }
}

/// The password that replaces [`course::YOURS`] in lines that a learner completes.
fn filled(line: &str, step: &str) -> String {
    let password = if step == "change-password" {
        "<Own-Passw0rd>"
    } else {
        "Own-Passw0rd"
    };
    line.replace(course::YOURS, password)
}

fn situation(terminal: &Terminal) -> Option<String> {
    terminal
        .lab
        .situation(FIRST_TERMINAL)
        .map(|situation| situation.id.clone())
}

#[test]
fn each_situation_is_found_after_its_example_and_its_way_leads_out() {
    assert_passed(|trial| trial.situations());
}

#[test]
fn the_plain_solutions_lead_into_no_situation() {
    for lesson in lessons() {
        let mut terminal = Terminal::lesson(&lesson.id);
        for step in lesson.steps.iter() {
            assert_eq!(
                situation(&terminal),
                None,
                "{}: before {}",
                lesson.id,
                step.id
            );
            terminal.attempt(&step.solution);
        }
    }
}

#[test]
fn a_guide_reaches_the_goal_from_every_situation() {
    let mut flaws = Flaws::default();
    for authored in &authored() {
        let first = authored.lesson.steps[0].id.as_str();
        let tried = trials(authored).flat_map(|(step, trial)| {
            trial
                .near_misses
                .iter()
                .chain(&trial.alternatives)
                .map(move |lines| (step, lines))
        });
        let examples = authored
            .examples
            .iter()
            .chain(&authored.arrivals)
            .map(|example| (first, example));
        let starts: Vec<(&str, &Vec<String>)> = tried.chain(examples).collect();
        // Lessons with many starts would take most of the time of the suite.
        let stride = effort::stride(18, 18).max(starts.len().div_ceil(60));
        for (step, from) in starts.into_iter().step_by(stride) {
            let mut terminal = before(authored, step);
            terminal.play(&lines(from));
            while let Some(step) = terminal.lab.current_step().cloned() {
                if terminal
                    .lab
                    .situation(FIRST_TERMINAL)
                    .is_some_and(|situation| situation.way.is_empty())
                {
                    break;
                }
                guide(&mut terminal, &step);
                if !has_reached(&terminal, &step.id) {
                    flaws.unless(false, &terminal, || {
                        format!("no way to {} from {from:?}", step.id)
                    });
                    break;
                }
            }
        }
    }
    flaws.assert_none();
}

/// Types the lines of a guide until it has no more.
fn guide(terminal: &mut Terminal, step: &course::Step) {
    let mut guide = Guide::new(step);
    while let Some(line) = terminal.lab.guided_line(FIRST_TERMINAL, &mut guide) {
        terminal.play(&[&filled(&line, &step.id)]);
    }
    terminal.apply(Input::Check);
}

#[test]
fn a_guide_has_no_line_at_a_dead_end_or_for_another_step() {
    let mut terminal = Terminal::lesson("activate-linux");
    let lesson = terminal.lab.lesson().unwrap();
    let mut other = Guide::new(lesson.step("quit").unwrap());
    assert_eq!(terminal.lab.guided_line(FIRST_TERMINAL, &mut other), None);
    terminal.play(&["^connect", "^start"]);
    terminal.apply(Input::Skip("list-users".into()));
    terminal.play(&["loginHSM PRECO admin wrong-one"; 6]);
    let mut guide = Guide::new(terminal.lab.current_step().unwrap());
    assert_eq!(terminal.lab.guided_line(FIRST_TERMINAL, &mut guide), None);
}

#[test]
fn only_a_lockout_is_a_dead_end_and_undo_leads_out_of_it() {
    // The steps of `shell-basics` and of the road need no officer, and the preset for quorum has six of them.
    let lessons = authored()
        .into_iter()
        .filter(|one| one.lesson.world != "empty-account");
    for authored in
        lessons.filter(|one| one.lesson.id != "shell-basics" && one.lesson.world != "quorum")
    {
        let notes = authored.lesson.coach.iter().zip(&authored.examples);
        let ends: Vec<_> = notes.filter(|(note, _)| note.dead_end).collect();
        assert!(
            !ends.is_empty(),
            "{}: a note must report that the only officer is locked",
            authored.lesson.id
        );
        for (note, example) in ends {
            let mut terminal = untouched(&authored);
            terminal.play(&lines(example));
            assert!(
                is_locked(&terminal, "admin"),
                "{} {}",
                authored.lesson.id,
                note.id
            );
            terminal.apply(Input::Undo);
            assert!(
                !is_locked(&terminal, "admin"),
                "{} {}",
                authored.lesson.id,
                note.id
            );
        }
    }
}

#[test]
fn a_locked_officer_in_another_terminal_is_no_dead_end_until_that_login_ends() {
    for (lesson, step, while_there, end) in [
        ("users", "delete", "officer-locked-and-logged-in", "locked"),
        (
            "lockout",
            "last-officer",
            "officer-locked-elsewhere",
            "the-end",
        ),
    ] {
        let mut terminal = Terminal::lesson(lesson);
        terminal.play(&[format!("^before {step}")]);
        let other = terminal.lab.open_shell();
        for line in [START_COMMANDS[0], "loginHSM CO admin co12345"] {
            play_in(&mut terminal.lab, other, line);
        }
        terminal.play(&["loginHSM CO admin wrong-1"; 6]);
        let said = |terminal: &Terminal, note: &str| terminal.notes.iter().any(|said| said == note);
        assert!(
            said(&terminal, while_there) && !said(&terminal, end),
            "{lesson}: {:?}",
            terminal.notes
        );
        assert!(!has_reached(&terminal, step), "{lesson}");
        terminal.lab.close_shell(other);
        terminal.play(&["listUsers"]);
        assert!(said(&terminal, end), "{lesson}: {:?}", terminal.notes);
    }
}

#[test]
fn a_lock_is_one_mistake_however_often_the_user_tries_to_log_in_after_it() {
    let mut flaws = Flaws::default();
    for authored in &authored() {
        let notes = authored.lesson.coach.iter().zip(&authored.examples);
        for (note, example) in notes.filter(|(note, _)| note.teaches.is_some()) {
            let mut terminal = untouched(authored);
            terminal.play(&lines(example));
            if !format!("{:?}", note.when).contains("\"locked-out\"") {
                continue;
            }
            terminal.play(&[example.last().unwrap(); 3]);
            let times = terminal.lab.tally().of(Counter::Note(&note.id));
            flaws.unless(times == 1, &terminal, || {
                format!("{} counts {times} times", note.id)
            });
        }
    }
    flaws.assert_none();
}

/// Returns true if a user is locked on an HSM. CloudHSM CLI then refuses the user everywhere.
fn is_locked(terminal: &Terminal, name: &str) -> bool {
    let locked = |hsm: &Hsm| {
        hsm.users()
            .iter()
            .any(|user| user.name() == name && hsm.is_locked(user))
    };
    terminal
        .lab
        .world()
        .cluster
        .nodes()
        .iter()
        .any(|node| locked(node.hsm()))
}

#[test]
fn the_login_step_counts_again_after_undo_of_a_lockout() {
    let mut terminal = Terminal::lesson("activate-linux");
    terminal.play(&["^connect", "^start"]);
    terminal.play(&["loginHSM PRECO admin wrong-one"; 6]);
    terminal.play(&["^log-in"]);
    assert!(!terminal.done().contains(&"log-in".to_owned()));
    terminal.apply(Input::Undo);
    terminal.apply(Input::Undo);
    terminal.play(&["^log-in"]);
    assert!(
        terminal.done().contains(&"log-in".to_owned()),
        "{}",
        terminal.screen
    );
}

#[test]
fn optional_steps_can_be_passed_over_or_skipped() {
    let mut terminal = Terminal::lesson("activate-linux");
    terminal.play(&["^connect", "^start"]);
    let state = |terminal: &Terminal, id: &str| {
        terminal
            .lab
            .steps()
            .into_iter()
            .find(|(s, _)| s.id == id)
            .unwrap()
            .1
    };
    assert_eq!(state(&terminal, "list-users"), StepState::Current);
    terminal.apply(Input::Skip("list-users".into()));
    assert_eq!(state(&terminal, "list-users"), StepState::Skipped);
    assert_eq!(state(&terminal, "log-in"), StepState::Current);
    terminal.apply(Input::Skip("log-in".into()));
    assert_eq!(
        state(&terminal, "log-in"),
        StepState::Current,
        "a step that is not optional stays"
    );
    terminal.play(&["^activate", "quit"]);
    assert_eq!(
        state(&terminal, "list-again"),
        StepState::Skipped,
        "passed by"
    );
    assert!(
        terminal
            .lab
            .progress()
            .unwrap()
            .is_complete(terminal.lab.lesson().unwrap())
    );
}

#[test]
fn a_lesson_can_name_every_kind_of_prompt_and_no_other() {
    let good = text("activate-linux");
    let error = load(&good.replacen("is = \"retry\"", "is = \"nothing\"", 1)).unwrap_err();
    let (_, known) = error.message.split_once("must be ").unwrap();
    let known: Vec<_> = known
        .strip_suffix(", not \"nothing\"")
        .unwrap()
        .split('"')
        .skip(1)
        .step_by(2)
        .collect();
    assert_eq!(
        known,
        [
            "command", "hidden", "confirm", "retry", "rollback", "answer", "host-key", "rest",
            "input"
        ]
    );
}

#[test]
fn loader_errors_name_file_line_and_field() {
    let good = text("activate-linux");
    let line_of = |needle: &str| {
        good.lines()
            .position(|line| line.starts_with(needle))
            .unwrap()
            + 1
    };
    let locked_line = line_of("when = { all = [{ fact = \"locked\"");
    let locked = "fact = \"locked\", name = \"admin\", on = \"somewhere\"";
    for (from, to, line, field) in [
        (
            "minutes = 10",
            "minutes = \"ten\"",
            line_of("minutes"),
            "minutes",
        ),
        ("audience =", "audiense =", line_of("audience"), "audiense"),
        ("format = 2", "format = 3", line_of("format"), "format"),
        (
            "host = \"linux\"",
            "host = \"beos\"",
            line_of("host"),
            "host",
        ),
        (
            "id = \"quit\"\ntitle =",
            "id = \"quit\"\ntitle = \" \" #",
            line_of("id = \"quit\"") + 1,
            "steps.title",
        ),
        (
            "id = \"quit\"",
            "id = \"prove\"",
            line_of("id = \"prove\""),
            "steps.id",
        ),
        (
            "after = \"change-password\"",
            "after = \"leave\"",
            line_of("goal = { event = \"users-listed\", after"),
            "goal.after",
        ),
        (
            "event = \"connected\"",
            "evnt = \"connected\"",
            line_of("goal = { event = \"connected\""),
            "a goal",
        ),
        (
            "solution = [\"quit\"]",
            "solution = []",
            line_of("solution = [\"quit\"]"),
            "solution",
        ),
        (
            "\ntext = \"\"\"\n",
            "\ntext = \"\"\"\n# ",
            line_of("text = \"\"\""),
            "text",
        ),
        (
            "irreversible =",
            "irreversible = \" \" #",
            line_of("irreversible ="),
            "steps.irreversible",
        ),
        (
            "id = \"in-the-shell\"",
            "id = \"locked\"",
            line_of("id = \"in-the-shell\""),
            "situations.id",
        ),
        (
            "steps = [\"change-password\"]",
            "steps = [\"change\"]",
            line_of("steps = [\"change-password\"]"),
            "situations.steps",
        ),
        (
            "when = { fact = \"program\", is = \"shell\" }",
            "when = { event = \"connected\" }",
            line_of("when = { fact = \"program\", is = \"shell\""),
            "situations.when",
        ),
        (
            "fact = \"prompt\", is = \"retry\"",
            "fact = \"prompt\", is = \"again\"",
            line_of("when = { all = [{ event = \"command-refused\", reason = \"not-permitted\""),
            "coach.when",
        ),
        (
            "way = [\"loginHSM",
            "weg = [\"loginHSM",
            line_of("way = [\"loginHSM"),
            "weg",
        ),
        (
            locked,
            "fact = \"locked\", name = \"admin\", on = \"there\"",
            locked_line,
            "situations.when: on",
        ),
        (
            locked,
            "fact = \"failures\", name = \"admin\", least = 0",
            locked_line,
            "least",
        ),
        (
            locked,
            "fact = \"officers\", on = \"10.0.1.12\"",
            locked_line,
            "least",
        ),
        (
            locked,
            "fact = \"servers-agree\", in = \"names\"",
            locked_line,
            "in: the value must be",
        ),
        (
            locked,
            "fact = \"configured\", on = \"here\"",
            locked_line,
            "so remove \"on\"",
        ),
        (
            locked,
            "fact = \"mode\", is = \"local\"",
            locked_line,
            "is: the value must be",
        ),
        (
            locked,
            "fact = \"logged-in-as\", name = \"admin\"",
            locked_line,
            "requires the \"type\" field",
        ),
        (
            locked,
            "fact = \"user\", name = \"admin\", type = \"co\"",
            locked_line,
            "type: the value must be",
        ),
    ] {
        assert!(good.contains(from), "{from}");
        let error = load(&good.replacen(from, to, 1)).unwrap_err();
        assert_eq!(
            (error.file.as_str(), error.line),
            ("x.toml", line),
            "{error}"
        );
        assert!(error.message.contains(field), "{error}");
    }
}

/// Number of tries in each lesson, and of the lines before the guide begins.
const GUIDED: u32 = 60;
const GUIDED_LINES: usize = 16;

#[test]
fn a_guide_reaches_the_goal_after_a_few_random_lines() {
    let mut flaws = Flaws::default();
    for authored in &authored() {
        let mut random = Prng(TestRunner::deterministic());
        let plausible = plausible_lines(authored);
        for _ in 0..effort::long_cases(6, GUIDED) {
            let step = &authored.lesson.steps[random.below(authored.lesson.steps.len())].id;
            let mut lines = vec![format!("^before {step}")];
            lines.extend(
                (0..=random.below(GUIDED_LINES))
                    .map(|_| plausible[random.below(plausible.len())].clone()),
            );
            let mut terminal = untouched(authored);
            lines.iter().for_each(|line| type_line(&mut terminal, line));
            let Some(step) = terminal.lab.current_step().cloned() else {
                continue;
            };
            guide(&mut terminal, &step);
            let is_end = terminal
                .lab
                .situation(FIRST_TERMINAL)
                .is_some_and(|situation| situation.way.is_empty());
            // On the road a random line may become the passphrase of the CA. `Show me` then asks the learner for it.
            let is_own = authored.lesson.client == "none"
                && terminal.lab.tally().of(Counter::OwnPassphrases) > 0;
            let reached = has_reached(&terminal, &step.id) || is_end || is_own;
            flaws.unless(reached, &terminal, || {
                format!("no way to {} after {lines:?}", step.id)
            });
        }
    }
    flaws.assert_none();
}
