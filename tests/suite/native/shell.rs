//! Tests the emulated shell with piped input: lessons, `:` commands, and exit statuses.

use dojo_lab::{FIRST_TERMINAL, course};

use super::helpers::{assert_status, run_dojo};
use crate::support::{
    CMU_START_COMMANDS, Terminal, assert_contains, assert_not_contains, assert_occurrences,
    lessons,
    native::{CMU_CONFIG_PATH, NativeEnv, lesson_listing, run},
};

#[test]
fn exit_sets_the_process_status() {
    let native = NativeEnv::new();
    let run_shell = |args: &[&str], lines: &str| run(native.dojo(args), lines);
    for (lines, status, suffix) in [
        ("exit 3\n", 3, "logout\n"),
        ("cat nofile\nexit 0\n", 0, "logout\n"),
        ("cat nofile\nexit\n", 1, "logout\n"),
        ("exit -1\n", 255, "logout\n"),
        ("exit 256\n", 0, "logout\n"),
        (
            "exit x\n",
            255,
            "logout\n-bash: exit: x: numeric argument required\n",
        ),
        ("exit 1 2\nexit 4\n", 4, "logout\n"),
    ] {
        let result = run_shell(&[], lines);
        assert_eq!(result.status, Some(status), "{lines}: {}", result.stdout);
        assert!(
            result.stdout.ends_with(suffix),
            "{lines}: {}",
            result.stdout
        );
    }
    let result = run_shell(&[], "exit 1 2\npwd\n");
    assert_contains(&result.stdout, "logout\n-bash: exit: too many arguments\n");

    for (line, status) in [("exit", 0), ("exit 5", 5), ("exit /b 6", 6), ("exit x", 0)] {
        assert_eq!(
            run_shell(&["--host", "windows"], line).status,
            Some(status),
            "{line}"
        );
    }
}

/// Returns the shell input that solves steps `from..to` (zero-based) of lesson `id`, with
/// placeholders filled in.
fn solution_input(id: &str, from: usize, to: usize) -> String {
    let mut terminal = Terminal::lesson(id);
    let steps = terminal.lab.lesson().unwrap().steps.clone();
    let mut input = String::new();
    let mut current_terminal = FIRST_TERMINAL;

    for (index, step) in steps.iter().enumerate().take(to) {
        for line in &step.solution {
            let line = terminal.expand(line);
            let (target, command) = terminal.lab.route_line(FIRST_TERMINAL, &line).unwrap();
            if index >= from {
                if target != current_terminal {
                    input += ":terminal\n";
                }
                input += command;
                input += "\n";
            }
            current_terminal = target;
            terminal.play(&[line]);
        }
        if terminal.lab.awaits_confirmation(FIRST_TERMINAL) {
            input += ":done\n";
        }
    }
    input
}

#[test]
fn every_lesson_can_be_played_through_a_pipe() {
    let native = NativeEnv::new();
    for entry in lessons::selected() {
        let lesson = course::built_in(entry.id).unwrap();
        let result = run(
            native.dojo(&["--lesson", &lesson.id]),
            solution_input(&lesson.id, 0, usize::MAX),
        );
        // The shell exits with its last command's status, and this lesson ends with a failure.
        assert_status(&result, i32::from(lesson.id == "get-a-certificate"));
        assert_contains(
            &result.stderr,
            &format!("Lesson complete: {}", lesson.title),
        );
        for step in &lesson.steps {
            assert_contains(&result.stderr, &format!("Done: {}\n", step.title));
        }

        for line in result.stderr.lines() {
            assert!(line.starts_with("hsm-dojo:"), "{line}");
        }
        assert_not_contains(&result.stdout, "hsm-dojo:");
        assert!(!result.stdout.contains('\x1b'), "{:?}", result.stdout);
    }
}

#[test]
fn completed_lesson_lists_mistakes_under_their_own_heading() {
    let native = NativeEnv::new();
    let solution = solution_input("activate-linux", 0, usize::MAX);
    for (first_line, has_heading) in [("pwd", false), ("ssh -i cloudhsm-client.pem", true)] {
        let input = format!("{first_line}\n{solution}");
        let result = run(native.dojo(&["--lesson", "activate-linux"]), input);
        let heading = "Takeaways from your mistakes:\nhsm-dojo: - ";
        assert_eq!(
            result.stderr.contains(heading),
            has_heading,
            "{}",
            result.stderr
        );
    }
}

