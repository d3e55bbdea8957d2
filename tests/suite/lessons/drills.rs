//! Tests for generated drills. Each drill must start out broken and be repairable in three ways: by
//! running its solution, by following its hints, and by using **Show me**.

use std::collections::BTreeSet;

use dojo_classroom::results::Claim;
use dojo_lab::{
    FIRST_TERMINAL, Input, Start,
    course::{
        self, Counter, Exercise, Guide, Hint, HintLadder,
        drill::{self, DrillId, Level},
    },
};
use dojo_lesson::{Block, Document, Step, UserState, WorldChange};

use super::common::is_completed;
use crate::support::{Terminal, effort};

/// The difficulty levels of the CMU drills. `drill_id` cycles through them by drill number.
const LEVELS: [Option<Level>; 4] = [
    Some(Level::Easy),
    None,
    Some(Level::Medium),
    Some(Level::Hard),
];

/// The number of hints for each unfixed problem. A drill also has one general hint.
const HINTS_PER_PROBLEM: usize = 3;

fn drill_id(number: u32) -> DrillId {
    DrillId {
        level: LEVELS[number as usize % LEVELS.len()],
        number,
    }
}

/// Starts CMU drill `number`. The number also determines the drill's level (see `LEVELS`).
fn start_drill(number: u32) -> Terminal {
    Terminal::lesson(&drill_id(number).to_string())
}

fn start_coverage_drill(number: u32) -> Terminal {
    let level = Some(Level::Coverage);
    Terminal::lesson(&DrillId { level, number }.to_string())
}

fn start_quorum_drill(number: u32) -> Terminal {
    let level = Some(Level::Quorum);
    Terminal::lesson(&DrillId { level, number }.to_string())
}

fn repair_step(drill: &Terminal) -> &Step {
    drill.lab.lesson().unwrap().step("repair").unwrap()
}

fn repair_solution(drill: &Terminal) -> Vec<String> {
    repair_step(drill).solution.clone()
}

fn debug_text(document: &Document) -> String {
    format!("{document:?}")
}

fn first_code_block(document: &Document) -> Option<&str> {
    document.0.iter().find_map(|block| match block {
        Block::Code(code) => Some(code.as_str()),
        _ => None,
    })
}

fn hint_texts(drill: &Terminal) -> Vec<String> {
    let hints = &repair_step(drill).hints;
    hints.iter().map(|hint| debug_text(&hint.text)).collect()
}

/// Counts a drill's problems by counting hints. Each problem has exactly one hint that contains a
/// code block.
fn problem_count(drill: &Terminal) -> usize {
    repair_step(drill)
        .hints
        .iter()
        .filter(|hint| first_code_block(&hint.text).is_some())
        .count()
}

/// Asserts that the drill is complete and that no coach notes appeared along the way.
#[track_caller]
fn assert_solved_cleanly(drill: &Terminal, number: u32) {
    assert!(
        drill.lab.is_complete(),
        "{number}: not solved\n{}",
        drill.screen
    );
    assert!(
        drill.notes.is_empty(),
        "{number}: {:?}\n{}",
        drill.notes,
        drill.screen
    );
}

#[test]
fn drills_start_unsolved_and_their_solutions_work() {
    for number in 0..effort::slow_cases(120, 1_000) {
        let mut terminal = start_drill(number);
        // A tick changes nothing, but it makes the lesson evaluate its goals.
        terminal.apply(Input::Tick);
        let lesson = terminal.lab.lesson().unwrap().clone();
        for step in &lesson.steps {
            assert!(
                !is_completed(&terminal, &step.id),
                "{number}: solved at the start"
            );
        }

        for step in &lesson.steps {
            assert!(
                !terminal.lab.is_complete(),
                "{number}: complete before {}",
                step.id
            );
            terminal.attempt(&step.solution);
        }
        assert_solved_cleanly(&terminal, number);
    }
}

