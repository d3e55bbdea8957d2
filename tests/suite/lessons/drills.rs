//! A thousand drills: each is broken at its start, and its own solution repairs it. Only the state counts.

use std::collections::BTreeSet;

use hsm_dojo::{
    course::{
        self, Block, Exercise, Guide, Hint, HintLadder, WorldChange,
        drill::{self, DrillId, Level},
    },
    lab::{FIRST_TERMINAL, Input, Start},
};

use crate::support::{Terminal, effort};

/// A terminal at the start of a drill. The levels take turns, with drills without a level in between.
fn terminal(number: u32) -> Terminal {
    Terminal::lesson(&id(number).to_string())
}

fn id(number: u32) -> DrillId {
    DrillId {
        level: LEVELS[number as usize % LEVELS.len()],
        number,
    }
}

const LEVELS: [Option<Level>; 4] = [
    Some(Level::Easy),
    None,
    Some(Level::Medium),
    Some(Level::Hard),
];

/// The words of a document.
fn written(document: &course::Document) -> String {
    format!("{document:?}")
}

/// The hints of a drill, in their order.
fn hints(drill: &Terminal) -> Vec<String> {
    drill
        .lab
        .lesson()
        .unwrap()
        .step("repair")
        .unwrap()
        .hints
        .iter()
        .map(|hint| written(&hint.text))
        .collect()
}

/// The number of troubles: each has one hint with lines to type.
fn troubles(drill: &Terminal) -> usize {
    hints(drill)
        .iter()
        .filter(|hint| hint.contains("Listing"))
        .count()
}

fn is_done(terminal: &Terminal, step: &str) -> bool {
    terminal.lab.progress().unwrap().done().contains(step)
}

#[test]
fn a_thousand_drills_are_solvable_and_none_is_solved_at_its_start() {
    for number in 0..effort::long_cases(120, 1_000) {
        let mut terminal = terminal(number);
        // An input that does nothing, after which the lesson still checks the state.
        terminal.apply(Input::Tick);
        let lesson = terminal.lab.lesson().unwrap().clone();
        assert!(
            lesson
                .steps
                .iter()
                .all(|step| !is_done(&terminal, &step.id)),
            "{number}: solved at its start"
        );
        for step in &lesson.steps {
            assert!(
                !terminal.lab.is_complete(),
                "{number}: complete before {}",
                step.id
            );
            terminal.attempt(&step.solution);
        }
        assert!(
            terminal.lab.is_complete(),
            "{number}: not solved\n{}",
            terminal.screen
        );
        assert!(terminal.notes.is_empty(), "{number}: {:?}", terminal.notes);
    }
}

#[test]
fn no_drill_is_solved_by_a_part_of_its_solution() {
    for number in 0..effort::long_cases(60, 100) {
        let whole = terminal(number)
            .lab
            .lesson()
            .unwrap()
            .step("repair")
            .unwrap()
            .solution
            .clone();
        // Leaving and starting the utility are not repairs, and an answer belongs to the line before it.
        let repairs = ["sudo", "syncUser", "changePswd", "deleteUser"];
        let mut looked = terminal(number);
        looked.play(&["^look"]);
        for left_out in whole
            .iter()
            .map(String::as_str)
            .filter(|line| repairs.iter().any(|word| line.starts_with(word)))
        {
            let mut terminal = looked.clone();
            let mut lines: Vec<&str> = whole
                .iter()
                .map(String::as_str)
                .filter(|line| *line != left_out)
                .collect();
            if left_out.starts_with("changePswd") {
                let answers: Vec<usize> = (1..lines.len())
                    .filter(|i| lines[*i] == "y" && !lines[i - 1].starts_with("changePswd"))
                    .collect();
                answers
                    .into_iter()
                    .rev()
                    .for_each(|index| _ = lines.remove(index));
            }
            terminal.attempt(&lines);
            assert!(
                !terminal.lab.is_complete(),
                "{number}: solved without {left_out}\n{}",
                terminal.screen
            );
        }
    }
}

