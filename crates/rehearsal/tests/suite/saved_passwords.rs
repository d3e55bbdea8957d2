//! A saved rehearsal has none of its passwords, and runs as before once they're entered again.

use std::collections::BTreeMap;

use dojo_lab::run_blocking;
use dojo_rehearsal::{
    Action, Choices, Correction, Document, Kind, Launch, Place, Plan, Rehearsal, Report, SAMPLE,
    SavedRehearsal, Status, Stop,
};
use dojo_world::Preset;

use crate::{block, finish, set, statuses, transcript};

const LOG_IN: &str = "login --username admin --role admin --password";

fn start(source: &str, arguments: &str) -> Rehearsal {
    reopen(SavedRehearsal {
        plan: Plan {
            source: source.into(),
            ..Plan::default()
        },
        actions: BTreeMap::new(),
        launch: Launch {
            arguments: Launch::split_arguments(arguments),
            ..Launch::default()
        },
    })
}

fn reopen(saved: SavedRehearsal) -> Rehearsal {
    let mut rehearsal = Rehearsal::infer(saved.plan, Choices::default(), 1).unwrap();
    rehearsal.set_launch(saved.launch).unwrap();
    rehearsal.restore_actions(&saved.actions);
    rehearsal
}

fn missing(rehearsal: &Rehearsal) -> Vec<String> {
    let placeholders = rehearsal.missing_values(rehearsal.indexes());
    placeholders.iter().map(|it| it.name.clone()).collect()
}

/// Each `@` is where the password goes.
const PLACES: [&str; 20] = [
    "```\nlogin --username admin --role admin --password @\n```",
    "```\ncloudhsm-cli user create --username a --password='@'|cat\n```",
    "```\ncloudhsm-cli user create --username a \\\n  --password \\\n  \"@\"\n```",
    "```\naws-cloudhsm>loginHSM CO admin @\n```",
    "```\nloginHSM -u CU -s alice -p @\n```",
    "```\naws-cloudhsm > login --username admin --role admin\nEnter password: @\n```",
    "```bash\nexport CLOUDHSM_PIN=admin:@\n```",
    "```bash\nADMIN_PASSWORD='@'\n```",
    "```bash\nA=@\nB=$A\ncloudhsm-cli user create --password \"${B}\"\n```",
    "```bash\nopenssl genrsa -aes256 -passout pass:@ 2048\n```",
    "```bash\nkeytool -list -storepass @\n```",
    "```bash\npkcs11-tool --login --pin alice:@\n```",
    "```bash\ncloudhsm_mgmt_util a.cfg <<EOF\nloginHSM CO admin @\nEOF\n```",
    "```bash\nprintf 'loginHSM CO admin @\\nquit\\n' | cloudhsm_mgmt_util a.cfg\n```",
    "```cmd\nset CLOUDHSM_PIN=admin:@\n```",
    "1. Run `cloudhsm-cli user create --password @`.",
    "1. You could use `--password @` here.",
    "# Rollback\n\n```\nchangePswd CO admin @\n```",
    "\u{feff}Log in.\r\n\r\n```\r\nloginHSM CO admin @\r\n```\r\n",
    "#!/bin/bash\nif false; then\n  cloudhsm-cli user create --password @\nfi",
];

#[test]
fn a_password_is_removed_wherever_it_is_written_and_nothing_else_changes() {
    let mut problems = Vec::new();
    for place in PLACES {
        for password in ["Made-up-1", "changeit"] {
            let saved = start(&place.replace('@', password), "").to_save();
            let expected = place.replace('@', "{{RUNBOOK_PASSWORD_1}}");
            // A PIN can be removed along with its username.
            let source = saved.plan.source.replace("--pin {{", "--pin alice:{{");
            if source != expected.replace(['\r', '\u{feff}'], "") {
                problems.push(source);
            }
            assert_eq!(reopen(saved.clone()).to_save(), saved);
        }
    }
    assert_eq!(problems, [""; 0]);
}

#[test]
fn only_a_distinct_password_is_removed_from_other_text() {
    let source = |password: &str, repeat: &str| {
        format!(
            "It's {repeat}.\n\n{}",
            block(&format!("{LOG_IN} {password}"))
        )
    };
    let placeholder = "{{RUNBOOK_PASSWORD_1}}";
    for (password, repeat) in [("Made-up-1", placeholder), ("admin", "admin")] {
        let saved = start(&source(password, password), "").to_save();
        assert_eq!(saved.plan.source, source(placeholder, repeat));
    }
}

#[test]
fn a_runbook_without_passwords_is_saved_as_it_is() {
    let script = "#!/bin/bash\r\n# Use the --password option to log in.\r\n\
        PASSWORD_FILE=admin-pw.txt\r\nPASSWORD=$(cat $PASSWORD_FILE)\r\n\
        openssl rsa -passin stdin\r\nexport CLOUDHSM_PIN=\"$1:$PASSWORD\"\r\n\
        for it in '[PASSWORD]' {{PIN}}; do cloudhsm-cli --password YOUR_PASSWORD; done\r\n";
    for source in [SAMPLE, script] {
        let saved = start(source, "admin").to_save();
        assert_eq!(saved.plan.source, source);
        assert_eq!(saved.launch.arguments, ["admin"]);
    }
}