#[test]
fn partial_solutions_do_not_solve_a_drill() {
    // Only these commands repair anything. The rest of a solution is setup, such as restarting CMU.
    const REPAIR_COMMANDS: [&str; 4] = ["sudo", "syncUser", "changePswd", "deleteUser"];

    for number in 0..effort::slow_cases(60, 100) {
        let mut inspected = start_drill(number);
        let solution = repair_solution(&inspected);
        inspected.play(&["^look"]);

        for omitted in &solution {
            if !REPAIR_COMMANDS
                .iter()
                .any(|command| omitted.starts_with(command))
            {
                continue;
            }
            let mut terminal = inspected.clone();
            terminal.attempt(&without_command(&solution, omitted));
            assert!(
                !terminal.lab.is_complete(),
                "{number}: solved without {omitted}\n{}",
                terminal.screen
            );
        }
    }
}

/// Returns `solution` without the `omitted` command and its `y` confirmation, if it has one.
fn without_command<'a>(solution: &'a [String], omitted: &str) -> Vec<&'a str> {
    let mut lines: Vec<&str> = solution
        .iter()
        .map(String::as_str)
        .filter(|line| *line != omitted)
        .collect();

    if omitted.starts_with("changePswd") {
        for index in (1..lines.len()).rev() {
            if lines[index] == "y" && !lines[index - 1].starts_with("changePswd") {
                lines.remove(index);
            }
        }
    }
    lines
}

#[test]
fn show_me_solves_a_drill() {
    for number in 0..effort::slow_cases(40, 60) {
        let mut terminal = start_drill(number);
        for is_in_progress in [false, true] {
            terminal.apply(Input::Reset);
            if is_in_progress {
                // The learner might ask for help while CMU is in server mode.
                terminal.play(&["^look", "server 1"]);
            }

            while let Some(step) = terminal.lab.current_step().cloned() {
                let mut guide = Guide::new(&step);
                while let Some(line) = terminal
                    .lab
                    .next_demonstration_line(FIRST_TERMINAL, &mut guide)
                {
                    terminal.apply(Input::Show(line));
                }
                terminal.apply(Input::Check);
                assert!(
                    is_completed(&terminal, &step.id),
                    "{number}: {}\n{}",
                    step.id,
                    terminal.screen
                );
            }
        }
    }
}

#[test]
fn commands_in_the_hints_solve_a_drill() {
    for number in 0..effort::slow_cases(40, 200) {
        let mut terminal = start_drill(number);
        terminal.play(&["^look"]);
        let solution = repair_solution(&terminal);
        let start_cmu = solution
            .iter()
            .find(|line| line.contains("cloudhsm_mgmt_util"));
        let login = solution
            .iter()
            .find(|line| line.starts_with("loginHSM"))
            .unwrap();

        let mut ladder = HintLadder::default();
        let mut is_logged_in = false;
        while let Some(hint) = ladder.reveal_next(&terminal.lab.hints(FIRST_TERMINAL)) {
            let Hint::Step { text, .. } = hint else {
                panic!("{number}: {hint:?}")
            };
            let expanded = terminal.lab.fill_placeholders(text, FIRST_TERMINAL);
            let Some(listing) = first_code_block(&expanded) else {
                continue;
            };

            // The hints omit setup steps, so add them here. A shell command requires quitting and
            // restarting CMU, and a CMU command requires logging in.
            let mut lines: Vec<&str> = listing.lines().collect();
            if lines[0].starts_with("sudo") {
                lines.insert(0, "quit");
                lines.push(start_cmu.unwrap());
                is_logged_in = false;
            } else if !is_logged_in {
                lines.insert(0, login);
                is_logged_in = true;
            }
            if debug_text(&expanded).contains("to confirm") {
                lines.push("y");
            } else if debug_text(&expanded).contains("to leave server mode") {
                lines.push("exit");
            }
            terminal.attempt(&lines);
        }
        assert_solved_cleanly(&terminal, number);
    }
}