#[test]
fn back_command_returns_to_before_a_dead_end() {
    let native = NativeEnv::new();
    let lines = solution_input("activate-linux", 0, 2)
        + &"loginHSM PRECO admin wrong\n".repeat(6)
        + "help\nhelp\n:back\n:back\n"
        + &solution_input("activate-linux", 2, usize::MAX);
    let result = run(native.dojo(&["--lesson", "activate-linux"]), lines);
    assert_occurrences(&result.stderr, "No one can manage this cluster", 1);
    assert_occurrences(&result.stderr, "hasn't pointed out any damage", 1);
    assert_contains(&result.stderr, "Result: Completed.");
}

#[test]
fn piped_input_gets_an_explanation_only_on_request() {
    let native = NativeEnv::new();
    let start = solution_input("activate-linux", 1, 2) + "loginHSM CO admin password\n";
    for (request, is_explained) in [
        ("", false),
        (":why\n", true),
        (":hint\n", true),
        (":undo\n:why\n", false),
    ] {
        let result = run(
            native.dojo(&["--preset", "activation"]),
            start.clone() + request,
        );
        assert_eq!(result.stderr.contains("Why?"), is_explained, "{request}");
    }
}

#[test]
fn why_works_at_a_retry_prompt_and_says_when_the_error_is_older() {
    let native = NativeEnv::new();
    let lines = solution_input("activate-linux", 1, 2)
        + "createUser CU dan password1\ny\n:why\nA\nlistUsers\n:why\n";
    let result = run(native.dojo(&["--preset", "single"]), lines);
    assert_occurrences(&result.stderr, "Why?", 2);
    assert_occurrences(&result.stderr, "an earlier command", 1);
}

#[test]
fn asking_why_in_unaided_work_counts_as_a_hint() {
    let native = NativeEnv::new();
    let id = "activate-linux-unaided";
    let mistake = solution_input("activate-linux", 1, 2) + "loginHSM CO admin password\n";
    for (lines, result) in [
        (format!(":why\n{mistake}"), "Unaided"),
        (format!("{mistake}:why\n"), "Completed"),
    ] {
        let solution = "loginHSM PRECO admin password\nchangePswd PRECO admin Own-Passw0rd\ny\n\
            loginHSM CO admin Own-Passw0rd\nquit\n:done\n";
        let output = run(
            native.dojo(&["--lesson", id, "--connect"]),
            lines + solution,
        );
        assert_contains(&output.stderr, &format!("Result: {result}."));
    }
}

#[test]
fn terminal_command_switches_between_two_terminals() {
    let native = NativeEnv::new();
    let lines = ":terminal\npwd\nexit\ncd /tmp\n:terminal\n:terminal\npwd\n:terminal\ncd /etc\n\
                 :undo\npwd\n";
    let result = run(native.dojo(&[]), lines);
    assert_occurrences(&result.stdout, "/home/ec2-user\n", 2);
    assert_occurrences(&result.stdout, "/tmp\n", 1);

    let switches_to = |name: &str| {
        result
            .stderr
            .matches(&format!("Switched to the {name} terminal"))
            .count()
    };
    assert_eq!(switches_to("first"), 1, "{}", result.stderr);
    assert_eq!(switches_to("second"), 3, "{}", result.stderr);
}

#[test]
fn lesson_completes_without_its_optional_steps() {
    let native = NativeEnv::new();
    let lesson = course::built_in("activate-linux").unwrap();
    let steps = lesson.steps.iter().filter(|step| !step.optional);
    let lines: String = steps
        .flat_map(|step| step.solution.iter())
        .filter(|line| !line.starts_with(">> "))
        .map(|line| format!("{line}\n"))
        .collect();

    let result = run(
        native.dojo(&["--lesson", "activate-linux"]),
        lines + "pwd\n:undo\n:redo\n:skip\n",
    );
    assert_occurrences(&result.stderr, "Lesson complete: ", 1);
    assert_occurrences(&result.stderr, "Done: Quit", 1);
    assert_occurrences(&result.stderr, "Commands: 5. Skipped: List the users", 1);
}