#[test]
fn a_guide_solves_a_drill() {
    for number in 0..effort::long_cases(40, 60) {
        let mut terminal = terminal(number);
        for begun in [false, true] {
            terminal.apply(Input::Reset);
            if begun {
                // Starts at positions where a learner may be.
                terminal.play(&["^look", "server 1"]);
            }
            while let Some(step) = terminal.lab.current_step().cloned() {
                let mut guide = Guide::new(&step);
                while let Some(line) = terminal.lab.guided_line(FIRST_TERMINAL, &mut guide) {
                    terminal.apply(Input::Show(line));
                }
                terminal.apply(Input::Check);
                assert!(
                    is_done(&terminal, &step.id),
                    "{number}: {}\n{}",
                    step.id,
                    terminal.screen
                );
            }
        }
    }
}

/// Shows one hint after the other, and types the lines in them as they are shown.
#[test]
fn the_lines_in_the_hints_repair_a_drill() {
    for number in 0..effort::long_cases(80, 200) {
        let mut terminal = terminal(number);
        terminal.play(&["^look"]);
        let solution = terminal
            .lab
            .lesson()
            .unwrap()
            .step("repair")
            .unwrap()
            .solution
            .clone();
        let start = solution
            .iter()
            .find(|line| line.contains("cloudhsm_mgmt_util"));
        let login = solution
            .iter()
            .find(|line| line.starts_with("loginHSM"))
            .unwrap();
        let mut ladder = HintLadder::default();
        let mut is_logged_in = false;
        while let Some(hint) = ladder.climb(&terminal.lab.hints(FIRST_TERMINAL)) {
            let Hint::Step { text, .. } = hint else {
                panic!("{number}: {hint:?}")
            };
            let shown = terminal.lab.filled(text, FIRST_TERMINAL);
            let Some(Block::Listing(lines)) = shown
                .0
                .iter()
                .find(|block| matches!(block, Block::Listing(_)))
            else {
                continue;
            };
            let mut typed: Vec<&str> = lines.lines().collect();
            if typed[0].starts_with("sudo") {
                typed.insert(0, "quit");
                typed.push(start.unwrap());
                is_logged_in = false;
            } else if !is_logged_in {
                typed.insert(0, login);
                is_logged_in = true;
            }
            terminal.attempt(&typed);
        }
        assert!(
            terminal.lab.is_complete() && terminal.notes.is_empty(),
            "{number}: {}",
            terminal.screen
        );
    }
}

#[test]
fn what_is_repaired_is_in_no_hint_and_not_missing_any_more() {
    for number in 0..effort::long_cases(80, 200) {
        let mut terminal = terminal(number);
        terminal.play(&["^look"]);
        let before = terminal.lab.hints(FIRST_TERMINAL).total();
        assert_eq!(before, 1 + 3 * troubles(&terminal), "{number}");
        let solution = terminal
            .lab
            .lesson()
            .unwrap()
            .step("repair")
            .unwrap()
            .solution
            .clone();
        terminal.attempt(&solution);
        assert!(
            terminal.lab.missing(FIRST_TERMINAL, true).is_empty(),
            "{number}"
        );
        let lesson = terminal.lab.lesson().unwrap();
        let holding = |hint: &&course::Aside| hint.when.is_reached(&terminal.scene(), &|_| false);
        assert_eq!(
            lesson
                .step("repair")
                .unwrap()
                .hints
                .iter()
                .filter(holding)
                .count(),
            1,
            "{number}"
        );
    }
}

#[test]
fn a_missing_user_has_no_wrong_password() {
    // `kiosk` is missing on one HSM, and nothing else is wrong.
    let mut terminal = Terminal::lesson("drill-easy-1");
    terminal.play(&["^look"]);
    let missing = format!("{:?}", terminal.lab.missing(FIRST_TERMINAL, true));
    assert!(
        missing.contains("is missing from at least one HSM") && !missing.contains("password"),
        "{missing}"
    );
}

#[test]
fn every_kind_of_trouble_occurs_and_drills_differ() {
    let drills: Vec<_> = (0..300).map(terminal).collect();
    let pointers: Vec<String> = drills.iter().map(|drill| hints(drill).concat()).collect();
    for words in [
        " is missing from ",
        "The password for ",
        " is locked out on ",
        "The password for \"), Code(\"admin\")",
        " listed on the handoff sheet",
        " list the same three HSMs ",
        "customerCA.crt",
    ] {
        assert!(
            pointers.iter().any(|pointer| pointer.contains(words)),
            "{words:?} is never drawn"
        );
    }
    assert!(pointers.iter().collect::<BTreeSet<_>>().len() > 150);
    let sheets: BTreeSet<_> = drills
        .iter()
        .map(|drill| written(&drill.lab.lesson().unwrap().text))
        .collect();
    assert_eq!(sheets.len(), drills.len());
}