#[test]
fn fixed_problems_disappear_from_hints_and_feedback() {
    for number in 0..effort::slow_cases(40, 200) {
        let mut terminal = start_drill(number);
        terminal.play(&["^look"]);
        assert_eq!(
            terminal.lab.hints(FIRST_TERMINAL).total(),
            1 + HINTS_PER_PROBLEM * problem_count(&terminal),
            "{number}"
        );

        terminal.attempt(&repair_solution(&terminal));
        assert!(
            terminal.lab.step_feedback(FIRST_TERMINAL, true).is_empty(),
            "{number}"
        );
        let applicable_hints = repair_step(&terminal)
            .hints
            .iter()
            .filter(|hint| hint.when.is_met(&terminal.scene(), &|_| false));
        assert_eq!(applicable_hints.count(), 1, "{number}");
    }
}

#[test]
fn missing_user_is_not_also_reported_as_a_wrong_password() {
    // This drill's only problem is that `kiosk` is missing from one HSM.
    let mut terminal = Terminal::lesson("drill-easy-1");
    terminal.play(&["^look"]);

    let feedback = format!("{:?}", terminal.lab.step_feedback(FIRST_TERMINAL, true));
    assert!(
        feedback.contains("is missing from at least one HSM"),
        "{feedback}"
    );
    assert!(!feedback.contains("password"), "{feedback}");
}

#[test]
fn drills_vary_and_cover_every_kind_of_problem() {
    let drills: Vec<_> = (0..300).map(start_drill).collect();
    let hints: Vec<String> = drills
        .iter()
        .map(|drill| hint_texts(drill).concat())
        .collect();
    for phrase in [
        " is missing from ",
        "The password for ",
        " is locked out on ",
        "The password for \"), Code(\"admin\")",
        " listed in the ticket",
        " list the same three HSMs ",
        "customerCA.crt",
    ] {
        assert!(
            hints.iter().any(|text| text.contains(phrase)),
            "no drill has a hint with {phrase:?}"
        );
    }
    assert!(hints.iter().collect::<BTreeSet<_>>().len() > 150);

    let introductions: BTreeSet<_> = drills
        .iter()
        .map(|drill| debug_text(&drill.lab.lesson().unwrap().text))
        .collect();
    assert_eq!(introductions.len(), drills.len());
}

#[test]
fn drill_is_determined_by_its_number() {
    let save = |number| start_drill(number).lab.save();
    assert_eq!(save(4711), save(4711));
    assert_ne!(save(4711), save(4712));

    // A saved lab doesn't include the solution or the goal, so compare the lessons too.
    let generate = |number| {
        let template = course::built_in(drill::TEMPLATE).unwrap();
        format!("{:?}", drill::lesson(template, drill_id(number)))
    };
    assert_eq!(generate(4711), generate(4711));
    assert_ne!(generate(4711), generate(4712));
}

#[test]
fn generated_ticket_appears_in_the_introduction_and_the_step() {
    let sheet = |text: &Document| {
        let listings: Vec<_> = text
            .0
            .iter()
            .filter(|block| matches!(block, Block::Code(_)))
            .cloned()
            .collect();
        assert_eq!(listings.len(), 1, "{:?}", text.0);
        listings
    };

    let template = course::built_in(drill::TEMPLATE).unwrap();
    let template_sheet = sheet(&template.text);
    assert_eq!(
        template_sheet,
        sheet(&template.step("repair").unwrap().text)
    );

    for number in 0..20 {
        let terminal = start_drill(number);
        let introduction = &terminal.lab.lesson().unwrap().text;
        let step_text = &repair_step(&terminal).text;
        assert_eq!(sheet(introduction), sheet(step_text));
        assert_ne!(sheet(step_text), template_sheet);

        // The template's example password must not carry over into a generated drill.
        assert!(!debug_text(introduction).contains("Harbor4821"), "{number}");
        assert!(!debug_text(step_text).contains("Harbor4821"), "{number}");
    }
}