#[test]
fn lesson_resumes_from_its_state_file() {
    let native = NativeEnv::new();
    let steps = &course::built_in("activate-linux").unwrap().steps;
    let first = run(
        native.dojo(&["--lesson", "activate-linux", "--state", "lab"]),
        solution_input("activate-linux", 0, 1),
    );
    assert_contains(&first.stderr, &steps[1].title);

    let second = run(
        native.dojo(&["--state", "lab"]),
        ":steps\n:connect\n".to_owned() + &solution_input("activate-linux", 1, 99),
    );
    assert_contains(&second.stderr, &format!("done  {}", steps[0].title));
    assert_contains(&second.stderr, "Lesson complete: ");

    let other_lesson = run_dojo(&native, &["--lesson", "activate-windows", "--state", "lab"]);
    assert_status(&other_lesson, 2);
    assert_contains(&other_lesson.stderr, "activate-linux");
}

#[test]
fn audit_command_prints_summary_or_full_records() {
    let native = NativeEnv::new();
    let start = format!("/opt/cloudhsm/bin/cloudhsm_mgmt_util {CMU_CONFIG_PATH}\n");
    let queries = ":audit login\n:audit full login\n:audit nothing-like-it\nquit\nexit\n";
    let result = run(
        native.dojo(&["--sandbox", "three-hsms"]),
        start + "loginHSM CO admin wrong-one\n" + queries,
    );

    for ip in ["10.0.2.9 ", "10.0.3.11", "10.0.1.12"] {
        let record =
            format!("{ip}   0x5 0x2010003 CN_LOGIN admin (CO) 163 RET_USER_LOGIN_FAILURE\n");
        assert_occurrences(&result.stderr, &record, 1);
    }
    assert_occurrences(&result.stderr, "Session Handle: 0x2010003\n", 3);
    assert_contains(&result.stderr, "No matching audit records.");
    assert_not_contains(&result.stderr, "CN_INIT_TOKEN");
    assert_not_contains(&result.stdout, "CN_LOGIN");
}

#[test]
fn simulator_commands_work_only_at_command_prompts() {
    let native = NativeEnv::new();
    let input = format!(
        "pwd\n:undo\n:undo\n:hint\n:help\n/opt/cloudhsm/bin/cloudhsm_mgmt_util {CMU_CONFIG_PATH}\n\
         listUsers\n:undo\nchangePswd PRECO admin NewPassword1\n:undo\nn\nquit\nexit\n"
    );
    let result = run(native.dojo(&["--sandbox", "activation"]), input);

    assert_contains(&result.stderr, "hsm-dojo: Undone: pwd\n");
    assert_contains(&result.stderr, ":connect");
    assert_contains(&result.stderr, "There's nothing to undo.");
    assert_contains(&result.stderr, "sandbox");
    assert_contains(&result.stderr, "hsm-dojo: Undone: listUsers\n");
    assert_contains(&result.stdout, "(y/n)?Invalid option");
    assert!(result.stdout.ends_with("logout\n"), "{}", result.stdout);
    assert_status(&result, 0);
}

#[test]
fn step_and_sheet_commands_repeat_the_instructions() {
    let native = NativeEnv::new();
    let start = format!("/opt/cloudhsm/bin/cloudhsm_mgmt_util {CMU_CONFIG_PATH}");
    let input = format!(":step\n:sheet\n:connect\n{start}\n:hint\n:step\n:sheet\n:hint\nquit\n");
    let drill = run(native.dojo(&["--lesson", "drill-7"]), input).stderr;
    assert_occurrences(&drill, "hsm-dojo: Step 1 of 2: Inspect the cluster\n", 3);
    assert_occurrences(&drill, "hsm-dojo: The ticket lists", 3);
    assert_contains(&drill, "Hint 1 of ");
    assert!(
        drill.contains("Hint 2 of "),
        "showing the step again shouldn't reset its hints: {drill}"
    );

    let sandbox = run(native.dojo(&[]), ":step\n:sheet\n").stderr;
    assert_occurrences(&sandbox, "You're in the sandbox, which has no steps.", 2);
}

#[test]
fn automation_lesson_here_document_prints_the_documented_output() {
    let native = NativeEnv::new();
    let session = lesson_listing("automation", &format!("{} <<", CMU_START_COMMANDS[0]));
    let script = format!(
        "{}\n{}\n",
        session.replace("{password admin co12345}", "co12345"),
        lesson_listing("automation", "echo $?\ngrep")
    );
    for created in ["3", "0"] {
        let result = run(
            native.dojo(&["--preset", "three-hsms", "--state", "lab"]),
            &script,
        );
        assert_contains(
            &result.stdout,
            &format!("$ 0\n[ec2-user@ip-10-0-0-10 ~]$ {created}\n"),
        );
    }
}