#[test]
fn a_drill_depends_only_on_its_number() {
    let save = |number| terminal(number).lab.save();
    assert_eq!(save(4711), save(4711));
    assert_ne!(save(4711), save(4712));
    // The solution and the goal are not saved, but depend on the number as well.
    let made = |number| {
        format!(
            "{:?}",
            drill::lesson(course::built_in(drill::TEMPLATE).unwrap(), id(number))
        )
    };
    assert_eq!(made(4711), made(4711));
    assert_ne!(made(4711), made(4712));
}

#[test]
fn a_drill_shows_its_own_handover_sheet_twice() {
    let template = course::built_in(drill::TEMPLATE).unwrap();
    let sheet = |text: &course::Document| {
        let listings: Vec<_> = text
            .0
            .iter()
            .filter(|block| matches!(block, course::Block::Listing(_)))
            .cloned()
            .collect();
        assert_eq!(listings.len(), 1, "{:?}", text.0);
        listings
    };
    let of_template = sheet(&template.text);
    assert_eq!(of_template, sheet(&template.step("repair").unwrap().text));
    for number in 0..20 {
        let terminal = terminal(number);
        let lesson = terminal.lab.lesson().unwrap();
        let step = &lesson.step("repair").unwrap().text;
        assert_eq!(sheet(&lesson.text), sheet(step));
        assert_ne!(sheet(step), of_template);
        assert!(
            !written(&lesson.text).contains("Harbor4821") && !written(step).contains("Harbor4821"),
            "{number}"
        );
    }
}

#[test]
fn an_address_names_one_drill() {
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
        assert_eq!(
            (DrillId::find(id), drill.to_string().as_str()),
            (Some(drill), id)
        );
        assert!(
            course::built_in(id).is_some()
                && Start::lesson(Exercise::find(id).unwrap(), 1).is_some()
        );
    }
    for (id, title) in [
        ("drill-7", "Drill 7"),
        ("drill-easy-7", "Drill 7 (easy)"),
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
        assert_eq!(
            (DrillId::find(id), course::built_in(id).is_some()),
            (None, false),
            "{id}"
        );
    }
}

#[test]
fn a_level_says_how_many_things_are_wrong() {
    for number in 0..effort::cases(200) {
        let drill = terminal(number);
        let range = match id(number).level {
            Some(Level::Easy) => 1..=1,
            Some(Level::Medium) => 2..=2,
            Some(Level::Hard) => 3..=4,
            Some(Level::Coverage | Level::Quorum) => unreachable!("they are not among `LEVELS`"),
            None => 1..=3,
        };
        assert!(range.contains(&troubles(&drill)), "{}", id(number));
    }
}

#[test]
fn a_drill_ends_at_a_resting_prompt_and_says_what_is_still_wrong_only_when_asked() {
    for number in 0..effort::cases(40) {
        let mut terminal = terminal(number);
        terminal.play(&["^look"]);
        let solution = terminal
            .lab
            .lesson()
            .unwrap()
            .step("repair")
            .unwrap()
            .solution
            .clone();
        assert!(
            !terminal.lab.missing(FIRST_TERMINAL, true).is_empty(),
            "{number}"
        );
        terminal.attempt(&solution[..solution.len() - 1]);
        assert!(
            terminal.lab.missing(FIRST_TERMINAL, false).is_empty(),
            "{number}: says what nobody has asked"
        );
        if solution.ends_with(&["y".to_owned()]) {
            assert!(
                !is_done(&terminal, "repair"),
                "{number}: a question is open"
            );
        }
        terminal.attempt(&solution[solution.len() - 1..]);
        assert!(is_done(&terminal, "repair"), "{number}");
    }
}