#[test]
fn each_drill_has_exactly_one_valid_id() {
    for (id, level, number) in [
        ("drill-0", None, 0),
        ("drill-4711", None, 4711),
        ("drill-4294967295", None, u32::MAX),
        ("drill-easy-0", Some(Level::Easy), 0),
        ("drill-hard-4711", Some(Level::Hard), 4711),
        ("drill-coverage-7", Some(Level::Coverage), 7),
        ("drill-quorum-7", Some(Level::Quorum), 7),
    ] {
        let drill = DrillId { level, number };
        assert_eq!(DrillId::parse(id), Some(drill));
        assert_eq!(drill.to_string(), id);
        assert!(course::built_in(id).is_some());
        assert!(Start::lesson(Exercise::find(id).unwrap(), 1).is_some());
    }

    for (id, title) in [
        ("drill-7", "Users drill 7"),
        ("drill-easy-7", "Users drill 7 (Easy, CMU)"),
        ("drill-quorum-7", "Quorum drill 7"),
    ] {
        assert_eq!(course::built_in(id).unwrap().title, title);
    }

    for id in [
        "drill-",
        "drill-x",
        "drill--1",
        "drill-+1",
        "drill-007",
        "drill-4294967296",
        "drills-1",
        "1",
        "drill-easy",
        "drill-easy-",
        "drill-Easy-1",
        "drill-none-1",
        "drill-easy-01",
        "drill-easy-1-1",
    ] {
        assert_eq!(DrillId::parse(id), None, "{id}");
        assert!(course::built_in(id).is_none(), "{id}");
    }
}

#[test]
fn level_determines_the_number_of_problems() {
    for number in 0..effort::cases(200) {
        let drill = start_drill(number);
        let id = drill_id(number);
        let expected = match id.level {
            Some(Level::Easy) => 1..=1,
            Some(Level::Medium) => 2..=2,
            Some(Level::Hard) => 3..=4,
            Some(_) => unreachable!("not in `LEVELS`"),
            None => 1..=3,
        };
        assert!(expected.contains(&problem_count(&drill)), "{id}");
    }
}

#[test]
fn drill_gives_feedback_only_on_request_and_waits_for_pending_confirmations() {
    for number in 0..effort::cases(40) {
        let mut terminal = start_drill(number);
        terminal.play(&["^look"]);
        assert!(
            !terminal.lab.step_feedback(FIRST_TERMINAL, true).is_empty(),
            "{number}"
        );

        let solution = repair_solution(&terminal);
        let (last_line, earlier_lines) = solution.split_last().unwrap();
        terminal.attempt(earlier_lines);
        assert!(
            terminal.lab.step_feedback(FIRST_TERMINAL, false).is_empty(),
            "{number}: gave unrequested feedback"
        );
        if last_line == "y" {
            assert!(
                !is_completed(&terminal, "repair"),
                "{number}: completed at a confirmation prompt"
            );
        }

        terminal.attempt(&[last_line]);
        assert!(is_completed(&terminal, "repair"), "{number}");
    }
}

#[test]
fn cmu_reports_certificate_problems() {
    let has_problem = |drill: &Terminal, name: &str| {
        let changes = &drill.lab.lesson().unwrap().changes;
        changes.iter().any(|change| match &change.action {
            WorldChange::BreakCertificate(problem) => problem.to_string() == name,
            _ => false,
        })
    };

    for (problem, message) in [
        (
            "missing",
            "partition owner certificate not exist at given path",
        ),
        (
            "foreign",
            "Certificate ERROR: [Certificate signature failure]",
        ),
    ] {
        let mut terminal = (0..300)
            .map(start_drill)
            .find(|drill| has_problem(drill, problem))
            .unwrap();
        terminal.play(&["^look"]);
        assert!(terminal.screen.contains(message), "{}", terminal.screen);
        assert!(
            is_completed(&terminal, "look"),
            "trying to list users should complete the step even if it fails"
        );
    }
}