#[test]
fn edits_and_skips_stay_with_their_steps_and_the_results_are_the_same() {
    let log_in = format!("cloudhsm-cli interactive\n{LOG_IN} Made\\-up-1");
    let mut rehearsal = start(&[&log_in, "oops", "typo", "quit"].map(block).concat(), "");
    let correction = Correction {
        code: "user create --username app --role crypto-user --password Made-up-2".into(),
        kind: Kind::Commands,
        place: Place::First,
    };
    rehearsal.correct(2, correction).unwrap();
    let actions = [Action::Run, Action::Skip, Action::Run];
    run_blocking(dojo_jobs::run, async |runner| {
        for action in actions {
            rehearsal.advance(action, runner).await.unwrap();
        }
        let saved = rehearsal.to_save();
        assert!(!format!("{saved:?}").contains("up-"), "{saved:?}");

        let mut reopened = reopen(saved.clone());
        assert_eq!(
            missing(&reopened),
            ["RUNBOOK_PASSWORD_1", "RUNBOOK_PASSWORD_2"]
        );
        let stop = reopened.advance(Action::Run, runner).await;
        assert_eq!(stop, Err(Stop::MissingValues));
        set(&mut reopened, "RUNBOOK_PASSWORD_1", "Made\\-up-1");
        set(&mut reopened, "RUNBOOK_PASSWORD_2", "Made-up-2");
        while let Some(action) = reopened.pending_action() {
            reopened.advance(action, runner).await.unwrap();
        }
        assert_eq!(statuses(&reopened), statuses(&rehearsal));
        assert_eq!(statuses(&reopened)[2], Status::Ran);
        assert_eq!(reopened.final_world(), rehearsal.final_world());
        assert_eq!(reopened.to_save(), saved);
        let shown = transcript(&reopened) + &Report::of(&reopened).to_markdown("r.md", "");
        assert!(!shown.contains("up-"), "{shown}");
    });
}

#[test]
fn a_password_that_a_preset_rejects_is_still_rejected() {
    let source = block(&format!("cloudhsm-cli interactive\n{LOG_IN} Made-up-1"));
    let mut rehearsal = reopen(start(&source, "").to_save());
    let mut choices = Choices::default();
    choices.set_preset(Some(Preset::Keys));
    rehearsal.choose(choices).unwrap();
    set(&mut rehearsal, "RUNBOOK_PASSWORD_1", "Made-up-1");
    assert_ne!(statuses(&finish(rehearsal)), [Status::Ran]);
}

#[test]
fn a_password_in_the_arguments_is_asked_for_again() {
    for (code, arguments) in [
        (
            "P=$2\nexport CLOUDHSM_PIN=admin:$P\necho \"got ${#2}\"",
            "app hunter",
        ),
        ("PASSWORD=${2:?}\necho \"got ${#2}\"", "app hunter"),
        ("echo \"got ${#3}\"", "app --admin-password hunter"),
        ("P=${2#*=}\necho \"got ${#P}\"", "app --pin=hunter"),
    ] {
        let saved = start(&format!("#!/bin/bash\n{code}\n"), arguments).to_save();
        let expected = arguments.replace("hunter", "{{RUNBOOK_PASSWORD_1}}");
        assert_eq!(saved.launch.arguments.join(" "), expected);

        let mut reopened = reopen(saved.clone());
        assert_eq!(missing(&reopened), ["RUNBOOK_PASSWORD_1"]);
        set(&mut reopened, "RUNBOOK_PASSWORD_1", "hunter");
        let reopened = finish(reopened);
        assert!(transcript(&reopened).contains("got 6"), "{code}");
        assert!(!format!("{:?}", reopened.to_save()).contains("hunter"));
    }
}

#[test]
fn a_password_that_only_running_reveals_stays_out_after_starting_over() {
    let script = "#!/bin/bash\nlog_in() { export CLOUDHSM_PIN=admin:$2; }\nlog_in a Made-up-1\n";
    let mut rehearsal = finish(start(script, ""));
    rehearsal.choose(Choices::default()).unwrap();
    rehearsal.set_launch(Launch::default()).unwrap();
    assert!(!format!("{:?}", rehearsal.to_save()).contains("Made-up-1"));
}

#[test]
fn heavy_placeholders_for_passwords_do_not_count_toward_the_limits() {
    let lines = (0..501).map(|it| format!("PASSWORD=Made-up-{it}\n"));
    let source = format!("#!/bin/bash\n{}", lines.collect::<String>());
    let saved = start(&source, "").to_save();
    let padding = " ".repeat(1_000_000 - source.len());
    Document::parse(&(saved.plan.source.clone() + &padding), &BTreeMap::new()).unwrap();
    assert_eq!(missing(&reopen(saved)).len(), 501);
}

#[test]
fn a_password_stays_out_after_its_step_is_edited() {
    let mut rehearsal = start(&block(&format!("{LOG_IN} changeit")), "");
    let correction = Correction {
        code: "pwd".into(),
        kind: Kind::Commands,
        place: Place::First,
    };
    rehearsal.correct(0, correction).unwrap();
    assert!(!rehearsal.to_save().plan.source.contains("changeit"));
}