#[test]
fn the_utility_reports_what_is_broken_on_the_client_instance() {
    let has = |drill: &Terminal, which: &str| {
        let mut changes = drill.lab.lesson().unwrap().changes.iter();
        changes.any(|change| matches!(&change.what, WorldChange::HasCertificate(found) if found.to_string() == which))
    };
    for (which, printed) in [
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
            .map(terminal)
            .find(|drill| has(drill, which))
            .unwrap();
        terminal.play(&["^look"]);
        assert!(terminal.screen.contains(printed), "{}", terminal.screen);
        assert!(
            is_done(&terminal, "look"),
            "a list that is refused is a look as well"
        );
    }
}

#[test]
fn the_utility_connects_to_all_hsms_but_the_one_that_is_not_listed() {
    const HSMS: [&str; 3] = ["10.0.1.12", "10.0.2.9", "10.0.3.11"];
    let not_listed = |drill: &Terminal| {
        drill
            .lab
            .lesson()
            .unwrap()
            .changes
            .iter()
            .find_map(|change| match &change.what {
                WorldChange::Lists(hosts) => HSMS
                    .into_iter()
                    .find(|address| !hosts.iter().any(|host| host == address)),
                _ => None,
            })
    };
    let drills = (0..100)
        .map(terminal)
        .filter_map(|drill| not_listed(&drill).map(|address| (drill, address)));
    let mut found = 0;
    for (mut terminal, address) in drills {
        terminal.play(&["^look"]);
        let to = |host: &str| {
            terminal
                .screen
                .contains(&format!("Connected to server '{host}'"))
        };
        let others = HSMS.into_iter().filter(|host| *host != address);
        assert!(
            !to(address) && others.clone().count() == 2 && others.into_iter().all(to),
            "{}",
            terminal.screen
        );
        found += 1;
    }
    assert!(found > 5, "{found}");
}

/// A terminal at the start of a drill about coverage.
fn coverage(number: u32) -> Terminal {
    Terminal::lesson(
        &DrillId {
            level: Some(Level::Coverage),
            number,
        }
        .to_string(),
    )
}

#[test]
fn a_drill_about_coverage_is_solved_by_its_whole_solution_only() {
    for number in 0..effort::long_cases(80, 200) {
        let mut terminal = coverage(number);
        terminal.play(&["^look"]);
        assert!(
            !is_done(&terminal, "repair") && terminal.screen.contains("\"inconsistent\""),
            "{number}"
        );
        let solution = terminal
            .lab
            .lesson()
            .unwrap()
            .step("repair")
            .unwrap()
            .solution
            .clone();
        for left_out in 1..solution.len() {
            let mut partial = terminal.clone();
            let lines = solution
                .iter()
                .enumerate()
                .filter(|(index, _)| *index != left_out);
            partial.attempt(&lines.map(|(_, line)| line).collect::<Vec<_>>());
            assert!(
                !is_done(&partial, "repair"),
                "{number}: solved without {}",
                solution[left_out]
            );
        }
        terminal.attempt(&solution);
        assert!(
            terminal.lab.is_complete() && terminal.notes.is_empty(),
            "{number}: {}",
            terminal.screen
        );
    }
}

#[test]
fn the_lines_in_the_hints_repair_a_drill_about_coverage() {
    for number in 0..effort::cases(60) {
        let mut terminal = coverage(number);
        terminal.play(&[
            "^look",
            "login --username admin --role admin --password co12345",
        ]);
        let mut ladder = HintLadder::default();
        while let Some(hint) = ladder.climb(&terminal.lab.hints(FIRST_TERMINAL)) {
            let Hint::Step { text, .. } = hint else {
                panic!("{number}: {hint:?}")
            };
            if let Some(Block::Listing(line)) = text
                .0
                .iter()
                .find(|block| matches!(block, Block::Listing(_)))
            {
                let line = line.clone();
                terminal.attempt(&[line]);
            }
        }
        assert!(
            terminal.lab.is_complete() && terminal.notes.is_empty(),
            "{number}: {}",
            terminal.screen
        );
    }
}

#[test]
fn every_kind_of_trouble_with_coverage_occurs() {
    let hints: String = (0..40)
        .map(|number| hints(&coverage(number)).concat())
        .collect();
    for words in [
        " is missing from at least one HSM.",
        " is locked out on at least one HSM.",
        " exists on at least one HSM but ",
    ] {
        assert!(hints.contains(words), "{words:?} is never drawn");
    }
}