#[test]
fn cmu_connects_only_to_the_configured_hsms() {
    const HSMS: [&str; 3] = ["10.0.1.12", "10.0.2.9", "10.0.3.11"];
    let unconfigured_hsm = |drill: &Terminal| {
        let changes = &drill.lab.lesson().unwrap().changes;
        changes.iter().find_map(|change| match &change.action {
            WorldChange::SetConfiguredHsms(hosts) => HSMS
                .into_iter()
                .find(|address| !hosts.iter().any(|host| host == address)),
            _ => None,
        })
    };

    let mut tested = 0;
    for mut terminal in (0..100).map(start_drill) {
        let Some(unconfigured) = unconfigured_hsm(&terminal) else {
            continue;
        };
        terminal.play(&["^look"]);
        for host in HSMS {
            let connected = terminal
                .screen
                .contains(&format!("Connected to server '{host}'"));
            assert_eq!(connected, host != unconfigured, "{}", terminal.screen);
        }
        tested += 1;
    }
    assert!(tested > 5, "{tested}");
}

#[test]
fn coverage_drill_requires_its_whole_solution() {
    for number in 0..effort::slow_cases(40, 200) {
        let mut terminal = start_coverage_drill(number);
        terminal.play(&["^look"]);
        assert!(!is_completed(&terminal, "repair"), "{number}");
        assert!(terminal.screen.contains("\"inconsistent\""), "{number}");

        let solution = repair_solution(&terminal);
        for index in 1..solution.len() {
            let mut lines = solution.clone();
            let omitted = lines.remove(index);
            let mut partial = terminal.clone();
            partial.attempt(&lines);
            assert!(
                !is_completed(&partial, "repair"),
                "{number}: solved without {omitted}"
            );
        }

        terminal.attempt(&solution);
        assert_solved_cleanly(&terminal, number);
    }
}

#[test]
fn commands_in_the_hints_solve_a_coverage_drill() {
    for number in 0..effort::cases(60) {
        let mut terminal = start_coverage_drill(number);
        terminal.play(&[
            "^look",
            "login --username admin --role admin --password co12345",
        ]);

        let mut ladder = HintLadder::default();
        while let Some(hint) = ladder.reveal_next(&terminal.lab.hints(FIRST_TERMINAL)) {
            let Hint::Step { text, .. } = hint else {
                panic!("{number}: {hint:?}")
            };
            if let Some(listing) = first_code_block(text) {
                let line = listing.to_owned();
                terminal.attempt(&[line]);
            }
        }
        assert_solved_cleanly(&terminal, number);
    }
}

#[test]
fn coverage_drills_include_every_kind_of_problem() {
    let hints: String = (0..40)
        .map(|number| hint_texts(&start_coverage_drill(number)).concat())
        .collect();
    for phrase in [
        " is missing from at least one HSM.",
        " is locked out on at least one HSM.",
        " exists on at least one HSM but ",
    ] {
        assert!(
            hints.contains(phrase),
            "no drill has a hint with {phrase:?}"
        );
    }
}

#[test]
fn heavy_quorum_drill_requires_its_whole_solution() {
    for number in 0..50 {
        let mut inspected = start_quorum_drill(number);
        inspected.play(&["^look"]);
        let solution = repair_solution(&inspected);
        let changes = &inspected.lab.lesson().unwrap().changes;
        let is_token_expired = changes.iter().any(|change| change.after.is_some());

        for omitted in &solution {
            let lines: Vec<_> = solution.iter().filter(|line| *line != omitted).collect();
            let mut terminal = inspected.clone();
            terminal.attempt(&lines);

            // `getToken` is needed only if the existing token has expired.
            let is_redundant = omitted.starts_with("getToken") && !is_token_expired;
            assert_eq!(
                terminal.lab.is_complete(),
                is_redundant,
                "{number}: without {omitted:?}\n{}",
                terminal.screen
            );
        }

        inspected.attempt(&solution);
        assert_solved_cleanly(&inspected, number);
    }
}

