//! Tests that goals are checked between the commands of one input, and the events that they see.

use dojo_base::console::Effect;
use dojo_classroom::authoring;
use dojo_lab::{FIRST_TERMINAL, Input, Lab};

use super::common::is_completed;
use crate::support::Terminal;

pub(super) const HAS_FILE: &str = "fact = 'file', name = 'a'";
const NEVER: &str = "fact = 'file', name = 'never'";
/// The MD5 digest of an empty file.
const EMPTY: &str = "d41d8cd98f00b204e9800998ecf8427e";

/// Starts a lesson on the client instance, with a step for each goal: `step-0`, `step-1`, and so on.
pub(super) fn start(host: &str, goals: &[&str], tables: &str) -> Terminal {
    let mut sections = vec![format!(
        "format = 2\nid = 'x'\ntitle = 'X'\nsummary = 'X.'\nminutes = 5\naudience = 'X.'\n\
         host = '{host}'\nworld = 'three-hsms'\nclient = 'sdk-3'\ntext = 'X.'\n\
         [[changes]]\ninstance_role = true\n{tables}"
    )];
    sections.extend(goals.iter().enumerate().map(|(index, goal)| {
        format!(
            "[[steps]]\nid = 'step-{index}'\ntitle = 'X'\ntext = 'X.'\nhints = ['X.']\n\
             solution = ['pwd']\ngoal = {{ {goal}, because = 'No.' }}"
        )
    }));
    let custom = authoring::load("x", &sections.join("\n"))
        .unwrap()
        .custom_lesson;
    let mut terminal = Terminal::from_lab(Lab::from_custom_lesson(custom.start(1), custom));
    terminal.play(&["^connect"]);
    terminal
}

fn meets(goal: &str, line: &str) -> bool {
    let mut terminal = start("linux", &[goal, NEVER], "");
    terminal.play(&[line]);
    is_completed(&terminal, "step-0")
}

#[test]
fn a_fact_counts_even_if_a_later_command_undoes_it() {
    for line in [
        "touch a; rm a",
        "sudo touch a && sudo rm a",
        "(touch a); rm a",
        "f() { touch a; }; f; rm a",
        "echo 'touch a; rm a' > s.sh; bash s.sh",
        "for i in 1; do touch a; /opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg <<< quit; rm a; done",
    ] {
        assert!(meets(HAS_FILE, line), "{line}");
    }
    assert!(!meets(HAS_FILE, "touch b; rm b"));

    let mut windows = start("windows", &[HAS_FILE, NEVER], "");
    windows.play(&["cd /d %USERPROFILE%", "hostname > a & del a"]);
    assert!(is_completed(&windows, "step-0"));
}

#[test]
fn order_matters_within_a_line() {
    for (event, command) in [
        ("event = 'port-reached'", "nc -z 10.0.0.10 22"),
        ("event = 'printed', line = 'hi'", "echo hi"),
    ] {
        let later = format!("{event}, after = 'step-0'");
        for (line, expected) in [
            (format!("touch a; {command}"), true),
            (format!("{command}; touch a; pwd"), false),
        ] {
            let mut terminal = start("linux", &[HAS_FILE, &later], "");
            terminal.play(&[&line]);
            assert_eq!(terminal.lab.is_complete(), expected, "{line}");
        }
    }
}

#[test]
fn the_last_step_and_scripted_changes_wait_for_the_end_of_the_line() {
    let change = "[[changes]]\nafter = 'step-0'\nfile = { name = 'b', text = 'b' }";
    for mut terminal in [
        start("linux", &[HAS_FILE], ""),
        start("linux", &[HAS_FILE, NEVER], change),
    ] {
        terminal.play(&["touch a; rm a"]);
        assert!(!is_completed(&terminal, "step-0"));
        terminal.play(&["touch a; pwd"]);
        assert!(is_completed(&terminal, "step-0"));
    }
}

#[test]
fn progress_and_coach_notes_are_announced_once_per_line() {
    let note =
        "[[coach]]\nid = 'port'\nwhen = { event = 'port-reached' }\ntext = 'X.'\nexample = ['pwd']";
    let mut lab = start("linux", &[HAS_FILE, NEVER], note).lab;
    let line = "nc -z 10.0.0.10 22; touch a; nc -z 10.0.0.10 22; rm a";
    let mut effects = lab.apply(lab.world().clock, FIRST_TERMINAL, Input::Line(line.into()));
    effects.retain(|effect| matches!(effect, Effect::Progress | Effect::Coach(_)));
    assert_eq!(effects, [Effect::Progress, Effect::Coach("port".into())]);
}

#[test]
fn a_lesson_takes_the_same_ticks_as_the_sandbox() {
    let lesson = start("linux", &[NEVER], "").lab;
    let mut sandbox = Terminal::sandbox(lesson.start().preset).lab;
    sandbox.set_world(lesson.world().clone());
    let [paused, uninterrupted] = [lesson, sandbox].map(|mut lab| {
        let line = Input::Line("for i in {1..300}; do echo $i | cat; done".into());
        let mut ticks = vec![lab.apply(lab.world().clock, FIRST_TERMINAL, line)];
        while lab.prompt(FIRST_TERMINAL).is_none() {
            ticks.push(lab.apply(lab.world().clock, FIRST_TERMINAL, Input::Tick));
        }
        ticks
    });
    assert!(paused.len() > 2);
    assert_eq!(paused, uninterrupted);
}

#[test]
fn events_say_what_happened_without_printing_it() {
    let matched = format!("event = 'checksum-matched', digest = '{EMPTY}'");
    let computed = format!("event = 'checksum-computed', digest = '{EMPTY}'");
    for (goal, right, wrong) in [
        (
            matched.as_str(),
            "touch a; md5sum a | md5sum -c --status",
            "touch a; md5sum a > s; pwd > a; md5sum -c s",
        ),
        (
            &computed,
            "touch a; openssl dgst -md5 a > s",
            "pwd | md5sum",
        ),
        (
            "event = 'port-reached', port = 2223",
            "nc -z 10.0.1.12 2223",
            "nc -z 10.0.0.10 2223",
        ),
        (
            "event = 'script-exited', script = 's.sh', status = 0",
            "echo true > s.sh; chmod +x s.sh; ./s.sh | cat",
            "echo '(true); false' > s.sh; bash s.sh",
        ),
    ] {
        assert!(meets(goal, right), "{right}");
        assert!(!meets(goal, wrong), "{wrong}");
    }
}

#[test]
fn rules_that_add_up_to_a_source_admit_it() {
    let is_open = "not = { fact = 'no-ingress', group = 'sg-1a7d3e58', source = '0.0.0.0/0' }";
    let allow = "aws ec2 authorize-security-group-ingress --region us-west-2 --no-cli-pager \
                 --group-id sg-1a7d3e58 --protocol tcp";
    for (second, expected) in [
        ("--port 2224-2225 --cidr 0.0.0.0/1", true),
        ("--port 2225 --cidr 0.0.0.0/1", false),
        ("--port 2224 --cidr 0.0.0.0/2", false),
    ] {
        let line = format!("{allow} --port 2223-2224 --cidr 128.0.0.0/1; {allow} {second}");
        assert_eq!(meets(is_open, &line), expected, "{second}");
    }
}