/// A terminal at the start of a drill about a quorum.
fn quorum(number: u32) -> Terminal {
    Terminal::lesson(
        &DrillId {
            level: Some(Level::Quorum),
            number,
        }
        .to_string(),
    )
}

#[test]
fn a_drill_about_a_quorum_is_solved_by_its_whole_solution_only() {
    for number in 0..50 {
        let mut looked = quorum(number);
        looked.play(&["^look"]);
        let solution = looked
            .lab
            .lesson()
            .unwrap()
            .step("repair")
            .unwrap()
            .solution
            .clone();
        for left_out in solution.iter().map(Some).chain([None]) {
            let mut terminal = looked.clone();
            let is_expired = terminal
                .lab
                .lesson()
                .unwrap()
                .changes
                .iter()
                .any(|change| change.after.is_some());
            let lines = solution.iter().filter(|line| Some(*line) != left_out);
            terminal.attempt(&lines.collect::<Vec<_>>());
            // A token that has not expired is still there.
            let matters = left_out.is_some_and(|line| is_expired || !line.starts_with("getToken"));
            assert_eq!(
                terminal.lab.is_complete(),
                !matters,
                "{number}: without {left_out:?}\n{}",
                terminal.screen
            );
            assert!(
                left_out.is_some() || terminal.notes.is_empty(),
                "{number}: {:?}",
                terminal.notes
            );
        }
    }
}

#[test]
fn the_lines_in_the_hints_repair_a_drill_about_a_quorum() {
    for number in 0..40 {
        let mut terminal = quorum(number);
        terminal.play(&["^look"]);
        let mut ladder = HintLadder::default();
        while let Some(hint) = ladder.climb(&terminal.lab.hints(FIRST_TERMINAL)) {
            let Hint::Step { text, .. } = hint else {
                panic!("{number}: {hint:?}")
            };
            if let Some(Block::Listing(line)) = text
                .0
                .iter()
                .find(|block| matches!(block, Block::Listing(_)))
            {
                let mark = if line.starts_with("sed") { "$ " } else { "" };
                let line = format!("{mark}{line}");
                terminal.attempt(&[line]);
            }
        }
        let solution = terminal
            .lab
            .lesson()
            .unwrap()
            .step("repair")
            .unwrap()
            .solution
            .clone();
        terminal.attempt(&solution[solution.len() - 4..]);
        assert!(
            terminal.lab.is_complete() && terminal.notes.is_empty(),
            "{number}: {}",
            terminal.screen
        );
    }
}

#[test]
fn every_kind_of_trouble_with_a_quorum_occurs() {
    const TROUBLES: [&str; 3] = [
        " has left the team.",
        "The script signs ",
        "no longer have a quorum token",
    ];
    let hints: Vec<_> = (0..40)
        .map(|number| hints(&quorum(number)).concat())
        .collect();
    let counts = hints.iter().map(|hints| {
        TROUBLES
            .iter()
            .filter(|words| hints.contains(**words))
            .count()
    });
    assert_eq!(counts.collect::<BTreeSet<_>>(), [1, 2].into());
    for words in TROUBLES {
        assert!(hints.concat().contains(words), "{words:?} is never drawn");
    }
}

#[test]
fn a_drill_ends_by_the_word_of_the_learner_and_names_what_was_wrong() {
    for mut terminal in [terminal(17), terminal(3), coverage(17), quorum(17)] {
        terminal.play(&["^look", "^done"]);
        let lesson = terminal.lab.lesson().unwrap().clone();
        // Each trouble has three hints until it is repaired, after one for all.
        assert_eq!(
            1 + 3 * lesson.findings.len(),
            terminal.lab.hints(FIRST_TERMINAL).total(),
            "{}",
            lesson.id
        );
        terminal.play(&lesson.step("repair").unwrap().solution);
        assert!(!terminal.lab.is_complete(), "{}", lesson.id);
        terminal.play(&["^done"]);
        assert!(terminal.lab.is_complete(), "{}", lesson.id);
        assert_eq!(
            terminal.lab.tally().of(course::Counter::Checks),
            1,
            "only the first word came too early"
        );
    }
}