#[test]
fn commands_in_the_hints_solve_a_quorum_drill() {
    for number in 0..40 {
        let mut terminal = start_quorum_drill(number);
        terminal.play(&["^look"]);

        let mut ladder = HintLadder::default();
        while let Some(hint) = ladder.reveal_next(&terminal.lab.hints(FIRST_TERMINAL)) {
            let Hint::Step { text, .. } = hint else {
                panic!("{number}: {hint:?}")
            };
            if let Some(listing) = first_code_block(text) {
                // The `$ ` prefix sends a line to a shell instead of the HSM tool.
                let prefix = if listing.starts_with("sed") { "$ " } else { "" };
                let line = format!("{prefix}{listing}");
                terminal.attempt(&[line]);
            }
        }

        // The hints repair the cluster but don't retry the blocked operation. The solution's last
        // four lines do that.
        let solution = repair_solution(&terminal);
        terminal.attempt(&solution[solution.len() - 4..]);
        assert_solved_cleanly(&terminal, number);
    }
}

#[test]
fn quorum_drills_include_every_kind_of_problem() {
    const PHRASES: [&str; 3] = [
        " has left the team.",
        "The script signs ",
        "no longer have a quorum token",
    ];
    let hints: Vec<_> = (0..40)
        .map(|number| hint_texts(&start_quorum_drill(number)).concat())
        .collect();

    let problem_counts: BTreeSet<_> = hints
        .iter()
        .map(|text| {
            PHRASES
                .into_iter()
                .filter(|phrase| text.contains(phrase))
                .count()
        })
        .collect();
    assert_eq!(problem_counts, [1, 2].into());

    for phrase in PHRASES {
        assert!(
            hints.concat().contains(phrase),
            "no drill has a hint with {phrase:?}"
        );
    }
}

#[test]
fn drill_completes_only_on_a_check_and_has_a_finding_per_problem() {
    for mut terminal in [
        start_drill(17),
        start_drill(3),
        start_coverage_drill(17),
        start_quorum_drill(17),
    ] {
        terminal.play(&["^look", "^done"]);
        let lesson = terminal.lab.lesson().unwrap().clone();
        assert_eq!(
            terminal.lab.hints(FIRST_TERMINAL).total(),
            1 + HINTS_PER_PROBLEM * lesson.findings.len(),
            "{}",
            lesson.id
        );

        terminal.play(&lesson.step("repair").unwrap().solution);
        assert!(!terminal.lab.is_complete(), "{}", lesson.id);

        terminal.play(&["^done"]);
        assert!(terminal.lab.is_complete(), "{}", lesson.id);
        assert_eq!(
            terminal.lab.tally().get(Counter::FailedChecks),
            1,
            "only the first check should have failed"
        );
    }
}

/// Chooses **I'm done** in a drill, and returns the feedback on what's still wrong.
fn feedback(drill: &mut Terminal) -> String {
    drill.apply(Input::Check);
    assert!(!drill.lab.is_complete(), "{}", drill.screen);
    format!("{:?}", drill.lab.step_feedback(FIRST_TERMINAL, true))
}

fn before_repair(id: &str) -> (Terminal, Vec<String>) {
    let drill = Terminal::before(id, "repair");
    let solution = repair_solution(&drill);
    (drill, solution)
}

#[test]
fn officer_with_a_listed_users_name_is_an_extra_user() {
    for (id, lines) in [
        (
            "drill-easy-7",
            &["createUser CO signing Meadow7136", "y"][..],
        ),
        (
            "drill-coverage-7",
            &["user create --username tls_edge --role admin --password Lantern3025"],
        ),
    ] {
        let (mut drill, solution) = before_repair(id);
        drill.play(&solution);
        drill.play(lines);
        assert!(
            feedback(&mut drill).contains("a user that isn't listed"),
            "{id}"
        );
    }
}

#[test]
fn coverage_drill_reports_a_missing_user_only_as_missing() {
    let feedback = feedback(&mut before_repair("drill-coverage-7").0);
    assert!(feedback.contains("is missing"), "{feedback}");
    assert!(!feedback.contains("password"), "{feedback}");
}

#[test]
fn coverage_drill_fails_if_admin_is_locked_out() {
    let (mut drill, solution) = before_repair("drill-coverage-7");
    drill.play(&solution);
    drill.play(&["logout"]);
    drill.play(&["^wrong-password"; 18]);
    assert!(feedback(&mut drill).contains("locked out"));
}

#[test]
fn quorum_drill_fails_if_an_officer_is_deleted() {
    let (mut drill, solution) = before_repair("drill-quorum-7");
    let approve = &solution[..solution.len() - 2];
    drill.play(approve);
    drill.play(&["deleteUser CO officer5"]);
    drill.play(&solution);
    assert!(feedback(&mut drill).contains("You deleted a crypto officer"));
}

#[test]
fn quorum_drill_fails_if_an_officer_is_replaced() {
    let (mut drill, solution) = before_repair("drill-quorum-7");
    let approve = &solution[..solution.len() - 2];
    drill.play(approve);
    drill.play(&["deleteUser CO officer5"]);
    drill.play(approve);
    drill.play(&["createUser CO officer5 password5", "y"]);
    assert!(drill.screen.contains("Creating User officer5(CO)"));
    drill.play(&solution);
    assert!(feedback(&mut drill).contains("You deleted a crypto officer"));
}

fn score(drill: &Terminal) -> (usize, usize) {
    Claim::of_lab(drill.lab.lesson().unwrap(), &drill.lab).score()
}

#[test]
fn each_fixed_problem_earns_a_point() {
    for number in 0..8 {
        for level in ["medium", "hard", "coverage"] {
            let id = format!("drill-{level}-{number}");
            let (mut drill, solution) = before_repair(&id);
            let problems = drill.lab.lesson().unwrap().findings.len();
            assert_eq!(score(&drill), (0, problems), "{id}");

            let mut scores = BTreeSet::new();
            for line in solution.chunks(1) {
                drill.play(line);
                scores.insert(score(&drill).0);
            }
            assert!((1..=problems).all(|n| scores.contains(&n)), "{id}");

            drill.apply(Input::Check);
            assert_eq!(score(&drill), (problems, problems), "{id}");
        }
    }
}

#[test]
fn practice_result_does_not_reveal_unfixed_problems() {
    let (drill, _) = before_repair("drill-easy-1");
    assert_eq!(drill.lab.outcome().repairs[0].text, "Fix problem 1.");
}

#[test]
fn drill_fails_if_a_listed_user_is_deleted_and_created_again() {
    for id in ["drill-easy-1", "drill-hard-2", "drill-hard-4711"] {
        let (mut drill, solution) = before_repair(id);
        drill.play(&solution);
        assert!(drill.lab.awaits_confirmation(FIRST_TERMINAL), "{id}");

        let changes = drill.lab.lesson().unwrap().changes.clone();
        let (name, password) = changes
            .iter()
            .find_map(|change| match &change.action {
                WorldChange::SetUser {
                    user_type,
                    name,
                    state: UserState::Password(password),
                } if user_type == "CU" && change.server.is_none() => Some((name, password)),
                _ => None,
            })
            .unwrap();
        let lines = [
            format!("deleteUser CU {name}"),
            format!("createUser CU {name} {password}"),
            "y".to_owned(),
        ];
        drill.play(&lines);
        let feedback = feedback(&mut drill);
        assert!(feedback.contains("You deleted one of"), "{id}: {feedback}");
        let situation = drill.lab.situation(FIRST_TERMINAL).unwrap();
        assert_eq!(situation.id, "user-deleted", "{id}");
        assert_eq!(drill.lab.deleted_resources(), [format!("user {name}")]);
    }
}
